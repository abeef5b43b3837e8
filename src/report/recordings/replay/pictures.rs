//! Pictures of logged runs: time and cost by category, and a timeline that shows each agent only while it exists.

use std::cmp::Reverse;
use std::fmt::Write as _;

use super::backoff::AFTER_REFUSAL;
use super::log_lanes::{LogLane, LogLanes};
use crate::engine::Time;
use crate::report::recordings::replay::spending::{ACTIVITIES, ActivityStyle, Times, is_log};
use crate::report::render::chart::axis::ChartAxis;
use crate::report::render::chart::bars::{BarChart, ValueBar};
use crate::report::render::chart::style::STYLE;
use crate::report::render::chart::svg::{self, Svg, cut};
use crate::report::render::xml::escaped;
use crate::report::render::{html, number};
use crate::trace::check::StepIndex;
use crate::trace::{AgentActivity, AgentLifetime, Bill, Trace};

const MARGIN: f64 = 16.0;
/// Width of the time axis.
const WIDTH: f64 = 860.0;
/// The top of the first row.
const TOP: f64 = 88.0;
/// The distance between rows.
const ROW_PITCH: f64 = 28.0;
/// The height of a bar.
const BAR_HEIGHT: f64 = 16.0;
/// The width of a shortened pause.
const PAUSE_WIDTH: f64 = 54.0;
/// The maximum number of pauses that are shortened.
const MAX_PAUSES: usize = 6;
/// The minimum distance between two ticks of the time axis.
const MIN_TICK_DISTANCE: f64 = 64.0;
/// The approximate maximum number of steps between the ticks of the time axis.
const MAX_TICK_STEPS: f64 = 9.0;
/// The shortest time axis in seconds, which avoids a division by zero.
const MIN_AXIS_S: f64 = 1e-3;
/// In runs of at least this many seconds, ticks are labelled like a clock.
const MIN_CLOCK_RUN_S: f64 = 3600.0;
/// The colour class of the bars of costs.
const COST_COLOUR: &str = "p10";
/// The colour class of shortened pauses.
const PAUSE_COLOUR: &str = "p11";
/// The colour class of the pauses after refused calls.
const BACKOFF_COLOUR: &str = "p2";
/// With more calls in a row than this, lines between the tasks would hide the bars.
const MAX_DIVIDED_CALLS: usize = 200;

/// Returns bar charts of time by activity and of cost by token category.
pub(super) fn breakdown(time_title: &str, times: &Times, bill: Option<&Bill>) -> String {
    let times = ACTIVITIES.iter().zip(times).map(|(style, time)| (style.label, style.class, time.as_secs()));
    let cost_labels = ["fresh input", "cache write", "cache read", "output"];
    let cost_parts = bill.map_or([0.0; 4], |bill| bill.parts);
    let costs = cost_labels.into_iter().zip(cost_parts).map(|(label, cost)| (label, COST_COLOUR, cost));

    let time_chart = bars(time_title, ChartAxis::time(""), times.collect());
    html::grid(&(time_chart + &bars("Cost", ChartAxis::new("", number::money), costs.collect())))
}

/// Draws the parts with a positive value, the largest first. Each part has a label, a CSS class and a value.
fn bars(title: &str, axis: ChartAxis, mut parts: Vec<(&str, &str, f64)>) -> String {
    parts.retain(|&(.., value)| value > 0.0);
    parts.sort_by(|(.., a), (.., b)| b.total_cmp(a));
    let total: f64 = parts.iter().map(|(.., value)| value).sum();

    let mut bars = Vec::new();
    for (label, class, value) in parts {
        let text = Some(format!("{} ({})", axis.label(value), number::percent(value / total)));
        bars.push(ValueBar { text, ..ValueBar::exact(label.to_owned(), class.to_owned(), value) });
    }
    BarChart::new(title, axis, bars).into_html()
}

fn rectangle(from: f64, to: f64, y: f64, height: f64) -> String {
    format!("M{from:.1} {y:.0}H{to:.1}v{height:.0}H{from:.1}z")
}

/// Returns the timeline of a logged run, or `None` for a simulated run or one in rounds.
pub(crate) fn log_timeline(title: &str, trace: &Trace) -> Option<String> {
    if !is_log(trace) {
        return None;
    }
    let run = LogLanes::new(trace);
    let lanes = &run.lanes;

    let left = MARGIN + 10.0 + lanes.iter().map(|lane| svg::width(&lane.name)).fold(0.0, f64::max);
    let scale = PausedScale::new(left, &run.working);
    let bottom = row_top(lanes.len());
    let description = "A row for each agent while it exists, coloured by activity; arrows show who started a subagent";
    let mut svg = Svg::new(left + WIDTH + 2.0 * MARGIN, bottom + 46.0, title, description, Some(STYLE));
    svg.text("title", MARGIN, 28.0, &cut(title, 80));

    let mut legend_end = draw_legend(&mut svg, lanes);
    if lanes.iter().any(|lane| !lane.backoffs.is_empty()) {
        legend_end = draw_legend_entry(&mut svg, legend_end, BACKOFF_COLOUR, &format!("waiting {AFTER_REFUSAL}"));
    }

    scale.draw(&mut svg, bottom);
    for (row, lane) in lanes.iter().enumerate() {
        svg.text("end", left - 8.0, row_top(row) + 12.0, &lane.name);
        draw_row(&mut svg, &scale, lane, row_top(row));
        if !lane.backoffs.is_empty() {
            svg.path(BACKOFF_COLOUR, &bars_of(&scale, lane.backoffs.iter().copied(), row_top(row)));
        }
    }
    if trace.header.is_pool() && trace.steps.len() <= MAX_DIVIDED_CALLS * lanes.len() {
        draw_task_starts(&mut svg, &scale, trace, &run.first_lanes());
    }
    if draw_spawns(&mut svg, &scale, trace, &run) {
        svg.text("faint", legend_end, 52.0, "↓ starts a subagent");
    }
    Some(svg.finish())
}

/// Draws the colour and the label of each activity that occurs. Returns the x at which a further entry can start.
fn draw_legend(svg: &mut Svg, lanes: &[LogLane]) -> f64 {
    let mut x = MARGIN;
    for ActivityStyle { activity, label, class, .. } in ACTIVITIES {
        if lanes.iter().any(|lane| lane.total(activity) > Time::ZERO) {
            x = draw_legend_entry(svg, x, class, label);
        }
    }
    x
}

fn draw_legend_entry(svg: &mut Svg, x: f64, class: &str, label: &str) -> f64 {
    svg.path(class, &rectangle(x, x + 12.0, 42.0, 12.0));
    svg.text("faint", x + 16.0, 52.0, label);
    x + (svg::width(label) + 28.0)
}

/// Draws a line wherever a worker turns to another task, because its calls would otherwise form one bar. `rows`
/// has the row of each worker.
fn draw_task_starts(svg: &mut Svg, scale: &PausedScale, trace: &Trace, rows: &[usize]) {
    let mut current_tasks = vec![None; rows.len()];
    let mut data = String::new();
    for step in &trace.steps {
        let row = rows[step.agent.index()];
        if std::mem::replace(&mut current_tasks[row], step.task) != step.task {
            let _ = write!(data, "M{:.1} {:.0}v{BAR_HEIGHT:.0}", scale.x(step.start), row_top(row));
        }
    }
    svg.path("rule", &data);
}

/// Formats a time as `25:05:00`, which keeps the ticks after a long pause apart.
fn clock_time(at: Time) -> String {
    let seconds = at.as_secs().round() as u64;
    format!("{}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60)
}

fn row_top(row: usize) -> f64 {
    TOP + ROW_PITCH * row as f64
}

/// Draws the bars of one lane, with one path for each activity.
fn draw_row(svg: &mut Svg, scale: &PausedScale, lane: &LogLane, y: f64) {
    for ActivityStyle { activity, label, class, .. } in ACTIVITIES {
        let spans = lane.spans.iter().filter(|(_, _, kind)| *kind == activity);
        let data = bars_of(scale, spans.map(|&(start, end, _)| (start, end)), y);
        if !data.is_empty() {
            let tooltip = escaped(&format!("{}: {label} {}", lane.name, lane.total(activity)));
            svg.push(&format!("<path class=\"{class}\" d=\"{data}\"><title>{tooltip}</title></path>\n"));
        }
    }
}

/// Returns the path of the bars that show some spans in the row at `y`.
///
/// A span that starts within half a pixel of the previous bar's start gets no bar of its own, and widens that bar by
/// its length instead. This bounds the size of the file.
fn bars_of(scale: &PausedScale, spans: impl Iterator<Item = (Time, Time)>, y: f64) -> String {
    let mut ranges: Vec<(f64, f64)> = Vec::new();
    for (start, end) in spans {
        let from = scale.x(start);
        let to = scale.x(end);
        if let Some((last_from, last_to)) = ranges.last_mut()
            && from - *last_from < 0.5
        {
            *last_to += to - from;
        } else {
            ranges.push((from, to));
        }
    }
    ranges.into_iter().map(|(from, to)| rectangle(from, to, y, BAR_HEIGHT)).collect()
}

/// Draws an arrow from each parent to the start of its subagent. Returns false if there is none.
fn draw_spawns(svg: &mut Svg, scale: &PausedScale, trace: &Trace, run: &LogLanes) -> bool {
    let index = StepIndex::new(trace);
    let mut first_starts = vec![None; trace.header.agents.len()];
    for step in &trace.steps {
        first_starts[step.agent.index()].get_or_insert(step.start);
    }

    let rows = run.first_lanes();
    let mut data = String::new();
    for ((agent, first_start), &row) in trace.header.agents.iter().zip(first_starts).zip(&rows) {
        let Some(step) = agent.spawned_by.as_deref().and_then(|id| index.find(id)) else { continue };
        let parent = rows[trace.steps[step].agent.index()];
        // `head_offset` is the vertical offset from the tip of the arrow to the ends of its head.
        let (from, to, head_offset) = if parent < row {
            (row_top(parent) + BAR_HEIGHT, row_top(row), -5)
        } else {
            (row_top(parent), row_top(row) + BAR_HEIGHT, 5)
        };
        let x = scale.x(run.offset + first_start.unwrap_or_default().max(trace.steps[step].start));
        let _ = write!(data, "M{x:.1} {from:.0}V{to:.0}m-3 {head_offset}L{x:.1} {to:.0}l3 {head_offset}");
    }

    if !data.is_empty() {
        svg.path("guide spawn", &data);
    }
    !data.is_empty()
}

/// Returns the start and end of each pause that a timeline shortens, given the result of `working_time`.
pub(super) fn long_pauses(working: &AgentLifetime) -> Vec<(Time, Time)> {
    let work_seconds = (working.end - working.total(AgentActivity::Other)).as_secs();
    // A pause is shortened if it is longer than half of all working time, and among the `MAX_PAUSES` longest.
    let mut pauses = Vec::new();
    for &(start, end, activity) in &working.spans {
        // The time before the first step and after the last is the request's own work, and stays to scale.
        let is_between_steps = activity == AgentActivity::Other && start > Time::ZERO && end < working.end;
        if is_between_steps && work_seconds > 0.0 && (end - start).as_secs() > work_seconds / 2.0 {
            pauses.push((start, end));
        }
    }
    pauses.sort_by_key(|&(start, end)| Reverse(end - start));
    pauses.truncate(MAX_PAUSES);
    pauses.sort_unstable();
    pauses
}

/// A time axis on which long pauses have a fixed width, so that a night between two prompts does not hide the work.
struct PausedScale {
    left: f64,
    end: Time,
    /// The start and end of each shortened pause, in order of time.
    pauses: Vec<(Time, Time)>,
    pixels_per_second: f64,
}

impl PausedScale {
    /// Creates the scale from the result of `working_time`, in which `AgentActivity::Other` means that no agent works.
    fn new(left: f64, working: &AgentLifetime) -> PausedScale {
        let pauses = long_pauses(working);
        let unpaused_time = working.end - pauses.iter().map(|&(start, end)| end - start).sum::<Time>();
        let pixels_per_second = (WIDTH - PAUSE_WIDTH * pauses.len() as f64) / unpaused_time.as_secs().max(MIN_AXIS_S);
        PausedScale { left, end: working.end, pauses, pixels_per_second }
    }

    /// Returns the horizontal position of a time. Each pause before it adds `PAUSE_WIDTH`, and all other time is to
    /// scale.
    fn x(&self, at: Time) -> f64 {
        let mut x = self.left;
        let mut to_scale = at;
        for &(start, end) in &self.pauses {
            let inside = at.clamp(start, end) - start;
            x += PAUSE_WIDTH * inside.as_secs() / (end - start).as_secs();
            to_scale = to_scale.since(inside);
        }
        x + to_scale.as_secs() * self.pixels_per_second
    }

    /// Draws the ticks, the shaded pauses and the caption of the axis.
    fn draw(&self, svg: &mut Svg, bottom: f64) {
        let tick_step = self.tick_step();
        let mut stretch_start = Time::ZERO;
        let mut next_free_x = f64::MIN;

        // Ticks go on the stretch before each pause. An empty pause at the end stands for the last stretch.
        for &(pause_start, pause_end) in self.pauses.iter().chain([&(self.end, self.end)]) {
            let first_tick = (stretch_start.as_secs() / tick_step).ceil() as u64;
            let last_tick = (pause_start.as_secs() / tick_step) as u64;
            for tick in first_tick..=last_tick {
                let at = Time::from_secs(tick as f64 * tick_step);
                let x = self.x(at);
                if x >= next_free_x {
                    self.draw_tick(svg, at, x, bottom);
                    next_free_x = x + MIN_TICK_DISTANCE;
                }
            }

            if pause_start < pause_end {
                self.draw_pause(svg, pause_start, pause_end, bottom);
            }
            stretch_start = pause_end;
        }

        let remark = if self.pauses.is_empty() { "" } else { "; shaded pauses are not to scale" };
        svg.text("mid faint", self.left + WIDTH / 2.0, bottom + 36.0, &format!("time since the start{remark}"));
    }

    /// Returns the seconds between two ticks, as a round number.
    fn tick_step(&self) -> f64 {
        let ticks = ChartAxis::time("since the start").steps(0.0, WIDTH / self.pixels_per_second, MAX_TICK_STEPS);
        // The first tick is at zero, so the second tick is the step.
        ticks.get(1).copied().unwrap_or(1.0)
    }

    fn draw_tick(&self, svg: &mut Svg, at: Time, x: f64, bottom: f64) {
        svg.path("rule", &format!("M{x:.1} {:.0}V{bottom:.0}", TOP - 4.0));
        let label = if self.end.as_secs() < MIN_CLOCK_RUN_S { at.to_string() } else { clock_time(at) };
        svg.text("mid faint", x, bottom + 16.0, &label);
    }

    /// Shades a shortened pause, and labels it with its real length.
    fn draw_pause(&self, svg: &mut Svg, start: Time, end: Time, bottom: f64) {
        svg.path(PAUSE_COLOUR, &rectangle(self.x(start), self.x(end), TOP - 22.0, bottom - TOP + 22.0));
        svg.text("mid faint", self.x(start) + PAUSE_WIDTH / 2.0, TOP - 8.0, &(end - start).to_string());
    }
}
