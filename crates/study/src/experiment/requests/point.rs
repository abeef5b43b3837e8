//! One point of a scenario with requests: its load, and the same scenario with runs of another length.
//!
//! Streams and workflows are treated alike here, and every command takes its verdict on an overload from this file.

use crate::engine::{Samplers, Time};
use crate::experiment::Replications;
use crate::experiment::causes::{Subject, Trial};
use crate::experiment::requests::load::{Load, MAX_FAILED_SHARE};
use crate::experiment::result::PointResult;
use crate::scenario::{ArrivalKind, Node, ScenarioFile, SharedSteps, StatedArrivals};
use crate::simulation::Scenario;
use crate::spec::Limits;

/// The number of runs that show the load of a point, if the caller has no runs of its own.
const SAMPLED_RUNS: u64 = 20;
/// Those runs have at most about this many steps together.
const SAMPLED_STEPS: usize = 20_000;

/// A scenario at one point of its sweep.
#[derive(Clone, Copy)]
pub(crate) struct RequestPoint<'a> {
    pub(crate) file: &'a ScenarioFile,
    /// The paths and values that select the point.
    pub(crate) settings: &'a [(&'a str, &'a Node)],
    /// The scenario with these settings. Its seed may differ from the file's.
    pub(crate) scenario: &'a Scenario,
}

/// Work that arrives over time, and whose runs can be made longer.
#[derive(Clone, Copy)]
pub(crate) struct Arrivals {
    pub(crate) stated: StatedArrivals,
    /// The number of requests in a run of the scenario.
    pub(crate) count: usize,
    /// The mean seconds between two arrivals. It is 0 if all arrive at once.
    pub(crate) gap: f64,
}

impl Arrivals {
    /// Returns true if requests keep coming, so that they are measured in the steady state.
    pub(crate) fn is_open_ended(self) -> bool {
        !self.stated.has_count && self.gap > 0.0
    }
}

/// Returns the kind of a scenario's work, if it arrives over time without a stated count at the first point of its sweep.
pub fn open_ended_kind(file: &ScenarioFile) -> Option<ArrivalKind> {
    let settings: Vec<_> = file.axes().iter().filter_map(|axis| Some((&*axis.path, axis.values.first()?))).collect();
    let stated = file.arrivals_at(&settings).filter(|stated| !stated.has_count)?;
    let scenario = &file.at(&settings).ok()?;
    RequestPoint { file, settings: &settings, scenario }.is_open_ended().then_some(stated.kind)
}

impl RequestPoint<'_> {
    /// Returns `None` unless the point has a load or a generated stream.
    pub(crate) fn arrivals(self) -> Option<Arrivals> {
        let stated = self.file.arrivals_at(self.settings)?;
        let graph = &self.scenario.graph;
        if let Some(script) = graph.script() {
            let gap = self.scenario.mechanisms.requests.as_ref()?.interarrival;
            return Some(Arrivals { stated, count: script.requests.len(), gap });
        }

        // Tasks that others discover do not belong to the stream.
        let releases = graph.tasks().iter().filter(|task| task.discovered_by.is_none()).map(|task| task.release);
        let count = releases.clone().count();
        let drawn_gap = self.scenario.graphs.as_ref().and_then(|source| source.mean_interarrival());
        let gap = drawn_gap.unwrap_or_else(|| releases.max().unwrap_or_default().as_secs() / count as f64);
        Some(Arrivals { stated, count, gap })
    }

    pub(crate) fn is_open_ended(self) -> bool {
        self.arrivals().is_some_and(Arrivals::is_open_ended)
    }

    /// Returns the load on the tightest resource of a workflow or a stream. `row` summarises the point's runs.
    pub(crate) fn load(self, row: &PointResult) -> Option<Load> {
        let Some(script) = self.scenario.graph.script() else {
            let team = Subject::of(self.file, self.settings);
            return if row.completed > 0 { team.stream_load(&row.shares) } else { None };
        };
        Some(self.with_failures(Load::of(self.scenario)?, row, script.requests.len()))
    }

    /// Marks a load as too high if many requests of `row` fail. Requests that a limit turns away form no queue, but
    /// their times mislead as much.
    pub(super) fn with_failures(self, load: Load, row: &PointResult, requests_per_run: usize) -> Load {
        let Some(script) = self.scenario.graph.script() else { return load };
        let fails_often = row.failed_share(requests_per_run) > MAX_FAILED_SHARE;
        let sheds_load = load.utilisation.is_some() && fails_often && !row.fails_by_design(script);
        Load { is_overloaded: load.is_overloaded || sheds_load, ..load }
    }

    /// Stores the [load](Self::load) in the row.
    pub(crate) fn add_load(self, row: &mut PointResult) {
        row.load = self.load(row);
    }

    /// Makes a few runs, and returns their row with its load.
    pub(crate) fn sampled_row(self) -> PointResult {
        let affordable_runs = (SAMPLED_STEPS / self.scenario.graph.len()) as u64;
        let runs = Replications::run(self.scenario, 0..affordable_runs.clamp(2, SAMPLED_RUNS), &Samplers::default());
        let mut row = PointResult::from_sample(Vec::new(), "", &runs, None, &runs.work_of(self.scenario));
        self.add_load(&mut row);
        row
    }

    /// Returns the scenario with `count` requests in a run, each as hard as before. The limits of a run grow with it.
    /// With `shared`, the steps of a workflow draw the same random numbers as those of the workflows it is compared with.
    pub(crate) fn with_count(self, count: usize, shared: Option<&mut SharedSteps>) -> Option<Scenario> {
        let arrivals = self.arrivals()?;
        let count_key = arrivals.stated.kind.count_key();
        let count_value = Node::from(count as u32);
        let per_replication = Node::from("per_replication");

        let mut settings = self.settings.to_vec();
        settings.retain(|(path, _)| *path != count_key);
        settings.push((count_key, &count_value));
        // One sequence of arrivals does not show the steady state, however often it is repeated.
        if arrivals.stated.is_drawn_once {
            settings.push(("workload.draw", &per_replication));
        }
        let built = match shared {
            Some(shared) => self.file.aligned_at(&settings, shared),
            None => self.file.at(&settings),
        };

        let mut scenario = Scenario { seed: self.scenario.seed, ..built.ok()? };
        let factor = count as f64 / arrivals.count as f64;
        scenario.limits = scaled_limits(&scenario, factor);
        if arrivals.stated.kind == ArrivalKind::Stream {
            let mut trial = Trial::new(scenario);
            trial.keep_size_of_board(factor);
            scenario = trial.scenario;
        }
        Some(scenario)
    }
}

/// Multiplies the limits that a scenario states. The default limit on calls already follows the number of tasks.
fn scaled_limits(scenario: &Scenario, factor: f64) -> Limits {
    let stated = scenario.limits;
    let default = Limits::generous(scenario.graph.len());
    let scale = |limit: u64, default: u64| if limit == default { limit } else { (limit as f64 * factor) as u64 };
    Limits {
        rounds: u32::try_from(scale(stated.rounds.into(), default.rounds.into())).unwrap_or(u32::MAX),
        time: Time::from_us(scale(stated.time.as_us(), default.time.as_us())).min(default.time),
        tokens: scale(stated.tokens, default.tokens),
        cost: stated.cost * factor,
        calls: scale(stated.calls, default.calls),
    }
}
