//! No silent settings: under each agent model, every scenario key changes the runs, gets a note, or is refused.
//!
//! The cases are in `tests/key_cases.txt`.

use std::path::Path;
use std::sync::Arc;

use brooks::internal::scenario::library::Files;
use brooks::internal::scenario::{Node, NodeKind, ScenarioFile, keys};
use brooks::simulate;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::brooks;

const CASES: &str = include_str!("../../key_cases.txt");

/// Four agents on eight tasks, of which some share files and some depend on others.
const BASE: [&str; 4] = [
    "workload.tasks = [{ id: a, writes: [x, y] }, { id: b, writes: [y, x] }, { id: c, writes: [z] }, \
     { id: d, writes: [x] }, { id: e, writes: [y, z] }, { id: f, writes: [x] }, \
     { id: g, depends_on: [d], writes: [z] }, { id: h, depends_on: [g], writes: [y] }]",
    "team.agents = 4",
    "prices = { input: 3, cached_input: 1, output: 15 }",
    "limits.calls = 2000",
];

/// The built-in learned profiles are ten times as large, and each case reads its profile anew.
const LEARNED: &str = "
behaviour:
  version: 3
  way: parametric
  models:
    - manners:
        - { base_s: 2, per_file_s: 4, spread: [0.5, 0.5, 0.2], tokens_per_second: 70, input: { prompt: 3000, window: all } }
      styles:
        - { manner: 0, kind: one, runs: 1, tasks_a_call: 1.1, looks_ahead: 0.1, idle: 0.3, tested: 0.9, test_s: 0.3, rework: 2 }
";

const FILES: [(&str, &str); 7] = [
    ("learned.yaml", LEARNED),
    ("plan.md", "- [ ] one\n- [ ] two\n"),
    ("longer-plan.md", "- [ ] one\n- [ ] two\n- [ ] three\n"),
    ("prices.yaml", "models: { m: { input: 5, output: 20 } }"),
    ("other-prices.yaml", "models: { m: { input: 6, output: 20 } }"),
    ("preassigned.steps.jsonl", include_str!("../../../traces/preassigned.steps.jsonl")),
    ("self-claim.steps.jsonl", include_str!("../../../traces/self-claim.steps.jsonl")),
];

/// Settings to try one at a time, and the settings under which they can act.
struct Group {
    context: Vec<&'static str>,
    cases: Vec<&'static str>,
}

fn groups() -> Vec<Group> {
    let mut groups = Vec::new();
    for paragraph in CASES.split("\n\n") {
        let lines = || paragraph.lines().filter(|line| !line.starts_with('#') && !line.starts_with("skip "));
        let context = lines().filter_map(|line| line.strip_prefix("with ")).collect();
        groups.push(Group { context, cases: lines().filter(|line| !line.starts_with("with ")).collect() });
    }
    groups
}

fn path_of(setting: &str) -> &str {
    setting.split_once(" = ").map_or(setting, |(path, _)| path)
}

fn as_json(node: &Node) -> Value {
    match &node.kind {
        NodeKind::Null => Value::Null,
        NodeKind::Bool(value) => json!(value),
        NodeKind::Int(value) => json!(*value as i64),
        NodeKind::Float(value) => json!(value),
        NodeKind::Text(text) => json!(text),
        NodeKind::List(items) => items.iter().map(as_json).collect(),
        NodeKind::Map(entries) => entries.iter().map(|(key, value)| (key.name.clone(), as_json(value))).collect(),
    }
}

/// Applies `PATH = VALUE`. The document is written by the test because `--set` has a note of its own.
fn apply(document: &mut Value, setting: &str) {
    let (path, value) = setting.split_once(" = ").unwrap_or_else(|| panic!("{setting}: expected KEY = VALUE"));
    let mut place = document;
    for step in path.split(['.', '[', ']']).filter(|step| !step.is_empty()) {
        if !place.is_object() && !place.is_array() {
            *place = json!({});
        }
        place = if let Ok(index) = step.parse::<usize>() { &mut place[index] } else { &mut place[step] };
    }
    *place = as_json(&ScenarioFile::setting(path, value).expect("YAML").1);
}

/// Returns the digests of a few runs of a document, or the reason why it is refused.
fn runs(document: &Value) -> Result<Vec<u64>, String> {
    let files: Files = Arc::new(|name: &str| {
        let found = FILES.iter().find(|file| file.0 == name);
        found.map(|file| file.1.as_bytes().to_vec()).ok_or_else(|| "no such file".to_owned())
    });
    let file = ScenarioFile::parse("case.yaml", document.to_string().as_bytes(), &files);
    let scenario = file.and_then(|file| file.scenario()).map_err(|problems| problems.to_string())?;
    Ok((0..3).map(|replication| simulate(&scenario, replication).digest().value()).collect())
}

fn has_note(document: &Value, path: &str, folder: &Path) -> bool {
    std::fs::write(folder.join("case.yaml"), document.to_string()).expect("writable");
    let ran = brooks("run case.yaml --format json").within(folder).run();
    // The unknown speed of a role's new model is a doubt of the answer.
    let model = document.pointer(&format!("/{}", path.replace('.', "/"))).and_then(Value::as_str);
    let answer: Value = serde_json::from_str(&ran.stdout).unwrap_or_default();
    let is_doubted = path.starts_with("roles.") && model.is_some_and(|it| answer["doubts"].to_string().contains(it));
    is_doubted || ran.stderr.lines().any(|line| line.starts_with("note:") && line.contains(path))
}

/// Checks all cases under an agent model, which these settings select.
fn assert_no_silent_key(model: &[&str]) {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("learned.yaml"), LEARNED).expect("writable");
    let mut failures = Vec::new();
    for Group { context, cases } in groups() {
        let mut before = json!({});
        BASE.iter().chain(model).chain(&context).for_each(|setting| apply(&mut before, setting));
        let unchanged = runs(&before);
        for case in cases {
            let mut after = before.clone();
            apply(&mut after, case);
            match runs(&after) {
                // These mean that the case is wrong, not that the model has no use for its key.
                Err(why) if why.contains("no such") => failures.push(format!("{case}: {why}")),
                Err(_) => {}
                Ok(_) if unchanged.is_err() => failures.push(format!("{case}: only its context is refused")),
                changed if changed != unchanged || has_note(&after, path_of(case), folder.path()) => {}
                Ok(_) => failures.push(format!("{case}: no effect and no note")),
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn no_key_is_silently_ignored_with_plain_profile() {
    assert_no_silent_key(&["team.profile = { base: plain }"]);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn no_key_is_silently_ignored_in_tool_loop() {
    assert_no_silent_key(&["team.profile = { base: coding-agent, tool_loop: { calls: 6 } }", "teamwork.dispatch = 2s"]);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn no_key_is_silently_ignored_with_learned_policy() {
    assert_no_silent_key(&["team.profile = { base: learned.yaml }"]);
}

#[test]
fn every_key_has_a_test_case() {
    let is_below = |path: &str, above: &str| path.strip_prefix(above).is_some_and(|rest| rest.starts_with(['.', '[']));
    let as_listed = |case: &str| {
        let parts = path_of(case).split('[').map(|part| part.trim_start_matches(|it: char| it.is_ascii_digit()));
        parts
            .collect::<Vec<_>>()
            .join("[")
            .replace("resources.tests.", "resources.*.")
            .replace("roles.a.", "roles.*.")
            .replace("tools.search.", "tools.*.")
    };
    let tried: Vec<String> = groups().into_iter().flat_map(|group| group.cases).map(as_listed).collect();
    let skipped: Vec<&str> =
        CASES.lines().filter_map(|it| it.strip_prefix("skip ")).flat_map(|it| it.split(' ')).collect();
    let paths: Vec<String> = keys::all().into_iter().map(|(path, _)| path).collect();
    // A section is covered by the cases of its keys.
    let is_covered = |path: &String| {
        tried.contains(path)
            || paths.iter().any(|other| is_below(other, path))
            || skipped.iter().any(|&above| path == above || is_below(path, above))
    };
    let missing: Vec<&String> = paths.iter().filter(|path| !is_covered(path)).collect();
    assert!(missing.is_empty(), "add a case to tests/key_cases.txt for {missing:?}");
}
