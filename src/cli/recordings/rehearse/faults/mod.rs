//! `brooks rehearse --faults`: finds out what a program does when one call goes wrong. `crate::faults` is the search.
//!
//! | job | module |
//! |---|---|
//! | read the flag | `args` |
//! | show the progress, and price the runs | `host` |
//! | the result in each format | `report`, `rows` |
//! | word a problem or an outcome | `wording` |
//! | draw the calls of a run | `timeline` |

mod args;
mod host;
mod report;
mod rows;
mod timeline;
mod wording;

use std::ffi::OsString;
use std::path::Path;

pub(super) use self::args::FaultArgs;
use self::host::Terminal;
use self::report::FaultReport;
use super::distrust;
use super::grid::GridArgs;
use crate::cli::args::PriceArgs;
use crate::cli::input::prices::Billing;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::cli::terminal::interrupt;
use crate::faults::{self, FaultyRun, Findings, Selection};
use crate::problem::plural;
use crate::replies::ReplyFile;
use crate::runner::{Rehearsal, Settings};

/// The arguments of the command that a search needs.
pub(super) struct FaultSearch<'a> {
    pub(super) selection: Selection,
    pub(super) file: &'a ReplyFile,
    pub(super) grid: &'a GridArgs,
    pub(super) words: &'a [OsString],
    pub(super) prepare: Option<&'a str>,
    pub(super) prices: &'a PriceArgs,
    pub(super) page: Option<&'a Path>,
}

impl FaultSearch<'_> {
    /// `settings` announces the runs, so it is called only once the arguments are known to be valid.
    pub(super) fn run(&self, console: &Console, settings: &dyn Fn() -> Result<Settings, Failure>) -> CommandResult {
        args::check_steps(&self.selection, self.file)?;
        let (grid, has_size) = self.sized_grid()?;
        let combinations = grid.combinations(self.words, self.prepare, console.seed)?;

        let mut terminal = Terminal::new(console, Billing::new(self.prices)?, combinations.len() > 1);
        let mut rehearsal = Rehearsal::new(settings()?);
        let findings =
            interrupt::deferred(|| faults::search(&mut rehearsal, &combinations, &self.selection, &mut terminal));
        terminal.finish();
        let findings = findings?;

        if !findings.clean_runs.is_empty() {
            console.tell_later(wording::notes(&findings, &self.selection, self.file));
            let timelines = if self.page.is_some() { timeline::draw_examples(&findings)? } else { Vec::new() };
            let report = FaultReport { findings: &findings, has_size, timelines };
            console.emit_with_footer(&report, console.seed, self.page)?;
            console.print_waiting_notes();
        }
        conclude(&findings, self.file)
    }

    /// Returns the grid with a size, and whether `-n` or the recording states that size.
    fn sized_grid(&self) -> Result<(GridArgs, bool), Failure> {
        if self.grid.has_sizes() {
            return Ok((self.grid.clone(), true));
        }
        let texts: Vec<OsString> = self.words.iter().cloned().chain(self.prepare.map(OsString::from)).collect();
        let size = args::recorded_size(self.file, &texts)?;
        // An unknown size only decides which recorded run lends its replies.
        let peak = self.file.runs().iter().map(|run| run.peak).max().unwrap_or(1);
        Ok((self.grid.at_size(size.unwrap_or(peak)), size.is_some()))
    }
}

/// A search that has tested nothing does not pass.
fn conclude(findings: &Findings, file: &ReplyFile) -> CommandResult {
    let mut lines: Vec<String> = Vec::new();
    for (combination, reason) in &findings.failures {
        lines.push(format!("No fault was tried. {}", distrust::describe(reason, combination, file)));
    }
    if !findings.problems.is_empty() {
        lines.push(format!("Found {}.", plural(findings.problems.len(), "problem")));
    }

    if findings.is_interrupted {
        lines.push("Interrupted before the end of the search.".to_owned());
        Err(Failure::Interrupted(lines.join("\n")))
    } else if !lines.is_empty() {
        Err(Failure::Finding(lines.join("\n")))
    } else if !findings.is_complete() {
        Err(Failure::Inconclusive("The search stopped early, because calls may have reached the provider.".to_owned()))
    } else if findings.runs.iter().any(FaultyRun::is_tested) {
        Ok(())
    } else {
        Err(Failure::Inconclusive("None of these faults could be tested.".to_owned()))
    }
}
