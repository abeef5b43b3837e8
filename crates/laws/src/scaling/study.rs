//! Analysis of a measured scaling curve: fitted laws, tests between them, intervals, and the verdict.
//!
//! The verdict names the law that the curve follows, or says why it follows none. USL is the Universal Scalability Law,
//! the only law here that can peak and then decline. `AICc` is the corrected Akaike information criterion.

use crate::scaling::bootstrap::{self, PeakInterval};
use crate::scaling::confidence::{Confidence, confidence, of_curve};
use crate::scaling::law::{POWER, SATURATION};
use crate::scaling::shapes::closeness::{follows_power, is_off_by_half};
use crate::scaling::shapes::contest::{LEAST_SIZES, ShapeContest};
use crate::scaling::shapes::judgement::{CurveKind, Judgement, LAW_MISSES_POINTS};
use crate::scaling::shapes::trend::Trend;
use crate::scaling::verdict::{intervals, judge_means, needs};
use crate::scaling::{
    FTest, Fit, FitError, Interval, LAWS, Law, MeasurementKind, NoRegime, Sample, Verdict, fit, karp_flatt,
};

/// Significance level of the F test of the USL against Amdahl's law.
const SIGNIFICANCE: f64 = 0.05;
/// A fitted law with the intervals of its parameters.
#[derive(Clone, Debug)]
pub struct Fitted {
    /// Fitted law.
    pub fit: Fit,
    /// 95 % interval of each parameter, in the order of [`Fit::estimates`].
    pub intervals: Vec<Option<Confidence>>,
}

impl Fitted {
    fn new(fit: Fit, sample: &Sample) -> Fitted {
        Fitted { intervals: confidence(&fit, &sample.points), fit }
    }
}

/// Results of the analysis.
#[derive(Clone, Debug)]
pub struct Study {
    /// Measurements.
    pub sample: Sample,
    /// The laws that could be fitted.
    pub laws: Vec<Fitted>,
    /// Laws that could not be fitted, with the reason.
    pub left_out: Vec<FitError>,
    /// F test of the USL against Amdahl's law.
    pub f_test: Option<FTest>,
    /// Verdict on the curve.
    pub verdict: Verdict,
    /// Interval of the team size at the peak. It is from the USL if that fits better than the law of the verdict, and
    /// otherwise from the law of the verdict. `None` if the curve has no peak.
    pub peak: Option<PeakInterval>,
    /// Throughput of one agent. If it was not measured, it is read from the curve of [`Study::best`].
    pub one: f64,
}

/// Options of a study.
#[derive(Clone, Debug)]
pub struct StudyOptions {
    /// Laws to fit.
    pub laws: Vec<&'static Law>,
    /// If true, all of `laws`, and no others, compete for the verdict, whatever the trend of the curve.
    ///
    /// If false, the trend decides which laws apply: Gustafson's law only where the work may grow, and the USL only
    /// after a decline. Saturation is then considered too, and a power law is tried if no other law is close.
    pub judge_all: bool,
    /// Seed of the bootstrap.
    pub seed: u64,
    /// Number of bootstrap resamples.
    pub resamples: u32,
}

/// What a table and its user say about a curve, besides the measurements.
#[derive(Clone, Copy, Debug, Default)]
pub struct CurveFacts {
    /// True if each team has a lead, who does no tasks. The law is then chosen by the number of workers.
    pub has_lead: bool,
    /// True if the user has said how the errors grow with the throughput. Otherwise the verdict assumes relative errors
    /// where no repetitions tell, so that it is the same for rates and for times.
    pub has_stated_errors: bool,
}

impl Study {
    /// Fits the laws of `options`.
    ///
    /// # Errors
    ///
    /// Returns the first law's error if no law can be fitted.
    pub fn new(sample: Sample, options: &StudyOptions) -> Result<Study, FitError> {
        Study::with_facts(sample, options, CurveFacts::default())
    }

    /// Like [`Study::new`], for a curve about which more is known.
    pub fn with_facts(sample: Sample, options: &StudyOptions, facts: CurveFacts) -> Result<Study, FitError> {
        let mut laws = Vec::new();
        let mut left_out = Vec::new();
        for law in &options.laws {
            match fit::fit_means(law, &sample.points, sample.pure) {
                Ok(fit) => laws.push(Fitted::new(fit, &sample)),
                Err(error) => left_out.push(error),
            }
        }
        if laws.is_empty()
            && let Some(error) = left_out.first()
        {
            return Err(error.clone());
        }

        let verdict = choose_verdict(&sample, options, facts, &mut laws);
        let f_test = test_usl_against_amdahl(&laws);

        // The last two fields are derived from the rest of the study.
        let mut study = Study { sample, laws, left_out, f_test, verdict, peak: None, one: 0.0 };
        let fitted_one = study.best().map(|best| best.fit.lambda());
        study.one = study.sample.one().or(fitted_one).unwrap_or_default();
        if let Some(fit) = study.peaked() {
            study.peak = bootstrap::peak(fit, &study.sample, options.seed, options.resamples);
        }
        Ok(study)
    }

    /// Replaces the verdict with one that was found elsewhere, unless its law is far from these measurements.
    pub fn adopt_verdict(&mut self, verdict: Verdict) {
        self.verdict = if names_distant_law(verdict, &self.laws, &self.sample) { LAW_MISSES_POINTS } else { verdict };
    }

    /// True if the largest team is significantly slower than the fastest.
    pub fn declines(&self) -> bool {
        matches!(self.trend(), Trend::Peak { .. })
    }

    /// True if the largest sizes lie on a plateau.
    pub fn levels_off(&self) -> bool {
        matches!(self.trend(), Trend::Plateau { .. })
    }

    /// Returns whether the measurements rise, level off or peak.
    fn trend(&self) -> Trend {
        ShapeContest::new(&self.sample).trend(&intervals(&self.sample.points, self.sample.pure))
    }

    /// True if the curve follows no law, does not decline, and is straight except for the largest size, which falls
    /// clearly short of the line.
    pub fn breaks_off(&self) -> bool {
        self.follows().is_none() && !self.declines() && ShapeContest::new(&self.sample).breaks_off()
    }

    /// Returns the F test that is reported with the verdict; `None` if the curve follows no law.
    ///
    /// Linear scaling is tested against Amdahl's law, and saturation is tested for its plateau. For every other law,
    /// this is the test of the USL against Amdahl's law.
    pub fn deciding_test(&self) -> Option<FTest> {
        match self.follows()?.fit.law.name {
            "linear" => Some(ShapeContest::new(&self.sample).bend_test()),
            "saturation" => Some(ShapeContest::new(&self.sample).ceiling_test()),
            _ => self.f_test,
        }
    }

    /// Returns the USL if it fits better than the law of the verdict, and significantly better than Amdahl's law. Such
    /// a fit is *unconfirmed*, because the verdict did not choose it. `None` if the verdict is linear scaling.
    pub fn unconfirmed_usl(&self) -> Option<&Fit> {
        let (Some(followed), Some(usl), Some(f_test)) = (self.follows(), self.law("usl"), self.f_test) else {
            return None;
        };
        if matches!(followed.fit.law.name, "usl" | "linear") {
            return None;
        }
        let fits_better = f_test.p < SIGNIFICANCE && usl.fit.rss < followed.fit.rss;
        fits_better.then_some(&usl.fit)
    }

    /// Returns the fit whose peak is reported: the unconfirmed USL, or else the law of the verdict, if it peaks.
    pub fn peaked(&self) -> Option<&Fit> {
        let fit = match self.unconfirmed_usl() {
            Some(usl) => usl,
            None => &self.follows()?.fit,
        };
        fit.peak().is_some().then_some(fit)
    }

    /// Returns the lowest and highest throughput to expect at `n`: the 95 % interval of the best law.
    ///
    /// Beyond the largest size of a curve that has not declined, the data cannot rule out a plateau or an unconfirmed
    /// USL. There the range is widened to cover both.
    pub fn throughput_range(&self, n: f64) -> Option<[f64; 2]> {
        let expected = of_curve(&self.best()?.fit, &self.sample.points, n)?;
        let alternatives = self.alternative_extrapolations(n);
        let low = alternatives.iter().map(Interval::low).fold(expected.low(), f64::min);
        let high = alternatives.iter().map(Interval::high).fold(expected.high(), f64::max);
        Some([low, high])
    }

    /// Returns the intervals of the throughput at `n` under a plateau and under the unconfirmed USL. Empty unless `n`
    /// is beyond the largest size of a curve that has not declined.
    fn alternative_extrapolations(&self, n: f64) -> Vec<Interval> {
        let points = &self.sample.points;
        let measured = intervals(points, self.sample.pure);
        let Some(&(largest_size, last_throughput)) = measured.last() else { return Vec::new() };
        let is_beyond_measurements = n > largest_size;
        if !is_beyond_measurements || self.declines() {
            return Vec::new();
        }

        // On a plateau, the throughput stays at the last measurement.
        let mut alternatives = vec![last_throughput];
        if let Some(usl) = self.unconfirmed_usl()
            && let Some(usl_throughput) = of_curve(usl, points, n)
        {
            alternatives.push(usl_throughput);
        }
        alternatives
    }

    /// Returns the throughput that the law of the curve approaches, or the highest measurement if that exceeds it.
    pub fn limit(&self) -> Option<f64> {
        let fitted = self.follows()?.fit.limit()?;
        Some(self.sample.points.iter().map(|point| point.x).fold(fitted, f64::max))
    }

    /// Returns the fit of the law of that name.
    pub fn law(&self, name: &str) -> Option<&Fitted> {
        self.laws.iter().find(|fitted| fitted.fit.law.name == name)
    }

    /// Returns the fit of the law that the verdict names; `None` if the verdict names no law.
    pub fn follows(&self) -> Option<&Fitted> {
        if let Verdict::Regime { law } = self.verdict { self.law(law) } else { None }
    }

    /// Returns the law that the curve follows, or else the law with the least `AICc`. If any law has too few points
    /// for `AICc`, the laws with more points than parameters are ranked by their residuals instead.
    pub fn best(&self) -> Option<&Fitted> {
        if let Some(followed) = self.follows() {
            return Some(followed);
        }
        if self.contenders().all(|fitted| fitted.fit.aicc.is_some()) {
            return self.least_aicc();
        }

        self.contenders().min_by(|a, b| self.ranking_rss(&a.fit).total_cmp(&self.ranking_rss(&b.fit)))
    }

    /// Returns the residual sum of squares by which a fit is ranked. A law with as many parameters as points may fit
    /// them trivially, so such a law ranks last.
    fn ranking_rss(&self, fit: &Fit) -> f64 {
        let has_spare_point = fit.estimates().len() < self.sample.points.len();
        if has_spare_point { fit.rss } else { f64::INFINITY }
    }

    /// Returns the law with the least `AICc`; `None` if no law has enough points for an `AICc`.
    pub fn least_aicc(&self) -> Option<&Fitted> {
        let scored = self.contenders().filter_map(|fitted| Some((fitted, fitted.fit.aicc?)));
        let (best, _) = scored.min_by(|(_, a), (_, b)| a.total_cmp(b))?;
        Some(best)
    }

    /// Returns the laws that may be ranked.
    ///
    /// The knee of the saturation law can absorb any one point, which flatters its fit. If more laws were fitted than
    /// `LAWS` contains, saturation is therefore left out, unless the verdict names it.
    fn contenders(&self) -> impl Iterator<Item = &Fitted> {
        let has_additional_laws = self.laws.len() > LAWS.len();
        let follows_saturation = self.verdict == Verdict::Regime { law: SATURATION.name };
        let excluded_name = if has_additional_laws && !follows_saturation { Some(SATURATION.name) } else { None };
        self.laws.iter().filter(move |fitted| Some(fitted.fit.law.name) != excluded_name)
    }

    /// Karp-Flatt serial fraction at each team size above one: (n, e).
    pub fn karp_flatt(&self) -> Vec<(f64, f64)> {
        let points = self.sample.points.iter().filter(|point| point.n > 1.0 && point.x > 0.0);
        points.map(|point| (point.n, karp_flatt::serial_fraction(point.x / self.one, point.n))).collect()
    }

    /// Team sizes with more than linear scaling from the smallest, beyond the noise.
    pub fn superlinear(&self) -> Vec<f64> {
        ShapeContest::new(&self.sample).superlinear()
    }
}

/// Tests whether the points need the USL's additional parameter; `None` unless both laws were fitted.
fn test_usl_against_amdahl(laws: &[Fitted]) -> Option<FTest> {
    let amdahl = find_fit(laws, "amdahl")?;
    let usl = find_fit(laws, "usl")?;
    needs(amdahl, usl)
}

/// Adds a fit of `law` to `laws`, unless it is among them or the fit fails.
fn add_law(law: &'static Law, sample: &Sample, laws: &mut Vec<Fitted>) {
    if find_fit(laws, law.name).is_some() {
        return;
    }
    if let Ok(fit) = fit::fit_means(law, &sample.points, sample.pure) {
        laws.push(Fitted::new(fit, sample));
    }
}

/// Returns the verdict on a curve. Adds saturation and the power law to the fitted `laws` where they apply.
///
/// The `laws` are the ones that get reported, so the verdict never names one that is far from the measurements.
fn choose_verdict(sample: &Sample, options: &StudyOptions, facts: CurveFacts, laws: &mut Vec<Fitted>) -> Verdict {
    // Rates are fitted by plain least squares, whose coefficients other tools reproduce. But that ignores the small
    // sizes, so the law is chosen by relative errors.
    let reweighted = if facts.has_stated_errors { None } else { sample.with_relative_errors() };
    let judge = Judge { reported: sample, judged: reweighted.as_ref().unwrap_or(sample), options };

    let mut verdict = judge.verdict(facts.has_lead, laws);
    if facts.has_lead && names_distant_law(verdict, laws, sample) {
        // The law describes the workers, but not the sizes of the table, which include the lead.
        let has_lead = false;
        verdict = judge.verdict(has_lead, laws);
    }
    if names_distant_law(verdict, laws, sample) { LAW_MISSES_POINTS } else { verdict }
}

/// Returns true if the verdict names a law whose fit is off by half or more at some size.
fn names_distant_law(verdict: Verdict, laws: &[Fitted], sample: &Sample) -> bool {
    let Verdict::Regime { law } = verdict else { return false };
    find_fit(laws, law).is_some_and(|fit| is_off_by_half(fit, &sample.points))
}

/// Chooses the law of a curve. Its two samples hold the same measurements, and may differ in their weights.
struct Judge<'a> {
    /// The sample to which the reported laws are fitted.
    reported: &'a Sample,
    /// The sample that decides the verdict.
    judged: &'a Sample,
    options: &'a StudyOptions,
}

impl Judge<'_> {
    fn verdict(&self, has_lead: bool, laws: &mut Vec<Fitted>) -> Verdict {
        let Judge { reported, judged, options } = *self;
        if options.judge_all {
            return self.verdict_among(laws);
        }

        let may_grow = matches!(judged.kind, MeasurementKind::Throughput | MeasurementKind::Response);
        let judgement = Judgement::new(judged, CurveKind { may_grow, has_lead });

        // Saturation and the power law are tried if there are enough sizes, and the options list no fewer laws than
        // `LAWS`.
        let tries_further_laws = options.laws.len() >= LAWS.len() && judged.points.len() >= LEAST_SIZES;
        if tries_further_laws || judgement.law() == Some(SATURATION.name) {
            add_law(&SATURATION, reported, laws);
        }

        // The judgement ignores the options, so it may name a law that this study has not fitted.
        let names_unfitted_law = judgement.law().is_some_and(|name| find_fit(laws, name).is_none());
        if names_unfitted_law {
            return self.verdict_among(laws);
        }

        if tries_further_laws && falls_back_to_power(&judgement, judged) {
            add_law(&POWER, reported, laws);
            return Verdict::Regime { law: POWER.name };
        }
        judgement.verdict
    }

    /// Chooses among exactly these laws by statistical tests, without regard to the trend of the curve.
    fn verdict_among(&self, laws: &[Fitted]) -> Verdict {
        let Sample { points, pure, .. } = self.judged;
        let fits: Vec<Fit> =
            laws.iter().filter_map(|fitted| fit::fit_means(fitted.fit.law, points, *pure).ok()).collect();
        judge_means(points, *pure, &fits)
    }
}

fn find_fit<'a>(laws: &'a [Fitted], name: &str) -> Option<&'a Fit> {
    laws.iter().map(|fitted| &fitted.fit).find(|fit| fit.law.name == name)
}

/// Returns true if a curve keeps rising, follows no other law, and is close to a power law.
fn falls_back_to_power(judgement: &Judgement, sample: &Sample) -> bool {
    let follows_no_law = matches!(judgement.verdict, Verdict::NoRegime(NoRegime::Irregular { .. }));
    let is_rising = matches!(judgement.trend, Some(Trend::Rising { .. }));
    if !follows_no_law || !is_rising {
        return false;
    }
    // A power describes neither a superlinear end nor a straight line whose last point falls short.
    if judgement.is_superlinear || ShapeContest::new(sample).breaks_off() {
        return false;
    }

    fit::fit_means(&POWER, &sample.points, sample.pure).is_ok_and(|fit| follows_power(&fit, &sample.points))
}
