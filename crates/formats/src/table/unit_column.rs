//! A column that gives the unit of each measurement, as `unit` does in `8,850,ms`.

use crate::engine::{OrderBy, SortedMap, SortedSet};
use crate::problem::one_line;
use crate::table::format;
use crate::table::source::{ImportContext, SourceFile};

/// Most columns that are examined.
const MAX_COLUMNS: usize = 32;
/// Most values that a note lists.
const MAX_LISTED: usize = 4;

/// Seconds per unit of each row, by its position in the file.
pub(super) type Scales = SortedMap<u32, f64>;

pub(super) fn seconds(unit: &str) -> Option<f64> {
    Some(match unit.to_lowercase().trim_end_matches("/op") {
        "ns" | "nsec" | "nanosecond" | "nanoseconds" => 1e-9,
        "us" | "µs" | "μs" | "usec" | "microsecond" | "microseconds" => 1e-6,
        "ms" | "msec" | "millisecond" | "milliseconds" => 1e-3,
        "s" | "sec" | "secs" | "second" | "seconds" => 1.0,
        "m" | "min" | "mins" | "minute" | "minutes" => 60.0,
        "h" | "hr" | "hrs" | "hour" | "hours" => 3_600.0,
        "d" | "day" | "days" => 86_400.0,
        _ => return None,
    })
}

/// Looks among the `others` for a column with several units for the measurements `y`. Returns the scales of the rows if
/// they are times and can be converted, and adds a note either way.
pub(super) fn scales(file: &SourceFile, others: &[String], y: &str, is_time: bool, notes: &mut Vec<String>) -> Scales {
    let mut others: Vec<String> = others.iter().take(MAX_COLUMNS).cloned().collect();
    // Of `cpu_unit` and `time_unit`, the one that names the measurement comes first.
    others.order_by_key(|name| !name.contains(y));
    let table = format::read(file, &others, &mut ImportContext::default());
    for (column, name) in others.iter().enumerate() {
        let unit = |(row, position): (usize, &u32)| {
            let cell = table.cell(row, column);
            Some((*position, cell.text().filter(|_| !cell.is_nothing() && cell.number().is_none())?.trim().to_owned()))
        };
        let units: Vec<(u32, String)> = table.positions.iter().enumerate().filter_map(unit).collect();
        let distinct: SortedSet<&str> = units.iter().map(|(_, unit)| unit.as_str()).collect();
        let lower = name.to_lowercase();
        let is_named = lower.ends_with("unit") || lower.ends_with("units") || lower == "scale";
        if distinct.len() < 2 {
            continue;
        }
        // Single letters may as well be sizes or labels.
        let is_plausible = is_named || distinct.iter().any(|unit| unit.len() > 1);
        let scales: Option<Scales> = units.iter().map(|(at, unit)| Some((*at, seconds(unit)?))).collect();
        let listed = distinct.iter().take(MAX_LISTED).map(|unit| one_line(unit)).collect::<Vec<_>>().join(", ");
        if let Some(scales) = scales.filter(|_| is_time && is_plausible) {
            notes.push(format!("{y} is converted to seconds with the column {name} ({listed})"));
            return scales;
        }
        if is_named {
            notes.push(format!(
                "the column {name} has several values ({listed}) that cannot be converted; if they are units of {y}, \
                 the fit is wrong until all rows use the same one"
            ));
        }
    }
    Scales::new()
}
