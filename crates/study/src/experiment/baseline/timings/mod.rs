//! Checks a table of measured times or throughputs against the table in a baseline. The rules are in
//! tests/accuracy/details.md.
//!
//! All estimates use the logarithm of the time, or of 1 / throughput. The *trend* is how much more the largest size has
//! slowed down than the smallest, according to a line through all sizes. It estimates the loss of speedup. The *level*
//! is the slowdown that all sizes share. The *noise* is the standard deviation of a single run.

mod comparison;
mod conversion;
mod curve;
mod failures;
mod masking;
mod matching;
mod migration;
mod table;

pub use comparison::{TimingComparison, TimingTolerances};
pub use conversion::Incomparable;
pub use curve::{ComparedSize, CurveTimings, EverySize, TimingFinding};
pub use failures::{FailedPoint, FailureCounts, TimingFailures};
pub use matching::MatchedTable;
pub use table::{FEWEST_TIMED_RUNS, TimingColumns, TimingTable};
