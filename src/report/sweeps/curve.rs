//! Chart of the scaling curves of a sweep: speedup over team size with 95 % bands, Amdahl's law and linear speedup.

use crate::experiment::{Curve, Laws, PointResult, SweepResult};
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::style::{Look, for_architectures};
use crate::report::render::chart::{Chart, ChartLine, ChartMark, ChartSeries, Frame};
use crate::report::render::number;
use crate::scaling::{amdahl, gustafson};

/// Returns an SVG of all curves; `None` if nothing was measured.
pub fn to_svg(sweep: &SweepResult) -> Option<String> {
    let curves = sweep.curves();
    let mut lines = law_lines(sweep, &curves);

    let mut sizes: Vec<f64> =
        curves.iter().flat_map(|curve| curve.rows.iter().map(|row| f64::from(row.agents))).collect();
    sizes.sort_by(f64::total_cmp);
    sizes.dedup();
    let linear = sizes.iter().map(|size| (*size, *size)).collect();
    lines.push(ChartLine { name: "linear".to_owned(), look: Look::Dotted, points: linear });

    let architectures: Vec<&str> = curves.iter().map(|curve| sweep.architecture(curve.rows[0])).collect();
    let chart = Chart {
        title: format!("{}: speedup of a team", sweep.scenario),
        subtitle: format!("over {}; bands: 95 % intervals of the mean", sweep.baseline),
        x: ChartAxis::chosen("agents", AxisUnit::Whole),
        y: ChartAxis::new("speedup (times as fast)", number::plain),
        series: for_architectures(&architectures)
            .into_iter()
            .zip(&curves)
            .map(|(style, curve)| series(style, curve))
            .collect(),
        lines,
        ..Chart::default()
    };
    chart.to_svg(Frame::FILE)
}

fn mark(row: &PointResult) -> Option<ChartMark> {
    let speedup = row.speedup?;
    let ends = (speedup.estimate - speedup.half_width, speedup.estimate + speedup.half_width);
    // A single run has no interval.
    let interval = speedup.half_width.is_finite().then_some(ends);
    let title = format!("{} agents: {}", row.agents, number::interval_speedup(speedup.estimate, speedup.half_width));
    Some(ChartMark { x: f64::from(row.agents), y: speedup.estimate, interval, title, ..ChartMark::default() })
}

fn series(style: usize, curve: &Curve<'_>) -> ChartSeries {
    let marks = curve.rows.iter().copied().filter_map(mark).collect();
    ChartSeries { name: curve.name().to_owned(), style, is_joined: true, has_band: true, marks }
}

/// The speedups that Amdahl's or Gustafson's law predicts for a curve.
struct LawLine {
    law: &'static str,
    /// The parallel fraction, rounded to two decimals and formatted.
    parallel_fraction: String,
    /// Team sizes with their speedups.
    points: Vec<(f64, f64)>,
}

impl LawLine {
    /// Returns `None` if the curve's baseline is a team instead of one agent, or if the curve ends at one agent.
    fn for_curve(sweep: &SweepResult, curve: &Curve<'_>) -> Option<LawLine> {
        let largest = curve.rows.last().filter(|row| row.over_one_agent && row.agents > 1)?;
        let agents = f64::from(largest.agents);
        let is_scaled = sweep.is_scaled(largest);

        // The parallel fraction is recovered from the law's prediction for the largest team.
        let (law, fraction) = if is_scaled {
            ("Gustafson's law", 1.0 - gustafson::serial_fraction(largest.laws.gustafson, agents))
        } else {
            ("Amdahl's law", amdahl::parallel_fraction(largest.laws.amdahl, agents))
        };

        let speedup = |laws: &Laws| if is_scaled { laws.gustafson } else { laws.amdahl };
        Some(LawLine {
            law,
            parallel_fraction: number::plain((100.0 * fraction).round() / 100.0),
            points: curve.rows.iter().map(|row| (f64::from(row.agents), speedup(&row.laws))).collect(),
        })
    }
}

/// Returns a line of Amdahl's or Gustafson's law for each distinct parallel fraction.
fn law_lines(sweep: &SweepResult, curves: &[Curve<'_>]) -> Vec<ChartLine> {
    let mut distinct: Vec<LawLine> = Vec::new();
    for line in curves.iter().filter_map(|curve| LawLine::for_curve(sweep, curve)) {
        let is_known =
            distinct.iter().any(|other| other.law == line.law && other.parallel_fraction == line.parallel_fraction);
        if !is_known {
            distinct.push(line);
        }
    }

    let has_several = distinct.len() > 1;
    distinct
        .into_iter()
        .map(|LawLine { law, parallel_fraction, points }| {
            let name = if has_several { format!("{law}, p = {parallel_fraction}") } else { law.to_owned() };
            ChartLine { name, look: Look::Dashed, points }
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::render::chart::tests::assert_in_frame;
    use crate::report::tests::sweep;

    #[test]
    fn chart_fits_its_frame_and_is_deterministic() {
        let svg = to_svg(&sweep()).expect("there are points");
        assert_in_frame(&svg);
        assert_eq!(svg, to_svg(&sweep()).expect("there are points"));
        for text in ["try &lt;it&gt;: speedup of a team", "preassigned, kind a &lt;b&gt; &amp;", ">agents<", "linear"] {
            assert!(svg.contains(text), "{text}");
        }
        let none = SweepResult { rows: Vec::new(), ..sweep() };
        assert_eq!(to_svg(&none), None);
    }
}
