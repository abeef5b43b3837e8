//! What the text of a Markdown task says about its id, dependencies, size and files.

use crate::plan::draft::PlannedSize;
use crate::plan::fields::{is_blank, split_list};
use crate::problem::quantity;

/// Phrases that introduce dependencies; a phrase comes before its prefixes.
const MARKERS: &[&str] = &[
    "depends on",
    "depends_on",
    "depends-on",
    "depends",
    "dependencies",
    "dependency",
    "deps",
    "blocked by",
    "blocked_by",
    "blocked-by",
    "prerequisites",
    "requires",
    "needs",
    "after",
];
const EXTENSIONS: &str = "c cc cpp cs css dart ex exs go gradle h hpp html java js json jsx kt kts lua md mjs php prisma \
    proto py rb rs scala scss sh sql svelte swift tf toml ts tsx txt vue xml yaml yml zig";
/// Documents that tasks cite but do not change.
const SPECS: &[&str] = &[
    "spec.md",
    "plan.md",
    "tasks.md",
    "design.md",
    "requirements.md",
    "research.md",
    "quickstart.md",
    "data-model.md",
];

pub(super) fn is_number(id: &str) -> bool {
    let digits = id.strip_suffix(|c: char| c.is_ascii_lowercase()).unwrap_or(id);
    digits.split('.').all(|part| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit()))
}

pub(super) fn is_t_number(id: &str) -> bool {
    id.strip_prefix('T').is_some_and(|rest| rest.trim_start_matches('-').starts_with(|c: char| c.is_ascii_digit()))
}

/// Splits off a leading id: `T001`, `1.2`, `Task 3:`, or one word before a colon. The id is empty if there is none.
pub(super) fn split_id(text: &str) -> (&str, &str) {
    let start = text.trim_start_matches("[P]").trim_start_matches(|c: char| !c.is_alphanumeric());
    let start = start.strip_prefix("Task ").or(start.strip_prefix("Step ")).unwrap_or(start);
    let (word, rest) = start.split_once(char::is_whitespace).unwrap_or((start, ""));
    let id = word.trim_end_matches(|c: char| !c.is_alphanumeric());
    let is_name = word[id.len()..].contains(':') && id.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c));
    if is_number(id) || is_t_number(id) || is_name { (id, rest) } else { ("", text) }
}

/// Removes tags such as `[P] [US1]`, emphasis, and trailing annotations.
pub(super) fn title(text: &str) -> String {
    let mut text = text.trim_start_matches("(P)").trim_start_matches([' ', '-', ':']);
    while let Some((_, rest)) = text.strip_prefix('[').and_then(|tag| tag.split_once("] ")) {
        text = rest;
    }
    let is_annotation =
        |note: &str| sizes(note).next().is_some() || MARKERS.iter().any(|marker| note[1..].starts_with(marker));
    let end = text.match_indices('(').map(|(at, _)| at).take(8).find(|&at| is_annotation(&text[at..]));
    text[..end.unwrap_or(text.len())].replace(['`', '*'], "").trim().to_owned()
}

/// Finds references such as `(after: a, b)`, `_Depends: 1.2_` or `depends on T009-T012`.
///
/// A label (a marker at the start of a line or bracket, with a colon) yields all its values, so that a misspelt one is
/// reported. In running text only ids count: "retry after 3 seconds" is no dependency.
pub(super) fn dependencies<'a>(line: &'a str, is_id: &dyn Fn(&str) -> bool) -> Vec<&'a str> {
    let lower = line.to_ascii_lowercase();
    let (mut found, mut seen) = (Vec::new(), Vec::new());
    for (at, marker) in MARKERS.iter().flat_map(|marker| lower.match_indices(marker).take(8)) {
        let (before, rest) = (&line[..at], &line[at + marker.len()..]);
        if seen.contains(&at) || before.ends_with(char::is_alphanumeric) || rest.starts_with(char::is_alphanumeric) {
            continue;
        }
        seen.push(at);
        let before = before.trim_end_matches([' ', '*', '_', '-']);
        let starts_clause = before.is_empty() || before.ends_with(['(', '[', ';', ',', '|', '—']);
        let has_colon = rest.trim_start_matches(['*', '_']).starts_with(':');
        let list = rest.split([')', '(', ';', '|']).next().unwrap_or_default();
        let values = split_list(list).flat_map(|part| part.split(" and ")).map(bare);
        let is_explicit = marker.starts_with("depends") || marker.starts_with("blocked");
        for value in values.filter(|value| !is_blank(value) && size_of(value).is_none()) {
            let first = bare(value.split(' ').next().unwrap_or(value));
            if starts_clause && (has_colon || is_explicit || first == value && is_id(value)) {
                found.push(value);
            } else if is_t_number(first) || (is_explicit || has_colon) && is_id(first) {
                found.push(first);
            } else {
                break;
            }
        }
    }
    found
}

fn bare(value: &str) -> &str {
    let value = value.trim_matches(|c: char| !c.is_alphanumeric());
    ["and ", "Task ", "task ", "Tasks ", "tasks ", "Step ", "step "]
        .iter()
        .fold(value, |rest, word| rest.trim_start_matches(word))
}

/// Finds sizes in brackets: `(20 min)`, `(after: a; 30 calls)`.
pub(super) fn sizes(text: &str) -> impl Iterator<Item = PlannedSize> {
    let brackets = text.split('(').skip(1).filter_map(|rest| rest.split_once(')'));
    brackets.flat_map(|(inside, _)| inside.split(';')).flat_map(|part| part.split(", ")).filter_map(size_of)
}

fn size_of(text: &str) -> Option<PlannedSize> {
    let text = text.trim();
    if let Some(calls) = text.strip_suffix("calls").or(text.strip_prefix("calls:")) {
        return quantity::number(calls.trim()).ok().filter(|calls| *calls > 0.0).map(PlannedSize::Calls);
    }
    let labelled = text.strip_prefix("time:");
    let seconds = quantity::duration(labelled.unwrap_or(text).trim_start_matches([' ', '~'])).ok()?;
    // Without a label, "(300 ms)" or "(30 days)" describes the feature rather than the task.
    let is_size = if labelled.is_some() { seconds > 0.0 } else { (60.0..=8.0 * 3600.0).contains(&seconds) };
    is_size.then_some(PlannedSize::Seconds(seconds))
}

/// Finds the source files that a line names.
pub(super) fn files(line: &str) -> impl Iterator<Item = String> {
    let words = line.split(|c: char| c.is_whitespace() || "`,;\"'".contains(c));
    let words = words.map(|word| word.trim_start_matches(['(', '*']).trim_end_matches(['.', ':', ')', '*']));
    let is_file = |word: &&str| {
        let name = word.rsplit('/').next().unwrap_or(word);
        let Some((stem, extension)) = name.rsplit_once('.') else { return false };
        let is_framework = extension == "js" && name == *word && stem.starts_with(char::is_uppercase);
        let is_source = !stem.is_empty() && EXTENSIONS.split(' ').any(|known| known == extension);
        is_source && !is_framework && !SPECS.contains(&name) && !word.contains(['*', ':'])
    };
    words.filter(is_file).map(str::to_owned)
}
