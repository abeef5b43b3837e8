//! The entry points that the command line, Python and the playground share, so that they give the same answers.
//!
//! A caller opens an input as a `Job`, applies the user's `Changes` to it, and gets an `Answer` that can be printed in
//! any format. This module does no I/O. "L11" is its layer in `docs/reference/ARCHITECTURE.md`.

pub(crate) mod accepted;
mod advised_team;
pub(crate) mod agent_flag;
mod answer;
mod brief;
mod causes;
mod caveats;
pub(crate) mod changes;
mod chosen;
mod curve_laws;
mod designs;
mod dropped_files;
pub(crate) mod equal_tasks;
mod input_kind;
#[cfg(feature = "recordings")]
mod inspect_pilot;
mod job;
pub(crate) mod limits;
pub(crate) mod opener;
pub(crate) mod paper_names;
mod pool_deadline;
mod race;
mod race_tally;
mod recording;
mod rendering;
mod reruns;
mod response_search;
mod run;
mod run_setting;
mod selection;
mod selection_end;
mod series;
mod sweep_answer;
pub(crate) mod timings_table;
pub(crate) mod typed_counts;
mod typed_spread;

pub use agent_flag::with_agent_flag;
pub use answer::Answer;
pub use causes::gap_json;
pub use changes::Changes;
#[cfg(feature = "cli")]
pub(crate) use changes::LIMIT_FLAG;
pub(crate) use changes::scenario_key;
pub use chosen::ChosenTeam;
pub use curve_laws::{CurveLaws, FollowedLaw};
pub use designs::{ComparedJob, compare_designs};
#[cfg(feature = "cli")]
pub(crate) use designs::{design_assumptions, design_notes};
pub use dropped_files::SortedFiles;
pub use equal_tasks::DefaultTeams;
pub use equal_tasks::EqualTasks;
#[cfg(feature = "cli")]
pub(crate) use input_kind::InputKind;
#[cfg(feature = "recordings")]
pub(crate) use inspect_pilot::InspectAnswers;
#[cfg(feature = "recordings")]
pub use inspect_pilot::open_inspect_pilot;
pub use job::Job;
pub use job::NoteScope;
pub use opener::open_traces;
pub use race::{Entrant, RaceRuns};
pub use race_tally::{RaceTally, faster_of};
pub(crate) use recording::{Question, Questions};
#[cfg(feature = "cli")]
pub(crate) use rendering::Rendering;
#[cfg(feature = "cli")]
pub(crate) use reruns::Studies;
pub use run::RunAnswer;
pub(crate) use selection::{Selected, TriedSizes, default_variants};
pub(crate) use selection_end::SelectionEnd;
#[cfg(feature = "cli")]
pub(crate) use series::{SeriesOptions, SeriesQuestion};
