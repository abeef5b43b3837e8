//! The flags with which `brooks optimal` takes a job and its agents as `brooks sweep` does, without a scenario file.

use crate::cli::args::{OptimalArgs, PriceArgs};
use crate::cli::input::job_flags::{JobCommand, JobFlags};
use crate::cli::input::{Input, InputOptions};
use crate::cli::terminal::console::{Console, Failure};

#[derive(Debug, clap::Args)]
pub(super) struct JobOptions {
    #[command(flatten)]
    flags: JobFlags,
}

impl JobOptions {
    /// Opens the scenario, or else the job that the flags describe. Returns it with the arguments, in which a job with
    /// `agents: auto` has only its own architecture unless the user or an axis names others.
    pub(super) fn open(
        &self,
        console: &Console,
        args: &OptimalArgs,
        options: &InputOptions,
        prices: &PriceArgs,
    ) -> Result<(Input, OptimalArgs), Failure> {
        let input = self.flags.open(JobCommand::OPTIMAL, &args.scenario.scenario, options, prices)?;

        let mut args = args.clone();
        let sweeps_architectures = input.file.axes().iter().any(|axis| axis.path == "architecture");
        if input.file.has_auto_sizes()
            && !sweeps_architectures
            && args.architectures.is_empty()
            && args.between.is_none()
        {
            let team = input.scenario(console, &args.scenario)?.scenario()?;
            args.architectures.push(team.architecture_name);
        }
        Ok((input, args))
    }
}
