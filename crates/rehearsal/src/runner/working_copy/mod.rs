//! The copy of the working folder in which one run takes place.
//!
//! The temporary folder repeats the path of the original, so `/home/ann/app` becomes `/tmp/brooks-copy-X/home/ann/app`.
//! Beside each folder on that path are links to its real neighbours, so that `../data` still leads to the data.
//! The home folder is repeated in the same way. The hooks replace a link before the program writes through it.
//! `plan` decides once what is copied, and this file carries that out for each run.

mod git;
mod plan;
mod writable;

use std::ffi::{OsStr, OsString};
use std::fs::FileTimes;
use std::io::{ErrorKind, Result as IoResult};
use std::path::{Component, Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

pub use self::plan::CopyPlan;
use self::plan::Step;
use crate::launch::LaunchError;

/// These would lead git to the real repository. It sets them for its hooks.
const GIT_VARIABLES: [&str; 5] =
    ["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR", "GIT_OBJECT_DIRECTORY"];

/// Besides those with `CACHE` in their names, these variables name folders for caches.
const CACHE_VARIABLES: [&str; 5] =
    ["CREWAI_STORAGE_DIR", "HF_HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME", "XDG_STATE_HOME"];
/// The hooks create a folder here for each entry that the program adds to the shared temporary folder.
const CLAIMS: &str = ".brooks-claims";

/// The copy is deleted when this is dropped.
pub(super) struct WorkingCopy<'a> {
    plan: &'a CopyPlan,
    folder: TempDir,
}

impl<'a> WorkingCopy<'a> {
    /// Makes a copy, which is incomplete if `must_stop` has become true.
    pub(super) fn create(plan: &'a CopyPlan, must_stop: &dyn Fn() -> bool) -> Result<WorkingCopy<'a>, LaunchError> {
        let mut builder = tempfile::Builder::new();
        #[cfg(unix)]
        builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
        let folder = builder.prefix("brooks-copy-").tempdir_in(&plan.temporary);
        let folder = folder.map_err(|error| LaunchError::CannotCopy { path: plan.temporary.clone(), error })?;
        let copy = WorkingCopy { plan, folder };

        for (path, step) in plan.steps.iter().take_while(|_| !must_stop()) {
            match copy.carry_out(path, *step) {
                // Another program may have deleted the original since the plan was made.
                Err(error) if error.kind() != ErrorKind::NotFound => {
                    return Err(LaunchError::CannotCopy { path: path.clone(), error });
                }
                _ => {}
            }
        }
        copy.hide_links_from_git()
            .map_err(|error| LaunchError::CannotCopy { path: plan.project.join(".git"), error })?;

        // Adding an entry changes the time of a folder, so these times are set last.
        for (path, _) in plan.steps.iter().filter(|(_, step)| **step == Step::Folder) {
            let _ = copy_times(path, &copy.place_of(path));
        }
        Ok(copy)
    }

    fn hide_links_from_git(&self) -> IoResult<()> {
        if self.plan.is_in_place {
            return Ok(());
        }
        let project = &self.plan.project;
        let Some(repository) = git::repository_behind(&self.place_of(project).join(".git")) else { return Ok(()) };
        let exclude_file = repository.join("info/exclude");
        // Nothing may be written through a link to the original.
        let is_in_copy = without_links(&exclude_file).is_some_and(|path| path.starts_with(self.folder.path()));
        if !is_in_copy || exclude_file.is_symlink() {
            return Ok(());
        }

        let links = self.plan.steps.iter().filter(|(_, step)| **step == Step::Link);
        let links: Vec<&Path> = links.filter_map(|(path, _)| path.strip_prefix(project).ok()).collect();
        std::fs::create_dir_all(repository.join("info"))?;
        git::ignore_links(&exclude_file, &links)
    }

    /// Makes a command run in the copy.
    pub(super) fn enter(&self, command: &mut Command) {
        self.give_private_home(command);
        if self.plan.is_in_place {
            return;
        }

        let working_folder = self.place_of(&self.plan.working_folder);
        command.current_dir(&working_folder).env("PWD", &working_folder);

        // The Python hook points editable installs at the copy. uv would do so in the real environment, for good.
        command.env("BROOKS_ORIGINAL", &self.plan.project).env("BROOKS_COPY", self.place_of(&self.plan.project));
        command.env("UV_NO_SYNC", "1");

        command.env("GIT_CEILING_DIRECTORIES", self.folder.path());
        for name in GIT_VARIABLES {
            command.env_remove(name);
        }
    }

    fn give_private_home(&self, command: &mut Command) {
        let Some(home) = &self.plan.home else { return };
        command.env("HOME", self.place_of(home));
        for (name, value) in std::env::vars_os() {
            let is_cache = name.to_str().is_some_and(|name| {
                CACHE_VARIABLES.contains(&name) || (name.contains("CACHE") && name != "PYTHONPYCACHEPREFIX")
            });
            if is_cache && let Some(path) = without_links(Path::new(&value)) {
                command.env(name, self.place_of(&path));
            }
        }

        // tiktoken has downloaded its tables to the temporary folder, of which each run has its own.
        let tables = self.plan.temporary.join("data-gym-cache");
        if tables.is_dir() && std::env::var_os("DATA_GYM_CACHE_DIR").is_none() {
            command.env("DATA_GYM_CACHE_DIR", tables);
        }
    }

    /// Tells the hooks of a command where it may write, and returns what the kernel must allow.
    pub(super) fn limit_writes(&self, command: &mut Command, own_folders: [&Path; 2]) -> Vec<PathBuf> {
        let mut paths = writable::real_paths(self.plan, Path::new(command.get_program()));
        paths.push(self.folder.path().to_owned());
        paths.extend(own_folders.into_iter().filter_map(|folder| dunce::canonicalize(folder).ok()));
        let listed = paths.iter().filter(|path| std::env::join_paths([path]).is_ok());
        command.env("BROOKS_WRITABLE", std::env::join_paths(listed).unwrap_or_default());
        command.env("BROOKS_SANDBOX", self.folder.path());

        if let Some(folder) = writable::shared_temporary(self.plan) {
            command.env("BROOKS_SHARED_TEMPORARY", &folder);
            paths.push(folder);
        }
        paths
    }

    /// Returns the entries that the program has added to the shared temporary folder.
    pub(super) fn shared_files(&self) -> Vec<PathBuf> {
        let Some(folder) = writable::shared_temporary(self.plan) else { return Vec::new() };
        let claims = self.folder.path().join(CLAIMS).read_dir().into_iter().flatten().flatten();
        claims.map(|claim| folder.join(claim.file_name())).collect()
    }

    /// Points the full paths into the project in a line of the shell at the copy. Returns `None` if the line has such a
    /// path and the shell would split the path of the copy.
    pub(super) fn shell_line(&self, line: &str) -> Option<String> {
        if self.plan.is_in_place {
            return Some(line.to_owned());
        }
        let project = self.plan.project.to_string_lossy();
        let copy = self.place_of(&self.plan.project);
        let is_in_name = |c: char| c.is_alphanumeric() || "._-".contains(c);
        let is_plain = self.folder.path().to_string_lossy().chars().all(|c| is_in_name(c) || "/\\:~".contains(c));

        let mut redirected = String::new();
        let mut copied = 0;
        for (start, _) in line.match_indices(&*project) {
            let end = start + project.len();
            if line[..start].ends_with(is_in_name) || line[end..].starts_with(is_in_name) {
                continue;
            }
            if !is_plain {
                return None;
            }
            redirected.push_str(&line[copied..start]);
            redirected.push_str(&copy.to_string_lossy());
            copied = end;
        }
        Some(redirected + &line[copied..])
    }

    /// Points an argument at the copy if it is the full path of something that was copied, or `NAME=` and that path.
    pub(super) fn argument(&self, word: &OsStr) -> OsString {
        let (flag, path) = match word.to_str().and_then(|text| text.split_once('=')) {
            Some((flag, value)) if !flag.contains(std::path::is_separator) => (format!("{flag}="), Path::new(value)),
            _ => (String::new(), Path::new(word)),
        };
        let mut argument = OsString::from(flag);
        argument.push(self.redirected(path));
        argument
    }

    /// Returns the place in the copy of a full path into the project, and any other path unchanged.
    fn redirected(&self, path: &Path) -> PathBuf {
        let Some(real) = without_links(path).filter(|real| self.plan.covers(real)) else { return path.to_owned() };
        let mut place = self.place_of(&real);
        if path.to_string_lossy().ends_with(std::path::is_separator) {
            place.push("");
        }
        place
    }

    fn place_of(&self, original: &Path) -> PathBuf {
        let names = original.components().filter(|part| !matches!(part, Component::Prefix(_) | Component::RootDir));
        let mut place = self.folder.path().to_owned();
        place.extend(names);
        place
    }

    fn carry_out(&self, original: &Path, step: Step) -> IoResult<()> {
        let place = self.place_of(original);
        match step {
            Step::Folder => std::fs::create_dir_all(place),
            Step::File => match std::fs::copy(original, &place) {
                Ok(_) => copy_times(original, &place),
                // The program gets the same error as with the original.
                Err(error) if error.kind() == ErrorKind::PermissionDenied => link(original, &place),
                Err(error) => Err(error),
            },
            Step::Link => link(original, &place),
            Step::Symlink => link(&self.redirected(&original.read_link()?), &place),
            Step::Neighbour => {
                // Few programs need a neighbour, and Windows lets few users link a file.
                let target = original.read_link().map_or_else(|_| original.to_owned(), |path| self.redirected(&path));
                let _ = link(&target, &place);
                Ok(())
            }
            Step::GitObjects => git::borrow_objects(original, &place),
            Step::GitPointer => git::copy_pointer(original, &place, &|path| self.redirected(path)),
        }
    }
}

impl Drop for WorkingCopy<'_> {
    fn drop(&mut self) {
        for path in self.shared_files() {
            let _ = std::fs::remove_file(&path).or_else(|_| std::fs::remove_dir_all(&path));
        }
    }
}

/// Resolves the links in the folders of a full path, which need not exist. The last name stays, because the
/// interpreter of a virtual environment is a link.
fn without_links(path: &Path) -> Option<PathBuf> {
    if !path.is_absolute() {
        return None;
    }
    let mut folders = path.ancestors().skip(1);
    folders.find_map(|folder| Some(dunce::canonicalize(folder).ok()?.join(path.strip_prefix(folder).ok()?)))
}

fn copy_times(original: &Path, copy: &Path) -> IoResult<()> {
    let metadata = original.metadata()?;
    let times = FileTimes::new().set_accessed(metadata.accessed()?).set_modified(metadata.modified()?);
    std::fs::set_times_nofollow(copy, times)
}

#[cfg(unix)]
fn link(target: &Path, place: &Path) -> IoResult<()> {
    std::os::unix::fs::symlink(target, place)
}

#[cfg(windows)]
fn link(target: &Path, place: &Path) -> IoResult<()> {
    // Unlike a symbolic link, a junction needs no privilege.
    let full_target = place.parent().unwrap_or(place).join(target);
    if full_target.is_file() {
        std::os::windows::fs::symlink_file(target, place)
    } else {
        junction::create(full_target, place)
    }
}
