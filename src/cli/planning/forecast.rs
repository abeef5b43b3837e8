//! `brooks forecast`: recommends a team size for a plan of tasks, and predicts the time and the cost.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use clap::{Args, Parser};
use serde_json::Value;

use crate::architecture::Registry;
use crate::cli::args::{Global, PageArgs};
use crate::cli::claim::saved_scenario::SealedScenario;
use crate::cli::input::prices;
use crate::cli::input::{self, Input, InputKind, PlanFlags};
use crate::cli::planning::git_history;
use crate::cli::recordings::calibrate::sessions;
use crate::cli::terminal::console::{CommandResult, Console, Failure, repeat, shell_os_word};
use crate::cli::threads::on_threads;
use crate::commands::Job;
use crate::experiment::advice::AdviceGoal;
use crate::experiment::{doubts, optimal};
use crate::plan::{self, FinishedTasks, Plan};
use crate::prediction::forecast::Forecast;
use crate::problem::{Note, Problems, quantity};
use crate::report::document::Report;
use crate::report::forecast::ForecastReport;
use crate::report::wording::assumptions::assumed_notes;
use crate::report::{self, forecast as render};
use crate::scenario::{MAX_BYTES, MinuteLimits, PlanSettings, PriceFile, Quota, ScenarioFile, SharedFiles};
use crate::trace::import::decompress::{MAX_UNPACKED_BYTES, unpacked};

#[derive(Debug, Args)]
pub(in crate::cli) struct ForecastArgs {
    /// A plan is a file or a folder (Markdown checklist, Beads, Task Master, CSV, JSON, ..); `-` reads stdin
    /// [default: the plan in the current project]
    plan: Option<String>,
    #[command(flatten)]
    flags: PlanFlags,
    /// Mean time for one agent to do a task that has no size in the plan: 10m [default: by the plan's format]
    #[arg(long, value_name = "TIME", value_parser = positive_duration)]
    task_time: Option<f64>,
    /// Learn task size, speed and token use from these agent logs (files or folders)
    #[arg(long, value_name = "PATH", num_args = 1..)]
    sessions: Vec<PathBuf>,
    /// Where the logs of --sessions have their fields, or a file that says so (docs/how-to/calls.md)
    #[arg(long, value_name = "FIELD=COLUMN,..", requires = "sessions")]
    columns: Option<String>,
    /// Size tasks from earlier ones: a table with the columns id, time and optionally finished
    #[arg(long, value_name = "FILE", conflicts_with = "task_time")]
    history: Option<PathBuf>,
    /// Estimate merge conflicts, and the pace of ticked tasks, from the history of this git repository
    #[arg(long, value_name = "DIR")]
    repo: Option<PathBuf>,
    /// Model whose prices apply [default: the one in --sessions, or claude-sonnet-5]
    #[arg(long, value_name = "NAME")]
    model: Option<String>,
    /// Prices to add to the built-in ones: YAML, LiteLLM or models.dev
    #[arg(long, value_name = "FILE")]
    prices: Option<PathBuf>,
    /// Limits for the whole team: requests=50,input=450k,output=90k a minute; tokens=2M,cached if cache reads count; also
    /// 5/s, tokens=50M/day and concurrent=8
    #[arg(long, value_name = "LIMITS")]
    rate_limit: Option<MinuteLimits>,
    /// Subscription window and its size at API prices, repeatable: 5h=40usd, or 5h=40usd,used=25%,resets=2h
    #[arg(long, value_name = "WINDOW")]
    quota: Vec<Quota>,
    /// Time that a person needs to review each task: 5m
    #[arg(long, value_name = "TIME", value_parser = quantity::duration)]
    review: Option<f64>,
    /// People who review [default: 1]
    #[arg(long, value_name = "N", requires = "review", value_parser = clap::value_parser!(u32).range(1..=1024))]
    reviewers: Option<u32>,
    /// Time of the tests at each merge; merges are tested one at a time: 10m
    #[arg(long, value_name = "TIME", value_parser = quantity::duration)]
    ci: Option<f64>,
    /// Share of attempts that are wrong and have to be redone: 20%
    #[arg(long, value_name = "SHARE", value_parser = error_rate)]
    error_rate: Option<f64>,
    /// What tasks edit in a file that they share: same-lines or separate [default: by their overlap]
    #[arg(long, value_name = "HOW")]
    shared_files: Option<SharedFiles>,
    /// Set a scenario key, repeatable: --set teamwork.dispatch=30s
    #[arg(long, value_name = "PATH=VALUE", value_parser = key_and_value)]
    set: Vec<(String, String)>,
    /// Recommend the cheapest team that finishes within this time in 9 of 10 jobs: 2h
    #[arg(long, value_name = "TIME", value_parser = positive_duration)]
    deadline: Option<f64>,
    /// Recommend only teams whose mean cost is within this amount: 40usd
    #[arg(long, value_name = "MONEY", value_parser = quantity::money)]
    budget: Option<f64>,
    /// Recommend the team with the lowest total cost, valuing time at this rate: 60usd/h
    #[arg(long, value_name = "RATE", value_parser = quantity::money_per_hour)]
    value_of_time: Option<f64>,
    /// Largest team to try, including the lead [default: 16]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    max_agents: Option<u32>,
    /// Simulated jobs per team [default: 200, down to 64 for long plans]
    #[arg(short, long, value_name = "N", value_parser = clap::value_parser!(u64).range(10..=100_000))]
    reps: Option<u64>,
    /// Threads [default: one per core]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,
    #[command(flatten)]
    page: PageArgs,
    /// Save the forecast's scenario to a file, for use with other commands
    #[arg(long, value_name = "FILE.yaml", value_parser = yaml_path)]
    save: Option<PathBuf>,
    /// Write the order of the tasks as Markdown, to hand to a lead agent
    #[arg(long, value_name = "FILE.md")]
    schedule: Option<PathBuf>,
}

impl ForecastArgs {
    /// Returns the settings that apply to a plan and to a scenario alike.
    fn shared_settings(&self) -> PlanSettings {
        let mut settings = PlanSettings::default();
        settings.review_seconds = self.review;
        settings.reviewers = self.reviewers;
        settings.ci_seconds = self.ci;
        settings.error_rate = self.error_rate;
        settings.quotas.clone_from(&self.quota);
        settings.overrides.clone_from(&self.set);
        settings
    }
}

fn error_rate(text: &str) -> Result<f64, String> {
    let rate = quantity::fraction(text)?;
    if rate < 1.0 { Ok(rate) } else { Err("expected a share below 100%".to_owned()) }
}

fn key_and_value(text: &str) -> Result<(String, String), String> {
    let (path, value) = text.split_once('=').ok_or("expected PATH=VALUE, such as teamwork.dispatch=30s")?;
    Ok((path.trim().to_owned(), value.to_owned()))
}

fn positive_duration(text: &str) -> Result<f64, String> {
    let seconds = quantity::duration(text)?;
    if seconds > 0.0 { Ok(seconds) } else { Err("expected a time above 0".to_owned()) }
}

fn is_yaml(path: &str) -> bool {
    Path::new(path).extension().is_some_and(|extension| extension == "yaml" || extension == "yml")
}

fn yaml_path(text: &str) -> Result<PathBuf, String> {
    if is_yaml(text) { Ok(text.into()) } else { Err("expected a file name ending in .yaml".to_owned()) }
}

pub(in crate::cli) fn forecast(console: &Console, args: &ForecastArgs) -> CommandResult {
    let stdin = if args.plan.as_deref() == Some("-") { Some(input::stdin()?) } else { None };
    let forecast = make_forecast(console, args, stdin.as_deref().map(|bytes| ("stdin", bytes)))?;
    let seed = forecast.scenario().seed();
    console.emit(&ForecastReport { forecast: &forecast, command: &repeat(seed) }, None)?;
    if console.has_notes_beside_csv() {
        for assumption in forecast.assumptions() {
            console.print_note(&Note::new("assumed", format!("Assumed: {assumption}")));
        }

        for note in assumed_notes(forecast.assumed_defaults().unwrap_or_default()) {
            console.print_note(&note);
        }
    }
    console.verbose(report::footer(seed, &repeat(seed)).trim_end());
    write_files(console, args, &forecast, &repeat(seed))?;
    check_limits_met(&forecast)
}

/// Fails as `brooks optimal` does if no team meets the deadline and the budget.
fn check_limits_met(forecast: &Forecast) -> CommandResult {
    match render::missed_limits(forecast) {
        Some(limits) => Err(Failure::Finding(format!("no team meets {limits}"))),
        None => Ok(()),
    }
}

/// Runs `brooks forecast` with these arguments without printing, for language bindings. `text` is the content of a plan
/// that is not in a file. Returns the JSON document, with the terminal output under `text`.
///
/// # Errors
///
/// Invalid arguments, with the code `usage`; unreadable or unwritable files, with `io`; or the problems of the plan.
pub fn forecast_with(arguments: &[OsString], text: Option<&[u8]>) -> Result<Value, Problems> {
    #[derive(Parser)]
    #[command(no_binary_name = true)]
    struct Call {
        #[command(flatten)]
        global: Global,
        #[command(flatten)]
        args: ForecastArgs,
    }

    let call = Call::try_parse_from(arguments).map_err(|error| {
        let message = error.to_string();
        let first = message.lines().next().unwrap_or_default().trim_start_matches("error: ");
        Failure::Usage(first.to_owned()).into_problems("forecast")
    })?;

    let console = Console::new(&Global { quiet: true, ..call.global });
    let words: Vec<String> = arguments.iter().map(|word| shell_os_word(word)).collect();
    let command = format!("brooks forecast {}", words.join(" "));
    let threads = call.args.threads.map(usize::from);
    on_threads(threads, || forecast_document(&console, &call.args, text, &command))
        .map_err(|failure| failure.into_problems("forecast"))
}

/// Makes the forecast, writes the requested files, and builds the document that [`forecast_with`] returns.
fn forecast_document(
    console: &Console,
    args: &ForecastArgs,
    text: Option<&[u8]>,
    command: &str,
) -> Result<Value, Failure> {
    let forecast = crate::cli::input::regular_file::scoped(|| {
        let forecast = make_forecast(console, args, text.map(|bytes| ("<text>", bytes)))?;
        write_files(console, args, &forecast, command).map(|()| forecast)
    })?;

    let mut document = ForecastReport { forecast: &forecast, command }.json();
    document["text"] = render::to_text(&forecast, false, false).into();
    Ok(report::document::notes::add_to_json(document, &console.notes()))
}

/// Reads the input and makes the forecast. `text` is the name and content of an input that is not a file, such as stdin.
fn make_forecast(console: &Console, args: &ForecastArgs, text: Option<(&str, &[u8])>) -> Result<Forecast, Failure> {
    let mut goal = AdviceGoal::default();
    goal.deadline = args.deadline;
    goal.budget = args.budget;
    goal.value_of_hour = args.value_of_time;
    let files = input::files(PathBuf::new(), "");

    let source = match text {
        Some((name, bytes)) => parse_source(name, bytes, args)?,
        None => open_source(args, &*files)?,
    };
    match source {
        Source::Plan(plan) => {
            let is_from_file = text.is_none();
            if is_from_file && args.plan.as_deref() != Some(plan.path()) {
                console.note(&format!("reading {}", plan.path()));
            }
            input::print_warnings(console, &plan);

            let mut settings = plan_settings(args, console.seed)?;
            add_finished_tasks(&mut settings, args, &plan, is_from_file, &*files)?;
            forecast_plan(console, args, &plan, &mut settings, goal)
        }
        Source::Scenario(file) => forecast_scenario(console, args, &file, goal),
    }
}

/// Adds the finished tasks that show the pace of the work. They come from `--history`, or else from the commits that
/// ticked them in the plan's file.
fn add_finished_tasks(
    settings: &mut PlanSettings,
    args: &ForecastArgs,
    plan: &Plan,
    is_from_file: bool,
    read: plan::ReadFile<'_>,
) -> CommandResult {
    let plan_records_times = plan.pace.is_some();
    if let Some(path) = &args.history {
        settings.finished = Some(read_history(path, read)?);
    } else if let Some(repo) = &args.repo
        && is_from_file
        && !plan_records_times
    {
        settings.finished = git_history::ticked_tasks(repo, plan);
    }
    Ok(())
}

/// Makes the forecast of a plan, after calibrating `settings` on the logs of `--sessions` if there are any.
fn forecast_plan(
    console: &Console,
    args: &ForecastArgs,
    plan: &Plan,
    settings: &mut PlanSettings,
    goal: AdviceGoal,
) -> Result<Forecast, Failure> {
    let calibration_assumption =
        if args.sessions.is_empty() { None } else { Some(calibrate_on_sessions(console, args, settings)?) };
    let mut forecast = Forecast::new(plan, settings, goal)?;
    if let Some(assumption) = calibration_assumption {
        forecast.assume(assumption);
    }
    Ok(forecast)
}

/// What a forecast is made from.
enum Source {
    Plan(Box<Plan>),
    Scenario(Box<ScenarioFile>),
}

/// Parses an input that is not a file, as a plan if it looks like one, and otherwise as a scenario.
fn parse_source(name: &str, bytes: &[u8], args: &ForecastArgs) -> Result<Source, Failure> {
    let options = args.flags.options();
    if plan::is_plan(name, bytes) {
        return Ok(Source::Plan(Box::new(Plan::parse(name, bytes, options)?)));
    }
    let files = input::files(PathBuf::new(), "");
    let file = ScenarioFile::parse_as(name, bytes, &files, Registry::default(), options)?;
    Ok(Source::Scenario(Box::new(file)))
}

/// Opens the plan or scenario that the arguments name, or else the plan of the current project.
fn open_source(args: &ForecastArgs, read: plan::ReadFile<'_>) -> Result<Source, Failure> {
    let options = args.flags.options();
    let Some(path) = args.plan.as_deref() else {
        let plan = Plan::open(&find_project_folder(read), read, options)?;
        return Ok(Source::Plan(Box::new(plan)));
    };

    match InputKind::of(path) {
        InputKind::Scenario | InputKind::Timings => Ok(Source::Scenario(Box::new(Input::open(path, options)?.file))),
        InputKind::Recording => {
            Err(Failure::Usage(format!("{path} is a recording, not a plan; brooks sweep advises on it")))
        }
        _ => {
            let plan = Plan::open(path, &|name| unpacked(read(name)?, MAX_UNPACKED_BYTES), options);
            // A table may hold sampled answers instead of tasks, and a folder may hold the recordings of a workflow.
            // Neither describes a team. Opening the path again as a general input gives a specific error for them.
            let may_be_table = Path::new(path).extension().is_some_and(|extension| extension != "md");
            if (may_be_table || plan.is_err())
                && let Ok(input) = Input::open(path, options)
            {
                input.job(input.file.clone()).refuse_unless_teams("forecast")?;
            }
            Ok(Source::Plan(Box::new(plan?)))
        }
    }
}

/// Returns the settings for the forecast of a plan. Reads the file of `--prices` and the history of `--repo`.
fn plan_settings(args: &ForecastArgs, seed: Option<u64>) -> Result<PlanSettings, Failure> {
    let mut settings = args.shared_settings();
    settings.task_seconds = args.task_time;
    settings.model.clone_from(&args.model);
    if let Some(path) = &args.prices {
        settings.prices = Some(prices::table(Some(path))?.into_owned());
    }
    settings.history = args.repo.as_deref().map(git_history::read).transpose()?;
    settings.rate_limit.clone_from(&args.rate_limit);
    settings.max_agents = args.max_agents;
    settings.replications = args.reps;
    settings.seed = seed;
    settings.shared_files = args.shared_files;
    Ok(settings)
}

fn read_history(path: &Path, read: plan::ReadFile<'_>) -> Result<FinishedTasks, Failure> {
    let name = path.to_string_lossy();
    let hint = if path.is_dir() { "; expected a table of tasks. For a folder of logs, use --sessions" } else { "" };
    let bytes = read(&name).map_err(|why| Failure::Usage(format!("--history {name}: {why}{hint}")))?;
    Ok(FinishedTasks::parse(&name, &bytes)?)
}

/// Returns the nearest folder that has a plan, from the current one up to the root of its git repository. Returns `.`
/// if none of them has a plan.
fn find_project_folder(read: plan::ReadFile<'_>) -> String {
    let here = std::env::current_dir().unwrap_or_default();
    let levels_to_root = here.ancestors().position(|folder| folder.join(".git").exists()).unwrap_or(0);
    for levels_up in 0..=levels_to_root {
        let folder = if levels_up == 0 { ".".to_owned() } else { vec![".."; levels_up].join("/") };
        if !plan::discover(&folder, read).is_empty() {
            return folder;
        }
    }
    ".".to_owned()
}

/// Calibrates the agent on the user's logs. Returns the assumption that describes the result.
fn calibrate_on_sessions(
    console: &Console,
    args: &ForecastArgs,
    settings: &mut PlanSettings,
) -> Result<String, Failure> {
    let prices = settings.prices.as_ref().unwrap_or_else(|| PriceFile::built_in());
    let learned = sessions::learn(console, &args.sessions, args.columns.clone(), prices)?;
    for note in learned.notes() {
        console.note(note);
    }
    learned.apply_to(settings).map_err(Failure::Finding)
}

fn forecast_scenario(
    console: &Console,
    args: &ForecastArgs,
    file: &ScenarioFile,
    goal: AdviceGoal,
) -> Result<Forecast, Failure> {
    Job::from(file.clone()).refuse_unless_teams("forecast")?;
    if args.deadline.is_some() && optimal::is_stream(file) {
        console.note(doubts::of_stream_deadline().text());
    }

    let plan_only_options = [
        ("--task-time", args.task_time.is_some()),
        ("--sessions", !args.sessions.is_empty()),
        ("--history", args.history.is_some()),
        ("--shared-files", args.shared_files.is_some()),
        ("--repo", args.repo.is_some()),
        ("--model", args.model.is_some()),
        ("--prices", args.prices.is_some()),
        ("--rate-limit", args.rate_limit.is_some()),
        ("--max-agents", args.max_agents.is_some()),
        ("--save", args.save.is_some()),
    ];
    if let Some((option, _)) = plan_only_options.iter().find(|(_, is_given)| *is_given) {
        return Err(Failure::Usage(format!(
            "{option} applies to a plan; \"{}\" is a scenario, so edit its keys",
            file.name()
        )));
    }

    if let Some(plan) = file.plan() {
        input::print_warnings(console, plan);
    }

    let mut overrides = Vec::new();
    if let Some(seed) = console.seed {
        overrides.push(("seed".to_owned(), seed.to_string()));
    }
    if let Some(replications) = args.reps {
        overrides.push(("replications".to_owned(), replications.to_string()));
    }
    let file = file.with(&overrides)?;

    Ok(Forecast::of_scenario_with(file, &args.shared_settings(), goal)?)
}

fn write_files(console: &Console, args: &ForecastArgs, forecast: &Forecast, command: &str) -> CommandResult {
    if let Some(path) = &args.page.html {
        let footer = report::footer(forecast.scenario().seed(), command);
        console.write_html(path, render::page(forecast, &footer))?;
    }
    if let Some(path) = &args.schedule {
        console.write(path, render::to_schedule(forecast).as_bytes())?;
    }
    if let Some(path) = &args.save
        && let Some(yaml) = forecast.to_yaml()
    {
        let scenario = SealedScenario::new(&yaml, None);
        if scenario.bytes() > MAX_BYTES {
            return Err(Failure::Usage(format!(
                "--save: not written, because the scenario has {} bytes and at most {MAX_BYTES} can be read back; \
                 give the plan itself to the other commands, or name it as workload.file in a scenario",
                scenario.bytes()
            )));
        }
        scenario.write(console, path)?;
        let has_goal = args.deadline.is_some() || args.budget.is_some() || args.value_of_time.is_some();
        if has_goal {
            console.note("--deadline, --budget and --value-of-time are not saved; pass them again with the scenario");
        }
    }
    Ok(())
}
