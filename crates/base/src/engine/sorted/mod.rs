//! An ordered map and set with little machine code for each type.
//!
//! `BTreeMap` compiles about 10 KB for every pair of key and value types, and brooks has hundreds of pairs. These
//! collections keep their entries in short sorted vectors and share one search. Their methods and `Debug` output match
//! those of `BTreeMap` and `BTreeSet`, which remain the choice for the simulator's hot loops and the public API.

mod map;
mod set;

pub use map::SortedMap;
pub use set::SortedSet;

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(32))]

        #[test]
        fn sorted_map_behaves_like_a_btree_map(steps in prop::collection::vec((0..200_u32, 0..600_u32), 0..2000)) {
            let mut map = SortedMap::<u32, u32>::new();
            let mut standard = BTreeMap::new();
            for (step, key) in steps {
                match step {
                    0 => {
                        map.retain(|other, _| other.abs_diff(key) > 100);
                        standard.retain(|other: &u32, _| other.abs_diff(key) > 100);
                    }
                    1..20 => prop_assert_eq!(map.pop_first(), standard.pop_first()),
                    20..60 => prop_assert_eq!(map.remove(&key), standard.remove(&key)),
                    60..120 => prop_assert_eq!(map.entry(key).or_insert(step), standard.entry(key).or_insert(step)),
                    _ => prop_assert_eq!(map.insert(key, step), standard.insert(key, step)),
                }
                prop_assert_eq!((map.len(), map.get(&step)), (standard.len(), standard.get(&step)));
            }

            prop_assert_eq!(format!("{map:?}"), format!("{standard:?}"));
            prop_assert!(map.iter().rev().eq(standard.iter().rev()));
            prop_assert!(map.into_iter().eq(standard));
        }

        #[test]
        fn sorted_set_behaves_like_a_btree_set(
            lists in prop::array::uniform2(prop::collection::vec(0..300_u32, 0..300)),
        ) {
            let [a, b] = lists.clone().map(SortedSet::from_iter);
            let [x, y] = lists.map(BTreeSet::from_iter);
            prop_assert_eq!(format!("{a:?}"), format!("{x:?}"));
            prop_assert!(a.difference(&b).eq(x.difference(&y)) && a.intersection(&b).eq(x.intersection(&y)));
            prop_assert_eq!((a.cmp(&b), a.is_disjoint(&b), a.last()), (x.cmp(&y), x.is_disjoint(&y), x.last()));
            // Equality does not depend on where chunks were divided.
            prop_assert_eq!(a, SortedSet::from_iter(x));
        }
    }
}
