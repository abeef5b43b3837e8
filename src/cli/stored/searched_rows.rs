//! `searched.csv` in the folder of a sweep: the teams that the search for the best size has added to the table.

use std::path::Path;

use crate::cli::atomic_file;
use crate::cli::input::regular_file;
use crate::cli::stored::totals::SHOWN;
use crate::cli::terminal::console::{CommandResult, Failure};
use crate::commands::Answer;
use crate::experiment::SweepResult;
use crate::experiment::size_search::SearchedSweep;
use crate::experiment::sweep::table_reader;
use crate::report::sweeps::rows;

const FILE: &str = "searched.csv";

/// Stores the added teams if the sizes were searched. The file has only a header if the search added none.
pub(in crate::cli) fn write(answer: &Answer<'_>, folder: &Path) -> CommandResult {
    let Some(added) = answer.searched_teams() else { return Ok(()) };
    let series = rows::series(&added);
    Ok(atomic_file::write(folder.join(FILE), (rows::csv_head(&series) + &rows::csv_rows(&series)).as_bytes())?)
}

/// Gives an answer its stored teams. Without them, it searches when an output needs the chosen team.
pub(in crate::cli) fn restore(answer: &Answer<'_>, head: &SweepResult, folder: &Path) -> CommandResult {
    let path = folder.join(FILE);
    if !answer.is_searched() || !path.is_file() {
        return Ok(());
    }

    let name = path.display().to_string();
    let bytes = regular_file::open(&path).and_then(regular_file::read_all);
    let bytes = bytes.map_err(|error| Failure::Io { path, error })?;
    let head = SweepResult { axes: SearchedSweep::axes(head), ..head.clone() };
    answer.restore_search(table_reader::read(&head, &name, &bytes[..], SHOWN)?);
    Ok(())
}
