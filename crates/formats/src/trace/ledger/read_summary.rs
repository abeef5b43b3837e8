//! What the user needs in order to check how a recording was read: the counts, the columns and the estimates.

use serde::{Deserialize, Serialize};

use super::{Ledger, RemovedRows};
use crate::engine::Time;
use crate::trace::model::{Trace, TraceStep};
use crate::trace::workflow::is_of_application;

/// Header key that carries the `TableColumns` from the importer of tables to `read::import`, which removes it.
const TABLE_COLUMNS: &str = "x.table_columns";
/// The total in which an importer keeps the log's own count of output tokens, if it estimates some of them.
const STATED_OUTPUT: &str = "x.recorded_output_tokens";

/// The final reading of a home-made table.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct TableColumns {
    pub file: String,
    /// The reading as a value of `--columns`, with the units of the times.
    pub mapping: String,
    /// The columns that hold no field.
    pub unused: Vec<String>,
    /// True if a column that was matched to the start is read as the end.
    pub has_swapped_stamps: bool,
    /// True for the log of an application in which no column names the request of a call.
    pub lacks_request_ids: bool,
    /// The column of the time stamps; empty if there is none.
    pub stamp: String,
}

impl TableColumns {
    pub(in crate::trace) fn store_in(&self, trace: &mut Trace) {
        trace.header.extra.set(TABLE_COLUMNS, serde_json::to_value(self).unwrap_or_default());
    }

    pub(in crate::trace) fn take_from(trace: &mut Trace) -> Option<TableColumns> {
        let columns = TableColumns::deserialize(trace.header.extra.get(TABLE_COLUMNS)?).ok();
        trace.header.extra.remove(TABLE_COLUMNS);
        columns
    }
}

/// The output tokens of the runs in which some are estimated.
#[derive(Clone, Copy, Debug, Default)]
pub struct EstimatedOutput {
    /// The calls whose output is estimated.
    pub calls: usize,
    /// The tokens of those calls.
    pub tokens: u64,
    /// The tokens that the estimates add to the log's own counts, as far as those are known.
    pub added: u64,
}

/// A summary of all runs of a recording, as they were read.
#[derive(Clone, Debug, Default)]
pub struct ReadSummary {
    /// The rows, without their cost.
    pub ledger: Ledger,
    /// The median duration of the successful calls whose duration is recorded.
    pub typical_call: Option<Time>,
    /// One entry for each home-made table.
    pub tables: Vec<TableColumns>,
    pub estimated_output: EstimatedOutput,
    /// The steps in the logs of agents whose start or end is estimated.
    pub estimated_times: usize,
    /// The calls in the tables of applications that have no error, by whether they have tokens.
    pub calls_with_tokens: usize,
    pub calls_without_tokens: usize,
    /// True if the calls of a table fit a pool, but may also depend on each other.
    pub has_doubted_pool: bool,
    /// The durations from which `finish` takes the median.
    durations: Vec<Time>,
}

impl ReadSummary {
    pub(in crate::trace) fn add(&mut self, trace: &Trace) {
        self.ledger.add(trace, None);
        self.add_estimates(trace);
        self.has_doubted_pool |= trace.header.has_doubted_pool();

        if trace.header.is_application() {
            for call in trace.steps.iter().filter(|step| step.is_call() && step.more().error.is_none()) {
                if call.usage.input.unwrap_or(0) > 0 || call.usage.output.unwrap_or(0) > 0 {
                    self.calls_with_tokens += 1;
                } else {
                    self.calls_without_tokens += 1;
                }
            }
        }

        if trace.steps.iter().any(|step| step.end > step.start) {
            let calls = trace.steps.iter().filter(|step| is_timed_reply(step));
            self.durations.extend(calls.map(|call| call.end - call.start));
        }
    }

    fn add_estimates(&mut self, trace: &Trace) {
        // Spans also mark their times as estimates if these only lack a zone. The ledger counts their real estimates.
        let marks_estimated_times = !is_of_application(trace);
        let mut output = 0;
        for step in &trace.steps {
            let tokens = u64::from(step.usage.output.unwrap_or(0));
            output += tokens;
            if is_estimated(trace, step, "gen_ai.usage.output_tokens") {
                self.estimated_output.calls += 1;
                self.estimated_output.tokens += tokens;
            }
            if marks_estimated_times && (is_estimated(trace, step, "start_us") || is_estimated(trace, step, "end_us")) {
                self.estimated_times += 1;
            }
        }

        if let Some(stated) = trace.total(STATED_OUTPUT) {
            self.estimated_output.added += output.saturating_sub(stated as u64);
        }
    }

    /// Describes the table as the one run of a pool, with the columns of its `items` and `workers`. `swaps_stamps` is
    /// true if the pool reads the time stamps on the other side of their calls.
    pub(in crate::trace) fn read_as_pool(
        &mut self,
        slots: usize,
        items: Option<&str>,
        workers: Option<&str>,
        swaps_stamps: bool,
    ) {
        // Spans have no columns to revise.
        if self.tables.is_empty() && items.is_some() {
            self.ledger.runs = 1;
            self.count_as_pool(slots);
        }
        let [table] = &mut self.tables[..] else { return };
        table.lacks_request_ids = false;
        table.unused.retain(|name| ![items, workers].contains(&Some(name.as_str())));

        let mut parts = Vec::from_iter(items.map(|column| format!("task={column}")));
        for part in table.mapping.split(',') {
            let (field, rest) = part.split_at(part.find([':', '=']).unwrap_or(0));
            parts.push(match field {
                "task" => continue,
                "run" | "agent" if items.is_some() && rest.strip_prefix('=') == items => continue,
                "start" if swaps_stamps => format!("end{rest}"),
                "end" if swaps_stamps => format!("start{rest}"),
                _ => part.to_owned(),
            });
        }
        table.mapping = parts.join(",");
        self.ledger.runs = 1;
        self.count_as_pool(slots);
    }

    /// Describes the runs as jobs instead of requests, and a single run as a pool.
    pub(in crate::trace) fn count_as_pool(&mut self, slots: usize) {
        self.ledger.pool_slots = (self.ledger.runs == 1).then_some(slots);
        self.ledger.requests = 0;
        self.ledger.ungrouped_calls = 0;
    }

    /// Completes the summary. `unlisted` are the removed rows that no run lists.
    pub(in crate::trace) fn finish(&mut self, unlisted: &RemovedRows) {
        self.ledger.removed.add_all(unlisted);

        let mut durations = std::mem::take(&mut self.durations);
        durations.sort_unstable();
        if let Some(upper) = durations.get(durations.len() / 2) {
            let lower = durations[(durations.len() - 1) / 2];
            self.typical_call = Some(Time::from_us(lower.as_us().midpoint(upper.as_us())));
        }
    }
}

fn is_timed_reply(step: &TraceStep) -> bool {
    let only_waited = step.end > step.start && step.waited() >= step.end - step.start;
    step.is_call() && step.more().error.is_none() && !step.is_untimed() && !step.is_side_call() && !only_waited
}

fn is_estimated(trace: &Trace, step: &TraceStep, key: &str) -> bool {
    step.more().est.iter().any(|&name| trace.name(name) == key)
}
