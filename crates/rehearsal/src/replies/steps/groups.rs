//! Groups the calls of a rehearsal as those of a recording are grouped, and gives each group a recorded step.

use std::collections::{BTreeMap, BTreeSet};

use super::recorded::{Marks, Step};
use super::wording::SharedWords;
use crate::calls::StepChange;
use crate::recorder::{Frame, RehearsedSteps, StepLabel, is_same_opening};
use crate::replies::file::ReplyFile;
use crate::replies::mismatch::Difference;
use crate::replies::request::Request;
use crate::replies::shape::Shape;

/// How a call differs from a recorded step. The first field matters most.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::struct_excessive_bools, reason = "their order ranks the steps")]
struct Distance {
    has_new_prompt: bool,
    has_other_functions: bool,
    has_other_opening: bool,
    has_other_text: bool,
}

/// The calls with one shape, one call path and a similar opening.
pub(super) struct Group {
    pub(super) step: usize,
    code: Vec<Frame>,
    opening: Vec<u32>,
    /// That of its first call.
    distance: Distance,
    pub(super) words: SharedWords,
}

pub(super) struct Groups {
    pub(super) all: Vec<Group>,
    by_place: BTreeMap<(Shape, Vec<Frame>), Vec<usize>>,
    /// The groups that have taken each recorded step.
    by_step: Vec<Vec<usize>>,
    /// Each recorded prompt with its step.
    prompts: BTreeSet<(u64, usize)>,
}

impl Groups {
    pub(super) fn new(file: &ReplyFile) -> Groups {
        Groups {
            all: Vec::new(),
            by_place: BTreeMap::new(),
            by_step: vec![Vec::new(); file.header.steps.len()],
            prompts: file.replies.iter().map(|reply| (reply.place.prompt, reply.place.step)).collect(),
        }
    }

    /// Returns the group of a call, given its own words. If no step has its shape, returns the nearest step instead, and
    /// how the call differs from it.
    pub(super) fn add(
        &mut self,
        file: &ReplyFile,
        request: &Request,
        own_words: &[Vec<u32>; 2],
    ) -> Result<usize, (Option<usize>, Vec<Difference>)> {
        let steps = &file.header.steps;
        let place = (request.shape.clone(), request.code.clone());
        let known = self.by_place.get(&place).into_iter().flatten().copied().find(|&group| {
            let Group { step, opening, .. } = &self.all[group];
            steps[*step].openings.is_empty() || is_same_opening(opening, &request.prompt.opening)
        });
        let mut words = SharedWords::default();
        words.add(file.salt(), request.turn, own_words);
        if let Some(group) = known {
            self.all[group].words.add_all(&words);
            return Ok(group);
        }

        let marks = Marks::new(file.salt(), request);
        let rank = |(position, step): (usize, &Step)| {
            let distance = Distance {
                has_new_prompt: !self.prompts.contains(&(request.prompt.whole, position)),
                has_other_functions: step.functions != marks.functions,
                has_other_opening: !step.openings.is_empty() && !step.openings.contains(&marks.opening),
                has_other_text: words.lacks_constant_text(&step.wordings),
            };
            (distance, self.by_step[position].len(), step.lines != marks.lines, position)
        };
        let fitting = steps.iter().enumerate().filter(|(_, step)| step.shape == request.shape);
        let Some((distance, _, _, step)) = fitting.map(rank).min() else {
            let differences = |step: usize| request.shape.differences_from(&steps[step].shape);
            let ranks = steps.iter().enumerate().map(rank);
            let nearest = ranks.min_by_key(|&(distance, _, _, step)| (distance, differences(step).len(), step));
            let nearest = nearest.map(|(_, _, _, step)| step);
            return Err((nearest, nearest.map_or_default(differences)));
        };

        let group = self.all.len();
        self.all.push(Group {
            step,
            code: request.code.clone(),
            opening: request.prompt.opening.clone(),
            distance,
            words,
        });
        self.by_place.entry(place).or_default().push(group);
        self.by_step[step].push(group);
        Ok(group)
    }

    /// Returns true if a group only borrows the replies of its step, because another group fits that step better.
    pub(super) fn is_new(&self, number: usize) -> bool {
        let group = &self.all[number];
        let rivals = self.by_step[group.step].iter().copied();
        let owner = rivals.min_by_key(|&rival| self.all[rival].distance).unwrap_or(number);
        let is_variant = group.code == self.all[owner].code && !group.distance.has_other_opening;
        owner != number && group.distance.has_new_prompt && !is_variant
    }

    pub(super) fn labels(&self, file: &ReplyFile) -> RehearsedSteps {
        let steps = &file.header.steps;
        let mut groups = vec![None; self.all.len()];
        for (step, takers) in steps.iter().zip(&self.by_step) {
            let own: Vec<usize> = takers.iter().copied().filter(|&group| !self.is_new(group)).collect();
            let mut words = SharedWords::default();
            for &group in &own {
                words.add_all(&self.all[group].words);
            }

            let change = words.differs_from(file.salt(), &step.wordings).then_some(StepChange::Prompt);
            for group in own {
                groups[group] = Some(StepLabel { name: step.name.clone(), change });
            }
        }
        RehearsedSteps { recorded_names: steps.iter().map(|step| step.name.clone()).collect(), groups }
    }
}
