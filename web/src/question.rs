//! Questions of the page.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::setup::Setup;

/// Question, chosen by its key `ask`.
#[derive(Debug, Deserialize)]
#[serde(tag = "ask", rename_all = "snake_case")]
pub(crate) enum Question {
    /// Scenarios to start from, and the style sheet of the pictures.
    Catalogue,
    /// Advice for a job of equal tasks.
    Job(JobQuestion),
    /// Advice for a plan, a recording or a scenario file.
    Forecast(ForecastQuestion),
    /// Scaling curve.
    Curve(CurveQuestion),
    /// One run.
    Run(RunQuestion),
    /// Two teams on one clock.
    Race(RaceQuestion),
    /// Why one side of a race is slower.
    Gap { race: RaceQuestion },
    /// The changes that would help one side of a race.
    Remedies { race: RaceQuestion, side: usize },
    /// The values in a scenario file, before the page's changes.
    Stated { setup: Setup, paths: Vec<String> },
    /// The scenario file with the page's changes. `runs` is `None` to keep the scenario's replications.
    Saved { run: Box<RunQuestion>, runs: Option<u64> },
}

/// Question about the job that the flags of `brooks sweep` describe.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct JobQuestion {
    /// The name of each flag without its dashes, and its value.
    pub(crate) flags: Vec<(String, String)>,
    /// Values as in `--set`.
    pub(crate) settings: Vec<(String, String)>,
    /// Axes as in `--axis`.
    pub(crate) axes: Vec<(String, String)>,
    /// True for a first look, in which a large job gets only a few runs.
    pub(crate) is_first: bool,
    /// True to draw the charts for a phone.
    pub(crate) is_narrow: bool,
}

/// Question about two teams.
#[derive(Debug, Deserialize)]
pub(crate) struct RaceQuestion {
    /// Scenario with the changes that both teams share.
    pub(crate) setup: Setup,
    /// Team size; `None` to use the scenario's.
    pub(crate) agents: Option<u32>,
    pub(crate) sides: Vec<RaceSide>,
    /// Number of the replication, from 0; `None` for the typical one.
    pub(crate) replication: Option<u64>,
}

impl RaceQuestion {
    /// Returns the scenario of a side with the changes that both teams share.
    pub(crate) fn setup_of(&self, side: &RaceSide) -> Setup {
        match &side.preset {
            Some(preset) => Setup { preset: preset.clone(), text: None, ..self.setup.clone() },
            None => self.setup.clone(),
        }
    }
}

/// One team of a race.
#[derive(Debug, Deserialize)]
pub(crate) struct RaceSide {
    /// Name of the side's own scenario, such as another workflow; `None` for the scenario of the race.
    pub(crate) preset: Option<String>,
    /// Values as in `--set`.
    pub(crate) settings: Vec<(String, String)>,
    /// Path and length of each file of a recording that follows the question; empty for a simulated team.
    #[serde(default)]
    pub(crate) files: Vec<(String, usize)>,
}

/// Question about dropped files.
#[derive(Debug, Deserialize)]
pub(crate) struct ForecastQuestion {
    /// Path and length of each file that follows the question.
    pub(crate) files: Vec<(String, usize)>,
    /// The dropped files and folders that have had a sweep of their own. A plan does not learn from them.
    #[serde(default)]
    pub(crate) swept: Vec<String>,
    /// Options of `brooks forecast` by name, without the dashes.
    #[serde(default)]
    pub(crate) options: BTreeMap<String, String>,
    /// Values as in `--set`, for files that are swept instead of forecast.
    #[serde(default)]
    pub(crate) settings: Vec<(String, String)>,
    /// Axes as in `--axis`, for the same files.
    #[serde(default)]
    pub(crate) axes: Vec<(String, String)>,
    /// True to draw the charts of such a sweep for a phone.
    #[serde(default)]
    pub(crate) is_narrow: bool,
}

/// Question about all points of a scenario.
#[derive(Debug, Deserialize)]
pub(crate) struct CurveQuestion {
    /// Scenario with its changes.
    #[serde(flatten)]
    pub(crate) setup: Setup,
    /// Replications of each point in the final answer; `None` to use the scenario's.
    pub(crate) runs: Option<u64>,
    /// Upper limit on the replications, for an interim answer.
    pub(crate) replications: Option<u64>,
    /// True to draw the main chart for a phone.
    #[serde(default)]
    pub(crate) is_narrow: bool,
    /// True to draw all other charts too.
    #[serde(default)]
    pub(crate) details: bool,
    /// True for a first look, which has to be fast: large scenarios then get fewer replications.
    #[serde(default)]
    pub(crate) is_first: bool,
    /// Number of the part, from 0, and number of parts: for a worker that runs every n-th point only.
    pub(crate) part: Option<(usize, usize)>,
}

/// Question about one run.
#[derive(Debug, Deserialize)]
pub(crate) struct RunQuestion {
    /// Scenario with its changes.
    #[serde(flatten)]
    pub(crate) setup: Setup,
    /// Team size; `None` to use the scenario's.
    pub(crate) agents: Option<u32>,
    /// Architecture as in a scenario file; `None` to use the scenario's.
    pub(crate) architecture: Option<String>,
    /// Number of the replication, from 0.
    #[serde(default)]
    pub(crate) replication: u64,
    /// True to skip ahead to the first replication that does not complete.
    #[serde(default)]
    pub(crate) find_failure: bool,
    /// Items to add to `failure.crashes`, in YAML.
    #[serde(default)]
    pub(crate) crashes: Vec<String>,
    /// Items to add to `network.cuts`, in YAML.
    #[serde(default)]
    pub(crate) cuts: Vec<String>,
    /// True to show vector clocks in the space-time diagram.
    #[serde(default)]
    pub(crate) clocks: bool,
    /// The events that the user has chosen as the adversary; `None` for a run on the clock.
    pub(crate) events: Option<Vec<String>>,
    /// True to replace those events with the shortest counterexample, if there is one.
    #[serde(default)]
    pub(crate) search: bool,
    /// The time-outs that a search may fire early; `None` to allow one in any protocol.
    pub(crate) time_outs: Option<u32>,
    /// True if the search repeats a lesson's `brooks explore`. Without `time_outs`, it then has that command's default.
    #[serde(default)]
    pub(crate) repeats_command: bool,
    /// The lesson whose invariant the page wants to state for this run.
    pub(crate) invariant: Option<Invariant>,
}

/// What the invariant of a lesson is about.
#[derive(Debug, Deserialize)]
pub(crate) struct Invariant {
    /// The scenario of each version of the lesson.
    pub(crate) versions: Vec<Setup>,
    /// True if the invariant is that the job can still finish.
    pub(crate) is_about_progress: bool,
}
