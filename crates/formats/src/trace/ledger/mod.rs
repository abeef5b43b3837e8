//! The ledger of a recording: every row is billed, merged into another row, or left out for a named reason.
//!
//! A *row* is a data line of a table, or a span. In any other format, each step counts as a row.

mod read_summary;
mod removed;
mod stamps;

pub use read_summary::{EstimatedOutput, ReadSummary, TableColumns};
pub use removed::{Removal, RemovedGroup, RemovedRows};
pub(in crate::trace) use stamps::JITTER;
pub use stamps::Stamps;

use serde_json::Value;

use crate::trace::bill::Bill;
use crate::trace::call_totals::CallTotals;
use crate::trace::model::{Header, Trace};
use crate::trace::stated::StatedRest;
use crate::trace::workflow::is_of_application;

/// Header key that marks a run whose calls have no id of a request, and that consists mostly of pauses.
const UNGROUPED: &str = "x.ungrouped";
/// Header key that marks a run of several calls that no column ties to a request, an agent or a parent.
const UNTIED: &str = "x.untied";

/// The rows of some runs, with the tokens and the cost of those that are billed.
#[derive(Clone, Debug, Default)]
pub struct Ledger {
    pub runs: usize,
    /// The runs that are requests of an application.
    pub requests: usize,
    /// The number of slots, if the calls are described as one pool.
    pub pool_slots: Option<usize>,
    /// The rows that became steps, including tools and agents.
    pub billed_rows: usize,
    /// The billed rows that are model calls, including failed and untimed ones.
    pub calls: usize,
    pub untimed_calls: usize,
    pub totals: CallTotals,
    /// The sum of all bills, if any run has one.
    pub bill: Option<Bill>,
    /// The costs that the log states for the calls without a price.
    pub stated: StatedRest,
    pub removed: RemovedRows,
    /// Set if the stamps are uncertain, or were repaired.
    pub stamps: Option<Stamps>,
    /// The calls of the runs that have no bill, or a bill without calls.
    calls_without_bill: usize,
    /// The calls that only the pauses between them have grouped into requests.
    ungrouped_calls: usize,
    /// The calls that no column ties to a request, an agent or a parent.
    untied_calls: usize,
    /// True if a request of an application has a failed call, or a call whose duration is estimated.
    has_imperfect_calls: bool,
}

impl Ledger {
    /// Adds a run with its bill, if it has one.
    pub fn add(&mut self, trace: &Trace, bill: Option<&Bill>) {
        self.removed.add_all(&RemovedRows::stored_in(trace));
        if let Some(stamps) = trace.header.stamps() {
            self.stamps = Some(self.stamps.unwrap_or_default().combined_with(stamps));
        }

        let earlier_calls = self.calls;
        self.add_steps(trace);
        self.totals += CallTotals::new(trace);
        self.runs += 1;
        self.requests += usize::from(is_of_application(trace) && !trace.header.is_pool());
        if trace.header.is_ungrouped() {
            self.ungrouped_calls += self.calls - earlier_calls;
        }
        if trace.header.is_untied() {
            self.untied_calls += self.calls - earlier_calls;
        }

        if let Some(bill) = bill {
            self.bill.get_or_insert_default().add(bill);
        }
        if bill.is_none_or(|bill| bill.calls == 0) {
            self.calls_without_bill += trace.steps.iter().filter(|step| step.is_call()).count();
        }
    }

    fn add_steps(&mut self, trace: &Trace) {
        let is_request = is_of_application(trace);
        let lacks_durations = is_request && trace.steps.iter().all(|step| step.start == step.end);

        for step in &trace.steps {
            // In spans, a side call holds the excess tokens of an agent's span, which is a row already.
            self.billed_rows += usize::from(!(is_request && step.is_side_call()));
            if !step.is_call_or_attempt(trace) {
                continue;
            }

            let has_failed = step.more().error.is_some();
            self.calls += 1;
            self.untimed_calls += usize::from(lacks_durations || step.is_untimed());
            self.has_imperfect_calls |= is_request && (has_failed || step.is_untimed());
        }
    }

    /// Adds a run that the command does not use.
    pub fn leave_out(&mut self, trace: &Trace) {
        let costs_nothing = !trace.steps.iter().any(|step| step.is_call() || !step.embeddings().is_empty());
        if costs_nothing {
            return self.add(trace, None);
        }
        self.removed.add_all(&RemovedRows::stored_in(trace));
        let file = trace.header.source.files.first().map_or(&trace.header.trace, |(path, _)| path);
        self.removed.add(Removal::OtherRun, trace.steps.len(), file, 0);
    }

    pub fn rows(&self) -> usize {
        self.billed_rows.saturating_add(self.removed.total())
    }

    /// Returns the sum of all bills, if any run has one. The calls of a run without a bill count as unpriced.
    pub fn total_bill(&self) -> Option<Bill> {
        let mut total = self.bill.clone()?;
        if self.calls_without_bill > 0 {
            total.calls += self.calls_without_bill;
            total.unpriced += self.calls_without_bill;
            total.unknown.insert(String::new());
        }
        Some(total)
    }

    /// Returns the cost of all calls, or `None` if a call has neither a price nor a stated cost.
    pub fn cost(&self) -> Option<f64> {
        self.stated.total_with(self.total_bill().as_ref())
    }

    /// Returns true if most calls are not tied to a request, so that a workflow made of them would be invented.
    pub fn lacks_requests(&self) -> bool {
        2 * self.ungrouped_calls > self.calls
    }

    /// Returns true if, for most calls, only their times suggest which other calls they waited for.
    pub fn has_guessed_order(&self) -> bool {
        2 * self.untied_calls > self.calls
    }

    /// Returns true if reports should show the ledger: a row is merged, damaged, failed or untimed.
    pub fn is_notable(&self) -> bool {
        let mut reasons = self.removed.groups().iter().map(|group| group.reason);
        self.has_imperfect_calls || reasons.any(|reason| reason.is_merge() || reason == Removal::Damaged)
    }
}

impl Header {
    fn is_ungrouped(&self) -> bool {
        self.extra.get(UNGROUPED) == Some(&Value::Bool(true))
    }

    pub(in crate::trace) fn set_ungrouped(&mut self) {
        self.extra.set(UNGROUPED, true);
    }

    fn is_untied(&self) -> bool {
        self.extra.get(UNTIED) == Some(&Value::Bool(true))
    }

    pub(in crate::trace) fn set_untied(&mut self) {
        self.extra.set(UNTIED, true);
    }
}
