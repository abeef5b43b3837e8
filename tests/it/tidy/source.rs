//! The source files, each read and parsed once for all tests.

use std::path::{Path, PathBuf};
use std::sync::{LazyLock, OnceLock};

use super::calls;
use super::facts::Facts;
use crate::support::files::root;

/// A Rust file, which is parsed when the first test needs its syntax.
pub(super) struct Source {
    /// The path in messages. A file of a member crate is named as within that crate, such as `src/engine/time.rs`.
    pub path: String,
    text: String,
    syntax: OnceLock<Syntax>,
}

/// The parts of a file that the rules examine. The tests share these, because a `syn::File` cannot leave its thread.
pub(super) struct Syntax {
    pub calls: Vec<(usize, String)>,
    pub facts: Facts,
}

impl Source {
    pub(super) fn new(path: &str, text: &str) -> Self {
        Self { path: path.to_owned(), text: text.to_owned(), syntax: OnceLock::new() }
    }

    fn read(file: &Path) -> Self {
        let path = file.strip_prefix(root()).expect("below the root").display().to_string().replace('\\', "/");
        let within_crate = path.strip_prefix("crates/").and_then(|rest| rest.split_once('/'));

        let text = std::fs::read_to_string(file).expect("readable");
        Self::new(within_crate.map_or(&path, |(_, inside)| inside), &text)
    }

    pub(super) fn syntax(&self) -> &Syntax {
        self.syntax.get_or_init(|| {
            let file = syn::parse_file(&self.text).unwrap_or_else(|error| panic!("{}: {error}", self.path));
            Syntax { calls: calls::in_file(&file), facts: Facts::new(&file) }
        })
    }
}

fn read_folder(folder: &Path, into: &mut Vec<(PathBuf, Source)>) {
    let mut entries: Vec<PathBuf> =
        std::fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("an entry").path()).collect();
    entries.sort();

    for path in entries {
        if path.is_dir() {
            read_folder(&path, into);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let source = Source::read(&path);
            into.push((path, source));
        }
    }
}

/// Parses files on two threads, because the other tests mostly wait for the same files.
fn parse_all(files: &[&Source]) {
    std::thread::scope(|threads| {
        for half in files.chunks(files.len().div_ceil(2)) {
            threads.spawn(move || {
                for file in half {
                    file.syntax();
                }
            });
        }
    });
}

/// Returns the sources in some folders, including the files of unit tests.
pub(super) fn sources_and_tests(folders: &[&str]) -> Vec<&'static Source> {
    static FILES: LazyLock<Vec<(PathBuf, Source)>> = LazyLock::new(|| {
        let mut files = Vec::new();
        for folder in ["src", "crates"] {
            read_folder(&root().join(folder), &mut files);
        }
        files
    });

    let mut found = Vec::new();
    for folder in folders {
        let folder = root().join(folder);
        let before = found.len();
        found.extend(FILES.iter().filter(|(path, _)| path.starts_with(&folder)).map(|(_, source)| source));
        assert!(found.len() > before, "{} has no sources", folder.display());
    }
    parse_all(&found);
    found
}

/// Returns the sources in some folders, without the files of unit tests.
pub(super) fn sources(folders: &[&str]) -> Vec<&'static Source> {
    let mut files = sources_and_tests(folders);
    files.retain(|file| !file.path.ends_with("/tests.rs"));
    files
}
