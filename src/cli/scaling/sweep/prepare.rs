//! The sweep that the command line describes: axes, replications and design.

use crate::cli::input;
use crate::cli::scaling::sweep::args::SweepArgs;
use crate::cli::scaling::sweep::resumed_sizes::with_resumed_sizes;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::cli::threads::precision;
use crate::commands::Job;
use crate::experiment::Sweep;
use crate::experiment::sweep::ReplicationCount;
use crate::experiment::sweep::design::Design;
use crate::problem::quantity;
use crate::scenario::ScenarioFile;

/// Maximum replications per point with `--per-run`: single runs stay in memory until their point is finished.
const MAX_KEPT_RUNS: u64 = 1 << 18;

/// Applies `--set`, `--agents`, `--architecture` and `--axis`. A sampled design or a sensitivity analysis needs only
/// the ends of an axis, so a range such as `0..0.5` becomes `0,0.5`.
pub(super) fn with_axes(job: &Job, args: &SweepArgs) -> Result<Job, Failure> {
    let mut axes = input::axes_in_force(job.scenario(), &args.questions.axis)?;
    if args.design != "grid" || args.questions.sensitivity.is_some() {
        for axis in &mut axes {
            if let Some((low, high)) = plain_range_ends(&axis.value) {
                axis.value = format!("{low},{high}");
            }
        }
    }

    let changes = input::axes(&args.scenario.set, args.scenario.agents.as_deref(), args.architecture.as_deref());
    with_resumed_sizes(job.with_axes(&input::with_axis_options(changes, &axes))?, args)
}

/// Returns the ends of a range such as `0..0.5`. Returns `None` if it has a comma, a parenthesis or a step.
fn plain_range_ends(values: &str) -> Option<(&str, &str)> {
    let (low, high) = quantity::range_ends(values)?;
    let is_plain = !values.contains([',', '(']) && !high.contains(" by ");
    is_plain.then_some((low, high))
}

/// Returns the sweep over the axes of a job.
pub(super) fn sweep<'a>(job: &'a Job, args: &SweepArgs) -> Result<Sweep<'a>, Failure> {
    let sweep = job.plan(replication_count(job, args)?, args.max_reps);
    Ok(if args.independent { sweep.independent() } else { sweep })
}

/// Returns the replications that the command line asks for, or `None` to leave the choice to the job.
fn replication_count(job: &Job, args: &SweepArgs) -> Result<Option<ReplicationCount>, Failure> {
    if let Some(relative) = args.precision {
        return Ok(Some(ReplicationCount::Precise(precision(relative, args.max_reps)?)));
    }

    let mut count = args.reps;
    // A stated number keeps a large job from stopping early.
    let needs_every_run = (args.require_complete || args.per_run.is_some()) && !job.scenario().is_adaptive();
    if count.is_none() && (needs_every_run || args.questions.sensitivity.is_some()) {
        count = Some(job.scenario().replications());
    }
    if count == Some(0) {
        return Err(Failure::Usage("--reps 0: expected at least 1".to_owned()));
    }
    Ok(count.map(ReplicationCount::Fixed))
}

/// Applies `--design`.
pub(super) fn with_design<'a>(sweep: Sweep<'a>, file: &ScenarioFile, args: &SweepArgs) -> Result<Sweep<'a>, Failure> {
    let usage = |why: String| Failure::Usage(format!("--design {why}"));
    let design = Design::parse(&args.design).map_err(usage)?;
    Ok(match design.points(sweep.axes(), file.seed()).map_err(usage)? {
        Some(points) => sweep.of_points(points),
        None => sweep,
    })
}

/// Checks the limit of `--per-run`, and notes values outside the range of a learned profile.
pub(super) fn check(console: &Console, args: &SweepArgs, sweep: &Sweep<'_>) -> CommandResult {
    if args.per_run.is_some() && sweep.replications() > MAX_KEPT_RUNS {
        return Err(Failure::Usage(format!(
            "--per-run: {} runs per point; expected at most {MAX_KEPT_RUNS}",
            sweep.replications()
        )));
    }
    if let Some(outside) = sweep.outside() {
        console.note(&outside);
    }
    Ok(())
}
