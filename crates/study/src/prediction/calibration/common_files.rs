//! Numbers the common files of recorded runs, so that a call can store the files that it wrote as a bit set.
//!
//! A common file belongs to no task, and several agents may write it: a fixture, a package file, notes. Files and kinds
//! of work are identified by hashes. Each kind of work has its own numbering, which starts with the file that the most
//! runs wrote.

use std::collections::{BTreeMap, BTreeSet};

use crate::prediction::calibration::Demonstration;

/// Most common files per kind of work. A call records each of them in one bit.
const MAX_FILES: usize = u16::BITS as usize;

/// The number of each common file.
pub(super) struct CommonFiles {
    /// The bit of each pair of a kind of work and a file.
    bit_of: BTreeMap<(u64, u64), u16>,
}

impl CommonFiles {
    /// Orders the files of all runs by the number of runs that wrote them.
    pub(super) fn new(demonstrations: &[&Demonstration]) -> CommonFiles {
        // For each kind of work, the number of runs that wrote each file.
        let mut runs_by_work: BTreeMap<u64, BTreeMap<u64, u32>> = BTreeMap::new();
        for demonstration in demonstrations {
            let written: BTreeSet<u64> = demonstration.others.iter().flatten().flatten().copied().collect();
            let runs_by_file = runs_by_work.entry(demonstration.work.files).or_default();
            for file in written {
                *runs_by_file.entry(file).or_default() += 1;
            }
        }

        let mut bit_of = BTreeMap::new();
        for (work, runs_by_file) in runs_by_work {
            let mut files: Vec<(u64, u32)> = runs_by_file.into_iter().collect();
            files.sort_by_key(|&(file, runs)| (std::cmp::Reverse(runs), file));
            for (bit, &(file, _)) in (0..).zip(files.iter().take(MAX_FILES)) {
                bit_of.insert((work, file), bit);
            }
        }
        CommonFiles { bit_of }
    }

    /// Returns the bit set of `files`. Files without a number are ignored.
    pub(super) fn bits(&self, work: u64, files: &[u64]) -> u16 {
        let known = files.iter().filter_map(|&file| self.bit_of.get(&(work, file)));
        known.fold(0, |bits, bit| bits | (1 << bit))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::team::WorkKey;

    #[test]
    fn files_are_ranked_by_the_number_of_runs_that_write_them() {
        let demonstration = |work: u64, files: &[u64]| Demonstration {
            work: WorkKey { shape: 0, files: work },
            others: vec![files.iter().map(|&file| vec![file, file]).collect()],
            ..Demonstration::default()
        };
        let many: Vec<u64> = (100..130).collect();
        let demonstrations =
            [demonstration(1, &[7, 9]), demonstration(1, &[9]), demonstration(1, &many), demonstration(2, &[7])];
        let files = CommonFiles::new(&demonstrations.iter().collect::<Vec<_>>());
        assert_eq!(files.bits(1, &[9]), 1, "two runs wrote it");
        assert_eq!(files.bits(1, &[9, 7, 9]), 0b11);
        assert_eq!(files.bits(2, &[7, 9]), 1, "each work has its own");
        let kept = many.iter().filter(|&&file| files.bits(1, &[file]) > 0).count();
        assert_eq!(kept, MAX_FILES - 2, "further files are dropped");
        assert_eq!(files.bits(3, &[7]), 0);
    }
}
