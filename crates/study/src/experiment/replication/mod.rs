//! Replications of one scenario: their figures ([`Replications`]), in parallel ([`runner`]), up to a precision
//! ([`precise`]), or until the result of a large job is known (`early_stop`).

mod each_run;
pub mod early_stop;
mod identical_runs;
pub mod precise;
mod replications;
mod run_counter;
pub mod runner;
mod stated_deviation;

pub(crate) use each_run::measure_each_run;
pub(crate) use identical_runs::RepeatedRuns;
pub use replications::Replications;
pub use run_counter::RunCounter;
pub(crate) use run_counter::RunTally;
