//! Scenarios that are wrong, and what is said about each.

use std::path::Path;
use std::sync::Arc;

use brooks::internal::problem::ERRORS;
use brooks::internal::problem::Problems;
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::Files;
use brooks::internal::scenario::library::SCENARIOS;
use brooks::internal::scenario::{MAX_BYTES, MAX_NESTING};
use proptest::prelude::*;

/// The files that the scenarios below name.
fn files() -> Files {
    Arc::new(|path: &str| match path {
        "loop.yaml" => Ok(b"base: loop.yaml".to_vec()),
        "broken.yaml" => Ok(b"name: x\nlatncy: 3s\nerror_rate: 7\n".to_vec()),
        "broken.json" => Ok(b"{\n \"tasks\": [}".to_vec()),
        "cycle.json" => {
            let tasks = r#"{"tasks": [{"id": "a", "dependencies": ["b"]}, {"id": "b", "dependencies": ["a"]}]}"#;
            Ok(tasks.as_bytes().to_vec())
        }
        "values.txt" => Ok(b"1\n2\nthree\n".to_vec()),
        _ => Err("no such file".to_owned()),
    })
}

fn told(bytes: &[u8]) -> String {
    let problems = |problems: Problems| {
        for problem in problems.list() {
            assert!(ERRORS.iter().any(|error| error.code == problem.code), "{} is explained", problem.code);
        }
        problems.to_string()
    };
    ScenarioFile::parse("f.yaml", bytes, &files()).map_or_else(problems, |_| "nothing".to_owned())
}

/// Documents, each followed by `>>>` and what is said about it; `===` between them. `BROOKS_BLESS=1` rewrites the file.
#[test]
fn scenario_errors_and_locations_match_golden_file() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/golden/broken_scenarios.txt");
    let golden = std::fs::read_to_string(&path).expect("it is part of the project");
    let cases: Vec<(&str, &str)> =
        golden.split("===\n").map(|case| case.split_once(">>>\n").expect("a document and its problems")).collect();
    assert!(cases.len() >= 60);
    let now: Vec<String> = cases.iter().map(|(text, _)| format!("{text}>>>\n{}\n", told(text.as_bytes()))).collect();
    if crate::support::golden::is_blessing() {
        std::fs::write(&path, now.join("===\n")).expect("it can be written");
        return;
    }
    for ((text, expected), now) in cases.iter().zip(&now) {
        assert_eq!(now, &format!("{text}>>>\n{expected}"));
        assert_ne!(expected.trim(), "nothing", "{text}");
    }
}

#[test]
fn parser_rejects_binary_empty_oversized_and_deeply_nested_input() {
    let mut garbage = vec![0xfe; 4_000_001];
    assert_eq!(told(&garbage), format!("f.yaml: 4000001 bytes; the limit is {MAX_BYTES}"));
    garbage.truncate(1_000);
    assert_eq!(told(&garbage), "f.yaml:1: byte 0 is not UTF-8 text; save the file as UTF-8");
    assert_eq!(told(b"name: x\nabout: \xff\n"), "f.yaml:2: byte 15 is not UTF-8 text; save the file as UTF-8");
    assert_eq!(told(b""), "f.yaml: the document is empty");
    let deep = |n: usize| format!("workload: {}{}", "[".repeat(n), "]".repeat(n));
    assert_eq!(
        told(deep(100_000).as_bytes()),
        format!("f.yaml:1: lists and maps are nested more than {MAX_NESTING} deep")
    );
}

/// Large, and of shapes that parsers have stumbled over: none takes time by the square of its length.
#[test]
#[ignore = "left to CI: needs a very large input"]
fn slow_the_scenario_parser_rejects_large_files_of_any_shape() {
    // An unoptimized build is about 20 times slower.
    let most =
        if cfg!(debug_assertions) { MAX_BYTES / crate::support::worlds::sample(200, 20) } else { MAX_BYTES - 100 };
    let pieces = [
        "x",
        "[",
        "{",
        "- ",
        "? ",
        "-",
        "\"",
        "'",
        "a: b\n",
        "a:\n",
        "- a\n",
        "#\n",
        "\n",
        " ",
        "\t",
        "&a ",
        "*a ",
        "!a ",
        "|\n",
        "%a\n",
        "---\n",
        "a: {b: c}\n",
        "[1],",
        "{a: 1},",
        "1..",
        "a,",
        ": ",
        "\u{feff}",
        "\0",
        "é",
    ];
    for piece in pieces {
        for before in ["", "a: ", "[", "a: \""] {
            let text = format!("{before}{}", piece.repeat(most / piece.len()));
            assert_ne!(told(text.as_bytes()), "nothing", "{piece:?}");
        }
    }
}

#[test]
fn slow_truncates_the_error_list_after_100_entries() {
    let many: Vec<String> = (0..10_000).map(|k| format!("key{k}: 1")).collect();
    let told = told(many.join("\n").as_bytes());
    assert_eq!(told.lines().count(), 101);
    assert!(told.ends_with("\nand 9901 more"), "{}", told.lines().last().unwrap_or_default());
}

proptest! {
    #[test]
    fn parser_never_panics_on_arbitrary_bytes(bytes in prop::collection::vec(any::<u8>(), 0..300)) {
        told(&bytes);
    }

    /// Pieces of a valid scenario, taken out, doubled, moved, or changed.
    #[test]
    fn mutated_scenario_that_parses_also_builds(
        which in 0..SCENARIOS.len(),
        changes in prop::collection::vec((any::<prop::sample::Index>(), 0..40usize, any::<prop::sample::Index>(), 0..4, any::<u8>()), 1..6),
    ) {
        let mut bytes = SCENARIOS[which].text.as_bytes().to_vec();
        for (from, length, to, change, byte) in changes {
            if bytes.is_empty() {
                break;
            }
            let from = from.index(bytes.len());
            let to = to.index(bytes.len());
            let piece = bytes[from..(from + length).min(bytes.len())].to_vec();
            match change {
                0 => drop(bytes.drain(from..from + piece.len())),
                1 => drop(bytes.splice(to..to, piece)),
                2 => drop(bytes.splice(from..from + piece.len(), [byte])),
                _ => bytes[to] = byte,
            }
        }
        if let Ok(file) = ScenarioFile::parse("f.yaml", &bytes, &files()) {
            prop_assert!(file.scenario().is_ok());
        }
    }
}
