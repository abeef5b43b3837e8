//! Results of a sweep: one row per point, and the curves over team sizes.
//!
//! An axis is a setting that the sweep varies, and a point is one combination of the values of all axes. The baseline
//! is the point that speedups are measured against.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::engine::{Digest, ROUNDING_ERROR};
use crate::experiment::Replications;
use crate::experiment::batches::BatchMeans;
use crate::experiment::requests::{Estimate, KnownWork, Load, RequestMetric, Steadiness};
use crate::experiment::spend::Spend;
use crate::experiment::sweep::accumulator::{PointAccumulator, Reference};
use crate::experiment::time_shares::TimeShares;
use crate::experiment::work_bounds::{SerialShare, WorkBounds};
use crate::problem::quantity;
use crate::record::{IncidentKind, MAKESPAN_KEY, METRICS};
use crate::scaling::stats::{Interval, Summary, paired_ratio};
use crate::scaling::{amdahl, bounds, gustafson};
use crate::simulation::Scenario;
use crate::workload::Script;

/// An axis is named by the last word of its path only if that word has at least this many characters.
const SHORTEST_AXIS_NAME: usize = 4;
/// Words that say too little to name an axis by themselves.
const VAGUE_AXIS_NAMES: [&str; 5] = ["probability", "after", "held", "time", "cost"];

/// Summary of one point of a sweep. Serialises with serde, complete and exact.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PointResult {
    /// Values of the axes, as text, in the order of the axes.
    pub axes: Vec<String>,
    /// Team size.
    pub agents: u32,
    /// The architecture.
    pub architecture: String,
    /// Replications.
    pub runs: usize,
    /// Number of completed runs. The metrics, incidents and shares cover only these runs.
    pub completed: usize,
    /// Number of stalled runs.
    pub stalled: usize,
    /// Number of runs that reached a limit.
    pub timed_out: usize,
    /// Consumption of the runs that did not complete.
    pub unfinished: Spend,
    /// Summary by metric, in the order of [`METRICS`]; `None` if no run completed.
    pub metrics: Vec<Option<Summary>>,
    /// Mean numbers of incidents of a completed run, in the order of [`INCIDENTS`](crate::record::INCIDENTS).
    pub incidents: Vec<f64>,
    /// Mean fractions of the team's time.
    pub shares: TimeShares,
    /// Speedup: makespan of the baseline over makespan of the point, a ratio of means over paired runs.
    pub speedup: Option<Interval>,
    /// Tokens of the point over tokens of the baseline.
    pub token_multiplier: Option<f64>,
    /// True unless the baseline is a team of several agents, in which case the speedup is not comparable with the laws.
    pub over_one_agent: bool,
    /// Theoretical speedups.
    pub laws: Laws,
    /// Fingerprint of all runs of the point.
    pub digest: Digest,
    /// Whether the team is larger than the load that its profile's log has seen. `None` if that load is unknown, or if
    /// the scenario states its servers.
    pub is_extrapolated: Option<bool>,
    /// The batch means that a sweep keeps for paired comparisons.
    #[doc(hidden)]
    pub batch_means: Option<BatchMeans>,
    /// The load on the tightest resource, which a sweep with ties stores.
    #[doc(hidden)]
    pub load: Option<Load>,
    /// What the long runs have found. `None` unless work arrives without a stated count.
    #[doc(hidden)]
    pub steadiness: Option<Steadiness>,
    /// True for a stored row whose `llm_calls` include the calls that ran out of retries.
    #[doc(hidden)]
    #[serde(skip)]
    pub counts_abandoned_calls: bool,
}

/// Theoretical speedups of a team of this size on this work, over one agent of the same profile.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Laws {
    /// Amdahl: 1 / ((1 - p) + p/n).
    pub amdahl: f64,
    /// Gustafson: n - s(n - 1), with s = 1 - p.
    pub gustafson: f64,
    /// Upper bound of every schedule: min(n, total work / length of the critical path).
    pub work_span: f64,
    /// Lower bound of every greedy schedule without overhead.
    pub greedy: f64,
}

impl Laws {
    /// Computes the theoretical speedups of `agents`, with [`WorkBounds::parallel_fraction`] as p. The rows of a sweep
    /// use another p, the share of the work that other tasks can overlap; see `with_share`.
    pub fn new(work: &WorkBounds, agents: u32) -> Laws {
        let n = f64::from(agents);
        Laws {
            amdahl: amdahl::speedup(work.parallel_fraction, n),
            gustafson: gustafson::speedup(1.0 - work.parallel_fraction, n),
            work_span: bounds::greatest_speedup(work.work, work.span, n),
            greedy: bounds::greedy_speedup(work.work, work.span, n),
        }
    }

    /// Replaces Amdahl's and Gustafson's speedups by those for the serial share of the team's work.
    #[doc(hidden)]
    pub fn with_share(self, share: SerialShare, agents: u32, is_scaled: bool) -> Laws {
        let n = f64::from(agents);
        let amdahl = amdahl::speedup(share.parallel_fraction(), n);
        // On work that has already grown with the team, the two laws are the same equation.
        Laws { amdahl, gustafson: if is_scaled { amdahl } else { gustafson::speedup(share.value(), n) }, ..self }
    }

    /// Returns true if the parallel tasks can run at the same time as the serial ones, as with the setting
    /// `free: beside`. The sign of this is that Amdahl's law predicts no more than any greedy schedule reaches.
    #[doc(hidden)]
    pub fn has_tasks_beside_serial(&self) -> bool {
        self.amdahl <= (1.0 + ROUNDING_ERROR) * self.greedy && self.amdahl < self.work_span
    }
}

/// The baseline of one point.
struct Baseline<'a> {
    /// The figures of each run that a comparison needs. Every point has these, not only a baseline.
    runs: &'a Reference,
    work: WorkBounds,
    /// The point's amount of work divided by the baseline's. Work that grows with the team is compared by rate, so the
    /// baseline's time and tokens are multiplied by this factor.
    scale: f64,
}

impl Baseline<'_> {
    /// Returns the speedup of a point's runs over the same replications of the baseline, if it is finite.
    fn speedup_of(&self, point: &Reference, known_work: Option<&KnownWork>) -> Option<Interval> {
        let time_pairs = point.paired(self.runs).map(|(baseline_time, time)| (baseline_time * self.scale, time));
        let speedup = match known_work {
            // The times get the same correction as the mean time of a request, so the speedup is the ratio of those.
            Some(work) if time_pairs.clone().count() == point.makespans.len() => {
                let (baseline_times, times): (Vec<f64>, Vec<f64>) = time_pairs.unzip();
                paired_ratio(work.correct(&baseline_times).into_iter().zip(work.correct(&times)))
            }
            _ => paired_ratio(time_pairs),
        };
        speedup.filter(|speedup| speedup.estimate.is_finite())
    }

    /// Returns a point's mean tokens divided by the baseline's, if that is finite.
    fn token_multiplier_of(&self, point: &Reference) -> Option<f64> {
        let run_count = point.completed.len();
        let ratio = point.mean_tokens(run_count) / (self.runs.mean_tokens(run_count) * self.scale);
        ratio.is_finite().then_some(ratio)
    }
}

impl PointResult {
    /// Returns true if one of these rows of the same sweep has this row's team. A row without axes has only a size.
    #[doc(hidden)]
    pub fn is_among(&self, rows: &[PointResult]) -> bool {
        rows.iter().any(|row| row.agents == self.agents && row.axes.iter().zip(&self.axes).all(|(a, b)| a == b))
    }

    /// Returns true if the row has a cost, and one of the `axes` of its sweep supplies prices or models.
    pub(crate) fn is_priced_by_axis(&self, axes: &[String]) -> bool {
        let varies_prices = axes.iter().any(|path| path.contains("prices") || path.rsplit('.').next() == Some("model"));
        varies_prices && self.cost().is_some_and(|cost| cost.mean > 0.0)
    }

    /// Summarises a point and compares it with its baseline. If each replication draws its work, the bounds are
    /// averaged over the replications; the bounds passed in are used for fixed work only.
    pub fn from_sample(
        axes: Vec<String>,
        architecture: &str,
        sample: &Replications,
        baseline: Option<(&Replications, WorkBounds)>,
        work: &WorkBounds,
    ) -> PointResult {
        let baseline_runs = baseline.map(|(runs, bounds)| (PointAccumulator::from_sample(runs).reference, bounds));
        let borrowed_baseline = baseline_runs.as_ref().map(|(reference, bounds)| (reference, *bounds));
        let mut accumulator = PointAccumulator::from_sample(sample);
        PointResult::from_accumulator(axes, architecture, &mut accumulator, borrowed_baseline, work)
    }

    /// Summarises accumulated replications. The baseline counts only with the replications that the point also has. The
    /// bounds on work are treated as in [`PointResult::from_sample`].
    pub fn from_accumulator(
        axes: Vec<String>,
        architecture: &str,
        accumulator: &mut PointAccumulator,
        baseline: Option<(&Reference, WorkBounds)>,
        work: &WorkBounds,
    ) -> PointResult {
        let metrics = accumulator.summaries();
        let samples = &accumulator.reference;
        // `completed` has an entry for every run, whether or not the run completed.
        let runs = samples.completed.len();
        let known_work = accumulator.incidents.requests.known_work(&samples.works);
        let drawn_work = samples.work_of_first(runs).unwrap_or(*work);
        let work = &known_work.as_ref().map_or(drawn_work, |known| drawn_work.corrected(known, &samples.works));

        let baseline = baseline.map(|(reference, fixed_work)| {
            let baseline_work = reference.work_of_first(runs).unwrap_or(fixed_work);
            Baseline { runs: reference, work: baseline_work, scale: work.amount / baseline_work.amount }
        });
        let speedup = baseline.as_ref().and_then(|baseline| baseline.speedup_of(samples, known_work.as_ref()));
        let token_multiplier = baseline.as_ref().and_then(|baseline| baseline.token_multiplier_of(samples));

        // Gustafson's law takes the serial fraction from the baseline's work, which has not grown with the team.
        let unscaled_work = baseline.as_ref().map_or(work, |baseline| &baseline.work);
        let gustafson = Laws::new(unscaled_work, samples.agents).gustafson;

        let [completed, stalled, timed_out] = accumulator.endings;
        PointResult {
            counts_abandoned_calls: false,
            axes,
            agents: samples.agents,
            architecture: architecture.to_owned(),
            runs,
            completed,
            stalled,
            timed_out,
            unfinished: accumulator.unfinished,
            metrics,
            incidents: accumulator.incidents.means(completed),
            shares: TimeShares::new(&accumulator.budget, &accumulator.queues),
            speedup,
            token_multiplier,
            over_one_agent: baseline.is_none_or(|baseline| baseline.runs.agents == 1),
            laws: Laws { gustafson, ..Laws::new(work, samples.agents) },
            digest: accumulator.digest(),
            is_extrapolated: None,
            batch_means: None,
            load: None,
            steadiness: None,
        }
    }

    /// Takes Amdahl's and Gustafson's speedups from the serial share of the point's scenario.
    pub(crate) fn with_serial_share(self, scenario: &Scenario, is_scaled: bool) -> PointResult {
        let share = SerialShare::over(scenario, self.runs as u64);
        PointResult { laws: self.laws.with_share(share, self.agents, is_scaled), ..self }
    }

    /// Returns the summary of a metric by its name.
    pub fn metric(&self, name: &str) -> Option<&Summary> {
        let index = METRICS.iter().position(|metric| metric.name == name)?;
        self.metrics.get(index)?.as_ref()
    }

    /// Returns the time of a run in seconds, or `None` if no run completed.
    #[doc(hidden)]
    pub fn makespan(&self) -> Option<&Summary> {
        self.metric(MAKESPAN_KEY)
    }

    /// Returns the cost of a run, or `None` if no run completed.
    #[doc(hidden)]
    pub fn cost(&self) -> Option<&Summary> {
        self.metric("cost")
    }

    /// Returns the share of correct tasks, or `None` if no run completed.
    #[doc(hidden)]
    pub fn quality(&self) -> Option<&Summary> {
        self.metric("quality")
    }

    /// Returns the number of model calls in a run, or `None` if no run completed.
    #[doc(hidden)]
    pub fn llm_calls(&self) -> Option<&Summary> {
        self.metric("llm_calls")
    }

    /// Returns the input tokens of a run, or `None` if no run completed.
    #[doc(hidden)]
    pub fn input_tokens(&self) -> Option<&Summary> {
        self.metric("input_tokens")
    }

    /// Returns the output tokens of a run, or `None` if no run completed.
    #[doc(hidden)]
    pub fn output_tokens(&self) -> Option<&Summary> {
        self.metric("output_tokens")
    }

    /// Returns true if the row has the figures of requests: its work is a workflow or a stream, and a run completed. A
    /// stored row may lack these figures.
    #[doc(hidden)]
    pub fn has_requests(&self) -> bool {
        self.metric(RequestMetric::Mean.name()).is_some_and(|time| time.mean > 0.0)
    }

    /// Returns a metric of all requests of the row's runs, if it [has them](Self::has_requests).
    #[doc(hidden)]
    pub fn request_metric(&self, metric: RequestMetric) -> Option<Estimate> {
        let summary = self.metric(metric.name())?;
        self.has_requests().then(|| Estimate::stored_in(summary, metric))
    }

    /// Returns the mean number of incidents of a kind, by its index in the table; `None` if no run completed.
    pub fn incident(&self, kind: usize) -> Option<f64> {
        if self.completed > 0 { self.incidents.get(kind).copied() } else { None }
    }

    /// Returns the summary of the metric at an index of `METRICS`, unless the runs do not show that metric.
    #[doc(hidden)]
    pub fn known_metric(&self, index: usize) -> Option<&Summary> {
        let metric = &METRICS[index];
        let summary = self.metrics.get(index)?.as_ref()?;
        let lacks_requests = metric.is_per_request() && summary.mean == 0.0 && !self.has_requests();
        let lacks_prices = metric.unit == "$" && self.lacks_prices();
        if lacks_requests || lacks_prices { None } else { Some(summary) }
    }

    /// Returns true if the runs made calls, but nothing gave them a price.
    #[doc(hidden)]
    pub fn lacks_prices(&self) -> bool {
        match (self.cost(), self.llm_calls()) {
            (Some(cost), Some(calls)) => cost.mean == 0.0 && calls.mean > 0.0,
            _ => self.unfinished.cost == 0.0 && self.unfinished.tokens > 0.0,
        }
    }

    /// Returns the mean number of calls in a run that use up their retries, or `None` if that hardly ever happens.
    #[doc(hidden)]
    pub fn abandoned_calls(&self) -> Option<f64> {
        /// One call in ten runs.
        const NOTABLE_CALLS: f64 = 0.1;

        self.incident(IncidentKind::RetriesExhausted as usize).filter(|calls| *calls >= NOTABLE_CALLS)
    }

    /// Returns true if most of the failed calls are refusals by a rate limit, and not errors of the provider.
    pub(crate) fn is_mostly_refused(&self) -> bool {
        let [refusals, errors] = [IncidentKind::CallRefused, IncidentKind::CallFailed]
            .map(|kind| self.incident(kind as usize).unwrap_or(0.0));
        refusals > errors
    }

    /// Returns true if a rate limit makes calls use up their retries. A real client would lose their tasks.
    pub(crate) fn loses_calls_to_limit(&self) -> bool {
        self.abandoned_calls().is_some() && self.is_mostly_refused()
    }

    /// Returns the mean number of calls that the provider answered.
    #[doc(hidden)]
    pub fn served_calls(&self) -> Option<f64> {
        let abandoned = self.incident(IncidentKind::RetriesExhausted as usize).filter(|_| self.counts_abandoned_calls);
        Some((self.llm_calls()?.mean - abandoned.unwrap_or(0.0)).max(0.0))
    }

    /// Returns true if work keeps arriving and the team keeps up, but the runs could not pin down its times.
    #[doc(hidden)]
    pub fn is_unsettled(&self) -> bool {
        let is_overloaded = self.load.is_some_and(|load| load.is_overloaded);
        self.completed > 0 && !is_overloaded && self.steadiness.is_some_and(|found| !found.is_steady)
    }

    /// Replaces the batch means, the load, the steadiness and the mark of extrapolation by those of `other`.
    pub(crate) fn copy_findings_from(&mut self, other: &PointResult) {
        self.is_extrapolated = other.is_extrapolated;
        self.batch_means = other.batch_means;
        self.load = other.load;
        self.steadiness = other.steadiness;
    }

    /// Returns true if requests fail only by the workflow's own timeouts, retries and fallbacks. Unlike refusals by a
    /// rate limit, such failures are not a sign of overload.
    pub(crate) fn fails_by_design(&self, script: &Script) -> bool {
        let has_refusals = self.incident(IncidentKind::CallRefused as usize).is_some_and(|calls| calls > 0.0);
        script.handles_failures() && !has_refusals
    }

    /// Returns the share of the requests in which a call ran out of retries, or whose run did not complete.
    pub(crate) fn failed_share(&self, requests_per_run: usize) -> f64 {
        if let Some(share) = self.steadiness.and_then(|found| found.failed_share) {
            return share;
        }
        let completed_share = self.completed as f64 / self.runs.max(1) as f64;
        let failed = self.metric("failed_requests").map_or(0.0, |failed| failed.mean);
        1.0 - completed_share * (1.0 - failed / requests_per_run as f64)
    }

    /// Returns the cost of all runs, completed or not, divided by the number of completed runs.
    pub fn cost_per_completed(&self) -> Option<f64> {
        Some(self.cost()?.mean + self.unfinished.cost / self.completed as f64)
    }

    /// Returns the share of the work that is serial according to `laws.amdahl`; `None` for one agent.
    #[doc(hidden)]
    pub fn serial_share(&self) -> Option<f64> {
        let parallel_fraction = amdahl::parallel_fraction(self.laws.amdahl, self.agents.into());
        // Rounding keeps a job without a serial part at exactly 0.
        (self.agents > 1).then(|| ((1.0 - parallel_fraction) / ROUNDING_ERROR).round().max(0.0) * ROUNDING_ERROR)
    }

    /// Returns the mean seconds of a run that all agents together spend on anything but waiting.
    pub(crate) fn working_seconds(&self) -> f64 {
        let makespan = self.makespan().map_or(0.0, |time| time.mean);
        let working_share = self.shares.parts.iter().sum::<f64>() - self.shares.part("waiting");
        working_share * f64::from(self.agents) * makespan
    }

    /// Replaces the shares of a row that knows only its [working time](Self::working_seconds).
    pub(crate) fn set_working_seconds(&mut self, seconds: f64) {
        let team_seconds = f64::from(self.agents) * self.makespan().map_or(0.0, |time| time.mean);
        let work = if team_seconds > 0.0 { seconds / team_seconds } else { 0.0 };
        self.shares = TimeShares { parts: [work, 0.0, 0.0, 0.0, 0.0, 0.0], ..TimeShares::default() };
    }

    /// Replaces the mean of a metric, if the row has that metric.
    pub(crate) fn set_mean(&mut self, name: &str, mean: f64) {
        let index = METRICS.iter().position(|metric| metric.name == name);
        if let Some(Some(summary)) = index.and_then(|index| self.metrics.get_mut(index)) {
            summary.mean = mean;
        }
    }

    /// Fraction of the Amdahl speedup that is reached.
    pub fn amdahl_share(&self) -> Option<f64> {
        if self.over_one_agent { Some(self.speedup?.estimate / self.laws.amdahl) } else { None }
    }
}

/// All rows of a sweep, with the data needed to interpret them.
#[derive(Clone, Debug)]
pub struct SweepResult {
    /// Name of the scenario.
    pub scenario: String,
    /// Question of the scenario.
    pub question: Option<String>,
    /// Seed.
    pub seed: u64,
    /// Paths of the axes.
    pub axes: Vec<String>,
    /// A description of the baseline that the speedups are measured against.
    pub baseline: String,
    /// True if the work grows with the team: then a speedup is a ratio of rates, to be compared with Gustafson's law.
    pub scaled: bool,
    /// Largest number of tasks that can run at a time; `None` if it is unknown or differs between points.
    pub width: Option<u64>,
    /// Points in the order of the grid, the last axis fastest.
    pub rows: Vec<PointResult>,
}

impl SweepResult {
    /// Returns the architecture of a row. If the sweep varies it, this is the value on that axis, with its parameters.
    pub fn architecture<'a>(&self, row: &'a PointResult) -> &'a str {
        let axis = self.axes.iter().position(|path| path == "architecture").and_then(|index| row.axes.get(index));
        axis.unwrap_or(&row.architecture)
    }

    /// Returns true if the work of a row grows with the team, by the scenario or by an axis.
    #[doc(hidden)]
    pub fn is_scaled(&self, row: &PointResult) -> bool {
        is_scaled_at(&self.axes, &row.axes).unwrap_or(self.scaled)
    }

    /// Returns the rows with their indices, without those that repeat an earlier point because an axis repeats a value.
    pub(crate) fn distinct_rows(&self) -> impl Iterator<Item = (usize, &PointResult)> {
        let mut seen = BTreeSet::new();
        self.rows.iter().enumerate().filter(move |&(_, row)| seen.insert((&row.axes, row.agents, &row.architecture)))
    }

    /// Groups the rows that differ in team size only: one curve per combination of the other values, in order of first
    /// appearance, each in order of team size.
    pub fn curves(&self) -> Vec<Curve<'_>> {
        let mut curves: Vec<Curve<'_>> = Vec::new();
        let mut indices: BTreeMap<String, usize> = BTreeMap::new();
        for (_, row) in self.distinct_rows() {
            let index = *indices.entry(curve_of(&self.axes, &row.axes)).or_insert_with_key(|label| {
                curves.push(Curve { label: label.clone(), rows: Vec::new() });
                curves.len() - 1
            });
            curves[index].rows.push(row);
        }

        for curve in &mut curves {
            curve.rows.sort_by_key(|row| row.agents);
        }
        curves
    }
}

/// Rows that differ in team size only.
#[derive(Clone, Debug)]
pub struct Curve<'a> {
    /// Common values of the other axes; empty without other axes.
    pub label: String,
    /// Rows, smallest team first.
    pub rows: Vec<&'a PointResult>,
}

impl Curve<'_> {
    /// Returns the name of the curve in a chart: its label, or the architecture if the label is empty.
    pub fn name(&self) -> &str {
        if self.label.is_empty() { self.rows.first().map_or("", |row| &row.architecture) } else { &self.label }
    }
}

/// Returns the name of a point's curve, which lists the point's values on all axes except the team size.
pub fn curve_of(axes: &[String], values: &[String]) -> String {
    let others = axes.iter().zip(values).filter(|(path, _)| !is_agents(path));
    let names = others.map(|(path, value)| match path.as_str() {
        "architecture" => value.clone(),
        path => format!("{} {value}", short(path)),
    });
    names.collect::<Vec<_>>().join(", ")
}

/// Returns the index of the middle value of an axis with `values` sorted values. Of two middle values, it is the upper.
pub(crate) fn middle_index(values: usize) -> usize {
    values / 2
}

/// Picks up to `most` of `count` indices at even distances, including the first and the last. For example, 3 of 9
/// indices are 0, 4 and 8.
pub fn evenly(count: usize, most: usize) -> Vec<usize> {
    let picked = count.min(most);
    (0..picked).map(|step| step * (count - 1) / (picked - 1).max(1)).collect()
}

/// Returns true for a path of the team size.
pub fn is_agents(path: &str) -> bool {
    path == "agents" || path == "team.agents"
}

/// Returns whether the work of a point is scaled; `None` if `scaling` is not an axis.
pub(crate) fn is_scaled_at(axes: &[String], values: &[String]) -> Option<bool> {
    axes.iter().zip(values).find(|(path, _)| *path == "scaling").map(|(_, value)| value == "scaled")
}

/// Returns the last word of an axis's path, or more where that alone would be unclear.
pub fn axis_name(axes: &[String], axis: usize) -> &str {
    let path = &axes[axis];
    let word = short(path);
    let namesakes = axes.iter().filter(|other| short(other) == word).count();
    let is_unclear = word.len() < SHORTEST_AXIS_NAME || VAGUE_AXIS_NAMES.contains(&word);

    if namesakes > 1 || is_unclear {
        path.trim_start_matches("workload.")
    } else if matches!(word, "task" | "idle")
        && let Some(path_in_profile) = path.strip_prefix("team.profile.")
    {
        // These words are clear only together with the key above them in the profile.
        path_in_profile
    } else {
        word
    }
}

/// Reads a value on an axis as a number, a duration or a size.
pub fn axis_number(text: &str) -> Option<f64> {
    let value = text.parse().ok().or_else(|| quantity::duration(text).ok()).or_else(|| quantity::size(text).ok());
    value.filter(|value: &f64| value.is_finite())
}

/// Returns the last word of a path, which names an axis in a chart: `team.agents` becomes `agents`. A path that ends in
/// `.mean` or `.cv` keeps its last two words.
pub fn short(path: &str) -> &str {
    let key = path.strip_suffix(".mean").or_else(|| path.strip_suffix(".cv")).unwrap_or(path);
    key.rfind('.').map_or(path, |dot| &path[dot + 1..])
}
