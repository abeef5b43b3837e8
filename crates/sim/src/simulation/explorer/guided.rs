//! A run in which the user chooses each event by its name. The user thus plays the adversary, who in a search decides
//! the order of events and injects faults.
//!
//! A name is a verb and the number of the agent that it concerns: `deliver-2` delivers a message to agent 2. If several
//! messages could arrive there, the others are `deliver-2.2`, `deliver-2.3` and so on.

use crate::record::{Log, StepKind};
use crate::simulation::event::{CoordinationEvent, Event};
use crate::simulation::explorer::checks::{faults_of_event, faults_of_state};
use crate::simulation::explorer::choice::{
    Allowance, Choice, Disturbance, Fault, FaultBudget, MessageFaults, ReplyContent,
};
use crate::simulation::explorer::moves::Move;
use crate::simulation::explorer::property::Property;
use crate::simulation::explorer::refusal::refusals;
use crate::simulation::explorer::result::{Unexplorable, Violation};
use crate::simulation::explorer::world::{Outlook, World};
use crate::simulation::inspection::Inspector;
use crate::simulation::scenario::Scenario;
use crate::team::AgentId;
use crate::workload::TaskId;

/// An event that can happen next.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct NextEvent {
    /// The name that selects it, such as `drop-3`.
    pub name: String,
    /// The first word of the name.
    pub verb: &'static str,
    /// The agent that it happens to.
    pub agent: Option<AgentId>,
    /// The sender, if it concerns a message.
    pub from: Option<AgentId>,
    /// The message, timer, task or other subject, in words.
    pub subject: String,
    /// True if a search counts it as a fault.
    pub is_fault: bool,
    /// False for a kind of fault that the scenario does not enable, such as a wrong reply without an error rate.
    pub is_expected: bool,
}

/// A run after the events that the user has chosen.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct GuidedRun {
    /// The events so far.
    pub choices: Vec<Choice>,
    /// What can happen next; nothing once the run has ended.
    pub next: Vec<NextEvent>,
    /// The property that the last event has broken.
    pub violation: Option<Violation>,
    /// True if all tasks are done.
    pub is_completed: bool,
    #[doc(hidden)]
    pub log: Log,
}

impl GuidedRun {
    /// Applies the named events in order, and checks after each whether a property in `excluded` is violated. The user
    /// may inject any number of faults.
    ///
    /// # Errors
    ///
    /// The scenario cannot be explored, or an event is not possible at its position in `names`.
    pub fn new(scenario: &Scenario, names: &[String], excluded: &[Property]) -> Result<GuidedRun, String> {
        let refused = refusals(scenario);
        if !refused.is_empty() {
            return Err(Unexplorable::Refused(refused).to_string());
        }

        let mut world = World::new(scenario);
        let mut inspector = Inspector::new(scenario);
        let mut log = Log::default();
        world.begin(Allowance::UNLIMITED, &mut log);

        let mut choices = Vec::new();
        let mut event_faults = Vec::new();
        loop {
            inspector.record(world.state(), &mut log);
            let violation = find_violation(&mut world, &event_faults, excluded, &choices);

            // A violation ends the run, so no move is possible after it.
            let moves = if violation.is_some() { Vec::new() } else { world.moves() };
            let next = describe_all(&world, &inspector, &moves);

            // When all named events have been applied, report the state and what could happen next.
            let Some(name) = names.get(choices.len()) else {
                let is_deadlocked = matches!(violation, Some(Violation { property: Property::Deadlock, .. }));
                if world.has_ended() || is_deadlocked {
                    world.end(&mut log);
                }
                return Ok(GuidedRun { choices, next, violation, is_completed: world.is_completed, log });
            };

            let Some(index) = next.iter().position(|event| event.name == *name) else {
                return Err(impossible_event_error(choices.len(), name, &next));
            };
            let chosen = moves[index];
            let transition = world.apply(&chosen, &mut log);
            event_faults = faults_of_event(&world, chosen.choice, &transition);
            choices.push(chosen.choice);
        }
    }

    /// Returns the names of the events of a counterexample, which [`GuidedRun::new`] accepts.
    pub fn names(scenario: &Scenario, violation: &Violation) -> Vec<String> {
        let mut world = World::new(scenario);
        let inspector = Inspector::new(scenario);
        world.begin(Allowance::UNLIMITED, &mut ());

        let mut names = Vec::new();
        for &choice in &violation.choices {
            let moves = world.moves();
            let Some(index) = moves.iter().position(|possible| possible.choice == choice) else { break };
            let event = describe_all(&world, &inspector, &moves).swap_remove(index);
            world.apply(&moves[index], &mut ());
            names.push(event.name);
        }
        names
    }
}

/// Returns the first violation of a property in `excluded`. It considers the `event_faults` that the checks have found
/// in the latest event, and then the current state. `choices` are the events so far.
fn find_violation(
    world: &mut World<'_>,
    event_faults: &[(Property, TaskId)],
    excluded: &[Property],
    choices: &[Choice],
) -> Option<Violation> {
    let mut found: Vec<_> = event_faults.iter().map(|&(property, task)| (property, Some(task))).collect();
    if is_stuck(world) {
        found.push((Property::Deadlock, None));
    }
    found.extend(faults_of_state(world));

    let (property, task) = found.into_iter().find(|(property, _)| excluded.contains(property))?;
    Some(Violation { property, task, choices: choices.to_vec(), cycle_from: None })
}

/// Returns true if tasks remain, but nothing can happen unless the user injects another fault.
fn is_stuck(world: &mut World<'_>) -> bool {
    // Take away the allowance of faults for a moment, to see whether anything else can happen.
    world.faults_left = Allowance::default();
    let outlook = world.outlook();
    world.faults_left = Allowance::UNLIMITED;
    outlook == Outlook::Stuck
}

/// Returns the error message for an event that is not among the `next` ones.
fn impossible_event_error(index: usize, name: &str, next: &[NextEvent]) -> String {
    let names: Vec<&str> = next.iter().map(|event| event.name.as_str()).collect();
    let reason =
        if next.is_empty() { "the run has ended".to_owned() } else { format!("expected one of {}", names.join(", ")) };
    format!("event {}, {name:?}, is not possible: {reason}", index + 1)
}

/// Describes each move, and gives it a unique name.
fn describe_all(world: &World<'_>, inspector: &Inspector<'_>, moves: &[Move]) -> Vec<NextEvent> {
    let mut events: Vec<NextEvent> = Vec::new();
    for chosen in moves {
        let MoveDescription { verb, agent, sender, subject } = describe_move(world, inspector, chosen);

        let agent_suffix = agent.map_or(String::new(), |agent| format!("-{}", agent.get() + 1));
        let namesakes = events.iter().filter(|other| other.verb == verb && other.agent == agent).count();
        let ordinal_suffix = if namesakes == 0 { String::new() } else { format!(".{}", namesakes + 1) };
        let name = format!("{verb}{agent_suffix}{ordinal_suffix}");

        let is_expected = chosen.fault.is_none_or(|fault| is_expected(inspector.scenario, fault));
        let is_fault = chosen.fault.is_some();
        events.push(NextEvent { name, verb, agent, from: sender, subject, is_fault, is_expected });
    }
    events
}

/// Returns true if a kind of fault is to be expected in the scenario; see [`NextEvent::is_expected`]. Lost messages and
/// early time-outs need no setting, and neither do crashes in a protocol with message handlers.
fn is_expected(scenario: &Scenario, fault: Fault) -> bool {
    match fault {
        Fault::LostMessage | Fault::EarlyTimeOut => true,
        Fault::Crash if scenario.architecture.spec().handlers.is_some() => true,
        _ => Allowance::new(FaultBudget::of(scenario), MessageFaults::of(scenario)).has(fault),
    }
}

/// Returns the verb for a reply, which is `usual` if the reply is correct.
fn verb_of(reply: ReplyContent, usual: &'static str) -> &'static str {
    match reply {
        ReplyContent::Right => usual,
        ReplyContent::Wrong => "fail",
        ReplyContent::Forgotten => "forget",
    }
}

/// A move in words. The fields mean the same as in `NextEvent`.
struct MoveDescription {
    verb: &'static str,
    agent: Option<AgentId>,
    sender: Option<AgentId>,
    subject: String,
}

/// Describes a move that concerns a message or a protocol's timer. Returns `None` for any other move.
fn describe_message_move(world: &World<'_>, inspector: &Inspector<'_>, chosen: &Move) -> Option<MoveDescription> {
    let Event::Coordination(event) = chosen.event else { return None };
    let (verb, letter_id) = match event {
        CoordinationEvent::Delivery(letter_id) => ("deliver", letter_id),
        CoordinationEvent::Loss(letter_id) => ("drop", letter_id),
        CoordinationEvent::Duplication(letter_id) => ("duplicate", letter_id),
        CoordinationEvent::Lie(letter_id) => ("falsify", letter_id),
        _ => return None,
    };
    let letter = world.state().mechanisms.coordination.transport.letter(letter_id)?;
    let agent = Some(letter.to);

    // A timer is a message from an agent to itself, so it fires by being delivered.
    if let CoordinationEvent::Delivery(_) = event
        && let Choice::TimeOut { message, .. } = chosen.choice
    {
        return Some(MoveDescription { verb: "fire", agent, sender: None, subject: inspector.label(&message) });
    }
    Some(MoveDescription { verb, agent, sender: Some(letter.message.from), subject: inspector.label(&letter.message) })
}

fn describe_move(world: &World<'_>, inspector: &Inspector<'_>, chosen: &Move) -> MoveDescription {
    if let Some(description) = describe_message_move(world, inspector, chosen) {
        return description;
    }

    let state = world.state();
    let quoted = |task: TaskId| format!("\"{}\"", inspector.facts.task(task));
    let (verb, agent, subject) = match chosen.choice {
        Choice::Commit { agent, reply } => {
            let attempt = state.world.agents[agent].running.map(|id| &state.world.attempts[id]);
            let subject = match attempt {
                Some(attempt) if attempt.kind == StepKind::Work => format!("work on {}", quoted(attempt.task)),
                _ => "model call".to_owned(),
            };
            (verb_of(reply, "advance"), Some(agent), subject)
        }
        Choice::Merge { agent, task, reply } => {
            (verb_of(reply, "merge"), Some(agent), format!("merge of {}", quoted(task)))
        }
        Choice::Crash { agent, stay: 0 } => ("crash", Some(agent), "process".to_owned()),
        Choice::Crash { agent, stay } => {
            ("crash", Some(agent), format!("process, after {stay} of its writes and claims"))
        }
        Choice::Recover { agent } => ("restart", Some(agent), "process".to_owned()),
        Choice::Suspect { agent, .. } => ("suspect", Some(agent), "verdict of the failure detector".to_owned()),
        Choice::Trust { agent } => ("trust", Some(agent), "verdict of the failure detector".to_owned()),
        Choice::Unlock { agent, .. } => ("expire", Some(agent), "lease of its locks".to_owned()),
        Choice::Expire { task } => ("expire", None, format!("claim on {}", quoted(task))),
        Choice::Release { task } => ("release", None, format!("task {}", quoted(task))),
        Choice::Disturb { disturbance: Disturbance::NetworkChange, .. } => {
            ("switch", None, "start or end of a partition".to_owned())
        }
        // The moves of messages have been described above, so only a scripted fault is left.
        _ => ("trigger", None, "next scripted fault".to_owned()),
    };
    MoveDescription { verb, agent, sender: None, subject }
}
