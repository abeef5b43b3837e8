//! Answer of a finished sweep: its curves, the corrections of a learned profile, and with `--html` the page of `brooks
//! report`.

use std::path::Path;

use crate::cli::args::Format;
use crate::cli::console::{CommandResult, Failure, repeat};
use crate::cli::sweep::plan::PlanFile;
use crate::cli::sweep::shard::Shard;
use crate::cli::sweep::show::{show, show_totals, write_findings};
use crate::cli::sweep::stream::SweepJob;
use crate::cli::sweep::totals::{SHOWN, SUMMARISED, Total};
use crate::cli::threads::on_threads;
use crate::experiment::{Sweep, SweepResult};
use crate::problem::Note;
use crate::report::corrected_speedups;
use crate::report::render::number;
use crate::report::sweep_page::Provenance;

/// Checks that the sweep is small enough for a page, before it runs.
pub(super) fn check_page(path: Option<&Path>, sweep: &Sweep<'_>) -> CommandResult {
    if path.is_none() || sweep.points() <= SUMMARISED {
        return Ok(());
    }
    let (points, most) = (number::count(sweep.points() as u64), number::count(SUMMARISED as u64));
    Err(Failure::Usage(format!("--html: {points} points; expected at most {most}")))
}

/// Prints the answer to a result, whose folder is `output`, and writes its chart and its page.
pub(super) fn answer(job: SweepJob<'_>, result: SweepResult, total: &Total, output: Option<&Path>) -> CommandResult {
    let SweepJob { console, args, question, sweep, .. } = job;
    let page = args.page.html.as_deref();
    if total.points > SHOWN {
        let command = repeat(result.seed).replace(" --resume", "");
        return show_totals(console, &result, total, output, &command, page);
    }
    let note = sweep.learned().and_then(|learned| corrected_speedups::of_points(&learned, &result.rows));
    let answer = on_threads(args.threads, || question.answer(sweep, result))??;
    // The screen has the corrected speedups itself.
    if console.format != Format::Csv && (console.verbose || console.format != Format::Table) {
        console.tell_later(note.map(|text| Note::new("corrected-speedups", text)));
    }
    output.map_or(Ok(()), |folder| write_findings(console, &answer, folder))?;
    if !job.streams_csv() {
        show(console, &answer)?;
    }
    let Some(path) = page else { return Ok(()) };
    let PlanFile { plan, brooks, points, command, .. } =
        PlanFile::new(sweep, question.focus(sweep), &job.input.files_read(), None, Shard::WHOLE);
    let origin = Provenance { plan, brooks, points, in_folder: output.is_some(), command, missing_shards: None };
    console.write_html(path, answer.html(&origin, console.verbose))
}
