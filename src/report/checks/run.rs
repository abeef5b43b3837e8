//! Words the comparison of two logged runs: the verdict, the lines below it, and the advice.

use crate::experiment::baseline::run::{
    CostBasis, ModelChange, RunComparison, RunDoubt, RunMetric, RunMetricKind, RunRecord,
};
use crate::experiment::baseline::{CheckVerdict, TimeChange};
use crate::problem::{one_line, plural};
use crate::report::checks::{recorded_time, timing_tables};
use crate::report::listed;
use crate::report::render::number;
use crate::report::wording::ending;

/// A comparison of two runs, with what its wording depends on.
#[derive(Clone, Copy)]
pub(crate) struct RunWords<'a> {
    pub(super) run: &'a RunComparison,
    pub(super) time: Option<TimeChange>,
    pub(super) allows_better: bool,
}

impl RunWords<'_> {
    /// Returns the first line, without the verdict and the name.
    pub(crate) fn summary(&self) -> String {
        // The time of a rehearsal is judged, so it needs no separate mention.
        let longer = self.time.filter(|time| time.is_much_longer() && !self.run.is_rehearsal);
        let longer = longer.map(recorded_time::describe);
        let Some(metric) = self.stated_metric() else {
            if let Some(longer) = longer {
                return format!("no regression found, but {longer}");
            }
            let times = self.time.map(|time| time.seconds.map(number::seconds));
            let times = times.map_or_default(|[before, now]| format!(" ({before} before, {now} now)"));
            return format!("no regression found in {}{times}", plural(self.run.tasks[1], self.unit()));
        };

        match (metric.figure, metric.verdict, self.time) {
            (RunMetricKind::Concurrency, Some(verdict), Some(time)) if verdict.is_change() => {
                format!("it scales {}: {}", verdict.name(), recorded_time::describe(time))
            }
            (RunMetricKind::Time, Some(verdict), Some(time)) if verdict.is_change() => recorded_time::describe(time),
            _ => self.finding(metric) + &longer.map_or_default(|longer| format!(", and {longer}")),
        }
    }

    /// Returns the figure that the first line names. An improvement is named even if it passes.
    pub(super) fn stated_metric(&self) -> Option<&RunMetric> {
        self.run.decisive(self.allows_better).or(self.run.first_with(CheckVerdict::Better))
    }

    /// Describes the change in a figure, or says why it is inconclusive.
    pub(super) fn finding(&self, metric: &RunMetric) -> String {
        let [before, now] = self.run.tasks;
        match metric.doubt {
            None => self.change(metric),
            Some(RunDoubt::UnknownEnding) => self.describe_endings(),
            Some(RunDoubt::OtherIds) => "only one of the two logs has task ids".to_owned(),
            Some(RunDoubt::OtherSize) => {
                format!("the log has {} instead of {}", plural(now, self.unit()), number::count(before as u64))
            }
            Some(RunDoubt::LostTasks) => {
                format!("the log has only {now} of {}, so it may be incomplete", plural(before, self.unit()))
            }
            Some(RunDoubt::LostTokens) if metric.figure == RunMetricKind::Cost && metric.known_change().is_none() => {
                "the new log has no token counts".to_owned()
            }
            Some(RunDoubt::LostTokens) => format!("the new log shows no {}", self.label(metric.figure)),
            Some(RunDoubt::OtherCounts) => {
                let [before, now] = self.run.uncounted_share.map(number::percent);
                format!("the tokens of {now} of the calls are unknown, against {before} in the baseline")
            }
            Some(RunDoubt::OtherModel) => {
                let change = self.run.model_change.as_ref().map_or_default(describe_models);
                format!("{change}, and the effect on the cost is unknown")
            }
            Some(RunDoubt::FewTasks) if self.run.is_mock => "one task is too few to rule out more failures".to_owned(),
            Some(RunDoubt::FewTasks) => {
                format!("{} cannot tell a change from chance", plural(before.min(now), self.unit()))
            }
            Some(RunDoubt::Suspected) => format!("{}, which may be chance", self.change(metric)),
            Some(RunDoubt::BusyMachine) => {
                let queued = number::seconds(self.run.queueing[1].seconds_in(metric.figure));
                format!("{}, but the machine was busy: it waited {queued} for a core", self.change(metric))
            }
            Some(RunDoubt::BusyBaseline) => {
                let queued = number::seconds(self.run.queueing[0].seconds_in(metric.figure));
                format!("{}, but the baseline's machine was busy: it waited {queued} for a core", self.change(metric))
            }
            Some(RunDoubt::Noisy) => {
                let loss = self.largest_loss(metric).unwrap_or_else(|| "a regression".to_owned());
                format!("the {}s vary too much to rule out {loss}", self.unit())
            }
        }
    }

    fn change(&self, metric: &RunMetric) -> String {
        let [before, now] = metric.values.map(|value| self.value(metric.figure, value));
        let unit = self.unit();
        let subject = if self.run.is_rehearsal { "the run".to_owned() } else { format!("a {unit}") };
        match metric.figure {
            RunMetricKind::Ending => self.describe_endings(),
            RunMetricKind::Completed => {
                let [before, now] = self.run.failed.map(|failed| number::count(failed as u64));
                format!("{now} of {} failed instead of {before}", plural(self.run.tasks[1], unit))
            }
            RunMetricKind::Calls if self.run.counts_all_calls => {
                format!("the run makes {now} calls instead of {before}")
            }
            RunMetricKind::Calls => {
                let [before, now] = metric.values.map(number::plain);
                let noun = if now == "1" { "call" } else { "calls" };
                format!("a task needs {now} {noun} instead of {before}")
            }
            RunMetricKind::Concurrency => format!("{now} calls ran at a time instead of {before}"),
            RunMetricKind::Cost if self.run.omits_unpriced_calls => {
                format!("the priced calls of {subject} cost {now} instead of {before}")
            }
            RunMetricKind::Cost if self.has_prices() => format!("{subject} costs {now} instead of {before}"),
            RunMetricKind::Cost | RunMetricKind::InputTokens | RunMetricKind::OutputTokens => {
                format!("{subject} needs {now} {} instead of {before}", self.noun(metric.figure))
            }
            RunMetricKind::Time if self.run.is_rehearsal => format!("the run takes {now} instead of {before}"),
            RunMetricKind::Time => format!("the run takes {now} per {unit} instead of {before}"),
            RunMetricKind::CallTime => format!("a call takes {now} instead of {before}"),
            RunMetricKind::OutsideCalls => {
                format!("the program takes {now} before the first call and after the last, instead of {before}")
            }
        }
    }

    fn describe_endings(&self) -> String {
        let [before, now] = self.run.endings.map(|known| known.map(ending::describe));
        let now = now.unwrap_or_default();
        match before {
            Some(before) => format!("the program {now}, but for the baseline it {before}"),
            None => format!("the program {now}, and the baseline does not say how its run ended"),
        }
    }

    /// Returns the lines below the verdict.
    pub(super) fn explanation(&self) -> Vec<String> {
        let run = self.run;
        let mut lines = if run.is_rehearsal { self.causes_in_rehearsal() } else { self.causes() };

        if run.metrics.iter().any(RunMetric::may_be_lost_work) {
            lines.push("fewer calls may mean that work was lost, so only a new baseline accepts them".to_owned());
        }
        if run.decisive(self.allows_better).is_none() {
            lines.push(if run.is_rehearsal { self.bounds_of_rehearsal() } else { self.bounds() });
        } else if run.verdict(self.allows_better) == CheckVerdict::Better && run.decisive(true).is_none() {
            lines.push("the baseline is out of date; --allow-better lets an improvement pass".to_owned());
        }
        lines
    }

    /// Describes the changes besides the one in the first line. If the time has changed, the concurrency may say why.
    fn causes_in_rehearsal(&self) -> Vec<String> {
        let run = self.run;
        let stated = self.stated_metric().map(|metric| metric.figure);
        // An improvement is no reason for a regression.
        let direction =
            if run.first_with(CheckVerdict::Worse).is_some() { CheckVerdict::Worse } else { CheckVerdict::Better };
        let changed = run.metrics.iter().filter(|metric| metric.verdict == Some(direction));
        let others = changed.filter(|metric| Some(metric.figure) != stated);
        let mut lines: Vec<String> = others.map(|metric| self.change(metric)).collect();

        if run.metric(RunMetricKind::Time).is_some_and(|time| time.verdict == Some(direction)) {
            lines.extend(run.concurrency_behind_time().map(|concurrency| self.change(concurrency)));
            lines.extend(self.describe_busy_machine());
        }
        lines.extend(self.describe_more_refusals());
        lines
    }

    /// A rehearsed call has a recorded time, so a change in it points to the machine.
    fn describe_busy_machine(&self) -> Option<String> {
        let call = self.run.call_time_behind_time()?;
        let when = if call.change > 0.0 { "" } else { " for the baseline" };
        Some(format!("{}; unless the replies are new, the machine may have been busy{when}", self.change(call)))
    }

    fn describe_more_refusals(&self) -> Option<String> {
        let [before, now] = self.run.refusals;
        let subject = if self.run.is_rehearsal { "the rate limit" } else { "the provider" };
        let text = format!("{subject} refused {} instead of {}", plural(now as usize, "call"), number::count(before));
        self.run.has_more_refusals().then_some(text)
    }

    /// Describes the changes in workers, tasks, refusals and the time of a call that bear on the verdict.
    fn causes(&self) -> Vec<String> {
        let run = self.run;
        let stated = self.stated_metric();
        let mut lines = Vec::new();

        let concurrency = run.metric(RunMetricKind::Concurrency);
        let has_other_workers = matches!(run.workers, [Some(before), Some(now)] if before != now);
        if let Some(metric) = concurrency
            && (metric.verdict.is_some_and(CheckVerdict::is_change) || has_other_workers)
        {
            lines.push(format!("{}, with {}", self.change(metric), self.sizes()));
        } else if run.tasks[0] != run.tasks[1] && stated.is_none() {
            lines.push(format!("the run had {}", self.sizes()));
        }
        lines.extend(self.describe_more_refusals());

        let is_longer = self.time.is_some_and(|time| time.is_much_longer());
        let is_about_time = stated.is_some_and(|metric| metric.figure == RunMetricKind::Time);
        if is_about_time && run.is_mock {
            lines.push("the replies repeat as if from a mock, so the time is checked too".to_owned());
        } else if let Some(rise) = run.slower_calls()
            && (is_longer || is_about_time)
        {
            let rise = number::percent(rise);
            lines.push(format!(
                "a call takes {rise} longer, which may be the provider's speed or a wait inside the call"
            ));
        }
        lines
    }

    /// Formats `8 workers and 120 tasks`, with the former numbers where they differ.
    fn sizes(&self) -> String {
        let tasks = count_and_former(self.run.tasks, self.unit());
        let [Some(before), Some(now)] = self.run.workers else { return tasks };
        let workers = count_and_former([before, now], "worker");
        if before == now { format!("the same {workers} and {tasks}") } else { format!("{workers}, and {tasks}") }
    }

    /// Says what a pass has ruled out: `allowing for chance, at most 4 % more calls; no worse in cost`.
    fn bounds(&self) -> String {
        let mut losses = Vec::new();
        let mut unharmed = Vec::new();
        for metric in &self.run.metrics {
            losses.extend(allowed_time_outside_calls(metric));
            let has_no_failures = metric.figure == RunMetricKind::Completed && self.run.failed[1] == 0;
            if metric.verdict.is_none() || metric.interval.is_none() || has_no_failures {
                continue;
            }
            match self.largest_loss(metric) {
                Some(loss) => losses.push(loss),
                None => unharmed.push(self.noun(metric.figure)),
            }
        }

        let mut parts = Vec::new();
        if !losses.is_empty() {
            parts.push(format!("allowing for chance, at most {}", listed(&losses)));
        }
        if !unharmed.is_empty() {
            parts.push(format!("no worse in {}", listed(&unharmed)));
        }
        parts.join("; ")
    }

    /// Says what the pass of a rehearsal has ruled out. Its totals have no intervals, so these are the tolerances.
    fn bounds_of_rehearsal(&self) -> String {
        let mut losses = Vec::new();
        for metric in &self.run.metrics {
            let Some(tolerance) = metric.tolerance else { continue };
            losses.extend(match metric.figure {
                RunMetricKind::Completed => None,
                RunMetricKind::OutsideCalls => allowed_time_outside_calls(metric),
                RunMetricKind::Time => {
                    let slack = RunComparison::REHEARSAL_SLACK_S / metric.values[0];
                    self.describe_loss(metric.figure, tolerance.max(slack))
                }
                figure => self.describe_loss(figure, tolerance),
            });
        }
        format!("this allows at most {}", listed(&losses))
    }

    /// Formats the worse end of a figure's interval, unless even that is no loss.
    fn largest_loss(&self, metric: &RunMetric) -> Option<String> {
        let [low, high] = metric.interval?;
        let is_fall = matches!(metric.figure, RunMetricKind::Concurrency | RunMetricKind::Completed);
        self.describe_loss(metric.figure, if is_fall { -low } else { high })
    }

    /// Formats `4 % more calls`, unless the loss rounds to nothing.
    fn describe_loss(&self, kind: RunMetricKind, loss: f64) -> Option<String> {
        let direction = match kind {
            RunMetricKind::Concurrency => "% less",
            RunMetricKind::Completed => "percentage points more",
            RunMetricKind::Cost if self.has_prices() => "% higher",
            _ => "% more",
        };
        let percent = (100.0 * loss).round();
        (percent > 0.0).then(|| format!("{} {direction} {}", number::plain(percent), self.noun(kind)))
    }

    /// Says how to settle an inconclusive comparison.
    pub(crate) fn advice(&self) -> Option<String> {
        let metric = self.run.decisive(self.allows_better)?;
        let doubt = metric.doubt?;
        let is_from_recorder = self.run.is_from_recorder;
        let advice = match doubt {
            RunDoubt::UnknownEnding => {
                return Some("fix the program, or record the baseline again if it should end like this".to_owned());
            }
            RunDoubt::OtherIds if is_from_recorder => "log both runs in the same way".to_owned(),
            RunDoubt::LostTokens | RunDoubt::OtherCounts if is_from_recorder => {
                "request the usage of every call; OpenAI's streams need include_usage".to_owned()
            }
            RunDoubt::OtherIds | RunDoubt::LostTokens => "log the same columns as for the baseline".to_owned(),
            RunDoubt::OtherCounts => "log the tokens of every call, in the baseline and now".to_owned(),
            RunDoubt::OtherModel => {
                let has_gaps = metric.known_change().is_none() || self.has_prices();
                let remedy = if has_gaps { "log the tokens of both runs" } else { "give both runs --prices FILE" };
                format!("{remedy}, or record the baseline again to accept the change")
            }
            RunDoubt::OtherSize | RunDoubt::LostTasks => {
                "run the same tasks as for the baseline, or record it again".to_owned()
            }
            RunDoubt::FewTasks => {
                format!("log {} or more {}s, and record the baseline again", RunRecord::FEWEST_TASKS, self.unit())
            }
            RunDoubt::BusyMachine => "rehearse again when the machine is less busy".to_owned(),
            RunDoubt::BusyBaseline => "rehearse and record the baseline again when the machine is less busy".to_owned(),
            RunDoubt::Suspected | RunDoubt::Noisy => {
                "run the program again, or record the baseline with more tasks".to_owned()
            }
        };

        let lacks_data =
            matches!(doubt, RunDoubt::OtherIds | RunDoubt::LostTokens | RunDoubt::OtherCounts | RunDoubt::OtherModel);
        if doubt == RunDoubt::FewTasks || (self.run.is_small() && !lacks_data) {
            return Some(format!("{advice}; or check the output of brooks rehearse, which needs no minimum of tasks"));
        }
        Some(advice)
    }

    /// Names a figure in a table.
    pub(super) fn label(&self, kind: RunMetricKind) -> String {
        match kind {
            RunMetricKind::Completed => format!("successful {}s", self.unit()),
            RunMetricKind::Calls if self.run.counts_all_calls => "calls".to_owned(),
            RunMetricKind::Concurrency => "mean concurrency".to_owned(),
            RunMetricKind::CallTime => "time of a call".to_owned(),
            RunMetricKind::Ending | RunMetricKind::OutsideCalls => self.noun(kind).to_owned(),
            RunMetricKind::Cost if self.run.omits_unpriced_calls && self.run.is_rehearsal => {
                "cost of priced calls".to_owned()
            }
            _ if self.run.is_rehearsal => self.noun(kind).to_owned(),
            RunMetricKind::Cost if self.run.omits_unpriced_calls => format!("cost of priced calls per {}", self.unit()),
            RunMetricKind::Time => format!("run time per {}", self.unit()),
            _ => format!("{} per {}", self.noun(kind), self.unit()),
        }
    }

    pub(super) fn value(&self, kind: RunMetricKind, value: f64) -> String {
        match kind {
            RunMetricKind::Ending => value.to_string(),
            RunMetricKind::Completed => number::percent_of(value),
            RunMetricKind::Calls if self.run.counts_all_calls => number::count(value.round() as u64),
            RunMetricKind::Calls => number::significant(value),
            RunMetricKind::Concurrency => number::fixed(value, 1),
            // Two digits could hide a change beyond the tolerance.
            RunMetricKind::Cost if self.has_prices() => format!("${}", number::significant(value)),
            RunMetricKind::Cost | RunMetricKind::InputTokens | RunMetricKind::OutputTokens => number::mean_count(value),
            RunMetricKind::Time | RunMetricKind::CallTime | RunMetricKind::OutsideCalls => {
                timing_tables::duration(value)
            }
        }
    }

    fn noun(&self, kind: RunMetricKind) -> &'static str {
        match kind {
            RunMetricKind::Ending => "exit code",
            RunMetricKind::OutsideCalls => "time outside the calls",
            RunMetricKind::Completed => "failures",
            RunMetricKind::Calls => "calls",
            RunMetricKind::Concurrency => "concurrency",
            RunMetricKind::Cost if self.has_prices() => "cost",
            RunMetricKind::Cost => "tokens",
            RunMetricKind::InputTokens => "input tokens",
            RunMetricKind::OutputTokens => "output tokens",
            RunMetricKind::Time | RunMetricKind::CallTime => "time",
        }
    }

    fn unit(&self) -> &'static str {
        if self.lacks_ids() { "call" } else { "task" }
    }

    fn lacks_ids(&self) -> bool {
        self.run.has_ids == [false; 2]
    }

    fn has_prices(&self) -> bool {
        self.run.cost_basis != CostBasis::Tokens
    }
}

/// Formats the rise in the time outside the calls that would have passed. Any other metric gives `None`.
fn allowed_time_outside_calls(metric: &RunMetric) -> Option<String> {
    let seconds = number::seconds(metric.tolerance? * metric.values[0]);
    (metric.figure == RunMetricKind::OutsideCalls).then(|| format!("{seconds} more outside the calls"))
}

/// Formats `the model changed from a to b`, or names the models that are new or gone.
fn describe_models(change: &ModelChange) -> String {
    let [removed, added] = [&change.removed, &change.added].map(|models| one_line(&listed(models)).into_owned());
    if removed.is_empty() {
        format!("the run now also uses {added}")
    } else if added.is_empty() {
        format!("the run no longer uses {removed}")
    } else {
        format!("the model changed from {removed} to {added}")
    }
}

/// Formats `4 workers instead of 8`, or `8 workers`.
fn count_and_former([before, now]: [usize; 2], noun: &str) -> String {
    let count = plural(now, noun);
    if before == now { count } else { format!("{count} instead of {}", number::count(before as u64)) }
}
