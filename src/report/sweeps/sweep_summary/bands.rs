//! The bands of a panel, which divide the gap between a law and the simulated curve among its causes.
//!
//! A speedup stack gives each cause, such as conflicts or a rate limit, its *part* of that gap. A negative part is a
//! *gain*, which a band cannot show.

use crate::experiment::causes::{Cause, SpeedupStack};
use crate::experiment::summary::shown_curve::{ShownCurve, ShownTeam};
use crate::report::render::chart::figure::FigureBand;
use crate::report::render::chart::style::GREY;
use crate::report::sweeps::sweep_summary::stacks::{causes_of, part_of};
use crate::report::wording::causes;

/// Common causes keep their colour in every figure. The other causes take the `SPARE_COLOURS` in turn.
const CAUSE_COLOURS: [(&str, usize); 8] = [
    ("batching", 8),
    ("beside_serial", 2),
    ("conflicts", 1),
    ("errors", 5),
    ("other", GREY),
    ("rate_limit", 6),
    ("rounds", 9),
    ("variance", 3),
];
const SPARE_COLOURS: [usize; 6] = [14, 18, 15, 13, 12, 4];
/// A difference is visible if it is at least this share of the law's speedup for the largest team.
pub(super) const MIN_VISIBLE_SHARE: f64 = 0.02;
/// There are no bands if the gains amount to this share of the gap or more.
const MAX_GAIN_SHARE: f64 = 0.05;

/// Returns a band for each visible cause, from the law down to the curve, the largest last. There are none if the curve
/// rises above the law, or if some cause helps it.
pub(super) fn bands(curve: &ShownCurve) -> Vec<FigureBand> {
    let Some(stack) = curve.stack() else { return Vec::new() };
    let visible = MIN_VISIBLE_SHARE * curve.largest().law;
    let is_above_law = curve.teams.iter().any(|team| team.speedup.estimate - team.law >= visible);
    if is_above_law || has_gains(stack) {
        return Vec::new();
    }

    // Causes that are too small to see become a part of `other`, which comes first.
    let other = Cause::other();
    let mut rest: Vec<f64> = curve.teams.iter().map(gap).collect();
    let mut parts = Vec::new();
    for cause in causes_of(stack).into_iter().rev().filter(|cause| !cause.is_other()) {
        let amounts: Vec<f64> = curve.teams.iter().map(|team| share(stack, team, cause) * gap(team)).collect();
        if amounts.iter().any(|&amount| amount >= visible) {
            for (remaining, amount) in rest.iter_mut().zip(&amounts) {
                *remaining -= amount;
            }
            parts.push((cause, amounts));
        }
    }
    parts.insert(0, (&other, rest));

    // At each team size, the next band starts where the previous band ends.
    let mut levels: Vec<f64> = curve.teams.iter().map(|team| team.law).collect();
    let mut spare_colours = SPARE_COLOURS.into_iter();
    let mut bands = Vec::new();
    for (cause, amounts) in parts {
        let mut edges = Vec::new();
        for ((team, level), amount) in curve.teams.iter().zip(&mut levels).zip(&amounts) {
            edges.push((f64::from(team.agents), *level, *level - amount));
            *level -= amount;
        }
        if amounts.iter().any(|&amount| amount >= visible) {
            let colour = fixed_colour(cause).or_else(|| spare_colours.next()).unwrap_or(GREY);
            bands.push(FigureBand { label: causes::label(cause), colour, edges });
        }
    }
    bands
}

fn gap(team: &ShownTeam) -> f64 {
    (team.law - team.speedup.estimate).max(0.0)
}

/// Returns true if the causes that make a team faster are too large to leave out. The unexplained rest does not count,
/// because it is mostly the noise of the runs.
fn has_gains(stack: &SpeedupStack) -> bool {
    let parts = stack.sizes.iter().flat_map(|size| &size.lost).filter(|(cause, _)| !cause.is_other());
    let gains: f64 = parts.map(|(_, part)| (-part).max(0.0)).sum();
    let gap: f64 = stack.sizes.iter().map(|size| size.law - size.speedup).sum();
    gains >= MAX_GAIN_SHARE * gap
}

/// Returns the share of a cause among the losses of a team. A team that the stack leaves out takes the shares of the
/// next larger one.
fn share(stack: &SpeedupStack, team: &ShownTeam, cause: &Cause) -> f64 {
    let Some(size) = stack.sizes.iter().find(|size| size.agents >= team.agents) else { return 0.0 };
    let losses: f64 = size.lost.iter().map(|(_, part)| part.max(0.0)).sum();
    if losses > 0.0 { part_of(size, cause).max(0.0) / losses } else { 0.0 }
}

fn fixed_colour(cause: &Cause) -> Option<usize> {
    CAUSE_COLOURS.iter().find(|(key, _)| *key == cause.kind.key).map(|(_, colour)| *colour)
}
