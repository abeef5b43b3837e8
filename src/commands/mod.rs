//! L11: the one way from the command line, Python and the playground to an answer. It does no I/O.

mod answer;
mod causes;
mod changes;
mod dropped_files;
mod grounds;
mod input_kind;
#[cfg(feature = "recordings")]
mod inspect_pilot;
mod job;
mod race;
mod recording;
mod run;
mod selection;

pub use answer::Answer;
pub use changes::Changes;
pub use dropped_files::SortedFiles;
#[cfg(feature = "cli")]
pub(crate) use input_kind::InputKind;
#[cfg(feature = "recordings")]
pub(crate) use inspect_pilot::InspectAnswers;
#[cfg(feature = "recordings")]
pub use inspect_pilot::open_inspect_pilot;
pub use job::Job;
#[doc(hidden)]
pub use race::{Entrant, RaceRuns};
pub(crate) use recording::{Question, Questions};
pub use recording::{RecordingAnswer, open_recording};
pub use run::RunAnswer;
pub(crate) use selection::{Selected, SelectionEnd, default_variants};

pub use crate::compat::answers::{sweep_pilot, workflow_answer};
