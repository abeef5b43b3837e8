//! The rate limits that were fitted to the log of a worker pool. They apply unless the scenario states `rate_limits`.
//!
//! The workers of such a log retried until they got through. So its limits hold calls back instead of failing them.

use crate::scenario::syntax::node::Node;
use crate::team::{Allowed, CountedUse, LimitScope, RateLimit, Renewal, WhenLimited};
use crate::trace::pool::FittedLimit;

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
