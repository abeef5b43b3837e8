//! Finds the unit of time that a table states for a measurement, in its title or in another column.

use crate::problem::TimeUnit;
use crate::table::column_identity::is_unit;
use crate::table::name_words::{is_listed, words};
use crate::table::survey::Survey;
use crate::table::{unit_column, units};

/// Returns the unit of the time in column `y` of a row, in seconds. `usual` is the default of the tool, if any.
pub(super) fn of_time(survey: &Survey, y: usize, row: usize, usual: Option<f64>) -> Option<f64> {
    let title = &survey.columns[y].title;
    let title_words = words(title);
    if let Some(unit) = title_words.iter().rev().find_map(|word| units::unambiguous(word)) {
        return Some(unit.seconds());
    }
    if let Some(unit) = unit_cell(survey, y, row).and_then(|text| unit_column::seconds(&text)).or(usual) {
        return Some(unit);
    }
    if units::is_minimum(title, &survey.titles()) {
        None
    } else {
        units::stated_in(&title_words).map(TimeUnit::seconds)
    }
}

/// Returns the period of the rate in column `y` of a row, in seconds: 60 for `requests_per_minute`.
pub(super) fn of_rate(survey: &Survey, y: usize, row: usize) -> Option<f64> {
    if let Some(unit) = unit_cell(survey, y, row) {
        // A unit such as `MB/s` can also change in what it counts, so its period does not suffice to convert it.
        return unit_column::seconds(unit.strip_prefix("ops/")?);
    }
    let title_words = words(&survey.columns[y].title.replace('/', " per "));
    title_words.windows(2).filter(|pair| pair[0] == "per").find_map(|pair| unit_column::seconds(&pair[1]))
}

/// Returns the cell with the unit of column `y`. For `real_time`, it may be under `unit` or `time_unit`, but not under
/// `memory_unit`.
fn unit_cell(survey: &Survey, y: usize, row: usize) -> Option<String> {
    let measured = &survey.columns[y];
    let mut allowed = words(&measured.title);
    if !measured.name.has("per") {
        allowed.push("time".to_owned());
    }
    let column = survey.columns.iter().position(|column| {
        is_unit(&column.title)
            && words(&column.title).iter().all(|word| allowed.contains(word) || is_listed(word, "unit units"))
    })?;
    survey.table.cell(row, column).text()
}
