//! What the rows of a recorded program say about its runs and steps.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::problem::one_line;

/// What a digest starts with, so that no spreadsheet takes it for a number.
pub const PROGRAM_PREFIX: &str = "p";
/// The largest size that a row may state.
pub const MAX_SIZE: u32 = 1_000_000;

/// Returns the seconds of computing that the span of an exact rehearsal may lack.
pub fn left_out_allowance(span_seconds: f64) -> f64 {
    0.5 + 0.02 * span_seconds
}

/// The value of a run on each axis other than the size, such as `rounds=2`. Runs with equal axes form one curve.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Axes(pub BTreeMap<String, String>);

impl Axes {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str)
    }

    #[must_use]
    pub fn with(mut self, name: &str, value: &str) -> Axes {
        self.0.insert(name.to_owned(), value.to_owned());
        self
    }

    /// Returns `size 4, rounds=2` for the text `size 4`.
    pub fn appended_to(&self, text: &str) -> String {
        if self.is_empty() { text.to_owned() } else { format!("{text}, {self}") }
    }
}

/// Writes `design=vote, rounds=2`.
impl fmt::Display for Axes {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let settings: Vec<String> = self.0.iter().map(|(name, value)| format!("{name}={value}")).collect();
        formatter.write_str(&one_line(&settings.join(", ")))
    }
}

/// How a step of a rehearsal differs from the recording that its replies come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StepChange {
    /// Its prompts have other words.
    Prompt,
    /// It was not recorded, and has borrowed the replies of another step.
    New,
}

/// The clock by which a rehearsed program ran.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ClockKind {
    /// It jumped over the waits.
    Virtual,
    Real,
}

impl ClockKind {
    pub const ALL: [ClockKind; 2] = [ClockKind::Virtual, ClockKind::Real];

    pub fn name(self) -> &'static str {
        match self {
            ClockKind::Virtual => "virtual",
            ClockKind::Real => "real",
        }
    }
}
