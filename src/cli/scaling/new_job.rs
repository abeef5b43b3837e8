//! `brooks new FILE --tasks N`: the job that flags describe, as a commented scenario.

use std::path::{Path, PathBuf};

use clap::{Args, Command};

use crate::cli::args::{ChangeParser, TypedChange};
use crate::cli::input::job_flags::JobFlags;
use crate::cli::input::{self, agent_flags, overridden};
use crate::cli::stored::editable_scenario;
use crate::cli::terminal::console::{Console, Failure, shell_word};
use crate::commands::changes::{PARALLEL_KEY, SERIAL_KEY};
use crate::commands::equal_tasks::{DEFAULT_TEAM, PROFILE_KEY};
use crate::commands::{Job, NoteScope};
use crate::scenario::{Node, NodeKey, NodeKind, TEAM_SIZE, to_yaml};

const INTRODUCTION: &str =
    "# How many agents should work on this job? Edit the numbers, then run `brooks sweep` on this file.";
const NO_TASKS: &str = "these options describe a job of equal tasks, so they need --tasks:
  brooks new job.yaml --tasks 200 --serial 10% --latency 30s --error-rate 0.1";

/// The sections in which a flag can list several values.
const LISTED_SECTIONS: [&str; 3] = [PROFILE_KEY, "rate_limits", "architecture"];

/// The column at which comments start.
const COMMENT_COLUMN: usize = 36;
/// The comments on keys. A section that contains one of these keys gets a line for each of its keys.
const COMMENTS: [(&str, &str); 20] = [
    ("workload.amdahl.tasks", "number of equal tasks"),
    (SERIAL_KEY, "share that runs one after another, before the other tasks"),
    (PARALLEL_KEY, "1 minus the share of tasks that run one after another"),
    ("workload.amdahl.free", "when the parallel tasks can start, relative to the serial ones"),
    ("team.agents", "the team size for `brooks run`, `compare` and `diff`"),
    ("team.profile.base", "the profile that the keys below change"),
    ("team.profile.latency", "time of a task"),
    ("team.profile.error_rate", "chance that an attempt is wrong and is done again"),
    ("team.profile.conflict_probability", "chance of a conflict with each task that is accepted meanwhile"),
    ("team.profile.tokens.system", "the prompt of each call"),
    ("team.profile.tokens.output", "what an agent writes for one task"),
    ("team.profile.prices", "these take precedence over the prices of the scenario"),
    ("architecture", "how the agents divide the tasks"),
    ("prices.model", "sets only the prices"),
    ("rate_limits", "what the provider allows"),
    ("replications", "runs of each team"),
    ("seed", "the same seed gives the same results"),
    ("sweep", "`brooks sweep` tries every combination, in place of the values above"),
    ("sweep.agents", "team sizes: a list, a range, or auto to search for the best"),
    ("sweep.architecture", "ways to divide the tasks"),
];

#[derive(Debug, Args)]
pub(in crate::cli) struct NewArgs {
    /// Scenario file to write; `-` for stdout [default: list the starters]
    pub(super) path: Option<PathBuf>,
    /// Starter (see `brooks new`) or built-in scenario to copy
    #[arg(long, default_value = "tasks")]
    pub(super) from: String,
    #[command(flatten)]
    flags: JobFlags,
    /// Team sizes to sweep: 1,2,4 or 1..8 [default: auto]
    #[arg(short = 'n', long)]
    pub(in crate::cli) agents: Option<String>,
    /// Architectures to sweep: preassigned,self_claim or all
    #[arg(short, long, alias = "architectures")]
    pub(in crate::cli) architecture: Option<String>,
    /// Set a scenario key, repeatable: --set team.profile.crash_rate=0.01
    #[arg(long, value_name = "PATH=VALUE", value_parser = ChangeParser::SET)]
    pub(in crate::cli) set: Vec<TypedChange>,
    /// Sweep a scenario key, repeatable: --axis scaling=fixed,scaled
    #[arg(long, value_name = "PATH=VALUES", value_parser = ChangeParser::AXIS)]
    pub(in crate::cli) axis: Vec<TypedChange>,
    /// Runs of each team
    #[arg(short, long)]
    reps: Option<String>,
    // These two are accepted only to say where they belong.
    #[arg(long, hide = true)]
    deadline: Option<String>,
    #[arg(long, hide = true)]
    budget: Option<String>,
}

/// Adds the flags of agents to `brooks new`, and the rules for combining its options.
pub(in crate::cli) fn declare(new: Command) -> Command {
    let new = agent_flags::declare(new).mut_arg("tasks", |tasks| tasks.conflicts_with("from"));
    // Without a path, the command only lists the starters.
    new.mut_args(|argument| if argument.is_positional() { argument } else { argument.requires("path") })
}

/// Returns the text of the scenario that the options describe, or `None` if there are no such options. The files that
/// it names are relative to the folder of `path`.
pub(in crate::cli) fn scenario_text(
    console: &Console,
    path: &Path,
    options: &NewArgs,
) -> Result<Option<String>, Failure> {
    options.refuse_limits(path)?;
    if options.is_empty() {
        return Ok(None);
    }

    let job = options.job(console)?;
    console.tell_later(job.notes_on(NoteScope::Settings));
    console.tell_later(overridden::by_settings(job.scenario(), &options.set));
    console.tell_later(overridden::by_axes(job.scenario(), &options.set, &options.axis));
    let mut root = document(&job);
    if let Some(folder) = path.parent().filter(|folder| !folder.as_os_str().is_empty()) {
        // A relative path can be computed only from a folder that exists.
        std::fs::create_dir_all(folder).map_err(|error| Failure::Io { path: folder.to_owned(), error })?;
        editable_scenario::relocate(&mut root, Path::new(""), folder);
    }

    let mut lines = vec![INTRODUCTION.to_owned()];
    add_section(&mut lines, &root, "", "");
    Ok(Some(lines.join("\n") + "\n"))
}

impl NewArgs {
    fn refuse_limits(&self, path: &Path) -> Result<(), Failure> {
        let mut flags = Vec::new();
        let mut command = format!("brooks sweep {}", shell_word(&path.to_string_lossy()));
        for (flag, value) in [("--deadline", &self.deadline), ("--budget", &self.budget)] {
            if let Some(value) = value {
                flags.push(flag);
                command = format!("{command} {flag} {}", shell_word(value));
            }
        }
        if flags.is_empty() {
            return Ok(());
        }

        let (belongs, it) = if flags.len() == 1 { ("belongs", "it") } else { ("belong", "them") };
        let flags = flags.join(" and ");
        Err(Failure::Usage(format!(
            "{flags} {belongs} to brooks sweep, not to a scenario. Write the file without {it}, and then run:\n  {command}"
        )))
    }

    fn is_empty(&self) -> bool {
        let has_teams = self.agents.is_some() || self.architecture.is_some() || self.reps.is_some();
        self.flags.typed().is_empty() && self.set.is_empty() && self.axis.is_empty() && !has_teams
    }

    fn job(&self, console: &Console) -> Result<Job, Failure> {
        let Some(tasks) = self.flags.equal_tasks()? else { return Err(Failure::Usage(NO_TASKS.to_owned())) };

        let files = input::files(PathBuf::new(), "");
        let axes = input::axes_in_force(tasks.job_with_files(&files)?.scenario(), &self.axis)?;

        let mut changes = input::axes(&self.set, self.agents.as_deref(), self.architecture.as_deref());
        if let Some(reps) = &self.reps {
            changes = changes.set_by("--reps", "replications", reps);
        }
        let changes = input::with_axis_options(input::with_seed(changes, console.seed), &axes);
        Ok(tasks.with(&changes).job_with_files(&files)?)
    }
}

/// Returns the document of a job. The commands for a single team ignore axes, so that team gets the first value of each
/// list, instead of a default that the user never gave.
fn document(job: &Job) -> Node {
    let file = job.scenario();
    let mut settings = Vec::new();
    if file.root().get(TEAM_SIZE).is_none() && file.root().get("team.members").is_none() {
        settings.push((TEAM_SIZE.to_owned(), DEFAULT_TEAM.to_string()));
    }
    if file.root().key("architecture").is_none()
        && file.axes().iter().all(|axis| !axis.path.starts_with("architecture"))
        && let Ok(team) = file.scenario()
    {
        settings.push(("architecture".to_owned(), team.architecture_name));
    }
    for axis in file.axes() {
        let is_own_value = if axis.path == TEAM_SIZE {
            axis.values.len() == 1
        } else {
            LISTED_SECTIONS.iter().any(|section| axis.path.starts_with(section))
        };
        if is_own_value && let Some(first) = axis.values.first() {
            settings.push((axis.path.clone(), first.to_string()));
        }
    }
    // The first values may not suit a team of the default size, and a sweep does not need them.
    let mut root = file.with(&settings).as_ref().unwrap_or(file).root().clone();

    // This label only keeps an empty profile from being the default one.
    if root.get(PROFILE_KEY).is_some_and(|profile| profile.entries().len() > 1) {
        root.remove(PROFILE_KEY, &|key| key == "origin");
    }
    if let NodeKind::Map(entries) = &mut root.kind {
        entries.sort_by_key(|(key, _)| key.name == "sweep");
    }
    if root.get("workload.amdahl.free").and_then(Node::text) == Some("after") {
        root.remove("workload.amdahl", &|key| key == "free");
        write_serial_share(&mut root, "workload.amdahl", "parallel_fraction");
        write_serial_share(&mut root, "sweep", PARALLEL_KEY);
    }
    root
}

/// Replaces the parallel fraction with this `name` in the section at `path` by the key `serial`.
fn write_serial_share(root: &mut Node, path: &str, name: &str) {
    let mut entries = root.get(path).map_or(&[][..], Node::entries).to_vec();
    let Some((key, value)) = entries.iter_mut().find(|(key, _)| key.name == name) else { return };
    let Some(shares) = serial_percentages(value) else { return };
    "serial".clone_into(&mut key.name);
    *value = shares;

    let set = root.set(path, Node::new(NodeKind::Map(entries)));
    debug_assert!(set.is_ok(), "the document has this section");
}

/// Converts a parallel fraction, or a list of them. Returns `None` for a range.
fn serial_percentages(fractions: &Node) -> Option<Node> {
    if let NodeKind::List(items) = &fractions.kind {
        return Some(Node::new(NodeKind::List(items.iter().map(serial_percentages).collect::<Option<_>>()?)));
    }
    // A fraction has at most 12 decimals.
    let percent = ((1.0 - fractions.number()?) * 1e12).round() / 1e10;
    Some(Node::from(format!("{percent}%").as_str()))
}

/// Adds the lines for the keys of `section`, whose paths start with `prefix`.
fn add_section(lines: &mut Vec<String>, section: &Node, prefix: &str, indent: &str) {
    for (key, value) in section.entries() {
        let path = format!("{prefix}{}", key.name);
        let inner_prefix = format!("{path}.");
        let first_line = lines.len();

        let has_inner_comments = COMMENTS.iter().any(|(commented, _)| commented.starts_with(&inner_prefix));
        if has_inner_comments && !value.entries().is_empty() {
            lines.push(format!("{indent}{}:", key.name));
            add_section(lines, value, &inner_prefix, &format!("{indent}  "));
        } else {
            lines.extend(entry_text(key, value).lines().map(|line| format!("{indent}{line}")));
        }

        if let Some((_, comment)) = COMMENTS.iter().find(|(commented, _)| *commented == path) {
            let on_spread = if value.key("cv").is_some() { "; cv is its spread" } else { "" };
            lines[first_line] = format!("{:COMMENT_COLUMN$} # {comment}{on_spread}", lines[first_line]);
        }
    }
}

fn entry_text(key: &NodeKey, value: &Node) -> String {
    let text = to_yaml(&Node::new(NodeKind::Map(vec![(key.clone(), value.clone())])));
    // A percentage needs no quotes.
    if key.name == "serial" { text.replace('"', "") } else { text }
}
