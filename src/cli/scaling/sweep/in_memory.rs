//! `brooks sweep` without `-o`: rows are kept for the table, or printed as CSV when their points finish.

use crate::cli::scaling::sweep::answer::{decide, present};
use crate::cli::scaling::sweep::args::SweepArgs;
use crate::cli::scaling::sweep::stream::PlannedSweep;
use crate::cli::stored::plan::repeatable_command;
use crate::cli::stored::totals::{SHOWN as MAX_KEPT_POINTS, SUMMARISED as MAX_SUMMARY_POINTS, SweepTotals, Total};
use crate::cli::terminal::console::{Console, Failure};
use crate::experiment::advice::Focus;

use crate::experiment::sweep::QueueNames;
use crate::experiment::{PointResult, SweepResult};
use crate::report::render::number;
use crate::report::sweeps::answer_rows::undecided_columns;
use crate::report::sweeps::rows;

/// What is made of the rows of a sweep, apart from any CSV that is printed while it runs.
#[derive(Clone, Copy, PartialEq, Eq)]
enum RowUse {
    /// The rows are kept for the full answer.
    Answer,
    /// The sweep is too large to keep its rows, so they are condensed into a summary as they arrive.
    Summary,
    /// CSV is the only output on stdout, but the rows are kept for the notes on stderr. Those notes are about the
    /// recommended team, and finding that team needs all rows.
    NotesBesideCsv,
    /// CSV is the only output, and the rows are dropped once they are printed.
    CsvOnly,
}

impl RowUse {
    /// Chooses the use of the rows. Fails if the sweep needs a summary, but is too large even for that.
    fn choose(planned: &PlannedSweep<'_>) -> Result<RowUse, Failure> {
        let points = planned.sweep.points();
        let can_keep_rows = points <= MAX_KEPT_POINTS;
        let needs_answer = !planned.streams_csv() || planned.args.page.html.is_some() || planned.figure.is_some();
        if needs_answer {
            check_fits_summary(points)?;
            return Ok(if can_keep_rows { RowUse::Answer } else { RowUse::Summary });
        }
        let has_notes = can_keep_rows && planned.console.has_notes_beside_csv();
        Ok(if has_notes { RowUse::NotesBesideCsv } else { RowUse::CsvOnly })
    }

    fn keeps_rows(self) -> bool {
        matches!(self, RowUse::Answer | RowUse::NotesBesideCsv)
    }

    fn is_csv_the_main_output(self) -> bool {
        matches!(self, RowUse::NotesBesideCsv | RowUse::CsvOnly)
    }
}

/// Runs the sweep and prints its results. Returns the totals over all rows.
pub(super) fn run(planned: PlannedSweep<'_>) -> Result<SweepTotals, Failure> {
    let row_use = RowUse::choose(&planned)?;
    let (kept_rows, mut totals) = simulate(planned, row_use)?;
    let result = SweepResult { rows: kept_rows, ..planned.sweep.head() };
    totals.total.finish();
    if row_use != RowUse::CsvOnly {
        let no_folder = None;
        let answer = decide(planned, result)?;
        totals.end = present(planned, answer.as_ref(), &totals.total, no_folder)?;
    }
    Ok(totals)
}

/// Simulates all points, and prints CSV as they finish if that is the format. Returns the kept rows and the totals.
fn simulate(planned: PlannedSweep<'_>, row_use: RowUse) -> Result<(Vec<PointResult>, SweepTotals), Failure> {
    let PlannedSweep { console, args, sweep, .. } = planned;
    let point_count = sweep.points();
    // The columns are fixed before the first row, because the size of a block depends on the clock.
    let csv_queues = planned.streams_csv().then(|| QueueNames::from_sweep(sweep));
    let csv_layout = csv_queues.map(|queues| (queues, planned.job.focus(sweep)));
    let mut kept_rows = Vec::new();
    let mut totals = SweepTotals::default();

    // The focus says what the advice is about. A summary needs it now, because it judges each row as it arrives.
    let summary_focus = if row_use == RowUse::Summary { Some(planned.job.focus(sweep)) } else { None };
    if let Some(focus) = &summary_focus {
        let head = sweep.head();
        totals.total = Total::new(&head, focus, point_count);
        if args.page.html.is_some() {
            totals.total.keep_rows_for_page(&head, focus, point_count, Some(&repeatable_command(head.seed)));
        }
    }

    let mut point_indices = 0..point_count;
    let is_complete = planned.stream(&mut point_indices, point_count, &mut |finished| {
        let chunk = SweepResult { rows: finished.into_iter().map(|point| point.row).collect(), ..sweep.head() };
        let is_first_chunk = totals.total.points == 0;
        add_to_totals(&mut totals, &chunk, summary_focus.as_ref(), args);
        if let Some((queues, focus)) = &csv_layout {
            print_csv(console, &chunk, queues, focus, is_first_chunk);
        }
        if row_use.is_csv_the_main_output() {
            // There is no point in going on once stdout has failed.
            console.check_stdout()?;
        }
        if row_use.keeps_rows() {
            kept_rows.extend(chunk.rows);
        }
        Ok(())
    })?;
    if !is_complete {
        return Err(Failure::Interrupted("interrupted; without -o DIR no result is kept".to_owned()));
    }
    Ok((kept_rows, totals))
}

/// Fails if a sweep has too many points even for a summary.
fn check_fits_summary(points: usize) -> Result<(), Failure> {
    if points <= MAX_SUMMARY_POINTS {
        return Ok(());
    }
    let points = number::count(points as u64);
    let max_points = number::count(MAX_SUMMARY_POINTS as u64);
    Err(Failure::Usage(format!(
        "{points} points: a summary covers up to {max_points}; expected -o DIR for files, or --format csv"
    )))
}

/// Adds the rows of `chunk` to the totals. If there is a `focus`, the rows are first checked for overloaded teams, at
/// which tasks arrive faster than they are finished. Kept rows need no focus here, as they are checked later.
fn add_to_totals(totals: &mut SweepTotals, chunk: &SweepResult, focus: Option<&Focus>, args: &SweepArgs) {
    let focus_with_overloads = focus.map_or_default(|focus| focus.with_overloads(chunk));
    for row in &chunk.rows {
        totals.add(row, &focus_with_overloads, args);
    }
}

/// Prints the rows of `chunk` as CSV. The first chunk of a sweep is preceded by the header.
fn print_csv(console: &Console, chunk: &SweepResult, queues: &QueueNames, focus: &Focus, is_first: bool) {
    let series = undecided_columns(chunk, queues, focus);
    let header = if is_first { rows::csv_head(&series) } else { String::new() };
    console.print(&(header + &rows::csv_rows(&series)));
}
