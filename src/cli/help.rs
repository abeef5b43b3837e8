//! The short help of `brooks`, and `brooks --help` with all commands, grouped by task.

use std::fmt::Write as _;
use std::io::IsTerminal;

use clap::{Arg, Command};

/// One command for each of the three main uses. They work in any folder.
const EXAMPLES: &str = "  \
  brooks sweep --tasks 200 --serial 10% --latency 30s --error-rate 0.1
  brooks check gunther
  brooks lesson stragglers
";

/// The commands that most people need, by purpose.
const COMMON: &str = "\
Sweep teams against the scaling laws:
  sweep      Simulate each team size and architecture, and advise one
  new        Write a scenario file to edit
  fit        Fit Amdahl's, Gustafson's and Gunther's laws to measurements
Catch regressions in CI:
  baseline   Record the results of a scenario
  check      Fail if the results have become worse
Teach distributed systems:
  lesson     Guess an outcome, then see it simulated
  run        Simulate one run, and show where the time went
Start from a recording:
  record     Log the model calls of an unchanged Python or Node program
  rehearse   Measure that program at other sizes, offline and without a key
  replay     Show where the time and money of a real run went
  calibrate  Learn the agents' numbers from a log of calls
";

/// Returns the help that fits a terminal of 80 columns and 25 lines.
pub(super) fn short() -> String {
    format!(
        "brooks simulates teams of LLM agents: how many, organised how, at what cost.\n\
         Usage: brooks COMMAND [OPTIONS]\n\
         {COMMON}\n\
         Try these; they need no files:\n{EXAMPLES}\n\
         `brooks COMMAND -h` lists its options, and `brooks explain TERM` defines a term.\n\
         `brooks --help` lists all commands, such as `optimal` and `forecast`.\n"
    )
}

/// Headings with their commands. Commands that are not named here go under the last heading.
const GROUPS: [(&str, &[&str]); 7] = [
    ("Sweep teams against the scaling laws", &["new", "sweep", "fit", "infer-p", "report", "merge"]),
    ("Catch regressions in CI", &["baseline", "check"]),
    ("Teach and learn", &["lesson", "run", "explore", "anomalies", "explain", "list"]),
    ("Record and replay real runs", &["record", "rehearse", "replay", "analyze", "calibrate", "validate", "import"]),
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
            let about = command.get_about().map_or_default(ToString::to_string);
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
