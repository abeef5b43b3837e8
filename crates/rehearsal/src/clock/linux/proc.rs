//! Reads what the judge needs from `/proc`.

use std::fs::File;
use std::io::{Error, Result as IoResult};
use std::os::unix::fs::FileExt;

/// These change whenever a thread runs.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Counters {
    running_ns: u64,
    pub(super) queued_ns: u64,
    turns: u64,
}

pub(super) struct State {
    pub(super) is_asleep: bool,
    pub(super) has_ended: bool,
    pub(super) threads_in_process: usize,
}

/// What a descriptor refers to.
pub(super) enum Target {
    /// A pipe without a name, an `eventfd` or a `pidfd`. Only the program can make these ready.
    Internal,
    Socket(u64),
    Timer,
    Other,
}

/// The files of a thread that are read before every jump. They stay open, because opening takes most of the time.
pub(super) struct ThreadFiles {
    schedstat: File,
    stat: File,
}

impl ThreadFiles {
    pub(super) fn open(process: u32, thread: u32) -> IoResult<ThreadFiles> {
        let open = |name| File::open(format!("/proc/{process}/task/{thread}/{name}"));
        Ok(ThreadFiles { schedstat: open("schedstat")?, stat: open("stat")? })
    }

    pub(super) fn counters(&self) -> IoResult<Counters> {
        let text = read_again(&self.schedstat)?;
        let mut numbers = text.split_ascii_whitespace().map(|word| word.parse().unwrap_or(0));
        let mut next = || numbers.next().unwrap_or(0);
        Ok(Counters { running_ns: next(), queued_ns: next(), turns: next() })
    }

    /// Unlike `syscall`, `stat` also shows a thread as running while it is being woken.
    pub(super) fn state(&self) -> IoResult<State> {
        let text = read_again(&self.stat)?;
        let mut words = text.rsplit_once(") ").unwrap_or_default().1.split(' ');
        let state = words.next();
        let threads_in_process = words.nth(16).and_then(|word| word.parse().ok()).unwrap_or(0);
        Ok(State { is_asleep: state == Some("S"), has_ended: state == Some("Z"), threads_in_process })
    }
}

fn read_again(file: &File) -> IoResult<String> {
    let mut bytes = [0; 1024];
    let length = file.read_at(&mut bytes, 0)?;
    Ok(String::from_utf8_lossy(&bytes[..length]).into_owned())
}

/// Returns false if a kernel option is missing, or if `/proc` belongs to another namespace and has other ids.
pub(super) fn is_complete() -> bool {
    let own = std::process::id();
    let counters = ThreadFiles::open(own, own).and_then(|files| files.counters());
    std::fs::read_link("/proc/self").is_ok_and(|path| path.to_str() == Some(&own.to_string()))
        && counters.is_ok_and(|counters| counters.turns > 0)
        && children(own, own).is_ok()
        && system_call(own, own).is_ok()
}

pub(super) fn open_files_limit() -> Option<u64> {
    let text = std::fs::read_to_string("/proc/self/limits").ok()?;
    text.split_once("Max open files")?.1.split_ascii_whitespace().next()?.parse().ok()
}

fn numbered(folder: &str) -> IoResult<Vec<u32>> {
    Ok(std::fs::read_dir(folder)?.flatten().filter_map(|entry| entry.file_name().to_str()?.parse().ok()).collect())
}

pub(super) fn threads(process: u32) -> IoResult<Vec<u32>> {
    numbered(&format!("/proc/{process}/task"))
}

pub(super) fn children(process: u32, thread: u32) -> IoResult<Vec<u32>> {
    let text = std::fs::read_to_string(format!("/proc/{process}/task/{thread}/children"))?;
    Ok(text.split_ascii_whitespace().filter_map(|word| word.parse().ok()).collect())
}

pub(super) fn name(process: u32) -> IoResult<String> {
    Ok(std::fs::read_to_string(format!("/proc/{process}/comm"))?.trim_end().to_owned())
}

/// Returns the number and the arguments of the system call in which a thread is blocked, or `None` if it runs.
pub(super) fn system_call(process: u32, thread: u32) -> IoResult<Option<(i64, [u64; 6])>> {
    let text = std::fs::read_to_string(format!("/proc/{process}/task/{thread}/syscall"))?;
    let mut words = text.split_ascii_whitespace();
    let Some(number) = words.next().and_then(|word| word.parse().ok()) else { return Ok(None) };
    let mut arguments = [0; 6];
    for (argument, word) in arguments.iter_mut().zip(words) {
        *argument = u64::from_str_radix(word.trim_start_matches("0x"), 16).map_err(Error::other)?;
    }
    Ok(Some((number, arguments)))
}

pub(super) fn target(process: u32, descriptor: i32) -> IoResult<Target> {
    let path = std::fs::read_link(format!("/proc/{process}/fd/{descriptor}"))?;
    let path = path.to_string_lossy();
    Ok(match path.split_once(':') {
        Some(("pipe" | "pidfd", _) | ("anon_inode", "[eventfd]" | "[pidfd]" | "[io_uring]")) => Target::Internal,
        Some(("anon_inode", "[timerfd]")) => Target::Timer,
        Some(("socket", inode)) => Target::Socket(inode.trim_matches(['[', ']']).parse().unwrap_or(0)),
        _ => Target::Other,
    })
}

pub(super) fn targets(process: u32) -> IoResult<Vec<Target>> {
    let descriptors = numbered(&format!("/proc/{process}/fd"))?;
    Ok(descriptors.into_iter().filter_map(|descriptor| target(process, descriptor as i32).ok()).collect())
}

/// Returns the descriptors that an `epoll` watches.
pub(super) fn watched_by(process: u32, epoll: i32) -> IoResult<Vec<i32>> {
    let text = std::fs::read_to_string(format!("/proc/{process}/fdinfo/{epoll}"))?;
    let lines = text.lines().filter_map(|line| line.strip_prefix("tfd:"));
    Ok(lines.filter_map(|line| line.split_ascii_whitespace().next()?.parse().ok()).collect())
}

pub(super) fn is_unix_socket(inode: u64) -> IoResult<bool> {
    let text = std::fs::read("/proc/net/unix")?;
    let inode = inode.to_string();
    Ok(String::from_utf8_lossy(&text).lines().any(|line| line.split_ascii_whitespace().nth(6) == Some(&inode)))
}
