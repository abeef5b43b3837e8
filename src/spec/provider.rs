//! The provider of the models.

use crate::engine::Time;
use crate::team::provider::TokenCounting;
use crate::team::settings::settings;
use crate::team::{ApiErrors, RateLimit, RetryPolicy};

settings! {
    /// The sections `rate_limits`, `api_errors`, `retry` and `quotas`. The default never fails and has no limit.
    #[derive(Clone, Default, PartialEq)]
    pub(crate) struct ProviderSpec {
        /// A call must pass all that apply to its agent.
        pub(crate) limits: Vec<RateLimit>,
        /// The tokens that each of the limits counts.
        pub(crate) counting: TokenCounting,
        pub(crate) errors: ApiErrors,
        pub(crate) retry: RetryPolicy,
        pub(crate) quotas: Vec<QuotaSpec>,
    }
}

settings! {
    /// A usage window of a subscription.
    #[derive(Clone, Copy, Default, PartialEq)]
    pub(crate) struct QuotaSpec {
        pub(crate) every: Time,
        /// The use that a window allows, at the scenario's prices.
        pub(crate) cost: f64,
        /// The share of the current window that is spent at the start.
        pub(crate) used: f64,
        /// The end of the current window. `None`: it has only just opened, or opens with the first call if it is unused.
        pub(crate) resets: Option<Time>,
    }
}

impl ProviderSpec {
    /// Returns true if a call can fail or be held up.
    pub(crate) fn can_fail(&self) -> bool {
        !self.limits.is_empty() || self.errors != ApiErrors::default()
    }
}
