//! The texts by which a baseline identifies the mechanisms of a scenario, and a learned policy.
//!
//! Stored baselines contain hashes of these texts, so the text of a scenario must never change. The texts use the names
//! that the settings had when they were first hashed, and do not depend on how the simulator's types print.
//!
//! The mechanisms have three texts, each of which is left out if its settings have their defaults:
//!
//! 1. `Mechanisms`: the settings of model 2, all of them.
//! 2. `Extensions`: the settings that model 3 added, all of them.
//! 3. `Rules`: each later setting that is set. A new field of a section belongs here.

mod layouts;
mod profiles;
mod writer;

use crate::simulation::Scenario;
use crate::team::{FailureHandling, HardTaskSpec, LearnedPolicy, Mechanisms, Network, Provider, RequestPool};
use layouts::Listed;
use writer::{HashedText, Record, Verbatim};

/// The first text of a scenario that uses no mechanism.
const NO_MECHANISMS: &str = "Mechanisms { network: Network { topology: Mesh, delay: Constant(0.0), loss: 0.0, \
    duplicate: 0.0, reorder: 0.0, delivery: AtLeastOnce, order: Fifo, partitions: [], relays: true, \
    resend: 2000000us }, knowledge: Shared, failure: FailureHandling { detector: None, reassign: false, \
    failover: false, hedge: None, checkpoint: None, breaker: None }, provider: Provider { limits: [], \
    errors: ApiErrors { rate: 0.0, timeout_rate: 0.0, timeout: 0us, outage: None }, retry: RetryPolicy { attempts: 3, \
    backoff: Backoff { first: 1000000us, longest: 60000000us }, jitter: Full, budget: 1.0 } }, \
    quality: QualityControl { verification: None, propagation: 0.0 }, agreement: Agreement { vote: Majority, of: 1, \
    options: 1, difficulty: None, correlation: None } }";
/// The second text of such a scenario.
const NO_EXTENSIONS: &str = "Extensions { tool_loops: None, token_counting: TokenCounting([]), crashes: [], \
    checkpoint_cost: 0us, cuts: [], board: Everywhere }";
/// The third text of such a scenario.
const NO_RULES: &str = "Rules";

/// The fields that the tool loop of the stronger profile omits.
const USUAL_TOOL_LOOP: [&str; 19] = [
    "calls: Lognormal { mu: 3.4011973816621555, sigma: 0.8 }",
    "call_time: 1.7",
    "tokens_per_second: 118.0",
    "output: 430.0",
    "tool_time: 2.5",
    "pace_spread: 0.25",
    "job_spread: 0.5",
    "context: 33000.0",
    "growth: 1100.0",
    "first_cached: 0.75",
    "cache_miss: 0.0",
    "uncached: 0.0",
    "cache_lifetime: 3600.0",
    "compact_at: 167000.0",
    "compact_to: 52000.0",
    "compact_time: 66.0",
    "compact_output: 4000.0",
    "keep_context: 80000.0",
    "orientation: 4.0",
];

pub(super) fn policy_text(policy: &LearnedPolicy) -> String {
    policy.text()
}

/// Returns the texts of a scenario's mechanisms.
pub(super) fn settings_texts(scenario: &Scenario) -> Vec<String> {
    // Every struct is destructured in full, so a new field does not compile until it is written here.
    let Mechanisms {
        network,
        knowledge,
        failure,
        provider,
        quality,
        agreement,
        panel_correlation,
        has_warm_up,
        agent_model,
        crashes,
        hard_tasks,
        servers,
        requests,
        racers,
    } = &scenario.mechanisms;

    let mechanisms = Record::new("Mechanisms")
        .field("network", &network_record(network))
        .field("knowledge", knowledge)
        .field("failure", &failure_record(failure))
        .field("provider", &provider_record(provider))
        .field("quality", quality)
        .field("agreement", agreement);

    let token_counting = Record::new("TokenCounting").wrapping(&provider.counting.entries().to_vec());
    let extensions = Record::new("Extensions")
        .field("tool_loops", &agent_model.tool_loops().cloned())
        .field("token_counting", &token_counting)
        .field("crashes", crashes)
        .field("checkpoint_cost", &failure.checkpoint_cost)
        .field("cuts", &network.cuts)
        .field("board", &network.board);

    let later_provider = Record::new("ProviderSpec")
        .field_if_set("quotas", &provider.quotas)
        .field_if_set("failing_model", &provider.failing_model)
        .field_if_set("obeys_retry_after", &provider.obeys_retry_after);
    let rules = Record::new("Rules")
        .field_unless("provider", &later_provider, &["ProviderSpec"])
        .field_unless("hard_tasks", &hard_tasks_record(hard_tasks), &["HardTaskSpec"])
        .field_if_set("requests", &requests.as_ref().map(pool_text))
        .field_if_set("servers", servers)
        .field_if_set("panel_correlation", panel_correlation)
        .field_if_set("racers", &racers.as_ref().map(pool_text))
        .field_if_set("profile_extras", &profiles::profile_extras(&scenario.team))
        .field_if_set("has_warm_up", has_warm_up);

    let mut texts = vec![mechanisms.text(), extensions.text(), rules.text()];
    texts.retain(|text| ![NO_MECHANISMS, NO_EXTENSIONS, NO_RULES].contains(&text.as_str()));
    texts
}

fn network_record(network: &Network) -> Record {
    let Network {
        topology,
        delay,
        loss,
        duplicate,
        reorder,
        delivery,
        order,
        partitions,
        relays,
        resend,
        // Written in the second text.
        cuts: _,
        board: _,
    } = network;
    Record::new("Network")
        .field("topology", topology)
        .field("delay", delay)
        .field("loss", loss)
        .field("duplicate", duplicate)
        .field("reorder", reorder)
        .field("delivery", delivery)
        .field("order", order)
        .field("partitions", partitions)
        .field("relays", relays)
        .field("resend", resend)
}

fn failure_record(failure: &FailureHandling) -> Record {
    // The cost of a checkpoint is written in the second text.
    let FailureHandling { detector, reassign, failover, hedge, checkpoint, breaker, checkpoint_cost: _ } = failure;
    Record::new("FailureHandling")
        .field("detector", detector)
        .field("reassign", reassign)
        .field("failover", failover)
        .field("hedge", hedge)
        .field("checkpoint", checkpoint)
        .field("breaker", breaker)
}

fn provider_record(provider: &Provider) -> Record {
    // The other fields are written in the second and the third text.
    let Provider { limits, errors, retry, counting: _, quotas: _, failing_model: _, obeys_retry_after: _ } = provider;
    Record::new("Provider").field("limits", limits).field("errors", errors).field("retry", retry)
}

fn hard_tasks_record(hard_tasks: &HardTaskSpec) -> Record {
    let HardTaskSpec { correlation, after, stronger, stronger_loop, person, people, extra_option } = hard_tasks;
    let stronger_loop = stronger_loop.as_ref().map(|tool_loop| tool_loop.record().without(&USUAL_TOOL_LOOP));
    let stronger_cache_min_tokens = stronger.as_ref().map_or(0, |profile| profile.cache_min_tokens);

    Record::new("HardTaskSpec")
        .field_if_set("correlation", correlation)
        .field_if_set("after", after)
        .field_if_set("stronger", stronger)
        .field_if_set("stronger_loop", &stronger_loop)
        .field_if_set("person", person)
        .field_if_set("people", people)
        .field_if_set("extra_option", extra_option)
        .field_if_set("stronger_cache_min_tokens", &stronger_cache_min_tokens)
}

/// Writes the slots of one request and the size of the pool. The graph holds the arrivals, and the team the agents.
fn pool_text(pool: &RequestPool) -> Verbatim {
    Verbatim(format!("{} of {}", pool.slots, pool.agents.len()))
}
