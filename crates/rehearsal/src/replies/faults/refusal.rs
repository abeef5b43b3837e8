//! The errors with which each API refuses a call.

use serde_json::{Value, json};

use crate::replies::dialect::Dialect;

pub(super) const BAD_REQUEST: u16 = 400;
pub(super) const SERVER_ERROR: u16 = 500;
const RATE_LIMITED: u16 = 429;
const OLLAMA_ENDPOINTS: [&str; 3] = ["chat", "generate", "embed"];

#[derive(Debug)]
pub struct Refusal {
    pub status: u16,
    pub headers: Vec<(String, String)>,
    pub body: String,
}

impl Refusal {
    /// `status` is [`BAD_REQUEST`] or [`SERVER_ERROR`].
    pub(super) fn error(endpoint: &str, status: u16) -> Refusal {
        let (message, [openai, anthropic, google]) = if status == SERVER_ERROR {
            ("The server had an error while processing your request.", ["server_error", "api_error", "INTERNAL"])
        } else {
            ("The request was rejected.", ["invalid_request_error", "invalid_request_error", "INVALID_ARGUMENT"])
        };
        let body = match Dialect::from_endpoint(endpoint) {
            Dialect::OpenAi => json!({ "error": { "message": message, "type": openai, "param": null, "code": null } }),
            Dialect::Anthropic => json!({ "type": "error", "error": { "type": anthropic, "message": message } }),
            Dialect::Google => json!({ "error": { "code": status, "message": message, "status": google } }),
        };
        Refusal::new(endpoint, status, body)
    }

    pub(super) fn rate_limit(endpoint: &str, wait_s: f64) -> Refusal {
        let body = Dialect::from_endpoint(endpoint).rate_limit_error(wait_s);
        let mut refusal = Refusal::new(endpoint, RATE_LIMITED, body);
        refusal.headers.push(("retry-after".to_owned(), wait_s.ceil().to_string()));
        refusal
    }

    fn new(endpoint: &str, status: u16, mut body: Value) -> Refusal {
        if OLLAMA_ENDPOINTS.contains(&endpoint) {
            body = json!({ "error": body["error"]["message"] });
        }
        let headers = vec![("content-type".to_owned(), "application/json".to_owned())];
        Refusal { status, headers, body: body.to_string() }
    }
}
