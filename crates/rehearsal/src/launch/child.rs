//! Runs the recorded program, once or several times. It gets each signal once, and brooks outlives it to save the calls.

use std::io::Result as IoResult;
use std::path::Path;
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};

#[cfg(unix)]
use nix::sys::signal::{SigSet, Signal};

use super::command::exit_code;

static IS_INTERRUPTED: AtomicBool = AtomicBool::new(false);

/// Takes over the signals, which no longer end brooks.
pub struct Launcher {
    /// The signals that were blocked before, as SIGHUP is under `nohup`.
    #[cfg(unix)]
    original_mask: SigSet,
}

/// Returns true once brooks has been asked to stop, even if the program has handled that and succeeded.
pub fn is_interrupted() -> bool {
    IS_INTERRUPTED.load(Ordering::SeqCst)
}

#[cfg(unix)]
impl Launcher {
    /// Call this before any thread starts, so that all threads block the signals.
    pub fn start() -> Launcher {
        use nix::sys::signal::SigmaskHow;

        const STOPPING: [Signal; 4] = [Signal::SIGINT, Signal::SIGTERM, Signal::SIGHUP, Signal::SIGQUIT];

        let signals: SigSet = STOPPING.into_iter().chain([Signal::SIGUSR1, Signal::SIGUSR2]).collect();
        // This fails only for an invalid signal.
        let original_mask = signals.thread_swap_mask(SigmaskHow::SIG_BLOCK).unwrap_or_else(|_| SigSet::empty());
        std::thread::spawn(move || {
            while let Ok(signal) = signals.wait() {
                if STOPPING.contains(&signal) && !original_mask.contains(signal) {
                    IS_INTERRUPTED.store(true, Ordering::SeqCst);
                }
                if let Some((program, witness)) = &mut *running::lock()
                    && !witness.has_received(signal)
                {
                    let _ = nix::sys::signal::kill(*program, signal);
                }
            }
        });
        Launcher { original_mask }
    }

    /// Runs a command to its end, and returns its exit code. `scratch` is a folder that is deleted later.
    pub fn run(&self, command: &mut Command, scratch: &Path) -> IoResult<i32> {
        // A signal that arrives during the start waits for this lock, and so reaches the program.
        let mut running = running::lock();
        let witness = self.unblocked(|| witness::Witness::start(scratch));
        let mut child = self.unblocked(|| command.spawn())?;
        *running = Some((nix::unistd::Pid::from_raw(child.id() as i32), witness));
        drop(running);

        let status = child.wait();
        // After the end, the id may belong to another process.
        *running::lock() = None;
        status.map(exit_code)
    }

    /// Children inherit blocked signals, so they are started under the original mask.
    fn unblocked<T>(&self, start: impl FnOnce() -> T) -> T {
        let blocked = self.original_mask.thread_swap_mask(nix::sys::signal::SigmaskHow::SIG_SETMASK);
        let started = start();
        let _ = blocked.and_then(|blocked| blocked.thread_set_mask());
        started
    }
}

#[cfg(not(unix))]
impl Launcher {
    pub fn start() -> Launcher {
        // The console sends Ctrl-C to the program too. This fails if the program that embeds brooks has a handler.
        let _ = ctrlc::set_handler(|| IS_INTERRUPTED.store(true, Ordering::SeqCst));
        Launcher {}
    }

    /// Runs a command to its end, and returns its exit code.
    pub fn run(&self, command: &mut Command, _scratch: &Path) -> IoResult<i32> {
        command.status().map(exit_code)
    }
}

#[cfg(unix)]
mod running {
    use std::sync::{Mutex, MutexGuard, PoisonError};

    use nix::unistd::Pid;

    use super::witness::Witness;

    /// Returns the program that is running, to which signals are forwarded.
    pub(super) fn lock() -> MutexGuard<'static, Option<(Pid, Witness)>> {
        static RUNNING: Mutex<Option<(Pid, Witness)>> = Mutex::new(None);
        RUNNING.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(unix)]
mod witness {
    use std::io::{Read, Write};
    use std::os::unix::process::ExitStatusExt;
    use std::path::Path;
    use std::process::{Child, Command, Stdio};

    use nix::sys::signal::Signal;

    /// An idle process in the same process group, which shows whether a signal was sent to the whole group.
    ///
    /// The program has then received the signal itself, and a second Ctrl-C could interrupt its cleanup. A signal
    /// does not say whom else it was sent to. The process is `cat`, which ends when brooks does.
    pub(super) struct Witness(Option<Child>);

    impl Witness {
        /// Starts the process in `folder`, which gets its core dump, if any.
        pub(super) fn start(folder: &Path) -> Witness {
            let mut command = Command::new("cat");
            command.current_dir(folder).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
            Witness(command.spawn().ok())
        }

        /// Returns true if the group has received this signal. The first such signal ends the witness, so later ones
        /// of the same kind are taken to be for the group too.
        pub(super) fn has_received(&mut self, signal: Signal) -> bool {
            let Some(process) = &mut self.0 else {
                // These usually come from a terminal.
                return matches!(signal, Signal::SIGINT | Signal::SIGQUIT);
            };
            !echoes(process) && process.wait().is_ok_and(|status| status.signal() == Some(signal as i32))
        }
    }

    /// Returns true if `cat` still answers. A process with a fatal signal pending does not.
    fn echoes(process: &mut Child) -> bool {
        let (Some(input), Some(output)) = (&mut process.stdin, &mut process.stdout) else { return false };
        input.write_all(b"\n").is_ok() && output.read_exact(&mut [0]).is_ok()
    }
}
