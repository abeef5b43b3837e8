//! The team that an answer's headline names, for programs.

use crate::experiment::PointResult;
use crate::report::sweeps::sweep_answer::SweepAnswer;

/// The team that a sweep recommends under one condition.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct ChosenTeam {
    /// Its index in [`Answer::rows`](crate::Answer::rows). It is `None` only for a size that measurements advise, and
    /// that the sweep lacks.
    pub row: Option<usize>,
    /// The size of the team.
    pub agents: u32,
    /// Its architecture, with any parameters.
    pub architecture: String,
    /// The name of each axis of the sweep, with the team's value on it.
    pub axes: Vec<(String, String)>,
    /// The indices of the rows that are as good.
    pub tied_rows: Vec<usize>,
    /// False if more runs could change the choice.
    pub is_settled: bool,
    /// True if nothing in the job sets a size, so that more agents keep helping. The team is then only the best of the
    /// default sizes, and the headline gives a trade-off instead.
    pub is_open: bool,
    /// Its time, its cost and all other simulated figures.
    pub result: PointResult,
}

impl ChosenTeam {
    pub(super) fn all(table: &SweepAnswer<'_>) -> Vec<ChosenTeam> {
        let mut teams = Vec::new();
        for advised in table.chosen_rows() {
            teams.push(ChosenTeam {
                row: Some(advised.row),
                tied_rows: advised.ties,
                is_settled: advised.is_settled,
                is_open: table.summary().is_open(advised.row),
                ..ChosenTeam::new(table, &table.sweep().rows[advised.row])
            });
        }

        let measured_sizes = table.findings().added_advice(table.sweep());
        teams.extend(measured_sizes.into_iter().map(|(_, team)| ChosenTeam::new(table, team)));
        teams
    }

    fn new(table: &SweepAnswer<'_>, team: &PointResult) -> ChosenTeam {
        let sweep = table.sweep();
        ChosenTeam {
            row: None,
            agents: team.agents,
            architecture: sweep.architecture(team).to_owned(),
            axes: sweep.axes.iter().cloned().zip(team.axes.iter().cloned()).collect(),
            tied_rows: Vec::new(),
            is_settled: true,
            is_open: false,
            result: team.clone(),
        }
    }
}
