//! Chooses what the terminal's timeline shows: which agents get a lane, and how the legend names each use of time.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::engine::{ROUNDING_ERROR, Time};
use crate::problem::one_line;
use crate::record::{ConflictEffect, Entry, Facts, Log, RunSpan, SpanClass, WaitCause};
use crate::report::diagrams::lanes::DrawnRun;
use crate::report::diagrams::natural_order::natural_order;
use crate::report::render::lane_chart::{ChartLane, LaneChart, LaneShare, LaneSymbol};
use crate::report::render::number;
use crate::report::wording::ledger::counted;
use crate::report::wording::time_uses::awaited_slot;
use crate::workload::TaskId;

/// A larger team is represented by `SAMPLED_LANES` of its agents.
const MAX_LANES: usize = 16;
const SAMPLED_LANES: usize = 12;
/// A cause with a smaller share would round to 0 %.
const MIN_SHARE: f64 = 0.005;

pub(in crate::report) const UNRECORDED_CAUSE: &str = "for a reason that is not recorded";

/// How the timeline shows a span of time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::report) struct SpanLabel<'a> {
    symbol: LaneSymbol,
    name: &'static str,
    /// The words after a share, such as "on conflicts". They may be empty.
    cause: &'static str,
    /// The shared resource whose name completes `cause`.
    resource: Option<&'a str>,
}

impl SpanLabel<'_> {
    pub(in crate::report) fn new(symbol: LaneSymbol, name: &'static str, cause: &'static str) -> Self {
        SpanLabel { symbol, name, cause, resource: None }
    }

    pub(in crate::report) fn waiting(cause: &'static str) -> Self {
        SpanLabel::new(LaneSymbol::Waiting, SpanClass::Waiting.name(), cause)
    }

    pub(in crate::report) fn wasted(cause: &'static str) -> Self {
        SpanLabel::new(LaneSymbol::Wasted, "wasted", cause)
    }

    fn full_cause(self) -> String {
        match self.resource {
            Some(resource) => format!("{} \"{resource}\"", self.cause),
            None => self.cause.to_owned(),
        }
    }
}

/// Collects the spans of all agents, and keeps those of the agents that get a lane.
pub(in crate::report) struct TextTimeline<'a> {
    agents: usize,
    /// The agents that get a lane, from top to bottom.
    shown: Vec<usize>,
    lanes: BTreeMap<usize, ChartLane>,
    totals: BTreeMap<SpanLabel<'a>, Time>,
}

impl<'a> TextTimeline<'a> {
    /// `lead` is the index of an agent that gets a lane however large the team is.
    pub(in crate::report) fn new(names: &[String], lead: Option<usize>) -> Self {
        let order = natural_order(names);
        let place_of_lead = order.iter().position(|&agent| Some(agent) == lead);
        let shown: Vec<usize> =
            shown_places(names.len(), place_of_lead).into_iter().map(|place| order[place]).collect();

        let mut lanes = BTreeMap::new();
        for &agent in &shown {
            lanes.insert(agent, ChartLane { name: names[agent].clone(), spans: Vec::new() });
        }
        TextTimeline { agents: names.len(), shown, lanes, totals: BTreeMap::new() }
    }

    pub(in crate::report) fn add(&mut self, agent: usize, start: Time, end: Time, label: SpanLabel<'a>) {
        self.add_drawn_as(agent, start, end, label, label.symbol);
    }

    /// Adds a span whose lane shows another symbol than the legend.
    pub(in crate::report) fn add_drawn_as(
        &mut self,
        agent: usize,
        start: Time,
        end: Time,
        label: SpanLabel<'a>,
        symbol: LaneSymbol,
    ) {
        if end <= start {
            return;
        }
        *self.totals.entry(label).or_default() += end - start;
        if let Some(lane) = self.lanes.get_mut(&agent) {
            lane.spans.push((start, end, symbol));
        }
    }

    /// Returns the chart, or `None` if no time has passed. `are_agents` is false for the roles or requests of a workflow.
    pub(in crate::report) fn finish(mut self, end: Time, are_agents: bool) -> Option<LaneChart> {
        if self.totals.is_empty() || end == Time::ZERO {
            return None;
        }

        let mut notes = Vec::new();
        if self.lanes.len() < self.agents {
            let all = counted(self.agents, if are_agents { "agent" } else { "lane" });
            notes.push(format!("{} of the {all} are shown. The percentages include the others.", self.lanes.len()));
        }
        let caption = match self.agents {
            1 => "Share of the time:",
            _ if are_agents => "Share of the agents' time:",
            _ => "Share of the time in all lanes:",
        };

        let shares = shares(self.totals);
        let lanes = self.shown.iter().filter_map(|agent| self.lanes.remove(agent)).collect();
        Some(LaneChart { lanes, length: end, end, notes, caption, shares })
    }
}

/// Returns all places in a small team, or an even sample in which the lead replaces its nearest neighbour.
fn shown_places(agents: usize, lead: Option<usize>) -> Vec<usize> {
    if agents <= MAX_LANES {
        return (0..agents).collect();
    }

    let mut shown: Vec<usize> = (0..SAMPLED_LANES).map(|lane| lane * (agents - 1) / (SAMPLED_LANES - 1)).collect();
    if let Some(lead) = lead
        && let Some(nearest) = shown.iter_mut().min_by_key(|agent| agent.abs_diff(lead))
    {
        *nearest = lead;
    }
    shown
}

/// Returns a row of the legend for each symbol, with the largest causes first.
fn shares(totals: BTreeMap<SpanLabel<'_>, Time>) -> Vec<LaneShare> {
    let whole: f64 = totals.values().map(|time| time.as_secs()).sum();
    let mut totals = Vec::from_iter(totals);
    totals.sort_by_key(|&(label, time)| (label.symbol, Reverse(time)));

    let mut rows = Vec::new();
    for parts in totals.chunk_by(|(one, _), (other, _)| one.symbol == other.symbol) {
        // The addend makes an exact half round up, so that 0.5 % is not shown as 0 %.
        let mut share = ROUNDING_ERROR;
        let mut causes = Vec::new();
        for (label, time) in parts {
            let part = time.as_secs() / whole;
            share += part;
            if part > MIN_SHARE && !label.cause.is_empty() {
                causes.push(format!("{} {}", number::percent(part), label.full_cause()));
            }
        }

        let (largest, time) = parts[0];
        // Every recording has tiny gaps between its steps.
        if largest.cause == UNRECORDED_CAUSE && share < MIN_SHARE {
            continue;
        }
        let is_rest_negligible = share - time.as_secs() / whole < MIN_SHARE;
        let has_one_cause = parts.len() == 1 || (causes.len() == 1 && is_rest_negligible);
        let causes = if has_one_cause { largest.full_cause() } else { causes.join(", ") };
        rows.push(LaneShare { symbol: largest.symbol, name: largest.name, share, causes });
    }
    rows
}

/// Returns the chart of a simulated or replayed run, with the same spans as its SVG timeline. `are_agents` is false
/// if the lanes are the roles or requests of a workflow.
pub(crate) fn chart(facts: &Facts, log: &Log, are_agents: bool) -> Option<LaneChart> {
    let run = DrawnRun::new(facts, log);
    let names: Vec<String> = facts.agents.iter().map(|agent| agent.name.clone()).collect();
    let is_inferred = infers_duplicates(log);

    let lead = facts.agents.iter().position(|agent| agent.is_lead);
    let mut timeline = TextTimeline::new(&names, lead);
    for (agent, lane) in run.lanes.lanes.iter().enumerate() {
        for span in lane {
            // A role or a request does not wait while it has nothing to do.
            if !are_agents && span.class == SpanClass::Waiting && span.cause.is_none() {
                continue;
            }
            timeline.add(agent, span.start, span.end, label(&run, span, is_inferred));
        }
    }

    let mut chart = timeline.finish(run.lanes.end, are_agents)?;
    if let Some(lead) = lead
        && names.len() > 1
        && !names[lead].to_ascii_lowercase().contains("lead")
    {
        chart.notes.push(format!("The lead is {}.", one_line(&names[lead])));
    }
    Some(chart)
}

/// Returns true for a recording that names no tasks, so that only the written files show who did the same work.
fn infers_duplicates(log: &Log) -> bool {
    log.entries.iter().any(|entry| matches!(entry, Entry::Task(event) if event.task == TaskId::MAX))
}

fn label<'a>(run: &DrawnRun<'a>, span: &RunSpan, is_inferred: bool) -> SpanLabel<'a> {
    let name = span.class.name();
    let resource = span.resource.and_then(|resource| run.facts.resource(resource));
    match span.class {
        SpanClass::Useful if run.lanes.is_lost_unnoticed(span) => {
            SpanLabel::new(LaneSymbol::Useful, name, "was later overwritten and not repeated")
        }
        SpanClass::Useful => SpanLabel::new(LaneSymbol::Useful, name, ""),
        SpanClass::Duplicated if is_inferred => SpanLabel::wasted("on duplicated work (inferred)"),
        SpanClass::Duplicated => SpanLabel::wasted("on duplicated work"),
        SpanClass::Overwritten if run.lanes.conflict(span) == Some(ConflictEffect::Overwritten) => {
            SpanLabel::wasted("on overwritten work")
        }
        SpanClass::Overwritten => SpanLabel::wasted("on conflicts"),
        SpanClass::Wrong => SpanLabel::wasted("on errors"),
        SpanClass::Interrupted => SpanLabel::wasted("on interrupted work"),
        SpanClass::Coordination => SpanLabel::new(LaneSymbol::Coordination, name, ""),
        SpanClass::Service => {
            let cause = if resource.is_some() { "at the shared resource" } else { "at a shared resource" };
            SpanLabel { resource, ..SpanLabel::new(LaneSymbol::Service, name, cause) }
        }
        SpanClass::Waiting => waiting_label(span, resource),
    }
}

fn waiting_label<'a>(span: &RunSpan, resource: Option<&'a str>) -> SpanLabel<'a> {
    let Some(cause) = span.cause else { return SpanLabel::waiting(UNRECORDED_CAUSE) };
    SpanLabel::waiting(match cause {
        WaitCause::Down => return SpanLabel::new(LaneSymbol::Absent, "offline", "after a crash"),
        WaitCause::Queue(_) if resource.is_some() && awaited_slot(cause).is_none() => {
            return SpanLabel { resource, ..SpanLabel::waiting("in the queue for") };
        }
        WaitCause::Queue(_) => awaited_slot(cause).unwrap_or("in a queue"),
        WaitCause::Dependencies => "for dependencies",
        WaitCause::Lead => "for the lead",
        WaitCause::Lock => "for a lock",
        WaitCause::Barrier => "for the slowest agent of a round",
        WaitCause::Messages => "for messages",
        WaitCause::Quota => "for the quota",
        WaitCause::Backoff => "for a rate limit or a retry",
        WaitCause::Nothing => "for lack of tasks",
    })
}
