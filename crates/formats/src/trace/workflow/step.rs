//! Steps of a workflow, and their arrangement in sequences and fan-outs.
//!
//! Steps refer to roles, models, tools and spans by their index in the lists of the `Workflow`. A *slot* is the
//! capacity to run one branch. A *gap* is the program's own time before a step, which no call or tool fills.

use crate::engine::Time;
use crate::trace::model::Usage;
use crate::trace::usage::{BillingDetails, TokenUsage};

/// Longest overlap that is put down to rounding.
const MAX_ROUNDING_OVERLAP: Time = Time::from_us(10_000);
/// An overlap is put down to rounding only up to the length of the interval divided by this number.
const ROUNDING_DIVISOR: u64 = 10;

/// A model call, a tool, or time that neither explains.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about a step")]
pub struct WorkflowStep {
    /// Index of the role.
    pub role: usize,
    /// True for a model call. An attempt that failed without a reply does not count.
    pub is_call: bool,
    /// Number of tools in the step. Tools that ran side by side are combined into one step.
    pub tools: usize,
    /// Index of the tool's name. If the step combines several tools, this names the tool that took longest.
    pub tool: Option<usize>,
    /// If the step combines several tools, the index of their arrangement in the workflow's list of groups.
    pub group: Option<usize>,
    /// Identifies the execution of a graph node or an agent that the step belongs to.
    pub run: usize,
    /// Index of a call or single tool among the steps of its trace.
    pub source: usize,
    /// True for the gap before a fan-out that is only guessed, because its sole evidence is a repeated role.
    pub opens_guess: bool,
    /// Index of the model.
    pub model: Option<usize>,
    /// Program time before the step, while its slot is held.
    pub gap: Time,
    /// Index of the span that explains the gap. If the step is neither a call nor a tool, the span explains its time
    /// too.
    pub span: Option<usize>,
    /// For the first step of a branch, the part of its gap that the branch needs to start up. The rest is waiting.
    pub lead_in: Option<Time>,
    /// For the first step of a branch, the index of the last step of another branch that it waited for.
    pub waits_for: Option<usize>,
    /// Duration.
    pub time: Time,
    /// Tokens of a call.
    pub usage: Usage,
    pub billing: BillingDetails,
    /// Limit that a call set on its reply.
    pub max_tokens: Option<u32>,
    /// True if the step ended in an error.
    pub failed: bool,
    /// True for an attempt that failed without a reply, and whose tokens are billed.
    pub is_billed_attempt: bool,
    /// Recorded start, from the start of the run.
    pub start: Time,
}

impl WorkflowStep {
    /// Returns the recorded end.
    pub fn end(&self) -> Time {
        self.start + self.time
    }

    pub fn tokens(&self) -> TokenUsage {
        TokenUsage::of(self.usage, self.billing)
    }

    /// Sets the input of a call. The counts of cached tokens are reduced if they exceed the new input.
    pub fn set_input(&mut self, tokens: f64) {
        let input = (tokens.round() as u32).max(1);
        let cache_read = self.usage.cache_read.map(|read| read.min(input));
        let cache_write = self.usage.cache_write.map(|written| written.min(input - cache_read.unwrap_or(0)));
        self.usage = Usage { input: Some(input), cache_read, cache_write, ..self.usage };
    }

    /// Returns true for an attempt at a call that failed without a reply.
    pub fn is_attempt(&self) -> bool {
        self.failed && !self.is_call && self.tools == 0
    }

    /// Returns true for a call, and for a failed attempt with tokens.
    pub fn is_billed(&self) -> bool {
        self.is_call || self.is_billed_attempt
    }

    /// Returns the part of the step's gap and duration that no call or tool explains.
    pub(crate) fn untraced(&self) -> Time {
        if self.is_call || self.tools > 0 { self.gap } else { self.gap + self.time }
    }

    /// Returns true for a step that only carries a gap.
    pub(super) fn is_gap(&self) -> bool {
        !self.is_call && self.tools == 0 && !self.failed && self.time == Time::ZERO
    }
}

/// What takes time in a workflow.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum StepClass {
    /// The calls of a role.
    Role,
    Tool,
    /// The time in a span that no call or tool explains.
    #[default]
    Untraced,
    /// Failed attempts at calls, and the pauses after them.
    Retries,
}

/// An arrangement of steps.
#[derive(Clone, Debug)]
pub(super) enum GraphPart {
    /// A step, by its index.
    Step(usize),
    /// Parts that run one after another. Sequences are never nested directly.
    Sequence(Vec<GraphPart>),
    /// Independent sequences.
    FanOut(Vec<GraphPart>),
}

impl Default for GraphPart {
    fn default() -> GraphPart {
        GraphPart::Sequence(Vec::new())
    }
}

impl GraphPart {
    /// Returns the parts directly inside.
    pub(super) fn parts(&self) -> &[GraphPart] {
        match self {
            GraphPart::Step(_) => &[],
            GraphPart::Sequence(parts) | GraphPart::FanOut(parts) => parts,
        }
    }

    /// Calls `each` with this part and all parts inside it, in order.
    pub(super) fn visit<'a>(&'a self, each: &mut impl FnMut(&'a GraphPart)) {
        each(self);
        for part in self.parts() {
            part.visit(each);
        }
    }

    /// Returns all steps inside, in order.
    pub(super) fn steps(&self, all: &[WorkflowStep]) -> Vec<WorkflowStep> {
        let mut steps = Vec::new();
        self.visit(&mut |part| {
            if let GraphPart::Step(index) = part {
                steps.push(all[*index]);
            }
        });
        steps
    }

    /// Returns the indices of the first and the last step of this part.
    pub(super) fn bounds(&self) -> Option<[usize; 2]> {
        Some([self.edge_step(<[GraphPart]>::first)?, self.edge_step(<[GraphPart]>::last)?])
    }

    /// Returns the index of the step that is reached by picking the first or the last part at every level.
    fn edge_step(&self, pick: fn(&[GraphPart]) -> Option<&GraphPart>) -> Option<usize> {
        match self {
            GraphPart::Step(index) => Some(*index),
            _ => pick(self.parts())?.edge_step(pick),
        }
    }

    /// Returns the time that this part takes if no step waits for a slot.
    pub(super) fn length(&self, steps: &[WorkflowStep]) -> Time {
        let lengths = self.parts().iter().map(|part| part.length(steps));
        match self {
            GraphPart::Step(index) => steps[*index].gap + steps[*index].time,
            GraphPart::Sequence(_) => lengths.sum(),
            GraphPart::FanOut(_) => lengths.max().unwrap_or_default(),
        }
    }

    /// Sets the gaps of steps that need no slots and are released at `now`. Returns the last end.
    pub(super) fn set_gaps(&self, steps: &mut [WorkflowStep], now: Time) -> Time {
        match self {
            GraphPart::Step(index) => {
                steps[*index].gap = steps[*index].start - now;
                now.max(steps[*index].end())
            }
            GraphPart::Sequence(parts) => {
                let mut end = now;
                for part in parts {
                    end = part.set_gaps(steps, end);
                }
                end
            }
            GraphPart::FanOut(branches) => {
                let mut end = now;
                for branch in branches {
                    end = end.max(branch.set_gaps(steps, now));
                }
                end
            }
        }
    }

    /// Returns the most steps that can be under way at once.
    pub(super) fn widest(&self) -> usize {
        let widths = self.parts().iter().map(GraphPart::widest);
        if matches!(self, GraphPart::FanOut(_)) { widths.sum() } else { widths.max().unwrap_or(1) }
    }
}

/// Returns the end of an interval minus a tolerance for rounded time stamps. A span that starts at this time or later
/// does not count as overlapping. The tolerance is a tenth of the interval, but at most `MAX_ROUNDING_OVERLAP`.
pub(super) fn firm_end(start: Time, end: Time) -> Time {
    end - MAX_ROUNDING_OVERLAP.min(Time::from_us((end - start).as_us() / ROUNDING_DIVISOR))
}

/// Returns a role without its number: `worker3`, `worker_3` and `worker 3` are all `worker`. The number in
/// `team.py:16` is a line, and stays.
pub fn role_stem(role: &str) -> &str {
    let unnumbered = role.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let stem = unnumbered.trim_end_matches(|letter: char| !letter.is_alphanumeric());
    let is_line_of_file = unnumbered.ends_with(':') && stem.contains('.');
    if unnumbered.len() == role.len() || stem.is_empty() || is_line_of_file { role } else { stem }
}
