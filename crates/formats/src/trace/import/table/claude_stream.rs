//! Imports the output of `claude --output-format stream-json`, which the Claude Agent SDK writes too.
//!
//! A *turn* is the work on one prompt, and becomes a request. It has an `assistant` record for each block of each reply,
//! and ends with a `result`. The `usage` and `duration_ms` of a result cover its turn. Its `modelUsage`,
//! `total_cost_usd` and `duration_api_ms` are running totals, which start again with a new process or after `/clear`.
//! Only the totals include all subagents, and the final output tokens of each reply.

use std::collections::BTreeMap;

use serde_json::Value;

use super::nested::ColumnHints;
use crate::engine::Time;
use crate::problem::plural;
use crate::table::{ImportContext, SourceFile, json};
use crate::trace::Builder;
use crate::trace::import::naming;
use crate::trace::import::spans::position::values;
use crate::trace::import::usage_details::UsageDetails;
use crate::trace::ledger::{Removal, RemovedRows};
use crate::trace::model::{Outcome, Quality, Trace, TraceStep, Usage};
use crate::trace::stated::StatedUsage;

/// The keys of the input, the cache reads, the cache writes and the output in `usage` and in `modelUsage`.
const USAGE_KEYS: [&str; 4] =
    ["input_tokens", "cache_read_input_tokens", "cache_creation_input_tokens", "output_tokens"];
const TOTAL_KEYS: [&str; 4] = ["inputTokens", "cacheReadInputTokens", "cacheCreationInputTokens", "outputTokens"];
/// The model of a message that Claude Code wrote itself.
const NO_MODEL: &str = "<synthetic>";
/// Longer durations, of over a year, are damaged.
const MAX_MILLISECONDS: f64 = 4e10;

/// Returns true if the bytes have the keys of a stream. Only `read` can tell for certain.
pub(super) fn may_be_stream(bytes: &[u8]) -> bool {
    let has = |key: &str| memchr::memmem::find(bytes, key.as_bytes()).is_some();
    has("\"session_id\"") && (has("\"parent_tool_use_id\"") || (has("\"duration_api_ms\"") && has("\"subtype\"")))
}

/// Returns a request for each turn. Returns `None` for a file that is better read as a table: one without turns, or a
/// list of separate results to which a program has added time stamps.
pub(super) fn read(file: &SourceFile, removed: &mut RemovedRows, context: &mut ImportContext) -> Option<Vec<Trace>> {
    let mut stream = Stream { file: &file.path, ..Stream::default() };
    let mut pending = ImportContext::default();
    values(file, &mut pending, |line, value, _| match &value {
        Value::Array(records) => records.iter().for_each(|record| stream.add(line, record)),
        record => stream.add(line, record),
    });
    let is_table = stream.traces.is_empty() || (stream.has_stamps == Some(true) && !stream.has_running_totals);
    if is_table && !stream.has_replies {
        return None;
    }

    removed.add_problems(&pending, 0);
    context.take_notes(&mut pending);
    context.problems.append(pending.problems);
    Some(stream.finish(removed, context))
}

/// Counts of tokens that do not overlap.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Tokens {
    /// Fresh input, cache reads and cache writes.
    input: [u32; 3],
    output: u32,
}

impl Tokens {
    fn parse(counts: &Value, keys: [&str; 4]) -> Tokens {
        let [fresh, read, written, output] = keys.map(|key| json::tokens(counts, key).unwrap_or(0));
        Tokens { input: [fresh, read, written], output }
    }

    fn combined(self, other: Tokens, combine: fn(u32, u32) -> u32) -> Tokens {
        let input = std::array::from_fn(|part| combine(self.input[part], other.input[part]));
        Tokens { input, output: combine(self.output, other.output) }
    }

    fn sum(all: impl Iterator<Item = Tokens>) -> Tokens {
        all.fold(Tokens::default(), |sum, tokens| sum.combined(tokens, u32::saturating_add))
    }

    fn minus(self, other: Tokens) -> Tokens {
        self.combined(other, u32::saturating_sub)
    }

    fn includes(self, other: Tokens) -> bool {
        other.minus(self) == Tokens::default()
    }

    fn usage(self) -> Usage {
        let [fresh, read, written] = self.input.map(Some);
        Usage::beside_cache(fresh, read, written, Some(self.output))
    }
}

/// The tokens and the stated cost of a model.
#[derive(Clone, Copy, Default)]
struct Spent {
    tokens: Tokens,
    cost: f64,
}

/// The running totals of a result, or their growth in one turn.
#[derive(Clone, Default)]
struct Totals {
    by_model: BTreeMap<String, Spent>,
    cost: f64,
    api_time: Time,
}

impl Totals {
    fn parse(result: &Value) -> Totals {
        let mut by_model = BTreeMap::new();
        for (name, counts) in result["modelUsage"].as_object().into_iter().flatten() {
            let spent: &mut Spent = by_model.entry(model_name(name)).or_default();
            spent.tokens = spent.tokens.combined(Tokens::parse(counts, TOTAL_KEYS), u32::saturating_add);
            spent.cost += json::number(counts, "costUSD").unwrap_or(0.0);
        }
        let cost = json::number(result, "total_cost_usd").unwrap_or(0.0);
        Totals { by_model, cost, api_time: milliseconds(result, "duration_api_ms") }
    }

    fn tokens(&self) -> Tokens {
        Tokens::sum(self.by_model.values().map(|spent| spent.tokens))
    }

    /// Returns the growth since earlier totals, or `None` if any total has fallen.
    fn since(&self, earlier: &Totals) -> Option<Totals> {
        let mut by_model = self.by_model.clone();
        for (model, before) in &earlier.by_model {
            let spent = by_model.get_mut(model).filter(|spent| spent.tokens.includes(before.tokens))?;
            spent.tokens = spent.tokens.minus(before.tokens);
            spent.cost -= before.cost;
        }
        let cost = self.cost - earlier.cost;
        (cost >= 0.0).then(|| Totals { by_model, cost, api_time: self.api_time - earlier.api_time })
    }
}

/// Removes the size of the context from a name such as `claude-opus-4-6[1m]`. Replies name their model without it.
fn model_name(name: &str) -> String {
    naming::model(name.split('[').next().unwrap_or(name))
}

fn milliseconds(record: &Value, key: &str) -> Time {
    let number = json::number(record, key).filter(|number| (0.0..MAX_MILLISECONDS).contains(number));
    Time::from_us_f64(number.unwrap_or(0.0) * 1e3)
}

#[derive(Default)]
struct Call {
    id: String,
    model: String,
    tokens: Tokens,
    details: UsageDetails,
    /// An equal share of the cost that the result states for the model.
    cost: f64,
    is_by_subagent: bool,
    /// True for tokens that only the totals have, in a turn that has other calls.
    is_only_in_totals: bool,
}

#[derive(Default)]
struct Turn {
    calls: Vec<Call>,
    duration: Time,
    api_time: Time,
    error: Option<String>,
}

impl Turn {
    /// Adds the tokens of a total that its calls lack, and its cost. `is_included` tells by the model of a call whether
    /// the total includes it.
    fn complete(&mut self, model: &str, total: Spent, is_included: impl Fn(&str) -> bool) {
        let is_only_in_totals = !self.calls.is_empty();
        let mut calls: Vec<&mut Call> = self.calls.iter_mut().filter(|call| is_included(&call.model)).collect();
        let mut missing = total.tokens.minus(Tokens::sum(calls.iter().map(|call| call.tokens)));
        let lacks_call = missing.input != [0; 3] || (calls.is_empty() && missing.output > 0);
        let mut calls_left = calls.len() as u32;
        let cost = total.cost / f64::from(calls_left + u32::from(lacks_call));

        // A reply states the output that was counted when its stream began.
        for call in &mut calls {
            let share = missing.output / calls_left;
            call.tokens.output += share;
            call.cost = cost;
            missing.output -= share;
            calls_left -= 1;
        }
        if lacks_call {
            self.calls.push(Call {
                model: model.to_owned(),
                tokens: missing,
                cost,
                is_only_in_totals,
                ..Call::default()
            });
        }
    }

    /// Lays the calls out in sequence. They share the time in the API by their output, and the rest of the turn
    /// passes in equal parts before each of them.
    fn into_trace(self, name: &str) -> Trace {
        let mut builder = Builder::new(name, "claude-stream", "claude-code");
        builder.began(Time::ZERO);
        builder.qualities(&[("start_us", Quality::Estimated), ("end_us", Quality::Estimated)]);
        builder.header().set_application();
        if self.error.is_some() {
            builder.header().outcome = Some(Outcome { success: Some(false), reason: self.error, ..Outcome::default() });
        }

        let weight = |call: &Call| f64::from(call.tokens.output.max(1));
        let timed = self.calls.iter().filter(|call| !call.is_only_in_totals);
        let mut calls_left = timed.clone().count() as u64;
        let mut weight_left: f64 = timed.map(weight).sum();
        let mut api_time_left =
            if self.api_time > Time::ZERO { self.api_time.min(self.duration) } else { self.duration };
        let mut other_time_left = self.duration - api_time_left;

        let mut now = Time::ZERO;
        for (number, call) in (1..).zip(&self.calls) {
            let agent = builder.agent(if call.is_by_subagent { "subagent" } else { "main" });
            let id = format!("call-{number}").into();
            let mut step = TraceStep { id, agent, start: now, usage: call.tokens.usage(), ..TraceStep::default() };
            if call.is_only_in_totals {
                step.set_side_call();
            } else {
                let gap = Time::from_us(other_time_left.as_us() / calls_left);
                let length = Time::from_us_f64(api_time_left.as_us() as f64 * weight(call) / weight_left);
                other_time_left = other_time_left - gap;
                api_time_left = api_time_left - length;
                calls_left -= 1;
                weight_left -= weight(call);

                step.start = now + gap;
                step.set_untimed();
                now = step.start + length;
            }
            step.end = now;
            step.model = (!call.model.is_empty()).then(|| builder.name(&call.model));
            call.details.store_in(&mut step, None, &call.model);
            StatedUsage { cost: Some(call.cost), total: None, reasoning: None }.store_in_call(&mut step);
            builder.push(step);
        }
        builder.finish(false)
    }
}

#[derive(Default)]
struct Session {
    /// The calls since the last result.
    calls: Vec<Call>,
    /// The model of the main agent.
    model: String,
    totals: Option<Totals>,
    turns: usize,
}

#[derive(Default)]
struct Stream<'a> {
    file: &'a str,
    sessions: BTreeMap<String, Session>,
    /// The totals of the last result of any session.
    last_totals: Totals,
    traces: Vec<Trace>,
    removed: RemovedRows,
    has_replies: bool,
    has_running_totals: bool,
    /// Whether the first result has a time stamp.
    has_stamps: Option<bool>,
}

impl Stream<'_> {
    fn add(&mut self, line: usize, record: &Value) {
        let removal = match (json::text(record, "type"), json::text(record, "session_id")) {
            (Some("assistant"), Some(id)) => self.add_reply(id, record),
            (Some("result"), Some(id)) => self.add_result(id, record),
            (Some("system"), Some(id)) => {
                if let Some(model) = json::text(record, "model") {
                    self.sessions.entry(id.to_owned()).or_default().model = model_name(model);
                }
                Some(Removal::NotACall)
            }
            _ => Some(Removal::NotACall),
        };
        if let Some(reason) = removal {
            self.removed.add(reason, 1, self.file, line);
        }
    }

    /// Adds a block of a reply. Returns the reason if the record does not become a call.
    fn add_reply(&mut self, session_id: &str, record: &Value) -> Option<Removal> {
        let message = &record["message"];
        let usage = &message["usage"];
        let Some(model) = json::text(message, "model").filter(|model| *model != NO_MODEL && usage.is_object()) else {
            return Some(Removal::NotACall);
        };
        self.has_replies = true;

        let id = json::text(message, "id").unwrap_or_default();
        let tokens = Tokens::parse(usage, USAGE_KEYS);
        let session = self.sessions.entry(session_id.to_owned()).or_default();
        if let Some(call) = session.calls.iter_mut().rfind(|call| !id.is_empty() && call.id == id) {
            call.tokens = call.tokens.combined(tokens, u32::max);
            return Some(Removal::StreamFrame);
        }

        let mut details = UsageDetails::default();
        details.read("usage", usage);
        let call = Call {
            id: id.to_owned(),
            model: model_name(model),
            tokens,
            details,
            is_by_subagent: record["parent_tool_use_id"].is_string(),
            ..Call::default()
        };
        if !call.is_by_subagent {
            session.model.clone_from(&call.model);
        }
        session.calls.push(call);
        None
    }

    /// Ends a turn. Returns the reason if the record does not become a call.
    fn add_result(&mut self, session_id: &str, result: &Value) -> Option<Removal> {
        self.has_stamps.get_or_insert_with(|| {
            let keys: Vec<String> = result.as_object().into_iter().flatten().map(|(key, _)| key.clone()).collect();
            ColumnHints::new(&keys).has_step_times()
        });

        let own_tokens = Tokens::parse(&result["usage"], USAGE_KEYS);
        let growth = self.advance_totals(session_id, Totals::parse(result), own_tokens);
        let session = self.sessions.entry(session_id.to_owned()).or_default();

        let has_failed = result["is_error"] == true;
        let kind = json::text(result, "subtype").filter(|kind| *kind != "success").unwrap_or("error");
        let mut turn = Turn {
            calls: std::mem::take(&mut session.calls),
            duration: milliseconds(result, "duration_ms"),
            api_time: growth.api_time,
            error: has_failed.then(|| naming::error_type(kind)),
        };
        let has_replies = !turn.calls.is_empty();

        if growth.by_model.is_empty() {
            // Early versions have no totals by model.
            turn.complete(&session.model, Spent { tokens: own_tokens, cost: growth.cost }, |_| true);
        } else if turn.calls.iter().any(|call| !growth.by_model.contains_key(&call.model)) {
            // Behind a gateway, the totals may have other names than the replies.
            turn.complete(&session.model, Spent { tokens: growth.tokens(), cost: growth.cost }, |_| true);
        } else {
            // In a turn without replies, the model with the most output makes the call that takes the time.
            let mut by_model = Vec::from_iter(growth.by_model);
            by_model.sort_by_key(|(_, spent)| std::cmp::Reverse(spent.tokens.output));
            for (model, spent) in by_model {
                turn.complete(&model, spent, |other| other == model);
            }
        }

        if turn.calls.is_empty() {
            return Some(Removal::NotACall);
        }
        session.turns += 1;
        self.traces.push(turn.into_trace(&turn_name(session_id, session.turns)));
        has_replies.then_some(Removal::Wrapper)
    }

    /// Stores the totals of a result, and returns what its turn has added to them. `own_tokens` are those of the main
    /// agent in that turn.
    fn advance_totals(&mut self, session_id: &str, totals: Totals, own_tokens: Tokens) -> Totals {
        // The result of a crash has zeros, which are not a restart.
        if totals.by_model.is_empty() && totals.cost <= 0.0 {
            return totals;
        }

        let session = self.sessions.entry(session_id.to_owned()).or_default();
        let growth = match &session.totals {
            // Totals that started again can be higher than the earlier ones, but then the difference is too small.
            Some(earlier) => totals
                .since(earlier)
                .filter(|growth| growth.by_model.is_empty() || growth.tokens().includes(own_tokens)),
            // A fork has a new id, but may continue the totals of its original.
            None => totals.since(&self.last_totals).filter(|growth| {
                own_tokens != Tokens::default() && growth.tokens() == own_tokens && totals.tokens() != own_tokens
            }),
        };

        self.has_running_totals |= growth.is_some();
        session.totals = Some(totals.clone());
        self.last_totals = totals.clone();
        growth.unwrap_or(totals)
    }

    fn finish(mut self, removed: &mut RemovedRows, context: &mut ImportContext) -> Vec<Trace> {
        let file = self.file;
        let mut unfinished = 0;
        for (id, session) in self.sessions.into_iter().filter(|(_, session)| !session.calls.is_empty()) {
            let turn = Turn { calls: session.calls, ..Turn::default() };
            self.traces.push(turn.into_trace(&turn_name(&id, session.turns + 1)));
            unfinished += 1;
        }

        if unfinished > 0 {
            let turns = plural(unfinished, "turn");
            let text = format!("{file}: no result ends {turns}, so the time and the output tokens are too low");
            context.warn("turns-without-result", text);
        }
        let text = format!(
            "{file}: each turn of Claude Code is read as a request; the stream times only whole turns, so the times \
             of their calls are estimated"
        );
        context.remark("stream-turns", text);

        removed.add_all(&self.removed);
        self.traces
    }
}

fn turn_name(session_id: &str, number: usize) -> String {
    format!("{} turn {number}", naming::name(session_id))
}
