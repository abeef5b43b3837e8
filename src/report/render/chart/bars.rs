//! Horizontal bars with their names and intervals: values from zero, or the steps of a waterfall.

use crate::report::render::chart::axis::{AxisRange, AxisScale, ChartAxis, MOST_STEPS};
use crate::report::render::chart::style::{STYLE, colour_class};
use crate::report::render::chart::svg::{Svg, cut, shortened_apart};
use crate::report::render::chart::text::Font;
use crate::report::render::html;
use crate::scaling::Interval;

const PLOT_WIDTH: f64 = 440.0;
/// Room for the value beside the longest bar.
const VALUE_WIDTH: f64 = 150.0;
/// The least space between two labels of the axis.
const TICK_GAP: f64 = 3.0;
/// Room for the title and one line of the subtitle.
const TOP: f64 = 50.0;
const LINE_HEIGHT: f64 = 15.0;
const MAX_SUBTITLE_LINES: usize = 5;
/// The vertical distance from one bar to the next in a wide chart.
const WIDE_PITCH: f64 = 26.0;
/// The maximum length of a name, in a wide chart and in a narrow chart.
const MAX_NAME_LENGTH: usize = 64;
const MAX_NARROW_NAME_LENGTH: usize = 54;
/// The layout of a chart for a phone. The pitch leaves room for a name above each bar.
const NARROW: Layout = Layout { left_margin: 18.0, plot_width: 312.0, right_margin: 50.0, pitch: 42.0 };

/// The dimensions of a bar chart, in pixels.
struct Layout {
    left_margin: f64,
    plot_width: f64,
    right_margin: f64,
    /// The vertical distance from one bar to the next.
    pitch: f64,
}

/// A chart with one horizontal bar per value.
pub(crate) struct BarChart {
    pub(crate) title: String,
    pub(crate) subtitle: String,
    pub(crate) axis: ChartAxis,
    pub(crate) bars: Vec<ValueBar>,
    /// True to put each name above its bar, so that the chart fits a phone.
    pub(crate) is_narrow: bool,
}

/// A named estimate with its confidence interval.
pub(crate) struct ValueBar {
    pub(crate) name: String,
    /// The CSS classes that fill the bar.
    pub(crate) class: String,
    /// Where the bar starts. Its value is its length.
    pub(crate) start: f64,
    pub(crate) value: Interval,
    /// The text beside the bar, if that is not just its value.
    pub(crate) text: Option<String>,
    /// True to print the value in bold, followed by "(advised)".
    pub(crate) is_advised: bool,
    /// True to draw the bar paler, as less important.
    pub(crate) is_pale: bool,
}

impl ValueBar {
    /// Creates a bar from zero, in the colour of a chart style.
    pub(crate) fn new(name: String, style: usize, value: Interval) -> ValueBar {
        ValueBar { value, ..ValueBar::exact(name, format!("bar {}", colour_class(style)), value.estimate) }
    }

    /// Creates a bar from zero without an interval.
    pub(crate) fn exact(name: String, class: String, estimate: f64) -> ValueBar {
        let value = Interval { estimate, half_width: 0.0 };
        ValueBar { name, class, start: 0.0, value, text: None, is_advised: false, is_pale: false }
    }

    /// Returns the lower end of the bar's interval, or the estimate if the interval is not finite.
    fn low(&self) -> f64 {
        self.start + if self.value.half_width.is_finite() { self.value.low() } else { self.value.estimate }
    }

    /// Returns the upper end of the bar's interval, or the estimate if the interval is not finite.
    fn high(&self) -> f64 {
        self.start + if self.value.half_width.is_finite() { self.value.high() } else { self.value.estimate }
    }
}

impl BarChart {
    /// Creates a wide chart without a subtitle.
    pub(crate) fn new(title: impl Into<String>, axis: ChartAxis, bars: Vec<ValueBar>) -> BarChart {
        BarChart { title: title.into(), subtitle: String::new(), axis, bars, is_narrow: false }
    }

    /// Draws the chart for wide and for narrow screens. A page shows the version that fits.
    pub(crate) fn into_html(mut self) -> String {
        let is_file = false;
        let Some(wide) = self.to_svg(is_file) else { return String::new() };
        self.is_narrow = true;
        html::by_width(&wide, &self.to_svg(is_file).unwrap_or_default())
    }

    /// Draws the chart. If `is_file`, the picture carries its own style sheet. Returns `None` if there are no bars.
    pub(crate) fn to_svg(&self, is_file: bool) -> Option<String> {
        let Layout { left_margin, plot_width, right_margin, pitch } = self.layout()?;
        let range = self.value_range();
        let x_scale = AxisScale { range, from: left_margin, to: left_margin + plot_width };
        let subtitle = Font::PLAIN.wrap(&self.subtitle, plot_width + right_margin, MAX_SUBTITLE_LINES);
        let top = TOP + LINE_HEIGHT * subtitle.len().saturating_sub(1) as f64;
        let bottom = top + pitch * self.bars.len() as f64;

        let style = is_file.then_some(STYLE);
        let mut svg = Svg::new(x_scale.to + right_margin, bottom + 28.0, &self.title, &self.description(), style);
        svg.text("small", left_margin, 20.0, &self.title);
        for (row, line) in subtitle.iter().enumerate() {
            svg.text("faint", left_margin, 38.0 + LINE_HEIGHT * row as f64, line);
        }

        // A label is left out if it would touch the one before it.
        let mut first_free = f64::NEG_INFINITY;
        for tick in self.axis.steps(range.low, range.high, MOST_STEPS) {
            let class = if tick == 0.0 { "axis" } else { "rule" };
            svg.path(class, &format!("M{:.1} {top}V{bottom}", x_scale.at(tick)));

            let label = self.signed_label(tick);
            let half_width = f64::midpoint(Font::PLAIN.width(&label), TICK_GAP);
            if x_scale.at(tick) - half_width > first_free {
                svg.text("mid faint", x_scale.at(tick), bottom + 16.0, &label);
                first_free = x_scale.at(tick) + half_width;
            }
        }

        let max_length = if self.is_narrow { MAX_NARROW_NAME_LENGTH } else { MAX_NAME_LENGTH };
        let full_names: Vec<&str> = self.bars.iter().map(|bar| bar.name.as_str()).collect();
        let names = shortened_apart(&full_names, |name| cut(name, max_length));
        for (index, bar) in self.bars.iter().enumerate() {
            // The bar lies at the bottom of its row, also in the taller rows of a narrow chart.
            let row_bottom = top + pitch * (index + 1) as f64;
            let y = row_bottom - WIDE_PITCH / 2.0;
            if self.is_narrow {
                svg.text("", left_margin + 4.0, y - 13.0, &names[index]);
            } else {
                svg.text("end", left_margin - 8.0, y + 4.0, &names[index]);
            }
            self.draw_bar(&mut svg, bar, &x_scale, y);
        }
        Some(svg.finish())
    }

    /// Returns the dimensions of the chart, or `None` if there are no bars.
    fn layout(&self) -> Option<Layout> {
        let name_width =
            self.bars.iter().map(|bar| Font::PLAIN.width(&cut(&bar.name, MAX_NAME_LENGTH))).reduce(f64::max)?;
        let value_width = self.bars.iter().map(|bar| Font::LABEL.width(&self.value_text(bar))).fold(0.0, f64::max);
        if self.is_narrow {
            // Long values take their room from the bars.
            let right_margin = NARROW.right_margin.max(value_width + 8.0);
            let plot_width = NARROW.plot_width + NARROW.right_margin - right_margin;
            return Some(Layout { plot_width, right_margin, ..NARROW });
        }
        Some(Layout {
            left_margin: 20.0 + name_width,
            plot_width: PLOT_WIDTH,
            right_margin: VALUE_WIDTH.max(value_width + 8.0),
            pitch: WIDE_PITCH,
        })
    }

    /// Returns a range that includes zero and all intervals.
    fn value_range(&self) -> AxisRange {
        let low = self.bars.iter().map(ValueBar::low).fold(0.0, f64::min);
        let high = self.bars.iter().map(ValueBar::high).fold(0.0, f64::max);
        AxisRange { low, high: if high > low { high } else { 1.0 }, is_log: false }
    }

    /// Lists the names and values for screen readers.
    fn description(&self) -> String {
        let entries: Vec<String> =
            self.bars.iter().map(|bar| format!("{}: {}", bar.name, self.signed_label(bar.value.estimate))).collect();
        entries.join("; ")
    }

    /// Draws a bar that is centred on the height `y`, with its interval and its value.
    fn draw_bar(&self, svg: &mut Svg, bar: &ValueBar, x_scale: &AxisScale, y: f64) {
        let start = x_scale.at(bar.start);
        let end = x_scale.at(bar.start + bar.value.estimate);
        let low = x_scale.at(bar.low());
        let high = x_scale.at(bar.high());

        let class = format!("{}{}", bar.class, if bar.is_pale { " pale" } else { "" });
        svg.path(&class, &format!("M{start:.1} {:.1}H{end:.1}v16H{start:.1}z", y - 8.0));
        if high - low >= 1.0 {
            svg.path("ink", &format!("M{low:.1} {y:.1}H{high:.1}"));
        }

        // The class `small` sets the text in bold.
        let class = if bar.is_advised { "small" } else { "" };
        svg.text(class, high.max(start) + 6.0, y + 4.0, &self.value_text(bar));
    }

    fn value_text(&self, bar: &ValueBar) -> String {
        let text = bar.text.clone().unwrap_or_else(|| self.signed_label(bar.value.estimate));
        if bar.is_advised { text + " (advised)" } else { text }
    }

    fn signed_label(&self, value: f64) -> String {
        format!("{}{}", if value < 0.0 { "-" } else { "" }, self.axis.label(value.abs()))
    }
}
