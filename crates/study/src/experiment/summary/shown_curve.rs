//! One curve of a sweep that the screen or the figure shows, with its speedup stack.
//!
//! A curve is the speedup of one kind of team over its sizes. The stack divides the gap between the scaling law and the
//! speedup among its causes.

use std::sync::OnceLock;

use crate::experiment::advice::Criterion;
use crate::experiment::causes::{SpeedupStack, StackPoint, StackSize, SweepSource, speedup_stack};
use crate::experiment::summary::law_line::LawLine;
use crate::experiment::summary::points::{AxisRole, PointStore};
use crate::scaling::Interval;

/// Teams that differ only in size.
pub struct ShownCurve {
    pub is_scaled: bool,
    pub architecture: String,
    /// True if the laws are applied to the workers, without the lead.
    pub has_lead: bool,
    /// The curve's values on the axes other than size, architecture and scaling, each as `name value`.
    pub settings: Vec<String>,
    /// The same axes as in `settings`, as pairs of the axis's path and the value.
    pub conditions: Vec<(String, String)>,
    pub parallel_fraction: f64,
    /// Ascending in size, and never empty.
    pub teams: Vec<ShownTeam>,
    /// For each team, its value on each axis of the sweep.
    pub(super) labels: Vec<Vec<String>>,
    /// The runs of the curve if none of its teams had stopped early, or 0 if they could not.
    planned_runs: u64,
    stack: OnceLock<Option<SpeedupStack>>,
}

/// One team size of a curve.
pub struct ShownTeam {
    /// The index of its row.
    pub point: usize,
    pub agents: u32,
    pub speedup: Interval,
    /// False for a single run, whose interval is only assumed.
    pub has_interval: bool,
    /// The speedup that Amdahl's or Gustafson's law predicts.
    pub law: f64,
    /// The highest speedup that the critical path of the job allows.
    pub work_span: f64,
    /// The mean cost in money, or in tokens if there are no prices.
    pub cost: Option<f64>,
    pub quality: Option<f64>,
    pub is_advised: bool,
}

impl ShownTeam {
    fn new(store: &PointStore, point: usize, criterion: &Criterion, is_advised: bool) -> Option<ShownTeam> {
        let stored = &store.points[point];
        let rule_inputs = stored.rule_inputs.as_ref();
        Some(ShownTeam {
            point,
            agents: stored.agents,
            speedup: stored.speedup?,
            has_interval: stored.scatter.runs > 1,
            law: stored.predicted?,
            work_span: stored.work_span,
            cost: rule_inputs.map(|rule_inputs| criterion.spend(rule_inputs)),
            quality: rule_inputs.and_then(|rule_inputs| Some(criterion.candidate(rule_inputs)?.quality)),
            is_advised: is_advised && !stored.is_open,
        })
    }
}

impl ShownCurve {
    /// `points` ascend in size, and all have a speedup and a prediction.
    pub(super) fn new(
        store: &PointStore,
        points: &[usize],
        criterion: &Criterion,
        advised: Option<usize>,
    ) -> ShownCurve {
        let teams: Vec<ShownTeam> = points
            .iter()
            .filter_map(|&point| ShownTeam::new(store, point, criterion, advised == Some(point)))
            .collect();
        let last = points[points.len() - 1];
        let has_lead = store.points[last].has_lead;
        let axes = store.varying(&[AxisRole::Choice, AxisRole::Condition]);

        ShownCurve {
            is_scaled: store.points[last].is_scaled,
            architecture: store.architecture(last).to_owned(),
            has_lead,
            settings: store.settings(last, &axes),
            conditions: axes
                .iter()
                .map(|&axis| (store.paths[axis].clone(), store.label(last, axis).to_owned()))
                .collect(),
            parallel_fraction: LawLine::new(store, points).map_or(f64::NAN, |line| line.parallel_fraction),
            teams,
            labels: points.iter().map(|&point| store.labels(point)).collect(),
            planned_runs: store.most_runs.unwrap_or(0) * points.len() as u64,
            stack: OnceLock::new(),
        }
    }

    pub fn largest(&self) -> &ShownTeam {
        &self.teams[self.teams.len() - 1]
    }

    /// Simulates the stack, on the first call only. `runs`, this curve's share of the sweep's runs, limits the effort.
    pub(super) fn study(&self, source: &SweepSource, axes: &[String], runs: u64) {
        // A large job needs only one run of each variant, so stopping early must not cost the stack its sizes.
        let runs = runs.max(self.planned_runs);
        self.stack.get_or_init(|| {
            source.study_teams((axes, &self.labels), runs, |subjects| {
                let teams = subjects.iter().zip(&self.teams);
                let points =
                    teams.map(|(&team, shown)| StackPoint { team, law: shown.law, speedup: shown.speedup.estimate });
                speedup_stack(&points.collect::<Vec<_>>())
            })
        });
    }

    /// Returns `None` if the stack was not simulated.
    pub fn stack(&self) -> Option<&SpeedupStack> {
        self.stack.get()?.as_ref()
    }

    /// Returns the stack of one point, if it is on this curve.
    pub fn stack_at(&self, point: usize) -> Option<&StackSize> {
        let team = self.teams.iter().find(|team| team.point == point)?;
        self.stack()?.sizes.iter().find(|size| size.agents == team.agents)
    }
}
