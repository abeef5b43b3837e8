//! Reads what the judge needs from `/proc`.

use std::fs::File;
use std::io::Read;
use std::os::unix::fs::FileExt;

use procfs::process::{FDTarget, LimitValue, Process, Schedstat, Stat, Syscall, Task};
use procfs::{FromRead, ProcResult};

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
    pub(super) fn open(process_id: u32, thread: u32) -> ProcResult<ThreadFiles> {
        let process = process(process_id)?;
        Ok(ThreadFiles {
            schedstat: process.open_relative(format!("task/{thread}/schedstat"))?,
            stat: process.open_relative(format!("task/{thread}/stat"))?,
        })
    }

    pub(super) fn counters(&self) -> ProcResult<Counters> {
        let Schedstat { sum_exec_runtime, run_delay, pcount } = read_again(&self.schedstat)?;
        Ok(Counters { running_ns: sum_exec_runtime, queued_ns: run_delay, turns: pcount })
    }

    /// Unlike `syscall`, `stat` also shows a thread as running while it is being woken.
    pub(super) fn state(&self) -> ProcResult<State> {
        let Stat { state, num_threads, .. } = read_again(&self.stat)?;
        Ok(State { is_asleep: state == 'S', has_ended: state == 'Z', threads_in_process: num_threads as usize })
    }
}

fn read_again<T: FromRead>(file: &File) -> ProcResult<T> {
    let mut bytes = [0; 1024];
    let length = file.read_at(&mut bytes, 0)?;
    T::from_read(&bytes[..length])
}

fn process(id: u32) -> ProcResult<Process> {
    Process::new(id as i32)
}

fn task(process_id: u32, thread: u32) -> ProcResult<Task> {
    process(process_id)?.task_from_tid(thread as i32)
}

/// Returns false if a kernel option is missing, or if `/proc` belongs to another namespace and has other ids.
pub(super) fn is_complete() -> bool {
    let own = std::process::id();
    let counters = ThreadFiles::open(own, own).and_then(|files| files.counters());
    Process::myself().is_ok_and(|process| process.pid == own as i32)
        && counters.is_ok_and(|counters| counters.turns > 0)
        && children(own, own).is_ok()
}

pub(super) fn open_files_limit() -> Option<u64> {
    match Process::myself().ok()?.limits().ok()?.max_open_files.soft_limit {
        LimitValue::Value(limit) => Some(limit),
        LimitValue::Unlimited => None,
    }
}

pub(super) fn threads(id: u32) -> ProcResult<Vec<u32>> {
    process(id)?.tasks()?.map(|task| Ok(task?.tid as u32)).collect()
}

pub(super) fn children(process: u32, thread: u32) -> ProcResult<Vec<u32>> {
    task(process, thread)?.children()
}

pub(super) fn name(id: u32) -> ProcResult<String> {
    Ok(process(id)?.stat()?.comm)
}

/// Returns the number and the arguments of the system call in which a thread is blocked, or `None` if it runs.
pub(super) fn system_call(process: u32, thread: u32) -> ProcResult<Option<(i64, [u64; 6])>> {
    Ok(match task(process, thread)?.syscall()? {
        Syscall::Blocked { syscall_number, argument_registers, .. } => Some((syscall_number, argument_registers)),
        _ => None,
    })
}

impl From<FDTarget> for Target {
    fn from(target: FDTarget) -> Target {
        match target {
            FDTarget::Pipe(_) => Target::Internal,
            FDTarget::Socket(inode) => Target::Socket(inode),
            FDTarget::Other(kind, _) if kind == "pidfd" => Target::Internal,
            FDTarget::AnonInode(kind) => match kind.as_str() {
                "[eventfd]" | "[pidfd]" | "[io_uring]" => Target::Internal,
                "[timerfd]" => Target::Timer,
                _ => Target::Other,
            },
            _ => Target::Other,
        }
    }
}

pub(super) fn target(id: u32, descriptor: i32) -> ProcResult<Target> {
    Ok(process(id)?.fd_from_fd(descriptor)?.target.into())
}

pub(super) fn targets(id: u32) -> ProcResult<Vec<Target>> {
    Ok(process(id)?.fd()?.flatten().map(|file| file.target.into()).collect())
}

/// Returns the descriptors that an `epoll` watches.
pub(super) fn watched_by(id: u32, epoll: i32) -> ProcResult<Vec<i32>> {
    let mut text = String::new();
    process(id)?.open_relative(format!("fdinfo/{epoll}"))?.read_to_string(&mut text)?;
    let lines = text.lines().filter_map(|line| line.strip_prefix("tfd:"));
    Ok(lines.filter_map(|line| line.split_ascii_whitespace().next()?.parse().ok()).collect())
}

pub(super) fn is_unix_socket(inode: u64) -> ProcResult<bool> {
    Ok(procfs::net::unix()?.iter().any(|socket| socket.inode == inode))
}
