//! Chooses the call that gets each fault: in each step, the one that ended first in the clean run.
//!
//! In a conversation, a later turn is preferred. It runs the same code, and also has finished turns to lose.

use std::collections::BTreeSet;

use super::findings::Skip;
use super::judge::{SeenRun, count};
use crate::replies::{Answer, Fault, FaultKind, LoggedCall};

/// A program that sends one request this often is taken to retry for ever.
const ENDLESS_ATTEMPTS: usize = 60;
/// A slow reply takes at most this many times as long as the longest clean one, or else these seconds. That is enough
/// to change the order, and shorter than a sensible timeout.
const SLOW_FACTOR: f64 = 3.0;
const SLOW_SECONDS: f64 = 10.0;

/// The faults that the user has asked for. A kind without a step stands for all steps.
#[derive(Clone, Debug, Default)]
pub struct Selection(pub Vec<(FaultKind, Option<String>)>);

impl Selection {
    fn has(&self, kind: FaultKind, step: &str) -> bool {
        self.0.iter().any(|(selected, only)| *selected == kind && only.as_deref().is_none_or(|only| only == step))
    }
}

#[derive(Default)]
pub(super) struct Plan {
    /// By kind, and then in the order in which the steps start.
    pub(super) faults: Vec<Fault>,
    pub(super) skipped: Vec<(FaultKind, Skip)>,
    pub(super) unstable_steps: Vec<String>,
}

impl Plan {
    /// `second` is another clean run, which shows whether the prompts repeat.
    pub(super) fn new(selection: &Selection, clean: &SeenRun, second: &SeenRun, has_real_clock: bool) -> Plan {
        let most_equal_calls = count(clean.calls().iter().map(|call| call.id.request)).into_values().max();
        let longest_s = clean.finished().map(|call| call.end_s - call.start_s).fold(0.0, f64::max);
        let mut seen = BTreeSet::new();
        let steps: Vec<&str> = clean.finished().map(|call| &*call.step).filter(|step| seen.insert(*step)).collect();

        let mut plan = Plan::default();
        for kind in FaultKind::ALL.into_iter().filter(|kind| selection.0.iter().any(|(other, _)| other == kind)) {
            let planned = plan.faults.len();
            let mut reason = Skip::NoCall;
            for &step in steps.iter().filter(|step| selection.has(kind, step)) {
                match target(kind, step, [clean, second], has_real_clock) {
                    Ok(call) => {
                        let is_stable = second.calls().iter().any(|other| other.id == call.id);
                        if !is_stable && !plan.unstable_steps.contains(&call.step) {
                            plan.unstable_steps.push(call.step.clone());
                        }
                        plan.faults.push(Fault {
                            kind,
                            step: step.to_owned(),
                            call: is_stable.then_some(call.id),
                            max_refusals: ENDLESS_ATTEMPTS * most_equal_calls.unwrap_or(1),
                            max_slow_seconds: SLOW_SECONDS.max(SLOW_FACTOR * longest_s),
                        });
                    }
                    Err(skip) => reason = skip,
                }
            }
            if plan.faults.len() == planned {
                plan.skipped.push((kind, reason));
            }
        }
        plan
    }
}

fn target<'a>(
    kind: FaultKind,
    step: &str,
    [clean, second]: [&'a SeenRun; 2],
    has_real_clock: bool,
) -> Result<&'a LoggedCall, Skip> {
    let failures = clean.calls().iter().filter(|call| call.answer == Answer::RecordedFailure);
    let failed: BTreeSet<u64> = failures.map(|call| call.id.request).collect();
    let mut calls: Vec<&LoggedCall> = clean.finished().filter(|call| call.step == step).collect();
    let first_turn = calls.iter().map(|call| call.turn).min().unwrap_or(0);
    let repeated: BTreeSet<u64> = second.calls().iter().map(|call| call.id.request).collect();
    let rank = |call: &LoggedCall| {
        // A request that failed in the recording has already used up some of its retries.
        let has_failed = failed.contains(&call.id.request);
        let is_later_turn = call.turn > first_turn && repeated.contains(&call.id.request);
        (has_failed, !is_later_turn)
    };
    calls.sort_by(|one, other| rank(one).cmp(&rank(other)).then(one.end_s.total_cmp(&other.end_s)));

    let mut calls = calls.into_iter();
    match kind {
        FaultKind::Hang if has_real_clock => Err(Skip::RealClock),
        FaultKind::Slow => calls.find(|call| runs_beside_another(call, clean)).ok_or(Skip::NoOtherCall),
        _ if kind.breaks_stream() => calls.find(|call| call.is_stream).ok_or(Skip::NoStream),
        _ if kind.spoils_text() => calls.find(|call| !call.text.is_empty()).ok_or(Skip::NoText),
        _ => calls.next().ok_or(Skip::NoCall),
    }
}

/// Returns true if another call is still open when this one ends.
fn runs_beside_another(call: &LoggedCall, clean: &SeenRun) -> bool {
    // The next call may seem to start just before this one ends, because the clock rounds its times.
    let before_end_s = call.end_s - (call.end_s - call.start_s) / 100.0;
    clean.calls().iter().any(|other| other.id != call.id && other.start_s < before_end_s && other.end_s >= call.end_s)
}
