//! Words the check of measured timings: the verdict, the lines below it, and what was not checked.
//!
//! The estimates are logarithms of slowdowns. Screens show them as changes of the speedup or of the measured figure.

use crate::engine::math;
use crate::experiment::baseline::timings::{
    ComparedSize, CurveTimings, EverySize, FailureCounts, TimingColumns, TimingComparison, TimingFinding,
};
use crate::experiment::baseline::{CheckVerdict, Difference};
use crate::problem::{first_few, one_line, plural};
use crate::report::checks::scenario::tolerance;
use crate::report::listed;
use crate::report::render::number;
use crate::scaling::MeasurementKind;

/// A sentence names at most this many sizes or curves.
const MOST_NAMED: usize = 4;
/// A column with a shorter name, such as `n` or `cs`, is not taken for a noun.
const SHORTEST_NOUN: usize = 4;
const NO_RECORDED_TIMES: &str = "the baseline holds no times, because the version that recorded it took the number in each test's name for its measurement";

/// A relative change with its 90 % interval, as shares.
#[derive(Clone, Copy)]
pub(super) struct Change {
    pub(super) estimate: f64,
    /// `None` if the noise is unknown.
    pub(super) interval: Option<[f64; 2]>,
}

impl Change {
    /// Converts a slowdown to the change of a time.
    pub(super) fn of_time(slowdown: Difference) -> Change {
        Change::of_logarithms(slowdown.estimate, [slowdown.low, slowdown.high])
    }

    /// Converts a slowdown to the change of a speedup or a throughput.
    pub(super) fn of_speed(slowdown: Difference) -> Change {
        Change::of_logarithms(-slowdown.estimate, [-slowdown.high, -slowdown.low])
    }

    fn of_logarithms(estimate: f64, ends: [f64; 2]) -> Change {
        let is_bounded = ends.iter().all(|end| end.is_finite());
        let interval = is_bounded.then(|| ends.map(|end| math::exp(end) - 1.0));
        Change { estimate: math::exp(estimate) - 1.0, interval }
    }

    /// Formats `-51 % [-55, -46]`.
    fn with_interval(self) -> String {
        self.in_unit("%")
    }

    /// Like [`Change::with_interval`], with another word for hundredths.
    pub(super) fn in_unit(self, unit: &str) -> String {
        let estimate = format!("{} {unit}", signed_whole(self.estimate));
        let Some(ends) = self.interval else { return estimate };
        let [low, high] = ends.map(signed_whole);
        format!("{estimate} [{low}, {high}]")
    }
}

/// Formats a change in whole percent: `+6 %`, or `0 %`.
pub(super) fn signed_percent(change: f64) -> String {
    format!("{} %", signed_whole(change))
}

fn signed_whole(change: f64) -> String {
    let percent = (100.0 * change).round();
    if percent == 0.0 { "0".to_owned() } else { format!("{percent:+.0}") }
}

/// Names the measured figure.
pub(super) fn metric_name(kind: MeasurementKind) -> &'static str {
    match kind {
        MeasurementKind::Time | MeasurementKind::Response => "time",
        MeasurementKind::Throughput | MeasurementKind::Speedup => kind.name(),
    }
}

/// Returns the name of the column of sizes, without the prefix that hyperfine adds.
pub(super) fn size_title(columns: &TimingColumns) -> &str {
    let in_json = columns.x.strip_prefix("parameters.").and_then(|rest| rest.strip_suffix(".value"));
    in_json.or(columns.x.strip_prefix("parameter_")).unwrap_or(&columns.x)
}

/// Names a size: `16 threads` if its column is a plural noun, and otherwise `n = 16`.
pub(crate) fn size_name(columns: &TimingColumns, size: f64) -> String {
    let title = size_title(columns);
    let is_plural =
        title.len() >= SHORTEST_NOUN && title.ends_with('s') && title.chars().all(|c| c.is_ascii_lowercase());
    if !is_plural {
        return format!("{} = {size}", one_line(title));
    }
    if size > 1.0 {
        return format!("{size} {title}");
    }
    let ending = if title.ends_with("sses") { "es" } else { "s" };
    format!("{size} {}", &title[..title.len() - ending.len()])
}

/// Returns the curves in the order of a report: those with the gravest findings first, and then those that lost most.
pub(super) fn gravest_first(comparison: &TimingComparison, allows_better: bool) -> Vec<&CurveTimings> {
    let mut curves: Vec<&CurveTimings> = comparison.curves.iter().collect();
    curves.sort_by(|a, b| {
        let [verdicts_a, verdicts_b] = [a, b].map(|curve| (curve.verdict(allows_better), curve.verdict(false)));
        let [loss_a, loss_b] = [a, b].map(|curve| curve.trend.map_or(f64::NEG_INFINITY, |trend| trend.estimate));
        verdicts_b.cmp(&verdicts_a).then(loss_b.total_cmp(&loss_a))
    });
    curves
}

/// The comparison of one curve, with the finding that a report states.
pub(super) struct CurveWords<'a> {
    comparison: &'a TimingComparison,
    curve: &'a CurveTimings,
    finding: Option<TimingFinding>,
}

impl<'a> CurveWords<'a> {
    pub(super) fn new(
        comparison: &'a TimingComparison,
        curve: &'a CurveTimings,
        allows_better: bool,
    ) -> CurveWords<'a> {
        // An improvement is stated even if it passes.
        let change = curve.findings.iter().copied().find(|finding| finding.verdict().is_change());
        let finding = curve.decisive_finding(allows_better).or(change);
        CurveWords { comparison, curve, finding }
    }

    /// Says what was found, without the name of the curve.
    pub(super) fn outcome(&self) -> String {
        let curve = self.curve;
        let tolerances = self.comparison.tolerances;
        let noise = number::percent(curve.noise.unwrap_or_default());
        let Some(finding) = self.finding else { return self.describe_pass() };

        match finding {
            TimingFinding::WorseScaling | TimingFinding::WorseAt(_) if curve.every_size == Some(EverySize::Faster) => {
                format!("every size is faster, but it scales worse: {}", self.speedups())
            }
            TimingFinding::BetterScaling | TimingFinding::BetterAt(_)
                if curve.every_size == Some(EverySize::Slower) =>
            {
                format!("every size is slower, although {}", self.speedups())
            }
            TimingFinding::WorseScaling | TimingFinding::WorseAt(_) => format!("it scales worse: {}", self.speedups()),
            TimingFinding::BetterScaling | TimingFinding::BetterAt(_) => {
                format!("it scales better: {}", self.speedups())
            }
            TimingFinding::Slower | TimingFinding::Faster => {
                curve.level.map_or_default(|level| describe_level(curve.kind, level))
            }
            TimingFinding::MissingRuns if self.comparison.lacks_recorded_times => NO_RECORDED_TIMES.to_owned(),
            TimingFinding::MissingRuns if curve.sizes.is_empty() => {
                "no finished run matches the recorded curve".to_owned()
            }
            TimingFinding::MissingRuns => {
                let sizes = curve.missing_sizes.iter().map(|size| self.size_name(*size));
                format!("the table has no finished run at {}", short_list(sizes))
            }
            TimingFinding::MuchSlower => {
                let level = curve.level.map_or_default(|level| describe_level(curve.kind, level));
                format!("every size is over twice as slow: {level}")
            }
            TimingFinding::UnknownNoise => "there are too few runs to tell a change from noise".to_owned(),
            TimingFinding::UnrepeatedAt(index) => {
                let ComparedSize { size, means: [before, now], .. } = curve.sizes[index];
                format!(
                    "the {} at {} changed by {}, but single runs cannot tell a change from an outlier",
                    metric_name(curve.kind),
                    self.size_name(size),
                    signed_percent(now / before - 1.0)
                )
            }
            TimingFinding::OpenTrend => {
                let loss = match tolerances.speedup {
                    Some(share) => format!("a loss of more than {} of the speedup", tolerance(share)),
                    None => "a halved speedup".to_owned(),
                };
                format!("the runs vary by {noise}, which could hide {loss}")
            }
            TimingFinding::HalvedAt(_) => format!("{}, but the runs vary by {noise}", self.speedups()),
            TimingFinding::OpenTime => {
                let limit = tolerance(tolerances.time.unwrap_or_default());
                format!("the runs vary by {noise}, which could hide a slowdown of more than {limit}")
            }
        }
    }

    fn describe_pass(&self) -> String {
        match self.curve.trend {
            None => "one size shows no scaling".to_owned(),
            Some(trend) if self.comparison.tolerances.is_within(trend) => {
                let is_change_shown = trend.low > 0.0 || trend.high < 0.0;
                if is_change_shown {
                    "the change in scaling is within the tolerance".to_owned()
                } else {
                    "no change in scaling was found".to_owned()
                }
            }
            Some(_) => "no clear change in scaling was found".to_owned(),
        }
    }

    fn size_name(&self, size: f64) -> String {
        size_name(&self.comparison.columns, size)
    }

    fn single_size(&self) -> Option<usize> {
        self.finding?.single_size()
    }

    /// Returns the smallest size, and the one that shows the finding best. A trend may come from the sizes in between,
    /// so that is the size whose speedup has moved furthest in its direction.
    fn ends(&self) -> Option<[&'a ComparedSize; 2]> {
        let (smallest, others) = self.curve.sizes.split_first()?;
        if let Some(index) = self.single_size() {
            return Some([smallest, &self.curve.sizes[index]]);
        }
        let direction = self.curve.trend?.estimate.signum();
        let furthest = others.iter().max_by(|a, b| {
            let [a, b] = [a, b].map(|size| size.loss.map_or(0.0, |loss| direction * loss.estimate));
            a.total_cmp(&b)
        });
        Some([smallest, furthest?])
    }

    /// Returns `the speedup at 16 agents went from 9.0x to 4.3x`.
    fn speedups(&self) -> String {
        let Some([smallest, named]) = self.ends() else { return String::new() };
        let reference = if smallest.size > 1.0 { format!(" over {}", smallest.size) } else { String::new() };
        let [before, now] = named.speedups.map(speedup);
        format!("the speedup at {}{reference} went from {before} to {now}", self.size_name(named.size))
    }

    /// Returns the figures behind the outcome.
    pub(super) fn evidence(&self) -> Vec<String> {
        let curve = self.curve;
        let tolerances = self.comparison.tolerances;
        let figure = metric_name(curve.kind);
        let is_about_time = self.finding.is_some_and(TimingFinding::is_about_time);
        let has_new_scaling = !is_about_time && self.finding.is_some_and(|finding| finding.verdict().is_change());
        let mut lines = Vec::new();
        if matches!(self.finding, Some(TimingFinding::UnrepeatedAt(_))) {
            // The intervals would treat the change at that size as noise.
            return lines;
        }

        // This line shows whether the large size got slower, or only the small one faster.
        if has_new_scaling
            && curve.level.is_some()
            && let Some(ends) = self.ends()
        {
            let [small, large] = ends.map(|ComparedSize { size, means: [before, now], .. }| {
                format!("{} at {}", signed_percent(now / before - 1.0), self.size_name(*size))
            });
            lines.push(format!("the {figure} changed by {small}, and by {large}"));
        }

        if let (Some(level), Some(share)) = (curve.level, tolerances.time) {
            let change = change_of_figure(curve.kind, level).with_interval();
            lines.push(format!(
                "over all sizes, the {figure} changed by {change}; the tolerance is {}",
                tolerance(share)
            ));
        }

        let (scope, loss) = match self.single_size() {
            Some(index) => ("at that size", curve.sizes[index].loss),
            None => ("fitted over all sizes", curve.trend),
        };
        if let Some(loss) = loss {
            let change = Change::of_speed(loss).with_interval();
            let limit = tolerance(tolerances.of_speedup());
            lines.push(format!("{scope}, the speedup changed by {change}; the tolerance is {limit}"));
        }
        lines
    }
}

/// Formats a speedup, with two decimals if it is below 1.
pub(super) fn speedup(value: f64) -> String {
    number::speedup(value, if value < 1.0 { 2 } else { 1 })
}

fn change_of_figure(kind: MeasurementKind, level: Difference) -> Change {
    if kind == MeasurementKind::Throughput { Change::of_speed(level) } else { Change::of_time(level) }
}

/// Returns `the runs take 44 % more time`, or `the throughput is 31 % lower`.
fn describe_level(kind: MeasurementKind, level: Difference) -> String {
    let size = number::percent(change_of_figure(kind, level).estimate.abs());
    let is_slower = level.estimate > 0.0;
    if kind == MeasurementKind::Throughput {
        format!("the throughput is {size} {}", if is_slower { "lower" } else { "higher" })
    } else {
        format!("the runs take {size} {} time", if is_slower { "more" } else { "less" })
    }
}

fn short_list(names: impl Iterator<Item = String>) -> String {
    let names: Vec<String> = names.collect();
    if names.len() <= MOST_NAMED { listed(&names) } else { first_few(names, MOST_NAMED).join(", ") }
}

/// Returns ` (NAME)`, or nothing for a curve without a name.
fn in_brackets(curve: &str) -> String {
    if curve.is_empty() { String::new() } else { format!(" ({})", one_line(curve)) }
}

/// Describes the outcome of the whole table, without the word for the verdict.
pub(super) fn summary(comparison: &TimingComparison, allows_better: bool) -> String {
    if comparison.is_identical {
        return "the table is identical to the recorded one".to_owned();
    }
    if comparison.lacks_recorded_times {
        return NO_RECORDED_TIMES.to_owned();
    }
    let curves = gravest_first(comparison, allows_better);
    let gravest = CurveWords::new(comparison, curves[0], allows_better);
    if comparison.failures.is_worse && curves[0].verdict(allows_better) != CheckVerdict::Worse {
        return format!("more runs fail: {}", describe_failures(comparison));
    }

    let mut text = gravest.outcome();
    if gravest.finding.is_none() {
        if curves.len() > 1 {
            text = format!("{text} in {}", plural(curves.len(), "curve"));
        }
        if let Some((curve, level)) = comparison.shifted_curve() {
            text = format!("{text}, but {}{}", describe_level(curve.kind, level), in_brackets(&curve.name));
        }
        return text;
    }

    if !curves[0].name.is_empty() {
        text = format!("{}: {text}", one_line(&curves[0].name));
    }
    let verdict = stated_verdict(curves[0], allows_better);
    match curves.iter().filter(|curve| stated_verdict(curve, allows_better) == verdict).count() {
        count @ 2.. => format!("{text} ({count} of {} curves are {})", curves.len(), verdict.name()),
        _ => text,
    }
}

/// Returns the verdict of a curve, or `Better` if the curve passes only as an improvement.
pub(super) fn stated_verdict(curve: &CurveTimings, allows_better: bool) -> CheckVerdict {
    match curve.verdict(allows_better) {
        CheckVerdict::Equivalent if !curve.findings.is_empty() => CheckVerdict::Better,
        verdict => verdict,
    }
}

/// Returns `5 of 6 runs failed at 8 workers, against 0 of 6 before`. The counts are those of the whole table, unless
/// all failures are at one point.
pub(super) fn describe_failures(comparison: &TimingComparison) -> String {
    let failures = &comparison.failures;
    let places = short_list(
        failures.points.iter().map(|point| size_name(&comparison.columns, point.size) + &in_brackets(&point.curve)),
    );
    let total = describe_counts(failures.total, "");
    match &failures.points[..] {
        [] => total,
        _ if failures.total.failed[1] == failures.total.runs[1] => total,
        [point] if point.counts.failed[1] == failures.total.failed[1] => {
            describe_counts(point.counts, &format!(" at {places}"))
        }
        _ => format!("{total}; the rise is clear at {places}"),
    }
}

fn describe_counts(counts: FailureCounts, place: &str) -> String {
    let [failed_before, failed_now] = counts.failed;
    let [runs_before, runs_now] = counts.runs;
    format!(
        "{failed_now} of {} failed{place}, against {failed_before} of {runs_before} before",
        plural(runs_now, "run")
    )
}

/// Returns a warning for each curve that `--allow-better` passes although it has lost speedup.
pub(crate) fn lost_speedups(comparison: &TimingComparison) -> Vec<String> {
    let curves = comparison.curves.iter().filter(|curve| curve.is_faster_with_less_speedup());
    let warnings = curves.map(|curve| {
        let speedups = CurveWords::new(comparison, curve, false).speedups();
        format!(
            "{speedups}{}. This passes because every size is faster, but a faster machine could explain that too",
            in_brackets(&curve.name)
        )
    });
    first_few(warnings, MOST_NAMED)
}

/// Returns the lines below the verdict.
pub(super) fn explanation(comparison: &TimingComparison, allows_better: bool) -> Vec<String> {
    if comparison.is_identical {
        return Vec::new();
    }
    let curves = gravest_first(comparison, allows_better);
    let gravest = CurveWords::new(comparison, curves[0], allows_better);
    let verdict = curves[0].verdict(allows_better);
    let leads_with_failures = comparison.failures.is_worse && verdict != CheckVerdict::Worse;
    if leads_with_failures {
        let rule = comparison
            .failures
            .has_failed_requests
            .then_some("a row in which most requests failed counts as a failed run");
        return rule.into_iter().map(str::to_owned).collect();
    }

    let mut lines = gravest.evidence();
    if gravest.finding.is_none() && curves.len() > 1 {
        // The verdict names no curve, so these lines must.
        for line in &mut lines {
            *line = format!("{}: {line}", one_line(&curves[0].name));
        }
    }
    if comparison.failures.total.failed[1] > 0 {
        lines.push(format!("{}; failed runs are left out of the times", describe_failures(comparison)));
    }

    let would_pass = curves.iter().all(|curve| curve.verdict(true) == CheckVerdict::Equivalent);
    if verdict.is_change() && would_pass && !comparison.failures.is_worse {
        lines.push("the baseline is out of date; --allow-better lets this pass".to_owned());
    }
    lines
}

/// Returns the name of each size and curve that was not checked, with the reason.
pub(crate) fn not_checked(comparison: &TimingComparison) -> Vec<(String, &'static str)> {
    let mut parts = Vec::new();
    for (curve, size) in &comparison.new_sizes {
        parts.push((size_name(&comparison.columns, *size) + &in_brackets(curve), "not in the baseline"));
    }
    for curve in &comparison.new_curves {
        parts.push((one_line(curve).into_owned(), "not in the baseline"));
    }

    for curve in comparison.curves.iter().filter(|curve| curve.missing_sizes.is_empty()) {
        if curve.trend.is_none() {
            parts.push((format!("the scaling of {}", one_line(&curve.name)), "it has only one size"));
        }
        if curve.level.is_none() && comparison.tolerances.time.is_some() {
            parts.push((format!("the time{}", in_brackets(&curve.name)), "the table has only speedups"));
        }
    }
    parts
}

/// Returns a clause for the verdict that lists the `parts` that were not checked.
pub(crate) fn describe_unchecked(parts: &[(String, &str)]) -> Option<String> {
    (!parts.is_empty()).then(|| format!("not checked: {}", short_list(parts.iter().map(|(name, _)| name.clone()))))
}
