//! The key of a state: everything that decides the future of a world. Two states with one key have the same futures.
//!
//! Each owner of state writes its own part. Times, counters and tokens stay out, as no decision depends on them.

use std::hash::{Hash, Hasher};

use crate::simulation::explorer::world::World;

/// Writes the key of the present state of a world.
pub(super) fn write_key(world: &World<'_>, key: &mut Vec<u64>) {
    let state = world.state();
    key.clear();
    state.fingerprint(world.model(), key);
    for (agent, settled) in state.world.agents.iter().zip(&world.settled) {
        let planned = agent.running.iter().flat_map(|&id| &state.world.attempts[id].tasks);
        key.push(planned.fold(0, |tasks, planned| tasks | 1 << planned.task.get()) & settled);
    }
    let key = &mut KeyWriter(key);
    (world.is_completed, world.left, &world.declarations).hash(key);
    world.pending.fingerprint(key);
    state.mechanisms.coordination.fingerprint(&state.world, key);
}

/// Writes the fields of plain data into a key.
struct KeyWriter<'a>(&'a mut Vec<u64>);

impl Hasher for KeyWriter<'_> {
    fn write(&mut self, bytes: &[u8]) {
        let word = |part: &[u8]| part.iter().fold(0, |word, &byte| word << 8 | u64::from(byte));
        self.0.extend(bytes.chunks(size_of::<u64>()).map(word));
    }

    fn write_u32(&mut self, value: u32) {
        self.0.push(value.into());
    }

    fn write_u64(&mut self, value: u64) {
        self.0.push(value);
    }

    fn write_usize(&mut self, value: usize) {
        self.0.push(value as u64);
    }

    fn finish(&self) -> u64 {
        0
    }
}
