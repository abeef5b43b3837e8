//! Reads what the judge needs from `/proc`.

use std::fs::File;
use std::io::{Error as IoError, Read};
use std::os::unix::fs::FileExt;
use std::time::Duration;

use nix::time::{ClockId, clock_getcpuclockid};
use nix::unistd::Pid;
use procfs::process::{FDTarget, LimitValue, Process, Syscall, Task};
use procfs::{ProcError, ProcResult};

/// These change whenever a thread runs.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Counters {
    pub(super) running_ns: u64,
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

/// The files of a thread that are read before every event. They stay open, because opening takes most of the time,
/// and only the few fields that matter are parsed.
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
        let mut bytes = [0; 64];
        let mut fields = read_again(&self.schedstat, &mut bytes)?.split_ascii_whitespace();
        Ok(Counters {
            running_ns: number(fields.next())?,
            queued_ns: number(fields.next())?,
            turns: number(fields.next())?,
        })
    }

    /// Unlike `syscall`, `stat` also shows a thread as running while it is being woken.
    pub(super) fn state(&self) -> ProcResult<State> {
        /// The fields between `state` and `num_threads`.
        const OTHER_FIELDS: usize = 16;

        let mut bytes = [0; 256];
        let mut fields = read_again(&self.stat, &mut bytes)?.split_ascii_whitespace();
        let state = fields.next();
        let threads_in_process = number(fields.nth(OTHER_FIELDS))? as usize;
        Ok(State { is_asleep: state == Some("S"), has_ended: state == Some("Z"), threads_in_process })
    }
}

/// Returns the start of a file. In `stat`, that is the text after the name, which can hold any bytes.
fn read_again<'a>(file: &File, bytes: &'a mut [u8]) -> ProcResult<&'a str> {
    let length = file.read_at(bytes, 0)?;
    let start = memchr::memrchr(b')', &bytes[..length]).map_or(0, |bracket| bracket + 1);
    str::from_utf8(&bytes[start..length]).map_err(|_| ProcError::Incomplete(None))
}

fn number(field: Option<&str>) -> ProcResult<u64> {
    field.and_then(|text| text.parse().ok()).ok_or(ProcError::Incomplete(None))
}

/// Returns the CPU time of a process, and of the children that it has collected.
pub(super) fn cpu_seconds(id: u32) -> ProcResult<f64> {
    let stat = process(id)?.stat()?;
    let own = clock_getcpuclockid(Pid::from_raw(id as i32)).and_then(ClockId::now).map_err(IoError::from)?;
    Ok(Duration::from(own).as_secs_f64() + (stat.cutime + stat.cstime) as f64 / procfs::ticks_per_second() as f64)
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
