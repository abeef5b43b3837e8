//! Writes the scenario of a plan as self-contained YAML, and records what it had to assume.
//!
//! A task that states no size gets one from the first of these sources that exists:
//!
//! 1. the option `--task-time`;
//! 2. the times of finished tasks, blended with the default time;
//! 3. the user's profile, which was calibrated from logs of sessions with a coding agent;
//! 4. the default time of the plan's format.
//!
//! Beads is an issue tracker, whose file of issues is one format of a plan. Two options have similar names in the code:
//! `--history` gives the times of finished tasks (`settings.finished`), while `--repo` gives the commits of a
//! repository (`settings.history`).

use std::collections::BTreeSet;
use std::fmt::Write as _;

use crate::engine::SECONDS_PER_HOUR;
use crate::plan::{FinishedTasks, Plan, PlanFormat};
use crate::problem::{plural, quantity};
use crate::scenario::from_plan::rewrite::{printable, quoted};
use crate::scenario::from_plan::settings::{PlanSettings, SharedFiles};
use crate::scenario::from_plan::task_size::{TaskSize, median_share};
use crate::scenario::library::{self, PROFILES};
use crate::scenario::price_file::PriceFile;
use crate::scenario::syntax::read::read;
use crate::scenario::work::task_times::pace_of;
use crate::team::prices::{ModelPrices, Prices};
use crate::team::tool_loop::{Teamwork, ToolLoop};
use crate::trace::maker::Maker;
use crate::workload::contention::contested;
use crate::workload::{Measure, TaskGraph, TaskSpec};

/// The architectures that a forecast may advise besides one agent.
pub(crate) const SETUPS: [&str; 3] = ["worktrees", "subagents", "teammates"];
/// The built-in profile that the agents have, unless the user gives one.
const PROFILE: &str = "coding-agent";
/// The default limit on the team sizes that are tried.
const MAX_AGENTS: u32 = 16;
/// Teams up to this size are tried even if the plan has too few parallel tasks for them.
const ALWAYS_TRIED_AGENTS: u32 = 5;
/// The limit on `team.agents`, which is the team size when the scenario is run without its sweep.
const MAX_DEFAULT_AGENTS: u64 = 3;
/// Durations that differ by less than this many hours are shown as one value, not as a range.
const MIN_RANGE_HOURS: f64 = 0.1;
/// The budget of each team, as tasks times replications. The variation of single tasks averages out in a long plan, so
/// such a plan needs fewer runs.
const SIMULATED_TASKS_PER_TEAM: u64 = 6_400;
/// Longer plans get no titles as comments, to stay within the size limit of a scenario file.
const MAX_TITLES: usize = 2_000;
/// A title is cut off after this many characters.
const TITLE_LENGTH: usize = 80;
/// The lognormal sigma of the number of agent sessions that one task takes. With this value, 8 of 10 projects lie
/// between half and twice the guessed number.
const SESSION_SIGMA: f64 = 0.55;
/// Bounds on the replications that follow from `SIMULATED_TASKS_PER_TEAM`.
const MIN_REPLICATIONS: u64 = 64;
const MAX_REPLICATIONS: u64 = 200;

/// The scenario of a plan as YAML, with one sentence for each thing that had to be assumed.
pub(crate) struct PlanScenario {
    pub(crate) yaml: String,
    pub(crate) assumptions: Vec<String>,
}

/// The tasks of a plan that state no size.
#[derive(Clone, Copy)]
struct UnsizedTasks {
    /// Their share of all tasks.
    share: f64,
    /// How a sentence refers to them: "per task" or "for each other task".
    per_task: &'static str,
}

/// Returns the team sizes worth trying when `width` tasks can run at once. They go up to `width + 1`, to allow for a
/// lead, and at least to `ALWAYS_TRIED_AGENTS`. No size exceeds `max_agents`.
pub(crate) fn team_sizes(width: u64, max_agents: Option<u32>) -> Vec<u32> {
    let largest_useful = (width as u32 + 1).max(ALWAYS_TRIED_AGENTS);
    let largest_allowed = max_agents.unwrap_or(MAX_AGENTS).max(1);
    let largest = largest_useful.min(largest_allowed);
    // Try every size up to 6, and then 8, 12, 16, 24, 32 and so on. Also try `width` and the largest size.
    let is_three_times_power_of_two = |n: u32| n.is_multiple_of(3) && (n / 3).is_power_of_two();
    let is_step = |n: u32| n <= 6 || n.is_power_of_two() || is_three_times_power_of_two(n);
    (1..=largest).filter(|&n| is_step(n) || n == largest || u64::from(n) == width).collect()
}

impl PlanScenario {
    pub(crate) fn new(plan: &Plan, settings: &PlanSettings) -> PlanScenario {
        let mut scenario = PlanScenario { yaml: String::new(), assumptions: vec![plan.summary()] };
        if let Some(selection) = plan.selection() {
            scenario.assumptions.push(format!("read as tasks: {selection}"));
        }

        let task_graph = task_graph(plan);
        let width = task_graph.as_ref().map_or(1, |task_graph| Measure::by_size(task_graph).width.value());
        let sizes = team_sizes(width, settings.max_agents);
        let affordable_replications = SIMULATED_TASKS_PER_TEAM / plan.tasks().len() as u64;
        let replications =
            settings.replications.unwrap_or(affordable_replications.clamp(MIN_REPLICATIONS, MAX_REPLICATIONS));

        scenario.write_line(&format!("name: {}\nabout: {}", quoted(plan.name()), quoted(&plan.summary())));
        // `workload.pace` is the profile at whose speed the times of the tasks are stated.
        let pace_profile = settings.profile.as_deref().and_then(pace_of).unwrap_or_else(|| PROFILE.to_owned());
        scenario.write_line(&format!("workload:\n  pace: {pace_profile}"));

        // `--task-time` replaces the estimates of a Beads file: they are often a person's time, and the user does not
        // edit that file.
        let uses_sizes = plan.format() != PlanFormat::Beads || settings.task_seconds.is_none();
        let guesses_sessions = scenario.write_default_size(plan, settings, uses_sizes);
        let coupled_files = match &task_graph {
            Some(task_graph) if settings.shared_files == Some(SharedFiles::SameLines) => shared_files(task_graph),
            _ => BTreeSet::default(),
        };
        scenario.write_tasks(plan, uses_sizes, &coupled_files);

        scenario.write_line("order: critical_path_first\narchitecture: worktrees");
        scenario.write_team(settings, width.min(MAX_DEFAULT_AGENTS), guesses_sessions);
        scenario.write_prices(settings);
        scenario.write_teamwork(plan, settings, width);
        scenario.write_rate_limit(settings);

        scenario.write_line(&format!("sweep:\n  architecture: [{}]\n  agents: {sizes:?}", SETUPS.join(", ")));
        scenario.write_line(&format!("replications: {replications}\nseed: {}", settings.seed.unwrap_or(1)));
        scenario
    }

    /// Returns true if tasks that may run at the same time write the same file.
    pub(crate) fn shares_files(plan: &Plan) -> bool {
        task_graph(plan).is_some_and(|task_graph| !contested(&task_graph).is_empty())
    }

    fn write_line(&mut self, text: &str) {
        let _ = writeln!(self.yaml, "{text}");
    }

    /// Sizes the tasks that state no size. Returns true if the size is a guessed number of agent sessions, which makes
    /// the length of the whole job less certain.
    fn write_default_size(&mut self, plan: &Plan, settings: &PlanSettings, uses_sizes: bool) -> bool {
        let task_count = plan.tasks().len();
        let sized_count =
            plan.tasks().iter().filter(|task| uses_sizes && task.seconds.or(task.calls).is_some()).count();
        if sized_count > 0 {
            self.explain_stated_sizes(plan, settings, sized_count);
        }
        if sized_count == task_count {
            return false;
        }

        let tasks = UnsizedTasks {
            share: (task_count - sized_count) as f64 / task_count as f64,
            per_task: if sized_count > 0 { "for each other task" } else { "per task" },
        };
        if let Some(seconds) = settings.task_seconds {
            self.write_given_time(plan, tasks, seconds);
            return false;
        }

        // `plan.pace` holds the times of finished tasks that were read together with the plan.
        let records = settings.finished.as_ref().or(plan.pace.as_ref());
        let finished_tasks = records.filter(|records| records.count() > 0);
        let unused_records = records.map_or_default(describe_unused_records);
        let guesses_sessions = settings.profile.is_some() && finished_tasks.is_none();
        if guesses_sessions {
            self.write_guessed_sessions(plan, tasks, &unused_records);
        } else {
            self.write_estimated_time(plan, tasks, finished_tasks, &unused_records);
        }
        guesses_sessions
    }

    /// Writes the task time that the user gave with `--task-time`.
    fn write_given_time(&mut self, plan: &Plan, UnsizedTasks { share, per_task }: UnsizedTasks, seconds: f64) {
        self.write_line(&format!("  time: {}", yaml_duration(seconds)));
        self.write_uncertainty(TaskSize::guessed(plan, seconds).for_share(share));
        let time = time_in_words(seconds);
        self.assumptions.push(format!("{time} {per_task} on average, as given, with the usual spread"));
    }

    /// Writes the size of a task as a multiple of the sessions that the user's profile was calibrated from.
    fn write_guessed_sessions(
        &mut self,
        plan: &Plan,
        UnsizedTasks { per_task, .. }: UnsizedTasks,
        unused_records: &str,
    ) {
        // A Beads issue is taken to be one session; the other formats keep their size relative to it.
        let percent_of_session = 100.0 * plan.task_seconds() / PlanFormat::Beads.task_seconds();
        let scale = percent_of_session.round() / 100.0;
        self.write_line(&format!("  scale: {scale}"));

        let sessions = plural(scale, "logged session");
        self.assumptions.push(format!(
            "{sessions} {per_task}, a guess that widens the range (--history to replace it){unused_records}"
        ));
    }

    /// Writes the default task time of the plan's format, blended with the times of finished tasks if there are any.
    fn write_estimated_time(
        &mut self,
        plan: &Plan,
        UnsizedTasks { share, per_task }: UnsizedTasks,
        finished_tasks: Option<&FinishedTasks>,
        unused_records: &str,
    ) {
        let size = TaskSize::new(plan, finished_tasks).for_share(share);
        // The estimate is a median, but the key `time` takes a mean.
        let mean = size.seconds / median_share(size.job_sigma, size.task_sigma, plan.tasks().len());
        let time = format!("{} {per_task}", time_in_words(size.seconds));
        self.write_line(&format!(
            "  time: {}  # the mean; {time} in the median job",
            yaml_duration(mean.round().max(1.0))
        ));
        self.write_uncertainty(size);

        if let Some(finished_tasks) = finished_tasks {
            self.explain_blended_time(plan, finished_tasks, &time, unused_records);
        } else {
            let source = if plan.format().has_measured_size() { "as in public projects" } else { "a guess" };
            self.assumptions.push(format!("{time}, {source} (--history or --task-time for your own){unused_records}"));
        }
    }

    /// Records the assumption that stated sizes are an agent's time. `sized_count` tasks state a size. A remark says
    /// how `--task-time` or the times of finished tasks affect these sizes.
    fn explain_stated_sizes(&mut self, plan: &Plan, settings: &PlanSettings, sized_count: usize) {
        let are_all_sized = sized_count == plan.tasks().len();
        let remark = if are_all_sized && settings.task_seconds.is_some() {
            "; --task-time has no effect"
        } else if are_all_sized && settings.finished.is_some() {
            "; the times of finished tasks have no effect"
        } else if plan.format() == PlanFormat::Beads {
            " (--task-time replaces them)"
        } else {
            ""
        };
        let tasks = plural(sized_count, "task");
        self.assumptions.push(format!("stated sizes ({tasks}) are taken as an agent's time, not a person's{remark}"));
    }

    fn write_uncertainty(&mut self, size: TaskSize) {
        self.write_line(&format!("  uncertainty: {{ job: {:.3}, task: {:.3} }}", size.job_sigma, size.task_sigma));
    }

    /// Adds an assumption that compares the time of the finished tasks with the default time.
    fn explain_blended_time(&mut self, plan: &Plan, finished: &FinishedTasks, time: &str, unused_records: &str) {
        let mean = finished.mean_seconds();
        let default = plan.task_seconds();
        let ratio = mean / default;
        let digits = if ratio < 1.0 { 2 } else { 1 };
        self.assumptions.push(format!(
            "{time}, a blend of the default and {} ({}): {} on average, {ratio:.digits$} times the default of {}{unused_records}",
            plural(finished.count(), "finished task"),
            finished.source(),
            time_in_words(mean),
            time_in_words(default)
        ));

        // `--history` may list a task as finished that is still open in the plan. Such a task is simulated anyway.
        let open = plan.tasks().iter().filter(|task| finished.lists(&task.id)).count();
        if open > 0 {
            let tasks = plural(open, "task");
            self.assumptions.push(format!("{tasks} of --history still to do, because the plan does not say finished"));
        }
    }

    /// Writes the list of tasks.
    ///
    /// The overlap of two tasks is the share of their files that they have in common. The `coupled` files are those in
    /// which tasks edit the same lines. A task that writes such files lists only them, so that its other files do not
    /// lower the overlap.
    fn write_tasks(&mut self, plan: &Plan, uses_sizes: bool, coupled: &BTreeSet<&str>) {
        self.write_line("  tasks:");
        for task in plan.tasks() {
            let mut keys = vec![format!("id: {}", quoted(&task.id))];
            if uses_sizes {
                keys.extend(task.seconds.map(|seconds| format!("time: {}", yaml_duration(seconds))));
                keys.extend(task.calls.map(|calls| format!("calls: {calls}")));
            }

            let dependencies: Vec<String> =
                task.depends_on.iter().map(|&index| quoted(&plan.tasks()[index].id)).collect();
            let writes_coupled_file = task.files.iter().any(|file| coupled.contains(file.as_str()));
            let files = task.files.iter().filter(|file| !writes_coupled_file || coupled.contains(file.as_str()));
            let files: Vec<String> = files.map(|file| quoted(file)).collect();
            for (key, names) in [("depends_on", dependencies), ("writes", files)] {
                if !names.is_empty() {
                    keys.push(format!("{key}: [{}]", names.join(", ")));
                }
            }

            let has_room_for_titles = plan.tasks().len() <= MAX_TITLES;
            let comment = if has_room_for_titles { title_comment(&task.title) } else { String::new() };
            self.write_line(&format!("    - {{ {} }}{comment}", keys.join(", ")));
        }
    }

    /// Writes the team and its profile. If `guesses_sessions` is true, the number of sessions per task is a guess,
    /// which widens the profile's `job_spread`.
    fn write_team(&mut self, settings: &PlanSettings, agents: u64, guesses_sessions: bool) {
        self.write_line(&format!("team:\n  agents: {agents}"));
        let Some(profile) = &settings.profile else {
            self.write_line(&format!("  profile: {PROFILE}"));
            return;
        };
        self.write_line("  profile:");

        // Copy the profile without its `prices` section, which would override the prices of the chosen model.
        let mut is_in_prices = false;
        for line in profile.lines() {
            if !line.starts_with(' ') {
                is_in_prices = line.starts_with("prices:");
            }

            let job_spread = line.strip_prefix("  job_spread: ").and_then(|sigma| sigma.parse::<f64>().ok());
            if guesses_sessions && let Some(sigma) = job_spread {
                let widened = (sigma * sigma + SESSION_SIGMA * SESSION_SIGMA).sqrt();
                self.write_line(&format!("      job_spread: {widened:.4}"));
            } else if !is_in_prices {
                self.write_line(&format!("    {line}"));
            }
        }
    }

    /// Writes the token prices of the chosen model, and records where they come from and what they leave out.
    fn write_prices(&mut self, settings: &PlanSettings) {
        let table = settings.prices.as_ref().unwrap_or_else(|| PriceFile::built_in());
        let only_model = if table.names().count() == 1 { table.names().next() } else { None };
        let model = settings.model.as_deref().or(only_model).unwrap_or(PriceFile::DEFAULT_MODEL);
        let Some(entry) = table.find(model) else {
            self.assumptions.push(format!("cost unknown: {} (see --model and --prices)", table.unknown_model(model)));
            return;
        };

        let list_prices = entry.prices.for_cache_lifetime(0, cache_lifetime(settings), None);
        let prices = settings.recorded_prices.unwrap_or(list_prices);

        let name = if PriceFile::is_alias(model) { entry.name } else { model };
        let origin = describe_price_origin(name, table, model, settings);
        // Recorded prices are means, which already include the tiers.
        let tiers =
            if settings.recorded_prices.is_none() { tiers_entry(entry.prices, settings) } else { String::new() };
        self.write_line(&format!("prices: {{ {}{tiers} }}  # {origin}", price_entries(prices)));
        self.explain_price_origin(origin, model, settings);
        self.assumptions.extend(table.prefix_note(model));
        if settings.recorded_prices.is_none() {
            self.assumptions.extend(table.reseller_note(model));
        }

        let lacks_cache_discount = list_prices.input > 0.0 && list_prices.cached_input >= list_prices.input;
        if lacks_cache_discount {
            self.assumptions.push(
                "no cache price, so all input costs the full price; with caching it would cost far less".to_owned(),
            );
        }
    }

    /// Records the `origin` of the prices, with a remark if the agents' profile describes another model.
    fn explain_price_origin(&mut self, mut origin: String, model: &str, settings: &PlanSettings) {
        let uses_other_models_profile = settings.profile.is_none() && model != PriceFile::DEFAULT_MODEL;
        if uses_other_models_profile {
            origin.push_str(", with the speed and token use of the built-in agent");
        }
        self.assumptions.push(origin);
    }

    fn write_teamwork(&mut self, plan: &Plan, settings: &PlanSettings, width: u64) {
        let mut keys = Vec::new();
        let has_parallel_tasks = width > 1;
        let has_repo_option = settings.history.is_some();
        if has_parallel_tasks || has_repo_option {
            keys.extend(self.estimate_conflicts(plan, settings));
        }
        if let Some(shared) = settings.shared_files {
            let is_separate = shared == SharedFiles::Separate;
            if is_separate {
                keys.push("integrate: 0, coupled_conflict: 0".to_owned());
            }
            let edit = if is_separate { "separate parts of it" } else { "the same lines" };
            self.assumptions.push(format!("tasks that share a file edit {edit}"));
        }
        if !keys.is_empty() {
            self.write_line(&format!("teamwork: {{ {} }}", keys.join(", ")));
        }
    }

    /// Records the assumed chance that two parallel tasks conflict. If the chance was estimated from commits, returns
    /// the keys of `teamwork` that state it.
    fn estimate_conflicts(&mut self, plan: &Plan, settings: &PlanSettings) -> Option<String> {
        let tasks_with_files = plan.tasks().iter().filter(|task| !task.files.is_empty()).count();
        if tasks_with_files == plan.tasks().len() {
            let unused = if settings.history.is_some() { ", not as in --repo" } else { "" };
            self.assumptions.push(format!("merge conflicts only in the files that the plan names{unused}"));
            return None;
        }

        let mut conflict = Teamwork::default().unknown_conflict;
        let mut source = "--repo to estimate it".to_owned();
        let mut keys = None;
        if let Some(history) = &settings.history {
            let commits = history.commits();
            // `contact` estimates how much two commits overlap, and how often they conflict.
            if let Some(estimate) = history.contact() {
                conflict = estimate.conflict;
                source = format!("from {commits} commits");
                let overlap = estimate.overlap;
                keys = Some(format!("unknown_conflict: {conflict:.5}, unknown_overlap: {overlap:.5}"));
            } else {
                source = format!("the default; --repo has only {}", plural(commits, "commit"));
            }
        }

        // Rounded to a tenth of a percent, but never down to zero.
        let percent = (conflict * 1000.0).round().max(1.0) / 10.0;
        let unless = if tasks_with_files > 0 { ", unless both name their files" } else { "" };
        self.assumptions.push(format!("two parallel tasks conflict {percent} % of the time{unless} ({source})"));
        keys
    }

    fn write_rate_limit(&mut self, settings: &PlanSettings) {
        // A limit on concurrent calls is a resource, and is among the keys of the settings.
        let Some(limit) = settings.rate_limit.as_ref().filter(|limit| !limit.limits.is_empty()) else { return };
        let mut keys: Vec<String> = limit.limits.iter().map(|(key, value)| format!("{key}: {value}")).collect();
        let maker_counts_cached = settings.model.as_deref().and_then(Maker::counting_cached).is_some();
        let counts_cached = limit.counts_cached.unwrap_or(maker_counts_cached && limit.counts_input());
        if counts_cached {
            keys.push("counts_cached: true".to_owned());
        }
        self.write_line(&format!("rate_limits: [{{ {}, when_limited: wait }}]", keys.join(", ")));
        let cached = if counts_cached { "counts" } else { "does not count" };
        self.assumptions.push(format!("all agents share the rate limit, which {cached} cache reads"));
    }
}

/// Returns the beginning of a task's title as a YAML comment, or an empty text if there is no title.
fn title_comment(title: &str) -> String {
    let title: String = printable(title).chars().take(TITLE_LENGTH).collect();
    if title.is_empty() { String::new() } else { format!("  # {title}") }
}

/// Returns the entries of a YAML map with these prices.
fn price_entries(prices: Prices) -> String {
    let Prices { input, cache_write, cached_input, output } = prices;
    format!("input: {input}, cache_write: {cache_write}, cached_input: {cached_input}, output: {output}")
}

/// Returns the entry `tiers` with its leading comma, or nothing if the model has the same prices for all prompts.
fn tiers_entry(list: &ModelPrices, settings: &PlanSettings) -> String {
    let mut tiers = Vec::new();
    for above in list.thresholds() {
        let prices = list.for_cache_lifetime(above + 1, cache_lifetime(settings), None);
        tiers.push(format!("{{ above: {above}, {} }}", price_entries(prices)));
    }
    if tiers.is_empty() { String::new() } else { format!(", tiers: [{}]", tiers.join(", ")) }
}

/// Describes where the prices of a model come from, as in "mainly MODEL at API list prices of DATE".
fn describe_price_origin(name: &str, table: &PriceFile, model: &str, settings: &PlanSettings) -> String {
    let source = if settings.prices.is_some() && !table.falls_back(model) { "your prices" } else { "API list prices" };
    let date = table.table_of(model).date().map_or_default(|date| format!(" of {date}"));
    let mainly = if settings.recorded_prices.is_some() { "mainly " } else { "" };
    printable(&format!("{mainly}{name} at {source}{date}"))
}

/// Returns a clause on why records of finished tasks were not used, or an empty text if all were used.
/// For example: "; left out as breaks: 3 times of 2.0 to 14.5 h".
///
/// A break is a recorded time that is taken for a pause in the work. A tick is a commit that marks a task as done.
fn describe_unused_records(finished: &FinishedTasks) -> String {
    let breaks = finished.breaks();
    let source = finished.source();
    let shortest_hours = breaks.iter().copied().reduce(f64::min).unwrap_or_default() / SECONDS_PER_HOUR;
    let longest_hours = breaks.iter().copied().reduce(f64::max).unwrap_or_default() / SECONDS_PER_HOUR;
    let source_clause = if finished.count() == 0 { format!(" ({source})") } else { String::new() };
    match breaks.len() {
        0 if finished.count() == 0 => format!("; the {source} has too few ticks of this file to time its tasks"),
        0 => String::new(),
        1 => format!("; left out as a break: one time of {longest_hours:.1} h{source_clause}"),
        count if longest_hours - shortest_hours < MIN_RANGE_HOURS => {
            format!("; left out as breaks: {count} times of {longest_hours:.1} h{source_clause}")
        }
        count => {
            format!("; left out as breaks: {count} times of {shortest_hours:.1} to {longest_hours:.1} h{source_clause}")
        }
    }
}

/// Returns the cache lifetime in seconds that the text of a profile states.
fn stated_cache_lifetime(profile: &str) -> Option<f64> {
    let root = read(PROFILE, profile.as_bytes()).ok()?;
    quantity::duration(root.get("tool_loop.cache_lifetime")?.text()?).ok()
}

/// Returns the seconds for which the agents' cache lasts, from the user's profile or else from the built-in profile.
fn cache_lifetime(settings: &PlanSettings) -> f64 {
    let profiles = [settings.profile.as_deref(), library::find(PROFILES, PROFILE).map(|profile| profile.text)];
    profiles.into_iter().flatten().find_map(stated_cache_lifetime).unwrap_or(ToolLoop::default().cache_lifetime)
}

/// Returns the plan's dependencies and files as a graph, in which every task has size 1.
fn task_graph(plan: &Plan) -> Option<TaskGraph> {
    let tasks = plan.tasks();
    let specs = tasks.iter().map(|task| TaskSpec {
        writes: task.files.clone(),
        ..TaskSpec::new(&task.id, 1.0).after(task.depends_on.iter().map(|&index| &tasks[index].id))
    });
    TaskGraph::new(&specs.collect::<Vec<_>>()).ok()
}

/// Returns the files that tasks which may run at the same time both write.
fn shared_files(task_graph: &TaskGraph) -> BTreeSet<&str> {
    contested(task_graph).iter().map(|file| task_graph.artifacts()[file.artifact.index()].as_str()).collect()
}

/// Formats a task time for a sentence: `75 s`, `6.5 min`, `24 min`.
fn time_in_words(seconds: f64) -> String {
    // Times below ten minutes keep one decimal. A tenth of a minute has 6 seconds.
    match seconds {
        ..120.0 => format!("{} s", (seconds * 10.0).round() / 10.0),
        120.0..600.0 => format!("{} min", (seconds / 6.0).round() / 10.0),
        _ => format!("{} min", (seconds / 60.0).round()),
    }
}

fn yaml_duration(seconds: f64) -> String {
    if seconds % 60.0 == 0.0 { format!("{}m", seconds / 60.0) } else { format!("{seconds}s") }
}
