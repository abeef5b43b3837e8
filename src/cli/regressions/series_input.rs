//! Reads a series, which `brooks record -n` and `brooks rehearse` write, for `baseline record` and `check`.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead as _, BufReader, Read as _};
use std::path::Path;

use crate::cli::args::{PriceArgs, TraceArgs};
use crate::cli::input::prices::Billing;
use crate::cli::input::traces::{self, Disk};
use crate::cli::input::{InputOptions, RecordingFlags, regular_file};
use crate::cli::regressions::baseline_input::built_ins_of;
use crate::cli::terminal::console::{Console, Failure};
use crate::experiment::baseline::InputDetails;
use crate::experiment::baseline::RecordedBaseline;
use crate::experiment::baseline::judging::prices_in;
use crate::experiment::baseline::run::SeriesRecord;
use crate::experiment::sweep::fingerprint::sha256;
use crate::prediction::series::{MeasuredSeries, curves_by_program};
use crate::problem::{Note, Problem, Problems};
use crate::scenario::UsedBuiltIns;
use crate::trace::Trace;
use crate::trace::read::Source as _;
use crate::trace::series::Series;

/// The first row of a recording is far shorter than this.
const LONGEST_ROW_BYTES: u64 = 1 << 20;

/// A series, summed up by task.
pub(super) struct SeriesInput {
    pub(super) record: SeriesRecord,
    /// The notes on the import and on the prices.
    pub(super) notes: Vec<Note>,
    /// True for a rehearsal in which the model's replies may have set the size.
    pub(super) may_repeat_recorded_team: bool,
    /// Also covers the file of `--prices`.
    recording_hash: Option<String>,
    import: BTreeMap<String, String>,
    prices: Option<String>,
    built_in: UsedBuiltIns,
}

impl SeriesInput {
    /// Reads a file for comparison with `stored`, or for a new baseline. `flags` override the stored ones. Returns `None`
    /// if the file is not a series. Beside the baseline of a series, a run at a single size is one too.
    pub(super) fn read(
        path: &str,
        prices: Option<&Path>,
        flags: &RecordingFlags,
        stored: Option<&RecordedBaseline>,
    ) -> Result<Option<SeriesInput>, Failure> {
        if !starts_with_size(path) {
            return Ok(None);
        }

        let mut import = stored.map_or_default(|stored| stored.details.import.clone());
        import.extend(flags.to_stored());
        let options = InputOptions { recording: Some(RecordingFlags::from_stored(&import)), ..InputOptions::default() };
        let mut runs: Vec<Trace> = Vec::new();
        let outcome = traces::each(&Console::silent(), &options.trace_args(path), |run| {
            runs.push(run);
            Ok(())
        })?;
        let is_expected = stored.is_some_and(|stored| stored.details.series.is_some());
        if !is_expected && !Series::is_series(&runs) {
            return Ok(None);
        }
        let curves = curves_by_program(path, runs)?;

        let mut billing = Billing::new(&PriceArgs { prices: prices.map(Path::to_owned) })?;
        let mut models = BTreeSet::new();
        for run in curves.iter().flat_map(Series::runs) {
            billing.bill(run);
            models.extend(run.steps.iter().filter_map(|step| run.model_of(step)));
        }

        // The baseline keeps the built-in prices, so that a new price list is not taken for a regression.
        let built_ins = built_ins_of(stored)?;
        let own_table = prices.map(|_| billing.table.clone().into_owned().added_to(built_ins.prices()));
        let table = own_table.as_ref().unwrap_or(built_ins.prices());
        let mut built_in = UsedBuiltIns::default();
        for model in models.into_iter().filter(|model| prices.is_none() || table.falls_back(model)) {
            built_in.add_model(&built_ins, model);
        }

        let record = SeriesRecord::new(&curves, &|model| prices_in(table, model)).map_err(|size| {
            let message = format!("no call at size {size} has a duration");
            Problems::one(Problem::new("series", path, 0, "", message, "the times that brooks record writes"))
        })?;
        let notes = [outcome.notes, billing.caveats()].concat();
        let recording_hash = hash_with_prices(&options.trace_args(path), prices);
        let prices = prices.map(|path| path.display().to_string());
        let may_repeat_recorded_team = record.rehearsed
            && curves.iter().any(|series| {
                MeasuredSeries::new(path, series, table).is_ok_and(|measured| measured.may_repeat_recorded_team())
            });
        Ok(Some(SeriesInput { record, notes, may_repeat_recorded_team, recording_hash, import, prices, built_in }))
    }

    /// Returns the sections of the series' baseline.
    pub(super) fn details(&self) -> InputDetails {
        InputDetails {
            series: Some(self.record.clone()),
            recording_hash: self.recording_hash.clone(),
            import: self.import.clone(),
            prices: self.prices.clone(),
            built_in: self.built_in.clone(),
            ..InputDetails::default()
        }
    }
}

fn hash_with_prices(args: &TraceArgs, prices: Option<&Path>) -> Option<String> {
    let hash = traces::hash_of_files(args)?;
    let Some(prices) = prices else { return Some(hash) };
    let prices = regular_file::peek(prices).and_then(regular_file::read_all).ok()?;
    Some(sha256(&[hash.as_bytes(), &prices].concat()))
}

/// Returns true if the first row of a file comes from the recorder, and states a size. Any other file is spared an import.
fn starts_with_size(path: &str) -> bool {
    let path = Path::new(path);
    if !path.is_file() {
        return false;
    }
    let disk = Disk::default();
    let Ok(file) = disk.peek(path, 0) else { return false };

    let mut lines = BufReader::new(file.take(LONGEST_ROW_BYTES)).lines().map_while(Result::ok);
    let first = lines.find(|line| !line.trim().is_empty()).unwrap_or_default();
    let row: serde_json::Value = serde_json::from_str(first.trim_start_matches('\u{feff}')).unwrap_or_default();
    !row["recorder"].is_null() && !row["size"].is_null()
}
