//! Confidence and methods of `brooks fit` in words.

use std::fmt::Write as _;

use crate::report::render::number;
use crate::scaling::bootstrap::Resampling;
use crate::scaling::confidence::IntervalMethod;
use crate::scaling::law_evidence::{ConfidenceLevel, LawEvidence, is_significant};
use crate::scaling::sample::Weighting;
use crate::scaling::study::Fitted;
use crate::scaling::{FTest, Study};

/// From this value, an F statistic is printed with significant digits instead of two decimals.
const LARGE_F: f64 = 1e4;

/// Describes the confidence in a law for people, such as `medium confidence; too few points for AICc`.
pub(in crate::report) fn confidence_for_text(evidence: &LawEvidence<'_>) -> String {
    format!("{} confidence{}", evidence.level().name(), reasons(evidence))
}

/// Describes the confidence in a law for JSON, such as `fairly sure; too few points for AICc`.
pub(in crate::report) fn confidence_for_json(study: &Study, fitted: &Fitted, is_doubted: bool) -> String {
    let evidence = LawEvidence::new(study, fitted, is_doubted);
    let level = match evidence.level() {
        ConfidenceLevel::High => "sure",
        ConfidenceLevel::Medium => "fairly sure",
        ConfidenceLevel::Low => "in doubt",
    };
    format!("{level}{}", reasons(&evidence))
}

/// Returns the text that follows the level of confidence. Unless it is empty, it starts with a colon or a semicolon.
fn reasons(evidence: &LawEvidence<'_>) -> String {
    let from_tests = if evidence.law == "power" {
        let miss_percent = (100.0 * (evidence.largest_miss_factor - 1.0)).ceil().max(1.0);
        format!(": it is within {} % of every size, but may not hold beyond them", number::fixed(miss_percent, 0))
    } else {
        describe_tests(evidence)
    };
    match evidence.lowering_cap() {
        Some(cap) => format!("{from_tests}; but {}", cap.reason),
        None => from_tests,
    }
}

/// Describes the tests between the laws:
///
/// ```text
/// : Gunther's law fits no better, F(1, 5) = 0.31, p = 0.60; AICc agrees, by 4.2
/// ```
fn describe_tests(evidence: &LawEvidence<'_>) -> String {
    let mut text = String::new();
    if evidence.takes_part_in_nested_test()
        && let Some(test) = evidence.nested_test
    {
        let _ = write!(text, ": {}, {}", test_outcome(evidence.law, test), format_test(test));
    }
    if let Some(clause) = aicc_clause(evidence) {
        let _ = write!(text, "; {clause}");
    }
    if let Some(test) = evidence.lack_of_fit {
        let _ = write!(
            text,
            "; but the curve misses the means by more than their noise explains (lack of fit, {})",
            format_test(test)
        );
    }
    text
}

/// Says which law `AICc` prefers, if there is anything to say.
fn aicc_clause(evidence: &LawEvidence<'_>) -> Option<String> {
    let LawEvidence { study, law, aicc_margin, .. } = *evidence;
    let Some(law_aicc) = evidence.aicc else { return Some("too few points for AICc".to_owned()) };
    if let Some(preferred) = evidence.contradicting_law() {
        let aicc = preferred.fit.aicc.unwrap_or_default();
        // If the USL fits better, the clause before this one already speaks against the chosen law.
        let but = if study.unconfirmed_usl().is_some() { "" } else { "but " };
        return Some(format!("{but}AICc prefers {}, {aicc:.2} to {law_aicc:.2}", preferred.fit.law.name));
    }

    let is_preferred = study.least_aicc().is_some_and(|preferred| preferred.fit.law.name == law) && aicc_margin > 0.0;
    if !is_preferred {
        return None;
    }
    let test_favours_rival = matches!(law, "amdahl" | "linear") && evidence.nested_test.is_some_and(is_significant);
    if test_favours_rival {
        Some(format!("but AICc prefers {law}, by {aicc_margin:.1}"))
    } else {
        Some(format!("AICc agrees, by {aicc_margin:.1}"))
    }
}

/// Describes the outcome of the test between a law and its nested rival.
fn test_outcome(law: &str, test: FTest) -> &'static str {
    let is_significant = is_significant(test);
    match law {
        "usl" | "saturation" if is_significant => "it fits better than Amdahl's law",
        "usl" => "the data decline, but Amdahl's law fits nearly as well",
        "saturation" => "the data level off, but Amdahl's law fits nearly as well",
        "linear" if is_significant => "Amdahl's law fits somewhat better",
        "linear" => "Amdahl's law fits no better",
        _ if is_significant => "Gunther's law fits better",
        _ => "Gunther's law fits no better",
    }
}

fn format_test(test: FTest) -> String {
    let f = if test.f < LARGE_F { format!("{:.2}", test.f) } else { number::significant(test.f) };
    format!("F({}, {}) = {f}, p = {}", test.df1, test.df2, number::p_value(test.p))
}

/// Describes the data, the weights and the intervals.
pub(in crate::report) fn methods(study: &Study) -> String {
    let sample = &study.sample;
    let mut text = format!("{} measurements at {} sizes", number::count(sample.runs() as u64), sample.points.len());
    text.push_str(&weights(sample.weighting));
    let lacks_size_one = sample.one().is_none();
    if lacks_size_one && study.follows().is_none() {
        text.push_str("; the data have no n = 1, so the smallest size counts as fully efficient");
    } else if lacks_size_one {
        text.push_str("; the data have no n = 1, so speedups are relative to the fitted value at 1");
    }

    text.push_str("; 95 % confidence intervals");
    let mut intervals = study.laws.iter().flat_map(|law| law.intervals.iter().flatten());
    if intervals.any(|interval| interval.method == IntervalMethod::Profile) {
        text.push_str(", by profile likelihood where a bound is near");
    }

    if let Some(peak) = study.peak {
        let resampling = match peak.method {
            Resampling::Replications => "over replications",
            Resampling::Normal => "over normal means",
            Resampling::Residuals => "over residuals, widened for relative errors",
        };
        let _ = write!(
            text,
            "; the interval of the peak is a bootstrap {resampling} ({} resamples)",
            number::count(peak.resamples.into())
        );
    }
    text
}

/// Describes the weights of the measurements.
fn weights(weighting: Weighting) -> String {
    match weighting {
        Weighting::Alike => ", equally weighted (use --error share if errors grow with the value)".to_owned(),
        Weighting::Share => {
            ", weighted for a constant relative error (use --error same for a constant absolute one)".to_owned()
        }
        Weighting::Own => ", weighted by the variance at each size".to_owned(),
        Weighting::Given => ", weights as given".to_owned(),
        Weighting::Pooled { power } => {
            let relation = match power {
                1.0 => "proportional to the throughput".to_owned(),
                0.0 => "constant".to_owned(),
                power => format!("proportional to throughput^{}", number::significant(power)),
            };
            format!(", weighted by a pooled standard deviation that is {relation}")
        }
    }
}

/// Formats a team size, without decimals if it is whole.
pub(in crate::report) fn plain(n: f64) -> String {
    if n.fract() == 0.0 { number::count(n as u64) } else { number::significant(n) }
}
