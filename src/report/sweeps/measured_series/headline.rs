//! The headline of a series: the advice on each curve, and the reasons to doubt it.

use super::words::{Noun, by_curve, list_sizes, rounded, time};
use crate::prediction::series::{
    Budget, MeasuredSize, RowSource, SeriesAnswer, SeriesDoubt, SeriesLimits, SeriesRow, SeriesSweep, SizeChoice,
    WorkKind,
};
use crate::problem::{Note, plural};
use crate::report::document::{Headline, Role};
use crate::report::render::number;

/// The headline has the advice on this many curves at most.
const MAX_CURVES: usize = 6;

/// Returns the answer, followed by its doubts.
pub(super) fn headline(answer: &SeriesAnswer) -> Headline {
    explanation(answer).with(Role::Advice, first_lines(answer, MAX_CURVES))
}

/// Returns the advice on the first curves, and counts the others.
pub(super) fn first_lines(answer: &SeriesAnswer, max_curves: usize) -> Vec<String> {
    let mut lines: Vec<String> = answer.curves.iter().take(max_curves).map(|curve| first_line(answer, curve)).collect();
    if answer.curves.len() > max_curves {
        lines.push(format!("The table has {}.", plural(answer.curves.len() - max_curves, "more curve")));
    }
    lines
}

/// Returns the reasons for the advice, followed by its doubts.
pub(super) fn explanation(answer: &SeriesAnswer) -> Headline {
    let mut headline = Headline::default();
    headline.add(Role::Reason, by_curve(answer, |curve| Some(reason(answer, curve)? + assumption(answer, curve))));
    headline.add(Role::Warning, doubts(answer).iter().map(|doubt| doubt.text().to_owned()));
    headline
}

/// Returns the advice on one curve, or says why there is none.
pub(crate) fn first_line(answer: &SeriesAnswer, curve: &SeriesSweep) -> String {
    let limits = describe_limits(answer.limits);
    let line = match curve.choice {
        SizeChoice::InDoubt => "This rehearsal cannot tell how the program scales.".to_owned(),
        SizeChoice::NoneFinished => "No size has clearly finished the job.".to_owned(),
        SizeChoice::MissesLimits { closest } if answer.lacks_sizes => {
            format!("The program {}, but the goal is that it {limits}.", at(curve, closest))
        }
        _ if answer.lacks_sizes => format!("The program {}.", at(curve, curve.series.largest().size)),
        SizeChoice::MissesLimits { closest } => {
            format!(
                "No measured size {limits}. At size {}, the program {}.",
                number::count(closest.into()),
                at(curve, closest)
            )
        }
        _ if curve.series.sizes().len() == 1 => {
            let size = curve.series.largest().size;
            format!("At size {}, the program {}.", number::count(size.into()), at(curve, size))
        }
        SizeChoice::Advised { size, .. } => advice(curve, size),
        SizeChoice::Open => format!("Each agent adds work: {}.", two_sizes(curve)),
    };
    if curve.series.axes.is_empty() { line } else { format!("{}: {line}", curve.series.axes) }
}

/// Returns the time and the cost of one row, and says if it is advised or misses a limit.
pub(super) fn describe_row(answer: &SeriesAnswer, curve: &SeriesSweep, row: &SeriesRow) -> String {
    let verdict = match (row.is_late(answer.limits), row.is_over_budget(answer.limits)) {
        _ if curve.advised_size() == Some(row.size) && !answer.lacks_sizes => " This size is advised.",
        (true, true) => " It is late and over the budget.",
        (true, false) => " It is late.",
        (false, true) => " It is over the budget.",
        (false, false) => "",
    };
    let axes = &curve.series.axes;
    let subject = if !answer.lacks_sizes {
        format!("At {}, the program", axes.appended_to(&format!("size {}", number::count(row.size.into()))))
    } else if axes.is_empty() {
        "The program".to_owned()
    } else {
        format!("With {axes}, the program")
    };
    format!("{subject} {}.{verdict}", time_and_cost(row, true))
}

fn at(curve: &SeriesSweep, size: u32) -> String {
    curve.row(size).map_or_default(|row| time_and_cost(row, true))
}

/// Returns `finishes within 45.0 s and costs at most $0.10`.
fn describe_limits(limits: SeriesLimits) -> String {
    let deadline = limits.deadline.map(|seconds| format!("finishes within {}", number::seconds(seconds)));
    let budget = limits.budget.map(|budget| match budget {
        Budget::Dollars(dollars) => format!("costs at most {}", number::money(dollars)),
        Budget::Tokens(tokens) => format!("uses at most {} tokens", number::tokens(tokens)),
    });
    deadline.into_iter().chain(budget).collect::<Vec<_>>().join(" and ")
}

/// Returns `take 16.9 s and cost $0.10`, or the same with tokens if the cost is unknown.
fn time_and_cost(row: &SeriesRow, is_singular: bool) -> String {
    let is_estimate = row.source == RowSource::Estimated;
    let about = if is_estimate { "about " } else { "" };
    let would = if is_estimate { "would " } else { "" };
    let ending = if is_singular && !is_estimate { "s" } else { "" };

    let spending = match (row.figures.cost, row.figures.tokens()) {
        (Some(cost), _) => format!("cost{ending} {about}{}", number::money(rounded(row, cost))),
        (None, Some(tokens)) => format!("use{ending} {about}{} tokens", number::tokens(rounded(row, tokens))),
        (None, None) => format!("make{ending} {about}{} calls", number::plain(rounded(row, row.figures.calls))),
    };
    format!("{would}take{ending} {about}{} and {spending}", time(row))
}

/// Compares the largest row with the largest measured size or, if they are the same, with the smallest.
fn two_sizes(sweep: &SeriesSweep) -> String {
    let last = &sweep.rows[sweep.rows.len() - 1];
    let series = &sweep.series;
    let first_size = if last.source == RowSource::Estimated { series.largest().size } else { series.smallest().size };
    let first = sweep.rows.iter().find(|row| row.size == first_size).unwrap_or(last);
    let last_size = number::count(last.size.into());
    format!(
        "{} {}, and {last_size} {}",
        Noun::new(sweep).counted(first.size),
        time_and_cost(first, first.size == 1),
        time_and_cost(last, false)
    )
}

fn advice(sweep: &SeriesSweep, size: u32) -> String {
    let Some(advised) = sweep.row(size) else { return String::new() };
    let smallest = sweep.series.smallest().size;
    let cost = advised.figures.cost.map_or_default(|cost| format!(" for {}", number::money(cost)));
    let gain = match sweep.speedup(advised) {
        Some(speedup) if size > smallest => {
            let baseline = if smallest == 1 { "one".to_owned() } else { number::count(smallest.into()) };
            format!(", {} times as fast as {baseline}", number::fixed(speedup, 1))
        }
        _ => String::new(),
    };
    let at_most = if sweep.series.work() == WorkKind::Grows { "up to " } else { "" };
    format!("Use {at_most}{}: {}{cost}{gain}.", Noun::new(sweep).counted(size), time(advised))
}

/// Returns the sentence that explains the first line.
fn reason(answer: &SeriesAnswer, curve: &SeriesSweep) -> Option<String> {
    let has_one_size = curve.series.sizes().len() == 1;
    let grows = curve.series.work() == WorkKind::Grows;
    let limits = describe_limits(answer.limits);
    match curve.choice {
        SizeChoice::Open if answer.lacks_sizes => None,
        SizeChoice::Open if grows => Some("brooks cannot tell whether their answers are better.".to_owned()),
        SizeChoice::Open if answer.curves.len() == 1 => Some(
            "One size cannot show how it scales, or whether its work is fixed. Rehearse several, as in -n 2,4,8."
                .to_owned(),
        ),
        SizeChoice::Advised { .. } if has_one_size => Some(format!("So it {limits}.")),
        SizeChoice::Advised { .. } if grows => Some(format!(
            "It is the largest measured team that {limits}. Each agent adds work, and brooks cannot tell whether the \
             answers of more agents are better."
        )),
        SizeChoice::Advised { .. } if answer.limits.deadline.is_some() => {
            Some(format!("It is the cheapest measured size that {limits}; of nearly equal ones, the smallest."))
        }
        SizeChoice::Advised { size, is_fastest } if answer.limits.is_empty() || is_fastest => {
            Some(reason_by_time(curve, size, is_fastest))
        }
        SizeChoice::Advised { .. } => Some(format!(
            "It is the cheapest size within {} of the fastest measured size that {limits}.",
            number::percent(curve.time_tolerance)
        )),
        _ => None,
    }
}

/// Returns what follows the reason if a limit is met by a size that has borrowed its replies.
fn assumption(answer: &SeriesAnswer, curve: &SeriesSweep) -> &'static str {
    let advised = curve.advised_size().and_then(|size| curve.row(size)?.measured.as_ref());
    if !answer.limits.is_empty() && advised.is_some_and(MeasuredSize::assumes_recorded_answers) {
        " This assumes that its agents answer as the recorded ones did."
    } else {
        ""
    }
}

fn reason_by_time(sweep: &SeriesSweep, size: u32, is_fastest: bool) -> String {
    let largest = sweep.series.largest().size;
    if size == largest {
        return "It is the largest size that was measured, so more workers may be faster.".to_owned();
    }

    let subject = if sweep.series.has_notable_time_outside_calls() {
        "Apart from the time that all sizes share, it"
    } else {
        "It"
    };
    let reason = if is_fastest {
        format!("{subject} is the fastest of the measured sizes.")
    } else {
        let tolerance = number::percent(sweep.time_tolerance);
        format!("{subject} is the smallest measured size within {tolerance} of the fastest.")
    };
    let Some(cap) = sweep.series.concurrency_cap() else { return reason };
    let calls = plural(cap as usize, "call");
    format!("{reason} Even {} never had more than {calls} at once.", Noun::new(sweep).counted(largest))
}

/// Returns the doubts of all curves. One that all of them share is stated once.
pub(super) fn doubts(answer: &SeriesAnswer) -> Vec<Note> {
    let described = |curve: &SeriesSweep| -> Vec<(&'static str, String)> {
        curve.doubts.iter().map(|doubt| describe_doubt(curve, doubt)).collect()
    };
    let mut codes = Vec::new();
    for (code, _) in answer.curves.iter().flat_map(described) {
        if !codes.contains(&code) {
            codes.push(code);
        }
    }

    let mut notes = Vec::new();
    for code in codes {
        let texts = by_curve(answer, |curve| Some(described(curve).into_iter().find(|(other, _)| *other == code)?.1));
        notes.extend(texts.into_iter().map(|text| Note::doubt(code, "time", text)));
    }
    notes
}

/// Returns the code and the text of a doubt.
fn describe_doubt(sweep: &SeriesSweep, doubt: &SeriesDoubt) -> (&'static str, String) {
    let series = &sweep.series;
    match doubt {
        SeriesDoubt::ModelDecidesSize => {
            let sizes: Vec<u32> = series.sizes().iter().rev().take(2).rev().map(|size| size.size).collect();
            let text = format!(
                "Sizes {} made about as many calls, although some requests had not been recorded. The model's replies \
                 may set the size, as a planner's do, and then every size repeats the recorded team. To find out, \
                 record each size with the real model: brooks record -n {} --replies FILE -- COMMAND",
                list_sizes(&sizes),
                series.sizes().iter().map(|size| size.size.to_string()).collect::<Vec<_>>().join(",")
            );
            ("model_decides_size", text)
        }
        SeriesDoubt::CloseSizes => {
            let text = format!(
                "It is unsure whether the work is fixed, because the sizes are less than a doubling apart. Add size {}.",
                number::count(2 * u64::from(series.smallest().size))
            );
            ("close_sizes", text)
        }
        SeriesDoubt::LostCalls(sizes) => {
            let subject = if sizes.len() == 1 { "Size" } else { "Sizes" };
            let text = format!(
                "{subject} {} lost calls to failures, and may not have finished the job. Such a size is never \
                 advised.",
                list_sizes(sizes)
            );
            ("lost_calls", text)
        }
        SeriesDoubt::BusyMachine { sizes, seconds } => {
            let text = format!(
                "The machine was busy, so the time is too long at {} {}: a run waited up to {} for a core. Rehearse \
                 again when it is idle.",
                if sizes.len() == 1 { "size" } else { "sizes" },
                list_sizes(sizes),
                number::seconds(*seconds)
            );
            ("busy_machine", text)
        }
        SeriesDoubt::UnequalWork { fewest, most } => {
            let [fewest, most] = [fewest, most].map(|calls| number::plain(*calls));
            let text = format!("The sizes made {fewest} to {most} calls, so their times may not be for the same work.");
            ("unequal_work", text)
        }
    }
}
