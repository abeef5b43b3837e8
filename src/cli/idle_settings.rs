//! Settings that make no difference to the runs: of the command line (`--set`), and a network without messages.

use std::cell::OnceCell;
use std::ops::Range;

use crate::cli::args::ScenarioArgs;
use crate::cli::console::Failure;
use crate::engine::{Digest, Samplers};
use crate::experiment::{Replications, Variant, independent_errors, oversized_calls};
use crate::record::Metrics;
use crate::report::{listed, unmodelled_effect};
use crate::scenario::{Node, ScenarioFile};
use crate::simulation::Scenario;
use crate::spec::{BoardPlacement, Spec};
use crate::team::{Agreement, Consistency, Knowledge};

/// Question to a scenario: its points, each with paths and values.
pub(super) struct Question {
    file: ScenarioFile,
    points: Vec<Vec<(String, Node)>>,
}

impl Question {
    pub(super) fn new(file: &ScenarioFile, points: &[Vec<(&str, &Node)>]) -> Question {
        let owned = |&(path, value): &(&str, &Node)| (path.to_owned(), value.clone());
        let points = points.iter().take(MOST_POINTS).map(|point| point.iter().map(owned).collect()).collect();
        Question { file: file.clone(), points }
    }

    /// Returns the question of every variant at every team size.
    pub(super) fn of_teams(file: &ScenarioFile, variants: &[Variant], sizes: &[Node]) -> Question {
        let points = variants.iter().flat_map(|variant| sizes.iter().map(|size| variant.at(&[("agents", size)])));
        Question::new(file, &points.collect::<Vec<_>>())
    }

    /// Makes the scenario of each point; none for a point that is refused.
    fn scenarios(&self) -> impl Iterator<Item = Option<Scenario>> {
        self.points.iter().map(|point| {
            let point: Vec<(&str, &Node)> = point.iter().map(|(path, value)| (path.as_str(), value)).collect();
            self.file.at(&point).ok()
        })
    }
}

/// Keys that describe or judge runs, and do not change them; without a limit a run could go on for long.
const NOT_OF_RUNS: [&str; 14] = [
    "measured",
    "name",
    "about",
    "question",
    "metric",
    "replications",
    "adaptive",
    "diagnosis",
    "baseline",
    "assert",
    "check",
    "sweep",
    "prices",
    "limits",
];
/// Most points that are tried without each setting; of more, these come first.
const MOST_POINTS: usize = 32;
/// Most tasks in all of their runs.
const MOST_TASKS: usize = 200_000;
/// Most runs of a point.
const MOST_RUNS: usize = 20;

/// Asks the question with the settings that are left.
type Ask<'a> = &'a dyn Fn(&ScenarioArgs) -> Result<Question, Failure>;

/// Returns a note for each `--set` without which the question has the same points, and these the same runs.
pub(super) fn notes(args: &ScenarioArgs, ask: Ask<'_>) -> Vec<String> {
    let Ok(question) = ask(args) else { return Vec::new() };
    let tasks: usize = question.scenarios().flatten().map(|scenario| scenario.graph.len()).sum();
    let runs = (MOST_TASKS / tasks.max(1)).min(MOST_RUNS);
    of_replications(args, ask, 0..runs as u64)
}

/// Returns the notes for one run of the scenario itself.
pub(super) fn notes_of_run(args: &ScenarioArgs, ask: Ask<'_>, replication: u64) -> Vec<String> {
    of_replications(args, ask, replication..replication + 1)
}

fn of_replications(args: &ScenarioArgs, ask: Ask<'_>, numbers: Range<u64>) -> Vec<String> {
    let Ok(question) = ask(args) else { return Vec::new() };
    let is_of_runs = |set: &str| {
        let path = question.file.full_path(set.split('=').next().unwrap_or_default().trim());
        !NOT_OF_RUNS.contains(&path.split(['.', '[']).next().unwrap_or_default())
    };
    let of_runs: Vec<usize> = (0..args.set.len()).filter(|&place| is_of_runs(&args.set[place])).collect();
    if of_runs.is_empty() {
        return idle_network(&question).into_iter().chain(model_limits(&question)).collect();
    }
    let samplers = Samplers::default();
    let run = |scenario: &Scenario, numbers: &Range<u64>| {
        let mut runs: Vec<Metrics> = Vec::new();
        Replications::run_on(scenario, numbers.clone(), &samplers, Digest::default(), |run| runs.push(*run));
        runs
    };
    // Most settings change the very first run, so the others are simulated only on demand.
    let second = numbers.end.min(numbers.start + 1);
    let batches = [numbers.start..second, second..numbers.end];
    let points: Vec<_> = question.scenarios().map(|it| it.map(|it| (it, [OnceCell::new(), OnceCell::new()]))).collect();
    let has_same_runs = |other: &Question, batch: usize| {
        points.iter().zip(other.scenarios()).all(|pair| match pair {
            (Some((own, runs)), Some(other)) => {
                own.graph.len() == other.graph.len()
                    && *runs[batch].get_or_init(|| run(own, &batches[batch])) == run(&other, &batches[batch])
            }
            (own, other) => own.is_none() && other.is_none(),
        })
    };
    let count = points.iter().flatten().count() * numbers.count();
    let mut notes = Vec::new();
    for place in of_runs.into_iter().filter(|_| count > 0) {
        let mut others = args.clone();
        let set = others.set.remove(place);
        // Without this setting the others may be invalid.
        let is_same =
            |other: Question| other.points == question.points && has_same_runs(&other, 0) && has_same_runs(&other, 1);
        if ask(&others).is_ok_and(is_same) {
            let same = if count == 1 { "the run is".to_owned() } else { format!("{count} runs are") };
            notes.push(format!("--set {set}: {same} the same without it"));
        }
    }
    if !notes.iter().any(|note| note.starts_with("--set network")) {
        notes.extend(idle_network(&question));
    }
    notes.extend(model_limits(&question));
    notes
}

/// Returns a note on the architectures for which a network is described that carries no messages, or whose order and guarantees
/// change nothing, as every message arrives at once.
fn idle_network(question: &Question) -> Option<String> {
    let mut silent: Vec<String> = Vec::new();
    let mut is_perfect = false;
    for scenario in question.scenarios().flatten() {
        let spec = Spec::of(&scenario);
        let (network, has_board) = (&spec.rules.network, has_placed_board(&spec));
        let is_described = network.is_described() || has_board;
        is_perfect |= network.is_perfect() && is_described;
        let is_silent = spec.is_team() && !has_messages(&spec);
        // A replicated board that stays available uses the network only to split.
        let board_listens =
            has_board && (!network.disruptions.is_empty() || network.board != BoardPlacement::Available);
        if is_silent && is_described && !board_listens && !silent.contains(&scenario.architecture_name) {
            silent.push(scenario.architecture_name.clone());
        }
    }
    if is_perfect {
        let why =
            "without delay and loss every message arrives at once, whatever its order and delivery; set network.delay";
        return Some(format!("network: no effect: {why}"));
    }
    let names = listed(&silent);
    (!silent.is_empty()).then(|| format!("network: no effect under {names}, where agents send no messages"))
}

/// Returns notes on effects that a reader might expect of a scenario, and that the model does not have.
fn model_limits(question: &Question) -> Vec<String> {
    let mut notes = Vec::new();
    let scenarios: Vec<Scenario> = question.scenarios().flatten().collect();
    let specs: Vec<Spec<'_>> = scenarios.iter().map(Spec::of).collect();
    if !specs.iter().any(Spec::can_crash) && specs.iter().any(|it| it.rules.failure.checkpoint.every.is_some()) {
        notes.push(
            "failure.checkpoint: saves nothing, because no agent crashes; set crash_rate in the profile".to_owned(),
        );
    }
    let has_victim = |it: &Spec<'_>| it.is_team() || it.rules.failure.crashes.iter().all(|crash| crash.agent == 0);
    if !specs.is_empty() && !specs.iter().any(has_victim) {
        notes.push("failure.crashes: only those of agent 0 apply, because it works alone".to_owned());
    }
    let teams = || specs.iter().filter(|it| it.is_team() && it.rules.failure.failover);
    if teams().next().is_some() && teams().all(|it| !it.architecture.spec().has_lead) {
        notes.push("failure.failover: there is no lead to replace".to_owned());
    }
    notes.extend(question.file.key_notes(&specs));
    let points: Vec<Vec<(&str, &Node)>> = question
        .points
        .iter()
        .map(|point| point.iter().map(|(path, value)| (path.as_str(), value)).collect())
        .collect();
    if specs.iter().any(|spec| spec.rules.agreement.of > 1) {
        notes.extend(independent_errors::note(&question.file, &points));
    }
    notes.extend(specs.first().and_then(oversized_calls::note));
    for spec in specs.iter().filter(|it| it.is_team()) {
        let omits = spec.team.iter().any(|agent| agent.profile.fallibility.omission > 0.0);
        let of_omission = (omits && !waits_for_messages(spec))
            .then_some("omission: agents get their tasks from the board, so nobody waits for an omitted message");
        let of_debate = unmodelled_effect(spec.architecture_name);
        for note in of_debate.into_iter().chain(of_omission).map(str::to_owned).chain(reachable_board(spec)) {
            if !notes.contains(&note) {
                notes.push(note);
            }
        }
    }
    notes
}

/// Returns a note that the board is not subject to the network, where a reader might expect it to be: during a partition,
/// or if agents get their tasks without waiting for a message.
fn reachable_board(spec: &Spec<'_>) -> Option<String> {
    let network = &spec.rules.network;
    let is_disrupted = !network.disruptions.is_empty();
    let is_bypassed = !network.is_perfect() && has_messages(spec) && !waits_for_messages(spec);
    let when = if is_disrupted { "even during a partition" } else { "without delay or loss" };
    ((is_disrupted || is_bypassed) && !has_placed_board(spec))
        .then(|| format!("network: every agent reaches the task board, {when}; network.board places or replicates it"))
}

/// Returns true if an agent needs a message before it starts a task.
fn waits_for_messages(spec: &Spec<'_>) -> bool {
    let protocol = spec.architecture.spec();
    protocol.handlers.is_some()
        || protocol.has_lead && protocol.assigned.is_none()
        || spec.rules.knowledge == Knowledge::MessagesOnly
}

fn has_placed_board(spec: &Spec<'_>) -> bool {
    spec.rules.network.board != BoardPlacement::Everywhere
}

fn has_messages(spec: &Spec<'_>) -> bool {
    let rules = &spec.rules;
    spec.architecture.spec().sends_messages()
        || rules.failure.detector.is_some()
        || rules.quality.verification.is_some()
        || rules.agreement != Agreement::default()
        || matches!(rules.knowledge, Knowledge::Gossip { .. })
        || matches!(spec.consistency, Consistency::Eventual { .. })
}
