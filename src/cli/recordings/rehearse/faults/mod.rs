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

use std::sync::Arc;

pub(super) use self::args::FaultArgs;
use self::host::Terminal;
use self::report::FaultReport;
use super::{RehearseCommand, distrust, open_replies};
use crate::cli::input::prices::Billing;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::cli::terminal::interrupt;
use crate::faults::{self, FaultyRun, Findings, Selection};
use crate::problem::plural;
use crate::replies::ReplyFile;
use crate::runner::Rehearsal;

pub(super) fn search(console: &Console, args: &RehearseCommand, selection: &Selection) -> CommandResult {
    let replies = Arc::new(open_replies(&args.replies)?);
    let file = &replies.index;
    args::check_steps(selection, file)?;

    let mut grid = args.grid.clone();
    let mut has_size = true;
    if !grid.has_sizes() {
        let size = args::recorded_size(file, &args.words)?;
        has_size = size.is_some();
        // The size then only decides which recorded run lends its replies.
        let peak = file.runs().iter().map(|run| run.peak).max().unwrap_or(1);
        grid = grid.at_size(size.unwrap_or(peak));
    }
    let combinations = grid.combinations(&args.words, args.prepare.as_deref(), console.seed)?;

    let mut terminal = Terminal::new(console, Billing::new(&args.prices)?, combinations.len() > 1);
    let mut rehearsal = Rehearsal::new(args.settings(console, &replies)?);
    let findings = interrupt::deferred(|| faults::search(&mut rehearsal, &combinations, selection, &mut terminal));
    terminal.finish();
    let findings = findings?;

    if !findings.clean_runs.is_empty() {
        for note in wording::notes(&findings, selection, file) {
            console.tell_later([note]);
        }
        let page = args.page.html.as_deref();
        let timelines = if page.is_some() { timeline::draw_examples(&findings)? } else { Vec::new() };
        console.emit_with_footer(&FaultReport { findings: &findings, has_size, timelines }, console.seed, page)?;
        console.print_waiting_notes();
    }
    conclude(&findings, file)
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
