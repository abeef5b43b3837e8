//! Runs a command without a terminal, and keeps the last lines of its output, or all of it.

use std::collections::VecDeque;
use std::io::{BufRead, BufReader, PipeReader, PipeWriter, Read, Result as IoResult};
use std::process::Command;
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use super::process_tree::ProcessTree;

const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// A command that has closed its output is usually about to end.
const EXIT_POLL_INTERVAL: Duration = Duration::from_millis(2);
/// The rest of the output is awaited for this long, because a process that outlives the command may hold the pipe.
const TIME_TO_DRAIN: Duration = Duration::from_millis(300);
const KEPT_LINES: usize = 12;
const MAX_LINE_BYTES: u64 = 2000;
/// The program waits if this many of its lines have not been read.
const MAX_WAITING_LINES: usize = 4096;
/// A transcript keeps this much of each stream.
pub(super) const MAX_KEPT_BYTES: usize = 16 << 20;
/// Once all processes have ended, a transcript waits at most this long for the rest of their output.
const TIME_TO_COMPLETE: Duration = Duration::from_secs(5);

type KeptBytes = Arc<Mutex<Vec<u8>>>;

/// The standard output and the standard error of a command.
#[derive(Default)]
pub(super) struct Transcript([KeptBytes; 2]);

impl Transcript {
    pub(super) fn texts(&self) -> [String; 2] {
        // The thread that reads a stream shares its bytes until the stream ends.
        let started = Instant::now();
        while self.0.iter().any(|bytes| Arc::strong_count(bytes) > 1) && started.elapsed() < TIME_TO_COMPLETE {
            std::thread::sleep(EXIT_POLL_INTERVAL);
        }
        let streams = self.0.each_ref();
        streams.map(|bytes| String::from_utf8_lossy(&bytes.lock().unwrap_or_else(PoisonError::into_inner)).into_owned())
    }
}

pub(super) struct Process<'a> {
    pub(super) id: u32,
    show_line: &'a dyn Fn(&str),
    lines: Receiver<String>,
    last_lines: VecDeque<String>,
}

impl<'a> Process<'a> {
    pub(super) fn start(
        show_line: &'a dyn Fn(&str),
        mut command: Command,
        tree: &mut ProcessTree,
        transcript: Option<&Transcript>,
    ) -> IoResult<Process<'a>> {
        let (sender, lines) = sync_channel(MAX_WAITING_LINES);
        let pipes = if let Some(Transcript([out, error])) = transcript {
            [read_pipe(sender.clone(), Some(Arc::clone(out)))?, read_pipe(sender, Some(Arc::clone(error)))?]
        } else {
            // One pipe keeps the lines of both streams in their order.
            let pipe = read_pipe(sender, None)?;
            [pipe.try_clone()?, pipe]
        };

        let id = tree.spawn(&mut command, pipes)?;
        Ok(Process { id, show_line, lines, last_lines: VecDeque::new() })
    }

    /// Waits for the end and returns the exit code, or returns `None` once `must_stop` is true.
    pub(super) fn wait(&mut self, tree: &mut ProcessTree, must_stop: &dyn Fn() -> bool) -> IoResult<Option<i32>> {
        loop {
            let code = tree.exit_code()?;
            if must_stop() {
                return Ok(None);
            }
            if code.is_some() {
                return Ok(code);
            }
            if !self.read_output(POLL_INTERVAL) {
                std::thread::sleep(EXIT_POLL_INTERVAL);
            }
        }
    }

    /// Reads the rest of the output, and returns its last lines.
    pub(super) fn into_last_lines(mut self) -> Vec<String> {
        self.read_output(TIME_TO_DRAIN);
        self.last_lines.into()
    }

    /// Reads the output for some time, and passes it on. Returns false as soon as it has ended.
    fn read_output(&mut self, time: Duration) -> bool {
        let started = Instant::now();
        while let Some(left) = time.checked_sub(started.elapsed()) {
            match self.lines.recv_timeout(left) {
                Ok(line) => {
                    (self.show_line)(&line);
                    if self.last_lines.len() == KEPT_LINES {
                        self.last_lines.pop_front();
                    }
                    self.last_lines.push_back(line);
                }
                Err(RecvTimeoutError::Timeout) => break,
                Err(RecvTimeoutError::Disconnected) => return false,
            }
        }
        true
    }
}

/// Returns a pipe whose lines a thread reads.
fn read_pipe(sender: SyncSender<String>, kept: Option<KeptBytes>) -> IoResult<PipeWriter> {
    let (reader, writer) = std::io::pipe()?;
    std::thread::Builder::new().spawn(move || send_lines(reader, &sender, kept.as_deref()))?;
    Ok(writer)
}

fn send_lines(output: PipeReader, sender: &SyncSender<String>, kept: Option<&Mutex<Vec<u8>>>) {
    let mut reader = BufReader::new(output);
    let mut line = Vec::new();
    while reader.by_ref().take(MAX_LINE_BYTES).read_until(b'\n', &mut line).is_ok_and(|count| count > 0) {
        if let Some(Ok(mut kept)) = kept.map(Mutex::lock)
            && kept.len() < MAX_KEPT_BYTES
        {
            kept.extend_from_slice(&line);
        }
        // A process that outlives the command can keep writing.
        let _ = sender.send(String::from_utf8_lossy(&line).trim_end().to_owned());
        line.clear();
    }
}

/// Returns the command that runs a line in the system's shell.
#[cfg(not(windows))]
pub(super) fn in_shell(line: &str) -> Command {
    let mut command = Command::new("sh");
    command.args(["-c", line]);
    command
}

/// Returns the command that runs a line in the system's shell, which does not understand Rust's quoting.
#[cfg(windows)]
pub(super) fn in_shell(line: &str) -> Command {
    let mut command = Command::new("cmd");
    std::os::windows::process::CommandExt::raw_arg(&mut command, format!("/S /C \"{line}\""));
    command
}
