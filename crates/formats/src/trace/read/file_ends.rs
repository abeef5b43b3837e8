//! Detects the format of a file from its first and last bytes, and describes a file that no importer recognizes.

use std::collections::BTreeSet;
use std::io::{self, BufRead, Read};
use std::path::Path;

use crate::table::encoding::{ByteOrder, SAVE_AS_UTF8};
use crate::table::json::MAX_LINE;
use crate::table::{self, Head, ImportContext, RowSubject, SourceFile, TableFormat, names_of, team_runs};
use crate::trace::export::chrome;
use crate::trace::hints;
use crate::trace::import::{IMPORTERS, Importer, lone_duration};
use crate::trace::read::banner;
use crate::trace::read::import::text;
use crate::trace::read::source::Source;

/// Bytes at both ends of a file from which its format is inferred.
const HEAD_BYTES: usize = 64 << 10;
/// Bytes for a second attempt on JSON that no importer recognizes.
const LONG_HEAD_BYTES: usize = 4 << 20;
/// Bytes of a JSON string that matter for detection.
const MAX_STRING: usize = 4096;
/// The start of a JSON file is read again with shortened strings if it has fewer line breaks than this.
const MIN_LINE_BREAKS: usize = 4;

/// The first and last bytes of a file, in UTF-8. Only the first bytes are decompressed.
pub struct FileEnds {
    start: Vec<u8>,
    end: Vec<u8>,
}

impl FileEnds {
    pub fn read(source: &dyn Source, path: &Path) -> io::Result<FileEnds> {
        let mut start = Vec::with_capacity(HEAD_BYTES);
        // The importer reports a damaged file.
        let _ = text(source.peek(path, 0)?)?.take(HEAD_BYTES as u64).read_to_end(&mut start);
        let end = read_end(source, path)?;

        let is_cut = start.len() == HEAD_BYTES;
        let has_banner = banner::remove(&mut start).is_some();
        let looks_like_json = matches!(start.trim_ascii_start().first(), Some(b'{' | b'['));
        let mut ends = FileEnds { start, end };
        if is_cut && looks_like_json {
            ends.look_past_long_strings(source, path, has_banner)?;
        }
        Ok(ends)
    }

    /// Reads more of a JSON file if necessary. A long prompt or a long first record can hide the keys that identify the
    /// format and the session.
    fn look_past_long_strings(&mut self, source: &dyn Source, path: &Path, has_banner: bool) -> io::Result<()> {
        let line_breaks = memchr::memchr_iter(b'\n', &self.start).take(MIN_LINE_BREAKS).count();
        if line_breaks < MIN_LINE_BREAKS {
            self.start = shortened_start(source, path, HEAD_BYTES, has_banner)?;
        }

        let name = path.to_string_lossy();
        let is_recognized = self.is_native(&name) || self.detect(&name).is_some();
        if !is_recognized {
            self.start = shortened_start(source, path, LONG_HEAD_BYTES, has_banner)?;
        }
        Ok(())
    }

    pub(super) fn head<'a>(&'a self, path: &'a str) -> Head<'a> {
        Head { path, start: &self.start, end: &self.end }
    }

    /// Returns the column of durations, if the file is a table with only the durations and the tokens of calls. No
    /// importer recognizes such a file by itself.
    pub fn lone_duration(&self, path: &str) -> Option<String> {
        if self.detect(path).is_some() {
            return None;
        }
        lone_duration(&self.head(path))
    }

    /// Returns true for spans as Node's console prints them, also among other output.
    pub(super) fn is_node_console(&self) -> bool {
        ["\n  traceId: ", "\n  duration: ", "\n  attributes: {"].into_iter().all(|text| self.contains(text))
    }

    /// Returns true if the start of the file contains a text.
    fn contains(&self, text: &str) -> bool {
        memchr::memmem::find(&self.start, text.as_bytes()).is_some()
    }

    fn has_key(&self, key: &str) -> bool {
        self.contains(&format!("\"{key}\""))
    }

    fn first_line(&self) -> &[u8] {
        self.start.split(|&byte| byte == b'\n').next().unwrap_or_default()
    }

    /// Returns instructions for a recording that must be exported in another way.
    pub(super) fn export_hint(&self, name: &str) -> Option<String> {
        if self.is_node_console() {
            return Some(hints::NODE_CONSOLE.to_owned());
        }
        if self.start.starts_with(chrome::OPENING.as_bytes()) && self.contains("\"producer\":\"brooks") {
            return Some(chrome::NOT_READ.to_owned());
        }
        let is_database = self.start.starts_with(b"SQLite format 3") && name.contains("opencode");
        (is_database || name.ends_with("opencode.db")).then(|| {
            "cannot read opencode's database; find the session with `opencode session list`, then run \
                 `opencode export SESSION > session.json` (opencode 2: `opencode session export SESSION`)"
                .to_owned()
        })
    }

    /// Returns true if the importer with this name recognizes the file.
    pub fn has_format(&self, path: &str, format: &str) -> bool {
        IMPORTERS.iter().any(|importer| importer.name == format && (importer.sniff)(&self.head(path)).is_some())
    }

    /// Returns true if the start of the file contains the last key of any of these paths of a mapping. The last key is
    /// `b` in each of `a.b`, `a|b` and `a+b`.
    pub(super) fn mentions_any(&self, paths: &[&str]) -> bool {
        let mut keys = paths.iter().filter_map(|path| path.rsplit(['.', '|', '+']).next());
        keys.any(|key| self.contains(key))
    }

    /// Like `mentions_any`, but every path must be mentioned.
    pub(super) fn mentions_all(&self, paths: &[&str]) -> bool {
        paths.iter().all(|path| path.split(['|', '+']).any(|term| self.mentions_any(&[term])))
    }

    pub(super) fn is_json(&self) -> bool {
        TableFormat::infer(&self.start) == TableFormat::Json
    }

    /// Returns what the rows describe, if the file is a log. The rows of JSON may lie at any depth.
    pub(super) fn row_subject(&self, path: &str) -> Option<RowSubject> {
        if !self.is_json() {
            return RowSubject::of(&names_of(&self.head(path)));
        }

        let start = String::from_utf8_lossy(&self.start[..self.start.len().min(HEAD_BYTES)]);
        // The JSON may be cut off, so it is not parsed. A key is any quoted text that a colon follows.
        let pieces: Vec<&str> = start.split('"').collect();
        let mut keys: BTreeSet<&str> = BTreeSet::new();
        for pair in pieces.windows(2) {
            let (quoted, after_quote) = (pair[0], pair[1]);
            if after_quote.trim_start().starts_with(':') {
                // In JSON that is nested in a string, a backslash precedes the closing quote.
                keys.insert(quoted.trim_end_matches('\\'));
            }
        }
        RowSubject::of(&keys.into_iter().map(str::to_owned).collect::<Vec<_>>())
    }

    /// Describes the fault of a CSV file whose header does not fit most rows, although those are equally long.
    pub(super) fn unfit_header(&self, name: &str) -> Option<String> {
        if !self.is_delimited() || self.lacks_header() {
            return None;
        }

        let mut context = ImportContext::default();
        let rows = table::read(&SourceFile { path: name.to_owned(), bytes: self.start.clone() }, &[], &mut context);
        let problems = context.problems.list();
        let first = problems.first().filter(|problem| problem.line > 0)?;
        let alike = problems.iter().filter(|problem| problem.message == first.message).count();
        let are_most_alike = alike > 1 && 2 * alike > problems.len();
        (are_most_alike && context.problem_count() > rows.rows()).then(|| {
            format!(
                "the header does not fit the rows: line {} has {}; give each column a name in the first line",
                first.line, first.message
            )
        })
    }

    /// Returns advice on what to do instead, if the file has a row for each run of a team.
    pub(super) fn team_runs_hint(&self, name: &str) -> Option<String> {
        let evidence = team_runs::evidence(&SourceFile { path: name.to_owned(), bytes: self.start.clone() })?;
        let otherwise = "if each row is one call, name its columns, as in --columns model=NAME";
        Some(format!("{evidence}, not like a model call\n  {}\n  {otherwise}", team_runs::COMMANDS))
    }

    /// Returns true for a trace in the format of brooks, judging by the file name or by the first non-empty line.
    pub(super) fn is_native(&self, path: &str) -> bool {
        if path.contains(".steps.jsonl") {
            return true;
        }
        let line = self.start.split(|&byte| byte == b'\n').find(|line| !line.trim_ascii().is_empty());
        line.is_some_and(|line| {
            let text = String::from_utf8_lossy(line);
            let has_schema = text.split("\"schema\"").skip(1).any(has_native_schema_value);
            has_schema || text.trim_start().starts_with("{\"record\":")
        })
    }

    /// Returns true for a table whose first line has several numbers.
    pub(super) fn lacks_header(&self) -> bool {
        let line = String::from_utf8_lossy(self.first_line());
        let numbers = line.split([',', ';', '\t']).filter(|cell| cell.trim().parse::<f64>().is_ok_and(f64::is_finite));
        !self.is_json() && numbers.count() > 1
    }

    /// Returns true if the first line has delimiters, as in a CSV file.
    pub(super) fn is_delimited(&self) -> bool {
        !self.is_json() && self.first_line().iter().any(|byte| b",;\t".contains(byte))
    }

    /// Describes the supported format that is most similar to the file. Returns `None` if no format shares any key.
    ///
    /// The text has the form `the closest match is FORMAT: the file has KEYS, but it lacks KEYS`. For a delimited
    /// table, the text says instead that the header or the time columns are missing.
    pub(super) fn describe_closest_format(&self) -> Option<String> {
        let is_text = self.is_delimited() || self.start.starts_with(b"{\0");
        if is_text && table::check_encoding("", &self.start).is_err() {
            return Some(format!("it is not UTF-8 text; if it is a table or a log, {SAVE_AS_UTF8}"));
        }
        if self.is_delimited() {
            if self.lacks_header() {
                let advice = "describe the columns with --columns, or add a line that names them, such as \
                              start,model,input_tokens,output_tokens,duration_ms";
                return Some(format!(
                    "it looks like a table, but its first line has values instead of names; {advice}"
                ));
            }
            let reason = "its time columns were not recognized";
            return Some(format!("it looks like a table, but {reason} (use --columns start=NAME,end=NAME)"));
        }

        // `max_by_key` returns the last of equal counts, so the order is reversed: a tie goes to the first importer,
        // which has the most users.
        let best = IMPORTERS.iter().rev().max_by_key(|importer| self.percent_of_keys(importer))?;
        if self.percent_of_keys(best) == 0 {
            return None;
        }

        let (present, missing): (Vec<&str>, Vec<&str>) = best.keys.iter().copied().partition(|key| self.has_key(key));
        let missing = if missing.is_empty() {
            "its values differ".to_owned()
        } else {
            format!("it lacks {}", missing.join(", "))
        };
        Some(format!("the closest match is {}: the file has {}, but {missing}", best.name, present.join(", ")))
    }

    /// Returns the percentage of an importer's keys that the file contains.
    fn percent_of_keys(&self, importer: &Importer) -> usize {
        importer.keys.iter().filter(|key| self.has_key(key)).count() * 100 / importer.keys.len().max(1)
    }

    /// Returns the index of the importer that recognizes the file, and its evidence.
    pub(super) fn detect(&self, path: &str) -> Option<(usize, &'static str)> {
        let head = self.head(path);
        IMPORTERS.iter().enumerate().find_map(|(index, importer)| Some((index, (importer.sniff)(&head)?)))
    }
}

/// Returns the last bytes of a file, converted to UTF-8 if the file starts with a byte order mark of UTF-16.
fn read_end(source: &dyn Source, path: &Path) -> io::Result<Vec<u8>> {
    let mut byte_order_mark = Vec::new();
    source.peek(path, 0)?.take(2).read_to_end(&mut byte_order_mark)?;

    // An even offset keeps the units of UTF-16 whole.
    let offset = source.size(path).saturating_sub(HEAD_BYTES as u64).next_multiple_of(2);
    let mut end = Vec::with_capacity(HEAD_BYTES);
    source.peek(path, offset)?.take(HEAD_BYTES as u64).read_to_end(&mut end)?;

    match ByteOrder::marked(&byte_order_mark) {
        Some(order) => Ok(order.to_utf8(&end)),
        None => Ok(end),
    }
}

/// Returns true if the text after the key `"schema"` has the form `: "brooks.trace"`. Searching for `"brooks.trace"`
/// alone would not do, because the OpenTelemetry export has a key of that name.
fn has_native_schema_value(rest: &str) -> bool {
    rest.trim_start().strip_prefix(':').is_some_and(|value| value.trim_start().starts_with("\"brooks.trace\""))
}

/// Reads the start of a JSON file again, with its long strings cut short.
fn shortened_start(source: &dyn Source, path: &Path, limit: usize, has_banner: bool) -> io::Result<Vec<u8>> {
    let mut start = shorten_strings(text(source.peek(path, 0)?)?, limit);
    if has_banner {
        banner::remove(&mut start);
    }
    Ok(start)
}

/// Returns the first `limit` bytes of JSON after cutting its long strings short.
fn shorten_strings(json: Box<dyn BufRead + '_>, limit: usize) -> Vec<u8> {
    let mut in_string = false;
    let mut is_escaped = false;
    let mut string_length = 0;

    let mut kept = Vec::new();
    for byte in json.take(2 * MAX_LINE as u64).bytes().map_while(Result::ok) {
        if byte == b'"' && !is_escaped {
            in_string = !in_string;
            string_length = 0;
        } else if byte == b'\n' {
            // A line break also ends a string, so that an unmatched quote affects only one line.
            in_string = false;
            string_length = 0;
        }

        // Escaped bytes and UTF-8 continuation bytes are not counted, so that no cut splits an escape or a character.
        let is_continuation = byte & 0xc0 == 0x80;
        if in_string && !is_escaped && !is_continuation {
            string_length += 1;
        }
        is_escaped = byte == b'\\' && !is_escaped;

        if string_length <= MAX_STRING {
            kept.push(byte);
        }
        if kept.len() >= limit {
            break;
        }
    }
    kept
}
