//! How often two changes of a repository touch the same files.

use std::collections::{BTreeMap, BTreeSet};

use crate::team::tool_loop::{Contact, Teamwork};

/// A commit with more files is an import or a reformatting, not a task.
const MAX_FILES: usize = 50;
/// Commits that are fewer than this many commits apart often belong to one task.
const NEAREST: usize = 3;
/// Commits that are more than this many commits apart are not work of the same period.
const FARTHEST: usize = 40;
/// The estimate starts from this many imagined pairs of commits with default values, so that it is never zero.
const PRIOR_PAIRS: f64 = 20.0;
/// Planning tools touch these folders and files in every commit.
const BOOKKEEPING: &[&str] =
    &[".beads", ".taskmaster", ".planning", ".kiro", ".backlog", "backlog", "tasks.md", "prd.json", "progress.txt"];

/// The files that a repository's recent commits changed. They are used to estimate conflicts between tasks that name no
/// files.
#[derive(Clone, Debug, PartialEq)]
pub struct RepoHistory {
    commits: Vec<BTreeSet<String>>,
}

impl RepoHistory {
    /// Takes the files that each commit changed, in the order of the history.
    pub fn new(commits: Vec<Vec<String>>) -> RepoHistory {
        let commits = commits
            .into_iter()
            .map(|files| files.into_iter().filter(|file| !is_bookkeeping(file)).collect::<BTreeSet<_>>());
        RepoHistory { commits: commits.filter(|files| (1..=MAX_FILES).contains(&files.len())).collect() }
    }

    #[doc(hidden)]
    pub fn commits(&self) -> usize {
        self.commits.len()
    }

    /// Returns the mean overlap and conflict probability of two commits, or `None` if there are too few to compare.
    #[doc(hidden)]
    pub fn contact(&self) -> Option<Contact> {
        let teamwork = Teamwork::default();
        let mut pairs = PRIOR_PAIRS;
        let mut overlap = pairs * teamwork.unknown_overlap;
        let mut conflict = pairs * teamwork.unknown_conflict;

        for (index, a) in self.commits.iter().enumerate() {
            for b in self.commits[index..].iter().take(FARTHEST + 1).skip(NEAREST) {
                let contact = teamwork.contact(a.intersection(b).count(), a.len(), b.len());
                overlap += contact.overlap;
                conflict += contact.conflict;
                pairs += 1.0;
            }
        }

        // The history must contribute more pairs than the prior does.
        (pairs > 2.0 * PRIOR_PAIRS).then(|| Contact { overlap: overlap / pairs, conflict: conflict / pairs })
    }

    /// Returns the files that several commits changed, most frequent first, each with its share of the commits.
    #[doc(hidden)]
    pub fn hot_files(&self) -> Vec<(&str, f64)> {
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for file in self.commits.iter().flatten() {
            *counts.entry(file).or_default() += 1;
        }

        let mut files: Vec<(&str, usize)> = counts.into_iter().filter(|&(_, count)| count > 1).collect();
        files.sort_by_key(|&(_, count)| std::cmp::Reverse(count));
        files.into_iter().map(|(file, count)| (file, count as f64 / self.commits.len() as f64)).collect()
    }
}

fn is_bookkeeping(file: &str) -> bool {
    file.split('/').any(|part| BOOKKEEPING.contains(&part))
}
