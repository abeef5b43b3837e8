//! `brooks compare`: architectures, or any settings, with common random numbers.

use crate::cli::args::ScenarioArgs;
use crate::cli::choosing::compare_args::CompareArgs;
use crate::cli::choosing::compare_designs;
use crate::cli::choosing::compare_timeline::entrants;
use crate::cli::input::idle_settings;
use crate::cli::input::job_flags::JobCommand;
use crate::cli::input::{self};
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::cli::terminal::progress::Progress;
use crate::cli::threads;
use crate::commands::{Changes, Job};
use crate::experiment::compare;
use crate::experiment::result::is_agents;
use crate::experiment::scenario_notes::AskedPoints;
use crate::scenario::{Node, TEAM_SIZE};

pub(in crate::cli) fn compare(console: &Console, args: &CompareArgs) -> CommandResult {
    let CompareArgs { job_flags, input_flags, prices, timeline, .. } = args;
    if !args.others.is_empty() {
        job_flags.refuse_beside_inputs()?;
        return compare_designs::compare(console, args);
    }

    let options = input_flags.options().asking(&args.scenario.set, None, args.between.as_deref());
    let input = job_flags.open(JobCommand::COMPARE, &args.scenario.scenario, &options, prices)?;
    let job_with = |scenario_args: &ScenarioArgs| -> Result<Job, Failure> {
        let file = input.scenario_among(console, scenario_args, &args.architectures, args.between.as_deref())?;
        Ok(input.job(file))
    };
    let job = job_with(&args.scenario)?;
    job.refuse_pilot("compare")?;
    let file = job.scenario();
    let variants = input::variants(file, &args.architectures, args.between.as_deref())?;
    let sizes = team_sizes(&job, args)?;
    if let Some(fixed) = input::fixed_axes(file, &variants, TEAM_SIZE) {
        console.note(&fixed);
    }

    let replications = match args.precision {
        Some(relative) => threads::precise(console, relative, args.max_reps, |precision, done| {
            compare::replications(file, &variants, &sizes, precision, done)
        })?,
        None => args.reps.unwrap_or_else(|| file.replications()),
    };
    if args.reps.is_some() {
        console.tell_later(job.short_runs_note("--reps"));
    }
    let points = (variants.len() * sizes.len()) as u64;
    // Each team is simulated along with the baseline team that its speedup is measured against.
    let total_runs = 2 * points * replications;
    let progress = Progress::new(console, total_runs);
    let are_sizes_given = args.scenario.agents.is_some();
    let answer = job.compare((&variants, &sizes), are_sizes_given, replications, &|runs| progress.add(runs))?;
    let took = progress.finish();
    console.verbose(&format!("{total_runs} runs in {:.2} s", took.as_secs_f64()));

    timeline.write(console, &job.picture_title(file.name()), || entrants(file, &variants, &sizes), replications)?;
    if job.is_recording() {
        timeline.tell_simulated(console);
    }

    // To find a `--set` that has no effect, `idle_settings` sets up the comparison again without it.
    let question_with = |scenario_args: &ScenarioArgs| {
        let job = job_with(scenario_args)?;
        let variants = input::variants(job.scenario(), &args.architectures, args.between.as_deref())?;
        Ok(AskedPoints::of_teams(job.scenario(), &variants, &team_sizes(&job, args)?))
    };
    console.tell_later(file.unused_measurements("brooks compare"));
    console.tell_later(idle_settings::notes(&args.scenario, &question_with, None));
    console.emit_answer(&answer, args.page.html.as_deref())
}

/// Returns the team sizes to compare.
fn team_sizes(job: &Job, args: &CompareArgs) -> Result<Vec<Node>, Failure> {
    if let Some(agents) = &args.scenario.agents {
        return Ok(job.with(&Changes::default().axis("agents", agents))?.swept_sizes().to_vec());
    }
    let is_size_set = args.scenario.set.iter().any(|setting| is_agents(&setting.path));
    Ok(job.sizes_to_compare(is_size_set, args.between.is_some())?)
}
