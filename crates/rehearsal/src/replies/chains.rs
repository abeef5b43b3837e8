//! Follows the conversations whose history the provider keeps, as with `previous_response_id`.

use std::collections::BTreeMap;

use serde_json::Value;

use super::size::InputSize;

/// The endpoints whose replies a later request can continue.
const CHAINED_ENDPOINTS: [&str; 2] = ["responses", "interactions"];

/// How a request refers to the history that the provider keeps.
#[derive(Clone, Debug, Default)]
pub(super) struct Link {
    /// The id of the reply that it continues.
    pub(super) previous: Option<String>,
    /// The id of a conversation, which stays the same in all turns.
    conversation: Option<String>,
    can_be_continued: bool,
}

/// Returns the id of the reply that a request continues.
pub(super) fn previous_reply(body: &Value) -> Option<&str> {
    let places =
        [&body["previous_response_id"], &body["previous_interaction_id"], &body["thread"]["previous_message_id"]];
    places.into_iter().find_map(Value::as_str)
}

impl Link {
    pub(super) fn new(endpoint: &str, body: &Value) -> Link {
        let conversation = body["conversation"].as_str().or(body["conversation"]["id"].as_str());
        Link {
            previous: previous_reply(body).map(str::to_owned),
            conversation: conversation.map(str::to_owned),
            can_be_continued: CHAINED_ENDPOINTS.contains(&endpoint) || body["thread"].is_object(),
        }
    }

    pub(super) fn can_be_continued(&self) -> bool {
        self.can_be_continued
    }
}

/// A conversation up to the end of one of its replies.
#[derive(Clone, Copy, Debug)]
pub(super) struct History {
    /// The turn of the request that got the reply.
    pub(super) turn: u32,
    /// The input and the output of that call.
    pub(super) tokens: u32,
}

/// The histories of one run, by the id of their last reply or of their conversation.
#[derive(Default)]
pub(super) struct Chains(BTreeMap<String, History>);

impl Chains {
    /// Adds the history to the turn and the size of a request that continues a known conversation.
    pub(super) fn follow(&self, link: &Link, turn: &mut u32, size: &mut InputSize) {
        let id = link.previous.as_ref().or(link.conversation.as_ref());
        let Some(history) = id.and_then(|id| self.0.get(id)) else { return };

        // The previous reply is one turn. It has been counted already if the request names it.
        *turn += history.turn + u32::from(link.previous.is_none());
        size.history_tokens = Some(history.tokens);
    }

    pub(super) fn add(&mut self, link: &Link, reply_id: &str, history: History) {
        self.0.insert(link.conversation.as_deref().unwrap_or(reply_id).to_owned(), history);
    }
}
