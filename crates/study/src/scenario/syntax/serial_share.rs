//! `workload.amdahl.serial`, which is short for `parallel_fraction` with `free: after`.
//!
//! The key is rewritten wherever it enters a document, so that columns, baselines and all other code see only the long
//! form. An invalid value stays as it is, for the checker to report.

use crate::scenario::axis_values;
use crate::scenario::keys::SCENARIO;
use crate::scenario::syntax::node::{Node, NodeKey, NodeKind};
use crate::scenario::syntax::typed_numbers;

const AMDAHL: &str = "workload.amdahl";
pub(super) const SERIAL: &str = "workload.amdahl.serial";
pub(super) const PARALLEL: &str = "workload.amdahl.parallel_fraction";
const FREE: &str = "workload.amdahl.free";

/// Returns 1 minus a share, or `None` if the value is not a share.
pub(super) fn complement(share: &Node) -> Option<Node> {
    let mut share = share.clone();
    typed_numbers::convert_at(&mut share, &SCENARIO, PARALLEL);
    let number = share.number().filter(|number| (0.0..=1.0).contains(number))?;
    // Rounding to 12 decimals makes 1 - 0.9 equal to a written 0.1.
    let rest = ((1.0 - number) * 1e12).round() / 1e12;
    share.kind = if rest.fract() > 0.0 { NodeKind::Float(rest) } else { NodeKind::Int(rest as i128) };
    Some(share)
}

/// Removes the keys that a new value of `serial` replaces.
pub(super) fn remove_long_form(root: &mut Node) {
    root.remove(AMDAHL, &|key| matches!(key, "parallel_fraction" | "free"));
}

/// Rewrites the key in the workload. A stated `free` stays.
pub(in crate::scenario) fn expand_key(root: &mut Node) {
    let Some(fraction) = root.get(SERIAL).and_then(complement) else { return };
    let keys = root.get(AMDAHL).map_or(&[][..], Node::entries);
    if keys.iter().filter(|(key, _)| matches!(key.name.as_str(), "serial" | "parallel_fraction")).count() > 1 {
        return;
    }

    root.remove(AMDAHL, &|key| key == "serial");
    let after = Node { kind: NodeKind::Text("after".to_owned()), ..fraction };
    set(root, PARALLEL, fraction);
    if root.get(FREE).is_none() {
        set(root, FREE, after);
    }
}

/// Rewrites an axis over the key, whose path must be complete.
pub(in crate::scenario) fn expand_axis(root: &mut Node) {
    let Some(sweep) = root.key("sweep") else { return };
    let Some((key, shares)) = sweep.entries().iter().find(|(key, _)| key.name == SERIAL) else { return };
    let (Some(fractions), Some(_)) = (complements(shares), root.get(PARALLEL)) else { return };

    // An axis from the command line has no line. It replaces the long form, as a setting does.
    let is_typed = key.line == 0;
    let expanded = (NodeKey { name: PARALLEL.to_owned(), ..*key }, Node { kind: fractions, ..*shares });
    let mut axes = Vec::new();
    for axis @ (other, _) in sweep.entries() {
        if other.name == SERIAL {
            axes.push(expanded.clone());
        } else if !is_typed || other.name != PARALLEL {
            axes.push(axis.clone());
        }
    }

    let after = Node { kind: NodeKind::Text("after".to_owned()), ..*shares };
    let sweep = Node { kind: NodeKind::Map(axes), ..*sweep };
    set(root, "sweep", sweep);
    if is_typed || root.get(FREE).is_none() {
        set(root, FREE, after);
    }
}

/// Returns 1 minus the values of an axis. A range without a step stays one, because a design samples between its ends.
fn complements(shares: &Node) -> Option<NodeKind> {
    if let Some((low, high)) = shares.text().and_then(axis_values::ends_without_step) {
        // In `5..20%`, the unit holds for both ends and for the step of 1.
        let is_percent = high.trim().ends_with('%');
        let low = if is_percent { &format!("{}%", low.trim().trim_end_matches('%')) } else { low };
        let step = if is_percent { " by 0.01" } else { "" };
        let [high, low] = [low, high].map(|end| complement(&Node::from(end.trim())));
        return Some(NodeKind::Text(format!("{}..{}{step}", low?, high?)));
    }
    axis_values::values(shares).ok()?.iter().map(complement).collect::<Option<_>>().map(NodeKind::List)
}

fn set(root: &mut Node, path: &str, value: Node) {
    let set = root.set(path, value);
    debug_assert!(set.is_ok(), "the section is a map");
}
