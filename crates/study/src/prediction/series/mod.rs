//! What a series shows: a program's time and cost at each size, and whether its work is fixed or grows with the size.
//!
//! | step | file |
//! |---|---|
//! | tell a series from repeats of one run, and from other recordings | `sorting.rs` |
//! | keep the runs of different programs apart | `programs.rs` |
//! | measure a curve for each value of the other axes | `curves.rs` |
//! | add up the runs of each size, and decide on the kind of work | `measured.rs` |
//! | estimate other sizes | `estimate.rs` |
//! | compare the sizes with the scaling laws | `laws.rs` |
//! | choose a size, within a deadline and a budget | `choice.rs` |
//! | gather the rows, the advice and the doubts | `sweep.rs` |

mod choice;
mod curves;
mod estimate;
mod laws;
mod measured;
mod programs;
mod sorting;
mod sweep;

pub use choice::{Budget, SeriesLimits, SizeChoice};
pub use curves::{SeriesAnswer, SeriesCurves};
pub use estimate::{CallShape, MAX_ESTIMATED_FACTOR};
pub use laws::{SeriesLaw, SeriesLaws};
pub use measured::{MeasuredSeries, MeasuredSize, SizeFigures, WorkKind};
pub use programs::curves_by_program;
pub use sorting::{RunSorter, SortedRuns};
pub use sweep::{PoolTimes, RowSource, SeriesDoubt, SeriesRow, SeriesSweep};
