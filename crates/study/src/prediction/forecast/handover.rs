//! The schedule of the advised team: who does which task, and when.

use std::collections::BTreeMap;

use serde::Serialize;

use crate::engine::Time;
use crate::experiment::LoggedRun;
use crate::prediction::forecast::teams::TeamForecast;
use crate::problem::Problems;
use crate::record::{Entry, Step, StepKind, TaskEventKind, Wait};
use crate::scenario::{Node, NodeKind, ScenarioFile, TEAM_SIZE, median_share};
use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::workload::TaskId;

/// One task of a schedule.
#[derive(Clone, Debug, Serialize)]
pub struct ScheduledTask {
    pub task: String,
    /// The number of the agent, from 1. The numbering skips a lead that takes no tasks.
    pub agent: usize,
    pub start_s: f64,
    /// When the agent is free again. Review and tests may follow.
    pub end_s: f64,
    #[serde(skip)]
    pub id: TaskId,
}

/// The schedule that is handed over to the user. It comes from one simulated job in which every task takes its typical
/// time.
#[derive(Clone, Debug)]
pub struct Handover {
    /// In order of start.
    pub tasks: Vec<ScheduledTask>,
    pub run: LoggedRun,
}

impl Handover {
    pub(super) fn new(file: &ScenarioFile, team: &TeamForecast) -> Result<Handover, Problems> {
        let scenario = typical_job(file, team)?;
        let run = LoggedRun::simulate(&scenario, 0);
        let backoff_waits = backoff_waits(&run);
        let has_shared_resources = !scenario.resources.is_empty();

        let work = first_attempts(&run);
        // Agents are numbered without a lead that takes no tasks.
        let is_worker =
            |index: usize| !run.facts.agents[index].is_lead || work.values().any(|step| step.agent.index() == index);
        let worker_number = |step: &Step| (0..=step.agent.index()).filter(|&index| is_worker(index)).count();
        let mut tasks: Vec<ScheduledTask> = Vec::new();
        for (&id, step) in &work {
            let (start, end) = working_time(step, &backoff_waits, has_shared_resources);
            tasks.push(ScheduledTask {
                task: run.facts.task(id).to_owned(),
                agent: worker_number(step),
                start_s: rounded_seconds(start),
                end_s: rounded_seconds(end),
                id,
            });
        }
        tasks.sort_by(|a, b| a.start_s.total_cmp(&b.start_s).then(a.agent.cmp(&b.agent)));
        Ok(Handover { tasks, run })
    }

    /// Returns the tasks that start before any task has ended. The very first task is always included, even if its
    /// rounded duration is zero.
    pub fn first_tasks(&self) -> impl Iterator<Item = &ScheduledTask> {
        let first_end = self.tasks.iter().map(|task| task.end_s).fold(f64::INFINITY, f64::min);
        self.tasks
            .iter()
            .enumerate()
            .filter(move |(index, task)| *index == 0 || task.start_s < first_end)
            .map(|(_, task)| task)
    }
}

/// Returns the waits for rate limits and quotas.
fn backoff_waits(run: &LoggedRun) -> Vec<Wait> {
    let waits = run.log.entries.iter().filter_map(|entry| match entry {
        Entry::Wait(wait) if wait.cause.is_backoff() => Some(*wait),
        _ => None,
    });
    waits.collect()
}

/// Returns a time in seconds, rounded to one decimal place.
fn rounded_seconds(at: Time) -> f64 {
    (at.as_secs() * 10.0).round() / 10.0
}

/// Returns the team's scenario. If its agents work in tool loops, random task sizes and failed attempts are removed.
fn typical_job(file: &ScenarioFile, team: &TeamForecast) -> Result<Scenario, Problems> {
    let agents = Node::from(team.agents);
    let zero = Node::from(0);
    let mut point = vec![(TEAM_SIZE, &agents), ("architecture", &team.setup)];
    let scenario = file.at(&point)?;
    if !Spec::of(&scenario).has_tool_loops() {
        return Ok(scenario);
    }

    // Without their uncertainty, the tasks would take their mean time. Scale them to the median time of the job.
    let number = |path: &str| file.root().get(path).and_then(Node::number);
    let median_over_mean = match (number("workload.uncertainty.job"), number("workload.uncertainty.task")) {
        (Some(job_sigma), Some(task_sigma)) => median_share(job_sigma, task_sigma, scenario.graph.len()),
        _ => 1.0,
    };
    let scale = Node::new(NodeKind::Float(median_over_mean * number("workload.scale").unwrap_or(1.0)));
    point.extend([
        ("workload.scale", &scale),
        ("workload.uncertainty.job", &zero),
        ("workload.uncertainty.task", &zero),
    ]);
    if file.root().get("team.profile").is_some() {
        point.extend([("team.profile.tool_loop.job_spread", &zero), ("team.profile.error_rate", &zero)]);
    }

    // Some workloads do not take these keys. Their schedule is that of an ordinary run.
    Ok(file.at(&point).unwrap_or(scenario))
}

/// Returns when the first call of a step is sent, and when its agent is done. Shared resources such as reviewers may
/// handle the reply afterwards, so with them the agent may be done before the step ends.
fn working_time(step: &Step, backoff_waits: &[Wait], has_shared_resources: bool) -> (Time, Time) {
    let waits =
        backoff_waits.iter().filter(|wait| wait.agent == step.agent && (step.start..step.end).contains(&wait.start));
    let initial_wait = waits.clone().find(|wait| wait.start == step.start);
    let start = initial_wait.map_or(step.start, |wait| wait.end);
    if !has_shared_resources {
        return (start, step.end);
    }

    let waited: Time = waits.map(|wait| wait.end - wait.start).sum();
    let reply_arrives = step.start + step.latency + waited;
    (start, reply_arrives.min(step.end))
}

/// Returns the first step that worked on each task.
fn first_attempts(run: &LoggedRun) -> BTreeMap<TaskId, &Step> {
    let steps = || run.log.steps().filter(|step| step.kind == StepKind::Work && !step.is_cut);
    let by_end: BTreeMap<_, _> = steps().map(|step| ((step.agent.index(), step.end), step)).collect();
    let mut first_steps = BTreeMap::new();
    for (task, step) in steps().filter_map(|step| Some((step.task?, step))) {
        first_steps.entry(task).or_insert(step);
    }

    // A step names only the first task of a batch. Each further task belongs to the step that ended when it completed.
    for entry in &run.log.entries {
        if let Entry::Task(event) = entry
            && matches!(event.kind, TaskEventKind::Completed { .. })
            && let Some(&step) = by_end.get(&(event.agent.index(), event.at))
        {
            first_steps.entry(event.task).or_insert(step);
        }
    }
    first_steps
}
