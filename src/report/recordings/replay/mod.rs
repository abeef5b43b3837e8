//! Report of `brooks replay` on recorded runs that were replayed unchanged.
//!
//! The report depends on the kind of recording:
//!
//! - For *logs* of real agents, it shows where time and money went. A `Spending` holds these figures for one log.
//! - For *workflows* (logs of a framework), it also shows the graph and the roles. The pictures merge all recorded
//!   requests of a workflow into one *application*.
//! - For simulated runs and *runs in rounds*, it leads with the time, beside any totals that the source states. In a
//!   run in rounds, a fixed team works in lockstep: each round ends when its slowest agent is done.
//!
//! A `Bill` is the cost that brooks computes from tokens and prices. A "stated" cost is one that the log gives itself.
//!
//! `ReplayReport` collects the runs, and `ReplayScreen` lays them out. `ReplayedRun` provides the
//! counts, tables and JSON of one run. The *length* of a run is its wall-clock time.

mod backoff;
mod cost;
mod lanes;
mod log_lanes;
mod period;
mod pictures;
mod pool;
mod run;
mod screen;
mod spending;
mod stated;
mod streams;
mod workflow;

use std::sync::Arc;

use serde_json::{Value, json};

use crate::experiment::causes::{Diagnosis, SweepSource};
use crate::experiment::program_steps::ProgramSteps;
use crate::problem::plural;
use crate::record::Metrics;
use crate::report::document::{Detail, Document, Report};
use crate::report::footer_without_seed;
use crate::report::recordings::program_steps;
use crate::report::render::html::by_width;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, TERMINAL_WIDTH, Table};
use crate::report::wording::ledger;
use crate::scaling::stats::quantile;
use crate::scenario::PriceFile;
use crate::scenario::library::no_files;
use crate::scenario::{RecordedRuns, ScenarioFile};
use crate::trace::ledger::Ledger;
use crate::trace::pool::WorkerPool;
use crate::trace::read::{RunKind, lacks_durations};
use crate::trace::replay::Replay;
use crate::trace::{Bill, BillCheck, StatedRest, Trace};

use cost::{CostWords, priced_cost};
use lanes::RunPicture;
pub(crate) use pictures::log_timeline;
use pool::ReplayedPool;
use run::ReplayedRun;
use screen::ReplayScreen;
use spending::Spending;
use stated::StatedTotals;
use workflow::WorkflowRun;

/// The roles are analysed only for the first run, and only if it has at most this many steps.
const MAX_ANALYSED_STEPS: usize = 10_000;

/// Replayed runs.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReplayReport {
    runs: Vec<ReplayedRun>,
    pub(crate) bill_check: BillCheck,
    /// The rows and the cost of all runs.
    pub(crate) ledger: Ledger,
    /// True if only JSON or CSV is wanted, which saves the work of drawing a run.
    pub(crate) omits_lanes: bool,
    /// Set if the only run is a pool, with an agent for each slot.
    shown_pool: Option<ReplayedPool>,
    /// The JSON of the pool that the runs form, or null.
    pool_json: Value,
}

impl ReplayReport {
    /// Adds a run.
    pub(crate) fn add(&mut self, trace: &Trace, replay: Replay, bill: Option<Bill>) {
        let is_drawn = self.may_be_only_shown(trace) && !self.omits_lanes;
        let picture = if is_drawn { RunPicture::new(trace) } else { RunPicture::default() };
        self.add_run(trace, replay, bill, WorkflowRun::of(trace), picture);
    }

    /// Returns the report that shows a pool as one job. `trace` has an agent for each slot.
    pub(crate) fn of_pool(
        trace: &Trace,
        pool: &WorkerPool,
        replay: Replay,
        bill: Option<Bill>,
        sweep_command: String,
    ) -> ReplayReport {
        let mut report =
            ReplayReport { shown_pool: Some(ReplayedPool::new(pool, sweep_command)), ..ReplayReport::default() };
        report.add_run(
            trace,
            replay,
            bill,
            None,
            RunPicture { chart: pool::chart(trace, pool), ..RunPicture::default() },
        );
        report
    }

    /// Adds the pool that the runs form to the JSON.
    pub(crate) fn set_pool(&mut self, pool: &WorkerPool) {
        self.pool_json = pool::to_json(pool);
    }

    fn add_run(
        &mut self,
        trace: &Trace,
        mut replay: Replay,
        bill: Option<Bill>,
        workflow: Option<WorkflowRun>,
        picture: RunPicture,
    ) {
        if !self.runs.is_empty() {
            self.drop_rounds(&mut replay);
        }

        let is_analysed = self.may_be_only_shown(trace) && trace.steps.len() <= MAX_ANALYSED_STEPS;
        let is_untimed = lacks_durations(trace);
        let is_timed_workflow = !is_untimed && workflow.is_some();

        self.ledger.add(trace, bill.as_ref());
        self.runs.push(ReplayedRun {
            trace: trace.header.trace.clone(),
            agents: trace.header.agents.iter().map(|agent| agent.name.clone()).collect(),
            queues: trace.resources(),
            stated_totals: StatedTotals::new(trace, &replay),
            replay,
            is_untimed,
            bill,
            stated: StatedRest::default(),
            has_tokens: trace.steps.iter().any(|step| step.tokens().is_some()),
            spending: spending::is_log(trace).then(|| Spending::of(trace)),
            program_steps: ProgramSteps::default(),
            workflow,
            source: if is_analysed && is_timed_workflow { workflow_source(trace) } else { SweepSource::default() },
            diagnosis: None,
            picture,
            is_without_calls: is_without_calls(trace),
            is_simulated: trace.header.source.format == "simulation",
            is_table: trace.header.source_format().is_any_table,
            is_from_recorder: trace.header.is_from_recorder(),
            has_workflow_lanes: trace.has_workflow_lanes(),
            end_reason: trace.header.outcome.as_ref().and_then(|outcome| outcome.reason.clone()),
        });
    }

    /// Returns true if the next run may turn out to be the only one on the screen.
    fn may_be_only_shown(&self, next: &Trace) -> bool {
        self.runs.is_empty() || (!is_without_calls(next) && self.runs.iter().rev().all(|run| run.is_without_calls))
    }

    /// Returns the runs that screens and pages describe. Beside the requests of a workflow, traces without calls would
    /// distort the means and the shares.
    fn shown_runs(&self) -> Vec<&ReplayedRun> {
        let has_workflows = self.runs.iter().any(|run| run.workflow.is_some());
        self.runs.iter().filter(|run| !(has_workflows && run.is_without_calls)).collect()
    }

    /// Removes the rounds from the replay of a further run, and from the first run. Rounds are reported only if the
    /// report has a single run.
    fn drop_rounds(&mut self, further_replay: &mut Replay) {
        further_replay.rounds = Vec::new();
        if let [first] = self.runs.as_mut_slice() {
            first.replay.rounds = Vec::new();
        }
    }

    /// Breaks down the cost of the run that was added last by agent, model and role.
    pub(crate) fn itemize(&mut self, trace: &Trace, prices: &PriceFile) {
        let Some(run) = self.runs.last_mut() else { return };
        run.stated = prices.stated_costs(trace, &mut trace.steps.iter());
        self.ledger.stated.add(run.stated);
        run.program_steps = ProgramSteps::new(std::slice::from_ref(trace), prices);
        if let Some(spending) = &mut run.spending {
            spending.price(trace, prices);
        }
        if let Some(workflow) = &mut run.workflow {
            workflow.count_roles(trace, prices);
        }
    }

    /// Lets the caller rank the roles of a workflow. Returns the scenario to simulate and the slot in which to store
    /// the resulting diagnosis, or `None` unless the report has exactly one run with calls.
    pub(crate) fn only_run_mut(&mut self) -> Option<(&SweepSource, &mut Option<Diagnosis>)> {
        let mut runs = self.runs.iter_mut().filter(|run| !run.is_without_calls);
        let only = runs.next()?;
        runs.next().is_none().then_some((&only.source, &mut only.diagnosis))
    }

    /// Returns the runs that are workflows.
    fn workflows(&self) -> Vec<&WorkflowRun> {
        self.runs.iter().filter_map(|run| run.workflow.as_ref()).collect()
    }

    /// Returns the spending of the shown runs if all are logs of real agents.
    fn spending_of_logs(&self) -> Option<Vec<&Spending>> {
        if self.runs.is_empty() {
            return None;
        }
        self.shown_runs().into_iter().map(|run| run.spending.as_ref()).collect()
    }

    fn is_untimed(&self) -> bool {
        !self.runs.is_empty() && self.runs.iter().all(|run| run.is_untimed)
    }

    /// Describes the cost of all runs, or why it is unknown.
    fn cost_words(&self) -> CostWords {
        let bill = self.ledger.total_bill();
        if self.ledger.stated.calls > 0 {
            return CostWords::from_stated(bill.as_ref(), self.ledger.stated, &self.bill_check);
        }

        let logs = self.spending_of_logs().unwrap_or_default();
        let mut words = match bill {
            Some(bill) => CostWords::from_bill(&bill, &self.bill_check),
            None if logs.is_empty() => CostWords::default(),
            None => CostWords::unknown(self.runs.iter().any(|run| run.has_tokens)),
        };
        let lacks_token_columns = self.runs.iter().all(|run| run.is_table && !run.has_tokens);
        if lacks_token_columns && let Some(explanation) = &mut words.explanation {
            explanation.push_str(" If a column has the dollars, add --columns cost=COLUMN.");
        }

        let calls: usize = logs.iter().map(|log| log.calls_without_input).sum();
        if calls > 0 && !lacks_token_columns {
            words
                .warnings
                .push(format!("The input of {} is not recorded, and missing from the cost.", plural(calls, "call")));
        }
        words
    }

    /// Returns true if there is no run.
    pub(crate) fn is_empty(&self) -> bool {
        self.runs.is_empty()
    }

    /// Returns the errors of the replayed length in percent, ascending.
    fn length_errors(&self) -> Vec<f64> {
        let mut errors: Vec<f64> =
            self.runs.iter().filter(|run| !run.is_untimed).filter_map(|run| run.replay.error_percent()).collect();
        errors.sort_by(f64::total_cmp);
        errors
    }

    /// Counts the runs whose replay reproduces all recorded counts.
    fn runs_with_equal_counts(&self) -> usize {
        self.runs.iter().filter(|run| run.replay.counts_equal()).count()
    }

    /// Returns text for a terminal.
    pub(crate) fn to_text(&self, color: bool, command: &str) -> String {
        let mut document = self.document(Detail::terminal(TERMINAL_WIDTH));
        document.end_section().footer(&footer_without_seed(command)).to_text(color, TERMINAL_WIDTH)
    }

    /// Returns the document with its pictures.
    pub(crate) fn to_page(&self, timeline: Option<String>, command: &str) -> Document {
        let mut page = Document::titled(match self.runs.as_slice() {
            _ if self.is_untimed() => "Tokens and costs".to_owned(),
            [run] => format!("{}: replayed", run.trace),
            runs => format!("{} replayed runs", runs.len()),
        });
        page.append(self.document(Detail::PAGE)).footer(&footer_without_seed(command));
        page.illustrated(&self.pictures(timeline))
    }

    /// Returns the pictures with their headings: those of workflows, the timeline, and where time and money went.
    fn pictures(&self, mut timeline: Option<String>) -> Vec<(String, String)> {
        let logs = self.spending_of_logs();
        if logs.is_some() && self.is_untimed() {
            return Vec::new();
        }

        let mut figures = Vec::new();
        let of_workflows = workflow::as_application(&self.workflows(), |application| {
            (application.figures(), application.narrow_timeline())
        });
        if let Some((graphs, narrow_timeline)) = of_workflows
            && !self.ledger.lacks_requests()
        {
            figures = graphs;
            timeline = timeline.map(|wide| by_width(&wide, &narrow_timeline));
        }
        figures.extend(timeline.map(|picture| ("Timeline".to_owned(), picture)));
        if let Some(logs) = logs {
            let (title, times) = match (&self.shown_pool, &logs[..]) {
                (Some(pool), [run]) => ("The workers' time", pool.time_of_workers(run)),
                (_, [_]) => ("Wall-clock time", spending::elapsed(&logs)),
                _ => ("Time, summed over the runs", spending::elapsed(&logs)),
            };
            let breakdown = pictures::breakdown(title, &times, self.ledger.total_bill().as_ref());
            figures.push(("Where time and money went".to_owned(), breakdown));
        }
        figures
    }

    /// Builds a table with one row per run. If there are more than `max_rows`, it keeps those with the largest errors.
    pub(crate) fn table(&self, max_rows: usize) -> Table {
        let mut table = Table::new(vec![
            Column::text("trace", "run"),
            Column::number("recorded_s", "recorded"),
            Column::number("replayed_s", "replayed"),
            Column::number("ape_percent", "error"),
            Column::text("counts_equal", "counts equal"),
            Column::number("cost", "cost"),
        ]);

        let mut runs: Vec<&ReplayedRun> = self.runs.iter().collect();
        if runs.len() > max_rows {
            runs.sort_by(|a, b| length_error(b).total_cmp(&length_error(a)));
            runs.truncate(max_rows);
        }

        for run in runs {
            table.push(run.table_row());
        }

        let has_costs = self.runs.iter().any(|run| run.bill.is_some() || run.stated.calls > 0);
        table.retain(|column, _| column.key != "cost" || has_costs);
        table
    }

    /// Builds the table of all runs, in the order in which they were added.
    pub(crate) fn full_table(&self) -> Table {
        let mut table = self.table(usize::MAX);
        let steps: Vec<_> = self.runs.iter().map(|run| Some(&run.program_steps)).collect();
        for (name, values) in program_steps::columns(&steps) {
            table.push_column(
                Column::number(&name, &name),
                values.into_iter().map(|value| Cell::shown(value, number::plain)),
            );
        }
        table
    }

    /// Returns JSON for programs, as a pair: the list of runs, and their summary.
    pub(crate) fn to_json(&self) -> (Value, Value) {
        let runs = self.runs.iter().map(ReplayedRun::to_json);

        let errors = self.length_errors();
        let error_quantile = |share: f64| (!errors.is_empty()).then(|| quantile(&errors, share));
        let bill = self.ledger.total_bill();
        let sum = |count: fn(&Metrics) -> u64| self.runs.iter().map(|run| count(&run.replay.metrics)).sum::<u64>();
        let has_tokens = sum(|metrics| metrics.input_tokens + metrics.output_tokens) > 0;
        let summary = json!({
            "runs": self.runs.len(),
            "median_ape_percent": error_quantile(0.5),
            "p95_ape_percent": error_quantile(0.95),
            "max_ape_percent": error_quantile(1.0),
            "counts_equal": self.runs_with_equal_counts(),
            "cost": self.ledger.cost(),
            "priced_cost": bill.as_ref().and_then(priced_cost),
            "calls": sum(|metrics| metrics.llm_calls.into()),
            "failed_calls": sum(|metrics| metrics.failed_calls().into()),
            "input_tokens": has_tokens.then(|| sum(|metrics| metrics.input_tokens)),
            "output_tokens": has_tokens.then(|| sum(|metrics| metrics.output_tokens)),
        });
        (runs.collect(), summary)
    }
}

impl Report for ReplayReport {
    fn document(&self, detail: Detail) -> Document {
        if self.runs.is_empty() {
            let mut document = Document::default();
            document.line("There are no runs to replay.").lines(ledger::line(&self.ledger, detail));
            return document;
        }

        let logs = self.spending_of_logs();
        let screen = ReplayScreen {
            runs: self.shown_runs(),
            is_untimed: logs.is_some() && self.is_untimed(),
            logs,
            pool: self.shown_pool.as_ref(),
            workflows: self.workflows(),
            ledger: &self.ledger,
            cost: self.cost_words(),
            replays: self.table(screen::max_rows(detail)),
            detail,
        };
        screen.document()
    }

    fn json(&self) -> Value {
        let mut document = json!({});
        let (runs, summary) = self.to_json();
        document["runs"] = runs;
        document["summary"] = summary;
        document["ledger"] = ledger::to_json(&self.ledger);
        document["pool"] = self.pool_json.clone();
        document
    }

    fn csv(&self) -> String {
        self.full_table().to_csv()
    }
}

fn is_without_calls(trace: &Trace) -> bool {
    let has_failed = trace.header.outcome.as_ref().is_some_and(|outcome| outcome.success == Some(false));
    let has_embeddings = trace.steps.iter().any(|step| !step.embeddings().is_empty());
    spending::is_log(trace) && RunKind::of(trace) == RunKind::WithoutCalls && !has_failed && !has_embeddings
}

/// Builds the scenario of a recorded workflow, or returns the default source if that fails.
fn workflow_source(trace: &Trace) -> SweepSource {
    let runs = RecordedRuns::new("run", Arc::from([trace.clone()]));
    let file = runs.and_then(|runs| ScenarioFile::of_workflow("run", &Arc::new(runs), &no_files()).ok());
    file.as_ref().map_or_default(SweepSource::new)
}

/// Returns the error of the replayed length in percent, or zero if it is unknown.
fn length_error(run: &ReplayedRun) -> f64 {
    run.replay.error_percent().unwrap_or(0.0)
}
