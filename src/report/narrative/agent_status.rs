//! Each agent's own state as text: what its protocol shows, its timers and its locks.

use std::fmt::Write as _;

use crate::engine::Time;
use crate::record::{AgentStatus, Facts};
use crate::report::render::table::{Cell, Column, TERMINAL_WIDTH, Table};
use crate::team::AgentId;

/// Describes a status in parts such as `term: 3`. Timers have a time left if the run has a clock.
pub(in crate::report) fn parts(facts: &Facts, status: &AgentStatus, now: Option<Time>) -> Vec<String> {
    let mut parts: Vec<String> = status.protocol.iter().map(|(name, value)| format!("{name}: {value}")).collect();
    for (label, at) in status.timers.iter().filter(|_| !status.is_crashed) {
        let mut part = format!("timer: {label}");
        if let Some(now) = now {
            let _ = write!(part, " in {}", (*at).max(now) - now);
        }
        parts.push(part);
    }
    parts.extend(status.holds.iter().map(|&lock| format!("holds {}", facts.artifact(lock))));
    let awaits = |(lock, holder)| format!("waits for {}, held by {}", facts.artifact(lock), facts.agent(holder));
    parts.extend(status.awaits.map(awaits));
    if status.is_crashed && !parts.is_empty() {
        parts.insert(0, "crashed".to_owned());
    }
    parts
}

/// Returns a table of the agents that have anything to show, followed by a blank line, or else nothing.
pub(in crate::report) fn to_text(facts: &Facts, statuses: &[AgentStatus], now: Option<Time>) -> String {
    let mut table = Table::new(vec![Column::text("agent", "agent"), Column::text("state", "own state")]);
    for (agent, status) in AgentId::all(statuses.len()).zip(statuses) {
        let parts = parts(facts, status, now);
        if !parts.is_empty() {
            table.push(vec![Cell::text(facts.agent(agent)), Cell::text(parts.join("; "))]);
        }
    }
    if table.rows().is_empty() { String::new() } else { table.wrapped(TERMINAL_WIDTH).to_text(false) + "\n" }
}
