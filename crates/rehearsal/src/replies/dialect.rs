//! How each provider states its rate limits, and refuses a call.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde_json::{Value, json};

use super::limiter::LimitState;

const RATE_LIMITED: &str = "Rate limit reached.";
/// Cerebras and Mistral end the names of their headers in the period of the limit.
const PERIODS: [&str; 4] = ["-minute", "-hour", "-day", "-month"];

pub(super) type Headers = Vec<(String, String)>;

/// The API that a request uses. Most providers follow OpenAI.
#[derive(Clone, Copy)]
pub(super) enum Dialect {
    OpenAi,
    Anthropic,
    Google,
}

impl Dialect {
    pub(super) fn from_endpoint(endpoint: &str) -> Dialect {
        match endpoint {
            "messages" => Dialect::Anthropic,
            "interactions" => Dialect::Google,
            _ if endpoint.contains("Content") || endpoint.ends_with("Predict") => Dialect::Google,
            _ => Dialect::OpenAi,
        }
    }

    /// `date_s` is the program's time, in seconds since 1970.
    pub(super) fn limit_headers(self, limits: &[LimitState], date_s: f64) -> Headers {
        let mut headers = Vec::new();
        for state in limits {
            let kind = state.kind.key().replace('_', "-");
            let reset = if let Dialect::Anthropic = self {
                Timestamp::from_second((date_s + state.reset_s).ceil() as i64).unwrap_or(Timestamp::MAX).to_string()
            } else {
                format!("{:.3}s", state.reset_s)
            };

            let values = [state.limit.to_string(), state.remaining.to_string(), reset];
            for (what, value) in ["limit", "remaining", "reset"].into_iter().zip(values) {
                let name = if let Dialect::Anthropic = self {
                    format!("anthropic-ratelimit-{kind}-{what}")
                } else {
                    format!("x-ratelimit-{what}-{kind}")
                };
                headers.push((name, value));
            }
        }
        headers
    }

    /// Returns the body of a reply with the status 429.
    pub(super) fn rate_limit_error(self, wait_s: f64) -> Value {
        match self {
            Dialect::OpenAi => {
                let kind = "rate_limit_error";
                json!({ "error": { "message": RATE_LIMITED, "type": kind, "param": null, "code": "rate_limit_exceeded" } })
            }
            Dialect::Anthropic => {
                json!({ "type": "error", "error": { "type": "rate_limit_error", "message": RATE_LIMITED } })
            }
            Dialect::Google => {
                let delay = format!("{}s", wait_s.ceil());
                let details = json!([{ "@type": "type.googleapis.com/google.rpc.RetryInfo", "retryDelay": delay }]);
                let status = "RESOURCE_EXHAUSTED";
                json!({ "error": { "code": 429, "message": RATE_LIMITED, "status": status, "details": details } })
            }
        }
    }
}

/// Returns true for the header of a limit whose name has a period, which the stand-in cannot guess.
pub(super) fn names_period(header: &str) -> bool {
    header.starts_with("x-ratelimit-") && PERIODS.iter().any(|period| header.ends_with(period))
}

/// Adds the recorded headers of a reply. One on a limit per minute gets the present value, if that limit is enforced.
pub(super) fn add_recorded(headers: &mut Headers, recorded: BTreeMap<String, String>) {
    for (name, value) in recorded {
        let usual_name = name.replace("-req-", "-requests-");
        let present = headers.iter().find(|(other, _)| usual_name.strip_suffix("-minute") == Some(other));
        let value = present.map_or(value, |(_, present)| present.trim_end_matches('s').to_owned());
        // The file may have been edited.
        if !name.contains(char::is_control) && !value.contains(char::is_control) {
            headers.push((name, value));
        }
    }
}
