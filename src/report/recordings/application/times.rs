//! Draws the distribution of request times, and the timeline of one request.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use crate::engine::Time;
use crate::problem::plural;
use crate::report::render::chart::axis::ChartAxis;
use crate::report::render::chart::svg::{self, Svg, cut};
use crate::report::render::number;
use crate::report::render::xml::escaped;
use crate::scaling::stats::quantile;
use crate::trace::workflow::{Workflow, WorkflowStep, role_stem};

/// The colour class of model calls in a timeline, and of completed requests in a histogram.
const MAIN_COLOUR: &str = "p0";
const TOOL_COLOUR: &str = "p1";
const FAILURE_COLOUR: &str = "p13";
/// The maximum number of named rows in a timeline. Further roles and tools share one more row.
const MAX_ROWS: usize = 60;
/// The maximum number of bars above each other in one row.
const MAX_LANES: usize = 16;
/// The shortest time axis in seconds, which avoids a division by zero.
const MIN_AXIS_S: f64 = 1e-3;
/// The space to the right of the time axis.
const RIGHT_MARGIN: f64 = 22.0;
/// The width that each tick of the time axis needs.
const TICK_WIDTH: f64 = 54.0;
/// The space between the rows of a timeline.
const ROW_GAP: f64 = 6.0;
/// The height of a lane in a timeline, unless the row is stretched to `MIN_ROW_HEIGHT`.
const LANE_HEIGHT: f64 = 6.0;
const MIN_ROW_HEIGHT: f64 = 14.0;
/// The y coordinate of the top of the histogram's highest bar.
const HISTOGRAM_TOP: f64 = 40.0;
/// The y coordinate of the histogram's time axis.
const HISTOGRAM_BOTTOM: f64 = 170.0;
/// The minimum height of a bar in the histogram, which keeps a single request visible.
const MIN_BAR_HEIGHT: f64 = 1.5;

/// Maps seconds to pixels.
struct TimeScale {
    left: f64,
    width: f64,
    /// The time at the right end of the axis, in seconds.
    end: f64,
}

impl TimeScale {
    fn new(left: f64, right: f64, end: f64) -> TimeScale {
        TimeScale { left, width: right - RIGHT_MARGIN - left, end: end.max(MIN_AXIS_S) }
    }

    fn x(&self, seconds: f64) -> f64 {
        self.left + self.width * seconds / self.end
    }

    fn draw(&self, svg: &mut Svg, top: f64, bottom: f64) {
        for tick in ChartAxis::time("").steps(0.0, self.end, (self.width / TICK_WIDTH).floor()) {
            svg.path("rule", &format!("M{:.1} {top:.0}V{:.0}", self.x(tick), bottom + 4.0));
            svg.text("mid faint", self.x(tick), bottom + 17.0, &number::seconds(tick));
        }
    }
}

fn bar(svg: &mut Svg, class: &str, data: &str, description: &str) {
    svg.push(&format!("<path class=\"{class}\" d=\"{data}\"><title>{}</title></path>", escaped(description)));
}

/// The requests whose times fall into one bar of the histogram.
#[derive(Clone, Copy, Default)]
struct Bin {
    completed: usize,
    failed: usize,
}

/// Counts the requests in bins of equal width. Returns the bins and their width in seconds.
fn count_in_bins(completed: &[Time], failed: &[Time]) -> (Vec<Bin>, f64) {
    let longest = completed.iter().chain(failed).max().map_or(0.0, |time| time.as_secs()).max(MIN_AXIS_S);
    let request_count = completed.len() + failed.len();
    // More requests get more bins: about 10 bins for up to 11 requests, 30 for 100, and 40 from 178 on.
    let max_bins = (3.0 * (request_count as f64).sqrt()).clamp(10.0, 40.0);
    // The ticks of an axis from zero are round numbers, so the second tick is a round width.
    let ticks = ChartAxis::time("").steps(0.0, longest, max_bins);
    let bin_width = ticks.get(1).copied().unwrap_or(longest);

    let bin_index = |seconds: f64| (seconds / bin_width) as usize;
    let mut bins = vec![Bin::default(); bin_index(longest) + 1];
    for time in completed {
        bins[bin_index(time.as_secs())].completed += 1;
    }
    for time in failed {
        bins[bin_index(time.as_secs())].failed += 1;
    }
    (bins, bin_width)
}

/// Draws a histogram of request times, with the failed requests on top. `completed` must be in ascending order.
pub(super) fn histogram(completed: &[Time], failed: &[Time], width: f64) -> String {
    let (bins, bin_width) = count_in_bins(completed, failed);
    let highest_count = bins.iter().map(|bin| bin.completed + bin.failed).max().unwrap_or(1);
    let scale = TimeScale::new(24.0 + svg::width(&highest_count.to_string()), width, bin_width * bins.len() as f64);
    let description = "The number of requests by their time";
    let mut svg = Svg::new(width, HISTOGRAM_BOTTOM + 24.0, "Request times", description, None);

    scale.draw(&mut svg, HISTOGRAM_BOTTOM, HISTOGRAM_BOTTOM);
    draw_count_axis(&mut svg, &scale, highest_count);
    draw_bins(&mut svg, &scale, &bins, bin_width, highest_count);

    let seconds: Vec<f64> = completed.iter().map(|time| time.as_secs()).collect();
    if !seconds.is_empty() {
        mark_percentiles(&mut svg, &scale, &seconds, HISTOGRAM_BOTTOM, width);
    }
    svg.finish()
}

/// Draws the vertical axis of the histogram, with a line at zero and a line at the highest count.
fn draw_count_axis(svg: &mut Svg, scale: &TimeScale, highest_count: usize) {
    svg.upright(11.0, HISTOGRAM_TOP.midpoint(HISTOGRAM_BOTTOM), "requests");
    for (count, y) in [(0, HISTOGRAM_BOTTOM), (highest_count, HISTOGRAM_TOP)] {
        svg.path("rule", &format!("M{:.1} {y}h{:.1}", scale.left, scale.width));
        svg.text("end faint", scale.left - 5.0, y + 4.0, &count.to_string());
    }
}

/// Draws a bar for the completed requests of each bin, and stacks a bar for the failed requests on it.
fn draw_bins(svg: &mut Svg, scale: &TimeScale, bins: &[Bin], bin_width: f64, highest_count: usize) {
    let full_height = HISTOGRAM_BOTTOM - HISTOGRAM_TOP;
    for (index, bin) in bins.iter().enumerate() {
        let [from, to] = [index, index + 1].map(|edge| edge as f64 * bin_width);
        let left = scale.x(from);
        let right = scale.x(to) - 1.0;
        let stack = [(bin.completed, MAIN_COLOUR, "request"), (bin.failed, FAILURE_COLOUR, "failed request")];

        let mut y = HISTOGRAM_BOTTOM;
        for (count, class, noun) in stack {
            if count == 0 {
                continue;
            }
            let height = (full_height * count as f64 / highest_count as f64).max(MIN_BAR_HEIGHT);
            let data = format!("M{left:.1} {y:.1}H{right:.1}v-{height:.1}H{left:.1}z");
            let description = format!("{} to {}: {}", number::seconds(from), number::seconds(to), plural(count, noun));
            bar(svg, class, &data, &description);
            y -= height;
        }
    }
}

/// Marks the median and the 95th percentile of ascending times with labelled lines down to `bottom`.
fn mark_percentiles(svg: &mut Svg, scale: &TimeScale, seconds: &[f64], bottom: f64, width: f64) {
    // The two labels have different heights, so that they do not overlap.
    const MEDIAN_LABEL_Y: f64 = 30.0;
    const P95_LABEL_Y: f64 = 14.0;

    for (percent, y) in [(50, MEDIAN_LABEL_Y), (95, P95_LABEL_Y)] {
        let time = quantile(seconds, f64::from(percent) / 100.0);
        let x = scale.x(time);
        let label = format!("p{percent} {}", number::seconds(time));
        svg.path("guide dashed", &format!("M{x:.1} {}V{bottom}", y - 10.0));

        let label_width = 1.2 * svg::width(&label) + 8.0;
        let is_median_with_room_on_left = percent == 50 && x > label_width;
        let would_leave_picture = x + label_width > width;
        let is_left = is_median_with_room_on_left || would_leave_picture;
        let (class, offset) = if is_left { ("end small", -4.0) } else { ("small", 4.0) };
        svg.text(class, x + offset, y, &label);
    }
}

/// The steps of one role or tool, each with its lane. Lanes divide the row so that simultaneous steps stay visible.
#[derive(Default)]
struct TimelineRow<'a> {
    name: &'a str,
    steps: Vec<(&'a WorkflowStep, usize)>,
    /// When each lane is free again.
    lanes: Vec<Time>,
}

impl<'a> TimelineRow<'a> {
    fn height(&self) -> f64 {
        (LANE_HEIGHT * self.lanes.len() as f64).max(MIN_ROW_HEIGHT)
    }

    /// Puts a step into the first lane that is free at its start, or else into a new lane.
    fn add(&mut self, step: &'a WorkflowStep) {
        let lane = if let Some(free_lane) = self.lanes.iter().position(|&free_at| free_at <= step.start) {
            free_lane
        } else if self.lanes.len() < MAX_LANES {
            self.lanes.push(Time::ZERO);
            self.lanes.len() - 1
        } else {
            // No more lanes can be added, so steps take the lanes in turn and overlap.
            self.steps.len() % MAX_LANES
        };
        self.lanes[lane] = self.lanes[lane].max(step.end());
        self.steps.push((step, lane));
    }

    /// Draws the steps of one colour as a single path, whose tooltip gives their number and total time.
    fn draw_steps(&self, svg: &mut Svg, scale: &TimeScale, top: f64, colour: &str) {
        let lane_height = self.height() / self.lanes.len() as f64;
        let mut data = String::new();
        let mut count = 0_usize;
        let mut time = Time::ZERO;
        for &(step, lane) in self.steps.iter().filter(|(step, _)| step_colour(step) == colour) {
            let x = scale.x(step.start.as_secs());
            let y = top + lane_height * lane as f64;
            let length = (scale.x(step.end().as_secs()) - x - 0.5).max(1.0);
            let _ = write!(data, "M{x:.1} {y:.1}h{length:.1}v{:.1}H{x:.1}z", lane_height - 1.0);
            count += 1;
            time += step.time;
        }
        if count > 0 {
            bar(svg, colour, &data, &format!("{}: {}, {time} in all", self.name, plural(count, "step")));
        }
    }
}

fn step_colour(step: &WorkflowStep) -> &'static str {
    if step.failed {
        FAILURE_COLOUR
    } else if step.is_call {
        MAIN_COLOUR
    } else {
        TOOL_COLOUR
    }
}

/// Groups the model calls, failed attempts and tools of a run into a row for each role or tool.
fn timeline_rows(run: &Workflow) -> Vec<TimelineRow<'_>> {
    let all_steps = run.tasks.iter().flat_map(|task| &task.steps);
    let mut steps: Vec<&WorkflowStep> =
        all_steps.filter(|step| step.is_call || step.failed || step.tools > 0).collect();
    steps.sort_by_key(|step| step.start);
    let mut rows = Vec::<TimelineRow<'_>>::new();
    let mut row_of = BTreeMap::new();

    for step in steps {
        let name = run.tool_name(step).unwrap_or_else(|| role_stem(&run.roles[step.role]));
        // Once `MAX_ROWS` rows exist, every new name is mapped to the same extra row.
        let index_for_new_name = rows.len().min(MAX_ROWS);
        let index = *row_of.entry(name).or_insert(index_for_new_name);
        if index == rows.len() {
            let name = if index < MAX_ROWS { name } else { "others" };
            rows.push(TimelineRow { name, ..TimelineRow::default() });
        }
        rows[index].add(step);
    }
    rows
}

/// Draws a row for each role and tool, in which steps that overlap lie above each other.
pub(super) fn timeline(run: &Workflow, width: f64) -> String {
    let rows = timeline_rows(run);
    // A label may take up to a third of the picture's width.
    let max_label_length = (width / 3.0 / svg::CHARACTER) as usize;
    let label = |row: &TimelineRow<'_>| cut(row.name, max_label_length);
    let left = 10.0 + rows.iter().map(|row| svg::width(&label(row))).fold(0.0, f64::max);
    let scale = TimeScale::new(left, width, run.recorded.as_secs());
    let bottom = ROW_GAP + rows.iter().map(|row| row.height() + ROW_GAP).sum::<f64>();

    let description = "A row for each role and tool, with a bar for each of its steps";
    let mut svg = Svg::new(width, bottom + 24.0, "Timeline of a request", description, None);
    let mut top = ROW_GAP;
    scale.draw(&mut svg, 0.0, bottom);
    for row in &rows {
        svg.text("end", left - 6.0, top + row.height() / 2.0 + 4.0, &label(row));
        for colour in [MAIN_COLOUR, TOOL_COLOUR, FAILURE_COLOUR] {
            row.draw_steps(&mut svg, &scale, top, colour);
        }
        top += row.height() + ROW_GAP;
    }
    svg.finish()
}
