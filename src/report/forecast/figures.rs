//! The tables and charts of a forecast.
//!
//! A setup is the architecture of a team with several agents. The first team of a forecast is always the single agent.
//! A team's "judged" time is the time by which teams are compared.

use crate::prediction::forecast::{Forecast, Outlook, TeamForecast};
use crate::report::forecast::words::{label, rough_money, rough_time};
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::{Chart, ChartMark, ChartSeries, Frame, style};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::wording::terms::time_name;

/// Returns the architectures of the teams with several agents.
fn setups(forecast: &Forecast) -> Vec<&str> {
    let mut setups = Vec::new();
    for team in &forecast.teams()[1..] {
        if !setups.contains(&team.architecture.as_str()) {
            setups.push(&team.architecture);
        }
    }
    setups
}

/// Picks the teams worth comparing. These are the single agent, the advised team, the next smaller and the next larger
/// team of its setup, and its setup with two workers. Each other setup adds the team whose size is closest to the
/// advised size.
fn notable_teams(forecast: &Forecast) -> Vec<&TeamForecast> {
    let teams = forecast.teams();
    let advice = forecast.advice();
    let same_setup: Vec<&TeamForecast> =
        teams[1..].iter().filter(|team| team.architecture == advice.architecture).collect();
    // The position is missing only if the single agent is advised, because that team is not in the list.
    let advised_index = same_setup.iter().position(|team| *team == advice).unwrap_or(0);

    let mut shown = vec![&teams[0]];
    for (index, team) in same_setup.into_iter().enumerate() {
        let is_neighbour = team.workers > 1 && index.abs_diff(advised_index) == 1;
        if index == advised_index || team.workers == 2 || is_neighbour {
            shown.push(team);
        }
    }

    // If one agent is advised, the other setups are shown with two workers.
    let wanted_workers = advice.workers.max(2);
    for setup in setups(forecast).into_iter().filter(|setup| *setup != advice.architecture) {
        let teams_with_setup = teams.iter().filter(|team| team.architecture == setup);
        if let Some(closest) = teams_with_setup.min_by_key(|team| team.workers.abs_diff(wanted_workers)) {
            shown.push(closest);
        }
    }
    shown
}

/// Returns the median and p90 of time and cost for the teams worth comparing. If `all` is true, the table has every
/// team, and also the means. A `*` marks the advised team.
pub fn short_table(forecast: &Forecast, all: bool) -> Table {
    let teams = if all { forecast.teams().iter().collect() } else { notable_teams(forecast) };
    let with_means = all;
    time_and_cost_table(forecast, teams, with_means)
}

/// Returns the short table reduced to the single agent and the teams of one setup. If a team is advised, that is the
/// advised setup.
pub(super) fn shortest_table(forecast: &Forecast) -> Table {
    let mut teams = notable_teams(forecast);
    // The teams of the advised setup come right after the single agent. A team is eligible if it may be advised.
    let first_eligible_team = teams[1..].iter().copied().find(|team| team.is_eligible());
    let setup = first_eligible_team.map(|team| &team.architecture);
    teams.retain(|team| team.agents == 1 || Some(&team.architecture) == setup);
    time_and_cost_table(forecast, teams, false)
}

fn time_and_cost_table(forecast: &Forecast, teams: Vec<&TeamForecast>, with_means: bool) -> Table {
    let mut table = Table::new(vec![
        Column::text("advised", ""),
        Column::text("team", "team"),
        Column::number("time_s.p50", &format!("median {}", time_name(forecast.time))),
        Column::number("time_s.mean", "mean"),
        Column::number("time_s.p90", "p90"),
        Column::number("cost.p50", "median cost"),
        Column::number("cost.mean", "mean"),
        Column::number("cost.p90", "p90"),
    ]);

    for team in teams {
        table.push(vec![
            Cell::text(if team == forecast.advice() { "*" } else { "" }),
            Cell::text(label(team) + if team.is_overloaded { " (overloaded)" } else { "" }),
            Cell::shown(Some(team.judged().p50), rough_time),
            Cell::shown(Some(team.judged().mean), rough_time),
            Cell::shown(Some(team.judged().p90), rough_time),
            Cell::shown(team.cost.map(|cost| cost.p50), rough_money),
            Cell::shown(team.cost.map(|cost| cost.mean), rough_money),
            Cell::shown(team.cost.map(|cost| cost.p90), rough_money),
        ]);
    }

    table.retain(|column, _| with_means || column.title != "mean");
    table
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
    let time = chart(forecast, "Time", ChartAxis::time(time_name(forecast.time)), |team| Some(team.judged()));
    let dollars = ChartAxis::new("cost", |dollars| format!("${}", number::plain(dollars)));
    let cost = chart(forecast, "Cost", dollars, |team| team.cost);
    [time, cost].into_iter().flatten().collect()
}

/// Draws the median of `figure` over the team size as SVG, with one line per setup.
fn chart(
    forecast: &Forecast,
    title: &str,
    y: ChartAxis,
    figure: fn(&TeamForecast) -> Option<Outlook>,
) -> Option<String> {
    let mut series = Vec::new();
    for (index, setup) in setups(forecast).into_iter().enumerate() {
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
                is_advised,
                ..ChartMark::default()
            });
        }
        series.push(ChartSeries {
            name: setup.to_owned(),
            style: style::for_architecture(setup),
            is_joined: true,
            marks,
            ..ChartSeries::default()
        });
    }

    let chart = Chart {
        title: title.to_owned(),
        subtitle: "medians; ring: the advice; bar: 8 in 10 of its jobs".to_owned(),
        x: ChartAxis::chosen("agents, a lead included", AxisUnit::Whole),
        y,
        series,
        ..Chart::default()
    };
    chart.to_svg(Frame::HALF)
}
