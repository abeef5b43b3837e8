//! L11: what the command line, Python and the playground have in common. It does no I/O.

mod changes;
#[cfg(feature = "recordings")]
mod inspect_pilot;
mod pilot;
mod recording;
mod run;
mod workflow;

pub use changes::Changes;
#[cfg(feature = "recordings")]
pub(crate) use inspect_pilot::InspectAnswers;
#[cfg(feature = "recordings")]
pub use inspect_pilot::open_inspect_pilot;
pub use pilot::sweep_pilot;
pub use recording::{RecordingAnswer, open_recording};
pub use run::RunAnswer;
pub use workflow::workflow_answer;
pub(crate) use workflow::workflow_report;
