//! Timeline of a run as SVG: a lane for each agent, with incidents, messages and the critical path on top.

use std::fmt::Write as _;

use crate::engine::Time;
use crate::problem::plural;
use crate::record::{Ending, Entry, Facts, LaneSubject, Log, Step};
use crate::report::diagrams::critical_path;
use crate::report::diagrams::lane_paint::{Palette, bar};
use crate::report::diagrams::lanes::{DrawnRun, LaneArea, MAX_TITLES};
use crate::report::diagrams::timeline_faults;
use crate::report::diagrams::timeline_legend::{Legend, Meaning};
use crate::report::diagrams::timeline_marks::{self, Rows};
use crate::report::render::chart::axis::{AxisRange, AxisScale};
use crate::report::render::chart::style::STYLE;
use crate::report::render::chart::svg::{self, Svg, cut};
use crate::report::render::html;
use crate::report::wording::terms::Terms;
use crate::team::AgentId;

/// How much wider the heading is than ordinary text.
const TITLE_SCALE: f64 = 1.4;
/// Room for the last label of the time axis.
pub(super) const OVERHANG: f64 = 14.0;
/// With more agents than this, the lanes are drawn at half the height.
const MOST_TALL_LANES: usize = 24;
/// The distance between two tall lanes, and between two short ones.
const TALL_PITCH: f64 = 24.0;
const SHORT_PITCH: f64 = 12.0;
/// Space between the names of the agents and their lanes.
const NAME_GAP: f64 = 10.0;
/// Room for the time axis below the lanes.
pub(super) const AXIS_HEIGHT: f64 = 46.0;

/// The size of a timeline.
pub(super) struct Format {
    /// Width of the lanes, beside the names.
    pub(super) lanes_width: f64,
    pub(super) margin: f64,
    /// The maximum number of columns in an agent's name.
    name_columns: usize,
    /// False for a narrow timeline, because the page around it already has the same heading.
    has_heading: bool,
    pub(super) palette: Palette,
}

pub(super) const WIDE: Format =
    Format { lanes_width: 820.0, margin: 16.0, name_columns: 22, has_heading: true, palette: Palette { name: "w" } };
/// Fits a phone without being scaled down.
pub(super) const NARROW: Format =
    Format { lanes_width: 275.0, margin: 2.0, name_columns: 9, has_heading: false, palette: Palette { name: "n" } };

/// Returns an SVG of the run, under a title such as `paper-p09, self_claim`.
pub fn to_svg(title: &str, facts: &Facts, log: &Log) -> String {
    draw(Heading::Subject(title), &DrawnRun::new(facts, log), Terms::default(), &WIDE)
}

/// The text above a timeline.
#[derive(Clone, Copy)]
pub(crate) enum Heading<'a> {
    /// The name of the job. The size of the team and the ending of the run follow it.
    Subject(&'a str),
    /// The whole heading.
    Custom(&'a str),
}

/// The timeline of a run in both widths.
pub(crate) struct Timeline {
    wide: String,
    narrow: String,
}

impl Timeline {
    /// Draws a run. For a workflow, the heading counts roles, requests or slots instead of agents.
    pub(crate) fn new(heading: Heading<'_>, facts: &Facts, log: &Log, terms: Terms) -> Timeline {
        let run = DrawnRun::new(facts, log);
        Timeline { wide: draw(heading, &run, terms, &WIDE), narrow: draw(heading, &run, terms, &NARROW) }
    }

    pub(crate) fn to_svg(&self) -> String {
        self.wide.clone()
    }

    /// Returns HTML that shows the wide or the narrow picture, whichever fits the screen.
    pub(crate) fn to_html(&self) -> String {
        html::by_width(&self.wide, &self.narrow)
    }
}

/// Describes the end of a run, such as `done in 14.0 s`.
pub(super) fn ending(run: &DrawnRun<'_>) -> String {
    let has_failed_request = run.log.workflow_lanes().is_some_and(|lanes| lanes.has_failed_request);
    let how = match run.log.entries.last() {
        Some(Entry::End(Ending::Stalled, _)) if has_failed_request => "failed after",
        Some(Entry::End(Ending::Stalled, _)) => "stalled after",
        Some(Entry::End(Ending::OutOfTime, _)) => "stopped at a limit after",
        _ => "done in",
    };
    format!("{how} {}", run.lanes.end)
}

fn draw(heading: Heading<'_>, run: &DrawnRun<'_>, terms: Terms, format: &Format) -> String {
    let names: Vec<String> = run.facts.agents.iter().map(|agent| cut(&agent.name, format.name_columns)).collect();
    let widest_name = names.iter().map(|name| svg::width(name)).fold(0.0, f64::max);
    let left = format.margin + NAME_GAP + widest_name;
    let width = left + format.lanes_width + format.margin + OVERHANG;

    let path = outlined_path(run);
    let legend = Legend::new(meanings(run, path.is_some()), format.margin, width - format.margin);
    let legend_top = if format.has_heading { 43.0 } else { 6.0 };
    let range = AxisRange { low: 0.0, high: run.lanes.end.as_secs().max(1e-6), is_log: false };
    let area = LaneArea {
        x: AxisScale { range, from: left, to: left + format.lanes_width },
        top: legend_top + legend.height() + 15.0,
        pitch: if names.len() <= MOST_TALL_LANES { TALL_PITCH } else { SHORT_PITCH },
        palette: format.palette,
    };
    let bottom = area.top + names.len() as f64 * area.pitch;

    let (count, member) = match run.log.workflow_lanes() {
        Some(lanes) if lanes.subject == LaneSubject::Request => (lanes.subjects, "request"),
        Some(lanes) => (lanes.subjects, "role"),
        None => (names.len(), terms.words().unit),
    };
    let heading = match heading {
        Heading::Subject(title) => format!("{title}, {}: {}", plural(count, member), ending(run)),
        Heading::Custom(text) => text.to_owned(),
    };
    let heading_width = if format.has_heading { svg::width(&heading) * TITLE_SCALE } else { 0.0 };
    let width = width.max(heading_width + 2.0 * format.margin);
    let description = format!("One row for each {member} and one bar for each step, coloured by the use of the time");
    let mut svg = Svg::new(width, bottom + AXIS_HEIGHT, &heading, &description, Some(STYLE));
    if format.has_heading {
        svg.text("title", format.margin, 28.0, &heading);
    }

    legend.draw(&mut svg, format.palette, legend_top);
    area.axis(&mut svg, bottom);
    area.draw(&mut svg, run, &names);
    draw_barriers(&mut svg, run.log, &area, bottom);
    if let Some(steps) = &path {
        draw_critical_path(&mut svg, &area, steps.iter().map(|step| (step.agent, step.start, step.end)));
    }
    draw_marks(&mut svg, run, &area, &legend);
    if legend.has(Meaning::Crash) || legend.has(Meaning::ProviderOutage) {
        timeline_faults::draw(&mut svg, run, &area, bottom);
    }
    svg.finish()
}

/// Returns the critical path, if the run has one that is worth drawing.
fn outlined_path<'a>(run: &DrawnRun<'a>) -> Option<Vec<&'a Step>> {
    // Every step of a single agent would be on the critical path, and a load ends whenever its last request arrives.
    let has_load = run.log.workflow_lanes().is_some_and(|lanes| lanes.subject == LaneSubject::Request);
    if run.log.agents() <= 1 || has_load || run.lanes.steps.len() > MAX_TITLES {
        return None;
    }
    critical_path::find(run.facts, run.log)
}

/// Returns the meanings of the fills and marks that occur.
fn meanings(run: &DrawnRun<'_>, has_critical_path: bool) -> Vec<Meaning> {
    let log = run.log;
    let mut meanings = Meaning::fills(&[run]);
    if log.entries.iter().any(|entry| matches!(entry, Entry::Round(_))) {
        meanings.push(Meaning::Barrier);
    }
    if has_critical_path {
        meanings.push(Meaning::CriticalPath);
    }
    if !timeline_faults::crashes(run).is_empty() {
        meanings.push(Meaning::Crash);
    }
    if !timeline_faults::provider_outages(log).is_empty() {
        meanings.push(Meaning::ProviderOutage);
    }
    if timeline_marks::has_incidents(log) {
        meanings.push(Meaning::Incident(timeline_marks::incident_name(log)));
    }
    if log.outages().iter().any(|outage| outage.from < run.lanes.end) {
        meanings.push(Meaning::Outage);
    }
    if timeline_marks::waits(log).next().is_some() {
        meanings.push(Meaning::WaitsFor);
    }

    // The pair holds the number of messages, and whether they are few enough to draw.
    match timeline_marks::messages_of(log) {
        (0, _) => {}
        (_, true) => meanings.push(Meaning::Message),
        (count, false) => meanings.push(Meaning::TooManyMessages(count)),
    }
    meanings
}

fn draw_barriers(svg: &mut Svg, log: &Log, area: &LaneArea, bottom: f64) {
    let mut lines = String::new();
    for entry in &log.entries {
        if let Entry::Round(round) = entry {
            let _ = write!(lines, "M{:.1} {:.0}V{bottom:.0}", area.x(round.end), area.top - 4.0);
        }
    }

    if !lines.is_empty() {
        svg.path("barrier", &lines);
    }
}

/// Draws messages, incidents, partitions and deadlocks, if the legend has entries for them.
fn draw_marks(svg: &mut Svg, run: &DrawnRun<'_>, area: &LaneArea, legend: &Legend) {
    let DrawnRun { facts, log, .. } = *run;
    let rows = Rows { x: &|at| area.x(at), top: area.top, pitch: area.pitch, agents: facts.agents.len() };

    if timeline_marks::has_incidents(log) || legend.has(Meaning::Message) {
        svg.push(timeline_marks::STYLE);
        timeline_marks::messages(svg, facts, log, &rows);
        timeline_marks::incidents(svg, facts, log, &rows);
    }
    if legend.has(Meaning::Outage) || legend.has(Meaning::WaitsFor) {
        svg.push(timeline_marks::BLOCKAGE_STYLE);
        timeline_marks::outages(svg, facts, log, &rows, run.lanes.end);
        timeline_marks::wait_cycles(svg, log, &rows);
    }
}

/// Outlines the steps of the critical path and joins them. Each has a lane, a start and an end.
pub(super) fn draw_critical_path(svg: &mut Svg, area: &LaneArea, steps: impl Iterator<Item = (AgentId, Time, Time)>) {
    let mut outline = String::new();
    for (lane, start, end) in steps {
        let (y, height) = area.lane(lane);
        let from = area.x(start);
        let to = area.x(end);
        let middle = y + height / 2.0;

        if !outline.is_empty() {
            let _ = write!(outline, "L{from:.1} {middle:.0}");
        }
        let _ = write!(outline, "{}M{to:.1} {middle:.0}", bar(from, to, y, height));
    }
    svg.path("critical", &outline);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::{Service, TimeSplit, Wait, WaitCause, fixture};

    #[test]
    fn timeline_is_well_formed_and_small() {
        let facts = fixture::facts();
        let log = fixture::log();

        let svg = to_svg("a < b & \"c\"", &facts, &log);

        assert!(svg.contains(">a &lt; b &amp; &quot;c&quot;, 2 agents: stalled after 20.0 s</text>"));
        assert!(svg.contains(">bo &amp; &lt;co&gt;</text>"));
        assert!(svg.contains("<title>parse: 0 s to 12.4 s (wasted: duplicated)</title>"));
        assert!(svg.contains("<title>読む &quot;docs&quot;: 12.4 s to 15.0 s (wasted: interrupted)</title>"));
        assert!(svg.contains("<title>lint: 12.4 s to 15.4 s (wasted: errors)</title>"));
        assert!(svg.contains("<title>waiting: queue: 15.4 s to 16.0 s</title>"));
        // Two useful steps, a queue, an idle call, and three waits at the barrier.
        for (class, bars) in [("p0", 2), ("p6", 1), ("p2", 1), ("p7", 3)] {
            assert_eq!(svg.matches(&format!("<path class=\"{class} step\"")).count(), bars, "{class}");
        }
        assert_eq!(svg.matches("<pattern ").count(), 3);
        assert!(!svg.contains("cause not recorded"), "all of the time has its cause");
        assert_eq!(svg.matches("V146").count(), 3, "barriers");
        crate::report::tests::assert_well_formed(&svg);
        assert!(svg.len() - STYLE.len() < 6_500, "{}", svg.len());
        assert_eq!(svg, to_svg("a < b & \"c\"", &facts, &log));
    }

    #[test]
    fn a_blocking_service_is_drawn_inside_its_step_and_any_other_as_a_thin_bar() {
        let facts = Facts { resources: vec!["tests".to_owned()], ..fixture::facts() };
        let us = Time::from_us;
        let ann = AgentId::new(0);
        let bo = AgentId::new(1);
        let mut log = fixture::log();
        let first = log.steps().next().copied().expect("a step");
        let spent = TimeSplit { work: us(50), ..TimeSplit::default() };
        let step = Step { task: None, start: us(0), end: us(100), waited: us(20), service: us(30), spent, ..first };
        log.entries = vec![
            Entry::Wait(Wait { agent: ann, cause: WaitCause::Queue(0), start: us(40), end: us(60) }),
            Entry::Service(Service { agent: ann, resource: 0, start: us(60), end: us(90), is_held: true }),
            Entry::Service(Service { agent: bo, resource: 0, start: us(10), end: us(70), is_held: false }),
            Entry::Step(step),
            Entry::End(Ending::Completed, us(100)),
        ];

        let svg = to_svg("t", &facts, &log);

        for title in [
            "work: 0 s to 40 µs",
            "waiting: queue tests: 40 µs to 60 µs",
            "service tests: 60 µs to 90 µs",
            "work: 90 µs to 100 µs",
        ] {
            assert!(svg.contains(&format!("<title>{title}</title>")), "{title}: {svg}");
        }
        let beside = svg.lines().find(|line| line.contains("service tests: 10 µs to 70 µs")).expect("a bar");
        assert!(beside.contains("v4h"), "a thin bar at the bottom of a row of 18: {beside}");
        // Agent 2 does nothing for which a cause is known.
        assert!(svg.contains("cause not recorded"));
        crate::report::tests::assert_well_formed(&svg);
    }
}
