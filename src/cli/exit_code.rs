//! Exit codes, listed in docs/how-to/library.md.

use std::io::ErrorKind;

use crate::cli::terminal::console::Failure;

pub(super) const SUCCESS: u8 = 0;
pub(super) const FINDING: u8 = 1;
pub(super) const USAGE: u8 = 2;
pub(super) const INCOMPLETE: u8 = 3;
pub(super) const INCONCLUSIVE: u8 = 4;
pub(super) const IO: u8 = 5;
pub(super) const INTERRUPTED: u8 = crate::cli::terminal::interrupt::EXIT_CODE;

/// Returns the exit code of a failure.
pub(super) fn from_failure(failure: &Failure) -> u8 {
    match failure {
        Failure::ClosedPipe => SUCCESS,
        Failure::Finding(_) => FINDING,
        Failure::Problems(_) | Failure::Usage(_) | Failure::Refused(_) => USAGE,
        Failure::Incomplete(_) => INCOMPLETE,
        Failure::Inconclusive(_) => INCONCLUSIVE,
        // A missing input is bad input. An error of a write never has this kind.
        Failure::Io { error, .. } if error.kind() == ErrorKind::NotFound => USAGE,
        Failure::Io { .. } => IO,
        Failure::Interrupted(_) => INTERRUPTED,
    }
}
