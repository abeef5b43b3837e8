//! Baselines: a recorded scaling curve, kept under version control, and the check against it.
//!
//! A check decides each point by the first of these steps that applies:
//!
//! 1. If the digests of the runs are equal, the point is *identical*.
//! 2. If the 90 % interval of the difference lies inside the tolerance, it is *equivalent*.
//! 3. If the difference is significantly beyond the tolerance, it is *better* or *worse*. The p-values are adjusted over
//!    all points and figures (Benjamini and Hochberg).
//!
//! The remaining points get more replications up to a limit, and are then *inconclusive*. This module does no file I/O.
//!
//! An edited handwritten workflow is never identical. Its recorded version is restored (`earlier`), and both versions are
//! simulated (`versions`). An edited job of tasks is restored only if the recorded runs leave a doubt (`task_edit`).

mod alignment;
mod arrival_claims;
mod arrival_edit;
mod assertion;
mod back_to_back;
pub mod check;
mod chosen;
mod claim_status;
pub mod contract;
pub mod curve;
mod default_sizes;
mod details;
pub mod difference;
mod earlier;
pub mod file;
mod file_references;
pub mod grid;
mod hashed_text;
pub mod identity;
mod input_change;
pub mod judging;
mod law_claims;
mod migration;
mod named_files;
mod outcome;
mod overrides;
mod profile_files;
mod recorded;
mod recorded_time;
mod recording;
pub mod requests;
mod rows;
pub mod run;
mod setting_edits;
mod successors;
#[cfg(test)]
mod t_tests;
mod task_edit;
mod terms;
mod time_change;
pub mod timings;
pub mod traffic;
pub mod values;
mod versions;
mod workflow_edit;

pub use alignment::{Alignment, SweepEdits};
pub use back_to_back::BackToBack;
pub use check::{Checked, Settings, check, review};
pub use check::{EditDoubt, Edits, check_edit};
pub use chosen::StoredChoice;
pub use contract::{AssertOutcome, Claim, ClaimStatus};
pub use curve::RuleOutcome;
pub use default_sizes::{needs_default_sizes, with_chosen_size};
pub use details::{BaselineKind, InputDetails};
pub use difference::{Difference, DifferenceMethod};
pub(crate) use earlier::{restore, restore_with_profiles};
pub use grid::Grid;
pub use identity::Identity;
pub use input_change::{InputChange, SettingsOrigin};
pub use named_files::NamedFiles;
pub use outcome::{COMPLETED, CheckVerdict, Held, MetricOutcome, Overall, PointOutcome};
pub use outcome::{FAILED_REQUESTS, UTILISATION, WAITING_TIMES};
pub use overrides::OverriddenEdits;
pub use profile_files::EditedProfile;
pub use recorded::{CurveParameter, MODEL, RecordedBaseline, RecordedCurve, RecordedPoint, SCHEMA, ScenarioSource};
pub use recorded_time::{RunTimes, SeveralRuns};
pub use recording::needed_replications;
pub use recording::{LEAST_REPLICATIONS, MOST_REPLICATIONS, from_samples, record, usual_replications};
pub(crate) use rows::ComparedRows;
pub use terms::{ContractTerms, TermChange, stated_assertions};
pub use time_change::{LostConcurrency, TimeChange, TimedPart};
pub use {arrival_edit::ArrivalEdit, task_edit::TaskEdit, workflow_edit::WorkflowEdit};
