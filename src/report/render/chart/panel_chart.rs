//! A chart: a title, its panels in rows, and a caption. Lengths are in pixels.

use super::axis::AxisRange;
use super::caption::Caption;
use super::labels;
pub(crate) use super::line::{ChartLine, ChartMark, Stroke};
pub(crate) use super::panel::{ChartBand, ChartPanel, MAX_LIMIT_STRETCH, ShadedRange};
use super::plot::{self, PanelFrame};
use super::style::STYLE;
use super::svg::Svg;
use super::text::Font;
use crate::report::render::html;

/// At this width, type of 12 pixels has 7.6 points if the chart is printed 7 inches wide.
const WIDTH: f64 = 800.0;
const PHONE_WIDTH: f64 = 420.0;
const MARGIN: f64 = 14.0;
const COLUMN_GAP: f64 = 12.0;
const TITLE_LINE_HEIGHT: f64 = 21.0;
const CAPTION_LINE_HEIGHT: f64 = 15.0;
const MAX_TITLE_LINES: usize = 6;

#[derive(Default)]
pub(crate) struct PanelChart {
    pub(crate) title: String,
    pub(crate) panels: Vec<ChartPanel>,
    pub(crate) caption: Caption,
}

impl PanelChart {
    /// Draws the chart at its full width, or returns `None` if it has no panel. A file includes the style sheet.
    pub(crate) fn to_svg(&self, is_file: bool) -> Option<String> {
        self.draw(false, is_file)
    }

    /// Draws the chart twice, for wide and for narrow screens. A page shows the version that fits.
    pub(crate) fn to_html(&self) -> String {
        let is_file = false;
        let Some((wide, narrow)) = self.to_svg(is_file).zip(self.draw(true, is_file)) else { return String::new() };
        html::by_width(&format!("<figure>{wide}</figure>\n"), &format!("<figure>{narrow}</figure>\n"))
    }

    /// Like `to_svg`. If `is_narrow`, the panels form one column for a phone.
    pub(crate) fn draw(&self, is_narrow: bool, is_file: bool) -> Option<String> {
        if self.panels.is_empty() {
            return None;
        }

        let width = if is_narrow { PHONE_WIDTH } else { WIDTH };
        let inner_width = width - 2.0 * MARGIN;
        let title = Font::TITLE.wrap(&self.title, inner_width, MAX_TITLE_LINES);
        // A phone shows the same sentences, in more lines.
        let sentences = self.caption.shown_text(WIDTH - 2.0 * MARGIN);
        let caption = Font::PLAIN.wrap(&sentences, inner_width, usize::MAX);
        let frames = self.frames(MARGIN + TITLE_LINE_HEIGHT * title.len() as f64, inner_width, is_narrow);
        let bottom = frames.last()?.bottom();
        let height = bottom + CAPTION_LINE_HEIGHT * caption.len() as f64 + MARGIN;

        // The title and the caption are groups of their own, so that an author can delete them.
        let mut svg = Svg::new(width, height, &self.name(), &self.description(), is_file.then_some(STYLE));
        svg.push("<g class=\"figure-title\">");
        for (row, line) in title.iter().enumerate() {
            svg.text("title", MARGIN, MARGIN + 13.0 + TITLE_LINE_HEIGHT * row as f64, line);
        }
        svg.push("</g>\n");

        for (panel, frame) in self.panels.iter().zip(&frames) {
            svg.push("<g class=\"figure-panel\">");
            plot::draw(&mut svg, panel, frame);
            svg.push("</g>\n");
        }

        svg.push("<g class=\"figure-caption\">");
        for (row, line) in caption.iter().enumerate() {
            svg.text("faint", MARGIN, bottom + CAPTION_LINE_HEIGHT * (row + 1) as f64, line);
        }
        svg.push("</g>");
        Some(svg.finish())
    }

    /// Places the panels in rows of two, from `top` down. Three panels of the same curves form one row.
    fn frames(&self, mut top: f64, inner_width: f64, is_narrow: bool) -> Vec<PanelFrame> {
        if !is_narrow
            && self.has_one_scale()
            && let [first, second, last] = &self.panels[..]
            && [first, second].iter().all(|panel| panel.can_use_labels_of(last))
        {
            return PanelFrame::sharing_labels(&self.panels, (MARGIN, top), inner_width);
        }

        let columns = if is_narrow { 1 } else { 2 };
        let column_width = if is_narrow { inner_width } else { (inner_width - COLUMN_GAP) / 2.0 };
        let column_label_width = labels::margin_width(&self.panels, false);

        let mut frames = Vec::new();
        for row in self.panels.chunks(columns) {
            // A panel that is alone in its row fills it, unless it is to be compared with the others.
            let is_wide = row.len() < columns && !self.has_one_scale();
            let first = if is_wide {
                PanelFrame::new(row, (MARGIN, top), inner_width, labels::margin_width(row, true))
            } else {
                PanelFrame::new(row, (MARGIN, top), column_width, column_label_width)
            };
            frames.extend((0..row.len()).map(|column| first.moved_right(column as f64 * (column_width + COLUMN_GAP))));
            top = first.bottom();
        }
        frames
    }

    /// Returns true if there are several panels, and all have the same fixed y axis.
    fn has_one_scale(&self) -> bool {
        let [first, _, ..] = &self.panels[..] else { return false };
        first.y.range.is_some() && self.panels.iter().all(|panel| panel.y.range == first.y.range)
    }

    /// Returns the title for screen readers. A chart without one is named after its panels.
    fn name(&self) -> String {
        if !self.title.is_empty() {
            return self.title.clone();
        }
        self.panels.iter().map(|panel| panel.title.as_str()).collect::<Vec<_>>().join("; ")
    }

    /// Returns the caption for screen readers, followed by what each panel shows.
    fn description(&self) -> String {
        let mut parts = vec![self.caption.full_text()];
        for ChartPanel { x, y, lines, bands, .. } in &self.panels {
            for line in lines {
                let marks: Vec<&ChartMark> = line.drawn_marks().collect();
                parts.push(match marks[..] {
                    [first, .., last] if line.style.is_some() && line.stroke == Stroke::Solid => {
                        let [from, to] =
                            [first, last].map(|mark| format!("{} at {}", (y.shown)(mark.y), (x.shown)(mark.x)));
                        format!("{} from {from} to {to}", line.label)
                    }
                    [] => continue,
                    _ => line.label.clone(),
                });
            }
            parts.extend(bands.iter().map(|band| band.label.clone()));
        }
        parts.retain(|part| !part.is_empty());
        parts.join("; ")
    }
}

impl ChartPanel {
    /// Makes a chart of this panel alone, whose subtitle becomes the caption. Without any mark, the chart is empty.
    pub(crate) fn alone(mut self) -> PanelChart {
        let title = std::mem::take(&mut self.title);
        let caption = Caption::from(std::mem::take(&mut self.subtitle));
        let has_marks = self.marks().next().is_some();
        PanelChart { title, panels: if has_marks { vec![self] } else { Vec::new() }, caption }
    }
}

/// Gives the panels one y axis, which includes all their lines and intervals.
pub(crate) fn share_y_axis(panels: &mut [ChartPanel]) {
    let range = panels.iter().map(ChartPanel::y_range).reduce(AxisRange::union);
    for panel in panels {
        panel.y.range = range;
    }
}
