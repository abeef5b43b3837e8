//! Finds the chats in a workflow, and changes their number of speakers.
//!
//! A *chat* is a series of calls in which several roles, the *speakers*, read each other's replies. Each call is a
//! *turn*.

use std::collections::{BTreeMap, BTreeSet};

use super::conversation::{Turn, is_conversation};
use super::step::{GraphPart, WorkflowStep};
use crate::engine::Time;

/// A chat in which no role speaks twice needs more turns than this, as the inputs of a short pipeline can grow by
/// chance.
const SHORT_PIPELINE: usize = 3;

/// Returns the step at a position of a sequence. Returns `None` for a fan-out, and beyond the end.
fn step_at<'a>(parts: &[GraphPart], steps: &'a [WorkflowStep], position: usize) -> Option<&'a WorkflowStep> {
    match parts.get(position)? {
        GraphPart::Step(index) => Some(&steps[*index]),
        _ => None,
    }
}

fn input_tokens(step: &WorkflowStep) -> f64 {
    f64::from(step.usage.input.unwrap_or(0))
}

/// A call, and its position among the parts of its sequence.
#[derive(Clone, Copy)]
struct ChatTurn {
    position: usize,
    call: WorkflowStep,
}

/// Calls of several roles that read each other's replies.
struct Chat {
    turns: Vec<ChatTurn>,
    /// Position after the last turn and its tools.
    end: usize,
    speakers: usize,
}

impl Chat {
    /// Finds the longest chat among the parts of a sequence. A chat does not extend across a fan-out.
    fn find(parts: &[GraphPart], steps: &[WorkflowStep]) -> Option<Chat> {
        let positions: Vec<usize> = (0..parts.len()).collect();
        let stretches = positions.split(|&at| step_at(parts, steps, at).is_none());
        stretches.filter_map(|stretch| Chat::in_stretch(parts, steps, stretch)).max_by_key(|chat| chat.turns.len())
    }

    /// Returns the chat at some consecutive positions of a sequence, if the calls there form a chat.
    fn in_stretch(parts: &[GraphPart], steps: &[WorkflowStep], positions: &[usize]) -> Option<Chat> {
        let mut calls = Vec::new();
        for &position in positions {
            if let Some(&call) = step_at(parts, steps, position)
                && call.is_call
            {
                calls.push(ChatTurn { position, call });
            }
        }
        let turns = trim_one_time_speakers(&calls);

        let mut end = turns.last()?.position + 1;
        while step_at(parts, steps, end).is_some_and(|step| step.tools > 0) {
            end += 1;
        }

        let speakers = turns.iter().map(|turn| turn.call.role).collect::<BTreeSet<_>>().len();
        let token_counts: Vec<Turn> = turns.iter().filter_map(|turn| Turn::of(&turn.call)).collect();
        let is_long_enough = turns.len() > speakers || turns.len() > SHORT_PIPELINE;
        let is_chat = speakers > 1 && is_long_enough && is_conversation(&token_counts);
        is_chat.then(|| Chat { turns: turns.to_vec(), end, speakers })
    }

    fn mean(&self, value: fn(&WorkflowStep) -> f64) -> f64 {
        self.turns.iter().map(|turn| value(&turn.call)).sum::<f64>() / self.turns.len() as f64
    }

    fn median_gap(&self) -> Time {
        let mut gaps: Vec<Time> = self.turns.iter().map(|turn| turn.call.gap).collect();
        gaps.sort_unstable();
        gaps[(gaps.len() - 1) / 2]
    }

    fn last_call(&self) -> &WorkflowStep {
        &self.turns[self.turns.len() - 1].call
    }

    /// Returns the mean number of tokens by which the input grows from one turn to the next.
    fn growth_per_turn(&self) -> f64 {
        let total_growth = input_tokens(self.last_call()) - input_tokens(&self.turns[0].call);
        total_growth.max(0.0) / (self.turns.len() - 1) as f64
    }

    /// Returns the position of a turn in the sequence. For a turn after the last one, returns the end of the chat.
    fn position(&self, turn_index: usize) -> usize {
        self.turns.get(turn_index).map_or(self.end, |turn| turn.position)
    }

    /// Changes the number of speakers, by dropping the last turns or by adding turns.
    fn resize(&self, parts: &mut Vec<GraphPart>, steps: &mut Vec<WorkflowStep>, speakers: usize) {
        // The turns per speaker stay the same, rounded to the nearest whole number of turns.
        let turn_count = ((self.turns.len() * speakers + self.speakers / 2) / self.speakers).max(1);

        let added_parts = self.add_turns(parts, steps, turn_count);
        self.adjust_later_inputs(parts, steps, turn_count);
        parts.splice(self.position(turn_count)..self.end, added_parts);
    }

    /// Adds the steps that bring the chat up to `turn_count` turns, and returns the parts for those steps.
    ///
    /// Each added turn copies a recorded turn with its tools, cycling through the recorded turns. Its call has the mean
    /// time and the mean reply length, and its input continues the mean growth.
    fn add_turns(&self, parts: &[GraphPart], steps: &mut Vec<WorkflowStep>, turn_count: usize) -> Vec<GraphPart> {
        let recorded_turns = self.turns.len();
        let mean_seconds = self.mean(|call| call.time.as_secs());
        let mean_output = self.mean(|call| call.usage.output.unwrap_or(0).into());
        let median_gap = self.median_gap();
        let last_call = self.last_call();

        let mut added_parts = Vec::new();
        for turn_index in recorded_turns..turn_count {
            let copied_turn = turn_index % recorded_turns;
            let turns_since_last = (turn_index + 1 - recorded_turns) as f64;
            for part in &parts[self.position(copied_turn)..self.position(copied_turn + 1)] {
                let GraphPart::Step(index) = part else { continue };
                let mut step = WorkflowStep { start: last_call.start, ..steps[*index] };
                if step.is_call {
                    step.time = Time::from_secs(mean_seconds);
                    step.gap = median_gap;
                    step.usage.output = Some(mean_output.round() as u32);
                    step.set_input(input_tokens(last_call) + self.growth_per_turn() * turns_since_last);
                }
                added_parts.push(GraphPart::Step(steps.len()));
                steps.push(step);
            }
        }
        added_parts
    }

    /// Changes the input of the later calls that read the chat, to match a chat of `turn_count` turns. A call is
    /// assumed to read the chat if its input is at least as large as the input of the last turn.
    fn adjust_later_inputs(&self, parts: &[GraphPart], steps: &mut [WorkflowStep], turn_count: usize) {
        let added_tokens = self.growth_per_turn() * (turn_count as f64 - self.turns.len() as f64);
        for part in &parts[self.end..] {
            let GraphPart::Step(index) = *part else { continue };
            let tokens = input_tokens(&steps[index]);
            if tokens >= input_tokens(self.last_call()) {
                steps[index].set_input(tokens + added_tokens);
            }
        }
    }
}

/// Drops the calls at both ends whose role speaks only once: `plan, a, b, a, b, report` becomes `a, b, a, b`. If no
/// role speaks twice, all calls stay.
fn trim_one_time_speakers(calls: &[ChatTurn]) -> &[ChatTurn] {
    let mut calls_by_role: BTreeMap<usize, usize> = BTreeMap::new();
    for turn in calls {
        *calls_by_role.entry(turn.call.role).or_default() += 1;
    }

    let speaks_again = |turn: &ChatTurn| calls_by_role[&turn.call.role] > 1;
    match (calls.iter().position(speaks_again), calls.iter().rposition(speaks_again)) {
        (Some(first), Some(last)) => &calls[first..=last],
        _ => calls,
    }
}

/// Returns the number of speakers in the chat with the most turns.
pub(super) fn count(part: &GraphPart, steps: &[WorkflowStep]) -> Option<usize> {
    let mut chats = Vec::new();
    part.visit(&mut |part| {
        if let GraphPart::Sequence(parts) = part {
            chats.extend(Chat::find(parts, steps));
        }
    });
    chats.iter().max_by_key(|chat| chat.turns.len()).map(|chat| chat.speakers)
}

/// Resizes every chat that has `recorded` speakers to `speakers` speakers.
pub(super) fn resize(part: &mut GraphPart, steps: &mut Vec<WorkflowStep>, recorded: usize, speakers: usize) {
    if let GraphPart::Sequence(parts) = part
        && let Some(chat) = Chat::find(parts, steps).filter(|chat| chat.speakers == recorded)
    {
        chat.resize(parts, steps, speakers);
    }
    if let GraphPart::Sequence(parts) | GraphPart::FanOut(parts) = part {
        for part in parts {
            resize(part, steps, recorded, speakers);
        }
    }
}
