//! The judge for Linux, which runs in a thread of its own beside the program.
//!
//! | job | file |
//! |---|---|
//! | decide on jumps, and end them after a contact | `jumper` |
//! | share the offset and the deadlines with the hooks | `board` |
//! | wake the threads whose deadline a jump has reached | `alarms` |
//! | find the program's threads, and what each waits for | `threads`, `waits`, `proc` |
//! | find bytes in flight, and connections to other servers | `sockets` |
//! | measure the wait for a core | `queueing` |

mod alarms;
mod board;
mod jumper;
mod proc;
mod queueing;
mod sockets;
mod threads;
mod waits;

use std::io::Result as IoResult;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::thread::{Builder, JoinHandle};

use self::board::Board;
use self::jumper::Jumper;
use self::queueing::Queueing;
use self::threads::Threads;
pub use self::threads::own_children;
use super::{Contact, Findings, Jumps, Setup};

/// Returns true if the kernel shows everything that a jump depends on.
pub fn can_jump() -> bool {
    waits::KNOWS_PROCESSOR && proc::is_complete() && sockets::are_described()
}

#[derive(Default)]
struct Flags {
    is_over: AtomicBool,
    contact: OnceLock<Contact>,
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
        self.thread = Some(Builder::new().spawn(move || watch(&setup, board, program, &flags))?);
        Ok(())
    }

    /// Returns the contact that has ended the jumps.
    pub fn contact(&self) -> Option<&Contact> {
        self.flags.contact.get()
    }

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

fn watch(setup: &Setup, board: Option<Board>, program: u32, flags: &Flags) -> Findings {
    let mut threads = Threads::new(program, setup.bystanders.clone());
    let mut queueing = Queueing::new();
    let mut jumper = board.map(|board| Jumper::new(setup, board));

    while !flags.is_over.load(Ordering::SeqCst) {
        let mut pause = queueing.sample(&mut threads, &setup.clock);
        if let Some(jumper) = &mut jumper {
            pause = pause.min(jumper.step(&mut threads));
            if let Some(contact) = &jumper.contact {
                flags.contact.get_or_init(|| contact.clone());
            }
        }
        std::thread::park_timeout(pause);
    }

    let queued = proc::is_complete().then(|| queueing.total(&mut threads, &setup.clock));
    Findings { queued, ..jumper.map_or_default(Jumper::into_findings) }
}
