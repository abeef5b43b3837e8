//! A summary of a workflow in which equal branches and repeated turns appear once, with their number.

use std::collections::BTreeMap;
use std::fmt;

use super::step::{Part, Step, role_stem};

/// Most parts in a turn that is shown as repeated.
const MAX_PERIOD: usize = 8;

/// The form of a workflow, or of a part of it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Outline {
    /// A call in a role, without its number.
    Call(String),
    /// Tools.
    Tool,
    /// Parts that wait for each other.
    Sequence(Vec<Outline>),
    /// A part that runs several times in sequence.
    Repeat(usize, Box<Outline>),
    /// Independent branches: each kind with its number.
    FanOut(Vec<(usize, Outline)>),
}

impl Outline {
    /// Returns the outline of an arrangement; none without a call or a tool.
    pub(super) fn of(part: &Part, steps: &[Step], roles: &[String]) -> Option<Outline> {
        let inner = part.parts().iter().filter_map(|part| Outline::of(part, steps, roles));
        match part {
            Part::Step(index) if steps[*index].is_call => {
                Some(Outline::Call(role_stem(&roles[steps[*index].role]).to_owned()))
            }
            Part::Step(index) => (steps[*index].tools > 0).then_some(Outline::Tool),
            Part::Sequence(_) => Outline::sequence(fold_repeats(&inner.collect::<Vec<_>>())),
            Part::FanOut(_) => {
                let mut kinds: BTreeMap<Outline, usize> = BTreeMap::new();
                for branch in inner {
                    *kinds.entry(branch).or_default() += 1;
                }
                let mut kinds: Vec<_> = kinds.into_iter().map(|(branch, count)| (count, branch)).collect();
                kinds.sort_by_key(|(count, _)| std::cmp::Reverse(*count));
                (!kinds.is_empty()).then_some(Outline::FanOut(kinds))
            }
        }
    }

    fn sequence(mut parts: Vec<Outline>) -> Option<Outline> {
        if parts.len() > 1 { Some(Outline::Sequence(parts)) } else { parts.pop() }
    }

    /// Formats the outline as one term.
    fn grouped(&self) -> String {
        if matches!(self, Outline::Sequence(_) | Outline::Repeat(..)) { format!("({self})") } else { self.to_string() }
    }
}

/// Replaces each repetition with one part.
fn fold_repeats(mut rest: &[Outline]) -> Vec<Outline> {
    let mut parts = Vec::new();
    while !rest.is_empty() {
        let repeats = |period: usize| rest.chunks_exact(period).take_while(|turn| *turn == &rest[..period]).count();
        let found = (1..=MAX_PERIOD).map(|period| (period, repeats(period))).filter(|(_, count)| *count > 1);
        let (period, count) = found.rev().max_by_key(|(period, count)| period * count).unwrap_or((1, 1));
        if count == 1 {
            parts.push(rest[0].clone());
        } else {
            let turn = Outline::sequence(fold_repeats(&rest[..period]));
            parts.extend(turn.map(|turn| Outline::Repeat(count, Box::new(turn))));
        }
        rest = &rest[period * count..];
    }
    parts
}

/// Formats as in `planner → [8 × worker] → (writer → critic) 3 times`.
impl fmt::Display for Outline {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Outline::Call(role) => f.write_str(role),
            Outline::Tool => f.write_str("tool"),
            Outline::Sequence(parts) => {
                f.write_str(&parts.iter().map(Outline::to_string).collect::<Vec<_>>().join(" → "))
            }
            Outline::Repeat(count, turn) => write!(f, "{} {count} times", turn.grouped()),
            Outline::FanOut(kinds) => {
                let kind = |(count, branch): &(usize, Outline)| match count {
                    1 => branch.to_string(),
                    _ => format!("{count} × {}", branch.grouped()),
                };
                write!(f, "[{}]", kinds.iter().map(kind).collect::<Vec<_>>().join(" | "))
            }
        }
    }
}
