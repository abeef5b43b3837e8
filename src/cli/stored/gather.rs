//! Reads the results of a sweep from its folder: from `sweep.csv`, or from the saved parts if they are not assembled
//! yet.

use std::path::{Path, PathBuf};

use crate::cli::input::regular_file;
use crate::cli::stored::listing::shards;
use crate::cli::stored::merged_points::MergedPoints;
use crate::cli::stored::plan::PlanFile;
use crate::cli::stored::searched_rows;
use crate::cli::stored::shard::Shard;
use crate::cli::terminal::console::Failure;
use crate::experiment::sweep::table_reader;
use crate::experiment::{PointResult, SweepResult};
use crate::report::render::number;
use crate::report::sweeps::parquet::GROUP;
use crate::report::sweeps::rows;

/// Maximum points in memory: about 600 MB.
const MAX_POINTS: usize = 200_000;

/// Points of a folder.
pub(in crate::cli) struct Gathered {
    pub(in crate::cli) plan: PlanFile,
    /// The planned points.
    pub(in crate::cli) result: SweepResult,
    /// The teams that a search has added to them; `None` if the folder has no record of a search.
    pub(in crate::cli) searched: Option<Vec<PointResult>>,
    /// Number of missing points.
    pub(in crate::cli) missing: usize,
    /// Missing or unfinished shards.
    pub(in crate::cli) missing_shards: Vec<u32>,
    /// True if the points came from parts that are not assembled.
    pub(in crate::cli) is_in_parts: bool,
}

/// Reads the folder of a sweep, of a merge, or of some of its shards.
pub(in crate::cli) fn gather(folder: &Path) -> Result<Gathered, Failure> {
    check_is_folder(folder)?;

    let table = folder.join("sweep.csv");
    if let Some(plan) = PlanFile::read(folder)?
        && plan.complete
        && plan.shard == Shard::WHOLE
        && table.is_file()
    {
        return read_assembled(plan, folder, &table);
    }

    let mut plans: Vec<(PathBuf, PlanFile)> = Vec::new();
    for path in shards(folder)? {
        if let Some(plan) = PlanFile::read(&path)? {
            plans.push((path, plan));
        }
    }
    PlanFile::agree(&plans)?;
    let missing_shards = PlanFile::missing(&plans);
    let folders: Vec<PathBuf> = plans.iter().map(|(path, _)| path.clone()).collect();
    let Some((_, plan)) = plans.into_iter().next() else {
        let hint = if table.is_file() {
            " (only a simulated sweep writes one; any other gets its page from sweep --html)"
        } else {
            ""
        };
        return Err(no_sweep(folder, &format!("no plan.json in this folder or its shard-* subfolders{hint}")));
    };

    let rows = read_parts(&plan, &folders)?;
    let missing = plan.points.saturating_sub(rows.len());
    if rows.is_empty() {
        let advice = advice_without_points(&plan);
        let path = folder.display();
        let points = plan.points;
        return Err(Failure::Incomplete(format!("{path}: none of {points} points is finished: {advice}")));
    }
    let result = SweepResult { rows, ..plan.head() };
    Ok(Gathered { plan, result, searched: None, missing, missing_shards, is_in_parts: true })
}

fn check_is_folder(path: &Path) -> Result<(), Failure> {
    match std::fs::metadata(path) {
        Ok(metadata) if metadata.is_dir() => Ok(()),
        Ok(_) => Err(no_sweep(path, "a file, not a folder")),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Err(no_sweep(path, "no such folder")),
        Err(error) => Err(Failure::Io { path: path.to_owned(), error }),
    }
}

/// Returns the error for a path that holds no sweep.
fn no_sweep(folder: &Path, why: &str) -> Failure {
    let expected = "expected the folder of brooks sweep SCENARIO -o DIR, or of brooks merge";
    Failure::Usage(format!("{}: {why}; {expected}", folder.display()))
}

/// Tells the user what to do about a folder that has a plan but no finished points.
fn advice_without_points(plan: &PlanFile) -> &'static str {
    if !plan.complete {
        plan.how_to_finish()
    } else if plan.shard.of != 1 {
        "this shard has no points; expected the folder of all shards"
    } else if plan.can_resume() {
        "neither sweep.csv nor parts; rerun the sweep with --resume to recreate them"
    } else {
        "neither sweep.csv nor parts; run the sweep again"
    }
}

/// Reads the table of an assembled sweep.
fn read_assembled(plan: PlanFile, folder: &Path, table: &Path) -> Result<Gathered, Failure> {
    if plan.points > MAX_POINTS {
        return Err(too_many(plan.points));
    }

    let file = regular_file::peek(table).map_err(|error| Failure::Io { path: table.to_owned(), error })?;
    let head = plan.head();
    let mut rows = table_reader::read(&head, &table.display().to_string(), file, MAX_POINTS)?;
    for row in &mut rows {
        row.counts_abandoned_calls = plan.counts_abandoned_calls();
    }

    let searched = searched_rows::read(&plan, folder)?;
    if rows.len() > plan.points {
        match &searched {
            Some(searched) => rows.retain(|row| !row.is_among(searched)),
            None if plan.focus.may_add_rows() => rows = plan.focus.planned_rows(rows),
            None => {}
        }
    }
    if rows.len() != plan.points {
        let table = table.display();
        let rows = rows.len();
        let points = plan.points;
        return Err(Failure::Usage(format!("{table}: {rows} rows; expected {points}, the number in plan.json")));
    }
    let result = SweepResult { rows, ..head };
    Ok(Gathered { plan, result, searched, missing: 0, missing_shards: Vec::new(), is_in_parts: false })
}

/// Reads points from parts, with the precision of the table that the finished sweep will have.
fn read_parts(plan: &PlanFile, folders: &[PathBuf]) -> Result<Vec<PointResult>, Failure> {
    let head = plan.head();
    let mut points = MergedPoints::new(folders, plan)?;
    let mut rows = Vec::new();
    let mut group = Vec::new();

    loop {
        let point = points.next()?;
        let is_last = point.is_none();
        if let Some(point) = point {
            group.push(point.row);
        }
        if group.len() >= GROUP || is_last {
            let chunk = SweepResult { rows: std::mem::take(&mut group), ..head.clone() };
            // Going through CSV rounds the values as `sweep.csv` will.
            rows.extend(table_reader::read(&head, "parts", rows::to_csv(&chunk).as_bytes(), GROUP)?);
        }
        if rows.len() > MAX_POINTS {
            return Err(too_many(rows.len()));
        }
        if is_last {
            return Ok(rows);
        }
    }
}

fn too_many(points: usize) -> Failure {
    let [points, most] = [points, MAX_POINTS].map(|n| number::count(n as u64));
    Failure::Usage(format!("{points} points; expected at most {most}: read sweep.parquet with another program"))
}
