//! Gives the copy a git repository of its own, without copying the history.

use std::io::Result as IoResult;
use std::path::{Path, PathBuf};

/// In a worktree or a submodule, `.git` is a file with this prefix and the path of the repository.
const POINTER_PREFIX: &str = "gitdir: ";

/// Returns true for a folder such as `.git`.
pub(super) fn is_repository(folder: &Path) -> bool {
    folder.join("HEAD").is_file() && folder.join("objects").is_dir() && folder.join("refs").is_dir()
}

/// Returns the repository that a `.git` is or leads to. All of its worktrees share that folder.
pub(super) fn repository_behind(pointer: &Path) -> Option<PathBuf> {
    let mut folder = pointer.to_owned();
    if pointer.is_file() {
        let text = std::fs::read_to_string(pointer).ok()?;
        folder.set_file_name(text.strip_prefix(POINTER_PREFIX)?.trim_end());
    }
    if let Ok(common) = std::fs::read_to_string(folder.join("commondir")) {
        folder.push(common.trim_end());
    }
    dunce::canonicalize(folder).ok().filter(|folder| is_repository(folder))
}

/// Creates an empty store of objects that can read the original one, as `git clone --shared` does.
pub(super) fn borrow_objects(original: &Path, place: &Path) -> IoResult<()> {
    std::fs::create_dir_all(place.join("info"))?;
    std::fs::write(place.join("info/alternates"), [original.as_os_str().as_encoded_bytes(), b"\n"].concat())
}

/// Copies a file that leads from a worktree to its repository, or back, and redirects the path in it.
pub(super) fn copy_pointer(original: &Path, place: &Path, redirect: &dyn Fn(&Path) -> PathBuf) -> IoResult<()> {
    let text = std::fs::read_to_string(original)?;
    let prefix = if text.starts_with(POINTER_PREFIX) { POINTER_PREFIX } else { "" };
    let path = redirect(Path::new(text[prefix.len()..].trim_end()));
    std::fs::write(place, format!("{prefix}{}\n", path.display()))
}

/// Makes git ignore these links, given relative to the worktree. A pattern such as `.venv/` matches only a folder, so
/// the worktree would otherwise not be clean.
pub(super) fn ignore_links(exclude_file: &Path, links: &[&Path]) -> IoResult<()> {
    let mut patterns = std::fs::read(exclude_file).unwrap_or_default();
    for link in links {
        patterns.push(b'\n');
        for name in *link {
            patterns.push(b'/');
            for &byte in name.as_encoded_bytes() {
                if br"\*?[ ".contains(&byte) {
                    patterns.push(b'\\');
                }
                patterns.push(byte);
            }
        }
    }
    patterns.push(b'\n');
    std::fs::write(exclude_file, patterns)
}
