//! The grid of a scenario: every point of its sweep, in an order that does not depend on the layout of its file. A
//! point is one combination of the values of the axes.

use std::collections::BTreeMap;

use crate::experiment::Replications;
use crate::experiment::baseline::identity::{Identifier, Identity};
use crate::experiment::replication::runner;
use crate::experiment::requests::RequestPoint;
use crate::experiment::result::{PointResult, is_agents};
use crate::experiment::sweep::{baseline_settings, label, settings_of, with};
use crate::experiment::work_bounds::WorkBounds;
use crate::problem::Problems;
use crate::scenario::{Node, ScenarioFile};
use crate::simulation::Scenario;

/// Every point of a scenario's sweep.
pub struct Grid {
    /// Names of the axes: alphabetical, the team size last.
    pub axes: Vec<String>,
    /// Points by the values of the axes, then by team size.
    pub points: Vec<GridPoint>,
}

/// One point, before it is run.
#[derive(Clone)]
pub struct GridPoint {
    /// Values of the axes, as text, in the order of [`Grid::axes`].
    pub axes: Vec<String>,
    /// Team size.
    pub agents: u32,
    /// The architecture, as written.
    pub architecture: String,
    /// Scenario of the point.
    pub scenario: Scenario,
    /// Scenario that the point's speedup is measured against; `None` if that scenario is invalid.
    pub base: Option<Scenario>,
    /// Fingerprints.
    pub identity: Identity,
}

impl GridPoint {
    /// Resolves the point with these values, leaving `axes` and `base` empty.
    pub(super) fn at(
        file: &ScenarioFile,
        values: &[(&str, &Node)],
        identifier: &mut Identifier,
    ) -> Result<GridPoint, Problems> {
        let scenario = file.at(values)?;
        let on_axis = values.iter().find(|(path, _)| *path == "architecture").map(|(_, value)| *value);
        let written = on_axis.or(file.root().key("architecture"));
        Ok(GridPoint {
            axes: Vec::new(),
            agents: scenario.team.len() as u32,
            architecture: written.map_or_else(|| scenario.architecture_name.clone(), label),
            identity: identifier.identify(&scenario, &file.protocol_at(values)),
            base: None,
            scenario,
        })
    }
}

impl Grid {
    /// Makes the points of a scenario.
    ///
    /// # Errors
    ///
    /// Reports all errors of any point.
    pub fn new(file: &ScenarioFile) -> Result<Grid, Problems> {
        let axes = file.axes();
        let mut order: Vec<usize> = (0..axes.len()).collect();
        order.sort_by_key(|&index| (is_agents(&axes[index].label), &axes[index].label));
        let settings = baseline_settings(&file.baseline());

        let mut points = Vec::new();
        let mut problems = Problems::default();
        let mut identifier = Identifier::default();
        let total: usize = axes.iter().map(|axis| axis.values.len()).product();
        for number in 0..total {
            let values = nth_combination(file, number);
            match GridPoint::at(file, &values, &mut identifier) {
                Ok(point) => {
                    let labels: Vec<String> = values.iter().map(|(_, value)| label(value)).collect();
                    points.push(GridPoint {
                        axes: order.iter().map(|&index| labels[index].clone()).collect(),
                        base: file.at(&with(&values, &settings)).ok(),
                        ..point
                    });
                }
                Err(wrong) => problems.append(wrong),
            }
        }

        let axes: Vec<String> = order.iter().map(|&index| axes[index].label.clone()).collect();
        points.sort_by(|a, b| {
            values_without_size(&axes, a).cmp(values_without_size(&axes, b)).then(a.agents.cmp(&b.agents))
        });
        problems.or(Grid { axes, points })
    }

    /// Returns the number of points whose requests arrive faster than they can be served. `file` is the scenario of the
    /// grid.
    pub fn overloaded_points(&self, file: &ScenarioFile) -> usize {
        if !self.has_arrivals(file) {
            return 0;
        }
        let loads = runner::map(&self.points, |point| self.inspect(file, point, |point| point.sampled_row().load)?);
        loads.into_iter().flatten().filter(|load| load.is_overloaded).count()
    }

    /// Returns the number of requests in a run at each point that has several, by the point's values.
    pub fn requests_per_run(&self) -> BTreeMap<Vec<String>, usize> {
        let mut requests = BTreeMap::new();
        for point in &self.points {
            let count = point.scenario.graph.script().map_or(1, |script| script.requests.len());
            if count > 1 {
                requests.insert(point.axes.clone(), count);
            }
        }
        requests
    }

    /// Returns true if the first point has a load or a generated stream. `file` is the scenario of the grid.
    pub(crate) fn has_arrivals(&self, file: &ScenarioFile) -> bool {
        let first = self.points.first();
        first.and_then(|point| self.inspect(file, point, |point| point.arrivals().is_some())) == Some(true)
    }

    /// Calls `inspect` with one of the points as a point of `file`. Returns `None` if the file does not have it.
    pub(super) fn inspect<T>(
        &self,
        file: &ScenarioFile,
        point: &GridPoint,
        inspect: impl FnOnce(RequestPoint<'_>) -> T,
    ) -> Option<T> {
        let values = settings_of(file, &self.axes, &point.axes)?;
        let settings: Vec<(&str, &Node)> = values.iter().map(|(path, value)| (path.as_str(), value)).collect();
        Some(inspect(RequestPoint { file, settings: &settings, scenario: &point.scenario }))
    }

    /// Fingerprints of all points together.
    pub fn identity(&self) -> Identity {
        Identity::from_points(&self.points.iter().map(|point| &point.identity))
    }
}

/// Returns the path and value of each axis in combination `number`. The digits of `number`, in mixed radix, select one
/// value of each axis.
fn nth_combination(file: &ScenarioFile, number: usize) -> Vec<(&str, &Node)> {
    let mut remaining = number;
    let mut values = Vec::new();
    for axis in file.axes() {
        values.push((axis.path.as_str(), &axis.values[remaining % axis.values.len()]));
        remaining /= axis.values.len();
    }
    values
}

/// Returns a point's values on all axes except the team size.
fn values_without_size<'a>(axes: &'a [String], point: &'a GridPoint) -> impl Iterator<Item = &'a String> {
    axes.iter().zip(&point.axes).filter(|(axis, _)| !is_agents(axis)).map(|(_, value)| value)
}

/// Runs `replications` of each point with this seed. If all replications share one randomly drawn workload, that
/// workload stays as it is, even if it was drawn with another seed.
pub fn run(points: &[&GridPoint], replications: u64, seed: u64, done: &(dyn Fn(u64) + Sync)) -> Vec<Replications> {
    let scenarios: Vec<Scenario> = points.iter().map(|point| Scenario { seed, ..point.scenario.clone() }).collect();
    runner::run(&scenarios.iter().collect::<Vec<_>>(), replications, done)
}

/// Runs each point and the scenario that its speedup is measured against. Returns the summary and the runs of each
/// point.
pub fn rows(
    points: &[&GridPoint],
    replications: u64,
    seed: u64,
    done: &(dyn Fn(u64) + Sync),
) -> Vec<(PointResult, Replications)> {
    let with_seed = |scenario: &Scenario| Scenario { seed, ..scenario.clone() };
    let mut scenarios: Vec<Scenario> = Vec::new();
    for point in points {
        scenarios.push(with_seed(&point.scenario));
        if let Some(base) = &point.base {
            scenarios.push(with_seed(base));
        }
    }
    let mut samples = runner::run(&scenarios.iter().collect::<Vec<_>>(), replications, done).into_iter();

    // The samples come back in the order of `scenarios`: each point, followed by its baseline if it has one.
    let mut rows = Vec::with_capacity(points.len());
    for point in points {
        let sample = samples.next().unwrap_or_default();
        let base_sample = if point.base.is_some() { samples.next() } else { None };
        let base = base_sample.as_ref().zip(point.base.as_ref().map(WorkBounds::new));

        let work = WorkBounds::new(&point.scenario);
        let row = PointResult::from_sample(point.axes.clone(), &point.architecture, &sample, base, &work);
        let is_scaled = point.base.as_ref().is_some_and(|base| base.graph.len() != point.scenario.graph.len());
        rows.push((row.with_serial_share(&with_seed(&point.scenario), is_scaled), sample));
    }
    rows
}
