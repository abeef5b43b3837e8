//! Event queue with a total order, tuned for few pending events.
//!
//! Events come out in the order (time, class, tie, sequence number). This order is part of the contract.
//!
//! - The *class* is a priority that the caller gives to each kind of event; lower classes come first.
//! - The *tie* is a random tie-breaker from the caller, so that neither of two simultaneous events is always first.
//! - The *sequence number* keeps events that agree in all other parts in the order in which they were scheduled.
//!
//! An event is packed into one integer, so comparing two events is a single comparison of numbers.

use std::cmp::Reverse;
use std::hint::{cold_path, select_unpredictable};

use crate::engine::Time;

/// Pending event, packed from the highest bits down: time (64 bits), class (4), tie (12), sequence number (24) and
/// slot (24). The slot is the number of the agent or task that the event concerns.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Event(u128);

const SLOT_BITS: u32 = 24;
const SEQUENCE_BITS: u32 = 24;
const TIE_BITS: u32 = 12;
/// Sequence numbers wrap around after 2^24 events. This only affects events that agree in time, class and tie.
const SEQUENCE_MASK: u64 = (1 << SEQUENCE_BITS) - 1;

impl Event {
    #[inline]
    fn new(time: Time, class: u8, tie: u64, sequence: u64, slot: u32) -> Event {
        debug_assert!(class < 16 && tie < 1 << TIE_BITS && slot < 1 << SLOT_BITS);
        let mut low_half = u64::from(class);
        low_half = (low_half << TIE_BITS) | tie;
        low_half = (low_half << SEQUENCE_BITS) | (sequence & SEQUENCE_MASK);
        low_half = (low_half << SLOT_BITS) | u64::from(slot);
        Event((u128::from(time.as_us()) << 64) | u128::from(low_half))
    }

    /// Returns the time of the event.
    #[inline]
    pub fn time(self) -> Time {
        Time::from_us((self.0 >> 64) as u64)
    }

    /// Returns the class: of two events at one time the lower class comes first.
    #[inline]
    pub fn class(self) -> u8 {
        ((self.0 as u64) >> (TIE_BITS + SEQUENCE_BITS + SLOT_BITS)) as u8
    }

    /// Returns the number of the agent or task that the event concerns.
    #[inline]
    pub fn slot(self) -> u32 {
        (self.0 as u32) & ((1 << SLOT_BITS) - 1)
    }
}

/// Capacity of the sorted array. With more events, the queue switches to a heap.
const SORTED_CAPACITY: usize = 24;
/// Children per node of the heap.
const ARITY: usize = 4;

/// Priority queue of pending events, earliest first, first in first out among equals.
///
/// Up to 24 events are kept in an array sorted latest first: a push shifts a few neighbours, and a pop takes the last
/// element. With more events, the queue works in batches until it is empty again. Events beyond the current batch are
/// only collected, and are sorted when they become the next batch. That is much cheaper than a heap for the arrivals of a
/// stream, and for calls that end together. Only an event that falls within the current batch goes into a 4-ary heap.
#[derive(Clone, Debug)]
pub struct EventQueue {
    /// The events of a small queue, latest first. A large queue keeps at most one event here, which is its earliest.
    sorted: [Event; SORTED_CAPACITY],
    /// The number of events in `sorted`. The method `len` counts those of a large queue as well.
    len: usize,
    /// The current batch of a large queue, latest first. If it is empty, so are `heap` and `later`.
    batch: Vec<Event>,
    /// The events that come before the end of `batch` but were scheduled after it was sorted, as a min-heap.
    heap: Vec<Event>,
    /// The events after the end of `batch`, in no order.
    later: Vec<Event>,
    /// The sequence number of the next event.
    sequence: u64,
}

impl Default for EventQueue {
    fn default() -> EventQueue {
        EventQueue::new()
    }
}

impl EventQueue {
    /// Returns an empty queue.
    pub fn new() -> EventQueue {
        EventQueue {
            sorted: [Event(0); SORTED_CAPACITY],
            len: 0,
            batch: Vec::new(),
            heap: Vec::new(),
            later: Vec::new(),
            sequence: 0,
        }
    }

    /// Removes all events and resets the sequence number; keeps the memory.
    #[inline]
    pub fn clear(&mut self) {
        self.len = 0;
        self.heap.clear();
        self.batch.clear();
        self.later.clear();
        self.sequence = 0;
    }

    /// Returns the number of pending events.
    #[inline]
    pub fn len(&self) -> usize {
        self.len + self.batch.len() + self.heap.len() + self.later.len()
    }

    /// Returns true if no event is pending.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the pending events. They are earliest first only if the queue has held at most 24 events since it was
    /// last empty.
    pub fn events(&self) -> impl Iterator<Item = Event> {
        self.sorted[..self.len]
            .iter()
            .rev()
            .chain(&self.heap)
            .chain(self.batch.iter().rev())
            .chain(&self.later)
            .copied()
    }

    /// Schedules an event. `class` is below 16, `slot` below 2^24.
    #[inline]
    pub fn push(&mut self, time: Time, class: u8, slot: u32) {
        self.push_tied(time, class, 0, slot);
    }

    /// Schedules an event with a tie: the upper 12 bits of `tie` order events of one time and class.
    #[inline]
    pub fn push_tied(&mut self, time: Time, class: u8, tie: u64, slot: u32) {
        let event = Event::new(time, class, tie >> (u64::BITS - TIE_BITS), self.sequence, slot);
        self.sequence += 1;

        if self.batch.is_empty() && self.len < SORTED_CAPACITY {
            // One step of insertion sort: earlier events move towards the end.
            let mut at = self.len;
            self.len += 1;
            while at > 0 && self.sorted[at - 1] < event {
                self.sorted[at] = self.sorted[at - 1];
                at -= 1;
            }
            self.sorted[at] = event;
        } else {
            cold_path();
            self.push_large(event);
        }
    }

    /// Returns the time of the next event.
    #[inline]
    pub fn next_time(&self) -> Option<Time> {
        self.peek().map(Event::time)
    }

    /// Returns the next event.
    #[inline]
    pub fn peek(&self) -> Option<Event> {
        if self.len > 0 {
            return self.sorted.get(self.len - 1).copied();
        }
        let next_in_batch = *self.batch.last()?;
        Some(self.heap.first().map_or(next_in_batch, |&first| first.min(next_in_batch)))
    }

    /// Removes and returns the next event.
    #[inline]
    pub fn pop(&mut self) -> Option<Event> {
        if self.len == 0 {
            cold_path();
            return self.pop_large();
        }
        self.len -= 1;
        self.sorted.get(self.len).copied()
    }

    /// Removes all events of a slot; the others keep their order.
    pub fn remove(&mut self, slot: u32) {
        let mut kept = 0;
        for at in 0..self.len {
            let event = self.sorted[at];
            if event.slot() != slot {
                self.sorted[kept] = event;
                kept += 1;
            }
        }
        self.len = kept;

        // Removing events would break the heap, so all events of a large queue form a new batch.
        self.later.append(&mut self.heap);
        self.later.append(&mut self.batch);
        self.later.retain(|event| event.slot() != slot);
        self.start_next_batch();
    }

    /// Sorts the `later` events into `batch`, which must be empty.
    #[inline(never)]
    fn start_next_batch(&mut self) {
        std::mem::swap(&mut self.batch, &mut self.later);
        self.batch.sort_unstable_by_key(|event| Reverse(event.0));
    }

    /// Adds an event to a large queue. Any events of the sorted array become its first batch.
    #[inline(never)]
    fn push_large(&mut self, mut event: Event) {
        if self.len() >= self.heap.capacity() {
            // Later runs reuse the queue and must not allocate. Their events may all end up in any of the three lists,
            // so these grow together.
            self.heap.reserve(2 * self.len() - self.heap.len());
            self.batch.reserve(self.heap.capacity() - self.batch.len());
            self.later.reserve(self.heap.capacity() - self.later.len());
        }

        if self.batch.is_empty() {
            self.batch.extend_from_slice(&self.sorted[..self.len]);
            self.len = 0;
        } else if self.peek().is_some_and(|next| event < next) {
            // An event that fires next, such as the refusal of a call, need not travel up the heap and down again.
            std::mem::swap(&mut self.sorted[0], &mut event);
            if std::mem::replace(&mut self.len, 1) == 0 {
                return;
            }
        }

        if self.batch[0] <= event {
            self.later.push(event);
        } else {
            self.insert_into_heap(event);
        }
    }

    /// Appends an event to the heap and sifts it up to its place.
    #[inline]
    fn insert_into_heap(&mut self, event: Event) {
        self.heap.push(event);
        let mut at = self.heap.len() - 1;
        while at > 0 {
            let parent = (at - 1) / ARITY;
            if self.heap[parent] <= event {
                break;
            }
            self.heap[at] = self.heap[parent];
            at = parent;
        }
        self.heap[at] = event;
    }

    /// Removes and returns the next event of the batch or the root of the heap, whichever is earlier.
    #[inline(never)]
    fn pop_large(&mut self) -> Option<Event> {
        let next_in_batch = *self.batch.last()?;
        let Some(&root) = self.heap.first().filter(|&&root| root <= next_in_batch) else {
            self.batch.pop();
            if self.batch.is_empty() {
                self.start_next_batch();
            }
            return Some(next_in_batch);
        };

        let last = self.heap.pop()?;
        if !self.heap.is_empty() {
            self.replace_root(last);
        }
        Some(root)
    }

    /// Overwrites the root of the heap with `event`, and sifts the event down to its place.
    #[inline]
    fn replace_root(&mut self, event: Event) {
        let heap = self.heap.as_mut_slice();
        let mut at = 0;
        let mut first_child = 1;
        while first_child < heap.len() {
            let earliest = first_child + earliest_child(&heap[first_child..]);
            if event.0 <= heap[earliest].0 {
                break;
            }
            heap[at] = heap[earliest];
            at = earliest;
            first_child = ARITY * at + 1;
        }
        heap[at] = event;
    }
}

/// Returns the position of the earliest among the first `ARITY` events. There must be at least one event.
///
/// Any child is as likely to win as another, so the comparisons avoid branches.
#[inline(always)]
fn earliest_child(events: &[Event]) -> usize {
    if let Some(children @ [a, b, c, d]) = events.first_chunk::<ARITY>() {
        let left = usize::from(b.0 < a.0);
        let right = 2 + usize::from(d.0 < c.0);
        return select_unpredictable(children[right].0 < children[left].0, right, left);
    }

    let mut earliest = 0;
    for (at, event) in events.iter().enumerate().skip(1) {
        earliest = select_unpredictable(event.0 < events[earliest].0, at, earliest);
    }
    earliest
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn drain(queue: &mut EventQueue) -> Vec<(u64, u8, u32)> {
        std::iter::from_fn(|| queue.pop()).map(|e| (e.time().as_us(), e.class(), e.slot())).collect()
    }

    proptest! {
        /// Oracle: a stable sort by (time, class).
        #[test]
        fn events_are_popped_by_time_then_class_then_insertion_order(
            events in prop::collection::vec((0u64..20, 0u8..3), 0..200),
        ) {
            let mut queue = EventQueue::new();
            for round in 0..2 {
                let mut expected: Vec<_> =
                    events.iter().enumerate().map(|(slot, &(time, class))| (time, class, slot as u32)).collect();
                for &(time, class, slot) in &expected {
                    queue.push(Time::from_us(time), class, slot);
                }
                expected.sort_by_key(|&(time, class, _)| (time, class));
                prop_assert_eq!(drain(&mut queue), expected, "round {}", round);
            }
        }

        /// Interleaved pushes and pops; oracle: the minimum of a list.
        #[test]
        fn interleaved_pops_return_the_earliest_event(
            steps in prop::collection::vec(prop::option::weighted(0.6, 0u64..1000), 0..400),
        ) {
            let mut queue = EventQueue::new();
            let mut oracle: Vec<(u64, u32)> = Vec::new();
            for (slot, step) in steps.into_iter().enumerate() {
                if let Some(time) = step {
                    queue.push(Time::from_us(time), 0, slot as u32);
                    oracle.push((time, slot as u32));
                } else {
                    let least = oracle.iter().enumerate().min_by_key(|(_, e)| **e).map(|(at, _)| at);
                    let expected = least.map(|at| oracle.remove(at));
                    prop_assert_eq!(queue.next_time().map(Time::as_us), expected.map(|e| e.0));
                    prop_assert_eq!(queue.pop().map(|e| (e.time().as_us(), e.slot())), expected);
                }
            }
        }
    }

    #[test]
    fn waves_of_simultaneous_events_pop_in_the_order_of_their_ties() {
        let mut queue = EventQueue::new();
        let mut stream = crate::engine::Keys::new(1, 1).stream(crate::engine::Purpose::Choice, 0);
        let mut tie = || u64::from(stream.below(u32::MAX)) << 32;
        for slot in 0..100 {
            queue.push_tied(Time::ZERO, 0, tie(), slot);
        }

        for _ in 0..2_000 {
            let earliest = queue.events().min().unwrap();
            assert_eq!((queue.len(), queue.peek()), (100, Some(earliest)));
            assert_eq!(queue.pop(), Some(earliest));
            queue.push_tied(earliest.time() + Time::from_us(30), 0, tie(), earliest.slot());
        }
    }

    #[test]
    fn removing_a_slot_keeps_the_other_events_in_order() {
        for count in [10, 100] {
            let mut queue = EventQueue::new();
            for number in 0..count {
                queue.push(Time::from_us(u64::from(number * 7 % 13)), 0, number % 5);
            }
            queue.remove(3);
            let left = drain(&mut queue);
            assert_eq!(left.len() as u32, count - count / 5);
            assert!(left.windows(2).all(|pair| pair[0].0 <= pair[1].0) && left.iter().all(|event| event.2 != 3));
        }
    }

    #[test]
    fn new_earliest_events_of_a_large_queue_can_be_overtaken_and_removed() {
        let mut queue = EventQueue::new();
        for slot in 0..100 {
            queue.push(Time::from_us(100), 0, slot);
        }
        // Each of the first three is the earliest when it is pushed.
        for (time, slot) in [(30, 100), (20, 101), (10, 102), (20, 103)] {
            queue.push(Time::from_us(time), 0, slot);
        }
        assert_eq!((queue.len(), queue.events().count(), queue.next_time()), (104, 104, Some(Time::from_us(10))));

        queue.remove(102);
        queue.push(Time::from_us(5), 0, 104);
        queue.remove(0);
        let slots: Vec<u32> = drain(&mut queue).into_iter().map(|(_, _, slot)| slot).collect();
        assert_eq!((&slots[..5], slots.len()), (&[104, 101, 103, 100, 1][..], 103));
    }

    #[test]
    fn a_hundred_thousand_events_pop_in_order() {
        let mut queue = EventQueue::new();
        let mut stream = crate::engine::Keys::new(1, 1).stream(crate::engine::Purpose::Choice, 0);
        for slot in 0..100_000 {
            queue.push(Time::from_us(u64::from(stream.below(1000))), 0, slot);
        }
        let times = drain(&mut queue);
        assert_eq!(times.len(), 100_000);
        assert!(times.windows(2).all(|w| (w[0].0, w[0].2) < (w[1].0, w[1].2)));
    }
}
