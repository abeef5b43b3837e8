//! Moves the clock of one run, first as a standing and then perhaps as a flowing one, and notices a stall.

use std::io::Result as IoResult;
use std::time::{Duration, Instant};

use super::board::Board;
use super::contacts::Contacts;
use super::flowing::Flowing;
use super::stacks;
use super::standing::Standing;
use super::survey::{Rest, Survey};
use super::threads::Threads;
use crate::clock::{Contact, Findings, FlowCause, Jumps, Obstacle, Setup, Stall};

const MIN_PAUSE_SECONDS: f64 = 0.000_1;
/// Node's hook sets a real timeout for a deadline that is less than twice as far away.
const MAX_PAUSE_SECONDS: f64 = 0.005;
/// The pause between two looks is this share of the time since the last event. Looking late costs no accuracy.
const PAUSE_SHARE: f64 = 0.1;
/// When there has been no event for long, the looks take at most one part in this many of the time.
const LOOK_COST_FACTOR: u32 = 50;
/// A deadlock must last this long, in case the kernel is still at work for the program.
const TIME_TO_CONFIRM: Duration = Duration::from_millis(200);

enum Motion {
    Standing(Standing),
    Flowing(Flowing),
}

/// The time since the last request or reply.
#[derive(Default)]
struct Quiet {
    exchanges: u64,
    since_seconds: f64,
    timers: u64,
}

pub(super) struct Mover<'a> {
    setup: &'a Setup,
    board: Board,
    survey: Survey<'a>,
    contacts: Contacts,
    motion: Motion,
    quiet: Quiet,
    /// When a look first found that nothing is due, and the threads' activity until then.
    nothing_due: Option<(Instant, f64)>,
    stall: Option<Stall>,
    last_look: Instant,
    next_look: Instant,
    last_event: Instant,
}

impl<'a> Mover<'a> {
    pub(super) fn new(setup: &'a Setup, board: Board, threads: Threads<'a>) -> Mover<'a> {
        let now = Instant::now();
        Mover {
            setup,
            board,
            survey: Survey::new(setup, threads),
            contacts: Contacts::default(),
            motion: Motion::Standing(Standing::new()),
            quiet: Quiet::default(),
            nothing_due: None,
            stall: None,
            last_look: now,
            next_look: now,
            last_event: now,
        }
    }

    /// Returns the contact that has made the run worthless.
    fn contact(&self) -> Option<&Contact> {
        if self.setup.jumps == Jumps::UntilContact { self.contacts.first.as_ref() } else { None }
    }

    pub(super) fn must_stop(&self) -> bool {
        self.contact().is_some() || self.stall.is_some()
    }

    pub(super) fn is_inexact(&self) -> bool {
        matches!(&self.motion, Motion::Flowing(flowing) if flowing.has_met_calls(&self.setup.clock))
    }

    /// Delivers the next event if that is safe. Returns the time until the next step.
    pub(super) fn step(&mut self) -> Duration {
        self.contacts.read_reports(&mut self.board);
        if !self.must_stop() && Instant::now() >= self.next_look && self.look().is_err() {
            // The program's time could not be set.
            self.contacts.note(Contact::Unknown);
        }

        let mut seconds = self.last_event.elapsed().as_secs_f64() * PAUSE_SHARE;
        if let Motion::Flowing(flowing) = &mut self.motion {
            let threads = &mut self.survey.threads;
            seconds = seconds.min(flowing.wake(&self.setup.clock, &self.board, &self.contacts.event_loops, threads));
        }
        Duration::from_secs_f64(seconds.clamp(MIN_PAUSE_SECONDS, MAX_PAUSE_SECONDS))
    }

    fn look(&mut self) -> IoResult<()> {
        self.contacts.search_native_code(self.setup, &self.survey.threads);
        let started = Instant::now();
        let seen = self.survey.look(&self.board, &mut self.contacts);
        // The program may have had a contact just before it fell asleep.
        self.contacts.read_reports(&mut self.board);
        if self.must_stop() {
            return Ok(());
        }

        if let Err(obstacle) = &seen {
            self.count_obstacle(obstacle.clone());
        }
        let has_started_to_flow = self.flow_if_needed()?;
        if let Ok(rest) = seen
            && !has_started_to_flow
        {
            self.advance(&rest)?;
        }

        // Looks that find nothing must not take the core from the program.
        self.last_look = Instant::now();
        let pause = self.last_event.elapsed().mul_f64(PAUSE_SHARE).min(started.elapsed() * LOOK_COST_FACTOR);
        self.next_look = self.last_look + pause;
        Ok(())
    }

    /// Returns true if the clock has now started to flow.
    fn flow_if_needed(&mut self) -> IoResult<bool> {
        let Motion::Standing(standing) = &mut self.motion else { return Ok(false) };
        let threads = &mut self.survey.threads;
        standing.count_computing(self.setup, threads.cpu_seconds() - self.contacts.compiled_seconds);

        let cause = if self.contacts.has_server {
            Some(FlowCause::Server)
        } else if self.contacts.has_busy_wait {
            Some(FlowCause::BusyWait)
        } else {
            standing.flow_cause(self.setup, threads)
        };
        let Some(cause) = cause else { return Ok(false) };

        // The earlier waits for a core have not counted.
        threads.refresh();
        threads.take_delays();
        let left_out = &standing.left_out;
        let clock = &self.setup.clock;
        let flowing = Flowing::start(clock, &self.board, cause, left_out.owed_seconds(), left_out.outside_calls())?;
        self.motion = Motion::Flowing(flowing);
        Ok(true)
    }

    fn count_obstacle(&mut self, obstacle: Obstacle) {
        match &mut self.motion {
            Motion::Flowing(flowing) => flowing.count_obstacle(obstacle, self.last_look.elapsed()),
            Motion::Standing(standing) if obstacle == Obstacle::Computing => {
                standing.count_work(self.survey.has_suspect());
            }
            Motion::Standing(standing) => standing.count_unknown_wait(obstacle, &self.survey.threads),
        }
    }

    fn advance(&mut self, rest: &Rest) -> IoResult<()> {
        if rest.next_deadline().is_none() && !rest.stand_in.has_arrivals {
            self.confirm_deadlock();
            return Ok(());
        }
        if let Some(seconds) = self.quiet_for_too_long(rest) {
            self.end_with_stall(Some(seconds));
            return Ok(());
        }

        let has_moved = match &mut self.motion {
            Motion::Standing(standing) => {
                standing.advance(self.setup, &self.board, rest, self.survey.threads.count())?;
                true
            }
            Motion::Flowing(flowing) => flowing.jump(&self.setup.clock, &self.board, rest)?,
        };
        if has_moved {
            self.last_event = Instant::now();
            self.quiet.timers += 1;
        }
        Ok(())
    }

    fn confirm_deadlock(&mut self) {
        // After a contact, an alarm or another process may still end a wait.
        if self.contacts.first.is_some() {
            return;
        }
        let activity = self.survey.threads.active_seconds();
        match self.nothing_due {
            Some((since, earlier)) if earlier.to_bits() == activity.to_bits() => {
                if since.elapsed() >= TIME_TO_CONFIRM {
                    self.end_with_stall(None);
                }
            }
            _ => self.nothing_due = Some((Instant::now(), activity)),
        }
    }

    /// Returns the time since the last call, if only timers have fired for longer than the limit, and no reply is due.
    fn quiet_for_too_long(&mut self, rest: &Rest) -> Option<f64> {
        let now = self.setup.clock.now();
        let exchanges = self.setup.clock.traffic().exchanges;
        if exchanges != self.quiet.exchanges || rest.stand_in.next_deadline.is_some() {
            self.quiet = Quiet { exchanges, since_seconds: now, timers: 0 };
        }

        let limit = self.setup.quiet_limit;
        let seconds = now - self.quiet.since_seconds;
        (seconds >= limit.seconds && self.quiet.timers >= limit.timers).then_some(seconds)
    }

    fn end_with_stall(&mut self, quiet_seconds: Option<f64>) {
        let stacks = stacks::collect(&self.board, &self.survey.threads, &self.contacts.event_loops);
        self.stall = Some(Stall { quiet_seconds, stacks });
    }

    pub(super) fn into_findings(mut self) -> Findings {
        self.contacts.read_reports(&mut self.board);
        let contact = self.contact().cloned();
        let threads = &mut self.survey.threads;
        threads.refresh();
        let cpu_seconds = threads.cpu_seconds();

        let findings = match self.motion {
            Motion::Flowing(flowing) => flowing.into_findings(&self.setup.clock, threads),
            Motion::Standing(mut standing) => {
                standing.count_computing(self.setup, cpu_seconds - self.contacts.compiled_seconds);
                let outside = standing.left_out.outside_calls();
                // The processes that are left may need time to clean up.
                let _ = self.board.flow(self.setup.clock.now() - self.setup.clock.real_seconds());
                self.board.ring_all();
                Findings { seconds: self.setup.clock.now(), outside, is_exact: true, ..Findings::default() }
            }
        };
        Findings {
            cpu_seconds: Some(cpu_seconds),
            is_exact: findings.is_exact && contact.is_none(),
            is_exclusive: self.contacts.has_fixed_port || threads.has_had_orphans,
            stall: self.stall,
            contact,
            ..findings
        }
    }
}
