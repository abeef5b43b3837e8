//! Answer of a finished sweep: its curves, the corrections of a learned profile, and with `--html` the page of `brooks
//! report`.

use std::path::Path;

use crate::cli::args::Format;
use crate::cli::console::{CommandResult, Failure};
use crate::cli::sweep::plan::PlanFile;
use crate::cli::sweep::shard::Shard;
use crate::cli::sweep::show::{SHOWN, show};
use crate::cli::sweep::stream::SweepJob;
use crate::cli::sweep::totals::Total;
use crate::experiment::{Sweep, SweepResult};
use crate::report::corrected_speedups;
use crate::report::render::number;
use crate::report::sweep_page::{Provenance, SweepReport};

/// Checks that the sweep is small enough for a page, before it runs.
pub(super) fn check_page(path: Option<&Path>, sweep: &Sweep<'_>) -> CommandResult {
    if path.is_none() || sweep.points() <= SHOWN {
        return Ok(());
    }
    let (points, most) = (number::count(sweep.points() as u64), number::count(SHOWN as u64));
    Err(Failure::Usage(format!(
        "--html: {points} points; a page shows up to {most}; expected -o DIR, then brooks report DIR"
    )))
}

/// Prints a result, whose folder is `output`, and writes its page if one is asked for. CSV rows were printed while they
/// passed.
pub(super) fn answer(job: SweepJob<'_>, result: &SweepResult, total: &Total, output: Option<&Path>) -> CommandResult {
    let SweepJob { console, args, sweep, command } = job;
    let focus = sweep.focus();
    show(console, result, &focus, total, output, command);
    let note = sweep.learned().and_then(|learned| corrected_speedups::of_points(&learned, &result.rows));
    if let Some(note) =
        note.filter(|_| console.format != Format::Csv && (console.verbose || console.format != Format::Table))
    {
        console.note(&note);
    }
    let Some(path) = &args.page.html else { return Ok(()) };
    let PlanFile { plan, brooks, points, command, .. } = PlanFile::new(sweep, None, Shard::WHOLE);
    let origin = Provenance { plan, brooks, points, in_folder: output.is_some(), command, missing_shards: None };
    console.write(path, SweepReport { sweep: result, origin }.html_with(&focus).as_bytes())
}
