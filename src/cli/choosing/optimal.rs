//! `brooks optimal`: searches for the best team, and reports the probability that the choice is right.

use crate::cli::args::ScenarioArgs;
use crate::cli::choosing::optimal_args::{Goal, OptimalArgs, unused_by_load_search, unused_by_response_search};
use crate::cli::input::idle_settings;
use crate::cli::input::job_flags::JobCommand;
use crate::cli::input::{self, Input};
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::cli::terminal::progress::Progress;
use crate::commands::limits::{self, Parser};
use crate::commands::{Job, Selected, SelectionEnd, Studies, TriedSizes};
use crate::engine::SECONDS_PER_HOUR;
use crate::experiment::measured::MeasuredScale;
use crate::experiment::mixed_teams;
use crate::experiment::optimal::{
    DeadlineOf, FIRST as MIN_SELECTION_RUNS, LEAST_PILOT as MIN_INITIAL_RUNS, MOST_TEAMS as MAX_TEAMS, Objective,
    OptimalProgress, OptimalQuestion, Pays, SweepRuns, is_stream,
};
use crate::experiment::requests::{ResponseGoal, ResponseSearch, SearchedSizes};
use crate::experiment::scenario_notes::AskedPoints;
use crate::experiment::variant::Variant;
use crate::problem::quantity::{duration, money_per_hour};
use crate::problem::{Note, plural};
use crate::scenario::{AUTO, ArrivalKind, Node, ScenarioFile, TEAM_SIZE};

/// Default maximum team size.
const DEFAULT_MAX_AGENTS: u32 = 8;

/// The lowest value that `--confidence` accepts.
const MIN_CONFIDENCE: f64 = 0.5;

pub(in crate::cli) fn optimal(console: &Console, args: &OptimalArgs) -> CommandResult {
    let is_load = args.objective == Goal::Load;
    let mut options = args.input_flags.options().asking(&args.scenario.set, None, args.between.as_deref());
    let not_for_pools = [
        (is_load, "--objective load"),
        (args.response_time.is_some(), "--response-time"),
        (args.mix.is_some(), "--mix"),
    ];
    options.asked.option = not_for_pools.into_iter().find_map(|(is_given, option)| is_given.then_some(option));
    let input = args.job_flags.open(JobCommand::OPTIMAL, &args.scenario.scenario, &options, &args.prices)?;
    let args = &with_default_architecture(console, &input, args)?;

    let file = input.scenario_among(console, &args.scenario, &args.architectures, args.between.as_deref())?;
    let job = input.job(file);
    // A pilot, which is a table of sampled answers, has no teams to choose from.
    job.refuse_pilot("optimal")?;

    // `--response-time` is validated for every objective, although the search for a load does not use it.
    let response_limit =
        args.response_time.as_deref().map(|text| parse_response_limit(job.scenario(), text)).transpose()?;
    if is_load {
        search_capacity(console, &input, args)
    } else if let Some(seconds) = response_limit
        && let Some(kind) = ResponseSearch::kind_of(job.scenario())
    {
        search_response_time(console, &input, &job, args, kind, seconds)
    } else {
        search_team(console, &input, &job, args, response_limit)
    }
}

/// Limits a job with `agents: auto` to its own architecture, unless the user or an axis names others.
fn with_default_architecture(console: &Console, input: &Input, args: &OptimalArgs) -> Result<OptimalArgs, Failure> {
    let mut args = args.clone();
    let sweeps_architectures = input.file.axes().iter().any(|axis| axis.path == "architecture");
    if input.file.has_auto_sizes() && !sweeps_architectures && args.architectures.is_empty() && args.between.is_none() {
        let team = input.scenario(console, &args.scenario)?.scenario()?;
        args.architectures.push(team.architecture_name);
    }
    Ok(args)
}

/// Searches for the best team, and prints the answer. `response_limit` is the value of `--response-time` in seconds.
fn search_team(
    console: &Console,
    input: &Input,
    job: &Job,
    args: &OptimalArgs,
    response_limit: Option<f64>,
) -> CommandResult {
    let file = job.scenario();
    let mut question = build_question(file, args)?;
    question.deadline = question.deadline.or(response_limit);
    let deadline_of = if response_limit.is_some() { DeadlineOf::Task } else { DeadlineOf::Run };
    let replications = args.reps.map_or(SweepRuns::Default(file.replications()), SweepRuns::Stated);
    let fixed_axes = input::fixed_axes(file, &question.variants, "team.agents");
    let sizes = match auto_grid(file, args)? {
        Some(grid) if !job.is_recording() && question.suits_search(file) => {
            let has_details = console.verbose || console.width == usize::MAX;
            let has_chart = args.svg.is_some() || args.page.html.is_some();
            TriedSizes::Searched { grid, lists_every_team: !console.is_prose() || has_details || has_chart }
        }
        _ => TriedSizes::Listed { is_by_option: args.scenario.agents.is_some() },
    };

    let progress = Progress::new(console, 0);
    let add_expected_runs = |runs| progress.expect(runs);
    let add_finished_runs = |runs| progress.add(runs);
    let callbacks = OptimalProgress { ahead: &add_expected_runs, done: &add_finished_runs };
    let Selected { answer, end, runs, unsearched_axes } =
        job.optimal(question, sizes, deadline_of, replications, fixed_axes, callbacks)?;
    let elapsed_s = progress.finish().as_secs_f64();
    console.verbose(&format!("{runs} runs in {elapsed_s:.2} s"));

    console.tell_later(unsearched_axes);
    if MeasuredScale::note(file).is_none() {
        console.tell_later(file.unused_measurements("brooks optimal"));
    }
    queue_scenario_notes(console, input, args);
    console.emit_answer(&answer, args.page.html.as_deref())?;
    if let Some(path) = &args.svg {
        match answer.study(Studies::PAGE).chart() {
            Some(picture) => console.write(path, picture.as_bytes())?,
            None => console.status("no chart written: no team completes"),
        }
    }

    check_team_chosen(end, args)
}

/// Searches for the fewest workers of a load, or agents of an endless stream, that answer within `seconds`.
fn search_response_time(
    console: &Console,
    input: &Input,
    job: &Job,
    args: &OptimalArgs,
    kind: ArrivalKind,
    seconds: f64,
) -> CommandResult {
    let file = job.scenario();
    if let Some(flag) = unused_by_response_search(args, kind) {
        let subject = if kind == ArrivalKind::Load { "a workflow" } else { "a stream without workload.stream.tasks" };
        return Err(Failure::Usage(format!("{flag} does not apply to --response-time for {subject}")));
    }

    let names_variants = !args.architectures.is_empty() || args.between.is_some();
    let sweeps_architectures = file.axes().iter().any(|axis| axis.path == "architecture");
    let mut variants = if names_variants || sweeps_architectures {
        candidate_variants(file, args, &[])?
    } else {
        input::variants(file, &[file.scenario()?.architecture_name], None)?
    };

    let names_sizes = args.scenario.agents.is_some() || args.max_agents.is_some();
    let mut sizes = if names_sizes { SearchedSizes::Listed(team_sizes(file, args)?) } else { SearchedSizes::Any };
    if kind == ArrivalKind::Load
        && let SearchedSizes::Listed(concurrencies) = std::mem::replace(&mut sizes, SearchedSizes::Any)
    {
        let [concurrency] = concurrencies[..] else {
            let message = "--agents: expected one concurrency; --response-time finds the number of workers itself";
            return Err(Failure::Usage(message.to_owned()));
        };
        for variant in &mut variants {
            variant.settings.push((TEAM_SIZE.to_owned(), concurrency.into()));
        }
    }
    let searched_key = if kind == ArrivalKind::Load { "workload.requests.slots" } else { TEAM_SIZE };
    let fixed_axes = input::fixed_axes(file, &variants, searched_key);

    let goal = ResponseGoal { seconds, share: args.on_time };
    let progress = Progress::open_ended(console);
    let add_runs = |runs| progress.add(runs);
    let (answer, end) = job.search_response_time(kind, goal, variants, &sizes, &add_runs)?;
    progress.finish();

    console.tell_later(fixed_axes.map(|text| Note::new("fixed-axes", text)));
    console.tell_later(file.unused_measurements("brooks optimal"));
    let question_for = |scenario_args: &ScenarioArgs| {
        let file = input.scenario_among(console, scenario_args, &args.architectures, args.between.as_deref())?;
        Ok(AskedPoints::of_file(&file))
    };
    console.tell_later(idle_settings::notes(&args.scenario, &question_for, None));
    console.emit_answer(&answer, args.page.html.as_deref())?;
    check_team_chosen(end, args)
}

/// Fails unless the search chose a team.
fn check_team_chosen(end: SelectionEnd, args: &OptimalArgs) -> CommandResult {
    match end {
        SelectionEnd::Chosen => Ok(()),
        SelectionEnd::NoTeamQualifies(why) => Err(Failure::Finding(why)),
        SelectionEnd::NoTeamQualifiesYet(why) => Err(Failure::Inconclusive(why)),
        SelectionEnd::RanOut => {
            let message = format!("--max-reps {}: too few runs for the confidence of the choice", args.max_reps);
            Err(Failure::Inconclusive(message))
        }
    }
}

/// Searches for the highest load that a workflow carries.
fn search_capacity(console: &Console, input: &Input, args: &OptimalArgs) -> CommandResult {
    if let Some(flag) = unused_by_load_search(args) {
        return Err(Failure::Usage(format!("{flag} does not apply to --objective load")));
    }
    let file = input.scenario(console, &args.scenario)?;
    let job = input.job(input::with_axes(file, &args.scenario.set, args.scenario.agents.as_deref(), None)?);
    if args.scenario.agents.is_some() && job.swept_sizes().len() > 1 {
        return Err(Failure::Usage("--agents: expected one concurrency with --objective load".to_owned()));
    }

    let deadline = parse_deadline(args)?;
    let (answer, is_found) = job.capacity(deadline)?;
    console.tell_later(job.scenario().unused_measurements("brooks optimal"));
    console.emit_answer(&answer, args.page.html.as_deref())?;
    if is_found { Ok(()) } else { Err(Failure::Finding(answer.headline().concat())) }
}

fn parse_deadline(args: &OptimalArgs) -> Result<Option<f64>, Failure> {
    let deadline = args.deadline.as_deref().map(limits::parse_deadline).transpose();
    deadline.map_err(|why| Failure::Usage(format!("--deadline {why}")))
}

fn parse_response_limit(file: &ScenarioFile, text: &str) -> Result<f64, Failure> {
    if !is_stream(file) && ResponseSearch::kind_of(file).is_none() {
        let message = "--response-time needs tasks that arrive over time (workload.stream) or a workflow under load \
                       (workload.requests); --deadline limits the time of a whole job, or of a single request";
        return Err(Failure::Usage(message.to_owned()));
    }
    parse_limit("--response-time", text, &duration, "45s or 2m")
}

/// Queues notes on which settings make no difference to any of the teams, and the other notes on the scenario.
fn queue_scenario_notes(console: &Console, input: &Input, args: &OptimalArgs) {
    let question_for = |scenario_args: &ScenarioArgs| {
        let file = input.scenario_among(console, scenario_args, &args.architectures, args.between.as_deref())?;
        let sizes = match auto_grid(&file, args)? {
            Some(grid) if args.mix.is_none() => grid,
            _ => team_sizes(&file, args)?,
        };
        let size_nodes: Vec<Node> = sizes.iter().map(|&size| size.into()).collect();
        Ok(AskedPoints::of_teams(&file, &candidate_variants(&file, args, &sizes)?, &size_nodes))
    };
    console.tell_later(idle_settings::notes(&args.scenario, &question_for, None));
}

/// Checks the arguments, and returns the teams, the objective and the limits of the search.
fn build_question(file: &ScenarioFile, args: &OptimalArgs) -> Result<OptimalQuestion, Failure> {
    if file.is_scaled() {
        let message = "the work of this scenario grows with the team (scaling: scaled), but brooks optimal compares teams on \
                       the same work; brooks sweep advises the team that does the most work per hour";
        return Err(Failure::Usage(message.to_owned()));
    }

    let sizes = team_sizes(file, args)?;
    let variants = candidate_variants(file, args, &sizes)?;
    // A mix already determines the size of its team.
    let teams = if args.mix.is_some() { variants.len() } else { sizes.len() * variants.len() };
    if teams > MAX_TEAMS && (args.mix.is_some() || !has_auto_sizes(file, args)) {
        return Err(Failure::Usage(format!(
            "{teams} teams ({}, {}); expected at most {MAX_TEAMS}: narrow them with --agents 1,2,4,8,16 or --architectures",
            plural(sizes.len(), "size"),
            plural(variants.len(), "architecture")
        )));
    }
    if args.confidence < MIN_CONFIDENCE {
        return Err(Failure::Usage("--confidence: expected at least 50%".to_owned()));
    }

    let has_prices = file.scenario()?.has_prices();
    let deadline = parse_deadline(args)?;
    let budget = args.budget.as_deref().map(|text| limits::parse_budget(text, has_prices)).transpose();
    let budget = budget.map_err(|why| Failure::Usage(format!("--budget {why}")))?;
    let pays = payoff_rule(args, has_prices)?;
    let initial_runs = initial_run_count(file, args)?;
    let has_price_of_time = matches!(pays, Pays::Worth(_));
    let objective = match args.objective {
        Goal::Time if has_price_of_time => Objective::CostWithTime,
        Goal::Time => Objective::Time,
        Goal::Cost => Objective::Cost,
        Goal::Quality => Objective::Quality,
        Goal::Load => unreachable!("`search_capacity` answers this objective"),
    };

    Ok(OptimalQuestion {
        objective,
        variants,
        sizes,
        indifference_zone: args.indifference,
        confidence: args.confidence,
        deadline,
        on_time: args.on_time,
        budget,
        pays,
        pilot: initial_runs,
        most: args.max_reps,
    })
}

/// Returns the variants of the scenario to search among. With `--mix`, each is expanded into the mixes of two profiles.
fn candidate_variants(file: &ScenarioFile, args: &OptimalArgs, sizes: &[u32]) -> Result<Vec<Variant>, Failure> {
    let variants = unmixed_variants(file, args)?;
    let Some(mix) = &args.mix else { return Ok(variants) };
    Ok(mixed_teams::mixes(&variants, sizes, parse_mix(mix)?)?)
}

fn unmixed_variants(file: &ScenarioFile, args: &OptimalArgs) -> Result<Vec<Variant>, Failure> {
    let has_no_selection = args.architectures.is_empty() && args.between.is_none();
    let variants = match file.axes().iter().find(|axis| axis.path == "architecture") {
        // If the scenario sweeps a single architecture, search only that one, rather than all architectures.
        Some(axis) if has_no_selection && axis.values.len() == 1 => {
            vec![Variant::of_architecture(axis.values[0].clone()).with_typed_settings(file)]
        }
        // Attempts give no times for the leads and messages of other architectures than the recorded one.
        None if has_no_selection && file.rates().is_some() => {
            input::variants(file, &[file.scenario()?.architecture_name], None)?
        }
        _ => input::variants(file, &args.architectures, args.between.as_deref())?,
    };
    Ok(variants)
}

/// Splits the value of `--mix` into the names of its two profiles.
fn parse_mix(mix: &str) -> Result<[&str; 2], Failure> {
    let profiles: Vec<&str> = mix.split(',').map(str::trim).collect();
    match profiles[..] {
        [first, second] if !first.is_empty() && !second.is_empty() => Ok([first, second]),
        _ => Err(Failure::Usage(format!("--mix {mix}: expected two profiles, such as strong,quick"))),
    }
}

/// Returns the rule that decides whether a larger team pays off. By default, it must be faster by the share
/// `--indifference`. With `--value-of-time`, it must be cheaper once every second is priced.
fn payoff_rule(args: &OptimalArgs, has_prices: bool) -> Result<Pays, Failure> {
    let Some(text) = &args.value_of_time else { return Ok(Pays::Share(args.indifference)) };
    if !has_prices {
        let message = "--value-of-time: the scenario has no prices; expected prices, such as --set prices.output=15";
        return Err(Failure::Usage(message.to_owned()));
    }
    let per_hour = parse_limit("--value-of-time", text, &money_per_hour, "60usd/h")?;
    Ok(Pays::Worth(per_hour / SECONDS_PER_HOUR))
}

/// Returns the number of initial runs that every team gets before the selection starts.
fn initial_run_count(file: &ScenarioFile, args: &OptimalArgs) -> Result<u64, Failure> {
    if args.reps.is_some_and(|reps| reps < MIN_INITIAL_RUNS) {
        let message = format!("--reps: expected at least {MIN_INITIAL_RUNS}, to estimate which teams complete");
        return Err(Failure::Usage(message));
    }
    let initial_runs = args.reps.unwrap_or_else(|| file.replications().max(MIN_INITIAL_RUNS));
    let min_total_runs = initial_runs + MIN_SELECTION_RUNS;
    if args.max_reps < min_total_runs {
        let message = format!(
            "--max-reps {}: expected at least {min_total_runs}, {initial_runs} before the choice and \
         {MIN_SELECTION_RUNS} for it",
            args.max_reps
        );
        return Err(Failure::Usage(message));
    }
    Ok(initial_runs)
}

fn has_auto_sizes(file: &ScenarioFile, args: &OptimalArgs) -> bool {
    match args.scenario.agents.as_deref() {
        Some(sizes) => sizes == AUTO,
        None => args.max_agents.is_none() && file.has_auto_sizes(),
    }
}

/// Returns the sizes from which a search starts, unless the sizes are stated.
fn auto_grid(file: &ScenarioFile, args: &OptimalArgs) -> Result<Option<Vec<u32>>, Failure> {
    if !has_auto_sizes(file, args) {
        return Ok(None);
    }
    let variants = unmixed_variants(file, args)?;
    let teams: Vec<_> = variants.iter().map(Variant::point).collect();
    Ok(Some(file.size_grid_among(&teams)))
}

/// Returns the distinct team sizes in ascending order.
fn team_sizes(file: &ScenarioFile, args: &OptimalArgs) -> Result<Vec<u32>, Failure> {
    let mut sizes = if let Some(largest) = auto_grid(file, args)?.and_then(|mut grid| grid.pop()) {
        (1..=largest).collect()
    } else if let Some(agents) = &args.scenario.agents {
        let swept = input::with_axis(file, "--agents", "agents", agents)?;
        sizes_on_axis(&swept)
            .ok_or_else(|| Failure::Usage(format!("--agents {agents}: expected team sizes, such as 1..8 or 1,2,4")))?
    } else if let Some(max_agents) = args.max_agents {
        (1..=max_agents).collect()
    } else {
        sizes_on_axis(file).unwrap_or_else(|| (1..=DEFAULT_MAX_AGENTS).collect())
    };
    sizes.sort_unstable();
    sizes.dedup();
    Ok(sizes)
}

fn sizes_on_axis(file: &ScenarioFile) -> Option<Vec<u32>> {
    let axis = file.axes().iter().find(|axis| axis.label == "agents")?;
    axis.values.iter().map(|value| u32::try_from(value.whole()?).ok()).collect()
}

fn parse_limit(flag: &str, text: &str, parse: Parser<'_>, example: &str) -> Result<f64, Failure> {
    limits::parse_limit(text, parse, example).map_err(|why| Failure::Usage(format!("{flag} {why}")))
}
