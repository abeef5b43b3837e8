//! The clock that the stand-in and the judge share. It also knows whether the stand-in has anything to do.

use std::collections::BTreeMap;
use std::io::{Read, Result as IoResult};
use std::net::TcpStream;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::Thread;
use std::time::{Duration, Instant, SystemTime};

use crate::replies::RequestOrder;

pub(super) const MICROSECONDS: f64 = 1e6;
const MINUTE_S: f64 = 60.0;

/// The time of one run, counted from its start.
#[derive(Clone)]
pub struct Clock {
    started: Instant,
    start_date: f64,
    state: Arc<Mutex<State>>,
}

#[derive(Clone, Copy)]
enum Motion {
    /// Only the judge moves the clock, which shows these microseconds.
    Standing(u64),
    /// The clock shows the real time plus these seconds.
    Flowing(f64),
}

struct State {
    motion: Motion,
    /// The handlers that are neither asleep nor waiting for a request or their turn.
    busy_handlers: usize,
    /// How often a handler has become busy.
    wakeups: u64,
    /// The requests of this instant. Like that of a sleeper, the key ends with a unique number.
    arrivals: BTreeMap<(RequestOrder, u64), Thread>,
    /// True while the arrivals take their turns.
    is_admitting: bool,
    /// The sleeping handlers, by their deadlines in microseconds.
    sleepers: BTreeMap<(u64, u64), Thread>,
    waits: u64,
    /// The number of requests that have arrived, and of sleeps that have ended.
    exchanges: u64,
    /// By how much the sleepers have woken late, in total.
    late_seconds: f64,
    is_over: bool,
}

impl State {
    fn start_work(&mut self) {
        self.busy_handlers += 1;
        self.wakeups += 1;
    }

    fn end_work(&mut self) {
        self.busy_handlers -= 1;
        self.pass_turn();
    }

    /// Wakes the next arrival, once the one before it has finished.
    fn pass_turn(&mut self) {
        if !self.is_admitting || self.busy_handlers > 0 {
            return;
        }
        match self.arrivals.pop_first() {
            Some((_, thread)) => self.wake(&thread),
            None => self.is_admitting = false,
        }
    }

    /// The handler counts as busy from now on, although it has not run yet.
    fn wake(&mut self, thread: &Thread) {
        self.start_work();
        thread.unpark();
    }

    fn next_number(&mut self) -> u64 {
        self.waits += 1;
        self.waits
    }
}

/// The stand-in at an instant at which no handler ran. Two of these are equal if none has run in between.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Idle {
    wakeups: u64,
    pub(super) has_arrivals: bool,
    /// A jump must use this deadline. One that is read later may belong to the next reply, while a handler that was
    /// due is still sending its own.
    pub(super) next_deadline: Option<u64>,
}

/// What the stand-in has done so far.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Traffic {
    /// It grows with each request, and with each piece of a reply.
    pub(super) exchanges: u64,
    pub(super) open_calls: usize,
    pub(super) wakeups: u64,
    pub(super) late_seconds: f64,
}

impl Clock {
    /// Returns a clock that shows the real time and date.
    pub fn real() -> Clock {
        Clock::new(Motion::Flowing(0.0), real_date())
    }

    /// Returns a clock that stands still until a judge moves it. Its date starts at the next whole minute, so that the
    /// program's files lie in its past.
    pub fn standing() -> Clock {
        Clock::new(Motion::Standing(0), (real_date() / MINUTE_S).ceil() * MINUTE_S)
    }

    fn new(motion: Motion, start_date: f64) -> Clock {
        let state = State {
            motion,
            busy_handlers: 0,
            wakeups: 0,
            arrivals: BTreeMap::new(),
            is_admitting: false,
            sleepers: BTreeMap::new(),
            waits: 0,
            exchanges: 0,
            late_seconds: 0.0,
            is_over: false,
        };
        Clock { started: Instant::now(), start_date, state: Arc::new(Mutex::new(state)) }
    }

    /// Returns the seconds since the clock was created.
    pub fn now(&self) -> f64 {
        self.read(self.state().motion)
    }

    fn read(&self, motion: Motion) -> f64 {
        match motion {
            Motion::Standing(microseconds) => microseconds as f64 / MICROSECONDS,
            Motion::Flowing(offset) => self.real_seconds() + offset,
        }
    }

    /// Returns the real time since the clock was created.
    pub(super) fn real_seconds(&self) -> f64 {
        self.started.elapsed().as_secs_f64()
    }

    /// Returns the seconds since 1970 that the program sees at time zero.
    pub fn start_date(&self) -> f64 {
        self.start_date
    }

    /// Returns the reader for the handler of a connection. While it exists, the clock jumps only if the handler is
    /// blocked in it, in [`Clock::wait_for_turn`] or in [`Clock::sleep_until`].
    pub fn watch<'a>(&'a self, stream: &'a TcpStream) -> impl Read + 'a {
        self.state().start_work();
        WatchedStream { clock: self, stream }
    }

    /// Blocks the handler of a request until all requests of this instant have arrived, and those before it in their
    /// order have been decided. A flowing clock has no instants, so it returns at once.
    pub fn wait_for_turn(&self, order: RequestOrder) {
        let mut state = self.state();
        state.exchanges += 1;
        if state.is_over || matches!(state.motion, Motion::Flowing(_)) {
            return;
        }

        let key = (order, state.next_number());
        state.arrivals.insert(key.clone(), std::thread::current());
        state.end_work();
        while state.arrivals.contains_key(&key) {
            drop(state);
            std::thread::park();
            state = self.state();
        }
    }

    /// Blocks the handler of a watched connection until [`Clock::now`] reaches the deadline, or the run has ended. The
    /// deadline may be infinite. Under a standing clock, the sleep lasts at least a microsecond.
    pub fn sleep_until(&self, deadline: f64) {
        let mut state = self.state();
        let mut microseconds = (deadline * MICROSECONDS).round() as u64;
        if let Motion::Standing(now) = state.motion {
            microseconds = microseconds.max(now + 1);
        }
        let key = (microseconds, state.next_number());
        state.sleepers.insert(key, std::thread::current());
        state.end_work();

        while state.sleepers.contains_key(&key) {
            let motion = state.motion;
            let remaining = deadline - self.read(motion);
            let is_flowing = matches!(motion, Motion::Flowing(_));
            if state.is_over || (is_flowing && remaining <= 0.0) {
                state.sleepers.remove(&key);
                state.late_seconds -= remaining.min(0.0);
                state.exchanges += 1;
                state.start_work();
                return;
            }

            drop(state);
            match Duration::try_from_secs_f64(remaining) {
                Ok(remaining) if is_flowing => std::thread::park_timeout(remaining),
                _ => std::thread::park(),
            }
            state = self.state();
        }
    }

    /// Wakes all handlers, because the run is over.
    pub fn end(&self) {
        let mut state = self.state();
        state.is_over = true;
        Clock::wake_all(&mut state);
    }

    fn wake_all(state: &mut State) {
        for thread in std::mem::take(&mut state.arrivals).into_values() {
            state.wake(&thread);
        }
        for thread in state.sleepers.values() {
            thread.unpark();
        }
    }

    /// Returns `None` while a handler is busy.
    pub(super) fn idle(&self) -> Option<Idle> {
        let state = self.state();
        let next_deadline = state.sleepers.keys().next().map(|&(deadline, _)| deadline);
        (state.busy_handlers == 0).then(|| Idle {
            wakeups: state.wakeups,
            has_arrivals: !state.arrivals.is_empty(),
            next_deadline: next_deadline.filter(|&deadline| deadline < u64::MAX),
        })
    }

    pub(super) fn traffic(&self) -> Traffic {
        let state = self.state();
        Traffic {
            exchanges: state.exchanges,
            open_calls: state.arrivals.len() + state.sleepers.len(),
            wakeups: state.wakeups,
            late_seconds: state.late_seconds,
        }
    }

    /// Lets the requests of this instant be decided, one after another.
    pub(super) fn admit_arrivals(&self) {
        let mut state = self.state();
        state.is_admitting = true;
        state.pass_turn();
    }

    pub(super) fn stand_at(&self, microseconds: u64) {
        self.state().motion = Motion::Standing(microseconds);
    }

    /// Wakes the handler with the earliest deadline, and of those the one that fell asleep first.
    pub(super) fn wake_next_handler(&self) {
        let mut state = self.state();
        if let Some((_, thread)) = state.sleepers.pop_first() {
            state.exchanges += 1;
            state.wake(&thread);
        }
    }

    /// Makes the clock show the real time plus these seconds.
    pub(super) fn flow(&self, offset: f64) {
        let mut state = self.state();
        if matches!(std::mem::replace(&mut state.motion, Motion::Flowing(offset)), Motion::Standing(_)) {
            Clock::wake_all(&mut state);
        }
    }

    /// Wakes the handlers that are due under a flowing clock, because their own timeouts come too late after a jump.
    /// Returns the seconds until the earliest deadline, which may have passed.
    pub(super) fn wake_due_handlers(&self) -> f64 {
        let state = self.state();
        let now = self.read(state.motion) * MICROSECONDS;
        for (_, thread) in state.sleepers.range(..(now as u64 + 1, 0)) {
            thread.unpark();
        }
        state.sleepers.keys().next().map_or(f64::INFINITY, |&(deadline, _)| (deadline as f64 - now) / MICROSECONDS)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns the seconds since 1970.
pub(super) fn real_date() -> f64 {
    SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs_f64()
}

struct WatchedStream<'a> {
    clock: &'a Clock,
    stream: &'a TcpStream,
}

impl Read for WatchedStream<'_> {
    /// The bytes stay in the kernel until the handler counts as busy, so the judge always sees one of the two.
    fn read(&mut self, buffer: &mut [u8]) -> IoResult<usize> {
        self.clock.state().end_work();
        let arrival = self.stream.peek(&mut [0]);
        self.clock.state().start_work();

        arrival?;
        self.stream.read(buffer)
    }
}

impl Drop for WatchedStream<'_> {
    fn drop(&mut self) {
        self.clock.state().end_work();
    }
}

#[cfg(test)]
mod tests {
    use std::net::{Ipv4Addr, TcpListener, TcpStream};
    use std::sync::Mutex;

    use super::{Clock, Idle};
    use crate::replies::{Request, RequestOrder};

    fn connection() -> TcpStream {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        TcpStream::connect(listener.local_addr().unwrap()).unwrap()
    }

    fn until_idle(clock: &Clock) -> Idle {
        loop {
            match clock.idle() {
                Some(idle) => return idle,
                None => std::thread::yield_now(),
            }
        }
    }

    #[test]
    fn jump_of_a_flowing_clock_wakes_a_sleeping_handler() {
        let stream = connection();
        let clock = Clock::real();
        let reader = clock.watch(&stream);
        assert_eq!(clock.idle(), None);

        std::thread::scope(|scope| {
            scope.spawn(|| clock.sleep_until(86_400.0));
            assert_eq!(until_idle(&clock).next_deadline, Some(86_400_000_000));
            clock.flow(86_400.0);
            clock.wake_due_handlers();
        });
        assert_eq!(clock.idle(), None);

        drop(reader);
        assert_eq!(until_idle(&clock).next_deadline, None);
    }

    #[test]
    fn requests_of_one_instant_are_decided_and_answered_by_their_content() {
        let stream = connection();
        let clock = Clock::standing();
        let seen = Mutex::new(Vec::new());

        std::thread::scope(|scope| {
            for agent in [10, 2, 9] {
                let reader = clock.watch(&stream);
                let (clock, seen) = (&clock, &seen);
                scope.spawn(move || {
                    let body = format!(r#"{{"messages": [{{"role": "user", "content": "Agent {agent}"}}]}}"#);
                    let request = Request::new("salt", "/chat/completions", body.as_bytes()).unwrap();
                    clock.wait_for_turn(RequestOrder::new(&request, false));
                    seen.lock().unwrap().push(agent);
                    clock.sleep_until(5.0);
                    seen.lock().unwrap().push(agent);
                    drop(reader);
                });
                assert!(until_idle(clock).has_arrivals);
            }

            clock.admit_arrivals();
            while let Some(deadline) = until_idle(&clock).next_deadline {
                clock.stand_at(deadline);
                clock.wake_next_handler();
            }
        });
        assert_eq!(seen.into_inner().unwrap(), [2, 9, 10, 2, 9, 10]);
        assert_eq!(clock.now().to_bits(), 5.0_f64.to_bits());
    }
}
