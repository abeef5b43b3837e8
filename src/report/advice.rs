//! Advice on the team in words, the same for every command: `use 4 to 6 agents with self_claim: ..`.

use serde_json::{Value, json};

use crate::experiment::advice::{Choice, Goal, INDIFFERENCE, LargerTeams, TeamAdvice, advise_points, is_reliable};
use crate::experiment::result::curve_of;
use crate::experiment::{Laws, PointResult, SweepResult};
use crate::problem::plural;
use crate::report::render::number;

/// Difference in quality that is mentioned.
pub(in crate::report) const NOTABLE: f64 = 0.05;
/// Most groups of points with an advice of their own.
const MOST_GROUPS: usize = 12;

/// Says in one sentence why a team was chosen, or which limit no team meets. Costs are taken to be money.
pub fn reason(goal: &Goal, choice: &Choice) -> String {
    let budget = goal.budget.map_or(String::new(), |budget| format!(" within the budget of {}", number::money(budget)));
    let deadline =
        goal.deadline.map(|deadline| format!("finishes within {} in 9 of 10 runs", number::seconds(deadline)));
    match (deadline, goal.value_of_hour) {
        (Some(deadline), _) if choice.misses_budget && choice.misses_deadline => {
            format!("No team stays{budget}, and none of the cheapest {deadline}.")
        }
        _ if choice.misses_budget => format!("No team stays{budget}; this one is the cheapest."),
        (Some(deadline), _) if choice.misses_deadline => format!("No team{budget} {deadline}; this one comes closest."),
        (deadline, Some(hour)) => {
            let deadline = deadline.map_or(String::new(), |deadline| format!(" that {deadline}"));
            format!("With an hour worth {}, it is the cheapest team{budget}{deadline}.", number::money(hour))
        }
        (Some(deadline), None) => format!("It is the cheapest team{budget} that {deadline}."),
        (None, None) => {
            format!(
                "It is the cheapest team within {} of the fastest{budget}.",
                number::percent_of(goal.time_tolerance)
            )
        }
    }
}

/// Advice on one group of points, which differ in team size and architecture only.
pub(in crate::report) struct PointAdvice<'a> {
    /// Common values of the other axes; empty without other axes.
    pub(in crate::report) label: String,
    /// The advised point; none if no team is reliable.
    pub(in crate::report) row: Option<&'a PointResult>,
    /// Advice of the points.
    pub(in crate::report) advice: Option<TeamAdvice>,
    /// Sentence.
    pub(in crate::report) text: String,
}

/// Returns the advice on every group of points of a sweep, in order of first appearance. Empty for work that grows with
/// the team, where no size is best.
pub(in crate::report) fn of_sweep(sweep: &SweepResult) -> Vec<PointAdvice<'_>> {
    if sweep.scaled {
        return Vec::new();
    }
    let (axes, kept): (Vec<String>, Vec<usize>) =
        sweep.axes.iter().cloned().zip(0..).filter(|(path, _)| path != "architecture").unzip();
    let mut groups: Vec<(String, Vec<&PointResult>)> = Vec::new();
    for row in &sweep.rows {
        let values: Vec<String> = kept.iter().filter_map(|&index| row.axes.get(index).cloned()).collect();
        let label = curve_of(&axes, &values);
        match groups.iter().position(|(known, _)| *known == label) {
            Some(index) => groups[index].1.push(row),
            None if groups.len() < MOST_GROUPS => groups.push((label, vec![row])),
            None => return Vec::new(),
        }
    }
    groups.into_iter().map(|(label, rows)| PointAdvice { label, ..of_points(sweep, &rows, "use") }).collect()
}

/// Returns the advice on points that differ in team size and architecture only. `verb` begins the sentence. The
/// architecture is named if there are several.
pub(in crate::report) fn of_points<'a>(sweep: &SweepResult, rows: &[&'a PointResult], verb: &str) -> PointAdvice<'a> {
    // A single point is no choice.
    let verb = if rows.len() == 1 { "" } else { verb };
    let architectures: Vec<&str> = rows.iter().map(|row| sweep.architecture(row)).collect();
    let has_several = architectures.iter().any(|name| *name != architectures[0]);
    let with = |row: &PointResult| {
        let is_named = row.agents > 1 || is_special(sweep, rows, row);
        if has_several && is_named { format!(" with {}", sweep.architecture(row)) } else { String::new() }
    };
    let advice = advise_points(rows, &architectures);
    let Some((advice, row)) = advice.and_then(|advice| Some((advice, *rows.get(advice.team)?))) else {
        return PointAdvice { label: String::new(), row: None, advice: None, text: unreliable(rows, &with) };
    };
    let time = row.metric("makespan_s").map_or(String::new(), |makespan| {
        format!(": {}", number::interval_seconds(makespan.mean, makespan.half_width))
    });
    let is_slower = rows.len() > 1
        && row.agents > 1
        && row.over_one_agent
        && row.speedup.is_some_and(|speedup| speedup.high() < 1.0);
    let tail = if rows.iter().all(|row| row.agents == rows[0].agents) {
        String::new()
    } else {
        larger(advice.larger, row.agents, sweep.width)
    };
    let text = if is_slower {
        let team = agents(row.agents);
        format!("{verb} 1 agent: it is faster than every team tried; the best of them, {team}{}{time}", with(row))
    } else {
        format!("{verb} {}{}{time}", sizes(advice.least, row.agents), with(row))
    };
    let text = format!("{}{}{}{tail}", text.trim_start(), speedup(row), quality_of(row, rows));
    PointAdvice { label: String::new(), row: Some(row), advice: Some(advice), text }
}

/// Says that no run completed, and what ended them.
pub(in crate::report) fn nothing_completed(rows: &[&PointResult]) -> String {
    let sum = |count: fn(&PointResult) -> usize| rows.iter().map(|row| count(row)).sum::<usize>() as u64;
    let why = match (sum(|row| row.stalled), sum(|row| row.timed_out)) {
        (_, 0) => "all stalled, as nobody could act any more; brooks run names the cause".to_owned(),
        (0, _) => "all reached a limit (keys `limits`)".to_owned(),
        (stalled, timed_out) => {
            format!(
                "{} stalled and {} reached a limit (keys `limits`)",
                number::count(stalled),
                number::count(timed_out)
            )
        }
    };
    format!("no run completed: {why}")
}

/// Describes points of which no team completes often enough: the fastest of what completed, as a warning.
fn unreliable(rows: &[&PointResult], with: &dyn Fn(&PointResult) -> String) -> String {
    let completing = rows.iter().filter_map(|row| Some((row, row.metric("makespan_s")?)));
    let Some((row, makespan)) = completing.min_by(|a, b| a.1.mean.total_cmp(&b.1.mean)) else {
        return nothing_completed(rows);
    };
    let time = number::interval_seconds(makespan.mean, makespan.half_width);
    let [completed, runs] = [row.completed, row.runs].map(|runs| number::count(runs as u64));
    format!(
        "no team completes 99 % of its runs, so none is advised; fastest of those that completed: {}{}, {time}, \
         {completed} of {runs} runs",
        agents(row.agents),
        with(row)
    )
}

/// Returns `8 agents`, or `6 to 8 agents` where smaller teams cannot be told apart.
pub(in crate::report) fn sizes(least: u32, most: u32) -> String {
    if least < most { format!("{least} to {}", agents(most)) } else { agents(most) }
}

/// Describes the value of larger teams, within the range that was tried and the width of the work.
pub(in crate::report) fn larger(teams: LargerTeams, advised: u32, width: Option<u64>) -> String {
    let zone = number::percent_of(INDIFFERENCE);
    match (teams, width) {
        (LargerTeams::Worse, _) => "; every larger team is slower".to_owned(),
        (LargerTeams::NoBetter(most), _) => format!("; more, up to {most}, buy nothing (within {zone})"),
        (LargerTeams::Incomplete, _) => "; larger teams complete too rarely to be compared".to_owned(),
        (LargerTeams::NotTried, Some(width)) if u64::from(advised) >= width => {
            format!("; at most {} can run at a time", plural(width, "task"))
        }
        (LargerTeams::NotTried, _) => "; no larger team was tried".to_owned(),
    }
}

/// Returns true for one agent that does not work as one alone does, as it reviews its own work.
fn is_special(sweep: &SweepResult, rows: &[&PointResult], row: &PointResult) -> bool {
    let alone = rows.iter().filter(|other| other.agents == 1);
    let names = alone.map(|other| (sweep.architecture(other), other.digest == row.digest));
    needs_name(names)
}

/// Returns true if the organisation of one agent has to be named: another one differs, and one alone is not the same.
/// Takes the organisations of one agent, and whether each has the same runs.
pub(in crate::report) fn needs_name<'a>(alone: impl Iterator<Item = (&'a str, bool)>) -> bool {
    let alone: Vec<(&str, bool)> = alone.collect();
    let is_plain = alone.iter().any(|(name, is_same)| *is_same && *name == "solo");
    !is_plain && alone.iter().any(|(_, is_same)| !is_same)
}

/// Returns the quality of a point beside that of the other reliable teams.
pub(in crate::report) fn quality_of(row: &PointResult, rows: &[&PointResult]) -> String {
    let quality = |row: &PointResult| row.metric("quality").map(|quality| quality.mean);
    let others = rows.iter().filter(|row| is_reliable(row)).filter_map(|row| quality(row));
    quality(row).map_or(String::new(), |own| in_words(own, others))
}

/// Returns `, quality 33 % instead of 100 %`, or `, quality 90 %` if no other team is clearly better; empty for 100 %.
pub(in crate::report) fn in_words(own: f64, others: impl Iterator<Item = f64>) -> String {
    let shown = number::percent(own);
    match others.reduce(f64::max) {
        Some(best) if own < best - NOTABLE => format!(", quality {shown} instead of {}", number::percent(best)),
        _ if shown == number::percent(1.0) => String::new(),
        _ => format!(", quality {shown}"),
    }
}

fn speedup(row: &PointResult) -> String {
    match row.speedup {
        Some(speedup) if row.over_one_agent && row.agents > 1 => {
            format!(", {}", against(speedup.estimate, f64::INFINITY, &row.laws))
        }
        Some(speedup) if !row.over_one_agent => format!(", speedup {:.2}", speedup.estimate),
        _ => String::new(),
    }
}

/// Compares a speedup with its bound, that of work and span. The interval is left out if the half-width is infinite.
pub(in crate::report) fn against(speedup: f64, half_width: f64, laws: &Laws) -> String {
    let (plain, bound) = (format!("{speedup:.2}"), format!("{:.2}", laws.work_span));
    let is_above = speedup > laws.work_span && plain != bound;
    let shown = if half_width.is_finite() { number::interval(speedup, half_width) } else { plain };
    if is_above {
        // Members may be faster than the one that works alone, or take more tasks a call.
        format!("speedup {shown}, above the {bound} of agents that work as the one alone does")
    } else {
        format!("speedup {shown} of at most {bound}")
    }
}

pub(in crate::report) fn agents(n: u32) -> String {
    plural(n, "agent")
}

/// Returns the advice as JSON, an object a group of points.
pub(in crate::report) fn to_json(sweep: &SweepResult) -> Value {
    let entry = |found: &PointAdvice<'_>| {
        json!({
            "for": found.label,
            "agents": found.row.map(|row| row.agents),
            "agents_least": found.advice.map(|advice| advice.least),
            "architecture": found.row.map(|row| sweep.architecture(row)),
            "text": found.text,
        })
    };
    of_sweep(sweep).iter().map(entry).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::tests::sweep;

    #[test]
    fn the_smallest_of_equal_teams_is_advised_over_all_architectures() {
        let sweep = sweep();
        let advice = of_sweep(&sweep);
        assert_eq!(advice.len(), 1);
        assert_eq!(
            advice[0].text,
            "use 2 agents with preassigned: 1m 07s [1m 05s, 1m 08s], speedup 1.80 of at most 2.00; more, up to 4, buy \
             nothing (within 2 %)"
        );
        assert_eq!(to_json(&sweep)[0]["agents"], 2);
    }

    #[test]
    fn unreliable_teams_are_not_advised() {
        let mut sweep = sweep();
        for row in &mut sweep.rows {
            row.completed = row.completed.min(3);
        }
        let text = &of_sweep(&sweep)[0].text;
        assert!(text.starts_with("no team completes 99 % of its runs") && text.ends_with("3 of 50 runs"), "{text}");
        sweep.rows.retain(|row| row.completed == 0);
        assert!(of_sweep(&sweep)[0].text.starts_with("no run completed: all stalled"));
    }

    #[test]
    fn a_team_that_is_slower_than_one_agent_is_a_warning() {
        let mut sweep = sweep();
        sweep.rows.retain(|row| row.agents == 2);
        for row in &mut sweep.rows {
            row.speedup = row.speedup.map(|speedup| crate::scaling::Interval { estimate: 0.8, ..speedup });
        }
        let text = &of_sweep(&sweep)[0].text;
        assert!(text.starts_with("use 1 agent: it is faster than every team tried"), "{text}");
        assert!(text.ends_with("speedup 0.80 of at most 2.00"), "{text}");
    }

    #[test]
    fn nothing_is_said_beyond_what_was_tried() {
        assert_eq!(larger(LargerTeams::NotTried, 8, None), "; no larger team was tried");
        assert_eq!(larger(LargerTeams::NotTried, 8, Some(18)), "; no larger team was tried");
        assert_eq!(larger(LargerTeams::NotTried, 12, Some(12)), "; at most 12 tasks can run at a time");
    }
}
