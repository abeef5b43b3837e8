//! Notes on effects that a reader might expect of a scenario, and that the model does not have.

use crate::architecture::TeachingProtocol;
use crate::engine::{Digest, Samplers};
use crate::experiment::scenario_notes::codes::NO_EFFECT;
use crate::experiment::scenario_notes::question::{AskedPoints, borrowed, scenario_at};
use crate::experiment::scenario_notes::{
    full_bucket, logged_profiles, missing_tokens, replaced_parameters, rounded_fraction, token_counts, winners,
};
use crate::experiment::{Replications, independent_errors, oversized_calls};
use crate::problem::Note;
use crate::problem::listed;
use crate::record::IncidentKind;
use crate::scenario::{Mentions, ScenarioFile, is_given};
use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::team::{Agreement, BoardPlacement, Consistency, Knowledge};

const NOT_MODELLED: &str = "not-modelled";
/// The note on a call's last attempt is attached to the first of these keys that the file states.
const LAST_ATTEMPT_KEYS: [&str; 4] = ["retry.attempts", "retry.budget", "api_errors", "rate_limits"];
/// The number of trial runs that show whether calls use up their attempts at a rate limit.
const TRIAL_RUNS: u64 = 2;
/// Scenarios with more tasks than this get no trial runs.
const MAX_TRIAL_TASKS: usize = 2_000;
/// The points of a workflow with more steps in a run than this do not keep a graph each.
const MAX_KEPT_STEPS: usize = 10_000;

/// Builds the scenarios of the sampled points. Under a large load, the steps of the first stand for those of all.
fn sampled_scenarios(question: &AskedPoints) -> Vec<Scenario> {
    let mut scenarios: Vec<Scenario> = Vec::new();
    for mut scenario in question.sample().iter().filter_map(|point| scenario_at(&question.file, point)) {
        let is_large_load = scenario.graph.script().is_some() && scenario.graph.len() > MAX_KEPT_STEPS;
        if is_large_load && let Some(first) = scenarios.first() {
            scenario.graph.clone_from(&first.graph);
            scenario.graphs.clone_from(&first.graphs);
        }
        scenarios.push(scenario);
    }
    scenarios
}

/// Returns the notes on the sampled points of a question. Most follow from the settings, and a few need trial runs.
pub(super) fn notes(question: &AskedPoints) -> Vec<Note> {
    let file = &question.file;
    let scenarios = sampled_scenarios(question);
    let specs: Vec<Spec<'_>> = scenarios.iter().map(Spec::of).collect();

    let mut notes: Vec<Note> = unused_network_note(&specs).into_iter().collect();
    notes.extend(unused_recovery_notes(&specs));
    notes.extend(file.key_notes(&specs));
    notes.extend(file.guessed_prices());
    notes.extend(file.reseller_notes());
    notes.extend(file.counted_cache_note(&specs));
    notes.extend(missing_tokens::note(question));
    // The first point is the largest team.
    if let Some(largest) = scenarios.first() {
        notes.extend(last_attempt_note(file, largest));
        notes.extend(full_bucket::note(file, largest));
    }
    notes.extend(replaced_parameters::note(question));
    notes.extend(winners::notes(question, &specs));
    notes.extend(rounded_fraction::note(question));
    notes.extend(scenarios.iter().find_map(token_counts::note));
    notes.extend(logged_profiles::note(question));

    notes.extend(aborted_commit_note(file, &specs));
    notes.extend(independent_errors_note(question, &specs));
    if let Some(text) = specs.first().and_then(oversized_calls::note) {
        notes.push(Note::new(NOT_MODELLED, text).with_key("rate_limits"));
    }

    for note in specs.iter().filter(|spec| spec.is_team()).flat_map(message_notes) {
        if !notes.contains(&note) {
            notes.push(note);
        }
    }
    notes
}

/// Returns a note if a scenario gives an atomic commit a reason to abort, because the figures do not show an abort.
fn aborted_commit_note(file: &ScenarioFile, specs: &[Spec<'_>]) -> Option<Note> {
    let rules = specs.iter().find(|spec| spec.architecture_name == "atomic_commit")?.rules;
    let has_faults = !rules.crashes.is_empty() || rules.network.is_disrupted() || rules.network.loss > 0.0;
    if !has_faults && !Mentions::new(file).has_any(&["failing"]) {
        return None;
    }

    let text = "a commit that aborts and merges nothing counts as finished, with full quality; \
                brooks run says whether a run aborted";
    Some(Note::new(NOT_MODELLED, text).with_key("architecture"))
}

/// Returns the note on the assumption that errors are independent, which matters only if several agents vote.
fn independent_errors_note(question: &AskedPoints, specs: &[Spec<'_>]) -> Option<Note> {
    let has_several_voters = specs.iter().any(|spec| spec.rules.agreement.of > 1);
    if !has_several_voters {
        return None;
    }

    let points: Vec<_> = question.sample().iter().map(borrowed).collect();
    let text = independent_errors::note(&question.file, &points)?;
    Some(Note::new("independent-errors", text).with_key("error_correlation"))
}

/// Returns a sentence if an architecture is known for an effect that the model does not have.
pub fn unmodelled_effect(architecture: &str) -> Option<&'static str> {
    (architecture == "debate")
        .then_some("debate: only its cost is modelled; it does not change the quality of the work")
}

/// Returns notes on failure settings that have no effect, such as checkpoints in a team that never crashes.
fn unused_recovery_notes(specs: &[Spec<'_>]) -> Vec<Note> {
    let mut notes = Vec::new();

    let has_checkpoints = specs.iter().any(|spec| spec.rules.failure.checkpoint.is_some());
    if has_checkpoints && !specs.iter().any(Spec::can_crash) {
        let remark = "saves nothing, because no agent crashes; set crash_rate in the profile";
        notes.push(Note::about(NO_EFFECT, "failure.checkpoint", remark));
    }

    let has_agents_for_crashes =
        |spec: &Spec<'_>| spec.is_team() || spec.rules.crashes.iter().all(|crash| crash.agent == 0);
    if !specs.is_empty() && !specs.iter().any(has_agents_for_crashes) {
        notes.push(Note::about(NO_EFFECT, "failure.crashes", "only those of agent 0 apply, because it works alone"));
    }

    let failover_teams: Vec<_> = specs.iter().filter(|spec| spec.is_team() && spec.rules.failure.failover).collect();
    if !failover_teams.is_empty() && failover_teams.iter().all(|spec| !spec.architecture.spec().has_lead) {
        notes.push(Note::about(NO_EFFECT, "failure.failover", "there is no lead to replace"));
    }
    notes
}

/// Explains that a run goes on after the last attempt of a call has failed. A user might expect a failure instead, but
/// that happens only in a workflow, which therefore needs no note.
fn last_attempt_note(file: &ScenarioFile, scenario: &Scenario) -> Option<Note> {
    let spec = Spec::of(scenario);
    if spec.graph.script().is_some() {
        return None;
    }

    let root = file.root();
    let key = LAST_ATTEMPT_KEYS.into_iter().find(|key| is_given(root, key))?;
    let can_fail = is_given(root, "api_errors") || (is_given(root, "rate_limits") && runs_out_of_attempts(scenario));
    if !can_fail || file.is_built_in_value(key) {
        return None;
    }

    Some(last_attempt_note_at(key, spec.has_tool_loops()))
}

fn last_attempt_note_at(key: &str, is_coding_agent: bool) -> Note {
    let outcome =
        if is_coding_agent { "the coding agent goes on with its task" } else { "its task starts again later" };
    Note::about("meaning", key, format!("a call that fails on every attempt does not end the run; {outcome}"))
}

/// Returns true for the note on what happens after the last attempt of a call.
pub fn is_last_attempt_note(note: &Note) -> bool {
    note.key().is_some_and(|key| [false, true].map(|is_coding| last_attempt_note_at(key, is_coding)).contains(note))
}

/// Returns true if a call gives up at a rate limit in a trial run: more calls were refused than retried.
fn runs_out_of_attempts(scenario: &Scenario) -> bool {
    if scenario.graph.len() > MAX_TRIAL_TASKS {
        return false;
    }

    let mut has_given_up = false;
    for replication in 0..TRIAL_RUNS {
        Replications::run_on(scenario, replication..replication + 1, &Samplers::default(), Digest::default(), |run| {
            has_given_up = run.incidents.of(IncidentKind::CallRefused) > run.incidents.of(IncidentKind::CallRetried);
        });
        if has_given_up {
            break;
        }
    }
    has_given_up
}

/// Returns a note if the scenario describes a network that has no effect: either the architecture sends no messages, or
/// every message arrives at once.
fn unused_network_note(specs: &[Spec<'_>]) -> Option<Note> {
    let mut silent_architectures: Vec<&str> = Vec::new();
    let mut is_used = false;
    for spec in specs {
        let network = &spec.rules.network;
        let has_board = has_placed_board(spec);
        if !network.is_described() && !has_board {
            continue;
        }
        if network.is_perfect() {
            let remark = "no effect: without delay and loss every message arrives at once, whatever its order and \
                          delivery; set network.delay";
            return Some(Note::about(NO_EFFECT, "network", remark));
        }

        // A board with the placement `Available` is replicated, so only partitions affect it.
        let affects_board = has_board && (network.is_disrupted() || network.board != BoardPlacement::Available);
        if !spec.is_team() {
            continue;
        }
        if has_messages(spec) || affects_board {
            is_used = true;
        } else {
            silent_architectures.push(spec.architecture_name);
        }
    }

    let names = list_in_words(silent_architectures)?;
    let text = if is_used {
        format!("network: agents send no messages under {names}, so it affects only the other teams")
    } else {
        format!("network: no effect under {names}, where agents send no messages")
    };
    Some(Note::new(NO_EFFECT, text).with_key("network"))
}

/// Lists the distinct names in alphabetical order, as in `a, b and c`. Returns `None` if there are no names.
fn list_in_words(mut names: Vec<&str>) -> Option<String> {
    names.sort_unstable();
    names.dedup();
    (!names.is_empty()).then(|| listed(&names))
}

/// Returns notes on the effects of messages that the model leaves out for this team.
fn message_notes(spec: &Spec<'_>) -> Vec<Note> {
    let mut notes = Vec::new();
    if let Some(text) = unmodelled_effect(spec.architecture_name) {
        notes.push(Note::new(NOT_MODELLED, text).with_key("architecture"));
    }

    if spec.team.iter().any(|agent| agent.profile.fallibility.omission > 0.0) && !waits_for_messages(spec) {
        let text = "omission: agents get their tasks from the board, so nobody waits for an omitted message";
        notes.push(Note::new(NOT_MODELLED, text).with_key("team.profile.omission"));
    }

    let network = &spec.rules.network;
    let is_disrupted = network.is_disrupted();
    // The network delays or loses messages, but no agent needs a message to start a task.
    let is_bypassed = !network.is_perfect() && has_messages(spec) && !waits_for_messages(spec);
    // Under a teaching protocol, agents learn nothing from the task board.
    let uses_board = TeachingProtocol::named(spec.architecture_name).is_none();
    if (is_disrupted || is_bypassed) && uses_board && !has_placed_board(spec) {
        let when = if is_disrupted { "even during a partition" } else { "without delay or loss" };
        let remark = format!("every agent reaches the task board, {when}; network.board places or replicates it");
        notes.push(Note::about(NOT_MODELLED, "network", remark));
    }
    notes
}

/// Returns true if an agent needs a message before it starts a task.
fn waits_for_messages(spec: &Spec<'_>) -> bool {
    let protocol = spec.architecture.spec();
    // `assigned` is a fixed rule for handing out tasks. Without such a rule, the lead assigns them by messages.
    let has_assigning_lead = protocol.has_lead && protocol.assigned.is_none();
    protocol.handlers.is_some() || has_assigning_lead || spec.rules.knowledge == Knowledge::MessagesOnly
}

/// Returns true if the scenario says where the task board is, so that agents reach it over the network.
fn has_placed_board(spec: &Spec<'_>) -> bool {
    spec.rules.network.board != BoardPlacement::Everywhere
}

/// Returns true if the architecture or any other mechanism makes agents send messages.
fn has_messages(spec: &Spec<'_>) -> bool {
    let rules = spec.rules;
    spec.architecture.spec().sends_messages()
        || rules.failure.detector.is_some()
        || rules.quality.verification.is_some()
        || rules.agreement != Agreement::default()
        || matches!(rules.knowledge, Knowledge::Gossip { .. })
        || matches!(spec.consistency, Consistency::Eventual { .. })
}
