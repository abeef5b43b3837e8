//! Results of `brooks check`, for people and for CI servers.

pub mod check;
pub(super) mod check_curves;
pub mod github;
#[cfg(feature = "cli")]
pub mod junit;
