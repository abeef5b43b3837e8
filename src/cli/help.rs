//! The short help of `brooks` and `brooks -h`, and `brooks --help` with all commands, grouped by task.

use std::fmt::Write as _;
use std::io::IsTerminal;

use clap::{Arg, Command};

/// One command for each of the three main uses. Their scenarios are built in, so they work in any folder.
const EXAMPLES: &str = "  \
  brooks sweep teams         Compare teams with the scaling laws
  brooks check gunther       Test a scaling curve for regressions, as in CI
  brooks lesson stragglers   Learn distributed systems with teams of agents
";

/// The commands that most people need.
const COMMON: &str = "  \
  new        Start a scenario from a common question
  sweep      Compare team sizes and architectures over many runs
  fit        Fit Amdahl's, Gustafson's and Gunther's laws to measurements
  check      Fail CI when a result gets worse
  lesson     Take a short lesson on agent teams
  run        Simulate one run, and show where the time went
  replay     Show where the time and money of a recorded run went
  optimal    Find the best team under a deadline or a budget
  forecast   Forecast the time and cost of a plan for coding agents
  explain    Explain a term, a metric or a scenario key
";

/// Returns the help that fits a terminal of 80 columns and 25 lines.
pub(super) fn short() -> String {
    format!(
        "brooks simulates teams of LLM agents: how many, organised how, at what cost.\n\n\
         Usage: brooks [OPTIONS] [COMMAND]\n\n\
         Start here (the examples are built in):\n{EXAMPLES}\n\
         Common commands:\n{COMMON}\n\
         `brooks --help` lists all commands, and `brooks COMMAND -h` the options of one.\n"
    )
}

/// Headings with their commands. Commands that are not named here go under the last heading.
const GROUPS: [(&str, &[&str]); 7] = [
    ("Sweep teams against the scaling laws", &["new", "sweep", "fit", "infer-p", "report", "merge"]),
    ("Catch regressions in CI", &["baseline", "check"]),
    ("Teach and learn", &["lesson", "run", "explore", "anomalies", "explain", "list"]),
    ("Replay real runs", &["replay", "analyze", "calibrate", "validate", "import"]),
    ("Choose between teams", &["optimal", "compare", "diff"]),
    ("Plan a coding job", &["forecast", "plan"]),
    ("Set up", &[]),
];

/// The column at which the description of a command starts.
const INDENT: usize = 15;
/// The width of the list of commands, which clap does not wrap.
const WIDTH: usize = 80;
/// The width of the rest of the help in a pipe.
const PIPED_WIDTH: usize = 100;

/// Replaces clap's flat list of commands, as it has no headings for them.
pub(super) fn grouped(root: Command) -> Command {
    let header = *root.get_styles().get_header();
    let literal = *root.get_styles().get_literal();
    let mut list = format!("{header}Start here:{header:#}\n{EXAMPLES}\n");
    for (heading, names) in GROUPS {
        let _ = writeln!(list, "{header}{heading}:{header:#}");
        for command in commands_in_group(&root, names) {
            let about = command.get_about().map(ToString::to_string).unwrap_or_default();
            let line_break = format!("\n{:INDENT$}", "");
            let about = crate::report::render::table::broken(&about, WIDTH - INDENT).join(&line_break);
            let name = command.get_name();
            let name_width = INDENT - 2;
            let _ = writeln!(list, "  {literal}{name:name_width$}{literal:#}{about}");
        }
        list.push('\n');
    }

    // clap would otherwise take the width from stdin or stderr.
    let root = if std::io::stdout().is_terminal() { root } else { root.term_width(PIPED_WIDTH) };
    root.help_template(format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{list}{header}Options:{header:#}\n{{options}}"
    ))
}

/// Returns the commands with these names. The group without names takes all commands that no group lists.
fn commands_in_group<'a>(root: &'a Command, names: &[&str]) -> Vec<&'a Command> {
    if names.is_empty() {
        root.get_subcommands().filter(|command| !is_grouped(command)).collect()
    } else {
        names.iter().filter_map(|name| root.find_subcommand(name)).collect()
    }
}

fn is_grouped(command: &Command) -> bool {
    GROUPS.iter().any(|(_, names)| names.contains(&command.get_name()))
}

/// The headings of `sweep --help`, with their options. The options that are not named here come first.
const SWEEP_HEADINGS: [(&str, &str); 4] = [
    ("Runs and points", "adaptive precision max-reps design independent threads dry-run verify require-complete"),
    ("Sensitivity and crossovers", "sensitivity of pairs find between along scan resamples"),
    ("Long sweeps", "resume save-every shard job-script shards per-run"),
    ("Reading plans and recordings", "all tasks-at reading estimates tag from skip-bad columns decimal prices"),
];

/// Sorts the less common options of `sweep` under headings.
pub(super) fn with_sweep_headings(mut sweep: Command) -> Command {
    for (heading, options) in SWEEP_HEADINGS {
        for option in options.split(' ') {
            let found = sweep.get_arguments().find(|argument| argument.get_long() == Some(option));
            // `mut_arg` moves an option to the end, and clap lists the headings in the order of their first options.
            if let Some(id) = found.map(Arg::get_id).cloned() {
                sweep = sweep.mut_arg(id, |argument| argument.help_heading(heading));
            }
        }
    }
    sweep
}
