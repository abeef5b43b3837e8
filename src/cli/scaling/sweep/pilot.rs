//! `brooks sweep` on a *pilot*: a table of recorded answers that models gave to the same questions. The sweep tells how
//! many votes of which model or mix of models to use.

use std::path::Path;

use crate::cli::input::traces;
use crate::cli::scaling::sweep::args::SweepArgs;
use crate::cli::scaling::sweep::dry_run;
use crate::cli::scaling::sweep::show::{BRIEF_TABLE, write_figure};
use crate::cli::stored::earlier_sweep;
use crate::cli::terminal::console::{Console, Failure};
use crate::commands::{Job, Studies};

/// Prints the answer if it can be computed without simulation. Returns false if the sweep still has to be simulated.
pub(super) fn answer(console: &Console, args: &SweepArgs, job: &Job, figure: Option<&Path>) -> Result<bool, Failure> {
    let computed = job.computed(simulating_flag(args))?;
    traces::print_notes(console, &computed.notes);
    let Some(answer) = computed.answer else { return Ok(false) };
    if args.dry_run {
        dry_run::without_runs(console);
        return Ok(true);
    }
    if args.reps.is_some() {
        console.note("--reps has no effect: a pilot's accuracies are computed, not simulated");
    }

    if let Some(folder) = &args.output {
        let _room = earlier_sweep::make_room_without_plan(folder)?;
        console.write(&folder.join("sweep.csv"), answer.to_csv().as_bytes())?;
        console.write(&folder.join(BRIEF_TABLE), answer.brief_csv().as_bytes())?;
        console
            .write(&folder.join("curve.svg"), answer.study(Studies::CHART).chart().unwrap_or_default().as_bytes())?;
    }
    console.emit_answer(&answer, args.page.html.as_deref())?;
    write_figure(console, &answer, figure)?;
    Ok(true)
}

/// Returns one of the given options that make sense only for simulated runs, if there is any.
pub(super) fn simulating_flag(args: &SweepArgs) -> Option<&'static str> {
    let flags = [
        (args.questions.find.is_some(), "--find"),
        (args.questions.sensitivity.is_some(), "--sensitivity"),
        (args.design != "grid", "--design"),
        (args.precision.is_some(), "--precision"),
        (args.job_script.is_some(), "--job-script"),
        (args.shard.is_some(), "--shard"),
        (args.per_run.is_some(), "--per-run"),
        (args.resume, "--resume"),
        (args.independent, "--independent"),
        (args.verify, "--verify"),
    ];
    flags.into_iter().find_map(|(is_given, flag)| is_given.then_some(flag))
}
