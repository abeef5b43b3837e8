//! Chooses a team and a number of votes. It advises more than one vote only if the pilot shows that voting helps, and
//! it prefers a much cheaper team that is about as accurate.
//!
//! A row is the prediction for one team with one number of votes. A curve is all rows of one team, fewest votes first.
//! A row is sound if the pilot supports its gain over a single answer; see `is_sound`.

use crate::engine::ROUNDING_ERROR;
use crate::experiment::pilot::estimate::VoteRow;
use crate::scenario::pilot::Pilot;
use crate::team::VoteRule;

/// One percentage point. A smaller difference in accuracy is not worth paying for.
pub const POINT: f64 = 0.01;
/// Another team replaces an equally accurate one if it costs at most this share.
const BARGAIN_COST_SHARE: f64 = 2.0 / 3.0;
/// Tokens of different models are rarely equal, so a cost up to this factor above another counts as the same.
const SAME_COST_FACTOR: f64 = 1.1;
/// A row that is not advised is mentioned if its predicted accuracy is higher by more than this.
const NOTABLE_GAIN: f64 = 2.0 * POINT;
/// A curve counts as falling if many votes are less accurate than a row by more than this.
const NOTABLE_FALL: f64 = POINT / 2.0;
/// The gain that must be proven for a row of a falling curve.
const REQUIRED_GAIN_IF_FALLING: f64 = 2.0 * POINT;
/// The fewest recorded votes that can contradict a predicted gain.
const FEWEST_CONTRADICTING_VOTES: u32 = 3;

/// The advice under one rule.
pub struct VoteAdvice {
    pub rule: VoteRule,
    pub row: VoteRow,
    /// The team whose curve supports the advice. It may have several models even if `row` is a single answer.
    pub team: Vec<usize>,
    /// If `row` was chosen for its much lower cost, the row that would be advised otherwise.
    pub costlier: Option<VoteRow>,
    /// A row of another team that is predicted to be much more accurate, although the pilot does not prove it.
    pub unproven: Option<VoteRow>,
    /// One row for each other team: its best row that costs about as much as the advice or less, or else its cheapest
    /// row. A row comes last if it costs clearly more, or if another row is more accurate at no higher cost.
    pub others: Vec<VoteRow>,
}

/// The row of a team that is not advised.
struct Alternative<'a> {
    row: &'a VoteRow,
    /// True if the row is too expensive, or if another row beats it.
    comes_last: bool,
}

impl VoteAdvice {
    /// Chooses among the rows of `all` that use `rule`. `single` is the row for one answer of the most accurate model.
    pub(super) fn new(pilot: &Pilot, all: &[VoteRow], single: &VoteRow, rule: VoteRule) -> VoteAdvice {
        let rows: Vec<&VoteRow> = all.iter().filter(|row| row.rule == rule).collect();
        let curves: Vec<&[&VoteRow]> = rows.chunk_by(|a, b| a.team == b.team).collect();
        let cost = cost_measure(&rows);

        let lowest_error_curve = curves
            .iter()
            .copied()
            .min_by(|a, b| mean_error_rate(pilot, a[0]).total_cmp(&mean_error_rate(pilot, b[0])))
            .unwrap_or_default();
        let default = default_row(pilot, lowest_error_curve, single);
        let best = clearly_better_row(pilot, &curves, default).unwrap_or(default);
        let bargain = much_cheaper_row(pilot, &rows, best, single, &cost);
        let row = bargain.unwrap_or(best);

        // The single answer may belong to a team without a curve. The team with the lowest error rate then stands in.
        let has_curve = rows.iter().any(|other| other.team == row.team);
        let team = match lowest_error_curve.first() {
            Some(other) if !has_curve => other.team.clone(),
            _ => row.team.clone(),
        };

        let team_rows = rows.iter().copied().filter(|other| other.team == team);
        let top_accuracy = team_rows.map(accuracy).fold(accuracy(best), f64::max);
        let unproven = rows.iter().copied().filter(|other| accuracy(other) > top_accuracy + NOTABLE_GAIN);
        VoteAdvice {
            rule,
            row: row.clone(),
            costlier: bargain.map(|_| best.clone()),
            unproven: unproven.max_by(|a, b| accuracy(a).total_cmp(&accuracy(b))).cloned(),
            others: ranked_alternatives(&curves, &team, row, &cost),
            team,
        }
    }
}

/// Returns the row of `curve` to advise if its votes help, and otherwise the single answer.
fn default_row<'a>(pilot: &Pilot, curve: &[&'a VoteRow], single: &'a VoteRow) -> &'a VoteRow {
    let sound_rows = curve.iter().copied().filter(|row| is_sound(pilot, row));
    match fewest_votes_near_top_accuracy(sound_rows) {
        Some(row) if row.votes > 1 && accuracy(row) > accuracy(single) => row,
        _ => single,
    }
}

/// Returns the most accurate row among the teams that are proven to beat `default`. Simply taking the highest
/// prediction would reward the luckiest estimate.
fn clearly_better_row<'a>(pilot: &Pilot, curves: &[&[&'a VoteRow]], default: &VoteRow) -> Option<&'a VoteRow> {
    let is_better = |row: &VoteRow| accuracy(row) > accuracy(default) + POINT && row.gain_over(default).low > 0.0;
    let best_of_each_team = curves.iter().filter_map(|curve| {
        fewest_votes_near_top_accuracy(curve.iter().copied().filter(|row| is_sound(pilot, row) && is_better(row)))
    });
    best_of_each_team.max_by(|a, b| accuracy(a).total_cmp(&accuracy(b)))
}

/// Returns the cheapest row of another team that is about as accurate as `best` and costs much less.
fn much_cheaper_row<'a>(
    pilot: &Pilot,
    rows: &[&'a VoteRow],
    best: &VoteRow,
    single: &VoteRow,
    cost: &dyn Fn(&VoteRow) -> f64,
) -> Option<&'a VoteRow> {
    let is_bargain = |row: &VoteRow| {
        let is_as_accurate = accuracy(row) >= accuracy(best) - POINT;
        let is_much_cheaper = cost(row) <= BARGAIN_COST_SHARE * cost(best);
        // A vote that costs more than the single answer must be proven to beat that answer.
        let is_justified = row.votes == 1 || cost(row) <= cost(single) || row.gain_over(single).low > 0.0;
        row.team != best.team && is_as_accurate && is_much_cheaper && is_justified
    };
    let bargains = rows.iter().copied().filter(|row| is_sound(pilot, row) && is_bargain(row));
    bargains.min_by(|a, b| cost(a).total_cmp(&cost(b)))
}

/// Returns [`VoteAdvice::others`]: one row for each curve except that of `team`.
fn ranked_alternatives(
    curves: &[&[&VoteRow]],
    team: &[usize],
    advised: &VoteRow,
    cost: &dyn Fn(&VoteRow) -> f64,
) -> Vec<VoteRow> {
    let is_affordable = |row: &VoteRow| cost(row) <= SAME_COST_FACTOR * cost(advised);
    let mut others: Vec<&VoteRow> = Vec::new();
    for curve in curves.iter().filter(|curve| curve[0].team != team) {
        let affordable = curve.iter().copied().filter(|row| is_affordable(row));
        others.push(fewest_votes_near_top_accuracy(affordable).unwrap_or(curve[0]));
    }

    let mut ranked = Vec::new();
    for &row in &others {
        let beats_row = |rival: &VoteRow| accuracy(rival) > accuracy(row) && cost(rival) <= cost(row);
        let is_beaten = beats_row(advised) || others.iter().any(|rival| beats_row(rival));
        ranked.push(Alternative { row, comes_last: !is_affordable(row) || is_beaten });
    }
    ranked.sort_by(|a, b| a.comes_last.cmp(&b.comes_last).then(accuracy(b.row).total_cmp(&accuracy(a.row))));
    ranked.into_iter().map(|alternative| alternative.row.clone()).collect()
}

fn mean_error_rate(pilot: &Pilot, row: &VoteRow) -> f64 {
    row.team.iter().map(|&model| pilot.models[model].error_rate).sum::<f64>() / row.team.len() as f64
}

fn accuracy(row: &VoteRow) -> f64 {
    row.accuracy.estimate
}

/// Returns true for a single answer of a team with one seat, and for a vote whose gain is proven and not contradicted
/// by the pilot's own answers.
fn is_sound(pilot: &Pilot, row: &VoteRow) -> bool {
    if row.votes == 1 {
        // One vote of a larger team is only the answer of its first seat.
        return row.team.len() == 1;
    }

    let best_solo_accuracy = 1.0 - row.team.iter().map(|&model| pilot.models[model].error_rate).fold(1.0, f64::min);
    let is_contradicted = row.recorded.is_some_and(|(votes, accuracy)| {
        votes >= FEWEST_CONTRADICTING_VOTES && accuracy < best_solo_accuracy - ROUNDING_ERROR
    });
    // If accuracy falls again with many votes, then voting helps on some tasks and harms on others. A small net gain is
    // unreliable in that case, so a larger gain is required.
    let falls_with_many_votes = row.accuracy_with_many_votes < accuracy(row) - NOTABLE_FALL;
    let required_gain = if falls_with_many_votes { REQUIRED_GAIN_IF_FALLING } else { 0.0 };
    row.own_gain.estimate >= POINT && row.own_gain.low > required_gain && !is_contradicted
}

/// Returns the row with the fewest votes whose accuracy is within one percentage point of the highest among `rows`.
fn fewest_votes_near_top_accuracy<'a>(mut rows: impl Iterator<Item = &'a VoteRow> + Clone) -> Option<&'a VoteRow> {
    let top = rows.clone().map(accuracy).fold(0.0, f64::max);
    rows.find(|row| accuracy(row) > top - POINT)
}

/// Returns the measure of cost that all rows have: money, or else tokens, or else answers.
fn cost_measure(rows: &[&VoteRow]) -> impl Fn(&VoteRow) -> f64 + use<> {
    let has_money = is_usable_measure(rows, |row| row.usage.cost);
    let has_tokens = is_usable_measure(rows, |row| row.usage.tokens());
    move |row| {
        let cost = if has_money {
            row.usage.cost
        } else if has_tokens {
            row.usage.tokens()
        } else {
            None
        };
        cost.unwrap_or(row.answers())
    }
}

/// Returns true if every row has a value of this measure of cost, and some value is positive.
fn is_usable_measure(rows: &[&VoteRow], measure: fn(&VoteRow) -> Option<f64>) -> bool {
    let is_known = rows.iter().all(|row| measure(row).is_some());
    is_known && rows.iter().filter_map(|row| measure(row)).any(|cost| cost > 0.0)
}
