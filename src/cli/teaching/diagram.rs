//! `--diagram` of `run` and `explore`.

use std::path::PathBuf;

use clap::Args;

use crate::cli::args::file_of;
use crate::cli::terminal::console::{CommandResult, Console};
use crate::report::SpaceTime;

#[derive(Debug, Args)]
pub(in crate::cli) struct DiagramOptions {
    /// Write a space-time diagram of the messages in the run or the counterexample
    #[arg(long, value_name = "FILE.svg", value_parser = file_of(&["svg"]))]
    diagram: Option<PathBuf>,
    /// Show vector clocks in the diagram
    #[arg(long, requires = "diagram")]
    clocks: bool,
}

impl DiagramOptions {
    pub(in crate::cli) fn is_requested(&self) -> bool {
        self.diagram.is_some()
    }

    /// Writes the diagram if it was asked for. A search without a counterexample has none.
    pub(in crate::cli) fn write(&self, console: &Console, diagram: Option<SpaceTime<'_>>) -> CommandResult {
        match (&self.diagram, diagram) {
            (Some(path), Some(diagram)) => console.write(path, diagram.with_clocks(self.clocks).to_svg().as_bytes())?,
            (Some(path), None) => console.note(&format!("no counterexample, so {} was not written", path.display())),
            (None, _) => {}
        }
        Ok(())
    }
}
