//! Inspects an arranged workflow: lists its guessed fan-outs, labels its retries, and finds waits that the graph does
//! not explain.

use std::collections::BTreeSet;

use super::step::{GraphPart, WorkflowStep, role_stem};
use crate::engine::Time;

/// Calls that ran in sequence, and are taken for a fan-out because their roles repeat.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GuessedFanOut {
    /// The roles without their numbers, in order of first use.
    pub roles: Vec<String>,
    pub items: usize,
    pub calls: usize,
}

/// Returns the guessed fan-outs, outer ones first.
pub(super) fn guesses(part: &GraphPart, steps: &[WorkflowStep], roles: &[String]) -> Vec<GuessedFanOut> {
    let mut guesses = Vec::new();
    part.visit(&mut |part| {
        for pair in part.parts().windows(2) {
            // A guessed fan-out is marked by the step before it.
            if let [GraphPart::Step(marker), fan_out] = pair
                && steps[*marker].opens_guess
            {
                guesses.push(describe_guess(fan_out, steps, roles));
            }
        }
    });
    guesses
}

fn describe_guess(fan_out: &GraphPart, steps: &[WorkflowStep], roles: &[String]) -> GuessedFanOut {
    let calls: Vec<WorkflowStep> = fan_out.steps(steps).into_iter().filter(|step| step.is_call).collect();

    let mut seen = BTreeSet::new();
    let mut distinct_roles = Vec::new();
    for call in &calls {
        let role = role_stem(&roles[call.role]);
        if seen.insert(role) {
            distinct_roles.push(role.to_owned());
        }
    }
    GuessedFanOut { roles: distinct_roles, items: fan_out.parts().len(), calls: calls.len() }
}

/// Assigns the time of failed attempts at a call, and of the pauses after them, to the span with the index
/// `retries_span`.
pub(super) fn name_retries(part: &GraphPart, steps: &mut [WorkflowStep], retries_span: usize) {
    part.visit(&mut |part| {
        let mut follows_attempt = false;
        for part in part.parts() {
            let GraphPart::Step(index) = *part else { continue };
            let step = &mut steps[index];
            // The pause after the last failed attempt is the gap of the call that follows.
            if step.is_attempt() || (follows_attempt && step.is_call) {
                step.span = Some(retries_span);
            }
            follows_attempt = step.is_attempt();
        }
    });
}

/// Returns the total time for which branches started late although they had a slot, and the index of the role with the
/// longest such wait. A wait of this kind suggests that the graph lacks a dependency.
pub(super) fn late_starts(steps: &[WorkflowStep]) -> Option<(Time, usize)> {
    // Only the first step of a branch has a lead-in, which is the part of its gap that the branch is known to need.
    let waits = steps.iter().filter_map(|step| step.lead_in.map(|lead_in| (step.gap - lead_in, step.role)));
    let (_, latest_role) = waits.clone().max()?;
    let total_wait = waits.map(|(wait, _)| wait).sum();
    Some((total_wait, latest_role))
}
