//! Compares two recordings of an application's requests. The commands `check` and `diff` both report the result. An
//! overview is in docs/model/statistics.md.
//!
//! A step is a role or a tool that a request calls. The standard time of a call is the time that it would take if the
//! model had been equally fast in both recordings. The comparison has these stages:
//!
//! | stage | file |
//! |---|---|
//! | pair the requests | `sample`, `pairing`, `renames` |
//! | give each call a cost and a standard time | `billing`, `standard_times` |
//! | compute each figure for each request | `steps`, `speeds` and `totals` |
//! | test all figures at once | `permutation` |
//! | test the failures, and bound the rise in the totals of a request | `failures`, `shift` |
//! | examine requests without a partner, and which steps the requests go through | `doubts` |
//! | look for requests that call a step far more often than before | `runaways` |
//! | decide whether the check passes | `comparison` |
//!
//! Two more files serve only `check`. `warm_cache` discounts additional hits in the provider's prompt cache, and
//! `migration` infers which replies of an old baseline were cut off at the token limit.

mod billing;
mod comparison;
mod doubts;
mod failures;
mod finding;
mod migration;
mod observed;
mod pairing;
mod permutation;
mod renames;
mod runaways;
mod sample;
mod shift;
mod speeds;
mod standard_times;
mod steps;
mod totals;
mod warm_cache;

pub use billing::PriceOf;
pub use comparison::{RequestComparison, StepRow};
pub use doubts::advice_on_doubt;
pub(super) use failures::{p_of_more_failures, shift_of_share};
pub use finding::{Certainty, StepFinding, StepMetric};
pub(super) use migration::infer_cut_offs;
pub(super) use pairing::{have_scatter, scatter_exceeds};
pub(super) use shift::Shift;
pub use totals::{RiseBound, Tolerances};
pub use warm_cache::compare_resent;
