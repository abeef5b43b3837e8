//! Turns the recorded and the present runs of a check into the rows of two sweeps, so that the sweep's own verdict and
//! adviser can judge them.
//!
//! A baseline stores only a few figures of each point. A recorded row borrows the others from the present row.

use std::collections::BTreeMap;

use crate::experiment::advice::is_reliable;
use crate::experiment::baseline::grid::{Grid, GridPoint};
use crate::experiment::baseline::outcome::FAILED_REQUESTS;
use crate::experiment::baseline::recorded::{RecordedBaseline, RecordedPoint, WORKING_TIME};
use crate::experiment::result::{Laws, curve_of};
use crate::experiment::time_shares::TimeShares;
use crate::experiment::work_bounds::WorkBounds;
use crate::experiment::{PointResult, Replications, Spend, SweepResult};
use crate::record::{INCIDENTS, METRICS};
use crate::scaling::Summary;
use crate::scaling::stats::paired_ratio;

/// The points that a check compares, as they were recorded and as they are now. Both sweeps have the same points in the
/// same order, under their recorded names.
pub(crate) struct ComparedRows {
    pub(crate) before: SweepResult,
    pub(crate) now: SweepResult,
}

impl ComparedRows {
    /// Makes the rows of a check. `pairs` has the index of each point in `recorded` and in `grid`, and `samples` has
    /// the runs of each point of `grid`.
    pub(crate) fn of_check(
        recorded: &RecordedBaseline,
        grid: &Grid,
        samples: &[Replications],
        pairs: &[(usize, usize)],
    ) -> ComparedRows {
        let mut before = Vec::new();
        let mut now = Vec::new();
        for &(recorded_index, grid_index) in pairs {
            let point = &recorded.points[recorded_index];
            let mut present = TeamRuns::simulated(&grid.points[grid_index], &samples[grid_index]);
            present.row.axes.clone_from(&point.axes);
            before.push(TeamRuns::recorded(point, recorded.replications, Some(&present.row)));
            now.push(present);
        }
        ComparedRows { before: to_sweep(&recorded.axes, before), now: to_sweep(&recorded.axes, now) }
    }

    /// Makes the rows of the points that two baselines with the same axes share.
    pub(super) fn of_review(older: &RecordedBaseline, newer: &RecordedBaseline) -> ComparedRows {
        let mut before = Vec::new();
        let mut now = Vec::new();
        for point in &older.points {
            let Some(successor) = newer.points.iter().find(|other| other.axes == point.axes) else { continue };
            let present = TeamRuns::recorded(successor, newer.replications, None);
            before.push(TeamRuns::recorded(point, older.replications, Some(&present.row)));
            now.push(present);
        }
        ComparedRows { before: to_sweep(&older.axes, before), now: to_sweep(&older.axes, now) }
    }
}

/// Makes the rows of a grid from the runs of each of its points.
pub(super) fn simulated_rows(grid: &Grid, samples: &[Replications]) -> SweepResult {
    let teams = grid.points.iter().zip(samples).map(|(point, sample)| TeamRuns::simulated(point, sample));
    to_sweep(&grid.axes, teams.collect())
}

/// A row that has no speedup yet, and the times from which that is computed.
struct TeamRuns {
    row: PointResult,
    /// The time of each replication; `None` if it did not complete.
    makespans: Vec<Option<f64>>,
}

impl TeamRuns {
    fn simulated(point: &GridPoint, sample: &Replications) -> TeamRuns {
        let work = WorkBounds::new(&point.scenario);
        let row = PointResult::from_sample(point.axes.clone(), &point.architecture, sample, None, &work);
        TeamRuns { row, makespans: sample.makespans_by_replication() }
    }

    fn recorded(point: &RecordedPoint, replications: u64, present: Option<&PointResult>) -> TeamRuns {
        let runs = replications as usize;
        let completed = runs.saturating_sub(point.incomplete.len());
        let metrics = METRICS.iter().map(|metric| {
            if completed == 0 { None } else { recorded_metric(point, replications, metric.name, present) }
        });
        let unknown_laws = Laws { amdahl: f64::NAN, gustafson: f64::NAN, work_span: f64::NAN, greedy: f64::NAN };

        let mut row = PointResult {
            counts_abandoned_calls: false,
            axes: point.axes.clone(),
            agents: point.agents,
            architecture: point.architecture.clone(),
            runs,
            completed,
            stalled: runs - completed,
            timed_out: 0,
            unfinished: Spend::default(),
            metrics: metrics.collect(),
            incidents: present.map_or_else(|| vec![0.0; INCIDENTS.len()], |row| row.incidents.clone()),
            shares: TimeShares::default(),
            speedup: None,
            token_multiplier: None,
            over_one_agent: false,
            laws: present.map_or(unknown_laws, |row| row.laws),
            digest: point.digest,
            is_extrapolated: present.and_then(|row| row.is_extrapolated),
            batch_means: present.and_then(|row| row.batch_means),
            load: present.and_then(|row| row.load),
            steadiness: present.and_then(|row| row.steadiness),
        };

        // With the present working times, an old baseline gets the present result of the test for a kappa.
        let stored_working_s = point.column(WORKING_TIME).map(|column| column.mean);
        if let Some(seconds) = stored_working_s.or(present.map(PointResult::working_seconds)) {
            row.set_working_seconds(seconds);
        }

        let makespans = point.makespan().and_then(|times| times.values(replications, &point.incomplete));
        TeamRuns { row, makespans: makespans.unwrap_or_default() }
    }
}

/// Summarises a metric of a recorded point at which some run completed. A metric that nobody knows counts as 0.
fn recorded_metric(
    point: &RecordedPoint,
    replications: u64,
    metric: &str,
    present: Option<&PointResult>,
) -> Option<Summary> {
    // A baseline stores failed requests as a share, but a row counts them.
    if metric != FAILED_REQUESTS
        && let Some(column) = point.column(metric)
    {
        let mut values: Vec<f64> = column.values(replications, &point.incomplete)?.into_iter().flatten().collect();
        // The single values are rounded, but the stored moments are exact.
        return Some(Summary { mean: column.mean, sd: column.sd, ..Summary::from_sample(&mut values)? });
    }

    // A baseline without a cost had no prices, so its teams were compared by their tokens.
    let borrowed = if metric == "cost" { None } else { present.and_then(|row| row.metric(metric)) };
    borrowed.copied().or_else(|| Summary::from_sample(&mut [0.0, 0.0]))
}

/// Gives each row its speedup. A baseline does not store the runs that speedups are measured against, so the smallest
/// team of each curve takes their place. That changes the height of a curve at most, and not its shape.
fn to_sweep(axes: &[String], teams: Vec<TeamRuns>) -> SweepResult {
    let mut smallest: BTreeMap<String, &TeamRuns> = BTreeMap::new();
    // As in a sweep, a curve has no speedups if one agent never finishes.
    for team in teams.iter().filter(|team| team.row.agents == 1 || is_reliable(&team.row)) {
        let known = smallest.entry(curve_of(axes, &team.row.axes)).or_insert(team);
        if team.row.agents < known.row.agents {
            *known = team;
        }
    }

    let mut speedups = Vec::new();
    for team in &teams {
        let reference = smallest.get(&curve_of(axes, &team.row.axes));
        let speedup = reference.and_then(|reference| {
            paired_ratio(reference.makespans.iter().zip(&team.makespans).filter_map(|(one, own)| one.zip(*own)))
        });
        speedups.push((speedup, reference.is_some_and(|reference| reference.row.agents == 1)));
    }

    let rows = teams.into_iter().zip(speedups);
    SweepResult {
        scenario: String::new(),
        question: None,
        seed: 0,
        axes: axes.to_vec(),
        baseline: String::new(),
        scaled: false,
        width: None,
        rows: rows
            .map(|(team, (speedup, over_one_agent))| PointResult { speedup, over_one_agent, ..team.row })
            .collect(),
    }
}
