//! The rings around the marks of a panel, and the labels that stand beside their marks. Lengths are in pixels.

use super::axis::PlotArea;
use super::labels::LINE_HEIGHT;
use super::line::{ChartLine, ChartMark, Stroke};
use super::panel::ChartPanel;
use super::svg::Svg;
use super::text::Font;

const RING_RADIUS: f64 = 7.5;
const SYMBOL_RADIUS: f64 = 4.0;
/// The baseline of a label above, below or beside its mark, relative to the mark.
const ABOVE: f64 = -13.0;
const BELOW: f64 = 22.0;
const BESIDE: f64 = 4.0;
/// A label may move this many lines further away. A pointer then leads to it.
const MAX_POINTER_LINES: u32 = 6;
/// Closer labels would read as one number.
const LABEL_GAP: f64 = 6.0;
/// With more marks than this, the picture is a cloud of points, and only rings and peaks get their labels.
const MAX_LABELLED_MARKS: usize = 200;

/// Draws the rings. Symbols that overlap at one size share one long ring.
pub(super) fn draw_rings(svg: &mut Svg, plot: &PlotArea, panel: &ChartPanel) {
    let ringed = panel.marks().filter(|mark| mark.is_ringed);
    let mut centres: Vec<(f64, f64)> = ringed.map(|mark| plot.at(mark.point())).collect();
    centres.sort_by(|a, b| a.0.total_cmp(&b.0).then(a.1.total_cmp(&b.1)));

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
pub(super) fn draw<'a>(svg: &mut Svg, plot: &PlotArea, panel: &'a ChartPanel) -> Vec<&'a ChartMark> {
    let is_cloud = panel.marks().count() > MAX_LABELLED_MARKS;
    let mut marks: Vec<(&ChartLine, &ChartMark)> =
        panel.lines.iter().flat_map(|line| line.drawn_marks().map(move |mark| (line, mark))).collect();
    marks.retain(|(_, mark)| !mark.label.is_empty() && (mark.is_important() || !is_cloud));
    // The important labels choose their places first.
    marks.sort_by_key(|(_, mark)| (!mark.is_important(), mark.is_pale));
    let has_several_colours = has_labels_in_several_colours(panel);

    let mut taken: Vec<TextBox> = Vec::new();
    let mut unplaced = Vec::new();
    for (line, mark) in marks {
        let Some(place) = place_label(svg, plot, panel, mark, &taken) else {
            if mark.is_important() {
                unplaced.push(mark);
            }
            continue;
        };

        let class = match line.colour {
            _ if mark.is_important() => "mid small".to_owned(),
            Some(colour) if has_several_colours => format!("mid small tinted c{colour}"),
            _ if mark.is_pale => "mid faint".to_owned(),
            _ => "mid small".to_owned(),
        };
        svg.text(&class, place.x, place.baseline, &mark.label);
        taken.push(place);
    }
    unplaced
}

fn has_labels_in_several_colours(panel: &ChartPanel) -> bool {
    let mut lines = panel.lines.iter().filter(|line| line.marks.iter().any(|mark| !mark.label.is_empty()));
    lines.next().is_some_and(|first| lines.any(|line| line.colour != first.colour))
}

/// Finds a free place for the label of a mark, and draws a pointer unless the place shows which mark is meant.
fn place_label(
    svg: &mut Svg,
    plot: &PlotArea,
    panel: &ChartPanel,
    mark: &ChartMark,
    taken: &[TextBox],
) -> Option<TextBox> {
    let pixel = plot.at(mark.point());
    let mut near = near_places(plot, panel, mark);
    near.retain(|place| place.is_free(plot, panel, taken));

    // A ring or the line below a peak already singles out its mark.
    let clear = near.iter().position(|place| mark.is_important() || place.belongs_to(pixel, plot, panel));
    if let Some(index) = clear {
        return Some(near.swap_remove(index));
    }

    // Among several labelled curves, pointers would cross.
    if !mark.is_important() && has_labels_in_several_colours(panel) {
        return None;
    }
    let distant = distant_places(plot, mark).into_iter().find(|place| place.is_free(plot, panel, taken));
    let Some(place) = distant else { return near.into_iter().next() };
    draw_pointer(svg, pixel, &place, mark.is_ringed);
    Some(place)
}

/// Returns the places next to a mark for its label, the best first.
fn near_places(plot: &PlotArea, panel: &ChartPanel, mark: &ChartMark) -> Vec<TextBox> {
    let (x, y) = plot.at(mark.point());
    let half_width = Font::LABEL.width(&mark.label) / 2.0;
    let sideways = half_width + RING_RADIUS + 4.0;
    // Bands lie above the curve, so their panel tries the places below it first.
    let [first, second] = if panel.bands.is_empty() { [ABOVE, BELOW] } else { [BELOW, ABOVE] };
    let near = [first, second].into_iter().flat_map(|down| [(0.0, down), (-half_width, down), (half_width, down)]);
    let beside = [BESIDE, first, second].into_iter().flat_map(|down| [(sideways, down), (-sideways, down)]);
    near.chain(beside).map(|(right, down)| TextBox { x: x + right, baseline: y + down, half_width }).collect()
}

/// Returns the places that need a pointer: first those below a mark, where a curve leaves most room, then those above.
fn distant_places(plot: &PlotArea, mark: &ChartMark) -> Vec<TextBox> {
    let (x, y) = plot.at(mark.point());
    let half_width = Font::LABEL.width(&mark.label) / 2.0;

    let mut places = Vec::new();
    for (start, step) in [(BELOW, LINE_HEIGHT), (ABOVE, -LINE_HEIGHT)] {
        for lines in 1..=MAX_POINTER_LINES {
            let baseline = y + start + step * f64::from(lines);
            places.extend([half_width, -half_width].map(|right| TextBox { x: x + right, baseline, half_width }));
        }
    }
    places
}

/// Draws a line from the mark at a pixel to its label. It is slanted, so that it is not taken for a whisker.
fn draw_pointer(svg: &mut Svg, (x, y): (f64, f64), label: &TextBox, is_ringed: bool) {
    const MAX_SLANT: f64 = 14.0;

    let right = (label.x - x).clamp(-MAX_SLANT, MAX_SLANT);
    let down = if label.baseline > y { label.baseline - 11.0 - y } else { label.baseline + 4.0 - y };
    let radius = if is_ringed { RING_RADIUS } else { SYMBOL_RADIUS };
    let hidden_share = radius / distance((0.0, 0.0), (right, down));
    let start = format!("{:.1} {:.1}", x + hidden_share * right, y + hidden_share * down);
    svg.path("pointer", &format!("M{start}L{:.1} {:.1}", x + right, y + down));
}

fn distance((x0, y0): (f64, f64), (x1, y1): (f64, f64)) -> f64 {
    ((x1 - x0) * (x1 - x0) + (y1 - y0) * (y1 - y0)).sqrt()
}

/// The area that a centred text occupies.
struct TextBox {
    x: f64,
    baseline: f64,
    /// The distance from the centre to either end.
    half_width: f64,
}

impl TextBox {
    /// Returns true if the text is inside the plot, and clear of all lines and `taken` places.
    fn is_free(&self, plot: &PlotArea, panel: &ChartPanel, taken: &[TextBox]) -> bool {
        let overlaps_text = taken.iter().any(|other| other.overlaps(self));
        self.is_inside(plot) && !overlaps_text && !panel.lines.iter().any(|line| self.hides(plot, line))
    }

    /// Returns true if the text clearly belongs to the symbol at `own`: no other seems nearer, and a text that is not
    /// centred on it has no close neighbour either. Symbols that overlap it do not count.
    fn belongs_to(&self, own: (f64, f64), plot: &PlotArea, panel: &ChartPanel) -> bool {
        let needed_room = if (self.x - own.0).abs() < SYMBOL_RADIUS { 0.0 } else { LINE_HEIGHT };
        let mut symbols = panel.lines.iter().filter(|line| line.style.is_some()).flat_map(ChartLine::drawn_marks);
        symbols.all(|mark| {
            let pixel = plot.at(mark.point());
            let gap = distance(pixel, own);
            gap < SYMBOL_RADIUS || (gap >= needed_room && self.seeming_distance(pixel) >= self.seeming_distance(own))
        })
    }

    /// Readers match a label with the symbol straight above or below it, so a sideways distance counts more.
    fn seeming_distance(&self, (x, y): (f64, f64)) -> f64 {
        const SIDEWAYS_WEIGHT: f64 = 2.0;
        distance((SIDEWAYS_WEIGHT * x, y), (SIDEWAYS_WEIGHT * self.x, self.baseline - 4.0))
    }

    /// Returns true if the text would hide a part of the line.
    fn hides(&self, plot: &PlotArea, line: &ChartLine) -> bool {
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
