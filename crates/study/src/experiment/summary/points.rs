//! The points of a sweep in compact form.
//!
//! A point is one combination of values on the axes, and is referred to by its index in the [`PointStore`]. Its value
//! on each axis is stored as a level: the index of that value among the values of the axis.

use std::collections::BTreeMap;

use crate::architecture::ArchitectureLabel;
use crate::experiment::advice::{Focus, RuleInputs, TeamOutcome, is_choice};
use crate::experiment::batches::{AdviceMetric, BatchMeans};
use crate::experiment::causes::{Subject, SweepSource, Usage};
use crate::experiment::result::{PointResult, SweepResult, axis_name, axis_number, is_agents, is_scaled_at};
use crate::experiment::result::{evenly, middle_index};
use crate::experiment::sweep::law_fits::{Overheads, TimeScatter, has_lead};
use crate::experiment::sweep::law_fits::{measured_speedup, predicted_speedup, ratio_noise};
use crate::experiment::value_names;
use crate::scaling::{Interval, Proportion};
use crate::scenario::Leads;
use crate::table::measurements::MIN_FINISHED_SHARE;

/// Number of ranges into which the values of a sampled condition are divided.
const RANGES: usize = 3;
/// To find out whether single runs are deterministic, this many points are tried.
const DETERMINISM_PROBES: usize = 3;

/// What an axis varies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AxisRole {
    Size,
    Architecture,
    /// Another setting that a user chooses.
    Choice,
    /// Fixed or scaled work.
    Scaling,
    /// A property of the job.
    Condition,
}

/// A team apart from its size.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct TeamKind {
    /// Empty for one agent.
    pub architecture: String,
    /// Other choices, each as `name value`.
    pub settings: Vec<String>,
}

pub(super) struct StoredAxis {
    pub(super) name: String,
    pub(super) role: AxisRole,
    /// The values by level, ascending if they are numbers, as reports name them. Filled by [`PointStore::arrange`].
    pub(super) values: Vec<String>,
    /// The same values as files have them. They differ only for maps, which reports give short names.
    labels: Vec<String>,
    /// By level, a value that the scenario accepts. For a range, this is its lower end.
    pub(super) settable_values: Vec<String>,
    /// Maps each value to its provisional level, which numbers the values in order of appearance.
    /// `PointStore::arrange` empties this map.
    levels: BTreeMap<String, u32>,
}

impl StoredAxis {
    fn new(paths: &[String], index: usize) -> StoredAxis {
        let role = match paths[index].as_str() {
            "architecture" => AxisRole::Architecture,
            "scaling" => AxisRole::Scaling,
            path if is_agents(path) => AxisRole::Size,
            path if is_choice(path) => AxisRole::Choice,
            _ => AxisRole::Condition,
        };
        let name = axis_name(paths, index).to_owned();
        StoredAxis {
            name,
            role,
            values: Vec::new(),
            labels: Vec::new(),
            settable_values: Vec::new(),
            levels: BTreeMap::new(),
        }
    }

    /// Returns the level of `value` in order of appearance. A new value gets the next level.
    fn intern(&mut self, value: &str) -> u32 {
        if let Some(&level) = self.levels.get(value) {
            return level;
        }
        let level = self.levels.len() as u32;
        self.levels.insert(value.to_owned(), level);
        level
    }

    /// Fills `values` in their final order, and returns the new level for each old level.
    ///
    /// Numbers are sorted by value, and names by first appearance. The many numbers of a sampled condition are merged
    /// into ranges such as `0.1 to 0.35`.
    fn arrange(&mut self, is_sampled: bool) -> Vec<u32> {
        let mut values = Vec::new();
        for (text, old_level) in std::mem::take(&mut self.levels) {
            values.push(AxisValue { number: axis_number(&text), old_level, text });
        }
        let is_numeric = values.iter().all(|value| value.number.is_some());
        let position = |value: &AxisValue| if is_numeric { value.number.unwrap_or(0.0) } else { 0.0 };
        values.sort_by(|a, b| position(a).total_cmp(&position(b)).then(a.old_level.cmp(&b.old_level)));

        let is_sampled_condition = is_sampled && self.role == AxisRole::Condition;
        let is_merged = is_sampled_condition && is_numeric && values.len() > 2 * RANGES;
        let values_per_range = if is_merged { values.len().div_ceil(RANGES) } else { 1 };

        let mut new_levels = vec![0; values.len()];
        for range in values.chunks(values_per_range) {
            for value in range {
                new_levels[value.old_level as usize] = self.values.len() as u32;
            }
            if let [first, .., last] = range {
                self.values.push(format!("{} to {}", round_label(&first.text), round_label(&last.text)));
                self.settable_values.push(round_label(&first.text));
            } else {
                self.values.push(range[0].text.clone());
                self.settable_values.push(range[0].text.clone());
            }
        }

        self.labels.clone_from(&self.values);
        self.values = value_names(&self.labels);
        new_levels
    }
}

/// A value of an axis while the axis is being sorted.
struct AxisValue {
    text: String,
    number: Option<f64>,
    /// The level in order of appearance.
    old_level: u32,
}

#[expect(clippy::struct_excessive_bools, reason = "independent facts about the point")]
pub(super) struct StoredPoint {
    pub(super) agents: u32,
    pub(super) is_scaled: bool,
    pub(super) has_lead: bool,
    /// True if more agents keep helping under the point's conditions, so that people are advised no team.
    pub(super) is_open: bool,
    /// True if a search has decided that the point must not be advised.
    pub(super) is_ruled_out: bool,
    pub(super) leads: Leads,
    pub(super) speedup: Option<Interval>,
    /// Speedup by Amdahl's or Gustafson's law; `None` unless the baseline is one agent.
    pub(super) predicted: Option<f64>,
    /// The speedup by the same law if all agents did tasks, so that none were set aside as a lead.
    pub(super) law_without_lead: f64,
    pub(super) runs: u32,
    pub(super) completed: u32,
    pub(super) digest: u64,
    /// The work-span bound: the speedup that the critical path allows any team.
    pub(super) work_span: f64,
    /// The total work divided by the critical path. It is not a number for one agent.
    pub(super) parallelism: f64,
    pub(super) has_tasks_beside_serial: bool,
    /// The seconds that the baseline needs for this point's job.
    pub(super) alone_s: f64,
    pub(super) usage: Usage,
    /// The seconds that all agents together spend on anything but waiting.
    pub(super) working_s: f64,
    pub(super) overheads: Overheads,
    /// The load of a team that cannot keep up with its stream.
    pub(super) overload: Option<f32>,
    pub(super) scatter: TimeScatter,
    pub(super) rule_inputs: Option<RuleInputs>,
}

impl StoredPoint {
    pub(super) fn finished_share(&self) -> f64 {
        f64::from(self.completed) / f64::from(self.runs.max(1))
    }

    /// Returns true if enough runs finish for the means to be trusted.
    pub(super) fn finishes(&self) -> bool {
        self.finished_share() >= MIN_FINISHED_SHARE
    }

    /// Returns true if some runs failed, and more runs could change the answer of `finishes`.
    pub(super) fn is_finishing_open(&self) -> bool {
        let finished = Proportion::new(self.completed.into(), self.runs.into());
        0 < self.completed && self.completed < self.runs && (finished.low..finished.high).contains(&MIN_FINISHED_SHARE)
    }

    fn batches(&self) -> Option<BatchMeans> {
        self.rule_inputs.as_ref().and_then(RuleInputs::batches)
    }
}

/// The axes and points of a sweep. Call `add` for every row, and then `arrange` once before reading.
pub(super) struct PointStore {
    pub(super) axes: Vec<StoredAxis>,
    pub(super) points: Vec<StoredPoint>,
    /// True if a condition varies and the points fill at most half of their grid, as in a Latin hypercube.
    pub(super) is_sampled: bool,
    /// True if the points ran only once, but further runs would be the same.
    pub(super) is_deterministic: bool,
    /// Set if a point with fewer runs than this has stopped because its time is known precisely.
    pub(super) most_runs: Option<u64>,
    pub(super) source: SweepSource,
    /// The sizes that a search has added to the grid.
    pub(super) searched_sizes: Vec<u32>,
    /// The level of each point on each axis, point after point.
    levels: Vec<u32>,
    /// The path of each axis in the scenario.
    pub(super) paths: Vec<String>,
    /// True if the work grows with the team. An axis `scaling` overrides this for each point.
    is_scaled: bool,
    /// The architecture, if no axis varies it.
    architecture: String,
}

impl PointStore {
    pub(super) fn new(head: &SweepResult, focus: &Focus, points: usize) -> PointStore {
        PointStore {
            axes: (0..head.axes.len()).map(|index| StoredAxis::new(&head.axes, index)).collect(),
            points: Vec::with_capacity(points),
            is_sampled: false,
            is_deterministic: false,
            most_runs: focus.most_runs,
            source: focus.source.clone(),
            searched_sizes: focus.searched_sizes.clone(),
            levels: Vec::with_capacity(points * head.axes.len()),
            paths: head.axes.clone(),
            is_scaled: head.scaled,
            architecture: String::new(),
        }
    }

    pub(super) fn add(&mut self, row: &PointResult, focus: &Focus) {
        if self.points.is_empty() {
            self.architecture.clone_from(&row.architecture);
        }

        // Levels are numbered in order of appearance until `arrange` sorts them.
        for (index, axis) in self.axes.iter_mut().enumerate() {
            let value = row.axes.get(index).map_or("", String::as_str);
            self.levels.push(axis.intern(value));
        }

        let is_scaled = is_scaled_at(&self.paths, &row.axes).unwrap_or(self.is_scaled);
        let law_speedup = predicted_speedup(row, is_scaled);
        let law_applies = row.over_one_agent && law_speedup.is_finite();
        let time = row.makespan().map_or(f64::NAN, |time| time.mean);
        let alone_s = row.speedup.map_or(f64::NAN, |speedup| speedup.estimate * time);
        self.points.push(StoredPoint {
            agents: row.agents,
            is_scaled,
            has_lead: has_lead(row),
            is_open: focus.open_rows.contains(&row.axes),
            is_ruled_out: focus.ruled_out_rows.contains(&row.axes),
            leads: Leads::of_architecture(&row.architecture),
            speedup: measured_speedup(row),
            predicted: law_applies.then_some(law_speedup),
            law_without_lead: if is_scaled { row.laws.gustafson } else { row.laws.amdahl },
            runs: row.runs as u32,
            completed: row.completed as u32,
            digest: row.digest.value(),
            work_span: row.laws.work_span,
            parallelism: parallelism(row),
            has_tasks_beside_serial: row.laws.has_tasks_beside_serial(),
            alone_s,
            usage: Usage::new(row, alone_s),
            working_s: row.working_seconds(),
            overheads: Overheads::new(row),
            overload: focus.overload(row).map(|load| load as f32),
            scatter: TimeScatter::new(row),
            rule_inputs: TeamOutcome::from_point(row, focus).map(|outcome| RuleInputs::new(row, &outcome, focus)),
        });
    }

    /// Orders the values of every axis, and merges those of a sampled condition into ranges.
    pub(super) fn arrange(&mut self) {
        let grid_points = self.axes.iter().map(|axis| axis.levels.len()).fold(1, usize::saturating_mul);
        // A half-empty grid alone does not prove sampling: `brooks compare` runs one agent only under `solo`.
        let has_conditions = self.axes.iter().any(|axis| axis.role == AxisRole::Condition && axis.levels.len() > 1);
        self.is_sampled = has_conditions && grid_points >= 2 * self.points.len();

        let width = self.axes.len();
        for (index, axis) in self.axes.iter_mut().enumerate() {
            let new_levels = axis.arrange(self.is_sampled);
            for level in self.levels.iter_mut().skip(index).step_by(width) {
                *level = new_levels[*level as usize];
            }
        }
        self.is_deterministic = self.points.iter().all(|point| point.runs == 1)
            && evenly(self.points.len(), DETERMINISM_PROBES).into_iter().all(|point| self.has_identical_runs(point));
    }

    fn has_identical_runs(&self, point: usize) -> bool {
        self.inspect(point, |team| Some(team.is_deterministic())).unwrap_or(false)
    }

    /// Returns false for a single random run, whose noise is unknown.
    pub(super) fn has_known_noise(&self, point: usize) -> bool {
        self.points[point].scatter.runs > 1 || self.is_deterministic
    }

    /// Returns the points with scaled work, or the points with fixed work.
    pub(super) fn of_work(&self, is_scaled: bool) -> Vec<usize> {
        (0..self.points.len()).filter(|&point| self.points[point].is_scaled == is_scaled).collect()
    }

    /// Returns the axes that distinguish the curves of one kind of work, the architecture first.
    pub(super) fn curve_axes(&self) -> Vec<usize> {
        [self.varying(&[AxisRole::Architecture]), self.varying(&[AxisRole::Choice, AxisRole::Condition])].concat()
    }

    /// Returns the axes with these roles that have several values.
    pub(super) fn varying(&self, roles: &[AxisRole]) -> Vec<usize> {
        (0..self.axes.len())
            .filter(|&axis| roles.contains(&self.axes[axis].role) && self.axes[axis].values.len() > 1)
            .collect()
    }

    pub(super) fn level(&self, point: usize, axis: usize) -> usize {
        self.levels[point * self.axes.len() + axis] as usize
    }

    /// Returns the level in the middle of an axis.
    pub(super) fn middle_level(&self, axis: usize) -> usize {
        middle_index(self.axes[axis].values.len())
    }

    /// Returns how many levels a point lies from the middle of each of these axes, summed over the axes.
    pub(super) fn distance_from_middle(&self, point: usize, axes: impl IntoIterator<Item = usize>) -> usize {
        axes.into_iter().map(|axis| self.level(point, axis).abs_diff(self.middle_level(axis))).sum()
    }

    pub(super) fn levels_on(&self, point: usize, axes: &[usize]) -> Vec<usize> {
        axes.iter().map(|&axis| self.level(point, axis)).collect()
    }

    pub(super) fn kind(&self, point: usize) -> TeamKind {
        let is_team = self.points[point].agents > 1;
        TeamKind {
            architecture: if is_team { self.architecture(point).to_owned() } else { String::new() },
            settings: self.settings(point, &self.varying(&[AxisRole::Choice])),
        }
    }

    pub(super) fn value(&self, point: usize, axis: usize) -> &str {
        &self.axes[axis].values[self.level(point, axis)]
    }

    /// Like `value`, in the form that files have.
    pub(super) fn label(&self, point: usize, axis: usize) -> &str {
        &self.axes[axis].labels[self.level(point, axis)]
    }

    /// Returns the architecture of a point. The parameters are included only if the name alone does not identify it.
    pub(super) fn architecture(&self, point: usize) -> &str {
        let Some(axis) = self.axes.iter().position(|axis| axis.role == AxisRole::Architecture) else {
            return &self.architecture;
        };
        let label = self.value(point, axis);
        let name = ArchitectureLabel::parse(label).name;
        let namesakes = self.axes[axis].values.iter().filter(|other| ArchitectureLabel::parse(other).name == name);
        let is_name_shared = namesakes.count() > 1;
        let is_name_a_setting = name.contains('=');
        if is_name_shared || is_name_a_setting { label } else { name }
    }

    /// Returns the values of a point on all axes.
    pub(super) fn labels(&self, point: usize) -> Vec<String> {
        (0..self.axes.len()).map(|axis| self.label(point, axis).to_owned()).collect()
    }

    /// Returns false if a point can have fewer runs than others only because its result was already known.
    pub(super) fn may_be_dropped(&self, point: usize) -> bool {
        self.most_runs.is_none() && !self.searched_sizes.contains(&self.points[point].agents)
    }

    /// Like `study`, for a question whose effort does not depend on the size of the sweep.
    pub(super) fn inspect<R>(&self, point: usize, question: impl Fn(Subject<'_>) -> Option<R>) -> Option<R> {
        self.study(point, 0, question)
    }

    /// Applies `study` to the team of one point. `runs`, the number of runs in the sweep, limits the effort.
    pub(super) fn study<R>(&self, point: usize, runs: u64, study: impl Fn(Subject<'_>) -> Option<R>) -> Option<R> {
        self.source.study((&self.paths, &self.labels(point)), runs, study)
    }

    /// Returns the half-width of the 95 % interval of the ratio between two points, as a share of that ratio.
    pub(super) fn noise(&self, pair: [usize; 2], metric: AdviceMetric) -> f64 {
        let [one, other] = pair.map(|point| &self.points[point]);
        ratio_noise([(one.scatter, one.batches()), (other.scatter, other.batches())], metric)
    }

    /// Returns `name value` for each of some axes.
    pub(super) fn settings(&self, point: usize, axes: &[usize]) -> Vec<String> {
        axes.iter().map(|&axis| format!("{} {}", self.axes[axis].name, self.value(point, axis))).collect()
    }

    /// Groups the points that agree on `axes`, in the order of their levels.
    pub(super) fn groups(&self, points: &[usize], axes: &[usize]) -> Vec<Vec<usize>> {
        let key = |point: usize| axes.iter().map(move |&axis| self.level(point, axis));
        let mut sorted = points.to_vec();
        sorted.sort_by(|&a, &b| key(a).cmp(key(b)));
        sorted.chunk_by(|&a, &b| key(a).eq(key(b))).map(<[usize]>::to_vec).collect()
    }
}

/// Returns T1/Tinf, which the greedy bound of a row implies: that bound is 1 / (1/n + (1 - 1/n) Tinf/T1).
fn parallelism(row: &PointResult) -> f64 {
    let share_of_one = 1.0 / f64::from(row.agents);
    (1.0 - share_of_one) / (1.0 / row.laws.greedy - share_of_one)
}

/// Rounds a sampled value to about two digits, and keeps its unit.
fn round_label(text: &str) -> String {
    let unit_start = text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len());
    let (digits, unit) = text.split_at(unit_start);
    let Ok(value) = digits.parse::<f64>() else { return text.to_owned() };
    let is_whole = !digits.contains('.');
    // As in `1.5e3`, the number may continue after the first letter.
    let has_further_digits = unit.contains(|c: char| c.is_ascii_digit());
    if is_whole || has_further_digits {
        return text.to_owned();
    }

    // One more decimal for each power of ten below 10: 12.3 becomes 12, 1.23 becomes 1.2, and 0.123 becomes 0.12.
    let decimals = [10.0, 1.0, 0.1, 0.01, 0.001].iter().take_while(|&&limit| value < limit).count();
    let digits = format!("{value:.decimals$}");
    let digits = if decimals > 0 { digits.trim_end_matches('0').trim_end_matches('.') } else { &digits };
    format!("{digits}{unit}")
}

/// Groups points by team size, ascending.
pub(super) fn by_size(store: &PointStore, points: &[usize]) -> Vec<Vec<usize>> {
    let mut sorted = points.to_vec();
    sorted.sort_by_key(|&point| store.points[point].agents);
    sorted.chunk_by(|&a, &b| store.points[a].agents == store.points[b].agents).map(<[usize]>::to_vec).collect()
}
