//! `searched.csv` in the folder of a sweep: the rows that the search for the best size has added.

use std::path::Path;

use crate::cli::atomic_file;
use crate::cli::input::regular_file;
use crate::cli::stored::plan::PlanFile;
use crate::cli::stored::totals::SHOWN;
use crate::cli::terminal::console::{CommandResult, Failure};
use crate::experiment::size_search::SearchedSweep;
use crate::experiment::sweep::table_reader;
use crate::experiment::{PointResult, SweepResult};
use crate::report::sweeps::answer_rows;
use crate::report::sweeps::rows::{self, Series};
use crate::report::sweeps::sweep_answer::SweepAnswer;

const FILE: &str = "searched.csv";

/// Stores the added teams if the sizes were searched. The file has only a header if the search added none.
pub(super) fn write(answer: &SweepAnswer<'_>, folder: &Path) -> CommandResult {
    let Some(added) = &answer.findings().search.added else { return Ok(()) };
    let all = answer_rows::columns(answer);
    let columns: Vec<Series> = all.iter().map(|column| column.of_rows(added.iter().copied())).collect();
    Ok(atomic_file::write(folder.join(FILE), rows::table_csv(&columns).as_bytes())?)
}

/// Reads the stored teams. Returns `None` if the folder has no record of a search.
pub(in crate::cli) fn read(plan: &PlanFile, folder: &Path) -> Result<Option<Vec<PointResult>>, Failure> {
    let path = folder.join(FILE);
    // A pool gets further rows if it has a deadline.
    let may_have_rows = plan.focus.may_add_rows() || plan.focus.subject.is_pool();
    if !may_have_rows || !path.is_file() {
        return Ok(None);
    }

    let name = path.display().to_string();
    let bytes = regular_file::open(&path).and_then(regular_file::read_all);
    let bytes = bytes.map_err(|error| Failure::Io { path, error })?;
    let head = SweepResult { axes: SearchedSweep::axes(&plan.head()), ..plan.head() };
    Ok(Some(table_reader::read(&head, &name, &bytes[..], SHOWN)?))
}
