//! The edits of a scenario by which the switches turn their causes off.

use std::sync::Arc;

use crate::architecture::{Architecture, LeadDynamic, Pick, ProtocolSpec, SelfClaim};
use crate::engine::{Dist, Stream, Time};
use crate::experiment::causes::trial::Trial;
use crate::experiment::causes::work;
use crate::spec::Pacing;
use crate::team::provider::TokenCounting;
use crate::team::tool_loop::{Setup, Teamwork};
use crate::team::{
    Action, Agreement, AssignmentRule, Batching, Claims, Consistency, Habits, Knowledge, Latency, Profile,
    ReadingSpeed, Renewal, Reports, RunBy, Variation, Verifier, View, VoteRule,
};

/// A member counts as slower than another if its expected time is more than this multiple of the other's.
const SLOWER_FACTOR: f64 = 1.05;
/// To rule out false suspicions, heartbeats are sent at least this many times within the detector's timeout.
const HEARTBEATS_PER_TIMEOUT: f64 = 3.0;
/// To rule out false suspicions, the detector's timeout is extended by this many mean delays of the network.
const TOLERATED_DELAYS: f64 = 3.0;
/// The lead is the first agent of its team.
const LEAD: usize = 0;

fn edit_teamwork(trial: &mut Trial, edit: impl FnOnce(&mut Teamwork)) {
    trial.edit_loop_settings(|settings| edit(&mut settings.teamwork));
}

/// Returns true for coding agents that message each other whether or not their tasks overlap.
fn always_sends_messages(trial: &Trial) -> bool {
    match trial.scenario.mechanisms.agent_model.tool_loops().and_then(|settings| settings.setup) {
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

pub(super) fn remove_locks(trial: &mut Trial) {
    if let Consistency::Lock(_) | Consistency::Lease { .. } = trial.scenario.consistency {
        trial.scenario.consistency = Consistency::Crdt;
        separate_edits(trial);
    }
}

pub(super) fn remove_conflicts(trial: &mut Trial) {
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

pub(super) fn remove_crashes(trial: &mut Trial) {
    trial.edit_profiles(|profile| profile.fallibility.crash_rate = 0.0);
    trial.scenario.mechanisms.crashes.clear();
}

pub(super) fn remove_forgotten_claims(trial: &mut Trial) {
    trial.edit_profiles(|profile| profile.fallibility.orphan_rate = 0.0);
    edit_claiming_habits(trial, |habits| {
        habits.reply.orphan = 0.0;
        habits.reply.confusion = 0.0;
    });
}

/// Removes calls that make no progress, duplicate subagents, and attempts to work ahead.
pub(super) fn remove_wasted_calls(trial: &mut Trial) {
    trial.edit_profiles(|profile| {
        profile.fallibility.no_progress = 0.0;
        profile.fallibility.duplicate_spawn = 0.0;
    });
    trial.edit_profiles(|profile| profile.batching.ahead = 0.0);
    edit_claiming_habits(trial, |habits| habits.reply.ahead = 0.0);
}

pub(super) fn remove_quotas(trial: &mut Trial) {
    remove_limits(trial, LimitKind::Windowed);
    trial.scenario.mechanisms.provider.quotas.clear();
}

pub(super) fn remove_cache_expiry(trial: &mut Trial) {
    let has_role_cache = trial.scenario.graph.script().is_some_and(|script| script.cache_lifetime().is_some());
    trial.edit_profiles(|Profile { tokens, .. }| {
        if has_role_cache || tokens.cache_lifetime.is_some() {
            tokens.cache_lifetime = Some(Time::LONGEST);
        }
    });
    trial.edit_loops(|agent| agent.cache_lifetime = Time::LONGEST.as_secs());
}

pub(super) fn remove_context_growth(trial: &mut Trial) {
    trial.edit_profiles(|Profile { tokens, .. }| tokens.history_limit = tokens.history_limit.min(tokens.briefing));
    trial.edit_loops(|agent| agent.growth = 0.0);
}

pub(super) fn remove_reading(trial: &mut Trial) {
    trial.edit_profiles(|Profile { tokens, .. }| {
        tokens.briefing = 0;
        tokens.per_artifact = 0;
        tokens.reads_dependencies = false;
    });
}

pub(super) fn make_verification_instant(trial: &mut Trial) {
    let Some(verification) = &mut trial.scenario.mechanisms.quality.verification else { return };
    verification.cost = 0.0;
    // Waiting for a reviewer takes time too. Any single reviewer finds as many errors, so the author takes over.
    if !matches!(verification.by, Verifier::Panel(_)) {
        verification.by = Verifier::Author;
    }
}

pub(super) fn remove_voting(trial: &mut Trial) {
    trial.scenario.mechanisms.agreement =
        Agreement { of: 1, vote: VoteRule::Majority, ..trial.scenario.mechanisms.agreement };
}

pub(super) fn remove_consensus(trial: &mut Trial) {
    if trial.scenario.architecture_name == "consensus" {
        claim_freely(trial);
    }
}

pub(super) fn remove_message_loss(trial: &mut Trial) {
    trial.scenario.mechanisms.network.loss = 0.0;
    trial.scenario.mechanisms.network.duplicate = 0.0;
    trial.edit_profiles(|profile| profile.fallibility.omission = 0.0);
}

/// Limits each call to one task. Working ahead stays, because it belongs to the cause `wasted_calls`.
pub(super) fn remove_batching(trial: &mut Trial) {
    trial.edit_profiles(|profile| profile.batching = Batching { ahead: profile.batching.ahead, ..Batching::default() });
    trial.edit_habits(|habits| {
        habits.reply.batch_assigned = 0.0;
        habits.reply.batch_claiming = 0.0;
        habits.reply.widens = 0.0;
    });
}

/// Removes the time that coding agents need to start, if there are several workers.
pub(super) fn start_agents_at_once(trial: &mut Trial) {
    if trial.workers().len() > 1 {
        edit_teamwork(trial, |teamwork| {
            teamwork.dispatch = 0.0;
            teamwork.join = 0.0;
        });
        trial.edit_loops(|agent| agent.orientation = 0.0);
    }
}

/// Makes the failure detector so patient that it does not suspect working agents.
pub(super) fn remove_false_suspicions(trial: &mut Trial) {
    let Some(detector) = &mut trial.scenario.mechanisms.failure.detector else { return };
    detector.run_by = RunBy::Harness;
    let longest_interval = Time::from_secs(detector.timeout.as_secs() / HEARTBEATS_PER_TIMEOUT);
    detector.heartbeat = detector.heartbeat.min(longest_interval);
    // A slow network delays heartbeats too.
    detector.timeout += Time::from_secs(TOLERATED_DELAYS * trial.scenario.mechanisms.network.delay.mean());
}

pub(super) fn remove_specialisation(trial: &mut Trial) {
    for agent in &mut trial.scenario.team {
        agent.skills.clear();
    }
}

pub(super) fn remove_errors(trial: &mut Trial) {
    trial.edit_profiles(|profile| {
        profile.fallibility.error_rate = 0.0;
        profile.fallibility.premature_completion = 0.0;
    });
    trial.scenario.mechanisms.agreement.difficulty = None;
}

/// Edits habits that act only where agents claim tasks, so that they are not a cause in an assigned team.
fn edit_claiming_habits(trial: &mut Trial, edit: impl Fn(&mut Habits)) {
    if !trial.has_lead() && trial.scenario.architecture.spec().assigned.is_none() {
        trial.edit_habits(edit);
    }
}

/// Makes agents finish every claim that they do not forget. Forgotten claims are another cause, and stay as frequent as
/// they were.
pub(super) fn finish_remembered_claims(trial: &mut Trial) {
    let workers = trial.workers().len();
    edit_claiming_habits(trial, |habits| {
        // Keep only the unfinished claims that would be forgotten, and then make the agents forget all of those.
        habits.reply.unfinished *= habits.forgets(workers).min(1.0);
        if habits.reply.unfinished > 0.0 {
            habits.reply.orphan = 1.0;
            habits.reply.confusion = 0.0;
        }
    });
}

/// Lets a person answer at once, and makes a stronger model like an ordinary worker in all but its name and
/// fallibility.
pub(super) fn make_escalation_free(trial: &mut Trial) {
    let worker = trial.workers().start;
    let reference = Arc::clone(&trial.scenario.team[worker].profile);
    let reference_loop =
        trial.scenario.mechanisms.agent_model.tool_loops().map(|settings| Arc::new(settings.agent(worker).clone()));

    let rules = &mut trial.scenario.mechanisms.hard_tasks;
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
pub(super) enum LimitKind {
    /// Some allowance of the limit renews by time window, like a quota.
    Windowed,
    /// Any other limit.
    Rate,
}

/// Removes the limits of one kind. The rules for counting tokens refer to limits by index, so they are renumbered.
pub(super) fn remove_limits(trial: &mut Trial, removed: LimitKind) {
    let provider = &mut trial.scenario.mechanisms.provider;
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

pub(super) fn make_lead_instant(trial: &mut Trial) {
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

pub(super) fn make_messages_instant(trial: &mut Trial) {
    // Without delays, a protocol would finish before a scripted fault, and its messages would get the fault's blame.
    let has_scripted_fault =
        !trial.scenario.mechanisms.crashes.is_empty() || trial.scenario.mechanisms.network.is_disrupted();
    if has_scripted_fault && trial.scenario.architecture.spec().handlers.is_some() {
        return;
    }

    trial.scenario.mechanisms.network.delay = Dist::Constant(0.0);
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
pub(super) fn remove_fixed_assignment(trial: &mut Trial) {
    let protocol = trial.scenario.architecture.spec();
    let is_plain_assignment = protocol.keeps_owners && !protocol.has_lead && protocol.handlers.is_none();
    if !is_plain_assignment || trial.workers().len() < 2 {
        return;
    }

    claim_freely(trial);
    // The faults of claiming would hide what the assignment costs.
    trial.edit_habits(|habits| {
        habits.reply.unfinished = 0.0;
        habits.reply.ahead = 0.0;
        habits.reply.batch_claiming = habits.reply.batch_assigned;
    });
}

/// Replaces the architecture by one in which free agents claim tasks without sending messages.
fn claim_freely(trial: &mut Trial) {
    let protocol = SelfClaim { pick: Pick::First, claims: Claims::AtDecision, reports: Reports::Nobody };
    trial.scenario.architecture = Arc::new(protocol);
    if trial.scenario.mechanisms.knowledge == Knowledge::MessagesOnly {
        trial.scenario.mechanisms.knowledge = Knowledge::Shared;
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

pub(super) fn grant_claims_early(trial: &mut Trial) {
    let protocol = trial.scenario.architecture.spec();
    let agents_claim_tasks = !protocol.has_lead && protocol.assigned.is_none() && !protocol.keeps_owners;
    let grants_late = protocol.claims == Claims::AtCommit && protocol.handlers.is_none();
    if agents_claim_tasks && grants_late && trial.workers().len() > 1 {
        trial.scenario.architecture = Arc::new(EarlyClaims(Arc::clone(&trial.scenario.architecture)));
    }
}

pub(super) fn remove_rounds(trial: &mut Trial) {
    trial.scenario.pacing = Pacing::Async;
    if trial.scenario.mechanisms.knowledge == Knowledge::Round {
        trial.scenario.mechanisms.knowledge = Knowledge::Shared;
    }
    // A lead of subagents waits for all of them before it starts more.
    let has_subagents =
        trial.scenario.mechanisms.agent_model.tool_loops().is_some_and(|loops| loops.setup == Some(Setup::Subagents));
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
pub(super) fn speed_up_slow_members(trial: &mut Trial) {
    let seconds = |agent: usize| first_task_seconds(trial, agent);
    let mut workers: Vec<usize> = trial.workers().collect();
    workers.sort_by(|&a, &b| seconds(a).total_cmp(&seconds(b)));

    let first = trial.workers().start;
    let median = workers[(workers.len() - 1) / 2];
    let faster_of_both = if seconds(first) < seconds(median) { first } else { median };
    let reference = trial.baseline_member.unwrap_or(faster_of_both);
    workers.retain(|&agent| seconds(agent) > SLOWER_FACTOR * seconds(reference));
    copy_speed(trial, reference, workers);
}

/// Slows down the workers that are faster than the baseline of a speedup. Does nothing if there is no baseline.
pub(super) fn slow_down_fast_members(trial: &mut Trial) {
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
pub(super) fn remove_variance(trial: &mut Trial) {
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
