//! Reconstructs the order in which the steps of a request ran, to predict its time if the steps took other times.
//!
//! A span is assumed to have waited for all siblings that had ended when it started. The dependencies are stored as a
//! list of *milestones*, each of which depends only on earlier milestones. So a single pass over the list computes
//! the end of every step.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::request::{RequestRecord, RequestSpan, RequestStep};
use super::step::firm_end;
use crate::engine::Time;

/// The steps of a request and their dependencies. It predicts the request's time if the steps take different times.
pub struct Schedule<'a> {
    /// The steps, ordered so that each comes after all the steps that it waited for.
    pub steps: Vec<ScheduledStep<'a>>,
    milestones: Vec<Milestone>,
    /// Seconds after the last step.
    pub tail: f64,
}

pub struct ScheduledStep<'a> {
    pub recorded: &'a RequestStep,
    /// True if some other step is independent of this step: neither of the two waited for the other.
    pub is_parallel: bool,
    /// The seconds of the request that are attributed to this step. Steps that run at once share that time equally.
    pub share_s: f64,
    /// Seconds from the end of its dependencies to its start.
    pub gap: f64,
}

/// A point in time: the start of the request, the end of a step that starts after another milestone, or the later of
/// two milestones. Milestones are referred to by index.
enum Milestone {
    Start,
    EndOf { step: usize, after: usize },
    LaterOf(usize, usize),
}

/// A milestone, and the time at which the recording reached it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Reached {
    milestone: usize,
    at: Time,
}

/// A sibling span that has started and not yet ended. Siblings are ordered by their end.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct RunningSpan {
    /// The end minus a tolerance for rounded time stamps. A span that starts from then on has waited for this span.
    firm_end: Time,
    end: Reached,
}

impl<'a> Schedule<'a> {
    pub fn of(request: &'a RequestRecord) -> Schedule<'a> {
        let mut schedule = Schedule { steps: Vec::new(), milestones: vec![Milestone::Start], tail: 0.0 };
        let start = Reached { milestone: 0, at: Time::ZERO };
        let end = schedule.add_siblings(&request.spans, start, false);
        schedule.tail = (request.seconds() - end.at.as_secs()).max(0.0);

        let shares = split_time_among(&schedule.recorded_intervals());
        for (step, share) in schedule.steps.iter_mut().zip(shares) {
            step.share_s = share;
        }
        schedule
    }

    /// Returns the recorded start and end of each step, in seconds.
    fn recorded_intervals(&self) -> Vec<[f64; 2]> {
        self.steps.iter().map(|step| [step.recorded.start(), step.recorded.end()].map(Time::as_secs)).collect()
    }

    /// Returns the seconds that the request would take. `seconds` maps the index of a step to its time, including its
    /// gap.
    pub fn seconds(&self, seconds: &dyn Fn(usize) -> f64) -> f64 {
        self.tail + self.ends(seconds).into_iter().fold(0.0, f64::max)
    }

    /// Returns the seconds of the request that would be attributed to each step, if the steps had these gaps and
    /// durations.
    pub fn shares(&self, gaps: &[f64], seconds: &[f64]) -> Vec<f64> {
        let ends = self.ends(&|step| gaps[step] + seconds[step]);
        let intervals: Vec<[f64; 2]> = ends.iter().zip(seconds).map(|(end, seconds)| [end - seconds, *end]).collect();
        split_time_among(&intervals)
    }

    /// Returns two versions of the gaps if the steps took `seconds`. In the first, the gaps stay as recorded, as a
    /// sleep would. In the second, they stretch with the steps that ran meanwhile, as a wait for a slot would.
    pub fn gaps(&self, seconds: &[f64]) -> [Vec<f64>; 2] {
        let recorded: Vec<f64> = self.steps.iter().map(|step| step.gap).collect();
        if !self.steps.iter().any(|step| step.is_parallel) {
            return [recorded.clone(), recorded];
        }

        let intervals = self.recorded_intervals();
        let delays = self.delays(&intervals, seconds);
        let mut stretched = Vec::with_capacity(recorded.len());
        for (gap, [start, _]) in recorded.iter().zip(&intervals) {
            // A gap grows by the delay that builds up between its start and its end.
            let delay_at_end = delay_at(&delays, *start);
            let delay_at_start = delay_at(&delays, start - gap);
            stretched.push((gap + delay_at_end - delay_at_start).max(0.0));
        }
        [recorded, stretched]
    }

    /// Returns how the delay against the recording grows over time, if the steps took `seconds`. For example, while a
    /// single step runs that now takes 1.5 times as long, the delay grows by 0.5 seconds per recorded second.
    fn delays(&self, intervals: &[[f64; 2]], seconds: &[f64]) -> Vec<Delay> {
        let mut delays = vec![Delay { since: 0.0, seconds: 0.0, rate: 0.0 }];
        // The number of changed steps under way, and their total seconds as recorded and as changed.
        let mut running = 0;
        let mut recorded_sum = 0.0;
        let mut changed_sum = 0.0;

        for Edge { time, is_end, index } in edges(intervals) {
            let recorded = self.steps[index].recorded.seconds();
            let is_changed = recorded > 0.0 && (seconds[index] - recorded).abs() > 0.0;
            if !is_changed {
                continue;
            }

            if is_end {
                running -= 1;
                recorded_sum -= recorded;
                changed_sum -= seconds[index];
            } else {
                running += 1;
                recorded_sum += recorded;
                changed_sum += seconds[index];
            }

            let rate = if running > 0 { changed_sum / recorded_sum - 1.0 } else { 0.0 };
            let delay_so_far = delays[delays.len() - 1].at(time);
            delays.push(Delay { since: time, seconds: delay_so_far, rate });
        }
        delays
    }

    /// Returns the time at which each step ends.
    fn ends(&self, seconds: &dyn Fn(usize) -> f64) -> Vec<f64> {
        let mut times = Vec::<f64>::with_capacity(self.milestones.len());
        let mut ends = vec![0.0; self.steps.len()];
        for milestone in &self.milestones {
            times.push(match *milestone {
                Milestone::Start => 0.0,
                Milestone::EndOf { step, after } => {
                    ends[step] = times[after] + seconds(step);
                    ends[step]
                }
                Milestone::LaterOf(one, other) => times[one].max(times[other]),
            });
        }
        ends
    }

    /// Adds sibling spans that can start at `ready`, and returns the milestone at which all of them have ended.
    fn add_siblings(&mut self, spans: &'a [RequestSpan], mut ready: Reached, is_parent_parallel: bool) -> Reached {
        let mut spans: Vec<(&RequestSpan, (Time, Time))> = spans.iter().map(|span| (span, interval(span))).collect();
        spans.sort_by_key(|(_, times)| *times);

        // The sibling that ends first is on top.
        let mut running: BinaryHeap<Reverse<RunningSpan>> = BinaryHeap::new();
        for (index, &(span, (start, end))) in spans.iter().enumerate() {
            // This span waits for every sibling that had ended when it started.
            while let Some(&Reverse(earlier)) = running.peek()
                && earlier.firm_end <= start
            {
                running.pop();
                ready = self.later_of(ready, earlier.end);
            }

            let firm_end = firm_end(start, end);
            let overlaps_next = spans.get(index + 1).is_some_and(|(_, (next_start, _))| *next_start < firm_end);
            let is_parallel = is_parent_parallel || overlaps_next || !running.is_empty();

            let span_end = match span {
                RequestSpan::Group(inner) => self.add_siblings(inner, ready, is_parallel),
                RequestSpan::Step(recorded) => self.add_step(recorded, ready, is_parallel),
            };
            running.push(Reverse(RunningSpan { firm_end, end: span_end }));
        }

        let mut all_ended = ready;
        for Reverse(sibling) in running {
            all_ended = self.later_of(all_ended, sibling.end);
        }
        all_ended
    }

    /// Adds a step that can start at `ready`, and returns the milestone of its end.
    fn add_step(&mut self, recorded: &'a RequestStep, ready: Reached, is_parallel: bool) -> Reached {
        self.milestones.push(Milestone::EndOf { step: self.steps.len(), after: ready.milestone });
        let gap = (recorded.start() - ready.at).as_secs();
        self.steps.push(ScheduledStep { recorded, is_parallel, share_s: 0.0, gap });
        Reached { milestone: self.milestones.len() - 1, at: recorded.end() }
    }

    /// Adds the milestone at which two other milestones have both been reached.
    fn later_of(&mut self, one: Reached, other: Reached) -> Reached {
        self.milestones.push(Milestone::LaterOf(one.milestone, other.milestone));
        Reached { milestone: self.milestones.len() - 1, at: one.at.max(other.at) }
    }
}

/// A linear piece of the delay against the recording.
#[derive(Clone, Copy)]
struct Delay {
    /// The recorded time at which the piece begins.
    since: f64,
    /// The delay at that time.
    seconds: f64,
    /// The growth of the delay per recorded second.
    rate: f64,
}

impl Delay {
    fn at(self, time: f64) -> f64 {
        self.seconds + self.rate * (time - self.since)
    }
}

/// Returns the delay at a recorded time, from the last piece that has begun by then.
fn delay_at(delays: &[Delay], time: f64) -> f64 {
    let begun = delays.partition_point(|delay| delay.since <= time);
    delays[begun.saturating_sub(1)].at(time)
}

/// The start or the end of an interval.
struct Edge {
    time: f64,
    is_end: bool,
    /// Index of the interval.
    index: usize,
}

/// Returns the starts and ends of intervals in order of time. At equal times, starts come first.
fn edges(intervals: &[[f64; 2]]) -> Vec<Edge> {
    let mut edges = Vec::with_capacity(2 * intervals.len());
    for (index, &[start, end]) in intervals.iter().enumerate() {
        edges.push(Edge { time: start, is_end: false, index });
        edges.push(Edge { time: end, is_end: true, index });
    }
    edges.sort_unstable_by(|a, b| a.time.total_cmp(&b.time).then(a.is_end.cmp(&b.is_end)).then(a.index.cmp(&b.index)));
    edges
}

/// Divides the time that intervals cover among them. Intervals that overlap share that time equally: `[0, 4]` and
/// `[2, 4]` get 3 and 1.
fn split_time_among(intervals: &[[f64; 2]]) -> Vec<f64> {
    let mut shares = vec![0.0; intervals.len()];
    let mut running = 0.0;
    let mut previous_time = 0.0;
    // The share that an interval would have by now, had it been open from the start. Each interval gets this value at
    // its end minus this value at its start.
    let mut share_so_far = 0.0;

    for Edge { time, is_end, index } in edges(intervals) {
        share_so_far += (time - previous_time) / f64::max(running, 1.0);
        previous_time = time;
        if is_end {
            shares[index] += share_so_far;
            running -= 1.0;
        } else {
            shares[index] -= share_so_far;
            running += 1.0;
        }
    }
    shares
}

/// Returns the first start and the last end in a span.
fn interval(span: &RequestSpan) -> (Time, Time) {
    match span {
        RequestSpan::Step(step) => (step.start(), step.end()),
        RequestSpan::Group(spans) => spans
            .iter()
            .map(interval)
            .reduce(|(start, end), (other_start, other_end)| (start.min(other_start), end.max(other_end)))
            .unwrap_or_default(),
    }
}
