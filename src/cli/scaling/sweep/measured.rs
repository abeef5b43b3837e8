//! `brooks sweep --measured`: reads the measurements that a sweep is compared with, and checks them before any run.

use std::path::Path;

use crate::cli::args::{Format, PriceArgs};
use crate::cli::input;
use crate::cli::input::{recorded_sizes, regular_file};
use crate::cli::scaling::sweep::args::SweepArgs;
use crate::cli::stored::totals::SHOWN;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::commands::Job;
use crate::experiment::measured::MeasuredPoints;
use crate::experiment::measured_curves::unpacked;
use crate::problem::Note;
use crate::report::render::number;
use crate::scenario::library::PAPER;
use crate::table::measurements::has_team_sizes;

/// Applies `--measured`. Its path is relative to the working directory, unlike a path in the scenario.
pub(super) fn with_table(console: &Console, job: Job, name: Option<&str>, prices: &PriceArgs) -> Result<Job, Failure> {
    let Some(name) = name else { return Ok(job) };
    let (name, table) = match name {
        PAPER | "none" => (name, Vec::new()),
        "-" => ("stdin", input::stdin()?),
        _ => (name, table_at(console, Path::new(name), prices)?),
    };
    Ok(job.with_measurements(name, table)?)
}

/// Reads a table of measurements, or builds such a table from the recorded runs at `path`.
fn table_at(console: &Console, path: &Path, prices: &PriceArgs) -> Result<Vec<u8>, Failure> {
    let table_of_sweep = path.join("sweep.csv");
    let path = if table_of_sweep.is_file() { table_of_sweep.as_path() } else { path };
    if recorded_sizes::is_folder_of_recordings(path) {
        return table_of_recordings(console, path, prices);
    }
    let bytes = regular_file::open(path).and_then(regular_file::read_all);
    let bytes = bytes.map_err(|error| Failure::Io { path: path.to_owned(), error })?;

    // A table of runs with tokens looks like a log of calls, but has a column of team sizes.
    let has_size_column =
        || unpacked(path.display().to_string(), bytes.clone()).is_ok_and(|file| has_team_sizes(&file));
    if recorded_sizes::has_format_of_recording(path) && !has_size_column() {
        return table_of_recordings(console, path, prices);
    }
    Ok(bytes)
}

fn table_of_recordings(console: &Console, path: &Path, prices: &PriceArgs) -> Result<Vec<u8>, Failure> {
    let sized = recorded_sizes::read_path(console, path, prices)?.sized;
    if sized.did_other_work() {
        return Err(Failure::Usage(format!(
            "--measured {}: its runs did different work at different sizes; expected recordings of the same job",
            path.display()
        )));
    }
    Ok(sized.to_table(&sized.varying_labels(), "agents"))
}

/// Fails if the table of measurements is invalid. Prints a note if the chosen output cannot show the comparison.
pub(super) fn check(console: &Console, args: &SweepArgs, job: &Job, points: usize) -> CommandResult {
    let Some(measured) = MeasuredPoints::read(job.scenario())? else { return Ok(()) };
    let source = &measured.source;
    if points > SHOWN {
        let most = number::count(SHOWN as u64);
        let text = format!("{source} is not compared, because the sweep has more than {most} points");
        console.tell(Note::warning("measured", text));
    } else if console.format == Format::Csv && args.page.html.is_none() && !measured.is_of_paper() {
        console.note(&format!("CSV has only the simulated rows; the other formats compare them with {source}"));
    } else if !console.is_prose() && !measured.is_of_paper() {
        // In prose, the answer itself has these warnings.
        for warning in measured.note_values().into_iter().filter(Note::is_warning) {
            console.tell(warning);
        }
    }
    Ok(())
}
