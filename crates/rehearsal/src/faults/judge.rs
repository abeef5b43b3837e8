//! Judges a faulty run against the clean one.

use std::collections::{BTreeMap, BTreeSet};

use super::output::Output;
use super::verdict::{Behaviour, ChangedLine, Symptom, Untested, Verdict};
use super::words::Phrases;
use crate::replies::{Answer, FaultKind, LoggedCall};
use crate::runner::{Ending, Observation};

/// A request may be sent this often. More attempts usually come from retries within retries.
const MAX_ATTEMPTS: usize = 10;
/// A failed run discards its work if it keeps none of the replies that make up this share of the clean run's cost.
const MAX_LOST_SHARE: f64 = 0.5;
const LONG_TIMEOUT_SECONDS: f64 = 300.0;
/// The clock rounds the time of a reply.
const CLOCK_TOLERANCE_SECONDS: f64 = 0.001;

/// Returns the cost of a call, if its model has a price.
pub(super) type Price<'a> = &'a dyn Fn(&LoggedCall) -> Option<f64>;

/// A run as the stand-in and the hooks have seen it.
pub(super) struct SeenRun {
    pub(super) observation: Observation,
    /// The counts of the hooks. Only they know whether the program has waited for a reply, and read it.
    pub(super) successes: usize,
    pub(super) failures: usize,
}

impl SeenRun {
    pub(super) fn calls(&self) -> &[LoggedCall] {
        &self.observation.log.calls
    }

    /// Returns the calls whose whole reply was sent before the run ended.
    pub(super) fn finished(&self) -> impl Iterator<Item = &LoggedCall> {
        let end_s = self.observation.seconds + CLOCK_TOLERANCE_SECONDS;
        self.calls().iter().filter(move |call| call.answer == Answer::Whole && call.end_s <= end_s)
    }

    /// Returns true if the program has given up a call that would have succeeded.
    fn has_given_up(&self) -> bool {
        self.successes < self.calls().iter().filter(|call| call.answer == Answer::Whole).count()
    }

    /// Returns the replies that each request got. The prompt of a step's only call may change without any effect.
    fn replies_by_request(&self) -> BTreeMap<(&str, Option<u64>), BTreeSet<usize>> {
        let steps = count(self.finished().map(|call| &call.step));
        let mut replies: BTreeMap<_, BTreeSet<usize>> = BTreeMap::new();
        for call in self.finished() {
            let request = (steps[&call.step] > 1).then_some(call.id.request);
            replies.entry((call.step.as_str(), request)).or_default().insert(call.reply);
        }
        replies
    }
}

pub(super) fn count<T: Ord>(items: impl Iterator<Item = T>) -> BTreeMap<T, usize> {
    let mut counts = BTreeMap::new();
    for item in items {
        *counts.entry(item).or_default() += 1;
    }
    counts
}

fn outputs(runs: [&SeenRun; 2]) -> [Output<'_>; 2] {
    let replies = Phrases::from_replies(runs.iter().flat_map(|run| run.calls()).map(|call| call.text.as_str()));
    runs.map(|run| Output::new(&run.observation, &replies))
}

/// Returns a line of results that only one of two clean runs has.
pub(super) fn unstable_line(first: &SeenRun, second: &SeenRun) -> Option<ChangedLine> {
    let [first, second] = outputs([first, second]);
    first.first_change(&second).or_else(|| second.first_change(&first))
}

/// `is_stable` says whether two clean runs have the same output.
pub(super) fn judge(kind: FaultKind, clean: &SeenRun, is_stable: bool, run: &SeenRun, price: Price<'_>) -> Verdict {
    let Some(position) = run.observation.log.faulty else { return Verdict::untested(Untested::CallNotMade) };
    let comparison = Comparison { kind, clean, run, faulty: &run.calls()[position] };

    let mut verdict = match &run.observation.ending {
        Ending::TimeLimit(seconds) => return Verdict::untested(Untested::TimeLimit(*seconds)),
        Ending::EndlessRetries => return comparison.judge_endless_retries(),
        Ending::Stalled { quiet_seconds, places } => {
            let quiet_seconds = *quiet_seconds;
            let symptom = if kind == FaultKind::Hang && run.failures <= clean.failures && comparison.retry().is_none() {
                Symptom::WaitsForAnswer { quiet_seconds }
            } else {
                Symptom::Stalls { quiet_seconds, places: places.keys().cloned().collect() }
            };
            return Verdict::new(Behaviour::NeverEnds, vec![symptom]);
        }
        Ending::Exited(0) => comparison.judge_success(is_stable),
        Ending::Exited(code) => comparison.judge_failure(*code, price),
    };

    // Nearly every program mishandles these replies somehow.
    if kind.spoils_text() {
        verdict.symptoms.clear();
        return verdict;
    }
    verdict.symptoms.extend(comparison.repetition());
    verdict.symptoms.sort_by_key(Symptom::kind);
    if kind == FaultKind::Hang {
        let waited_s = comparison.retry().map(|retry| retry.start_s - comparison.faulty.start_s);
        verdict.long_timeout_s = waited_s.filter(|&seconds| seconds >= LONG_TIMEOUT_SECONDS);
    }
    verdict
}

struct Comparison<'a> {
    kind: FaultKind,
    clean: &'a SeenRun,
    run: &'a SeenRun,
    faulty: &'a LoggedCall,
}

impl Comparison<'_> {
    fn retry(&self) -> Option<&LoggedCall> {
        // An equal request may also be one of several votes, which the clean run has too.
        let is_equal = |call: &&LoggedCall| call.id.request == self.faulty.id.request;
        let usual = self.clean.calls().iter().filter(is_equal).count().max(1);
        self.run.calls().iter().filter(is_equal).nth(usual)
    }

    /// Returns true if the faulty call never got a whole reply, and no other call has taken its place.
    fn has_lost_reply(&self) -> bool {
        let is_equal = |call: &&LoggedCall| call.id.request == self.faulty.id.request;
        let [clean, now] = [self.clean, self.run].map(|run| run.finished().filter(is_equal).count());
        // The hooks count a truncated or empty reply as a success.
        let successes = self.run.successes.saturating_sub(usize::from(self.kind.spoils_text()));
        now < clean.max(1) && successes < self.clean.successes
    }

    fn judge_endless_retries(&self) -> Verdict {
        let attempts = self.most_attempts();
        // The limit would have ended, and with it the retries.
        let symptom = if self.kind == FaultKind::Limit {
            Symptom::SendsOften { attempts }
        } else {
            Symptom::RetriesForEver { attempts }
        };
        Verdict::new(Behaviour::NeverEnds, vec![symptom])
    }

    fn judge_success(&self, is_stable: bool) -> Verdict {
        let [clean, output] = outputs([self.clean, self.run]);
        // The program may have noted the failure in a database.
        let has_unread_file = self.run.observation.files.iter().any(|file| file.text.is_none());
        if self.has_lost_reply() {
            let warns = if self.kind == FaultKind::Empty {
                output.has_new_message_except_null(&clean)
            } else {
                output.has_new_message(&clean)
            };
            if warns {
                let mut verdict = Verdict::new(Behaviour::Warns, Vec::new());
                if self.kind.breaks_stream() && !self.faulty.text.is_empty() && output.has_reply(&self.faulty.text) {
                    verdict.doubtful_warning = output.only_changed_count(&clean);
                }
                return verdict;
            }
            let symptom = if self.kind.breaks_stream() { Symptom::HidesBrokenStream } else { Symptom::HidesFailure };
            return Verdict::new(Behaviour::Ignores, if has_unread_file { Vec::new() } else { vec![symptom] });
        }

        let mut verdict = Verdict::new(Behaviour::Recovers, Vec::new());
        if is_stable && self.has_same_replies() {
            verdict.symptoms.extend(self.changed_result(&clean, &output).map(Symptom::Differs));
            if verdict.symptoms.is_empty() && self.kind == FaultKind::Slow {
                verdict.doubtful_change = clean.first_change(&output);
            }
        }
        verdict
    }

    /// Equal requests may swap their replies, and a program that takes the fastest reply may choose another.
    fn has_same_replies(&self) -> bool {
        let replies = self.clean.replies_by_request();
        let is_unambiguous = replies.values().all(|replies| replies.len() == 1) && !self.clean.has_given_up();
        is_unambiguous && replies == self.run.replies_by_request()
    }

    fn changed_result(&self, clean: &Output<'_>, output: &Output<'_>) -> Option<ChangedLine> {
        if let Some(change) = clean.changed_result(output, self.kind.breaks_stream()) {
            return Some(change);
        }
        let mut replies = self.clean.finished().map(|call| &call.text);
        if !output.has_new_message(clean) && replies.any(|text| clean.has_reply(text) && !output.has_reply(text)) {
            return clean.first_change(output);
        }
        clean.doubled_line(output)
    }

    fn judge_failure(&self, code: i32, price: Price<'_>) -> Verdict {
        // A slow reply should change only the order. If it has met a timeout, `hang` tests that.
        let has_timed_out = self.kind == FaultKind::Slow && self.run.failures > self.clean.failures;
        let symptom = match self.kind {
            _ if has_timed_out => None,
            kind if kind.is_transient() => Some(Symptom::Crashes { code }),
            _ => self.discarded_work(price),
        };
        Verdict::new(Behaviour::Fails, symptom.into_iter().collect())
    }

    fn discarded_work(&self, price: Price<'_>) -> Option<Symptom> {
        let [clean, output] = outputs([self.clean, self.run]);
        // The results may be in a database, or may be figures that the program has taken from the replies.
        let has_unread_file = self.run.observation.files.iter().any(|file| file.text.is_none());
        if has_unread_file || clean.share_in(&output) > MAX_LOST_SHARE {
            return None;
        }

        let (kept, mut lost): (Vec<_>, Vec<_>) = self.run.finished().partition(|call| output.has_reply(&call.text));
        // A draft that the clean run does not show either may live on in a later reply.
        let later_replies = kept.iter().filter(|call| !call.text.is_empty());
        let last_start_s = later_replies.map(|call| call.start_s).fold(f64::NEG_INFINITY, f64::max);
        lost.retain(|call| call.end_s > last_start_s + CLOCK_TOLERANCE_SECONDS || clean.has_reply(&call.text));
        // A reply that was paid for twice is lost only once.
        let usual = count(self.clean.finished().map(|call| call.id.request));
        lost.retain(|call| usual.get(&call.id.request).is_none_or(|&calls| call.id.number < calls));

        let has_prices = self.clean.finished().chain(lost.iter().copied()).all(|call| price(call) > Some(0.0));
        let worth = |call: &LoggedCall| match price(call) {
            Some(cost) if has_prices => cost,
            _ => (f64::from(call.input_tokens) + f64::from(call.output_tokens)).max(1.0),
        };
        let share = lost.iter().copied().map(worth).sum::<f64>() / self.clean.finished().map(worth).sum::<f64>();
        (share > MAX_LOST_SHARE).then_some(Symptom::Discards { replies: lost.len(), share, has_prices })
    }

    fn repetition(&self) -> Option<Symptom> {
        let [usual, now] = [self.clean, self.run].map(|run| count(run.finished().map(|call| call.id.request)));
        let needed: usize = now.iter().map(|(request, &calls)| calls.min(*usual.get(request).unwrap_or(&calls))).sum();
        // A call that the program has cancelled is not finished work.
        let calls = now.values().sum::<usize>().min(self.run.successes).saturating_sub(needed);
        // A program may hedge against a slow call with a second one.
        if calls > 0 && self.kind != FaultKind::Slow {
            return Some(Symptom::PaysAgain { calls });
        }

        let attempts = self.most_attempts();
        (attempts > MAX_ATTEMPTS).then_some(Symptom::SendsOften { attempts })
    }

    /// Returns how often a refused request was sent, for each time that the clean run sends it.
    fn most_attempts(&self) -> usize {
        let [usual, now] = [self.clean, self.run].map(|run| count(run.calls().iter().map(|call| call.id.request)));
        let refused = self.run.calls().iter().filter(|call| matches!(call.answer, Answer::Refused(_)));
        let requests = refused.map(|call| call.id.request);
        requests.map(|request| now[&request] / usual.get(&request).unwrap_or(&1)).max().unwrap_or(0)
    }
}
