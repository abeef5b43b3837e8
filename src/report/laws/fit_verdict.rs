//! The answer of `brooks fit` on one curve: the size to use, and the shape.

use crate::experiment::advice::AdviceGoal;
use crate::problem::{listed, one_line};
use crate::report::laws::fit_overview::CurveView;
use crate::report::laws::fit_predict::predict;
use crate::report::laws::fit_words::plain;
use crate::report::render::number;
use crate::report::wording::conditions::sentence;
use crate::report::wording::findings::laws::times;
use crate::scaling::curve_features::{Linearity, MeasuredPlateau, PeakEvidence};
use crate::scaling::law_evidence::ConfidenceLevel;
use crate::scaling::{Fit, LAWS, MeasurementKind, NoRegime, Point, Study, Verdict};

/// Up to this many superlinear or predicted sizes are listed.
const MAX_LISTED_SIZES: usize = 3;
/// The sizes to use are listed for up to this many curves. For more, their range is given.
const MAX_NAMED_CURVES: usize = 3;
/// The name of a column can end in one of these units, which then follows its value, as in "142 seconds".
const UNITS: [&str; 7] = ["ms", "milliseconds", "s", "secs", "seconds", "minutes", "hours"];

/// Words the verdicts on the curves of one table.
pub(super) struct VerdictWords<'a> {
    /// The name of the column of team sizes.
    pub(super) x: &'a str,
    /// The name of the column of measurements.
    pub(super) y: &'a str,
}

impl VerdictWords<'_> {
    /// Returns the lines of the answer. It starts with the predictions at a few `sizes`, because the user asked for those.
    pub(super) fn answer(&self, curve: &CurveView<'_>, sizes: &[f64]) -> Vec<String> {
        let mut lines = match curve.withheld() {
            Some(reason) => vec![sentence(reason)],
            None => self.size_to_use(curve).into_iter().chain([self.shape(curve)]).collect(),
        };
        lines.splice(..0, self.predictions(curve.study, sizes));
        lines[0] = labelled(curve.label, &lines[0]);
        lines
    }

    /// Returns "Predicted for 16 workers: 15.5 seconds."
    fn predictions(&self, study: &Study, sizes: &[f64]) -> Option<String> {
        let predicted = predict(study, sizes);
        if !(1..=MAX_LISTED_SIZES).contains(&predicted.len()) || predicted.iter().any(|each| !each.value.is_finite()) {
            return None;
        }
        let parts: Vec<String> = predicted
            .iter()
            .map(|each| format!("{}: {}", self.size(each.n), self.value(each.value, study.sample.kind)))
            .collect();
        let caveat = if predicted.iter().any(|each| each.is_extrapolated) { " That is beyond the data." } else { "" };
        Some(format!("Predicted for {}.{caveat}", parts.join("; for ")))
    }

    /// Returns "Use 8 workers: 223 seconds, 4.8 times as fast as one. It is the smallest size within 10 % of the fastest."
    fn size_to_use(&self, curve: &CurveView<'_>) -> Option<String> {
        let advised = curve.advised?;
        let study = curve.study;

        let mut figures = Vec::new();
        if study.sample.kind != MeasurementKind::Speedup {
            figures.push(self.value(study.sample.groups[advised.index].mean, study.sample.kind));
        }
        // The speedups of a superlinear curve rest on a doubtful baseline.
        if advised.index > 0 && study.superlinear().is_empty() {
            figures.push(self.gain(study, curve.advised_gain()?, curve.baseline_size()));
        }
        let figures = if figures.is_empty() { String::new() } else { format!(": {}", figures.join(", ")) };

        let reason = if advised.index + 1 == study.sample.points.len() {
            "It is the largest size measured".to_owned()
        } else {
            let noise = if advised.ignores_lucky_size { ", allowing for noise" } else { "" };
            format!("It is the {}{noise}", rule(std::slice::from_ref(curve)))
        };
        Some(format!("Use {}{figures}. {reason}.", self.size(advised.point.n)))
    }

    /// Returns "Use 8 workers for a and 16 for b. Each is the smallest size within 10 % of the fastest."
    pub(super) fn sizes_to_use(&self, curves: &[CurveView<'_>]) -> Option<String> {
        let sizes: Vec<(&str, f64)> =
            curves.iter().filter_map(|curve| Some((curve.name(), curve.advised?.point.n))).collect();
        let smallest = sizes.iter().map(|(_, size)| *size).reduce(f64::min)?;
        let largest = sizes.iter().map(|(_, size)| *size).reduce(f64::max)?;

        let advice = if smallest >= largest && sizes.len() == curves.len() {
            format!("{} on every curve", self.size(largest))
        } else if sizes.len() <= MAX_NAMED_CURVES {
            listed(
                &sizes
                    .iter()
                    .map(|(name, size)| format!("{} for {}", self.size(*size), one_line(name)))
                    .collect::<Vec<_>>(),
            )
        } else if smallest >= largest {
            format!("{} where the table gives a size", self.size(largest))
        } else {
            format!("{}, depending on the curve", self.with_noun(&format!("{} to {}", plain(smallest), plain(largest))))
        };
        Some(format!("Use {advice}. Each is the {}.", rule(curves)))
    }

    /// Formats a measurement: `142 seconds`, or `req_s = 142` unless it is a time whose column is named after a unit.
    pub(super) fn value(&self, value: f64, kind: MeasurementKind) -> String {
        let value = number::significant(value);
        let is_time = matches!(kind, MeasurementKind::Time | MeasurementKind::Response) && !self.y.contains("per_");
        match self.y.rsplit('_').next().filter(|unit| is_time && UNITS.contains(unit)) {
            Some(unit) => format!("{value} {unit}"),
            None => format!("{} = {value}", one_line(self.y)),
        }
    }

    /// Like `size_in_words`, for a measured size, which need not be a whole number.
    pub(super) fn size(&self, n: f64) -> String {
        if n.fract() > 0.0 { self.with_noun(&plain(n)) } else { self.size_in_words(n as u64) }
    }

    /// Describes the shape of a curve, and names its law if it has one.
    pub(super) fn shape(&self, curve: &CurveView<'_>) -> String {
        let study = curve.study;
        let law = study.follows().map(|fitted| self.shape_of_law(curve, &fitted.fit));
        let Some(superlinear) = self.superlinear(study) else {
            return sentence(&law.unwrap_or_else(|| self.shape_without_law(study)));
        };
        match law.or_else(|| self.measured_peak(study)) {
            Some(rest) => format!("{superlinear} Apart from that, {rest}."),
            None => superlinear,
        }
    }

    fn shape_of_law(&self, curve: &CurveView<'_>, fit: &Fit) -> String {
        let study = curve.study;
        let confidence = curve.evidence().map(|evidence| evidence.level());
        let (subject, scales) = match confidence {
            Some(ConfidenceLevel::High) => ("the measurements", "scales"),
            Some(ConfidenceLevel::Medium) => ("the measurements probably", "probably scales"),
            _ => ("the measurements may", "may scale"),
        };

        match fit.law.name {
            "usl" => format!("{subject} follow Gunther's law (USL){}", self.gunther_shape(study, fit)),
            "saturation" => self.saturation_shape(study, fit, subject),
            "amdahl" if fit.limit().is_some() => format!("{subject} follow Amdahl's law: {}", shrinking_gains(study, fit)),
            "gustafson" => format!(
                "{subject} follow Gustafson's law: the speedup keeps growing, by {} each time the size grows by one",
                number::plain(1.0 - estimate_of(fit, "s")),
            ),
            "power" => format!(
                "{subject} follow a power law: doubling the size multiplies the throughput by {}",
                number::significant(fit.speedup(2.0)),
            ),
            "linear" | "amdahl" => match study.linearity() {
                Linearity::Linear => {
                    format!("the job {scales} linearly over the measured sizes: doubling the size doubles the throughput")
                }
                Linearity::AlmostLinear => format!("the job {scales} almost linearly over the measured sizes"),
                Linearity::Sublinear => {
                    "the speedup rises less than linearly, but the measurements are too few or too noisy to single out a law"
                        .to_owned()
                }
            },
            other => format!("{subject} follow {other}"),
        }
    }

    /// Returns the words after the name of Gunther's law, from their punctuation on.
    fn gunther_shape(&self, study: &Study, fit: &Fit) -> String {
        let Some(peak) = fit.peak() else { return format!(" without a peak: {}", shrinking_gains(study, fit)) };
        let size = self.size_in_words(peak.agents);
        match PeakEvidence::at(study, peak.n) {
            PeakEvidence::Measured if self.x == "agents" => format!(": beyond about {size}, a larger team is slower"),
            PeakEvidence::Measured => format!(": beyond about {size}, the speedup falls"),
            PeakEvidence::Extrapolated => format!(", which would peak at about {size}, beyond the measured sizes"),
            PeakEvidence::Unconfirmed => format!(", which peaks at about {size}, but they show no clear decline"),
        }
    }

    fn saturation_shape(&self, study: &Study, fit: &Fit, subject: &str) -> String {
        let ceiling = speedup_limit(study, fit).map_or(number::NONE.to_owned(), number::precise_speedup);
        // The study adds saturation to the usual laws if the data may call for it. Without such an addition, only a
        // measured plateau confirms that the curve saturates.
        if !has_additional_laws(study) && !study.levels_off() {
            return format!("the speedup may level off at {ceiling}, but the measurements show no plateau yet");
        }

        let start = self.start_of_plateau(study, fit);
        format!("{subject} reach a ceiling: the speedup levels off {start}")
    }

    /// Says where a fitted ceiling begins, as in "from about 8 workers".
    pub(super) fn start_of_plateau(&self, study: &Study, fit: &Fit) -> String {
        match undetermined_knee(study, fit) {
            Some(size) => format!("by {}", self.size_in_words(size as u64)),
            // The speedup at size 1 is always 1, so the smallest size at which it can level off is 2.
            None => format!("from about {}", self.size_in_words(estimate_of(fit, "knee").round().max(2.0) as u64)),
        }
    }

    fn shape_without_law(&self, study: &Study) -> String {
        if let Some(peak) = self.measured_peak(study) {
            let is_undecided = matches!(study.verdict, Verdict::NoRegime(NoRegime::Undecided { .. }));
            let verdict = if is_undecided { "are too few to single out a law" } else { "follow no law" };
            return format!("the measurements {verdict}: {peak}");
        }
        if let [.., before, last] = &study.sample.points[..]
            && study.breaks_off()
        {
            return format!(
                "the speedup rises almost in proportion up to {} and breaks off at {}. Measure larger sizes to tell a \
                 ceiling from a peak",
                self.size_in_words(before.n as u64),
                plain(last.n)
            );
        }

        let Verdict::NoRegime(reason) = &study.verdict else { return study.verdict.to_string() };
        match *reason {
            NoRegime::TooFewSizes { sizes } | NoRegime::Undecided { sizes } => {
                format!("the measurements cover too few sizes to single out a law: only {sizes}. Measure five or more")
            }
            NoRegime::Flat { .. } => {
                "the measurements show no scaling: the curve is flat, and no size is clearly faster than the smallest"
                    .to_owned()
            }
            NoRegime::Falling { gain } => format!(
                "the measurements show no scaling: the curve is falling, and the largest size takes {} the smallest",
                longer_than(gain)
            ),
            NoRegime::Dip { n, gain } => format!(
                "the measurements follow no law: size {} takes {} the smallest, where every law would gain",
                plain(n),
                longer_than(gain)
            ),
            NoRegime::Irregular { .. } if study.sample.is_repeated() => {
                "the measurements follow no law, although the sizes differ by more than their noise".to_owned()
            }
            // Single runs say nothing about the noise.
            NoRegime::Irregular { .. } => {
                "the measurements follow no law. Each size has only one run, so repeat them to rule out noise"
                    .to_owned()
            }
            NoRegime::Scatter { .. } => {
                "the measurements show no scaling: they scatter, and no law fits better than a constant".to_owned()
            }
        }
    }

    /// Describes the measured peak or plateau of a curve that clearly rises and then falls.
    fn measured_peak(&self, study: &Study) -> Option<String> {
        let peak_size = study.measured_peak()?;
        let top = match study.plateau() {
            Some(MeasuredPlateau { from, to }) => {
                format!("plateau from {} to {}", self.size_in_words(from as u64), plain(to))
            }
            None => format!("peak at {}", self.size_in_words(peak_size as u64)),
        };
        Some(format!("the speedup rises to a {top} and then falls"))
    }

    /// Describes the sizes that are superlinear beyond the noise, if there are any.
    fn superlinear(&self, study: &Study) -> Option<String> {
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
            "The measurements are superlinear at {}: {} times the size is {} times as fast. No law explains that, so \
             suspect a cache or a slow baseline.",
            self.with_noun(&size_list),
            plain(most_efficient.n / smallest.n),
            number::significant(most_efficient.x / smallest.x),
        ))
    }

    /// Returns `4.3 times as fast as one`.
    fn gain(&self, study: &Study, factor: f64, baseline_size: f64) -> String {
        let baseline = match baseline_size as u64 {
            1 if self.is_plural() => "one".to_owned(),
            size => self.size_in_words(size),
        };
        // If the work grows with the size, a larger size does more, but finishes no sooner.
        let relation = if study.sample.kind == MeasurementKind::Response { "the throughput of" } else { "as fast as" };
        format!("{} times {relation} {baseline}", times(factor, factor).trim_end_matches('x'))
    }

    /// Formats a team size: `97 threads`, or `load = 97` if the column name is not a plural.
    pub(super) fn size_in_words(&self, n: u64) -> String {
        if n == 1 && self.is_plural() { "size 1".to_owned() } else { self.with_noun(&number::count(n)) }
    }

    /// Adds the name of the column to some `sizes`, such as `10 to 11`.
    pub(super) fn with_noun(&self, sizes: &str) -> String {
        let noun = one_line(self.x);
        if self.is_plural() { format!("{sizes} {noun}") } else { format!("{noun} = {sizes}") }
    }

    fn is_plural(&self) -> bool {
        // A short name such as `ns` is taken to be an abbreviation.
        self.x.len() > 2 && self.x.ends_with('s')
    }
}

/// Returns "smallest size within 10 % of the fastest".
fn rule(curves: &[CurveView<'_>]) -> String {
    // If the work grows with the size, a larger size does more, but finishes no sooner.
    let is_growing = curves.iter().any(|curve| curve.study.sample.kind == MeasurementKind::Response);
    let best = if is_growing { "highest throughput" } else { "fastest" };
    let has_failures = curves.iter().any(|curve| curve.context.is_some_and(|context| !context.failures.is_empty()));
    let scope = if has_failures { " without many failures" } else { "" };
    format!("smallest size within {} of the {best}{scope}", number::percent_of(AdviceGoal::default().time_tolerance))
}

fn shrinking_gains(study: &Study, fit: &Fit) -> String {
    let Some(limit) = speedup_limit(study, fit) else { return "the speedup keeps growing".to_owned() };
    if study.is_far_below_limit(fit) {
        return "the speedup is still close to linear, and far from any limit".to_owned();
    }
    format!("the gains shrink, and the speedup is at most {}", number::precise_speedup(limit))
}

/// Expresses a loss of throughput as time: half the throughput takes `100 % longer than`.
fn longer_than(gain: f64) -> String {
    format!("{} longer than", number::percent(1.0 / (1.0 + gain) - 1.0))
}

/// Returns the highest speedup that a law allows, on the scale of the table. It is never below a measurement.
fn speedup_limit(study: &Study, fit: &Fit) -> Option<f64> {
    Some(fit.limit()?.max(study.fastest_point().x) / study.one)
}

/// Returns the second size if only the first lies below the knee. Every knee between them then fits equally well.
pub(super) fn undetermined_knee(study: &Study, fit: &Fit) -> Option<f64> {
    let second_size = study.sample.points.get(1)?.n;
    (second_size > estimate_of(fit, "knee")).then_some(second_size)
}

/// Returns true if more laws were fitted than the usual `LAWS`. The study adds saturation and the power law where
/// they may apply.
pub(super) fn has_additional_laws(study: &Study) -> bool {
    study.laws.len() > LAWS.len()
}

/// Returns the estimate of a parameter, or 0 if the law has no such parameter.
pub(super) fn estimate_of(fit: &Fit, name: &str) -> f64 {
    fit.estimate(name).map_or(0.0, |estimate| estimate.value)
}

/// Prefixes a name with the label of its curve, if the curve has one.
pub(super) fn labelled(label: &str, name: &str) -> String {
    if label.is_empty() { name.to_owned() } else { format!("{label}: {name}") }
}
