//! The top of the page of a series: the advice, the chart, and a view of each row with its timeline and its steps.
//!
//! All views are finished HTML. `rows.js` shows the one whose size and axis values are chosen.

mod rows;

use std::fmt::Write as _;

use serde_json::json;

use self::rows::{PageRow, PageRows};
use super::missing::MissingRun;
use super::{chart, headline};
use crate::prediction::series::SeriesAnswer;
use crate::problem::{first_few, one_line};
use crate::report::diagrams::call_lanes::CallLanes;
use crate::report::diagrams::call_timeline::CallTimeline;
use crate::report::document::{Document, TableFit};
use crate::report::recordings::program_steps;
use crate::report::render::chart::panel_chart::PanelChart;
use crate::report::render::script::PageScript;
use crate::report::render::xml::escaped;
use crate::trace::series::RunTotals;

const STYLE: &str = concat!(include_str!("../../../render/controls.css"), include_str!("rows.css"));
const SCRIPT: &str = include_str!("rows.js");
/// The bars of all timelines share this many bytes, which keeps a page of 100 rows under 5 MB.
const TIMELINE_BYTES: usize = 3_000_000;
/// The most rows of a table of steps.
const MAX_STEPS: usize = 24;
/// The header names this many rows without a result.
const MAX_NAMED_ROWS: usize = 4;

pub(super) const CHAIN_METHOD: &str = "The calls that set the time are inferred from the order of the calls, and from \
                                       the replies that they quote.";

pub(super) fn add_top(document: &mut Document, answer: &SeriesAnswer, missing: &[MissingRun]) {
    let page = PageRows::new(answer, missing);
    let mut top = header(answer, &page);

    // The page has the title of the figure as its headline.
    let figure = PanelChart { title: String::new(), ..chart::chart(answer) };
    let _ = writeln!(
        top,
        "<section class=\"card chart\" id=\"curves\"><h2>Time and {}</h2>\n\
         <div class=\"picture\" tabindex=\"0\">{}</div></section>",
        figure.panels[1].title.to_lowercase(),
        figure.to_html()
    );

    top.push_str("<section class=\"card\" id=\"rows\" aria-label=\"The run of each row\">\n");
    top.push_str(&controls(&page));
    let steps = step_names(answer);
    for (index, row) in page.rows.iter().enumerate() {
        let view = view(answer, row, &steps, TIMELINE_BYTES / page.rows.len()).to_fragment();
        let _ = writeln!(top, "<div class=\"row\"{}>\n{view}</div>", hidden_unless(index == page.start));
    }
    top.push_str("</section>\n");

    let rows: Vec<_> = page.rows.iter().map(|row| json!({ "at": row.at, "curve": row.curve })).collect();
    let data = json!({ "rows": rows, "start": page.start });
    document.interactive_top(top, PageScript::new(SCRIPT, STYLE, &data.to_string()));
}

fn hidden_unless(is_shown: bool) -> &'static str {
    if is_shown { "" } else { " hidden=\"\"" }
}

/// Returns the advice on each curve, of which one is shown, and the reasons for all.
fn header(answer: &SeriesAnswer, page: &PageRows<'_>) -> String {
    let mut header = "<header><div class=\"answer\">\n".to_owned();
    for (index, axes) in page.curves.iter().enumerate() {
        let advice = match answer.curves.get(index) {
            Some(curve) => headline::first_line(answer, curve),
            None => format!("{axes}: No size has a result."),
        };
        let _ = writeln!(header, "<p class=\"v\"{}><b>{}</b></p>", hidden_unless(index == 0), escaped(&advice));
    }

    let mut reasons = Document::default();
    reasons.paragraphs(headline::explanation(answer).into_lines());
    let missing: Vec<String> = page.rows.iter().filter(|row| row.result.is_none()).map(PageRow::place).collect();
    if !missing.is_empty() {
        reasons.warning(&format!("There is no result at {}.", first_few(missing, MAX_NAMED_ROWS).join("; ")));
    }
    header + &reasons.to_fragment() + "</div></header>\n"
}

/// Returns a group of radio buttons for each axis with several values. The script unhides them.
fn controls(page: &PageRows<'_>) -> String {
    let mut controls = "<div id=\"axes\" hidden=\"\">".to_owned();
    for (index, axis) in page.axes.iter().enumerate().filter(|(_, axis)| axis.values.len() > 1) {
        let name = escaped(&one_line(&axis.name));
        let _ = write!(
            controls,
            "<div class=\"control\" role=\"radiogroup\" aria-label=\"{name}\" data-axis=\"{index}\">\
             <span class=\"name\">{name}</span><div class=\"choices\">"
        );
        for value in &axis.values {
            let value = escaped(&one_line(value));
            let input = format!("<input type=\"radio\" name=\"axis{index}\" value=\"{value}\"/>");
            let _ = write!(controls, "<label>{input}<span>{value}</span></label>");
        }
        controls.push_str("</div></div>");
    }
    controls + "</div>\n"
}

/// Returns the names of the steps of all runs, in the order of their first calls.
fn step_names(answer: &SeriesAnswer) -> Vec<String> {
    let sizes = answer.curves.iter().flat_map(|curve| curve.series.sizes());
    let mut names: Vec<String> = Vec::new();
    for step in sizes.flat_map(|size| &size.steps.0) {
        if !names.contains(&step.name) {
            names.push(step.name.clone());
        }
    }
    names
}

/// Builds the view of a row: its headline, the reasons why runs have no result, its timeline and its steps.
fn view(answer: &SeriesAnswer, row: &PageRow<'_>, steps: &[String], max_bytes: usize) -> Document {
    let place = row.place();
    let mut view = Document::default();
    view.heading(&match row.result {
        Some((curve, result)) => headline::describe_row(answer, curve, result),
        None => format!("There is no result at {place}."),
    });
    for run in &row.missing {
        for line in run.reason.lines() {
            view.warning(line);
        }
    }

    let Some((_, result)) = row.result else { return view };
    let at_size = answer.runs[row.curve].sizes().iter().find(|runs| runs.size == row.size);
    let Some((measured, at_size)) = result.measured.as_ref().zip(at_size) else {
        view.line("This size is estimated, so it has no timeline.");
        return view;
    };

    let typical = &at_size.runs[RunTotals::most_typical(&at_size.runs).unwrap_or_default()];
    let timeline = CallTimeline {
        title: format!("The calls at {place}"),
        lanes: CallLanes::new(typical),
        steps,
        deadline_s: answer.limits.deadline,
    };
    view.markup(format!("<div class=\"picture\" tabindex=\"0\">{}</div>", timeline.to_html(max_bytes)));
    if at_size.runs.len() > 1 {
        view.line(format!("This is the run nearest to the mean of {} runs.", at_size.runs.len()));
    }
    if let Some(table) = program_steps::table(&measured.steps, MAX_STEPS) {
        view.captioned_table(&format!("Steps at {place}"), table, TableFit::Whole);
    }
    view
}
