//! Chooses a reply within the step of a call. The first rule that gives a fitting reply decides:
//!
//! 1. A recorded prompt gets its own reply, and a prompt that names an item gets the reply with that item's id.
//! 2. A call that quotes a reply gets the one that followed it in the recording, so that a chain stays whole.
//! 3. Any other call gets the next reply in the rotation of its turn.
//!
//! A recorded prompt and its rewording must get the same replies. So the rotation starts with the replies that rule 1
//! gives to a small team, and rule 1 does not reuse a reply once a step has had to fall back on the other rules.

use std::collections::{BTreeMap, BTreeSet};

use super::groups::Groups;
use super::offer::Offer;
use super::quotes::Quotes;
use super::rotation::{Pool, Rotation};
use crate::recorder::{RehearsedSteps, ReplyMatch};
use crate::replies::file::{Reply, ReplyFile};
use crate::replies::mismatch::Difference;
use crate::replies::output::Output;
use crate::replies::request::Request;

pub(in crate::replies) struct Choice {
    /// Its position in the file.
    pub(in crate::replies) reply: usize,
    pub(in crate::replies) matched: ReplyMatch,
    pub(in crate::replies) group: usize,
    is_own: bool,
    /// The hash of the request.
    exact: u64,
}

pub(in crate::replies) struct Chooser {
    /// Without their words.
    outputs: Vec<Output>,
    quotes: Quotes,
    groups: Groups,
    rotation: Rotation,
    /// The replies that follow each reply in its task.
    followers: BTreeMap<usize, Vec<usize>>,
    /// The steps that have such a reply.
    following_steps: BTreeSet<usize>,
    /// Each step with each cap of its recorded requests.
    caps: BTreeSet<(usize, Option<u32>)>,
    /// The steps in which a call has got a reply that is not its own.
    mixed_steps: BTreeSet<usize>,
    /// How often each request has failed without having been sent again.
    open_failures: BTreeMap<u64, u32>,
    /// The steps whose calls avoid their own replies.
    swapped_steps: BTreeSet<usize>,
    /// The steps in which all calls of a turn get the same reply.
    pub(in crate::replies) uniform_steps: BTreeSet<usize>,
}

impl Chooser {
    pub(in crate::replies) fn new(file: &ReplyFile, outputs: &[Output], size: u32, seed: u64) -> Chooser {
        let mut followers: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        let mut following_steps = BTreeSet::new();
        for (position, reply) in file.replies.iter().enumerate() {
            if let Some(previous) = reply.place.follows {
                followers.entry(previous).or_default().push(position);
                following_steps.insert(reply.place.step);
            }
        }

        Chooser {
            outputs: outputs.iter().map(|output| Output { words: Vec::new(), ..output.clone() }).collect(),
            quotes: Quotes::new(outputs),
            groups: Groups::new(file),
            rotation: Rotation::new(file, size, seed),
            followers,
            following_steps,
            caps: file.replies.iter().map(|reply| (reply.place.step, reply.place.cap)).collect(),
            mixed_steps: BTreeSet::new(),
            open_failures: BTreeMap::new(),
            swapped_steps: BTreeSet::new(),
            uniform_steps: BTreeSet::new(),
        }
    }

    pub(in crate::replies) fn swap(&mut self, steps: &BTreeSet<usize>) {
        self.swapped_steps.clone_from(steps);
        self.rotation.shift(steps);
    }

    /// If there is no reply, returns the nearest step, and how the call differs from it.
    pub(in crate::replies) fn choose(
        &mut self,
        file: &ReplyFile,
        request: &Request,
    ) -> Result<Choice, (Option<usize>, Vec<Difference>)> {
        let group = self.groups.add(file, request, &self.quotes.own_words(&request.prompt.parts))?;
        let step = self.groups.all[group].step;
        let offer = Offer::new(request);
        let cap_conflict =
            |position: usize| cap_conflict(&file.replies[position], &self.outputs[position], request.cap);
        let conflict = |position: usize| {
            let absent = || offer.absent_pick(&self.outputs[position], &file.replies[position].place.names);
            cap_conflict(position).or_else(|| absent().map(Difference::AbsentName))
        };

        // Skipping the long replies under a new cap would make the step look too cheap.
        if !self.caps.contains(&(step, request.cap))
            && let Some(difference) = self.rotation.replies(Pool::Step(step)).find_map(cap_conflict)
        {
            return Err((Some(step), vec![difference]));
        }

        let fits = |&position: &usize| conflict(position).is_none();
        // The model itself may have broken the schema.
        let own =
            self.own_reply(file, step, request).filter(|own| file.replies[*own].exact == request.exact || fits(own));
        let is_fresh = |&position: &usize| self.is_fresh(file, position, request);
        let is_swapped = self.swapped_steps.contains(&step);
        let reply = self
            .uniform_reply(file, step, request, &fits)
            .or(if is_swapped { None } else { own })
            .or_else(|| self.replies_about_items(file, step, request).into_iter().find(fits))
            .or_else(|| self.following_replies(file, step, request).into_iter().filter(is_fresh).find(fits))
            .or_else(|| is_swapped.then(|| self.swapped_reply(step, request, own, &fits)).flatten())
            .or_else(|| self.rotation.replies(Pool::Turn(step, request.turn)).filter(is_fresh).find(fits))
            // The conversation of a larger team may be longer than any recorded one.
            .or_else(|| self.rotation.replies(Pool::Step(step)).filter(is_fresh).find(fits))
            .or_else(|| self.rotation.replies(Pool::Step(step)).find(fits));
        let Some(reply) = reply else {
            return Err((Some(step), self.rotation.replies(Pool::Step(step)).take(1).filter_map(conflict).collect()));
        };

        let matched = if self.rotation.uses(reply) > 0 || self.groups.is_new(group) {
            ReplyMatch::Borrowed
        } else if own.is_some() {
            ReplyMatch::Exact
        } else {
            ReplyMatch::Similar
        };
        Ok(Choice { reply, matched, group, is_own: own.is_some(), exact: request.exact })
    }

    /// Returns the reply that all calls of this turn get, if the step is uniform.
    fn uniform_reply(
        &self,
        file: &ReplyFile,
        step: usize,
        request: &Request,
        fits: &dyn Fn(&usize) -> bool,
    ) -> Option<usize> {
        if !self.uniform_steps.contains(&step) {
            return None;
        }
        [Pool::Turn(step, request.turn), Pool::Step(step)].into_iter().find_map(|pool| {
            self.rotation.replies(pool).filter(|&position| !file.replies[position].failed).filter(fits).min()
        })
    }

    /// Returns an unused reply of the same turn that is not the call's `own`, if there is one.
    fn swapped_reply(
        &self,
        step: usize,
        request: &Request,
        own: Option<usize>,
        fits: &dyn Fn(&usize) -> bool,
    ) -> Option<usize> {
        let turn = self.rotation.replies(Pool::Turn(step, request.turn));
        let unused = turn.take_while(|&position| self.rotation.uses(position) == 0);
        unused.filter(|&position| Some(position) != own).find(fits).or(own)
    }

    /// A failure of the server comes round again, but not for a retry, so no request fails more often than recorded.
    fn is_fresh(&self, file: &ReplyFile, position: usize, request: &Request) -> bool {
        let is_played_failure = file.replies[position].failed && self.rotation.uses(position) > 0;
        let is_retry = self.open_failures.get(&request.exact).is_some_and(|&count| count > 0);
        !(self.rotation.is_spent(position) || (is_played_failure && is_retry))
    }

    fn own_reply(&self, file: &ReplyFile, step: usize, request: &Request) -> Option<usize> {
        let mut replies = self.rotation.replies(Pool::Prompt(step, request.prompt.whole));
        let own = replies.find(|&position| self.is_fresh(file, position, request))?;
        (self.rotation.uses(own) == 0 || !self.mixed_steps.contains(&step)).then_some(own)
    }

    fn replies_about_items(&self, file: &ReplyFile, step: usize, request: &Request) -> Vec<usize> {
        let mut replies = self.quotes.about_items_of(&request.prompt);
        replies.retain(|&position| {
            is_in_turn(&file.replies[position], step, request) && self.rotation.uses(position) == 0
        });
        replies
    }

    /// Returns the replies that may continue the chain of a call, from its latest quote on. Each use of a reply allows
    /// one use of the next, so calls that all quote the same reply do not all get the same.
    fn following_replies(&self, file: &ReplyFile, step: usize, request: &Request) -> Vec<usize> {
        let mut replies = Vec::new();
        if !self.following_steps.contains(&step) {
            return replies;
        }
        for quoted in self.quotes.quoted_by(&request.prompt).into_iter().rev() {
            let followers = self.followers.get(&quoted).into_iter().flatten().copied();
            replies.extend(followers.filter(|&next| {
                is_in_turn(&file.replies[next], step, request) && self.rotation.uses(next) < self.rotation.uses(quoted)
            }));
        }
        replies
    }

    pub(in crate::replies) fn count_use(&mut self, file: &ReplyFile, choice: &Choice) {
        self.rotation.count_use(choice.reply);
        let failures = self.open_failures.entry(choice.exact).or_default();
        *failures = failures.saturating_sub(1) + u32::from(file.replies[choice.reply].failed);
        self.groups.all[choice.group].words.calls += 1;
        if !choice.is_own {
            self.mixed_steps.insert(file.replies[choice.reply].place.step);
        }
    }

    pub(in crate::replies) fn steps(&self, file: &ReplyFile) -> RehearsedSteps {
        self.groups.labels(file)
    }

    /// Returns the position of the run whose replies have each been used once, if no other reply has been used.
    pub(in crate::replies) fn repeated_run(&self, file: &ReplyFile) -> Option<usize> {
        let runs = file.run_of_each_reply();
        let run = runs[(0..runs.len()).find(|&position| self.rotation.uses(position) > 0)?];
        (0..runs.len()).all(|position| self.rotation.uses(position) == u64::from(runs[position] == run)).then_some(run)
    }
}

fn is_in_turn(reply: &Reply, step: usize, request: &Request) -> bool {
    reply.place.step == step && reply.turn == request.turn
}

/// Returns why a reply would have had another length under this cap.
fn cap_conflict(reply: &Reply, output: &Output, cap: Option<u32>) -> Option<Difference> {
    match cap {
        _ if cap == reply.place.cap => None,
        Some(cap) if cap < reply.output_tokens => Some(Difference::CapTooLow { cap, tokens: reply.output_tokens }),
        _ if output.has_reached_cap || reply.place.cap == Some(reply.output_tokens) => Some(Difference::CapWasReached),
        _ => None,
    }
}
