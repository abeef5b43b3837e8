//! Converts starts and ends whose notation can only be understood from the whole column.
//!
//! These are local dates (is `03/04` in March or April?), times of day without a date, and the *serial dates* of
//! spreadsheets, which count days since 1900.

use std::collections::BTreeMap;
use std::ops::Range;

use super::durations::SHORTEST_MEDIAN_CALL;
use super::map::{Map, StepField, TimeNotation};
use crate::engine::Time;
use crate::problem::{Note, TimeUnit};
use crate::scaling::stats::lower_median;
use crate::table::local_time::{self, DAY, DateOrder};
use crate::table::timestamp::Instant;
use crate::table::{CellValue, DataTable, ImportContext};

/// Serial numbers of the years 2000 to 2099.
const SERIAL_DATES: Range<f64> = 36_526.0..73_051.0;
/// Fields that hold a point in time.
const INSTANTS: [StepField; 2] = [StepField::Start, StepField::End];

/// The time columns of a table, which are rewritten in place.
pub(super) struct DateColumns<'a> {
    pub(super) file: &'a str,
    pub(super) table: &'a mut DataTable,
    pub(super) map: &'a mut Map,
    pub(super) columns: &'a BTreeMap<StepField, usize>,
}

impl DateColumns<'_> {
    fn instant_columns(&self) -> Vec<usize> {
        INSTANTS.iter().filter_map(|field| self.columns.get(field).copied()).collect()
    }

    fn cells(&self, field: StepField) -> &[CellValue] {
        self.columns.get(&field).map_or(&[], |&column| self.table.column(column))
    }

    /// Returns the notation that the user or a column name states for the start or the end.
    fn stated_unit(&self) -> Option<TimeNotation> {
        INSTANTS.iter().filter_map(|field| Some(self.map.get(field)?.unit)).find(|unit| *unit != TimeNotation::Unknown)
    }

    /// Returns the command-line option with which the user can state this notation.
    fn columns_option(&self, unit: TimeNotation) -> String {
        let first = INSTANTS.iter().find_map(|field| Some((field.name(), self.map.get(field)?.name.as_str())));
        let (field, column) = first.unwrap_or_default();
        let value = format!("{field}:{}={column}", unit.name());
        if column.contains([' ', '(']) { format!("--columns {value:?}") } else { format!("--columns {value}") }
    }

    /// Converts local dates and times of day. Returns false after reporting an ambiguous date or an unknown zone.
    pub(super) fn convert_texts(&mut self, context: &mut ImportContext) -> bool {
        // Stamps that also name the runs keep their text.
        let stamps_name_runs =
            self.columns.get(&StepField::Run).is_some_and(|run| self.instant_columns().contains(run));
        let mut lacks_zone = false;
        if !stamps_name_runs {
            lacks_zone = self.convert_cells(CellValue::instant);
        }
        let Some(order) = self.date_order(context) else { return false };
        lacks_zone |= self.convert_cells(|cell| local_time::parse(local_text(cell)?, order));
        if lacks_zone {
            context.remark("time-zone-assumed", format!("{}: times without a zone are taken as UTC", self.file));
        }

        self.convert_times_of_day(order, context);
        self.has_known_zones(order, context)
    }

    /// Returns false after reporting a column in which no time could be read, because the name of its zone is unknown.
    fn has_known_zones(&self, order: DateOrder, context: &mut ImportContext) -> bool {
        for field in INSTANTS {
            let cells = self.cells(field);
            let mut texts =
                cells.iter().zip(&self.table.positions).filter_map(|(cell, line)| Some((local_text(cell)?, line)));
            if !cells.iter().any(|cell| matches!(cell, CellValue::Time(_)))
                && let Some((text, &line)) = texts.next()
                && let Some(zone) = local_time::unknown_zone(text, order)
            {
                let column = self.map.get(&field).map_or("", |column| column.name.as_str());
                let message = format!("the time zone {zone:?} in {text:?} is unknown");
                context.bad(self.file, line as usize, column, message, "an offset such as +02:00 in its place, or UTC");
                return false;
            }
        }
        true
    }

    /// Replaces the cells that can be parsed with their times. Returns true if any such time has no zone.
    fn convert_cells(&mut self, parse: impl Fn(&CellValue) -> Option<Instant>) -> bool {
        let mut lacks_zone = false;
        for column in self.instant_columns() {
            for row in 0..self.table.rows() {
                if let Some(instant) = parse(self.table.cell(row, column)) {
                    lacks_zone |= !instant.has_zone;
                    self.table.set(row, column, CellValue::Time(instant.at));
                }
            }
        }
        lacks_zone
    }

    /// Returns the stated order of day and month, or else the order that makes more dates valid. Returns `None`
    /// after reporting that the order is ambiguous.
    fn date_order(&self, context: &mut ImportContext) -> Option<DateOrder> {
        if let Some(TimeNotation::Date(order)) = self.stated_unit() {
            return Some(order);
        }

        let mut fields = INSTANTS.to_vec();
        if self.has_times_of_day() {
            fields.push(StepField::Date);
        }

        let mut valid_day_first = 0_usize;
        let mut valid_month_first = 0_usize;
        // The line and the text of the first date that depends on the order.
        let mut first_ambiguous = None;
        for field in fields {
            for (cell, &line) in self.cells(field).iter().zip(&self.table.positions) {
                let Some(text) = local_text(cell) else { continue };
                let day_first = local_time::parse(text, DateOrder::DayFirst);
                let month_first = local_time::parse(text, DateOrder::MonthFirst);
                if day_first.is_some() {
                    valid_day_first += 1;
                }
                if month_first.is_some() {
                    valid_month_first += 1;
                }
                if day_first != month_first {
                    first_ambiguous.get_or_insert((line as usize, text));
                }
            }
        }

        if valid_day_first == valid_month_first
            && let Some((line, text)) = first_ambiguous
        {
            self.report_ambiguous_date(line, text, context);
            return None;
        }
        Some(if valid_day_first > valid_month_first { DateOrder::DayFirst } else { DateOrder::MonthFirst })
    }

    fn report_ambiguous_date(&self, line: usize, text: &str, context: &mut ImportContext) {
        let day = self.columns_option(TimeNotation::Date(DateOrder::DayFirst));
        let month = self.columns_option(TimeNotation::Date(DateOrder::MonthFirst));
        let message = format!("day and month are ambiguous in dates such as {text:?}");
        context.bad(self.file, line, "", message, &format!("{day} (day first) or {month} (month first)"));
        context.problems.advise("--columns");
    }

    fn has_times_of_day(&self) -> bool {
        let mut first_cells =
            INSTANTS.iter().filter_map(|field| self.cells(*field).iter().find(|cell| !cell.is_nothing()));
        first_cells.any(|cell| seconds_of_day(cell).is_some())
    }

    /// Returns the day in the date column of a row, and reports a cell that is not a date.
    fn date(&self, row: usize, order: DateOrder, context: &mut ImportContext) -> Option<Time> {
        let cell = self.cells(StepField::Date).get(row).filter(|cell| !cell.is_nothing())?;
        let date = match cell.number() {
            Some(serial) => local_time::from_serial(serial),
            None => cell.text().and_then(|text| local_time::parse(&text, order)).map(|instant| instant.at),
        };

        if date.is_none() && !self.table.is_total(row) {
            let line = self.table.positions.get(row).map_or(0, |line| *line as usize);
            context.bad(self.file, line, "date", "not a date", "a date such as 2026-03-14");
        }
        date
    }

    /// Converts times of day to seconds. The day comes from the date column, or else from the previous time. A time
    /// more than half a day before the previous one belongs to the next day: 00:05 after 23:55 is ten minutes later.
    fn convert_times_of_day(&mut self, order: DateOrder, context: &mut ImportContext) {
        if !self.has_times_of_day() {
            return;
        }

        let instant_columns = self.instant_columns();
        let mut previous_row_time = None;
        let mut has_passed_midnight = false;
        for row in 0..self.table.rows() {
            let date = self.date(row, order, context);

            // The latest known time in seconds, near which the next time of day is placed.
            let mut reference = date.map(Time::as_secs).or(previous_row_time).unwrap_or(0.0);
            for (position, &column) in instant_columns.iter().enumerate() {
                let is_first_column = position == 0;
                let cell = self.table.cell(row, column);
                if let Some(seconds) = seconds_of_day(cell) {
                    let may_go_back = has_passed_midnight && date.is_none() && is_first_column;
                    let placed = place_time_of_day(seconds, reference, may_go_back);
                    has_passed_midnight |= placed.is_on_next_day;
                    reference = placed.seconds;
                    self.table.set(row, column, CellValue::Number(reference));
                } else if let Some(instant) = cell.instant() {
                    reference = instant.at.as_secs();
                }

                if is_first_column {
                    previous_row_time = Some(reference);
                }
            }
        }

        for (_, column) in self.map.iter_mut().filter(|(field, _)| INSTANTS.contains(field)) {
            column.unit = TimeNotation::SECONDS;
        }
        let midnight_note = if has_passed_midnight { " that pass midnight" } else { "" };
        context.remark(
            "times-of-day",
            format!("{}: clock times are read as times of day (h:mm or h:mm:ss){midnight_note}", self.file),
        );
    }

    /// Converts serial dates. Numbers are taken for serial dates if the user says so, or if they lie in `SERIAL_DATES`
    /// and are too close together to be seconds.
    pub(super) fn convert_serials(&mut self, context: &mut ImportContext) {
        let are_serials = match self.stated_unit() {
            Some(unit) => unit == TimeNotation::Serial,
            None => self.detect_serials(context),
        };
        if !are_serials {
            return;
        }

        for column in self.instant_columns() {
            self.table.replace(column, |cell| match cell.number().and_then(local_time::from_serial) {
                Some(time) => CellValue::Time(time),
                None => cell.clone(),
            });
        }
        self.assume_durations_in_days(context);
    }

    /// Returns true if the times look like serial dates. Whenever they are in the range of serial dates, a note tells
    /// the user how to choose the other reading.
    fn detect_serials(&self, context: &mut ImportContext) -> bool {
        let Some(interval) = self.typical_interval() else { return false };
        if interval >= SHORTEST_MEDIAN_CALL {
            let columns_option = self.columns_option(TimeNotation::Serial);
            let message = format!("{}: if the times are spreadsheet dates, use {columns_option}", self.file);
            context.tell(Note::new("maybe-spreadsheet-dates", message).with_key("--columns"));
            return false;
        }

        let columns_option = self.columns_option(TimeNotation::SECONDS);
        let message = format!("{}: times are read as spreadsheet dates; for seconds use {columns_option}", self.file);
        context.tell(Note::new("spreadsheet-dates", message).with_key("--columns"));
        true
    }

    /// Reads tiny durations without a unit as days, because the difference of two serial dates is a fraction of a day.
    fn assume_durations_in_days(&mut self, context: &mut ImportContext) {
        let durations = self.cells(StepField::Duration).iter().filter_map(CellValue::number).collect();
        let are_tiny = median_of_positive(durations).is_some_and(|median| median < SHORTEST_MEDIAN_CALL);
        if let Some(column) = self.map.get_mut(&StepField::Duration)
            && column.unit == TimeNotation::Unknown
            && are_tiny
        {
            column.unit = TimeNotation::Unit(TimeUnit::Day);
            let message =
                format!("{}: the unit of durations is assumed: --columns duration:d={}", self.file, column.name);
            context.tell(Note::new("unit-assumed", message).with_key("--columns"));
        }
    }

    /// Returns the median length of a call, or else the median gap between times. Returns `None` unless all times are
    /// in the range of serial dates.
    fn typical_interval(&self) -> Option<f64> {
        let [starts, ends] = INSTANTS.map(|field| self.cells(field));
        let mut serials = Vec::new();
        for cell in starts.iter().chain(ends).filter(|cell| !cell.is_nothing() && !cell.is_word_for_nothing()) {
            match cell.number() {
                Some(number) if SERIAL_DATES.contains(&number) => serials.push(number),
                _ => return None,
            }
        }
        serials.sort_by(f64::total_cmp);

        let lengths = starts.iter().zip(ends).filter_map(|(start, end)| Some(end.number()? - start.number()?));
        let gaps = serials.iter().zip(serials.iter().skip(1)).map(|(earlier, later)| later - earlier);
        median_of_positive(lengths.collect()).or_else(|| median_of_positive(gaps.collect()))
    }
}

/// A time of day that has been assigned to a day.
struct PlacedTime {
    /// The time in seconds, with the same origin as the reference time.
    seconds: f64,
    /// True if the time is on the day after the reference time.
    is_on_next_day: bool,
}

/// Assigns a time of day to the day of the `reference` time, or to the next day if it would be more than half a day
/// earlier. With `may_go_back`, a time more than half a day later goes to the previous day. That is needed in a table
/// sorted by agent, where the next agent's rows may be before midnight again.
fn place_time_of_day(since_midnight: f64, reference: f64, may_go_back: bool) -> PlacedTime {
    let on_same_day = (reference / DAY).floor() * DAY + since_midnight;
    if on_same_day < reference - DAY / 2.0 {
        return PlacedTime { seconds: on_same_day + DAY, is_on_next_day: true };
    }
    let has_previous_day = on_same_day >= DAY;
    let goes_back = may_go_back && has_previous_day && on_same_day > reference + DAY / 2.0;
    PlacedTime { seconds: if goes_back { on_same_day - DAY } else { on_same_day }, is_on_next_day: false }
}

/// Returns the text of a cell that is neither a number nor an ISO 8601 time.
fn local_text(cell: &CellValue) -> Option<&str> {
    let CellValue::Text(text) = cell else { return None };
    (text.parse::<f64>().is_err() && cell.instant().is_none()).then_some(text)
}

/// Returns the seconds since midnight for a cell with a time of day, after subtracting the offset of its zone.
fn seconds_of_day(cell: &CellValue) -> Option<f64> {
    let CellValue::Text(text) = cell else { return None };
    local_time::seconds_of_day(text)
}

/// Returns the median of the positive values.
fn median_of_positive(mut values: Vec<f64>) -> Option<f64> {
    values.retain(|value| *value > 0.0);
    lower_median(&mut values)
}
