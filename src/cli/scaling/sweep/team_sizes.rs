//! The team sizes of a job from flags, if the command line states none.

use crate::cli::args::SweepArgs;
use crate::cli::input::job_flags;
use crate::cli::stored::plan::PlanFile;
use crate::cli::stored::shard;
use crate::cli::terminal::console::Failure;
use crate::commands::equal_tasks::comma_separated;
use crate::commands::{Changes, EqualTasks, Job};
use crate::scenario::{ScenarioFile, TEAM_SIZE};

/// Gives a job from flags the sizes that suit it. All `changes` must have been applied, because they can change
/// its width. A resumed sweep keeps the sizes of its folder.
pub(super) fn with_default_sizes(job: Job, changes: &Changes, args: &SweepArgs) -> Result<Job, Failure> {
    if !job_flags::replace_scenario(args) || changes.states_sizes(job.scenario()) {
        return Ok(job);
    }

    match resumed_sizes(args)?.or_else(|| EqualTasks::curve_sizes(job.scenario())) {
        Some(sizes) => Ok(job.with_axes(&Changes::default().axis("agents", &sizes))?),
        None => Ok(job),
    }
}

/// Returns the sizes of the sweep that `--resume` continues, if its folder has one.
fn resumed_sizes(args: &SweepArgs) -> Result<Option<String>, Failure> {
    let Some(output) = args.output.as_deref() else { return Ok(None) };
    if !args.resume {
        return Ok(None);
    }

    let folder = match &args.shard {
        Some(text) => shard::parse(text)?.folder_in(output),
        None => output.to_owned(),
    };
    let Some(plan) = PlanFile::read(&folder)? else { return Ok(None) };
    let mut axes = plan.focus.source.scenario().into_iter().flat_map(ScenarioFile::axes);
    Ok(axes.find(|axis| axis.path == TEAM_SIZE).map(|axis| comma_separated(&axis.values)))
}
