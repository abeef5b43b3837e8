//! `brooks report`: the results of a sweep, finished or not, as one HTML page.
//!
//! The *plan* of a sweep is the file in its folder that describes its points and shards. It is not a plan of tasks.

use std::path::Path;

use serde_json::Value;

use crate::cli::args::{Format, ReportArgs};
use crate::cli::atomic_file;
use crate::cli::claim::{Output, claim};
use crate::cli::scaling::sweep::stored_origin;
use crate::cli::stored::gather::gather;
use crate::cli::stored::own_files::PAGE;
use crate::cli::stored::plan::PlanFile;
use crate::cli::stored::shard::ranges;
use crate::cli::stored::{stored_notes, stored_scenario};
use crate::cli::terminal::console::{CommandResult, Console, Failure, command};
use crate::commands::{Answer, Rendering, Studies};
use crate::problem::Note;
use crate::report::document::{Report, TableReport, WithFooter};
use crate::report::footer;
use crate::report::sweeps::sweep_page::{Provenance, SweepReport, endings, missing as missing_points_warning};

pub(in crate::cli) fn report(console: &Console, args: &ReportArgs) -> CommandResult {
    let is_stdout = args.output.as_deref() == Some(Path::new("-"));
    let output = args.output.clone().unwrap_or_else(|| args.folder.join(PAGE));
    if !is_stdout {
        check_name(&output)?;
    }

    let gathered = gather(&args.folder)?;
    if args.output.is_none() {
        claim(&output, Output::Page)?;
    }
    let plan = gathered.plan;
    if let Some(note) = plan.model_note() {
        console.note(&note);
    }
    let job = stored_scenario::open(&args.folder, &plan, &command())?;
    stored_scenario::note_missing_runs(console, job.as_ref(), &plan);

    let origin = provenance(&plan, &gathered.missing_shards);
    let missing_warning = missing_points_warning(&gathered.result, &origin);
    let answer = stored_scenario::answer(job.as_ref(), &plan, gathered.result, gathered.searched, &command())?;
    console.tell_later(stored_notes::read(&args.folder).unwrap_or_else(|| answer.notes()));

    let is_verbose = false;
    let page = answer.study(Studies::PAGE).page(&origin, is_verbose).notes(&console.notes()).to_html();
    if is_stdout {
        console.print(&page);
    } else {
        atomic_file::write(output.clone(), page.as_bytes())?;
        console.status(&format!("wrote {}", output.display()));
        let written =
            WrittenPage { path: &output, missing_warning: &missing_warning, model_version: plan.model_version };
        print_summary(console, &answer, origin, &written)?;
    }

    check_no_points_missing(gathered.missing, &plan)?;
    if gathered.is_in_parts {
        let folder = args.folder.display();
        console.status(&format!("all points are finished, but not merged yet: brooks merge {folder} -o {folder}"));
    }
    Ok(())
}

/// Describes where the results come from, and which shards of the sweep are missing.
fn provenance(plan: &PlanFile, missing_shards: &[u32]) -> Provenance {
    let mut origin = stored_origin(plan);
    if !missing_shards.is_empty() {
        let shard_numbers = ranges(missing_shards);
        let shard_count = plan.shard.of;
        origin.missing_shards = Some((shard_numbers, shard_count));
    }
    origin
}

/// Fails with advice on how to finish the sweep if some of its points have no result.
fn check_no_points_missing(missing: usize, plan: &PlanFile) -> CommandResult {
    if missing == 0 {
        return Ok(());
    }
    let total = plan.points;
    let how_to_finish = plan.how_to_finish();
    Err(Failure::Incomplete(format!("{missing} of {total} points are missing (marked on the page); {how_to_finish}")))
}

/// Accepts only HTML file names. Otherwise an existing table of results could be overwritten by mistake.
fn check_name(output: &Path) -> CommandResult {
    let is_page = output.extension().is_some_and(|e| e.eq_ignore_ascii_case("html") || e.eq_ignore_ascii_case("htm"));
    if is_page {
        return Ok(());
    }
    let name = output.display();
    Err(Failure::Usage(format!("-o {name}: expected a file ending in .html, or - for stdout")))
}

/// What the summary says about the page that was written.
struct WrittenPage<'a> {
    path: &'a Path,
    /// The warning about missing points, with which the summary starts. Empty if the sweep is complete.
    missing_warning: &'a str,
    /// The version of the simulation model that produced the results.
    model_version: u32,
}

/// Prints a summary of the page in the chosen format.
fn print_summary(console: &Console, answer: &Answer<'_>, origin: Provenance, page: &WrittenPage<'_>) -> CommandResult {
    if console.is_prose() {
        print_prose_summary(console, answer, page)
    } else {
        print_data_summary(console, answer, origin, page)
    }
}

/// Prints the summary as text or Markdown.
fn print_prose_summary(console: &Console, answer: &Answer<'_>, page: &WrittenPage<'_>) -> CommandResult {
    console.expect_page();
    let rendering = answer.study(Studies::TEXT);
    // The summary below describes speedup curves. An answer without curves is printed as its own document.
    let Some(sweep_answer) = answer.curves() else {
        console.show(rendering.document(console.detail()).warn_first(page.missing_warning));
        return Ok(());
    };
    let sweep_result = sweep_answer.sweep();

    let mut sections = sweep_answer.parts(console.detail());
    // Unless the curves are condensed into an overview, the legend also says how the runs ended.
    if sweep_answer.overview().is_none() {
        sections.legend.push(endings(sweep_result) + ".");
    }

    let mut document = sections.document(console.detail());
    document.extend_answer(&rendering.additions());
    rendering.add_assumptions(&mut document, console.detail());
    document.paragraphs([format!("Charts and all points: {}", page.path.display())]);
    document.footer(&footer(sweep_result.seed, &command()));
    rendering.add_measurements(&mut document, console.detail());
    console.show(document.warn_first(page.missing_warning));
    Ok(())
}

/// Prints the summary as JSON or CSV.
fn print_data_summary(
    console: &Console,
    answer: &Answer<'_>,
    origin: Provenance,
    page: &WrittenPage<'_>,
) -> CommandResult {
    let rendering = answer.study(if console.format == Format::Json { Studies::JSON } else { Studies::FOLDER });
    // An answer that does not rest on a sweep has no points to summarise.
    let Some(sweep_answer) = rendering.sweep() else { return console.emit(&rendering, None) };
    let report = SweepReport { sweep: sweep_answer.sweep(), origin };

    let remarks = answer.curves().map_or_default(|curves| report.remarks_on(&curves));
    let verdict = full_verdict(&rendering, remarks, page.missing_warning);

    let mut json = report.json_of(&sweep_answer, &rendering.frame(), &verdict);
    add_page_fields(&mut json, &rendering, page);

    // CSV has no room for assumptions, or for doubts (reasons to distrust a figure), so they go to stderr.
    if console.format == Format::Csv {
        for doubt in rendering.doubts() {
            console.note(doubt.text());
        }
    }
    console.print_notes_beside_csv(answer);

    let page_hint = format!("charts, all points and assumptions: {}", page.path.display());
    let summary = TableReport {
        subject: report.sweep.scenario.clone(),
        verdict,
        method: rendering.assumed_line().into_iter().chain([page_hint]).collect(),
        table: Some(sweep_answer.table()),
        full: report.table_of(&sweep_answer),
        json,
        ..TableReport::default()
    };
    let seed = sweep_answer.sweep().seed;
    console.emit(&WithFooter { report: &summary, seed: Some(seed), command: command() }, None)
}

/// Returns the headline, the `remarks` on the curves and the sentences on real measurements. The warning about missing
/// points comes first.
fn full_verdict(answer: &Rendering<'_>, remarks: Vec<String>, missing_warning: &str) -> Vec<String> {
    let mut verdict = [answer.headline(), remarks, answer.measured_sentences()].concat();
    if !missing_warning.is_empty() {
        // The verdict may already contain the warning. It must appear once, at the top.
        verdict.retain(|line| line != missing_warning);
        verdict.insert(0, missing_warning.to_owned());
    }
    verdict
}

/// Adds the model version, the measurements, the assumptions, the path of the page and the doubts to a JSON summary.
fn add_page_fields(json: &mut Value, answer: &Rendering<'_>, page: &WrittenPage<'_>) {
    let Value::Object(fields) = json else { return };
    fields.insert("model_version".to_owned(), page.model_version.into());
    if let Some(measured) = answer.measured_json() {
        fields.insert("measured".to_owned(), measured);
    }
    let chosen = fields["answer"]["chosen"].clone();
    fields.insert("chosen".to_owned(), chosen);
    fields.insert("assumed".to_owned(), answer.assumed_json());
    fields.insert("page".to_owned(), page.path.display().to_string().into());
    fields.insert("doubts".to_owned(), answer.doubts().iter().map(Note::doubt_json).collect());
}
