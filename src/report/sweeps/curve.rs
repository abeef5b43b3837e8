//! The chart of a sweep's speedups, under its released path.

use crate::experiment::SweepResult;
use crate::report::sweeps::sweep_answer::SweepAnswer;

/// Returns an SVG of the speedups beside Amdahl's or Gustafson's law, or else the main chart of the sweep. Returns
/// `None` if there is nothing to compare.
pub fn to_svg(sweep: &SweepResult) -> Option<String> {
    let answer = SweepAnswer::without_diagnosis(sweep);
    answer.speedup_chart().or_else(|| answer.chart())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::render::chart::tests::assert_in_frame;
    use crate::report::tests::sweep;

    #[test]
    fn chart_shows_each_architecture_beside_the_law() {
        let svg = to_svg(&sweep()).expect("there are points");
        assert_in_frame(&svg);
        for text in ["speedup by agents", "preassigned", "self_claim", "Amdahl's law 3.1x"] {
            assert!(svg.contains(text), "{text}");
        }
    }
}
