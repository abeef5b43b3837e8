//! A summary of a workflow in which equal branches and repeated parts appear once, with their number.

use std::collections::BTreeMap;
use std::fmt;

use super::step::{GraphPart, WorkflowStep, role_stem};

/// The most parts in a pattern that is shown as repeated.
const MAX_PERIOD: usize = 8;

/// The form of a workflow, or of a part of it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum GraphOutline {
    /// A call in a role, without its number.
    Call(String),
    /// A tool, or several tools that ran side by side.
    Tool,
    /// Parts that wait for each other.
    Sequence(Vec<GraphOutline>),
    /// A part that runs several times in sequence.
    Repeat(usize, Box<GraphOutline>),
    /// Independent branches: each kind with its number.
    FanOut(Vec<(usize, GraphOutline)>),
}

impl GraphOutline {
    /// Returns the outline of an arrangement, or `None` without a call or a tool.
    pub(super) fn of(part: &GraphPart, steps: &[WorkflowStep], roles: &[String]) -> Option<GraphOutline> {
        let inner_outlines = part.parts().iter().filter_map(|part| GraphOutline::of(part, steps, roles));
        match part {
            GraphPart::Step(index) if steps[*index].is_call => {
                Some(GraphOutline::Call(role_stem(&roles[steps[*index].role]).to_owned()))
            }
            GraphPart::Step(index) => (steps[*index].tools > 0).then_some(GraphOutline::Tool),
            GraphPart::Sequence(_) => GraphOutline::sequence(fold_repeats(&inner_outlines.collect::<Vec<_>>())),
            GraphPart::FanOut(_) => {
                let mut kinds: BTreeMap<GraphOutline, usize> = BTreeMap::new();
                for branch in inner_outlines {
                    *kinds.entry(branch).or_default() += 1;
                }
                let mut kinds: Vec<_> = kinds.into_iter().map(|(branch, count)| (count, branch)).collect();
                kinds.sort_by_key(|(count, _)| std::cmp::Reverse(*count));
                (!kinds.is_empty()).then_some(GraphOutline::FanOut(kinds))
            }
        }
    }

    fn sequence(mut parts: Vec<GraphOutline>) -> Option<GraphOutline> {
        if parts.len() > 1 { Some(GraphOutline::Sequence(parts)) } else { parts.pop() }
    }

    /// Formats the outline, in parentheses if it is a sequence or a repetition.
    fn grouped(&self) -> String {
        if matches!(self, GraphOutline::Sequence(_) | GraphOutline::Repeat(..)) {
            format!("({self})")
        } else {
            self.to_string()
        }
    }
}

/// Replaces each repetition with one part.
fn fold_repeats(mut rest: &[GraphOutline]) -> Vec<GraphOutline> {
    let mut parts = Vec::new();
    while !rest.is_empty() {
        let period = best_period(rest);
        let count = repeats(rest, period);
        if count == 1 {
            parts.push(rest[0].clone());
        } else {
            let pattern = GraphOutline::sequence(fold_repeats(&rest[..period]));
            parts.extend(pattern.map(|pattern| GraphOutline::Repeat(count, Box::new(pattern))));
        }
        rest = &rest[period * count..];
    }
    parts
}

/// Returns the length of the repeated pattern at the start of `parts`, or 1 if nothing repeats. The repetition that
/// covers the most parts wins, and on a tie the shortest pattern.
fn best_period(parts: &[GraphOutline]) -> usize {
    let mut best_period = 1;
    let mut most_covered = 0;
    for period in 1..=MAX_PERIOD {
        let count = repeats(parts, period);
        if count > 1 && period * count > most_covered {
            best_period = period;
            most_covered = period * count;
        }
    }
    best_period
}

/// Returns how often the first `period` parts occur in a row.
fn repeats(parts: &[GraphOutline], period: usize) -> usize {
    parts.chunks_exact(period).take_while(|pattern| *pattern == &parts[..period]).count()
}

/// Formats as in `planner → [8 × worker] → (writer → critic) 3 times`.
impl fmt::Display for GraphOutline {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            GraphOutline::Call(role) => f.write_str(role),
            GraphOutline::Tool => f.write_str("tool"),
            GraphOutline::Sequence(parts) => {
                f.write_str(&parts.iter().map(GraphOutline::to_string).collect::<Vec<_>>().join(" → "))
            }
            GraphOutline::Repeat(count, pattern) => write!(f, "{} {count} times", pattern.grouped()),
            GraphOutline::FanOut(kinds) => {
                let branches = kinds.iter().map(|(count, branch)| match count {
                    1 => branch.to_string(),
                    _ => format!("{count} × {}", branch.grouped()),
                });
                write!(f, "[{}]", branches.collect::<Vec<_>>().join(" | "))
            }
        }
    }
}
