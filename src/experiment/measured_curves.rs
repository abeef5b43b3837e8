//! Scaling laws fitted to every curve of a table of measurements.

use crate::problem::{Problem, Problems};
use crate::scaling::outliers::{Outlier, outliers};
use crate::scaling::study::StudyOptions;
use crate::scaling::{LAWS, Law, MeasurementKind, Sample, Study, law};
use crate::table::SourceFile;
use crate::table::encoding::unmarked_file;
use crate::table::measurements::{Columns, MeasuredRow, Measurements};
use crate::trace::import::decompress;

/// Largest size of a table of measurements in bytes, packed or not.
pub const MAX_BYTES: usize = 256 << 20;

/// The fitted curves of a table.
pub struct MeasuredCurves {
    /// Column of team sizes.
    pub x: String,
    /// Column of measurements.
    pub y: String,
    /// Curves by label; the label of a single curve is empty.
    pub curves: Vec<(String, Study)>,
    /// Notes on the columns as they were read, and on the curves left out.
    pub notes: Vec<String>,
}

/// Decompresses the table in a file's bytes, if it is packed.
///
/// # Errors
///
/// Returns a problem if the table is empty, larger than [`MAX_BYTES`] or damaged.
pub fn unpacked(name: String, bytes: Vec<u8>) -> Result<SourceFile, Problems> {
    let bad = |message: String| {
        let problems = vec![(String::new(), message, "a table of measurements: CSV, JSON or Parquet".to_owned())];
        table_problems(&name, problems)
    };
    if bytes.len() > MAX_BYTES {
        return Err(bad("it is larger than 256 MiB".to_owned()));
    }
    let bytes = unmarked_file(decompress::decompress(&name, bytes, MAX_BYTES).map_err(bad)?);
    if bytes.trim_ascii().is_empty() {
        return Err(bad("there is nothing in it".to_owned()));
    }
    Ok(SourceFile { path: name, bytes })
}

/// Fits every curve of a table; curves that cannot be fitted are left out with a note.
///
/// # Errors
///
/// Returns all problems of the table, or the reason of every curve if none can be fitted.
pub fn fit(
    file: &SourceFile,
    columns: &Columns,
    plan: &StudyOptions,
    is_robust: bool,
) -> Result<MeasuredCurves, Problems> {
    let Measurements { x, y, kind, curves: samples, rows, mut notes } = Measurements::read(file, columns)?;
    let several = samples.len() > 1;
    let (mut problems, mut curves) = (Vec::new(), Vec::new());
    for ((label, mut sample), mut rows) in samples.into_iter().zip(rows) {
        let pairs = |rows: &[MeasuredRow]| rows.iter().map(|row| (row.n, row.value)).collect::<Vec<_>>();
        let found = outliers(kind, &pairs(&rows));
        for Outlier { index, expected } in &found {
            let MeasuredRow { line, n, value } = rows[*index];
            let times = if value > *expected { value / expected } else { expected / value };
            let (more, done) = (
                if value > *expected { "above" } else { "below" },
                if is_robust { "left out" } else { "kept; --robust leaves it out" },
            );
            notes.push(format!(
                "line {line} ({x} = {n}, {y} = {value}) is {times:.1} times {more} what the other rows suggest: {done}"
            ));
        }
        if is_robust && !found.is_empty() {
            let mut index = 0;
            rows.retain(|_| {
                index += 1;
                found.iter().all(|outlier| outlier.index != index - 1)
            });
            sample = Sample::from_rows_with_power(kind, &pairs(&rows), columns.power);
        }
        match enough(&sample.points.iter().map(|point| point.n).collect::<Vec<f64>>(), &x) {
            Err((message, expected)) => problems.push((label, message, expected)),
            Ok(()) => match Study::new(sample, plan) {
                // The only curve left keeps its label if others were left out.
                Ok(study) => curves.push((if several { label } else { String::new() }, study)),
                Err(error) => problems.push((label, error.to_string(), String::new())),
            },
        }
    }
    if curves.is_empty() {
        return Err(table_problems(&file.path, problems));
    }
    notes.extend(problems.into_iter().map(|(label, message, _)| format!("{label} is left out: {message}")));
    Ok(MeasuredCurves { x, y, curves, notes })
}

/// Returns the times of one agent and of a team (seconds of one, seconds of the team, team size), if a table has nothing
/// else: the mean of each. The columns have to be times.
pub fn two_times(file: &SourceFile, columns: &Columns) -> Option<(f64, f64, f64)> {
    let measured = Measurements::read(file, columns).ok()?;
    let is_time = measured.kind == MeasurementKind::Time;
    match measured.curves.as_slice() {
        [(_, sample)] if is_time => match sample.groups.as_slice() {
            [one, team] if one.n.total_cmp(&1.0).is_eq() => Some((one.mean, team.mean, team.n)),
            _ => None,
        },
        _ => None,
    }
}

/// Checks for three team sizes; the error is a message and what was expected.
fn enough(sizes: &[f64], x: &str) -> Result<(), (String, String)> {
    let mut different = sizes.to_vec();
    different.dedup();
    if different.len() >= 3 {
        return Ok(());
    }
    let shown: Vec<String> = different.iter().map(ToString::to_string).collect();
    let message = match shown.len() {
        1 => format!("every measurement is at {x} = {}", shown.concat()),
        _ => format!("there are only {} different {x}: {}", shown.len(), shown.join(" and ")),
    };
    let expected = "at least 3 team sizes, better 6: such as 1, 2, 4, 8, 16, 32. From two times alone: brooks infer-p";
    Err((message, expected.to_owned()))
}

pub(super) fn table_problems(file: &str, problems: Vec<(String, String, String)>) -> Problems {
    let mut all = Problems::default();
    for (label, message, expected) in problems {
        all.push(Problem::new("table", file, 0, &label, message, &expected));
    }
    all
}

/// Returns the laws of these names, `all` for every one, in the order of the registry, each once.
///
/// # Errors
///
/// Returns a message with the unknown name and the known ones.
pub fn laws(names: &[String]) -> Result<Vec<&'static Law>, String> {
    if names.iter().any(|name| name.trim() == "all") {
        return Ok(LAWS.iter().collect());
    }
    let find = |name: &String| {
        law(name.trim()).ok_or_else(|| {
            let known: Vec<&str> = LAWS.iter().map(|law| law.name).collect();
            format!("{name}: there is no such law; there are all, {}", known.join(", "))
        })
    };
    let named = names.iter().map(find).collect::<Result<Vec<_>, _>>()?;
    Ok(LAWS.iter().filter(|row| named.iter().any(|law| std::ptr::eq(*law, *row))).collect())
}
