//! Answers the requests to recorded tools, and those that count tokens.

use std::fmt::Write as _;
use std::sync::{Mutex, PoisonError};

use super::open_replies::Replies;
use super::stop::Stop;
use crate::clock::Clock;
use crate::replies::{RequestOrder, ToolChooser, ToolRequest, estimated_count};

#[derive(Default)]
pub(super) struct ToolServer(Mutex<ToolChooser>);

impl ToolServer {
    /// Waits for the recorded time, and returns the whole response. `target` is the path with its query.
    pub(super) fn answer(
        &self,
        (replies, clock): (&Replies, &Clock),
        [tool, method, target]: [&str; 3],
        body: &[u8],
        arrived: f64,
    ) -> Result<Vec<u8>, Stop> {
        let request = ToolRequest::new(replies.index.salt(), [tool, method, target], body, &[]);
        clock.wait_for_turn(RequestOrder::for_tool(request.exact));
        let chosen =
            self.0.lock().unwrap_or_else(PoisonError::into_inner).choose(replies.index.tool_replies(), &request);

        let response = match (chosen, estimated_count(tool, body)) {
            (None | Some((_, false)), Some(count)) => {
                response(200, &[("content-type".to_owned(), "application/json".to_owned())], &count)
            }
            (Some((reply, _)), _) => {
                let line = replies.read(&reply.line).unwrap_or_default();
                let (headers, body) = reply.content(&line).ok_or(Stop::FileChanged)?;
                response(reply.status, &headers, &body)
            }
            (None, None) => {
                let path = target.split('?').next().unwrap_or_default().to_owned();
                return Err(Stop::NoToolReply { tool: tool.to_owned(), method: method.to_owned(), path });
            }
        };
        clock.sleep_until(arrived + chosen.map_or(0.0, |(reply, _)| reply.duration_s));
        Ok(response)
    }
}

/// Unlike a model's reply, the body need not be text.
fn response(status: u16, headers: &[(String, String)], body: &[u8]) -> Vec<u8> {
    let mut head = format!("HTTP/1.1 {status} Recorded\r\ncontent-length: {}\r\n", body.len());
    for (name, value) in headers {
        let _ = write!(head, "{name}: {value}\r\n");
    }
    [head.as_bytes(), b"\r\n", body].concat()
}
