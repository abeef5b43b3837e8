//! What the text of a Markdown task says about its id, dependencies and files.

use crate::plan::fields::{is_blank, split_list};
use crate::plan::size_notes;

/// Phrases that introduce dependencies; a phrase comes before its prefixes.
const MARKERS: &[&str] = &[
    "depends on",
    "depends_on",
    "depends-on",
    "dependson",
    "depends",
    "dependencies",
    "dependency",
    "deps",
    "blocked by",
    "blocked_by",
    "blocked-by",
    "blockedby",
    "waits for",
    "waits_for",
    "waits-for",
    "waitsfor",
    "wait for",
    "prerequisites",
    "prerequisite",
    "prereqs",
    "prereq",
    "requires",
    "needs",
    "after",
    "blocks",
    "before",
];
/// The markers that name later tasks.
const REVERSED: &[&str] = &["blocks", "before"];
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
    let is_annotation = |rest: &str| {
        let note = rest.split_inclusive([')', ']']).next().unwrap_or(rest);
        size_notes::in_brackets(note).next().is_some() || MARKERS.iter().any(|marker| note[1..].starts_with(marker))
    };
    let end = text.match_indices(['(', '[']).map(|(at, _)| at).take(8).find(|&at| is_annotation(&text[at..]));
    text[..end.unwrap_or(text.len())].replace(['`', '*'], "").trim().to_owned()
}

/// Another task that a task's text names.
pub(super) struct TaskMention<'a> {
    pub(super) id: &'a str,
    /// True if the named task is the one that waits.
    pub(super) is_reversed: bool,
}

/// Finds references such as `(after: a, b)`, `_Depends: 1.2_` or `depends on T009-T012`.
///
/// A label (a marker at the start of a line or bracket, with a colon) yields all its values, so that a misspelt one is
/// reported. In running text only ids count: "retry after 3 seconds" is no dependency.
/// In a plain checklist, `(after word)` is a label too.
pub(super) fn dependencies<'a>(line: &'a str, is_task: &dyn Fn(&str) -> bool, is_plain: bool) -> Vec<TaskMention<'a>> {
    let is_id = |id: &str| is_task(id) || is_number(id);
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
        let in_square = before.rfind('[') > before.rfind(']');
        let in_brackets = in_square || before.rfind('(') > before.rfind(')');
        let is_reversed = REVERSED.contains(&marker);
        if is_reversed && !starts_clause || marker == "before" && !in_brackets {
            continue;
        }
        let list = rest.split(|c| "()|".contains(c) || in_square && c == ']').next().unwrap_or_default();
        let is_explicit = marker.starts_with("depends") || marker.starts_with("blocked");
        let takes_any_word = is_plain && in_brackets && (marker == "after" || marker.starts_with("wait"));
        for value in listed(list, is_task) {
            let first = first_word(value);
            if starts_clause && (has_colon || is_explicit || first == value && (takes_any_word || is_id(value))) {
                found.push(TaskMention { id: value, is_reversed });
            } else if is_t_number(first) || (is_explicit || has_colon) && is_id(first) {
                found.push(TaskMention { id: first, is_reversed });
            } else {
                break;
            }
        }
    }
    found
}

/// Returns the values after a marker, up to the next marker and without sizes. After a semicolon, prose ends the list.
fn listed<'a>(list: &'a str, is_task: &dyn Fn(&str) -> bool) -> Vec<&'a str> {
    let mut values = Vec::new();
    for (index, clause) in list.split(';').enumerate() {
        for value in split_list(clause).flat_map(|part| part.split(" and ")).map(bare) {
            if is_blank(value) || !is_task(value) && size_notes::parse(value).is_some() {
                continue;
            }
            let names = value.split(['&', '+']).map(bare);
            let is_label = |marker: &&str| {
                value
                    .strip_prefix(marker)
                    .is_some_and(|rest| rest.starts_with(':') || rest.starts_with(' ') && is_task(bare(rest)))
            };
            if names.clone().any(is_task) {
                values.extend(names);
            } else if MARKERS.iter().any(is_label) || index > 0 && value.contains([' ', ':']) {
                return values;
            } else {
                values.push(value);
            }
        }
    }
    values
}

/// Reads the bullets below a label such as `Depends on:`. Both keep their indentation; each bullet gives one mention.
pub(super) fn nested_dependencies<'a>(
    label: &str,
    below: &[(u32, &'a str)],
    is_task: &dyn Fn(&str) -> bool,
) -> Vec<TaskMention<'a>> {
    let marker = bare(label).to_ascii_lowercase();
    if !MARKERS.contains(&marker.as_str()) || marker == "before" {
        return Vec::new();
    }
    let indent = |line: &str| line.len() - line.trim_start().len();
    let is_bullet = |line: &str| ["- ", "* ", "+ "].iter().any(|bullet| line.trim_start().starts_with(bullet));
    let is_checkbox = |line: &str| ["[ ]", "[x]", "[X]"].iter().any(|mark| line.contains(mark));
    let depth = indent(label) + usize::from(is_bullet(label));
    let bullets = below.iter().take_while(|(_, line)| is_bullet(line) && !is_checkbox(line) && indent(line) >= depth);
    let mention = |&(_, line): &(u32, &'a str)| {
        let (value, first) = (bare(line), first_word(bare(line)));
        let is_described = is_task(first) && value.split(' ').filter(|word| is_task(bare(word))).count() == 1;
        TaskMention { id: if is_described { first } else { value }, is_reversed: REVERSED.contains(&marker.as_str()) }
    };
    bullets.map(mention).collect()
}

fn first_word(value: &str) -> &str {
    bare(value.split(' ').next().unwrap_or(value))
}

fn bare(value: &str) -> &str {
    let value = value.trim_matches(|c: char| !c.is_alphanumeric());
    ["and ", "Task ", "task ", "Tasks ", "tasks ", "Step ", "step "]
        .iter()
        .fold(value, |rest, word| rest.trim_start_matches(word))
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
