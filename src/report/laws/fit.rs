//! Report of `brooks fit`: verdict, confidence, parameters and points.
//!
//! A [`Study`] holds the measurements of one curve and every scaling law that was fitted to them. Each law is a
//! `Fitted`: a [`Fit`] with its confidence intervals. As in the literature, a point's `n` is the team size and its
//! `x` is the throughput, and `study.one` is the throughput at size 1. In contrast, [`FitReport::x`] names the column
//! of team sizes, after the option `--x`. USL stands for Gunther's Universal Scalability Law.
//!
//! A study singles out some of its fits:
//!
//! - `Study::follows` is the law that the verdict names. A curve may follow no law.
//! - `Study::best` is that law, or else the law that fits best. Tables and plots use it.
//! - `Study::peaked` is the law whose peak is reported, if any.
//!
//! The verdict is *withheld* if the sizes cannot be compared, for example because most requests failed at some of them.
//! `CurveView::law` is the name of the law that the curve follows, unless the verdict is withheld.

use std::fmt::Write as _;

use serde_json::{Map, Value, json};

use crate::experiment::measured_curves::{FittedTable, MeasuredCurves, TableLayout, note_values};
use crate::problem::Note;
use crate::report::answer_page::AnswerPage;
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::json_number;
pub(crate) use crate::report::laws::fit_overview::warnings_of;
use crate::report::laws::fit_overview::{self, CurveView, Plateau};
use crate::report::laws::fit_predict::{self, TimeShares, number_cell};
use crate::report::laws::fit_words::{
    Fall, confidence_for_json, confidence_for_text, methods, plain, unconfirmed_fall,
};
use crate::report::render::table::{Cell, Column, Table, Tint};
use crate::report::render::{number, terminal_plot};
use crate::scaling::confidence::{Confidence, IntervalMethod};
use crate::scaling::shapes::closeness::{FAR_MISS, Miss};
use crate::scaling::study::Fitted;
use crate::scaling::{FTest, Fit, LAWS, MeasurementKind, NoRegime, Point, Study, Verdict, amdahl, verdict};
use crate::table::measurements::CurveContext;

/// A limit of more than this many times the highest measurement is far beyond the data.
const FAR_LIMIT_FACTOR: f64 = 10.0;
/// A curve that follows the linear law is called linear if its largest size has at least this efficiency.
const LINEAR_EFFICIENCY: f64 = 0.95;
/// A curve that follows the linear law is called almost linear if its largest size has at least this efficiency.
const ALMOST_LINEAR_EFFICIENCY: f64 = 0.75;
/// The fastest size of a curve without a law is named only if it gains more than this over the smallest size.
const NOTABLE_GAIN: f64 = 1.25;
/// A speedup can be relative to the fitted or to the measured throughput at size 1. If the two speedups differ by at
/// least this share, the text gives both.
const BASELINE_GAP: f64 = 0.02;
/// This is subtracted before a size is rounded up, so that a rounding error cannot raise a whole size to the next one.
const ROUNDING_SLACK: f64 = 1e-6;
/// A smaller share of the time is not mentioned.
const MIN_TIME_SHARE: f64 = 0.005;
/// The number of lines on a screen that are available for the verdict and the table rows together.
const SCREEN_ROWS: usize = 15;
/// The lines that the table of predictions takes besides its rows, such as its header.
const PREDICTION_EXTRA_LINES: usize = 2;
/// The table of measurements is not thinned to fewer rows than this.
const FEWEST_ROWS: usize = 6;
/// The maximum number of curves on a screen.
const SCREEN_CURVES: usize = 8;
/// The maximum number of curves on a screen that also shows predictions.
const SCREEN_CURVES_WITH_PREDICTIONS: usize = 4;
/// A screen shows the parameters of every fitted law if there are at most this many laws.
const SCREEN_LAWS: usize = 2;
/// Up to this many superlinear sizes are listed. More are given as a range.
const MAX_LISTED_SIZES: usize = 3;

const NO_PREDICTION: &str = "no prediction for a curve that follows no law; measure more sizes, or name a law with --law to extrapolate it anyway";

/// How well the data support the peak of a fitted law.
#[derive(Clone, Copy)]
enum PeakEvidence {
    /// The peak lies beyond the largest measured size.
    Extrapolated,
    /// The measurements decline significantly.
    Measured,
    /// The peak lies within the measured sizes, but the measurements show no significant decline.
    Unconfirmed,
}

impl PeakEvidence {
    /// Judges a fitted peak at team size `n`.
    fn at(study: &Study, n: f64) -> PeakEvidence {
        if study.sample.points.iter().all(|point| point.n < n) {
            PeakEvidence::Extrapolated
        } else if study.declines() {
            PeakEvidence::Measured
        } else {
            PeakEvidence::Unconfirmed
        }
    }

    /// Returns the name in JSON.
    fn name(self) -> &'static str {
        match self {
            PeakEvidence::Extrapolated => "extrapolated",
            PeakEvidence::Measured => "measured",
            PeakEvidence::Unconfirmed => "unconfirmed",
        }
    }
}

/// The fitted curves of a table, and its column names.
pub struct FitReport {
    /// Column of team sizes.
    pub x: String,
    /// Column of measurements.
    pub y: String,
    /// Curves by label.
    pub curves: Vec<(String, Study)>,
    /// Team sizes to predict.
    pub predict: Vec<f64>,
}

impl FitReport {
    /// Returns text for a terminal, with character plots if `pictures`.
    pub fn to_text(&self, pictures: bool, color: bool) -> String {
        let plots = if pictures { Some(color) } else { None };
        let answer = FitAnswer { fit: self, layout: &TableLayout::default(), plots };
        answer.document(Detail::terminal(usize::MAX).verbose(true)).to_text(color, usize::MAX)
    }

    /// Returns Markdown.
    pub fn to_markdown(&self) -> String {
        FitAnswer { fit: self, layout: &TableLayout::default(), plots: None }.document(Detail::MARKDOWN).to_markdown()
    }

    /// Returns the page of all curves with their picture, an SVG.
    pub fn page(&self, title: &str, picture: Option<String>, footer: String) -> AnswerPage {
        let page = FitAnswer { fit: self, layout: &TableLayout::default(), plots: None }.page(title, picture);
        AnswerPage { footer, ..page.into_outline() }
    }

    /// Returns the points of all curves as CSV.
    pub fn to_csv(&self) -> String {
        FitAnswer { fit: self, layout: &TableLayout::default(), plots: None }.csv()
    }

    /// Returns JSON for programs: the figures of the only curve, or of each under `curves`.
    pub fn to_json(&self) -> Map<String, Value> {
        FitAnswer { fit: self, layout: &TableLayout::default(), plots: None }.to_json()
    }

    /// Returns the verdict on a curve in several lines. The first line starts with the curve's label, if it has one,
    /// and the warnings follow the opening statement.
    fn verdict(&self, curve: &CurveView<'_>) -> String {
        let study = curve.study;
        let warnings: Vec<String> = curve.warnings(&self.x).iter().map(|text| format!("warning: {text}")).collect();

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
        let gain = curve.gain();
        let size = self.size_in_words(curve.fastest_point().n as u64);
        let gain_text = number::significant(gain);
        (gain > NOTABLE_GAIN)
            .then(|| format!("fastest measured: {size}, {gain_text} times as fast as the smallest size"))
    }

    /// Describes the shape of a curve that follows no law.
    fn shape_in_words(&self, curve: &CurveView<'_>) -> String {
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
        study.verdict.to_string()
    }

    /// Describes the measured peak or plateau of a curve that clearly rises and then falls.
    fn peak_in_words(&self, curve: &CurveView<'_>) -> Option<String> {
        let peak_size = curve.peak()?;
        Some(match curve.plateau() {
            Some(Plateau { from, to }) => {
                format!("peaks on a plateau from {} to {} and then falls", self.size_in_words(from as u64), plain(to))
            }
            None => format!("rises to a peak at {} and then falls", self.size_in_words(peak_size as u64)),
        })
    }

    /// Says where the best law is furthest from the data, if the curve is irregular and the law is far off.
    fn largest_miss_in_words(&self, study: &Study) -> Option<String> {
        if !matches!(study.verdict, Verdict::NoRegime(NoRegime::Irregular { .. })) {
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
                "follows Gustafson's law: the serial fraction is s = {}; each added unit contributes {} as much as the first",
                estimate_with_interval(fitted, "s"),
                number::percent(1.0 - estimate_of(fit, "s")),
            ),
            "power" => format!(
                "follows a power law: the exponent is {}, so each doubling of the size multiplies the throughput by {}",
                estimate_with_interval(fitted, "exponent"),
                number::significant(fit.speedup(2.0)),
            ),
            "linear" if efficiency(study) < ALMOST_LINEAR_EFFICIENCY => {
                "rises less than linearly, but the measurements are too few or too noisy to single out a law".to_owned()
            }
            "linear" if efficiency(study) < LINEAR_EFFICIENCY => {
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
                "may saturate, but the data show no plateau: the fitted ceiling is a speedup of {ceiling}; below it, p = {}",
                estimate_with_interval(fitted, "p"),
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
            "saturates: the speedup levels off at {ceiling} from about {}; below that, Amdahl's law holds with p = {}",
            self.size_in_words(knee_size),
            estimate_with_interval(fitted, "p"),
        )
    }

    fn amdahl_in_words(&self, study: &Study, fitted: &Fitted) -> String {
        let fit = &fitted.fit;
        let Some(max_speedup) = speedup_limit(fit) else {
            return "scales linearly within the range of the data (Amdahl's law with p = 1)".to_owned();
        };

        let p = estimate_with_interval(fitted, "p");
        let ceiling = limit_in_words(study, fit);
        let law = format!("follows Amdahl's law: the parallel fraction is p = {p}; the speedup is at most {ceiling}");
        if study.sample.points.iter().all(|point| is_far_below_limit(point, fit)) {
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
        let cannot_explain_loss = law == "power" || (law == "linear" && efficiency(study) < LINEAR_EFFICIENCY);
        if cannot_explain_loss {
            let measured = number::percent(efficiency(study));
            return format!("at {} = {}: the measured efficiency is {measured}", self.x, plain(largest));
        }

        let shares = TimeShares::of(&fitted.fit, largest);
        let mut text =
            format!("at {} = {}: {} of the time is work", self.x, plain(largest), number::percent(shares.work));
        let waiting = if law == "saturation" { "waiting for a bottleneck" } else { "waiting for the serial part" };
        for (share, activity) in [(shares.contention, waiting), (shares.coherency, "coherency (keeping in sync)")] {
            if share >= MIN_TIME_SHARE {
                let _ = write!(text, ", {} {activity}", number::percent(share));
            }
        }
        text
    }

    /// Formats a team size: `97 threads`, or `load = 97` if the column name is not a plural.
    fn size_in_words(&self, n: u64) -> String {
        let n = number::count(n);
        // A short name such as `ns` is taken to be an abbreviation.
        let is_plural = self.x.len() > 2 && self.x.ends_with('s');
        if is_plural { format!("{n} {}", self.x) } else { format!("{} = {n}", self.x) }
    }

    /// Returns lines on an unconfirmed fall or peak, and on the laws that could not be fitted.
    fn remarks(&self, study: &Study) -> Vec<String> {
        let usl_peak = study.unconfirmed_usl().and_then(Fit::peak).map(|peak| self.size_in_words(peak.agents));

        let mut lines = Vec::new();
        if let Some(Fall { fastest_size, loss }) = unconfirmed_fall(study) {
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

    /// Builds a table with one row per team size.
    fn points_table(&self, study: &Study) -> Table {
        let best = study.best();
        let mut table = Table::new(vec![
            Column::number("agents", "n"),
            Column::number("measurements", "runs"),
            Column::number("measured", &self.y),
            Column::number("fitted", "fitted"),
            Column::number("residual", "residual"),
            Column::number("speedup", "speedup"),
            Column::number("efficiency", "efficiency"),
            Column::number("karp_flatt", "Karp-Flatt e"),
            Column::text("note", "note"),
        ]);

        let superlinear = study.superlinear();
        for (group, point) in study.sample.groups.iter().zip(&study.sample.points) {
            let fitted_throughput = best.map(|best| best.fit.throughput(point.n));
            let fitted_value = fitted_throughput.map(|throughput| study.sample.kind.convert(point.n, throughput));
            let serial_fraction = karp_flatt_at(study, point.n);
            let residual = fitted_value.filter(|&value| value > 0.0).map(|value| group.mean / value - 1.0);
            let speedup = point.x / study.one;
            table.push(vec![
                Cell::number(point.n, plain(point.n)),
                Cell::count(group.runs as u64),
                number_cell(group.mean),
                Cell::optional(fitted_value, number_cell),
                Cell::optional(residual, |residual| Cell::number(residual, signed_percent(residual))),
                Cell::speedup(Some(speedup)),
                Cell::number(speedup / point.n, number::percent(speedup / point.n)),
                Cell::optional(serial_fraction, number_cell),
                if superlinear.contains(&point.n) {
                    Cell::text("superlinear").tinted(Tint::Bad)
                } else {
                    Cell::default()
                },
            ]);
        }

        self.drop_unused_columns(&mut table, study);
        table
    }

    /// Removes the columns for repetitions and for notes from a table of points, unless they are needed. This leaves
    /// the same columns for all curves of a report, so that their rows can share one CSV.
    fn drop_unused_columns(&self, table: &mut Table, study: &Study) {
        let is_repeated = |study: &Study| study.sample.groups.iter().any(|group| group.runs > 1);
        // `study` may be the fit of all rows together, which is not among the curves.
        let has_repetitions = is_repeated(study) || self.curves.iter().any(|(_, other)| is_repeated(other));
        // To keep the output compatible, the column of notes stays for any point above linear scaling, even if it
        // is within the noise and so has no note. Several curves always keep the column, as any of them may need it.
        let has_point_above_linear = verdict::superlinear(&study.sample.points).next().is_some();
        let keeps_notes = has_point_above_linear || self.curves.len() > 1;

        table.retain(|column, _| match column.key.as_str() {
            "measurements" => has_repetitions,
            "note" => keeps_notes,
            _ => true,
        });
    }

    fn plot(&self, study: &Study, color: bool) -> String {
        let Some(fitted) = study.best() else { return String::new() };
        let points: Vec<(f64, f64)> = study.sample.points.iter().map(|point| (point.n, point.x / study.one)).collect();
        let curve = |n: f64| fitted.fit.throughput(n) / study.one;
        terminal_plot::fitted(&points, curve, ["speedup", &self.x, fitted.fit.law.name], color)
    }
}

/// Returns true if more laws were fitted than the usual `LAWS`. The study adds saturation and the power law where
/// they may apply.
pub(super) fn has_additional_laws(study: &Study) -> bool {
    study.laws.len() > LAWS.len()
}

/// Returns true if a measured throughput is far below the throughput that a law approaches.
fn is_far_below_limit(point: &Point, fit: &Fit) -> bool {
    fit.limit().is_some_and(|max_throughput| max_throughput > FAR_LIMIT_FACTOR * point.x)
}

/// Returns the serial fraction that the Karp-Flatt metric gives at a measured size, if it is defined there.
fn karp_flatt_at(study: &Study, size: f64) -> Option<f64> {
    let (_, serial_fraction) = study.karp_flatt().into_iter().find(|(n, _)| n.total_cmp(&size).is_eq())?;
    Some(serial_fraction)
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

/// Returns the measured efficiency of the largest size.
fn efficiency(study: &Study) -> f64 {
    study.sample.points.last().map_or(1.0, |last| last.x / study.one / last.n)
}

/// Formats a parameter, with enough digits to distinguish a fraction such as 0.999975 from 1.
fn format_parameter(value: f64) -> String {
    /// A value that is at most this far from 1 is formatted as usual, and so rounds to 1.
    const NEGLIGIBLE_GAP: f64 = 1e-7;
    /// The decimals to print if the gap to 1 is below a bound. The smallest bound comes first.
    const DECIMALS_BY_GAP: [(f64, usize); 4] = [(1e-6, 8), (1e-5, 7), (1e-4, 6), (1e-3, 5)];

    let gap_to_one = 1.0 - value;
    for (bound, decimals) in DECIMALS_BY_GAP {
        if gap_to_one > NEGLIGIBLE_GAP && gap_to_one < bound {
            return format!("{value:.decimals$}");
        }
    }
    number::significant(value)
}

/// Builds a table with one row per parameter. It has all laws if `shows_all_laws`, and otherwise only the laws that the
/// verdict mentions.
fn parameter_table(study: &Study, shows_all_laws: bool) -> Table {
    let mut table = Table::new(vec![
        Column::text("law", "law"),
        Column::text("parameter", "parameter"),
        Column::number("estimate", "estimate"),
        Column::number("se", "SE"),
        Column::text("ci95", "95 % interval"),
        Column::number("rss", "RSS"),
        Column::number("df", "df"),
        Column::number("aicc", "AICc"),
        Column::text("note", "note"),
    ]);

    let best_law = study.best().map(|best| best.fit.law.name);
    let peaked_law = study.peaked().map(|fit| fit.law.name);
    for fitted in &study.laws {
        let is_mentioned = [best_law, peaked_law].contains(&Some(fitted.fit.law.name));
        if shows_all_laws || is_mentioned {
            push_parameter_rows(&mut table, fitted);
        }
    }
    drop_empty_note_column(&mut table);
    table
}

/// Adds a row for each parameter of a law. Only the first row has the name of the law and the statistics of its fit.
fn push_parameter_rows(table: &mut Table, fitted: &Fitted) {
    let fit = &fitted.fit;
    for (index, estimate) in fit.estimates().iter().enumerate() {
        let interval = fitted.intervals.get(index).copied().flatten();
        let in_first_row = |cell: Cell| if index == 0 { cell } else { Cell::default() };
        let note = if estimate.at_bound {
            "at bound"
        } else if interval.is_some_and(|interval| interval.method == IntervalMethod::Profile) {
            "profile likelihood"
        } else {
            ""
        };
        table.push(vec![
            in_first_row(Cell::text(fit.law.name)),
            Cell::text(estimate.name),
            Cell::number(estimate.value, format_parameter(estimate.value)),
            Cell::optional(estimate.se, number_cell),
            Cell::text(interval.map_or(number::NONE.to_owned(), |interval| format_interval(&interval))),
            in_first_row(number_cell(fit.rss)),
            in_first_row(Cell::count(fit.df as u64)),
            in_first_row(Cell::ratio(fit.aicc)),
            Cell::text(note),
        ]);
    }
}

fn drop_empty_note_column(table: &mut Table) {
    table.retain(|column, cells| column.key != "note" || cells.iter().any(|cell| !cell.raw.is_empty()));
}

/// Formats the estimate of a parameter with its confidence interval, such as `0.95 [0.93, 0.97]`.
fn estimate_with_interval(fitted: &Fitted, name: &str) -> String {
    let estimates = fitted.fit.estimates();
    let Some(index) = estimates.iter().position(|estimate| estimate.name == name) else { return String::new() };
    let value = format_parameter(estimates[index].value);
    match fitted.intervals.get(index) {
        Some(Some(interval)) => format!("{value} {}", format_interval(interval)),
        _ => value,
    }
}

fn format_interval(interval: &Confidence) -> String {
    let high = if interval.high.is_finite() { format_parameter(interval.high) } else { "no end".to_owned() };
    format!("[{}, {high}]", format_parameter(interval.low))
}

fn signed_percent(value: f64) -> String {
    number::signed_percent(value, 1)
}

/// Returns the laws, the tests and the verdict of a curve as JSON. Programs rely on its keys.
fn study_json(curve: &CurveView<'_>, report: &FitReport) -> Map<String, Value> {
    let study = curve.study;
    let warnings = curve.warnings(&report.x);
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
    let reason = verdict_reason(curve, report, !warnings.is_empty());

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

/// Returns the reason for a curve's verdict in one line, for JSON. `is_doubted` is true if the curve has warnings.
fn verdict_reason(curve: &CurveView<'_>, report: &FitReport, is_doubted: bool) -> String {
    let study = curve.study;
    if let Some(why_withheld) = curve.withheld() {
        why_withheld.to_owned()
    } else if let Some(fitted) = study.follows() {
        confidence_for_json(study, fitted, is_doubted)
    } else if study.breaks_off() || !study.superlinear().is_empty() {
        report.shape_in_words(curve).replace('\n', "; ")
    } else {
        study.verdict.to_string()
    }
}

fn f_test_json(test: FTest) -> Value {
    json!({ "f": test.f, "df1": test.df1, "df2": test.df2, "p": test.p })
}

fn law_json(fitted: &Fitted) -> Value {
    let fit = &fitted.fit;
    let parameters: Map<String, Value> = fit
        .estimates()
        .iter()
        .zip(&fitted.intervals)
        .map(|(estimate, interval)| {
            let ci95 = interval.map(|interval| [interval.low, interval.high]);
            let entry = json!({
                "estimate": estimate.value, "se": estimate.se, "ci95": ci95, "at_bound": estimate.at_bound,
                "interval": interval.map(|interval| interval.method.name()),
            });
            (estimate.name.to_owned(), entry)
        })
        .collect();
    json!({ "parameters": parameters, "rss": fit.rss, "df": fit.df, "aicc": fit.aicc })
}

/// Returns the title of a plot's vertical axis: the column name `y` for a throughput, and otherwise "speedup".
pub(in crate::report) fn axis(kind: MeasurementKind, y: &str) -> String {
    match kind {
        MeasurementKind::Throughput => y.to_owned(),
        _ => "speedup".to_owned(),
    }
}

/// A fit as the command prints it.
pub(crate) struct FitAnswer<'a> {
    pub(crate) fit: &'a FitReport,
    pub(crate) layout: &'a TableLayout,
    /// `None` leaves out the character plots. `Some(true)` draws them in colour, and `Some(false)` without colour.
    pub(crate) plots: Option<bool>,
}

/// Returns the JSON of `brooks fit` for a table, and the notes and warnings on it.
pub fn table_json(table: FittedTable, predict: Vec<f64>) -> (Map<String, Value>, Vec<String>) {
    let (json, notes) = table_json_and_notes(table, predict);
    (json, notes.iter().map(Note::line).collect())
}

/// Like [`table_json`], with the notes as values.
#[doc(hidden)]
pub fn table_json_and_notes(table: FittedTable, predict: Vec<f64>) -> (Map<String, Value>, Vec<Note>) {
    let MeasuredCurves { x, y, curves, notes } = table.measured;
    let answer = FitAnswer { fit: &FitReport { x, y, curves, predict }, layout: &table.layout, plots: None };
    let general_notes = note_values(&notes, &table.layout.warnings);
    (answer.to_json(), [general_notes, answer.warnings()].concat())
}

impl FitAnswer<'_> {
    pub(super) fn curves(&self) -> Vec<CurveView<'_>> {
        let curves = self.fit.curves.iter().enumerate();
        curves
            .map(|(index, (label, study))| CurveView { label, study, context: self.layout.contexts.get(index) })
            .collect()
    }

    /// Returns the warnings of all curves, in a few lines.
    pub(crate) fn warnings(&self) -> Vec<Note> {
        let curves = self.curves();
        fit_overview::warnings(&curves, &self.fit.x).into_iter().chain(self.prediction_note(&curves)).collect()
    }

    /// Returns the sizes at which a curve is predicted.
    fn predicted_sizes(&self, curve: &CurveView<'_>) -> &[f64] {
        if curve.is_predictable(self.layout.has_named_laws) { &self.fit.predict } else { &[] }
    }

    /// Builds the table of predictions, if there are any.
    fn prediction_table(&self, curve: &CurveView<'_>) -> Option<Table> {
        let title = format!("{} (predicted)", self.fit.y);
        let sizes = self.predicted_sizes(curve);
        (!sizes.is_empty()).then(|| fit_predict::table(curve.study, sizes, &title))
    }

    /// Returns a note on why predictions are missing or doubtful.
    fn prediction_note(&self, curves: &[CurveView<'_>]) -> Option<Note> {
        if self.fit.predict.is_empty() {
            return None;
        }

        let curve_without_law = curves.iter().find(|curve| curve.law().is_none())?;
        if curve_without_law.is_predictable(self.layout.has_named_laws) {
            let text = "a prediction uses the named law although its curve is not shown to follow it";
            return Some(Note::warning("prediction", text));
        }
        Some(Note::new("prediction", NO_PREDICTION))
    }

    /// Names the size, the measure, its kind and the grouping, with the options that change them.
    fn describe_columns(&self) -> String {
        let kind = self.describe_measurement_kind();
        let by = if self.layout.by.is_empty() { "none".to_owned() } else { self.layout.by.join(", ") };
        format!(
            "size (--x): {}; measure (--y): {}; kind (--kind): {kind}; grouping (--by): {by}",
            self.fit.x, self.fit.y
        )
    }

    /// Says what the measurements were taken to be, such as `a throughput`.
    fn describe_measurement_kind(&self) -> String {
        let kinds: Vec<MeasurementKind> = self.fit.curves.iter().map(|(_, study)| study.sample.kind).collect();
        let is_mixed = kinds.iter().any(|kind| *kind != kinds[0]);
        if is_mixed && kinds.contains(&MeasurementKind::Throughput) {
            return "a throughput in some curves and a time in others".to_owned();
        }
        if is_mixed {
            return "the time of fixed work in some curves and of scaled work in others".to_owned();
        }

        match kinds.first() {
            Some(MeasurementKind::Time) => "the time of fixed work".to_owned(),
            Some(MeasurementKind::Response) => {
                let why_scaled = self.layout.contexts.first().and_then(|context| context.scaled.as_ref());
                why_scaled.map_or("a response time".to_owned(), |why| format!("the time of scaled work, as {why}"))
            }
            Some(MeasurementKind::Speedup) => "a speedup".to_owned(),
            _ => "a throughput".to_owned(),
        }
    }

    /// Returns the first lines: the answer, how the table was read, and any note on the predictions.
    fn headline(&self, curves: &[CurveView<'_>]) -> Vec<String> {
        let mut lines: Vec<String> = match curves {
            [only] => self.fit.verdict(only).lines().map(ToOwned::to_owned).collect(),
            _ => fit_overview::headline(curves, &self.fit.x),
        };
        // The description of the columns follows the first line of the answer, if there is one.
        let position = lines.len().min(1);
        lines.insert(position, self.describe_columns());
        lines.extend(self.prediction_note(curves).as_ref().map(Note::line));
        lines
    }

    /// Returns the page of all curves with their picture, an SVG.
    pub(crate) fn page(&self, title: &str, picture: Option<String>) -> Document {
        let pictures = Vec::from_iter(picture.map(|picture| ("Measurements and laws".to_owned(), picture)));
        let mut page = Document::titled(title);
        page.append(self.document(Detail::PAGE));
        page.illustrated(&pictures)
    }

    /// Returns the JSON of one curve, with its points and predictions.
    fn curve_json(&self, curve: &CurveView<'_>) -> Map<String, Value> {
        let mut figures = study_json(curve, self.fit);
        figures.insert("points".to_owned(), self.fit.points_table(curve.study).to_json());
        if !self.fit.predict.is_empty() {
            let predicted = fit_predict::to_json(curve.study, self.predicted_sizes(curve));
            let note = self.prediction_note(std::slice::from_ref(curve));
            figures.insert("predicted".to_owned(), predicted.into());
            figures.insert("prediction_note".to_owned(), note.as_ref().map(Note::line).into());
        }
        figures
    }

    fn to_json(&self) -> Map<String, Value> {
        let fit = self.fit;
        let curves = self.curves();
        let mut document = Map::new();
        document.insert("x".to_owned(), fit.x.as_str().into());
        document.insert("y".to_owned(), self.layout.sources.first().unwrap_or(&fit.y).as_str().into());
        if !self.layout.sources.is_empty() {
            document.insert("y_columns".to_owned(), self.layout.sources.clone().into());
        }

        document.insert("by".to_owned(), self.layout.by.clone().into());

        if let [only] = &curves[..] {
            document.extend(self.curve_json(only));
            return document;
        }

        // The top level of the JSON holds the fit of all rows as one curve, with a warning that points to `curves`. If
        // the table has several columns of measurements (`sources`), that fit covers only the first column, `y`.
        if let Some(study) = &self.layout.pooled {
            let scope = if self.layout.sources.is_empty() { "pool different curves" } else { "are of y alone" };
            let doubts = vec![format!("these figures {scope}; see curves")];
            let context = CurveContext { doubts, ..CurveContext::default() };
            document.extend(self.curve_json(&CurveView { label: "", study, context: Some(&context) }));
        }
        let labelled_curves = curves.iter().map(|curve| {
            let mut object = Map::new();
            object.insert("curve".to_owned(), curve.label.into());
            object.extend(self.curve_json(curve));
            Value::Object(object)
        });
        document.insert("curves".to_owned(), labelled_curves.collect());
        document
    }

    /// Adds the headline and a table with a row for each curve. A screen shows only some of many curves.
    fn add_overview(&self, document: &mut Document, curves: &[CurveView<'_>], detail: Detail) {
        let max_curves = if !detail.is_screen() {
            usize::MAX
        } else if self.fit.predict.is_empty() {
            SCREEN_CURVES
        } else {
            SCREEN_CURVES_WITH_PREDICTIONS
        };
        let table = fit_overview::table(curves, &self.fit.predict, self.layout.has_named_laws, max_curves);
        document.headline(self.headline(curves)).gap().table(table, TableFit::Whole).gap();

        if detail.is_screen() {
            let rows = if curves.len() > max_curves { "These curves gain most and least. " } else { "" };
            document.line(format!("{rows}-v, --format json and --format csv give every curve and its fitted law."));
        }
    }

    /// Adds the parameters, the measurements and the predictions of a curve, and a line on the methods.
    fn add_curve_tables(&self, document: &mut Document, curve: &CurveView<'_>, detail: Detail) {
        let study = curve.study;
        let shows_all_laws = !detail.is_screen() || study.laws.len() <= SCREEN_LAWS;
        let parameters = parameter_table(study, shows_all_laws);
        let predictions = self.prediction_table(curve);
        let mut points = self.fit.points_table(study);
        drop_empty_note_column(&mut points);

        // The measurements get the rows of the screen that the verdict and the other tables leave free.
        let prediction_lines = predictions.as_ref().map_or(0, |table| table.rows().len() + PREDICTION_EXTRA_LINES);
        let verdict_lines = self.fit.verdict(curve).lines().count();
        let used_lines = verdict_lines + parameters.rows().len() + prediction_lines;
        let room = SCREEN_ROWS.saturating_sub(used_lines).max(FEWEST_ROWS);
        let is_thinned = detail.is_screen() && points.rows().len() > room;
        if is_thinned {
            thin_out(&mut points, curve, room);
        }

        document.table(parameters, TableFit::Whole).gap();
        document.table(points, TableFit::Whole).gap();
        if let Some(predictions) = predictions {
            document.table(predictions, TableFit::Whole).gap();
        }
        let verbose_hint = if shows_all_laws && !is_thinned { "" } else { "; -v shows all laws and sizes" };
        document.line(methods(study) + verbose_hint).gap();
    }

    /// Builds one table with the points of all curves. Each row also names its curve and the law of that curve.
    fn combined_points_table(&self, curves: &[CurveView<'_>]) -> Table {
        let Some(first_curve) = curves.first() else { return Table::default() };
        // All curves have the same columns.
        let first_points = self.fit.points_table(first_curve.study);
        let mut columns =
            [&[Column::text("curve", "curve")], first_points.columns(), &[Column::text("law", "law")]].concat();
        // Without repetitions the number of runs comes last, so that the other columns keep their places.
        let appends_run_count = columns.iter().all(|column| column.key != "measurements");
        if appends_run_count {
            columns.push(Column::number("measurements", "runs"));
        }

        let mut table = Table::new(columns);
        for curve in curves {
            for row in self.fit.points_table(curve.study).rows() {
                let mut cells = vec![Cell::text(curve.label)];
                cells.extend_from_slice(row);
                cells.push(Cell::text(curve.law().unwrap_or_default()));
                if appends_run_count {
                    cells.push(Cell::count(1));
                }
                table.push(cells);
            }
        }
        table
    }
}

impl Report for FitAnswer<'_> {
    fn document(&self, detail: Detail) -> Document {
        let curves = self.curves();
        let mut document = Document::default();
        let is_single = curves.len() == 1;
        if !is_single {
            self.add_overview(&mut document, &curves, detail);
            if detail.is_screen() {
                return document;
            }
        }

        for curve in &curves {
            if detail.is_terminal()
                && let Some(color) = self.plots
            {
                document.verbatim(self.fit.plot(curve.study, color)).gap();
            }
            let headline = if is_single { self.headline(&curves) } else { vec![self.fit.verdict(curve)] };
            document.headline(headline).gap();
            self.add_curve_tables(&mut document, curve, detail);
        }
        document
    }

    fn json(&self) -> Value {
        self.to_json().into()
    }

    fn csv(&self) -> String {
        let curves = self.curves();
        let table = match &curves[..] {
            [only] => self.fit.points_table(only.study),
            _ => self.combined_points_table(&curves),
        };
        without_escapes(&table.to_csv())
    }
}

/// Thins out the table of a curve's points to `room` rows: evenly spaced sizes, and the fastest size.
fn thin_out(points: &mut Table, curve: &CurveView<'_>, room: usize) {
    // One row is reserved for the fastest size. The others run from the first size to the last.
    let last_row = points.rows().len() - 1;
    let spaced_rows = room - 1;
    let mut kept: Vec<usize> = (0..spaced_rows).map(|index| index * last_row / (spaced_rows - 1)).collect();
    let fastest = curve.fastest_point();
    if let Some(row) = curve.study.sample.points.iter().position(|point| point.n >= fastest.n)
        && !kept.contains(&row)
    {
        kept.push(row);
    }
    points.thin_out(room, &kept);
}

/// Prefixes a name with the label of its curve, if the curve has one.
pub(super) fn labelled(label: &str, name: &str) -> String {
    if label.is_empty() { name.to_owned() } else { format!("{label}: {name}") }
}

/// Removes the characters that a terminal would act on instead of showing them, except line breaks. Names come from the
/// user's table, so they may contain such characters.
fn without_escapes(csv: &str) -> String {
    let is_control_character = crate::problem::is_obeyed;
    csv.replace(|c| c != '\n' && is_control_character(c), "")
}
