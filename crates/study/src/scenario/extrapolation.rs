//! Warns if a scenario lies outside the range of the runs that its learned profile was calibrated with.
//!
//! That range is the profile's envelope: team sizes, task counts, parallel fractions and input tokens per call.

use std::sync::Arc;

use crate::problem::{listed, plural};
use crate::simulation::Scenario;
use crate::team::{Accuracy, Envelope};
use crate::workload::{Measure, TaskGraph};

/// A parallel fraction may lie this far outside the envelope without a warning.
const FRACTION_TOLERANCE: f64 = 0.05;
/// The input tokens of a call may exceed the envelope by this share without a warning.
const TOKEN_TOLERANCE: f64 = 0.05;

/// Returns a warning if these scenarios are outside the range of a learned profile, and `None` otherwise. The warning
/// includes the profile's known errors on teams. `context` is the greatest mean of input tokens per call, if known.
pub fn outside(scenarios: &[&Scenario], context: Option<f64>) -> Option<String> {
    let mut checked: Vec<&str> = Vec::new();
    for agent in scenarios.iter().flat_map(|scenario| &scenario.team) {
        let name = agent.profile.name.as_str();
        if checked.contains(&name) {
            continue;
        }
        checked.push(name);

        let Some(learned) = agent.profile.learned.as_deref() else { continue };
        let mut with_profile = scenarios.to_vec();
        with_profile.retain(|scenario| scenario.team.iter().any(|agent| agent.profile.name == name));
        let violations = list_violations(&with_profile, context, &learned.envelope);
        if !violations.is_empty() {
            let range = describe_envelope(&learned.envelope);
            let error = describe_known_errors(&with_profile, &learned.accuracy);
            return Some(format!(
                "{name} was calibrated with {range}, but is used here with {}; {error}",
                listed(&violations)
            ));
        }
    }
    None
}

/// Lists the properties of these scenarios that lie outside of an envelope, such as "up to 16 agents" and "200 tasks".
fn list_violations(scenarios: &[&Scenario], context: Option<f64>, envelope: &Envelope) -> Vec<String> {
    let mut violations = Vec::new();
    if let Some(team_size) = team_size_violation(scenarios, envelope) {
        violations.push(team_size);
    }

    let mut graphs: Vec<&Arc<TaskGraph>> = scenarios.iter().map(|scenario| &scenario.graph).collect();
    graphs.dedup_by(|a, b| Arc::ptr_eq(a, b));
    if let Some(count) = task_count_outside(&graphs, envelope) {
        violations.push(plural(count, "task"));
    }

    let (least, most) = envelope.parallel_fraction;
    let mut fractions = graphs.iter().map(|graph| Measure::by_size(graph).parallel_fraction_by_count());
    if let Some(p) = fractions.find(|p| *p > most + FRACTION_TOLERANCE || *p < least - FRACTION_TOLERANCE) {
        violations.push(format!("a parallel fraction of {p:.2}"));
    }

    if let Some(tokens) = context
        && let Some((_, most_tokens)) = envelope.context
        && tokens > most_tokens * (1.0 + TOKEN_TOLERANCE)
    {
        violations.push(format!("{tokens:.0} input tokens a call"));
    }
    violations
}

/// Describes the largest team if it is too large for the envelope, or else the smallest team if it is too small.
fn team_size_violation(scenarios: &[&Scenario], envelope: &Envelope) -> Option<String> {
    let (min_agents, max_agents) = envelope.agents;
    let sizes = scenarios.iter().map(|scenario| scenario.team.len() as u32);
    let smallest = sizes.clone().min()?;
    let largest = sizes.max()?;

    if largest > max_agents {
        let up_to = if smallest < largest { "up to " } else { "" };
        Some(format!("{up_to}{largest} agents"))
    } else if smallest < min_agents {
        Some(plural(smallest, "agent"))
    } else {
        None
    }
}

/// Returns the largest task count if it is above the envelope, or else the smallest count if it is below.
fn task_count_outside(graphs: &[&Arc<TaskGraph>], envelope: &Envelope) -> Option<u32> {
    let (min_tasks, max_tasks) = envelope.tasks;
    let counts = graphs.iter().map(|graph| graph.len() as u32);
    let smallest = counts.clone().min()?;
    let largest = counts.max()?;

    if largest > max_tasks {
        Some(largest)
    } else if smallest < min_tasks {
        Some(smallest)
    } else {
        None
    }
}

/// Describes the range of the calibration runs, such as "teams of 1 to 5 on 20 tasks with p = 0.2 to 0.9".
fn describe_envelope(envelope: &Envelope) -> String {
    let team = match envelope.agents {
        (1, 1) => plural(1, "agent"),
        sizes => format!("teams of {}", count_range(sizes)),
    };
    let tasks = plural(count_range(envelope.tasks), "task");

    let (least, most) = envelope.parallel_fraction;
    let p = if least < most { format!("{least} to {most}") } else { least.to_string() };
    let context =
        envelope.context.map_or_else(String::new, |(_, most)| format!(" and up to {most:.0} input tokens a call"));
    format!("{team} on {tasks} with p = {p}{context}")
}

fn count_range((least, most): (u32, u32)) -> String {
    if least == most { least.to_string() } else { format!("{least} to {most}") }
}

/// Describes the makespan error of one validation, if it has one: `12 % (self_claim of 2 to 5, "no change" 30 %)`.
///
/// In this example, predictions for teams of 2 to 5 agents were off by 12 %. The naive prediction "no change", which is
/// shown for comparison, was off by 30 %.
fn makespan_error(entry: &Accuracy) -> Option<String> {
    let error = entry.figure("makespan")?;
    let (least, most) = entry.agents;
    let comparison = entry.figure("makespan_no_change").map_or_else(String::new, |no_change| {
        let verdict = if error < no_change { "" } else { "no better than " };
        format!(", {verdict}\"no change\" {no_change} %")
    });
    Some(format!("{error} % ({} of {least} to {most}{comparison})", entry.architecture))
}

/// Describes the known errors of a profile on teams.
fn describe_known_errors(scenarios: &[&Scenario], accuracy: &[Accuracy]) -> String {
    let largest = scenarios.iter().map(|scenario| scenario.team.len()).max().unwrap_or(1);
    let relevant = accuracy.iter().filter(|entry| {
        let (_, max_agents) = entry.agents;
        max_agents > 1 && scenarios.iter().any(|scenario| scenario.architecture_name == entry.architecture)
    });
    let errors: Vec<String> = relevant.filter_map(makespan_error).collect();
    match errors.as_slice() {
        [] if largest > 1 => "not validated on such teams (see brooks validate)".to_owned(),
        [] => "absolute times are unreliable".to_owned(),
        errors => format!("time errors in validations on teams: {}", errors.join(", ")),
    }
}
