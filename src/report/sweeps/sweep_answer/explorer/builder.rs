//! Builds the data of the explorer from the answer to a sweep, and names its axes, teams and metrics.

use std::collections::{BTreeMap, BTreeSet};

use crate::experiment::advice::TimeMetric;
use crate::experiment::summary::verdict::LawVerdict;
use crate::prediction::answer::VerdictBasis;
use crate::problem::one_line;
use crate::report::render::chart::axis::scale_note;
use crate::report::render::chart::style::{colour_of, symbol};
use crate::report::sweeps::point_grid::{GridData, PointMark};
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::sweep_answer::explorer::columns::{Measure, PointColumns, SPEEDUP, TIME};
use crate::report::sweeps::sweep_answer::explorer::data::{
    AxisValue, ChartSteps, ConditionAxis, ExplorerData, Metric, Start, Step, Team, position,
};
use crate::report::sweeps::sweep_answer::explorer::grid::{ConditionRows, Grid, Levels};
use crate::report::sweeps::sweep_answer::explorer::limits::MeasureLimit;
use crate::report::sweeps::sweep_answer::explorer::rerun::RerunCommand;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::sweeps::verdict_table::proviso;
use crate::report::wording::conditions::{self, capitalised};
use crate::report::wording::{logged_load, team_names};

/// The axis that says whether the job grows with the team.
pub(super) const SCALING: &str = "scaling";

/// Words the advice on the rows of one curve of a workflow, given the advised row.
pub(crate) type CurveAdvice<'a> = &'a dyn Fn(&[usize], Option<usize>) -> String;

pub(super) struct Builder<'a> {
    pub(super) answer: &'a SweepAnswer<'a>,
    pub(super) grid: Grid,
    pub(super) values: PointColumns,
    /// `None` if the verdicts on the curves must not be shown.
    pub(super) basis: Option<VerdictBasis>,
    pub(super) workflow_advice: Option<CurveAdvice<'a>>,
    /// True if some row is marked as advised.
    pub(super) has_advice: bool,
    /// The mark of each row in the table of the screen. A row without a rival has none.
    pub(super) marks: Vec<PointMark>,
    pub(super) limits: Vec<MeasureLimit>,
    /// The advised rows, each with true if more runs cannot change the choice.
    advised: BTreeMap<usize, bool>,
    /// For an axis of conditions and a value on it, the short name of that value.
    value_names: BTreeMap<(usize, &'a str), String>,
}

impl<'a> Builder<'a> {
    /// Returns `None` if the sweep has no curves of whole jobs on a grid, or if no run finished.
    pub(super) fn new(
        answer: &'a SweepAnswer<'a>,
        points: GridData<'_>,
        workflow_advice: Option<CurveAdvice<'a>>,
    ) -> Option<Builder<'a>> {
        let view = &answer.view;
        let findings = answer.findings();
        let summary = answer.summary();
        if findings.focus.time() != TimeMetric::Makespan || summary.is_sampled || summary.completed == 0 {
            return None;
        }

        let grid = Grid::new(view)?;
        let mut value_names = BTreeMap::new();
        for levels in grid.axes.iter().chain([&grid.steps]) {
            let axis = levels.axes[0];
            let values = levels.examples.iter().map(|&row| view.sweep.rows[row].axes[axis].as_str());
            value_names.extend(values.map(|value| (axis, value)).zip(distinct_names(view, levels)));
        }

        let values = PointColumns::new(view, points.columns);
        Some(Builder {
            answer,
            grid,
            limits: MeasureLimit::all(view, &values),
            values,
            has_advice: points.marks.contains(&PointMark::Advised),
            marks: points.marks,
            workflow_advice,
            basis: findings.verdict_basis(),
            advised: findings.decision.advised.iter().map(|advice| (advice.row, advice.is_settled)).collect(),
            value_names,
        })
    }

    /// `command` repeats the whole sweep. `is_thinned` is true if the sweep has more conditions than these.
    pub(super) fn data(&self, command: Option<&str>, is_thinned: bool) -> ExplorerData {
        let view = self.view();
        let rerun = command.and_then(|command| RerunCommand::new(view, &self.grid, command));
        let mut conditions = Vec::new();
        for condition in &self.grid.conditions {
            let options = rerun.as_ref().map_or_default(|rerun| rerun.options(&condition.at));
            conditions.push(self.condition(condition, options));
        }

        let mut axes: Vec<ConditionAxis> = self.grid.axes.iter().map(|levels| self.axis(levels)).collect();
        let overview = self.overview(&mut axes, &mut conditions, is_thinned);
        ExplorerData {
            axes,
            x: self.steps(),
            teams: self.teams(),
            metrics: self.values.measures.iter().map(|measure| self.metric(measure)).collect(),
            start: Start { at: self.typical_condition(), metric: self.first_measure() },
            overview,
            conditions,
            limits: self.limits.iter().map(MeasureLimit::to_data).collect(),
            laws_note: self.basis.map_or_default(proviso).to_owned(),
            points_note: [
                logged_load::pale_points(self.answer.summary()),
                logged_load::smaller_teams(self.answer.summary()),
            ]
            .into_iter()
            .flatten()
            .collect::<Vec<_>>()
            .join(" "),
            rerun: rerun.map(RerunCommand::into_data),
        }
    }

    pub(super) fn view(&self) -> &'a SweepView<'a> {
        &self.answer.view
    }

    pub(super) fn limit_on(&self, measure: &Measure) -> Option<&MeasureLimit> {
        self.limits.iter().find(|limit| limit.key == measure.key)
    }

    pub(super) fn is_scaled(&self, condition: &ConditionRows) -> bool {
        self.answer.summary().is_scaled(condition.rows[0])
    }

    /// Returns the rows that the screen marks as advised.
    pub(super) fn advised(&self, condition: &ConditionRows) -> Vec<usize> {
        condition.rows.iter().copied().filter(|&row| self.marks[row] == PointMark::Advised).collect()
    }

    /// Returns the row among some that the advice is about, even if the screen does not mark it.
    pub(super) fn decided_row(&self, rows: &[usize]) -> Option<usize> {
        rows.iter().copied().find(|row| self.advised.contains_key(row))
    }

    pub(super) fn is_settled(&self, row: usize) -> bool {
        self.advised.get(&row) != Some(&false)
    }

    /// Returns the team whose curve a condition shows first: the one that is advised at the last step with any advice.
    pub(super) fn first_team(&self, condition: &ConditionRows) -> usize {
        let places = self.advised(condition).into_iter().map(|row| self.grid.place(row));
        let last_advised = places.max_by_key(|&(_, step)| step);
        let (team, _) = last_advised.unwrap_or(self.grid.place(condition.rows[0]));
        team
    }

    /// Returns the verdict on a curve, if the screen would show it.
    pub(super) fn verdict(&self, curve: &[Option<usize>]) -> Option<&'a LawVerdict> {
        if self.basis.is_none() || !self.view().is_along_agents() {
            return None;
        }
        let row = curve.iter().flatten().next()?;
        self.answer.summary().verdicts.of_row(*row).filter(|verdict| verdict.is_telling())
    }

    /// Returns the name of an axis in words.
    pub(super) fn axis_name(&self, axis: usize) -> String {
        if self.view().sweep.axes[axis] == SCALING {
            "work".to_owned()
        } else {
            conditions::name(self.view().axis_name(axis))
        }
    }

    fn value_name(&self, axis: usize, row: usize) -> &str {
        &self.value_names[&(axis, self.view().sweep.rows[row].axes[axis].as_str())]
    }

    /// Names the value of a row with its axis: `error rate 10 %`.
    pub(super) fn heading(&self, axis: usize, row: usize) -> String {
        let name = self.axis_name(axis);
        let value = self.value_name(axis, row);
        if self.view().sweep.axes[axis] == SCALING { format!("{value} {name}") } else { format!("{name} {value}") }
    }

    fn axis(&self, levels: &Levels) -> ConditionAxis {
        let axis = levels.axes[0];
        let sweep = self.view().sweep;
        let values = levels.examples.iter().map(|&row| AxisValue {
            id: sweep.rows[row].axes[axis].clone(),
            label: self.value_name(axis, row).to_owned(),
            heading: capitalised(&self.heading(axis, row)),
            tick: self.value_name(axis, row).to_owned(),
        });
        let label = capitalised(&self.axis_name(axis));
        ConditionAxis { id: sweep.axes[axis].clone(), label, values: values.collect() }
    }

    fn steps(&self) -> ChartSteps {
        let view = self.view();
        let axis = self.grid.steps.axes[0];
        let values = self.grid.steps.examples.iter().map(|&row| Step {
            at: position(self.grid.range.share(view.x(row).unwrap_or(0.0))),
            label: self.value_name(axis, row).to_owned(),
            title: capitalised(&view.label(row, &[axis])),
        });
        let label = capitalised(&self.axis_name(axis));
        let scale = scale_note(self.grid.range);
        ChartSteps { caption: format!("{label}{scale}"), label, values: values.collect() }
    }

    pub(super) fn team_name(&self, team: usize) -> String {
        let view = self.view();
        let row = self.grid.teams.examples[team];
        if self.grid.teams.axes.is_empty() && view.terms().is_workflow {
            if view.terms().is_pool { "the pool" } else { "the workflow" }.to_owned()
        } else if self.grid.teams.axes.is_empty() {
            one_line(team_names::short_name(view.sweep.architecture(&view.sweep.rows[row]), &[])).into_owned()
        } else {
            view.label(row, &self.grid.teams.axes)
        }
    }

    fn teams(&self) -> Vec<Team> {
        let styles = self.view().styles(&self.grid.teams.examples, &self.grid.teams.axes);
        let mut teams = Vec::new();
        for (team, style) in styles.into_iter().enumerate() {
            let label = self.team_name(team);
            teams.push(Team { id: label.clone(), label, colour: colour_of(style), symbol: symbol(style) });
        }
        teams
    }

    fn metric(&self, measure: &Measure) -> Metric {
        let rows = &self.view().sweep.rows;
        let mut notes = Vec::new();
        if (0..rows.len()).any(|row| measure.interval(row).is_some()) {
            notes.push("The band is the 95 % interval of the chosen curve.");
        }
        if rows.iter().any(|row| row.completed < row.runs) {
            notes.push("Some runs of a hollow point did not finish.");
        }
        if measure.key == SPEEDUP && self.has_different_baselines() {
            notes.push("Each curve's speedup is over its own baseline, so compare curves by time.");
        }

        let has_laws = measure.key == SPEEDUP;
        Metric {
            id: measure.key,
            label: measure.label.clone(),
            column: measure.column,
            has_laws,
            note: notes.join(" "),
        }
    }

    /// Returns true if the curves of some condition have baselines that take clearly different times.
    fn has_different_baselines(&self) -> bool {
        self.grid.conditions.iter().any(|condition| {
            let last_rows = condition.curves.iter().filter_map(|curve| *curve.last()?);
            self.answer.summary().baselines_differ(last_rows)
        })
    }

    /// Returns the index of the measure that the chart shows first: what the scenario asks about, or else one with a
    /// limit, or else the speedup if it compares the curves, or else the time.
    pub(super) fn first_measure(&self) -> usize {
        let view = self.view();
        let asked = if view.has_extra_metric() { "metric" } else { view.metric.as_str() };
        let usual = if view.is_along_agents() && !self.has_different_baselines() { SPEEDUP } else { TIME };
        let index_of = |key: &str| self.values.measures.iter().position(|measure| measure.key == key);
        let limited = self.limits.first().and_then(|limit| index_of(limit.key));
        index_of(&view.metric).or(index_of(asked)).or(limited).or(index_of(usual)).or(index_of(TIME)).unwrap_or(0)
    }

    /// Returns the condition of the curve that represents the sweep, or else the middle of each axis.
    fn typical_condition(&self) -> Vec<usize> {
        match self.answer.summary().typical_verdict() {
            Some(verdict) => self.grid.condition_of(verdict.last_point()),
            None => self.grid.axes.iter().map(|axis| axis.count() / 2).collect(),
        }
    }
}

/// Names the values of an axis. Probabilities become percentages, unless two of them would then read the same.
fn distinct_names(view: &SweepView<'_>, levels: &Levels) -> Vec<String> {
    let axis = levels.axes[0];
    let exact: Vec<String> = levels.examples.iter().map(|&row| conditions::value_name(view.sweep, row, axis)).collect();
    let rounded: Vec<String> = exact.iter().map(|value| conditions::value(view.axis_name(axis), value)).collect();
    if rounded.iter().collect::<BTreeSet<_>>().len() == rounded.len() {
        rounded
    } else {
        exact.iter().map(|value| one_line(value).into_owned()).collect()
    }
}
