//! Opens a recording for the command line, Python and the playground.
//!
//! `what_if::RecordingKind` decides what the runs are. If the user asks something that this kind cannot answer, such as
//! the effect of a load on a worker pool, the runs are used as they were imported.

use std::sync::Arc;

use crate::commands::changes::Changes;
use crate::experiment::Variant;
use crate::experiment::result::is_agents;
use crate::prediction::series::{RunSorter, SeriesCurves, SortedRuns};
use crate::prediction::what_if::{Recording, RunPicker};
use crate::problem::{Note, Problems};
use crate::scenario::library::Files;
use crate::scenario::{PriceFile, ScenarioFile};
use crate::trace::{BilledCalls, Trace};

const LOAD: &str = "workload.requests";

/// Returns the variants of a scenario that a command compares.
pub(crate) type VariantsOf = Arc<dyn Fn(&ScenarioFile) -> Vec<Variant> + Send + Sync>;

/// What the user asks about a recording.
#[derive(Clone, Default)]
pub(crate) struct Asked {
    pub(crate) changes: Changes,
    pub(crate) variants: Option<VariantsOf>,
    /// A given option that applies only to requests or to a team, such as `--mix`.
    pub(crate) option: Option<&'static str>,
    /// True if the caller shows the sizes of a series. Any other caller simulates its largest run.
    #[cfg(feature = "cli")]
    pub(crate) takes_series: bool,
}

impl From<Changes> for Asked {
    fn from(changes: Changes) -> Asked {
        Asked { changes, ..Asked::default() }
    }
}

/// Reads the runs for the purpose of their picker, and builds the scenario that suits the question. The changes are
/// not applied yet. `prices` replace the built-in ones, and `files` reads the files that settings name.
pub(crate) fn open_runs(
    name: &str,
    runs: RunPicker,
    prices: Option<&PriceFile>,
    files: Option<Files>,
    asked: &Asked,
) -> Result<Recording, Problems> {
    let mut recording = runs.into_recording(name, prices)?;
    if let Some(files) = files {
        recording.file = recording.file.with_more_files(files);
    }
    Ok(reopen(&recording, asked).unwrap_or(recording))
}

/// Opens runs for a prediction at the built-in prices. Also returns the notes on those prices.
///
/// # Errors
///
/// If the runs contain no work.
pub fn open_traces(name: &str, traces: Vec<Trace>, files: Option<Files>) -> Result<(Recording, Vec<Note>), Problems> {
    let OpenedTraces { mut recording, price_notes, series } = open_traces_or_series(name, traces, files)?;
    if let Some(series) = series {
        recording.notes.push(series.check_pool("this question")?);
    }
    Ok((recording, price_notes))
}

pub(super) struct OpenedTraces {
    /// For a series, this is its largest run.
    pub(super) recording: Recording,
    pub(super) price_notes: Vec<Note>,
    pub(super) series: Option<Arc<SeriesCurves>>,
}

/// Like [`open_traces`], for a caller that can show a series.
pub(super) fn open_traces_or_series(
    name: &str,
    traces: Vec<Trace>,
    files: Option<Files>,
) -> Result<OpenedTraces, Problems> {
    let mut sorter = RunSorter::default();
    for trace in traces {
        sorter.add(trace);
    }
    let SortedRuns { picker, series, notes, .. } = sorter.finish(name, PriceFile::built_in())?;

    let price_notes = PriceFile::built_in().caveats(&BilledCalls::of(picker.picked()), "the prices of the scenario");
    let mut recording = open_runs(name, picker, None, files, &Asked::default())?;
    recording.notes.extend(notes);
    Ok(OpenedTraces { recording, price_notes, series })
}

/// Returns another reading of an opened recording, if the question suits only that one.
pub(crate) fn reopen(recording: &Recording, asked: &Asked) -> Option<Recording> {
    recording.origin.as_ref()?;
    if let Some(option) = asked.option {
        return open_as_next_kind(recording, option, asked);
    }

    let file = &recording.file;
    let variants = asked.variants.as_ref().map_or_default(|variants_of| variants_of(file));
    let compared = variants.iter().flat_map(|variant| &variant.settings).map(|(path, _)| path.as_str());
    let mut paths: Vec<&str> =
        asked.changes.paths().chain(compared).filter(|path| !is_agents(path) && *path != "seed").collect();
    if paths.iter().any(|path| file.full_path(path).starts_with(LOAD)) {
        return open_as_next_kind(recording, "a load", asked);
    }
    if paths.is_empty() || accepts(file, &asked.changes, &variants) {
        return None;
    }

    paths.dedup();
    let cause = format!("this setting of {}", paths.join(" with "));
    open_as_next_kind(recording, &cause, asked).filter(|imported| accepts(&imported.file, &asked.changes, &variants))
}

/// Returns the next reading of a recording that suits the question, with a note that `cause` has ruled out this one.
fn open_as_next_kind(recording: &Recording, cause: &str, asked: &Asked) -> Option<Recording> {
    let origin = recording.origin.as_ref()?;
    let mut next = match recording.kind.attempts() {
        Some(log) => origin.without_rates(log, cause).ok()?,
        None => origin.as_imported(cause).ok()?,
    };
    next.file = next.file.with_more_files(recording.file.files().clone());
    Some(reopen(&next, asked).unwrap_or(next))
}

/// Returns true if the settings are valid, and so is each variant and each value of an axis on its own.
fn accepts(file: &ScenarioFile, changes: &Changes, variants: &[Variant]) -> bool {
    let Ok(file) = changes.apply(file.clone()) else { return false };
    let mut points = Vec::new();
    for axis in file.axes().iter().filter(|axis| !is_agents(&axis.path)) {
        points.extend(axis.values.iter().map(|value| vec![(axis.path.as_str(), value)]));
    }
    for variant in variants {
        points.push(variant.settings.iter().map(|(path, value)| (path.as_str(), value)).collect());
    }
    points.iter().all(|point| file.at(point).is_ok())
}
