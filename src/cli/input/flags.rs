//! The options for reading an input that may be a plan or a recording.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use clap::Args;

use crate::cli::args::{DecimalChoice, TraceArgs, TypedChange};
use crate::cli::input::changes::{axes, variants};
use crate::cli::input::plan_flags::PlanFlags;
use crate::commands::opener::Asked;
use crate::plan::ReadOptions;
use crate::scenario::ScenarioFile;

#[derive(Clone, Debug, Args)]
pub(in crate::cli) struct InputFlags {
    #[command(flatten)]
    plan: PlanFlags,
    #[command(flatten)]
    recording: RecordingFlags,
}

/// The options of `brooks import`.
#[derive(Clone, Debug, Default, Args)]
pub(in crate::cli) struct RecordingFlags {
    /// Format of a recording (see `brooks list importers`) [default: detected]
    #[arg(long, value_name = "FORMAT")]
    from: Option<String>,
    /// Skip the invalid runs of a recording, and report how many were skipped
    #[arg(long)]
    skip_bad: bool,
    /// Where a log has its fields, or a file that says so: `start=ts,input_tokens=usage.in` (docs/how-to/calls.md)
    #[arg(long, value_name = "FIELD=COLUMN,..")]
    pub(in crate::cli) columns: Option<String>,
    /// Decimal separator of the numbers in a table [default: inferred]
    #[arg(long, value_enum)]
    pub(in crate::cli) decimal: Option<DecimalChoice>,
}

impl RecordingFlags {
    /// Returns the options that are given, with their values, as a baseline stores them.
    pub(in crate::cli) fn to_stored(&self) -> BTreeMap<String, String> {
        let decimal = self.decimal.map(|mark| if mark == DecimalChoice::Comma { "comma" } else { "point" });
        let options = [
            ("--from", self.from.as_deref()),
            ("--skip-bad", self.skip_bad.then_some("")),
            ("--columns", self.columns.as_deref()),
            ("--decimal", decimal),
        ];
        options.into_iter().filter_map(|(option, value)| Some((option.to_owned(), value?.to_owned()))).collect()
    }

    pub(in crate::cli) fn from_stored(options: &BTreeMap<String, String>) -> RecordingFlags {
        RecordingFlags {
            from: options.get("--from").cloned(),
            skip_bad: options.contains_key("--skip-bad"),
            columns: options.get("--columns").cloned(),
            decimal: options
                .get("--decimal")
                .map(|name| if name == "comma" { DecimalChoice::Comma } else { DecimalChoice::Point }),
        }
    }
}

/// How to read an input.
#[derive(Clone, Default)]
pub(in crate::cli) struct InputOptions {
    pub(in crate::cli) plan: ReadOptions,
    /// `None` for a command without these options.
    pub(in crate::cli) recording: Option<RecordingFlags>,
    /// True if `--decimal` may be meant for a table of measurements.
    pub(in crate::cli) may_have_measurements: bool,
    /// The files after the first, which hold further runs of the same program.
    pub(in crate::cli) more_files: Vec<PathBuf>,
    /// The question, which can affect how a recording is read.
    pub(in crate::cli) asked: Asked,
}

impl InputFlags {
    pub(in crate::cli) fn options(&self) -> InputOptions {
        InputOptions { plan: self.plan.options(), recording: Some(self.recording.clone()), ..InputOptions::default() }
    }
}

impl From<ReadOptions> for InputOptions {
    fn from(plan: ReadOptions) -> InputOptions {
        InputOptions { plan, ..InputOptions::default() }
    }
}

impl InputOptions {
    /// Adds the values of `--set`, `--architecture` and `--between`. The command reports invalid ones when it applies
    /// them.
    pub(in crate::cli) fn asking(
        mut self,
        set: &[TypedChange],
        architecture: Option<&str>,
        between: Option<&str>,
    ) -> Self {
        self.asked.changes = axes(set, None, architecture);
        if let Some(list) = between.map(str::to_owned) {
            self.asked.variants =
                Some(Arc::new(move |file: &ScenarioFile| variants(file, &[], Some(&list)).unwrap_or_default()));
        }
        self
    }

    /// Returns true if an option is given that applies only to recordings.
    pub(super) fn is_for_recording(&self) -> bool {
        let Some(flags) = &self.recording else { return false };
        let has_decimal = flags.decimal.is_some() && !self.may_have_measurements;
        flags.from.is_some() || flags.skip_bad || flags.columns.is_some() || has_decimal
    }

    /// Returns the arguments with which to read `path` as a recording.
    pub(in crate::cli) fn trace_args(&self, path: impl Into<PathBuf>) -> TraceArgs {
        let RecordingFlags { from, skip_bad, columns, decimal } = self.recording.clone().unwrap_or_default();
        let traces = std::iter::once(path.into()).chain(self.more_files.iter().cloned()).collect();
        TraceArgs { traces, from, skip_bad, columns, decimal, output: None }
    }
}
