//! The study of one curve as JSON.

use serde_json::{Map, Value, json};

use crate::report::json_number;
use crate::report::laws::fit_overview::CurveView;
use crate::report::laws::fit_verdict::VerdictWords;
use crate::report::laws::fit_words::confidence_for_json;
use crate::report::sweeps::fits;
use crate::scaling::curve_features::PeakEvidence;
use crate::scaling::study::Fitted;
use crate::scaling::{FTest, Fit, NoRegime, Verdict};

/// Returns the laws, the tests and the verdict of a curve as JSON. Programs rely on its keys.
pub(super) fn study_json(curve: &CurveView<'_>, words: &VerdictWords<'_>) -> Map<String, Value> {
    let study = curve.study;
    let warnings = curve.warnings(words.x);
    let laws: Map<String, Value> =
        study.laws.iter().map(|fitted| (fitted.fit.law.name.to_owned(), law_json(fitted))).collect();
    let best = study.best();
    let peak = study.peaked().and_then(Fit::peak).map(|peak| {
        let ci95 = study.peak.map(|interval| [interval.low, interval.high]);
        json!({
            "estimate": peak.n, "ci95": ci95, "agents": peak.agents, "throughput": peak.throughput,
            "method": study.peak.map(|interval| interval.method.name()),
            "resamples": study.peak.map(|interval| interval.resamples),
            "evidence": PeakEvidence::at(study, peak.n).name(),
        })
    });
    let limit = study.limit().map(json_number);
    let karp_flatt: Vec<Value> =
        study.karp_flatt().iter().map(|&(n, e)| json!({ "agents": json_number(n), "e": e })).collect();

    let law = curve.law();
    let reason = verdict_reason(curve, words, !warnings.is_empty());

    let superlinear: Vec<Value> = study.superlinear().into_iter().map(json_number).collect();
    let json = json!({
        "kind": study.sample.kind.name(),
        "measurements": study.sample.runs(),
        "laws": laws,
        "f_test": study.f_test.map(f_test_json),
        "lack_of_fit": best.and_then(|fitted| fitted.fit.lack_of_fit).map(f_test_json),
        "peak_agents": peak,
        "limit": limit,
        "karp_flatt": karp_flatt,
        "superlinear": superlinear,
        "verdict": { "regime": law.is_some(), "law": law, "reason": reason },
        "warnings": warnings,
    });
    let Value::Object(keys) = json else { return Map::new() };
    keys
}

/// Returns the key `chosen`: a list with the size to use, which is empty if there is none.
pub(super) fn chosen_json(curve: &CurveView<'_>) -> Value {
    let sizes = curve.advised.map(|advised| {
        json!({
            "agents": json_number(advised.point.n),
            "measured": curve.study.sample.groups[advised.index].mean,
            "speedup": advised.point.x / curve.study.one,
        })
    });
    sizes.into_iter().collect()
}

/// Returns the reason for a curve's verdict in one line, for JSON. `is_doubted` is true if the curve has warnings.
fn verdict_reason(curve: &CurveView<'_>, words: &VerdictWords<'_>, is_doubted: bool) -> String {
    let study = curve.study;
    if let Some(why_withheld) = curve.withheld() {
        why_withheld.to_owned()
    } else if let Some(fitted) = study.follows() {
        confidence_for_json(study, fitted, is_doubted)
    } else if study.breaks_off() || !study.superlinear().is_empty() {
        words.shape(curve)
    } else if matches!(study.verdict, Verdict::NoRegime(NoRegime::Irregular { .. })) && !study.sample.is_repeated() {
        // The usual reason speaks of the noise, about which single runs say nothing.
        "follows no law: teams differ, but no law passes near the measurements".to_owned()
    } else {
        study.verdict.to_string()
    }
}

fn f_test_json(test: FTest) -> Value {
    json!({ "f": test.f, "df1": test.df1, "df2": test.df2, "p": test.p })
}

/// Describes a fitted law with the study's intervals, and names the method of each.
fn law_json(fitted: &Fitted) -> Value {
    let mut json = fits::law_json(&fitted.fit);
    for (estimate, interval) in fitted.fit.estimates().iter().zip(&fitted.intervals) {
        let entry = &mut json["parameters"][estimate.name];
        entry["ci95"] = json!(interval.map(|interval| [interval.low, interval.high]));
        entry["interval"] = json!(interval.map(|interval| interval.method.name()));
    }
    json
}
