//! Provider of the models as a scenario describes it: errors, rate limits, retries.

pub use crate::calls::CountedTokens;
use crate::engine::{Dist, Time};
use crate::team::model_name;
use crate::workload::{Script, ScriptStep};

/// Rules of the provider. The default never fails and has no limit.
#[derive(Clone, Debug, PartialEq, Default)]
pub struct Provider {
    /// Rate limits, in the order of the scenario. A call must pass all that apply to its agent.
    pub limits: Vec<RateLimit>,
    /// Failures of calls.
    pub errors: ApiErrors,
    /// Reaction of the clients to a failure.
    pub retry: RetryPolicy,
    /// The tokens that each of the limits counts.
    #[doc(hidden)]
    pub counting: TokenCounting,
    /// The usage windows of a subscription.
    #[doc(hidden)]
    pub quotas: Vec<QuotaSpec>,
    /// The profile, or the model of a workflow, whose calls `errors` hit. With `None`, they hit all calls.
    pub failing_model: Option<String>,
    /// After a refusal by a rate limit, the client pauses until the limits would admit the call, instead of backing
    /// off. The reader of scenarios leaves this off if no limit refuses calls.
    pub obeys_retry_after: bool,
}

impl Provider {
    /// The longest `Retry-After` that a client obeys. The Python package of OpenAI (3.77) accepts up to two minutes, and
    /// that of Anthropic (2.25) any pause.
    pub const LONGEST_RETRY_AFTER: Time = Time::from_us(120_000_000);

    /// Returns true if a rate limit refuses the calls that exceed it, instead of holding them back.
    pub fn refuses_calls(&self) -> bool {
        self.limits.iter().any(|limit| limit.when_limited == WhenLimited::Error)
    }

    /// Returns true if a call can fail or be held up by a rate limit. Quotas are not considered.
    pub fn can_fail(&self) -> bool {
        !self.limits.is_empty() || self.errors != ApiErrors::default()
    }
}

/// A usage window of a subscription.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct QuotaSpec {
    /// The length of a window.
    pub every: Time,
    /// The use that a window allows, at the scenario's prices.
    pub cost: f64,
    /// The share of the current window that is spent at the start.
    pub used: f64,
    /// The end of the current window. With `None`, a partly used window has only just opened, and an unused window
    /// opens with the first call.
    pub resets: Option<Time>,
}

/// Limit on the calls of a team, or of each agent.
#[derive(Clone, Debug, PartialEq)]
pub struct RateLimit {
    /// Name of the profile, or of a workflow's model, whose calls are counted. With `None`, all calls are.
    pub model: Option<String>,
    /// The amounts that the limit allows, such as requests per minute and tokens per minute. There is at least one.
    pub allows: Vec<Allowed>,
    /// Whether the limit applies to the whole team or to each agent.
    pub scope: LimitScope,
    /// What happens to a call that exceeds the limit.
    pub when_limited: WhenLimited,
}

impl RateLimit {
    /// Returns which models of a workflow match the limit's `model`, or `None` if no model matches.
    #[doc(hidden)]
    pub fn models_in(&self, script: &Script) -> Option<LimitedModels> {
        LimitedModels::named(self.model.as_ref()?, script)
    }

    /// Returns true if the limit counts all calls of this profile.
    #[doc(hidden)]
    pub fn covers(&self, profile: &str) -> bool {
        self.model.as_ref().is_none_or(|name| name == profile)
    }
}

/// For each model of a workflow, whether a rate limit or the provider's errors apply to its calls.
#[derive(Clone, Debug)]
pub struct LimitedModels(Vec<bool>);

impl LimitedModels {
    /// Returns the models of a workflow that match `name`, or `None` if no model matches.
    pub fn named(name: &str, script: &Script) -> Option<LimitedModels> {
        let is_named: Vec<bool> = script.models.iter().map(|model| model_name::is_same(name, model)).collect();
        if is_named.contains(&true) { Some(LimitedModels(is_named)) } else { None }
    }

    /// Returns true if this step calls one of the models.
    pub fn include(&self, step: &ScriptStep) -> bool {
        step.model.is_some_and(|model| self.0[model as usize])
    }
}

/// An allowance: how many calls or tokens a rate limit permits in a period.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Allowed {
    /// Quantity that is counted.
    pub counts: CountedUse,
    /// The maximum per minute, or per window.
    pub amount: u64,
    /// How a used allowance becomes available again.
    pub renewal: Renewal,
}

/// Quantity that a rate limit counts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CountedUse {
    /// Calls.
    Requests,
    /// Tokens. By default these are the output tokens, and the input tokens that are not read from the prompt cache.
    Tokens,
}

/// Says which tokens each allowance counts. Only the allowances that differ from [`CountedTokens::DEFAULT`] are stored.
/// The key is the limit's index in [`Provider::limits`] and the allowance's index in [`RateLimit::allows`].
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct TokenCounting(Vec<((usize, usize), CountedTokens)>);

impl TokenCounting {
    /// Records which tokens an allowance counts. `limit` and `allowance` are indices.
    pub fn set(&mut self, limit: usize, allowance: usize, counted: CountedTokens) {
        if counted != CountedTokens::DEFAULT {
            self.0.push(((limit, allowance), counted));
        }
    }

    /// Returns the allowances that differ from the default, each with its key.
    pub fn entries(&self) -> &[((usize, usize), CountedTokens)] {
        &self.0
    }

    /// Returns which tokens an allowance counts. `limit` and `allowance` are indices.
    pub fn get(&self, limit: usize, allowance: usize) -> CountedTokens {
        for &(key, counted) in &self.0 {
            if key == (limit, allowance) {
                return counted;
            }
        }
        CountedTokens::DEFAULT
    }
}

/// How a used allowance becomes available again.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Renewal {
    /// Token bucket: filled at a constant rate, and never above `burst`.
    Bucket {
        /// Capacity of the bucket.
        burst: u64,
    },
    /// A window, such as a five-hour limit. It opens with the first call after the previous window, and its end
    /// restores the allowance.
    Window {
        /// Length of the window.
        every: Time,
    },
}

/// Calls that share a rate limit.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum LimitScope {
    /// All calls of the team, as with one shared account.
    #[default]
    Team,
    /// The calls of one agent, as with one account per agent.
    Agent,
}

/// Reaction to a call that exceeds a rate limit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WhenLimited {
    /// The provider refuses the call (429), and the client retries.
    Error,
    /// The client holds the call back until it passes, in order of arrival.
    Wait,
}

/// Failures of calls.
#[derive(Clone, Debug, PartialEq, Default)]
pub struct ApiErrors {
    /// Probability that a call fails at once.
    pub rate: f64,
    /// Probability that a call is never answered.
    pub timeout_rate: f64,
    /// Time after which the client abandons a call without an answer.
    pub timeout: Time,
    /// Times at which every call fails.
    pub outage: Option<Outage>,
}

/// Outages of the provider, the same for the whole team.
#[derive(Clone, Debug, PartialEq)]
pub struct Outage {
    /// Seconds between the end of one outage and the start of the next. The first outage is timed from the run's start.
    pub every: Dist,
    /// Seconds that an outage lasts.
    pub lasts: Dist,
}

/// Retries of failed calls.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RetryPolicy {
    /// Attempts of a call, the first included.
    pub attempts: u32,
    /// Pause before each retry.
    pub backoff: Backoff,
    /// Random part of the pause.
    pub jitter: Jitter,
    /// The maximum ratio of retries to the team's calls. A value of 1 means no limit.
    pub budget: f64,
}

impl Default for RetryPolicy {
    fn default() -> RetryPolicy {
        RetryPolicy { attempts: 3, backoff: Backoff::default(), jitter: Jitter::Full, budget: 1.0 }
    }
}

/// Truncated exponential back-off: the pause doubles with each attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Backoff {
    /// Pause after the first attempt.
    pub first: Time,
    /// Longest pause. If it equals `first`, the pause is constant.
    pub longest: Time,
}

impl Default for Backoff {
    fn default() -> Backoff {
        Backoff { first: Time::from_us(1_000_000), longest: Time::from_us(60_000_000) }
    }
}

impl Backoff {
    /// Returns the pause after an attempt, counted from 1, before jitter.
    pub fn after(self, attempt: u32) -> Time {
        // The cap keeps the shift within 128 bits.
        let doublings = attempt.saturating_sub(1).min(63);
        let doubled = u128::from(self.first.as_us()) << doublings;
        Time::from_us(u64::try_from(doubled).unwrap_or(u64::MAX)).min(self.longest)
    }
}

/// Random part of a pause (M. Brooker, "Exponential Backoff And Jitter", AWS Architecture Blog 2015).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Jitter {
    /// The whole pause is random: uniform between 0 and the back-off.
    Full,
    /// Half of the pause is fixed, and the other half is random.
    Equal,
    /// No jitter: clients that failed together come back together.
    None,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_back_off_doubles_up_to_its_longest_pause() {
        let seconds = |backoff: Backoff| [1, 2, 3, 6, 7, 8, 64, u32::MAX].map(|attempt| backoff.after(attempt).as_us());
        let growing = [1, 2, 4, 32, 60, 60, 60, 60].map(|seconds| seconds * 1_000_000);
        assert_eq!(seconds(Backoff::default()), growing);
        let constant = Backoff { first: Time::from_us(5), longest: Time::from_us(5) };
        assert_eq!(seconds(constant), [5; 8]);
    }
}
