//! The *grid*: the team sizes that `agents: auto` stands for, and from which a search for the best size starts.
//!
//! The *width* of a job is the number of tasks that can run at once. The sizes depend only on the job and on the
//! architectures, never on results, so all seeds and shards of a sweep have the same.

use std::collections::BTreeSet;
use std::sync::OnceLock;

use super::ScenarioFile;
use crate::problem::Problems;
use crate::scenario::axes::Axis;
use crate::scenario::axis_values::AUTO;
use crate::scenario::leads::{LARGEST_SEARCHED, Leads};
use crate::scenario::syntax::node::Node;
use crate::scenario::syntax::path::{TEAM_SIZE, canonical};
use crate::simulation::Scenario;
use crate::workload::measure::{Measure, exact_width};

/// The default sizes end here. A job that nothing limits has no best size, so going further would only take longer.
const LARGEST_DEFAULT: u32 = 64;
/// Up to this many jobs of different widths each add their own size. Of more jobs, only the widest does.
const MOST_WIDTHS: usize = 4;
/// If the axes describe more jobs than this, only the ends of each axis are examined.
const MOST_JOBS: usize = 64;

type Point<'a> = Vec<(&'a str, &'a Node)>;

impl ScenarioFile {
    /// Returns true if the sweep has `agents: auto`.
    #[doc(hidden)]
    pub fn has_auto_sizes(&self) -> bool {
        let written = self.root.key("sweep").map_or(&[][..], Node::entries);
        written.iter().any(|(key, values)| values.text() == Some(AUTO) && canonical(&key.name) == TEAM_SIZE)
    }

    /// Returns true if several tasks can run at once, and nothing in the scenario is about a particular team.
    #[doc(hidden)]
    pub fn omits_sizes(&self) -> bool {
        self.omits_team()
            && self.scenario().is_ok_and(|team| !team.architecture.spec().alone && width_for_grid(&team) > 1)
    }

    /// Returns true if the scenario has no axes, and nothing in it is about a particular team.
    pub(crate) fn omits_team(&self) -> bool {
        let keys = [TEAM_SIZE, "team.members", "assert", "workload.trace"];
        self.axes.is_empty() && keys.iter().all(|key| self.root.get(key).is_none())
    }

    /// Returns true for a job of tasks that gives no team size for the commands that ignore its sweep.
    #[doc(hidden)]
    pub fn omits_own_size(&self) -> bool {
        self.workflow().is_none() && [TEAM_SIZE, "team.members"].iter().all(|key| self.root.get(key).is_none())
    }

    /// Returns the scenario with `agents: auto`.
    ///
    /// # Errors
    ///
    /// If the scenario cannot have such an axis.
    #[doc(hidden)]
    pub fn with_auto_sizes(&self) -> Result<ScenarioFile, Problems> {
        if self.has_auto_sizes() { Ok(self.clone()) } else { self.with_axis("agents", AUTO) }
    }

    /// Returns a copy whose grid stays the same under further changes.
    #[doc(hidden)]
    pub fn with_pinned_grid(self) -> ScenarioFile {
        ScenarioFile { pinned_grid: self.has_auto_sizes().then(|| self.size_grid()), ..self }
    }

    /// Returns a copy whose grid has the default sizes, and those of `sizes` that lie beyond them. A job that grows with
    /// the team keeps the default sizes, because its runs would take too long.
    pub(crate) fn with_sizes_beyond_grid(&self, sizes: &[u32]) -> ScenarioFile {
        let mut file = ScenarioFile { pinned_grid: None, auto_axes: OnceLock::new(), ..self.clone() };
        let mut sizes: BTreeSet<u32> = sizes.iter().copied().filter(|&size| size > LARGEST_DEFAULT).collect();
        if !sizes.is_empty() && file.has_auto_sizes() && !file.is_scaled_by_value().contains(&true) {
            sizes.extend(file.size_grid());
            file.pinned_grid = Some(sizes.into_iter().collect());
            file.auto_axes = OnceLock::new();
        }
        file
    }

    /// Returns whether the job grows with the team, for each value that `scaling` has in the sweep.
    fn is_scaled_by_value(&self) -> Vec<bool> {
        match axis(self, "scaling") {
            Some(axis) => axis.values.iter().map(|value| value.text() == Some("scaled")).collect(),
            None => vec![self.is_scaled()],
        }
    }

    /// Returns the sizes for the jobs and architectures of the sweep, in ascending order: the powers of two up to the
    /// width, the width itself, and the smallest team that has as many workers under every architecture. A job that
    /// grows with the team gets all powers of two.
    pub(crate) fn size_grid(&self) -> Vec<u32> {
        if let Some(sizes) = &self.pinned_grid {
            return sizes.clone();
        }
        let is_scaled_by_value = self.is_scaled_by_value();

        let mut sizes = BTreeSet::new();
        if is_scaled_by_value.contains(&true) {
            sizes.extend(powers_of_two(LARGEST_DEFAULT));
        }
        if is_scaled_by_value.contains(&false) {
            let teams = combined(vec![Vec::new()], axis(self, "architecture").map(all_values).as_slice());
            sizes.extend(self.grid_of_jobs(&teams, &job_axes(self)));
        }
        sizes.into_iter().collect()
    }

    /// Returns the grid for a command that ignores the axes, and compares teams with these settings instead.
    #[doc(hidden)]
    pub fn size_grid_among(&self, teams: &[Vec<(&str, &Node)>]) -> Vec<u32> {
        self.grid_of_jobs(teams, &[]).into_iter().collect()
    }

    fn grid_of_jobs(&self, teams: &[Point<'_>], job_axes: &[AxisValues<'_>]) -> BTreeSet<u32> {
        // If no large team is valid, the scenario's own team stands in. The command then reports the invalid sizes.
        for_fixed_jobs(self, teams, job_axes).unwrap_or_else(|| {
            let width = self.scenario().map_or(1, |team| width_for_grid(&team));
            powers_of_two(capped(width, LARGEST_DEFAULT)).collect()
        })
    }

    pub(super) fn axes_with_grid(&self) -> Option<Vec<Axis>> {
        if !self.has_auto_sizes() {
            return None;
        }
        let mut axes = self.axes.clone();
        axes.iter_mut().find(|axis| axis.path == TEAM_SIZE)?.values =
            self.size_grid().into_iter().map(Node::from).collect();
        Some(axes)
    }
}

/// Returns the width of a job. For thousands of tasks, it is a lower bound. A random job has a width only if its first
/// draws have the same dependencies.
pub(crate) fn least_width(scenario: &Scenario) -> Option<u64> {
    const COMPARED_DRAWS: u64 = 4;
    let mut draws = (0..COMPARED_DRAWS).map(|replication| scenario.of_replication(replication));
    if scenario.graphs.is_some() && draws.any(|drawn| !drawn.graph.has_same_structure(&scenario.graph)) {
        return None;
    }
    Some(width_for_grid(scenario))
}

/// Returns the width of a job, or of one draw of a random job.
fn width_for_grid(scenario: &Scenario) -> u64 {
    exact_width(&scenario.graph).unwrap_or_else(|| Measure::by_size(&scenario.graph).width.value())
}

/// Returns the sizes to suggest for a job of this `width`, whose teams have these `leads`.
pub(crate) fn suggested_sizes(width: u64, leads: Leads) -> Vec<u32> {
    let width = capped(width, LARGEST_SEARCHED);
    let largest = leads.smallest_team(width).min(LARGEST_SEARCHED);
    let sizes: BTreeSet<u32> = powers_of_two(width).chain([largest]).collect();
    sizes.into_iter().collect()
}

fn for_fixed_jobs(file: &ScenarioFile, teams: &[Point<'_>], job_axes: &[AxisValues<'_>]) -> Option<BTreeSet<u32>> {
    // Some settings, such as a review by a peer, are valid only for a team.
    let size = Node::from(LARGEST_DEFAULT);
    let fixed = Node::from("fixed");
    let mut common: Point<'_> = vec![(TEAM_SIZE, &size)];
    if file.is_scaled() {
        common.push(("scaling", &fixed));
    }
    let teams: Vec<Point<'_>> = teams.iter().map(|team| [&common[..], &team[..]].concat()).collect();
    let valid_teams: Vec<(&Point<'_>, Leads)> =
        teams.iter().filter_map(|team| Some((team, Leads::of_team(&file.at(team).ok()?)))).collect();

    let &(first_team, _) = valid_teams.first()?;
    let jobs = combined(vec![first_team.clone()], job_axes);
    let widths: BTreeSet<u64> = jobs.iter().filter_map(|job| Some(width_for_grid(&file.at(job).ok()?))).collect();

    let mut sizes: BTreeSet<u32> = powers_of_two(capped(*widths.last()?, LARGEST_DEFAULT)).collect();
    let added_widths = if widths.len() > MOST_WIDTHS { 1 } else { MOST_WIDTHS };
    for &width in widths.iter().rev().take(added_widths) {
        let width = capped(width, LARGEST_DEFAULT);
        let with_leads = valid_teams.iter().map(|(_, leads)| leads.smallest_team(width)).max()?;
        sizes.extend([width, with_leads.min(LARGEST_DEFAULT)]);
    }
    Some(sizes)
}

fn capped(width: u64, largest: u32) -> u32 {
    width.clamp(1, largest.into()) as u32
}

fn powers_of_two(largest: u32) -> impl Iterator<Item = u32> {
    (0..=largest.ilog2()).map(|power| 1 << power)
}

fn axis<'a>(file: &'a ScenarioFile, path: &str) -> Option<&'a Axis> {
    file.axes.iter().find(|axis| axis.path == path)
}

/// The path of an axis, and those of its values that are examined.
type AxisValues<'a> = (&'a str, Vec<&'a Node>);

/// Returns the axes that change the job.
fn job_axes(file: &ScenarioFile) -> Vec<AxisValues<'_>> {
    let axes = file.axes.iter().filter(|axis| axis.path.starts_with("workload"));
    let jobs = axes.clone().map(|axis| axis.values.len()).fold(1, usize::saturating_mul);
    axes.map(if jobs > MOST_JOBS { end_values } else { all_values }).collect()
}

fn all_values(axis: &Axis) -> AxisValues<'_> {
    (&axis.path, axis.values.iter().collect())
}

/// Returns the least and the greatest value, or the first and the last if they are not numbers.
fn end_values(axis: &Axis) -> AxisValues<'_> {
    let by_number = |a: &&Node, b: &&Node| a.number().unwrap_or(0.0).total_cmp(&b.number().unwrap_or(0.0));
    let ends = [axis.values.iter().min_by(by_number), axis.values.iter().max_by(by_number)];
    (&axis.path, ends.into_iter().flatten().collect())
}

/// Extends each point by every combination of values on the `axes`.
fn combined<'a>(mut points: Vec<Point<'a>>, axes: &[AxisValues<'a>]) -> Vec<Point<'a>> {
    for (path, values) in axes {
        let mut extended = Vec::new();
        for point in &points {
            extended.extend(values.iter().map(|&value| [&point[..], &[(*path, value)]].concat()));
        }
        points = extended;
    }
    points
}
