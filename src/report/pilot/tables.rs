//! The tables of a pilot's answer.
//!
//! A pilot is a small sample of graded answers from real models. A `VoteRow` is the predicted result of one team of
//! models with a number of votes. "Points" are percentage points of accuracy.

use crate::experiment::pilot::{PilotSweep, VoteAdvice, VoteRow};
use crate::report::pilot::words::{rule_key, short_name, team_name};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::brief::advised_column;
use crate::report::sweeps::rows::Series;
use crate::scaling::Ranged;
use crate::team::VoteRule;

/// The title of the column with the accuracy that was measured on the pilot's rows, rather than predicted.
const RECORDED: &str = "on pilot rows";

/// The titles of the columns with the usage per task. The titles are also the keys of these columns.
const TOKENS: &str = "tokens per task";
const COST: &str = "cost per task";

/// A row of a table that compares accuracies.
struct ComparisonRow<'a> {
    /// The cells that identify the row, such as the team and the number of votes.
    labels: Vec<Cell>,
    prediction: &'a VoteRow,
    /// The difference in accuracy from whatever the table compares with.
    difference: Cell,
}

/// Formats an accuracy with its interval: `81.5 % [78.0, 84.9]`.
fn accuracy_cell(Ranged { estimate, low, high }: Ranged) -> Cell {
    let [shown, low, high] = [estimate, low, high].map(|share| number::fixed(100.0 * share, 1));
    Cell::number(estimate, format!("{shown} % [{low}, {high}]"))
}

/// Formats a gain in points with its interval: `+2.5 [-0.4, +5.1]`.
fn gain_cell(Ranged { estimate, low, high }: Ranged) -> Cell {
    let [shown, low, high] = [estimate, low, high].map(|gain| number::signed(100.0 * gain, 1));
    Cell::number(estimate, format!("{shown} [{low}, {high}]"))
}

/// Builds a table with the `label_columns`, the accuracy, the difference and the costs. A column without any known
/// value is left out.
fn comparison_table(label_columns: Vec<Column>, difference_title: &str, rows: Vec<ComparisonRow<'_>>) -> Table {
    let mut columns = label_columns;
    columns.extend(["right", RECORDED, difference_title, TOKENS, COST].map(|title| Column::number(title, title)));
    let mut table = Table::new(columns);

    let has_tokens = rows.iter().any(|row| row.prediction.usage.tokens().is_some());
    let has_cost = rows.iter().any(|row| row.prediction.usage.cost.is_some());
    let has_recorded = rows.iter().any(|row| has_recorded_vote(row.prediction));

    for ComparisonRow { labels: mut cells, prediction, difference } in rows {
        let recorded = Cell::shown(prediction.recorded_accuracy(), |share| number::fixed(100.0 * share, 1) + " %");
        let tokens = Cell::shown(prediction.usage.tokens(), number::tokens);
        let cost = Cell::shown(prediction.usage.cost, number::money);
        cells.extend([accuracy_cell(prediction.accuracy), recorded, difference, tokens, cost]);
        table.push(cells);
    }

    table.retain(|column, _| match column.key.as_str() {
        RECORDED => has_recorded,
        TOKENS => has_tokens,
        COST => has_cost,
        _ => true,
    });
    table
}

/// Returns true if `row` is a vote on several answers, not a series of retries, and the pilot measured its accuracy.
fn has_recorded_vote(row: &VoteRow) -> bool {
    row.votes > 1 && row.attempts.is_none() && row.recorded_accuracy().is_some()
}

fn count_column(rule: VoteRule) -> Column {
    Column::number("answers", if rule == VoteRule::FirstRight { "answers" } else { "votes" })
}

/// Builds a table with at most `max_rows` rows of the advised team, and marks the advised row.
pub(super) fn curve(sweep: &PilotSweep<'_>, advice: &VoteAdvice, max_rows: usize) -> Table {
    let curve = sweep.curve(&advice.team, advice.rule);
    let is_advised = |row: &VoteRow| advice.row.votes == row.votes && advice.row.team[0] == row.team[0];
    // The first row and the advised row stay even if the table is shortened.
    let required_rows: Vec<usize> = (0..curve.len()).filter(|&index| index == 0 || is_advised(curve[index])).collect();

    let rows = curve.into_iter().map(|row| {
        // Gains are measured against one answer of the team's most accurate model, so that row shows no gain. Models
        // are numbered from the most accurate one.
        let starts_with_best_model = row.team.iter().all(|&model| model >= row.team[0]);
        let is_reference = row.votes == 1 && starts_with_best_model;
        let difference = if is_reference { Cell::none() } else { gain_cell(row.own_gain) };
        let marker = if is_advised(row) { "* " } else { "" };
        ComparisonRow { labels: vec![Cell::text(format!("{marker}{}", row.votes))], prediction: row, difference }
    });

    let mut table = comparison_table(vec![count_column(advice.rule)], "points gained", rows.collect());
    table.thin_out(max_rows, &required_rows);
    table
}

/// Returns other teams beside the advised row, the most accurate first.
pub(super) fn teams(sweep: &PilotSweep<'_>, others: &[VoteRow], advised: &VoteRow) -> Table {
    let mut rows: Vec<&VoteRow> = others.iter().collect();
    rows.sort_by(|a, b| b.accuracy.estimate.total_cmp(&a.accuracy.estimate));
    let rows = rows.into_iter().map(|row| {
        let labels = vec![Cell::text(short_name(sweep, &row.team)), Cell::text(row.votes.to_string())];
        ComparisonRow { labels, prediction: row, difference: gain_cell(row.gain_over(advised)) }
    });

    let leading = vec![Column::text("team", "team"), count_column(others[0].rule)];
    let mut table = comparison_table(leading, "points versus advice", rows.collect());
    // This table omits the recorded accuracy. It shows tokens only if some team's cost is unknown.
    let has_costs = others.iter().all(|row| row.usage.cost.is_some());
    table.retain(|column, _| match column.key.as_str() {
        RECORDED => false,
        TOKENS => !has_costs,
        _ => true,
    });
    table
}

/// Builds a table of the fitted parameters of each team. The cell of an assumed parameter is empty.
pub(super) fn fits(sweep: &PilotSweep<'_>) -> Table {
    let keys = ["error_rate", "error_correlation", "agreement.options"];
    let columns = [Column::text("team", "team")].into_iter().chain(keys.map(|key| Column::number(key, key)));
    let mut table = Table::new(columns.collect());
    for (team, fit) in sweep.question.teams.iter().zip(&sweep.fits) {
        let mean = fit.error_rates.iter().sum::<f64>() / team.len() as f64;
        let values = [Some(mean), fit.learned_correlation, fit.learned_options];
        // People see the short name, and files get the full one.
        let name = Cell { shown: short_name(sweep, team), ..Cell::text(team_name(sweep, team)) };
        table.push([name].into_iter().chain(values.map(|value| Cell::shown(value, number::significant))).collect());
    }
    table
}

/// Reads one value from a row of a sweep.
type ValueReader = fn(&PilotSweep<'_>, &VoteRow) -> Option<f64>;

/// The numeric columns of the table for programs. As in other sweeps, a `.mean` of tokens or cost covers all tasks.
const FIGURES: [(&str, ValueReader); 13] = [
    ("quality.mean", |_, row| Some(row.accuracy.estimate)),
    ("quality.ci90_low", |_, row| Some(row.accuracy.low)),
    ("quality.ci90_high", |_, row| Some(row.accuracy.high)),
    ("gain.mean", |sweep, row| Some(row.gain_over(&sweep.single).estimate)),
    ("gain.ci90_low", |sweep, row| Some(row.gain_over(&sweep.single).low)),
    ("gain.ci90_high", |sweep, row| Some(row.gain_over(&sweep.single).high)),
    ("input_tokens.mean", |sweep, row| total_over_tasks(sweep, row.usage.input_tokens)),
    ("output_tokens.mean", |sweep, row| total_over_tasks(sweep, row.usage.output_tokens)),
    ("cost.mean", |sweep, row| total_over_tasks(sweep, row.usage.cost)),
    ("tokens_per_task", |_, row| row.usage.tokens()),
    ("cost_per_task", |_, row| row.usage.cost),
    ("call_seconds_per_task", |_, row| row.usage.seconds),
    ("quality.recorded", |_, row| row.recorded_accuracy()),
];

fn total_over_tasks(sweep: &PilotSweep<'_>, per_task: Option<f64>) -> Option<f64> {
    Some(per_task? * sweep.pilot.tasks() as f64)
}

/// Builds a table of every row, for programs.
pub(super) fn rows(sweep: &PilotSweep<'_>) -> Table {
    let mut columns = Vec::from(["team", "agreement.vote", "agreement.of"].map(|key| Column::text(key, key)));
    columns.extend(FIGURES.map(|(key, _)| Column::number(key, key)));
    let mut table = Table::new(columns);

    for row in &sweep.rows {
        let labels = [team_name(sweep, &row.team), rule_key(row.rule).to_owned(), row.votes.to_string()];
        let mut cells = Vec::from(labels.map(Cell::text));
        cells.extend(FIGURES.map(|(_, read)| Cell::shown(read(sweep, row), number::plain)));
        table.push(cells);
    }
    table
}

/// Returns the columns of [`rows`], and a last one that marks the advised row of each rule.
pub(super) fn brief_columns(sweep: &PilotSweep<'_>) -> Vec<Series> {
    let mut rows: Vec<&VoteRow> = sweep.rows.iter().collect();
    let mut advised = Vec::new();
    for VoteAdvice { row: team, rule, .. } in &sweep.advice {
        let found = rows.iter().position(|row| row.rule == *rule && row.votes == team.votes && row.team == team.team);
        advised.push(found.unwrap_or(rows.len()));
        // One answer of a single model can be advised although only a mix with that model was asked for.
        if found.is_none() {
            rows.push(team);
        }
    }

    let mut columns = vec![
        Series::text("team", rows.iter().map(|row| team_name(sweep, &row.team))),
        Series::text("agreement.vote", rows.iter().map(|row| rule_key(row.rule).to_owned())),
        Series::whole("agreement.of", rows.iter().map(|row| row.votes as usize)),
    ];
    for (key, read) in FIGURES {
        columns.push(Series::real(key.to_owned(), rows.iter().map(|row| read(sweep, row))));
    }
    columns.push(advised_column((0..rows.len()).map(|row| advised.contains(&row))));
    columns
}
