//! Finds requests whose rows lie in several tables, as they do when a log is rotated or each process writes its own file.
//!
//! Tables are read one by one, and two of them may well use the same ids for different requests. So the parts are not
//! joined, and the user gets a warning.

use std::collections::BTreeMap;

use crate::engine::Time;
use crate::problem::{Note, one_line, plural};
use crate::table::timestamp;
use crate::trace::model::Trace;

/// Two runs with one id may be parts of a request if at most this time lies between them.
const LONGEST_GAP: Time = Time::from_us(30_000_000);

#[derive(Default)]
pub(super) struct SplitRequests {
    /// The start and the end of the latest run with each id, since 1970.
    times_by_id: BTreeMap<String, (Time, Time)>,
    /// The id of each run that continues an earlier one.
    continued: Vec<String>,
}

impl SplitRequests {
    pub(super) fn add(&mut self, trace: &Trace) {
        // The recorder writes each run to a single file.
        if !trace.header.is_application() || trace.header.is_from_recorder() {
            return;
        }
        let Some(origin) = timestamp::parse(&trace.header.origin) else { return };
        let start = origin.at;
        let end = start + trace.steps.iter().map(|step| step.end).max().unwrap_or_default();

        let id = &trace.header.trace;
        if let Some((other_start, other_end)) = self.times_by_id.insert(id.clone(), (start, end))
            && start.max(other_start) - end.min(other_end) <= LONGEST_GAP
        {
            self.continued.push(id.clone());
        }
    }

    pub(super) fn warning(&self) -> Option<Note> {
        let example = one_line(self.continued.first()?);
        let text = format!(
            "{} (such as {example}) had the id and the time of a request in another file, but counted separately; if \
             the files are parts of one log, requests are cut and rows may be billed twice, so join the files",
            plural(self.continued.len(), "request")
        );
        Some(Note::warning("split-requests", text))
    }
}
