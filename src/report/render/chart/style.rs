//! Colours, symbols and their style sheet. The charts and the explorer both take them from here.
//!
//! A hue is an architecture, shades of blue are the values of any other axis, and amber is lost speedup. Series also
//! differ by their symbols, so that they can be told apart in grey.
//!
//! A *style* is a number that encodes the look of a series. Styles come in blocks of twelve, one for each symbol. From
//! `FIRST_COLOURED_STYLE` on, each block stands for one colour. Below that, each symbol has a colour of its own.

use crate::architecture::appearance;
use crate::experiment::result::axis_number;
use crate::report::wording::team_names::base_name;

/// The style sheet of a chart. It is dark on a dark screen, and otherwise light. Colours follow Okabe and Ito.
pub(crate) const STYLE: &str = "text{font:12px Helvetica,Arial,sans-serif;fill:#1f2937}text.title{font-size:16px;font-weight:600}\
text.small{font-weight:600}text.faint{fill:#5b6472}text.mid{text-anchor:middle}text.end{text-anchor:end}.paper{fill:#fff}\
.axis,.rule,.guide,.line,.whisker{fill:none}.axis{stroke:#5b6472}.rule{stroke:#d1d5db}.guide{stroke:#5b6472;stroke-width:1.5}\
.dashed{stroke-dasharray:6 4}.dotted{stroke-dasharray:1.5 3.5}.line{stroke:currentColor;stroke-width:2;stroke-linejoin:round}\
.whisker{stroke:currentColor;stroke-opacity:.75}.band{fill:currentColor;fill-opacity:.16}\
.mark{fill:currentColor;stroke:#fff;stroke-width:.8}.hollow .mark{fill:#fff;stroke:currentColor;stroke-width:1.5}.pale{opacity:.4}\
.s0{color:#0072b2}.s1{color:#c2500a}.s2{color:#00835f}.s3{color:#a84f85}.s4{color:#1391ad}.s5{color:#8a6100}\
text.heading{font-size:13px;font-weight:600}text.tinted{fill:currentColor}.gridline{fill:none;stroke:#e8eaee}\
.pointer{fill:none;stroke:#9aa1ac;stroke-width:.8}.capped{stroke-dasharray:10 3 2 3}\
path.fitted{stroke-width:1.8;stroke-dasharray:.1 4;stroke-linecap:round}\
.loss{fill:currentColor;stroke:#fff;stroke-width:.7}path.sample{fill:currentColor;stroke:#9aa1ac;stroke-width:.6}\
.l0{color:#d9ac4f}.l1{color:#ecd197}.l2{color:#faefd3}.l3{color:#dfe2e7}\
.c25{color:#0a2868}.c26{color:#0e4898}.c27{color:#1268bd}.c28{color:#2589d4}.c29{color:#4aa9e4}\
.p0{fill:#0072b2}.p1{fill:#3fae8f}.p2{fill:#7cc4ee}.p3{fill:#d3d7de}.p4{fill:#b7a5de}.p5{fill:#dfc06a}.p6{fill:#a7aeb9}\
.p7{fill:#c3b9ad}.p8{fill:#a9d8d0}.p9{fill:#efdcc0}.p10{fill:#6b7280}.p11{fill:#eef0f3}.p12{fill:#e1e4e9}.p13{fill:#e07b2f}\
.p14{fill:#d99ac0}\
.bar{fill:currentColor}.ink{fill:none;stroke:#1f2937;stroke-width:1.5}\
path.critical{fill:none;stroke:#e11d48;stroke-width:2}text.task{font-size:10px;fill:#14181f;pointer-events:none}text.light{fill:#fff}\
.hatch{stroke:#14181f;stroke-opacity:.55;fill:none}.outline{stroke:#1f2937;stroke-width:.6}\
.step{stroke:#fff;stroke-width:.6}.step:hover{opacity:.7}.barrier{stroke:#1f2937;stroke-width:.7;stroke-opacity:.45}\
@media screen and (prefers-color-scheme:dark){text{fill:#e5e7eb}text.faint{fill:#a3acb9}.paper{fill:#14181f}\
.axis,.guide{stroke:#a3acb9}.rule{stroke:#3b4453}.mark{stroke:#14181f}.hollow .mark{fill:#14181f;stroke:currentColor}\
.s0{color:#5aa9e6}.s1{color:#ff9a5a}.s2{color:#3fd0a4}.s3{color:#eba6cd}.s4{color:#7ee0f2}.s5{color:#f2c84b}\
.p0{fill:#2f8fd0}.p3{fill:#5b6472}.p6{fill:#8b95a3}.p7{fill:#7d7468}.p11{fill:#29303b}.p12{fill:#3b4453}.outline,.step{stroke:#14181f}\
.gridline{stroke:#29303b}.loss{stroke:#14181f}.l0{color:#96752a}.l1{color:#665224}.l2{color:#3d341d}.l3{color:#303846}\
.c25{color:#e0effb}.c26{color:#aed6f5}.c27{color:#78baee}.c28{color:#4a9be0}.c29{color:#2f7cc8}\
.barrier,.ink{stroke:#e5e7eb}}\
.c0{color:#0b7fc7}.c1{color:#d95f02}.c2{color:#0a9a6e}.c3{color:#c05a9c}.c4{color:#17a2b8}.c5{color:#b08400}\
.c6{color:#7b61d1}.c7{color:#d6363c}.c8{color:#6f9a1e}.c9{color:#9c6b4f}.c10{color:#64819c}.c11{color:#e0709a}\
.c12{color:#4a5fe0}.c13{color:#e08a3c}.c14{color:#3d8f8f}.c15{color:#a64fd1}.c16{color:#8a8a5c}.c17{color:#4fae4f}\
.c18{color:#b5495b}.c19{color:#8c8c8c}.c20{color:#5aa0e0}.c21{color:#c9a227}.c22{color:#2fb5a0}.c23{color:#d470d4}.c24{color:#cc7a66}\
@media print{[class^=p]{print-color-adjust:exact}}";

/// The path data of the symbols, around the origin: circle, square, triangle, diamond, inverted triangle, plus, triangles
/// to the left and the right, cross, star, hourglass and bow tie.
const SYMBOLS: [&str; 12] = [
    "M-4 0a4 4 0 1 0 8 0a4 4 0 1 0 -8 0z",
    "M-3.7 -3.7h7.4v7.4h-7.4z",
    "M0 -4.8L4.6 3.6H-4.6z",
    "M0 -5.2L4.6 0L0 5.2L-4.6 0z",
    "M0 4.8L4.6 -3.6H-4.6z",
    "M-1.5 -4.6h3v3.1h3.1v3h-3.1v3.1h-3v-3.1h-3.1v-3h3.1z",
    "M-4.8 0L3.6 4.6V-4.6z",
    "M4.8 0L-3.6 4.6V-4.6z",
    "M0 -2.4l2.4 -2.4 2.4 2.4 -2.4 2.4 2.4 2.4 -2.4 2.4 -2.4 -2.4 -2.4 2.4 -2.4 -2.4 2.4 -2.4 -2.4 -2.4 2.4 -2.4z",
    "M0 -6L1.8 -2.4 5.7 -1.9 2.9 .9 3.5 4.9 0 3 -3.5 4.9 -2.9 .9 -5.7 -1.9 -1.8 -2.4z",
    "M-4.5 -4.5h9L1.5 0l3 4.5h-9L-1.5 0z",
    "M-4.5 -4.5v9L0 1.5l4.5 3v-9L0 -1.5z",
];

/// The number of the grey class of the style sheet.
pub(crate) const GREY: usize = 19;
/// The number of the classes `s0`, `s1`, .., and of the plainest symbols, which architectures use.
const SHAPE_COUNT: usize = 6;
/// The number of distinguishable styles.
pub(crate) const STYLES: usize = SYMBOLS.len();

/// The first style that encodes a colour. It lies far above the styles that are simply the index of a series.
const FIRST_COLOURED_STYLE: usize = 100_000 * STYLES;
/// The number of hues among the classes `c0`, `c1`, .. in the style sheet.
const COLOUR_COUNT: usize = 25;
/// The number of shades of blue, whose classes follow the hues, the strongest first.
const SHADE_COUNT: usize = 5;
/// The number of causes that have a shade of amber.
pub(crate) const LOSS_SHADES: usize = 3;
/// This many architectures have a colour of their own. Others share the remaining colours, by a checksum of the name.
const OWN_COLOURS: usize = 20;

/// Returns the style of an architecture, with or without parameters. It is the same in every picture.
pub(crate) fn for_architecture(label: &str) -> usize {
    let colour = architecture_colour(base_name(label));
    let block_start = FIRST_COLOURED_STYLE + colour * STYLES;
    let shape = colour % SHAPE_COUNT;
    block_start + shape
}

/// Returns the number of an architecture's colour class.
fn architecture_colour(name: &str) -> usize {
    let checksum: usize = name.bytes().map(usize::from).sum();
    let shared_colour = OWN_COLOURS + checksum % (COLOUR_COUNT - OWN_COLOURS);
    appearance(name).colour.unwrap_or(shared_colour)
}

/// Returns the style that comes `steps` places later in the same block. The block wraps around at its end.
fn advance_within_block(style: usize, steps: usize) -> usize {
    let block_start = style - style % STYLES;
    let place_in_block = (style + steps) % STYLES;
    block_start + place_in_block
}

/// Returns the number of the colour class that a style encodes, or `None` if the style has a default colour.
fn encoded_colour(style: usize) -> Option<usize> {
    let offset = style.checked_sub(FIRST_COLOURED_STYLE)?;
    Some(offset / STYLES)
}

/// Returns the number of the colour class that has the colour of a style, or the same hue.
pub(crate) fn colour_of(style: usize) -> usize {
    encoded_colour(style).unwrap_or(style % STYLES)
}

/// Returns a style for each series, given the label of its architecture. Series of one colour differ in their
/// symbols. If all series have the same label, they get shades of blue instead.
pub(crate) fn for_architectures(labels: &[&str]) -> Vec<usize> {
    if labels.len() > 1 && labels.iter().all(|label| *label == labels[0]) {
        return (0..labels.len()).map(|rank| for_value(rank, labels.len())).collect();
    }

    let styles: Vec<usize> = labels.iter().map(|label| for_architecture(label)).collect();
    let varied = styles.iter().enumerate().map(|(index, &style)| {
        // A repeated style moves on to the next one of the same colour.
        let earlier_uses = styles[..index].iter().filter(|other| **other == style).count();
        advance_within_block(style, earlier_uses)
    });
    varied.collect()
}

/// Returns the style of one among `count` ordered values: a shade of blue, as far from its neighbours as possible.
pub(crate) fn for_value(rank: usize, count: usize) -> usize {
    let steps = count.saturating_sub(1).max(1);
    let shade = (rank * (SHADE_COUNT - 1) + steps / 2) / steps;
    FIRST_COLOURED_STYLE + (COLOUR_COUNT + shade) * STYLES + rank % STYLES
}

/// Returns a style for each curve of a chart, given its architecture and its values on the axes of the sweep. Shades
/// follow the order of the values. If a value is `none`, they run from there to the tightest limit.
pub(crate) fn for_curves(curves: &[(&str, Vec<&str>)]) -> Vec<usize> {
    let architectures: Vec<&str> = curves.iter().map(|(architecture, _)| *architecture).collect();
    let styles = for_architectures(&architectures);
    if architectures.iter().any(|architecture| *architecture != architectures[0]) {
        return styles;
    }

    let sign = if curves.iter().any(|(_, values)| values.contains(&"none")) { -1.0 } else { 1.0 };
    let positions =
        |curve: usize| curves[curve].1.iter().map(move |value| sign * axis_number(value).unwrap_or(f64::INFINITY));
    let mut order: Vec<usize> = (0..curves.len()).collect();
    order.sort_by(|&a, &b| positions(a).partial_cmp(positions(b)).unwrap_or(std::cmp::Ordering::Equal));

    let mut ordered = styles.clone();
    for (curve, style) in order.into_iter().zip(styles) {
        ordered[curve] = style;
    }
    ordered
}

/// Returns the style with the same colour and the cross as its symbol, for measurements beside a simulated curve.
pub(crate) fn crossed(style: usize) -> usize {
    const CROSS: usize = 8;
    FIRST_COLOURED_STYLE + colour_of(style) * STYLES + CROSS
}

/// Returns the CSS class of a band: amber for a cause of this rank, or else grey.
pub(super) fn loss_class(rank: Option<usize>) -> String {
    format!("l{}", rank.unwrap_or(LOSS_SHADES))
}

/// Returns the CSS class that sets the colour of a style.
pub(crate) fn colour_class(style: usize) -> String {
    encoded_colour(style).map_or_else(|| format!("s{}", style % SHAPE_COUNT), |colour| format!("c{colour}"))
}

/// Returns the path data of a style's symbol, around the origin.
pub(crate) fn symbol(style: usize) -> &'static str {
    SYMBOLS[style % STYLES]
}

/// Returns true if a style's symbol is the plus, the cross, the star, the hourglass or the bow tie.
pub(super) fn has_arms(style: usize) -> bool {
    matches!(style % STYLES, 5 | 8..)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_styles_look_different() {
        let keys: std::collections::BTreeSet<_> = (0..STYLES).map(symbol).collect();
        assert_eq!(keys.len(), STYLES);
    }
}
