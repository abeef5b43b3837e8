//! Marks the crashes of agents and the outages of the provider on a timeline.

use crate::engine::Time;
use crate::record::{Entry, IncidentKind, Log, WaitCause};
use crate::report::diagrams::lanes::{DrawnRun, LaneArea};
use crate::report::render::chart::svg::Svg;
use crate::team::AgentId;

const STYLE: &str = "\n<style>.crash,.crash-halo,.provider-down{fill:none;stroke:#b3261e;stroke-width:2.5}\
.crash-halo{stroke:#fff;stroke-width:5.5;stroke-linecap:square}\
@media screen and (prefers-color-scheme:dark){.provider-down{stroke:#ff6b5e}}</style>\n";

/// Returns each moment at which an agent goes offline.
pub(super) fn crashes(run: &DrawnRun<'_>) -> Vec<(AgentId, Time)> {
    let mut crashes = Vec::new();
    for (agent, lane) in run.lanes.lanes.iter().enumerate() {
        for spans in lane.chunk_by(|one, next| one.cause == next.cause) {
            if spans[0].cause == Some(WaitCause::Down) {
                crashes.push((AgentId::at(agent), spans[0].start));
            }
        }
    }
    crashes
}

/// Returns the time of the first failed call in each outage. The log does not say when an outage ends.
pub(super) fn provider_outages(log: &Log) -> Vec<Time> {
    let mut starts = Vec::new();
    for entry in &log.entries {
        if let Entry::Incident(incident) = entry
            && incident.kind == IncidentKind::Outage
        {
            starts.push(incident.at);
        }
    }
    starts
}

/// Draws a cross for each crash, and a line across all lanes for each outage.
pub(super) fn draw(svg: &mut Svg, run: &DrawnRun<'_>, area: &LaneArea, bottom: f64) {
    svg.push(STYLE);
    for start in provider_outages(run.log) {
        draw_outage(svg, area.x(start), area.top - 10.0, bottom);
    }
    for (agent, at) in crashes(run) {
        let (top, height) = area.lane(agent);
        draw_crash(svg, area.x(at), top + height / 2.0);
    }
}

pub(super) fn draw_outage(svg: &mut Svg, x: f64, top: f64, bottom: f64) {
    svg.path("provider-down", &format!("M{x:.1} {top:.0}V{bottom:.0}"));
}

/// Draws a cross that is centred on `x` and `y`.
pub(super) fn draw_crash(svg: &mut Svg, x: f64, y: f64) {
    let cross = format!("M{x:.1} {y:.0}m-5 -5l10 10m0 -10l-10 10");
    svg.path("crash-halo", &cross);
    svg.path("crash", &cross);
}
