//! Searches the sizes between and beyond the rows of a finished sweep.
//!
//! The teams that support the advice become ordinary rows. Each curve gets the sizes that were chosen under its own
//! condition.

use std::collections::BTreeSet;

use crate::experiment::advice::{AdviceGoal, Focus, SweepAdvice, group_rows};
use crate::experiment::causes::SweepSource;
use crate::experiment::result::{PointResult, SweepResult, curve_of, is_agents};
use crate::experiment::size_search::curve_limits::CurveLimits;
use crate::experiment::size_search::driver::{Growth, SizeSearch, Trials};
use crate::experiment::size_search::steps::{TriedSize, TriedTeams};
use crate::experiment::size_search::trade_off::TradeOff;
use crate::experiment::size_search::within_limits::{LimitStanding, LimitedChoice, LimitedContest, question_within};
use crate::experiment::sweep::{FurtherPoints, Sweep, settings_of};
use crate::experiment::variant::Variant;
use crate::scenario::{Node, ScenarioFile};

/// The final rows of a sweep: its planned points, and the teams that its search has added.
pub struct SearchedSweep {
    pub table: SweepResult,
    pub focus: Focus,

    pub outcome: SearchOutcome,
}

/// What a search has found besides further teams. Indices refer to the rows of its table.
#[derive(Default)]
pub struct SearchOutcome {
    /// The rows that the search has added; `None` if there was no search.
    pub added: Option<Vec<usize>>,
    /// True if the table skips sizes, and the search has covered them under every condition that has a best size.
    pub covers_gaps: bool,
    pub open: Vec<OpenContest>,
    /// The selection under each condition, if the sweep has a deadline or a budget.
    pub limited: Vec<LimitedContest>,
    /// One for each row if the sweep has a deadline or a budget, and otherwise none.
    pub standings: Vec<LimitStanding>,
    /// The rows of the conditions under which the largest size that a search may try is still gaining.
    pub(crate) cut_off: Vec<usize>,
}

/// A condition under which no size is best.
pub struct OpenContest {
    /// The competing rows.
    pub rows: Vec<usize>,
    /// A row on the curve of the trade-off.
    pub row: usize,
    pub trade_off: TradeOff,
}

impl SearchedSweep {
    /// Completes the planned rows of a sweep. It searches if the sizes are open or there is a deadline or a budget,
    /// unless the `stored` teams of an earlier search make that unnecessary. With measurements, it adds their sizes.
    pub fn new(sweep: SweepResult, focus: &Focus, stored: Option<Vec<PointResult>>) -> SearchedSweep {
        if focus.measured.is_some() {
            return SearchedSweep::with_measured_sizes(sweep, focus, stored);
        }

        // The runs behind a choice within limits are not stored, so that selection is repeated.
        let needs_search = !focus.limits.is_empty() || (focus.has_open_sizes && stored.is_none());
        if needs_search && let Some(searched) = SearchedSweep::search(&sweep, focus) {
            return searched;
        }

        match stored {
            Some(added) => SearchedSweep::join(&sweep, focus, added, Vec::new()),
            None => SearchedSweep { table: sweep, focus: focus.clone(), outcome: SearchOutcome::default() },
        }
    }

    /// Adds the teams that were measured, but not planned. They are simulated unless they are `stored`.
    fn with_measured_sizes(mut table: SweepResult, focus: &Focus, stored: Option<Vec<PointResult>>) -> SearchedSweep {
        // Further teams would not be scaled to a real run as the rows are.
        let file = if focus.subject.real_run().is_some() { None } else { focus.source.scenario() };
        let simulate = || Some(focus.measured.as_ref()?.missing_rows(&table, file?));
        let found = stored.or_else(simulate).unwrap_or_default();

        let mut outcome = SearchOutcome::default();
        if !found.is_empty() {
            table.rows.extend_from_slice(&found);
            sort_like_grid(&mut table);
            outcome.added = Some((0..table.rows.len()).filter(|&row| table.rows[row].is_among(&found)).collect());
        }
        SearchedSweep { table, focus: focus.clone(), outcome }
    }

    /// Runs the search. Returns `None` if the scenario is not available, or refuses a size of the grid.
    pub(crate) fn search(sweep: &SweepResult, focus: &Focus) -> Option<SearchedSweep> {
        let scenario = focus.source.scenario()?;
        // Stated sizes are not searched, but a deadline or a budget still chooses among them.
        let file = if focus.has_open_sizes { scenario.with_auto_sizes().ok()? } else { scenario.clone() };
        let grid = if sweep.axes.is_empty() && focus.has_open_sizes {
            let runs = (sweep.rows.first()?.runs as u64).max(1);
            Sweep::continuing(&file, focus, runs).run(&|_| ()).ok()?
        } else {
            sweep.clone()
        };

        let mut trials = SweepTrials::new(&file, grid, focus)?;
        let mut added = Vec::new();
        let mut selections = Vec::new();
        for condition in 0..trials.condition_count {
            let sizes = if focus.limits.is_empty() {
                trials.of_condition(condition).search()
            } else {
                let (sizes, selection) = trials.of_condition(condition).select_within_limits()?;
                selections.push(selection);
                sizes
            };
            let rows = trials.rows_of(condition).into_iter().map(|row| &trials.tried.rows[row]);
            added.extend(rows.filter(|row| sizes.contains(&row.agents)).cloned());
        }
        Some(SearchedSweep::join(sweep, focus, added, selections))
    }

    /// Adds those of the `found` teams that the sweep lacks.
    fn join(
        sweep: &SweepResult,
        focus: &Focus,
        mut found: Vec<PointResult>,
        selections: Vec<LimitedChoice>,
    ) -> SearchedSweep {
        let mut focus = focus.clone();
        let mut table = sweep.clone();
        let mut grid: Vec<u32> = sweep.rows.iter().map(|row| row.agents).collect();
        found.retain(|team| !team.is_among(&sweep.rows));
        if sweep.axes.is_empty() && !found.is_empty() {
            // The sweep has planned only one team, and the search has run the whole grid.
            table.axes = SearchedSweep::axes(sweep);
            for row in &mut table.rows {
                row.axes = vec![row.agents.to_string()];
            }
            let file = focus.source.scenario().and_then(|file| file.with_auto_sizes().ok());
            grid = file.as_ref().map_or_else(|| found.iter().map(|row| row.agents).collect(), ScenarioFile::size_grid);
            focus.source = file.as_ref().map_or_default(SweepSource::new);
        }

        focus.searched_sizes = found.iter().map(|row| row.agents).filter(|size| !grid.contains(size)).collect();
        if !found.is_empty() {
            table.rows.extend(found);
            sort_like_grid(&mut table);
        }
        let added = (0..table.rows.len()).filter(|&row| !table.rows[row].is_among(&sweep.rows)).collect();

        let mut searched = SearchedSweep { table, focus, outcome: SearchOutcome::default() };
        searched.conclude(&SizeSearch::new(grid.into_iter()), selections);
        searched.outcome.added = Some(added);
        searched
    }

    /// Fills in the outcome, and tells the focus which rows are open and which must not be advised. Without
    /// `selections`, all this follows from the table, so a stored table gives the same answer.
    fn conclude(&mut self, search: &SizeSearch, selections: Vec<LimitedChoice>) {
        let Some(file) = self.focus.source.scenario() else { return };
        let Some(mut trials) = SweepTrials::new(file, self.table.clone(), &self.focus) else { return };
        let rows = &self.table.rows;
        let mut outcome = SearchOutcome::default();
        let mut ruled_out = Vec::new();

        if selections.is_empty() {
            for condition in 0..trials.condition_count {
                let competing_rows = trials.rows_of(condition);
                match search.growth(&trials.of_condition(condition)) {
                    Growth::Ended => {}
                    Growth::Next(_) | Growth::CutOff => outcome.cut_off.extend(competing_rows),
                    Growth::Open(trade_off) => {
                        // Programs still get a team for an open curve, which is the best on the grid.
                        let added_sizes = &self.focus.searched_sizes;
                        ruled_out.extend(competing_rows.iter().filter(|&&row| added_sizes.contains(&rows[row].agents)));
                        let row = trials.curves[trade_off.curve].row;
                        outcome.open.push(OpenContest { rows: competing_rows, row, trade_off: *trade_off });
                    }
                }
            }
        }
        for (condition, choice) in selections.into_iter().enumerate() {
            let LimitedChoice { selection, size_with_exact_times, .. } = choice;
            let competing_rows = trials.rows_of(condition);
            let curves: Vec<&SearchedCurve> = trials.curves_of(condition).collect();
            outcome.standings.resize(rows.len(), LimitStanding::default());
            for (variant, curve) in curves.iter().enumerate() {
                for row in curve.rows() {
                    outcome.standings[row] = LimitStanding::new(&selection.result, variant, &rows[row]);
                }
            }

            let advised = match &selection.open {
                // A budget that leaves the curve open does not change the team that programs get.
                Some(open) => curves[open.trade_off.curve].row_at(search.grid_end),
                None => selection.advised_team().and_then(|(variant, size)| curves[variant].row_at(size)),
            };
            ruled_out.extend(competing_rows.iter().filter(|&&row| Some(row) != advised));

            if let Some(open) = &selection.open {
                let row = curves[open.trade_off.curve].row;
                outcome.open.push(OpenContest { rows: competing_rows.clone(), row, trade_off: open.trade_off.clone() });
            }
            let is_searched = self.focus.has_open_sizes;
            outcome.limited.push(LimitedContest {
                rows: competing_rows,
                selection,
                is_searched,
                size_with_exact_times,
            });
        }

        let has_best_size = outcome.open.len() < trials.condition_count;
        outcome.covers_gaps =
            self.focus.has_open_sizes && has_best_size && outcome.cut_off.is_empty() && skips_sizes(&self.table);
        let open_rows = outcome.open.iter().flat_map(|contest| &contest.rows);
        self.focus.open_rows = open_rows.map(|&row| rows[row].axes.clone()).collect();
        self.focus.ruled_out_rows = ruled_out.into_iter().map(|row: usize| rows[row].axes.clone()).collect();
        self.outcome = outcome;
    }

    /// Returns the axes of the teams that a search adds to `sweep`.
    pub fn axes(sweep: &SweepResult) -> Vec<String> {
        if sweep.axes.is_empty() { vec!["agents".to_owned()] } else { sweep.axes.clone() }
    }
}

impl SearchOutcome {
    /// Returns the outcome of a search that has only added these rows.
    pub fn with_added(added: Option<Vec<usize>>) -> SearchOutcome {
        SearchOutcome { added, ..SearchOutcome::default() }
    }

    /// Returns the trade-off that replaces the advice under the condition of a row.
    pub fn open_at(&self, row: usize) -> Option<&OpenContest> {
        self.open.iter().find(|contest| contest.rows.contains(&row))
    }

    pub fn limited_at(&self, row: usize) -> Option<&LimitedContest> {
        self.limited.iter().find(|contest| contest.rows.contains(&row))
    }
}

fn skips_sizes(table: &SweepResult) -> bool {
    let sizes: BTreeSet<u32> = table.rows.iter().map(|row| row.agents).collect();
    sizes.iter().max().is_some_and(|&largest| largest as usize > sizes.len())
}

/// Orders rows as a sweep over all their sizes would.
fn sort_like_grid(table: &mut SweepResult) {
    let labels: Vec<Vec<String>> = table.rows.iter().map(|row| row.axes.clone()).collect();
    let axes = &table.axes;
    table.rows.sort_by_key(|row| {
        let mut levels = Vec::new();
        for (axis, path) in axes.iter().enumerate() {
            let first_use = labels.iter().position(|other| other[axis] == row.axes[axis]);
            levels.push(if is_agents(path) { Some(row.agents as usize) } else { first_use });
        }
        levels
    });
}

/// One kind of team under one condition.
struct SearchedCurve {
    /// The index of one of its rows.
    row: usize,
    /// The settings of that row.
    settings: Vec<(String, Node)>,
    /// The index of its condition.
    condition: usize,
    /// The runs of a new team. They are those of the best team of the grid, which adaptive runs may have extended.
    runs: u64,
    /// Each tried size with its row; `None` if the scenario refuses that team.
    sizes: Vec<(u32, Option<usize>)>,
}

/// Runs the teams of a search as further points of a sweep. It leaves out the jobs that grow with the team.
struct SweepTrials<'a> {
    file: &'a ScenarioFile,
    focus: Focus,
    /// The rows of the grid, and then the new teams in the order of their trial.
    tried: SweepResult,
    grid_sizes: BTreeSet<u32>,
    /// The fewest runs of a row of the grid.
    grid_runs: u64,
    /// True if all rows have the same fixed number of runs, which a doubling may not need.
    has_equal_runs: bool,
    curves: Vec<SearchedCurve>,
    condition_count: usize,
    points: FurtherPoints<'a>,
}

impl<'a> SweepTrials<'a> {
    fn new(file: &'a ScenarioFile, grid: SweepResult, focus: &Focus) -> Option<SweepTrials<'a>> {
        let mut focus = focus.clone();
        focus.source = SweepSource::new(file);
        let mut conditions = SweepAdvice::new(&grid, &focus).groups;
        conditions.retain(|(rows, _)| !grid.is_scaled(&grid.rows[rows[0]]));
        let other_axes: Vec<usize> = (0..grid.axes.len()).filter(|&axis| !is_agents(&grid.axes[axis])).collect();

        let mut curves = Vec::new();
        for rows in group_rows(&grid, &other_axes) {
            let row = rows[0];
            let Some(condition) = conditions.iter().position(|(rivals, _)| rivals.contains(&row)) else { continue };
            let (_, choice) = conditions[condition];
            curves.push(SearchedCurve {
                row,
                settings: settings_of(file, &grid.axes, &grid.rows[row].axes)?,
                condition,
                runs: grid.rows[choice.map_or(row, |choice| choice.team)].runs as u64,
                sizes: rows.iter().map(|&row| (grid.rows[row].agents, Some(row))).collect(),
            });
        }
        let points = FurtherPoints::new(file, &focus);
        let grid_runs = grid.rows.iter().map(|row| row.runs as u64).min()?;
        Some(SweepTrials {
            file,
            grid_sizes: grid.rows.iter().map(|row| row.agents).collect(),
            grid_runs,
            has_equal_runs: !focus.is_adaptive && grid.rows.iter().all(|row| row.runs as u64 == grid_runs),
            focus,
            tried: grid,
            curves,
            condition_count: conditions.len(),
            points,
        })
    }

    fn of_condition(&mut self, condition: usize) -> ConditionTrials<'_, 'a> {
        ConditionTrials { sweep: self, condition, is_doubling: false }
    }

    /// Describes the curves of a condition as the variants of a selection.
    fn variants(&self, condition: usize) -> Vec<Variant> {
        let rows: Vec<&PointResult> = self.curves_of(condition).map(|curve| &self.tried.rows[curve.row]).collect();
        let mut other_choices: Vec<usize> = (0..self.tried.axes.len()).collect();
        other_choices.retain(|&axis| {
            let path = &self.tried.axes[axis];
            !is_agents(path) && path != "architecture" && rows.iter().any(|row| row.axes[axis] != rows[0].axes[axis])
        });
        let paths: Vec<String> = other_choices.iter().map(|&axis| self.tried.axes[axis].clone()).collect();

        let mut variants = Vec::new();
        for (curve, row) in self.curves_of(condition).zip(rows) {
            let values: Vec<String> = other_choices.iter().map(|&axis| row.axes[axis].clone()).collect();
            let label = if paths.is_empty() {
                row.architecture.clone()
            } else {
                format!("{} ({})", row.architecture, curve_of(&paths, &values))
            };
            let settings = curve.settings.iter().filter(|(path, _)| !is_agents(path)).cloned().collect();
            variants.push(Variant { label, settings, mix: None });
        }
        variants
    }

    fn curves_of(&self, condition: usize) -> impl Iterator<Item = &SearchedCurve> {
        self.curves.iter().filter(move |curve| curve.condition == condition)
    }

    fn rows_of(&self, condition: usize) -> Vec<usize> {
        self.curves_of(condition).flat_map(SearchedCurve::rows).collect()
    }
}

/// The search under one condition of a sweep. Its curves compete, so they share the sizes at which they are compared.
struct ConditionTrials<'s, 'a> {
    sweep: &'s mut SweepTrials<'a>,
    condition: usize,
    /// True while the largest team is being doubled.
    is_doubling: bool,
}

impl ConditionTrials<'_, '_> {
    /// Searches for the best size. Returns the sizes of the table.
    fn search(mut self) -> BTreeSet<u32> {
        let mut search = SizeSearch::new(self.sweep.grid_sizes.iter().copied());
        self.is_doubling = true;
        let growth = search.double(&mut self);
        self.is_doubling = false;
        // On an open curve, a size between those of the grid would only measure where the grid ends.
        if matches!(growth, Growth::Open(_)) {
            return search.coarse_sizes;
        }

        loop {
            let sizes = search.refine(&mut self);
            if !self.complete_advised_doubling() {
                return sizes;
            }
        }
    }

    /// Gives the advised team all its runs if it is a doubling that has fewer than the rows. Returns true if it was.
    fn complete_advised_doubling(&mut self) -> bool {
        let Some(&TriedSize { curve, team, .. }) = self.tried_teams().advised() else { return false };
        let sweep = &mut *self.sweep;
        let Some(row) = sweep.curves[curve].row_at(team.agents) else { return false };
        let has_stated_runs = sweep.has_equal_runs && sweep.focus.most_runs.is_none();
        if !has_stated_runs || sweep.tried.rows[row].runs as u64 >= sweep.grid_runs {
            return false;
        }

        let Some(complete) = sweep.points.run(sweep.curves[curve].values_at(team.agents), sweep.grid_runs) else {
            return false;
        };
        sweep.tried.rows[row] = complete;
        true
    }

    /// Selects a team as `optimal` does. Returns the sizes of the table, and the selection.
    fn select_within_limits(mut self) -> Option<(BTreeSet<u32>, LimitedChoice)> {
        let SweepTrials { file, focus, grid_sizes, grid_runs, .. } = &*self.sweep;
        let variants = self.sweep.variants(self.condition);
        let question = question_within(focus.limits, variants, grid_sizes.iter().copied().collect(), *grid_runs);
        let choice = LimitedChoice::new(file, &question, focus.has_open_sizes, self.sweep.condition_count == 1)?;

        let mut sizes = grid_sizes.clone();
        for size in choice.named_sizes() {
            self.run_all_curves(size);
            sizes.insert(size);
        }
        Some((sizes, choice))
    }
}

impl Trials for ConditionTrials<'_, '_> {
    fn tried_teams(&self) -> TriedTeams {
        let advice = SweepAdvice::new(&self.sweep.tried, &self.sweep.focus);
        let mut teams = Vec::new();
        for (index, curve) in
            self.sweep.curves.iter().enumerate().filter(|(_, curve)| curve.condition == self.condition)
        {
            for &(size, row) in &curve.sizes {
                teams.push(match row.and_then(|row| advice.contender(row)) {
                    Some(rival) => TriedSize { curve: index, team: rival.team, is_dropped: rival.is_dropped() },
                    None => TriedSize::failed(index, size),
                });
            }
        }
        TriedTeams::new(teams, AdviceGoal::default())
    }

    fn limits(&self, curve: usize) -> Option<CurveLimits> {
        let curve = &self.sweep.curves[curve];
        let rows: Vec<PointResult> = curve.rows().map(|row| self.sweep.tried.rows[row].clone()).collect();
        let values = curve.values_at(rows.iter().map(|row| row.agents).max()?);
        let point: Vec<_> = curve.settings.iter().map(|(path, _)| path.as_str()).zip(&values).collect();
        CurveLimits::new(rows, &self.sweep.file.at(&point).ok()?)
    }

    fn run(&mut self, curve: usize, size: u32) {
        let SweepTrials { curves, points, tried, has_equal_runs, .. } = &mut *self.sweep;
        let curve = &mut curves[curve];
        // The doublings are the most expensive teams, and mostly serve to show where the curve levels off.
        let row = if self.is_doubling && *has_equal_runs {
            points.run_until_known(curve.values_at(size), curve.runs)
        } else {
            points.run(curve.values_at(size), curve.runs)
        };
        curve.sizes.push((size, row.is_some().then_some(tried.rows.len())));
        tried.rows.extend(row);
    }

    fn run_all_curves(&mut self, size: u32) -> bool {
        let mut has_run = false;
        for index in 0..self.sweep.curves.len() {
            let curve = &self.sweep.curves[index];
            if curve.condition == self.condition && curve.sizes.iter().all(|&(tried, _)| tried != size) {
                self.run(index, size);
                has_run = true;
            }
        }
        has_run
    }
}

impl SearchedCurve {
    fn rows(&self) -> impl Iterator<Item = usize> {
        self.sizes.iter().filter_map(|&(_, row)| row)
    }

    fn row_at(&self, size: u32) -> Option<usize> {
        self.sizes.iter().find(|&&(tried, _)| tried == size)?.1
    }

    /// Returns the value on each axis for a team of this size.
    fn values_at(&self, size: u32) -> Vec<Node> {
        self.settings.iter().map(|(path, value)| if is_agents(path) { size.into() } else { value.clone() }).collect()
    }
}
