//! `brooks replay`: replays a recorded run exactly, or predicts how another team would do the same work (a *what-if*).
//!
//! For a what-if, the recorded runs are grouped into *questions*. Each question gets one prediction.

pub(in crate::cli) mod args;
mod as_recorded;
pub(in crate::cli) mod series;

use std::path::{Path, PathBuf};

use crate::cli::args::{Format, TypedChange};
use crate::cli::claim::saved_scenario::SealedScenario;
use crate::cli::input;
use crate::cli::input::recording::Recording;
use crate::cli::input::{agent_flags, overridden, traces};
use crate::cli::recordings::replay::args::ReplayArgs;
use crate::cli::terminal::console::{CommandResult, Console, Failure, command, repeat, shell_word};
use crate::commands::{Answer, Changes, Job, Question, Questions, Studies};
use crate::prediction::what_if::{Purpose, RecordingKind, SavedScenario};
use crate::problem::{Note, one_line, yaml};
use crate::report::document::Document;
use crate::report::render::table::joined_csv;
use crate::report::sweeps::sweep_page::Provenance;
use crate::scenario::ScenarioFile;

pub(in crate::cli) fn replay(console: &Console, args: &ReplayArgs) -> CommandResult {
    if let Some(path) = &args.save {
        return save(console, args, path);
    }
    let is_what_if =
        args.agents.is_some() || args.architecture.is_some() || !args.set.is_empty() || !args.axis.is_empty();
    if is_what_if {
        return what_if(console, args);
    }
    as_recorded::replay(console, args)
}

/// Applies `--set`, `--seed`, `--agents`, `--architecture` and `--axis`.
fn apply_overrides(console: &Console, file: ScenarioFile, args: &ReplayArgs) -> Result<ScenarioFile, Failure> {
    for changes in [&args.set, &args.axis] {
        agent_flags::check_not_overridden(changes, &file, &[])?;
    }
    let axes = input::axes_in_force(&file, &args.axis)?;
    let file = overrides(console, args, &axes).apply(file)?;

    console.tell_later(overridden::by_settings(&file, &args.set));
    console.tell_later(overridden::by_axes(&file, &args.set, &args.axis));
    Ok(file)
}

fn overrides(console: &Console, args: &ReplayArgs, axes: &[TypedChange]) -> Changes {
    let changes = input::axes(&args.set, args.agents.as_deref(), args.architecture.as_deref());
    input::with_axis_options(input::with_seed(changes, console.seed), axes)
}

/// Writes the scenario that `brooks sweep` makes of the recording, with the changes of the command line.
fn save(console: &Console, args: &ReplayArgs, path: &Path) -> CommandResult {
    if !path.extension().is_some_and(|extension| extension == "yaml" || extension == "yml") {
        return Err(Failure::Usage(format!("--save {}: expected a file name ending in .yaml", path.display())));
    }

    // The saved scenario looks for the files that it names in its own folder.
    let files = input::files(path.parent().unwrap_or(Path::new("")).to_owned(), "");
    let recording = Recording::read(&args.traces, &args.prices, files, &overrides(console, args, &args.axis).into())?;
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    let file = recording.scenario.with_sizes()?;
    // A setting is parsed as YAML, so a name such as `2027` needs quotes to remain text.
    let quoted_name = yaml::quoted(&stem);
    let renamed = file.with(&[("name".to_owned(), quoted_name)])?;
    let saved = SavedScenario::new(&apply_overrides(console, renamed, args)?, &stem)?;

    recording.print_notes(console);
    if recording.scenario.session.as_ref().is_some_and(|session| session.real_run.is_some()) {
        let text = "unlike the recording, the saved scenario is not scaled to the recorded time, and Amdahl's law \
                    counts as serial only the tasks that no other can overlap, not the longest chain";
        console.tell(Note::warning("saved-scenario", text));
    }
    let companion = saved.companion.as_ref().map(|(name, contents)| (name.as_str(), contents.as_slice()));
    SealedScenario::new(&saved.yaml, companion).write(console, path)?;

    let name = path.display().to_string();
    if console.format == Format::Json {
        console.print_document(console.seed, &command(), serde_json::json!({ "saved": name }));
    } else {
        console.status(&format!("next: brooks sweep {}", shell_word(&name)));
    }
    Ok(())
}

/// Predicts the recorded work for other teams, with a sweep of the scenario inferred from it.
fn what_if(console: &Console, args: &ReplayArgs) -> CommandResult {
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
    if agent_flags::model(&args.set).is_some() && console.is_prose() {
        console.note("--model changes only the prices; a real change of model also changes times and tokens");
    }
    print_predictions(console, args, questions, total_runs)
}

/// Makes and prints a prediction for each question. Several predictions are joined into one JSON list or CSV table.
fn print_predictions(
    console: &Console,
    args: &ReplayArgs,
    questions: Vec<Question>,
    total_runs: usize,
) -> CommandResult {
    let has_several_predictions = questions.len() > 1;
    // The JSON of several runs is a list, even if they share one prediction.
    let is_json_list = has_several_predictions || questions.iter().any(|question| question.runs.picked().len() > 1);

    let asked = overrides(console, args, &args.axis).into();
    let mut json_documents = Vec::new();
    let mut csv_tables = Vec::new();
    for (index, Question { number, name, runs }) in questions.into_iter().enumerate() {
        let recording = Recording::of(&name, runs, &args.prices, input::files(PathBuf::new(), ""), &asked)?;
        let job = prediction_job(console, args, &recording)?;
        let answer = job.sweep()?;
        recording.print_import(console, None);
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
            _ => print_prediction(console, &job, &answer, args.page.html.as_deref())?,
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
fn print_prediction(console: &Console, job: &Job, answer: &Answer<'_>, page: Option<&Path>) -> CommandResult {
    console.emit(&answer.study(console.studies()), None)?;
    let Some(path) = page else { return Ok(()) };

    let report = answer.study(Studies::PAGE);
    if job.scenario().rates().is_some() {
        // Learned rates give a sweep of teams, whose charts are only on the page of a sweep.
        console.write_html(path, report.page(&Provenance::default(), console.verbose))
    } else {
        console.write_page(path, &report)
    }
}

/// Returns the job that simulates the recorded work with the changes of the command line.
fn prediction_job(console: &Console, args: &ReplayArgs, recording: &Recording) -> Result<Job, Failure> {
    let scenario = &recording.scenario;
    let file = apply_overrides(console, scenario.file.clone(), args)?;
    let command = repeat(file.seed());
    Ok(Job::new(file, scenario.session.clone()).repeated_by(&command))
}

/// Groups the recorded runs into questions, each of which gets one prediction. Also returns the total number of runs.
fn read_questions(console: &Console, args: &ReplayArgs) -> Result<(Vec<Question>, usize), Failure> {
    let mut collector = Questions::default();
    // The runs of a program are held back until a run of another kind arrives, because they may form a series.
    let mut program_runs = Vec::new();
    let mut outcome = traces::each_without_notes(console, &args.traces, &mut |trace| {
        if collector.runs == 0 && trace.header.is_run_of_program() {
            program_runs.push(trace);
            return Ok(());
        }
        for run in program_runs.drain(..).chain([trace]) {
            collector.add(run);
        }
        Ok(())
    })?;
    let name = args.traces.traces.first().map_or_default(|path| path.display().to_string());
    outcome.notes.extend(series::keep_simulated_run(&name, &mut program_runs)?);
    for run in program_runs {
        collector.add(run);
    }

    let kind = RecordingKind::of(collector.only_runs(), Purpose::Prediction);
    kind.revise_summary(&mut outcome.summary);
    kind.revise_notes(&mut outcome.notes);
    traces::print_outcome_briefly(console, &mut outcome);
    collector.workflow.add_removed(&outcome.removed);

    let count = collector.runs;
    let (questions, left_out) = collector.finish(&name);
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
