//! Chooses the recorded reply for a request by the likeness of their phrases.
//!
//! The reply to the same body comes first. Otherwise each reply of the same form and the same turn of a conversation is
//! scored by the share of its phrases that the request holds, and the score halves with each use.
//!
//! In a tool loop, the replies decide how many calls follow, which should not depend on the order in which concurrent
//! calls arrive. So there, weak likenesses are ignored, and a reply's use by its own request does not lower its score.
//! New requests then take the replies of their turn in a fixed rotation.
//!
//! The search does not visit every reply. A rare phrase leads straight to its few replies. Replies that have the same
//! common phrases form a *family*. Its members score alike unless a rare phrase matches, so only the least used one
//! needs a score.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::hashes::Hashes;
use crate::recorder::ReplyMatch;
use crate::replies::file::{Reply, ReplyFile};
use crate::replies::request::Request;

/// A request that holds this share of a reply's phrases counts as the same call.
const MIN_SIMILAR_SHARE: f64 = 0.3;
/// Added to each share, so that an unused reply in the end beats a similar one that has been used often.
const BASE_SCORE: f64 = 0.01;
/// A phrase of more replies than this is common. The value affects only the speed.
const MAX_RARE_REPLIES: usize = 8;
/// A failure that has been played counts as used this often, so that any success beats it.
const USES_OF_PLAYED_FAILURE: u64 = 1 << 40;
/// After this many halvings, a score is lower than any other.
const MAX_HALVINGS: u64 = 60;

/// A set of replies among which the least used is looked up.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    Exact(u64),
    Form(u64),
    /// A form, and a turn of the conversation.
    Turn(u64, u32),
    Family(u32),
}

struct Candidate {
    /// Its position in the file.
    reply: usize,
    exact: u64,
    form: u64,
    turn: u32,
    family: u32,
    phrase_count: usize,
    is_failure: bool,
    uses: u64,
    /// The uses that halve its score.
    halvings: u64,
}

impl Candidate {
    /// Returns its groups, each with the count by which that group is ordered.
    fn groups(&self) -> [(Group, u64); 4] {
        [
            (Group::Exact(self.exact), self.uses),
            (Group::Form(self.form), self.halvings),
            (Group::Turn(self.form, self.turn), self.halvings),
            (Group::Family(self.family), self.halvings),
        ]
    }
}

/// Pairs of a phrase and the number of a candidate or a family, in order.
struct PhraseIndex(Vec<(u32, u32)>);

impl PhraseIndex {
    fn new(mut pairs: Vec<(u32, u32)>) -> PhraseIndex {
        pairs.sort_unstable();
        PhraseIndex(pairs)
    }

    /// Counts how many of the phrases each owner has. Returns the counts, and the owners that have any.
    fn count(&self, phrases: &[u32], owners: usize) -> (Vec<u8>, Vec<u32>) {
        let mut counts = vec![0_u8; owners];
        let mut found = Vec::new();
        for &phrase in phrases {
            let start = self.0.partition_point(|&(other, _)| other < phrase);
            for &(_, owner) in self.0[start..].iter().take_while(|&&(other, _)| other == phrase) {
                if counts[owner as usize] == 0 {
                    found.push(owner);
                }
                counts[owner as usize] += 1;
            }
        }
        (counts, found)
    }
}

/// A candidate, and how well it fits.
#[derive(Clone, Copy)]
pub(in crate::replies) struct Choice {
    candidate: u32,
    /// Its position in the file.
    pub(in crate::replies) reply: usize,
    pub(in crate::replies) matched: ReplyMatch,
    halves_score: bool,
}

pub(in crate::replies) struct Chooser {
    salt: String,
    /// The first wins a tie.
    candidates: Vec<Candidate>,
    family_count: usize,
    rare_phrases: PhraseIndex,
    common_phrases: PhraseIndex,
    /// Each candidate in each of its groups, by its uses.
    by_uses: BTreeSet<(Group, u64, u32)>,
}

impl Chooser {
    /// Ties go to the run that is closest to `size`, and then to its earliest reply.
    pub(in crate::replies) fn new(file: &ReplyFile, hashes: &[Hashes], size: u32) -> Chooser {
        let runs = file.header.runs.iter();
        let distances = runs.flat_map(|run| std::iter::repeat_n(run.likely_size().abs_diff(size), run.replies));
        let mut order: Vec<(u32, usize)> = distances.zip(0..).collect();
        order.sort_unstable();

        let common = common_phrases(hashes);
        let mut families: BTreeMap<(u64, u32, usize, Vec<u32>), u32> = BTreeMap::new();
        let mut candidates = Vec::new();
        let mut rare_pairs = Vec::new();
        for (number, (_, position)) in (0..).zip(order) {
            let Reply { exact, turn, failed: is_failure, .. } = file.replies[position];
            let Hashes { form, ref phrases } = hashes[position];
            let (mut shared, rare): (Vec<u32>, Vec<u32>) =
                phrases.iter().partition(|phrase| common.binary_search(phrase).is_ok());
            shared.sort_unstable();
            rare_pairs.extend(rare.into_iter().map(|phrase| (phrase, number)));

            let phrase_count = phrases.len();
            let next_family = families.len() as u32;
            let family = *families.entry((form, turn, phrase_count, shared)).or_insert(next_family);
            candidates.push(Candidate {
                reply: position,
                exact,
                form,
                turn,
                family,
                phrase_count,
                is_failure,
                uses: 0,
                halvings: 0,
            });
        }

        let mut common_pairs = Vec::new();
        for ((_, _, _, phrases), &family) in &families {
            common_pairs.extend(phrases.iter().map(|&phrase| (phrase, family)));
        }
        let mut by_uses = BTreeSet::new();
        for (number, candidate) in (0..).zip(&candidates) {
            by_uses.extend(candidate.groups().map(|(group, uses)| (group, uses, number)));
        }
        Chooser {
            salt: file.header.salt.clone(),
            candidates,
            family_count: families.len(),
            rare_phrases: PhraseIndex::new(rare_pairs),
            common_phrases: PhraseIndex::new(common_pairs),
            by_uses,
        }
    }

    /// Returns `None` if no reply has the form of the request. A failure is chosen again only if its form never
    /// succeeded.
    pub(in crate::replies) fn choose(&self, request: &Request) -> Option<Choice> {
        let Hashes { form, phrases } = Hashes::new(&self.salt, request);
        // The reply to such a request may decide whether a loop goes on.
        let has_tools = !request.body["tools"][0].is_null() || !request.body["functions"][0].is_null();
        let may_loop = request.turn > 0 || has_tools;

        let mut group = Group::Turn(form, request.turn);
        if self.least_used(group).is_none_or(|number| self.candidate(number).uses >= USES_OF_PLAYED_FAILURE) {
            // The conversation of a larger team may be longer than any recorded one.
            group = Group::Form(form);
        }
        let least_used = self.least_used(group)?;
        let same = self.least_used(Group::Exact(request.exact));
        let (number, matched) = match same.filter(|&same| self.candidate(same).uses < USES_OF_PLAYED_FAILURE) {
            Some(same) => (same, ReplyMatch::Exact),
            None => self.most_similar(phrases, may_loop, group, least_used),
        };

        let candidate = self.candidate(number);
        let halves_score = !may_loop || candidate.exact != request.exact || candidate.is_failure;
        let matched = if candidate.uses > 0 { ReplyMatch::Borrowed } else { matched };
        Some(Choice { candidate: number, reply: candidate.reply, matched, halves_score })
    }

    pub(in crate::replies) fn count_use(&mut self, choice: Choice) {
        let candidate = &mut self.candidates[choice.candidate as usize];
        for (group, uses) in candidate.groups() {
            self.by_uses.remove(&(group, uses, choice.candidate));
        }
        let least = if candidate.is_failure { USES_OF_PLAYED_FAILURE } else { 0 };
        candidate.uses = (candidate.uses + 1).max(least);
        candidate.halvings = (candidate.halvings + u64::from(choice.halves_score)).max(least);
        self.by_uses.extend(candidate.groups().map(|(group, uses)| (group, uses, choice.candidate)));
    }

    /// Chooses within `group`, whose `least_used` is the best candidate if no phrase matches.
    fn most_similar(&self, mut phrases: Vec<u32>, may_loop: bool, group: Group, least_used: u32) -> (u32, ReplyMatch) {
        phrases.sort_unstable();
        phrases.dedup();
        let (rare_counts, mut contenders) = self.rare_phrases.count(&phrases, self.candidates.len());
        let (common_counts, families) = self.common_phrases.count(&phrases, self.family_count);
        contenders.extend(families.into_iter().filter_map(|family| self.least_used(Group::Family(family))));
        contenders.push(least_used);
        contenders.retain(|&number| self.candidate(number).groups().iter().any(|&(other, _)| other == group));

        let fewest_halvings = self.candidate(least_used).halvings;
        let mut best = (0.0, Reverse(least_used), 0.0);
        for number in contenders {
            let candidate = self.candidate(number);
            let held = rare_counts[number as usize] + common_counts[candidate.family as usize];
            let share = f64::from(held) / candidate.phrase_count.max(1) as f64;
            let share = if may_loop && share < MIN_SIMILAR_SHARE { 0.0 } else { share };
            let halvings = (candidate.halvings - fewest_halvings).min(MAX_HALVINGS);
            let scored = ((share + BASE_SCORE) / (1_u64 << halvings) as f64, Reverse(number), share);
            if scored > best {
                best = scored;
            }
        }

        let (_, Reverse(number), share) = best;
        (number, if share >= MIN_SIMILAR_SHARE { ReplyMatch::Similar } else { ReplyMatch::Borrowed })
    }

    fn least_used(&self, group: Group) -> Option<u32> {
        let (_, _, number) = self.by_uses.range((group, 0, 0)..=(group, u64::MAX, u32::MAX)).next()?;
        Some(*number)
    }

    fn candidate(&self, number: u32) -> &Candidate {
        &self.candidates[number as usize]
    }
}

/// Returns them in order.
fn common_phrases(replies: &[Hashes]) -> Vec<u32> {
    let mut all: Vec<u32> = replies.iter().flat_map(|reply| &reply.phrases).copied().collect();
    all.sort_unstable();
    all.chunk_by(u32::eq).filter(|same| same.len() > MAX_RARE_REPLIES).map(|same| same[0]).collect()
}
