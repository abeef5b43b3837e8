//! The flags of a check, and a scenario to check.

use std::ops::Deref;
use std::path::{Path, PathBuf};

use crate::cli::args::{PriceArgs, TypedCount, threads};
use crate::cli::input::RecordingFlags;
use crate::cli::regressions::baseline::command_lines::{import_options, record_command};
use crate::cli::regressions::baseline::paths::file_name;
use crate::cli::regressions::baseline_input::Reading;
use crate::cli::regressions::unrecorded::Unrecorded;
use crate::experiment::baseline::judging::{Allowed, Case};
use crate::experiment::baseline::{BaselineKind, RecordedBaseline, ScenarioSource, usual_replications};
use crate::scenario::ScenarioFile;

#[derive(Debug, clap::Args)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag of its own")]
pub(in crate::cli) struct CheckCommand {
    /// Several may be given [default: every baseline in --baselines]
    #[arg(value_name = "BASELINE|SCENARIO")]
    pub(super) targets: Vec<String>,
    /// Folder of the baselines
    #[arg(long, value_name = "DIR", default_value = "baselines")]
    pub(super) baselines: PathBuf,
    /// Allowed relative change in time, or in a named metric: 5%, cost=10%, request_p95_s=10%, completed=0; for measured
    /// timings and logged runs also speedup=10%
    #[arg(long, value_name = "[METRIC=]PERCENT")]
    pub(super) tolerance: Vec<String>,
    /// Maximum runs per point before the check ends as inconclusive [default: 10 times the runs in the baseline,
    /// or more for an edit that is quick to simulate]
    #[arg(long, value_name = "RUNS", value_parser = TypedCount(clap::value_parser!(u64)))]
    pub(super) max_reps: Option<u64>,
    /// Accept only identical results
    #[arg(long)]
    pub(super) strict: bool,
    /// Compare an edited scenario with its baseline (the default)
    #[arg(long)]
    #[allow(dead_code, reason = "it only states the default, and so excludes --refuse-changes")]
    pub(super) despite_changes: bool,
    /// Write the results as JUnit XML
    #[arg(long, value_name = "FILE")]
    pub(super) junit: Option<PathBuf>,
    /// Write the results as Markdown, for a pull request comment
    #[arg(long, value_name = "FILE")]
    pub(super) markdown: Option<PathBuf>,
    /// Print GitHub annotations, and append the results to the job summary
    #[arg(long)]
    pub(super) github: bool,
    /// Number of threads [default: all cores]
    #[arg(short, long, value_parser = threads)]
    pub(super) threads: Option<usize>,
    /// Exit with code 2 if the scenario has been edited since its baseline, instead of comparing
    #[arg(long, conflicts_with = "despite_changes")]
    pub(super) refuse_changes: bool,
    /// Exit with code 0 if all changes are improvements
    #[arg(long, conflicts_with = "strict")]
    pub(super) allow_better: bool,
    /// Exit with code 0 instead of 4 if the check is inconclusive
    #[arg(long, conflicts_with = "strict")]
    pub(super) allow_inconclusive: bool,
    #[command(flatten)]
    pub(super) prices: PriceArgs,
    #[command(flatten)]
    pub(super) flags: RecordingFlags,
}

impl CheckCommand {
    pub(super) fn allowed(&self) -> Allowed {
        Allowed { better: self.allow_better, inconclusive: self.allow_inconclusive }
    }

    /// Returns the file of `--prices`, or else the one that a baseline was recorded with.
    pub(super) fn prices<'a>(&'a self, stored: Option<&'a RecordedBaseline>) -> Option<&'a Path> {
        self.prices.prices.as_deref().or_else(|| stored?.details.prices.as_deref().map(Path::new))
    }
}

/// A case, with the files that it was read from.
pub(super) struct CheckJob {
    pub(super) case: Case,
    /// The path of the baseline, if there is one.
    pub(super) path: Option<PathBuf>,
    pub(super) reading: Reading,
    /// The sizes and other values of the sweep that the baseline's `-a`, `-n` or `--set` leaves out.
    pub(super) unrecorded: Unrecorded,
}

impl Deref for CheckJob {
    type Target = Case;

    fn deref(&self) -> &Case {
        &self.case
    }
}

impl CheckJob {
    /// Returns the command that records the baseline again with the same seed. `replications` is the number of runs per
    /// point; `None` keeps the baseline's number.
    pub(super) fn record_command(&self, replications: Option<u64>) -> String {
        let path = self.path.as_ref().and_then(|path| explicit_path(path, &self.now.file));
        let runs = replications.or(self.custom_runs());
        let command = record_command(&self.source, path, runs, self.now.details.prices.as_deref())
            + &import_options(&self.now.details.import);

        if let Some(stored) = &self.stored
            && stored.seed != self.now.default_seed
        {
            let seed = stored.seed;
            return format!("{command} --seed {seed}");
        }
        command
    }

    /// Returns the baseline's number of runs per point, if `record` needs `--reps` to use that number again.
    fn custom_runs(&self) -> Option<u64> {
        let stored = self.stored.as_ref()?;
        // For a recording, the number of requests determines the number of runs.
        if self.now.details.kind() == BaselineKind::Requests {
            return None;
        }
        let runs = stored.replications;
        (runs != usual_replications(&self.now.file)).then_some(runs)
    }

    /// Returns the command that records the whole sweep of the scenario, without the baseline's options.
    pub(super) fn whole_sweep_command(&self) -> String {
        let source = ScenarioSource { scenario: self.source.scenario.clone(), ..ScenarioSource::default() };
        let path = self.path.as_ref().and_then(|path| explicit_path(path, &self.now.file));
        record_command(&source, path, self.custom_runs(), self.now.details.prices.as_deref())
    }

    /// Returns the scenario that notes on its settings refer to. A limit that the recorded sizes never reach must not
    /// be called idle if the scenario has larger teams.
    pub(super) fn noted_scenario(&self) -> &ScenarioFile {
        match &self.now.written {
            Some(written) if !self.unrecorded.is_empty() && self.source.set.is_empty() => written,
            _ => &self.now.file,
        }
    }
}

/// Returns the path of a baseline unless it is the default of `record`.
fn explicit_path<'a>(path: &'a Path, file: &ScenarioFile) -> Option<&'a Path> {
    (path != Path::new("baselines").join(file_name(file.name()))).then_some(path)
}
