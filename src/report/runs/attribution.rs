//! Report of `brooks diff`: how much longer one team takes than another, and where that time goes.
//!
//! A *use of time* is an activity of an agent, such as working or waiting. The mean times of all uses add up to the
//! makespan, so their differences add up to the difference between the teams.

use serde_json::{Value, json};

use crate::experiment::attribution::{Contribution, TIME_USES, TimeAttribution};
use crate::problem::plural;
use crate::report::render::chart::bars::BarChart;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::render::waterfall::{WaterfallPart, waterfall};
use crate::report::wording::time_uses::{USES, WORK, use_label};
use crate::report::{json_interval, listed};

/// A verdict names a use of time if it accounts for at least this share of the difference.
const MIN_NAMED_SHARE: f64 = 0.1;
/// The maximum number of uses that a verdict names.
const MOST_NAMED: usize = 3;
/// Shorter times are left out of the short table and of the picture.
const NEGLIGIBLE_SECONDS: f64 = 0.05;

/// A use of time that makes the slower team slower.
struct Cause {
    /// The index into `TIME_USES`.
    time_use: usize,
    added_seconds: f64,
}

/// Returns lines that state the difference between the teams, and the uses of time that make up most of it.
pub(crate) fn verdict(answer: &TimeAttribution) -> Vec<String> {
    let [first, second] = &answer.labels;
    // The difference is the second team's makespan minus the first team's.
    let difference = answer.makespan.difference;
    let time = number::seconds(difference.estimate.abs());

    // A single run has no interval, so its difference is taken as it is.
    let is_single_run = !difference.half_width.is_finite();
    let excludes_zero = difference.low() > 0.0 || difference.high() < 0.0;
    let is_conclusive = is_single_run || excludes_zero;
    let is_always_equal = difference.estimate == 0.0 && (difference.half_width == 0.0 || is_conclusive);
    if is_always_equal {
        let scope = if answer.completed == answer.runs { "" } else { " that finishes, but not all do" };
        return vec![format!("{first} and {second} take the same time in every run{scope}.")];
    }
    if !is_conclusive {
        let [first_runs, second_runs] = answer.completed;
        return vec![format!(
            "{first} and {second} take the same time, as far as {} runs show: the difference is {}.",
            number::count(first_runs.min(second_runs) as u64),
            number::difference_seconds(difference.estimate, difference.half_width)
        )];
    }

    let [first_mean, second_mean] = answer.makespan.means;
    let (slower, faster) = if difference.estimate > 0.0 { (second, first) } else { (first, second) };
    let faster_mean = first_mean.min(second_mean);
    let share = difference.estimate.abs() / faster_mean;
    let relation = if share < 1.0 {
        format!("{} more", number::percent(share))
    } else {
        format!("{} times as long", number::factor(1.0 + share))
    };
    let [longer, shorter] = [first_mean.max(second_mean), faster_mean].map(number::seconds);
    let mut lines =
        vec![format!("{slower} takes {time} longer than {faster}: {longer} against {shorter}, or {relation}.")];

    let named_causes: Vec<String> = main_causes(answer)
        .iter()
        .map(|cause| format!("{} ({})", name_in_sentence(answer, cause.time_use), number::seconds(cause.added_seconds)))
        .collect();
    if !named_causes.is_empty() {
        lines.push(format!("Per agent, the extra time goes to {}.", listed(&named_causes)));
    }
    lines
}

/// Says what a use of time is wasted on, in the words of `brooks run`; `None` if it is not waste.
fn wasted_on(answer: &TimeAttribution, time_use: usize) -> Option<&'static str> {
    match TIME_USES[time_use] {
        "lost_s" => Some("duplicated or interrupted work"),
        "rework_s" if answer.is_paired => Some("errors or conflicts"),
        // A recording also counts a task here if two agents did it.
        "rework_s" => Some("errors, conflicts or duplicates"),
        _ => None,
    }
}

fn row_label(answer: &TimeAttribution, time_use: usize) -> String {
    match wasted_on(answer, time_use) {
        Some(cause) => format!("wasted: {cause}"),
        None if time_use == WORK => "useful".to_owned(),
        None => use_label(time_use),
    }
}

fn name_in_sentence(answer: &TimeAttribution, time_use: usize) -> &'static str {
    match TIME_USES[time_use] {
        "work_s" => "useful work",
        "waiting_barrier_s" => "waiting for the slowest agent of a round",
        "waiting_none_s" => "waiting for lack of tasks",
        _ => wasted_on(answer, time_use).unwrap_or(USES[time_use].name),
    }
}

/// Returns the causes that a verdict names, the largest first.
fn main_causes(answer: &TimeAttribution) -> Vec<Cause> {
    let total_difference = answer.makespan.difference.estimate;
    let mut causes = Vec::new();
    for (time_use, contribution) in answer.uses.iter().enumerate() {
        // With this sign, the time is positive if it is added to the slower team, whether that is first or second.
        let added_seconds = contribution.difference.estimate * total_difference.signum();
        if added_seconds >= MIN_NAMED_SHARE * total_difference.abs() {
            causes.push(Cause { time_use, added_seconds });
        }
    }
    causes.sort_by(|a, b| b.added_seconds.total_cmp(&a.added_seconds));
    causes.truncate(MOST_NAMED);
    causes
}

/// Returns lines that say what is compared, and which runs are left out.
pub(crate) fn method(answer: &TimeAttribution) -> Vec<String> {
    let [first, second] = answer.completed;
    let runs = if answer.is_paired {
        format!("{} of each on the same random numbers", plural(answer.runs[0], "run"))
    } else {
        format!("{} and {} runs", number::count(first as u64), number::count(second as u64))
    };

    let mut method = Vec::new();
    if has_long_names(answer) {
        let [first_label, second_label] = &answer.labels;
        method.extend([format!("A: {first_label}"), format!("B: {second_label}")]);
    }
    method.push("The rows split an agent's mean time by activity, and add up to the job's time.".to_owned());
    method.push(format!("They are based on {runs}."));
    for side in 0..2 {
        let missing = answer.runs[side] - answer.completed[side];
        if missing > 0 {
            let label = &answer.labels[side];
            method.push(format!(
                "{missing} of {} runs of {label} did not complete, and are left out.",
                answer.runs[side]
            ));
        }
    }
    method
}

/// If a label is longer than this, the columns are titled A and B.
const MAX_TITLE_LENGTH: usize = 24;

fn has_long_names(answer: &TimeAttribution) -> bool {
    answer.labels.iter().any(|label| label.chars().count() > MAX_TITLE_LENGTH)
}

/// Builds the table of the uses of time, their sum, and further metrics. If `is_short`, the table has readable names,
/// and leaves out the uses that take a negligible time in both teams.
pub(crate) fn table(answer: &TimeAttribution, is_short: bool) -> Table {
    let [first, second] =
        if has_long_names(answer) { ["A", "B"] } else { answer.labels.each_ref().map(String::as_str) };
    let mut table = Table::new(vec![
        Column::text("part", "time per agent"),
        Column::number("first", first),
        Column::number("second", second),
        Column::number("difference", "difference [95 %]"),
    ]);
    for (index, contribution) in answer.uses.iter().enumerate() {
        if !is_short || contribution.means.iter().any(|&mean| mean >= NEGLIGIBLE_SECONDS) {
            let name = if is_short { row_label(answer, index) } else { TIME_USES[index].to_owned() };
            table.push(time_row(name, contribution));
        }
    }

    let name = if is_short { "= time" } else { "makespan_s" };
    table.push(time_row(name.to_owned(), &answer.makespan));

    for (metric, contribution) in &answer.further {
        // A mean of zero counts as missing: a team without prices has no cost, for example. The short table needs a
        // value for both teams.
        let has_both_values = contribution.means.iter().all(|&mean| mean > 0.0);
        let is_perfect = metric.name == "quality" && contribution.means.iter().all(|&mean| mean >= 1.0);
        if !is_short || (has_both_values && !is_perfect) {
            table.push(metric_row(metric.name, contribution));
        }
    }
    table
}

/// Returns the row of a metric that is not a time, such as the cost.
fn metric_row(metric_name: &str, contribution: &Contribution) -> Vec<Cell> {
    let show: fn(f64) -> String = match metric_name {
        "cost" => number::money,
        "quality" => number::percent_of,
        "llm_calls" => number::mean_count,
        _ => number::tokens,
    };
    let change = contribution.difference.estimate;
    let difference = format!("{}{}", if change < 0.0 { "-" } else { "+" }, show(change.abs()));
    row(metric_name.replace('_', " "), contribution, show, difference)
}

fn row(name: String, contribution: &Contribution, show: fn(f64) -> String, difference: String) -> Vec<Cell> {
    let [first, second] = contribution.means.map(|mean| Cell::number(mean, show(mean)));
    vec![Cell::text(name), first, second, Cell::number(contribution.difference.estimate, difference)]
}

fn time_row(name: String, contribution: &Contribution) -> Vec<Cell> {
    let difference = number::difference_seconds(contribution.difference.estimate, contribution.difference.half_width);
    row(name, contribution, number::seconds, difference)
}

/// Builds a waterfall from the first makespan to the second, with a bar for each use of time that differs.
pub(crate) fn chart(answer: &TimeAttribution) -> BarChart {
    let mut parts = Vec::new();
    for (index, contribution) in answer.uses.iter().enumerate() {
        let change = contribution.difference.estimate;
        if change.abs() >= NEGLIGIBLE_SECONDS {
            parts.push(WaterfallPart { name: row_label(answer, index), colour: index, change });
        }
    }

    let [first, second] = [0, 1].map(|side| (answer.labels[side].as_str(), answer.makespan.means[side]));
    waterfall(first, second, &parts)
}

/// Returns JSON for programs.
pub(crate) fn to_json(answer: &TimeAttribution) -> Value {
    let uses = TIME_USES.iter().zip(&answer.uses).map(|(name, contribution)| contribution_json(name, contribution));
    let further = answer.further.iter().map(|(metric, contribution)| contribution_json(metric.name, contribution));
    json!({
        "between": answer.labels,
        "completed": answer.completed,
        "runs": answer.runs,
        "paired": answer.is_paired,
        "makespan_s": contribution_json("makespan_s", &answer.makespan),
        "uses": uses.collect::<Vec<_>>(),
        "further": further.collect::<Vec<_>>(),
    })
}

fn contribution_json(name: &str, contribution: &Contribution) -> Value {
    json!({ "name": name, "means": contribution.means, "difference": json_interval(contribution.difference) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_use_of_time_is_labelled_as_waiting_only_if_its_key_says_so() {
        for (name, index) in TIME_USES.iter().zip(0..) {
            let label = use_label(index);
            let is_waiting = name.starts_with("waiting_");
            assert_eq!(is_waiting, label.starts_with("waiting: "), "{name} {label}");
        }
        assert_eq!(TIME_USES.len(), USES.len());
    }
}
