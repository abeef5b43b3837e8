//! Laws fitted to the speedups of a curve, and the verdict on them.

use crate::experiment::result::{Curve, PointResult};
use crate::scaling::saturation::SATURATION;
use crate::scaling::trend::{Trend, trend};
use crate::scaling::{Fit, Interval, NoRegime, Point, Verdict, fit, law, verdict};

/// Laws for work of fixed size, and for work that grows with the team.
const FIXED: &[&str] = &["amdahl", "usl"];
const SCALED: &[&str] = &["gustafson"];

/// Relative uncertainty assumed for a speedup from a single run.
const SINGLE_RUN: f64 = 0.07;
/// How far a law may miss a point beyond its noise, as a fraction of the highest speedup.
const MISFIT: f64 = 0.05;

/// Fits of a curve and their verdict. All points have equal weights; `fit` weights by replications.
pub struct Fits {
    /// Fit of each law that could be fitted.
    pub fits: Vec<Fit>,
    /// Verdict. It names the USL only after a measured decline, and saturation only after a measured plateau.
    pub verdict: Verdict,
    /// Largest team size of the curve.
    pub largest: u32,
}

impl Fits {
    /// Fits the speedups of a curve; `scaled` if the work grows with the team.
    pub fn new(curve: &Curve<'_>, scaled: bool) -> Fits {
        CurveVerdict::new(curve, scaled).fits
    }
}

/// The measured shape of a curve, and the law that describes it.
pub(crate) struct CurveVerdict {
    pub(crate) fits: Fits,
    /// None if there are too few team sizes, or no team is clearly faster than the smallest.
    pub(crate) trend: Option<Trend>,
    /// The fit of the verdict, if it passes near every point.
    pub(crate) law: Option<Fit>,
    /// True if messages or lost claims still grow at the largest team, so that a decline may lie ahead.
    pub(crate) overhead_grows: bool,
    /// The work-span bound, if the largest team has reached it.
    pub(crate) reached_bound: Option<f64>,
}

impl CurveVerdict {
    /// Returns the limit of the speedup under Amdahl's law, once the curve has covered half of the way to it. Before
    /// that, the data hardly determine it.
    pub(crate) fn amdahl_limit(&self) -> Option<f64> {
        let fit = self.law.as_ref().filter(|fit| fit.law.name == "amdahl")?;
        fit.limit().filter(|limit| 2.0 * fit.throughput(f64::from(self.fits.largest)) >= *limit)
    }

    pub(crate) fn new(curve: &Curve<'_>, scaled: bool) -> CurveVerdict {
        let rows: Vec<&PointResult> = curve.rows.iter().copied().filter(|row| speedup(row).is_some()).collect();
        let known: Vec<(f64, Interval)> = rows.iter().filter_map(|row| speedup(row)).collect();
        let (points, half_widths): (Vec<Point>, Vec<f64>) =
            known.iter().map(|(n, speedup)| (Point::new(*n, speedup.estimate), speedup.half_width)).unzip();
        let mut fits: Vec<Fit> =
            if scaled { SCALED } else { FIXED }.iter().filter_map(|name| fit::fit(law(name)?, &points).ok()).collect();
        let trend = trend(&known);
        let has_peak = matches!(trend, Trend::Peak { .. });
        let candidates: Vec<Fit> = fits.iter().filter(|fit| (fit.law.name == "usl") == has_peak).cloned().collect();
        let mut verdict = verdict::judge_known(&points, &half_widths, &candidates);
        let has_shape = !matches!(
            verdict,
            Verdict::NoRegime(
                NoRegime::TooFewSizes { .. }
                    | NoRegime::Flat { .. }
                    | NoRegime::Falling { .. }
                    | NoRegime::Scatter { .. }
            )
        );
        let top = points.iter().map(|point| point.x).fold(0.0, f64::max);
        if has_shape && matches!(trend, Trend::Plateau { .. }) {
            fits.extend(fit::fit(&SATURATION, &points));
            verdict = Verdict::Regime { law: SATURATION.name };
        }
        let is_close = |fit: &&Fit| {
            known.iter().all(|(n, x)| (fit.throughput(*n) - x.estimate).abs() <= x.half_width.max(MISFIT * top))
        };
        let law = fits.iter().find(|fit| verdict == Verdict::Regime { law: fit.law.name }).filter(is_close).cloned();
        let last = rows.last().filter(|row| row.over_one_agent && row.laws.work_span < f64::from(row.agents));
        CurveVerdict {
            fits: Fits { fits, verdict, largest: rows.last().map_or(0, |row| row.agents) },
            trend: has_shape.then_some(trend),
            law,
            overhead_grows: !scaled && overhead_grows(&rows),
            reached_bound: last.map(|row| row.laws.work_span).filter(|bound| (top / bound - 1.0).abs() <= MISFIT),
        }
    }
}

fn speedup(row: &PointResult) -> Option<(f64, Interval)> {
    let Interval { estimate, half_width } = row.speedup.filter(|speedup| speedup.estimate.is_finite())?;
    let half_width = if half_width.is_finite() { half_width } else { SINGLE_RUN * estimate };
    Some((f64::from(row.agents), Interval { estimate, half_width }))
}

/// True if an overhead grows at least half as fast as the team between the two largest sizes.
fn overhead_grows(rows: &[&PointResult]) -> bool {
    let [.., before, last] = rows else { return false };
    let growth = f64::midpoint(1.0, f64::from(last.agents) / f64::from(before.agents));
    ["deliveries", "lost_claims", "conflicts", "failed_calls"].iter().any(|name| {
        before.metric(name).zip(last.metric(name)).is_some_and(|(before, last)| last.mean > growth * before.mean)
    })
}
