//! Reads the items of `rate_limits` as limits and their allowances.
//!
//! An allowance is an amount of requests or tokens that is renewed continuously (a token bucket) or once in each window.
//! An item is one limit, unless it has both kinds: its buckets then refuse calls, while calls wait for its windows. Such
//! windows become a limit of their own after those of all items, so that an item and its limit have the same index.

use crate::engine::Time;
use crate::problem::quantity;
use crate::scenario::syntax::node::Node;
use crate::team::provider::CountedTokens;
use crate::team::{Allowed, CountedUse, LimitScope, RateLimit, Renewal, WhenLimited};

/// The word for all models.
pub(super) const ANY: &str = "any";

const HOUR: Time = Time::from_us(3_600_000_000);
const DAY: Time = Time::from_us(86_400_000_000);

/// The keys that state a window of a fixed length.
pub(crate) const WINDOW_KEYS: [(&str, CountedUse, Time); 4] = [
    ("requests_per_hour", CountedUse::Requests, HOUR),
    ("tokens_per_hour", CountedUse::Tokens, HOUR),
    ("requests_per_day", CountedUse::Requests, DAY),
    ("tokens_per_day", CountedUse::Tokens, DAY),
];

/// Returns true if a key or its path states an amount per minute, per hour or per day.
pub(in crate::scenario) fn is_amount_key(path: &str) -> bool {
    path.ends_with("_per_minute") || WINDOW_KEYS.iter().any(|(key, ..)| path.ends_with(key))
}

/// A limit, and the item of `rate_limits` that states it.
pub(super) struct StatedLimit<'a> {
    pub(super) index: usize,
    pub(super) item: &'a Node,
    /// Empty if all amounts of the item are lifted with `none`.
    pub(super) allowances: Vec<StatedAllowance>,
    when_limited: WhenLimited,
}

/// An allowance, and the key that states it.
pub(super) struct StatedAllowance {
    pub(super) key: &'static str,
    pub(super) allowed: Allowed,
    /// The tokens that count, as far as the item says. `None` for an allowance of requests.
    pub(super) tokens: Option<CountedTokens>,
}

impl StatedLimit<'_> {
    pub(super) fn to_rate_limit(&self) -> RateLimit {
        let is_per_agent = self.item.key("scope").and_then(Node::text) == Some("agent");
        RateLimit {
            model: named_model(self.item),
            allows: self.allowances.iter().map(|allowance| allowance.allowed).collect(),
            scope: if is_per_agent { LimitScope::Agent } else { LimitScope::Team },
            when_limited: self.when_limited,
        }
    }
}

/// Returns the limits that a document states, in the order in which the simulator gets them.
pub(super) fn stated_limits(root: &Node) -> Vec<StatedLimit<'_>> {
    let mut limits = Vec::new();
    let mut further_windows = Vec::new();
    for (index, item) in root.key("rate_limits").map_or(&[][..], Node::items).iter().enumerate() {
        let (windows, buckets): (Vec<_>, Vec<_>) = allowances(item)
            .into_iter()
            .partition(|allowance| matches!(allowance.allowed.renewal, Renewal::Window { .. }));
        let stated_reaction = item.key("when_limited").and_then(Node::text).map(|reaction| match reaction {
            "wait" => WhenLimited::Wait,
            _ => WhenLimited::Error,
        });

        if buckets.is_empty() && !windows.is_empty() {
            let when_limited = stated_reaction.unwrap_or(WhenLimited::Wait);
            limits.push(StatedLimit { index, item, allowances: windows, when_limited });
            continue;
        }

        let when_limited = stated_reaction.unwrap_or(WhenLimited::Error);
        limits.push(StatedLimit { index, item, allowances: buckets, when_limited });
        if !windows.is_empty() {
            further_windows.push(StatedLimit { index, item, allowances: windows, when_limited: WhenLimited::Wait });
        }
    }
    limits.append(&mut further_windows);
    limits
}

/// Returns all allowances of an item. Those per minute come first, and requests come before tokens.
pub(super) fn allowances(item: &Node) -> Vec<StatedAllowance> {
    let cached = item.is_on("counts_cached");
    let max_tokens = item.is_on("counts_max_tokens");
    let all_tokens = CountedTokens { cached, max_tokens, ..CountedTokens::DEFAULT };

    // Each key with the tokens that it counts, and with the length of its window.
    let mut keys = vec![
        ("requests_per_minute", None, None),
        ("tokens_per_minute", Some(all_tokens), None),
        ("input_tokens_per_minute", Some(CountedTokens { output: false, max_tokens: false, ..all_tokens }), None),
        ("output_tokens_per_minute", Some(CountedTokens { input: false, cached: false, ..all_tokens }), None),
    ];
    for (key, counts, length) in WINDOW_KEYS {
        keys.push((key, (counts == CountedUse::Tokens).then_some(all_tokens), Some(length)));
    }
    if let Some(every) = item.key("every").and_then(Node::seconds).map(Time::from_secs) {
        keys.extend([("requests", None, Some(every)), ("tokens", Some(all_tokens), Some(every))]);
    }
    keys.into_iter().filter_map(|(key, tokens, window)| allowance(item, key, tokens, window)).collect()
}

/// Reads the allowance under one key, unless that is missing or lifted.
fn allowance(
    item: &Node,
    key: &'static str,
    tokens: Option<CountedTokens>,
    window: Option<Time>,
) -> Option<StatedAllowance> {
    let value = item.key(key)?;
    let (counts, amount) = match tokens {
        Some(_) => (CountedUse::Tokens, token_count(value)?),
        None => (CountedUse::Requests, value.integer()?),
    };
    let renewal = match (window, counts) {
        (Some(every), _) => Renewal::Window { every },
        (None, CountedUse::Tokens) => Renewal::Bucket { burst: amount },
        (None, CountedUse::Requests) => {
            Renewal::Bucket { burst: item.key("burst").and_then(Node::integer).unwrap_or(amount) }
        }
    };
    Some(StatedAllowance { key, allowed: Allowed { counts, amount, renewal }, tokens })
}

/// Reads a number of tokens, which may be written as text such as `200k`.
fn token_count(node: &Node) -> Option<u64> {
    let size = node.text().map_or_else(|| node.number(), |text| quantity::size(text).ok())?;
    Some(size.round() as u64)
}

/// Returns the value of the key `model`, unless that stands for all models.
pub(super) fn named_model(node: &Node) -> Option<String> {
    node.key("model")?.text().filter(|&model| model != ANY).map(ToOwned::to_owned)
}
