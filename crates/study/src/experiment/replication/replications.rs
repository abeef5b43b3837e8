//! The results of the replications of one point: one column per metric, with one value per run.
//!
//! A point is a scenario with one value for each axis of a sweep. A replication is one run of it with its own random
//! draws.

use std::ops::Range;

use crate::engine::{Digest, Samplers};
use crate::experiment::incident_sums::IncidentSums;
use crate::experiment::replication::each_run::measure_each_run;
use crate::experiment::requests::{Estimate, RequestMetric, RequestSample};
use crate::experiment::work_bounds::WorkBounds;
use crate::record::{Ending, MAKESPAN_KEY, METRICS, Metrics, NAMED_QUEUES, Stats, TimeBudget};
use crate::scaling::Summary;
use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::workload::TaskGraph;

/// The largest number of replications in a piece, which is the unit of work that one thread runs at a time.
pub(crate) const PIECE: u64 = 512;
/// Stands in for the columns that [`Replications::run_piece`] leaves empty.
static ZEROS: [f64; PIECE as usize] = [0.0; PIECE as usize];

/// Figures of a point's replications.
#[derive(Clone, Debug, Default)]
pub struct Replications {
    /// Number of agents.
    pub agents: u32,
    /// One column for each metric, in the order of [`METRICS`]. A column has one value for each replication.
    pub columns: Vec<Vec<f64>>,
    /// Ending of each replication.
    pub endings: Vec<Ending>,
    /// The bounds on the work of each replication. Empty if all replications do the same work.
    pub works: Vec<WorkBounds>,
    /// How the agents spent their time, summed over the completed replications.
    pub budget: TimeBudget,
    /// Incidents summed over the completed replications.
    pub incidents: IncidentSums,
    /// Names of the resources whose queues the budget lists separately.
    pub queues: Vec<String>,
    /// Fingerprint of all figures in order of replication.
    pub digest: Digest,
}

impl Replications {
    /// Runs `replications` of a scenario under its architecture, with shared samplers.
    pub fn run(scenario: &Scenario, replications: Range<u64>, samplers: &Samplers) -> Replications {
        Replications::run_on(scenario, replications, samplers, Digest::default(), |_| ())
    }

    /// Like `run`, but continues `digest` instead of starting a new one, and passes every run to `on_run`.
    #[doc(hidden)]
    pub fn run_on(
        scenario: &Scenario,
        replications: Range<u64>,
        samplers: &Samplers,
        digest: Digest,
        mut on_run: impl FnMut(&Metrics),
    ) -> Replications {
        Replications::run_piece(scenario, replications, samplers, digest, &mut |run, _| on_run(run), &|| false)
            .into_dense()
    }

    /// Fills in the columns that [`Replications::run_piece`] left empty.
    pub(crate) fn into_dense(mut self) -> Replications {
        for column in &mut self.columns {
            column.resize(self.endings.len(), 0.0);
        }
        self
    }

    /// Like [`Replications::run_on`], but gives up once `stop` returns true. The result must then be discarded.
    ///
    /// Most metrics are zero in every run of a scenario, so their columns stay empty. [`Replications::all`] reads such
    /// a column as zeros for up to [`PIECE`] runs. For any other use, call [`Replications::into_dense`] first.
    pub(crate) fn run_piece(
        scenario: &Scenario,
        replications: Range<u64>,
        samplers: &Samplers,
        digest: Digest,
        on_run: &mut dyn FnMut(&Metrics, &Stats),
        stop: &dyn Fn() -> bool,
    ) -> Replications {
        let spec = Spec::of(scenario);
        let expected_runs = (replications.end.saturating_sub(replications.start)) as usize;
        let mut sample = Replications::empty(&spec, expected_runs, digest);

        let mut works = Vec::new();
        let mut measure_work = |graph: &TaskGraph| works.push(WorkBounds::measure(&spec, graph));
        let mut replications = replications.take_while(|_| !stop());
        let mut add_run = |replication: u64, metrics: &Metrics, stats: &Stats| {
            on_run(metrics, stats);
            sample.add(metrics);
            sample.incidents.events += stats.events();
            if sample.requests().has_requests() {
                sample.incidents.requests.add(replication, metrics, stats.durations());
            }
        };
        measure_each_run(&spec, &mut replications, samplers, stop, &mut measure_work, &mut add_run);
        sample.works = works;

        // If a workflow has a pool of agents, its team size is the number of slots that each request has.
        sample.agents = spec.rules.pool().map_or(sample.agents, |pool| pool.slots);
        sample
    }

    /// Returns what [`Replications::run_piece`] would, from finished `runs` of a scenario without requests. Together they
    /// took this many `events`.
    pub(crate) fn from_runs(
        spec: &Spec<'_>,
        runs: &[Metrics],
        events: u64,
        works: Vec<WorkBounds>,
        digest: Digest,
    ) -> Replications {
        let mut sample = Replications { works, ..Replications::empty(spec, runs.len(), digest) };
        sample.incidents.events = events;
        for run in runs {
            sample.add(run);
        }
        sample.agents = spec.rules.pool().map_or(sample.agents, |pool| pool.slots);
        sample
    }

    /// Returns a sample without runs, with room for `expected_runs` endings.
    fn empty(spec: &Spec<'_>, expected_runs: usize, digest: Digest) -> Replications {
        let mut incidents = IncidentSums::default();
        incidents.requests = RequestSample::new(spec);
        Replications {
            incidents,
            columns: vec![Vec::new(); METRICS.len()],
            endings: Vec::with_capacity(expected_runs),
            queues: spec.resources.iter().take(NAMED_QUEUES).map(|resource| resource.name.clone()).collect(),
            digest,
            ..Replications::default()
        }
    }

    /// Appends the replications that follow.
    pub fn append(&mut self, next: Replications) {
        if self.columns.is_empty() {
            *self = next;
            return;
        }

        for (column, more) in self.columns.iter_mut().zip(next.columns) {
            column.extend(more);
        }
        self.endings.extend(next.endings);
        self.works.extend(next.works);
        self.budget += next.budget;
        self.incidents.append(&next.incidents);
        self.digest.add(next.digest.value());
    }

    fn add(&mut self, run: &Metrics) {
        self.agents = run.agents;
        run.append_to(&mut self.columns, self.endings.len(), self.endings.capacity());
        self.endings.push(run.ending);
        self.digest.add(run.digest().value());
        if run.ending == Ending::Completed {
            self.budget += run.budget;
            self.incidents.add(&run.incidents);
        }
    }

    /// Returns the bounds on the scenario's work. If each replication draws its own work, they are the mean over these
    /// replications.
    pub fn work_of(&self, scenario: &Scenario) -> WorkBounds {
        WorkBounds::mean(&self.works).unwrap_or_else(|| WorkBounds::new(scenario))
    }

    /// Returns the number of events that all these runs took from the simulator's queue.
    #[doc(hidden)]
    pub fn events(&self) -> u64 {
        self.incidents.events
    }

    /// Returns the requests of all these runs.
    #[doc(hidden)]
    #[inline]
    pub fn requests(&self) -> &RequestSample {
        &self.incidents.requests
    }

    /// Returns a metric of all requests. Returns `None` unless the work is a workflow or a stream, and a run completed.
    #[doc(hidden)]
    pub fn request_metric(&self, metric: RequestMetric) -> Option<Estimate> {
        let runs = Summary::from_sample(&mut self.completed(metric.name()))?;
        self.requests().estimate(metric, &runs, self.all_makespans(), &self.works)
    }

    /// Number of replications with this ending.
    pub fn count(&self, ending: Ending) -> usize {
        self.endings.iter().filter(|&&other| other == ending).count()
    }

    /// Values of a metric by its name, in every replication, completed or not.
    pub fn all(&self, name: &str) -> &[f64] {
        let Some(index) = METRICS.iter().position(|metric| metric.name == name) else { return &[] };
        let column = &self.columns[index];
        if column.is_empty() { ZEROS.get(..self.endings.len()).unwrap_or_default() } else { column }
    }

    /// Multiplies a metric by a factor in every replication.
    pub(crate) fn scale(&mut self, name: &str, factor: f64) {
        let column = METRICS.iter().zip(&mut self.columns).find(|(metric, _)| metric.name == name);
        for value in column.into_iter().flat_map(|(_, values)| values) {
            *value *= factor;
        }
    }

    /// Values of a metric by replication; `None` where the run did not complete.
    pub fn by_replication(&self, name: &str) -> Vec<Option<f64>> {
        let values = self.all(name).iter().zip(&self.endings);
        values.map(|(value, ending)| (*ending == Ending::Completed).then_some(*value)).collect()
    }

    /// Values of a metric in the completed replications only. The figures of a run that was cut off reflect the limit
    /// that stopped it, not the length of the work.
    pub fn completed(&self, name: &str) -> Vec<f64> {
        self.by_replication(name).into_iter().flatten().collect()
    }

    /// Returns the time of each completed run in seconds.
    #[doc(hidden)]
    pub fn completed_makespans(&self) -> Vec<f64> {
        self.completed(MAKESPAN_KEY)
    }

    /// Returns the time of each run in seconds, or `None` where the run did not complete.
    #[doc(hidden)]
    pub fn makespans_by_replication(&self) -> Vec<Option<f64>> {
        self.by_replication(MAKESPAN_KEY)
    }

    /// Returns the time of each run in seconds, completed or not.
    #[doc(hidden)]
    pub fn all_makespans(&self) -> &[f64] {
        self.all(MAKESPAN_KEY)
    }

    /// Returns the cost of each run, completed or not.
    #[doc(hidden)]
    pub fn all_costs(&self) -> &[f64] {
        self.all("cost")
    }

    /// Returns the input tokens of each run, completed or not.
    #[doc(hidden)]
    pub fn all_input_tokens(&self) -> &[f64] {
        self.all("input_tokens")
    }

    /// Returns the output tokens of each run, completed or not.
    #[doc(hidden)]
    pub fn all_output_tokens(&self) -> &[f64] {
        self.all("output_tokens")
    }

    /// Returns the pairs (value in `other`, value in `self`) of a metric, for the replications that completed in both.
    /// The two runs of a pair use common random numbers.
    pub fn paired(&self, other: &Replications, name: &str) -> Vec<(f64, f64)> {
        let runs = self.all(name).iter().zip(&self.endings);
        let others = other.all(name).iter().zip(&other.endings);
        let both_completed = others.zip(runs).filter(|((_, other_ending), (_, own_ending))| {
            **other_ending == Ending::Completed && **own_ending == Ending::Completed
        });
        both_completed.map(|((other_value, _), (own_value, _))| (*other_value, *own_value)).collect()
    }
}
