//! The time, calls and tokens of one recorded run.

use crate::engine::Time;
use crate::trace::model::{Trace, TraceStep};

/// Calls that overlap by less than this did not run at once. The recorder rounds its times.
const ROUNDING: Time = Time::from_us(1000);
const MINUTE: Time = Time::from_us(60_000_000);
/// The time outside the calls is stated if it is over this share of a run.
const NOTABLE_OUTSIDE_SHARE: f64 = 0.1;
/// The time outside the calls is mostly start-up, which depends on the machine's load and caches. It may differ by
/// these seconds plus this share without any change to the program.
const OUTSIDE_NOISE_S: f64 = 0.5;
const OUTSIDE_NOISE_SHARE: f64 = 0.5;

/// Returns true if the seconds before the first call and after the last are a notable share of a run.
pub fn is_notable_outside(outside_seconds: f64, span_seconds: f64) -> bool {
    outside_seconds > NOTABLE_OUTSIDE_SHARE * (outside_seconds + span_seconds)
}

/// Returns by how many seconds this time outside the calls can be longer in another run of the same program.
pub fn noise_outside_calls(outside_seconds: f64) -> f64 {
    OUTSIDE_NOISE_S + OUTSIDE_NOISE_SHARE * outside_seconds
}

/// The most successful calls that started within any minute of a run, and likewise the most tokens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MinuteDemand {
    pub requests: u64,
    /// `None` if a call does not report its tokens.
    pub tokens: Option<u64>,
}

impl MinuteDemand {
    /// The calls must be in the order of their starts.
    fn new(calls: &[&TraceStep]) -> MinuteDemand {
        let tokens: Option<Vec<u64>> =
            calls.iter().map(|call| Some(u64::from(call.usage.input?) + u64::from(call.usage.output?))).collect();
        MinuteDemand {
            requests: most_in_a_minute(calls, &vec![1; calls.len()]),
            tokens: tokens.map(|tokens| most_in_a_minute(calls, &tokens)),
        }
    }

    /// Returns the demand that covers both.
    #[must_use]
    pub fn covering(self, other: MinuteDemand) -> MinuteDemand {
        let tokens = self.tokens.zip(other.tokens).map(|(one, other)| one.max(other));
        MinuteDemand { requests: self.requests.max(other.requests), tokens }
    }
}

fn most_in_a_minute(calls: &[&TraceStep], amounts: &[u64]) -> u64 {
    let mut first = 0;
    let mut sum = 0;
    let mut most = 0;
    for (call, amount) in calls.iter().zip(amounts) {
        sum += amount;
        while call.start - calls[first].start >= MINUTE {
            sum -= amounts[first];
            first += 1;
        }
        most = most.max(sum);
    }
    most
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RunTotals {
    /// From the start of the first call to the end of the last.
    pub span_seconds: f64,
    /// Before the first call and after the last; zero if that is unknown.
    pub outside_seconds: f64,
    /// The successful calls.
    pub calls: usize,
    pub failed_calls: usize,
    /// `None` if a successful call does not report its tokens.
    pub input_tokens: Option<u64>,
    pub output_tokens: Option<u64>,
    /// The largest number of successful calls that ran at once.
    pub peak_concurrency: u32,
    /// The summed durations of the successful calls.
    pub call_seconds: f64,
    pub demand: MinuteDemand,
}

impl RunTotals {
    pub fn new(run: &Trace) -> RunTotals {
        let (failed, answered): (Vec<&TraceStep>, Vec<&TraceStep>) =
            run.steps.iter().partition(|step| step.more().error.is_some());

        let start = run.steps.iter().map(|step| step.start).min().unwrap_or_default();
        let end = run.steps.iter().map(|step| step.end).max().unwrap_or_default();
        RunTotals {
            span_seconds: (end - start).as_secs(),
            outside_seconds: run.seconds_outside_calls().unwrap_or(0.0),
            calls: answered.len(),
            failed_calls: failed.len(),
            input_tokens: sum_tokens(run, |step| step.usage.input),
            output_tokens: sum_tokens(run, |step| step.usage.output),
            peak_concurrency: peak_concurrency(&answered),
            call_seconds: answered.iter().map(|step| (step.end - step.start).as_secs()).sum(),
            demand: MinuteDemand::new(&answered),
        }
    }

    /// Returns the time of the whole run.
    pub fn seconds(&self) -> f64 {
        self.span_seconds + self.outside_seconds
    }

    /// Returns the position of the run whose span is nearest to the mean.
    pub fn most_typical(runs: &[Trace]) -> Option<usize> {
        let times: Vec<f64> = runs.iter().map(|run| RunTotals::new(run).span_seconds).collect();
        let mean = times.iter().sum::<f64>() / times.len() as f64;
        (0..times.len()).min_by(|&a, &b| (times[a] - mean).abs().total_cmp(&(times[b] - mean).abs()))
    }
}

/// Scales all times of a run, so that its calls span `seconds`. The time before and after the calls stays.
pub fn stretch(run: &mut Trace, seconds: f64) {
    let recorded = RunTotals::new(run).span_seconds;
    if recorded <= 0.0 {
        return;
    }
    for step in &mut run.steps {
        step.start = Time::from_secs(step.start.as_secs() * seconds / recorded);
        step.end = Time::from_secs(step.end.as_secs() * seconds / recorded);
    }
    run.sort();
    let totals = run.counted();
    run.header.totals.extend(totals);

    let mut launch = run.header.launch();
    launch.duration_us = launch.duration().map(|whole| Time::from_secs(whole.as_secs() + seconds - recorded).as_us());
    run.header.set_launch(launch);
}

fn sum_tokens(run: &Trace, tokens_of: fn(&TraceStep) -> Option<u32>) -> Option<u64> {
    let mut sum = 0;
    for step in &run.steps {
        match tokens_of(step) {
            Some(tokens) => sum += u64::from(tokens),
            None if step.more().error.is_some() => {}
            None => return None,
        }
    }
    Some(sum)
}

fn peak_concurrency(calls: &[&TraceStep]) -> u32 {
    let mut starts: Vec<u64> = calls.iter().map(|call| call.start.as_us()).collect();
    let mut ends: Vec<u64> = calls.iter().map(|call| call.end.as_us()).collect();
    starts.sort_unstable();
    ends.sort_unstable();

    let mut ended = 0;
    let mut peak = 0;
    for (earlier, start) in starts.iter().enumerate() {
        while ended < earlier && ends[ended] <= start + ROUNDING.as_us() {
            ended += 1;
        }
        peak = peak.max(earlier + 1 - ended);
    }
    peak as u32
}
