//! Finds the table of measurements in nested JSON.

use serde_json::Value;

use crate::table::column_name::ColumnName;
use crate::table::json;
use crate::table::source::{ImportContext, SourceFile};
use crate::table::survey::MAX_COLUMNS;
use crate::table::wanted_titles::{
    COMPLETE_SCORE, ColumnSamples, KEY, PLAUSIBLE_SCORE, Row, SECTION, WantedTitles, has_digit,
};

/// The number of levels of a JSON document that are searched for a table.
const MAX_DEPTH: usize = 5;
/// The maximum number of fields that rows inherit from the levels above them.
const MAX_INHERITED: usize = 32;
/// The maximum number of different tables on one level of JSON.
const MAX_TABLES: usize = 32;
/// The maximum number of values on one level of JSON.
const MAX_NODES: usize = 200_000;
/// Keys of objects that describe the rows beside them.
const SETTINGS_KEYS: [&str; 8] = ["config", "params", "parameters", "settings", "setup", "args", "meta", "metadata"];
/// A JSON string can be a cell if it has fewer bytes than this.
const CELL_TEXT_BYTES: usize = 200;
/// In a key such as `n4`, a single letter names a team size if its `ColumnName::size_rank` is at most this. Higher
/// ranks are less certain. This limit admits all ranks but the last.
const MAX_KEY_RANK: u8 = 9;
/// The stricter limit for the key of the object that holds the rows. It admits only names of clients and workers.
const MAX_OUTER_KEY_RANK: u8 = 5;

/// A value of a JSON document, with the keys that lead to it and the scalar fields of the objects around it.
struct JsonNode<'a> {
    value: &'a Value,
    path: Vec<&'a str>,
    inherited: Vec<(&'a String, &'a Value)>,
}

/// Returns true for a value that can be a cell: a number, a boolean, null or a short string.
fn is_scalar(value: &Value) -> bool {
    !value.is_array() && !value.is_object() && value.as_str().is_none_or(|text| text.len() < CELL_TEXT_BYTES)
}

fn is_size(key: &str) -> bool {
    ColumnName::new(key).size_rank().is_some()
}

fn list_at<'a>(map: &'a Row, key: &str) -> Option<&'a Vec<Value>> {
    map.get(key)?.as_array()
}

/// Returns the columns of a JSON object, each with its name. Three layouts are understood:
///
/// ```text
/// {"columns": ["n", "time"], "data": [[1, 9.5], [2, 5.1]]}
/// {"n": [1, 2], "time": [9.5, 5.1]}
/// {"n": {"0": 1, "1": 2}, "time": {"0": 9.5, "1": 5.1}}
/// ```
fn columns_of(map: &Row) -> Vec<(String, Vec<&Value>)> {
    if let Some(names) = list_at(map, "columns")
        && let Some(rows) = list_at(map, "data").or(list_at(map, "rows"))
        && rows.iter().all(Value::is_array)
    {
        let mut columns = Vec::new();
        for (index, name) in names.iter().take(MAX_COLUMNS).enumerate() {
            let cells = rows.iter().map(|row| &row[index]).collect();
            columns.push((name.as_str().unwrap_or_default().to_owned(), cells));
        }
        return columns;
    }
    map.iter().filter_map(|(key, value)| Some((key.clone(), as_column(value)?))).collect()
}

/// Returns the cells of a list of scalars, or of an object whose keys are `0`, `1` and so on.
fn as_column(value: &Value) -> Option<Vec<&Value>> {
    let cells: Vec<&Value> = match value {
        Value::Object(cells) => (0..cells.len()).map(|row| cells.get(&row.to_string())).collect::<Option<_>>()?,
        _ => value.as_array()?.iter().collect(),
    };
    (!cells.is_empty() && cells.iter().all(|cell| is_scalar(cell))).then_some(cells)
}

/// Returns true if a word names a team size. A single letter does so only if its size rank is at most `max_rank`.
fn is_size_word(word: &str, max_rank: u8) -> bool {
    let Some(rank) = ColumnName::new(word).size_rank() else { return false };
    let is_single_letter = word.len() <= 1;
    !is_single_letter || rank <= max_rank
}

/// Returns the column name for the keys of an object that has one key per row. The keys `threads_4` and `threads_8`
/// give `threads`. Keys such as `4` and `8` are named by `outer`, the key of the object, if that names a team size.
fn key_title<'a>(map: &'a Row, outer: &'a str) -> &'a str {
    // The last key stands for all keys.
    let Some(key) = map.keys().next_back().filter(|key| has_digit(key)) else { return KEY };
    let word = key.trim_matches(|c: char| !c.is_alphabetic());
    if is_size_word(word, MAX_KEY_RANK) {
        word
    } else if is_size_word(outer, MAX_OUTER_KEY_RANK) {
        outer
    } else {
        KEY
    }
}

/// Turns the `columns` of the object `map` into rows of the same length. `size_column` is an index into `columns`.
fn rows_from_columns<'a>(
    map: &'a Row,
    mut columns: Vec<(String, Vec<&'a Value>)>,
    size_column: Option<usize>,
) -> Vec<Row> {
    // Beside a list of sizes, the lists in nested objects are columns too.
    if size_column.is_some() {
        for (outer, value) in map {
            let Some(nested) = value.as_object() else { continue };
            columns.extend(columns_of(nested).into_iter().map(|(key, cells)| (format!("{outer}.{key}"), cells)));
        }
    }

    // The size column, or else the first column, sets the length that all columns must have.
    let row_count = columns.get(size_column.unwrap_or(0)).map_or(0, |(_, cells)| cells.len());
    columns.retain(|(_, cells)| cells.len() == row_count);

    // The scalar fields of the object are repeated in every row.
    let shared_fields = map.iter().filter(|(_, value)| is_scalar(value)).take(MAX_INHERITED);
    let mut rows = Vec::new();
    for index in 0..row_count {
        let mut row = Row::new();
        for (name, cells) in &columns {
            row.insert(name.clone(), cells[index].clone());
        }
        for (name, value) in shared_fields.clone() {
            row.insert(name.clone(), value.clone());
        }
        rows.push(row);
    }
    rows
}

impl<'a> JsonNode<'a> {
    /// Returns the rows of a list of objects, of an object of columns, or of an object with a key for each row.
    fn rows(&self) -> Vec<Row> {
        let map = match self.value {
            Value::Array(items) => return items.iter().filter_map(Value::as_object).cloned().collect(),
            Value::Object(map) => map,
            _ => return Vec::new(),
        };

        let columns = columns_of(map);
        let size_column = columns.iter().position(|(name, _)| is_size(name));
        if size_column.is_none() && has_key_per_row(map) {
            self.keyed_rows(map)
        } else {
            rows_from_columns(map, columns, size_column)
        }
    }

    /// Returns a row for each key. `"time_by_threads": {"4": 2.5}` gives a row with `threads` and `time`.
    fn keyed_rows(&self, map: &Row) -> Vec<Row> {
        let own_key = self.path.last().copied().unwrap_or("value");
        // Without `_by_`, the key may name either the measure or the size.
        let (measure, size) = own_key.split_once("_by_").unwrap_or((own_key, own_key));
        let key_column = key_title(map, size);
        // The two columns need different names.
        let value_column = if measure == key_column { "value" } else { measure };

        let mut rows = Vec::new();
        for (key, value) in map {
            let mut row = match value {
                Value::Object(fields) => fields.clone(),
                _ => Row::from_iter([(value_column.to_owned(), value.clone())]),
            };
            row.entry(key_column).or_insert(key.as_str().into());
            rows.push(row);
        }
        rows
    }

    /// Returns the scalar fields that the children of this value inherit. The nearest fields come first, so they win
    /// over fields of the same name from higher levels.
    fn fields_for_children(&self) -> Vec<(&'a String, &'a Value)> {
        let mut fields = Vec::new();
        if let Value::Object(map) = self.value {
            fields.extend(map);
            for (key, value) in map {
                if SETTINGS_KEYS.contains(&key.as_str())
                    && let Value::Object(settings) = value
                {
                    fields.extend(settings);
                }
            }
            fields.retain(|(_, value)| is_scalar(value));
        }
        fields.extend_from_slice(&self.inherited);
        fields.truncate(MAX_INHERITED);
        fields
    }

    /// Returns the lists and objects directly inside this value.
    fn children(&self) -> Vec<JsonNode<'a>> {
        // The items of a list have no key.
        let entries: Vec<(Option<&'a str>, &'a Value)> = match self.value {
            Value::Object(map) => map.iter().map(|(key, value)| (Some(key.as_str()), value)).collect(),
            Value::Array(items) => items.iter().map(|item| (None, item)).collect(),
            _ => Vec::new(),
        };

        let inherited = self.fields_for_children();
        let mut children = Vec::new();
        for (key, value) in entries.into_iter().filter(|(_, value)| value.is_array() || value.is_object()) {
            let mut path = self.path.clone();
            if let Some(key) = key {
                path.push(key);
            }
            children.push(JsonNode { value, path, inherited: inherited.clone() });
        }
        children
    }

    /// Adds the inherited fields and the path of this value to a row. The row's own fields win.
    fn complete_row(&self, row: &mut Row) {
        for (key, value) in &self.inherited {
            row.entry(*key).or_insert_with(|| (*value).clone());
        }
        row.entry(SECTION).or_insert_with(|| self.path.join(".").into());
    }
}

/// Returns true if each of several keys stands for a row. Either all values are objects, or whole numbers are mapped to
/// numbers as in `{"1": 9.5, "2": 5.1}`.
fn has_key_per_row(map: &Row) -> bool {
    let has_only_objects = map.values().all(Value::is_object);
    let maps_sizes_to_numbers = map.iter().all(|(key, value)| value.is_number() && key.parse::<u32>().is_ok());
    map.len() > 1 && (has_only_objects || maps_sizes_to_numbers)
}

/// Returns the sorted keys by which lists are joined: the sizes and measures of a row, or all keys if it has no size.
fn identifying_keys(row: &Row) -> Vec<String> {
    let mut keys: Vec<String> = row.keys().cloned().collect();
    if keys.iter().any(|key| is_size(key)) {
        keys.retain(|key| is_size(key) || ColumnName::new(key).measure().is_some());
    }
    keys.sort_unstable();
    keys
}

/// The rows of all lists on one level that have the same `identifying_keys`.
struct JsonTable {
    keys: Vec<String>,
    rows: Vec<Row>,
}

/// Returns the tables on one level of a document. Lists whose rows have the same sizes and measures form one table.
fn tables_on_level(level: &[JsonNode<'_>]) -> Vec<Vec<Row>> {
    let mut tables: Vec<JsonTable> = Vec::new();
    for node in level {
        let mut rows = node.rows();
        let Some(keys) = rows.first().map(identifying_keys) else { continue };
        for row in &mut rows {
            node.complete_row(row);
        }

        if let Some(table) = tables.iter_mut().find(|table| table.keys == keys) {
            table.rows.append(&mut rows);
        } else if tables.len() < MAX_TABLES {
            tables.push(JsonTable { keys, rows });
        }
    }
    tables.into_iter().map(|table| table.rows).collect()
}

fn section_of(rows: &[Row]) -> Option<&str> {
    rows.first()?.get(SECTION)?.as_str()
}

fn score_rows(rows: &[Row], wanted_titles: WantedTitles<'_>) -> u8 {
    let score = wanted_titles.score(&ColumnSamples::from_json(rows), rows.len());
    // The lists among the settings say what was to be measured, so any plausible table of results beats them.
    let are_settings = section_of(rows).is_some_and(|section| SETTINGS_KEYS.contains(&section));
    if are_settings && wanted_titles.measure.is_none() { score.min(PLAUSIBLE_SCORE - 1) } else { score }
}

/// A table in a JSON document that the user may mean.
struct PlausibleTable {
    section: String,
    row_count: usize,
}

impl PlausibleTable {
    /// Returns `None` if the score is too low, or if the rows do not name their section.
    fn new(rows: &[Row], score: u8) -> Option<PlausibleTable> {
        if score < PLAUSIBLE_SCORE {
            return None;
        }
        Some(PlausibleTable { section: section_of(rows)?.to_owned(), row_count: rows.len() })
    }
}

/// Returns the best table of a JSON file as JSON lines. Returns `None` if the file is invalid, has no table, or is a
/// list that no nested table beats.
pub(super) fn table_in_json(
    file: &SourceFile,
    wanted_titles: WantedTitles<'_>,
    context: &mut ImportContext,
) -> Option<Vec<u8>> {
    // Invalid JSON is left for the ordinary reader to report.
    let mut scratch_context = ImportContext::default();
    let mut documents = Vec::new();
    json::documents(file, &mut scratch_context, |_, document, _| documents.push(document));
    if !scratch_context.problems.is_empty() {
        return None;
    }
    let top = if documents.len() == 1 { documents.pop()? } else { Value::Array(documents) };

    let rows = best_json_rows(&top, wanted_titles, context);
    let lines: Vec<String> = rows.into_iter().map(|row| Value::Object(row).to_string()).collect();
    (!lines.is_empty()).then(|| lines.join("\n").into_bytes())
}

/// Searches a document level by level from the top, and returns the rows of the first table with the best score.
fn best_json_rows(top: &Value, wanted_titles: WantedTitles<'_>, context: &mut ImportContext) -> Vec<Row> {
    let top_is_object = top.is_object();
    let mut level = vec![JsonNode { value: top, path: Vec::new(), inherited: Vec::new() }];
    // A list at the top needs no rewriting, so it only sets the score that nested tables must beat.
    let mut best_score = if top_is_object { 0 } else { score_rows(&level[0].rows(), wanted_titles) };
    let mut best_rows = Vec::new();
    let mut plausible = Vec::new();
    for depth in 0..MAX_DEPTH {
        if best_score == COMPLETE_SCORE || level.len() > MAX_NODES {
            break;
        }

        let is_list_at_top = depth == 0 && !top_is_object;
        let tables = if is_list_at_top { Vec::new() } else { tables_on_level(&level) };
        for rows in tables {
            let score = score_rows(&rows, wanted_titles);
            if let Some(table) = PlausibleTable::new(&rows, score) {
                plausible.push(table);
            }
            if score > best_score {
                best_score = score;
                best_rows = rows;
            }
        }
        level = level.iter().flat_map(JsonNode::children).take(MAX_NODES + 1).collect();
    }
    note_rival_table(&best_rows, &plausible, context);
    best_rows
}

/// Adds a note if another plausible table has at least as many rows as the chosen table.
fn note_rival_table(chosen: &[Row], plausible: &[PlausibleTable], context: &mut ImportContext) {
    let Some(name) = section_of(chosen) else { return };
    if let Some(rival) = plausible.iter().find(|table| table.section != name && table.row_count >= chosen.len()) {
        let other = &rival.section;
        context.note(format!("read the rows under {name:?}, not {other:?}; --x and --y select a list by its columns"));
    }
}
