//! Prints the answer of a finished sweep: its curves, and the speedups as corrected by a learned profile. Also writes
//! the same HTML page as `brooks report`, if the sweep has an output folder or `--html` is given.

use std::path::Path;

use crate::cli::args::Format;
use crate::cli::scaling::sweep::show::{show, show_totals, write_figure, write_findings};
use crate::cli::scaling::sweep::stream::PlannedSweep;
use crate::cli::stored::own_files::PAGE;
use crate::cli::stored::plan::PlanFile;
use crate::cli::stored::shard::Shard;
use crate::cli::stored::totals::{SHOWN as MAX_SHOWN_POINTS, SUMMARISED as MAX_PAGE_POINTS, Total};
use crate::cli::terminal::console::{CommandResult, Failure, repeat_without};
use crate::commands::{Answer, SelectionEnd, Studies};
use crate::experiment::SweepResult;
use crate::problem::Note;
use crate::report::render::number;
use crate::report::sweeps::corrected_speedups;
use crate::report::sweeps::sweep_page::Provenance;

/// Returns the provenance that the page shows for a sweep that is stored in a folder.
pub(in crate::cli) fn stored_origin(plan: &PlanFile) -> Provenance {
    Provenance {
        plan: plan.plan.clone(),
        brooks: plan.brooks.clone(),
        points: plan.points,
        in_folder: true,
        command: plan.command.clone(),
        missing_shards: None,
    }
}

/// Checks that the sweep is small enough for its outputs, before it runs.
pub(super) fn check_outputs(planned: PlannedSweep<'_>) -> CommandResult {
    let outputs = [
        ("--html", planned.args.page.html.is_some(), MAX_PAGE_POINTS, ""),
        ("--brief", planned.console.is_brief(), MAX_SHOWN_POINTS, ", or -o DIR for points.csv"),
        ("--svg", planned.figure.is_some(), MAX_SHOWN_POINTS, ", or -o DIR for curve.svg"),
    ];
    for (option, is_wanted, max_points, alternative) in outputs {
        if is_wanted && planned.sweep.points() > max_points {
            let points = number::count(planned.sweep.points() as u64);
            let max_points = number::count(max_points as u64);
            return Err(Failure::Usage(format!(
                "{option}: {points} points; expected at most {max_points}{alternative}"
            )));
        }
    }
    Ok(())
}

/// Searches for the best size and chooses the team. Returns `None` for a sweep whose rows were too many to keep.
pub(super) fn decide(planned: PlannedSweep<'_>, result: SweepResult) -> Result<Option<Answer<'_>>, Failure> {
    if planned.sweep.points() > MAX_SHOWN_POINTS {
        return Ok(None);
    }
    Ok(Some(planned.job.answer(planned.sweep, result)?))
}

/// Prints the answer of a sweep and writes its pages. `output` is the sweep's folder, if it has one; the findings and a
/// page are written there too. Returns how the choice within a deadline or a budget ended, if there is either.
pub(super) fn present(
    planned: PlannedSweep<'_>,
    answer: Option<&Answer<'_>>,
    total: &Total,
    output: Option<&Path>,
) -> Result<Option<SelectionEnd>, Failure> {
    let PlannedSweep { console, args, job, sweep, .. } = planned;
    let page = args.page.html.as_deref();
    let folder_page = output.map(|folder| folder.join(PAGE));
    if page.is_some() || folder_page.is_some() {
        console.expect_page();
    }

    // A sweep with too many points to show one by one gets only its totals.
    let Some(report) = answer else {
        let head = sweep.head();
        let command = repeat_without(head.seed, &["--resume"]);
        show_totals(console, &head, total, output, &command, page.or(folder_page.as_deref()))?;
        return Ok(None);
    };

    let correction = sweep.learned().and_then(|learned| corrected_speedups::of_points(&learned, report.rows()));
    // The corrected speedups become a note, except in CSV and in the default table, which already shows them.
    let is_default_table = console.format == Format::Table && !console.verbose;
    if console.format != Format::Csv && !is_default_table {
        console.tell_later(correction.map(|text| Note::new("corrected-speedups", text)));
    }

    if let Some(folder) = output {
        write_findings(console, report, folder)?;
    }
    let end = (!job.limits().is_empty()).then(|| report.end_within_limits());
    if planned.streams_csv() {
        console.print_notes_beside_csv(report);
    } else {
        show(console, report)?;
    }
    write_figure(console, report, planned.figure)?;

    let pages: Vec<&Path> = [folder_page.as_deref(), page].into_iter().flatten().collect();
    if pages.is_empty() {
        return Ok(end);
    }
    let plan = PlanFile::new(sweep, job.focus(sweep), &planned.input.files_read(), None, Shard::WHOLE);
    let origin = Provenance { in_folder: output.is_some(), ..stored_origin(&plan) };
    let document = report.study(Studies::PAGE).page(&origin, console.verbose);
    for path in pages {
        console.write_html(path, document.clone())?;
    }
    Ok(end)
}

/// Fails as `brooks optimal` does if no team was shown to meet the deadline and the budget.
pub(in crate::cli) fn check_limits_met(end: Option<SelectionEnd>) -> CommandResult {
    match end {
        Some(SelectionEnd::NoTeamQualifies(why)) => Err(Failure::Finding(why)),
        Some(SelectionEnd::NoTeamQualifiesYet(why)) => Err(Failure::Inconclusive(why)),
        _ => Ok(()),
    }
}
