//! Definition of a sweep: its points, replications and baselines.
//!
//! A point is one combination of values on the axes of the scenario, and a replication is one run of a point. The
//! baseline of a point is the scenario against which its speedup is measured.

use std::fmt::Write as _;
use std::sync::Arc;

use crate::experiment::advice::Focus;
use crate::experiment::anchor::Anchor;
use crate::experiment::measured::MeasuredPoints;
use crate::experiment::replication::early_stop::{self, EarlyStop};
use crate::experiment::replication::runner;
use crate::experiment::result::{SweepResult, is_agents};
use crate::experiment::sweep::open_sizes::has_open_sizes;
use crate::experiment::sweep::points::{PointValues, baseline_settings, describe, key_of, shard_of, with};
use crate::experiment::sweep::rivals::conditions_key;
use crate::experiment::work_bounds;
use crate::problem::Problems;
use crate::scaling::Precision;
use crate::scenario::extrapolation;
use crate::scenario::keys::is_descriptive;
use crate::scenario::{Axis, Node, ScenarioFile};
use crate::simulation::Scenario;
use crate::team::Learned;

/// Sweeps of up to this many points build every scenario before the first run, so that all errors are reported at once.
/// In larger sweeps the values of each axis are checked, but not their combinations.
pub(super) const MAX_PREBUILT_POINTS: usize = 4096;

/// The most team sizes that are built before a larger sweep runs.
const MAX_CHECKED_SIZES: usize = 32;

/// Returns true for a key that [`Sweep::identity`] lists among the settings. It leaves out those that describe a
/// scenario or choose its runs, except for `check`, which the identities of stored sweeps contain.
fn is_setting(key: &str) -> bool {
    key == "check" || !(is_descriptive(key) || ["sweep", "replications", "measured"].contains(&key))
}

/// Number of replications of a point.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ReplicationCount {
    /// Fixed number.
    Fixed(u64),
    /// Number required for this precision of the mean makespan.
    Precise(Precision),
}

/// Definition of a sweep.
#[derive(Clone)]
#[expect(clippy::struct_excessive_bools, reason = "independent options")]
pub struct Sweep<'a> {
    pub(in crate::experiment) file: &'a ScenarioFile,
    pub(in crate::experiment) replications: ReplicationCount,
    /// True if every point has its own random numbers.
    pub(super) is_independent: bool,
    pub(super) has_baselines: bool,
    /// The values of every point, if the sweep has a list of points instead of all combinations of its axes' values.
    pub(super) chosen: Option<Vec<Vec<Node>>>,
    /// With adaptive runs, the most replications of a point.
    pub(super) adaptive: Option<u64>,
    /// True if the rows carry the data that reports need to tell a tie between two teams from a win.
    pub(super) has_ties: bool,
    /// True if a point of a large job stops before its fixed number of runs once its result is known.
    pub(super) stops_early: bool,
    /// The real run that the rows are scaled to, if any.
    anchor: Option<Arc<Anchor>>,
}

impl<'a> Sweep<'a> {
    /// Creates the sweep of a scenario; without an axis it has one point, the scenario itself.
    pub fn new(file: &'a ScenarioFile, replications: u64) -> Sweep<'a> {
        let replications = ReplicationCount::Fixed(replications);
        Sweep {
            file,
            replications,
            is_independent: false,
            has_baselines: true,
            chosen: None,
            adaptive: None,
            has_ties: false,
            stops_early: false,
            anchor: None,
        }
    }

    /// Sets the rule for the number of replications.
    pub fn with_replications(self, replications: ReplicationCount) -> Sweep<'a> {
        Sweep { replications, stops_early: false, ..self }
    }

    /// Creates a sweep of further points for a finished sweep, which had this `focus`. If that sweep could stop early,
    /// each new point finds its own number of runs. Otherwise it gets the given `replications`.
    pub(crate) fn continuing(file: &'a ScenarioFile, focus: &Focus, replications: u64) -> Sweep<'a> {
        let sweep = Sweep::new(file, focus.most_runs.unwrap_or(replications)).with_ties();
        Sweep { stops_early: focus.most_runs.is_some(), ..sweep }
    }

    /// Lets the points of a large job stop as soon as their results are known, if the scenario allows that.
    #[doc(hidden)]
    pub fn stopping_early(self) -> Sweep<'a> {
        let has_fixed_runs = matches!(self.replications, ReplicationCount::Fixed(_)) && !self.is_adaptive();
        Sweep { stops_early: has_fixed_runs && early_stop::is_allowed_in(self.file), ..self }
    }

    /// Returns true if some points may get fewer runs than [`Sweep::replications`]. The values of the axes are tried one
    /// by one, not in combination.
    #[doc(hidden)]
    pub fn may_stop_early(&self) -> bool {
        self.stops_early && self.sample_scenarios().any(|scenario| EarlyStop::new(&scenario).is_some())
    }

    /// Makes the runs adaptive. After the replications of every point, the teams that may still be advised under their
    /// conditions get more, up to `most`, until the advice is settled.
    pub fn adaptive(self, most: u64) -> Sweep<'a> {
        Sweep { adaptive: Some(most), stops_early: false, ..self.with_ties() }
    }

    /// Lets reports distinguish ties from wins, as the reports of `brooks sweep` do. Adaptive runs imply this.
    ///
    /// The data for this is appended to the field `incidents` of each row. So read incidents with
    /// `PointResult::incident`, and not from that field.
    pub fn with_ties(self) -> Sweep<'a> {
        Sweep { has_ties: true, ..self }
    }

    /// Scales the rows to a real run.
    #[doc(hidden)]
    pub fn with_anchor(self, anchor: Option<Anchor>) -> Sweep<'a> {
        Sweep { anchor: anchor.map(Arc::new), ..self }
    }

    /// Returns the real run that the rows are scaled to, if any.
    #[doc(hidden)]
    pub fn anchor(&self) -> Option<&Arc<Anchor>> {
        self.anchor.as_ref()
    }

    /// Returns true if the runs are adaptive.
    pub fn is_adaptive(&self) -> bool {
        self.adaptive.is_some()
    }

    /// Gives every point independent random numbers, in place of common ones.
    pub fn independent(self) -> Sweep<'a> {
        Sweep { is_independent: true, ..self }
    }

    /// Runs the points without baselines.
    pub fn without_baselines(self) -> Sweep<'a> {
        Sweep { has_baselines: false, ..self }
    }

    /// Sets the points, each with one value per axis, in place of all combinations.
    pub fn of_points(self, points: Vec<Vec<Node>>) -> Sweep<'a> {
        Sweep { chosen: Some(points), ..self }
    }

    /// Number of points.
    pub fn points(&self) -> usize {
        match &self.chosen {
            Some(points) => points.len(),
            None => self.axes().iter().map(|axis| axis.values.len()).product(),
        }
    }

    /// Returns the replications of each point. This is an upper limit if a precision decides or a large job stops early,
    /// and a lower limit with adaptive runs.
    pub fn replications(&self) -> u64 {
        match self.replications {
            ReplicationCount::Fixed(replications) => replications,
            ReplicationCount::Precise(precision) => precision.most,
        }
    }

    /// Returns the axes. From one point to the next, the last axis changes fastest.
    pub fn axes(&self) -> &'a [Axis] {
        self.file.axes()
    }

    /// Returns the number of runs, baselines included. It is a limit in the same cases as [`Sweep::replications`]. Above
    /// 4,096 points the number of baselines is an estimate.
    ///
    /// # Errors
    ///
    /// Reports the errors that [`Sweep::check`] finds.
    pub fn runs(&self) -> Result<u64, Problems> {
        self.check()?;
        Ok(self.count_scenarios() * self.replications())
    }

    /// Number of different scenarios, baselines included.
    fn count_scenarios(&self) -> u64 {
        if !self.has_baselines {
            return self.points() as u64;
        }

        let settings = baseline_settings(&self.file.baseline());
        if self.points() > MAX_PREBUILT_POINTS {
            return self.points() as u64 + self.estimated_baselines(&settings);
        }
        let mut keys = std::collections::BTreeSet::new();
        for number in 0..self.points() {
            let point = self.point(number);
            keys.insert(key_of(&point));
            let baseline = with(&point, &settings);
            let baseline_key = key_of(&baseline);
            if !keys.contains(&baseline_key) && self.file.at(&baseline).is_ok() {
                keys.insert(baseline_key);
            }
        }
        keys.len() as u64
    }

    /// Estimates the number of baselines that are not points of the sweep themselves, without building any scenario.
    fn estimated_baselines(&self, settings: &[(&'static str, Node)]) -> u64 {
        if let Some(points) = &self.chosen {
            return points.len() as u64;
        }

        // A baseline replaces the values of some axes. Unless the result is itself on the grid, there is one baseline
        // for each combination of the other axes.
        let (replaced, kept): (Vec<&Axis>, Vec<&Axis>) =
            self.axes().iter().partition(|axis| settings.iter().any(|(path, _)| axis.path == *path));
        let has_baseline_value =
            |axis: &Axis| settings.iter().any(|(path, value)| *path == axis.path && has_value(axis, value));
        let are_on_grid = replaced.len() == settings.len() && replaced.into_iter().all(has_baseline_value);
        if are_on_grid { 0 } else { kept.iter().map(|axis| axis.values.len() as u64).product() }
    }

    /// Builds the scenarios of the points to find their errors, without running them.
    ///
    /// # Errors
    ///
    /// Reports all errors of up to 4,096 points. Of larger sweeps it reports errors of single axis values, not of
    /// combinations.
    pub fn check(&self) -> Result<(), Problems> {
        let points: Vec<PointValues<'_>> = if self.points() <= MAX_PREBUILT_POINTS {
            (0..self.points()).map(|number| self.point(number)).collect()
        } else {
            let mut points = Vec::new();
            for axis in self.axes() {
                points.extend(checked_values(axis).into_iter().map(|value| vec![(axis.path.as_str(), value)]));
            }
            points
        };

        let mut problems = Problems::default();
        for errors in runner::map(&points, |point| self.file.at(point).err()).into_iter().flatten() {
            problems.append(errors);
        }
        problems.or(())
    }

    /// Returns a warning if some axis values lie outside the data from which a profile was learned: see
    /// [`extrapolation::outside`]. Values are checked one by one, not in combination.
    pub fn outside(&self) -> Option<String> {
        let is_learned = |scenario: &Scenario| scenario.team.iter().any(|agent| agent.profile.learned.is_some());
        let scenarios: Vec<Scenario> = self.sample_scenarios().filter(is_learned).collect();
        extrapolation::outside(&scenarios.iter().collect::<Vec<_>>(), None)
    }

    /// Returns the learned profile of the teams, or `None` if there is none, or if points differ in it.
    pub fn learned(&self) -> Option<Arc<Learned>> {
        let agents = self.sample_scenarios().flat_map(|scenario| scenario.team);
        let mut profiles = agents.map(|agent| agent.profile.learned.clone());
        let first = profiles.next()??;
        profiles.all(|learned| learned.as_ref() == Some(&first)).then_some(first)
    }

    /// Returns what the advice needs beside the rows. This includes the metric by which teams are judged, and the
    /// corrections to simulated times that were learned from recordings.
    pub fn focus(&self) -> Focus {
        let mut focus = Focus::new(self.file, self.learned().as_deref());
        focus.is_adaptive = self.is_adaptive();
        focus.most_runs = self.stops_early.then(|| self.replications());
        focus.measured = MeasuredPoints::read_or_note(self.file);
        focus.has_open_sizes = self.has_paired_curves() && has_open_sizes(self.file, &focus);
        focus
    }

    /// Returns true if the sweep runs every combination of values, all on the same random numbers.
    #[doc(hidden)]
    pub fn has_paired_curves(&self) -> bool {
        self.chosen.is_none() && !self.is_independent
    }

    /// Returns a sample of the sweep's scenarios in which the [`checked_values`] of every axis occur. They are built
    /// one at a time, because each may have a large graph of its own.
    pub(super) fn sample_scenarios(&self) -> impl Iterator<Item = Scenario> {
        // Start from the first point, and vary one axis at a time.
        let first = if self.points() > 0 { self.point(0) } else { PointValues::new() };
        let mut points = vec![first.clone()];

        for (index, axis) in self.axes().iter().enumerate() {
            for value in checked_values(axis).into_iter().take(MAX_PREBUILT_POINTS) {
                let mut point = first.clone();
                if let Some((_, current)) = point.get_mut(index) {
                    *current = value;
                    points.push(point);
                }
            }
        }
        points.into_iter().filter_map(|point| self.file.at(&point).ok())
    }

    /// Returns the result without its rows.
    pub fn head(&self) -> SweepResult {
        let question = self.file.question();
        SweepResult {
            scenario: self.file.name().to_owned(),
            question: (!question.is_empty()).then(|| question.to_owned()),
            seed: self.file.seed(),
            axes: self.axes().iter().map(|axis| axis.label.clone()).collect(),
            baseline: describe(&self.file.baseline()),
            scaled: self.file.is_scaled(),
            width: self.width(),
            rows: Vec::new(),
        }
    }

    /// Returns the largest number of tasks that can run at a time, if all points have the same known tasks.
    fn width(&self) -> Option<u64> {
        let are_tasks_varied =
            self.axes().iter().any(|axis| axis.path.starts_with("workload") && axis.values.len() > 1);
        if self.file.is_scaled() || are_tasks_varied {
            return None;
        }
        work_bounds::width(&self.file.scenario().ok()?)
    }

    /// Returns the numbers of the points in shard `index` of `shards`, counted from 0. A point's values decide its
    /// shard. With adaptive runs, the points under the same conditions are in one shard.
    pub fn shard(&self, index: u32, shards: u32) -> impl Iterator<Item = usize> + '_ {
        (0..self.points()).filter(move |&number| shards == 1 || shard_of(&self.shard_key(number), shards) == index)
    }

    fn shard_key(&self, number: usize) -> String {
        let point = self.point(number);
        match self.adaptive {
            Some(_) => conditions_key(self.axes(), point.iter().map(|(_, value)| *value)),
            None => key_of(&point),
        }
    }

    /// Returns a text of everything that the sweep's rows depend on, except for the version and the files of the
    /// scenario: settings, axes, points and replications. Descriptions are left out.
    pub fn identity(&self) -> String {
        let mut text = String::new();
        self.write_settings(&mut text);
        self.write_points(&mut text);
        self.write_run_options(&mut text);
        text
    }

    /// Writes a line for each top-level setting of the scenario, ordered by key.
    fn write_settings(&self, text: &mut String) {
        let mut settings: Vec<_> = self.file.root().entries().iter().filter(|(key, _)| is_setting(&key.name)).collect();
        settings.sort_by(|(a, _), (b, _)| a.name.cmp(&b.name));

        for (key, value) in settings {
            let _ = writeln!(text, "{}: {value}", key.name);
        }
    }

    /// Writes the axes with their values, or the axes and then the chosen points.
    fn write_points(&self, text: &mut String) {
        for axis in self.axes() {
            let _ = write!(text, "axis {}:", axis.path);
            if self.chosen.is_none() {
                for value in &axis.values {
                    let _ = write!(text, " {value}");
                }
            }
            text.push('\n');
        }
        for point in self.chosen.iter().flatten() {
            let _ = writeln!(text, "point {}", point.iter().map(ToString::to_string).collect::<Vec<_>>().join(" "));
        }
    }

    /// Writes how the points are run: their replications, random numbers, metric and baselines.
    fn write_run_options(&self, text: &mut String) {
        let _ = match self.replications {
            ReplicationCount::Fixed(replications) => writeln!(text, "replications: {replications}"),
            ReplicationCount::Precise(Precision { relative, least, most }) => {
                writeln!(text, "precision: {relative} after {least} to {most}")
            }
        };
        let _ = writeln!(text, "independent: {}", self.is_independent);
        if let Some(most) = self.adaptive {
            let _ = writeln!(text, "adaptive: up to {most}");
        }
        if self.may_stop_early() {
            text.push_str("stops early\n");
        }
        if let Some(metric) = self.file.root().key("metric") {
            // The metric decides which figures the batch means cover.
            let _ = writeln!(text, "metric: {metric}");
        }
        if !self.has_baselines {
            text.push_str("no baselines\n");
        }
    }

    /// Returns the values of a point, one per axis.
    #[doc(hidden)]
    pub fn point(&self, number: usize) -> PointValues<'_> {
        if let Some(chosen) = &self.chosen {
            let values = chosen.get(number).map_or(&[][..], Vec::as_slice);
            return self.axes().iter().map(|axis| axis.path.as_str()).zip(values).collect();
        }

        // Read the number as digits in a mixed radix, with the last axis as the lowest digit.
        let mut remaining = number;
        let mut values = Vec::with_capacity(self.axes().len());
        for axis in self.axes().iter().rev() {
            values.push((axis.path.as_str(), &axis.values[remaining % axis.values.len()]));
            remaining /= axis.values.len();
        }
        values.reverse();
        values
    }

    /// Makes the scenario at a point.
    pub(super) fn make(&self, point: &PointValues<'_>) -> Result<Scenario, Problems> {
        let mut scenario = self.file.at(point)?;
        if self.is_independent {
            scenario.seed = crate::engine::rng::key_of(&format!("{};{}", scenario.seed, key_of(point)));
        }
        Ok(scenario)
    }
}

/// Returns the values of an axis that are tried one by one before a sweep. Building a team takes time in proportion to
/// its size, so a long range of sizes is thinned, and so is any very long axis. The first and last value are kept.
fn checked_values(axis: &Axis) -> Vec<&Node> {
    let count = axis.values.len();
    let most = if is_agents(&axis.path) { MAX_CHECKED_SIZES } else { MAX_PREBUILT_POINTS };
    if count <= most {
        return axis.values.iter().collect();
    }
    (0..MAX_CHECKED_SIZES).map(|place| &axis.values[place * (count - 1) / (MAX_CHECKED_SIZES - 1)]).collect()
}

fn has_value(axis: &Axis, value: &Node) -> bool {
    axis.values.iter().any(|other| other.to_string() == value.to_string())
}
