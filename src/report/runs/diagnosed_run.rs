//! The report of a run together with the diagnosis of its team.

use serde_json::Value;

use crate::experiment::advice::TimeMetric;
use crate::experiment::causes::{Diagnosis, RemedyGoal};
use crate::problem::Note;
use crate::record::{ClassTimes, RunLanes};
use crate::report::document::{Detail, Document, Report};
use crate::report::render::table::TERMINAL_WIDTH;
use crate::report::runs::budget::{classes_json, waste_line};
use crate::report::runs::run::RunReport;
use crate::report::wording::{causes, findings};

/// What `brooks run` prints: one run, and what holds its team back.
pub struct DiagnosedRun<'a> {
    report: &'a RunReport,
    diagnosis: Option<Diagnosis>,
    /// The time by which the team is judged.
    time: TimeMetric,
    /// The time of the agents by class of activity. It is known only if the run was logged.
    classes: Option<ClassTimes>,
    /// The line on wasted time, if the run was logged and has any.
    waste: Option<String>,
}

impl<'a> DiagnosedRun<'a> {
    pub(crate) fn of(report: &'a RunReport, diagnosis: Option<Diagnosis>, time: TimeMetric) -> DiagnosedRun<'a> {
        DiagnosedRun { report, diagnosis, time, classes: None, waste: None }
    }

    pub(crate) fn with_lanes(self, lanes: &RunLanes) -> DiagnosedRun<'a> {
        DiagnosedRun { classes: Some(lanes.totals()), waste: waste_line(lanes), ..self }
    }

    /// Returns the bottleneck and the remedies that helped, one per line.
    pub fn causes(&self) -> Vec<String> {
        self.diagnosis.as_ref().map(causes::lines).unwrap_or_default()
    }

    pub(crate) fn stream_warning(&self) -> Option<Note> {
        self.report.unsettled_warning().or_else(|| self.diagnosis.as_ref()?.stream.clone())
    }

    /// Returns text for a terminal.
    pub fn to_text(&self) -> String {
        self.document(Detail::terminal(TERMINAL_WIDTH)).to_text(false, TERMINAL_WIDTH)
    }

    /// Returns the JSON of the run, with the keys `causes` and `findings`, and `time_classes` if they are known.
    pub fn to_json(&self) -> Value {
        let mut json = self.report.to_json();
        json["causes"] = causes::to_json(self.diagnosis.as_ref());
        json["findings"] = findings::of_team_json(self.diagnosis.as_ref());
        if let Some(classes) = self.classes {
            json["time_classes"] = classes_json(classes);
        }
        json
    }

    /// Draws what removing each cause would save, with a heading.
    pub(crate) fn picture(&self) -> Option<(String, String)> {
        Some((causes::HEADING.to_owned(), causes::picture(self.diagnosis.as_ref()?)?))
    }
}

impl Report for DiagnosedRun<'_> {
    fn document(&self, detail: Detail) -> Document {
        let mut lines = self.causes();
        if let Some(diagnosis) = &self.diagnosis {
            // That a team has no bottleneck is normally left to verbose output. The note is always shown if the
            // diagnosis made no runs, or if its goal is something other than saving time.
            let is_ordinary_diagnosis = diagnosis.runs > 0 && diagnosis.goal() == RemedyGoal::Time;
            if detail.is_verbose || !is_ordinary_diagnosis {
                lines.extend(causes::without_bottleneck(diagnosis, ""));
            }
        }
        let is_overloaded = self.diagnosis.as_ref().is_some_and(|diagnosis| diagnosis.enough_agents.is_some());
        self.report.document_with(lines, self.time, is_overloaded, self.waste.as_deref(), detail)
    }

    fn json(&self) -> Value {
        self.to_json()
    }

    fn csv(&self) -> String {
        self.report.to_csv()
    }
}
