//! Compares two versions of a stream or a load where the recorded runs cannot: in overload, and in the steady state.
//!
//! The times of an overloaded point depend on the length of its runs, so its utilisation is compared instead. If work
//! keeps arriving, a baseline holds only short runs, so both versions get paired long runs.

use crate::experiment::baseline::alignment::Alignment;
use crate::experiment::baseline::difference::{Difference, Scale};
use crate::experiment::baseline::earlier::restore;
use crate::experiment::baseline::grid::Grid;
use crate::experiment::baseline::outcome::{
    CheckVerdict, DEFAULT_TOLERANCE, FAILED_REQUESTS, Held, MetricOutcome, UTILISATION, is_time,
};
use crate::experiment::baseline::recorded::RecordedBaseline;
use crate::experiment::baseline::versions::Versions;
use crate::experiment::replication::runner;
use crate::experiment::requests::{Load, LongRunBudget, RequestPoint, RunLength, is_steady_metric, with_warm_up};
use crate::experiment::result::PointResult;
use crate::scenario::{Node, ScenarioFile, SharedSteps};
use crate::simulation::Scenario;

/// A stream or a load whose scenario differs from that of its baseline.
pub struct ArrivalEdit<'a> {
    stored: &'a RecordedBaseline,
    file: &'a ScenarioFile,
    grid: &'a Grid,
    earlier: ScenarioFile,
    earlier_grid: Grid,
}

/// The comparisons that take the place of some of a point's figures.
#[derive(Clone)]
pub(super) enum ArrivalOutcome {
    /// The utilisation, because at least one version is overloaded.
    Overload(MetricOutcome),
    /// The times and the success of requests in the steady state.
    Steady(Vec<MetricOutcome>),
}

impl ArrivalOutcome {
    /// Returns true if the figure of this metric in the short runs must not be compared.
    pub(super) fn replaces(&self, metric: &str) -> bool {
        match self {
            ArrivalOutcome::Overload(_) => is_time(metric),
            ArrivalOutcome::Steady(_) => comes_from_long_runs(metric),
        }
    }

    pub(super) fn metrics(&self) -> &[MetricOutcome] {
        match self {
            ArrivalOutcome::Overload(utilisation) => std::slice::from_ref(utilisation),
            ArrivalOutcome::Steady(metrics) => metrics,
        }
    }
}

fn comes_from_long_runs(metric: &str) -> bool {
    is_steady_metric(metric) || metric == FAILED_REQUESTS
}

impl<'a> ArrivalEdit<'a> {
    /// Returns `None` unless `file`, whose points are `grid`, has arriving work and has been edited, and its recorded
    /// version can be restored.
    pub fn find(stored: &'a RecordedBaseline, file: &'a ScenarioFile, grid: &'a Grid) -> Option<ArrivalEdit<'a>> {
        if !grid.has_arrivals(file) || grid.identity() == stored.identity {
            return None;
        }
        let (earlier, earlier_grid) = restore(stored, file)?;
        Some(ArrivalEdit { stored, file, grid, earlier, earlier_grid })
    }

    /// Compares both versions of the recorded point at `index` under this `seed`. Returns `None` if the recorded runs
    /// suffice, or if the earlier version does not reproduce them.
    pub(super) fn compare(
        &self,
        index: usize,
        held: &[Held],
        seed: u64,
        budget: LongRunBudget<'_>,
    ) -> Option<ArrivalOutcome> {
        let recorded = self.stored;
        let point = &recorded.points[index];
        let occurrence = recorded.points[..index].iter().filter(|other| other.axes == point.axes).count();
        let earlier_alignment = Alignment::new(&self.earlier, &self.earlier_grid, self.stored);
        let alignment = Alignment::new(self.file, self.grid, self.stored);
        let earlier_settings = earlier_alignment.settings(point, occurrence)?;
        let settings = alignment.settings(point, occurrence)?;
        let earlier_settings = &borrowed(&earlier_settings);
        let settings = &borrowed(&settings);

        let as_recorded = self.earlier.at(earlier_settings).ok()?;
        let earlier_scenario = &Scenario { seed, ..as_recorded.clone() };
        let scenario = &Scenario { seed, ..self.file.at(settings).ok()? };
        let versions = [
            RequestPoint { file: &self.earlier, settings: earlier_settings, scenario: earlier_scenario },
            RequestPoint { file: self.file, settings, scenario },
        ];
        let rows = versions.map(RequestPoint::sampled_row);
        let overload = compare_overload(rows.each_ref().map(|row| row.load));
        let [_, present] = versions;
        if overload.is_none() && !present.is_open_ended() {
            return None;
        }

        let repeated = runner::run(&[&as_recorded], recorded.replications, &|_| ()).pop()?;
        if repeated.digest != point.digest {
            return None;
        }
        match overload {
            Some(utilisation) => Some(ArrivalOutcome::Overload(utilisation)),
            None => compare_steady_states(versions, &rows, held, budget).map(ArrivalOutcome::Steady),
        }
    }
}

fn borrowed<'v>(settings: &'v [(&str, Node)]) -> Vec<(&'v str, &'v Node)> {
    settings.iter().map(|(path, value)| (*path, value)).collect()
}

/// Compares the utilisation of the tightest resource, if either version is overloaded. A short run can hide an
/// overload, so the step into or out of it has no tolerance.
fn compare_overload(loads: [Option<Load>; 2]) -> Option<MetricOutcome> {
    let [was_overloaded, is_overloaded] = loads.map(|load| load.is_some_and(|load| load.is_overloaded));
    if !was_overloaded && !is_overloaded {
        return None;
    }

    // Failed requests can overload a version whose utilisation has not risen. They have a figure of their own.
    let [recorded, now] = loads.map(|load| load.and_then(|load| load.utilisation).unwrap_or(0.0));
    let crosses_capacity = was_overloaded != is_overloaded && (now > recorded) == is_overloaded;
    let tolerance = if crosses_capacity { 0.0 } else { DEFAULT_TOLERANCE };
    let difference = Difference::exact(recorded, now, Scale::Absolute);
    Some(MetricOutcome {
        held: Held { metric: UTILISATION, tolerance },
        recorded: Some(recorded),
        now: Some(now),
        difference: Some(difference),
        verdict: if difference.is_within(tolerance) { CheckVerdict::Equivalent } else { CheckVerdict::Inconclusive },
    })
}

/// Compares paired long runs of both versions, which are as long as the busier one needs. `rows` have their loads.
fn compare_steady_states(
    versions: [RequestPoint<'_>; 2],
    rows: &[PointResult; 2],
    held: &[Held],
    budget: LongRunBudget<'_>,
) -> Option<Vec<MetricOutcome>> {
    let [earlier, present] = versions;
    let earlier_length = RunLength::of(earlier, &rows[0])?;
    let length = RunLength::of(present, &rows[1])?.shared_with(earlier_length);
    let requests = length.within(budget.steps);

    let mut shared = SharedSteps::default();
    let earlier_scenario = with_warm_up(earlier.with_count(requests, Some(&mut shared))?);
    let scenario = with_warm_up(present.with_count(requests, Some(&mut shared))?);
    let most_runs = budget.most_runs(length.steps_per_request * requests as f64);
    Some(Versions::new([earlier_scenario, scenario]).judge_long_runs(held, &comes_from_long_runs, most_runs, budget))
}
