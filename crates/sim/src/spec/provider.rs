//! The provider of the models.

use crate::engine::Time;
use crate::team::provider::TokenCounting;
use crate::team::settings::settings;
use crate::team::{ApiErrors, RateLimit, RetryPolicy, WhenLimited};

settings! {
    /// The sections `rate_limits`, `api_errors`, `retry` and `quotas`. The default never fails and has no limit.
    #[derive(Clone, Default, PartialEq)]
    #[doc(hidden)]
    pub struct ProviderSpec {
        /// The rate limits. A call must pass every limit that applies to its agent.
        pub limits: Vec<RateLimit>,
        /// The tokens that each of the limits counts.
        pub counting: TokenCounting,
        pub errors: ApiErrors,
        pub retry: RetryPolicy,
        pub quotas: Vec<QuotaSpec>,
        /// The profile, or the model of a workflow, whose calls `errors` hit. With `None`, they hit all calls.
        pub failing_model: Option<String>,
        /// After a refusal by a rate limit, the client pauses until the limits would admit the call, instead of backing
        /// off. The reader of scenarios leaves this off if no limit refuses calls.
        pub obeys_retry_after: bool,
    }
}

settings! {
    /// A usage window of a subscription.
    #[derive(Clone, Copy, Default, PartialEq)]
    #[doc(hidden)]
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
}

impl ProviderSpec {
    /// The longest `Retry-After` that a client obeys. The Python package of OpenAI (3.77) accepts up to two minutes, and
    /// that of Anthropic (2.25) any pause.
    pub const LONGEST_RETRY_AFTER: Time = Time::from_us(120_000_000);

    /// Returns true if a rate limit refuses the calls that exceed it, instead of holding them back.
    pub fn refuses_calls(&self) -> bool {
        self.limits.iter().any(|limit| limit.when_limited == WhenLimited::Error)
    }

    /// Returns true if a call can fail or be held up by a rate limit. Quotas are not considered.
    pub(crate) fn can_fail(&self) -> bool {
        !self.limits.is_empty() || self.errors != ApiErrors::default()
    }
}
