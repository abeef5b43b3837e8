//! Decides how the stand-in answers each call of one run.

use std::collections::{BTreeMap, BTreeSet};

use super::cache_habits::CacheHabits;
use super::chains::{Chains, History};
use super::chooser::Chooser;
use super::conduct::{Conduct, Observer};
use super::dialect::Dialect;
use super::faults::{Delivery, Effect, Injector, Refusal, Trial};
use super::file::{ReplyFile, Run};
use super::limiter::{Demand, Limiter, TypedLimits};
use super::mismatch::Mismatch;
use super::order::RequestOrder;
use super::playback::{Fit, Playback};
use super::prompt_cache::PromptCache;
use super::request::Request;
use super::tokens::TokenRates;
use crate::recorder::{RehearsedSteps, ReplyMatch};

/// A program that makes this many times the recorded calls is probably in a loop that no recorded reply ends.
const MAX_CALLS_PER_REPLY: usize = 100;
/// A damaged copy of a reply gets its ids from this number, which no other call has.
const DAMAGED_COPY: usize = 1 << 29;

/// The answer to a call. The headers state the rate limits.
#[derive(Debug)]
pub enum Decision {
    /// The reply at this position in the file.
    Reply {
        position: usize,
        matched: ReplyMatch,
        fit: Fit,
        headers: Vec<(String, String)>,
    },
    RateLimited {
        wait_s: f64,
        body: String,
        headers: Vec<(String, String)>,
    },
    /// A fault refuses the call at this time of the run.
    Refused {
        refusal: Refusal,
        at_s: f64,
    },
    /// A fault leaves the call without an answer.
    Ignored,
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
    /// In these steps, each reply goes to another call of its turn.
    pub swapped_steps: BTreeSet<usize>,
    /// In these steps, all calls of a turn get the same reply.
    pub uniform_steps: BTreeSet<usize>,
    pub trial: Option<Trial>,
}

impl RunConditions {
    pub fn as_recorded(size: u32) -> RunConditions {
        RunConditions {
            size,
            limits: None,
            call_time: 1.0,
            seed: 0,
            swapped_steps: BTreeSet::new(),
            uniform_steps: BTreeSet::new(),
            trial: None,
        }
    }

    pub fn has_fault(&self) -> bool {
        self.trial.as_ref().is_some_and(|trial| trial.fault.is_some())
    }

    /// Returns true if the provider is faster, slower, otherwise limited or less reliable than the recorded one.
    pub fn changes_provider(&self) -> bool {
        self.has_fault() || self.limits.is_some() || (self.call_time - 1.0).abs() > f64::EPSILON
    }
}

/// The state of the provider that the stand-in plays.
pub struct Provider {
    chooser: Chooser,
    observer: Observer,
    /// The hashes of the recorded prompts. Format 1 has only those of whole requests.
    recorded: BTreeSet<u64>,
    /// The limiter of all models, which replaces the stated ones.
    typed: Option<Limiter>,
    stated: BTreeMap<String, Limiter>,
    call_time: f64,
    rates: TokenRates,
    chains: Chains,
    cache: PromptCache,
    cache_habits: CacheHabits,
    /// Whether each reply has been used.
    is_used: Vec<bool>,
    /// When the run started, in seconds since 1970.
    start_date_s: f64,
    answered: usize,
    planned_s: f64,
    /// Only a trial has one.
    pub injector: Option<Injector>,
}

impl Provider {
    pub fn new(file: &ReplyFile, conditions: &RunConditions) -> Provider {
        let stated = file.header.limits.iter().map(|(model, limits)| (model.clone(), Limiter::per_minute(limits)));
        Provider {
            chooser: Chooser::new(file, conditions.size, conditions.seed)
                .probing(&conditions.swapped_steps, &conditions.uniform_steps),
            observer: Observer::new(file, conditions.size),
            recorded: file.replies.iter().flat_map(|reply| [reply.place.prompt, reply.exact]).collect(),
            typed: conditions.limits.clone().map(|typed| typed.0),
            call_time: conditions.call_time,
            stated: stated.collect(),
            rates: TokenRates::new(&file.replies),
            chains: Chains::default(),
            cache: PromptCache::default(),
            cache_habits: CacheHabits::new(&file.replies),
            is_used: vec![false; file.replies.len()],
            start_date_s: 0.0,
            answered: 0,
            planned_s: 0.0,
            injector: conditions.trial.as_ref().map(|trial| Injector::new(trial.fault.clone(), conditions.call_time)),
        }
    }

    /// Sets the date of the run's start, in seconds since 1970. Some providers state the reset of a limit as a date.
    #[must_use]
    pub fn starting_at(self, start_date_s: f64) -> Provider {
        Provider { start_date_s, ..self }
    }

    /// Returns the place of a request among those that arrive at the same instant.
    pub fn order(&self, request: &Request) -> RequestOrder {
        let is_recorded = self.recorded.contains(&request.prompt.whole) || self.recorded.contains(&request.exact);
        RequestOrder::new(request, is_recorded)
    }

    /// Decides on a call that arrives `now_s` seconds into the run. `file` is the one given to [`Provider::new`].
    pub fn decide(&mut self, file: &ReplyFile, request: &mut Request, now_s: f64) -> Decision {
        let limit = MAX_CALLS_PER_REPLY * file.replies.len();
        if self.answered >= limit {
            return Decision::TooManyCalls { limit };
        }
        // A file of format 1 has every continued conversation in turn 1.
        if file.header.version > 1 {
            self.chains.follow(&request.link, &mut request.turn, &mut request.size);
        }
        let choice = match self.chooser.choose(file, request) {
            Ok(choice) => choice,
            Err(mismatch) => return Decision::NoReply(mismatch),
        };

        let reply = &file.replies[choice.reply()];
        let input_tokens = self.rates.input_tokens(reply, request);
        let cache_use = self.cache_habits.other_use(reply, self.cache.known_bytes(&request.prefixes, now_s));
        let history = History { turn: request.turn, tokens: input_tokens.saturating_add(reply.output_tokens) };
        let mut fit = Fit { input_tokens, cache_use, reused_in: None, history, logged: None };
        let mut headers = Vec::new();

        // A faulty attempt uses up no reply, so its retry gets the recorded one.
        let passed = match self.injector.as_mut().map(|injector| injector.see(file, request, choice.reply(), now_s)) {
            None => None,
            Some(Effect::Pass(call)) => Some(call),
            Some(Effect::Refuse { refusal, at_s }) => return Decision::Refused { refusal, at_s },
            Some(Effect::Ignore) => return Decision::Ignored,
            Some(Effect::Stop { refusals }) => return Decision::TooManyCalls { limit: refusals },
            Some(Effect::Damage(logged)) => {
                let fit = Fit { reused_in: Some(DAMAGED_COPY), logged: Some(logged), ..fit };
                return Decision::Reply { position: choice.reply(), matched: choice.matched(), fit, headers };
            }
        };

        if let Some(limiter) = self.typed.as_mut().or_else(|| self.stated.get_mut(&reply.model)) {
            let demand = Demand {
                model: &reply.model,
                input: input_tokens,
                cached: cache_use.map_or(reply.cached_tokens, |other| other.read).min(input_tokens),
                output: reply.output_tokens,
                max_tokens: request.cap.unwrap_or(0),
                duration_s: reply.duration_s * self.call_time,
            };
            let admitted = limiter.admit(demand, now_s);
            let dialect = Dialect::from_endpoint(&request.endpoint);
            headers = dialect.limit_headers(&limiter.states(), self.start_date_s + now_s);
            if let Err(wait_s) = admitted {
                return Decision::RateLimited { wait_s, body: dialect.rate_limit_error(wait_s).to_string(), headers };
            }
        }

        if reply.cache.is_some() {
            self.cache.add(&request.prefixes, now_s + reply.first_byte_s * self.call_time);
        }
        let was_used = std::mem::replace(&mut self.is_used[choice.reply()], true);
        fit.reused_in = was_used.then_some(self.answered);
        fit.logged = self.injector.as_mut().zip(passed).map(|(injector, call)| injector.log_reply(call));
        self.chooser.count_use(file, &choice);
        let seconds = now_s..now_s + reply.duration_s * self.call_time;
        self.observer.add(file.salt(), &self.recorded, (request, reply), input_tokens, seconds);
        headers.extend(choice.group().map(|group| ("x-brooks-group".to_owned(), group.to_string())));
        self.answered += 1;
        self.planned_s += reply.duration_s * self.call_time;
        Decision::Reply { position: choice.reply(), matched: choice.matched(), fit, headers }
    }

    /// Notes the id of a reply before it is sent, so that a later request can continue its conversation.
    pub fn remember(&mut self, request: &Request, fit: Fit, playback: &Playback) {
        if let Some(id) = &playback.id {
            self.chains.add(&request.link, id, fit.history);
        }
    }

    /// Applies the fault of a trial to a reply, and returns how to send it.
    pub fn deliver(&mut self, fit: Fit, playback: &mut Playback) -> Delivery {
        let logged = self.injector.as_mut().zip(fit.logged);
        logged.map_or(Delivery::Normal, |(injector, position)| injector.deliver(position, &mut playback.pieces))
    }

    /// Returns the recorded step that each group of calls has taken.
    pub fn steps(&self, file: &ReplyFile) -> RehearsedSteps {
        self.chooser.steps(file)
    }

    /// Returns the recorded run whose replies have each been used once, if no other reply has been used.
    pub fn repeated_run<'a>(&self, file: &'a ReplyFile) -> Option<&'a Run> {
        self.chooser.repeated_run(file).map(|run| &file.runs()[run])
    }

    pub(crate) fn conduct(&self) -> Conduct {
        self.observer.conduct.clone()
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
