//! Removes an earlier sweep from the folder of a new one, so that no command can read a mixture of both.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use crate::cli::input::regular_file;
use crate::cli::stored::folder_lock::FolderLock;
use crate::cli::stored::own_files::{self, ResultList};
use crate::cli::stored::plan::PlanFile;
use crate::cli::stored::shard::Shard;
use crate::cli::stored::{editable_scenario, listing, stored_scenario};
use crate::cli::terminal::console::{CommandResult, Failure};
use crate::problem::one_line;

/// What has to go from a folder before a sweep writes there.
pub(in crate::cli) struct EarlierSweep {
    /// In the order of their removal. A plan follows its parts, so an interrupted removal can be repeated.
    files: Vec<PathBuf>,
    /// These are removed if they are empty then.
    folders: Vec<PathBuf>,
}

impl EarlierSweep {
    /// Finds all results in a locked folder, and the parts and shards of other sweeps than `plan`. Only a simulated
    /// sweep has a plan.
    ///
    /// # Errors
    ///
    /// The sweep would replace a file that brooks did not write, the points of an unfinished sweep, or a shard that
    /// has not been merged.
    pub(in crate::cli) fn find(folder: &Path, plan: Option<&PlanFile>) -> Result<EarlierSweep, Failure> {
        let saved = PlanFile::read(folder)?;
        let mut earlier = EarlierSweep::results_in(folder, saved.as_ref());
        own_files::refuse_other_files(folder, plan, &earlier.files)?;

        let is_other = |stored: &PlanFile| plan.is_none_or(|plan| plan.differs(stored).is_some());
        for (shard, stored) in shards_in(folder)? {
            if is_other(&stored) {
                earlier.add_scenario(folder, &stored, plan);
                earlier.add_shard(shard.clone(), &stored)?;
                refuse_unmerged(&shard, &stored, saved.as_ref())?;
            }
        }
        if let Some(saved) = saved.filter(is_other) {
            // A starting shard has already removed the shards that were merged.
            if saved.shard != Shard::WHOLE {
                refuse_unmerged(folder, &saved, None)?;
            }
            earlier.add_scenario(folder, &saved, plan);
            earlier.add_points(folder, &saved)?;
        }
        Ok(earlier)
    }

    fn results_in(folder: &Path, saved: Option<&PlanFile>) -> EarlierSweep {
        EarlierSweep { files: own_files::results(folder, saved), folders: Vec::new() }
    }

    /// Adds the copies of the scenario of the sweep `stored`, unless the new sweep has the same ones.
    fn add_scenario(&mut self, folder: &Path, stored: &PlanFile, plan: Option<&PlanFile>) {
        if plan.is_none_or(|plan| plan.plan != stored.plan) {
            self.files.extend(stored_scenario::files(folder, stored));
            self.files.extend(editable_scenario::unedited_files(folder, stored));
        }
    }

    fn add_points(&mut self, folder: &Path, stored: &PlanFile) -> CommandResult {
        let parts = listing::parts(folder)?;
        listing::check_no_work_is_lost(folder, stored, &parts)?;
        self.files.extend(parts.into_iter().map(|(_, path)| path));
        self.files.push(folder.join("plan.json"));
        self.folders.push(folder.join("parts"));
        Ok(())
    }

    fn add_shard(&mut self, shard: PathBuf, stored: &PlanFile) -> CommandResult {
        // This fails if the shard is running.
        drop(FolderLock::take(&shard)?);
        self.add_points(&shard, stored)?;
        self.files.push(FolderLock::path(&shard));
        self.folders.push(shard);
        Ok(())
    }

    /// Removes the files, except those that this command has read as its input.
    pub(in crate::cli) fn remove(self) -> CommandResult {
        for path in self.files.into_iter().filter(|path| !regular_file::is_input(path)) {
            match std::fs::remove_file(&path) {
                Err(error) if error.kind() != ErrorKind::NotFound => return Err(Failure::Io { path, error }),
                _ => {}
            }
        }
        for folder in self.folders {
            // This fails if the user has put files there.
            let _ = std::fs::remove_dir(folder);
        }
        Ok(())
    }
}

/// Fails if a shard is finished, unless it has been merged into the sweep `whole`.
fn refuse_unmerged(shard: &Path, stored: &PlanFile, whole: Option<&PlanFile>) -> CommandResult {
    let is_merged = whole.is_some_and(|whole| whole.complete && whole.differs(stored).is_none());
    if is_merged || !stored.complete {
        return Ok(());
    }
    Err(Failure::Usage(format!(
        "{} is a finished shard of another sweep and has not been merged into its folder, so it is kept; merge or \
         delete it, or choose another folder",
        one_line(&shard.display().to_string())
    )))
}

fn shards_in(folder: &Path) -> Result<Vec<(PathBuf, PlanFile)>, Failure> {
    let mut shards = Vec::new();
    for path in listing::shards(folder)? {
        // A folder of another name is a copy that the user has made.
        if let Some(plan) = PlanFile::read(&path)?
            && path == plan.shard.folder_in(folder)
        {
            shards.push((path, plan));
        }
    }
    Ok(shards)
}

/// Clears a locked folder for the results of a sweep.
pub(in crate::cli) fn make_room(folder: &Path, plan: Option<&PlanFile>) -> Result<ResultList, Failure> {
    EarlierSweep::find(folder, plan)?.remove()?;
    ResultList::start(folder, plan)
}

/// Locks and clears a folder for the results of a sweep that simulates nothing.
pub(in crate::cli) fn make_room_without_plan(folder: &Path) -> Result<(ResultList, FolderLock), Failure> {
    let lock = FolderLock::take(folder)?;
    Ok((make_room(folder, None)?, lock))
}

/// Removes a finished sweep, and the shards that were merged into it, from the folder in which a shard of `plan` starts.
///
/// Shards that have not been merged stay, so one shard with a mistyped option cannot delete all others. `merge` and
/// `report` refuse shards of different sweeps.
pub(in crate::cli) fn remove_for_shard(output: &Path, plan: &PlanFile) -> CommandResult {
    if !holds_other_results(output, plan)? {
        return Ok(());
    }
    // The shards may start at the same time. The first one removes the sweep, and the others wait for that.
    let _lock = FolderLock::wait(output)?;
    if !holds_other_results(output, plan)? {
        return Ok(());
    }

    let saved = PlanFile::read(output)?;
    let mut earlier = EarlierSweep::results_in(output, saved.as_ref());
    if let Some(saved) = saved {
        for (shard, stored) in shards_in(output)? {
            if saved.differs(&stored).is_none() {
                earlier.add_shard(shard, &stored)?;
            }
        }
        earlier.add_scenario(output, &saved, Some(plan));
        earlier.add_points(output, &saved)?;
    }
    earlier.remove()
}

fn holds_other_results(folder: &Path, plan: &PlanFile) -> Result<bool, Failure> {
    Ok(match PlanFile::read(folder)? {
        Some(saved) => saved.complete && plan.differs(&saved).is_some(),
        None => own_files::has_list(folder),
    })
}
