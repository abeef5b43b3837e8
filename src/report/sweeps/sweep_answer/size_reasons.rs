//! What the advised size rests on: the width of the job or the end of the tried sizes. In the second case, the answer
//! offers larger teams.

use crate::experiment::advice::{FastestAmong, Policy, Subject, TeamChoice};
use crate::experiment::summary::size_reason::SizeReason;
use crate::report::render::number;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::outcome::between;

/// Returns true if the simulated times of a sweep of teams decide the advice.
pub(super) fn is_plain_advice(view: &SweepView<'_>) -> bool {
    let decision = &view.findings.decision;
    let is_team_sweep = view.findings.focus.subject == Subject::Teams && !view.is_comparison;
    is_team_sweep && decision.policy == Policy::Teams && !decision.is_overruled()
}

/// Returns what the size of a chosen team rests on, if it was chosen by its time and cost among all teams.
pub(super) fn of_choice(view: &SweepView<'_>, choice: TeamChoice) -> Option<SizeReason> {
    let is_by_time = choice.among == FastestAmong::All && !view.advice.minimises_metric();
    let summary = &view.findings.summary;
    let follows_usual_rule = summary.limits.is_empty() && !summary.is_open(choice.team);
    if is_by_time && follows_usual_rule && is_plain_advice(view) {
        summary.size_reason(choice.team, choice.fastest)
    } else {
        None
    }
}

/// Returns each advised row of a fixed job, with its reason.
pub(super) fn of_all_choices(view: &SweepView<'_>) -> Vec<(usize, Option<SizeReason>)> {
    let choices = view.advice.groups.iter().filter_map(|(_, choice)| *choice);
    let of_fixed_jobs = choices.filter(|choice| !view.findings.summary.is_scaled(choice.team));
    of_fixed_jobs.map(|choice| (choice.team, of_choice(view, choice))).collect()
}

/// Says what limits the advised sizes, if all advised teams have the same kind of reason.
pub(super) fn size_sentence(reasons: &[Option<SizeReason>]) -> Option<String> {
    let mut widths = Vec::new();
    let mut one_per_task = Vec::new();
    for &each in reasons {
        match each? {
            SizeReason::OnePerTask { has_serial_tasks, has_leads } => one_per_task.push((has_serial_tasks, has_leads)),
            SizeReason::IsLargest { width } => widths.push(width),
            SizeReason::NearLargest { .. } => return None,
        }
    }

    if widths.is_empty() && !one_per_task.is_empty() {
        let task =
            if one_per_task.iter().any(|(has_serial_tasks, _)| *has_serial_tasks) { "parallel task" } else { "task" };
        let agent = if one_per_task.iter().any(|(_, has_leads)| *has_leads) { "worker" } else { "agent" };
        return Some(format!("One {agent} for each {task} is fastest."));
    }
    if !one_per_task.is_empty() {
        return None;
    }

    let narrowest = *widths.iter().min()? as f64;
    let widest = *widths.iter().max()? as f64;
    let tasks = between(narrowest, widest, |width| number::count(width as u64));
    Some(format!("It is the largest team tried; {tasks} tasks can run at once."))
}

/// Returns the width of the job, if the advice could change with larger teams.
pub(super) fn untried_width(reason: Option<SizeReason>) -> Option<u64> {
    match reason? {
        SizeReason::IsLargest { width } | SizeReason::NearLargest { width } => Some(width),
        SizeReason::OnePerTask { .. } => None,
    }
}

/// Offers the sizes up to the width of the job, if the tried sizes end before it and that may matter.
pub(super) fn larger_teams_line(view: &SweepView<'_>) -> Option<String> {
    if !is_plain_advice(view) {
        return None;
    }

    let summary = &view.findings.summary;
    if summary.largest_team.is_none() {
        return Some(offer(summary.sizes_for_lone_agent()?));
    }

    let choices = of_all_choices(view);
    let (width, row) = choices.iter().filter_map(|&(row, reason)| Some((untried_width(reason)?, row))).max()?;
    let mut sizes = summary.larger_sizes(row, width)?;
    // Without the advised sizes, the next sweep could advise a worse team.
    sizes.extend(choices.iter().map(|&(row, _)| summary.agents(row)));
    Some(offer(sizes))
}

fn offer(mut sizes: Vec<u32>) -> String {
    sizes.sort_unstable();
    sizes.dedup();
    let sizes: Vec<String> = sizes.iter().map(u32::to_string).collect();
    format!("Larger teams may be faster: try -n {}.", sizes.join(","))
}
