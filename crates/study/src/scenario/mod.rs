//! Scenario files and profiles: from YAML to a [`Scenario`](crate::simulation::Scenario), with all errors at once.
//!
//! A file is parsed into a tree with line numbers ([`Node`]), validated against the table of [`keys`], and resolved
//! into parts that runs share. [`ScenarioFile::at`] assembles the parts of one point.

mod arrivals;
mod assumptions;
mod axes;
mod axis_values;
mod built_ins;
mod checks;
pub mod compatibility;
mod default_profile;
mod defaults;
pub mod extrapolation;
mod file;
mod from_plan;
mod key;
pub mod keys;
mod leads;
pub mod learned_profile;
pub mod library;
mod logged_load;
mod measured;
mod memo;
mod mentions;
mod model_axis;
pub mod pilot;
mod price_file;
mod profile_chain;
mod profile_file;
mod recorded_rates;
mod resolve;
mod resolver;
mod same_json;
mod schema;
mod sections;
mod syntax;
mod typed_setting;
mod used_built_ins;
mod work;
mod workflow;

pub(crate) use assumptions::{Assumption, assumptions, overlap};
pub use axes::{Axis, MAX_POINTS};
pub use axis_values::MAX_VALUES;
pub use axis_values::{AUTO, argument_values, has_several_values, missing_step};
pub use built_ins::BuiltIns;
pub use checks::concepts::concept_hint;
pub use checks::lost_settings::OVERRIDDEN;
pub(crate) use checks::lost_settings::is_same_value;
pub(crate) use checks::unused_keys::is_given;
pub(crate) use default_profile::{DEFAULT_PROFILE, TEAM_PROFILE};
pub(crate) use defaults::UnsetDefault;
pub use defaults::assumed_defaults;
pub use file::{Baseline, ScenarioFile, about, given_by};
pub(crate) use file::{least_width, suggested_sizes};
pub(crate) use from_plan::{CI, PlanScenario, REVIEW, SETUPS, median_share, rewrite, team_sizes};
pub use from_plan::{MinuteLimits, PlanSettings, Quota, SharedFiles};
pub(crate) use leads::{LARGEST_SEARCHED, Leads, is_led};
pub use logged_load::{LoggedLoad, LoggedTeam};
pub(crate) use mentions::Mentions;
pub use price_file::{PriceFile, PriceMatch};
pub(crate) use profile_chain::is_learned_profile;
pub use recorded_rates::{
    AgentRates, AttemptFormat, AttemptTokens, Rate, RateEstimate, RecordedJob, RecordedRates, SelfCheck,
};
pub(crate) use same_json::is_same_json;
pub use schema::schema;
pub(crate) use sections::fitted_limits::minutes_at_stated_limits;
pub(crate) use sections::provider::{RETRY_AFTER_KEY, keeping_retry_after};
pub use sections::servers::servers_text;
pub(crate) use sections::stated_limits::WINDOW_KEYS;
pub use syntax::digit_groups::DigitGroups;
pub(crate) use syntax::distribution::observations_file;
pub use syntax::distribution::{FAMILIES, Family, MAX_OBSERVED};
pub(crate) use syntax::node::is_within;
pub use syntax::node::{Node, NodeKey, NodeKind};
pub use syntax::path::MODEL_AXIS;
pub use syntax::path::TEAM_SIZE;
pub use syntax::read::{MAX_BYTES, MAX_NESTING, MAX_NODES};
pub use syntax::write::to_yaml;
pub use used_built_ins::UsedBuiltIns;
pub use work::workload::DEFAULT_TASK_SIZE;
pub(crate) use workflow::MAX_LOAD_STEPS;
pub use workflow::{
    ModelSharing, NamedStep, PromptJump, RareStep, RecordedRuns, ResolvedWorkflow, StepTotal, StepTotals,
};
pub(crate) use workflow::{SampleSize, SharedSteps, is_hosted, role_key};

pub use arrivals::ArrivalKind;
pub(crate) use arrivals::{SHORT_RUN, StatedArrivals};
