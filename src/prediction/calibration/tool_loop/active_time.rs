//! The time in which the agents of a log worked, without waits for a person.
//!
//! Logs mark the wait for a prompt, but not the wait for a permission, which looks like a slow tool.

use crate::engine::Time;
use crate::trace::{AgentActivity, AgentLifetime, Operation, Trace, TraceStep, time_split};

/// An edit is assumed to have waited for a permission beyond this many seconds, or three times the log's fastest edit.
const LONGEST_EDIT_S: f64 = 5.0;
/// Claude Code stops commands after ten minutes by default, so a longer tool call includes a wait.
const CLAUDE_CODE_TIMEOUT_S: f64 = 600.0;
/// After a longer gap in a log, the session was resumed.
const LONGEST_GAP_S: f64 = 300.0;
/// Parts of the names of tools that edit files.
const EDIT_TOOLS: [&str; 4] = ["edit", "write_file", "patch", "replace"];

/// Seconds by use, summed over the agents. The time that one agent waits for another is in none of them.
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
    /// Waits for a person that the limits above imply.
    pub(super) assumed_waits: f64,
}

impl ActiveTime {
    pub(super) fn of(trace: &Trace) -> ActiveTime {
        let mut time = ActiveTime::default();
        // Older logs mark only the end of a compaction, which took the gap before it.
        let is_mark =
            |step: &&TraceStep| step.start == step.end && step.activity(&trace.names) == AgentActivity::Compaction;
        let marks: Vec<&TraceStep> = trace.steps.iter().filter(is_mark).collect();
        for (index, (agent, waits)) in time_split(trace).iter().zip(permission_waits(trace)).enumerate() {
            let waits: Vec<_> = waits.spans.into_iter().filter(|span| span.2 == AgentActivity::Person).collect();
            for &(start, end, activity) in &agent.spans {
                let seconds = (end - start).as_secs();
                let is_marked =
                    || marks.iter().any(|mark| mark.agent.index() == index && start < mark.end && mark.end <= end);
                let is_compaction = activity == AgentActivity::Other && seconds <= LONGEST_GAP_S && is_marked();
                match if is_compaction { AgentActivity::Compaction } else { activity } {
                    AgentActivity::Model | AgentActivity::FailedCall => time.model += seconds,
                    AgentActivity::Compaction => {
                        time.compaction += seconds;
                        time.timed_compactions += 1;
                    }
                    AgentActivity::Person => time.recorded_waits += seconds,
                    AgentActivity::Agent => {}
                    AgentActivity::Other if seconds > LONGEST_GAP_S => time.assumed_waits += seconds,
                    AgentActivity::Tool | AgentActivity::Other => {
                        let within = waits.iter().filter(|wait| wait.0 < end && start < wait.1);
                        let waited: Time = within.map(|wait| wait.1.min(end) - wait.0.max(start)).sum();
                        time.assumed_waits += waited.as_secs();
                        time.tools += seconds - waited.as_secs();
                    }
                }
            }
        }
        time
    }

    pub(super) fn total(&self) -> f64 {
        self.model + self.tools + self.compaction
    }
}

/// Returns, for each agent, the intervals by which its tools exceed their limits.
fn permission_waits(trace: &Trace) -> Vec<AgentLifetime> {
    let tools = || trace.steps.iter().filter(|step| step.operation == Operation::ExecuteTool);
    let is_edit = |step: &TraceStep| {
        let name = step.more().tool.map(|tool| trace.name(tool).to_ascii_lowercase()).unwrap_or_default();
        name == "write"
            || name.ends_with("_to_file")
            || EDIT_TOOLS.iter().any(|part| name.contains(part)) && !name.contains("dispatch")
    };
    let seconds = |step: &TraceStep| (step.end - step.start).as_secs();
    let fastest_edit = tools().filter(|step| is_edit(step)).map(seconds).fold(f64::INFINITY, f64::min);
    let edit_limit = (3.0 * fastest_edit).clamp(LONGEST_EDIT_S, 60.0);
    let tool_limit = if trace.header.source.format == "claude-code" { CLAUDE_CODE_TIMEOUT_S } else { f64::INFINITY };
    let mut waits = vec![Vec::new(); trace.header.agents.len()];
    for step in tools() {
        let excess = seconds(step) - if is_edit(step) { edit_limit } else { tool_limit };
        if let Some(own) = waits.get_mut(step.agent.index()).filter(|_| excess > 0.0) {
            own.push((step.start, step.start + Time::from_secs(excess), AgentActivity::Person));
        }
    }
    waits.iter().map(|waits| AgentLifetime::from_intervals(waits)).collect()
}
