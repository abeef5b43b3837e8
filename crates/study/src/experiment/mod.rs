//! Experiments of many simulated runs (layer 8): replications, sweeps, and estimates from them.
//!
//! | to | look in |
//! |---|---|
//! | run one scenario many times, on all cores | [`replication`] |
//! | run every point of a scenario's axes | [`sweep`] |
//! | pool the requests of many runs, and find the load on each resource | `requests` |
//! | compare architectures on common random numbers | [`compare`] |
//! | select the best team | [`optimal`] |
//! | advise a team size from the points of a sweep or a selection | [`advice`] |
//! | choose the team sizes to try | `size_search` |
//! | find what holds a team back, and what helps | `causes` |
//! | leave out teams that the scenario refuses | [`refused`] |
//! | find where two curves cross | [`crossover`] |
//! | attribute the variance of a figure to its inputs | [`sensitivity`] |
//! | compare a scenario with a recorded baseline | [`baseline`] |
//! | add up and compare the steps of a recorded program | [`program_steps`] |
//! | run one agent alone on the work of a run | [`solo_baseline`] |
//! | bound the speedup of any team before a run | [`work_bounds`] |
//! | fit scaling laws to a table of measurements | [`measured_curves`] |

pub mod advice;
pub mod anchor;
pub mod assumptions;
pub mod attribution;
pub mod baseline;
pub(crate) mod batches;
pub mod causes;
mod clock_shares;
pub mod compare;
pub mod crossover;
pub mod doubts;
pub mod growth;
pub mod incident_sums;
pub mod independent_errors;
pub mod load_test;
mod logged_run;
pub mod measured;
pub mod measured_curves;
pub mod measured_size;
pub mod mixed_teams;
pub mod named_architecture;
pub mod optimal;
pub mod oversized_calls;
pub mod pilot;
pub mod program_steps;
pub mod refused;
pub mod replication;
pub mod requests;
pub mod result;
pub mod scenario_notes;
pub mod sensitivity;
mod size_rules;
pub mod size_search;
pub mod solo_baseline;
mod spend;
pub mod summary;
pub mod sweep;
pub mod swept_curves;
pub mod time_shares;
mod value_names;
pub mod variant;
pub mod work_bounds;

pub use logged_run::LoggedRun;
pub use replication::Replications;
pub use result::{Curve, Laws, PointResult, SweepResult};
pub use spend::Spend;
pub use sweep::Sweep;
pub use time_shares::TimeShares;
pub use value_names::value_names;
pub use variant::Variant;
pub use work_bounds::WorkBounds;
