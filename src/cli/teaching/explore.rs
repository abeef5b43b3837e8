//! `brooks explore`: runs a small scenario under every possible order of events, looking for a violated property.
//!
//! If the scenario is too large or uses features that the explorer lacks, the command suggests a reduced version.

use crate::cli::args::{Format, ScenarioArgs, TypedCount};
use crate::cli::input::{Input, InputOptions};
use crate::cli::teaching::diagram::DiagramOptions;
use crate::cli::terminal::console::{CommandResult, Console, Failure, command, repeat, shell_word};
use crate::cli::terminal::progress::Progress;
use crate::experiment::LoggedRun;
use crate::problem::{Problem, Problems};
use crate::report::faults::explore::ExplorationReport;
use crate::report::narrative::narrate;
use crate::report::{GuidedReport, SpaceTime};
use crate::scenario::{Node, ScenarioFile};
use crate::simulation::Scenario;
use crate::simulation::explorer::{
    self, Exploration, ExplorationBounds, GuidedRun, MessageFaults, Property, UncoveredKey, Unexplorable,
};

/// The largest number of faults of one kind that can be injected.
const MAX_FAULTS: i64 = 100;
/// The task counts to try when suggesting a reduced scenario.
const FEW_TASKS: [&str; 4] = ["3", "4", "6", "8"];
/// Number of states of a short search, such as the one that shows whether decisions are random.
const SHORT_SEARCH_STATES: usize = 1_000;

/// The path of a scenario key and its value, as in `--set PATH=VALUE`.
type Setting = (String, String);

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct ExploreArgs {
    #[command(flatten)]
    pub(in crate::cli) scenario: ScenarioArgs,
    /// Architecture [default: the one in the scenario]
    #[arg(short, long, alias = "architectures")]
    pub(in crate::cli) architecture: Option<String>,
    /// Maximum wrong replies to inject [default: 1 if the scenario has an error_rate, else 0]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(..=MAX_FAULTS))]
    wrong: Option<u32>,
    /// Maximum crashes to inject: during a call, or at any time for members of a protocol [default: 1 if the scenario
    /// has a crash_rate, else 0]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(..=MAX_FAULTS))]
    crashes: Option<u32>,
    /// Maximum replies in which an agent forgets its claims [default: 1 if the scenario has an orphan_rate, else 0]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(..=MAX_FAULTS))]
    forgotten: Option<u32>,
    /// Maximum messages to drop; requires `delivery: at_most_once` [default: 1 if the network can lose messages, else
    /// 0]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(..=MAX_FAULTS))]
    lost: Option<u32>,
    /// Maximum time-outs that fire early, while other events are still possible [default: 1 for elections and for a
    /// detector run by agents, else 0]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(..=MAX_FAULTS))]
    time_outs: Option<u32>,
    /// Maximum number of states
    #[arg(long, value_name = "N", default_value_t = 10_000_000)]
    #[arg(value_parser = TypedCount(clap::value_parser!(u32).range(1..)))]
    states: u32,
    /// Maximum memory for the states: 500MB, 2GB
    #[arg(long, value_name = "SIZE", default_value = "1GB", value_parser = bytes)]
    memory: usize,
    /// Violation to look for, such as lost-update [default: all that the consistency policy should prevent]
    #[arg(long, value_name = "NAME", value_parser = property)]
    property: Option<Property>,
    /// Maximum messages to deliver twice [default: 1 if the network can duplicate one, else 0]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(..=MAX_FAULTS))]
    duplicates: Option<u32>,
    /// Maximum messages that agents with `equivocation` may falsify [default: 1 if there is such an agent, else 0]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(..=MAX_FAULTS))]
    lies: Option<u32>,
    /// Instead of searching, play these events (such as fire-2,deliver-1) and list the possible next ones. Pass '' to
    /// list the possible first events
    #[arg(long, value_name = "LIST")]
    #[arg(conflicts_with_all = ["wrong", "crashes", "forgotten", "lost", "time_outs", "duplicates", "lies"])]
    #[arg(conflicts_with_all = ["states", "memory"])]
    events: Option<String>,
    #[command(flatten)]
    diagram: DiagramOptions,
}

/// Parses a size of memory.
fn bytes(text: &str) -> Result<usize, String> {
    let text = text.trim();
    let digits_end = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
    let (digits, unit) = text.split_at(digits_end);
    let factor = match unit.trim().to_ascii_lowercase().as_str() {
        "kb" => 1_000,
        "mb" => 1_000_000,
        "gb" => 1_000_000_000,
        // An unknown unit gives a size of 0, which is refused below.
        _ => 0,
    };
    let size = digits.parse().ok().and_then(|size: usize| size.checked_mul(factor));
    size.filter(|&size| size > 0).ok_or_else(|| "expected a size such as 500MB or 2GB".to_owned())
}

fn property(text: &str) -> Result<Property, String> {
    Property::from_name(text).ok_or_else(|| {
        let names = Property::ALL.map(|property| property.name().replace(' ', "-"));
        format!("expected one of {}", names.join(", "))
    })
}

pub(in crate::cli) fn explore(console: &Console, args: &ExploreArgs) -> CommandResult {
    let has_timeline = false;
    args.diagram.check_title(has_timeline)?;

    let input_options = InputOptions::default().asking(&args.scenario.set, args.architecture.as_deref(), None);
    let input = Input::open(&args.scenario.scenario, input_options)?;
    let file = input.point(console, &args.scenario, args.architecture.as_deref())?;
    let scenario = file.scenario()?;
    let bounds = search_bounds(&scenario, args);

    if let Some(events) = &args.events {
        let refused = explorer::refusals(&scenario);
        if !refused.is_empty() {
            return Err(refusal_error(console, &file, args, refused));
        }
        return play(console, &scenario, events, &bounds, &args.diagram);
    }

    let default_faults = MessageFaults::of(&scenario);
    let message_faults = default_faults
        .with_duplicates(args.duplicates.unwrap_or(default_faults.duplicates))
        .with_lies(args.lies.unwrap_or(default_faults.lies));
    let exploration = search(console, &scenario, &bounds, message_faults)
        .map_err(|refused| refusal_error(console, &file, args, refused.refusals()))?;

    let answer = print_exploration(console, &scenario, &bounds, message_faults, &exploration, &args.diagram)?;

    let hit_limit = exploration.bound.is_some();
    let has_passed = exploration.violation.is_none() && !hit_limit;
    if has_passed && console.is_prose() && fails_with_early_time_out(&scenario, &bounds, message_faults) {
        console.note("this verdict holds only if no time-out fires early: --time-outs 1 finds a violation");
    }
    exit_status(console, &file, &exploration, &answer)
}

/// Prints the report of a search, and draws the counterexample if that was asked for. Returns the verdict.
fn print_exploration(
    console: &Console,
    scenario: &Scenario,
    bounds: &ExplorationBounds,
    message_faults: MessageFaults,
    exploration: &Exploration,
    diagram: &DiagramOptions,
) -> Result<String, Failure> {
    let run = exploration.violation.as_ref().map(|violation| LoggedRun::counterexample(scenario, violation));
    let story = run.as_ref().map_or(String::new(), |run| narrate::narrate(&run.facts, &run.log));
    let report = ExplorationReport { scenario, bounds, exploration, story: &story, command: &repeat(scenario.seed) };
    let mut report = report.with_messages(message_faults);
    report.counterexample = run.as_ref();
    console.emit(&report, None)?;

    let answer = report.answer();
    let picture = run.as_ref().map(|run| SpaceTime::new(scenario, &run.facts, &run.log).with_verdict(&answer));
    diagram.write(console, picture)?;
    Ok(answer)
}

/// Runs the search with a progress bar, and reports its speed under `--verbose`.
fn search(
    console: &Console,
    scenario: &Scenario,
    bounds: &ExplorationBounds,
    message_faults: MessageFaults,
) -> Result<Exploration, Unexplorable> {
    let progress = Progress::by_states(console, bounds.states as u64);
    let explored =
        explorer::explore_with(scenario, bounds, message_faults, &mut |states| progress.reach(states as u64));
    let seconds = progress.finish().as_secs_f64();

    let exploration = explored?;
    let rate = exploration.states as f64 / seconds.max(1e-9);
    console.verbose(&format!("{} states in {seconds:.1} s, {rate:.0} per second", exploration.states));
    Ok(exploration)
}

/// Returns true if a short search finds that a protocol which passed under crashes breaks with one early time-out.
///
/// Without early time-outs, a timer fires only when no call is pending. The job can then end before any agent reacts to
/// the crash, which hides the faults in that reaction.
fn fails_with_early_time_out(scenario: &Scenario, bounds: &ExplorationBounds, message_faults: MessageFaults) -> bool {
    let is_protocol = scenario.architecture.spec().handlers.is_some();
    let has_crashes = bounds.faults.crashes > 0 || !scenario.mechanisms.crashes.is_empty();
    if !is_protocol || !has_crashes || bounds.faults.early_time_outs > 0 {
        return false;
    }

    let mut wider = bounds.clone();
    wider.faults.early_time_outs = 1;
    wider.states = SHORT_SEARCH_STATES;
    explorer::explore_with(scenario, &wider, message_faults, &mut |_| {}).is_ok_and(|found| found.violation.is_some())
}

/// Plays the events of `--events`.
fn play(
    console: &Console,
    scenario: &Scenario,
    events: &str,
    bounds: &ExplorationBounds,
    diagram: &DiagramOptions,
) -> CommandResult {
    let names: Vec<String> =
        events.split(',').map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect();
    let guided = GuidedRun::new(scenario, &names, &bounds.excluded)
        .map_err(|error| Failure::Usage(format!("--events: {error}")))?;

    let run = LoggedRun::guided(scenario, &guided);
    let report = GuidedReport::new(&guided, &run);
    console.emit_with_footer(&report, Some(scenario.seed), None)?;

    let picture = SpaceTime::new(scenario, &run.facts, &run.log);
    let verdict = report.verdict();
    let is_broken = guided.violation.is_some();
    diagram.write(console, Some(if is_broken { picture.with_verdict(&verdict) } else { picture }))?;
    if is_broken { Err(Failure::Finding(format!("found: {verdict}"))) } else { Ok(()) }
}

/// Returns the bounds of the search: the scenario's, unless the command line overrides them.
fn search_bounds(scenario: &Scenario, args: &ExploreArgs) -> ExplorationBounds {
    let mut bounds = ExplorationBounds::of(scenario);
    let faults = &mut bounds.faults;
    for (fault, given) in [
        (&mut faults.wrong_replies, args.wrong),
        (&mut faults.crashes, args.crashes),
        (&mut faults.forgotten_claims, args.forgotten),
        (&mut faults.lost_messages, args.lost),
        (&mut faults.early_time_outs, args.time_outs),
    ] {
        *fault = given.unwrap_or(*fault);
    }

    bounds.states = args.states as usize;
    bounds.memory = args.memory;
    if let Some(property) = args.property {
        bounds.excluded = vec![property];
    }
    bounds
}

/// Fails if the search found a violation (exit code 1) or stopped at a limit (exit code 4). In the second case, it also
/// suggests a smaller scenario.
fn exit_status(console: &Console, file: &ScenarioFile, exploration: &Exploration, answer: &str) -> CommandResult {
    if exploration.violation.is_some() {
        return Err(Failure::Finding(format!("found: {answer}")));
    }
    let hit_limit = exploration.bound.is_some();
    if !hit_limit {
        return Ok(());
    }
    let reduced_settings = FEW_TASKS.iter().find_map(|tasks| {
        let fewer_tasks = task_count_setting(file, tasks)?;
        complete_explorable_settings(file, tasks, vec![fewer_tasks])
    });
    suggest_reduced_version(console, reduced_settings);
    Err(Failure::Inconclusive(format!("{answer}: raise --states and --memory, or explore a smaller scenario")))
}

/// Prints advice on how to change a scenario that can't be explored, and returns the error.
fn refusal_error(console: &Console, file: &ScenarioFile, args: &ExploreArgs, refusals: Vec<UncoveredKey>) -> Failure {
    let reduced_settings = FEW_TASKS.iter().find_map(|tasks| complete_explorable_settings(file, tasks, Vec::new()));
    suggest_reduced_version(console, reduced_settings);
    let mut problems = Problems::default();
    for UncoveredKey { path, value, expected, .. } in refusals {
        let line = file.root().get(path).map_or(0, |node| node.line);
        let message = format!("{value} can't be explored");
        problems.push(Problem::new("exploration", &args.scenario.scenario, line, path, message, &expected));
    }
    Failure::Problems(problems)
}

/// Prints the command that explores the scenario with `settings`, if there are any, and names small examples.
fn suggest_reduced_version(console: &Console, settings: Option<Vec<Setting>>) {
    if console.format == Format::Json {
        return;
    }
    if let Some(settings) = settings.filter(|settings| !settings.is_empty()) {
        let settings: String = settings.iter().map(set_option).collect();
        console.note(&format!("to explore a reduced version: {}{settings}", command()));
    }
    console.note("small built-in examples: brooks explore lost-update, brooks explore forgotten-claim");
}

/// Formats a setting for appending to a command line.
fn set_option((path, value): &Setting) -> String {
    format!(" --set {}", shell_word(&format!("{path}={value}")))
}

/// Adds to `settings` until the scenario is explorable, and returns them all. Returns `None` if that fails. `tasks` is
/// the number of tasks to fall back to where no other setting helps.
fn complete_explorable_settings(file: &ScenarioFile, tasks: &str, mut settings: Vec<Setting>) -> Option<Vec<Setting>> {
    // One setting can reveal the need for another, so repeat until none is needed, or until one fails to help.
    loop {
        let changed_file = file.with(&settings).ok()?;
        let scenario = changed_file.scenario().ok()?;

        let mut needed = Vec::new();
        for key in explorer::refusals(&scenario) {
            let setting = setting_for_uncovered_key(&key).or_else(|| task_count_setting(file, tasks))?;
            needed.push(setting);
        }
        if needed.is_empty() && has_random_decisions(&scenario) {
            needed.push(deterministic_pick_setting(&changed_file));
        }
        if needed.is_empty() {
            return Some(settings);
        }

        for setting in needed {
            if settings.contains(&setting) {
                return None;
            }
            settings.push(setting);
        }
    }
}

/// Returns the setting that makes this key explorable, or `None` if it depends on the rest of the scenario.
fn setting_for_uncovered_key(key: &UncoveredKey) -> Option<Setting> {
    Some((key.path.to_owned(), key.setting?.to_owned()))
}

/// Returns true if the decisions in the first states are random.
fn has_random_decisions(scenario: &Scenario) -> bool {
    let bounds = ExplorationBounds { states: SHORT_SEARCH_STATES, ..ExplorationBounds::of(scenario) };
    explorer::explore(scenario, &bounds, &mut |_| {}) == Err(Unexplorable::RandomDecisions)
}

/// Returns the setting with which the architecture takes the first task instead of a random one. If the scenario has no
/// `pick: random` to change, the setting switches to the architecture `self_claim`.
fn deterministic_pick_setting(file: &ScenarioFile) -> Setting {
    let architectures = file.root().key("architecture").map_or(&[][..], Node::entries);
    let with_random_pick =
        architectures.iter().find(|(_, node)| node.key("pick").and_then(Node::text) == Some("random"));
    match with_random_pick {
        Some((name, _)) => (format!("architecture.{}.pick", name.name), "first".to_owned()),
        None => ("architecture".to_owned(), "self_claim".to_owned()),
    }
}

/// Returns the setting that gives a generated workload this number of tasks, or `None` if it is not generated.
fn task_count_setting(file: &ScenarioFile, tasks: &str) -> Option<Setting> {
    let (kind, _) = file.root().key("workload")?.entries().iter().find(|(_, node)| node.key("tasks").is_some())?;
    Some((format!("workload.{}.tasks", kind.name), tasks.to_owned()))
}
