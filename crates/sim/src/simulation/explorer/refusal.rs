//! Finds the settings of a scenario that the explorer cannot handle, mostly because they depend on time or chance. Each
//! refusal names the key, its value, and the values that can be explored.

use std::fmt;

use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::team::{
    Agreement, ApiErrors, AssignmentRule, BatchSize, BoardPlacement, Consistency, FailureHandling, Knowledge, LockHeld,
    LockOrder, Locking, MessageOrder, Profile, QualityControl, Verification, VerifiedAt, VoteRule,
};

/// The largest team that can be explored. With these limits, all pending events fit into the queue without a heap.
const MOST_AGENTS: usize = 8;
/// The largest number of tasks. A set of tasks is stored as the bits of a word.
const MOST_TASKS: usize = 16;
/// The expected value of a probability whose outcomes the adversary does not control.
const EXPECTED_ZERO: &str = "0, because explore cannot enumerate its random outcomes";

/// Key that an exploration does not cover.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct UncoveredKey {
    /// Path of the key.
    pub path: &'static str,
    /// Its value.
    pub value: String,
    /// The values that an exploration covers.
    pub expected: String,
    /// One such value, as written for `--set`; `None` if it depends on the rest of the scenario.
    pub setting: Option<&'static str>,
}

impl fmt::Display for UncoveredKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {} can't be explored, expected {}", self.path, self.value, self.expected)
    }
}

/// The keys that have been refused so far.
#[derive(Default)]
struct Refusals {
    keys: Vec<UncoveredKey>,
}

impl Refusals {
    /// Refuses the key at `path`, unless it is already refused. The arguments are the fields of `UncoveredKey`.
    fn add(&mut self, path: &'static str, value: &str, expected: &str, setting: Option<&'static str>) {
        if self.keys.iter().all(|known| known.path != path) {
            self.keys.push(UncoveredKey { path, value: value.to_owned(), expected: expected.to_owned(), setting });
        }
    }
}

/// Returns all keys of a scenario that an exploration does not cover.
pub fn refusals(scenario: &Scenario) -> Vec<UncoveredKey> {
    let spec = Spec::of(scenario);
    let mut refused = Refusals::default();

    refuse_size(&spec, &mut refused);
    if spec.graphs.is_some() {
        refused.add("workload.draw", "per_replication", "once", Some("once"));
    }
    if spec.rules.network.board == BoardPlacement::Available {
        refused.add("network.board", "available", "everywhere, quorum or with", Some("quorum"));
    }
    refuse_resources(&spec, &mut refused);
    refuse_policy(spec.consistency, &mut refused);
    refuse_mechanisms(&spec, &mut refused);
    refuse_dynamic_work(&spec, &mut refused);
    for agent in spec.team {
        refuse_profile(&agent.profile, &mut refused);
    }
    refused.keys
}

/// Refuses too many agents or tasks.
fn refuse_size(spec: &Spec<'_>, refused: &mut Refusals) {
    let agents = spec.team.len();
    if agents > MOST_AGENTS {
        refused.add("team.agents", &agents.to_string(), &format!("at most {MOST_AGENTS}"), Some("2"));
    }
    let tasks = spec.graph.len();
    if tasks > MOST_TASKS {
        refused.add("workload", &format!("{tasks} tasks"), &format!("at most {MOST_TASKS} tasks"), None);
    }
}

fn refuse_resources(spec: &Spec<'_>, refused: &mut Refusals) {
    // Worktrees add their merge queue as the last resource, and the explorer covers that queue.
    let merge_queues = usize::from(matches!(spec.consistency, Consistency::Worktree { .. }));
    let resources = spec.resources.len().saturating_sub(merge_queues);

    // Agents with tool loops bring a resource of their own. They are refused by their profile instead.
    if resources > 0 && !spec.has_tool_loops() {
        refused.add("resources", &resources.to_string(), "none", Some("{}"));
    }
}

/// Refuses work whose tasks or calls are not known at the start.
fn refuse_dynamic_work(spec: &Spec<'_>, refused: &mut Refusals) {
    if let Some(task) = spec.graph.tasks().iter().find(|task| task.unfolds()) {
        let value = format!("\"{}\" unfolds during the run", task.id);
        refused.add("workload", &value, "tasks known from the start", None);
    }
    if spec.graph.script().is_some() {
        refused.add("workload", "a workflow", "a list of tasks or a generator", None);
    }
    if spec.has_tool_loops() {
        refused.add("team.profile", "a tool loop", "a profile with one call per task", Some("plain"));
    }
}

/// Returns true if an event with this probability may or may not happen.
fn is_uncertain(probability: f64) -> bool {
    probability > 0.0 && probability < 1.0
}

fn is_drawn(size: &BatchSize) -> bool {
    matches!(size, BatchSize::Drawn(_))
}

/// Refuses policies with timers or random outcomes.
fn refuse_policy(policy: Consistency, refused: &mut Refusals) {
    match policy {
        Consistency::Eventual { .. } => refused.add("consistency", "eventual", "any other policy", Some("lock")),
        Consistency::Worktree { conflict, .. } if is_uncertain(conflict) => {
            let expected = "0 or 1, as its outcome would be random";
            refused.add("consistency.worktree.conflict", &conflict.to_string(), expected, Some("1"));
        }
        Consistency::Lock(Locking { held: LockHeld::Incremental { order, release_after }, .. }) => {
            if order == LockOrder::Random {
                refused.add("consistency.lock.acquire", "random", "all, ordered or as_listed", Some("as_listed"));
            }
            if release_after.is_some() {
                refused.add("consistency.lock.release_after", "a time-out", "none", None);
            }
        }
        _ => {}
    }
}

/// Refuses the optional mechanisms that depend on time or chance.
fn refuse_mechanisms(spec: &Spec<'_>, refused: &mut Refusals) {
    let rules = spec.rules;
    // These orders need the time of a message.
    match rules.network.order {
        MessageOrder::Causal => refused.add("network.order", "causal", "fifo or none", Some("fifo")),
        MessageOrder::Total => refused.add("network.order", "total", "fifo or none", Some("fifo")),
        _ => {}
    }

    if matches!(spec.architecture.spec().assigned, Some(AssignmentRule::OnArrival(_))) {
        let expected = "one that does not assign tasks when they arrive";
        refused.add("architecture", spec.architecture_name, expected, Some("self_claim"));
    }
    if rules.knowledge != Knowledge::default() {
        refused.add("knowledge", "a copy of the board", "shared", Some("shared"));
    }

    let mut refuse_mechanism = |path, setting| refused.add(path, "this mechanism", "none", setting);
    if !rules.provider.limits.is_empty() {
        refuse_mechanism("rate_limits", Some("{}"));
    }
    if !rules.provider.quotas.is_empty() {
        refuse_mechanism("quotas", Some("[]"));
    }
    if !rules.servers.is_empty() {
        refuse_mechanism("servers", Some("[]"));
    }
    if rules.hard_tasks.after > 0 {
        refuse_mechanism("escalation", None);
    }
    if rules.provider.errors != ApiErrors::default() {
        refuse_mechanism("api_errors", Some("{}"));
    }

    let FailureHandling { hedge, checkpoint, breaker, .. } = rules.failure;
    if hedge.is_some() || checkpoint.is_some() || breaker.is_some() {
        refused.add("failure", "hedge, checkpoint or breaker", "detector, reassign and failover", Some("{}"));
    }

    refuse_votes(&rules.agreement, rules.hard_tasks.extra_option, refused);
    refuse_quality(&rules.quality, refused);
}

/// Refuses votes that chance can decide. The adversary decides whether an answer is wrong, and all wrong answers agree.
fn refuse_votes(agreement: &Agreement, extra_option: f64, refused: &mut Refusals) {
    let expected = "a deterministic rule: majority, unanimity, first_right or a quorum";
    match agreement.vote {
        VoteRule::Plurality => refused.add("agreement.vote", "plurality", expected, Some("majority")),
        VoteRule::Judge => refused.add("agreement.vote", "judge", expected, Some("majority")),
        VoteRule::Majority | VoteRule::Unanimity | VoteRule::Quorum(_) | VoteRule::FirstRight => {}
    }

    let options = f64::from(agreement.options) + extra_option;
    if options > 1.0 {
        refused.add("agreement.options", &options.to_string(), "1: all wrong answers agree", Some("1"));
    }
}

/// Refuses settings that spread errors or judge outputs at random. The adversary decides whether a review finds an
/// error.
fn refuse_quality(quality: &QualityControl, refused: &mut Refusals) {
    refuse_unless_zero("propagation", quality.propagation, refused);
    if let Some(Verification { at, false_positives, .. }) = quality.verification {
        if at == VerifiedAt::End {
            refused.add("verification.at", "end", "each", Some("each"));
        }
        refuse_unless_zero("verification.false_positives", false_positives, refused);
    }
}

fn refuse_unless_zero(path: &'static str, probability: f64, refused: &mut Refusals) {
    if probability > 0.0 {
        refused.add(path, &probability.to_string(), EXPECTED_ZERO, Some("0"));
    }
}

/// Refuses the random behaviour of a profile that the adversary does not control.
fn refuse_profile(profile: &Profile, refused: &mut Refusals) {
    let fallibility = &profile.fallibility;
    refuse_unless_zero("team.profile.conflict_probability", fallibility.conflict_probability, refused);
    refuse_unless_zero("team.profile.premature_completion", fallibility.premature_completion, refused);
    refuse_unless_zero("team.profile.no_progress", fallibility.no_progress, refused);
    refuse_unless_zero("team.profile.omission", fallibility.omission, refused);
    if is_uncertain(fallibility.detection) {
        refused.add("team.profile.detection", &fallibility.detection.to_string(), "0 or 1", Some("1"));
    }

    let batching = &profile.batching;
    if is_uncertain(batching.ahead) {
        refused.add("team.profile.batching.ahead", &batching.ahead.to_string(), "0 or 1", Some("0"));
    }
    if is_drawn(&batching.tasks) {
        refused.add("team.profile.batching.tasks", "a distribution", "a number or all", Some("1"));
    }
    if is_drawn(&batching.unowned) {
        refused.add("team.profile.batching.unowned", "a distribution", "a number or all", Some("1"));
    }

    if profile.learned_policy.is_some() {
        refused.add("team.profile", &profile.name, "a profile without a learned policy", Some("plain"));
    }
}
