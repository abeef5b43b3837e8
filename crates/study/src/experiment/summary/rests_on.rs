//! Tests which assumptions the advice of a sweep rests on. Under one combination of conditions, the advised team and
//! its rivals are simulated again with changed assumptions.

use std::cmp::Reverse;
use std::sync::OnceLock;

use crate::experiment::advice::{Candidate, Criterion, Focus, TimeMetric};
use crate::experiment::causes::{ComparedTime, Robustness, SweepSource, WeakPoint, robustness};
use crate::experiment::result::evenly;
use crate::experiment::summary::best_teams::BestTeams;
use crate::experiment::summary::points::{AxisRole, PointStore};

/// The maximum number of rivals that are simulated again.
const MOST_RIVALS: usize = 32;

/// The advice under one combination of conditions, with all that is needed to test which assumptions it rests on.
pub struct RestsOn {
    /// The advised team, and then its rivals.
    pub teams: Vec<RivalTeam>,
    /// The conditions under which the team is advised, each as `name value`.
    pub conditions: Vec<String>,
    pub time: ComparedTime,
    source: SweepSource,
    /// The path of each axis.
    axes: Vec<String>,
    /// For each team, its value on each axis.
    labels: Vec<Vec<String>>,
    result: OnceLock<Option<Robustness>>,
}

/// A team that competes for the advice.
pub struct RivalTeam {
    pub point: usize,
    pub agents: u32,
    pub architecture: String,
    /// The team's settings other than size and architecture, each as `name value`.
    pub settings: Vec<String>,
}

impl RestsOn {
    /// Returns up to three cases to test. The first is the advice under the middle value of each condition. The others
    /// are the smallest and the largest advised team in the table `BestTeams::grid`. There are no cases if there is
    /// nothing to choose, or if the simulated times are corrected by recordings of real teams.
    pub(super) fn all(store: &PointStore, best: &BestTeams, criterion: &Criterion, focus: &Focus) -> Vec<RestsOn> {
        let conditions = store.varying(&[AxisRole::Condition]);
        let advised = best.advised.iter().map(|advice| advice.point);
        let Some(middle) = advised.min_by_key(|&point| store.distance_from_middle(point, conditions.iter().copied()))
        else {
            return Vec::new();
        };

        let mut in_grid: Vec<_> = best.advised.iter().filter(|advice| best.grid.holds(store, advice.point)).collect();
        // Among equally large teams, prefer the team with the highest value of the yardstick, such as the speedup.
        in_grid.sort_by(|a, b| b.value.total_cmp(&a.value));
        let grid_points = in_grid.iter().map(|advice| advice.point);
        let smallest = grid_points.clone().min_by_key(|&point| store.points[point].agents);
        // Unlike `max_by_key`, this takes the first of equally large teams.
        let largest = grid_points.min_by_key(|&point| Reverse(store.points[point].agents));

        let mut points = vec![middle];
        for point in [smallest, largest].into_iter().flatten() {
            if !points.contains(&point) {
                points.push(point);
            }
        }
        // The test applies the usual rule, which decides neither an open curve nor a choice within limits.
        points.retain(|&point| !store.points[point].is_open && focus.limits.is_empty());
        points.iter().filter_map(|&point| RestsOn::new(store, point, point == middle, criterion, focus)).collect()
    }

    /// Collects the rivals of an advised team. Away from the middle conditions, the only rivals are other sizes of the
    /// same kind, if the size varies.
    fn new(
        store: &PointStore,
        advised: usize,
        is_middle: bool,
        criterion: &Criterion,
        focus: &Focus,
    ) -> Option<RestsOn> {
        let conditions = store.varying(&[AxisRole::Condition]);
        let choices = store.varying(&[AxisRole::Choice]);
        let mut shared_axes = conditions.clone();
        let size_varies = !store.varying(&[AxisRole::Size]).is_empty();
        let compares_sizes_only = !is_middle && store.points[advised].agents > 1 && size_varies;
        if compares_sizes_only {
            shared_axes.extend(store.varying(&[AxisRole::Architecture, AxisRole::Choice]));
        }

        let rivals = find_rivals(store, criterion, advised, &shared_axes);
        let mut teams = Vec::new();
        for point in std::iter::once(advised).chain(rivals) {
            teams.push(RivalTeam {
                point,
                agents: store.points[point].agents,
                architecture: store.architecture(point).to_owned(),
                settings: store.settings(point, &choices),
            });
        }
        if teams.len() <= 1 || focus.has_corrections() {
            return None;
        }

        let time = if store.points[advised].is_scaled {
            ComparedTime::PerTask
        } else if focus.time() == TimeMetric::Response {
            ComparedTime::Response
        } else {
            ComparedTime::Job
        };
        Some(RestsOn {
            conditions: store.settings(advised, &conditions),
            time,
            source: store.source.clone(),
            axes: store.paths.clone(),
            labels: teams.iter().map(|team| store.labels(team.point)).collect(),
            teams,
            result: OnceLock::new(),
        })
    }

    /// Simulates the changed assumptions, on the first call only. `runs`, the number of runs in the sweep, limits the
    /// effort.
    pub(super) fn study(&self, runs: u64) {
        self.result.get_or_init(|| {
            self.source.study_teams((&self.axes, &self.labels), runs, |teams| robustness(teams, self.time))
        });
    }

    /// Returns `None` if the assumptions were not simulated.
    pub fn result(&self) -> Option<&Robustness> {
        self.result.get()?.as_ref()
    }

    /// Returns the changed assumptions under which the advised team loses time, the worst first.
    pub fn weak_points(&self) -> &[WeakPoint] {
        if let Some(Robustness::Studied { weak_points, .. }) = self.result() { weak_points } else { &[] }
    }

    /// Returns the time that is lost at the worst weak point, or 0 if there is none.
    pub fn worst_loss(&self) -> f64 {
        self.weak_points().first().map_or(0.0, |point| point.time_lost)
    }
}

/// Returns at most `MOST_RIVALS` other points that have the same values as `advised` on `shared_axes`.
fn find_rivals(store: &PointStore, criterion: &Criterion, advised: usize, shared_axes: &[usize]) -> Vec<usize> {
    let competitors = (0..store.points.len()).filter(|&point| {
        point != advised
            && store.points[point].is_scaled == store.points[advised].is_scaled
            && shared_axes.iter().all(|&axis| store.level(point, axis) == store.level(advised, axis))
    });
    // A team that loses calls is no alternative to one that loses none.
    let may_lose_calls = candidate(store, criterion, advised).is_some_and(|team| team.loses_calls);
    let competitors = competitors
        .filter(|&point| may_lose_calls || candidate(store, criterion, point).is_none_or(|team| !team.loses_calls));
    let (eligible, ineligible): (Vec<usize>, _) =
        competitors.partition(|&point| candidate(store, criterion, point).is_some_and(|team| team.is_eligible));

    // If the advised team is the only eligible one, the ineligible teams serve as rivals. The advised team must still
    // be tested, because it may fail under other assumptions.
    let rivals = if eligible.is_empty() { ineligible } else { eligible };
    evenly(rivals.len(), MOST_RIVALS).into_iter().map(|index| rivals[index]).collect()
}

fn candidate(store: &PointStore, criterion: &Criterion, point: usize) -> Option<Candidate> {
    criterion.candidate(store.points[point].rule_inputs.as_ref()?)
}
