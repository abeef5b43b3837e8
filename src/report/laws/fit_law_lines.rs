//! The labelled lines below the table of `brooks fit`: the curve's law, its rival, and the reasons for doubt.

use crate::experiment::summary::law_test::HOLDS_WITHIN;
use crate::problem::one_line;
use crate::report::laws::fit_overview::CurveView;
use crate::report::laws::fit_parameters::{estimate_with_interval, rough_estimate, serial_share_with_interval};
use crate::report::laws::fit_predict::TimeShares;
use crate::report::laws::fit_verdict::{VerdictWords, estimate_of, undetermined_knee};
use crate::report::render::number;
use crate::report::wording::findings::laws::{GUNTHER, at_most};
use crate::report::wording::outcome::between;
use crate::scaling::curve_features::UnconfirmedFall;
use crate::scaling::law_evidence::{ConfidenceLevel, LawEvidence, is_significant};
use crate::scaling::shapes::closeness::{FAR_MISS, Miss};
use crate::scaling::study::Fitted;
use crate::scaling::{Fit, NoRegime, Study, Verdict, amdahl};

/// A smaller share of the time is not mentioned.
const MIN_TIME_SHARE: f64 = 0.005;
/// A smaller serial share of a job is a rounding error.
const MIN_SERIAL_SHARE: f64 = 1e-6;

/// A label with its sentences.
type LawLine = (&'static str, Vec<String>);

pub(super) fn lines(curve: &CurveView<'_>, words: &VerdictWords<'_>) -> Vec<LawLine> {
    if curve.withheld().is_some() {
        return Vec::new();
    }

    let study = curve.study;
    let mut lines = Vec::new();
    let mut doubts = Vec::new();
    if let Some((fitted, evidence)) = study.follows().zip(curve.evidence()) {
        let mut sentences = vec![closeness(study, &fitted.fit, words)];
        sentences.extend(parameters(curve, fitted, words));
        lines.push((label(evidence.law), sentences));
        lines.extend(rival(&evidence, words));
        doubts.extend(reason_for_doubt(curve, &evidence).map(|reason| format!("The law is not certain: {reason}.")));
    } else {
        lines.extend(unconfirmed_peak(study, words).or_else(|| closest_law(study, words)));
    }

    if let Some(UnconfirmedFall { fastest_size, loss }) = study.unconfirmed_fall() {
        doubts.push(format!(
            "The speedup of the largest size is {} lower than at {}, which may be noise. Repeat the measurements to tell.",
            number::percent(loss),
            words.size_in_words(fastest_size as u64)
        ));
    }
    lines.push(("Doubt", doubts));
    lines.push(("Not fitted", study.left_out.iter().map(|error| format!("{error}.")).collect()));
    lines.retain(|(_, sentences)| !sentences.is_empty());
    lines
}

/// Says why the law of one curve among several is not certain, unless a warning does.
pub(super) fn doubt_in_overview(curve: &CurveView<'_>) -> Option<String> {
    Some(format!("For {}, {}.", one_line(curve.name()), doubt_about_law(curve)?))
}

/// Returns the clause "confidence in the law is low", with its reason.
pub(super) fn doubt_about_law(curve: &CurveView<'_>) -> Option<String> {
    let evidence = curve.evidence()?;
    let reason = if curve.study.unconfirmed_usl().is_some() {
        format!("{GUNTHER} fits more closely, but no decline is confirmed")
    } else {
        reason_for_doubt(curve, &evidence)?
    };
    Some(format!("confidence in the law is {}: {reason}", evidence.level().name()))
}

/// Names a law, given its key.
pub(super) fn law_name(key: &str) -> &str {
    match key {
        "usl" => GUNTHER,
        "amdahl" => "Amdahl's law",
        "gustafson" => "Gustafson's law",
        "power" => "power law",
        "linear" => "linear scaling",
        other => other,
    }
}

fn label(law: &'static str) -> &'static str {
    match law {
        "power" => "Power law",
        "linear" => "Linear scaling",
        "saturation" => "Ceiling",
        _ => law_name(law),
    }
}

/// Returns "It fits every size within 2 %, and peaks at 10 to 11 agents, with 142 seconds."
fn closeness(study: &Study, fit: &Fit, words: &VerdictWords<'_>) -> String {
    let factor = Miss::largest(fit, &study.sample.points).map_or(1.0, |miss| miss.factor);
    let miss = at_most(factor - 1.0);
    let fits =
        if factor > FAR_MISS { format!("It is up to {miss} off") } else { format!("It fits every size within {miss}") };
    let Some((top, peak)) = fit.peak().zip(study.peak) else { return format!("{fits}.") };

    if peak.high.is_finite() {
        let sizes = between(peak.low, peak.high, |size| number::count(size.round() as u64));
        let size = top.agents as f64;
        let value = words.value(study.sample.kind.convert(size, fit.throughput(size)), study.sample.kind);
        format!("{fits}, and peaks at {}, with {value}.", words.with_noun(&sizes))
    } else {
        format!("{fits}, and peaks at {} or more, if at all.", words.size_in_words(peak.low.round() as u64))
    }
}

fn parameters(curve: &CurveView<'_>, fitted: &Fitted, words: &VerdictWords<'_>) -> Vec<String> {
    let study = curve.study;
    let fit = &fitted.fit;
    match fit.law.name {
        "usl" => {
            let mut sentences = vec![
                format!("Contention (waiting for each other): σ = {}.", rough_estimate(fitted, "sigma")),
                format!("Coherency (keeping in sync): κ = {}.", rough_estimate(fitted, "kappa")),
            ];
            sentences.extend(overheads(study, fit, words));
            sentences
        }
        "saturation" if undetermined_knee(study, fit).is_some() => {
            vec!["Too few smaller sizes were measured to tell where the ceiling starts.".to_owned()]
        }
        "saturation" if is_linear_below_ceiling(fit) => {
            vec!["Below the ceiling, the speedup is linear.".to_owned()]
        }
        "amdahl" | "gustafson" | "saturation" => {
            let scope = if fit.law.name == "saturation" { "Below the ceiling, the" } else { "The" };
            let share = format!("{scope} fitted serial share is {}.", serial_share_with_interval(fitted));
            [share, meaning_of_share(curve, fit)].into_iter().chain(halfway(study, fit, words)).collect()
        }
        "power" => vec![format!("The exponent is {}; 1 would be linear.", estimate_with_interval(fitted, "exponent"))],
        _ => Vec::new(),
    }
}

/// Returns true if the sentences of [`parameters`] give some parameter with its interval.
pub(super) fn shows_interval(curve: &CurveView<'_>) -> bool {
    let Some(fitted) = curve.law().and(curve.study.follows()) else { return false };
    let fit = &fitted.fit;
    let shown: &[&str] = match fit.law.name {
        "saturation" if undetermined_knee(curve.study, fit).is_some() || is_linear_below_ceiling(fit) => &[],
        _ => &["sigma", "kappa", "p", "s", "exponent"],
    };
    let mut estimates = fit.estimates().iter().zip(&fitted.intervals);
    estimates.any(|(estimate, interval)| shown.contains(&estimate.name) && interval.is_some())
}

fn is_linear_below_ceiling(fit: &Fit) -> bool {
    estimate_of(fit, "p") > 1.0 - MIN_SERIAL_SHARE
}

/// Splits the lost time of the largest measured size by Gunther's two parameters.
fn overheads(study: &Study, fit: &Fit, words: &VerdictWords<'_>) -> Option<String> {
    let largest = study.sample.points.last()?.n;
    let shares = TimeShares::of(fit, largest);
    let mut parts = [(shares.contention, "contention"), (shares.coherency, "coherency")];
    if shares.coherency > shares.contention {
        parts.reverse();
    }
    let [(first_share, first), (second_share, second)] = parts;
    if first_share < MIN_TIME_SHARE {
        return None;
    }

    let size = words.size_in_words(largest as u64);
    let opening = format!("At {size}, the law attributes {} of the time to {first}", number::percent(first_share));
    if second_share < MIN_TIME_SHARE {
        return Some(format!("{opening}."));
    }
    Some(format!("{opening}, and {} to {second}.", number::percent(second_share)))
}

/// Tells the fitted serial share from the job's own, which the table of a sweep states.
fn meaning_of_share(curve: &CurveView<'_>, fit: &Fit) -> String {
    match curve.context.and_then(|context| context.serial_share) {
        Some(share) if fit.law.name != "gustafson" => {
            let own = if share < MIN_SERIAL_SHARE { "none".to_owned() } else { number::percent_of(share) };
            format!("That share includes every loss; {own} of the job itself is serial.")
        }
        _ => "That share includes every loss, not only work that must run in sequence.".to_owned(),
    }
}

/// Returns the size that reaches half of Amdahl's limit; `None` for other laws.
fn halfway_size(fit: &Fit) -> Option<f64> {
    if fit.law.name != "amdahl" {
        return None;
    }
    let limit = fit.limit()? / fit.throughput(1.0);
    amdahl::agents_for(limit / 2.0, estimate_of(fit, "p"))
}

fn halfway(study: &Study, fit: &Fit, words: &VerdictWords<'_>) -> Option<String> {
    let size = halfway_size(fit)?.round() as u64;
    let is_telling = size > 1 && !study.is_far_below_limit(fit);
    is_telling
        .then(|| format!("Half of the highest possible speedup is reached at about {}.", words.size_in_words(size)))
}

/// Says how well the law fits against which the chosen one was tested.
fn rival(evidence: &LawEvidence<'_>, words: &VerdictWords<'_>) -> Option<LawLine> {
    if let Some(line) = unconfirmed_peak(evidence.study, words) {
        return Some(line);
    }

    // The test between the laws hardly weighs the small sizes of rates, so it can overlook a large miss there.
    if evidence.law == "amdahl"
        && evidence.largest_miss_factor > FAR_MISS
        && let Some(line) = close_usl(evidence.study)
    {
        return Some(line);
    }

    let differs = is_significant(evidence.nested_test?);
    let (law, text) = match evidence.law {
        "usl" | "saturation" if evidence.level() == ConfidenceLevel::High => ("amdahl", "It fits much worse."),
        "usl" | "saturation" if differs => ("amdahl", "It fits worse."),
        "usl" | "saturation" => ("amdahl", "It fits nearly as well."),
        "linear" if differs => ("amdahl", "It fits somewhat better."),
        "linear" => ("amdahl", "It fits no better."),
        "amdahl" if differs => ("usl", "It fits somewhat better."),
        "amdahl" => ("usl", "It fits no better."),
        _ => return None,
    };
    Some((label(law), vec![text.to_owned()]))
}

fn unconfirmed_peak(study: &Study, words: &VerdictWords<'_>) -> Option<LawLine> {
    let size = words.size_in_words(study.unconfirmed_usl()?.peak()?.agents);
    let mut sentences = vec![format!("It fits more closely, and would peak at {size}.")];
    if study.unconfirmed_fall().is_none() {
        sentences.push("But any decline so far could be noise. Measure larger sizes to tell.".to_owned());
    } else {
        sentences.push("But the answer names it only once the decline is beyond doubt.".to_owned());
    }
    Some((GUNTHER, sentences))
}

/// Says why the best law is not the verdict on an irregular curve.
fn closest_law(study: &Study, words: &VerdictWords<'_>) -> Option<LawLine> {
    if !matches!(study.verdict, Verdict::NoRegime(NoRegime::Irregular { .. })) {
        return None;
    }
    if let Some(line) = close_usl(study) {
        return Some(line);
    }

    // `Study::best` favours laws with few parameters, so it may have the largest error.
    let points = &study.sample.points;
    let fits = study.laws.iter().map(|fitted| &fitted.fit);
    let misses = fits.clone().filter_map(|fit| Some((fit, Miss::largest(fit, points)?)));
    let (fit, miss) = misses.min_by(|(_, a), (_, b)| a.factor.total_cmp(&b.factor))?;
    if miss.factor <= FAR_MISS || !miss.factor.is_finite() {
        return None;
    }

    let factor = number::significant(miss.factor);
    if fits.clone().any(|other| other.rss < fit.rss) {
        return Some(("Laws", vec![format!("Every law is off by a factor of {factor} or more at some size.")]));
    }
    let size = words.size_in_words(miss.n as u64);
    Some((label(fit.law.name), vec![format!("It fits best, but is off by a factor of {factor} at {size}.")]))
}

/// Says that Gunther's law is close to the curve, although it is not the verdict.
fn close_usl(study: &Study) -> Option<LawLine> {
    let within = at_most(miss_of_close_usl(study)?.factor - 1.0);
    let why = format!("It fits every size within {within}, but is named only for a curve that clearly peaks.");
    Some((GUNTHER, vec![why, "--law usl gives its parameters.".to_owned()]))
}

/// Returns the largest miss of Gunther's law, if that law is close to a curve without a peak.
fn miss_of_close_usl(study: &Study) -> Option<Miss> {
    if study.measured_peak().is_some() {
        return None;
    }
    // Without an `AICc`, there are so few points that the law fits them trivially.
    let usl = study.law("usl").filter(|usl| usl.fit.aicc.is_some())?;
    Miss::largest(&usl.fit, &study.sample.points).filter(|miss| miss.factor <= 1.0 + HOLDS_WITHIN)
}

/// Returns the main reason why the answer says "probably" or "may", unless a warning or the rival's line gives it.
fn reason_for_doubt(curve: &CurveView<'_>, evidence: &LawEvidence<'_>) -> Option<String> {
    if evidence.level() == ConfidenceLevel::High || curve.is_doubted() || curve.study.unconfirmed_usl().is_some() {
        return None;
    }

    let largest = curve.study.sample.points.last()?.n;
    let reason = if halfway_size(&curve.study.follows()?.fit).is_some_and(|size| size > largest) {
        "the measured sizes are too small to show where the speedup levels off"
    } else if let Some(cap) = evidence.lowering_cap() {
        cap.reason
    } else if evidence.lack_of_fit.is_some() {
        "the law misses the measurements by more than their noise explains"
    } else if evidence.law == "power" {
        "a power law only describes the measured sizes, and may not hold beyond them"
    } else if let Some(other) = evidence.contradicting_law() {
        return Some(format!("a second test, which favours simple laws, prefers {}", law_name(other.fit.law.name)));
    } else {
        "the measurements are too few or too noisy to rule out the other laws"
    };
    Some(reason.to_owned())
}
