//! Output on a terminal fits its width, and has everything that a pipe gets. `script` provides the terminal.

use std::process::{Command, Stdio};

use tempfile::TempDir;

use crate::support::binary::brooks;

/// Returns what a command shows on a terminal with this many columns.
fn on_terminal(line: &str, columns: usize) -> String {
    with_variable(line, columns, ("NO_COLOR", "1"))
}

fn with_variable(line: &str, columns: usize, variable: (&str, &str)) -> String {
    let folder = TempDir::new().unwrap();
    let output = Command::new("script")
        .args(["-qec", &format!("stty cols {columns} rows 24; \"$BROOKS\" {line}"), "typescript"])
        .env_remove("NO_COLOR")
        .envs([("BROOKS", env!("CARGO_BIN_EXE_brooks")), variable, ("SHELL", "/bin/sh")])
        .current_dir(&folder)
        .stdin(Stdio::null())
        .output()
        .expect("`script` from util-linux");
    assert!(output.status.success(), "{line}: {output:?}");
    String::from_utf8(output.stdout).unwrap().replace('\r', "")
}

fn count(text: &str, word: &str) -> usize {
    text.split_whitespace().filter(|other| *other == word).count()
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn narrow_terminal_shows_every_word_of_the_piped_output() {
    for line in ["sweep hello -r 5 -q", "compare hello -r 5 -q", "run paper -q", "list scenarios", "--help"] {
        let piped = brooks(line).run().done();
        let narrow = on_terminal(line, 80);

        assert!(piped.lines().any(|line| line.chars().count() > 80), "{piped}");
        assert!(narrow.lines().all(|line| line.chars().count() <= 80), "{narrow}");
        // The table of assumptions becomes sentences, which word the same settings and figures differently.
        let (body, assumed) = piped.split_once("  try instead").unwrap_or((&piped, ""));
        let rows = assumed.lines().filter(|line| line.contains("--set "));
        for word in
            rows.flat_map(str::split_whitespace).filter(|word| word.contains('=') || word.parse::<f64>().is_ok())
        {
            assert!(narrow.contains(word), "{word} is lost:\n{narrow}");
        }
        for word in body.split_whitespace() {
            assert!(count(&narrow, word) >= count(body, word), "{word} is lost:\n{narrow}");
        }
    }
}

#[test]
fn long_labels_are_broken_so_that_their_figures_stay_in_one_table() {
    let text = on_terminal("replay traces/centralized.steps.jsonl traces/decentralized.steps.jsonl -q", 80);
    let (table, _footer) = text.split_once("repeat:").unwrap();

    assert!(table.lines().all(|line| line.chars().count() <= 80), "{text}");
    assert!(table.lines().any(|line| line.contains("33.8 s") && line.ends_with(" %")), "{text}");
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn wide_terminal_and_the_wide_flag_show_the_piped_output() {
    for (line, columns) in [("sweep hello -r 5 -q", 120), ("plan hello --wide", 80)] {
        assert_eq!(on_terminal(line, columns), brooks(line).run().done());
    }
}

#[test]
fn lanes_shrink_to_fit_a_narrow_terminal() {
    for (columns, lane_width) in [(60, 60), (80, 62), (120, 62)] {
        let text = on_terminal("replay traces/decentralized.steps.jsonl -q", columns);
        let lanes = text.lines().filter(|line| line.starts_with("  Dev"));

        assert_eq!(lanes.map(|line| line.chars().count()).collect::<Vec<_>>(), [lane_width; 3], "{text}");
        assert!(text.lines().all(|line| line.chars().count() <= columns), "{text}");
    }
}

#[test]
fn dumb_terminal_gets_no_colour() {
    for (terminal, has_colour) in [("xterm", true), ("dumb", false)] {
        let text = with_variable("replay traces/decentralized.steps.jsonl -q", 80, ("TERM", terminal));
        assert_eq!(text.contains('\x1b'), has_colour, "{text}");
    }
}

#[test]
fn pipe_ignores_the_columns_variable() {
    for line in ["plan hello", "sweep --help"] {
        assert_eq!(brooks(line).env("COLUMNS", "70").run().done(), brooks(line).run().done());
    }
}
