//! Searches the sizes between and beyond the rows of a finished sweep.
//!
//! The sweep keeps its rows. The search returns a second table for people to read, in which every curve also has the
//! chosen sizes.

use crate::engine::{OrderBy, SortedSet};
use crate::experiment::advice::{AdviceGoal, Focus, SweepAdvice, group_rows};
use crate::experiment::causes::SweepSource;
use crate::experiment::result::{PointResult, SweepResult, is_agents};
use crate::experiment::size_search::steps::{Growth, SizeContest, TriedSize};
use crate::experiment::summary::verdict::Verdicts;
use crate::experiment::sweep::{FurtherPoints, Sweep, settings_of};
use crate::scenario::{Leads, Node, ScenarioFile, least_width};

/// The rows of a sweep together with the teams that its search has added.
pub struct SearchedSweep {
    pub table: SweepResult,
    pub focus: Focus,
    /// For each row of the table, its index in the sweep; `None` for an added team.
    pub sweep_rows: Vec<Option<usize>>,
}

impl SearchedSweep {
    /// Runs the search. Returns `None` if the scenario is not available, or refuses a size of the grid.
    pub fn search(sweep: &SweepResult, focus: &Focus) -> Option<SearchedSweep> {
        let file = focus.source.scenario()?.with_auto_sizes().ok()?;
        let grid = if sweep.axes.is_empty() {
            let runs = (sweep.rows.first()?.runs as u64).max(1);
            Sweep::new(&file, runs).with_ties().run(&|_| ()).ok()?
        } else {
            sweep.clone()
        };

        let mut search = Search::new(&file, grid, focus)?;
        search.double_while_gaining();
        let sizes = search.refine();

        let is_added = |row: &PointResult| sizes.contains(&row.agents) && index_in(sweep, row).is_none();
        Some(SearchedSweep::new(sweep, focus, search.tried.rows.into_iter().filter(is_added).collect()))
    }

    /// Joins a sweep with the teams that a search has `added`.
    pub fn new(sweep: &SweepResult, focus: &Focus, added: Vec<PointResult>) -> SearchedSweep {
        let mut focus = focus.clone();
        let mut table = sweep.clone();
        let mut grid: Vec<u32> = sweep.rows.iter().map(|row| row.agents).collect();
        if sweep.axes.is_empty() && !added.is_empty() {
            // The search has run the whole grid, including the sweep's only team.
            table = SweepResult { axes: SearchedSweep::axes(sweep), rows: Vec::new(), ..table };
            let file = focus.source.scenario().and_then(|file| file.with_auto_sizes().ok());
            grid = file.as_ref().map_or_else(|| added.iter().map(|row| row.agents).collect(), ScenarioFile::size_grid);
            focus.source = file.as_ref().map(SweepSource::new).unwrap_or_default();
        }

        focus.searched_sizes = added.iter().map(|row| row.agents).filter(|size| !grid.contains(size)).collect();
        table.rows.extend(added);
        sort_like_grid(&mut table);
        let sweep_rows = table.rows.iter().map(|row| index_in(sweep, row)).collect();
        SearchedSweep { table, focus, sweep_rows }
    }

    /// Returns the axes of the teams that a search adds to `sweep`.
    pub fn axes(sweep: &SweepResult) -> Vec<String> {
        if sweep.axes.is_empty() { vec!["agents".to_owned()] } else { sweep.axes.clone() }
    }

    /// Returns true if the table skips sizes, and the search has covered them under every condition.
    pub fn covers_gaps(&self) -> bool {
        let sizes: SortedSet<u32> = self.table.rows.iter().map(|row| row.agents).collect();
        let has_gaps = sizes.iter().max().is_some_and(|&largest| largest as usize > sizes.len());
        has_gaps && self.still_gaining().is_some_and(|conditions| !conditions.contains(&true))
    }

    /// Returns for each condition whether its largest team is still gaining; `None` if the scenario is not available.
    pub(crate) fn still_gaining(&self) -> Option<Vec<bool>> {
        let search = Search::new(self.focus.source.scenario()?, self.table.clone(), &self.focus)?;
        Some(search.growth().iter().map(|(growth, _)| *growth != Growth::Ended).collect())
    }
}

fn index_in(sweep: &SweepResult, team: &PointResult) -> Option<usize> {
    sweep.rows.iter().position(|row| row.axes == team.axes)
}

/// Orders rows as a sweep over all their sizes would.
fn sort_like_grid(table: &mut SweepResult) {
    let labels: Vec<Vec<String>> = table.rows.iter().map(|row| row.axes.clone()).collect();
    let axes = &table.axes;
    table.rows.order_by_key(|row| {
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
    contest: usize,
    /// The runs of a new team. They are those of the best team of the grid, which adaptive runs may have extended.
    runs: u64,
    /// Each tried size with its row; `None` if the scenario refuses that team.
    sizes: Vec<(u32, Option<usize>)>,
}

struct Search<'a> {
    file: &'a ScenarioFile,
    focus: Focus,
    /// The rows of the grid, and then the new teams in the order of their trial.
    tried: SweepResult,
    curves: Vec<SearchedCurve>,
    contest_count: usize,
    points: FurtherPoints<'a>,
}

impl<'a> Search<'a> {
    fn new(file: &'a ScenarioFile, grid: SweepResult, focus: &Focus) -> Option<Search<'a>> {
        let mut focus = focus.clone();
        focus.source = SweepSource::new(file);
        let advice = SweepAdvice::new(&grid, &focus);
        let other_axes: Vec<usize> = (0..grid.axes.len()).filter(|&axis| !is_agents(&grid.axes[axis])).collect();

        let mut curves = Vec::new();
        for rows in group_rows(&grid, &other_axes) {
            let row = rows[0];
            let contest = advice.groups.iter().position(|(rivals, _)| rivals.contains(&row))?;
            let (_, choice) = advice.groups[contest];
            curves.push(SearchedCurve {
                row,
                settings: settings_of(file, &grid.axes, &grid.rows[row].axes)?,
                contest,
                runs: grid.rows[choice.map_or(row, |choice| choice.team)].runs as u64,
                sizes: rows.iter().map(|&row| (grid.rows[row].agents, Some(row))).collect(),
            });
        }
        let contest_count = advice.groups.len();
        Some(Search { file, focus, tried: grid, curves, contest_count, points: FurtherPoints::new(file) })
    }

    fn double_while_gaining(&mut self) {
        loop {
            let growing = self.growth().into_iter().filter(|(growth, _)| *growth == Growth::TowardsCapacity);
            let Some(size) = growing.map(|(_, next_size)| next_size).max() else { return };
            if !self.run_all_curves(size) {
                return;
            }
        }
    }

    /// Halves gaps until none could change the advice. Returns the sizes of the table.
    fn refine(&mut self) -> SortedSet<u32> {
        let doubled = self.sizes();
        // Below a curve that still rises, the advice would only measure where the grid ends.
        let is_refined: Vec<bool> = self.growth().iter().map(|(growth, _)| *growth == Growth::Ended).collect();

        loop {
            let contests = self.contests();
            let mut refined = contests.iter().zip(&is_refined).filter(|(_, is_refined)| **is_refined);
            if let Some((curve, size)) = refined.find_map(|(contest, _)| contest.next_team()) {
                self.run(curve, size);
                continue;
            }

            let mut sizes = doubled.clone();
            for contest in &contests {
                contest.add_deciding_sizes(&mut sizes);
                sizes.extend(contest.advised().and_then(|advised| self.size_within_retries(advised)));
            }
            // A team that only completes the table may still turn out to be better.
            if !sizes.iter().any(|&size| self.run_all_curves(size)) {
                return sizes;
            }
        }
    }

    /// If the calls of the `advised` team use up their retries, returns the next smaller tried size that avoids this.
    /// The answer offers that size, so the table needs it.
    fn size_within_retries(&self, advised: &TriedSize) -> Option<u32> {
        let rows = self.curves[advised.curve].sizes.iter().filter_map(|&(_, row)| Some(&self.tried.rows[row?]));
        let safe_rows = rows.filter(|row| row.completed > 0 && row.abandoned_calls().is_none());
        safe_rows.map(|row| row.agents).filter(|&size| size <= advised.team.agents).max()
    }

    fn sizes(&self) -> SortedSet<u32> {
        self.tried.rows.iter().map(|row| row.agents).collect()
    }

    fn contests(&self) -> Vec<SizeContest> {
        let advice = SweepAdvice::new(&self.tried, &self.focus);
        let mut teams = vec![Vec::new(); self.contest_count];
        for (index, curve) in self.curves.iter().enumerate() {
            for &(size, row) in &curve.sizes {
                teams[curve.contest].push(match row.and_then(|row| advice.contender(row)) {
                    Some(rival) => TriedSize { curve: index, team: rival.team, is_dropped: rival.is_dropped() },
                    None => TriedSize::failed(index, size),
                });
            }
        }
        teams.into_iter().map(|teams| SizeContest::new(teams, AdviceGoal::default())).collect()
    }

    /// Returns what larger teams promise under each condition, with the size that would come next.
    fn growth(&self) -> Vec<(Growth, u32)> {
        let verdicts = Verdicts::of_sweep(&self.tried, &self.focus);
        self.contests().iter().map(|contest| self.growth_of(contest, &verdicts).unwrap_or((Growth::Ended, 0))).collect()
    }

    fn growth_of(&self, contest: &SizeContest, verdicts: &Verdicts) -> Option<(Growth, u32)> {
        let leader = contest.leading_largest()?;
        let curve = &self.curves[leader.curve];
        let values = curve.values_at(leader.team.agents);
        let point: Vec<_> = curve.settings.iter().map(|(path, _)| path.as_str()).zip(&values).collect();
        let scenario = self.file.at(&point).ok()?;

        let width = least_width(&scenario)?;
        let next_size = Leads::of_team(&scenario).doubled(leader.team.agents, width);
        Some((Growth::of_curve(verdicts.of_row(curve.row)?, width), next_size))
    }

    /// Gives every curve a team of this size. Returns true if any lacked one.
    fn run_all_curves(&mut self, size: u32) -> bool {
        let mut has_run = false;
        for curve in 0..self.curves.len() {
            if self.curves[curve].sizes.iter().all(|&(tried, _)| tried != size) {
                self.run(curve, size);
                has_run = true;
            }
        }
        has_run
    }

    fn run(&mut self, curve: usize, size: u32) {
        let curve = &mut self.curves[curve];
        let row = self.points.run(curve.values_at(size), curve.runs);
        curve.sizes.push((size, row.is_some().then_some(self.tried.rows.len())));
        self.tried.rows.extend(row);
    }
}

impl SearchedCurve {
    /// Returns the value on each axis for a team of this size.
    fn values_at(&self, size: u32) -> Vec<Node> {
        self.settings.iter().map(|(path, value)| if is_agents(path) { size.into() } else { value.clone() }).collect()
    }
}
