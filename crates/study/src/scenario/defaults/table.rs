//! The table of the defaults that assume something about the agents or their work.
//!
//! A default is neutral if it merely switches a mechanism off, such as an error rate of 0. Each row here names a
//! default that is not neutral, and another value to simulate in order to see whether the default affects the result.
//! `tests/neutral_defaults.txt` classifies all other keys.
//!
//! A key has several rows if its default, or what the default assumes, depends on the scenario.

use crate::engine::{Dist, Time};
use crate::scenario::checks::unused_keys::{reads_cache, writes_cache};
use crate::scenario::sections::provider::PAUSE_KEYS;
use crate::scenario::syntax::node::Node;
use crate::spec::{Pacing, Spec};
use crate::team::{Claims, Consistency, Fallibility, Latency, Profile, Variation};
use crate::workload::Script;

pub(super) const CLAIMS: &str = "architecture.self_claim.claims";
pub(super) const SPREAD: &str = "team.profile.latency.cv";

/// A default, and the value that is tried in its place.
pub(super) struct AssumedDefault {
    /// The key's path. `team.profile.` stands for every profile, `[]` for every list entry and `*` for every name.
    pub(super) key: &'static str,
    /// The value to try: the key's neutral value, or else the most plausible alternative to the default.
    pub(super) other: OtherValue,
    /// What the default assumes, in words that can follow "Assumed: ".
    pub(super) assumes: &'static str,
    /// Returns false where the default cannot matter, which saves the runs that would test it.
    pub(super) applies: fn(&Point<'_>) -> bool,
    /// True if the default can affect the results even if tokens are free. False if it only scales the token counts.
    pub(super) counts_without_prices: bool,
    /// True if the other value is of interest only where it lowers the cost.
    pub(super) must_save: bool,
    /// True if the default decides how architectures rank, so that a screen never leaves it out.
    pub(super) decides_order: bool,
}

/// The value that is tried in place of a default.
#[derive(Clone, Copy)]
pub(super) enum OtherValue {
    /// A value in YAML, as for `--set`.
    Written(&'static str),
    /// This factor times `prices.input`.
    OfInputPrice(f64),
    /// The time of a call that is much shorter than a task.
    ShortCall,
    /// The mean tokens of the outputs that a task depends on.
    OutputsOfDependencies,
}

/// Creates a row whose alternative value is the YAML text `other`.
const fn row(
    key: &'static str,
    other: &'static str,
    assumes: &'static str,
    applies: fn(&Point<'_>) -> bool,
) -> AssumedDefault {
    AssumedDefault {
        key,
        other: OtherValue::Written(other),
        assumes,
        applies,
        counts_without_prices: true,
        must_save: false,
        decides_order: false,
    }
}

/// Creates a row whose alternative value is `factor` times the input price.
const fn price_row(
    key: &'static str,
    factor: f64,
    assumes: &'static str,
    applies: fn(&Point<'_>) -> bool,
) -> AssumedDefault {
    AssumedDefault { other: OtherValue::OfInputPrice(factor), ..row(key, "", assumes, applies) }
}

impl AssumedDefault {
    /// Marks the default as relevant only if tokens have a price.
    const fn needing_prices(self) -> AssumedDefault {
        AssumedDefault { counts_without_prices: false, ..self }
    }

    /// Marks the default as one that decides how architectures rank.
    const fn deciding_order(self) -> AssumedDefault {
        AssumedDefault { decides_order: true, ..self }
    }

    /// Marks the other value as relevant only if it lowers the cost.
    const fn if_cheaper(self) -> AssumedDefault {
        AssumedDefault { must_save: true, ..self.needing_prices() }
    }
}

#[rustfmt::skip]
#[expect(clippy::redundant_closure_for_method_calls, reason = "a method of `Point` is bound to one lifetime")]
pub(super) const DEFAULTS: &[AssumedDefault] = &[
    // Agents that make one call for each task.
    row("team.profile", "{ latency: 30s }",
        "agents are the example profile plain, with its random task times and long prompts",
        |team| team.has_one_call_per_task() && !team.is_set("team.profile.latency")),
    row("team.profile", "{ latency: 30s }",
        "agents are the example profile plain, with its long prompts and the time to read them",
        |team| team.has_one_call_per_task() && team.is_set("team.profile.latency")),
    row("team.profile.latency", "30s", "a task takes 10 s",
        |team| team.has_one_call_per_task() && !team.workload_has_key("time")),
    AssumedDefault {
        other: OtherValue::ShortCall,
        decides_order: true,
        ..row("team.profile.latency.idle", "", "a lead's assignment takes as long as a task",
            |team| team.has_timed_tasks() && team.has_lead())
    },
    row("team.profile.latency.idle", "2s", "a call to talk or wait takes as long as a task",
        |team| team.has_timed_tasks() && !team.has_lead() && team.has_idle_calls()),
    row("team.profile.latency.per", "attempt", "a slow task is just as slow in every attempt",
        |team| team.has_timed_tasks() && (team.has_rival_attempts() || team.repeats_random_times())),
    // Of the spreads that were tried, this one predicts batches on hosted models best; see docs/model/accuracy.md.
    row(SPREAD, "0.5", "task times never vary", |team| team.has_queue() && team.has_equal_times()),
    row("workload.size", "1000 tokens", "a task writes 100 tokens",
        |team| team.has_one_call_per_task() && !team.states_task_sizes())
        .needing_prices(),
    row("team.profile.tokens.verbosity", "0.1", "a task with its own time writes 55 tokens for each second of it",
        |team| team.has_one_call_per_task() && team.lists_times()).needing_prices(),
    row("team.profile.tokens.system", "2000", "calls have no prompt",
        |team| team.has_one_call_per_task()).needing_prices(),
    row("team.profile.tokens.cache_lifetime", "5m", "tasks do not all share a cached prompt",
        |team| team.has_one_call_per_task() && !team.is_workflow() && !reads_cache(team.spec)).if_cheaper(),
    AssumedDefault {
        other: OtherValue::OutputsOfDependencies,
        ..row("team.profile.tokens.history_limit", "", "an agent remembers earlier outputs at no cost",
            |team| team.has_one_call_per_task() && !team.is_workflow() && team.reads_outputs())
    }
    .needing_prices(),
    row("team.profile.tokens.per_message", "300", "messages cost no tokens",
        |team| team.has_one_call_per_task() && team.spec.is_team() && team.spec.architecture.spec().sends_messages()),

    // Faults.
    row("team.profile.detection", "0", "agents notice every error",
        |team| team.has_errors() && !team.has_conflicts() && !team.leaves_errors_to_vote()),
    row("team.profile.detection", "1", "only the vote catches errors", |team| team.leaves_errors_to_vote()),
    row("team.profile.detection", "0", "agents notice every conflict",
        |team| !team.has_errors() && team.has_conflicts()),
    row("team.profile.detection", "0", "agents notice every error and conflict",
        |team| team.has_errors() && team.has_conflicts()),
    row("team.profile.conflict_cost", "0s", "a conflict repeats the whole task",
        |team| team.spec.is_team() && team.has_conflicts()),
    row("team.profile.recovery", "0s", "a crashed agent is back after 30 s", |team| team.spec.can_crash()),
    row("team.profile.stall", "10s", "a stall lasts 60 s", |team| team.has_fault(|rates| rates.stall_rate)),
    row("team.profile.lease", "60s", "a forgotten claim is never released",
        |team| team.has_fault(|rates| rates.orphan_rate)),
    row("failure.detector.timeout", "120s", "an agent is suspected after 30 s of silence",
        |team| team.is_set("failure.detector")),
    row("failure.checkpoint_cost", "2s", "checkpoints are free",
        |team| team.is_set("failure.checkpoint") && team.spec.can_crash()),

    // Coordination.
    row("workload.amdahl.free", "after", "free tasks run beside the serial ones",
        |team| team.is_set("workload.amdahl") && team.spec.is_team()),
    row(CLAIMS, "at_commit", "no two agents take the same task", |team| team.competes_with_early_claims())
        .deciding_order(),
    row("architecture.lead_dynamic.per_call", "one", "the lead can assign several tasks in one call",
        |team| team.uses_architecture("lead_dynamic")),
    row("architecture.hierarchical.run_by", "harness", "leads call a model to hand out tasks",
        |team| team.uses_architecture("hierarchical")),
    row("architecture.contract_net.run_by", "harness", "offering a task and bidding take model calls",
        |team| team.uses_architecture("contract_net")),
    row("architecture.debate.rounds", "1", "a debate has two rounds", |team| team.uses_architecture("debate")),
    row("pacing.rounds.idle_calls", "false", "agents without work are called in every round",
        |team| team.spec.pacing != Pacing::Async && team.spec.is_team() && !team.spec.is_all_learned()),
    row("network.resend", "10s", "a lost message is sent again after 2 s", |team| team.is_set("network.loss")),
    row("consistency", "{ worktree: {} }", "agents overwrite each other's changes to a file, as in last_writer_wins",
        |team| !team.has_tool_loops() && (team.uses_architecture("worktrees") || team.uses_architecture("peers"))),
    row("consistency.lock.held", "write", "locks are held for a whole call",
        |team| team.chooses("consistency", "lock")),
    row("consistency.advisory.repair", "0.5", "a repair takes 22 % of a call",
        |team| team.chooses("consistency", "advisory")),
    row("consistency.worktree.conflict", "0", "30 % of the merges that meet another change conflict",
        |team| team.has_branches()),
    row("consistency.worktree.rebase", "0.5", "a rebase takes 20 % of a call", |team| team.has_branches()),
    row("consistency.worktree.merge", "10s", "a merge takes no time",
        |team| team.has_branches() && !team.is_set("consistency.worktree.merge")),
    row("consistency.worktree.merge", "0s", "a merge takes 10 s", |team| team.uses_architecture("merge_queue")),

    // Reviews, votes and shared resources.
    row("verification.cost", "0", "a review takes 20 % of a task's time and output", |team| team.has_review()),
    row("verification.recall", "1", "a review finds 80 % of the errors", |team| team.has_review()),
    row("verification.false_positives", "0", "a review sends back 5 % of the right outputs", |team| team.has_review()),
    row("verification.members", "5", "a panel has three members", |team| team.chooses("verification.by", "panel")),
    row("verification.correlation", "0.5", "the members of a panel judge independently",
        |team| team.chooses("verification.by", "panel")),
    row("error_correlation", "0.55", "the answers to a task are wrong independently",
        |team| team.has_fallible_vote() && !team.is_set("agreement.correlation")),
    row("agreement.options", "3", "all wrong answers to a task agree", |team| team.has_fallible_vote()),
    row("agreement.of", "1", "each task is answered three times", |team| team.spec.architecture_name == "independent"),
    row("escalation.people", "4", "one person takes all escalated tasks", |team| team.is_set("escalation.person")),
    row("resources.*.capacity", "2", "the resource serves one agent at a time", |_| true),
    row("resources.*.blocks", "nobody", "agents wait idle for the resource", |_| true),
    row("resources.merging.service", "0s", "a merge takes 10 s",
        |team| team.uses_architecture("worktrees") || team.uses_architecture("peers")),

    // The provider.
    row("rate_limits[].when_limited", "wait", "a call over the rate limit fails instead of waiting", |team| team.has_refusing_limit()),
    row("rate_limits[].burst", "1", "a whole minute's calls may come at once", |_| true),
    row("rate_limits[].counts_cached", "true", "cached input does not count toward the rate limit", |_| true),
    row("quotas[].used", "0.5", "the quota is untouched at the start", |_| true),
    row("servers[].contention", "0.1", "calls on one server do not slow each other down", |_| true),
    // The clients of OpenAI and Anthropic wait for ten minutes.
    row("api_errors.timeout", "600s", "an unanswered call is abandoned after 60 s",
        |team| team.is_set("api_errors.timeout_rate")),
    row("retry.attempts", "10", "a call gets three attempts, and obeys Retry-After",
        |team| team.obeys_retry_after()),
    row("retry.attempts", "10", "a call gets three attempts, with growing pauses",
        |team| team.calls_can_fail() && !team.obeys_retry_after() && !team.is_set("retry.backoff")),
    row("retry.attempts", "10", "a call gets three attempts",
        |team| team.calls_can_fail() && !team.obeys_retry_after() && team.is_set("retry.backoff")),
    row("retry.backoff", "1s", "pauses before retries double from 1 s to 60 s", |team| team.backs_off()),
    row("retry.retry_after", "true", "the client ignores Retry-After",
        |team| team.has_refusing_limit() && PAUSE_KEYS.iter().any(|key| team.is_set(key))),
    row("workload.requests.interarrival", "2s", "all requests arrive at once", |team| team.is_set("workload.requests")),
    row("workload.history", "all", "a call in a loop reads only the last output, not the earlier rounds",
        |team| team.is_set("workload.workflow") && team.workload_has_key("repeats")).needing_prices(),
    row("workload.history", "none", "a call reads the previous step's output besides its own input",
        |team| team.lists_steps() && !team.steps_affect_history())
        .needing_prices(),
    row("workload.cache_lifetime", "5m", "prompts are not cached",
        |team| team.has_cheaper_cached_input() && !reads_cache(team.spec)).if_cheaper(),

    // Prices.
    price_row("prices.cached_input", 0.1, "cached input costs as much as other input",
        |team| team.is_set("prices.input") && reads_cache(team.spec)),
    price_row("prices.cache_write", 1.25, "writing to the cache costs no more than other input",
        |team| team.is_set("prices.input") && writes_cache(team.spec) && !team.is_set("prices.cache_lifetime")),
    row("prices.cache_lifetime", "5m", "the cache lasts, and is billed, as in the agents' profile",
        |team| team.is_set("prices.model") && team.has_tool_loops()),

    // Coding agents.
    row("workload.uncertainty.job", "0", "a whole job may take about 30 % more or less than stated",
        |team| team.has_tool_loops() && team.states_effort()),
    row("workload.uncertainty.task", "0", "each task may take about 30 % more or less than stated",
        |team| team.has_tool_loops() && team.states_effort()),
    row("team.profile.tool_loop.calls", "15", "a typical task takes 30 calls",
        |team| team.has_tool_loops() && !team.is_set("workload.time") && !team.is_set("workload.calls")),
    row("team.profile.tool_loop.job_spread", "0", "jobs differ widely in size",
        |team| team.has_tool_loops() && !team.is_set("workload.time") && !team.is_set("workload.calls")),
    row("team.profile.tool_loop.pace_spread", "0", "the time per call varies by about 25 % between tasks",
        |team| team.has_tool_loops()),
    row("team.profile.tool_loop.output", "300", "a call writes 430 tokens", |team| team.has_tool_loops()),
    row("team.profile.tool_loop.tokens_per_second", "150", "the model writes 118 tokens a second",
        |team| team.has_tool_loops()),
    row("team.profile.tool_loop.call_time", "1s", "a call takes 1.7 s besides its output",
        |team| team.has_tool_loops()),
    row("team.profile.tool_loop.tool_time", "0s", "tools take 2.5 s after each call", |team| team.has_tool_loops()),
    row("team.profile.tool_loop.context", "10k", "a fresh context has 33,000 tokens", |team| team.has_tool_loops()),
    row("team.profile.tool_loop.growth", "500", "each call adds 1,100 tokens to the context",
        |team| team.has_tool_loops()),
    row("team.profile.tool_loop.first_cached", "0", "75 % of a fresh context is already cached",
        |team| team.has_tool_loops()),
    row("team.profile.tool_loop.cache_lifetime", "5m", "the cache lasts an hour",
        |team| team.has_tool_loops() && !team.is_set("prices.cache_lifetime")),
    row("team.profile.tool_loop.compact_at", "1000k", "a context is compacted at 167,000 tokens",
        |team| team.has_tool_loops()),
    row("team.profile.tool_loop.keep_context", "0", "an agent keeps a context below 80,000 tokens for its next task",
        |team| team.has_tool_loops()),
    row("team.profile.tool_loop.orientation", "0", "a fresh context needs four calls to catch up",
        |team| team.has_tool_loops()),

    // Teams of coding agents.
    row("teamwork.dispatch", "0s", "starting an agent in a worktree takes 111 s",
        |team| team.is_coding_team() && !team.has_lead()),
    row("teamwork.spawn", "0s", "a lead needs 11 s to hand out a task",
        |team| team.is_coding_team() && team.has_lead()),
    row("teamwork.synthesis", "0s", "a lead needs 20 s to read its subagents' results",
        |team| team.is_coding_team() && team.has_lead()),
    row("teamwork.report", "0", "taking a task and reporting on it costs a teammate about five calls",
        |team| team.is_coding_team() && team.has_lead()),
    row("teamwork.chatter", "0", "agents talk about each other's tasks even if those are unrelated",
        |team| team.is_coding_team()),
    row("teamwork.talk", "0", "talking about an overlapping task takes up to nine calls",
        |team| team.is_coding_team() && team.workload_has_key("writes")),
    row("teamwork.integrate", "0", "integrating an overlapping task takes up to 57 % of its calls",
        |team| team.is_coding_team() && team.workload_has_key("writes")),
    row("teamwork.plan", "0", "a lead needs up to 25 calls to divide the job",
        |team| team.is_coding_team() && team.has_lead() && team.workload_has_key("writes")),
    row("teamwork.resolve", "0", "resolving a merge conflict takes about four calls",
        |team| team.is_coding_team() && team.workload_has_key("writes")),
    row("teamwork.unknown_overlap", "0", "tasks that name no files overlap by 5 %", |team| team.is_coding_team()),
    row("teamwork.unknown_conflict", "0", "8 % of concurrent tasks that name no files conflict",
        |team| team.is_coding_team()),
];

/// One point of a scenario, with the predicates that decide which rows apply to it.
pub(super) struct Point<'a> {
    pub(super) spec: &'a Spec<'a>,
    /// The point's document, with the settings that its architecture brings.
    pub(super) root: &'a Node,
    /// True if a sweep ranks the point's architecture against others.
    pub(super) has_rival_architectures: bool,
}

impl Point<'_> {
    fn is_set(&self, path: &str) -> bool {
        self.root.get(path).is_some()
    }

    /// Returns true if the value at `path` is this word, with or without parameters.
    fn chooses(&self, path: &str, word: &str) -> bool {
        self.root.get(path).is_some_and(|value| value.text() == Some(word) || value.key(word).is_some())
    }

    /// Returns true if the workload has a key of this name at any depth.
    fn workload_has_key(&self, name: &str) -> bool {
        self.root.key("workload").is_some_and(|workload| has_key(workload, name))
    }

    /// Returns true if a listed task has a time, from which its size follows.
    fn lists_times(&self) -> bool {
        let tasks = self.root.get("workload.tasks").map_or(&[][..], Node::items);
        tasks.iter().any(|task| task.key("time").is_some())
    }

    /// Returns true if the sizes of the tasks are stated, are read from a file or a recording, or follow from times.
    fn states_task_sizes(&self) -> bool {
        ["size", "file", "trace"].iter().any(|key| self.workload_has_key(key)) || self.lists_times()
    }

    /// Returns true if a workflow has loops, tool results or compaction, all of which change what later calls read.
    fn steps_affect_history(&self) -> bool {
        ["repeats", "returns", "compacts"].iter().any(|key| self.workload_has_key(key))
    }

    /// Returns true for a handwritten workflow.
    fn lists_steps(&self) -> bool {
        self.root.get("workload.workflow").is_some_and(|steps| !steps.items().is_empty())
    }

    /// Returns true for a handwritten workflow with a call whose cached input would cost less than other input.
    fn has_cheaper_cached_input(&self) -> bool {
        let Some(expected) = self.spec.graph.script().and_then(Script::expected) else { return false };
        expected.steps.iter().any(|expected| {
            let [input, _, cached_input, _] = expected.step.prices;
            cached_input < input
        })
    }

    /// Returns true if the workload states a time or a number of calls anywhere.
    fn states_effort(&self) -> bool {
        self.workload_has_key("time") || self.workload_has_key("calls")
    }

    fn uses_architecture(&self, architecture: &str) -> bool {
        self.spec.is_team() && self.spec.architecture_name == architecture
    }

    /// Returns true if every agent makes one call for each task, as its profile describes.
    fn has_one_call_per_task(&self) -> bool {
        let mut profiles = self.spec.team.iter().map(|agent| &agent.profile);
        !self.has_tool_loops()
            && profiles.all(|profile| profile.learned_policy.is_none() && profile.latency != Latency::Recorded)
    }

    /// Returns true if each task is one call, and the first agent's latency is given per task.
    fn has_timed_tasks(&self) -> bool {
        self.has_one_call_per_task() && matches!(self.spec.team[0].profile.latency, Latency::PerTask { .. })
    }

    fn profiles(&self) -> impl Iterator<Item = &Profile> {
        self.spec.team.iter().map(|agent| &*agent.profile)
    }

    fn is_workflow(&self) -> bool {
        self.spec.graph.script().is_some()
    }

    /// Returns true if agents wait for each other or tasks wait for an agent, so that a spread can change the mean time.
    fn has_queue(&self) -> bool {
        self.spec.is_team() || self.spec.graph.tasks().iter().any(|task| task.release > Time::ZERO)
    }

    /// Returns true if each task is one call, and all tasks take an agent exactly as long.
    fn has_equal_times(&self) -> bool {
        let has_constant_calls = self.profiles().all(|profile| {
            matches!(profile.latency, Latency::PerTask { task: Dist::Constant(_), .. })
                && matches!(profile.tool, None | Some(Dist::Constant(_)))
                && profile.variation == Variation::default()
        });
        let has_one_size = self.spec.graph.tasks().windows(2).all(|pair| pair[0].size.total_cmp(&pair[1].size).is_eq());
        self.has_one_call_per_task() && !self.is_workflow() && has_constant_calls && has_one_size
    }

    /// Returns true if several agents may attempt a task at once.
    fn has_rival_attempts(&self) -> bool {
        self.is_set("failure.hedge") || self.is_set("agreement")
    }

    /// Returns true if the time of a task is random, and a task may have to be done again.
    fn repeats_random_times(&self) -> bool {
        let has_random_times = self
            .profiles()
            .any(|profile| matches!(&profile.latency, Latency::PerTask { task, .. } if !task.is_constant()));
        let can_collide = self.spec.is_team() && (self.has_conflicts() || self.workload_has_key("writes"));
        let can_fail = self.has_errors() || self.has_fault(|rates| rates.no_progress) || self.spec.can_crash();
        has_random_times && (can_collide || can_fail || self.has_review())
    }

    /// Returns true if a call reads the outputs that its task depends on, unless its agent knows them.
    fn reads_outputs(&self) -> bool {
        self.spec.graph.edges() > 0 && self.profiles().all(|profile| profile.tokens.reads_dependencies)
    }

    /// Returns true for a team of `self_claim` whose claims are granted at once, if it competes with other architectures.
    fn competes_with_early_claims(&self) -> bool {
        let has_early_claims = self.spec.architecture.spec().claims == Claims::AtDecision;
        self.has_rival_architectures && self.uses_architecture("self_claim") && has_early_claims
    }

    fn has_errors(&self) -> bool {
        self.has_fault(|rates| rates.error_rate) || self.has_fault(|rates| rates.premature_completion)
    }

    fn has_conflicts(&self) -> bool {
        self.has_fault(|rates| rates.conflict_probability)
    }

    fn has_lead(&self) -> bool {
        self.spec.is_team() && self.spec.architecture.spec().has_lead
    }

    /// Returns true if agents may make calls that work on no task, in order to talk or to wait.
    fn has_idle_calls(&self) -> bool {
        let talks = self.spec.architecture.spec().sends_messages() || self.is_set("failure.detector");
        self.spec.is_team() && (talks || self.spec.pacing != Pacing::Async)
    }

    fn has_tool_loops(&self) -> bool {
        self.spec.has_tool_loops()
    }

    fn is_coding_team(&self) -> bool {
        self.has_tool_loops() && self.spec.is_team()
    }

    fn has_review(&self) -> bool {
        self.spec.rules.quality.verification.is_some()
    }

    /// Returns true if tasks are answered several times, and answers can be wrong.
    fn has_fallible_vote(&self) -> bool {
        self.spec.rules.agreement.of > 1 && self.has_fault(|rates| rates.error_rate)
    }

    fn leaves_errors_to_vote(&self) -> bool {
        self.is_set("agreement") && self.has_fault(|rates| 1.0 - rates.detection)
    }

    fn has_branches(&self) -> bool {
        self.spec.is_team() && matches!(self.spec.consistency, Consistency::Worktree { .. })
    }

    /// Returns true if `rate` is above zero for any agent.
    fn has_fault(&self, rate: fn(&Fallibility) -> f64) -> bool {
        self.spec.team.iter().any(|agent| rate(&agent.profile.fallibility) > 0.0)
    }

    fn has_refusing_limit(&self) -> bool {
        self.spec.rules.provider.refuses_calls()
    }

    fn obeys_retry_after(&self) -> bool {
        self.spec.rules.provider.obeys_retry_after
    }

    fn calls_can_fail(&self) -> bool {
        self.has_errors_or_timeouts() || self.is_set("rate_limits")
    }

    fn has_errors_or_timeouts(&self) -> bool {
        self.is_set("api_errors") || self.spec.graph.script().is_some_and(Script::has_timeouts)
    }

    /// Returns true if the back-off sets the pause before some retries.
    fn backs_off(&self) -> bool {
        self.has_errors_or_timeouts() || (self.has_refusing_limit() && !self.obeys_retry_after())
    }
}

/// Returns true if the node has a key of this name at any depth.
fn has_key(node: &Node, name: &str) -> bool {
    node.entries().iter().any(|(key, value)| key.name == name || has_key(value, name))
        || node.items().iter().any(|item| has_key(item, name))
}
