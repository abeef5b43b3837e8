//! Labels of marks. Each stands where it hides nothing: beside its mark, or above or below it; one without room is left out.

use super::svg::{Svg, width};
use crate::engine::OrderBy;

/// Half of the side of a mark, with a margin.
const MARK: f64 = 5.5;
/// Height of a label above its baseline, and below.
const ASCENT: f64 = 9.0;
const DESCENT: f64 = 3.0;
/// Most marks whose labels are placed; a picture of more would show a cloud.
const MOST_MARKS: usize = 400;

/// Label of a mark.
pub(super) struct MarkLabel<'a> {
    /// Place of the mark.
    pub(super) place: (f64, f64),
    /// Text; may be empty.
    pub(super) text: &'a str,
    /// True for one of less weight: it is placed after the others.
    pub(super) is_pale: bool,
}

/// Part of the picture that is taken: left, right, top, bottom.
#[derive(Clone, Copy)]
struct Taken(f64, f64, f64, f64);

impl Taken {
    fn overlaps(self, other: Taken) -> bool {
        self.0 < other.1 && other.0 < self.1 && self.2 < other.3 && other.2 < self.3
    }
}

/// Draws the labels of all marks that have room for one, the longest first. The room ends at these places: left and right,
/// top and bottom.
pub(super) fn draw(svg: &mut Svg, mut labels: Vec<MarkLabel<'_>>, (from, to): (f64, f64), (top, bottom): (f64, f64)) {
    if labels.len() > MOST_MARKS {
        return;
    }
    let mark = |&MarkLabel { place: (x, y), .. }: &MarkLabel<'_>| Taken(x - MARK, x + MARK, y - MARK, y + MARK);
    let mut taken: Vec<Taken> = labels.iter().map(mark).collect();
    labels.retain(|label| !label.text.is_empty());
    labels.order_by_key(|label| (label.is_pale, std::cmp::Reverse(label.text.len())));
    for MarkLabel { place: (x, y), text, is_pale } in labels {
        let wide = width(text);
        let places = [
            ("", x + 8.0, y + 4.0, x + 8.0),
            (" end", x - 8.0, y + 4.0, x - 8.0 - wide),
            (" mid", x, y - 9.0, x - wide / 2.0),
            (" mid", x, y + 17.0, x - wide / 2.0),
        ];
        let free = places.into_iter().find_map(|(anchor, at, line, left)| {
            let own = Taken(left, left + wide, line - ASCENT, line + DESCENT);
            let is_inside = left > from && own.1 < to && own.2 > top - 12.0 && own.3 < bottom;
            (is_inside && !taken.iter().any(|other| own.overlaps(*other))).then_some((anchor, at, line, own))
        });
        if let Some((anchor, at, line, own)) = free {
            let class = if is_pale { "faint" } else { "small" };
            svg.text(&format!("{class}{anchor}"), at, line, text);
            taken.push(own);
        }
    }
}
