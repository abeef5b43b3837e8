//! Divides the gap between a predicted and a measured speedup among its causes, by the team's time budget.
//!
//! A team that met the prediction would spend the time of one agent, plus the idle time that the serial tasks force on
//! it. Whatever a use of time exceeds this by is a loss. As shares of the team's time, the losses add up to
//! 1 - measured / predicted.

use crate::experiment::TimeShares;

/// A cause of lost speedup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Loss {
    Dependencies,
    /// Agents without a task while others finish theirs.
    Stragglers,
    Lead,
    Coordination,
    Conflicts,
    Rework,
    Queues,
    /// The same tasks take longer in a team, for example because calls read more.
    SlowerCalls,
    Unrecorded,
}

pub(crate) const LOSSES: usize = 9;

/// The losses in which idle time that a law predicts can appear, in the order in which it is taken from them.
const IDLE: [Loss; 4] = [Loss::Dependencies, Loss::Stragglers, Loss::Lead, Loss::Coordination];

impl Loss {
    /// All losses, in the order of their indices.
    pub(crate) const ALL: [Loss; LOSSES] = [
        Loss::Dependencies,
        Loss::Stragglers,
        Loss::Lead,
        Loss::Coordination,
        Loss::Conflicts,
        Loss::Rework,
        Loss::Queues,
        Loss::SlowerCalls,
        Loss::Unrecorded,
    ];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Loss::Dependencies => "dependencies",
            Loss::Stragglers => "stragglers",
            Loss::Lead => "waiting for lead",
            Loss::Coordination => "coordination",
            Loss::Conflicts => "conflicts",
            Loss::Rework => "rework",
            Loss::Queues => "queues",
            Loss::SlowerCalls => "slower calls",
            Loss::Unrecorded => "other waiting",
        }
    }
}

/// Sums the shares of a time budget by loss.
pub(super) fn time_by_loss(shares: &TimeShares) -> [f32; LOSSES] {
    let share = |loss: Loss| match loss {
        Loss::Dependencies => shares.cause("dependencies"),
        Loss::Stragglers => shares.cause("none") + shares.cause("barrier"),
        Loss::Lead => shares.cause("lead"),
        Loss::Coordination => shares.part("coordination") + shares.cause("messages"),
        Loss::Conflicts => shares.cause("lock"),
        Loss::Rework => shares.part("rework") + shares.part("lost") + shares.cause("down"),
        Loss::Queues => shares.part("service") + shares.cause("queue") + shares.cause("backoff"),
        Loss::SlowerCalls => shares.part("work"),
        Loss::Unrecorded => shares.cause("unknown"),
    };
    Loss::ALL.map(|loss| share(loss) as f32)
}

/// A team size on a curve.
#[derive(Clone, Copy)]
pub(super) struct TimedTeam {
    pub(super) agents: u32,
    pub(super) measured: f64,
    pub(super) predicted: Option<f64>,
    pub(super) has_conflicts: bool,
    pub(super) time: [f64; LOSSES],
}

/// Returns the speedup that a team loses to each cause. `alone` is the time budget of one agent, if it was run.
pub(super) fn divide_gap(team: &TimedTeam, alone: Option<&[f64; LOSSES]>) -> [f64; LOSSES] {
    let Some(predicted) = team.predicted.filter(|predicted| *predicted > team.measured) else { return [0.0; LOSSES] };
    let efficiency = team.measured / f64::from(team.agents);
    let only_work = Loss::ALL.map(|loss| f64::from(loss == Loss::SlowerCalls));
    let base = alone.unwrap_or(&only_work);
    let mut excess: [f64; LOSSES] = std::array::from_fn(|loss| (team.time[loss] - base[loss] * efficiency).max(0.0));
    let mut idle = (team.measured / predicted - efficiency).max(0.0);
    for loss in IDLE {
        let taken = idle.min(excess[loss as usize]);
        excess[loss as usize] -= taken;
        idle -= taken;
    }
    // One agent has no conflicts, so they explain the rework that it does not have.
    if team.has_conflicts && alone.is_some() {
        excess[Loss::Conflicts as usize] += std::mem::take(&mut excess[Loss::Rework as usize]);
    }
    let total: f64 = excess.iter().sum();
    excess.map(|share| if total > 0.0 { (predicted - team.measured) * share / total } else { 0.0 })
}

/// Like [`divide_gap`], where the same team was also run without conflicts. The difference between the two is then the
/// loss to conflicts, including the time in which agents wait for another's retry.
pub(super) fn divide_gap_beside(
    team: &TimedTeam,
    conflict_free: &TimedTeam,
    alone: Option<&[f64; LOSSES]>,
) -> [f64; LOSSES] {
    let reachable = team.predicted.map_or(0.0, |predicted| predicted.min(conflict_free.measured));
    if reachable <= team.measured {
        return divide_gap(team, alone);
    }
    let mut lost = divide_gap(conflict_free, alone);
    lost[Loss::Conflicts as usize] += reachable - team.measured;
    lost
}

/// Returns the largest of some losses, if there is any.
pub(super) fn largest_loss(lost: &[f64; LOSSES]) -> Option<Loss> {
    let occurring = Loss::ALL.into_iter().filter(|loss| lost[*loss as usize] > 0.0);
    occurring.max_by(|a, b| lost[*a as usize].total_cmp(&lost[*b as usize]))
}
