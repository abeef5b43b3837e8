//! Finds the [`InputKind`] of a command-line argument. `-` (stdin) counts as a scenario, and `FILE#RUN` has the kind of
//! `FILE`.

use std::path::Path;

use crate::cli::input::traces::{self, Disk};
use crate::commands::InputKind;

impl InputKind {
    pub(in crate::cli) fn of(argument: &str) -> InputKind {
        if argument == "-" {
            return InputKind::Scenario;
        }
        InputKind::in_source(&Disk::default(), &traces::split(Path::new(argument)).0)
    }
}
