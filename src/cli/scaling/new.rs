//! `brooks new`: writes a commented scenario to start from. A *starter* is a template for one kind of question.

use std::path::Path;

use brooks_scenarios::{STARTERS, Starter};

use crate::cli::claim::{Output, claim};
use crate::cli::scaling::new_job::{self, NewArgs};
use crate::cli::terminal::console::{CommandResult, Console, Failure, shell_word};
use crate::problem::yaml;
use crate::report::render::table::{Cell, Column, Table};
use crate::scenario::ScenarioFile;
use crate::scenario::library::{self, SCENARIOS};

/// The default of `--from`.
const DEFAULT_STARTER: &str = "tasks";

/// Commented-out keys that a first scenario does not need. They are appended to a file that is made from a built-in
/// scenario. A test uncomments the keys to check that they are valid.
const OPTIONAL_KEYS: &str = r#"
# More keys, to uncomment or to copy; `brooks explain KEY` describes each.
#
# What agents share. One test run at a time:
# resources: { tests: { capacity: 1, service: "lognormal(mean=20s, cv=0.5)", blocks: user } }
#
# Prices in dollars per million tokens:
# prices: { input: 3.00, cached_input: 0.30, output: 15.00 }
#
# Three answers to each task, and a vote. Real models fail on the same tasks, with a correlation of about 0.55:
# agreement: { of: 3, vote: plurality, options: 3 }
# error_correlation: 0.55
#
# Under `team`: members with their own profiles, and fault probabilities for all other agents:
#   members: [{ name: senior, profile: strong }, { count: 2, name: junior, profile: quick }]
#   profile: { base: plain, error_rate: 0.1, crash_rate: 0.01, orphan_rate: 0.01 }
"#;

/// Lists the starters by their question.
fn starters(console: &Console) {
    let mut table = Table::new(vec![Column::text("question", "question"), Column::text("name", "starter")]);
    for starter in STARTERS {
        table.push(vec![Cell::text(starter.question), Cell::text(starter.name)]);
    }
    console.print_table("starters", &table, serde_json::json!({}));
    if console.is_prose() {
        console.status("\nusage: brooks new mine.yaml --from STARTER, or any scenario of `brooks list scenarios`");
        console.status("   or: brooks new mine.yaml --tasks N, with the other flags of your sweep");
    }
}

pub(in crate::cli) fn new(console: &Console, args: &NewArgs) -> CommandResult {
    let Some(path) = &args.path else {
        starters(console);
        return Ok(());
    };
    let Some(text) = new_job::scenario_text(console, path, args)? else { return copy(console, path, &args.from) };
    if path == Path::new("-") {
        console.print(&text);
        return Ok(());
    }

    create(console, path, &text)?;
    let file = shell_word(&path.to_string_lossy());
    console.status(&format!("next: brooks sweep {file}, or for CI: brooks baseline record {file}"));
    Ok(())
}

/// Writes a scenario that is named after its file, which must not exist yet.
fn create(console: &Console, path: &Path, text: &str) -> CommandResult {
    claim(path, Output::NewScenario)?;
    console.write(path, with_name_of_file(text, path).as_bytes())
}

/// Copies a starter or a built-in scenario.
fn copy(console: &Console, path: &Path, from: &str) -> CommandResult {
    let starter = find_starter(from);
    let (text, appendix) = if let Some(built_in) = library::find_scenario(from) {
        (built_in.text, OPTIONAL_KEYS)
    } else if let Some(starter) = starter {
        (starter.text, "")
    } else {
        let starters = STARTERS.iter().map(|starter| starter.name);
        let names: Vec<&str> = starters.chain(SCENARIOS.iter().map(|built_in| built_in.name)).collect();
        return Err(Failure::Usage(format!("--from {from}: unknown scenario; expected one of {}", names.join(", "))));
    };

    if path == Path::new("-") {
        console.print(text);
        return Ok(());
    }
    create(console, path, &format!("{text}{appendix}"))?;

    if from == DEFAULT_STARTER {
        console.status("This is a job for coding agents. For latency, errors and conflicts, use --from job.");
    }
    // A scenario that is not a starter borrows the default's suggestion for the next command.
    if let Some(Starter { next, .. }) = starter.or_else(|| find_starter(DEFAULT_STARTER)) {
        console.status(&format!("next: {}", next.replace("FILE", &path.to_string_lossy())));
    }
    if from == DEFAULT_STARTER {
        console.status("for other questions, `brooks new` lists more starters");
    }
    console.status("help on a key: brooks explain KEY; schema for an editor: brooks schema > brooks.schema.json");
    Ok(())
}

fn find_starter(name: &str) -> Option<&'static Starter> {
    STARTERS.iter().find(|starter| starter.name == name)
}

/// Quotes a name that YAML would not read as that text, such as `2027` or `a: b`.
fn quoted_if_needed(name: &str) -> String {
    let is_plain = ScenarioFile::setting("name", name).is_ok_and(|(_, value)| value.text() == Some(name));
    if is_plain { name.to_owned() } else { yaml::quoted(name) }
}

/// Returns the text of a scenario with its `name:` line set to the stem of `path`.
fn with_name_of_file(text: &str, path: &Path) -> String {
    let stem = path.file_stem().map_or_else(String::new, |stem| stem.to_string_lossy().into_owned());
    let name = format!("name: {}", quoted_if_needed(&stem));

    let mut renamed = String::new();
    for line in text.lines() {
        renamed.push_str(if line.starts_with("name:") { &name } else { line });
        renamed.push('\n');
    }
    renamed
}
