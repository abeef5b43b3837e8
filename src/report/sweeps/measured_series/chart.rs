//! The figure of a series: its time and its cost against the size.

use super::headline;
use super::law_lines::shown_laws;
use super::words::{self, Noun};
use crate::engine::math::pow;
use crate::experiment::summary::law_test::LawOutcome;
use crate::prediction::series::{Budget, RowSource, SeriesAnswer, SeriesLimits, SeriesRow, SeriesSweep, WorkKind};
use crate::problem::{listed, one_line};
use crate::report::VERSION;
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::caption::{Caption, CaptionPriority};
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, PanelChart, Stroke};
use crate::report::render::chart::style;
use crate::report::render::number;

/// The line segments of a law.
const SEGMENTS: u32 = 40;
/// The figure has this many curves at most, because more could not be told apart.
const MAX_CURVES: usize = style::STYLES;
/// With more curves than this, shades of blue look alike, so each curve gets a hue.
const MAX_SHADED_CURVES: usize = 4;

type Figure = fn(&SeriesRow) -> Option<f64>;

/// A curve with its look.
struct DrawnCurve<'a> {
    sweep: &'a SeriesSweep,
    label: String,
    style: usize,
    /// Its index among several curves.
    index: Option<usize>,
    limits: SeriesLimits,
}

pub(super) fn chart(answer: &SeriesAnswer) -> PanelChart {
    let curves = drawn_curves(answer);
    let mut time = panel(answer, "Time", ChartAxis::time("time"));
    for curve in &curves {
        add_lines(&mut time, curve, curves.len() == 1, |row| Some(row.figures.seconds()));
        mark_runs_and_advice(curve.sweep, curves.len() == 1, &mut time);
    }
    if let [only] = &curves[..] {
        time.lines.splice(0..0, law_line(only.sweep));
    }

    time.add_limit("deadline", answer.limits.deadline);

    let mut rows = curves.iter().flat_map(|curve| &curve.sweep.rows);
    let counts_tokens = matches!(answer.limits.budget, Some(Budget::Tokens(_)));
    let shows_cost = !counts_tokens && rows.clone().all(|row| row.figures.cost.is_some());
    let (mut spending, figure): (ChartPanel, Figure) = if shows_cost {
        (panel(answer, "Cost", ChartAxis::money("cost of a run")), |row| row.figures.cost)
    } else if rows.all(|row| row.figures.tokens().is_some()) {
        (panel(answer, "Tokens", ChartAxis::tokens("tokens of a run")), |row| row.figures.tokens())
    } else {
        (panel(answer, "Calls", ChartAxis::new("calls of a run", number::plain)), |row| Some(row.figures.calls))
    };
    for curve in &curves {
        add_lines(&mut spending, curve, curves.len() == 1, figure);
    }
    spending.add_limit("budget", answer.limits.budget.map(Budget::amount));

    let caption = caption(answer, &time);
    PanelChart { title: title(answer), panels: vec![time, spending], caption }
}

fn title(answer: &SeriesAnswer) -> String {
    match &answer.curves[..] {
        [only] => headline::first_line(answer, only).trim_end_matches('.').to_owned(),
        _ => format!("Time and cost by size and {}", one_line(&listed(&answer.axes))),
    }
}

fn drawn_curves(answer: &SeriesAnswer) -> Vec<DrawnCurve<'_>> {
    if let [only] = &answer.curves[..] {
        let label = if answer.is_rehearsed() { "rehearsed" } else { "recorded" };
        return vec![DrawnCurve { sweep: only, label: label.to_owned(), style: 0, index: None, limits: answer.limits }];
    }

    let sweeps = &answer.curves[..answer.curves.len().min(MAX_CURVES)];
    let values: Vec<(&str, Vec<&str>)> =
        sweeps.iter().map(|sweep| ("", sweep.series.axes.0.values().map(String::as_str).collect())).collect();
    let styles =
        if sweeps.len() > MAX_SHADED_CURVES { (0..sweeps.len()).collect() } else { style::for_curves(&values) };

    let mut curves = Vec::new();
    for (index, (sweep, style)) in sweeps.iter().zip(styles).enumerate() {
        let label = sweep.series.axes.to_string();
        curves.push(DrawnCurve { sweep, label, style, index: Some(index), limits: answer.limits });
    }
    curves
}

fn panel(answer: &SeriesAnswer, title: &str, y: ChartAxis) -> ChartPanel {
    let x = ChartAxis::chosen(Noun::for_all(answer).plural(), AxisUnit::Number);
    ChartPanel { title: title.to_owned(), x, y, ..ChartPanel::default() }
}

/// Draws the estimates as hollow symbols, and then the measured sizes as a solid line.
fn add_lines(panel: &mut ChartPanel, curve: &DrawnCurve<'_>, is_alone: bool, figure: Figure) {
    let DrawnCurve { sweep, label, style, index, limits } = curve;
    let mark = |row: &SeriesRow| {
        let value = figure(row)?;
        let point = sweep.series.axes.appended_to(&Noun::new(sweep).counted(row.size));
        let title = format!("{point}: {}", (panel.y.shown)(words::rounded(row, value)));
        let is_pale = row.is_late(*limits) || row.is_over_budget(*limits);
        Some(ChartMark { title, is_pale, ..ChartMark::at((row.size.into(), value)) })
    };

    let mut lines = Vec::new();
    if sweep.has_estimates() {
        let through_all_rows = sweep.rows.iter().filter_map(mark).collect();
        lines.push(ChartLine::series("", *style, Stroke::Thin, through_all_rows));
    }
    // A line of estimates must not pass over a measured size, so each stretch of them has its own.
    let mut label_of_estimates = if is_alone { "estimated" } else { "" };
    for stretch in sweep.rows.chunk_by(|a, b| a.source == b.source).rev() {
        if stretch[0].source == RowSource::Estimated {
            let marks = stretch.iter().filter_map(mark).collect();
            lines.push(ChartLine::series(std::mem::take(&mut label_of_estimates), *style, Stroke::Guess, marks));
        }
    }

    let measured = sweep.rows.iter().filter(|row| row.measured.is_some());
    let line = ChartLine::series(label, *style, Stroke::Solid, measured.filter_map(mark).collect());
    lines.push(ChartLine { curves: Vec::from_iter(*index), ..line });
    panel.lines.extend(lines);
}

/// Adds the range of repeated runs to the last line of measured times, and circles the advised size.
fn mark_runs_and_advice(sweep: &SeriesSweep, is_alone: bool, time: &mut ChartPanel) {
    let Some(measured) = time.lines.last_mut() else { return };
    for (mark, size) in measured.marks.iter_mut().zip(sweep.series.sizes()) {
        mark.interval = (size.runs.len() > 1).then(|| size.time_range());
        if sweep.advised_size() == Some(size.size) {
            mark.ring(if is_alone { "advised".to_owned() } else { String::new() });
        }
    }
}

/// Draws the fitted time of fixed work: by Amdahl's law, unless only Gunther's holds.
fn law_line(sweep: &SeriesSweep) -> Option<ChartLine> {
    if sweep.series.work() == WorkKind::Grows {
        return None;
    }
    let laws = shown_laws(sweep);
    let law = laws.iter().find(|law| law.outcome() == LawOutcome::Holds).or(laws.first())?;
    let fit = law.fit.as_ref()?;

    let smallest = f64::from(sweep.series.smallest().size);
    let ratio = f64::from(sweep.series.largest().size) / smallest;
    let sizes = (0..=SEGMENTS).map(|step| smallest * pow(ratio, f64::from(step) / f64::from(SEGMENTS)));
    let points = sizes.map(|size| (size, 1.0 / fit.throughput(size))).collect();
    Some(match law.name {
        "amdahl" => ChartLine::new("Amdahl's fit", Stroke::Dashed, points),
        _ => ChartLine::new("Gunther's fit", Stroke::Fitted, points),
    })
}

fn caption(answer: &SeriesAnswer, time: &ChartPanel) -> Caption {
    let curves = &answer.curves;
    let source = if answer.is_rehearsed() { "rehearsed with recorded replies" } else { "recorded" };
    let mut sentences = vec![format!("Filled symbols are runs that were {source}.")];
    if curves.len() > MAX_CURVES {
        sentences.push(format!("These are the first {MAX_CURVES} of {} curves.", curves.len()));
    }
    if curves.len() > 1 && curves.iter().any(|curve| curve.advised_size().is_some()) {
        sentences.push("A ring marks the advised size of its curve.".to_owned());
    }
    if let Some(model) = &answer.priced_model {
        sentences.push(format!("The recorded tokens have the prices of {}.", one_line(model)));
    }
    if curves.iter().any(SeriesSweep::has_estimates) {
        sentences.push("Hollow symbols are estimates.".to_owned());
    }
    if time.marks().any(|mark| mark.is_pale) {
        sentences.push("Pale symbols miss a limit.".to_owned());
    }
    if time.has_whiskers() {
        sentences.push("Whiskers span the repeated runs of a size.".to_owned());
    }
    sentences.extend(headline::doubts(answer).iter().map(|doubt| doubt.text().to_owned()));
    sentences.push(format!("brooks\u{a0}{VERSION}."));

    let mut caption = Caption::default();
    caption.add(CaptionPriority::Required, sentences);
    caption
}
