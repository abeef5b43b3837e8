//! The order in which the replies of a step are used: the least used first, and of those the first by rank.

use std::collections::{BTreeMap, BTreeSet};

use crate::replies::file::ReplyFile;
use crate::replies::hash::mix;

/// A reply that is played only once then counts as used this often, so that any other comes before it.
const USES_OF_SPENT_REPLY: u64 = 1 << 40;

/// A set of replies. The first field is their step.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Pool {
    /// The replies to one prompt, from all runs.
    Prompt(usize, u64),
    /// The replies in one turn of a conversation, from the runs whose size fits best.
    Turn(usize, u32),
    /// The replies in any turn, from the runs whose size fits best.
    Step(usize),
}

struct Entry {
    pools: Vec<Pool>,
    /// Its place in the first round of uses.
    order: u64,
    uses: u64,
    /// True for the refusal of one request. A failure of the server can meet any request.
    plays_once: bool,
}

pub(super) struct Rotation {
    seed: u64,
    /// One for each reply of the file.
    entries: Vec<Entry>,
    /// Each reply in each of its pools, by its turn to be used.
    queue: BTreeSet<(Pool, (u64, u64), usize)>,
}

impl Rotation {
    /// The size that fits best is the smallest that is not below `size`, or else the largest. A larger run has the
    /// calls of a smaller one.
    pub(super) fn new(file: &ReplyFile, size: u32, seed: u64) -> Rotation {
        let mut order = Vec::new();
        for (position, run) in file.run_of_each_reply().into_iter().enumerate() {
            let recorded = file.runs()[run].likely_size();
            order.push(((recorded < size, recorded.abs_diff(size)), run, file.replies[position].place.rank, position));
        }
        order.sort_unstable();

        let mut best_fits = BTreeMap::new();
        let mut entries = BTreeMap::new();
        for (order, (fit, _, _, position)) in (0..).zip(order) {
            let reply = &file.replies[position];
            let step = reply.place.step;
            let mut pools = vec![Pool::Turn(step, reply.turn), Pool::Step(step)];
            pools.retain(|&pool| *best_fits.entry(pool).or_insert(fit) == fit);
            pools.push(Pool::Prompt(step, reply.place.prompt));
            entries.insert(position, Entry { pools, order, uses: 0, plays_once: (400..500).contains(&reply.status) });
        }

        let mut rotation = Rotation { seed, entries: entries.into_values().collect(), queue: BTreeSet::new() };
        for position in 0..file.replies.len() {
            rotation.enqueue(position);
        }
        rotation
    }

    /// Returns the replies of a pool, with the one whose turn it is first.
    pub(super) fn replies(&self, pool: Pool) -> impl Iterator<Item = usize> + '_ {
        self.queue.range((pool, (0, 0), 0)..=(pool, (u64::MAX, u64::MAX), usize::MAX)).map(|&(_, _, position)| position)
    }

    /// Moves the first reply of each turn of these steps to the end. A reworded prompt then gets another reply too.
    pub(super) fn shift(&mut self, steps: &BTreeSet<usize>) {
        let mut first_replies = BTreeMap::new();
        for &(pool, _, position) in &self.queue {
            if matches!(pool, Pool::Turn(step, _) if steps.contains(&step)) {
                first_replies.entry(pool).or_insert(position);
            }
        }
        for position in first_replies.into_values() {
            self.dequeue(position);
            self.entries[position].order += self.entries.len() as u64;
            self.enqueue(position);
        }
    }

    pub(super) fn uses(&self, position: usize) -> u64 {
        self.entries[position].uses
    }

    pub(super) fn is_spent(&self, position: usize) -> bool {
        self.entries[position].plays_once && self.uses(position) > 0
    }

    pub(super) fn count_use(&mut self, position: usize) {
        self.dequeue(position);
        self.entries[position].uses += 1;
        self.enqueue(position);
    }

    fn dequeue(&mut self, position: usize) {
        let turn = self.turn(position);
        for &pool in &self.entries[position].pools {
            self.queue.remove(&(pool, turn, position));
        }
    }

    fn enqueue(&mut self, position: usize) {
        let turn = self.turn(position);
        self.queue.extend(self.entries[position].pools.iter().map(|&pool| (pool, turn, position)));
    }

    /// The first round is never shuffled, because a recorded request gets its own reply, and a reworded one must get
    /// the same.
    fn turn(&self, position: usize) -> (u64, u64) {
        let Entry { order, uses, .. } = self.entries[position];
        let order = if uses == 0 || self.seed == 0 { order } else { mix(mix(mix(self.seed, 0), uses), order) };
        (if self.is_spent(position) { USES_OF_SPENT_REPLY + uses } else { uses }, order)
    }
}
