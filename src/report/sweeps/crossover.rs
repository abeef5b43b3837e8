//! Report of `brooks sweep --find crossover`: the values at which one architecture overtakes another.
//!
//! The search runs both architectures at several values of one axis. Each value tried is a probe, and a crossing is a
//! range in which the difference between the architectures changes its sign. An `AxisStanding` refers to an
//! architecture by its index: 0 for the first, and 1 for the second.

use serde_json::{Value, json};

use crate::experiment::advice::COMPLETING;
use crate::experiment::crossover::{AxisStanding, Crossovers, Probe};
use crate::problem::plural;
use crate::record::MAKESPAN_KEY;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::runs::run::{shown, title};
use crate::report::selection::optimal::common_noise;
use crate::report::{json_interval, json_noise, json_number};
use crate::scaling::stochastic_root::{ALPHA, Change, Sign};

/// Returns the lines above the table, the verdict first.
pub(crate) fn verdict(answer: &Crossovers) -> Vec<String> {
    let [first, second] = answer.question.names();
    let mut lines = Vec::new();
    match answer.changes.len() {
        0 => lines.push(no_crossover(answer)),
        1 => {}
        crossings => {
            let figure = title(answer.question.of.name);
            lines.push(format!("The {figure} curves of {first} and {second} cross {crossings} times."));
        }
    }
    lines.extend(answer.changes.iter().map(|change| describe_crossing(answer, change)));

    let undecided_values = undecided_values(answer);
    if !answer.changes.is_empty() && !undecided_values.is_empty() {
        lines.push(format!("The comparison is undecided at {}.", undecided_values.join(", ")));
    }
    lines
}

/// Returns true if the question remains open: the search found no crossing, but could not tell the winner at some
/// values.
pub(crate) fn is_open(answer: &Crossovers) -> bool {
    answer.changes.is_empty() && !undecided_values(answer).is_empty()
}

/// Returns the reason why the question is open.
pub(crate) fn why_open(answer: &Crossovers) -> String {
    if let Some(why) = failure_reason(answer) {
        return format!("undecided: {why}");
    }
    let max_runs = answer.question.most;
    format!("undecided after {} runs of each; raise --max-reps", number::count(max_runs))
}

/// Names the architecture that most often has too few completed runs, and the number of values at which that happens.
fn failure_reason(answer: &Crossovers) -> Option<String> {
    let [first, second] = answer.question.names();
    let first_failures = count_probes(answer, AxisStanding::Incomplete(0));
    let second_failures = count_probes(answer, AxisStanding::Incomplete(1));
    let (name, failed) =
        if first_failures > second_failures { (first, first_failures) } else { (second, second_failures) };
    if failed == 0 {
        return None;
    }

    let tried = answer.probes.len();
    let share = number::percent_of(COMPLETING);
    Some(format!("{name} completes less than {share} of its runs at {failed} of {tried} values"))
}

fn count_probes(answer: &Crossovers, standing: AxisStanding) -> usize {
    answer.probes.iter().filter(|probe| probe.standing == standing).count()
}

/// Returns true if the probe lies strictly inside the range in which the sign changes.
fn is_inside(probe: &Probe, change: &Change) -> bool {
    change.low < probe.at && probe.at < change.high
}

/// Returns the values at which the sign is unknown, outside of the ranges in which it changes.
fn undecided_values(answer: &Crossovers) -> Vec<String> {
    answer
        .probes
        .iter()
        .filter(|probe| matches!(probe.standing, AxisStanding::Unknown | AxisStanding::Incomplete(_)))
        .filter(|probe| !answer.changes.iter().any(|change| is_inside(probe, change)))
        .map(|probe| label(answer, probe.at))
        .collect()
}

/// Formats a value of the axis: `3 agents`, `workload.p 0.2`.
fn label(answer: &Crossovers, at: f64) -> String {
    match answer.label.as_str() {
        "agents" => plural(at, "agent"),
        label => format!("{label} {at}"),
    }
}

/// Formats two values: `2 and 3 agents`, `1 to 8 agents`, `workload.p 0.2 and 0.3`.
fn range(answer: &Crossovers, low: f64, high: f64, word: &str) -> String {
    match answer.label.as_str() {
        "agents" => format!("{low} {word} {high} agents"),
        label => format!("{label} {low} {word} {high}"),
    }
}

fn comparative(answer: &Crossovers) -> &'static str {
    match answer.question.of.name {
        "makespan_s" => "faster",
        "cost" => "cheaper",
        _ => "lower",
    }
}

/// Returns the verdict for a search that found no crossing.
fn no_crossover(answer: &Crossovers) -> String {
    let [first, second] = answer.question.names();
    let first_wins = count_probes(answer, AxisStanding::Less(0));
    let second_wins = count_probes(answer, AxisStanding::Less(1));
    // Without a crossing, at most one of the two architectures has any wins.
    let (winner, wins) = if second_wins > 0 { (second, second_wins) } else { (first, first_wins) };
    if wins == 0 {
        return no_winner(answer);
    }

    let better = comparative(answer);
    let tried = answer.probes.len();
    let searched = searched_range(answer);
    let undecided = undecided_values(answer);
    if undecided.is_empty() {
        let or_identical = if count_probes(answer, AxisStanding::Same) > 0 { ", or identical," } else { "" };
        return format!("No crossover: {winner} is {better}{or_identical} at all {tried} values tried {searched}.");
    }
    format!(
        "No crossover found: {winner} is {better} at {wins} of {tried} values tried {searched}; undecided at {}.",
        undecided.join(", ")
    )
}

/// Returns the verdict for a search in which neither architecture won at any value.
fn no_winner(answer: &Crossovers) -> String {
    let [first, second] = answer.question.names();
    let searched = searched_range(answer);
    let is_always_same = count_probes(answer, AxisStanding::Same) == answer.probes.len();
    if is_always_same {
        let metric = answer.question.of.name;
        let figure = if metric == MAKESPAN_KEY { "time" } else { metric };
        return format!("No crossover: {first} and {second} have the same {figure} in every run {searched}.");
    }

    let why =
        failure_reason(answer).unwrap_or_else(|| format!("{first} and {second} do not differ measurably {searched}"));
    format!("Undecided: {why}.")
}

/// Returns a phrase such as `from 1 to 8 agents`.
fn searched_range(answer: &Crossovers) -> String {
    format!("from {}", range(answer, answer.question.low, answer.question.high, "to"))
}

/// Returns the name of the architecture that wins after a crossing, and then the name of the one that won before it.
fn overtaking_and_overtaken<'a>([first, second]: &'a [String; 2], change: &Change) -> (&'a str, &'a str) {
    // A negative difference means that the first architecture wins, so the second one wins after the crossing.
    if change.before == Sign::Negative { (second, first) } else { (first, second) }
}

/// Returns two sentences: which architecture overtakes the other, and the gap on each side of the crossing.
fn describe_crossing(answer: &Crossovers, change: &Change) -> String {
    let names = answer.question.names();
    let (overtaking, overtaken) = overtaking_and_overtaken(&names, change);
    let figure = title(answer.question.of.name);
    let between = range(answer, change.low, change.high, "and");

    let gap_before = gap_at(answer, change.low).unwrap_or_default();
    let gap_after = gap_at(answer, change.high).unwrap_or_default();
    let low = label(answer, change.low);
    let high = label(answer, change.high);
    format!(
        "{overtaking} overtakes {overtaken} between {between}.\n\
         Its {figure} is {gap_before} higher at {low}, and {gap_after} lower at {high}."
    )
}

/// Formats the absolute difference between the architectures at a probed value, with its interval.
fn gap_at(answer: &Crossovers, at: f64) -> Option<String> {
    let difference = answer.probe(at).and_then(|probe| probe.difference)?;
    let unit = answer.question.of.unit;
    let size = difference.estimate.abs();
    let [low, high] = [size - difference.half_width, size + difference.half_width].map(|end| shown(unit, end.max(0.0)));
    Some(format!("{} [{low}, {high}]", shown(unit, size)))
}

/// Returns the lines below the table.
pub(crate) fn method(answer: &Crossovers) -> Vec<String> {
    let question = &answer.question;
    let [runs, max_runs] = [answer.runs(), question.most].map(number::count);
    let sure = number::percent_of(1.0 - ALPHA);
    let mut lines = vec![format!(
        "{runs} runs at {} values. Each value is repeated until the winner is {sure} certain, at most {max_runs} times.",
        answer.probes.len()
    )];

    let scanned = question.scan;
    // On an axis of whole numbers, `high - low` probes cover every value but one, so two crossings can hardly hide.
    let has_whole_number_axis = answer.is_whole;
    let has_tried_nearly_all = has_whole_number_axis && answer.probes.len() >= (question.high - question.low) as usize;
    if !has_tried_nearly_all {
        lines.push(format!(
            "The scan starts from {scanned} values and can miss two crossings that are close together; --scan adds values."
        ));
    }

    let has_probe_inside_crossing =
        answer.changes.iter().any(|change| answer.probes.iter().any(|probe| is_inside(probe, change)));
    if has_probe_inside_crossing {
        lines.push(format!(
            "Near the crossing, {max_runs} runs of each were too few to decide; raise --max-reps to narrow it."
        ));
    }

    lines.extend(common_noise(&answer.noise));
    lines
}

/// Builds a table with one row per probed value.
pub(crate) fn table(answer: &Crossovers) -> Table {
    let names = answer.question.names();
    let figure = answer.question.of;
    let mut table = Table::new(vec![
        Column::number("at", &answer.label),
        Column::number("first.mean", &names[0]),
        Column::number("second.mean", &names[1]),
        Column::number("difference", "difference [95 %]"),
        Column::number("difference.ci95_low", ""),
        Column::number("difference.ci95_high", ""),
        Column::text("less", comparative(answer)),
        Column::number("runs", "runs of each"),
        Column::number("first.completed", "completed"),
        Column::number("second.completed", "completed"),
    ]);

    for probe in &answer.probes {
        let mut row = vec![Cell::number(probe.at, probe.at.to_string())];
        for mean in probe.means {
            // The means are shown only where the architectures could be compared.
            let has_difference = probe.difference.is_some();
            row.push(if has_difference { Cell::number(mean, shown(figure.unit, mean)) } else { Cell::none() });
        }
        row.extend(difference_cells(answer, probe));
        row.extend([standing_cell(&names, probe.standing), Cell::count(probe.runs)]);
        row.extend(probe.completed.map(Cell::count));
        table.push(row);
    }
    table
}

/// Returns the cells for the difference and for the two ends of its interval.
fn difference_cells(answer: &Crossovers, probe: &Probe) -> [Cell; 3] {
    let Some(difference) = probe.difference else { return [Cell::none(), Cell::none(), Cell::none()] };
    let [estimate, low, high] = [difference.estimate, difference.low(), difference.high()].map(|value| {
        let text = shown(answer.question.of.unit, value.abs());
        if value < 0.0 { format!("-{text}") } else { text }
    });
    [
        Cell::number(difference.estimate, format!("{estimate} [{low}, {high}]")),
        Cell::number(difference.low(), String::new()),
        Cell::number(difference.high(), String::new()),
    ]
}

fn standing_cell(names: &[String], standing: AxisStanding) -> Cell {
    match standing {
        AxisStanding::Less(which) => Cell::text(names[which].clone()),
        AxisStanding::Same => Cell::text("the same"),
        // Programs read the word in CSV files; only the displayed text is "undecided".
        AxisStanding::Unknown => Cell { shown: "undecided".to_owned(), ..Cell::text("can't be told") },
        AxisStanding::Incomplete(which) => Cell::text(format!("{} does not complete", names[which])),
    }
}

/// Builds the short form of `table` for printing. It has no separate columns for the ends of the intervals, and no
/// counts of completed runs if all runs completed.
pub(crate) fn short(answer: &Crossovers) -> Table {
    let mut table = table(answer);
    let is_complete = answer.probes.iter().all(|probe| probe.completed == [probe.runs; 2]);
    table.retain(|column, _| {
        let is_interval_end = column.key.starts_with("difference.");
        let is_needless_count = is_complete && column.key.ends_with("completed");
        !is_interval_end && !is_needless_count
    });
    table
}

/// Returns JSON for programs.
pub(crate) fn to_json(answer: &Crossovers) -> Value {
    let names = answer.question.names();
    json!({
        "between": names,
        "along": answer.label,
        "of": answer.question.of.name,
        "unit": answer.question.of.unit,
        "crossings": answer.changes.iter().map(|change| change_json(&names, change)).collect::<Vec<_>>(),
        "places": answer.probes.iter().map(|probe| probe_json(&names, probe)).collect::<Vec<_>>(),
        "runs": answer.runs(),
        "common_random_numbers": json_noise(&answer.noise),
    })
}

fn probe_json(names: &[String], probe: &Probe) -> Value {
    let standing = match probe.standing {
        AxisStanding::Less(which) => json!({ "less": names[which] }),
        AxisStanding::Same => json!({ "same": true }),
        AxisStanding::Unknown => json!({ "unknown": true }),
        AxisStanding::Incomplete(which) => json!({ "incomplete": names[which] }),
    };
    json!({
        "at": json_number(probe.at),
        "means": probe.difference.map(|_| probe.means),
        "difference": probe.difference.map(json_interval),
        "standing": standing,
        "runs": probe.runs,
        "completed": probe.completed,
    })
}

fn change_json(names: &[String; 2], change: &Change) -> Value {
    let (overtaking, overtaken) = overtaking_and_overtaken(names, change);
    json!({
        "low": json_number(change.low),
        "high": json_number(change.high),
        "overtakes": overtaking,
        "overtaken": overtaken,
    })
}
