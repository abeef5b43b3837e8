//! Turns a diagnosis into findings: where a team loses time, money or quality, and which setting is a remedy. A sweep,
//! a run, a comparison and a forecast all take their bottleneck from here.

use crate::experiment::causes::{Cause, Diagnosis, PairedEffect, RemedyGoal};
use crate::experiment::summary::findings::claim::{Claim, DiagnosedTeam, Finding, Loss};

/// The maximum number of causes in one finding.
const MOST_CAUSES: usize = 3;

/// Returns the main losses and their remedy, followed by the largest loss and the remedy for cost and for quality.
/// `rows` holds the diagnosed row of the sweep, if there is one.
pub fn of_diagnosis(diagnosis: &Diagnosis, rows: &[usize]) -> Vec<Finding> {
    of_team(diagnosis, DiagnosedTeam::of(diagnosis), rows)
}

/// Like `of_diagnosis`, for a report on one team that may leave out tokens and costs.
pub fn of_one_team(diagnosis: &Diagnosis, has_stated_spending: bool) -> Vec<Finding> {
    of_team(diagnosis, DiagnosedTeam { has_stated_spending, ..DiagnosedTeam::of(diagnosis) }, &[])
}

/// Like `of_diagnosis`, given the facts by which the findings are worded.
pub(super) fn of_team(diagnosis: &Diagnosis, team: DiagnosedTeam, rows: &[usize]) -> Vec<Finding> {
    let main_goal = diagnosis.goal();
    let mut claims = Vec::new();

    let main = main_loss(diagnosis, team);
    // The finding on lost time also states the cost of its first cause, so that cost is not reported again below.
    let main_time_cause = match &main {
        Some(loss) if main_goal == RemedyGoal::Time => {
            let (first_cause, _) = &loss.causes[0];
            Some(first_cause.clone())
        }
        _ => None,
    };
    claims.extend(main.map(Claim::Loss));
    claims.extend(remedy(diagnosis, main_goal, team));
    if let Some((task, effect)) = &diagnosis.split {
        claims.push(Claim::Split { task: task.clone(), effect: *effect, team });
    }

    for goal in [RemedyGoal::Cost, RemedyGoal::Quality] {
        if goal == RemedyGoal::Cost && !team.has_stated_spending {
            continue;
        }
        if let Some((_, largest)) = diagnosis.largest(goal) {
            let is_reported = goal == RemedyGoal::Cost && main_time_cause.as_ref() == Some(&largest.cause);
            if !is_reported {
                let causes = vec![(largest.cause.clone(), largest.effect)];
                claims.push(Claim::Loss(Loss { goal, causes, together: None, team }));
            }
        }
        claims.extend(remedy(diagnosis, goal, team));
    }

    claims.into_iter().filter_map(|claim| with_figure(claim, rows)).collect()
}

fn main_loss(diagnosis: &Diagnosis, team: DiagnosedTeam) -> Option<Loss> {
    let goal = diagnosis.goal();
    let mut causes: Vec<(Cause, PairedEffect)> =
        diagnosis.main_causes().map(|(_, finding)| (finding.cause.clone(), finding.effect)).collect();

    // One cause can mask another. The diagnosis ranks a masked cause by its potential cost, but a finding ranks every
    // cause by the gain from removing it. If the first two causes were also removed together, they keep their places.
    let together = diagnosis.joint.as_ref().map(|joint| joint.effect);
    let pinned_count = if together.is_some() { causes.len().min(2) } else { 0 };
    causes[pinned_count..].sort_by(|(_, a), (_, b)| b.on(goal).estimate.total_cmp(&a.on(goal).estimate));
    causes.truncate(MOST_CAUSES);

    (!causes.is_empty()).then_some(Loss { goal, causes, together, team })
}

fn remedy(diagnosis: &Diagnosis, goal: RemedyGoal, team: DiagnosedTeam) -> Option<Claim> {
    let remedy = diagnosis.findings.iter().flat_map(|finding| &finding.remedies).find(|remedy| remedy.goal == goal)?;
    Some(Claim::Remedy {
        goal,
        set: remedy.set.clone(),
        arguments: remedy.arguments.clone(),
        effect: remedy.effect,
        team,
    })
}

/// Makes a finding of a claim, with the gain from removing the loss or applying the remedy as its figure.
fn with_figure(claim: Claim, rows: &[usize]) -> Option<Finding> {
    let gain = match &claim {
        Claim::Loss(loss) => {
            let (_, effect_of_first) = loss.causes[0];
            loss.together.unwrap_or(effect_of_first).on(loss.goal)
        }
        Claim::Remedy { goal, effect, .. } => effect.on(*goal),
        Claim::Split { effect, .. } => effect.time,
        _ => return None,
    };
    Some(Finding { claim, rows: rows.to_vec(), figure: gain.into() })
}
