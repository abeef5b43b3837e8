//! Draws the graph of a workflow from top to bottom. Equal branches and repeated turns are drawn once, in a frame.

use std::fmt::Write as _;

use crate::report::render::chart::style::STYLE;
use crate::report::render::chart::svg::{self, Svg, cut};
use crate::report::render::xml::escaped;
use crate::trace::workflow::GraphOutline;

const BOX_HEIGHT: f64 = 26.0;
/// Length of an arrow, and the space around a branch.
const GAP: f64 = 20.0;
/// Most parts of a sequence, and most kinds of branches, that are drawn.
const MAX_PARTS: usize = 16;
const OWN_STYLE: &str = "rect.call,rect.tool{fill:currentColor;fill-opacity:.12;stroke:currentColor}\
rect.tool{fill-opacity:0}.frame{fill:none;stroke:currentColor;stroke-opacity:.5;stroke-dasharray:4 3}\
.link{fill:none;stroke:currentColor}text.name{text-anchor:middle}";

/// A drawing with its origin at the middle of its top edge. Lines enter there, and leave at the middle of the bottom.
#[derive(Default)]
struct Drawing {
    width: f64,
    height: f64,
    markup: String,
}

/// Returns the graph as a self-contained SVG.
pub(super) fn to_svg(outline: &GraphOutline) -> String {
    let block = draw(outline);
    let (width, style) = ((block.width + 2.0 * GAP).max(640.0), format!("{STYLE}{OWN_STYLE}"));
    let about = cut(&outline.to_string(), 200);
    let mut svg = Svg::new(width, block.height + 2.0 * GAP, "Graph of the workflow", &about, Some(&style));
    svg.push(&format!("<g class=\"s0\">{}</g>", block.at(width / 2.0, GAP)));
    svg.finish()
}

fn draw(outline: &GraphOutline) -> Drawing {
    match outline {
        GraphOutline::Call(role) => labelled(role, "call"),
        GraphOutline::Tool => labelled("tool", "tool"),
        GraphOutline::Sequence(parts) => below_each_other(&limited(parts.iter().map(draw))),
        GraphOutline::Repeat(count, turn) => framed(&draw(turn), &format!("{count} times")),
        GraphOutline::FanOut(kinds) => side_by_side(&limited(kinds.iter().map(|(count, branch)| match count {
            1 => draw(branch),
            _ => framed(&draw(branch), &format!("{count} side by side")),
        }))),
    }
}

fn limited(blocks: impl ExactSizeIterator<Item = Drawing>) -> Vec<Drawing> {
    let more = blocks.len().saturating_sub(MAX_PARTS);
    blocks.take(MAX_PARTS).chain((more > 0).then(|| labelled(&format!("{more} more"), "frame"))).collect()
}

fn labelled(label: &str, class: &str) -> Drawing {
    let label = cut(label, 28);
    let width = (svg::width(&label) + GAP).max(80.0);
    let markup = format!(
        "<rect class=\"{class}\" x=\"{:.1}\" width=\"{width:.1}\" height=\"{BOX_HEIGHT}\" rx=\"5\"/>\
         <text class=\"name\" y=\"17\">{}</text>",
        -width / 2.0,
        escaped(&label)
    );
    Drawing { width, height: BOX_HEIGHT, markup }
}

fn below_each_other(blocks: &[Drawing]) -> Drawing {
    let mut all = Drawing::default();
    for block in blocks {
        if all.height > 0.0 {
            all.line(&format!("M0 {:.1}v{GAP}m-4 -6l4 6l4 -6", all.height));
            all.height += GAP;
        }
        all.markup.push_str(&block.at(0.0, all.height));
        (all.width, all.height) = (all.width.max(block.width), all.height + block.height);
    }
    all
}

fn side_by_side(blocks: &[Drawing]) -> Drawing {
    let edge = if blocks.len() > 1 { GAP / 2.0 } else { 0.0 };
    let width = blocks.iter().map(|block| block.width + GAP).sum::<f64>() - GAP;
    let height = blocks.iter().map(|block| block.height).fold(0.0, f64::max) + 2.0 * edge;
    let (mut all, mut left) = (Drawing { width, height, markup: String::new() }, -width / 2.0);
    for block in blocks {
        let x = left + block.width / 2.0;
        all.line(&format!("M0 0H{x:.1}V{edge}m0 {:.1}V{height:.1}H0", block.height));
        all.markup.push_str(&block.at(x, edge));
        left += block.width + GAP;
    }
    all
}

fn framed(inner: &Drawing, label: &str) -> Drawing {
    let (width, height) = (inner.width.max(2.0 * svg::width(label)) + GAP, inner.height + 1.75 * GAP);
    let (mut block, left) = (Drawing { width, height, markup: inner.at(0.0, 1.25 * GAP) }, -width / 2.0);
    block.line(&format!("M0 0v{}m0 {:.1}V{height:.1}", 1.25 * GAP, inner.height));
    let _ = write!(
        block.markup,
        "<rect class=\"frame\" x=\"{left:.1}\" width=\"{width:.1}\" height=\"{height:.1}\" rx=\"8\"/>\
         <text class=\"faint\" x=\"{:.1}\" y=\"16\">{label}</text>",
        left + 6.0
    );
    block
}

impl Drawing {
    fn at(&self, x: f64, y: f64) -> String {
        format!("<g transform=\"translate({x:.1} {y:.1})\">{}</g>", self.markup)
    }

    fn line(&mut self, path: &str) {
        let _ = write!(self.markup, "<path class=\"link\" d=\"{path}\"/>");
    }
}
