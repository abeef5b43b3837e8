//! `brooks sweep --find crossover`: the axis values at which one architecture overtakes another.

use std::path::Path;

use crate::cli::args::ScenarioArgs;
use crate::cli::input::idle_settings;
use crate::cli::input::{self, Input};
use crate::cli::scaling::sweep::args::SweepArgs;
use crate::cli::scaling::sweep::sensitivity::metric;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::cli::terminal::interrupt;
use crate::cli::terminal::progress::Progress;
use crate::experiment::assumptions::StudiedTeams;
use crate::experiment::crossover::{CrossoverQuestion, Crossovers, crossover as find};
use crate::experiment::result::is_agents;
use crate::experiment::scenario_notes::AskedPoints;
use crate::experiment::variant::{self, Variant};
use crate::problem::{Note, quantity};
use crate::report;
use crate::report::document::TableReport;
use crate::scaling::precision::LEAST as MIN_REPLICATIONS;
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE, given_by};

/// The ends of a search range must be smaller than this in magnitude.
const MAX_END: f64 = 1e15;

pub(super) fn crossover(console: &Console, args: &SweepArgs, input: &Input, file: &ScenarioFile) -> CommandResult {
    let question = build_question(args, file)?;
    let file = with_team_size(args, file, &question)?;

    interrupt::listen();
    let progress = Progress::open_ended(console);
    let on_runs_finished = |runs: u64| progress.add(runs);
    let range_option = if args.questions.along.is_some() { "--along" } else { "--agents" };
    let crossovers = find(&file, question, &on_runs_finished, &interrupt::is_requested)
        .map_err(|problems| given_by(range_option, None, problems))?;
    let elapsed_s = progress.finish().as_secs_f64();
    let Some(answer) = crossovers else {
        return Err(Failure::Interrupted("interrupted; a crossover search keeps no partial result".to_owned()));
    };

    console.verbose(&format!("{} runs in {elapsed_s:.2} s", answer.runs()));
    console.tell_later(scenario_notes(console, args, input, &answer));
    print(console, &file, &answer, args.page.html.as_deref())?;
    // The search found no crossing, but it could not tell the winner at some values.
    let is_undecided = report::sweeps::crossover::is_open(&answer);
    if is_undecided {
        return Err(Failure::Inconclusive(report::sweeps::crossover::why_open(&answer)));
    }
    Ok(())
}

/// Applies `--agents`, unless it gives the range of the search.
fn with_team_size(args: &SweepArgs, file: &ScenarioFile, asked: &CrossoverQuestion) -> Result<ScenarioFile, Failure> {
    match &args.scenario.agents {
        Some(agents) if !is_agents(&asked.path) => {
            let settings = [(TEAM_SIZE.to_owned(), agents.clone())];
            Ok(file.with(&settings).map_err(|problems| given_by("--agents", None, problems))?)
        }
        _ => Ok(file.clone()),
    }
}

/// Returns the notes on the scenario and on the command line's settings, for the points that the search visited.
fn scenario_notes(console: &Console, args: &SweepArgs, input: &Input, answer: &Crossovers) -> Vec<Note> {
    // `ask` builds the same question for any settings, so that settings without an effect can be found.
    let ask = |given: &ScenarioArgs| {
        let file = input.scenario_under(console, given, args.sweep_options())?;
        let asked = build_question(args, &file)?;
        Ok(AskedPoints::of_crossovers(&with_team_size(args, &file, &asked)?, &asked.between, answer))
    };
    idle_settings::notes(&args.scenario, &ask, None)
}

/// Validates the command line's options and builds the question for the search.
fn build_question(args: &SweepArgs, file: &ScenarioFile) -> Result<CrossoverQuestion, Failure> {
    let options = &args.questions;
    let between = parse_between(options.between.as_deref().unwrap_or_default(), file)?;

    if args.max_reps < MIN_REPLICATIONS {
        return Err(Failure::Usage(format!("--max-reps {}: expected at least {MIN_REPLICATIONS}", args.max_reps)));
    }
    if options.of == "speedup" {
        return Err(Failure::Usage(
            "--of speedup: a crossover compares two teams directly; expected --of makespan_s".to_owned(),
        ));
    }

    let SearchRange { path, low, high } = search_range(args, file)?;
    let compared_metric = metric(&options.of, file)?;
    Ok(CrossoverQuestion { between, path, low, high, of: compared_metric, scan: options.scan, most: args.max_reps })
}

/// Resolves the value of `--between` to the two variants to compare.
fn parse_between(names: &str, file: &ScenarioFile) -> Result<[Variant; 2], Failure> {
    let variants = match <[Variant; 2]>::try_from(input::variants(file, &[], Some(names))?) {
        Ok(pair) => return Ok(pair),
        Err(variants) => variants,
    };

    // One name can match several values of an axis. If so, list them.
    let count = variants.len();
    let explanation = if count > variant::split(names).len() {
        let labels = variants.iter().map(|variant| variant.label.as_str()).collect::<Vec<_>>().join(", ");
        format!(" matches {count} values of the scenario's axis: {labels}")
    } else {
        String::new()
    };
    let expected = "expected two architectures, such as self_claim,preassigned, or two settings, such as consistency=lock,consistency=optimistic";
    Err(Failure::Usage(format!("--between {names}{explanation}; {expected}")))
}

/// The end of the error messages about a range.
const EXPECTED_RANGE: &str = "expected PATH=LOW..HIGH, such as team.agents=1..64 or team.profile.error_rate=0..0.5";

/// The scenario key that the search varies, and the ends of its range.
struct SearchRange {
    path: String,
    low: f64,
    high: f64,
}

/// A range that has not been validated yet.
struct RangeText<'a> {
    /// The argument to blame in an error, such as `--agents 1..8`.
    argument: String,
    path: &'a str,
    /// The text `LOW..HIGH`.
    ends: String,
}

/// Returns the range of `--along`. Without that option, the search varies the team size over the range of `--agents`,
/// or else over the range of the scenario's sweep.
fn requested_range<'a>(args: &'a SweepArgs, file: &ScenarioFile) -> Result<RangeText<'a>, Failure> {
    if let Some(along) = &args.questions.along {
        let Some((path, ends)) = along.split_once('=') else {
            return Err(Failure::Usage(format!("--along {along}: {EXPECTED_RANGE}")));
        };
        return Ok(RangeText { argument: format!("--along {along}"), path: path.trim(), ends: ends.to_owned() });
    }
    if let Some(agents) = &args.scenario.agents {
        return Ok(RangeText { argument: format!("--agents {agents}"), path: "team.agents", ends: agents.clone() });
    }

    let Some((low, high)) = team_size_range(file) else {
        return Err(Failure::Usage(format!("--along: {EXPECTED_RANGE}")));
    };
    // The scenario's range becomes text too, so that it passes the same checks as a range that the user typed.
    Ok(RangeText { argument: "--along".to_owned(), path: "team.agents", ends: format!("{low}..{high}") })
}

/// Returns the validated range of the search.
fn search_range(args: &SweepArgs, file: &ScenarioFile) -> Result<SearchRange, Failure> {
    let RangeText { argument, path, ends } = requested_range(args, file)?;
    let Some((low, high)) = parse_range(&ends) else {
        return Err(Failure::Usage(format!("{argument}: {EXPECTED_RANGE}")));
    };

    let path = file.full_path(if is_agents(path) { "team.agents" } else { path });
    // A parameter of an architecture can be varied, but the choice of the architecture cannot.
    let is_architecture_itself = path.starts_with("architecture") && !path.contains('.');
    if is_architecture_itself {
        return Err(Failure::Usage(format!("{argument}: the architectures belong to --between; {EXPECTED_RANGE}")));
    }
    if path == "team.agents" && args.questions.along.is_some() && args.scenario.agents.is_some() {
        return Err(Failure::Usage("--agents and --along team.agents: expected one of them".to_owned()));
    }
    Ok(SearchRange { path, low, high })
}

/// Returns the smallest and the largest team size that the scenario sweeps over.
fn team_size_range(file: &ScenarioFile) -> Option<(i128, i128)> {
    let axis = file.axes().iter().find(|axis| is_agents(&axis.path))?;
    // The range of automatic sizes ends at their last doubling.
    let is_auto = file.has_auto_sizes();
    let sizes =
        axis.values.iter().filter_map(Node::whole).filter(|size| !is_auto || size.unsigned_abs().is_power_of_two());
    Some((sizes.clone().min()?, sizes.max()?))
}

/// Parses `LOW..HIGH`, where `LOW` must be less than `HIGH`.
fn parse_range(text: &str) -> Option<(f64, f64)> {
    let (low, high) = quantity::range_ends(text)?;
    let low = parse_end(low)?;
    let high = parse_end(high)?;
    (low < high).then_some((low, high))
}

/// Parses one end of the range of a search.
fn parse_end(text: &str) -> Option<f64> {
    quantity::ratio(text).ok().filter(|value| value.abs() < MAX_END)
}

fn print(console: &Console, file: &ScenarioFile, answer: &Crossovers, page: Option<&Path>) -> CommandResult {
    let verdict =
        report::sweeps::crossover::verdict(answer).iter().flat_map(|text| text.lines()).map(str::to_owned).collect();
    let mut method = report::sweeps::crossover::method(answer);
    method.extend(input::fixed_axes(file, &answer.question.between, &answer.question.path));
    let table = Some(report::sweeps::crossover::short(answer));
    let full = report::sweeps::crossover::table(answer);
    let json = report::sweeps::crossover::to_json(answer);

    let title = format!("{}: where one team overtakes the other", file.name());
    let subject = file.name().to_owned();
    let report = TableReport { title, subject, verdict, picture: None, table, full, method, json };

    let assumed = StudiedTeams::of_crossovers(file, answer).assumptions();
    console.emit_assuming(&report, assumed.as_deref(), Some(file.seed()), page)
}
