//! Types of the table of keys: a [`Section`] has [`Key`]s, each with an expected kind of value ([`Expects`]).

use crate::architecture;
use crate::problem::alternatives;
use crate::problem::quantity::Unit;

/// The maximum number of agents in a team.
pub const MAX_AGENTS: u64 = 100_000;
/// The maximum number of shared resources.
pub const MAX_RESOURCES: usize = 8;
/// The maximum number of replications of a point.
pub const MAX_REPLICATIONS: u64 = 100_000_000;
/// A message that describes a map names at most this many of its keys.
const MAX_KEYS_SHOWN: usize = 4;

/// Map with fixed keys.
pub struct Section {
    /// Description, for docs and schema.
    pub about: &'static str,
    /// Keys, in the order of the docs.
    pub keys: &'static [Key],
    /// Alternatives: exactly one of these keys is required; empty if there are none.
    pub exactly_one: &'static [&'static str],
}

/// Key of a section.
pub struct Key {
    /// Name.
    pub name: &'static str,
    /// Expected value.
    pub expects: Expects,
    /// Default value, or a description in parentheses. It is empty for a key of [`Section::exactly_one`], and `None` if
    /// the key is required.
    pub default: Option<&'static str>,
    /// Meaning, for docs and schema.
    pub about: &'static str,
}

/// Expected kind of a value.
pub enum Expects {
    /// Non-empty text.
    Text,
    /// Path of a file.
    File,
    /// Path of a recorded run in the format of brooks.
    Recording,
    /// `true` or `false`.
    Bool,
    /// Whole number, both ends included.
    Count(u64, u64),
    /// Whole number, also a negative one.
    Integer,
    /// Number, both ends included.
    Number(f64, f64),
    /// Number above 0.
    Positive,
    /// Number from 0 to 1.
    Probability,
    /// Number above 0, up to 1.
    Proportion,
    /// Duration with its unit.
    Duration,
    /// Size in tokens above 0.
    Tokens,
    /// Pause before a retry: constant, or growing.
    Backoff,
    /// Distribution of a quantity, or a constant.
    Dist(Unit),
    /// One of these words, each with its meaning.
    OneOf(&'static [(&'static str, &'static str)]),
    /// Architecture of the registry, with or without parameters.
    Architecture,
    /// Profile by its name or the path of its file.
    ProfileName,
    /// Values of an axis of a sweep.
    Axis,
    /// Map with these keys.
    Section(&'static Section),
    /// List of such values.
    ListOf(&'static Expects),
    /// Map from names of the user's choice to such values. The text says what the names are: "the name of a role".
    MapOf(&'static str, &'static Expects),
    /// One of several kinds.
    Either(&'static [Expects]),
}

/// Returns a key with a default.
pub(crate) const fn key(name: &'static str, expects: Expects, default: &'static str, about: &'static str) -> Key {
    let is_description = matches!(default.as_bytes(), [b'(', ..]);
    Key {
        name,
        expects,
        default: Some(if is_description { omit_in_browser(default) } else { default }),
        about: omit_in_browser(about),
    }
}

/// Returns a required key.
pub(crate) const fn needed(name: &'static str, expects: Expects, about: &'static str) -> Key {
    Key { name, expects, default: None, about: omit_in_browser(about) }
}

/// Returns a section without alternatives.
pub(crate) const fn section(about: &'static str, keys: &'static [Key]) -> Section {
    Section { about: omit_in_browser(about), keys, exactly_one: &[] }
}

/// Returns the description, or an empty text in a browser, which never shows descriptions and should not load them.
const fn omit_in_browser(text: &'static str) -> &'static str {
    if cfg!(target_family = "wasm") { "" } else { text }
}

impl Section {
    /// Returns the key of this name.
    pub fn find(&self, name: &str) -> Option<&'static Key> {
        self.keys.iter().find(|key| key.name == name)
    }
}

/// Team size.
pub(super) const AGENTS: Expects = Expects::Count(1, MAX_AGENTS);

impl Expects {
    /// Describes the expected value, for messages: `a duration such as "4s"`.
    pub fn describe(&self) -> String {
        match self {
            Expects::Text => "a text".to_owned(),
            Expects::File => "the path of a file".to_owned(),
            Expects::Recording => "the path of a .steps.jsonl with one run".to_owned(),
            Expects::Bool => "true or false".to_owned(),
            Expects::Count(low, u64::MAX) => format!("a whole number of at least {low}"),
            Expects::Count(low, high) => format!("a whole number from {low} to {high}"),
            Expects::Integer => "a whole number".to_owned(),
            Expects::Number(low, high) => format!("a number from {low} to {high}"),
            Expects::Positive => "a number above 0".to_owned(),
            Expects::Probability => "a number from 0 to 1".to_owned(),
            Expects::Proportion => "a number above 0, up to 1".to_owned(),
            Expects::Duration => "a duration such as \"4s\"".to_owned(),
            Expects::Tokens => "a size such as 40k, at least 1".to_owned(),
            Expects::Backoff => "a duration such as \"4s\", or \"exponential(1s, 60s)\"".to_owned(),
            Expects::Dist(unit) => {
                let example = unit.example();
                format!("a value such as \"{example}\" or a distribution such as \"lognormal(mean={example}, cv=0.5)\"")
            }
            Expects::OneOf(words) => {
                alternatives(&words.iter().map(|(word, _)| (*word).to_owned()).collect::<Vec<_>>())
            }
            Expects::Architecture => {
                format!("{}, or a map from one of them to its parameters", architecture::names().join(", "))
            }
            Expects::ProfileName => "the name of a profile".to_owned(),
            Expects::Axis => "a range such as 1..16, or a list".to_owned(),
            Expects::Section(section) => {
                let names = if section.exactly_one.is_empty() {
                    section.keys.iter().map(|key| key.name).collect()
                } else {
                    let required = section.keys.iter().filter(|key| key.default.is_none()).map(|key| key.name);
                    required.chain(section.exactly_one.iter().copied()).collect::<Vec<_>>()
                };
                let shown = names.iter().take(MAX_KEYS_SHOWN).copied().collect::<Vec<_>>().join(", ");
                format!("a map with {shown}{}", if names.len() > MAX_KEYS_SHOWN { ", .." } else { "" })
            }
            Expects::ListOf(_) => "a list".to_owned(),
            Expects::MapOf(what, _) => format!("a map; each key is {what}"),
            Expects::Either(options) => alternatives(&options.iter().map(Expects::describe).collect::<Vec<_>>()),
        }
    }
}
