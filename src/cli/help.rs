//! `brooks --help`: the commands, grouped by task.

use std::fmt::Write as _;

use clap::Command;

/// Headings with their commands. Commands that are not named here go under the last heading.
const GROUPS: [(&str, &[&str]); 7] = [
    ("Plan a job", &["forecast", "plan", "new"]),
    ("Compare teams", &["sweep", "optimal", "compare", "diff", "report", "merge"]),
    ("Inspect one run", &["run", "anomalies", "explore"]),
    ("Use your recordings", &["replay", "analyze", "calibrate", "validate", "import"]),
    ("Check scaling", &["fit", "infer-p", "check", "baseline"]),
    ("Learn", &["lesson", "explain", "list"]),
    ("Set up", &[]),
];

/// Column at which descriptions start, and the width of a line.
const INDENT: usize = 15;
const WIDTH: usize = 100;

/// Replaces clap's flat list of commands, as it has no headings for them.
pub(super) fn grouped(root: Command) -> Command {
    let (header, literal) = (*root.get_styles().get_header(), *root.get_styles().get_literal());
    let is_ungrouped = |command: &&Command| GROUPS.iter().all(|(_, names)| !names.contains(&command.get_name()));
    let mut list = format!("{header}Start here:{header:#}\n{}\n", crate::cli::tour::WAYS_IN);
    for (heading, names) in GROUPS {
        let _ = writeln!(list, "{header}{heading}:{header:#}");
        let rest = root.get_subcommands().filter(is_ungrouped).filter(|_| names.is_empty());
        for command in names.iter().filter_map(|name| root.find_subcommand(name)).chain(rest) {
            let about = command.get_about().map(ToString::to_string).unwrap_or_default();
            let about = crate::report::render::table::broken(&about, WIDTH - INDENT).join(&format!("\n{:INDENT$}", ""));
            let _ = writeln!(list, "  {literal}{:1$}{literal:#}{about}", command.get_name(), INDENT - 2);
        }
        list.push('\n');
    }
    root.help_template(format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{list}{header}Options:{header:#}\n{{options}}"
    ))
}
