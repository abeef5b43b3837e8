//! Finds the table of measurements in a file that holds more: a page of Markdown, several tables, or nested JSON.
//!
//! A table of measurements has a *size* column, such as `threads`, and a *measure* column, such as `time`. Each
//! candidate table gets a score for these, and the best one is rewritten as CSV or JSON lines for the ordinary readers.
//!
//! There are three searches, in this order in the file: `table_in_markdown`, `table_in_text` and `table_in_json`.

use std::borrow::Cow;

use serde_json::{Map, Value};

use crate::engine::{SortedMap, SortedSet};
use crate::problem::plural;
use crate::table::column_name::ColumnName;
use crate::table::format::{self, TableFormat};
use crate::table::source::{ImportContext, SourceFile};
use crate::table::survey::MAX_COLUMNS;
use crate::table::{json, text};

/// Name of the column that is added when tables with the same columns are joined. It says where each row comes from.
pub(super) const SECTION: &str = "section";
/// The size in bytes of the largest file that is searched for a table.
const MAX_BYTES: usize = 32 << 20;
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
/// The size of the buffer of a CSV reader that reads only one line.
const LINE_BUFFER_BYTES: usize = 256;
/// The separator of a table whose columns are aligned with any amount of white space.
const WHITE_SPACE: u8 = b' ';
/// A longer line above a Markdown table is prose, not its caption.
const MAX_CAPTION_BYTES: usize = 60;
/// A useful table has at least this many rows, and this many different sizes.
const MIN_ROWS: usize = 3;
/// The part of a table's score for having at least `MIN_ROWS` rows.
const ROWS_SCORE: u8 = 3;
/// The part of the score for having a measure column.
const MEASURE_SCORE: u8 = 2;
/// The part of the score for having a size column.
const SIZE_SCORE: u8 = 2;
/// Replaces `SIZE_SCORE` if the size column has at least `MIN_ROWS` different values.
const VARIED_SIZE_SCORE: u8 = 3;
/// The highest score.
const COMPLETE_SCORE: u8 = ROWS_SCORE + MEASURE_SCORE + VARIED_SIZE_SCORE;
/// The score of a table with enough rows, and either a size or a measure.
const PLAUSIBLE_SCORE: u8 = ROWS_SCORE + MEASURE_SCORE;

/// The titles of the columns that the user has asked for.
#[derive(Clone, Copy)]
pub(super) struct WantedTitles<'a> {
    /// The value of `--x`.
    pub(super) size: Option<&'a str>,
    /// The value of `--y`.
    pub(super) measure: Option<&'a str>,
}

/// Up to `MIN_ROWS` different values of each column, which is enough to score a table.
#[derive(Default)]
struct ColumnSamples {
    by_title: SortedMap<String, SortedSet<String>>,
}

impl ColumnSamples {
    fn add(&mut self, title: &str, value: &impl ToString) {
        if self.by_title.get(title).is_none_or(|values| values.len() < MIN_ROWS) {
            self.by_title.entry(title.to_owned()).or_default().insert(value.to_string());
        }
    }

    fn from_json(rows: &[Row]) -> ColumnSamples {
        let mut samples = ColumnSamples::default();
        for row in rows {
            let mut path = String::new();
            let depth = 0;
            text::flatten(&Value::Object(row.clone()), &mut path, depth, &mut |title, value| {
                if !value.is_array() {
                    samples.add(title, value);
                }
            });
        }
        samples
    }
}

impl WantedTitles<'_> {
    /// Scores how much a table looks like the wanted table of measurements, from 0 to `COMPLETE_SCORE`.
    fn score(self, samples: &ColumnSamples, row_count: usize) -> u8 {
        let WantedTitles { size: wanted_size, measure: wanted_measure } = self;
        let mut size_score = 0;
        let mut measure_score = 0;
        for (title, values) in &samples.by_title {
            let name = ColumnName::new(title);
            let is_size = match wanted_size {
                Some(wanted) => wanted.eq_ignore_ascii_case(title),
                None => name.size_rank().is_some(),
            };
            if is_size {
                let numeric_values = values.iter().filter(|value| has_digit(value)).count();
                // The numbers in a column such as `agent` may be ids, unless the user has named it as the size.
                let may_hold_ids = wanted_size.is_none() && name.is_one_member();
                let is_varied = numeric_values >= MIN_ROWS && !may_hold_ids;
                size_score = size_score.max(if is_varied { VARIED_SIZE_SCORE } else { SIZE_SCORE });
            }

            let is_measure = match wanted_measure {
                Some(wanted) => wanted.eq_ignore_ascii_case(title),
                None => name.measure().is_some() || name.is_amount(),
            };
            if is_measure {
                measure_score = MEASURE_SCORE;
            }
        }

        let rows_score = if row_count >= MIN_ROWS { ROWS_SCORE } else { 0 };
        size_score + measure_score + rows_score
    }
}

fn has_digit(text: &str) -> bool {
    text.contains(|c: char| c.is_ascii_digit())
}

/// Returns the best table in a file, as CSV or JSON lines. Rows of text keep their line numbers. The file is returned
/// unchanged if it is too large to search, if it needs no rewriting, or if no table is found.
pub(super) fn table_in<'a>(
    file: &'a SourceFile,
    wanted_titles: WantedTitles<'_>,
    context: &mut ImportContext,
) -> Cow<'a, SourceFile> {
    if file.bytes.len() > MAX_BYTES {
        return Cow::Borrowed(file);
    }

    let bytes = match TableFormat::infer(&file.bytes) {
        TableFormat::Parquet => None,
        // A Markdown page that begins with a link looks like JSON.
        TableFormat::Json => table_in_json(file, wanted_titles, context)
            .or_else(|| table_in_markdown(&text::decoded(&file.bytes), wanted_titles, context)),
        TableFormat::Csv => format::as_csv(file, context).and_then(|csv| {
            let bytes = text::with_line_feeds(&csv.bytes);
            let text = text::decoded(&bytes);
            table_in_markdown(&text, wanted_titles, context).or_else(|| table_in_text(&text, wanted_titles, context))
        }),
    };
    bytes.map_or(Cow::Borrowed(file), |bytes| Cow::Owned(SourceFile { path: file.path.clone(), bytes }))
}

/// The kind of text in which tables were found.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TextKind {
    Markdown,
    Delimited,
}

/// A table in a text.
struct TextTable {
    /// The heading or caption above the table. It may be empty.
    title: String,
    header: TableLine,
    rows: Vec<TableLine>,
    separator: u8,
}

/// The header or a row of a table in a text.
struct TableLine {
    /// The line number, from 0.
    number: usize,
    cells: Vec<String>,
}

impl TextTable {
    fn names(&self) -> &[String] {
        &self.header.cells
    }

    /// Returns true if a line with these cells could be a row: it has the same shape, and does not repeat the names.
    fn fits_as_row(&self, cells: &[String], separator: u8) -> bool {
        self.separator == separator && self.names().len() == cells.len() && self.names() != cells
    }
}

/// Returns the best table of a Markdown page as CSV. Tables that are drawn with box characters count too.
fn table_in_markdown(text: &str, wanted_titles: WantedTitles<'_>, context: &mut ImportContext) -> Option<Vec<u8>> {
    let text: String = text.chars().map(box_drawing_to_ascii).collect();
    let lines: Vec<&str> = text.lines().collect();
    best_table(&markdown_tables(&lines), wanted_titles, TextKind::Markdown, context)
}

/// Collects the tables of a Markdown page. A table starts at a line of cells above a horizontal rule, and ends at the
/// first line without cells.
fn markdown_tables(lines: &[&str]) -> Vec<TextTable> {
    let mut tables = Vec::<TextTable>::new();
    let mut is_in_table = false;
    let mut heading = "";
    // The last line of text since the heading.
    let mut caption = "";
    for (number, line) in lines.iter().enumerate().filter(|(_, line)| !is_rule(line)) {
        let has_cells = line.contains('|');
        let is_above_rule = lines.get(number + 1).is_some_and(|next| is_rule(next) && next.contains(['|', '+']));

        if has_cells
            && is_in_table
            && let Some(table) = tables.last_mut()
        {
            let mut cells = markdown_cells(line);
            cells.resize(table.names().len(), String::new());
            table.rows.push(TableLine { number, cells });
        } else if has_cells && is_above_rule {
            let header = TableLine { number, cells: markdown_cells(line) };
            tables.push(TextTable {
                title: markdown_title(heading, caption),
                header,
                rows: Vec::new(),
                // The table will be rewritten as CSV with commas.
                separator: b',',
            });
            is_in_table = true;
        } else {
            is_in_table = false;
            if line.starts_with('#') {
                heading = line;
                caption = "";
            } else if line.contains(char::is_alphanumeric) {
                caption = line;
            }
        }
    }
    tables
}

/// Chooses the title of a Markdown table. A short caption wins, unless the heading says weak or strong scaling.
fn markdown_title(heading: &str, caption: &str) -> String {
    let heading_names_scaling = ColumnName::new(heading).has("weak strong");
    let has_short_caption = !caption.is_empty() && caption.len() <= MAX_CAPTION_BYTES;
    trimmed_title(if has_short_caption && !heading_names_scaling { caption } else { heading })
}

fn box_drawing_to_ascii(c: char) -> char {
    match c {
        '│' | '┃' | '║' => '|',
        '─' | '━' | '═' => '-',
        '\u{2500}'..='\u{257f}' => '+',
        _ => c,
    }
}

/// Returns true for a horizontal line of a table, such as `|---|:-:|`.
fn is_rule(line: &str) -> bool {
    line.contains('-') && line.chars().all(|c| "|+-:= \t".contains(c))
}

fn markdown_cells(line: &str) -> Vec<String> {
    // An escaped bar is hidden as NUL until the line has been split.
    let line = line.trim().replace("\\|", "\0");
    let line = line.strip_prefix('|').unwrap_or(&line);
    let line = line.strip_suffix('|').unwrap_or(line);
    line.split('|').map(|cell| without_markup(cell).replace('\0', "|").trim().to_owned()).collect()
}

/// Removes emphasis and line breaks from a cell. Emoji and daggers are removed only from a cell with digits.
fn without_markup(cell: &str) -> String {
    let has_digits = has_digit(cell);
    let is_removed = |c: char| is_emphasis(c) || (has_digits && is_symbol(c));
    cell.replace(is_removed, "").replace("<br>", " ")
}

/// Returns true for a character that marks bold text, italics or code in Markdown.
fn is_emphasis(c: char) -> bool {
    matches!(c, '*' | '`')
}

/// Returns true for a dagger, or a character in the Unicode ranges of symbols and emoji.
fn is_symbol(c: char) -> bool {
    matches!(c, '†' | '\u{2600}'..='\u{2bff}' | '\u{fe0f}' | '\u{1f300}'..='\u{1faff}')
}

/// Removes the markup and punctuation around a title: `## Results:` gives `Results`.
fn trimmed_title(line: &str) -> String {
    line.trim_matches(|c: char| c.is_whitespace() || "#*_=-:,;\"".contains(c)).to_owned()
}

/// Splits a line at its separator, or else at white space.
fn cells_of(line: &str, separator: u8) -> Vec<String> {
    if separator == WHITE_SPACE {
        return line.split_whitespace().map(ToOwned::to_owned).collect();
    }
    let mut reader = csv::ReaderBuilder::new();
    let mut reader =
        reader.has_headers(false).delimiter(separator).buffer_capacity(LINE_BUFFER_BYTES).from_reader(line.as_bytes());
    let Some(record) = reader.records().find_map(Result::ok) else { return Vec::new() };
    record.iter().map(|cell| cell.trim().to_owned()).collect()
}

/// Returns true if a line looks like data: some cell is a number, or most cells start with a digit.
fn looks_like_data(line: &str) -> bool {
    let cells = line.split(char::from(separator_of(line))).filter(|cell| !cell.is_empty());
    let cells: Vec<&str> = cells.map(|cell| cell.trim_matches(['"', ' '])).collect();
    let starting_with_digit = cells.iter().filter(|cell| cell.starts_with(|c: char| c.is_ascii_digit())).count();
    let has_number = cells.iter().any(|cell| cell.parse::<f64>().is_ok_and(f64::is_finite));
    let most_start_with_digit = 2 * starting_with_digit > cells.len();
    has_number || most_start_with_digit
}

/// Returns true for a line that is empty, or has only separators and horizontal rules.
fn has_no_content(line: &str) -> bool {
    line.chars().all(|c| ",;\t\"-=` ".contains(c))
}

/// Returns true for a line that starts with `#`, unless a digit follows as in the row number `#1`.
fn is_comment(line: &str) -> bool {
    line.starts_with('#') && !line[1..].starts_with(|c: char| c.is_ascii_digit())
}

/// Returns the column names and the separator, if the line at `number` can be a header. A header does not look like
/// data, and has as many cells as the line of data below it.
fn header_at(lines: &[&str], number: usize) -> Option<(Vec<String>, u8)> {
    let line = lines[number].trim_start_matches("# ");
    if has_no_content(lines[number]) || looks_like_data(line) {
        return None;
    }
    let next = lines[number + 1..].iter().find(|line| !has_no_content(line))?;
    if is_comment(next) || !looks_like_data(next) {
        return None;
    }

    let separator = separator_of(next);
    let width = cells_of(next, separator).len();
    let mut names = cells_of(line, separator);
    if names.len() != width && separator == WHITE_SPACE {
        // In aligned columns, a name may contain single spaces.
        names = line.split("  ").filter(|name| !name.is_empty()).map(|name| name.trim().to_owned()).collect();
    }
    (width > 1 && names.len() == width).then_some((names, separator))
}

/// Finds the tables in delimited text. Returns `None` for one plain table, which needs no change.
fn table_in_text(text: &str, wanted_titles: WantedTitles<'_>, context: &mut ImportContext) -> Option<Vec<u8>> {
    let lines: Vec<&str> = text.lines().map(|line| line.trim_matches([' ', '\r'])).collect();
    // A cell of several lines, or a separator that the file declares, is left to the CSV reader.
    let declares_separator = text.contains("sep=");
    let has_open_quote = |line: &&str| !is_comment(line) && line.matches('"').count() % 2 == 1;
    if declares_separator || lines.iter().any(has_open_quote) {
        return None;
    }

    let mut scanner = TextScanner {
        lines: &lines,
        tables: Vec::new(),
        pending_lines: Vec::new(),
        follows_row: false,
        needs_rewriting: false,
    };
    for number in 0..lines.len() {
        scanner.scan_line(number)?;
    }

    if scanner.needs_rewriting || scanner.tables.len() > 1 {
        best_table(&scanner.tables, wanted_titles, TextKind::Delimited, context)
    } else {
        None
    }
}

/// Divides delimited text into tables, one line at a time.
struct TextScanner<'a> {
    lines: &'a [&'a str],
    tables: Vec<TextTable>,
    /// The numbers of the comments and lines of prose since the last row. The last one may be the next table's title.
    pending_lines: Vec<usize>,
    /// True if the previous line was a header or a row.
    follows_row: bool,
    /// True if the text has something that the CSV reader would not understand.
    needs_rewriting: bool,
}

impl TextScanner<'_> {
    /// Processes one line. Returns `None` for a row without a header, which is left for the CSV reader to report.
    fn scan_line(&mut self, number: usize) -> Option<()> {
        let line = self.lines[number];
        if let Some((names, separator)) = self.new_header_at(number) {
            self.start_table(TableLine { number, cells: names }, separator);
        } else if has_no_content(line) {
            let is_horizontal_rule = line.contains(['-', '=']);
            self.needs_rewriting |= is_horizontal_rule;
        } else if is_comment(line) || self.is_prose(line) {
            self.needs_rewriting |= is_comment(line);
            self.pending_lines.push(number);
        } else {
            self.add_row(number)?;
        }
        // A comment or a line of prose has just been added to `pending_lines`, while a header or a row empties it.
        self.follows_row = !has_no_content(line) && self.pending_lines.is_empty();
        Some(())
    }

    /// Returns the column names and the separator, if a new table starts at this line.
    fn new_header_at(&self, number: usize) -> Option<(Vec<String>, u8)> {
        let (names, separator) = header_at(self.lines, number)?;
        if let Some(table) = self.tables.last() {
            // Without a gap or a different shape, a line of words is a faulty row, and a comment is only a comment.
            let may_continue_table = self.follows_row || is_comment(self.lines[number]);
            let continues_table = may_continue_table && table.fits_as_row(&names, separator);
            let table_needs_first_row = table.rows.is_empty();
            if continues_table || table_needs_first_row {
                return None;
            }
        }
        Some((names, separator))
    }

    /// Returns true for text between tables. A line directly below a row is never prose.
    fn is_prose(&self, line: &str) -> bool {
        let is_sentence = separator_of(line) == WHITE_SPACE && line.starts_with(char::is_alphabetic);
        let Some(table) = self.tables.last() else { return is_sentence || !looks_like_data(line) };
        if self.follows_row {
            return false;
        }
        let fits_table = cells_of(line, table.separator).len() == table.names().len();
        (is_sentence && !fits_table) || !looks_like_data(line)
    }

    fn start_table(&mut self, header: TableLine, separator: u8) {
        let title = self.pending_lines.last().map_or(String::new(), |&number| trimmed_title(self.lines[number]));
        self.needs_rewriting |= separator == WHITE_SPACE || is_comment(self.lines[header.number]);
        self.tables.push(TextTable { title, header, rows: Vec::new(), separator });
        self.pending_lines.clear();
    }

    /// Adds a line to the last table, or returns `None` if there is no table. The table evidently goes on, so pending
    /// lines that seemed to be prose become rows too.
    fn add_row(&mut self, number: usize) -> Option<()> {
        let lines = self.lines;
        let table = self.tables.last_mut()?;
        let earlier_rows = self.pending_lines.drain(..).filter(|&pending| !is_comment(lines[pending]));
        for number in earlier_rows.chain([number]) {
            table.rows.push(TableLine { number, cells: cells_of(lines[number], table.separator) });
        }
        Some(())
    }
}

/// Returns the comma, semicolon or tab that separates the cells of a line, or else `WHITE_SPACE`.
fn separator_of(line: &str) -> u8 {
    if line.contains([',', ';', '\t']) { text::separator_of(line.as_bytes()) } else { WHITE_SPACE }
}

/// The contents of all tables that have the same column names.
#[derive(Default)]
struct JoinedContents {
    samples: ColumnSamples,
    row_count: usize,
}

/// Scores the tables of a text by their column names. Tables with the same names are scored as one table.
fn scores_by_names<'a>(tables: &'a [TextTable], wanted_titles: WantedTitles<'_>) -> SortedMap<&'a [String], u8> {
    let mut contents: SortedMap<&[String], JoinedContents> = SortedMap::new();
    for table in tables {
        let joined = contents.entry(table.names()).or_default();
        joined.row_count += table.rows.len();
        for row in &table.rows {
            for (title, cell) in table.names().iter().zip(&row.cells) {
                joined.samples.add(title, cell);
            }
        }
    }
    contents
        .into_iter()
        .map(|(names, joined)| (names, wanted_titles.score(&joined.samples, joined.row_count)))
        .collect()
}

/// Writes the table with the best score as CSV, joined with all tables that have the same columns.
fn best_table(
    tables: &[TextTable],
    wanted_titles: WantedTitles<'_>,
    kind: TextKind,
    context: &mut ImportContext,
) -> Option<Vec<u8>> {
    let scores = scores_by_names(tables, wanted_titles);
    let score = |table: &TextTable| scores.get(table.names()).copied();
    // `rev` makes the first of several tables with equal scores win.
    let best = tables.iter().rev().max_by_key(|table| score(table))?;
    let (joined, mut left_out): (Vec<&TextTable>, Vec<&TextTable>) =
        tables.iter().partition(|table| table.names() == best.names());

    // Of the other tables on a Markdown page, only those with an equal score are worth a note.
    if kind == TextKind::Markdown {
        left_out.retain(|table| score(table) == score(best));
    }
    note_left_out_tables(best, left_out.len(), context);

    let separator = if best.separator == WHITE_SPACE { b',' } else { best.separator };
    let csv = joined_csv(&joined, &char::from(separator).to_string(), needs_section_column(&joined, kind));
    Some(csv.into_bytes())
}

/// Tells the user which table was read, if `count` other tables were left out.
fn note_left_out_tables(chosen: &TextTable, count: usize, context: &mut ImportContext) {
    if count > 0 {
        let line = chosen.header.number + 1;
        let others = plural(count, "table");
        context.note(format!("read the table at line {line} and left out {others} with other columns; --x and --y select one by its columns"));
    }
}

/// Returns true if joined tables are told apart by a `SECTION` column. Delimited tables without titles are not.
fn needs_section_column(joined: &[&TextTable], kind: TextKind) -> bool {
    let has_titles = joined.iter().any(|table| !table.title.is_empty());
    joined.len() > 1 && (kind == TextKind::Markdown || has_titles)
}

/// Writes tables with the same columns as one CSV table, with every row on its original line. With `has_sections`, a
/// further column names the table that each row comes from.
fn joined_csv(tables: &[&TextTable], separator: &str, has_sections: bool) -> String {
    let mut writer = CsvWriter { csv: String::new(), current_line: 0, separator, has_sections };
    if let Some(first) = tables.first() {
        writer.write_line(&first.header, SECTION);
    }
    for (index, table) in tables.iter().enumerate() {
        let section = section_name(tables, index);
        for row in &table.rows {
            writer.write_line(row, section.trim());
        }
    }
    writer.csv
}

/// Returns the title of the table at `index`. An empty or repeated title gets a number, as in `Results (table 2)`.
fn section_name(tables: &[&TextTable], index: usize) -> String {
    let title = &tables[index].title;
    let is_unique = !title.is_empty() && tables.iter().filter(|other| other.title == *title).count() == 1;
    if is_unique { title.clone() } else { format!("{title} (table {})", index + 1) }
}

/// Writes CSV in which every row keeps its original line number.
struct CsvWriter<'a> {
    csv: String,
    current_line: usize,
    separator: &'a str,
    /// True if each line ends with a cell for the `SECTION` column.
    has_sections: bool,
}

impl CsvWriter<'_> {
    fn write_line(&mut self, line: &TableLine, section: &str) {
        let mut cells: Vec<String> = line.cells.iter().map(|cell| quoted(cell)).collect();
        if self.has_sections {
            cells.push(quoted(section));
        }
        self.csv.push_str(&"\n".repeat(line.number - self.current_line));
        self.csv.push_str(&cells.join(self.separator));
        self.current_line = line.number;
    }
}

fn quoted(cell: &str) -> String {
    format!("\"{}\"", cell.replace('"', "\"\""))
}

/// A value of a JSON document, with the keys that lead to it and the scalar fields of the objects around it.
struct JsonNode<'a> {
    value: &'a Value,
    path: Vec<&'a str>,
    inherited: Vec<(&'a String, &'a Value)>,
}

type Row = Map<String, Value>;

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
    let Some(key) = map.keys().next_back().filter(|key| has_digit(key)) else { return "key" };
    let word = key.trim_matches(|c: char| !c.is_alphabetic());
    if is_size_word(word, MAX_KEY_RANK) {
        word
    } else if is_size_word(outer, MAX_OUTER_KEY_RANK) {
        outer
    } else {
        "key"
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
    wanted_titles.score(&ColumnSamples::from_json(rows), rows.len())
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
fn table_in_json(file: &SourceFile, wanted_titles: WantedTitles<'_>, context: &mut ImportContext) -> Option<Vec<u8>> {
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
