//! The best team under each combination of conditions, and how much each condition matters.

use crate::experiment::advice::{AdviceGoal, Candidate, Criterion, choose};
use crate::experiment::summary::points::{AxisRole, PointStore, mean_of};

/// Most values of a condition in the grid.
const GRID_VALUES: usize = 8;
/// Difference in quality that counts as a tie between pooled teams.
const QUALITY_TIE: f64 = 0.02;

/// The figure by which conditions are compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Yardstick {
    Speedup,
    Time,
    Quality,
}

/// The advice on one kind of work.
pub(crate) struct BestTeams {
    pub(crate) yardstick: Yardstick,
    /// False if all points have the same team.
    pub(crate) has_choice: bool,
    /// Number of combinations of conditions; of a sampled sweep, the cells of the grid.
    pub(crate) conditions: usize,
    /// The index of the best point under each combination that has a reliable team.
    pub(crate) advised: Vec<usize>,
    /// The kinds of team among them, the most frequent first.
    pub(crate) winners: Vec<WinningTeam>,
    /// The conditions, the one that matters most first.
    pub(crate) effects: Vec<ConditionEffect>,
    pub(crate) grid: TeamGrid,
}

/// A team apart from its size.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct TeamKind {
    /// Empty for one agent.
    pub(crate) architecture: String,
    /// Other choices, each as `name value`.
    pub(crate) settings: Vec<String>,
}

/// A kind of team that is the best under some conditions.
pub(crate) struct WinningTeam {
    pub(crate) kind: TeamKind,
    /// Smallest and largest advised size.
    pub(crate) agents: (u32, u32),
    pub(crate) wins: usize,
}

/// The values of a condition at which the mean of the yardstick is lowest and highest, in the order of the axis.
pub(crate) struct ConditionEffect {
    pub(crate) name: String,
    pub(crate) from: (String, f64),
    pub(crate) to: (String, f64),
    axis: usize,
}

impl ConditionEffect {
    /// Returns the difference between the two means as a share of the larger one.
    pub(crate) fn size(&self) -> f64 {
        let (from, to) = (self.from.1, self.to.1);
        if from.max(to) > 0.0 { (from - to).abs() / from.max(to) } else { 0.0 }
    }
}

/// The best teams over the two conditions that matter most.
pub(crate) struct TeamGrid {
    /// The condition that matters most; none without conditions.
    pub(crate) columns: Option<GridSide>,
    pub(crate) rows: Option<GridSide>,
    /// By row and column; none where no team is reliable.
    pub(crate) cells: Vec<Vec<Option<GridCell>>>,
    /// The other conditions as `name value`; empty if they are pooled.
    pub(crate) held: Vec<String>,
}

/// A condition of the grid.
pub(crate) struct GridSide {
    pub(crate) name: String,
    pub(crate) values: Vec<String>,
    /// Number of values that were run.
    pub(crate) all: usize,
}

/// The best team under some conditions.
pub(crate) struct GridCell {
    pub(crate) agents: u32,
    pub(crate) kind: TeamKind,
    /// Its value of the yardstick.
    pub(crate) value: f64,
}

/// Picks up to `most` of `count` indices at even distances, including the first and the last.
pub(crate) fn evenly(count: usize, most: usize) -> Vec<usize> {
    let picked = count.min(most);
    (0..picked).map(|step| step * (count - 1) / (picked - 1).max(1)).collect()
}

/// A point of the best team, and the team's value of the yardstick.
type Winner = (usize, f64);

struct Ranking<'a> {
    store: &'a PointStore,
    criterion: &'a Criterion,
    yardstick: Yardstick,
    /// The axes that tell teams apart.
    choices: Vec<usize>,
}

impl BestTeams {
    /// Ranks points that all have fixed work, or all scaled work.
    pub(super) fn new(store: &PointStore, points: &[usize], criterion: &Criterion) -> BestTeams {
        let choices = store.varying(&[AxisRole::Size, AxisRole::Architecture, AxisRole::Choice]);
        let has_choice = !choices.is_empty();
        let has_speedups = points.iter().any(|&point| store.points[point].speedup.is_some());
        let yardstick = match criterion.metric.as_str() {
            _ if store.points[points[0]].is_scaled && has_speedups => Yardstick::Speedup,
            "quality" | "all_right" => Yardstick::Quality,
            metric if metric != "response_s" && has_choice && has_speedups => Yardstick::Speedup,
            _ => Yardstick::Time,
        };
        let ranking = Ranking { store, criterion, yardstick, choices };
        let conditions = store.varying(&[AxisRole::Condition]);
        let (groups, effects, winners);
        if store.is_sampled {
            let values: Vec<Winner> = points.iter().filter_map(|&point| Some((point, ranking.value(point)?))).collect();
            effects = ranking.effects(&conditions, &values);
            groups = store.groups(points, &effects.iter().take(2).map(|effect| effect.axis).collect::<Vec<_>>());
            winners = groups.iter().filter_map(|group| ranking.best(group)).collect::<Vec<_>>();
        } else {
            groups = store.groups(points, &conditions);
            winners = groups.iter().filter_map(|group| ranking.best(group)).collect();
            effects = ranking.effects(&conditions, &winners);
        }
        BestTeams {
            yardstick,
            has_choice,
            conditions: groups.len(),
            advised: winners.iter().map(|(point, _)| *point).collect(),
            winners: ranking.tally(&winners),
            grid: ranking.grid(&effects, &winners),
            effects,
        }
    }
}

impl Ranking<'_> {
    fn candidate(&self, point: usize) -> Option<Candidate> {
        self.criterion.candidate(self.store.points[point].figures.as_ref()?).filter(|team| team.is_eligible)
    }

    /// Returns the yardstick of a reliable point.
    fn value(&self, point: usize) -> Option<f64> {
        let team = self.candidate(point)?;
        match self.yardstick {
            Yardstick::Speedup => self.store.points[point].speedup.map(|speedup| speedup.estimate),
            Yardstick::Time => Some(team.time),
            Yardstick::Quality => Some(team.quality),
        }
    }

    /// Applies the rule of all advice where teams did the same job, and compares their yardsticks elsewhere.
    fn best(&self, group: &[usize]) -> Option<Winner> {
        if self.store.points[group[0]].is_scaled {
            return self.best_by_yardstick(group, 1e-9);
        }
        if self.store.is_sampled {
            let is_quality = self.yardstick == Yardstick::Quality;
            let tolerance = if is_quality { QUALITY_TIE } else { AdviceGoal::default().time_tolerance };
            return self.best_by_yardstick(group, tolerance);
        }
        let (points, teams): (Vec<usize>, Vec<Candidate>) =
            group.iter().filter_map(|&point| Some((point, self.candidate(point)?))).unzip();
        let point = points[choose(&teams, &AdviceGoal::default())?.team];
        Some((point, self.value(point)?))
    }

    /// Returns the smallest team whose mean is within `tolerance` of the best.
    fn best_by_yardstick(&self, group: &[usize], tolerance: f64) -> Option<Winner> {
        let mean = |team: &Vec<usize>| Some((team[0], mean_of(team.iter().filter_map(|&point| self.value(point)))?));
        let teams: Vec<Winner> = self.store.groups(group, &self.choices).iter().filter_map(mean).collect();
        let merit = |team: &Winner| if self.yardstick == Yardstick::Time { team.1.recip() } else { team.1 };
        let best = teams.iter().map(merit).reduce(f64::max)?;
        let agents = |team: &Winner| self.store.points[team.0].agents;
        let close = teams.into_iter().filter(|team| merit(team) * (1.0 + tolerance) >= best);
        close.min_by(|a, b| agents(a).cmp(&agents(b)).then(merit(b).total_cmp(&merit(a))))
    }

    fn effects(&self, conditions: &[usize], values: &[Winner]) -> Vec<ConditionEffect> {
        let effect = |&axis: &usize| {
            let own = &self.store.axes[axis];
            let mut sums = vec![(0.0, 0.0); own.values.len()];
            for &(point, value) in values {
                let (sum, count) = &mut sums[self.store.level(point, axis)];
                *sum += value;
                *count += 1.0;
            }
            let known = sums.iter().enumerate().filter(|(_, (_, count))| *count > 0.0);
            let means = known.map(|(level, (sum, count))| (level, f64::max(sum / count, 0.0)));
            let lowest = means.clone().min_by(|a, b| a.1.total_cmp(&b.1))?;
            let highest = means.max_by(|a, b| a.1.total_cmp(&b.1))?;
            let ends = if lowest.0 < highest.0 { [lowest, highest] } else { [highest, lowest] };
            let [from, to] = ends.map(|(level, mean)| (own.values[level].clone(), mean));
            Some(ConditionEffect { name: own.name.clone(), from, to, axis })
        };
        let mut effects: Vec<ConditionEffect> = conditions.iter().filter_map(effect).collect();
        effects.sort_by(|a, b| b.size().total_cmp(&a.size()));
        effects
    }

    fn kind(&self, point: usize) -> TeamKind {
        let is_team = self.store.points[point].agents > 1;
        TeamKind {
            architecture: if is_team { self.store.architecture(point).to_owned() } else { String::new() },
            settings: self.store.settings(point, &self.store.varying(&[AxisRole::Choice])),
        }
    }

    fn tally(&self, winners: &[Winner]) -> Vec<WinningTeam> {
        let (alone, teams): (Vec<usize>, Vec<usize>) =
            winners.iter().map(|(point, _)| *point).partition(|&point| self.store.points[point].agents == 1);
        let mut kinds = self.store.groups(&teams, &self.store.varying(&[AxisRole::Architecture, AxisRole::Choice]));
        kinds.extend(self.store.groups(&alone, &self.store.varying(&[AxisRole::Choice])));
        kinds.sort_by_key(|points| std::cmp::Reverse(points.len()));
        let winner = |points: &Vec<usize>| {
            let sizes = points.iter().map(|&point| self.store.points[point].agents);
            let agents = sizes.fold((u32::MAX, 0), |(least, most), size| (least.min(size), most.max(size)));
            WinningTeam { kind: self.kind(points[0]), agents, wins: points.len() }
        };
        kinds.iter().map(winner).collect()
    }

    fn grid(&self, effects: &[ConditionEffect], winners: &[Winner]) -> TeamGrid {
        let store = self.store;
        let axis = |rank: usize| effects.get(rank).map(|effect| effect.axis);
        let levels = |rank: usize| evenly(axis(rank).map_or(1, |axis| store.axes[axis].values.len()), GRID_VALUES);
        let side = |rank: usize| {
            let own = &store.axes[axis(rank)?];
            let values = levels(rank).into_iter().map(|level| own.values[level].clone()).collect();
            Some(GridSide { name: own.name.clone(), values, all: own.values.len() })
        };
        let others = effects.iter().skip(2).filter(|_| !store.is_sampled);
        let held: Vec<(usize, usize)> =
            others.map(|effect| (effect.axis, (store.axes[effect.axis].values.len() - 1) / 2)).collect();
        let (columns, rows) = (levels(0), levels(1));
        let mut cells: Vec<Vec<Option<GridCell>>> =
            rows.iter().map(|_| columns.iter().map(|_| None).collect()).collect();
        for &(point, value) in winners {
            let place = |rank: usize, shown: &[usize]| {
                let level = axis(rank).map_or(0, |axis| store.level(point, axis));
                shown.iter().position(|other| *other == level)
            };
            if held.iter().all(|&(axis, level)| store.level(point, axis) == level)
                && let Some((column, row)) = place(0, &columns).zip(place(1, &rows))
            {
                cells[row][column] =
                    Some(GridCell { agents: store.points[point].agents, kind: self.kind(point), value });
            }
        }
        let setting =
            |&(axis, level): &(usize, usize)| format!("{} {}", store.axes[axis].name, store.axes[axis].values[level]);
        TeamGrid { columns: side(0), rows: side(1), cells, held: held.iter().map(setting).collect() }
    }
}
