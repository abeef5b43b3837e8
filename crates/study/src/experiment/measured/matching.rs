//! Matches the rows of a table of measurements to the points of a sweep, and accounts for every row that is left out.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::experiment::measured::columns::{ARCHITECTURE, ColumnRoles, SCALING, Setting};
use crate::experiment::measured::means::{RowsByPoint, mean};
use crate::experiment::measured::metrics::TIME;
use crate::experiment::measured::setups::{listed, values_in};
use crate::experiment::result::{axis_number, short};
use crate::problem::{one_line, plural};
use crate::scenario::{ScenarioFile, TEAM_SIZE};
use crate::table::measurements::MeasuredWork;
use crate::table::result_table::{ResultColumn, ResultTable};

/// At most this many team sizes are simulated besides those of the sweep.
const MAX_ADDED_SIZES: usize = 64;
/// The largest team that is simulated besides those of the sweep.
const LARGEST_ADDED_SIZE: f64 = 1024.0;

/// A measured team that could have competed for the advice, but was not simulated.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LeftOutTeam {
    /// The values that the sweep lacks, such as `architecture debate`.
    pub name: String,
    /// The mean time.
    pub seconds: f64,
    pub(super) agents: Option<f64>,
    /// The label on each axis of the sweep. It is empty where the sweep lacks the value.
    pub(super) labels: Vec<String>,
}

/// The rows of a table, divided into those that are compared with a sweep and those that are not.
#[derive(Default)]
pub(super) struct MatchedRows {
    pub(super) points: RowsByPoint,
    /// The labels of the measured team sizes that the sweep lacks.
    pub(super) added_sizes: Vec<String>,
    pub(super) left_out: Vec<LeftOutTeam>,
    /// A team that was left out although it has the highest rate or speedup, in a table without times.
    pub(super) fastest_left_out: Option<String>,
    /// Why some rows were left out for their kind of work, if any were.
    pub(super) other_work: Option<String>,
    pub(super) warnings: Vec<String>,
}

impl MatchedRows {
    /// Matches all rows. The team sizes that the sweep lacks are added to the labels in `roles`.
    pub(super) fn new(table: &ResultTable, roles: &mut ColumnRoles<'_>, file: &ScenarioFile) -> MatchedRows {
        let added_sizes = add_measured_sizes(&mut roles.settings[..file.axes().len()]);
        let mut matched = MatchedRows { added_sizes, ..MatchedRows::default() };

        let unmatched = matched.match_rows(table, roles, file);
        matched.account_for_unmatched(&unmatched, roles, file);
        matched.leave_out_other_work(table, roles, file);
        matched.drop_unused_sizes(roles);
        matched.warn_of_missing_times(roles);
        matched
    }

    /// Matches only the rows at the points of the sweep, and ignores the others.
    pub(super) fn within_sweep(table: &ResultTable, roles: &ColumnRoles<'_>, file: &ScenarioFile) -> MatchedRows {
        let mut matched = MatchedRows::default();
        matched.match_rows(table, roles, file);
        matched
    }

    /// Groups the rows by point, and returns the rows that match none.
    fn match_rows(&mut self, table: &ResultTable, roles: &ColumnRoles<'_>, file: &ScenarioFile) -> Vec<usize> {
        let mut unmatched = Vec::new();
        for row in 0..table.lines.len() {
            let labels: Option<Vec<String>> =
                roles.settings.iter().map(|setting| label_in_row(setting, row, file)).collect();
            if let Some(mut labels) = labels {
                // The axes come first among the settings, and they alone identify a point.
                labels.truncate(file.axes().len());
                self.points.entry(labels).or_default().push(row);
            } else {
                unmatched.push(row);
            }
        }
        unmatched
    }

    /// Warns of the rows that match no point, and keeps the teams among them that might have been advised.
    fn account_for_unmatched(&mut self, rows: &[usize], roles: &ColumnRoles<'_>, file: &ScenarioFile) {
        let mut rows_by_setting = vec![Vec::new(); roles.settings.len()];
        let mut rows_by_team = BTreeMap::<(Vec<String>, String, Option<u64>), Vec<usize>>::new();
        for &row in rows {
            let labels: Vec<_> = roles.settings.iter().map(|setting| label_in_row(setting, row, file)).collect();
            let lacking: Vec<usize> = (0..labels.len()).filter(|&setting| labels[setting].is_none()).collect();
            rows_by_setting[lacking[0]].push(row);

            if let Some(name) = name_of_rival(&lacking, row, roles) {
                let labels = labels.into_iter().take(file.axes().len()).map(Option::unwrap_or_default).collect();
                let size = roles.column_of_setting(TEAM_SIZE).and_then(|column| column.numbers[row]);
                rows_by_team.entry((labels, name, size.map(f64::to_bits))).or_default().push(row);
            }
        }

        for (setting, rows) in roles.settings.iter().zip(rows_by_setting).filter(|(_, rows)| !rows.is_empty()) {
            let Some(column) = setting.column else { continue };
            let count = plural(rows.len(), "row");
            let values = listed(values_in(column, &rows));
            let lacks_numbers = setting.path == TEAM_SIZE && rows.iter().all(|&row| column.numbers[row].is_none());
            let why = if lacks_numbers { "which is not a team size" } else { "which the sweep lacks" };
            self.warnings.push(format!("left out {count} with {} {values}, {why}", short(&setting.path)));
        }

        let Some(times) = roles.column_of(TIME) else {
            let teams = rows_by_team.into_iter().map(|((_, name, _), rows)| (name, rows));
            self.fastest_left_out = self.fastest_of(teams, roles);
            return;
        };
        for ((labels, name, size), rows) in rows_by_team {
            if let Some(seconds) = mean(times, &rows, &roles.endings) {
                self.left_out.push(LeftOutTeam { name, seconds, agents: size.map(f64::from_bits), labels });
            }
        }
    }

    /// Returns the name of the fastest of some unmatched teams, if its rate or speedup exceeds those of all points.
    fn fastest_of(&self, teams: impl Iterator<Item = (String, Vec<usize>)>, roles: &ColumnRoles<'_>) -> Option<String> {
        let speeds = roles.speed_column()?;
        let best_matched =
            self.points.values().filter_map(|rows| mean(speeds, rows, &roles.endings)).reduce(f64::max)?;
        let with_speeds = teams.filter_map(|(name, rows)| Some((name, mean(speeds, &rows, &roles.endings)?)));
        let (name, speed) = with_speeds.max_by(|(_, a), (_, b)| a.total_cmp(b))?;
        (speed > best_matched).then_some(name)
    }

    /// Leaves out the curves whose work grows with the team although the sweep's does not, or the reverse.
    fn leave_out_other_work(&mut self, table: &ResultTable, roles: &ColumnRoles<'_>, file: &ScenarioFile) {
        // A column of the table may state the kind of work. The time of a request does not depend on how many are sent.
        if roles.column_of_setting(SCALING).is_some() || file.workflow().is_some() {
            return;
        }
        let Some(size_axis) = axis_at(file, TEAM_SIZE) else { return };

        let mut rows_by_curve = RowsByPoint::new();
        for (labels, rows) in &self.points {
            let mut curve = labels.clone();
            curve[size_axis].clear();
            rows_by_curve.entry(curve).or_default().extend(rows);
        }

        let mut left_out = BTreeSet::<usize>::new();
        for (labels, rows) in rows_by_curve {
            let is_scaled = axis_at(file, SCALING).map_or(file.is_scaled(), |axis| labels[axis] == "scaled");
            let mut comparable_count = 0;
            let mut conflicting = Vec::new();
            for (curve, work) in work_of_rows(table, &rows, roles) {
                if let Some(reason) = conflict_of_work(work, is_scaled) {
                    self.other_work.get_or_insert(reason);
                    conflicting.extend(curve);
                } else {
                    comparable_count += 1;
                }
            }
            // Rows without a measurement may be on no curve. They go too if no curve is left.
            let is_all_other_work = comparable_count == 0 && !conflicting.is_empty();
            left_out.extend(if is_all_other_work { rows } else { conflicting });
        }

        let Some(reason) = &self.other_work else { return };
        self.warnings.push(format!("left out {}, because {reason}", plural(left_out.len(), "row")));
        for rows in self.points.values_mut() {
            rows.retain(|row| !left_out.contains(row));
        }
        self.points.retain(|_, rows| !rows.is_empty());
    }

    /// Drops the added sizes at which no row is left.
    fn drop_unused_sizes(&mut self, roles: &ColumnRoles<'_>) {
        let Some(axis) = roles.settings.iter().position(|setting| setting.path == TEAM_SIZE) else { return };
        self.added_sizes.retain(|size| self.points.keys().any(|labels| labels[axis] == *size));
    }

    fn warn_of_missing_times(&mut self, roles: &ColumnRoles<'_>) {
        let Some(times) = roles.speed_column() else { return };
        let lacks_time = |row: usize| times.texts[row].is_none() && roles.endings.completion(row) != Some(0.0);
        let count = self.points.values().flatten().filter(|&&row| lacks_time(row)).count();
        if count > 0 {
            let title = one_line(&times.title);
            self.warnings.push(format!("the means leave out {} without a value of {title}", plural(count, "row")));
        }
    }
}

fn axis_at(file: &ScenarioFile, path: &str) -> Option<usize> {
    file.axes().iter().position(|axis| axis.path == path)
}

/// Adds the whole team sizes of the table to the labels of the axis of sizes, and returns the new labels.
fn add_measured_sizes(axes: &mut [Setting<'_>]) -> Vec<String> {
    let Some(setting) = axes.iter_mut().find(|setting| setting.path == TEAM_SIZE) else { return Vec::new() };
    let Some(column) = setting.column else { return Vec::new() };

    let mut sizes = BTreeSet::new();
    for (row, text) in column.texts.iter().enumerate() {
        if let Some(size) = text.as_deref().and_then(|text| setting.number_in_cell(column, row, text))
            && size.fract() == 0.0
            && (1.0..=LARGEST_ADDED_SIZE).contains(&size)
        {
            sizes.insert(size as u32);
        }
    }

    let is_swept = |size: u32| setting.labels.iter().any(|label| axis_number(label) == Some(f64::from(size)));
    let missing = sizes.into_iter().filter(|&size| !is_swept(size));
    let added: Vec<String> = missing.take(MAX_ADDED_SIZES).map(|size| size.to_string()).collect();
    setting.labels.extend_from_slice(&added);
    added
}

/// Returns the value that a setting has in a row of the table, or `None` if the sweep lacks that value.
fn label_in_row(setting: &Setting<'_>, row: usize, file: &ScenarioFile) -> Option<String> {
    match setting.column {
        Some(column) => setting.find(column, row, file).cloned(),
        None => setting.labels.first().cloned(),
    }
}

/// Names the team of a row by the settings whose values the sweep lacks. Returns `None` unless they are its size or its
/// architecture, since any other setting makes it another job.
fn name_of_rival(lacking: &[usize], row: usize, roles: &ColumnRoles<'_>) -> Option<String> {
    let mut parts = Vec::new();
    for setting in lacking.iter().map(|&index| &roles.settings[index]) {
        if setting.path != TEAM_SIZE && setting.path != ARCHITECTURE {
            return None;
        }
        parts.push(format!("{} {}", short(&setting.path), setting.column?.texts[row].as_deref()?));
    }
    Some(one_line(&parts.join(", ")).into_owned())
}

/// Divides some rows into the curves of `brooks fit`, each with the work that it found. Rows at a single size say
/// nothing about growth, and are not returned.
fn work_of_rows<'t>(
    table: &'t ResultTable,
    rows: &[usize],
    roles: &ColumnRoles<'_>,
) -> Vec<(Vec<usize>, &'t MeasuredWork)> {
    let Some(sizes) = roles.column_of_setting(TEAM_SIZE) else { return Vec::new() };
    if !roles.speed_column().is_some_and(ResultColumn::is_measure_of_curves) {
        return Vec::new();
    }
    let wanted: BTreeSet<usize> = rows.iter().copied().collect();

    let mut curves = Vec::new();
    for curve in &table.curves {
        let shared: Vec<usize> = curve.rows.iter().copied().filter(|row| wanted.contains(row)).collect();
        if shared.iter().any(|&row| sizes.numbers[row] != sizes.numbers[shared[0]]) {
            curves.push((shared, &curve.work));
        }
    }
    curves
}

/// Returns the value of `scaling` that the whole table shows, if it shows one.
pub(super) fn scaling_shown(table: &ResultTable, roles: &ColumnRoles<'_>) -> Option<&'static str> {
    let rows: Vec<usize> = (0..table.lines.len()).collect();
    let scaling_of = |(_, work): (Vec<usize>, &MeasuredWork)| match work {
        MeasuredWork::Fixed(_) => Some("fixed"),
        MeasuredWork::Scaled(_) => Some("scaled"),
        MeasuredWork::Unstated | MeasuredWork::Incomparable(_) => None,
    };
    let shown: BTreeSet<&str> = work_of_rows(table, &rows, roles).into_iter().filter_map(scaling_of).collect();
    if shown.len() == 1 { shown.into_iter().next() } else { None }
}

/// Explains why measured times cannot be compared with those of a sweep, and what to do. Returns `None` if they can.
fn conflict_of_work(work: &MeasuredWork, is_sweep_scaled: bool) -> Option<String> {
    let reason = match work {
        MeasuredWork::Scaled(why) if !is_sweep_scaled => format!(
            "the measured work seems to grow with the team ({why}) and the sweep's job is fixed; --set scaling=scaled \
             compares them, and a column scaling with the value fixed says that the job was the same"
        ),
        MeasuredWork::Fixed(why) if is_sweep_scaled => format!(
            "the measured job seems to be fixed ({why}) and the sweep's work grows with the team; --set scaling=fixed \
             compares them, and a column scaling with the value scaled says that the work grew"
        ),
        MeasuredWork::Incomparable(why) => format!(
            "the times do not seem to be those of one job ({why}); a column scaling with the value fixed or scaled \
             says that they are"
        ),
        _ => return None,
    };
    Some(one_line(&reason).into_owned())
}
