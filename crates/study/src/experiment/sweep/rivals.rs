//! Finds the points of a sweep that compete with each other.
//!
//! An axis is either a choice of the user, such as the team size, or a condition of the job. Rivals are the points that
//! agree on all conditions.

use std::collections::BTreeMap;

use crate::experiment::advice::is_choice;
use crate::experiment::result::is_agents;
use crate::experiment::sweep::points::{PointValues, key_of};
use crate::scenario::{Axis, Node};

/// Returns true if an axis is a choice of the user rather than a condition.
pub(super) fn is_chosen(axis: &Axis) -> bool {
    is_agents(&axis.label) || is_choice(&axis.label)
}

/// Returns true if some points differ in a choice.
pub(super) fn has_choice(axes: &[Axis]) -> bool {
    axes.iter().any(|axis| is_chosen(axis) && axis.values.len() > 1)
}

/// Returns a key that is equal for the points under the same conditions.
pub(super) fn conditions_key<'v>(axes: &'v [Axis], values: impl Iterator<Item = &'v Node>) -> String {
    let conditions = axes.iter().zip(values).filter(|(axis, _)| !is_chosen(axis));
    key_of(&conditions.map(|(axis, value)| (axis.path.as_str(), value)).collect::<PointValues<'_>>())
}

/// Finds the rivals of a point.
pub(super) enum RivalIndex<'a> {
    /// The sweep has all combinations of the values on these axes.
    Grid(&'a [Axis]),
    /// The sweep has a list of points.
    Listed {
        /// For each point, the index of its group.
        group_of: Vec<usize>,
        /// The numbers of the points in each group of rivals.
        groups: Vec<Vec<usize>>,
    },
}

impl<'a> RivalIndex<'a> {
    pub(super) fn new(axes: &'a [Axis], listed: Option<&[Vec<Node>]>) -> RivalIndex<'a> {
        let Some(listed) = listed else { return RivalIndex::Grid(axes) };

        let mut group_by_conditions = BTreeMap::new();
        let mut group_of = Vec::new();
        let mut groups = Vec::<Vec<usize>>::new();
        for (number, values) in listed.iter().enumerate() {
            let group = *group_by_conditions.entry(conditions_key(axes, values.iter())).or_insert(groups.len());
            if group == groups.len() {
                groups.push(Vec::new());
            }
            groups[group].push(number);
            group_of.push(group);
        }
        RivalIndex::Listed { group_of, groups }
    }

    /// Returns the numbers of a point and its rivals, ascending.
    pub(super) fn group(&self, number: usize) -> Vec<usize> {
        match self {
            RivalIndex::Grid(axes) => group_in_grid(axes, number),
            RivalIndex::Listed { group_of, groups } => match group_of.get(number) {
                Some(&group) => groups[group].clone(),
                None => vec![number],
            },
        }
    }
}

/// Returns the numbers of a point and its rivals in a grid, ascending.
///
/// A point's number has one digit per axis, and the last axis is the least significant. Its rivals have any digit on
/// the axes that a user chooses, and the same digit on all others. With two team sizes on the first axis and three
/// values of a condition on the second, the group of point 4 is 1 and 4.
fn group_in_grid(axes: &[Axis], number: usize) -> Vec<usize> {
    let mut group = vec![0];
    let mut stride = 1;
    for axis in axes.iter().rev() {
        let radix = axis.values.len();
        let own_digit = number / stride % radix;
        let digits = if is_chosen(axis) { 0..radix } else { own_digit..own_digit + 1 };
        group = digits.flat_map(|digit| group.iter().map(move |lower_digits| digit * stride + lower_digits)).collect();
        stride *= radix;
    }
    group
}
