//! Writes the scenario of a plan as self-contained YAML, and records what it had to assume.

use std::fmt::Write as _;

use serde_json::Value;

use crate::engine::Time;
use crate::plan::{Plan, PlanFormat, PlanTask};
use crate::problem::{one_line, plural, quantity};
use crate::scenario::from_plan::settings::PlanSettings;
use crate::scenario::library::{self, PROFILES};
use crate::scenario::price_file::PriceFile;
use crate::scenario::read::read;
use crate::team::tool_loop::{Teamwork, ToolLoop};
use crate::workload::{Measure, TaskGraph, TaskSpec};

/// The architectures that a forecast may advise besides one agent.
pub(crate) const SETUPS: [&str; 3] = ["worktrees", "subagents", "teammates"];
const PROFILE: &str = "coding-agent";
const MAX_AGENTS: u32 = 16;
/// Tasks times replications per team. The luck of single tasks averages out in a long plan, so it needs fewer runs.
const TASK_RUNS: u64 = 6_400;
/// Lognormal sigmas of a default task size between projects and between tasks; see docs/plans.md.
const DEFAULT_SIZE_UNCERTAINTY: &str = "{ job: 0.55, task: 0.7 }";

pub(crate) struct PlanScenario {
    pub(crate) yaml: String,
    pub(crate) assumptions: Vec<String>,
}

/// Returns the team sizes worth trying when `width` tasks can run at once. A lead makes it one more.
pub(crate) fn team_sizes(width: u64, max_agents: Option<u32>) -> Vec<u32> {
    let largest = (width as u32 + 1).max(5).min(max_agents.unwrap_or(MAX_AGENTS)).max(1);
    let is_step = |n: u32| n <= 6 || n.is_power_of_two() || n.is_multiple_of(3) && (n / 3).is_power_of_two();
    (1..=largest).filter(|&n| is_step(n) || n == largest || u64::from(n) == width).collect()
}

impl PlanScenario {
    pub(crate) fn new(plan: &Plan, settings: &PlanSettings) -> PlanScenario {
        let mut scenario = PlanScenario { yaml: String::new(), assumptions: vec![plan.summary()] };
        let width = width(plan);
        let sizes = team_sizes(width, settings.max_agents);
        let replications = settings.replications.unwrap_or((TASK_RUNS / plan.tasks().len() as u64).clamp(64, 200));
        scenario.line(&format!("name: {}\nabout: {}", quoted(plan.name()), quoted(&plan.summary())));
        scenario.line("workload:");
        // Estimates in Beads are often a person's, and the file is not one that the user edits.
        let uses_sizes = plan.format() != PlanFormat::Beads || settings.task_seconds.is_none();
        scenario.default_size(plan, settings, uses_sizes);
        scenario.tasks(plan, uses_sizes);
        scenario.line("order: critical_path_first\narchitecture: worktrees");
        scenario.team(settings, width.min(3));
        scenario.prices(settings);
        if width > 1 || settings.history.is_some() {
            scenario.conflicts(plan, settings);
        }
        scenario.rate_limit(settings);
        scenario.line(&format!("sweep:\n  architecture: [{}]\n  agents: {sizes:?}", SETUPS.join(", ")));
        scenario.line(&format!("replications: {replications}\nseed: {}", settings.seed.unwrap_or(1)));
        scenario
    }

    /// Returns the YAML of such a scenario with another team as its own point.
    pub(crate) fn with_team(yaml: &str, agents: u32, architecture: &str) -> String {
        let line = |line: &str| match line.split_once(": ") {
            // One agent works alone under any architecture, and `solo` would rule out `-n 2`.
            Some(("architecture", _)) if agents > 1 => format!("architecture: {architecture}\n"),
            Some(("  agents", size)) if !size.starts_with('[') => format!("  agents: {agents}\n"),
            _ => format!("{line}\n"),
        };
        yaml.lines().map(line).collect()
    }

    fn line(&mut self, text: &str) {
        let _ = writeln!(self.yaml, "{text}");
    }

    fn default_size(&mut self, plan: &Plan, settings: &PlanSettings, uses_sizes: bool) {
        let sized = plan.tasks().iter().filter(|task| uses_sizes && task.seconds.or(task.calls).is_some()).count();
        let others = plan.tasks().len() - sized;
        if sized > 0 {
            let unused = if others == 0 && settings.task_seconds.is_some() {
                "; --task-time has no effect"
            } else if plan.format() == PlanFormat::Beads {
                " (--task-time replaces them)"
            } else {
                ""
            };
            let tasks = plural(sized, "task");
            self.assumptions.push(format!("stated sizes ({tasks}) are for an agent, not a person{unused}"));
        }
        if others == 0 {
            return;
        }
        let each = if sized > 0 { "for each other task" } else { "per task" };
        let seconds = settings.task_seconds.unwrap_or(plan.task_seconds());
        let time = if seconds % 60.0 == 0.0 {
            format!("{} min", seconds / 60.0)
        } else {
            Time::from_secs(seconds).to_string()
        };
        let assumption = if settings.task_seconds.is_some() {
            self.line(&format!("  time: {}", duration(seconds)));
            format!("{time} {each} on average, as given")
        } else if settings.profile.is_some() {
            // An issue is taken to be one session; the other formats keep their size relative to it.
            let scale = seconds / PlanFormat::Beads.task_seconds();
            self.line(&format!("  scale: {scale}"));
            format!("{} {each}, like the average in your logs (--task-time to change)", plural(scale, "session"))
        } else {
            self.line(&format!("  time: {}", duration(seconds)));
            if others >= sized {
                self.line(&format!("  uncertainty: {DEFAULT_SIZE_UNCERTAINTY}"));
            }
            let source = if plan.format().has_measured_size() { "as in a few public projects" } else { "a guess" };
            format!("{time} {each} on average, {source} (--task-time or --sessions for your own)")
        };
        self.assumptions.push(assumption);
    }

    fn tasks(&mut self, plan: &Plan, uses_sizes: bool) {
        self.line("  tasks:");
        for task in plan.tasks() {
            let mut keys = vec![format!("id: {}", quoted(&task.id))];
            if uses_sizes {
                keys.extend(task.seconds.map(|seconds| format!("time: {}", duration(seconds))));
                keys.extend(task.calls.map(|calls| format!("calls: {calls}")));
            }
            let after: Vec<String> = task.depends_on.iter().map(|&index| quoted(&plan.tasks()[index].id)).collect();
            let files: Vec<String> = task.files.iter().map(|file| quoted(file)).collect();
            for (key, names) in [("depends_on", after), ("writes", files)] {
                keys.extend((!names.is_empty()).then(|| format!("{key}: [{}]", names.join(", "))));
            }
            let title: String = printable(&task.title).chars().take(80).collect();
            let comment = if title.is_empty() { title } else { format!("  # {title}") };
            self.line(&format!("    - {{ {} }}{comment}", keys.join(", ")));
        }
    }

    fn team(&mut self, settings: &PlanSettings, agents: u64) {
        self.line(&format!("team:\n  agents: {agents}"));
        let Some(profile) = &settings.profile else { return self.line(&format!("  profile: {PROFILE}")) };
        self.line("  profile:");
        // The profile's own prices would override those of the chosen model.
        let mut is_price = false;
        for line in profile.lines() {
            is_price = line.starts_with("prices:") || is_price && line.starts_with(' ');
            if !is_price {
                self.line(&format!("    {line}"));
            }
        }
    }

    fn prices(&mut self, settings: &PlanSettings) {
        let table = settings.prices.as_ref().unwrap_or_else(|| PriceFile::built_in());
        let only = table.names().next().filter(|_| table.names().count() == 1);
        let model = settings.model.as_deref().or(only).unwrap_or(PriceFile::DEFAULT_MODEL);
        let Some(found) = table.find(model) else {
            return self
                .assumptions
                .push(format!("cost unknown: {} (see --model and --prices)", table.unknown_model(model)));
        };
        // Only providers that charge for cache writes charge more for keeping them an hour.
        let base = found.prices.at(0, 0.0);
        let keeps_an_hour = base.cache_write > base.input && cache_lifetime(settings) >= 3600.0;
        let prices = settings.recorded_prices.unwrap_or(found.prices.at(0, if keeps_an_hour { 1.0 } else { 0.0 }));
        let source = if settings.prices.is_some() { "your prices" } else { "API list prices" };
        let date = table.date().map(|date| format!(" of {date}")).unwrap_or_default();
        let mix = if settings.recorded_prices.is_some() { "mainly " } else { "" };
        let about = printable(&format!("{mix}{model} at {source}{date}"));
        self.line(&format!(
            "prices: {{ input: {}, cache_write: {}, cached_input: {}, output: {} }}  # {about}",
            prices.input, prices.cache_write, prices.cached_input, prices.output
        ));
        let is_borrowed = settings.profile.is_none() && model != PriceFile::DEFAULT_MODEL;
        self.assumptions
            .push(about + if is_borrowed { ", with the speed and token use of the built-in agent" } else { "" });
        self.assumptions.extend(table.prefix_note(model));
        if base.input > 0.0 && base.cached_input >= base.input {
            self.assumptions.push(
                "no cache price, so all input costs the full price; with caching it would cost far less".to_owned(),
            );
        }
        if let Some(tokens) = found.prices.long_context_above().filter(|_| settings.recorded_prices.is_none()) {
            self.assumptions.push(format!("the model's long-context prices, above {tokens} tokens, are not applied"));
        }
    }

    fn conflicts(&mut self, plan: &Plan, settings: &PlanSettings) {
        let named = plan.tasks().iter().filter(|task| !task.files.is_empty()).count();
        if named == plan.tasks().len() {
            let unused = if settings.history.is_some() { "; --repo has no effect" } else { "" };
            return self.assumptions.push(format!("merge conflicts only in the files that the plan names{unused}"));
        }
        let default = Teamwork::default().unknown_conflict;
        let (conflict, source) = match settings.history.as_ref().map(|history| (history.contact(), history.commits())) {
            Some((Some(contact), commits)) => {
                let (conflict, overlap) = (contact.conflict, contact.overlap);
                self.line(&format!("teamwork: {{ unknown_conflict: {conflict:.5}, unknown_overlap: {overlap:.5} }}"));
                (conflict, format!("from {commits} commits"))
            }
            Some((None, commits)) => (default, format!("the default; --repo has only {}", plural(commits, "commit"))),
            None => (default, "--repo to estimate it".to_owned()),
        };
        let percent = (conflict * 1000.0).round().max(1.0) / 10.0;
        let unless = if named > 0 { ", unless both name their files" } else { "" };
        self.assumptions.push(format!("two parallel tasks conflict {percent} % of the time{unless} ({source})"));
    }

    fn rate_limit(&mut self, settings: &PlanSettings) {
        let Some(limit) = &settings.rate_limit else {
            return self.assumptions.push("no rate limit; no time for human review".to_owned());
        };
        let mut keys: Vec<String> = limit.limits.iter().map(|(key, value)| format!("{key}: {value}")).collect();
        keys.extend(limit.counts_cached.then(|| "counts_cached: true".to_owned()));
        self.line(&format!("rate_limits: [{{ {}, when_limited: wait }}]", keys.join(", ")));
        let cached = if limit.counts_cached { "counts" } else { "does not count" };
        self.assumptions
            .push(format!("all agents share the rate limit, which {cached} cache reads; no time for human review"));
    }
}

fn cache_lifetime(settings: &PlanSettings) -> f64 {
    let stated = |text: &str| {
        quantity::duration(read(PROFILE, text.as_bytes()).ok()?.get("tool_loop.cache_lifetime")?.text()?).ok()
    };
    let profiles = [settings.profile.as_deref(), library::find(PROFILES, PROFILE).map(|profile| profile.text)];
    profiles.into_iter().flatten().find_map(stated).unwrap_or(ToolLoop::default().cache_lifetime)
}

fn width(plan: &Plan) -> u64 {
    let tasks = plan.tasks();
    let spec =
        |task: &PlanTask| TaskSpec::new(&task.id, 1.0).after(task.depends_on.iter().map(|&index| &tasks[index].id));
    let specs: Vec<TaskSpec> = tasks.iter().map(spec).collect();
    TaskGraph::new(&specs).map_or(1, |graph| Measure::by_size(&graph).width.value())
}

fn duration(seconds: f64) -> String {
    if seconds % 60.0 == 0.0 { format!("{}m", seconds / 60.0) } else { format!("{seconds}s") }
}

/// Characters that YAML allows only as escapes, besides control characters.
const UNPRINTABLE: [char; 3] = ['\u{feff}', '\u{fffe}', '\u{ffff}'];

fn printable(text: &str) -> String {
    one_line(text).replace(UNPRINTABLE, "")
}

/// A JSON string is a YAML string.
fn quoted(text: &str) -> String {
    let json = Value::from(one_line(text)).to_string();
    UNPRINTABLE.iter().fold(json, |json, &c| json.replace(c, &format!("\\u{:x}", u32::from(c))))
}
