//! `--prices FILE`, and the bills of recorded runs.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::io::Read;
use std::path::Path;

use crate::cli::args::PriceArgs;
use crate::cli::console::{Console, Failure};
use crate::cli::regular_file;
use crate::problem::plural;
use crate::scenario::PriceFile;
use crate::trace::{AgentActivity, Bill, Trace, TraceStep};

/// Returns the price table in a file, or the built-in one.
pub(super) fn table(path: Option<&Path>) -> Result<Cow<'static, PriceFile>, Failure> {
    let Some(path) = path else { return Ok(Cow::Borrowed(PriceFile::built_in())) };
    let mut bytes = Vec::new();
    let limit = PriceFile::MAX_BYTES as u64 + 1;
    let read = regular_file::open(path).and_then(|file| file.take(limit).read_to_end(&mut bytes));
    read.map_err(|error| Failure::Io { path: path.to_owned(), error })?;
    Ok(Cow::Owned(PriceFile::parse(&path.display().to_string(), &bytes)?))
}

/// Bills the runs of one command, and collects what the user must know about their prices.
pub(super) struct Billing {
    pub(super) table: Cow<'static, PriceFile>,
    is_built_in: bool,
    models: BTreeSet<String>,
    total: Bill,
    /// Answered calls that lack their input or output count.
    uncounted: usize,
}

impl Billing {
    pub(super) fn new(args: &PriceArgs) -> Result<Billing, Failure> {
        let table = table(args.prices.as_deref())?;
        Ok(Billing {
            table,
            is_built_in: args.prices.is_none(),
            models: BTreeSet::new(),
            total: Bill::default(),
            uncounted: 0,
        })
    }

    /// Returns the bill of a run. Without `--prices`, a run that names no model, such as a simulated one, has none.
    pub(super) fn bill(&mut self, trace: &Trace) -> Option<Bill> {
        let billed = trace.steps.iter().filter(|step| step.tokens().is_some());
        let models: BTreeSet<&str> = billed.filter_map(|step| trace.model_of(step)).collect();
        if self.is_built_in && models.is_empty() {
            return None;
        }
        self.models.extend(models.into_iter().map(str::to_owned));
        let bill = self.table.bill(trace);
        self.total.add(&bill);
        // A side call may carry the usage of the others.
        if !trace.steps.iter().any(TraceStep::is_side_call) {
            let calls = trace.steps.iter().filter(|step| step.activity(&trace.names) == AgentActivity::Model);
            self.uncounted += calls.filter(|call| call.usage.input.and(call.usage.output).is_none()).count();
        }
        Some(bill)
    }

    /// Prints the source of the prices, inexact matches, and models without a price.
    pub(super) fn print_notes(&self, console: &Console) {
        if let Some(date) = self.table.date().filter(|_| self.is_built_in && self.total.calls > self.total.unpriced) {
            console.note(&format!("costs use API list prices of {date}; --prices FILE replaces them"));
        }
        for note in self.models.iter().filter_map(|model| self.table.prefix_note(model)) {
            console.note(&note);
        }
        if self.uncounted > 0 && self.total.calls > self.total.unpriced {
            console.note(&format!(
                "the cost is a lower bound: token counts are missing for {}",
                plural(self.uncounted, "call")
            ));
        }
        if self.total.unpriced > 0 {
            let (calls, models) = (plural(self.total.unpriced, "call"), self.total.unknown_models());
            console.note(&format!("the cost of {calls} is unknown: no price for {models}; list it in --prices FILE"));
        }
    }
}
