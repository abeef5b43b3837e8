//! On Unix, the processes share a process group. On Linux, those that leave the group are found too.

use std::io::Result as IoResult;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use rlimit::Resource;

#[cfg(target_os = "linux")]
use super::descendants::Descendants;

/// Kills its own process group when its input ends, which happens even if brooks is killed.
const WATCHDOG: &str = "trap '' HUP INT QUIT TERM; read line; kill -s KILL 0";
/// The processes have this long to clean up.
const TIME_TO_END: Duration = Duration::from_secs(1);
const POLL_INTERVAL: Duration = Duration::from_millis(5);

pub(in crate::cli) struct ProcessTree {
    /// The leader of the group.
    watchdog: Child,
    latest: Option<Child>,
    #[cfg(target_os = "linux")]
    descendants: Descendants,
    /// The soft and the hard limit of open files that brooks started with.
    file_limits: (u64, u64),
}

impl ProcessTree {
    pub(in crate::cli) fn new() -> IoResult<ProcessTree> {
        let file_limits = Resource::NOFILE.get()?;
        let mut shell = Command::new("/bin/sh");
        shell.args(["-c", WATCHDOG]).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        Ok(ProcessTree {
            watchdog: shell.process_group(0).spawn()?,
            latest: None,
            #[cfg(target_os = "linux")]
            descendants: Descendants::from_now_on()?,
            file_limits,
        })
    }

    /// Starts a command under the user's limit of open files, which a real run would have too. brooks then raises its
    /// own limit, because it needs a descriptor for each open call. Returns the id of the process.
    pub(in crate::cli) fn spawn(&mut self, command: &mut Command) -> IoResult<u32> {
        self.restore_file_limits()?;
        let child = command.process_group(self.group().as_raw()).spawn()?;
        let id = self.latest.insert(child).id();
        rlimit::increase_nofile_limit(u64::MAX)?;
        Ok(id)
    }

    /// Returns the status of the latest command, if it has ended.
    pub(in crate::cli) fn try_wait(&mut self) -> IoResult<Option<ExitStatus>> {
        let Some(latest) = &mut self.latest else { return Ok(None) };
        #[cfg(target_os = "linux")]
        super::descendants::reap_all_but(latest);
        latest.try_wait()
    }

    fn restore_file_limits(&self) -> IoResult<()> {
        Resource::NOFILE.set(self.file_limits.0, self.file_limits.1)
    }

    fn group(&self) -> Pid {
        Pid::from_raw(self.watchdog.id() as i32)
    }

    fn send(&self, signal: Signal) {
        let _ = killpg(self.group(), signal);
        #[cfg(target_os = "linux")]
        self.descendants.send_outside_group(self.group(), signal);
    }

    fn is_running(&mut self) -> bool {
        let is_latest_running = self.latest.is_some() && matches!(self.try_wait(), Ok(None));
        #[cfg(target_os = "linux")]
        if !self.descendants.list().is_empty() {
            return true;
        }
        is_latest_running
    }
}

impl Drop for ProcessTree {
    fn drop(&mut self) {
        self.send(Signal::SIGTERM);
        let asked = Instant::now();
        while self.is_running() && asked.elapsed() < TIME_TO_END {
            std::thread::sleep(POLL_INTERVAL);
        }

        // A process may start another just before it is killed. One of another user cannot be killed at all.
        let killed = Instant::now();
        self.send(Signal::SIGKILL);
        while self.is_running() && killed.elapsed() < TIME_TO_END {
            std::thread::sleep(POLL_INTERVAL);
            self.send(Signal::SIGKILL);
        }
        let _ = self.watchdog.wait();
        let _ = self.restore_file_limits();
    }
}
