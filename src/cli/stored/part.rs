//! Reads *parts*: the files in a sweep's folder that hold its finished points.

use std::fs::File;
use std::io::{BufReader, Error};
use std::ops::RangeInclusive;
use std::path::Path;

use crate::cli::input::regular_file;
use crate::cli::stored::plan::PlanFile;
use crate::cli::terminal::console::Failure;
use crate::experiment::sweep::{Finished, part};

/// Returns the numbers of the first and the last point of a part file.
///
/// # Errors
///
/// An unreadable file, or one that is not a part.
pub(in crate::cli) fn range(path: &Path) -> Result<RangeInclusive<usize>, Failure> {
    let (_, first, last) = part::head(open(path)?).map_err(|why| damaged(path, &why))?;
    Ok(first..=last)
}

/// Reads the points of a part file of this plan.
///
/// # Errors
///
/// An unreadable or damaged file, or a part of another plan.
pub(in crate::cli) fn read(plan: &PlanFile, path: &Path) -> Result<Vec<Finished>, Failure> {
    let (model, points) = part::decode_with_model(&plan.plan, open(path)?).map_err(|why| damaged(path, &why))?;
    if model != plan.model_version {
        return Err(Failure::Usage(format!(
            "{}: results of model {model} in a sweep of model {}; move the file back to its own sweep",
            path.display(),
            plan.model_version
        )));
    }
    Ok(points)
}

fn open(path: &Path) -> Result<BufReader<File>, Failure> {
    let file = regular_file::peek(path).map_err(|error| Failure::Io { path: path.to_owned(), error })?;
    Ok(BufReader::new(file))
}

/// Returns the error for a part that cannot be decoded, with advice on how to recover.
fn damaged(path: &Path, why: &str) -> Failure {
    if open(path).is_ok_and(part::is_newer) {
        return Failure::Usage(format!("{}: {why}; upgrade brooks to read it", path.display()));
    }

    // The part is `FOLDER/parts/NAME`, and its plan is in `FOLDER`.
    let folder = path.parent().and_then(Path::parent);
    let plan = folder.and_then(|folder| PlanFile::read(folder).ok().flatten());
    let advice = match plan {
        Some(plan) if !plan.can_resume() => plan.how_to_finish(),
        _ => "run the sweep again with --resume",
    };
    let why = format!("damaged ({why}); remove it and {advice}");
    Failure::Io { path: path.to_owned(), error: Error::other(why) }
}
