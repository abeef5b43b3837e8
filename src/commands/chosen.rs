//! The team that an answer's headline names, for programs.

use crate::experiment::PointResult;
use crate::report::sweeps::sweep_answer::SweepAnswer;

/// The team that a sweep recommends under one condition.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct ChosenTeam {
    /// Its index in [`Answer::rows`](crate::Answer::rows). It is never `None`.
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
    /// It is never true, because no team is chosen while more agents keep helping.
    pub is_open: bool,
    /// Its time, its cost and all other simulated figures.
    pub result: PointResult,
}

impl ChosenTeam {
    pub(super) fn all(table: &SweepAnswer<'_>) -> Vec<ChosenTeam> {
        let sweep = table.sweep();
        let mut teams = Vec::new();
        for advised in table.chosen_rows() {
            let team = &sweep.rows[advised.row];
            teams.push(ChosenTeam {
                row: Some(advised.row),
                agents: team.agents,
                architecture: sweep.architecture(team).to_owned(),
                axes: sweep.axes.iter().cloned().zip(team.axes.iter().cloned()).collect(),
                tied_rows: advised.ties,
                is_settled: advised.is_settled,
                is_open: false,
                result: team.clone(),
            });
        }
        teams
    }
}
