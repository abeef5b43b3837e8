//! Writes the result files of a sweep (CSV, Parquet and JSON Lines) from its parts, with the points in order.
//!
//! A *part* is a file of finished points that a running sweep has saved. A *row group* is a batch of rows that are
//! written together. Memory holds one row group, and one part per folder. The result files do not depend on how the
//! sweep was split into shards and parts.

use std::path::{Path, PathBuf};

use crate::cli::args::{Format, PerRun};
use crate::cli::stored::merged_points::MergedPoints;
use crate::cli::stored::own_files::ResultList;
use crate::cli::stored::plan::PlanFile;
use crate::cli::stored::row_file::{RowFile, RunFile};
use crate::cli::stored::totals::{HELD, SHOWN as MAX_SHOWN_POINTS, SUMMARISED, Total};
use crate::cli::stored::{earlier_sweep, stored_model};
use crate::cli::terminal::console::{Console, Failure};
use crate::experiment::advice::Focus;
use crate::experiment::summary::SummaryBuilder;
use crate::experiment::summary::verdict::Verdicts;
use crate::experiment::sweep::{Finished, QueueNames};
use crate::experiment::{PointResult, SweepResult};
use crate::report::PointTable;
use crate::report::recordings::rates::data::fill_request_columns;
use crate::report::sweeps::parquet::GROUP as ROWS_PER_GROUP;
use crate::report::sweeps::rows;

/// Assembled sweep.
pub(in crate::cli) struct Assembled {
    /// The result, without rows if there are more than a table shows.
    pub(in crate::cli) result: SweepResult,
    pub(in crate::cli) total: Total,
    /// Points that were in more than one part.
    pub(in crate::cli) duplicates: usize,
    /// Keep this until the other results of the sweep are written.
    pub(in crate::cli) list: ResultList,
}

/// Writes the points saved in `folders` to result files in `output`. Also passes every row to `on_row`, and prints the
/// rows if the format is CSV.
///
/// # Errors
///
/// Fails if a file cannot be read or written, or if points are missing. With missing points, no file is written.
pub(in crate::cli) fn assemble(
    console: &Console,
    plan: &PlanFile,
    folders: &[PathBuf],
    output: &Path,
    on_row: &mut dyn FnMut(&PointResult, &Focus),
) -> Result<Assembled, Failure> {
    let survey = Survey::new(plan, folders)?;
    let mut points = MergedPoints::new(folders, plan)?;
    let mut assembly = Assembly::new(console, plan, survey, output, on_row)?;
    while let Some(point) = points.next()? {
        assembly.add(point)?;
    }

    let missing = points.missing(plan.points);
    if missing > 0 {
        let all = plan.points;
        return Err(Failure::Incomplete(format!("{missing} of {all} points are missing; {}", plan.how_to_finish())));
    }
    // The earlier results stay until now, because the parts of a merge may be damaged or gone.
    let list = earlier_sweep::make_room(output, Some(plan))?;
    let (result, total) = assembly.finish()?;
    Ok(Assembled { result, total, duplicates: points.duplicates, list })
}

/// What the rows need to know about the whole sweep. It is read in a first pass over the saved points.
struct Survey {
    /// The queues of all points, because every row group needs the same columns.
    queues: QueueNames,
    verdicts: Verdicts,
}

impl Survey {
    fn new(plan: &PlanFile, folders: &[PathBuf]) -> Result<Survey, Failure> {
        let has_verdicts = plan.model_version >= stored_model::FIRST_WITH_VERDICTS && plan.points <= SUMMARISED;
        let mut builder = has_verdicts.then(|| SummaryBuilder::new(&plan.head(), &plan.focus, plan.points));
        let mut queues = QueueNames::default();

        let mut points = MergedPoints::new(folders, plan)?;
        while let Some(point) = points.next()? {
            queues.add_row(&point.row);
            if let Some(builder) = &mut builder {
                builder.add(&point.row, &plan.focus);
            }
        }
        let builder = builder.filter(|_| points.missing(plan.points) == 0);
        Ok(Survey { queues, verdicts: builder.map(SummaryBuilder::into_verdicts).unwrap_or_default() })
    }
}

/// Open result files, the current row group, and the rows kept for the terminal.
struct Assembly<'a> {
    console: &'a Console,
    /// The description of the sweep, without any rows.
    head: SweepResult,
    /// The version of the model that simulated the sweep.
    model_version: u32,
    point_count: usize,
    survey: Survey,
    /// `sweep.csv`: all columns, one row per point.
    csv: RowFile,
    /// `sweep.parquet`: the same table as `sweep.csv`.
    parquet: RowFile,
    /// `points.csv`: the columns that `layout` selects.
    points: RowFile,
    /// The columns of `points`, which the first row group decides.
    layout: Option<PointTable>,
    /// What the sweep is judged by, such as the metric that its scenario asks about.
    focus: Focus,
    /// The file with one row per run, if the sweep has `--per-run`.
    runs: Option<RunFile>,
    total: Total,
    /// The rows that have not been written yet.
    group: Vec<PointResult>,
    /// The rows for the terminal. No more are added once there are too many to show.
    kept: Vec<PointResult>,
    /// Called with every row. The `Focus` argument also says which teams of the row's group are overloaded, that is,
    /// cannot keep up with a stream of tasks.
    on_row: &'a mut dyn FnMut(&PointResult, &Focus),
}

impl<'a> Assembly<'a> {
    fn new(
        console: &'a Console,
        plan: &PlanFile,
        survey: Survey,
        output: &Path,
        on_row: &'a mut dyn FnMut(&PointResult, &Focus),
    ) -> Result<Assembly<'a>, Failure> {
        let head = plan.head();
        let metadata = stored_model::about(plan);
        // `PerRun` only names the file format here. These three files have one row per point.
        let csv = RowFile::create(output.join("sweep.csv"), PerRun::Csv, Vec::new())?;
        let parquet = RowFile::create(output.join("sweep.parquet"), PerRun::Parquet, metadata.clone())?;
        let points = RowFile::create(output.join("points.csv"), PerRun::Csv, Vec::new())?;

        let runs = match plan.per_run.as_deref().and_then(PerRun::from_name) {
            Some(format) => {
                let path = output.join(format!("runs.{}", format.name()));
                Some(RunFile::new(RowFile::create(path, format, metadata)?, plan.model_version))
            }
            None => None,
        };

        let mut total = Total::new(&head, &plan.focus, plan.points);
        total.keep_rows_for_page(&head, &plan.focus, plan.points, plan.command.as_deref());
        Ok(Assembly {
            console,
            head,
            model_version: plan.model_version,
            point_count: plan.points,
            survey,
            csv,
            parquet,
            points,
            layout: None,
            focus: plan.focus.clone(),
            runs,
            total,
            group: Vec::new(),
            kept: Vec::new(),
            on_row,
        })
    }

    fn add(&mut self, point: Finished) -> Result<(), Failure> {
        let Finished { row, runs, .. } = point;
        if let Some(file) = &mut self.runs {
            file.add(&self.head, &self.focus, row.clone(), runs)?;
        }
        self.group.push(row);
        if self.group.len() >= ROWS_PER_GROUP { self.flush() } else { Ok(()) }
    }

    /// Writes the current row group to the result files, adds it to the totals, and prints or keeps it for display.
    fn flush(&mut self) -> Result<(), Failure> {
        let first_row = self.total.points;
        let chunk = SweepResult { rows: std::mem::take(&mut self.group), ..self.head.clone() };
        let mut series = stored_model::series(&chunk, &self.survey.queues, self.model_version);
        if self.focus.is_one_request {
            fill_request_columns(&mut series, &chunk);
        }
        rows::clear_unknown_costs(&mut series, &chunk, &self.focus);
        rows::add_curve_columns(&mut series, &self.survey.verdicts, first_row..first_row + chunk.rows.len());
        if self.console.format == Format::Csv && !self.console.is_brief() {
            // The printed columns are the same as those of a sweep without a folder.
            let mut printed = series.clone();
            if self.point_count > HELD {
                printed.retain(|series| !rows::is_curve_column(&series.name));
            }
            let header = if first_row == 0 { rows::csv_head(&printed) } else { String::new() };
            self.console.print(&(header + &rows::csv_rows(&printed)));
        }
        self.csv.write(&series)?;
        self.parquet.write(&series)?;

        let focus_with_overloads = self.focus.with_overloads(&chunk);
        for row in &chunk.rows {
            self.total.add(row, &focus_with_overloads);
            (self.on_row)(row, &focus_with_overloads);
        }

        // `points.csv` selects from the columns of `sweep.csv` and from the columns on overloads.
        series.extend(PointTable::overloads(&chunk, &focus_with_overloads));
        let layout = self.layout.get_or_insert_with(|| PointTable::new(&chunk.axes, &series));
        self.points.write(&layout.select(&series))?;
        if self.total.points <= MAX_SHOWN_POINTS {
            self.kept.extend(chunk.rows);
        }
        Ok(())
    }

    /// Writes the last row groups and moves the temporary files to their final names.
    fn finish(mut self) -> Result<(SweepResult, Total), Failure> {
        if !self.group.is_empty() {
            self.flush()?;
        }
        self.csv.keep(self.console)?;
        self.parquet.keep(self.console)?;
        self.points.keep(self.console)?;
        if let Some(mut runs) = self.runs {
            runs.flush(&self.head)?;
            runs.file.keep(self.console)?;
        }

        self.total.finish();
        let rows = if self.total.points > MAX_SHOWN_POINTS { Vec::new() } else { self.kept };
        Ok((SweepResult { rows, ..self.head }, self.total))
    }
}
