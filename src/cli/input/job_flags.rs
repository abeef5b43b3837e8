//! `--tasks` and `--serial`, which describe a job without a scenario file, and `--profile`.

use std::fmt::Display;

use clap::Command;

use crate::cli::args::PriceArgs;
use crate::cli::input::{Input, InputOptions, agent_flags};
use crate::cli::terminal::console::{Failure, shell_word};
use crate::commands::changes::{PARALLEL_KEY, SERIAL_KEY};
use crate::commands::equal_tasks::{DEFAULT_TEAM, PROFILE_KEY, TASKS_KEY, comma_separated};
use crate::commands::{DefaultTeams, EqualTasks, typed_counts};
use crate::problem::one_line;
use crate::scenario::{ScenarioFile, argument_values, has_several_values};

#[derive(Clone, Debug, clap::Args)]
pub(in crate::cli) struct JobFlags {
    /// Number of equal tasks, instead of a scenario
    #[arg(long, value_name = "N", help_heading = "Job without a scenario", allow_negative_numbers = true)]
    tasks: Option<String>,
    /// Share of these tasks that run one after another, before the others can start: 10% or 0.1, and 0 by default
    #[arg(long, value_name = "SHARE", help_heading = "Job without a scenario", allow_negative_numbers = true)]
    serial: Option<String>,
    /// Profile of the agents: a name from `brooks list profiles`, or a file such as `brooks calibrate` writes. Other
    /// settings apply on top of it
    #[arg(long, value_name = "NAME|FILE", help_heading = "Agent model")]
    pub(in crate::cli) profile: Option<String>,
}

/// A command that takes `--tasks` instead of a scenario.
#[derive(Clone, Copy)]
pub(in crate::cli) struct JobCommand {
    name: &'static str,
    teams: DefaultTeams,
    /// The options that complete an example of the command.
    example: &'static str,
}

impl JobCommand {
    pub(in crate::cli) const SWEEP: JobCommand =
        JobCommand::new("sweep", DefaultTeams::Curve, "--serial 10% --error-rate 0.1");
    pub(in crate::cli) const OPTIMAL: JobCommand =
        JobCommand::new("optimal", DefaultTeams::CurveOfOneJob, "--deadline 10m");
    pub(in crate::cli) const RUN: JobCommand = JobCommand::new("run", DefaultTeams::One, "-n 8");
    pub(in crate::cli) const COMPARE: JobCommand = JobCommand::new("compare", DefaultTeams::One, "-a all");
    pub(in crate::cli) const DIFF: JobCommand =
        JobCommand::new("diff", DefaultTeams::One, "--between self_claim,lead_dynamic");
    const ALL: [JobCommand; 5] =
        [JobCommand::SWEEP, JobCommand::OPTIMAL, JobCommand::RUN, JobCommand::COMPARE, JobCommand::DIFF];

    const fn new(name: &'static str, teams: DefaultTeams, example: &'static str) -> JobCommand {
        JobCommand { name, teams, example }
    }

    /// Makes the input optional. Other commands require `ScenarioArgs::scenario`, so it defaults to an empty name.
    fn declare(self, command: Command) -> Command {
        let name = self.name;
        let inputs = match name {
            "compare" => "<SCENARIO> [OTHER]...",
            "diff" => "<A> [B]",
            _ => "<SCENARIO>",
        };
        let usage = format!("brooks {name} [OPTIONS] --tasks <N>\n       brooks {name} [OPTIONS] {inputs}");

        command.override_usage(usage).mut_args(|argument| {
            let help = argument.get_help().map_or_default(ToString::to_string);
            match (argument.get_id().as_str(), self.teams) {
                ("scenario", _) => argument.required(false).default_value("").hide_default_value(true),
                ("sides", _) => argument.required(false),
                ("tasks" | "serial", DefaultTeams::Curve) => argument.help(help + "; a list or range makes an axis"),
                ("profile", DefaultTeams::Curve) => argument.help(help + "; a list makes an axis"),
                ("tasks", DefaultTeams::CurveOfOneJob) => argument
                    .help(format!("{help}. By default, the best size of a self_claim team is then searched for")),
                ("tasks", DefaultTeams::One) => {
                    argument.help(format!("{help}. The team then has {DEFAULT_TEAM} agents by default"))
                }
                _ => argument,
            }
        })
    }

    fn missing_job(self) -> Failure {
        let JobCommand { name, example, .. } = self;
        Failure::Usage(format!(
            "no job is given. Describe it with flags, or name a scenario:\n  \
             brooks {name} --tasks 200 --latency 30s {example}\n  \
             brooks {name} SCENARIO    a file, a recording, or a name from `brooks list scenarios`"
        ))
    }
}

/// Lets `--tasks` take the place of the scenario in every command that has both.
pub(in crate::cli) fn declare(root: Command) -> Command {
    JobCommand::ALL.into_iter().fold(root, |root, job| root.mut_subcommand(job.name, |command| job.declare(command)))
}

impl JobFlags {
    /// Opens `scenario`. If that name is empty, opens the job that the flags describe.
    pub(in crate::cli) fn open(
        &self,
        command: JobCommand,
        scenario: &str,
        options: &InputOptions,
        prices: &PriceArgs,
    ) -> Result<Input, Failure> {
        if !scenario.is_empty() {
            let input = Input::open_priced(scenario, options, prices)?;
            self.refuse_beside(&input.file)?;
            return Ok(input);
        }

        let tasks = self.equal_tasks()?.ok_or_else(|| command.missing_job())?;
        let counts = self.tasks.as_deref().and_then(|tasks| typed_counts::without_thousands(tasks).ok());
        for (flag, value) in [("tasks", &counts), ("serial", &self.serial)] {
            if let Some(value) = value
                && command.teams != DefaultTeams::Curve
                && has_several_values(value)
            {
                return Err(Failure::Usage(agent_flags::takes_one_value(flag, value)));
            }
        }
        Input::generated(&tasks, command.teams, options, prices)
    }

    /// Returns the tasks, or `None` without `--tasks`. The flags for the agents have already become settings.
    pub(in crate::cli) fn equal_tasks(&self) -> Result<Option<EqualTasks>, Failure> {
        let Some(tasks) = self.tasks.as_deref() else { return Ok(None) };
        let serial = self.serial.as_deref().unwrap_or("0");
        Ok(Some(EqualTasks::from_flags(&[("tasks", tasks), ("serial", serial)])?))
    }

    /// Returns the flags that were given, each with its value and the key that it sets.
    pub(in crate::cli) fn typed(&self) -> Vec<(&str, &str, &str)> {
        let flags = [
            ("--tasks", &self.tasks, TASKS_KEY),
            ("--serial", &self.serial, PARALLEL_KEY),
            ("--profile", &self.profile, PROFILE_KEY),
        ];
        flags.into_iter().filter_map(|(flag, value, key)| Some((flag, value.as_deref()?, key))).collect()
    }

    /// Refuses `--tasks` and `--serial` in a comparison of several inputs.
    pub(in crate::cli) fn refuse_beside_inputs(&self) -> Result<(), Failure> {
        if self.tasks.is_none() && self.serial.is_none() {
            return Ok(());
        }
        let message = "--tasks and --serial describe a job without a scenario. To compare that job with another input, \
                       first write it with `brooks new job.yaml --tasks N`";
        Err(Failure::Usage(message.to_owned()))
    }

    /// Refuses the flags beside a scenario, and names the key of that scenario to set instead.
    pub(in crate::cli) fn refuse_beside(&self, file: &ScenarioFile) -> Result<(), Failure> {
        let (flag, advice) = match (&self.tasks, &self.serial) {
            (Some(tasks), _) => ("--tasks", advise_on_tasks(file, tasks)),
            (None, Some(serial)) => ("--serial", advise_on_serial(file, serial)),
            (None, None) => return Ok(()),
        };
        Err(Failure::Usage(format!("{flag} describes a job without a scenario. To change this one, {advice}")))
    }
}

fn advise_on_tasks(file: &ScenarioFile, tasks: &str) -> String {
    let workload = file.root().key("workload").map_or(&[][..], |workload| workload.entries());
    let counted = workload.iter().find(|(_, value)| value.key("tasks").is_some());
    let counts = typed_counts::without_thousands(tasks).and_then(|tasks| argument_values(&tasks)).unwrap_or_default();
    match counted {
        Some((generator, _)) => use_key(&format!("workload.{}.tasks", generator.name), &counts),
        None if file.value_at("workload.workflow").is_some() => use_key("workload.items", &counts),
        None => match workload.first() {
            Some((key, value)) if !value.entries().is_empty() => {
                format!("use --set with the keys that `brooks explain workload.{}` names", key.name)
            }
            _ => format!("edit its tasks (workload.tasks), or generate them with the key {TASKS_KEY}"),
        },
    }
}

fn advise_on_serial(file: &ScenarioFile, serial: &str) -> String {
    if file.value_at(PARALLEL_KEY).is_none() {
        return format!("edit the dependencies in its workload, or generate its tasks with the key {SERIAL_KEY}");
    }
    use_key(SERIAL_KEY, &argument_values(serial).unwrap_or_default())
}

/// Returns the advice to give `key` these values.
fn use_key(key: &str, values: &[impl Display]) -> String {
    let option = if values.len() > 1 { "--axis" } else { "--set" };
    let values = if values.is_empty() { "VALUE".to_owned() } else { comma_separated(values) };
    format!("use {option} {}", shell_word(&one_line(&format!("{key}={values}"))))
}
