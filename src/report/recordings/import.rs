//! Report of `brooks import`: the imported runs and the quality of each field.
//!
//! The *quality* of a field tells whether its values were recorded, inferred, estimated or absent in the source.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use serde_json::{Map, Value, json};

use crate::engine::Time;
use crate::problem::Problems;
use crate::problem::{one_line, plural};
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::json_seconds;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::trace::{Quality, Trace, TraceSummary};

/// A terminal shows the table of runs only if there are at most this many.
const MAX_ROWS: usize = 24;
/// The maximum number of notes on overlapping calls.
const MAX_OVERLAPS: usize = 5;

/// Imported traces.
#[derive(Clone, Debug, Default)]
pub(crate) struct ImportReport {
    rows: Vec<ImportRow>,
    /// For each field, the number of traces of each quality: recorded, inferred, estimated, absent.
    quality: BTreeMap<String, [usize; 4]>,
    /// Notes on agents whose calls overlap.
    overlaps: Vec<String>,
    /// For each key, the number of steps in which its value was estimated.
    estimated: BTreeMap<String, usize>,
    /// Number of records left out.
    pub skipped: usize,
    /// Why they were left out.
    pub(crate) problems: Problems,
}

#[derive(Clone, Debug)]
struct ImportRow {
    trace: String,
    format: String,
    summary: TraceSummary,
    quality: Vec<(String, Quality)>,
}

// Some calls of a run may have these two token fields while others lack them.
const INPUT_TOKENS_FIELD: &str = "gen_ai.usage.input_tokens";
const OUTPUT_TOKENS_FIELD: &str = "gen_ai.usage.output_tokens";

impl ImportRow {
    fn is_absent(&self, field: &str) -> bool {
        self.quality.iter().any(|(name, quality)| name == field && *quality == Quality::Absent)
    }

    /// Returns a text such as `3 of 5 calls` if only some calls have the field.
    fn coverage(&self, field: &str) -> Option<String> {
        let summary = &self.summary;
        let covered = match field {
            INPUT_TOKENS_FIELD => summary.calls_with_input,
            OUTPUT_TOKENS_FIELD => summary.calls_with_output,
            _ => return None,
        };
        (covered > 0 && covered < summary.llm_calls).then(|| format!("{covered} of {} calls", summary.llm_calls))
    }

    fn has_times(&self) -> bool {
        self.summary.duration > Time::ZERO || !self.is_absent("end_us")
    }

    /// Returns a cell with a number of tokens, and with the coverage of `field` if only some calls have it.
    fn tokens_cell(&self, known: Option<u64>, field: &str) -> Cell {
        let coverage = self.coverage(field).map_or(String::new(), |coverage| format!(" ({coverage})"));
        Cell::optional(known.map(|tokens| tokens as f64), |tokens| {
            Cell::number(tokens, format!("{}{coverage}", number::tokens(tokens)))
        })
    }

    fn to_json(&self) -> Value {
        let summary = &self.summary;
        let has_times = self.has_times();
        let mut qualities = Map::new();
        for (field, quality) in &self.quality {
            let text = self.coverage(field).unwrap_or_else(|| quality.name().to_owned());
            qualities.insert(field.clone(), text.into());
        }

        json!({
            "trace": self.trace, "format": self.format, "llm_calls": summary.llm_calls, "agents": summary.agents,
            "tool_calls": summary.tool_calls, "failed_calls": summary.failed_calls,
            "duration_s": has_times.then(|| json_seconds(summary.duration)),
            "input_tokens": summary.known_input(), "output_tokens": summary.known_output(),
            "calls_with_tokens": summary.calls_with_input.max(summary.calls_with_output),
            "max_concurrent_llm_calls": has_times.then_some(summary.max_concurrent_llm_calls),
            "files_written": self.files_written(), "quality": qualities,
        })
    }

    /// Returns the number of files written, or `None` if the source does not record them.
    fn files_written(&self) -> Option<usize> {
        (self.summary.files_written > 0 || !self.is_absent("files.write")).then_some(self.summary.files_written)
    }
}

impl ImportReport {
    /// Adds a trace.
    pub(crate) fn add(&mut self, trace: &Trace) {
        for (field, quality) in &trace.header.quality {
            self.quality.entry(field.clone()).or_default()[*quality as usize] += 1;
        }
        for step in &trace.steps {
            for key in &step.more().est {
                *self.estimated.entry(trace.name(*key).to_owned()).or_insert(0) += 1;
            }
        }

        self.rows.push(ImportRow {
            trace: trace.header.trace.clone(),
            format: trace.header.source.format.clone(),
            summary: TraceSummary::of(trace),
            quality: trace.header.quality.clone(),
        });
    }

    /// Adds a note on overlapping model calls of an agent.
    pub(crate) fn overlap(&mut self, trace: &Trace, agent: &str, calls: usize) {
        let begin = if calls == 1 { "begins" } else { "begin" };
        let calls = plural(calls, "call");
        let run = one_line(&trace.header.trace);
        self.overlaps.push(format!("{run}: {calls} {begin} while another of {agent:?} is under way"));
    }

    /// Sums a count over all runs.
    fn total(&self, count: fn(&TraceSummary) -> u64) -> u64 {
        self.rows.iter().map(|row| count(&row.summary)).sum()
    }

    /// Formats the sum of a token count over the runs that record it.
    fn total_tokens(&self, count: fn(&TraceSummary) -> Option<u64>) -> String {
        let known: Vec<u64> = self.rows.iter().filter_map(|row| count(&row.summary)).collect();
        if known.is_empty() { "unknown".to_owned() } else { number::tokens(known.iter().sum::<u64>() as f64) }
    }

    fn headline(&self) -> String {
        let runs = plural(number::count(self.rows.len() as u64), "run");
        let mut text = format!(
            "{runs}: {} model calls, {} tool calls, {} tokens in, {} out",
            number::count(self.total(|summary| summary.llm_calls as u64)),
            number::count(self.total(|summary| summary.tool_calls as u64)),
            self.total_tokens(TraceSummary::known_input),
            self.total_tokens(TraceSummary::known_output),
        );

        let covered = self.total(|summary| summary.calls_with_input.max(summary.calls_with_output) as u64);
        let all_calls = self.total(|summary| summary.llm_calls as u64);
        if covered > 0 && covered < all_calls {
            let _ = write!(text, " (tokens of {} of {} calls)", number::count(covered), number::count(all_calls));
        }

        let failed = self.total(|summary| summary.failed_calls as u64);
        if failed > 0 {
            let _ = write!(text, "; {} failed", plural(number::count(failed), "further call"));
        }
        if self.skipped > 0 {
            let _ = write!(text, "; {} left out as broken", self.skipped);
        }
        text
    }

    /// Builds a table with one row per run.
    pub(crate) fn table(&self) -> Table {
        let mut table = Table::new(vec![
            Column::text("trace", "run"),
            Column::text("format", "format"),
            Column::number("llm_calls", "calls"),
            Column::number("agents", "agents"),
            Column::number("tool_calls", "tools"),
            Column::number("duration_s", "duration"),
            Column::number("input_tokens", "tokens in"),
            Column::number("output_tokens", "tokens out"),
            Column::number("max_concurrent_llm_calls", "calls at once"),
            Column::number("files_written", "files written"),
        ]);

        for row in &self.rows {
            let summary = &row.summary;
            let has_times = row.has_times();
            table.push(vec![
                Cell::text(row.trace.clone()),
                Cell::text(row.format.clone()),
                Cell::count(summary.llm_calls as u64),
                Cell::count(summary.agents as u64),
                Cell::count(summary.tool_calls as u64),
                Cell::optional(has_times.then_some(summary.duration), |time| {
                    Cell::number(time.as_secs(), time.to_string())
                }),
                row.tokens_cell(summary.known_input(), INPUT_TOKENS_FIELD),
                row.tokens_cell(summary.known_output(), OUTPUT_TOKENS_FIELD),
                Cell::optional(has_times.then_some(summary.max_concurrent_llm_calls), |calls| {
                    Cell::count(calls as u64)
                }),
                Cell::optional(row.files_written(), |files| Cell::count(files as u64)),
            ]);
        }
        table
    }

    /// Builds a table of fields and qualities. A cell counts the runs, or reads "yes" if there is only one run.
    fn quality_table(&self) -> Table {
        let mut columns = vec![Column::text("field", "field")];
        columns.extend(Quality::NAMES.iter().map(|name| Column::number(name, name)));
        let mut table = Table::new(columns);

        for (field, counts) in &self.quality {
            let mut row = vec![Cell::text(field.clone())];
            row.extend(self.quality_cells(field, counts));
            table.push(row);
        }
        table
    }

    /// Returns a cell for each quality of a field, given the number of runs with each quality.
    fn quality_cells(&self, field: &str, counts: &[usize]) -> Vec<Cell> {
        // If only some calls of a single run have the field, their number replaces the "yes".
        if let [only] = self.rows.as_slice()
            && let Some(coverage) = only.coverage(field)
        {
            let mut cells = vec![Cell::text(coverage)];
            cells.resize_with(counts.len(), Cell::none);
            return cells;
        }

        let count_cell = |&count: &usize| {
            if count == 0 {
                Cell::none()
            } else if self.rows.len() == 1 {
                Cell::number(1.0, "yes".to_owned())
            } else {
                Cell::count(count as u64)
            }
        };
        counts.iter().map(count_cell).collect()
    }

    /// Returns a JSON array with an object for each run.
    pub(crate) fn to_json(&self) -> Value {
        self.rows.iter().map(ImportRow::to_json).collect()
    }
}

impl Report for ImportReport {
    fn document(&self, detail: Detail) -> Document {
        let mut document = Document::default();
        document.headline([self.headline()]).gap();
        if self.rows.len() <= MAX_ROWS || !detail.is_terminal() {
            document.table(self.table(), TableFit::Whole).gap();
        }
        document.table(self.quality_table(), TableFit::Whole);

        if !self.estimated.is_empty() {
            let keys: Vec<_> = self
                .estimated
                .iter()
                .map(|(key, &steps)| format!("{key} of {}", plural(number::count(steps as u64), "step")))
                .collect();
            document.gap().line(format!("estimated values (marked in the trace): {}", keys.join(", ")));
        }
        if !self.overlaps.is_empty() {
            let notes = self.overlaps.iter().take(MAX_OVERLAPS).map(|overlap| {
                format!("note: {overlap}: several agents share the name, or one makes concurrent calls")
            });
            document.gap().lines(notes);
        }
        document
    }

    fn json(&self) -> Value {
        json!({ "traces": self.to_json(), "skipped": self.skipped, "problems": self.problems.to_json()["errors"] })
    }

    fn csv(&self) -> String {
        self.table().to_csv()
    }
}
