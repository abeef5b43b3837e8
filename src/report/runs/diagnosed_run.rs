//! The screen of a run: the answer, the job, the lanes, the counts, and what holds the team back.

use serde_json::Value;

use crate::experiment::advice::TimeMetric;
use crate::experiment::causes::{Diagnosis, RemedyGoal};
use crate::problem::Note;
use crate::record::{ClassTimes, Ending, IncidentKind};
use crate::report::document::{Detail, Document, Report};
use crate::report::footer;
use crate::report::render::lane_chart::LaneChart;
use crate::report::render::table::TERMINAL_WIDTH;
use crate::report::runs::budget::classes_json;
use crate::report::runs::counts::{self, LabelledLine};
use crate::report::runs::law_line::{LawLine, room_for_team};
use crate::report::runs::losses::TeamLosses;
use crate::report::runs::opening::Opening;
use crate::report::runs::run::RunReport;
use crate::report::runs::setting::RunSetting;
use crate::report::runs::token_parts;
use crate::report::wording::conditions::capitalised;
use crate::report::wording::{causes, findings, incidents};

/// What `brooks run` prints: one run, and what holds its team back.
pub struct DiagnosedRun<'a> {
    report: &'a RunReport,
    diagnosis: Option<Diagnosis>,
    /// The time by which the team is judged.
    time: TimeMetric,
    /// The time of the agents by class of activity. It is known only if the run was logged.
    pub(crate) classes: Option<ClassTimes>,
    pub(crate) chart: Option<LaneChart>,
    pub(crate) setting: RunSetting,
}

impl<'a> DiagnosedRun<'a> {
    pub(crate) fn of(report: &'a RunReport, diagnosis: Option<Diagnosis>, time: TimeMetric) -> DiagnosedRun<'a> {
        DiagnosedRun { report, diagnosis, time, classes: None, chart: None, setting: RunSetting::default() }
    }

    /// Returns the bottleneck and the remedies that helped, one per line.
    pub fn causes(&self) -> Vec<String> {
        self.diagnosis.as_ref().map_or_default(causes::lines)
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

    /// Returns the lines of the answer.
    pub fn opening(&self) -> Vec<String> {
        let is_overloaded = self.is_overloaded();
        let mut lines = Opening { report: self.report, setting: &self.setting, time: self.time, is_overloaded }.lines();
        lines.extend(counts::exhausted_retries(&self.report.run));
        lines
    }

    /// Returns the line on the team's scaling law, with the name of the law, for a front end with its own layout.
    pub fn law_line(&self) -> Option<(&'static str, String)> {
        self.law().map(|law| law.line())
    }

    fn law(&self) -> Option<LawLine<'_>> {
        if self.is_about_speedup() { LawLine::new(self.report, &self.setting) } else { None }
    }

    fn is_about_speedup(&self) -> bool {
        self.time == TimeMetric::Makespan && !self.setting.is_teaching_protocol && !self.setting.has_one_task
    }

    fn is_overloaded(&self) -> bool {
        self.diagnosis.as_ref().is_some_and(|diagnosis| diagnosis.enough_agents.is_some())
    }

    fn shows_tokens(&self) -> bool {
        !self.setting.assumes_tokens && !self.setting.assumes_task_size
    }

    fn count_lines(&self, detail: Detail) -> Vec<LabelledLine> {
        let run = &self.report.run;
        let mut lines = vec![counts::calls(run, self.shows_tokens())];
        if !detail.is_screen() {
            lines.extend(self.detail_lines());
        }
        lines.extend(counts::rounds(run));
        lines.extend(counts::messages(run));

        let mut events = Vec::new();
        // On a screen, the legend already gives the time that noticed conflicts have taken.
        if !detail.is_screen() {
            events.push((run.conflicts_noticed, "noticed conflict"));
        }
        events.push((run.conflicts.saturating_sub(run.conflicts_noticed), "unnoticed conflict"));
        if self.setting.has_tests {
            events.push((run.failed_tests, "failed test"));
        }
        events.extend([(run.lost_claims, "lost claim"), (run.temporal_violations, "blocked claim")]);

        lines.extend(counts::stopped_answers(run));
        let mut explained = vec![IncidentKind::AnswerStopped];
        if detail.is_screen()
            && let Some(line) = counts::refusals(run)
        {
            lines.push(line);
            explained.extend([IncidentKind::CallRefused, IncidentKind::CallRetried, IncidentKind::RetriesExhausted]);
        }
        lines.extend(counts::incidents(&events, incidents::phrases(run, &explained)));
        lines
    }

    fn detail_lines(&self) -> Vec<LabelledLine> {
        let report = self.report;
        let mut lines = Vec::new();
        if self.shows_tokens() {
            let cost = report.bill.and_then(|bill| counts::cost_by_token(bill.map(|(_, cost)| cost)));
            lines.extend(cost.map(|text| ("Cost", text)));
            if report.run.ending == Ending::Completed
                && let Some(alone) = report.completed_alone()
            {
                lines.extend(token_parts::of_run(&report.run, alone).map(|text| ("Tokens", text)));
            }
        }
        if report.run.agents > 1 {
            lines.push(("Architecture", report.protocol.clone()));
        }
        lines
    }

    /// Returns the warnings on a stream, and the reason why no bottleneck is named.
    fn remarks(&self, detail: Detail) -> Vec<String> {
        let mut remarks = Vec::new();
        if self.time == TimeMetric::Response && !self.is_overloaded() {
            remarks.extend(self.report.unsettled_warning().map(|warning| warning.text().to_owned()));
        }

        let Some(diagnosis) = &self.diagnosis else { return remarks };
        remarks.extend(diagnosis.stream.as_ref().map(|warning| warning.text().to_owned()));
        // That a team has no bottleneck is left to verbose output, unless it was not studied or its runs fail.
        let is_ordinary_diagnosis = diagnosis.runs > 0 && diagnosis.goal() == RemedyGoal::Time;
        if detail.is_verbose || !is_ordinary_diagnosis {
            remarks.extend(causes::without_bottleneck(diagnosis, ""));
        }
        remarks
    }
}

impl Report for DiagnosedRun<'_> {
    fn document(&self, detail: Detail) -> Document {
        let report = self.report;
        let mut document = Document::titled(format!("{}: one run", report.scenario));
        document.wrapped_headline(self.opening()).gap().paragraphs(&self.setting.description).end_section();
        if let Some(chart) = &self.chart {
            document.lanes(chart.clone()).gap();
        }

        let mut lines = self.count_lines(detail);
        if self.is_about_speedup() {
            lines.extend(room_for_team(report));
        }

        let mut quotes_serial_share = false;
        if let Some(law) = self.law() {
            quotes_serial_share = self.setting.states_serial_share && !law.is_exceeded();
            lines.push(law.line());
        }

        let losses = self.diagnosis.as_ref().map(|diagnosis| TeamLosses {
            diagnosis,
            agents: report.run.agents,
            shows_spending: !self.setting.assumes_tokens,
            quotes_serial_share,
        });
        lines.extend(losses.iter().flat_map(|losses| losses.lines(detail)));
        document.labelled_lines(lines).gap().paragraphs(self.remarks(detail));

        // These lines hold commands, which must not be broken.
        document.lines(losses.iter().flat_map(TeamLosses::remedies));
        document.lines(report.anomalies.as_deref().map(capitalised));
        document.end_section().footer(&footer(report.seed, &report.command));
        document
    }

    fn json(&self) -> Value {
        self.to_json()
    }

    fn csv(&self) -> String {
        self.report.to_csv()
    }
}

impl RunReport {
    /// Returns true if the screen says what became of the calls that ran out of retries.
    pub(crate) fn covers_retries(&self) -> bool {
        counts::refusals(&self.run).is_some()
    }

    /// Returns text for a terminal. [`DiagnosedRun`] adds what holds the team back.
    pub fn to_text(&self) -> String {
        self.document(Detail::terminal(TERMINAL_WIDTH)).to_text(false, TERMINAL_WIDTH)
    }

    /// Returns Markdown: verdict, main figures, command.
    pub fn to_markdown(&self) -> String {
        self.document(Detail::MARKDOWN).to_markdown()
    }

    /// Returns the screen without the parts that need the run's log, its scenario or further runs.
    pub(crate) fn document(&self, detail: Detail) -> Document {
        let mut document = DiagnosedRun::of(self, None, TimeMetric::Makespan).document(detail);
        document.paragraphs([capitalised(&self.limits()) + "."]).gap();
        document
    }
}
