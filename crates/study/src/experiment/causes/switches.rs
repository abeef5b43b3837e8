//! The causes that can hold a team back, and the switch (an edit of the scenario) that turns each of them off.
//!
//! A switch removes the cost of a cause but keeps the policy: a review still finds errors, but takes no time. Deleting
//! the review would measure something else. If a policy cannot be made free of cost, the switch runs another policy,
//! and the report names that policy.
//!
//! A cause is active if its switch changes anything. A stream is a job whose tasks mostly arrive during the run.

use std::sync::Arc;

use crate::architecture::{Architecture, LeadDynamic, Pick, ProtocolSpec, SelfClaim};
use crate::engine::{Dist, OrderBy, Stream, Time};
use crate::experiment::causes::trial::Trial;
use crate::experiment::causes::tuned::is_tuned;
use crate::experiment::causes::work;
use crate::spec::Pacing;
use crate::team::provider::TokenCounting;
use crate::team::tool_loop::{Setup, Teamwork};
use crate::team::{
    Action, Agreement, ApiErrors, AssignmentRule, Batching, Claims, Consistency, Habits, Knowledge, Latency,
    MERGE_QUEUE, Profile, ReadingSpeed, Renewal, Reports, Resource, RunBy, Variation, Verifier, View, VoteRule,
};

/// A member counts as slower than another if its expected time is more than this multiple of the other's.
const SLOWER_FACTOR: f64 = 1.05;
/// To rule out false suspicions, heartbeats are sent at least this many times within the detector's timeout.
const HEARTBEATS_PER_TIMEOUT: f64 = 3.0;
/// To rule out false suspicions, the detector's timeout is extended by this many mean delays of the network.
const TOLERATED_DELAYS: f64 = 3.0;
/// The lead is the first agent of its team.
const LEAD: usize = 0;

/// A kind of cause.
#[derive(Debug)]
#[doc(hidden)]
pub struct CauseKind {
    /// Its name in JSON.
    pub key: &'static str,
    /// Its name in a sentence.
    pub name: &'static str,
    /// Its name without an article.
    pub label: &'static str,
    /// The words that describe the team once this cause is switched off, such as "without rounds". They complete the
    /// sentence "the job takes less time ...".
    pub off: &'static str,
    switch: fn(&mut Trial),
}

/// Defines a kind of cause whose name takes no article.
const fn kind(key: &'static str, name: &'static str, off: &'static str, switch: fn(&mut Trial)) -> CauseKind {
    CauseKind { key, name, label: name, off, switch }
}

/// Like [`kind`], for a cause whose name takes "the" in a sentence.
macro_rules! kind_with_article {
    ($key:literal, $label:literal, $off:literal, $switch:expr) => {
        CauseKind { label: $label, ..kind($key, concat!("the ", $label), $off, $switch) }
    };
}

/// The causes that are tried in a team, apart from the shared resources. Each entry has the key, the name, the words
/// for the switch, and the switch. If two causes have an equal effect, the earlier entry is named first.
static KINDS: &[CauseKind] = &[
    kind("locks", "locks", "without waiting for them", remove_locks),
    kind("conflicts", "conflicts", "without them", remove_conflicts),
    kind("escalation", "escalated tasks", "if escalating took no extra time", make_escalation_free),
    kind("errors", "errors", "without them", remove_errors),
    kind("crashes", "crashes", "without them", remove_crashes),
    kind("stalls", "stalls", "without them", |trial| {
        trial.edit_profiles(|profile| profile.fallibility.stall_rate = 0.0);
    }),
    kind("forgotten_claims", "forgotten claims", "without them", remove_forgotten_claims),
    kind("unfinished_claims", "claims that wait for the next reply", "without them", finish_remembered_claims),
    kind("fixes", "fixes after failed tests", "without them", |trial| trial.edit_habits(|habits| habits.fixes = 0.0)),
    // In some runs, claiming, writing and completing a task each take a call of their own.
    kind("small_steps", "three calls per task", "without such small steps", |trial| {
        trial.edit_habits(|habits| habits.micro = 0.0);
    }),
    kind_with_article!("reply_limit", "limit on a reply", "without it", |trial| {
        trial.edit_habits(|habits| habits.call.longest_s = 0.0);
    }),
    kind("helper_files", "helper files", "without them", |trial| trial.edit_habits(|habits| habits.helpers = 0.0)),
    kind("wasted_calls", "calls without effect", "without them", remove_wasted_calls),
    kind("provider_errors", "provider errors", "without them", |trial| {
        trial.rules.provider.errors = ApiErrors::default();
    }),
    kind_with_article!("rate_limit", "rate limit", "without it", |trial| remove_limits(trial, LimitKind::Rate)),
    kind_with_article!("quota", "quota", "without it", remove_quotas),
    kind_with_article!("model_server", "shared model server", "if every call had the server to itself", |trial| {
        trial.rules.servers.clear();
    }),
    kind("tool_slots", "waiting for a slot of a tool", "with enough slots", work::lift_tool_slots),
    kind("request_slots", "waiting for a free worker", "with enough workers", work::lift_request_slots),
    kind_with_article!("cache_expiry", "expiring prompt cache", "if the cache never expired", remove_cache_expiry),
    kind("context_growth", "growing contexts", "if they did not grow", remove_context_growth),
    kind("reading", "reading briefings and files", "without it", remove_reading),
    kind("verification", "verification", "if verification took no time", make_verification_instant),
    kind("voting", "voting", "with one answer per task", remove_voting),
    kind("consensus", "reaching consensus", "if agents claimed tasks without it", remove_consensus),
    kind_with_article!("partition", "network partition", "without it", |trial| trial.rules.network.disruptions.clear()),
    kind("message_loss", "lost and repeated messages", "without them", remove_message_loss),
    kind("liars", "lying agents", "without them", |trial| {
        trial.edit_profiles(|profile| profile.fallibility.equivocation = 0.0);
    }),
    kind_with_article!("lead", "lead", "if the lead's calls took no time", make_lead_instant),
    kind("messages", "messages", "if they cost nothing", make_messages_instant),
    kind("stale_board", "stale copies of the board", "with a current board", |trial| {
        trial.rules.knowledge = Knowledge::Shared;
    }),
    kind("late_claims", "agents that pick the same task", "if claims were granted at once", grant_claims_early),
    kind_with_article!(
        "assignment",
        "fixed assignment of tasks",
        "if free agents claimed tasks",
        remove_fixed_assignment
    ),
    kind("rounds", "waiting for the slowest agent of a round", "without rounds", remove_rounds),
    kind("batching", "several tasks per call", "with one task per call", remove_batching),
    kind("dispatch", "starting agents", "if they started at once", start_agents_at_once),
    kind("checkpoints", "checkpoints", "if they took no time", |trial| {
        trial.rules.failure.checkpoint.cost = Time::ZERO;
    }),
    kind_with_article!("circuit_breaker", "circuit breaker", "without its pauses", |trial| {
        trial.rules.failure.breaker = None;
    }),
    kind("hedging", "second attempts", "without hedging", |trial| trial.rules.failure.hedge = None),
    kind("false_suspicions", "false suspicions", "if working agents were never suspected", remove_false_suspicions),
    kind("slow_member", "slow team members", "at the speed of the faster ones", speed_up_slow_members),
    kind("fast_member", "faster team members", "at the speed of the baseline", slow_down_fast_members),
    kind("skills", "specialised agents", "if every agent had every skill", remove_specialisation),
    kind("variance", "unpredictable task times", "if every task took its mean time", remove_variance),
    kind("uneven_tasks", "uneven task sizes", "with tasks of equal size", work::even_out),
    kind("dependencies", "dependencies between tasks", "without them", work::remove_dependencies),
    kind("arrivals", "tasks that arrive late", "if all were there at the start", work::remove_arrivals),
    kind("too_few_tasks", "too few tasks", "with a task for every agent", work::divide_among_agents),
];

/// The kinds of shared resources. Their switches are empty, because `Cause::switch_off` handles each resource by its
/// name.
static RESOURCES: [CauseKind; 5] = [
    kind_with_article!("concurrency_cap", "limit on concurrent calls", "without it", |_| ()),
    kind_with_article!("merge_queue", "merge queue", "if merges took no time", |_| ()),
    kind("review", "review", "if reviews took no time", |_| ()),
    kind("tests", "tests", "if they took no time", |_| ()),
    kind_with_article!("resource", "resource", "if using it took no time", |_| ()),
];

/// Something that may hold a team back.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct Cause {
    pub kind: &'static CauseKind,
    /// The name of the shared resource, if it is one.
    pub resource: Option<String>,
    /// True if it rests on a value of a built-in profile that was tuned rather than measured.
    pub is_tuned: bool,
}

impl PartialEq for Cause {
    fn eq(&self, other: &Cause) -> bool {
        (self.kind.key, &self.resource) == (other.kind.key, &other.resource)
    }
}

impl Cause {
    fn new(kind: &'static CauseKind) -> Cause {
        Cause { kind, resource: None, is_tuned: false }
    }

    /// Returns the cause with this key, unless it is a shared resource or has no switch.
    pub(super) fn named(key: &str) -> Option<Cause> {
        KINDS.iter().find(|kind| kind.key == key).map(Cause::new)
    }

    /// The tasks do not divide evenly among the agents, so some agents idle even without overheads and dependencies.
    /// An example is five equal tasks for four agents. This cause has no switch.
    pub(super) fn whole_tasks() -> Cause {
        static KIND: CauseKind = kind("whole_tasks", "uneven division of tasks", "", |_| ());
        Cause::new(&KIND)
    }

    /// The middle level of a hierarchy does no tasks, but the scaling laws count it as workers. This has no switch.
    pub(super) fn group_leads() -> Cause {
        static KIND: CauseKind = kind("group_leads", "group leads that do no tasks", "", |_| ());
        Cause::new(&KIND)
    }

    /// The part of the gap to a scaling law that neither a switch nor the task graph accounts for.
    pub(crate) fn unexplained() -> Cause {
        static KIND: CauseKind = kind("unexplained", "unidentified causes", "", |_| ());
        Cause::new(&KIND)
    }

    /// Other tasks run beside the serial part, although Amdahl's law assumes that none can. This cause has no switch.
    pub(crate) fn beside_serial() -> Cause {
        static KIND: CauseKind = kind("beside_serial", "tasks beside the serial ones", "", |_| ());
        Cause::new(&KIND)
    }

    /// Small causes and noise: what remains when the lost speedup is divided among the named causes.
    pub fn other() -> Cause {
        static KIND: CauseKind = kind("other", "other causes", "", |_| ());
        Cause::new(&KIND)
    }

    pub fn is_other(&self) -> bool {
        self.kind.key == "other"
    }

    /// The tasks of a stream wait for a free agent. Every overhead lengthens this wait, so it is reported only if no
    /// overhead is a main cause.
    pub(super) fn queueing() -> Cause {
        static KIND: CauseKind =
            kind("queueing", "waiting for a free agent", "if none had to wait", work::separate_arrivals);
        Cause::new(&KIND)
    }

    /// Returns the causes that are active in a team.
    pub(super) fn active(team: &Trial) -> Vec<Cause> {
        Cause::active_among(team, |_| true)
    }

    /// Returns the active causes for which `is_wanted` is true. Skipping the other causes saves time, because a switch
    /// that edits tasks copies the whole task graph.
    pub(super) fn active_among(team: &Trial, is_wanted: fn(&Cause) -> bool) -> Vec<Cause> {
        let resources = team.scenario.resources.iter().map(Cause::of_resource);
        let kinds =
            KINDS.iter().map(|kind| Cause { is_tuned: is_tuned(kind.key, &team.scenario.team), ..Cause::new(kind) });

        let mut active = Vec::new();
        let mut trial = team.clone();
        for cause in resources.chain(kinds).filter(is_wanted) {
            // A workflow's code fixes its steps, so causes that would change the steps are skipped.
            let is_fixed_in_workflow = cause.is_about_tasks() || cause.kind.key == "variance";
            if team.is_workflow() && is_fixed_in_workflow {
                continue;
            }
            cause.switch_off(&mut trial);
            if trial.differs_from(team) {
                // The next switch needs an unedited copy. After a switch that changed nothing, the copy is reused.
                trial = team.clone();
                active.push(cause);
            }
        }
        active
    }

    /// Returns true if the cause is the way in which the job is divided into tasks.
    pub fn is_about_tasks(&self) -> bool {
        ["dependencies", "too_few_tasks", "uneven_tasks", "arrivals"].contains(&self.kind.key)
    }

    /// Returns true for a capacity that the agents compete for.
    pub fn is_shared_limit(&self) -> bool {
        self.resource.is_some() || ["rate_limit", "quota", "model_server", "tool_slots"].contains(&self.kind.key)
    }

    /// Returns true for a cost that every agent has even when working alone, and that is usually most of its bill.
    pub fn is_inherent(&self) -> bool {
        ["context_growth", "reading"].contains(&self.kind.key)
    }

    /// Returns the cause for a shared resource. Its kind is guessed from the resource's name.
    pub(super) fn of_resource(resource: &Resource) -> Cause {
        let [cap, merges, review, tests, other] = &RESOURCES;
        let name = resource.name.to_lowercase();
        let has_word = |words: &[&str]| name.split(|c: char| !c.is_alphabetic()).any(|word| words.contains(&word));
        let kind = if resource.service.is_none() {
            cap
        } else if name == MERGE_QUEUE || name == "merging" {
            merges
        } else if has_word(&["review", "reviews", "reviewer", "reviewers"]) {
            review
        } else if has_word(&["test", "tests", "testing", "pytest", "ci"]) {
            tests
        } else {
            other
        };
        Cause { resource: Some(resource.name.clone()), ..Cause::new(kind) }
    }

    /// Edits a trial so that this cause costs nothing. A shared resource serves in no time, or else loses its limit.
    pub(super) fn switch_off(&self, trial: &mut Trial) {
        (self.kind.switch)(trial);
        let resources = trial.scenario.resources.iter_mut();
        for resource in resources.filter(|resource| Some(&resource.name) == self.resource.as_ref()) {
            match &mut resource.service {
                Some(service) => *service = Dist::Constant(0.0),
                None => resource.capacity = u32::MAX,
            }
        }
    }
}

/// Returns a copy of a team without some causes.
pub(super) fn without<'a>(team: &Trial, causes: impl IntoIterator<Item = &'a Cause>) -> Trial {
    let mut trial = team.clone();
    for cause in causes {
        cause.switch_off(&mut trial);
    }
    trial
}

fn edit_teamwork(trial: &mut Trial, edit: impl FnOnce(&mut Teamwork)) {
    trial.edit_loop_settings(|settings| edit(&mut settings.teamwork));
}

/// Returns true for coding agents that message each other whether or not their tasks overlap.
fn always_sends_messages(trial: &Trial) -> bool {
    match trial.rules.agent_model.tool_loops().and_then(|settings| settings.setup) {
        Some(setup) => matches!(setup, Setup::Peers | Setup::Teammates),
        None => trial.has_lead(),
    }
}

/// Makes concurrent edits of coding agents independent of each other.
fn separate_edits(trial: &mut Trial) {
    let keeps_talking = always_sends_messages(trial);
    edit_teamwork(trial, |teamwork| {
        teamwork.file_conflict = 0.0;
        teamwork.coupled_conflict = 0.0;
        teamwork.unknown_conflict = 0.0;
        teamwork.integrate = 0.0;
        // `chatter` is the share of `talk` that happens even without overlap. That share becomes all of the talk.
        teamwork.talk = if keeps_talking { teamwork.talk * teamwork.chatter } else { 0.0 };
        teamwork.chatter = 1.0;
    });
}

fn remove_locks(trial: &mut Trial) {
    if let Consistency::Lock(_) | Consistency::Lease { .. } = trial.scenario.consistency {
        trial.scenario.consistency = Consistency::Crdt;
        separate_edits(trial);
    }
}

fn remove_conflicts(trial: &mut Trial) {
    // One worker has nobody to conflict with.
    if trial.workers().len() < 2 {
        return;
    }

    trial.edit_profiles(|profile| profile.fallibility.conflict_probability = 0.0);
    separate_edits(trial);

    let graph = &trial.scenario.graph;
    let uses: usize = graph.tasks().iter().map(|task| task.writes.len() + task.reads.len()).sum();
    // `uses` counts each read and each write of a file by a task. If there are no more uses than files, the tasks are
    // assumed to share no file, so the consistency policy can stay.
    if uses <= graph.artifacts().len() {
        return;
    }
    match &mut trial.scenario.consistency {
        Consistency::Worktree { conflict, .. } => *conflict = 0.0,
        Consistency::Lock(_) | Consistency::Lease { .. } => {}
        policy => *policy = Consistency::Crdt,
    }
}

fn remove_crashes(trial: &mut Trial) {
    trial.edit_profiles(|profile| profile.fallibility.crash_rate = 0.0);
    trial.rules.failure.crashes.clear();
}

fn remove_forgotten_claims(trial: &mut Trial) {
    trial.edit_profiles(|profile| profile.fallibility.orphan_rate = 0.0);
    edit_claiming_habits(trial, |habits| {
        habits.orphan = 0.0;
        habits.confusion = 0.0;
    });
}

/// Removes calls that make no progress, duplicate subagents, and attempts to work ahead.
fn remove_wasted_calls(trial: &mut Trial) {
    trial.edit_profiles(|profile| {
        profile.fallibility.no_progress = 0.0;
        profile.fallibility.duplicate_spawn = 0.0;
    });
    trial.edit_profiles(|profile| profile.batching.ahead = 0.0);
    edit_claiming_habits(trial, |habits| habits.ahead = 0.0);
}

fn remove_quotas(trial: &mut Trial) {
    remove_limits(trial, LimitKind::Windowed);
    trial.rules.provider.quotas.clear();
}

fn remove_cache_expiry(trial: &mut Trial) {
    let has_role_cache = trial.scenario.graph.script().is_some_and(|script| script.cache_lifetime().is_some());
    trial.edit_profiles(|Profile { tokens, .. }| {
        if has_role_cache || tokens.cache_lifetime.is_some() {
            tokens.cache_lifetime = Some(Time::LONGEST);
        }
    });
    trial.edit_loops(|agent| agent.cache_lifetime = Time::LONGEST.as_secs());
}

fn remove_context_growth(trial: &mut Trial) {
    trial.edit_profiles(|Profile { tokens, .. }| tokens.history_limit = tokens.history_limit.min(tokens.briefing));
    trial.edit_loops(|agent| agent.growth = 0.0);
}

fn remove_reading(trial: &mut Trial) {
    trial.edit_profiles(|Profile { tokens, .. }| {
        tokens.briefing = 0;
        tokens.per_artifact = 0;
        tokens.reads_dependencies = false;
    });
}

fn make_verification_instant(trial: &mut Trial) {
    let Some(verification) = &mut trial.rules.quality.verification else { return };
    verification.cost = 0.0;
    // Waiting for a reviewer takes time too. Any single reviewer finds as many errors, so the author takes over.
    if !matches!(verification.by, Verifier::Panel(_)) {
        verification.by = Verifier::Author;
    }
}

fn remove_voting(trial: &mut Trial) {
    trial.rules.agreement = Agreement { of: 1, vote: VoteRule::Majority, ..trial.rules.agreement };
}

fn remove_consensus(trial: &mut Trial) {
    if trial.scenario.architecture_name == "consensus" {
        claim_freely(trial);
    }
}

fn remove_message_loss(trial: &mut Trial) {
    trial.rules.network.loss = 0.0;
    trial.rules.network.duplicate = 0.0;
    trial.edit_profiles(|profile| profile.fallibility.omission = 0.0);
}

/// Limits each call to one task. Working ahead stays, because it belongs to the cause `wasted_calls`.
fn remove_batching(trial: &mut Trial) {
    trial.edit_profiles(|profile| profile.batching = Batching { ahead: profile.batching.ahead, ..Batching::default() });
    trial.edit_habits(|habits| {
        habits.batch_assigned = 0.0;
        habits.batch_claiming = 0.0;
        habits.widens = 0.0;
    });
}

/// Removes the time that coding agents need to start, if there are several workers.
fn start_agents_at_once(trial: &mut Trial) {
    if trial.workers().len() > 1 {
        edit_teamwork(trial, |teamwork| {
            teamwork.dispatch = 0.0;
            teamwork.join = 0.0;
        });
        trial.edit_loops(|agent| agent.orientation = 0.0);
    }
}

/// Makes the failure detector so patient that it does not suspect working agents.
fn remove_false_suspicions(trial: &mut Trial) {
    let Some(detector) = &mut trial.rules.failure.detector else { return };
    detector.run_by = RunBy::Harness;
    let longest_interval = Time::from_secs(detector.timeout.as_secs() / HEARTBEATS_PER_TIMEOUT);
    detector.heartbeat = detector.heartbeat.min(longest_interval);
    // A slow network delays heartbeats too.
    detector.timeout += Time::from_secs(TOLERATED_DELAYS * trial.rules.network.delay.mean());
}

fn remove_specialisation(trial: &mut Trial) {
    for agent in &mut trial.scenario.team {
        agent.skills.clear();
    }
}

fn remove_errors(trial: &mut Trial) {
    trial.edit_profiles(|profile| {
        profile.fallibility.error_rate = 0.0;
        profile.fallibility.premature_completion = 0.0;
    });
    trial.rules.agreement.difficulty = None;
}

/// Edits habits that act only where agents claim tasks, so that they are not a cause in an assigned team.
fn edit_claiming_habits(trial: &mut Trial, edit: impl Fn(&mut Habits)) {
    if !trial.has_lead() && trial.scenario.architecture.spec().assigned.is_none() {
        trial.edit_habits(edit);
    }
}

/// Makes agents finish every claim that they do not forget. Forgotten claims are another cause, and stay as frequent as
/// they were.
fn finish_remembered_claims(trial: &mut Trial) {
    let workers = trial.workers().len();
    edit_claiming_habits(trial, |habits| {
        // Keep only the unfinished claims that would be forgotten, and then make the agents forget all of those.
        habits.unfinished *= habits.forgets(workers).min(1.0);
        if habits.unfinished > 0.0 {
            habits.orphan = 1.0;
            habits.confusion = 0.0;
        }
    });
}

/// Lets a person answer at once, and makes a stronger model like an ordinary worker in all but its name and
/// fallibility.
fn make_escalation_free(trial: &mut Trial) {
    let worker = trial.workers().start;
    let reference = Arc::clone(&trial.scenario.team[worker].profile);
    let reference_loop = trial.rules.agent_model.tool_loops().map(|settings| Arc::new(settings.agent(worker).clone()));

    let rules = &mut trial.rules.hard_tasks;
    if let Some(answer_time) = &mut rules.person {
        *answer_time = Dist::Constant(0.0);
    }
    if rules.stronger_loop.is_some() {
        rules.stronger_loop = reference_loop;
    }
    if let Some(stronger) = &mut rules.stronger {
        let name = stronger.name.clone();
        let fallibility = stronger.fallibility.clone();
        *stronger = Arc::new(Profile { name, fallibility, ..Profile::clone(&reference) });
    }
}

/// The two kinds of a provider's limits, which are separate causes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LimitKind {
    /// Some allowance of the limit renews by time window, like a quota.
    Windowed,
    /// Any other limit.
    Rate,
}

/// Removes the limits of one kind. The rules for counting tokens refer to limits by index, so they are renumbered.
fn remove_limits(trial: &mut Trial, removed: LimitKind) {
    let provider = &mut trial.rules.provider;
    let limits = std::mem::take(&mut provider.limits);
    let counting = &provider.counting;
    let mut renumbered = TokenCounting::default();
    for (index, limit) in limits.into_iter().enumerate() {
        let has_window = limit.allows.iter().any(|allowed| matches!(allowed.renewal, Renewal::Window { .. }));
        let kind = if has_window { LimitKind::Windowed } else { LimitKind::Rate };
        if kind != removed {
            for allowance in 0..limit.allows.len() {
                renumbered.set(provider.limits.len(), allowance, counting.get(index, allowance));
            }
            provider.limits.push(limit);
        }
    }
    provider.counting = renumbered;
}

/// Makes the calls that do no task take no time, if the profile states its latency per task.
fn make_taskless_calls_instant(profile: &mut Profile) {
    if let Latency::PerTask { idle, .. } = &mut profile.latency {
        *idle = Dist::Constant(0.0);
    }
}

fn make_lead_instant(trial: &mut Trial) {
    if !trial.has_lead() {
        return;
    }

    trial.edit_profiles_of(LEAD..LEAD + 1, |lead| {
        make_taskless_calls_instant(lead);
        lead.reading = ReadingSpeed::default();
        if let Latency::Tokens { ttft, tokens_per_second } = &mut lead.latency {
            *ttft = 0.0;
            *tokens_per_second = f64::INFINITY;
        }
    });
    edit_teamwork(trial, |teamwork| {
        teamwork.plan = 0.0;
        teamwork.spawn = 0.0;
        teamwork.spawn_next = 0.0;
        teamwork.synthesis = 0.0;
    });
}

fn make_messages_instant(trial: &mut Trial) {
    trial.rules.network.delay = Dist::Constant(0.0);
    if always_sends_messages(trial) {
        edit_teamwork(trial, |teamwork| {
            teamwork.report = 0.0;
            // Remove the `chatter`, the share of `talk` that happens without overlap. The rest counts as conflicts.
            teamwork.talk *= 1.0 - teamwork.chatter;
            teamwork.chatter = 0.0;
        });
    }
    if trial.scenario.architecture.spec().sends_messages() && trial.scenario.team.len() > 1 {
        trial.edit_profiles(|profile| profile.tokens.per_message = 0);
        trial.edit_profiles_of(trial.workers(), make_taskless_calls_instant);
    }
}

/// Lets agents claim tasks, if a team without a lead or message handlers has a fixed owner for each task.
fn remove_fixed_assignment(trial: &mut Trial) {
    let protocol = trial.scenario.architecture.spec();
    let is_plain_assignment = protocol.keeps_owners && !protocol.has_lead && protocol.handlers.is_none();
    if !is_plain_assignment || trial.workers().len() < 2 {
        return;
    }

    claim_freely(trial);
    // The faults of claiming would hide what the assignment costs.
    trial.edit_habits(|habits| {
        habits.unfinished = 0.0;
        habits.ahead = 0.0;
        habits.batch_claiming = habits.batch_assigned;
    });
}

/// Replaces the architecture by one in which free agents claim tasks without sending messages.
fn claim_freely(trial: &mut Trial) {
    let protocol = SelfClaim { pick: Pick::First, claims: Claims::AtDecision, reports: Reports::Nobody };
    trial.scenario.architecture = Arc::new(protocol);
    if trial.rules.knowledge == Knowledge::MessagesOnly {
        trial.rules.knowledge = Knowledge::Shared;
    }
}

/// A protocol without message handlers whose claims are granted at the decision.
struct EarlyClaims(Arc<dyn Architecture>);

impl Architecture for EarlyClaims {
    fn decide(&self, view: &View<'_>, rng: &mut Stream) -> Action {
        self.0.decide(view, rng)
    }

    fn spec(&self) -> ProtocolSpec {
        ProtocolSpec { claims: Claims::AtDecision, ..self.0.spec() }
    }
}

fn grant_claims_early(trial: &mut Trial) {
    let protocol = trial.scenario.architecture.spec();
    let agents_claim_tasks = !protocol.has_lead && protocol.assigned.is_none() && !protocol.keeps_owners;
    let grants_late = protocol.claims == Claims::AtCommit && protocol.handlers.is_none();
    if agents_claim_tasks && grants_late && trial.workers().len() > 1 {
        trial.scenario.architecture = Arc::new(EarlyClaims(Arc::clone(&trial.scenario.architecture)));
    }
}

fn remove_rounds(trial: &mut Trial) {
    trial.scenario.pacing = Pacing::Async;
    if trial.rules.knowledge == Knowledge::Round {
        trial.rules.knowledge = Knowledge::Shared;
    }
    // A lead of subagents waits for all of them before it starts more.
    let has_subagents = trial.rules.agent_model.tool_loops().is_some_and(|loops| loops.setup == Some(Setup::Subagents));
    if trial.has_lead() && has_subagents {
        trial.scenario.architecture = Arc::new(LeadDynamic { deal: AssignmentRule::ToFree });
    }
}

/// Returns the seconds that an agent is expected to need for the first task. The speeds of agents are compared by this.
fn first_task_seconds(trial: &Trial, agent: usize) -> f64 {
    let graph = &trial.scenario.graph;
    trial.scenario.team[agent].profile.expected_seconds(&graph.tasks()[0], graph.reference_size())
}

/// Speeds up the workers that are slower than a reference. The reference is the baseline's agent if there is one, and
/// otherwise the faster of the first and the median worker.
fn speed_up_slow_members(trial: &mut Trial) {
    let seconds = |agent: usize| first_task_seconds(trial, agent);
    let mut workers: Vec<usize> = trial.workers().collect();
    workers.order_by(|&a, &b| seconds(a).total_cmp(&seconds(b)));

    let first = trial.workers().start;
    let median = workers[(workers.len() - 1) / 2];
    let faster_of_both = if seconds(first) < seconds(median) { first } else { median };
    let reference = trial.baseline_member.unwrap_or(faster_of_both);
    workers.retain(|&agent| seconds(agent) > SLOWER_FACTOR * seconds(reference));
    copy_speed(trial, reference, workers);
}

/// Slows down the workers that are faster than the baseline of a speedup. Does nothing if there is no baseline.
fn slow_down_fast_members(trial: &mut Trial) {
    let Some(reference) = trial.baseline_member else { return };
    let seconds = |agent: usize| first_task_seconds(trial, agent);
    let workers = trial.workers().filter(|&agent| SLOWER_FACTOR * seconds(agent) < seconds(reference)).collect();
    copy_speed(trial, reference, workers);
}

/// Gives some workers the speed of the `reference` agent.
fn copy_speed(trial: &mut Trial, reference: usize, workers: Vec<usize>) {
    let team = trial.scenario.team.clone();
    let Profile { latency, tool, reading, .. } = &*team[reference].profile;
    for agent in workers {
        trial.edit_profiles_of(agent..agent + 1, |profile| {
            profile.latency = latency.clone();
            profile.tool.clone_from(tool);
            profile.reading = *reading;
        });
        trial.edit_loop_settings(|settings| {
            // The list may be shorter than the team. Repeat its last entry, so that each agent has its own.
            let last = Arc::clone(&settings.agents[settings.agents.len() - 1]);
            settings.agents.resize(team.len(), last);
            settings.agents[agent] = Arc::clone(&settings.agents[reference]);
        });
    }
}

/// Removes the random variation of task times. A random factor that all tasks of a run share makes nobody wait, so that
/// factor stays.
fn remove_variance(trial: &mut Trial) {
    // Variance makes nobody wait if one agent works alone. The baseline of a speedup still loses its variance, so that
    // it stays comparable with its team.
    let is_alone = trial.workers().len() < 2 && !trial.has_arrivals && trial.baseline_member.is_none();
    if is_alone || trial.scenario.graph.len() < 2 {
        return;
    }

    trial.edit_profiles(|profile| {
        profile.variation = Variation { run: profile.variation.run, ..Variation::default() };
        if let Some(tool) = &mut profile.tool {
            make_constant(tool);
        }
        if let Latency::PerTask { task, .. } = &mut profile.latency {
            make_constant(task);
        }
    });
    trial.edit_habits(|habits| {
        habits.call.spread_small = 0.0;
        habits.call.spread_large = 0.0;
    });
    trial.edit_loops(|agent| {
        agent.pace_spread = 0.0;
        make_constant(&mut agent.calls);
    });
    trial.edit_loop_settings(|settings| Arc::make_mut(&mut settings.efforts).task_spread = 0.0);
    work::fix_sizes(trial);
}

fn make_constant(dist: &mut Dist) {
    *dist = Dist::Constant(dist.mean());
}
