//! The rate limits that come with the log of a worker pool: those fitted to its refusals, and those that the provider
//! stated in its responses. They apply unless the scenario states `rate_limits`.
//!
//! The workers of such a log retried until they got through. So its limits hold calls back instead of failing them.

use crate::scenario::syntax::node::Node;
use crate::team::provider::{CountedTokens, TokenCounting};
use crate::team::{Allowed, CountedUse, LimitScope, RateLimit, Renewal, WhenLimited};
use crate::trace::maker::Maker;
use crate::trace::pool::{FittedLimit, LimitUnit, StatedLimit, WorkerPool};

const KEY: &str = "rate_limits";

/// Returns true if a document sets or sweeps at least one rate limit.
pub(in crate::scenario) fn states_limit(root: &Node) -> bool {
    let axes = root.key("sweep").map_or(&[][..], Node::entries);
    root.key(KEY).is_some_and(|limits| !limits.items().is_empty())
        || axes.iter().any(|(axis, _)| axis.name.starts_with(KEY))
}

/// Makes calls wait at each of the document's `limits` that does not say what happens to them.
pub(in crate::scenario) fn wait_by_default(root: &Node, limits: &mut [RateLimit]) {
    for (limit, node) in limits.iter_mut().zip(root.key(KEY).map_or(&[][..], Node::items)) {
        if node.key("when_limited").is_none() {
            limit.when_limited = WhenLimited::Wait;
        }
    }
}

/// Returns a fitted limit on the calls of one profile, or on all calls.
pub(in crate::scenario) fn rate_limit(fitted: FittedLimit, profile: Option<String>) -> RateLimit {
    let renewal = Renewal::Bucket { burst: fitted.burst };
    RateLimit {
        model: profile,
        allows: vec![Allowed { counts: CountedUse::Requests, amount: fitted.per_minute, renewal }],
        scope: LimitScope::Team,
        when_limited: WhenLimited::Wait,
    }
}

/// Returns the limits of a pool: one for each model whose provider stated any, and then the fitted one. Records which
/// tokens they count in `counting`.
pub(in crate::scenario) fn of_pool(pool: &WorkerPool, counting: &mut TokenCounting) -> Vec<RateLimit> {
    let mut limits = Vec::new();
    for of_model in pool.stated_limits().chunk_by(|one, next| one.model == next.model) {
        let mut allows = Vec::new();
        for stated in of_model {
            let counts = if stated.unit == LimitUnit::Requests {
                CountedUse::Requests
            } else {
                counting.set(limits.len(), allows.len(), counted_tokens(stated));
                CountedUse::Tokens
            };
            let amount = stated.per_minute;
            allows.push(Allowed { counts, amount, renewal: Renewal::Bucket { burst: amount } });
        }
        let model = Some(of_model[0].model.clone());
        limits.push(RateLimit { model, allows, scope: LimitScope::Team, when_limited: WhenLimited::Wait });
    }
    limits.extend(pool.limit.map(|fitted| rate_limit(fitted, None)));
    limits
}

/// Returns the minutes that the tightest of the stated limits needs to supply what a recorded run used.
pub(crate) fn minutes_at_stated_limits(pool: &WorkerPool) -> Option<f64> {
    let minutes = pool.stated_limits().iter().map(|limit| limit.minutes_used(counted_tokens(limit).cached));
    minutes.reduce(f64::max).filter(|minutes| *minutes > 0.0)
}

fn counted_tokens(limit: &StatedLimit) -> CountedTokens {
    let counted = Maker::counted_tokens(&limit.model, limit.unit.counts_input(), limit.unit.counts_output());
    // The calls of a pool have no `max_tokens`.
    CountedTokens { max_tokens: false, ..counted }
}

/// Returns the limits that profiles bring. `profiles` are the names of all profiles in use, each with its limit.
pub(in crate::scenario) fn of_profiles(profiles: &[(&str, Option<FittedLimit>)]) -> Vec<RateLimit> {
    let has_one_name = profiles.windows(2).all(|pair| pair[0].0 == pair[1].0);
    let mut limits: Vec<RateLimit> = Vec::new();
    for &(name, fitted) in profiles {
        let Some(fitted) = fitted else { continue };
        let limit = rate_limit(fitted, (!has_one_name).then(|| name.to_owned()));
        if limits.iter().all(|earlier| earlier.model != limit.model) {
            limits.push(limit);
        }
    }
    limits
}
