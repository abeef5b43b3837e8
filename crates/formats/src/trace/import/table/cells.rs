//! Reads the values in the rows of a table: times, tokens and errors.
//!
//! Times are the hard part, since a table rarely states their unit. A [`Clock`] holds the units, which are settled once
//! for the whole table.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use super::api_results::ApiFailures;
use super::durations::{self, CallGaps, MAX_COMPARED};
use super::event_name::EventName;
use super::map::{self, Map, StepField, TablePreset, TimeNotation};
use super::questions::Question;
use super::statuses;
use super::usage_columns::UsageColumns;
use crate::engine::Time;
use crate::problem::{Note, TimeUnit, quantity};
use crate::table::json::as_tokens;
use crate::table::timestamp::LATEST;
use crate::table::{self, CellValue, DataTable, ImportContext, SourceFile};
use crate::trace::import::mapping::parts::Mapping;
use crate::trace::import::naming;
use crate::trace::import::observations::durations::{agree, agree_in_any_unit, contradiction};
use crate::trace::import::reported_usage::ReportedUsage;
use crate::trace::ledger::{Removal, RemovedRows};
use crate::trace::model::Usage;
use crate::trace::stated::StatedUsage;

/// Message for a time that is negative or beyond [`LATEST`].
const OUT_OF_RANGE: &str = "the time is out of range";

/// A table with its map of columns.
pub(super) struct MappedTable<'a> {
    pub(super) file: &'a str,
    /// The flat rows that `table` was read from, and the names of all their columns.
    pub(super) source_file: &'a SourceFile,
    pub(super) names: &'a [String],
    pub(super) table: &'a DataTable,
    pub(super) mapping: &'a Mapping,
    pub(super) map: &'a Map,
    /// Index of the column of each field.
    pub(super) columns: BTreeMap<StepField, usize>,
    pub(super) usage_columns: &'a UsageColumns,
    pub(super) api_failures: &'a ApiFailures,
    pub(super) preset: Option<&'a TablePreset>,
    /// True for the log of an application, and false for that of a team.
    pub(super) is_application: bool,
    /// The rows of `table` that do not become steps.
    pub(super) removed: RefCell<RemovedRows>,
    pub(super) questions: RefCell<Vec<Question>>,
    /// The models whose input leaves out the cached tokens, as a row with more of those than input shows.
    pub(super) models_with_separate_cache: BTreeSet<Option<String>>,
}

/// Units and origin of the times of a table.
pub(super) struct Clock {
    units: BTreeMap<StepField, TimeNotation>,
    /// True if times count from 1970.
    pub(super) since_1970: bool,
}

impl Clock {
    /// Returns the unit of the numbers in a field, if it is a mapped time.
    pub(super) fn unit(&self, field: StepField) -> Option<TimeNotation> {
        self.units.get(&field).copied()
    }
}

/// The fault of a cell, in the words of an error message.
struct CellFault {
    field: StepField,
    message: &'static str,
    expected: &'static str,
}

/// The times in the cells of a row. An empty cell gives `None`.
#[derive(Clone, Copy)]
struct RowTimes {
    start: Option<Time>,
    end: Option<Time>,
    duration: Option<Time>,
}

impl MappedTable<'_> {
    pub(super) fn ask(&self, question: Question) {
        self.questions.borrow_mut().push(question);
    }

    /// Returns the part of a mapping that gives `field` the present column of `origin`, such as `end:ms=t`.
    pub(super) fn part(&self, field: StepField, origin: StepField) -> String {
        let unit = self.map.get(&origin).map_or("", |column| column.unit.name());
        let colon = if unit.is_empty() { "" } else { ":" };
        format!("{}{colon}{unit}={}", field.name(), self.column(origin))
    }

    pub(super) fn has(&self, field: StepField) -> bool {
        self.map.contains_key(&field)
    }

    /// Returns true if a call without a duration gets an estimate, instead of being refused.
    pub(super) fn estimates_durations(&self) -> bool {
        self.is_application || self.has(StepField::Task)
    }

    /// Records that a row does not become a step.
    pub(super) fn remove_row(&self, row: usize, reason: Removal) {
        let line = self.table.positions.get(row).map_or(0, |line| *line as usize);
        self.removed.borrow_mut().add(reason, 1, self.file, line);
    }

    /// Returns the name of the column of starts, or else of ends.
    pub(super) fn stamp_column(&self) -> &str {
        self.column(if self.has(StepField::Start) { StepField::Start } else { StepField::End })
    }

    /// Returns true if a column has the end or the duration of a step.
    pub(super) fn has_ends(&self) -> bool {
        self.has(StepField::End) || self.has(StepField::Duration)
    }

    /// Returns true if the steps have durations, but no time stamps.
    pub(super) fn lacks_stamps(&self) -> bool {
        !self.has(StepField::Start) && !self.has(StepField::End) && self.has(StepField::Duration)
    }

    /// Returns the name of the column of a field.
    pub(super) fn column(&self, field: StepField) -> &str {
        self.map.get(&field).map_or("", |column| column.name.as_str())
    }

    /// Returns the type of the error of a row.
    pub(super) fn error(&self, row: usize) -> Option<String> {
        let is_unsuccessful = is_false(self.cell(row, StepField::Success));
        error_in_cell(self.cell(row, StepField::Error))
            .or_else(|| statuses::error_in(self.cell(row, StepField::Status)))
            .or_else(|| statuses::error_in(self.cell(row, StepField::Success)))
            .or_else(|| self.api_failures.error(row).map(str::to_owned))
            .or_else(|| (is_unsuccessful || self.is_named_as_failure(row)).then(|| "error".to_owned()))
    }

    /// Returns true if the event name of a row states that a step failed, as `llm_call_failed` does.
    fn is_named_as_failure(&self, row: usize) -> bool {
        let CellValue::Text(name) = self.cell(row, StepField::Kind) else { return false };
        EventName::states_failure(name)
    }

    pub(super) fn cell(&self, row: usize, field: StepField) -> &CellValue {
        static NOTHING: CellValue = CellValue::Nothing;
        let cell = self.columns.get(&field).map_or(&NOTHING, |column| self.table.cell(row, *column));
        if is_blank(cell) { &NOTHING } else { cell }
    }

    pub(super) fn text(&self, row: usize, field: StepField) -> Option<String> {
        self.cell(row, field).text()
    }

    /// Reads further columns in a pass of their own, so that a fault in one of them cannot reject the log.
    pub(super) fn read_columns(&self, names: &[String]) -> Vec<Vec<CellValue>> {
        if names.is_empty() {
            return Vec::new();
        }
        let whole = table::read(self.source_file, names, &mut ImportContext::default());

        // The mapped table may have lost rows, such as repeated headers.
        let has_same_rows = whole.positions == self.table.positions;
        let mut columns = vec![Vec::new(); names.len()];
        for (row, position) in self.table.positions.iter().enumerate() {
            let row = if has_same_rows { row } else { whole.positions.binary_search(position).unwrap_or(usize::MAX) };
            for (index, column) in columns.iter_mut().enumerate() {
                column.push(whole.cell(row, index).clone());
            }
        }
        columns
    }

    /// Returns the text of each row in any column.
    pub(super) fn labels(&self, name: &str) -> Vec<Option<String>> {
        match self.columns.iter().find(|(field, _)| self.column(**field) == name) {
            Some((_, index)) => self.table.column(*index).iter().map(CellValue::text).collect(),
            None => self.read_columns(&[name.to_owned()])[0].iter().map(CellValue::text).collect(),
        }
    }

    pub(super) fn find_models_with_separate_cache(&self) -> BTreeSet<Option<String>> {
        let count = |row, field| self.cell(row, field).number().unwrap_or(0.0);
        let rows = (0..self.table.rows()).filter(|&row| {
            let cached = count(row, StepField::CachedTokens) + count(row, StepField::CacheWriteTokens);
            cached > 0.0 && (1.0..cached).contains(&count(row, StepField::InputTokens))
        });
        rows.map(|row| self.text(row, StepField::Model)).collect()
    }

    /// Reports an invalid cell, with its line and its column.
    pub(super) fn report_cell(
        &self,
        row: usize,
        field: StepField,
        message: &str,
        expected: &str,
        context: &mut ImportContext,
    ) {
        let line = self.table.positions.get(row).map_or(0, |line| *line as usize);
        context.bad(self.file, line, self.column(field), message, expected);
    }

    /// Settles the unit of each time column, and whether the time stamps count from 1970. Reports the guessed units.
    pub(super) fn clock(&self, context: &mut ImportContext) -> Clock {
        let mut clock = Clock { units: BTreeMap::new(), since_1970: !self.lacks_stamps() };
        let mut stamp_guesses = Vec::new();
        let mut duration_guesses = Vec::new();

        for (&field, column) in self.map.iter().filter(|(field, _)| field.is_time()) {
            let cells = self.columns.get(&field).map_or(&[][..], |index| self.table.column(*index));
            let first_number = cells.iter().find_map(CellValue::number);
            let is_duration = matches!(field, StepField::Duration | StepField::FirstChunk);
            let unit = if column.unit != TimeNotation::Unknown {
                column.unit
            } else if is_duration {
                self.unit_of_durations(field, &clock, context)
            } else {
                unit_of_stamps(first_number, &clock)
            };

            let is_guessed = column.unit == TimeNotation::Unknown && first_number.is_some();
            if is_guessed {
                let guesses = if is_duration { &mut duration_guesses } else { &mut stamp_guesses };
                guesses.push(format!("{}:{}={}", field.name(), unit.name(), column.name));
            }

            let is_first_stamp = field == StepField::Start || (field == StepField::End && !self.has(StepField::Start));
            if is_first_stamp {
                clock.since_1970 = counts_from_1970(cells, first_number, unit);
            }
            clock.units.insert(field, unit);
        }

        self.report_units(&stamp_guesses, &duration_guesses, context);
        clock
    }

    /// Tells the user which units were guessed for time stamps and for durations. Each guess has the syntax of
    /// `--columns`, such as `start:ms=timestamp`.
    fn report_units(&self, stamp_guesses: &[String], duration_guesses: &[String], context: &mut ImportContext) {
        if !stamp_guesses.is_empty() {
            let message = format!("{}: units inferred from size: --columns {}", self.file, stamp_guesses.join(","));
            context.tell(Note::new("unit-inferred", message).with_key("--columns"));
        }
        if !duration_guesses.is_empty() {
            let message =
                format!("{}: the unit of durations is assumed: --columns {}", self.file, duration_guesses.join(","));
            context.tell(Note::new("unit-assumed", message).with_key("--columns"));
        }
    }

    /// Collects the evidence for the unit of a column of durations from the first rows: the time between the starts of
    /// each agent's consecutive calls, and all numbers in the column.
    fn sample_durations(&self, field: StepField, clock: &Clock, context: &mut ImportContext) -> (CallGaps, Vec<f64>) {
        // The start and the unscaled duration of each call, by run and agent.
        let mut calls_by_agent: BTreeMap<[Option<String>; 2], Vec<(Time, f64)>> = BTreeMap::new();
        let mut numbers = Vec::new();
        for row in 0..self.table.rows().min(MAX_COMPARED) {
            let start = self.read_time(row, StepField::Start, clock, context).ok().flatten();
            let Some(duration) = self.cell(row, field).number() else { continue };
            numbers.push(duration);
            if let Some(start) = start {
                let run_and_agent = [self.text(row, StepField::Run), self.text(row, StepField::Agent)];
                calls_by_agent.entry(run_and_agent).or_default().push((start, duration));
            }
        }

        let mut gaps = CallGaps::new();
        for calls in calls_by_agent.values_mut() {
            calls.sort_by_key(|(start, _)| *start);
            for (&(start, duration), &(next_start, _)) in calls.iter().zip(calls.iter().skip(1)) {
                gaps.push(((next_start - start).as_secs(), duration));
            }
        }
        (gaps, numbers)
    }

    /// Returns the unit of a column of times to the first chunk that states none. If the unit of the durations was
    /// guessed, that guess applies here too. Otherwise the unit is seconds.
    fn unit_of_first_chunks(&self, clock: &Clock) -> TimeNotation {
        let is_guessed = self.map.get(&StepField::Duration).is_some_and(|column| column.unit == TimeNotation::Unknown);
        if is_guessed && let Some(&unit) = clock.units.get(&StepField::Duration) {
            return unit;
        }
        TimeNotation::SECONDS
    }

    /// Guesses the unit of a column of durations. It is seconds, unless each agent's calls would then overlap or be
    /// implausibly long.
    fn unit_of_durations(&self, field: StepField, clock: &Clock, context: &mut ImportContext) -> TimeNotation {
        if field == StepField::FirstChunk {
            return self.unit_of_first_chunks(clock);
        }

        let (gaps, numbers) = self.sample_durations(field, clock, context);
        // Each of the two tests gives either a unit below a second, or `None` if seconds are plausible.
        let by_overlap = durations::unit(gaps);
        let by_size = durations::unit_by_size(numbers);
        if self.has(StepField::End) && self.has(StepField::Start) {
            // The start and the end take precedence over the duration, so a doubtful unit needs no warning.
            return by_size.or(by_overlap).unwrap_or(TimeNotation::SECONDS);
        }

        // Overlaps prove a unit only if the calls are known to be those of one agent. Different agents may overlap.
        let has_agents = self.has(StepField::Agent);
        if has_agents && let Some(unit) = by_overlap {
            return unit;
        }

        let are_model_calls = self.is_application && (self.has(StepField::Model) || self.has(StepField::OutputTokens));
        if are_model_calls && let Some(unit) = by_size {
            self.warn_of_guessed_unit(field, unit, context);
            return unit;
        }

        let Some(unit) = by_overlap else { return TimeNotation::SECONDS };
        self.report_unclear_unit(field, unit, context);
        unit
    }

    /// Warns that durations are read in `unit` only because their numbers are large.
    fn warn_of_guessed_unit(&self, field: StepField, unit: TimeNotation, context: &mut ImportContext) {
        let column = self.column(field);
        context.warn(
            "unit-guessed",
            format!(
                "{}: {column} has no unit, and is read as {}, because calls of so many seconds are rare",
                self.file,
                unit.name()
            ),
        );
    }

    /// Reports an error that asks the user to choose between seconds and `smaller_unit`.
    fn report_unclear_unit(&self, field: StepField, smaller_unit: TimeNotation, context: &mut ImportContext) {
        let column = self.column(field);
        let expected = format!("--columns duration:{}={column} or duration:s={column}", smaller_unit.name());
        context.bad(self.file, 0, column, "in seconds, most calls would overlap: the unit is unclear", &expected);
        context.problems.advise("--columns");
    }

    /// Returns the time in a cell, or `None` for an empty cell. The error is a message for the user.
    pub(super) fn read_time(
        &self,
        row: usize,
        field: StepField,
        clock: &Clock,
        context: &mut ImportContext,
    ) -> Result<Option<Time>, String> {
        let cell = self.cell(row, field);
        if cell.is_nothing() {
            return Ok(None);
        }
        if let Some(instant) = cell.instant() {
            if !instant.has_zone {
                context.remark("time-zone-assumed", format!("{}: times without a zone are taken as UTC", self.file));
            }
            return Ok(Some(instant.at));
        }

        let unit = clock.units.get(&field).copied().unwrap_or(TimeNotation::SECONDS);
        let micros = if unit == TimeNotation::Unit(TimeUnit::Nanosecond)
            && let Some(nanos) = cell.whole()
        {
            // Nanoseconds since 1970 are too large to be exact in a float.
            Some(nanos / 1000)
        } else if let Some(number) = cell.number() {
            whole_micros(number * unit.micros())
        } else {
            let seconds = parse_seconds(&cell.text().unwrap_or_default(), field, clock)?;
            whole_micros(seconds * 1e6)
        };

        match micros.map(Time::from_us) {
            Some(at) if at <= LATEST => Ok(Some(at)),
            _ if field == StepField::Duration && self.has_unknown_duration(row) => Ok(None),
            _ => Err(OUT_OF_RANGE.to_owned()),
        }
    }

    /// Returns start and end of the call of a row, or `None` after a reported error.
    pub(super) fn times(&self, row: usize, clock: &Clock, context: &mut ImportContext) -> Option<(Time, Time)> {
        let times = RowTimes {
            start: self.time_or_report(row, StepField::Start, clock, context).ok()?,
            end: self.time_or_report(row, StepField::End, clock, context).ok()?,
            duration: self.time_or_report(row, StepField::Duration, clock, context).ok()?,
        };
        if times.start.or(times.end).or(times.duration).is_none()
            && let Some(other) = self.api_failures.row_with_stamp(row)
        {
            // A bad stamp is reported when its own row is read.
            let (start, _) = self.times(other, clock, &mut ImportContext::default())?;
            return Some((start, start));
        }
        let Some((start, end)) = self.derive_start_and_end(times).or_else(|| self.untimed_call(row, times)) else {
            let CellFault { field, message, expected } = self.missing_time(times);
            self.report_cell(row, field, message, expected, context);
            return None;
        };

        if end > LATEST {
            self.report_cell(row, StepField::End, OUT_OF_RANGE, "calls that end before the year 2255", context);
            return None;
        }
        if end < start {
            self.report_cell(
                row,
                StepField::End,
                "the end is before the start",
                "an end at or after the start",
                context,
            );
            return None;
        }
        Some((start, end))
    }

    /// Like `read_time`, but also reports the error to the user.
    fn time_or_report(
        &self,
        row: usize,
        field: StepField,
        clock: &Clock,
        context: &mut ImportContext,
    ) -> Result<Option<Time>, String> {
        let time = self.read_time(row, field, clock, context);
        if let Err(message) = &time {
            let example = if field == StepField::Duration { "1m30s" } else { "2026-02-25T10:00:00Z" };
            self.report_cell(row, field, message, &format!("a number, or a time as in {example}"), context);
        }
        time
    }

    /// Returns the start and the end that follow from the times of a row, or `None` if the times do not suffice.
    fn derive_start_and_end(&self, RowTimes { start, end, duration }: RowTimes) -> Option<(Time, Time)> {
        let has_only_starts = !self.has_ends();
        let has_no_times = has_only_starts && !self.has(StepField::Start);
        match (start, end, duration) {
            (Some(start), Some(end), Some(duration)) if self.is_application && refines(duration, start, end) => {
                Some((start, start + duration))
            }
            (Some(start), Some(end), _) => Some((start, end)),
            (Some(start), None, Some(duration)) => Some((start, start + duration)),
            (None, Some(end), Some(duration)) if duration <= end => Some((end - duration, end)),
            (Some(start), None, None) if has_only_starts => Some((start, start)),
            (None, None, None) if has_no_times => Some((Time::ZERO, Time::ZERO)),
            (None, None, duration) if self.lacks_stamps() => Some((Time::ZERO, duration.unwrap_or_default())),
            _ => None,
        }
    }

    /// Returns true if the duration of a row is -1, which loggers write for an unknown value.
    pub(super) fn has_unknown_duration(&self, row: usize) -> bool {
        self.is_application && self.cell(row, StepField::Duration).number() == Some(-1.0)
    }

    /// Returns the only stamp of a row as its start and its end, if the row has a bill, an error or a task.
    fn untimed_call(&self, row: usize, times: RowTimes) -> Option<(Time, Time)> {
        let is_task_of_team = !self.is_application && !self.cell(row, StepField::Task).is_nothing();
        let counts = self.has_amount(row) || self.is_bare_failure(row) || is_task_of_team;
        let stamp = times.start.or(times.end)?;
        (self.estimates_durations() && counts && times.duration.is_none()).then_some((stamp, stamp))
    }

    fn has_amount(&self, row: usize) -> bool {
        let amounts = [StepField::InputTokens, StepField::OutputTokens, StepField::TotalTokens, StepField::Cost];
        amounts.into_iter().any(|field| is_filled(self.cell(row, field)))
    }

    /// Returns true for a row with an error and nothing to bill.
    pub(super) fn is_bare_failure(&self, row: usize) -> bool {
        !self.has_amount(row) && self.error(row).is_some()
    }

    /// Explains why the times of a row do not give a start and an end.
    fn missing_time(&self, times: RowTimes) -> CellFault {
        let fault = |field, message, expected| CellFault { field, message, expected };
        if times.start.is_some() {
            fault(StepField::End, "end and duration are missing", "an end or a duration")
        } else if !self.has_ends() {
            // Each row has a single time stamp, which is kept under `Start` even if the user has mapped it to the end.
            fault(StepField::Start, "the time is missing", "the time of the call")
        } else if self.has(StepField::Start) {
            fault(StepField::Start, "the start is missing", "the start of the call")
        } else if times.end.is_none() {
            fault(StepField::End, "the end is missing", "the end of the call")
        } else if times.duration.is_some() {
            fault(StepField::Duration, "the call would start before time 0", "a duration no longer than its end")
        } else {
            fault(StepField::Duration, "the duration is missing", "the duration of the call")
        }
    }

    /// Warns of durations that disagree with start and end.
    pub(super) fn check_durations(&self, clock: &Clock, context: &mut ImportContext) {
        let Some(column) = self.map.get(&StepField::Duration) else { return };
        if !self.has(StepField::Start) || !self.has(StepField::End) {
            return;
        }

        let rows =
            (0..self.table.rows()).filter(|&row| self.duration_disagrees(row, column.unit, clock, context)).count();
        if rows > 0 {
            context.tell(contradiction(self.file, &column.name, rows));
        }
    }

    /// Returns true if a row has a start, an end and a duration that do not fit. `unit` is the stated unit of
    /// durations.
    fn duration_disagrees(&self, row: usize, unit: TimeNotation, clock: &Clock, context: &mut ImportContext) -> bool {
        let fields = [StepField::Start, StepField::End, StepField::Duration];
        let times = fields.map(|field| self.read_time(row, field, clock, context));
        let [Ok(Some(start)), Ok(Some(end)), Ok(Some(duration))] = times else { return false };

        match self.cell(row, StepField::Duration).number() {
            Some(number) if unit == TimeNotation::Unknown => !agree_in_any_unit((start, end), number),
            _ => !agree((start, end), duration),
        }
    }

    /// Returns one count of tokens, and reports it if it is not a whole number.
    fn tokens(&self, row: usize, field: StepField, context: &mut ImportContext) -> Option<u32> {
        let cell = self.cell(row, field);
        let tokens = whole_count(cell);
        if tokens.is_none() && !cell.is_nothing() {
            self.report_cell(row, field, "not a number of tokens", "a whole number up to 4294967295", context);
        }
        tokens
    }

    /// Returns true if the column of a field is named as in a provider's API: its folded name ends in `name`, and it is
    /// not an OpenTelemetry attribute.
    fn has_provider_name(&self, field: StepField, name: &str) -> bool {
        let column = map::plain(self.column(field));
        column.ends_with(name) && !column.contains("genai")
    }

    /// Returns the tokens of a row, and reports those that are not whole numbers.
    pub(super) fn usage(&self, row: usize, context: &mut ImportContext) -> Usage {
        let usage = Usage {
            input: self.tokens(row, StepField::InputTokens, context),
            output: self.tokens(row, StepField::OutputTokens, context),
            cache_read: self.tokens(row, StepField::CachedTokens, context),
            cache_write: self.tokens(row, StepField::CacheWriteTokens, context),
        };

        let reasoning = self.tokens(row, StepField::ReasoningTokens, context);
        let total = self.tokens(row, StepField::TotalTokens, context);

        // Anthropic does not include cached tokens in the input, and Google does not include thoughts in the output.
        // An input that the user has mapped to a sum of columns, such as `a+b`, is taken to be complete.
        let is_input_summed = self.column(StepField::InputTokens).contains('+');
        let has_anthropic_names = usage.cache_read.is_some()
            && self.has_provider_name(StepField::CachedTokens, "cachereadinputtokens")
            && self.has_provider_name(StepField::InputTokens, "inputtokens");
        let has_separate_cache = !self.models_with_separate_cache.is_empty()
            && self.models_with_separate_cache.contains(&self.text(row, StepField::Model));
        let excludes_cache = has_separate_cache || (has_anthropic_names && !is_input_summed);
        let excludes_reasoning =
            reasoning.is_some() && self.has_provider_name(StepField::ReasoningTokens, "thoughtstokencount");
        let reported = ReportedUsage { usage, reasoning, total, excludes_cache, excludes_reasoning };
        self.usage_columns.read(self.table, row).complete(reported)
    }

    /// Returns the cost, the total tokens and the reasoning tokens that a row states.
    pub(super) fn stated_usage(&self, row: usize) -> StatedUsage {
        // No call costs thousands of dollars, so a comma in a cost is a decimal mark.
        let cost = self.text(row, StepField::Cost);
        StatedUsage {
            cost: cost.and_then(|text| text.trim_matches(['$', ' ']).replace(',', ".").parse().ok()),
            total: whole_count(self.cell(row, StepField::TotalTokens)),
            reasoning: whole_count(self.cell(row, StepField::ReasoningTokens)),
        }
    }

    /// Returns the time from the start to the first chunk. The cell holds either that duration or the instant of
    /// arrival. An invalid cell is ignored.
    pub(super) fn first_chunk(
        &self,
        row: usize,
        clock: &Clock,
        start: Time,
        context: &mut ImportContext,
    ) -> Option<Time> {
        let time = self.read_time(row, StepField::FirstChunk, clock, context).ok().flatten()?;
        match self.cell(row, StepField::FirstChunk).instant() {
            Some(arrival) => (arrival.at >= start).then(|| arrival.at - start),
            None => Some(time),
        }
    }
}

/// Returns true if a start and an end are cut to whole seconds, and `duration` is the exact time between them.
fn refines(duration: Time, start: Time, end: Time) -> bool {
    const SECOND_US: u64 = 1_000_000;
    let are_whole = start.as_us().is_multiple_of(SECOND_US) && end.as_us().is_multiple_of(SECOND_US);
    are_whole && start <= end && duration > Time::ZERO && duration.as_us().abs_diff((end - start).as_us()) < SECOND_US
}

/// Guesses the unit of a column of time stamps from the size of its first number. If the size does not tell, an end
/// has the unit of the start, and a start is in seconds.
fn unit_of_stamps(first_number: Option<f64>, clock: &Clock) -> TimeNotation {
    let unit_of_start = clock.units.get(&StepField::Start).copied();
    first_number.and_then(TimeNotation::since_1970).or(unit_of_start).unwrap_or(TimeNotation::SECONDS)
}

/// Parses a text such as `1m30s` as seconds. The error is a message for the user.
fn parse_seconds(text: &str, field: StepField, clock: &Clock) -> Result<f64, String> {
    let seconds = quantity::duration(text);
    if !matches!(field, StepField::Start | StepField::End) {
        return seconds;
    }
    // Such a text can be a start or an end only if times count from the start of the recording.
    match seconds {
        Ok(seconds) if !clock.since_1970 => Ok(seconds),
        _ => Err(format!("{text:?} is not a time")),
    }
}

/// Returns true if a column of time stamps counts from 1970, and not from the start of the recording.
fn counts_from_1970(cells: &[CellValue], first_number: Option<f64>, unit: TimeNotation) -> bool {
    let Some(number) = first_number else { return cells.iter().any(|cell| cell.instant().is_some()) };
    let seconds = number * unit.micros() * 1e-6;
    TimeNotation::since_1970(seconds) == Some(TimeNotation::SECONDS)
}

/// Rounds microseconds. Returns `None` for a negative number.
fn whole_micros(us: f64) -> Option<u64> {
    (us >= 0.0).then(|| us.round() as u64)
}

/// Returns true for a cell with a value other than zero.
pub(super) fn is_filled(cell: &CellValue) -> bool {
    // A text that starts with a letter counts as a value, without an attempt to parse it as a number.
    let is_word = matches!(cell, CellValue::Text(text) if text.starts_with(char::is_alphabetic));
    !is_blank(cell) && (is_word || cell.number() != Some(0.0))
}

/// Returns true for a cell that is empty or has a word such as `null`.
pub(super) fn is_blank(cell: &CellValue) -> bool {
    match cell {
        // Checking the length first keeps this fast for ordinary text.
        CellValue::Text(text) => text.len() <= "undefined".len() && cell.is_word_for_nothing(),
        other => matches!(other, CellValue::Nothing),
    }
}

/// Returns a whole number of tokens or rounds.
pub(super) fn whole_count(cell: &CellValue) -> Option<u32> {
    cell.number().filter(|number| number.fract() == 0.0).and_then(as_tokens)
}

pub(super) fn is_false(cell: &CellValue) -> bool {
    match cell {
        CellValue::Text(text) if text.starts_with(char::is_alphabetic) => {
            ["false", "f", "no", "n", "fail", "failed"].iter().any(|word| text.eq_ignore_ascii_case(word))
        }
        _ => cell.number() == Some(0.0),
    }
}

/// Returns the error type in a cell, or `None` for `no`, 0, 200 and the like.
pub(super) fn error_in_cell(cell: &CellValue) -> Option<String> {
    match cell {
        CellValue::Nothing | CellValue::Time(_) => None,
        CellValue::Text(text) if text.parse::<f64>().is_err() => {
            let is_none = ["false", "f", "no", "n", "ok", "success"].contains(&&*text.to_lowercase());
            (!is_none && !is_blank(cell)).then(|| naming::error_type(text))
        }
        number => {
            let number = number.number()?;
            // HTTP status codes below 400 are not errors.
            let is_fine = number == 0.0 || (100.0..400.0).contains(&number);
            (!is_fine).then(|| number.to_string())
        }
    }
}
