//! Decides which of two teams is faster, in one run and over many.

use serde::Serialize;

use crate::scaling::stats::paired_difference;

/// Times that differ by less than this share are a tie.
const TIE: f64 = 0.01;

/// Returns the index of the shorter of two times, or `None` for a tie. A run that does not finish takes for ever.
pub fn faster_of([first, second]: [f64; 2]) -> Option<usize> {
    if first * (1.0 + TIE) < second { Some(0) } else { (second * (1.0 + TIE) < first).then_some(1) }
}

/// How the runs of two teams on the same random draws have ended.
#[derive(Debug, Default, PartialEq, Serialize)]
pub struct RaceTally {
    pub wins: [usize; 2],
    /// A run that neither team finishes is no tie.
    pub ties: usize,
    /// True if most runs are ties.
    pub is_tied: bool,
    /// The team that wins more often, if its lead is more than chance.
    pub leader: Option<usize>,
}

impl RaceTally {
    /// Counts the times of both teams in each run.
    pub(super) fn new(runs: &[[f64; 2]]) -> RaceTally {
        let mut tally = RaceTally::default();
        for &times in runs {
            match faster_of(times) {
                Some(team) => tally.wins[team] += 1,
                None => tally.ties += usize::from(times[0].is_finite()),
            }
        }
        tally.is_tied = 2 * tally.ties > runs.len();

        let scores = runs.iter().map(|&times| {
            let [first, second] = [0, 1].map(|team| f64::from(faster_of(times) == Some(team)));
            (first, second)
        });
        let lead = paired_difference(scores).filter(|lead| !tally.is_tied && lead.estimate.abs() > lead.half_width);
        tally.leader = lead.map(|lead| usize::from(lead.estimate < 0.0));
        tally
    }

    /// Returns true if a run with these times has a winner, although most runs are ties or the other team leads.
    pub fn is_exception(&self, times: [f64; 2]) -> bool {
        let Some(winner) = faster_of(times) else { return false };
        self.is_tied || self.leader.is_some_and(|leader| leader != winner)
    }
}

#[cfg(test)]
mod tests {
    use super::RaceTally;

    const NEVER: f64 = f64::INFINITY;

    #[test]
    fn nobody_leads_if_most_runs_are_ties() {
        let runs = [vec![[100.0, 100.5]; 40], vec![[100.0, 120.0]; 20]].concat();
        assert_eq!(RaceTally::new(&runs), RaceTally { wins: [20, 0], ties: 40, is_tied: true, leader: None });
    }

    #[test]
    fn team_that_finishes_beats_one_that_does_not() {
        let runs = [vec![[NEVER, 9.0]; 10], vec![[NEVER, NEVER]; 10]].concat();
        assert_eq!(RaceTally::new(&runs), RaceTally { wins: [0, 10], ties: 0, is_tied: false, leader: Some(1) });
    }

    #[test]
    fn small_lead_may_be_chance() {
        let runs = [vec![[1.0, 2.0]; 33], vec![[2.0, 1.0]; 27]].concat();
        assert_eq!(RaceTally::new(&runs).leader, None);
    }
}
