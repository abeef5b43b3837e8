//! A change to one key of a scenario, with the option that the user typed for it.

use std::ffi::OsStr;
use std::fmt;

use clap::builder::{StringValueParser, TypedValueParser};
use clap::error::ErrorKind;

use crate::commands::agent_flag::{AgentFlag, FlagSetting};
use crate::commands::scenario_key;
use crate::problem::one_line;

/// The kind of option that a change comes from. The axes of a sweep have this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Origin {
    Profile,
    Set,
    Axis,
    Agent(AgentFlag),
    /// Any other flag that stands for a key, such as `--agents`.
    OtherFlag,
}

/// A setting or an axis of the command line. It is displayed as it was typed: `--latency 60s`.
#[derive(Clone, Debug)]
pub(crate) struct TypedChange {
    pub origin: Origin,
    pub path: String,
    pub value: String,
    pub is_axis: bool,
    /// The name of the option, with its dashes.
    pub option: String,
    /// The value of the option.
    pub typed: String,
}

impl TypedChange {
    /// Parses a value of `--set`.
    pub(crate) fn setting(text: &str) -> Result<TypedChange, String> {
        TypedChange::parse(Origin::Set, "--set", text)
            .ok_or_else(|| format!("--set {text}: expected PATH=VALUE, such as team.agents=8"))
    }

    /// Parses a value of `--axis`.
    pub(crate) fn axis(text: &str) -> Result<TypedChange, String> {
        TypedChange::parse(Origin::Axis, "--axis", text)
            .ok_or_else(|| format!("--axis {text}: expected PATH=VALUES, such as team.profile.error_rate=0,0.1,0.2"))
    }

    fn parse(origin: Origin, option: &str, text: &str) -> Option<TypedChange> {
        let (path, value) = text.split_once('=')?;
        Some(TypedChange {
            origin,
            path: path.trim().to_owned(),
            value: value.to_owned(),
            is_axis: origin == Origin::Axis,
            option: option.to_owned(),
            typed: text.to_owned(),
        })
    }

    /// Returns the setting of a flag that gives its value to the key at `path`.
    pub(crate) fn from_flag(option: &str, typed: &str, path: &str) -> TypedChange {
        TypedChange {
            origin: Origin::OtherFlag,
            path: path.to_owned(),
            value: typed.to_owned(),
            is_axis: false,
            option: option.to_owned(),
            typed: typed.to_owned(),
        }
    }

    /// Returns the key of the scenario that the change is about. It may be a short path.
    pub(crate) fn key(&self) -> &str {
        scenario_key(&self.path)
    }

    /// Returns `PATH=VALUE`.
    pub(crate) fn assignment(&self) -> String {
        format!("{}={}", self.path, self.value)
    }

    /// Returns false for `--set` and `--axis`.
    pub(crate) fn is_from_flag(&self) -> bool {
        !matches!(self.origin, Origin::Set | Origin::Axis)
    }

    pub(crate) fn is_from(&self, flag: AgentFlag) -> bool {
        self.origin == Origin::Agent(flag)
    }
}

impl From<FlagSetting> for TypedChange {
    fn from(setting: FlagSetting) -> TypedChange {
        TypedChange {
            origin: Origin::Agent(setting.flag),
            path: setting.path.to_owned(),
            is_axis: setting.is_axis(),
            value: setting.value,
            option: format!("--{}", setting.flag.name()),
            typed: setting.typed,
        }
    }
}

impl fmt::Display for TypedChange {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}", self.option, self.typed)
    }
}

/// Parses `--set` or `--axis`. Its errors name the option themselves, so clap adds nothing to them.
#[derive(Clone)]
pub(in crate::cli) struct ChangeParser(fn(&str) -> Result<TypedChange, String>);

impl ChangeParser {
    pub(in crate::cli) const SET: ChangeParser = ChangeParser(TypedChange::setting);
    pub(in crate::cli) const AXIS: ChangeParser = ChangeParser(TypedChange::axis);
}

impl TypedValueParser for ChangeParser {
    type Value = TypedChange;

    fn parse_ref(
        &self,
        command: &clap::Command,
        arg: Option<&clap::Arg>,
        value: &OsStr,
    ) -> Result<TypedChange, clap::Error> {
        let text = StringValueParser::new().parse_ref(command, arg, value)?;
        self.0(&text).map_err(|why| clap::Error::raw(ErrorKind::InvalidValue, format!("{}\n", one_line(&why))))
    }
}
