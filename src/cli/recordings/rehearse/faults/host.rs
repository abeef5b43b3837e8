//! Shows the progress of a search, and prices its runs.

use super::timeline::read_calls;
use crate::cli::input::prices::Billing;
use crate::cli::recordings::rehearse::{clock, remarks};
use crate::cli::terminal::console::Console;
use crate::cli::terminal::progress::Progress;
use crate::faults::{Host, Stage};
use crate::problem::{Note, one_line, plural};
use crate::recorder::RecordedProgram;
use crate::replies::LoggedCall;
use crate::runner::{Combination, News, Remark};
use crate::team::BilledTokens;

pub(super) struct Terminal<'a> {
    console: &'a Console,
    billing: Billing,
    has_several_sizes: bool,
    progress: Option<Progress>,
    shows_output: bool,
    /// True once the run that started last has printed a line.
    has_output: bool,
}

impl<'a> Terminal<'a> {
    pub(super) fn new(console: &'a Console, billing: Billing, has_several_sizes: bool) -> Terminal<'a> {
        Terminal { console, billing, has_several_sizes, progress: None, shows_output: false, has_output: false }
    }

    pub(super) fn finish(&mut self) {
        if let Some(progress) = self.progress.take() {
            progress.finish();
        }
    }

    fn name(&self, combination: &Combination) -> String {
        let fault = combination.conditions.trial.as_ref().and_then(|trial| trial.fault.as_ref());
        let name = fault.map(|fault| format!("{}@{}", fault.kind.name(), one_line(&fault.step)));
        let name = name.unwrap_or_else(|| "a clean run".to_owned());
        if self.has_several_sizes { format!("{name}, {combination}") } else { name }
    }

    /// Several runs usually have the same remark.
    fn tell_once(&self, note: Note) {
        if self.console.notes().iter().all(|told| told.text() != note.text()) {
            self.console.tell(note);
        }
    }
}

impl Host for Terminal<'_> {
    fn start_stage(&mut self, stage: Stage, runs: usize) {
        self.finish();
        if stage == Stage::Faults {
            let runs = plural(runs, "run");
            self.console.status(&format!(
                "The clean runs have passed. Next: {runs} with a fault, and one more for each problem."
            ));
        }
        self.shows_output = self.console.verbose || (stage == Stage::Faults && runs == 1);
        self.progress = Some(Progress::by_program_runs(self.console, runs));
    }

    fn show(&mut self, position: usize, combination: &Combination, news: News) {
        match news {
            News::Started => {
                self.has_output = false;
                if let Some(progress) = &self.progress {
                    progress.start_short_run(position, &self.name(combination));
                }
            }
            News::Output(line) if self.shows_output => {
                if !std::mem::replace(&mut self.has_output, true) {
                    self.console.status(&format!("The output of {}:", self.name(combination)));
                }
                self.console.status(&format!("  | {line}"));
            }
            News::Clock(remark) => self.tell_once(clock::note(&remark)),
            News::Output(_) | News::Answered(_) | News::Probing(_) => {}
        }
    }

    fn remark(&mut self, combination: &Combination, remark: &Remark) {
        for note in remarks::notes(combination, remark) {
            self.tell_once(note);
        }
    }

    fn run_cost(&mut self, calls: &RecordedProgram) -> Option<f64> {
        let totals = calls.totals();
        if totals.calls == totals.failed {
            return Some(0.0);
        }
        if totals.without_tokens > 0 {
            return None;
        }
        let trace = read_calls(&|out| calls.write(out)).ok()??;
        Some(self.billing.cost(&trace)).filter(|cost| cost.is_finite())
    }

    fn call_cost(&self, call: &LoggedCall) -> Option<f64> {
        let tokens = BilledTokens {
            input: call.input_tokens.into(),
            output: call.output_tokens.into(),
            ..BilledTokens::default()
        };
        Some(self.billing.table.of(&call.model)?.cost(tokens))
    }
}
