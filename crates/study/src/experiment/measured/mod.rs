//! Measurements beside a sweep.
//!
//! `columns` and `points` turn a table into means at the points of the sweep, before it runs. `comparison` lays them beside
//! the rows, and `paper` judges the findings of arXiv 2603.12229 by that comparison.

mod columns;
mod comparison;
mod figures;
mod paper;
mod points;

pub(crate) use comparison::relative_error;
#[doc(hidden)]
pub use comparison::{FigureError, MeasuredComparison};
#[doc(hidden)]
pub use figures::{COMPLETION, SPEEDUP, TIME, TOKEN_MULTIPLIER, TOKENS, simulated};
#[doc(hidden)]
pub use paper::{CENTRALIZED, DECENTRALIZED, FindingScore, PAPER_FRACTIONS, PaperReproduction, PaperTeams, SideBySide};
#[doc(hidden)]
pub use points::MeasuredPoints;
