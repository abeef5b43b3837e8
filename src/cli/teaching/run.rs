//! `brooks run`: one run, with narrative, timeline and trace, or step by step.

use std::path::PathBuf;
use std::slice::from_ref;

use crate::architecture::TeachingProtocol;
use crate::cli::args::{Format, PageArgs, PriceArgs, ScenarioArgs, file_of};
use crate::cli::claim::traces::NewTraces;
use crate::cli::claim::{Output, claim};
use crate::cli::input::idle_settings;
use crate::cli::input::job_flags::{JobCommand, JobFlags};
use crate::cli::input::{Input, InputFlags};
use crate::cli::recordings::trace_format::TraceFormat;
use crate::cli::teaching::diagram::DiagramOptions;
use crate::cli::teaching::step;
use crate::cli::terminal::console::{CommandResult, Console, Failure, repeat, shell_os_word, words_without};
use crate::commands::{RunAnswer, Studies};
use crate::corpus::anomalies::judge;
use crate::experiment::LoggedRun;
use crate::experiment::scenario_notes::{AskedPoints, is_last_attempt_note};
use crate::problem::Note;
use crate::record::{Ending, Log};
use crate::report::SpaceTime;
use crate::report::answer::Audience;
use crate::report::faults::anomalies::AnomalyReport;
use crate::report::narrative::narrate;
use crate::report::runs::witness;
use crate::report::sweeps::corrected_speedups;
use crate::scenario::extrapolation;
use crate::simulation::Scenario;
use crate::trace::{RunFacts, Trace};

/// A run with more log entries than this is not searched for anomalies automatically.
const MAX_ENTRIES: usize = 100_000;
/// A run with more model calls than this is not repeated to find the settings that have no effect.
const MAX_CALLS: u32 = 10_000;

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct RunArgs {
    #[command(flatten)]
    pub(in crate::cli) scenario: ScenarioArgs,
    /// Architecture [default: the one in the scenario]
    #[arg(short, long, alias = "architectures")]
    pub(in crate::cli) architecture: Option<String>,
    /// Number of the run, counting from 0; each one uses different random numbers
    #[arg(long, default_value_t = 0)]
    replication: u64,
    /// Print the events of the run in order, one per line
    #[arg(long)]
    narrate: bool,
    /// Step forwards and backwards through the run. Commands such as `n n w 2` can be piped in; if stdin is empty, all
    /// steps are listed
    #[arg(long, conflicts_with_all = ["narrate", "timeline", "html", "trace_out", "require_complete"])]
    step: bool,
    /// Write a timeline chart with one row per agent
    #[arg(long, value_name = "FILE.svg", value_parser = file_of(&["svg"]))]
    timeline: Option<PathBuf>,
    #[command(flatten)]
    page: PageArgs,
    /// Write the run as a trace: .steps.jsonl (brooks), .trace.json (Chrome, Perfetto) or .otlp.jsonl (OpenTelemetry)
    #[arg(long, value_name = "FILE")]
    trace_out: Option<PathBuf>,
    /// Exit with code 1 if the run does not complete
    #[arg(long)]
    require_complete: bool,
    #[command(flatten)]
    job_flags: JobFlags,
    #[command(flatten)]
    input_flags: InputFlags,
    #[command(flatten)]
    prices: PriceArgs,
    #[command(flatten)]
    diagram: DiagramOptions,
}

pub(in crate::cli) fn run(console: &Console, args: &RunArgs) -> CommandResult {
    let RunArgs { job_flags, input_flags, prices, diagram, .. } = args;
    diagram.check_title(args.timeline.is_some() || args.page.html.is_some())?;
    // An unknown format of `--trace-out` is reported before the run, not after it.
    let format = args.trace_out.as_deref().map(TraceFormat::from_path).transpose()?;
    let options = input_flags.options().asking(&args.scenario.set, args.architecture.as_deref(), None);
    let input = job_flags.open(JobCommand::RUN, &args.scenario.scenario, &options, prices)?;
    let file = input.point(console, &args.scenario, args.architecture.as_deref())?;
    if let Some(path) = &args.trace_out {
        claim(path, Output::Trace(&NewTraces::default()))?;
    }
    if args.step {
        return step_through(console, &file.scenario()?.of_replication(args.replication), args.replication, diagram);
    }

    let mut run = RunAnswer::new(&file, args.replication, repeat(file.seed()))?;
    let job = input.job(file.clone());
    run.use_task_list_of(&job);
    run.is_narrated = args.narrate;
    run.title.clone_from(&diagram.title);
    if console.is_prose() {
        run.report.anomalies = anomaly_summary(&run.scenario, args, job_flags, &run.logged.log);
    }
    let RunAnswer { scenario, logged, report, .. } = &run;
    let LoggedRun { facts, log, .. } = run.drawn();
    if diagram.is_requested() && TeachingProtocol::named(&scenario.architecture_name).is_some() {
        // Only an inspected run records the replicated log or the history that the diagram shows.
        let inspected = LoggedRun::inspect(&file.scenario()?, args.replication);
        diagram.write(console, Some(SpaceTime::new(scenario, &inspected.facts, &inspected.log)))?;
    } else {
        diagram.write(console, Some(SpaceTime::new(scenario, facts, log)))?;
    }
    if args.narrate {
        print_narrative(console, &narrate::narrate(facts, log));
    }

    let page = args.page.html.as_deref();
    let audiences = audiences(console, args);
    let needs_chart = page.is_some() || args.timeline.is_some();
    let answer = job.run(&run, &audiences, needs_chart)?;
    console.tell_later(notes_on_run(&run));
    if args.narrate {
        console.tell_later(notes_on_narration(&run));
    }
    console.tell_later(job.simulated_waste_note(&run));
    if report.run.llm_calls <= MAX_CALLS {
        tell_idle_settings(console, &input, args);
    } else {
        // These notes follow from the settings alone, and need no further runs.
        console.tell_later(AskedPoints::of_team(&file).reasoned_notes());
    }
    if console.format == Format::Table && !console.verbose && report.covers_retries() {
        console.withhold_notes(is_last_attempt_note);
    }

    console.emit_answer(&answer, page)?;
    if let (Some(path), Some(timeline)) = (&args.timeline, answer.study(Studies::CHART).chart()) {
        console.write(path, timeline.as_bytes())?;
    }
    if let (Some(path), Some(format)) = (&args.trace_out, format) {
        let run_facts = RunFacts { facts: facts.clone(), ..RunFacts::of(scenario, args.replication, &logged.log) };
        let drawn = scenario.of_replication(args.replication);
        console.write(path, format.write_simulated(&drawn, &run_facts, log).as_bytes())?;
        if let Some(note) = format.note_on_waits(log) {
            console.note(note);
        }
    }
    if args.require_complete && report.run.ending != Ending::Completed {
        return Err(Failure::Finding(format!("the run did not complete: {}", report.verdict())));
    }
    Ok(())
}

/// Prints the narrative of a run. It goes to stderr unless the output is plain text, to keep other formats valid.
fn print_narrative(console: &Console, story: &str) {
    if console.format == Format::Table { console.print_prose(story) } else { console.status(story.trim_end()) }
}

/// Returns the audiences for which the answer is prepared: people if there is an HTML page, and the audience of stdout.
fn audiences(console: &Console, args: &RunArgs) -> Vec<Audience> {
    if args.page.html.is_some() { vec![Audience::People, console.audience()] } else { vec![console.audience()] }
}

/// Simulates one replication and lets the user step through it (`--step`).
fn step_through(console: &Console, scenario: &Scenario, replication: u64, diagram: &DiagramOptions) -> CommandResult {
    let LoggedRun { facts, log, .. } = LoggedRun::inspect(scenario, replication).for_drawing(scenario, replication);
    diagram.write(console, Some(SpaceTime::new(scenario, &facts, &log)))?;
    step::step(console, scenario, &facts, &log)
}

/// Returns the notes on what happened in the run, and on how far a learned profile can be trusted for it.
fn notes_on_run(run: &RunAnswer<'_>) -> Vec<Note> {
    let RunAnswer { scenario, logged: LoggedRun { facts, log, .. }, report, .. } = run;
    let mut notes = Vec::new();
    notes.extend(witness::disagreement(facts, log).map(|text| Note::new("disagreement", text)));
    notes.extend(run.abort_note());

    let mean_input_tokens = report.run.input_tokens as f64 / f64::from(report.run.llm_calls.max(1));
    notes.extend(
        extrapolation::outside(&[scenario], Some(mean_input_tokens)).map(|text| Note::new("extrapolation", text)),
    );

    let learned = scenario.team.iter().find_map(|agent| agent.profile.learned.as_deref());
    if let (Some(learned), Some(point)) = (learned, &report.point) {
        let corrected = corrected_speedups::of_points(learned, from_ref(point));
        notes.extend(corrected.map(|text| Note::new("corrected-speedups", text)));
    }
    notes
}

/// Returns notes on what the narration of a teaching protocol leaves out.
fn notes_on_narration(run: &RunAnswer<'_>) -> Vec<Note> {
    let RunAnswer { scenario, logged: LoggedRun { facts, log, .. }, .. } = run;
    if TeachingProtocol::named(&scenario.architecture_name).is_none() {
        return Vec::new();
    }

    let idle = "an agent that waits for this protocol's messages counts as having nothing to do";
    let mut notes = vec![Note::new("narration", idle)];
    for outage in log.outages() {
        let end = outage.to.map_or("on".to_owned(), |to| format!("to {to}"));
        let text =
            format!("{} from {} {end}: messages across it are held back or lost", outage.name(facts), outage.from);
        notes.push(Note::new("narration", text));
    }
    notes
}

/// Queues notes on which settings make no difference to the run, and the other notes on the scenario.
fn tell_idle_settings(console: &Console, input: &Input, args: &RunArgs) {
    let ask =
        |given: &ScenarioArgs| Ok(AskedPoints::of_team(&input.point(console, given, args.architecture.as_deref())?));
    console.tell_later(idle_settings::notes(&args.scenario, &ask, Some(args.replication)));
}

/// Returns a line that names the anomalies of a run. Returns `None` if there are none, or if the run is too long.
///
/// For replication 0, the line also gives the command that shows the anomalies. That command has no `--replication`,
/// and starts with replication 0.
fn anomaly_summary(scenario: &Scenario, args: &RunArgs, job_flags: &JobFlags, log: &Log) -> Option<String> {
    if log.entries.len() > MAX_ENTRIES {
        return None;
    }

    let trace = Trace::of_run(&RunFacts::of(scenario, args.replication, log), log);
    let mut report = AnomalyReport::new(false);
    report.add(&trace, &judge(&trace));
    if !report.has_found() {
        return None;
    }

    let command = anomalies_command(scenario);
    // `brooks anomalies` does not take the flags of a job.
    let hint = if args.replication == 0 && job_flags.typed().is_empty() { command } else { String::new() };
    Some(format!("anomalies: {}{hint}", report.found_names()))
}

/// Rewrites the current `brooks run` command line into a hint such as `; see brooks anomalies team.yaml --seed 1`.
fn anomalies_command(scenario: &Scenario) -> String {
    let dropped_options =
        ["--replication", "--timeline", "--diagram", "--title", "--html", "--trace-out", "--format", "--seed"];
    let dropped_flags = ["--narrate", "--clocks", "--require-complete"];
    let mut words = words_without(&dropped_options, &dropped_flags);
    if let Some(subcommand) = words.iter_mut().find(|word| **word == "run") {
        *subcommand = "anomalies".into();
    }

    let quoted: Vec<String> = words.iter().map(|word| shell_os_word(word)).collect();
    format!("; see brooks {} --seed {}", quoted.join(" "), scenario.seed)
}
