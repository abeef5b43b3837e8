//! The points that a command asks about, in an order that does not depend on how the user listed them.
//!
//! The notes on a scenario need trial runs, so they examine only the first few points. The order therefore puts first a
//! set of points that together contain every value of every axis.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use crate::engine::key_of;
use crate::experiment::crossover::{self, Crossovers};
use crate::experiment::doubts::PointSettings;
use crate::experiment::result::is_agents;
use crate::experiment::sweep::settings_of;
use crate::experiment::{Sweep, SweepResult, Variant};
use crate::scenario::{Node, ScenarioFile};
use crate::simulation::Scenario;

/// A larger sweep is thinned to this many points first.
const MOST_POINTS: usize = 512;
/// The number of points that `AskedPoints::sample` returns at most.
const SAMPLE_SIZE: usize = 32;

/// A scenario and some of its points.
#[derive(Clone)]
pub struct AskedPoints {
    pub(super) file: ScenarioFile,
    /// The points that cover all values of all axes come first, starting with the largest teams.
    pub(super) points: Vec<PointSettings>,
    /// The points of the file's own sweep, if the command line has replaced some of its axes.
    written_points: Option<Vec<PointSettings>>,
}

impl AskedPoints {
    /// Asks about the one team that the file describes.
    pub fn of_team(file: &ScenarioFile) -> AskedPoints {
        AskedPoints { file: file.clone(), points: vec![Vec::new()], written_points: None }
    }

    /// Asks about the file's own sweep.
    pub fn of_file(file: &ScenarioFile) -> AskedPoints {
        AskedPoints::of_sweep(file, &Sweep::new(file, 1))
    }

    pub fn of_sweep(file: &ScenarioFile, sweep: &Sweep<'_>) -> AskedPoints {
        AskedPoints::new(
            file,
            sampled_indices(sweep.points()).map(|number| to_settings(&sweep.point(number))).collect(),
        )
    }

    /// Asks about the points of a finished sweep.
    pub fn of_rows(file: &ScenarioFile, result: &SweepResult) -> AskedPoints {
        let points = sampled_indices(result.rows.len())
            .filter_map(|row| settings_of(file, &result.axes, &result.rows[row].axes));
        AskedPoints::new(file, points.collect())
    }

    /// Asks about every variant at every team size.
    pub fn of_teams(file: &ScenarioFile, variants: &[Variant], sizes: &[Node]) -> AskedPoints {
        let points = sampled_indices(variants.len() * sizes.len()).map(|number| {
            let variant = &variants[number / sizes.len()];
            let size = &sizes[number % sizes.len()];
            to_settings(&variant.at(&[("agents", size)]))
        });
        AskedPoints::new(file, points.collect())
    }

    /// Asks about every variant at the scenario's own team size.
    pub fn of_variants(file: &ScenarioFile, variants: &[Variant]) -> AskedPoints {
        AskedPoints::new(file, variants.iter().map(|variant| to_settings(&variant.point())).collect())
    }

    /// Asks about every variant at each place that a search has probed.
    pub fn of_crossovers(file: &ScenarioFile, variants: &[Variant], search: &Crossovers) -> AskedPoints {
        let mut points = Vec::new();
        for probe in &search.probes {
            let value = crossover::number(probe.at, search.is_whole);
            let place = [(search.question.path.as_str(), &value)];
            points.extend(variants.iter().map(|variant| to_settings(&variant.at(&place))));
        }
        AskedPoints::new(file, points)
    }

    fn new(file: &ScenarioFile, points: Vec<PointSettings>) -> AskedPoints {
        AskedPoints { file: file.clone(), points: covering_first(points), written_points: None }
    }

    /// Marks the question as a part of the sweep of `written`. A key that matters there is not called idle.
    pub fn within_sweep_of(self, written: &ScenarioFile) -> AskedPoints {
        AskedPoints { written_points: Some(AskedPoints::of_file(written).points), ..self }
    }

    /// Asks about the whole sweep that the file describes.
    pub(super) fn widened(&self) -> AskedPoints {
        match &self.written_points {
            Some(points) => AskedPoints { file: self.file.clone(), points: points.clone(), written_points: None },
            None => AskedPoints::of_file(&self.file),
        }
    }

    /// Returns the full path of a setting `PATH=VALUE`.
    pub fn path_of(&self, setting: &str) -> String {
        self.file.full_path(setting.split('=').next().unwrap_or_default().trim())
    }

    /// Returns the first points, which the notes examine closely.
    pub(super) fn sample(&self) -> &[PointSettings] {
        &self.points[..self.points.len().min(SAMPLE_SIZE)]
    }
}

/// Returns the settings of a point as pairs of a path and a value, as `ScenarioFile::at` takes them.
pub(super) fn borrowed(point: &PointSettings) -> Vec<(&str, &Node)> {
    point.iter().map(|(path, value)| (path.as_str(), value)).collect()
}

/// Returns the scenario of a point, unless the file refuses it.
pub(super) fn scenario_at(file: &ScenarioFile, point: &PointSettings) -> Option<Scenario> {
    file.at(&borrowed(point)).ok()
}

fn to_settings(point: &[(&str, &Node)]) -> PointSettings {
    point.iter().map(|&(path, value)| (path.to_owned(), value.clone())).collect()
}

/// Returns the indices of all points, or an evenly spaced sample if there are too many.
fn sampled_indices(point_count: usize) -> impl Iterator<Item = usize> {
    let sample_size = point_count.min(MOST_POINTS);
    (0..sample_size).map(move |place| {
        let evenly_spaced = place * point_count / sample_size;
        // Even steps alone could meet the same value of the last axis every time.
        let offset = place % (point_count / sample_size);
        evenly_spaced + offset
    })
}

/// A point with its sort keys.
struct RankedPoint {
    settings: PointSettings,
    size: Option<i128>,
    /// Each setting other than the size, as text.
    values: Vec<String>,
    /// A hash of the settings. It breaks ties, and shuffles the points that are not needed to cover a value.
    shuffle: u64,
    /// True if `take_covering` has chosen this point.
    is_taken: bool,
}

impl RankedPoint {
    fn new(settings: PointSettings) -> RankedPoint {
        let size = settings.iter().find(|(path, _)| is_agents(path)).and_then(|(_, value)| value.whole());
        let others = settings.iter().filter(|(path, _)| !is_agents(path));
        let values: Vec<String> = others.map(|(path, value)| format!("{path}={value}")).collect();
        let shuffle = values.iter().fold(key_of(&format!("{size:?}")), |sum, value| sum.wrapping_add(key_of(value)));

        RankedPoint { settings, size, values, shuffle, is_taken: false }
    }
}

/// Orders points by their content. The largest team for each value of an axis comes first, then the smallest team for
/// each value, and then the other points in a shuffled order.
fn covering_first(points: Vec<PointSettings>) -> Vec<PointSettings> {
    let mut candidates: Vec<RankedPoint> = points.into_iter().map(RankedPoint::new).collect();
    let mut ordered = Vec::with_capacity(candidates.len());

    candidates.sort_by_key(|candidate| (Reverse(candidate.size), candidate.shuffle));
    take_covering(&mut candidates, &mut ordered);
    candidates.reverse();
    take_covering(&mut candidates, &mut ordered);

    candidates.sort_by_key(|candidate| candidate.shuffle);
    ordered.extend(candidates.into_iter().map(|candidate| candidate.settings));
    ordered
}

/// Moves the first candidate to `ordered`, followed by each candidate that has a value not seen before.
fn take_covering(candidates: &mut Vec<RankedPoint>, ordered: &mut Vec<PointSettings>) {
    let mut seen = BTreeSet::new();
    for (place, candidate) in candidates.iter_mut().enumerate() {
        candidate.is_taken = place == 0;
        for value in &candidate.values {
            candidate.is_taken |= seen.insert(value.clone());
        }
    }
    ordered.extend(candidates.extract_if(.., |candidate| candidate.is_taken).map(|candidate| candidate.settings));
}
