//! Finds the names of source files in text.

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::draft::{Draft, PlanEntry};
use crate::plan::format::PlanFormat;
use crate::plan::markdown::words;

const EXTENSIONS: &str = "c|cc|cpp|cs|css|dart|ex|exs|go|gradle|h|hpp|html|java|js|json|jsx|kt|kts|lua|md|mjs|php|prisma|\
    proto|py|rb|rs|rst|scala|scss|sh|sql|svelte|swift|tf|toml|ts|tsx|txt|vue|xml|yaml|yml|zig";
/// Documents that tasks cite but do not change.
const SPECS: &str = "spec.md|plan.md|tasks.md|design.md|requirements.md|research.md|quickstart.md|data-model.md|\
    workflow.md";
/// Words that show that the file after them is only cited, and not changed.
const CITING_WORDS: &str = "see|read|per|like|follow|following|mirror|mirroring|mirrors|cf|consult|reference";

/// Finds the source files that a line names, and strips positions such as `:10-40`. Files that the line only cites
/// ("see a.rs") are skipped.
pub(super) fn named(line: &str) -> Vec<&str> {
    let mut found = Vec::new();
    let mut previous = "";
    for word in line.split(is_separator).filter(|word| !word.is_empty()) {
        let path = bare_path(word);
        if is_file(path) && !words::is_listed(CITING_WORDS, &words::normalized(previous)) {
            found.push(path);
        }
        previous = word;
    }
    found
}

/// Removes the markup around a path: `[a.rs](url)`, `(**a.rs**).` and `a.rs:10-40` all become `a.rs`.
fn bare_path(word: &str) -> &str {
    let link_text = word.split_once("](").map_or(word, |(text, _)| text.trim_start_matches(['[', '(', '*']));
    let without_opening = link_text.trim_start_matches(['(', '*']);
    let without_position = without_opening.split([':', '#']).next().unwrap_or(link_text);
    without_position.trim_end_matches(['.', ')', '*'])
}

/// Chinese and Japanese put no space around a file name.
fn is_separator(c: char) -> bool {
    c.is_whitespace() || "`,;\"'|，。、；：（）「」".contains(c)
}

fn is_file(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    let Some((stem, extension)) = name.rsplit_once('.') else { return false };
    // `Node.js` and `Next.js` are not files.
    let is_framework = extension == "js" && name == path && stem.starts_with(char::is_uppercase);
    let is_source = !stem.is_empty() && words::is_listed(EXTENSIONS, extension);
    is_source && !is_framework && !words::is_listed(SPECS, name) && !path.contains('*')
}

/// Replaces a bare file name by its full path, if the plan names exactly one.
pub(super) fn complete_paths(entries: &mut [PlanEntry]) {
    let mut paths: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for path in entries.iter().flat_map(|entry| &entry.files) {
        if let Some((_, name)) = path.rsplit_once('/') {
            paths.entry(name.to_owned()).or_default().insert(path.clone());
        }
    }

    for file in entries.iter_mut().flat_map(|entry| &mut entry.files) {
        if let Some(path) = paths.get(file).filter(|paths| paths.len() == 1).and_then(BTreeSet::first) {
            file.clone_from(path);
        }
    }
}

/// Gives each entry that has no files the files named in its title. A table with a column of files is left as it is.
pub(super) fn add_from_titles(draft: &mut Draft) {
    if draft.format == PlanFormat::Table && draft.entries.iter().any(|entry| !entry.files.is_empty()) {
        return;
    }
    for entry in draft.entries.iter_mut().filter(|entry| entry.files.is_empty()) {
        entry.files = named(&entry.title).into_iter().map(str::to_owned).collect();
    }
    complete_paths(&mut draft.entries);
}
