//! What each agent was doing at each moment of its lifetime.

use std::collections::BTreeMap;

use crate::engine::Time;
use crate::trace::call_totals::API_ERROR;
use crate::trace::model::{Class, Names, Operation, Trace, TraceStep};

/// Operation name of a context compaction.
pub(super) const COMPACTION: &str = "x.compaction";

/// A use of an agent's time. Where steps overlap, the earlier variant wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum AgentActivity {
    /// A model call.
    Model,
    /// Compacting the context.
    Compaction,
    /// A model call that failed, returned nothing, or ended in a conflict.
    FailedCall,
    /// Waiting for a person.
    Person,
    /// Running a tool.
    Tool,
    /// Waiting for another agent.
    Agent,
    /// Anything else, including gaps in the log.
    Other,
}

impl TraceStep {
    /// Returns what the step's time was spent on.
    pub fn activity(&self, names: &Names) -> AgentActivity {
        let is_unanswered = self.class == Some(Class::Wait) && self.more().error.is_some();
        let has_failed = is_unanswered || self.rejection().is_some();
        match self.operation {
            Operation::Chat | Operation::Plan if has_failed => AgentActivity::FailedCall,
            Operation::Chat | Operation::Plan => AgentActivity::Model,
            Operation::ExecuteTool => AgentActivity::Tool,
            Operation::HumanWait => AgentActivity::Person,
            Operation::AgentWait => AgentActivity::Agent,
            Operation::Other(name) if names.get(name) == API_ERROR => AgentActivity::FailedCall,
            Operation::Other(name) if names.get(name) == COMPACTION => AgentActivity::Compaction,
            _ => AgentActivity::Other,
        }
    }
}

/// The lifetime of an agent, split by activity.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct AgentLifetime {
    /// Start of the agent's first step.
    pub start: Time,
    /// End of its last step.
    pub end: Time,
    /// Disjoint intervals that cover the lifetime, in order.
    pub spans: Vec<(Time, Time, AgentActivity)>,
}

impl AgentLifetime {
    /// Returns the time spent on an activity.
    pub fn total(&self, activity: AgentActivity) -> Time {
        let spans = self.spans.iter().filter(|&&(_, _, span_activity)| span_activity == activity);
        spans.fold(Time::ZERO, |sum, &(start, end, _)| sum + (end - start))
    }

    /// Resolves overlapping intervals by the priority of their activities.
    pub fn from_intervals(intervals: &[(Time, Time, AgentActivity)]) -> AgentLifetime {
        // An edge is a time, +1 for a start or -1 for an end, and the activity.
        let edges = intervals.iter().flat_map(|&(start, end, activity)| [(start, 1, activity), (end, -1, activity)]);
        let mut edges: Vec<(Time, i32, AgentActivity)> = edges.collect();
        edges.sort_unstable();

        let start = edges.first().map_or(Time::ZERO, |&(at, _, _)| at);
        let mut lifetime = AgentLifetime { start, end: start, spans: Vec::new() };
        let mut open_counts: BTreeMap<AgentActivity, i32> = BTreeMap::new();
        for (at, change, activity) in edges {
            if at > lifetime.end {
                // The map is sorted by priority, so the first activity that is in progress wins.
                let in_progress = open_counts.iter().find(|(_, count)| **count > 0);
                let current = in_progress.map_or(AgentActivity::Other, |(activity, _)| *activity);
                lifetime.extend_to(at, current);
            }
            *open_counts.entry(activity).or_default() += change;
        }
        lifetime
    }

    /// Extends the lifetime to `end` with an activity. If the last span has that activity, the span grows.
    fn extend_to(&mut self, end: Time, activity: AgentActivity) {
        match self.spans.last_mut() {
            Some((_, last_end, last_activity)) if *last_activity == activity => *last_end = end,
            _ => self.spans.push((self.end, end, activity)),
        }
        self.end = end;
    }
}

/// The period in which other agents work on behalf of a step.
struct Delegation {
    start: Time,
    end: Time,
}

/// Returns the delegation of each step that has one, by the id of the step.
fn find_delegations(trace: &Trace) -> BTreeMap<&str, Delegation> {
    let agent_of_step: BTreeMap<&str, usize> = trace.steps.iter().map(|step| (&*step.id, step.agent.index())).collect();

    let mut delegations = BTreeMap::new();
    for step in &trace.steps {
        let agent = step.agent.index();
        // A step without a parent of its own works for the step that spawned its agent.
        let parent = step.more().parent.as_deref().or_else(|| trace.header.agents.get(agent)?.spawned_by.as_deref());
        let Some(parent) = parent else { continue };
        if agent_of_step.get(parent) == Some(&agent) {
            continue;
        }

        let delegation = delegations.entry(parent).or_insert(Delegation { start: step.start, end: step.end });
        delegation.start = delegation.start.min(step.start);
        delegation.end = delegation.end.max(step.end);
    }
    delegations
}

/// Returns the end of the last step of each agent.
fn last_step_ends(trace: &Trace) -> Vec<Time> {
    let mut ends = vec![Time::ZERO; trace.header.agents.len()];
    for step in &trace.steps {
        if let Some(end) = ends.get_mut(step.agent.index()) {
            *end = step.end.max(*end);
        }
    }
    ends
}

/// Returns true if work that was requested at `asked` began just as other delegated work ended, which means that it
/// waited for a free worker. `releases` are the sorted end times of all delegated work.
fn follows_release(releases: &[Time], asked: Time, began: Time) -> bool {
    /// The longest time from the end of one worker to the start of the next.
    const HANDOVER: Time = Time::from_us(250_000);
    let earlier = &releases[..releases.partition_point(|end| *end <= began)];
    earlier.last().is_some_and(|&end| end > asked && began - end <= HANDOVER)
}

/// Splits the lifetime of each agent by activity. Parallel tools count once. A tool that started a subagent counts as
/// waiting while the subagent runs or waits for a free worker, and so does a gap in the parent's log.
pub fn time_split(trace: &Trace) -> Vec<AgentLifetime> {
    let last_ends = last_step_ends(trace);
    let delegations = find_delegations(trace);
    let mut releases: Vec<Time> = delegations.values().map(|delegation| delegation.end).collect();
    releases.sort_unstable();

    let mut intervals = vec![Vec::new(); last_ends.len()];
    for step in &trace.steps {
        let Some(agent_intervals) = intervals.get_mut(step.agent.index()) else { continue };
        let activity = step.activity(&trace.names);
        let Some(delegation) = delegations.get(&*step.id) else {
            agent_intervals.push((step.start, step.end, activity));
            continue;
        };

        let was_queued = follows_release(&releases, step.start, delegation.start);
        let clamp = |at: Time| at.max(step.start).min(last_ends[step.agent.index()]);
        let wait_start = clamp(if was_queued { step.start } else { delegation.start });
        let wait_end = clamp(delegation.end);

        // Split the step into the parts before, during and after the delegated work.
        agent_intervals.push((step.start, wait_start.min(step.end), activity));
        agent_intervals.push((wait_start, wait_end, AgentActivity::Agent));
        agent_intervals.push((wait_end.min(step.end), step.end, activity));
    }
    intervals.iter().map(|intervals| AgentLifetime::from_intervals(intervals)).collect()
}
