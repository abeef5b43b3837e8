//! A bounded cache of what the points of a sweep have in common.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

/// A cache with several entries weighs at most about this much. The unit is the memory of one task in a graph.
const MAX_WEIGHT: usize = 200_000;
/// Weight of an entry without its graph.
const ENTRY_WEIGHT: usize = 50;

/// A map that all clones share. It is emptied when it is full.
pub(super) struct Memo<K, V> {
    contents: Arc<Mutex<Contents<K, V>>>,
}

struct Contents<K, V> {
    values: BTreeMap<K, V>,
    /// The total weight of the entries that were added since the map was last emptied.
    weight: usize,
}

impl<K, V> Default for Memo<K, V> {
    fn default() -> Self {
        Memo { contents: Arc::new(Mutex::new(Contents { values: BTreeMap::default(), weight: 0 })) }
    }
}

impl<K, V> Clone for Memo<K, V> {
    fn clone(&self) -> Self {
        Memo { contents: Arc::clone(&self.contents) }
    }
}

impl<K: Ord, V: Clone> Memo<K, V> {
    pub(super) fn get(&self, key: &K) -> Option<V> {
        let contents = self.contents.lock().unwrap_or_else(PoisonError::into_inner);
        contents.values.get(key).cloned()
    }

    /// Keeps a value whose graph weighs as much as `tasks` tasks.
    pub(super) fn keep(&self, key: K, value: V, tasks: usize) {
        let mut contents = self.contents.lock().unwrap_or_else(PoisonError::into_inner);
        if contents.weight + tasks > MAX_WEIGHT {
            contents.values.clear();
            contents.weight = 0;
        }

        contents.weight += tasks + ENTRY_WEIGHT;
        contents.values.insert(key, value);
    }
}
