//! Reads a table of measured timings for `baseline record` and `check`.
//!
//! Its baseline stores the options with which it was read, by their names on the command line.

use std::collections::BTreeMap;
use std::path::Path;

use clap::ValueEnum as _;

use crate::cli::args::FitKind;
use crate::cli::input::{RecordingFlags, table_file};
use crate::cli::secrets;
use crate::cli::terminal::console::Failure;
use crate::experiment::baseline::timings::{Incomparable, MatchedTable, TimingTable};
use crate::problem::{Note, Problem, Problems, plural};
use crate::report::laws::fit::warnings_of;
use crate::report::render::number;
use crate::table::SourceFile;
use crate::table::measurements::Columns;
use crate::table::measurements::runs::{RunTable, Titles};

/// The only option of a recording that also applies to a table.
pub(super) const DECIMAL: &str = "--decimal";

/// Options and their values.
pub(super) type TableOptions = BTreeMap<String, String>;

/// The options of `fit` that choose the columns of a table.
#[derive(Debug, clap::Args)]
pub(in crate::cli) struct TableFlags {
    /// Column of team sizes in a table of timings [default: as in brooks fit]
    #[arg(long, value_name = "COLUMN")]
    x: Option<String>,
    /// Column of measurements in a table of timings, or several separated by commas [default: as in brooks fit]
    #[arg(long, value_name = "COLUMN")]
    y: Option<String>,
    /// Kind of the measurements [default: inferred from the column name]
    #[arg(long, value_enum)]
    kind: Option<FitKind>,
    /// Columns that tell curves apart, separated by commas; none pools all rows [default: as in brooks fit]
    #[arg(long, value_name = "COLUMN,..")]
    by: Option<String>,
}

impl TableFlags {
    /// Returns the options that are given.
    pub(super) fn to_stored(&self) -> TableOptions {
        let options = [
            ("--x", self.x.as_deref()),
            ("--y", self.y.as_deref()),
            ("--kind", self.kind.map(|kind| kind.measurement_kind().name())),
            ("--by", self.by.as_deref()),
        ];
        options.into_iter().filter_map(|(option, value)| Some((option.to_owned(), value?.to_owned()))).collect()
    }
}

pub(super) fn columns_of(options: &TableOptions) -> Columns {
    let by = options.get("--by").into_iter().flat_map(|names| names.split(','));
    Columns {
        x: options.get("--x").cloned(),
        y: options.get("--y").cloned(),
        kind: options.get("--kind").and_then(|name| FitKind::from_str(name, false).ok()).map(FitKind::measurement_kind),
        by: by.map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect(),
        decimal: RecordingFlags::from_stored(options).decimal.map(Into::into),
        ..Columns::default()
    }
}

/// A table of timings, with the remarks of its reader.
pub(super) struct TimingsInput<T> {
    pub(super) table: T,
    pub(super) notes: Vec<Note>,
}

/// Reads a table for a new baseline.
pub(super) fn read_new(path: &str, options: &TableOptions) -> Result<TimingsInput<TimingTable>, Failure> {
    let file = table_file::read(Path::new(path))?;
    let runs = RunTable::read(&file, &columns_of(options), Titles::Given)
        .map_err(|error| table_file::ambiguity_error(&file, error))?;
    if runs.is_amount {
        let message = format!("{} is an amount, and a check compares times or throughputs", runs.y);
        return Err(refusal(&file, message, "--kind time, to check it like a time"));
    }

    let mut table = TimingTable::new(&runs);
    table.mask_secrets(&secrets::in_environment());
    let failed = plural(table.failed_runs, "failed run");
    if table.curves.iter().all(|curve| curve.sizes.len() < 2) {
        let mut message = "no curve has finished runs at two or more sizes".to_owned();
        if table.failed_runs > 0 {
            message = format!("{message}, and the table has {failed}");
        }
        return Err(refusal(&file, message, "runs at several sizes; --x and --by choose other columns"));
    }

    let mut notes = notes_on(&runs);
    if table.failed_runs > 0 {
        notes.push(Note::warning("rows-left-out", format!("left out {failed}")));
    }
    Ok(TimingsInput { table, notes })
}

/// Reads a table in the terms of the `recorded` one. `record` is the command that records the baseline again.
pub(super) fn read_like(
    path: &str,
    options: &TableOptions,
    recorded: &TimingTable,
    record: &str,
) -> Result<TimingsInput<MatchedTable>, Failure> {
    if recorded.holds_names() {
        return Ok(TimingsInput { table: MatchedTable::without_runs(recorded), notes: Vec::new() });
    }
    let file = table_file::read(Path::new(path))?;
    let expected = format!("the recorded columns and units, or a new baseline: {record}");

    // The reader may rearrange a table, so its columns cannot always be asked for by name. Let it choose first, and
    // then prescribe more and more. The grouping comes last, because it would pool new curves with the recorded ones.
    let columns = &recorded.columns;
    let inferred = columns_of(options);
    let named = Columns { x: Some(columns.x.clone()), y: Some(columns.y.clone()), ..inferred.clone() };
    let with_kind = Columns { kind: recorded.curves.first().map(|curve| curve.kind), ..named.clone() };
    let grouped = Columns { by: columns.by.clone(), ..with_kind.clone() };

    if recorded.lacks_labels()
        && let Ok(runs) = RunTable::read(&file, &with_kind, Titles::Given).map(|runs| in_recorded_terms(runs, recorded))
        && recorded.was_recorded_from(&runs)
    {
        return Ok(TimingsInput { table: MatchedTable::unchanged(recorded), notes: notes_on(&runs) });
    }

    let mut incomplete = None;
    let mut with_other_columns = None;
    let mut failure = refusal(&file, format!("the table does not give {} by {}", columns.y, columns.x), &expected);
    for wanted in [inferred, named, with_kind, grouped] {
        let mut runs =
            match RunTable::read(&file, &wanted, Titles::Recorded).map(|runs| in_recorded_terms(runs, recorded)) {
                Ok(runs) if recorded.has_columns_of(&runs) && !runs.is_amount => runs,
                Ok(runs) => {
                    with_other_columns = Some(runs);
                    continue;
                }
                Err(unread) if unread.problems.list().iter().any(|problem| problem.code == "not-utf8") => {
                    return Err(unread.problems.into());
                }
                Err(unread) => {
                    let advice = format!(
                        "the baseline has {} by {}; to check other columns, record it again: {record}",
                        columns.y, columns.x
                    );
                    failure = unread.problems.with_details(advice).into();
                    continue;
                }
            };
        // The reader never chooses the rate of one thread by itself, so the baseline has the rate of all.
        if runs.is_rate_per_thread && !options.contains_key("--y") {
            for row in runs.curves.iter_mut().flat_map(|curve| &mut curve.finished) {
                row.value *= row.n;
            }
        }

        let mut table =
            MatchedTable::new(recorded, &runs).map_err(|reason| refusal(&file, describe(reason), &expected))?;
        if let Some(whole) = &with_other_columns {
            table.add_new_columns(recorded, whole);
        }
        let input = TimingsInput { table, notes: notes_on(&runs) };
        if input.table.is_complete() || !input.table.unrecorded_columns.is_empty() {
            return Ok(input);
        }
        // Labels that contradict the recorded ones are final. A baseline without labels may have used other columns.
        if !recorded.lacks_labels() && runs.curves.iter().all(|curve| curve.name_by(&columns.by).is_some()) {
            return Ok(input);
        }
        incomplete.get_or_insert(input);
    }
    incomplete.ok_or(failure)
}

fn in_recorded_terms(runs: RunTable, recorded: &TimingTable) -> RunTable {
    recorded.count_rows_alike(recorded.mask_alike(runs, &secrets::in_environment()))
}

fn describe(reason: Incomparable) -> String {
    match reason {
        Incomparable::Units([before, now]) => {
            format!("the baseline has {before} and the table has {now}, and the factor between their units is unknown")
        }
        Incomparable::Kinds([before, now]) => {
            format!(
                "the kind of measurement has changed from {} to {}, and cannot be converted",
                before.name(),
                now.name()
            )
        }
        Incomparable::Magnitudes(factor) => format!(
            "every size differs from the baseline by a factor of {} or more. The unit may have changed, but the \
             baseline or the table does not state it",
            number::count(factor as u64)
        ),
    }
}

/// Returns the reader's notes, and its warnings about the curves.
fn notes_on(table: &RunTable) -> Vec<Note> {
    let mut notes = table.notes.clone();
    for warning in table.curves.iter().flat_map(|curve| warnings_of(&curve.context, &table.x)) {
        if notes.iter().all(|note| note.text() != warning) {
            notes.push(Note::warning("fit", warning));
        }
    }
    notes
}

fn refusal(file: &SourceFile, message: String, expected: &str) -> Failure {
    Problems::one(Problem::new("table", &file.path, 0, "", message, expected)).into()
}
