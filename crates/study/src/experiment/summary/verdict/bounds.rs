//! The upper bounds on the speedups of a curve. They follow from the task graph and from the capacities that the agents
//! share, so they need no further runs.
//!
//! Batching, faster members or a smaller context can carry a team beyond a bound. Such a bound is dropped.

use crate::experiment::causes::{Capacity, Cause, NOTABLE, Usage};
use crate::experiment::summary::points::{PointStore, StoredPoint};
use crate::experiment::summary::verdict::JudgedTeam;
use crate::scaling::{Ranged, amdahl, bounds};

/// A team clearly exceeds a bound if the lower end of its interval is above the bound by this factor.
const CLEAR_EXCESS: f64 = 1.0 + NOTABLE / 2.0;
/// A smaller serial share is a rounding error.
pub(super) const NEGLIGIBLE_SERIAL_SHARE: f64 = 1e-9;

/// What sets a bound.
#[derive(Clone, Debug, PartialEq)]
pub enum BoundKind {
    /// The number of workers.
    TeamSize,
    /// Amdahl's or Gustafson's law.
    SerialShare,
    CriticalPath,
    Capacity(Cause),
}

impl BoundKind {
    pub fn key(&self) -> &'static str {
        match self {
            BoundKind::TeamSize => "team_size",
            BoundKind::SerialShare => "serial_share",
            BoundKind::CriticalPath => "critical_path",
            BoundKind::Capacity(cause) => cause.kind.key,
        }
    }
}

/// An upper bound on the speedup of one team.
#[derive(Clone, Debug)]
pub struct Bound {
    pub speedup: f64,
    pub kind: BoundKind,
}

/// A speedup that no team size exceeds.
#[derive(Clone, Debug)]
pub struct Limit {
    /// The interval has no width unless the limit rests on the runs.
    pub speedup: Ranged,
    pub kind: BoundKind,
}

enum Source {
    TeamSize,
    SerialShare,
    CriticalPath,
    Capacity(Capacity),
}

impl Source {
    fn kind(&self) -> BoundKind {
        match self {
            Source::TeamSize => BoundKind::TeamSize,
            Source::SerialShare => BoundKind::SerialShare,
            Source::CriticalPath => BoundKind::CriticalPath,
            Source::Capacity(capacity) => BoundKind::Capacity(capacity.cause.clone()),
        }
    }
}

/// The bounds that all teams of a curve respect.
pub(super) struct CurveBounds<'a> {
    store: &'a PointStore,
    /// Of equal bounds, the earlier one is named.
    sources: Vec<Source>,
    /// The least that any team of several agents uses.
    usage: Option<Usage>,
}

impl<'a> CurveBounds<'a> {
    /// `capacities` are those that the largest team shares.
    pub(super) fn new(store: &'a PointStore, teams: &[JudgedTeam], capacities: Vec<Capacity>) -> CurveBounds<'a> {
        let mut curve = CurveBounds { store, sources: Vec::new(), usage: least_usage(store, teams) };
        // The bounds are on the speedup over one agent.
        if teams.last().is_none_or(|team| team.law.is_none()) {
            return curve;
        }

        let mut sources = vec![Source::TeamSize];
        if teams.iter().all(|team| !store.points[team.point].has_tasks_beside_serial) {
            sources.push(Source::SerialShare);
        }
        sources.push(Source::CriticalPath);
        sources.extend(capacities.into_iter().map(Source::Capacity));

        sources.retain(|source| teams.iter().all(|team| team.speedup.low() <= CLEAR_EXCESS * curve.at(source, team)));
        curve.sources = sources;
        curve
    }

    /// Returns the speedup that one source allows a team, which may be infinite.
    fn at(&self, source: &Source, team: &JudgedTeam) -> f64 {
        let point = &self.store.points[team.point];
        let bound = match source {
            Source::TeamSize => Some(workers(point)),
            Source::SerialShare => team.law,
            Source::CriticalPath => Some(point.work_span),
            // The usage is that of teams, and one agent may need less.
            Source::Capacity(_) if team.agents == 1 => None,
            Source::Capacity(capacity) => self.usage.map(|usage| capacity.allows(usage, workers(point), point.alone_s)),
        };
        bound.filter(|bound| !bound.is_nan()).unwrap_or(f64::INFINITY)
    }

    pub(super) fn lowest_at(&self, team: &JudgedTeam) -> Option<Bound> {
        let (source, speedup) = self.lowest(|source| Some(self.at(source, team)))?;
        Some(Bound { speedup, kind: source.kind() })
    }

    /// Returns the lowest bound on teams of any size.
    pub(super) fn limit(&self, teams: &[JudgedTeam]) -> Option<Limit> {
        let (source, bound) = self.lowest(|source| self.at_any_size(source, teams))?;
        // A bound that is kept may still be exceeded a little.
        let estimate = teams.iter().map(|team| team.speedup.low()).fold(bound, f64::max);

        let largest = teams.last()?.speedup;
        let rests_on_runs = matches!(source, Source::Capacity(capacity) if capacity.depends_on_time());
        let margin = if rests_on_runs { estimate * largest.half_width / largest.estimate } else { 0.0 };
        let speedup = Ranged { estimate, low: (estimate - margin).max(0.0), high: estimate + margin };
        Some(Limit { speedup, kind: source.kind() })
    }

    pub(super) fn tightest_capacity(&self, teams: &[JudgedTeam]) -> Option<Bound> {
        let bounds = self.sources.iter().filter_map(|source| {
            let Source::Capacity(capacity) = source else { return None };
            let speedup = self.capacity_limit(capacity, self.usage?, teams);
            (!speedup.is_nan()).then(|| Bound { speedup, kind: source.kind() })
        });
        bounds.min_by(|a, b| a.speedup.total_cmp(&b.speedup))
    }

    /// Returns the source with the lowest finite `bound`, and that bound.
    fn lowest(&self, bound: impl Fn(&Source) -> Option<f64>) -> Option<(&Source, f64)> {
        let bounds = self.sources.iter().filter_map(|source| Some((source, bound(source)?)));
        bounds.filter(|(_, bound)| bound.is_finite()).reduce(|(source, lowest), (next, bound)| {
            if bounds::is_within(lowest, bound) { (source, lowest.min(bound)) } else { (next, bound) }
        })
    }

    fn at_any_size(&self, source: &Source, teams: &[JudgedTeam]) -> Option<f64> {
        let (largest, smaller) = teams.split_last()?;
        let point = &self.store.points[largest.point];
        match source {
            Source::CriticalPath if !point.is_scaled => Some(point.parallelism),
            Source::SerialShare if !point.is_scaled => amdahl_limit(point),
            Source::Capacity(capacity) => {
                let limit = self.capacity_limit(capacity, self.usage?, teams);
                // If the largest team needs clearly less than all others, still larger teams may need less again.
                let without_largest =
                    least_usage(self.store, smaller).map(|usage| self.capacity_limit(capacity, usage, teams));
                without_largest.is_none_or(|earlier| limit <= (1.0 + NOTABLE) * earlier).then_some(limit)
            }
            _ => None,
        }
    }

    /// Returns what a capacity allows any number of agents. Scaled work grows with that number, without end.
    fn capacity_limit(&self, capacity: &Capacity, usage: Usage, teams: &[JudgedTeam]) -> f64 {
        let point = &self.store.points[teams[teams.len() - 1].point];
        let longest_job = if point.is_scaled { f64::INFINITY } else { point.alone_s };
        let of_jobs = [point.alone_s, longest_job].map(|alone_s| capacity.allows(usage, f64::INFINITY, alone_s));
        of_jobs[0].max(of_jobs[1])
    }
}

fn workers(point: &StoredPoint) -> f64 {
    f64::from((point.agents - u32::from(point.has_lead)).max(1))
}

/// Returns the speedup of unlimited agents by Amdahl's law, which is one over the serial share.
fn amdahl_limit(point: &StoredPoint) -> Option<f64> {
    let parallel_fraction = amdahl::parallel_fraction(point.law_without_lead, point.agents.into());
    (parallel_fraction < 1.0 - NEGLIGIBLE_SERIAL_SHARE).then(|| 1.0 / (1.0 - parallel_fraction))
}

/// Returns the least usage among the teams of several agents.
fn least_usage(store: &PointStore, teams: &[JudgedTeam]) -> Option<Usage> {
    let usage = |team: &JudgedTeam| store.points[team.point].usage;
    let one_agent = teams.first().filter(|team| team.agents == 1).map(usage);
    let least = teams.iter().filter(|team| team.agents > 1).map(usage).reduce(Usage::min)?;
    Some(least.without_slowdown(one_agent))
}
