//! The sentences on a series: the remarks below its table, and the terms that all parts of its answer share.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::prediction::series::{
    CallShape, MAX_ESTIMATED_FACTOR, MeasuredSize, RowSource, SeriesAnswer, SeriesRow, SeriesSweep, WorkKind,
};
use crate::problem::{first_few, listed, one_line, plural};
use crate::report::document::Detail;
use crate::report::render::number;
use crate::trace::series::ClockKind;

/// Estimates in this range have no decimal, because `22.0 s` would claim a third digit.
const WHOLE_SECONDS: Range<f64> = 10.0..60.0;
/// A remark names this many curves at most, and this many of its variants are shown.
const MAX_NAMED_CURVES: usize = 4;

/// What the size of a series counts.
#[derive(Clone, Copy)]
pub(super) struct Noun(WorkKind);

impl Noun {
    pub(super) fn new(sweep: &SeriesSweep) -> Noun {
        Noun(sweep.series.work())
    }

    /// Returns the noun for several curves, which count agents unless all do fixed work.
    pub(super) fn for_all(answer: &SeriesAnswer) -> Noun {
        let grows = answer.curves.iter().any(|curve| curve.series.work() == WorkKind::Grows);
        Noun(if grows { WorkKind::Grows } else { WorkKind::Fixed })
    }

    pub(super) fn plural(self) -> &'static str {
        if self.0 == WorkKind::Fixed { "workers" } else { "agents" }
    }

    /// Returns `1 agent` or `4 workers`.
    pub(super) fn counted(self, size: u32) -> String {
        plural(size as usize, if self.0 == WorkKind::Fixed { "worker" } else { "agent" })
    }
}

pub(super) fn title(answer: &SeriesAnswer) -> String {
    format!("{}: time and cost by size", one_line(&answer.first().series.name))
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

pub(super) fn clock_name(size: &MeasuredSize) -> &'static str {
    size.clock.map_or("mixed", ClockKind::name)
}

/// Returns a sentence on each curve that has one. Curves with the same sentence share a line, which names their axes
/// unless it holds for all curves.
pub(super) fn by_curve(answer: &SeriesAnswer, sentence: impl Fn(&SeriesSweep) -> Option<String>) -> Vec<String> {
    let mut groups: Vec<(String, Vec<String>)> = Vec::new();
    for curve in &answer.curves {
        let Some(text) = sentence(curve) else { continue };
        let axes = curve.series.axes.to_string();
        match groups.iter_mut().find(|(known, _)| *known == text) {
            Some((_, curves)) => curves.push(axes),
            None => groups.push((text, vec![axes])),
        }
    }

    let omitted: usize = groups.iter().skip(MAX_NAMED_CURVES).map(|(_, curves)| curves.len()).sum();
    let mut lines = Vec::new();
    for (text, curves) in groups.into_iter().take(MAX_NAMED_CURVES) {
        if curves.len() == answer.curves.len() {
            return vec![text];
        }
        lines.push(format!("{}: {text}", first_few(curves, MAX_NAMED_CURVES).join("; ")));
    }
    if omitted > 0 {
        lines.push(format!("Similar remarks apply to {}.", plural(omitted, "more curve")));
    }
    lines
}

pub(super) fn list_sizes(sizes: &[u32]) -> String {
    listed(&sizes.iter().map(|size| number::count((*size).into())).collect::<Vec<_>>())
}

/// Says why some of the requested sizes have no row.
fn unestimated(sweep: &SeriesSweep) -> Option<String> {
    let reason = match sweep.unestimated[..] {
        [] => return None,
        _ if sweep.series.may_repeat_recorded_team() => "the rehearsed sizes are in doubt".to_owned(),
        _ if sweep.series.splits_batches() => "the calls get smaller with the size, unlike a pool's".to_owned(),
        _ if sweep.series.work() == WorkKind::Fixed && !sweep.series.axes.is_empty() => {
            "only a series without other axes is simulated as a pool".to_owned()
        }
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

/// Returns what a reader of the figures must know, in any format.
pub(super) fn caveats(answer: &SeriesAnswer) -> Vec<String> {
    let mut lines = by_curve(answer, unestimated);
    if let Some(model) = &answer.priced_model {
        lines.push(format!(
            "The costs are those of the same tokens at the prices of {}. That is all that changes: the replies, their \
             lengths and their times are as recorded.",
            one_line(model)
        ));
    }
    if answer.is_rehearsed() && measured_sizes(answer).any(|size| size.runs.len() > 1) {
        lines.push(
            "The repeats draw from the same recorded replies, so their ranges leave out the chance of the recording \
             itself."
                .to_owned(),
        );
    }
    lines
}

/// Returns the lines below the laws. `files` names the recording on a command line.
pub(super) fn remarks(answer: &SeriesAnswer, detail: Detail, files: &str) -> Vec<String> {
    let mut lines = Vec::from_iter(time_outside_calls(answer));
    lines.extend(borrowed_replies(answer));
    lines.extend(assumed_answers(answer));
    lines.extend(caveats(answer));
    lines.extend(by_curve(answer, guessed_shape));

    // A rehearsal had better be repeated at the larger sizes.
    if let [sweep] = &answer.curves[..]
        && !answer.is_rehearsed()
        && !detail.is_page()
    {
        let is_open_to_estimates = !sweep.has_estimates() && sweep.unestimated.is_empty() && sweep.doubts.is_empty();
        let largest = sweep.series.largest().size;
        let may_gain = sweep.advised_size() == Some(largest) || sweep.series.work() == WorkKind::Grows;
        if is_open_to_estimates && may_gain {
            let sizes = format!("{},{}", 2 * largest, MAX_ESTIMATED_FACTOR * largest);
            lines.push(format!("To estimate larger sizes: brooks sweep {files} -n {sizes}"));
        }
    }
    lines
}

/// Returns the measured sizes of all curves.
pub(super) fn measured_sizes(answer: &SeriesAnswer) -> impl Iterator<Item = &MeasuredSize> + Clone {
    answer.curves.iter().flat_map(|curve| curve.series.sizes())
}

/// States the time before the first call and after the last, if it is notable at any size.
fn time_outside_calls(answer: &SeriesAnswer) -> Option<String> {
    if !answer.curves.iter().any(|curve| curve.series.has_notable_time_outside_calls()) {
        return None;
    }
    let ranges = answer.curves.iter().map(|curve| curve.series.outside_range());
    let range = ranges.reduce(|one, other| (one.0.min(other.0), one.1.max(other.1)))?;
    let range = describe_range(range, number::seconds);
    Some(format!("The times include {range} before the first call and after the last."))
}

/// Returns `1.6 s to 1.7 s`, or one value if both ends look the same.
pub(super) fn describe_range((low, high): (f64, f64), show: fn(f64) -> String) -> String {
    let [low, high] = [low, high].map(show);
    if low == high { low } else { format!("{low} to {high}") }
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

/// Says which sizes were recorded, if others depend on their replies.
fn assumed_answers(answer: &SeriesAnswer) -> Option<String> {
    if !measured_sizes(answer).any(MeasuredSize::assumes_recorded_answers) {
        return None;
    }
    let recorded: BTreeSet<u32> = measured_sizes(answer).filter_map(MeasuredSize::recorded_size).collect();
    let sizes = list_sizes(&Vec::from_iter(recorded.iter().copied()));
    Some(match recorded.len() {
        0 => "These figures assume that the agents answer as the recorded ones did.".to_owned(),
        1 => format!("Size {sizes} was recorded. Other sizes assume that their agents answer as those did."),
        _ => format!("Sizes {sizes} were recorded. Other sizes assume that their agents answer as those did."),
    })
}

fn borrowed_replies(answer: &SeriesAnswer) -> Option<String> {
    let sizes: Vec<&MeasuredSize> = measured_sizes(answer).collect();
    let borrowed: u64 = sizes.iter().map(|size| size.replies.borrowed).sum();
    let mut total: u64 = sizes.iter().map(|size| size.replies.total()).sum();
    let most: &MeasuredSize = sizes.iter().max_by_key(|size| size.replies.borrowed)?;
    if borrowed == 0 {
        return None;
    }

    let place = match sizes.iter().filter(|size| size.replies.borrowed > 0).count() {
        _ if sizes.len() == 1 || answer.curves.len() > 1 => String::new(),
        1 => {
            total = most.replies.total();
            format!(" at size {}", most.size)
        }
        _ => format!(", {} of them at size {}", number::count(most.replies.borrowed), most.size),
    };
    let verb = if borrowed == 1 { "was" } else { "were" };
    Some(format!(
        "{} of {} replies {verb} borrowed from other recorded calls{place}.",
        number::count(borrowed),
        number::count(total)
    ))
}

pub(super) fn method(answer: &SeriesAnswer) -> Vec<String> {
    let mut lines = vec![
        "A time is that of the whole program, and the span runs from its first call to the end of its last. Runs of \
         one size are averaged, and only successful calls are counted. The requests and tokens a minute are those \
         that start within the busiest minute of any run."
            .to_owned(),
    ];
    if answer.is_rehearsed() {
        lines.push("The program really ran, but its calls got recorded replies after their recorded times.".to_owned());
    }
    lines.extend(by_curve(answer, kind_of_work));
    lines.extend(by_curve(answer, method_of_estimates));
    lines
}

fn kind_of_work(sweep: &SeriesSweep) -> Option<String> {
    let series = &sweep.series;
    if series.sizes().len() == 1 {
        return None;
    }
    let [from, to] = [series.smallest(), series.largest()]
        .map(|size| format!("{} at size {}", number::plain(size.figures.calls), size.size));
    if series.splits_batches() {
        return Some(format!(
            "The work counts as fixed, because the calls, {from} and {to}, share about the same tokens."
        ));
    }
    let kind = if series.work() == WorkKind::Grows { "growing" } else { "fixed" };
    Some(format!("The work counts as {kind}, because the calls go from {from} to {to}."))
}

fn method_of_estimates(sweep: &SeriesSweep) -> Option<String> {
    let method = match sweep.series.work() {
        WorkKind::Grows => "An estimate extends the growth between the two nearest measured sizes.",
        WorkKind::Fixed => {
            "An estimate simulates the largest run as a pool, and is scaled to the nearest measured size. It cannot \
             foresee a limit that no run has reached."
        }
    };
    sweep.has_estimates().then(|| method.to_owned())
}
