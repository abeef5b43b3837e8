//! Words the kinds of input that each command takes: in its help, and when it fails on another kind.

use std::ffi::OsStr;
use std::io::Read;
use std::path::Path;

use clap::{Arg, ArgMatches, Command};

use crate::cli::input::regular_file;
use crate::cli::input::{Input, InputKind};
use crate::cli::terminal::console::{Console, Failure, shell_word};
use crate::commands::accepted::{COMMANDS, Kind, kinds_of};
use crate::plan::ReadOptions;
use crate::problem::{Problem, Problems};
use crate::scenario::library::find_scenario;
use crate::trace::export::chrome;

/// The ids of the arguments that name a command's inputs.
const INPUT_ARGUMENTS: [&str; 12] = [
    "scenario", "sides", "plan", "runs", "traces", "inputs", "paths", "folder", "folders", "table", "targets", "others",
];
/// The bytes at the start of a file by which brooks recognizes its own output.
const HEAD_BYTES: u64 = 4096;

fn noun(kind: Kind) -> &'static str {
    match kind {
        Kind::Scenario => "a scenario",
        Kind::Plan => "a plan",
        Kind::Recording => "a recording",
        Kind::Pilot => "a pilot table",
        Kind::Measurements => "a table of measurements",
        Kind::SweepFolder => "the folder of a sweep",
        Kind::Baseline => "a stored baseline",
    }
}

/// Returns the noun of a kind, with the forms that it can have.
fn noun_in_help(kind: Kind) -> String {
    let forms = match kind {
        Kind::Scenario => " (a file, or a name from `brooks list scenarios`)",
        Kind::Recording => " (see `brooks list importers`)",
        Kind::Measurements => " (CSV, Excel, JSON, Parquet or Markdown)",
        Kind::Baseline => " (.json)",
        Kind::Plan | Kind::Pilot | Kind::SweepFolder => "",
    };
    format!("{}{forms}", noun(kind))
}

/// Formats the kinds that a command takes: `a scenario, a plan or a recording`.
fn alternatives(command: &str, word: fn(Kind) -> String) -> String {
    let mut words: Vec<String> = kinds_of(command).iter().copied().map(word).collect();
    let last = words.pop().unwrap_or_default();
    if words.is_empty() { last } else { format!("{} or {last}", words.join(", ")) }
}

fn is_input(argument: &Arg) -> bool {
    argument.is_positional() && INPUT_ARGUMENTS.contains(&argument.get_id().as_str())
}

/// Begins the help of each command's first input with the kinds that the command takes.
pub(super) fn describe(root: Command) -> Command {
    root.mut_subcommands(|command| {
        let name = command.get_name().to_owned();
        describe_input(command, &name).mut_subcommands(|inner| {
            let inner_name = format!("{name} {}", inner.get_name());
            describe_input(inner, &inner_name)
        })
    })
}

fn describe_input(command: Command, name: &str) -> Command {
    if kinds_of(name).is_empty() {
        return command;
    }

    let first_input = command.get_arguments().find(|argument| is_input(argument)).map(Arg::get_id).cloned();
    let kinds = alternatives(name, noun_in_help);
    command.mut_args(|argument| {
        if Some(argument.get_id()) != first_input.as_ref() {
            return argument;
        }
        let remark = argument.get_help().map_or_default(ToString::to_string);
        argument.help(format!("Takes {kinds}. {remark}"))
    })
}

/// What a file or a folder was recognized as.
struct Found {
    noun: &'static str,
    /// `None` for an output that no command reads.
    kind: Option<Kind>,
}

impl From<Kind> for Found {
    fn from(kind: Kind) -> Found {
        Found { noun: noun(kind), kind: Some(kind) }
    }
}

/// Replaces a reader's complaints about an input that is evidently of a kind that the command does not take.
pub(super) fn explain(failure: Failure, matches: &ArgMatches) -> Failure {
    let is_unknown_format = matches!(failure, Failure::Refused(_));
    // `forecast` refuses a recording as a usage error, and the table of a sweep can pass for a recording.
    let is_from_forecast = matches!(failure, Failure::Usage(_)) && matches.subcommand_name() == Some("forecast");
    if !is_unknown_format && !is_from_forecast && !matches!(failure, Failure::Problems(_)) {
        return failure;
    }
    let Some((name, given)) = matches.subcommand() else { return failure };
    let (command, given) = match given.subcommand() {
        Some((inner, given)) => (format!("{name} {inner}"), given),
        None => (name.to_owned(), given),
    };
    let kinds = kinds_of(&command);
    if kinds.is_empty() {
        return failure;
    }

    let arguments = INPUT_ARGUMENTS.iter().filter_map(|id| given.try_get_raw(id).ok().flatten()).flatten();
    // The scenario of a sweep from flags is empty.
    for path in arguments.filter(|argument| !argument.is_empty()).map(Path::new) {
        // A built-in scenario may have the name of a folder, and `check` explains a damaged baseline itself.
        let may_be_baseline =
            kinds.contains(&Kind::Baseline) && path.extension().is_some_and(|ending| ending == "json");
        if may_be_baseline || find_scenario(&path.to_string_lossy()).is_some() {
            continue;
        }

        let head = head_of(path);
        if chrome::is_own(&head) {
            return refusal(path, chrome::NOT_READ.to_owned(), "");
        }

        let mut found = own_output(path, &head);
        if found.is_none() && !kinds.contains(&Kind::Scenario) {
            found = written_input(path, is_unknown_format).map(Found::from);
        }
        if let Some(found) = found
            && found.kind.is_none_or(|kind| !kinds.contains(&kind))
        {
            return wrong_kind(path, &found, &command);
        }
    }
    failure
}

/// Says that `--set` was not applied, if the failure is that of a scenario file as it is written.
pub(super) fn note_unapplied_settings(console: &Console, failure: &Failure, matches: &ArgMatches) {
    let Failure::Problems(problems) = failure else { return };
    let Some((_, given)) = matches.subcommand() else { return };
    let given = given.subcommand().map_or(given, |(_, inner)| inner);

    let arguments = INPUT_ARGUMENTS.iter().filter_map(|id| given.try_get_raw(id).ok().flatten()).flatten();
    for name in arguments.filter_map(OsStr::to_str) {
        if Path::new(name).is_file()
            && InputKind::of(name) == InputKind::Scenario
            && let Err(Failure::Problems(own)) = Input::open(name, ReadOptions::default())
            && own == *problems
        {
            console.note("--set was not applied, because a scenario must be valid without it; edit the file");
            return;
        }
    }
}

fn wrong_kind(path: &Path, found: &Found, command: &str) -> Failure {
    let message = format!("this is {}, which brooks {command} does not take", found.noun);
    let mut expected = alternatives(command, |kind| noun(kind).to_owned());
    if let Some(kind) = found.kind
        && let Some((other, _)) = COMMANDS.iter().find(|(_, kinds)| kinds.contains(&kind))
    {
        expected = format!("{expected}. To use it: brooks {other} {}", shell_word(&path.to_string_lossy()));
    }
    // A log of calls with a column of grades looks like a pilot, unless it has a mapping.
    if found.kind == Some(Kind::Pilot) && matches!(command, "replay" | "calibrate" | "analyze") {
        expected.push_str(" (if its rows are calls, name a column, as in --columns model=NAME)");
    }
    refusal(path, message, &expected)
}

fn refusal(path: &Path, message: String, expected: &str) -> Failure {
    Problems::one(Problem::new("combination", &path.to_string_lossy(), 0, "", message, expected)).into()
}

/// Returns the start of a regular file; empty for anything else.
fn head_of(path: &Path) -> String {
    let mut bytes = Vec::new();
    if path.is_file() {
        // The command has already reported an unreadable file.
        let _ = regular_file::peek(path).and_then(|file| file.take(HEAD_BYTES).read_to_end(&mut bytes));
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Recognizes the outputs of brooks that are not scenarios, plans or recordings.
fn own_output(path: &Path, head: &str) -> Option<Found> {
    let is_sweep_folder = |folder: &Path| folder.join("plan.json").is_file() && folder.join("parts").is_dir();
    if is_sweep_folder(path) {
        return Some(Kind::SweepFolder.into());
    }

    let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
    let is_in_sweep = path.parent().is_some_and(is_sweep_folder);
    let header = head.lines().next().unwrap_or_default();
    let has_columns_of_sweep = ["agents,advised,", "agents,runs,completed,", "agents,replication,ending,"]
        .iter()
        .any(|columns| header.contains(columns));
    if has_columns_of_sweep || (is_in_sweep && ["sweep.parquet", "runs.parquet", "runs.jsonl"].contains(&name)) {
        return Some(Found { noun: "the table of a sweep", kind: Some(Kind::Measurements) });
    }
    if header.contains("agreement.of,quality.mean,quality.ci90_low,") {
        return Some(Found { noun: "the result of a pilot's sweep", kind: None });
    }
    if is_in_sweep && ["verdicts.csv", "laws.csv", "stacks.csv", "plan.json", "notes.json"].contains(&name) {
        return Some(Found { noun: "a side file of a sweep, whose figures are in sweep.csv beside it", kind: None });
    }
    if head.starts_with("<svg") || (head.starts_with("<!DOCTYPE") && head.contains("Content-Security-Policy")) {
        return Some(Found { noun: "a page or a picture", kind: None });
    }

    let has_key = |key: &str| head.contains(&format!("\"{key}\":"));
    if !has_key("schema_version") || !has_key("brooks") {
        None
    } else if has_key("source") && has_key("hash") {
        Some(Kind::Baseline.into())
    } else if has_key("model_version") && has_key("axes") {
        Some(Found { noun: "the result of a sweep", kind: Some(Kind::Measurements) })
    } else {
        Some(Found { noun: "the JSON output of a command", kind: None })
    }
}

/// Recognizes a valid scenario. Some tables pass for plans or pilots too, so those count only if `is_unknown_format`.
fn written_input(path: &Path, is_unknown_format: bool) -> Option<Kind> {
    if !path.is_file() {
        return None;
    }
    let name = path.to_str()?;
    let by_name = InputKind::of(name);
    let may_be_plan_or_pilot = is_unknown_format && matches!(by_name, InputKind::Plan | InputKind::Unknown);
    if by_name != InputKind::Scenario && !may_be_plan_or_pilot {
        return None;
    }

    let input = Input::open(name, ReadOptions::default()).ok()?;
    match by_name {
        InputKind::Scenario => Some(Kind::Scenario),
        InputKind::Plan => Some(Kind::Plan),
        _ => Kind::if_pilot(&input.file),
    }
}
