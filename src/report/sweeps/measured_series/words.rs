//! The sentences on a series: its headline, its doubts, and the remarks below its table.

use std::ops::Range;

use crate::prediction::series::{
    CallShape, MAX_ESTIMATED_FACTOR, MeasuredSize, RowSource, SeriesDoubt, SeriesRow, SeriesSweep, WorkKind,
};
use crate::problem::{Note, listed, one_line, plural};
use crate::report::document::Detail;
use crate::report::render::number;

/// Estimates in this range have no decimal, because `22.0 s` would claim a third digit.
const WHOLE_SECONDS: Range<f64> = 10.0..60.0;

/// What the size of a series counts.
#[derive(Clone, Copy)]
pub(super) struct Noun(WorkKind);

impl Noun {
    pub(super) fn new(sweep: &SeriesSweep) -> Noun {
        Noun(sweep.series.work())
    }

    pub(super) fn plural(self) -> &'static str {
        if self.0 == WorkKind::Fixed { "workers" } else { "agents" }
    }

    /// Returns `1 agent` or `4 workers`.
    pub(super) fn counted(self, size: u32) -> String {
        plural(size as usize, if self.0 == WorkKind::Fixed { "worker" } else { "agent" })
    }
}

pub(super) fn title(sweep: &SeriesSweep) -> String {
    format!("{}: time and cost by size", one_line(&sweep.series.name))
}

/// Rounds an estimate to two significant digits, and leaves a measured value as it is.
pub(super) fn rounded(row: &SeriesRow, value: f64) -> f64 {
    if row.source == RowSource::Estimated { format!("{value:.1e}").parse().unwrap_or(value) } else { value }
}

pub(super) fn time(row: &SeriesRow) -> String {
    let seconds = rounded(row, row.figures.seconds());
    if row.source == RowSource::Estimated && WHOLE_SECONDS.contains(&seconds) {
        return format!("{seconds:.0} s");
    }
    number::seconds(seconds)
}

/// Returns the answer, followed by its doubts.
pub(super) fn headline(sweep: &SeriesSweep) -> Vec<String> {
    let mut lines = match (sweep.advised, sweep.fastest) {
        (Some(advised), Some(fastest)) => advice(sweep, &sweep.rows[advised], &sweep.rows[fastest]),
        _ if sweep.series.may_repeat_recorded_team() => {
            vec!["This rehearsal cannot tell how the program scales.".to_owned()]
        }
        _ if sweep.series.work() == WorkKind::Grows => vec![
            format!("Each agent adds work: {}.", two_sizes(sweep)),
            "brooks cannot tell whether their answers are better.".to_owned(),
        ],
        _ => one_size(sweep),
    };
    lines.extend(sweep.doubts.iter().map(|found| doubt(sweep, found).text().to_owned()));
    lines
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

fn one_size(sweep: &SeriesSweep) -> Vec<String> {
    let row = sweep.rows.iter().find(|row| row.measured.is_some()).unwrap_or(&sweep.rows[0]);
    vec![
        format!("At size {}, the program {}.", number::count(row.size.into()), time_and_cost(row, true)),
        "One size cannot show how it scales, or whether its work is fixed. Rehearse several, as in -n 2,4,8."
            .to_owned(),
    ]
}

fn advice(sweep: &SeriesSweep, advised: &SeriesRow, fastest: &SeriesRow) -> Vec<String> {
    let noun = Noun::new(sweep);
    let smallest = sweep.series.smallest().size;
    let largest = sweep.series.largest().size;

    let cost = advised.figures.cost.map(|cost| format!(" for {}", number::money(cost))).unwrap_or_default();
    let gain = match sweep.speedup(advised) {
        Some(speedup) if advised.size > smallest => {
            let baseline = if smallest == 1 { "one".to_owned() } else { number::count(smallest.into()) };
            format!(", {} times as fast as {baseline}", number::fixed(speedup, 1))
        }
        _ => String::new(),
    };
    let first = format!("Use {}: {}{cost}{gain}.", noun.counted(advised.size), time(advised));

    let tolerance = number::percent(sweep.time_tolerance);
    let subject = if sweep.series.has_notable_time_outside_calls() {
        "Apart from the time that all sizes share, it"
    } else {
        "It"
    };
    let mut second = if advised.size == largest {
        "It is the largest size that was measured, so more workers may be faster.".to_owned()
    } else if advised.size == fastest.size {
        format!("{subject} is the fastest of the measured sizes.")
    } else {
        format!("{subject} is the smallest measured size within {tolerance} of the fastest.")
    };
    if let Some(cap) = sweep.series.concurrency_cap()
        && advised.size < largest
    {
        let calls = plural(cap as usize, "call");
        second = format!("{second} Even {} never had more than {calls} at once.", noun.counted(largest));
    }
    vec![first, second]
}

pub(super) fn doubt(sweep: &SeriesSweep, doubt: &SeriesDoubt) -> Note {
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
            Note::doubt("model_decides_size", "time", text)
        }
        SeriesDoubt::CloseSizes => {
            let text = format!(
                "It is unsure whether the work is fixed, because the sizes are less than a doubling apart. Add size {}.",
                number::count(2 * u64::from(series.smallest().size))
            );
            Note::doubt("close_sizes", "time", text)
        }
        SeriesDoubt::LostCalls(sizes) => {
            let subject = if sizes.len() == 1 { "Size" } else { "Sizes" };
            let text = format!(
                "{subject} {} had failures and fewer successful calls, and may not have finished the job. Such a size \
                 is never advised.",
                list_sizes(sizes)
            );
            Note::doubt("lost_calls", "time", text)
        }
        SeriesDoubt::UnequalWork { fewest, most } => {
            let [fewest, most] = [fewest, most].map(|calls| number::plain(*calls));
            let text = format!("The sizes made {fewest} to {most} calls, so their times may not be for the same work.");
            Note::doubt("unequal_work", "time", text)
        }
    }
}

fn list_sizes(sizes: &[u32]) -> String {
    listed(&sizes.iter().map(|size| number::count((*size).into())).collect::<Vec<_>>())
}

/// Says why some of the requested sizes have no row.
pub(super) fn unestimated(sweep: &SeriesSweep) -> Option<String> {
    let reason = match sweep.unestimated[..] {
        [] => return None,
        _ if sweep.series.may_repeat_recorded_team() => "the rehearsed sizes are in doubt".to_owned(),
        _ if sweep.series.work() == WorkKind::Fixed => "the simulated pool does not finish".to_owned(),
        _ => {
            let limit = number::count(u64::from(sweep.series.largest().size) * u64::from(MAX_ESTIMATED_FACTOR));
            format!("estimates end at {limit}, which is {MAX_ESTIMATED_FACTOR} times the largest measured size")
        }
    };
    let sizes = match sweep.unestimated[..] {
        [first, _, _, .., last] => format!("the sizes from {first} to {last}"),
        _ => list_sizes(&sweep.unestimated),
    };
    Some(format!("There is no estimate for {sizes}, because {reason}."))
}

/// Returns the lines below the laws. `files` names the recording on a command line.
pub(super) fn remarks(sweep: &SeriesSweep, detail: Detail, files: &str) -> Vec<String> {
    let mut lines = Vec::from_iter(time_outside_calls(sweep));
    lines.extend(borrowed_replies(sweep));
    lines.extend(unestimated(sweep));
    lines.extend(guessed_shape(sweep));
    let is_open_to_estimates = !sweep.has_estimates() && sweep.unestimated.is_empty() && sweep.doubts.is_empty();
    let largest = sweep.series.largest().size;
    let may_gain = sweep.advised.is_some_and(|row| sweep.rows[row].size == largest);
    if is_open_to_estimates && !detail.is_page() && (may_gain || sweep.series.work() == WorkKind::Grows) {
        let sizes = format!("{},{}", 2 * largest, MAX_ESTIMATED_FACTOR * largest);
        lines.push(format!("To estimate larger sizes: brooks sweep {files} -n {sizes}"));
    }
    lines
}

/// States the time before the first call and after the last, if it is notable at any size.
fn time_outside_calls(sweep: &SeriesSweep) -> Option<String> {
    if !sweep.series.has_notable_time_outside_calls() {
        return None;
    }
    let [shortest, longest] = <[f64; 2]>::from(sweep.series.outside_range()).map(number::seconds);
    let range = if shortest == longest { shortest } else { format!("{shortest} to {longest}") };
    Some(format!("The times include {range} before the first call and after the last."))
}

fn guessed_shape(sweep: &SeriesSweep) -> Option<String> {
    let (assumed, other) = match sweep.guessed_shape()? {
        CallShape::Line => ("a straight line", "a parabola"),
        CallShape::Parabola => ("a parabola", "a straight line"),
    };
    Some(format!(
        "The estimates assume that the calls follow {assumed}, but two sizes also fit {other}. A third size, such as \
         {}, would decide.",
        number::count(2 * u64::from(sweep.series.largest().size))
    ))
}

fn borrowed_replies(sweep: &SeriesSweep) -> Option<String> {
    let sizes = sweep.series.sizes();
    let borrowed: u64 = sizes.iter().map(|size| size.replies.borrowed).sum();
    let total: u64 = sizes.iter().map(|size| size.replies.total()).sum();
    let most: &MeasuredSize = sizes.iter().max_by_key(|size| size.replies.borrowed)?;
    if borrowed == 0 {
        return None;
    }

    let place = match sizes.iter().filter(|size| size.replies.borrowed > 0).count() {
        _ if sizes.len() == 1 => String::new(),
        1 => format!(", at size {}", most.size),
        _ => format!(", {} of them at size {}", number::count(most.replies.borrowed), most.size),
    };
    let verb = if borrowed == 1 { "was" } else { "were" };
    Some(format!(
        "{} of {} replies {verb} borrowed from other recorded calls{place}.",
        number::count(borrowed),
        number::count(total)
    ))
}

pub(super) fn method(sweep: &SeriesSweep) -> Vec<String> {
    let series = &sweep.series;
    let mut lines = vec![
        "A time is that of the whole program, and the span runs from its first call to the end of its last. Runs of \
         one size are averaged, and only successful calls are counted."
            .to_owned(),
    ];
    if series.is_rehearsed {
        lines.push("The program really ran, but its calls got recorded replies after their recorded times.".to_owned());
    }
    if series.sizes().len() > 1 {
        let [from, to] = [series.smallest(), series.largest()]
            .map(|size| format!("{} at size {}", number::plain(size.figures.calls), size.size));
        let kind = if series.work() == WorkKind::Grows { "growing" } else { "fixed" };
        lines.push(format!("The work counts as {kind}, because the calls go from {from} to {to}."));
    }
    if sweep.has_estimates() {
        lines.push(match series.work() {
            WorkKind::Grows => "An estimate extends the growth between the two nearest measured sizes.".to_owned(),
            WorkKind::Fixed => {
                "An estimate simulates the largest run as a pool, and is scaled to the nearest measured \
                                size. It cannot foresee a limit that no run has reached."
                    .to_owned()
            }
        });
    }
    lines
}
