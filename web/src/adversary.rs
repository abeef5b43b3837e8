//! The Watch view with the user as the adversary: the explorer's choices, one at a time.

use brooks::internal::experiment::LoggedRun;
use brooks::internal::report::faults::explore::ExplorationReport;
use brooks::internal::report::{GuidedReport, SpaceTime};
use brooks::internal::simulation::Scenario;
use brooks::internal::simulation::explorer::{ExplorationBounds, GuidedRun, NextEvent, explore};
use brooks::internal::team::AgentId;
use serde_json::{Value, json};

use crate::changes::Changes;
use crate::command::command;
use crate::failure::Failure;
use crate::invariant;
use crate::question::RunQuestion;
use crate::scene::scene;

/// Maximum states of a search. This many take a few seconds.
const MAX_STATES: usize = 100_000;

/// Plays the events, or the shortest counterexample, and returns the answer.
pub(crate) fn answer(
    question: &RunQuestion,
    changes: &Changes,
    scenario: &Scenario,
    events: &[String],
) -> Result<Value, Failure> {
    let bounds = search_bounds(question, scenario);
    let mut events = events.to_vec();
    let mut search = Value::Null;
    if question.search {
        let exploration = explore(scenario, &bounds, &mut |_| {}).map_err(|refused| refused.to_string())?;
        let report = ExplorationReport { scenario, bounds: &bounds, exploration: &exploration, story: "", command: "" };
        search = json!({
            "found": exploration.violation.is_some(), "verdict": report.answer(), "assumed": report.assumed_line(),
        });
        if let Some(violation) = &exploration.violation {
            events = GuidedRun::names(scenario, violation);
        }
    }

    // Without any event to play, the command to repeat is the search itself.
    let option = if question.search && events.is_empty() {
        ("--time-outs", bounds.faults.early_time_outs.to_string())
    } else {
        ("--events", events.join(","))
    };

    let guided = GuidedRun::new(scenario, &events, &bounds.excluded)?;
    let run = LoggedRun::guided(scenario, &guided);
    let report = GuidedReport::new(&guided, &run);
    let is_about_progress = question.invariant.as_ref().is_some_and(|lesson| lesson.is_about_progress);
    let can_finish = if is_about_progress { invariant::can_finish(scenario, &events) } else { None };
    Ok(json!({
        "advice": [report.verdict()],
        "completed": guided.is_completed,
        "fault": report.fault(),
        "scene": scene(scenario, &run, Some(events.len())),
        "diagram": SpaceTime::new(scenario, &run.facts, &run.log).with_clocks(question.clocks).to_svg(),
        "agents": scenario.team.len(),
        "replication": 0,
        "command": command("explore", &question.setup, changes, &[option]),
        "guided": {
            "events": events, "search": search, "can_finish": can_finish,
            "property": guided.violation.as_ref().map(|violation| violation.property.name()),
            "next": guided.next.iter().filter(|event| event.is_expected).map(next_event).collect::<Value>(),
        },
    }))
}

fn search_bounds(question: &RunQuestion, scenario: &Scenario) -> ExplorationBounds {
    let mut bounds = ExplorationBounds { states: MAX_STATES, ..ExplorationBounds::of(scenario) };
    let time_outs = &mut bounds.faults.early_time_outs;
    let is_protocol = scenario.architecture.spec().handlers.is_some();
    if let Some(given) = question.time_outs {
        *time_outs = given;
    } else if is_protocol && !question.repeats_command {
        *time_outs = (*time_outs).max(1);
    }
    bounds
}

fn next_event(event: &NextEvent) -> Value {
    json!({
        "name": event.name, "verb": event.verb, "subject": event.subject, "fault": event.is_fault,
        "agent": event.agent.map(AgentId::index), "from": event.from.map(AgentId::index),
    })
}
