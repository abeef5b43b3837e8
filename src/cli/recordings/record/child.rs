//! Runs the recorded program. It gets each signal once, and brooks outlives it to save the calls.

use std::io::Result as IoResult;
use std::path::Path;
use std::process::Command;

/// Runs a command to its end, and returns its exit code as a shell would report it. Signals no longer end brooks
/// afterwards. `scratch` is a folder that is deleted later.
#[cfg(unix)]
pub(super) fn run(command: &mut Command, scratch: &Path) -> IoResult<i32> {
    use std::os::unix::process::ExitStatusExt;
    use std::sync::atomic::{AtomicBool, Ordering};

    use nix::sys::signal::{SigSet, Signal, kill};
    use nix::unistd::Pid;

    /// A shell adds the number of a fatal signal to this.
    const SIGNAL_EXIT_CODE: i32 = 128;
    const FORWARDED: [Signal; 6] =
        [Signal::SIGINT, Signal::SIGTERM, Signal::SIGHUP, Signal::SIGQUIT, Signal::SIGUSR1, Signal::SIGUSR2];
    static HAS_ENDED: AtomicBool = AtomicBool::new(false);

    // Children inherit blocked signals, so both are started first.
    let mut witness = witness::Witness::start(scratch);
    let mut child = command.spawn()?;
    let signals: SigSet = FORWARDED.into_iter().collect();
    // This fails only for an invalid signal.
    let _ = signals.thread_block();

    let program = Pid::from_raw(child.id() as i32);
    std::thread::spawn(move || {
        while let Ok(signal) = signals.wait() {
            // After the end, the id may belong to another process.
            if !witness.has_received(signal) && !HAS_ENDED.load(Ordering::SeqCst) {
                let _ = kill(program, signal);
            }
        }
    });

    let status = child.wait()?;
    HAS_ENDED.store(true, Ordering::SeqCst);
    Ok(status.code().unwrap_or_else(|| SIGNAL_EXIT_CODE + status.signal().unwrap_or(0)))
}

/// Runs a command to its end, and returns its exit code. Ctrl-C no longer ends brooks afterwards.
#[cfg(not(unix))]
pub(super) fn run(command: &mut Command, _scratch: &Path) -> IoResult<i32> {
    // The console sends Ctrl-C to the program too. This fails if the program that embeds brooks has a handler.
    let _ = ctrlc::set_handler(|| {});
    Ok(command.status()?.code().unwrap_or(1))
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
