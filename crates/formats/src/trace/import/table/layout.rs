//! The layout of a table: which column holds each field of a step.
//!
//! A column that the user has mapped is *explicit*, and always wins. The others come from a preset for a known table,
//! or are guessed from their names and values.

use std::collections::{BTreeMap, BTreeSet};

use super::call_ids::{CallColumns, is_response_id};
use super::cells::{is_blank, whole_count};
use super::guesses::{Guesses, is_session, unit_of_duration};
use super::lone_stamps::names_start;
use super::map::{self, Map, MappedColumn, StepField, TablePreset, TimeNotation};
use super::reshape::{COUNTER, FIRST, PAIR};
use super::usage_columns::{self, UsageColumns};
use super::{api_results, merging, outcomes, sendings, subject};
use crate::problem::plural;
use crate::table::{self, CellValue, DataTable, ImportContext, SourceFile};
use crate::trace::import::mapping::parts::Mapping;
use crate::trace::ledger::{Removal, RemovedRows};
use crate::trace::pool::StatedKind;

/// Column for the time of the last row of a call that has several.
pub(super) const PAIR_END: &str = "(end of pair)";

/// A file whose rows are flat, with the names of its columns.
pub(super) struct FlatRows<'a> {
    pub(super) file: &'a SourceFile,
    pub(super) names: &'a [String],
    /// True if the rows were produced by applying a mapping, and not read directly from the file.
    pub(super) is_reshaped: bool,
    /// True if `task=` makes the table the log of a team, instead of only naming the items of a pool.
    pub(super) task_implies_team: bool,
}

/// The columns that were read from a table, with the field that each one holds.
pub(super) struct Layout {
    pub(super) map: Map,
    /// The sorted names of the columns that were read from the file. A name's index is its column in `table`.
    pub(super) wanted: Vec<String>,
    pub(super) table: DataTable,
    pub(super) preset: Option<&'static TablePreset>,
    /// True for the log of a team, and false for that of an application.
    pub(super) is_team: bool,
    /// The rows that have left `table`.
    pub(super) removed: RemovedRows,
    /// The columns whose values were copied into a mapped column.
    pub(super) merged: Vec<String>,
    pub(super) usage_columns: UsageColumns,
    guesses: Guesses,
}

impl Layout {
    /// Reads the columns that may hold a field, and chooses among them.
    pub(super) fn new(rows: &FlatRows<'_>, mapping: &Mapping, context: &mut ImportContext) -> Layout {
        let preset = TablePreset::find(rows.names);
        let (mut map, mut guesses) = map_columns(rows, preset, mapping);
        if preset.is_none() {
            outcomes::map_columns(rows.file, rows.names, mapping, &mut map, &mut guesses);
        }

        let maps_phase = mapping.states(StepField::Phase.name());
        let should_guess_phase = guesses.has_model_or_tokens() && !maps_phase && !mapping.pairs_rows();
        let mut wanted: Vec<String> = map.values().map(|column| &column.name).chain(guesses.names()).cloned().collect();
        if should_guess_phase {
            wanted.extend(rows.names.iter().filter(|name| sendings::may_hold_phase(name)).cloned());
        }
        if mapping.pairs_rows() || mapping.counter.is_some() {
            // `reshape` and `pairs` fill these extra columns, which are not in the user's file.
            wanted.extend([PAIR, FIRST, COUNTER, PAIR_END].map(str::to_owned));
        }
        let should_find_call_ids = !mapping.pairs_rows();
        if should_find_call_ids {
            wanted.extend(rows.names.iter().filter(|name| is_response_id(name)).cloned());
        }
        let stamp_pair = if may_guess_stamps(mapping) { map::stamp_pair(rows.names) } else { None };
        wanted.extend(stamp_pair.iter().flatten().map(|column| column.name.clone()));
        wanted.extend(rows.names.iter().filter(|name| usage_columns::is_wanted(name, mapping)).cloned());
        wanted.extend(api_results::outcome_columns(rows.names).into_iter().map(str::to_owned));
        let is_batch = api_results::is_batch(rows.names);
        if is_batch {
            wanted.push(api_results::CUSTOM_ID.to_owned());
        }
        wanted.sort_unstable();
        wanted.dedup();

        let mut table = table::read_comparable(rows.file, &wanted, context);
        if let Some(column) = map.get(&StepField::Error).and_then(|error| wanted.binary_search(&error.name).ok()) {
            // A message that is too long to keep still marks a failure.
            table.replace(column, |cell| if cell.is_stand_in() { CellValue::from_text("error") } else { cell.clone() });
        }
        let table = table.without_stand_ins();
        let mut layout = Layout {
            map,
            wanted,
            table,
            preset,
            is_team: false,
            removed: RemovedRows::default(),
            merged: Vec::new(),
            usage_columns: UsageColumns::default(),
            guesses,
        };
        layout.drop_repeated_headers(&rows.file.path, context);
        layout.unmap_unusable_total();
        if let Some(pair) = stamp_pair {
            layout.map_stamp_pair(pair);
        }
        let may_be_team = mapping.stated_kind != Some(StatedKind::Requests);
        layout.is_team = preset.is_some() || mapping.is_team() || (may_be_team && layout.looks_like_team(rows));
        if layout.is_team {
            layout.guesses.choose_bill(&layout.table, &layout.wanted, &mut layout.map);
        } else {
            layout.choose_columns(should_guess_phase);
            if should_find_call_ids {
                layout.find_call_ids(mapping);
            }
            layout.merge_columns(&rows.file.path, context);
            if is_batch && !layout.is_explicit(StepField::Run) {
                let name = api_results::CUSTOM_ID.to_owned();
                layout
                    .map
                    .insert(StepField::Run, MappedColumn { name, unit: TimeNotation::Unknown, is_explicit: true });
            }
            layout.unmap_needless_event_names(mapping);
        }
        layout.unmap_second_stamp();
        layout.choose_usage_columns(mapping);
        layout
    }

    fn choose_usage_columns(&mut self, mapping: &Mapping) {
        let Some(input) = self.map.get(&StepField::InputTokens) else { return };
        let candidates = self.guesses.of(StepField::InputTokens).iter();
        let merged = candidates.filter(|column| self.merged.contains(&column.name));
        let inputs: Vec<&str> = merged.chain([input]).flat_map(|column| column.name.split(['|', '+'])).collect();
        self.usage_columns = UsageColumns::new(&self.wanted, &inputs, mapping);
    }

    /// With a stated end and a duration, another stamp is only the time of writing, unless it is named like a start.
    fn unmap_second_stamp(&mut self) {
        if self.is_explicit(StepField::End) && self.map.contains_key(&StepField::Duration) {
            self.map
                .retain(|field, column| *field != StepField::Start || column.is_explicit || names_start(&column.name));
        }
    }

    /// Maps two columns to the start and the end if they hold times, and no other column may have time stamps.
    fn map_stamp_pair(&mut self, [start, end]: [MappedColumn; 2]) {
        let fields = [StepField::Start, StepField::End];
        let mut stamps = fields.iter().flat_map(|field| self.map.get(field).into_iter().chain(self.guesses.of(*field)));
        let has_other_stamps = stamps.any(|column| column.name != start.name && column.name != end.name);
        let hold_times = [&start, &end].iter().all(|column| {
            let first = self.named_cells(&column.name).iter().find(|cell| !is_blank(cell));
            first.and_then(CellValue::text).is_some_and(|text| text.contains(|c: char| c.is_ascii_digit()))
        });
        if hold_times && !has_other_stamps {
            self.map.extend(fields.into_iter().zip([start, end]));
        }
    }

    /// Unmaps a total that was matched by its name, but holds something other than counts, such as a list of tokens.
    fn unmap_unusable_total(&mut self) {
        let field = StepField::TotalTokens;
        let has_counts = self.cells(field).iter().all(|cell| is_blank(cell) || whole_count(cell).is_some());
        let is_usable = has_counts && self.has_values(field);
        if !is_usable && !self.is_explicit(field) {
            self.map.remove(&field);
        }
    }

    /// Removes the lines that repeat the header, as in exports that were joined.
    fn drop_repeated_headers(&mut self, file: &str, context: &mut ImportContext) {
        let headers = (0..self.table.rows()).filter(|&row| self.is_header(row));
        let headers: Vec<(usize, Removal)> = headers.map(|row| (row, Removal::NotACall)).collect();
        let Some(&(first, _)) = headers.first() else { return };

        let line = self.table.positions[first];
        let lines = plural(headers.len(), "line");
        context.remark("repeated-header", format!("{file}:{line}: left out {lines} repeating the header"));
        self.remove_rows(file, headers);
    }

    /// Returns true if a row has several values, and each is the name of its column.
    fn is_header(&self, row: usize) -> bool {
        const BYTE_ORDER_MARK: char = '\u{feff}';
        let mut names = 0;
        for (column, name) in self.wanted.iter().enumerate() {
            match self.table.cell(row, column) {
                CellValue::Nothing => {}
                CellValue::Text(text) if text.trim_start_matches(BYTE_ORDER_MARK).trim() == name => names += 1,
                _ => return false,
            }
        }
        names > 1
    }

    /// Returns true if the rows seem to be the log of a team, and not that of an application.
    fn looks_like_team(&self, rows: &FlatRows<'_>) -> bool {
        let is_mapped_as_team =
            self.is_explicit(StepField::Round) || (rows.task_implies_team && self.is_explicit(StepField::Task));
        if rows.is_reshaped {
            return is_mapped_as_team;
        }
        // A log with models or tokens but no durations can only be priced, and is read as an application's.
        let may_have_duration = self.may_have(StepField::End) || self.may_have(StepField::Duration);
        let has_only_untimed_calls = self.guesses.has_model_or_tokens() && !may_have_duration;
        !has_only_untimed_calls && (is_mapped_as_team || subject::is_team(&self.table, &self.map, &self.indices()))
    }

    /// Returns true if a field has a column or a candidate for one.
    fn may_have(&self, field: StepField) -> bool {
        self.map.contains_key(&field) || !self.guesses.of(field).is_empty()
    }

    /// Settles the columns of an application's log by looking at the cells.
    fn choose_columns(&mut self, should_guess_phase: bool) {
        let Layout { map, wanted, table, guesses, .. } = self;
        // Only teams work in rounds.
        map.remove(&StepField::Round);
        guesses.choose(table, wanted, map);
        if should_guess_phase {
            sendings::map_phase(table, wanted, map);
        }
    }

    /// Maps the column that identifies a call with several rows to the id, and keeps it from serving as the request id.
    fn find_call_ids(&mut self, mapping: &Mapping) {
        let mut call_id = None;
        if let Some(run) = self.coarser_run_column() {
            self.map.retain(|_, other| other.name != run.name || other.is_explicit);
            call_id = self.map.insert(StepField::Run, run);
        }

        // In a log of events, only the end of a call has the id of the reply, so that id cannot pair the rows.
        let has_events = self.map.contains_key(&StepField::Kind) || self.map.contains_key(&StepField::Phase);
        let mut response_ids = self.wanted.iter().filter(|name| !has_events && is_response_id(name));
        if let Some(name) = response_ids.find(|name| has_repeats(self.named_cells(name))) {
            call_id = Some(MappedColumn { name: name.clone(), unit: TimeNotation::Unknown, is_explicit: false });
        }

        let is_id_settled = mapping.states(StepField::Id.name()) || self.map.contains_key(&StepField::Parent);
        if let Some(column) = call_id
            && !is_id_settled
        {
            self.map.insert(StepField::Id, column);
        }
    }

    /// Returns a better column of request ids, if the guessed one only groups the rows of single calls.
    fn coarser_run_column(&self) -> Option<MappedColumn> {
        if self.guesses.of(StepField::Run).len() < 2 {
            return None;
        }
        let has_roles = self.index(StepField::Agent) != self.index(StepField::Kind);
        let time = if self.map.contains_key(&StepField::Duration) { StepField::Duration } else { StepField::End };
        let calls = CallColumns {
            inputs: self.cells(StepField::InputTokens),
            outputs: self.cells(StepField::OutputTokens),
            times: self.cells(time),
            roles: if has_roles { self.cells(StepField::Agent) } else { &[] },
        };
        if !calls.repeat_within_calls(self.cells(StepField::Run)) {
            return None;
        }

        // A request with a single call has the same events as that call, but is still a request within its session.
        let has_phases = self.map.contains_key(&StepField::Phase);
        self.guesses.choose_run_among(&self.table, &self.wanted, |column| {
            let is_too_coarse = has_phases && is_session(column);
            !is_too_coarse && !calls.repeat_within_calls(self.named_cells(&column.name))
        })
    }

    /// Merges the columns that hold the same field.
    fn merge_columns(&mut self, file: &str, context: &mut ImportContext) {
        let Layout { map, wanted, table, guesses, merged, .. } = self;
        merged.extend(merging::qualify_requests(guesses, map, wanted, table));
        for (other, main) in merging::fill_gaps(guesses, map, wanted, table) {
            context.remark("columns-merged", format!("{file}: {other} is used in rows without {main}"));
            merged.push(other);
        }
    }

    /// Unmaps the guessed column of event names if the user has said which rows are calls, by pairing or by a filter.
    fn unmap_needless_event_names(&mut self, mapping: &Mapping) {
        let kinds: BTreeSet<String> = self.cells(StepField::Kind).iter().filter_map(CellValue::text).collect();
        let is_settled = mapping.pairs_rows() || (mapping.has_filters() && kinds.len() == 1);
        if is_settled && !self.is_explicit(StepField::Kind) {
            self.map.remove(&StepField::Kind);
        }
    }

    /// Revises the guesses after rows have been paired by the column `pair`.
    ///
    /// Before pairing, each value of that column occurred in several rows, so the column may have been mistaken for a
    /// request id. It is no reliable step id either, because a log may use a value again for a later call.
    pub(super) fn reconsider_id(&mut self, pair: &str) {
        if self.is_guessed_as(StepField::Id, pair) && !self.map.contains_key(&StepField::Parent) {
            self.map.remove(&StepField::Id);
        }

        let runs: BTreeSet<String> = self.cells(StepField::Run).iter().filter_map(CellValue::text).collect();
        let has_one_row_per_run = runs.len() == self.table.rows();
        if self.is_guessed_as(StepField::Run, pair) && has_one_row_per_run {
            self.map.remove(&StepField::Run);
            self.guesses.exclude(pair);
            let mut new_guess = self.map.clone();
            self.guesses.choose(&self.table, &self.wanted, &mut new_guess);
            if let Some(column) = new_guess.remove(&StepField::Run) {
                self.map.insert(StepField::Run, column);
            }
        }
    }

    /// Returns true if the column `name` was guessed to hold a field.
    fn is_guessed_as(&self, field: StepField, name: &str) -> bool {
        self.map.get(&field).is_some_and(|column| !column.is_explicit && column.name == name)
    }

    pub(super) fn is_explicit(&self, field: StepField) -> bool {
        self.map.get(&field).is_some_and(|column| column.is_explicit)
    }

    pub(super) fn index(&self, field: StepField) -> Option<usize> {
        self.wanted.binary_search(&self.map.get(&field)?.name).ok()
    }

    /// Returns the index of the column of each field.
    pub(super) fn indices(&self) -> BTreeMap<StepField, usize> {
        self.map.keys().filter_map(|&field| Some((field, self.index(field)?))).collect()
    }

    pub(super) fn cells(&self, field: StepField) -> &[CellValue] {
        self.index(field).map_or(&[], |column| self.table.column(column))
    }

    pub(super) fn has_values(&self, field: StepField) -> bool {
        !self.cells(field).iter().all(is_blank)
    }

    pub(super) fn cell(&self, row: usize, field: StepField) -> &CellValue {
        // A field without a column gets an index that is out of range, for which the table returns an empty cell.
        self.table.cell(row, self.index(field).unwrap_or(usize::MAX))
    }

    fn named_cells(&self, name: &str) -> &[CellValue] {
        self.wanted.binary_search_by(|wanted| wanted.as_str().cmp(name)).map_or(&[], |column| self.table.column(column))
    }

    pub(super) fn named_cell(&self, row: usize, name: &str) -> &CellValue {
        let column = self.wanted.binary_search_by(|wanted| wanted.as_str().cmp(name));
        self.table.cell(row, column.unwrap_or(usize::MAX))
    }

    /// Returns the rows in the order of the file, or backwards for an export that has its newest rows first.
    pub(super) fn oldest_first(&self) -> Vec<usize> {
        let field = if self.map.contains_key(&StepField::Start) { StepField::Start } else { StepField::End };
        let times: Vec<f64> = self.cells(field).iter().filter_map(sortable_time).collect();
        let falls = times.windows(2).filter(|pair| pair[1] < pair[0]).count();
        let rises = times.windows(2).filter(|pair| pair[1] > pair[0]).count();

        let mut rows: Vec<usize> = (0..self.table.rows()).collect();
        if falls > rises {
            rows.reverse();
        }
        rows
    }

    /// Removes some rows of `file`, each for its reason.
    pub(super) fn remove_rows(&mut self, file: &str, rows: Vec<(usize, Removal)>) {
        let mut lines = Vec::with_capacity(rows.len());
        for (row, reason) in rows {
            let line = self.table.positions[row];
            self.removed.add(reason, 1, file, line as usize);
            lines.push(line);
        }
        lines.sort_unstable();
        self.table.remove_lines(&lines);
    }
}

fn may_guess_stamps(mapping: &Mapping) -> bool {
    let mut mapped = mapping.fields.iter().filter_map(map::field_of);
    !mapped.any(|(field, _)| matches!(field, StepField::Start | StepField::End | StepField::Duration))
}

/// Returns true if a column has several values, of which some repeat.
fn has_repeats(cells: &[CellValue]) -> bool {
    let filled = cells.iter().filter(|cell| !is_blank(cell));
    let distinct: BTreeSet<String> = filled.clone().filter_map(CellValue::text).collect();
    distinct.len() > 1 && distinct.len() < filled.count()
}

/// Returns the seconds of an instant, or else the number in a cell.
fn sortable_time(cell: &CellValue) -> Option<f64> {
    cell.instant().map(|instant| instant.at.as_secs()).or_else(|| cell.number())
}

/// Maps fields to columns by their names and by the user's parts. Also returns the candidates for the other fields.
fn map_columns(rows: &FlatRows<'_>, preset: Option<&TablePreset>, mapping: &Mapping) -> (Map, Guesses) {
    let names = rows.names;
    let mut map = preset.map_or_else(|| map::match_names(names), |preset| preset.map(names));
    let is_fixed = preset.is_some() || mapping.is_team();
    let mut guesses = if is_fixed { Guesses::default() } else { Guesses::new(names, &map) };
    guesses.exclude_false_ends();
    guesses.exclude_times_between_tokens();

    for part in &mapping.fields {
        let Some((field, mut unit)) = map::field_of(part) else { continue };
        guesses.forget(field);
        let Some(name) = part.column() else {
            map.remove(&field);
            continue;
        };

        // A column that holds another field may also serve as the run id. It then does not identify a call, or all calls
        // of a run would count as copies of one.
        if field == StepField::Run {
            map.retain(|field, other| *field != StepField::Id || other.name != name || other.is_explicit);
        } else if field != StepField::Clock {
            guesses.exclude(&name);
            map.retain(|_, other| other.name != name || other.is_explicit);
        }
        if field == StepField::Duration && unit == TimeNotation::Unknown {
            unit = unit_of_duration(&name, names);
        }
        map.insert(field, MappedColumn { name, unit, is_explicit: true });
    }
    if preset.is_none() {
        map_lone_total(names, &guesses, mapping, &mut map);
    }
    (map, guesses)
}

/// Maps a column such as `tokens` or `tokens_used` to the total, if no column has the input or the output.
fn map_lone_total(names: &[String], guesses: &Guesses, mapping: &Mapping, map: &mut Map) {
    let parts = [StepField::InputTokens, StepField::OutputTokens];
    let has_parts = parts.iter().any(|field| map.contains_key(field) || !guesses.of(*field).is_empty());
    if has_parts || mapping.states(StepField::TotalTokens.name()) {
        return;
    }

    if let Some(name) = map::lone_total(names)
        && map.values().all(|column| column.name != *name)
    {
        map.insert(
            StepField::TotalTokens,
            MappedColumn { name: name.clone(), unit: TimeNotation::Unknown, is_explicit: false },
        );
    }
}
