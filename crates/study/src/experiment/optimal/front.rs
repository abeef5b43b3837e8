//! The Pareto front of time, cost and quality, under uncertainty.
//!
//! A team is dominated if another is significantly better in one of the three and significantly worse in none, by the
//! paired 95 % interval of the difference. Comparing means alone would keep every team that is better by chance in one
//! of the three. (The classic definition, in V. Pareto, "Manuale di economia politica", 1906, assumes known values.)

use crate::experiment::optimal::runs::{OBJECTIVES, Objective, Runs};

/// Whether each of two teams is significantly better than the other in at least one objective.
#[derive(Default)]
struct Advantages {
    first_is_better: bool,
    second_is_better: bool,
}

/// Returns for each team whether it is on the front.
pub(super) fn front(teams: &[&Runs]) -> Vec<bool> {
    let mut on_front = vec![true; teams.len()];
    for first in 0..teams.len() {
        for second in 0..first {
            let Advantages { first_is_better, second_is_better } = significant_advantages(teams[first], teams[second]);
            if first_is_better && !second_is_better {
                on_front[second] = false;
            } else if second_is_better && !first_is_better {
                on_front[first] = false;
            }
        }
    }

    if !on_front.contains(&true) {
        // Each pair is tested by itself, so domination can be circular and leave no team. The means then decide.
        return teams.iter().map(|team| !teams.iter().any(|other| is_better_by_means(other, team))).collect();
    }
    on_front
}

fn significant_advantages(first: &Runs, second: &Runs) -> Advantages {
    let mut advantages = Advantages::default();
    for objective in OBJECTIVES {
        let Some(difference) = first.beyond(second, objective) else { continue };
        // `loss` signs the ends of the interval so that less is better, which swaps them for quality.
        let low = objective.loss(difference.low());
        let high = objective.loss(difference.high());
        advantages.first_is_better |= low.max(high) < 0.0;
        advantages.second_is_better |= low.min(high) > 0.0;
    }
    advantages
}

/// Returns true if the means of `one` are at least as good in every objective, and better in at least one.
fn is_better_by_means(one: &Runs, other: &Runs) -> bool {
    let means = OBJECTIVES.map(|objective| (mean_loss(one, objective), mean_loss(other, objective)));
    means.iter().all(|(a, b)| a <= b) && means.iter().any(|(a, b)| a < b)
}

/// Returns the mean of an objective, signed so that less is better. It is infinite without a completed run.
fn mean_loss(runs: &Runs, objective: Objective) -> f64 {
    runs.summary(objective).map_or(f64::INFINITY, |summary| objective.loss(summary.mean))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::optimal::runs::tests::runs;

    /// A team with time, cost and quality around these values, and independent noise in the time.
    fn team(time: f64, cost: f64, quality: f64, seed: u32) -> Runs {
        let noise = |run: u32| f64::from((run * 7 + seed * 3) % 11) - 5.0;
        runs(&(0..22).map(|run| (time + noise(run), cost, quality)).collect::<Vec<_>>())
    }

    #[test]
    fn pareto_front_drops_dominated_teams() {
        let fast = team(10.0, 5.0, 1.0, 0);
        let cheap = team(20.0, 1.0, 1.0, 1);
        let slow_and_expensive = team(21.0, 6.0, 1.0, 2);
        let good = team(30.0, 9.0, 1.5, 3);
        assert_eq!(front(&[&fast, &cheap, &slow_and_expensive, &good]), [true, true, false, true]);

        // A difference that is not significant is ignored, so the cheaper of two equally fast teams dominates.
        let lucky = team(19.9, 1.1, 1.0, 4);
        assert_eq!(front(&[&cheap, &lucky]), [true, false]);

        // Two equal teams both stay.
        assert_eq!(front(&[&fast, &fast.clone()]), [true, true]);
        assert_eq!(front(&[]), [] as [bool; 0]);
    }
}
