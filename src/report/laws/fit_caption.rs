//! The title and the caption of the figure of `brooks fit`.

use crate::problem::{TimeUnit, listed, plural};
use crate::report::laws::fit_law_lines::{doubt_about_law, law_name};
use crate::report::laws::fit_overview::CurveView;
use crate::report::laws::fit_parameters::{
    estimate_with_interval, rough_estimate, serial_share, serial_share_with_interval,
};
use crate::report::laws::fit_verdict::VerdictWords;
use crate::report::render::chart::caption::{Caption, CaptionPriority};
use crate::report::render::number;
use crate::report::wording::conditions::{capitalised, sentence};
use crate::report::wording::findings::laws::GUNTHER;
use crate::scaling::curve_features::{Linearity, PeakEvidence};
use crate::scaling::law_evidence::ConfidenceLevel;
use crate::scaling::{MeasurementKind, Study};

/// Returns the size at the peak of the law that a curve follows, if the measurements show that peak.
pub(super) fn measured_peak(curve: &CurveView<'_>) -> Option<u64> {
    curve.law()?;
    let peak = curve.study.follows()?.fit.peak()?;
    matches!(PeakEvidence::at(curve.study, peak.n), PeakEvidence::Measured).then_some(peak.agents)
}

/// States the verdict on one curve, or the range of several. `x` names the sizes, and `y` the measurements.
pub(super) fn title(curves: &[CurveView<'_>], x: &str, y: &str) -> String {
    let [curve] = curves else { return title_of_several(curves, y).unwrap_or_default() };
    if let Some(reason) = curve.withheld() {
        return capitalised(reason);
    }

    let study = curve.study;
    let is_unsure = curve.evidence().is_some_and(|evidence| evidence.level() == ConfidenceLevel::Low);
    let verdict = match curve.law() {
        _ if !study.superlinear().is_empty() => "rise faster than any scaling law allows".to_owned(),
        Some("linear") if study.linearity() == Linearity::Sublinear => "do not single out a law".to_owned(),
        Some("linear") if study.linearity() == Linearity::AlmostLinear => "scale almost linearly".to_owned(),
        Some("linear") => "scale linearly".to_owned(),
        Some("saturation") if study.levels_off() && !is_unsure => "level off".to_owned(),
        Some("saturation") => "may level off".to_owned(),
        Some("power") => "follow a power law".to_owned(),
        Some(law) if is_unsure => format!("may follow {}", law_name(law)),
        Some(law) => format!("follow {}", law_name(law)),
        None => "do not single out a law".to_owned(),
    };
    // The laws describe the throughput. Response times rise where it levels off.
    let is_response = study.sample.kind == MeasurementKind::Response;
    let subject = if is_response { "The throughputs" } else { "The measurements" };
    let words = VerdictWords { x, y };
    if let Some(peak) = measured_peak(curve) {
        return format!("{subject} {verdict}, with a peak at {}", words.size_in_words(peak));
    }
    if study.superlinear().is_empty()
        && curve.law() == Some("saturation")
        && study.levels_off()
        && let Some(fitted) = study.follows()
        && let Some(limit) = fitted.fit.limit()
    {
        // On a plateau, noise decides which size is fastest.
        let level = match study.sample.kind {
            MeasurementKind::Throughput => format!("{} {}", number::plain(limit), y.replace('_', " ")),
            _ => number::speedup(limit / study.one, 1),
        };
        let start = words.start_of_plateau(study, &fitted.fit);
        if is_response {
            return format!("Throughput levels off near {level} {start}, and response times rise");
        }
        return format!("{subject} {verdict} near {level} {start}");
    }
    if study.superlinear().is_empty()
        && matches!(curve.law(), Some("amdahl" | "gustafson"))
        && let Some(share) = study.follows().and_then(serial_share)
    {
        return format!("{subject} {verdict}, with a fitted serial share of {}", number::percent_of(share));
    }
    match curve.advised {
        Some(advised) => format!("{subject} {verdict}; the size to use is {}", words.size(advised.point.n)),
        None => format!("{subject} {verdict}"),
    }
}

/// Names the curves that gain least and most. A high speedup does not mean a short time, so it also names the fastest.
/// Throughputs are drawn as they were measured, so their title gives no speedups.
fn title_of_several(curves: &[CurveView<'_>], y: &str) -> Option<String> {
    let best_rate = |curve: &CurveView<'_>| curve.study.fastest_point().x;
    let fastest = curves.iter().max_by(|a, b| best_rate(a).total_cmp(&best_rate(b)))?;
    if fastest.study.sample.kind == MeasurementKind::Throughput {
        let slowest = curves.iter().min_by(|a, b| best_rate(a).total_cmp(&best_rate(b)))?;
        let [low, high] =
            [slowest, fastest].map(|curve| format!("{} ({})", number::plain(best_rate(curve)), curve.name()));
        return Some(format!("Highest measured {}: from {low} to {high}", y.replace('_', " ")));
    }

    let lowest = curves.iter().min_by(|a, b| a.gain().total_cmp(&b.gain()))?;
    let highest = curves.iter().max_by(|a, b| a.gain().total_cmp(&b.gain()))?;
    let [low, high] = [lowest, highest].map(|curve| format!("{} ({})", number::speedup(curve.gain(), 1), curve.name()));
    let gain = if highest.study.sample.kind == MeasurementKind::Response { "gain in throughput" } else { "speedup" };
    let range = format!("The best {gain} ranges from {low} to {high}");
    if highest.study.sample.kind != MeasurementKind::Time {
        return Some(range);
    }

    Some(format!("{range}; {} has the shortest time", fastest.name()))
}

/// Describes the data and the fitted laws of the drawn curves. `x` names the sizes, and `y` the measurements.
pub(super) fn describe(curves: &[&CurveView<'_>], x: &str, y: &str, time_unit: Option<&str>) -> Caption {
    let count: usize = curves.iter().map(|curve| curve.study.sample.runs()).sum();
    let measurements = plural(number::count(count as u64), "measurement");
    let means =
        if curves.iter().any(|curve| curve.study.sample.is_repeated()) { ", averaged for each size" } else { "" };

    let mut caption = Caption::default();
    caption.add(CaptionPriority::Main, [format!("{measurements} (column \"{y}\"){means}.")]);
    if let Some(work) = curves.iter().find_map(|curve| curve.context?.equal_work.as_ref()) {
        let note = format!("Times are converted to the work of the smallest size (column \"{}\").", work.column);
        caption.add(CaptionPriority::Required, [note]);
    }
    if curves.iter().any(|curve| curve.omits_lead()) {
        caption.add(CaptionPriority::Required, ["The sizes do not count a lead.".to_owned()]);
    }
    if curves.iter().any(|curve| curve.law().is_none()) {
        caption.add(CaptionPriority::Main, ["A solid line only joins the measurements.".to_owned()]);
    }

    if let [curve] = curves {
        caption.add(CaptionPriority::Detail, baseline(curve.study, time_unit));
        caption.add(CaptionPriority::Main, parameters(curve));
        caption.add(CaptionPriority::Required, curve.warnings(x).iter().map(|warning| format!("Warning: {warning}.")));
        caption.add(CaptionPriority::Required, doubt_about_law(curve).as_deref().map(sentence));
        if curve.study.unconfirmed_fall().is_some() {
            caption.add(CaptionPriority::Required, ["The fall at the largest size may be noise.".to_owned()]);
        }
        return caption;
    }

    if curves.iter().any(|curve| baseline(curve.study, time_unit).is_some()) {
        let is_measured = curves.iter().all(|curve| curve.study.sample.one().is_some());
        let origin = if is_measured { "" } else { ", measured or estimated" };
        let relation = if curves[0].study.sample.kind == MeasurementKind::Response {
            "Each throughput is relative to that of the same curve"
        } else {
            "Each speedup is relative to the same curve's time"
        };
        caption.add(CaptionPriority::Main, [format!("{relation} at size 1{origin}.")]);
    }
    let fits: Vec<String> = curves.iter().copied().filter_map(short_parameters).collect();
    if !fits.is_empty() {
        caption.add(CaptionPriority::Detail, [format!("Fits, with 95 % intervals: {}.", fits.join("; "))]);
    }
    caption.append(caveats(curves, x));
    caption
}

/// States each warning and each doubt about a law once, with the curves that it applies to.
fn caveats(curves: &[&CurveView<'_>], x: &str) -> Caption {
    const MOST_REQUIRED: usize = 2;

    let warnings = curves.iter().flat_map(|curve| curve.warnings(x).into_iter().map(move |warning| (curve, warning)));
    let doubts = curves.iter().filter_map(|curve| Some((curve, short_doubt(curve)?)));
    let mut groups: Vec<(String, Vec<String>)> = Vec::new();
    for (curve, caveat) in warnings.chain(doubts) {
        let name = curve.name().to_owned();
        match groups.iter_mut().find(|(known, _)| *known == caveat) {
            Some((_, names)) => names.push(name),
            None => groups.push((caveat, vec![name])),
        }
    }

    let mut caption = Caption::default();
    for (index, (caveat, names)) in groups.iter().enumerate() {
        let scope = if names.len() == curves.len() { "each curve".to_owned() } else { listed(names) };
        let priority = if index < MOST_REQUIRED { CaptionPriority::Required } else { CaptionPriority::Main };
        caption.add(priority, [format!("For {scope}, {caveat}.")]);
    }
    caption
}

/// Gives the reason only for low confidence, which leaves room for the parameters of several curves.
fn short_doubt(curve: &CurveView<'_>) -> Option<String> {
    let doubt = doubt_about_law(curve)?;
    let is_medium = curve.evidence()?.level() == ConfidenceLevel::Medium;
    Some(if is_medium { "confidence in the law is medium".to_owned() } else { doubt })
}

/// Splits the name of a column of times into its quantity and the symbol of its unit, if it ends with one.
pub(super) fn split_time_unit(column: &str) -> Option<(String, &'static str)> {
    let words: Vec<&str> = column.split(['_', ' ', '(', ')', '[', ']']).filter(|word| !word.is_empty()).collect();
    let (last, quantity) = words.split_last()?;
    // "min" may be the minimum.
    let unit = TimeUnit::from_word(last).filter(|_| !last.eq_ignore_ascii_case("min"))?;
    Some((if quantity.is_empty() { "time".to_owned() } else { quantity.join(" ") }, unit.symbol()))
}

/// Gives the parameters of one among several curves.
fn short_parameters(curve: &CurveView<'_>) -> Option<String> {
    let fitted = curve.law().and(curve.study.follows())?;
    let values = match fitted.fit.law.name {
        "usl" => format!("σ {} and κ {}", rough_estimate(fitted, "sigma"), rough_estimate(fitted, "kappa")),
        "amdahl" | "gustafson" => format!("serial share {}", serial_share_with_interval(fitted)),
        "saturation" if curve.study.sample.kind == MeasurementKind::Throughput => {
            let ceiling = number::plain(fitted.fit.limit()?);
            format!("serial share {} below a ceiling of {ceiling}", serial_share_with_interval(fitted))
        }
        "saturation" => format!("serial share {} below the ceiling", serial_share_with_interval(fitted)),
        "power" => format!("exponent {}", rough_estimate(fitted, "exponent")),
        _ => return None,
    };
    Some(format!("{values} for {}", curve.name()))
}

/// Says what the speedups are relative to, if they were computed from times.
fn baseline(study: &Study, time_unit: Option<&str>) -> Option<String> {
    let kind = study.sample.kind;
    if !matches!(kind, MeasurementKind::Time | MeasurementKind::Response) {
        return None;
    }
    let origin = if study.sample.one().is_some() { "measured" } else { "estimated" };
    let unit = time_unit.map_or_default(|unit| format!("\u{a0}{unit}"));
    let values = if kind == MeasurementKind::Response { "Throughputs" } else { "Speedups" };
    Some(format!(
        "{values} are relative to size 1, where the {origin} time is {}{unit}.",
        number::plain(kind.convert(1.0, study.one))
    ))
}

fn parameters(curve: &CurveView<'_>) -> Option<String> {
    let fitted = curve.law().and(curve.study.follows())?;
    let estimate = |name| estimate_with_interval(fitted, name);
    let mut text = match fitted.fit.law.name {
        "usl" => format!("{GUNTHER} has contention σ {} and coherency κ {}", estimate("sigma"), estimate("kappa")),
        "amdahl" | "gustafson" => format!("The fitted serial share is {}", serial_share_with_interval(fitted)),
        "power" => format!("The fitted exponent is {}", estimate("exponent")),
        _ => return None,
    };
    if let Some((peak, interval)) = measured_peak(curve).zip(curve.study.peak)
        && interval.high.is_finite()
    {
        let [low, high] = [interval.low, interval.high].map(number::significant);
        text = format!("{text}, and peaks at {peak} [{low}, {high}]");
    }
    Some(text + " (95 % confidence).")
}
