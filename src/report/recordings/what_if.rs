//! Report on how teams of other sizes and architectures would do the work of a recorded session.
//!
//! A model is learned from one recording, and then simulated with other team sizes and architectures. This report
//! shows the resulting sweep with prediction intervals in place of the usual confidence intervals.
//!
//! The model is one of three kinds. With a *learned policy*, agents decide as the recorded agents did. With *work
//! segments*, each task is one call of the recorded length. With *tool loops*, each task alternates between model calls
//! and tools, as a coding agent does.
//!
//! A *row* is one simulated team, and a *curve* holds the rows that differ only in team size. The printed text calls a
//! prediction interval a *range*.

use std::fmt::Write as _;

use serde_json::{Value, json};

use crate::architecture;
use crate::engine::{Time, math};
use crate::experiment::doubts::of_task_order;
use crate::experiment::{Curve, PointResult};
use crate::prediction::what_if::{
    BETWEEN_RUNS, Basis, PREDICTION_LOG_SD, PredictionInterval, REAL_RUN_LOG_SD, RESAMPLES, TEAMWORK_LOG_SD, WhatIf,
    WhatIfAnswer, is_real_run, measure_task_list,
};
use crate::problem::{one_line, plural};
use crate::record::METRICS;
use crate::report::render::number;
use crate::report::render::table::{Cell, Table};
use crate::report::sweeps::rows::Series;
use crate::report::sweeps::{rows, sweep_table};
use crate::report::wording::advice::baseline_in_words;
use crate::report::wording::conditions::capitalised;
use crate::trace::{StatedRest, Trace};

/// The assumptions if the work is simulated as segments of recorded length.
const SEGMENT_ASSUMPTIONS: [&str; 2] = [
    "each task is one call of about its recorded time, and assigning it takes no time",
    "the simulated agents make no errors, unless you set --error-rate",
];
/// The assumptions if the work is simulated as tool loops.
const TOOL_LOOP_ASSUMPTIONS: [&str; 2] = [
    "each task takes its recorded time and calls; tasks on different files need no discussion, which favours teams",
    "teams pay for starting up, discussion, integration and conflicts, as in a forecast (docs/annex/coding-agents.md)",
];
/// The assumptions if agents follow a policy that was learned from the recorded calls.
const POLICY_ASSUMPTIONS: [&str; 2] = [
    "teammates act as the recorded agents did in similar situations",
    "agents forget claims no more often than in the recording",
];
/// The assumption if the work of a real run in rounds is simulated as segments.
const FIXED_TOKENS_ASSUMPTION: &str = "each task uses its recorded tokens in a team of any size, although the paper's larger teams used several times more";
/// Explains lost claims and names a remedy. Agents claim tasks from a shared list, the task board. A claim is lost if
/// an agent asks for a task that another agent gets.
pub(super) const LOST_CLAIMS_ASSUMPTION: &str = "all free agents claim the first ready task and only one gets it; \
    for a board that prevents this, use --architecture \"self_claim: { claims: at_decision }\"";
const LEARNED_CLAIMS_ASSUMPTION: &str = "several agents may claim the same task, and only one gets it";

/// A recorded run, and its work under other teams.
pub(crate) struct WhatIfReport<'a> {
    /// The recording.
    pub trace: &'a Trace,
    /// Model of other teams, made from the recording.
    pub what_if: &'a WhatIf,
    /// Simulated teams with prediction intervals.
    pub answer: &'a WhatIfAnswer,
}

/// A simulated team with its predicted time.
struct TimedTeam<'r> {
    row: &'r PointResult,
    /// The mean time in seconds.
    mean: f64,
    range: PredictionInterval,
}

impl WhatIfReport<'_> {
    pub(super) fn title(&self) -> String {
        format!("A recorded run of {}, and other teams", plural(self.trace.header.agents.len(), "agent"))
    }

    /// States how many runs completed, what the brackets mean, and which baseline the speedups refer to.
    pub(super) fn describe_runs(&self, has_ranges: bool) -> String {
        let result = &self.answer.result;
        let completed = number::count(result.rows.iter().map(|row| row.completed).sum::<usize>() as u64);
        let runs = number::count(result.rows.iter().map(|row| row.runs).sum::<usize>() as u64);
        let run_count =
            if completed == runs { format!("{runs} runs") } else { format!("{completed} of {runs} runs completed") };
        let ranges = if has_ranges { " A range should hold 95 % of real runs." } else { "" };
        format!("{run_count}.{ranges} Speedups are relative to {}.", baseline_in_words(&result.baseline))
    }

    /// Describes the recording and its work.
    pub(super) fn describe_recording(&self) -> String {
        let agents = self.trace.header.agents.len();
        let team = plural(agents, "agent");
        let duration_clause =
            self.trace.total("duration_us").map_or_else(String::new, |us| format!(" in {}", Time::from_us_f64(us)));
        let tasks = self.describe_tasks();
        let times = self.recorded_task_times();
        let architecture = self.trace.header.architecture.as_deref();
        let architecture_clause = architecture.map_or_else(String::new, |name| format!(" under {}", one_line(name)));
        let serial_clause = self.serial_clause();
        format!(
            "Recorded: {team}{architecture_clause}{duration_clause}, with {} of work in {tasks} (longest {}){serial_clause}.",
            times.iter().copied().sum::<Time>(),
            times.iter().copied().max().unwrap_or(Time::ZERO),
        )
    }

    /// Quotes the cost that the log states, if the simulation has no cost of its own.
    pub(super) fn describe_stated_cost(&self) -> Option<String> {
        let has_cost = self.answer.result.rows.iter().filter_map(PointResult::cost).any(|cost| cost.mean > 0.0);
        let stated = StatedRest::from_steps(self.trace, &mut self.trace.steps.iter(), &|_| None);
        if has_cost || stated.calls == 0 {
            return None;
        }
        Some(format!("The log states a cost of {} for {}.", number::money(stated.amount), plural(stated.calls, "call")))
    }

    /// Counts the tasks with a recorded time, and says so if a real run lists more.
    fn describe_tasks(&self) -> String {
        let timed = self.what_if.work.tasks.len();
        let listed = self.trace.header.tasks.len();
        if is_real_run(self.trace) && listed > timed {
            format!("{timed} of its {listed} tasks")
        } else {
            plural(timed, "task")
        }
    }

    fn serial_clause(&self) -> String {
        // The paper's jobs have a chain of tasks beside free ones, which the serial share does not count.
        if is_real_run(self.trace) {
            let Some(list) = measure_task_list(self.trace, &self.what_if.work) else {
                let chain_share = number::percent(1.0 - self.answer.plan.parallel_fraction);
                return format!("; the longest chain of tasks is {chain_share} of it");
            };
            let fraction = list.parallel_fraction_by_count();
            let p = number::plain((100.0 * fraction).round() / 100.0);
            return format!("; the longest chain has {} of the {} tasks (p = {p})", list.longest_chain, list.tasks);
        }
        let serial_share = self.answer.result.rows.iter().find_map(PointResult::serial_share);
        serial_share.map_or_else(String::new, |share| format!("; {} of it is serial", number::percent(share)))
    }

    /// Returns the time of each task that has a recorded time.
    fn recorded_task_times(&self) -> Vec<Time> {
        self.what_if.work.tasks.iter().filter_map(|task| task.recorded).map(|recorded| recorded.time).collect()
    }

    /// Describes the learned model, as in "Learned: task times, from this run alone (40 calls, 90 steps)."
    pub(super) fn describe_learning(&self) -> String {
        let data = self.what_if.data;
        let calls = plural(number::count(data.calls as u64), "call");
        let steps = plural(number::count(data.steps as u64), "step");
        let source = format!("from this run alone ({calls}, {steps})");
        // `portions` counts the observations from which the variation of times is estimated.
        let is_variation_assumed = data.portions == 0;
        let variation = if is_variation_assumed {
            " It is too short to measure their variation, so sigma 0.5 is assumed."
        } else {
            ""
        };

        match &self.what_if.basis {
            Basis::LearnedPolicy(_) => format!("Learned: the agents' decisions and call times, {source}.{variation}"),
            Basis::WorkSegments(..) if self.what_if.has_tool_loops() => {
                format!("Learned: times, calls and tokens, {source}.")
            }
            Basis::WorkSegments(_, why) => {
                format!("Learned: task times, {source}.{variation}\nNot learned: the agents' decisions ({why}).")
            }
        }
    }

    /// Names the architectures of the simulated teams, as in `Simulated: self_claim in rounds, as recorded.`
    pub(super) fn describe_architectures(&self) -> String {
        let mut names: Vec<&str> = Vec::new();
        for row in &self.answer.result.rows {
            if !names.contains(&row.architecture.as_str()) {
                names.push(&row.architecture);
            }
        }

        let rounds_clause = if self.trace.header.barrier { " in rounds" } else { "" };
        let recorded = self.trace.header.architecture.as_deref();
        let is_known_architecture = recorded.is_some_and(|name| architecture::find(name).is_some());
        let explanation = match names.as_slice() {
            [name] if recorded == Some(*name) => ", as recorded",
            ["self_claim"] if self.what_if.has_tool_loops() => ", in separate worktrees (try -a peers,subagents)",
            ["self_claim"] if !is_known_architecture => ", with a shared task board",
            _ => "",
        };
        format!("Simulated: {}{rounds_clause}{explanation}.", names.join(", "))
    }

    /// Returns the index of a row. Rows are compared by address, so `row` must be borrowed from this report's result.
    fn index_of(&self, row: &PointResult) -> usize {
        self.answer.result.rows.iter().position(|other| std::ptr::eq(other, row)).unwrap_or_default()
    }

    /// Returns the team of a row with its mean time and its prediction interval, if both are known.
    fn timed_team<'r>(&self, row: &'r PointResult) -> Option<TimedTeam<'r>> {
        let metric_intervals = self.answer.metrics.get(self.index_of(row))?;
        // The makespan is the first of `METRICS`.
        let range = metric_intervals.first().copied().flatten()?;
        let mean = row.makespan()?.mean;
        Some(TimedTeam { row, mean, range })
    }

    /// Returns the prediction range of a row's time.
    pub(super) fn range_cell(&self, row: &PointResult) -> Cell {
        Cell::optional(self.timed_team(row), |team| {
            let (low, high) = team.range;
            Cell::text(format!("{} to {}", number::seconds(low), number::seconds(high)))
        })
    }

    /// Says how long a real run of the largest team may take, on any of the curves.
    pub(super) fn describe_largest_range(&self) -> Option<String> {
        let rows = &self.answer.result.rows;
        let largest = rows.iter().map(|row| row.agents).max()?;
        let teams = rows.iter().filter(|row| row.agents == largest).filter_map(|row| self.timed_team(row));
        let (low, high) = teams.map(|team| team.range).reduce(|a, b| (a.0.min(b.0), a.1.max(b.1)))?;
        let [low, high] = [low, high].map(number::seconds);
        Some(format!("A real run of {} may take {low} to {high} (95 % range).", plural(largest, "agent")))
    }

    /// Returns the team of a curve with the shortest mean time, or the first such team in a tie.
    fn fastest_team<'r>(&self, curve: &Curve<'r>) -> Option<TimedTeam<'r>> {
        let mut fastest: Option<TimedTeam<'r>> = None;
        for &row in &curve.rows {
            let Some(team) = self.timed_team(row) else { continue };
            if fastest.as_ref().is_none_or(|best| team.mean < best.mean) {
                fastest = Some(team);
            }
        }
        fastest
    }

    /// Describes the fastest team of a curve, and how far a real run of it may be from the prediction. The
    /// figures of `named_row` are in the line above, and are not repeated.
    pub(super) fn verdict(&self, curve: &Curve<'_>, named_row: Option<usize>) -> String {
        let label = if curve.label.is_empty() { String::new() } else { format!("{}: ", curve.label) };
        let Some(TimedTeam { row, mean, range: (low, high) }) = self.fastest_team(curve) else {
            return format!("{label}no run completed");
        };

        let is_slower = row.agents > 1 && row.speedup.is_some_and(|speedup| speedup.estimate < 1.0);
        let rank = if is_slower {
            "slower than one agent"
        } else if curve.rows.len() == 1 {
            "predicted"
        } else {
            "fastest"
        };
        let opening = if label.is_empty() { capitalised(rank) } else { label + rank };
        let [mean, low, high] = [mean, low, high].map(number::seconds);
        let mut text = format!("{opening} with {}: {mean}", plural(row.agents, "agent"));
        if let Some(cost) = row.cost().filter(|cost| cost.mean > 0.0) {
            let _ = write!(text, " for {}", number::money(cost.mean));
        }
        text.push_str(". ");
        if named_row == Some(self.index_of(row)) && !is_slower {
            text = String::from("One recording gives only a rough prediction. ");
        }

        let _ = write!(text, "A real run may take {low} to {high}");
        if row.agents > 1
            && let Some(share) = self.answer.faster[self.index_of(row)]
        {
            // If the dependencies between tasks are only inferred, a team larger than the recorded team may run tasks
            // at once that really depend on each other. The chance then comes with a caveat.
            let task_order_doubt = of_task_order(self.what_if.subject(None), row.agents);
            let condition = if task_order_doubt.is_some() { " if the work splits" } else { "" };
            let _ = write!(text, " ({} chance of beating one agent{condition})", number::percent(share));
        }
        text + "."
    }

    /// Builds the table of the curve with prediction intervals.
    pub(super) fn table(&self, curve: &Curve<'_>) -> Table {
        let is_scaled = false;
        let simulated = sweep_table::table(curve, is_scaled);
        let mut table = Table::new(simulated.columns().to_vec());
        for (row, cells) in curve.rows.iter().zip(simulated.rows()) {
            let mut cells = cells.clone();
            for (column, cell) in simulated.columns().iter().zip(&mut cells) {
                self.show_prediction_interval(cell, &column.key, row);
            }
            table.push(cells);
        }
        table
    }

    /// Rewrites a cell of the time or speedup column with its prediction interval. Other cells stay as they are.
    fn show_prediction_interval(&self, cell: &mut Cell, column_key: &str, row: &PointResult) {
        if column_key == "makespan_s"
            && let Some(TimedTeam { mean, range, .. }) = self.timed_team(row)
        {
            *cell = Cell::number(mean, time_with_interval(mean, range)).tinted(cell.tint);
        } else if column_key == "speedup"
            && let Some(speedup) = row.speedup
        {
            // A speedup without a prediction interval is shown alone, and not with the noise of the simulation.
            let range = self.answer.speedups[self.index_of(row)].unwrap_or((speedup.estimate, speedup.estimate));
            *cell = Cell::number(speedup.estimate, speedup_with_interval(speedup.estimate, range));
        }
    }

    /// Returns all assumptions: those of the model, the errors behind the intervals, and last any about lost claims.
    /// `is_anchored` is true if the rows are scaled to a real run in rounds.
    pub(super) fn assumptions(&self, is_anchored: bool) -> Vec<String> {
        let mut assumptions = Vec::new();
        if let Basis::WorkSegments(..) = self.what_if.basis {
            if is_anchored {
                assumptions.push(FIXED_TOKENS_ASSUMPTION.to_owned());
            }
            assumptions.extend(self.what_if.work.assumptions.clone());
            let model_assumptions =
                if self.what_if.has_tool_loops() { TOOL_LOOP_ASSUMPTIONS } else { SEGMENT_ASSUMPTIONS };
            assumptions.extend(model_assumptions.map(str::to_owned));
        } else {
            assumptions.extend(POLICY_ASSUMPTIONS.map(str::to_owned));
        }

        if is_anchored {
            assumptions.push(real_run_ranges());
        } else {
            assumptions.extend(self.error_assumptions());
        }

        if self.has_lost_claims() {
            // A learned policy claims as its recording did under any board, so it gets no remedy.
            let is_learned = matches!(self.what_if.basis, Basis::LearnedPolicy(_));
            assumptions.push(if is_learned { LEARNED_CLAIMS_ASSUMPTION } else { LOST_CLAIMS_ASSUMPTION }.to_owned());
        }
        assumptions
    }

    /// States the two errors behind the intervals of a session.
    fn error_assumptions(&self) -> [String; 2] {
        let sigma = if self.what_if.has_tool_loops() {
            TEAMWORK_LOG_SD.to_string()
        } else {
            let [usual_sigma, assigned_sigma] = PREDICTION_LOG_SD;
            format!("{usual_sigma} ({assigned_sigma} if tasks are assigned)")
        };
        [
            format!(
                "real agents may be {} times slower or faster when they repeat a job; the ranges include this",
                // Two standard deviations cover about 95 % of runs.
                number::factor(math::exp(2.0 * BETWEEN_RUNS))
            ),
            format!("predictions for teams have a lognormal error with sigma {sigma} (docs/model/replay.md)"),
        ]
    }

    /// Returns true if an agent of any simulated team claims a task that another agent gets.
    fn has_lost_claims(&self) -> bool {
        let Some(index) = METRICS.iter().position(|metric| metric.name == "lost_claims") else { return false };
        let mut summaries = self.answer.result.rows.iter().filter_map(|row| row.metrics.get(index)?.as_ref());
        summaries.any(|summary| summary.mean > 0.0)
    }

    /// Replaces the confidence intervals in the columns of a sweep by prediction intervals, and adds the chance of being
    /// faster.
    pub(super) fn complete_columns(&self, mut series: Vec<Series>) -> Vec<Series> {
        for column in &mut series {
            let name = column.name.clone();
            let rows::Values::Real(values) = &mut column.values else { continue };
            for (row_index, value) in values.iter_mut().enumerate() {
                if let Some(end) = self.interval_end(row_index, &name) {
                    *value = end.is_finite().then_some(end);
                }
            }
        }
        let chances = (0..self.answer.result.rows.len()).map(|row| self.answer.faster.get(row).copied().flatten());
        series.push(Series::real("faster_than_baseline".to_owned(), chances));
        series
    }

    /// Returns the end of the prediction interval that replaces the value in a column such as `cost.ci95_low`.
    ///
    /// `None` means that the column holds no end of an interval, and keeps its value. NaN means that the row has no
    /// prediction interval, so that the value must be cleared.
    fn interval_end(&self, row_index: usize, column: &str) -> Option<f64> {
        let (name, part) = column.rsplit_once('.')?;
        let range = if name == "speedup" {
            self.answer.speedups.get(row_index).copied().flatten()
        } else {
            let index = METRICS.iter().position(|metric| metric.name == name)?;
            self.answer.metrics.get(row_index)?.get(index).copied().flatten()
        };
        match part {
            "ci95_low" => Some(range.map_or(f64::NAN, |(low, _)| low)),
            "ci95_high" => Some(range.map_or(f64::NAN, |(_, high)| high)),
            _ => None,
        }
    }

    /// Adds the recording and the model to the JSON of a sweep.
    pub(super) fn extend_sweep_json(&self, mut document: Value) -> Value {
        document["recorded"] = self.recording_json();
        document["learned"] = self.learning_json();
        document
    }

    fn recording_json(&self) -> Value {
        let work_time: Time = self.recorded_task_times().into_iter().sum();
        json!({
            "trace": self.trace.header.trace,
            "agents": self.what_if.data.agents,
            "duration_s": self.trace.total("duration_us").map(|us| us / 1e6),
            "work_s": work_time.as_secs(),
            "tasks": self.what_if.work.tasks.len(),
            "parallel_fraction": self.answer.plan.parallel_fraction,
        })
    }

    /// Describes the model and its data. The JSON calls a learned policy "habits", and work segments "pieces".
    fn learning_json(&self) -> Value {
        let data = self.what_if.data;
        let (basis, why_no_policy) = match &self.what_if.basis {
            Basis::LearnedPolicy(_) => ("habits", None),
            Basis::WorkSegments(_, why) => ("pieces", Some(why.as_str())),
        };
        // The first sigma is for teams that claim their tasks, and the second for teams with assigned tasks.
        let error_sigmas = if self.what_if.has_tool_loops() { [TEAMWORK_LOG_SD; 2] } else { PREDICTION_LOG_SD };
        json!({
            "from": basis, "why_not_habits": why_no_policy, "runs": 1, "agents": data.agents, "calls": data.calls,
            "steps": data.steps, "tasks": data.tasks, "portions": data.portions, "sessions_drawn_again": RESAMPLES,
            "sigma_between_runs": BETWEEN_RUNS, "sigma_off": error_sigmas,
        })
    }
}

/// Returns the assumption behind the ranges of a real run.
pub(super) fn real_run_ranges() -> String {
    let [claimed_sigma, usual_sigma] = REAL_RUN_LOG_SD;
    format!(
        "another run differs by a lognormal factor with sigma {usual_sigma} ({claimed_sigma} if agents claim their tasks)"
    )
}

/// Formats a time with its interval.
fn time_with_interval(mean: f64, (low, high): PredictionInterval) -> String {
    format!("{} [{}, {}]", number::seconds(mean), number::seconds(low), number::seconds(high))
}

/// Formats a speedup with its interval. The interval is left out if both ends round to the speedup itself.
fn speedup_with_interval(mean: f64, (low, high): PredictionInterval) -> String {
    let shown = number::precise_speedup(mean);
    let is_exact = [low, high].into_iter().all(|end| number::precise_speedup(end) == shown);
    if is_exact { shown } else { format!("{shown} [{low:.2}, {high:.2}]") }
}
