//! The whole answer of `brooks optimal`.

use std::sync::LazyLock;

use serde_json::Value;

use crate::experiment::advice::{Policy, TimeMetric};
use crate::experiment::causes::Diagnosis;
use crate::experiment::doubts::sentences;
use crate::experiment::optimal::{CandidateTeam, OptimalResult};
use crate::problem::{Note, plural};
use crate::report::answer::{Advice, Audience, WorkflowView};
use crate::report::document::{Detail, Document, Report, TableReport};
use crate::report::render::number;
use crate::report::render::table::Table;
use crate::report::selection::{concurrency, front_picture, optimal, optimal_table, refused};
use crate::report::sweeps::request_sentences;
use crate::report::wording::terms::Terms;
use crate::report::wording::{advice, causes, findings};
use crate::report::{footer, with_header};

/// The largest number of concurrencies that one screen lists.
const MOST_ROWS: usize = 12;

/// A diagnosis needs further runs, so it is computed only when an output format first shows it.
type LazyDiagnosis = LazyLock<Option<Diagnosis>, Box<dyn FnOnce() -> Option<Diagnosis> + Send>>;

/// The result of the search for the best team, and the advice that follows from it.
pub(crate) struct OptimalReport {
    pub(crate) result: OptimalResult,
    /// The index of the advised team.
    pub(crate) advised: Option<usize>,
    /// The bottleneck of the advised team.
    pub(crate) diagnosis: LazyDiagnosis,
    pub(crate) policy: Policy,
    pub(crate) terms: Terms,
    pub(crate) workflow: WorkflowView,
    /// The doubts about teams of agents.
    pub(crate) doubts: Vec<Note>,
    /// A note on the sweep axes that the search holds fixed. A workflow gets a warning instead.
    pub(crate) fixed: Option<String>,
    pub(crate) scenario: String,
    pub(crate) seed: u64,
    pub(crate) command: String,
}

/// The table of a report, and the lines below it.
struct Body {
    table: Table,
    method: Vec<String>,
}

impl OptimalReport {
    fn team(&self) -> Option<&CandidateTeam> {
        self.result.team(self.advised?)
    }

    /// Returns the advice, followed by the doubts that it does not mention. The advice comes from the first of these
    /// that applies: the workflow's report, the advice policy, the selected concurrency, the selected team.
    fn verdict(&self, is_long: bool) -> Vec<String> {
        if let Some(workflow) = self.workflow.shown() {
            return workflow.headline();
        }

        let advice = if let Some(line) = advice::of_policy(&self.policy, self.terms) {
            vec![line]
        } else if self.terms.is_workflow {
            self.concurrency_advice()
        } else if is_long {
            optimal::verdict(&self.result)
        } else {
            optimal::short_verdict(&self.result)
        };

        let doubts = sentences(&self.doubts()).into_iter().filter(|doubt| !advice.contains(doubt)).collect();
        [advice, doubts].concat()
    }

    /// Returns the advice on the concurrency of a workflow, and a hint if a higher one is worth trying.
    fn concurrency_advice(&self) -> Vec<String> {
        let mut lines = concurrency::verdict(&self.result, self.team(), self.workflow.condition());
        if let Some(advice) = &self.workflow.advice {
            let max_parallel_steps = advice.report.answer.widest;
            lines.extend(concurrency::higher_concurrency_hint(&self.result, max_parallel_steps));
        }
        lines
    }

    /// Returns the verdict, the table and the method for a screen, a page, or in full.
    fn contents(&self, detail: Detail) -> TableReport {
        let has_unlimited_width = detail.is_terminal() && detail.width == usize::MAX;
        // The long form adds confidence intervals and the value of one more agent.
        let is_long = !detail.is_page() && (detail.is_verbose || has_unlimited_width);

        let chart = if detail.is_page() { self.chart() } else { None };
        let verdict = self.verdict(is_long);
        let body = if self.terms.is_workflow {
            let max_rows = if is_long || detail.is_page() { usize::MAX } else { MOST_ROWS };
            self.workflow_body(max_rows)
        } else if is_long {
            self.long_body(detail.width)
        } else {
            let method = if detail.is_page() { self.full_method() } else { self.short_method() };
            Body { table: optimal_table::summary_with(&self.result, self.advised), method }
        };

        let subject = if self.terms.is_workflow { "concurrency" } else { "team" };
        TableReport {
            title: format!("{}: the best {subject}", self.scenario),
            picture: chart.map(|svg| ("Time and cost of every team", svg)),
            verdict,
            method: body.method,
            table: Some(body.table),
            ..TableReport::default()
        }
    }

    /// Lists up to about `max_rows` concurrencies of a workflow.
    fn workflow_body(&self, max_rows: usize) -> Body {
        let method = vec![format!("{} runs on the same random numbers.", number::count(self.result.runs() as u64))];
        Body { table: concurrency::table(&self.result, self.advised, max_rows), method }
    }

    /// Lists the teams with their intervals, in at most `width` characters. The method first says what was left out.
    fn long_body(&self, width: usize) -> Body {
        let (mut table, hidden_teams) = optimal_table::short_with(&self.result, self.team());
        // The advice and the response time rank right after the two columns that name the team.
        let mut important = optimal_table::IMPORTANT.to_vec();
        important.splice(2..2, ["advice", "response_s.mean"]);

        let mut method = Vec::new();
        if let Some(note) = table.fit(width, &important) {
            method.push(note);
        }
        if hidden_teams > 0 {
            let are = if hidden_teams == 1 { "is" } else { "are" };
            method.push(format!("{} {are} in --format csv or json", plural(hidden_teams, "more team")));
        }
        method.extend(self.full_method());
        Body { table, method }
    }

    fn full_method(&self) -> Vec<String> {
        let mut method = optimal::method(&self.result);
        method.extend(self.fixed.clone());
        method
    }

    /// Says only which teams and axes were left out, and how to see more.
    fn short_method(&self) -> Vec<String> {
        let mut method = optimal::left_out(&self.result);
        method.extend(self.fixed.clone());
        let teams = plural(self.result.teams.len(), "team");
        method.push(format!("{teams} tried; -v shows confidence intervals and the method."));
        method
    }

    /// Warns if the times of the advised team have not settled.
    fn unsettled_warning(&self) -> Option<Note> {
        let row = self.team()?.runs.row()?;
        request_sentences::describe_unsettled(std::slice::from_ref(row), &|_| " of this team".to_owned())
    }
}

impl Report for OptimalReport {
    fn document(&self, detail: Detail) -> Document {
        if let Some(workflow) = self.workflow.shown() {
            return workflow.document(detail);
        }

        let mut bottleneck_lines = Vec::from_iter(self.unsettled_warning().map(|warning| warning.text().to_owned()));
        bottleneck_lines.extend(self.diagnosis.as_ref().map(causes::lines).unwrap_or_default());
        let mut document = self.contents(detail).document_with(detail, &bottleneck_lines);
        document.end_section().footer(&footer(self.seed, &self.command));
        document
    }

    fn json(&self) -> Value {
        let subject = self.scenario.clone();
        let mut json = optimal_table::json_with(&self.result, self.team());
        json["findings"] = findings::of_team_json(self.diagnosis.as_ref());
        let report = TableReport { subject, verdict: self.verdict(true), json, ..TableReport::default() };
        with_header(Some(self.seed), &self.command, report.json())
    }

    fn csv(&self) -> String {
        optimal_table::full_with(&self.result, self.team()).to_csv()
    }
}

impl Advice for OptimalReport {
    fn doubts(&self) -> Vec<Note> {
        [self.workflow.doubts(), self.doubts.clone()].concat()
    }

    fn headline(&self) -> Vec<String> {
        self.verdict(false)
    }

    fn stream_warning(&self) -> Option<Note> {
        if let Some(workflow) = self.workflow.shown() {
            return workflow.stream_warning();
        }
        if self.terms.time == TimeMetric::Makespan {
            return None;
        }
        self.unsettled_warning().or_else(|| self.diagnosis.as_ref()?.stream.clone())
    }

    fn chart(&self) -> Option<String> {
        front_picture::draw(&self.scenario, &self.result, self.team(), self.terms)
    }

    fn notes(&self, audience: Audience) -> Vec<String> {
        let refused = if audience == Audience::Csv { refused::lines(&self.result.refused) } else { Vec::new() };
        let fixed = if audience == Audience::People { None } else { self.fixed.clone() };
        [refused, Vec::from_iter(fixed), self.workflow.notes(audience)].concat()
    }
}
