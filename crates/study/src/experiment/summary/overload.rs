//! Finds the conditions of a sweep under which the teams fall furthest behind a stream of arriving work, and the team
//! size that would keep up.

use std::sync::OnceLock;

use crate::experiment::causes::SweepSource;
use crate::experiment::summary::points::{AxisRole, PointStore};

/// The worst overload in a sweep: the conditions under which even the best team falls furthest behind, and that team.
pub struct WorstOverload {
    /// The condition and the team's choices other than its size, each as `name value`.
    pub settings: Vec<String>,
    /// The load of the team, which is too high for the team to keep up.
    load: f64,
    source: SweepSource,
    /// The paths of the sweep's axes.
    axes: Vec<String>,
    /// The team's value on each axis.
    labels: Vec<String>,
    /// The result of `study`, in the form that the method `enough` describes.
    enough: OnceLock<Option<Result<u32, u32>>>,
}

impl WorstOverload {
    /// Returns `None` if each condition has a team that keeps up, or if no condition varies. The diagnosis of the sweep
    /// covers the second case.
    pub(super) fn new(store: &PointStore) -> Option<WorstOverload> {
        let conditions = store.varying(&[AxisRole::Condition]);
        if conditions.is_empty() {
            return None;
        }

        let groups = store.groups(&(0..store.points.len()).collect::<Vec<_>>(), &conditions);
        let best_per_condition = groups.iter().filter_map(|teams| least_overloaded(store, teams));
        let OverloadedTeam { point, load } = best_per_condition.max_by(|a, b| a.load.total_cmp(&b.load))?;

        let named_axes = store.varying(&[AxisRole::Condition, AxisRole::Architecture, AxisRole::Choice]);
        Some(WorstOverload {
            settings: store.settings(point, &named_axes),
            load: load.into(),
            source: store.source.clone(),
            axes: store.paths.clone(),
            labels: store.labels(point),
            enough: OnceLock::new(),
        })
    }

    /// Searches for a team size that keeps up by further simulations, on the first call only.
    pub(super) fn study(&self) {
        // The effort does not depend on the size of the sweep.
        let sweep_runs = 0;
        self.enough.get_or_init(|| {
            self.source.study((&self.axes, &self.labels), sweep_runs, |team| team.enough_agents(self.load))
        });
    }

    /// Returns `Ok` with a team size that keeps up, or `Err` with the largest size tried. Returns `None` if other sizes
    /// were not simulated.
    pub fn enough(&self) -> Option<Result<u32, u32>> {
        *self.enough.get()?
    }
}

struct OverloadedTeam {
    point: usize,
    load: f32,
}

/// Returns the team that comes closest to keeping up, or `None` if any team does keep up.
fn least_overloaded(store: &PointStore, teams: &[usize]) -> Option<OverloadedTeam> {
    let mut overloaded = Vec::new();
    for &point in teams {
        let load = store.points[point].overload?;
        overloaded.push(OverloadedTeam { point, load });
    }
    overloaded.into_iter().min_by(|a, b| a.load.total_cmp(&b.load))
}
