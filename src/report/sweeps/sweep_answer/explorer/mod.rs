//! The explorer of a sweep's page: a tile for each condition, and the chart, the verdicts and the points of the chosen
//! one.
//!
//! Rust computes every figure, text and position, and embeds them as data. `explorer.js` only selects and draws. The
//! rest of the page is ordinary HTML, which has the answer and the main figure even without JavaScript.

mod builder;
mod columns;
mod condition;
mod data;
mod grid;
mod laws;
mod limits;
mod page;
mod rerun;
mod thinning;
mod tiles;

use crate::report::sweeps::point_grid::GridData;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use builder::{Builder, CurveAdvice};
pub(crate) use page::Explorer;
use thinning::MOST_POINTS;
pub(crate) use thinning::ThinnedSweep;

impl Explorer {
    /// Returns `None` for a stream, for sampled points, for a sweep without a numeric axis, and for one that is too
    /// large even without most of its conditions. `command` repeats the sweep.
    pub(crate) fn new(answer: &SweepAnswer<'_>, command: Option<&str>) -> Option<Explorer> {
        if answer.sweep().rows.len() > MOST_POINTS {
            ThinnedSweep::from_rows(answer.sweep(), &answer.findings().focus, command)?.explorer()
        } else {
            Explorer::build(&Builder::new(answer, answer.points(), None)?, command, "")
        }
    }

    /// Like `new`, for a workflow, which has its own table of `points` and words its own `advice`. It is never thinned.
    pub(crate) fn for_workflow(
        answer: &SweepAnswer<'_>,
        points: GridData<'_>,
        advice: CurveAdvice<'_>,
        command: Option<&str>,
    ) -> Option<Explorer> {
        if answer.sweep().rows.len() > MOST_POINTS {
            return None;
        }
        Explorer::build(&Builder::new(answer, points, Some(advice))?, command, "")
    }
}
