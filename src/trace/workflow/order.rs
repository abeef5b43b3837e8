//! Arrangement of the span tree in sequences and fan-outs. The children of each span become stages, which wait for each
//! other; a stage has independent branches.

use std::collections::BTreeSet;

use super::conversation::{Turn, is_conversation};
use super::overlap::{blocks, branches};
use super::repetition::{RowStretch, stretches};
use super::step::{GraphPart, WorkflowStep};
use super::tree::SpanNode;
use crate::engine::Time;

/// How to read spans that ran one after another, since their times cannot show whether they had to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OrderReading {
    /// A repeated role is a fan-out, unless it is a conversation or a tool loop.
    Likely,
    /// Only overlaps and graph steps show independence.
    AsRecorded,
    /// Everything but conversations is independent.
    Independent,
}

type GraphStage<'a> = Vec<Vec<&'a SpanNode>>;

/// Returns the arrangement of a tree. Adds a step for the tools of each stage, and one for the gap before each fan-out.
pub(super) fn arrange(root: &SpanNode, reading: OrderReading, steps: &mut Vec<WorkflowStep>) -> GraphPart {
    sequence(&[root], reading, steps)
}

fn sequence(nodes: &[&SpanNode], reading: OrderReading, steps: &mut Vec<WorkflowStep>) -> GraphPart {
    let mut parts = Vec::new();
    for node in nodes {
        append(node, reading, steps, &mut parts);
    }
    GraphPart::Sequence(parts)
}

fn append(node: &SpanNode, reading: OrderReading, steps: &mut Vec<WorkflowStep>, parts: &mut Vec<GraphPart>) {
    if let Some(step) = node.step {
        return parts.push(GraphPart::Step(step));
    }
    for stage in stages(&node.children, reading) {
        if let [branch] = stage.as_slice() {
            for node in branch {
                append(node, reading, steps, parts);
            }
            continue;
        }
        let fan_out = GraphPart::FanOut(stage.iter().map(|branch| sequence(branch, reading, steps)).collect());
        if stage.iter().flatten().any(|node| node.has_call) {
            let mut first = &fan_out;
            while let Some(inner) = first.parts().first() {
                first = inner;
            }
            let role = first.steps(steps).first().map_or(0, |step| step.role);
            parts.extend([GraphPart::Step(steps.len()), fan_out]);
            steps.push(WorkflowStep { role, start: released(&stage), ..WorkflowStep::default() });
        } else if let Some(tools) = fan_out.steps(steps).into_iter().reduce(side_by_side) {
            parts.push(GraphPart::Step(steps.len()));
            steps.push(tools);
        }
    }
}

/// Returns one step for two tools, as tools need no slots of their own.
fn side_by_side(a: WorkflowStep, b: WorkflowStep) -> WorkflowStep {
    let start = a.start.min(b.start);
    WorkflowStep {
        start,
        time: a.end().max(b.end()) - start,
        tools: a.tools + b.tools,
        failed: a.failed || b.failed,
        ..a
    }
}

/// Returns when the program released the branches of a fan-out. The time before that is spent once, not by each branch.
/// What the branches that waited for a slot needed to open, the first ones needed too.
fn released(stage: &GraphStage<'_>) -> Time {
    let ends: BTreeSet<Time> = stage.iter().filter_map(|branch| Some(branch.last()?.end)).collect();
    let opened = stage.iter().filter_map(|branch| Some(branch.first()?.opened));
    let delay = opened.clone().filter_map(|opened| Some(opened - *ends.range(..=opened).next_back()?)).min();
    opened.min().unwrap_or_default() - delay.unwrap_or_default()
}

fn stages(children: &[SpanNode], reading: OrderReading) -> Vec<GraphStage<'_>> {
    if children.iter().all(|child| child.graph_step.is_some()) && children.is_sorted_by_key(|child| child.graph_step) {
        let steps = children.chunk_by(|a, b| a.graph_step == b.graph_step);
        return steps.map(|nodes| nodes.iter().map(|node| vec![node]).collect()).collect();
    }
    let blocks = blocks(children);
    if reading == OrderReading::Independent && blocks.len() == children.len() && may_be_independent(children) {
        return vec![independent(children)];
    }
    let mut stages = Vec::new();
    for group in blocks.chunk_by(|a, b| a.len() == 1 && b.len() == 1) {
        if let [block] = group {
            stages.push(branches(block));
            continue;
        }
        let row: Vec<&SpanNode> = group.iter().copied().flatten().collect();
        if reading == OrderReading::AsRecorded {
            stages.push(vec![row]);
            continue;
        }
        stages.extend(stretches(&row).iter().map(|stretch| match stretch {
            RowStretch::Unrelated(nodes) | RowStretch::Loop(nodes) => vec![nodes.to_vec()],
            RowStretch::Items(items) => items.iter().map(|nodes| nodes.to_vec()).collect(),
        }));
    }
    stages
}

/// Returns false if the siblings are one conversation, or the calls and tools of one agent.
fn may_be_independent(children: &[SpanNode]) -> bool {
    let turns: Vec<Turn> = children.iter().filter_map(|child| child.turn).collect();
    let own_calls = children.iter().filter(|child| !child.is_tool);
    let is_agent = children.iter().any(|child| child.is_tool)
        && is_conversation(&own_calls.filter_map(|child| child.turn).collect::<Vec<_>>());
    let is_chat = is_conversation(&turns) && !is_roll_call(children.iter());
    children.iter().filter(|child| child.has_call).count() > 1 && !is_agent && !is_chat
}

/// Returns true if numbered agents speak once each, such as `worker1` to `worker8`. They may only share a history.
fn is_roll_call<'a>(nodes: impl Iterator<Item = &'a SpanNode>) -> bool {
    let speakers: Vec<_> = nodes.filter_map(|node| Some((node.turn?.role, node.shape))).collect();
    let (roles, shapes): (BTreeSet<_>, BTreeSet<_>) = speakers.iter().copied().unzip();
    roles.len() == speakers.len() && shapes.len() < speakers.len()
}

/// Returns one stage in which only loops stay in sequence.
fn independent(children: &[SpanNode]) -> GraphStage<'_> {
    let row: Vec<&SpanNode> = children.iter().collect();
    let mut stage = Vec::new();
    for stretch in stretches(&row) {
        match stretch {
            RowStretch::Loop(nodes)
                if nodes.iter().any(|node| node.turn.is_some()) && !is_roll_call(nodes.iter().copied()) =>
            {
                stage.push(nodes.to_vec());
            }
            RowStretch::Loop(nodes) | RowStretch::Unrelated(nodes) => {
                stage.extend(nodes.iter().map(|node| vec![*node]));
            }
            RowStretch::Items(items) => stage.extend(items.into_iter().flatten().map(|node| vec![*node])),
        }
    }
    stage
}
