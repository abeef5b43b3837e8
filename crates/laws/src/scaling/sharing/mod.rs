//! Infers from recorded calls whether they slowed each other down on a shared model server.
//!
//! A call's *own work* is the time that it would have taken alone. Every candidate server, a number of slots with a
//! contention, implies an own work for each call. The best candidate is the one under which the calls' tokens best
//! predict their own work; the error of that prediction is the candidate's *misfit*.
//!
//! To bound the cost, only a few hundred calls are *judged*, that is, compared with their prediction.
//! docs/annex/servers.md describes the method.

mod own_work;

pub use own_work::TimedCall;

use std::collections::BTreeMap;

use self::own_work::{ServicePeriods, admission_order};
use crate::engine::math;
use crate::scaling::regression::least_squares::{Matrix, Theta, solve};
use crate::scaling::shared_server::SharedServer;
use crate::scaling::stats::quantile;

/// Contention is tried from 0 to 1 in this many steps.
const CONTENTION_STEPS: u32 = 20;
/// These contentions below the first step are tried too. They are typical of GPUs that batch their calls.
const SMALL_CONTENTIONS: [f64; 3] = [0.01, 0.02, 0.03];
/// The relative noise that even the right server leaves.
const NOISE: f64 = 0.03;
/// A server is plausible if the evidence against it, a likelihood ratio statistic, is below this limit.
const PLAUSIBLE_LIMIT: f64 = 4.0;
/// A slowdown is proven only if the misfit without sharing is this many times the best misfit. Slow spells and growing
/// prompts give smaller ratios, however many calls there are.
const PROOF_MISFIT_RATIO: f64 = 1.5;
/// A slowdown is proven only if the evidence against no sharing exceeds this limit. With it, 1 % of generated logs
/// without sharing get a server.
const PROOF_LIMIT: f64 = 6.0;
/// The prediction from tokens has this many coefficients, so this many calls add nothing to a proof.
const COEFFICIENTS: usize = 3;
/// A server that the user has stated is rejected only if the evidence against it reaches this limit.
const STATED_SERVER_LIMIT: f64 = 20.0;
/// Sharing is reported if it made the calls this many times slower. A limit of slots may be reported without that.
const LEAST_SLOWDOWN: f64 = 1.35;
/// A plausible server with at least this contention, or with one slot, keeps sharing from being ruled out.
const STRONG_CONTENTION: f64 = 0.5;
/// The most calls that are judged among the calls that overlapped others.
const MOST_JUDGED_OVERLAPPING: usize = 300;
/// The most calls that are judged among the calls that ran alone.
const MOST_JUDGED_ALONE: usize = 100;
/// With this many judged calls, slot counts between the powers of two are tried too.
const MANY_JUDGED: usize = 50;
/// A limit of slots is accepted outright if the misfit without sharing is this many times as large.
const QUEUE_MISFIT_RATIO: f64 = 2.0;
/// The quantile of the calls' loads that counts as the low load.
const LOW_LOAD_QUANTILE: f64 = 0.15;
/// The quantile of the calls' loads that counts as the high load.
const HIGH_LOAD_QUANTILE: f64 = 0.85;
/// A load is steady if the high load is less than this many times the low load.
const STEADY_RATIO: f64 = 1.5;
/// A steady load lasts for at least this many judged calls per concurrent caller.
const STEADY_CALLS_PER_CALLER: usize = 3;
/// An overlap of fewer seconds is attributed to rounding.
const LEAST_OVERLAP_SECONDS: f64 = 0.01;
/// The least predicted work in seconds, which keeps the logarithm of the prediction finite.
const LEAST_PREDICTED_WORK: f64 = 1e-3;

/// What recorded calls show of their server.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Sharing {
    /// The calls show that they shared this server.
    Shown(SharedServer),
    /// The calls show that they did not slow each other down much.
    RuledOut,
    /// The calls neither show sharing nor rule it out. The server is a pessimistic choice among those that they allow.
    Open(SharedServer),
}

/// Returns the seconds that calls, which are sorted by start, would have taken alone if they were recorded on `server`.
pub fn own_work(calls: &[TimedCall], server: SharedServer) -> Vec<f64> {
    ServicePeriods::new(calls, &admission_order(calls), server.slots).own_work(server.contention)
}

/// Returns the concurrency of calls, which are sorted by start: the number of calls under way that most of them did
/// not exceed. Returns `None` if no call took any time.
pub fn concurrency(calls: &[TimedCall]) -> Option<u32> {
    let timed: Vec<usize> = (0..calls.len()).filter(|&index| calls[index].end > calls[index].start).collect();
    if timed.is_empty() {
        return None;
    }
    let high_load = quantile(&sorted_loads(calls, &timed), HIGH_LOAD_QUANTILE);
    Some((high_load.round() as u32).max(1))
}

/// Returns the average number of calls that were under way during each of the `selected` calls, in ascending order.
fn sorted_loads(calls: &[TimedCall], selected: &[usize]) -> Vec<f64> {
    // With a contention of 1, a call's duration divided by its own work is the average number of calls under way.
    let work = own_work(calls, SharedServer { slots: None, contention: 1.0 });
    let mut loads: Vec<f64> =
        selected.iter().map(|&index| (calls[index].end - calls[index].start) / work[index]).collect();
    loads.sort_unstable_by(f64::total_cmp);
    loads
}

/// A server that was tried.
#[derive(Clone, Copy)]
struct TriedServer {
    server: SharedServer,
    misfit: f64,
}

/// The evidence of recorded calls on their server.
pub struct SharingFit {
    /// The calls near the start of the recording that are judged or that add to the load.
    calls: Vec<TimedCall>,
    /// The indices of `calls` in the order in which a server admits them.
    admission_order: Vec<usize>,
    /// The indices of the calls whose work is compared with its prediction.
    judged: Vec<usize>,
    /// True if most calls have token counts. Otherwise the work is predicted from the kind of each call.
    has_tokens: bool,
    /// The most calls under way at once.
    pub overlap: usize,
    /// The servers that were tried. The first has no sharing. Empty if the calls give no evidence.
    candidates: Vec<TriedServer>,
}

impl SharingFit {
    /// Tries a grid of servers on `calls`, which must be sorted by start.
    pub fn new(calls: &[TimedCall]) -> SharingFit {
        let calls_with_tokens = calls.iter().filter(|call| call.tokens.is_some()).count();
        let has_tokens = calls_with_tokens > calls.len() / 2;
        let (sample, mut judged) = sample_calls(calls);
        judged.retain(|&index| {
            let call = &sample[index];
            let lacks_tokens = has_tokens && call.tokens.is_none();
            call.end > call.start && !lacks_tokens
        });

        let mut fit = SharingFit {
            admission_order: admission_order(&sample),
            calls: sample,
            judged,
            has_tokens,
            overlap: most_at_once(calls),
            candidates: Vec::new(),
        };
        fit.candidates = fit.try_servers();
        fit
    }

    /// Computes the misfit of every combination of slots and contention.
    fn try_servers(&self) -> Vec<TriedServer> {
        let mut contentions = vec![0.0];
        contentions.extend(SMALL_CONTENTIONS);
        contentions.extend((1..=CONTENTION_STEPS).map(|step| f64::from(step) / f64::from(CONTENTION_STEPS)));

        let mut candidates = Vec::new();
        for slots in slot_counts(self.overlap, self.judged.len()) {
            let service = ServicePeriods::new(&self.calls, &self.admission_order, slots);
            // With one slot, no two calls are in service together, so contention has no effect.
            let tried = if slots == Some(1) { &contentions[..1] } else { &contentions[..] };
            for &contention in tried {
                let misfit = self.misfit(&service.own_work(contention));
                candidates.push(TriedServer { server: SharedServer { slots, contention }, misfit });
            }
        }
        candidates
    }

    /// Decides whether the calls show a shared server, rule one out, or leave the question open.
    pub fn sharing(&self) -> Sharing {
        let Some(best) = self.best() else {
            // Without evidence, assume the worst: concurrent calls gain nothing.
            return Sharing::Open(SharedServer { slots: None, contention: 1.0 });
        };
        let likely = self.likely_server();
        if self.shows_queue(best) || (likely.is_some() && self.proves_slowdown(best)) {
            return Sharing::Shown(best.server);
        }

        if let Some(server) = self.slowest(self.plausible_strong_servers().chain(likely)) {
            Sharing::Open(server)
        } else if self.has_steady_load() {
            Sharing::Open(SharedServer { slots: Some(self.overlap as u32), contention: 0.0 })
        } else {
            Sharing::RuledOut
        }
    }

    /// Returns the best server if it explains the calls notably better than no sharing does. That is less than a proof:
    /// about a tenth of the logs without sharing have such a server.
    pub fn likely_server(&self) -> Option<SharedServer> {
        let best = self.best()?;
        let unshared = self.candidates[0];

        let is_unshared_implausible = self.evidence_against(unshared.misfit) > PLAUSIBLE_LIMIT;
        let is_slowed = self.judged_work(unshared.server) > LEAST_SLOWDOWN * self.judged_work(best.server);
        (self.shows_queue(best) || (is_unshared_implausible && is_slowed)).then_some(best.server)
    }

    /// Returns true for a queue that explains most of the variation of many calls. It is real, even if few waited.
    fn shows_queue(&self, best: TriedServer) -> bool {
        let halves_misfit = self.candidates[0].misfit > QUEUE_MISFIT_RATIO * best.misfit;
        best.server.slots.is_some() && self.judged.len() >= MANY_JUDGED && halves_misfit
    }

    /// Returns true if chance is unlikely to make the best server fit this much better than no sharing. Without tokens,
    /// a call that was slowed down looks like a call with more to do, so nothing is proven.
    fn proves_slowdown(&self, best: TriedServer) -> bool {
        let ratio = self.candidates[0].misfit / best.misfit;
        let free_calls = self.judged.len().saturating_sub(COEFFICIENTS) as f64;
        self.has_tokens && ratio > PROOF_MISFIT_RATIO && free_calls * math::ln(ratio) > PROOF_LIMIT
    }

    /// Returns the total own work of the judged calls under a server.
    fn judged_work(&self, server: SharedServer) -> f64 {
        let work = self.own_work(server);
        self.judged.iter().map(|&index| work[index]).sum()
    }

    /// Returns the plausible servers that have one slot or strong contention.
    fn plausible_strong_servers(&self) -> impl Iterator<Item = SharedServer> {
        self.candidates
            .iter()
            // Without tokens, calls that were slowed down look like calls with more to do, so any server is plausible.
            .filter(|candidate| !self.has_tokens || self.evidence_against(candidate.misfit) < PLAUSIBLE_LIMIT)
            .map(|candidate| candidate.server)
            .filter(|server| server.slots == Some(1) || server.contention >= STRONG_CONTENTION)
    }

    /// Returns the server with the lowest throughput at the recorded overlap.
    fn slowest(&self, servers: impl Iterator<Item = SharedServer>) -> Option<SharedServer> {
        let calls = self.overlap as f64;
        servers.min_by(|a, b| a.speedup(calls).total_cmp(&b.speedup(calls)))
    }

    /// Returns true if nearly all calls overlapped with about equally many others. A server slows such calls down
    /// equally, so they show only that it can carry this load.
    fn has_steady_load(&self) -> bool {
        if self.judged.len() < STEADY_CALLS_PER_CALLER * self.overlap {
            return false;
        }

        let loads = sorted_loads(&self.calls, &self.judged);
        quantile(&loads, HIGH_LOAD_QUANTILE) < STEADY_RATIO * quantile(&loads, LOW_LOAD_QUANTILE)
    }

    /// Returns false if there is strong evidence that the calls were not recorded on this server.
    pub fn allows(&self, server: SharedServer) -> bool {
        if self.candidates.is_empty() {
            return true;
        }
        let misfit = self.misfit(&self.own_work(server));
        self.evidence_against(misfit) < STATED_SERVER_LIMIT
    }

    /// Returns the own work of every call in `calls` under a server.
    fn own_work(&self, server: SharedServer) -> Vec<f64> {
        ServicePeriods::new(&self.calls, &self.admission_order, server.slots).own_work(server.contention)
    }

    fn best(&self) -> Option<TriedServer> {
        self.candidates.iter().copied().min_by(|a, b| a.misfit.total_cmp(&b.misfit))
    }

    /// Returns the likelihood ratio statistic of the best server against a server with this misfit.
    fn evidence_against(&self, misfit: f64) -> f64 {
        self.best().map_or(0.0, |best| self.judged.len() as f64 * math::ln(misfit / best.misfit))
    }

    /// Returns the mean square of the logarithm of own work over predicted work, plus the square of `NOISE`.
    fn misfit(&self, own_work: &[f64]) -> f64 {
        let work: Vec<f64> = self.judged.iter().map(|&index| own_work[index]).collect();
        let calls = self.judged.iter().map(|&index| &self.calls[index]);
        let predicted = if self.has_tokens {
            let rows: Vec<Theta> =
                calls.filter_map(|call| call.tokens).map(|[input, output]| [1.0, input, output]).collect();
            predict_from_tokens(&rows, &work)
        } else {
            let kinds: Vec<u64> = calls.map(|call| call.kind).collect();
            predict_from_kinds(&kinds, &work)
        };

        let errors = work.iter().zip(predicted).map(|(actual, predicted)| math::ln(actual / predicted));
        errors.map(|error| error * error).sum::<f64>() / work.len() as f64 + NOISE * NOISE
    }
}

/// Returns the numbers of slots to try, beginning with no limit. Returns nothing if the calls give no evidence.
fn slot_counts(overlap: usize, judged: usize) -> Vec<Option<u32>> {
    if overlap <= 1 || judged == 0 {
        return Vec::new();
    }

    // If several candidates fit equally well, the earliest wins. One slot comes after the other powers of two.
    let mut limits = vec![2, 4, 8, 16, 32, 64, 1];
    if judged >= MANY_JUDGED {
        limits.extend([3, 5, 6, 10, 12]);
    }

    // A limit that the calls never exceeded has the same effect as no limit.
    let mut counts = vec![None];
    counts.extend(limits.into_iter().filter(|&slots| (slots as usize) < overlap).map(Some));
    counts
}

/// Returns the calls of the first busy periods of the server, and the indices of the calls among them to judge.
///
/// If a period has too many calls, the first to end are judged. The calls that overlap them are kept too, because they
/// add to the load.
fn sample_calls(calls: &[TimedCall]) -> (Vec<TimedCall>, Vec<usize>) {
    let mut sample = Vec::new();
    let mut judged = Vec::new();
    let mut overlapping_quota = MOST_JUDGED_OVERLAPPING;
    let mut alone_quota = MOST_JUDGED_ALONE;
    for period in busy_periods(calls) {
        let quota = if period.len() == 1 { &mut alone_quota } else { &mut overlapping_quota };
        if *quota == 0 {
            continue;
        }

        let last_judged_end = nth_end(period, period.len().min(*quota) - 1);
        for call in period.iter().filter(|call| call.start <= last_judged_end) {
            if call.end <= last_judged_end && *quota > 0 {
                judged.push(sample.len());
                *quota -= 1;
            }
            sample.push(*call);
        }
    }
    (sample, judged)
}

/// Splits calls, which are sorted by start, into busy periods. A period lasts for as long as the next call starts
/// before all earlier calls have ended.
fn busy_periods(calls: &[TimedCall]) -> Vec<&[TimedCall]> {
    let mut periods = Vec::new();
    let mut rest = calls;
    while let Some(first) = rest.first() {
        let mut busy_until = first.end;
        let mut length = 1;
        while length < rest.len() && rest[length].start < busy_until {
            busy_until = busy_until.max(rest[length].end);
            length += 1;
        }

        let (period, later) = rest.split_at(length);
        periods.push(period);
        rest = later;
    }
    periods
}

/// Returns the time at which the `rank`-th call ends, counted from 0 in the order of the ends.
fn nth_end(calls: &[TimedCall], rank: usize) -> f64 {
    // The bits of non-negative floats sort like the floats.
    let mut ends: Vec<u64> = calls.iter().map(|call| call.end.to_bits()).collect();
    ends.sort_unstable();
    f64::from_bits(ends[rank])
}

/// Returns the greatest number of calls that were under way at once, at least 1.
fn most_at_once(calls: &[TimedCall]) -> usize {
    let shortened_end = |call: &TimedCall| (call.end - LEAST_OVERLAP_SECONDS).max(call.start);
    // The bits of non-negative floats sort like the floats.
    let mut ends: Vec<u64> = calls.iter().map(|call| shortened_end(call).to_bits()).collect();
    ends.sort_unstable();

    let mut most = 1;
    for (index, call) in calls.iter().enumerate() {
        let started = index + 1;
        let ended = ends.partition_point(|&end| end <= call.start.to_bits());
        most = most.max(started.saturating_sub(ended));
    }
    most
}

/// Predicts each call's work as a linear function of its row: `[1, input tokens, output tokens]`.
fn predict_from_tokens(rows: &[Theta], work: &[f64]) -> Vec<f64> {
    let mean_work = work.iter().sum::<f64>() / work.len() as f64;
    let mut predicted = vec![mean_work; work.len()];
    // Each pass weights the calls by the previous prediction, which makes the errors relative.
    for _ in 0..2 {
        let (matrix, right_side) = normal_equations(rows, work, &predicted);
        let coefficients = solve_non_negative(&matrix, &right_side);
        predicted = rows.iter().map(|row| dot(row, &coefficients).max(LEAST_PREDICTED_WORK)).collect();
    }
    predicted
}

/// Returns the normal equations of a least-squares fit of `work` to `rows`, with each error divided by its scale.
fn normal_equations(rows: &[Theta], work: &[f64], scales: &[f64]) -> (Matrix, Theta) {
    let mut matrix = Matrix::default();
    let mut right_side = Theta::default();
    for ((row, actual), scale) in rows.iter().zip(work).zip(scales) {
        for i in 0..3 {
            let weighted_term = row[i] / (scale * scale);
            for j in 0..3 {
                matrix[i][j] += weighted_term * row[j];
            }
            right_side[i] += weighted_term * actual;
        }
    }
    (matrix, right_side)
}

/// Solves normal equations for every non-empty subset of the three terms. Returns the best solution without a negative
/// coefficient, or zeros if there is none.
fn solve_non_negative(matrix: &Matrix, right_side: &Theta) -> Theta {
    // The three bits of `mask` say which terms are dropped. The range excludes 0b111, which would drop all of them.
    let subsets = (0..0b111).map(|mask| [0b001, 0b010, 0b100].map(|bit| mask & bit != 0));
    // A solution lowers the sum of squares by its dot product with the right side.
    let explained = |coefficients: &Theta| dot(coefficients, right_side);
    subsets
        .filter_map(|dropped| solve(matrix, right_side, dropped))
        .filter(|coefficients| coefficients.iter().all(|&coefficient| coefficient >= 0.0))
        .max_by(|a, b| explained(a).total_cmp(&explained(b)))
        .unwrap_or_default()
}

fn dot(a: &Theta, b: &Theta) -> f64 {
    a[0] * b[0] + a[1] * b[1] + a[2] * b[2]
}

/// Predicts each call's work as the mean work of all calls of its kind.
fn predict_from_kinds(kinds: &[u64], work: &[f64]) -> Vec<f64> {
    let mut totals: BTreeMap<u64, (f64, f64)> = BTreeMap::new();
    for (&kind, actual) in kinds.iter().zip(work) {
        let (sum, count) = totals.entry(kind).or_default();
        *sum += actual;
        *count += 1.0;
    }
    kinds.iter().map(|kind| totals[kind]).map(|(sum, count)| sum / count).collect()
}
