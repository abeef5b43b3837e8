//! Groups recorded runs into cells, against which predictions are validated.
//!
//! The runs of a cell share an architecture, a team size and the labels that describe their condition.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::corpus::{COORDINATION, Grouping, LabelKey, RecordedRun, SIZES};
use crate::engine::Dist;
use crate::prediction::validation::measures::{MAKESPAN, MEASURES, mean};
use crate::prediction::validation::{Case, Prediction, ValidationPlan};
use crate::scaling::{Summary, median};
use crate::scenario::learned_profile::Condition;
use crate::workload::{Free, Generator, Measure, TaskGraph};

/// The most tasks that are assumed for a cell whose recordings list none.
const MAX_ASSUMED_TASKS: f64 = 10_000.0;
/// Recorded runs under one condition.
#[derive(Clone, Debug)]
pub struct ValidationCell {
    /// Values of the labels of [`ValidationPlan::by`].
    pub labels: Vec<String>,
    /// The architecture.
    pub architecture: String,
    /// Team size.
    pub agents: u32,
    /// The groups of the runs, sorted; usually one. A group is named by the model and the kind of work.
    pub groups: Vec<String>,
    /// The model, if recorded.
    pub model: Option<String>,
    /// Recorded parallel fraction of the work, or else the fraction by count of tasks.
    pub parallel_fraction: Option<f64>,
    /// Number of runs.
    pub runs: usize,
    /// For each measure, the value in each completed run; NaN if unknown.
    pub values: Vec<Vec<f64>>,
    /// The tasks that the runs worked on.
    pub tasks: Option<Arc<TaskGraph>>,
    /// True if the work is assumed, from the parallel fraction and the number of completions.
    pub tasks_assumed: bool,
    /// Limit on rounds.
    pub max_rounds: Option<u32>,
    /// Index of the cell of one agent under the same condition.
    pub baseline: Option<usize>,
    /// True if the cell is scored; false if it is only a baseline.
    pub is_scored: bool,
}

impl ValidationCell {
    /// Number of completed runs.
    pub fn completed(&self) -> usize {
        self.values.first().map_or(0, Vec::len)
    }

    /// Values of a measure in the completed runs.
    pub fn values_of(&self, measure: usize) -> &[f64] {
        self.values.get(measure).map_or(&[], Vec::as_slice)
    }

    /// Unique name of the cell.
    pub fn name(&self) -> String {
        format!("{} {} {}", self.architecture, self.labels.join(" "), self.agents)
    }

    /// Condition to simulate; `None` without tasks.
    pub fn condition(&self) -> Option<Condition> {
        Some(Condition {
            model: self.model.clone(),
            architecture: self.architecture.clone(),
            agents: self.agents,
            tasks: self.tasks.clone()?,
            max_rounds: self.max_rounds,
        })
    }

    /// Summarises the recorded runs in the form of a `Prediction`, so that the two can be compared.
    pub(super) fn recorded(&self, cells: &[ValidationCell]) -> Prediction {
        let baseline = self.baseline.and_then(|index| cells.get(index));
        Prediction {
            means: self.values.iter().map(|values| mean(values)).collect(),
            completion: (self.runs > 0).then(|| self.completed() as f64 / self.runs as f64),
            speedup: baseline.and_then(|baseline| self.speedup_over(baseline)),
            interval: None,
        }
    }

    /// Returns the mean makespan of `baseline` divided by the mean makespan of this cell, if the ratio is finite.
    fn speedup_over(&self, baseline: &ValidationCell) -> Option<f64> {
        let speedup = mean(baseline.values_of(MAKESPAN))? / mean(self.values_of(MAKESPAN))?;
        speedup.is_finite().then_some(speedup)
    }

    /// Returns true if the cell has enough completed runs for its means to be scored.
    pub(super) fn is_measured(&self, fewest_runs: usize) -> bool {
        self.completed() >= fewest_runs.max(1)
    }

    /// Standard error of the log recorded speedup, by the delta method; `None` if the cell or its baseline has
    /// fewer than two runs.
    pub fn speedup_se(&self, cells: &[ValidationCell]) -> Option<f64> {
        let baseline = cells.get(self.baseline?)?;
        Some((baseline.relative_variance()? + self.relative_variance()?).sqrt())
    }

    /// Returns the variance of the mean makespan, divided by the square of that mean.
    fn relative_variance(&self) -> Option<f64> {
        let mut values = self.values_of(MAKESPAN).to_vec();
        let summary = Summary::from_sample(&mut values).filter(|summary| summary.n >= 2)?;
        Some((summary.sd / summary.mean) * (summary.sd / summary.mean) / summary.n as f64)
    }
}

/// Returns the names of the labels that distinguish conditions, which are those whose values differ between the runs.
pub fn conditions(cases: &[Case]) -> Vec<String> {
    let runs: Vec<RecordedRun> = cases.iter().map(|case| case.run.clone()).collect();
    let mut names = Grouping::by_what_differs(&runs);
    // The label `p` is the parallel fraction of the work.
    for standard_label in ["model", "suite", "p", "scenario"] {
        let first = runs.first().map_or("", |run| run.label(standard_label));
        let differs = runs.iter().any(|run| run.label(standard_label) != first);
        if differs && !names.iter().any(|name| name == standard_label) {
            names.push(standard_label.to_owned());
        }
    }

    // Team size and architecture distinguish cells anyway, and the format of a log is not a condition of its run.
    names.retain(|name| !SIZES.contains(&name.as_str()) && !COORDINATION.contains(&name.as_str()) && name != "format");
    names
}

/// The values that the runs of one cell share. The order of the fields is the order of the cells.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct CellKey {
    architecture: String,
    labels: Vec<LabelKey>,
    agents: u32,
}

/// Returns the cells of these runs, ordered by architecture, labels and team size. Numeric labels are ordered by value,
/// others as text.
pub fn cells(cases: &[Case], plan: &ValidationPlan) -> Vec<ValidationCell> {
    let mut runs_by_cell: BTreeMap<CellKey, Vec<&Case>> = BTreeMap::new();
    for case in cases {
        let key = CellKey {
            architecture: case.run.label("architecture").to_owned(),
            labels: plan.by.iter().map(|name| LabelKey::new(case.run.label(name))).collect(),
            agents: case.run.agents,
        };
        runs_by_cell.entry(key).or_default().push(case);
    }

    let limits = RoundLimits::new(cases);
    let indices: BTreeMap<CellKey, usize> =
        runs_by_cell.keys().enumerate().map(|(index, key)| (key.clone(), index)).collect();
    let mut cells = Vec::with_capacity(runs_by_cell.len());
    for (key, members) in &runs_by_cell {
        let single_agent = CellKey { agents: 1, ..key.clone() };
        let baseline = indices.get(&single_agent).copied();
        cells.push(build_cell(key, members, baseline, plan, &limits));
    }
    cells
}

/// The labels that name the group of a run. The correction of a group's predictions is learned from the other groups.
const GROUP: [&str; 3] = ["model", "suite", "scenario"];

/// Returns the groups of these runs, sorted.
fn group_names(members: &[&Case]) -> Vec<String> {
    let mut group_names: Vec<String> = members.iter().map(|case| group_name(case)).collect();
    group_names.sort_unstable();
    group_names.dedup();
    group_names
}

fn group_name(case: &Case) -> String {
    let labels = GROUP.map(|name| case.run.label(name));
    labels.iter().filter(|label| !label.is_empty()).copied().collect::<Vec<_>>().join(" ")
}

/// Builds the cell of the runs `members`, which share `key`. `baseline` is the index of the cell of one agent.
fn build_cell(
    key: &CellKey,
    members: &[&Case],
    baseline: Option<usize>,
    plan: &ValidationPlan,
    limits: &RoundLimits,
) -> ValidationCell {
    let completed: Vec<&Case> = members.iter().copied().filter(|case| case.run.is_completed()).collect();
    let first = members.first();
    let recorded_tasks = members.iter().find_map(|case| case.tasks.clone());

    let label = |name: &str| first.and_then(|case| case.run.label(name).parse::<f64>().ok());
    // `p` is the nominal parallel fraction of the work. Some recordings also state the actual fraction as `p_true`.
    let labelled_fraction = label("p_true").or_else(|| label("p")).filter(|p| (0.0..=1.0).contains(p));
    let tasks_assumed = recorded_tasks.is_none();
    let tasks = recorded_tasks.or_else(|| assumed_tasks(&completed, labelled_fraction?));
    let fraction_by_count = tasks.as_ref().map(|tasks| Measure::by_size(tasks).parallel_fraction_by_count());

    ValidationCell {
        labels: key.labels.iter().map(|label| label.text().to_owned()).collect(),
        architecture: key.architecture.clone(),
        agents: key.agents,
        groups: group_names(members),
        model: first.map(|case| case.run.label("model").to_owned()).filter(|model| !model.is_empty()),
        parallel_fraction: labelled_fraction.or(fraction_by_count),
        runs: members.len(),
        values: MEASURES
            .iter()
            .map(|measure| completed.iter().map(|case| (measure.recorded)(&case.run)).collect())
            .collect(),
        tasks,
        tasks_assumed,
        max_rounds: limits.of_cell(&key.architecture, members),
        baseline,
        is_scored: plan.scores(key.agents),
    }
}

/// Returns assumed tasks for a cell without recorded ones: a chain with independent tasks beside it, in the proportion
/// that gives the parallel fraction. The number of tasks is the median number of completions.
fn assumed_tasks(completed: &[&Case], parallel_fraction: f64) -> Option<Arc<TaskGraph>> {
    let counts: Vec<f64> = completed.iter().filter_map(|case| case.run.total("completions")).collect();
    let tasks = median(&counts).filter(|tasks| (1.0..=MAX_ASSUMED_TASKS).contains(tasks))?.round() as u64;
    let generator = Generator::Amdahl { tasks, parallel_fraction, free: Free::Beside, size: Dist::Constant(1.0) };
    TaskGraph::new(&generator.generate(0)).ok().map(Arc::new)
}

/// Limits on rounds: a setting of the harness that recordings rarely contain. It is inferred from runs that were cut
/// off.
struct RoundLimits {
    by_architecture: BTreeMap<String, u32>,
    overall: Option<u32>,
}

impl RoundLimits {
    fn new(cases: &[Case]) -> RoundLimits {
        let mut by_architecture: BTreeMap<String, Vec<f64>> = BTreeMap::new();
        let mut all_limits = Vec::new();
        for (case, rounds) in cases.iter().filter_map(|case| Some((case, f64::from(case.round_limit()?)))) {
            by_architecture.entry(case.run.label("architecture").to_owned()).or_default().push(rounds);
            all_limits.push(rounds);
        }

        let medians = by_architecture.iter().filter_map(|(name, limits)| Some((name.clone(), rounded_median(limits)?)));
        RoundLimits { by_architecture: medians.collect(), overall: rounded_median(&all_limits) }
    }

    /// Returns the median limit over the runs of the cell, else of the architecture, else over all runs. It is never
    /// below the rounds of a completed run.
    fn of_cell(&self, architecture: &str, members: &[&Case]) -> Option<u32> {
        let limits: Vec<f64> = members.iter().filter_map(|case| case.round_limit().map(f64::from)).collect();
        let limit =
            rounded_median(&limits).or_else(|| self.by_architecture.get(architecture).copied()).or(self.overall)?;
        let longest = members.iter().filter(|case| case.run.is_completed()).map(|case| case.run.metrics.rounds).max();
        Some(limit.max(longest.unwrap_or(0)))
    }
}

fn rounded_median(rounds: &[f64]) -> Option<u32> {
    median(rounds).map(|rounds| rounds.round() as u32)
}
