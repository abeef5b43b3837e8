//! The lines of a panel. A "mark" is one value, and a "whisker" is the vertical line that shows its interval.

use super::axis::{AxisRange, PlotArea, Point};
use super::style::{self, GREY};
use super::svg::Svg;
use crate::report::render::xml::escaped;

/// On a line with more points, a symbol is left out if it is closer than `SYMBOL_GAP` pixels to the next.
const MAX_SYMBOLS: usize = 16;
const SYMBOL_GAP: f64 = 12.0;
/// An interval that is a smaller share of the axis would hide behind its symbol.
const SHORTEST_WHISKER: f64 = 0.039;
const CAP_WIDTH: f64 = 6.0;

#[derive(Clone, Default)]
pub(crate) struct ChartLine {
    /// Drawn to the right of the plot, at the height of the last mark. It may be empty.
    pub(crate) label: String,
    /// The number of a colour class of the style sheet, or `None` for grey.
    pub(crate) colour: Option<usize>,
    /// The style whose symbols the line has. Without one, it has plain dots.
    pub(crate) style: Option<usize>,
    pub(crate) stroke: Stroke,
    /// The values, ascending if a stroke joins them.
    pub(crate) marks: Vec<ChartMark>,
    /// The `curve_id` of each curve of a sweep that the line shows.
    pub(crate) curves: Vec<usize>,
    /// True if the line ends at the top of the plot, where its label then stands.
    pub(crate) leaves_plot: bool,
    /// True for a law that is too far above its curve to be shown whole, even on a logarithmic axis.
    pub(crate) is_distant: bool,
    /// The interval of the line as a shaded area, from left to right as (x, upper y, lower y). It may be empty.
    pub(crate) ribbon: Vec<(f64, f64, f64)>,
    /// Moves the line this many pixels to the right, so that its whiskers do not hide others.
    pub(crate) offset: f64,
}

/// A value, in the units of the axes.
#[derive(Clone, Default)]
pub(crate) struct ChartMark {
    pub(crate) x: f64,
    pub(crate) y: f64,
    /// The ends of its interval, the lower one first.
    pub(crate) interval: Option<(f64, f64)>,
    /// The tooltip of a symbol.
    pub(crate) title: String,
    /// A text to write beside the mark, if there is room.
    pub(crate) label: String,
    /// True for a less important symbol, which is drawn paler.
    pub(crate) is_pale: bool,
    /// True to circle the mark, as for the advised team.
    pub(crate) is_ringed: bool,
    /// True to draw a vertical line from the mark down to the axis.
    pub(crate) is_peak: bool,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Stroke {
    /// A solid line through dots.
    #[default]
    Solid,
    /// A solid line without dots, for a panel in which dots stand for measurements.
    Line,
    /// A dotted line, for a fitted law.
    Fitted,
    /// A thin solid line, for one of many curves in the background.
    Thin,
    /// A thin line through hollow symbols, for values that are guessed.
    Guess,
    /// A law.
    Dashed,
    /// Dashes with dots, for a limit that is tighter than the law.
    Limit,
    Dots,
    /// Hollow diamonds, for predictions.
    Diamonds,
}

impl Stroke {
    /// Returns true for a law or a limit.
    pub(crate) fn is_bound(self) -> bool {
        matches!(self, Stroke::Dashed | Stroke::Limit)
    }
}

impl ChartMark {
    pub(crate) fn at((x, y): Point) -> ChartMark {
        ChartMark { x, y, ..ChartMark::default() }
    }

    fn class(&self) -> &'static str {
        if self.is_pale { "mark pale" } else { "mark" }
    }

    /// Circles the mark, and writes a text near the ring.
    pub(crate) fn ring(&mut self, label: String) {
        self.is_ringed = true;
        self.label = label;
    }

    /// Returns the interval if it is long enough to be seen on an axis with this range.
    pub(super) fn whisker(&self, range: AxisRange) -> Option<(f64, f64)> {
        self.interval.filter(|&(low, high)| range.share(high) - range.share(low) >= SHORTEST_WHISKER)
    }

    /// Returns true for a ring or a peak, which is always drawn and labelled.
    pub(super) fn is_important(&self) -> bool {
        self.is_ringed || self.is_peak
    }

    pub(super) fn point(&self) -> Point {
        (self.x, self.y)
    }
}

impl ChartLine {
    /// Creates a grey line through the points.
    pub(crate) fn new(label: impl Into<String>, stroke: Stroke, points: Vec<Point>) -> ChartLine {
        let marks = points.into_iter().map(ChartMark::at).collect();
        ChartLine { label: label.into(), stroke, marks, ..ChartLine::default() }
    }

    /// Creates a line that has the colour and the symbols of a style.
    pub(crate) fn series(label: impl Into<String>, style: usize, stroke: Stroke, marks: Vec<ChartMark>) -> ChartLine {
        ChartLine { marks, ..ChartLine::new(label, stroke, Vec::new()).styled(style) }
    }

    pub(crate) fn coloured(self, colour: usize) -> ChartLine {
        ChartLine { colour: Some(colour), ..self }
    }

    pub(crate) fn styled(self, style: usize) -> ChartLine {
        ChartLine { style: Some(style), ..self.coloured(style::colour_of(style)) }
    }

    /// Returns the marks that have a place in a plot.
    pub(super) fn drawn_marks(&self) -> impl Iterator<Item = &ChartMark> + Clone {
        self.marks.iter().filter(|mark| mark.x.is_finite() && mark.y.is_finite())
    }

    pub(super) fn draw(&self, svg: &mut Svg, plot: &PlotArea) {
        if self.drawn_marks().next().is_none() {
            return;
        }

        let hollow = if self.stroke == Stroke::Guess { "hollow " } else { "" };
        svg.push(&format!("<g class=\"{hollow}c{}\">", self.colour.unwrap_or(GREY)));
        for id in &self.curves {
            svg.push(&format!("<g data-curve=\"{id}\">"));
        }

        let plot = &plot.moved_right(self.offset);
        if !self.ribbon.is_empty() {
            svg.path("band", &plot.area(&self.ribbon));
        }

        let path = plot.path(self.drawn_marks().map(ChartMark::point));
        match self.stroke {
            Stroke::Solid | Stroke::Line => svg.path("line", &path),
            Stroke::Fitted if self.colour.is_some() => svg.path("line fitted", &path),
            Stroke::Fitted => svg.path("ink fitted", &path),
            Stroke::Limit => svg.path("ink capped", &path),
            Stroke::Thin | Stroke::Guess => svg.path("whisker", &path),
            Stroke::Dashed if self.colour.is_some() => svg.path("whisker dashed", &path),
            Stroke::Dashed => svg.path("ink dashed", &path),
            Stroke::Dots | Stroke::Diamonds => {}
        }

        self.draw_verticals(svg, plot);
        match (self.stroke, self.style) {
            (Stroke::Line | Stroke::Fitted | Stroke::Thin | Stroke::Dashed | Stroke::Limit, _) => {}
            (Stroke::Diamonds, _) => self.draw_diamonds(svg, plot),
            (_, Some(style)) => self.draw_symbols(svg, plot, style),
            (_, None) => self.draw_dots(svg, plot),
        }
        svg.push(&"</g>".repeat(1 + self.curves.len()));
    }

    /// Draws the intervals, and the line below a peak.
    fn draw_verticals(&self, svg: &mut Svg, plot: &PlotArea) {
        for mark in self.spaced_marks(plot) {
            let (x, y) = plot.at(mark.point());
            if mark.is_peak {
                svg.path("pointer", &format!("M{x:.1} {y:.1}V{:.1}", plot.y.from));
            }
            if let Some((low, high)) = mark.whisker(plot.y.range) {
                svg.path("whisker", &format!("M{x:.1} {:.1}V{:.1}", plot.y.at(low), plot.y.at(high)));
                // An end that lies outside the plot gets no cap.
                for end in [low, high].into_iter().filter(|end| (plot.y.range.low..=plot.y.range.high).contains(end)) {
                    svg.path("whisker", &format!("M{:.1} {:.1}h{CAP_WIDTH}", x - CAP_WIDTH / 2.0, plot.y.at(end)));
                }
            }
        }
    }

    /// Returns the marks that get a symbol. On a long line, those that would overlap are left out.
    fn spaced_marks(&self, plot: &PlotArea) -> Vec<&ChartMark> {
        let mut marks: Vec<&ChartMark> = self.drawn_marks().collect();
        let is_short = marks.len() <= MAX_SYMBOLS && self.stroke != Stroke::Diamonds;
        if is_short || self.stroke == Stroke::Dots {
            return marks;
        }

        // Starting at the right keeps the last mark, which the label refers to.
        marks.reverse();
        marks.dedup_by(|mark, kept| !mark.is_important() && plot.x.at(kept.x) - plot.x.at(mark.x) < SYMBOL_GAP);
        marks.reverse();
        marks
    }

    fn draw_dots(&self, svg: &mut Svg, plot: &PlotArea) {
        for mark in self.spaced_marks(plot) {
            let (x, y) = plot.at(mark.point());
            let class = mark.class();
            svg.push(&format!("<circle class=\"{class}\" cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"3.5\"/>"));
        }
    }

    /// A diamond is large and hollow, so that it does not hide a dot in the same place.
    fn draw_diamonds(&self, svg: &mut Svg, plot: &PlotArea) {
        for (x, y) in self.spaced_marks(plot).iter().map(|mark| plot.at(mark.point())) {
            svg.path("ink", &format!("M{x:.1} {:.1}l8 8 -8 8 -8 -8z", y - 8.0));
        }
    }

    fn draw_symbols(&self, svg: &mut Svg, plot: &PlotArea, style: usize) {
        let outline = style::symbol(style);
        // The white edge of a symbol with arms would cut the symbols below it into pieces.
        let edge = if style::has_arms(style) && self.stroke != Stroke::Guess { " stroke-opacity=\"0\"" } else { "" };
        for mark in self.spaced_marks(plot) {
            let (x, y) = plot.at(mark.point());
            let class = mark.class();
            let tooltip =
                if mark.title.is_empty() { String::new() } else { format!("<title>{}</title>", escaped(&mark.title)) };
            svg.push(&format!(
                "<path class=\"{class}\" transform=\"translate({x:.1} {y:.1})\" d=\"{outline}\"{edge}>{tooltip}</path>"
            ));
        }
    }
}
