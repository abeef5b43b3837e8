//! Finds the best team under each combination of conditions, and how much each condition matters.
//!
//! An axis of a sweep is either a choice, which the user is free to make, or a condition, which is a property of the
//! job. For example, a sweep may vary the team size and the architecture (choices) and the parallel fraction (a
//! condition). One team is advised for each parallel fraction, and that team's kind wins there. The kind of a team
//! consists of all its choices except the size.
//!
//! A point is one combination of values on the axes, and a level is the index of a value on an axis. The points that
//! share their conditions compete in one contest, and the winner of a contest is the advised team. Teams are ranked by
//! a `Yardstick`: speedup, time or quality. Only teams that the `Criterion` accepts can win; they are called reliable.
//!
//! The results are counted in the standings, which say how many contests each kind of team wins or ties. They are also
//! shown in the grid (`TeamGrid`), a table of the advised teams by two conditions.
//!
//! A full sweep runs every combination of values. A sampled sweep runs only scattered points. Its points are therefore
//! grouped by the two conditions that matter most, whatever their other conditions.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use crate::engine::math;
use crate::experiment::advice::Criterion;
use crate::experiment::result::evenly;
use crate::experiment::summary::costs::AdviceCost;
use crate::experiment::summary::pace::{KindPace, paces};
use crate::experiment::summary::points::{AxisRole, PointStore};
use crate::experiment::summary::ranking::{ConditionAdvice, PricedTeam, Ranking, Ruling, TeamKind, Yardstick};

/// The maximum number of values of a condition in the grid.
const GRID_VALUES: usize = 8;
/// A team wins "mostly at" one value of a condition if at least this share of its wins have that value.
const MAJORITY_SHARE: f64 = 0.6;
/// Replaces [`MAJORITY_SHARE`] for a condition with two values, where a bare majority is no more than chance.
const MAJORITY_SHARE_OF_TWO: f64 = 0.8;
/// A team needs at least this many wins at one value of a condition to win "mostly at" that value.
const MIN_MAJORITY_WINS: usize = 3;
/// The grid shows this many conditions: one along its columns and one along its rows.
const GRID_CONDITIONS: usize = 2;
/// The advised size has a direction along a condition if `SizeShift::first_to_last` exceeds this share of
/// `SizeShift::range`.
const DIRECTED_SHIFT_SHARE: f64 = 0.5;
/// To appear in the standings, a kind of team must win or tie once per this many contests, or win most often. Rarer
/// wins vary with the seed.
const CONTESTS_PER_REQUIRED_WIN: usize = 10;
/// A condition affects which team wins if the team's share of the wins differs by this much between its values.
const DECISIVE_WIN_SHARE: f64 = 0.25;
/// The largest effect of a condition dominates if the second largest is below this share of it.
const MINOR_EFFECT_SHARE: f64 = 0.5;
/// A condition moves the advised size if it changes the mean logarithm of the size by this much.
const MIN_SIZE_SHIFT: f64 = 0.12;

/// The advice for either the fixed work or the scaled work of a sweep.
pub struct BestTeams {
    pub yardstick: Yardstick,
    /// False if all points have the same team.
    pub has_choice: bool,
    /// True if measurements replace some of the advice. All figures here remain simulated.
    pub is_overruled: bool,
    /// Number of combinations of conditions; for a sampled sweep, the cells of the grid.
    pub conditions: usize,
    /// True if costs are money, not tokens.
    pub has_prices: bool,
    /// The advice under each combination that has a reliable team.
    pub advised: Vec<ConditionAdvice>,
    /// One entry for each kind of team that is advised somewhere, the most frequent first. Ties are ignored.
    pub winners: Vec<WinningTeam>,
    /// One entry for each set of kinds that share first place in some contest, the most frequent first. Kinds that
    /// rarely win are left out.
    pub standings: Vec<TeamRecord>,
    /// Like `winners` and `standings`, without the conditions under which more agents keep helping.
    pub chosen_winners: Vec<WinningTeam>,
    pub chosen_standings: Vec<TeamRecord>,
    /// What the advised teams cost; `None` if no cost is known.
    pub cost: Option<AdviceCost>,
    /// The conditions, the one that matters most first.
    pub effects: Vec<ConditionEffect>,
    pub grid: TeamGrid,
    /// The speed of each kind of team over all conditions. Empty unless several kinds are ranked by speed.
    pub paces: Vec<KindPace>,
}

/// A kind of team, or several tied kinds, and the combinations of conditions under which they are best.
pub struct TeamRecord {
    pub kinds: Vec<TeamKind>,
    /// Smallest and largest advised size.
    pub agents: (u32, u32),
    pub wins: usize,
    /// The value of a condition, as `name value`, that most of these wins share.
    pub mostly_at: Option<String>,
    /// The advised points.
    points: Vec<usize>,
}

/// A kind of team that is the best under some conditions.
pub struct WinningTeam {
    pub kind: TeamKind,
    /// Smallest and largest advised size.
    pub agents: (u32, u32),
    pub wins: usize,
}

/// The values of a condition at which the mean of the yardstick is lowest and highest, in the order of the axis.
pub struct ConditionEffect {
    pub name: String,
    /// The end that comes first on the axis: the condition's value, and the mean of the yardstick there.
    pub from: (String, f64),
    /// The other end, in the same form.
    pub to: (String, f64),
    axis: usize,
}

impl ConditionEffect {
    /// Returns the strength of the effect (not a team size): the difference between the two means, as a share of the
    /// larger mean.
    pub fn size(&self) -> f64 {
        let (_, from) = self.from;
        let (_, to) = self.to;
        if from.max(to) > 0.0 { (from - to).abs() / from.max(to) } else { 0.0 }
    }
}

/// A table of the best teams, with one condition along the columns and another along the rows. These are the two
/// conditions that change the advice most.
pub struct TeamGrid {
    /// The condition that moves the advised size most; `None` without conditions.
    pub columns: Option<GridSide>,
    pub rows: Option<GridSide>,
    /// By row and column; `None` where no team is reliable.
    pub cells: Vec<Vec<Option<GridCell>>>,
    /// The values at which the other conditions are held, each as `name value`. Empty for a sampled sweep.
    pub held: Vec<String>,
    /// The conditions in `held`, as pairs of an axis and a level.
    held_levels: Vec<(usize, usize)>,
}

impl TeamGrid {
    /// Returns true if a point has the values at which the other conditions are held.
    pub(super) fn holds(&self, store: &PointStore, point: usize) -> bool {
        has_levels(store, point, &self.held_levels)
    }
}

/// Returns true if a point has all of these levels, each given as a pair of an axis and a level.
fn has_levels(store: &PointStore, point: usize, levels: &[(usize, usize)]) -> bool {
    levels.iter().all(|&(axis, level)| store.level(point, axis) == level)
}

/// A condition of the grid.
pub struct GridSide {
    pub name: String,
    pub values: Vec<String>,
    /// The number of values that were run, of which `values` may show only some.
    pub all: usize,
    /// Whether the advised size grows from the first value to the last; `None` if it has no clear direction.
    pub size_grows: Option<bool>,
}

/// The best team under some conditions.
pub struct GridCell {
    pub team: PricedTeam,
    /// The team's value of the yardstick.
    pub value: f64,
    /// The kinds of the teams that are about as good.
    pub ties: Vec<TeamKind>,
    /// False if further runs might change the advice.
    pub is_settled: bool,
    /// True if measurements chose the team, so its simulated value does not explain the choice.
    pub is_measured_choice: bool,
    /// True if more agents keep helping, so that the team is only the best on the grid.
    pub is_open: bool,
}

/// A point and its value of the yardstick.
type PointValue = (usize, f64);

/// The points of a sweep, grouped by their conditions, and the advice for the groups.
struct GroupedAdvice {
    groups: Vec<Vec<usize>>,
    /// The advice for each group that has a reliable team.
    advised: Vec<ConditionAdvice>,
    effects: Vec<ConditionEffect>,
}

/// The mean of some figure over the points that have one level of a condition.
#[derive(Clone, Copy)]
struct LevelMean {
    level: usize,
    mean: f64,
}

/// How far the mean logarithm of the advised size moves along a condition.
#[derive(Default)]
struct SizeShift {
    /// The highest mean minus the lowest.
    range: f64,
    /// The mean at the last value of the condition minus the mean at the first.
    first_to_last: f64,
}

/// The axes that vary in a sweep, divided into choices and conditions.
struct VaryingAxes {
    choices: Vec<usize>,
    conditions: Vec<usize>,
}

impl VaryingAxes {
    fn new(store: &PointStore, ruling: Option<&Ruling>) -> VaryingAxes {
        // If the advice is only about the size, every other axis counts as a condition.
        if ruling.is_some_and(|ruling| ruling.is_on_size_only) {
            return VaryingAxes {
                choices: store.varying(&[AxisRole::Size]),
                conditions: store.varying(&[AxisRole::Architecture, AxisRole::Choice, AxisRole::Condition]),
            };
        }
        VaryingAxes {
            choices: store.varying(&[AxisRole::Size, AxisRole::Architecture, AxisRole::Choice]),
            conditions: store.varying(&[AxisRole::Condition]),
        }
    }
}

/// The largest set of points that share their value of one condition. Majorities are compared by `point_count` first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Majority {
    point_count: usize,
    first_point: usize,
    axis: usize,
}

/// Chooses the figure by which teams are ranked.
fn choose_yardstick(store: &PointStore, points: &[usize], criterion: &Criterion, has_choice: bool) -> Yardstick {
    let has_speedups = points.iter().any(|&point| store.points[point].speedup.is_some());
    // Scaled work grows with the team, so the times of different teams cannot be compared.
    if store.points[points[0]].is_scaled && has_speedups {
        return Yardstick::Speedup;
    }

    match criterion.metric.as_str() {
        "quality" | "all_right" => Yardstick::Quality,
        "response_s" | "request_p95_s" => Yardstick::Time,
        _ => {
            if has_choice && has_speedups {
                Yardstick::Speedup
            } else {
                Yardstick::Time
            }
        }
    }
}

impl BestTeams {
    /// Ranks points that all have fixed work, or all scaled work. A `ruling` is advice that was decided elsewhere. It
    /// overrides the usual rule for choosing a team, in some contests or in all.
    pub(super) fn new(
        store: &PointStore,
        points: &[usize],
        criterion: &Criterion,
        ruling: Option<&Ruling>,
    ) -> BestTeams {
        let VaryingAxes { choices, conditions } = VaryingAxes::new(store, ruling);
        let has_choice = !choices.is_empty();
        let yardstick = choose_yardstick(store, points, criterion, has_choice);

        // A ruling that lists replacements changes only those contests. Any other ruling dictates all the advice.
        let replaced: &[_] = match ruling {
            Some(ruling) => &ruling.replaced,
            None => &[],
        };
        let ruling_on_all_contests = if replaced.is_empty() { ruling } else { None };
        let ranking = Ranking { store, criterion, ruling: ruling_on_all_contests, replaced, yardstick, choices };

        let GroupedAdvice { groups, advised, effects } = ranking.advise_by_conditions(points, &conditions);
        let standings = ranking.standings(&advised, &conditions);

        // Only a full sweep runs several teams under exactly the same conditions.
        let compares_teams = has_choice && !store.is_sampled;
        let most_frequent_winner = if compares_teams { standings.first() } else { None };

        let mut with_best_size = advised.clone();
        with_best_size.retain(|advice| !store.points[advice.point].is_open);

        BestTeams {
            chosen_winners: ranking.count_winners(&with_best_size),
            chosen_standings: ranking.standings(&with_best_size, &conditions),
            yardstick,
            has_choice,
            is_overruled: !replaced.is_empty(),
            has_prices: criterion.has_prices(),
            conditions: groups.len(),
            winners: ranking.count_winners(&advised),
            cost: AdviceCost::new(&ranking, &advised),
            grid: ranking.grid(&effects, &advised, most_frequent_winner),
            paces: paces(&ranking, &groups, &advised),
            standings,
            advised,
            effects,
        }
    }
}

impl Ranking<'_> {
    /// Groups the points by their values on the axes in `conditions`, and advises a team for each group.
    fn advise_by_conditions(&self, points: &[usize], conditions: &[usize]) -> GroupedAdvice {
        if self.store.is_sampled {
            // No two sampled points share all conditions, so group them by the two conditions that matter most.
            let values: Vec<PointValue> =
                points.iter().filter_map(|&point| Some((point, self.value(point)?))).collect();
            let effects = self.effects(conditions, &values);
            let main_axes: Vec<usize> = effects.iter().take(GRID_CONDITIONS).map(|effect| effect.axis).collect();
            let groups = self.store.groups(points, &main_axes);
            let advised = groups.iter().filter_map(|group| self.best(group)).collect();
            return GroupedAdvice { groups, advised, effects };
        }

        let groups = self.store.groups(points, conditions);
        let advised: Vec<ConditionAdvice> = groups.iter().filter_map(|group| self.best(group)).collect();
        let values: Vec<PointValue> = advised.iter().map(|advice| (advice.point, advice.value)).collect();
        let effects = self.effects(conditions, &values);
        GroupedAdvice { groups, advised, effects }
    }

    /// Returns the effects of the conditions, the largest first.
    fn effects(&self, conditions: &[usize], values: &[PointValue]) -> Vec<ConditionEffect> {
        let mut effects: Vec<ConditionEffect> =
            conditions.iter().filter_map(|&axis| self.effect(axis, values)).collect();
        effects.sort_by(|a, b| b.size().total_cmp(&a.size()));
        effects
    }

    /// Averages the values of points by their level on `axis`. Levels without a point are left out.
    fn means_by_level(&self, axis: usize, values: impl Iterator<Item = (usize, f64)>) -> Vec<LevelMean> {
        let level_count = self.store.axes[axis].values.len();
        let mut sums = vec![0.0; level_count];
        let mut counts = vec![0.0; level_count];
        for (point, value) in values {
            let level = self.store.level(point, axis);
            sums[level] += value;
            counts[level] += 1.0;
        }

        let used_levels = (0..level_count).filter(|&level| counts[level] > 0.0);
        used_levels.map(|level| LevelMean { level, mean: sums[level] / counts[level] }).collect()
    }

    /// Returns the lowest and the highest mean of the yardstick over the values of one condition.
    fn effect(&self, axis: usize, values: &[PointValue]) -> Option<ConditionEffect> {
        let mut means = self.means_by_level(axis, values.iter().copied());
        // `ConditionEffect::size` is a share of the larger mean, so it needs means that are not negative.
        for at_level in &mut means {
            at_level.mean = at_level.mean.max(0.0);
        }
        let lowest = *means.iter().min_by(|a, b| a.mean.total_cmp(&b.mean))?;
        let highest = *means.iter().max_by(|a, b| a.mean.total_cmp(&b.mean))?;

        let condition = &self.store.axes[axis];
        let in_axis_order = if lowest.level < highest.level { [lowest, highest] } else { [highest, lowest] };
        let [from, to] = in_axis_order.map(|end| (condition.values[end.level].clone(), end.mean));
        Some(ConditionEffect { name: condition.name.clone(), from, to, axis })
    }

    fn cell(&self, advice: &ConditionAdvice) -> Option<GridCell> {
        let ties = advice.ties.iter().map(|&tie| self.store.kind(tie)).collect();
        Some(GridCell {
            team: self.priced(advice.point)?,
            value: advice.value,
            ties,
            is_settled: advice.is_settled,
            is_open: self.store.points[advice.point].is_open,
            is_measured_choice: self.replaced.iter().any(|(_, replacement)| *replacement == Some(advice.point)),
        })
    }

    /// Returns the kinds of the advised team and of its ties.
    fn best_kinds(&self, advice: &ConditionAdvice) -> BTreeSet<TeamKind> {
        advice.ties.iter().chain([&advice.point]).map(|&point| self.store.kind(point)).collect()
    }

    /// Returns a record for each set of kinds that is best under some combination of conditions, most frequent first.
    fn standings(&self, advised: &[ConditionAdvice], conditions: &[usize]) -> Vec<TeamRecord> {
        let mut wins_by_kind: BTreeMap<TeamKind, usize> = BTreeMap::new();
        for kind in advised.iter().flat_map(|advice| self.best_kinds(advice)) {
            *wins_by_kind.entry(kind).or_default() += 1;
        }
        let most_wins = wins_by_kind.values().copied().max().unwrap_or(0);
        let min_wins = advised.len().div_ceil(CONTESTS_PER_REQUIRED_WIN).min(most_wins);

        let mut points_by_kinds: BTreeMap<Vec<TeamKind>, Vec<usize>> = BTreeMap::new();
        for advice in advised {
            let kinds: Vec<TeamKind> =
                self.best_kinds(advice).into_iter().filter(|kind| wins_by_kind[kind] >= min_wins).collect();
            if !kinds.is_empty() {
                points_by_kinds.entry(kinds).or_default().push(advice.point);
            }
        }

        let mut standings = Vec::new();
        for (kinds, points) in points_by_kinds {
            let mostly_at = self.mostly_at(&points, conditions);
            standings.push(TeamRecord {
                kinds,
                agents: self.size_range(&points),
                wins: points.len(),
                mostly_at,
                points,
            });
        }
        standings.sort_by_key(|team| Reverse(team.wins));
        standings
    }

    /// Returns the value of a condition, as `name value`, that most of these points share.
    fn mostly_at(&self, points: &[usize], conditions: &[usize]) -> Option<String> {
        if self.store.is_sampled {
            return None;
        }

        let majority = conditions.iter().filter_map(|&axis| self.majority(points, axis)).max()?;
        let mut settings = self.store.settings(majority.first_point, &[majority.axis]);
        settings.pop()
    }

    /// Returns the largest set of these points that share a value of one condition, if that set is a clear majority.
    fn majority(&self, points: &[usize], axis: usize) -> Option<Majority> {
        let largest_group = self.store.groups(points, &[axis]).into_iter().max_by_key(Vec::len)?;
        let required_share =
            if self.store.axes[axis].values.len() > 2 { MAJORITY_SHARE } else { MAJORITY_SHARE_OF_TWO };
        let point_count = largest_group.len();
        let is_majority =
            point_count >= MIN_MAJORITY_WINS && point_count as f64 >= required_share * points.len() as f64;
        is_majority.then_some(Majority { point_count, first_point: largest_group[0], axis })
    }

    fn size_range(&self, points: &[usize]) -> (u32, u32) {
        let sizes = points.iter().map(|&point| self.store.points[point].agents);
        sizes.fold((u32::MAX, 0), |(least, most), size| (least.min(size), most.max(size)))
    }

    /// Returns by how much a team's share of the wins differs between the values of a condition. For example, a team
    /// that wins 90 % of the contests at one value and 20 % at another gives 0.7.
    fn win_share_range(&self, team: &TeamRecord, advised: &[ConditionAdvice], axis: usize) -> f64 {
        let level_count = self.store.axes[axis].values.len();
        let mut wins = vec![0.0; level_count];
        for &point in &team.points {
            wins[self.store.level(point, axis)] += 1.0;
        }
        let mut contests = vec![0.0; level_count];
        for advice in advised {
            contests[self.store.level(advice.point, axis)] += 1.0;
        }

        let contested_levels = (0..level_count).filter(|&level| contests[level] > 0.0);
        let shares = contested_levels.map(|level| wins[level] / contests[level]);
        let highest_share = shares.clone().fold(0.0, f64::max);
        let lowest_share = shares.fold(1.0, f64::min);
        highest_share - lowest_share
    }

    /// Returns how far the advised size moves along a condition. The shift is 0 if it is small or the sweep is sampled.
    fn size_shift(&self, advised: &[ConditionAdvice], axis: usize) -> SizeShift {
        let log_sizes =
            advised.iter().map(|advice| (advice.point, math::ln(f64::from(self.store.points[advice.point].agents))));
        let means: Vec<f64> = self.means_by_level(axis, log_sizes).iter().map(|at_level| at_level.mean).collect();
        let [first, .., last] = means[..] else { return SizeShift::default() };

        let highest_mean = means.iter().copied().fold(first, f64::max);
        let lowest_mean = means.iter().copied().fold(first, f64::min);
        let range = highest_mean - lowest_mean;
        if range < MIN_SIZE_SHIFT || self.store.is_sampled {
            return SizeShift::default();
        }
        SizeShift { range, first_to_last: last - first }
    }

    /// Counts the contests that each kind of team wins, the most frequent winner first. Ties are ignored.
    fn count_winners(&self, advised: &[ConditionAdvice]) -> Vec<WinningTeam> {
        // Single agents form one kind whatever their architecture.
        let (alone, teams): (Vec<usize>, Vec<usize>) =
            advised.iter().map(|advice| advice.point).partition(|&point| self.store.points[point].agents == 1);
        let mut points_by_kind =
            self.store.groups(&teams, &self.store.varying(&[AxisRole::Architecture, AxisRole::Choice]));
        points_by_kind.extend(self.store.groups(&alone, &self.store.varying(&[AxisRole::Choice])));
        points_by_kind.sort_by_key(|points| Reverse(points.len()));

        let winners = points_by_kind.iter().map(|points| WinningTeam {
            kind: self.store.kind(points[0]),
            agents: self.size_range(points),
            wins: points.len(),
        });
        winners.collect()
    }

    /// Orders the conditions by how far they move the advised size. Conditions that move it equally keep the order of
    /// `conditions_by_influence`.
    fn conditions_by_size_shift(
        &self,
        effects: &[ConditionEffect],
        advised: &[ConditionAdvice],
        winner: Option<&TeamRecord>,
    ) -> Vec<usize> {
        let mut axes = self.conditions_by_influence(effects, advised, winner);
        axes.sort_by(|&a, &b| self.size_shift(advised, b).range.total_cmp(&self.size_shift(advised, a).range));
        axes
    }

    /// Orders the conditions by their influence on the wins of `winner`. Conditions without a decisive influence keep
    /// the order of `effects`, which has the largest effect first.
    fn conditions_by_influence(
        &self,
        effects: &[ConditionEffect],
        advised: &[ConditionAdvice],
        winner: Option<&TeamRecord>,
    ) -> Vec<usize> {
        let mut influences: Vec<(usize, f64)> = Vec::new();
        for effect in effects {
            let influence = winner.map_or(0.0, |team| self.win_share_range(team, advised, effect.axis));
            influences.push((effect.axis, if influence >= DECISIVE_WIN_SHARE { influence } else { 0.0 }));
        }

        // A condition with by far the largest effect stays first, because the wins of close teams vary with the seed.
        let has_dominant_effect = matches!(effects, [most, next, ..] if next.size() < MINOR_EFFECT_SHARE * most.size());
        let sortable = if has_dominant_effect { &mut influences[1..] } else { &mut influences[..] };
        sortable.sort_by(|(_, a), (_, b)| b.total_cmp(a));

        influences.into_iter().map(|(axis, _)| axis).collect()
    }

    /// Returns the levels of a condition that the grid shows. A side without a condition has the single level 0.
    fn shown_levels(&self, axis: Option<usize>) -> Vec<usize> {
        evenly(axis.map_or(1, |axis| self.store.axes[axis].values.len()), GRID_VALUES)
    }

    /// Returns the position of a point among the `shown` levels of one side of the grid.
    fn grid_position(&self, point: usize, axis: Option<usize>, shown: &[usize]) -> Option<usize> {
        let level = axis.map_or(0, |axis| self.store.level(point, axis));
        shown.iter().position(|other| *other == level)
    }

    fn grid_side(&self, axis: usize, shown: &[usize], advised: &[ConditionAdvice]) -> GridSide {
        let condition = &self.store.axes[axis];
        let values = shown.iter().map(|&level| condition.values[level].clone()).collect();
        let shift = self.size_shift(advised, axis);
        let has_direction = shift.first_to_last.abs() > DIRECTED_SHIFT_SHARE * shift.range;
        let size_grows = has_direction.then_some(shift.first_to_last > 0.0);
        GridSide { name: condition.name.clone(), values, all: condition.values.len(), size_grows }
    }

    /// Returns the level at which the grid holds each of these conditions, as pairs of an axis and its middle level. A
    /// sampled sweep holds no condition fixed.
    fn levels_to_hold(&self, axes: impl Iterator<Item = usize>) -> Vec<(usize, usize)> {
        if self.store.is_sampled {
            return Vec::new();
        }
        axes.map(|axis| (axis, self.store.middle_level(axis))).collect()
    }

    /// Builds the table of advised teams. The two conditions that change the advice most become its columns and rows.
    fn grid(&self, effects: &[ConditionEffect], advised: &[ConditionAdvice], winner: Option<&TeamRecord>) -> TeamGrid {
        let store = self.store;
        let ranked = self.conditions_by_size_shift(effects, advised, winner);
        let column_axis = ranked.first().copied();
        let row_axis = ranked.get(1).copied();
        let columns = self.shown_levels(column_axis);
        let rows = self.shown_levels(row_axis);

        let held_levels = self.levels_to_hold(ranked.iter().copied().skip(GRID_CONDITIONS));
        let held = held_levels
            .iter()
            .map(|&(axis, level)| format!("{} {}", store.axes[axis].name, store.axes[axis].values[level]))
            .collect();

        let empty_row = || columns.iter().map(|_| None).collect();
        let mut cells: Vec<Vec<Option<GridCell>>> = rows.iter().map(|_| empty_row()).collect();
        for advice in advised {
            if has_levels(store, advice.point, &held_levels)
                && let Some(column) = self.grid_position(advice.point, column_axis, &columns)
                && let Some(row) = self.grid_position(advice.point, row_axis, &rows)
            {
                cells[row][column] = self.cell(advice);
            }
        }

        TeamGrid {
            columns: column_axis.map(|axis| self.grid_side(axis, &columns, advised)),
            rows: row_axis.map(|axis| self.grid_side(axis, &rows, advised)),
            cells,
            held,
            held_levels,
        }
    }
}
