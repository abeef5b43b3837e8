//! Receives the replies of `--replies` from the hooks. A request is reduced to hashes as soon as it arrives.

use std::io::{BufRead, BufReader, ErrorKind, Read};
use std::net::TcpStream;
use std::process::Command;
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use crate::cli::terminal::console::Failure;
use crate::replies::Exchange;
use crate::stand_in::local_server::{LocalServer, Session};

/// The variables from which the clients of model providers read their keys.
pub(in crate::cli) const KEY_VARIABLES: [&str; 30] = [
    "AI_GATEWAY_API_KEY",
    "ANTHROPIC_API_KEY",
    "ANTHROPIC_AUTH_TOKEN",
    "AZURE_AI_API_KEY",
    "AZURE_API_KEY",
    "AZURE_OPENAI_AD_TOKEN",
    "AZURE_OPENAI_API_KEY",
    "CEREBRAS_API_KEY",
    "COHERE_API_KEY",
    "CO_API_KEY",
    "DASHSCOPE_API_KEY",
    "DEEPINFRA_API_KEY",
    "DEEPSEEK_API_KEY",
    "FIREWORKS_API_KEY",
    "GEMINI_API_KEY",
    "GOOGLE_API_KEY",
    "GOOGLE_GENERATIVE_AI_API_KEY",
    "GROQ_API_KEY",
    "LITELLM_PROXY_API_KEY",
    "MISTRAL_API_KEY",
    "MOONSHOT_API_KEY",
    "NVIDIA_API_KEY",
    "OLLAMA_API_KEY",
    "OPENAI_API_KEY",
    "OPENROUTER_API_KEY",
    "PERPLEXITY_API_KEY",
    "TOGETHERAI_API_KEY",
    "TOGETHER_API_KEY",
    "VOYAGE_API_KEY",
    "XAI_API_KEY",
];
/// After the command has ended, a process that outlives it is given up after this much silence.
const MAX_SILENCE: Duration = Duration::from_millis(200);

/// Listens during one run.
pub(super) struct ReplyReceiver {
    server: LocalServer,
    exchanges: Receiver<Exchange>,
}

impl ReplyReceiver {
    pub(super) fn start(salt: &str, command: &mut Command) -> Result<ReplyReceiver, Failure> {
        let (sender, exchanges) = channel();
        let salt = salt.to_owned();
        let server = LocalServer::start(move |stream, session| {
            read_messages(stream, session, &mut |message| {
                if let Some(exchange) = Exchange::parse(&salt, message) {
                    let _ = sender.send(exchange);
                }
            });
        });

        let server = server.map_err(|error| Failure::Io { path: "127.0.0.1".into(), error })?;
        command.env("BROOKS_REPLIES", server.variable());
        Ok(ReplyReceiver { server, exchanges })
    }

    pub(super) fn finish(self) -> Vec<Exchange> {
        self.server.finish();
        self.exchanges.try_iter().collect()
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
