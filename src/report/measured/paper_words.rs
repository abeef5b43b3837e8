//! The findings of the paper, recorded beside simulated, as sentences, a table and JSON.

use serde_json::{Value, json};

use crate::experiment::measured::{
    CENTRALIZED, COMPLETION, DECENTRALIZED, FindingScore, PAPER_FRACTIONS, PaperReproduction, PaperTeams, SPEEDUP,
    SideBySide, TOKEN_MULTIPLIER,
};
use crate::report::listed;
use crate::report::measured::errors::finite;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};

pub(crate) const TITLE: &str = "Language Model Teams as Distributed Systems";
pub(crate) const CAPTION: &str = "Teams of 4 and 5 agents, recorded / simulated:";
pub(crate) const FITTED: &str = "The profiles were fitted to these runs, so this is a reproduction, not a prediction.";
pub(crate) const METHOD: [&str; 5] = [
    "Each job is 20 small functions. A centralized team (preassigned) gets its tasks up front, and a decentralized team \
     (self_claim) claims them from a board.",
    "Speedups are over one agent under the same architecture. All figures but the finished runs are means of finished runs.",
    "A recorded point is the mean of about ten runs, so it is noisy too.",
    "A finding is missed if the simulated figure is off by more than a factor of 1.5, if it lacks a trend of at least \
     20 % in the recorded runs, or if it stays more than 10 % below Amdahl's law where they reach it.",
    "Recorded runs: github.com/emieczkowski/distributed-llm-teams, MIT License, Copyright (c) 2026 Elizabeth Mieczkowski.",
];

/// Returns the short name of one of the paper's models.
pub(super) fn model_name(profile: &str) -> &str {
    let names = [("claude", "Claude"), ("gemini", "Gemini"), ("gpt", "GPT")];
    names.iter().find(|(start, _)| profile.starts_with(start)).map_or(profile, |(_, name)| name)
}

pub(super) fn team_name(architecture: &str) -> &'static str {
    if architecture == CENTRALIZED { "centralized" } else { "decentralized" }
}

fn all_findings(paper: &PaperReproduction) -> Vec<Vec<FindingScore>> {
    (0..paper.models.len()).map(|model| paper.findings(model)).collect()
}

/// Returns how far the reproduction goes, and what the simulated teams of either kind achieve.
pub(crate) fn headline(paper: &PaperReproduction) -> Vec<String> {
    let scores: Vec<FindingScore> = all_findings(paper).into_iter().flatten().collect();
    let matched = scores.iter().filter(|score| !score.is_missed()).count();
    let range = |figure, architecture, fractions| {
        simulated_range(paper, figure, PaperTeams { architecture, fractions, sizes: &[4, 5] })
    };
    let [most, least] = [90, 20].map(PaperReproduction::amdahl);
    vec![
        format!("brooks reproduces {matched} of {} results of \"{TITLE}\" (arXiv 2603.12229).", scores.len()),
        format!(
            "Simulated centralized teams of 4 and 5, with tasks assigned up front, are {} times as fast as one agent on 90 % parallel \
             work, and {} times on 20 %. Amdahl's law gives {most:.1} and {least:.1}.",
            range(SPEEDUP, CENTRALIZED, &[90]),
            range(SPEEDUP, CENTRALIZED, &[20]),
        ),
        format!(
            "Decentralized teams, which claim tasks, are {} times as fast, for {} times the tokens.",
            range(SPEEDUP, DECENTRALIZED, PAPER_FRACTIONS),
            range(TOKEN_MULTIPLIER, DECENTRALIZED, PAPER_FRACTIONS),
        ),
    ]
}

/// Returns the range of a figure over the models: `1.3 to 3.4`.
fn simulated_range(paper: &PaperReproduction, figure: &str, teams: PaperTeams<'_>) -> String {
    let values = || (0..paper.models.len()).map(|model| paper.mean(model, figure, teams).simulated);
    let [low, high] = [f64::min, f64::max].map(|pick| shown(figure, values().fold(f64::NAN, pick)));
    if low == high { low } else { format!("{low} to {high}") }
}

fn shown(figure: &str, value: f64) -> String {
    if !value.is_finite() {
        "?".to_owned()
    } else if figure == COMPLETION {
        number::whole_percent(value)
    } else if value < 9.95 {
        format!("{value:.1}")
    } else {
        format!("{value:.0}")
    }
}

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
    for (index, first) in findings[0].iter().enumerate() {
        let group = group_name(first);
        let mut row = vec![Cell::text(if group == last_group { "" } else { group }), Cell::text(first.name)];
        row.extend(findings.iter().map(|of_model| cell(&of_model[index])));
        table.push(row);
        last_group = group;
    }
    table
}

fn cell(score: &FindingScore) -> Cell {
    let [recorded, simulated] = [score.value.recorded, score.value.simulated].map(|value| shown(score.figure, value));
    Cell::text(format!("{recorded:>4} / {simulated}{}", if score.is_missed() { " *" } else { "" }))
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
    format!("* Missed, by more than a factor of 1.5 or as stated: {}.", by_model.join("; "))
}

fn missed_name(score: &FindingScore) -> String {
    let name = score.name.replace(", ", " at ") + if score.architecture.is_none() { " ratio" } else { "" };
    if score.misses_law {
        format!("{name} (only the recorded teams reach Amdahl's law)")
    } else if score.misses_trend() {
        format!("{name} (lacks the recorded trend)")
    } else {
        name
    }
}

pub(crate) fn to_json(paper: &PaperReproduction) -> Value {
    let both =
        |it: SideBySide| json!({ "recorded": finite(Some(it.recorded)), "simulated": finite(Some(it.simulated)) });
    let mut findings = Vec::new();
    for (model, scores) in paper.models.iter().zip(all_findings(paper)) {
        for score in scores {
            findings.push(json!({
                "model": model, "team": group_name(&score), "finding": score.name, "figure": score.figure,
                "value": both(score.value), "trend": both(score.trend), "missed": score.is_missed(),
            }));
        }
    }
    findings.into()
}
