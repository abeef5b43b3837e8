//! Pairs the speedups of recorded teams with those simulated from single agents. A correction is learned from the
//! pairs. A group is a model and a kind of work, and a cell holds the recorded runs under one condition.

use std::collections::BTreeMap;

use crate::prediction::validation::simulated::simulate;
use crate::prediction::validation::{Prediction, ValidationCell, ValidationPlan, scenario};
use crate::scaling::recalibration::{FEWEST_GROUPS, TeamGroup};
use crate::scenario::learned_profile::LearnedProfile;

/// Most simulated runs per cell.
const REPLICATIONS: u64 = 200;
/// Seed of the simulated runs.
const SEED: u64 = 1;
/// A profile file stores speedups with four decimal places, which is one part in this many.
const STORED_PRECISION: f64 = 1e4;
/// Speedups outside of this range are too extreme to learn from.
const USABLE_SPEEDUPS: std::ops::RangeInclusive<f64> = 1e-4..=1e4;

/// Simulates recorded teams from a profile of single agents. Returns the speedups of each group and architecture,
/// ordered by both. The list is empty if the recordings have too few groups for a correction.
///
/// `may_learn_from` selects the cells that may be used. A cell whose runs belong to several groups is never used.
pub fn team_groups(
    cells: &[ValidationCell],
    plan: &ValidationPlan,
    profile: &LearnedProfile,
    may_learn_from: impl Fn(&ValidationCell) -> bool,
) -> Vec<TeamGroup> {
    // `simulate` runs the scored cells and their baselines. So, in a copy, mark exactly the usable cells as scored.
    let mut cells = cells.to_vec();
    for index in 0..cells.len() {
        let cell = &cells[index];
        let has_measured_baseline =
            cell.baseline.is_some_and(|base| base != index && cells[base].is_measured(plan.fewest_runs));
        let is_team_of_one_group = cell.agents > 1 && cell.groups.len() == 1;
        let has_recorded_speedup = has_measured_baseline && cell.is_measured(plan.fewest_runs);
        let is_model_in_profile = profile.part(cell.model.as_deref()).is_some();
        let is_usable = is_team_of_one_group && has_recorded_speedup && is_model_in_profile && may_learn_from(cell);
        cells[index].is_scored = is_usable;
    }

    let mut names: Vec<&String> = cells.iter().filter(|cell| cell.is_scored).flat_map(|cell| &cell.groups).collect();
    names.sort_unstable();
    names.dedup();
    if names.len() < FEWEST_GROUPS {
        return Vec::new();
    }

    let plan = ValidationPlan { replications: plan.replications.min(REPLICATIONS), ..plan.clone() };
    let simulated = simulate(&cells, &plan, &|cell, condition| scenario(profile, cell, condition, SEED), &|_| ());
    let mut groups: BTreeMap<(&String, &String), Vec<(f64, f64)>> = BTreeMap::new();
    for (cell, simulated) in cells.iter().zip(&simulated).filter(|(cell, _)| cell.is_scored) {
        if let Some(recorded) = stored_speedup(&cell.recorded(&cells))
            && let Some(predicted) = stored_speedup(&simulated.prediction)
        {
            groups.entry((&cell.architecture, &cell.groups[0])).or_default().push((recorded, predicted));
        }
    }

    groups
        .into_iter()
        .map(|((architecture, name), speedups)| TeamGroup {
            architecture: architecture.clone(),
            name: name.clone(),
            speedups,
        })
        .collect()
}

/// Returns a speedup with the four decimal places of a profile file; `None` if it is missing or extreme.
fn stored_speedup(prediction: &Prediction) -> Option<f64> {
    let speedup = (prediction.speedup? * STORED_PRECISION).round() / STORED_PRECISION;
    USABLE_SPEEDUPS.contains(&speedup).then_some(speedup)
}
