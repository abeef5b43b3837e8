//! The teams of a forecast as the rows of a sweep, so that both share their table and their reruns of defaults.

use crate::experiment::work_bounds::WorkBounds;
use crate::experiment::{PointResult, Replications, SweepResult};
use crate::prediction::forecast::teams::TeamForecast;
use crate::scenario::{ScenarioFile, TEAM_SIZE};
use crate::simulation::Scenario;

/// A sweep over the team size and the architecture. As in any sweep, each architecture starts with one agent.
#[derive(Clone, Debug)]
pub struct TeamRows {
    pub sweep: SweepResult,
    /// For each row, the index of its team in the forecast.
    pub teams: Vec<usize>,
}

impl TeamRows {
    /// `runs` has the runs of each of the `teams`, of which the first is one agent.
    pub(super) fn new(file: &ScenarioFile, job: &Scenario, teams: &[TeamForecast], runs: &[Replications]) -> TeamRows {
        let mut architectures = TeamForecast::architectures(teams);
        if architectures.is_empty() {
            architectures.push(&teams[0].architecture);
        }

        let work = WorkBounds::new(job);
        let mut rows = Vec::new();
        let mut indices = Vec::new();
        for architecture in architectures {
            for (index, team) in teams.iter().enumerate() {
                if index == 0 || team.architecture == architecture {
                    let axes = vec![team.agents.to_string(), architecture.to_owned()];
                    rows.push(PointResult::from_sample(axes, architecture, &runs[index], None, &work));
                    indices.push(index);
                }
            }
        }

        let sweep = SweepResult {
            scenario: file.name().to_owned(),
            question: None,
            seed: file.seed(),
            axes: vec![TEAM_SIZE.to_owned(), "architecture".to_owned()],
            baseline: String::new(),
            scaled: false,
            width: None,
            rows,
        };
        TeamRows { sweep, teams: indices }
    }

    /// Returns the first row of the team with this index.
    pub fn row_of(&self, team: usize) -> Option<usize> {
        self.teams.iter().position(|&other| other == team)
    }
}
