//! What distinguishes the runs of a series, apart from their sizes.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::problem::one_line;
use crate::trace::model::Header;

/// Header key of the [`Axes`].
const AXES: &str = "x.axes";
/// Header key of the path of the file that holds a run of a series.
const FILE: &str = "x.series_file";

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

impl Header {
    /// Returns the axes of a run of a series. Any other recording has none.
    #[doc(hidden)]
    pub fn axes(&self) -> Axes {
        self.extra.get(AXES).and_then(|stored| Axes::deserialize(stored).ok()).unwrap_or_default()
    }

    /// Returns the path of the file that holds a run of a series, or else the name of the run.
    #[doc(hidden)]
    pub fn series_file(&self) -> &str {
        self.extra.get(FILE).and_then(serde_json::Value::as_str).unwrap_or(&self.trace)
    }

    pub(in crate::trace) fn set_series_file(&mut self, path: &str) {
        self.extra.set(FILE, serde_json::Value::from(path));
    }

    #[doc(hidden)]
    pub fn set_axes(&mut self, axes: &Axes) {
        if !axes.is_empty() {
            self.extra.set(AXES, serde_json::to_value(axes).unwrap_or_default());
        }
    }
}
