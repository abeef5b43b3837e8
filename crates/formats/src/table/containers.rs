//! Finds the table of measurements in a file that holds more: a page of Markdown, several tables, or nested JSON.
//!
//! A table of measurements has a *size* column, such as `threads`, and a *measure* column, such as `time`. Each
//! candidate table gets a score for these, and the best one is rewritten as CSV or JSON lines for the ordinary readers.
//!
//! This file searches Markdown and plain text, and `json_tables` searches JSON.

use std::borrow::Cow;
use std::collections::BTreeMap;

use crate::problem::plural;
use crate::table::column_name::ColumnName;
use crate::table::format::{self, TableFormat};
use crate::table::json_tables::table_in_json;
use crate::table::source::{ImportContext, SourceFile};
use crate::table::text;
use crate::table::wanted_titles::{ColumnSamples, SECTION, WantedTitles, has_digit};

/// The size in bytes of the largest file that is searched for a table.
const MAX_BYTES: usize = 32 << 20;
/// The size of the buffer of a CSV reader that reads only one line.
const LINE_BUFFER_BYTES: usize = 256;
/// The separator of a table whose columns are aligned with any amount of white space.
const WHITE_SPACE: u8 = b' ';
/// A longer line above a Markdown table is prose, not its caption.
const MAX_CAPTION_BYTES: usize = 60;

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
            .or_else(|| table_in_markdown(&String::from_utf8_lossy(&file.bytes), wanted_titles, context)),
        TableFormat::Csv => format::as_csv(file, context).and_then(|csv| {
            let bytes = text::with_line_feeds(&csv.bytes);
            let text = String::from_utf8_lossy(&bytes);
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
    cell.replace("\\*", "").replace(is_removed, "").replace("<br>", " ")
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
fn scores_by_names<'a>(tables: &'a [TextTable], wanted_titles: WantedTitles<'_>) -> BTreeMap<&'a [String], u8> {
    let mut contents: BTreeMap<&[String], JoinedContents> = BTreeMap::new();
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
        context.note(format!(
            "read the table at line {line} and left out {others} with other columns; to read another, copy it to its \
             own file, or name a column that only it has in brooks fit --y"
        ));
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
