//! The labels of a panel's lines and bands, which stand in its right margin. Lengths are in pixels.

use super::axis::{PlotArea, Point};
use super::line::{ChartMark, Stroke};
use super::panel::ChartPanel;
use super::style::{loss_class, symbol};
use super::svg::{Svg, shortened_apart};
use super::text::Font;

pub(super) const LINE_HEIGHT: f64 = 14.0;
/// The room between a plot and its labels, for the lines that lead to them.
pub(super) const LEADER: f64 = 16.0;
/// The room for the sample before a label.
const SAMPLE_WIDTH: f64 = 13.0;
const LABEL_GAP: f64 = 2.0;
const MAX_LINES: usize = 5;
/// The room for labels beside a panel of half the chart's width, and the most that long labels get there.
const USUAL_WIDTH: f64 = 126.0;
const LONG_LABEL_WIDTH: f64 = 165.0;
/// A label is long if it needs more lines than this at the usual width.
const USUAL_LINES: usize = 3;
/// The room for labels beside a panel of the chart's whole width.
const WIDE_PANEL_WIDTH: f64 = 215.0;
/// Even without labels, the last value of the x axis needs some room.
const MIN_WIDTH: f64 = 12.0;
/// A point is at the right edge of the plot if it is within this share of the plot's width from it.
const EDGE_SHARE: f64 = 0.06;

#[derive(Clone, Copy)]
enum LabelKind {
    /// A line, with its colour.
    Line(Option<usize>),
    /// The law of the curve with this colour.
    LawOfCurve(usize),
    /// A band, with the rank of its cause.
    Band(Option<usize>),
    Diamond,
    /// A ring whose label found no room in the plot. A leader would seem to point at the end of the curve.
    Ring,
    /// The symbols of a scatter plot or of a curve that ends early, with their colour and style. A long leader would
    /// look like a plateau, so they get a sample instead.
    Symbols(usize, usize),
    /// A line whose measurements are drawn apart from it, with their colour and style. It gets a leader and a sample.
    Model(usize, usize),
}

struct MarginLabel<'a> {
    text: &'a str,
    kind: LabelKind,
    /// The point that the label leads to, in the units of the axes.
    target: Point,
}

impl LabelKind {
    fn font(self) -> Font {
        if matches!(self, LabelKind::Line(_) | LabelKind::Symbols(..) | LabelKind::Model(..)) {
            Font::LABEL
        } else {
            Font::PLAIN
        }
    }

    fn indent(self) -> f64 {
        if matches!(self, LabelKind::Line(_) | LabelKind::LawOfCurve(_)) { 0.0 } else { SAMPLE_WIDTH }
    }

    fn wrap(self, text: &str, room: f64) -> Vec<String> {
        self.font().wrap(text, room - self.indent(), MAX_LINES)
    }

    fn width(self, text: &str) -> f64 {
        self.indent() + self.font().width(text)
    }
}

fn labels_of(panel: &ChartPanel) -> Vec<MarginLabel<'_>> {
    let sizes = panel.marks().map(|mark| mark.x).chain(panel.shaded_values().iter().copied());
    let right_end = sizes.fold(f64::NEG_INFINITY, f64::max);

    let mut labels = Vec::new();
    for line in panel.lines.iter().filter(|line| !line.leaves_plot) {
        let Some(last) = line.drawn_marks().last() else { continue };
        let kind = match (line.stroke, line.colour.zip(line.style)) {
            (Stroke::Diamonds, _) => LabelKind::Diamond,
            (Stroke::Dots, Some((colour, style))) if !panel.x.is_chosen => LabelKind::Symbols(colour, style),
            (_, Some((colour, style))) if last.x < right_end => LabelKind::Symbols(colour, style),
            (Stroke::Line | Stroke::Fitted | Stroke::Dashed, Some((colour, style))) => LabelKind::Model(colour, style),
            (Stroke::Dashed, None) => line.colour.map_or(LabelKind::Line(None), LabelKind::LawOfCurve),
            _ => LabelKind::Line(line.colour),
        };
        labels.push(MarginLabel { text: &line.label, kind, target: last.point() });
    }
    for band in &panel.bands {
        let Some(&(x, upper, lower)) = band.edges.last() else { continue };
        let target = (x, f64::midpoint(upper, lower));
        labels.push(MarginLabel { text: &band.label, kind: LabelKind::Band(band.rank), target });
    }
    labels.retain(|label| !label.text.is_empty());
    labels
}

/// Returns the width of the margin that holds the labels of all `panels`. `is_wide` is true if a panel fills its row.
pub(super) fn margin_width(panels: &[ChartPanel], is_wide: bool) -> f64 {
    let mut labels: Vec<MarginLabel<'_>> = panels.iter().flat_map(labels_of).collect();
    // The label of a mark moves to the margin if it finds no room in the plot.
    let marks = panels.iter().flat_map(ChartPanel::marks).filter(|mark| mark.is_important());
    labels.extend(marks.map(label_of_mark));

    let words = labels.iter().flat_map(|label| label.text.split(' ').map(|word| label.kind.width(word).ceil()));
    let usual_room = words.fold(USUAL_WIDTH, f64::max).min(LONG_LABEL_WIDTH);
    let room = if is_wide {
        WIDE_PANEL_WIDTH
    } else if labels.iter().any(|label| label.kind.wrap(label.text, usual_room).len() > USUAL_LINES) {
        LONG_LABEL_WIDTH
    } else {
        usual_room
    };

    let mut width = MIN_WIDTH;
    for MarginLabel { text, kind, .. } in &labels {
        width = kind.wrap(text, room).iter().map(|line| kind.width(line) + 1.0).fold(width, f64::max);
    }
    width
}

fn label_of_mark(mark: &ChartMark) -> MarginLabel<'_> {
    let kind = if mark.is_ringed { LabelKind::Ring } else { LabelKind::Line(None) };
    MarginLabel { text: &mark.label, kind, target: mark.point() }
}

/// Wraps the labels. Those that have to be shortened stay different from each other.
fn wrap_all(labels: &[MarginLabel<'_>], room: f64) -> Vec<Vec<String>> {
    let names: Vec<&str> = labels.iter().map(|label| label.text).collect();
    let as_lines = shortened_apart(&names, |name| LabelKind::Line(None).wrap(name, room));
    let after_samples = shortened_apart(&names, |name| LabelKind::Line(None).wrap(name, room - SAMPLE_WIDTH));
    let wrapped = labels.iter().zip(as_lines).zip(after_samples).map(|((label, lines), indented)| match label.kind {
        LabelKind::Line(_) => lines,
        LabelKind::Symbols(..) | LabelKind::Model(..) => indented,
        kind => kind.wrap(label.text, room),
    });
    wrapped.collect()
}

fn height(lines: &[String]) -> f64 {
    LINE_HEIGHT * lines.len() as f64 + LABEL_GAP
}

/// Returns the height that the labels of a panel need in a margin that is `room` wide.
pub(super) fn needed_height(panel: &ChartPanel, room: f64) -> f64 {
    wrap_all(&labels_of(panel), room).iter().map(|lines| height(lines)).sum()
}

/// Draws the labels of the lines, the bands and the `marks`, each as near to its target as the others allow.
pub(super) fn draw(svg: &mut Svg, plot: &PlotArea, panel: &ChartPanel, marks: &[&ChartMark], room: f64) {
    let mut labels = labels_of(panel);
    labels.extend(marks.iter().map(|mark| label_of_mark(mark)));
    labels.sort_by(|a, b| b.target.1.total_cmp(&a.target.1));

    let texts = wrap_all(&labels, room);
    let wanted: Vec<(f64, f64)> =
        labels.iter().zip(&texts).map(|(label, lines)| (plot.y.at(label.target.1), height(lines))).collect();
    let tops = spread(&wanted, plot.y.to - 4.0, plot.y.from + 4.0);
    for ((label, lines), top) in labels.iter().zip(&texts).zip(tops) {
        draw_label(svg, plot, label, lines, top);
    }
}

fn draw_label(svg: &mut Svg, plot: &PlotArea, label: &MarginLabel<'_>, lines: &[String], top: f64) {
    let left = plot.x.to + LEADER;
    let (x, y) = plot.at(label.target);
    let middle = top + LINE_HEIGHT * lines.len() as f64 / 2.0;
    let has_leader = match label.kind {
        LabelKind::Symbols(..) | LabelKind::Ring => false,
        // Steep leaders would bunch up, and the sample identifies the band anyway.
        LabelKind::Band(_) => (middle - y).abs() <= LINE_HEIGHT,
        _ => true,
    };
    if has_leader {
        // A long leader is dotted, so that it is not taken for a part of the curve.
        if plot.x.to - x > EDGE_SHARE * (plot.x.to - plot.x.from) {
            svg.path("pointer dotted", &format!("M{:.1} {y:.1}H{:.1}", x + 8.0, plot.x.to));
        }
        svg.path("pointer", &format!("M{:.1} {y:.1}L{:.1} {middle:.1}", plot.x.to + 2.0, left - 3.0));
    }

    match label.kind {
        LabelKind::Line(_) | LabelKind::LawOfCurve(_) => {}
        LabelKind::Band(rank) => {
            svg.path(&format!("sample {}", loss_class(rank)), &format!("M{left:.1} {:.1}h9v9h-9z", top + 2.5));
        }
        LabelKind::Diamond => svg.path("ink", &format!("M{left:.1} {:.1}l4.5 -4.5 4.5 4.5 -4.5 4.5z", top + 7.0)),
        LabelKind::Ring => {
            svg.path("ink", &format!("M{left:.1} {:.1}a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0 -9 0z", top + 7.0));
        }
        LabelKind::Symbols(colour, style) | LabelKind::Model(colour, style) => {
            let place = format!("translate({:.1} {:.1})", left + 4.5, top + 7.0);
            svg.push(&format!("<path class=\"bar c{colour}\" transform=\"{place}\" d=\"{}\"/>", symbol(style)));
        }
    }

    let class = match label.kind {
        LabelKind::Line(Some(colour)) | LabelKind::Symbols(colour, _) | LabelKind::Model(colour, _) => {
            format!("small tinted c{colour}")
        }
        LabelKind::LawOfCurve(colour) => format!("tinted c{colour}"),
        LabelKind::Line(None) => "small".to_owned(),
        LabelKind::Band(_) | LabelKind::Diamond | LabelKind::Ring => String::new(),
    };
    for (row, line) in lines.iter().enumerate() {
        svg.text(&class, left + label.kind.indent(), top + 11.0 + LINE_HEIGHT * row as f64, line);
    }
}

/// Moves labels apart, and returns their upper edges. They are given from the top down, as the wanted centre and the
/// height of each.
fn spread(labels: &[(f64, f64)], ceiling: f64, floor: f64) -> Vec<f64> {
    let heights: Vec<f64> = labels.iter().map(|&(_, height)| height).collect();
    let wanted: Vec<f64> = labels.iter().map(|(centre, height)| centre - (height - LABEL_GAP) / 2.0).collect();

    // Halfway between pushing all labels down and pushing them all up centres each cluster on its lines.
    let lowered = push_down(wanted.clone(), &heights, f64::NEG_INFINITY);
    let raised = push_up(wanted, &heights, f64::INFINITY);
    let centred = lowered.into_iter().zip(raised).map(|(low, high)| f64::midpoint(low, high)).collect();
    push_down(push_up(centred, &heights, floor), &heights, ceiling)
}

fn push_down(mut tops: Vec<f64>, heights: &[f64], mut first_free: f64) -> Vec<f64> {
    for (top, height) in tops.iter_mut().zip(heights) {
        *top = top.max(first_free);
        first_free = *top + height;
    }
    tops
}

fn push_up(mut tops: Vec<f64>, heights: &[f64], mut last_free: f64) -> Vec<f64> {
    for (top, height) in tops.iter_mut().zip(heights).rev() {
        *top = top.min(last_free - height);
        last_free = *top;
    }
    tops
}
