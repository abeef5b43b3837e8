//! The verdict of `brooks fit` on one curve, in words.

use std::fmt::Write as _;

use crate::experiment::summary::law_test::HOLDS_WITHIN;
use crate::problem::Note;
use crate::report::laws::fit_overview::CurveView;
use crate::report::laws::fit_parameters::{estimate_with_interval, serial_share_with_interval};
use crate::report::laws::fit_predict::TimeShares;
use crate::report::laws::fit_words::{confidence_for_text, plain};
use crate::report::render::number;
use crate::scaling::curve_features::{Linearity, MeasuredPlateau, PeakEvidence, UnconfirmedFall};
use crate::scaling::shapes::closeness::{FAR_MISS, Miss};
use crate::scaling::study::Fitted;
use crate::scaling::{Fit, LAWS, NoRegime, Point, Study, Verdict, amdahl};

/// A speedup can be relative to the fitted or to the measured throughput at size 1. If the two speedups differ by at
/// least this share, the text gives both.
const BASELINE_GAP: f64 = 0.02;
/// This is subtracted before a size is rounded up, so that a rounding error cannot raise a whole size to the next one.
const ROUNDING_SLACK: f64 = 1e-6;
/// A smaller share of the time is not mentioned.
const MIN_TIME_SHARE: f64 = 0.005;
/// A smaller serial share of a job is a rounding error.
const MIN_SERIAL_SHARE: f64 = 1e-6;
/// Up to this many superlinear sizes are listed. More are given as a range.
const MAX_LISTED_SIZES: usize = 3;

/// Words the verdicts on the curves of one table.
pub(super) struct VerdictWords<'a> {
    /// The name of the column of team sizes.
    pub(super) x: &'a str,
}

impl VerdictWords<'_> {
    /// Returns the verdict on a curve in several lines. The first line starts with the curve's label, if it has one,
    /// and the warnings follow the opening statement.
    pub(super) fn verdict(&self, curve: &CurveView<'_>) -> String {
        let study = curve.study;
        let warnings: Vec<String> =
            curve.warnings(self.x).iter().map(|text| Note::warning("fit", text).line()).collect();

        let mut lines = Vec::new();
        if let Some(why_withheld) = curve.withheld() {
            lines.push(why_withheld.to_owned());
            lines.extend(warnings);
        } else if let Some(fitted) = study.follows() {
            let is_doubted = !warnings.is_empty();
            let law = self.law_in_words(study, fitted);
            match self.superlinear_in_words(study) {
                Some(superlinear) => lines.extend([superlinear, format!("the curve otherwise {law}")]),
                None => lines.push(law),
            }
            lines.extend(warnings);
            lines.extend(own_serial_share(curve, fitted));
            lines.push(self.where_time_goes(study, fitted));
            lines.push(confidence_for_text(study, fitted, is_doubted));
            lines.extend(self.remarks(study));
        } else {
            lines.push(self.shape_in_words(curve));
            lines.extend(warnings);
            lines.extend(self.fastest_size_in_words(curve));
            lines.extend(self.largest_miss_in_words(study));
            lines.extend(self.remarks(study));
        }
        labelled(curve.label, &lines.join("\n"))
    }

    /// Names the fastest measured size, if it is notably faster than the smallest size.
    fn fastest_size_in_words(&self, curve: &CurveView<'_>) -> Option<String> {
        if !curve.study.has_notable_gain() {
            return None;
        }

        let fastest = curve.agents(curve.study.fastest_point().n) as u64;
        let (size, baseline) = if curve.omits_lead() {
            (format!("{} agents", number::count(fastest)), "one agent")
        } else {
            (self.size_in_words(fastest), "the smallest size")
        };
        Some(format!("fastest measured: {size}, {} times as fast as {baseline}", number::significant(curve.gain())))
    }

    /// Describes the shape of a curve that follows no law.
    pub(super) fn shape_in_words(&self, curve: &CurveView<'_>) -> String {
        let study = curve.study;
        let peak = self.peak_in_words(curve);
        if let Some(superlinear) = self.superlinear_in_words(study) {
            return match peak {
                Some(peak) => format!("{superlinear}\nthe curve {peak}"),
                None => superlinear,
            };
        }
        if let Some(peak) = peak {
            return format!("{peak}; {}", study.verdict);
        }

        // A curve "breaks off" if it is straight except for its largest size, which falls clearly short of the line.
        if let [.., before, last] = &study.sample.points[..]
            && study.breaks_off()
        {
            return format!(
                "rises almost in proportion up to {} and breaks off at {}; measure larger sizes to tell a ceiling from a peak",
                self.size_in_words(before.n as u64),
                plain(last.n)
            );
        }
        if let Some(miss) = miss_of_close_usl(study) {
            return format!(
                "follows no law: Gunther's law (USL) is within a factor of {} of the measurements, but is named only for a \
                 curve that clearly peaks; --law usl gives its parameters",
                number::significant(miss.factor)
            );
        }
        study.verdict.to_string()
    }

    /// Describes the measured peak or plateau of a curve that clearly rises and then falls.
    fn peak_in_words(&self, curve: &CurveView<'_>) -> Option<String> {
        let peak_size = curve.study.measured_peak()?;
        Some(match curve.study.plateau() {
            Some(MeasuredPlateau { from, to }) => {
                format!("peaks on a plateau from {} to {} and then falls", self.size_in_words(from as u64), plain(to))
            }
            None => format!("rises to a peak at {} and then falls", self.size_in_words(peak_size as u64)),
        })
    }

    /// Says where the best law is furthest from the data, if the curve is irregular and the law is far off.
    fn largest_miss_in_words(&self, study: &Study) -> Option<String> {
        if !matches!(study.verdict, Verdict::NoRegime(NoRegime::Irregular { .. })) || miss_of_close_usl(study).is_some()
        {
            return None;
        }
        let fit = &study.best()?.fit;
        let miss = Miss::largest(fit, &study.sample.points).filter(|miss| miss.factor > FAR_MISS)?;
        if !miss.factor.is_finite() {
            return None;
        }
        let factor = number::significant(miss.factor);

        Some(format!(
            "the best fit ({}) is off by a factor of {factor} at {} = {}",
            fit.law.name,
            self.x,
            plain(miss.n)
        ))
    }

    /// Describes the sizes that are superlinear beyond the noise, if there are any.
    fn superlinear_in_words(&self, study: &Study) -> Option<String> {
        let sizes = study.superlinear();
        let points = &study.sample.points;
        let superlinear_points = points.iter().filter(|point| sizes.contains(&point.n));
        let smallest = points.first()?;
        let throughput_per_agent = |point: &Point| point.x / point.n;
        let most_efficient =
            superlinear_points.max_by(|a, b| throughput_per_agent(a).total_cmp(&throughput_per_agent(b)))?;

        let size_list = match sizes[..] {
            [from, .., to] if sizes.len() > MAX_LISTED_SIZES => format!("{} to {}", plain(from), plain(to)),
            _ => sizes.iter().map(|&n| plain(n)).collect::<Vec<_>>().join(", "),
        };
        Some(format!(
            "superlinear at {} = {size_list}: the speedup exceeds the increase in size ({} for {} times the size), which no law \
             explains; suspect a cache or a slow baseline",
            self.x,
            number::precise_speedup(most_efficient.x / smallest.x),
            plain(most_efficient.n / smallest.n)
        ))
    }

    /// Describes the law that a curve follows, with its parameters.
    fn law_in_words(&self, study: &Study, fitted: &Fitted) -> String {
        let fit = &fitted.fit;
        match fit.law.name {
            "usl" => self.usl_in_words(study, fitted),
            "saturation" => self.saturation_in_words(study, fitted),
            "amdahl" => self.amdahl_in_words(study, fitted),
            "gustafson" => format!(
                "follows Gustafson's law, with a fitted serial share of {}; each added unit contributes {} as much as the first",
                serial_share_with_interval(fitted),
                number::percent(1.0 - estimate_of(fit, "s")),
            ),
            "power" => format!(
                "follows a power law: the exponent is {}, so each doubling of the size multiplies the throughput by {}",
                estimate_with_interval(fitted, "exponent"),
                number::significant(fit.speedup(2.0)),
            ),
            "linear" if study.linearity() == Linearity::Sublinear => {
                "rises less than linearly, but the measurements are too few or too noisy to single out a law".to_owned()
            }
            "linear" if study.linearity() == Linearity::AlmostLinear => {
                "scales almost linearly within the range of the data".to_owned()
            }
            "linear" => {
                "scales linearly within the range of the data: doubling the size doubles the throughput".to_owned()
            }
            other => format!("follows {other}"),
        }
    }

    fn usl_in_words(&self, study: &Study, fitted: &Fitted) -> String {
        let fit = &fitted.fit;
        let parameters = format!(
            "contention {}, coherency {}",
            estimate_with_interval(fitted, "sigma"),
            estimate_with_interval(fitted, "kappa")
        );
        let Some(peak) = fit.peak() else {
            let limit = limit_in_words(study, fit);
            return format!("follows Gunther's law (USL) without a peak: the speedup is at most {limit}; {parameters}");
        };

        let peak_speedup = speedup_in_words(study, fit, peak.throughput / fit.lambda());
        let interval = study.peak.map_or(String::new(), |interval| {
            let high = if interval.high.is_finite() {
                number::significant(interval.high)
            } else {
                "no peak at all".to_owned()
            };
            format!(" (95 % interval: {} to {high})", number::significant(interval.low))
        });
        let size = self.size_in_words(peak.agents);
        let caveat = match PeakEvidence::at(study, peak.n) {
            PeakEvidence::Measured => "",
            PeakEvidence::Extrapolated => " by extrapolation beyond the data",
            PeakEvidence::Unconfirmed => " on the fitted curve only, as the data show no significant decline",
        };
        format!(
            "follows Gunther's law (USL): fastest at {size}{interval}{caveat}, with a speedup of {peak_speedup}; {parameters}"
        )
    }

    fn saturation_in_words(&self, study: &Study, fitted: &Fitted) -> String {
        let ceiling = limit_in_words(study, &fitted.fit);
        // The study adds saturation to the usual laws if the data may call for it. Without such an addition, only a
        // measured plateau confirms that the curve saturates.
        let is_confirmed = has_additional_laws(study) || study.levels_off();
        if !is_confirmed {
            return format!(
                "may saturate, but the data show no plateau: the fitted ceiling is a speedup of {ceiling}; below it, the fitted serial share is {}",
                serial_share_with_interval(fitted),
            );
        }

        let knee = estimate_of(&fitted.fit, "knee");
        let second_size = study.sample.points.get(1).map_or(0.0, |point| point.n);
        // If at most the first size lies below the knee, every knee up to the second size fits equally well.
        let is_knee_undetermined = second_size > knee;
        if is_knee_undetermined {
            return format!(
                "saturates: the speedup levels off at {ceiling} by {}; too few smaller sizes to determine the knee or p",
                self.size_in_words(second_size as u64),
            );
        }
        // The speedup at size 1 is always 1, so the smallest size at which it can level off is 2.
        let knee_size = knee.round().max(2.0) as u64;
        format!(
            "saturates: the speedup levels off at {ceiling} from about {}; below that, the fitted serial share is {}",
            self.size_in_words(knee_size),
            serial_share_with_interval(fitted),
        )
    }

    fn amdahl_in_words(&self, study: &Study, fitted: &Fitted) -> String {
        let fit = &fitted.fit;
        let Some(max_speedup) = speedup_limit(fit) else {
            return "scales linearly within the range of the data (the fitted serial share is 0)".to_owned();
        };

        let share = serial_share_with_interval(fitted);
        let ceiling = limit_in_words(study, fit);
        let law =
            format!("follows Amdahl's law, with a fitted serial share of {share}; the speedup is at most {ceiling}");
        if study.is_far_below_limit(fit) {
            return format!("{law}, by extrapolation far beyond the data");
        }
        // If the limit is at most 2, one agent already reaches half of it, so the halfway size is not worth naming.
        if max_speedup <= 2.0 {
            return law;
        }

        let halfway = match amdahl::agents_for(max_speedup / 2.0, estimate_of(fit, "p")) {
            Some(exact_size) => {
                let whole_size = (exact_size - ROUNDING_SLACK).ceil() as u64;
                self.size_in_words(whole_size)
            }
            None => number::NONE.to_owned(),
        };
        format!("{law}, and half of that is reached at {halfway}")
    }

    /// Reports the use of time of the largest measured team.
    fn where_time_goes(&self, study: &Study, fitted: &Fitted) -> String {
        let largest = study.sample.points.iter().map(|point| point.n).fold(1.0, f64::max);
        let law = fitted.fit.law.name;
        // A power law has no mechanism that explains the lost time, and the linear law predicts no loss at all.
        let cannot_explain_loss = law == "power" || (law == "linear" && study.linearity() != Linearity::Linear);
        if cannot_explain_loss {
            let measured = number::percent(study.final_efficiency());
            return format!("at {} = {}: the measured efficiency is {measured}", self.x, plain(largest));
        }

        let shares = TimeShares::of(&fitted.fit, largest);
        let mut text =
            format!("at {} = {}: {} of the time is work", self.x, plain(largest), number::percent(shares.work));
        // A curve cannot tell serial work from other losses that grow with the size.
        let waiting = match law {
            "saturation" => "waiting for a bottleneck",
            "usl" => "contention",
            _ => "is lost",
        };
        for (share, activity) in [(shares.contention, waiting), (shares.coherency, "coherency (keeping in sync)")] {
            if share >= MIN_TIME_SHARE {
                let _ = write!(text, ", {} {activity}", number::percent(share));
            }
        }
        text
    }

    /// Formats a team size: `97 threads`, or `load = 97` if the column name is not a plural.
    pub(super) fn size_in_words(&self, n: u64) -> String {
        let n = number::count(n);
        // A short name such as `ns` is taken to be an abbreviation.
        let is_plural = self.x.len() > 2 && self.x.ends_with('s');
        if is_plural { format!("{n} {}", self.x) } else { format!("{} = {n}", self.x) }
    }

    /// Returns lines on an unconfirmed fall or peak, and on the laws that could not be fitted.
    fn remarks(&self, study: &Study) -> Vec<String> {
        let usl_peak = study.unconfirmed_usl().and_then(Fit::peak).map(|peak| self.size_in_words(peak.agents));

        let mut lines = Vec::new();
        if let Some(UnconfirmedFall { fastest_size, loss }) = study.unconfirmed_fall() {
            let size = self.size_in_words(fastest_size as u64);
            let loss = number::percent(loss);
            lines.push(format!(
                "the largest size is {loss} below {size}, which may be noise; repeat the measurements to tell"
            ));
            if let Some(size) = usl_peak {
                lines.push(format!("Gunther's law (USL) fits more closely, and would peak at {size}"));
            }
        } else if let Some(size) = usl_peak {
            let text = format!(
                "Gunther's law (USL) would peak at {size}, but the data show no decline; \
                 measure larger sizes to tell"
            );
            lines.push(text);
        }
        lines.extend(study.left_out.iter().map(|error| format!("left out: {error}")));
        lines
    }
}

/// Sets the serial share of the job itself beside the fitted one, if the table states it.
fn own_serial_share(curve: &CurveView<'_>, fitted: &Fitted) -> Option<String> {
    let share = curve.context?.serial_share?;
    let has_fitted_share = matches!(fitted.fit.law.name, "amdahl" | "saturation");
    let own = if share < MIN_SERIAL_SHARE { "none".to_owned() } else { number::percent_of(share) };
    has_fitted_share.then(|| format!("the fitted share includes every loss; {own} of the job itself is serial"))
}

/// Returns the largest miss of the USL, if the verdict finds no law near a curve without a peak although the USL is.
fn miss_of_close_usl(study: &Study) -> Option<Miss> {
    if !matches!(study.verdict, Verdict::NoRegime(NoRegime::Irregular { .. })) || study.measured_peak().is_some() {
        return None;
    }
    // Without an `AICc`, there are so few points that the law fits them trivially.
    let usl = study.law("usl").filter(|usl| usl.fit.aicc.is_some())?;
    Miss::largest(&usl.fit, &study.sample.points).filter(|miss| miss.factor <= 1.0 + HOLDS_WITHIN)
}

/// Returns true if more laws were fitted than the usual `LAWS`. The study adds saturation and the power law where
/// they may apply.
pub(super) fn has_additional_laws(study: &Study) -> bool {
    study.laws.len() > LAWS.len()
}

/// Returns the estimate of a parameter, or 0 if the law has no such parameter.
fn estimate_of(fit: &Fit, name: &str) -> f64 {
    fit.estimate(name).map_or(0.0, |estimate| estimate.value)
}

/// Returns the highest speedup that a law allows over its value at size 1, if there is a limit.
fn speedup_limit(fit: &Fit) -> Option<f64> {
    // `lambda` is the factor that turns the law's speedups into throughputs.
    let highest_speedup = fit.limit()? / fit.lambda();
    Some(highest_speedup / fit.speedup(1.0))
}

/// Formats the highest speedup that a law allows.
fn limit_in_words(study: &Study, fit: &Fit) -> String {
    let Some(limit) = speedup_limit(fit) else { return number::NONE.to_owned() };
    match corrected_limit(study, fit) {
        Some(corrected) => number::precise_speedup(corrected),
        None => speedup_in_words(study, fit, limit),
    }
}

/// Formats a speedup of a law. The law's speedups are relative to its fitted value at size 1, and the table's speedups
/// to the measured value. If the two differ, the text gives both.
fn speedup_in_words(study: &Study, fit: &Fit, speedup: f64) -> String {
    let over_fitted = number::precise_speedup(speedup);
    let measured = speedup * fit.throughput(1.0) / study.one;
    if (measured / speedup - 1.0).abs() < BASELINE_GAP {
        return over_fitted;
    }
    format!(
        "{over_fitted} over the fitted value at 1 ({} over the value in the data)",
        number::precise_speedup(measured)
    )
}

/// Returns a replacement for the limit of `fit`, if a measurement already exceeds that limit. The replacement is the
/// higher of the law's limit and the highest measurement, as a speedup over the measured value at size 1.
fn corrected_limit(study: &Study, fit: &Fit) -> Option<f64> {
    let top_throughput = study.sample.points.iter().map(|point| point.x).fold(0.0, f64::max);
    let fitted_limit = fit.limit()?;
    let is_below_measured_throughput = fitted_limit < top_throughput;
    let is_below_measured_speedup = fitted_limit / fit.throughput(1.0) < top_throughput / study.one;
    if !is_below_measured_throughput && !is_below_measured_speedup {
        return None;
    }
    study.limit().map(|limit| limit / study.one)
}

/// Prefixes a name with the label of its curve, if the curve has one.
pub(super) fn labelled(label: &str, name: &str) -> String {
    if label.is_empty() { name.to_owned() } else { format!("{label}: {name}") }
}
