//! A resumed sweep from flags keeps the sizes that were stated when it started.

use crate::cli::scaling::sweep::args::SweepArgs;
use crate::cli::stored::plan::PlanFile;
use crate::cli::stored::shard;
use crate::cli::terminal::console::Failure;
use crate::commands::equal_tasks::comma_separated;
use crate::commands::{Changes, Job};
use crate::scenario::{ScenarioFile, TEAM_SIZE};

pub(super) fn with_resumed_sizes(job: Job, args: &SweepArgs) -> Result<Job, Failure> {
    if !args.describes_job() || args.scenario.agents.is_some() || !job.scenario().has_auto_sizes() {
        return Ok(job);
    }

    match resumed_sizes(args)? {
        Some(sizes) => Ok(job.with_axes(&Changes::default().axis("agents", &sizes))?),
        None => Ok(job),
    }
}

/// Returns the stated sizes of the sweep that `--resume` continues, if its folder has one.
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
    let with_stated_sizes = plan.focus.source.scenario().filter(|file| !file.has_auto_sizes());
    let mut axes = with_stated_sizes.into_iter().flat_map(ScenarioFile::axes);
    Ok(axes.find(|axis| axis.path == TEAM_SIZE).map(|axis| comma_separated(&axis.values)))
}
