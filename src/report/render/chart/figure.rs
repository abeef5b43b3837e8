//! A figure: a title, a few panels whose lines and bands are labelled directly, and a caption.
//!
//! Lengths are in pixels. Points and intervals are in the units of their axes until a `PlotArea` converts them.

use super::axis::{AxisRange, AxisScale, AxisUnit, ChartAxis, PlotArea, Point};
use super::labels::{self, MarginLabel, wrapped};
pub(crate) use super::line::{ChartMark, FigureLine, Stroke};
use super::style::STYLE;
use super::svg::{CHARACTER, Svg, cut, width};
use crate::report::render::html;
use crate::report::render::xml::escaped;

const MARGIN: f64 = 14.0;
/// The height of a panel, unless its labels need more.
const PANEL_HEIGHT: f64 = 290.0;
/// The part of a panel's height that the labels in its margin cannot use.
const HEIGHT_BESIDES_LABELS: f64 = 60.0;
/// The room left of a plot, for the title of the y axis and for values of up to `SHORT_TICK` characters.
const LEFT_MARGIN: f64 = 46.0;
const SHORT_TICK: usize = 3;
/// The room for each further character of a value.
const TICK_CHARACTER_WIDTH: f64 = 9.0;
/// The room right of a plot, for the labels of the lines.
const RIGHT_MARGIN: f64 = 174.0;
/// The room right of a plot if all labels are short.
const NARROW_RIGHT_MARGIN: f64 = 112.0;
/// The room above a plot, for the titles.
const TOP_MARGIN: f64 = 52.0;
/// The room above a plot without titles.
const UNTITLED_TOP_MARGIN: f64 = 16.0;
/// The room below a plot, for the x axis.
const BOTTOM_MARGIN: f64 = 48.0;
/// The space for one line of the title, and for one of the caption.
const TITLE_LINE_HEIGHT: f64 = 21.0;
const CAPTION_LINE_HEIGHT: f64 = 15.0;
/// The estimated width of a character of the title, and of the caption.
const TITLE_CHARACTER_WIDTH: f64 = 9.0;
const CAPTION_CHARACTER_WIDTH: f64 = 6.3;
const MAX_TITLE_LINES: usize = 4;
const MAX_CAPTION_LINES: usize = 16;
/// The x axis is logarithmic if its largest value is more than this multiple of its smallest.
const LOG_AXIS_RATIO: f64 = 64.0;
/// A logarithmic x axis extends beyond its values by this factor at both ends.
const LOG_MARGIN_FACTOR: f64 = 1.15;
/// Wide intervals extend the y axis by at most this factor, so that they do not flatten the curves.
const MAX_WHISKER_REACH: f64 = 1.3;
/// The interval of a circled mark is part of the answer, so it is shown up to this multiple of the mark's value.
const MAX_RINGED_REACH: f64 = 8.0;
/// The estimated width of a character of a panel's title.
const PANEL_TITLE_CHARACTER_WIDTH: f64 = 7.8;
/// The y axis ends at this multiple of the highest value shown.
const HEADROOM_FACTOR: f64 = 1.05;
/// Replaces `HEADROOM_FACTOR` if a point is circled, to leave room for the text above the ring.
const RING_HEADROOM_FACTOR: f64 = 1.14;
/// A lower limit for the extent of an axis, which keeps the range from being empty if all values are zero.
const MIN_EXTENT: f64 = 1e-9;

/// A vertical stretch as (x, y of one end, y of the other end), in the units of the axes.
type VerticalSpan = (f64, f64, f64);

#[derive(Default)]
pub(crate) struct Figure {
    pub(crate) title: String,
    pub(crate) panels: Vec<FigurePanel>,
    pub(crate) caption: String,
}

/// One plot. Its y axis starts at zero and includes every line, unless it has a fixed range.
#[derive(Default)]
pub(crate) struct FigurePanel {
    pub(crate) title: String,
    pub(crate) subtitle: String,
    pub(crate) x: ChartAxis,
    pub(crate) y: ChartAxis,
    pub(crate) bands: Vec<FigureBand>,
    pub(crate) lines: Vec<FigureLine>,
}

/// A coloured area between two lines.
pub(crate) struct FigureBand {
    pub(crate) label: String,
    pub(crate) colour: usize,
    /// The cross-sections of the band, from left to right. Their ends trace the two lines that bound the band.
    pub(crate) edges: Vec<VerticalSpan>,
}

impl Figure {
    /// Draws the panels in the grid that comes closest to the shape of a slide.
    pub(crate) fn to_slide(&self, is_file: bool) -> Option<String> {
        // Four panels form a square. Three panels, or five and more, are drawn in rows of three.
        let columns = if matches!(self.panels.len(), 1 | 2 | 4) { 2 } else { 3 };
        self.to_svg(columns, is_file)
    }

    /// Draws the figure twice, for wide and for narrow screens. A page shows the version that fits.
    pub(crate) fn to_html(&self) -> String {
        let is_file = false;
        let Some((wide, narrow)) = self.to_slide(is_file).zip(self.to_svg(1, is_file)) else { return String::new() };
        html::by_width(&format!("<figure>{wide}</figure>\n"), &format!("<figure>{narrow}</figure>\n"))
    }

    /// Draws the panels in rows of `columns`, or returns `None` if there are none. One column of several panels suits a
    /// phone.
    pub(crate) fn to_svg(&self, columns: usize, is_file: bool) -> Option<String> {
        if self.panels.is_empty() {
            return None;
        }

        let panel_width = self.panel_width(columns);
        let columns = columns.clamp(1, self.panels.len());
        let inner_width = panel_width * columns as f64;
        let title = wrapped(&self.title, (inner_width / TITLE_CHARACTER_WIDTH) as usize, MAX_TITLE_LINES);
        let caption = wrapped(&self.caption, (inner_width / CAPTION_CHARACTER_WIDTH) as usize, MAX_CAPTION_LINES);
        let top = MARGIN + TITLE_LINE_HEIGHT * title.len() as f64;
        let panel_height = self.panels.iter().map(FigurePanel::height).fold(PANEL_HEIGHT, f64::max);
        let bottom = top + panel_height * self.panels.len().div_ceil(columns) as f64;
        let height = bottom + CAPTION_LINE_HEIGHT * caption.len() as f64 + MARGIN;

        let mut svg =
            Svg::new(inner_width + 2.0 * MARGIN, height, &self.name(), &self.description(), is_file.then_some(STYLE));
        for (row, line) in title.iter().enumerate() {
            svg.text("title", MARGIN, MARGIN + 12.0 + TITLE_LINE_HEIGHT * row as f64, line);
        }
        for (index, panel) in self.panels.iter().enumerate() {
            let left = MARGIN + panel_width * (index % columns) as f64;
            panel.draw(&mut svg, (left, top + panel_height * (index / columns) as f64), (panel_width, panel_height));
            svg.push("\n");
        }
        for (row, line) in caption.iter().enumerate() {
            svg.text("faint", MARGIN, bottom + 12.0 + CAPTION_LINE_HEIGHT * row as f64, line);
        }
        Some(svg.finish())
    }

    /// Returns the title for screen readers. A figure without one is named after its panels.
    fn name(&self) -> String {
        if !self.title.is_empty() {
            return self.title.clone();
        }
        self.panels.iter().map(|panel| panel.title.as_str()).collect::<Vec<_>>().join("; ")
    }

    /// Returns the caption for screen readers, followed by the ends of each line that joins symbols.
    fn description(&self) -> String {
        let mut parts = vec![self.caption.clone()];
        for FigurePanel { x, y, lines, .. } in &self.panels {
            for line in lines.iter().filter(|line| line.style.is_some() && line.stroke == Stroke::Solid) {
                let marks: Vec<&ChartMark> = line.drawn_marks().collect();
                let [first, .., last] = marks[..] else { continue };
                let [from, to] = [first, last].map(|mark| format!("{} at {}", (y.shown)(mark.y), (x.shown)(mark.x)));
                parts.push(format!("{} from {from} to {to}", line.label));
            }
        }
        parts.join("; ")
    }

    /// Returns the width of each panel in a grid of at most `max_columns` columns.
    fn panel_width(&self, max_columns: usize) -> f64 {
        let is_for_phone = max_columns == 1;
        if is_for_phone {
            400.0
        } else if self.panels.len() == 1 {
            600.0
        } else if max_columns == 2 || self.panels.len() == 2 {
            530.0
        } else {
            440.0
        }
    }
}

/// Gives the panels one y axis, which includes all their lines and intervals.
pub(crate) fn share_y_axis(panels: &mut [FigurePanel]) {
    let high = panels.iter().map(|panel| panel.y_range().high).fold(MIN_EXTENT, f64::max);
    for panel in panels {
        panel.y.range = Some(AxisRange { low: 0.0, high, is_log: false });
    }
}

impl FigurePanel {
    /// Makes a figure of this panel alone, whose subtitle becomes the caption. Without any mark, the figure is empty.
    pub(crate) fn alone(mut self) -> Figure {
        let title = std::mem::take(&mut self.title);
        let caption = std::mem::take(&mut self.subtitle);
        let has_marks = self.marks().next().is_some();
        Figure { title, panels: if has_marks { vec![self] } else { Vec::new() }, caption }
    }

    fn marks(&self) -> impl Iterator<Item = &ChartMark> {
        self.lines.iter().flat_map(FigureLine::drawn_marks)
    }

    /// Returns the height that the labels of the lines need.
    fn height(&self) -> f64 {
        labels::needed_height(self.lines.iter().map(|line| line.label.as_str())) + HEIGHT_BESIDES_LABELS
    }

    /// Draws the title and the subtitle, each cut to the width of the panel.
    fn draw_titles(&self, svg: &mut Svg, (left, top): (f64, f64), panel_width: f64) {
        let title = escaped(&cut(&self.title, (panel_width / PANEL_TITLE_CHARACTER_WIDTH) as usize));
        let baseline = top + 20.0;
        svg.push(&format!(
            "<text class=\"small\" x=\"{left:.1}\" y=\"{baseline:.1}\"><tspan font-size=\"14\">{title}</tspan></text>"
        ));
        svg.text("faint", left, top + 36.0, &cut(&self.subtitle, (panel_width / CHARACTER) as usize));
    }

    /// Draws the panel with its top left corner at (`left`, `top`). A panel without points gets only its titles.
    fn draw(&self, svg: &mut Svg, (left, top): (f64, f64), (panel_width, panel_height): (f64, f64)) {
        let has_titles = !self.title.is_empty() || !self.subtitle.is_empty();
        if has_titles {
            self.draw_titles(svg, (left, top), panel_width);
        }

        let Some(x_range) = self.x_range() else { return };
        let y_range = self.y_range();
        let y_ticks = self.y.ticks(&[], y_range);
        let longest_tick = y_ticks.iter().map(|&tick| self.y.label(tick).chars().count()).fold(SHORT_TICK, usize::max);
        let left_margin = LEFT_MARGIN + TICK_CHARACTER_WIDTH * (longest_tick - SHORT_TICK) as f64;
        let top_margin = if has_titles { TOP_MARGIN } else { UNTITLED_TOP_MARGIN };
        let plot = PlotArea {
            x: AxisScale { range: x_range, from: left + left_margin, to: left + panel_width - self.right_margin() },
            y: AxisScale { range: y_range, from: top + panel_height - BOTTOM_MARGIN, to: top + top_margin },
        };

        self.draw_axes(svg, &plot, &y_ticks);
        svg.upright(left + 10.0, f64::midpoint(plot.y.from, plot.y.to), &self.y.title);
        for band in &self.bands {
            band.draw(svg, &plot);
        }
        for line in &self.lines {
            line.draw(svg, &plot);
            if let Some(exit) = line.marks.last().filter(|_| line.leaves_plot) {
                // A leader along the top edge would look like a plateau, so the label stands where the line leaves.
                let x = plot.x.at(exit.x).min(left + panel_width - width(&line.label) - MARGIN);
                svg.text("small", x, plot.y.to - 3.0, &line.label);
            }
        }

        let mut margin_labels = labels::draw_beside_marks(svg, &plot, &self.lines);
        margin_labels.extend(self.labels(&plot));
        labels::draw_in_margin(svg, &plot, margin_labels);
    }

    /// Returns the room for the labels right of the plot. Short labels leave more room to the plot.
    fn right_margin(&self) -> f64 {
        const LABEL_PADDING: f64 = 20.0;

        let are_labels_short = self.lines.iter().all(|line| width(&line.label) + LABEL_PADDING <= NARROW_RIGHT_MARGIN);
        if self.bands.is_empty() && are_labels_short { NARROW_RIGHT_MARGIN } else { RIGHT_MARGIN }
    }

    /// Returns the fixed range of the x axis, or else the range of the marks with a margin; `None` without marks.
    fn x_range(&self) -> Option<AxisRange> {
        let lowest = self.marks().map(|mark| mark.x).reduce(f64::min)?;
        let highest = self.marks().map(|mark| mark.x).reduce(f64::max)?;
        if self.x.range.is_some() {
            return self.x.range;
        }
        if lowest > 0.0 && highest > LOG_AXIS_RATIO * lowest {
            return Some(AxisRange {
                low: lowest / LOG_MARGIN_FACTOR,
                high: highest * LOG_MARGIN_FACTOR,
                is_log: true,
            });
        }

        let margin = linear_margin(lowest, highest);
        Some(AxisRange { low: lowest - margin, high: highest + margin, is_log: false })
    }

    /// Returns the fixed range of the y axis, or else a range from zero that includes all lines and bands.
    pub(super) fn y_range(&self) -> AxisRange {
        if let Some(range) = self.y.range {
            return range;
        }

        let band_tops = self.bands.iter().flat_map(|band| &band.edges).map(|&(_, from, to)| from.max(to));
        let highest_value = self.marks().map(|mark| mark.y).chain(band_tops).fold(0.0, f64::max);

        let mut highest_shown = if highest_value > 0.0 { highest_value } else { 1.0 };
        for mark in self.marks() {
            let Some((_, high)) = mark.interval else { continue };
            let ringed_reach = if mark.is_ringed { MAX_RINGED_REACH * mark.y } else { 0.0 };
            highest_shown = highest_shown.max(high.min(ringed_reach.max(MAX_WHISKER_REACH * highest_value)));
        }

        let has_ring = self.marks().any(|mark| mark.is_ringed);
        let headroom = if has_ring { RING_HEADROOM_FACTOR } else { HEADROOM_FACTOR };
        AxisRange { low: 0.0, high: headroom * highest_shown, is_log: false }
    }

    /// Returns the values to label on the x axis.
    fn x_ticks(&self, range: AxisRange) -> Vec<f64> {
        const MAX_STEPS: f64 = 5.0;

        let is_plain_linear_axis = !self.x.is_chosen && !range.is_log && self.x.unit == AxisUnit::Number;
        if is_plain_linear_axis {
            return self.x.steps(range.low, range.high, MAX_STEPS);
        }

        // The points of a guide or of a fitted law get no ticks.
        let measured = self.lines.iter().filter(|line| !matches!(line.stroke, Stroke::Dashed | Stroke::Fitted));
        let mut values: Vec<f64> = measured.flat_map(FigureLine::drawn_marks).map(|mark| mark.x).collect();
        values.sort_by(f64::total_cmp);
        values.dedup();
        self.x.ticks(&values, range)
    }

    fn draw_axes(&self, svg: &mut Svg, PlotArea { x, y }: &PlotArea, y_ticks: &[f64]) {
        svg.path("axis", &format!("M{:.1} {:.1}V{:.1}H{:.1}", x.from, y.to, y.from, x.to));
        for &tick in y_ticks {
            svg.path("axis", &format!("M{:.1} {:.1}h-4", x.from, y.at(tick)));
            svg.text("end faint", x.from - 7.0, y.at(tick) + 4.0, &self.y.label(tick));
        }

        // A tick is skipped if its label would overlap the previous one.
        let mut previous_end = f64::NEG_INFINITY;
        for tick in self.x_ticks(x.range) {
            let label = self.x.label(tick);
            let place = x.at(tick);
            if place - width(&label) / 2.0 > previous_end {
                svg.path("axis", &format!("M{place:.1} {:.1}v4", y.from));
                svg.text("mid faint", place, y.from + 17.0, &label);
                previous_end = place + width(&label) / 2.0 + 4.0;
            }
        }

        svg.text("mid faint", f64::midpoint(x.from, x.to), y.from + 33.0, &self.x.title);
    }

    /// Returns the labels of the lines and bands, without the empty ones.
    fn labels(&self, plot: &PlotArea) -> Vec<MarginLabel> {
        let mut labels = Vec::new();
        for line in self.lines.iter().filter(|line| !line.leaves_plot) {
            if let Some(last) = line.drawn_marks().last() {
                labels.push(MarginLabel {
                    text: line.label.clone(),
                    colour: line.colour,
                    target: plot.at(last.point()),
                });
            }
        }
        for band in &self.bands {
            if let Some(place) = band.label_place() {
                labels.push(MarginLabel {
                    text: band.label.clone(),
                    colour: Some(band.colour),
                    target: plot.at(place),
                });
            }
        }
        labels.retain(|label| !label.text.is_empty());
        labels
    }
}

/// Returns the margin at both ends of a linear x axis, in the units of the axis. Values that lie close together get a
/// margin in proportion to their magnitude instead of their spread.
fn linear_margin(lowest: f64, highest: f64) -> f64 {
    /// Values lie close together if their spread is at most this share of the highest value.
    const SMALL_SPREAD: f64 = 0.1;
    const SHARE_OF_SPREAD: f64 = 0.04;
    const SHARE_OF_MAGNITUDE: f64 = 0.1;

    let spread = highest - lowest;
    if spread > SMALL_SPREAD * highest {
        SHARE_OF_SPREAD * spread
    } else {
        SHARE_OF_MAGNITUDE * highest.max(MIN_EXTENT)
    }
}

impl FigureBand {
    /// Returns the point that the label leads to: the middle of the band's rightmost cross-section, or of its thickest
    /// cross-section if the band has nearly vanished at the right.
    fn label_place(&self) -> Option<Point> {
        /// A band has nearly vanished where it has less than this share of its greatest thickness.
        const VANISHED_SHARE: f64 = 0.1;

        let thickness = |&(_, from, to): &VerticalSpan| (from - to).abs();
        let thickest = self.edges.iter().max_by(|a, b| thickness(a).total_cmp(&thickness(b)))?;
        let rightmost = self.edges.last()?;
        let has_vanished = thickness(rightmost) < VANISHED_SHARE * thickness(thickest);
        let &(x, from, to) = if has_vanished { thickest } else { rightmost };
        Some((x, f64::midpoint(from, to)))
    }

    fn draw(&self, svg: &mut Svg, plot: &PlotArea) {
        let one_boundary = self.edges.iter().map(|&(x, from, _)| (x, from));
        let other_boundary = self.edges.iter().rev().map(|&(x, _, to)| (x, to));
        let colour = self.colour;
        let outline = plot.path(one_boundary.chain(other_boundary));
        svg.push(&format!("<path class=\"bar c{colour}\" fill-opacity=\".45\" d=\"{outline}z\"/>"));
    }
}
