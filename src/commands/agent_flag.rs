//! The main numbers of the agents and their provider, and the scenario keys that they set.
//!
//! Each is a flag of the command line, a method of `EqualTasks` and a keyword in Python.

use crate::commands::changes::{Changes, MODEL_FOR_ALL, SPREAD, scenario_key};
use crate::commands::{typed_counts, typed_spread};
use crate::problem::{Note, Problem, Problems};
use crate::scenario::{MinuteLimits, argument_values, has_several_values, missing_step};

/// The flags, in the order of their axes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum AgentFlag {
    Latency,
    Spread,
    ErrorRate,
    ConflictProbability,
    Model,
    InputTokens,
    OutputTokens,
    RateLimit,
}

/// A setting or an axis that a flag stands for.
pub(crate) struct FlagSetting {
    pub(crate) flag: AgentFlag,
    pub(crate) path: &'static str,
    pub(crate) value: String,
    /// The part of the flag's value that this setting comes from, for messages.
    pub(crate) typed: String,
}

impl FlagSetting {
    pub(crate) fn is_axis(&self) -> bool {
        has_several_values(&self.value)
    }
}

impl AgentFlag {
    pub(crate) const ALL: [AgentFlag; 8] = [
        AgentFlag::Latency,
        AgentFlag::Spread,
        AgentFlag::ErrorRate,
        AgentFlag::ConflictProbability,
        AgentFlag::Model,
        AgentFlag::InputTokens,
        AgentFlag::OutputTokens,
        AgentFlag::RateLimit,
    ];

    pub(super) fn named(name: &str) -> Result<AgentFlag, Problems> {
        AgentFlag::ALL.into_iter().find(|flag| flag.name() == name).ok_or_else(|| invalid(name, "unknown flag"))
    }

    /// Returns the name without its dashes.
    pub(crate) fn name(self) -> &'static str {
        match self {
            AgentFlag::Latency => "latency",
            AgentFlag::Spread => "spread",
            AgentFlag::ErrorRate => "error-rate",
            AgentFlag::ConflictProbability => "conflict-probability",
            AgentFlag::Model => "model",
            AgentFlag::InputTokens => "input-tokens",
            AgentFlag::OutputTokens => "output-tokens",
            AgentFlag::RateLimit => "rate-limit",
        }
    }

    /// Returns the path that a plain value sets.
    pub(crate) fn path(self) -> &'static str {
        match self {
            AgentFlag::Latency => "team.profile.latency.task",
            AgentFlag::Spread => SPREAD,
            AgentFlag::ErrorRate => "team.profile.error_rate",
            AgentFlag::ConflictProbability => "team.profile.conflict_probability",
            AgentFlag::Model => MODEL_FOR_ALL,
            AgentFlag::InputTokens => "team.profile.tokens.system",
            AgentFlag::OutputTokens => "team.profile.tokens.output",
            // The short path is refused if a scenario has several limits that it could mean.
            AgentFlag::RateLimit => "requests_per_minute",
        }
    }

    /// Returns the settings or the axis that the flag stands for, or the reason why `value` is invalid.
    pub(crate) fn settings(self, value: &str) -> Result<Vec<FlagSetting>, String> {
        if self == AgentFlag::Model && has_several_values(value) {
            // The first model replaces the scenario's own prices, and the axis then varies it.
            let first = argument_values(value)?.into_iter().next().unwrap_or_default();
            let settings = [(self.path(), first), (scenario_key(self.path()), value.to_owned())];
            let typed = value.to_owned();
            return Ok(settings
                .map(|(path, value)| FlagSetting { flag: self, path, value, typed: typed.clone() })
                .into());
        }
        if matches!(
            self,
            AgentFlag::Latency | AgentFlag::Spread | AgentFlag::ErrorRate | AgentFlag::ConflictProbability
        ) {
            typed_counts::refuse_decimal_comma(value)?;
        }
        let plain = match self {
            AgentFlag::RateLimit => {
                let Some(requests) = MinuteLimits::bare_requests(value) else {
                    typed_counts::refuse_thousands_after_point(value)?;
                    return Ok(named_limits(&value.parse()?));
                };
                typed_counts::without_thousands(&requests)?
            }
            AgentFlag::InputTokens | AgentFlag::OutputTokens => typed_counts::without_thousands(value)?,
            AgentFlag::Spread => typed_spread::as_numbers(value)?,
            _ => value.to_owned(),
        };

        // A range goes in steps of 1 by default, so `0..0.3` would be only 0.
        let with_step = missing_step(&plain).map_or_else(|| plain.clone(), |step| format!("{plain} by {step}"));
        Ok(vec![FlagSetting { flag: self, path: self.path(), value: with_step, typed: value.to_owned() }])
    }

    /// Adds the settings or the axis that the flag stands for.
    pub(super) fn add_to(self, mut changes: Changes, value: &str, allows_axis: bool) -> Result<Changes, Problems> {
        let option = format!("--{}", self.name());
        for setting in self.settings(value).map_err(|why| invalid(self.name(), &why))? {
            if !setting.is_axis() {
                changes = changes.set_by(&option, setting.path, &setting.value);
            } else if allows_axis {
                changes = changes.axis_by(&option, setting.path, &setting.value);
            } else {
                return Err(only_one_value(self.name(), value));
            }
        }
        Ok(changes.with_warning(self.warning(value)))
    }

    /// Returns a warning if the value may be meant as another number than it is read as.
    pub(crate) fn warning(self, value: &str) -> Option<Note> {
        if self == AgentFlag::Spread { typed_spread::warning(value) } else { None }
    }
}

/// Returns true if a setting of `path` that is given after `--rate-limit` applies on top of that flag, as a pasted
/// remedy must. Any other setting applies before the flags.
pub(super) fn edits_rate_limit(path: &str) -> bool {
    path.starts_with("rate_limits[") || path.starts_with(MinuteLimits::CONCURRENT)
}

/// Adds a flag such as `rate-limit` to the changes of a scenario. A list or a range makes an axis. The changes count as
/// given after the flag.
///
/// # Errors
///
/// An unknown name, or a value that the flag does not take.
pub fn with_agent_flag(changes: Changes, name: &str, value: &str) -> Result<Changes, Problems> {
    let flag = AgentFlag::named(name)?;
    let allows_axis = true;
    if flag != AgentFlag::RateLimit {
        return flag.add_to(changes, value, allows_axis);
    }

    let (limit_edits, others) = changes.partition_settings(edits_rate_limit);
    Ok(flag.add_to(others, value, allows_axis)?.followed_by(&limit_edits))
}

/// Returns an error in the value of a flag.
pub(super) fn invalid(flag: &str, message: &str) -> Problems {
    Problems::one(Problem::new("usage", &format!("--{flag}"), 0, "", message, ""))
}

/// Returns the error for a list or a range in a command that takes one value.
pub(super) fn only_one_value(flag: &str, value: &str) -> Problems {
    invalid(flag, &format!("only a sweep takes a list or a range{}", typed_counts::one_number_hint(flag, value)))
}

fn named_limits(limits: &MinuteLimits) -> Vec<FlagSetting> {
    let mut settings = Vec::new();
    for (path, value, typed) in limits.settings() {
        settings.push(FlagSetting { flag: AgentFlag::RateLimit, path, value, typed });
    }
    settings
}
