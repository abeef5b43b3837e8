//! Marginal returns: the time that is gained and the cost that is added by going from one team size to the next.
//!
//! Such a change of size is a step. A step buys time and costs money or tokens. It pays if the time is worth the cost,
//! by a rule that the user chooses (`Pays`).

use crate::experiment::optimal::runs::{Objective, Runs};
use crate::scaling::Interval;
use crate::scaling::stats::paired_difference;

/// The comparison of a smaller team with a larger one.
#[derive(Clone, Debug, PartialEq)]
pub struct SizeStep {
    /// Smaller team size.
    pub from: u32,
    /// Larger team size.
    pub to: u32,
    /// The seconds that the larger team saves in a run, as a paired difference with its 95 % interval.
    pub buys: Interval,
    /// The extra cost of a run of the larger team, in money or, if the scenario has no prices, in tokens.
    pub costs: Interval,
    /// True if the step is worth its cost.
    pub pays: bool,
}

/// The rule that decides whether a step is worth its cost.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Pays {
    /// The larger team must be significantly faster, at 95 %, and must save at least this fraction of the smaller
    /// team's time.
    Share(f64),
    /// Each second has this price. The larger team must be significantly cheaper, at 95 %, once its time is included.
    Worth(f64),
}

impl Pays {
    /// Returns the price of one second, or 0 if the rule puts no price on time.
    pub fn second(self) -> f64 {
        match self {
            Pays::Worth(price_per_second) => price_per_second,
            Pays::Share(_) => 0.0,
        }
    }
}

/// The runs of a team of one size.
#[derive(Clone, Copy)]
pub(super) struct SizedRuns<'a> {
    pub(super) agents: u32,
    pub(super) runs: &'a Runs,
}

/// Compares each team with the next larger one. The teams must share an architecture and be sorted by size.
pub(super) fn steps_between(teams: &[SizedRuns<'_>], rule: Pays) -> Vec<SizeStep> {
    let neighbours = teams.iter().zip(teams.iter().skip(1));
    neighbours.filter_map(|(small, large)| compare_sizes(*small, *large, rule)).collect()
}

/// Compares a smaller and a larger team. Returns `None` without paired runs.
fn compare_sizes(small: SizedRuns<'_>, large: SizedRuns<'_>, rule: Pays) -> Option<SizeStep> {
    let time_saved = small.runs.beyond(large.runs, Objective::Time)?;
    let extra_cost = large.runs.beyond(small.runs, Objective::Cost)?;

    let is_worth_cost = match rule {
        Pays::Share(required_share) => {
            let small_time = small.runs.summary(Objective::Time)?.mean;
            time_saved.low() > 0.0 && time_saved.estimate >= required_share * small_time
        }
        Pays::Worth(price_per_second) => net_saving(small.runs, large.runs, price_per_second)?.low() > 0.0,
    };
    Some(SizeStep { from: small.agents, to: large.agents, buys: time_saved, costs: extra_cost, pays: is_worth_cost })
}

/// Returns how much cheaper a run of the larger team is if each second is added to the cost at this price.
fn net_saving(small: &Runs, large: &Runs, price_per_second: f64) -> Option<Interval> {
    let time_pairs = small.pairs(large, Objective::Time);
    let cost_pairs = small.pairs(large, Objective::Cost);
    let total_pairs = time_pairs.zip(cost_pairs).map(|(times, costs)| {
        let (small_time, large_time) = times;
        let (small_cost, large_cost) = costs;
        (small_cost + price_per_second * small_time, large_cost + price_per_second * large_time)
    });
    paired_difference(total_pairs)
}

/// Returns the step at which adding agents stops paying: the first step that is not worth its cost.
pub fn stops(steps: &[SizeStep]) -> Option<&SizeStep> {
    steps.iter().find(|step| !step.pays)
}

/// Looks for a longer step that pays although the step `stop` does not, such as from 2 to 4 agents if 2 to 3 does not
/// pay. Returns the one that saves most time.
pub(super) fn best_step_beyond(teams: &[SizedRuns<'_>], stop: &SizeStep, rule: Pays) -> Option<SizeStep> {
    let start = teams.iter().find(|team| team.agents == stop.from)?;
    let larger_teams = teams.iter().filter(|team| team.agents > stop.to);
    let paying_steps = larger_teams.filter_map(|team| compare_sizes(*start, *team, rule)).filter(|step| step.pays);
    paying_steps.reduce(|best, next| if next.buys.estimate > best.buys.estimate { next } else { best })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::optimal::runs::tests::runs;

    /// Teams with common noise, so that differences are exact.
    fn line(times_and_costs: &[(f64, f64)]) -> Vec<Runs> {
        times_and_costs.iter().map(|&(time, cost)| team(time, cost)).collect()
    }

    fn team(time: f64, cost: f64) -> Runs {
        runs(&(0..21).map(|run| (time + f64::from(run % 7), cost, 1.0)).collect::<Vec<_>>())
    }

    #[test]
    fn adding_agents_stops_when_the_next_one_saves_too_little() {
        let teams = line(&[(100.0, 1.0), (60.0, 1.2), (59.5, 1.4), (30.0, 1.6)]);
        let sizes: Vec<SizedRuns<'_>> = (1..).zip(&teams).map(|(agents, runs)| SizedRuns { agents, runs }).collect();
        let found = steps_between(&sizes, Pays::Share(0.02));
        assert_eq!(found.iter().map(|step| step.pays).collect::<Vec<_>>(), [true, false, true]);
        let stop = stops(&found).expect("the second step");
        assert_eq!((stop.from, stop.to), (2, 3));
        assert!((stop.buys.estimate - 0.5).abs() < 1e-9 && (stop.costs.estimate - 0.2).abs() < 1e-9);

        // Two more agents together are worth their cost.
        let later = best_step_beyond(&sizes, stop, Pays::Share(0.02)).expect("four agents");
        assert!((later.from, later.to) == (2, 4) && (later.buys.estimate - 30.0).abs() < 1e-9);

        // Forty seconds for 20 cents are worth it at a cent per second, but not at a tenth of a cent.
        let pays = |worth| steps_between(&sizes[..2], Pays::Worth(worth))[0].pays;
        assert!(pays(0.01) && !pays(0.001));
        assert_eq!(steps_between(&sizes[..1], Pays::Share(0.02)), [] as [SizeStep; 0]);
    }
}
