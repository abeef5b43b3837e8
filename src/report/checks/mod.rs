//! Results of `brooks check`, for people and for CI servers.

mod assertion_sentence;
pub(crate) mod check;
mod check_curves;
mod chosen_team;
mod curve_change;
pub(crate) mod findings;
pub(crate) mod github;
#[cfg(feature = "cli")]
pub(crate) mod junit;
mod merged_rows;
mod mermaid;
pub(crate) mod metrics;
pub(crate) mod point_names;
mod program_steps;
pub(crate) mod recorded_time;
mod reservations;
pub(crate) mod result;
mod run;
mod run_tables;
mod scenario;
pub(crate) mod series;
mod series_tables;
pub(crate) mod steps;
pub(crate) mod summary;
mod tables;
pub(crate) mod terms;
mod timing_tables;
pub(crate) mod timings;
