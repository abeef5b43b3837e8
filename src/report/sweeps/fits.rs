//! Laws fitted to the points of a sweep's curve, as text and JSON.
//!
//! A curve is the speedup over team size. Its description has two parts: the trend (it rises, reaches a plateau or
//! peaks), and the scaling law that fits it, such as Amdahl's.
//!
//! Two kinds of verdict occur here. A `Verdict` says only which of the fitted laws the curve follows, if any; that law
//! is called the curve's *regime*. A `CurveVerdict` contains the fits, and adds a judgement of the curve's trend.

use serde_json::{Map, Value, json};

use crate::experiment::summary::verdict::{FitStatistics, GuntherFit};
use crate::experiment::sweep::law_fits::CurveVerdict;
use crate::problem::plural;
use crate::report::render::number;
use crate::report::wording::terms::Terms;
use crate::scaling::shapes::judgement::CurveShape;
use crate::scaling::shapes::trend::{DECLINE, Trend};
use crate::scaling::{Estimate, Fit, NoRegime, Verdict};

pub(crate) use crate::experiment::sweep::law_fits::Fits;

/// A fitted scale factor (lambda) that is further than this from 1 is mentioned.
const NOTABLE_SCALE: f64 = 0.1;

/// Lists the fitted parameters, except for the scale factor lambda.
fn parameters(fit: &Fit, with_intervals: bool) -> String {
    let estimates = fit.estimates().iter().zip(fit.intervals()).filter(|(estimate, _)| estimate.name != "lambda");
    let parts: Vec<String> = estimates
        .map(|(estimate, interval)| format_estimate(estimate, if with_intervals { interval } else { None }))
        .collect();
    parts.join(", ")
}

/// Describes the trend of a curve, and the law that fits it.
fn verdict_in(verdict: &CurveVerdict, terms: Terms) -> String {
    let Some(trend) = verdict.judgement.trend else { return describe_without_trend(&verdict.fits, terms) };
    let law = match &verdict.judgement.fit {
        Some(fit) => describe_fitted_law(verdict, fit),
        None => why_no_law_fits(verdict, terms),
    };
    let warning = if verdict.overhead_grows { "; overhead grows, so larger teams may be slower" } else { "" };

    let description = describe_trend(verdict, trend, &law, warning, terms);
    match &verdict.unfinished {
        Some(doubt) if verdict.judgement.fit.is_some() => format!("{description}; but {doubt}"),
        _ => description,
    }
}

/// Describes `trend`, followed by the clause on the `law` and by the `warning` where they add something.
fn describe_trend(verdict: &CurveVerdict, trend: Trend, law: &str, warning: &str, terms: Terms) -> String {
    let unit = terms.words().unit;
    let largest = verdict.fits.largest;

    // A curve that has reached its bound cannot rise much further, so it is not described as rising.
    if matches!(trend, Trend::Rising { .. })
        && let Some(bound) = verdict.reached_bound
    {
        let bound = number::precise_speedup(bound);
        return format!(
            "speedup is about at the critical path's limit of {bound} with {largest} {unit}s; {law}{warning}"
        );
    }

    // `slower` is the share by which the largest team takes longer.
    match trend {
        Trend::Rising { to } if to < f64::from(largest) => {
            format!("speedup rises up to {to} {unit}s; try more than {largest} to tell a plateau from a peak{warning}")
        }
        Trend::Rising { .. } => format!("speedup still rises at {largest} {unit}s; {law}{warning}"),
        Trend::Peak { at, slower } => {
            format!("peak at {}; {largest} take {} longer; {law}", plural(at, unit), number::percent(slower))
        }
        Trend::Plateau { from, level, slower } if slower > DECLINE => format!(
            "speedup reaches {} at {}; {largest} take {} longer, which more runs may confirm as a decline",
            number::precise_speedup(level),
            plural(from, unit),
            number::percent(slower)
        ),
        Trend::Plateau { from, level, .. } => {
            let level = number::precise_speedup(level);
            let bound = verdict.reached_bound.map(number::precise_speedup);
            let bound = bound.map_or(String::new(), |bound| format!(" (the critical path allows {bound})"));
            // The law of saturation would only repeat that there is a plateau.
            let is_rising_law = verdict.judgement.law().is_some_and(|name| name != "saturation");
            let law_clause = if is_rising_law { format!("; {law}") } else { String::new() };
            format!("speedup saturates at {level} from {}{bound}{law_clause}{warning}", plural(from, unit))
        }
    }
}

/// Explains why no law was fitted to a curve that has a trend.
fn why_no_law_fits(verdict: &CurveVerdict, terms: Terms) -> String {
    let unit = terms.words().unit;
    let sizes = terms.words().several_sizes;
    if matches!(verdict.fits.verdict, Verdict::NoRegime(NoRegime::Undecided { .. })) {
        return format!("too few {sizes} to fit a law");
    }
    if verdict.judgement.is_superlinear {
        return "fits no law, as it is superlinear".to_owned();
    }

    match verdict.judgement.shape {
        CurveShape::Steps => "fits no law, as it rises in steps".to_owned(),
        CurveShape::Bends => "fits no law, as it flattens sooner than the best fit".to_owned(),
        CurveShape::OtherPeak => "fits no law, as Gunther's law misses the shape of its peak".to_owned(),
        _ => match verdict.judgement.dip {
            Some(size) => format!("fits no law, as it dips at {size} {unit}s"),
            None => "fits no law, as the best fit misses some sizes by more than their noise".to_owned(),
        },
    }
}

/// Describes a curve on which no team is clearly faster than the smallest.
fn describe_without_trend(fits: &Fits, terms: Terms) -> String {
    let unit = terms.words().unit;
    let sizes = terms.words().several_sizes;
    match fits.verdict {
        Verdict::NoRegime(NoRegime::Flat { .. }) => "no team is over 5 % faster than the smallest".to_owned(),
        Verdict::NoRegime(NoRegime::Falling { gain }) => {
            // The speedup is `1 + gain`, and the time is its reciprocal.
            let longer = number::whole_percent(1.0 / (1.0 + gain) - 1.0);
            format!("speedup falls; {} {unit}s take {longer} longer than the smallest team", fits.largest)
        }
        Verdict::NoRegime(NoRegime::Scatter { .. }) => format!("the differences between {sizes} may be noise"),
        _ if fits.largest == 0 => format!("none of the {sizes} has a speedup, so no law can be fitted"),
        _ if terms.is_workflow => format!("no law can be fitted to these {sizes}"),
        other => other.to_string(),
    }
}

/// Describes a fitted law as a shape ("has Amdahl's shape"), because its parameters were chosen to match the curve.
/// The law has not predicted anything.
fn describe_fitted_law(verdict: &CurveVerdict, fit: &Fit) -> String {
    let judgement = &verdict.judgement;
    let roughly = if judgement.is_close { "" } else { "roughly " };
    let shape = if fit.law.name == "linear" {
        format!("is {roughly}a straight line")
    } else {
        let name = match fit.law.name {
            "amdahl" => "Amdahl's shape",
            "gustafson" => "Gustafson's shape",
            "usl" => "Gunther's shape",
            "saturation" => "Amdahl's shape up to a plateau",
            other => other,
        };
        // Gunther's parameters come from a fit of their own.
        let fitted =
            if fit.law.name == "usl" { String::new() } else { format!(" (fitted {})", parameters(fit, false)) };
        format!("has {roughly}{name}{fitted}")
    };

    let mut clauses = vec![format!("the curve {shape}")];
    if verdict.over_one_agent && (fit.lambda() - 1.0).abs() > NOTABLE_SCALE {
        clauses.push(format!("at {} of its height", number::whole_percent(fit.lambda())));
    }
    if judgement.counts_workers {
        clauses.push("without counting the lead".to_owned());
    }
    if let Some(limit) = judgement.limit() {
        clauses.push(format!("with a fitted limit of {limit:.1}"));
    }
    if !judgement.is_close {
        if judgement.shape == CurveShape::Steps {
            clauses.push("in steps".to_owned());
        }
        clauses.push(format!("off by up to {} of the top speedup", number::whole_percent(judgement.misfit)));
    }
    clauses.join(", ")
}

/// Returns [`to_json`] with a fuller verdict, whose key `shape` names the trend of the curve. `gunther` is the fit that
/// all other outputs show, which has a kappa only if the curve gives evidence of one.
pub(in crate::report) fn verdict_json(verdict: &CurveVerdict, gunther: Option<&GuntherFit>, terms: Terms) -> Value {
    let mut document = to_json(&verdict.fits);
    if let Some(fit) = gunther
        && let Some(entry) = document["laws"].get_mut("usl")
    {
        *entry = gunther_json(fit);
    }

    let judgement = &verdict.judgement;
    let (shape, agents) = match judgement.trend.map(trend_key) {
        Some((shape, agents)) => (Some(shape), agents),
        None => (None, None),
    };
    document["verdict"] = json!({
        "regime": judgement.fit.is_some(),
        "law": judgement.law(),
        "reason": verdict_in(verdict, terms),
        "shape": shape,
        "agents": agents,
        "limit": judgement.limit(),
        "overhead_grows": verdict.overhead_grows,
        "close_fit": judgement.is_close,
    });
    if judgement.counts_workers
        && let Some(fit) = &judgement.fit
    {
        document["verdict"]["fit_to_workers"] = document["laws"][fit.law.name].clone();
    }
    document
}

/// Describes Gunther's fit with the keys of [`law_json`].
fn gunther_json(fit: &GuntherFit) -> Value {
    let FitStatistics { standard_errors, is_at_bound, lambda_interval, rss, df, aicc } = fit.statistics;
    let [sigma, kappa] = [fit.sigma.value, fit.kappa.value];
    let estimates = [
        ("lambda", fit.law.lambda, lambda_interval),
        ("sigma", sigma.estimate, Some((sigma.low, sigma.high))),
        ("kappa", kappa.estimate, Some((kappa.low, kappa.high))),
    ];

    let mut parameters = Map::new();
    for (index, (name, estimate, ci95)) in estimates.into_iter().enumerate() {
        let entry =
            json!({ "estimate": estimate, "se": standard_errors[index], "ci95": ci95, "at_bound": is_at_bound[index] });
        parameters.insert(name.to_owned(), entry);
    }
    json!({ "parameters": parameters, "rss": rss, "df": df, "aicc": aicc })
}

/// Returns the name of a trend for programs, and the team size of its peak or of the start of its plateau.
pub(super) fn trend_key(trend: Trend) -> (&'static str, Option<u64>) {
    match trend {
        Trend::Rising { .. } => ("rising", None),
        Trend::Plateau { from, .. } => ("plateau", Some(from as u64)),
        Trend::Peak { at, .. } => ("peak", Some(at as u64)),
    }
}

/// Returns JSON for programs, with the keys of `brooks fit`.
pub(crate) fn to_json(fits: &Fits) -> Value {
    let laws: Map<String, Value> = fits.fits.iter().map(|fit| (fit.law.name.to_owned(), law_json(fit))).collect();
    let law = if let Verdict::Regime { law } = fits.verdict { Some(law) } else { None };
    json!({
        "laws": laws,
        "verdict": { "regime": law.is_some(), "law": law, "reason": fits.verdict.to_string() },
    })
}

fn format_estimate(estimate: &Estimate, interval: Option<(f64, f64)>) -> String {
    let value = number::significant(estimate.value);
    if estimate.at_bound {
        return format!("{} {value} (at bound)", estimate.name);
    }
    match interval {
        Some((low, high)) => {
            format!("{} {value} [{}, {}]", estimate.name, number::significant(low), number::significant(high))
        }
        None => format!("{} {value}", estimate.name),
    }
}

/// Describes a fitted law, with the intervals that follow from its standard errors.
pub(in crate::report) fn law_json(fit: &Fit) -> Value {
    let parameters: Map<String, Value> = fit
        .estimates()
        .iter()
        .zip(fit.intervals())
        .map(|(estimate, interval)| {
            let ci95 = interval.map(|(low, high)| [low, high]);
            let entry =
                json!({ "estimate": estimate.value, "se": estimate.se, "ci95": ci95, "at_bound": estimate.at_bound });
            (estimate.name.to_owned(), entry)
        })
        .collect();
    json!({ "parameters": parameters, "rss": fit.rss, "df": fit.df, "aicc": fit.aicc })
}
