//! Charts of lines and points over two axes, as SVG for a page or a file. The same values give the same bytes. Nothing
//! is drawn outside the frame, and the labels of an axis do not overlap.
//!
//! A "mark" is the symbol of one value, a "series" is a set of marks in one style, and a "whisker" is a line that shows
//! a mark's interval. In SVG, y grows downwards, so a higher value has a smaller pixel coordinate.

pub(crate) mod axis;
pub(crate) mod bars;
pub(crate) mod figure;
pub(crate) mod heat_map;
mod labels;
mod legend;
pub(crate) mod shares;
pub(crate) mod style;
pub(crate) mod svg;

use axis::{AxisRange, AxisScale, ChartAxis};
use labels::MarkLabel;
use style::{Look, STYLE};
use svg::{Svg, cut, width};

use crate::report::render::xml::escaped;

/// The maximum number of marks on a line. More are thinned out evenly.
const MOST_MARKS: usize = 40;
/// A line extends the y axis to at most this multiple of the highest mark. Above that, the line leaves the picture.
const MAX_LINE_REACH: f64 = 1.6;
/// A mark's interval extends the y axis to at most this multiple of the mark's value.
const MAX_REACH: f64 = 2.0;
/// Replaces [`MAX_REACH`] for the advised team.
const MAX_ADVISED_REACH: f64 = 8.0;
/// A line reaches the right edge if it ends within this share of the plot's width from that edge.
const EDGE_SHARE: f64 = 0.08;
/// A chart is at least this much higher than the entries of its legend, in pixels.
const HEIGHT_BESIDES_LEGEND: f64 = 120.0;
/// The room to the right of the plot, in pixels.
const RIGHT_MARGIN: f64 = 14.0;

/// A chart.
#[derive(Default)]
pub(crate) struct Chart {
    /// Title, shown if the frame has one.
    pub(crate) title: String,
    /// Line below the title.
    pub(crate) subtitle: String,
    /// Description for screen readers. If it is empty, the ends of all joined series are described instead.
    pub(crate) description: String,
    /// Horizontal axis.
    pub(crate) x: ChartAxis,
    /// Vertical axis.
    pub(crate) y: ChartAxis,
    /// Measured values.
    pub(crate) series: Vec<ChartSeries>,
    /// Lines without marks, drawn below the series.
    pub(crate) lines: Vec<ChartLine>,
}

/// Marks of one style.
#[derive(Default)]
pub(crate) struct ChartSeries {
    /// Name in the legend and the description.
    pub(crate) name: String,
    /// The index of the series' style.
    pub(crate) style: usize,
    /// True if its marks are joined.
    pub(crate) is_joined: bool,
    /// True if intervals are a band and not whiskers.
    pub(crate) has_band: bool,
    /// Its marks, ascending if they are joined.
    pub(crate) marks: Vec<ChartMark>,
}

/// A measured value.
#[derive(Clone, Default)]
pub(crate) struct ChartMark {
    /// Horizontal value.
    pub(crate) x: f64,
    /// Vertical value.
    pub(crate) y: f64,
    /// Ends of its interval.
    pub(crate) interval: Option<(f64, f64)>,
    /// The tooltip.
    pub(crate) title: String,
    /// Label beside it, if there is room.
    pub(crate) label: String,
    /// True for a less important mark, which is drawn paler.
    pub(crate) is_pale: bool,
    /// True for the advised team, which gets a ring.
    pub(crate) is_advised: bool,
}

/// A line without marks.
pub(crate) struct ChartLine {
    /// Name in the legend; empty for none.
    pub(crate) name: String,
    /// Its look.
    pub(crate) look: Look,
    /// Its points, ascending.
    pub(crate) points: Vec<(f64, f64)>,
}

/// The size of a chart, and the parts that it has besides the plot.
#[derive(Clone, Copy)]
pub(crate) struct Frame {
    /// Width without the legend.
    width: f64,
    height: f64,
    has_title: bool,
    has_legend: bool,
    is_file: bool,
}

impl Frame {
    /// A figure of a page. It has no title and no legend, as the page supplies them.
    pub(crate) const FIGURE: Frame =
        Frame { width: 480.0, height: 300.0, has_title: false, has_legend: false, is_file: false };
    /// A figure of a page with axes of equal length and a legend.
    pub(crate) const SQUARE: Frame = Frame { width: 520.0, height: 480.0, has_legend: true, ..Frame::FIGURE };
    /// One of many figures, with its title.
    pub(crate) const SMALL: Frame = Frame { width: 260.0, height: 210.0, has_title: true, ..Frame::FIGURE };
    /// The main chart of a page.
    pub(crate) const MAIN: Frame = Frame { height: 380.0, is_file: false, ..Frame::FILE };
    /// One of two self-contained charts side by side.
    pub(crate) const HALF: Frame = Frame { width: 420.0, height: 340.0, ..Frame::FILE };
    /// A file.
    pub(crate) const FILE: Frame =
        Frame { width: 640.0, height: 460.0, has_title: true, has_legend: true, is_file: true };
}

/// The bounds of the plot area, in pixels.
struct Area {
    left: f64,
    right: f64,
    top: f64,
    bottom: f64,
}

impl Chart {
    /// Draws the chart, or returns `None` if nothing was measured.
    pub(crate) fn to_svg(&self, frame: Frame) -> Option<String> {
        let lowest_x = self.marks().map(|mark| mark.x).reduce(f64::min)?;
        let highest_x = self.marks().map(|mark| mark.x).reduce(f64::max)?;
        let x_range = self.x.range(lowest_x, highest_x);
        let y_range = self.y_range();
        let y_ticks = self.y.ticks(&[], y_range);

        let entries = if frame.has_legend { self.legend_entries() } else { Vec::new() };
        let height = frame.height.max(HEIGHT_BESIDES_LEGEND + legend::PITCH * entries.len() as f64);
        let whole_width = frame.width + legend::width(&entries);
        let area = self.area(frame, height, &y_ticks);
        let x = AxisScale { range: x_range, from: area.left, to: area.right };
        let y = AxisScale { range: y_range, from: area.bottom, to: area.top };

        let description = if self.description.is_empty() { self.describe_ends() } else { self.description.clone() };
        let style = frame.is_file.then_some(STYLE);
        let mut svg = Svg::new(whole_width, height, &self.title, &description, style);
        self.draw_titles(&mut svg, frame, area.left, whole_width);
        self.draw_axes(&mut svg, &area, (&x, &y), &y_ticks);

        // The height at which each line ends anchors its entry in the legend.
        let mut anchors = Vec::new();
        for line in &self.lines {
            anchors.push(line.draw(&mut svg, &x, &y));
        }
        for series in &self.series {
            anchors.push(series.draw(&mut svg, &x, &y));
        }

        let labels = self.marks().map(|mark| MarkLabel {
            place: (x.at(mark.x), y.at(mark.y)),
            text: &mark.label,
            is_pale: mark.is_pale,
        });
        labels::draw(&mut svg, labels.collect(), (area.left, area.right), (area.top, area.bottom));
        let legend_place = legend::LegendPlace { left: area.right + 12.0, top: area.top, picture_height: height };
        legend::draw(&mut svg, entries, &anchors, &legend_place);
        Some(svg.finish())
    }

    /// Returns a range from zero that includes all marks, and the lines as far as `MAX_LINE_REACH` allows.
    fn y_range(&self) -> AxisRange {
        let marks_top = self.marks().map(ChartMark::required_top).fold(0.0, f64::max);
        let line_values = self.lines.iter().flat_map(|line| &line.points).map(|&(_, y)| y).filter(|y| y.is_finite());
        let top = line_values.fold(marks_top, f64::max).min(MAX_LINE_REACH * marks_top);
        self.y.range(0.0, if top > 0.0 { top } else { 1.0 })
    }

    /// Returns the area that the titles and the labels of the axes leave for the plot.
    fn area(&self, frame: Frame, height: f64, y_ticks: &[f64]) -> Area {
        let label_width = y_ticks.iter().map(|tick| width(&self.y.label(*tick))).fold(0.0, f64::max);
        let y_title_width = if self.y.title.is_empty() { 4.0 } else { 22.0 };
        let bottom_margin = if self.x.title.is_empty() { 26.0 } else { 46.0 };
        Area {
            left: 8.0 + label_width + y_title_width,
            right: frame.width - RIGHT_MARGIN,
            top: self.top_margin(frame),
            bottom: height - bottom_margin,
        }
    }

    /// Returns the room above the plot, for the title and the subtitle. The title of a file has a larger font.
    fn top_margin(&self, frame: Frame) -> f64 {
        if !frame.has_title {
            14.0
        } else if !self.subtitle.is_empty() {
            62.0
        } else if frame.is_file {
            44.0
        } else {
            34.0
        }
    }

    /// Draws the title and the subtitle, cut to fit between `left` and `right`.
    fn draw_titles(&self, svg: &mut Svg, frame: Frame, left: f64, right: f64) {
        if frame.has_title {
            let class = if frame.is_file { "title" } else { "small" };
            let character_width = if frame.is_file { 8.5 } else { svg::CHARACTER };
            let baseline = if frame.is_file { 26.0 } else { 20.0 };
            let columns = (right - left) / character_width;
            svg.text(class, left, baseline, &cut(&self.title, columns as usize));
        }
        if !self.subtitle.is_empty() {
            let columns = (right - left) / svg::CHARACTER;
            svg.text("faint", left, 46.0, &cut(&self.subtitle, columns as usize));
        }
    }

    /// Returns the marks of all series that can be drawn.
    fn marks(&self) -> impl Iterator<Item = &ChartMark> {
        self.series.iter().flat_map(|series| &series.marks).filter(|mark| mark.is_drawable())
    }

    /// Returns the entries of the legend: first the lines, then the series.
    fn legend_entries(&self) -> Vec<legend::LegendEntry> {
        let lines = self.lines.iter().map(|line| legend::LegendEntry::for_line(&line.name, line.look));
        let series = self
            .series
            .iter()
            .map(|series| legend::LegendEntry::for_series(&series.name, series.style, series.is_joined));
        lines.chain(series).collect()
    }

    /// Draws the chart for a phone as HTML, with the legend below it.
    pub(crate) fn to_narrow_html(&self) -> Option<String> {
        let svg = self.to_svg(Frame { width: 410.0, has_title: true, ..Frame::FIGURE })?;
        let lines = self.lines.iter().map(|line| key_item(&line.name, line.look));
        let series = self.series.iter().map(|series| key_item(&series.name, Look::Style(series.style)));
        Some(format!("{svg}<ul class=\"key\">{}</ul>", lines.chain(series).collect::<String>()))
    }

    /// Describes where every joined series begins and ends.
    fn describe_ends(&self) -> String {
        let described = self.series.iter().filter(|series| series.is_joined).filter_map(|series| {
            let first = series.marks.first()?;
            let last = series.marks.last()?;
            let [from, to] =
                [first, last].map(|mark| format!("{} at {}", (self.y.shown)(mark.y), (self.x.shown)(mark.x)));
            Some(format!("{} from {from} to {to}", series.name))
        });
        described.collect::<Vec<_>>().join("; ")
    }

    fn draw_axes(&self, svg: &mut Svg, area: &Area, (x, y): (&AxisScale, &AxisScale), y_ticks: &[f64]) {
        let Area { left, right, top, bottom } = *area;
        for tick in y_ticks {
            let tick_y = y.at(*tick);
            svg.path("rule", &format!("M{left:.1} {tick_y:.1}H{right:.1}"));
            svg.text("end", left - 6.0, tick_y + 4.0, &self.y.label(*tick));
        }
        svg.path("axis", &format!("M{left:.1} {top:.1}V{bottom:.1}H{right:.1}"));
        self.draw_x_ticks(svg, area, x);

        if !self.x.title.is_empty() {
            svg.text("mid faint", f64::midpoint(left, right), bottom + 38.0, &self.x.title);
        }
        if !self.y.title.is_empty() {
            svg.upright(14.0, f64::midpoint(top, bottom), &self.y.title);
        }
    }

    /// Draws the ticks of the x axis. A tick is left out if its label would overlap the previous label or the edge.
    fn draw_x_ticks(&self, svg: &mut Svg, area: &Area, x: &AxisScale) {
        let Area { right, bottom, .. } = *area;
        let mut values: Vec<f64> = self.marks().map(|mark| mark.x).collect();
        values.sort_by(f64::total_cmp);
        values.dedup();

        let mut next_free_x = 0.0;
        for tick in self.x.ticks(&values, x.range) {
            let tick_x = x.at(tick);
            let label = self.x.label(tick);
            let half_width = width(&label) / 2.0 + 1.0;
            if tick_x - half_width < next_free_x || tick_x + half_width > right + RIGHT_MARGIN {
                continue;
            }
            next_free_x = tick_x + half_width + 6.0;
            svg.path("axis", &format!("M{tick_x:.1} {bottom:.1}v4"));
            svg.text("mid", tick_x, bottom + 18.0, &label);
        }
    }
}

impl ChartMark {
    /// Returns true if the mark has a place in the plot, whose y axis starts at zero.
    fn is_drawable(&self) -> bool {
        self.x.is_finite() && self.y.is_finite() && self.y >= 0.0
    }

    /// Returns how high the axis must go for this mark. A wide interval is cut off, but much later for the advised
    /// team, whose interval is part of the answer.
    fn required_top(&self) -> f64 {
        let max_reach = if self.is_advised { MAX_ADVISED_REACH } else { MAX_REACH };
        self.interval.map_or(self.y, |(_, high)| high.clamp(self.y, max_reach * self.y))
    }

    /// Returns the interval, if both ends are finite.
    fn finite_interval(&self) -> Option<(f64, f64)> {
        self.interval.filter(|(low, high)| low.is_finite() && high.is_finite())
    }
}

impl ChartLine {
    /// Draws the line. Returns the height of its last point if it reaches the right edge.
    fn draw(&self, svg: &mut Svg, x: &AxisScale, y: &AxisScale) -> Option<f64> {
        let visible = clip_at_top(&self.points, y.range.high);
        let points: Vec<(f64, f64)> =
            visible.iter().map(|&(x_value, y_value)| (x.at(x_value), y.at(y_value))).collect();
        svg.push(&format!("<g class=\"{}\">", self.look.group()));
        svg.path(self.look.line(), &path(&points));
        svg.push("</g>");
        end_height(&points, x)
    }
}

impl ChartSeries {
    /// Draws the series. Returns the height of its last point if it is a line that reaches the right edge.
    fn draw(&self, svg: &mut Svg, x: &AxisScale, y: &AxisScale) -> Option<f64> {
        svg.push(&format!("<g class=\"{}\">", Look::Style(self.style).group()));
        let drawable = self.marks.iter().filter(|mark| mark.is_drawable());
        let placed: Vec<PlacedMark<'_>> =
            drawable.map(|mark| PlacedMark { x: x.at(mark.x), y: y.at(mark.y), mark }).collect();
        let points: Vec<(f64, f64)> = placed.iter().map(|mark| (mark.x, mark.y)).collect();

        if self.has_band && points.len() > 1 {
            draw_band(svg, &placed, y);
        }
        if self.is_joined && points.len() > 1 {
            svg.path("line", &path(&points));
        }

        // Marks of a long line would overlap.
        let stride = if self.is_joined { placed.len().div_ceil(MOST_MARKS).max(1) } else { 1 };
        for mark in placed.iter().step_by(stride) {
            if !self.has_band {
                mark.draw_whisker(svg, y);
            }
            mark.draw_symbol(svg, self.style);
        }

        for PlacedMark { x, y, mark } in &placed {
            if mark.is_advised {
                svg.push(&format!("<circle class=\"ink\" cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"7.5\"/>"));
            }
        }
        svg.push("</g>");
        if self.is_joined { end_height(&points, x) } else { None }
    }
}

/// A mark with its position in pixels.
struct PlacedMark<'a> {
    x: f64,
    y: f64,
    mark: &'a ChartMark,
}

impl PlacedMark<'_> {
    /// Draws the mark's interval, if it is at least one pixel long.
    fn draw_whisker(&self, svg: &mut Svg, y_scale: &AxisScale) {
        let Some((low, high)) = self.mark.finite_interval() else { return };
        let bottom = y_scale.at(low);
        let top = y_scale.at(high);
        if bottom - top >= 1.0 {
            svg.path("whisker", &format!("M{:.1} {bottom:.1}V{top:.1}", self.x));
        }
    }

    /// Draws the mark's symbol, with a tooltip if the mark has a title.
    fn draw_symbol(&self, svg: &mut Svg, style: usize) {
        // `shape` is an unclosed tag with the class `mark`. A pale mark gets a second class.
        let shape = style::mark(style, self.x, self.y);
        let shape = if self.mark.is_pale { shape.replace("\"mark\"", "\"mark pale\"") } else { shape };
        if self.mark.title.is_empty() {
            svg.push(&format!("{shape}/>"));
        } else {
            svg.push(&format!("{shape}><title>{}</title></path>", escaped(&self.mark.title)));
        }
    }
}

/// Draws the intervals of the marks as one area. Its outline follows the upper ends, and returns along the lower ends.
fn draw_band(svg: &mut Svg, marks: &[PlacedMark<'_>], y_scale: &AxisScale) {
    let mut outline = Vec::new();
    let mut lower_edge = Vec::new();
    for &PlacedMark { x, mark, .. } in marks {
        let (low, high) = mark.finite_interval().unwrap_or((mark.y, mark.y));
        outline.push((x, y_scale.at(high)));
        lower_edge.push((x, y_scale.at(low)));
    }
    outline.extend(lower_edge.into_iter().rev());
    svg.path("band", &(path(&outline) + "z"));
}

/// Returns an item of an HTML legend.
fn key_item(name: &str, look: Look) -> String {
    format!("<li>{} {}</li>", style::key(look), escaped(name))
}

/// Returns the height of a line's last point, if that is close enough to the right edge to put the legend entry there.
fn end_height(points: &[(f64, f64)], x: &AxisScale) -> Option<f64> {
    let &(last_x, last_y) = points.last()?;
    let edge_start = x.to - EDGE_SHARE * (x.to - x.from);
    (last_x > edge_start).then_some(last_y)
}

/// Cuts a line where it leaves the picture.
fn clip_at_top(points: &[(f64, f64)], top: f64) -> Vec<(f64, f64)> {
    let mut kept: Vec<(f64, f64)> = Vec::new();
    for &(x, y) in points.iter().filter(|(x, y)| x.is_finite() && y.is_finite()) {
        if y <= top {
            kept.push((x, y));
            continue;
        }
        // The last segment ends where it crosses the top.
        if let Some(&(x0, y0)) = kept.last() {
            kept.push((x0 + (x - x0) * (top - y0) / (y - y0), top));
        }
        break;
    }
    kept
}

/// Returns the SVG path data of a line through these points.
fn path(points: &[(f64, f64)]) -> String {
    let steps: Vec<String> = points.iter().map(|(x, y)| format!("{x:.1} {y:.1}")).collect();
    if steps.is_empty() { String::new() } else { format!("M{}", steps.join("L")) }
}

#[cfg(test)]
pub(in crate::report) mod tests;
