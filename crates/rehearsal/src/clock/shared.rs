//! The clock that the stand-in and the judge share. It also knows whether the stand-in has anything to do.

use std::collections::BTreeMap;
use std::io::{Read, Result as IoResult};
use std::net::TcpStream;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::Thread;
use std::time::{Duration, Instant, SystemTime};

/// The time of one run. It is real time until a judge moves it forward.
#[derive(Clone)]
pub struct Clock {
    started: Instant,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    skipped_seconds: f64,
    /// The handlers that are neither asleep nor waiting for a request.
    busy_handlers: usize,
    /// How often a handler has become busy.
    wakeups: u64,
    /// The deadline and the thread of each sleeping handler, by a number that is unique to the sleep.
    sleepers: BTreeMap<u64, (f64, Thread)>,
    sleeps: u64,
    /// By how much the sleepers have woken late, in total.
    late_seconds: f64,
}

impl State {
    fn start_work(&mut self) {
        self.busy_handlers += 1;
        self.wakeups += 1;
    }

    fn next_deadline(&self) -> f64 {
        self.sleepers.values().map(|&(deadline, _)| deadline).fold(f64::INFINITY, f64::min)
    }
}

/// The stand-in at an instant at which no handler ran. Two of these are equal if none has run in between.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Idle {
    wakeups: u64,
    /// A jump must use this deadline. One that is read later may belong to the next reply, while a handler that was
    /// due is still sending its own.
    pub(super) next_deadline: f64,
}

impl Default for Clock {
    fn default() -> Clock {
        Clock { started: Instant::now(), state: Arc::default() }
    }
}

impl Clock {
    /// Returns the seconds since the clock was created.
    pub fn now(&self) -> f64 {
        self.started.elapsed().as_secs_f64() + self.skipped_seconds()
    }

    /// Returns the seconds since 1970, as the program sees them.
    pub fn date(&self) -> f64 {
        SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs_f64() + self.skipped_seconds()
    }

    /// Returns the sum of all jumps.
    pub fn skipped_seconds(&self) -> f64 {
        self.state().skipped_seconds
    }

    pub fn has_jumped(&self) -> bool {
        self.skipped_seconds() > 0.0
    }

    /// Returns the reader for the handler of a connection. While it exists, the clock jumps only if the handler is
    /// blocked in it or in [`Clock::sleep_until`].
    pub fn watch<'a>(&'a self, stream: &'a TcpStream) -> impl Read + 'a {
        self.state().start_work();
        WatchedStream { clock: self, stream }
    }

    /// Blocks the handler of a watched connection until [`Clock::now`] reaches the deadline.
    pub fn sleep_until(&self, deadline: f64) {
        if deadline <= self.now() {
            return;
        }

        let mut state = self.state();
        state.sleeps += 1;
        let number = state.sleeps;
        state.sleepers.insert(number, (deadline, std::thread::current()));
        state.busy_handlers = state.busy_handlers.saturating_sub(1);
        drop(state);

        while let Ok(remaining) = Duration::try_from_secs_f64(deadline - self.now()) {
            std::thread::park_timeout(remaining);
        }

        let late_seconds = self.now() - deadline;
        let mut state = self.state();
        state.sleepers.remove(&number);
        state.late_seconds += late_seconds;
        state.start_work();
    }

    /// Returns `None` while a handler is busy.
    pub(super) fn idle(&self) -> Option<Idle> {
        let state = self.state();
        (state.busy_handlers == 0).then(|| Idle { wakeups: state.wakeups, next_deadline: state.next_deadline() })
    }

    pub(super) fn has_served(&self) -> bool {
        self.state().wakeups > 0
    }

    pub(super) fn late_seconds(&self) -> f64 {
        self.state().late_seconds
    }

    /// Returns the earliest deadline of a sleeping handler, which may have passed.
    pub(super) fn next_deadline(&self) -> f64 {
        self.state().next_deadline()
    }

    pub(super) fn skip(&self, seconds: f64) {
        self.state().skipped_seconds += seconds;
    }

    /// Wakes the handlers that are due, because their own timeouts come too late after a jump.
    pub(super) fn wake_due_handlers(&self) {
        let now = self.now();
        for (deadline, thread) in self.state().sleepers.values() {
            if *deadline <= now {
                thread.unpark();
            }
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

struct WatchedStream<'a> {
    clock: &'a Clock,
    stream: &'a TcpStream,
}

impl Read for WatchedStream<'_> {
    /// The bytes stay in the kernel until the handler counts as busy, so the judge always sees one of the two.
    fn read(&mut self, buffer: &mut [u8]) -> IoResult<usize> {
        self.clock.state().busy_handlers -= 1;
        let arrival = self.stream.peek(&mut [0]);
        self.clock.state().start_work();

        arrival?;
        self.stream.read(buffer)
    }
}

impl Drop for WatchedStream<'_> {
    fn drop(&mut self) {
        self.clock.state().busy_handlers -= 1;
    }
}

#[cfg(test)]
mod tests {
    use std::io::{Read, Write};
    use std::net::{Ipv4Addr, TcpListener, TcpStream};

    use super::Clock;

    #[test]
    fn jump_wakes_a_sleeping_handler() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let mut client = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let (stream, _) = listener.accept().unwrap();
        let clock = Clock::default();
        let mut reader = clock.watch(&stream);
        assert_eq!(clock.idle(), None);

        client.write_all(b"x").unwrap();
        reader.read_exact(&mut [0]).unwrap();
        assert_eq!(clock.idle(), None);

        std::thread::scope(|scope| {
            scope.spawn(|| clock.sleep_until(86_400.0));
            while clock.idle().is_none() {
                std::thread::yield_now();
            }
            clock.skip(86_400.0);
            // The handler is due but has not run, so its own deadline forbids a further jump.
            assert!(clock.idle().is_some_and(|idle| idle.next_deadline <= clock.now()));
            clock.wake_due_handlers();
        });
        assert!(clock.next_deadline().is_infinite());
        assert_eq!(clock.idle(), None);

        drop(reader);
        assert!(clock.idle().is_some());
    }
}
