//! The steps of a program at each size of a series.

use serde_json::{Value, json};

use crate::prediction::series::{SeriesAnswer, SeriesSweep};
use crate::report::document::{Document, TableFit};
use crate::report::recordings::program_steps::{self, MAX_ROWS};
use crate::report::sweeps::rows::Series;
use crate::report::wording::conditions::sentence;

/// A page and `--verbose` have a table for this many of the largest sizes.
const MAX_SIZES_IN_DETAIL: usize = 8;

/// Adds the steps of the first curve at its largest size, and the steps that have changed on any curve.
pub(super) fn add_to(document: &mut Document, answer: &SeriesAnswer, shows_details: bool) {
    let series = &answer.first().series;
    let (size_count, max_rows) = if shows_details { (MAX_SIZES_IN_DETAIL, usize::MAX) } else { (1, MAX_ROWS) };
    for size in &series.sizes()[series.sizes().len().saturating_sub(size_count)..] {
        if let Some(table) = program_steps::table(&size.steps, max_rows) {
            let caption = series.axes.appended_to(&format!("Steps at size {}", size.size)) + ":";
            document.gap().captioned_table(&caption, table, TableFit::Wrap);
        }
    }

    let mut sentences = Vec::from_iter(series.fastest_step().as_ref().map(program_steps::describe_growth));
    sentences.extend(changes(answer));
    if !sentences.is_empty() {
        document.gap().paragraphs(sentences);
    }
}

/// Lists the steps that are new or have other prompts.
fn changes(answer: &SeriesAnswer) -> Vec<String> {
    let steps = answer.curves.iter().flat_map(|curve| curve.series.sizes()).map(|size| &size.steps);
    program_steps::describe_changes(steps).iter().map(|clause| sentence(clause)).collect()
}

/// Returns the further columns of the CSV.
pub(super) fn columns(answer: &SeriesAnswer) -> Vec<Series> {
    let rows = answer.curves.iter().flat_map(|curve| &curve.rows);
    let steps: Vec<_> = rows.map(|row| row.measured.as_ref().map(|size| &size.steps)).collect();
    program_steps::columns(&steps).into_iter().map(|(name, values)| Series::real(name, values.into_iter())).collect()
}

/// Returns the value of `program_steps`, with an entry for each curve.
pub(super) fn to_json(answer: &SeriesAnswer) -> Value {
    let curve_json = |SeriesSweep { series, .. }: &SeriesSweep| {
        let sizes = series.sizes().iter();
        let sizes = sizes.map(|size| json!({ "agents": size.size, "steps": program_steps::to_json(&size.steps) }));
        let fastest = series.fastest_step().map(|growth| {
            json!({ "step": growth.name, "figure": program_steps::noun(growth.figure), "factor": growth.factor })
        });
        json!({ "axes": series.axes, "sizes": sizes.collect::<Value>(), "grows_fastest": fastest })
    };
    answer.curves.iter().map(curve_json).collect()
}
