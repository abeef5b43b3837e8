//! One replayed run as text, tables and JSON. The *length* of a run is its wall-clock time.

use serde_json::{Value, json};

use crate::engine::Time;
use crate::experiment::causes::{Diagnosis, SweepSource};
use crate::experiment::program_steps::ProgramSteps;
use crate::prediction::what_if::Reproduction;
use crate::problem::one_line;
use crate::record::Ending;
use crate::report::document::Detail;
use crate::report::json_seconds;
use crate::report::recordings::program_steps;
use crate::report::recordings::replay::cost::priced_cost;
use crate::report::recordings::replay::lanes::RunPicture;
use crate::report::recordings::replay::spending::{ACTIVITIES, Spending, Times, time_cell};
use crate::report::recordings::replay::stated::{StatedTotals, fine_percent};
use crate::report::recordings::replay::workflow::{self, WorkflowRun};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table, Tint};
use crate::report::runs::budget::waiting_json;
use crate::report::runs::counts::{self, LabelledLine};
use crate::report::wording::causes;
use crate::trace::replay::Replay;
use crate::trace::{Bill, StatedRest};

/// The lower limit, in seconds, for the denominator of a share of time. This avoids a division by zero.
const MIN_TOTAL_S: f64 = 1e-9;

/// One recorded run, with the results of its replay.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the recording")]
pub(super) struct ReplayedRun {
    /// The name of the recording.
    pub(super) trace: String,
    pub(super) agents: Vec<String>,
    /// The names of the shared resources, each of which has a queue in which agents wait.
    pub(super) queues: Vec<String>,
    pub(super) replay: Replay,
    /// The totals that the source states independently of its steps, if it does.
    pub(super) stated_totals: Option<StatedTotals>,
    /// True if the log records no durations. It may still have a time stamp for each call.
    pub(super) is_untimed: bool,
    /// Bill, if prices are known.
    pub(super) bill: Option<Bill>,
    /// The rest of the cost: the amounts that the log states for the calls that cannot be priced from their tokens.
    pub(super) stated: StatedRest,
    /// True if a call has tokens.
    pub(super) has_tokens: bool,
    /// Where time and money went. This is set only for logs of real agents.
    pub(super) spending: Option<Spending>,
    /// The steps of a program of `brooks record`. Empty until the run is itemized.
    pub(super) program_steps: ProgramSteps,
    /// The run as a workflow. This is set only for recordings of frameworks.
    pub(super) workflow: Option<WorkflowRun>,
    /// The scenario that is simulated to rank the roles. It is empty unless this is the first run with calls, has at most
    /// `MAX_ANALYSED_STEPS` steps, and is a workflow with durations.
    pub(super) source: SweepSource,
    /// The analysis that ranks the roles of a workflow, filled in through `ReplayReport::only_run_mut`.
    pub(super) diagnosis: Option<Diagnosis>,
    /// It is empty unless this is the first run, or the first with calls.
    pub(super) picture: RunPicture,
    /// True for a log without model calls, costs or an error, such as the trace of a health check.
    pub(super) is_without_calls: bool,
    pub(super) is_simulated: bool,
    /// True for a flat table of calls, in which only the times hint at what depends on what.
    pub(super) is_table: bool,
    pub(super) is_from_recorder: bool,
    /// True for a simulated workflow, whose `agents` are roles or requests.
    pub(super) has_workflow_lanes: bool,
    /// Why the run ended, in the words of the recording.
    pub(super) end_reason: Option<String>,
}

/// Returns a cell with a time and its share of an agent's lifetime.
fn share_cell(time: Time, lifetime: Time) -> Cell {
    let share = time.as_secs() / lifetime.as_secs().max(MIN_TOTAL_S);
    Cell::number(time.as_secs(), format!("{time} ({})", number::percent(share)))
}

fn times_json(times: &Times) -> Value {
    ACTIVITIES.iter().zip(times).map(|(style, time)| (style.key, json_seconds(*time))).collect()
}

/// Sets each key for seconds to null, at any depth.
fn clear_times(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(clear_times),
        Value::Object(entries) => {
            for (key, entry) in entries {
                if key.ends_with("_s") {
                    *entry = Value::Null;
                }
                clear_times(entry);
            }
        }
        _ => {}
    }
}

impl ReplayedRun {
    pub(super) fn cost(&self) -> Option<f64> {
        self.stated.total_with(self.bill.as_ref())
    }

    /// Returns the cost on the bill, or zero if there is no bill.
    pub(super) fn billed_cost(&self) -> f64 {
        self.bill.as_ref().map_or(0.0, Bill::cost)
    }

    /// Returns the cells of this run in `ReplayReport::table`.
    pub(super) fn table_row(&self) -> Vec<Cell> {
        let replay = &self.replay;
        let mut row = vec![Cell::text(self.trace.clone())];
        if self.is_untimed {
            row.extend([Cell::none(), Cell::none(), Cell::none()]);
        } else {
            row.push(Cell::optional(replay.recorded, time_cell));
            row.push(time_cell(replay.replayed));
            row.push(Cell::shown(replay.error_percent(), fine_percent));
        }

        row.push(if replay.counts_equal() { Cell::text("yes") } else { Cell::text("no").tinted(Tint::Bad) });
        row.push(Cell::shown(self.cost(), number::money));
        row
    }

    pub(super) fn to_json(&self) -> Value {
        let replay = &self.replay;
        let timed = (!self.is_untimed).then_some(replay);
        let mut run = json!({
            "trace": self.trace,
            "recorded_s": timed.and_then(|replay| replay.recorded).map(json_seconds),
            "replayed_s": timed.map(|replay| json_seconds(replay.replayed)),
            "ape_percent": timed.and_then(Replay::error_percent),
            "counts_equal": replay.counts_equal(),
            "counts": self.counts_json(),
            "contradictions": replay.contradictions,
            "time_budget": self.if_timed(self.time_budget_json()),
            "waiting_by_cause": self.if_timed(self.waiting_json()),
            "cost": self.cost(),
            "agents": self.if_timed(self.agents_json().into()),
            "rounds": self.rounds_json(),
            "priced_cost": self.bill.as_ref().and_then(priced_cost),
            "unpriced_models": self.bill.as_ref().map(|bill| &bill.unknown),
            "wall_clock": self.spending.as_ref().map(|spending| self.if_timed(times_json(&spending.elapsed))),
            "workflow": self.workflow.as_ref().map(|workflow| self.if_timed(workflow.to_json())),
        });
        if !self.program_steps.0.is_empty() {
            run["program_steps"] = program_steps::to_json(&self.program_steps);
        }
        run
    }

    /// Replaces all times in `value` by null if the log records no durations.
    fn if_timed(&self, mut value: Value) -> Value {
        if self.is_untimed {
            clear_times(&mut value);
        }
        value
    }

    /// Returns the recorded and the replayed value of each count.
    fn counts_json(&self) -> Value {
        let mut counts = serde_json::Map::new();
        for count in &self.replay.counted {
            counts.insert(count.what.to_owned(), json!({ "recorded": count.recorded, "replayed": count.replayed }));
        }
        Value::Object(counts)
    }

    /// Returns the seconds that the team spent on each use of time.
    fn time_budget_json(&self) -> Value {
        let mut budget = serde_json::Map::new();
        for (name, time) in self.replay.metrics.budget.parts() {
            budget.insert(format!("{name}_s"), json_seconds(time));
        }
        Value::Object(budget)
    }

    /// Returns how each agent spent its time.
    fn agents_json(&self) -> Vec<Value> {
        let mut agents = Vec::new();
        for (index, (name, time)) in self.agents.iter().zip(&self.replay.agents).enumerate() {
            let lifetime = time.to - time.from;
            let activities = self.spending.as_ref().and_then(|spending| spending.agents.get(index));
            agents.push(json!({
                "agent": name,
                "there_s": json_seconds(lifetime),
                "for_person_s": json_seconds(time.for_person),
                "busy_s": json_seconds(time.busy),
                "waiting_s": json_seconds(time.waiting),
                "blocked_on_tests_s": json_seconds(time.blocked_on_tests),
                "activities": activities.map(times_json),
            }));
        }
        agents
    }

    /// Returns the times of each round, and the agent that finished it last.
    fn rounds_json(&self) -> Vec<Value> {
        let mut rounds = Vec::new();
        for round in &self.replay.rounds {
            rounds.push(json!({
                "round": round.number, "start_s": json_seconds(round.start), "end_s": json_seconds(round.end),
                "straggler": self.agents.get(round.straggler.index()), "gap_s": round.gap.map(json_seconds),
            }));
        }
        rounds
    }

    /// Ranks the roles of a workflow, if its simulation takes about as long as the recording or the replay.
    pub(super) fn ranked_roles(&self) -> Option<String> {
        let diagnosis = self.diagnosis.as_ref()?;
        let is_close = |time: Time| Reproduction::are_close((time.as_secs(), diagnosis.seconds));
        let is_reproduced = self.replay.recorded.is_some_and(is_close) || is_close(self.replay.replayed);
        if is_reproduced { causes::roles(diagnosis) } else { None }
    }

    /// Returns the waiting by cause. The engine counts waiting for a person as unknown, so that time is moved from
    /// `unknown_s` to `person_s`.
    fn waiting_json(&self) -> Value {
        let waiting = &self.replay.metrics.budget.waiting_by_cause;
        let mut causes = waiting_json(waiting, &self.queues);
        let person = self.replay.agents.iter().map(|agent| agent.for_person).sum::<Time>().min(waiting.unknown);
        if person > Time::ZERO {
            causes["unknown_s"] = json_seconds(waiting.unknown - person);
            causes["person_s"] = json_seconds(person);
        }
        causes
    }

    /// Says that the run did not finish, and why, as far as the recording tells.
    pub(super) fn failure(&self) -> Option<String> {
        if let Some(run) = &self.workflow {
            return workflow::errors(&[run]);
        }
        if self.replay.metrics.ending == Ending::Completed {
            return None;
        }

        let reason = match self.end_reason.as_deref() {
            Some("stalled") => "it stalled".to_owned(),
            Some("out_of_time") => "it stopped at a limit".to_owned(),
            Some(other) => format!("the recording marks it as failed ({})", one_line(other)),
            None => "the recording marks it as failed".to_owned(),
        };
        let state = self.picture.witness.as_ref().map_or_default(|state| format!(" At the end: {state}."));
        Some(format!("This run did not finish: {reason}.{state}"))
    }

    /// Returns the line on incidents. Beyond a default screen, there are also lines on the rounds.
    pub(super) fn count_lines(&self, detail: Detail) -> Vec<LabelledLine> {
        let metrics = &self.replay.metrics;
        // A simulation counts every rejected attempt as a failed test, even in a job without tests.
        let has_tests = !self.is_simulated || self.queues.iter().any(|resource| resource == "tests");
        let mut events = vec![
            (metrics.concurrent_writes, "concurrent write"),
            (if has_tests { metrics.failed_tests } else { 0 }, "failed test"),
            (metrics.temporal_violations, "blocked claim"),
        ];

        let mut lines = Vec::new();
        if !detail.is_screen() {
            events.push((metrics.rewrites_any, "rewrite"));
            lines.extend(counts::rounds(metrics));
            if metrics.straggler_gap_s > 0.0 {
                let gap = number::seconds(metrics.straggler_gap_s);
                lines.push((
                    "Straggler gap",
                    format!("The slowest reply of a round takes {gap} longer than the mean reply."),
                ));
            }
        }
        lines.extend(counts::incidents(&events, Vec::new()));
        lines
    }

    /// `member` is the title of the names in a log, such as `worker`.
    pub(super) fn agent_table(&self, member: &str) -> Table {
        if let Some(spending) = &self.spending {
            return spending.agent_table(&self.agents, member);
        }

        let has_rounds = !self.replay.rounds.is_empty();
        let has_person = self.replay.agents.iter().any(|agent| agent.for_person > Time::ZERO);
        let mut columns = vec![
            Column::text("agent", "agent"),
            Column::number("there_s", "lifetime"),
            Column::number("busy_s", "busy"),
            Column::number("waiting_s", "waiting"),
        ];
        if has_person {
            columns.push(Column::number("for_person_s", "for a person"));
        }
        if has_rounds {
            columns.push(Column::number("blocked_on_tests_s", "blocked on tests"));
            columns.push(Column::number("rounds_ended", "rounds it ended"));
        }

        let mut table = Table::new(columns);
        for (index, (name, time)) in self.agents.iter().zip(&self.replay.agents).enumerate() {
            let lifetime = time.to - time.from;
            let mut row = vec![
                Cell::text(name.clone()),
                time_cell(lifetime),
                share_cell(time.busy, lifetime),
                share_cell(time.waiting, lifetime),
            ];
            if has_person {
                row.push(share_cell(time.for_person, lifetime));
            }
            if has_rounds {
                let rounds_ended = self.replay.rounds.iter().filter(|round| round.straggler.index() == index).count();
                row.push(share_cell(time.blocked_on_tests, lifetime));
                row.push(Cell::count(rounds_ended as u64));
            }
            table.push(row);
        }
        table
    }
}
