//! Inputs that are sent again hit the provider's prompt cache. That is not a change in the application, and the saving
//! could hide one. So a check bills both recordings at the hit rates of the baseline.

use std::collections::BTreeMap;

use super::billing::PriceOf;
use super::comparison::RequestComparison;
use super::finding::StepMetric;
use super::sample::TIME;
use super::totals::Tolerances;
use crate::experiment::baseline::outcome::COMPLETED;
use crate::trace::workflow::{RequestRecord, RequestStep};

/// A rise of this size in some role's hit rate shows a warmer cache, even if the statistical test finds none.
const CLEARLY_WARMER: f64 = 0.1;

/// The sums over the replies of a role.
#[derive(Clone, Copy, Default)]
struct CacheUse {
    calls: f64,
    input: f64,
    read: f64,
    written: f64,
    written_for_an_hour: f64,
    written_for_12_hours: f64,
}

impl CacheUse {
    fn add(&mut self, step: &RequestStep) {
        let [read, written] = step.cache.unwrap_or_default();
        self.calls += 1.0;
        self.input += step.tokens().input() as f64;
        self.read += f64::from(read);
        self.written += f64::from(written);
        self.written_for_an_hour += f64::from(step.billing.cache_write_1h);
        self.written_for_12_hours += f64::from(step.billing.cache_write_12h);
    }

    fn hit_rate(&self) -> f64 {
        self.read / self.input.max(1.0)
    }

    /// Returns true if both the hit rate and the cached tokens per call have risen. A shorter prompt alone raises only
    /// the hit rate.
    fn is_warmer_than(&self, before: &CacheUse) -> bool {
        before.input > 0.0 && self.hit_rate() > before.hit_rate() && self.read / self.calls > before.read / before.calls
    }

    /// Divides the input of `step` into cache reads, cache writes and fresh tokens, in the proportions of these sums.
    fn apply_to(&self, step: &mut RequestStep) {
        let input = step.tokens().input() as f64;
        let part = |tokens: f64| (input * tokens / self.input) as u32;
        step.input = Some(input as u32);
        step.cache = Some([part(self.read), part(self.written)]);
        step.billing.cache_write_1h = part(self.written_for_an_hour);
        step.billing.cache_write_12h = part(self.written_for_12_hours);
    }
}

/// Compares a recording with its baseline. More cache hits on the same inputs do not count.
pub fn compare_resent(
    recordings: [&[RequestRecord]; 2],
    price_of: PriceOf<'_>,
    tolerances: &Tolerances,
) -> RequestComparison {
    let as_recorded = RequestComparison::new(recordings, price_of, tolerances);
    let mut copies = recordings.map(<[RequestRecord]>::to_vec);
    let roles = warmer_roles(&mut copies);

    let test_finds_more_hits =
        as_recorded.findings.iter().any(|finding| finding.metric == StepMetric::Cache && !finding.is_worse());
    let has_large_rise = roles.values().any(|[before, now]| now.hit_rate() - before.hit_rate() >= CLEARLY_WARMER);
    let is_warmer = !roles.is_empty() && (test_finds_more_hits || has_large_rise);
    // If no input was sent again, repetition cannot explain the hits.
    let has_only_new_inputs = as_recorded.has_inputs && as_recorded.pairs == 0;
    if has_only_new_inputs || !is_warmer {
        return as_recorded;
    }

    for step in copies.iter_mut().flatten().flat_map(RequestRecord::replies_mut) {
        if let Some([before, _]) = roles.get(&step.name) {
            before.apply_to(step);
        }
    }
    let mut comparison = RequestComparison::new([&copies[0], &copies[1]], price_of, tolerances);
    comparison.warmer_caches =
        roles.into_iter().map(|(role, both)| (role, both.map(|cache| cache.hit_rate()))).collect();
    discount_speed(&mut comparison);

    if comparison.is_repeat {
        // A repeat would leave the verdict to the simulated curves, but the new curve includes the cache's saving. So
        // the comparison of the requests must decide. The same requests completed, so failures need no bound.
        comparison.is_repeat = false;
        comparison.bounds.retain(|bound| bound.metric != COMPLETED);
    }
    comparison
}

/// Returns the cache use, before and now, of each role that now has more hits. The recordings are not changed; they
/// are mutable only because `replies_mut` requires that.
fn warmer_roles(recordings: &mut [Vec<RequestRecord>; 2]) -> BTreeMap<String, [CacheUse; 2]> {
    let mut roles: BTreeMap<String, [CacheUse; 2]> = BTreeMap::new();
    for (side, requests) in recordings.iter_mut().enumerate() {
        for step in requests.iter_mut().flat_map(RequestRecord::replies_mut) {
            roles.entry(step.name.clone()).or_default()[side].add(step);
        }
    }
    roles.retain(|_, [before, now]| now.is_warmer_than(before));
    roles
}

/// Drops the findings that follow from cached prompts being read faster.
fn discount_speed(comparison: &mut RequestComparison) {
    let RequestComparison { findings, warmer_caches, .. } = comparison;
    findings.retain(|finding| {
        let is_warmer =
            finding.step.as_ref().is_some_and(|step| warmer_caches.iter().any(|(role, _)| *role == step.name));
        let is_speedup = !finding.is_worse() && finding.metric == StepMetric::CallTime;
        !(is_warmer && is_speedup)
    });

    // If only a shorter total time is left, the cache is taken to explain that too.
    if findings.iter().all(|finding| finding.metric == StepMetric::Total(TIME) && !finding.is_worse()) {
        findings.clear();
    }
}
