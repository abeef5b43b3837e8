//! Writes down the final reading of a table, in the syntax of `--columns`.

use std::collections::BTreeSet;

use super::api_results;
use super::cells::MappedTable;
use super::layout::PAIR_END;
use super::map::{self, MappedColumn, StepField, TimeNotation};
use super::reshape::{COUNTER, FIRST, PAIR};
use super::rows::SettledTimes;
use crate::trace::import::mapping::parts::{FieldPart, Mapping};
use crate::trace::ledger::TableColumns;

/// Returns the reading of a table. `merged` names the columns whose values were copied into a mapped column.
pub(super) fn describe(
    source: &MappedTable<'_>,
    times: &SettledTimes,
    mapping: &Mapping,
    merged: &[String],
) -> TableColumns {
    let mut parts = mapping.written_row_parts();
    for (&field, column) in source.map {
        // A mapped task would turn the log of an application into that of a team.
        let is_incidental = field == StepField::Task && source.is_application;
        if column.name != PAIR_END && !is_incidental {
            parts.push(written_part(source, field, column, times, mapping));
        }
    }
    parts.extend(mapping.fields.iter().filter(|part| part.column().is_none()).map(FieldPart::written));

    TableColumns {
        file: source.file.to_owned(),
        mapping: parts.join(","),
        unused: unused_columns(source, mapping, merged),
        has_swapped_stamps: times.are_ends,
        lacks_request_ids: source.is_application && !source.has(StepField::Run),
        stamp: source.stamp_column().to_owned(),
    }
}

/// Returns a part such as `duration:ms=latency`.
fn written_part(
    source: &MappedTable<'_>,
    field: StepField,
    column: &MappedColumn,
    times: &SettledTimes,
    mapping: &Mapping,
) -> String {
    let own_part = mapping.fields.iter().find(|part| map::field_of(part).is_some_and(|(mapped, _)| mapped == field));
    if let Some(part) = own_part
        && (part.is_cumulative || part.path().is_none())
    {
        return part.written();
    }

    // Dates need no unit, and have been converted by now.
    let has_numbers = (0..source.table.rows()).any(|row| source.cell(row, field).number().is_some());
    let unit = match (times.clock.unit(field), column.unit) {
        (_, stated @ (TimeNotation::Serial | TimeNotation::Date(_))) => format!(":{}", stated.name()),
        (Some(unit), _) if has_numbers => format!(":{}", unit.name()),
        _ => String::new(),
    };

    let field = if field == StepField::Start && times.are_ends { StepField::End } else { field };
    format!("{}{unit}={}", field.name(), column.name)
}

fn unused_columns(source: &MappedTable<'_>, mapping: &Mapping, merged: &[String]) -> Vec<String> {
    let mut used: BTreeSet<&str> = source.map.values().map(|column| column.name.as_str()).collect();
    used.extend(merged.iter().map(String::as_str));
    used.extend(source.usage_columns.names());
    used.extend(api_results::outcome_columns(source.names));
    used.extend([PAIR, FIRST, COUNTER, PAIR_END]);
    for path in mapping.paths() {
        used.insert(path);
        used.extend(path.split(['|', '+']).map(str::trim));
    }

    source.names.iter().filter(|name| !name.is_empty() && !used.contains(name.as_str())).cloned().collect()
}
