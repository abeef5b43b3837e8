//! Bitsets of ids (tasks, agents), iterated in ascending order.
//!
//! A set is a sequence of 64-bit words: id `n` is bit `n % 64` of word `n / 64`. Word 0 is stored inline, in `first`,
//! because nearly all sets need no other word. The vector `more` holds the further words, and then an index with one
//! bit for each further word. The bit is set if the word is not zero, so a search can skip the empty words.
//!
//! ```text
//! capacity 256, ids {3, 130}:  first = 0b1000,  more = [0, 0b100, 0, 0b010]
//!                                                       words 1 to 3  index
//! ```

use std::hint::cold_path;
use std::marker::PhantomData;

use crate::engine::{Id, InlineVec};

/// Set of ids below a fixed capacity, iterated in ascending order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct IdSet<K> {
    /// Ids 0 to 63. Nearly all sets need no other word.
    first: u64,
    /// The further words, followed by their index; see [`Sparse`].
    more: Vec<u64>,
    ids: PhantomData<K>,
}

/// Words of a set, 64 ids each, lowest first.
#[derive(Clone, Copy, Debug)]
pub struct Words<'a> {
    /// Ids 0 to 63.
    pub first: u64,
    /// Further ids.
    pub more: &'a [u64],
}

impl Words<'_> {
    /// Returns the words in order.
    #[inline]
    pub fn iter(&self) -> impl Iterator<Item = u64> {
        std::iter::once(self.first).chain(self.more.iter().copied())
    }
}

/// Borrowed view of the words of a set and of their index. One index word lets a search skip 4,096 ids, so searching
/// stays cheap in a large set.
#[derive(Clone, Copy, Debug)]
pub struct Sparse<'a> {
    pub first: u64,
    /// The further words, followed by the index.
    more: &'a [u64],
}

impl<'a> Sparse<'a> {
    /// Returns true if the capacity is at most 64 ids, so that the set has no further words.
    #[inline]
    pub fn is_narrow(self) -> bool {
        self.more.is_empty()
    }

    /// Returns the word with this number.
    #[inline(always)]
    pub fn word(self, word: usize) -> u64 {
        if word == 0 {
            self.first
        } else {
            cold_path();
            self.more[word - 1]
        }
    }

    /// Returns the number of ids that the words can hold.
    pub fn capacity(self) -> u32 {
        64 * (1 + index_start(self.more) as u32)
    }

    /// Returns the words without the index.
    #[inline]
    fn without_index(self) -> Words<'a> {
        Words { first: self.first, more: &self.more[..index_start(self.more)] }
    }

    /// Returns the least id that is in both sets, ignoring the first word (ids 0 to 63).
    #[inline(always)]
    pub fn first_common_beyond(self, other: Sparse<'_>) -> Option<u32> {
        next_common(self.more, other.more, 0).map(|(word, bits)| word as u32 * 64 + bits.trailing_zeros())
    }

    /// Returns the words of the intersection with a set of the same capacity, as (word number, bits).
    /// Word 0 is always returned; a later word is returned only if it is not zero.
    #[inline]
    pub fn common_words(self, other: Sparse<'a>) -> impl Iterator<Item = (usize, u64)> {
        let mut previous_word = None;
        std::iter::from_fn(move || {
            let (word, bits) = match previous_word {
                None => (0, self.first & other.first),
                Some(previous) => {
                    if self.is_narrow() {
                        return None;
                    }
                    next_common(self.more, other.more, previous)?
                }
            };
            previous_word = Some(word);
            Some((word, bits))
        })
    }

    /// Returns the ids of the intersection with a set of the same capacity, ascending.
    #[inline]
    pub fn common(self, other: Sparse<'a>) -> impl Iterator<Item = u32> {
        let mut word = 0;
        let mut bits = self.first & other.first;
        std::iter::from_fn(move || {
            if bits == 0 {
                if self.is_narrow() {
                    return None;
                }
                (word, bits) = next_common(self.more, other.more, word)?;
            }
            let bit = bits.trailing_zeros();
            bits &= bits - 1; // Clears the lowest set bit.
            Some(word as u32 * 64 + bit)
        })
    }
}

/// Returns the number and the common bits of the first word after word `after` in which two sets intersect.
/// `more` and `other` are the further words and the index of each set.
#[cold]
fn next_common(more: &[u64], other: &[u64], after: usize) -> Option<(usize, u64)> {
    let start = index_start(more);
    // Only the first index word is masked, to skip the words up to `after`.
    let mut mask = u64::MAX << (after % 64);
    for index_at in start + after / 64..more.len() {
        // A candidate is a word that has ids in both sets, though not necessarily the same ids.
        let mut candidates = more[index_at] & other[index_at] & mask;
        mask = u64::MAX;

        while candidates != 0 {
            let at = (index_at - start) * 64 + candidates.trailing_zeros() as usize;
            let common_bits = more[at] & other[at];
            if common_bits != 0 {
                // `more` starts with word 1.
                return Some((at + 1, common_bits));
            }
            candidates &= candidates - 1;
        }
    }
    None
}

/// Returns true if all further words of a set are zero.
#[inline(always)]
fn has_no_further_ids(more: &[u64]) -> bool {
    let Some(&last_index_word) = more.last() else { return true };
    let has_one_index_word = more.len() <= 65;
    // Intersecting the set with itself finds its first further word that is not zero.
    last_index_word == 0 && (has_one_index_word || next_common(more, more, 0).is_none())
}

/// Returns the length of `more` for a set of this capacity: the further words plus their index words.
fn indexed_len(capacity: usize) -> usize {
    let words = capacity.div_ceil(64).saturating_sub(1);
    words + words.div_ceil(64)
}

/// Returns the position in `more` at which the index starts.
#[inline]
fn index_start(more: &[u64]) -> usize {
    // Each index word covers 64 further words, so one element in 65 belongs to the index.
    more.len() - more.len().div_ceil(65)
}

/// Sets and clears bits of a word after the first, and updates the index.
#[cold]
fn update_further_word(more: &mut [u64], word: usize, to_set: u64, to_clear: u64) {
    let (words, index) = more.split_at_mut(index_start(more));
    let at = word - 1;
    let was_empty = words[at] == 0;
    words[at] = (words[at] & !to_clear) | to_set;

    let is_empty = words[at] == 0;
    if was_empty != is_empty {
        index[at / 64] ^= 1 << (at % 64);
    }
}

impl<K: Id> IdSet<K> {
    /// Returns the empty set of ids below `capacity`.
    pub fn empty(capacity: usize) -> IdSet<K> {
        IdSet { first: 0, more: vec![0; indexed_len(capacity)], ids: PhantomData }
    }

    /// Returns the set of all ids below `capacity`.
    pub fn full(capacity: usize) -> IdSet<K> {
        let mut set = IdSet::empty(capacity);
        for word in 0..capacity.div_ceil(64) {
            let ids_in_word = (capacity - word * 64).min(64);
            set.insert_all(word, u64::MAX >> (64 - ids_in_word));
        }
        set
    }

    /// Returns the words of the set.
    #[inline]
    pub fn words(&self) -> Words<'_> {
        self.sparse().without_index()
    }

    /// Returns the words of the set together with their index.
    #[inline]
    pub fn sparse(&self) -> Sparse<'_> {
        Sparse { first: self.first, more: &self.more }
    }

    /// Returns a word of the set.
    #[inline(always)]
    pub fn word(&self, word: usize) -> u64 {
        if word == 0 {
            self.first
        } else {
            cold_path();
            self.more[word - 1]
        }
    }

    /// Adds `id`.
    #[inline]
    pub fn insert(&mut self, id: K) {
        self.insert_all(id.word(), 1 << id.bit());
    }

    /// Adds the ids of a word whose bits are set in `bits`.
    #[inline(always)]
    pub fn insert_all(&mut self, word: usize, bits: u64) {
        if word == 0 {
            self.first |= bits;
        } else if bits != 0 {
            update_further_word(&mut self.more, word, bits, 0);
        }
    }

    /// Removes the ids of a word whose bits are set in `bits`, and returns those that were in the set.
    #[inline(always)]
    pub fn take_all(&mut self, word: usize, bits: u64) -> u64 {
        let taken = self.word(word) & bits;
        if word == 0 {
            self.first ^= taken;
        } else if taken != 0 {
            update_further_word(&mut self.more, word, 0, taken);
        }
        taken
    }

    /// Removes `id`.
    #[inline(always)]
    pub fn remove(&mut self, id: K) {
        if id.word() == 0 {
            self.first &= !(1 << id.bit());
        } else {
            update_further_word(&mut self.more, id.word(), 0, 1 << id.bit());
        }
    }

    /// Returns true if the set contains `id`.
    #[inline(always)]
    pub fn contains(&self, id: K) -> bool {
        let word = if id.word() == 0 {
            Some(&self.first)
        } else {
            cold_path();
            self.words().more.get(id.word() - 1)
        };
        word.is_some_and(|word| (word >> id.bit()) & 1 == 1)
    }

    /// Returns true if the set is empty.
    #[inline(always)]
    pub fn is_empty(&self) -> bool {
        self.first == 0 && has_no_further_ids(&self.more)
    }

    /// Returns the number of elements.
    #[inline]
    pub fn len(&self) -> usize {
        self.words().iter().map(|word| word.count_ones() as usize).sum()
    }

    /// Returns the least element.
    #[inline]
    pub fn first(&self) -> Option<K> {
        self.iter().next()
    }

    /// Removes all elements.
    #[inline]
    pub fn clear(&mut self) {
        self.first = 0;
        // Most sets have no further words; the check saves them a call to `memset`.
        if !self.more.is_empty() {
            self.more.fill(0);
        }
    }

    /// Copies `other`, which has the same capacity.
    #[inline]
    pub fn copy_from(&mut self, other: &IdSet<K>) {
        self.first = other.first;
        // Most sets have no further words; the check saves them a call to `memcpy`.
        if !self.more.is_empty() {
            self.more.copy_from_slice(&other.more);
        }
    }

    /// Adds every element of `other`, which has the same capacity.
    #[inline]
    pub fn add_all(&mut self, other: &IdSet<K>) {
        self.first |= other.first;
        // This loop also merges the indexes: a word of the union has ids if it has ids in either set.
        for (word, other) in self.more.iter_mut().zip(&other.more) {
            *word |= other;
        }
    }

    /// Iterates over the elements, ascending.
    #[inline]
    pub fn iter(&self) -> impl Iterator<Item = K> + '_ {
        self.sparse().common(self.sparse()).map(K::new)
    }
}

/// Matrix of bits with one set of ids per row, such as the tasks that each agent owns.
#[derive(Clone, Debug, Default)]
pub struct BitMatrix<R, K> {
    /// Ids 0 to 63 of each row. Nearly all matrices need no other word.
    first: InlineVec<R, u64>,
    /// Further words and their index, row by row.
    more: Vec<u64>,
    /// The number of elements of `more` that one row takes.
    width: usize,
    /// The distance between two rows in `more`: `width`, or 0 while all rows share the same words.
    stride: usize,
    ids: PhantomData<K>,
}

impl<R: Id, K: Id> BitMatrix<R, K> {
    /// Returns `rows` empty sets of ids below `capacity`.
    pub fn empty(rows: usize, capacity: usize) -> BitMatrix<R, K> {
        let width = indexed_len(capacity);
        let first = (0..rows).map(|_| 0).collect();
        BitMatrix { first, more: vec![0; rows * width], width, stride: width, ids: PhantomData }
    }

    /// Returns `rows` copies of a set. All rows share one copy of the further words until a row changes them.
    pub fn repeat(rows: usize, set: &IdSet<K>) -> BitMatrix<R, K> {
        let first = (0..rows).map(|_| set.first).collect();
        let more = set.more.clone();
        BitMatrix { first, width: more.len(), more, stride: 0, ids: PhantomData }
    }

    /// Returns the further words of a row for writing. If the rows still share those words, every row gets its own
    /// copy first.
    #[inline]
    fn row_words_mut(&mut self, row: R) -> &mut [u64] {
        if self.stride == 0 {
            cold_path();
            for _ in 1..self.rows() {
                self.more.extend_from_within(..self.width);
            }
            self.stride = self.width;
        }
        &mut self.more[row.index() * self.width..][..self.width]
    }

    /// Returns the number of rows.
    pub fn rows(&self) -> usize {
        self.first.len()
    }

    /// Returns the words of a row.
    #[inline]
    pub fn row(&self, row: R) -> Words<'_> {
        self.sparse(row).without_index()
    }

    /// Returns the words of a row together with their index.
    #[inline(always)]
    pub fn sparse(&self, row: R) -> Sparse<'_> {
        let start = row.index() * self.stride;
        let more = if self.width == 0 {
            &[][..]
        } else {
            cold_path();
            &self.more[start..start + self.width]
        };
        Sparse { first: self.first[row], more }
    }

    /// Sets and clears bits in one word of a row.
    #[inline(always)]
    fn update_word(&mut self, row: R, word: usize, to_set: u64, to_clear: u64) {
        if word == 0 {
            self.first[row] = (self.first[row] & !to_clear) | to_set;
        } else {
            update_further_word(self.row_words_mut(row), word, to_set, to_clear);
        }
    }

    /// Adds `id` to a row.
    #[inline]
    pub fn insert(&mut self, row: R, id: K) {
        self.update_word(row, id.word(), 1 << id.bit(), 0);
    }

    /// Removes `id` from a row.
    #[inline]
    pub fn remove(&mut self, row: R, id: K) {
        self.update_word(row, id.word(), 0, 1 << id.bit());
    }

    /// Returns true if a row contains `id`.
    #[inline(always)]
    pub fn contains(&self, row: R, id: K) -> bool {
        let word = if id.word() == 0 {
            self.first[row]
        } else {
            cold_path();
            self.more[row.index() * self.stride + id.word() - 1]
        };
        (word >> id.bit()) & 1 == 1
    }

    /// Returns true if a row intersects `set`, which has the same capacity.
    #[inline(always)]
    pub fn meets(&self, row: R, set: &IdSet<K>) -> bool {
        if self.first[row] & set.first != 0 {
            return true;
        }
        self.width > 0 && self.sparse(row).first_common_beyond(set.sparse()).is_some()
    }

    /// Returns true if a row has no element.
    #[inline(always)]
    pub fn is_empty(&self, row: R) -> bool {
        self.first[row] == 0 && has_no_further_ids(self.sparse(row).more)
    }

    /// Removes all elements of a row.
    #[inline]
    pub fn clear_row(&mut self, row: R) {
        self.first[row] = 0;
        if self.width > 0 {
            self.row_words_mut(row).fill(0);
        }
    }

    /// Removes all elements of all rows.
    pub fn clear(&mut self) {
        for row in self.first.iter_mut() {
            *row = 0;
        }
        self.more.fill(0);
    }

    /// Copies `other`, which has the same shape.
    #[inline]
    pub fn copy_from(&mut self, other: &BitMatrix<R, K>) {
        self.first.copy_from(&other.first);
        // Most matrices have no further words to copy.
        if !self.more.is_empty() {
            self.more.clone_from(&other.more);
            self.stride = other.stride;
        }
    }
}

/// Iterates over the positions of the ones in a sequence of words, ascending.
#[inline]
pub fn ones(mut words: impl Iterator<Item = u64>) -> impl Iterator<Item = u32> {
    // `word` holds the bits that are not yet visited.
    let mut word = 0_u64;
    let mut next_word_start = 0;
    std::iter::from_fn(move || {
        while word == 0 {
            word = words.next()?;
            next_word_start += 64;
        }
        let bit = word.trailing_zeros();
        word &= word - 1;
        Some(next_word_start - 64 + bit)
    })
}

/// Greatest rank that `select` handles without a branch. A higher limit was slower, because most words that are
/// searched have only one or two bits set.
const MAX_BRANCH_FREE_RANK: u32 = 2;

/// Returns the position of the `rank`-th one (from 0) in a word that has more than `rank` ones.
/// For example, `select(0b10110, 1)` is 2.
#[inline]
pub fn select(mut word: u64, rank: u32) -> u32 {
    // Clears the lowest one `rank` times. A random rank defeats branch prediction, so the first steps subtract
    // either 1, which clears a bit, or 0, which changes nothing.
    for step in 0..MAX_BRANCH_FREE_RANK {
        word &= word.wrapping_sub(u64::from(rank > step));
    }
    for _ in MAX_BRANCH_FREE_RANK..rank {
        word &= word - 1;
    }
    word.trailing_zeros()
}

impl<K: Id> FromIterator<K> for IdSet<K> {
    fn from_iter<I: IntoIterator<Item = K>>(ids: I) -> IdSet<K> {
        let ids: Vec<K> = ids.into_iter().collect();
        let mut set = IdSet::empty(ids.iter().max().map_or(0, |id| id.index() + 1));
        for id in ids {
            set.insert(id);
        }
        set
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::collections::BTreeSet;

    crate::engine::id! { Number }

    #[test]
    fn a_large_id_set_iterates_in_order_while_ids_are_removed() {
        let ids = [0, 63, 64, 4_159, 4_160, 8_255, 8_256, 9_999].map(Number::new);
        let mut set: IdSet<Number> = ids.into_iter().collect();
        for (gone, id) in ids.into_iter().enumerate() {
            assert_eq!(set.iter().collect::<Vec<_>>(), ids[gone..]);
            assert_eq!((set.len(), set.is_empty()), (ids.len() - gone, false));
            set.remove(id);
        }
        assert!(set.is_empty());
    }

    proptest! {
        #[test]
        fn id_set_behaves_like_a_btree_set(ids in prop::collection::vec((0u32..200, any::<bool>()), 0..100)) {
            let mut set = IdSet::empty(200);
            let mut oracle = BTreeSet::new();
            for (id, add) in ids {
                let id = Number::new(id);
                if add { set.insert(id); oracle.insert(id); } else { set.remove(id); oracle.remove(&id); }
                prop_assert_eq!(set.contains(id), add);
            }
            prop_assert_eq!(set.iter().collect::<Vec<_>>(), oracle.iter().copied().collect::<Vec<_>>());
            prop_assert_eq!(set.len(), oracle.len());
            prop_assert_eq!(set.first(), oracle.first().copied());
            for (rank, &id) in oracle.range(..Number::new(64)).enumerate() {
                prop_assert_eq!(select(set.words().first, rank as u32), id.get());
            }
        }
    }
}
