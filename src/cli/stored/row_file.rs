//! Tables of a sweep as files: CSV, Parquet and JSON Lines, written in row groups.

use std::path::PathBuf;

use crate::cli::args::PerRun;
use crate::cli::atomic_file::AtomicFile;
use crate::cli::stored::stored_model;
use crate::cli::terminal::console::{Console, Failure};
use crate::experiment::advice::Focus;
use crate::experiment::{PointResult, SweepResult};
use crate::record::Metrics;
use crate::report::sweeps::parquet;
use crate::report::sweeps::rows::{self, Series};

/// A row group is written once it holds this many single runs.
const RUN_GROUP: usize = 1 << 16;

/// Table file in one of the three formats.
pub(in crate::cli) enum RowFile {
    /// CSV or JSON Lines. `is_new` is true until the header of a CSV file has been written.
    Text { file: AtomicFile, format: PerRun, is_new: bool },
    /// `about` holds the key-value metadata. `file` is `None` until the first write.
    Parquet { path: PathBuf, about: Vec<(String, String)>, file: Option<Box<parquet::Writer<AtomicFile>>> },
}

impl RowFile {
    /// Creates a file. `about` is the metadata of a Parquet file.
    pub(in crate::cli) fn create(
        path: PathBuf,
        format: PerRun,
        about: Vec<(String, String)>,
    ) -> Result<RowFile, Failure> {
        Ok(match format {
            PerRun::Parquet => RowFile::Parquet { path, about, file: None },
            format => RowFile::Text { file: AtomicFile::create(path)?, format, is_new: true },
        })
    }

    /// Appends one row group, given as columns.
    pub(in crate::cli) fn write(&mut self, series: &[Series]) -> Result<(), Failure> {
        match self {
            RowFile::Text { file, format: PerRun::Jsonl, .. } => file.add(rows::json_lines(series).as_bytes())?,
            RowFile::Text { file, is_new, .. } => {
                // Only the first write starts with the header.
                if std::mem::take(is_new) {
                    file.add(rows::csv_head(series).as_bytes())?;
                }
                file.add(rows::csv_rows(series).as_bytes())?;
            }
            RowFile::Parquet { path, about, file } => {
                let fail = |error| Failure::Io { path: path.clone(), error: std::io::Error::other(error) };
                // The writer needs the columns, so it is created with the first row group.
                if file.is_none() {
                    let out = AtomicFile::create(path.clone())?;
                    *file = Some(Box::new(parquet::Writer::new(out, series, about).map_err(fail)?));
                }
                if let Some(file) = file {
                    file.write(series).map_err(fail)?;
                }
            }
        }
        Ok(())
    }

    /// Completes the file and gives it its final name.
    pub(in crate::cli) fn keep(self, console: &Console) -> Result<(), Failure> {
        let path = match self {
            RowFile::Text { file, .. } => file.keep()?,
            RowFile::Parquet { file: None, .. } => return Ok(()),
            RowFile::Parquet { path, file: Some(file), .. } => {
                let file = file.finish().map_err(|error| Failure::Io { path, error: std::io::Error::other(error) })?;
                file.keep()?
            }
        };
        console.status(&format!("wrote {}", path.display()));
        Ok(())
    }
}

/// Table of single runs (`--per-run`), buffered to row groups.
pub(in crate::cli) struct RunFile {
    pub(in crate::cli) file: RowFile,
    /// The buffered points, each with the metrics of its runs.
    points: Vec<(PointResult, Vec<Metrics>)>,
    /// For each run in `points`, true if its cost is unknown.
    lacks_cost: Vec<bool>,
    /// The version of the model that simulated the runs.
    model: u32,
}

impl RunFile {
    pub(in crate::cli) fn new(file: RowFile, model: u32) -> RunFile {
        RunFile { file, points: Vec::new(), lacks_cost: Vec::new(), model }
    }

    /// Adds the runs of a point; writes a row group when it is full.
    pub(in crate::cli) fn add(
        &mut self,
        head: &SweepResult,
        focus: &Focus,
        row: PointResult,
        runs: Vec<Metrics>,
    ) -> Result<(), Failure> {
        self.lacks_cost.extend(std::iter::repeat_n(focus.lacks_cost(&head.axes, &row), runs.len()));
        self.points.push((row, runs));
        if self.lacks_cost.len() >= RUN_GROUP { self.flush(head) } else { Ok(()) }
    }

    /// Writes the buffered runs.
    pub(in crate::cli) fn flush(&mut self, head: &SweepResult) -> Result<(), Failure> {
        if self.lacks_cost.is_empty() {
            return Ok(());
        }
        let points = std::mem::take(&mut self.points);
        let group: Vec<(&PointResult, &[Metrics])> = points.iter().map(|(row, runs)| (row, runs.as_slice())).collect();
        let mut series = stored_model::run_series(head, &group, self.model);
        rows::clear_costs(&mut series, &std::mem::take(&mut self.lacks_cost));
        self.file.write(&series)
    }
}
