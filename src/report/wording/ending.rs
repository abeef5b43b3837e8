//! Says how a recorded program ended.

use crate::trace::series::ProgramEnding;

/// Completes a sentence that starts with "the program".
pub(crate) fn describe(ending: ProgramEnding) -> String {
    match ending {
        ProgramEnding::SUCCESS => "succeeded".to_owned(),
        ProgramEnding::Exited(code) => format!("failed with exit code {code}"),
        ProgramEnding::Stopped => "was interrupted".to_owned(),
    }
}
