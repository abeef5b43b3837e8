//! The lines that compare a series with the scaling laws. Each starts with its verdict.

use super::words::Noun;
use crate::engine::math::pow;
use crate::experiment::summary::law_test::{LawOutcome, LawTest};
use crate::prediction::series::{SeriesLaw, SeriesSweep, WorkKind};
use crate::report::render::number;
use crate::report::wording::findings::laws::{GUNTHER, at_most};
use crate::scaling::Study;

/// Returns the laws that the answer shows. A rehearsal that doubts its sizes tests none.
pub(super) fn shown_laws(sweep: &SeriesSweep) -> &[SeriesLaw] {
    if sweep.series.may_repeat_recorded_team() { &[] } else { &sweep.laws.laws }
}

/// Returns the fit of the times of fixed work.
pub(super) fn fitted_times(sweep: &SeriesSweep) -> Option<&Study> {
    let is_shown = sweep.series.work() == WorkKind::Fixed && !shown_laws(sweep).is_empty();
    if is_shown { sweep.laws.study.as_ref() } else { None }
}

pub(super) fn lines(sweep: &SeriesSweep) -> Vec<(&'static str, String)> {
    let mut lines: Vec<_> = shown_laws(sweep).iter().map(|law| (label(law), describe(sweep, law))).collect();
    if let Some(exponent) = sweep.laws.token_exponent
        && !lines.is_empty()
    {
        let text = format!(
            "They grow with the size to the power {}, or {} times for each doubling.",
            number::fixed(exponent, 1),
            number::fixed(pow(2.0, exponent), 1)
        );
        lines.push(("Tokens", text));
    }
    lines
}

fn label(law: &SeriesLaw) -> &'static str {
    match law.name {
        "amdahl" => "Amdahl's law",
        "gustafson" => "Gustafson's law",
        _ => GUNTHER,
    }
}

fn describe(sweep: &SeriesSweep, law: &SeriesLaw) -> String {
    let share = law.serial_share.map(number::percent);
    let verdict = match (law.test, share) {
        (None, Some(share)) => {
            format!("Undecided: a test needs {} sizes. These two imply a serial share of {share}.", law.needed_sizes)
        }
        (None, None) => format!("Undecided: a test needs {} sizes.", law.needed_sizes),
        (Some(test), Some(share)) if test.outcome == LawOutcome::Holds => {
            format!("Holds within {}, with a serial share of {share}.", at_most(test.error().abs()))
        }
        (Some(test), _) => describe_test(sweep, test),
    };

    match law.name {
        "gustafson" => format!("{verdict} {}", calls_per_second(sweep)),
        "usl" if law.outcome() == LawOutcome::Holds => verdict + &peak(sweep).unwrap_or_default(),
        _ => verdict,
    }
}

fn describe_test(sweep: &SeriesSweep, test: LawTest) -> String {
    let error = number::percent(test.error().abs());
    let size = Noun::new(sweep).counted(test.agents);
    match test.outcome {
        LawOutcome::Holds => format!("Holds within {}.", at_most(test.error().abs())),
        LawOutcome::Undecided => format!("Undecided: its best fit is {error} off at {size}, which may be noise."),
        LawOutcome::Misses => format!("Misses: its best fit is {error} off at {size}."),
    }
}

/// Names the peak of Gunther's law, if the measurements confirm that the speed declines.
fn peak(sweep: &SeriesSweep) -> Option<String> {
    let fit = &sweep.laws.study.as_ref()?.follows()?.fit;
    let size = u32::try_from(fit.peak()?.agents).ok()?;
    Some(format!(" It peaks at {}.", Noun::new(sweep).counted(size)))
}

fn calls_per_second(sweep: &SeriesSweep) -> String {
    let [small, large] = [sweep.series.smallest(), sweep.series.largest()];
    let [from, to] = [small, large].map(|size| number::significant(size.figures.calls / size.figures.seconds()));
    format!(
        "The calls per second go from {from} at {} to {to} at {}.",
        Noun::new(sweep).counted(small.size),
        large.size
    )
}
