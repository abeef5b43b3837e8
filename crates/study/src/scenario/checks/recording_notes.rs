//! The notes on the recording or the plan that a scenario names.

use crate::problem::Note;
use crate::scenario::file::ScenarioFile;
use crate::scenario::price_file::PriceFile;
use crate::trace::ledger::Ledger;
use crate::trace::{BillCheck, BilledCalls, Trace};

impl PriceFile {
    /// Adds a run to a ledger with the cost that `brooks replay` gives it. `is_from_user` is false for the list prices.
    pub(crate) fn add_to_ledger(&self, trace: &Trace, is_from_user: bool, ledger: &mut Ledger) {
        let has_bill = BilledCalls::default().add(trace, is_from_user);
        ledger.add(trace, has_bill.then(|| self.bill(trace)).as_ref());
        ledger.stated.add(self.stated_costs(trace, &mut trace.steps.iter()));
    }
}

impl ScenarioFile {
    /// Returns the notes from importing the recording. Adds notes on the prices of the recorded calls, unless the
    /// scenario sets `prices`.
    #[doc(hidden)]
    pub fn recording_notes(&self) -> Vec<Note> {
        let Some(runs) = self.workflow().and_then(|workflow| workflow.recording()) else { return Vec::new() };
        let Some(notes) = &runs.notes else { return Vec::new() };
        let mut notes = notes.clone();
        if self.root().key("prices").is_none() {
            let table = self.recording_prices();
            notes.extend(table.fallback_note(&runs.billed).map(|text| Note::new("prices", text)));
            notes.extend(table.caveats(&runs.billed, "workload.prices"));
        }
        notes
    }

    /// Returns the ledger of the recording. Its cost is that of `brooks replay`, whatever the scenario changes.
    #[doc(hidden)]
    pub fn ledger(&self) -> Option<Ledger> {
        let Some(runs) = self.recording() else { return self.rates()?.ledger.clone() };
        let is_from_user = self.root().get("workload.prices").is_some();
        let table = self.recording_prices();

        let mut ledger = Ledger::default();
        for trace in runs.traces.iter() {
            table.add_to_ledger(trace, is_from_user, &mut ledger);
        }
        ledger.billed_rows += runs.other_rows.billed_rows;
        ledger.removed.add_all(&runs.other_rows.removed);
        Some(ledger)
    }

    /// Returns notes on how the plan behind the scenario was read, and what could not be used.
    #[doc(hidden)]
    pub fn plan_notes(&self) -> Vec<Note> {
        let Some(plan) = self.plan() else { return Vec::new() };

        let mut notes = vec![Note::new("plan", format!("{}: {}", plan.path(), plan.summary()))];
        notes.extend(plan.selection().map(|selection| Note::new("plan", format!("read as tasks: {selection}"))));
        notes.extend(plan.warnings().iter().map(|warning| Note::warning("plan", warning.to_string())));
        notes
    }

    /// Returns a note if the prices of the scenario's own team are assumed, or matched only by a prefix of the model's
    /// name. The note is given only if the scenario relies on exact prices, by naming a price file or a cost limit.
    #[doc(hidden)]
    pub fn assumed_prices(&self) -> Option<Note> {
        let key = ["prices.file", "limits.cost"].into_iter().find(|path| self.root().get(path).is_some())?;
        let text = self.price_note(&self.scenario().ok()?)?;
        Some(Note::new("prices", text).with_key(key))
    }

    /// Compares the cost and the tokens that are computed from the recorded calls with the totals that the log itself
    /// states. The cost is not compared if the scenario sets `prices`.
    pub(crate) fn check_bill(&self) -> BillCheck {
        let Some(runs) = self.workflow().and_then(|workflow| workflow.recording()) else { return BillCheck::default() };
        let check = self.recording_prices().check_bill(&runs.billed);
        if self.root().key("prices").is_some() { BillCheck { cost: None, ..check } } else { check }
    }
}
