//! The means of a table of measurements at the points of a sweep.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::experiment::measured::columns::{ColumnRoles, CompletionUnit, Setting, own_value};
use crate::experiment::measured::figures::COMPLETION;
use crate::experiment::measured_curves::unpacked;
use crate::experiment::result::short;
use crate::problem::{Problem, Problems, one_line, plural};
use crate::scenario::library::PAPER;
use crate::scenario::{ScenarioFile, TEAM_SIZE, keys};
use crate::table::result_table::{ColumnHint, ResultColumn, ResultTable};

/// Most values that a note lists.
const MOST_LISTED: usize = 5;

/// The rows of the table, by their labels on the axes.
type RowsByPoint = BTreeMap<Vec<String>, Vec<usize>>;

/// Measurements in the terms of one sweep. They are stored beside its rows, so that reports do not need the table.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
#[doc(hidden)]
pub struct MeasuredPoints {
    /// The name of the table.
    pub source: String,
    /// What was left out or assumed.
    pub notes: Vec<String>,
    /// The settings in which the sweep is known to differ from what was measured.
    pub changes: Vec<String>,
    /// The scenario's own profile, if the measurements are the paper's.
    pub(super) profile: Option<String>,
    /// The labels on the axes, and the mean of each figure.
    pub(super) points: Vec<(Vec<String>, BTreeMap<String, f64>)>,
}

impl MeasuredPoints {
    /// Reads the measurements of a scenario, if it names any.
    #[doc(hidden)]
    pub fn read(file: &ScenarioFile) -> Result<Option<MeasuredPoints>, Problems> {
        let Some(name) = file.measured_name() else { return Ok(None) };
        let table = ResultTable::read(&unpacked(name.to_owned(), file.measured_table(name)?)?)?;
        let mut roles = ColumnRoles::new(&table, file);
        check(name, &table, &roles)?;

        let mut measured = MeasuredPoints { source: one_line(name).into_owned(), ..MeasuredPoints::default() };
        measured.notes.clone_from(&table.notes);
        if let Some(column) = roles.column_of(COMPLETION).filter(|_| roles.completion_unit == CompletionUnit::Percent) {
            measured
                .notes
                .push(format!("{} has values above 1, so it is read as a percentage", one_line(&column.title)));
        }
        if measured.is_of_paper() {
            measured.changes = file.changes_to_paper();
            measured.profile = own_value(file, "team.profile");
        }
        for setting in roles.settings.iter_mut().filter(|it| it.column.is_none() && it.labels.len() > 1) {
            measured.notes.push(narrow_to_own_value(setting, file));
        }
        let mut rows = measured.match_rows(table.lines.len(), &roles, file);
        measured.leave_out(&roles.unknown, &mut rows);
        measured.points = rows.into_iter().map(|(labels, rows)| (labels, means(&roles, &rows))).collect();
        Ok(Some(measured))
    }

    /// Like [`MeasuredPoints::read`], but an error becomes a note.
    pub(crate) fn read_or_note(file: &ScenarioFile) -> Option<MeasuredPoints> {
        MeasuredPoints::read(file).unwrap_or_else(|problems| {
            let notes = problems.list().iter().take(1).map(|problem| problem.message.clone()).collect();
            Some(MeasuredPoints { source: file.measured_name()?.to_owned(), notes, ..MeasuredPoints::default() })
        })
    }

    /// Returns true for the built-in runs of the paper.
    #[doc(hidden)]
    pub fn is_of_paper(&self) -> bool {
        self.source == PAPER
    }

    /// Groups the rows by point, and notes those that have none.
    fn match_rows(&mut self, rows: usize, roles: &ColumnRoles<'_>, file: &ScenarioFile) -> RowsByPoint {
        let mut points = RowsByPoint::new();
        let mut unmatched = vec![Vec::new(); roles.settings.len()];
        for row in 0..rows {
            let label = |setting: &Setting<'_>| match setting.column {
                Some(column) => setting.find(column, row, file).cloned(),
                None => setting.labels.first().cloned(),
            };
            let mut labels: Vec<String> = roles.settings.iter().map_while(label).collect();
            if labels.len() < roles.settings.len() {
                unmatched[labels.len()].push(row);
            } else {
                labels.truncate(file.axes().len());
                points.entry(labels).or_default().push(row);
            }
        }
        // A sweep over a part of the paper's experiment leaves out the rest on purpose.
        if self.is_of_paper() {
            return points;
        }
        for (setting, rows) in roles.settings.iter().zip(unmatched).filter(|(_, rows)| !rows.is_empty()) {
            let Some(column) = setting.column else { continue };
            let (count, values) = (plural(rows.len(), "row"), listed(values_in(column, &rows)));
            self.notes.push(format!("left out {count} with {} {values}, which the sweep lacks", short(&setting.path)));
        }
        points
    }

    /// Notes the columns that match nothing. Where one tells setups apart, only the rows of the first setup are kept.
    fn leave_out(&mut self, unknown: &[&ResultColumn], points: &mut RowsByPoint) {
        let mut unused = Vec::new();
        for column in unknown {
            let first = points.values().flatten().copied().min();
            let Some(first) = first.filter(|_| separates_setups(column, points)) else {
                unused.push(column.title.as_str());
                continue;
            };
            for rows in points.values_mut() {
                rows.retain(|&row| column.texts[row] == column.texts[first]);
            }
            points.retain(|_, rows| !rows.is_empty());
            let (title, value) = (one_line(&column.title), listed(values_in(column, &[first])));
            self.notes.push(format!(
                "rows differ by {title}, which is no axis of the sweep, so only those with {title} {value} are compared"
            ));
        }
        if !unused.is_empty() {
            let count = plural(unused.len(), "column");
            self.notes.push(format!("left out {count} without a matching axis or figure: {}", listed(unused)));
        }
    }
}

fn check(name: &str, table: &ResultTable, roles: &ColumnRoles<'_>) -> Result<(), Problems> {
    let mut problems = Problems::default();
    let mut report = |line: u32, column: &str, message: String, expected: &str| {
        problems.push(Problem::new("table", name, line, column, message, expected));
    };
    let titles = listed(table.columns.iter().map(|column| column.title.as_str()).collect());
    if roles.figures.is_empty() {
        let expected = "a column such as seconds, speedup, tokens, cost, completed, or one of `brooks list metrics`";
        report(0, "", format!("no column is a figure of the sweep: {titles}"), expected);
    }
    if roles.settings.iter().any(|it| it.path == TEAM_SIZE && it.labels.len() > 1 && it.column.is_none()) {
        report(0, "", format!("no column has the team sizes: {titles}"), "a column such as agents");
    }
    for (figure, column) in &roles.figures {
        if column.has_unclear_commas {
            let message = "its commas or points may separate thousands or decimals".to_owned();
            report(0, &column.title, message, "numbers such as 1250 or 1.25");
        }
        for (row, text) in column.texts.iter().enumerate() {
            // The figures of a failed run are not used, and may be words such as `timeout`.
            let Some(text) = text.as_ref().filter(|_| completion(roles, row) != Some(0.0)) else { continue };
            let (value, most, expected) = if *figure == COMPLETION {
                (completion(roles, row), 1.0, "true or false, a share from 0 to 1, or a count beside a column runs")
            } else {
                (column.numbers[row], 1e50, "a number of at least 0, or an empty cell")
            };
            if !value.is_some_and(|value| (0.0..=most).contains(&value)) {
                report(table.lines[row], &column.title, format!("\"{text}\""), expected);
            }
        }
    }
    if let Some(column) = roles.runs {
        for (row, text) in column.texts.iter().enumerate() {
            let is_valid = column.numbers[row].is_some_and(|runs| runs >= 0.0);
            if let Some(text) = text.as_ref().filter(|_| !is_valid) {
                report(table.lines[row], &column.title, format!("\"{text}\""), "a number of runs");
            }
        }
    }
    problems.sorted().or(())
}

/// Takes the measurements for those of the scenario's own value on an axis that the table lacks. Returns the note.
fn narrow_to_own_value(setting: &mut Setting<'_>, file: &ScenarioFile) -> String {
    let own = own_value(file, &setting.path).or_else(|| default_value(&setting.path));
    setting.labels.retain(|label| Some(label) == own.as_ref());
    let axis = short(setting.path.trim_end_matches(".base"));
    match setting.labels.first() {
        Some(value) => format!("no column gives the {axis}, so {value} is assumed"),
        None => format!("no column gives the {axis}, which the sweep varies"),
    }
}

/// Returns the default of a key. Those of a profile depend on its base.
fn default_value(path: &str) -> Option<String> {
    let (_, key) = keys::all().into_iter().find(|(own, _)| own == path && !path.starts_with("team.profile"))?;
    key.default.map(str::to_owned)
}

/// Returns true for a column such as `machine`, and false for one such as `commit` or `memory` that differs from run to run.
fn separates_setups(column: &ResultColumn, points: &RowsByPoint) -> bool {
    let by_point: Vec<usize> = points.values().map(|rows| values_in(column, rows).len()).collect();
    let is_result = column.is_numeric && matches!(column.hint, ColumnHint::Time(_) | ColumnHint::OtherFigure);
    let rows: Vec<usize> = points.values().flatten().copied().collect();
    if by_point.iter().all(|values| *values == 1) || rows.iter().any(|&row| column.texts[row].is_none()) {
        return false;
    }
    let values = values_in(column, &rows).len();
    let complete = by_point.iter().filter(|own| **own == values).count();
    let is_crossed = if is_result { complete == points.len() } else { 2 * complete >= points.len() };
    2 * values <= rows.len() && (!column.is_numeric || is_crossed)
}

/// Returns the different values of some rows, in their order.
fn values_in<'a>(column: &'a ResultColumn, rows: &[usize]) -> Vec<&'a str> {
    let mut seen = BTreeSet::new();
    rows.iter()
        .map(|&row| column.texts[row].as_deref().unwrap_or("(empty)"))
        .filter(|text| seen.insert(*text))
        .collect()
}

fn listed(mut values: Vec<&str>) -> String {
    if values.len() > MOST_LISTED {
        values.truncate(MOST_LISTED);
        values.push("..");
    }
    one_line(&values.join(", ")).into_owned()
}

fn runs(roles: &ColumnRoles<'_>, row: usize) -> f64 {
    roles.runs.and_then(|column| column.numbers[row]).map_or(1.0, |runs| runs.clamp(0.0, 1e15))
}

/// Returns the share of a row's runs that completed.
fn completion(roles: &ColumnRoles<'_>, row: usize) -> Option<f64> {
    let column = roles.column_of(COMPLETION)?;
    let value = match column.texts[row].as_deref()?.to_lowercase().as_str() {
        "true" | "yes" => column.numbers[row].unwrap_or(1.0),
        "false" | "no" => column.numbers[row].unwrap_or(0.0),
        _ => column.numbers[row]?,
    };
    Some(match roles.completion_unit {
        CompletionUnit::Share => value,
        CompletionUnit::Percent => value / 100.0,
        CompletionUnit::Runs => value / runs(roles, row).max(1.0),
    })
}

/// Averages the rows of one point. As in a sweep, all figures but the completion are those of completed runs.
fn means(roles: &ColumnRoles<'_>, rows: &[usize]) -> BTreeMap<String, f64> {
    let mut means = BTreeMap::new();
    for (figure, column) in &roles.figures {
        let (mut sum, mut weights) = (0.0, 0.0);
        for &row in rows {
            let completed = completion(roles, row);
            let (value, share) =
                if *figure == COMPLETION { (completed, 1.0) } else { (column.numbers[row], completed.unwrap_or(1.0)) };
            if let Some(value) = value {
                sum += value * share * runs(roles, row);
                weights += share * runs(roles, row);
            }
        }
        if weights > 0.0 {
            means.insert((*figure).to_owned(), sum / weights);
        }
    }
    means
}
