//! Reads the price table of `--prices FILE`, and computes what recorded runs cost.

use std::borrow::Cow;
use std::io::Read;
use std::path::Path;

use crate::cli::args::PriceArgs;
use crate::cli::input::regular_file;
use crate::cli::terminal::console::{Console, Failure};
use crate::problem::Note;
use crate::scenario::PriceFile;
use crate::trace::{Bill, BillCheck, BilledCalls, Trace};

/// Returns the built-in price table, with the prices in a file added to it.
pub(in crate::cli) fn table(path: Option<&Path>) -> Result<Cow<'static, PriceFile>, Failure> {
    let Some(path) = path else { return Ok(Cow::Borrowed(PriceFile::built_in())) };
    let mut bytes = Vec::new();
    // One byte beyond the limit shows that the file is too large.
    let limit = PriceFile::MAX_BYTES as u64 + 1;
    let read = regular_file::open(path).and_then(|file| file.take(limit).read_to_end(&mut bytes));
    read.map_err(|error| Failure::Io { path: path.to_owned(), error })?;
    Ok(Cow::Owned(PriceFile::parse(&path.display().to_string(), &bytes)?.added_to(PriceFile::built_in())))
}

/// Bills the runs of one command, and collects what the user must know about their prices.
pub(in crate::cli) struct Billing {
    pub(in crate::cli) table: Cow<'static, PriceFile>,
    is_built_in: bool,
    /// The calls billed so far, from which the notes on their prices are made.
    calls: BilledCalls,
}

impl Billing {
    pub(in crate::cli) fn new(args: &PriceArgs) -> Result<Billing, Failure> {
        let table = table(args.prices.as_deref())?;
        Ok(Billing { table, is_built_in: args.prices.is_none(), calls: BilledCalls::default() })
    }

    /// Returns the bill of a run. Without `--prices`, a run that names no model, such as a simulated one, has none.
    pub(in crate::cli) fn bill(&mut self, trace: &Trace) -> Option<Bill> {
        let has_bill = self.calls.add(trace, !self.is_built_in);
        has_bill.then(|| self.table.bill(trace))
    }

    /// Returns the cost of a run, with the costs that it states for calls without a price. An unknown cost is NaN.
    pub(in crate::cli) fn cost(&mut self, trace: &Trace) -> f64 {
        let bill = self.bill(trace);
        self.table.stated_costs(trace, &mut trace.steps.iter()).total_with(bill.as_ref()).unwrap_or(f64::NAN)
    }

    pub(in crate::cli) fn check(&self) -> BillCheck {
        self.table.check_bill(&self.calls)
    }

    pub(in crate::cli) fn caveats(&self) -> Vec<Note> {
        self.table.caveats(&self.calls, "--prices FILE")
    }

    /// Prints the source of the prices, inexact matches, and models without a price.
    pub(in crate::cli) fn print_notes(&self, console: &Console) {
        let source =
            if self.is_built_in { PriceFile::source_note(&self.calls) } else { self.table.fallback_note(&self.calls) };
        for note in source.map(|text| Note::new("prices", text)).into_iter().chain(self.caveats()) {
            console.tell(note);
        }
    }
}
