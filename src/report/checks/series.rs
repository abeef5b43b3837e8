//! Words the comparison of two series: the verdict on the worst size, and the lines below it.

use crate::experiment::baseline::run::{RunMetricKind, SeriesComparison, SeriesPoint, SizeComparison};
use crate::experiment::baseline::{CheckVerdict, TimeChange, TimedPart};
use crate::problem::{first_few, listed, plural};
use crate::report::checks::run::RunWords;
use crate::report::checks::{program_steps, recorded_time};
use crate::report::recordings::program_steps::describe_changes;
use crate::report::render::number;

/// A list of sizes names this many curves at most.
const MAX_NAMED_CURVES: usize = 4;

/// A comparison of two series, with what its wording depends on.
#[derive(Clone, Copy)]
pub(crate) struct SeriesWords<'a> {
    pub(crate) series: &'a SeriesComparison,
    pub(crate) allows_better: bool,
}

impl<'a> SeriesWords<'a> {
    pub(crate) fn worst(&self) -> Option<&'a SizeComparison> {
        self.series.worst(self.allows_better)
    }

    pub(crate) fn at(&self, size: &'a SizeComparison) -> RunWords<'a> {
        RunWords { run: &size.run, time: Some(time_of(size)), allows_better: self.allows_better }
    }

    /// Returns the first line, without the verdict and the name.
    pub(super) fn summary(&self) -> String {
        if self.series.is_copy() {
            return "the recording is identical to that of the baseline".to_owned();
        }
        if self.series.is_identical() {
            return "the calls, tokens, cost and span are identical to those of the baseline".to_owned();
        }
        let Some(worst) = self.leading_size() else { return self.describe_missing() };
        let place = team(&worst.point);
        let Some(metric) = self.at(worst).stated_metric().copied() else { return self.describe_pass(worst) };

        let is_about_time = matches!(metric.figure, RunMetricKind::Concurrency | RunMetricKind::Time);
        let finding = if is_about_time && metric.doubt.is_none() {
            recorded_time::describe(time_of(worst))
        } else {
            self.at(worst).summary()
        };

        let verdict = self.stated_verdict(worst);
        let sizes = &self.series.sizes;
        let outcome = if metric.may_be_lost_work() { "fail".to_owned() } else { format!("are {}", verdict.name()) };
        match sizes.iter().filter(|size| self.stated_verdict(size) == verdict).count() {
            count @ 2.. => format!("at {place}, {finding} ({count} of {} sizes {outcome})", sizes.len()),
            _ => format!("at {place}, {finding}"),
        }
    }

    /// Returns the size that the first line is about. Only a failure matters more than a missing size.
    pub(crate) fn leading_size(&self) -> Option<&'a SizeComparison> {
        let worst = self.worst()?;
        (self.series.missing_sizes.is_empty() || worst.verdict(self.allows_better).is_change()).then_some(worst)
    }

    /// Returns the verdict on a size, or `Better` if the size passes only as an improvement.
    pub(super) fn stated_verdict(&self, size: &SizeComparison) -> CheckVerdict {
        match size.verdict(self.allows_better) {
            CheckVerdict::Equivalent => size.verdict(false),
            verdict => verdict,
        }
    }

    fn describe_pass(&self, worst: &SizeComparison) -> String {
        let place = team(&worst.point);
        let time = time_of(worst);
        if time.is_much_longer() && !self.series.is_rehearsal {
            return format!("no regression found, but at {place}, {}", recorded_time::describe(time));
        }

        let [before, now] = worst.seconds.map(number::seconds);
        match self.series.sizes.len() {
            1 => format!("no regression found at {place} ({before} before, {now} now)"),
            count => format!("no regression found at {count} sizes; the worst is {place} ({before} before, {now} now)"),
        }
    }

    fn describe_missing(&self) -> String {
        format!("the recording has no run at {}", teams(&self.series.missing_sizes))
    }

    /// Returns the lines below the verdict.
    pub(super) fn explanation(&self) -> Vec<String> {
        let changes = describe_changes(self.series.sizes.iter().map(|size| &size.run.steps.steps[1]));
        let Some(worst) = self.leading_size().filter(|size| !size.is_identical) else { return changes };
        let place = format!(" at {}", team(&worst.point));
        let mut lines = program_steps::causes(&worst.run, self.allows_better, &place);
        lines.extend(self.at(worst).explanation());
        lines.extend(changes);
        if !self.series.missing_sizes.is_empty() {
            lines.push(self.describe_missing());
        }
        lines
    }
}

/// Formats `4 agents`, or `4 agents (rounds=2)`.
pub(crate) fn team(point: &SeriesPoint) -> String {
    teams(std::slice::from_ref(point))
}

/// Formats `2, 4 and 8 agents`, or `2 and 4 agents (rounds=1); 2 agents (rounds=2)`.
pub(crate) fn teams(points: &[SeriesPoint]) -> String {
    let mut curves = Vec::new();
    for curve in points.chunk_by(|a, b| a.axes == b.axes) {
        let sizes = agents(&curve.iter().map(|point| point.size).collect::<Vec<_>>());
        let axes = &curve[0].axes;
        curves.push(if axes.is_empty() { sizes } else { format!("{sizes} ({axes})") });
    }
    first_few(curves, MAX_NAMED_CURVES).join("; ")
}

fn agents(sizes: &[u32]) -> String {
    if let [size] = sizes {
        return plural(*size as usize, "agent");
    }
    let sizes: Vec<String> = sizes.iter().map(u32::to_string).collect();
    format!("{} agents", listed(&sizes))
}

pub(crate) fn time_of(size: &SizeComparison) -> TimeChange {
    let part = if size.runs == [1, 1] { TimedPart::WholeRun } else { TimedPart::MeanRun };
    TimeChange { seconds: size.seconds, part, is_simulated: false }
}
