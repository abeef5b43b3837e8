//! Chooses the points at which a scenario's assertions ("claims") are tested.
//!
//! A baseline that was recorded with `-a`, `-n` or `--set` may cover other points than the scenario file does. There
//! are then two sweeps: the "file sweep" that the file describes, and the "recorded sweep" of the baseline's command
//! line. An assertion is tested on each sweep that has the points it needs.

use std::collections::BTreeSet;

use crate::experiment::baseline::contract::{self, Claim};
use crate::experiment::baseline::{AssertOutcome, Grid, ScenarioSource};
use crate::problem::Problems;
use crate::scenario::ScenarioFile;

/// The keys with which `--set` chooses points or assertions, rather than changing a value.
const SWEEP_AND_ASSERT_KEYS: [&str; 2] = ["sweep", "assert"];

/// Applies the options of a command line to a scenario. Each function returns `None` if the result is invalid.
#[derive(Clone, Copy)]
pub struct Overrides {
    /// Applies the values of `--set`.
    pub settings: fn(ScenarioFile, &[String]) -> Option<ScenarioFile>,
    /// Applies the values of `-n` and `-a`.
    pub teams: fn(ScenarioFile, Option<&str>, Option<&str>) -> Option<ScenarioFile>,
}

/// Assertions, grouped by the sweep that tests them. One assertion may be in several groups.
#[derive(Default)]
pub(super) struct Claims {
    groups: Vec<(ScenarioFile, Grid, Vec<Claim>)>,
}

/// The scenario of a check, with the points of its baseline's command line.
pub(super) struct ClaimScope<'a> {
    pub(super) file: &'a ScenarioFile,
    /// The scenario as written in its file. It is `None` unless the command line has `-a`, `-n` or `--set`.
    pub(super) written: Option<&'a ScenarioFile>,
    pub(super) grid: &'a Grid,
    pub(super) source: &'a ScenarioSource,
    pub(super) overrides: Overrides,
    /// False if a `--set` of the command line hides an edit of the file. The file sweep then ignores `--set`, so that
    /// the assertions see the edit.
    pub(super) keeps_settings: bool,
}

impl ClaimScope<'_> {
    /// Assigns each assertion to the sweeps that can test it, and reports those that none can.
    pub(super) fn assign(&self, assertions: Vec<Claim>) -> (Claims, Problems) {
        let mut claims = Claims::default();
        let mut problems = Problems::default();
        if assertions.is_empty() {
            return (claims, problems);
        }

        let file_sweep = self.file_sweep();
        let covers_recorded_sweep = file_sweep.as_ref().is_some_and(|(_, grid)| includes(grid, self.grid));
        let mut on_file_sweep = Vec::new();
        let mut on_recorded_sweep = Vec::new();
        for assertion in assertions {
            let fits_file_sweep = file_sweep.as_ref().is_some_and(|(file, grid)| self.fits(&assertion, file, grid));
            if fits_file_sweep {
                on_file_sweep.push(assertion.clone());
            }

            let Some(problem) = assertion.problem(self.file, &self.source.scenario, self.grid) else {
                // The assertion fits the recorded sweep. Skip that sweep if the file sweep already tests its points.
                let is_fully_tested = fits_file_sweep && covers_recorded_sweep;
                if !is_fully_tested {
                    on_recorded_sweep.push(assertion);
                }
                continue;
            };
            if !fits_file_sweep {
                // Neither sweep fits, so try the points that the assertion itself names.
                match self.named_points(&assertion) {
                    Some((file, grid)) => claims.groups.push((file, grid, vec![assertion])),
                    None => problems.push(problem),
                }
            }
        }

        if let Some((file, grid)) = file_sweep {
            claims.groups.push((file, grid, on_file_sweep));
        }
        if !on_recorded_sweep.is_empty() {
            let grid = Grid { axes: self.grid.axes.clone(), points: self.grid.points.clone() };
            claims.groups.push((self.file.clone(), grid, on_recorded_sweep));
        }
        (claims, problems)
    }

    /// Returns true if the assertion can be tested on the points of `grid`.
    fn fits(&self, assertion: &Claim, file: &ScenarioFile, grid: &Grid) -> bool {
        assertion.problem(file, &self.source.scenario, grid).is_none()
    }

    /// Returns the sweep that the file itself describes, if the command line has changed it.
    fn file_sweep(&self) -> Option<(ScenarioFile, Grid)> {
        let written = self.written?;
        let mut settings = if self.keeps_settings { self.source.set.clone() } else { Vec::new() };
        settings.retain(|set| !SWEEP_AND_ASSERT_KEYS.iter().any(|key| set.trim().starts_with(key)));

        if let Some(file) = (self.overrides.settings)(written.clone(), &settings)
            && let Ok(file) = file.with_typed_inside_axes()
            && let Ok(grid) = Grid::new(&file)
        {
            return Some((file, grid));
        }
        // A setting may be valid only for the teams that were recorded, so fall back to the file without settings.
        let grid = Grid::new(written).ok()?;
        Some((written.clone(), grid))
    }

    /// Returns the points that an assertion names, for a scenario whose sweep comes from the command line.
    fn named_points(&self, claim: &Claim) -> Option<(ScenarioFile, Grid)> {
        if !self.source.has_overrides() {
            return None;
        }
        let agents = claim.agents.map(|agents| agents.to_string());
        let file = (self.overrides.teams)(self.file.clone(), agents.as_deref(), claim.architecture.as_deref())?;
        let grid = Grid::new(&file).ok()?;
        self.fits(claim, &file, &grid).then_some((file, grid))
    }
}

impl Claims {
    /// Returns the worst outcome of each assertion. The numbers of runs are per point.
    pub(super) fn judge(
        &self,
        seed: u64,
        initial_runs: u64,
        max_runs: u64,
        on_progress: &(dyn Fn(u64) + Sync),
    ) -> Vec<AssertOutcome> {
        let runs = [initial_runs, max_runs];
        let mut outcomes = Vec::new();
        for (file, grid, assertions) in &self.groups {
            outcomes.extend(contract::judge(assertions, file, grid, seed, runs, on_progress));
        }
        // Sort the worst outcome of each assertion first, because `dedup_by_key` keeps the first.
        outcomes.sort_by_key(|outcome| (outcome.claim.index, std::cmp::Reverse(outcome.status)));
        outcomes.dedup_by_key(|outcome| outcome.claim.index);
        outcomes
    }
}

/// Returns true if every point of `part` is also a point of `whole`.
fn includes(whole: &Grid, part: &Grid) -> bool {
    let points: BTreeSet<u64> = whole.points.iter().map(|point| point.identity.whole().value()).collect();
    part.points.iter().all(|point| points.contains(&point.identity.whole().value()))
}
