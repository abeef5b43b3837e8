//! Finds tools and roles whose calls have become slower or faster, beyond what the model's provider explains.
//!
//! A role is a step of a request that calls a model. Its peers are the other roles that call the same model. The peers
//! show how the provider's speed has changed.
//!
//! A provider can be slower to the first token, in reading the prompt, or in decoding. Each of these affects all roles
//! of a model in a known proportion. Suppose that a peer with replies of 100 tokens loses 1 s per call. In a role with
//! replies of 600 tokens, a late first token then explains a loss of 1 s, and slow decoding a loss of 6 s. A role is
//! blamed only for the loss that exceeds all these explanations.

use std::collections::{BTreeMap, BTreeSet};

use super::finding::{Certainty, MIN_SECONDS, StepFinding, StepMetric};
use super::observed::{Call, log_seconds};
use super::permutation::{Evidence, PermutationTest};
use super::sample::RequestSample;
use super::shift::{BEFORE, NOW, Shift, Values};
use crate::engine::math;
use crate::scaling::stats::mean;

/// The speed of a tool or a role varies by up to this share from day to day, however many calls it makes.
pub(super) const DAY_TO_DAY: f64 = 0.2;
/// The mean time of a tool, which a few slow calls can raise, counts as changed only if it differs by at least this
/// share of the tool's usual time.
const MIN_CHANGE_OF_MEAN_TIME: f64 = 0.4;
/// A role must exceed the slowdown that its provider explains by this share.
const MARGIN_OVER_PROVIDER: f64 = 0.1;
/// A provider may have become faster by this share in one respect, such as decoding, and slower in another.
const HIDDEN_SPEEDUP: f64 = MARGIN_OVER_PROVIDER;
/// Beside a clearly faster peer, a role is suspected if its slowdown (a logarithm) is certainly above this value.
const LEAST_SLOWDOWN_BESIDE_FASTER_PEER: f64 = MARGIN_OVER_PROVIDER / 2.0;
/// A role that loses this share of a request's time is suspected without a test.
const SUSPECTED_LOSS: f64 = 0.1;
/// Reading this many uncached prompt tokens is assumed to take at most as long as the wait for the first token of a
/// reply to a short prompt.
const TOKENS_PER_FIRST_TOKEN_WAIT: f64 = 4000.0;
/// The usual standard deviation of the logarithm of a call's time.
const TIME_SPREAD: f64 = 0.3;
/// As the limit of `total_slowness`, this value includes every call.
const NO_TIME_LIMIT: f64 = f64::INFINITY;

/// The findings on speed.
#[derive(Default)]
pub(super) struct Speeds {
    pub(super) findings: Vec<StepFinding>,
    /// The seconds that roles seem to add to a request, beyond what their providers explain.
    pub(super) unexplained_seconds: f64,
    /// How much longer each model took for the same tokens, as a share.
    pub(super) model_slowdowns: Vec<(String, f64)>,
}

/// The calls of a tool, or of a role to one model.
struct StepSpeed<'a> {
    step: usize,
    model: &'a str,
    /// For each request, the mean of `Call::slowness` over these calls.
    slowness: Values,
    /// The change in `slowness`.
    shift: Shift,
    /// Mean seconds of a call, before and now.
    seconds: [f64; 2],
    /// The change in the logarithm of the ratio of these calls' total recorded time to their total nominal time. The
    /// nominal time allows for the length of a reply, so longer replies do not count as a rise.
    total_rise: f64,
    /// Like `total_rise`, but without the longest call of the new recording, or any call that is equally long.
    total_rise_without_longest: f64,
    /// The seconds that this step now contributes to a request.
    seconds_per_request: f64,
    sensitivity: Sensitivity,
}

/// How strongly a call is affected by each way in which a provider can slow down. Only the ratios between two roles
/// matter.
struct Sensitivity {
    first_token: f64,
    prompt_reading: f64,
    decoding: f64,
}

impl Sensitivity {
    /// Takes the mean tokens of a call, before and now.
    fn new(uncached_input: [f64; 2], output: [f64; 2]) -> Sensitivity {
        let [uncached_tokens, output_tokens] = [uncached_input, output].map(|[before, now]| f64::midpoint(before, now));
        Sensitivity {
            first_token: 1.0,
            prompt_reading: 1.0 + uncached_tokens.max(0.0) / TOKENS_PER_FIRST_TOKEN_WAIT,
            decoding: output_tokens.max(1.0),
        }
    }

    /// Returns the most seconds that this role's calls can lose for each second that the calls of `peer` lose.
    fn largest_ratio_to(&self, peer: &Sensitivity) -> f64 {
        let ratios = [
            self.first_token / peer.first_token,
            self.prompt_reading / peer.prompt_reading,
            self.decoding / peer.decoding,
        ];
        ratios.into_iter().fold(0.0, f64::max)
    }
}

/// The direction in which a role's speed has changed. A faster role is treated as a slower one with the recordings
/// swapped.
#[derive(Clone, Copy)]
enum Direction {
    Slower,
    Faster,
}

impl Direction {
    /// Returns the factor that makes a change in this direction positive.
    fn sign(self) -> f64 {
        match self {
            Direction::Slower => 1.0,
            Direction::Faster => -1.0,
        }
    }

    /// Returns the recording in which the role was faster.
    fn faster_side(self) -> usize {
        match self {
            Direction::Slower => BEFORE,
            Direction::Faster => NOW,
        }
    }

    /// Returns how far `speed` has moved in this direction, as a logarithm.
    fn change_of(self, speed: &StepSpeed<'_>) -> f64 {
        self.sign() * speed.shift.difference()
    }
}

/// Returns the calls of `step` to `model` that succeeded in one recording.
fn successful_calls<'s, 'a>(sample: &'s RequestSample<'a>, side: usize, step: usize, model: &str) -> Vec<&'s Call<'a>> {
    let calls = sample.side(side).flat_map(|request| request.calls_of(step));
    calls.filter(|call| call.model == model && !call.recorded.failed).collect()
}

impl<'a> StepSpeed<'a> {
    fn new(sample: &RequestSample<'a>, step: usize, model: &'a str) -> Option<StepSpeed<'a>> {
        let per_call =
            |value: fn(&Call<'_>) -> f64| sample.per_call(step, &|call| (call.model == model).then(|| value(call)));
        #[expect(
            clippy::redundant_closure_for_method_calls,
            reason = "the method is not generic over the lifetime of `Call`"
        )]
        let slowness = per_call(|call| call.slowness());
        let shift = Shift::of(&slowness, sample.pairing, TIME_SPREAD)?;
        let seconds = sample.means(&per_call(|call| call.recorded.seconds()))?;

        let uncached_input = sample.means(&per_call(|call| call.input.tokens - call.input.cached))?;
        let output = sample.means(&per_call(|call| call.output.tokens))?;
        let sensitivity = Sensitivity::new(uncached_input, output);

        let old = successful_calls(sample, BEFORE, step, model);
        let new = successful_calls(sample, NOW, step, model);
        let longest = new.iter().map(|call| call.recorded.seconds()).fold(0.0, f64::max);
        let slowness_before = total_slowness(&old, NO_TIME_LIMIT);
        let total_rise = total_slowness(&new, NO_TIME_LIMIT) - slowness_before;
        let total_rise_without_longest = total_slowness(&new, longest) - slowness_before;

        let seconds_per_request = new.iter().map(|call| call.share_s).sum::<f64>() / sample.compared[NOW].len() as f64;
        Some(StepSpeed {
            step,
            model,
            slowness,
            shift,
            seconds,
            total_rise,
            total_rise_without_longest,
            seconds_per_request,
            sensitivity,
        })
    }

    /// Returns the seconds per request that this role has lost beyond what its provider explains. Unlike a mean of
    /// logarithms, this gives rare stalls their full weight. Returns 0 if, without the longest call, the loss is within
    /// the day-to-day variation.
    fn lost_seconds(&self, roles: &[StepSpeed<'_>]) -> f64 {
        let peers = roles.iter().filter(|peer| peer.step != self.step);
        let limits = peers.map(|peer| {
            let largest_plausible_rise = peer.total_rise + peer.shift.half_width();
            self.explained_slowdown(peer, largest_plausible_rise, BEFORE)
        });
        let Some(explained_slowdown) = limits.reduce(f64::min) else { return 0.0 };

        let exceeds_daily_variation = self.total_rise_without_longest - explained_slowdown > math::ln(1.0 + DAY_TO_DAY);
        if !exceeds_daily_variation {
            return 0.0;
        }
        // This is the share of the role's present time that would remain if only the provider had slowed down.
        let explained_share = math::exp(explained_slowdown - self.total_rise);
        self.seconds_per_request * (1.0 - explained_share)
    }

    /// Returns `slowness` with the provider's part, a logarithm, subtracted from the new recording.
    fn slowness_beyond(&self, provider_slowdown: f64) -> Values {
        let [before, mut now] = self.slowness.clone();
        for value in now.iter_mut().flatten() {
            *value -= provider_slowdown;
        }
        [before, now]
    }

    /// Returns true if this role has become slower while `peer` has become clearly faster. A faster provider can hide
    /// most of a role's slowdown, and make its peers look improved.
    fn slows_while_peer_speeds_up(&self, peer: &StepSpeed<'_>) -> bool {
        let is_slower = self.shift.difference() > self.shift.half_width() + LEAST_SLOWDOWN_BESIDE_FASTER_PEER;
        let is_peer_faster = peer.shift.difference() + peer.shift.half_width() < -math::ln(1.0 + DAY_TO_DAY);
        is_slower && is_peer_faster
    }

    /// Returns the largest slowdown of this role that the provider explains, given the `slowdown` of another role,
    /// `peer`. Both slowdowns are logarithms. `side` is the index of the faster recording.
    fn explained_slowdown(&self, peer: &StepSpeed<'_>, slowdown: f64, side: usize) -> f64 {
        // A delay that is a given share of the peer's time can be `ratio` times that share of this role's time. The
        // role is always allowed at least the peer's share.
        let worst_case = self.sensitivity.largest_ratio_to(&peer.sensitivity);
        let ratio = (worst_case * peer.seconds[side] / self.seconds[side].max(MIN_SECONDS)).max(1.0);

        // A speedup in another respect may hide a part of the delay. That part is added before scaling, and is
        // subtracted again afterwards.
        let peer_rise = math::exp(slowdown) - 1.0;
        let explained_rise = ratio * (peer_rise + HIDDEN_SPEEDUP) - HIDDEN_SPEEDUP;
        math::ln(1.0 + explained_rise.max(0.0))
    }

    /// Returns the largest change of this role that the provider can be blamed for, and the peer that sets this limit
    /// by explaining least. Each peer's change is taken at the upper end of its interval. Returns `None` without peers.
    fn provider_limit<'r, 'p>(
        &self,
        roles: &'r [StepSpeed<'p>],
        direction: Direction,
    ) -> Option<(f64, &'r StepSpeed<'p>)> {
        let peers = roles.iter().filter(|peer| peer.step != self.step);
        let limits = peers.map(|peer| {
            let largest_plausible_change = direction.change_of(peer) + peer.shift.half_width();
            (self.explained_slowdown(peer, largest_plausible_change, direction.faster_side()), peer)
        });
        limits.min_by(|(a, _), (b, _)| a.total_cmp(b))
    }

    /// Returns true if this role's change exceeds what `peer` explains by more than the day-to-day variation. This
    /// compares the estimates alone, without their intervals.
    fn seems_changed(&self, peer: &StepSpeed<'_>, direction: Direction) -> bool {
        let explained = self.explained_slowdown(peer, direction.change_of(peer), direction.faster_side());
        direction.change_of(self) - explained > math::ln(1.0 + DAY_TO_DAY)
    }
}

/// Returns the logarithm of the recorded time divided by the nominal time, over the calls shorter than `max_seconds`
/// seconds.
fn total_slowness(calls: &[&Call<'_>], max_seconds: f64) -> f64 {
    let calls = calls.iter().filter(|call| call.recorded.seconds() < max_seconds);
    let recorded = calls.clone().map(|call| call.recorded.seconds()).sum();
    let nominal = calls.map(|call| call.nominal).sum();
    log_seconds(recorded) - log_seconds(nominal)
}

impl Speeds {
    pub(super) fn new(sample: &RequestSample<'_>, test: &mut PermutationTest) -> Speeds {
        let calls = sample.side(BEFORE).flat_map(|request| &request.calls).filter(|call| !call.recorded.failed);
        let steps: BTreeSet<(usize, &str)> = calls.map(|call| (call.step, call.model)).collect();
        let mut speeds = Speeds::default();
        let mut roles = BTreeMap::<&str, Vec<StepSpeed<'_>>>::new();
        for speed in steps.into_iter().filter_map(|(step, model)| StepSpeed::new(sample, step, model)) {
            // With the same replies, no change can be attributed to the provider.
            if sample.names[speed.step].is_tool || sample.is_exact() {
                speeds.findings.push(test_speed_directly(sample, test, &speed));
            } else {
                roles.entry(speed.model).or_default().push(speed);
            }
        }

        for (model, roles) in roles {
            speeds.add_model(sample, test, model, &roles);
        }
        speeds
    }

    /// Adds the findings on the `roles` of one model, and the slowdown of the model itself. That slowdown is the mean
    /// over the roles that have no change of their own, weighted by precision.
    fn add_model(
        &mut self,
        sample: &RequestSample<'_>,
        test: &mut PermutationTest,
        model: &str,
        roles: &[StepSpeed<'_>],
    ) {
        let mut slowdown = 0.0;
        let mut weights = 0.0;
        for role in roles {
            let has_changed = self.add_role(sample, test, role, roles);
            if !has_changed {
                let weight = 1.0 / (role.shift.error * role.shift.error);
                slowdown += weight * role.shift.difference();
                weights += weight;
            }
        }
        if weights > 0.0 {
            self.model_slowdowns.push((model.to_owned(), math::exp(slowdown / weights) - 1.0));
        }
    }

    /// Compares a role with the other roles of its model, and adds its finding. Returns true if the role itself seems
    /// to have changed.
    fn add_role(
        &mut self,
        sample: &RequestSample<'_>,
        test: &mut PermutationTest,
        role: &StepSpeed<'_>,
        roles: &[StepSpeed<'_>],
    ) -> bool {
        let direction = if role.shift.difference() < 0.0 { Direction::Faster } else { Direction::Slower };
        let is_slower = matches!(direction, Direction::Slower);
        let Some((provider_limit, peer)) = role.provider_limit(roles, direction) else { return false };

        let evidence = test_role_speed(test, role, direction.sign() * provider_limit);

        // The finding reports only the part of the change that the peer does not share.
        let own_change = direction.change_of(role) - direction.change_of(peer).max(0.0);
        let role_finding = slowdown_finding(sample, role, direction.sign() * own_change);
        let has_changed = role.seems_changed(peer, direction);
        if has_changed && is_slower {
            self.unexplained_seconds += role_finding.seconds;
        }

        // The test uses logarithms, which give rare stalls little weight. So a large loss is suspected without a test.
        let lost_seconds = role.lost_seconds(roles);
        let request_seconds = sample.mean(BEFORE, &|observed| observed.request.seconds());
        if lost_seconds > SUSPECTED_LOSS * request_seconds {
            let evidence = evidence.provided(is_slower);
            let seconds = role_finding.seconds.max(lost_seconds);
            self.findings.push(StepFinding { evidence, seconds, certainty: Certainty::Suspected, ..role_finding });
            return true;
        }

        let certainty = if role.slows_while_peer_speeds_up(peer) { Certainty::Suspected } else { Certainty::None };
        self.findings.push(StepFinding { evidence, certainty, ..role_finding });
        has_changed
    }
}

/// Adds a role's speed to the test. The change must exceed both the day-to-day variation and `provider_slowdown`, the
/// logarithm of the change that the provider explains.
fn test_role_speed(test: &mut PermutationTest, role: &StepSpeed<'_>, provider_slowdown: f64) -> Evidence {
    let excess = role.slowness_beyond(provider_slowdown);
    let beyond_daily_variation = test.add(&role.slowness, math::ln(1.0 + DAY_TO_DAY));
    let beyond_provider = test.add(&excess, math::ln(1.0 + MARGIN_OVER_PROVIDER));
    beyond_daily_variation.and(beyond_provider)
}

/// Tests a step whose time does not depend on a provider. The mean logarithm of the times shows a change that affects
/// all calls. The mean of the times themselves also shows a few very slow calls, which are called the tail.
fn test_speed_directly(sample: &RequestSample<'_>, test: &mut PermutationTest, speed: &StepSpeed<'_>) -> StepFinding {
    let overall = test.add(&speed.slowness, math::ln(1.0 + DAY_TO_DAY));
    let tail = if sample.is_exact() {
        Evidence::NONE
    } else {
        test.add(&sample.per_call(speed.step, &|call| Some(math::exp(call.slowness()))), MIN_CHANGE_OF_MEAN_TIME)
    };

    let seconds = seconds_added_by_rank(sample, speed);
    let agreeing_tail = tail.provided(tail.agrees_with(seconds));
    let evidence = overall.or(agreeing_tail);
    if evidence.agrees_with(seconds) {
        let name = Some(&sample.names[speed.step]);
        return StepFinding { seconds, ..StepFinding::new(name, StepMetric::CallTime, speed.seconds, evidence) };
    }

    // The estimate by rank does not have the direction of the evidence, so one factor for all calls is used instead.
    StepFinding { evidence, ..slowdown_finding(sample, speed, speed.shift.difference()) }
}

/// Estimates the seconds that a step's new speed adds to a request.
///
/// The calls of both recordings are ranked by slowness, and each old call is slowed like the new calls of the same
/// rank. A common factor would not do, because a parallel step hides a small delay but not a long one.
fn seconds_added_by_rank(sample: &RequestSample<'_>, speed: &StepSpeed<'_>) -> f64 {
    let [old, new] = [BEFORE, NOW].map(|side| {
        sample.slownesses(side, &|call| call.step == speed.step && call.model == speed.model && !call.recorded.failed)
    });

    // The address of the recorded call serves as its key.
    let mut factors = BTreeMap::new();
    for (rank, (old_slowness, call)) in old.iter().enumerate() {
        // The new calls at the same relative rank. Of 2 old and 6 new calls, old call 1 matches the new calls 3 to 5.
        let start = rank * new.len() / old.len();
        let end = ((rank + 1) * new.len() / old.len()).max(start + 1);
        let factor =
            mean(new[start..end].iter().map(|(new_slowness, _)| math::exp(new_slowness - old_slowness))).unwrap_or(0.0);
        factors.insert(std::ptr::from_ref(call.recorded), factor);
    }
    sample.effect_of(speed.step, &|call| factors.get(&std::ptr::from_ref(call.recorded)).copied().unwrap_or(1.0))
}

/// Returns the finding, without evidence, that a step has slowed down. `slowdown` is a logarithm.
fn slowdown_finding(sample: &RequestSample<'_>, speed: &StepSpeed<'_>, slowdown: f64) -> StepFinding {
    let factor = math::exp(slowdown);
    let seconds = sample.effect_of(speed.step, &|call| if call.model == speed.model { factor } else { 1.0 });
    let name = Some(&sample.names[speed.step]);
    StepFinding { seconds, ..StepFinding::new(name, StepMetric::CallTime, speed.seconds, Evidence::NONE) }
}
