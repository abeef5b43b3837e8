//! `brooks replay`: replays a recorded run exactly, or predicts how another team would do the same work (a *what-if*).
//!
//! For a what-if, the recorded runs are grouped into *questions*. Each question gets one prediction.

use std::path::{Path, PathBuf};

use clap::Args;

use crate::cli::args::{Format, ReplayArgs, TraceArgs};
use crate::cli::input;
use crate::cli::input::agent_flags;
use crate::cli::input::recording::Recording;
use crate::cli::input::{prices, traces};
use crate::cli::recordings::lone_durations;
use crate::cli::recordings::trace_format::TraceFormat;
use crate::cli::terminal::console::{CommandResult, Console, Failure, command, repeat, shell_word};
use crate::commands::{Answer, Changes, Job, Question, Questions, Studies};
use crate::prediction::what_if::{Purpose, Reading, SavedScenario};
use crate::problem::{Note, one_line};
use crate::record::Log;
use crate::report::document::Document;
use crate::report::render::table::joined_csv;
use crate::report::replay::{ReplayReport, log_timeline};
use crate::report::timeline::{Heading, Timeline};
use crate::report::wording::terms::Terms;
use crate::scenario::ScenarioFile;
use crate::trace::Trace;
use crate::trace::read::Intake;
use crate::trace::replay::{self, replay as replay_trace};

#[derive(Debug, Args)]
pub(in crate::cli) struct ReplayCommand {
    #[command(flatten)]
    args: ReplayArgs,
    /// Predict the recorded work with a scenario key changed, repeatable: --set team.profile.error_rate=0.2
    #[arg(long = "set", value_name = "PATH=VALUE")]
    set: Vec<String>,
    /// Predict the recorded work for several values of a key, repeatable: --axis team.profile.error_rate=0,0.1,0.2
    #[arg(long, value_name = "PATH=VALUES")]
    axis: Vec<String>,
    /// Write the recorded work as a scenario for sweep, run, compare or check, instead of replaying it
    #[arg(long, value_name = "FILE.yaml", conflicts_with_all = ["timeline", "trace_out", "html"])]
    save: Option<PathBuf>,
}

pub(in crate::cli) fn replay(console: &Console, options: &ReplayCommand) -> CommandResult {
    let args = &options.args;
    if let Some(path) = &options.save {
        return save(console, options, path);
    }
    let is_what_if =
        args.agents.is_some() || args.architecture.is_some() || !options.set.is_empty() || !options.axis.is_empty();
    if is_what_if {
        return what_if(console, options);
    }
    replay_as_recorded(console, args)
}

/// A replayed run with the log of its events, from which a timeline or an exported trace is made.
struct LoggedReplay {
    trace: Trace,
    log: Log,
}

/// Replays each recorded run exactly, prints the report, and writes the requested files.
fn replay_as_recorded(console: &Console, args: &ReplayArgs) -> CommandResult {
    let export_format = args.trace_out.as_deref().map(TraceFormat::from_path).transpose()?;
    let Replayed { mut report, billing, only_run, intake } = replay_with_lone_durations(console, args)?;
    traces::print_intake_of_replay(console, intake);

    billing.print_notes(console);
    report.bill_check = billing.check();
    // Ranking the roles of a workflow takes further simulations, so it is done only for output that people read.
    if console.is_prose() || args.page.html.is_some() {
        report.rank_roles();
    }

    if let (Some(path), Some(run)) = (&args.timeline, &only_run) {
        console.write(path, draw_timeline(run, Timeline::to_svg).as_bytes())?;
    }
    if let Some(path) = &args.page.html {
        let picture = only_run.as_ref().map(|run| draw_timeline(run, Timeline::to_html));
        console.write_html(path, report.to_page(picture, &command()))?;
    }
    if let (Some(run), Some(path), Some(format)) = (&only_run, &args.trace_out, &export_format) {
        console.write(path, format.write_recorded(&run.trace, &run.log).as_bytes())?;
    }

    console.emit_with_footer(&report, None, None)
}

/// The replayed and billed runs of a recording.
struct Replayed {
    report: ReplayReport,
    billing: prices::Billing,
    /// Set if there is exactly one run, and a requested file needs its events.
    only_run: Option<LoggedReplay>,
    intake: Intake,
}

/// Replays a recording, including a column of durations that the importers pass over for want of time stamps.
fn replay_with_lone_durations(console: &Console, args: &ReplayArgs) -> Result<Replayed, Failure> {
    let first_reading = replay_files(console, args, &args.traces);
    let files = match &first_reading {
        Ok(replayed) => lone_durations::with_lone_duration(&args.traces, &replayed.intake),
        Err(_) => lone_durations::as_bare_log(&args.traces),
    };
    let second_reading = files.and_then(|files| replay_files(console, args, &files).ok());
    second_reading.map_or(first_reading, Ok)
}

fn replay_files(console: &Console, args: &ReplayArgs, files: &TraceArgs) -> Result<Replayed, Failure> {
    let mut billing = prices::Billing::new(&args.prices)?;
    let mut report = ReplayReport::default();
    report.omits_lanes = !console.is_prose() && args.page.html.is_none();
    let requires_single_run = args.timeline.is_some() || args.trace_out.is_some();
    let wants_log = requires_single_run || args.page.html.is_some();
    // An exported trace needs the checksums of its source files.
    let with_checksums = args.trace_out.is_some();

    let mut only_run = None;
    let intake = traces::read_for_replay(console, files, with_checksums, &mut |trace| {
        let is_first = only_run.is_none() && report.is_empty();
        if requires_single_run && !is_first {
            return Err(Failure::Usage(
                "--timeline and --trace-out take one run; the files contain several, so pass FILE#N".to_owned(),
            ));
        }

        let mut log = if wants_log && is_first { Some(Log::default()) } else { None };
        let replayed = match &mut log {
            Some(log) => replay_trace(&trace, log),
            None => replay_trace(&trace, &mut ()),
        };
        report.add(&trace, replayed, billing.bill(&trace));
        report.itemize(&trace, &billing.table);

        // A second run resets this to `None`, because the HTML page shows a timeline only for a single run.
        only_run = log.map(|log| LoggedReplay { trace, log });
        Ok(())
    })?;
    report.ledger.removed.add_all(&intake.removed);
    Ok(Replayed { report, billing, only_run, intake })
}

/// Draws the timeline of a run. `render` chooses between a file and a part of a page.
fn draw_timeline(LoggedReplay { trace, log }: &LoggedReplay, render: fn(&Timeline) -> String) -> String {
    let title = timeline_title(&trace.header.trace, trace.header.architecture.as_deref());
    // `log_timeline` declines simulated runs and runs in rounds. Those are drawn from the events of the replay.
    log_timeline(&title, trace).unwrap_or_else(|| {
        render(&Timeline::new(Heading::Subject(&title), &replay::facts(trace), log, Terms::default()))
    })
}

/// Applies `--set`, `--seed`, `--agents`, `--architecture` and `--axis`.
fn apply_overrides(console: &Console, file: ScenarioFile, options: &ReplayCommand) -> Result<ScenarioFile, Failure> {
    agent_flags::check_not_overridden(&file, &[])?;
    Ok(overrides(console, options)?.apply(file)?)
}

fn overrides(console: &Console, options: &ReplayCommand) -> Result<Changes, Failure> {
    let args = &options.args;
    let changes = input::axes(&options.set, args.agents.as_deref(), args.architecture.as_deref())?;
    input::with_axis_options(input::with_seed(changes, console.seed), &options.axis)
}

/// Writes the scenario that `brooks sweep` makes of the recording, with the changes of the command line.
fn save(console: &Console, options: &ReplayCommand, path: &Path) -> CommandResult {
    let args = &options.args;
    if !path.extension().is_some_and(|extension| extension == "yaml" || extension == "yml") {
        return Err(Failure::Usage(format!("--save {}: expected a file name ending in .yaml", path.display())));
    }

    // The saved scenario looks for the files that it names in its own folder.
    let files = input::files(path.parent().unwrap_or(Path::new("")).to_owned(), "");
    let recording = Recording::read(&args.traces, &args.prices, files, &overrides(console, options)?.into())?;
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    let file = recording.scenario.with_sizes()?;
    // A setting is parsed as YAML, so a name such as `2027` needs quotes to remain text.
    let quoted_name = serde_json::Value::from(&*stem).to_string();
    let renamed = file.with(&[("name".to_owned(), quoted_name)])?;
    let saved = SavedScenario::new(&apply_overrides(console, renamed, options)?, &stem)?;

    recording.print_notes(console);
    if recording.scenario.session.as_ref().is_some_and(|session| session.real_run.is_some()) {
        let text = "unlike the recording, the saved scenario is not scaled to the recorded time, and Amdahl's law \
                    counts as serial only the tasks that no other can overlap, not the longest chain";
        console.tell(Note::warning("saved-scenario", text));
    }
    if let Some((name, contents)) = &saved.companion {
        console.write(&path.with_file_name(name), contents)?;
    }
    console.write(path, saved.yaml.as_bytes())?;

    let name = path.display().to_string();
    if console.format == Format::Json {
        console.print_document(console.seed, &command(), serde_json::json!({ "saved": name }));
    } else {
        console.status(&format!("next: brooks sweep {}", shell_word(&name)));
    }
    Ok(())
}

/// Predicts the recorded work for other teams, with a sweep of the scenario inferred from it.
fn what_if(console: &Console, options: &ReplayCommand) -> CommandResult {
    let args = &options.args;
    if args.timeline.is_some() || args.trace_out.is_some() {
        let message = "--timeline and --trace-out show the recorded team; expected neither --agents nor --architecture, \
                       --set or --axis";
        return Err(Failure::Usage(message.to_owned()));
    }

    let (questions, total_runs) = read_questions(console, args)?;
    if args.page.html.is_some() && questions.len() > 1 {
        let message = "--html shows the prediction for one run; the files contain several";
        return Err(Failure::Usage(message.to_owned()));
    }
    if agent_flags::has_model() && console.is_prose() {
        console.note("--model changes only the prices; a real change of model also changes times and tokens");
    }
    print_predictions(console, options, questions, total_runs)
}

/// Makes and prints a prediction for each question. Several predictions are joined into one JSON list or CSV table.
fn print_predictions(
    console: &Console,
    options: &ReplayCommand,
    questions: Vec<Question>,
    total_runs: usize,
) -> CommandResult {
    let args = &options.args;
    let has_several_predictions = questions.len() > 1;
    // The JSON of several runs is a list, even if they share one prediction.
    let is_json_list = has_several_predictions || questions.iter().any(|question| question.runs.picked().len() > 1);

    let asked = overrides(console, options)?.into();
    let mut json_documents = Vec::new();
    let mut csv_tables = Vec::new();
    for (index, Question { number, name, runs }) in questions.into_iter().enumerate() {
        let recording = Recording::of(&name, runs, &args.prices, input::files(PathBuf::new(), ""), &asked)?;
        let job = prediction_job(console, options, &recording)?;
        let answer = job.sweep()?;
        recording.print_reading(console, None);
        recording.print_scenario_notes(console, job.scenario(), true);

        if has_several_predictions && console.is_prose() {
            if index > 0 {
                console.print("\n");
            }
            let heading = format!("Run {number} of {total_runs}: {}", one_line(&name));
            console.show(Document::default().heading(&heading).gap());
        }
        match console.format {
            Format::Json if is_json_list => json_documents.push(answer.to_json()),
            Format::Csv if has_several_predictions => csv_tables.push((name, answer.to_csv())),
            _ => print_prediction(console, &answer, args.page.html.as_deref())?,
        }
    }

    if !csv_tables.is_empty() {
        console.print(&joined_csv("trace", &csv_tables));
    }
    if !json_documents.is_empty() {
        console.print_json(&json_documents.into());
    }
    Ok(())
}

/// Prints one prediction in the chosen format, and writes its page if one is asked for.
fn print_prediction(console: &Console, answer: &Answer<'_>, page: Option<&Path>) -> CommandResult {
    console.emit(&answer.study(console.studies()), None)?;
    page.map_or(Ok(()), |path| console.write_page(path, &answer.study(Studies::PAGE)))
}

/// Returns the job that simulates the recorded work with the changes of the command line.
fn prediction_job(console: &Console, options: &ReplayCommand, recording: &Recording) -> Result<Job, Failure> {
    let scenario = &recording.scenario;
    let file = apply_overrides(console, scenario.file.clone(), options)?;
    let command = repeat(file.seed());
    Ok(Job::new(file, scenario.session.clone()).repeated_by(&command))
}

/// Groups the recorded runs into questions, each of which gets one prediction. Also returns the total number of runs.
fn read_questions(console: &Console, args: &ReplayArgs) -> Result<(Vec<Question>, usize), Failure> {
    let mut collector = Questions::default();
    let mut intake = traces::each_without_notes(console, &args.traces, &mut |trace| {
        collector.add(trace);
        Ok(())
    })?;
    let reading = Reading::of(collector.workflow.picked(), Purpose::Prediction);
    reading.revise_summary(&mut intake.summary);
    reading.revise_notes(&mut intake.notes);
    traces::print_intake_briefly(console, &mut intake);
    collector.workflow.add_removed(&intake.removed);

    let count = collector.runs;
    let name = args.traces.traces.first().map(|path| path.display().to_string());
    let (questions, left_out) = collector.finish(&name.unwrap_or_default());
    if questions.is_empty()
        && let Some(name) = left_out.last()
    {
        return Err(Failure::Usage(format!("{name}: no task with recorded work; a what-if needs one")));
    }
    for name in &left_out {
        console.note(&format!("{name}: no recorded work; the run is left out"));
    }
    Ok((questions, count))
}

/// Returns the last part of the trace's name, followed by its architecture if that is known.
fn timeline_title(trace: &str, architecture: Option<&str>) -> String {
    let name = trace.rsplit('/').next().unwrap_or(trace);
    architecture.map_or_else(|| name.to_owned(), |architecture| format!("{name}: {architecture}"))
}
