//! The figure of a series: its time and its cost against the size.

use super::law_lines::shown_laws;
use super::words::{self, Noun};
use crate::engine::math::pow;
use crate::experiment::summary::law_test::LawOutcome;
use crate::prediction::series::{RowSource, SeriesRow, SeriesSweep, WorkKind};
use crate::report::VERSION;
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::caption::{Caption, CaptionPriority};
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, PanelChart, Stroke};
use crate::report::render::number;

/// The line segments of a law.
const SEGMENTS: u32 = 40;

type Figure = fn(&SeriesRow) -> Option<f64>;

pub(super) fn chart(sweep: &SeriesSweep) -> PanelChart {
    let mut time = panel(sweep, "Time", ChartAxis::time("time"), |row| Some(row.figures.seconds()));
    mark_runs_and_advice(sweep, &mut time);
    time.lines.splice(0..0, law_line(sweep));

    let spending = if sweep.rows.iter().all(|row| row.figures.cost.is_some()) {
        panel(sweep, "Cost", ChartAxis::money("cost of a run"), |row| row.figures.cost)
    } else if sweep.rows.iter().all(|row| row.figures.tokens().is_some()) {
        panel(sweep, "Tokens", ChartAxis::tokens("tokens of a run"), |row| row.figures.tokens())
    } else {
        panel(sweep, "Calls", ChartAxis::new("calls of a run", number::plain), |row| Some(row.figures.calls))
    };

    let title = words::headline(sweep).swap_remove(0);
    let title = title.trim_end_matches('.').to_owned();
    let caption = caption(sweep, &time);
    PanelChart { title, panels: vec![time, spending], caption }
}

/// Draws the measured sizes as a solid line, and the estimates as hollow symbols.
fn panel(sweep: &SeriesSweep, title: &str, y: ChartAxis, figure: Figure) -> ChartPanel {
    let mark = |row: &SeriesRow| {
        let value = figure(row)?;
        let title = format!("{}: {}", Noun::new(sweep).counted(row.size), (y.shown)(words::rounded(row, value)));
        Some(ChartMark { title, ..ChartMark::at((row.size.into(), value)) })
    };

    let mut lines = Vec::new();
    if sweep.has_estimates() {
        let through_all_rows = sweep.rows.iter().filter_map(mark).collect();
        lines.push(ChartLine::series("", 0, Stroke::Thin, through_all_rows));
    }
    // A line of estimates must not pass over a measured size, so each stretch of them has its own.
    let mut label = "estimated";
    for stretch in sweep.rows.chunk_by(|a, b| a.source == b.source).rev() {
        if stretch[0].source == RowSource::Estimated {
            let marks = stretch.iter().filter_map(mark).collect();
            lines.push(ChartLine::series(std::mem::take(&mut label), 0, Stroke::Guess, marks));
        }
    }

    let label = if sweep.series.is_rehearsed { "rehearsed" } else { "recorded" };
    let measured = sweep.rows.iter().filter(|row| row.measured.is_some());
    lines.push(ChartLine::series(label, 0, Stroke::Solid, measured.filter_map(mark).collect()));

    let x = ChartAxis::chosen(Noun::new(sweep).plural(), AxisUnit::Number);
    ChartPanel { title: title.to_owned(), x, y, lines, ..ChartPanel::default() }
}

/// Adds the range of repeated runs to the measured times, and circles the advised size.
fn mark_runs_and_advice(sweep: &SeriesSweep, time: &mut ChartPanel) {
    let Some(measured) = time.lines.last_mut() else { return };
    let advised_size = sweep.advised.map(|row| sweep.rows[row].size);
    for (mark, size) in measured.marks.iter_mut().zip(sweep.series.sizes()) {
        mark.interval = (size.runs.len() > 1).then(|| size.time_range());
        if advised_size == Some(size.size) {
            mark.ring("advised".to_owned());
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

fn caption(sweep: &SeriesSweep, time: &ChartPanel) -> Caption {
    let source = if sweep.series.is_rehearsed { "rehearsed with recorded replies" } else { "recorded" };
    let mut sentences = vec![format!("Filled symbols are runs that were {source}.")];
    if sweep.has_estimates() {
        sentences.push("Hollow symbols are estimates.".to_owned());
    }
    if time.has_whiskers() {
        sentences.push("Whiskers span the repeated runs of a size.".to_owned());
    }
    sentences.extend(sweep.doubts.iter().map(|doubt| words::doubt(sweep, doubt).text().to_owned()));
    sentences.push(format!("brooks\u{a0}{VERSION}."));

    let mut caption = Caption::default();
    caption.add(CaptionPriority::Required, sentences);
    caption
}
