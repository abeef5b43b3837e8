//! Draws a task graph in layers, with its critical path.
//!
//! Each task lies one layer after its latest dependency. The graph may run sideways or downwards, so sizes are given as
//! *length* (in the direction of the edges) and *breadth* (across them).

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use crate::prediction::forecast::TaskSchedule;
use crate::problem::plural;
use crate::report::render::chart::style::STYLE;
use crate::report::render::chart::svg::{Svg, cut};
use crate::report::render::number;
use crate::report::render::xml::escaped;
use crate::workload::{TaskId, upward_ranks};

/// The maximum number of tasks in a picture. The tasks with the least slack are drawn.
const MAX_TASKS: usize = 120;
/// The size of a task's box.
const BOX_WIDTH: f64 = 176.0;
const BOX_HEIGHT: f64 = 38.0;
/// The space between two layers: `FAN_GAP` where edges fan out or in, and `CHAIN_GAP` within a plain chain.
const FAN_GAP: f64 = 44.0;
const CHAIN_GAP: f64 = 18.0;
/// The length of an arrowhead.
const TIP_LENGTH: f64 = 7.0;
/// Columns of text in a box.
const COLUMNS: usize = 26;
/// Columns for the first line of a box, which shows the task's id in bold.
const ID_COLUMNS: usize = COLUMNS - 5;
/// Space between the boxes of a layer, which is also the room of an edge that passes through it.
const GAP: f64 = 12.0;
const LEGEND_HEIGHT: f64 = 30.0;
/// The approximate width of a character in the legend.
const LEGEND_CHARACTER: f64 = 6.6;
/// A graph with at most this many layers always runs from left to right.
const FEW_LAYERS: usize = 5;
/// A page shrinks the graph to this share of its size at most.
const LEAST_SCALE: f64 = 0.7;
const GRAPH_STYLE: &str = "rect.task{fill:currentColor;fill-opacity:.07;stroke:currentColor}\
.s1 rect.task{fill-opacity:.16;stroke-width:2.2}.link{fill:none;stroke:currentColor;stroke-opacity:.55}\
.s1 .link{stroke-opacity:1;stroke-width:2.2}.tip{fill:currentColor}text.name{font-size:10.5px}";

/// A task, or a *waypoint*: the point at which a long edge passes a layer.
struct Vertex {
    task: Option<TaskId>,
    layer: usize,
    /// The centre, measured along the layer.
    position: f64,
}

/// The direction in which the layers are visited while they are ordered.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sweep {
    /// From the first layer to the last. Each vertex moves towards its predecessors.
    Forward,
    /// From the last layer to the first. Each vertex moves towards its successors.
    Backward,
}

/// Maps the source vertex of a long edge and a layer to the vertex at which the edge passes that layer. Long edges from
/// the same task share these vertices.
type Waypoints = BTreeMap<(usize, usize), usize>;

struct GraphLayout {
    vertices: Vec<Vertex>,
    /// The edges, each between two neighbouring layers.
    /// The key holds the indices of the two vertices, and the value is true if the edge is on the critical path.
    edges: BTreeMap<(usize, usize), bool>,
    /// The indices of the vertices in each layer, in the order in which they are drawn.
    layers: Vec<Vec<usize>>,
    /// True if the graph runs from left to right instead of downwards.
    is_sideways: bool,
}

/// Returns the graph as a self-contained SVG. Dependencies that follow from others are not drawn.
pub fn to_svg(schedule: &TaskSchedule) -> String {
    let (svg, _) = draw(schedule);
    svg
}

/// Returns the SVG and its width.
fn draw(schedule: &TaskSchedule) -> (String, f64) {
    let tasks = shown_tasks(schedule);
    let mut layout = GraphLayout::new(schedule, &tasks);
    let breadth = layout.arrange();
    let length = layout.start_of(layout.layers.len() - 1) + layout.box_length() + GAP;
    let (width, height) = layout.point(length, breadth + GAP);

    let legend = legend(schedule, tasks.len());
    let width = width.max(LEGEND_CHARACTER * legend.len() as f64 + GAP);
    let mut svg = Svg::new(width, height, "Task graph", &legend, Some(&format!("{STYLE}{GRAPH_STYLE}")));
    svg.text("faint", GAP / 2.0, 16.0, &legend);

    // The critical path is drawn last, so that it lies on top.
    for is_critical in [false, true] {
        layout.draw_group(&mut svg, schedule, is_critical);
    }
    (svg.finish(), width)
}

/// Returns the line above the graph, such as `Bold: the critical path, 3 tasks and 900 tokens.`
fn legend(schedule: &TaskSchedule, shown_count: usize) -> String {
    let mut legend = format!(
        "Bold: the critical path, {} and {}.",
        plural(schedule.measure.critical_path.len(), "task"),
        format_weight(schedule, schedule.measure.span)
    );
    if schedule.is_time {
        legend.push_str(" Times are means, which exceed medians.");
    }
    if shown_count < schedule.graph.len() {
        let _ = write!(legend, " Showing the {shown_count} most critical of {} tasks.", schedule.graph.len());
    }
    legend
}

/// Returns the graph for a page, where it shrinks as long as it stays legible, and then scrolls.
pub fn to_html(schedule: &TaskSchedule) -> String {
    let (svg, width) = draw(schedule);
    let least_width = LEAST_SCALE * width;
    format!("<div class=\"wide\" tabindex=\"0\"><div style=\"min-width:{least_width:.0}px\">{svg}</div></div>")
}

/// Returns the tasks to draw, in topological order.
fn shown_tasks(schedule: &TaskSchedule) -> Vec<TaskId> {
    let graph = &schedule.graph;
    let mut earliest_start = vec![0.0; graph.len()];
    let remaining_path = upward_ranks(graph, &schedule.weights, |_, _| 0.0);
    for &task in graph.topological() {
        let ends = graph[task]
            .depends_on
            .iter()
            .map(|earlier| earliest_start[earlier.index()] + schedule.weights[earlier.index()]);
        earliest_start[task.index()] = ends.fold(0.0, f64::max);
    }

    // The longer the longest path through a task, the less slack the task has.
    let mut by_slack = graph.topological().to_vec();
    let path_through = |task: &TaskId| earliest_start[task.index()] + remaining_path[task.index()];
    by_slack.sort_by(|one, other| path_through(other).total_cmp(&path_through(one)));

    let mut shown = BTreeSet::new();
    for task in schedule.measure.critical_path.iter().chain(&by_slack) {
        if shown.len() < MAX_TASKS {
            shown.insert(*task);
        }
    }
    graph.topological().iter().copied().filter(|task| shown.contains(task)).collect()
}

/// Returns true if `later` directly follows `earlier` on the critical path.
fn is_critical_edge(schedule: &TaskSchedule, earlier: TaskId, later: TaskId) -> bool {
    schedule.measure.critical_path.windows(2).any(|ends| ends == [earlier, later])
}

impl GraphLayout {
    /// Assigns the `tasks`, which are in topological order, to layers and connects them.
    fn new(schedule: &TaskSchedule, tasks: &[TaskId]) -> GraphLayout {
        let mut layout =
            GraphLayout { vertices: Vec::new(), edges: BTreeMap::new(), layers: Vec::new(), is_sideways: false };
        let mut vertex_of: BTreeMap<TaskId, usize> = BTreeMap::new();
        let mut ancestors: BTreeMap<usize, BTreeSet<usize>> = BTreeMap::new();
        let mut waypoints = Waypoints::new();

        for &task in tasks {
            let direct: BTreeSet<usize> =
                schedule.graph[task].depends_on.iter().filter_map(|id| vertex_of.get(id).copied()).collect();
            // A dependency that is also an ancestor of another dependency needs no edge of its own.
            let implied: BTreeSet<usize> = direct.iter().flat_map(|vertex| &ancestors[vertex]).copied().collect();
            let layer = direct.iter().map(|&vertex| layout.vertices[vertex].layer + 1).max().unwrap_or(0);
            let target = layout.add(Some(task), layer);

            for &source in direct.difference(&implied) {
                let is_critical =
                    layout.vertices[source].task.is_some_and(|earlier| is_critical_edge(schedule, earlier, task));
                layout.connect(source, target, is_critical, &mut waypoints);
            }

            vertex_of.insert(task, target);
            ancestors.insert(target, direct.into_iter().chain(implied).collect());
        }

        // A graph with few layers runs sideways, and so does one that has no more layers than its fullest layer has
        // boxes.
        let most_boxes = layout.layers.iter().map(|layer| layout.boxes_in(layer)).max().unwrap_or(0);
        let layer_count = layout.layers.len();
        layout.is_sideways = layer_count <= FEW_LAYERS || layer_count <= most_boxes;
        layout
    }

    /// Joins two vertices. An edge that spans several layers gets a waypoint in each layer between its ends.
    fn connect(&mut self, source: usize, target: usize, is_critical: bool, waypoints: &mut Waypoints) {
        let target_layer = self.vertices[target].layer;
        let mut from = source;
        for layer in self.vertices[source].layer + 1..=target_layer {
            let to = if layer == target_layer {
                target
            } else {
                *waypoints.entry((source, layer)).or_insert_with(|| self.add(None, layer))
            };
            *self.edges.entry((from, to)).or_default() |= is_critical;
            from = to;
        }
    }

    /// Counts the tasks in a layer, without the waypoints.
    fn boxes_in(&self, layer: &[usize]) -> usize {
        layer.iter().filter(|&&vertex| self.vertices[vertex].task.is_some()).count()
    }

    /// Adds a vertex to a layer, and returns the index of the vertex.
    fn add(&mut self, task: Option<TaskId>, layer: usize) -> usize {
        self.layers.resize(self.layers.len().max(layer + 1), Vec::new());
        self.layers[layer].push(self.vertices.len());
        self.vertices.push(Vertex { task, layer, position: 0.0 });
        self.vertices.len() - 1
    }

    /// Orders each layer so that few edges cross, and positions its vertices. Returns the breadth of the picture.
    fn arrange(&mut self) -> f64 {
        let breadth = self.layers.iter().map(|layer| self.layer_breadth(layer)).fold(0.0, f64::max);

        for sweep in [Sweep::Forward, Sweep::Backward, Sweep::Forward, Sweep::Backward, Sweep::Forward] {
            let neighbours = self.neighbours(sweep);
            let mut layers: Vec<usize> = (0..self.layers.len()).collect();
            if sweep == Sweep::Backward {
                layers.reverse();
            }

            for layer in layers {
                self.order_by_neighbours(layer, &neighbours);
                self.pack_centred(layer, breadth);
            }
        }
        breadth
    }

    /// Returns the neighbours of each vertex in the layer that the sweep visits just before the vertex's own.
    fn neighbours(&self, sweep: Sweep) -> Vec<Vec<usize>> {
        let mut neighbours = vec![Vec::new(); self.vertices.len()];
        for &(from, to) in self.edges.keys() {
            match sweep {
                Sweep::Forward => neighbours[to].push(from),
                Sweep::Backward => neighbours[from].push(to),
            }
        }
        neighbours
    }

    /// Moves each vertex of a layer to the mean position of its neighbours, and sorts the layer by position.
    fn order_by_neighbours(&mut self, layer: usize, neighbours: &[Vec<usize>]) {
        let layer = &mut self.layers[layer];
        for &vertex in layer.iter().filter(|&&vertex| !neighbours[vertex].is_empty()) {
            let sum: f64 = neighbours[vertex].iter().map(|&other| self.vertices[other].position).sum();
            self.vertices[vertex].position = sum / neighbours[vertex].len() as f64;
        }
        layer.sort_by(|&one, &other| self.vertices[one].position.total_cmp(&self.vertices[other].position));
    }

    /// Places the vertices of a layer side by side, in the middle of the picture.
    fn pack_centred(&mut self, layer: usize, picture_breadth: f64) {
        let mut offset = (picture_breadth - self.layer_breadth(&self.layers[layer])) / 2.0;
        for &vertex in &self.layers[layer] {
            let breadth = self.vertex_breadth(vertex);
            self.vertices[vertex].position = offset + breadth / 2.0;
            offset += breadth;
        }
    }

    fn layer_breadth(&self, layer: &[usize]) -> f64 {
        layer.iter().map(|&vertex| self.vertex_breadth(vertex)).sum()
    }

    /// Returns the room that a vertex takes in its layer, including the gap. A waypoint takes only the gap.
    fn vertex_breadth(&self, vertex: usize) -> f64 {
        if self.vertices[vertex].task.is_some() { GAP + self.box_breadth() } else { GAP }
    }

    /// Returns the size of a box in the direction of the edges.
    fn box_length(&self) -> f64 {
        if self.is_sideways { BOX_WIDTH } else { BOX_HEIGHT }
    }

    /// Returns the size of a box across the direction of the edges.
    fn box_breadth(&self) -> f64 {
        if self.is_sideways { BOX_HEIGHT } else { BOX_WIDTH }
    }

    /// Returns where a layer begins, in the direction of the edges. Edges that fan out get more room than those of a
    /// plain chain.
    fn start_of(&self, layer: usize) -> f64 {
        let lengths = self.layers[..=layer].windows(2).map(|pair| {
            let vertices_in_both_layers: usize = pair.iter().map(Vec::len).sum();
            let is_plain_chain = vertices_in_both_layers <= 2;
            let gap = if is_plain_chain { CHAIN_GAP } else { FAN_GAP };
            self.box_length() + gap
        });
        lengths.sum::<f64>() + GAP / 2.0
    }

    /// Converts a position along and across the direction of the edges to `x` and `y`.
    fn point(&self, along: f64, across: f64) -> (f64, f64) {
        if self.is_sideways { (along, across + LEGEND_HEIGHT) } else { (across, along + LEGEND_HEIGHT) }
    }

    /// Draws the edges and tasks that are on the critical path or, if `is_critical` is false, all the others.
    fn draw_group(&self, svg: &mut Svg, schedule: &TaskSchedule, is_critical: bool) {
        // `GRAPH_STYLE` draws the class `s1` in bold.
        svg.push(if is_critical { "<g class=\"s1\">" } else { "<g class=\"s0\">" });
        for (&(from, to), &is_on_critical_path) in &self.edges {
            if is_on_critical_path == is_critical {
                self.draw_edge(svg, &self.vertices[from], &self.vertices[to]);
            }
        }

        for vertex in &self.vertices {
            let Some(task) = vertex.task else { continue };
            if schedule.measure.critical_path.contains(&task) == is_critical {
                let corner = self.point(self.start_of(vertex.layer), vertex.position - self.box_breadth() / 2.0);
                draw_task(svg, schedule, task, corner);
            }
        }
        svg.push("</g>\n");
    }

    /// Draws a curve that ends in an arrowhead at a task, or continues straight through a waypoint.
    fn draw_edge(&self, svg: &mut Svg, from: &Vertex, to: &Vertex) {
        let coordinates = |along, across| {
            let (x, y) = self.point(along, across);
            format!("{x:.0} {y:.0}")
        };

        let start = self.start_of(from.layer) + self.box_length();
        let end = self.start_of(to.layer);
        let from_across = from.position;
        let to_across = to.position;
        // The curve ends at the base of the arrowhead.
        let neck = end - TIP_LENGTH;
        let middle = start.midpoint(neck);

        let curve = format!(
            "M{}C{} {} {}",
            coordinates(start, from_across),
            coordinates(middle, from_across),
            coordinates(middle, to_across),
            coordinates(neck, to_across)
        );
        if to.task.is_some() {
            svg.path("link", &curve);
            svg.path(
                "tip",
                &format!(
                    "M{}L{} {}z",
                    coordinates(end, to_across),
                    coordinates(neck, to_across - 4.0),
                    coordinates(neck, to_across + 4.0)
                ),
            );
        } else {
            svg.path("link", &format!("{curve}L{}", coordinates(end + self.box_length(), to_across)));
        }
    }
}

fn draw_task(svg: &mut Svg, schedule: &TaskSchedule, task: TaskId, (x, y): (f64, f64)) {
    let id = &schedule.graph[task].id;
    let title = &schedule.titles[task.index()];
    let size = format_weight(schedule, schedule.weights[task.index()]);
    svg.push(&format!(
        "<g><title>{}</title><rect class=\"task\" x=\"{x:.0}\" y=\"{y:.0}\" width=\"{}\" height=\"{}\" rx=\"5\"/>",
        escaped(format!("{id} {title}").trim_end()),
        BOX_WIDTH,
        BOX_HEIGHT
    ));

    if title.is_empty() {
        svg.text("small", x + 6.0, y + 15.0, &cut(id, ID_COLUMNS));
        svg.text("faint", x + 6.0, y + 31.0, &size);
    } else {
        // The id shares its line with the size, and one column separates them.
        let id_columns = ID_COLUMNS.saturating_sub(size.len() + 1);
        svg.text("small", x + 6.0, y + 15.0, &cut(id, id_columns));
        svg.text("faint end", x + BOX_WIDTH - 6.0, y + 15.0, &size);
        svg.text("name", x + 6.0, y + 31.0, &cut(title, COLUMNS));
    }
    svg.push("</g>\n");
}

/// The seconds that [`number::seconds`] shows as minutes and seconds.
const SHOWN_IN_MINUTES: std::ops::Range<f64> = 59.95..3599.5;

fn format_weight(schedule: &TaskSchedule, value: f64) -> String {
    if !schedule.is_time {
        return format!("{} tokens", number::tokens(value));
    }

    // Whole minutes are shortened from `5m 00s` to `5m`.
    let seconds = value.round() as u64;
    let is_whole_minutes = SHOWN_IN_MINUTES.contains(&value) && seconds.is_multiple_of(60);
    if is_whole_minutes { format!("{}m", seconds / 60) } else { number::seconds(value) }
}
