//! Names the steps of a recorded program that are behind the verdict of a check.

use crate::experiment::baseline::run::RunComparison;
use crate::experiment::program_steps::StepCause;
use crate::problem::one_line;
use crate::report::recordings::program_steps::noun;
use crate::report::render::number;

/// Returns a line such as `debate: input tokens +41 % at 8 agents` for each step. `place` may be empty.
pub(super) fn causes(run: &RunComparison, allows_better: bool, place: &str) -> Vec<String> {
    let describe = |StepCause { name, figure, values: [before, now] }| {
        let change = if before == 0.0 {
            format!("{} 0 -> {}", noun(figure), number::count(f64::ceil(now) as u64))
        } else {
            format!("{} {}", noun(figure), number::signed_percent(now / before - 1.0, 0))
        };
        format!("{}: {change}{place}", one_line(&name))
    };
    run.steps_behind_verdict(allows_better).into_iter().map(describe).collect()
}
