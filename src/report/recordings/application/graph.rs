//! Draws the merged graph from top to bottom. Branches stand side by side as far as the width allows.
//!
//! The merged graph combines the steps of all recorded requests of a workflow. Each part becomes a [`Drawing`], and
//! drawings are then stacked, put in rows or framed to form larger ones. Lengths are in pixels.
//!
//! Lines are SVG paths. `M x y` moves the pen, `H x` and `V y` draw horizontally and vertically, and `l x y` draws a
//! slanted line. Lower-case commands are relative to the pen. The style classes `s0` and `s1` are blue and orange.

use std::cell::Cell;
use std::fmt::Write as _;

use super::text::inline;
use crate::engine::Time;
use crate::problem::plural;
use crate::report::render::chart::svg::{self, Svg, cut};
use crate::report::render::number;
use crate::report::render::xml::escaped;
use crate::trace::workflow::{CountRange, MergedBranch, MergedGraph, MergedStep};

/// The length of an arrow, and the space around a branch.
const GAP: f64 = 16.0;
/// The length of the line from a caption down to its drawing.
const CONNECTOR: f64 = 8.0;
/// The height of a line of text.
const LINE: f64 = 15.0;
/// The minimum width of a step's box.
const STEP_WIDTH: f64 = 132.0;
/// The height that a step's box needs beyond its lines of text.
const STEP_PADDING: f64 = 14.0;
/// The maximum number of characters in a step's name.
const MAX_NAME: usize = 26;
/// The maximum number of steps that are drawn.
const MAX_STEPS: usize = 250;
/// The maximum number of branches that are drawn for one choice or fan-out.
const MAX_BRANCHES: usize = 32;
/// The maximum number of characters in the picture's text description.
const MAX_DESCRIPTION: usize = 400;
/// The empty space on each side of the picture.
const MARGIN: f64 = 2.0;
/// The distance from the top of a line of text to its baseline.
const BASELINE: f64 = 11.0;
/// The space above and below the label that counts the parts left out.
const OMISSION_PADDING: f64 = 2.0;
/// The space above and below the text of a caption.
const CAPTION_PADDING: f64 = 1.0;
/// The space between a drawing's edge and a line that runs along that edge.
const LINE_INSET: f64 = 2.0;

/// The factor by which a step's name is taken to be wider than ordinary text.
const NAME_WIDTH_FACTOR: f64 = 1.1;
/// The baseline of a step's name, from the top of the box.
const NAME_Y: f64 = 16.0;
/// The baseline of a step's time and cost.
const FIGURES_Y: f64 = NAME_Y + LINE;
/// The baseline of a step's count of failures.
const FAILURES_Y: f64 = FIGURES_Y + LINE;
/// The space on each side of a bar of full width.
const BAR_INSET: f64 = 5.0;
/// The distance from the top of a bar to the bottom of its box.
const BAR_RISE: f64 = 7.0;
/// The shortest time, in seconds, that a bar of full width stands for. This avoids a division by zero.
const MIN_FULL_BAR_S: f64 = 1e-6;

/// The distance from the right edge of a loop to the arrow that leads back up.
const LOOP_INSET: f64 = 6.0;
/// The space between a loop's label and the tip of its arrow.
const LOOP_TIP_GAP: f64 = 8.0;
/// The distance from the top of a loop's label to the height at which the arrow points.
const LOOP_TIP_DROP: f64 = 8.0;
/// The path of an arrowhead that points down, with its tip at the pen.
const ARROWHEAD_DOWN: &str = "m-4 -6l4 6l4 -6";
/// The path of an arrowhead that points left, with its tip at the pen.
const ARROWHEAD_LEFT: &str = "m6 -4l-6 4l6 4";

/// How often one request can pass through a part of the graph.
#[derive(Clone, Copy, PartialEq)]
enum Passes {
    AtMostOnce,
    /// The part lies within a loop or a fan-out.
    Repeatedly,
}

/// A drawing with its origin at the middle of its top edge. Lines enter there, and leave at the middle of the bottom.
#[derive(Default)]
struct Drawing {
    width: f64,
    height: f64,
    markup: String,
}

/// Returns the graph as an SVG for a page. It is wider than `width` only if its parts are nested very deeply.
pub(super) fn to_svg(graph: &MergedGraph, width: f64) -> String {
    let mut longest = Time::ZERO;
    graph.visit(&mut |part| {
        if let MergedGraph::Step(step) = part {
            longest = longest.max(step.time);
        }
    });

    let painter = Painter { longest, steps_left: Cell::new(MAX_STEPS) };
    let block = painter.draw(graph, width - 2.0 * MARGIN, Passes::AtMostOnce);
    let width = block.width + 2.0 * MARGIN;
    let description = cut(&inline(graph), MAX_DESCRIPTION);
    let mut svg = Svg::new(width, block.height + 2.0 * MARGIN, "Graph of the steps", &description, None);
    svg.push(&format!("<g class=\"s0\">{}</g>", block.markup_at(width / 2.0, MARGIN)));
    svg.finish()
}

struct Painter {
    /// The greatest total time of any step. A step with this time gets a bar of full width.
    longest: Time,
    /// How many more steps may be drawn before the picture is full.
    steps_left: Cell<usize>,
}

impl Painter {
    /// Draws a part of the graph within a width of `room`.
    fn draw(&self, graph: &MergedGraph, room: f64, passes: Passes) -> Drawing {
        let inner_room = room - 2.0 * GAP;
        match graph {
            MergedGraph::Step(step) => self.step(step),
            MergedGraph::Sequence(parts) => {
                stack(&self.draw_up_to(parts, usize::MAX, &|part| self.draw(part, room, passes)))
            }
            MergedGraph::Choice(branches) => {
                let drawn = self.draw_up_to(branches, MAX_BRANCHES, &|branch| self.branch(branch, inner_room, passes));
                side_by_side(&drawn, room)
            }
            MergedGraph::Loop(rounds, round) => {
                with_loop_arrow(&self.draw(round, inner_room, Passes::Repeatedly), &format!("{rounds} times"))
            }
            MergedGraph::FanOut(kinds) => self.fan_out(kinds, inner_room),
        }
    }

    /// Draws parallel branches in a frame. Each of the `kinds` is a branch, with the number of times that it runs.
    fn fan_out(&self, kinds: &[(CountRange, MergedGraph)], room: f64) -> Drawing {
        let draw_kind = |(count, branch): &(CountRange, MergedGraph)| {
            // With a single kind, the label of the frame already gives the count.
            if kinds.len() == 1 {
                return self.draw(branch, room, Passes::Repeatedly);
            }
            let drawing = self.draw(branch, room - 2.0 * GAP, Passes::Repeatedly);
            if matches!(count, CountRange(1, 1)) { drawing } else { with_caption(&drawing, &[format!("{count} ×")]) }
        };
        let branches = side_by_side(&self.draw_up_to(kinds, MAX_BRANCHES, &draw_kind), room);

        let min_branches = kinds.iter().map(|(CountRange(min, _), _)| min).sum();
        let max_branches = kinds.iter().map(|(CountRange(_, max), _)| max).sum();
        with_frame(&branches, &format!("{} side by side", CountRange(min_branches, max_branches)))
    }

    /// Draws one branch of a choice, below the share of the requests that took it.
    fn branch(&self, branch: &MergedBranch, room: f64, passes: Passes) -> Drawing {
        let is_skip = branch.graph.stages().is_empty();
        let mut labels = vec![format!("{}{}", number::percent(branch.share), if is_skip { " skip" } else { "" })];
        if passes == Passes::AtMostOnce
            && !is_skip
            && let Some(time) = branch.median_run
        {
            labels.push(format!("request p50 {time}"));
        }
        with_caption(&self.draw(&branch.graph, room, passes), &labels)
    }

    /// Draws up to `max_parts` parts, until the picture is full. A label counts the parts that are left out.
    fn draw_up_to<T>(&self, parts: &[T], max_parts: usize, draw: &dyn Fn(&T) -> Drawing) -> Vec<Drawing> {
        let mut drawings = Vec::new();
        for part in parts.iter().take(max_parts) {
            // Drawing a part uses up steps.
            if self.steps_left.get() == 0 {
                break;
            }
            drawings.push(draw(part));
        }

        if drawings.len() < parts.len() {
            let mut omission = Drawing { height: LINE + 2.0 * OMISSION_PADDING, ..Drawing::default() };
            omission.label("faint", OMISSION_PADDING, &format!("{} more", parts.len() - drawings.len()));
            drawings.push(omission);
        }
        drawings
    }

    /// Draws a step as a box with its name, its mean time and cost, any failures, and a bar for its total time.
    fn step(&self, step: &MergedStep) -> Drawing {
        self.steps_left.set(self.steps_left.get().saturating_sub(1));

        let name = cut(&step.name, MAX_NAME);
        let figures = mean_time_and_cost(step);
        let has_failures = step.failures > 0;

        let text_width = (NAME_WIDTH_FACTOR * svg::width(&name)).max(svg::width(&figures));
        let width = text_width.max(STEP_WIDTH - GAP) + GAP;
        let line_count = if has_failures { 3.0 } else { 2.0 };
        let height = LINE * line_count + STEP_PADDING;

        let mut markup = box_markup(step, width, height);
        markup.push_str(&self.bar_markup(step, width, height));
        let _ = write!(markup, "<text class=\"mid small\" y=\"{NAME_Y}\">{}</text>", escaped(&name));
        let _ = write!(markup, "<text class=\"mid\" y=\"{FIGURES_Y}\">{}</text>", escaped(&figures));
        if has_failures {
            let failures = plural(step.failures, "failure");
            let _ = write!(
                markup,
                "<text class=\"mid s1\" style=\"fill:currentColor\" y=\"{FAILURES_Y}\">{failures} here</text>"
            );
        }
        Drawing { width, height, markup: format!("<g>{markup}</g>") }
    }

    /// Returns the bar for a step's total time, which lies along the bottom of the step's box.
    fn bar_markup(&self, step: &MergedStep, box_width: f64, box_height: f64) -> String {
        let full_width = box_width - 2.0 * BAR_INSET;
        let width = full_width * step.time.as_secs() / self.longest.as_secs().max(MIN_FULL_BAR_S);
        let left = -box_width / 2.0 + BAR_INSET;
        let top = box_height - BAR_RISE;
        format!("<path class=\"bar\" d=\"M{left:.1} {top}h{width:.1}v3h-{width:.1}z\"/>")
    }
}

/// Returns the mean time of a step, and its mean cost if that is known: `4.2 s · $0.03`.
fn mean_time_and_cost(step: &MergedStep) -> String {
    let count = step.count as f64;
    let time = number::seconds(step.time.as_secs() / count);
    match step.cost {
        Some(cost) => format!("{time} · {}", number::money(cost / count)),
        None => time,
    }
}

/// Returns the tooltip and the outline of a step's box. The box of a model call is shaded.
fn box_markup(step: &MergedStep, width: f64, height: f64) -> String {
    let tooltip = format!("{}: {}, {} in all", step.name, plural(step.count, "time"), step.time);
    let left = -width / 2.0;
    let opacity = if step.is_call { ".12" } else { "0" };
    format!(
        "<title>{}</title><rect x=\"{left:.1}\" width=\"{width:.1}\" height=\"{height}\" rx=\"5\" \
         fill=\"currentColor\" fill-opacity=\"{opacity}\" stroke=\"currentColor\"/>",
        escaped(&tooltip)
    )
}

/// Stacks drawings, with an arrow from each to the next.
fn stack(drawings: &[Drawing]) -> Drawing {
    let mut drawing = Drawing::default();
    for block in drawings {
        if drawing.height > 0.0 {
            drawing.line(&format!("M0 {:.1}v{GAP}{ARROWHEAD_DOWN}", drawing.height));
            drawing.height += GAP;
        }
        drawing.markup.push_str(&block.markup_at(0.0, drawing.height));
        drawing.width = drawing.width.max(block.width);
        drawing.height += block.height;
    }
    drawing
}

fn row_width(row: &[Drawing]) -> f64 {
    row.iter().map(|block| block.width + GAP).sum::<f64>() - GAP
}

fn row_height(row: &[Drawing]) -> f64 {
    row.iter().map(|block| block.height).fold(0.0, f64::max) + GAP
}

/// Divides branches into rows. A row takes its first branch, however wide, and as many further branches as fit.
fn wrap_rows(drawings: &[Drawing], room: f64) -> Vec<&[Drawing]> {
    let mut rows = Vec::new();
    let mut rest = drawings;
    while !rest.is_empty() {
        let mut count = 1;
        while count < rest.len() && row_width(&rest[..=count]) <= room {
            count += 1;
        }
        let (row, remaining) = rest.split_at(count);
        rows.push(row);
        rest = remaining;
    }
    rows
}

/// Draws branches in one row, or else in several between a line that feeds them and one that collects them.
fn side_by_side(drawings: &[Drawing], room: f64) -> Drawing {
    if let [only] = drawings {
        return Drawing { markup: only.markup.clone(), ..*only };
    }

    let mut drawing = Drawing::default();
    if row_width(drawings) <= room {
        drawing.push_row(drawings, 0.0, 0.0);
        return Drawing { width: row_width(drawings), ..drawing };
    }

    let rows = wrap_rows(drawings, room - 2.0 * GAP);

    // The feeding line runs down at x = -side, and the collecting line at x = side.
    let widest_row = rows.iter().map(|row| row_width(row)).fold(0.0, f64::max);
    let side = widest_row / 2.0 + GAP - LINE_INSET;
    let mut last_top = 0.0;
    for (index, row) in rows.iter().enumerate() {
        if index > 0 {
            drawing.height += GAP;
        }
        last_top = drawing.height;
        drawing.push_row(row, -side, side);
    }
    // One line feeds every row from the entry at the top. The other collects the rows and leads to the exit.
    let feeding_line = format!("M0 0H-{side:.1}V{last_top:.1}");
    let collecting_line = format!("M{side:.1} {:.1}V{:.1}H0", row_height(rows[0]), drawing.height);
    drawing.line(&format!("{feeding_line}{collecting_line}"));
    Drawing { width: 2.0 * side + 2.0 * LINE_INSET, ..drawing }
}

/// Puts lines of text above a drawing.
fn with_caption(inner: &Drawing, labels: &[String]) -> Drawing {
    let mut drawing = Drawing::default();
    for (index, label) in labels.iter().enumerate() {
        let class = if index == 0 { "small" } else { "faint" };
        drawing.label(class, drawing.height + CAPTION_PADDING, label);
        drawing.height += LINE;
    }
    drawing.height += 2.0 * CAPTION_PADDING;

    if inner.height > 0.0 {
        drawing.line(&format!("M0 {:.1}v{CONNECTOR}", drawing.height));
        let inner_top = drawing.height + CONNECTOR;
        drawing.markup.push_str(&inner.markup_at(0.0, inner_top));
        drawing.width = drawing.width.max(inner.width);
        drawing.height = inner_top + inner.height;
    }
    drawing
}

/// Places `inner` half a gap below the top of a larger drawing, with lines that lead into `inner` and out of it.
fn enclose(inner: &Drawing, width: f64, height: f64) -> Drawing {
    let inner_top = GAP / 2.0;
    let mut drawing = Drawing { width, height, markup: inner.markup_at(0.0, inner_top) };
    let line_in = format!("M0 0v{inner_top}");
    let line_out = format!("m0 {:.1}V{height:.1}", inner.height);
    drawing.line(&format!("{line_in}{line_out}"));
    drawing
}

/// Adds an arrow from the end of a round back to its start.
fn with_loop_arrow(round: &Drawing, label: &str) -> Drawing {
    let inner = with_caption(round, &[label.to_owned()]);
    let padding = GAP / 2.0;
    let width = inner.width + 2.0 * GAP;
    let height = inner.height + 3.0 * padding;
    let mut drawing = enclose(&inner, width, height);

    // The arrow starts below the round, runs up the right side, and points at the label.
    let start_y = height - padding;
    let right_x = width / 2.0 - LOOP_INSET;
    let tip_x = svg::width(label) / 2.0 + LOOP_TIP_GAP;
    let tip_y = padding + LOOP_TIP_DROP;
    drawing.line(&format!("M0 {start_y:.1}H{right_x:.1}V{tip_y}H{tip_x:.1}{ARROWHEAD_LEFT}"));
    drawing
}

/// Draws the branches of a fan-out in a dashed frame.
fn with_frame(branches: &Drawing, label: &str) -> Drawing {
    let inner = with_caption(branches, &[label.to_owned()]);
    let width = inner.width + GAP + 2.0 * LINE_INSET;
    let height = inner.height + GAP;
    let mut drawing = enclose(&inner, width, height);
    let _ = write!(
        drawing.markup,
        "<rect class=\"axis dashed\" x=\"{:.1}\" width=\"{width:.1}\" height=\"{height:.1}\" rx=\"8\"/>",
        -width / 2.0
    );
    drawing
}

impl Drawing {
    /// Appends a row of branches, whose lines come from x = `feed` at the top and lead to x = `drain` at the bottom.
    fn push_row(&mut self, row: &[Drawing], feed: f64, drain: f64) {
        let top = self.height;
        let bottom = self.height + row_height(row);
        let mut left = -row_width(row) / 2.0;
        for block in row {
            let x = left + block.width / 2.0;
            let line_in = format!("M{feed:.1} {top:.1}H{x:.1}v{}", GAP / 2.0);
            let line_out = format!("m0 {:.1}V{bottom:.1}H{drain:.1}", block.height);
            self.line(&format!("{line_in}{line_out}"));
            self.markup.push_str(&block.markup_at(x, top + GAP / 2.0));
            left += block.width + GAP;
        }
        self.height = bottom;
    }

    /// Returns the markup, moved so that its origin is at (`x`, `y`).
    fn markup_at(&self, x: f64, y: f64) -> String {
        format!("<g transform=\"translate({x:.1} {y:.1})\">{}</g>", self.markup)
    }

    /// Adds a line, given as SVG path data.
    fn line(&mut self, path: &str) {
        let _ = write!(self.markup, "<path class=\"axis\" d=\"{path}\"/>");
    }

    /// Adds a centred line of text, and widens the drawing to fit it.
    fn label(&mut self, class: &str, top: f64, text: &str) {
        self.width = self.width.max(svg::width(text));
        let _ = write!(self.markup, "<text class=\"mid {class}\" y=\"{:.1}\">{}</text>", top + BASELINE, escaped(text));
    }
}
