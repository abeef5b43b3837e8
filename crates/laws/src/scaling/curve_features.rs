//! What the measured points of a curve show besides its law: a peak, a plateau, a fall, and how straight it is.
//!
//! A point's `n` is the team size, and its `x` is the throughput.

use crate::scaling::{Fit, NoRegime, Point, Study, Verdict};

/// A curve without a law counts as peaked only if it gains more than this over its smallest size.
const MIN_PEAK_GAIN: f64 = 1.5;
/// Sizes with at least this share of the highest throughput can belong to a plateau.
const PLATEAU_SHARE: f64 = 0.96;
/// A limit of more than this many times the highest measurement is far beyond the data.
const FAR_LIMIT_FACTOR: f64 = 10.0;
/// A curve that follows the linear law is called linear if its largest size has at least this efficiency.
const LINEAR_EFFICIENCY: f64 = 0.95;
/// A curve that follows the linear law is called almost linear if its largest size has at least this efficiency.
const ALMOST_LINEAR_EFFICIENCY: f64 = 0.75;
/// A fall is reported if the largest size loses more than this share of the highest throughput.
const NOTABLE_LOSS: f64 = 0.07;

/// A range of team sizes whose throughputs are all close to the highest throughput.
pub struct MeasuredPlateau {
    pub from: f64,
    pub to: f64,
}

/// A fall of the throughput from the fastest size to the largest size.
pub struct UnconfirmedFall {
    pub fastest_size: f64,
    /// The share of the highest throughput that the largest size loses.
    pub loss: f64,
}

/// How close the largest size comes to linear scaling.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Linearity {
    Linear,
    AlmostLinear,
    Sublinear,
}

/// How well the data support the peak of a fitted law.
#[derive(Clone, Copy)]
pub enum PeakEvidence {
    /// The peak lies beyond the largest measured size.
    Extrapolated,
    /// The measurements decline significantly.
    Measured,
    /// The peak lies within the measured sizes, but the measurements show no significant decline.
    Unconfirmed,
}

impl PeakEvidence {
    /// Judges a fitted peak at team size `n`.
    pub fn at(study: &Study, n: f64) -> PeakEvidence {
        if study.sample.points.iter().all(|point| point.n < n) {
            PeakEvidence::Extrapolated
        } else if study.declines() {
            PeakEvidence::Measured
        } else {
            PeakEvidence::Unconfirmed
        }
    }

    /// Returns the name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            PeakEvidence::Extrapolated => "extrapolated",
            PeakEvidence::Measured => "measured",
            PeakEvidence::Unconfirmed => "unconfirmed",
        }
    }
}

impl Study {
    /// Returns the point of the smallest size, or a neutral point if the curve has no points.
    fn smallest_point(&self) -> Point {
        self.sample.points.first().copied().unwrap_or(Point::new(1.0, 1.0))
    }

    /// Returns the first point with the highest throughput.
    pub fn fastest_point(&self) -> Point {
        let points = self.sample.points.iter();
        points.fold(self.smallest_point(), |fastest, point| if point.x > fastest.x { *point } else { fastest })
    }

    /// Returns the highest throughput as a multiple of the throughput at the smallest size.
    pub fn gain(&self) -> f64 {
        self.fastest_point().x / self.smallest_point().x
    }

    /// Returns the fastest size of a curve that follows no law, but clearly rises and then falls.
    pub fn measured_peak(&self) -> Option<f64> {
        let lacks_law =
            matches!(self.verdict, Verdict::NoRegime(NoRegime::Undecided { .. } | NoRegime::Irregular { .. }));
        let is_peaked = lacks_law && self.gain() > MIN_PEAK_GAIN && self.declines();
        is_peaked.then(|| self.fastest_point().n)
    }

    /// Returns the plateau around the fastest size. A plateau has at least three sizes, spans a doubling of the size,
    /// and is followed by a decline.
    pub fn plateau(&self) -> Option<MeasuredPlateau> {
        let points = &self.sample.points;
        let fastest = self.fastest_point();
        let mut stretches = points.split(|point| point.x < PLATEAU_SHARE * fastest.x);
        let stretch = stretches.find(|stretch| stretch.iter().any(|point| point.x >= fastest.x))?;
        let [first, _second, .., last] = stretch else { return None };
        let spans_doubling = last.n >= 2.0 * first.n;
        let is_followed_by_decline = last.n < points.last()?.n;
        (spans_doubling && is_followed_by_decline).then_some(MeasuredPlateau { from: first.n, to: last.n })
    }

    /// Returns the fall at the end of a curve, if it is notable but not statistically significant. Only curves that
    /// follow a law or were judged irregular are considered.
    pub fn unconfirmed_fall(&self) -> Option<UnconfirmedFall> {
        let points = &self.sample.points;
        let fastest = points.iter().max_by(|a, b| a.x.total_cmp(&b.x))?;
        let loss = 1.0 - points.last()?.x / fastest.x;
        let is_irregular = matches!(self.verdict, Verdict::NoRegime(NoRegime::Irregular { .. }));
        let is_considered = self.follows().is_some() || is_irregular;
        let is_unconfirmed = is_considered && !self.declines();
        (is_unconfirmed && loss > NOTABLE_LOSS).then_some(UnconfirmedFall { fastest_size: fastest.n, loss })
    }

    /// Returns the measured efficiency of the largest size.
    pub fn final_efficiency(&self) -> f64 {
        self.sample.points.last().map_or(1.0, |last| last.x / self.one / last.n)
    }

    pub fn linearity(&self) -> Linearity {
        let efficiency = self.final_efficiency();
        if efficiency < ALMOST_LINEAR_EFFICIENCY {
            Linearity::Sublinear
        } else if efficiency < LINEAR_EFFICIENCY {
            Linearity::AlmostLinear
        } else {
            Linearity::Linear
        }
    }

    /// Returns true if all measured throughputs are far below the throughput that a law approaches.
    pub fn is_far_below_limit(&self, fit: &Fit) -> bool {
        fit.limit().is_some_and(|limit| self.sample.points.iter().all(|point| limit > FAR_LIMIT_FACTOR * point.x))
    }
}
