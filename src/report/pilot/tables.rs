//! The tables of a pilot's answer.

use crate::engine::OrderBy;
use crate::experiment::pilot::{PilotSweep, VoteRow};
use crate::report::pilot::words::{rule_key, short_name, team_name};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::scaling::Ranged;
use crate::team::VoteRule;

fn percent(Ranged { estimate, low, high }: Ranged) -> Cell {
    Cell::number(estimate, format!("{:.1} % [{:.1}, {:.1}]", 100.0 * estimate, 100.0 * low, 100.0 * high))
}

fn points(Ranged { estimate, low, high }: Ranged) -> Cell {
    let [shown, low, high] = [estimate, low, high].map(|gain| (1000.0 * gain).round() / 10.0 + 0.0);
    Cell::number(estimate, format!("{shown:+.1} [{low:+.1}, {high:+.1}]"))
}

/// Returns a table with a first column, accuracy, a difference, and whatever is known of the cost.
fn compared(sweep: &PilotSweep<'_>, first: Column, difference: &str, rows: Vec<(Cell, &VoteRow, Cell)>) -> Table {
    let titles = ["right", difference, "tokens per task", "cost per task"];
    let mut table = Table::new([first].into_iter().chain(titles.map(|title| Column::number(title, title))).collect());
    for (first, row, difference) in rows {
        let (tokens, cost) =
            (Cell::shown(row.usage.tokens(), number::tokens), Cell::shown(row.usage.cost, number::money));
        table.push(vec![first, percent(row.accuracy), difference, tokens, cost]);
    }
    let has = |read: fn(&VoteRow) -> Option<f64>| sweep.rows.iter().any(|row| read(row).is_some());
    let (has_tokens, has_cost) = (has(|row| row.usage.tokens()), has(|row| row.usage.cost));
    table.retain(|column, _| (has_tokens || column.key != titles[2]) && (has_cost || column.key != titles[3]));
    table
}

/// Returns one team's rows, with the advised one marked.
pub(super) fn curve(sweep: &PilotSweep<'_>, rows: &[&VoteRow]) -> Table {
    let row = |&row| {
        let is_single = |row: &VoteRow| row.votes == 1 && row.team[0] == sweep.single.team[0];
        let row: &VoteRow = row;
        let advised = sweep.advised(row.rule);
        let mark = if advised.votes == row.votes && (row.votes > 1 || is_single(row)) { "> " } else { "" };
        let gain = if is_single(row) { Cell::none() } else { points(row.gain_over(&sweep.single)) };
        (Cell::text(format!("{mark}{}", row.votes)), row, gain)
    };
    let is_vote = rows.first().is_some_and(|row| row.rule != VoteRule::FirstRight);
    compared(
        sweep,
        Column::number("answers", if is_vote { "votes" } else { "answers" }),
        "points gained",
        rows.iter().map(row).collect(),
    )
}

/// Returns the number of votes at which teams are compared, and the other teams with it, most accurate first.
///
/// That is the advised number. If one answer is advised, it is the largest number, which shows that no team does better.
pub(super) fn others_at_advised_votes<'a>(sweep: &'a PilotSweep<'_>, rule: VoteRule) -> (u32, Vec<&'a VoteRow>) {
    let (team, advised) = (sweep.advised_team(rule), sweep.advised(rule).votes);
    let votes = if advised > 1 { advised } else { sweep.question.votes.last().copied().unwrap_or(1) };
    let mut rows: Vec<&VoteRow> =
        sweep.rows.iter().filter(|row| row.rule == rule && row.votes == votes && row.team != team).collect();
    rows.order_by(|a, b| b.accuracy.estimate.total_cmp(&a.accuracy.estimate));
    (votes, rows)
}

/// Returns other teams beside the advice.
pub(super) fn teams(sweep: &PilotSweep<'_>, rows: &[&VoteRow]) -> Table {
    let rows = rows
        .iter()
        .map(|&row| (Cell::text(short_name(sweep, &row.team)), row, points(row.gain_over(sweep.advised(row.rule)))));
    compared(sweep, Column::text("team", "team"), "points versus the advice", rows.collect())
}

/// Returns the parameters of each team. Assumed ones are empty.
pub(super) fn fits(sweep: &PilotSweep<'_>) -> Table {
    let keys = ["error_rate", "error_correlation", "agreement.options"];
    let columns = [Column::text("team", "team")].into_iter().chain(keys.map(|key| Column::number(key, key)));
    let mut table = Table::new(columns.collect());
    for (team, fit) in sweep.question.teams.iter().zip(&sweep.fits) {
        let mean = fit.error_rates.iter().sum::<f64>() / team.len() as f64;
        let values = [Some(mean), fit.learned_correlation, fit.learned_options];
        let name = Cell { shown: short_name(sweep, team), ..Cell::text(team_name(sweep, team)) };
        table.push([name].into_iter().chain(values.map(|value| Cell::shown(value, number::significant))).collect());
    }
    table
}

/// Returns every row, for programs. As in other sweeps, a `.mean` of tokens or cost covers all tasks.
pub(super) fn rows(sweep: &PilotSweep<'_>) -> Table {
    let numbers = "quality.mean quality.ci90_low quality.ci90_high gain.mean gain.ci90_low gain.ci90_high \
                   input_tokens.mean output_tokens.mean cost.mean tokens_per_task cost_per_task call_seconds_per_task";
    let texts = ["team", "agreement.vote", "agreement.of"].map(|key| Column::text(key, key));
    let mut table =
        Table::new(texts.into_iter().chain(numbers.split(' ').map(|key| Column::number(key, key))).collect());
    for row in &sweep.rows {
        let (usage, gain) = (row.usage, row.gain_over(&sweep.single));
        let texts = [team_name(sweep, &row.team), rule_key(row.rule).to_owned(), row.votes.to_string()];
        let shares = [row.accuracy, gain].into_iter().flat_map(|it| [it.estimate, it.low, it.high]).map(Some);
        let totals =
            [usage.input_tokens, usage.output_tokens, usage.cost].map(|it| Some(it? * sweep.pilot.tasks() as f64));
        let values = shares.chain(totals).chain([usage.tokens(), usage.cost, usage.seconds]);
        table.push(texts.map(Cell::text).into_iter().chain(values.map(|it| Cell::shown(it, number::plain))).collect());
    }
    table
}
