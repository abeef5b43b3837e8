//! Reads the rate limits in the headers of a reply, and decides whether they are per minute.
//!
//! Anthropic's headers are always per minute, and some providers put the period in the name. OpenAI's names, such as
//! `x-ratelimit-limit-requests`, are used for both minutes and days. Their period often follows from the time until the
//! allowance is full again: if 30 of 14,400 requests take 180 s to come back, the period is a day.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::event::Server;
use crate::problem::quantity;

const MINUTE_S: f64 = 60.0;
const DAY_S: f64 = 86_400.0;
/// Providers round the time of a reset and the remaining count, so a computed period may be off by this share.
const PERIOD_TOLERANCE: f64 = 0.15;
const OTHER_PERIODS: [&str; 4] = ["second", "hour", "day", "month"];

type Headers = BTreeMap<String, String>;

/// What a limit counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum LimitKind {
    Requests,
    Tokens,
    InputTokens,
    OutputTokens,
}

impl LimitKind {
    pub const ALL: [LimitKind; 4] =
        [LimitKind::Requests, LimitKind::Tokens, LimitKind::InputTokens, LimitKind::OutputTokens];

    /// Returns the end of the file's keys `limit_X` and `remaining_X`.
    pub fn key(self) -> &'static str {
        match self {
            LimitKind::Requests => "requests",
            LimitKind::Tokens => "tokens",
            LimitKind::InputTokens => "input_tokens",
            LimitKind::OutputTokens => "output_tokens",
        }
    }
}

/// A limit as one reply states it.
pub(super) struct StatedLimit {
    pub(super) kind: LimitKind,
    pub(super) limit: u64,
    pub(super) remaining: Option<u64>,
    seems_per_minute: bool,
}

pub(super) type StatedLimits = Vec<StatedLimit>;

/// A stated limit for another period than a minute. The file has no key for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct OtherLimit {
    pub kind: LimitKind,
    /// A word such as `day`.
    pub period: &'static str,
    pub limit: u64,
}

pub(super) fn retry_after_s(headers: &Headers) -> Option<f64> {
    let in_milliseconds = number(headers, "retry-after-ms").map(|milliseconds| milliseconds / 1000.0);
    in_milliseconds.or_else(|| number(headers, "retry-after"))
}

pub(super) fn stated(headers: &Headers, server: Server) -> StatedLimits {
    if headers.is_empty() {
        return Vec::new();
    }
    LimitKind::ALL.into_iter().filter_map(|kind| stated_limit(headers, server, kind)).collect()
}

fn stated_limit(headers: &Headers, server: Server, kind: LimitKind) -> Option<StatedLimit> {
    let name = kind.key().replace('_', "-");
    let read = |limit: String, remaining: String, seems_per_minute: bool| {
        let limit = count(headers, &limit).filter(|&limit| limit > 0)?;
        Some(StatedLimit { kind, limit, remaining: count(headers, &remaining), seems_per_minute })
    };
    let read_with_suffix = |suffix: &str, seems_per_minute: bool| {
        let name = format!("{name}{suffix}");
        read(format!("x-ratelimit-limit-{name}"), format!("x-ratelimit-remaining-{name}"), seems_per_minute)
    };

    let anthropic = format!("anthropic-ratelimit-{name}");
    let per_minute = read(format!("{anthropic}-limit"), format!("{anthropic}-remaining"), true)
        .or_else(|| read_with_suffix("-minute", true))
        .or_else(|| read_mistral(headers, kind));
    if per_minute.is_some() {
        return per_minute;
    }

    let mut stated = read_with_suffix("", false)?;
    // Azure states the period.
    stated.seems_per_minute = if let Some(period_s) = number(headers, &format!("x-ratelimit-renewalperiod-{name}")) {
        is_about(period_s, MINUTE_S)
    } else {
        let reset_s = headers.get(&format!("x-ratelimit-reset-{name}")).and_then(|text| seconds(text));
        infer_per_minute(&stated, reset_s, server)
    };
    Some(stated)
}

/// Reads the limit on requests under Mistral's short name.
fn read_mistral(headers: &Headers, kind: LimitKind) -> Option<StatedLimit> {
    if kind != LimitKind::Requests {
        return None;
    }
    let limit = count(headers, "x-ratelimit-limit-req-minute").filter(|&limit| limit > 0)?;
    let remaining = count(headers, "x-ratelimit-remaining-req-minute");
    Some(StatedLimit { kind, limit, remaining, seems_per_minute: true })
}

/// Returns the limits whose names state another period than a minute, as in `x-ratelimit-limit-requests-day`.
pub(super) fn with_other_period(headers: &Headers) -> Vec<OtherLimit> {
    let mut limits = Vec::new();
    for name in headers.keys() {
        let Some((unit, period)) = name.strip_prefix("x-ratelimit-limit-").and_then(|rest| rest.rsplit_once('-'))
        else {
            continue;
        };
        let unit = if unit == "req" { "requests".to_owned() } else { unit.replace('-', "_") };
        if let Some(kind) = LimitKind::ALL.into_iter().find(|kind| kind.key() == unit)
            && let Some(period) = OTHER_PERIODS.into_iter().find(|known| *known == period)
            && let Some(limit) = count(headers, name).filter(|&limit| limit > 0)
        {
            limits.push(OtherLimit { kind, period, limit });
        }
    }
    limits
}

/// Decides on a limit under OpenAI's names. `reset_s` is the time until its allowance is full again.
fn infer_per_minute(stated: &StatedLimit, reset_s: Option<f64>, server: Server) -> bool {
    let used = stated.remaining.map_or(0, |remaining| stated.limit.saturating_sub(remaining));
    if let Some(reset_s) = reset_s
        && used > 0
    {
        let period_s = reset_s * stated.limit as f64 / used as f64;
        if is_about(period_s, DAY_S) {
            return false;
        }
        if is_about(period_s, MINUTE_S) {
            return true;
        }
    }

    // One large prompt can overdraw a limit on tokens, but a minute's requests are back within a minute.
    let counts_requests = stated.kind == LimitKind::Requests;
    if counts_requests && reset_s.is_some_and(|reset_s| reset_s > MINUTE_S * (1.0 + PERIOD_TOLERANCE)) {
        return false;
    }
    match server {
        // Gateways such as LiteLLM follow OpenAI.
        Server::Openai | Server::Local => true,
        Server::Groq => !counts_requests,
        Server::Other => false,
    }
}

/// Removes the limits that most replies of their model do not show to be per minute, and returns their kinds. Each
/// reply is a model with its limits.
pub(super) fn keep_those_per_minute(replies: Vec<(&str, &mut StatedLimits)>) -> BTreeSet<LimitKind> {
    let mut votes: BTreeMap<(&str, LimitKind), i64> = BTreeMap::new();
    for (model, limits) in &replies {
        for stated in limits.iter() {
            *votes.entry((*model, stated.kind)).or_default() += if stated.seems_per_minute { 1 } else { -1 };
        }
    }

    for (model, limits) in replies {
        limits.retain(|stated| votes[&(model, stated.kind)] > 0);
    }
    votes.into_iter().filter(|(_, balance)| *balance <= 0).map(|((_, kind), _)| kind).collect()
}

fn is_about(value: f64, expected: f64) -> bool {
    (value - expected).abs() <= expected * PERIOD_TOLERANCE
}

fn number(headers: &Headers, name: &str) -> Option<f64> {
    headers.get(name)?.parse().ok()
}

fn count(headers: &Headers, name: &str) -> Option<u64> {
    number(headers, name).map(|count| count as u64)
}

/// Reads a duration such as `120ms` or `2m59.56s`. A bare number is in seconds.
fn seconds(text: &str) -> Option<f64> {
    text.parse().ok().or_else(|| quantity::duration(text).ok())
}
