//! The sentences that the captions of charts share: what was simulated, how often, what the marks mean, and the source.

use crate::engine::{Dist, ROUNDING_ERROR, math};
use crate::experiment::assumptions::{Assumption, AssumptionEffect, MovedFigure};
use crate::experiment::summary::SweepSummary;
use crate::problem::one_line;
use crate::report::VERSION;
use crate::report::render::chart::caption::{Caption, CaptionPriority};
use crate::report::render::chart::panel_chart::ChartPanel;
use crate::report::render::number;
use crate::report::wording::job::{agents_sentences, job_line, swept_line};
use crate::report::wording::logged_load;
use crate::report::wording::outcome::between;
use crate::report::wording::terms::Terms;

/// The panels and their labels show up to this many axes, including the size. The caption lists any more.
const MOST_SHOWN_AXES: usize = 3;

/// Returns the screen's lines on the job and the agents, and the spread of the task times. A workflow has its own.
pub(in crate::report) fn subject(summary: &SweepSummary) -> Vec<String> {
    ranked_subject(summary).into_iter().map(|(_, sentence)| sentence).collect()
}

/// Returns the sentences of [`subject`] with their priorities. How the agents claim tasks gives way to warnings and the key.
pub(super) fn ranked_subject(summary: &SweepSummary) -> Vec<(CaptionPriority, String)> {
    let main = |sentence: String| (CaptionPriority::Main, sentence);
    let mut sentences = Vec::new();
    if !summary.is_workflow {
        sentences.extend(job_line(summary).map(main));
        let spread = summary.agent_outline().and_then(|agents| task_spread(agents.task_spread.as_ref()?));
        if let Some((agents, claims)) = agents_sentences(summary) {
            sentences.push(main(agents));
            for detail in claims.into_iter().chain(logged_load::about_profile(summary)) {
                sentences.push((CaptionPriority::Detail, one_line(&detail).into_owned()));
            }
        }
        sentences.extend(spread.map(main));
    }
    if summary.varied_axes().len() > MOST_SHOWN_AXES {
        sentences.push(main(swept_line(summary)));
    }
    sentences
}

/// Describes a distribution whose mean is 1.
fn task_spread(times: &Dist) -> Option<String> {
    let shape = match *times {
        Dist::Constant(_) => return None,
        Dist::Uniform { high, .. } => format!("uniform, within {} of their mean", number::percent(high - 1.0)),
        Dist::Exponential { .. } => "exponential".to_owned(),
        Dist::Lognormal { sigma, .. } => {
            format!("lognormal with a cv of {}", number::plain((math::exp(sigma * sigma) - 1.0).sqrt()))
        }
        Dist::Gamma { shape, .. } => format!("gamma-distributed with a cv of {}", number::plain(shape.sqrt().recip())),
        Dist::Weibull { shape, .. } => format!("Weibull-distributed with a shape of {}", number::plain(shape)),
        Dist::Empirical(_) => "drawn from observed values".to_owned(),
    };
    Some(format!("Task times are {shape}."))
}

/// Says how many runs lie behind the drawn `rows`, and whether all runs finished.
pub(in crate::report) fn runs(summary: &SweepSummary, rows: impl Iterator<Item = usize>) -> Vec<String> {
    let counts: Vec<u32> = rows.map(|row| summary.runs_of(row)).collect();
    let Some((&fewest, &most)) = counts.iter().min().zip(counts.iter().max()) else { return Vec::new() };

    let mut sentences = vec![if most > 1 {
        format!("Means of {} simulated runs.", between(fewest.into(), most.into(), |runs| number::count(runs as u64)))
    } else if summary.is_deterministic {
        "One simulated run for each point, as nothing is random.".to_owned()
    } else {
        "One simulated run for each point, so the noise is unknown.".to_owned()
    }];
    if summary.completed < summary.runs {
        let [completed, runs] = [summary.completed, summary.runs].map(number::count);
        sentences.push(format!("Only {completed} of {runs} runs finished, and the means leave out the others."));
    }
    sentences
}

/// Says that the repeated runs of all `rows` took equally long, if they did. That is why there are no whiskers.
pub(super) fn equal_runs(summary: &SweepSummary, mut rows: impl Iterator<Item = usize>) -> Option<String> {
    let are_equal = rows.all(|row| summary.runs_of(row) > 1 && summary.time_noise(row) <= ROUNDING_ERROR);
    are_equal.then(|| "Times do not vary between runs.".to_owned())
}

/// Explains the whiskers and the ribbons, or why there are none although the values have intervals.
pub(in crate::report) fn intervals(panels: &[ChartPanel]) -> Option<String> {
    let has_ribbons = panels.iter().flat_map(|panel| &panel.lines).any(|line| !line.ribbon.is_empty());
    let has_shading = panels.iter().any(ChartPanel::has_visible_ribbon);
    if panels.iter().any(ChartPanel::has_whiskers) {
        let marks = if has_shading { "Whiskers and shading" } else { "Whiskers" };
        return Some(format!("{marks} are 95 % intervals."));
    }
    if has_shading {
        return Some("Shading shows the 95 % interval of the curve.".to_owned());
    }
    if has_ribbons {
        return Some("The 95 % interval of the curve is about as thin as its line.".to_owned());
    }

    let mut intervals = panels.iter().flat_map(ChartPanel::marks).filter_map(|mark| mark.interval);
    let has_noise = intervals.any(|(low, high)| high - low > ROUNDING_ERROR);
    has_noise.then(|| "The 95 % intervals are smaller than the symbols.".to_owned())
}

/// Explains the rings, if there are any.
pub(in crate::report) fn rings(summary: &SweepSummary, panels: &[ChartPanel]) -> Option<String> {
    let most_rings = panels.iter().map(|panel| panel.marks().filter(|mark| mark.is_ringed).count()).max()?;
    let advice = match summary.plain_rule_tolerance() {
        _ if summary.is_workflow => format!("the advised {}", Terms::of_summary(summary).candidate()),
        Some(tolerance) => format!("the cheapest team within {} of the best time seen", number::percent(tolerance)),
        None => "the advised team".to_owned(),
    };
    match most_rings {
        0 => None,
        1 => Some(format!("A ring marks {advice}.")),
        _ => Some(format!("Rings mark {advice} under each condition.")),
    }
}

/// Explains the whiskers, the rings, the pale points and the bands that some panels have.
pub(super) fn key(summary: &SweepSummary, panels: &[ChartPanel]) -> Caption {
    let mut key = Caption::default();
    key.add(CaptionPriority::Required, intervals(panels));
    key.add(CaptionPriority::Main, rings(summary, panels));
    key.add(CaptionPriority::Required, logged_load::pale_points(summary));
    if panels.iter().any(|panel| !panel.bands.is_empty()) {
        key.add(CaptionPriority::Main, ["Bands divide the gap to the law by cause.".to_owned()]);
    }
    key
}

/// Names the assumptions that decide how the architectures of some rows rank.
pub(super) fn assumptions(summary: &SweepSummary, rows: &[usize]) -> Option<String> {
    let assumptions = summary.ranking_assumptions(rows);
    (!assumptions.is_empty()).then(|| format!("The ranking assumes that {}.", assumptions.join(", and that ")))
}

/// Adds the defaults that matter, given with the largest effect first. The first few with a large effect are always shown.
pub(in crate::report) fn add_defaults(caption: &mut Caption, defaults: &[Assumption]) {
    const MOST_REQUIRED: usize = 2;

    // The sentence on the ranking may have named some already, which leaves less room.
    let known = caption.full_text();
    let (named, mut others): (Vec<&Assumption>, Vec<&Assumption>) =
        defaults.iter().partition(|default| known.contains(default.text()));
    others.retain(|default| !default.moves_only_unstated_tokens());
    // A chart is mainly about time, and may not show the cost at all.
    others.sort_by(|a, b| change_beyond_spending(b).total_cmp(&change_beyond_spending(a)));
    let room = MOST_REQUIRED.saturating_sub(named.len());
    let large: Vec<&str> =
        others.extract_if(.., |default| default.has_large_effect()).take(room).map(Assumption::text).collect();

    if !large.is_empty() {
        caption.warn(format!("Assumed, with a large effect: {}.", large.join("; ")));
    }
    if !others.is_empty() {
        let label = if large.is_empty() && named.is_empty() { "Assumed" } else { "Also assumed" };
        let texts: Vec<&str> = others.into_iter().map(Assumption::text).collect();
        caption.add_before_source(CaptionPriority::Detail, format!("{label}: {}.", texts.join("; ")));
    }
}

/// Returns the largest relative change that a default makes to anything but the cost or the tokens.
fn change_beyond_spending(default: &Assumption) -> f64 {
    let effects = default.effects().iter();
    let others = effects.filter(|effect| !matches!(effect.figure, MovedFigure::Cost | MovedFigure::Tokens));
    others.map(AssumptionEffect::change).fold(0.0, f64::max)
}

/// Names the version and the seed.
pub(in crate::report) fn source(seed: u64) -> String {
    format!("brooks\u{a0}{VERSION}, seed\u{a0}{seed}.")
}
