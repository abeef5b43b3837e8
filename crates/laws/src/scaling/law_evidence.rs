//! How sure it is that a measured curve follows its law.
//!
//! The confidence in a law comes from an F-test against a rival law and from `AICc`, an information criterion that is
//! lower for the better law. The rival of Amdahl's law is the Universal Scalability Law (USL), and the rival of the
//! other laws is Amdahl's law. Gustafson's law has no such F-test, and a power law is judged only by how well it fits.
//! Sparse or doubtful data can then lower the confidence.
//!
//! A point's `n` is the team size, and its `x` is the throughput.

use self::ConfidenceLevel::{High, Low, Medium};
use crate::scaling::shapes::closeness::{FAR_MISS, Miss};
use crate::scaling::study::Fitted;
use crate::scaling::{FTest, Study};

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

/// A level of confidence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ConfidenceLevel {
    Low,
    Medium,
    High,
}

impl ConfidenceLevel {
    pub fn name(self) -> &'static str {
        match self {
            Low => "low",
            Medium => "medium",
            High => "high",
        }
    }
}

/// An upper limit on the confidence in a law.
#[derive(Clone, Copy)]
pub struct ConfidenceCap {
    level: ConfidenceLevel,
    /// Why the confidence cannot be higher.
    pub reason: &'static str,
}

/// The results of the tests that compare the chosen law with the other laws, and how well it fits.
pub struct LawEvidence<'a> {
    pub study: &'a Study,
    /// The name of the chosen law.
    pub law: &'static str,
    /// The `AICc` of the chosen law, which is undefined for too few points.
    pub aicc: Option<f64>,
    /// The lead of the chosen law over its rival in `AICc`. It is 0 if either value is unknown.
    pub aicc_margin: f64,
    /// The F-test between the chosen law and its rival, one of which is a special case of the other.
    pub nested_test: Option<FTest>,
    /// The test for lack of fit, if it is significant.
    pub lack_of_fit: Option<FTest>,
    /// The largest factor between the law and a measurement.
    pub largest_miss_factor: f64,
    cap: Option<ConfidenceCap>,
}

impl<'a> LawEvidence<'a> {
    /// `is_doubted` is true if the table casts doubt on its measurements.
    pub fn new(study: &'a Study, fitted: &Fitted, is_doubted: bool) -> LawEvidence<'a> {
        let law = fitted.fit.law.name;
        let aicc = fitted.fit.aicc;
        let rival_name = if law == "amdahl" { "usl" } else { "amdahl" };
        let aicc_margin = study.law(rival_name).and_then(|rival| Some(rival.fit.aicc? - aicc?)).unwrap_or(0.0);
        let lack_of_fit = fitted.fit.lack_of_fit.filter(|&test| is_significant(test));

        let largest_miss_factor = Miss::largest(&fitted.fit, &study.sample.points).map_or(1.0, |miss| miss.factor);
        let cap = if is_doubted {
            Some(ConfidenceCap { level: Low, reason: "see the warning" })
        } else {
            confidence_cap(study, fitted, largest_miss_factor)
        };
        LawEvidence {
            study,
            law,
            aicc,
            aicc_margin,
            nested_test: study.deciding_test(),
            lack_of_fit,
            largest_miss_factor,
            cap,
        }
    }

    pub fn level(&self) -> ConfidenceLevel {
        self.lowering_cap().map_or_else(|| self.level_by_tests(), |cap| cap.level)
    }

    /// Returns the cap on the confidence, if it lowers the level that the tests give.
    pub fn lowering_cap(&self) -> Option<ConfidenceCap> {
        self.cap.filter(|cap| cap.level < self.level_by_tests())
    }

    /// Returns the other law that `AICc` prefers, if that speaks against the chosen law.
    pub fn contradicting_law(&self) -> Option<&'a Fitted> {
        // The linear law and the saturation law are chosen by their own tests. These tests may weight the measurements
        // differently from the fits that AICc compares.
        let has_own_test = matches!(self.law, "linear" | "saturation");
        if has_own_test || self.aicc.is_none() {
            return None;
        }
        self.study.least_aicc().filter(|preferred| preferred.fit.law.name != self.law)
    }

    fn level_by_tests(&self) -> ConfidenceLevel {
        // The confidence in a power law is never high, because no mechanism is behind such a law.
        if self.law == "power" {
            return if self.lack_of_fit.is_some() { Low } else { Medium };
        }
        if self.lack_of_fit.is_some() || self.contradicting_law().is_some() || self.study.unconfirmed_usl().is_some() {
            return Low;
        }
        if self.aicc.is_none() {
            return Medium;
        }
        if self.is_clear_winner() || !self.takes_part_in_nested_test() { High } else { Medium }
    }

    /// Returns false for Gustafson's law. The study's F-test then compares Amdahl's law with the USL, and so says
    /// nothing about the chosen law.
    pub fn takes_part_in_nested_test(&self) -> bool {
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
}

/// Returns true if a test is significant at the usual level.
pub fn is_significant(test: FTest) -> bool {
    test.p < SIGNIFICANT
}

/// Returns the limit that a poor fit or sparse data put on the confidence, if any. The first reason that applies wins.
fn confidence_cap(study: &Study, fitted: &Fitted, largest_miss_factor: f64) -> Option<ConfidenceCap> {
    let points = &study.sample.points;
    let top_throughput = points.iter().map(|point| point.x).fold(0.0, f64::max);

    let has_large_miss =
        points.iter().any(|point| (fitted.fit.throughput(point.n) - point.x).abs() > LARGE_MISS * top_throughput);
    if has_large_miss {
        return Some(ConfidenceCap {
            level: Low,
            reason: "the law misses a size by over a fifth of the highest throughput",
        });
    }
    if largest_miss_factor > FAR_MISS {
        return Some(ConfidenceCap { level: Low, reason: "the fit misses a size by over 25 %" });
    }
    if !study.superlinear().is_empty() {
        return Some(ConfidenceCap { level: Low, reason: "the law does not explain the superlinear sizes" });
    }
    if points.len() < SIZES_FOR_MEDIUM {
        return Some(ConfidenceCap { level: Low, reason: "3 sizes hardly tell the laws apart" });
    }

    let is_nearly_flat = points.first().is_some_and(|first| top_throughput < NEARLY_FLAT * first.x);
    if is_nearly_flat {
        return Some(ConfidenceCap { level: Medium, reason: "the curve is nearly flat" });
    }
    if study.unconfirmed_fall().is_some() {
        return Some(ConfidenceCap { level: Medium, reason: "a decline is not ruled out" });
    }

    let has_few_sizes = points.len() < SIZES_FOR_HIGH;
    let is_limit_far = fitted.fit.limit().is_some_and(|limit| limit > FAR_LIMIT * top_throughput);
    if is_limit_far {
        let level = if has_few_sizes { Low } else { Medium };
        return Some(ConfidenceCap { level, reason: "the data reach less than half of the limit" });
    }
    if largest_miss_factor > CLOSE_FIT {
        return Some(ConfidenceCap { level: Medium, reason: "the fit misses a size by over 10 %" });
    }
    if has_few_sizes {
        return Some(ConfidenceCap { level: Medium, reason: "fewer than 5 sizes" });
    }
    None
}
