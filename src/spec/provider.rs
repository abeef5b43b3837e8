//! The provider of the models.

use crate::team::provider::TokenCounting;
use crate::team::settings::settings;
use crate::team::{ApiErrors, RateLimit, RetryPolicy};

settings! {
    /// The sections `rate_limits`, `api_errors` and `retry`. The default never fails and has no limit.
    #[derive(Clone, Default, PartialEq)]
    pub(crate) struct ProviderSpec {
        /// A call must pass all that apply to its agent.
        pub(crate) limits: Vec<RateLimit>,
        /// The tokens that each of the limits counts.
        pub(crate) counting: TokenCounting,
        pub(crate) errors: ApiErrors,
        pub(crate) retry: RetryPolicy,
    }
}

impl ProviderSpec {
    /// Returns true if a call can fail or be held up.
    pub(crate) fn can_fail(&self) -> bool {
        !self.limits.is_empty() || self.errors != ApiErrors::default()
    }
}
