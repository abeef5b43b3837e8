//! Finds the recorded replies that a request quotes, by their runs of three words and by their ids.

use std::collections::BTreeMap;

use crate::replies::hash::{mix, word_hash};
use crate::replies::output::Output;
use crate::replies::prompt::{Prompt, sorted, words};

const RUN_WORDS: usize = 3;
/// Stands for the author of something that several replies have.
const SEVERAL: usize = usize::MAX;
/// A shorter id, such as `call_1`, may be in a prompt by chance.
const MIN_ID_BYTES: usize = 8;

/// Hashes, each with the position of the reply that has it.
struct Authors(Vec<(u32, usize)>);

impl Authors {
    fn new(pairs: Vec<(u32, usize)>) -> Authors {
        let pairs = sorted(pairs);
        let groups = pairs.chunk_by(|one, other| one.0 == other.0);
        Authors(groups.map(|same| (same[0].0, if same.len() == 1 { same[0].1 } else { SEVERAL })).collect())
    }

    fn get(&self, hash: u32) -> Option<usize> {
        self.0.binary_search_by_key(&hash, |&(other, _)| other).ok().map(|found| self.0[found].1)
    }

    /// Returns the reply of each hash that only one reply has.
    fn of_all<'a>(&'a self, hashes: &'a [u32]) -> impl Iterator<Item = usize> + 'a {
        hashes.iter().filter_map(|&hash| self.get(hash)).filter(|&author| author != SEVERAL)
    }
}

pub(super) struct Quotes {
    runs: Authors,
    /// For each reply, the number of runs that no other has.
    distinct_runs: Vec<usize>,
    /// The words of the replies that are too short for a run, sorted.
    short_replies: Vec<u32>,
    ids: Authors,
    /// The values of fields such as `id` and `ticket_id` in structured replies.
    item_ids: Authors,
}

impl Quotes {
    pub(super) fn new(outputs: &[Output]) -> Quotes {
        let mut runs = Vec::new();
        let mut short_replies = Vec::new();
        let mut ids = Vec::new();
        let mut item_ids = Vec::new();
        for (position, output) in outputs.iter().enumerate() {
            runs.extend(runs_of(&output.words).map(|run| (run, position)));
            if output.words.len() < RUN_WORDS {
                short_replies.extend(&output.words);
            }
            ids.extend(output.ids.iter().filter(|id| id.len() >= MIN_ID_BYTES).map(|id| (word_hash(id), position)));
            for (_, id) in output.fields.iter().filter(|(key, _)| is_id_key(key)) {
                item_ids.push((word_hash(id.to_string().trim_matches('"')), position));
            }
        }

        let runs = Authors::new(runs);
        let mut distinct_runs = vec![0; outputs.len()];
        for &(_, author) in runs.0.iter().filter(|&&(_, author)| author != SEVERAL) {
            distinct_runs[author] += 1;
        }
        let short_replies = sorted(short_replies);
        Quotes { runs, distinct_runs, short_replies, ids: Authors::new(ids), item_ids: Authors::new(item_ids) }
    }

    /// Returns the words of each part of a prompt that quote no reply, sorted.
    pub(super) fn own_words(&self, parts: &[Vec<u32>; 2]) -> [Vec<u32>; 2] {
        parts.each_ref().map(|words| {
            let mut is_own: Vec<bool> =
                words.iter().map(|word| self.short_replies.binary_search(word).is_err()).collect();
            for (start, run) in runs_of(words).enumerate() {
                if self.runs.get(run).is_some() {
                    is_own[start..start + RUN_WORDS].fill(false);
                }
            }
            sorted(words.iter().zip(is_own).filter(|(_, is_own)| *is_own).map(|(&word, _)| word).collect())
        })
    }

    /// Returns the replies of which a prompt has an id, or half of the distinct runs, in the order of the file.
    pub(super) fn quoted_by(&self, prompt: &Prompt) -> Vec<usize> {
        let mut held: BTreeMap<usize, usize> = BTreeMap::new();
        for author in self.runs.of_all(&sorted(runs_of(&words(&prompt.text)).collect())) {
            *held.entry(author).or_default() += 1;
        }
        held.retain(|&author, count| 2 * *count >= self.distinct_runs[author]);
        sorted(held.into_keys().chain(self.ids.of_all(&prompt.names())).collect())
    }

    /// Returns the replies that state the id of an item which the prompt names.
    pub(super) fn about_items_of(&self, prompt: &Prompt) -> Vec<usize> {
        if self.item_ids.0.is_empty() {
            return Vec::new();
        }
        sorted(self.item_ids.of_all(&prompt.names()).collect())
    }
}

fn is_id_key(key: &str) -> bool {
    key.eq_ignore_ascii_case("id") || key.ends_with("_id") || key.ends_with("Id")
}

fn runs_of(words: &[u32]) -> impl Iterator<Item = u32> + '_ {
    words.windows(RUN_WORDS).map(|run| run.iter().fold(0, |hash, &word| mix(hash, u64::from(word))) as u32)
}
