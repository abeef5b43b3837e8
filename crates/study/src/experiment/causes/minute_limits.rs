//! The amounts of a team's rate limit, for the description of its job.

use crate::experiment::causes::trial::Trial;
use crate::team::{CountedUse, LimitScope, Renewal};

/// Returns what the whole team may use in a minute, each amount with its unit, such as `(50, "request")`. It is empty
/// unless the team has exactly one limit, which counts all calls.
pub(super) fn of_team(team: &Trial) -> Vec<(u64, &'static str)> {
    let provider = &team.rules.provider;
    let [limit] = &provider.limits[..] else { return Vec::new() };
    if limit.model.is_some() || limit.scope != LimitScope::Team {
        return Vec::new();
    }

    let mut amounts = Vec::new();
    for (place, allowed) in limit.allows.iter().enumerate() {
        let counted = provider.counting.get(0, place);
        let unit = match allowed.counts {
            CountedUse::Requests => "request",
            CountedUse::Tokens if !counted.input => "output token",
            CountedUse::Tokens if !counted.output => "input token",
            CountedUse::Tokens => "token",
        };
        if matches!(allowed.renewal, Renewal::Bucket { .. }) {
            amounts.push((allowed.amount, unit));
        }
    }
    amounts
}
