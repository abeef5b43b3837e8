//! Draws the lanes of one team, for the timeline of a run and the picture of a race.
//!
//! Each agent has a horizontal lane, in which a bar shows each span of its time.

use crate::engine::Time;
use crate::record::{Entry, Facts, Log, RunLanes, RunSpan, SpanClass, Step, StepKind, WaitCause};
use crate::report::diagrams::lane_paint::{Paint, Palette, bar};
use crate::report::diagrams::step_tasks::{BarTasks, MixedBatches};
use crate::report::render::chart::axis::{AxisScale, ChartAxis};
use crate::report::render::chart::svg::{Svg, cut};
use crate::report::render::xml::escaped;
use crate::report::wording::time_uses::{SERVICE, UNKNOWN, awaited_slot};
use crate::team::AgentId;

/// A run with more steps gets no tooltips, which keeps the file small.
pub(super) const MAX_TITLES: usize = 3_000;
pub(super) const QUOTA: &str = "waiting: quota";
/// Average width of a character of a task name.
const TASK_CHARACTER: f64 = 5.4;
/// Minimum width of a bar; thinner ones are invisible.
const MIN_BAR: f64 = 0.1;
/// Minimum width of a step of a workflow. A long load would otherwise hide its short calls.
const THINNEST_CALL: f64 = 1.0;
/// Minimum distance between two labels of the time axis.
const TICK_DISTANCE: f64 = 54.0;
const MAX_TICKS: f64 = 10.0;
/// A task's name is not cut to fewer characters than this.
const MIN_LABEL: usize = 4;
/// Lanes that are further apart than this get a wide gap between their bars.
const ROOMY_PITCH: f64 = 20.0;
/// Distance from the left edge of a bar to the name of its task.
const LABEL_INDENT: f64 = 3.0;

/// A run, ready to be drawn.
pub(super) struct DrawnRun<'a> {
    pub(super) facts: &'a Facts,
    pub(super) log: &'a Log,
    pub(super) lanes: RunLanes,
    batches: MixedBatches,
}

impl<'a> DrawnRun<'a> {
    pub(super) fn new(facts: &'a Facts, log: &'a Log) -> DrawnRun<'a> {
        let mut lanes = RunLanes::new(log);
        mark_slowdowns(&mut lanes);
        if log.workflow_lanes().is_some() {
            // A role or a request does not wait while it has nothing to do.
            for lane in &mut lanes.lanes {
                lane.retain(|span| span.class != SpanClass::Waiting || span.cause.is_some());
            }
        }
        DrawnRun { facts, log, lanes, batches: MixedBatches::new(log) }
    }

    /// Returns true if the lanes are the roles or the requests of a workflow.
    fn has_workflow_lanes(&self) -> bool {
        self.log.workflow_lanes().is_some()
    }

    /// Draws all waiting of a team in one colour, whatever its cause. The few waits of a workflow keep their causes.
    pub(super) fn without_causes(mut self) -> DrawnRun<'a> {
        if self.has_workflow_lanes() {
            return self;
        }
        for span in self.lanes.lanes.iter_mut().flatten() {
            span.cause = None;
        }
        self
    }

    /// Returns the services that run beside the other work of an agent.
    pub(super) fn side_services(&self) -> impl Iterator<Item = (AgentId, RunSpan)> {
        self.log.entries.iter().filter_map(|entry| match entry {
            Entry::Service(service) if !service.is_held && service.end > service.start => {
                let span = RunSpan {
                    start: service.start,
                    end: service.end,
                    class: SpanClass::Service,
                    step: None,
                    cause: None,
                    resource: Some(service.resource),
                };
                Some((service.agent, span))
            }
            _ => None,
        })
    }

    /// Returns the tasks that a span stands for.
    fn bar_tasks(&self, span: &RunSpan) -> Option<BarTasks> {
        let index = span.step?;
        let (step, _) = &self.lanes.steps[index];
        self.batches.bar_tasks(index, step, span.class)
    }

    /// Returns true if two spans stand for the same tasks of the same step.
    fn share_label(&self, one: &RunSpan, other: &RunSpan) -> bool {
        let is_mixed = one.step.is_some_and(|index| self.batches.contains(index));
        one.step == other.step && (!is_mixed || one.class == other.class)
    }

    /// Returns the tooltip of a span.
    fn tooltip(&self, span: &RunSpan, paint: Paint) -> String {
        let times = format!("{} to {}", span.start, span.end);
        if let Some(index) = span.step {
            let (step, _) = &self.lanes.steps[index];
            let activity = match step.task {
                Some(task) if self.has_workflow_lanes() => self.facts.task(task).to_owned(),
                _ => activity(self.facts, step, self.bar_tasks(span)),
            };
            return match paint {
                Paint::Use(_) => format!("{activity}: {times}"),
                other => format!("{activity}: {times} ({})", other.label()),
            };
        }

        let label = if span.cause == Some(WaitCause::Quota) { QUOTA.to_owned() } else { paint.label() };
        if let Some(slot) = span.cause.and_then(awaited_slot) {
            return format!("waiting {slot}: {times}");
        }
        match span.resource.and_then(|resource| self.facts.resource(resource)) {
            Some(resource) => format!("{label} {resource}: {times}"),
            None => format!("{label}: {times}"),
        }
    }
}

/// Assigns each wait for a model server that follows a running call to that call's step, which paints it as a slowdown.
///
/// A call waits for a slot before it runs. It then takes the time that it would take alone, and the log has the rest,
/// which the other calls on the server have added, as a second wait.
fn mark_slowdowns(run: &mut RunLanes) {
    for lane in &mut run.lanes {
        for index in 1..lane.len() {
            let previous = lane[index - 1];
            let span = &mut lane[index];
            let Some(step_index) = previous.step else { continue };

            let (step, _) = &run.steps[step_index];
            if span.cause == Some(WaitCause::MODEL_SERVER) && span.end <= step.end {
                span.step = Some(step_index);
            }
        }
    }
}

/// Where the lanes of a team are in a picture.
pub(super) struct LaneArea {
    pub(super) x: AxisScale,
    pub(super) top: f64,
    /// Distance between two lanes.
    pub(super) pitch: f64,
    pub(super) palette: Palette,
}

impl LaneArea {
    /// Returns the horizontal position of a time.
    pub(super) fn x(&self, at: Time) -> f64 {
        self.x.at(at.as_secs())
    }

    /// Returns the top and the height of an agent's bars.
    pub(super) fn lane(&self, agent: AgentId) -> (f64, f64) {
        let gap = if self.pitch > ROOMY_PITCH { 6.0 } else { 2.0 };
        (self.top + f64::from(agent.get()) * self.pitch, self.pitch - gap)
    }

    /// Draws the time axis, with grid lines from the top of the lanes to `bottom`.
    pub(super) fn axis(&self, svg: &mut Svg, bottom: f64) {
        let axis = ChartAxis::time("since the start");
        let max_ticks = ((self.x.to - self.x.from) / TICK_DISTANCE).floor().min(MAX_TICKS);
        for tick in axis.steps(0.0, self.x.range.high, max_ticks) {
            let x = self.x.at(tick);
            svg.path("rule", &format!("M{x:.1} {:.0}V{:.0}", self.top, bottom + 4.0));
            svg.text("mid faint", x, bottom + 18.0, &axis.label(tick));
        }

        svg.text("mid faint", f64::midpoint(self.x.from, self.x.to), bottom + 36.0, &axis.title);
        svg.push("\n");
    }

    /// Draws a lane for each of the `names`, which belong to the first agents of the run.
    pub(super) fn draw(&self, svg: &mut Svg, run: &DrawnRun<'_>, names: &[String]) {
        for (agent, name) in AgentId::all(names.len()).zip(names) {
            let (y, height) = self.lane(agent);
            svg.text("end", self.x.from - 8.0, y + height / 2.0 + 4.0, name);
            // The background of a lane shows waiting of unknown cause, so such spans need no bar of their own.
            let has_background = !run.has_workflow_lanes();
            if has_background {
                svg.path(&format!("p{UNKNOWN}"), &bar(self.x.from, self.x(run.lanes.end), y, height));
            } else {
                svg.path("rule", &format!("M{:.1} {:.0}H{:.1}", self.x.from, y + height / 2.0, self.x(run.lanes.end)));
            }
            svg.push("\n");

            for span in run.lanes.lane(agent) {
                let paint = Paint::new(&run.lanes, span);
                if paint != Paint::Use(UNKNOWN) || !has_background {
                    self.draw_span(svg, run, span, paint, (y, height));
                }
            }
            self.name_tasks(svg, run, agent);
        }

        // A service that runs beside an agent's work is a thin strip at the bottom of the lane.
        for (agent, service) in run.side_services().filter(|(agent, _)| agent.index() < names.len()) {
            let (y, height) = self.lane(agent);
            let service_height = (height / 4.0).max(2.0);
            self.draw_span(svg, run, &service, Paint::Use(SERVICE), (y + height - service_height, service_height));
        }
    }

    fn draw_span(&self, svg: &mut Svg, run: &DrawnRun<'_>, span: &RunSpan, paint: Paint, (y, height): (f64, f64)) {
        let from = self.x(span.start);
        let mut to = self.x(span.end);
        if run.has_workflow_lanes() && span.step.is_some() {
            to = to.max(from + THINNEST_CALL);
        }
        if to - from < MIN_BAR {
            return;
        }

        svg.push(&self.palette.open_bar(paint, &bar(from, to, y, height)));
        if run.lanes.steps.len() <= MAX_TITLES {
            svg.push(&format!("><title>{}</title></path>\n", escaped(&run.tooltip(span, paint))));
        } else {
            svg.push("/>\n");
        }
    }

    /// Writes the name of each step's task on the longest of its bars, if there is room. In a batch whose tasks ended
    /// differently, each class of time gets the name of its own tasks.
    fn name_tasks(&self, svg: &mut Svg, run: &DrawnRun<'_>, agent: AgentId) {
        let (y, height) = self.lane(agent);
        let lane = run.lanes.lane(agent).iter();
        let busy: Vec<&RunSpan> = lane.filter(|span| span.step.is_some() && span.class != SpanClass::Waiting).collect();

        for spans in busy.chunk_by(|one, other| run.share_label(one, other)) {
            let Some(longest) = spans.iter().max_by_key(|span| span.end - span.start) else { continue };
            let Some(tasks) = run.bar_tasks(longest) else { continue };

            let from = self.x(longest.start);
            let room = ((self.x(longest.end) - from - LABEL_INDENT) / TASK_CHARACTER) as usize;
            let label = if run.has_workflow_lanes() { step_label } else { task_label };
            if let Some(label) = label(run.facts, tasks, room) {
                let class = Paint::new(&run.lanes, longest).text_class();
                svg.text(class, from + LABEL_INDENT, y + height / 2.0 + 3.5, &label);
            }
        }
    }
}

/// Returns the name of a workflow's step in at most `room` characters. Its number, as in `plan #12`, is left out.
fn step_label(facts: &Facts, tasks: BarTasks, room: usize) -> Option<String> {
    let name = facts.task(tasks.first);
    let name = name.rsplit_once(" #").map_or(name, |(name, _number)| name);
    (room >= MIN_LABEL).then(|| cut(name, room))
}

/// Returns the name of a bar's task in at most `room` characters.
fn task_label(facts: &Facts, tasks: BarTasks, room: usize) -> Option<String> {
    let name = facts.task(tasks.first);
    // A bar for several tasks is labelled like `parse +2`, if that fits.
    let batch = format!("{name} +{}", tasks.more);
    if tasks.more > 0 && cut(&batch, room) == batch {
        return Some(batch);
    }

    let shortened = cut(name, room);
    if shortened == name {
        return Some(shortened);
    }

    // Numbered tasks differ only at the end of their names, so `12` is a better label for `chapter12` than its start.
    let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
    let number = &name[stem.len()..];
    if !number.is_empty() && number.len() <= room {
        return Some(number.to_owned());
    }
    (room >= MIN_LABEL).then_some(shortened)
}

/// Describes what an agent does in a step, for a tooltip.
fn activity(facts: &Facts, step: &Step, tasks: Option<BarTasks>) -> String {
    let words = match (step.kind, tasks) {
        (StepKind::Work, Some(BarTasks { first, more: 0 })) => facts.task(first),
        (StepKind::Work, Some(BarTasks { first, more })) => return format!("{} and {more} more", facts.task(first)),
        (StepKind::Work, None) => "work",
        (StepKind::Tool, _) => "a tool",
        (StepKind::Wait, _) => "waits",
        (StepKind::Assign, _) => "hands out tasks",
        (StepKind::Monitor, _) => "looks at the board",
        (StepKind::Discuss, _) => "reads its messages",
        (StepKind::Review, _) => "reviews",
        (StepKind::Answer, _) => "answers a task of another agent",
        (StepKind::Merge, _) => "merges",
        (StepKind::Idle, _) => "nothing to do",
    };
    words.to_owned()
}
