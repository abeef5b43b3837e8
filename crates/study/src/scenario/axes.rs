//! Reads and checks the axes of a sweep. An axis is a path in the scenario with the values to try there, and a point is
//! one combination of values, with one value from each axis.

use std::collections::BTreeMap;

use crate::architecture::Registry;
use crate::problem::quantity::Unit;
use crate::problem::{Problem, Problems};
use crate::scenario::axis_values::{AUTO, values};
use crate::scenario::keys::{Expects, SCENARIO, distribution_at, expected_at};
use crate::scenario::resolver::file_at;
use crate::scenario::syntax::node::{Node, quoted};
use crate::scenario::syntax::path::{TEAM_SIZE, base_of_point, canonical, put};
use crate::scenario::{checks::check, syntax::typed_numbers};

/// The maximum number of points in a sweep.
pub const MAX_POINTS: usize = 10_000_000;
/// The maximum number of axes in a sweep.
const MAX_AXES: usize = 64;
/// This many values of a list are checked when the file is read. Each further value is checked when its point is made.
const CHECKED_AT_ONCE: usize = 100;

/// Axis of a sweep.
#[derive(Clone, Debug, PartialEq)]
pub struct Axis {
    /// Path of the value that varies.
    pub path: String,
    /// Name of its column: `agents` for the team size, else the path as written.
    pub label: String,
    /// Values, in the order given.
    pub values: Vec<Node>,
}

/// Expands the axes of a document that has passed [`check`](super::checks::check).
pub(super) fn axes(file: &str, root: &Node, registry: &Registry) -> Result<Vec<Axis>, Problems> {
    let mut problems = Problems::default();
    let mut axes: Vec<Axis> = Vec::new();
    let given = root.key("sweep").map_or(&[][..], Node::entries);
    if let Some((key, _)) = given.get(MAX_AXES) {
        let message = format!("{} axes", given.len());
        let expected = format!("at most {MAX_AXES}; a value that does not vary belongs at its own place");
        return Err(Problems::one(Problem::new("sweep", file, key.line, "sweep", message, &expected)));
    }

    for (key, node) in given {
        let mut report = |line: u32, code, message: String, expected: &str| {
            let path = format!("sweep.{}", key.name);
            problems.push(Problem::new(code, file_at(file, line), line, &path, message, expected));
        };
        let path = canonical(&key.name);
        let values = read_values(node, &path);

        if axes.iter().any(|axis| axis.path == path) {
            report(key.line, "sweep", format!("the axis {path} is given twice"), "");
            continue;
        }
        if path == "sweep" || path.starts_with("sweep.") {
            report(key.line, "path", "a sweep can't vary itself".to_owned(), "");
            continue;
        }
        if node.text() == Some(AUTO) && path != TEAM_SIZE {
            report(key.line, "sweep", "only the team size can be auto".to_owned(), "a range such as 1..16, or a list");
            continue;
        }

        let mut value_problems = Problems::default();
        let needs_workload = path.starts_with("workload");
        let document = base_of_point(root, needs_workload);
        for value in values_to_check(node, &values) {
            // A value is checked by putting it into a copy of the document.
            let mut point = document.clone();
            if let Err((at, why)) = put(&mut point, &path, value.clone()) {
                report(key.line, "path", format!("{} {why}", quoted(&at)), "the path of a value");
                break;
            }
            check_along_path(file, &point, &path, registry, &mut value_problems);
        }
        problems.append(value_problems);

        let label = if path == TEAM_SIZE { "agents".to_owned() } else { key.name.clone() };
        axes.push(Axis { path, label, values });
    }

    if let Some(problem) = check_point_count(file, root, &axes) {
        problems.push(problem);
    }
    problems.or(axes)
}

/// Checks the document `point`, and adds only the problems along the axis's `path` to `problems`. The rest is checked
/// when the whole point is made, because keys that are missing now may be filled in by then.
fn check_along_path(file: &str, point: &Node, path: &str, registry: &Registry, problems: &mut Problems) {
    let found = check::check_with(file, point, &SCENARIO, registry);
    for problem in found.list() {
        if shares_path_with_axis(&problem.path, path) {
            problems.push(problem.clone());
        }
    }
}

/// Returns a problem if the axes have too many combinations.
fn check_point_count(file: &str, root: &Node, axes: &[Axis]) -> Option<Problem> {
    let points = axes.iter().fold(1usize, |points, axis| points.saturating_mul(axis.values.len()));
    if points <= MAX_POINTS {
        return None;
    }

    let line = root.key("sweep").map_or(0, |sweep| sweep.line);
    let message = format!("{points} points");
    let expected = format!("at most {MAX_POINTS}");
    Some(Problem::new("sweep", file, line, "sweep", message, &expected))
}

/// Returns true if an axis is written as a range. A range is a text such as `1..8`, and any other axis is a list.
fn is_range(axis: &Node) -> bool {
    axis.text().is_some()
}

/// Returns the values of the axis at `path`, with numbers that were written as text converted.
fn read_values(node: &Node, path: &str) -> Vec<Node> {
    let mut values = values(node).unwrap_or_default();
    for value in values.iter_mut().filter(|value| value.number().is_none()) {
        typed_numbers::convert_at(value, &SCENARIO, path);
    }

    if !is_range(node) {
        spell_alike(path, &mut values);
    }
    values
}

/// Gives equal quantities, such as `60s` and `1m`, the spelling of the first, so that they are seen as one value.
fn spell_alike(path: &str, values: &mut [Node]) {
    let unit = match expected_at(path) {
        Some(Expects::Duration) => Some(Unit::Seconds),
        Some(Expects::Tokens) => Some(Unit::Tokens),
        _ => distribution_at(path),
    };
    let mut first_spellings = BTreeMap::new();
    for value in values {
        if let Some(amount) = unit.and_then(|unit| unit.read(&value.to_string()).ok()) {
            let kind = first_spellings.entry(amount.to_bits()).or_insert_with(|| value.kind.clone());
            value.kind.clone_from(kind);
        }
    }
}

/// Returns true if the path of a problem is a prefix of the path of an axis, or the other way round.
fn shares_path_with_axis(problem: &str, axis: &str) -> bool {
    problem.starts_with(axis) || axis.starts_with(problem)
}

/// Selects the values to check: both ends of a range, which are its extremes, or the start of a list.
fn values_to_check<'a>(node: &Node, values: &'a [Node]) -> Vec<&'a Node> {
    match values {
        [first, .., last] if is_range(node) => vec![first, last],
        _ => values.iter().take(CHECKED_AT_ONCE).collect(),
    }
}
