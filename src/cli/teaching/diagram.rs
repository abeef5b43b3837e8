//! `--diagram` and `--title` of `run` and `explore`.

use std::path::PathBuf;

use clap::Args;

use crate::cli::args::file_of;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::report::SpaceTime;

#[derive(Debug, Args)]
pub(in crate::cli) struct DiagramOptions {
    /// Write a space-time diagram of the messages in the run or the counterexample
    #[arg(long, value_name = "FILE.svg", value_parser = file_of(&["svg"]))]
    diagram: Option<PathBuf>,
    /// Show vector clocks in the diagram
    #[arg(long, requires = "diagram")]
    clocks: bool,
    /// Title of the picture
    #[arg(long, value_name = "TEXT")]
    pub(in crate::cli) title: Option<String>,
}

impl DiagramOptions {
    pub(in crate::cli) fn is_requested(&self) -> bool {
        self.diagram.is_some()
    }

    /// Refuses a title if there is no picture to put it on.
    pub(in crate::cli) fn check_title(&self, has_timeline: bool) -> CommandResult {
        if self.title.is_some() && !self.is_requested() && !has_timeline {
            return Err(Failure::Usage("--title needs a picture, such as --diagram FILE.svg".to_owned()));
        }
        Ok(())
    }

    /// Writes the diagram if it was asked for. A search without a counterexample has none.
    pub(in crate::cli) fn write(&self, console: &Console, diagram: Option<SpaceTime<'_>>) -> CommandResult {
        match (&self.diagram, diagram) {
            (Some(path), Some(diagram)) => {
                let titled = match &self.title {
                    Some(title) => diagram.with_title(title),
                    None => diagram,
                };
                console.write(path, titled.with_clocks(self.clocks).to_svg().as_bytes())?;
            }
            (Some(path), None) => console.note(&format!("no counterexample, so {} was not written", path.display())),
            (None, _) => {}
        }
        Ok(())
    }
}
