//! Runs a command without a terminal, and keeps the last lines of its output.

use std::collections::VecDeque;
use std::io::{BufRead, BufReader, PipeReader, Read, Result as IoResult};
use std::process::Command;
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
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
    ) -> IoResult<Process<'a>> {
        let (reader, writer) = std::io::pipe()?;
        let (sender, lines) = sync_channel(MAX_WAITING_LINES);
        std::thread::Builder::new().spawn(move || send_lines(reader, &sender))?;

        let id = tree.spawn(&mut command, [writer.try_clone()?, writer])?;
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

fn send_lines(output: PipeReader, sender: &SyncSender<String>) {
    let mut reader = BufReader::new(output);
    let mut line = Vec::new();
    while reader.by_ref().take(MAX_LINE_BYTES).read_until(b'\n', &mut line).is_ok_and(|count| count > 0) {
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
