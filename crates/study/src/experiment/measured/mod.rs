//! Compares a sweep with measurements.
//!
//! - `points` turns a table into means at the points of the sweep, before the sweep runs. It uses `recordings`,
//!   `columns`, `matching`, `endings`, `setups` and `means`.
//! - `added_sizes` simulates the measured team sizes that the sweep lacks.
//! - `comparison` matches the means to the simulated rows, and `agreement` summarises the errors.
//! - `advice` checks the advised team against the measurements, and `scale` applies them to the runs of `optimal`.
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
mod scale;
mod setups;

pub use advice::{Contradiction, MeasuredAdvice, MeasuredRivals, RivalBasis, ScaledValue};
pub use agreement::{Agreement, OtherSpeedup};
pub(crate) use comparison::relative_error;
pub use comparison::{MeasuredComparison, MetricError, SetupError};
pub use matching::LeftOutTeam;
pub use metrics::{COMPLETION, SPEEDUP, TIME, TOKEN_MULTIPLIER, TOKENS, simulated};
pub use paper::{CENTRALIZED, DECENTRALIZED, FindingScore, PAPER_FRACTIONS, PaperReproduction, PaperTeams, SideBySide};
pub use paper_gap::PaperGap;
pub use paper_headline::PaperHeadline;
pub use points::MeasuredPoints;
pub use scale::MeasuredScale;
