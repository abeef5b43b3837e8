//! Chart of the Pareto front of time and cost: one mark per team, one style per architecture, and a line along the
//! front.

use crate::engine::OrderBy;
use crate::experiment::optimal::{CandidateTeam, OptimalResult, TeamStanding};
use crate::report::render::chart::axis::ChartAxis;
use crate::report::render::chart::figure::{ChartMark, Figure, FigureLine, FigurePanel, Stroke};
use crate::report::render::chart::style::for_architectures;
use crate::report::render::number;
use crate::report::wording::terms::{Terms, time_name};

/// Returns an SVG; `None` if no team completes.
pub fn to_svg(scenario: &str, answer: &OptimalResult) -> Option<String> {
    draw(
        scenario,
        answer,
        answer.advised().map(|(_, team)| team),
        Terms { is_workflow: false, is_pool: false, time: answer.time() },
    )
    .to_svg(true)
}

/// Draws the chart in the vocabulary of `terms`, and highlights the `advised` team.
pub(super) fn draw(scenario: &str, answer: &OptimalResult, advised: Option<&CandidateTeam>, terms: Terms) -> Figure {
    let (cost_title, format_cost): (_, fn(f64) -> String) =
        if answer.has_prices { ("cost of a run", number::money) } else { ("tokens of a run", number::tokens) };
    let mut lines = series_by_architecture(answer, advised, terms, format_cost);
    lines.insert(0, FigureLine::new("", Stroke::Dashed, front_points(&lines)));

    let (title_suffix, size) = if terms.is_workflow { ("", "concurrency") } else { (" of a team", "number of agents") };
    let panel = FigurePanel {
        title: format!("{scenario}: time and cost{title_suffix}"),
        subtitle: format!("Means, with the {size}. Full colour and dashes: the front of time, cost and quality."),
        x: ChartAxis::new(cost_title, format_cost),
        y: ChartAxis::time(time_name(terms.time)),
        lines,
        ..FigurePanel::default()
    };
    panel.alone()
}

/// Returns a series of marks for each architecture. Teams that complete too rarely or repeat another team's runs are
/// left out.
fn series_by_architecture(
    answer: &OptimalResult,
    advised: Option<&CandidateTeam>,
    terms: Terms,
    format_cost: fn(f64) -> String,
) -> Vec<FigureLine> {
    // The candidates of a workflow with a single variant differ only in their concurrency.
    let names_architectures = !terms.is_workflow || answer.question.variants.len() > 1;

    let mut series: Vec<(&str, Vec<ChartMark>)> = Vec::new();
    for team in &answer.teams {
        if matches!(team.standing, TeamStanding::Twin(_) | TeamStanding::Incomplete) {
            continue;
        }
        let is_advised = advised.is_some_and(|advised| std::ptr::eq(advised, team));
        let name = if names_architectures { team.architecture.as_str() } else { "concurrency" };
        let label = terms.in_short(team.agents, if names_architectures { name } else { "" });
        let Some(mark) = mark(answer, team, &label, is_advised, format_cost) else { continue };
        match series.iter_mut().find(|(known, _)| *known == name) {
            Some((_, marks)) => marks.push(mark),
            None => series.push((name, vec![mark])),
        }
    }

    let styles = for_architectures(&series.iter().map(|(name, _)| *name).collect::<Vec<_>>());
    let mut lines = Vec::new();
    for ((name, mut marks), style) in series.into_iter().zip(styles) {
        // The label of an architecture points to its last mark.
        marks.order_by(|a, b| a.x.total_cmp(&b.x));
        lines.push(FigureLine::series(name, style, Stroke::Dots, marks));
    }
    lines
}

/// Returns the cost and the time of each team on the front, the cheapest first.
fn front_points(series: &[FigureLine]) -> Vec<(f64, f64)> {
    // The marks of teams that are not on the front are pale.
    let marks = series.iter().flat_map(|series| &series.marks).filter(|mark| !mark.is_pale);
    let mut points: Vec<(f64, f64)> = marks.map(|mark| (mark.x, mark.y)).collect();
    points.order_by(|(cost_a, time_a), (cost_b, time_b)| cost_a.total_cmp(cost_b).then(time_a.total_cmp(time_b)));
    points
}

fn mark(
    answer: &OptimalResult,
    team: &CandidateTeam,
    name: &str,
    is_advised: bool,
    format_cost: fn(f64) -> String,
) -> Option<ChartMark> {
    let figures = answer.outcome(team)?.candidate(answer.has_prices);
    let time = figures.time;
    let cost = figures.cost;
    Some(ChartMark {
        x: cost,
        y: time,
        title: format!("{name}: {} in {}", format_cost(cost), number::seconds(time)),
        label: if is_advised { format!("advised: {}", team.agents) } else { team.agents.to_string() },
        is_ringed: is_advised,
        is_pale: !team.on_front,
        ..ChartMark::default()
    })
}
