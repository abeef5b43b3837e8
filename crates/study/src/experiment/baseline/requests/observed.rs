//! One recorded request and its calls, with the figures that the tests read.

use std::collections::BTreeMap;

use crate::engine::math;
use crate::trace::workflow::{RequestRecord, RequestStep, Schedule};

/// Shorter times count as this many seconds in ratios.
pub(super) const SHORTEST_SECONDS: f64 = 1e-3;

/// The requests of two recordings, before and now.
pub(super) type Recordings<'a> = [Vec<Observed<'a>>; 2];

/// One recorded request, together with its schedule and the figures of its calls.
pub(super) struct Observed<'a> {
    /// The position of the request in the recording.
    pub(super) index: usize,
    pub(super) request: &'a RequestRecord,
    pub(super) schedule: Schedule<'a>,
    /// In the order of the schedule.
    pub(super) calls: Vec<Call<'a>>,
}

/// One call of a role or a tool.
pub(super) struct Call<'a> {
    /// Index in `RequestSample::names`.
    pub(super) step: usize,
    pub(super) recorded: &'a RequestStep,
    /// The name of the call's model. If the model has aliases, this is the one that appears first in the recordings.
    pub(super) model: &'a str,
    /// The part of the request's duration that is attributed to this call, in seconds. Parallel calls divide their
    /// common time among themselves.
    pub(super) share_s: f64,
    pub(super) input: Usage,
    pub(super) output: Usage,
    /// The standard time: the seconds that the model takes for a reply of this length, according to a fit to both
    /// recordings together. Tools and failed calls keep their recorded time.
    pub(super) standard: f64,
    /// The expected seconds of the call, with which `slowness` compares the recorded time. This equals `standard`,
    /// except that a successful call of a tool takes the mean time of that tool.
    pub(super) nominal: f64,
    /// The share of the call's time that counts towards the request, if every call took the mean time of its step. It
    /// is 1 for a call that ran alone, and 1/3 beside two others.
    pub(super) exposure: Exposure,
}

#[derive(Clone, Copy)]
pub(super) struct Exposure {
    /// The estimate if the gaps between calls stay as recorded, as for a sleep.
    pub(super) fixed_gaps: f64,
    /// The estimate if the gaps stretch with the calls that run meanwhile, as for a queue.
    pub(super) stretched_gaps: f64,
}

/// The prompt or the reply of a call.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Part {
    Input,
    Output,
}

impl Part {
    pub(super) const BOTH: [Part; 2] = [Part::Input, Part::Output];
}

/// The tokens of a call's input or output, including those of embeddings.
#[derive(Clone, Copy, Default)]
pub(super) struct Usage {
    pub(super) tokens: f64,
    /// The tokens from the prompt cache.
    pub(super) cached: f64,
    /// The cost of the tokens that have a price.
    pub(super) cost: f64,
    /// The number of tokens that have no price.
    pub(super) unpriced: f64,
}

impl Usage {
    pub(super) fn add(&mut self, other: Usage) {
        self.tokens += other.tokens;
        self.cached += other.cached;
        self.cost += other.cost;
        self.unpriced += other.unpriced;
    }

    pub(super) fn divided_by(self, count: f64) -> Usage {
        let Usage { tokens, cached, cost, unpriced } = self;
        Usage { tokens: tokens / count, cached: cached / count, cost: cost / count, unpriced: unpriced / count }
    }

    pub(super) fn without_price(self) -> Usage {
        Usage { cost: 0.0, unpriced: self.tokens, ..self }
    }
}

impl<'a> Call<'a> {
    pub(super) fn new(step: usize, recorded: &'a RequestStep, share_s: f64) -> Call<'a> {
        let [cache_read, _cache_written] = recorded.cache.unwrap_or_default();
        Call {
            step,
            recorded,
            model: recorded.model.as_deref().unwrap_or_default(),
            share_s,
            input: Usage { cached: f64::from(cache_read), ..Usage::default() },
            output: Usage::default(),
            standard: recorded.seconds(),
            nominal: recorded.seconds(),
            exposure: Exposure { fixed_gaps: 1.0, stretched_gaps: 1.0 },
        }
    }

    pub(super) fn usage(&self, part: Part) -> Usage {
        if part == Part::Input { self.input } else { self.output }
    }

    pub(super) fn usage_mut(&mut self, part: Part) -> &mut Usage {
        if part == Part::Input { &mut self.input } else { &mut self.output }
    }

    pub(super) fn cost(&self) -> f64 {
        self.input.cost + self.output.cost
    }

    pub(super) fn unpriced_tokens(&self) -> f64 {
        self.input.unpriced + self.output.unpriced
    }

    /// Returns the logarithm of the recorded time divided by the nominal time.
    pub(super) fn slowness(&self) -> f64 {
        log_seconds(self.recorded.seconds()) - log_seconds(self.nominal)
    }

    /// Returns true if this is a reply whose recording lacks the token count of a part.
    pub(super) fn lacks_count(&self, part: Part) -> bool {
        let lacks_input = self.recorded.tokens().input() == 0;
        // An output of zero tokens is taken as a real count only if the input was counted too.
        let lacks_output = self.recorded.output.is_none_or(|tokens| tokens == 0 && lacks_input);
        self.recorded.is_reply() && if part == Part::Input { lacks_input } else { lacks_output }
    }

    /// Returns true for a reply that has a count of its input tokens, of its output tokens, or of both.
    pub(super) fn is_reply_with_tokens(&self) -> bool {
        self.recorded.is_reply() && !(self.lacks_count(Part::Input) && self.lacks_count(Part::Output))
    }
}

impl<'a> Observed<'a> {
    pub(super) fn calls_of(&self, step: usize) -> impl Iterator<Item = &Call<'a>> + Clone {
        self.calls.iter().filter(move |call| call.step == step)
    }

    /// Returns true if this request has a call of `step`.
    pub(super) fn has(&self, step: usize) -> bool {
        self.calls.iter().any(|call| call.step == step)
    }

    /// Returns the sum of a figure, such as the cost, over the input and the output of all calls.
    pub(super) fn sum(&self, figure: fn(Usage) -> f64) -> f64 {
        self.calls.iter().flat_map(|call| [call.input, call.output]).map(figure).sum()
    }

    /// Returns the tokens of all calls that are not tools.
    pub(super) fn model_tokens(&self) -> f64 {
        let tokens =
            |call: &Call<'_>| if call.recorded.tool { [0.0; 2] } else { [call.input.tokens, call.output.tokens] };
        self.calls.iter().flat_map(tokens).sum()
    }

    /// Returns the duration of the request if each call took `seconds`. The first value assumes that the gaps between
    /// calls stay as recorded, and the second that they stretch with the calls that run meanwhile.
    pub(super) fn seconds_with(&self, seconds: fn(&Call<'_>) -> f64) -> [f64; 2] {
        let seconds: Vec<f64> = self.calls.iter().map(seconds).collect();
        self.schedule.gaps(&seconds).map(|gaps| self.schedule.seconds(&|call| gaps[call] + seconds[call]))
    }

    /// Returns the duration of the request if each call took `factor` times as long, and the gaps stayed as recorded.
    pub(super) fn scaled_seconds(&self, factor: &dyn Fn(&Call<'a>) -> f64) -> f64 {
        self.schedule.seconds(&|index| {
            let call = &self.calls[index];
            self.schedule.steps[index].gap + factor(call) * call.recorded.seconds()
        })
    }

    /// Returns the seconds in which no step ran.
    pub(super) fn idle_seconds(&self) -> f64 {
        (self.request.seconds() - self.calls.iter().map(|call| call.share_s).sum::<f64>()).max(0.0)
    }

    pub(super) fn first_reply(&self) -> Option<&Call<'a>> {
        self.calls.iter().find(|call| call.recorded.is_reply())
    }

    /// Returns the output tokens of each step's replies, sorted.
    pub(super) fn replies(&self) -> BTreeMap<usize, Vec<u32>> {
        let mut replies: BTreeMap<usize, Vec<u32>> = BTreeMap::new();
        for call in self.calls.iter().filter(|call| call.recorded.is_reply()) {
            replies.entry(call.step).or_default().extend(call.recorded.output);
        }
        for tokens in replies.values_mut() {
            tokens.sort_unstable();
        }
        replies
    }
}

/// Returns the calls of both recordings.
pub(super) fn calls<'r, 'a>(all: &'r Recordings<'a>) -> impl Iterator<Item = &'r Call<'a>> {
    all.iter().flatten().flat_map(|request| &request.calls)
}

pub(super) fn calls_mut<'r, 'a>(all: &'r mut Recordings<'a>) -> impl Iterator<Item = &'r mut Call<'a>> {
    all.iter_mut().flatten().flat_map(|request| &mut request.calls)
}

pub(super) fn log_seconds(seconds: f64) -> f64 {
    math::ln(seconds.max(SHORTEST_SECONDS))
}
