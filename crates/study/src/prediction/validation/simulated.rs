//! Simulates the recorded teams, so that validation can compare the simulation with the recordings.
//!
//! A cell holds the recorded runs of one condition, such as one architecture at one team size. Its baseline is the cell
//! in which one agent does the same work. The scenario of a cell comes from a profile that was learned from recordings.
//!
//! The simulated speedup may then be corrected for the simulator's known error. Recordings are grouped by their
//! language model and kind of work, and the correction for a cell is learned only from groups other than its own.

use crate::engine::{Digest, math};
use crate::experiment::Replications;
use crate::experiment::replication::runner;
use crate::prediction::validation::measures::{MAKESPAN, MEASURES};
use crate::prediction::validation::{Prediction, ValidationCell, ValidationPlan};
use crate::problem::Problems;
use crate::record::Ending;
use crate::scaling::recalibration::Recalibration;
use crate::scaling::stats::quantile;
use crate::scenario::learned_profile::{Condition, LearnedProfile};
use crate::simulation::Scenario;

/// The simulation model under test (not a language model): a function that builds the scenario of a cell.
pub type Model<'m> = dyn Fn(&ValidationCell, &Condition) -> Result<CellScenario, Problems> + 'm;

/// The scenario that simulates a cell, and how its results are to be treated.
#[derive(Clone)]
pub struct CellScenario {
    /// The team and the work to simulate.
    pub scenario: Scenario,
    /// True if the profile lacks the cell's language model, so that the pooled data of all its models stands in.
    pub is_pooled: bool,
    /// Correction of the simulated speedup, learned without the groups of the cell.
    pub recalibration: Option<Recalibration>,
}

/// Builds the scenario of a cell from the learned profile `calibration`. If the profile lacks the cell's language
/// model, the pooled data of all its models stands in.
///
/// # Errors
///
/// If the profile does not cover the condition.
pub fn scenario(
    calibration: &LearnedProfile,
    cell: &ValidationCell,
    condition: &Condition,
    seed: u64,
) -> Result<CellScenario, Problems> {
    let is_pooled = condition.model.is_some() && calibration.part(condition.model.as_deref()).is_none();
    let recalibration = calibration.recalibration(&cell.architecture, &cell.groups);
    calibration.scenario(condition, seed).map(|scenario| CellScenario { scenario, is_pooled, recalibration })
}

/// Simulation of a cell.
#[derive(Clone, Debug, Default)]
pub struct Simulated {
    /// Summary of the simulated runs.
    pub prediction: Prediction,
    /// Makespan and speedup after the correction; empty without one.
    pub corrected: Prediction,
    /// Number of simulated runs that completed.
    pub completed: usize,
    /// True if the profile lacks the cell's language model, so that the pooled data of all its models stands in.
    pub is_pooled: bool,
    /// Reason why nothing was simulated.
    pub why_not: Option<String>,
    /// Digest of all simulated runs.
    pub digest: Digest,
}

/// A cell that is ready to be simulated.
struct PreparedCell {
    /// The position of the cell among all cells.
    index: usize,
    setup: CellScenario,
}

/// Simulates every scored cell and the baselines of scored cells. Returns one entry for each of `cells`, and reports
/// the number of finished runs to `done`.
pub(super) fn simulate(
    cells: &[ValidationCell],
    plan: &ValidationPlan,
    model: &Model<'_>,
    done: &(dyn Fn(u64) + Sync),
) -> Vec<Simulated> {
    let mut simulated: Vec<Simulated> = cells.iter().map(|_| Simulated::default()).collect();
    let prepared = prepare_cells(cells, model, &mut simulated);

    let scenarios: Vec<&Scenario> = prepared.iter().map(|cell| &cell.setup.scenario).collect();
    let results = runner::run(&scenarios, plan.replications, done);
    for (cell, runs) in prepared.iter().zip(&results) {
        simulated[cell.index] = Simulated { is_pooled: cell.setup.is_pooled, ..summary(runs) };
    }

    // Speedups come last, because they need the results of the baselines.
    for (index, cell) in cells.iter().enumerate() {
        simulated[index].prediction.speedup = speedup(cell, &simulated[index].prediction, &simulated);
    }
    correct_predictions(cells, prepared, &mut simulated);
    simulated
}

/// Builds the scenarios of the scored cells and their baselines. If that fails for a cell, the reason is noted in
/// `simulated`.
fn prepare_cells(cells: &[ValidationCell], model: &Model<'_>, simulated: &mut [Simulated]) -> Vec<PreparedCell> {
    let is_baseline = |index: usize| cells.iter().any(|cell| cell.is_scored && cell.baseline == Some(index));
    let mut prepared = Vec::new();
    for (index, cell) in cells.iter().enumerate() {
        if !cell.is_scored && !is_baseline(index) {
            continue;
        }
        match build_scenario(cell, model) {
            Ok(setup) => prepared.push(PreparedCell { index, setup }),
            Err(reason) => simulated[index].why_not = Some(reason),
        }
    }
    prepared
}

/// Sets `Simulated::corrected` for each team that has a correction and a simulated baseline.
fn correct_predictions(cells: &[ValidationCell], prepared: Vec<PreparedCell>, simulated: &mut [Simulated]) {
    for PreparedCell { index, setup } in prepared {
        let is_own_baseline = cells[index].baseline == Some(index);
        if !is_own_baseline
            && let Some(correction) = &setup.recalibration
            && let Some(solo_makespan) = baseline_makespan(&cells[index], simulated)
        {
            simulated[index].corrected =
                apply_correction(&simulated[index].prediction, solo_makespan, correction).unwrap_or_default();
        }
    }
}

/// Returns the scenario of a cell, or the reason why the cell cannot be simulated.
fn build_scenario(cell: &ValidationCell, model: &Model<'_>) -> Result<CellScenario, String> {
    let condition = cell.condition().ok_or_else(|| "the recordings list no tasks".to_owned())?;
    model(cell, &condition).map_err(|problems| problems.to_string())
}

/// Returns the simulated makespan of one agent under the condition of `cell`.
fn baseline_makespan(cell: &ValidationCell, simulated: &[Simulated]) -> Option<f64> {
    simulated.get(cell.baseline?)?.prediction.mean(MAKESPAN)
}

/// Returns the speedup of a cell's `prediction` over one simulated agent, if it is finite.
fn speedup(cell: &ValidationCell, prediction: &Prediction, simulated: &[Simulated]) -> Option<f64> {
    let speedup = baseline_makespan(cell, simulated)? / prediction.mean(MAKESPAN)?;
    speedup.is_finite().then_some(speedup)
}

/// Returns the makespan and speedup of a team after a correction. `solo_makespan` is the simulated time of one agent.
///
/// The 80 % interval of the makespan combines two independent errors: the spread of the simulated runs, and the error
/// of the correction on groups that it was not learned from.
fn apply_correction(simulated: &Prediction, solo_makespan: f64, correction: &Recalibration) -> Option<Prediction> {
    let speedup = correction.speedup(simulated.speedup?);
    let uncorrected_mean = simulated.mean(MAKESPAN)?;
    let makespan = solo_makespan / speedup;

    // `spread` is the factor between the mean and one end of the simulated interval. It counts as 1 if the mean lies
    // beyond that end.
    let with_correction_error = |spread: f64| correction.factor_80(math::ln(spread.max(1.0)));
    let interval = simulated.interval.map(|(low, high)| {
        let factor_below = with_correction_error(uncorrected_mean / low);
        let factor_above = with_correction_error(high / uncorrected_mean);
        (makespan / factor_below, makespan * factor_above)
    });
    // The makespan is the first measure, and the only one that is corrected.
    Some(Prediction { means: vec![Some(makespan)], speedup: Some(speedup), interval, completion: None })
}

/// Summarises the simulated runs of one cell. The speedup and the correction are left unset.
fn summary(runs: &Replications) -> Simulated {
    let mut times = runs.completed_makespans();
    times.sort_by(f64::total_cmp);
    let completed = runs.count(Ending::Completed);
    let count = runs.endings.len();
    Simulated {
        corrected: Prediction::default(),
        prediction: Prediction {
            means: MEASURES.iter().map(|measure| measure.simulated(runs)).collect(),
            completion: (count > 0).then(|| completed as f64 / count as f64),
            speedup: None,
            interval: (!times.is_empty()).then(|| (quantile(&times, 0.1), quantile(&times, 0.9))),
        },
        completed,
        is_pooled: false,
        why_not: None,
        digest: runs.digest,
    }
}
