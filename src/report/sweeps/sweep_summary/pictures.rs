//! The pictures of a sweep's summary: heat maps of the best teams and of the shapes of curves, and the losses.
//!
//! A summary has one part for each kind of work: fixed work, and scaled work that grows with the team. Most pictures
//! are drawn once for each part. A condition is an axis that the user cannot choose. The *grid* holds the advised team
//! for each combination of values of up to two conditions. A `LawRow` compares one architecture with the laws.

use crate::experiment::summary::best_teams::{GridCell, GridSide};
use crate::experiment::summary::laws::{ConditionBreakdown, CurvesAtValue, LawRow};
use crate::experiment::summary::ranking::PricedTeam;
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::problem::plural;
use crate::report::document::Document;
use crate::report::listed;
use crate::report::render::chart::heat_map::{HeatCell, HeatMap};
use crate::report::render::chart::style::for_architecture;
use crate::report::render::html;
use crate::report::render::xml::escaped;
use crate::report::sweeps::sweep_summary::curve_table;
use crate::report::sweeps::sweep_summary::law_figure::law_figure;
use crate::report::sweeps::sweep_summary::pooled_panels::{by_architecture, by_condition, drawn_rows};
use crate::report::sweeps::sweep_summary::sentences::{
    cost_format, count, figure_name, kind_name, law_rows_in_words, serial_law, shape_name, yardstick,
};
use crate::report::sweeps::sweep_summary::tables::{held, law_tables, tie_key, tie_name};
use crate::report::sweeps::sweep_summary::trade_offs;
use crate::report::wording::{causes, conditions};
use crate::scaling::Interval;
use crate::scaling::shapes::judgement::CurveShape;

/// The chart style of a cell in which several teams tie. No common architecture has this colour.
const TIE_STYLE: usize = 5;

// The chart styles that give the shapes of curves their colours.
const RISING_STYLE: usize = 0;
const PEAKED_STYLE: usize = 1;
const LINEAR_STYLE: usize = 2;
const PLATEAU_STYLE: usize = 3;
const OTHER_SHAPE_STYLE: usize = 5;

/// Draws the first picture that the sweep has data for: the figure of the laws, the speedups by condition, the speedups
/// by architecture, or the heat map of the grid. A row has up to `columns` panels. If `is_file`, the SVG will stand
/// alone, and includes a style sheet.
pub(crate) fn main_picture(summary: &SweepSummary, columns: Option<usize>, is_file: bool) -> Option<String> {
    let mut figure = law_figure(summary, &|_| None);
    // The laws do not predict the response times of a stream.
    if !summary.is_stream {
        figure = figure.or_else(|| by_condition(summary)).or_else(|| by_architecture(summary));
    }

    match (figure, columns) {
        (Some(figure), Some(columns)) => figure.to_svg(columns, is_file),
        (Some(figure), None) => figure.to_slide(is_file),
        (None, _) => Some(value_map(summary.parts.first()?)?.to_svg(is_file)),
    }
}

/// Returns the title and the labels of one side of a heat map.
fn side_labels(side: &GridSide) -> (String, Vec<String>) {
    (conditions::name(&side.name), side.values.iter().map(|value| conditions::value(&side.name, value)).collect())
}

/// Builds a heat map from the cells of the grid; `None` without conditions.
fn grid_map(part: &WorkSummary, title: String, cell: impl Fn(&GridCell) -> HeatCell) -> Option<HeatMap> {
    let grid = &part.best.grid;
    let columns = side_labels(grid.columns.as_ref()?);
    let rows = match &grid.rows {
        Some(side) => side_labels(side),
        // With only one condition, the map has a single row without a label.
        None => (String::new(), vec![String::new()]),
    };

    let mut cells = Vec::new();
    for row in &grid.cells {
        cells.push(row.iter().map(|entry| entry.as_ref().map(&cell)).collect());
    }
    Some(HeatMap { title, columns, rows, cells })
}

fn grid_cells(part: &WorkSummary) -> impl Iterator<Item = &GridCell> {
    part.best.grid.cells.iter().flatten().flatten()
}

/// Builds a heat map of the advised teams, with a stronger colour for larger teams; `None` if there is no choice.
fn team_map(part: &WorkSummary) -> Option<HeatMap> {
    if !part.best.has_choice {
        return None;
    }

    let largest = grid_cells(part).map(|cell| cell.team.agents).max()?;
    grid_map(part, "Team to use".to_owned(), |cell| team_cell(part, cell, largest))
}

/// Builds the cell of an advised team. A question mark means that more runs could change the choice.
fn team_cell(part: &WorkSummary, cell: &GridCell, largest_size: u32) -> HeatCell {
    let PricedTeam { agents, kind, .. } = &cell.team;
    let (style, detail) = if let Some(tie) = tie_name(part, cell) {
        (TIE_STYLE, tie)
    } else if *agents == 1 {
        (for_architecture("solo"), kind.settings.join(", "))
    } else {
        (for_architecture(&kind.architecture), kind_name(kind))
    };

    let mark = if cell.is_settled { "" } else { "?" };
    let strength = f64::from(*agents) / f64::from(largest_size);
    HeatCell { text: plural(*agents, "agent") + mark, style, detail, strength }
}

/// Builds a heat map of one quantity of the best teams, such as their cost.
fn quantity_map(
    part: &WorkSummary,
    name: &str,
    show: fn(f64) -> String,
    value_of: fn(&GridCell) -> f64,
) -> Option<HeatMap> {
    let low = grid_cells(part).map(value_of).reduce(f64::min)?;
    let high = grid_cells(part).map(value_of).reduce(f64::max)?;
    let name = figure_name(part, name);
    let title = format!("{} {name}", if part.best.has_choice { "Its" } else { "Mean" });
    grid_map(part, title, |cell| HeatCell {
        text: show(value_of(cell)),
        detail: String::new(),
        style: 0,
        strength: if high > low { (value_of(cell) - low) / (high - low) } else { 0.5 },
    })
}

/// Builds the heat map of the quantity by which teams are ranked, such as the speedup.
fn value_map(part: &WorkSummary) -> Option<HeatMap> {
    let (name, show) = yardstick(part);
    quantity_map(part, name, show, |cell| cell.value)
}

fn cost_map(part: &WorkSummary) -> Option<HeatMap> {
    let name = if part.best.has_prices { "cost" } else { "tokens" };
    quantity_map(part, name, cost_format(part), |cell| cell.team.cost)
}

/// Builds a heat map with a row per architecture. Its columns are the values of the condition along which `quantity`
/// varies most.
fn breakdown_map(
    part: &WorkSummary,
    title: &str,
    quantity: impl Fn(&LawRow, &CurvesAtValue) -> Option<f64>,
    cell: impl Fn(&CurvesAtValue) -> Option<HeatCell>,
) -> Option<HeatMap> {
    let rows: Vec<&LawRow> = drawn_rows(part).filter(|row| !row.by_condition.is_empty()).collect();
    let condition = most_varying_condition(&rows, &quantity)?;
    let ConditionBreakdown { name, values, .. } = &rows[0].by_condition[condition];
    Some(HeatMap {
        title: title.to_owned(),
        columns: (name.clone(), values.iter().map(|value| value.value.clone()).collect()),
        rows: (String::new(), rows.iter().map(|row| row.name.clone()).collect()),
        cells: rows.iter().map(|row| row.by_condition[condition].values.iter().map(&cell).collect()).collect(),
    })
}

/// Returns the index of the condition for which the spread of `quantity`, summed over the rows, is largest.
fn most_varying_condition(
    rows: &[&LawRow],
    quantity: impl Fn(&LawRow, &CurvesAtValue) -> Option<f64>,
) -> Option<usize> {
    let condition_count = rows.first()?.by_condition.len();
    let total_spreads = (0..condition_count).filter_map(|condition| {
        let total = rows.iter().filter_map(|row| spread(row, condition, &quantity)).reduce(|a, b| a + b)?;
        Some((condition, total))
    });
    let (condition, _) = total_spreads.max_by(|(_, a), (_, b)| a.total_cmp(b))?;
    Some(condition)
}

/// Returns the difference between the highest and the lowest `quantity` over the values of one condition.
fn spread(row: &LawRow, condition: usize, quantity: impl Fn(&LawRow, &CurvesAtValue) -> Option<f64>) -> Option<f64> {
    let values = row.by_condition[condition].values.iter().filter_map(|value| quantity(row, value));
    Some(values.clone().reduce(f64::max)? - values.reduce(f64::min)?)
}

fn curve_count(value: &CurvesAtValue) -> usize {
    value.shapes.iter().map(|(_, curves)| curves).sum()
}

/// Returns the share of the curves at this value that have the row's most frequent shape.
fn share_of_commonest_shape(row: &LawRow, value: &CurvesAtValue) -> Option<f64> {
    let is_commonest = |shape: &CurveShape| row.shapes.first().is_some_and(|(commonest, _)| commonest == shape);
    let matching = value.shapes.iter().find(|(shape, _)| is_commonest(shape)).map_or(0, |(_, curves)| *curves);
    let total = curve_count(value);
    (total > 0).then(|| matching as f64 / total as f64)
}

/// Builds a heat map of the most frequent shape of the curves, by architecture and condition.
fn shape_map(part: &WorkSummary) -> Option<HeatMap> {
    breakdown_map(part, "Most frequent shape", share_of_commonest_shape, |value| {
        let &(shape, curves) = value.shapes.first()?;
        Some(HeatCell {
            text: shape_name(shape).to_owned(),
            detail: format!("{curves} of {}", curve_count(value)),
            style: shape_style(shape),
            strength: curves as f64 / curve_count(value) as f64,
        })
    })
}

/// Returns the index of the chart style that gives a shape its colour.
fn shape_style(shape: CurveShape) -> usize {
    match shape {
        CurveShape::Amdahl => RISING_STYLE,
        CurveShape::Gunther | CurveShape::OtherPeak => PEAKED_STYLE,
        CurveShape::Gustafson => LINEAR_STYLE,
        CurveShape::Plateau => PLATEAU_STYLE,
        _ => OTHER_SHAPE_STYLE,
    }
}

/// Builds a heat map of a fitted parameter, which is shown with `digits` decimals.
fn parameter_map(
    part: &WorkSummary,
    title: &str,
    value_of: fn(&CurvesAtValue) -> Option<f64>,
    digits: usize,
) -> Option<HeatMap> {
    let values = drawn_rows(part).flat_map(|row| &row.by_condition).flat_map(|condition| &condition.values);
    // Starting above zero avoids a division by zero if all values are zero.
    let highest = values.filter_map(value_of).fold(f64::MIN_POSITIVE, f64::max);
    let cell = |curves: &CurvesAtValue| {
        let value = value_of(curves)?;
        Some(HeatCell { text: format!("{value:.digits$}"), detail: String::new(), style: 0, strength: value / highest })
    };
    breakdown_map(part, title, |_, curves| value_of(curves), cell)
}

fn figure_html(caption: &str, svg: &str) -> String {
    format!("<figure><figcaption><b>{}</b></figcaption>{svg}</figure>\n", escaped(caption))
}

/// Returns the heat maps as HTML, leaving out uniform ones.
fn maps_html(maps: impl IntoIterator<Item = Option<HeatMap>>) -> String {
    let varied = maps.into_iter().flatten().filter(|map| !map.is_uniform());
    let figures: String = varied.map(|map| figure_html(&map.title, &map.to_svg(false))).collect();
    if figures.is_empty() { figures } else { format!("<div class=\"maps\">\n{figures}</div>\n") }
}

/// Draws a bar for each cause of the gap to the law, for the largest team of a row.
fn loss_chart(row: &LawRow, is_scaled: bool) -> Option<String> {
    let size = row.largest();
    let law = serial_law(is_scaled);
    let gains = size.gap.gains()?;
    let shares = gains.iter().map(|(cause, lost)| {
        // An infinite half-width means that no interval is known.
        (causes::name(cause), Interval { estimate: lost / size.gap.predicted, half_width: f64::INFINITY })
    });
    let title = format!("Share of {law}'s bound lost at {}", plural(size.agents, "agent"));
    Some(figure_html(&row.name, &causes::bars(&title, shares)?))
}

fn loss_charts(part: &WorkSummary) -> String {
    let charts: String = drawn_rows(part).filter_map(|row| loss_chart(row, part.is_scaled)).collect();
    if charts.is_empty() { charts } else { format!("<div class=\"grid\">\n{charts}</div>\n") }
}

/// Draws each kind of work, under a heading if the sweep has both kinds.
fn by_work(summary: &SweepSummary, draw: impl Fn(&WorkSummary) -> String) -> String {
    let mut page = String::new();
    for part in &summary.parts {
        let html = draw(part);
        if html.is_empty() {
            continue;
        }
        if summary.parts.len() > 1 {
            page.push_str(if part.is_scaled { "<h3>Scaled work</h3>\n" } else { "<h3>Fixed work</h3>\n" });
        }
        page.push_str(&html);
    }
    page
}

/// Returns the maps and the table of the advised teams; empty for a sweep that needs no overview.
fn team_maps(summary: &SweepSummary, part: &WorkSummary) -> String {
    if !summary.needs_overview {
        return String::new();
    }

    let mut page = maps_html([team_map(part), value_map(part), cost_map(part)]);
    if !page.is_empty() {
        let key = format!("The maps show the advice{}{}.", held(summary, part), tie_key(part));
        page = format!("{page}<p class=\"faint\">{}</p>\n", escaped(&key));
    }

    let shown = part.best.listed.len();
    let truncation_note = if shown < part.best.advised.len() {
        format!(" (the first {} combinations)", count(shown))
    } else {
        String::new()
    };
    let title = format!("The advice by {}{truncation_note}", listed(&part.best.listed_by));
    if let Some(table) = trade_offs::table(part) {
        page.push_str(&html::folded(&title, &table));
    }
    page
}

fn shape_maps(part: &WorkSummary) -> String {
    let sigma = parameter_map(part, "Gunther's sigma (contention), median", |value| value.sigma, 3);
    let kappa = parameter_map(part, "Gunther's kappa (coherence), median", |value| value.kappa, 4);
    maps_html([shape_map(part), sigma, kappa])
}

/// Returns the panels of the laws, followed by their tables on a wide screen and by sentences on a phone.
fn law_section(summary: &SweepSummary) -> Option<String> {
    let panels = by_architecture(summary)?.to_html();
    let tables: String = law_tables(summary).iter().map(|laws| html::table(&laws.table, &laws.caption)).collect();
    let sentences = Document::default().paragraphs(law_rows_in_words(summary)).to_fragment();
    Some(panels + &html::by_width(&tables, &sentences))
}

/// Returns the pictures as sections of a page, with their headings.
pub(crate) fn sections(summary: &SweepSummary) -> Vec<(&'static str, String)> {
    let costs = if summary.needs_overview { trade_offs::charts(summary) } else { String::new() };
    let laws = law_section(summary).unwrap_or_default() + &curve_table::section(summary);
    let all = [
        ("Which team?", by_work(summary, |part| team_maps(summary, part))),
        ("Where does the speedup peak?", by_condition(summary).map(|figure| figure.to_html()).unwrap_or_default()),
        ("What does it cost?", costs),
        ("Do the laws predict it?", laws),
        ("What shape do the curves have?", by_work(summary, shape_maps)),
        ("What is lost?", by_work(summary, loss_charts)),
    ];
    all.into_iter().filter(|(_, html)| !html.is_empty()).collect()
}
