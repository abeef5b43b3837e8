//! The detailed pictures of a small sweep: the main chart for several metrics, and the use of time.
//!
//! A *facet* is a set of curves that differ only in their architecture. It gets its own pictures.

use crate::experiment::PointResult;
use crate::experiment::advice::group_rows;
use crate::experiment::result::evenly;
use crate::report::document::Document;
use crate::report::render::chart::panel_chart::{ChartPanel, PanelChart};
use crate::report::render::chart::shares::{self, Bar};
use crate::report::render::chart::style::STYLES;
use crate::report::render::xml::escaped;
use crate::report::render::{html, number};
use crate::report::sweeps::sweep_answer::chart;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::time_uses::{self, use_label};

/// With more facets than this, all curves share their pictures.
const MOST_FACETS: usize = 9;
/// A picture of the use of time has at most this many bars.
const MOST_BARS: usize = 40;
/// The tooltip of a bar leaves out uses of time below this share.
const LEAST_NAMED_SHARE: f64 = 0.005;
/// The kinds of consumption. Like all metrics, each is drawn only if it is above zero somewhere.
const CONSUMPTION: [&str; 4] = ["tokens", "cost", "llm_calls", "messages_sent"];

/// Returns the pictures as a part of a page. Without `has_charts`, or if the points form no curves, there are only
/// bars of the use of time.
pub(super) fn pictures(view: &SweepView<'_>, has_charts: bool) -> Document {
    let mut page = Document::default();
    let key = time_key(&view.sweep.rows);
    if view.sweep.rows.iter().all(|row| row.completed == 0) {
        page.line("No run completed, so there is nothing to draw.");
    } else if view.curves.iter().all(|curve| curve.len() <= 1) {
        let bars = time_picture(view, "Where the team's time goes", &view.curves.concat(), |row| point_name(view, row));
        page.markup(key + &bars);
    } else {
        for (name, facet) in facets(view) {
            if !name.is_empty() {
                page.subheading(&name);
            }
            if has_charts {
                page.markup(panel_chart(&facet).to_html());
            }
            page.markup(key.clone()).markup(html::grid(&time_pictures(&facet)));
        }
    }
    page
}

/// Returns a view of each facet, with its name. The only facet has no name.
fn facets<'a>(view: &SweepView<'a>) -> Vec<(String, SweepView<'a>)> {
    let (architecture, others): (Vec<usize>, Vec<usize>) =
        view.across.iter().partition(|&&axis| view.sweep.axes[axis] == "architecture");
    let groups = group_rows(view.sweep, &others);
    if groups.len() > MOST_FACETS {
        return vec![(String::new(), view.clone())];
    }

    let mut facets = Vec::new();
    for rows in groups {
        let mut facet = view.clone();
        facet.across.clone_from(&architecture);
        facet.curves.retain(|curve| rows.contains(&curve[0]));
        facets.push((view.label(rows[0], &others), facet));
    }
    facets
}

/// Builds a panel for the time, the speedup and each kind of consumption.
fn panel_chart(facet: &SweepView<'_>) -> PanelChart {
    let times = chart::curves(&facet.with_metric(facet.findings.focus.time().name()));
    let mut panels: Vec<ChartPanel> = times.into_iter().chain(chart::speedups(facet)).collect();
    panels.extend(CONSUMPTION.iter().filter_map(|metric| chart::curves(&facet.with_metric(metric))));
    panels.retain(|panel| panel.lines.iter().flat_map(|line| &line.marks).any(|mark| mark.y > 0.0));

    let caption = chart::key(facet, &panels).join(" ");
    PanelChart { title: "Time, speedup and consumption".to_owned(), panels, caption: caption.into() }
}

fn time_pictures(facet: &SweepView<'_>) -> String {
    let mut page = String::new();
    for curve in facet.curves.iter().take(STYLES) {
        let name = facet.label(curve[0], &facet.across);
        let title = format!("Where the time of {} goes", if name.is_empty() { "the team" } else { &name });
        page.push_str(&time_picture(facet, &title, curve, |row| facet.label(row, facet.along.as_slice())));
    }
    page
}

/// Names a point by its team and its conditions.
fn point_name(view: &SweepView<'_>, row: usize) -> String {
    let conditions = view.label(row, &view.advice.conditions);
    if conditions.is_empty() { view.team(row) } else { format!("{}, {conditions}", view.team(row)) }
}

/// Returns the legend of the uses of time that occur.
fn time_key(rows: &[PointResult]) -> String {
    let completed = rows.iter().filter(|row| row.completed > 0);
    let occurs = |index: usize| completed.clone().any(|row| time_uses::all(&row.shares)[index] > 0.0);
    let occurring = (0..time_uses::COUNT).filter(|&index| occurs(index));
    let parts: Vec<(usize, String)> = occurring.map(|index| (index, use_label(index))).collect();
    shares::key(&parts)
}

/// Draws how the teams of some rows use their time. Returns nothing if no run completed.
fn time_picture(view: &SweepView<'_>, title: &str, rows: &[usize], label: impl Fn(usize) -> String) -> String {
    let drawn = evenly(rows.len(), MOST_BARS).into_iter().map(|index| rows[index]);
    let bars: Vec<Bar> = drawn.filter_map(|row| bar(&label(row), &view.sweep.rows[row])).collect();
    let Some(svg) = shares::to_svg(title, &bars) else { return String::new() };

    let omission =
        if rows.len() > MOST_BARS { format!("; {MOST_BARS} of {} points", rows.len()) } else { String::new() };
    let title = escaped(title);
    format!("<figure><figcaption><b>{title}.</b> Shares of the agents' time{omission}</figcaption>{svg}</figure>\n")
}

/// Returns the use of time of a row as a bar; `None` if no run completed.
fn bar(label: &str, row: &PointResult) -> Option<Bar> {
    let parts = time_uses::all(&row.shares);
    let named = parts.iter().enumerate().filter(|(_, share)| **share >= LEAST_NAMED_SHARE);
    let named: Vec<String> =
        named.map(|(index, share)| format!("{} {}", use_label(index), number::percent(*share))).collect();
    let title = format!("{label}: {}", named.join(", "));
    (row.completed > 0).then(|| Bar { label: label.to_owned(), title, shares: parts })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::tests::sweep;

    #[test]
    fn bar_title_lists_all_uses_of_time() {
        let sweep = sweep();
        assert_eq!(
            bar("2", &sweep.rows[0]).expect("runs completed").title,
            "2: work 60 %, service 2 %, coordination 8 %, waiting: queue 1 %, waiting: barrier 20 %, waiting: no task 4 %, errors or conflicts 5 %"
        );
        assert!(bar("4", &sweep.rows[5]).is_none());
    }
}
