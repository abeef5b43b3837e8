//! Recording of a baseline: runs every point of a scenario and keeps its figures.

use crate::experiment::baseline::curve;
use crate::experiment::baseline::details::InputDetails;
use crate::experiment::baseline::grid::{self, Grid};
use crate::experiment::baseline::outcome::{COMPLETED, Held, figure_of};
use crate::experiment::baseline::recorded::{MODEL, RecordedBaseline, RecordedPoint, ScenarioSource, WORKING_TIME};
use crate::experiment::baseline::rows::simulated_rows;
use crate::experiment::baseline::values::MetricValues;
use crate::experiment::{PointResult, Replications};
use crate::record::Ending;
use crate::scenario::ScenarioFile;

/// Least number of replications that a baseline records, so that their variance can be estimated.
pub const LEAST_REPLICATIONS: u64 = 10;
/// Greatest number of recorded replications by default, to keep the file small.
pub const MOST_REPLICATIONS: u64 = 200;

/// Default number of replications of a baseline of this scenario.
pub fn usual_replications(file: &ScenarioFile) -> u64 {
    file.replications().clamp(LEAST_REPLICATIONS, MOST_REPLICATIONS)
}

/// Returns the runs that a check may need for a point. A workflow with a rare step needs more than the `recorded` runs.
pub fn needed_replications(file: &ScenarioFile, recorded: u64) -> u64 {
    if file.workflow().is_some() { recorded.max(file.replications()) } else { recorded }
}

/// Records the points of a scenario.
pub fn record(
    file: &ScenarioFile,
    grid: &Grid,
    source: ScenarioSource,
    replications: u64,
    brooks: &str,
    done: &(dyn Fn(u64) + Sync),
) -> RecordedBaseline {
    let points: Vec<&grid::GridPoint> = grid.points.iter().collect();
    let samples = grid::run(&points, replications, file.seed(), done);
    from_samples(file, grid, source, replications, brooks, &samples)
}

/// Makes a baseline of these runs: the first `replications` of each point under the scenario's seed.
pub fn from_samples(
    file: &ScenarioFile,
    grid: &Grid,
    source: ScenarioSource,
    replications: u64,
    brooks: &str,
    samples: &[Replications],
) -> RecordedBaseline {
    let mut held = Held::for_scenario(file, &[]);
    held.retain(|held| held.metric != COMPLETED);

    let sweep = simulated_rows(grid, samples);
    let points = grid.points.iter().zip(samples).zip(&sweep.rows).map(|((point, sample), row)| RecordedPoint {
        axes: point.axes.clone(),
        agents: point.agents,
        architecture: point.architecture.clone(),
        identity: point.identity.whole(),
        digest: sample.digest,
        incomplete: incomplete(sample),
        columns: held.iter().map(|held| column(point, sample, held.metric)).chain([working_time(row)]).collect(),
    });

    RecordedBaseline {
        scenario: file.name().to_owned(),
        source,
        brooks: brooks.to_owned(),
        model: MODEL,
        identity: grid.identity(),
        seed: file.seed(),
        replications,
        axes: grid.axes.clone(),
        points: points.collect(),
        curves: curve::of_rows(&sweep, grid, samples, file.is_scaled(), file.seed()),
        details: InputDetails::default(),
    }
}

fn column(point: &grid::GridPoint, sample: &Replications, metric: &str) -> MetricValues {
    let values: Vec<f64> = figure_of(sample, &point.scenario, metric).into_iter().flatten().collect();
    MetricValues::new(metric, &values)
}

fn working_time(row: &PointResult) -> MetricValues {
    MetricValues::new(WORKING_TIME, &vec![row.working_seconds(); row.completed])
}

fn incomplete(sample: &Replications) -> Vec<u64> {
    let endings = sample.endings.iter().zip(0..);
    endings.filter(|(ending, _)| **ending != Ending::Completed).map(|(_, replication)| replication).collect()
}
