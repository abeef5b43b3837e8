//! Answer about all points of a scenario: advice, pictures, table.

use brooks::internal::architecture::ARCHITECTURES;
use brooks::internal::experiment::sweep::{self, ReplicationCount};
use brooks::internal::report::VERSION;
use brooks::internal::report::sweeps::sweep_answer::SweepAnswer;
use brooks::internal::report::sweeps::sweep_page::{Provenance, SweepReport};
use brooks::internal::scenario::{Node, ScenarioFile};
use brooks::{Job, Note, Sweep};
use serde_json::{Value, json};

use crate::command::command;
use crate::controls;
use crate::failure::Failure;
use crate::points;
use crate::question::CurveQuestion;
use crate::setup::Changed;

/// Limit on agents times tasks, summed over all runs: about half a minute.
const MAX_WORK: u64 = 150_000_000;
/// The same limit for a first look: about a tenth of a second.
const FIRST_WORK: u64 = 500_000;

const ADAPTIVE_NOTE: &str = "In a terminal, brooks sweep adds runs to this scenario wherever the advice is close. The \
                             playground does not, so its answer can differ.";

/// The scenario of a curve, with as many replications as a browser can run.
struct CurveJob {
    /// Scenario before the changes.
    original: ScenarioFile,
    command: String,
    /// The job with the changes.
    job: Job,
    /// Replications of each point.
    replications: u64,
    /// Replications of the final answer.
    wanted: u64,
}

impl CurveJob {
    /// Opens the scenario. Fails if it is invalid or too large for a browser.
    fn new(question: &CurveQuestion) -> Result<CurveJob, Failure> {
        let setup = &question.setup;
        let Changed { original, changes, file } = setup.scenario()?;
        let work = work_of_one_replication(&file, file.scenario()?.graph.len());
        if work > MAX_WORK {
            let command = command("sweep", setup, &changes, &[]);
            return Err(Failure::from(format!("this is too large for a browser; in a terminal: {command}")));
        }

        let work_limit = if question.is_first { FIRST_WORK } else { MAX_WORK };
        let wanted = question.runs.unwrap_or(file.replications());
        let replications = question.replications.unwrap_or(wanted).min(wanted).min(work_limit / work).max(1);
        let command = command("sweep", setup, &changes, &[("-r", replications.to_string())]);
        Ok(CurveJob { original, job: Job::from(file).repeated_by(&command), command, replications, wanted })
    }

    fn sweep(&self) -> Sweep<'_> {
        self.job.plan(Some(ReplicationCount::Fixed(self.replications)), self.replications)
    }
}

/// Runs one worker's part of the points, and returns the results as bytes for [`answer`].
///
/// Returns no bytes on an error. The question about the whole curve then reports that error.
pub(crate) fn answer_part(question: &CurveQuestion, part: (usize, usize)) -> Vec<u8> {
    let Ok(curve) = CurveJob::new(question) else { return Vec::new() };
    points::run_part(&curve.sweep(), part).unwrap_or_default()
}

/// Runs the points that no other worker has run, and returns the answer. An error is an answer, too.
pub(crate) fn answer(question: &CurveQuestion, parts: &[u8]) -> Result<Value, Failure> {
    let curve = CurveJob::new(question)?;
    let sweep = curve.sweep();
    let CurveJob { original, job, command, replications, wanted } = &curve;
    let file = job.scenario();
    let result = points::complete(&sweep, parts)?;

    let origin = Provenance {
        brooks: VERSION.to_owned(),
        points: sweep.points(),
        command: Some(command.clone()),
        ..Provenance::default()
    };
    let answer = job.answer(&sweep, result.clone())?;
    let outline = answer.outline(question.is_narrow);
    let curves = answer.curves();
    let report = SweepReport { sweep: curves.as_ref().map_or(&result, SweepAnswer::sweep), origin };

    let adaptive_note = (file.is_adaptive() && question.runs.is_none()).then_some(ADAPTIVE_NOTE);
    let law_chart = curves.as_ref().and_then(|curves| curves.law_chart(question.is_narrow));
    // The figure of the laws is the main chart, unless the scenario asks about something other than speed.
    let [first_panel, other_panels] =
        curves.as_ref().map_or_default(|curves| curves.chart_in_parts(question.is_narrow));
    let is_about_speed = first_panel.is_some() && curves.as_ref().is_some_and(SweepAnswer::is_about_speed);
    let (chart, stack) = if is_about_speed {
        (first_panel, other_panels)
    } else {
        (outline.pictures.first().map(|(_, chart)| chart.clone()), first_panel)
    };
    let laws = curves.as_ref().map_or_default(SweepAnswer::finding_texts);

    // The paper's answer has no curves beside the laws, but its points are those of any sweep.
    let has_points = curves.is_some() || answer.measured_json().is_some();
    let points_table = match &curves {
        Some(curves) => report.points_of(curves),
        None if has_points => report.points(),
        None => String::new(),
    };
    let (warnings, remarks): (Vec<Note>, Vec<Note>) = answer.notes().into_iter().partition(Note::is_warning);
    let mut notes = match &curves {
        Some(curves) => [curves.notes_beside_findings(), Vec::from_iter(answer.assumed_line())].concat(),
        None => outline.method,
    };
    if let Some((caption, _)) = outline.tables.first().filter(|(caption, _)| !caption.is_empty()) {
        notes.insert(0, format!("The table: {}.", caption.trim_end_matches(':')));
    }
    notes.extend(remarks.iter().map(ToString::to_string));
    let warnings: Vec<&str> = warnings.iter().map(Note::text).chain(adaptive_note).collect();

    Ok(json!({
        "name": file.name(),
        "question": file.question(),
        "about": file.about(),
        "advice": answer.opening().unwrap_or(outline.verdict),
        "finding": curves.as_ref().and_then(SweepAnswer::finding),
        "law_chart": law_chart,
        "stack": stack,
        "laws": laws,
        "notes": notes,
        "warnings": warnings,
        "chart": chart,
        "table": outline.tables.first().map(|(_, results)| results.to_front_end()),
        "pictures": (question.details && has_points).then(|| report.pictures()),
        "points": points_table,
        "replications": replications,
        "wanted": wanted,
        "runs": result.rows.iter().map(|row| row.runs).sum::<usize>(),
        "digest": report.digest().to_string(),
        "seed": file.seed().to_string(),
        "command": command,
        "controls": controls::values(file, &file.scenario()?),
        "architectures": architectures(original, file),
    }))
}

/// Returns the sum of agents times tasks over all points.
fn work_of_one_replication(file: &ScenarioFile, tasks: usize) -> u64 {
    let size = |value: &Node| value.whole().and_then(|size| u64::try_from(size).ok()).unwrap_or(1);
    let axis_factor = |axis: &brooks::internal::scenario::Axis| match axis.path.as_str() {
        "team.agents" => axis.values.iter().map(size).fold(0, u64::saturating_add),
        _ => axis.values.len() as u64,
    };
    let has_sizes = file.axes().iter().any(|axis| axis.path == "team.agents");
    let agents = if has_sizes { 1 } else { file.root().get("team.agents").map_or(1, size) };
    let points = file.axes().iter().map(axis_factor).fold(1, u64::saturating_mul);
    points.saturating_mul(agents).saturating_mul(tasks as u64).max(1)
}

/// Returns the architectures to choose from: first the scenario's, with their parameters, then the other built-in
/// ones, and last any that appear only in a link. The order does not depend on which are chosen.
pub(crate) fn architectures(original: &ScenarioFile, file: &ScenarioFile) -> Vec<Value> {
    let mut all = compared(original);
    let chosen = compared(file);
    let is_in = |list: &[Node], node: &Node| list.iter().any(|other| other.to_string() == node.to_string());

    // One agent alone is the baseline.
    let is_other = |name: &&str| *name != "solo" && all.iter().all(|node| name_of(node) != *name);
    let others: Vec<Node> = ARCHITECTURES.iter().map(|row| row.name).filter(is_other).map(Node::from).collect();
    all.extend(others);
    let from_link: Vec<Node> = chosen.iter().filter(|node| !is_in(&all, node)).cloned().collect();
    all.extend(from_link);

    let entry = |node: &Node| {
        let about = ARCHITECTURES.iter().find(|row| row.name == name_of(node)).map(|row| row.about);
        let is_chosen = is_in(&chosen, node);
        json!({ "value": node.to_string(), "label": sweep::label(node), "about": about, "chosen": is_chosen })
    };
    all.iter().map(entry).collect()
}

/// Returns the architectures that a scenario compares, or its only one.
fn compared(file: &ScenarioFile) -> Vec<Node> {
    let axis = file.axes().iter().find(|axis| axis.path == "architecture");
    let only = || file.root().key("architecture").cloned().unwrap_or_else(|| Node::from("self_claim"));
    axis.map_or_else(|| vec![only()], |axis| axis.values.clone())
}

/// Returns the name of an architecture without its parameters.
pub(crate) fn name_of(node: &Node) -> &str {
    node.entries().first().map_or_else(|| node.text().unwrap_or_default(), |(key, _)| &key.name)
}
