//! A program gets the user's limit of open files, which a real run would have too. brooks raises its own limit, because
//! it needs a descriptor for each open call.

use std::io::Result as IoResult;
use std::process::{Child, Command};
use std::sync::{Mutex, MutexGuard, PoisonError};

use rlimit::Resource;

/// The number of runs under way, and the soft and the hard limit that brooks had before the first.
fn runs() -> MutexGuard<'static, (usize, (u64, u64))> {
    static RUNS: Mutex<(usize, (u64, u64))> = Mutex::new((0, (0, 0)));
    RUNS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The last of these to be dropped restores the user's limit.
pub(super) struct FileLimit(());

impl FileLimit {
    pub(super) fn new() -> IoResult<FileLimit> {
        let mut runs = runs();
        if runs.0 == 0 {
            runs.1 = Resource::NOFILE.get()?;
        }
        runs.0 += 1;
        Ok(FileLimit(()))
    }

    /// Starts a command with `start`, under the user's limit.
    #[expect(clippy::unused_self, reason = "the run must be counted")]
    pub(super) fn spawn(
        &self,
        command: &mut Command,
        start: impl FnOnce(&mut Command) -> IoResult<Child>,
    ) -> IoResult<Child> {
        let runs = runs();
        let (count, (soft, hard)) = *runs;
        if count > 1 && soft < hard {
            // Another run may need more descriptors at this moment.
            return start(&mut under_limit(command, soft));
        }

        Resource::NOFILE.set(soft, hard)?;
        let child = start(command);
        rlimit::increase_nofile_limit(u64::MAX)?;
        child
    }
}

impl Drop for FileLimit {
    fn drop(&mut self) {
        let mut runs = runs();
        runs.0 -= 1;
        if runs.0 == 0 {
            let _ = Resource::NOFILE.set(runs.1.0, runs.1.1);
        }
    }
}

/// Returns a shell that lowers its limit, and then becomes the command.
fn under_limit(command: &Command, soft: u64) -> Command {
    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", r#"ulimit -S -n "$0" && exec "$@""#, &soft.to_string()]);
    shell.arg(command.get_program()).args(command.get_args());
    for (name, value) in command.get_envs() {
        match value {
            Some(value) => shell.env(name, value),
            None => shell.env_remove(name),
        };
    }
    if let Some(folder) = command.get_current_dir() {
        shell.current_dir(folder);
    }
    shell
}
