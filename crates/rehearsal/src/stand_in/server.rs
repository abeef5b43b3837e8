//! The server that stands in for the provider during one run. `replies` decides what it answers.

use std::io::{BufReader, ErrorKind, Result as IoResult, Write};
use std::net::TcpStream;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use serde_json::json;

use super::local_server::{LocalServer, Session};
use super::open_replies::Replies;
use super::stop::Stop;
use super::tools::ToolServer;
use super::wire::{self, Response};
use crate::clock::Clock;
use crate::recorder::{Frame, RehearsedSteps};
use crate::replies::{
    CallLog, Conduct, Decision, Delivery, Fit, Injector, Playback, Provider, Refusal, Request, Run, RunConditions,
};

/// Calls that a program starts together arrive within this time, even under the real clock.
const SETTLING_SECONDS: f64 = 0.05;
/// The hooks put this in the place of the call path if a request is for a tool.
const TOOL: &str = "tool";

pub struct StandIn {
    pub server: LocalServer,
    state: Arc<State>,
}

struct State {
    replies: Arc<Replies>,
    provider: Mutex<Provider>,
    tools: ToolServer,
    /// Receives the address that each call was meant for.
    note_address: Box<dyn Fn(&str) + Send + Sync>,
    call_time: f64,
    clock: Clock,
    first_stop: OnceLock<Stop>,
}

impl StandIn {
    pub fn start(
        replies: &Arc<Replies>,
        conditions: &RunConditions,
        clock: Clock,
        note_address: impl Fn(&str) + Send + Sync + 'static,
    ) -> IoResult<StandIn> {
        let state = Arc::new(State {
            replies: Arc::clone(replies),
            provider: Mutex::new(Provider::new(&replies.index, conditions).starting_at(clock.start_date())),
            call_time: conditions.call_time,
            tools: ToolServer::default(),
            note_address: Box::new(note_address),
            clock,
            first_stop: OnceLock::new(),
        });
        let shared = Arc::clone(&state);
        let server = LocalServer::start(move |stream, session| shared.serve(stream, session))?;
        Ok(StandIn { server, state })
    }

    pub fn clock(&self) -> &Clock {
        &self.state.clock
    }

    pub fn answered(&self) -> usize {
        self.state.provider().answered()
    }

    pub(crate) fn conduct(&self) -> Conduct {
        self.state.provider().conduct()
    }

    pub fn planned_seconds(&self) -> f64 {
        self.state.provider().planned_seconds()
    }

    pub fn steps(&self) -> RehearsedSteps {
        self.state.provider().steps(&self.state.replies.index)
    }

    /// Returns the recorded run whose replies have each been used once, if no other reply has been used.
    pub fn repeated_run(&self) -> Option<&Run> {
        self.state.provider().repeated_run(&self.state.replies.index)
    }

    /// Only a trial has a log.
    pub fn call_log(&self) -> Option<CallLog> {
        self.state.provider().injector.as_ref().map(|injector| injector.log().clone())
    }

    pub fn stop(&self) -> Option<Stop> {
        self.state.first_stop.get().cloned()
    }
}

impl Drop for StandIn {
    fn drop(&mut self) {
        self.state.clock.end();
    }
}

impl State {
    fn provider(&self) -> MutexGuard<'_, Provider> {
        self.provider.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Answers the requests of one connection until it ends.
    fn serve(&self, mut stream: &TcpStream, session: &Session) {
        let _ = stream.set_nodelay(true);
        let prefix = format!("/{}/", session.secret);
        let mut reader = BufReader::new(self.clock.watch(stream));
        while let Some(head) = wire::read_head(&mut reader) {
            let arrived = self.clock.now();
            let Some(address) = head.path().strip_prefix(&prefix).filter(|_| !session.is_over()) else {
                let _ = refusal(403, "This server answers only the program that it rehearses.").send(&mut stream);
                return;
            };
            // The hook has put the call path before the path, and then the original host if the call was meant for HTTPS.
            let (code, address) = address.split_once('@').unwrap_or_default();
            let (host, path) = address.split_at(address.find('/').unwrap_or(0));
            if code == TOOL {
                let query = &head.target[head.path().len()..];
                let Some(body) = wire::read_body(&mut reader, &head) else { return };
                let request = [host, &head.method, &format!("{path}{query}")];
                let sent = match self.tools.answer((&self.replies, &self.clock), request, &body, arrived) {
                    Ok(response) => stream.write_all(&response),
                    Err(stop) => self.fail(stop, &mut stream),
                };
                if sent.is_err() || head.is_last() {
                    return;
                }
                continue;
            }
            (self.note_address)(&format!("https://{host}"));

            let Some(body) = wire::read_body(&mut reader, &head) else { return };
            if self.answer(path, code, &body, arrived, &mut stream).is_err() || head.is_last() {
                return;
            }
        }
    }

    fn answer(&self, path: &str, code: &str, body: &[u8], arrived: f64, out: &mut dyn Write) -> IoResult<()> {
        let index = &self.replies.index;
        let Some(mut request) = Request::new(index.salt(), path, body) else {
            return self.fail(Stop::UnreadableRequest, out);
        };
        request.code = call_path(code).unwrap_or_default();

        let order = self.provider().order(&request);
        self.clock.wait_for_turn(order);
        let decision = self.provider().decide(index, &mut request, arrived);
        match decision {
            Decision::Reply { position, matched, fit, mut headers } => {
                headers.push(("x-brooks-rehearsed".to_owned(), matched.name().to_owned()));
                self.play(position, &request, fit, headers, arrived, out)
            }
            Decision::RateLimited { wait_s, body, mut headers } => {
                headers.push(json_header());
                headers.push(("retry-after".to_owned(), wait_s.ceil().to_string()));
                // A refusal takes no time, but is an event like any reply.
                self.clock.sleep_until(arrived);
                Response { status: 429, headers, body }.send(out)
            }
            Decision::Refused { refusal: Refusal { status, headers, body }, at_s } => {
                self.clock.sleep_until(at_s);
                Response { status, headers, body }.send(out)
            }
            Decision::Ignored => {
                self.clock.sleep_until(f64::INFINITY);
                Err(ErrorKind::TimedOut.into())
            }
            Decision::NoReply(mismatch) => self.fail(Stop::NoReply(mismatch), out),
            Decision::TooManyCalls { limit } => self.fail(Stop::TooManyCalls { limit }, out),
        }
    }

    /// Sends a reply at its recorded times, counted from the arrival of the request.
    fn play(
        &self,
        position: usize,
        request: &Request,
        fit: Fit,
        headers: Vec<(String, String)>,
        arrived: f64,
        out: &mut dyn Write,
    ) -> IoResult<()> {
        let reply = &self.replies.index.replies()[position];
        let line = self.replies.read(&reply.line).unwrap_or_default();
        let Some(mut playback) = Playback::new(reply, &line, request, fit, headers, self.replies.read_usage) else {
            return self.fail(Stop::FileChanged, out);
        };
        self.provider().remember(request, fit, &playback);
        let delivery = self.provider().deliver(fit, &mut playback);
        if delivery == Delivery::Late {
            self.wait_for_other_replies();
        }

        let response = Response { status: reply.status, headers: playback.headers, body: String::new() };
        let wait_until = &|seconds| self.clock.sleep_until(arrived + seconds * self.call_time);
        if delivery == Delivery::Dropped {
            return response.send_without_end(&playback.pieces, out, wait_until);
        }
        response.send_in_pieces(playback.pieces, out, wait_until)
    }

    fn wait_for_other_replies(&self) {
        // The other requests of this instant must be decided first.
        self.clock.sleep_until(self.clock.now() + SETTLING_SECONDS);
        loop {
            let Some(deadline) = self.provider().injector.as_mut().and_then(Injector::delay) else { return };
            self.clock.sleep_until(deadline);
        }
    }

    fn fail(&self, stop: Stop, out: &mut dyn Write) -> IoResult<()> {
        let _ = self.first_stop.set(stop);
        refusal(400, "The rehearsal has no reply for this call.").send(out)
    }
}

/// Reads the frames from JSON in hexadecimal digits.
fn call_path(code: &str) -> Option<Vec<Frame>> {
    let bytes = code.as_bytes().chunks(2).map(|digits| u8::from_str_radix(str::from_utf8(digits).ok()?, 16).ok());
    serde_json::from_slice(&bytes.collect::<Option<Vec<u8>>>()?).ok()
}

fn refusal(status: u16, message: &str) -> Response {
    let body = json!({ "type": "error", "error": { "type": "invalid_request_error", "message": message } }).to_string();
    Response { status, headers: vec![json_header()], body }
}

fn json_header() -> (String, String) {
    ("content-type".to_owned(), "application/json".to_owned())
}
