//! Writes the result files of a sweep (CSV, Parquet and JSON Lines) from its parts, with the points in order.
//!
//! A *part* is a file of finished points that a running sweep has saved. A *row group* is a batch of rows that are
//! written together. The result files do not depend on how the sweep was split into shards and parts.
//!
//! The tables of a sweep with an answer have the rows of that answer. A larger sweep is read twice, for its summary and
//! for its tables, so that memory holds only one row group, and one part per folder.

use std::path::{Path, PathBuf};

use crate::cli::args::{Format, PerRun};
use crate::cli::stored::merged_points::MergedPoints;
use crate::cli::stored::own_files::ResultList;
use crate::cli::stored::plan::PlanFile;
use crate::cli::stored::row_file::{RowFile, RunFile};
use crate::cli::stored::totals::{HELD, SHOWN, Total};
use crate::cli::stored::{earlier_sweep, searched_rows, stored_model};
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::commands::{Answer, Studies};
use crate::experiment::advice::Focus;
use crate::experiment::summary::SweepSummary;
use crate::experiment::sweep::QueueNames;
use crate::experiment::{PointResult, SweepResult};
use crate::report::PointTable;
use crate::report::sweeps::answer_rows;
use crate::report::sweeps::parquet::GROUP as ROWS_PER_GROUP;
use crate::report::sweeps::rows::{self, Series};

/// The saved points of a whole sweep.
pub(in crate::cli) struct Assembly<'a> {
    folders: &'a [PathBuf],
    /// The planned rows. There are none if they are more than a table shows.
    pub(in crate::cli) result: SweepResult,
    pub(in crate::cli) total: Total,
    /// Points that were in more than one part.
    pub(in crate::cli) duplicates: usize,
    /// The queues of all points, because every row group needs the same columns.
    queues: QueueNames,
}

impl<'a> Assembly<'a> {
    /// Reads the points in `folders`, and passes every row to `on_row`. Its `Focus` says which teams are overloaded,
    /// that is, cannot keep up with a stream of tasks.
    ///
    /// # Errors
    ///
    /// Fails if a part cannot be read, or if points are missing.
    pub(in crate::cli) fn new(
        plan: &PlanFile,
        folders: &'a [PathBuf],
        on_row: &mut dyn FnMut(&PointResult, &Focus),
    ) -> Result<Assembly<'a>, Failure> {
        let mut result = plan.head();
        let mut total = Total::new(&result, &plan.focus, plan.points);
        total.keep_rows_for_page(&result, &plan.focus, plan.points, plan.command.as_deref());
        let mut queues = QueueNames::default();

        let mut points = MergedPoints::new(folders, plan)?;
        while let Some(group) = next_group(&mut points, plan)? {
            let focus = plan.focus.with_overloads(&group);
            for row in &group.rows {
                queues.add_row(row);
                total.add(row, &focus);
                on_row(row, &focus);
            }
            if plan.points <= SHOWN {
                result.rows.extend(group.rows);
            }
        }

        let missing = points.missing(plan.points);
        if missing > 0 {
            let all = plan.points;
            return Err(Failure::Incomplete(format!(
                "{missing} of {all} points are missing; {}",
                plan.how_to_finish()
            )));
        }
        total.finish();
        Ok(Assembly { folders, result, total, duplicates: points.duplicates, queues })
    }

    /// Writes the result files to `output`, and prints the rows if the format is CSV. Keep the returned list until the
    /// other results of the sweep are written.
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be read or written.
    pub(in crate::cli) fn write(
        &self,
        console: &Console,
        plan: &PlanFile,
        answer: Option<&Answer<'_>>,
        output: &Path,
    ) -> Result<ResultList, Failure> {
        let mut tables = Tables::create(console, plan, output)?;
        let decided = answer.and_then(|answer| answer.study(Studies::NONE).sweep());
        match &decided {
            Some(decided) => {
                let findings = decided.findings();
                let new_rows = stored_model::new_rows(plan, findings.search.added.as_deref());
                tables.add(answer_rows::columns(decided), decided.sweep(), &findings.focus, new_rows)?;
            }
            None => self.add_row_groups(plan, &mut tables)?,
        }
        let runs = self.write_runs(plan, output)?;

        // The earlier results stay until now, because the parts of a merge may be damaged or gone.
        let list = earlier_sweep::make_room(output, Some(plan))?;
        for file in [tables.csv, tables.parquet, tables.points].into_iter().chain(runs) {
            file.keep(console)?;
        }
        if let Some(decided) = &decided {
            searched_rows::write(decided, output)?;
        }
        Ok(list)
    }

    /// Writes the rows of a sweep that is too large for an answer.
    fn add_row_groups(&self, plan: &PlanFile, tables: &mut Tables<'_>) -> CommandResult {
        let summary = self.total.summary.as_ref();
        let advised = summary.map_or_default(SweepSummary::advised_rows);

        let mut points = MergedPoints::new(self.folders, plan)?;
        let mut first_row = 0;
        while let Some(group) = next_group(&mut points, plan)? {
            let indices = first_row..first_row + group.rows.len();
            first_row = indices.end;

            let mut columns = answer_rows::undecided_columns(&group, &self.queues, &plan.focus);
            if let Some(summary) = summary {
                rows::add_curve_columns(&mut columns, &summary.verdicts, indices.clone());
                let start = advised.partition_point(|&row| row < indices.start);
                let end = advised.partition_point(|&row| row < indices.end);
                rows::add_advised_column(&mut columns, &advised[start..end], indices);
            }
            tables.add(columns, &group, &plan.focus.with_overloads(&group), &[])?;
        }
        Ok(())
    }

    /// Writes the file with one row for each run of the planned points, if the sweep has `--per-run`.
    fn write_runs(&self, plan: &PlanFile, output: &Path) -> Result<Option<RowFile>, Failure> {
        let Some(format) = plan.per_run.as_deref().and_then(PerRun::from_name) else { return Ok(None) };
        let path = output.join(format!("runs.{}", format.name()));
        let mut runs = RunFile::new(RowFile::create(path, format, stored_model::about(plan))?, plan.model_version);

        let head = plan.head();
        let mut points = MergedPoints::new(self.folders, plan)?;
        while let Some(point) = points.next()? {
            runs.add(&head, &plan.focus, point.row, point.runs)?;
        }
        runs.flush(&head)?;
        Ok(Some(runs.file))
    }
}

/// Reads the next row group. Returns `None` after the last.
fn next_group(points: &mut MergedPoints, plan: &PlanFile) -> Result<Option<SweepResult>, Failure> {
    let mut group = plan.head();
    while group.rows.len() < ROWS_PER_GROUP
        && let Some(point) = points.next()?
    {
        group.rows.push(point.row);
    }
    Ok((!group.rows.is_empty()).then_some(group))
}

/// The open files that have one row for each point.
struct Tables<'a> {
    console: &'a Console,
    plan: &'a PlanFile,
    /// `sweep.csv`: all columns.
    csv: RowFile,
    /// `sweep.parquet`: the same table as `sweep.csv`.
    parquet: RowFile,
    /// `points.csv`: the columns that `layout` selects.
    points: RowFile,
    /// The columns of `points`, which the first rows decide.
    layout: Option<PointTable>,
}

impl<'a> Tables<'a> {
    fn create(console: &'a Console, plan: &'a PlanFile, output: &Path) -> Result<Tables<'a>, Failure> {
        // `PerRun` only names the file format here.
        Ok(Tables {
            console,
            plan,
            csv: RowFile::create(output.join("sweep.csv"), PerRun::Csv, Vec::new())?,
            parquet: RowFile::create(output.join("sweep.parquet"), PerRun::Parquet, stored_model::about(plan))?,
            points: RowFile::create(output.join("points.csv"), PerRun::Csv, Vec::new())?,
            layout: None,
        })
    }

    /// Appends the `columns` of some rows. `focus` knows which of their teams are overloaded.
    fn add(&mut self, columns: Vec<Series>, sweep: &SweepResult, focus: &Focus, new_rows: &[usize]) -> CommandResult {
        let mut columns = stored_model::adapt_to_model(columns, sweep, self.plan.model_version, new_rows);
        if self.console.format == Format::Csv && !self.console.is_brief() {
            // The printed columns are the same as those of a sweep without a folder.
            let mut printed = columns.clone();
            if self.plan.points > HELD {
                printed.retain(|column| !rows::is_decided_column(&column.name));
            }
            let header = if self.layout.is_none() { rows::csv_head(&printed) } else { String::new() };
            self.console.print(&(header + &rows::csv_rows(&printed)));
        }

        self.csv.write(&columns)?;
        let row_count = sweep.rows.len();
        for first in (0..row_count).step_by(ROWS_PER_GROUP) {
            let group = first..row_count.min(first + ROWS_PER_GROUP);
            self.parquet.write(&columns.iter().map(|column| column.of_rows(group.clone())).collect::<Vec<_>>())?;
        }

        // `points.csv` selects from the columns of `sweep.csv` and from the columns on overloads.
        columns.extend(PointTable::overloads(sweep, focus));
        let layout = self.layout.get_or_insert_with(|| PointTable::new(&sweep.axes, &columns));
        self.points.write(&layout.select(&columns))
    }
}
