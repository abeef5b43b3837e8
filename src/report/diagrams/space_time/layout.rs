//! Places the lanes, rows, messages and labels of a space-time diagram, and draws them.

use crate::engine::Time;
use crate::record::{Log, NetworkOutage};
use crate::report::diagrams::space_time::events::{Arrow, Events, Kind};
use crate::report::diagrams::space_time::routes::{Area, Point, Route};
use crate::report::narrative::phrases::format_moment;
use crate::report::render::chart::svg::{self, Svg};
use crate::report::render::xml::escaped;
use crate::team::AgentId;

/// The vertical position of the first row, in pixels like all positions and sizes.
pub(super) const TOP: f64 = 100.0;
pub(super) const ROW_HEIGHT: f64 = 20.0;
/// The position at which the times of the rows end.
const TIME_RIGHT_EDGE: f64 = 70.0;
/// No label begins further left.
const LABEL_LEFT_EDGE: f64 = 96.0;
/// The position of the first lane, unless its labels need more room.
const FIRST_LANE_X: f64 = 110.0;
/// The least room to the right of the last lane.
const LAST_LANE_MARGIN: f64 = 30.0;
/// The lanes share this width, within the limits on their distance.
const LANES_WIDTH: f64 = 600.0;
const MIN_PITCH: f64 = 80.0;
const MAX_PITCH: f64 = 200.0;
/// The distance between a label and its lane.
const LABEL_GAP: f64 = 8.0;
/// A label stands on the line of its row, and is this high.
const LABEL_HEIGHT: f64 = 13.0;
/// The share of a label's estimated width that its background covers.
const LABEL_BACKGROUND_SHARE: f64 = 0.85;
/// How far a message in flight descends. It stays above the dot and the label of the next row.
const STUB_DROP: f64 = ROW_HEIGHT - LABEL_HEIGHT;

/// The side of its lane on which a label stands.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Side {
    Left,
    Right,
}

/// Returns the vertical position of a row.
pub(super) fn y(row: usize) -> f64 {
    TOP + ROW_HEIGHT * row as f64
}

pub(super) struct Layout<'a> {
    events: &'a Events,
    /// The label of each row.
    labels: &'a [String],
    pub(super) lane_count: usize,
    /// Distance between two lanes.
    pub(super) pitch: f64,
    first_lane_x: f64,
    /// The route of each arrow.
    routes: Vec<Route>,
    /// The side of each label.
    sides: Vec<Side>,
}

impl<'a> Layout<'a> {
    pub(super) fn new(events: &'a Events, labels: &'a [String], lane_count: usize) -> Layout<'a> {
        let mut layout = Layout {
            events,
            labels,
            lane_count,
            pitch: (LANES_WIDTH / lane_count as f64).clamp(MIN_PITCH, MAX_PITCH),
            first_lane_x: FIRST_LANE_X,
            routes: Vec::new(),
            sides: Vec::new(),
        };
        layout.find_routes();

        // No message to another agent runs to the left of the first lane, so all its labels move there together.
        let first_lane: Vec<usize> = (0..labels.len()).filter(|&row| events.rows[row].agent.index() == 0).collect();
        let first_side = layout.clearer_side(&first_lane);
        if first_side == Side::Left {
            let widest = first_lane.iter().map(|&row| svg::width(&labels[row])).fold(0.0, f64::max);
            layout.first_lane_x = FIRST_LANE_X.max((LABEL_LEFT_EDGE + widest + LABEL_GAP).ceil());
            layout.find_routes();
        }

        layout.sides = (0..labels.len()).map(|row| layout.side(row, first_side)).collect();
        layout
    }

    pub(super) fn x(&self, agent: AgentId) -> f64 {
        self.first_lane_x + self.pitch * f64::from(agent.get())
    }

    /// Returns the position below the last row.
    pub(super) fn bottom(&self) -> f64 {
        y(self.events.rows.len())
    }

    /// Returns the width that the lanes and the labels need.
    pub(super) fn width(&self) -> f64 {
        let last_lane_end = self.x(AgentId::at(self.lane_count - 1)) + LAST_LANE_MARGIN;
        let label_ends = self.sides.iter().enumerate().map(|(row, &side)| self.label_area(row, side).right);
        label_ends.fold(last_lane_end, f64::max)
    }

    /// Returns the place of the event in a row.
    fn dot(&self, row: usize) -> Point {
        Point { x: self.x(self.events.rows[row].agent), y: y(row) }
    }

    fn find_routes(&mut self) {
        self.routes = self.events.arrows.iter().map(|arrow| self.route(arrow)).collect();
    }

    fn route(&self, arrow: &Arrow) -> Route {
        let flight = &arrow.flight;
        let start = Point { x: self.x(flight.from), y: y(arrow.start) };
        let target = self.x(flight.to);
        // A lost or unfinished message stops half a lane short of its recipient.
        let stub_end = target - (target - start.x).signum() * self.pitch / 2.0;

        let Some(end_row) = arrow.end else {
            return Route::straight(start, Point { x: stub_end, y: start.y + STUB_DROP });
        };
        if flight.from == flight.to && flight.lost.is_none() {
            return Route::to_self(start, Point { x: target, y: y(end_row) });
        }

        let end = Point { x: if flight.lost.is_some() { stub_end } else { target }, y: y(end_row) };
        let rows_between = arrow.start + 1..end_row;
        let dots: Vec<Point> = rows_between.clone().map(|row| self.dot(row)).collect();
        let labels: Vec<Area> = rows_between.map(|row| self.label_area(row, Side::Right)).collect();
        Route::around(start, end, &dots, &labels)
    }

    fn label_area(&self, row: usize, side: Side) -> Area {
        let Point { x, y } = self.dot(row);
        let width = svg::width(&self.labels[row]);
        let left = if side == Side::Left { x - LABEL_GAP - width } else { x + LABEL_GAP };
        Area { left, right: left + width, top: y - LABEL_HEIGHT, bottom: y }
    }

    /// Returns the side on which fewer messages run through the labels of `rows`.
    fn clearer_side(&self, rows: &[usize]) -> Side {
        if self.crossings(rows, Side::Left) < self.crossings(rows, Side::Right) { Side::Left } else { Side::Right }
    }

    fn crossings(&self, rows: &[usize], side: Side) -> usize {
        let areas = rows.iter().map(|&row| self.label_area(row, side));
        areas.map(|area| self.routes.iter().filter(|route| route.crosses(area)).count()).sum()
    }

    /// Chooses the side of a row's label. To its left, a label must fit in without reaching the neighbouring lane.
    fn side(&self, row: usize, first_lane_side: Side) -> Side {
        if self.events.rows[row].agent.index() == 0 {
            return first_lane_side;
        }
        let fits_left = svg::width(&self.labels[row]) + 2.0 * LABEL_GAP <= self.pitch;
        if fits_left { self.clearer_side(&[row]) } else { Side::Right }
    }

    /// Returns the vertical position halfway between the last row before `time` and the next row.
    fn boundary_at(&self, time: Time) -> f64 {
        let earlier_rows = self.events.rows.iter().take_while(|row| row.at < time).count();
        y(earlier_rows) - ROW_HEIGHT / 2.0
    }

    /// Shades the gaps between the lanes that an outage separates, for as long as it lasts.
    pub(super) fn draw_outage(&self, svg: &mut Svg, outage: &NetworkOutage, agents: usize) {
        let top = self.boundary_at(outage.from);
        let bottom = self.boundary_at(outage.to.unwrap_or(Time::MAX)) + 2.0;
        for agent in outage.gaps(agents) {
            // The shade covers the middle half of the gap to the left of this agent's lane.
            let left = self.x(AgentId::new(agent)) - 0.75 * self.pitch;
            svg.path("partition", &format!("M{left:.0} {top}h{:.0}V{bottom}H{left:.0}z", self.pitch / 2.0));
        }
    }

    /// Draws the messages and the rows. The arrowheads come last, so that no label covers one.
    pub(super) fn draw_events(&self, svg: &mut Svg, log: &Log) {
        let mut arrowheads = String::new();
        for (Arrow { flight, end, .. }, route) in self.events.arrows.iter().zip(&self.routes) {
            svg.push(&format!("\n<g><title>{}</title>", escaped(&flight.label)));
            if end.is_none() {
                svg.path("arrow dashed", &route.path());
            } else if flight.lost.is_some() {
                svg.path("lost", &format!("{}m-5 -5l10 10m0 -10l-10 10", route.path()));
            } else {
                svg.path("arrow", &route.path());
                arrowheads.push_str(&route.arrowhead());
            }
            svg.push("</g>");
        }

        for index in 0..self.events.rows.len() {
            self.draw_row(svg, index, log);
        }
        if !arrowheads.is_empty() {
            svg.push("\n");
            svg.path("sent", &arrowheads);
        }
    }

    /// Draws the event in row `index`: its time, its dot and its label.
    fn draw_row(&self, svg: &mut Svg, index: usize, log: &Log) {
        let row = &self.events.rows[index];
        let Point { x, y } = self.dot(index);
        svg.push("\n");
        if index == 0 || self.events.rows[index - 1].at != row.at {
            svg.text("faint end", TIME_RIGHT_EDGE, y + 4.0, &format_moment(log, row.at));
        }

        let (dot, class) = match row.kind {
            Kind::Loss => return,
            Kind::Send | Kind::Receive => ("sent", "sent"),
            Kind::Local => ("dot", ""),
            Kind::Milestone => ("dot", "name"),
            Kind::Incident | Kind::WaitsFor(_) => ("alert", "alert"),
        };
        svg.push(&format!("<circle class=\"{dot}\" cx=\"{x:.0}\" cy=\"{y}\" r=\"3\"/>"));
        self.draw_label(svg, index, class);

        if let Kind::WaitsFor(holder) = row.kind {
            // Draw a horizontal arrow to the lane of the lock's holder. Its head is two strokes that reach `back` from
            // the tip.
            let target = self.x(holder);
            let y = y + 3.0;
            let back = 8.0 * (x - target).signum();
            svg.path("lost", &format!("M{x:.0} {y}H{target:.0}m{back} -3L{target:.0} {y}l{back} 3"));
        }
    }

    fn draw_label(&self, svg: &mut Svg, row: usize, class: &str) {
        let label = &self.labels[row];
        if label.is_empty() {
            return;
        }
        let side = self.sides[row];
        let Area { left, right, bottom, .. } = self.label_area(row, side);

        // A translucent background keeps the label legible over a message that neither side avoids.
        let width = LABEL_BACKGROUND_SHARE * (right - left);
        let background_left = if side == Side::Left { right - width } else { left };
        svg.path("paper back", &format!("M{background_left:.0} {bottom}v-{LABEL_HEIGHT}h{width:.0}v{LABEL_HEIGHT}z"));

        match side {
            Side::Left => svg.text(format!("{class} end").trim_start(), right, bottom - 2.0, label),
            Side::Right => svg.text(class, left, bottom - 2.0, label),
        }
    }
}
