//! Recognises jobs whose runs are all the same, so that only the first is simulated.
//!
//! It is not enough that every time is constant and nothing fails, because simultaneous replies arrive in random order.
//! That order can decide which task an agent takes next, or which request a lead answers first. So the rule accepts only
//! equal agents on equal tasks, where any order gives the same run with other names. When in doubt, it says no.

use crate::engine::Time;
use crate::record::{Ending, IncidentKind, Metrics};
use crate::simulation::{DependencyCheck, Pacing};
use crate::spec::Spec;
use crate::team::{
    Batching, Consistency, Fallibility, Latency, LimitScope, Mechanisms, Profile, Role, Tokens, Variation, WhenLimited,
};
use crate::workload::{Task, TaskGraph};

/// Recognises a run that all other runs of its scenario would repeat.
#[derive(Clone, Copy)]
pub(crate) struct RepeatedRuns {
    are_identical_unless_refused: bool,
}

impl RepeatedRuns {
    pub(crate) fn new(spec: &Spec<'_>) -> RepeatedRuns {
        RepeatedRuns { are_identical_unless_refused: has_identical_runs_unless_refused(spec) }
    }

    pub(crate) fn includes(self, run: &Metrics) -> bool {
        // The order of replies can decide what a run has done when a limit ends it.
        self.are_identical_unless_refused
            && run.ending == Ending::Completed
            && run.incidents.of(IncidentKind::CallRefused) == 0
    }
}

/// Returns true if the figures of a completed run cannot depend on its random numbers.
pub(super) fn has_identical_runs(spec: &Spec<'_>) -> bool {
    spec.rules.provider.limits.is_empty() && has_identical_runs_unless_refused(spec)
}

/// Returns true if all runs are the same, provided that one of them completes without a refused call.
fn has_identical_runs_unless_refused(spec: &Spec<'_>) -> bool {
    let has_constant_agents = spec.team.first().is_some_and(|agent| is_constant(&agent.profile));
    has_constant_agents && spec.resources.is_empty() && has_only_refusing_limits(spec.rules) && is_plain_batch(spec)
}

/// Returns true for equal agents that work on equal tasks without any coordination. Rules and resources are not examined.
pub(super) fn is_plain_batch(spec: &Spec<'_>) -> bool {
    spec.architecture.is_indifferent_to_order()
        && spec.team.iter().all(|agent| agent.role == Role::Worker)
        && is_equal_batch(spec)
}

/// Returns true for equal agents that work on equal tasks, however they divide them.
pub(super) fn is_equal_batch(spec: &Spec<'_>) -> bool {
    spec.pacing == Pacing::Async
        && spec.consistency == Consistency::LastWriterWins
        && spec.dependency_check == DependencyCheck::Claim
        && spec.team.iter().all(|agent| agent.profile == spec.team[0].profile)
        && spec.graphs.is_none()
        && has_equal_tasks(spec.graph)
        && is_chain_then_parallel(spec.graph)
}

/// Returns true if the only rules, if any, are rate limits that the whole team shares and that refuse calls. Such a
/// limit sees the same calls in any order of the agents, and does nothing until it refuses one.
fn has_only_refusing_limits(rules: &Mechanisms) -> bool {
    let mut limits_alone = Mechanisms::default();
    limits_alone.provider.limits.clone_from(&rules.provider.limits);
    limits_alone.provider.counting.clone_from(&rules.provider.counting);
    limits_alone.provider.obeys_retry_after = rules.provider.obeys_retry_after;

    let mut limits = rules.provider.limits.iter();
    *rules == limits_alone
        && limits.all(|limit| limit.scope == LimitScope::Team && limit.when_limited == WhenLimited::Error)
}

/// Returns true if every call of an agent takes the same time and tokens, whatever the agent has done before.
fn is_constant(profile: &Profile) -> bool {
    // Every field is named, so that a new one does not compile until it is judged here.
    let Profile {
        name: _,
        latency,
        spread: _,
        reading: _,
        variation,
        tool,
        tokens,
        batching,
        fallibility,
        conflict_cost,
        prices: _,
        surcharges: _,
        cache_min_tokens,
        learned_policy,
        learned,
    } = profile;

    let Latency::PerTask { task, idle } = latency else { return false };
    let has_constant_times =
        task.is_constant() && idle.is_constant() && tool.is_none() && *variation == Variation::default();

    has_constant_times
        && has_constant_prompt(tokens)
        && *batching == Batching::default()
        && *fallibility == Fallibility::default()
        && conflict_cost.is_none()
        && *cache_min_tokens == 0
        && learned_policy.is_none()
        && learned.is_none()
}

/// Returns true if the input of a call does not depend on the agent's earlier calls.
fn has_constant_prompt(tokens: &Tokens) -> bool {
    let Tokens {
        system: _,
        board_per_task: _,
        per_message: _,
        briefing,
        reads_dependencies,
        per_artifact: _,
        history_limit,
        verbosity: _,
        overhead: _,
        cached_share: _,
        cache_lifetime,
    } = *tokens;

    history_limit == 0 && briefing == 0 && !reads_dependencies && cache_lifetime.is_none()
}

fn has_equal_tasks(graph: &TaskGraph) -> bool {
    let Some(first) = graph.tasks().first() else { return false };
    let has_file_for_each_task = graph.artifacts().len() == graph.len();
    graph.script().is_none()
        && has_file_for_each_task
        && graph.tasks().iter().all(|task| task.size.total_cmp(&first.size).is_eq() && is_plain(task))
}

/// Returns true if a task has nothing but a size, dependencies, and one file that it writes.
fn is_plain(task: &Task) -> bool {
    task.reads.is_empty()
        && task.writes.len() == 1
        && task.skill.is_none()
        && task.priority == 0
        && task.release == Time::ZERO
        && task.recorded.is_none()
        && !task.unfolds()
}

/// Returns true if the tasks are a chain, possibly empty, followed by tasks that wait only for its end. Two replies
/// that arrive together then never make other tasks ready.
fn is_chain_then_parallel(graph: &TaskGraph) -> bool {
    let tasks = graph.tasks();
    let chain_length = tasks.iter().take_while(|task| !task.dependents.is_empty()).count();
    tasks.iter().enumerate().all(|(index, task)| {
        let predecessor = index.min(chain_length).checked_sub(1);
        task.depends_on.iter().map(|dependency| dependency.index()).eq(predecessor)
    })
}
