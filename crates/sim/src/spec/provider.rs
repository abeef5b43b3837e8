//! The provider of the models.

use crate::engine::Time;
use crate::team::provider::TokenCounting;
use crate::team::settings::settings;
use crate::team::{ApiErrors, RateLimit, RetryPolicy};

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
    /// Returns true if a call can fail or be held up by a rate limit. Quotas are not considered.
    pub(crate) fn can_fail(&self) -> bool {
        !self.limits.is_empty() || self.errors != ApiErrors::default()
    }
}
