//! Compares a sweep with measurements.
//!
//! - `points` turns a table into means at the points of the sweep, before the sweep runs. It uses `recordings`,
//!   `columns`, `matching`, `endings`, `setups` and `means`.
//! - `added_sizes` simulates the measured team sizes that the sweep lacks.
//! - `comparison` matches the means to the simulated rows, and `agreement` summarises the errors.
//! - `advice` checks the advised team against the measurements.
//! - `paper`, `paper_gap` and `paper_headline` check the findings of arXiv 2603.12229.

mod added_sizes;
mod advice;
mod agreement;
mod columns;
mod comparison;
mod endings;
mod matching;
mod means;
mod metrics;
mod paper;
mod paper_gap;
mod paper_headline;
mod points;
mod recordings;
mod setups;

#[doc(hidden)]
pub use advice::{Contradiction, MeasuredAdvice, MeasuredRivals, RivalBasis, ScaledValue};
#[doc(hidden)]
pub use agreement::{Agreement, OtherSpeedup};
pub(crate) use comparison::relative_error;
#[doc(hidden)]
pub use comparison::{MeasuredComparison, MetricError, SetupError};
#[doc(hidden)]
pub use matching::LeftOutTeam;
#[doc(hidden)]
pub use metrics::{COMPLETION, SPEEDUP, TIME, TOKEN_MULTIPLIER, TOKENS, simulated};
#[doc(hidden)]
pub use paper::{CENTRALIZED, DECENTRALIZED, FindingScore, PAPER_FRACTIONS, PaperReproduction, PaperTeams, SideBySide};
#[doc(hidden)]
pub use paper_gap::PaperGap;
#[doc(hidden)]
pub use paper_headline::PaperHeadline;
#[doc(hidden)]
pub use points::MeasuredPoints;
