//! The team that a sweep advises before and after a change to its scenario, and what limits it, for `brooks check`.
//!
//! The recorded and the present runs become the rows of two sweeps, and the sweep's own adviser chooses among each. A
//! contest is a group of rows that compete under the same condition.

use std::cmp::Reverse;

use crate::experiment::advice::{Contest, Focus, Subject, SweepAdvice, group_rows, is_choice};
use crate::experiment::baseline::check::pairs;
use crate::experiment::baseline::{
    Alignment, CheckVerdict, Checked, ComparedRows, FAILED_REQUESTS, Grid, MetricOutcome, PointOutcome, RecordedPoint,
    UTILISATION, restore, restore_with_profiles,
};
use crate::experiment::causes::SweepSource;
use crate::experiment::replication::runner;
use crate::experiment::requests::{Bottleneck, Demand, Load, LongRunBudget, PoolTime, RequestMetric, RequestPoint};
use crate::experiment::result::{curve_of, is_agents, is_scaled_at};
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::verdict::{CauseRanking, FEW_CURVES};
use crate::experiment::sweep::label;
use crate::experiment::{PointResult, Sweep, SweepResult};
use crate::prediction::what_if::advise_rows;
use crate::scenario::{Node, ScenarioFile};
use crate::simulation::Scenario;

/// The advised team of one contest, before and now.
#[derive(Clone)]
pub struct BestTeam {
    /// The values that the competing points share; empty if all points compete.
    pub condition: String,
    pub before: PointOutcome,
    pub now: PointOutcome,
    /// Whether any point can be advised, before and now. If one side has none, it repeats the point of the other.
    pub is_advised: [bool; 2],
    /// The settings other than the size and the `slots` in which the two teams differ, before and now.
    pub choices: [String; 2],
    /// The pool or tool whose slots were chosen, with their number before and now. A number is `None` for no limit.
    pub slots: Option<(Bottleneck, [Option<u32>; 2])>,
    /// What now holds back the curve on which the advised team lies.
    pub ranking: Option<CauseRanking>,
}

impl BestTeam {
    pub fn has_moved(&self) -> bool {
        self.before.axes != self.now.axes
    }

    /// Returns true if a point could be advised only before the change, or only after it.
    pub fn is_one_sided(&self) -> bool {
        self.is_advised.contains(&false)
    }
}

/// How much arriving work a point can serve.
#[derive(Clone)]
pub struct Capacity {
    /// The most requests per minute.
    pub sustained: f64,
    /// The requests that arrive per minute.
    pub rate: f64,
    /// The resource that sets the capacity of a workflow. A stream has none.
    pub tightest: Option<Bottleneck>,
}

impl Capacity {
    fn new(scenario: &Scenario, row: &PointResult) -> Option<Capacity> {
        let load = row.load?;
        let rate = load.rate()?;
        let demands = Demand::all(scenario, PoolTime::UnderLoad);
        let tightest = Demand::tightest(&demands).map(|demand| demand.bottleneck.clone());
        Some(Capacity { sustained: load.sustained, rate, tightest })
    }
}

/// The capacity of one point, before and now.
#[derive(Clone)]
pub struct CapacityChange {
    pub point: PointOutcome,
    /// `None` if nothing limited the recorded version, or if it cannot be simulated again.
    pub before: Option<Capacity>,
    pub now: Capacity,
}

/// What a change has done to the advice and to the limits of a scenario. It is empty unless some point has changed.
#[derive(Clone, Default)]
pub struct CurveStudy {
    /// What a sweep advises in each contest in which some point has changed, the largest move first.
    pub advice: Vec<BestTeam>,
    /// The entries of `best_teams` in JSON. They are the `advice`, unless that has not moved but the best size within a
    /// single curve has. They are then the best size of each curve. Exact ties follow the order of the baseline.
    pub teams: Vec<BestTeam>,
    /// The cause that the change has made clearly larger, if there is one.
    pub grown_cause: Option<GrownCause>,
    /// The capacity of the point that was advised, or without advice that of the point that has changed most.
    pub capacity: Option<CapacityChange>,
}

/// A cause that costs the largest team of a curve a clearly larger share of its time than before.
#[derive(Clone)]
pub struct GrownCause {
    /// The name of the curve, if it is not the one of the first advised team.
    pub other_curve: Option<String>,
    /// The present ranking, reduced to that cause, or to two causes that hide each other.
    pub ranking: CauseRanking,
}

impl CurveStudy {
    /// `grid` holds the points that were simulated for `checked`.
    pub fn new(alignment: &Alignment<'_>, grid: &Grid, checked: &Checked) -> CurveStudy {
        if !checked.points.iter().any(|point| point.verdict.is_change()) {
            return CurveStudy::default();
        }
        let Some(comparison) = Comparison::new(alignment, grid, checked) else { return CurveStudy::default() };

        let file = alignment.file;
        // Neither votes nor work that grows with the team have a best team.
        let mut by_curve = Vec::new();
        let mut as_swept = None;
        let mut advice = if Subject::of(file) == Subject::Votes || file.is_scaled() {
            Vec::new()
        } else if file.workflow().is_some() {
            comparison.advise_workflow().unwrap_or_default()
        } else {
            by_curve = comparison.advise_teams(is_agents, TieOrder::Baseline);
            as_swept = Some(comparison.advise_teams(is_team_axis, TieOrder::Sweep));
            comparison.advise_teams(is_team_axis, TieOrder::Baseline)
        };
        sort_by_move(&mut advice);
        sort_by_move(&mut by_curve);

        let [has_advice_moved, has_curve_moved] =
            [&advice, &by_curve].map(|teams| teams.iter().any(|(team, _)| team.has_moved()));
        let mut teams = if has_curve_moved && !has_advice_moved { by_curve } else { advice.clone() };
        // As in a sweep, only a few curves are studied.
        for (team, row) in teams.iter_mut().take(FEW_CURVES).filter(|(team, _)| team.slots.is_none()) {
            team.ranking = comparison.ranking(*row);
        }

        let mut advice = as_swept.unwrap_or(advice);
        sort_by_move(&mut advice);
        let (former_row, grown_cause) = match advice.first() {
            Some((team, row)) => {
                let former_row = checked.points.iter().position(|point| point.axes == team.before.axes);
                let cause = team.slots.is_none().then(|| comparison.grown_cause(alignment, Some(*row), &teams));
                (former_row, cause.flatten())
            }
            None => (comparison.most_changed_row(), comparison.grown_cause(alignment, None, &teams)),
        };
        let [advice, teams] = [advice, teams].map(|teams| teams.into_iter().map(|(team, _)| team).collect());
        CurveStudy { advice, teams, grown_cause, capacity: former_row.and_then(|row| comparison.capacity_change(row)) }
    }
}

/// The order of the points, which decides between teams with the same figures.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TieOrder {
    /// Sorted by name.
    Baseline,
    /// As the scenario lists them.
    Sweep,
}

fn is_team_axis(path: &str) -> bool {
    is_agents(path) || is_choice(path)
}

/// Puts the team that has moved most first.
fn sort_by_move(teams: &mut [(BestTeam, usize)]) {
    teams.sort_by_key(|(team, _)| {
        Reverse((team.has_moved(), team.is_one_sided(), team.before.agents.abs_diff(team.now.agents)))
    });
}

/// The points of a check. All lists are in the order of the rows.
struct Comparison<'a> {
    file: &'a ScenarioFile,
    replications: u64,
    /// The scenario's goal. It has no source, because the recorded rows cannot be simulated again.
    focus: Focus,
    rows: ComparedRows,
    outcomes: &'a [PointOutcome],
    recorded_points: Vec<&'a RecordedPoint>,
    /// The present scenario of each point.
    scenarios: Vec<&'a Scenario>,
    /// The paths and values that select each point in the present scenario.
    settings: Vec<Settings>,
    /// The recorded version of a workflow or a stream, with the settings of each point in it, if it can be restored.
    earlier: Option<(ScenarioFile, Vec<Settings>)>,
}

type Settings = Vec<(String, Node)>;

impl<'a> Comparison<'a> {
    fn new(alignment: &'a Alignment<'_>, grid: &'a Grid, checked: &'a Checked) -> Option<Comparison<'a>> {
        let file = alignment.file;
        let recorded = alignment.stored;
        let pairs = pairs(recorded, grid);
        let mut rows = ComparedRows::of_check(recorded, grid, &checked.samples, &pairs);

        let points: Vec<&RecordedPoint> = pairs.iter().map(|&(index, _)| &recorded.points[index]).collect();
        let settings = settings_of(alignment, &points)?;
        let has_requests = file.workflow().is_some() || grid.has_arrivals(file);
        let restored = if has_requests { restore(alignment.stored, file) } else { None };
        let earlier = restored.and_then(|(earlier, earlier_grid)| {
            let settings = settings_of(&Alignment::new(&earlier, &earlier_grid, alignment.stored), &points)?;
            Some((earlier, settings))
        });

        let budget = LongRunBudget::for_one_of(points.len());
        for (row, &(_, grid_index)) in pairs.iter().enumerate() {
            let scenario = &Scenario { seed: checked.seed, ..grid.points[grid_index].scenario.clone() };
            let point = RequestPoint { file, settings: &borrowed(&settings[row]), scenario };
            let outcome = &checked.points[row];
            let before = &mut rows.before.rows[row];
            let now = &mut rows.now.rows[row];
            if now.has_requests() {
                point.add_load(now);
            }

            // If work arrives over time, both versions are measured as their sweeps would measure them.
            let repeatable = earlier.as_ref().filter(|_| points.len() > 1 && point.arrivals().is_some());
            if repeatable.is_some_and(|(file, settings)| repeat(file, &settings[row], before, budget).is_some()) {
                point.settle(now, budget, None);
                continue;
            }

            if file.workflow().is_some() {
                adopt_request_metrics(before, now, outcome, scenario);
            }
            before.load = if before.digest == now.digest { now.load } else { recorded_load(outcome) };
            before.batch_means = None;
            before.steadiness = None;
            before.is_extrapolated = None;
        }

        let mut focus = Sweep::new(file, recorded.replications).focus();
        focus.source = SweepSource::default();
        let replications = recorded.replications;
        let scenarios = pairs.iter().map(|&(_, grid_index)| &grid.points[grid_index].scenario).collect();
        Some(Comparison {
            file,
            replications,
            focus,
            rows,
            outcomes: &checked.points,
            recorded_points: points,
            scenarios,
            settings,
            earlier,
        })
    }

    /// Returns the best team of each contest, with its present row. Teams compete on the axes that are `is_chosen`.
    fn advise_teams(&self, is_chosen: fn(&str) -> bool, order: TieOrder) -> Vec<(BestTeam, usize)> {
        let [before, now] =
            [&self.rows.before, &self.rows.now].map(|sweep| SweepAdvice::new(sweep, &self.focus.with_overloads(sweep)));
        let conditions = self.axes_where(&|path| !is_chosen(path));
        let contests = group_rows(&self.rows.now, &conditions).into_iter().filter_map(|mut rows| {
            if order == TieOrder::Sweep {
                rows.sort_by_key(|&row| self.place_in_sweep(row));
            }
            let advised = [&before, &now].map(|advice| Some(advice.choose_in_order(&rows)?.team));
            self.best_team(&rows, advised)
        });
        contests.collect()
    }

    /// Returns the position of a row's value on each axis of the scenario. A value that is no longer listed comes last.
    fn place_in_sweep(&self, row: usize) -> Vec<usize> {
        let mut place = Vec::new();
        for axis in self.file.axes() {
            let value = self.settings[row].iter().find(|(path, _)| *path == axis.path).map(|(_, value)| label(value));
            place.push(axis.values.iter().position(|listed| Some(label(listed)) == value).unwrap_or(usize::MAX));
        }
        place
    }

    /// Like `advise_teams`, for the concurrency or the slots of a workflow.
    fn advise_workflow(&self) -> Option<Vec<(BestTeam, usize)>> {
        let advise = |file: &ScenarioFile, settings: &[Settings], rows: &SweepResult| -> Option<Vec<Contest>> {
            let points = settings.iter().map(|settings| axis_values(file, settings)).collect::<Option<_>>()?;
            advise_rows(file, &Sweep::new(file, self.replications).of_points(points), rows)
        };
        let by_earlier = self.earlier.as_ref().and_then(|(file, settings)| advise(file, settings, &self.rows.before));
        let before = by_earlier.or_else(|| advise(self.file, &self.settings, &self.rows.before))?;
        let now = advise(self.file, &self.settings, &self.rows.now)?;
        let contests = before.into_iter().zip(now);
        Some(contests.filter_map(|((_, before), (rows, now))| self.best_team(&rows, [before, now])).collect())
    }

    /// Describes a contest and its winners. Returns `None` if nothing was chosen, or if none of its points has changed.
    fn best_team(&self, rows: &[usize], advised: [Option<usize>; 2]) -> Option<(BestTeam, usize)> {
        let before = advised[0].or(advised[1])?;
        let now = advised[1].unwrap_or(before);
        let sweep = &self.rows.now;
        // Teams with different amounts of work do not compete.
        let is_scaled = is_scaled_at(&sweep.axes, &sweep.rows[now].axes) == Some(true);
        if is_scaled || rows.len() < 2 || !rows.iter().any(|&row| self.outcomes[row].verdict.is_change()) {
            return None;
        }

        let value = |row: usize, axis: usize| &sweep.rows[row].axes[axis];
        let axes = 0..sweep.axes.len();
        let is_constant = |axis: usize| (0..sweep.rows.len()).all(|row| value(row, axis) == value(now, axis));
        // As in a sweep's advice, the only architecture is not named as a condition.
        let is_shared = |&axis: &usize| {
            let is_only_architecture = sweep.axes[axis] == "architecture" && is_constant(axis);
            !is_only_architecture && rows.iter().all(|&row| value(row, axis) == value(now, axis))
        };
        let shared: Vec<usize> = axes.clone().filter(is_shared).collect();
        let mut differing: Vec<usize> = axes.clone().filter(|&axis| value(before, axis) != value(now, axis)).collect();

        // Of several pools, one whose advice has moved is named.
        let mut chosen_axes = differing.iter().copied().chain(axes.filter(|axis| !shared.contains(axis)));
        let pool = chosen_axes.find_map(|axis| Some((axis, Bottleneck::with_slots_at(&sweep.axes[axis])?)));
        let pool = pool.filter(|_| self.file.workflow().is_some());
        differing.retain(|axis| pool.as_ref().is_none_or(|(slot_axis, _)| slot_axis != axis));

        let team = BestTeam {
            condition: self.name(now, &shared),
            before: self.outcomes[before].clone(),
            now: self.outcomes[now].clone(),
            is_advised: advised.map(|row| row.is_some()),
            choices: [before, now].map(|row| self.name(row, &differing)),
            slots: pool.map(|(axis, owner)| (owner, [before, now].map(|row| value(row, axis).parse().ok()))),
            ranking: None,
        };
        Some((team, now))
    }

    fn axes_where(&self, is_wanted: &dyn Fn(&str) -> bool) -> Vec<usize> {
        let axes = &self.rows.now.axes;
        (0..axes.len()).filter(|&axis| is_wanted(&axes[axis])).collect()
    }

    /// Lists the values of a row on some axes, without its size.
    fn name(&self, row: usize, axes: &[usize]) -> String {
        let sweep = &self.rows.now;
        let paths: Vec<String> = axes.iter().map(|&axis| sweep.axes[axis].clone()).collect();
        let values: Vec<String> = axes.iter().map(|&axis| sweep.rows[row].axes[axis].clone()).collect();
        curve_of(&paths, &values)
    }

    /// Returns the rows of the curve on which a row lies.
    fn curve_with(&self, row: usize) -> Vec<usize> {
        let curves = group_rows(&self.rows.now, &self.axes_where(&|path| !is_agents(path)));
        curves.into_iter().find(|rows| rows.contains(&row)).unwrap_or_default()
    }

    /// Studies the present curve of a row as a sweep of that curve would.
    fn ranking(&self, row: usize) -> Option<CauseRanking> {
        self.rank_causes(self.file, &self.settings, &self.rows.now, &self.curve_with(row))
    }

    /// Ranks the causes of a `curve` of one version. `settings` select the rows of `all` in `file`.
    fn rank_causes(
        &self,
        file: &ScenarioFile,
        settings: &[Settings],
        all: &SweepResult,
        curve: &[usize],
    ) -> Option<CauseRanking> {
        // The rows have their recorded names, but further runs need the values in the file.
        let axis_name = |path: &str| {
            let axis = file.axes().iter().find(|axis| axis.path == path);
            axis.map_or(path, |axis| axis.label.as_str()).to_owned()
        };
        let rows = curve.iter().map(|&row| PointResult {
            axes: settings[row].iter().map(|(_, value)| label(value)).collect(),
            ..all.rows[row].clone()
        });
        let sweep = SweepResult {
            axes: settings[*curve.first()?].iter().map(|(path, _)| axis_name(path)).collect(),
            rows: rows.collect(),
            scaled: file.is_scaled(),
            ..all.clone()
        };

        let mut focus = self.focus.clone();
        focus.source = SweepSource::new(file);
        SweepSummary::new(&sweep, &focus, None).rank_first_curve().cloned()
    }

    /// Looks for a cause that has grown on the curve of the `advised` row. If no team on that curve is slower, looks at
    /// the curve that has changed most. `teams` may already have the present ranking.
    fn grown_cause(
        &self,
        alignment: &Alignment<'_>,
        advised: Option<usize>,
        teams: &[(BestTeam, usize)],
    ) -> Option<GrownCause> {
        let mut curves = advised.into_iter().chain(self.most_changed_row()).map(|row| self.curve_with(row));
        let curve = curves.find(|curve| curve.iter().any(|&row| self.is_slower(row)))?;

        let known = teams.iter().find(|(_, row)| curve.contains(row)).and_then(|(team, _)| team.ranking.clone());
        let now = known.or_else(|| self.ranking(curve[0]))?;
        let row = curve[now.row];
        if !self.is_slower(row) {
            return None;
        }
        let before = self.former_ranking(alignment, &curve, row).filter(|before| before.agents == now.agents)?;

        let is_other_curve = advised.is_some_and(|row| !curve.contains(&row));
        let other_curve = is_other_curve.then(|| curve_of(&self.rows.now.axes, &self.rows.now.rows[row].axes));
        let [former_time, time] = [&self.rows.before, &self.rows.now].map(|sweep| sweep.rows[row].makespan());
        let slowdown = time?.mean / former_time?.mean;
        Some(GrownCause { other_curve, ranking: now.grown_since(&before, slowdown)? })
    }

    /// Returns true if a row clearly takes longer, or is more overloaded.
    fn is_slower(&self, row: usize) -> bool {
        let outcome = &self.outcomes[row];
        let mut times = outcome.time().into_iter().chain(outcome.metric(UTILISATION));
        times.any(|time| time.verdict == CheckVerdict::Worse)
    }

    /// Ranks the causes of a curve in the recorded version. Returns `None` unless that version can be restored, and
    /// reproduces the recorded runs of `row`.
    fn former_ranking(&self, alignment: &Alignment<'_>, curve: &[usize], row: usize) -> Option<CauseRanking> {
        let (earlier, grid) = restore_with_profiles(alignment.stored, self.file)?;
        let settings = settings_of(&Alignment::new(&earlier, &grid, alignment.stored), &self.recorded_points)?;
        reproduce(&earlier, &borrowed(&settings[row]), &self.rows.before.rows[row])?;
        self.rank_causes(&earlier, &settings, &self.rows.before, curve)
    }

    /// Returns the row with the gravest verdict, and among those the one that moved most.
    fn most_changed_row(&self) -> Option<usize> {
        let movement = |row: usize| self.outcomes[row].most_moved().map_or(0.0, MetricOutcome::movement);
        (0..self.outcomes.len()).max_by(|&a, &b| {
            self.outcomes[a].verdict.cmp(&self.outcomes[b].verdict).then(movement(a).total_cmp(&movement(b)))
        })
    }

    /// Returns `None` unless work arrives over time, and something limits it.
    fn capacity_change(&self, row: usize) -> Option<CapacityChange> {
        let now = Capacity::new(self.scenarios[row], &self.rows.now.rows[row])?;
        let before = self.earlier.as_ref().and_then(|(earlier, settings)| {
            let (scenario, repeated) = reproduce(earlier, &borrowed(&settings[row]), &self.rows.before.rows[row])?;
            Capacity::new(&scenario, &repeated)
        });
        Some(CapacityChange { point: self.outcomes[row].clone(), before, now })
    }
}

/// Returns the settings that select each of the recorded `points` in the aligned scenario.
fn settings_of(alignment: &Alignment<'_>, points: &[&RecordedPoint]) -> Option<Vec<Settings>> {
    let owned = |(path, value): (&str, Node)| (path.to_owned(), value);
    points.iter().map(|point| Some(alignment.settings(point, 0)?.into_iter().map(owned).collect())).collect()
}

fn borrowed(settings: &[(String, Node)]) -> Vec<(&str, &Node)> {
    settings.iter().map(|(path, value)| (path.as_str(), value)).collect()
}

fn axis_values(file: &ScenarioFile, settings: &[(String, Node)]) -> Option<Vec<Node>> {
    let value_of = |axis: &str| settings.iter().find(|(path, _)| path == axis).map(|(_, value)| value.clone());
    file.axes().iter().map(|axis| value_of(&axis.path)).collect()
}

/// Repeats the runs of a `recorded` row in the earlier version of its scenario. Returns that version of the point, and
/// a row with all its figures and its load. Returns `None` if the runs turn out differently.
fn reproduce(
    earlier: &ScenarioFile,
    settings: &[(&str, &Node)],
    recorded: &PointResult,
) -> Option<(Scenario, PointResult)> {
    let scenario = earlier.at(settings).ok()?;
    let runs = runner::run(&[&scenario], recorded.runs as u64, &|_| ()).pop()?;
    if runs.digest != recorded.digest {
        return None;
    }

    let mut row = PointResult::from_sample(Vec::new(), "", &runs, None, &runs.work_of(&scenario));
    RequestPoint { file: earlier, settings, scenario: &scenario }.add_load(&mut row);
    Some((scenario, row))
}

/// Gives a `recorded` row all the figures of its runs, their load and their steady state. Returns `None`, and changes
/// nothing, if the runs cannot be reproduced.
fn repeat(
    earlier: &ScenarioFile,
    settings: &[(String, Node)],
    recorded: &mut PointResult,
    budget: LongRunBudget<'_>,
) -> Option<()> {
    let settings = &borrowed(settings);
    let (scenario, mut row) = reproduce(earlier, settings, recorded)?;
    RequestPoint { file: earlier, settings, scenario: &scenario }.settle(&mut row, budget, None);
    recorded.copy_findings_from(&row);
    recorded.metrics = row.metrics;
    recorded.incidents = row.incidents;
    Some(())
}

/// Gives both rows of a workflow the figures of requests that the check has compared. These may rest on further runs of
/// both versions. Otherwise a request that runs alone is taken to have changed as its run has.
fn adopt_request_metrics(before: &mut PointResult, now: &mut PointResult, outcome: &PointOutcome, scenario: &Scenario) {
    let ratio = before.makespan().zip(now.makespan()).map(|(before, now)| (*before, *now));
    if let Some((recorded, present)) = ratio {
        let factors =
            [(RequestMetric::Mean, recorded.mean / present.mean), (RequestMetric::P95, recorded.p90 / present.p90)];
        for (kind, factor) in factors {
            if let Some(time) = now.metric(kind.name()) {
                before.set_mean(kind.name(), factor * time.mean);
            }
        }
    }

    // A check compares failed requests as a share, but a row counts them.
    let requests = scenario.graph.script().map_or(1, |script| script.requests.len()) as f64;
    for compared in &outcome.metrics {
        let metric = compared.held.metric;
        let factor = if metric == FAILED_REQUESTS { requests } else { 1.0 };
        if let (Some(recorded), Some(present)) = (compared.recorded, compared.now) {
            before.set_mean(metric, factor * recorded);
            now.set_mean(metric, factor * present);
        }
    }
}

/// Returns the load of a recorded point, which a check knows only if either version is overloaded.
fn recorded_load(outcome: &PointOutcome) -> Option<Load> {
    let utilisation = outcome.metric(UTILISATION)?.recorded?;
    Some(Load { utilisation: Some(utilisation), sustained: f64::NAN, is_overloaded: utilisation >= 1.0 })
}
