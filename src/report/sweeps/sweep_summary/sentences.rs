//! The summary of a sweep in sentences, and the words that tables and pictures share with them.

use crate::experiment::summary::best_teams::{BestTeams, ConditionEffect, TeamKind, WinningTeam, Yardstick};
use crate::experiment::summary::laws::{HOLDS_WITHIN, LawRow, PredictionTest, ValueRange};
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::experiment::sweep::law_fits::CurveShape;
use crate::problem::{one_line, plural};
use crate::report::render::number;
use crate::report::sweeps::sweep_table::unfinished;
use crate::report::{listed, wording::team_names};

/// Smallest relative effect of a condition that is reported as one.
const NOTABLE_EFFECT: f64 = 0.02;
/// Most runners-up, and most lesser conditions, that the headline names.
const NAMED: usize = 3;

/// Returns the advice, the condition that matters most, and the best team for scaled work.
pub(crate) fn headline(summary: &SweepSummary) -> Vec<String> {
    let Some(main) = summary.parts.first() else { return vec!["The sweep has no finished point.".to_owned()] };
    let mut lines: Vec<String> = advice(main).into_iter().chain(effects(main, summary.is_sampled)).collect();
    lines.extend(summary.parts.get(1).and_then(advice));
    lines.iter().map(|line| one_line(line).into_owned()).collect()
}

fn advice(part: &WorkSummary) -> Option<String> {
    let best = &part.best;
    let Some((first, others)) = best.winners.split_first() else {
        let work = if part.is_scaled { " of scaled work" } else { "" };
        return Some(format!("No team completes 99 % of its runs{work}, so none is advised."));
    };
    if !best.has_choice {
        return None;
    }
    let team = winner_in_words(first);
    let lead = if part.is_scaled {
        format!("If the work grows with the team, the highest scaled speedup comes from {team}")
    } else {
        format!("Use {team}")
    };
    Some(match best.conditions {
        1 => format!("{lead}."),
        all if all == first.wins => format!("{lead}: best under all {} conditions.", count(all)),
        all => format!("{lead}: best under {} of {} conditions{}.", count(first.wins), count(all), rest(best, others)),
    })
}

/// Accounts for the conditions under which the first winner is not the best.
fn rest(best: &BestTeams, others: &[WinningTeam]) -> String {
    let named = others.iter().take(NAMED).map(|team| format!("{} under {}", kind_name(&team.kind), count(team.wins)));
    let unnamed: usize = others.iter().skip(NAMED).map(|team| team.wins).sum();
    let unreliable = best.conditions - best.advised.len();
    let parts = named
        .chain((unnamed > 0).then(|| format!("other teams under {}", count(unnamed))))
        .chain((unreliable > 0).then(|| format!("no team completes 99 % of its runs under {}", count(unreliable))));
    parts.fold(String::new(), |text, part| text + ", " + &part)
}

fn winner_in_words(team: &WinningTeam) -> String {
    let (least, most) = team.agents;
    let from = if least < most { format!("{least} to ") } else { String::new() };
    let settings = team.kind.settings.iter().fold(String::new(), |text, setting| text + ", " + setting);
    format!("{from}{}{settings}", team_names::in_words(most, &team.kind.architecture))
}

/// Names a kind of team: `self_claim, consistency lock`.
pub(super) fn kind_name(kind: &TeamKind) -> String {
    let architecture = if kind.architecture.is_empty() { "one agent" } else { &kind.architecture };
    kind.settings.iter().fold(architecture.to_owned(), |text, setting| text + ", " + setting)
}

fn effects(part: &WorkSummary, is_sampled: bool) -> Option<String> {
    let (first, others) = part.best.effects.split_first()?;
    let (name, show) = yardstick(part);
    let figure =
        if part.best.has_choice && !is_sampled { format!("the best team's {name}") } else { format!("the {name}") };
    if first.size() < NOTABLE_EFFECT {
        let names: Vec<&str> = part.best.effects.iter().map(|effect| effect.name.as_str()).collect();
        let verb = if others.is_empty() { "changes" } else { "each change" };
        return Some(format!("{} {verb} {figure} by less than {}.", listed(&names), number::percent(NOTABLE_EFFECT)));
    }
    let ConditionEffect { from, to, .. } = first;
    let average = if others.is_empty() && !is_sampled { "" } else { "on average " };
    let matters = if others.is_empty() { "matters" } else { "matters most" };
    let change = format!("{} at {} and {} at {}", show(from.1), from.0, show(to.1), to.0);
    let lesser = |effect: &ConditionEffect| match (show(effect.from.1), show(effect.to.1)) {
        (from, to) if from == to => format!("{} (no change)", effect.name),
        (from, to) => format!("{} ({from} to {to})", effect.name),
    };
    let mut lesser: Vec<String> = others.iter().take(NAMED).map(lesser).collect();
    lesser.extend((others.len() > NAMED).then(|| format!("{} more", others.len() - NAMED)));
    let next = if lesser.is_empty() { String::new() } else { format!(" Next: {}.", listed(&lesser)) };
    Some(format!("{} {matters}: {average}{figure} is {change}.{next}", first.name))
}

/// Returns the name and the format of the figure by which conditions are compared.
pub(super) fn yardstick(part: &WorkSummary) -> (&'static str, fn(f64) -> String) {
    match part.best.yardstick {
        Yardstick::Speedup if part.is_scaled => ("scaled speedup", speedup),
        Yardstick::Speedup => ("speedup", speedup),
        Yardstick::Time => ("time", number::seconds),
        Yardstick::Quality => ("quality", number::percent),
    }
}

pub(super) fn speedup(value: f64) -> String {
    format!("{value:.1}")
}

/// Formats the ends of a range, or one value if they read the same.
pub(super) fn span(low: f64, high: f64, show: fn(f64) -> String) -> String {
    let (low, high) = (show(low), show(high));
    if low == high { low } else { format!("{low} to {high}") }
}

pub(super) fn speedups(range: ValueRange) -> String {
    span(range.low, range.high, speedup)
}

pub(super) fn count(number: usize) -> String {
    number::count(number as u64)
}

/// Names the law that predicts from the serial share.
pub(super) fn serial_law(is_scaled: bool) -> &'static str {
    if is_scaled { "Gustafson" } else { "Amdahl" }
}

pub(super) fn shape_name(shape: CurveShape) -> &'static str {
    match shape {
        CurveShape::Amdahl => "Amdahl",
        CurveShape::Gustafson => "Gustafson",
        CurveShape::Gunther => "Gunther peak",
        CurveShape::OtherPeak => "other peak",
        CurveShape::Plateau => "plateau",
        CurveShape::Steps => "stepped",
        CurveShape::Bends => "flattening",
        CurveShape::Irregular => "irregular",
        CurveShape::NoGain => "no gain",
        CurveShape::TooFewSizes => "undecided",
    }
}

/// Counts the shapes of a row's curves: `18 Amdahl, 7 plateau`.
pub(super) fn shapes(row: &LawRow) -> String {
    let counted = |&(shape, curves): &(CurveShape, usize)| match row.curves {
        1 => shape_name(shape).to_owned(),
        _ => format!("{} {}", count(curves), shape_name(shape)),
    };
    row.shapes.iter().map(counted).collect::<Vec<_>>().join(", ")
}

/// Formats the error of a prediction in whole percent.
pub(super) fn error(share: f64) -> String {
    format!("{:.0} %", 100.0 * share)
}

/// Returns how often each law's prediction holds, and how to test a law that this sweep cannot.
pub(in crate::report) fn law_lines(summary: &SweepSummary) -> Vec<String> {
    if summary.law_rows().next().is_none() {
        return Vec::new();
    }
    let tally = |law: &str, tests: Vec<PredictionTest>| {
        let (holds, curves) = tests.iter().fold((0, 0), |sums, test| (sums.0 + test.holds, sums.1 + test.curves));
        (curves > 0).then(|| format!("{law} {} of {}", count(holds), count(curves)))
    };
    let serial = |part: &WorkSummary| {
        tally(serial_law(part.is_scaled), part.laws.iter().filter_map(|row| row.serial_share).collect())
    };
    let gunther = tally("Gunther", summary.law_rows().filter_map(|row| row.gunther).collect());
    let mut untested = Vec::new();
    if gunther.is_none() {
        untested.push("Gunther's prediction needs four team sizes up to half the largest, as in -n 1..12.");
    }
    if summary.parts.iter().all(|part| !part.is_scaled) {
        untested.push(if summary.can_scale {
            "All work is fixed; --axis scaling=fixed,scaled also tests Gustafson's law."
        } else {
            "Gustafson's law needs a workload that grows with the team, as in brooks sweep teams."
        });
    }
    let tallies: Vec<String> = summary.parts.iter().filter_map(serial).chain(gunther).collect();
    let held = format!("Curves predicted to within {}: {}.", number::percent(HOLDS_WITHIN), tallies.join(", "));
    (!tallies.is_empty()).then_some(held).into_iter().chain(untested.into_iter().map(str::to_owned)).collect()
}

/// Returns a sentence for each row on the laws, for places without room for their tables.
pub(in crate::report) fn law_rows_in_words(summary: &SweepSummary) -> Vec<String> {
    let sentence = |part: &WorkSummary, row: &LawRow| {
        let size = row.largest();
        let work = if part.is_scaled { ", scaled work" } else { "" };
        let mut clauses = vec![format!("speedup {} with {}", speedups(size.measured), plural(size.agents, "agent"))];
        clauses.extend(size.predicted.map(|law| format!("{} predicts {}", serial_law(part.is_scaled), speedups(law))));
        clauses.extend(row.largest_loss.map(|loss| format!("largest cause of the gap: {}", loss.name())));
        clauses.extend(row.gunther.map(|test| {
            format!("Gunther, fitted up to {} agents, is off by {}", row.gunther_up_to, error(test.error.median))
        }));
        clauses.extend((row.curves > 1).then(|| format!("curves: {}", shapes(row))));
        one_line(&format!("{}{work}: {}.", row.name, clauses.join("; "))).into_owned()
    };
    summary.parts.iter().flat_map(|part| part.laws.iter().map(|row| sentence(part, row))).collect()
}

/// Counts points and runs, and the runs that did not complete.
pub(crate) fn scope(summary: &SweepSummary) -> String {
    let all = format!("{}, {}", plural(count(summary.points), "point"), plural(number::count(summary.runs), "run"));
    if summary.completed == summary.runs {
        return all + ".";
    }
    let spent = unfinished(summary.runs - summary.completed, summary.unfinished);
    format!("{all}; {} completed, and only these are counted{spent}.", number::count(summary.completed))
}
