//! Guesses the columns of home-made logs, which may be nested, have unusual names, or offer several columns for one
//! field.
//!
//! There are two stages. [`Guesses::new`] collects the candidates for each field from the names of the columns alone.
//! [`Guesses::choose`] then looks at the cells, and picks one candidate per field. Names are compared *folded*: in
//! lower case and without separators, as in `requestid`.

use std::collections::{BTreeMap, BTreeSet};

use super::cells::{is_blank, is_filled};
use super::event_name::EventName;
use super::map::{self, Map, MappedColumn, StepField, TimeNotation};
use crate::problem::TimeUnit;
use crate::table::{CellValue, DataTable, units};
use crate::team::model_name;
use crate::trace::import::spans::dialects::SpanField;
use crate::trace::import::spans::key_words::{has_any, names_cost, names_model, token_field, words};

/// Number of rows that are examined to choose a column.
const MAX_EXAMINED: usize = 2000;
/// Number of candidates that are kept for a field.
const MAX_CANDIDATES: usize = 8;
/// A column with more distinct values than this does not hold the roles of agents.
const MAX_ROLES: usize = 50;
/// Longest name of a role, in bytes.
const MAX_ROLE_LENGTH: usize = 60;
/// Shortest id that looks generated, in bytes.
const MIN_GENERATED_ID: usize = 8;
/// Shortest key inside a nested object that can match a listed name of `Success`, `Agent` or `Model`. For example,
/// `cache.ok` does not tell whether the call succeeded.
const MIN_NESTED_NAME: usize = 5;
/// Rank of a column that is recognized by the words of its name. Listed names have lower ranks, which are preferred.
const RANK_BY_WORDS: usize = 100;
/// Rank of a column that is recognized by its words, but probably describes something other than the model call.
const RANK_DOUBTFUL: usize = 200;
/// Names of ids that outlive a request.
const SESSION_NAMES: &str = "sessionid session conversationid threadid chatid experiment experimentid";
/// Words in the names of ids that a program may use again in a later request.
const REUSABLE_ID_WORDS: &str = "task turn question query";
/// Words in the names of durations that measure something other than the model call.
const OTHER_WORK_WORDS: &str = "retrieval retrieve search embed embedding rerank tool db";
/// Column names that are tried after the common names of each field, the best first. They are folded, and also match
/// the last part of a nested name.
const EXTRA_NAMES: [(StepField, &str); 12] = [
    (
        StepField::Run,
        "requestid reqid correlationid invocationid executionid workflowid workflowrunid pipelineid jobid queryid turnid \
         questionid taskid conversationid threadid chatid",
    ),
    (
        StepField::Agent,
        "agentrole agenttype node nodename stage stagename step stepname purpose role caller component phase task taskname \
         tasktype operation op name spanname function feature module label tag promptname calltype endpoint",
    ),
    (
        StepField::Kind,
        "eventtype event eventname type kind spantype spankind runtype steptype recordtype calltype action operation name msg",
    ),
    (
        StepField::Start,
        "started began when starttimeutc startts tsstart tstart loggedat calledat recordedat created eventtime at",
    ),
    (StepField::End, "ended finished endts tsend tend"),
    // The empty list makes `listed_meanings` try the common names of the field.
    (StepField::Tool, ""),
    (StepField::FirstChunk, ""),
    (StepField::Success, "success ok succeeded"),
    (StepField::Tier, "servicetier"),
    (StepField::Provider, "provider llmprovider customllmprovider"),
    (StepField::Model, "deployment deploymentname engine llm modelslug modelpermaslug modelversion"),
    (StepField::CacheHit, "cachehit cached fromcache iscached"),
];
/// Each count of tokens, with the field by which the span importer knows it.
const TOKEN_FIELDS: [(StepField, SpanField); 8] = [
    (StepField::InputTokens, SpanField::Input),
    (StepField::OutputTokens, SpanField::Output),
    (StepField::CachedTokens, SpanField::CacheRead),
    (StepField::CacheWriteTokens, SpanField::CacheWrite),
    (StepField::ReasoningTokens, SpanField::Reasoning),
    (StepField::TotalTokens, SpanField::Total),
    (StepField::AudioInputTokens, SpanField::AudioInput),
    (StepField::AudioOutputTokens, SpanField::AudioOutput),
];

/// A field that a column may hold, judging by the column's name.
struct Meaning {
    field: StepField,
    /// How well the name fits the field; lower is better.
    rank: usize,
    unit: TimeNotation,
}

/// A candidate for a field, with the two keys by which candidates are sorted.
struct RankedColumn {
    column: MappedColumn,
    /// The first sort key: zero for a column that is already matched to the field. Any other column has the number of
    /// parts in its name, so that `model` comes before `judge.model`.
    depth: usize,
    /// The rank of the column's `Meaning`.
    rank: usize,
}

/// The columns that may hold each field, the likeliest first.
#[derive(Default)]
pub(super) struct Guesses(BTreeMap<StepField, Vec<MappedColumn>>);

impl Guesses {
    /// Finds the candidates for each field among the column `names`. A column that `map` has already matched comes
    /// first.
    pub(super) fn new(names: &[String], map: &Map) -> Guesses {
        let mut ranked: BTreeMap<StepField, Vec<RankedColumn>> = BTreeMap::new();
        let has_run = map.get(&StepField::Run).is_some_and(|column| !is_session(column));

        for name in names {
            let matched = map.iter().find(|(_, column)| column.name == *name).map(|(field, _)| *field);
            for Meaning { field, rank, unit } in meanings(name) {
                let is_taken = matched.is_some_and(|matched| !may_also_hold(matched, field, has_run));
                if is_taken || map::is_minimum(name, unit, names) {
                    continue;
                }
                let column = MappedColumn { name: name.clone(), unit, is_explicit: false };
                let depth = if matched == Some(field) { 0 } else { 1 + name.matches('.').count() };
                ranked.entry(field).or_default().push(RankedColumn { column, depth, rank });
            }
        }

        let mut best = BTreeMap::new();
        for (field, mut columns) in ranked {
            columns.sort_by_key(|ranked| (ranked.depth, ranked.rank));
            best.insert(field, columns.into_iter().take(MAX_CANDIDATES).map(|ranked| ranked.column).collect());
        }
        Guesses(best)
    }

    /// Removes the candidates of a field that the user has mapped.
    pub(super) fn forget(&mut self, field: StepField) {
        self.0.remove(&field);
    }

    /// Removes a column that the user has mapped from the candidates of all fields.
    pub(super) fn exclude(&mut self, column: &str) {
        for candidates in self.0.values_mut() {
            candidates.retain(|candidate| candidate.name != column);
        }
    }

    /// Removes the ends that match only because folding joins their words: `t_send` is folded like `ts_end`.
    pub(super) fn exclude_false_ends(&mut self) {
        if let Some(ends) = self.0.get_mut(&StepField::End) {
            ends.retain(|column| !has_any(&words(column.name.rsplit('.').next().unwrap_or_default()), "send"));
        }
    }

    /// Removes the durations that are the time between two tokens of a reply, such as `inter_token_latency`.
    pub(super) fn exclude_times_between_tokens(&mut self) {
        if let Some(durations) = self.0.get_mut(&StepField::Duration) {
            durations.retain(|column| !names_time_between_tokens(&column.name));
        }
    }

    /// Returns the candidates for a field, the likeliest first.
    pub(super) fn of(&self, field: StepField) -> &[MappedColumn] {
        self.0.get(&field).map_or(&[], Vec::as_slice)
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &String> {
        self.0.values().flatten().map(|column| &column.name)
    }

    /// Returns true if a column names a model, counts tokens, or has the time to the first token.
    pub(super) fn has_model_or_tokens(&self) -> bool {
        [
            StepField::Model,
            StepField::InputTokens,
            StepField::OutputTokens,
            StepField::TotalTokens,
            StepField::FirstChunk,
        ]
        .iter()
        .any(|field| !self.of(*field).is_empty())
    }

    /// Returns true if the columns show calls that can be priced, even without their durations.
    pub(super) fn can_price(&self) -> bool {
        map::can_price(|field| !self.of(field).is_empty())
    }

    /// Chooses a column for each field by looking at the cells of its candidates, and stores it in `map`. `names`
    /// holds the sorted names of the columns of the table.
    pub(super) fn choose(&self, table: &DataTable, names: &[String], map: &mut Map) {
        let table = NamedTable { table, names };
        let rows = self.rows_of_calls(table);

        for (&field, columns) in &self.0 {
            if let Some(column) = choose_column(field, columns, map.get(&field), table, &rows) {
                // The column of event names may hold another field too.
                if field != StepField::Kind {
                    map.retain(|_, other| other.name != column.name || other.is_explicit);
                }
                map.insert(field, column.clone());
            }
        }

        // A column such as `finish` may hold the reason why a reply ended.
        let is_word = |column: &MappedColumn| {
            table
                .first_value(column)
                .and_then(CellValue::text)
                .is_some_and(|text| text.chars().all(char::is_alphabetic))
        };
        map.retain(|field, column| *field != StepField::End || column.is_explicit || !is_word(column));
        remap_tool_to_agent(table, map);
        remap_end_to_duration(table, map);
    }

    /// Adds the columns of tokens, the model and the cost to the map of a team, which gets no other guessed columns.
    pub(super) fn choose_bill(&self, table: &DataTable, names: &[String], map: &mut Map) {
        let table = NamedTable { table, names };
        for field in TOKEN_FIELDS.map(|(field, _)| field).into_iter().chain([StepField::Model, StepField::Cost]) {
            if let Some(column) = self.of(field).iter().find(|column| first_value_fits(field, table.cells(column))) {
                map.entry(field).or_insert_with(|| column.clone());
            }
        }
    }

    /// Chooses the column of request ids among the usable candidates with a listed name. Returns `None` unless the ids
    /// of that column repeat.
    pub(super) fn choose_run_among(
        &self,
        table: &DataTable,
        names: &[String],
        is_usable: impl Fn(&MappedColumn) -> bool,
    ) -> Option<MappedColumn> {
        let table = NamedTable { table, names };
        let candidates = self.of(StepField::Run).iter();
        let usable: Vec<MappedColumn> =
            candidates.filter(|column| is_known_id(column) && is_usable(column)).cloned().collect();
        let mut samples = table.sample(&usable, &self.rows_of_calls(table));
        samples.retain(|sample| groups_calls(&sample.texts));
        choose_request_column(&samples).cloned()
    }

    /// Returns the rows to examine: those with input tokens, else with output tokens, else with a model, else any.
    fn rows_of_calls(&self, table: NamedTable<'_>) -> Vec<usize> {
        let all_rows = 0..table.table.rows();
        for field in [StepField::InputTokens, StepField::OutputTokens, StepField::Model] {
            let filled =
                all_rows.clone().filter(|&row| self.of(field).iter().any(|column| table.has_value(column, row)));
            let rows: Vec<usize> = filled.take(MAX_EXAMINED).collect();
            if !rows.is_empty() {
                return rows;
            }
        }
        all_rows.take(MAX_EXAMINED).collect()
    }
}

/// A table with the sorted names of its columns.
#[derive(Clone, Copy)]
struct NamedTable<'a> {
    table: &'a DataTable,
    names: &'a [String],
}

impl<'a> NamedTable<'a> {
    fn cells(self, column: &MappedColumn) -> &'a [CellValue] {
        self.names.binary_search(&column.name).map_or(&[], |at| self.table.column(at))
    }

    fn has_value(self, column: &MappedColumn, row: usize) -> bool {
        self.cells(column).get(row).is_some_and(is_filled)
    }

    fn first_value(self, column: &MappedColumn) -> Option<&'a CellValue> {
        self.cells(column).iter().find(|cell| is_filled(cell))
    }

    /// Returns true if a column has a value in at least half of `rows`.
    fn is_mostly_filled(self, column: &MappedColumn, rows: &[usize]) -> bool {
        let cells = self.cells(column);
        2 * rows.iter().filter(|&&row| cells.get(row).is_some_and(is_filled)).count() >= rows.len()
    }

    /// Returns the mostly filled columns, each with its texts in `rows`.
    fn sample<'c>(self, columns: &'c [MappedColumn], rows: &[usize]) -> Vec<ColumnSample<'c>> {
        let filled = columns.iter().filter(|column| self.is_mostly_filled(column, rows));
        filled.map(|column| ColumnSample { column, texts: self.texts(column, rows) }).collect()
    }

    /// Returns the texts of the filled cells of a column in some rows.
    fn texts(self, column: &MappedColumn, rows: &[usize]) -> Vec<String> {
        let cells = self.cells(column);
        let filled = rows.iter().filter_map(|row| cells.get(*row)).filter(|cell| is_filled(cell));
        filled.filter_map(CellValue::text).collect()
    }
}

/// Returns true if a column that was matched to one field by its name is also a candidate for `field`. `has_run` is
/// true if another column already holds the request ids.
fn may_also_hold(matched: StepField, field: StepField, has_run: bool) -> bool {
    match matched {
        // An id column may hold request ids, and a task column may hold request ids or roles.
        StepField::Id | StepField::Date => true,
        StepField::Task => field != StepField::Run || !has_run,
        _ => matched == field,
    }
}

/// Chooses the column of a field among its candidates, judging by their cells in `rows`. `matched` is the field's
/// current column, which stays if the result is `None`.
fn choose_column<'a>(
    field: StepField,
    columns: &'a [MappedColumn],
    matched: Option<&MappedColumn>,
    table: NamedTable<'_>,
    rows: &[usize],
) -> Option<&'a MappedColumn> {
    match field {
        StepField::Run => return choose_request_column(&table.sample(columns, rows)),
        StepField::Agent => return choose_agent_column(&table.sample(columns, rows)),
        StepField::Kind => return columns.iter().find(|column| names_events(table.cells(column))),
        StepField::Model => {
            // If no column stands out by its public model names, the general rules below decide.
            if let Some(column) = choose_model_column(&table.sample(columns, rows)) {
                return Some(column);
            }
        }
        _ => {}
    }

    match matched {
        Some(matched) => choose_replacement(field, columns, matched, table, rows),
        None => choose_first_plausible(field, columns, table, rows),
    }
}

/// Returns the first column whose values suit `field`, preferring a mostly filled column.
fn choose_first_plausible<'a>(
    field: StepField,
    columns: &'a [MappedColumn],
    table: NamedTable<'_>,
    rows: &[usize],
) -> Option<&'a MappedColumn> {
    let mut plausible = columns.iter().filter(|column| first_value_fits(field, table.cells(column)));
    plausible.clone().find(|column| table.is_mostly_filled(column, rows)).or_else(|| plausible.next())
}

/// Returns the column that replaces `matched`, which was matched by name. Only the first mostly filled candidate is
/// considered, and only for times, the model, and input or output tokens.
fn choose_replacement<'a>(
    field: StepField,
    columns: &'a [MappedColumn],
    matched: &MappedColumn,
    table: NamedTable<'_>,
    rows: &[usize],
) -> Option<&'a MappedColumn> {
    let first_filled = || columns.iter().find(|column| table.is_mostly_filled(column, rows));
    match field {
        StepField::Start | StepField::End | StepField::Duration | StepField::Model => {
            first_filled().filter(|column| first_value_fits(field, table.cells(column)))
        }
        // If there is also a column that counts tokens, a column such as `prompt_length` counts characters.
        StepField::InputTokens | StepField::OutputTokens if token_field(&matched.name).is_none() => first_filled(),
        _ => None,
    }
}

/// Treats the tool column as the agent column if every row is a model call and has a name there. The name is then that
/// of the function that called the model.
fn remap_tool_to_agent(table: NamedTable<'_>, map: &mut Map) {
    let Some(tool) = map.get(&StepField::Tool) else { return };
    let has_model = map.contains_key(&StepField::Model);
    let are_calls =
        map.contains_key(&StepField::OutputTokens) && (has_model || map::plain(&tool.name) == "functionname");
    if !are_calls || tool.is_explicit {
        return;
    }
    let has_events_or_agents = map.contains_key(&StepField::Kind) || map.contains_key(&StepField::Agent);
    if has_events_or_agents || table.cells(tool).iter().any(is_blank) {
        return;
    }

    if let Some(column) = map.remove(&StepField::Tool) {
        map.insert(StepField::Agent, column);
    }
}

/// Unmaps a guessed end column if the start holds time stamps but the end's numbers are too small for that. If the
/// column has a name such as `response_time`, it becomes the duration instead.
fn remap_end_to_duration(table: NamedTable<'_>, map: &mut Map) {
    let (Some(start), Some(end)) = (map.get(&StepField::Start), map.get(&StepField::End)) else { return };
    let name = map::plain(&end.name);
    let is_start_stamp = table.first_value(start).is_some_and(|cell| !is_small_number(cell));
    let is_end_small = table.first_value(end).is_some_and(is_small_number);
    let is_surely_end = end.is_explicit || name.contains("end");
    if !is_start_stamp || !is_end_small || is_surely_end {
        return;
    }

    let Some(column) = map.remove(&StepField::End) else { return };
    if name.contains("time") {
        map.entry(StepField::Duration).or_insert(column);
    }
}

/// Returns true for a number that is too small to count from 1970.
fn is_small_number(cell: &CellValue) -> bool {
    cell.number().is_some_and(|number| TimeNotation::since_1970(number).is_none())
}

/// Returns the fields that a column may hold, judging by its name.
fn meanings(name: &str) -> Vec<Meaning> {
    // The last part of a nested name, such as `latency` in `response.latency`.
    let last_part = name.rsplit('.').next().unwrap_or(name);
    let all_words = words(name);
    let last_words = words(last_part);
    let folded = map::plain(last_part.strip_prefix("$ai_").unwrap_or(last_part));

    // A count of tokens takes precedence over the lists of names, which in turn beat the other words.
    let field = if let Some(field) = field_of_tokens(name) {
        field
    } else {
        let listed = listed_meanings(name, &folded);
        if !listed.is_empty() {
            return listed;
        }
        let Some(field) = field_by_words(name, &all_words, &last_words) else { return Vec::new() };
        field
    };

    let unit = if field == StepField::Duration {
        units::stated_in(&all_words)
    } else if field.is_time() {
        last_words.iter().rev().find_map(|word| units::unambiguous(word))
    } else {
        None
    };
    // A column named `date` may hold only the day, so any other time stamp is preferred.
    let is_doubtful = has_any(&all_words, OTHER_WORK_WORDS) || folded == "date";
    let base_rank = if is_doubtful { RANK_DOUBTFUL } else { RANK_BY_WORDS };
    // Names with fewer words are preferred.
    vec![Meaning {
        field,
        rank: base_rank + all_words.len(),
        unit: unit.map_or(TimeNotation::Unknown, TimeNotation::Unit),
    }]
}

/// Returns the field for a column whose name denotes a count of tokens.
fn field_of_tokens(name: &str) -> Option<StepField> {
    let wanted = token_field(name)?;
    TOKEN_FIELDS.iter().find(|(_, span_field)| *span_field == wanted).map(|(field, _)| *field)
}

/// Returns the field that the words of an unlisted name suggest. `last_words` are the words after the last dot.
fn field_by_words(name: &str, all_words: &[String], last_words: &[String]) -> Option<StepField> {
    if names_cost(name) {
        Some(StepField::Cost)
    } else if names_model(name) {
        Some(StepField::Model)
    } else if let Some(field) = stamp_field(last_words) {
        Some(field)
    } else if names_duration(all_words, last_words) {
        Some(StepField::Duration)
    } else if may_name_request(all_words, last_words) {
        Some(StepField::Run)
    } else {
        None
    }
}

/// Returns the fields whose lists of names contain a column's name, or the folded last part of that name. The rank is
/// the position in the list.
fn listed_meanings(name: &str, last_part: &str) -> Vec<Meaning> {
    let whole_name = map::plain(name);
    let is_short_and_nested = name.contains('.') && last_part.len() < MIN_NESTED_NAME;

    let mut meanings = Vec::new();
    for (field, extra_names) in EXTRA_NAMES {
        if is_short_and_nested && matches!(field, StepField::Success | StepField::Agent | StepField::Model) {
            continue;
        }
        let listed = field.column_names().iter().copied().chain(extra_names.split(' ')).filter(|name| !name.is_empty());
        for (rank, wanted) in listed.enumerate() {
            let unit = map::unit_of(field, wanted, &whole_name).or_else(|| map::unit_of(field, wanted, last_part));
            if let Some(unit) = unit {
                meanings.push(Meaning { field, rank, unit });
                break;
            }
        }
    }
    meanings
}

/// Returns true for the duration of a whole call, such as `latency`, `time_taken` or `llm_ms`.
fn names_duration(all_words: &[String], last_words: &[String]) -> bool {
    const NOT_WHOLE_CALL_WORDS: &str =
        "first ttft ttfb ttfc queue wait avg mean per timeout max p50 p95 load eval start end ts timestamp";

    let has_duration_word = has_any(all_words, "latency duration elapsed took runtime");
    let is_time_taken = has_any(last_words, "time")
        && has_any(last_words, "taken spent execution exec processing inference generation response llm wall");
    let has_call_word =
        has_any(last_words, "time llm call api model total wall dur generation inference response service e2e");
    let has_unit = last_words.iter().any(|word| units::unambiguous(word).is_some());
    let is_call_with_unit = has_unit && (has_call_word || last_words.len() == 1);
    let is_minimum = has_any(last_words, "min") && units::stated_in(last_words) != Some(TimeUnit::Minute);
    let qualifiers = last_words.get(3..).filter(|_| last_words[..3] == ["end", "to", "end"]).unwrap_or(last_words);
    (has_duration_word || is_time_taken || is_call_with_unit)
        && !has_any(qualifiers, NOT_WHOLE_CALL_WORDS)
        && !is_minimum
}

fn names_time_between_tokens(name: &str) -> bool {
    let words = words(name);
    let is_gap = has_any(&words, "token tokens chunk chunks") && has_any(&words, "inter between per");
    is_gap || has_any(&words, "intertoken itl tpot tbt")
}

/// Returns the unit that the name of a column of durations states, as `latency_ms` does. `names` are all columns.
pub(super) fn unit_of_duration(name: &str, names: &[String]) -> TimeNotation {
    match meanings(name).into_iter().find(|meaning| meaning.field == StepField::Duration) {
        Some(meaning) if !map::is_minimum(name, meaning.unit, names) => meaning.unit,
        _ => TimeNotation::Unknown,
    }
}

/// Returns true for a name such as `ticket_id`, unless it is the id of something that outlives a request.
fn may_name_request(all_words: &[String], last_words: &[String]) -> bool {
    let is_id = last_words.len() > 1 && last_words.last().is_some_and(|word| word == "id");
    is_id && !has_any(all_words, "user tenant org project key account customer client team app model agent parent")
}

/// Returns the start or the end for the words of a time stamp, such as `ts_iso` or `response_created_at`.
fn stamp_field(words: &[String]) -> Option<StepField> {
    const STAMPS: &str = "ts date datetime asctime at utc iso unix start started end ended";
    const FILLERS: &str =
        "time call llm api request response log event created sent finished arrival submit submitted epoch local";
    let is_known =
        |word: &[String]| has_any(word, STAMPS) || has_any(word, FILLERS) || units::unambiguous(&word[0]).is_some();
    let has_only_stamp_words = has_any(words, STAMPS) && words.chunks(1).all(is_known);
    if !has_only_stamp_words && !has_any(words, "timestamp") {
        return None;
    }

    let is_end = has_any(words, "end ended finished response") && !has_any(words, "start started");
    Some(if is_end { StepField::End } else { StepField::Start })
}

/// Returns true if the first value of a column is plausible for `field`.
fn first_value_fits(field: StepField, cells: &[CellValue]) -> bool {
    /// Shortest text that is taken for a time stamp, in bytes.
    const MIN_STAMP_LENGTH: usize = 3;
    let first = cells.iter().find(|cell| !is_blank(cell)).and_then(CellValue::text);
    first.is_some_and(|text| match field {
        StepField::Start | StepField::End => {
            let is_day = text.len() <= "2026-01-31".len() && text.matches(['-', '/', '.']).count() == 2;
            text.len() >= MIN_STAMP_LENGTH && text.contains(|c: char| c.is_ascii_digit()) && !is_day
        }
        StepField::Model => text.contains(char::is_alphabetic) && text.to_lowercase().parse::<bool>().is_err(),
        // `P` starts an ISO 8601 duration, such as `PT2S`.
        _ => !field.is_number() || text.starts_with(|c: char| c.is_ascii_digit() || c == '-' || c == 'P'),
    })
}

/// Returns true if a column names model calls or tools among the events of a log.
pub(super) fn names_events(cells: &[CellValue]) -> bool {
    let texts: BTreeSet<String> = cells.iter().take(MAX_EXAMINED).filter_map(CellValue::text).collect();
    let names: Vec<EventName> = texts.iter().map(|text| EventName::of(text)).collect();
    names.iter().any(|name| name.states_step_kind()) || EventName::has_generic_pair(&names)
}

/// Returns true for a column with the id of a session, which can have many requests.
pub(super) fn is_session(column: &MappedColumn) -> bool {
    let last = map::plain(column.name.rsplit('.').next().unwrap_or_default());
    SESSION_NAMES.split(' ').any(|name| name == last) || last.ends_with("sessionid")
}

/// Returns true for a column of ids that may come again, such as the number of a turn.
pub(super) fn is_reusable(column: &MappedColumn) -> bool {
    has_any(&words(&column.name), REUSABLE_ID_WORDS)
}

/// A candidate column with its texts in the rows of calls.
struct ColumnSample<'a> {
    column: &'a MappedColumn,
    texts: Vec<String>,
}

fn count_distinct(texts: &[String]) -> usize {
    texts.iter().collect::<BTreeSet<_>>().len()
}

/// Returns true for a column whose name is listed as that of a request or a session.
fn is_known_id(column: &MappedColumn) -> bool {
    is_session(column)
        || meanings(&column.name).iter().any(|meaning| meaning.field == StepField::Run && meaning.rank < RANK_BY_WORDS)
}

/// Returns true if at least a tenth of the ids repeat an earlier one.
fn groups_calls(ids: &[String]) -> bool {
    let repeated_ids = ids.len() - count_distinct(ids);
    10 * repeated_ids >= ids.len()
}

fn looks_generated(id: &str) -> bool {
    id.len() >= MIN_GENERATED_ID && id.contains(|c: char| c.is_ascii_digit())
}

/// Returns the column of request ids. Columns with a listed name for requests are preferred. Among comparable columns,
/// the one that divides the calls into the most groups wins.
fn choose_request_column<'a>(samples: &[ColumnSample<'a>]) -> Option<&'a MappedColumn> {
    let (known, unknown): (Vec<_>, Vec<_>) = samples.iter().partition(|sample| is_known_id(sample.column));
    let requests: Vec<_> = known.iter().copied().filter(|sample| !is_session(sample.column)).collect();

    // The first choice is a column with a listed name for requests. `rev` makes the first of equal columns win.
    if let Some(column) = finest_grouping(requests.iter().copied().rev()) {
        return Some(column);
    }

    // The second choice is a session, or an unlisted name whose ids look generated. If the log has request ids,
    // unlisted names are not used, since they identify something else, such as documents.
    let mut fallbacks = Vec::new();
    if requests.is_empty() {
        fallbacks.extend(unknown.into_iter().filter(|sample| sample.texts.iter().all(|id| looks_generated(id))));
    }
    fallbacks.extend(known.iter().copied());
    if let Some(column) = finest_grouping(fallbacks.into_iter()) {
        return Some(column);
    }

    // Ids that hardly repeat may identify single calls, so they are the last resort, and need a listed name.
    known.first().map(|sample| sample.column)
}

/// Among the columns whose ids repeat, returns the one with the most distinct ids. The last of equal columns wins.
fn finest_grouping<'s, 'a: 's>(samples: impl Iterator<Item = &'s ColumnSample<'a>>) -> Option<&'a MappedColumn> {
    let repeating = samples.filter(|sample| groups_calls(&sample.texts));
    repeating.max_by_key(|sample| count_distinct(&sample.texts)).map(|sample| sample.column)
}

/// Returns true for a column with the model that answered, which may differ from the one that was asked for.
pub(super) fn holds_answering_model(column: &MappedColumn) -> bool {
    has_any(&words(&column.name), "response served actual resolved returned used")
}

/// Returns true for the public name of a model, as opposed to a program's alias.
fn is_public_model(text: &str) -> bool {
    const FAMILIES: &str = "gpt o1 o3 o4 claude gemini gemma grok mistral mixtral deepseek kimi llama qwen glm";
    let name = model_name::normalised(text);
    FAMILIES.split(' ').any(|family| name.starts_with(family))
}

/// Chooses among several columns of models. Returns a column that mostly has public names, preferably the column of the
/// answering model.
fn choose_model_column<'a>(samples: &[ColumnSample<'a>]) -> Option<&'a MappedColumn> {
    if samples.len() < 2 {
        return None;
    }

    // A model in a nested object may just as well belong to a judge or a fallback.
    let likeliest = samples[0].column;
    let is_model_of_call = |column: &MappedColumn| {
        column.name == likeliest.name || !column.name.contains('.') || holds_answering_model(column)
    };
    let mut public = samples
        .iter()
        .filter(|sample| is_model_of_call(sample.column) && are_mostly_public_models(&sample.texts))
        .map(|sample| sample.column);
    public.clone().find(|column| holds_answering_model(column)).or_else(|| public.next())
}

fn are_mostly_public_models(texts: &[String]) -> bool {
    let public = texts.iter().filter(|text| is_public_model(text)).count();
    2 * public > texts.len()
}

fn is_role_name(text: &str) -> bool {
    text.contains(char::is_alphabetic) && text.len() <= MAX_ROLE_LENGTH && !EventName::of(text).is_generic
}

/// Returns the column whose name mentions agents. Otherwise returns the first column with a few role-like values,
/// preferring one that has more than a single value.
fn choose_agent_column<'a>(samples: &[ColumnSample<'a>]) -> Option<&'a MappedColumn> {
    if let Some(agents) = samples.iter().find(|sample| has_any(&words(&sample.column.name), "agent worker actor")) {
        return Some(agents.column);
    }

    let mut with_roles = samples.iter().filter(|sample| are_roles(&sample.texts));
    let varied = with_roles.clone().find(|sample| count_distinct(&sample.texts) > 1);
    varied.or_else(|| with_roles.next()).map(|sample| sample.column)
}

fn are_roles(texts: &[String]) -> bool {
    texts.iter().all(|text| is_role_name(text)) && count_distinct(texts) <= MAX_ROLES
}
