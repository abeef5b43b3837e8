//! Reads the results of failed checks, and finds out whether they are out of date.

use std::path::{Path, PathBuf};

use super::command_lines::{check_command, repeat_record_command};
use super::files::{list_tree, parse, read};
use super::paths::{PENDING_SUFFIX, baseline_path, pending_path};
use crate::cli::input::RecordingFlags;
use crate::cli::regressions::baseline::args::PendingArgs;
use crate::cli::regressions::baseline_input::BaselineInput;
use crate::cli::terminal::console::Failure;
use crate::experiment::baseline::judging::CheckedInput;
use crate::experiment::baseline::{BaselineKind, Grid, OverriddenEdits, RecordedBaseline};
use crate::report::checks::check::first_few;
use crate::report::checks::terms;

/// The result of a failed check, which is waiting to be accepted.
pub(super) struct Pending {
    /// The path of the baseline that this result would replace.
    pub(super) path: PathBuf,
    /// The contents of the pending file.
    pub(super) new: RecordedBaseline,
    /// The scenario that was checked, as it is now; `None` if it cannot be read.
    pub(super) scenario: Option<CheckedInput>,
}

impl Pending {
    pub(super) fn scenario_name(&self) -> &str {
        self.new.details.checked.as_ref().unwrap_or(&self.new.source.scenario)
    }

    fn open_scenario(&self) -> Result<CheckedInput, Failure> {
        let prices = self.new.details.prices.as_deref().map(Path::new);
        let input = BaselineInput::read(self.scenario_name(), prices, &RecordingFlags::default(), Some(&self.new))?;
        let (input, _) = input.prepare(&self.new.source, Some(self.new.seed), Some(&self.new))?;
        Ok(input)
    }

    /// Returns an error message if the scenario or its tolerances or assertions were edited after the check.
    pub(super) fn staleness(&self) -> Option<String> {
        let now = self.scenario.as_ref()?;
        let grid = Grid::new(&now.file).ok();
        let has_same_points = grid.as_ref().is_some_and(|grid| grid.identity() == self.new.identity);
        let has_same_requests =
            self.new.details.kind() != BaselineKind::Requests || self.new.details.requests == now.details.requests;
        let has_same_runs = has_same_points && has_same_requests && !self.new.details.has_other_run(&now.details);

        let mut changes = self.edited_settings(now, grid.as_ref(), has_same_runs);
        changes.extend(self.new.details.term_changes(&now.details).iter().map(terms::change));
        if has_same_runs && changes.is_empty() {
            return None;
        }

        let examples = if changes.is_empty() { String::new() } else { format!(" ({})", first_few(&changes)) };
        Some(format!(
            "{} is out of date: {} has changed since the check{examples}. Run it again: {}",
            pending_path(&self.path).display(),
            self.scenario_name(),
            check_command(&self.path)
        ))
    }

    /// Describes the settings that were edited after the check. `has_same_runs` is true if the scenario still gives
    /// the runs that were checked.
    fn edited_settings(&self, now: &CheckedInput, grid: Option<&Grid>, has_same_runs: bool) -> Vec<String> {
        // brooks derives the settings of a recording, so the user cannot have edited them.
        if now.is_recording() {
            return Vec::new();
        }
        if !has_same_runs {
            return self.new.details.changed_settings(&now.details);
        }
        // The runs are the same, but the baseline's `-a`, `-n` or `--set` may hide an edit.
        let Some(grid) = grid else { return Vec::new() };
        terms::overridden_edits(&OverriddenEdits::find(&self.new, &now.details, grid, &[]))
    }
}

/// Reads the pending results of the baselines that `args` names, or all those in the folder if it names none.
pub(super) fn read_pending_results(args: &PendingArgs) -> Result<Vec<Pending>, Failure> {
    let targets: Vec<PathBuf> = if args.targets.is_empty() {
        let pending_files = list_tree(&args.baselines, &format!(".json{PENDING_SUFFIX}"))?;
        pending_files
            .iter()
            .filter_map(|path| path.to_string_lossy().strip_suffix(PENDING_SUFFIX).map(PathBuf::from))
            .collect()
    } else {
        args.targets.iter().map(|target| baseline_path(target, &args.baselines)).collect()
    };

    let mut results = Vec::new();
    for path in targets {
        let new = pending_path(&path);
        let Some(bytes) = read(&new)? else {
            if let Some(stored) = read(&path)?.and_then(|bytes| parse(&path, &bytes).ok())
                && matches!(stored.details.kind(), BaselineKind::Timings | BaselineKind::Series)
            {
                let record = repeat_record_command(&stored, &path, &stored.source.scenario);
                let why = "holds measured timings, for which a check writes no results";
                return Err(Failure::Usage(format!("{} {why}; to accept new timings: {record}", path.display())));
            }
            let new = new.display();
            let check = check_command(&path);
            return Err(Failure::Usage(format!("{new}: no such file; {check} writes it if the check fails")));
        };
        let mut pending = Pending { path, new: parse(&new, &bytes)?, scenario: None };
        pending.scenario = pending.open_scenario().ok();
        results.push(pending);
    }
    Ok(results)
}
