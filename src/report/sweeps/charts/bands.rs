//! The bands of a panel, which divide the gap between a law and the simulated curve among its causes.
//!
//! A speedup stack gives each cause, such as conflicts or a rate limit, its *part* of that gap. A negative part is a
//! *gain*, which a band cannot show.

use crate::experiment::causes::{Cause, SpeedupStack};
use crate::experiment::summary::shown_curve::{ShownCurve, ShownTeam};
use crate::report::render::chart::panel_chart::ChartBand;
use crate::report::render::chart::style::LOSS_SHADES;
use crate::report::sweeps::sweep_summary::stacks::{causes_of, part_of};
use crate::report::wording::causes;

/// A difference is visible if it is at least this share of the law's speedup for the largest team.
const MIN_VISIBLE_SHARE: f64 = 0.02;
/// The grey band is drawn beside named ones if it reaches this share of a visible difference.
const MIN_DRAWN_REST: f64 = 0.5;
/// A cause that has vanished at the largest size is still named if it once makes up this share of the widest gap.
const MIN_VANISHED_SHARE: f64 = 0.33;
/// There are no bands if the gains amount to this share of the gap or more.
const MAX_GAIN_SHARE: f64 = 0.05;

/// The speedup that one cause takes from each team of a curve.
struct Loss<'a> {
    cause: &'a Cause,
    amounts: Vec<f64>,
}

impl Loss<'_> {
    fn at_largest_size(&self) -> f64 {
        self.amounts[self.amounts.len() - 1]
    }

    /// Returns true if the tasks do not divide evenly among the agents. Too few tasks are a case of that.
    fn is_division(&self) -> bool {
        matches!(self.cause.kind.key, "whole_tasks" | "too_few_tasks")
    }
}

/// Returns the bands from the law down to the curve: the causes in the task graph, the smaller causes in grey, and the
/// other named causes with the largest last. There are none if the curve rises above the law, or if some cause helps it.
pub(super) fn bands(curve: &ShownCurve) -> Vec<ChartBand> {
    let Some(stack) = curve.stack() else { return Vec::new() };
    let visible = MIN_VISIBLE_SHARE * curve.largest().law;
    let is_above_law = curve.teams.iter().any(|team| team.speedup.estimate - team.law >= visible);
    if is_above_law || has_gains(stack) {
        return Vec::new();
    }

    let mut rest: Vec<f64> = curve.teams.iter().map(gap).collect();
    let notable = visible.max(MIN_VANISHED_SHARE * largest(&rest));
    let mut named = losses(curve, stack);
    named.retain(|loss| loss.at_largest_size() >= visible || largest(&loss.amounts) >= notable);
    named.truncate(LOSS_SHADES);
    for loss in &named {
        add(&mut rest, &loss.amounts, -1.0);
    }

    let mut ranks: Vec<Option<usize>> = [None].into_iter().chain((0..named.len()).rev().map(Some)).collect();
    ranks.sort_by_key(|rank| match rank.map(|rank| &named[rank]) {
        Some(loss) if loss.is_division() => 1,
        Some(loss) if loss.cause.is_about_tasks() => 0,
        _ => 2,
    });

    // At each team size, the next band starts where the previous band ends.
    let mut levels: Vec<f64> = curve.teams.iter().map(|team| team.law).collect();
    let mut bands = Vec::new();
    for rank in ranks {
        let amounts = rank.map_or(&rest, |rank| &named[rank].amounts);
        let sections = curve.teams.iter().zip(&levels).zip(amounts);
        let edges = sections.map(|((team, &level), amount)| (team.agents.into(), level, level - amount)).collect();
        add(&mut levels, amounts, -1.0);

        let is_beside_named = largest(&rest) >= MIN_DRAWN_REST * visible && !named.is_empty();
        let label = match rank {
            Some(rank) => causes::label(named[rank].cause),
            None if is_beside_named || rest[rest.len() - 1] >= visible => "other causes".to_owned(),
            None => continue,
        };
        bands.push(ChartBand { label, rank, edges });
    }
    bands
}

/// Returns the losses by their size for the largest team. Both kinds of uneven division count as the larger of the two.
fn losses<'a>(curve: &ShownCurve, stack: &'a SpeedupStack) -> Vec<Loss<'a>> {
    let mut losses: Vec<Loss<'a>> = Vec::new();
    for cause in causes_of(stack).into_iter().filter(|cause| !cause.is_other()) {
        let amounts = curve.teams.iter().map(|team| share(stack, team, cause) * gap(team)).collect();
        let loss = Loss { cause, amounts };
        match losses.iter_mut().find(|known| known.is_division() && loss.is_division()) {
            Some(known) => {
                if largest(&loss.amounts) > largest(&known.amounts) {
                    known.cause = cause;
                }
                add(&mut known.amounts, &loss.amounts, 1.0);
            }
            None => losses.push(loss),
        }
    }
    losses.sort_by(|a, b| b.at_largest_size().total_cmp(&a.at_largest_size()));
    losses
}

/// Adds `factor` times each amount to its total.
fn add(totals: &mut [f64], amounts: &[f64], factor: f64) {
    for (total, amount) in totals.iter_mut().zip(amounts) {
        *total += factor * amount;
    }
}

fn largest(amounts: &[f64]) -> f64 {
    amounts.iter().copied().fold(0.0, f64::max)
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
