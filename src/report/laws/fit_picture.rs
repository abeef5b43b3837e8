//! Chart of measurements and the laws fitted to them.

use crate::engine::math::{exp, ln};
use crate::report::laws::fit::{FitReport, PrintedFit, axis};
use crate::report::laws::fit_caption::{self, measured_peak};
use crate::report::laws::fit_law_lines::law_name;
use crate::report::laws::fit_overview::CurveView;
use crate::report::laws::fit_verdict::labelled;
use crate::report::render::chart::axis::{AxisUnit, ChartAxis, Point};
use crate::report::render::chart::caption::CaptionPriority;
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, PanelChart, Stroke};
use crate::report::render::chart::scaling::{fit_to_curves, spread_short_times};
use crate::report::render::chart::style::GREY;
use crate::report::render::number;
use crate::report::sweeps::charts::caption;
use crate::scaling::{Fit, MeasurementKind, Study, confidence, verdict};

/// Line segments of a curve.
const SEGMENTS: u32 = 80;
/// The maximum number of curves in a chart.
const MAX_DRAWN: usize = 12;
/// If there are more than `MAX_DRAWN` curves, only this many are drawn, each in its own colour.
const SAMPLED_CURVES: usize = 6;

/// Builds a chart of the curves, under the names that their table gives them. Its title states the verdict.
/// `is_in_seconds` says that the times were read as seconds, whichever unit the name of their column has.
pub(crate) fn of_answer(answer: &PrintedFit<'_>, seed: u64, is_in_seconds: bool) -> Option<PanelChart> {
    let mut chart = panel_chart(answer.fit, answer.curves(), is_in_seconds)?;
    chart.caption.add(CaptionPriority::Required, [caption::source(seed)]);
    Some(chart)
}

/// Draws the measurements and laws of the curves. Of more than `MAX_DRAWN` curves, it draws a sample.
fn panel_chart(report: &FitReport, mut all_curves: Vec<CurveView<'_>>, is_in_seconds: bool) -> Option<PanelChart> {
    let kind = all_curves.first()?.study.sample.kind;
    if all_curves.iter().any(|curve| curve.study.sample.points.is_empty()) {
        return None;
    }
    let title = fit_caption::title(&all_curves, &report.x, &report.y);
    let curves = choose_curves(&mut all_curves);

    let time_unit =
        if is_in_seconds { Some("s") } else { fit_caption::split_time_unit(&report.y).map(|(_, unit)| unit) };
    let y_title = axis(kind, &report.y).replace('_', " ");
    let y = if kind == MeasurementKind::Throughput {
        ChartAxis::new(y_title, number::plain)
    } else if kind == MeasurementKind::Response {
        ChartAxis::speedup("relative throughput".to_owned())
    } else {
        ChartAxis::speedup(if report.x == "agents" { "speedup over one agent".to_owned() } else { y_title })
    };
    let lines = match curves[..] {
        [curve] => only_curve(curve, &report.predict),
        // The index of a curve selects its colour and its symbol.
        _ => curves.iter().enumerate().flat_map(|(style, curve)| one_of_several(curve, style)).collect(),
    };
    let mut panels = vec![ChartPanel { x: size_axis(report), y, lines, ..ChartPanel::default() }];
    fit_to_curves(&mut panels);
    // Each speedup is over its own baseline, so only the times show which curve is faster.
    if curves.len() > 1 && kind == MeasurementKind::Time {
        "Speedup and fitted law".clone_into(&mut panels[0].title);
        panels.push(measured_times(report, &curves, time_unit));
        spread_short_times(&mut panels[1..]);
    } else if kind == MeasurementKind::Response {
        panels[0].title = format!("Throughput ({} / time)", report.x.replace('_', " "));
        let times = measured_times(report, &curves, time_unit);
        panels.push(ChartPanel { title: "Measured times".to_owned(), ..times });
    }

    let mut caption = fit_caption::describe(&curves, &report.x, &report.y, time_unit);
    caption.add(CaptionPriority::Required, caption::intervals(&panels));
    if has_extrapolation(&panels[0]) {
        caption.add(CaptionPriority::Required, ["Beyond the measured sizes, the law may not hold.".to_owned()]);
    }
    if curves.len() < report.curves.len() {
        let sample = format!("Shown are {SAMPLED_CURVES} of {} curves, from most to least gain.", report.curves.len());
        caption.add(CaptionPriority::Required, [sample]);
    }
    Some(PanelChart { title, panels, caption })
}

/// Returns true if a panel has a prediction for a size above all measured ones.
fn has_extrapolation(panel: &ChartPanel) -> bool {
    let (predicted, others): (Vec<_>, Vec<_>) = panel.lines.iter().partition(|line| line.stroke == Stroke::Diamonds);
    let measured = others.into_iter().filter(|line| line.style.is_some()).flat_map(|line| &line.marks);
    let largest = measured.map(|mark| mark.x).fold(0.0, f64::max);
    predicted.into_iter().flat_map(|line| &line.marks).any(|mark| mark.x > largest)
}

/// Returns all curves or, if there are too many, a sample at even steps from the highest gain to the lowest.
fn choose_curves<'a, 'b>(curves: &'a mut [CurveView<'b>]) -> Vec<&'a CurveView<'b>> {
    if curves.len() <= MAX_DRAWN {
        return curves.iter().collect();
    }

    curves.sort_by(|one, other| other.study.gain().total_cmp(&one.study.gain()));
    let last = curves.len() - 1;
    (0..SAMPLED_CURVES).map(|step| &curves[step * last / (SAMPLED_CURVES - 1)]).collect()
}

/// Returns the measurements of the only curve, the law that they follow, its closest rival, and its predictions.
fn only_curve(curve: &CurveView<'_>, predicted_sizes: &[f64]) -> Vec<ChartLine> {
    let study = curve.study;
    let marks = measured_marks(study, scale(study));
    let value = drawn_value(study, marks[marks.len() - 1].y);
    let stroke = if curve.law().is_some() { Stroke::Dots } else { Stroke::Solid };
    let predicted = predictions(curve, predicted_sizes);
    let end = predicted.iter().flat_map(|line| &line.marks).map(|mark| mark.x).fold(0.0, f64::max);
    let largest = marks[marks.len() - 1].x;
    let size = if end > largest { format!(" at {}", number::plain(largest)) } else { String::new() };
    let mut lines = vec![ChartLine::series(format!("measured {value}{size}"), 0, stroke, marks)];
    lines.extend(predicted);

    // Amdahl's and Gunther's laws are drawn for comparison, unless they would lie on a law that is simpler.
    let rivals: &[&str] = match curve.law() {
        None => &["amdahl", "usl"],
        Some("usl" | "saturation" | "power") => &["amdahl"],
        Some(_) => &[],
    };
    for fit in study.laws.iter().map(|fitted| &fitted.fit) {
        let law = fit.law.name;
        let is_followed = curve.law() == Some(law);
        // The caption says so if Gunther's law fits more closely than a ceiling.
        let is_closer = law == "usl"
            && curve.law() == Some("saturation")
            && study.follows().is_some_and(|followed| fit.rss < followed.fit.rss);
        if !is_followed && !is_closer && !rivals.contains(&law) {
            continue;
        }

        let is_worse = curve.law().and(study.follows()).is_some_and(|followed| followed.fit.rss < fit.rss);
        let label = match law {
            _ if is_worse => format!("{} fits worse", line_name(law)),
            "usl" => "Gunther's fit".to_owned(),
            _ => format!("{}, fitted", line_name(law)),
        };
        let mut line = ChartLine::new(label, stroke_of(law), fitted_points(study, fit));
        if let Some(last) = study.sample.points.last().filter(|last| last.n < end) {
            let beyond = sizes_between(last.n, end).map(|size| (size, fit.throughput(size) * scale(study)));
            line.marks.extend(beyond.map(ChartMark::at));
        }
        if is_followed {
            line.ribbon = ribbon(study, fit);
        } else if is_worse || is_closer {
            line = line.coloured(GREY);
        }
        if is_followed && let Some(peak) = measured_peak(curve) {
            let top = ChartMark::at((peak as f64, fit.throughput(peak as f64) * scale(study)));
            let place = line.marks.partition_point(|mark| mark.x < top.x);
            line.marks.insert(place, ChartMark { label: format!("peak at {peak}"), is_peak: true, ..top });
        }
        lines.push(line);
    }
    lines
}

/// Returns the predictions of the law that a curve follows.
fn predictions(curve: &CurveView<'_>, sizes: &[f64]) -> Option<ChartLine> {
    let study = curve.study;
    let fitted = curve.law().and(study.follows())?;
    let factor = scale(study);
    let point = |size: f64| (size, factor * fitted.fit.throughput(size));
    let mark = |&size: &f64| ChartMark {
        interval: study.throughput_range(size).map(|[low, high]| (factor * low.max(0.0), factor * high)),
        ..ChartMark::at(point(size))
    };
    let mut marks: Vec<ChartMark> = sizes.iter().map(mark).collect();
    marks.sort_by(|a, b| a.x.total_cmp(&b.x));
    let label = format!("predicted {}", drawn_value(study, marks.last()?.y));
    Some(ChartLine { marks, ..ChartLine::new(label, Stroke::Diamonds, Vec::new()) })
}

fn drawn_value(study: &Study, value: f64) -> String {
    if study.sample.kind == MeasurementKind::Throughput { number::plain(value) } else { number::speedup(value, 1) }
}

/// Returns the law that a curve follows or else a line through its measurements, and then the measurements.
fn one_of_several(curve: &CurveView<'_>, style: usize) -> [ChartLine; 2] {
    let study = curve.study;
    let line = match curve.law().zip(study.follows()) {
        Some((law, fitted)) => {
            let label = labelled(curve.name(), line_name(law));
            let line = ChartLine::new(label, stroke_of(law), fitted_points(study, &fitted.fit));
            ChartLine { ribbon: ribbon(study, &fitted.fit), ..line }
        }
        None => ChartLine::new(labelled(curve.name(), curve.class().name), Stroke::Line, measured_points(study)),
    };
    [line.styled(style), ChartLine::series("", style, Stroke::Dots, measured_marks(study, scale(study)))]
}

/// Names the line of a law as the screen names its row.
fn line_name(law: &str) -> &str {
    if law == "saturation" { "ceiling" } else { law_name(law) }
}

/// The laws that are bounds have dashes, as in the chart of a sweep.
fn stroke_of(law: &str) -> Stroke {
    if matches!(law, "amdahl" | "gustafson" | "linear") { Stroke::Dashed } else { Stroke::Fitted }
}

fn size_axis(report: &FitReport) -> ChartAxis {
    ChartAxis::chosen(report.x.replace('_', " "), AxisUnit::Number)
}

fn measured_times(report: &FitReport, curves: &[&CurveView<'_>], time_unit: Option<&str>) -> ChartPanel {
    let lines = curves.iter().enumerate().map(|(style, curve)| {
        let kind = curve.study.sample.kind;
        let times = measured_marks(curve.study, 1.0).into_iter().map(|rate| ChartMark {
            interval: rate.interval.map(|(low, high)| (kind.convert(rate.x, high), kind.convert(rate.x, low))),
            ..ChartMark::at((rate.x, kind.convert(rate.x, rate.y)))
        });
        let label = if curves.len() == 1 { "measured" } else { curve.name() };
        ChartLine::series(label, style, Stroke::Solid, times.collect())
    });
    let y_title = match fit_caption::split_time_unit(&report.y).zip(time_unit) {
        Some(((quantity, _), unit)) => format!("{quantity} ({unit})"),
        None => report.y.replace('_', " "),
    };
    ChartPanel {
        title: "Measured times".to_owned(),
        x: size_axis(report),
        y: ChartAxis::new(y_title, number::plain),
        lines: lines.collect(),
        ..ChartPanel::default()
    }
}

fn measured_points(study: &Study) -> Vec<Point> {
    study.sample.points.iter().map(|point| (point.n, point.x * scale(study))).collect()
}

/// Returns the mean throughputs times `factor`. If sizes were repeated, they have the intervals that the verdict uses.
fn measured_marks(study: &Study, factor: f64) -> Vec<ChartMark> {
    let sample = &study.sample;
    let marks = verdict::intervals(&sample.points, sample.pure).into_iter().map(|(size, mean)| ChartMark {
        interval: sample.is_repeated().then(|| (factor * mean.low().max(0.0), factor * mean.high())),
        ..ChartMark::at((size, factor * mean.estimate))
    });
    marks.collect()
}

/// Returns the 95 % interval of a fitted law. It is empty if the measurements are too few to estimate their noise.
fn ribbon(study: &Study, fit: &Fit) -> Vec<(f64, f64, f64)> {
    let sections = fitted_points(study, fit).into_iter().filter_map(|(size, _)| {
        let interval = confidence::of_curve(fit, &study.sample.points, size)?;
        Some((size, scale(study) * interval.high(), scale(study) * interval.low()))
    });
    sections.collect()
}

/// Evaluates a law within the measured sizes.
fn fitted_points(study: &Study, fit: &Fit) -> Vec<Point> {
    let [first, .., last] = &study.sample.points[..] else { return Vec::new() };
    sizes_between(first.n, last.n).map(|n| (n, fit.throughput(n) * scale(study))).collect()
}

/// Returns sizes at even steps on a logarithmic scale, including both ends.
fn sizes_between(first: f64, last: f64) -> impl Iterator<Item = f64> {
    (0..SEGMENTS).map(move |step| first * exp(ln(last / first) * f64::from(step) / f64::from(SEGMENTS))).chain([last])
}

/// Returns the factor that converts a curve's throughputs to the drawn unit: throughputs stay, times become speedups.
fn scale(study: &Study) -> f64 {
    let throughput_at_one = study.one;
    let is_speedup = study.sample.kind != MeasurementKind::Throughput && throughput_at_one > 0.0;
    if is_speedup { 1.0 / throughput_at_one } else { 1.0 }
}
