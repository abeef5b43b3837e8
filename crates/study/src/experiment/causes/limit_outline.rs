//! The provider's limits on a team, for the description of its job.

use crate::engine::Time;
use crate::experiment::causes::trial::Trial;
use crate::team::provider::CountedTokens;
use crate::team::{Allowed, CountedUse, LimitScope, Renewal};

const SECOND: Time = Time::from_us(1_000_000);
const SECONDS_PER_MINUTE: u64 = 60;
const MINUTE: Time = Time::from_us(SECONDS_PER_MINUTE * SECOND.as_us());

/// All limits of one kind and one scope.
#[derive(Clone, Debug, PartialEq)]
pub struct LimitOutline {
    /// The key of the cause that they are: `rate_limit`, `quota` or `concurrency_cap`.
    pub cause: &'static str,
    pub scope: LimitScope,
    /// Empty if amounts cannot describe the limits, for example because one of them counts only some calls.
    pub amounts: Vec<LimitAmount>,
}

/// One allowance, such as 50 requests a minute.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct LimitAmount {
    pub amount: u64,
    /// What is counted, in the singular.
    pub unit: &'static str,
    /// `None` for a limit on concurrent calls.
    pub period: Option<Time>,
}

/// Returns the limits of a team. Lifted limits are left out.
pub(super) fn of_team(team: &Trial) -> Vec<LimitOutline> {
    let provider = &team.scenario.mechanisms.provider;
    let mut outlines = Vec::new();
    for (index, limit) in provider.limits.iter().enumerate() {
        for (place, &allowed) in limit.allows.iter().enumerate() {
            let cause = if matches!(allowed.renewal, Renewal::Window { .. }) { "quota" } else { "rate_limit" };
            let amount = limit.model.is_none().then(|| amount_of(allowed, provider.counting.get(index, place)));
            add(&mut outlines, cause, limit.scope, amount);
        }
    }

    // The windows of a subscription count money.
    if !provider.quotas.is_empty() {
        add(&mut outlines, "quota", LimitScope::Team, None);
    }

    for cap in team.scenario.resources.iter().filter(|resource| resource.service.is_none()) {
        let amount = LimitAmount { amount: cap.capacity.into(), unit: "call", period: None };
        add(&mut outlines, "concurrency_cap", LimitScope::Team, (cap.share >= 1.0).then_some(amount));
    }
    outlines
}

/// Adds an amount to the outline of its kind. One unknown amount makes all amounts of that outline unknown.
fn add(outlines: &mut Vec<LimitOutline>, cause: &'static str, scope: LimitScope, amount: Option<LimitAmount>) {
    let Some(outline) = outlines.iter_mut().find(|outline| outline.cause == cause && outline.scope == scope) else {
        outlines.push(LimitOutline { cause, scope, amounts: Vec::from_iter(amount) });
        return;
    };
    match amount {
        Some(amount) if !outline.amounts.is_empty() => outline.amounts.push(amount),
        _ => outline.amounts.clear(),
    }
}

fn amount_of(allowed: Allowed, counted: CountedTokens) -> LimitAmount {
    let unit = match allowed.counts {
        CountedUse::Requests => "request",
        CountedUse::Tokens if !counted.input => "output token",
        CountedUse::Tokens if !counted.output => "input token",
        CountedUse::Tokens => "token",
    };
    let (amount, period) = match allowed.renewal {
        Renewal::Window { every } => (allowed.amount, every),
        Renewal::Bucket { .. } => per_second(allowed).map_or((allowed.amount, MINUTE), |amount| (amount, SECOND)),
    };
    LimitAmount { amount, unit, period: Some(period) }
}

/// Returns the amount per second of a bucket that holds just one second's amount, as `--rate-limit 5/s` makes it.
pub(super) fn per_second(allowed: Allowed) -> Option<u64> {
    let Renewal::Bucket { burst } = allowed.renewal else { return None };
    (burst.checked_mul(SECONDS_PER_MINUTE) == Some(allowed.amount)).then_some(burst)
}

/// Returns the limits that all `jobs` have, with amounts only where these are the same in all.
pub(crate) fn common_limits(jobs: &[&[LimitOutline]]) -> Vec<LimitOutline> {
    let mut common = jobs.first().copied().unwrap_or_default().to_vec();
    for limits in jobs {
        common.retain(|known| limits.iter().any(|limit| limit.cause == known.cause && limit.scope == known.scope));
        for known in common.iter_mut().filter(|known| !limits.contains(known)) {
            known.amounts.clear();
        }
    }
    common
}
