//! Compares the runs of a team under a default setting with the same runs under another value of that setting.
//!
//! The change of an amount, such as the time, is relative: 0.1 means 10 % more. The change of a share, such as the
//! quality, is absolute: 0.1 means 10 percentage points more.

use crate::experiment::assumptions::{LARGE_CHANGE, MovedFigure};
use crate::experiment::causes::TrialRun;
use crate::scaling::Interval;
use crate::scaling::stats::{paired_difference, paired_ratio};

/// A setting "moves" a figure if it changes the figure by at least this much.
const MIN_NOTABLE_CHANGE: f64 = 0.10;
/// The confidence interval must rule out a change this small, so that noise alone never counts as a change.
const NEGLIGIBLE_CHANGE: f64 = 0.04;
/// A change is precise enough to be ranked once its margin of error is at most this fraction of the change.
const MAX_RELATIVE_MARGIN: f64 = 0.4;
/// A change is precise enough to be quoted once its margin of error is at most `QUOTED_MARGIN`, or this fraction of the
/// change.
const QUOTED_RELATIVE_MARGIN: f64 = 0.2;
const QUOTED_MARGIN: f64 = 0.08;

fn read(run: &TrialRun, figure: MovedFigure) -> f64 {
    match figure {
        MovedFigure::Time => run.time,
        MovedFigure::Cost => run.money(),
        MovedFigure::Tokens => run.tokens(),
        MovedFigure::Finished => run.finished,
        MovedFigure::Quality => run.quality,
        MovedFigure::AbandonedCalls => run.abandoned_calls.into(),
    }
}

/// The change of one figure.
pub(super) struct Change {
    pub(super) figure: MovedFigure,
    pub(super) before: f64,
    pub(super) after: f64,
    pub(super) runs: usize,
    /// The size of the change, with its margin of error.
    interval: Interval,
}

impl Change {
    /// Compares a figure between runs that are paired by their index. Except for the finished share, only pairs in
    /// which both runs completed count. Returns `None` if there are fewer than two such pairs.
    pub(super) fn between(figure: MovedFigure, before: &[TrialRun], after: &[TrialRun]) -> Option<Change> {
        let runs = before
            .iter()
            .zip(after)
            .filter(|(old, new)| figure == MovedFigure::Finished || (old.is_complete && new.is_complete));
        let pairs: Vec<(f64, f64)> = runs.map(|(old, new)| (read(new, figure), read(old, figure))).collect();
        if pairs.len() < 2 {
            return None;
        }

        let interval = if figure.is_share() {
            paired_difference(pairs.iter().copied())?
        } else {
            let ratio = paired_ratio(pairs.iter().copied())?;
            Interval { estimate: ratio.estimate - 1.0, ..ratio }
        };
        if !interval.estimate.is_finite() {
            return None;
        }

        let count = pairs.len() as f64;
        let before = pairs.iter().map(|(_, old)| old).sum::<f64>() / count;
        let after = pairs.iter().map(|(new, _)| new).sum::<f64>() / count;
        Some(Change { figure, before, after, runs: pairs.len(), interval })
    }

    /// Returns true if the change is notable, and too large to be noise.
    pub(super) fn moves(&self) -> bool {
        let size = self.interval.estimate.abs();
        size >= MIN_NOTABLE_CHANGE && size - self.interval.half_width >= NEGLIGIBLE_CHANGE
    }

    /// Returns true if the quality is lower, however slightly, and that is not just noise.
    pub(super) fn lowers_quality(&self) -> bool {
        self.figure == MovedFigure::Quality && (self.interval.high() < 0.0 || (self.before >= 1.0 && self.after < 1.0))
    }

    /// Returns true if the figure moves, and more runs would hardly change by how much.
    pub(super) fn is_rankable(&self) -> bool {
        self.moves() && self.interval.half_width <= MAX_RELATIVE_MARGIN * self.interval.estimate.abs()
    }

    /// Returns true if the change is known well enough for a report to give its size.
    pub(super) fn is_quotable(&self) -> bool {
        self.interval.half_width <= QUOTED_MARGIN.max(QUOTED_RELATIVE_MARGIN * self.interval.estimate.abs())
    }

    /// Returns true if the runs rule out a large change.
    pub(super) fn is_small(&self) -> bool {
        self.interval.estimate.abs() + self.interval.half_width < LARGE_CHANGE
    }
}
