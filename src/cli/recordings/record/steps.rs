//! The table of steps in the summary of `brooks record`.

use std::collections::BTreeMap;

use crate::cli::terminal::console::Console;
use crate::experiment::program_steps::{ProgramSteps, StepGrowth};
use crate::report::recordings::program_steps::{self, MAX_ROWS};
use crate::scenario::PriceFile;
use crate::trace::Trace;

/// The steps of each run, by its size.
#[derive(Default)]
pub(super) struct StepsBySize(BTreeMap<u32, Vec<ProgramSteps>>);

impl StepsBySize {
    pub(super) fn add(&mut self, run: &Trace) {
        let steps = ProgramSteps::new(std::slice::from_ref(run), PriceFile::built_in());
        self.0.entry(run.header.launch().size.unwrap_or(0)).or_default().push(steps);
    }

    /// Prints the steps at the largest size, if there are several steps.
    pub(super) fn print(&self, console: &Console) {
        let Some((smallest, largest)) = self.0.first_key_value().zip(self.0.last_key_value()) else { return };
        let steps = [smallest.1, largest.1].map(|runs| ProgramSteps::mean(runs));
        let Some(table) = program_steps::table(&steps[1], MAX_ROWS) else { return };

        if self.0.len() > 1 {
            console.status(&format!("Steps at size {}:", largest.0));
        }
        let has_color = false;
        for line in table.to_text(has_color).lines() {
            console.status(line);
        }
        if let Some(growth) = StepGrowth::fastest([*smallest.0, *largest.0], steps.each_ref()) {
            console.status(&program_steps::describe_growth(&growth));
        }
    }
}
