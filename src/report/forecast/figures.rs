//! The tables and charts of a forecast.
//!
//! A team's "judged" time is the time by which teams are compared.

use crate::prediction::forecast::{Forecast, Outlook, TeamForecast};
use crate::report::forecast::words::{label, rough_money, rough_time};
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, PanelChart, Stroke};
use crate::report::render::chart::style;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::point_grid::ColumnRole::{Kept, Main};
use crate::report::sweeps::point_grid::{GridColumn, GridData, PointMark};
use crate::report::wording::terms::{Terms, time_name};

/// Returns the mean time and cost of all teams, for the table of a sweep. A deadline adds the p90 of the time, and
/// `with_spread` adds that and the medians.
pub(super) fn grid_data(forecast: &Forecast, with_spread: bool) -> GridData<'_> {
    let teams = forecast.rows.teams.iter().map(|&team| &forecast.teams()[team]);
    let column = |names, role, figure: fn(&TeamForecast) -> Option<f64>, show: fn(f64) -> String| {
        GridColumn::of(names, role, teams.clone().map(figure), show)
    };

    let mut columns =
        vec![column(("time", time_name(forecast.time)), Main, |team| Some(team.judged().mean), rough_time)];
    if with_spread {
        columns.push(column(("time.p50", "median"), Kept, |team| Some(team.judged().p50), rough_time));
    }
    if with_spread || forecast.goal.deadline.is_some() {
        columns.push(column(("time.p90", "p90"), Kept, |team| Some(team.judged().p90), rough_time));
    }
    columns.push(column(("cost", "cost"), Kept, |team| Some(team.cost?.mean), rough_money));
    if with_spread {
        columns.push(column(("cost.p50", "median cost"), Kept, |team| Some(team.cost?.p50), rough_money));
    }

    let mut marks: Vec<PointMark> =
        teams.map(|team| if team.is_overloaded { PointMark::Overloaded } else { PointMark::None }).collect();
    if let Some(row) = forecast.rows.row_of(forecast.choice.team) {
        marks[row] = PointMark::Advised;
    }
    GridData { sweep: &forecast.rows.sweep, terms: Terms { time: forecast.time, ..Terms::default() }, columns, marks }
}

/// Marks the rows without another mark whose p90 is over the deadline, or whose mean cost is over the budget.
pub(super) fn mark_missed_limits(forecast: &Forecast, marks: &mut [PointMark]) {
    let rows = marks.iter_mut().zip(&forecast.rows.teams);
    for (mark, &index) in rows.filter(|(mark, _)| **mark == PointMark::None) {
        let team = &forecast.teams()[index];
        if forecast.goal.deadline.is_some_and(|deadline| team.judged().p90 > deadline) {
            *mark = PointMark::Late;
        } else if team.cost.zip(forecast.goal.budget).is_some_and(|(cost, budget)| cost.mean > budget) {
            *mark = PointMark::OverBudget;
        }
    }
}

/// Returns the mean time and cost of all teams, laid out as in a sweep. If `all` is true, the table also has the
/// medians and the p90 of the time. A `*` marks the advised team.
pub fn short_table(forecast: &Forecast, all: bool) -> Table {
    grid_data(forecast, all).whole().to_table()
}

/// Returns the statistics of time, cost, calls and tokens for every team, for CSV.
pub fn full_table(forecast: &Forecast) -> Table {
    let mut columns = vec![Column::number("agents", "agents")];
    columns.extend(["architecture", "advised"].map(|key| Column::text(key, key)));
    for figure in ["time_s", "cost", "calls", "input_tokens", "output_tokens"] {
        let keys = ["mean", "p10", "p50", "p80", "p90"].map(|statistic| format!("{figure}.{statistic}"));
        columns.extend(keys.iter().map(|key| Column::number(key, key)));
    }
    columns.push(Column::number("escalated_tasks.mean", "escalated_tasks.mean"));
    if forecast.advice().response_s.is_some() {
        columns.push(Column::number("response_s.mean", "response_s.mean"));
    }
    let mut table = Table::new(columns);

    for team in forecast.teams() {
        let is_advised = team == forecast.advice();
        let mut row =
            vec![Cell::count(team.agents.into()), Cell::text(&team.architecture), Cell::text(is_advised.to_string())];
        let outlooks =
            [Some(team.time_s), team.cost, Some(team.calls), Some(team.input_tokens), Some(team.output_tokens)];
        for outlook in outlooks {
            row.extend(outlook_cells(outlook));
        }
        row.push(Cell::shown(Some(team.escalated_tasks), number::significant));
        if let Some(response) = team.response_s {
            row.push(Cell::shown(Some(response.mean), number::significant));
        }
        table.push(row);
    }
    table
}

/// Returns the cells for the mean and the four percentiles of a figure. They are blank if the figure is unknown.
fn outlook_cells(outlook: Option<Outlook>) -> [Cell; 5] {
    let values = match outlook {
        Some(Outlook { mean, p10, p50, p80, p90, .. }) => [mean, p10, p50, p80, p90].map(Some),
        None => [None; 5],
    };
    values.map(|value| Cell::shown(value, number::significant))
}

/// Returns self-contained SVG charts of the time and, if it is known, the cost over the team size.
pub fn charts(forecast: &Forecast) -> Vec<String> {
    panel_charts(forecast).iter().filter_map(|chart| chart.to_svg(true)).collect()
}

/// Builds the charts of the time and of the cost. A chart without values is empty.
pub(super) fn panel_charts(forecast: &Forecast) -> [PanelChart; 2] {
    panels(forecast).map(ChartPanel::alone)
}

/// Builds one chart of both the time and the cost, so that a page opens with the budget in view.
pub(super) fn time_and_cost(forecast: &Forecast) -> PanelChart {
    let panels = panels(forecast).into_iter().filter(|panel| panel.marks().next().is_some());
    PanelChart { panels: panels.collect(), ..PanelChart::default() }
}

fn panels(forecast: &Forecast) -> [ChartPanel; 2] {
    let mut time = panel(forecast, "Time", ChartAxis::time(time_name(forecast.time)), |team| Some(team.judged()));
    let dollars = ChartAxis::new("cost", |dollars| format!("${}", number::plain(dollars)));
    let mut cost = panel(forecast, "Cost", dollars, |team| team.cost);
    time.add_limit("deadline", forecast.goal.deadline);
    cost.add_limit("budget", forecast.goal.budget);
    [time, cost]
}

/// Draws the median of `figure` over the team size, with one line per architecture.
fn panel(forecast: &Forecast, title: &str, y: ChartAxis, figure: fn(&TeamForecast) -> Option<Outlook>) -> ChartPanel {
    let mut lines = Vec::new();
    for (index, setup) in TeamForecast::architectures(forecast.teams()).into_iter().enumerate() {
        let teams = forecast.teams().iter().filter(|team| team.agents == 1 || team.architecture == setup);
        let mut marks = Vec::new();
        for team in teams {
            let Some(value) = figure(team) else { continue };
            // Every line starts at the single agent. If that is the advice, only the first line marks it as advised.
            let is_advised = team == forecast.advice() && (team.agents > 1 || index == 0);
            marks.push(ChartMark {
                x: f64::from(team.agents),
                y: value.p50,
                interval: is_advised.then_some((value.p10, value.p90)),
                title: format!("{}: {}", label(team), y.label(value.p50)),
                is_ringed: is_advised,
                ..ChartMark::default()
            });
        }
        lines.push(ChartLine::series(setup, style::for_architecture(setup), Stroke::Solid, marks));
    }

    ChartPanel {
        title: title.to_owned(),
        subtitle: "medians; ring: the advice; bar: 8 in 10 of its jobs".to_owned(),
        x: ChartAxis::chosen("agents, a lead included", AxisUnit::Whole),
        y,
        lines,
        ..ChartPanel::default()
    }
}
