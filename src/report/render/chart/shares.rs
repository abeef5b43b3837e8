//! Shares of a whole as stacked bars: one row per item, one pattern per part.

use std::fmt::Write as _;

use crate::report::render::chart::svg::{Svg, cut, width};
use crate::report::render::number;
use crate::report::render::xml::escaped;

const WIDTH: f64 = 480.0;
const TOP: f64 = 8.0;
/// Number of patterns.
pub(crate) const PATTERNS: usize = 15;
/// The shares that are labelled on the axis.
const TICKS: [f64; 5] = [0.0, 0.25, 0.5, 0.75, 1.0];
/// Smaller shares are not drawn.
const MIN_SHARE: f64 = 0.001;

/// A bar.
pub(crate) struct Bar {
    /// The label to the left of the bar.
    pub(crate) label: String,
    /// The tooltip.
    pub(crate) title: String,
    /// The shares, from left to right.
    pub(crate) shares: [f64; PATTERNS],
}

/// Returns the fill patterns that all pictures of a page share. They add lines and dots to the colours.
pub(crate) fn patterns() -> String {
    const RISING: &str = "M0 8L8 0M-2 2L2 -2M6 10L10 6";
    const FALLING: &str = "M0 0L8 8M-2 6L2 10M6 -2L10 2";
    // The SVG path of each pattern, on a tile of 8 by 8 pixels. An empty path gives a plain colour.
    const HATCHES: [&str; PATTERNS] = [
        "",
        "M2 0V8M6 0V8",
        "M0 4H8",
        RISING,
        FALLING,
        "M0 4H8M4 0V8",
        "M0 2H8M0 6H8",
        RISING,
        FALLING,
        "M1 4H3M5 4H7",
        "M0 8L8 0M0 0L8 8",
        "",
        "M4 1V3M4 5V7",
        "M0 8L8 0M0 0L8 8",
        "M4 0V8",
    ];

    let mut svg = "<svg class=\"defs\" width=\"0\" height=\"0\" aria-hidden=\"true\"><defs>".to_owned();
    for (index, hatch) in HATCHES.iter().enumerate() {
        let _ = write!(
            svg,
            "<pattern id=\"part{index}\" width=\"8\" height=\"8\" patternUnits=\"userSpaceOnUse\"><rect class=\"p{index}\" \
             width=\"8\" height=\"8\"/><path class=\"hatch\" d=\"{hatch}\"/></pattern>"
        );
    }
    svg + "</defs></svg>\n"
}

/// Returns an HTML legend. Each part is the index of a pattern and the name to show beside it.
pub(crate) fn key(parts: &[(usize, String)]) -> String {
    let entries = parts.iter().map(|(index, part)| {
        format!(
            "<li><svg class=\"key\" viewBox=\"0 0 24 12\" width=\"24\" height=\"12\" aria-hidden=\"true\"><rect \
             class=\"outline\" width=\"24\" height=\"12\" fill=\"url(#part{index})\"/></svg> {part}</li>"
        )
    });
    format!("<ul class=\"key\">{}</ul>\n", entries.collect::<String>())
}

/// Draws the bars as rows, which leaves room for long names. Returns `None` if there are no bars.
pub(crate) fn to_svg(title: &str, bars: &[Bar]) -> Option<String> {
    const PITCH: f64 = 24.0;
    const MAX_LABEL: usize = 64;

    let left = 20.0 + bars.iter().map(|bar| width(&cut(&bar.label, MAX_LABEL))).reduce(f64::max)?;
    let bottom = TOP + PITCH * bars.len() as f64;
    let mut svg = Svg::new(left + WIDTH + 30.0, bottom + 22.0, title, &bars[0].title, None);
    for share in TICKS {
        svg.text("mid faint", left + share * WIDTH, bottom + 12.0, &number::percent(share));
    }

    for (index, bar) in bars.iter().enumerate() {
        let mut x = left;
        let y = TOP + PITCH * index as f64;
        svg.text("end", left - 8.0, y + 13.0, &cut(&bar.label, MAX_LABEL));
        svg.push(&format!("<g><title>{}</title>", escaped(&bar.title)));
        for (part, share) in bar.shares.into_iter().enumerate().filter(|(_, share)| *share >= MIN_SHARE) {
            let length = (share * WIDTH).min(left + WIDTH - x);
            svg.push(&format!(
                "<rect class=\"outline\" x=\"{x:.1}\" y=\"{y}\" width=\"{length:.1}\" height=\"18\" fill=\"url(#part{part})\"/>"
            ));
            x += length;
        }
        svg.push("</g>");
    }
    Some(svg.finish())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::render::chart::tests::assert_in_frame;
    use crate::report::tests::assert_well_formed;

    #[test]
    fn bars_stay_in_their_frame_however_many_there_are() {
        for n in [1, 2, 7, 33, 500] {
            let bar = |n: u32| Bar { label: n.to_string(), title: "<&>".to_owned(), shares: [1.0 / 15.0; PATTERNS] };
            let svg = to_svg("time & \"budget\"", &(1..=n).map(bar).collect::<Vec<_>>()).expect("bars");
            assert_in_frame(&svg);
            assert_eq!(svg.matches("<g>").count(), n as usize);
        }
        assert!(to_svg("", &[]).is_none());
        assert_well_formed(&(patterns() + &key(&[(0, "a".to_owned()), (PATTERNS - 1, "b".to_owned())])));
    }
}
