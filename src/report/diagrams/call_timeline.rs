//! The timeline of a recorded program: a lane for each concurrent call, coloured by its step. It has the axis, the
//! formats and the critical path of the timeline of a simulated run.

use std::collections::{BTreeMap, BTreeSet};

use crate::engine::Time;
use crate::problem::one_line;
use crate::report::diagrams::call_lanes::{AttemptOutcome, CallLanes, Request};
use crate::report::diagrams::lane_paint::bar;
use crate::report::diagrams::lanes::LaneArea;
use crate::report::diagrams::timeline::{AXIS_HEIGHT, Format, NARROW, OVERHANG, WIDE, draw_critical_path};
use crate::report::diagrams::timeline_legend::{self, SAMPLE};
use crate::report::render::chart::axis::{AxisRange, AxisScale};
use crate::report::render::chart::svg::{self, Svg, cut};
use crate::report::render::xml::escaped;
use crate::report::render::{html, number};
use crate::team::AgentId;

/// The colour classes of the steps. Red, orange and yellow are left to the chain, the refusals and the waits.
const STEP_COLOURS: [usize; 9] = [0, 2, 6, 4, 3, 9, 8, 12, 14];
const MAX_STEP_NAME: usize = 32;
/// With more lanes than this, neighbours share a row.
const MAX_ROWS: usize = 128;
/// The lanes are about this high together, within the limits of their pitch.
const LANES_HEIGHT: f64 = 384.0;
const MIN_PITCH: f64 = 5.0;
const MAX_PITCH: f64 = 24.0;
/// Lanes with a smaller pitch have no room for text.
const MIN_PITCH_FOR_TEXT: f64 = 16.0;
/// A refusal takes no time, and is drawn this wide.
const THINNEST_BAR: f64 = 2.0;
/// The approximate bytes of a bar with its tooltip and its label, and of a bar without them.
const DETAILED_BAR_BYTES: usize = 190;
const PLAIN_BAR_BYTES: usize = 28;
/// The axis includes a deadline of up to this multiple of the run's time. A later one would squeeze the calls.
const MAX_DEADLINE_STRETCH: f64 = 2.0;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fill {
    /// The index of the step's colour.
    Step(usize),
    /// A step without a colour of its own.
    OtherStep,
    Failed,
    RetryWait,
    Refused,
    Pause,
    Chain,
}

impl Fill {
    fn class(self) -> String {
        match self {
            Fill::Step(index) => format!("bar step c{}", STEP_COLOURS[index]),
            Fill::OtherStep => "bar step c10".to_owned(),
            Fill::Failed => "p10 step failed".to_owned(),
            Fill::RetryWait => "p5 retry".to_owned(),
            Fill::Refused => "bar c1 refused".to_owned(),
            Fill::Pause => "p12 pause".to_owned(),
            Fill::Chain => "critical".to_owned(),
        }
    }
}

#[derive(Clone, Copy)]
struct CallBar<'a> {
    request: &'a Request,
    start: Time,
    end: Time,
    fill: Fill,
}

/// The left and right edges of bars, by their fill and their row.
type BarEdges = BTreeMap<(Fill, usize), Vec<(f64, f64)>>;

pub(crate) struct CallTimeline<'a> {
    pub(crate) title: String,
    pub(crate) lanes: CallLanes,
    /// The names of the steps of all runs on the page, so that a step has one colour.
    pub(crate) steps: &'a [String],
    pub(crate) deadline_s: Option<f64>,
}

impl CallTimeline<'_> {
    /// Draws the timeline for wide and for narrow screens. The bars of both take about `max_bytes` at most.
    pub(crate) fn to_html(&self, max_bytes: usize) -> String {
        let narrow_bytes = max_bytes / 5;
        html::by_width(&self.draw(&WIDE, max_bytes - narrow_bytes), &self.draw(&NARROW, narrow_bytes))
    }

    fn draw(&self, format: &Format, max_bytes: usize) -> String {
        let bars = self.bars();
        let pauses = self.lanes.pauses();
        // With one lane, every call would be on the chain.
        let chain = if self.lanes.lane_count > 1 { self.lanes.chain() } else { Vec::new() };

        let mut fills: BTreeSet<Fill> = bars.iter().map(|bar| bar.fill).collect();
        fills.extend(pauses.first().map(|_| Fill::Pause));
        fills.extend(chain.first().map(|_| Fill::Chain));
        let names: Vec<String> = fills.iter().map(|&fill| self.name(fill)).collect();

        let left = format.margin + svg::width(&self.lanes.lane_count.to_string()) + 10.0;
        let width = left + format.lanes_width + format.margin + OVERHANG;
        let places = timeline_legend::arrange(&names, format.margin, width - format.margin);
        let legend_height = places.last().map_or(0.0, |&(_, y)| y) + 24.0;
        let area = self.area(format, left, legend_height + if self.shown_deadline().is_some() { 22.0 } else { 8.0 });
        let bottom = area.top + self.row_count() as f64 * area.pitch;

        let description = "A lane for each concurrent call, and a bar for each call, coloured by its step";
        let mut svg = Svg::new(width, bottom + AXIS_HEIGHT, &self.title, description, None);
        svg.push("<g class=\"timeline-legend\">");
        for ((fill, name), (x, y)) in fills.iter().zip(&names).zip(places) {
            svg.path(&fill.class(), &bar(x, x + 12.0, y + 4.0, 12.0));
            svg.text("", x + SAMPLE, y + 14.0, name);
        }
        svg.push("</g>");

        draw_pauses(&mut svg, &area, &pauses, bottom);
        area.axis(&mut svg, bottom);
        self.number_lanes(&mut svg, &area);
        svg.push("<g class=\"calls\">");
        if bars.len() * DETAILED_BAR_BYTES <= max_bytes {
            self.draw_in_detail(&mut svg, &area, &bars, &chain);
        } else {
            self.draw_joined(&mut svg, &area, bars, &chain, max_bytes / PLAIN_BAR_BYTES);
        }
        svg.push("</g>");
        self.draw_deadline(&mut svg, &area, bottom);
        svg.finish()
    }

    fn area(&self, format: &Format, left: f64, top: f64) -> LaneArea {
        let end_s = self.lanes.end.as_secs().max(self.shown_deadline().unwrap_or(0.0));
        let range = AxisRange { low: 0.0, high: end_s.max(1e-6), is_log: false };
        let pitch = (LANES_HEIGHT / self.row_count() as f64).floor().clamp(MIN_PITCH, MAX_PITCH);
        LaneArea {
            x: AxisScale { range, from: left, to: left + format.lanes_width },
            top,
            pitch,
            palette: format.palette,
        }
    }

    fn shown_deadline(&self) -> Option<f64> {
        self.deadline_s.filter(|&seconds| seconds <= MAX_DEADLINE_STRETCH * self.lanes.end.as_secs())
    }

    fn row_count(&self) -> usize {
        self.lanes.lane_count.clamp(1, MAX_ROWS)
    }

    fn row(&self, lane: usize) -> usize {
        lane * self.row_count() / self.lanes.lane_count.max(1)
    }

    fn name(&self, fill: Fill) -> String {
        let name = match fill {
            Fill::Step(index) => return cut(&one_line(&self.steps[index]), MAX_STEP_NAME),
            Fill::OtherStep if self.steps.is_empty() => "call",
            Fill::OtherStep => "other steps",
            Fill::Failed => "failed",
            Fill::RetryWait => "waiting to retry",
            Fill::Refused => "refused",
            Fill::Pause => "no call is open",
            Fill::Chain => "calls that set the time",
        };
        name.to_owned()
    }

    /// Returns a bar for each attempt, and for each wait between two. The refusals come last, so that they lie on top.
    fn bars(&self) -> Vec<CallBar<'_>> {
        let mut bars = Vec::new();
        for request in &self.lanes.requests {
            let colour = self.steps.iter().take(STEP_COLOURS.len()).position(|name| *name == request.step);
            for attempt in &request.attempts {
                let fill = match attempt.outcome {
                    AttemptOutcome::Answered => colour.map_or(Fill::OtherStep, Fill::Step),
                    AttemptOutcome::Refused => Fill::Refused,
                    AttemptOutcome::Failed => Fill::Failed,
                };
                bars.push(CallBar { request, start: attempt.start, end: attempt.end, fill });
            }
            for pair in request.attempts.windows(2).filter(|pair| pair[0].end < pair[1].start) {
                bars.push(CallBar { request, start: pair[0].end, end: pair[1].start, fill: Fill::RetryWait });
            }
        }
        bars.sort_by_key(|bar| (bar.fill, bar.start));
        bars
    }

    /// Writes the number of each lane, or of the first and the last if the lanes are thin.
    fn number_lanes(&self, svg: &mut Svg, area: &LaneArea) {
        let count = self.lanes.lane_count;
        for lane in (0..count).filter(|&lane| area.pitch >= MIN_PITCH_FOR_TEXT || lane == 0 || lane + 1 == count) {
            let (y, height) = place(area, self.row(lane));
            svg.text("end faint", area.x.from - 6.0, y + height / 2.0 + 4.0, &(lane + 1).to_string());
        }
    }

    /// Draws each bar with its tooltip.
    fn draw_in_detail(&self, svg: &mut Svg, area: &LaneArea, bars: &[CallBar<'_>], chain: &[&Request]) {
        for call in bars {
            let (y, height) = place(area, self.row(call.request.lane));
            let (from, to) = edges(area, call);
            let step = if call.request.step.is_empty() { "call" } else { call.request.step.as_str() };
            let step = cut(&one_line(step), MAX_STEP_NAME);
            let is_answer = matches!(call.fill, Fill::Step(_) | Fill::OtherStep);
            let subject = if is_answer { step.clone() } else { format!("{step}, {}", self.name(call.fill)) };

            let tooltip = escaped(&format!("{subject}: {} to {}", call.start, call.end));
            let outline = bar(from, to, y, height);
            svg.push(&format!("<path class=\"{}\" d=\"{outline}\"><title>{tooltip}</title></path>", call.fill.class()));
            if is_answer && area.pitch >= MIN_PITCH_FOR_TEXT && svg::width(&step) < to - from {
                svg.text("task light", from + 4.0, y + height / 2.0 + 3.5, &step);
            }
        }

        if !chain.is_empty() {
            let links = chain.iter().map(|request| (row_id(self.row(request.lane)), request.start(), request.end()));
            draw_critical_path(svg, area, links);
        }
    }

    /// Draws the bars without tooltips. Ever more distant neighbours of one fill are joined, until `max_bars` remain.
    fn draw_joined<'a>(
        &self,
        svg: &mut Svg,
        area: &LaneArea,
        mut bars: Vec<CallBar<'a>>,
        chain: &[&'a Request],
        max_bars: usize,
    ) {
        for &request in chain {
            bars.push(CallBar { request, start: request.start(), end: request.end(), fill: Fill::Chain });
        }
        let mut all_edges = BarEdges::new();
        for call in &bars {
            all_edges.entry((call.fill, self.row(call.request.lane))).or_default().push(edges(area, call));
        }

        let mut gap = 0.5;
        while all_edges.values().map(Vec::len).sum::<usize>() > max_bars && gap < area.x.to {
            for row_edges in all_edges.values_mut() {
                join_within(row_edges, gap);
            }
            gap *= 2.0;
        }

        let mut outlines: BTreeMap<Fill, String> = BTreeMap::new();
        for ((fill, row), row_edges) in all_edges {
            let (y, height) = place(area, row);
            outlines.entry(fill).or_default().extend(row_edges.into_iter().map(|(from, to)| bar(from, to, y, height)));
        }
        for (fill, outline) in outlines {
            svg.path(&fill.class(), &outline);
        }
    }

    fn draw_deadline(&self, svg: &mut Svg, area: &LaneArea, bottom: f64) {
        let Some(seconds) = self.shown_deadline() else { return };
        let x = area.x.at(seconds);
        svg.path("ink capped", &format!("M{x:.1} {:.0}V{bottom:.0}", area.top - 16.0));

        let label = format!("deadline {}", number::seconds(seconds));
        let (class, indent) =
            if x > f64::midpoint(area.x.from, area.x.to) { ("end small", -5.0) } else { ("small", 5.0) };
        svg.text(class, x + indent, area.top - 6.0, &label);
    }
}

fn row_id(row: usize) -> AgentId {
    AgentId::new(row as u32)
}

/// Returns the top and the height of the bars of a row.
fn place(area: &LaneArea, row: usize) -> (f64, f64) {
    area.lane(row_id(row))
}

fn edges(area: &LaneArea, call: &CallBar<'_>) -> (f64, f64) {
    let from = area.x(call.start);
    (from, area.x(call.end).max(from + THINNEST_BAR))
}

/// Joins the bars, which are in the order of their left edges, that are less than `gap` apart.
fn join_within(edges: &mut Vec<(f64, f64)>, gap: f64) {
    edges.dedup_by(|(from, to), (_, kept_to)| {
        let is_near = *from - *kept_to < gap;
        if is_near {
            *kept_to = f64::max(*kept_to, *to);
        }
        is_near
    });
}

/// Shades the pauses across all lanes. Those thinner than a bar are left out, which bounds their number.
fn draw_pauses(svg: &mut Svg, area: &LaneArea, pauses: &[(Time, Time)], bottom: f64) {
    let edges = pauses.iter().map(|&(start, end)| (area.x(start), area.x(end)));
    let visible = edges.filter(|(from, to)| to - from >= THINNEST_BAR);
    let outline: String = visible.map(|(from, to)| bar(from, to, area.top, bottom - area.top)).collect();
    if !outline.is_empty() {
        svg.path(&Fill::Pause.class(), &outline);
    }
}
