//! Report on a recorded session, which is one recorded run of agents.
//!
//! The report predicts how other teams would do the same work. Its details follow the *screen*, which is all that a
//! terminal shows by default. A `Reproduction` checks the simulation by comparing the simulated
//! time of the recorded team with its recorded time.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::experiment::advice::{Policy, RealRun, RunEvidence, TimeMetric};
use crate::experiment::anchor::Anchor;
use crate::experiment::doubts::sentences;
use crate::prediction::answer::Findings;
use crate::prediction::what_if::{REAL_RUN_LOG_SD, Reproduction};
use crate::problem::{Note, plural};
use crate::report::answer::data::{Frame, SweepDocument};
use crate::report::document::{Detail, Document, Headline, Role, TableFit};
use crate::report::footer;
use crate::report::recordings::real_run::{CURVE_EVIDENCE, UnpredictedReport, describe_repeats, describe_scaling};
use crate::report::recordings::session_chart::{self, RecordedTeam};
use crate::report::recordings::what_if::{LOST_CLAIMS_ASSUMPTION, WhatIfReport, real_run_ranges};
use crate::report::render::chart::panel_chart::PanelChart;
use crate::report::render::chart::shares;
use crate::report::render::number;
use crate::report::render::table::Cell;
use crate::report::sweeps::answer_rows;
use crate::report::sweeps::point_grid::{ColumnRole, GridColumn, SpareColumn};
use crate::report::sweeps::rows::Series;
use crate::report::sweeps::screen::Screen;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::wording::{assumptions, job, ledger};
use crate::trace::ledger::Ledger;

/// Up to this many curves get a table each.
const MAX_CURVES: usize = 3;
/// The columns that a narrow table keeps.
const MAIN_COLUMNS: [&str; 5] = ["agents", "makespan_s", "speedup", "cost", "completed"];
/// The maximum number of assumptions on a screen.
const MAX_ASSUMPTIONS: usize = 3;

/// The report on other teams with the check of its simulation, as `sweep` and `replay` print it.
pub(crate) struct SessionReport<'a> {
    /// The predictions for other teams.
    pub(crate) teams: WhatIfReport<'a>,
    pub(crate) reproduction: Option<Reproduction>,
    /// The real run that the rows are scaled to, if any.
    pub(crate) anchor: Option<&'a Anchor>,
    pub(crate) ledger: Option<&'a Ledger>,
    pub(crate) findings: Arc<Findings>,
    pub(crate) command: &'a str,
}

impl SessionReport<'_> {
    fn answer(&self) -> SweepAnswer<'_> {
        SweepAnswer::of(&self.teams.answer.result, &self.findings)
    }

    /// Returns the report that replaces this one if the recording predicts no other team size.
    fn unpredicted(&self) -> Option<UnpredictedReport<'_>> {
        let anchor = self.anchor.filter(|anchor| anchor.run.is_repeated)?;
        Some(UnpredictedReport { answer: self.answer(), run: anchor.run, anchor: self.anchor, command: self.command })
    }

    /// Says how the rows were scaled to a real run, and how well such rows predicted other runs.
    fn scaling_lines(&self) -> Vec<String> {
        let Some(anchor) = self.anchor else { return Vec::new() };
        let mut lines = vec![describe_scaling(anchor)];
        if anchor.run.evidence == RunEvidence::Assigned && !anchor.run.is_changed {
            lines.push(CURVE_EVIDENCE.to_owned());
        }
        lines
    }

    /// Says what was recorded and what was simulated.
    fn job_lines(&self, detail: Detail) -> Vec<String> {
        let mut lines = vec![self.teams.describe_recording(), self.teams.describe_architectures()];
        lines.extend(self.teams.describe_stated_cost());
        lines.extend(job::rate_limit_line(&self.findings.summary));
        lines.extend(self.ledger.and_then(|rows| ledger::line(rows, detail)));
        lines
    }

    fn assumptions(&self) -> Vec<String> {
        self.teams.assumptions(self.anchor.is_some())
    }

    /// Returns the advice, or why there is none, and the ranges of the fastest teams.
    pub(crate) fn headline(&self) -> Headline {
        if let Some(report) = self.unpredicted() {
            return report.headline();
        }

        let mut headline = self.answer().lines().up_to_advice();

        let curves = self.teams.answer.result.curves();
        // Naming the fastest team would be advice too.
        let withholds_advice = matches!(self.findings.decision.policy, Policy::Unpredicted(_));
        if curves.len() <= MAX_CURVES && !withholds_advice && self.is_timed_as_a_whole() {
            let named_row = if curves.len() == 1 { self.findings.decision.only } else { None };
            headline.add(Role::Reason, curves.iter().map(|curve| self.teams.verdict(curve, named_row)));
        }
        headline.with(Role::Warning, sentences(&self.doubts()))
    }

    /// Returns false if the tasks arrive over time, so that teams are judged by their response time.
    fn is_timed_as_a_whole(&self) -> bool {
        self.findings.focus.time() == TimeMetric::Makespan
    }

    pub(crate) fn doubts(&self) -> Vec<Note> {
        self.findings.doubts.clone()
    }

    /// Returns the screen of a real run. It has no verdicts and findings, which describe the simulation and not the
    /// team, and one sentence in place of the ranges.
    fn screen_of_real_run(&self, run: RealRun, detail: Detail) -> Screen {
        let teams = &self.teams;
        let answer = self.answer();

        let mut headline = answer.lines().up_to_advice();
        headline.add(Role::Qualifier, [describe_repeats(run.evidence).to_owned()]);
        headline.add(Role::Warning, sentences(&self.doubts()));

        let mut points = answer.points();
        points.columns.retain(|column| column.key != "range");
        let mut legend = points.legend("advised");
        legend.push(teams.describe_runs(false));

        Screen {
            title: teams.title(),
            answer: headline,
            job: self.job_lines(detail),
            points: Some(points.fitting().unwrap_or_else(|| points.thinned())),
            legend,
            warnings: self.scaling_lines(),
            ..Screen::default()
        }
    }

    /// Returns the part of the screen above the assumptions.
    fn screen(&self, detail: Detail) -> Screen {
        if let Some(anchor) = self.anchor
            && detail.is_screen()
        {
            return self.screen_of_real_run(anchor.run, detail);
        }

        let teams = &self.teams;
        let answer = self.answer();

        // The range of the prediction replaces the range of the simulated runs. A narrow table may drop it.
        let mut points = answer.points();
        points.columns.retain(|column| column.key != "range");
        let ranges = teams.answer.result.rows.iter().map(|row| teams.range_cell(row)).collect();
        let droppable = ColumnRole::Spare(SpareColumn::SecondTime);
        let title = if self.is_timed_as_a_whole() { "95 % range" } else { "whole run, 95 % range" };
        points.columns.insert(1, GridColumn::new("range", title, droppable, ranges));
        if detail.is_page() {
            points.columns.extend(self.recorded_team_column());
        }

        let mut legend = points.legend("advised");
        legend.push(teams.describe_runs(true));
        let (laws, findings) = answer.laws_and_findings(detail.is_verbose);
        Screen {
            title: teams.title(),
            answer: self.headline(),
            job: self.job_lines(detail),
            points: Some(if detail.is_page() {
                points.whole()
            } else {
                points.fitting().unwrap_or_else(|| points.thinned())
            }),
            legend,
            warnings: self.scaling_lines(),
            laws,
            findings,
            ..Screen::default()
        }
    }

    fn recorded_team(&self) -> RecordedTeam<'_> {
        let mut team = RecordedTeam {
            agents: self.teams.what_if.data.agents as u32,
            architecture: self.teams.trace.header.architecture.as_deref(),
            ..RecordedTeam::default()
        };
        if let Some(reproduction) = self.reproduction {
            team.agents = reproduction.agents;
            team.seconds = Some(reproduction.seconds.0);
            team.cost = reproduction.cost.map(|(recorded, _)| recorded);
        }
        if let Some(anchor) = self.anchor {
            team.agents = anchor.run.agents;
            team.seconds = Some(anchor.recorded.time);
            team.tokens = Some(anchor.recorded.input_tokens + anchor.recorded.output_tokens);
        }
        team
    }

    /// Returns a column with the recorded time, in the rows that have the recorded size. If the recorded architecture
    /// was simulated, only its rows have that time.
    fn recorded_team_column(&self) -> Option<GridColumn> {
        let team = self.recorded_team();
        let rows = &self.teams.answer.result.rows;
        let architecture = team.architecture.filter(|name| rows.iter().any(|row| row.architecture == *name));
        let times = rows.iter().map(|row| {
            let is_recorded = row.agents == team.agents && architecture.is_none_or(|name| row.architecture == name);
            if is_recorded { team.seconds } else { None }
        });

        let cells =
            times.clone().map(|time| time.map_or_else(Cell::default, |time| Cell::number(time, number::seconds(time))));
        let column = GridColumn::new("recorded", "recorded time", ColumnRole::Measured, cells.collect());
        (times.flatten().count() > 0).then_some(column)
    }

    /// Builds the chart of `curve.svg`, which the page shows too; `None` unless whole runs are timed at several sizes.
    pub(crate) fn panel_chart(&self) -> Option<PanelChart> {
        if !self.is_timed_as_a_whole() {
            return None;
        }

        let subject = vec![self.teams.describe_recording(), self.teams.describe_architectures()];
        let mut caveats = Vec::new();
        if self.anchor.is_some() {
            caveats.push("They are scaled to match the recording.".to_owned());
        }
        caveats.extend(self.teams.describe_largest_range());
        caveats.extend(sentences(&self.doubts()));
        session_chart::build(&self.answer(), &self.recorded_team(), subject, caveats)
    }

    /// Adds the pictures, a table for each of a few curves, what was learned, and all assumptions.
    fn add_details(&self, document: &mut Document, detail: Detail) {
        let result = &self.teams.answer.result;
        if detail.is_page() {
            let answer = self.answer();
            let chart = self.panel_chart().map(|chart| chart.to_html()).or_else(|| answer.page_chart());
            document.figure("Other teams", &chart.unwrap_or_default());
            if answer.overview().is_none() {
                document.figure("Use of time", &(shares::patterns() + &answer.time_use_pictures().to_fragment()));
            }
        }

        // The first table of a page already has every point.
        let curves = result.curves();
        if detail.is_verbose || (curves.len() <= MAX_CURVES && !detail.is_page()) {
            for curve in &curves {
                let caption = if curves.len() > 1 { curve.name() } else { "" };
                document.captioned_table(caption, self.teams.table(curve), TableFit::Drop(MAIN_COLUMNS.to_vec())).gap();
            }
        }
        if detail.is_page() {
            document.heading(assumptions::HEADING);
        }
        document.paragraphs(self.teams.describe_learning().lines()).list("Assumed:", &self.assumptions());
    }

    /// Lists up to `MAX_ASSUMPTIONS` assumptions, and says how many more there are.
    fn add_first_assumptions(&self, document: &mut Document) {
        let mut assumptions = self.assumptions();
        if self.anchor.is_some() {
            // The screen of a real run has no ranges.
            assumptions.retain(|assumption| *assumption != real_run_ranges());
        }
        // This assumption explains a slow team and names a remedy, so it comes first.
        if assumptions.last().is_some_and(|last| last == LOST_CLAIMS_ASSUMPTION) {
            assumptions.rotate_right(1);
        }
        let hidden_count = assumptions.len().saturating_sub(MAX_ASSUMPTIONS);
        assumptions.truncate(MAX_ASSUMPTIONS);

        let more =
            if hidden_count > 0 { format!(" and {}", plural(hidden_count, "more assumption")) } else { String::new() };
        document.list("Assumed:", &assumptions).line(format!("Details{more}: -v."));
    }
}

impl SessionReport<'_> {
    pub(crate) fn document(&self, detail: Detail) -> Document {
        if let Some(report) = self.unpredicted() {
            return report.document(detail);
        }

        let mut document = self.screen(detail).document(detail);
        let has_limited_width = detail.width < usize::MAX;
        if detail.is_screen() && has_limited_width {
            self.add_first_assumptions(&mut document);
        } else {
            self.add_details(&mut document, detail);
        }
        document.footer(&footer(self.teams.answer.result.seed, self.command));
        document
    }

    fn misses_recording(&self) -> bool {
        self.anchor.is_none() && self.reproduction.is_some_and(|result| result.misses())
    }

    pub(crate) fn columns(&self) -> Vec<Series> {
        let answer = self.answer();
        let mut columns = self.teams.complete_columns(answer_rows::columns(&answer));
        columns.push(Series::flags("unreliable", answer.sweep().rows.iter().map(|_| self.misses_recording())));
        columns
    }

    pub(crate) fn json(&self, frame: &Frame) -> Value {
        let answer = &self.answer().with_headline(self.headline());
        let is_unreliable = Some(self.misses_recording());
        let sweep = SweepDocument { answer, frame, columns: &self.columns(), is_unreliable, command: self.command };
        let mut document = self.teams.extend_sweep_json(sweep.of_teams());
        let (recorded_seconds, simulated_seconds) = self.reproduction.map(|reproduction| reproduction.seconds).unzip();
        document["recorded"]["active_s"] = recorded_seconds.into();
        document["recorded"]["simulated_s"] = simulated_seconds.into();
        document["assumptions"] = self.assumptions().into();
        document["ledger"] = self.ledger.map_or(Value::Null, ledger::to_json);
        if let Some(anchor) = self.anchor {
            let factors = anchor.factors;
            document["recorded"]["predicts_other_sizes"] = (!anchor.run.is_repeated).into();
            document["recorded"]["scaled_by"] = json!({
                "time": factors.time, "input_tokens": factors.input_tokens, "output_tokens": factors.output_tokens,
            });
            document["learned"]["sigma_of_ranges"] = json!(REAL_RUN_LOG_SD);
        }
        document
    }
}
