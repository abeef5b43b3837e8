//! Draws one panel into its place in a chart. Lengths are in pixels.

use super::axis::{AxisScale, PlotArea, scale_note};
use super::line::{ChartLine, Stroke};
use super::panel::{ChartBand, ChartPanel, ShadedRange};
use super::style::loss_class;
use super::svg::Svg;
use super::text::Font;
use super::{labels, mark_labels};

/// The height of a plot, unless its labels need more.
const PLOT_HEIGHT: f64 = 230.0;
/// The room above a plot without titles, and below the titles of any other plot.
const TOP_MARGIN: f64 = 16.0;
/// The room above the titles of a panel.
const TITLE_GAP: f64 = 6.0;
const TITLE_LINE_HEIGHT: f64 = 16.0;
const MAX_TITLE_LINES: usize = 3;
/// The room below a plot, for the x axis.
const BOTTOM_MARGIN: f64 = 44.0;
/// The room left of the values of the y axis, for its title.
const Y_TITLE_WIDTH: f64 = 24.0;
const MIN_TICK_WIDTH: f64 = 20.0;
/// The least space between two labels of the x axis.
const TICK_GAP: f64 = 5.0;

/// The place of a panel.
#[derive(Clone, Copy)]
pub(super) struct PanelFrame {
    left: f64,
    top: f64,
    width: f64,
    plot_top: f64,
    plot_bottom: f64,
    /// The room for the labels right of the plot.
    label_width: f64,
    /// False if the panel shares the y axis of its left neighbour.
    has_y_labels: bool,
    /// False if the panel shares the labels of its right neighbour.
    has_line_labels: bool,
}

impl PanelFrame {
    /// Returns a frame that is high enough for every panel of a `row`, so that their plots line up.
    pub(super) fn new(row: &[ChartPanel], (left, top): (f64, f64), width: f64, label_width: f64) -> PanelFrame {
        let title_height = match row.iter().map(|panel| title_lines(panel, width).len()).max() {
            Some(lines @ 1..) => TITLE_GAP + TITLE_LINE_HEIGHT * lines as f64,
            _ => 0.0,
        };
        let has_exit = row.iter().flat_map(|panel| &panel.lines).any(|line| line.leaves_plot);
        let plot_top = top + title_height + TOP_MARGIN + if has_exit { TITLE_GAP } else { 0.0 };
        let height = row.iter().map(|panel| labels::needed_height(panel, label_width)).fold(PLOT_HEIGHT, f64::max);
        let plot_bottom = plot_top + height;
        PanelFrame { left, top, width, plot_top, plot_bottom, label_width, has_y_labels: true, has_line_labels: true }
    }

    /// Places panels side by side, with plots of one width. The first has the y axis, and the last has the labels.
    pub(super) fn sharing_labels(row: &[ChartPanel], (left, top): (f64, f64), width: f64) -> Vec<PanelFrame> {
        let last = row.len() - 1;
        let label_width = labels::margin_width(&row[last..], false);
        let axis_width = y_axis_width(&row[0].y.labelled_ticks(row[0].y_range()));
        let step = (width - axis_width - label_width) / row.len() as f64;

        let plot = PanelFrame::new(row, (left + axis_width, top), step, label_width);
        let inner = PanelFrame { label_width: 0.0, has_y_labels: false, has_line_labels: false, ..plot };
        let mut frames: Vec<PanelFrame> =
            (0..row.len()).map(|column| inner.moved_right(step * column as f64)).collect();
        frames[0] = PanelFrame { left, width: axis_width + step, has_y_labels: true, ..inner };
        frames[last] = PanelFrame { width: step + label_width, label_width, has_line_labels: true, ..frames[last] };
        frames
    }

    pub(super) fn moved_right(self, distance: f64) -> PanelFrame {
        PanelFrame { left: self.left + distance, ..self }
    }

    pub(super) fn bottom(&self) -> f64 {
        self.plot_bottom + BOTTOM_MARGIN
    }
}

/// Returns the lines of the title and the subtitle, each with its class.
fn title_lines(panel: &ChartPanel, width: f64) -> Vec<(&'static str, String)> {
    let title = Font::PANEL_TITLE.wrap(&panel.title, width, MAX_TITLE_LINES);
    let subtitle = Font::PLAIN.wrap(&panel.subtitle, width, MAX_TITLE_LINES);
    title.into_iter().map(|line| ("heading", line)).chain(subtitle.into_iter().map(|line| ("faint", line))).collect()
}

/// Draws a panel. One without points gets only its titles.
pub(super) fn draw(svg: &mut Svg, panel: &ChartPanel, frame: &PanelFrame) {
    let y_range = panel.y_range();
    let y_ticks = panel.y.labelled_ticks(y_range);
    let plot_left = frame.left + if frame.has_y_labels { y_axis_width(&y_ticks) } else { 0.0 };
    let right = frame.left + frame.width;

    // In a row that shares its labels, every title starts above its plot.
    let title_left = if frame.has_line_labels { frame.left } else { plot_left };
    for (row, (class, line)) in title_lines(panel, right - title_left).iter().enumerate() {
        svg.text(class, title_left, frame.top + TITLE_GAP + TITLE_LINE_HEIGHT * (row + 1) as f64, line);
    }

    let Some(x_range) = panel.x_range() else { return };
    let plot = PlotArea {
        x: AxisScale { range: x_range, from: plot_left, to: right - frame.label_width - labels::LEADER },
        y: AxisScale { range: y_range, from: frame.plot_bottom, to: frame.plot_top },
    };

    draw_y_axis(svg, &plot, &y_ticks, frame.has_y_labels);
    if frame.has_y_labels {
        svg.upright(frame.left + 10.0, f64::midpoint(plot.y.from, plot.y.to), &y_title(panel));
    }
    if let Some(shaded) = &panel.shaded {
        draw_shaded(svg, &plot, shaded, panel.marks().any(|mark| shaded.contains(mark.x)));
    }
    for band in &panel.bands {
        draw_band(svg, &plot, band);
    }
    draw_x_axis(svg, &plot, panel);

    // The rings lie below all symbols, so that they hide none.
    mark_labels::draw_rings(svg, &plot, panel);
    for line in bottom_to_top(&panel.lines) {
        line.draw(svg, &plot);
        if line.leaves_plot
            && let Some(exit) = line.marks.last()
        {
            // A leader along the top edge would look like a plateau, so the label stands where the line leaves.
            let x = plot.x.at(exit.x).min(right - Font::LABEL.width(&line.label));
            svg.text("small", x, plot.y.to - 7.0, &line.label);
        }
    }

    let unplaced = mark_labels::draw(svg, &plot, panel);
    if frame.has_line_labels {
        labels::draw(svg, &plot, panel, &unplaced, frame.label_width);
    }
}

/// Returns the room left of a plot, for the title and the labelled ticks of its y axis.
fn y_axis_width(ticks: &[(f64, String)]) -> f64 {
    Y_TITLE_WIDTH + ticks.iter().map(|(_, label)| Font::PLAIN.width(label)).fold(MIN_TICK_WIDTH, f64::max)
}

fn y_title(panel: &ChartPanel) -> String {
    let range = panel.y_range();
    let title = Font::PLAIN.cut(&panel.y.title, PLOT_HEIGHT - TOP_MARGIN);
    match title.strip_suffix(')') {
        // A unit and the scale share one pair of brackets.
        Some(unclosed) if range.is_log => format!("{unclosed}, log scale)"),
        _ => title + scale_note(range),
    }
}

/// Orders the lines for drawing. Laws lie on top of the curves, so that they stay visible on a curve that reaches them.
/// Among the curves, the first and the advised one lie on top. Curves coincide mostly at small sizes, so the one with
/// the leftmost ring is drawn last, and that ring shows its own symbol.
fn bottom_to_top(lines: &[ChartLine]) -> Vec<&ChartLine> {
    let mut lines: Vec<&ChartLine> = lines.iter().rev().collect();
    lines.sort_by_key(|line| {
        let layer = match line.stroke {
            Stroke::Thin => 0,
            Stroke::Solid | Stroke::Line | Stroke::Guess => 1,
            Stroke::Dashed | Stroke::Limit | Stroke::Fitted => 2,
            Stroke::Dots | Stroke::Diamonds => 3,
        };
        (layer, line.marks.iter().position(|mark| mark.is_ringed).map(std::cmp::Reverse))
    });
    lines
}

fn draw_y_axis(svg: &mut Svg, PlotArea { x, y }: &PlotArea, ticks: &[(f64, String)], has_labels: bool) {
    for (tick, label) in ticks {
        svg.path("gridline", &format!("M{:.1} {:.1}H{:.1}", x.from, y.at(*tick), x.to));
        if has_labels {
            svg.text("end faint", x.from - 5.0, y.at(*tick) + 4.0, label);
        }
    }
}

/// Draws every tick. The first one is labelled, and then the others from the right, as far as there is room.
fn draw_x_axis(svg: &mut Svg, PlotArea { x, y }: &PlotArea, panel: &ChartPanel) {
    svg.path("axis", &format!("M{:.1} {:.1}H{:.1}", x.from, y.from, x.to));

    let ticks = panel.x_ticks(x.range);
    let mut taken: Vec<(f64, f64)> = Vec::new();
    for &tick in ticks.iter().take(1).chain(ticks.iter().skip(1).rev()) {
        let place = x.at(tick);
        svg.path("axis", &format!("M{place:.1} {:.1}v4", y.from));

        let label = panel.x.label(tick);
        let reach = f64::midpoint(Font::PLAIN.width(&label), TICK_GAP);
        if taken.iter().all(|(other, other_reach)| (place - other).abs() >= reach + other_reach) {
            svg.text("mid faint", place, y.from + 17.0, &label);
            taken.push((place, reach));
        }
    }

    let title = Font::PLAIN.cut(&panel.x.title, x.to - x.from + 2.0 * labels::LEADER) + scale_note(x.range);
    svg.text("mid faint", f64::midpoint(x.from, x.to), y.from + 34.0, &title);
}

fn draw_band(svg: &mut Svg, plot: &PlotArea, band: &ChartBand) {
    svg.path(&format!("loss {}", loss_class(band.rank)), &plot.area(&band.edges));
}

/// Draws a shaded range. If it `has_marks`, its label stands above the plot, where it hides none of them.
fn draw_shaded(svg: &mut Svg, PlotArea { x, y }: &PlotArea, shaded: &ShadedRange, has_marks: bool) {
    /// In a narrower range, the label stands upright.
    const MIN_LABEL_WIDTH: f64 = 70.0;
    const MAX_LINES: usize = 6;

    let edge = x.at(shaded.edge);
    let end = if shaded.is_at_left { x.from } else { x.to };
    svg.path(
        &format!("loss {}", loss_class(None)),
        &format!("M{end:.1} {:.1}H{edge:.1}V{:.1}H{end:.1}z", y.to, y.from),
    );

    if has_marks {
        let left = edge.min(end).min(x.to - Font::LABEL.width(&shaded.label));
        return svg.text("small", left, y.to - 4.0, &shaded.label);
    }

    let room = (edge - end).abs();
    let centre = f64::midpoint(edge, end);
    let middle = f64::midpoint(y.from, y.to);
    if room < MIN_LABEL_WIDTH {
        return svg.upright(centre + 4.0, middle, &Font::PLAIN.cut(&shaded.label, y.from - y.to));
    }
    for (row, line) in Font::LABEL.wrap(&shaded.label, room, MAX_LINES).iter().enumerate() {
        svg.text("mid small", centre, middle + labels::LINE_HEIGHT * row as f64, line);
    }
}
