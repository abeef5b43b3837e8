//! The title and the caption of the figure of `brooks fit`.

use crate::problem::plural;
use crate::report::laws::fit_overview::CurveView;
use crate::report::laws::fit_parameters::{
    estimate_with_interval, rough_estimate, serial_share, serial_share_with_interval,
};
use crate::report::laws::fit_verdict::VerdictWords;
use crate::report::render::chart::caption::{Caption, CaptionPriority};
use crate::report::render::number;
use crate::report::wording::conditions::capitalised;
use crate::report::wording::findings::laws::GUNTHER;
use crate::scaling::curve_features::{Linearity, PeakEvidence};
use crate::scaling::{MeasurementKind, Study};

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

/// Returns the size at the peak of the law that a curve follows, if the measurements show that peak.
pub(super) fn measured_peak(curve: &CurveView<'_>) -> Option<u64> {
    curve.law()?;
    let peak = curve.study.follows()?.fit.peak()?;
    matches!(PeakEvidence::at(curve.study, peak.n), PeakEvidence::Measured).then_some(peak.agents)
}

/// States the verdict on one curve, or the range of several. `x` names the sizes.
pub(super) fn title(curves: &[CurveView<'_>], x: &str) -> String {
    let [curve] = curves else { return title_of_several(curves).unwrap_or_default() };
    if let Some(reason) = curve.withheld() {
        return capitalised(reason);
    }

    let study = curve.study;
    let verdict = match curve.law() {
        _ if !study.superlinear().is_empty() => "rise faster than any scaling law allows".to_owned(),
        Some("linear") if study.linearity() == Linearity::Sublinear => "do not single out a law".to_owned(),
        Some("linear") if study.linearity() == Linearity::AlmostLinear => "scale almost linearly".to_owned(),
        Some("linear") => "scale linearly".to_owned(),
        Some("saturation") if study.levels_off() => "level off".to_owned(),
        Some("saturation") => "may level off".to_owned(),
        Some("power") => "follow a power law".to_owned(),
        Some(law) => format!("follow {}", law_name(law)),
        None => "do not single out a law".to_owned(),
    };
    let words = VerdictWords { x };
    if let Some(peak) = measured_peak(curve) {
        return format!("The measurements {verdict}, with a peak at {}", words.size_in_words(peak));
    }
    if study.superlinear().is_empty()
        && matches!(curve.law(), Some("amdahl" | "gustafson"))
        && let Some(share) = study.follows().and_then(serial_share)
    {
        return format!("The measurements {verdict}, with a fitted serial share of {}", number::percent_of(share));
    }
    let fastest = words.size_in_words(study.fastest_point().n as u64);
    format!("The measurements {verdict}; the fastest size measured is {fastest}")
}

/// Names the curves that gain least and most. A high speedup does not mean a short time, so it also names the fastest.
fn title_of_several(curves: &[CurveView<'_>]) -> Option<String> {
    let lowest = curves.iter().min_by(|a, b| a.gain().total_cmp(&b.gain()))?;
    let highest = curves.iter().max_by(|a, b| a.gain().total_cmp(&b.gain()))?;
    let [low, high] = [lowest, highest].map(|curve| format!("{} ({})", number::speedup(curve.gain(), 1), curve.name()));
    let range = format!("The best speedup ranges from {low} to {high}");
    if highest.study.sample.kind != MeasurementKind::Time {
        return Some(range);
    }

    let fastest = curves.iter().max_by(|a, b| a.study.fastest_point().x.total_cmp(&b.study.fastest_point().x))?;
    Some(format!("{range}; {} has the shortest time", fastest.name()))
}

/// Describes the data and the fitted laws of the drawn curves. `x` names the sizes, and `y` the measurements.
pub(super) fn describe(curves: &[&CurveView<'_>], x: &str, y: &str) -> Caption {
    let count: usize = curves.iter().map(|curve| curve.study.sample.runs()).sum();
    let measurements = plural(number::count(count as u64), "measurement");
    let means =
        if curves.iter().any(|curve| curve.study.sample.is_repeated()) { ", averaged for each size" } else { "" };

    let mut caption = Caption::default();
    caption.add(CaptionPriority::Main, [format!("{measurements} (column \"{y}\"){means}.")]);
    if curves.iter().any(|curve| curve.omits_lead()) {
        caption.add(CaptionPriority::Required, ["The sizes do not count a lead.".to_owned()]);
    }
    if curves.iter().any(|curve| curve.law().is_none()) {
        caption.add(CaptionPriority::Main, ["A solid line only joins the measurements.".to_owned()]);
    }

    if let [curve] = curves {
        caption.add(CaptionPriority::Detail, baseline(curve.study));
        caption.add(CaptionPriority::Main, parameters(curve));
        caption.add(CaptionPriority::Required, curve.warnings(x).iter().map(|warning| format!("Warning: {warning}.")));
        return caption;
    }

    if curves.iter().any(|curve| baseline(curve.study).is_some()) {
        let is_measured = curves.iter().all(|curve| curve.study.sample.one().is_some());
        let origin = if is_measured { "" } else { ", measured or estimated" };
        caption.add(
            CaptionPriority::Main,
            [format!("Each speedup is relative to the same curve's time at size 1{origin}.")],
        );
    }
    let fits: Vec<String> = curves.iter().copied().filter_map(short_parameters).collect();
    if !fits.is_empty() {
        caption.add(CaptionPriority::Detail, [format!("Fits, with 95 % intervals: {}.", fits.join("; "))]);
    }
    caption
}

/// Gives the parameters of one among several curves.
fn short_parameters(curve: &CurveView<'_>) -> Option<String> {
    let fitted = curve.law().and(curve.study.follows())?;
    let values = match fitted.fit.law.name {
        "usl" => format!("σ {} and κ {}", rough_estimate(fitted, "sigma"), rough_estimate(fitted, "kappa")),
        "amdahl" | "gustafson" => format!("serial share {}", serial_share_with_interval(fitted)),
        "power" => format!("exponent {}", rough_estimate(fitted, "exponent")),
        _ => return None,
    };
    Some(format!("{values} for {}", curve.name()))
}

/// Says what the speedups are relative to, if they were computed from times.
fn baseline(study: &Study) -> Option<String> {
    let kind = study.sample.kind;
    if !matches!(kind, MeasurementKind::Time | MeasurementKind::Response) {
        return None;
    }
    let origin = if study.sample.one().is_some() { "measured" } else { "estimated" };
    Some(format!(
        "Speedups are relative to size 1, where the {origin} time is {}.",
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
