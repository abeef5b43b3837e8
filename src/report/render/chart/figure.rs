//! A figure for a slide: a finding as the title, a few panels whose lines and bands are labelled directly, and a
//! caption.
//!
//! Lengths are in pixels, and y grows downwards. Points and intervals are in the units of their axes until a
//! `PlotArea` converts them. A "whisker" is the vertical line that shows the confidence interval of a point.

use super::axis::{AxisRange, AxisScale, AxisUnit, ChartAxis};
use super::style::STYLE;
use super::svg::{CHARACTER, Svg, cut, shortened_apart, width};
use crate::engine::OrderBy;
use crate::report::render::html;
use crate::report::render::table::broken;
use crate::report::render::xml::escaped;

const MARGIN: f64 = 14.0;
const PANEL_HEIGHT: f64 = 290.0;
/// The room left of a plot, for the values of the y axis.
const LEFT_MARGIN: f64 = 46.0;
/// The room right of a plot, for the labels of the lines.
const RIGHT_MARGIN: f64 = 174.0;
/// The room right of a plot if all labels are short.
const NARROW_RIGHT_MARGIN: f64 = 112.0;
/// The room above a plot, for the titles.
const TOP_MARGIN: f64 = 52.0;
/// The room below a plot, for the x axis.
const BOTTOM_MARGIN: f64 = 48.0;
const LINE_HEIGHT: f64 = 13.0;
/// The maximum number of characters in a line of a label.
const LABEL_COLUMNS: usize = 21;
/// A curve with more points is drawn without dots.
const MAX_DOTS: usize = 24;
/// A shorter interval would hide behind its dot.
const SHORTEST_WHISKER: f64 = 9.0;
/// The space for one line of the title, and for one of the caption.
const TITLE_LINE_HEIGHT: f64 = 21.0;
const CAPTION_LINE_HEIGHT: f64 = 15.0;
/// The estimated width of a character of the title, and of the caption.
const TITLE_CHARACTER_WIDTH: f64 = 9.0;
const CAPTION_CHARACTER_WIDTH: f64 = 6.3;
const MAX_TITLE_LINES: usize = 4;
const MAX_CAPTION_LINES: usize = 10;
/// The x axis is logarithmic if its largest value is more than this multiple of its smallest.
const LOG_AXIS_RATIO: f64 = 64.0;
/// A logarithmic x axis extends beyond its values by this factor at both ends.
const LOG_MARGIN_FACTOR: f64 = 1.15;
/// Wide intervals extend the y axis by at most this factor, so that they do not flatten the curves.
const MAX_WHISKER_REACH: f64 = 1.3;
/// The estimated width of a character of a panel's title.
const PANEL_TITLE_CHARACTER_WIDTH: f64 = 7.8;
/// The y axis ends at this multiple of the highest value shown.
const HEADROOM_FACTOR: f64 = 1.05;
/// Replaces `HEADROOM_FACTOR` if a point is circled, to leave room for the text above the ring.
const RING_HEADROOM_FACTOR: f64 = 1.14;
/// A lower limit for the extent of an axis, which keeps the range from being empty if all values are zero.
const MIN_EXTENT: f64 = 1e-9;
/// The number of the grey class of the style sheet.
pub(crate) const GREY: usize = 19;

/// A point as (x, y), in the units of the axes.
type Point = (f64, f64);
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

#[derive(Default)]
pub(crate) struct FigureLine {
    /// Drawn to the right of the plot, at the height of the last point. It may be empty.
    pub(crate) label: String,
    /// The number of a class `c0` to `c24` of the style sheet, or `None` for grey.
    pub(crate) colour: Option<usize>,
    pub(crate) stroke: Stroke,
    pub(crate) points: Vec<Point>,
    /// The 95 % intervals of the points, each with the lower end first.
    pub(crate) intervals: Vec<VerticalSpan>,
    /// A point to circle, and the text to write near the ring.
    pub(crate) ring: Option<(Point, String)>,
    /// The `curve_id` of a sweep's curve that the line shows.
    pub(crate) curve: Option<usize>,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Stroke {
    /// A solid line through dots.
    #[default]
    Solid,
    /// A solid line without dots, for a panel in which dots stand for measurements.
    Line,
    /// A thin solid line, for one of many curves in the background.
    Thin,
    Dashed,
    Dots,
    HollowDots,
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
        let bottom = top + PANEL_HEIGHT * self.panels.len().div_ceil(columns) as f64;
        let height = bottom + CAPTION_LINE_HEIGHT * caption.len() as f64 + MARGIN;

        let mut svg =
            Svg::new(inner_width + 2.0 * MARGIN, height, &self.title, &self.caption, is_file.then_some(STYLE));
        for (row, line) in title.iter().enumerate() {
            svg.text("title", MARGIN, MARGIN + 12.0 + TITLE_LINE_HEIGHT * row as f64, line);
        }
        for (index, panel) in self.panels.iter().enumerate() {
            let left = MARGIN + panel_width * (index % columns) as f64;
            panel.draw(&mut svg, (left, top + PANEL_HEIGHT * (index / columns) as f64), panel_width);
            svg.push("\n");
        }
        for (row, line) in caption.iter().enumerate() {
            svg.text("faint", MARGIN, bottom + 12.0 + CAPTION_LINE_HEIGHT * row as f64, line);
        }
        Some(svg.finish())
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

/// Breaks a text into at most `max_lines` lines, and shortens what does not fit.
fn wrapped(text: &str, columns: usize, max_lines: usize) -> Vec<String> {
    let mut lines = broken(text, columns);
    lines.retain(|line| !line.is_empty());
    if lines.len() > max_lines {
        let rest = lines.split_off(max_lines - 1).join(" ");
        lines.push(rest);
    }
    lines.iter().map(|line| cut(line, columns)).collect()
}

/// The scales of a panel.
struct PlotArea {
    x: AxisScale,
    y: AxisScale,
}

impl PlotArea {
    /// Converts a point from the units of the axes to pixels.
    fn at(&self, (x, y): (f64, f64)) -> (f64, f64) {
        (self.x.at(x), self.y.at(y))
    }

    /// Returns the SVG path data of a line through the points.
    fn path(&self, points: impl Iterator<Item = (f64, f64)>) -> String {
        let places: Vec<String> = points.map(|point| self.at(point)).map(|(x, y)| format!("{x:.1} {y:.1}")).collect();
        format!("M{}", places.join("L"))
    }
}

/// A label in the right margin, and the place that it points to.
struct MarginLabel {
    text: String,
    colour: Option<usize>,
    target: (f64, f64),
}

impl MarginLabel {
    fn target_y(&self) -> f64 {
        let (_, y) = self.target;
        y
    }
}

impl FigurePanel {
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
    fn draw(&self, svg: &mut Svg, (left, top): (f64, f64), panel_width: f64) {
        self.draw_titles(svg, (left, top), panel_width);

        let mut xs: Vec<f64> = self.lines.iter().flat_map(|line| &line.points).map(|&(x, _)| x).collect();
        xs.sort_by(f64::total_cmp);
        let (Some(&lowest), Some(&highest)) = (xs.first(), xs.last()) else { return };
        let plot = PlotArea {
            x: AxisScale {
                range: self.x_range(lowest, highest),
                from: left + LEFT_MARGIN,
                to: left + panel_width - self.right_margin(),
            },
            y: AxisScale { range: self.y_range(), from: top + PANEL_HEIGHT - BOTTOM_MARGIN, to: top + TOP_MARGIN },
        };

        self.draw_axes(svg, &plot);
        for band in &self.bands {
            band.draw(svg, &plot);
        }
        for line in self.lines.iter().filter(|line| !line.points.is_empty()) {
            line.draw(svg, &plot);
        }

        let mut labels = self.draw_rings(svg, &plot);
        labels.extend(self.labels(&plot));
        draw_labels(svg, &plot, labels);
    }

    /// Returns the room for the labels right of the plot. Short labels leave more room to the plot.
    fn right_margin(&self) -> f64 {
        const LABEL_PADDING: f64 = 20.0;

        let are_labels_short = self.lines.iter().all(|line| width(&line.label) + LABEL_PADDING <= NARROW_RIGHT_MARGIN);
        if self.bands.is_empty() && are_labels_short { NARROW_RIGHT_MARGIN } else { RIGHT_MARGIN }
    }

    /// Returns the fixed range of the x axis, or else a range from `lowest` to `highest` with a margin.
    fn x_range(&self, lowest: f64, highest: f64) -> AxisRange {
        if let Some(range) = self.x.range {
            return range;
        }
        if lowest > 0.0 && highest > LOG_AXIS_RATIO * lowest {
            return AxisRange { low: lowest / LOG_MARGIN_FACTOR, high: highest * LOG_MARGIN_FACTOR, is_log: true };
        }

        let margin = linear_margin(lowest, highest);
        AxisRange { low: lowest - margin, high: highest + margin, is_log: false }
    }

    /// Returns the fixed range of the y axis, or else a range from zero that includes all lines and bands.
    fn y_range(&self) -> AxisRange {
        if let Some(range) = self.y.range {
            return range;
        }

        let line_values = self.lines.iter().flat_map(|line| &line.points).map(|&(_, y)| y);
        let band_tops = self.bands.iter().flat_map(|band| &band.edges).map(|&(_, from, to)| from.max(to));
        let highest_value = line_values.chain(band_tops).fold(MIN_EXTENT, f64::max);

        let whisker_tops = self.lines.iter().flat_map(|line| &line.intervals).map(|&(_, _, high)| high);
        let highest_shown = whisker_tops.fold(highest_value, f64::max).min(MAX_WHISKER_REACH * highest_value);

        let has_ring = self.lines.iter().any(|line| line.ring.is_some());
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

        // A dashed line is only a guide, so its points get no ticks.
        let undashed_lines = self.lines.iter().filter(|line| line.stroke != Stroke::Dashed);
        let mut values: Vec<f64> = undashed_lines.flat_map(|line| &line.points).map(|&(x, _)| x).collect();
        values.sort_by(f64::total_cmp);
        values.dedup();
        self.x.ticks(&values, range)
    }

    fn draw_axes(&self, svg: &mut Svg, PlotArea { x, y }: &PlotArea) {
        svg.path("axis", &format!("M{:.1} {:.1}V{:.1}H{:.1}", x.from, y.to, y.from, x.to));
        for tick in self.y.ticks(&[], y.range) {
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
        svg.upright(x.from - 36.0, f64::midpoint(y.from, y.to), &self.y.title);
    }

    /// Draws the rings, each with its text. Returns the texts that found no room near their ring, as margin labels.
    fn draw_rings(&self, svg: &mut Svg, plot: &PlotArea) -> Vec<MarginLabel> {
        let mut taken: Vec<TextBox> = Vec::new();
        let mut unplaced = Vec::new();
        for line in &self.lines {
            let Some((point, text)) = &line.ring else { continue };
            let (x, y) = plot.at(*point);
            svg.push(&format!("<circle class=\"ink\" cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"7\"/>"));

            if let Some(place) = self.find_free_place(plot, (x, y), text, &taken) {
                coloured_text(svg, "mid small", line.colour, (place.x, place.baseline), text);
                taken.push(place);
            } else {
                unplaced.push(MarginLabel { text: text.clone(), colour: line.colour, target: (x + 4.0, y) });
            }
        }
        unplaced
    }

    /// Finds a place for `text` near the pixel (`x`, `y`): inside the plot, and clear of all lines and `taken` places.
    fn find_free_place(&self, plot: &PlotArea, (x, y): (f64, f64), text: &str, taken: &[TextBox]) -> Option<TextBox> {
        let half_width = width(text) / 2.0;
        let sideways = half_width + 9.0;
        // The places to try, in order: above the point, below it, and then at its four corners.
        let offsets =
            [(0.0, -12.0), (0.0, 22.0), (-sideways, -6.0), (sideways, 16.0), (sideways, -6.0), (-sideways, 16.0)];
        for (right, down) in offsets {
            let place = TextBox { x: x + right, baseline: y + down, half_width };
            let overlaps_text = taken.iter().any(|other| other.overlaps(&place));
            if place.is_inside(plot) && !self.crosses(plot, &place) && !overlaps_text {
                return Some(place);
            }
        }
        None
    }

    /// Returns true if a line of the panel runs through a text.
    fn crosses(&self, plot: &PlotArea, text: &TextBox) -> bool {
        let mut segments = self.lines.iter().flat_map(|line| line.points.windows(2));
        segments.any(|ends| text.is_crossed_by(plot.at(ends[0]), plot.at(ends[1])))
    }

    /// Returns the labels of the lines and bands, without the empty ones.
    fn labels(&self, plot: &PlotArea) -> Vec<MarginLabel> {
        let mut labels = Vec::new();
        for line in &self.lines {
            if let Some(&last) = line.points.last() {
                labels.push(MarginLabel { text: line.label.clone(), colour: line.colour, target: plot.at(last) });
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

/// The area that a centred text occupies.
struct TextBox {
    x: f64,
    baseline: f64,
    /// The distance from the centre to either end.
    half_width: f64,
}

impl TextBox {
    /// Returns true if the segment between two pixels runs through the text. Evenly spaced points of it are tested.
    fn is_crossed_by(&self, (x0, y0): (f64, f64), (x1, y1): (f64, f64)) -> bool {
        const STEPS: u32 = 40;

        (0..=STEPS).any(|step| {
            let share = f64::from(step) / f64::from(STEPS);
            self.covers((x0 + share * (x1 - x0), y0 + share * (y1 - y0)))
        })
    }

    /// Returns true if a pixel lies on the text or close to it. The middle of the text is 4 pixels above its baseline.
    fn covers(&self, (x, y): (f64, f64)) -> bool {
        let is_within_width = (x - self.x).abs() < self.half_width + 3.0;
        let is_within_height = (y - self.baseline + 4.0).abs() < 8.0;
        is_within_width && is_within_height
    }

    fn overlaps(&self, other: &TextBox) -> bool {
        (self.x - other.x).abs() < self.half_width + other.half_width
            && (self.baseline - other.baseline).abs() < LINE_HEIGHT
    }

    fn is_inside(&self, plot: &PlotArea) -> bool {
        self.x - self.half_width > plot.x.from
            && self.x + self.half_width < plot.x.to + 10.0
            && self.baseline < plot.y.from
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

impl FigureLine {
    fn draw(&self, svg: &mut Svg, plot: &PlotArea) {
        let hollow = if self.stroke == Stroke::HollowDots { " hollow" } else { "" };
        let curve = self.curve.map_or(String::new(), |id| format!(" data-curve=\"{id}\""));
        svg.push(&format!("<g class=\"c{}{hollow}\"{curve}>", self.colour.unwrap_or(GREY)));
        let path = plot.path(self.points.iter().copied());
        match self.stroke {
            Stroke::Solid | Stroke::Line => svg.path("line", &path),
            Stroke::Thin => svg.path("whisker", &path),
            Stroke::Dashed if self.colour.is_some() => svg.path("whisker dashed", &path),
            Stroke::Dashed => svg.path("guide dashed", &path),
            Stroke::Dots | Stroke::HollowDots => {}
        }

        for &(x, low, high) in &self.intervals {
            let bottom = plot.y.at(low.max(0.0));
            let top = plot.y.at(high.min(plot.y.range.high));
            if bottom - top >= SHORTEST_WHISKER {
                svg.path("whisker", &format!("M{:.1} {bottom:.1}V{top:.1}", plot.x.at(x)));
            }
        }

        let has_dots = match self.stroke {
            Stroke::Dots | Stroke::HollowDots => true,
            Stroke::Solid => self.points.len() <= MAX_DOTS,
            Stroke::Line | Stroke::Thin | Stroke::Dashed => false,
        };
        if has_dots {
            // A hollow dot is larger and transparent, so that it does not hide a filled dot in the same place.
            let is_hollow = self.stroke == Stroke::HollowDots;
            let size = if is_hollow { "r=\"5.5\" fill-opacity=\"0\"" } else { "r=\"3.5\"" };
            for (x, y) in self.points.iter().map(|&point| plot.at(point)) {
                svg.push(&format!("<circle class=\"mark\" cx=\"{x:.1}\" cy=\"{y:.1}\" {size}/>"));
            }
        }
        svg.push("</g>");
    }
}

fn coloured_text(svg: &mut Svg, class: &str, colour: Option<usize>, (x, y): (f64, f64), text: &str) {
    let Some(colour) = colour else { return svg.text(class, x, y, text) };
    let text = escaped(text);
    svg.push(&format!(
        "<text class=\"{class} c{colour}\" x=\"{x:.1}\" y=\"{y:.1}\"><tspan fill=\"currentColor\">{text}</tspan></text>"
    ));
}

fn label_height(lines: &[String]) -> f64 {
    LINE_HEIGHT * lines.len() as f64 + 3.0
}

fn total_height(labels: &[Vec<String>]) -> f64 {
    labels.iter().map(|lines| label_height(lines)).sum()
}

/// Wraps each label into at most four lines. The limit is lowered until all labels together fit `max_height`, or until
/// each has a single line.
fn wrap_labels(labels: &[MarginLabel], max_height: f64) -> Vec<Vec<String>> {
    let names: Vec<&str> = labels.iter().map(|label| label.text.as_str()).collect();
    let mut texts = Vec::new();
    for max_lines in [4, 3, 2, 1] {
        texts = shortened_apart(&names, |name| wrapped(name, LABEL_COLUMNS, max_lines));
        if total_height(&texts) <= max_height {
            break;
        }
    }
    texts
}

/// Draws each label as near to the height of its target as the others allow.
fn draw_labels(svg: &mut Svg, plot: &PlotArea, mut labels: Vec<MarginLabel>) {
    labels.order_by(|a, b| a.target_y().total_cmp(&b.target_y()));
    let ceiling = plot.y.to - 10.0;
    let floor = plot.y.from + 30.0;
    let texts = wrap_labels(&labels, floor - ceiling);

    let mut next_free_y = ceiling;
    let mut remaining_height = total_height(&texts);
    let left = plot.x.to + 14.0;
    for (label, lines) in labels.iter().zip(&texts) {
        let (x, y) = label.target;
        // Centre the label on its target, but leave room for the labels below, and do not overlap the label above.
        let top = (y - LINE_HEIGHT / 2.0).min(floor - remaining_height).max(next_free_y);
        let leader = format!("M{:.1} {y:.1}L{:.1} {:.1}", x + 3.0, left - 3.0, top + LINE_HEIGHT / 2.0);
        svg.path(&format!("whisker dotted c{}", label.colour.unwrap_or(GREY)), &leader);
        for (row, line) in lines.iter().enumerate() {
            coloured_text(svg, "small", label.colour, (left, top + 10.5 + LINE_HEIGHT * row as f64), line);
        }
        next_free_y = top + label_height(lines);
        remaining_height -= label_height(lines);
    }
}
