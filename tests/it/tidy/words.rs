//! Keeps retired words off the screens and out of the manual. They remain as keys, such as `makespan_s`.

use std::path::Path;

use syn::visit::{self, Visit};

use super::assert_none;
use super::sentences::arguments;
use super::source::{ALL_FOLDERS, Source, sources};
use crate::support::files::root;

/// Each retired word, with the word to use instead.
const RETIRED: [(&str, &str); 8] = [
    ("makespan", "time"),
    ("Makespan", "Time"),
    ("mean length", "mean time"),
    ("median length", "median time"),
    ("work-span", "critical path"),
    ("work / span", "critical path"),
    ("dependency limit", "critical path"),
    ("USL", "Gunther's law"),
];

/// The abbreviation may follow the law's name, because readers search for it.
const INTRODUCTION: &str = "law (USL)";

/// These files explain the old words, cite their sources, or recognise them in a user's table.
const EXEMPT: [&str; 5] = [
    "src/report/reference/glossary",
    "src/scaling/law.rs",
    "src/table/",
    "docs/reference/upgrading.md",
    "docs/reference/glossary.md",
];

/// Returns a remark on each retired word in a text. A word that is part of a key, a path or a placeholder is allowed.
fn retired_words(text: &str) -> Vec<String> {
    let text = text.replace(INTRODUCTION, "");
    let mut remarks = Vec::new();
    for (word, replacement) in RETIRED {
        let is_used = text.match_indices(word).any(|(start, _)| {
            let continues_a_name = text[..start].ends_with(['_', '.', '{', '`']);
            let starts_a_name = text[start + word.len()..].starts_with(['_', ':', '}', '`']);
            !continues_a_name && !starts_a_name
        });
        if is_used {
            remarks.push(format!("write \"{replacement}\" for \"{word}\""));
        }
    }
    remarks
}

/// The string literals of a file, outside comments and tests, with their lines.
#[derive(Default)]
struct Literals(Vec<(usize, String)>);

impl Visit<'_> for Literals {
    fn visit_lit_str(&mut self, literal: &syn::LitStr) {
        self.0.push((literal.span().start().line, literal.value()));
    }

    fn visit_attribute(&mut self, _: &syn::Attribute) {}

    fn visit_macro(&mut self, call: &syn::Macro) {
        for argument in arguments(call) {
            self.visit_expr(&argument);
        }
    }

    fn visit_item_mod(&mut self, module: &syn::ItemMod) {
        if module.ident != "tests" {
            visit::visit_item_mod(self, module);
        }
    }
}

fn is_exempt(path: &str) -> bool {
    EXEMPT.iter().any(|start| path.starts_with(start))
}

/// Returns a line and a remark for each retired word in the string literals of a file.
pub(super) fn in_file(file: &syn::File, text: &str) -> Vec<(usize, String)> {
    // Parsing the arguments of macros is slow, and most files have none of the words.
    if retired_words(text).is_empty() {
        return Vec::new();
    }
    let mut literals = Literals::default();
    literals.visit_file(file);

    let mut remarks = Vec::new();
    // On its own, `makespan` is a key of scenarios and profiles.
    for (line, literal) in literals.0.iter().filter(|(_, literal)| literal != "makespan") {
        remarks.extend(retired_words(literal).into_iter().map(|remark| (*line, remark)));
    }
    remarks
}

fn offences_in_code(file: &Source) -> Vec<String> {
    if is_exempt(&file.path) {
        return Vec::new();
    }
    file.syntax().retired_words.iter().map(|(line, remark)| format!("{}:{line}: {remark}", file.path)).collect()
}

fn offences_in_pages(place: &Path) -> Vec<String> {
    if place.is_dir() {
        let entries = std::fs::read_dir(place).expect("a folder");
        return entries.flat_map(|entry| offences_in_pages(&entry.expect("an entry").path())).collect();
    }
    let path = place.strip_prefix(root()).expect("below the root").display().to_string().replace('\\', "/");
    if place.extension().is_none_or(|extension| extension != "md") || is_exempt(&path) {
        return Vec::new();
    }

    let page = std::fs::read_to_string(place).expect("a page");
    let mut offences = Vec::new();
    for (index, line) in page.lines().enumerate() {
        offences.extend(retired_words(line).iter().map(|remark| format!("{path}:{}: {remark}", index + 1)));
    }
    offences
}

#[test]
fn messages_use_no_retired_words() {
    assert_none(&sources(&ALL_FOLDERS).into_iter().flat_map(offences_in_code).collect::<Vec<_>>());
}

/// The help is checked too, because docs/reference/commands.md is generated from it.
#[test]
fn manual_uses_no_retired_words() {
    let places = ["docs", "README.md", "SKILL.md", "python/README.md", "web/README.md"];
    assert_none(&places.iter().flat_map(|place| offences_in_pages(&root().join(place))).collect::<Vec<_>>());
}

#[test]
fn lint_finds_retired_words_in_messages_but_not_in_keys() {
    let text = r#"/// The makespan.
    fn f() {
        row.metric("makespan_s");
        format!("{makespan}, by Gunther's law (USL)");
        format!("the makespan follows the USL");
    }"#;

    let expected = [r#"a.rs:5: write "time" for "makespan""#, r#"a.rs:5: write "Gunther's law" for "USL""#];
    assert_eq!(offences_in_code(&Source::new("a.rs", text)), expected);
}
