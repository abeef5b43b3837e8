//! The key `summary.conclusion` of JSON, which counts the curves on which the laws of Amdahl, Gustafson and Gunther hold,
//! or says how to test a law.
//!
//! Each curve has already been judged. Where a law holds, and why it misses, is left to the findings.

use crate::experiment::summary::law_test::{HOLDS_WITHIN, LawOutcome, LawTest};
use crate::experiment::summary::verdict::LawVerdict;
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::problem::plural;
use crate::report::listed;
use crate::report::render::number::{percent, whole_percent};
use crate::report::sweeps::sweep_summary::sentences::{count, serial_law};

const ON_STREAMS: &str =
    "The laws of Amdahl, Gustafson and Gunther predict the time of a whole job, not response times.";
const ON_SAMPLES: &str = "Sampled points form no curves, so the laws of Amdahl, Gustafson and Gunther were not tested; \
                          --design grid tests them.";
const ON_TEAM_BASELINES: &str =
    "The laws of Amdahl and Gustafson need speedups over one agent; add --set baseline=self to compare with them.";
const FEW_FINISHED_RUNS: &str = "too few runs finish";

/// Explains why a sweep with several team sizes is not compared with Amdahl's or Gustafson's law.
pub(in crate::report) fn why_laws_are_untested(summary: &SweepSummary) -> Option<&'static str> {
    summary.law_rows().next()?;
    let mut curves = summary.verdicts.judged().peekable();
    let is_over_a_team = curves.peek().is_some() && curves.all(|curve| curve.serial.is_none());
    if is_over_a_team { Some(ON_TEAM_BASELINES) } else { why_there_are_no_verdicts(summary) }
}

fn why_there_are_no_verdicts(summary: &SweepSummary) -> Option<&'static str> {
    if summary.is_stream { Some(ON_STREAMS) } else { summary.is_sampled.then_some(ON_SAMPLES) }
}

/// Returns a sentence for each law; `None` without curves.
pub(in crate::report) fn conclusion(summary: &SweepSummary) -> Option<String> {
    summary.law_rows().next()?;
    if let Some(reason) = why_there_are_no_verdicts(summary) {
        return Some(reason.to_owned());
    }
    Some([serial_law_line(summary, false), serial_law_line(summary, true), gunther_line(summary)].join(" "))
}

/// Returns the line on Amdahl's law, or on Gustafson's law for scaled work.
fn serial_law_line(summary: &SweepSummary, is_scaled: bool) -> String {
    let law = serial_law(is_scaled);
    let part = summary.parts.iter().find(|part| part.is_scaled == is_scaled);
    let tests: Vec<LawTest> =
        part.into_iter().flat_map(|part| verdicts(summary, part)).filter_map(|curve| curve.serial).collect();
    if !tests.is_empty() {
        return format!("{law}'s law {}.", describe_outcomes(summary, &tests));
    }

    let how = match part {
        Some(part) if part.laws.is_empty() => "it needs three team sizes",
        Some(part) if has_law_but_few_finished_runs(summary, part) => FEW_FINISHED_RUNS,
        Some(_) => "the baseline is a team, not one agent; add --set baseline=self",
        None if is_scaled && !summary.can_scale => "this work cannot grow",
        None => "add --axis scaling=fixed,scaled",
    };
    format!("{law}'s law was not tested: {how}.")
}

/// Returns true if some curve has one agent as its baseline, but has no test of the serial law. Its teams then finish
/// too rarely.
fn has_law_but_few_finished_runs(summary: &SweepSummary, part: &WorkSummary) -> bool {
    let has_unfinished_runs = summary.completed < summary.runs;
    let mut untested = verdicts(summary, part).filter(|curve| curve.serial.is_none());
    has_unfinished_runs && untested.any(|curve| summary.law_at(curve.last_point()).is_some())
}

/// Returns the verdicts on the curves of a part that have enough sizes to be counted.
fn verdicts<'a>(summary: &'a SweepSummary, part: &'a WorkSummary) -> impl Iterator<Item = &'a LawVerdict> {
    part.records().filter_map(|record| summary.verdicts.of_row(record.last_point))
}

fn gunther_line(summary: &SweepSummary) -> String {
    let curves = summary.parts.iter().flat_map(|part| verdicts(summary, part));
    let tests: Vec<LawTest> = curves.filter_map(|curve| Some(curve.prediction?.test)).collect();
    if tests.is_empty() {
        let is_unfinished = summary.parts.iter().any(|part| has_law_but_few_finished_runs(summary, part));
        let how = if is_unfinished { FEW_FINISHED_RUNS } else { "add sizes, such as -n 1..12" };
        return format!("Gunther's law was not tested: {how}.");
    }

    let untested = summary.law_rows().map(|row| row.curves).sum::<usize>() - tests.len();
    let rest = if untested > 0 {
        format!("; it needs more sizes on {}", plural(count(untested), "other curve"))
    } else {
        String::new()
    };
    format!("Gunther's law, fitted to the smaller teams, {}{rest}.", describe_outcomes(summary, &tests))
}

/// Returns a text such as `holds within 10 % on 3 of 4 curves and does not hold on 1 of 4 curves (the speedup is up to
/// 40 % below it)`.
fn describe_outcomes(summary: &SweepSummary, tests: &[LawTest]) -> String {
    let mut clauses = Vec::new();
    for outcome in [LawOutcome::Holds, LawOutcome::Undecided, LawOutcome::Misses] {
        let matching: Vec<&LawTest> = tests.iter().filter(|test| test.outcome == outcome).collect();
        if matching.is_empty() {
            continue;
        }

        let curves = on_curves(matching.len(), tests.len(), outcome);
        clauses.push(match outcome {
            LawOutcome::Holds => format!("holds within {}{curves}", percent(HOLDS_WITHIN)),
            LawOutcome::Undecided => format!("is undecided{curves} (too few runs)"),
            LawOutcome::Misses => format!("does not hold{curves} (the speedup is {})", describe_misses(&matching)),
        });
    }

    let has_single_runs = summary.verdicts.judged().any(|curve| !curve.has_known_noise);
    listed(&clauses) + if has_single_runs { ", in single runs" } else { "" }
}

/// Returns ` on 3 of 4 curves`; empty for the only curve.
fn on_curves(curves: usize, all: usize, outcome: LawOutcome) -> String {
    match all {
        1 => String::new(),
        _ if curves == all && outcome == LawOutcome::Misses => " on any curve".to_owned(),
        2 if curves == 2 => " on both curves".to_owned(),
        _ if curves == all => format!(" on all {} curves", count(all)),
        _ => format!(" on {} of {} curves", count(curves), count(all)),
    }
}

/// States the largest deviation in each direction in which the law is missed.
fn describe_misses(tests: &[&LawTest]) -> String {
    let below = tests.iter().map(|test| test.below).fold(0.0, f64::max);
    let above = tests.iter().map(|test| test.above).fold(0.0, f64::max);

    let mut clauses = Vec::new();
    for (largest, side) in [(below, "below"), (above, "above")] {
        if largest > HOLDS_WITHIN {
            clauses.push(format!("up to {} {side} it", whole_percent(largest)));
        }
    }
    listed(&clauses)
}
