//! Computes the totals of a sweep row by row, so that the rows need not be kept in memory.
//!
//! `Total` holds what every report needs, also the report of `brooks merge`. `SweepTotals` wraps a `Total`, and adds
//! what the options `--precision` and `--verify` of `brooks sweep` need.

use crate::cli::scaling::sweep::args::SweepArgs;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::commands::SelectionEnd;
use crate::engine::Digest;
use crate::experiment::advice::{Focus, is_reliable};
use crate::experiment::summary::{SummaryBuilder, SweepSummary};
use crate::experiment::{PointResult, SweepResult};
use crate::record::MAKESPAN_KEY;
use crate::report::render::number;
use crate::report::sweeps::sweep_answer::explorer::ThinnedSweep;
use crate::scaling::precision::half_width_is_enough;

/// The maximum number of points whose rows are kept in memory and shown. A larger sweep gets only a summary.
pub(in crate::cli) const SHOWN: usize = 10_000;
/// Up to this many points, `--format csv` waits for the last row, and so has the columns of each row's curve. A larger
/// sweep prints its rows as they finish, without these columns.
pub(in crate::cli) const HELD: usize = 1_000;
/// The maximum number of points that a summary covers. Their condensed figures take about 600 MB.
pub(in crate::cli) const SUMMARISED: usize = 2_000_000;

/// Counts and best points of all rows.
#[derive(Default)]
pub(in crate::cli) struct Total {
    pub(in crate::cli) points: usize,
    pub(in crate::cli) runs: u64,
    /// The number of runs that completed their work.
    pub(in crate::cli) completed: u64,
    /// The points with the lowest mean makespan and the lowest mean cost, among those that are reliable and not
    /// overloaded.
    pub(in crate::cli) fastest: Option<PointResult>,
    pub(in crate::cli) cheapest: Option<PointResult>,
    /// The summary of a sweep whose rows are not kept, after [`Total::finish`].
    pub(in crate::cli) summary: Option<SweepSummary>,
    /// The rows for the explorer, if the sweep has a summary and a page.
    pub(in crate::cli) thinned: Option<ThinnedSweep>,
    builder: Option<SummaryBuilder>,
}

impl Total {
    /// Prepares for a sweep of `points` points, and for its summary if the rows are too many to keep.
    pub(in crate::cli) fn new(head: &SweepResult, focus: &Focus, points: usize) -> Total {
        let is_summarised = points > SHOWN && points <= SUMMARISED;
        Total { builder: is_summarised.then(|| SummaryBuilder::new(head, focus, points)), ..Total::default() }
    }

    /// Also keeps some rows for the explorer of a page. The arguments are those of [`ThinnedSweep::new`].
    pub(in crate::cli) fn keep_rows_for_page(
        &mut self,
        head: &SweepResult,
        focus: &Focus,
        points: usize,
        command: Option<&str>,
    ) {
        if self.builder.is_some() {
            self.thinned = ThinnedSweep::new(head, focus, points, command);
        }
    }

    /// Completes the summary after the last row.
    pub(in crate::cli) fn finish(&mut self) {
        self.summary = self.builder.take().map(SummaryBuilder::finish);
    }

    /// Adds a row. `focus` tells whether the row's team is overloaded by a stream of arrivals.
    pub(in crate::cli) fn add(&mut self, row: &PointResult, focus: &Focus) {
        if let Some(builder) = &mut self.builder {
            builder.add(row, focus);
        }
        if let Some(thinned) = &mut self.thinned {
            thinned.add(row);
        }
        self.points += 1;
        self.runs += row.runs as u64;
        self.completed += row.completed as u64;

        if !is_reliable(row) || focus.overload(row).is_some() {
            return;
        }
        for (best, metric) in [(&mut self.fastest, MAKESPAN_KEY), (&mut self.cheapest, "cost")] {
            let best_mean = best.as_ref().map_or(f64::INFINITY, |best| mean(best, metric));
            if mean(row, metric) < best_mean {
                *best = Some(row.clone());
            }
        }
    }

    /// Fails under `--require-complete` if a run did not complete.
    pub(in crate::cli) fn check_complete(&self, is_required: bool) -> CommandResult {
        let incomplete = self.runs - self.completed;
        if is_required && incomplete > 0 {
            return Err(Failure::Finding(format!("{incomplete} runs did not complete")));
        }
        Ok(())
    }
}

/// Returns the mean of a metric, or infinity if the row lacks it, so that the row is never the best.
fn mean(row: &PointResult, metric: &str) -> f64 {
    row.metric(metric).map_or(f64::INFINITY, |summary| summary.mean)
}

/// Totals of a sweep with the checks that its options ask for.
#[derive(Default)]
pub(in crate::cli) struct SweepTotals {
    pub(in crate::cli) total: Total,
    /// The number of points whose mean makespan is less precise than `--precision` demands.
    imprecise_points: usize,
    /// Digests by point, for `--verify`.
    pub(in crate::cli) digests: Vec<Digest>,
    /// How the choice within `--deadline` and `--budget` ended.
    pub(in crate::cli) end: Option<SelectionEnd>,
}

impl SweepTotals {
    pub(in crate::cli) fn add(&mut self, row: &PointResult, focus: &Focus, args: &SweepArgs) {
        self.total.add(row, focus);
        if args.verify {
            self.digests.push(row.digest);
        }
        if let Some(relative) = args.precision {
            let makespan = row.makespan();
            let is_precise = makespan.is_some_and(|m| half_width_is_enough(m.mean, m.half_width, relative));
            if !is_precise {
                self.imprecise_points += 1;
            }
        }
    }

    pub(in crate::cli) fn warn_of_imprecise_points(&self, console: &Console, args: &SweepArgs) {
        if let Some(relative) = args.precision
            && self.imprecise_points > 0
        {
            let points = self.imprecise_points;
            let relative = number::percent_of(relative);
            let max_reps = number::count(args.max_reps);
            console.status(&format!(
                "{points} points are not known to {relative}: their runs do not complete, or need more than {max_reps} \
                 replications (--max-reps)"
            ));
        }
    }
}
