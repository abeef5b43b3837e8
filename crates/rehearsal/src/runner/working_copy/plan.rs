//! Decides what a copy of the working folder copies, links and leaves out. All runs share one plan.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::DirEntry;
use std::io::{Error, Result as IoResult};
use std::path::{Path, PathBuf};

use super::git;

/// A subfolder is linked if it has about this many bytes or entries, either of which takes around a second to copy.
/// Efforts are measured in such folders.
const LARGE_BYTES: f64 = 200e6;
const LARGE_ENTRIES: f64 = 10_000.0;
const LARGE_EFFORT: f64 = 1.0;
/// A linked folder adds this effort to its parent. A tree of many large folders is thus linked whole, and not read.
const LINKED_EFFORT: f64 = 0.1;

/// Programs add their caches to these folders of the home folder, so the copy has real folders in their place.
const HOME_FOLDERS: [&str; 9] = [
    "",
    ".cache",
    ".config",
    ".local",
    ".local/share",
    ".local/state",
    "Library",
    "Library/Application Support",
    "Library/Caches",
];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Step {
    Folder,
    File,
    /// A link to the original folder.
    Link,
    /// A copy of the user's own link.
    Symlink,
    /// A link to something beside the project, or beside a folder above it.
    Neighbour,
    GitObjects,
    GitPointer,
}

pub struct CopyPlan {
    pub(super) working_folder: PathBuf,
    /// The top of the git worktree, or else the working folder.
    pub(super) project: PathBuf,
    pub(super) temporary: PathBuf,
    /// The user's home folder, if the copy has one of its own.
    pub(super) home: Option<PathBuf>,
    /// True if the program runs in the real project, so that only the home folder is private.
    pub(super) is_in_place: bool,
    /// The real files and folders that the user lets the program change.
    pub(super) allowed: Vec<PathBuf>,
    /// The project, and the git repositories outside it to which it refers.
    roots: Vec<PathBuf>,
    /// By the full path of the original, so that a folder comes before its entries.
    pub(super) steps: BTreeMap<PathBuf, Step>,
    /// The folders that are linked because of their size.
    large: BTreeSet<PathBuf>,
    /// The effort that is left for the subfolders of the project outside the working folder.
    outside_allowance: f64,
}

impl CopyPlan {
    /// `allowed` has full paths without links.
    pub fn for_current_folder(is_in_place: bool, mut allowed: Vec<PathBuf>) -> IoResult<CopyPlan> {
        let working_folder = dunce::canonicalize(".")?;
        if working_folder.parent().is_none() && !is_in_place {
            return Err(Error::other("it is the root of the file system"));
        }
        // A folder that cannot be listed would become a link.
        working_folder.read_dir()?;

        let project = project_around(&working_folder).to_owned();
        let temporary = std::env::temp_dir();
        let mut roots = vec![project.clone()];
        if is_in_place {
            allowed.append(&mut roots);
            allowed.extend(git::repository_behind(&project.join(".git")));
        }
        let mut plan = CopyPlan {
            working_folder,
            // Windows lets few users make links.
            home: home().filter(|_| cfg!(unix)),
            is_in_place,
            allowed,
            roots,
            project,
            temporary: dunce::canonicalize(&temporary).unwrap_or(temporary),
            steps: BTreeMap::new(),
            large: BTreeSet::new(),
            outside_allowance: LARGE_EFFORT,
        };

        // Planning one root may add another.
        let mut planned = 0;
        while let Some(root) = plan.roots.get(planned).cloned() {
            plan.add_folder(&root, f64::INFINITY, false);
            planned += 1;
        }
        plan.add_neighbours();
        Ok(plan)
    }

    /// Returns true if the program may change files of the user.
    pub fn allows_real_writes(&self) -> bool {
        !self.allowed.is_empty()
    }

    /// Returns the virtual environments in the project.
    pub(super) fn environments(&self) -> impl Iterator<Item = &PathBuf> {
        let links = self.steps.iter().filter(|(_, step)| **step == Step::Link);
        links.map(|(path, _)| path).filter(|path| is_environment(path))
    }

    pub(super) fn covers(&self, path: &Path) -> bool {
        self.roots.iter().any(|root| path.starts_with(root))
    }

    /// Plans to copy a folder, or to link it if that would take more effort than `limit`. Returns the effort.
    fn add_folder(&mut self, folder: &Path, limit: f64, is_in_repository: bool) -> f64 {
        let Ok(entries) = folder.read_dir() else {
            self.steps.insert(folder.to_owned(), Step::Link);
            return 0.0;
        };
        let mut entries: Vec<DirEntry> = entries.flatten().collect();
        entries.sort_by_cached_key(DirEntry::file_name);
        self.steps.insert(folder.to_owned(), Step::Folder);

        let is_repository = git::is_repository(folder);
        let mut effort = entries.len() as f64 / LARGE_ENTRIES;
        for entry in &entries {
            if effort > limit {
                break;
            }
            if is_repository && entry.file_name() == "objects" {
                self.steps.insert(entry.path(), Step::GitObjects);
            } else if is_repository && entry.file_name() == "lfs" {
                // Git LFS only adds files, under the hash of their content.
                effort += self.add_entry(entry, false);
            } else {
                effort += self.add_entry(entry, is_repository || is_in_repository);
            }
        }

        if effort <= limit || entries.is_empty() {
            return effort;
        }
        self.link_large_folder(folder);
        LINKED_EFFORT
    }

    fn add_entry(&mut self, entry: &DirEntry, is_in_repository: bool) -> f64 {
        let path = entry.path();
        let Ok(metadata) = entry.metadata() else { return 0.0 };
        if metadata.is_dir() {
            return self.add_subfolder(path, is_in_repository);
        }

        let is_dot_git = entry.file_name() == ".git";
        if is_dot_git
            && let Some(repository) = git::repository_behind(&path)
            && !self.covers(&repository)
        {
            self.roots.push(repository);
        }

        let step = if metadata.is_symlink() {
            Step::Symlink
        } else if !metadata.is_file() {
            // Reading a pipe or a device might never end.
            return 0.0;
        } else if is_dot_git || (is_in_repository && entry.file_name() == "gitdir") {
            Step::GitPointer
        } else {
            Step::File
        };
        self.steps.insert(path, step);
        metadata.len() as f64 / LARGE_BYTES
    }

    fn add_subfolder(&mut self, folder: PathBuf, is_in_repository: bool) -> f64 {
        // A bare repository may hold the worktree, which has been planned already.
        if self.roots.contains(&folder) {
            return 0.0;
        }
        if is_in_repository || folder.ends_with(".git") || self.working_folder.starts_with(&folder) {
            return self.add_folder(&folder, f64::INFINITY, is_in_repository);
        }
        if folder == self.temporary {
            self.steps.insert(folder, Step::Folder);
            return 0.0;
        }
        if is_installed_packages(&folder) {
            self.steps.insert(folder, Step::Link);
            return 0.0;
        }

        // The rest of a large repository must not slow down every run.
        let is_beside_path = !folder.starts_with(&self.working_folder)
            && folder.parent().is_some_and(|parent| self.working_folder.starts_with(parent));
        if !is_beside_path {
            return self.add_folder(&folder, LARGE_EFFORT, false);
        }
        let effort = self.add_folder(&folder, self.outside_allowance, false);
        if !self.large.contains(&folder) {
            self.outside_allowance -= effort;
        }
        effort
    }

    /// Replaces the steps for a folder with one link.
    fn link_large_folder(&mut self, folder: &Path) {
        let from_folder = self.steps.range(folder.to_owned()..).map(|(path, _)| path);
        let inside: Vec<PathBuf> = from_folder.take_while(|path| path.starts_with(folder)).cloned().collect();
        for path in inside {
            self.steps.remove(&path);
            self.large.remove(&path);
        }
        self.steps.insert(folder.to_owned(), Step::Link);
        self.large.insert(folder.to_owned());
    }

    fn add_neighbours(&mut self) {
        let mut home_folders: Vec<PathBuf> =
            self.home.iter().flat_map(|home| HOME_FOLDERS.map(|name| home.join(name))).collect();
        home_folders.retain(|folder| folder.is_dir() && !self.covers(folder));

        let mut above: BTreeSet<&Path> = self.roots.iter().flat_map(|root| root.ancestors().skip(1)).collect();
        above.extend(home_folders.iter().flat_map(|folder| folder.ancestors()));
        for folder in above {
            self.steps.insert(folder.to_owned(), Step::Folder);
            for entry in folder.read_dir().into_iter().flatten().flatten() {
                // Git would follow such a link, and commit to the real repository.
                if entry.file_name() != ".git" {
                    self.steps.entry(entry.path()).or_insert(Step::Neighbour);
                }
            }
        }
    }
}

fn home() -> Option<PathBuf> {
    std::env::home_dir().and_then(|home| dunce::canonicalize(home).ok())
}

fn project_around(working_folder: &Path) -> &Path {
    // A repository in the home folder holds the user's settings, and not a project.
    let home = home();
    let mut candidates =
        working_folder.ancestors().take_while(|folder| folder.parent().is_some() && Some(*folder) != home.as_deref());
    candidates.find(|folder| folder.join(".git").exists()).unwrap_or(working_folder)
}

/// Returns true for `node_modules`, a virtual environment and an environment of conda.
fn is_installed_packages(folder: &Path) -> bool {
    folder.ends_with("node_modules") || is_environment(folder)
}

/// Returns true for a virtual environment, and for an environment of conda.
pub(super) fn is_environment(folder: &Path) -> bool {
    folder.join("pyvenv.cfg").is_file() || folder.join("conda-meta").is_dir()
}
