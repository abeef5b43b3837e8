//! Recordings at several sizes, which `analyze`, `fit` and `sweep --measured` read as a scaling experiment.

use std::collections::BTreeSet;
use std::path::Path;

use crate::cli::args::{PriceArgs, TraceArgs};
use crate::cli::input::InputKind;
use crate::cli::input::{prices, traces};
use crate::cli::terminal::console::{Console, Failure};
use crate::corpus::{RecordedRun, SizeCollector, SizedRuns};
use crate::team::Prices;
use crate::trace::read::RunCounts;

/// Recorded runs with their sizes and their bills.
pub(in crate::cli) struct Recordings {
    pub(in crate::cli) sized: SizedRuns,
    pub(in crate::cli) counts: RunCounts,
    pub(in crate::cli) billing: prices::Billing,
}

pub(in crate::cli) fn read(console: &Console, args: &TraceArgs, prices: &PriceArgs) -> Result<Recordings, Failure> {
    let mut billing = prices::Billing::new(prices)?;
    let mut collector = SizeCollector::default();
    let mut counts = RunCounts::default();
    let mut curves = BTreeSet::new();

    // The checksums tell which requests belong to one recording.
    traces::read_all(console, args, true, &mut |trace| {
        let mut run = RecordedRun::from_trace(&trace, Prices::default());
        // Summaries leave out NaN, so an unknown cost does not lower a mean.
        run.metrics.cost = billing.cost(&trace);
        collector.add(&trace, run);
        counts.add(&trace);
        curves.insert(trace.header.axes());
        Ok(())
    })?;

    if curves.len() > 1 {
        let message = "this rehearsal varies more than the size, and its curves must not be averaged. `brooks sweep FILE \
                       -v` fits the laws to each curve, and `--format csv` gives their rows";
        return Err(Failure::Usage(message.to_owned()));
    }
    Ok(Recordings { sized: collector.finish(), counts, billing })
}

/// Reads one file or folder.
pub(in crate::cli) fn read_path(console: &Console, path: &Path, prices: &PriceArgs) -> Result<Recordings, Failure> {
    read(console, &TraceArgs { traces: vec![path.to_owned()], ..TraceArgs::default() }, prices)
}

/// Returns true for a folder with recorded runs.
pub(in crate::cli) fn is_folder_of_recordings(path: &Path) -> bool {
    path.is_dir() && InputKind::of(&path.to_string_lossy()) == InputKind::PlanOrRecording
}

/// Returns true for a file that can only be a recording, by its format.
pub(in crate::cli) fn has_format_of_recording(path: &Path) -> bool {
    InputKind::of(&path.to_string_lossy()) == InputKind::Recording
}
