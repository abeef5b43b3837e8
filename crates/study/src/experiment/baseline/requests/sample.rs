//! The requests of two recordings, paired by their input and prepared for statistical tests.
//!
//! A step is a role (which calls a model) or a tool. Besides its recorded time, each call gets a standard time, which
//! depends only on its model and the length of its reply. A provider that is slower today does not change that time.
//!
//! A reply is a model call that was answered.

use super::finding::StepName;
use super::observed::{Call, INPUT, OUTPUT, Observed, SHORTEST_SECONDS, add_pair};
use super::pairing::{compared_indices, pair_requests};
use super::renames::renamed_steps;
use super::shift::{BEFORE, NOW, Pairing, Shift, Values};
use crate::engine::{OrderBy, SortedMap, SortedSet};
use crate::record::MAKESPAN_KEY;
use crate::scaling::stats::mean;
use crate::team::model_name;
use crate::team::prices::ModelPrices;
use crate::trace::TokenUsage;
use crate::trace::workflow::{RequestRecord, RequestStep, Schedule, SpeedFit};

/// Returns the prices of a model.
#[doc(hidden)]
pub type PriceOf<'a> = &'a dyn Fn(&str) -> Option<ModelPrices>;

/// The name of the metric for the time of a whole request.
pub(super) const TIME: &str = MAKESPAN_KEY;
/// The name of the metric for the cost of a whole request.
pub(super) const COST: &str = "cost";
/// The cost of a role is unknown if more than this share of its replies lacks token counts, or lacks a price.
pub(super) const MOST_UNCOUNTED: f64 = 0.2;

/// Two recordings. Each pair of values is `[before, now]`, and `side` is an index into such a pair.
pub(super) struct RequestSample<'a> {
    /// The roles and tools of both recordings, in order of first appearance.
    pub(super) names: Vec<StepName>,
    /// All requests of each recording, including the failed ones and those without a partner.
    pub(super) all: [Vec<Observed<'a>>; 2],
    /// How the requests of the two recordings belong together.
    pub(super) pairing: Pairing,
    /// Indices of the requests that belong together.
    pub(super) pairs: Vec<[usize; 2]>,
    /// Indices of the completed requests; with pairs, of those that completed in both recordings.
    pub(super) compared: [Vec<usize>; 2],
    /// True if some call has a price.
    pub(super) has_prices: bool,
    /// The models whose calls are compared by their tokens.
    pub(super) unpriced: SortedSet<&'a str>,
    /// The roles that have a price in only one recording. They are compared by their tokens.
    pub(super) priced_once: Vec<String>,
    /// The prices of ordinary input and output, for each model that has them.
    pub(super) rates: SortedMap<&'a str, [f64; 2]>,
    /// Former and present names.
    pub(super) renamed: Vec<[StepName; 2]>,
    /// The roles whose cost is unknown, with the shares of their replies that lack token counts.
    pub(super) uncounted: Vec<(String, [f64; 2])>,
}

/// Numbers the roles and tools in order of first appearance.
struct StepIndex<'a, 'r> {
    names: Vec<StepName>,
    /// Indices into `names`, by name and by whether the step is a tool.
    indices: SortedMap<(&'a String, bool), usize>,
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

        let mut steps = StepIndex { names: Vec::new(), indices: SortedMap::new(), renamed: &renamed };
        let [old, new] = schedules;
        let all = [steps.observe(recordings[BEFORE], old), steps.observe(recordings[NOW], new)];

        let (pairing, pairs) = pair_requests(&all);
        let compared = [BEFORE, NOW].map(|side| compared_indices(recordings, pairing, &pairs, side));

        let mut sample = RequestSample {
            names: steps.names,
            all,
            pairing,
            pairs,
            compared,
            has_prices: false,
            unpriced: SortedSet::new(),
            priced_once: Vec::new(),
            rates: SortedMap::new(),
            renamed,
            uncounted: Vec::new(),
        };
        sample.merge_aliases(price_of);
        sample.bill(price_of);
        sample.drop_one_sided_prices();
        sample.fill_in_missing_tokens();
        sample.list_uncounted_roles();
        sample.set_standard_times();
        sample.set_exposures();
        sample
    }

    /// Treats names such as `gpt-4.1`, `openai/gpt-4.1` and `gpt-4.1-2025-04-14` as one model if they have the same
    /// prices. Also stores the prices of each model in `rates`.
    fn merge_aliases(&mut self, price_of: PriceOf<'_>) {
        let mut first_names: SortedMap<&str, &str> = SortedMap::new();
        for call in self.all.iter_mut().flatten().flat_map(|request| &mut request.calls) {
            let model = call.model;
            if !first_names.contains_key(model) {
                let prices = price_of(model);
                if let Some(prices) = &prices {
                    let ordinary = prices.at(0, 0.0);
                    self.rates.insert(model, [ordinary.input, ordinary.output]);
                }
                let is_same_model = |other: &str| is_alias(other, model, prices.is_some()) && price_of(other) == prices;
                let first_name = first_names.values().copied().find(|other| is_same_model(other));
                first_names.insert(model, first_name.unwrap_or(model));
            }
            call.model = first_names[model];
        }
    }

    /// Returns the `TIME` or the `COST` of a request. The cost is in tokens if no call has a price.
    ///
    /// If both recordings have the same replies, the time is the recorded one. Otherwise it is computed from the
    /// standard times of the calls, with gaps that stretch along with the calls.
    pub(super) fn total(&self, request: &Observed<'_>, metric: &str) -> f64 {
        if metric == TIME {
            if self.is_exact() {
                return request.request.seconds();
            }
            let [_with_recorded_gaps, stretched_seconds] = request.seconds_with(|call| call.standard);
            return stretched_seconds;
        }
        if self.has_prices { request.sum(|call| call.cost) } else { request.sum(|call| call.unpriced) }
    }

    /// Sets the tokens and the cost of each call.
    fn bill(&mut self, price_of: PriceOf<'_>) {
        let mut prices_by_model = SortedMap::new();
        for call in self.all.iter_mut().flatten().flat_map(|request| &mut request.calls) {
            let step = call.recorded;
            let embeddings =
                step.embeddings.iter().map(|(model, tokens)| (model.as_str(), TokenUsage::of_embedding(*tokens)));
            // A call is billed for its embeddings and, unless it is a tool, for its own tokens.
            let reply = (!step.tool).then(|| (call.model(), step.tokens()));
            for (model, usage) in embeddings.chain(reply) {
                let tokens = [usage.input() as f64, usage.output as f64];
                let listed = prices_by_model.entry(model).or_insert_with(|| price_of(model));
                add_pair(&mut call.tokens, tokens);
                if usage.input() + usage.output == 0 {
                    continue;
                }

                if let Some(prices) = listed.as_ref().and_then(|listed| usage.prices(listed)) {
                    let [fresh, written, cached, output] = prices.bill(usage.billed()).map(|(_, cost)| cost);
                    add_pair(&mut call.cost, [fresh + written + cached, output]);
                    self.has_prices = true;
                } else {
                    add_pair(&mut call.unpriced, tokens);
                    self.unpriced.insert(model);
                }
            }
        }
    }

    /// Counts a role in tokens if only one recording has its price, so that a lost price does not look like a saving.
    fn drop_one_sided_prices(&mut self) {
        // By step and side, the replies that have tokens, and how many of them lack a price.
        let mut replies = vec![[ReplyCount::default(); 2]; self.names.len()];
        for (side, requests) in self.all.iter().enumerate() {
            let calls = requests.iter().flat_map(|request| &request.calls);
            for call in calls.filter(|call| call.is_reply_with_tokens()) {
                let lacks_price = !self.rates.contains_key(call.model);
                replies[call.step][side].add(lacks_price);
            }
        }

        for (step, [old, new]) in replies.into_iter().enumerate() {
            let is_priced_only_before = old.has_replies_and_none_lacking() && new.lacks_many();
            let is_priced_only_now = new.has_replies_and_none_lacking() && old.lacks_many();
            if is_priced_only_before || is_priced_only_now {
                self.priced_once.push(self.names[step].name.clone());
                let calls = self.all.iter_mut().flatten().flat_map(|request| &mut request.calls);
                for call in calls.filter(|call| call.step == step) {
                    call.cost = [0.0; 2];
                    call.unpriced = call.tokens;
                }
            }
        }

        if !self.priced_once.is_empty() {
            let mut calls = self.all.iter().flatten().flat_map(|request| &request.calls);
            self.has_prices = calls.any(|call| call.cost[INPUT] + call.cost[OUTPUT] > 0.0);
        }
    }

    /// Gives a reply without token counts the mean of its role in both recordings, so that it does not look like a
    /// saving.
    fn fill_in_missing_tokens(&mut self) {
        let sums = self.sum_known_usage();
        for call in self.all.iter_mut().flatten().flat_map(|request| &mut request.calls) {
            let lacks = call.lacks_tokens();
            for part in [INPUT, OUTPUT] {
                if lacks[part] {
                    sums[call.step][part].assign_means(call, part);
                }
            }
        }
    }

    /// Sums the usage of the replies that have token counts, by step and then by [`INPUT`] and [`OUTPUT`].
    fn sum_known_usage(&self) -> Vec<[UsageSums; 2]> {
        let mut sums = vec![[UsageSums::default(); 2]; self.names.len()];
        let calls = self.all.iter().flatten().flat_map(|request| &request.calls);
        for call in calls.filter(|call| call.recorded.is_reply()) {
            let lacks = call.lacks_tokens();
            for part in [INPUT, OUTPUT] {
                if !lacks[part] {
                    sums[call.step][part].add(call, part);
                }
            }
        }
        sums
    }

    /// Lists the roles whose cost is unknown, because too many of their replies lack token counts.
    fn list_uncounted_roles(&mut self) {
        // By step and side, the replies and how many of them lack a token count.
        let mut replies = vec![[ReplyCount::default(); 2]; self.names.len()];
        for (side, requests) in self.all.iter().enumerate() {
            for call in requests.iter().flat_map(|request| &request.calls).filter(|call| call.recorded.is_reply()) {
                let [lacks_input, lacks_output] = call.lacks_tokens();
                replies[call.step][side].add(lacks_input || lacks_output);
            }
        }

        for (step, [old, new]) in self.names.iter().zip(replies) {
            // A role that only one recording has gets the same share on both sides.
            let share_before = if old.all > 0 { old.lacking_share() } else { new.lacking_share() };
            let share_now = if new.all > 0 { new.lacking_share() } else { old.lacking_share() };
            if share_before.max(share_now) > MOST_UNCOUNTED {
                self.uncounted.push((step.name.clone(), [share_before, share_now]));
            }
        }
    }

    /// Sets the standard and the nominal time of each call. Both recordings count alike, so neither is favoured.
    fn set_standard_times(&mut self) {
        let mut replies: SortedMap<&str, Vec<(f64, f64)>> = SortedMap::new();
        for call in self.all.iter().flatten().flat_map(|request| &request.calls).filter(|call| call.recorded.is_reply())
        {
            replies.entry(call.model()).or_default().push((call.tokens[OUTPUT], call.recorded.seconds()));
        }
        let fits: SortedMap<&str, Option<SpeedFit>> =
            replies.iter().map(|(model, replies)| (*model, SpeedFit::of(replies))).collect();

        let typical_seconds = self.mean_step_seconds();
        let calls = self.all.iter_mut().flatten().flat_map(|request| &mut request.calls);
        for call in calls.filter(|call| !call.recorded.failed) {
            if call.recorded.tool {
                call.nominal = typical_seconds[call.step];
            } else if let Some(fit) = fits[call.model()] {
                call.standard = fit.seconds(call.tokens[OUTPUT]);
                call.nominal = call.standard;
            }
        }
    }

    /// Returns the mean time of each step's calls that succeeded.
    fn mean_step_seconds(&self) -> Vec<f64> {
        let mut total_seconds = vec![0.0; self.names.len()];
        let mut call_counts = vec![0.0; self.names.len()];
        for call in self.all.iter().flatten().flat_map(|request| &request.calls).filter(|call| !call.recorded.failed) {
            total_seconds[call.step] += call.recorded.seconds();
            call_counts[call.step] += 1.0;
        }

        let means = total_seconds.into_iter().zip(call_counts).map(|(seconds, calls)| seconds / f64::max(calls, 1.0));
        means.map(|seconds| seconds.max(SHORTEST_SECONDS)).collect()
    }

    /// Sets the exposure of calls. All calls of a step are given the same time, so that only their order matters.
    fn set_exposures(&mut self) {
        let typical_seconds = self.mean_step_seconds();
        let requests = self.all.iter_mut().flatten();
        for request in requests.filter(|request| request.schedule.steps.iter().any(|step| step.is_parallel)) {
            let seconds: Vec<f64> = request.calls.iter().map(|call| typical_seconds[call.step]).collect();
            let shares = request.schedule.gaps(&seconds).map(|gaps| request.schedule.shares(&gaps, &seconds));
            for (index, call) in request.calls.iter_mut().enumerate() {
                if request.schedule.steps[index].is_parallel {
                    call.exposure = shares.each_ref().map(|shares| shares[index] / seconds[index]);
                }
            }
        }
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

    /// Like [`side`](Self::side), with the failed requests and their partners.
    pub(super) fn with_failed(&self, side: usize) -> Vec<&Observed<'a>> {
        if self.pairing == Pairing::None {
            return self.all[side].iter().collect();
        }
        self.pairs.iter().map(|pair| &self.all[side][pair[side]]).collect()
    }

    /// Returns the chosen calls of a side with their slowness, the fastest first.
    pub(super) fn slownesses(&self, side: usize, is_chosen: &dyn Fn(&Call<'a>) -> bool) -> Vec<(f64, &Call<'a>)> {
        let calls = self.side(side).flat_map(|request| &request.calls).filter(|call| is_chosen(call));
        let mut calls: Vec<_> = calls.map(|call| (call.slowness(), call)).collect();
        calls.order_by(|(a, _), (b, _)| a.total_cmp(b));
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

/// Sums over the input, or over the output, of a role's replies.
#[derive(Clone, Copy, Default)]
struct UsageSums {
    replies: f64,
    tokens: f64,
    cost: f64,
    unpriced: f64,
    cached: f64,
}

impl UsageSums {
    /// Adds the [`INPUT`] or the [`OUTPUT`] of a reply.
    fn add(&mut self, call: &Call<'_>, part: usize) {
        self.replies += 1.0;
        self.tokens += call.tokens[part];
        self.cost += call.cost[part];
        self.unpriced += call.unpriced[part];
        self.cached += call.cached;
    }

    /// Overwrites the [`INPUT`] or the [`OUTPUT`] of a call with the means of the summed replies.
    fn assign_means(&self, call: &mut Call<'_>, part: usize) {
        let replies = self.replies.max(1.0);
        call.tokens[part] = self.tokens / replies;
        call.cost[part] = self.cost / replies;
        call.unpriced[part] = self.unpriced / replies;
        if part == INPUT {
            call.cached = self.cached / replies;
        }
    }
}

/// A count of replies, and of those among them that lack a price or a token count, whichever the caller is counting.
#[derive(Clone, Copy, Default)]
struct ReplyCount {
    all: u32,
    lacking: u32,
}

impl ReplyCount {
    fn add(&mut self, lacks: bool) {
        self.all += 1;
        self.lacking += u32::from(lacks);
    }

    fn has_replies_and_none_lacking(self) -> bool {
        self.all > 0 && self.lacking == 0
    }

    fn lacks_many(self) -> bool {
        f64::from(self.lacking) > MOST_UNCOUNTED * f64::from(self.all)
    }

    fn lacking_share(self) -> f64 {
        f64::from(self.lacking) / f64::from(self.all.max(1))
    }
}

/// Returns true if two names mean the same model. Without a price the provider must match too, because another provider
/// may charge anything.
fn is_alias(other: &str, model: &str, has_price: bool) -> bool {
    if has_price { model_name::is_same(other, model) } else { model_name::undated(other) == model_name::undated(model) }
}
