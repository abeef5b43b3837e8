//! `brooks sweep --measured`, and the check of the measurements before any run.

use std::path::PathBuf;

use crate::cli::args::{Format, SweepArgs};
use crate::cli::console::{CommandResult, Console, Failure};
use crate::cli::sweep::totals::SHOWN;
use crate::cli::{input, regular_file};
use crate::commands::Job;
use crate::experiment::measured::MeasuredPoints;
use crate::report::render::number;
use crate::scenario::library::PAPER;

/// Applies `--measured`. Unlike the key, its path is relative to the working directory.
pub(super) fn with_table(job: Job, name: Option<&str>) -> Result<Job, Failure> {
    let Some(name) = name else { return Ok(job) };
    let (name, table) = match name {
        PAPER | "none" => (name, Vec::new()),
        "-" => ("stdin", input::stdin()?),
        _ => {
            let path = PathBuf::from(name);
            let table = regular_file::open(&path).and_then(regular_file::read_all);
            (name, table.map_err(|error| Failure::Io { path, error })?)
        }
    };
    Ok(job.with_measurements(name, table)?)
}

/// Reports an invalid table, and notes if the output has no place for the comparison.
pub(super) fn check(console: &Console, args: &SweepArgs, job: &Job, points: usize) -> CommandResult {
    let Some(measured) = MeasuredPoints::read(job.scenario())? else { return Ok(()) };
    let source = &measured.source;
    if points > SHOWN {
        let most = number::count(SHOWN as u64);
        console.note(&format!("{source} is not compared, because the sweep has more than {most} points"));
    } else if console.format == Format::Csv && args.page.html.is_none() && !measured.is_of_paper() {
        console.note(&format!("CSV has only the simulated rows; the other formats compare them with {source}"));
    }
    Ok(())
}
