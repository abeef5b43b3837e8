//! The judge for Linux, which runs in a thread of its own beside the program.
//!
//! | job | file |
//! |---|---|
//! | move the clock, until the program has a contact or stalls | `mover` |
//! | the standing clock, and the flowing one | `standing`, `flowing` |
//! | confirm that everything waits | `survey` |
//! | collect what the hooks report, and find other contacts | `contacts` |
//! | ask a stalled program where it waits | `stacks` |
//! | share the time and the deadlines with the hooks | `board` |
//! | find the program's threads, and what each waits for | `threads`, `waits`, `proc` |
//! | find bytes in flight, and connections to other servers | `sockets` |
//! | measure the wait for a core | `queueing` |

mod board;
mod contacts;
mod flowing;
mod mover;
mod proc;
mod queueing;
mod sockets;
mod stacks;
mod standing;
mod survey;
mod threads;
mod waits;

use std::io::Result as IoResult;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{Builder, JoinHandle};

use self::board::Board;
use self::mover::Mover;
use self::queueing::Queueing;
use self::threads::Threads;
use super::{Findings, Jumps, Setup};

/// Returns true if the kernel shows everything that a jump depends on.
pub fn can_jump() -> bool {
    waits::KNOWS_PROCESSOR && proc::is_complete() && sockets::are_described()
}

#[derive(Default)]
struct Flags {
    is_over: AtomicBool,
    must_stop: AtomicBool,
    is_inexact: AtomicBool,
}

/// Watches one run. It stops when it is dropped.
pub struct Judge {
    /// These move to the thread. Without jumps there is no board, and the hooks leave the clocks alone.
    parts: Option<(Setup, Option<Board>)>,
    flags: Arc<Flags>,
    thread: Option<JoinHandle<Findings>>,
}

impl Judge {
    /// Creates the files that the hooks need, so it must be called before the program starts.
    pub fn new(setup: Setup) -> IoResult<Judge> {
        let board = if setup.jumps == Jumps::Never { None } else { Some(Board::create(&setup)?) };
        Ok(Judge { parts: Some((setup, board)), flags: Arc::default(), thread: None })
    }

    pub fn watch(&mut self, program: u32) -> IoResult<()> {
        let Some((setup, board)) = self.parts.take() else { return Ok(()) };
        let flags = Arc::clone(&self.flags);
        self.thread = Some(Builder::new().spawn(move || match board {
            Some(board) => move_clock(&setup, board, program, &flags),
            None => measure_real_time(&setup, program, &flags),
        })?);
        Ok(())
    }

    /// Returns true once the program has stalled, or has had a contact that makes the run worthless.
    pub fn must_stop(&self) -> bool {
        self.flags.must_stop.load(Ordering::SeqCst)
    }

    /// Returns true once the run cannot be exact any more.
    pub fn is_inexact(&self) -> bool {
        self.flags.is_inexact.load(Ordering::SeqCst)
    }

    /// Call this before the program's process is collected, so that its CPU time can be read.
    pub fn finish(mut self) -> Findings {
        self.stop()
    }

    fn stop(&mut self) -> Findings {
        let Some(thread) = self.thread.take() else { return Findings::default() };
        self.flags.is_over.store(true, Ordering::SeqCst);
        thread.thread().unpark();
        thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    }
}

impl Drop for Judge {
    fn drop(&mut self) {
        self.stop();
    }
}

fn move_clock(setup: &Setup, board: Board, program: u32, flags: &Flags) -> Findings {
    let mut mover = Mover::new(setup, board, Threads::new(program, &setup.orphans));
    while !flags.is_over.load(Ordering::SeqCst) {
        let pause = mover.step();
        flags.must_stop.store(mover.must_stop(), Ordering::SeqCst);
        flags.is_inexact.store(mover.is_inexact(), Ordering::SeqCst);
        std::thread::park_timeout(pause);
    }
    mover.into_findings()
}

fn measure_real_time(setup: &Setup, program: u32, flags: &Flags) -> Findings {
    let mut threads = Threads::new(program, &setup.orphans);
    let mut queueing = Queueing::new(&setup.clock);
    while !flags.is_over.load(Ordering::SeqCst) {
        std::thread::park_timeout(queueing.sample(&mut threads, &setup.clock));
    }

    let seconds = setup.clock.now();
    if !proc::is_complete() {
        return Findings { seconds, ..Findings::default() };
    }
    let queued = Some(queueing.total(&mut threads, &setup.clock));
    Findings { seconds, queued, cpu_seconds: Some(threads.cpu_seconds()), ..Findings::default() }
}
