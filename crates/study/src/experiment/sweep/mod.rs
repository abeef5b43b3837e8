//! A sweep: every combination of the values on the axes, each with many replications and its baseline.
//!
//! [`Sweep::stream`] runs any subset of the points and returns each as it is finished, in order; memory holds one block
//! of points in flight. [`Sweep::run`] keeps all of them. The result of a point depends on its identity alone: not on
//! its neighbours, on threads, or on the set of points that are run together. With adaptive runs, its number of
//! replications also depends on its rivals, which are run with it whether or not they were asked for. The long runs of
//! work that keeps arriving share a budget, so they may also depend on the number of points in the whole sweep.

pub mod accumulator;
mod adaptive;
mod baselines;
mod definition;
pub mod design;
pub mod fingerprint;
mod job;
pub mod law_fits;
pub mod model1;
mod open_sizes;
#[cfg(feature = "cli")]
pub mod part;
mod points;
mod queue_names;
mod quoted;
mod rivals;
mod run_counts;
mod stream;
pub mod table_reader;
mod watch;

pub use definition::{ReplicationCount, Sweep};
pub use job::{Control, Finished};
pub use open_sizes::{MOST_SEARCHED_CURVES, fixed_curves};
pub use points::settings_of;
pub(crate) use points::{baseline_settings, key_of, with};
pub use points::{describe, label, name_of};
pub use queue_names::QueueNames;
pub(crate) use stream::FurtherPoints;
pub use watch::{SweepEffort, Watch};

#[cfg(test)]
mod tests;
