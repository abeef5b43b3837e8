//! The Watch view: one run with the user's scripted faults.

use brooks::internal::commands::RunAnswer;
use brooks::internal::experiment::LoggedRun;
use brooks::internal::experiment::scenario_notes::AskedPoints;
use brooks::internal::record::{Ending, Entry, StepKind, TaskEventKind};
use brooks::internal::report::SpaceTime;
use brooks::internal::report::diagrams::timeline;
use brooks::internal::report::runs::witness;
use brooks::internal::scenario::{Node, ScenarioFile};
use brooks::internal::simulation::{Scenario, simulate};
use serde_json::{Value, json};

use crate::adversary;
use crate::changes::Changes;
use crate::command::command;
use crate::curve::architectures;
use crate::failure::Failure;
use crate::invariant;
use crate::question::RunQuestion;
use crate::scene::scene;
use crate::setup::Changed;

/// Limit on agents times tasks, for a run that is drawn or for all runs of a search together.
const MAX_WORK: usize = 1_000_000;
/// Maximum runs of a search for a failure.
const MAX_SEARCH_RUNS: usize = 1_000;
/// Maximum log entries and message stages of a run that is animated.
const MAX_ANIMATED: usize = 50_000;

/// Simulates the run and returns the answer.
pub(crate) fn answer(question: &RunQuestion) -> Result<Value, Failure> {
    let Changed { original, changes, file } = question.setup.scenario()?;
    let view_settings = settings(question, &file);
    let file = if view_settings.is_empty() { file } else { file.with(&view_settings)? };
    let scenario = file.scenario()?;
    let work = check_size(&scenario)?;
    let changes = Changes { settings: [changes.settings, view_settings].concat(), axes: Vec::new() };
    let has_invariant = question.invariant.as_ref().is_some_and(|lesson| invariant::applies_to(lesson, &file));

    if let Some(events) = &question.events {
        let mut answer = adversary::answer(question, &changes, &scenario, events)?;
        answer["architectures"] = architectures(&original, &original).into();
        answer["has_invariant"] = has_invariant.into();
        return Ok(answer);
    }

    let replication = if question.find_failure {
        first_failure(&scenario, question.replication, (MAX_WORK / work).min(MAX_SEARCH_RUNS))?
    } else {
        question.replication
    };
    let command = command("run", &question.setup, &changes, &[("--replication", replication.to_string())]);
    let run = RunAnswer::new(&file, replication, command.clone())?;
    let (scenario, LoggedRun { facts, log, .. }) = run.logged();

    let report = run.report();
    let is_complete = report.run.ending == Ending::Completed;
    let diagnosed = run.diagnosed();
    let law = diagnosed.law_line().map(|(name, text)| format!("{name}: {text}"));
    let drawn = run.drawn();
    let has_workflow_lanes = drawn.log.workflow_lanes().is_some();
    let title = if has_workflow_lanes {
        scenario.name.clone()
    } else {
        format!("{}: {}", scenario.name, scenario.architecture_name)
    };
    let count = |is_counted: &dyn Fn(TaskEventKind) -> bool| {
        log.entries.iter().filter(|entry| matches!(entry, Entry::Task(event) if is_counted(event.kind))).count()
    };
    // Work that is still running when all tasks are done is a duplicate too, although it never loses its claim.
    let overtaken = log.steps().filter(|step| is_complete && step.is_cut && step.kind == StepKind::Work).count();
    let is_small = log.entries.len() + log.transmissions().len() <= MAX_ANIMATED;
    let inspected = is_small.then(|| LoggedRun::inspect(scenario, replication).for_drawing(scenario, replication));
    let diagram = inspected
        .as_ref()
        .map(|shown| SpaceTime::new(scenario, &shown.facts, &shown.log).with_clocks(question.clocks).to_svg());
    let mut remarks = [diagnosed.causes(), vec![report.limits()], scenario_notes(&file)].concat();
    remarks.extend(run.abort_note().map(|note| note.to_string()));

    Ok(json!({
        "question": file.question(),
        "advice": diagnosed.opening(),
        "law": law,
        "remarks": remarks,
        "completed": is_complete,
        "has_invariant": has_invariant,
        "fault": witness::broken_invariant(facts, log),
        "repeated": count(&|kind| kind == TaskEventKind::LostClaim) + overtaken,
        "overwritten": count(&|kind| matches!(kind, TaskEventKind::Overwritten { .. })),
        "scene": inspected.as_ref().map(|shown| scene(scenario, shown, None)),
        "timeline": timeline::to_svg(&title, &drawn.facts, &drawn.log),
        "diagram": diagram,
        "agents": scenario.team.len(),
        "architectures": architectures(&original, &original),
        "replication": replication,
        "digest": report.run.digest().to_string(),
        "command": command,
    }))
}

/// Returns the notes on one team that need no trials of its keys.
pub(crate) fn scenario_notes(file: &ScenarioFile) -> Vec<String> {
    AskedPoints::of_team(file).reasoned_notes().iter().map(ToString::to_string).collect()
}

/// Returns agents times tasks, unless a run of that size is too large to draw.
pub(crate) fn check_size(scenario: &Scenario) -> Result<usize, String> {
    let work = scenario.team.len().saturating_mul(scenario.graph.len()).max(1);
    if work > MAX_WORK {
        return Err("one run of this scenario is too large for a picture".to_owned());
    }
    Ok(work)
}

/// Returns the settings that the Watch view adds. Faults are appended to those that the scenario already scripts.
pub(crate) fn settings(question: &RunQuestion, file: &ScenarioFile) -> Vec<(String, String)> {
    let mut settings = Vec::new();
    settings.extend(question.agents.map(|agents| ("team.agents".to_owned(), agents.to_string())));
    settings.extend(question.architecture.clone().map(|value| ("architecture".to_owned(), value)));
    for (path, added) in [("failure.crashes", &question.crashes), ("network.cuts", &question.cuts)] {
        if !added.is_empty() {
            let known = file.root().get(path).map_or(&[][..], Node::items).iter().map(ToString::to_string);
            let all: Vec<String> = known.chain(added.iter().cloned()).collect();
            settings.push((path.to_owned(), format!("[{}]", all.join(", "))));
        }
    }
    settings
}

/// Returns the first of `count` replications that stalls, runs out of time or breaks an invariant.
fn first_failure(scenario: &Scenario, from: u64, count: usize) -> Result<u64, String> {
    let fails = |&number: &u64| simulate(&scenario.of_replication(number), number).ending != Ending::Completed;
    (from..).take(count).find(fails).ok_or_else(|| format!("The next {count} runs all complete."))
}
