//! A worker pool as one job, with a lane for each worker.

use serde_json::{Value, json};

use super::backoff::AFTER_REFUSAL;
use super::lanes::label;
use super::log_lanes::agent_labels;
use super::spending::{Spending, Times};
use crate::report::diagrams::text_timeline::{SpanLabel, TextTimeline, UNRECORDED_CAUSE};
use crate::report::json_seconds;
use crate::report::recordings::workflow::pool::{describe_embeddings, describe_form, describe_job};
use crate::report::recordings::workflow::pool_caveats::{describe_stated_size, time_outside_calls};
use crate::report::render::lane_chart::{LaneChart, LaneSymbol};
use crate::report::render::number;
use crate::report::wording::ledger::counted;
use crate::trace::pool::{PoolCall, PoolForm, WorkerPool};
use crate::trace::{AgentActivity, Rejection, Trace};

#[derive(Clone, Debug)]
pub(super) struct ReplayedPool {
    /// Such as "40 tasks on 4 workers".
    pub(super) job: String,
    pub(super) remarks: Vec<String>,
    /// The command that predicts other sizes.
    pub(super) sweep_command: String,
    /// True if the last agent of the trace stands for the embeddings, and is not a worker.
    has_side_embeddings: bool,
}

impl ReplayedPool {
    pub(super) fn new(pool: &WorkerPool, sweep_command: String) -> ReplayedPool {
        let mut remarks = Vec::from_iter(describe_form(pool));
        remarks.extend(describe_embeddings(pool));
        if let Some(outside) = time_outside_calls(pool) {
            let whole = number::seconds((pool.duration + pool.outside_calls()).as_secs());
            remarks.push(format!("The times leave out {outside}; with those, the program took {whole}."));
        }
        remarks.extend(describe_stated_size(pool));
        if pool.failed_tasks > 0 {
            remarks.push(format!("{} ended in an error.", counted(pool.failed_tasks, "task")));
        }
        ReplayedPool { job: describe_job(pool), remarks, sweep_command, has_side_embeddings: pool.side_embeddings > 0 }
    }

    /// Adds up the time of the workers, which the shares below their lanes divide too.
    pub(super) fn time_of_workers(&self, spending: &Spending) -> Times {
        let workers = spending.agents.iter().rev().skip(self.has_side_embeddings.into());
        std::array::from_fn(|activity| workers.clone().map(|times| times[activity]).sum())
    }
}

pub(super) fn to_json(pool: &WorkerPool) -> Value {
    json!({ "tasks": pool.task_count, "workers": pool.workers, "recorded_s": json_seconds(pool.duration) })
}

/// What a slot has done so far.
#[derive(Clone, Copy, Default)]
struct Lane {
    tasks: usize,
    stage: usize,
    last_call: Option<PoolCall>,
}

/// Draws the slots, which are the agents of `trace`.
pub(super) fn chart(trace: &Trace, pool: &WorkerPool) -> Option<LaneChart> {
    let mut labels = agent_labels(trace);
    if pool.side_embeddings > 0 {
        labels.pop();
    }
    let mut timeline = TextTimeline::new(&labels, None);
    let mut lanes = vec![Lane::default(); labels.len()];
    let tasks =
        pool.stages.iter().enumerate().flat_map(|(index, stage)| stage.tasks.iter().map(move |task| (index, task)));
    for (stage, task) in tasks {
        let slot = trace.steps[task.calls.first()?.step].agent.index();
        let lane = &mut lanes[slot];
        let symbol = if lane.tasks.is_multiple_of(2) { LaneSymbol::Useful } else { LaneSymbol::Shaded };

        for (position, call) in task.calls.iter().enumerate() {
            let cause = match lane.last_call {
                Some(before) if before.is_refusal => AFTER_REFUSAL,
                Some(before) if before.has_failed && position > 0 => "before retries",
                _ if position > 0 => UNRECORDED_CAUSE,
                _ if lane.stage != stage => "for the stage before",
                _ if pool.form == PoolForm::Batches => "for the next batch",
                _ => UNRECORDED_CAUSE,
            };
            let free_since = lane.last_call.map_or(call.start, |before| before.end);
            timeline.add(slot, free_since, call.start, SpanLabel::waiting(cause));

            if call.has_failed {
                let waste = match trace.steps[call.step].rejection() {
                    Some(Rejection::Conflict) => SpanLabel::wasted("on conflicts"),
                    Some(Rejection::Failure) if call.is_refusal => SpanLabel::wasted("on refusals"),
                    Some(Rejection::Failure) => SpanLabel::wasted("on errors"),
                    None => label(AgentActivity::FailedCall),
                };
                timeline.add(slot, call.start, call.end, waste);
            } else {
                timeline.add_drawn_as(slot, call.start, call.end, label(AgentActivity::Model), symbol);
            }
            lane.last_call = Some(*call);
        }
        lane.tasks += 1;
        lane.stage = stage;
    }

    let are_agents = false;
    let mut chart = timeline.finish(pool.duration, are_agents)?;
    chart.notes.push("The shade changes with each task.".to_owned());
    if lanes.len() > 1 {
        chart.caption = "Share of the workers' time, each from its first call to its last:";
    }
    Some(chart)
}
