//! On Unix, the processes share a process group. On Linux, those that leave the group are found too.

use std::io::{PipeWriter, Result as IoResult};
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;

#[cfg(target_os = "linux")]
use super::descendants::{self, Descendants};
use super::file_limit::FileLimit;

/// Kills its own process group when its input ends, which happens even if brooks is killed.
const WATCHDOG: &str = "trap '' HUP INT QUIT TERM; read line; kill -s KILL 0";
/// The processes have this long to clean up.
const TIME_TO_END: Duration = Duration::from_secs(1);
const POLL_INTERVAL: Duration = Duration::from_millis(5);

pub(in crate::runner) struct ProcessTree {
    /// The leader of the group.
    watchdog: Child,
    latest: Option<Child>,
    #[cfg(target_os = "linux")]
    descendants: Descendants,
    file_limit: FileLimit,
    /// On Linux, the next command can write only here.
    #[cfg_attr(not(target_os = "linux"), allow(dead_code, reason = "only Linux enforces it"))]
    pub(in crate::runner) writable: Vec<PathBuf>,
}

impl ProcessTree {
    pub(in crate::runner) fn new() -> IoResult<ProcessTree> {
        let mut shell = Command::new("/bin/sh");
        shell.args(["-c", WATCHDOG]).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        let watchdog = shell.process_group(0).spawn()?;
        Ok(ProcessTree {
            #[cfg(target_os = "linux")]
            descendants: Descendants::new(id_of(&watchdog))?,
            watchdog,
            latest: None,
            file_limit: FileLimit::new()?,
            writable: Vec::new(),
        })
    }

    /// Starts a command that writes to these pipes, and returns the id of its process.
    pub(in crate::runner) fn spawn(&mut self, command: &mut Command, [out, error]: [PipeWriter; 2]) -> IoResult<u32> {
        self.collect_latest();
        let group = id_of(&self.watchdog).as_raw();
        let start =
            |command: &mut Command| command.stdin(Stdio::null()).stdout(out).stderr(error).process_group(group).spawn();
        #[cfg(target_os = "linux")]
        let start = |command: &mut Command| super::confinement::spawn(&self.writable, command, start);
        let child = self.file_limit.spawn(command, start)?;
        Ok(self.latest.insert(child).id())
    }

    /// Returns the exit code of the latest command, if it has ended.
    #[cfg(target_os = "linux")]
    pub(in crate::runner) fn exit_code(&mut self) -> IoResult<Option<i32>> {
        self.descendants.reap_all_but(self.latest_id());
        self.latest_id().map_or(Ok(None), descendants::exit_code)
    }

    /// Returns the exit code of the latest command, if it has ended.
    #[cfg(not(target_os = "linux"))]
    pub(in crate::runner) fn exit_code(&mut self) -> IoResult<Option<i32>> {
        let status = self.latest.as_mut().map_or(Ok(None), Child::try_wait)?;
        Ok(status.map(crate::launch::command::exit_code))
    }

    /// Returns a function that finds the processes that have lost their parent. Only Linux shows them.
    #[cfg_attr(not(target_os = "linux"), expect(clippy::unused_self, reason = "the method is the same as on Linux"))]
    pub(in crate::runner) fn orphans(&self) -> Box<dyn Fn() -> Vec<u32> + Send> {
        cfg_select! {
            target_os = "linux" => {
                let group = id_of(&self.watchdog);
                Box::new(move || descendants::orphans(group).into_iter().map(|id| id.as_raw() as u32).collect())
            }
            _ => Box::new(Vec::new),
        }
    }

    #[cfg(target_os = "linux")]
    fn latest_id(&self) -> Option<Pid> {
        self.latest.as_ref().map(id_of)
    }

    fn collect_latest(&mut self) {
        self.latest.take_if(|child| child.try_wait().is_ok_and(|status| status.is_some()));
    }

    fn send(&self, signal: Signal) {
        let _ = killpg(id_of(&self.watchdog), signal);
        #[cfg(target_os = "linux")]
        self.descendants.send_outside_group(self.latest_id(), signal);
    }

    fn is_running(&mut self) -> bool {
        self.collect_latest();
        #[cfg(target_os = "linux")]
        {
            let has_descendants = !self.descendants.list(self.latest_id()).is_empty();
            self.descendants.reap_all_but(self.latest_id());
            if has_descendants {
                return true;
            }
        }
        self.latest.is_some()
    }
}

fn id_of(child: &Child) -> Pid {
    Pid::from_raw(child.id() as i32)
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
    }
}
