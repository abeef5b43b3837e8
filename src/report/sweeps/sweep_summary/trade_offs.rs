//! The trade-off between time and cost on the page of a sweep: charts of all teams under a few conditions, and a
//! table of the advised team under each combination of conditions.

use crate::experiment::summary::costs::TradeOff;
use crate::experiment::summary::ranking::PricedTeam;
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::problem::plural;
use crate::report::listed;
use crate::report::render::chart::axis::{AxisRange, ChartAxis};
use crate::report::render::chart::style::for_architectures;
use crate::report::render::chart::{Chart, ChartMark, ChartSeries};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::render::xml::escaped;
use crate::report::sweeps::sweep_summary::advice::kind_names;
use crate::report::sweeps::sweep_summary::sentences::{cost_format, figure_name, kind_name, yardstick};

/// An axis is logarithmic if its largest value exceeds the smallest by more than this factor.
const LOG_RATIO: f64 = 5.0;
/// A logarithmic axis extends beyond its values by this factor.
const LOG_MARGIN: f64 = 1.3;

/// Returns charts of time against cost as HTML. Each advised kind of team gets one chart, which shows all teams under
/// one condition.
pub(in crate::report) fn charts(summary: &SweepSummary) -> String {
    let Some(part) = summary.parts.first() else { return String::new() };
    let figures: String = part.best.trade_offs.iter().filter_map(|trade_off| figure(part, trade_off)).collect();
    if figures.is_empty() { figures } else { format!("<div class=\"grid\">\n{figures}</div>\n") }
}

fn figure(part: &WorkSummary, trade_off: &TradeOff) -> Option<String> {
    let conditions = &trade_off.conditions;
    let caption = if conditions.is_empty() { "All teams".to_owned() } else { format!("At {}", listed(conditions)) };
    let chart = chart(part, trade_off).to_narrow_html()?;
    Some(format!("<figure><figcaption><b>{}</b></figcaption><div>{chart}</div></figure>\n", escaped(&caption)))
}

/// Makes an axis logarithmic if the teams differ widely in its `value`.
fn scaled_axis(axis: ChartAxis, trade_off: &TradeOff, value: fn(&PricedTeam) -> f64) -> ChartAxis {
    let values = trade_off.teams.iter().map(|(team, _)| value(team));
    let lowest = values.clone().fold(f64::INFINITY, f64::min);
    let highest = values.fold(0.0, f64::max);
    if lowest > 0.0 && highest > LOG_RATIO * lowest {
        axis.within(AxisRange { low: lowest / LOG_MARGIN, high: highest * LOG_MARGIN, is_log: true })
    } else {
        axis
    }
}

/// Builds a chart with a mark for each team, and a series for each kind of team.
fn chart(part: &WorkSummary, trade_off: &TradeOff) -> Chart {
    let show = cost_format(part);
    let mut series = Vec::<ChartSeries>::new();
    let mut architectures = Vec::new();
    for (PricedTeam { agents, kind, time, cost }, is_advised) in &trade_off.teams {
        let name = kind_name(kind);
        let mark = ChartMark {
            x: *cost,
            y: *time,
            title: format!("{}, {name}: {} in {}", plural(*agents, "agent"), show(*cost), number::seconds(*time)),
            label: if *is_advised { format!("advised: {agents}") } else { agents.to_string() },
            is_advised: *is_advised,
            ..ChartMark::default()
        };
        if let Some(known) = series.iter_mut().find(|series| series.name == name) {
            known.marks.push(mark);
        } else {
            architectures.push(if *agents == 1 { "solo" } else { kind.architecture.as_str() });
            series.push(ChartSeries { name, marks: vec![mark], ..ChartSeries::default() });
        }
    }
    for (series, style) in series.iter_mut().zip(for_architectures(&architectures)) {
        series.style = style;
    }

    let cost_axis = ChartAxis::new(if part.best.has_prices { "cost per run" } else { "tokens per run" }, show);
    Chart {
        title: "Time against cost, by number of agents".to_owned(),
        description: "Mean time and cost of each team; the advised one has a ring.".to_owned(),
        x: scaled_axis(cost_axis, trade_off, |team| team.cost),
        y: scaled_axis(ChartAxis::time("mean time"), trade_off, |team| team.time),
        series,
        ..Chart::default()
    }
}

/// Builds the table of the advice under each combination of conditions; `None` unless there are several.
pub(super) fn table(part: &WorkSummary) -> Option<Table> {
    let best = &part.best;
    let (figure, show) = yardstick(part);
    let mut table = Table::new(vec![
        Column::text("conditions", "conditions"),
        Column::text("team", "team"),
        Column::number("time", &figure_name(part, "time")),
        Column::number("value", &figure_name(part, figure)),
        Column::number("cost", &figure_name(part, if best.has_prices { "cost" } else { "tokens" })),
    ]);

    for (values, cell) in &best.listed {
        let mut kinds = vec![cell.team.kind.clone()];
        kinds.extend(cell.ties.iter().cloned());
        let tie = if cell.ties.is_empty() { "" } else { " (tie)" };
        let mark = if cell.is_settled { "" } else { " ?" };
        let source = if cell.is_measured_choice { " (by measurement)" } else { "" };
        let size = if cell.team.agents > 1 { format!("{} ", cell.team.agents) } else { String::new() };
        table.push(vec![
            Cell::text(values.join(", ")),
            Cell::text(format!("{size}{}{tie}{mark}{source}", kind_names(&kinds))),
            Cell::text(number::seconds(cell.team.time)),
            Cell::text(show(cell.value)),
            Cell::text(cost_format(part)(cell.team.cost)),
        ]);
    }

    // If teams are ranked by time, the column "value" would repeat the column "time".
    table.retain(|column, _| column.key != "value" || figure != "time");
    (best.listed.len() > 1).then_some(table)
}
