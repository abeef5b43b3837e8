//! Handles Ctrl-C and SIGTERM. A signal removes unfinished files and ends the process. During a sweep, the first signal
//! only asks the sweep to stop after its current block of runs, so that it keeps its finished points.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock, Mutex, MutexGuard, Once, PoisonError};

use crate::cli::input::regular_file;

/// Exit code after a signal.
pub(in crate::cli) const EXIT_CODE: u8 = 130;

/// True if the command polls `is_requested`, and so can stop by itself.
static IS_POLLED: AtomicBool = AtomicBool::new(false);
/// True once a signal has asked the command to stop.
static REQUESTED: LazyLock<Arc<AtomicBool>> = LazyLock::new(Arc::default);
/// True while no number of signals may end the process.
static IS_DEFERRED: AtomicBool = AtomicBool::new(false);
/// The temporary files that are being written.
static UNFINISHED: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

fn handle_signal() {
    if IS_POLLED.load(Ordering::Relaxed) {
        let was_requested_before = REQUESTED.swap(true, Ordering::Relaxed);
        if !was_requested_before || IS_DEFERRED.load(Ordering::Relaxed) {
            return;
        }
    }
    // The lock is held until the exit, so that no other file is started.
    let files = UNFINISHED.lock().unwrap_or_else(PoisonError::into_inner);
    for file in files.iter() {
        let _ = std::fs::remove_file(file);
    }
    std::process::exit(i32::from(EXIT_CODE));
}

/// From now on the first signal does not end the process, and the caller polls [`is_requested`].
pub(in crate::cli) fn listen() {
    IS_POLLED.store(true, Ordering::Relaxed);
    install_handler();
}

/// Like [`listen`], for work that must clean up after itself. Until it returns, a repeated signal does not end the
/// process either. SIGQUIT also becomes a request to stop.
pub(in crate::cli) fn deferred<R>(work: impl FnOnce() -> R) -> R {
    IS_DEFERRED.store(true, Ordering::Relaxed);
    listen();
    // This fails only for an invalid signal.
    #[cfg(unix)]
    let _ = signal_hook::flag::register(signal_hook::consts::SIGQUIT, Arc::clone(&REQUESTED));

    let result = work();
    IS_DEFERRED.store(false, Ordering::Relaxed);
    result
}

/// Under `nohup`, blocks SIGHUP, which the handler would otherwise catch. Call this before any thread starts, so that all
/// threads inherit the mask.
#[cfg(target_os = "linux")]
pub(in crate::cli) fn respect_nohup() {
    use nix::sys::signal::{SigSet, Signal};

    if ignores_hangup() {
        // This fails only for an invalid signal.
        let _ = SigSet::from(Signal::SIGHUP).thread_block();
    }
}

fn install_handler() {
    static INSTALL: Once = Once::new();
    // This fails if the program that embeds brooks has installed a handler.
    INSTALL.call_once(|| drop(ctrlc::set_handler(handle_signal)));
}

/// Returns true after a request to stop.
pub(in crate::cli) fn is_requested() -> bool {
    REQUESTED.load(Ordering::Relaxed)
}

/// Locks and returns the set of files that a signal removes. Hold the lock while creating such a file. The first call
/// also installs the signal handler.
pub(in crate::cli) fn unfinished_files() -> MutexGuard<'static, BTreeSet<PathBuf>> {
    // A command that is called from Python leaves signals to the Python process.
    let is_library_call = regular_file::is_scoped();
    if !is_library_call {
        install_handler();
    }
    UNFINISHED.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Returns true if Linux reports that the process ignores SIGHUP, the lowest bit of the mask.
#[cfg(target_os = "linux")]
fn ignores_hangup() -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let mask = status.lines().find_map(|line| u64::from_str_radix(line.strip_prefix("SigIgn:")?.trim(), 16).ok());
    mask.is_some_and(|mask| mask & 1 == 1)
}
