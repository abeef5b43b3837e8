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

/// Adds a section of a page, unless all runs have a result.
pub(super) fn add_section(page: &mut Document, runs: &[MissingRun]) {
    if !runs.is_empty() {
        add_to(page.heading("Runs without a result"), runs);
    }
}

/// Returns the page of a rehearsal in which no run has a result.
#[cfg(feature = "cli")]
pub(crate) fn page(runs: &[MissingRun]) -> Document {
    let mut page = Document::titled("Rehearsal");
    page.headline(["No run has a result."]);
    add_section(&mut page, runs);
    page
}

pub(crate) fn to_json(runs: &[MissingRun]) -> Value {
    runs.iter().map(|run| json!({ "agents": run.size, "axes": run.axes, "reason": run.reason })).collect()
}
