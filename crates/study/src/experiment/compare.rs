//! Comparison of architectures, or of other variants, on the same work and common random numbers.
//!
//! The times in this module are makespans, unless `compare_by` is given a focus on another time. The callback `done`
//! reports the progress of the runs.

use std::collections::BTreeMap;

use crate::experiment::Replications;
use crate::experiment::advice::{Focus, RuleMetrics, TimeMetric, is_reliable};
use crate::experiment::batches::BatchSums;
use crate::experiment::named_architecture;
use crate::experiment::refused::{self, RefusedTeam, SearchedTeams};
use crate::experiment::replication::precise;
use crate::experiment::replication::runner;
use crate::experiment::requests::{LongRunBudget, RequestMetric, RequestPoint};
use crate::experiment::result::PointResult;
use crate::experiment::sweep::{baseline_settings, key_of, with};
use crate::experiment::variant::Variant;
use crate::experiment::work_bounds::WorkBounds;
use crate::problem::Problems;
use crate::record::{MAKESPAN_KEY, METRICS};
use crate::scaling::Variances;
use crate::scaling::precision::Precision;
use crate::scaling::stats::{Interval, paired_difference};
use crate::scenario::{Node, ScenarioFile};
use crate::simulation::Scenario;

/// The results of all compared variants at one team size.
#[derive(Clone, Debug)]
pub struct Comparison {
    /// Team size.
    pub agents: u32,
    /// Architectures, fastest first; those that complete too rarely after the others.
    pub entries: Vec<ArchitectureResult>,
    /// Architectures that the scenario refuses for a team of this size.
    pub refused: Vec<RefusedTeam>,
    /// How much common random numbers reduce the noise: the summed variances of the differences from the fastest time.
    pub noise: Variances,
}

impl Comparison {
    /// Returns the comparison as people see it. If each run is one request of a workflow, its time and cost are the
    /// figures of a request, which use what is known exactly about their means.
    #[must_use]
    pub fn as_shown(&self, focus: &Focus) -> Comparison {
        let mut shown = self.clone();
        if !focus.subject.is_workflow() || focus.time() != TimeMetric::Makespan {
            return shown;
        }

        let mut fastest_time = None;
        for ArchitectureResult { row, slower_by, .. } in &mut shown.entries {
            let Some(time) = row.request_metric(RequestMetric::Mean) else { continue };
            replace_metric(row, MAKESPAN_KEY, RequestMetric::Mean);
            replace_metric(row, "cost", RequestMetric::Cost);
            let fastest = *fastest_time.get_or_insert(time.value);
            if let Some(difference) = slower_by {
                difference.estimate = time.value - fastest;
            }
        }
        shown
    }
}

fn replace_metric(row: &mut PointResult, name: &str, kind: RequestMetric) {
    if let Some(index) = METRICS.iter().position(|metric| metric.name == name) {
        row.metrics[index] = row.metric(kind.name()).copied();
    }
}

/// One architecture at one team size.
#[derive(Clone, Debug)]
pub struct ArchitectureResult {
    /// The simulated figures, as in a row of a sweep.
    pub row: PointResult,
    /// Makespan minus the fastest architecture's, in seconds, over the runs that completed in both.
    pub slower_by: Option<Interval>,
    /// Cost minus the fastest architecture's. Output tokens replace the cost if there are no prices.
    pub dearer_by: Option<Interval>,
}

impl ArchitectureResult {
    /// Returns true if the interval of the difference in makespan from the fastest includes 0.
    pub fn is_as_fast(&self) -> bool {
        self.slower_by.is_some_and(|difference| difference.low() <= 0.0)
    }
}

/// Selects the named architectures, with the scenario's parameters. If `names` is empty, selects those on the
/// scenario's architecture axis, or all of them if there is no such axis.
pub fn choose(file: &ScenarioFile, names: &[&str]) -> Vec<Variant> {
    let mut variants: Vec<Variant> = Vec::new();
    for architecture in named_architecture::all(file, names) {
        let variant = Variant::of_architecture(architecture).with_typed_settings(file);
        // A typed setting may overwrite the only parameter in which two architectures differ.
        let is_merged = variants.iter().any(|earlier| earlier.label == variant.label);
        if !is_merged || file.typed_settings().iter().all(|setting| !setting.is_inside("architecture")) {
            variants.push(variant);
        }
    }
    variants
}

/// Returns the number of replications that bring the makespan of every variant at every team size to this
/// precision. Teams without a completed run are ignored.
///
/// # Errors
///
/// Reports all errors of the scenario, or all reasons if every team is refused.
pub fn replications(
    file: &ScenarioFile,
    variants: &[Variant],
    sizes: &[Node],
    precision: &Precision,
    done: &(dyn Fn(u64) + Sync),
) -> Result<u64, Problems> {
    let teams = refused::teams(file, sizes, variants)?;
    let scenarios: Vec<&Scenario> = teams.admitted.iter().map(|team| &team.scenario).collect();
    Ok(precise::replications(&scenarios, precision, done))
}

/// Runs every variant at every team size on common random numbers. Speedups are over the baseline of the scenario: one
/// agent alone, unless it names another.
///
/// # Errors
///
/// Reports all errors of the scenario, or all reasons if every team is refused.
pub fn compare(
    file: &ScenarioFile,
    variants: &[Variant],
    sizes: &[Node],
    replications: u64,
    done: &(dyn Fn(u64) + Sync),
) -> Result<Vec<Comparison>, Problems> {
    compare_by(None, file, variants, sizes, replications, done)
}

/// Like [`compare`]. With a `focus`, it ranks the variants by the time of that focus, and the rows carry what the
/// advice needs, as those of a sweep with ties do.
pub fn compare_by(
    focus: Option<&Focus>,
    file: &ScenarioFile,
    variants: &[Variant],
    sizes: &[Node],
    replications: u64,
    done: &(dyn Fn(u64) + Sync),
) -> Result<Vec<Comparison>, Problems> {
    let SearchedTeams { admitted, refused } = refused::teams(file, sizes, variants)?;
    let settings = baseline_settings(&file.baseline());
    let mut baseline_keys = Vec::new();
    let mut baselines = BTreeMap::new();
    for team in &admitted {
        let point = with(&variants[team.variant].at(&[("team.agents", &sizes[team.size])]), &settings);
        // Many teams share a baseline. A team whose baseline is invalid has no speedup.
        baseline_keys.push(key_of(&point));
        baselines.entry(key_of(&point)).or_insert_with(|| file.at(&point).ok());
    }
    let baselines: Vec<(String, Scenario)> =
        baselines.into_iter().filter_map(|(key, scenario)| Some((key, scenario?))).collect();

    let teams = admitted.iter().map(|team| &team.scenario);
    let scenarios: Vec<&Scenario> = teams.chain(baselines.iter().map(|(_, scenario)| scenario)).collect();
    let mut samples = runner::run(&scenarios, replications, done);
    let baseline_samples = samples.split_off(admitted.len());

    let mut results = Vec::new();
    for ((team, key), sample) in admitted.iter().zip(&baseline_keys).zip(samples) {
        let baseline = baselines.iter().zip(&baseline_samples).find(|((other, _), _)| other == key);
        let baseline_results = baseline.map(|((_, scenario), sample)| (sample, WorkBounds::new(scenario)));
        let label = &variants[team.variant].label;
        let work = WorkBounds::new(&team.scenario);
        let row = PointResult::from_sample(Vec::new(), label, &sample, baseline_results, &work)
            .with_serial_share(&team.scenario, file.is_scaled());
        results.push((team, row, sample));
    }

    if let Some(focus) = focus {
        runner::map_mut(&mut results, |(team, row, sample)| {
            let mut sums = BatchSums::default();
            RuleMetrics::new(focus, team.scenario.has_prices()).add(sample, &mut sums);
            row.batch_means = Some(sums.batch_means());
            if sample.requests().has_requests() {
                let settings = &variants[team.variant].at(&[("team.agents", &sizes[team.size])]);
                RequestPoint { file, settings, scenario: &team.scenario }.add_load(row);
            }
        });
    }

    let budget = LongRunBudget { done, ..LongRunBudget::for_one_of(admitted.len()) };
    let mut by_size: Vec<Vec<ComparedTeam>> = sizes.iter().map(|_| Vec::new()).collect();
    for (team, mut row, sample) in results {
        let settings = &variants[team.variant].at(&[("team.agents", &sizes[team.size])]);
        let long_runs = RequestPoint { file, settings, scenario: &team.scenario }.settle(&mut row, budget, None);
        by_size[team.size].push(ComparedTeam { row, sample, long_runs });
    }
    Ok(rank_each_size(sizes, by_size, &refused, focus.map_or_default(Focus::time)))
}

/// The figures and the runs of one team.
struct ComparedTeam {
    row: PointResult,
    sample: Replications,
    /// `None` unless its work keeps arriving, and it keeps up.
    long_runs: Option<Replications>,
}

/// Ranks the teams of each size. `by_size` holds the teams of each of the `sizes`.
fn rank_each_size(
    sizes: &[Node],
    by_size: Vec<Vec<ComparedTeam>>,
    refused: &[RefusedTeam],
    time: TimeMetric,
) -> Vec<Comparison> {
    let has_prices = by_size.iter().flatten().any(|team| team.sample.all_costs().iter().any(|&cost| cost > 0.0));
    let mut comparisons = Vec::new();
    for (size, points) in sizes.iter().zip(by_size) {
        let agents = size.whole().map_or(0, |agents| agents as u32);
        let refused_at_size = refused.iter().filter(|team| team.agents == agents).cloned().collect();
        comparisons.push(rank_teams(agents, &points, refused_at_size, has_prices, time));
    }
    comparisons
}

/// Ranks the results of one team size, and compares each with the fastest.
fn rank_teams(
    agents: u32,
    points: &[ComparedTeam],
    refused: Vec<RefusedTeam>,
    has_prices: bool,
    metric: TimeMetric,
) -> Comparison {
    let time = metric.name();
    let mean_time = |row: &PointResult| row.metric(time).map_or(f64::INFINITY, |time| time.mean);
    let mut ranked: Vec<&ComparedTeam> = points.iter().collect();
    // Teams that complete too rarely come last, because their means lack the longest runs.
    // So does an overloaded team, whose time depends on the length of the run.
    let is_sound = |row: &PointResult| is_reliable(row) && row.load.is_none_or(|load| !load.is_overloaded);
    ranked.sort_by(|ComparedTeam { row: a, .. }, ComparedTeam { row: b, .. }| {
        let reliable_first = is_sound(b).cmp(&is_sound(a));
        reliable_first.then(mean_time(a).total_cmp(&mean_time(b)))
    });

    let cost_metric = if has_prices { "cost" } else { "output_tokens" };
    let mut entries = Vec::new();
    let mut variances = Vec::new();
    if let Some((fastest, others)) = ranked.split_first() {
        entries.push(ArchitectureResult { row: fastest.row.clone(), slower_by: None, dearer_by: None });
        for ComparedTeam { row, sample, long_runs } in others {
            let (timed, fastest_timed) = match (long_runs, &fastest.long_runs) {
                (Some(own), Some(fastest)) if metric != TimeMetric::Makespan => (own, fastest),
                _ => (sample, &fastest.sample),
            };
            let mut slower_by = excess_over(timed, fastest_timed, time);
            // A p95 is that of all requests, and two teams may differ in their numbers of long runs. The pairs of runs
            // then only tell how noisy the difference is.
            if (metric == TimeMetric::RequestP95 || row.steadiness.is_some())
                && let Some(difference) = &mut slower_by
            {
                difference.estimate = mean_time(row) - mean_time(&fastest.row);
            }
            let dearer_by = excess_over(sample, &fastest.sample, cost_metric);
            entries.push(ArchitectureResult { row: row.clone(), slower_by, dearer_by });
            variances.push(Variances::from_pairs(timed.paired(fastest_timed, time)));
        }
    }
    Comparison { agents, entries, refused, noise: variances.into_iter().sum() }
}

/// Returns the paired difference in a metric, `sample` minus `fastest`.
fn excess_over(sample: &Replications, fastest: &Replications, metric: &str) -> Option<Interval> {
    // `paired` puts the value of its argument first.
    paired_difference(sample.paired(fastest, metric).into_iter().map(|(fastest_value, value)| (value, fastest_value)))
}
