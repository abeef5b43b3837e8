//! What distinguishes the runs of a series, apart from their sizes.

use serde::Deserialize;

use crate::calls::Axes;
use crate::trace::model::Header;

/// Header key of the [`Axes`].
const AXES: &str = "x.axes";
/// Header key of the path of the file that holds a run of a series.
const FILE: &str = "x.series_file";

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
