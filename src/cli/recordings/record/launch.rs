//! Builds the command for each size, for both `record` and `rehearse`.

use std::ffi::OsString;
use std::io::{Error, ErrorKind};
use std::path::Path;
use std::process::{Command, ExitStatus};
use std::str::FromStr;
use std::time::{Instant, SystemTime};

use crate::cli::terminal::console::{CommandResult, Failure};
use crate::engine::Digest;
use crate::scenario::argument_values;
use crate::trace::recorder::{MAX_SIZE, RunLabel};

/// What stands for the size in a command.
const PLACEHOLDER: &str = "{n}";

/// The value of `-n`, in the typed order and with its repeats.
#[derive(Clone, Debug)]
pub(in crate::cli) struct Sizes(pub(in crate::cli) Vec<u32>);

impl FromStr for Sizes {
    type Err = String;

    fn from_str(text: &str) -> Result<Sizes, String> {
        let values = argument_values(text)?;
        let parse = |value: &String| value.parse().ok().filter(|size| (1..=MAX_SIZE).contains(size));
        let sizes: Option<Vec<u32>> = values.iter().map(parse).collect();
        match sizes {
            Some(sizes) if !sizes.is_empty() => Ok(Sizes(sizes)),
            _ => Err("expected whole numbers from 1 to 1,000,000, such as 4, 2,4,8 or 1..4".to_owned()),
        }
    }
}

impl Sizes {
    /// Refuses different sizes if the command would be the same for all of them.
    pub(in crate::cli) fn check_placeholder(&self, words: &[OsString]) -> CommandResult {
        if has_placeholder(words) || self.0.iter().all(|&size| size == self.0[0]) {
            return Ok(());
        }
        Err(Failure::Usage(format!(
            "several sizes need {PLACEHOLDER} in the command, where the size goes, as in `-- python team.py \
             {PLACEHOLDER}` or `-- env WORKERS={PLACEHOLDER} python job.py`"
        )))
    }
}

/// Returns a digest of a command, which is the same at every size. A command without the placeholder has one size, and
/// a word that equals it stands for the placeholder.
pub(in crate::cli) fn program_digest(words: &[OsString], size: u32) -> Digest {
    let size = if has_placeholder(words) { None } else { Some(size.to_string()) };
    let mut digest = Digest::default();
    for word in words {
        let word = word.to_string_lossy();
        digest.add_text(if size.as_deref() == Some(&*word) { PLACEHOLDER } else { &word });
    }
    digest
}

fn has_placeholder(words: &[OsString]) -> bool {
    words.iter().filter_map(|word| word.to_str()).any(|word| word.contains(PLACEHOLDER))
}

/// Returns the command with the size in all of its words. Without a size, they stay as they are.
pub(super) fn command_at(words: &[OsString], size: Option<u32>) -> Command {
    command(words.iter().map(|word| match (word.to_str(), size) {
        (Some(text), Some(size)) => text.replace(PLACEHOLDER, &size.to_string()).into(),
        _ => word.clone(),
    }))
}

/// Returns the command that consists of these words.
pub(in crate::cli) fn command(mut words: impl Iterator<Item = OsString>) -> Command {
    let mut command = Command::new(words.next().unwrap_or_default());
    command.args(words);
    command
}

/// Returns the exit code as a shell would report it.
pub(in crate::cli) fn exit_code(status: ExitStatus) -> i32 {
    #[cfg(unix)]
    if let Some(signal) = std::os::unix::process::ExitStatusExt::signal(&status) {
        /// A shell adds the number of a fatal signal to this.
        const SIGNAL_EXIT_CODE: i32 = 128;
        return SIGNAL_EXIT_CODE + signal;
    }
    status.code().unwrap_or(1)
}

pub(in crate::cli) fn cannot_start(program: &Path, error: &Error) -> Failure {
    let reason = if program.is_file() {
        "cannot run this file; a script needs its interpreter, as in `-- python job.py`".to_owned()
    } else if error.kind() == ErrorKind::NotFound {
        "command not found".to_owned()
    } else {
        error.to_string()
    };
    Failure::Io { path: program.to_owned(), error: Error::other(reason) }
}

/// Times one run of a command.
pub(in crate::cli) struct RunClock {
    date: SystemTime,
    started: Instant,
    earlier_cpu_seconds: Option<f64>,
}

impl RunClock {
    pub(in crate::cli) fn start() -> RunClock {
        RunClock { date: SystemTime::now(), started: Instant::now(), earlier_cpu_seconds: children_cpu_seconds() }
    }

    pub(in crate::cli) fn stop(self, size: Option<u32>) -> RunLabel {
        let start = self.date.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default().as_secs_f64();
        let seconds = self.started.elapsed().as_secs_f64();
        RunLabel {
            start,
            seconds,
            cpu_seconds: children_cpu_seconds().zip(self.earlier_cpu_seconds).map(|(now, earlier)| now - earlier),
            exit_code: 0,
            is_interrupted: false,
            size,
            recorded_peak: None,
            program: None,
            clock: None,
            queued_seconds: None,
            queued_outside_seconds: None,
        }
    }
}

/// Returns the processor time of all child processes that have ended, including the children that they waited for.
#[cfg(unix)]
fn children_cpu_seconds() -> Option<f64> {
    use nix::sys::resource::{UsageWho, getrusage};
    use nix::sys::time::TimeValLike;

    let usage = getrusage(UsageWho::RUSAGE_CHILDREN).ok()?;
    Some((usage.user_time() + usage.system_time()).num_microseconds() as f64 / 1e6)
}

#[cfg(not(unix))]
fn children_cpu_seconds() -> Option<f64> {
    None
}
