//! Measures the time in which the agents of a log worked. Three kinds of time are left out:
//!
//! - Waits for a person. Logs mark the wait for a prompt, but not the wait for a permission, which looks like a slow
//!   tool.
//! - Breaks, in which a step took far too long, for example because a request hung or the laptop was closed.
//! - Waits for another agent, or for a worker (a thread or connection) that another agent holds.

use crate::engine::Time;
use crate::prediction::calibration::tool_loop::shared_workers::{Pause, WorkerUse};
use crate::scaling::outliers::BreakRule;
use crate::trace::{AgentActivity, AgentLifetime, Operation, Trace, TraceStep, time_split};

/// An edit is assumed to have waited for a permission if it took this many times as long as the log's fastest edit.
const SLOW_EDIT_FACTOR: f64 = 3.0;
/// The resulting limit on the time of an edit is kept between these bounds, in seconds.
const MIN_EDIT_LIMIT_S: f64 = 5.0;
const MAX_EDIT_LIMIT_S: f64 = 60.0;
/// A gap of more seconds than this between an agent's steps is taken to mean that the session was left and resumed.
const LONGEST_GAP_S: f64 = 300.0;
/// For each kind of step, the seconds above which it may include a break, such as a hung request or a closed laptop.
const BREAK_FLOORS: [(AgentActivity, f64); 4] = [
    (AgentActivity::FailedCall, 300.0),
    (AgentActivity::Model, 900.0),
    (AgentActivity::Compaction, 900.0),
    (AgentActivity::Tool, 3600.0),
];
/// The longest time from the end of one agent's work to the start of the agent that waited for it.
const HANDOVER: Time = Time::from_us(50_000);
/// Replaces [`HANDOVER`] for a subagent, which must be set up before its first step.
const SUBAGENT_HANDOVER: Time = Time::from_us(250_000);
/// A span up to this length is overhead of the harness, and never a wait for a worker.
const SHORTEST_WAIT: Time = Time::from_us(250_000);
/// Parts of the names of tools that edit files.
const EDIT_TOOLS: [&str; 4] = ["edit", "write_file", "patch", "replace"];

/// The start and the end of a time interval, and what the agent did in it.
type Span = (Time, Time, AgentActivity);

/// Seconds by activity, summed over the agents. The time that one agent waits for another is not counted.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ActiveTime {
    /// Model calls, including failed ones.
    pub(super) model: f64,
    /// Tools, and the harness between steps.
    pub(super) tools: f64,
    pub(super) compaction: f64,
    /// Number of compactions whose time is known.
    pub(super) timed_compactions: u32,
    /// Waits for a person that the log shows.
    pub(super) recorded_waits: f64,
    /// Waits for a person that are inferred from overlong tool calls and from long gaps between steps.
    pub(super) assumed_waits: f64,
    /// The time that steps with a break took beyond the typical time.
    pub(super) breaks: f64,
}

/// Detects the breaks in one log. It holds a rule for each kind of step in `BREAK_FLOORS`.
pub(super) struct Breaks {
    rules: [(AgentActivity, BreakRule); 4],
}

impl Breaks {
    pub(super) fn new(trace: &Trace) -> Breaks {
        let rules = BREAK_FLOORS.map(|(activity, floor)| {
            // Several requests may hang in a row, so failed calls are compared with those that succeeded.
            let peers = if activity == AgentActivity::FailedCall { AgentActivity::Model } else { activity };
            let steps = trace.steps.iter().filter(|step| step.end > step.start && step.activity(&trace.names) == peers);
            (activity, BreakRule::new(floor, steps.map(|step| (step.end - step.start).as_secs())))
        });
        Breaks { rules }
    }

    /// Returns the part of a step that is a break: all but the typical time, if the step is too long.
    pub(super) fn within(&self, trace: &Trace, step: &TraceStep) -> Option<Span> {
        let kind = step.activity(&trace.names);
        let (_, rule) = self.rules.iter().find(|(activity, _)| *activity == kind)?;
        let is_too_long = (step.end - step.start).as_secs() > rule.limit;
        is_too_long.then(|| (step.start, step.end - Time::from_secs(rule.typical), kind))
    }
}

/// What is needed to classify the spans of one agent.
struct AgentContext<'a> {
    index: usize,
    /// The agent's breaks and its assumed waits for a permission, without overlaps.
    idle_spans: Vec<Span>,
    /// The steps without a duration that mark the end of a compaction, for all agents.
    compaction_marks: &'a [&'a TraceStep],
    /// The times at which any agent may have freed a worker, ascending, each with the index of that agent.
    releases: &'a [(Time, usize)],
}

impl AgentContext<'_> {
    /// Returns the seconds between `start` and `end` that are covered by idle spans of one kind.
    fn idle_seconds(&self, kind: AgentActivity, start: Time, end: Time) -> f64 {
        let overlapping =
            self.idle_spans.iter().filter(|&&(from, to, activity)| activity == kind && from < end && start < to);
        overlapping.map(|&(from, to, _)| to.min(end) - from.max(start)).sum::<Time>().as_secs()
    }

    /// Returns true if a compaction of this agent ended between `start` and `end`.
    fn has_compaction_mark(&self, start: Time, end: Time) -> bool {
        self.compaction_marks.iter().any(|mark| mark.agent.index() == self.index && start < mark.end && mark.end <= end)
    }
}

impl ActiveTime {
    /// Splits the time of a log. Also records in `workers` when a worker was released, and the pauses that may have
    /// been waits for a worker of another log.
    pub(super) fn measure(trace: &Trace, breaks: &Breaks, workers: &mut WorkerUse) -> ActiveTime {
        // Older logs mark only the end of a compaction, which took the gap before it.
        let instants = trace.steps.iter().filter(|step| step.start == step.end);
        let compaction_marks: Vec<&TraceStep> =
            instants.filter(|step| step.activity(&trace.names) == AgentActivity::Compaction).collect();

        let idle_spans_by_agent = find_idle_spans(trace, breaks);

        let agents = time_split(trace);
        let releases = releases(&agents);
        workers.releases.extend(releases.iter().map(|(at, _)| *at));

        let mut time = ActiveTime::default();
        for (index, (agent, overlapping_spans)) in agents.iter().zip(idle_spans_by_agent).enumerate() {
            // A break may overlap a wait for a permission. `from_intervals` gives each moment to one activity.
            let idle_spans = AgentLifetime::from_intervals(&overlapping_spans).spans;
            let context = AgentContext { index, idle_spans, compaction_marks: &compaction_marks, releases: &releases };
            for (position, &span) in agent.spans.iter().enumerate() {
                let next_activity = agent.spans.get(position + 1).map(|&(_, _, activity)| activity);
                time.add_span(&context, span, next_activity, workers);
            }
        }
        time
    }

    /// Adds the seconds of one span to the fields that they belong to.
    fn add_span(
        &mut self,
        agent: &AgentContext<'_>,
        span: Span,
        next_activity: Option<AgentActivity>,
        workers: &mut WorkerUse,
    ) {
        let (start, end, activity) = span;
        let can_have_breaks = BREAK_FLOORS.iter().any(|(kind, _)| *kind == activity);
        let break_seconds = if can_have_breaks { agent.idle_seconds(activity, start, end) } else { 0.0 };
        self.breaks += break_seconds;
        let seconds = (end - start).as_secs() - break_seconds;

        let is_gap = activity == AgentActivity::Other;
        let is_compaction = is_gap && seconds <= LONGEST_GAP_S && agent.has_compaction_mark(start, end);
        let counts_as = if is_compaction { AgentActivity::Compaction } else { activity };
        match counts_as {
            AgentActivity::Model | AgentActivity::FailedCall => self.model += seconds,
            AgentActivity::Compaction => {
                self.compaction += seconds;
                if seconds > 0.0 {
                    self.timed_compactions += 1;
                }
            }
            AgentActivity::Person => self.recorded_waits += seconds,
            // A wait for another agent or for a worker counts towards nothing.
            AgentActivity::Agent => {}
            AgentActivity::Other if waits_for_worker(agent.releases, agent.index, start, end) => {}
            AgentActivity::Other if seconds > LONGEST_GAP_S => self.assumed_waits += seconds,
            // Tools, and short gaps of any other kind.
            _ => {
                let permission_seconds = agent.idle_seconds(AgentActivity::Person, start, end);
                let tool_seconds = seconds - permission_seconds;
                self.assumed_waits += permission_seconds;
                self.tools += tool_seconds;
                // Other logs may later show that this span was a wait for one of their workers.
                if let Some(handover) = longest_handover(span, next_activity) {
                    workers.pauses.push(Pause { end, seconds: tool_seconds, handover });
                }
            }
        }
    }

    pub(super) fn total(&self) -> f64 {
        self.model + self.tools + self.compaction
    }
}

/// Returns, for each agent, its assumed waits for a permission and its breaks. These spans may overlap.
fn find_idle_spans(trace: &Trace, breaks: &Breaks) -> Vec<Vec<Span>> {
    let mut spans_by_agent = permission_waits(trace);
    for step in &trace.steps {
        if let Some(spans) = spans_by_agent.get_mut(step.agent.index())
            && let Some(break_span) = breaks.within(trace, step)
        {
            spans.push(break_span);
        }
    }
    spans_by_agent
}

/// Returns how soon after a worker's release a span must end to count as a wait for that worker. Returns `None` if the
/// span cannot be such a wait. Only two kinds can: a span before a subagent starts, and a gap before further work.
fn longest_handover((start, end, activity): Span, next_activity: Option<AgentActivity>) -> Option<Time> {
    if end - start <= SHORTEST_WAIT {
        return None;
    }
    match next_activity {
        Some(AgentActivity::Agent) => Some(SUBAGENT_HANDOVER),
        Some(_) if activity == AgentActivity::Other => Some(HANDOVER),
        _ => None,
    }
}

/// Returns the times at which a worker may become free: the ends of all model calls and of all agents, sorted, each
/// with its agent's index.
fn releases(agents: &[AgentLifetime]) -> Vec<(Time, usize)> {
    let mut ends = Vec::new();
    for (index, agent) in agents.iter().enumerate() {
        let calls = agent.spans.iter().filter(|(_, _, activity)| *activity == AgentActivity::Model);
        ends.extend(calls.map(|&(_, end, _)| (end, index)));
        ends.push((agent.end, index));
    }
    ends.sort_unstable();
    ends
}

/// Returns true if a gap in an agent's log ends when another agent gives up a worker or a connection.
fn waits_for_worker(releases: &[(Time, usize)], agent: usize, start: Time, end: Time) -> bool {
    if end - start <= SHORTEST_WAIT {
        return false;
    }
    let releases_until_end = &releases[..releases.partition_point(|(at, _)| *at <= end)];
    let latest_first = releases_until_end.iter().rev();
    let mut just_before_end = latest_first.take_while(|(at, _)| end - *at <= HANDOVER);
    just_before_end.any(|(_, releasing_agent)| *releasing_agent != agent)
}

/// Returns true if the name of a step's tool suggests that it edits files.
fn is_edit(trace: &Trace, step: &TraceStep) -> bool {
    let name = step.more().tool.map_or_default(|tool| trace.name(tool).to_ascii_lowercase());
    // "dispatch" contains "patch", but is not an edit.
    let has_edit_word = EDIT_TOOLS.iter().any(|part| name.contains(part)) && !name.contains("dispatch");
    name == "write" || name.ends_with("_to_file") || has_edit_word
}

/// Returns, for each agent, the assumed waits for a permission. If a tool call takes longer than its limit, the excess
/// counts as a wait at the start of the call.
fn permission_waits(trace: &Trace) -> Vec<Vec<Span>> {
    let tools = || trace.steps.iter().filter(|step| step.operation == Operation::ExecuteTool);

    let seconds = |step: &TraceStep| (step.end - step.start).as_secs();
    let fastest_edit = tools().filter(|step| is_edit(trace, step)).map(seconds).fold(f64::INFINITY, f64::min);
    let edit_limit = (SLOW_EDIT_FACTOR * fastest_edit).clamp(MIN_EDIT_LIMIT_S, MAX_EDIT_LIMIT_S);
    let tool_limit = trace.header.source_format().tool_timeout_s.unwrap_or(f64::INFINITY);

    let mut waits = vec![Vec::new(); trace.header.agents.len()];
    for step in tools() {
        let limit = if is_edit(trace, step) { edit_limit } else { tool_limit };
        let excess = seconds(step) - limit;
        if excess > 0.0
            && let Some(agent_waits) = waits.get_mut(step.agent.index())
        {
            agent_waits.push((step.start, step.start + Time::from_secs(excess), AgentActivity::Person));
        }
    }
    waits
}
