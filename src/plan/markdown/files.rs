//! The files that a task changes.

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::draft::PlanEntry;
use crate::plan::markdown::{Outline, OutlineKind, TextLine, words};

const EXTENSIONS: &str = "c|cc|cpp|cs|css|dart|ex|exs|go|gradle|h|hpp|html|java|js|json|jsx|kt|kts|lua|md|mjs|php|prisma|\
    proto|py|rb|rs|scala|scss|sh|sql|svelte|swift|tf|toml|ts|tsx|txt|vue|xml|yaml|yml|zig";
/// Documents that tasks cite but do not change.
const SPECS: &str = "spec.md|plan.md|tasks.md|design.md|requirements.md|research.md|quickstart.md|data-model.md";
/// Words in a label such as `Read first:` that mark its files as unchanged.
const READ_LABEL: &str = "read|reads|reference|references|ref|see|pattern|patterns|consumes|context|leverage|run|expected|\
    unchanged|not|inspect";
const WRITE_LABEL: &str = "file|files|create|modify|edit|update|delete|test|tests|new|write|writes";
/// Words before a file that mark it as unchanged.
const READ_BEFORE: &str = "see|read|per|like|follow|following|mirror|mirroring|mirrors|cf|consult|reference";

/// Returns the files that these lines of `task` name. If some stand under a label such as `Files:`, only those count.
pub(super) fn written(outline: &Outline<'_>, task: usize, lines: &[TextLine<'_>]) -> Vec<String> {
    let (mut listed, mut mentioned) = (Vec::new(), Vec::new());
    for line in lines {
        let found = named(line.text);
        if found.is_empty() {
            continue;
        }
        if line.number == outline.nodes[task].line {
            listed.extend(&found);
            mentioned.extend(found);
            continue;
        }
        let above = outline.ancestors(line.node).take_while(|&node| node > task).map(|node| &outline.nodes[node]);
        let above =
            above.filter(|node| node.kind != OutlineKind::Checkbox && node.text.len() < 40).map(|node| node.text);
        let own =
            line.text.split_once(':').map(|(label, _)| label).filter(|label| label.len() < 30 && !label.contains('`'));
        let labels: Vec<&str> = own.into_iter().chain(above).collect();
        let is_read_only =
            words::mentions("read only|no changes|no change|unchanged|do not modify|do not edit", line.text);
        if !is_read_only && !labels.iter().any(|label| words::mentions(READ_LABEL, label)) {
            let is_listed = labels.iter().any(|label| words::mentions(WRITE_LABEL, label));
            if is_listed { &mut listed } else { &mut mentioned }.extend(found);
        }
    }
    let has_list = listed.len() > lines.first().map_or(0, |line| named(line.text).len());
    if has_list { listed } else { mentioned }.into_iter().map(str::to_owned).collect()
}

/// Finds the source files in a line, without a position such as `:10-40`, and without those that it only refers to.
pub(super) fn named(line: &str) -> Vec<&str> {
    let (mut found, mut previous) = (Vec::new(), "");
    for word in line.split(|c: char| c.is_whitespace() || "`,;\"'|".contains(c)).filter(|word| !word.is_empty()) {
        let path = word.split_once("](").map_or(word, |(text, _)| text.trim_start_matches('['));
        let path = path.trim_start_matches(['(', '*']).split([':', '#']).next().unwrap_or(path);
        let path = path.trim_end_matches(['.', ')', '*']);
        if is_file(path) && !words::is_listed(READ_BEFORE, &words::normalized(previous)) {
            found.push(path);
        }
        previous = word;
    }
    found
}

fn is_file(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    let Some((stem, extension)) = name.rsplit_once('.') else { return false };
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
