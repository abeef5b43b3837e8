//! Measures the prediction errors that a learned profile states about itself: on the recorded teams, and on runs that
//! were left out of the calibration.
//!
//! A case is one recorded run, and a cell groups the runs of one team under one condition. A figure is one kind of
//! prediction error, such as the error of the makespan. A noise floor is the error that the scatter of the recorded
//! runs causes by itself. The correction is an adjustment of simulated speedups that is learned from recorded teams.

use crate::prediction::calibration::Options;
use crate::prediction::validation::{
    Case, Holdout, LAW_NAMES, Validation, ValidationPlan, ValidationRow, cells, conditions, scenario, team_groups,
    validate,
};
use crate::scenario::learned_profile::LearnedProfile;
use crate::team::Accuracy;

/// Figures of a validation that a profile file contains.
const PROFILE_FIGURES: [&str; 7] =
    ["makespan", "speedup", "rounds", "tokens", "straggler_gap", "concurrent_writes", "coverage_80"];
/// Figures for which a profile file also contains the error of the naive prediction that a team equals one agent.
const FIGURES_WITH_NO_CHANGE: [&str; 2] = ["makespan", "speedup"];
/// Simulated runs per cell, and splits for the noise floor, of the cross-validation.
const REPLICATIONS: u64 = 100;
/// Seed of the cross-validation.
const SEED: u64 = 1;

/// The name of a metric, its error, and its noise floor if it has one.
type NamedError = (String, f64, Option<f64>);

/// Returns the errors of a validation, one entry per architecture. `against` describes the recordings.
pub fn accuracy(validation: &Validation, against: &str) -> Vec<Accuracy> {
    let mut architectures: Vec<&str> = validation.rows.iter().map(|row| row.architecture.as_str()).collect();
    architectures.sort_unstable();
    architectures.dedup();
    architectures.into_iter().filter_map(|architecture| accuracy_of(validation, against, architecture)).collect()
}

/// Returns the errors under one architecture, or `None` if it has no scored cell or no figure.
fn accuracy_of(validation: &Validation, against: &str, architecture: &str) -> Option<Accuracy> {
    let rows = PROFILE_FIGURES.iter().filter_map(|name| validation.row(name, architecture));
    let figures: Vec<NamedError> = rows.flat_map(errors_of).collect();
    if figures.is_empty() {
        return None;
    }

    let scored = validation.cells.iter().filter(|cell| cell.is_scored && cell.architecture == architecture);
    let sizes = scored.clone().map(|cell| cell.agents);
    Some(Accuracy {
        against: against.to_owned(),
        architecture: architecture.to_owned(),
        agents: (sizes.clone().min()?, sizes.max()?),
        cells: scored.count() as u32,
        figures,
    })
}

/// Rounds to one decimal place.
fn round_to_tenths(value: f64) -> f64 {
    (value * 10.0).round() / 10.0
}

/// Returns the errors of the model, of the corrected speedups, and of the naive prediction `no_change`. Only the
/// model's error has a noise floor.
fn errors_of(row: &ValidationRow) -> Vec<NamedError> {
    let Some(value) = row.model.value else { return Vec::new() };
    let name = row.figure.name;
    let mut figures = vec![(name.to_owned(), round_to_tenths(value), row.noise_floor.map(round_to_tenths))];
    if let Some(value) = row.corrected.value {
        figures.push((format!("{name}_corrected"), round_to_tenths(value), None));
    }

    if FIGURES_WITH_NO_CHANGE.contains(&name)
        && let Some(value) = no_change_error(row)
    {
        figures.push((format!("{name}_no_change"), round_to_tenths(value), None));
    }
    figures
}

/// Returns the error of the naive prediction that a team equals one agent.
fn no_change_error(row: &ValidationRow) -> Option<f64> {
    let index = LAW_NAMES.iter().position(|&law| law == "no_change")?;
    row.laws.get(index)?.value
}

/// Adds the correction and the errors to a profile, using the recordings that it was calibrated on.
///
/// A profile of single agents is scored on the recorded teams. Every profile is also scored by leaving out some of its
/// runs and predicting them.
pub fn assess(mut cases: Vec<Case>, options: &Options, profile: &mut LearnedProfile) {
    cases.retain(|case| {
        let model = case.demonstration.as_ref().ok().and_then(|demonstration| demonstration.model.as_deref());
        options.model.is_none() || model == options.model.as_deref()
    });

    let is_learned_from_single_agents = *profile.sizes.end() == 1;
    let mut errors =
        if is_learned_from_single_agents { correct_and_score_on_teams(&cases, options, profile) } else { Vec::new() };
    errors.extend(score_on_held_out_runs(cases, options));
    profile.set_accuracy(errors);
}

/// Adds the correction from recorded teams to a profile, if the options ask for it. Returns the errors of the profile's
/// predictions for those teams.
fn correct_and_score_on_teams(cases: &[Case], options: &Options, profile: &mut LearnedProfile) -> Vec<Accuracy> {
    let plan = validation_plan(cases);
    if options.corrects() {
        profile.teams = team_groups(&cells(cases, &plan), &plan, profile, |_| true);
    }
    let scenario_of_cell = |cell: &_, condition: &_| scenario(profile, cell, condition, SEED);
    let validation = validate(cases, &plan, &scenario_of_cell, &|_| ());
    let runs = count_scored_runs(&validation);
    accuracy(&validation, &format!("{runs} recorded runs of teams"))
}

fn count_scored_runs(validation: &Validation) -> usize {
    validation.cells.iter().filter(|cell| cell.is_scored).map(|cell| cell.runs).sum()
}

fn validation_plan(cases: &[Case]) -> ValidationPlan {
    ValidationPlan {
        by: conditions(cases),
        sizes: None,
        fewest_runs: 2,
        replications: REPLICATIONS,
        splits: REPLICATIONS,
        seed: SEED,
    }
}

/// Cross-validates a calibration with two folds: every other run of a cell is held out and predicted. Only the team
/// sizes that the profile was calibrated on are scored. The result is empty if no cell has two runs in each fold.
fn score_on_held_out_runs(mut cases: Vec<Case>, options: &Options) -> Vec<Accuracy> {
    let mut options = options.clone();
    let mut plan = validation_plan(&cases);
    let holdout = Holdout::Runs;
    holdout.prepare(&mut cases, &mut plan, &mut options);
    let refit = holdout.refit(&cases, &plan, &options);
    let validation = validate(&cases, &plan, &|cell, condition| refit.scenario(cell, condition, SEED), &|_| ());
    let runs = count_scored_runs(&validation);
    accuracy(&validation, &format!("every other one of its own {runs} runs, left out and predicted in turn"))
}
