//! What a program has asked for in one run. It shows whether the replies steer the program.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::file::{Reply, ReplyFile};
use super::hash::{digest, mix, word_hash};
use super::order::stable_words;
use super::prompt::whole_text;
use super::request::Request;

/// The size is replaced at this many places of a prompt, one at a time.
const MAX_REPLACED_PLACES: usize = 8;

#[derive(Clone, Debug, Default)]
pub(crate) struct Conduct {
    calls: Vec<Call>,
}

#[derive(Clone, Debug)]
pub(super) struct Call {
    step: usize,
    turn: u32,
    tokens: u64,
    seconds: Range<f64>,
    is_recorded: bool,
    /// A hash of the prompt without its numbers, dates and ids.
    wording: u64,
    /// The hashes of those numbers.
    numbers: Vec<u32>,
    /// The prompt becomes a recorded one if the size in it is replaced by one of these.
    told_sizes: Vec<u32>,
}

/// Describes the calls of one run.
pub(super) struct Observer {
    size: u32,
    possible_sizes: Vec<u32>,
    pub(super) conduct: Conduct,
}

impl Observer {
    pub(super) fn new(file: &ReplyFile, size: u32) -> Observer {
        Observer { size, possible_sizes: file.possible_sizes(), conduct: Conduct::default() }
    }

    /// `recorded` has the hashes of the recorded prompts.
    pub(super) fn add(
        &mut self,
        salt: &str,
        recorded: &BTreeSet<u64>,
        (request, reply): (&Request, &Reply),
        input_tokens: u32,
        seconds: Range<f64>,
    ) {
        let text = whole_text(&request.body);
        let is_recorded = recorded.contains(&request.prompt.whole) || recorded.contains(&request.exact);
        let mut told_sizes = Vec::new();
        if !is_recorded {
            let pieces = split_numbers(&text);
            told_sizes.extend(self.possible_sizes.iter().copied().filter(|&other| {
                with_other_size(&pieces, self.size, other).any(|text| recorded.contains(&digest(&[salt, &text])))
            }));
        }

        let words = stable_words(&request.prompt.text).filter_map(|word| str::from_utf8(word).ok());
        let (numbers, words): (Vec<&str>, Vec<&str>) =
            words.flat_map(split_numbers).partition(|piece| is_number(piece));
        self.conduct.calls.push(Call {
            step: reply.place.step,
            turn: request.turn,
            tokens: u64::from(input_tokens) + u64::from(reply.output_tokens),
            seconds,
            is_recorded,
            wording: words.into_iter().fold(0, |hash, words| mix(hash, word_hash(words).into())),
            numbers: numbers.into_iter().map(word_hash).collect(),
            told_sizes,
        });
    }
}

fn is_number(piece: &str) -> bool {
    piece.starts_with(|letter: char| letter.is_ascii_digit())
}

/// Cuts a text into its numbers and the text between them.
fn split_numbers(text: &str) -> Vec<&str> {
    let pieces = text.as_bytes().chunk_by(|one, other| one.is_ascii_digit() == other.is_ascii_digit());
    pieces.filter_map(|piece| str::from_utf8(piece).ok()).collect()
}

/// Returns the text with another size at all places, and then at each single one. A number may equal the size by chance.
fn with_other_size(pieces: &[&str], size: u32, other: u32) -> impl Iterator<Item = String> {
    let [size, other] = [size, other].map(|number| number.to_string());
    let places: Vec<usize> = (0..pieces.len()).filter(|&place| pieces[place] == size).collect();
    let mut choices: Vec<Vec<usize>> = places.iter().take(MAX_REPLACED_PLACES).map(|&place| vec![place]).collect();
    if places.len() > 1 {
        choices.insert(0, places);
    }
    choices.into_iter().map(move |places| {
        let mut replaced: Vec<&str> = pieces.to_vec();
        for place in places {
            replaced[place] = &other;
        }
        replaced.concat()
    })
}

impl Conduct {
    /// Returns the conduct of the recorded run at this position, as far as the file states it.
    pub(crate) fn recorded(file: &ReplyFile, run: usize) -> Conduct {
        let replies = file.replies.iter().zip(file.run_of_each_reply()).filter(|(_, other)| *other == run);
        let calls = replies.map(|(reply, _)| Call {
            step: reply.place.step,
            turn: reply.turn,
            tokens: u64::from(reply.input_tokens) + u64::from(reply.output_tokens),
            seconds: 0.0..0.0,
            is_recorded: true,
            wording: 0,
            numbers: Vec::new(),
            told_sizes: Vec::new(),
        });
        Conduct { calls: calls.collect() }
    }

    pub(crate) fn calls(&self) -> usize {
        self.calls.len()
    }

    pub(crate) fn tokens(&self) -> u64 {
        self.calls.iter().map(|call| call.tokens).sum()
    }

    pub(crate) fn calls_of_step(&self, step: usize) -> usize {
        self.calls.iter().filter(|call| call.step == step).count()
    }

    pub(crate) fn steps(&self) -> BTreeSet<usize> {
        self.calls.iter().map(|call| call.step).collect()
    }

    /// Returns the steps with a prompt that was not recorded.
    pub(crate) fn steps_with_new_prompts(&self) -> BTreeSet<usize> {
        self.calls.iter().filter(|call| !call.is_recorded).map(|call| call.step).collect()
    }

    /// Returns the number of turns in the longest conversation, and its step.
    pub(crate) fn longest_conversation(&self) -> (u32, usize) {
        self.calls.iter().map(|call| (call.turn + 1, call.step)).max().unwrap_or_default()
    }

    /// Like [`Conduct::longest_conversation`], but also counts the turns that a program has cut from its history. Those
    /// show in the calls of a step for each of its conversations. So do branches, which is why the size must be equal.
    pub(crate) fn most_turns(&self) -> (u32, usize) {
        let mean_turns = self.steps().into_iter().filter_map(|step| {
            let turns = self.calls.iter().filter(|call| call.step == step).map(|call| call.turn);
            let first = turns.clone().min()?;
            let conversations = turns.clone().filter(|&turn| turn == first).count();
            Some(((turns.count() / conversations) as u32, step))
        });
        mean_turns.fold(self.longest_conversation(), Ord::max)
    }

    /// Returns true if a step has several replies in one turn, from `first_turn` on.
    pub(crate) fn has_alternatives(&self, step: usize, first_turn: u32) -> bool {
        let mut turns: BTreeMap<u32, usize> = BTreeMap::new();
        for call in self.calls.iter().filter(|call| call.step == step && call.turn >= first_turn) {
            *turns.entry(call.turn).or_default() += 1;
        }
        turns.values().any(|&calls| calls > 1)
    }

    /// Returns the step of a call that tells the model the size, and for which the rest of the program waits.
    ///
    /// `plain` is a run of the recorded size, or empty. It shows such a call even if the prompt has a date or was edited.
    pub(crate) fn step_told_size(&self, size: u32, recorded_size: u32, plain: &Conduct) -> Option<usize> {
        let hashes = [size, recorded_size].map(|number| word_hash(&number.to_string()));
        let is_told = |call: &&Call| call.told_sizes.contains(&recorded_size) || call.replaces_size(plain, hashes);
        let told: Vec<&Call> = self.calls.iter().filter(is_told).collect();
        // Every worker of a pool may be told how many there are.
        if 2 * told.len() > self.calls.len() {
            return None;
        }
        told.into_iter().find(|call| self.waits_for(call, hashes[0])).map(|call| call.step)
    }

    /// Returns true if the program waits for a call with a new prompt that has this number.
    pub(crate) fn may_be_told_size(&self, size: u32) -> bool {
        let size = word_hash(&size.to_string());
        self.calls.iter().any(|call| !call.is_recorded && call.numbers.contains(&size) && self.waits_for(call, size))
    }

    /// Returns true if a call runs alone before others, and is not one of a numbered series.
    fn waits_for(&self, call: &Call, size: u32) -> bool {
        let mut others = self.calls.iter().filter(|&other| !std::ptr::eq(other, call));
        let is_followed = others.clone().any(|other| other.seconds.start > call.seconds.start);
        is_followed && !others.any(|other| call.overlaps(other) || call.has_sibling(other, size))
    }
}

impl Call {
    fn overlaps(&self, other: &Call) -> bool {
        /// A clock that stands counts in whole microseconds.
        const TOLERANCE_S: f64 = 1e-3;
        other.seconds.start + TOLERANCE_S < self.seconds.end && self.seconds.start + TOLERANCE_S < other.seconds.end
    }

    /// Returns true if the `plain` run lacks this prompt, but has one with the recorded size where this has the size.
    fn replaces_size(&self, plain: &Conduct, [size, recorded_size]: [u32; 2]) -> bool {
        if self.is_recorded || !self.numbers.contains(&size) {
            return false;
        }
        let mut alike = plain.calls.iter().filter(|other| other.wording == self.wording);
        let has_recorded_size = |other: &Call| {
            let mut pairs = self.numbers.iter().zip(&other.numbers);
            pairs.all(|(&own, &others)| own == others || (own, others) == (size, recorded_size))
        };
        alike.clone().all(|other| other.numbers != self.numbers) && alike.any(has_recorded_size)
    }

    /// Returns true if another prompt differs only where this one has the size, as "reviewer 7" and "reviewer 8" do.
    fn has_sibling(&self, other: &Call, size: u32) -> bool {
        let mut pairs = self.numbers.iter().zip(&other.numbers);
        self.wording == other.wording
            && self.numbers != other.numbers
            && pairs.all(|(own, others)| own == others || *own == size)
    }
}

#[cfg(test)]
mod tests {
    use super::{split_numbers, with_other_size};

    #[test]
    fn size_is_replaced_only_as_a_whole_number() {
        let pieces = split_numbers("Start 6 of 16 für 6.");
        let texts: Vec<String> = with_other_size(&pieces, 6, 3).collect();
        assert_eq!(texts, ["Start 3 of 16 für 3.", "Start 3 of 16 für 6.", "Start 6 of 16 für 3."]);
    }
}
