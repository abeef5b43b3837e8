//! Everything that can happen at a point in time, and the one queue that orders it.

use crate::engine::{EventQueue, Time, id};
use crate::simulation::slab::Slab;
use crate::team::AgentId;
use crate::workload::TaskId;

id! {
    /// Identity of an attempt. It is reused once the attempt is gone.
    AttemptId
}

id! {
    /// Identity of a message in flight.
    LetterId
}

/// The input of one step of the simulator.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[repr(u8)]
pub(crate) enum Event {
    /// The run begins.
    #[default]
    Begin,
    /// A timer of an attempt expires.
    Attempt(AttemptId, Timer),
    /// A task arrives.
    Release(TaskId),
    /// The lease on a forgotten claim expires.
    Reclaim(TaskId),
    /// The delay before this copy of a workflow's hedged step is over.
    Hedge(TaskId),
    /// The scripted fault with this index strikes.
    Fault(u32),
    /// An agent crashes, whatever it is doing, and recovers according to its profile. `kept` is the number of writes
    /// and claims of its attempt that still take effect.
    Crash {
        agent: AgentId,
        kept: u16,
    },
    /// An agent returns after a crash or a pause.
    Recover(AgentId),
    Coordination(CoordinationEvent),
}

/// The timers of an attempt. Each is pending at most once, and none outlives the attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Timer {
    /// The current stage ends, and the agent is waiting for that.
    Stage,
    /// The current stage of a detached attempt ends.
    DetachedStage,
    /// The attempt is late enough to be hedged, which starts a second attempt on its task.
    Hedge,
    /// The attempt has waited too long for a lock.
    LockTimeout,
    /// The lease on its locks expires.
    Lease,
    /// Its agent crashes.
    Crash,
    /// Its step of a workflow times out.
    Timeout,
}

impl Timer {
    pub(crate) const COUNT: usize = 7;
}

/// Events of the network and of everything that runs over it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum CoordinationEvent {
    /// A message arrives.
    Delivery(LetterId),
    /// A message is lost.
    Loss(LetterId),
    /// A copy of a message arrives.
    Duplication(LetterId),
    /// A message arrives with a falsified value.
    Lie(LetterId),
    /// The failure detector gives its verdict: it suspects the agent if `is_silent`, and otherwise trusts it again.
    Judgement { agent: AgentId, is_silent: bool },
    /// A partition or a cut begins or ends.
    NetworkChange,
    /// An agent's copy of the board is refreshed.
    Renewal(AgentId),
    /// A round of gossip begins.
    Gossip,
    /// The failure detector checks whether it has heard from an agent recently.
    Look(AgentId),
    /// Replicas compare their contents and catch up.
    AntiEntropy,
}

/// The ranks of events. Simultaneous events fire in ascending rank, and the queue needs ranks below 16.
///
/// Changes in the agents' surroundings come first, then messages, and then faults and timeouts. The end of a stage
/// comes last, so an agent whose call ends finds everything else of that instant already done.
mod rank {
    pub(super) const SCHEDULED_CHANGE: u8 = 0;
    pub(super) const RECLAIM: u8 = 1;
    pub(super) const RECOVERY: u8 = 2;
    pub(super) const DETACHED_STAGE: u8 = 3;
    pub(super) const MESSAGE: u8 = 4;
    pub(super) const BOARD_REFRESH: u8 = 5;
    pub(super) const GOSSIP: u8 = 6;
    pub(super) const FAILURE_DETECTOR: u8 = 7;
    pub(super) const HEDGE: u8 = 8;
    pub(super) const TIMEOUT: u8 = 9;
    pub(super) const CRASH: u8 = 11;
    pub(super) const LOCK_TIMEOUT: u8 = 12;
    pub(super) const LEASE: u8 = 13;
    pub(super) const ANTI_ENTROPY: u8 = 14;
    pub(super) const STAGE: u8 = 15;
}

impl CoordinationEvent {
    /// Returns the event's rank among simultaneous events.
    fn rank(self) -> u8 {
        match self {
            Self::NetworkChange => rank::SCHEDULED_CHANGE,
            Self::Delivery(_) | Self::Loss(_) | Self::Duplication(_) | Self::Lie(_) => rank::MESSAGE,
            Self::Renewal(_) => rank::BOARD_REFRESH,
            Self::Gossip => rank::GOSSIP,
            Self::Look(_) | Self::Judgement { .. } => rank::FAILURE_DETECTOR,
            Self::AntiEntropy => rank::ANTI_ENTROPY,
        }
    }
}

impl Event {
    /// Returns the event's rank among simultaneous events.
    #[inline]
    fn rank(self) -> u8 {
        match self {
            Event::Begin | Event::Release(_) => rank::SCHEDULED_CHANGE,
            Event::Reclaim(_) => rank::RECLAIM,
            Event::Recover(_) => rank::RECOVERY,
            Event::Attempt(_, Timer::DetachedStage) => rank::DETACHED_STAGE,
            Event::Coordination(event) => event.rank(),
            Event::Hedge(_) | Event::Attempt(_, Timer::Hedge) => rank::HEDGE,
            Event::Attempt(_, Timer::Timeout) => rank::TIMEOUT,
            Event::Fault(_) | Event::Crash { .. } | Event::Attempt(_, Timer::Crash) => rank::CRASH,
            Event::Attempt(_, Timer::LockTimeout) => rank::LOCK_TIMEOUT,
            Event::Attempt(_, Timer::Lease) => rank::LEASE,
            Event::Attempt(_, Timer::Stage) => rank::STAGE,
        }
    }
}

/// What a pending event says about the progress of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Activity {
    /// An agent is at work.
    Call,
    /// Something is still to come, such as a recovery or the end of a merge.
    Timer,
    /// Heartbeats, gossip and the like, which go on even in a run that is stuck.
    Background,
}

id! {
    /// Refers to a pending event. It must not be used once the event has fired.
    Handle
}

/// The storage for one scheduled event.
#[derive(Clone, Copy, Debug, Default)]
struct Slot {
    event: Event,
    /// `None` once the event has fired or has been cancelled.
    activity: Option<Activity>,
}

/// The pending events.
#[derive(Clone, Debug, Default)]
pub(crate) struct Agenda {
    /// The handles of the events, in the order in which they fire.
    queue: EventQueue,
    /// A cancelled event keeps its slot until the queue reaches it.
    slots: Slab<Handle, Slot>,
    /// The number of pending events of each [`Activity`].
    counts: [u32; 3],
}

impl Agenda {
    pub(crate) fn clear(&mut self) {
        self.queue.clear();
        self.slots.clear();
        self.counts = [0; 3];
    }

    /// Schedules an event. `tie` breaks ties: events of equal time and rank fire in the order of its upper 12 bits. If
    /// those are equal too, the events fire in the order in which they were scheduled.
    #[inline(always)]
    pub(crate) fn push(&mut self, at: Time, event: Event, activity: Activity, tie: u64) -> Handle {
        let (handle, slot) = self.slots.acquire();
        *slot = Slot { event, activity: Some(activity) };
        self.counts[activity as usize] += 1;
        self.queue.push_tied(at, event.rank(), tie, handle.0);
        handle
    }

    /// Removes a pending event and returns it.
    pub(crate) fn cancel(&mut self, handle: Handle) -> Option<Event> {
        let slot = &mut self.slots[handle];
        let activity = slot.activity.take()?;
        self.counts[activity as usize] -= 1;
        Some(slot.event)
    }

    /// Removes the earliest event and returns it with its time.
    #[inline]
    pub(crate) fn pop(&mut self) -> Option<(Time, Event)> {
        loop {
            let next = self.queue.pop()?;
            let Slot { event, activity } = self.slots.release(Handle(next.slot()));
            if let Some(activity) = activity.take() {
                self.counts[activity as usize] -= 1;
                return Some((next.time(), *event));
            }
        }
    }

    /// Returns the time of the earliest event.
    pub(crate) fn next_time(&mut self) -> Option<Time> {
        loop {
            let handle = Handle(self.queue.peek()?.slot());
            if self.slots[handle].activity.is_some() {
                return self.queue.next_time();
            }
            // Discard the cancelled event at the front of the queue.
            self.queue.pop();
            self.slots.release(handle);
        }
    }

    /// Returns true if the earliest event belongs to an agent at work.
    pub(crate) fn is_call_next(&self) -> bool {
        self.queue.peek().is_some_and(|next| self.slots[Handle(next.slot())].activity == Some(Activity::Call))
    }

    /// Returns the number of pending events of one kind.
    pub(crate) fn count(&self, activity: Activity) -> u32 {
        self.counts[activity as usize]
    }

    /// Returns the pending events in no particular order.
    pub(crate) fn pending(&self) -> impl Iterator<Item = (Handle, Time, Event)> {
        self.queue.events().filter_map(|queued| {
            let handle = Handle(queued.slot());
            let Slot { event, activity } = self.slots[handle];
            activity.is_some().then_some((handle, queued.time(), event))
        })
    }
}
