//! Chooses the teams whose assumptions are studied, usually the advised team, the largest team and their rivals.
//!
//! An assumption is a default setting on which the answer of a command depends. Each constructor here serves one kind
//! of answer. A point is the list of settings that selects one team, and a variant is one of the compared alternatives,
//! such as an architecture.

use std::collections::BTreeSet;

use crate::experiment::advice::is_choice;
use crate::experiment::crossover::{Crossovers, number};
use crate::experiment::doubts::PointSettings;
use crate::experiment::result::{is_agents, short};
use crate::experiment::summary::SweepSummary;
use crate::experiment::sweep::{label, settings_of};
use crate::experiment::{PointResult, Sweep, SweepResult, Variant};
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};

/// The teams that an answer rests on.
#[derive(Clone)]
pub struct StudiedTeams {
    pub(super) file: ScenarioFile,
    /// The teams on which every default is tried.
    pub(super) points: Vec<PointSettings>,
    /// The teams that lost to them. Only the defaults that have not yet moved a figure are tried on these.
    pub(super) rivals: Vec<PointSettings>,
    pub(super) contest: Contest,
    /// For each of the `points` and then each of the `rivals`, the settings by which a sweep names its curve. It is
    /// empty for other answers.
    curve_settings: Vec<Vec<String>>,
    /// The number of runs behind the answer. The study of a large job may add only a fraction of this number.
    pub(super) runs: u64,
    /// The first replications of every team are known to finish, up to this number.
    pub(super) finished_runs: u64,
    /// For each of the `points` and then each of the `rivals`, true if its row in a sweep has stopped early. It is empty
    /// for other answers.
    pub(super) stopped_early: Vec<bool>,
}

/// What a sweep compares.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Contest {
    /// Several architectures, and perhaps sizes.
    OnlyArchitectures,
    /// Several architectures, and the values of another axis.
    ArchitecturesAndMore,
    /// One architecture, or the answer is not that of a sweep.
    Other,
}

impl Contest {
    fn of_sweep(result: &SweepResult) -> Contest {
        let varies = |axis: &usize| result.rows.iter().any(|row| row.axes.get(*axis) != result.rows[0].axes.get(*axis));
        let paths = (0..result.axes.len()).filter(varies).map(|axis| result.axes[axis].as_str());
        let others: Vec<&str> = paths.filter(|path| !is_agents(path)).collect();
        if others == ["architecture"] {
            Contest::OnlyArchitectures
        } else if others.contains(&"architecture") {
            Contest::ArchitecturesAndMore
        } else {
            Contest::Other
        }
    }
}

impl StudiedTeams {
    fn new(file: &ScenarioFile, points: Vec<PointSettings>, runs: u64) -> StudiedTeams {
        StudiedTeams {
            file: file.clone(),
            points,
            rivals: Vec::new(),
            contest: Contest::Other,
            curve_settings: Vec::new(),
            runs,
            finished_runs: 0,
            stopped_early: Vec::new(),
        }
    }

    /// Returns the settings besides the size that not all teams share with the one at `index`, each as `name value`.
    pub(super) fn distinguishing_settings(&self, index: usize) -> Vec<String> {
        if let Some(settings) = self.curve_settings.get(index) {
            return settings.clone();
        }

        let teams: Vec<Vec<String>> = self.points.iter().chain(&self.rivals).map(|point| named(point)).collect();
        teams[index].iter().filter(|setting| !teams.iter().all(|team| team.contains(setting))).cloned().collect()
    }

    /// Selects the one team that the file describes.
    pub fn of_team(file: &ScenarioFile) -> StudiedTeams {
        StudiedTeams::new(file, vec![Vec::new()], 1)
    }

    /// Selects the team of each variant in a direct comparison of variants, which are called the sides of the
    /// comparison. `runs` is the number of runs that the comparison took.
    pub fn of_sides(file: &ScenarioFile, variants: &[Variant], runs: u64) -> StudiedTeams {
        let points = variants.iter().map(|variant| to_owned_settings(variant.point())).collect();
        StudiedTeams::new(file, points, runs)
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
        StudiedTeams::new(file, points, search.runs())
    }

    /// Selects two points of the sweep `sample`: the first point, and the largest team among the other points. If
    /// several teams have that size, the last one is selected.
    pub fn of_sample(file: &ScenarioFile, sample: &Sweep<'_>, runs: u64) -> StudiedTeams {
        let mut points = vec![to_owned_settings(sample.point(0))];
        if let Some(largest) = (1..sample.points()).max_by_key(|&index| team_size(&sample.point(index))) {
            points.push(to_owned_settings(sample.point(largest)));
        }
        StudiedTeams::new(file, points, runs)
    }

    /// Selects the `advised` row of a sweep and the largest team of its architecture. Under several conditions, it
    /// selects the largest and the smallest advised team instead. Their rivals are the next smaller team, and a team of
    /// each other architecture or choice.
    pub fn of_sweep(
        file: &ScenarioFile,
        result: &SweepResult,
        summary: &SweepSummary,
        advised: &[usize],
    ) -> StudiedTeams {
        // If the sweep has both, its answer is about the fixed job, not the growing one.
        let mut advised = advised.to_vec();
        if advised.iter().any(|&row| !summary.is_scaled(row)) {
            advised.retain(|&row| !summary.is_scaled(row));
        }

        let (chosen, rivals) = select_rows(result, &advised);
        let mut teams = StudiedTeams::new(file, Vec::new(), summary.runs);
        teams.contest = Contest::of_sweep(result);
        if summary.completed == summary.runs {
            teams.finished_runs = result.rows.iter().map(|row| row.runs as u64).min().unwrap_or(0);
        }

        // Every run of a large batch is expensive, so other sizes are studied only if the advised agent works alone.
        let needs_team = chosen.first().is_some_and(|&row| is_alone(&result.rows[row]));
        for (place, &row) in chosen.iter().chain(&rivals).enumerate() {
            let is_needed = place == 0 || advised.contains(&row) || (needs_team && chosen.contains(&row));
            if summary.has_stopped_early(row) && !is_needed && teams.contest == Contest::Other {
                continue;
            }

            let Some(point) = settings_of(file, &result.axes, &result.rows[row].axes) else { continue };
            let list = if chosen.contains(&row) { &mut teams.points } else { &mut teams.rivals };
            list.push(point);
            teams.curve_settings.push(summary.curve_settings(row));
            teams.stopped_early.push(summary.has_stopped_early(row));
        }
        teams
    }

    /// Like [`Self::of_sweep`], for rows that need not be points of the scenario's own sweep. `settings` returns the
    /// settings of a row, or `None` to leave the row out.
    pub(crate) fn of_rows_with(
        file: &ScenarioFile,
        result: &SweepResult,
        advised: Option<usize>,
        settings: &dyn Fn(usize) -> Option<PointSettings>,
    ) -> StudiedTeams {
        let runs = result.rows.iter().map(|row| row.runs as u64).sum();
        let (chosen, rivals) = select_rows(result, advised.as_slice());
        let points = chosen.into_iter().filter_map(settings).collect();
        StudiedTeams {
            rivals: rivals.into_iter().filter_map(settings).collect(),
            ..StudiedTeams::new(file, points, runs)
        }
    }

    /// Selects the `advised` team, given as a variant's index and a size, and its variant at the largest size. The
    /// other variants at that size are their rivals. `at_largest_size` holds the index of the variant that is fastest
    /// at the largest size, and that size.
    pub fn of_variants(
        file: &ScenarioFile,
        variants: &[Variant],
        advised: Option<(usize, u32)>,
        at_largest_size: (Option<usize>, u32),
        runs: u64,
    ) -> StudiedTeams {
        let (fastest_variant, largest_size) = at_largest_size;
        let main_variant = main_variant(variants, advised, fastest_variant);

        let points = Vec::from_iter(advised.map(|(variant, size)| point_of(&variants[variant], size)));
        let mut teams = StudiedTeams::new(file, points, runs);
        for (index, variant) in variants.iter().enumerate() {
            if advised != Some((index, largest_size)) {
                let list = if index == main_variant { &mut teams.points } else { &mut teams.rivals };
                list.push(point_of(variant, largest_size));
            }
        }
        teams
    }

    /// Like `of_variants`, but takes each variant at the size that a report shows. `shown` has the indices of these
    /// variants with their sizes, the fastest team first.
    pub fn of_listed(
        file: &ScenarioFile,
        variants: &[Variant],
        advised: Option<(usize, u32)>,
        shown: &[(usize, u32)],
        runs: u64,
    ) -> StudiedTeams {
        let fastest = shown.iter().find(|&&(variant, size)| !works_alone(size, &variants[variant].label));
        let main_variant = main_variant(variants, advised, fastest.map(|&(variant, _)| variant));

        let points = Vec::from_iter(advised.map(|(variant, size)| point_of(&variants[variant], size)));
        let mut teams = StudiedTeams::new(file, points, runs);
        for &(variant, size) in shown {
            // Only a single agent needs a larger team beside it, because some defaults concern teams alone.
            if advised.is_some_and(|(own, agents)| own == variant && (agents > 1 || agents == size)) {
                continue;
            }
            let list = if variant == main_variant { &mut teams.points } else { &mut teams.rivals };
            list.push(point_of(&variants[variant], size));
        }
        teams
    }
}

/// Returns the index of the variant on which every default is tried. This is the advised variant, or the first one
/// without advice. If the advised agent works alone, the `fastest` variant is preferred.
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

/// Returns the settings of a point besides its size, each as `name value`.
fn named(point: &[(String, Node)]) -> Vec<String> {
    let settings = point.iter().filter(|(path, _)| !is_agents(path));
    settings.map(|(path, value)| format!("{} {}", short(path), label(value))).collect()
}

fn team_size(point: &[(&str, &Node)]) -> Option<i128> {
    let (_, size) = point.iter().find(|(path, _)| is_agents(path))?;
    size.whole()
}

/// Returns true if one agent does all the work.
pub fn works_alone(agents: u32, architecture: &str) -> bool {
    agents == 1 || architecture == "solo"
}

/// Returns the fastest of the largest teams. A team in which one agent works alone is chosen only if there is no other.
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
    row.makespan().map_or(f64::INFINITY, |time| time.mean)
}

/// Returns the rows on which every default is tried, and their rivals.
fn select_rows(result: &SweepResult, advised: &[usize]) -> (Vec<usize>, Vec<usize>) {
    let size = |row: &usize| result.rows[*row].agents;
    let largest_advised = advised.iter().copied().max_by_key(size);
    let Some(main_row) = largest_advised.or_else(|| (0..result.rows.len()).max_by_key(size)) else {
        return (Vec::new(), Vec::new());
    };

    let mut chosen = chosen_rows(result, main_row);
    let mut rivals = rival_rows(result, main_row);
    rivals.retain(|row| !chosen.contains(row));

    // If all advised teams have one size, these two are those of the last and the first condition.
    if let Some(smallest) = advised.iter().copied().min_by_key(size).filter(|&row| row != main_row) {
        rivals.splice(..0, chosen.split_off(1));
        rivals.retain(|&row| row != smallest);
        chosen.push(smallest);
    }
    (chosen, rivals)
}

/// Returns the `main_row`, followed by the largest team of its architecture.
fn chosen_rows(result: &SweepResult, main_row: usize) -> Vec<usize> {
    let rows = &result.rows;
    let main_team = &rows[main_row];
    // The architecture of an agent that works alone is irrelevant, so a real team supplies the architecture instead.
    let real_team = if is_alone(main_team) { fastest_of_largest(rows).unwrap_or(main_team) } else { main_team };

    let mut chosen = vec![main_row];
    chosen.extend(largest_team(rows, &real_team.architecture, main_team, u32::MAX).filter(|&row| row != main_row));

    // If the sweep varies only other settings than the team, such as an error rate, its first and last rows are studied
    // too, because they hold the ends of the axes.
    if rows.iter().all(|row| row.agents == main_team.agents && row.architecture == main_team.architecture) {
        let ends: BTreeSet<usize> = [0, rows.len() - 1].into_iter().collect();
        chosen.truncate(1);
        chosen.extend(ends.into_iter().filter(|&row| row != main_row));
    }
    chosen
}

/// Returns the rows that could take the place of the `main_row` under other defaults.
fn rival_rows(result: &SweepResult, main_row: usize) -> Vec<usize> {
    let rows = &result.rows;
    let main_team = &rows[main_row];
    let smaller = largest_team(rows, &main_team.architecture, main_team, main_team.agents.saturating_sub(1));

    // A screen compares architectures at the advised size, unless it has other axes to show.
    let is_at_advised_size = Contest::of_sweep(result) == Contest::OnlyArchitectures && !is_alone(main_team);
    let most_agents = if is_at_advised_size { main_team.agents } else { u32::MAX };
    let architectures: BTreeSet<&str> = rows.iter().map(|row| row.architecture.as_str()).collect();
    let others = architectures.into_iter().filter(|name| is_alone(main_team) || *name != main_team.architecture);
    let mut of_others: Vec<usize> =
        others.filter_map(|name| largest_team(rows, name, main_team, most_agents)).collect();
    // A default is tried only until it moves a figure, so the team that may have lost most by it comes first.
    of_others.sort_by(|&one, &other| mean_time(&rows[other]).total_cmp(&mean_time(&rows[one])));

    // A default of a rival, such as how long a lock is held, decides how that rival ranks.
    smaller.into_iter().chain(of_others).chain(largest_rivals(result, main_team)).collect()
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

/// Returns the index of the largest team of an architecture that has at most `most_agents`. Among teams of that size,
/// the team whose axis values are closest to those of `reference` is preferred.
fn largest_team(rows: &[PointResult], architecture: &str, reference: &PointResult, most_agents: u32) -> Option<usize> {
    let candidates =
        (0..rows.len()).filter(|&row| rows[row].architecture == architecture && rows[row].agents <= most_agents);
    candidates.max_by_key(|&row| (rows[row].agents, shared_values(&rows[row], reference)))
}

/// Returns the number of axes on which two rows have the same value.
fn shared_values(one: &PointResult, other: &PointResult) -> usize {
    one.axes.iter().zip(&other.axes).filter(|(one, other)| one == other).count()
}
