//! `brooks sweep`: the scaling curve of one scenario.
//!
//! [`sweep`] opens the input, applies the command line to it, and chooses a mode. Every mode has a file of its own:
//! `pilot`, `series`, `crossover`, `sensitivity`, `job_script`, `dry_run`, `in_memory` and `in_folder`.

mod answer;
pub(in crate::cli) mod args;
mod crossover;
mod dry_run;
mod in_folder;
mod in_memory;
mod job_script;
mod measured;
mod pilot;
mod prepare;
mod resumed_sizes;
mod sensitivity;
pub(in crate::cli) mod series;
mod show;
mod stream;
mod verify;

use crate::cli::args::{ScenarioArgs, TypedChange};
use crate::cli::input::agent_flags;
use crate::cli::input::idle_settings;
use crate::cli::input::job_flags::JobCommand;
use crate::cli::input::traces::pilot::asks_for_votes;
use crate::cli::input::{self, Input, InputOptions, overridden};
use crate::cli::scaling::sweep::args::SweepArgs;
use crate::cli::scaling::sweep::stream::PlannedSweep;
use crate::cli::stored::totals;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::commands::Job;
use crate::experiment::Sweep;
use crate::experiment::scenario_notes::{AskedPoints, NO_EFFECT};
use crate::problem::Note;
use crate::scenario::ScenarioFile;

pub(in crate::cli) use answer::{check_limits_met, stored_origin};
pub(in crate::cli) use show::{show, show_totals, write_findings};

/// Returns the arguments with `--adaptive` expanded into the equivalent settings.
fn expanded(typed: &SweepArgs) -> SweepArgs {
    let mut args = typed.clone();
    if typed.adaptive {
        args.scenario.set.push(TypedChange::from_flag("--adaptive", "true", "adaptive"));
        if let Some(initial_reps) = args.reps.take() {
            args.scenario.set.push(TypedChange::from_flag("--reps", &initial_reps.to_string(), "replications"));
        }
    }
    args
}

/// Returns one of the given options whose effect on a series only a simulation can show. `args` are the expanded arguments.
fn simulating_option(args: &SweepArgs) -> Option<String> {
    let options = [
        (args.adaptive, "--adaptive"),
        (args.job_flags.profile.is_some(), "--profile"),
        (args.architecture.is_some(), "--architecture"),
        (args.measured.is_some(), "--measured"),
    ];
    let given = options.into_iter().find_map(|(is_given, option)| is_given.then_some(option));
    if let Some(option) = given.or(pilot::simulating_flag(args)) {
        return Some(option.to_owned());
    }

    let settings = &args.scenario.set;
    let simulated = settings.iter().filter(|setting| !agent_flags::belongs_to_model(setting, settings));
    let change = simulated.chain(&args.questions.axis).next()?;
    Some(if change.is_from_flag() { change.to_string() } else { change.option.clone() })
}

fn with_limits(mut job: Job, args: &SweepArgs) -> Result<Job, Failure> {
    if let Some(time) = &args.deadline {
        job = job.with_deadline(time)?;
    }
    if let Some(cost) = &args.budget {
        job = job.with_budget(cost)?;
    }
    Ok(job)
}

fn notes_on_overridden_options(file: &ScenarioFile, args: &SweepArgs) -> Vec<Note> {
    let mut flags = args.job_flags.typed();
    flags.extend(args.architecture.as_deref().map(|names| ("--architecture", names, "architecture")));
    flags.extend(args.scenario.agents.as_deref().map(|sizes| ("--agents", sizes, "agents")));

    let mut settings = args.scenario.set.clone();
    settings.extend(flags.into_iter().map(|(flag, value, key)| TypedChange::from_flag(flag, value, key)));
    overridden::by_axes(file, &settings, &args.questions.axis)
}

pub(in crate::cli) fn sweep(console: &Console, typed: &SweepArgs) -> CommandResult {
    let args = &expanded(typed);
    let figure = args.svg.as_deref();
    if args.brief {
        console.make_brief();
        if console.is_prose() {
            console.tell_later([Note::new(NO_EFFECT, "--brief has no effect without --format csv or --format json")]);
        }
    }
    let input = open_input(args)?;
    if series::answer(console, args, &args.others, &input, simulating_option(args).as_deref(), figure)? {
        return Ok(());
    }
    let file = input.scenario_under(console, &args.scenario, args.sweep_options())?;
    let decimal = args.input_flags.options().recording.and_then(|flags| flags.decimal);
    let has_table = input.recording.is_some() || args.measured.is_some() || file.measured_name().is_some();
    if decimal.is_some() && !has_table {
        return Err(Failure::Usage("--decimal applies only to a recording or to measurements".to_owned()));
    }
    let base_job = input.job(file.with_measured_decimal(decimal.map(Into::into)));

    if typed.reps.is_some() || args.precision.is_some() {
        console.tell_later(base_job.short_runs_note(if args.precision.is_some() { "--precision" } else { "--reps" }));
    }

    if args.questions.find.is_some() {
        // `--find` always needs a simulation, so this call gives no answer. For a pilot, it prints a note that says so.
        pilot::answer(console, args, &base_job, None)?;
        note_doubts(console, &base_job, &base_job.plan(None, args.max_reps));
        console.tell_later(base_job.scenario().unused_measurements("--find"));
        return crossover::crossover(console, args, &input, base_job.scenario());
    }

    let job = prepare::with_axes(&base_job, args)?;
    let job = measured::with_table(console, job, args.measured.as_deref(), &args.prices)?;
    let job = with_limits(job, args)?;
    for note in job.scenario().axis_notes().into_iter().chain(notes_on_overridden_options(job.scenario(), typed)) {
        console.tell(note);
    }
    let is_answered = pilot::answer(console, args, &job, figure)?;
    if is_answered {
        return Ok(());
    }

    let file = job.scenario();
    let sweep = prepare::sweep(&job, args)?;
    if let Some(method) = &args.questions.sensitivity {
        note_doubts(console, &job, &sweep);
        if !args.dry_run {
            console.tell_later(scenario_notes(console, &input, args));
        }
        console.tell_later(file.unused_measurements("--sensitivity"));
        return sensitivity::sensitivity(console, args, file, sweep, method);
    }

    let sweep = prepare::with_design(sweep, file, args)?;
    measured::check(console, args, &job, sweep.points())?;
    job.check_limits(&sweep)?;
    if let Some(engine) = args.job_script {
        return job_script::print(console, args, &sweep, engine, file.name());
    }
    if args.dry_run {
        return dry_run::dry_run(console, &job, &sweep);
    }

    check_and_run(PlannedSweep { console, args, input: &input, job: &job, sweep: &sweep, figure })
}

/// Makes the last checks of the options, queues the notes on the scenario, and runs the sweep.
fn check_and_run(planned: PlannedSweep<'_>) -> CommandResult {
    let PlannedSweep { console, args, input, sweep, .. } = planned;
    prepare::check(console, args, sweep)?;
    answer::check_outputs(planned)?;

    // The notes follow the answer, and a shard prints no answer.
    if args.shard.is_none() {
        console.tell_later(scenario_notes(console, input, args));
    }
    run_and_report(planned)
}

/// Opens the scenario or recording, or else the job that the flags describe. If the command line sets or varies the
/// votes, the input is read as a pilot.
fn open_input(args: &SweepArgs) -> Result<Input, Failure> {
    let options = InputOptions { may_have_measurements: true, ..args.input_flags.options() };
    let mut options = options.asking(&[], None, args.questions.between.as_deref());
    options.more_files.clone_from(&args.others);
    options.asked.takes_series = true;
    let changes = input::axes(&args.scenario.set, args.scenario.agents.as_deref(), args.architecture.as_deref());
    options.asked.changes = input::with_axis_options(changes, &args.questions.axis);

    let is_about_votes = asks_for_votes(args.scenario.set.iter().chain(&args.questions.axis));
    if args.describes_job() || !is_about_votes {
        return args.job_flags.open(JobCommand::SWEEP, &args.scenario.scenario, &options, &args.prices);
    }

    let input = Input::open_as_pilot(&args.scenario.scenario, &options, &args.prices)?;
    args.job_flags.refuse_beside(&input.file)?;
    Ok(input)
}

/// Simulates the points and prints the answer. Then applies `--verify`, `--require-complete` and the limits.
fn run_and_report(planned: PlannedSweep<'_>) -> CommandResult {
    let PlannedSweep { console, args, job, sweep, .. } = planned;
    let totals = match &args.output {
        Some(output) => in_folder::run(planned, output)?,
        None => Some(in_memory::run(planned)?),
    };

    // There are no totals for a shard (`brooks merge` computes them), or for a sweep that was already complete.
    let Some(totals) = totals else { return Ok(()) };
    totals.warn_of_imprecise_points(console, args);
    let lacks_regular_answer = planned.streams_csv() || totals.total.points > totals::SHOWN;
    if lacks_regular_answer {
        note_doubts(console, job, sweep);
    }
    console.print_waiting_notes();
    if args.verify {
        verify::verify(planned, &totals)?;
    }
    totals.total.check_complete(args.require_complete)?;
    check_limits_met(totals.end)
}

/// Prints the reasons to distrust the figures as notes. This is for the modes that print no regular answer, which would
/// include these reasons itself.
fn note_doubts(console: &Console, job: &Job, sweep: &Sweep<'_>) {
    for doubt in job.doubts_before_running(sweep) {
        console.note(doubt.text());
    }
}

/// Returns the notes on the scenario and on the settings of the command line, at the points of the sweep.
fn scenario_notes(console: &Console, input: &Input, args: &SweepArgs) -> Vec<Note> {
    // The same sweep is built again with other settings, so that settings without an effect can be found.
    let build_question = |settings: &ScenarioArgs| {
        let args = SweepArgs { scenario: settings.clone(), ..args.clone() };
        let file = input.scenario_under(console, settings, args.sweep_options())?;
        let job = prepare::with_axes(&input.job(file.clone()), &args)?;
        let sweep = prepare::with_design(prepare::sweep(&job, &args)?, job.scenario(), &args)?;
        // The answer to a file without sizes shows a whole curve.
        if sweep.axes().is_empty() && job.focus(&sweep).has_open_sizes {
            return Ok(AskedPoints::of_file(&job.scenario().with_auto_sizes()?));
        }
        let question = AskedPoints::of_sweep(job.scenario(), &sweep);

        // The file may have keys for the architectures that `--architecture` leaves out.
        let is_narrowed = args.architecture.is_some() && file.axes().iter().any(|axis| axis.path == "architecture");
        Ok(if is_narrowed { question.within_sweep_of(&file) } else { question })
    };
    let mut notes = idle_settings::notes(&args.scenario, &build_question, None);

    // An option that loses to an axis has a note that says so, if one of the two is a flag.
    let axes = &args.questions.axis;
    let needs_no_note = |key: &str| {
        let has_flag = agent_flags::is_typed(&args.scenario.set, key) || agent_flags::is_typed(axes, key);
        has_flag && overridden::last_axis(&input.file, axes, key).is_some()
    };
    notes.retain(|note| note.code() != NO_EFFECT || !note.key().is_some_and(needs_no_note));
    notes
}
