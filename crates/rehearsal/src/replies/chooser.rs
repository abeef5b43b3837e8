//! Chooses the recorded reply for a request, by the rules of the file's format.

use std::collections::BTreeSet;

use super::file::{Matching, ReplyFile};
use super::first_format;
use super::mismatch::{Difference, Mismatch};
use super::request::Request;
use super::steps::chooser as by_step;
use crate::recorder::{RehearsedSteps, ReplyMatch};

pub(super) enum Chooser {
    Phrases(first_format::Chooser),
    Steps(Box<by_step::Chooser>),
}

/// A reply that counts as used only once it is passed to [`Chooser::count_use`].
pub(super) enum Choice {
    Phrases(first_format::Choice),
    Steps(by_step::Choice),
}

impl Choice {
    /// Returns its position in the file.
    pub(super) fn reply(&self) -> usize {
        match self {
            Choice::Phrases(choice) => choice.reply,
            Choice::Steps(choice) => choice.reply,
        }
    }

    pub(super) fn matched(&self) -> ReplyMatch {
        match self {
            Choice::Phrases(choice) => choice.matched,
            Choice::Steps(choice) => choice.matched,
        }
    }

    /// Returns the position of the call's group in [`RehearsedSteps::groups`].
    pub(super) fn group(&self) -> Option<usize> {
        match self {
            Choice::Phrases(_) => None,
            Choice::Steps(choice) => Some(choice.group),
        }
    }
}

impl Chooser {
    /// `seed` shuffles the order in which replies are reused. With 0, that is the recorded order.
    pub(super) fn new(file: &ReplyFile, size: u32, seed: u64) -> Chooser {
        match &file.matching {
            Matching::Phrases(hashes) => Chooser::Phrases(first_format::Chooser::new(file, hashes, size)),
            Matching::Steps(outputs) => Chooser::Steps(Box::new(by_step::Chooser::new(file, outputs, size, seed))),
        }
    }

    /// Swaps or repeats the replies of these steps, as far as the rules for borrowing allow.
    pub(super) fn probing(mut self, swapped_steps: &BTreeSet<usize>, uniform_steps: &BTreeSet<usize>) -> Chooser {
        if let Chooser::Steps(chooser) = &mut self {
            chooser.swap(swapped_steps);
            chooser.uniform_steps.clone_from(uniform_steps);
        }
        self
    }

    pub(super) fn choose(&mut self, file: &ReplyFile, request: &Request) -> Result<Choice, Mismatch> {
        let chosen = match self {
            Chooser::Steps(chooser) => chooser.choose(file, request).map(Choice::Steps),
            Chooser::Phrases(chooser) => chooser.choose(request).map(Choice::Phrases).ok_or_else(|| {
                let has_model = file.replies.iter().any(|reply| reply.model == request.model);
                (None, if has_model { Vec::new() } else { vec![Difference::Model { recorded: None }] })
            }),
        };
        chosen.map_err(|(step, differences)| Mismatch {
            endpoint: request.endpoint.clone(),
            model: request.model.clone(),
            step: step.map(|step| file.header.steps[step].name.clone()),
            differences,
        })
    }

    pub(super) fn count_use(&mut self, file: &ReplyFile, choice: &Choice) {
        match (self, choice) {
            (Chooser::Phrases(chooser), Choice::Phrases(choice)) => chooser.count_use(*choice),
            (Chooser::Steps(chooser), Choice::Steps(choice)) => chooser.count_use(file, choice),
            _ => unreachable!("a choice comes from the same chooser"),
        }
    }

    pub(super) fn steps(&self, file: &ReplyFile) -> RehearsedSteps {
        match self {
            Chooser::Phrases(_) => RehearsedSteps::default(),
            Chooser::Steps(chooser) => chooser.steps(file),
        }
    }

    pub(super) fn repeated_run(&self, file: &ReplyFile) -> Option<usize> {
        match self {
            Chooser::Phrases(_) => None,
            Chooser::Steps(chooser) => chooser.repeated_run(file),
        }
    }
}
