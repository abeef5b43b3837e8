//! The steps of a program at each size of a series.

use serde_json::{Value, json};

use super::words::by_curve;
use crate::prediction::series::{SeriesAnswer, SeriesSweep};
use crate::problem::plural;
use crate::report::document::{Detail, Document, TableFit};
use crate::report::recordings::program_steps::{self, MAX_ROWS};
use crate::report::sweeps::rows::Series;
use crate::report::wording::conditions::sentence;

/// `--verbose` has a table for this many of the largest sizes.
const MAX_SIZES_IN_DETAIL: usize = 8;
/// The screen has the steps of this many curves, and `--verbose` of the larger number.
const MAX_CURVES: usize = 3;
const MAX_CURVES_IN_DETAIL: usize = 24;

/// Adds the steps of each curve at its largest size, and says which steps grow fastest or have changed. A page has
/// the tables beside its timelines instead.
pub(super) fn add_to(document: &mut Document, answer: &SeriesAnswer, detail: Detail) {
    if !detail.is_page() {
        add_tables(document, answer, detail.is_verbose);
    }

    let mut sentences =
        by_curve(answer, |curve| curve.series.fastest_step().as_ref().map(program_steps::describe_growth));
    sentences.extend(changes(answer));
    if !sentences.is_empty() {
        document.gap().paragraphs(sentences);
    }
}

fn add_tables(document: &mut Document, answer: &SeriesAnswer, is_verbose: bool) {
    let max_curves = if is_verbose { MAX_CURVES_IN_DETAIL } else { MAX_CURVES };
    let size_count = if is_verbose { MAX_SIZES_IN_DETAIL } else { 1 };
    let max_rows = if is_verbose { usize::MAX } else { MAX_ROWS };

    let mut has_table = false;
    for SeriesSweep { series, .. } in answer.curves.iter().take(max_curves) {
        for size in &series.sizes()[series.sizes().len().saturating_sub(size_count)..] {
            let Some(table) = program_steps::table(&size.steps, max_rows) else { continue };
            let title = if answer.lacks_sizes { "Steps".to_owned() } else { format!("Steps at size {}", size.size) };
            let caption = series.axes.appended_to(&title) + ":";
            document.gap().captioned_table(&caption, table, TableFit::Wrap);
            has_table = true;
        }
    }

    if has_table && answer.curves.len() > max_curves {
        let others = plural(answer.curves.len() - max_curves, "more curve");
        document.table_note(&format!("Not shown: the steps of {others}; --html and --format csv have all."));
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
