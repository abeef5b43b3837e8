//! The table behind the key `measured`, which may have to be made from recorded runs.

use std::hash::{DefaultHasher, Hasher};
use std::path::Path;

use crate::corpus::{RecordedRun, SizeCollector};
use crate::experiment::measured::metrics;
use crate::experiment::measured_curves::unpacked;
use crate::problem::{Problem, Problems};
use crate::scenario::library::PAPER;
use crate::scenario::{PriceFile, ScenarioFile};
use crate::table::SourceFile;
use crate::table::measurements::has_team_sizes;
use crate::table::result_table::ResultTable;
use crate::team::Prices;
use crate::trace::BilledCalls;
use crate::trace::read::{self, CallerFiles, Evidence};

const SIZE: &str = "agents";

/// Returns the table of this name, or one with a row for each run in the recordings of this name.
pub(super) fn table_named(file: &ScenarioFile, name: &str) -> Result<SourceFile, Problems> {
    let table = file.measured_table(name).and_then(|bytes| unpacked(name.to_owned(), bytes));
    if name == PAPER {
        return table;
    }

    let source = CallerFiles::new(&**file.files());
    let is_recording = match (Evidence::of(&source, Path::new(name)), &table) {
        (Evidence::Certain, Ok(table)) => !is_table_of_runs(table),
        // A folder cannot be read as a table.
        (Evidence::Certain | Evidence::Ambiguous, Err(_)) => true,
        _ => false,
    };
    if is_recording { table_of_recordings(&source, name) } else { table }
}

/// A table of runs with tokens looks like a log of calls, but has a column of team sizes.
fn is_table_of_runs(file: &SourceFile) -> bool {
    has_team_sizes(file)
        || ResultTable::read(file, None, metrics::is_named)
            .is_ok_and(|table| table.columns.iter().any(|column| column.name == SIZE))
}

fn table_of_recordings(source: &CallerFiles<'_>, name: &str) -> Result<SourceFile, Problems> {
    let mut collector = SizeCollector::default();
    let mut billed = BilledCalls::default();
    for trace in read::runs_with_checksums(source, name, checksum)?.traces {
        let mut run = RecordedRun::from_trace(&trace, Prices::default());
        let cost = if billed.add(&trace, false) { PriceFile::built_in().bill(&trace).total() } else { None };
        run.metrics.cost = cost.unwrap_or(f64::NAN);
        collector.add(&trace, run);
    }

    let sized = collector.finish();
    if sized.did_other_work() {
        let message = "its runs did different work at different sizes";
        return Err(Problems::one(Problem::new("table", name, 0, "measured", message, "recordings of the same job")));
    }
    // The name of a recording could suggest another format.
    Ok(SourceFile { path: format!("{name}.jsonl"), bytes: sized.to_table(&sized.varying_labels(), SIZE) })
}

/// Distinguishes the files of different recordings. The checksum is neither shown nor stored.
fn checksum(bytes: &[u8]) -> String {
    let mut hasher = DefaultHasher::new();
    hasher.write(bytes);
    hasher.finish().to_string()
}
