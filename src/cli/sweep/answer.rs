//! Answer of a finished sweep: its curves, the corrections of a learned profile, and with `--html` the page of `brooks
//! report`.

use std::path::Path;

use crate::cli::args::Format;
use crate::cli::console::{CommandResult, Failure};
use crate::cli::sweep::plan::PlanFile;
use crate::cli::sweep::shard::Shard;
use crate::cli::sweep::show::show;
use crate::cli::sweep::stream::SweepJob;
use crate::cli::sweep::totals::{SUMMARISED, Total};
use crate::experiment::{Sweep, SweepResult};
use crate::report::render::number;
use crate::report::sweep_page::{Provenance, SweepReport, summary_page};
use crate::report::{corrected_speedups, footer};

/// Checks that the sweep is small enough for a page, before it runs.
pub(super) fn check_page(path: Option<&Path>, sweep: &Sweep<'_>) -> CommandResult {
    if path.is_none() || sweep.points() <= SUMMARISED {
        return Ok(());
    }
    let (points, most) = (number::count(sweep.points() as u64), number::count(SUMMARISED as u64));
    Err(Failure::Usage(format!("--html: {points} points; expected at most {most}")))
}

/// Prints a result, whose folder is `output`, and writes its page if one is asked for. CSV rows were printed while they
/// passed.
pub(super) fn answer(job: SweepJob<'_>, result: &SweepResult, total: &Total, output: Option<&Path>) -> CommandResult {
    let SweepJob { console, args, sweep, command, what_if, .. } = job;
    if let Some(what_if) = what_if {
        return what_if.report(result, |report| console.emit(report, args.page.html.as_deref()));
    }
    let focus = sweep.focus();
    show(console, result, &focus, total, output, command)?;
    let note = sweep.learned().and_then(|learned| corrected_speedups::of_points(&learned, &result.rows));
    if let Some(note) =
        note.filter(|_| console.format != Format::Csv && (console.verbose || console.format != Format::Table))
    {
        console.note(&note);
    }
    let Some(path) = &args.page.html else { return Ok(()) };
    if let Some(summary) = &total.summary {
        return console.write(path, summary_page(&result.scenario, summary, &footer(result.seed, command)).as_bytes());
    }
    let PlanFile { plan, brooks, points, command, .. } =
        PlanFile::new(sweep, &job.input.files_read(), None, Shard::WHOLE);
    let origin = Provenance { plan, brooks, points, in_folder: output.is_some(), command, missing_shards: None };
    console.write(path, SweepReport { sweep: result, origin }.html_with(&focus).as_bytes())
}
