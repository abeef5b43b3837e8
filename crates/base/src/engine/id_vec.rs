//! A vector indexed by a typed id.

use std::marker::PhantomData;
use std::ops::{Deref, DerefMut, Index, IndexMut};

use crate::engine::Id;

/// One `T` for each id of type `K`.
#[derive(Clone, Debug)]
pub struct IdVec<K, T>(Vec<T>, PhantomData<K>);

impl<K: Id, T: Clone + Default> IdVec<K, T> {
    /// Returns `len` default elements.
    pub fn new(len: usize) -> IdVec<K, T> {
        IdVec(vec![T::default(); len], PhantomData)
    }

    /// Returns the element of `id`, growing the vector if necessary.
    #[inline]
    pub fn entry(&mut self, id: K) -> &mut T {
        if id.index() < self.0.len() { &mut self.0[id.index()] } else { self.grow_to(id) }
    }

    #[cold]
    #[inline(never)]
    fn grow_to(&mut self, id: K) -> &mut T {
        self.0.resize(id.index() + 1, T::default());
        &mut self.0[id.index()]
    }
}

impl<K, T> Default for IdVec<K, T> {
    fn default() -> IdVec<K, T> {
        IdVec(Vec::new(), PhantomData)
    }
}

impl<K, T> FromIterator<T> for IdVec<K, T> {
    fn from_iter<I: IntoIterator<Item = T>>(elements: I) -> IdVec<K, T> {
        IdVec(elements.into_iter().collect(), PhantomData)
    }
}

impl<K, T> Deref for IdVec<K, T> {
    type Target = [T];
    #[inline]
    fn deref(&self) -> &[T] {
        &self.0
    }
}

impl<K, T> DerefMut for IdVec<K, T> {
    #[inline]
    fn deref_mut(&mut self) -> &mut [T] {
        &mut self.0
    }
}

impl<K: Id, T> Index<K> for IdVec<K, T> {
    type Output = T;
    #[inline]
    fn index(&self, id: K) -> &T {
        &self.0[id.index()]
    }
}

impl<K: Id, T> IndexMut<K> for IdVec<K, T> {
    #[inline]
    fn index_mut(&mut self, id: K) -> &mut T {
        &mut self.0[id.index()]
    }
}
