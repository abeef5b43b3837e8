//! Pages of docs/ whose tables come from the program: between two marks stands what it says today.
//! `BROOKS_BLESS=1` rewrites it.

use std::fmt::Write;
use std::path::Path;

use brooks::internal::architecture::TEACHING_PROTOCOLS;
use brooks::internal::experiment::Sweep;
use brooks::internal::record::{INCIDENTS, METRICS};
use brooks::internal::report::reference::glossary::{self, words};
use brooks::internal::report::sweeps::rows;
use brooks::internal::scenario::FAMILIES;
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::keys::{self, Key};
use brooks::internal::scenario::library::no_files;
use brooks::internal::trace::import::IMPORTERS;

use crate::support::binary::brooks;
use crate::support::golden;

/// The page with `text` between the marks of that name in place of what is there.
fn with_part(page: &str, name: &str, text: &str) -> String {
    let start = format!("<!-- {name}: from the program, see tests/it/docs/pages.rs -->");
    let end = format!("<!-- /{name} -->");
    let (before, rest) = page.split_once(&start).unwrap_or_else(|| panic!("{start} is missing"));
    let (_, after) = rest.split_once(&end).unwrap_or_else(|| panic!("{end} is missing"));
    format!("{before}{start}\n\n{}\n\n{end}{after}", text.trim())
}

#[track_caller]
fn check(file: &str, parts: &[(&str, String)]) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/reference").join(file);
    let page = std::fs::read_to_string(path).expect("the page").replace("\r\n", "\n");
    let expected = parts.iter().fold(page, |page, (name, text)| with_part(&page, name, text));
    golden::check(&format!("../../docs/reference/{file}"), &expected);
}

/// Text in a cell of a table.
fn cell(text: &str) -> String {
    text.replace('|', "\\|").replace('\n', " ")
}

/// The keys of a scenario: one table for the top, one for each part below.
fn scenario_keys() -> String {
    let all = keys::all();
    let part = |path: &str| match path {
        _ if path.starts_with("team.profile.") => "team.profile".to_owned(),
        _ => path.split_once('.').map_or("", |(part, _)| part.trim_end_matches("[]")).to_owned(),
    };
    let mut parts: Vec<String> = Vec::new();
    for (path, _) in &all {
        let part = part(path);
        if !parts.contains(&part) {
            parts.push(part);
        }
    }
    let mut text = String::new();
    for here in parts {
        if !here.is_empty() {
            let _ = writeln!(text, "### `{here}`\n");
        }
        text.push_str("| key | expects | default | meaning |\n|---|---|---|---|\n");
        let mut has_shared_row = false;
        for (path, key) in all.iter().filter(|(path, _)| part(path) == here) {
            // Every assertion that takes an architecture takes the same long list, so they share one row.
            let is_shared = here == "assert" && path.ends_with(".architecture");
            if is_shared && has_shared_row {
                continue;
            }
            has_shared_row |= is_shared;

            let path = if is_shared { "assert[].*.architecture" } else { path.as_str() };
            let expects = cell(&key.expects.describe());
            let about = cell(key.about);
            let _ = writeln!(text, "| `{path}` | {expects} | {} | {about} |", default(key));
        }
        text.push('\n');
    }
    text
}

fn lesson_keys() -> String {
    let mut text = "| key | expects | default | meaning |\n|---|---|---|---|\n".to_owned();
    for protocol in TEACHING_PROTOCOLS {
        for key in protocol.parameters {
            let values = key.values.replace('|', ", ");
            let _ = writeln!(text, "| `{}.{}` | {values} | {} | {} |", protocol.name, key.name, key.default, key.about);
        }
    }
    text
}

fn default(key: &Key) -> String {
    match key.default {
        None => "must be given".to_owned(),
        Some("") => "one of these must be given".to_owned(),
        Some(words) if words.starts_with('(') => cell(words.trim_matches(['(', ')'])),
        Some(value) => format!("`{}`", cell(value)),
    }
}

fn distributions() -> String {
    let mut text = "| family | takes | what it is |\n|---|---|---|\n".to_owned();
    for family in FAMILIES {
        let _ = writeln!(text, "| `{}` | {} | {} |", family.name, cell(family.takes), cell(family.about));
    }
    text
}

fn importers() -> String {
    let mut text = "| name | reads |\n|---|---|\n".to_owned();
    for importer in IMPORTERS {
        let _ = writeln!(text, "| `{}` | {} |", importer.name, cell(importer.about));
    }
    text
}

/// The terms of docs/reference/glossary.md, by topic. `brooks explain` has their definitions.
const GLOSSARY: [(&str, &[&str]); 5] = [
    (
        "The model",
        &[
            "scenario",
            "task",
            "agent",
            "team",
            "architecture",
            "lead",
            "claim",
            "profile",
            "latency",
            "error rate",
            "conflict probability",
        ],
    ),
    ("Sweeps and checks", &["run", "sweep", "axis", "point", "curve", "condition", "baseline", "assertion"]),
    ("Scaling", &["time", "speedup", "critical path", "serial share", "amdahl", "gustafson", "gunther"]),
    ("Real programs", &["recording", "pool", "series", "rehearsal", "step", "borrowed"]),
    ("Other inputs", &["workflow", "plan", "pilot"]),
];

fn glossary_tables() -> String {
    let mut text = String::new();
    for (topic, terms) in GLOSSARY {
        let _ = writeln!(text, "## {topic}\n\n| term | meaning |\n|---|---|");
        for term in terms {
            let word = glossary::find(term).unwrap_or_else(|| panic!("{term} is not defined"));
            let _ = writeln!(text, "| {term} | {} |", cell(word.means));
        }
        text.push('\n');
    }
    text
}

#[test]
fn explain_says_what_each_importer_records_and_infers() {
    for importer in IMPORTERS {
        let text = brooks(&["explain", importer.name]).run().done();
        assert!(text.contains(importer.exact) && text.contains(importer.inferred), "{text}");
    }
}

#[test]
fn glossary_defines_each_term_once() {
    let mut terms = std::collections::BTreeSet::new();

    for word in words() {
        assert!(terms.insert(word.word.to_lowercase()), "{} is defined twice", word.word);
    }
}

#[test]
fn glossary_cross_references_resolve() {
    for word in words() {
        for see in word.see {
            assert!(glossary::find(see).is_some_and(|found| found.word == *see), "{}: see {see}", word.word);
        }
    }
}

#[test]
fn reference_tables_match_the_program() {
    let parts = [("scenario keys", scenario_keys()), ("distributions", distributions()), ("lessons", lesson_keys())];
    check("scenario-keys.md", &parts);
    check("logs.md", &[("importers", importers())]);
    check("glossary.md", &[("glossary", glossary_tables())]);
}

#[test]
fn formats_page_describes_every_sweep_column() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/reference/FORMATS.md");
    let page = std::fs::read_to_string(path).expect("the page");
    let file = ScenarioFile::open("amdahl", &no_files()).unwrap_or_else(|problems| panic!("{problems}"));
    let result = Sweep::new(&file, 1).run(&|_| {}).unwrap_or_else(|problems| panic!("{problems}"));
    for series in rows::series(&result) {
        let name = series.name.as_str();
        let described = match name.rsplit_once('.') {
            _ if result.axes.iter().any(|axis| axis == name) => "one per axis, named by its path".to_owned(),
            Some((metric, part)) if METRICS.iter().any(|row| row.name == metric) => format!("`M.{part}`"),
            Some((incident, "mean")) if INCIDENTS.iter().any(|row| row.name == incident) => "`I.mean`".to_owned(),
            _ => format!("`{name}`"),
        };
        assert!(page.contains(&described), "docs/reference/FORMATS.md says nothing of {name}");
    }
}
