//! A column that gives the unit of each measurement, as `unit` does in `8,850,ms`.

use std::collections::{BTreeMap, BTreeSet};

use crate::problem::{TimeUnit, one_line};
use crate::table::format;
use crate::table::source::{ImportContext, SourceFile};

/// At most this many columns are examined.
const MAX_COLUMNS: usize = 32;
/// A note lists at most this many values.
const MAX_LISTED: usize = 4;

/// The seconds per unit of each row. The key is the position of the row in the file.
pub(super) type Scales = BTreeMap<u32, f64>;

/// Returns the length of a unit of time in seconds, such as 60 for `min`. Returns `None` for any other text.
pub(super) fn seconds(unit: &str) -> Option<f64> {
    TimeUnit::from_word(unit.to_lowercase().trim_end_matches("/op")).map(TimeUnit::seconds)
}

/// Looks among the `candidates` for a column that gives several different units for the column `measurement`.
/// Returns the scale of each row if the measurements are times and all units can be converted, and otherwise an empty
/// map. A note reports the conversion, or a unit column that cannot be converted.
pub(super) fn scales(
    file: &SourceFile,
    candidates: &[String],
    measurement: &str,
    is_time: bool,
    notes: &mut Vec<String>,
) -> Scales {
    let mut titles: Vec<String> = candidates.iter().take(MAX_COLUMNS).cloned().collect();
    // Titles that contain the name of the measurement come first: for `time`, `time_unit` is tried before `cpu_unit`.
    titles.sort_by_key(|title| !title.contains(measurement));

    for (name, units) in titles.iter().zip(read_words(file, &titles)) {
        let distinct_units: BTreeSet<&str> = units.iter().map(|(_, unit)| unit.as_str()).collect();
        if distinct_units.len() < 2 {
            continue;
        }

        // Single letters may as well be sizes or labels.
        let is_plausible = is_title_of_units(name) || distinct_units.iter().any(|unit| unit.len() > 1);
        let listed = distinct_units.iter().take(MAX_LISTED).map(|unit| one_line(unit)).collect::<Vec<_>>().join(", ");
        if is_time
            && is_plausible
            && let Some(scales) = to_scales(&units)
        {
            notes.push(format!("{measurement} is converted to seconds with the column {name} ({listed})"));
            return scales;
        }
        if is_title_of_units(name) {
            notes.push(format!(
                "the column {name} has several values ({listed}) that cannot be converted; if they are units of \
                 {measurement}, the fit is wrong until all rows use the same one"
            ));
        }
    }
    Scales::new()
}

/// Reads the columns `titles`. For each column, returns the position in the file and the text of every cell that is
/// neither empty nor a number.
fn read_words(file: &SourceFile, titles: &[String]) -> Vec<Vec<(u32, String)>> {
    let table = format::read(file, titles, &mut ImportContext::default());
    let mut words_by_column = vec![Vec::new(); titles.len()];
    for (column, words) in words_by_column.iter_mut().enumerate() {
        for (row, &position) in table.positions.iter().enumerate() {
            let cell = table.cell(row, column);
            if cell.is_nothing() || cell.number().is_some() {
                continue;
            }
            if let Some(text) = cell.text() {
                words.push((position, text.trim().to_owned()));
            }
        }
    }
    words_by_column
}

fn is_title_of_units(title: &str) -> bool {
    let title = title.to_lowercase();
    title.ends_with("unit") || title.ends_with("units") || title == "scale"
}

/// Converts the unit at each position to seconds. Returns `None` if any of them is not a unit of time.
fn to_scales(units: &[(u32, String)]) -> Option<Scales> {
    units.iter().map(|(position, unit)| Some((*position, seconds(unit)?))).collect()
}
