//! Tells from a thread's system call whether the end of its wait is known.
//!
//! It is known if a hook has declared it, or if only the program or the stand-in can end the wait. Locks, queues and idle
//! native threads therefore need no hooks.

use std::collections::BTreeSet;

use procfs::ProcResult;

use super::board::{Board, Slot};
use super::proc::{self, Target};

pub(super) const KNOWS_PROCESSOR: bool = cfg!(any(target_arch = "x86_64", target_arch = "aarch64"));
/// A longer timeout counts as none. Node's hook postpones the timers of V8 beyond it.
const ENDLESS_MILLISECONDS: i32 = 1_000_000_000;

#[derive(Clone, Copy)]
enum Call {
    /// `read`, `recvfrom`, `recvmsg` or `accept4`.
    Read,
    /// `poll` or `ppoll`. The kernel resumes an interrupted one as `restart_syscall`, even if no signal handler has run.
    Poll,
    /// `epoll_wait` or `epoll_pwait`.
    Epoll,
    Futex,
    /// `wait4`, `waitid` or `rt_sigsuspend`.
    Child,
    Other,
}

fn call(number: i64) -> Call {
    match (std::env::consts::ARCH, number) {
        ("x86_64", 0 | 45 | 47 | 288) | ("aarch64", 63 | 207 | 212 | 242) => Call::Read,
        ("x86_64", 7 | 219 | 271) | ("aarch64", 73 | 128) => Call::Poll,
        ("x86_64", 232 | 281) | ("aarch64", 22) => Call::Epoll,
        ("x86_64", 202) | ("aarch64", 98) => Call::Futex,
        ("x86_64", 61 | 247 | 130) | ("aarch64", 260 | 95 | 133) => Call::Child,
        _ => Call::Other,
    }
}

pub(super) enum Wait {
    /// It ends at this time in microseconds, which may be infinite, or when the program or the stand-in ends it.
    Until(f64),
    Unknown,
    Running,
}

pub(super) struct Waits<'a> {
    pub(super) board: &'a Board,
    /// The inodes of the connections to the stand-in.
    pub(super) calls: &'a BTreeSet<u64>,
    /// The processes whose timeouts do not count.
    pub(super) compilers: &'a [u32],
    /// Until the program connects to a server, the other end of each Unix socket is in the program too.
    pub(super) has_server: bool,
}

impl Waits<'_> {
    pub(super) fn of_thread(&self, process: u32, thread: u32) -> ProcResult<Wait> {
        let Some((number, arguments)) = proc::system_call(process, thread)? else { return Ok(Wait::Running) };
        let descriptor = arguments[0] as i32;
        let timeout = arguments[3];
        // The argument is a C `int`, and a negative one means no timeout.
        let is_endless_epoll = !(0..ENDLESS_MILLISECONDS).contains(&(timeout as i32));

        let is_internal = match (call(number), self.board.slot(thread)) {
            (Call::Poll, Slot::Until(time)) => return Ok(Wait::Until(time)),
            // The timers of Node's hook stay out of the event loop, so a timeout there belongs to some other timer.
            (Call::Epoll, Slot::Until(time)) if is_endless_epoll => return Ok(Wait::Until(time)),
            (Call::Epoll, Slot::Housekeeping) | (Call::Child, _) => true,
            (Call::Futex | Call::Epoll, _) if self.compilers.contains(&process) => true,
            (Call::Futex, _) => timeout == 0,
            (Call::Read, _) => self.are_internal(process, &[descriptor])?,
            (Call::Epoll, _) if is_endless_epoll => {
                self.are_internal(process, &proc::watched_by(process, descriptor)?)?
            }
            _ => false,
        };
        Ok(if is_internal { Wait::Until(f64::INFINITY) } else { Wait::Unknown })
    }

    /// Returns true if only the program or the stand-in can make any of these descriptors ready.
    fn are_internal(&self, process: u32, descriptors: &[i32]) -> ProcResult<bool> {
        for &descriptor in descriptors {
            let is_internal = match proc::target(process, descriptor)? {
                Target::Internal => true,
                Target::Socket(inode) if self.calls.contains(&inode) => true,
                Target::Socket(inode) => !self.has_server && proc::is_unix_socket(inode)?,
                Target::Timer | Target::Other => false,
            };
            if !is_internal {
                return Ok(false);
            }
        }
        Ok(true)
    }
}
