//! The rows of a recording that did not become steps, by reason.
//!
//! An importer stores them in the header of its first trace, so that a native copy of a log has the log's ledger.

use serde::{Deserialize, Serialize};

use crate::table::ImportContext;
use crate::trace::model::Trace;
use crate::trace::workflow::is_workflow;

/// Header key of the list of removed rows.
const REMOVED_ROWS: &str = "x.removed_rows";

/// The reason why a row is not a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Removal {
    /// A second record of a step.
    Duplicate,
    /// An earlier state of a streamed reply.
    StreamFrame,
    /// The start of a step whose end has another row, or the request of a reply.
    Pair,
    /// A row that repeats the calls or the tool inside it.
    Wrapper,
    /// An invalid row, under `--skip-bad`.
    Damaged,
    /// The start of a call that has no end, or a row that names a model and nothing else.
    Unfinished,
    /// A row that the mapping drops.
    Filtered,
    /// A reply from a cache of the client.
    CacheHit,
    NotACall,
    /// A step of a run that the command does not use.
    OtherRun,
}

impl Removal {
    /// Returns true if another row accounts for the tokens of the removed row.
    pub fn is_merge(self) -> bool {
        matches!(self, Removal::Duplicate | Removal::StreamFrame | Removal::Pair | Removal::Wrapper)
    }
}

/// The rows that were removed for one reason.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RemovedGroup {
    pub reason: Removal,
    pub rows: usize,
    /// The file of the first row, without its folder, because traces are shared.
    pub file: String,
    /// The line of the first row, or 0 if the file has no lines.
    pub line: usize,
}

/// Counts removed rows. Code that drops a row must add it here, which requires a reason.
#[derive(Clone, Debug, Default)]
pub struct RemovedRows {
    /// Sorted by reason.
    groups: Vec<RemovedGroup>,
}

impl RemovedRows {
    /// Adds some rows, of which the first is at `line` of the file `path`.
    pub fn add(&mut self, reason: Removal, rows: usize, path: &str, line: usize) {
        if rows == 0 {
            return;
        }
        let file = path.rsplit(['/', '\\']).next().unwrap_or(path);
        match self.groups.binary_search_by_key(&reason, |group| group.reason) {
            Ok(index) => {
                let group = &mut self.groups[index];
                group.rows = group.rows.saturating_add(rows);
                if group.file == file {
                    group.line = group.line.min(line);
                }
            }
            Err(index) => self.groups.insert(index, RemovedGroup { reason, rows, file: file.to_owned(), line }),
        }
    }

    /// Adds a damaged row for each problem of an import, except for the first `earlier_problems`.
    pub(in crate::trace) fn add_problems(&mut self, context: &ImportContext, earlier_problems: usize) {
        let listed = context.problems.list();
        if let Some(first) = listed.get(earlier_problems).or(listed.last()) {
            self.add(Removal::Damaged, context.problem_count() - earlier_problems, &first.file, first.line as usize);
        }
    }

    pub fn add_all(&mut self, other: &RemovedRows) {
        for group in &other.groups {
            self.add(group.reason, group.rows, &group.file, group.line);
        }
    }

    pub fn groups(&self) -> &[RemovedGroup] {
        &self.groups
    }

    pub fn count(&self, reason: Removal) -> usize {
        self.groups.iter().find(|group| group.reason == reason).map_or(0, |group| group.rows)
    }

    pub fn total(&self) -> usize {
        self.groups.iter().map(|group| group.rows).fold(0, usize::saturating_add)
    }

    /// Returns the removed rows that the header of a trace lists.
    pub(in crate::trace) fn stored_in(trace: &Trace) -> RemovedRows {
        let stored = trace.header.extra.get(REMOVED_ROWS);
        let groups = stored.and_then(|list| Vec::<RemovedGroup>::deserialize(list).ok()).unwrap_or_default();
        // A file may list the reasons in any order, which `add_all` corrects.
        let mut removed = RemovedRows::default();
        removed.add_all(&RemovedRows { groups });
        removed
    }

    /// Moves the removed rows from the header of a trace to this list.
    pub(in crate::trace) fn take_from(&mut self, trace: &mut Trace) {
        if trace.header.extra.get(REMOVED_ROWS).is_some() {
            self.add_all(&RemovedRows::stored_in(trace));
            trace.header.extra.remove(REMOVED_ROWS);
        }
    }

    /// Moves the rows to the header of the first request among `traces`, or else of the first trace. Without any trace,
    /// the rows stay in this list.
    pub(in crate::trace) fn move_to(&mut self, traces: &mut [Trace]) {
        if self.groups.is_empty() {
            return;
        }
        let index = traces.iter().position(is_workflow).unwrap_or(0);
        let Some(trace) = traces.get_mut(index) else { return };

        self.take_from(trace);
        let list = serde_json::to_value(std::mem::take(&mut self.groups)).unwrap_or_default();
        trace.header.extra.set(REMOVED_ROWS, list);
    }
}
