//! Counts the rounds of a loop in a workflow, and drops rounds to simulate a limit on their number.
//!
//! A loop belongs to some roles, its *members*. If the last round writes a final *answer* from what earlier rounds
//! have gathered, a limit keeps that round and drops earlier rounds. Otherwise the limit drops the last rounds.
//! With a limit of two rounds:
//!
//! ```text
//! call, tool, call, tool, answer                   becomes  call, tool, answer
//! writer, critic, writer, critic, writer, critic   becomes  writer, critic, writer, critic
//! ```
//!
//! A round is given as a range of positions in the parts of a sequence.

use std::collections::BTreeSet;
use std::ops::Range;

use super::step::{GraphPart, WorkflowStep};

/// A last reply that is more than this many times as long as each earlier one is taken for a final answer.
const ANSWER_RATIO: f64 = 2.0;

/// What counts as a round of a role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RoundUnit {
    /// One execution of the role's graph node or agent, with all calls and tools in that execution.
    Run,
    /// A model call, as in a tool loop.
    Call,
}

/// Returns the length of a reply in tokens, or else in seconds.
fn reply_length(call: &WorkflowStep) -> f64 {
    call.usage.output.map_or(call.time.as_secs(), f64::from)
}

/// Returns the tool of each step that uses any, as the index of the tool's name, or `None` if the step names no tool. A
/// step that combines several tools gives only one.
fn tools_used(steps: &[WorkflowStep]) -> Vec<Option<usize>> {
    steps.iter().filter(|step| step.tools > 0).map(|step| step.tool).collect()
}

/// Records that a limit has moved the final answer forward, into the place of an earlier round.
pub(super) struct MovedAnswer {
    /// Index of the first step of the answer.
    pub(super) answer_step: usize,
    /// Index of the first step of the round that the answer replaces.
    pub(super) replaced_step: usize,
}

/// The loop of some roles. Each branch has its own rounds, and a whole fan-out is one round of the sequence around it.
pub(super) struct RoleLoop<'a> {
    pub(super) steps: &'a [WorkflowStep],
    /// For each role, true if it belongs to the loop.
    pub(super) is_member: Vec<bool>,
    pub(super) unit: RoundUnit,
}

impl RoleLoop<'_> {
    /// Returns true if a step is part of a round.
    fn is_in_round(&self, step: &WorkflowStep) -> bool {
        self.is_member[step.role] && (step.is_call || (self.unit == RoundUnit::Run && step.tools > 0))
    }

    /// Returns the positions of each round of a sequence, from its first call to its last step. The retry of a failed
    /// call belongs to the round of that call.
    fn rounds(&self, parts: &[GraphPart]) -> Vec<Range<usize>> {
        let mut rounds = Vec::<Range<usize>>::new();
        let mut last_run = None;
        // The role and the input of the previous call, if that call failed.
        let mut failed_prompt = None;
        for (position, part) in parts.iter().enumerate() {
            let round_steps: Vec<WorkflowStep> =
                part.steps(self.steps).into_iter().filter(|step| self.is_in_round(step)).collect();
            let Some(step) = round_steps.last() else { continue };

            let continues_run = self.unit == RoundUnit::Run && last_run == Some(step.run);
            let prompt = (step.role, step.usage.input);
            let is_retry = failed_prompt == Some(prompt);
            failed_prompt = (step.is_call && step.failed).then_some(prompt);
            if (continues_run || is_retry)
                && let Some(round) = rounds.last_mut()
            {
                round.end = position + 1;
            } else if round_steps.iter().any(|step| step.is_call) {
                rounds.push(position..position + 1);
            } else {
                // A tool alone does not start a round.
                continue;
            }
            last_run = Some(step.run);
        }
        rounds
    }

    fn steps_in(&self, parts: &[GraphPart]) -> Vec<WorkflowStep> {
        parts.iter().flat_map(|part| part.steps(self.steps)).collect()
    }

    fn calls_in(&self, parts: &[GraphPart]) -> impl Iterator<Item = WorkflowStep> {
        self.steps_in(parts).into_iter().filter(|step| step.is_call)
    }

    /// Returns the roles that make calls in `parts` without belonging to the loop.
    fn other_callers(&self, parts: &[GraphPart]) -> BTreeSet<usize> {
        self.calls_in(parts).filter(|step| !self.is_in_round(step)).map(|step| step.role).collect()
    }

    /// Returns true if the order of the steps shows that the last round is an answer. Tools or other roles must work
    /// between the rounds, and those roles must make no call before or after the loop.
    ///
    /// This holds for `call, tool, call`. It holds for neither role in `writer, critic, writer, critic`.
    fn ends_in_answer(&self, parts: &[GraphPart], rounds: &[Range<usize>]) -> bool {
        let [first, .., last] = rounds else { return false };
        let inside = &parts[first.start..last.start];
        let callers_between = self.other_callers(inside);
        let uses_tools = self.steps_in(inside).iter().any(|step| step.tools > 0);
        if callers_between.is_empty() && !uses_tools {
            return false;
        }

        let callers_before = self.other_callers(&parts[..first.start]);
        let callers_after = self.other_callers(&parts[last.end..]);
        callers_between.is_disjoint(&callers_before) && callers_between.is_disjoint(&callers_after)
    }

    /// Looks for a final answer by its length: a reply in the last round that is far longer than the earlier replies of
    /// its author. Returns the rounds of that author.
    ///
    /// The length shows an answer where the order of the steps does not: if tools have no spans, or if another role
    /// checks every reply.
    fn rounds_of_long_answer_author(&self, parts: &[GraphPart], rounds: &[Range<usize>]) -> Option<Vec<Range<usize>>> {
        let [.., previous, last] = rounds else { return None };
        let final_calls = self.calls_in(&parts[previous.end..last.end]);
        let answer = final_calls.max_by(|a, b| reply_length(a).total_cmp(&reply_length(b)))?;

        // The answer can come from a role outside this loop, if that role has as many rounds.
        let author = self.loop_of_author(&answer);
        let author_rounds = author.rounds(parts);
        let is_answer = author_rounds.len() == rounds.len()
            && author.is_far_longer_than_replies_in(&answer, &parts[..previous.end])
            && author.allows_final_answer(parts, &author_rounds, last.end);
        is_answer.then_some(author_rounds)
    }

    /// Returns this loop if `call` belongs to it, and otherwise the loop whose only member is the role of `call`.
    fn loop_of_author(&self, call: &WorkflowStep) -> Self {
        let is_member = if self.is_in_round(call) {
            self.is_member.clone()
        } else {
            (0..self.is_member.len()).map(|role| role == call.role).collect()
        };
        RoleLoop { is_member, ..*self }
    }

    /// Returns true if the reply of `answer` is far longer than every reply that a member gives in `parts`.
    fn is_far_longer_than_replies_in(&self, answer: &WorkflowStep, parts: &[GraphPart]) -> bool {
        let mut member_calls = self.calls_in(parts).filter(|call| self.is_in_round(call));
        member_calls.all(|call| ANSWER_RATIO * reply_length(&call) < reply_length(answer))
    }

    /// Returns true if the steps around a long last reply fit a final answer, and not just one more draft in a review
    /// loop. `loop_end` is the position after the last round of the loop that is to be limited.
    fn allows_final_answer(&self, parts: &[GraphPart], rounds: &[Range<usize>], loop_end: usize) -> bool {
        let (Some(first), Some(last)) = (rounds.first(), rounds.last()) else { return false };
        let has_no_other_caller = self.calls_in(&parts[first.start..loop_end]).all(|call| self.is_in_round(&call));
        // In a review loop, the last round uses the same tools as the others. A tool that is used only between the
        // first and the last round has gathered material for an answer.
        let stops_using_tool = self.has_tool_only_in(parts, first.end..last.start);
        has_no_other_caller || stops_using_tool || self.ends_in_answer(parts, rounds)
    }

    /// Returns true if some tool is used in a range of the parts, and nowhere else.
    fn has_tool_only_in(&self, parts: &[GraphPart], range: Range<usize>) -> bool {
        let mut outside = tools_used(&self.steps_in(&parts[..range.start]));
        outside.extend(tools_used(&self.steps_in(&parts[range.end..])));
        let inside = tools_used(&self.steps_in(&parts[range]));
        inside.iter().any(|tool| !outside.contains(tool))
    }

    /// Returns true if, in any sequence inside `part`, the second round reads the result of a tool that the first round
    /// has called.
    pub(super) fn reads_tool(&self, part: &GraphPart) -> bool {
        if let GraphPart::Sequence(parts) = part
            && self.sequence_reads_tool(&self.unfold_guesses(parts))
        {
            return true;
        }
        part.parts().iter().any(|part| self.reads_tool(part))
    }

    /// Returns true if the first round of a sequence asks for a tool whose result the second round reads.
    fn sequence_reads_tool(&self, parts: &[GraphPart]) -> bool {
        let [first, second, ..] = &self.rounds(parts)[..] else { return false };

        // If another role made the last call before the second round, the tools after that call are not the loop's.
        let before_second = self.steps_in(&parts[..second.start]);
        let Some(last_call) = before_second.iter().rposition(|step| step.is_call) else { return false };
        if !self.is_in_round(&before_second[last_call]) {
            return false;
        }

        let mut between_calls = before_second[last_call..].to_vec();
        between_calls.extend(self.steps_before_any_call(&parts[second.clone()]));

        // A tool that also runs before the loop's first call prepares each round. No call has asked for that tool.
        let preparing_tools = self.tools_before_member_call(&parts[..first.end]);
        tools_used(&between_calls).iter().any(|tool| !preparing_tools.contains(tool))
    }

    /// Returns the steps in `parts` that come before the first call of any role.
    fn steps_before_any_call(&self, parts: &[GraphPart]) -> Vec<WorkflowStep> {
        self.steps_in(parts).into_iter().take_while(|step| !step.is_call).collect()
    }

    /// Returns the tools in `parts` that run before the first call of a member of the loop.
    fn tools_before_member_call(&self, parts: &[GraphPart]) -> Vec<Option<usize>> {
        let is_member_call = |step: &WorkflowStep| step.is_call && self.is_in_round(step);
        let steps: Vec<_> = self.steps_in(parts).into_iter().take_while(|step| !is_member_call(step)).collect();
        tools_used(&steps)
    }

    /// Returns the parts of a sequence, with each guessed fan-out of the loop's roles replaced by its branches in
    /// sequence, because those branches may really have been rounds.
    fn unfold_guesses(&self, parts: &[GraphPart]) -> Vec<GraphPart> {
        let mut unfolded = Vec::with_capacity(parts.len());
        for (position, part) in parts.iter().enumerate() {
            let is_guess = self.is_guessed_fan_out(parts, position);
            if is_guess && part.steps(self.steps).iter().any(|step| self.is_in_round(step)) {
                unfolded.extend(part.parts().iter().flat_map(|branch| self.unfold_guesses(branch.parts())));
            } else {
                unfolded.push(part.clone());
            }
        }
        unfolded
    }

    /// Returns true if the part at `position` is a guessed fan-out. Such a fan-out is marked by the step before it.
    fn is_guessed_fan_out(&self, parts: &[GraphPart], position: usize) -> bool {
        let previous_part = parts[..position].last();
        matches!(previous_part, Some(GraphPart::Step(index)) if self.steps[*index].opens_guess)
    }

    /// Returns the most rounds in any sequence inside `part`.
    pub(super) fn most_rounds(&self, part: &GraphPart) -> usize {
        let own_rounds = match part {
            GraphPart::Sequence(parts) => self.rounds(&self.unfold_guesses(parts)).len(),
            GraphPart::Step(_) | GraphPart::FanOut(_) => 0,
        };
        part.parts().iter().map(|part| self.most_rounds(part)).fold(own_rounds, usize::max)
    }

    /// Limits every sequence inside `part` to `max_rounds` rounds. Each answer that moves forward is added to `moved`.
    pub(super) fn limit(&self, part: &mut GraphPart, max_rounds: usize, moved: &mut Vec<MovedAnswer>) {
        if let GraphPart::Sequence(parts) = part {
            self.limit_sequence(parts, max_rounds, moved);
        }
        if let GraphPart::Sequence(parts) | GraphPart::FanOut(parts) = part {
            for part in parts {
                self.limit(part, max_rounds, moved);
            }
        }
    }

    /// Keeps the first `max_rounds` rounds of a sequence. A final answer takes the place of the last of these rounds.
    fn limit_sequence(&self, parts: &mut Vec<GraphPart>, max_rounds: usize, moved: &mut Vec<MovedAnswer>) {
        let mut unfolded = self.unfold_guesses(parts);
        let own_rounds = self.rounds(&unfolded);

        // With a limit of one round, the order of the steps is not accepted as evidence of an answer. The first round
        // is then kept as a draft, unless the length of the last reply shows an answer.
        let rounds_to_answer = if max_rounds > 1 && self.ends_in_answer(&unfolded, &own_rounds) {
            Some(own_rounds.clone())
        } else {
            self.rounds_of_long_answer_author(&unfolded, &own_rounds)
        };
        let has_answer = rounds_to_answer.is_some();
        let rounds = rounds_to_answer.unwrap_or(own_rounds);
        if rounds.len() <= max_rounds {
            return;
        }

        let last_allowed = &rounds[max_rounds - 1];
        let last = &rounds[rounds.len() - 1];
        if has_answer {
            if let GraphPart::Step(answer_step) = unfolded[last.start]
                && let GraphPart::Step(replaced_step) = unfolded[last_allowed.start]
            {
                moved.push(MovedAnswer { answer_step, replaced_step });
            }
            unfolded.drain(last_allowed.start..last.start);
        } else {
            unfolded.drain(last_allowed.end..last.end);
        }
        *parts = unfolded;
    }
}
