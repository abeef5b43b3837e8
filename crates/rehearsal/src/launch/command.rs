//! Builds the command for each size, for both `record` and `rehearse`.

use std::ffi::OsString;
use std::process::{Command, ExitStatus};
use std::time::{Instant, SystemTime};

use crate::engine::Digest;
use crate::recorder::RunLabel;

/// What stands for the size in a command.
pub const PLACEHOLDER: &str = "{n}";

/// Returns a digest of a command, which is the same at every size. A command without the placeholder has one size, and
/// a word that equals it stands for the placeholder.
pub fn program_digest(words: &[OsString], size: u32) -> Digest {
    let size = if has_placeholder(words) { None } else { Some(size.to_string()) };
    let mut digest = Digest::default();
    for word in words {
        let word = word.to_string_lossy();
        digest.add_text(if size.as_deref() == Some(&*word) { PLACEHOLDER } else { &word });
    }
    digest
}

/// Returns the arguments that could be a size, as in `4` and `--workers=4`. Larger numbers may be private.
pub fn small_numbers(words: &[OsString]) -> Vec<u32> {
    const LARGEST: u32 = 1000;
    let parts = words.iter().filter_map(|word| word.to_str()).flat_map(|word| word.split([' ', '=']));
    parts.filter_map(|part| part.parse().ok()).filter(|number| (1..=LARGEST).contains(number)).collect()
}

pub fn has_placeholder(words: &[OsString]) -> bool {
    words.iter().filter_map(|word| word.to_str()).any(|word| word.contains(PLACEHOLDER))
}

/// Returns the command with the size in all of its words. Without a size, they stay as they are.
pub fn command_at(words: &[OsString], size: Option<u32>) -> Command {
    command(words.iter().map(|word| match (word.to_str(), size) {
        (Some(text), Some(size)) => text.replace(PLACEHOLDER, &size.to_string()).into(),
        _ => word.clone(),
    }))
}

/// Returns the command that consists of these words.
pub fn command(mut words: impl Iterator<Item = OsString>) -> Command {
    let mut command = Command::new(words.next().unwrap_or_default());
    command.args(words);
    command
}

/// Returns the exit code as a shell would report it.
pub fn exit_code(status: ExitStatus) -> i32 {
    #[cfg(unix)]
    if let Some(signal) = std::os::unix::process::ExitStatusExt::signal(&status) {
        /// A shell adds the number of a fatal signal to this.
        const SIGNAL_EXIT_CODE: i32 = 128;
        return SIGNAL_EXIT_CODE + signal;
    }
    status.code().unwrap_or(1)
}

/// Times one run of a command.
pub struct RunClock {
    date: SystemTime,
    started: Instant,
    earlier_cpu_seconds: Option<f64>,
}

impl RunClock {
    pub fn start() -> RunClock {
        RunClock { date: SystemTime::now(), started: Instant::now(), earlier_cpu_seconds: children_cpu_seconds() }
    }

    pub fn stop(self, size: Option<u32>) -> RunLabel {
        let start = self.date.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default().as_secs_f64();
        let seconds = self.started.elapsed().as_secs_f64();
        RunLabel {
            start,
            seconds,
            cpu_seconds: children_cpu_seconds().zip(self.earlier_cpu_seconds).map(|(now, earlier)| now - earlier),
            size,
            ..RunLabel::default()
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
