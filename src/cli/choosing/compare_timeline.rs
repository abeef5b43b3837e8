//! The option `--timeline` of `brooks compare`, which draws a typical run of each team on a shared time axis.

use std::path::PathBuf;

use clap::Args;

use crate::cli::args::file_of;
use crate::cli::terminal::console::{CommandResult, Console};
use crate::commands::{Entrant, RaceRuns};
use crate::experiment::Variant;
use crate::prediction::designs::{Contender, DesignComparison};
use crate::problem::Note;
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};

/// The maximum number of teams in one picture.
const MAX_TEAMS: usize = 16;

#[derive(Debug, Args)]
pub(in crate::cli) struct TimelineOption {
    /// Write a typical run of each team as lanes on one clock
    #[arg(long, value_name = "FILE.svg", value_parser = file_of(&["svg"]))]
    timeline: Option<PathBuf>,
}

impl TimelineOption {
    /// Writes the picture if it was asked for.
    pub(in crate::cli) fn write(
        &self,
        console: &Console,
        title: &str,
        teams: impl FnOnce() -> Vec<Entrant>,
        replications: u64,
    ) -> CommandResult {
        let Some(path) = &self.timeline else { return Ok(()) };

        let mut teams = teams();
        if teams.len() > MAX_TEAMS {
            let all = teams.len();
            let text = format!(
                "the timeline shows the first {MAX_TEAMS} of {all} teams; choose others with --agents and --architectures"
            );
            console.tell(Note::new("timeline-teams", text));
            teams.truncate(MAX_TEAMS);
        }

        console.write(path, RaceRuns::new(teams, replications).to_svg(title).as_bytes())
    }

    /// Notes that the picture of a recording, if one was asked for, does not show the recorded run.
    pub(in crate::cli) fn tell_simulated(&self, console: &Console) {
        if self.timeline.is_some() {
            let text = "the timeline shows a new simulation of the recording, and its waste may differ in amount and \
                        kind; brooks replay --timeline draws what was recorded";
            console.tell(Note::new("recording", text));
        }
    }
}

/// Returns a team for every variant at every size, starting with the last of `sizes`. Invalid combinations are left
/// out, because the comparison itself reports them.
pub(in crate::cli) fn entrants(file: &ScenarioFile, variants: &[Variant], sizes: &[Node]) -> Vec<Entrant> {
    let mut entrants = Vec::new();
    for (index, size) in sizes.iter().rev().enumerate() {
        // A variant that sets its own team size is drawn only once.
        let is_first_size = index == 0;
        for variant in variants.iter().filter(|variant| is_first_size || variant.agents().is_none()) {
            if let Ok(scenario) = file.at(&variant.at(&[(TEAM_SIZE, size)])) {
                entrants.push(Entrant::new(&variant.label, scenario));
            }
        }
    }
    entrants
}

/// Returns a team for each design. A recording is drawn as its simulation, and is labelled as simulated.
pub(in crate::cli) fn designs(contenders: &[Contender<'_>]) -> Vec<Entrant> {
    // The comparison has already failed if a scenario is invalid.
    let scenarios = DesignComparison::scenarios(contenders).unwrap_or_default();

    let mut entrants = Vec::new();
    for (contender, scenario) in contenders.iter().zip(scenarios) {
        let basis = if contender.is_as_recorded { ", simulated" } else { "" };
        entrants.push(Entrant::new(format!("{}{basis}", contender.label), scenario));
    }
    entrants
}
