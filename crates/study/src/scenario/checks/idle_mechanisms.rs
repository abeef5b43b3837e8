//! Notes on idle mechanisms: those that a scenario asks for, but that a default makes free or useless.
//!
//! For example, a review finds nothing if no agent makes errors. Each note names the key that makes the mechanism
//! matter.
//!
//! A point is the scenario with one combination of the values of its sweep.

use std::collections::BTreeSet;

use crate::problem::Note;
use crate::scenario::checks::job_kinds::is_workflow;
use crate::scenario::checks::unused_keys::{first_given, places};
use crate::scenario::syntax::node::Node;
use crate::scenario::syntax::path::canonical;
use crate::spec::Spec;
use crate::team::{Consistency, Fallibility, Knowledge, Latency, Profile, Role, RunBy};

/// A sweep over more architectures than this is a survey. The user is then not assumed to have chosen each of them.
const MAX_CHOSEN_ARCHITECTURES: usize = 4;

/// What in a scenario asks for a mechanism.
enum Trigger {
    /// The scenario gives one of these keys. `profile.` stands for the profile of the team or of any member.
    Keys(&'static [&'static str]),
    /// The scenario gives this key one of these values.
    Values(&'static str, &'static [&'static str]),
    /// The scenario names one of these architectures.
    Architectures(&'static [&'static str]),
    /// The function returns true for at least one point. The key is only used to locate the note.
    Points(&'static str, fn(&Spec<'_>) -> bool),
}

/// A rule that says when a mechanism is idle, and the note to give then.
struct IdleMechanism {
    trigger: Trigger,
    /// Must hold at every point that has the mechanism.
    is_idle: fn(&Spec<'_>) -> bool,
    /// A scenario that states one of these keys does not rely on the default, and gets no note.
    unless: &'static [&'static str],
    /// The text of the note. `{}` is replaced by the keys or architectures that ask for the mechanism.
    note: &'static str,
}

const IDLE_MECHANISMS: &[IdleMechanism] = &[
    // Quality.
    IdleMechanism {
        trigger: Trigger::Points("verification", has_review),
        is_idle: never_errs,
        unless: &["profile.error_rate", "profile.conflict_probability"],
        note: "verification: a review has nothing to find, because no agent makes errors; set error_rate, and a detection \
               below 1, in the workers' profile",
    },
    IdleMechanism {
        trigger: Trigger::Points("verification", |spec| has_review(spec) && !never_errs(spec)),
        is_idle: leaves_no_errors,
        unless: &["profile.detection"],
        note: "verification: a review has nothing to find, because workers catch all their own errors; set detection \
               below 1 in their profile",
    },
    IdleMechanism {
        trigger: Trigger::Points("agreement", has_vote),
        is_idle: never_errs,
        unless: &["profile.error_rate"],
        note: "agreement: a vote corrects nothing, because no agent makes errors; set error_rate and detection: 0 in the \
               profile",
    },
    IdleMechanism {
        trigger: Trigger::Points("agreement", |spec| has_vote(spec) && !never_errs(spec)),
        is_idle: leaves_no_errors,
        unless: &["profile.detection"],
        note: "agreement: a vote cannot raise the quality, because agents catch and redo every wrong result anyway; set \
               detection: 0 in the profile",
    },
    IdleMechanism {
        trigger: Trigger::Points("propagation", |spec| spec.rules.quality.propagation > 0.0),
        is_idle: leaves_no_errors,
        unless: &["profile.detection"],
        note: "propagation: no effect, because no wrong output gets past its author; the profile needs an error_rate and \
               a detection below 1",
    },
    IdleMechanism {
        trigger: Trigger::Points("propagation", |spec| spec.rules.quality.propagation > 0.0),
        is_idle: has_independent_tasks,
        unless: &[],
        note: "propagation: no effect, because no task depends on another; use workload.chain, or depends_on",
    },
    IdleMechanism {
        trigger: Trigger::Keys(&["escalation", "failure.breaker", "profile.detection"]),
        is_idle: never_fails,
        unless: &["profile.error_rate", "api_errors", "rate_limits", "consistency"],
        note: "{}: no effect, because no attempt fails; set error_rate in the profile",
    },
    IdleMechanism {
        trigger: Trigger::Values("metric", &["quality", "all_right"]),
        is_idle: catches_all_errors_alone,
        unless: &["profile.detection"],
        note: "{}: every team reaches 100 %, because agents catch all their own errors; set detection below 1 in the profile",
    },
    // Coordination.
    IdleMechanism {
        trigger: Trigger::Values("order", &["longest_first", "critical_path_first"]),
        is_idle: |spec| has_independent_tasks(spec) && has_equal_tasks(spec) && !spec.has_tool_loops(),
        unless: &[],
        note: "{}: no effect, because all tasks have the same size; give workload.size a distribution",
    },
    IdleMechanism {
        trigger: Trigger::Points("team.members", |spec| lead_calls_to_assign(spec) && spec.team[0].role == Role::Lead),
        is_idle: lead_outruns_team,
        unless: &["baseline"],
        note: "one agent alone is the lead, whose latency makes it faster than all workers together; if that is only its time \
               to assign tasks, write latency: { task: .., idle: .. }",
    },
    IdleMechanism {
        trigger: Trigger::Keys(&["profile.tokens.per_message"]),
        is_idle: |spec| spec.architecture_name == "self_claim" && !spec.architecture.spec().sends_messages(),
        unless: &["architecture", "knowledge", "failure"],
        note: "{}: no effect, because agents that claim tasks send no messages; set architecture, such as to debate",
    },
    IdleMechanism {
        trigger: Trigger::Points("team.members", |spec| spec.is_team() && spec.team[0].role == Role::Lead),
        is_idle: |spec| !spec.architecture.spec().has_lead,
        unless: &["architecture"],
        note: "role: the lead is an ordinary worker under {}; set architecture to lead_assigned or lead_dynamic",
    },
    IdleMechanism {
        trigger: Trigger::Keys(&["team.members[].skills"]),
        is_idle: |spec| spec.graphs.is_none() && spec.graph.skills().is_empty(),
        unless: &[],
        note: "{}: no effect, because no task needs a skill; set workload.tasks[].skill",
    },
    IdleMechanism {
        trigger: Trigger::Architectures(&["pipeline"]),
        is_idle: has_independent_tasks,
        unless: &[],
        note: "pipeline: one agent does everything, because independent tasks are all one stage; use workload.layered, or \
               depends_on",
    },
    IdleMechanism {
        trigger: Trigger::Architectures(&["worktrees", "peers", "subagents", "teammates"]),
        is_idle: |spec| !spec.has_tool_loops(),
        unless: &[],
        note: "{}: starting agents and integrating their work cost no tokens, because these are not coding agents; set \
               team.profile to coding-agent",
    },
    IdleMechanism {
        trigger: Trigger::Keys(&["network.topology", "network.reorder"]),
        is_idle: |spec| spec.architecture.spec().sends_messages() && spec.rules.knowledge == Knowledge::Shared,
        unless: &["network.delay", "network.loss", "network.relays", "network.partitions", "network.cuts"],
        note: "{}: a message takes no time, whatever its route; set network.delay",
    },
    // Shared artifacts.
    IdleMechanism {
        trigger: Trigger::Architectures(&["single_writer"]),
        is_idle: shares_no_artifact,
        unless: &[],
        note: "single_writer: any agent may do any task, because each writes its own file; list shared ones in \
               workload.tasks[].writes",
    },
    IdleMechanism {
        trigger: Trigger::Points("consistency", |spec| {
            spec.consistency != Consistency::default() && needs_file_consistency(spec)
        }),
        is_idle: shares_no_artifact,
        unless: &[],
        note: "consistency: no writes collide, because each task writes its own file; list shared ones in \
               workload.tasks[].writes",
    },
    // Failures.
    IdleMechanism {
        trigger: Trigger::Points("failure.detector", |spec| {
            spec.rules.failure.detector.is_some_and(|detector| detector.run_by == RunBy::Harness)
        }),
        is_idle: no_agent_falls_silent,
        unless: &["profile.crash_rate", "profile.stall_rate", "network"],
        note: "failure.detector: nothing to detect, because no agent crashes; set crash_rate in the profile",
    },
    IdleMechanism {
        trigger: Trigger::Points("failure.detector", |spec| spec.rules.failure.detector.is_some() && spec.can_crash()),
        is_idle: |spec| !spec.rules.failure.reassign && spec.architecture.spec().handlers.is_none(),
        unless: &["failure.reassign", "failure.failover"],
        note: "failure.detector: a suspected agent keeps its tasks; set failure.reassign to true",
    },
    IdleMechanism {
        trigger: Trigger::Keys(&["profile.recovery", "profile.half_crash"]),
        is_idle: |spec| !spec.can_crash(),
        unless: &["profile.crash_rate"],
        note: "{}: no effect, because no agent crashes; set crash_rate in the profile",
    },
    IdleMechanism {
        trigger: Trigger::Keys(&["profile.stall"]),
        is_idle: |spec| !has_fault(spec, |faults| faults.stall_rate),
        unless: &["profile.stall_rate"],
        note: "{}: no effect, because no step stalls; set stall_rate in the profile",
    },
    IdleMechanism {
        trigger: Trigger::Keys(&["profile.lease"]),
        is_idle: |spec| !spec.can_crash() && !has_fault(spec, |faults| faults.orphan_rate),
        unless: &["profile.orphan_rate"],
        note: "{}: no effect, because no claim is forgotten; set orphan_rate in the profile",
    },
    // The provider.
    IdleMechanism {
        trigger: Trigger::Keys(&[
            "rate_limits[].tokens_per_minute",
            "rate_limits[].input_tokens_per_minute",
            "rate_limits[].tokens_per_hour",
            "rate_limits[].tokens_per_day",
            "profile.input_tokens_per_second",
            "profile.tokens.cached_share",
            "profile.tokens.cache_lifetime",
        ]),
        is_idle: reads_nothing,
        unless: &["profile.tokens.system"],
        note: "{}: calls have no input tokens to count; give the length of the prompt with --input-tokens or tokens.system",
    },
    IdleMechanism {
        trigger: Trigger::Values("metric", &["cost"]),
        is_idle: has_free_tokens,
        unless: &["prices", "profile.prices"],
        note: "{}: tokens have no price; set prices.model, or prices.input and prices.output",
    },
    IdleMechanism {
        trigger: Trigger::Points("servers", |spec| !spec.rules.servers.is_empty()),
        is_idle: |spec| {
            spec.rules.servers.iter().all(|host| host.server.slots.is_none() && host.server.contention <= 0.0)
        },
        unless: &["servers[].slots", "servers[].contention"],
        note: "servers: no effect, because any number of calls run at full speed; set slots or contention",
    },
];

/// Returns a note for each mechanism of the document `root` that is free or useless at all these points.
pub(in crate::scenario) fn notes(root: &Node, points: &[Spec<'_>]) -> Vec<Note> {
    if has_recording(points) {
        return Vec::new();
    }
    IDLE_MECHANISMS.iter().filter_map(|mechanism| mechanism.note(root, points)).collect()
}

impl IdleMechanism {
    /// Returns the note if the scenario asks for the mechanism, relies on the default, and gets nothing from it.
    fn note(&self, root: &Node, points: &[Spec<'_>]) -> Option<Note> {
        let concerned: Vec<&Spec<'_>> = points.iter().filter(|spec| self.trigger.applies_at(spec)).collect();
        let subjects = self.trigger.subjects(root, &concerned);
        let first_subject = subjects.first()?;

        let is_deliberate = self.unless.iter().any(|path| is_stated(root, path));
        if concerned.is_empty() || is_deliberate || !concerned.into_iter().all(self.is_idle) {
            return None;
        }

        let key = match self.trigger {
            Trigger::Keys(_) => first_subject.as_str(),
            Trigger::Values(key, _) | Trigger::Points(key, _) => key,
            Trigger::Architectures(_) => "architecture",
        };
        Some(Note::new("idle-mechanism", self.note.replace("{}", &subjects.join(", "))).with_key(key))
    }
}

impl Trigger {
    /// Returns true if this point is checked for the mechanism. Only a `Points` trigger leaves points out.
    fn applies_at(&self, spec: &Spec<'_>) -> bool {
        match self {
            Trigger::Points(_, has_mechanism) => has_mechanism(spec),
            Trigger::Keys(_) | Trigger::Values(..) | Trigger::Architectures(_) => true,
        }
    }

    /// Returns the keys, values or architectures with which the scenario asks for the mechanism, as the note names
    /// them. The list is empty if the scenario does not ask for it.
    fn subjects(&self, root: &Node, concerned: &[&Spec<'_>]) -> Vec<String> {
        let architectures: BTreeSet<&str> = concerned.iter().map(|spec| spec.architecture_name).collect();
        match *self {
            Trigger::Keys(paths) => paths.iter().filter_map(|path| first_given(root, path)).collect(),
            Trigger::Values(path, values) => match root.get(path).and_then(Node::text) {
                Some(value) if values.contains(&value) => vec![format!("{path} {value}")],
                _ => Vec::new(),
            },
            Trigger::Architectures(names) => {
                names.iter().filter(|name| is_chosen(name, root, &architectures)).map(ToString::to_string).collect()
            }
            // No single key asks for the mechanism, so the note can name only the architectures of the points.
            Trigger::Points(..) => architectures.into_iter().map(str::to_owned).collect(),
        }
    }
}

/// Returns true if the document sweeps a key or sets it. A key of a profile must be set in every profile of workers.
fn is_stated(root: &Node, path: &str) -> bool {
    let places = places(root, path);
    let axes = root.key("sweep").map_or(&[][..], Node::entries);
    if axes.iter().any(|(axis, _)| places.contains(&canonical(&axis.name))) {
        return true;
    }

    let Some(key) = path.strip_prefix("profile.") else {
        return places.iter().any(|place| root.get(place).is_some());
    };
    let members = root.get("team.members").map_or(&[][..], Node::items);
    let workers = members.iter().filter(|member| member.key("role").and_then(Node::text) != Some("lead"));
    let given: Vec<&Node> = workers.chain(root.key("team")).filter_map(|owner| owner.key("profile")).collect();
    !given.is_empty() && given.iter().all(|profile| profile.get(key).is_some())
}

/// Returns true if this architecture is among those `tried`, and the user chose it by naming it or by trying only a
/// few.
fn is_chosen(name: &str, root: &Node, tried: &BTreeSet<&str>) -> bool {
    let swept = root.get("sweep.architecture").map_or(&[][..], Node::items);
    let is_named = swept.iter().chain(root.key("architecture")).any(|node| node.text() == Some(name));
    (is_named || tried.len() <= MAX_CHOSEN_ARCHITECTURES) && tried.contains(&name)
}

fn profiles<'a>(spec: &Spec<'a>) -> impl Iterator<Item = &'a Profile> + use<'a> {
    spec.team.iter().map(|agent| &*agent.profile)
}

/// Returns the fault rates of all agents that do tasks.
fn worker_faults<'a>(spec: &'a Spec<'a>) -> impl Iterator<Item = &'a Fallibility> {
    let has_lead = spec.is_team() && spec.architecture.spec().has_lead;
    let workers = profiles(spec).skip(usize::from(has_lead));
    let stronger_profile = spec.rules.hard_tasks.stronger.as_deref();
    workers.chain(stronger_profile).map(|profile| &profile.fallibility)
}

fn has_fault(spec: &Spec<'_>, rate: fn(&Fallibility) -> f64) -> bool {
    profiles(spec).any(|profile| rate(&profile.fallibility) > 0.0)
}

/// Returns true if no agent crashes, stalls or omits messages.
fn no_agent_falls_silent(spec: &Spec<'_>) -> bool {
    // Rates are never negative, so the sum is above 0 if either rate is.
    !spec.can_crash() && !has_fault(spec, |faults| faults.stall_rate + faults.omission)
}

fn has_review(spec: &Spec<'_>) -> bool {
    spec.rules.quality.verification.is_some()
}

fn has_vote(spec: &Spec<'_>) -> bool {
    spec.rules.agreement.of > 1
}

fn can_err(spec: &Spec<'_>, faults: &Fallibility) -> bool {
    faults.error_rate > 0.0 || faults.conflict_probability > 0.0 || spec.rules.agreement.difficulty.is_some()
}

fn never_errs(spec: &Spec<'_>) -> bool {
    !worker_faults(spec).any(|faults| can_err(spec, faults))
}

/// Returns true if no wrong result gets past its author.
fn leaves_no_errors(spec: &Spec<'_>) -> bool {
    worker_faults(spec).all(|faults| !can_err(spec, faults) || faults.detection >= 1.0)
}

/// Returns true if every agent detects all its own errors, and there is neither a review nor a vote.
fn catches_all_errors_alone(spec: &Spec<'_>) -> bool {
    profiles(spec).all(|profile| profile.fallibility.detection >= 1.0) && !has_review(spec) && !has_vote(spec)
}

/// Returns true if no profile has a price for input or output.
fn has_free_tokens(spec: &Spec<'_>) -> bool {
    let mut all_profiles = profiles(spec).chain(spec.rules.hard_tasks.stronger.as_deref());
    all_profiles.all(|profile| {
        let prices = profile.prices.unwrap_or(spec.prices);
        prices.input + prices.output <= 0.0
    })
}

fn never_fails(spec: &Spec<'_>) -> bool {
    let has_other_faults =
        spec.can_crash() || has_fault(spec, |faults| faults.premature_completion + faults.no_progress);
    never_errs(spec) && !has_other_faults && !has_review(spec) && shares_no_artifact(spec)
}

fn has_independent_tasks(spec: &Spec<'_>) -> bool {
    spec.graph.edges() == 0
}

fn has_equal_tasks(spec: &Spec<'_>) -> bool {
    spec.graphs.is_none() && spec.graph.tasks().windows(2).all(|pair| pair[0].size.total_cmp(&pair[1].size).is_eq())
}

/// Returns true if the lead has one latency for all calls, at which it would do more tasks than all its workers.
fn lead_outruns_team(spec: &Spec<'_>) -> bool {
    let Some(task) = spec.graph.tasks().first() else { return false };
    let lead = &spec.team[0].profile;
    let rate = |profile: &Profile| 1.0 / profile.expected_seconds(task, spec.graph.reference_size());
    let has_one_latency = matches!(&lead.latency, Latency::PerTask { task, idle } if task == idle);
    has_one_latency && rate(lead) > profiles(spec).skip(1).map(rate).sum::<f64>()
}

/// Returns true if no task reads or writes what another one writes.
fn shares_no_artifact(spec: &Spec<'_>) -> bool {
    let mut tasks_by_artifact = vec![0_u32; spec.graph.artifacts().len()];
    for task in spec.graph.tasks() {
        let only_read = task.reads.iter().filter(|read| !task.writes.contains(read));
        for artifact in task.writes.iter().chain(only_read) {
            tasks_by_artifact[artifact.index()] += 1;
        }
    }
    spec.graph.tasks().iter().flat_map(|task| &task.writes).all(|artifact| tasks_by_artifact[artifact.index()] == 1)
}

/// Returns true if tasks write files whose consistency matters. Coding agents merge branches instead.
fn needs_file_consistency(spec: &Spec<'_>) -> bool {
    !spec.has_tool_loops() && !is_workflow(spec)
}

/// Returns true if the team has a lead that spends ordinary model calls on assigning tasks.
fn lead_calls_to_assign(spec: &Spec<'_>) -> bool {
    let protocol = spec.architecture.spec();
    protocol.has_lead && protocol.handlers.is_none() && spec.is_team() && !spec.has_tool_loops()
}

fn has_no_prompt(profile: &Profile) -> bool {
    let tokens = &profile.tokens;
    let prompt_parts = [
        tokens.system,
        tokens.board_per_task,
        tokens.per_message,
        tokens.briefing,
        tokens.per_artifact,
        tokens.history_limit,
    ];
    prompt_parts.iter().all(|&size| size == 0)
}

/// Returns true if calls have no input tokens.
fn reads_nothing(spec: &Spec<'_>) -> bool {
    let reads_outputs = profiles(spec).any(|profile| profile.tokens.reads_dependencies) && !has_independent_tasks(spec);
    !spec.has_tool_loops() && !is_workflow(spec) && !reads_outputs && profiles(spec).all(has_no_prompt)
}

/// Returns true if a recorded session supplies the tokens and faults, so that defaults do not matter.
fn has_recording(points: &[Spec<'_>]) -> bool {
    // The slots of a workflow have a recorded latency even if the user has written its steps.
    points.iter().any(|spec| !is_workflow(spec) && profiles(spec).any(is_recorded))
}

fn is_recorded(profile: &Profile) -> bool {
    profile.learned_policy.is_some() || profile.latency == Latency::Recorded
}
