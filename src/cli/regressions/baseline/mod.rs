//! `brooks baseline`: records baselines, and reviews or accepts the results of failed checks.
//!
//! A baseline is a committed JSON file with the results of a scenario at each point of its sweep. A failed
//! `brooks check` writes the new results beside it, as a *pending* baseline (`hello.json.new`). `review` compares the
//! two files, and `accept` replaces the old one with the new one.

mod args;
pub(super) mod command_lines;
pub(super) mod files;
mod new_baseline;
pub(super) mod paths;
mod pending;
pub(super) mod record;
mod record_series;
mod record_timings;
mod review;

use crate::cli::regressions::baseline::args::{PendingArgs, RecordArgs};
use crate::cli::terminal::console::{CommandResult, Console};

#[derive(Debug, clap::Subcommand)]
pub(in crate::cli) enum BaselineAction {
    /// Write the sweep of a scenario, or a table of measured timings, as a baseline file, to be committed
    Record(Box<RecordArgs>),
    /// Show the differences between baselines and the results of failed checks
    Review(PendingArgs),
    /// Replace baselines with the results of failed checks
    Accept(PendingArgs),
}

pub(in crate::cli) fn baseline(console: &Console, action: &BaselineAction) -> CommandResult {
    match action {
        BaselineAction::Record(args) => record::record(console, args),
        BaselineAction::Review(args) => review::review(console, args),
        BaselineAction::Accept(args) => review::accept(console, args),
    }
}
