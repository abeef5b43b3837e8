//! Runs a command without a terminal and in a process group of its own, so that it can be stopped with its children.

use std::collections::VecDeque;
use std::io::{BufRead, BufReader, PipeReader, Read, Result as IoResult};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::time::{Duration, Instant};

use crate::cli::recordings::record::launch::exit_code;
use crate::cli::terminal::console::Console;

const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// A stopped program has this long to clean up.
#[cfg(unix)]
const TIME_TO_END: Duration = Duration::from_secs(1);
/// The rest of the output is awaited for this long, because a process that outlives the command may hold the pipe.
const TIME_TO_DRAIN: Duration = Duration::from_millis(300);
const KEPT_LINES: usize = 12;
const MAX_LINE_BYTES: u64 = 2000;
/// The program waits if this many of its lines have not been read.
const MAX_WAITING_LINES: usize = 4096;

pub(super) struct Process<'a> {
    console: &'a Console,
    child: Child,
    lines: Receiver<String>,
    last_lines: VecDeque<String>,
}

impl Process<'_> {
    pub(super) fn start(console: &Console, mut command: Command) -> IoResult<Process<'_>> {
        let (reader, writer) = std::io::pipe()?;
        let (sender, lines) = sync_channel(MAX_WAITING_LINES);
        std::thread::Builder::new().spawn(move || send_lines(reader, &sender))?;

        command.stdin(Stdio::null()).stdout(writer.try_clone()?).stderr(writer);
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        Ok(Process { console, child: command.spawn()?, lines, last_lines: VecDeque::new() })
    }

    /// Waits for the end and returns the exit code, or stops the program and returns `None` once `must_stop` is true.
    pub(super) fn wait(&mut self, must_stop: &dyn Fn() -> bool) -> IoResult<Option<i32>> {
        loop {
            let status = self.child.try_wait()?;
            if must_stop() {
                self.stop()?;
                return Ok(None);
            }
            if let Some(status) = status {
                return Ok(Some(exit_code(status)));
            }
            if !self.read_output(POLL_INTERVAL) {
                std::thread::sleep(POLL_INTERVAL);
            }
        }
    }

    /// Reads the rest of the output, and returns its last lines.
    pub(super) fn into_last_lines(mut self) -> Vec<String> {
        self.read_output(TIME_TO_DRAIN);
        self.last_lines.into()
    }

    /// Reads the output for some time, and shows it under `--verbose`. Returns false as soon as it has ended.
    fn read_output(&mut self, time: Duration) -> bool {
        let started = Instant::now();
        while let Some(left) = time.checked_sub(started.elapsed()) {
            match self.lines.recv_timeout(left) {
                Ok(line) => {
                    self.console.verbose(&line);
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

    #[cfg(unix)]
    fn stop(&mut self) -> IoResult<()> {
        use nix::sys::signal::{Signal, killpg};

        // The id of a group is not reused while the group has a member.
        let group = nix::unistd::Pid::from_raw(self.child.id() as i32);
        let _ = killpg(group, Signal::SIGTERM);
        let started = Instant::now();
        while self.child.try_wait()?.is_none() || killpg(group, None).is_ok() {
            if started.elapsed() > TIME_TO_END {
                let _ = killpg(group, Signal::SIGKILL);
                break;
            }
            std::thread::sleep(POLL_INTERVAL);
        }
        self.child.wait().map(drop)
    }

    #[cfg(not(unix))]
    fn stop(&mut self) -> IoResult<()> {
        // Only this tool ends the children too.
        let _ = Command::new("taskkill").args(["/T", "/F", "/PID", &self.child.id().to_string()]).output();
        let _ = self.child.kill();
        self.child.wait().map(drop)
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
pub(super) fn in_shell(line: &str) -> Command {
    let (shell, flag) = if cfg!(windows) { ("cmd", "/C") } else { ("sh", "-c") };
    let mut command = Command::new(shell);
    command.args([flag, line]);
    command
}
