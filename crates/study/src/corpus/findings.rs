//! Hypothesis tests on recorded runs: differences of metrics between the values of a label, trends with team size, and
//! whether speedups stay below the bound of Amdahl's law.
//!
//! A label is a named property of a run, such as `model` or `agents`. The field `figure` holds the name of a metric.

use std::collections::BTreeMap;

use crate::corpus::RecordedRun;
use crate::corpus::group::SIZES;
use crate::scaling::amdahl;
use crate::scaling::{Alternative, benjamini_hochberg, kruskal_wallis, mann_whitney, median, spearman, wilcoxon};

/// Test of one metric over one label.
#[derive(Clone, Debug, PartialEq)]
pub struct Finding {
    /// Metric.
    pub figure: &'static str,
    /// Label.
    pub label: String,
    /// Name of the test.
    pub test: &'static str,
    /// The test's statistics as text for a reader, such as `rho = 0.8000`.
    pub statistic: String,
    /// The test's statistics as numbers, each with its name.
    pub values: Vec<(String, f64)>,
    /// p-value.
    pub p: f64,
    /// p-value adjusted over all tests of the result (Benjamini and Hochberg 1995).
    pub adjusted_p: f64,
    /// The direction of the difference or the trend, in words.
    pub direction: String,
}

/// Significance level: a result is significant if its p-value is below this.
pub const SIGNIFICANT: f64 = 0.05;
/// With fewer runs than this, a rank correlation is not tested.
const FEWEST_PAIRS: usize = 5;
/// With fewer runs than this, three or more groups are not tested.
const FEWEST_RUNS_FOR_SEVERAL_GROUPS: usize = 7;

/// A function that returns one metric of a run, or NaN if the run lacks the metric.
type MetricReader = fn(&RecordedRun) -> f64;

/// Tested metrics.
const TESTED_METRICS: &[(&str, MetricReader)] = &[
    ("wall_clock_s", |run| run.wall_clock_s),
    ("llm_calls", |run| f64::from(run.metrics.llm_calls)),
    ("tokens", |run| if run.has_tokens { run.tokens() } else { f64::NAN }),
    ("idle_rounds", |run| f64::from(run.metrics.idle_rounds)),
    ("failed_tests", |run| f64::from(run.metrics.failed_tests)),
    ("concurrent_writes", |run| f64::from(run.metrics.concurrent_writes)),
];

/// Tests every metric over every label. There is no adjustment for other labels: effects of correlated labels are
/// confounded.
pub fn findings(runs: &[&RecordedRun], by: &[String]) -> Vec<Finding> {
    let mut findings = Vec::new();
    for label in by {
        let is_size = SIZES.contains(&label.as_str());
        for (figure, read) in TESTED_METRICS {
            let finding = if is_size {
                trend_with_size(runs, label, figure, *read)
            } else {
                difference_between_groups(runs, label, figure, *read)
            };
            findings.extend(finding);
        }
    }
    findings.extend(below_amdahl(runs, by));

    let adjusted = benjamini_hochberg(&findings.iter().map(|finding| finding.p).collect::<Vec<_>>());
    for (finding, p) in findings.iter_mut().zip(adjusted) {
        finding.adjusted_p = p;
    }
    findings
}

/// Returns true if the values are not all equal.
fn has_variation<'f>(figures: impl IntoIterator<Item = &'f f64>) -> bool {
    let mut figures = figures.into_iter();
    let first = figures.next();
    figures.any(|figure| Some(figure) != first)
}

/// Returns true if the sample sizes allow a significant result.
fn can_be_significant(samples: &[&[f64]]) -> bool {
    let runs: usize = samples.iter().map(|sample| sample.len()).sum();
    match samples {
        // The smallest two-sided p-value is 2 / C(runs, a.len()): two assignments of ranks are the most extreme.
        [a, _] => 2.0 / binomial_coefficient(runs, a.len()) < SIGNIFICANT,
        _ => runs >= FEWEST_RUNS_FOR_SEVERAL_GROUPS,
    }
}

/// Returns C(n, k), the number of ways to choose `k` of `n` items.
fn binomial_coefficient(n: usize, k: usize) -> f64 {
    let mut ways = 1.0;
    for chosen in 0..k {
        ways = ways * (n - chosen) as f64 / (chosen + 1) as f64;
    }
    ways
}

/// Groups the values of a metric by the value of a label.
fn by_value<'r>(runs: &[&'r RecordedRun], label: &str, read: MetricReader) -> BTreeMap<&'r str, Vec<f64>> {
    let mut by_value: BTreeMap<&str, Vec<f64>> = BTreeMap::new();
    for run in runs.iter().filter(|run| !read(run).is_nan()) {
        by_value.entry(run.label(label)).or_default().push(read(run));
    }
    by_value
}

/// Rounds to two decimals.
fn round_to_hundredths(value: f64) -> f64 {
    (value * 100.0).round() / 100.0
}

/// Tests whether a metric differs between the values of a label: Mann-Whitney for two values, Kruskal-Wallis for more.
fn difference_between_groups(
    runs: &[&RecordedRun],
    label: &str,
    figure: &'static str,
    read: MetricReader,
) -> Option<Finding> {
    let groups = by_value(runs, label, read);
    let samples: Vec<&[f64]> = groups.values().map(Vec::as_slice).collect();
    if !can_be_significant(&samples) || !has_variation(samples.iter().copied().flatten()) {
        return None;
    }

    let direction = describe_direction(&groups)?;
    let finding = |test, statistic, values, p| Finding {
        figure,
        label: label.to_owned(),
        test,
        statistic,
        values,
        p,
        adjusted_p: p,
        direction,
    };

    if let [a, b] = samples.as_slice() {
        let test = mann_whitney(a, b)?;
        let names: Vec<&str> = groups.keys().copied().collect();
        let (name_a, name_b) = (names[0], names[1]);
        let values = vec![(format!("u_{name_a}"), test.u_a), (format!("u_{name_b}"), test.u_b)];
        let statistic = format!("U {name_a} = {}, U {name_b} = {}", test.u_a, test.u_b);
        return Some(finding("Mann-Whitney", statistic, values, test.p));
    }

    let test = kruskal_wallis(&samples)?;
    let statistic = format!("H = {:.4}, df {}", test.h, test.df);
    let values = vec![("h".to_owned(), test.h), ("df".to_owned(), test.df as f64)];
    Some(finding("Kruskal-Wallis", statistic, values, test.p))
}

/// Names the groups with the highest and the lowest median, for example "higher for a: median 9, against 4 for b".
/// Returns `None` if there are no groups.
fn describe_direction(groups: &BTreeMap<&str, Vec<f64>>) -> Option<String> {
    let medians: Vec<(&str, f64)> =
        groups.iter().filter_map(|(value, figures)| Some((*value, median(figures)?))).collect();
    let &(highest_group, highest) = medians.iter().max_by(|(_, a), (_, b)| a.total_cmp(b))?;
    let &(lowest_group, lowest) = medians.iter().min_by(|(_, a), (_, b)| a.total_cmp(b))?;

    let shown_highest = round_to_hundredths(highest);
    let shown_lowest = round_to_hundredths(lowest);
    Some(if highest > lowest {
        format!("higher for {highest_group}: median {shown_highest}, against {shown_lowest} for {lowest_group}")
    } else {
        format!("the distributions differ, although all medians are {shown_highest}")
    })
}

/// Tests whether a metric rises or falls with the team size, by Spearman's rank correlation.
fn trend_with_size(runs: &[&RecordedRun], label: &str, figure: &'static str, read: MetricReader) -> Option<Finding> {
    let mut sizes: Vec<f64> = Vec::new();
    let mut figures: Vec<f64> = Vec::new();
    for run in runs {
        let Ok(size) = run.label(label).parse() else { continue };
        let value = read(run);
        if !value.is_nan() {
            sizes.push(size);
            figures.push(value);
        }
    }
    if sizes.len() < FEWEST_PAIRS || !has_variation(&figures) {
        return None;
    }

    let test = spearman(&figures, &sizes)?;
    Some(Finding {
        figure,
        label: label.to_owned(),
        test: "Spearman",
        statistic: format!("rho = {:.4}", test.rho),
        values: vec![("rho".to_owned(), test.rho)],
        p: test.p,
        adjusted_p: test.p,
        direction: format!("{} with the size of the team", if test.rho < 0.0 { "falls" } else { "grows" }),
    })
}

/// The single-agent runs that share their label values.
#[derive(Default)]
struct SoloRuns {
    count: f64,
    total_seconds: f64,
}

/// Returns the measured speedup minus the bound of Amdahl's law, for each team run whose label `p_true` gives the
/// parallel fraction. The speedup is relative to the single-agent runs that agree in all other labels of `by`.
fn differences_from_amdahl(runs: &[&RecordedRun], by: &[String]) -> Vec<f64> {
    let other_labels: Vec<&String> = by.iter().filter(|label| !SIZES.contains(&label.as_str())).collect();
    let label_values =
        |run: &RecordedRun| other_labels.iter().map(|label| run.label(label).to_owned()).collect::<Vec<_>>();

    let mut solo_runs: BTreeMap<Vec<String>, SoloRuns> = BTreeMap::new();
    for run in runs.iter().filter(|run| run.agents == 1) {
        let solo = solo_runs.entry(label_values(run)).or_default();
        solo.count += 1.0;
        solo.total_seconds += run.wall_clock_s;
    }

    let mut differences = Vec::new();
    for run in runs.iter().filter(|run| run.agents > 1) {
        let Ok(parallel_fraction) = run.label("p_true").parse::<f64>() else { continue };
        let Some(solo) = solo_runs.get(&label_values(run)) else { continue };
        if (0.0..=1.0).contains(&parallel_fraction) {
            let speedup = solo.total_seconds / solo.count / run.wall_clock_s;
            differences.push(speedup - amdahl::speedup(parallel_fraction, f64::from(run.agents)));
        }
    }
    differences
}

/// Tests whether teams stay below the bound of Amdahl's law, for runs with a known parallel fraction.
fn below_amdahl(runs: &[&RecordedRun], by: &[String]) -> Option<Finding> {
    let differences = differences_from_amdahl(runs, by);
    let test = wilcoxon(&differences, Alternative::Less)?;
    let median = median(&differences)?;
    Some(Finding {
        figure: "speedup",
        label: "bound of Amdahl's law".to_owned(),
        test: "Wilcoxon, one-sided",
        statistic: format!("W = {}, {} runs", test.statistic, test.used),
        values: vec![("w".to_owned(), test.statistic), ("median".to_owned(), median)],
        p: test.p,
        adjusted_p: test.p,
        direction: format!("{:.4} {} the bound (median)", median.abs(), if median < 0.0 { "below" } else { "above" }),
    })
}
