//! What the advised teams of a sweep cost, and what saving money would cost in time.

use crate::experiment::summary::ranking::{ConditionAdvice, PricedTeam, Ranking};

/// The cost of the advice over all conditions.
pub struct AdviceCost {
    /// Least and greatest mean cost of a run.
    pub range: (f64, f64),
    /// The least and the greatest cost as multiples of the cost of one agent, if one was run.
    pub times_one_agent: Option<(f64, f64)>,
    /// The number of combinations of conditions that have a much cheaper team, and a typical example: the combination
    /// in which the cheaper team's loss of time is the median.
    pub cheaper: Option<(usize, CheaperTeam)>,
}

/// An advised team and a much cheaper one. Of several such teams, `team` has the least product of time and cost.
pub struct CheaperTeam {
    pub advised: PricedTeam,
    pub team: PricedTeam,
}

/// Returns the least and the greatest of the positive, finite values.
fn positive_range(values: impl Iterator<Item = f64>) -> Option<(f64, f64)> {
    let known = values.filter(|value| value.is_finite() && *value > 0.0);
    known.map(|value| (value, value)).reduce(|(low, high), (value, _)| (low.min(value), high.max(value)))
}

/// A much cheaper team beside the advised team, both given by their points.
struct Saving {
    advised: usize,
    cheaper: usize,
    /// The time of the cheaper team divided by the time of the advised team.
    slowdown: f64,
}

impl AdviceCost {
    pub(super) fn new(ranking: &Ranking<'_>, advised: &[ConditionAdvice]) -> Option<AdviceCost> {
        let costs = advised.iter().filter_map(|advice| mean_cost(ranking, advice.point));
        let multiples = advised.iter().filter_map(|advice| cost_over_one_agent(ranking, advice));
        let mut savings: Vec<Saving> = advised.iter().filter_map(|advice| find_saving(ranking, advice)).collect();
        savings.sort_by(|a, b| a.slowdown.total_cmp(&b.slowdown));

        Some(AdviceCost {
            range: positive_range(costs)?,
            times_one_agent: positive_range(multiples),
            cheaper: median_saving(ranking, &savings).map(|typical| (savings.len(), typical)),
        })
    }
}

fn mean_cost(ranking: &Ranking<'_>, point: usize) -> Option<f64> {
    ranking.time_and_cost(point).map(|(_, cost)| cost)
}

/// Returns the cost of the advised team as a multiple of the cost of one agent under the same conditions.
fn cost_over_one_agent(ranking: &Ranking<'_>, advice: &ConditionAdvice) -> Option<f64> {
    let team_cost = mean_cost(ranking, advice.point)?;
    let solo_cost = mean_cost(ranking, advice.alone?)?;
    Some(team_cost / solo_cost)
}

/// Compares the advised team with its much cheaper alternative, if it has one.
fn find_saving(ranking: &Ranking<'_>, advice: &ConditionAdvice) -> Option<Saving> {
    let cheaper = advice.cheaper?;
    let (cheaper_time, _) = ranking.time_and_cost(cheaper)?;
    let (advised_time, _) = ranking.time_and_cost(advice.point)?;
    Some(Saving { advised: advice.point, cheaper, slowdown: cheaper_time / advised_time })
}

/// Returns the two teams of the middle saving. `savings` must be sorted by slowdown.
fn median_saving(ranking: &Ranking<'_>, savings: &[Saving]) -> Option<CheaperTeam> {
    let median = savings.get(savings.len() / 2)?;
    Some(CheaperTeam { advised: ranking.priced(median.advised)?, team: ranking.priced(median.cheaper)? })
}
