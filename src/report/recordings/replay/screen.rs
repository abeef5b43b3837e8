//! The screen of a replay: the answer, then the lanes of one run or a table of many, and then labelled lines.

use super::cost::CostWords;
use super::period::Period;
use super::pool::ReplayedPool;
use super::run::ReplayedRun;
use super::spending::{self, MIN_SHARE, Spending, time_cell};
use super::stated::{self, StatedTotals};
use super::workflow::{self, WorkflowRun};
use crate::engine::Time;
use crate::record::Ending;
use crate::report::document::{Detail, Document, TableFit};
use crate::report::recordings::program_steps;
use crate::report::render::lane_chart::LaneChart;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::runs::counts::{self, LabelledLine};
use crate::report::wording::ledger::{self, counted};
use crate::trace::ledger::Ledger;

/// The maximum number of rows of a table in a terminal.
const MAX_ROWS: usize = 12;
/// The answer mentions duplicated work from this share of the agents' time.
const NOTABLE_SHARE: f64 = 0.1;
const TIME_METHOD: [&str; 2] = [
    "Wall-clock time counts as model time while any agent is in a model call, and as waiting only while no agent works.",
    "Most logs do not record permission prompts, so their time is part of the tool's.",
];
const COST_METHOD: &str =
    "Cost is the recorded tokens at API list prices, or at those of --prices; a subscription is billed differently.";

pub(super) fn max_rows(detail: Detail) -> usize {
    if detail.is_terminal() { MAX_ROWS } else { usize::MAX }
}

pub(super) struct ReplayScreen<'a> {
    /// At least one run.
    pub(super) runs: Vec<&'a ReplayedRun>,
    /// The spending of each run, if all are logs of real agents.
    pub(super) logs: Option<Vec<&'a Spending>>,
    pub(super) pool: Option<&'a ReplayedPool>,
    pub(super) workflows: Vec<&'a WorkflowRun>,
    pub(super) ledger: &'a Ledger,
    pub(super) cost: CostWords,
    /// The replayed and the recorded time of each run.
    pub(super) replays: Table,
    /// True for logs without durations, which have only tokens and costs.
    pub(super) is_untimed: bool,
    pub(super) detail: Detail,
}

impl ReplayScreen<'_> {
    pub(super) fn document(&self) -> Document {
        let mut document = Document::default();
        document.wrapped_headline(self.answer()).paragraphs(self.left_out_runs());
        document.paragraphs(ledger::line(self.ledger, self.detail));
        if self.logs.is_some() && !self.is_untimed && self.pool.is_none() {
            self.add_workflow(&mut document);
        }
        document.end_section();

        let chart = self.chart();
        if let Some(chart) = chart {
            document.lanes(chart.clone()).gap();
        }
        if chart.is_none() || !self.detail.is_screen() {
            self.add_tables(&mut document);
        }

        if let Some(table) =
            self.only_run().and_then(|run| program_steps::table(&run.program_steps, max_rows(self.detail)))
        {
            document.end_section().table(table, TableFit::Wrap);
        }

        document.end_section();
        let lines = self.labelled_lines();
        if !lines.is_empty() {
            document.labelled_lines(lines).gap();
        }
        document.paragraphs(&self.cost.warnings).paragraphs(self.order_warning());
        if chart.is_some() && self.logs.is_some() && self.detail.is_screen() {
            document.line("-v adds a table of who took how much time and money.");
        }
        if let Some(pool) = self.pool {
            document.line(format!("To predict other numbers of workers: {}", pool.sweep_command));
        }
        if self.detail.is_page() {
            self.add_page_sections(&mut document);
        }
        document
    }

    fn only_run(&self) -> Option<&ReplayedRun> {
        if let [run] = self.runs[..] { Some(run) } else { None }
    }

    fn chart(&self) -> Option<&LaneChart> {
        // Calls that belong to no request have no agents either.
        if self.is_untimed || self.ledger.lacks_requests() {
            return None;
        }
        self.only_run()?.picture.chart.as_ref()
    }

    fn are_all_workflows(&self) -> bool {
        self.workflows.len() == self.runs.len()
    }

    fn total_time(&self) -> Time {
        match &self.logs {
            Some(logs) => spending::elapsed(logs).into_iter().sum(),
            None => self.runs.iter().map(|run| run.replay.replayed).sum(),
        }
    }

    /// Counts the calls of all runs, as in "12 calls and 3 embeddings".
    fn call_count(&self) -> String {
        let calls = counted(self.runs.iter().map(|run| run.replay.metrics.llm_calls as usize).sum(), "call");
        match self.logs.iter().flatten().map(|log| log.embeddings).sum() {
            0 => calls,
            embeddings => format!("{calls} and {}", counted(embeddings, "embedding")),
        }
    }

    fn answer(&self) -> Vec<String> {
        let time = self.total_time();
        let cost = self.cost.amount.as_ref().map_or_default(|amount| format!(" and cost {amount}"));

        if let Some(pool) = self.pool {
            return [&[format!("{} took {time}{cost}.", pool.job)], &pool.remarks[..]].concat();
        }

        let mut lines = Vec::new();
        if self.is_untimed || (self.logs.is_some() && time == Time::ZERO) {
            let calls = format!("{} in {}", self.call_count(), counted(self.runs.len(), "request"));
            lines.push(match &self.cost.amount {
                Some(amount) => format!("{calls} cost {amount}."),
                None => format!("The log has {calls}."),
            });
            lines.push("The time is unknown, because no durations are recorded.".to_owned());
        } else if self.ledger.lacks_requests() {
            lines.push(match self.period() {
                Some(period) => format!("{} were spread over {}{cost}.", self.call_count(), period.length),
                None => format!("Added up, the stretches with {} lasted {time}{cost}.", self.call_count()),
            });
        } else if let Some(run) = self.only_run() {
            lines.extend(run.failure());
            lines.push(describe_run(run, &format!("took {time}{cost}")));
            return lines;
        } else {
            lines.push(self.describe_runs(&cost));
        }

        lines.extend(workflow::errors(&self.workflows));
        let teams = self.runs.iter().filter(|run| run.spending.is_none());
        let unfinished = teams.filter(|run| run.replay.metrics.ending != Ending::Completed).count();
        if unfinished > 0 {
            lines.push(format!("{} did not finish.", counted(unfinished, "run")));
        }
        lines
    }

    fn left_out_runs(&self) -> Option<String> {
        let count = self.ledger.runs - self.runs.len();
        (count > 0).then(|| format!("This leaves out {} without a model call.", counted(count, "other request")))
    }

    /// Returns the time from the first start to the last end, if it is known.
    fn period(&self) -> Option<Period> {
        match self.logs.as_deref()? {
            [_] => Some(Period { length: self.total_time(), most_at_once: 1 }),
            logs => Period::of_runs(logs, self.ledger),
        }
    }

    fn run_noun(&self) -> &'static str {
        if self.are_all_workflows() { "request" } else { "run" }
    }

    /// Describes the time of several runs. `cost` continues the first sentence.
    fn describe_runs(&self, cost: &str) -> String {
        let noun = self.run_noun();
        let runs = counted(self.runs.len(), noun);
        let sum = self.total_time();
        let mean = format!("A {noun} took {} on average", number::seconds(sum.as_secs() / self.runs.len() as f64));

        let Some(Period { length, most_at_once }) = self.period() else {
            return format!("Added up, {runs} took {sum}{cost}. {mean}.");
        };
        let overlap = if most_at_once > 1 { format!(", and up to {most_at_once} ran at once") } else { String::new() };
        format!("{runs} were spread over {length}{cost}. {mean}{overlap}.")
    }

    /// Describes the shares of the time. If they cover another time than the headline, it names that time.
    fn describe_times(&self, logs: &[&Spending]) -> Option<String> {
        let times = spending::elapsed(logs);
        let shares = spending::describe_times(&times)?;
        let sum = self.total_time();
        match self.period() {
            Some(period) if self.ledger.lacks_requests() && period.length >= sum => {
                spending::describe_times(&spending::with_pause(times, period.length - sum))
            }
            Some(period) if (period.length.as_secs() - sum.as_secs()).abs() > MIN_SHARE * sum.as_secs() => {
                Some(format!("The {}s add up to {sum}: {shares}", self.run_noun()))
            }
            _ if self.has_summed_shares() => Some(format!("Of the {sum} that elapsed, {shares}")),
            _ => Some(shares),
        }
    }

    /// Returns true if the shares below the lanes cover more than the elapsed time.
    fn has_summed_shares(&self) -> bool {
        self.chart().is_some() && self.only_run().is_some_and(|run| run.picture.has_summed_shares)
    }

    /// A page has a picture of the graph that many requests share, so it leaves out the graph in text.
    fn draws_graph(&self) -> bool {
        self.detail.is_page() && self.runs.len() > 1 && !self.ledger.lacks_requests()
    }

    fn add_workflow(&self, document: &mut Document) {
        // The graph of one request in a table is largely a guess, while its lanes show what happened.
        let is_left_to_lanes =
            self.detail.is_screen() && self.only_run().is_some_and(|run| run.is_table || run.is_from_recorder);
        if self.ledger.lacks_requests() {
            document.lines(ledger::WITHOUT_REQUESTS);
        } else if !self.draws_graph() && !is_left_to_lanes {
            document.paragraphs(self.only_run().and_then(ReplayedRun::ranked_roles)).gap();
            workflow::add_graph(document, &self.workflows);
        }
    }

    fn add_tables(&self, document: &mut Document) {
        let max_rows = max_rows(self.detail);
        match &self.logs {
            Some(logs) if self.is_untimed => {
                document.table(spending::model_table(logs), TableFit::Whole);
                if workflow::has_several_roles(&self.workflows) {
                    document.gap().table(workflow::role_table(&self.workflows, max_rows), TableFit::Whole);
                }
            }
            Some(_) if self.shows_roles() => {
                document.table(workflow::role_table(&self.workflows, max_rows), TableFit::Whole);
            }
            _ => self.add_agents_or_runs(document),
        }
    }

    fn shows_roles(&self) -> bool {
        self.are_all_workflows() || (self.detail.is_page() && !self.workflows.is_empty())
    }

    fn add_agents_or_runs(&self, document: &mut Document) {
        if let Some(run) = self.only_run() {
            document.table(run.agent_table(if self.pool.is_some() { "worker" } else { "agent" }), TableFit::Whole);
            return;
        }

        let (table, selection) =
            if self.logs.is_some() { (self.log_table(), "most expensive") } else { self.replay_table() };
        document.table(table, TableFit::Whole);
        let max_rows = max_rows(self.detail);
        if self.runs.len() > max_rows {
            document.table_note(&format!(".. the {max_rows} {selection}; --format csv has all"));
        }
    }

    /// Returns the table of simulated runs or runs in rounds, and the words for the runs that a shortened table has.
    fn replay_table(&self) -> (Table, &'static str) {
        // An error is shown only if it compares every run with its source, and not with its own import.
        let are_all_stated = self.runs.iter().all(|run| run.stated_totals.is_some());
        let mut table = self.replays.clone();
        table.retain(|column, _| match &column.key[..] {
            "recorded_s" | "ape_percent" => are_all_stated,
            "counts_equal" => false,
            _ => true,
        });
        (table, if are_all_stated { "with the largest errors" } else { "shown" })
    }

    /// Builds a table of logged runs, ordered by descending billed cost and then by descending length.
    fn log_table(&self) -> Table {
        let mut runs = self.runs.clone();
        runs.sort_by(|a, b| {
            b.billed_cost().total_cmp(&a.billed_cost()).then(b.replay.replayed.cmp(&a.replay.replayed))
        });

        let mut columns = vec![Column::text("trace", "run")];
        columns.extend(["agents", "calls", "time", "cost"].map(|title| Column::number(title, title)));
        let mut table = Table::new(columns);
        for run in runs.into_iter().take(max_rows(self.detail)) {
            table.push(vec![
                Cell::text(run.trace.clone()),
                Cell::count(run.agents.len() as u64),
                Cell::count(u64::from(run.replay.metrics.llm_calls)),
                time_cell(run.replay.replayed),
                Cell::shown(run.cost(), number::money),
            ]);
        }
        table
    }

    fn labelled_lines(&self) -> Vec<LabelledLine> {
        let has_lanes = self.chart().is_some();
        let is_screen = self.detail.is_screen();
        let run = if self.is_untimed { None } else { self.only_run() };

        let mut lines = Vec::new();
        // The lanes of a pool already divide the time of its workers.
        if let Some(logs) = &self.logs
            && !self.is_untimed
            && !(has_lanes && self.pool.is_some())
            && (!has_lanes || !is_screen || self.has_summed_shares())
        {
            lines.extend(self.describe_times(logs).map(|text| ("Time", text)));
        }
        // A table of roles counts the calls and tokens, and the lines on the reading count the calls.
        if let Some(run) = run
            && (!is_screen || (has_lanes && (run.has_tokens || !self.detail.follows_import)))
        {
            lines.push(counts::calls(&run.replay.metrics, run.has_tokens));
            lines.extend(counts::refusals(&run.replay.metrics));
        }
        lines.extend(self.cost.explanation.clone().map(|text| ("Cost", text)));
        lines.extend(run.into_iter().flat_map(|run| run.count_lines(self.detail)));

        let totals: Vec<&StatedTotals> = self.runs.iter().filter_map(|run| run.stated_totals.as_ref()).collect();
        lines.extend(stated::describe(&totals, self.runs.len(), self.detail).map(|text| ("Replay", text)));
        lines
    }

    fn order_warning(&self) -> Option<String> {
        match self.runs.iter().map(|run| run.replay.contradictions).sum() {
            0 => None,
            1 => Some("One step is recorded after another that ended later.".to_owned()),
            steps => Some(format!("{} are recorded after others that ended later.", counted(steps, "step"))),
        }
    }

    fn add_page_sections(&self, page: &mut Document) {
        let Some(logs) = &self.logs else { return };
        if self.is_untimed {
            return;
        }

        page.heading("Models").table(spending::model_table(logs), TableFit::Whole);
        if self.shows_roles() {
            page.heading(if self.runs.len() == 1 { "Agents" } else { "Runs" });
            self.add_agents_or_runs(page);
        }
        let assumption = if self.draws_graph() { workflow::assumption(&self.workflows) } else { None };
        let time_method = self.pool.is_none().then_some(TIME_METHOD).into_iter().flatten();
        page.heading("Method").details(assumption.into_iter().chain(time_method).chain([COST_METHOD]));
    }
}

/// Returns "3 agents took 33.8 s, in 4 rounds.", and a sentence on duplicated work if there was much of it.
fn describe_run(run: &ReplayedRun, time_and_cost: &str) -> String {
    let subject = if run.has_workflow_lanes {
        "The run".to_owned()
    } else if run.workflow.is_some() && (run.is_table || run.is_from_recorder) {
        "The job".to_owned()
    } else if run.workflow.is_some() {
        "The request".to_owned()
    } else {
        counted(run.agents.len(), "agent")
    };
    let mut sentences = vec![match run.replay.metrics.rounds {
        0 => format!("{subject} {time_and_cost}."),
        rounds => format!("{subject} {time_and_cost}, in {}.", counted(rounds as usize, "round")),
    }];

    if run.picture.duplicated_share >= NOTABLE_SHARE && !run.has_workflow_lanes {
        let share = number::percent(run.picture.duplicated_share);
        sentences.push(format!("About {share} of their time went into tasks that a teammate also did."));
    }
    sentences.join(" ")
}
