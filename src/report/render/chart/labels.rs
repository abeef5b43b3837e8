//! The labels of a panel: those of marks stand beside their marks, and those of lines and bands in the right margin.

use super::axis::PlotArea;
use super::line::{ChartMark, FigureLine, Stroke};
use super::style::GREY;
use super::svg::{Svg, cut, shortened_apart, width};
use crate::engine::OrderBy;
use crate::report::render::table::broken;
use crate::report::render::xml::escaped;

const LINE_HEIGHT: f64 = 13.0;
/// The maximum number of characters in a line of a label.
const LABEL_COLUMNS: usize = 21;
/// A panel grows until its labels fit with this many lines each.
const SURE_LINES: usize = 3;
/// With more marks than this, the picture is a cloud of points, and only rings get their labels.
const MAX_LABELLED_MARKS: usize = 200;

/// Breaks a text into at most `max_lines` lines, and shortens what does not fit.
pub(super) fn wrapped(text: &str, columns: usize, max_lines: usize) -> Vec<String> {
    let mut lines = broken(text, columns);
    lines.retain(|line| !line.is_empty());
    if lines.len() > max_lines {
        let rest = lines.split_off(max_lines - 1).join(" ");
        lines.push(rest);
    }
    lines.iter().map(|line| cut(line, columns)).collect()
}

/// A label in the right margin, and the place that it points to.
pub(super) struct MarginLabel {
    pub(super) text: String,
    pub(super) colour: Option<usize>,
    pub(super) target: (f64, f64),
}

impl MarginLabel {
    fn target_y(&self) -> f64 {
        let (_, y) = self.target;
        y
    }
}

/// Draws the rings, and the label of each mark that has room for one. Returns the texts of rings that found no room, as
/// margin labels.
pub(super) fn draw_beside_marks(svg: &mut Svg, plot: &PlotArea, lines: &[FigureLine]) -> Vec<MarginLabel> {
    let mut marks: Vec<(&ChartMark, Option<usize>)> =
        lines.iter().flat_map(|line| line.drawn_marks().map(|mark| (mark, line.colour))).collect();
    let is_cloud = marks.len() > MAX_LABELLED_MARKS;
    marks.retain(|(mark, _)| mark.is_ringed || !is_cloud);
    // The important labels choose their places first.
    marks.order_by_key(|(mark, _)| (!mark.is_ringed, mark.is_pale));

    let mut taken: Vec<TextBox> = Vec::new();
    let mut unplaced = Vec::new();
    for (mark, colour) in marks {
        let (x, y) = plot.at(mark.point());
        if mark.is_ringed {
            svg.push(&format!("<circle class=\"ink\" cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"7\"/>"));
        }
        if mark.label.is_empty() {
            continue;
        }

        if let Some(place) = find_free_place(plot, lines, (x, y), &mark.label, &taken) {
            let (class, colour) = if mark.is_pale { ("mid faint", None) } else { ("mid small", colour) };
            coloured_text(svg, class, colour, (place.x, place.baseline), &mark.label);
            taken.push(place);
        } else if mark.is_ringed {
            unplaced.push(MarginLabel { text: mark.label.clone(), colour, target: (x + 4.0, y) });
        }
    }
    unplaced
}

/// Finds a place for `text` near the pixel (`x`, `y`): inside the plot, and clear of all lines and `taken` places.
fn find_free_place(
    plot: &PlotArea,
    lines: &[FigureLine],
    (x, y): (f64, f64),
    text: &str,
    taken: &[TextBox],
) -> Option<TextBox> {
    let half_width = width(text) / 2.0;
    let sideways = half_width + 9.0;
    // The places to try, in order: above the point, below it, and then at its four corners.
    let offsets = [(0.0, -12.0), (0.0, 22.0), (-sideways, -6.0), (sideways, 16.0), (sideways, -6.0), (-sideways, 16.0)];
    for (right, down) in offsets {
        let place = TextBox { x: x + right, baseline: y + down, half_width };
        let overlaps_text = taken.iter().any(|other| other.overlaps(&place));
        if place.is_inside(plot) && !overlaps_text && !lines.iter().any(|line| place.hides(plot, line)) {
            return Some(place);
        }
    }
    None
}

/// The area that a centred text occupies.
struct TextBox {
    x: f64,
    baseline: f64,
    /// The distance from the centre to either end.
    half_width: f64,
}

impl TextBox {
    /// Returns true if the text would hide a part of the line.
    fn hides(&self, plot: &PlotArea, line: &FigureLine) -> bool {
        let pixels: Vec<(f64, f64)> = line.drawn_marks().map(|mark| plot.at(mark.point())).collect();
        if matches!(line.stroke, Stroke::Dots | Stroke::Diamonds) {
            pixels.into_iter().any(|pixel| self.covers(pixel))
        } else {
            pixels.windows(2).any(|ends| self.is_crossed_by(ends[0], ends[1]))
        }
    }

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

/// Returns the height that labels with these texts need in the margin.
pub(super) fn needed_height<'a>(texts: impl Iterator<Item = &'a str>) -> f64 {
    let wrapped_texts = texts.filter(|text| !text.is_empty()).map(|text| wrapped(text, LABEL_COLUMNS, SURE_LINES));
    wrapped_texts.map(|lines| label_height(&lines)).sum()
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
pub(super) fn draw_in_margin(svg: &mut Svg, plot: &PlotArea, mut labels: Vec<MarginLabel>) {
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
