//! Chooses the teams whose assumptions are studied, usually the advised team and the largest teams.
//!
//! An assumption is a default setting on which the answer of a command depends. Each constructor here serves one kind
//! of answer. A point is the list of settings that selects one team, and a variant is one of the compared alternatives,
//! such as an architecture.

use crate::engine::SortedSet;
use crate::experiment::advice::is_choice;
use crate::experiment::crossover::{Crossovers, number};
use crate::experiment::doubts::PointSettings;
use crate::experiment::result::is_agents;
use crate::experiment::sweep::settings_of;
use crate::experiment::{PointResult, Sweep, SweepResult, Variant};
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};

/// If an answer compares at most this many architectures, the largest team of each architecture is studied. Otherwise
/// only the architecture of the advised team is studied. A single agent has no meaningful architecture, so if one agent
/// is advised, the architecture of the fastest of the largest teams is studied instead.
const MOST_ARCHITECTURES: usize = 4;

/// The teams that an answer rests on.
#[derive(Clone)]
#[doc(hidden)]
pub struct StudiedTeams {
    pub(super) file: ScenarioFile,
    pub(super) points: Vec<PointSettings>,
    /// The number of runs behind the answer. The study of a large job may add only a fraction of this number.
    pub(super) runs: u64,
}

impl StudiedTeams {
    /// Selects the one team that the file describes.
    pub fn of_team(file: &ScenarioFile) -> StudiedTeams {
        StudiedTeams { file: file.clone(), points: vec![Vec::new()], runs: 1 }
    }

    /// Selects the team of each variant in a direct comparison of variants, which are called the sides of the
    /// comparison. `runs` is the number of runs that the comparison took.
    pub fn of_sides(file: &ScenarioFile, variants: &[Variant], runs: u64) -> StudiedTeams {
        let points = variants.iter().map(|variant| to_owned_settings(variant.point())).collect();
        StudiedTeams { file: file.clone(), points, runs }
    }

    /// Selects teams for a search for the values of an axis at which two variants swap places. Both variants are
    /// studied at the upper end of the axis, and also at the lower end unless the axis is the team size.
    pub fn of_crossovers(file: &ScenarioFile, search: &Crossovers) -> StudiedTeams {
        let question = &search.question;
        let mut ends = vec![question.high];
        if !is_agents(&question.path) {
            ends.push(question.low);
        }

        let mut points = Vec::new();
        for end in ends {
            let end_value = number(end, search.is_whole);
            let axis_setting = [(question.path.as_str(), &end_value)];
            points.extend(question.between.iter().map(|variant| to_owned_settings(variant.at(&axis_setting))));
        }
        StudiedTeams { file: file.clone(), points, runs: search.runs() }
    }

    /// Selects two points of the sweep `sample`: the first point, and the largest team among the other points. If
    /// several teams have that size, the last one is selected.
    pub fn of_sample(file: &ScenarioFile, sample: &Sweep<'_>, runs: u64) -> StudiedTeams {
        let mut points = vec![to_owned_settings(sample.point(0))];
        if let Some(largest) = (1..sample.points()).max_by_key(|&index| team_size(&sample.point(index))) {
            points.push(to_owned_settings(sample.point(largest)));
        }
        StudiedTeams { file: file.clone(), points, runs }
    }

    /// Selects the `advised` row of a sweep, and the largest team of each studied architecture (see
    /// `MOST_ARCHITECTURES`).
    pub fn of_rows(file: &ScenarioFile, result: &SweepResult, advised: Option<usize>) -> StudiedTeams {
        StudiedTeams::of_rows_with(file, result, advised, &|row| {
            settings_of(file, &result.axes, &result.rows[row].axes)
        })
    }

    /// Like [`Self::of_rows`], for rows that need not be points of the scenario's own sweep. `settings` returns the
    /// settings of a row, or `None` to leave the row out.
    pub(crate) fn of_rows_with(
        file: &ScenarioFile,
        result: &SweepResult,
        advised: Option<usize>,
        settings: &dyn Fn(usize) -> Option<PointSettings>,
    ) -> StudiedTeams {
        let points = chosen_rows(result, advised).into_iter().filter_map(settings).collect();
        StudiedTeams { file: file.clone(), points, runs: result.rows.iter().map(|row| row.runs as u64).sum() }
    }

    /// Selects the `advised` team, given as a variant's index and a size, and each studied variant (see
    /// `MOST_ARCHITECTURES`) at the largest size. `at_largest_size` holds the index of the variant that is fastest at
    /// the largest size, and that size.
    pub fn of_variants(
        file: &ScenarioFile,
        variants: &[Variant],
        advised: Option<(usize, u32)>,
        at_largest_size: (Option<usize>, u32),
        runs: u64,
    ) -> StudiedTeams {
        let (fastest_variant, largest_size) = at_largest_size;
        let main_variant = main_variant(variants, advised, fastest_variant);
        let studies_all_variants = variants.len() <= MOST_ARCHITECTURES;

        let mut teams: Vec<(usize, u32)> = advised.into_iter().collect();
        for variant in 0..variants.len() {
            let is_studied = studies_all_variants || variant == main_variant;
            let is_already_listed = advised == Some((variant, largest_size));
            if is_studied && !is_already_listed {
                teams.push((variant, largest_size));
            }
        }

        let points = teams.into_iter().map(|(variant, size)| point_of(&variants[variant], size)).collect();
        StudiedTeams { file: file.clone(), points, runs }
    }
}

/// Returns the index of the variant that is studied even if there are too many to study all. This is the advised
/// variant, or the first one without advice. If the advised agent works alone, the `fastest` variant is preferred.
fn main_variant(variants: &[Variant], advised: Option<(usize, u32)>, fastest: Option<usize>) -> usize {
    let Some((variant, size)) = advised else { return 0 };
    if works_alone(size, &variants[variant].label) { fastest.unwrap_or(variant) } else { variant }
}

fn point_of(variant: &Variant, size: u32) -> PointSettings {
    let size = Node::from(size);
    to_owned_settings(variant.at(&[(TEAM_SIZE, &size)]))
}

fn to_owned_settings(point: Vec<(&str, &Node)>) -> PointSettings {
    point.into_iter().map(|(path, value)| (path.to_owned(), value.clone())).collect()
}

fn team_size(point: &[(&str, &Node)]) -> Option<i128> {
    let (_, size) = point.iter().find(|(path, _)| is_agents(path))?;
    size.whole()
}

/// Returns true if one agent does all the work.
#[doc(hidden)]
pub fn works_alone(agents: u32, architecture: &str) -> bool {
    agents == 1 || architecture == "solo"
}

/// Returns the fastest of the largest teams. A team in which one agent works alone is chosen only if there is no other.
#[doc(hidden)]
pub fn fastest_of_largest(rows: &[PointResult]) -> Option<&PointResult> {
    let largest = rows.iter().map(|row| row.agents).max()?;
    let teams = rows.iter().filter(|row| row.agents == largest);
    teams.min_by(|one, other| {
        let by_kind = is_alone(one).cmp(&is_alone(other));
        by_kind.then(mean_time(one).total_cmp(&mean_time(other)))
    })
}

fn is_alone(row: &PointResult) -> bool {
    works_alone(row.agents, &row.architecture)
}

fn mean_time(row: &PointResult) -> f64 {
    row.metric("makespan_s").map_or(f64::INFINITY, |time| time.mean)
}

/// Returns the indices of the rows to study. The advised row comes first, or the largest team if no row is advised.
fn chosen_rows(result: &SweepResult, advised: Option<usize>) -> Vec<usize> {
    let rows = &result.rows;
    let Some(main_row) = advised.or_else(|| (0..rows.len()).max_by_key(|&row| rows[row].agents)) else {
        return Vec::new();
    };

    let mut chosen = vec![main_row];
    for architecture in studied_architectures(rows, &rows[main_row]) {
        if let Some(largest) = largest_team(rows, architecture, &rows[main_row])
            && largest != main_row
        {
            chosen.push(largest);
        }
    }

    // If the sweep varies only other settings than the team, such as an error rate, its first and last rows are studied
    // too, because they hold the ends of the axes.
    let has_one_size = rows.iter().all(|row| row.agents == rows[main_row].agents);
    if has_one_size && chosen.len() == 1 {
        let ends = [0, rows.len() - 1];
        chosen.extend(ends.into_iter().filter(|&row| row != main_row));
    }

    // A default of a rival, such as how long a lock is held, decides how that rival ranks.
    let mut rivals = largest_rivals(result, &rows[main_row]);
    rivals.retain(|row| !chosen.contains(row));
    if rivals.len() <= MOST_ARCHITECTURES {
        chosen.extend(rivals);
    }
    chosen
}

/// Returns the rows of the largest size that differ from `main_team` in one choice other than the architecture, and
/// otherwise only in size.
fn largest_rivals(result: &SweepResult, main_team: &PointResult) -> Vec<usize> {
    let largest = result.rows.iter().map(|row| row.agents).max();
    let mut rivals = Vec::new();
    for (index, row) in result.rows.iter().enumerate().filter(|(_, row)| Some(row.agents) == largest) {
        let values = result.axes.iter().zip(row.axes.iter().zip(&main_team.axes));
        let differing: Vec<&String> =
            values.filter(|(path, (own, main))| own != main && !is_agents(path)).map(|(path, _)| path).collect();
        if matches!(differing[..], [path] if is_choice(path) && path != "architecture") {
            rivals.push(index);
        }
    }
    rivals
}

/// Returns the architectures whose largest teams are studied: all of them, or only one if there are too many.
fn studied_architectures<'r>(rows: &'r [PointResult], main_team: &'r PointResult) -> Vec<&'r str> {
    let architectures: SortedSet<&str> = rows.iter().map(|row| row.architecture.as_str()).collect();
    if architectures.len() <= MOST_ARCHITECTURES {
        return architectures.into_iter().collect();
    }

    // The architecture of an agent that works alone is irrelevant, so a real team supplies the architecture instead.
    let team = if is_alone(main_team) { fastest_of_largest(rows).unwrap_or(main_team) } else { main_team };
    vec![team.architecture.as_str()]
}

/// Returns the index of the largest team of an architecture. Among teams of that size, the team whose axis values are
/// closest to those of `reference` is preferred.
fn largest_team(rows: &[PointResult], architecture: &str, reference: &PointResult) -> Option<usize> {
    let candidates = (0..rows.len()).filter(|&row| rows[row].architecture == architecture);
    candidates.max_by_key(|&row| (rows[row].agents, shared_values(&rows[row], reference)))
}

/// Returns the number of axes on which two rows have the same value.
fn shared_values(one: &PointResult, other: &PointResult) -> usize {
    one.axes.iter().zip(&other.axes).filter(|(one, other)| one == other).count()
}
