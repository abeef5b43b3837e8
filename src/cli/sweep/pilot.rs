//! `brooks sweep` on a pilot: how many votes of which model or mix to use.

use crate::cli::args::SweepArgs;
use crate::cli::console::{CommandResult, Console, Failure, repeat};
use crate::cli::input;
use crate::cli::sweep::plan::PlanFile;
use crate::cli::sweep::prepare;
use crate::experiment::pilot::PilotSweep;
use crate::report::document::Report;
use crate::report::pilot::PilotReport;
use crate::scenario::ScenarioFile;

/// Answers the sweep if it is one of a pilot and needs no simulation. Returns false if it is still to be run.
pub(super) fn answer(console: &Console, args: &SweepArgs, file: &ScenarioFile) -> Result<bool, Failure> {
    let Some(pilot) = file.pilot() else { return Ok(false) };
    let file = with_axes(file, args)?;
    let question = match simulating_flag(args) {
        Some(flag) => Err(flag.to_owned()),
        None => file.question_to(pilot)?,
    };
    match question {
        Ok(question) => {
            pilot.notes.iter().for_each(|note| console.note(note));
            let (sweep, command) = (PilotSweep::of(&file, pilot, question)?, repeat(file.seed()));
            print(
                console,
                args,
                &PilotReport { sweep: &sweep, name: file.name(), seed: file.seed(), command: &command },
            )?;
            Ok(true)
        }
        Err(reason) => {
            console.note(&format!(
                "{reason} needs a simulation, so this is an ordinary sweep: its intervals leave out the uncertainty of \
                 the pilot, and a vote stops as soon as it is decided"
            ));
            Ok(false)
        }
    }
}

/// Applies the axes. Every agent casts one vote, so `--agents` gives the numbers of votes unless a key does.
fn with_axes(file: &ScenarioFile, args: &SweepArgs) -> Result<ScenarioFile, Failure> {
    let has_votes =
        args.scenario.set.iter().chain(&args.questions.axis).any(|it| it.trim().starts_with("agreement.of"));
    let mut args = args.clone();
    let votes = args.scenario.agents.take_if(|_| !has_votes);
    let file = prepare::with_axes(file.clone(), &args)?;
    votes.map_or(Ok(file.clone()), |votes| input::with_axis(&file, "--agents", "agreement.of", &votes))
}

/// Returns a flag that is about simulated runs.
fn simulating_flag(args: &SweepArgs) -> Option<&'static str> {
    let flags = [
        (args.questions.find.is_some(), "--find"),
        (args.questions.sensitivity.is_some(), "--sensitivity"),
        (args.design != "grid", "--design"),
        (args.precision.is_some(), "--precision"),
        (args.job_script.is_some(), "--job-script"),
        (args.shard.is_some(), "--shard"),
        (args.per_run.is_some(), "--per-run"),
        (args.resume, "--resume"),
        (args.dry_run, "--dry-run"),
        (args.independent, "--independent"),
        (args.verify, "--verify"),
    ];
    flags.into_iter().find_map(|(is_given, flag)| is_given.then_some(flag))
}

fn print(console: &Console, args: &SweepArgs, report: &PilotReport<'_>) -> CommandResult {
    if args.reps.is_some() {
        console.note("--reps has no effect: a pilot's accuracies are computed, not simulated");
    }
    if let Some(folder) = &args.output {
        if PlanFile::read(folder)?.is_some() {
            return Err(Failure::Usage(format!(
                "-o {}: it holds another sweep; nothing was written",
                folder.display()
            )));
        }
        console.write(&folder.join("sweep.csv"), report.csv().as_bytes())?;
        console.write(&folder.join("curve.svg"), report.to_svg().as_bytes())?;
    }
    console.emit(report, args.page.html.as_deref())
}
