//! The time, calls and tokens of one recorded run.

use crate::engine::Time;
use crate::trace::model::{Trace, TraceStep};

/// Calls that overlap by less than this did not run at once. The recorder rounds its times.
const ROUNDING: Time = Time::from_us(1000);

#[derive(Clone, Copy, Debug, PartialEq)]
#[doc(hidden)]
pub struct RunTotals {
    /// From the start of the first call to the end of the last.
    pub seconds: f64,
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
}

impl RunTotals {
    pub fn new(run: &Trace) -> RunTotals {
        let (failed, answered): (Vec<&TraceStep>, Vec<&TraceStep>) =
            run.steps.iter().partition(|step| step.more().error.is_some());

        let start = run.steps.iter().map(|step| step.start).min().unwrap_or_default();
        let end = run.steps.iter().map(|step| step.end).max().unwrap_or_default();
        RunTotals {
            seconds: (end - start).as_secs(),
            calls: answered.len(),
            failed_calls: failed.len(),
            input_tokens: sum_tokens(run, |step| step.usage.input),
            output_tokens: sum_tokens(run, |step| step.usage.output),
            peak_concurrency: peak_concurrency(&answered),
            call_seconds: answered.iter().map(|step| (step.end - step.start).as_secs()).sum(),
        }
    }

    /// Returns the position of the run whose time is nearest to the mean.
    pub fn most_typical(runs: &[Trace]) -> Option<usize> {
        let times: Vec<f64> = runs.iter().map(|run| RunTotals::new(run).seconds).collect();
        let mean = times.iter().sum::<f64>() / times.len() as f64;
        (0..times.len()).min_by(|&a, &b| (times[a] - mean).abs().total_cmp(&(times[b] - mean).abs()))
    }
}

/// Scales all times of a run, so that its calls span `seconds`. The time before and after the calls stays.
#[doc(hidden)]
pub fn stretch(run: &mut Trace, seconds: f64) {
    let recorded = RunTotals::new(run).seconds;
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
