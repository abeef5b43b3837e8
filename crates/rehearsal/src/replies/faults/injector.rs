//! Applies the fault of a run, and logs each call. It sees a call before the limiter does.

use std::collections::BTreeMap;

use super::damage;
use super::fault::{CallId, Fault, FaultKind, LIMIT_SECONDS};
use super::refusal::{BAD_REQUEST, Refusal, SERVER_ERROR};
use crate::recorder::Frame;
use crate::replies::file::ReplyFile;
use crate::replies::hash::digest;
use crate::replies::order::sort_key;
use crate::replies::pace::Piece;
use crate::replies::request::Request;

/// An error takes this long, so that an equal request that was sent at the same time is not taken for its retry.
const ERROR_SECONDS: f64 = 0.1;
const BURST_ERRORS: usize = 3;
/// A slow reply waits this long after another one, in which time the program can make its next call.
const SLOW_MARGIN_SECONDS: f64 = 0.05;
/// A program that still retries after a day never stops. Pauses that keep doubling would soon overflow its clock.
const MAX_RETRY_SECONDS: f64 = 86_400.0;
const STREAM_TYPES: [&str; 2] = ["text/event-stream", "application/x-ndjson"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    Whole,
    /// The call failed in the recording too.
    RecordedFailure,
    /// The fault has refused the call with this status.
    Refused(u16),
    /// The fault has removed a part of the reply, or all of its text.
    Damaged,
    Missing,
}

#[derive(Clone, Debug)]
pub struct LoggedCall {
    pub id: CallId,
    /// The recorded step whose reply it gets.
    pub step: String,
    /// The innermost frame of the program's own code.
    pub place: Option<Frame>,
    pub model: String,
    /// The number of the model's earlier turns in the conversation.
    pub turn: u32,
    /// The position of its reply in the file.
    pub reply: usize,
    pub answer: Answer,
    pub is_stream: bool,
    pub start_s: f64,
    /// When the answer is due, which may be after the end of the run.
    pub end_s: f64,
    /// The recorded tokens of its reply.
    pub input_tokens: u32,
    pub output_tokens: u32,
    /// The text that was sent.
    pub text: String,
}

#[derive(Clone, Debug, Default)]
pub struct CallLog {
    pub calls: Vec<LoggedCall>,
    /// The position of the call that got the fault.
    pub faulty: Option<usize>,
    /// True if the run was stopped because the program kept retrying.
    pub has_endless_retries: bool,
}

/// What the fault does to a call.
pub(in crate::replies) enum Effect {
    /// The call goes on to the limiter. If it gets a reply, pass this to [`Injector::log_reply`].
    Pass(LoggedCall),
    Refuse {
        refusal: Refusal,
        at_s: f64,
    },
    Ignore,
    /// The call at this position of the log gets a damaged copy of its reply.
    Damage(usize),
    Stop {
        refusals: usize,
    },
}

/// How the pieces of a reply are sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delivery {
    Normal,
    /// The connection is closed before the end of the body.
    Dropped,
    /// They wait for [`Injector::delay`].
    Late,
}

pub struct Injector {
    fault: Option<Fault>,
    call_time: f64,
    log: CallLog,
    /// The number of logged calls, and of refusals, with each request.
    counts: BTreeMap<u64, usize>,
    refusals: BTreeMap<u64, usize>,
    /// The exact hash of the faulty request, and when it was last refused. An equal one after that is its retry.
    last_refusal: Option<(u64, f64)>,
    errors: usize,
}

impl Injector {
    pub(in crate::replies) fn new(fault: Option<Fault>, call_time: f64) -> Injector {
        Injector {
            fault,
            call_time,
            log: CallLog::default(),
            counts: BTreeMap::new(),
            refusals: BTreeMap::new(),
            last_refusal: None,
            errors: 0,
        }
    }

    pub fn log(&self) -> &CallLog {
        &self.log
    }

    /// Decides on a request that would get the reply at this `position` of the file.
    pub(in crate::replies) fn see(
        &mut self,
        file: &ReplyFile,
        request: &Request,
        position: usize,
        now_s: f64,
    ) -> Effect {
        let call = self.describe(file, request, position, now_s);
        let Some(kind) = self.fault.as_ref().map(|fault| fault.kind) else { return Effect::Pass(call) };
        let is_target = self.is_target(&call);
        if is_target && kind != FaultKind::Slow {
            self.log.faulty = Some(self.log.calls.len());
        }

        let is_retry = self.last_refusal.is_some_and(|(exact, at_s)| exact == request.exact && now_s >= at_s);
        let fails = is_target || is_retry;
        let endpoint = &request.endpoint;
        let refusal = match kind {
            FaultKind::Error if is_target => Refusal::error(endpoint, SERVER_ERROR),
            FaultKind::Burst if fails && self.errors < BURST_ERRORS => Refusal::error(endpoint, SERVER_ERROR),
            FaultKind::Down if fails => Refusal::error(endpoint, SERVER_ERROR),
            FaultKind::Rejected if fails => Refusal::error(endpoint, BAD_REQUEST),
            FaultKind::Limit if self.log.faulty.is_some() && self.since_fault(now_s) < LIMIT_SECONDS => {
                Refusal::rate_limit(endpoint, LIMIT_SECONDS - self.since_fault(now_s))
            }
            FaultKind::Hang if is_target => {
                self.add(LoggedCall { answer: Answer::Missing, end_s: f64::INFINITY, ..call });
                return Effect::Ignore;
            }
            _ if is_target && (kind.breaks_stream() || kind.spoils_text()) => {
                return Effect::Damage(self.add(LoggedCall { answer: Answer::Damaged, ..call }));
            }
            _ => return Effect::Pass(call),
        };
        self.refuse(call, request, refusal)
    }

    fn describe(&self, file: &ReplyFile, request: &Request, position: usize, now_s: f64) -> LoggedCall {
        let reply = &file.replies[position];
        let step = file.step_of(reply);
        let hash = digest(&[step, &request.model, &String::from_utf8_lossy(&sort_key(&request.prompt.text))]);
        LoggedCall {
            id: CallId { request: hash, number: self.counts.get(&hash).copied().unwrap_or(0) },
            step: step.to_owned(),
            place: request.code.first().cloned(),
            model: reply.model.clone(),
            turn: request.turn,
            reply: position,
            answer: if reply.failed { Answer::RecordedFailure } else { Answer::Whole },
            is_stream: STREAM_TYPES.iter().any(|kind| reply.content_type.starts_with(kind)),
            start_s: now_s,
            end_s: now_s + reply.duration_s * self.call_time,
            input_tokens: reply.input_tokens,
            output_tokens: reply.output_tokens,
            text: String::new(),
        }
    }

    fn is_target(&self, call: &LoggedCall) -> bool {
        let Some(fault) = &self.fault else { return false };
        let can_apply = call.answer == Answer::Whole && (call.is_stream || !fault.kind.breaks_stream());
        self.log.faulty.is_none() && can_apply && call.step == fault.step && fault.call.is_none_or(|id| id == call.id)
    }

    fn since_fault(&self, now_s: f64) -> f64 {
        let faulty = self.log.faulty.and_then(|position| self.log.calls.get(position));
        faulty.map_or(0.0, |call| now_s - call.start_s)
    }

    fn refuse(&mut self, call: LoggedCall, request: &Request, refusal: Refusal) -> Effect {
        let now_s = call.start_s;
        let at_s = now_s + ERROR_SECONDS;
        let refusals = self.refusals.entry(call.id.request).or_default();
        *refusals += 1;
        let refusals = *refusals;
        self.errors += 1;
        // The clock rounds its times, so a retry may seem to come just before the refusal.
        self.last_refusal = Some((request.exact, now_s + ERROR_SECONDS / 2.0));
        self.add(LoggedCall { answer: Answer::Refused(refusal.status), end_s: at_s, ..call });

        let is_too_often = self.fault.as_ref().is_some_and(|fault| refusals >= fault.max_refusals);
        if is_too_often || self.since_fault(now_s) > MAX_RETRY_SECONDS {
            self.log.has_endless_retries = true;
            return Effect::Stop { refusals };
        }
        Effect::Refuse { refusal, at_s }
    }

    /// Logs a call that gets its recorded reply, and returns its position.
    pub(in crate::replies) fn log_reply(&mut self, call: LoggedCall) -> usize {
        // Only a slow call gets this far, because it must pass the limiter first.
        if self.is_target(&call) {
            self.log.faulty = Some(self.log.calls.len());
        }
        self.add(call)
    }

    fn add(&mut self, call: LoggedCall) -> usize {
        *self.counts.entry(call.id.request).or_default() += 1;
        self.log.calls.push(call);
        self.log.calls.len() - 1
    }

    /// Applies the fault to the reply of the logged call at this position, and logs the text that remains.
    pub(in crate::replies) fn deliver(&mut self, position: usize, pieces: &mut Vec<Piece>) -> Delivery {
        let call = &mut self.log.calls[position];
        let kind = if self.log.faulty == Some(position) { self.fault.as_ref().map(|fault| fault.kind) } else { None };
        match kind {
            Some(FaultKind::Cut | FaultKind::Dropped) => *pieces = damage::first_half(pieces),
            Some(FaultKind::Truncated) => *pieces = damage::truncated(pieces, call.is_stream),
            Some(FaultKind::Empty) => *pieces = damage::emptied(pieces, call.is_stream),
            _ => {}
        }
        call.text = damage::text(pieces);
        call.end_s = call.start_s + pieces.last().map_or(0.0, |piece| piece.at_s) * self.call_time;

        match kind {
            Some(FaultKind::Dropped) => Delivery::Dropped,
            Some(FaultKind::Slow) => Delivery::Late,
            _ => Delivery::Normal,
        }
    }

    /// Moves the slow reply behind all others that are due. Returns its new time, or `None` if it need not wait longer.
    pub fn delay(&mut self) -> Option<f64> {
        let position = self.log.faulty?;
        let others = self.log.calls.iter().enumerate().filter(|&(other, _)| other != position);
        let last_s = others.map(|(_, call)| call.end_s).reduce(f64::max)?;

        let slow = &mut self.log.calls[position];
        let end_s = (last_s + SLOW_MARGIN_SECONDS).min(slow.start_s + self.fault.as_ref()?.max_slow_seconds);
        if end_s <= slow.end_s {
            return None;
        }
        slow.end_s = end_s;
        Some(end_s)
    }
}
