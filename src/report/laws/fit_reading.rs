//! The line in which `brooks fit` says how it has read a table.

use crate::experiment::measured_curves::TableLayout;
use crate::problem::{one_line, plural};
use crate::report::laws::fit_overview::CurveView;
use crate::report::render::number;
use crate::report::render::shell::shell_word;
use crate::scaling::MeasurementKind;

/// Counts the measurements, says what they were taken to be, and names the options that change that.
pub(super) fn line(curves: &[CurveView<'_>], layout: &TableLayout, x: &str, y: &str) -> String {
    let runs: usize = curves.iter().map(|curve| curve.study.sample.runs()).sum();
    let runs = plural(number::count(runs as u64), "run");
    let extent = match curves {
        [only] => format!("at {}", plural(number::count(only.study.sample.points.len() as u64), "size")),
        _ => format!("in {} curves", number::count(curves.len() as u64)),
    };

    let mut kinds: Vec<MeasurementKind> = curves.iter().map(|curve| curve.study.sample.kind).collect();
    kinds.dedup();
    // For a wide table, `y` is only a summary of the columns, or their caption.
    let columns = if layout.stacked_columns.is_empty() { y.to_owned() } else { layout.stacked_columns.join(",") };
    let mut options = vec![format!("--x {}", shell_word(x)), format!("--y {}", shell_word(&columns))];
    // `--kind` would turn off the division by the work.
    if let [kind] = kinds[..]
        && layout.contexts.iter().all(|context| context.equal_work.is_none())
    {
        options.push(format!("--kind {}", kind.name()));
    }
    if !layout.by.is_empty() {
        options.push(format!("--by {}", shell_word(&layout.by.join(","))));
    }
    one_line(&format!("Read {runs} {extent}, {} ({}).", meaning(&kinds, layout), options.join(" "))).into_owned()
}

fn meaning(kinds: &[MeasurementKind], layout: &TableLayout) -> String {
    if let Some(work) = layout.contexts.iter().find_map(|context| context.equal_work.as_ref()) {
        let is_everywhere = layout.contexts.iter().all(|context| context.equal_work.is_some());
        let scope = if is_everywhere { "" } else { " in some curves" };
        return format!("as times for equal work, because {} differs between sizes{scope}", work.column);
    }

    let words = match kinds {
        [MeasurementKind::Time] => "assuming that each did the same job",
        [MeasurementKind::Response] => match layout.contexts.first().and_then(|context| context.scaled.as_ref()) {
            Some(reason) => return format!("as times of scaled work, because {reason}"),
            None => "as response times",
        },
        [MeasurementKind::Speedup] => "as speedups",
        [] | [_] => "as throughputs",
        _ if kinds.contains(&MeasurementKind::Throughput) => "as throughputs in some curves and times in others",
        _ => "as times of fixed work in some curves and of scaled work in others",
    };
    words.to_owned()
}
