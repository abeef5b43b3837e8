//! Arranges the span tree in sequences and fan-outs.
//!
//! The children of each span are split into *stages*. Each stage waits for the one before it, and consists of
//! independent branches. The split uses these terms:
//!
//! - A node *quotes* another node if its prompt contains a part of that node's reply, which shows a dependency.
//! - A *graph step* is the number of the step in which a framework such as `LangGraph` ran the node.
//! - A *turn* holds the input and output tokens of a node's calls.
//! - The *shape* of a node is the set of roles that make its calls, without the numbers in their names.
//! - A *row* is a series of siblings that ran one after another.
//!
//! For example, the children `plan, search, search, write`, in which the two searches overlap, become three stages. The
//! middle stage is a fan-out with two branches.

use std::collections::BTreeSet;

use super::conversation::{Turn, is_conversation};
use super::node::SpanNode;
use super::overlap::{blocks, branches};
use super::pools::Branches;
use super::repetition::{RowStretch, stretches};
use super::step::{GraphPart, WorkflowStep};
use crate::engine::Time;

/// How to read spans that ran one after another, since their times cannot show whether they had to. The scenario key
/// `workload.reading` selects it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepOrdering {
    /// A repeated role is a fan-out, unless the recording shows a dependency between the repetitions.
    Likely,
    /// Only overlaps and graph steps show independence.
    AsRecorded,
    /// Everything but conversations is independent. If calls overlapped, only the calls of a possible pool are.
    Independent,
}

/// Independent branches, each a list of nodes in sequence.
struct GraphStage<'a> {
    branches: Vec<Vec<&'a SpanNode>>,
    /// True if the branches ran one after another, and nothing shows that they are independent.
    is_guess: bool,
}

impl<'a> GraphStage<'a> {
    fn certain(branches: Vec<Vec<&'a SpanNode>>) -> Self {
        GraphStage { branches, is_guess: false }
    }

    fn guessed(branches: Vec<Vec<&'a SpanNode>>) -> Self {
        GraphStage { branches, is_guess: true }
    }
}

/// Arranges a tree. Adds a step for the tools of each stage, and one for the gap before each fan-out.
pub(super) struct Arranger<'a> {
    pub(super) ordering: StepOrdering,
    pub(super) steps: &'a mut Vec<WorkflowStep>,
    /// The arrangement of the tools inside each step that combines several.
    pub(super) groups: Vec<GraphPart>,
}

impl Arranger<'_> {
    /// Returns the arrangement of nodes that run one after another.
    pub(super) fn sequence(&mut self, nodes: &[&SpanNode]) -> GraphPart {
        let mut parts = Vec::new();
        for node in nodes {
            self.append(node, &mut parts);
        }
        GraphPart::Sequence(parts)
    }

    /// Returns the arrangement of a root whose children are already split into stages.
    pub(super) fn in_stages(&mut self, root: &SpanNode, stages: Vec<Branches<'_>>) -> GraphPart {
        let mut parts = Vec::new();
        for branches in stages {
            self.append_stage(&GraphStage::certain(branches), &mut parts);
        }
        parts.extend(root.tail_step.map(GraphPart::Step));
        GraphPart::Sequence(parts)
    }

    /// Adds a step that was not recorded, and returns the part that refers to it.
    fn add_step(&mut self, step: WorkflowStep) -> GraphPart {
        self.steps.push(step);
        GraphPart::Step(self.steps.len() - 1)
    }

    /// Appends the parts of a node to a sequence.
    fn append(&mut self, node: &SpanNode, parts: &mut Vec<GraphPart>) {
        if let Some(step) = node.step {
            parts.push(GraphPart::Step(step));
        } else {
            for stage in stages(&node.children, self.ordering) {
                self.append_stage(&stage, parts);
            }
        }
        if let Some(tail_step) = node.tail_step {
            parts.push(GraphPart::Step(tail_step));
        }
    }

    /// Appends the parts of a stage to a sequence. A stage with several branches becomes a fan-out.
    fn append_stage(&mut self, stage: &GraphStage<'_>, parts: &mut Vec<GraphPart>) {
        if let [only_branch] = stage.branches.as_slice() {
            for node in only_branch {
                self.append(node, parts);
            }
            return;
        }

        let mut branch_parts = Vec::new();
        for branch in &stage.branches {
            branch_parts.push(self.sequence(branch));
        }
        let fan_out = GraphPart::FanOut(branch_parts);

        let has_only_tools = !stage.branches.iter().flatten().any(|node| node.has_call || node.is_run);
        if has_only_tools {
            if let Some(combined) = self.combine_parallel_tools(fan_out) {
                parts.push(combined);
            }
            return;
        }

        let (released_at, opening_delay) = release_time_and_delay(&stage.branches);
        self.set_lead_ins(stage, &fan_out, opening_delay);

        // The time before the release gets an empty step, with the role and the span of the fan-out's first step.
        let first_node = stage.branches[0][0];
        let WorkflowStep { role, span, .. } = self.steps[first_node.first];
        let gap =
            WorkflowStep { role, span, start: released_at, opens_guess: stage.is_guess, ..WorkflowStep::default() };
        parts.push(self.add_step(gap));
        parts.push(fan_out);
    }

    /// Records in the first step of each branch how long the branch needs before that step: the delay to open the
    /// branch's span, plus the time from there to the step.
    fn set_lead_ins(&mut self, stage: &GraphStage<'_>, fan_out: &GraphPart, opening_delay: Time) {
        for (nodes, part) in stage.branches.iter().zip(fan_out.parts()) {
            if let Some(&GraphPart::Step(index)) = part.parts().first() {
                let first_step = &mut self.steps[index];
                first_step.lead_in = Some(first_step.start - nodes[0].opened + opening_delay);
            }
        }
    }

    /// Combines a fan-out of tools into a single step, because tools need no slots. Returns `None` without any step.
    fn combine_parallel_tools(&mut self, fan_out: GraphPart) -> Option<GraphPart> {
        let tools = fan_out.steps(self.steps);
        let first_tool = tools.first()?;
        let longest_tool = tools.iter().max_by_key(|tool| tool.time)?;
        let start = tools.iter().map(|tool| tool.start).min()?;
        let end = fan_out.set_gaps(self.steps, start);

        let step = WorkflowStep {
            start,
            gap: Time::ZERO,
            span: first_tool.span,
            time: end - start,
            tools: tools.iter().map(|tool| tool.tools).sum(),
            failed: tools.iter().any(|tool| tool.failed),
            group: Some(self.groups.len()),
            ..*longest_tool
        };
        self.groups.push(fan_out);
        Some(self.add_step(step))
    }
}

/// Returns the time at which the program released the branches of a fan-out, and the delay that a branch needs to open.
///
/// The time before the release is spent once, not by each branch. The delay is measured on the branches that waited for
/// a slot, and is assumed for the first branches too.
fn release_time_and_delay(stage: &[Vec<&SpanNode>]) -> (Time, Time) {
    let branch_ends: BTreeSet<Time> = stage.iter().filter_map(|branch| branch.last()).map(|node| node.end).collect();
    let openings: Vec<Time> = stage.iter().filter_map(|branch| branch.first()).map(|node| node.opened).collect();

    let time_since_last_end = |opened: Time| branch_ends.range(..=opened).next_back().map(|&end| opened - end);
    let delay = openings.iter().copied().filter_map(time_since_last_end).min().unwrap_or_default();
    let first_opening = openings.iter().copied().min().unwrap_or_default();
    (first_opening - delay, delay)
}

/// Splits siblings into stages: by their graph steps if they have them, else by their overlaps and repetitions.
fn stages(children: &[SpanNode], ordering: StepOrdering) -> Vec<GraphStage<'_>> {
    let graph_steps = children.chunk_by(|a, b| a.graph_step == b.graph_step);
    let has_usable_graph_steps =
        children.is_sorted_by_key(|child| child.graph_step) && graph_steps.clone().all(is_graph_step);
    if has_usable_graph_steps {
        let branch_per_node = |nodes| GraphStage::certain(one_branch_each(nodes));
        return graph_steps.map(branch_per_node).collect();
    }

    // A block is a series of siblings that overlap. A sibling that ran alone is a block of its own.
    let blocks = blocks(children);
    let all_ran_alone = blocks.len() == children.len();
    if ordering == StepOrdering::Independent && all_ran_alone && may_be_independent(children) {
        return most_independent_stages(&children.iter().collect::<Vec<_>>());
    }

    let mut stages = Vec::new();
    // Consecutive siblings that ran alone are judged together, because they may repeat a role.
    for group in blocks.chunk_by(|a, b| a.len() == 1 && b.len() == 1) {
        if let [block] = group {
            stages.push(GraphStage::certain(branches(block)));
        } else {
            stages.extend(stages_of_row(group.iter().copied().flatten().collect(), ordering));
        }
    }
    stages
}

/// Puts each node in a branch of its own.
fn one_branch_each(nodes: &[SpanNode]) -> Vec<Vec<&SpanNode>> {
    nodes.iter().map(|node| vec![node]).collect()
}

/// Returns the stages of siblings that ran one after another. Repeated items become a guessed fan-out, unless the
/// recorded order is to be kept.
fn stages_of_row(row: Vec<&SpanNode>, ordering: StepOrdering) -> Vec<GraphStage<'_>> {
    if ordering == StepOrdering::AsRecorded {
        return vec![GraphStage::certain(vec![row])];
    }
    let stages = stretches(&row).into_iter().map(|stretch| match stretch {
        RowStretch::Unrelated(nodes) | RowStretch::Loop(nodes) => GraphStage::certain(vec![nodes.to_vec()]),
        RowStretch::Items(items) => GraphStage::guessed(items.iter().map(|nodes| nodes.to_vec()).collect()),
    });
    stages.collect()
}

/// Returns true if the nodes are the parallel nodes of one graph step. If the span of a node is missing, its calls
/// carry the node's graph step too, and must not be taken for parallel nodes.
fn is_graph_step(nodes: &[SpanNode]) -> bool {
    let are_separate_nodes =
        nodes.len() == 1 || nodes.iter().all(|node| node.is_run && !node.quotes_between(&nodes[0], node));
    nodes[0].graph_step.is_some() && are_separate_nodes
}

/// Returns false if the siblings are one conversation, or the calls and tools of one agent.
fn may_be_independent(children: &[SpanNode]) -> bool {
    let turns: Vec<Turn> = children.iter().filter_map(|child| child.turn).collect();
    let agent_turns: Vec<Turn> =
        children.iter().filter(|child| !child.is_tool).filter_map(|child| child.turn).collect();

    let is_agent = children.iter().any(|child| child.is_tool) && is_conversation(&agent_turns);
    let is_chat = is_conversation(&turns) && !are_numbered_one_time_speakers(children.iter());
    let is_ordered = is_agent || is_chat || is_call_and_its_tool(children) || are_cycles(children);
    children.iter().filter(|child| child.has_call).count() > 1 && !is_ordered
}

/// Returns true for exactly two siblings: a single step that is not a tool, and then a tool, which may run an agent.
fn is_call_and_its_tool(children: &[SpanNode]) -> bool {
    let [call, tool] = children else { return false };
    call.step.is_some() && !call.is_tool && tool.is_tool
}

/// Returns true for an agent's loop with a span around each cycle. Every child ends in a tool, except the last one,
/// which is the final answer.
fn are_cycles(children: &[SpanNode]) -> bool {
    let Some((answer, cycles)) = children.split_last() else { return false };
    answer.step.is_some() && answer.has_call && cycles.iter().all(|node| is_cycle(node, answer))
}

/// Returns true for a span that starts with a call like `answer`, and ends in a tool.
fn is_cycle(node: &SpanNode, answer: &SpanNode) -> bool {
    let [call, .., last] = node.children.as_slice() else { return false };
    !node.is_run && call.shape == answer.shape && last.is_tool
}

/// Returns true if numbered agents speak once each, such as `worker1` to `worker8`. Such agents may merely share a
/// history, without depending on each other.
fn are_numbered_one_time_speakers<'a>(nodes: impl Iterator<Item = &'a SpanNode>) -> bool {
    let mut speaker_count = 0;
    let mut roles = BTreeSet::new();
    let mut shapes = BTreeSet::new();
    for node in nodes {
        let Some(turn) = node.turn else { continue };
        speaker_count += 1;
        roles.insert(turn.role);
        shapes.insert(node.shape);
    }

    let each_speaks_once = roles.len() == speaker_count;
    // Shapes ignore the numbers in role names, so `worker1` and `worker2` have the same shape.
    let some_differ_only_in_number = shapes.len() < speaker_count;
    each_speaks_once && some_differ_only_in_number
}

/// Returns the stages of siblings that wait for each other only where the recording shows it.
fn most_independent_stages<'a>(row: &[&'a SpanNode]) -> Vec<GraphStage<'a>> {
    let is_one_piece = split_at_quotes(row).len() <= 1;
    if is_one_piece {
        return vec![GraphStage::guessed(independent_branches(row))];
    }

    let mut stages = Vec::new();
    for stretch in stretches(row) {
        match stretch {
            RowStretch::Items(items) => {
                stages.push(GraphStage::guessed(items.iter().map(|nodes| nodes.to_vec()).collect()));
            }
            RowStretch::Loop(nodes) | RowStretch::Unrelated(nodes) => {
                for piece in split_at_quotes(nodes) {
                    stages.push(GraphStage::guessed(independent_branches(piece)));
                }
            }
        }
    }
    stages
}

/// Cuts siblings into pieces. A new piece starts at each node that quotes a node of the current piece. A node without
/// calls, such as a tool, is a piece of its own.
fn split_at_quotes<'r, 'a>(row: &'r [&'a SpanNode]) -> Vec<&'r [&'a SpanNode]> {
    let mut pieces = Vec::new();
    let mut rest = row;
    while let [first, later @ ..] = rest {
        let joins_piece = |node: &SpanNode| first.has_call && node.has_call && !node.quotes_between(first, node);
        let length = 1 + later.iter().take_while(|node| joins_piece(node)).count();
        pieces.push(&rest[..length]);
        rest = &rest[length..];
    }
    pieces
}

/// Returns the branches of a stage in which every node is independent, except that a loop stays in sequence.
fn independent_branches<'a>(row: &[&'a SpanNode]) -> Vec<Vec<&'a SpanNode>> {
    let mut branches = Vec::new();
    for stretch in stretches(row) {
        match stretch {
            RowStretch::Loop(nodes) if is_evident_loop(nodes) => branches.push(nodes.to_vec()),
            RowStretch::Loop(nodes) | RowStretch::Unrelated(nodes) => {
                branches.extend(nodes.iter().map(|node| vec![*node]));
            }
            RowStretch::Items(items) => branches.extend(items.into_iter().flatten().map(|node| vec![*node])),
        }
    }
    branches
}

/// Returns true if a supposed loop has token counts to support it, and is not just numbered agents that speak once
/// each.
fn is_evident_loop(nodes: &[&SpanNode]) -> bool {
    nodes.iter().any(|node| node.turn.is_some()) && !are_numbered_one_time_speakers(nodes.iter().copied())
}
