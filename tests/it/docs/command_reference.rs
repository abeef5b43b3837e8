//! docs/reference/commands.md is generated from the help of the command line.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use crate::commands::matrix::output_flag;
use crate::support::binary::brooks;

/// An option that at least this many commands describe in the same words is described only once.
const MIN_SHARING_COMMANDS: usize = 5;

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

/// Returns the long flag of an entry, or `None` if the entry is not an option.
fn flag(entry: &str) -> Option<&str> {
    if !entry.trim_start().starts_with('-') {
        return None;
    }
    entry.split_whitespace().take(2).find(|word| word.starts_with("--"))
}

fn has_same_words(first: &str, second: &str) -> bool {
    first.split_whitespace().eq(second.split_whitespace())
}

/// Appends the entries of a command and then those of its subcommands, without the global options.
fn collect_commands(commands: &mut Vec<(String, Vec<String>)>, command: &str, global: &[String]) {
    let text = help(command);
    let mut own = entries(&text);
    own.retain(|entry| flag(entry) != Some("--help") && !global.iter().any(|option| has_same_words(option, entry)));
    commands.push((command.to_owned(), own));

    for name in subcommands(&text) {
        collect_commands(commands, &format!("{command} {name}"), global);
    }
}

/// Returns the shared options by their flags. If a flag has several common descriptions, the first one is shared.
/// Output flags stay with their commands, where the test of the matrix looks for them.
fn shared_options(commands: &[(String, Vec<String>)]) -> BTreeMap<&str, &str> {
    let all: Vec<&str> = commands.iter().flat_map(|(_, entries)| entries).map(String::as_str).collect();
    let mut shared = BTreeMap::new();
    for &entry in &all {
        if let Some(flag) = flag(entry)
            && entry.lines().all(|line| output_flag(line).is_none())
            && all.iter().filter(|other| has_same_words(entry, other)).count() >= MIN_SHARING_COMMANDS
        {
            shared.entry(flag).or_insert(entry);
        }
    }
    shared
}

fn add_shared_options(page: &mut String, shared: &BTreeMap<&str, &str>) {
    page.push_str("\n## Shared options\n\nEach command below says which of these it takes.\n\n```text\n");
    for entry in shared.values() {
        let (usage, description) = entry.trim().split_once("  ").expect("an option and its description");
        writeln!(page, "{}", usage.trim()).unwrap();
        for line in description.lines() {
            writeln!(page, "    {}", line.trim()).unwrap();
        }
    }
    page.push_str("```\n");
}

fn add_command(page: &mut String, command: &str, entries: &[String], shared: &BTreeMap<&str, &str>) {
    let mut own = String::new();
    let mut shared_flags = Vec::new();
    for entry in entries {
        match shared.iter().find(|(_, option)| has_same_words(option, entry)) {
            Some((flag, _)) => shared_flags.push(format!("`{flag}`")),
            None => own.push_str(entry),
        }
    }

    let is_empty = |section: &&str| section.trim().is_empty() || section.trim().ends_with(':');
    let own: Vec<&str> = own.split("\n\n").filter(|section| !is_empty(section)).collect();
    write!(page, "\n## {command}\n\n```text\n{}\n```\n", own.join("\n\n").trim_end()).unwrap();
    if !shared_flags.is_empty() {
        writeln!(page, "\n[Shared options](#shared-options): {}.", shared_flags.join(", ")).unwrap();
    }
}

#[test]
fn command_reference_is_current() {
    let top = brooks("--help").env("COLUMNS", "100").run().done();
    let global: Vec<String> = entries(&top).into_iter().filter(|entry| entry.trim_start().starts_with('-')).collect();
    assert!(subcommands(&top).len() >= 27, "{top}");
    let mut commands = Vec::new();
    for name in subcommands(&top) {
        collect_commands(&mut commands, name, &global);
    }
    let shared = shared_options(&commands);

    let mut page = format!(
        "# Commands\n\nGenerated from `brooks --help`. The options in this first block apply to every command.\n\n```text\n{}\n```\n",
        top.trim_end()
    );
    add_shared_options(&mut page, &shared);
    for (command, entries) in &commands {
        add_command(&mut page, command, entries, &shared);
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
