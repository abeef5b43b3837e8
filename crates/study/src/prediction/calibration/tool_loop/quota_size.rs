//! Estimates the sizes of a subscription's usage windows, such as its allowance for five hours. With every call, Codex
//! reports a sample: the share of each window that is used.
//!
//! The size is the cost of the calls between two samples, divided by the rise of the used share. For example, calls
//! that cost $3 and take a window from 10 % to 16 % give $50. Use that the logs do not show makes the estimate too
//! small.
//!
//! Samples can be stale, or come from several accounts or limits. Those that contradict each other are left out, and
//! if they are more than a third, there is no estimate.

use std::collections::BTreeSet;

use crate::engine::number;
use crate::prediction::calibration::tool_loop::session::{LoggedSession, MeteredCall};
use crate::scaling::median;
use crate::scaling::outliers::BreakRule;
use crate::scenario::PriceFile;
use crate::trace::{Bill, QuotaSample};

/// After a longer pause, in seconds, other use may have moved the share, or the window may have been reset.
const LONGEST_PAUSE: f64 = 900.0;
/// Samples are in whole percent, so a rise of fewer percentage points is too imprecise.
const LEAST_RISE: f64 = 5.0;
/// A stale sample may lag by this many percentage points. After a larger drop, the sample belongs to another window.
const MAX_LAG_POINTS: f64 = 5.0;
/// The reset times that are reported for one window differ by at most so many seconds.
const RESET_JITTER: f64 = 300.0;
/// The largest share of the cost that may come from calls without a sample. They may or may not have used the window.
const MAX_SHARE_WITHOUT_SAMPLE: f64 = 0.2;
/// The largest factor between the size from one stretch of samples and the median size.
const MAX_FACTOR_FROM_MEDIAN: f64 = 1.5;
/// The option `--quota` is not suggested for a window of fewer dollars.
const MIN_DOLLARS: f64 = 0.1;

/// A priced call, with its sample of one window.
#[derive(Clone, Copy)]
struct Charge {
    /// The Unix time at which the call ended.
    at: f64,
    cost: Option<f64>,
    sample: Option<QuotaSample>,
}

impl Charge {
    /// Prices a call, and picks its sample of the window that is `hours` long.
    fn new(call: &MeteredCall, table: &PriceFile, hours: u64) -> Charge {
        let mut bill = Bill::default();
        bill.charge(&call.model, table.find(&call.model).map(|found| found.prices), call.tokens);

        // A sample of a window that has already ended is stale.
        let mut unexpired = call.samples.iter().filter(|sample| sample.resets_at.is_none_or(|reset| reset > sample.at));
        let sample = unexpired.find(|sample| hours_of(sample) == hours);
        Charge { at: call.at, cost: bill.total(), sample: sample.copied() }
    }
}

/// Consecutive samples of one window, or the sum of several such stretches.
#[derive(Clone, Copy, Debug, Default)]
struct Stretch {
    samples: usize,
    /// The percentage points by which the used share rose.
    rise: f64,
    /// The cost of the calls during that rise, in dollars.
    cost: f64,
    last_percent: f64,
}

impl Stretch {
    /// Measures consecutive samples of one window, each with the cost of its call. `without_sample` holds the other
    /// calls, in order of time. Returns `None` if too much of the cost comes from such calls.
    fn new(calls: &[(QuotaSample, Option<f64>)], without_sample: &[Charge]) -> Option<Stretch> {
        let (first, _) = calls[0];
        let (last, _) = calls[calls.len() - 1];
        let mut last_percent = first.used_percent;
        let mut increments = Vec::new();
        for (sample, cost) in &calls[1..] {
            let rise = (sample.used_percent - last_percent).max(0.0);
            // Calls beyond a full window are paid from credits.
            if last_percent < 100.0
                && let Some(cost) = *cost
            {
                increments.push(Increment { rise, cost });
            }
            last_percent += rise;
        }
        let Increment { rise, cost } = sum_without_jumps(&increments);

        let unmetered_cost = cost_between(without_sample, first.at, last.at);
        let total_cost = cost + unmetered_cost;
        let stretch = Stretch { samples: calls.len(), rise, cost: total_cost, last_percent };
        (unmetered_cost <= MAX_SHARE_WITHOUT_SAMPLE * total_cost).then_some(stretch)
    }

    /// Returns the size of the window in dollars, or `None` if the share rose too little.
    fn dollars(self) -> Option<f64> {
        (self.rise >= LEAST_RISE).then(|| 100.0 * self.cost / self.rise)
    }
}

/// A rise of the used share in percentage points, and the cost of the calls that caused it.
struct Increment {
    rise: f64,
    cost: f64,
}

/// Adds up the increments. An unusually large rise comes from use outside the logs, or follows a stale sample, so it
/// is left out.
fn sum_without_jumps(increments: &[Increment]) -> Increment {
    let rises = increments.iter().map(|increment| increment.rise).filter(|&rise| rise > 0.0);
    // A rise that a stale sample's usual lag can explain is never treated as a jump.
    let max_rise = BreakRule::new(MAX_LAG_POINTS, rises).limit;

    let mut sum = Increment { rise: 0.0, cost: 0.0 };
    for increment in increments.iter().filter(|increment| increment.rise <= max_rise) {
        sum.rise += increment.rise;
        sum.cost += increment.cost;
    }
    sum
}

/// Returns the cost of the calls after `start` and up to `end`. The calls must be in order of time.
fn cost_between(calls: &[Charge], start: f64, end: f64) -> f64 {
    let from = calls.partition_point(|call| call.at <= start);
    let to = calls.partition_point(|call| call.at <= end);
    calls[from..to].iter().filter_map(|call| call.cost).sum()
}

/// The evidence in the logs for the size of the window of one length.
#[derive(Clone, Copy, Debug)]
pub(super) struct QuotaSize {
    hours: u64,
    /// The sum of the stretches that agree.
    agreed: Stretch,
    /// The number of other samples.
    disputed: usize,
}

/// Returns the length of the window in whole hours. Some versions report 299 minutes for five hours.
fn hours_of(sample: &QuotaSample) -> u64 {
    (sample.minutes / 60.0).round().max(1.0) as u64
}

/// Returns true if two successive samples can belong to the same window, with no reset between them.
fn is_same_window(before: QuotaSample, after: QuotaSample) -> bool {
    let has_same_reset = match (before.resets_at, after.resets_at) {
        (Some(earlier), Some(later)) => (earlier - later).abs() <= RESET_JITTER,
        _ => true,
    };
    after.used_percent >= before.used_percent - MAX_LAG_POINTS && has_same_reset
}

/// Cuts the samples into stretches, at long pauses and wherever the window changes.
fn find_stretches(hours: u64, calls: &[Charge]) -> Vec<Stretch> {
    let samples_with_cost: Vec<_> = calls.iter().filter_map(|call| Some((call.sample?, call.cost))).collect();
    let without_sample: Vec<Charge> = calls.iter().filter(|call| call.sample.is_none()).copied().collect();

    let mut stretches = Vec::new();
    for burst in samples_with_cost.chunk_by(|(before, _), (after, _)| after.at - before.at <= LONGEST_PAUSE) {
        let windows = || burst.chunk_by(|(before, _), (after, _)| is_same_window(*before, *after));
        let (first, _) = burst[0];
        let (last, _) = burst[burst.len() - 1];
        // More windows than resets can explain mean that several limits take turns. A call may have used any of them.
        let whole_window_lengths = ((last.at - first.at) / (hours as f64 * 3600.0)) as usize;
        // A reset can fall into a burst of any length, and n resets separate n + 1 windows.
        let possible_resets = whole_window_lengths + 1;
        let possible_windows = possible_resets + 1;
        if windows().count() <= possible_windows {
            stretches.extend(windows().filter_map(|window| Stretch::new(window, &without_sample)));
        }
    }
    stretches
}

impl QuotaSize {
    /// Returns one estimate for each length of window, shortest first.
    pub(super) fn all(sessions: &[LoggedSession], table: &PriceFile) -> Vec<QuotaSize> {
        let mut calls: Vec<&MeteredCall> = sessions.iter().flat_map(|session| &session.metered).collect();
        calls.sort_by(|a, b| a.at.total_cmp(&b.at));
        let lengths: BTreeSet<u64> = calls.iter().flat_map(|call| &call.samples).map(hours_of).collect();

        // A model that never reports a sample has separate limits, so its calls are ignored.
        let models: BTreeSet<&str> =
            calls.iter().filter(|call| !call.samples.is_empty()).map(|call| call.model.as_str()).collect();
        calls.retain(|call| models.contains(call.model.as_str()));

        let mut sizes = Vec::new();
        for hours in lengths {
            let charges: Vec<Charge> = calls.iter().map(|call| Charge::new(call, table, hours)).collect();
            sizes.push(QuotaSize::new(hours, &charges));
        }
        sizes
    }

    fn new(hours: u64, calls: &[Charge]) -> QuotaSize {
        let mut stretches = find_stretches(hours, calls);
        let sizes: Vec<f64> = stretches.iter().filter_map(|stretch| stretch.dollars()).collect();
        if let Some(median_size) = median(&sizes) {
            let agreeing = median_size / MAX_FACTOR_FROM_MEDIAN..=median_size * MAX_FACTOR_FROM_MEDIAN;
            stretches.retain(|stretch| stretch.dollars().is_none_or(|dollars| agreeing.contains(&dollars)));
        }

        let agreed = stretches.into_iter().fold(Stretch::default(), |sum, next| Stretch {
            samples: sum.samples + next.samples,
            rise: sum.rise + next.rise,
            cost: sum.cost + next.cost,
            last_percent: next.last_percent,
        });
        let all_samples = calls.iter().filter(|call| call.sample.is_some()).count();
        QuotaSize { hours, agreed, disputed: all_samples - agreed.samples }
    }

    /// Returns true if more than a third of the samples disagree.
    fn is_disputed(self) -> bool {
        let all_samples = self.disputed + self.agreed.samples;
        3 * self.disputed > all_samples
    }

    fn length(self) -> String {
        if self.hours.is_multiple_of(24) { format!("{}d", self.hours / 24) } else { format!("{}h", self.hours) }
    }

    /// Returns the command-line option that describes the window, such as `--quota 5h=50usd`, if the logs allow an
    /// estimate.
    pub(super) fn option(self) -> Option<String> {
        let dollars = self.agreed.dollars().filter(|&dollars| dollars >= MIN_DOLLARS)?;
        if self.is_disputed() {
            return None;
        }
        // An amount below ten dollars gets one decimal, and a larger amount gets none.
        let digits = usize::from(dollars < 10.0);
        Some(format!("--quota {}={dollars:.digits$}usd", self.length()))
    }

    /// Describes the estimate, or why there is none. For example:
    ///
    /// ```text
    /// calls that cost $3.00 used 6 % of the subscription's 5h window, which suggests --quota 5h=50usd; it was last
    /// 16 % used
    /// ```
    pub(super) fn note(self) -> String {
        let length = self.length();
        let Stretch { samples, rise, cost, last_percent } = self.agreed;
        let disputed = format!("{} of {} readings", self.disputed, self.disputed + samples);
        if self.is_disputed() {
            return format!(
                "no estimate of the subscription's {length} window: {disputed} disagree, as with several accounts or limits"
            );
        }

        let used =
            if rise > 100.0 { format!("{:.1} times the size", rise / 100.0) } else { number::percent(rise / 100.0) };
        let found = format!("calls that cost ${cost:.2} used {used} of the subscription's {length} window");
        let left_out =
            if self.disputed > 0 { format!("; {disputed} disagree and are left out") } else { String::new() };
        match self.option() {
            Some(option) => format!(
                "{found}, which suggests {option}; it was last {} % used{left_out}",
                number::fixed(last_percent, 0)
            ),
            None => format!("{found}: too little to estimate its size"),
        }
    }
}
