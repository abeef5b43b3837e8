//! The findings of the paper, recorded beside simulated, as sentences, a table and JSON.
//!
//! The paper is the study of real agent teams named in [`TITLE`]. A figure is "missed" if the simulation does not
//! reproduce it by the criteria in [`METHOD`].

use serde_json::{Value, json};

use crate::experiment::measured::{
    CENTRALIZED, COMPLETION, DECENTRALIZED, FindingScore, PAPER_FRACTIONS, PaperHeadline, PaperReproduction,
    PaperTeams, SPEEDUP, SideBySide, TOKEN_MULTIPLIER,
};
use crate::report::listed;
use crate::report::measured::errors::finite;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};

pub(crate) const TITLE: &str = "Language Model Teams as Distributed Systems";
pub(crate) const CAPTION: &str = "Teams of 4 and 5 agents, recorded / simulated:";
pub(crate) const HEADLINE_CAPTION: &str = "The paper's headline figures, of successful runs:";
/// The caveat that the simulated models were fitted to most of the runs that they are compared with.
pub(crate) const FITTED: &str = "The profiles were fitted to two of each model's three task suites, so this is mostly a reproduction, not a prediction.";
pub(crate) const METHOD: [&str; 6] = [
    "Each job is 20 small functions. A centralized team (preassigned) gets its tasks up front, and a decentralized team \
     (self_claim) claims them from a board.",
    "Speedups are relative to one agent under the same architecture. All figures but the finished runs are means of finished runs.",
    "A recorded point is the mean of 10 to 21 runs, first within each task suite and then over the suites, so it is noisy too.",
    "The paper's headline figures are quoted from it. The simulated medians are interpolated from the quantiles of each point, \
     which may move them by 5 %.",
    "A finding is missed if the simulated figure is off by more than a factor of 1.5, if it lacks a trend of at least \
     20 % in the recorded runs, or if it stays more than 10 % below Amdahl's law where they reach it.",
    "Recorded runs: github.com/emieczkowski/distributed-llm-teams, MIT License, Copyright (c) 2026 Elizabeth Mieczkowski.",
];

/// The parallel fraction, in percent, of the jobs that the sentences call serial work.
const SERIAL_FRACTIONS: &[u32] = &[20];
/// Returns the short name of one of the paper's models.
pub(super) fn model_name(profile: &str) -> &str {
    let names = [("claude", "Claude"), ("gemini", "Gemini"), ("gpt", "GPT")];
    names.iter().find(|(start, _)| profile.starts_with(start)).map_or(profile, |(_, name)| name)
}

pub(super) fn team_name(architecture: &str) -> &'static str {
    if architecture == CENTRALIZED { "centralized" } else { "decentralized" }
}

/// Returns the findings of each model.
fn all_findings(paper: &PaperReproduction) -> Vec<Vec<FindingScore>> {
    (0..paper.models.len()).map(|model| paper.findings(model)).collect()
}

/// Names the recorded runs that are shown: `1,413 recorded runs`.
pub(super) fn recorded_runs(paper: &PaperReproduction) -> String {
    match paper.recorded_runs() {
        Some(runs) => format!("{} recorded runs", number::count(runs)),
        None => "recorded runs".to_owned(),
    }
}

/// Returns the paper's main result beside the simulated one, and the headline figures that the simulation misses.
pub(crate) fn headline(paper: &PaperReproduction) -> Vec<String> {
    let runs = recorded_runs(paper);
    let Some(figures) = PaperHeadline::new(paper) else {
        let models: Vec<String> = paper.models.iter().map(|model| model_name(model).to_owned()).collect();
        let introduction =
            format!("\"{TITLE}\" (arXiv 2603.12229): the {runs} of {}, beside their simulation.", listed(&models));
        return std::iter::once(introduction)
            .chain((0..paper.models.len()).map(|model| describe_model(paper, model)))
            .collect();
    };

    let assigned = figures.centralized_speedup;
    let claimed = figures.decentralized_speedup;
    let mut sentences = vec![
        format!("\"{TITLE}\" (arXiv 2603.12229), from its {runs}:"),
        format!(
            "The median team is {} times as fast as one agent if its tasks are assigned (centralized), and {} \
             times if it claims them (decentralized). brooks gives {} and {}.",
            precise(assigned.recorded),
            precise(claimed.recorded),
            format_rough(assigned.simulated),
            format_rough(claimed.simulated),
        ),
    ];
    if figures.serial_tokens.is_missed() {
        sentences.push(format!(
            "It misses the cost of serial work: the paper's centralized teams use {} times one agent's tokens, the simulated \
             ones {} times.",
            precise(figures.serial_tokens.recorded),
            format_rough(figures.serial_tokens.simulated),
        ));
    }
    sentences
}

/// Describes one model by its recorded means, because the paper's headline metrics cover all three models together.
fn describe_model(paper: &PaperReproduction, model: usize) -> String {
    let mean = |metric, architecture, fractions| {
        let value = paper.mean(model, metric, PaperTeams { architecture, fractions, sizes: &[2, 3, 4, 5] });
        format!("{} (simulated: {})", precise(value.recorded), precise(value.simulated))
    };
    format!(
        "{}'s teams had a mean speedup of {} with assigned tasks, and of {} with claimed ones. On serial work, those with \
         assigned tasks used {} times one agent's tokens.",
        model_name(&paper.models[model]),
        mean(SPEEDUP, CENTRALIZED, PAPER_FRACTIONS),
        mean(SPEEDUP, DECENTRALIZED, PAPER_FRACTIONS),
        mean(TOKEN_MULTIPLIER, CENTRALIZED, SERIAL_FRACTIONS),
    )
}

/// One of the paper's headline figures.
struct HeadlineRow {
    key: &'static str,
    name: &'static str,
    value: SideBySide,
    format_recorded: fn(f64) -> String,
    format_simulated: fn(f64) -> String,
    /// True if the sentences of the headline state this figure.
    is_stated: bool,
}

/// Returns the paper's headline figures. The list is empty unless all of the paper's models were simulated.
fn headline_rows(paper: &PaperReproduction) -> Vec<HeadlineRow> {
    let Some(figures) = PaperHeadline::new(paper) else { return Vec::new() };
    let ratio = |key, name, value| HeadlineRow {
        key,
        name,
        value,
        format_recorded: precise,
        format_simulated: precise,
        is_stated: false,
    };
    // Simulated medians are interpolated, so they get fewer digits.
    let median = |key, name, value| HeadlineRow { format_simulated: format_rough, ..ratio(key, name, value) };
    let count = |key, name, value| HeadlineRow {
        key,
        name,
        value,
        format_recorded: format_whole,
        format_simulated: format_whole,
        is_stated: false,
    };
    let stated_median = |key, name, value| HeadlineRow { is_stated: true, ..median(key, name, value) };
    let serial_tokens =
        ratio("serial_tokens", "tokens over one agent, centralized, 20 % parallel", figures.serial_tokens);
    vec![
        stated_median("centralized_speedup", "median speedup, centralized", figures.centralized_speedup),
        stated_median("decentralized_speedup", "median speedup, decentralized", figures.decentralized_speedup),
        median("speedup_of_five", "median speedup of 5 centralized agents, 90 % parallel", figures.speedup_of_five),
        ratio("best_speedup", "best mean speedup of a model (Amdahl's law: 3.57)", figures.best_speedup),
        count("centralized_failed_tests", "median failed tests, centralized", figures.centralized_failed_tests),
        count("decentralized_failed_tests", "median failed tests, decentralized", figures.decentralized_failed_tests),
        HeadlineRow { is_stated: figures.serial_tokens.is_missed(), ..serial_tokens },
    ]
}

/// Returns the paper's headline figures beside the simulated ones, if all its models were simulated. A short table
/// leaves out the figures that the headline has stated.
pub(crate) fn headline_table(paper: &PaperReproduction, is_short: bool) -> Option<Table> {
    let columns = vec![
        Column::text("figure", "figure"),
        Column::number("paper", "paper"),
        Column::number("simulated", "simulated"),
        Column::text("missed", ""),
    ];
    let mut table = Table::new(columns);
    for HeadlineRow { name, value, format_recorded, format_simulated, is_stated, .. } in headline_rows(paper) {
        if is_short && is_stated {
            continue;
        }
        table.push(vec![
            Cell::text(name),
            Cell::number(value.recorded, format_recorded(value.recorded)),
            Cell::number(value.simulated, format_simulated(value.simulated)),
            Cell::text(if value.is_missed() { "missed" } else { "" }),
        ]);
    }
    (!table.rows().is_empty()).then_some(table)
}

pub(crate) fn headline_json(paper: &PaperReproduction) -> Value {
    let rows = headline_rows(paper).into_iter().map(|row| {
        json!({
            "figure": row.key, "name": row.name, "paper": row.value.recorded,
            "simulated": finite(Some(row.value.simulated)), "missed": row.value.is_missed(),
        })
    });
    rows.collect()
}

/// Formats a figure with the two decimals of the paper.
pub(super) fn precise(value: f64) -> String {
    if value.is_finite() { format!("{value:.2}") } else { "?".to_owned() }
}

/// Formats a value with one decimal if it is below 10, and else with none.
pub(super) fn format_rough(value: f64) -> String {
    if value.is_finite() { number::factor(value) } else { "?".to_owned() }
}

fn format_whole(value: f64) -> String {
    if value.is_finite() { format!("{value:.0}") } else { "?".to_owned() }
}

/// Formats a value of the given metric: completion in percent, and others with one decimal if they are below 10.
fn format_figure(metric: &str, value: f64) -> String {
    if metric == COMPLETION && value.is_finite() { number::whole_percent(value) } else { format_rough(value) }
}

/// Returns the heading of a finding's group. A finding without an architecture compares the two architectures.
fn group_name(score: &FindingScore) -> &'static str {
    score.architecture.map_or("ratio to centralized", team_name)
}

/// Returns a row for each finding, and a column for each model.
pub(crate) fn table(paper: &PaperReproduction) -> Table {
    let mut columns = vec![Column::text("team", "team"), Column::text("finding", "finding")];
    columns.extend(paper.models.iter().map(|model| Column::text(model, model)));
    let mut table = Table::new(columns);

    let findings = all_findings(paper);
    let mut last_group = "";
    // All models have the same findings in the same order, so the first model's list names the rows.
    for (index, first_model_score) in findings[0].iter().enumerate() {
        let group = group_name(first_model_score);
        let mut row =
            vec![Cell::text(if group == last_group { "" } else { group }), Cell::text(first_model_score.name)];
        row.extend(findings.iter().map(|scores| cell(&scores[index])));
        table.push(row);
        last_group = group;
    }
    table
}

/// Formats a finding as `recorded / simulated`, with a `†` if the simulation misses it.
fn cell(score: &FindingScore) -> Cell {
    let [recorded, simulated] =
        [score.value.recorded, score.value.simulated].map(|value| format_figure(score.figure, value));
    Cell::text(format!("{recorded:>4} / {simulated}{}", if score.is_missed() { " †" } else { "" }))
}

/// Names the findings that the simulation misses.
pub(crate) fn misses(paper: &PaperReproduction) -> String {
    let mut by_model = Vec::new();
    for (model, scores) in paper.models.iter().zip(all_findings(paper)) {
        let missed: Vec<String> = scores.iter().filter(|score| score.is_missed()).map(missed_name).collect();
        if !missed.is_empty() {
            by_model.push(format!("{}'s {}", model_name(model), listed(&missed)));
        }
    }

    if by_model.is_empty() {
        return "No finding is missed: all have the recorded trend, and are within a factor of 1.5.".to_owned();
    }
    format!("† Missed, by more than a factor of 1.5 or as stated: {}.", by_model.join("; "))
}

/// Names a missed finding, with the reason unless the figure is simply too far off.
fn missed_name(score: &FindingScore) -> String {
    // The names go into a list with commas, so a comma within a name is replaced.
    let suffix = if score.architecture.is_none() { " ratio" } else { "" };
    let name = score.name.replace(", ", " at ") + suffix;
    if score.misses_law {
        format!("{name} (only the recorded teams reach Amdahl's law)")
    } else if score.misses_trend() {
        format!("{name} (lacks the recorded trend)")
    } else {
        name
    }
}

pub(crate) fn to_json(paper: &PaperReproduction) -> Value {
    let mut findings = Vec::new();
    for (model, scores) in paper.models.iter().zip(all_findings(paper)) {
        for score in scores {
            findings.push(json!({
                "model": model, "team": group_name(&score), "finding": score.name, "figure": score.figure,
                "value": pair_json(score.value), "trend": pair_json(score.trend), "missed": score.is_missed(),
            }));
        }
    }
    findings.into()
}

pub(super) fn pair_json(pair: SideBySide) -> Value {
    json!({ "recorded": finite(Some(pair.recorded)), "simulated": finite(Some(pair.simulated)) })
}
