//! Fits a recorded reply to the request that gets it.

use serde_json::Value;

use super::body::{self, REPLY_KEYS};
use super::chains::History;
use super::dialect::{self, Headers};
use super::file::Reply;
use super::forced_tool;
use super::ids;
use super::pace::{Pace, Piece};
use super::prompt_cache::CacheUse;
use super::request::Request;
use super::tokens::Recount;
use crate::calls::{Usage, UsageReader};

/// How a reply differs from its recording when it answers one call.
#[derive(Clone, Copy, Debug)]
pub struct Fit {
    pub(super) input_tokens: u32,
    /// Set if the call uses the cache in another way than the recorded one.
    pub(super) cache_use: Option<CacheUse>,
    /// The number of the call, if the reply has been used before and so needs new ids.
    pub(super) reused_in: Option<usize>,
    /// The conversation, including this reply.
    pub(super) history: History,
    /// In a trial, the position of the call in the log.
    pub(super) logged: Option<usize>,
}

/// A reply that is ready to be sent.
pub struct Playback {
    pub headers: Headers,
    pub pieces: Vec<Piece>,
    /// The id under which a later request may continue it.
    pub(super) id: Option<String>,
}

impl Playback {
    /// Reads the reply's `line` of the file, and adds to the given `headers`. Returns `None` if the file has changed.
    pub fn new(
        reply: &Reply,
        line: &[u8],
        request: &Request,
        fit: Fit,
        mut headers: Headers,
        read_usage: UsageReader,
    ) -> Option<Playback> {
        let stored = serde_json::from_slice::<Reply>(line).ok().filter(|stored| stored.exact == reply.exact)?;
        dialect::add_recorded(&mut headers, stored.headers);
        if !reply.content_type.is_empty() {
            headers.push(("content-type".to_owned(), reply.content_type.clone()));
        }

        let mut body = stored.body;
        let is_other_request = request.exact != reply.exact || request.link.previous.is_some();
        let has_other_tokens = fit.input_tokens != reply.input_tokens || fit.cache_use.is_some();
        if is_other_request || fit.reused_in.is_some() || has_other_tokens {
            body = fitted(&body, request, fit, reply, read_usage);
        }
        let id = if request.link.can_be_continued() { body::first_of(&body, ids::reply_id) } else { None };

        let pace = stored.pace.unwrap_or_else(|| Pace::even(&body, reply.first_byte_s, reply.duration_s));
        Some(Playback { headers, pieces: pace.pieces(&body, reply.duration_s), id })
    }
}

fn fitted(body: &str, request: &Request, fit: Fit, reply: &Reply, read_usage: UsageReader) -> String {
    let may_change_writes = fit.input_tokens < reply.input_tokens || fit.cache_use.is_some();
    let recorded = Usage { input: Some(reply.input_tokens), cache_read: Some(reply.cached_tokens), ..Usage::default() };
    let recorded = if may_change_writes { body::usage(body, read_usage) } else { recorded };
    let recount = Recount::new(recorded, fit.input_tokens, fit.cache_use, &request.body);

    body::edit_events(body, &mut |event| {
        recount.apply(event);
        body::repeat_embeddings(event, request.batch);
        forced_tool::rename_calls(event, &request.body);
        if let Some(call) = fit.reused_in {
            ids::renew(event, call);
        }
        set_previous(event, request);
        for key in REPLY_KEYS {
            if let Some(reply) = event.get_mut(key) {
                set_previous(reply, request);
            }
        }
    })
}

fn set_previous(reply: &mut Value, request: &Request) {
    for key in ["previous_response_id", "previous_interaction_id"] {
        if let Some(id) = reply.get_mut(key) {
            *id = request.link.previous.as_deref().into();
        }
    }
}
