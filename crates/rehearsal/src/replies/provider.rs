//! Decides how the stand-in answers each call of one run.

use std::collections::BTreeMap;

use super::chooser::Chooser;
use super::file::{ReplyFile, Run};
use super::limiter::{Demand, Limiter, TypedLimits};
use super::mismatch::Mismatch;
use super::request::Request;
use crate::trace::recorder::{RehearsedSteps, ReplyMatch};

/// A program that makes this many times the recorded calls is probably in a loop that no recorded reply ends.
const MAX_CALLS_PER_REPLY: usize = 100;

/// The answer to a call. The headers state the rate limits.
#[derive(Debug)]
pub enum Decision {
    /// The reply at this position in the file.
    Reply {
        position: usize,
        matched: ReplyMatch,
        headers: Vec<(String, String)>,
    },
    RateLimited {
        wait_s: f64,
        headers: Vec<(String, String)>,
    },
    NoReply(Mismatch),
    /// The program has made more than `limit` calls.
    TooManyCalls {
        limit: usize,
    },
}

/// How the provider behaves in one run.
#[derive(Clone, Debug)]
pub struct RunConditions {
    pub size: u32,
    /// The limits that replace the stated ones.
    pub limits: Option<TypedLimits>,
    /// The factor on the recorded times of every reply.
    pub call_time: f64,
    /// Decides the order in which replies are drawn. Zero is the recorded order.
    pub seed: u64,
}

impl RunConditions {
    pub fn as_recorded(size: u32) -> RunConditions {
        RunConditions { size, limits: None, call_time: 1.0, seed: 0 }
    }

    /// Returns true if the provider is faster, slower or otherwise limited than the recorded one.
    pub fn changes_provider(&self) -> bool {
        self.limits.is_some() || (self.call_time - 1.0).abs() > f64::EPSILON
    }
}

/// The state of the provider that the stand-in plays.
pub struct Provider {
    chooser: Chooser,
    /// The limiter of all models, which replaces the stated ones.
    typed: Option<Limiter>,
    stated: BTreeMap<String, Limiter>,
    call_time: f64,
    answered: usize,
    planned_s: f64,
}

impl Provider {
    pub fn new(file: &ReplyFile, conditions: &RunConditions) -> Provider {
        let stated = file.header.limits.iter().map(|(model, limits)| (model.clone(), Limiter::per_minute(limits)));
        Provider {
            chooser: Chooser::new(file, conditions.size, conditions.seed),
            typed: conditions.limits.clone().map(|typed| typed.0),
            call_time: conditions.call_time,
            stated: stated.collect(),
            answered: 0,
            planned_s: 0.0,
        }
    }

    /// Decides on a call that arrives `now_s` seconds into the run. `file` is the one given to [`Provider::new`].
    pub fn decide(&mut self, file: &ReplyFile, request: &Request, now_s: f64) -> Decision {
        let limit = MAX_CALLS_PER_REPLY * file.replies.len();
        if self.answered >= limit {
            return Decision::TooManyCalls { limit };
        }
        let choice = match self.chooser.choose(file, request) {
            Ok(choice) => choice,
            Err(mismatch) => return Decision::NoReply(mismatch),
        };

        let reply = &file.replies[choice.reply()];
        let mut headers = Vec::new();
        if let Some(limiter) = self.typed.as_mut().or_else(|| self.stated.get_mut(&reply.model)) {
            let demand = Demand {
                input: f64::from(reply.input_tokens) * reply.scale(request),
                cached: f64::from(reply.cached_tokens) * reply.scale(request),
                output: f64::from(reply.output_tokens),
                duration_s: reply.duration_s * self.call_time,
            };
            let admitted = limiter.admit(demand, now_s);
            headers = limiter.headers(request.endpoint == "messages");
            if let Err(wait_s) = admitted {
                return Decision::RateLimited { wait_s, headers };
            }
        }

        self.chooser.count_use(file, &choice);
        headers.extend(choice.group().map(|group| ("x-brooks-group".to_owned(), group.to_string())));
        self.answered += 1;
        self.planned_s += reply.duration_s * self.call_time;
        Decision::Reply { position: choice.reply(), matched: choice.matched(), headers }
    }

    /// Returns the recorded step that each group of calls has taken.
    pub fn steps(&self, file: &ReplyFile) -> RehearsedSteps {
        self.chooser.steps(file)
    }

    /// Returns the recorded run whose replies have each been used once, if no other reply has been used.
    pub fn repeated_run<'a>(&self, file: &'a ReplyFile) -> Option<&'a Run> {
        self.chooser.repeated_run(file).map(|run| &file.runs()[run])
    }

    /// Returns the number of calls that have got a reply.
    pub fn answered(&self) -> usize {
        self.answered
    }

    /// Returns the sum of the recorded times of those replies.
    pub fn planned_seconds(&self) -> f64 {
        self.planned_s
    }
}
