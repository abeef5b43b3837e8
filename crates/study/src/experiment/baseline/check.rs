//! Checks a scenario against its baseline, the results recorded from an earlier version of the scenario.
//!
//! Each point (one team of the sweep) is run again, and each "held" figure (a metric with a tolerance) is compared with
//! the recorded one. Points whose verdict is inconclusive get more replications.

use std::collections::BTreeMap;
use std::mem::discriminant;

use crate::engine::Digest;
use crate::experiment::Replications;
use crate::experiment::baseline::arrival_edit::{ArrivalEdit, ArrivalOutcome};
use crate::experiment::baseline::contract::point_name;
use crate::experiment::baseline::curve::{self, RuleOutcome};
use crate::experiment::baseline::difference::{Difference, DifferenceMethod, Scale, difference};
use crate::experiment::baseline::grid::{self, Grid, GridPoint};
use crate::experiment::baseline::outcome::{CAN_BE_HELD, CheckVerdict, DEFAULT_TOLERANCE, figure_of};
use crate::experiment::baseline::recorded::{RecordedBaseline, RecordedPoint};
use crate::experiment::baseline::task_edit::{FurtherRuns, TaskEdit};
use crate::experiment::baseline::versions::{Judged, Versions};
use crate::experiment::baseline::workflow_edit::WorkflowEdit;
use crate::experiment::requests::{LongRunBudget, undersampled_step};
use crate::record::Ending;
use crate::scaling::benjamini_hochberg;
use crate::scaling::stats::mean;
use crate::scenario::{RareStep, ScenarioFile};
use crate::simulation::Scenario;

pub use crate::experiment::baseline::outcome::{COMPLETED, Held, MetricOutcome, PointOutcome};

/// The expected share of false alarms among the changes that a check reports.
pub(super) const FALSE_DISCOVERY_RATE: f64 = 0.05;
/// Default limit of replications, as a multiple of the recorded ones.
const MAX_REPLICATION_FACTOR: u64 = 10;
/// The advised number of replications is rounded up to a multiple of this.
const REPLICATIONS_STEP: u64 = 100;
/// The advised number of replications makes the tolerance this many times the half-width of an interval.
const HALF_WIDTHS_PER_TOLERANCE: f64 = 3.0;

/// Settings of a check.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// A seed to use instead of the recorded one. With another seed, no runs are identical or paired.
    pub seed: Option<u64>,
    /// Tolerances by metric, which override the scenario's.
    pub tolerances: Vec<(String, f64)>,
    /// Greatest number of replications of a point.
    pub max_replications: Option<u64>,
}

/// Results of a check.
#[derive(Clone, Debug)]
pub struct Checked {
    /// Seed of the check.
    pub seed: u64,
    /// True if the check used the baseline's seed, so that both share their random numbers.
    pub shared: bool,
    /// Names of the axes of the baseline.
    pub axes: Vec<String>,
    /// Points in the order of the baseline.
    pub points: Vec<PointOutcome>,
    /// The outcomes of the checks on the shape of each curve.
    pub rules: Vec<RuleOutcome>,
    /// Runs of each point of the grid, as many as were recorded. Empty if `review` has compared two baselines.
    pub samples: Vec<Replications>,
    /// Number of recorded replications that would decide the least certain point; `None` if no point is inconclusive.
    pub enough: Option<u64>,
}

/// Checks a scenario against its baseline. `grid` has the baseline's points, matched by [`pairs`]. `done` receives
/// progress reports.
pub fn check(
    file: &ScenarioFile,
    recorded: &RecordedBaseline,
    grid: &Grid,
    settings: &Settings,
    done: &(dyn Fn(u64) + Sync),
) -> Checked {
    let (checked, _) = check_edit(file, recorded, grid, settings, &Edits::default(), done);
    checked
}

/// A reason why the runs of a check may have missed an edit, or cannot decide it.
#[derive(Clone, Debug)]
pub enum EditDoubt {
    /// Both versions were simulated, but they drew an edited step too rarely.
    RareInBothVersions(RareStep),
    /// Only the recorded runs could be compared, and they draw a step that matters too rarely.
    RareInBaseline(RareStep),
    /// Only the recorded runs could be compared, and the edit changes none of them.
    NeverDrawn,
    /// Only the recorded runs could be compared. They have no percentile of all requests.
    OnlyRecordedRuns,
    /// The edit of a job is undecided after this many runs of both versions.
    TooClose(u64),
    /// The edit of a job is undecided, and its recorded version cannot be simulated again.
    NotRebuilt,
}

/// The ways in which the recorded version of an edited scenario can be simulated again.
#[derive(Default)]
pub struct Edits<'a> {
    pub workflow: Option<WorkflowEdit<'a>>,
    pub arrivals: Option<ArrivalEdit<'a>>,
    pub tasks: Option<TaskEdit<'a>>,
}

impl<'a> Edits<'a> {
    /// `grid` has the points of `file`.
    pub fn find(stored: &'a RecordedBaseline, file: &'a ScenarioFile, grid: &'a Grid) -> Edits<'a> {
        Edits {
            workflow: WorkflowEdit::find(stored, file, grid),
            arrivals: ArrivalEdit::find(stored, file, grid),
            tasks: TaskEdit::find(stored, file, grid),
        }
    }
}

/// Like [`check`], for a scenario that may have been edited. Also returns the first doubt of each kind that remains
/// about the edit.
pub fn check_edit(
    file: &ScenarioFile,
    recorded: &RecordedBaseline,
    grid: &Grid,
    settings: &Settings,
    edits: &Edits<'_>,
    done: &(dyn Fn(u64) + Sync),
) -> (Checked, Vec<EditDoubt>) {
    let seed = settings.seed.unwrap_or(recorded.seed);
    let shares_seed = seed == recorded.seed;
    let held = held_metrics(file, recorded, settings);

    let grid_points: Vec<&GridPoint> = grid.points.iter().collect();
    let samples = grid::run(&grid_points, recorded.replications, seed, done);
    let pairs = pairs(recorded, grid);
    let compare_runs = |recorded_point, grid_point, sample| {
        let before = Side::Recorded(recorded_point, recorded.replications);
        let now = Side::Runs(Box::new(sample), grid_point);
        TestedPoint::new(recorded_point, &before, now, &held, shares_seed)
    };

    let mut points: Vec<TestedPoint<'_>> = Vec::new();
    for &(recorded_index, grid_index) in &pairs {
        let sample = samples[grid_index].clone();
        points.push(compare_runs(&recorded.points[recorded_index], grid_points[grid_index], sample));
    }

    let requested_limit = settings.max_replications.or(file.max_replications());
    let held_of_versions = held_metrics_of_versions(file, recorded, settings);
    if let Some(edit) = &edits.arrivals {
        // Each point has two versions.
        let budget = LongRunBudget { done, ..LongRunBudget::for_one_of(2 * pairs.len()) };
        for (point, &(index, grid_index)) in points.iter_mut().zip(&pairs) {
            if point.recorded.identity != grid.points[grid_index].identity.whole() {
                point.arrivals = edit.compare(index, &held_of_versions, seed, budget);
            }
        }
    }
    let mut doubts = match &edits.workflow {
        Some(edit) => {
            let judge_versions = |both, arrivals: Option<&ArrivalOutcome>| {
                let is_compared = |metric: &str| arrivals.is_none_or(|outcome| !outcome.replaces(metric));
                let runs = recorded.replications;
                Versions::new(both).judge(&held_of_versions, &is_compared, runs, requested_limit, pairs.len(), done)
            };
            let restore = |indices: &[usize]| edit.versions(indices, seed, done);
            judge_edited_points(&mut points, &pairs, grid, &restore, &judge_versions)
        }
        None => Vec::new(),
    };
    points.iter_mut().for_each(TestedPoint::apply_arrivals);
    judge(&mut points);

    // A limit of 0 means that the points are only shown.
    let task_edit = if requested_limit == Some(0) { None } else { edits.tasks.as_ref() };
    if let Some(edit) = task_edit {
        run_both_versions(&mut points, edit, recorded, seed, requested_limit, done);
        judge(&mut points);
    }

    // Double the replications of the other inconclusive points until all are decided or the limit is reached.
    let limit = requested_limit.unwrap_or(MAX_REPLICATION_FACTOR * recorded.replications).max(recorded.replications);
    let mut replications = recorded.replications;
    while replications < limit && points.iter().any(TestedPoint::needs_more_runs) {
        replications = (2 * replications).min(limit);
        let inconclusive: Vec<usize> = (0..points.len()).filter(|&index| points[index].needs_more_runs()).collect();
        let grid_point_of = |index: usize| {
            let (_, grid_index) = pairs[index];
            grid_points[grid_index]
        };

        let rerun_points: Vec<&GridPoint> = inconclusive.iter().map(|&index| grid_point_of(index)).collect();
        let new_samples = grid::run(&rerun_points, replications, seed, done);
        for (index, sample) in inconclusive.into_iter().zip(new_samples) {
            let arrivals = points[index].arrivals.take();
            points[index] =
                TestedPoint { arrivals, ..compare_runs(points[index].recorded, grid_point_of(index), sample) };
            points[index].apply_arrivals();
        }
        judge(&mut points);
    }

    if task_edit.is_some() {
        doubts.extend(doubt_about_tasks(&points));
    }
    let mut checked = Checked::new(seed, shares_seed, &recorded.axes, &points);
    checked.rules = curve::compare_with_grid(file, recorded, grid, &pairs, &samples, &checked.points, seed);
    // More recorded runs do not help a point that was judged by simulating both versions.
    let by_recorded_runs = points.iter().filter(|point| point.paired_runs.is_none());
    checked.enough =
        required_replications(by_recorded_runs.flat_map(TestedPoint::sampled_metrics), recorded.replications);
    checked.samples = samples;
    (checked, doubts)
}

/// Adds runs of both versions at the edited points whose verdicts are not yet clear.
fn run_both_versions(
    points: &mut [TestedPoint<'_>],
    edit: &TaskEdit<'_>,
    recorded: &RecordedBaseline,
    seed: u64,
    max_runs: Option<u64>,
    done: &(dyn Fn(u64) + Sync),
) {
    let figures: usize = points.iter().map(|point| point.metrics.len()).sum();
    let granted_runs = MAX_REPLICATION_FACTOR * recorded.replications;
    let mut further =
        FurtherRuns::new(recorded.replications, granted_runs, max_runs, FALSE_DISCOVERY_RATE / figures as f64);
    for point in &*points {
        further.observe(&point.metrics);
    }

    let mut open: Vec<&mut TestedPoint<'_>> = points.iter_mut().collect();
    open.retain(|point| {
        point.edited().is_some_and(|present| further.is_needed(point.sampled_metrics(), edit.fewest_runs(present)))
    });
    if open.is_empty() {
        return;
    }
    let Some(rebuilt) = edit.rebuild() else { return };

    // A likely failure goes first, because it spares the other points most of their runs. Small teams come next, because
    // they vary least and leave most of the budget to the others.
    open.sort_by_key(|point| (!point.metrics.iter().any(is_probably_worse), point.recorded.agents));
    let open_count = open.len();
    for (index, point) in open.into_iter().enumerate() {
        let Side::Runs(present_runs, present) = &point.now else { continue };
        let Some((earlier, earlier_runs)) = edit.reproduce(&rebuilt, point.recorded, done) else { continue };
        let scenarios = [earlier, present.scenario.clone()].map(|scenario| Scenario { seed, ..scenario });
        let versions = if seed == recorded.seed {
            Versions::with_runs(scenarios, [earlier_runs, Replications::clone(present_runs)])
        } else {
            Versions::new(scenarios)
        };

        let held: Vec<Held> = point.sampled_metrics().iter().map(|metric| metric.held).collect();
        let judged = further.settle(versions, &held, edit.fewest_runs(&present.scenario), open_count - index, done);
        let is_still_identical = present_runs.digest == point.recorded.digest
            && judged.metrics.iter().all(|metric| metric.recorded == metric.now);
        if !is_still_identical {
            point.adopt(judged);
            point.apply_arrivals();
        }
    }
}

/// Returns true if the whole interval of a figure lies beyond its tolerance, on the worse side.
fn is_probably_worse(metric: &MetricOutcome) -> bool {
    let is_beyond = metric.difference.is_some_and(|found| found.low.max(-found.high) > metric.held.tolerance);
    is_beyond && !metric.is_no_worse()
}

/// Returns the reason why the edit of a job remains undecided, if it does.
fn doubt_about_tasks(points: &[TestedPoint<'_>]) -> Option<EditDoubt> {
    let undecided = points.iter().filter(|point| point.edited().is_some() && point.is_undecided());
    match undecided.map(|point| point.paired_runs).collect::<Option<Vec<u64>>>() {
        Some(runs) => runs.into_iter().max().map(EditDoubt::TooClose),
        None => Some(EditDoubt::NotRebuilt),
    }
}

/// The recorded and the present scenario of some points, by their index in the baseline.
type VersionsByPoint = BTreeMap<usize, [Scenario; 2]>;

/// Compares the edited ones among `points` anew. `pairs` has the recorded and the present index of each point, and
/// `restore` returns both versions of recorded points.
fn judge_edited_points(
    points: &mut [TestedPoint<'_>],
    pairs: &[(usize, usize)],
    grid: &Grid,
    restore: &dyn Fn(&[usize]) -> VersionsByPoint,
    judge_versions: &dyn Fn([Scenario; 2], Option<&ArrivalOutcome>) -> Judged,
) -> Vec<EditDoubt> {
    let mut edited = Vec::new();
    for (point, &(index, grid_index)) in points.iter_mut().zip(pairs) {
        if point.recorded.identity != grid.points[grid_index].identity.whole() {
            edited.push((index, point, &grid.points[grid_index]));
        }
    }
    let mut versions = restore(&edited.iter().map(|(index, ..)| *index).collect::<Vec<_>>());

    let mut doubts: Vec<EditDoubt> = Vec::new();
    for (index, point, grid_point) in edited {
        let doubt = match versions.remove(&index) {
            Some(both) => {
                let judged = judge_versions(both, point.arrivals.as_ref());
                point.adopt(judged)
            }
            None => Some(point.doubt_recorded_runs(grid_point)),
        };
        if let Some(doubt) = doubt
            && doubts.iter().all(|known| discriminant(known) != discriminant(&doubt))
        {
            doubts.push(doubt);
        }
    }
    doubts
}

/// Returns the held figures of a workflow whose recorded version is simulated again, and so needs no stored values.
fn held_metrics_of_versions(file: &ScenarioFile, recorded: &RecordedBaseline, settings: &Settings) -> Vec<Held> {
    let mut held = held_metrics(file, recorded, settings);
    for figure in Held::for_scenario(file, &settings.tolerances) {
        // A baseline lacks the cost if it has no prices, and the makespan if the arrivals have changed.
        if !matches!(figure.metric, "cost" | "makespan_s") && held.iter().all(|held| held.metric != figure.metric) {
            held.push(figure);
        }
    }
    held
}

/// Returns the figures that the scenario holds to a tolerance, and that the baseline has recorded.
fn held_metrics(file: &ScenarioFile, recorded: &RecordedBaseline, settings: &Settings) -> Vec<Held> {
    let mut held = Held::for_scenario(file, &settings.tolerances);
    if held.iter().any(|held| held.metric == "cost" && !recorded.has(held.metric)) {
        // The scenario has gained prices, and its baseline still holds tokens.
        for metric in ["input_tokens", "output_tokens"] {
            if held.iter().all(|held| held.metric != metric) {
                held.push(Held { metric, tolerance: DEFAULT_TOLERANCE });
            }
        }
    }

    held.retain(|held| held.metric == COMPLETED || recorded.has(held.metric));
    held
}

/// Compares an older and a newer baseline of one scenario, for the review of the newer one. A point that only one of
/// the baselines has is left out.
pub fn review(older: &RecordedBaseline, newer: &RecordedBaseline) -> Checked {
    let held: Vec<Held> = CAN_BE_HELD
        .iter()
        .map(|&(metric, default_tolerance)| Held { metric, tolerance: default_tolerance.unwrap_or(DEFAULT_TOLERANCE) })
        .collect();
    let shares_seed = older.seed == newer.seed;

    // Points can be matched by their values only if both baselines have the same axes.
    let comparable_points = if older.axes == newer.axes { older.points.as_slice() } else { &[] };
    let mut points: Vec<TestedPoint<'_>> = Vec::new();
    for before in comparable_points {
        let Some(after) = newer.points.iter().find(|after| after.axes == before.axes) else { continue };
        let mut held = held.clone();
        held.retain(|held| {
            held.metric == COMPLETED || [before, after].iter().all(|point| point.column(held.metric).is_some())
        });
        let now = Side::Recorded(after, newer.replications);
        let older_side = Side::Recorded(before, older.replications);
        points.push(TestedPoint::new(before, &older_side, now, &held, shares_seed));
    }

    judge(&mut points);
    let mut checked = Checked::new(newer.seed, shares_seed, &older.axes, &points);
    checked.rules = curve::compare_baselines(older, newer, &checked.points);
    checked
}

/// Returns pairs of the index of a recorded point and the index of its partner in the grid. Points are matched by their
/// fingerprints if the whole scenarios are equal, and else by the values of the axes. Points without a partner are left
/// out.
pub fn pairs(recorded: &RecordedBaseline, grid: &Grid) -> Vec<(usize, usize)> {
    let mut free: Vec<bool> = vec![true; grid.points.len()];
    let mut pairs = Vec::with_capacity(recorded.points.len());
    let by_identity = recorded.identity == grid.identity();

    for (recorded_index, point) in recorded.points.iter().enumerate() {
        let partner = grid.points.iter().zip(&free).position(|(other, &is_free)| {
            let matches = if by_identity {
                other.identity.whole() == point.identity
            } else {
                recorded.axes == grid.axes && other.axes == point.axes
            };
            is_free && matches
        });
        if let Some(grid_index) = partner {
            free[grid_index] = false;
            pairs.push((recorded_index, grid_index));
        }
    }
    pairs
}

/// One side of a comparison: fresh runs of a point, or a recorded point with its number of replications.
enum Side<'a> {
    Runs(Box<Replications>, &'a GridPoint),
    Recorded(&'a RecordedPoint, u64),
}

impl Side<'_> {
    /// Returns the value of a figure in each replication. For [`COMPLETED`], the value is 1 if the run completed and 0
    /// if not.
    fn values(&self, metric: &str) -> Vec<Option<f64>> {
        let flag = |completed: bool| Some(f64::from(u8::from(completed)));
        match self {
            Side::Runs(sample, _) if metric == COMPLETED => {
                sample.endings.iter().map(|ending| flag(*ending == Ending::Completed)).collect()
            }
            Side::Runs(sample, point) => figure_of(sample, &point.scenario, metric),
            Side::Recorded(point, replications) if metric == COMPLETED => {
                (0..*replications).map(|run| flag(point.incomplete.binary_search(&run).is_err())).collect()
            }
            Side::Recorded(point, replications) => {
                let column = point.column(metric).and_then(|column| column.values(*replications, &point.incomplete));
                column.unwrap_or_default()
            }
        }
    }

    /// Returns the mean of `values`. A baseline stores rounded values, so its exact stored mean is used instead.
    fn mean(&self, metric: &str, values: &[Option<f64>]) -> Option<f64> {
        if let Side::Recorded(point, _) = self
            && let Some(column) = point.column(metric)
        {
            return (column.n > 0).then_some(column.mean);
        }
        mean(values.iter().flatten().copied())
    }

    fn digest(&self) -> Digest {
        match self {
            Side::Runs(sample, _) => sample.digest,
            Side::Recorded(point, _) => point.digest,
        }
    }

    fn runs(&self) -> usize {
        match self {
            Side::Runs(sample, _) => sample.endings.len(),
            Side::Recorded(_, replications) => *replications as usize,
        }
    }
}

/// A recorded point, its present runs, and the outcomes of comparing their figures.
struct TestedPoint<'a> {
    recorded: &'a RecordedPoint,
    now: Side<'a>,
    metrics: Vec<MetricOutcome>,
    /// The number of runs of each version, if `metrics` come from simulating both versions.
    paired_runs: Option<u64>,
    /// The comparison of an overload or of the steady state. It does not depend on the runs in `now`.
    arrivals: Option<ArrivalOutcome>,
}

impl<'a> TestedPoint<'a> {
    /// Compares the `held` figures of two sides. `before` holds the runs of the point `recorded`.
    fn new(
        recorded: &'a RecordedPoint,
        before: &Side<'_>,
        now: Side<'a>,
        held: &[Held],
        shares_seed: bool,
    ) -> TestedPoint<'a> {
        let is_identical = shares_seed && now.digest() == before.digest();
        let metrics = held.iter().map(|&held| compare_metric(held, before, &now, shares_seed, is_identical)).collect();
        TestedPoint { recorded, now, metrics, paired_runs: None, arrivals: None }
    }

    /// Replaces the comparison with the recorded runs by that of both versions.
    fn adopt(&mut self, judged: Judged) -> Option<EditDoubt> {
        self.metrics = judged.metrics;
        self.paired_runs = Some(judged.runs);
        judged.rare_step.map(EditDoubt::RareInBothVersions)
    }

    /// Returns what the recorded runs may miss about an edit. Equal runs no longer count as identical.
    fn doubt_recorded_runs(&mut self, point: &GridPoint) -> EditDoubt {
        let mut has_equal_runs = false;
        for metric in self.metrics.iter_mut().filter(|metric| metric.verdict == CheckVerdict::Identical) {
            metric.verdict = CheckVerdict::Equivalent;
            metric.difference = Some(Difference::exact(0.0, 0.0, Scale::Absolute));
            has_equal_runs = true;
        }

        match undersampled_step(&point.scenario, self.now.runs() as u64) {
            Some(step) => EditDoubt::RareInBaseline(step),
            None if has_equal_runs => EditDoubt::NeverDrawn,
            None => EditDoubt::OnlyRecordedRuns,
        }
    }

    /// Puts the outcomes of `arrivals` in the place of the figures that they replace.
    fn apply_arrivals(&mut self) {
        if let Some(outcome) = &self.arrivals {
            self.metrics.retain(|metric| !outcome.replaces(metric.held.metric));
            self.metrics.extend_from_slice(outcome.metrics());
        }
    }

    /// Returns the outcomes that more runs of the recorded length would make more precise.
    fn sampled_metrics(&self) -> &[MetricOutcome] {
        let appended = self.arrivals.as_ref().map_or(0, |outcome| outcome.metrics().len());
        &self.metrics[..self.metrics.len() - appended]
    }

    fn needs_more_runs(&self) -> bool {
        self.paired_runs.is_none() && self.is_undecided()
    }

    /// Returns the present scenario, if it differs from the recorded one.
    fn edited(&self) -> Option<&Scenario> {
        let Side::Runs(_, present) = &self.now else { return None };
        (present.identity.whole() != self.recorded.identity).then_some(&present.scenario)
    }

    fn is_undecided(&self) -> bool {
        self.sampled_metrics().iter().any(|metric| metric.verdict == CheckVerdict::Inconclusive)
    }

    fn outcome(&self) -> PointOutcome {
        let recorded = self.recorded;
        PointOutcome {
            axes: recorded.axes.clone(),
            agents: recorded.agents,
            architecture: recorded.architecture.clone(),
            verdict: self.metrics.iter().map(|metric| metric.verdict).max().unwrap_or(CheckVerdict::Identical),
            runs: self.paired_runs.map_or(self.now.runs(), |runs| runs as usize),
            metrics: self.metrics.clone(),
        }
    }
}

/// Compares one figure between two sides. `shares_seed` is true if both used the same seed, and `is_identical` if their
/// runs are identical. A difference beyond the tolerance stays inconclusive here; [`judge`] decides it.
fn compare_metric(
    held: Held,
    before: &Side<'_>,
    now: &Side<'_>,
    shares_seed: bool,
    is_identical: bool,
) -> MetricOutcome {
    let old = before.values(held.metric);
    let new = now.values(held.metric);
    let recorded = before.mean(held.metric, &old);
    let mean = now.mean(held.metric, &new);

    let scale = if held.is_fraction() { Scale::Absolute } else { Scale::Relative };
    let difference = if is_identical { None } else { difference(&old, &new, shares_seed, scale) };
    let is_equivalent = match &difference {
        Some(difference) => difference.is_within(held.tolerance),
        // If too few runs complete on both sides, nothing has changed. Completion is checked as a separate figure.
        None => old.iter().flatten().count() < 2 && new.iter().flatten().count() < 2,
    };
    let verdict = if is_identical {
        CheckVerdict::Identical
    } else if is_equivalent {
        CheckVerdict::Equivalent
    } else {
        CheckVerdict::Inconclusive
    };

    // The difference is estimated from pairs. If some runs have no partner, the plain mean could contradict that
    // estimate, so the mean that the estimate implies is reported instead.
    let implied_mean = match (recorded, difference) {
        (Some(recorded), Some(found)) if lacks_partners(&found, &old, &new) => Some(match scale {
            Scale::Relative => recorded * (1.0 + found.estimate),
            Scale::Absolute => recorded + found.estimate,
        }),
        _ => None,
    };
    MetricOutcome { held, recorded, now: implied_mean.filter(|now| now.is_finite()).or(mean), difference, verdict }
}

/// Returns true if the difference was estimated from pairs, although some runs are missing on a side.
fn lacks_partners(difference: &Difference, old: &[Option<f64>], new: &[Option<f64>]) -> bool {
    difference.method == DifferenceMethod::PartlyPaired
        || (difference.method == DifferenceMethod::Paired && old.iter().chain(new).any(Option::is_none))
}

impl Checked {
    fn new(seed: u64, shared: bool, axes: &[String], points: &[TestedPoint<'_>]) -> Checked {
        let points = points.iter().map(TestedPoint::outcome).collect();
        Checked { seed, shared, axes: axes.to_vec(), points, rules: Vec::new(), samples: Vec::new(), enough: None }
    }

    /// Returns the label of a point in files, which has its settings and its team size: `preassigned, 4 agents`.
    pub fn place(&self, point: &PointOutcome) -> String {
        point_name(&self.axes, &point.axes, point.agents)
    }

    /// Number of points with this verdict.
    pub fn count(&self, verdict: CheckVerdict) -> usize {
        self.points.iter().filter(|point| point.verdict == verdict).count()
    }
}

/// Decides which differences beyond the tolerance are significant, over all points and figures at once.
fn judge(points: &mut [TestedPoint<'_>]) {
    let metrics = points.iter().flat_map(|tested| &tested.metrics);
    let p_values: Vec<f64> = metrics
        .map(|metric| metric.difference.map_or(f64::NAN, |difference| difference.p_outside(metric.held.tolerance)))
        .collect();
    let adjusted = benjamini_hochberg(&p_values);

    for (metric, adjusted) in points.iter_mut().flat_map(|tested| &mut tested.metrics).zip(adjusted) {
        let Some(difference) = metric.difference else { continue };
        // Identical and equivalent figures are already decided.
        if matches!(metric.verdict, CheckVerdict::Identical | CheckVerdict::Equivalent) {
            continue;
        }
        let is_improvement = (difference.estimate > 0.0) == metric.held.more_is_better();
        metric.verdict = if adjusted > FALSE_DISCOVERY_RATE {
            CheckVerdict::Inconclusive
        } else if is_improvement {
            CheckVerdict::Better
        } else {
            CheckVerdict::Worse
        };
    }
}

/// Returns the number of recorded replications that would shrink the half-width of the least certain figure to a third
/// of its tolerance, rounded up to a multiple of 100. The width falls with the square root of the replications.
fn required_replications<'a>(metrics: impl Iterator<Item = &'a MetricOutcome>, replications: u64) -> Option<u64> {
    let open = metrics.filter(|metric| metric.verdict == CheckVerdict::Inconclusive);
    let factors = open.filter_map(|metric| {
        let difference = metric.difference?;
        // This is the factor by which the interval must shrink. Its half-width is half of `width`.
        let width = difference.high - difference.low;
        Some(HALF_WIDTHS_PER_TOLERANCE / 2.0 * width / metric.held.tolerance)
    });
    let factor = factors.filter(|factor| factor.is_finite()).reduce(f64::max)?.max(1.0);
    let required = replications as f64 * factor * factor;
    Some((required / REPLICATIONS_STEP as f64).ceil() as u64 * REPLICATIONS_STEP)
}
