//! Released entry points that simulate while they render an answer. The front ends use [`Job`] instead.
//!
//! The `study` methods run the further simulations that explain a result. They cache what they find, and the rendering
//! code then reads that cache.

use serde_json::Value;

use crate::commands::Job;
use crate::experiment::advice::Focus;
use crate::experiment::causes::Subject;
use crate::experiment::{Sweep, SweepResult};
use crate::prediction::answer::Findings;
use crate::problem::Problems;
use crate::report::DiagnosedRun;
use crate::report::answer::data;
use crate::report::answer_page::AnswerPage;
use crate::report::document::{Detail, Report};
use crate::report::footer;
use crate::report::recordings::what_if::WhatIfReport;
use crate::report::runs::run::RunReport;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::sweep_page::SweepReport;
use crate::report::wording::causes;
use crate::scenario::ScenarioFile;

/// Arguments of `study` and `study_gaps`: the team sizes for which to explain the gap to the scaling laws.
const EVERY_SIZE: bool = true;
const LARGEST_TEAMS_ONLY: bool = false;
impl<'a> SweepAnswer<'a> {
    /// Computes the advice on teams of agents. `focus` comes from [`Sweep::focus`]. For advice on workflows, sessions
    /// or pilots, use [`Job`] instead.
    pub fn new(sweep: &'a SweepResult, focus: &Focus) -> SweepAnswer<'a> {
        SweepAnswer::of(sweep, &Findings::of_teams(sweep, &focus.with_overloads(sweep)))
    }

    /// Returns the bottleneck, the verdicts on the curves, the predictions of the scaling laws, and warnings.
    pub fn notes(&self) -> Vec<String> {
        self.findings().study_text();
        self.all_notes()
    }

    /// Returns the causes of the bottleneck as JSON, largest first. Returns null if the scenario is not available or
    /// too large.
    pub fn causes_json(&self) -> Value {
        self.findings().study_bottleneck();
        causes::to_json(self.findings().diagnosis().map(|(_, diagnosis)| diagnosis))
    }

    /// Returns about one screen of text, with tables that are at most `width` wide.
    pub fn to_text(&self, command: &str, color: bool, width: usize) -> String {
        self.findings().study_text();
        let detail = Detail::terminal(width);
        self.parts(detail).document(detail).footer(&footer(self.sweep().seed, command)).to_text(color, width)
    }

    /// Returns the summary as JSON: the best team under each condition, and each architecture beside the scaling laws.
    pub fn summary_json(&self) -> Value {
        self.summary().study_gaps(EVERY_SIZE);
        data::summary(self)
    }
}

impl SweepReport<'_> {
    /// Returns the page, with the metric and the corrections of the sweep's scenario.
    pub fn html_with(&self, focus: &Focus) -> String {
        let answer = SweepAnswer::new(self.sweep, focus);
        answer.findings().study(LARGEST_TEAMS_ONLY);
        self.page_of(&answer, &[]).to_html()
    }
}

impl WhatIfReport<'_> {
    /// Returns the report as JSON. The simulation is not checked against the recording.
    pub fn to_json(&self, command: &str) -> Value {
        let report = self.unchecked(command);
        report.findings.study(EVERY_SIZE);
        report.json()
    }
}

impl<'a> DiagnosedRun<'a> {
    /// Diagnoses the team that `file` describes, whose run is in `report`.
    pub fn new(report: &'a RunReport, file: &'a ScenarioFile) -> DiagnosedRun<'a> {
        DiagnosedRun::of(report, Subject::of(file, &[]).diagnose(), Focus::new(file, None).time())
    }
}

/// Returns a JSON document; unknown values are null.
pub fn to_json(sweep: &SweepResult, command: &str) -> Value {
    json_with(sweep, &Focus::default(), command)
}

/// Returns [`to_json`] with the metric and the corrections of the sweep's scenario.
pub fn json_with(sweep: &SweepResult, focus: &Focus, command: &str) -> Value {
    let answer = SweepAnswer::new(sweep, focus);
    answer.findings().study(EVERY_SIZE);
    data::teams(&answer, command)
}

/// Returns the page and the JSON of `brooks sweep` if `file` is a workflow, and otherwise `None`.
///
/// `sweep` is a sweep of `file`, and `result` is its result. `command` repeats the sweep.
pub fn workflow_answer(
    file: &ScenarioFile,
    sweep: &Sweep<'_>,
    result: &SweepResult,
    command: &str,
) -> Result<Option<(AnswerPage, Value)>, Problems> {
    if file.workflow().is_none() {
        return Ok(None);
    }
    let job = Job::from(file.clone()).repeated_by(command);
    let answer = job.answer(sweep, result.clone())?;
    let is_narrow = false;
    Ok(Some((answer.outline(is_narrow), answer.to_json())))
}

/// Returns the JSON of `brooks sweep` for a scenario that was opened from a table of graded answers: the advice, the
/// fitted values, and a row for each team and number of votes. `command` is stored as the way to repeat it.
///
/// Returns `None` for any other scenario, and if a setting or an axis needs an ordinary, simulated sweep.
///
/// ```
/// use brooks::{ScenarioFile, commands::sweep_pilot, no_files};
///
/// let file = ScenarioFile::parse("answers.csv", b"task,right\n1,1\n1,1\n2,1\n2,0\n", &no_files())?;
/// let answer = sweep_pilot(&file, "")?.expect("a pilot");
/// assert_eq!(answer["fits"][0]["error_rate"], 0.25);
/// # Ok::<(), brooks::Problems>(())
/// ```
pub fn sweep_pilot(file: &ScenarioFile, command: &str) -> Result<Option<Value>, Problems> {
    let job = Job::from(file.clone()).repeated_by(command);
    let closed_form = job.computed(None)?;
    Ok(closed_form.answer.map(|answer| answer.to_json()))
}
