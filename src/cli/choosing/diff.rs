//! `brooks diff`: why one team, or one recording of an application, takes longer than another.

use std::path::{Path, PathBuf};

use crate::cli::args::{ChangeParser, Format, PageArgs, PriceArgs, ScenarioArgs, TraceArgs, TypedChange, TypedCount};
use crate::cli::input::idle_settings;
use crate::cli::input::job_flags::{JobCommand, JobFlags};
use crate::cli::input::prices;
use crate::cli::input::traces;
use crate::cli::input::{self, Input, InputFlags};
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::engine::Time;
use crate::experiment::advice::{Focus, TimeMetric};
use crate::experiment::assumptions::{Assumption, StudiedTeams};
use crate::experiment::attribution::{SideRuns, attribute};
use crate::experiment::baseline::judging::prices_in;
use crate::experiment::baseline::requests::{RequestComparison, StepRow, Tolerances};
use crate::experiment::causes::Subject;
use crate::experiment::replication::runner;
use crate::experiment::scenario_notes::AskedPoints;
use crate::experiment::summary::job::variant_states_tokens;
use crate::experiment::variant::Variant;
use crate::problem::Note;
use crate::record::Metrics;
use crate::report;
use crate::report::checks::steps;
use crate::report::document::{ProseReport, TableReport};
use crate::report::runs::delay::DelayReport;
use crate::scaling::Interval;
use crate::scenario::ScenarioFile;
use crate::trace::Trace;
use crate::trace::read::ApplicationRuns;
use crate::trace::replay::replay;
use crate::trace::workflow::RequestRecord;

/// One of the two things that are compared.
struct Side {
    results: SideRuns,
    /// `None` if the runs were recorded rather than simulated.
    team: Option<SimulatedTeam>,
}

/// A scenario, with the variant of it that was simulated.
struct SimulatedTeam {
    file: ScenarioFile,
    variant: Variant,
}

/// The requests in the recording of an application.
struct RecordedRequests {
    requests: Vec<RequestRecord>,
    /// For each request, the index of its run among the side's runs.
    run_indices: Vec<usize>,
}

impl RecordedRequests {
    /// Returns `None` unless the runs are those of an application.
    fn collect(runs: ApplicationRuns) -> Option<RecordedRequests> {
        let (run_indices, requests) = runs.finish()?;
        Some(RecordedRequests { requests, run_indices })
    }
}

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct DiffArgs {
    /// Give two, or one with --between
    #[arg(required = true, num_args = 1..=2, value_name = "A B")]
    sides: Vec<PathBuf>,
    /// Two architectures or settings of the scenario: consistency=lock,consistency=optimistic
    #[arg(long, value_name = "A,B")]
    between: Option<String>,
    /// Team size of the scenarios
    #[arg(short = 'n', long)]
    pub(in crate::cli) agents: Option<String>,
    /// Set a scenario key, repeatable: --set team.profile.error_rate=0.2
    #[arg(long = "set", value_name = "PATH=VALUE", value_parser = ChangeParser::SET)]
    pub(in crate::cli) set: Vec<TypedChange>,
    #[command(flatten)]
    page: PageArgs,
    /// Runs of a scenario [default: the number in the scenario]
    #[arg(short, long, value_parser = TypedCount(clap::value_parser!(u64).range(1..=1_000_000)))]
    reps: Option<u64>,
    #[command(flatten)]
    job_flags: JobFlags,
    #[command(flatten)]
    input_flags: InputFlags,
    #[command(flatten)]
    prices: PriceArgs,
}

pub(in crate::cli) fn diff(console: &Console, args: &DiffArgs) -> CommandResult {
    if args.sides.is_empty() {
        return diff_job(console, args);
    }

    let mut scenarios = Vec::new();
    for path in &args.sides {
        scenarios.push(open_scenario(console, args, path)?);
    }
    match scenarios.as_slice() {
        [Some(scenario)] => args.job_flags.refuse_beside(&scenario.input.file)?,
        _ => args.job_flags.refuse_beside_inputs()?,
    }

    match (scenarios.as_slice(), &args.between) {
        ([Some(scenario)], Some(between)) => diff_variants(console, args, scenario, between),
        ([first, second], None) => diff_inputs(console, args, first.as_ref(), second.as_ref()),
        _ => {
            let expected = "expected two runs or scenarios, or one scenario with --between A,B";
            Err(Failure::Usage(format!("{}: {expected}", side_names(args))))
        }
    }
}

/// Compares two variants of the job that the flags describe.
fn diff_job(console: &Console, args: &DiffArgs) -> CommandResult {
    let input = args.job_flags.open(JobCommand::DIFF, "", &args.input_flags.options(), &args.prices)?;
    let Some(between) = &args.between else {
        let message = "--tasks needs two teams to compare, such as --between self_claim,lead_dynamic";
        return Err(Failure::Usage(message.to_owned()));
    };

    let file = input.point_between(console, &scenario_args(args, Path::new("")), Some(between))?;
    diff_variants(console, args, &OpenedScenario { input, file }, between)
}

/// An argument that names a scenario rather than a recording.
struct OpenedScenario {
    input: Input,
    /// The scenario with the changes of the command line.
    file: ScenarioFile,
}

/// Opens the scenario at `path`. Returns `None` if `path` is a recording.
fn open_scenario(console: &Console, args: &DiffArgs, path: &Path) -> Result<Option<OpenedScenario>, Failure> {
    let Some(input) = Input::open_unless_recorded(path, args.input_flags.options())? else { return Ok(None) };
    let file = input.point_between(console, &scenario_args(args, path), args.between.as_deref())?;
    Ok(Some(OpenedScenario { input, file }))
}

/// Compares the two variants of one scenario that `--between` names.
fn diff_variants(console: &Console, args: &DiffArgs, scenario: &OpenedScenario, between: &str) -> CommandResult {
    let OpenedScenario { input, file } = scenario;
    let [first, second] = &parse_two_variants(file, between)?;
    console.tell_later(file.unused_measurements("brooks diff"));
    console.tell_later(scenario_notes(console, args, input));

    let sides = [simulate_side(args, file, first)?, simulate_side(args, file, second)?];
    refuse_prices(&args.prices)?;
    print_difference(console, args, &sides, Some(file.seed()))
}

/// Compares the two inputs of the command line. An input without a scenario is a recording.
fn diff_inputs(
    console: &Console,
    args: &DiffArgs,
    first_scenario: Option<&OpenedScenario>,
    second_scenario: Option<&OpenedScenario>,
) -> CommandResult {
    let prices = &args.prices;
    let (first, first_runs) = load_side(console, args, &args.sides[0], first_scenario)?;
    let (second, second_runs) = load_side(console, args, &args.sides[1], second_scenario)?;

    let first_requests = RecordedRequests::collect(first_runs);
    let second_requests = RecordedRequests::collect(second_runs);
    if first_requests.is_some() != second_requests.is_some() {
        let text = "only one side is the recording of an application, whose roles count as agents, so compare the \
                    totals rather than the time per agent";
        console.tell(Note::warning("mixed-sides", text));
    }
    if let (Some(old), Some(new)) = (first_requests, second_requests) {
        return diff_applications(console, args, prices, [first.results, second.results], &[old, new]);
    }

    if first_scenario.is_some() && second_scenario.is_some() {
        refuse_prices(prices)?;
    }
    let seed = first_scenario.map(|scenario| scenario.file.seed());
    print_difference(console, args, &[first, second], seed)
}

/// Fails if `--prices` is given.
fn refuse_prices(prices: &PriceArgs) -> CommandResult {
    if prices.prices.is_some() {
        return Err(Failure::Usage("--prices applies only to recordings".to_owned()));
    }
    Ok(())
}

/// Parses the value of `--between`, which must name exactly two variants.
fn parse_two_variants(file: &ScenarioFile, between: &str) -> Result<[Variant; 2], Failure> {
    let variants = input::variants(file, &[], Some(between))?;
    <[Variant; 2]>::try_from(variants).map_err(|variants| {
        // One name can match several values of an axis.
        let labels: Vec<&str> = variants.iter().map(|variant| variant.label.as_str()).collect();
        let selected = if labels.len() > 2 { format!(" selects {}", labels.join(", ")) } else { String::new() };
        let expected = "expected two settings or architectures, such as consistency=lock,consistency=optimistic";
        Failure::Usage(format!("--between {between}{selected}: {expected}"))
    })
}

/// Breaks the difference in time between two sides down by cause, and prints the result.
fn print_difference(console: &Console, args: &DiffArgs, sides: &[Side; 2], seed: Option<u64>) -> CommandResult {
    let [first, second] = sides;
    // Runs are compared in pairs only if both sides were simulated.
    let is_paired = first.team.is_some() && second.team.is_some();
    let Some(answer) = attribute([&first.results, &second.results], is_paired) else {
        let message = format!("{} and {}: no completed runs to compare", first.results.label, second.results.label);
        return Err(Failure::Inconclusive(message));
    };

    let mut verdict = report::runs::attribution::verdict(&answer);
    let omits_sizes = sides.iter().all(|side| side.team.as_ref().is_some_and(|team| team.file.omits_own_size()));
    if omits_sizes && answer.agents == [1, 1] {
        verdict.push("That is for one agent. To compare teams, add their size, as in -n 8.".to_owned());
    }
    let mut json = report::runs::attribution::to_json(&answer);

    let difference = answer.makespan.difference;
    let (slower, faster) = if difference.estimate > 0.0 { (second, first) } else { (first, second) };
    // Without a confidence interval (an infinite half-width), any difference counts as significant.
    let noise = if difference.half_width.is_finite() { difference.half_width } else { 0.0 };
    let is_significant = difference.estimate.abs() > noise;
    // CSV consists of the table alone, so it has no place for an explanation.
    let needs_explanation = is_significant && console.format != Format::Csv;
    let delay = if needs_explanation { explain_delay(slower, faster, answer.runs[0] as u64) } else { None };
    let states_tokens = sides.iter().any(states_tokens);
    verdict.extend(delay.iter().flat_map(DelayReport::causes));
    if sides.iter().filter_map(|side| side.team.as_ref()).any(has_arrivals) {
        let caveat =
            "These are the times of whole runs, which depend on the arrivals; brooks compare gives response times.";
        verdict.push(caveat.to_owned());
    }
    verdict.extend(delay.as_ref().and_then(|delay| delay.remedy(&slower.results.label, states_tokens)));
    json["gap"] = delay.as_ref().map(|delay| delay.gap_json(usize::from(difference.estimate > 0.0))).into();
    json["causes"] = delay.map(|delay| delay.to_json()).into();

    let mut method = report::runs::attribution::method(&answer);
    if sides.iter().flat_map(|side| &side.results.runs).any(|run| run.failed_calls() > 0) {
        method.push("Refused and failed calls are not counted.".to_owned());
    }
    let mut shown = answer.clone();
    shown.further.retain(|(metric, _)| states_tokens || !matches!(metric.name, "input_tokens" | "output_tokens"));
    let output = TableReport {
        title: format!("{} against {}", first.results.label, second.results.label),
        subject: side_names(args),
        picture: Some(("Where the difference comes from", report::runs::attribution::chart(&answer).into_html())),
        verdict,
        method,
        table: Some(report::runs::attribution::table(&shown, true)),
        full: report::runs::attribution::table(&answer, false),
        json,
    };
    console.emit_assuming(
        &ProseReport::new(output),
        assumptions(args, sides).as_deref(),
        seed,
        args.page.html.as_deref(),
    )
}

/// Returns false if the tokens of a side are only defaults.
fn states_tokens(side: &Side) -> bool {
    side.team.as_ref().is_none_or(|team| variant_states_tokens(&team.file, &team.variant.settings))
}

fn has_arrivals(team: &SimulatedTeam) -> bool {
    Focus::new(&team.file, None).time() != TimeMetric::Makespan
}

/// Finds out why one team is slower. Returns `None` if a side was recorded rather than simulated.
fn explain_delay(slower: &Side, faster: &Side, runs: u64) -> Option<DelayReport> {
    let slower = slower.team.as_ref()?;
    let faster = faster.team.as_ref()?;
    DelayReport::new(
        Subject::of(&slower.file, &slower.variant.point()),
        Subject::of(&faster.file, &faster.variant.point()),
        runs,
    )
}

/// Returns the notes on the scenario of both variants, and on the settings of the command line.
fn scenario_notes(console: &Console, args: &DiffArgs, input: &Input) -> Vec<Note> {
    let ask = |given: &ScenarioArgs| {
        let file = input.point_between(console, given, args.between.as_deref())?;
        Ok(AskedPoints::of_variants(&file, &input::variants(&file, &[], args.between.as_deref())?))
    };
    let scenario = args.sides.first().cloned().unwrap_or_default();
    idle_settings::notes(&scenario_args(args, &scenario), &ask, None)
}

/// Returns the default settings that affect the results of the simulated sides, or `None` if they were not studied.
fn assumptions(args: &DiffArgs, sides: &[Side; 2]) -> Option<Vec<Assumption>> {
    let runs = sides.iter().map(|side| side.results.runs.len() as u64).sum();
    let teams: Vec<&SimulatedTeam> = sides.iter().filter_map(|side| side.team.as_ref()).collect();
    if args.between.is_some() {
        // Both sides are variants of one scenario.
        let variants: Vec<Variant> = teams.iter().map(|team| team.variant.clone()).collect();
        return StudiedTeams::of_sides(&teams.first()?.file, &variants, runs).assumptions();
    }

    let labelled_teams: Vec<_> =
        teams.iter().map(|team| (team.variant.label.clone(), StudiedTeams::of_team(&team.file))).collect();
    StudiedTeams::assumptions_of_each(&labelled_teams)
}

/// Compares two recordings of an application step by step. In both arrays, the old recording comes first.
fn diff_applications(
    console: &Console,
    args: &DiffArgs,
    prices: &PriceArgs,
    mut sides: [SideRuns; 2],
    recordings: &[RecordedRequests; 2],
) -> CommandResult {
    if !args.set.is_empty() || args.agents.is_some() || args.reps.is_some() {
        console.note("recordings are compared as recorded, so --set, --agents and --reps have no effect");
    }

    let requests = recordings.each_ref().map(|recording| &recording.requests[..]);
    let table = prices::table(prices.prices.as_deref())?;
    let comparison = RequestComparison::new(requests, &|model| prices_in(&table, model), &Tolerances::default());

    // Keep only the compared requests, so that the breakdown of time covers the same ones as the steps.
    for ((side, recording), compared) in sides.iter_mut().zip(recordings).zip(&comparison.compared) {
        side.runs = compared.iter().map(|&request| side.runs[recording.run_indices[request]]).collect();
    }
    let [old, new] = &sides;
    let mut attribution = attribute([old, new], comparison.pairs > 0);

    // The cost must be the sum of the steps that the report lists.
    if comparison.has_prices
        && let Some(attribution) = &mut attribution
    {
        let other_metrics = &mut attribution.further;
        for (_, cost) in other_metrics.iter_mut().filter(|(metric, _)| metric.name == "cost") {
            cost.means = StepRow::sum(&comparison.rows).cost;
            let [old_cost, new_cost] = cost.means;
            // An infinite half-width means that there is no confidence interval.
            cost.difference = Interval { estimate: new_cost - old_cost, half_width: f64::INFINITY };
        }
    }

    let mut output = steps::diff(&comparison, [&old.label, &new.label], attribution.as_ref());
    output.report.subject = side_names(args);
    console.emit_with_footer(&output, None, args.page.html.as_deref())
}

fn side_names(args: &DiffArgs) -> String {
    if args.sides.is_empty() {
        return "job".to_owned();
    }
    args.sides.iter().map(|side| side.display().to_string()).collect::<Vec<_>>().join(", ")
}

fn scenario_args(args: &DiffArgs, side: &Path) -> ScenarioArgs {
    ScenarioArgs { scenario: side.display().to_string(), agents: args.agents.clone(), set: args.set.clone() }
}

/// Simulates `scenario`, or replays the recording at `path` if there is no scenario. Also returns the recorded runs
/// for a comparison of requests; a simulated side has none.
fn load_side(
    console: &Console,
    args: &DiffArgs,
    path: &Path,
    scenario: Option<&OpenedScenario>,
) -> Result<(Side, ApplicationRuns), Failure> {
    let label = path.display().to_string();
    let Some(scenario) = scenario else {
        let billing = prices::Billing::new(&args.prices)?;
        return replay_side(console, &args.input_flags.options().trace_args(path), billing, label);
    };
    let unchanged = Variant { label, settings: Vec::new(), mix: None };
    Ok((simulate_side(args, &scenario.file, &unchanged)?, ApplicationRuns::default()))
}

/// Replays every run of a recording. Also returns the runs for a comparison of requests.
fn replay_side(
    console: &Console,
    recording: &TraceArgs,
    mut billing: prices::Billing,
    label: String,
) -> Result<(Side, ApplicationRuns), Failure> {
    let mut runs = Vec::new();
    let mut application_runs = ApplicationRuns::default();
    let mut architecture = String::new();
    let mut first_size = None;
    let outcome = traces::each_without_notes(console, recording, &mut |trace| {
        if trace.header.launch().size.is_some_and(|size| *first_size.get_or_insert(size) != size) {
            return Err(Failure::Usage(format!(
                "{label} is a series of runs at several sizes; expected one run, which FILE#N selects. To compare two \
                 series size by size, use brooks baseline record and brooks check"
            )));
        }
        if trace.has_workflow_lanes() {
            return Err(Failure::Usage(format!(
                "{label} is the trace of a simulated workflow, which has lanes instead of agents, so its time cannot be \
                 broken down; expected the workflow's scenario"
            )));
        }
        runs.push(recorded_metrics(&trace, billing.cost(&trace)));
        application_runs.add(&trace);
        architecture = trace.header.architecture.clone().unwrap_or_default();
        Ok(())
    })?;
    traces::print_outcome(console, &outcome, Some(&label));
    Ok((Side { results: SideRuns { label, architecture, runs }, team: None }, application_runs))
}

/// Returns the figures of a recorded run. A cost or a quality that the recording does not show is NaN.
fn recorded_metrics(trace: &Trace, cost: f64) -> Metrics {
    let mut metrics = replay(trace, &mut ()).metrics;
    metrics.cost = cost;
    if trace.steps.iter().all(|step| step.events.is_empty()) {
        metrics.quality = f64::NAN;
    }

    // An agent that exists for only a part of the run waits for the rest, so that the rows add up to the job's time.
    let team_time = Time::from_us(metrics.makespan.as_us().saturating_mul(metrics.agents.into()));
    let active = metrics.budget.total() - metrics.budget.waiting;
    metrics.budget.set_waiting(team_time - active);
    metrics
}

fn simulate_side(args: &DiffArgs, file: &ScenarioFile, variant: &Variant) -> Result<Side, Failure> {
    let scenario = file.at(&variant.point())?;
    let replications = args.reps.unwrap_or_else(|| file.replications());
    let runs = runner::metrics(&scenario, replications);
    let results = SideRuns { label: variant.label.clone(), architecture: scenario.architecture_name, runs };
    Ok(Side { results, team: Some(SimulatedTeam { file: file.clone(), variant: variant.clone() }) })
}
