//! The sentences of a pilot's answer.

use crate::experiment::pilot::{POINT, PilotSweep, RESAMPLES, VoteRow};
use crate::problem::{one_line, plural};
use crate::report::render::number;
use crate::scaling::Ranged;
use crate::scaling::shared_difficulty::{TYPICAL_CORRELATION, TYPICAL_OPTIONS};
use crate::team::VoteRule;

pub(super) fn rule_key(rule: VoteRule) -> &'static str {
    if rule == VoteRule::FirstRight { "first_right" } else { "plurality" }
}

pub(super) fn votes(count: u32, rule: VoteRule) -> String {
    match (count, rule) {
        (1, _) => "one answer".to_owned(),
        (_, VoteRule::FirstRight) => format!("the best of {count} answers"),
        _ => format!("{count} votes"),
    }
}

/// Names a team by its models: `a + 2 × b`.
pub(super) fn team_name(sweep: &PilotSweep<'_>, team: &[usize]) -> String {
    let part = |seats: &[usize]| {
        let name = &sweep.pilot.models[seats[0]].name;
        if seats.len() > 1 { format!("{} × {name}", seats.len()) } else { name.clone() }
    };
    team.chunk_by(|a, b| a == b).map(part).collect::<Vec<_>>().join(" + ")
}

/// Like [`team_name`], but for people, so a default mix does not list its models.
pub(super) fn short_name(sweep: &PilotSweep<'_>, team: &[usize]) -> String {
    if sweep.question.is_open && team.len() > 1 {
        return format!("mix of the {} best models", team.len());
    }
    one_line(&team_name(sweep, team)).into_owned()
}

/// Formats an accuracy, which is never rounded up to 100 %.
fn accuracy(share: f64) -> String {
    if (0.99..1.0).contains(&share) { format!("{:.1} %", (100.0 * share).min(99.9)) } else { number::percent(share) }
}

fn points(gain: f64) -> String {
    format!("{:.1}", (1000.0 * gain).round() / 10.0 + 0.0)
}

fn between(Ranged { low, high, .. }: Ranged) -> String {
    format!("{} to {}", accuracy(low).trim_end_matches(" %"), accuracy(high))
}

/// Returns the advice under one rule, then what supports it.
pub(super) fn advice(sweep: &PilotSweep<'_>, rule: VoteRule) -> Vec<String> {
    let mut lines = advice_on_votes(sweep, rule);
    lines.extend(sweep.unproven_rival(rule).map(|row| {
        let (name, reach) = (short_name(sweep, &row.team), accuracy(row.accuracy.estimate));
        format!("With {}, {name} may reach {reach}; a larger pilot would tell.", votes(row.votes, rule))
    }));
    lines
}

fn advice_on_votes(sweep: &PilotSweep<'_>, rule: VoteRule) -> Vec<String> {
    let (team, row, single) = (sweep.advised_team(rule), sweep.advised(rule), &sweep.single);
    let name = |row: &VoteRow| one_line(&team_name(sweep, &row.team)).into_owned();
    let curve = sweep.curve(team, rule);
    let Some(top) = curve.iter().max_by(|a, b| a.accuracy.estimate.total_cmp(&b.accuracy.estimate)) else {
        return Vec::new();
    };
    let interval = format!("With 90 % confidence, the accuracy is {}", between(row.accuracy));
    if row.votes == 1 {
        let mut lines = vec![format!("Use one answer of {}: {} right.", name(row), accuracy(row.accuracy.estimate))];
        let last = curve[curve.len() - 1];
        let whose = if last.team == row.team { String::new() } else { format!(" of {}", name(last)) };
        let more = votes(last.votes, rule) + &whose;
        lines.push(if last.votes == 1 {
            format!("{interval}.")
        } else if last.accuracy.estimate < row.accuracy.estimate - POINT {
            format!("{interval}. Voting hurts: {more} would be {} right.", accuracy(last.accuracy.estimate))
        } else {
            format!("{interval}. Even {more} would add less than a point.")
        });
        return lines;
    }
    let with = if row.team == single.team { String::new() } else { format!(" with one answer of {}", name(single)) };
    let first = format!(
        "Use {} of {}: {} right instead of {}{with}, for {}.",
        votes(row.votes, rule),
        name(row),
        accuracy(row.accuracy.estimate),
        accuracy(single.accuracy.estimate),
        price(row, single),
    );
    let enough = curve.iter().find(|it| it.accuracy.estimate > top.accuracy.estimate - POINT).unwrap_or(top);
    let most = curve[curve.len() - 1];
    let beyond = if enough.votes < most.votes {
        format!("More than {} would add less than a point.", enough.votes)
    } else if top.votes > row.votes {
        format!("Using {} would give {}.", top.votes, accuracy(top.accuracy.estimate))
    } else {
        "More were not tried.".to_owned()
    };
    let gain = row.gain_over(single);
    let doubt = if gain.low > 0.0 { "" } else { ", so the pilot is too small to prove a gain" };
    let (low, high) = (points(gain.low), points(gain.high));
    vec![format!("{first} {beyond}"), format!("{interval} and the gain {low} to {high} points{doubt}.")]
}

/// Compares the cost of a row with that of one answer.
fn price(row: &VoteRow, single: &VoteRow) -> String {
    let times = |read: fn(&VoteRow) -> Option<f64>| {
        let ratio = read(row)? / read(single).filter(|one| *one > 0.0)?;
        Some(number::plain(if ratio < 1.0 { ratio } else { (10.0 * ratio).round() / 10.0 }))
    };
    if let Some((ratio, cost)) = times(|it| it.usage.cost).zip(row.usage.cost) {
        return format!("{ratio} times the cost ({} per task)", number::money(cost));
    }
    times(|it| it.usage.tokens())
        .map_or(format!("{} times the calls", row.votes), |it| format!("{it} times the tokens"))
}

pub(super) fn curve_caption(sweep: &PilotSweep<'_>, team: &[usize], rule: VoteRule) -> String {
    let how = if rule == VoteRule::FirstRight { "if a test finds a right answer" } else { "by plurality" };
    format!("{}, {how}:", short_name(sweep, team))
}

/// Returns a warning for each parameter that the pilot does not determine for some team.
pub(super) fn assumptions(sweep: &PilotSweep<'_>) -> Vec<String> {
    let question = &sweep.question;
    let fallible = || question.teams.iter().zip(&sweep.fits).filter(|(_, fit)| fit.can_differ());
    let whose = |teams: Vec<&Vec<usize>>| match teams[..] {
        [] => None,
        [team] => Some(format!(" for {}", short_name(sweep, team))),
        _ if teams.len() == fallible().count() => Some(String::new()),
        _ => Some(format!(" for {} of the {} teams", teams.len(), question.teams.len())),
    };
    let mut warnings = Vec::new();
    let unknown = fallible().filter(|(_, fit)| fit.learned_correlation.or(question.correlation).is_none());
    warnings.extend(whose(unknown.map(|it| it.0).collect()).map(|whose| {
        format!("Assumed{whose}: error_correlation {TYPICAL_CORRELATION}, as no task was answered twice. Record three answers per task.")
    }));
    let has_votes = question.rules.contains(&VoteRule::Plurality) && question.options.is_none();
    let unknown = fallible().filter(|(_, fit)| has_votes && fit.learned_options.is_none());
    warnings.extend(whose(unknown.map(|it| it.0).collect()).map(|whose| {
        let why = if sweep.pilot.has_texts() {
            "no task has two wrong answers to compare"
        } else {
            "there are no answers to compare (column answer)"
        };
        format!("Assumed{whose}: agreement.options {TYPICAL_OPTIONS}, as {why}.")
    }));
    warnings
}

pub(super) fn method(sweep: &PilotSweep<'_>, is_complete: bool) -> Vec<String> {
    let pilot = sweep.pilot;
    let prices = if sweep.has_given_prices {
        " Costs are at the given prices."
    } else if pilot.models.iter().any(|model| model.has_list_price) {
        " Costs are at list prices."
    } else {
        ""
    };
    let mut lines = vec![format!("Predicted from {}. Brackets are 90 % intervals.{prices}", pilot.summary())];
    if is_complete {
        lines.push(format!(
            "Accuracies are computed from the fitted values, and intervals from {} of the tasks. The advice is the most \
             accurate model, unless another team is clearly better, with the fewest votes that come within 2 points of \
             its best and bring two thirds of its gain. Costs count every answer at its model's mean. In a mix, the \
             models answer in turn.",
            plural(RESAMPLES, "resample")
        ));
    }
    if !sweep.question.rules.contains(&VoteRule::FirstRight) {
        lines.push("If a test can recognise a right answer, add --set agreement.vote=first_right.".to_owned());
    }
    lines
}
