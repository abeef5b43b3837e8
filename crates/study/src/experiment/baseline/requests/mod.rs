//! Two recordings of an application, compared step by step. `check` and `diff` both read the result. The rules are in
//! docs/mechanisms/statistics.md.
//!
//! | step | file |
//! |---|---|
//! | pair the requests, and give each call a cost and a standard time | `sample`, `renames` |
//! | make a column of each figure | `steps`, `speeds` and `totals` |
//! | test all columns at once | `permutation` |
//! | test the failures, and bound the totals | `failures`, `shift` |
//! | examine requests without a partner, and the mix of routes | `doubts` |
//! | look for loops that run away | `runaways` |
//! | decide | `comparison` |
//! | for a check, discount a warmer cache and complete an older baseline | `warm_cache`, `cut_offs` |

mod comparison;
mod cut_offs;
mod doubts;
mod failures;
mod finding;
mod permutation;
mod renames;
mod runaways;
mod sample;
mod shift;
mod speeds;
mod steps;
mod totals;
mod warm_cache;

#[doc(hidden)]
pub use comparison::{RequestComparison, StepRow};
#[doc(hidden)]
pub use cut_offs::infer_cut_offs;
#[doc(hidden)]
pub use doubts::RequestDoubt;
#[doc(hidden)]
pub use finding::{Certainty, StepFigure, StepFinding};
#[doc(hidden)]
pub use totals::{RiseBound, Tolerances};
#[doc(hidden)]
pub use warm_cache::compare_resent;
