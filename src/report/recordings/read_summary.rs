//! The block that says how a recording was read. Every command prints it before its answer:
//!
//! ```text
//! Read 63 rows as 23 calls and 40 failed calls, in 4 requests. A typical call takes 9.7 s.
//!   --columns 'end=timestamp,duration:ms=latency_ms,model=model,error=error'
//!   Not used: estimated_tokens, isBatch.
//! ```

use std::collections::{BTreeMap, BTreeSet};

use crate::problem::{Note, first_few, listed, one_line, plural};
use crate::report::render::chart::svg::cut;
use crate::report::render::number;
use crate::report::render::shell::shell_word;
use crate::report::wording::ledger::{self, counted};
use crate::trace::ledger::{EstimatedOutput, ReadSummary, TableColumns};
use crate::trace::read::{ESTIMATED_OUTPUT, RECORDER_HINT};

const TIME_ZONE_ASSUMED: &str = "time-zone-assumed";
const UNIT_ASSUMED: &str = "unit-assumed";
/// The codes of the notes whose content the block has.
const REPLACED_NOTES: [&str; 7] = [
    "columns-matched",
    "other-events",
    "rows-filtered",
    "unit-inferred",
    ESTIMATED_OUTPUT,
    TIME_ZONE_ASSUMED,
    UNIT_ASSUMED,
];
/// Without `--verbose`, the block shows at most this many different mappings, and names this many unused columns.
const MAX_MAPPINGS: usize = 3;
const MAX_UNUSED: usize = 8;
/// The name of an unused column is cut to this width.
const MAX_NAME_WIDTH: usize = 40;

/// How a recording was read, with the notes of its import.
pub(crate) struct ImportBlock<'a> {
    pub(crate) summary: &'a ReadSummary,
    pub(crate) notes: &'a [Note],
    /// The name of the recording, for a command that may read several.
    pub(crate) name: Option<&'a str>,
    /// Where to give the mapping, for a command without `--columns`.
    pub(crate) mapping_hint: Option<String>,
}

impl ImportBlock<'_> {
    pub(crate) fn text(&self, is_verbose: bool) -> String {
        let tables = &self.summary.tables;
        let mut lines = vec![self.first_line()];
        lines.extend(mapping_lines(tables, is_verbose));
        if !tables.is_empty() {
            lines.extend(self.mapping_hint.as_ref().map(|hint| format!("({hint})")));
        }

        let mut sentences = Vec::new();
        let estimates = self.estimates();
        if !estimates.is_empty() {
            sentences.push(format!("Estimated: {}.", listed(&estimates)));
        }
        if self.has_note(TIME_ZONE_ASSUMED) {
            sentences.push("Times without a zone are taken as UTC.".to_owned());
        }
        sentences.extend(unused_columns(tables, is_verbose));
        if !sentences.is_empty() {
            lines.push(sentences.join(" "));
        }
        let misreadings = self.possible_misreadings();
        let is_doubtful = !misreadings.is_empty() || self.has_doubts();
        lines.extend(misreadings);
        if is_doubtful && !tables.is_empty() {
            lines.push(RECORDER_HINT.to_owned());
        }
        lines.join("\n  ")
    }

    /// Returns true if the importer has warned of its own reading, or could not tell the unit or the tasks.
    fn has_doubts(&self) -> bool {
        let is_unknown = self.summary.has_doubted_pool || self.summary.ledger.lacks_requests();
        is_unknown
            || self.has_note(UNIT_ASSUMED)
            || self.notes.iter().any(|note| note.is_warning() && note.key() == Some("--columns"))
    }

    /// Returns a line for each sign that the table has a column of errors or of requests that was not recognised.
    fn possible_misreadings(&self) -> Vec<String> {
        let summary = self.summary;
        let mut lines = Vec::new();
        if !summary.tables.is_empty() && summary.calls_without_tokens > 0 && summary.calls_with_tokens > 0 {
            let calls = counted(summary.calls_without_tokens, "call");
            lines.push(format!("Taken as successful: {calls} without tokens. To mark failures, map error or status."));
        }

        let lacks_ids = summary.tables.iter().any(|table| table.lacks_request_ids);
        let is_unsplit = summary.ledger.requests == summary.tables.len() && !summary.ledger.lacks_requests();
        if lacks_ids && is_unsplit && summary.typical_call.is_some() {
            lines
                .push("All calls of a file are read as one job (a request). If a column tells jobs apart, add run=COLUMN above.".to_owned());
        }
        lines
    }

    /// Returns true if the block makes it unnecessary to print a note. Warnings are always printed.
    pub(crate) fn replaces(&self, note: &Note) -> bool {
        let shows_ends = self.summary.tables.iter().any(|table| table.has_swapped_stamps);
        let is_shown = REPLACED_NOTES.contains(&note.code()) || (shows_ends && note.code() == "times-read-as-ends");
        is_shown && !note.is_warning()
    }

    fn has_note(&self, code: &str) -> bool {
        self.notes.iter().any(|note| note.code() == code)
    }

    fn first_line(&self) -> String {
        let summary = self.summary;
        let mut sentences = vec![ledger::describe_steps(&summary.ledger, !summary.tables.is_empty(), self.name)];
        sentences.extend(summary.typical_call.map(|time| format!("A typical call takes {time}.")));
        sentences.extend(ledger::describe_other_rows(&summary.ledger));
        sentences.join(" ")
    }

    /// Lists the values that are not in the recording, but were worked out from other values.
    fn estimates(&self) -> Vec<String> {
        let summary = self.summary;
        let mut estimates = Vec::from_iter(describe_output(summary.estimated_output));

        // A log without any duration has nothing to estimate them from.
        if summary.ledger.untimed_calls > 0 && summary.typical_call.is_some() {
            estimates.push(format!("the duration of {}", counted(summary.ledger.untimed_calls, "call")));
        }
        if let Some(stamps) = summary.ledger.stamps.filter(|stamps| stamps.moved_calls > 0) {
            estimates.push(format!("the exact start of {}", counted(stamps.moved_calls as usize, "call")));
        }
        if summary.estimated_times > 0 {
            estimates.push(format!("the start or end of {}", counted(summary.estimated_times, "step")));
        }

        if self.has_note(UNIT_ASSUMED) {
            estimates.push("the unit of the durations".to_owned());
        }
        if self.has_note("order-assumed") {
            estimates.push("the order of the calls".to_owned());
        }
        estimates
    }
}

fn describe_output(output: EstimatedOutput) -> Option<String> {
    if output.calls == 0 {
        return None;
    }
    let calls = counted(output.calls, "call");
    let tokens = number::count(output.tokens);
    let comparison = match output.added {
        0 => String::new(),
        added => format!(" instead of the log's {}", number::count(output.tokens.saturating_sub(added))),
    };
    Some(format!("the output tokens of {calls} ({tokens}{comparison})"))
}

/// Returns a line for each different mapping. If there are several, each names its files.
fn mapping_lines(tables: &[TableColumns], is_verbose: bool) -> Vec<String> {
    let mut files_by_mapping: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for table in tables {
        files_by_mapping.entry(&table.mapping).or_default().push(&table.file);
    }

    let has_several = files_by_mapping.len() > 1;
    let mut lines = Vec::new();
    for (mapping, files) in files_by_mapping {
        let option = format!("--columns {}", quoted(mapping));
        lines.push(match files[..] {
            [file] if has_several => format!("{option} ({})", one_line(file)),
            [file, ..] if has_several => {
                format!("{option} ({} and {})", one_line(file), plural(files.len() - 1, "more file"))
            }
            _ => option,
        });
    }

    if !is_verbose && lines.len() > MAX_MAPPINGS {
        let hidden = lines.split_off(MAX_MAPPINGS).len();
        lines.push(format!("and {}; -v lists all", plural(hidden, "more mapping")));
    }
    lines
}

/// Quotes a mapping even if a shell would not need it, so that the user can edit it freely.
fn quoted(mapping: &str) -> String {
    let word = shell_word(mapping);
    if word == mapping { format!("'{word}'") } else { word }
}

fn unused_columns(tables: &[TableColumns], is_verbose: bool) -> Option<String> {
    let mut seen = BTreeSet::new();
    let unused = tables.iter().flat_map(|table| &table.unused).filter(|name| seen.insert(*name));
    let limit = if is_verbose { usize::MAX } else { MAX_UNUSED };
    let names = first_few(unused.map(|name| cut(&one_line(name), MAX_NAME_WIDTH)), limit);
    (!names.is_empty()).then(|| format!("Not used: {}.", names.join(", ")))
}
