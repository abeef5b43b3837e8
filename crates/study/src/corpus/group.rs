//! Groups recorded runs by their labels, and computes each group's metrics and speedup.
//!
//! A label is a named value of a run, such as `model` or `agents`. The baseline of a group is another group, usually
//! the single agent, against which the speedup is measured.

use std::collections::{BTreeMap, BTreeSet};

use crate::corpus::RecordedRun;
use crate::record::METRICS;
use crate::scaling::stats::Summary;

/// Labels that identify a single run.
const RUN_IDS: [&str; 4] = ["session", "rep", "replication", "seed"];
/// A label with more distinct values than this is not selected for grouping.
const MAX_LABEL_VALUES: usize = 12;

/// Which group serves as the baseline of a group's speedup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CorpusBaseline {
    /// Each setup has its own baseline: the group with one agent whose other labels are all equal.
    Own,
    /// All kinds of coordination share one baseline: the fastest group with one agent whose other labels are equal,
    /// except perhaps the coordination.
    Solo,
    /// The group that has these label values, and whose other labels are equal.
    Labels(Vec<(String, String)>),
}

/// Runs that a metric covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Completed runs.
    Completed,
    /// All runs, including those that ended before they completed their work.
    All,
}

/// Definition of groups.
#[derive(Clone, Debug)]
pub struct Grouping {
    /// Labels, in the order of the columns.
    pub by: Vec<String>,
    /// Reference of the speedups.
    pub baseline: CorpusBaseline,
}

/// Group of runs with equal labels.
#[derive(Clone, Debug)]
pub struct RunGroup {
    /// Values of the labels, in their order.
    pub labels: Vec<String>,
    /// Number of runs.
    pub runs: usize,
    /// Number of completed runs.
    pub completed: usize,
    /// Metrics of completed runs, or `None` if no run completed.
    pub of_completed: Option<GroupFigures>,
    /// Metrics of all runs.
    pub of_all: Option<GroupFigures>,
    /// True if the baseline did different work than this group, so that there is no speedup.
    pub is_other_work: bool,
}

/// Metrics of a group.
#[derive(Clone, Debug)]
pub struct GroupFigures {
    /// Recorded length, seconds.
    pub wall_clock_s: Summary,
    /// Input plus output tokens per run, if known.
    pub tokens: Option<Summary>,
    /// Metrics of the replays, in the order of [`METRICS`]; `None` if unknown.
    pub metrics: Vec<Option<Summary>>,
    /// Mean duration of the baseline divided by the mean duration of this group; `None` without a baseline.
    pub speedup: Option<f64>,
    /// Mean tokens of this group divided by the mean tokens of the baseline.
    pub token_multiplier: Option<f64>,
}

/// Labels that may contain the team size.
pub(crate) const SIZES: [&str; 2] = ["n", "agents"];
/// Labels that may contain the coordination.
pub(crate) const COORDINATION: [&str; 2] = ["mode", "architecture"];

impl Grouping {
    /// Selects the labels that differ between runs and have few values; the team size comes last.
    pub fn by_what_differs(runs: &[RecordedRun]) -> Vec<String> {
        let mut names: Vec<String> = Vec::new();
        for (name, _) in runs.iter().flat_map(|run| &run.labels) {
            if !names.contains(name) {
                names.push(name.clone());
            }
        }

        // If several labels define the same groups, the first one is kept.
        let mut kept: Vec<String> = Vec::new();
        for name in names.into_iter().filter(|name| separates_runs(runs, name)) {
            if !kept.iter().any(|other| define_same_groups(runs, other, &name)) {
                kept.push(name);
            }
        }

        // False sorts before true, so this moves the team size to the end.
        kept.sort_by_key(|name| SIZES.contains(&name.as_str()));
        kept
    }
}

/// Returns the number of distinct values of a label.
fn count_values(runs: &[RecordedRun], name: &str) -> usize {
    runs.iter().map(|run| run.label(name)).collect::<BTreeSet<_>>().len()
}

/// Returns true if a label splits the runs into a few groups.
fn separates_runs(runs: &[RecordedRun], name: &str) -> bool {
    let values = count_values(runs, name);
    // A label with more than half as many values as runs is an identifier. Two values are always allowed, and
    // so is one run for each team size.
    let most_values = if SIZES.contains(&name) { runs.len() } else { (runs.len() / 2).max(2) };
    let is_identifier = RUN_IDS.contains(&name) || values > most_values;
    !is_identifier && (2..=MAX_LABEL_VALUES).contains(&values)
}

/// Returns true if labels `a` and `b` split the runs in the same way.
pub(super) fn define_same_groups(runs: &[RecordedRun], a: &str, b: &str) -> bool {
    let pairs: BTreeSet<(&str, &str)> = runs.iter().map(|run| (run.label(a), run.label(b))).collect();
    pairs.len() == count_values(runs, a) && pairs.len() == count_values(runs, b)
}

/// The label values of a group, and the runs that have them.
struct Members<'r> {
    key: Vec<LabelKey>,
    runs: Vec<&'r RecordedRun>,
}

/// Returns the groups, sorted by their labels: numbers by value, others as text.
pub fn groups(runs: &[RecordedRun], grouping: &Grouping) -> Vec<RunGroup> {
    let mut members: BTreeMap<Vec<LabelKey>, Vec<&RecordedRun>> = BTreeMap::new();
    for run in runs {
        let key = grouping.by.iter().map(|name| LabelKey::new(run.label(name))).collect();
        members.entry(key).or_default().push(run);
    }

    let all_groups: Vec<Members<'_>> = members.into_iter().map(|(key, runs)| Members { key, runs }).collect();
    all_groups.iter().map(|group| summarize_group(&group.key, &group.runs, &all_groups, grouping)).collect()
}

/// Computes the metrics of the group with the label values `key`, and compares the group with its baseline.
fn summarize_group(
    key: &[LabelKey],
    runs: &[&RecordedRun],
    all_groups: &[Members<'_>],
    grouping: &Grouping,
) -> RunGroup {
    // A speedup over a baseline that did different work would be meaningless.
    let is_other_work = baseline(key, all_groups, grouping, Scope::All)
        .is_some_and(|base| !base.is_empty() && work_fingerprints(&base) != work_fingerprints(runs));
    let [of_completed, of_all] = [Scope::Completed, Scope::All].map(|scope| {
        let base = if is_other_work { None } else { baseline(key, all_groups, grouping, scope) };
        group_figures(&in_scope(runs, scope), base.as_deref())
    });

    RunGroup {
        labels: key.iter().map(|key| key.text.clone()).collect(),
        runs: runs.len(),
        completed: runs.iter().filter(|run| run.is_completed()).count(),
        of_completed,
        of_all,
        is_other_work,
    }
}

fn work_fingerprints(runs: &[&RecordedRun]) -> BTreeSet<Option<String>> {
    runs.iter().map(|run| run.work.clone()).collect()
}

fn in_scope<'r>(runs: &[&'r RecordedRun], scope: Scope) -> Vec<&'r RecordedRun> {
    runs.iter().copied().filter(|run| scope == Scope::All || run.is_completed()).collect()
}

/// Returns the runs of a group's baseline. Returns `None` if there is no such group, or if the baseline is defined by a
/// label that the runs are not grouped by.
fn baseline<'r>(
    key: &[LabelKey],
    all_groups: &[Members<'r>],
    grouping: &Grouping,
    scope: Scope,
) -> Option<Vec<&'r RecordedRun>> {
    let mut baseline_key = key.to_vec();
    match &grouping.baseline {
        CorpusBaseline::Solo => return fastest_solo_runs(key, all_groups, grouping, scope),
        CorpusBaseline::Own => {
            let size_index = label_index(grouping, &SIZES)?;
            baseline_key[size_index] = LabelKey::new("1");
        }
        CorpusBaseline::Labels(labels) => {
            for (name, value) in labels {
                let index = label_index(grouping, &[name.as_str()])?;
                baseline_key[index] = LabelKey::new(value);
            }
        }
    }

    let group = all_groups.iter().find(|group| group.key == baseline_key)?;
    Some(in_scope(&group.runs, scope))
}

/// Returns the index of the first grouping label that has one of these `names`.
fn label_index(grouping: &Grouping, names: &[&str]) -> Option<usize> {
    grouping.by.iter().position(|name| names.contains(&name.as_str()))
}

/// Returns the runs of the fastest single-agent group that differs from `key` only in size and coordination.
fn fastest_solo_runs<'r>(
    key: &[LabelKey],
    all_groups: &[Members<'r>],
    grouping: &Grouping,
    scope: Scope,
) -> Option<Vec<&'r RecordedRun>> {
    let size_index = label_index(grouping, &SIZES)?;
    all_groups
        .iter()
        .filter(|group| is_solo_variant(&group.key, key, size_index, grouping))
        .map(|group| in_scope(&group.runs, scope))
        .filter(|runs| !runs.is_empty())
        .min_by(|a, b| mean_wall_clock_s(a).total_cmp(&mean_wall_clock_s(b)))
}

/// Returns true if `other` has one agent and otherwise equals `key`, except perhaps in the coordination. `size` is the
/// index of the label that holds the team size.
fn is_solo_variant(other: &[LabelKey], key: &[LabelKey], size: usize, grouping: &Grouping) -> bool {
    let has_one_agent = other[size].text == "1";
    let is_compared = |index: usize| index != size && !COORDINATION.contains(&grouping.by[index].as_str());
    has_one_agent && (0..key.len()).filter(|&index| is_compared(index)).all(|index| other[index] == key[index])
}

/// Computes the metrics of `runs`, with ratios to the baseline runs `base`. Returns `None` if `runs` is empty.
fn group_figures(runs: &[&RecordedRun], base: Option<&[&RecordedRun]>) -> Option<GroupFigures> {
    // There is no summary of an empty group, so `runs` is not empty below.
    let wall_clock_s = summarize(runs, &|run| run.wall_clock_s)?;
    let base = base.filter(|base| !base.is_empty());
    let speedup = base.and_then(|base| finite_ratio(mean_wall_clock_s(base), mean_wall_clock_s(runs)));

    let mut tokens = None;
    let mut token_multiplier = None;
    if runs.iter().any(|run| run.has_tokens) {
        tokens = summarize(runs, &|run| if run.has_tokens { run.tokens() } else { f64::NAN });
        token_multiplier = base.and_then(|base| finite_ratio(mean_tokens(runs), mean_tokens(base)));
    }

    let metrics = METRICS.iter().map(|metric| summarize(runs, &|run| run.metric(metric))).collect();
    Some(GroupFigures { wall_clock_s, tokens, metrics, speedup, token_multiplier })
}

/// Summarizes one figure over the runs, leaving out NaN.
fn summarize(runs: &[&RecordedRun], read: &dyn Fn(&RecordedRun) -> f64) -> Option<Summary> {
    let mut values: Vec<f64> = runs.iter().map(|run| read(run)).filter(|value| !value.is_nan()).collect();
    Summary::from_sample(&mut values)
}

fn mean_wall_clock_s(runs: &[&RecordedRun]) -> f64 {
    runs.iter().map(|run| run.wall_clock_s).sum::<f64>() / runs.len() as f64
}

fn mean_tokens(runs: &[&RecordedRun]) -> f64 {
    runs.iter().map(|run| run.tokens()).sum::<f64>() / runs.len() as f64
}

fn finite_ratio(numerator: f64, denominator: f64) -> Option<f64> {
    let ratio = numerator / denominator;
    ratio.is_finite().then_some(ratio)
}

/// Value of a label in natural order: numbers by value, before text.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LabelKey {
    number: Option<f64>,
    text: String,
}

impl LabelKey {
    pub(crate) fn new(text: &str) -> LabelKey {
        LabelKey { number: text.parse().ok().filter(|number: &f64| number.is_finite()), text: text.to_owned() }
    }

    pub(crate) fn text(&self) -> &str {
        &self.text
    }
}

impl Eq for LabelKey {}

impl Ord for LabelKey {
    fn cmp(&self, other: &LabelKey) -> std::cmp::Ordering {
        let numbers = match (self.number, other.number) {
            (Some(a), Some(b)) => a.total_cmp(&b),
            (Some(_), None) => std::cmp::Ordering::Less,
            (None, Some(_)) => std::cmp::Ordering::Greater,
            (None, None) => std::cmp::Ordering::Equal,
        };
        numbers.then_with(|| self.text.cmp(&other.text))
    }
}

impl PartialOrd for LabelKey {
    fn partial_cmp(&self, other: &LabelKey) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}
