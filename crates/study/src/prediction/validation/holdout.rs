//! Cross-validation: a fold of the recordings is held out, agents are calibrated on the others, and the fold is
//! predicted. A cell holds the recorded runs under one condition, and each cell belongs to one fold.

use std::collections::BTreeMap;

use crate::corpus::RecordedRun;
use crate::prediction::calibration::{Options, calibrate_demonstrations};
use crate::prediction::validation::team_groups::team_groups;
use crate::prediction::validation::{Case, CellScenario, ValidationCell, ValidationPlan, scenario};
use crate::problem::{Problem, Problems};
use crate::scenario::learned_profile::{Condition, LearnedProfile};

/// Folds that are held out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Holdout {
    /// All runs with one value of a label, each value in turn.
    Label(String),
    /// The larger half of the team sizes above one.
    Size,
    /// Every other run of a cell, then the remaining ones.
    Runs,
}

/// The name of the label that says which half of its cell a run belongs to.
const FOLD: &str = "fold";

/// The most team sizes that are scored when runs are held out. The sizes are listed one by one, so a very wide range
/// has to be cut off.
const MAX_SCORED_SIZES: usize = 1024;

impl Holdout {
    /// Parses `n`, `runs`, or a label such as `model`, `suite` or `p`.
    pub fn parse(word: &str) -> Holdout {
        match word {
            "n" | "agents" => Holdout::Size,
            "runs" => Holdout::Runs,
            label => Holdout::Label(label.to_owned()),
        }
    }

    /// Adjusts the runs, the plan and the options for this holdout: it labels the folds, and sets which team sizes are
    /// scored and which are calibrated on.
    pub fn prepare(&self, cases: &mut [Case], plan: &mut ValidationPlan, options: &mut Options) {
        match self {
            Holdout::Label(label) => {
                if label != "architecture" && !plan.by.contains(label) {
                    plan.by.push(label.clone());
                }
            }
            Holdout::Size => {
                // The calibration gets all sizes below the held-out sizes. Without any teams, it gets single agents.
                let held_out = larger_half(cases);
                let smallest_held_out = held_out.first().copied().unwrap_or(2);
                let largest_calibrated = smallest_held_out.saturating_sub(1).max(1);
                plan.sizes.get_or_insert(held_out);
                options.agents = Some(1..=largest_calibrated);
            }
            Holdout::Runs => {
                let sizes = options.agents.clone().unwrap_or(1..=1);
                plan.sizes.get_or_insert_with(|| sizes.take(MAX_SCORED_SIZES).collect());
                label_folds(cases, &plan.by);
                plan.by.push(FOLD.to_owned());
            }
        }
    }

    /// Returns the fold of a cell.
    fn fold_of(&self, plan: &ValidationPlan, cell: &ValidationCell) -> String {
        match self {
            Holdout::Label(name) if name == "architecture" => cell.architecture.clone(),
            Holdout::Label(name) => label_of(plan, cell, name),
            Holdout::Size => String::new(),
            Holdout::Runs => label_of(plan, cell, FOLD),
        }
    }

    /// Returns true if a run may be used to predict a fold.
    fn is_training(&self, plan: &ValidationPlan, fold: &str, run: &RecordedRun) -> bool {
        match self {
            Holdout::Label(name) => run.label(name) != fold,
            Holdout::Size => !plan.scores(run.agents),
            Holdout::Runs => run.label(FOLD) != fold,
        }
    }

    /// Calibrates once per fold, on the runs outside of it.
    ///
    /// If the folds are the values of a label and [`Options::is_corrected`] is set, each fold also gets a correction.
    /// The correction is learned from the single agents and teams outside of the fold.
    pub fn refit(&self, cases: &[Case], plan: &ValidationPlan, options: &Options) -> Refit {
        let cells = super::cells(cases, plan);
        let mut folds: BTreeMap<String, Result<LearnedProfile, Problems>> = BTreeMap::new();
        for cell in cells.iter().filter(|cell| cell.is_scored) {
            let fold = self.fold_of(plan, cell);
            folds.entry(fold).or_insert_with_key(|fold| self.calibrate_without(fold, cases, &cells, plan, options));
        }
        Refit { holdout: self.clone(), plan: plan.clone(), folds }
    }

    /// Learns the profile that predicts `fold` from the runs outside of that fold.
    fn calibrate_without(
        &self,
        fold: &str,
        cases: &[Case],
        cells: &[ValidationCell],
        plan: &ValidationPlan,
        options: &Options,
    ) -> Result<LearnedProfile, Problems> {
        let training = cases.iter().filter(|case| self.is_training(plan, fold, &case.run));
        let demonstrations = training.map(|case| case.demonstration.as_ref().map_err(|&unusable| unusable));
        let mut profile = calibrate_demonstrations(demonstrations, options)?;

        let is_corrected = options.corrects() && matches!(self, Holdout::Label(_));
        if is_corrected {
            let is_outside = |cell: &ValidationCell| self.fold_of(plan, cell) != fold;
            profile.teams = team_groups(cells, plan, &profile, is_outside);
        }
        Ok(profile)
    }
}

/// Calibrations, each without the fold that it predicts.
#[derive(Debug)]
pub struct Refit {
    holdout: Holdout,
    plan: ValidationPlan,
    folds: BTreeMap<String, Result<LearnedProfile, Problems>>,
}

impl Refit {
    /// Number of folds.
    pub fn folds(&self) -> usize {
        self.folds.len()
    }

    /// Returns the profile that predicts a cell; `None` if calibration failed.
    pub fn calibration(&self, cell: &ValidationCell) -> Option<&LearnedProfile> {
        self.folds.get(&self.holdout.fold_of(&self.plan, cell))?.as_ref().ok()
    }

    /// Returns the scenario of a cell, from the calibration without its fold.
    ///
    /// # Errors
    ///
    /// If calibration failed, or the profile does not cover the condition.
    pub fn scenario(&self, cell: &ValidationCell, condition: &Condition, seed: u64) -> Result<CellScenario, Problems> {
        match self.folds.get(&self.holdout.fold_of(&self.plan, cell)) {
            Some(Ok(calibration)) => scenario(calibration, cell, condition, seed),
            Some(Err(problems)) => Err(problems.clone()),
            None => Err(no_training_runs()),
        }
    }
}

/// Removes the runs of scored team sizes that the profile was calibrated on. Returns the remaining runs and the number
/// of removed runs.
pub fn unseen(cases: Vec<Case>, calibration: &LearnedProfile, plan: &ValidationPlan) -> (Vec<Case>, usize) {
    let before = cases.len();
    let is_unseen = |case: &Case| !plan.scores(case.run.agents) || !calibration.has_seen(&case.run.trace);
    let kept: Vec<Case> = cases.into_iter().filter(is_unseen).collect();
    let seen = before - kept.len();
    (kept, seen)
}

/// Returns a cell's value of the label `name`; empty if the plan does not group by that label.
fn label_of(plan: &ValidationPlan, cell: &ValidationCell, name: &str) -> String {
    let index = plan.by.iter().position(|label| label == name);
    index.and_then(|index| cell.labels.get(index)).cloned().unwrap_or_default()
}

/// Returns the larger half of the team sizes above one; at least one if there is any.
fn larger_half(cases: &[Case]) -> Vec<u32> {
    let mut sizes: Vec<u32> = cases.iter().map(|case| case.run.agents).filter(|agents| *agents > 1).collect();
    sizes.sort_unstable();
    sizes.dedup();
    let half = (sizes.len() / 2).max(1).min(sizes.len());
    sizes.split_off(sizes.len() - half)
}

/// Labels the runs of each cell alternately with fold 1 and 2, in the order of the recordings.
fn label_folds(cases: &mut [Case], by: &[String]) {
    let mut counts: BTreeMap<(Vec<String>, u32), usize> = BTreeMap::new();
    for case in cases {
        let mut key: Vec<String> = by.iter().map(|name| case.run.label(name).to_owned()).collect();
        key.push(case.run.label("architecture").to_owned());
        let count = counts.entry((key, case.run.agents)).or_default();
        case.run.labels.push((FOLD.to_owned(), (*count % 2 + 1).to_string()));
        *count += 1;
    }
}

fn no_training_runs() -> Problems {
    let expected = "recorded runs outside of the predicted fold";
    Problems::one(Problem::new("profile", "holdout", 0, "", "no run is left to calibrate on", expected))
}
