//! The rings around the marks of a panel, and the labels that stand beside their marks. Lengths are in pixels.

use super::axis::PlotArea;
use super::labels::LINE_HEIGHT;
use super::line::{ChartMark, FigureLine, Stroke};
use super::panel::FigurePanel;
use super::svg::Svg;
use super::text::Font;
use crate::engine::OrderBy;

const RING_RADIUS: f64 = 7.5;
/// Closer labels would read as one number.
const LABEL_GAP: f64 = 6.0;
/// With more marks than this, the picture is a cloud of points, and only rings and peaks get their labels.
const MAX_LABELLED_MARKS: usize = 200;

/// Draws the rings. Symbols that overlap at one size share one long ring.
pub(super) fn draw_rings(svg: &mut Svg, plot: &PlotArea, panel: &FigurePanel) {
    let ringed = panel.marks().filter(|mark| mark.is_ringed);
    let mut centres: Vec<(f64, f64)> = ringed.map(|mark| plot.at(mark.point())).collect();
    centres.order_by(|a, b| a.0.total_cmp(&b.0).then(a.1.total_cmp(&b.1)));

    let width = 2.0 * RING_RADIUS;
    for ring in centres.chunk_by(|upper, lower| upper.0.total_cmp(&lower.0).is_eq() && lower.1 - upper.1 < RING_RADIUS)
    {
        let (x, y) = ring[0];
        if let [_, .., (_, lowest)] = ring {
            let [left, top] = [x, y].map(|centre| centre - RING_RADIUS);
            let height = lowest - y + width;
            svg.push(&format!(
                "<rect class=\"ink\" x=\"{left:.1}\" y=\"{top:.1}\" width=\"{width}\" height=\"{height:.1}\" rx=\"{RING_RADIUS}\"/>"
            ));
        } else {
            svg.push(&format!("<circle class=\"ink\" cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"{RING_RADIUS}\"/>"));
        }
    }
}

/// Draws the label of each mark that has room for one. Returns the rings and peaks whose labels found no room.
pub(super) fn draw<'a>(svg: &mut Svg, plot: &PlotArea, panel: &'a FigurePanel) -> Vec<&'a ChartMark> {
    let is_cloud = panel.marks().count() > MAX_LABELLED_MARKS;
    let mut marks: Vec<&ChartMark> = panel.marks().filter(|mark| !mark.label.is_empty()).collect();
    marks.retain(|mark| mark.is_important() || !is_cloud);
    // The important labels choose their places first.
    marks.order_by_key(|mark| (!mark.is_important(), mark.is_pale));

    let mut taken: Vec<TextBox> = Vec::new();
    let mut unplaced = Vec::new();
    for mark in marks {
        if let Some(place) = find_free_place(plot, panel, mark, &taken) {
            svg.text(if mark.is_pale { "mid faint" } else { "mid small" }, place.x, place.baseline, &mark.label);
            taken.push(place);
        } else if mark.is_important() {
            unplaced.push(mark);
        }
    }
    unplaced
}

/// Finds a place near a mark for its label: inside the plot, and clear of all lines and `taken` places.
fn find_free_place(plot: &PlotArea, panel: &FigurePanel, mark: &ChartMark, taken: &[TextBox]) -> Option<TextBox> {
    const ABOVE: f64 = -13.0;
    const BELOW: f64 = 22.0;
    const BESIDE: f64 = 4.0;

    let (x, y) = plot.at(mark.point());
    let half_width = Font::LABEL.width(&mark.label) / 2.0;
    let sideways = half_width + RING_RADIUS + 4.0;
    // Bands lie above the curve, so their panel tries the places below it first.
    let [first, second] = if panel.bands.is_empty() { [ABOVE, BELOW] } else { [BELOW, ABOVE] };
    let near = [first, second].into_iter().flat_map(|down| [(0.0, down), (-half_width, down), (half_width, down)]);
    let beside = [BESIDE, first, second].into_iter().flat_map(|down| [(sideways, down), (-sideways, down)]);
    // A ring shows which mark is meant, so its label may stand further away.
    let distant =
        if mark.is_ringed { vec![(0.0, BELOW + 10.0), (-half_width - 4.0, BELOW + 10.0)] } else { Vec::new() };

    near.chain(beside)
        .chain(distant)
        .map(|(right, down)| TextBox { x: x + right, baseline: y + down, half_width })
        .find(|place| {
            let overlaps_text = taken.iter().any(|other| other.overlaps(place));
            place.is_inside(plot) && !overlaps_text && !panel.lines.iter().any(|line| place.hides(plot, line))
        })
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
        let hides_whisker = line.drawn_marks().any(|mark| {
            let whisker = mark.whisker(plot.y.range);
            whisker.is_some_and(|(low, high)| self.is_crossed_by(plot.at((mark.x, low)), plot.at((mark.x, high))))
        });
        if hides_whisker {
            true
        } else if matches!(line.stroke, Stroke::Dots | Stroke::Diamonds) {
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
        (self.x - other.x).abs() < self.half_width + other.half_width + LABEL_GAP
            && (self.baseline - other.baseline).abs() < LINE_HEIGHT
    }

    fn is_inside(&self, plot: &PlotArea) -> bool {
        self.x - self.half_width > plot.x.from
            && self.x + self.half_width < plot.x.to + 4.0
            && self.baseline > plot.y.to
            && self.baseline + 3.0 < plot.y.from
    }
}
