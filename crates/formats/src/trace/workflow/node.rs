//! A node of the span tree of a recorded run.
//!
//! A leaf stands for one *step*, such as a model call or a tool. An inner node stands for a span with several children.
//! A span with a single child gets no node of its own. Such a *wrapper* only widens the times of the child's node:
//!
//! ```text
//! opened      start            end        closed
//!   |-----------|==== steps ====|--- tail ---|
//! ```
//!
//! All indices of steps and calls refer to the run's list of `WorkflowStep`s, in which the recorded steps are sorted by
//! start.

use super::conversation::Turn;
use super::step::{WorkflowStep, firm_end};
use crate::engine::Time;

/// Identifies the set of roles that make the calls in a span. Numbers in role names are ignored, so `worker1` and
/// `worker2` count as one role. Two spans with the same shape do the same kind of work.
pub(super) type CallShape = usize;
/// Shape of a span without calls.
pub(super) const NO_CALLS: CallShape = 0;

/// A step, or a span around several.
#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about a span")]
pub(super) struct SpanNode {
    /// When the node's outermost wrapper started. Without a wrapper, when the node's own span started.
    pub(super) opened: Time,
    /// When the span that started at `opened` ended.
    pub(super) closed: Time,
    /// Start of the first step.
    pub(super) start: Time,
    /// End of the last step.
    pub(super) end: Time,
    /// For a node of a `LangGraph` graph, the number of the superstep in which the framework ran the node.
    pub(super) graph_step: Option<u32>,
    /// For a leaf, the index of its step.
    pub(super) step: Option<usize>,
    /// Index of the first step inside the node.
    pub(super) first: usize,
    /// Index of the last call inside the node.
    pub(super) last_call: Option<usize>,
    /// Children, in the order in which they opened.
    pub(super) children: Vec<SpanNode>,
    /// The longest time for which one of the node's spans stayed open after everything inside that span had ended.
    pub(super) longest_tail: Time,
    /// The name of the span with the longest tail, as an index into the run's list of span names.
    pub(super) tail_span: Option<usize>,
    /// Index of the extra step that represents the tail. Only a long tail gets such a step.
    pub(super) tail_step: Option<usize>,
    /// Indices of the latest earlier calls whose replies are quoted in the prompts of this node.
    pub(super) quotes: Vec<usize>,
    pub(super) shape: CallShape,
    /// The input tokens of the first call and the output tokens of the last call, if they are known.
    pub(super) turn: Option<Turn>,
    /// True if the node contains a call, or a failed attempt at a call.
    pub(super) has_call: bool,
    /// True for a single attempt at a call that failed without a reply.
    pub(super) is_failed_call: bool,
    /// For a single call that failed, with or without a reply, its input tokens. Its retry has the same input.
    pub(super) failed_input: Option<u64>,
    /// True for a tool, also one that runs an agent.
    pub(super) is_tool: bool,
    /// True if the node's last step is a tool, whose result a later call has to read.
    pub(super) ends_in_tool: bool,
    /// True for one execution of an agent, or of a node of a `LangGraph` graph.
    pub(super) is_run: bool,
    /// True for a row of a table without roles. Its shape is unique, but does not stand for another kind of work.
    pub(super) is_bare_row: bool,
}

impl SpanNode {
    /// Returns true if another node opened before this one had ended.
    pub(super) fn overlaps(&self, later: &SpanNode) -> bool {
        later.opened < self.firm_end()
    }

    /// Returns the end minus a small tolerance, so that a rounded time stamp is not mistaken for an overlap.
    pub(super) fn firm_end(&self) -> Time {
        firm_end(self.start, self.end)
    }

    /// Returns true if this node quotes a call that is the first step of `earlier` or a later step, but comes before
    /// the first step of `until`.
    pub(super) fn quotes_between(&self, earlier: &SpanNode, until: &SpanNode) -> bool {
        self.quotes.iter().any(|call| (earlier.first..until.first).contains(call))
    }

    /// Returns the input tokens of the node's first call, or of its failed attempt.
    pub(super) fn input(&self) -> Option<u64> {
        self.failed_input.or(self.turn.map(|turn| turn.input))
    }

    /// Returns true if this node has the role and the input of a call that failed.
    pub(super) fn repeats_failed(&self, earlier: &SpanNode) -> bool {
        earlier.failed_input.is_some() && earlier.shape == self.shape && earlier.failed_input == self.input()
    }

    /// Returns the start of the step that starts last.
    pub(super) fn last_start(&self) -> Time {
        self.children.iter().map(SpanNode::last_start).fold(self.start, Time::max)
    }

    /// Ends the node and its steps at this time.
    pub(super) fn cut(&mut self, at: Time, steps: &mut [WorkflowStep]) {
        self.end = self.end.min(at);
        self.closed = self.closed.min(at);
        for step in self.step.into_iter().chain(self.tail_step) {
            steps[step].time = steps[step].time.min(at - steps[step].start);
        }
        for child in &mut self.children {
            child.cut(at, steps);
        }
    }

    /// Moves the node and its steps to a later time.
    pub(super) fn delay(&mut self, by: Time, steps: &mut [WorkflowStep]) {
        for time in [&mut self.opened, &mut self.closed, &mut self.start, &mut self.end] {
            *time += by;
        }
        for step in self.step.into_iter().chain(self.tail_step) {
            steps[step].start += by;
        }
        for child in &mut self.children {
            child.delay(by, steps);
        }
    }
}
