//! Wakes the threads of the program at their deadlines. After a jump, their own timeouts would come too late.

use std::collections::BTreeMap;

use super::board::{Board, Slot};

#[derive(Default)]
pub(super) struct Alarms {
    /// The deadline of each thread that was waiting at the last jump, and has not been woken.
    pending: Vec<(u32, f64)>,
    /// The event loops of Node, which always depend on their bell, with the deadline for which it was last rung.
    event_loops: BTreeMap<u32, f64>,
}

impl Alarms {
    pub(super) fn add_event_loop(&mut self, thread: u32) {
        self.event_loops.insert(thread, 0.0);
    }

    pub(super) fn set(&mut self, deadlines: Vec<(u32, f64)>) {
        self.pending = deadlines;
    }

    /// Rings the bells that are due at this date, and returns the next deadline.
    pub(super) fn ring(&mut self, board: &Board, date: f64) -> f64 {
        for (thread, _) in self.pending.extract_if(.., |(_, deadline)| *deadline <= date) {
            board.ring(thread);
        }
        let mut next = self.pending.iter().map(|&(_, deadline)| deadline).fold(f64::INFINITY, f64::min);

        for (&thread, last_rung) in &mut self.event_loops {
            let Slot::Until(deadline) = board.slot(thread) else { continue };
            if deadline > date {
                next = next.min(deadline);
            } else if deadline.to_bits() != last_rung.to_bits() {
                *last_rung = deadline;
                board.ring(thread);
            }
        }
        next
    }
}
