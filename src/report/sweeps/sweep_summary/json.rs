//! The summary of a sweep as JSON.
//!
//! The causes of lost speedup are also grouped under coarser names, which are called losses here.

use serde_json::{Map, Value, json};

use crate::experiment::causes::Cause;
use crate::experiment::summary::best_teams::{ConditionEffect, GridCell, GridSide, TeamRecord, WinningTeam};
use crate::experiment::summary::costs::{AdviceCost, CheaperTeam};
use crate::experiment::summary::laws::{LawRow, PredictionTest, SizeSpeedups, ValueRange};
use crate::experiment::summary::ranking::{PricedTeam, TeamKind};
use crate::experiment::summary::verdict::LawGroup;
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::report::sweeps::sweep_summary::advice::headline;
use crate::report::sweeps::sweep_summary::conclusion::conclusion;
use crate::report::sweeps::sweep_summary::sentences::{serial_law, shape_name, yardstick};
use crate::report::sweeps::sweep_summary::stacks::stacks_json;
use crate::scaling::shapes::judgement::CurveShape;

/// The names of the losses, and the causes that each name covers.
const LOSSES: [(&str, &[&str]); 9] = [
    ("dependencies", &["dependencies"]),
    ("stragglers", &["variance", "rounds", "slow_member", "stalls", "assignment", "skills", "batching", "whole_tasks"]),
    ("waiting_for_lead", &["lead", "group_leads"]),
    ("coordination", &["messages", "message_loss", "consensus", "voting", "verification", "dispatch", "partition"]),
    ("conflicts", &["conflicts", "locks"]),
    (
        "rework",
        &["errors", "crashes", "escalation", "late_claims", "stale_board", "wasted_calls", "forgotten_claims", "fixes"],
    ),
    ("queues", &["rate_limit", "quota", "provider_errors"]),
    ("slower_calls", &["reading", "context_growth", "cache_expiry", "helper_files"]),
    ("other_waiting", &[]),
];

/// Returns the loss that covers a cause. An unlisted cause counts as a queue if it concerns a resource.
fn loss_name(cause: &Cause) -> &'static str {
    if let Some((name, _)) = LOSSES.iter().find(|(_, causes)| causes.contains(&cause.kind.key)) {
        return name;
    }
    if cause.resource.is_some() { "queues" } else { "other_waiting" }
}

/// Returns the value of the key `summary`.
pub(crate) fn to_json(summary: &SweepSummary) -> Value {
    json_with_words(summary, &headline(summary), conclusion(summary).as_deref())
}

/// Returns the value of the key `summary`, with the given headline and conclusion.
pub(crate) fn json_with_words(summary: &SweepSummary, headline: &[String], conclusion: Option<&str>) -> Value {
    let of_work = |is_scaled: bool| summary.parts.iter().find(|part| part.is_scaled == is_scaled).map(part_json);
    json!({
        "headline": headline,
        "conclusion": conclusion,
        "points": summary.points,
        "runs": summary.runs,
        "completed": summary.completed,
        "sampled": summary.is_sampled,
        "adaptive": summary.is_adaptive,
        "fixed": of_work(false),
        "scaled": of_work(true),
        "speedup_stacks": stacks_json(summary),
        "law_groups": summary.verdicts.law_groups().iter().map(law_group_json).collect::<Value>(),
    })
}

fn law_group_json(group: &LawGroup) -> Value {
    json!({
        "scaling": if group.is_scaled { "scaled" } else { "fixed" },
        "bound": group.bound.key(),
        "curves": group.curves,
        "falling": group.falling,
        "share_of_law": group.share_of_law,
        "gunther_error": group.gunther_error,
        "guess_error": group.guess_error,
        "gunther_predicts": group.gunther_predicts(),
    })
}

/// Converts a name to a JSON key: `gunther peak` becomes `gunther_peak`.
fn snake_case(name: &str) -> String {
    name.to_lowercase().replace(' ', "_")
}

fn part_json(part: &WorkSummary) -> Value {
    let best = &part.best;
    let grid = &part.best.grid;
    let row_json = |row: &[Option<GridCell>]| row.iter().map(|cell| cell_json(cell.as_ref()?)).collect::<Value>();
    let cells: Value = grid.cells.iter().map(|row| row_json(row)).collect();
    let (metric_name, _) = yardstick(part);
    json!({
        "figure": snake_case(metric_name),
        "conditions": best.conditions,
        "best": best.chosen_winners.iter().map(winner_json).collect::<Value>(),
        "standings": best.chosen_standings.iter().map(standing_json).collect::<Value>(),
        "unsettled": best.advised.iter().filter(|advice| !advice.is_settled).count(),
        "cost_unit": if best.has_prices { "money" } else { "tokens" },
        "cost": best.cost.as_ref().map(cost_json),
        "effects": best.effects.iter().map(effect_json).collect::<Value>(),
        "grid": {
            "columns": grid.columns.as_ref().map(side_json),
            "rows": grid.rows.as_ref().map(side_json),
            "held": grid.held,
            "cells": cells,
        },
        "laws": part.laws.iter().map(|row| law_row_json(row, part.is_scaled)).collect::<Value>(),
    })
}

fn winner_json(WinningTeam { kind, agents: (fewest_agents, most_agents), wins }: &WinningTeam) -> Value {
    json!({
        "architecture": kind.architecture,
        "settings": kind.settings,
        "agents_least": fewest_agents,
        "agents_most": most_agents,
        "conditions": wins,
    })
}

fn effect_json(ConditionEffect { name, from, to, .. }: &ConditionEffect) -> Value {
    let [from, to] = [from, to].map(|(value, mean)| json!({ "value": value, "mean": mean }));
    json!({
        "condition": name,
        "from": from,
        "to": to,
    })
}

fn side_json(side: &GridSide) -> Value {
    json!({ "condition": side.name, "values": side.values, "of_values": side.all })
}

/// Returns `None` if more agents keep helping, so that no team is chosen.
fn cell_json(cell: &GridCell) -> Option<Value> {
    if cell.is_open {
        return None;
    }

    let mut json = priced_team_json(&cell.team);
    json["value"] = cell.value.into();
    json["ties"] = kinds_json(&cell.ties);
    json["settled"] = cell.is_settled.into();
    Some(json)
}

fn shape_key(shape: CurveShape) -> String {
    snake_case(match shape {
        CurveShape::Amdahl => "amdahl",
        CurveShape::Gustafson => "gustafson",
        CurveShape::Gunther => "gunther peak",
        _ => shape_name(shape),
    })
}

fn kinds_json(kinds: &[TeamKind]) -> Value {
    kinds.iter().map(|kind| json!({ "architecture": kind.architecture, "settings": kind.settings })).collect()
}

fn priced_team_json(PricedTeam { agents, kind, time, cost }: &PricedTeam) -> Value {
    json!({ "agents": agents, "architecture": kind.architecture, "settings": kind.settings, "time_s": time, "cost": cost })
}

fn standing_json(team: &TeamRecord) -> Value {
    let (fewest_agents, most_agents) = team.agents;
    json!({
        "teams": kinds_json(&team.kinds),
        "tie": team.kinds.len() > 1,
        "agents_least": fewest_agents,
        "agents_most": most_agents,
        "conditions": team.wins,
        "mostly_at": team.mostly_at,
    })
}

fn min_max_json((low, high): (f64, f64)) -> Value {
    json!({ "min": low, "max": high })
}

/// Describes a typical much cheaper team, and the number of conditions under which there is such a team.
fn cheaper_team_json(conditions: usize, CheaperTeam { advised, team }: &CheaperTeam) -> Value {
    json!({ "conditions": conditions, "advised": priced_team_json(advised), "team": priced_team_json(team) })
}

fn cost_json(cost: &AdviceCost) -> Value {
    json!({
        "run": min_max_json(cost.range),
        "times_one_agent": cost.times_one_agent.map(min_max_json),
        "much_cheaper": cost.cheaper.as_ref().map(|(conditions, cheaper)| cheaper_team_json(*conditions, cheaper)),
    })
}

fn range_json(range: ValueRange) -> Value {
    json!({ "min": range.low, "median": range.median, "max": range.high })
}

fn test_json(test: PredictionTest) -> Value {
    json!({ "error": range_json(test.error), "curves": test.curves, "holds": test.holds })
}

/// Splits the gap between the predicted and the measured speedup among the `LOSSES`.
///
/// The losses must add up to the gap, so each loss gets a part in proportion to the effects of its causes.
fn losses_json(size: &SizeSpeedups) -> Map<String, Value> {
    let gap = size.predicted.map_or(0.0, |predicted| predicted.median - size.measured.median).max(0.0);
    let effects = size.gap.causes().unwrap_or_default();
    // The total is kept above zero, because it is a divisor.
    let total_effect = effects.iter().map(|(_, effect)| effect).sum::<f64>().max(f64::MIN_POSITIVE);

    let mut lost = Map::new();
    for (name, _) in LOSSES {
        let covered = effects.iter().filter(|(cause, _)| loss_name(cause) == name);
        let loss_effect = covered.fold(0.0, |sum, (_, effect)| sum + effect);
        lost.insert(name.to_owned(), (gap * (loss_effect / total_effect)).into());
    }
    lost
}

fn size_json(size: &SizeSpeedups) -> Value {
    let causes: Option<Value> = size.gap.causes().map(|causes| {
        causes
            .iter()
            .map(|(cause, speedup_lost)| json!({ "cause": cause.kind.key, "speedup_lost": speedup_lost }))
            .collect()
    });
    json!({
        "agents": size.agents,
        "measured": range_json(size.measured),
        "predicted": size.predicted.map(range_json),
        "gunther": size.gunther,
        "lost": losses_json(size),
        "causes": causes,
    })
}

fn law_row_json(row: &LawRow, is_scaled: bool) -> Value {
    let shapes: Map<String, Value> =
        row.shapes.iter().map(|&(shape, curves)| (shape_key(shape), curves.into())).collect();
    json!({
            "name": row.name,
            "architecture": row.architecture,
            "has_lead": row.has_lead,
            "curves": row.curves,
            "law": snake_case(serial_law(is_scaled)),
    // `serial_share` holds the errors of Amdahl's law, or of Gustafson's law for scaled work.
            "prediction": row.serial_share.map(test_json),
            "gunther": row.gunther.map(test_json),
            "gunther_fitted_up_to": row.gunther.map(|_| row.gunther_up_to),
            "shapes": shapes,
            "largest_loss": row.largest().gap.largest_cause().map(loss_name),
            "sizes": row.sizes.iter().map(size_json).collect::<Value>(),
        })
}
