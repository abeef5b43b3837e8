//! A job of equal tasks, described by a few numbers instead of a scenario file.

use std::collections::BTreeMap;
use std::fmt::Display;

use crate::architecture::Registry;
use crate::commands::agent_flag::{AgentFlag, edits_rate_limit, invalid, only_one_value};
use crate::commands::changes::Changes;
pub(crate) use crate::commands::changes::PARALLEL_KEY;

use crate::commands::job::Job;
use crate::commands::limits::TypedLimits;
use crate::commands::typed_counts;
use crate::plan::ReadOptions;
use crate::problem::{Problems, quantity, yaml};
use crate::scenario::library::{Files, no_files};
use crate::scenario::{ScenarioFile, argument_values, has_several_values};
use crate::workload::MAX_TASKS;

pub(crate) const TASKS_KEY: &str = "workload.amdahl.tasks";
pub(crate) const PROFILE_KEY: &str = "team.profile";
/// The size of the team in a command that simulates only one size.
pub(crate) const DEFAULT_TEAM: u32 = 4;

/// Describes a job of equal tasks and its agents, as the flags of `brooks sweep --tasks` do.
///
/// Whatever you leave out is neutral: there are no serial tasks, errors, conflicts, prices or rate limits. The values
/// are checked by [`EqualTasks::job`].
///
/// ```
/// use brooks::{Changes, EqualTasks};
///
/// let job = EqualTasks::new(40)
///     .latency("30s")
///     .model("claude-sonnet-5")
///     .input_tokens(6000)
///     .output_tokens(800)
///     .with(&Changes::default().axis("agents", "1,4"))
///     .job()?;
/// assert_eq!(job.sweep()?.chosen()[0].agents, 4);
/// # Ok::<(), brooks::Problems>(())
/// ```
#[derive(Clone, Debug)]
#[must_use]
pub struct EqualTasks {
    // All values are written as on the command line, where a list or a range makes an axis.
    tasks: String,
    serial: String,
    profile: Option<String>,
    agent_flags: BTreeMap<AgentFlag, String>,
    changes: Changes,
    /// The settings that were given after the rate limit, and change it.
    limit_edits: Changes,
    limits: TypedLimits,
}

/// The team sizes that a job of equal tasks has unless the user states some.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum DefaultTeams {
    /// The sizes of a scaling curve.
    Curve,
    /// The same sizes, for a command that takes only one job.
    CurveOfOneJob,
    /// One small team.
    One,
}

impl EqualTasks {
    /// Starts a job with this number of tasks.
    pub fn new(tasks: u64) -> EqualTasks {
        EqualTasks {
            tasks: tasks.to_string(),
            serial: "0".to_owned(),
            profile: None,
            agent_flags: BTreeMap::new(),
            changes: Changes::default(),
            limit_edits: Changes::default(),
            limits: TypedLimits::default(),
        }
    }

    /// Sets the share of the tasks, from 0 to 1, that run one after another before the others can start.
    pub fn serial(self, share: f64) -> EqualTasks {
        EqualTasks { serial: share.to_string(), ..self }
    }

    /// Starts from a built-in profile of the agents, or from a file that [`EqualTasks::job_with_files`] reads. All other
    /// values apply on top of it.
    pub fn profile(self, name: &str) -> EqualTasks {
        EqualTasks { profile: Some(yaml::quoted(name)), ..self }
    }

    /// Sets the time of a task, such as `30s` or `lognormal(median=30s, p95=90s)`.
    pub fn latency(self, time: &str) -> EqualTasks {
        self.with_agent_flag(AgentFlag::Latency, time)
    }

    /// Sets how much the times of tasks vary: their standard deviation as a share of their mean, such as 0.5. The mean
    /// stays that of [`EqualTasks::latency`].
    pub fn spread(self, share: f64) -> EqualTasks {
        self.with_agent_flag(AgentFlag::Spread, share)
    }

    /// Sets the probability that an attempt at a task is wrong.
    pub fn error_rate(self, probability: f64) -> EqualTasks {
        self.with_agent_flag(AgentFlag::ErrorRate, probability)
    }

    /// Sets the probability that a task conflicts with each one that was accepted while it ran.
    pub fn conflict_probability(self, probability: f64) -> EqualTasks {
        self.with_agent_flag(AgentFlag::ConflictProbability, probability)
    }

    /// Bills all calls at the list prices of a model. This changes neither the time of a task nor its errors.
    pub fn model(self, name: &str) -> EqualTasks {
        self.with_agent_flag(AgentFlag::Model, name)
    }

    /// Sets the length of each call's prompt.
    pub fn input_tokens(self, tokens: u32) -> EqualTasks {
        self.with_agent_flag(AgentFlag::InputTokens, tokens)
    }

    /// Sets the tokens that an agent writes for one task.
    pub fn output_tokens(self, tokens: u32) -> EqualTasks {
        self.with_agent_flag(AgentFlag::OutputTokens, tokens)
    }

    /// Sets what the provider allows the whole team: `50` for requests a minute, or limits such as
    /// `requests=50,tokens=450k`, `5/s`, `1000/day` and `concurrent=8`.
    pub fn rate_limit(self, limits: &str) -> EqualTasks {
        self.with_agent_flag(AgentFlag::RateLimit, limits)
    }

    /// Sets the time within which the job must finish, such as `10m`. See [`Job::with_deadline`].
    pub fn deadline(mut self, time: &str) -> EqualTasks {
        self.limits.deadline = Some(time.to_owned());
        self
    }

    /// Limits the mean cost of a run: `2usd`, or `200k tokens` without prices. See [`Job::with_budget`].
    pub fn budget(mut self, cost: &str) -> EqualTasks {
        self.limits.budget = Some(cost.to_owned());
        self
    }

    /// Adds any other settings and axes. Unlike those of [`Job::with`], they count when the team sizes are chosen.
    ///
    /// The values of the other methods take precedence, except that a path such as `rate_limits[0].burst` changes a
    /// rate limit that was set before.
    pub fn with(self, changes: &Changes) -> EqualTasks {
        if !self.agent_flags.contains_key(&AgentFlag::RateLimit) {
            return EqualTasks { changes: self.changes.followed_by(changes), ..self };
        }

        let (limit_edits, others) = changes.clone().partition_settings(edits_rate_limit);
        EqualTasks {
            changes: self.changes.followed_by(&others),
            limit_edits: self.limit_edits.followed_by(&limit_edits),
            ..self
        }
    }

    /// Returns the job. Unless you have stated team sizes, it sweeps the powers of two up to the number of tasks that
    /// can run at once, and that number itself, but at most 64 agents. Its answer then searches for the best size,
    /// also beyond 64; see
    /// [`Answer::chosen`](crate::Answer::chosen).
    ///
    /// # Errors
    ///
    /// Invalid values.
    pub fn job(&self) -> Result<Job, Problems> {
        self.job_with_files(&no_files())
    }

    /// Like [`EqualTasks::job`], for a job that names files, such as a profile.
    ///
    /// # Errors
    ///
    /// Invalid values, and the problems of the files.
    pub fn job_with_files(&self, files: &Files) -> Result<Job, Problems> {
        self.build(DefaultTeams::Curve, files, Registry::default())
    }

    /// Reads flags, each a name without its dashes and a value as on the command line.
    ///
    /// # Errors
    ///
    /// An unknown name.
    #[doc(hidden)]
    pub fn from_flags(flags: &[(&str, &str)]) -> Result<EqualTasks, Problems> {
        let mut job = EqualTasks::new(0);
        for &(name, value) in flags {
            match name {
                "tasks" => value.clone_into(&mut job.tasks),
                "serial" => value.clone_into(&mut job.serial),
                "deadline" => job = job.deadline(value),
                "budget" => job = job.budget(value),
                "profile" => job.profile = Some(value.to_owned()),
                _ => job = job.with_agent_flag(AgentFlag::named(name)?, value),
            }
        }
        Ok(job)
    }

    /// Returns the job with these `teams`, for a front end with its own files and protocols.
    ///
    /// # Errors
    ///
    /// Invalid values, and the problems of the files.
    #[doc(hidden)]
    pub fn build(&self, teams: DefaultTeams, files: &Files, registry: Registry) -> Result<Job, Problems> {
        let changes = self.all_changes(teams)?;
        let mut job = Job::from(self.bare_scenario(teams, files, registry, ReadOptions::default())?).with(&changes)?;
        job.file = job.file.with_pinned_grid();
        job.with_limits(self.limits.clone())
    }

    /// Returns the scenario with only the tasks and the team sizes. Its profile sets nothing, so that only the user's own
    /// numbers apply.
    pub(crate) fn bare_scenario(
        &self,
        teams: DefaultTeams,
        files: &Files,
        registry: Registry,
        options: ReadOptions,
    ) -> Result<ScenarioFile, Problems> {
        let yaml = self.to_yaml(teams)?;
        let file = ScenarioFile::parse_as("--tasks", yaml.as_bytes(), files, registry, options)?;
        if teams == DefaultTeams::One { Ok(file) } else { file.with_auto_sizes() }
    }

    fn to_yaml(&self, teams: DefaultTeams) -> Result<String, Problems> {
        let tasks = typed_counts::without_thousands(&self.tasks).map_err(|why| invalid("tasks", &why))?;
        check_single("tasks", &tasks, teams)?;
        check_single("serial", &self.serial, teams)?;
        let tasks = parse_values("tasks", &tasks, parse_task_count)?;
        let fractions = parallel_fractions(&self.serial)?;

        let mut lines = vec![
            "name: job".to_owned(),
            "workload:".to_owned(),
            format!("  amdahl: {{ tasks: {}, parallel_fraction: {}, free: after }}", tasks[0], fractions[0]),
            "team:".to_owned(),
            "  profile: { origin: the flags of brooks sweep }".to_owned(),
        ];
        if teams == DefaultTeams::One {
            lines.push(format!("  agents: {DEFAULT_TEAM}"));
        }
        if tasks.len() > 1 || fractions.len() > 1 {
            lines.push("sweep:".to_owned());
        }
        if tasks.len() > 1 {
            lines.push(format!("  {TASKS_KEY}: {tasks:?}"));
        }
        if fractions.len() > 1 {
            let values: Vec<String> = fractions.iter().map(f64::to_string).collect();
            lines.push(format!("  {PARALLEL_KEY}: [{}]", values.join(", ")));
        }
        Ok(lines.join("\n"))
    }

    /// Returns the changes to the bare scenario, in the order in which they apply.
    fn all_changes(&self, teams: DefaultTeams) -> Result<Changes, Problems> {
        let mut changes = Changes::default();
        if let Some(profile) = &self.profile {
            check_single("profile", profile, teams)?;
            changes = if has_several_values(profile) {
                changes.axis_by("--profile", PROFILE_KEY, profile)
            } else {
                changes.set(PROFILE_KEY, profile)
            };
        }
        changes = changes.followed_by(&self.changes);

        for (flag, value) in &self.agent_flags {
            changes = flag.add_to(changes, value, teams == DefaultTeams::Curve)?;
        }
        Ok(changes.followed_by(&self.limit_edits).with_architectures_first())
    }

    fn with_agent_flag(mut self, flag: AgentFlag, value: impl Display) -> EqualTasks {
        self.agent_flags.insert(flag, value.to_string());
        self
    }
}

/// Refuses a list or a range, unless the job is for a sweep.
fn check_single(flag: &str, value: &str, teams: DefaultTeams) -> Result<(), Problems> {
    if teams != DefaultTeams::Curve && has_several_values(value) {
        return Err(only_one_value(flag, value));
    }
    Ok(())
}

/// Parses the value, list or range of a flag. The result is never empty.
fn parse_values<T>(flag: &str, text: &str, parse: fn(&str) -> Result<T, String>) -> Result<Vec<T>, Problems> {
    let values = argument_values(text).and_then(|values| values.iter().map(|value| parse(value)).collect());
    values.map_err(|why| invalid(flag, &why))
}

fn parse_task_count(text: &str) -> Result<u64, String> {
    match quantity::count(text) {
        Ok(count) if count > MAX_TASKS => Err(too_many_tasks(count)),
        Ok(count) if count > 0 => Ok(count),
        _ => Err(format!("\"{text}\" is not a whole number from 1 to {MAX_TASKS}; commas separate the values")),
    }
}

/// Says which share of a job that is too large can stand for the whole.
fn too_many_tasks(count: u64) -> String {
    let parts = count.div_ceil(MAX_TASKS);
    format!(
        "{count} tasks are more than the {MAX_TASKS} that can be simulated. Simulate 1/{parts} of the job with --tasks \
         {}, and multiply its time and cost by {parts}",
        count.div_ceil(parts)
    )
}

/// Returns 1 minus each serial share, rounded to 12 decimals, so that 1 - 0.9 equals a written 0.1.
fn parallel_fractions(serial_shares: &str) -> Result<Vec<f64>, Problems> {
    typed_counts::refuse_decimal_comma(serial_shares).map_err(|why| invalid("serial", &why))?;
    let shares = parse_values("serial", serial_shares, quantity::fraction)?;
    Ok(shares.iter().map(|share| ((1.0 - share) * 1e12).round() / 1e12).collect())
}

pub(crate) fn comma_separated(values: &[impl Display]) -> String {
    values.iter().map(ToString::to_string).collect::<Vec<_>>().join(",")
}
