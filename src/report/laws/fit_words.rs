//! Confidence and methods of `brooks fit` in words.
//!
//! The confidence in a law comes from an F-test against a rival law and from `AICc`, an information criterion that is
//! lower for the better law. The rival of Amdahl's law is the Universal Scalability Law (USL), and the rival of the
//! other laws is Amdahl's law. Gustafson's law has no such F-test, and a power law is judged only by how well it fits.
//! Sparse or doubtful data can then lower the confidence.
//!
//! A point's `n` is the team size, and its `x` is the throughput.

use std::fmt::Write as _;

use crate::report::render::number;
use crate::scaling::bootstrap::Resampling;
use crate::scaling::confidence::IntervalMethod;
use crate::scaling::sample::Weighting;
use crate::scaling::shapes::closeness::{FAR_MISS, Miss};
use crate::scaling::study::Fitted;
use crate::scaling::{FTest, NoRegime, Study, Verdict};

/// Difference in the information criterion at which one law is twice as likely as the other: 2 ln 2.
const TWICE_AS_LIKELY: f64 = 2.0 * std::f64::consts::LN_2;

/// High confidence needs a fit within this factor of the measurement at every size. Without this rule, a logarithmic
/// curve would pass as Amdahl's law.
const CLOSE_FIT: f64 = 1.1;

/// A test is significant below this p-value.
const SIGNIFICANT: f64 = 0.05;
/// High confidence in a law with more parameters than its rival needs a p-value below this.
const CLEARLY_SIGNIFICANT: f64 = 0.01;
/// High confidence in the simpler law needs a p-value above this.
const CLEARLY_INSIGNIFICANT: f64 = 0.1;
/// With fewer sizes, the confidence is low.
const SIZES_FOR_MEDIUM: usize = 4;
/// With fewer sizes, the confidence is at most medium.
const SIZES_FOR_HIGH: usize = 5;
/// The confidence is low if a law misses a size by more than this share of the highest throughput.
const LARGE_MISS: f64 = 0.2;
/// A curve that gains less than this factor over its first size is nearly flat.
const NEARLY_FLAT: f64 = 1.25;
/// The limit of a law is far from the data if it exceeds the highest measured throughput by more than this factor.
const FAR_LIMIT: f64 = 2.0;
/// From this value, an F statistic is printed with significant digits instead of two decimals.
const LARGE_F: f64 = 1e4;

/// A level of confidence.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Level {
    in_text: &'static str,
    /// The start of `verdict.reason` in JSON.
    in_json: &'static str,
}

impl Level {
    fn is_below(self, other: Level) -> bool {
        (self == LOW && other != LOW) || (self == MEDIUM && other == HIGH)
    }
}

const HIGH: Level = Level { in_text: "high", in_json: "sure" };
const MEDIUM: Level = Level { in_text: "medium", in_json: "fairly sure" };
const LOW: Level = Level { in_text: "low", in_json: "in doubt" };

/// The confidence in a law, with the reasons for it.
struct Evidence {
    level: Level,
    /// The text that follows the level. Unless it is empty, it starts with its own colon or semicolon.
    reasons: String,
}

/// An upper limit on the confidence in a law.
struct Cap {
    level: Level,
    /// Why the confidence cannot be higher.
    reason: &'static str,
}

/// Describes the confidence in a law for people, such as `medium confidence; too few points for AICc`.
pub(in crate::report) fn confidence_for_text(study: &Study, fitted: &Fitted, is_doubted: bool) -> String {
    let Evidence { level, reasons } = evidence(study, fitted, is_doubted);
    format!("{} confidence{reasons}", level.in_text)
}

/// Describes the confidence in a law for JSON, such as `fairly sure; too few points for AICc`.
pub(in crate::report) fn confidence_for_json(study: &Study, fitted: &Fitted, is_doubted: bool) -> String {
    let Evidence { level, reasons } = evidence(study, fitted, is_doubted);
    format!("{}{reasons}", level.in_json)
}

/// Returns the confidence in a law as one word: `high`, `medium` or `low`.
pub(super) fn confidence_word(study: &Study, fitted: &Fitted, is_doubted: bool) -> &'static str {
    evidence(study, fitted, is_doubted).level.in_text
}

/// A fall of the throughput from the fastest size to the largest size.
pub(super) struct Fall {
    pub(super) fastest_size: f64,
    /// The share of the highest throughput that the largest size loses.
    pub(super) loss: f64,
}

/// Returns the fall at the end of a curve, if it is notable but not statistically significant. Only curves that follow
/// a law or were judged irregular are considered.
pub(super) fn unconfirmed_fall(study: &Study) -> Option<Fall> {
    const NOTABLE_LOSS: f64 = 0.07;
    let points = &study.sample.points;
    let fastest = points.iter().max_by(|a, b| a.x.total_cmp(&b.x))?;
    let loss = 1.0 - points.last()?.x / fastest.x;
    let is_irregular = matches!(study.verdict, Verdict::NoRegime(NoRegime::Irregular { .. }));
    let is_considered = study.follows().is_some() || is_irregular;
    let is_unconfirmed = is_considered && !study.declines();
    (is_unconfirmed && loss > NOTABLE_LOSS).then_some(Fall { fastest_size: fastest.n, loss })
}

/// Returns the limit that a poor fit or sparse data put on the confidence, if any. The first reason that applies wins.
fn confidence_cap(study: &Study, fitted: &Fitted) -> Option<Cap> {
    let points = &study.sample.points;
    let top_throughput = points.iter().map(|point| point.x).fold(0.0, f64::max);
    let largest_miss_factor = Miss::largest(&fitted.fit, points).map_or(1.0, |miss| miss.factor);

    let has_large_miss =
        points.iter().any(|point| (fitted.fit.throughput(point.n) - point.x).abs() > LARGE_MISS * top_throughput);
    if has_large_miss {
        return Some(Cap { level: LOW, reason: "the law misses a size by over a fifth of the highest throughput" });
    }
    if largest_miss_factor > FAR_MISS {
        return Some(Cap { level: LOW, reason: "the fit misses a size by over 25 %" });
    }
    if !study.superlinear().is_empty() {
        return Some(Cap { level: LOW, reason: "the law does not explain the superlinear sizes" });
    }
    if points.len() < SIZES_FOR_MEDIUM {
        return Some(Cap { level: LOW, reason: "3 sizes hardly tell the laws apart" });
    }

    let is_nearly_flat = points.first().is_some_and(|first| top_throughput < NEARLY_FLAT * first.x);
    if is_nearly_flat {
        return Some(Cap { level: MEDIUM, reason: "the curve is nearly flat" });
    }
    if unconfirmed_fall(study).is_some() {
        return Some(Cap { level: MEDIUM, reason: "a decline is not ruled out" });
    }

    let has_few_sizes = points.len() < SIZES_FOR_HIGH;
    let is_limit_far = fitted.fit.limit().is_some_and(|limit| limit > FAR_LIMIT * top_throughput);
    if is_limit_far {
        let level = if has_few_sizes { LOW } else { MEDIUM };
        return Some(Cap { level, reason: "the data reach less than half of the limit" });
    }
    if largest_miss_factor > CLOSE_FIT {
        return Some(Cap { level: MEDIUM, reason: "the fit misses a size by over 10 %" });
    }
    if has_few_sizes {
        return Some(Cap { level: MEDIUM, reason: "fewer than 5 sizes" });
    }
    None
}

/// Returns the confidence in a law, and the reasons for it. `is_doubted` is true if the table casts doubt on its
/// measurements.
fn evidence(study: &Study, fitted: &Fitted, is_doubted: bool) -> Evidence {
    let from_tests =
        if fitted.fit.law.name == "power" { power_law_evidence(study, fitted) } else { test_evidence(study, fitted) };
    let cap =
        if is_doubted { Some(Cap { level: LOW, reason: "see the warning" }) } else { confidence_cap(study, fitted) };

    // A cap is mentioned only if it lowers the level that the tests give.
    if let Some(Cap { level, reason }) = cap
        && level.is_below(from_tests.level)
    {
        return Evidence { level, reasons: format!("{}; but {reason}", from_tests.reasons) };
    }
    from_tests
}

/// Returns the confidence in a power law. It is never high, because no mechanism is behind such a law.
fn power_law_evidence(study: &Study, fitted: &Fitted) -> Evidence {
    let miss = Miss::largest(&fitted.fit, &study.sample.points).map_or(0.0, |miss| miss.factor - 1.0);
    let miss_percent = (100.0 * miss).ceil().max(1.0);
    let reasons = format!(": it is within {miss_percent:.0} % of every size, but may not hold beyond them");

    let lacks_fit = fitted.fit.lack_of_fit.is_some_and(|test| test.p < SIGNIFICANT);
    let level = if lacks_fit { LOW } else { MEDIUM };
    Evidence { level, reasons }
}

/// Returns the confidence that the tests between the laws give, and their results.
fn test_evidence(study: &Study, fitted: &Fitted) -> Evidence {
    let tests = LawTests::new(study, fitted);
    Evidence { level: tests.level(), reasons: tests.describe() }
}

/// The results of the tests that compare the chosen law with the other laws.
struct LawTests<'a> {
    study: &'a Study,
    /// The name of the chosen law.
    law: &'static str,
    /// The `AICc` of the chosen law, which is undefined for too few points.
    aicc: Option<f64>,
    /// The lead of the chosen law over its rival in `AICc`. It is 0 if either value is unknown.
    aicc_margin: f64,
    /// The F-test between the chosen law and its rival, one of which is a special case of the other.
    nested_test: Option<FTest>,
    /// The test for lack of fit, if it is significant.
    lack_of_fit: Option<FTest>,
}

impl<'a> LawTests<'a> {
    fn new(study: &'a Study, fitted: &Fitted) -> LawTests<'a> {
        let law = fitted.fit.law.name;
        let aicc = fitted.fit.aicc;
        let rival_name = if law == "amdahl" { "usl" } else { "amdahl" };
        let aicc_margin = study.law(rival_name).and_then(|rival| Some(rival.fit.aicc? - aicc?)).unwrap_or(0.0);
        let lack_of_fit = fitted.fit.lack_of_fit.filter(|test| test.p < SIGNIFICANT);
        LawTests { study, law, aicc, aicc_margin, nested_test: study.deciding_test(), lack_of_fit }
    }

    /// Returns the other law that `AICc` prefers, if that speaks against the chosen law.
    fn contradicting_law(&self) -> Option<&'a Fitted> {
        // The linear law and the saturation law are chosen by their own tests. These tests may weight the measurements
        // differently from the fits that AICc compares.
        let has_own_test = matches!(self.law, "linear" | "saturation");
        if has_own_test || self.aicc.is_none() {
            return None;
        }
        self.study.least_aicc().filter(|preferred| preferred.fit.law.name != self.law)
    }

    fn level(&self) -> Level {
        if self.lack_of_fit.is_some() || self.contradicting_law().is_some() || self.study.unconfirmed_usl().is_some() {
            return LOW;
        }
        if self.aicc.is_none() {
            return MEDIUM;
        }
        if self.is_clear_winner() || !self.takes_part_in_nested_test() { HIGH } else { MEDIUM }
    }

    /// Returns false for Gustafson's law. The study's F-test then compares Amdahl's law with the USL, and so says
    /// nothing about the chosen law.
    fn takes_part_in_nested_test(&self) -> bool {
        self.law != "gustafson"
    }

    /// Returns true if the nested test clearly favours the chosen law. A law that extends Amdahl's law must fit clearly
    /// better. For any other law, the rival must fit no better, and `AICc` must clearly agree.
    fn is_clear_winner(&self) -> bool {
        let Some(test) = self.nested_test else { return false };
        if matches!(self.law, "usl" | "saturation") {
            test.p < CLEARLY_SIGNIFICANT
        } else {
            test.p > CLEARLY_INSIGNIFICANT && self.aicc_margin > TWICE_AS_LIKELY
        }
    }

    /// Returns the text that follows the level of confidence:
    ///
    /// ```text
    /// : Gunther's law fits no better, F(1, 5) = 0.31, p = 0.60; AICc agrees, by 4.2
    /// ```
    fn describe(&self) -> String {
        let mut text = String::new();
        if self.takes_part_in_nested_test()
            && let Some(test) = self.nested_test
        {
            let _ = write!(text, ": {}, {}", test_outcome(self.law, test), format_test(test));
        }
        if let Some(clause) = self.aicc_clause() {
            let _ = write!(text, "; {clause}");
        }
        if let Some(test) = self.lack_of_fit {
            let _ = write!(
                text,
                "; but the curve misses the means by more than their noise explains (lack of fit, {})",
                format_test(test)
            );
        }
        text
    }

    /// Says which law `AICc` prefers, if there is anything to say.
    fn aicc_clause(&self) -> Option<String> {
        let LawTests { study, law, aicc_margin, .. } = *self;
        let Some(law_aicc) = self.aicc else { return Some("too few points for AICc".to_owned()) };
        if let Some(preferred) = self.contradicting_law() {
            let aicc = preferred.fit.aicc.unwrap_or_default();
            // If the USL fits better, the clause before this one already speaks against the chosen law.
            let but = if study.unconfirmed_usl().is_some() { "" } else { "but " };
            return Some(format!("{but}AICc prefers {}, {aicc:.2} to {law_aicc:.2}", preferred.fit.law.name));
        }

        let is_preferred =
            study.least_aicc().is_some_and(|preferred| preferred.fit.law.name == law) && aicc_margin > 0.0;
        if !is_preferred {
            return None;
        }
        let test_favours_rival =
            matches!(law, "amdahl" | "linear") && self.nested_test.is_some_and(|test| test.p < SIGNIFICANT);
        if test_favours_rival {
            Some(format!("but AICc prefers {law}, by {aicc_margin:.1}"))
        } else {
            Some(format!("AICc agrees, by {aicc_margin:.1}"))
        }
    }
}

/// Describes the outcome of the test between a law and its nested rival.
fn test_outcome(law: &str, test: FTest) -> &'static str {
    let is_significant = test.p < SIGNIFICANT;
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
