//! Findings: the few things that the runs of a sweep support, as values. Every format reports exactly these.
//!
//! [`Gap`] decides whether two figures differ.

mod choices;
mod claim;
mod comparison;
mod conditions;
mod laws;
mod losses;

pub use claim::{Ceiling, Claim, DiagnosedTeam, Finding, Gap, KindComparison, Loss, Sensitivity, SerialLaw};
pub use losses::{of_diagnosis, of_one_team};

use crate::experiment::causes::{Diagnosis, RemedyGoal};
use crate::experiment::summary::SweepSummary;
use comparison::Points;

/// Returns the findings of a sweep, in the order in which they are reported. `diagnosed` is a row and its diagnosis.
///
/// Findings that need further runs are there only once the summary has been studied.
pub fn of_sweep(summary: &SweepSummary, diagnosed: Option<(usize, &Diagnosis)>) -> Vec<Finding> {
    let points = Points::new(summary);
    let mut findings = conditions::idle_axes(&points);
    let has_idle_choice =
        findings.iter().any(|finding| matches!(finding.claim, Claim::NoEffect { is_choice: true, .. }));

    let failures = conditions::failures(&points);
    let are_failures_explained = !failures.is_empty();
    findings.extend(failures);

    findings.extend(laws::verdicts(&points));
    findings.extend(laws::decline(&points));
    if !has_idle_choice {
        findings.extend(choices::compare(&points));
    }

    if let Some((row, diagnosis)) = diagnosed
        && !(are_failures_explained && diagnosis.goal() == RemedyGoal::Completion)
    {
        let has_stated_spending = diagnosis.has_prices || summary.states_tokens();
        let team = DiagnosedTeam { has_stated_spending, ..DiagnosedTeam::of(diagnosis) };
        findings.extend(losses::of_team(diagnosis, team, &[row]));
    }
    findings.extend(conditions::sensitivity(summary));
    findings
}
