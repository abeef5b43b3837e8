//! The notes on the recording that a scenario names.

use crate::scenario::file::ScenarioFile;
use crate::scenario::price_file::PriceFile;
use crate::trace::BillCheck;

impl ScenarioFile {
    /// Returns the notes of the importer, and those on the prices of the calls unless the scenario replaces them.
    #[doc(hidden)]
    pub fn recording_notes(&self) -> Vec<String> {
        let Some(runs) = self.workflow().and_then(|workflow| workflow.recording()) else { return Vec::new() };
        let Some(notes) = &runs.notes else { return Vec::new() };
        let own = self.root().get("workload.prices").map(PriceFile::of_models);
        let is_repriced = self.root().key("prices").is_some();
        let table = own.as_ref().unwrap_or(PriceFile::built_in());
        let caveats = if is_repriced { Vec::new() } else { table.caveats(&runs.billed, "workload.prices") };
        [&notes[..], &caveats].concat()
    }

    /// Compares the recording with the figures that it states. Other prices for all calls are meant to change the cost.
    pub(crate) fn check_bill(&self) -> BillCheck {
        let Some(runs) = self.workflow().and_then(|workflow| workflow.recording()) else { return BillCheck::default() };
        let own = self.root().get("workload.prices").map(PriceFile::of_models);
        let check = own.as_ref().unwrap_or(PriceFile::built_in()).check_bill(&runs.billed);
        if self.root().key("prices").is_some() { BillCheck { cost: None, ..check } } else { check }
    }
}
