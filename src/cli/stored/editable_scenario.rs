//! `scenario.yaml`, in which a sweep without a scenario file stores its job for the user to edit and check.
//!
//! brooks never needs this file to read the folder. Its first lines name the sweep and hold a checksum of the rest, so
//! that a later sweep can tell whether replacing the file would lose an edit.

use std::path::{Path, PathBuf};

use crate::cli::input::Input;
use crate::cli::stored::plan::PlanFile;
use crate::cli::terminal::console::{CommandResult, Console};
use crate::experiment::sweep::fingerprint::sha256;
use crate::plan::ReadOptions;
use crate::scenario::{Node, NodeKind, to_yaml};

const NAME: &str = "scenario.yaml";
const INTRODUCTION: &str =
    "# The job of this sweep. Edit it, and pass it to `brooks sweep` or `brooks baseline record`.";
/// The hexadecimal digits of the checksum that are stored.
const CHECKSUM_DIGITS: usize = 8;
/// The keys whose value may be the path of a file.
const FILE_KEYS: [&str; 4] = ["profile", "base", "file", "measured"];

/// Stores the document `root` in `folder`. The files that it names are relative to `home`.
pub(in crate::cli) fn write(
    console: &Console,
    root: &Node,
    home: &Path,
    folder: &Path,
    plan: &PlanFile,
) -> CommandResult {
    let mut root = root.clone();
    relocate(&mut root, home, folder);
    let body = to_yaml(&root);
    let text = format!("{INTRODUCTION}\n# sweep {}, checksum {}\n{body}", plan.plan, checksum(&body));

    let mut path = folder.join(NAME);
    if path.exists() && unedited_sweep(&path).is_none() {
        console.status(&format!("note: {} has your edits, so it is kept", path.display()));
        path = second_path(folder, plan);
        // An earlier run of this same sweep has written that file.
        if path.exists() {
            return Ok(());
        }
    }
    console.write(&path, text.as_bytes())
}

fn second_path(folder: &Path, plan: &PlanFile) -> PathBuf {
    folder.join(format!("scenario-{}.yaml", plan.plan))
}

/// Returns the scenarios that the sweep `plan` has stored in a folder, unless they were changed since.
pub(super) fn unedited_files(folder: &Path, plan: &PlanFile) -> Vec<PathBuf> {
    let mut files = vec![folder.join(NAME), second_path(folder, plan)];
    files.retain(|path| unedited_sweep(path).is_some_and(|sweep| sweep == plan.plan));
    files
}

/// Copies the scenario of the sweep `plan` from one of the `sources` to `folder`, unless it is there or was not stored.
pub(in crate::cli) fn carry_over(
    console: &Console,
    sources: &[PathBuf],
    folder: &Path,
    plan: &PlanFile,
) -> CommandResult {
    let has_scenario = |folder: &Path| unedited_sweep(&folder.join(NAME)).is_some_and(|sweep| sweep == plan.plan);
    if has_scenario(folder) {
        return Ok(());
    }
    let Some(source) = sources.iter().find(|source| has_scenario(source)) else { return Ok(()) };

    // The shards may come from another machine, without the files that the scenario names.
    match Input::open(&source.join(NAME).to_string_lossy(), ReadOptions::default()) {
        Ok(input) => write(console, input.file.root(), source, folder, plan),
        Err(_) => Ok(()),
    }
}

/// Returns the fingerprint of the sweep that wrote this file, unless the file was changed since.
fn unedited_sweep(path: &Path) -> Option<String> {
    if !path.is_file() {
        return None;
    }
    let text = std::fs::read_to_string(path).ok()?;
    let (marks, body) = text.strip_prefix(INTRODUCTION)?.strip_prefix("\n# sweep ")?.split_once('\n')?;
    let (sweep, stored_checksum) = marks.split_once(", checksum ")?;
    (stored_checksum == checksum(body)).then(|| sweep.to_owned())
}

fn checksum(body: &str) -> String {
    sha256(body.as_bytes())[..CHECKSUM_DIGITS].to_owned()
}

/// Makes the files that a document names relative to `folder` instead of `home`.
pub(in crate::cli) fn relocate(root: &mut Node, home: &Path, folder: &Path) {
    redirect_files(root, "", &|name| path_from(folder, &home.join(name)));
}

/// Replaces the name of each file in `node`, the value of `key`. `new_path` returns `None` for a name that is no file.
fn redirect_files(node: &mut Node, key: &str, new_path: &dyn Fn(&str) -> Option<String>) {
    match &mut node.kind {
        NodeKind::Map(entries) => {
            for (key, value) in entries {
                // The key of an axis is a whole path.
                redirect_files(value, key.name.rsplit('.').next().unwrap_or_default(), new_path);
            }
        }
        NodeKind::List(items) => {
            for item in items {
                redirect_files(item, key, new_path);
            }
        }
        NodeKind::Text(text) => {
            if let Some(name) = text.strip_prefix("empirical(").and_then(|rest| rest.strip_suffix(')')) {
                if let Some(path) = new_path(name.trim()) {
                    *text = format!("empirical({path})");
                }
            } else if FILE_KEYS.contains(&key)
                && text.contains(['.', '/'])
                && let Some(path) = new_path(text)
            {
                *text = path;
            }
        }
        _ => {}
    }
}

/// Returns the relative path that leads from `folder` to `file`, or `None` if there is no such file or path.
fn path_from(folder: &Path, file: &Path) -> Option<String> {
    let folder = folder.canonicalize().ok()?;
    let file = file.canonicalize().ok().filter(|file| file.is_file())?;
    let shared = folder.ancestors().find(|ancestor| file.starts_with(ancestor))?;

    let levels_up = folder.components().count() - shared.components().count();
    let start = if levels_up == 0 { "./".to_owned() } else { "../".repeat(levels_up) };
    let names: Vec<_> = file.strip_prefix(shared).ok()?.iter().map(|name| name.to_string_lossy()).collect();
    Some(start + &names.join("/"))
}
