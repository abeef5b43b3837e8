//! The runs of a rehearsal that have no result. A terminal shows them as errors instead.

use serde_json::{Value, json};

use crate::report::document::Document;
use crate::trace::series::Axes;

#[derive(Clone)]
pub(crate) struct MissingRun {
    pub(crate) size: u32,
    pub(crate) axes: Axes,
    pub(crate) reason: String,
}

pub(super) fn add_to(document: &mut Document, runs: &[MissingRun]) {
    for run in runs {
        let text = format!("No result at {}: {}", run.axes.appended_to(&format!("size {}", run.size)), run.reason);
        document.paragraphs(text.lines().map(str::to_owned)).gap();
    }
}

pub(crate) fn to_json(runs: &[MissingRun]) -> Value {
    runs.iter().map(|run| json!({ "agents": run.size, "axes": run.axes, "reason": run.reason })).collect()
}
