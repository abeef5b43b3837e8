//! The requests of two recordings, paired by their input and prepared for statistical tests.
//!
//! A step is a role (which calls a model) or a tool. Besides its recorded time, each call gets a standard time, which
//! depends only on its model and the length of its reply. A provider that is slower today does not change that time.
//!
//! A reply is a model call that was answered.

use std::collections::BTreeMap;

use super::billing::{Billing, PriceOf};
use super::finding::StepName;
use super::observed::{Call, Observed, Recordings};
use super::pairing::{compared_indices, pair_requests};
use super::renames::renamed_steps;
use super::shift::{BEFORE, NOW, Pairing, Shift, Values};
use super::standard_times;
use crate::record::MAKESPAN_KEY;
use crate::scaling::stats::mean;
use crate::trace::workflow::{RequestRecord, RequestStep, Schedule};

/// The name of the metric for the time of a whole request.
pub(super) const TIME: &str = MAKESPAN_KEY;
/// The name of the metric for the cost of a whole request.
pub(super) const COST: &str = "cost";

/// Two recordings. Every array of two values is `[before, now]`, and `side` is an index into such a pair.
pub(super) struct RequestSample<'a> {
    /// The roles and tools of both recordings, in order of first appearance.
    pub(super) names: Vec<StepName>,
    /// The steps that have another name now than before.
    pub(super) renamed: Vec<[StepName; 2]>,
    /// All requests of each recording, including the failed ones and those without a partner.
    pub(super) all: Recordings<'a>,
    /// How the requests of the two recordings belong together.
    pub(super) pairing: Pairing,
    /// Indices of the requests that belong together.
    pub(super) pairs: Vec<[usize; 2]>,
    /// Indices of the completed requests; with pairs, of those that completed in both recordings.
    pub(super) compared: [Vec<usize>; 2],
    pub(super) billing: Billing<'a>,
}

/// Numbers the roles and tools in order of first appearance.
struct StepIndex<'a, 'r> {
    names: Vec<StepName>,
    /// Indices into `names`, by name and by whether the step is a tool.
    indices: BTreeMap<(&'a String, bool), usize>,
    renamed: &'r [[StepName; 2]],
}

impl<'a> StepIndex<'a, '_> {
    /// Joins the requests of one recording with their schedules, and numbers their steps.
    fn observe(&mut self, requests: &'a [RequestRecord], schedules: Vec<Schedule<'a>>) -> Vec<Observed<'a>> {
        let mut observed = Vec::new();
        for (index, (request, schedule)) in requests.iter().zip(schedules).enumerate() {
            let calls = schedule
                .steps
                .iter()
                .map(|step| Call::new(self.index_of(step.recorded), step.recorded, step.share_s))
                .collect();
            observed.push(Observed { index, request, schedule, calls });
        }
        observed
    }

    /// Returns the index of a step. A renamed step takes over the index of its former name.
    fn index_of(&mut self, step: &'a RequestStep) -> usize {
        *self.indices.entry((&step.name, step.tool)).or_insert_with(|| {
            let name = StepName { name: step.name.clone(), is_tool: step.tool };
            if let Some([former, _]) = self.renamed.iter().find(|[_, present]| *present == name)
                && let Some(index) = self.names.iter().position(|known| known == former)
            {
                self.names[index] = name;
                return index;
            }
            self.names.push(name);
            self.names.len() - 1
        })
    }
}

impl<'a> RequestSample<'a> {
    pub(super) fn new(recordings: [&'a [RequestRecord]; 2], price_of: PriceOf<'_>) -> RequestSample<'a> {
        let schedules = recordings.map(|requests| requests.iter().map(Schedule::of).collect::<Vec<_>>());
        let renamed = renamed_steps(&schedules);

        let mut steps = StepIndex { names: Vec::new(), indices: BTreeMap::new(), renamed: &renamed };
        let [old, new] = schedules;
        let mut all = [steps.observe(recordings[BEFORE], old), steps.observe(recordings[NOW], new)];

        let (pairing, pairs) = pair_requests(&all);
        let compared = [BEFORE, NOW].map(|side| compared_indices(recordings, pairing, &pairs, side));

        // A standard time depends on the length of the reply, which billing fills in where it is missing.
        let names = steps.names;
        let billing = Billing::apply(&mut all, &names, price_of);
        standard_times::apply(&mut all, names.len());
        RequestSample { names, renamed, all, pairing, pairs, compared, billing }
    }

    /// Returns the `TIME` or the `COST` of a request. The cost is in tokens if no call has a price.
    ///
    /// If both recordings have the same replies, the time is the recorded one. Otherwise it is computed from the
    /// standard times of the calls, and the gaps between the calls are scaled by the same factor.
    pub(super) fn total(&self, request: &Observed<'_>, metric: &str) -> f64 {
        if metric == TIME {
            if self.is_exact() {
                return request.request.seconds();
            }
            let [_, with_scaled_gaps] = request.seconds_with(|call| call.standard);
            return with_scaled_gaps;
        }
        if self.billing.has_prices { request.sum(|usage| usage.cost) } else { request.sum(|usage| usage.unpriced) }
    }

    /// Returns true if the paired requests got the same replies, as from a mock. The comparison is then exact in the
    /// sense that no difference comes from chance in the replies.
    pub(super) fn is_exact(&self) -> bool {
        self.pairing == Pairing::SameReplies
    }

    /// Returns the compared requests of a side.
    pub(super) fn side(&self, side: usize) -> impl Iterator<Item = &Observed<'a>> + Clone {
        self.compared[side].iter().map(move |&index| &self.all[side][index])
    }

    /// Returns the requests of a side that have a partner, even if they failed. Without pairs, returns all.
    pub(super) fn with_failed(&self, side: usize) -> Vec<&Observed<'a>> {
        if self.pairing == Pairing::None {
            return self.all[side].iter().collect();
        }
        self.pairs.iter().map(|pair| &self.all[side][pair[side]]).collect()
    }

    /// Returns the chosen calls of a side with their [slowness](Call::slowness), the fastest first.
    pub(super) fn slownesses(&self, side: usize, is_chosen: &dyn Fn(&Call<'a>) -> bool) -> Vec<(f64, &Call<'a>)> {
        let calls = self.side(side).flat_map(|request| &request.calls).filter(|call| is_chosen(call));
        let mut calls: Vec<_> = calls.map(|call| (call.slowness(), call)).collect();
        calls.sort_by(|(a, _), (b, _)| a.total_cmp(b));
        calls
    }

    pub(super) fn mean(&self, side: usize, value: &dyn Fn(&Observed<'a>) -> f64) -> f64 {
        mean(self.side(side).map(value)).unwrap_or(0.0)
    }

    /// Returns a figure of the compared requests.
    pub(super) fn values(&self, value: &dyn Fn(&Observed<'a>) -> Option<f64>) -> Values {
        [BEFORE, NOW].map(|side| self.side(side).map(value).collect())
    }

    /// Returns, for each request, the mean of `value` over the successful calls of `step`. `None` values are skipped.
    pub(super) fn per_call(&self, step: usize, value: &dyn Fn(&Call<'a>) -> Option<f64>) -> Values {
        self.values(&|request| mean(request.calls_of(step).filter(|call| !call.recorded.failed).filter_map(value)))
    }

    /// Returns the means of a figure before and now; with pairs, over those that have the figure on both sides.
    pub(super) fn means(&self, values: &Values) -> Option<[f64; 2]> {
        Shift::of(values, self.pairing, 0.0).map(|shift| shift.means)
    }

    /// Returns how many seconds longer a request of the first recording would take, on average, if the calls of a step
    /// took `factor` times as long.
    pub(super) fn effect_of(&self, step: usize, factor: &dyn Fn(&Call<'a>) -> f64) -> f64 {
        self.mean(BEFORE, &|request| {
            if !request.has(step) {
                return 0.0;
            }
            let changed_seconds = request.scaled_seconds(&|call| if call.step == step { factor(call) } else { 1.0 });
            let unchanged_seconds = request.scaled_seconds(&|_| 1.0);
            changed_seconds - unchanged_seconds
        })
    }
}
