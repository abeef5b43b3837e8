//! Chooses the run that `replay` uses, if a recording holds several runs of one program.

use crate::cli::args::TraceArgs;
use crate::cli::terminal::console::{Failure, shell_word};
use crate::prediction::series::{SeriesCurves, curves_by_program};
use crate::problem::Note;
use crate::scenario::PriceFile;
use crate::trace::Trace;
use crate::trace::series::{RunTotals, Series};

/// Of a series, keeps only a typical run of the largest size. Of other runs that `brooks record` has written into one
/// file, keeps a typical one. Returns the note that says so.
pub(in crate::cli) fn keep_shown_run(files: &TraceArgs, runs: &mut Vec<Trace>) -> Result<Option<Note>, Failure> {
    if runs.len() < 2 || !runs.iter().all(|run| run.header.is_run_of_program()) {
        return Ok(None);
    }
    let count = runs.len();
    let names: Vec<String> = files.traces.iter().map(|path| shell_word(&path.to_string_lossy())).collect();
    let is_one_file = matches!(&files.traces[..], [path] if !path.is_dir());

    let text = if Series::is_series(runs.iter()) {
        let first = curves_by_program(&names.join(", "), std::mem::take(runs))?.swap_remove(0);
        let size = first.axes.appended_to(&first.largest().size.to_string());
        runs.push(first.typical_run().clone());
        format!(
            "this series has {count} runs, and only its largest size, {size}, is shown; FILE#N selects another run, and \
             brooks sweep {} compares the sizes",
            names.join(" ")
        )
    } else if is_one_file && runs.iter().all(|run| run.header.launch().before_calls().is_some()) {
        let position = RunTotals::most_typical(runs).unwrap_or_default();
        *runs = vec![runs.swap_remove(position)];
        format!(
            "only run {} of {count} is shown, whose time is nearest to their mean; FILE#N selects another",
            position + 1
        )
    } else {
        return Ok(None);
    };
    Ok(Some(Note::new("one-of-several-runs", text)))
}

/// Of a series, keeps only the run from which other teams are predicted. Returns the note that says so.
pub(super) fn keep_simulated_run(name: &str, runs: &mut Vec<Trace>) -> Result<Option<Note>, Failure> {
    if runs.len() < 2 || !Series::is_series(runs.iter()) {
        return Ok(None);
    }
    let curves = curves_by_program(name, std::mem::take(runs))?;
    runs.push(curves[0].typical_run().clone());
    Ok(Some(SeriesCurves::new(name, curves, PriceFile::built_in())?.check_pool("a prediction by replay")?))
}
