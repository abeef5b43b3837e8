//! Receives the replies of `--replies` from the hooks. A request is reduced to hashes as soon as it arrives.

use std::io::{BufRead, BufReader, ErrorKind, Read};
use std::net::TcpStream;
use std::process::Command;
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use super::LaunchError;
use crate::calls::UsageReader;
use crate::replies::{Exchange, ToolExchange};
use crate::stand_in::local_server::{LocalServer, Session};

/// After the command has ended, a process that outlives it is given up after this much silence.
const MAX_SILENCE: Duration = Duration::from_millis(200);

/// The exchanges of one run.
#[derive(Default)]
pub struct Received {
    pub calls: Vec<Exchange>,
    pub tools: Vec<ToolExchange>,
}

/// Listens during one run.
pub struct ReplyReceiver {
    server: LocalServer,
    exchanges: Receiver<Exchange>,
    tool_exchanges: Receiver<ToolExchange>,
}

impl ReplyReceiver {
    /// The exchanges with the `tools` are received too. Each is a host, which may have a port.
    pub fn start(
        salt: &str,
        tools: &[String],
        read_usage: UsageReader,
        command: &mut Command,
    ) -> Result<ReplyReceiver, LaunchError> {
        let (sender, exchanges) = channel();
        let (tool_sender, tool_exchanges) = channel();
        let salt = salt.to_owned();
        let server = LocalServer::start(move |stream, session| {
            read_messages(stream, session, &mut |message| {
                if let Some(exchange) = Exchange::parse(&salt, message, read_usage) {
                    let _ = sender.send(exchange);
                } else if let Some(exchange) = ToolExchange::parse(&salt, message) {
                    let _ = tool_sender.send(exchange);
                }
            });
        });

        let server = server.map_err(LaunchError::cannot_listen)?;
        command.env("BROOKS_REPLIES", server.variable()).env("BROOKS_TOOL_HOSTS", tools.join(","));
        Ok(ReplyReceiver { server, exchanges, tool_exchanges })
    }

    pub fn finish(self) -> Received {
        self.server.finish();
        Received { calls: self.exchanges.try_iter().collect(), tools: self.tool_exchanges.try_iter().collect() }
    }
}

/// Reads a line with the secret, and then passes on each further line.
fn read_messages(stream: &TcpStream, session: &Session, receive: &mut dyn FnMut(&[u8])) {
    if stream.set_read_timeout(Some(MAX_SILENCE)).is_err() {
        return;
    }
    let greeting = format!("{}\n", session.secret);
    let mut reader = BufReader::new(stream).take(greeting.len() as u64);
    if next_line(&mut reader, session).is_none_or(|line| line != greeting.as_bytes()) {
        return;
    }

    let mut reader = reader.into_inner();
    while let Some(line) = next_line(&mut reader, session) {
        receive(&line);
    }
}

fn next_line(reader: &mut dyn BufRead, session: &Session) -> Option<Vec<u8>> {
    let mut line = Vec::new();
    loop {
        match reader.read_until(b'\n', &mut line) {
            Ok(_) => return line.ends_with(b"\n").then_some(line),
            Err(error) if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut) && !session.is_over() => {
            }
            Err(_) => return None,
        }
    }
}
