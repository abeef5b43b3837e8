//! One run of a team as JSON: its lanes, its steps and what happened to its tasks. Times are in seconds.

use brooks::internal::architecture::appearance;
use brooks::internal::experiment::LoggedRun;
use brooks::internal::record::{Entry, Facts, Log, Metrics, RunLanes, Stats, TaskEventKind};
use brooks::internal::scenario::{Node, ScenarioFile};
use brooks::internal::simulation::{Pacing, Scenario};
use brooks::internal::trace::{Trace, replay};
use brooks::internal::workload::TaskId;
use serde_json::{Value, json};

use crate::curve::name_of;
use crate::failure::Failure;
use crate::scene::{classified_lanes, variant_name};

/// Maximum log entries of a run that is animated.
const MAX_ENTRIES: usize = 100_000;

pub(super) fn simulated(
    file: &ScenarioFile,
    scenario: &Scenario,
    run: LoggedRun,
    replication: u64,
) -> Result<Value, Failure> {
    let mut stats = Stats::new(scenario.team_prices());
    run.log.replay(&mut stats);
    let metrics = stats.metrics();

    let root = file.root();
    let run = run.for_drawing(scenario, replication);
    let mut team = describe(&run.facts, &run.log, &metrics)?;
    team["digest"] = metrics.digest().to_string().into();
    team["lanes_of"] = json!(run.log.workflow_lanes().map(|lanes| variant_name(&lanes.subject)));
    team["setup"] = json!({
        "scenario": scenario.name,
        "architecture": scenario.architecture_name,
        "description": appearance(&scenario.architecture_name).title,
        "written": root.key("architecture").map(Node::to_string),
        "claims": root.get("architecture.self_claim.claims").and_then(Node::text),
        "dispatch": root.get("architecture.dispatcher.to").and_then(Node::text),
        "rounds": matches!(scenario.pacing, Pacing::Rounds { .. }),
        "consistency": root.key("consistency").map_or("last_writer_wins", name_of),
    });
    Ok(team)
}

pub(super) fn recorded(trace: &Trace) -> Result<(Value, Metrics), Failure> {
    let mut log = Log::default();
    let metrics = replay::replay(trace, &mut log).metrics;

    let facts = replay::facts(trace);
    let mut team = describe(&facts, &log, &metrics)?;
    team["edits"] = edits(trace, &facts, &log).into();
    team["recording"] = trace.header.trace.as_str().into();
    team["runs"] = json!([]);
    Ok((team, metrics))
}

/// Returns each write to a file that belongs to a task. Some recordings do not say otherwise which tasks a call did.
fn edits(trace: &Trace, facts: &Facts, log: &Log) -> Vec<Value> {
    let mut edits = Vec::new();
    for (index, task) in trace.header.tasks.iter().enumerate() {
        let Some(files) = task.extra.get("x.writes").and_then(Value::as_array) else { continue };
        for entry in &log.entries {
            if let Entry::Write(write) = entry
                && files.iter().any(|file| file.as_str() == Some(facts.artifact(write.artifact)))
            {
                edits.push(json!({ "at": write.at.as_secs(), "task": index, "agent": write.agent.index() }));
            }
        }
    }
    edits
}

fn describe(facts: &Facts, log: &Log, metrics: &Metrics) -> Result<Value, Failure> {
    if log.entries.len() > MAX_ENTRIES {
        return Err("This run has too many events to animate. Use brooks compare --timeline instead."
            .to_owned()
            .into());
    }

    let lanes = RunLanes::new(log);
    let steps = lanes.steps.iter().map(|(step, _)| {
        json!({
            "agent": step.agent.index(), "start": step.start.as_secs(), "end": step.end.as_secs(),
            "kind": variant_name(&step.kind), "task": step.task.map(TaskId::index), "tasks": step.tasks,
            "tokens": u64::from(step.input_tokens) + u64::from(step.output_tokens),
        })
    });
    let tasks = facts.tasks.iter().map(|task| {
        let writes: Value = task.writes.iter().map(|&file| facts.artifact(file)).collect();
        json!({ "name": task.name, "writes": writes, "release": task.release.as_secs() })
    });

    Ok(json!({
        "agents": facts.agents.iter().take(log.agents()).map(|agent| agent.name.as_str()).collect::<Value>(),
        "end": lanes.end.as_secs(),
        "ending": metrics.ending.name(),
        "lanes": classified_lanes(&lanes),
        "steps": steps.collect::<Value>(),
        "tasks": tasks.collect::<Value>(),
        "events": log.entries.iter().filter_map(|entry| task_event(facts, entry)).collect::<Value>(),
    }))
}

fn task_event(facts: &Facts, entry: &Entry) -> Option<Value> {
    let Entry::Task(event) = entry else { return None };
    // A recording may have events that name no task.
    facts.tasks.get(event.task.index())?;

    Some(json!({
        "at": event.at.as_secs(), "task": event.task.index(), "agent": event.agent.index(),
        "kind": variant_name(&event.kind),
        "wrong": event.kind == TaskEventKind::Completed { right: false },
    }))
}
