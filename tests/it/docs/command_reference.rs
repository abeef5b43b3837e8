//! docs/reference/commands.md is generated from the help of the command line.

use std::fmt::Write as _;

use crate::support::binary::brooks;

fn help(command: &str) -> String {
    // `-h` often shows only the common options. Beside `--help`, it lists all of them in the same compact layout.
    let all = if command.is_empty() { "" } else { " --help" };
    brooks(&format!("{command} -h{all}")).env("COLUMNS", "100").run().done()
}

/// Returns the names in the lists of commands of a help text.
fn subcommands(help: &str) -> Vec<&str> {
    let is_list = |section: &&str| !["Arguments:", "Start"].iter().any(|heading| section.starts_with(heading));
    let lines = help.split("\n\n").filter(is_list).flat_map(|section| section.lines().skip(1));
    let entries = lines.filter_map(|line| line.strip_prefix("  "));
    let names = entries.filter_map(|entry| Some(entry.split_once("  ")?.0));
    names.filter(|name| name.starts_with(|first: char| first.is_ascii_lowercase()) && !name.contains(' ')).collect()
}

/// Splits a help text into headings, and options with their continuation lines.
fn entries(help: &str) -> Vec<String> {
    let mut entries: Vec<String> = Vec::new();
    for line in help.lines() {
        match entries.last_mut().filter(|_| line.starts_with("        ")) {
            Some(entry) => writeln!(entry, "{line}").unwrap(),
            None => entries.push(format!("{line}\n")),
        }
    }
    entries
}

fn add_section(page: &mut String, command: &str, global: &[String]) {
    let text = help(command);
    let is_global = |entry: &String| global.iter().any(|own| own.split_whitespace().eq(entry.split_whitespace()));
    let own: String = entries(&text).into_iter().filter(|entry| !is_global(entry)).collect();
    let is_empty = |section: &&str| section.trim().is_empty() || section.trim().ends_with(':');
    let own: Vec<&str> = own.split("\n\n").filter(|section| !is_empty(section)).collect();
    write!(page, "\n## {command}\n\n```text\n{}\n```\n", own.join("\n\n").trim_end()).unwrap();
    for name in subcommands(&text) {
        add_section(page, &format!("{command} {name}"), global);
    }
}

#[test]
fn command_reference_is_current() {
    let top = brooks("--help").env("COLUMNS", "100").run().done();
    let global: Vec<String> = entries(&top).into_iter().filter(|entry| entry.trim_start().starts_with('-')).collect();
    let mut page = format!(
        "# Commands\n\nGenerated from `brooks --help`. The options in this first block apply to every command.\n\n```text\n{}\n```\n",
        top.trim_end()
    );
    assert!(subcommands(&top).len() >= 27, "{top}");
    for name in subcommands(&top) {
        add_section(&mut page, name, &global);
    }
    crate::support::golden::check("../../docs/reference/commands.md", &page);
}

#[test]
fn slow_the_examples_in_the_help_run_in_an_empty_folder() {
    let bare = brooks("").run().done();
    let top = help("");
    let ways: Vec<&str> = top.lines().filter_map(|line| line.strip_prefix("  brooks ")?.split("  ").next()).collect();
    assert_eq!(ways.len(), 3, "{top}");
    assert_eq!(bare, top);
    assert!(top.lines().all(|line| line.len() <= 80), "{top}");
    assert_eq!(subcommands(&top).len(), 11);
    for name in subcommands(&top) {
        assert!(help(name).contains(&format!("Usage: brooks {name}")));
    }
    let folder = tempfile::TempDir::new().unwrap();
    for line in ways {
        assert!(bare.contains(line), "{line}");
        assert!(brooks(line).within(&folder).run().done().lines().count() > 5, "{line}");
    }
}
