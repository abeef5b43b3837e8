//! An ordered map with the interface of `BTreeMap`, stored as a list of short sorted chunks.
//!
//! A lookup takes two binary searches, one for the chunk and one within it. An insertion shifts the entries of only
//! one chunk.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::fmt;

/// The greatest length of a chunk. A full chunk is split in half before it takes another entry.
const CHUNK_CAPACITY: usize = 64;

/// The index of a chunk, and of an entry in it.
type Position = (usize, usize);

/// Map that iterates in the order of its keys. The methods behave like the methods of `BTreeMap`.
#[derive(Clone)]
pub struct SortedMap<K, V> {
    /// The entries in order, split into chunks. No chunk is empty.
    chunks: Vec<Vec<(K, V)>>,
    len: usize,
}

/// Like `binary_search_by`, over the indices below `len`.
fn binary_search(len: usize, compare: &dyn Fn(usize) -> Ordering) -> Result<usize, usize> {
    let mut low = 0;
    let mut high = len;
    while low < high {
        let middle = low.midpoint(high);
        match compare(middle) {
            Ordering::Less => low = middle + 1,
            Ordering::Equal => return Ok(middle),
            Ordering::Greater => high = middle,
        }
    }
    Err(low)
}

impl<K, V> SortedMap<K, V> {
    pub const fn new() -> Self {
        SortedMap { chunks: Vec::new(), len: 0 }
    }

    pub fn len(&self) -> usize {
        self.len
    }

    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn clear(&mut self) {
        *self = SortedMap::new();
    }

    /// Returns the position of a key, or else the position that it would take.
    fn find<Q: Ord + ?Sized>(&self, key: &Q) -> Result<Position, Position>
    where
        K: Borrow<Q>,
    {
        let [_, later_chunks @ ..] = self.chunks.as_slice() else { return Err((0, 0)) };

        // Find the chunk by its first key. Chunk 0 is skipped, because it also takes any key below its first key.
        let compare_first_key = |at: usize| {
            let (first_key, _) = &later_chunks[at][0];
            first_key.borrow().cmp(key)
        };
        let chunk = match binary_search(later_chunks.len(), &compare_first_key) {
            // `later_chunks[at]` is chunk `at + 1`. The key either starts that chunk or belongs to the chunk before.
            Ok(at) => return Ok((at + 1, 0)),
            Err(at) => at,
        };

        let entries = self.chunks[chunk].as_slice();
        let compare_key = |at: usize| {
            let (entry_key, _) = &entries[at];
            entry_key.borrow().cmp(key)
        };
        match binary_search(entries.len(), &compare_key) {
            Ok(at) => Ok((chunk, at)),
            Err(at) => Err((chunk, at)),
        }
    }

    fn value_at_mut(&mut self, (chunk, at): Position) -> &mut V {
        let (_, value) = &mut self.chunks[chunk][at];
        value
    }

    /// Inserts an entry and returns its final position, which differs from the given position if a split moves it.
    fn insert_at(&mut self, (mut chunk, mut at): Position, key: K, value: V) -> Position {
        if self.is_empty() {
            self.chunks.insert(0, Vec::new());
        } else if self.chunks[chunk].len() == CHUNK_CAPACITY {
            let half = CHUNK_CAPACITY / 2;
            let upper_half = self.chunks[chunk].split_off(half);
            self.chunks.insert(chunk + 1, upper_half);
            if at > half {
                chunk += 1;
                at -= half;
            }
        }

        self.chunks[chunk].insert(at, (key, value));
        self.len += 1;
        (chunk, at)
    }

    fn remove_at(&mut self, (chunk, at): Position) -> (K, V) {
        let entry = self.chunks[chunk].remove(at);
        if self.chunks[chunk].is_empty() {
            self.chunks.remove(chunk);
        }
        self.len -= 1;
        entry
    }

    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.find(key).is_ok()
    }

    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        let (chunk, at) = self.find(key).ok()?;
        let (_, value) = &self.chunks[chunk][at];
        Some(value)
    }

    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let position = self.find(key).ok()?;
        Some(self.value_at_mut(position))
    }

    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let position = self.find(key).ok()?;
        let (_, value) = self.remove_at(position);
        Some(value)
    }

    pub fn pop_first(&mut self) -> Option<(K, V)> {
        if self.is_empty() { None } else { Some(self.remove_at((0, 0))) }
    }

    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        for chunk in &mut self.chunks {
            self.len -= chunk.len();
            chunk.retain_mut(|(key, value)| keep(key, value));
            self.len += chunk.len();
        }
        self.chunks.retain(|chunk| !chunk.is_empty());
    }

    pub fn iter(&self) -> Iter<'_, K, V> {
        Iter { chunks: &self.chunks, front: &[], back: &[], remaining: self.len }
    }

    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + ExactSizeIterator + Clone {
        self.iter().map(|(key, _)| key)
    }

    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + ExactSizeIterator + Clone {
        self.iter().map(|(_, value)| value)
    }

    pub fn iter_mut(&mut self) -> impl Iterator<Item = (&K, &mut V)> {
        self.chunks.iter_mut().flatten().map(|(key, value)| (&*key, value))
    }

    pub fn values_mut(&mut self) -> impl Iterator<Item = &mut V> {
        self.iter_mut().map(|(_, value)| value)
    }

    pub fn into_values(self) -> impl DoubleEndedIterator<Item = V> {
        self.into_iter().map(|(_, value)| value)
    }
}

impl<K: Ord, V> SortedMap<K, V> {
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.find(&key) {
            Ok(position) => Some(std::mem::replace(self.value_at_mut(position), value)),
            Err(position) => {
                self.insert_at(position, key, value);
                None
            }
        }
    }

    pub fn entry(&mut self, key: K) -> MapEntry<'_, K, V> {
        MapEntry { found: self.find(&key), map: self, key }
    }
}

/// The place of a key, which may have no value yet.
pub struct MapEntry<'a, K, V> {
    map: &'a mut SortedMap<K, V>,
    /// `Ok` with the position of the key, or `Err` with the position at which to insert it.
    found: Result<Position, Position>,
    key: K,
}

impl<'a, K, V> MapEntry<'a, K, V> {
    pub fn or_insert_with(self, value: impl FnOnce() -> V) -> &'a mut V {
        self.or_insert_with_key(|_| value())
    }

    pub fn or_insert_with_key(self, value: impl FnOnce(&K) -> V) -> &'a mut V {
        let position = match self.found {
            Ok(position) => position,
            Err(position) => {
                let value = value(&self.key);
                self.map.insert_at(position, self.key, value)
            }
        };
        self.map.value_at_mut(position)
    }

    pub fn or_insert(self, value: V) -> &'a mut V {
        self.or_insert_with_key(|_| value)
    }

    pub fn or_default(self) -> &'a mut V
    where
        V: Default,
    {
        self.or_insert_with(V::default)
    }

    pub fn and_modify(self, change: impl FnOnce(&mut V)) -> Self {
        if let Ok(position) = self.found {
            change(self.map.value_at_mut(position));
        }
        self
    }
}

/// Iterator over the entries in order. It is written by hand because `Flatten` compiles several folds for every loop.
pub struct Iter<'a, K, V> {
    /// The rest of the chunk that `next` is reading.
    front: &'a [(K, V)],
    /// The chunks that neither end has reached.
    chunks: &'a [Vec<(K, V)>],
    /// The rest of the chunk that `next_back` is reading.
    back: &'a [(K, V)],
    /// The number of entries in all three parts.
    remaining: usize,
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        if self.front.is_empty() {
            if let [first, rest @ ..] = self.chunks {
                self.front = first;
                self.chunks = rest;
            } else {
                self.front = std::mem::take(&mut self.back);
            }
        }

        let [(key, value), rest @ ..] = self.front else { return None };
        self.front = rest;
        self.remaining -= 1;
        Some((key, value))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.remaining, Some(self.remaining))
    }
}

impl<K, V> DoubleEndedIterator for Iter<'_, K, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        if self.back.is_empty() {
            if let [rest @ .., last] = self.chunks {
                self.back = last;
                self.chunks = rest;
            } else {
                self.back = std::mem::take(&mut self.front);
            }
        }

        let [rest @ .., (key, value)] = self.back else { return None };
        self.back = rest;
        self.remaining -= 1;
        Some((key, value))
    }
}

impl<K, V> ExactSizeIterator for Iter<'_, K, V> {}

impl<K, V> Clone for Iter<'_, K, V> {
    fn clone(&self) -> Self {
        Iter { ..*self }
    }
}

impl<'a, K, V> IntoIterator for &'a SortedMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<K, V> IntoIterator for SortedMap<K, V> {
    type Item = (K, V);
    type IntoIter = std::vec::IntoIter<(K, V)>;

    fn into_iter(mut self) -> Self::IntoIter {
        let mut entries = Vec::with_capacity(self.len);
        for chunk in &mut self.chunks {
            entries.append(&mut std::mem::take(chunk));
        }
        entries.into_iter()
    }
}

impl<K: Ord, V> Extend<(K, V)> for SortedMap<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K: Ord, V> FromIterator<(K, V)> for SortedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = SortedMap::new();
        map.extend(entries);
        map
    }
}

impl<K: Borrow<Q>, V, Q: Ord + ?Sized> std::ops::Index<&Q> for SortedMap<K, V> {
    type Output = V;

    fn index(&self, key: &Q) -> &V {
        self.get(key).expect("the map has this key")
    }
}

impl<K, V> Default for SortedMap<K, V> {
    fn default() -> Self {
        SortedMap::new()
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for SortedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other)
    }
}

impl<K: Eq, V: Eq> Eq for SortedMap<K, V> {}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for SortedMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self).finish()
    }
}
