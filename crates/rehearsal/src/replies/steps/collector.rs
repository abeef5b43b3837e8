//! Builds the steps of a file from the requests of a recording.

use std::collections::BTreeMap;

use super::offer::Picks;
use super::quotes::Quotes;
use super::recorded::{Marks, Step, StepPlace};
use super::wording::SharedWords;
use crate::recorder::{CallPlace, MAX_OPENINGS, is_same_opening};
use crate::replies::file::Reply;
use crate::replies::output::Output;
use crate::replies::request::Request;
use crate::replies::shape::Shape;

/// The name of a step whose calls are missing from the recording.
const UNKNOWN_STEP: &str = "step 0";

/// What is kept of a request until its run ends.
pub(in crate::replies) struct RecordedRequest {
    shape: Shape,
    marks: Marks,
    opening: Vec<u32>,
    prompt: u64,
    cap: Option<u32>,
    parts: [Vec<u32>; 2],
    /// The hashes of the names in its text.
    names: Vec<u32>,
    picks: Picks,
}

impl RecordedRequest {
    pub(in crate::replies) fn new(salt: &str, request: Request, reply: &str) -> RecordedRequest {
        RecordedRequest {
            marks: Marks::new(salt, &request),
            names: request.prompt.names(),
            picks: Picks::new(&request.prompt, &Output::new(reply)),
            shape: request.shape,
            opening: request.prompt.opening,
            prompt: request.prompt.whole,
            cap: request.cap,
            parts: request.prompt.parts,
        }
    }
}

#[derive(Default)]
pub(in crate::replies) struct StepCollector {
    /// They have no wordings yet.
    steps: Vec<Step>,
    positions: BTreeMap<(String, Shape), usize>,
    /// The openings of each step that are unlike each other.
    unlike_openings: Vec<Vec<Vec<u32>>>,
    /// For each reply, its run and the words of its request.
    requests: Vec<(usize, [Vec<u32>; 2])>,
    runs: usize,
}

impl StepCollector {
    /// Places the last of the replies, which belong to these requests and are in order of start.
    pub(in crate::replies) fn add_run(
        &mut self,
        replies: &mut [Reply],
        requests: Vec<(RecordedRequest, Option<&CallPlace>)>,
    ) {
        let first = self.requests.len();
        let mut requests_of_step: BTreeMap<usize, Vec<&RecordedRequest>> = BTreeMap::new();
        let mut last_of_task = BTreeMap::new();
        let mut repeats: BTreeMap<_, usize> = BTreeMap::new();
        let mut order = Vec::new();
        for (position, (request, place)) in (first..).zip(&requests) {
            let step = self.step_of(request, place.map_or(UNKNOWN_STEP, |place| &place.step));
            requests_of_step.entry(step).or_default().push(request);
            let task = place.map_or(usize::MAX - position, |place| place.task);
            let reply = &mut replies[position];
            let follows = last_of_task.get(&task).copied();
            reply.place = StepPlace { step, follows, prompt: request.prompt, cap: request.cap, ..StepPlace::default() };

            // A smaller team makes the first calls of this order, so that its own replies are those that come first.
            let repeat = repeats.entry((task, step, reply.turn)).or_default();
            order.push((*repeat, task, position));
            if !reply.failed {
                *repeat += 1;
                last_of_task.insert(task, position);
            }
        }

        order.sort_unstable();
        for (rank, (_, _, position)) in order.into_iter().enumerate() {
            let place = &mut replies[position].place;
            let others = &requests_of_step[&place.step];
            let picks = &requests[position - first].0.picks;
            place.names =
                picks.offered_by_all(&others.iter().map(|request| request.names.as_slice()).collect::<Vec<_>>());
            place.rank = rank;
        }
        self.requests.extend(requests.into_iter().map(|(request, _)| (self.runs, request.parts)));
        self.runs += 1;
    }

    fn step_of(&mut self, request: &RecordedRequest, name: &str) -> usize {
        let Marks { functions, lines, opening } = request.marks;
        let step = *self.positions.entry((name.to_owned(), request.shape.clone())).or_insert(self.steps.len());
        if step == self.steps.len() {
            let shape = request.shape.clone();
            self.steps.push(Step {
                name: name.to_owned(),
                shape,
                functions,
                lines,
                openings: Vec::new(),
                wordings: Vec::new(),
            });
            self.unlike_openings.push(Vec::new());
        }

        let unlike = &mut self.unlike_openings[step];
        if unlike.len() <= MAX_OPENINGS && !unlike.iter().any(|other| is_same_opening(other, &request.opening)) {
            unlike.push(request.opening.clone());
        }
        let openings = &mut self.steps[step].openings;
        if unlike.len() > MAX_OPENINGS {
            openings.clear();
        } else if let Err(place) = openings.binary_search(&opening) {
            openings.insert(place, opening);
        }
        step
    }

    /// Returns the steps of all runs so far. The replies are those of the file, with their secrets masked.
    pub(in crate::replies) fn finish(&self, salt: &str, replies: &[Reply]) -> Vec<Step> {
        let outputs: Vec<Output> = replies.iter().map(|reply| Output::new(&reply.body)).collect();
        let quotes = Quotes::new(&outputs);
        let mut shared: BTreeMap<(usize, usize), SharedWords> = BTreeMap::new();
        for (reply, (run, parts)) in replies.iter().zip(&self.requests) {
            let words = shared.entry((reply.place.step, *run)).or_default();
            words.add(salt, reply.turn, &quotes.own_words(parts));
            words.calls += 1;
        }

        let mut steps = self.steps.clone();
        for ((step, _), words) in shared {
            steps[step].wordings.push(words.wording(salt));
        }
        steps
    }
}
