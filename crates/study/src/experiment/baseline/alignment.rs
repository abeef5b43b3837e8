//! Matches the points of a recorded baseline with the present scenario, after the scenario's sweep has been edited.
//! A point is one team of the sweep, and an axis is a setting that the sweep varies. The present point with which a
//! recorded point is compared is called its counterpart.
//!
//! | edit | a recorded point is compared with |
//! |---|---|
//! | other team sizes | the scenario at the recorded size |
//! | a change of the only team size | the scenario at the new size |
//! | a replaced value | the value that took its place (its successor), if the module `successors` finds one |
//! | a new axis | the scenario at the recorded value |
//! | a removed axis | the scenario at its one remaining value |

use std::collections::{BTreeMap, BTreeSet};

use crate::experiment::baseline::contract::point_name;
use crate::experiment::baseline::grid::{Grid, GridPoint};
use crate::experiment::baseline::identity::{Identifier, Identity};
use crate::experiment::baseline::recorded::{RecordedBaseline, RecordedPoint};
use crate::experiment::baseline::successors::{EqualPoints, Fate, fates};
use crate::experiment::result::is_agents;
use crate::experiment::sweep::label;
use crate::problem::one_line;
use crate::scenario::{Node, ScenarioFile};

const SIZE: &str = "team.agents";
const ARCHITECTURE: &str = "architecture";
/// Placeholder for a value that the scenario does not state, or that the baseline did not keep.
const UNSTATED: &str = "(default)";

/// How an edited sweep differs from the recorded one.
#[derive(Clone, Debug, Default)]
pub struct SweepEdits {
    /// Names of the recorded points that have left the sweep without anything taking their place.
    pub dropped: Vec<String>,
    /// Names of the recorded points that have no clear successor.
    pub unmatched: Vec<String>,
    /// Names of the present points that are not the counterpart of any recorded point.
    pub added: Vec<String>,
    /// The recorded sizes that were simulated although the sweep no longer lists them.
    pub unlisted_sizes: Vec<u32>,
    /// Each replacement as `[path of the axis, recorded value, successor]`.
    pub replaced: Vec<[String; 3]>,
    /// Each new axis as `[path of the axis, value at which it is compared with the baseline]`.
    pub new_axes: Vec<[String; 2]>,
    /// The paths of the new axes on which no value is equivalent to the setting that the baseline was recorded with.
    pub unrelated_axes: Vec<String>,
}

/// Finds the counterparts of recorded points in the present scenario.
pub struct Alignment<'a> {
    pub(crate) file: &'a ScenarioFile,
    grid: &'a Grid,
    pub(crate) stored: &'a RecordedBaseline,
    /// The axes of both sweeps without the team size, in the order of the file.
    axes: Vec<MatchedAxis>,
}

/// An axis of either sweep.
struct MatchedAxis {
    path: String,
    /// Its index among the recorded axes; `None` if it is new.
    recorded: Option<usize>,
    /// The present values. Empty if the axis has been removed. A new axis may keep only the value that is compared.
    values: Vec<Node>,
    /// What became of each recorded value. A new axis has one entry.
    fates: BTreeMap<String, Fate>,
    /// True for a new axis on which no value is equivalent to the setting that the baseline was recorded with.
    lacks_recorded_value: bool,
}

/// The change of a sweep's only team size.
struct SizeChange {
    recorded: u32,
    present: u32,
}

impl MatchedAxis {
    /// Returns what became of the value that a recorded point has on this axis.
    fn fate_of(&self, point: &RecordedPoint) -> &Fate {
        let fate = match self.recorded {
            Some(index) => self.fates.get(&point.axes[index]),
            None => self.fates.values().next(),
        };
        fate.unwrap_or(&Fate::Unclear)
    }
}

impl<'a> Alignment<'a> {
    /// Matches the axes of the `stored` baseline with those of `file`. `grid` holds the points of `file`.
    pub fn new(file: &'a ScenarioFile, grid: &'a Grid, stored: &'a RecordedBaseline) -> Alignment<'a> {
        let mut paths: Vec<String> = file.axes().iter().map(|axis| axis.path.clone()).collect();
        for name in &stored.axes {
            let path = path_of(file, name);
            if !paths.contains(&path) {
                paths.push(path);
            }
        }
        paths.retain(|path| path != SIZE);

        let mut alignment = Alignment { file, grid, stored, axes: Vec::new() };
        alignment.axes = paths.into_iter().map(|path| alignment.match_axis(path)).collect();
        alignment
    }

    /// Returns true if the axes or the points of the sweep differ from the recorded ones, even if only in their order.
    pub fn is_needed(recorded: &RecordedBaseline, grid: &Grid) -> bool {
        let recorded_values = recorded.points.iter().map(|point| &point.axes);
        let present_values = grid.points.iter().map(|point| &point.axes);
        recorded.axes != grid.axes || !recorded_values.eq(present_values)
    }

    /// Returns the counterparts under the names of their recorded points, and the differences between the sweeps.
    pub fn counterparts(&self) -> (Grid, SweepEdits) {
        let recorded = self.stored;
        let mut edits = self.edits_of_axes();
        let mut identifier = Identifier::default();
        let mut counterparts = Vec::new();
        // Different values can print alike, so several recorded points can have the same list of value names. Such
        // points are told apart by the order in which they occur (see `settings`).
        let mut counts_by_names: BTreeMap<&[String], usize> = BTreeMap::new();

        for point in &recorded.points {
            let occurrence = counts_by_names.entry(&point.axes).or_default();
            let counterpart = self.counterpart(point, *occurrence, &mut identifier);
            *occurrence += 1;

            let name = point_name(&recorded.axes, &point.axes, point.agents);
            if let Some(counterpart) = counterpart {
                counterparts.push(counterpart);
            } else if self.is_dropped(point) {
                edits.dropped.push(name);
            } else {
                edits.unmatched.push(name);
            }
        }

        edits.added = self.names_of_added_points(&counterparts);
        edits.unlisted_sizes = sizes(&counterparts).difference(&sizes(&self.grid.points)).copied().collect();
        (Grid { axes: recorded.axes.clone(), points: counterparts }, edits)
    }

    /// Returns the names of the present points that are not among the `counterparts`.
    fn names_of_added_points(&self, counterparts: &[GridPoint]) -> Vec<String> {
        let identity_of = |point: &GridPoint| point.identity.whole().value();
        let compared: BTreeSet<u64> = counterparts.iter().map(identity_of).collect();
        let added = self.grid.points.iter().filter(|point| !compared.contains(&identity_of(point)));
        added.map(|point| point_name(&self.grid.axes, &point.axes, point.agents)).collect()
    }

    /// Reduces `newer`, a baseline of the present scenario, to the counterparts, and gives them the names of their
    /// recorded points. A counterpart that `newer` lacks is left out.
    pub fn relabelled(&self, newer: &RecordedBaseline) -> RecordedBaseline {
        let (grid, _) = self.counterparts();
        let mut points = Vec::new();
        for counterpart in grid.points {
            if let Some(point) = newer.points.iter().find(|point| point.identity == counterpart.identity.whole()) {
                points.push(RecordedPoint { axes: counterpart.axes, ..point.clone() });
            }
        }
        RecordedBaseline { axes: grid.axes, points, curves: Vec::new(), ..newer.clone() }
    }

    /// Returns the paths and values of a recorded point's counterpart, or `None` if a value of the point has no
    /// successor.
    ///
    /// Different values can have the same name, so several recorded points can look alike. `occurrence` is the number
    /// of earlier points that look like this one, and selects among the values of that name.
    pub(crate) fn settings(&self, point: &RecordedPoint, mut occurrence: usize) -> Option<Vec<(&str, Node)>> {
        let mut settings = Vec::new();
        for axis in &self.axes {
            let name = match axis.fate_of(point) {
                Fate::Kept(name) | Fate::Replaced(name) => name,
                Fate::Dropped | Fate::Unclear => return None,
            };
            let values: Vec<&Node> = axis.values.iter().filter(|value| name_of(value) == *name).collect();
            if values.is_empty() {
                // A removed axis has no values, so the setting in the scenario file applies.
                continue;
            }
            // `occurrence` is read as a mixed-radix number, with one digit for each axis.
            settings.push((axis.path.as_str(), values[occurrence % values.len()].clone()));
            occurrence /= values.len();
        }
        if let Some(size) = self.counterpart_size(point) {
            settings.push((SIZE, Node::from(size)));
        }
        Some(settings)
    }

    /// Returns the team size of a recorded point's counterpart. Returns `None` if neither sweep has an axis for the
    /// size, in which case the size in the scenario file applies.
    fn counterpart_size(&self, point: &RecordedPoint) -> Option<u32> {
        if self.replaced_size().is_some() {
            let axis = self.file.axes().iter().find(|axis| axis.path == SIZE)?;
            return axis.values.first()?.whole().and_then(|size| u32::try_from(size).ok());
        }

        let recorded_axis = self.stored.axes.iter().position(|name| is_agents(name));
        let is_swept_now = self.grid.axes.iter().any(|name| is_agents(name));
        let recorded_setting = if let Some(index) = recorded_axis {
            point.axes.get(index)
        } else if is_swept_now {
            // The size was not swept, so the baseline keeps it among the fixed settings.
            self.stored.details.values.get(SIZE)
        } else {
            return None;
        };
        // If the setting is missing or is no number, the number of agents that the point had is used.
        Some(recorded_setting.and_then(|size| size.parse().ok()).unwrap_or(point.agents))
    }

    /// Returns the recorded and the present size, if each sweep has only one and they differ. A single size describes
    /// the deployed team rather than a point on a curve, so the new size is compared with the old one.
    fn replaced_size(&self) -> Option<SizeChange> {
        let recorded = only_size(self.stored.points.iter().map(|point| point.agents))?;
        let present = only_size(self.grid.points.iter().map(|point| point.agents))?;
        (recorded != present).then_some(SizeChange { recorded, present })
    }

    /// Builds the counterpart of a recorded point. Returns `None` if a value has no successor, or if the settings give
    /// no valid scenario.
    fn counterpart(&self, point: &RecordedPoint, occurrence: usize, identifier: &mut Identifier) -> Option<GridPoint> {
        let settings = self.settings(point, occurrence)?;
        let values: Vec<(&str, &Node)> = settings.iter().map(|(path, value)| (*path, value)).collect();
        let counterpart = GridPoint::at(self.file, &values, identifier).ok()?;
        Some(GridPoint { axes: point.axes.clone(), ..counterpart })
    }

    /// Returns true if a value or the size of a point has left the sweep, and nothing has taken its place.
    fn is_dropped(&self, point: &RecordedPoint) -> bool {
        if self.axes.iter().any(|axis| *axis.fate_of(point) == Fate::Dropped) {
            return true;
        }

        let present = sizes(&self.grid.points);
        let recorded: BTreeSet<u32> = self.stored.points.iter().map(|point| point.agents).collect();
        // A size that is new in the sweep may have taken the place of the point's size.
        let has_new_sizes = present.difference(&recorded).next().is_some();
        !present.contains(&point.agents) && !has_new_sizes
    }

    /// Lists the replaced values and the new axes.
    fn edits_of_axes(&self) -> SweepEdits {
        let mut edits = SweepEdits::default();
        if let Some(change) = self.replaced_size() {
            edits.replaced.push([SIZE.to_owned(), change.recorded.to_string(), change.present.to_string()]);
        }

        for axis in &self.axes {
            for (old, fate) in &axis.fates {
                match fate {
                    Fate::Replaced(new) => edits.replaced.push([&axis.path, old, new].map(String::clone)),
                    Fate::Kept(new) if axis.recorded.is_none() => edits.new_axes.push([axis.path.clone(), new.clone()]),
                    _ => {}
                }
            }
            if axis.lacks_recorded_value {
                edits.unrelated_axes.push(axis.path.clone());
            }
        }
        edits
    }

    /// Finds out what became of each recorded value of the axis at `path`.
    fn match_axis(&self, path: String) -> MatchedAxis {
        let index_in = |names: &[String]| names.iter().position(|name| path_of(self.file, name) == path);
        let recorded_index = index_in(&self.stored.axes);
        let present_index = index_in(&self.grid.axes);

        // The value of this setting at each recorded point, and at each present point.
        let recorded_values: Vec<String> =
            self.stored.points.iter().map(|point| self.recorded_value(point, &path, recorded_index)).collect();
        let present_values: Vec<String> =
            self.grid.points.iter().map(|point| self.present_value(point, &path, present_index)).collect();
        let equal_points = self.equal_points(&recorded_values, &present_values);
        let fates_by_value = fates(&distinct(&recorded_values), &distinct(&present_values), &equal_points);

        let swept = self.file.axes().iter().find(|axis| axis.path == path);
        let values = swept.map_or_default(|axis| axis.values.clone());
        let mut axis =
            MatchedAxis { path, recorded: recorded_index, values, fates: fates_by_value, lacks_recorded_value: false };

        // A new axis was not swept in the baseline, so the first recorded value stands for all points. If that value
        // has no clear match among the values of the axis, a value for the comparison must be chosen.
        let is_new_axis = recorded_index.is_none();
        if is_new_axis
            && let Some(value) = recorded_values.first()
            && axis.fates[value] == Fate::Unclear
        {
            self.choose_value_of_new_axis(&mut axis, value);
        }
        axis
    }

    /// Returns the value of the setting `path` at a recorded point. `axis` is the setting's index, if it was swept.
    fn recorded_value(&self, point: &RecordedPoint, path: &str, axis: Option<usize>) -> String {
        match axis {
            Some(index) => point.axes[index].clone(),
            None if path == ARCHITECTURE => point.architecture.clone(),
            None => one_line(self.stored.details.value(path).unwrap_or(UNSTATED)).into_owned(),
        }
    }

    /// Returns the value of the setting `path` at a present point. `axis` is the setting's index, if it is swept.
    fn present_value(&self, point: &GridPoint, path: &str, axis: Option<usize>) -> String {
        match axis {
            Some(index) => one_line(&point.axes[index]).into_owned(),
            None if path == ARCHITECTURE => point.architecture.clone(),
            None => self.file.root().get(path).map_or_else(|| UNSTATED.to_owned(), name_of),
        }
    }

    /// Counts the identical points for each pair of a recorded and a present value. The two arguments hold the value of
    /// one axis at each recorded and each present point.
    fn equal_points(&self, recorded_values: &[String], present_values: &[String]) -> EqualPoints {
        let mut present: BTreeMap<u64, BTreeSet<&String>> = BTreeMap::new();
        for (point, value) in self.grid.points.iter().zip(present_values) {
            present.entry(point.identity.whole().value()).or_default().insert(value);
        }

        let mut equal = EqualPoints::new();
        for (point, recorded_value) in self.stored.points.iter().zip(recorded_values) {
            for &present_value in present.get(&point.identity.value()).into_iter().flatten() {
                *equal.entry((recorded_value.clone(), present_value.clone())).or_default() += 1;
            }
        }
        equal
    }

    /// Chooses the value at which a new axis is compared with the baseline.
    ///
    /// The best choice is a value of the axis that gives the same scenario as the `recorded` value. If no value was
    /// recorded, the scenario file's own setting stands in for it. If the axis has no such value, the recorded value
    /// itself is simulated.
    fn choose_value_of_new_axis(&self, axis: &mut MatchedAxis, recorded: &str) {
        let parsed = match ScenarioFile::setting(&axis.path, recorded) {
            Ok((_, value)) if recorded != UNSTATED => Some(value),
            _ => None,
        };
        let equivalent = self.find_equivalent_value(axis, parsed.as_ref());

        axis.lacks_recorded_value = equivalent.is_none();
        if let Some(value) = equivalent.or(parsed) {
            axis.fates.insert(recorded.to_owned(), Fate::Kept(name_of(&value)));
            axis.values = vec![value];
        }
    }

    /// Returns the value of `axis` that gives the same scenario as `wanted`. `None` stands for the file's own setting.
    fn find_equivalent_value(&self, axis: &MatchedAxis, wanted: Option<&Node>) -> Option<Node> {
        let wanted_identity = self.identity_with(&axis.path, wanted)?;
        let is_equivalent =
            |value: &&Node| self.identity_with(&axis.path, Some(value)).as_ref() == Some(&wanted_identity);
        axis.values.iter().find(is_equivalent).cloned()
    }

    /// Returns the identity of the scenario in which the axis at `path` has `value`, or is left unset for `None`. All
    /// other axes are held at their last values, so that two results differ only through `value`.
    fn identity_with(&self, path: &str, value: Option<&Node>) -> Option<Identity> {
        let mut values = Vec::new();
        for axis in self.file.axes() {
            let axis_value = if axis.path == path { value } else { axis.values.last() };
            if let Some(axis_value) = axis_value {
                values.push((axis.path.as_str(), axis_value));
            }
        }
        GridPoint::at(self.file, &values, &mut Identifier::default()).ok().map(|point| point.identity)
    }
}

/// Returns the full path of an axis, however its name is abbreviated.
fn path_of(file: &ScenarioFile, name: &str) -> String {
    if let Some(axis) = file.axes().iter().find(|axis| axis.label == name) {
        return axis.path.clone();
    }
    let full = file.full_path(name);
    // Parsing a setting yields its canonical path. The value "0" is only a placeholder.
    ScenarioFile::setting(&full, "0").map_or(full, |(path, _)| path)
}

/// Names a value as a stored baseline does.
fn name_of(value: &Node) -> String {
    one_line(&label(value)).into_owned()
}

fn distinct(values: &[String]) -> Vec<String> {
    values.iter().collect::<BTreeSet<_>>().into_iter().cloned().collect()
}

fn sizes(points: &[GridPoint]) -> BTreeSet<u32> {
    points.iter().map(|point| point.agents).collect()
}

/// Returns the size if all `sizes` are equal, and `None` if they differ or there are none.
fn only_size(mut sizes: impl Iterator<Item = u32>) -> Option<u32> {
    let first = sizes.next()?;
    sizes.all(|size| size == first).then_some(first)
}
