//! The names and the order in which the fields and variants of each type are written.
//!
//! A type that has gained a field does not compile until the field is listed here. List it after `if_set`, and give it
//! a default of `None`, false, zero or empty. The text of a scenario that does not set the field then stays the same.

use crate::engine::Dist;
use crate::experiment::baseline::hashed_text::writer::{HashedText, Record};
use crate::scaling::recalibration::TeamGroup;
use crate::scaling::shared_server::SharedServer;
use crate::team::failure::{CircuitBreaker, FailureDetector};
use crate::team::provider::CountedTokens;
use crate::team::tool_loop::{Effort, Efforts, LoopSettings, Setup, Teamwork, ToolLoop};
use crate::team::{
    Accuracy, Agreement, Allowed, ApiErrors, Backoff, BatchSize, Batching, BoardPlacement, CallModel, ContextWindow,
    CorrelatedBy, CountedUse, Delivery, Difficulty, Envelope, ErrorCorrelation, Fallibility, Jitter, Knowledge,
    Latency, Learned, LimitScope, LinkCut, MessageOrder, Observation, Outage, Partition, Prices, QualityControl,
    QuotaSpec, RateLimit, ReadingSpeed, RecordedCall, Renewal, RetryPolicy, RunBy, ScriptedCrash, ServerSpec, SpreadOf,
    Tokens, Topology, Trajectory, Variation, Verification, VerifiedAt, Verifier, VoteRule, WhenLimited, WorkKey,
};

/// A struct whose layout is listed in this file.
pub(super) trait Listed {
    fn record(&self) -> Record;
}

macro_rules! structs {
    ($($name:ident { $($field:ident),* } $(=> if_set { $($optional:ident),* } $(without $left_out:ident)?)?;)*) => {$(
        impl Listed for $name {
            fn record(&self) -> Record {
                let $name { $($field,)* $($($optional,)* $($left_out: _,)?)? } = self;
                Record::new(stringify!($name))
                    $(.field(stringify!($field), $field))*
                    $($(.field_if_set(stringify!($optional), $optional))*)?
            }
        }

        impl HashedText for $name {
            fn text(&self) -> String {
                self.record().text()
            }
        }
    )*};
}

macro_rules! enums {
    ($($name:ident { $($variant:ident $(($value:ident))? $({ $($field:ident),* })?),* };)*) => {$(
        impl HashedText for $name {
            fn text(&self) -> String {
                match self {$(
                    $name::$variant $(($value))? $({ $($field),* })? => Record::new(stringify!($variant))
                        $(.wrapping($value))?
                        $($(.field(stringify!($field), $field))*)?
                        .text(),
                )*}
            }
        }
    )*};
}

// The network and failures.
structs! {
    Partition { from, to, groups };
    LinkCut { between, from, to };
    FailureDetector { heartbeat, timeout, run_by };
    CircuitBreaker { failures, pause };
    ScriptedCrash { agent, at, recovery };
}
enums! {
    Topology { Mesh, Star, Ring, Tree { branching }, Hybrid, SmallWorld { neighbours, rewire },
        Random { probability }, Explicit(links) };
    Delivery { AtMostOnce, AtLeastOnce, ExactlyOnce };
    MessageOrder { None, Fifo, Causal, Total };
    BoardPlacement { Everywhere, With(agent), Quorum, Available };
    Knowledge { Shared, Stale { refresh }, Round, MessagesOnly, Gossip { every } };
    RunBy { Harness, Agents };
}

// The provider.
structs! {
    RateLimit { model, allows, scope, when_limited };
    Allowed { counts, amount, renewal };
    CountedTokens { input, cached, output } => if_set { max_tokens };
    ApiErrors { rate, timeout_rate, timeout, outage };
    Outage { every, lasts };
    RetryPolicy { attempts, backoff, jitter, budget };
    Backoff { first, longest };
    QuotaSpec {} => if_set { every, cost, used, resets };
    ServerSpec { model, server };
    SharedServer { slots, contention };
}
enums! {
    CountedUse { Requests, Tokens };
    Renewal { Bucket { burst }, Window { every } };
    LimitScope { Team, Agent };
    WhenLimited { Error, Wait };
    Jitter { Full, Equal, None };
}

// Reviews and votes.
structs! {
    QualityControl { verification, propagation };
    Verification { by, at, recall, false_positives, recall_decay, cost };
    Agreement { vote, of, options, difficulty, correlation };
    Difficulty { easy, p_easy, p_hard };
    ErrorCorrelation { rho, by };
}
enums! {
    Verifier { Author, Peer, Lead, Panel(members) };
    VerifiedAt { Each, End };
    VoteRule { Majority, Plurality, Unanimity, Quorum(votes), Judge, FirstRight };
    CorrelatedBy { CommonCause, Beta, Copying };
}

// Coding agents.
structs! {
    LoopSettings { agents, efforts, setup, teamwork } => if_set { pace };
    ToolLoop { calls, call_time, tokens_per_second, output, tool_time, pace_spread, job_spread, context, growth,
        first_cached, cache_miss, uncached, cache_lifetime, compact_at, compact_to, compact_time, compact_output,
        keep_context, orientation } => if_set { cache_min_tokens } without surcharges;
    Efforts { listed, common, job_spread, task_spread };
    Effort { seconds, calls, scale };
    Teamwork { join, talk, integrate, resolve, plan, report, all_integrate, spread, dispatch, spawn, spawn_next,
        synthesis, subagent_cached, chatter, file_conflict, coupled_conflict, unknown_conflict, unknown_overlap };
}
enums! {
    Setup { Worktrees, Peers, Subagents, Teammates };
}

// The parts of a profile.
structs! {
    ReadingSpeed { input, cached };
    Variation { run, agent, round, call };
    Tokens { system, board_per_task, per_message, briefing, reads_dependencies, per_artifact, history_limit, verbosity,
        overhead, cached_share, cache_lifetime };
    Batching { tasks, unowned, ahead };
    Fallibility { error_rate, detection, conflict_probability, premature_completion, no_progress, orphan_rate, lease,
        crash_rate, recovery, half_crash, duplicate_spawn, stall_rate, stall, omission, equivocation };
    Prices { input, cache_write, cached_input, output };
    Learned { envelope, accuracy, teams };
    Envelope { agents, tasks, parallel_fraction, context };
    Accuracy { against, architecture, agents, cells, figures };
    TeamGroup { architecture, name, speedups };
}
enums! {
    Dist { Constant(value), Uniform { low, high }, Exponential { mean }, Lognormal { mu, sigma },
        Gamma { shape, scale }, Weibull { shape, scale }, Empirical(values) };
    Latency { Tokens { ttft, tokens_per_second }, Recorded, PerTask { task, idle } };
    SpreadOf { Task, Attempt };
    BatchSize { Fixed(tasks), All, Guided, Drawn(tasks) };
}

// The parts of a learned policy.
structs! {
    RecordedCall { observation, writes, rewrites, other_files, common_files, files, claims, completes, finishes_claims,
        is_truncated, latency_s, log_residual, tests_s, tests, has_failed, output_tokens };
    Observation { tasks, total, done_begun, finished, idle, is_first };
    Trajectory { first, calls, call_model, work, is_dealt, weight, run, agents, run_effect, left_some };
    WorkKey { shape, files };
    CallModel { idle_s, base_s, per_file_s, spread_small, spread_large, run_effect_sd, common, longest_s, files_a_reply,
        tokens_per_second, prompt_tokens, board_tokens, test_tokens, window };
}
enums! {
    ContextWindow { Messages(count), WholeHistory, Mean };
}
