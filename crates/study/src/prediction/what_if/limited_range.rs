//! Narrows the range of a predicted time under a rate limit, which holds however fast the real agents are.

use crate::engine::SECONDS_PER_MINUTE;
use crate::experiment::PointResult;
use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::team::provider::CountedTokens;
use crate::team::{CountedUse, LimitScope, Renewal};
use crate::workload::Script;

/// Narrows the `range` around the `mean` time of a row whose calls and tokens are the same in every real run.
pub(super) fn narrow(range: (f64, f64), mean: f64, row: &PointResult, scenario: &Scenario) -> (f64, f64) {
    let least = least_seconds(row, scenario);
    if least <= 0.0 {
        return range;
    }

    // Slower agents do not wait longer for the limit, so only the rest of their time grows.
    let (low, high) = range;
    let growing_share = 1.0 - row.shares.cause("backoff");
    (low.max(least.min(mean)), mean + growing_share * (high - mean))
}

/// Returns the time that the limits on all calls of the team need to admit a run.
fn least_seconds(row: &PointResult, scenario: &Scenario) -> f64 {
    let spec = Spec::of(scenario);
    let provider = &spec.rules.provider;
    if spec.graph.script().is_some_and(Script::has_embeddings) {
        return 0.0;
    }

    let mut least = 0.0_f64;
    for (index, limit) in provider.limits.iter().enumerate() {
        if limit.model.is_some() || limit.scope != LimitScope::Team {
            continue;
        }
        for (place, allowed) in limit.allows.iter().enumerate() {
            let Renewal::Bucket { burst } = allowed.renewal else { continue };
            let used = match allowed.counts {
                CountedUse::Requests => row.served_calls().unwrap_or(0.0),
                CountedUse::Tokens => counted_tokens(row, scenario, provider.counting.get(index, place)),
            };
            least = least.max(SECONDS_PER_MINUTE * (used - burst as f64) / allowed.amount as f64);
        }
    }
    least
}

fn counted_tokens(row: &PointResult, scenario: &Scenario, counted: CountedTokens) -> f64 {
    let [input, output] =
        ["input_tokens", "output_tokens"].map(|name| row.metric(name).map_or(0, |tokens| tokens.mean as u32));

    // A row does not say how much of its input was cached, so all of it may have been.
    let mut tokens = scenario.team.iter().map(|agent| &agent.profile.tokens);
    let may_cache = tokens.any(|tokens| tokens.cached_share > 0.0 || tokens.cache_lifetime.is_some());
    counted.count(input, if may_cache { input } else { 0 }, output) as f64
}
