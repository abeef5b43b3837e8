//! The answer to `brooks compare A B`: several scenarios or recordings in one table.
//!
//! Each scenario or recording is called a design. Above the table, the verdict names the fastest and the cheapest
//! design, and warns of anything that those rankings hide.

use serde_json::json;

use crate::experiment::requests::RequestMetric;
use crate::experiment::summary::job::variant_states_tokens;
use crate::prediction::designs::{Contender, DesignComparison, DesignRow, Lead, Measure, Ranking, Timed};
use crate::problem::{one_line, plural};
use crate::report::document::{ProseReport, TableReport};
use crate::report::listed;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::wording::streams::rare_step_warning;
use crate::scaling::Interval;

/// An interval whose half-width is at most this many seconds is treated as having no spread.
const NEGLIGIBLE_HALF_WIDTH: f64 = 1e-6;

/// `designs` has one entry for each row of the comparison.
pub(crate) fn report(comparison: &DesignComparison, designs: &[Contender<'_>]) -> ProseReport {
    let labels: Vec<_> = comparison.rows.iter().map(|row| one_line(&row.label)).collect();
    let report = TableReport {
        title: format!("Comparison of {}", listed(&labels)),
        subject: labels.join(", "),
        verdict: verdict(comparison),
        picture: None,
        table: Some(table(comparison, designs)),
        method: Vec::new(),
        json: json!({
            "fastest": clear_winner(comparison, Measure::Time),
            "cheapest": clear_winner(comparison, Measure::Cost),
            "rows": full_table(comparison, OverloadedTimes::Kept).to_json(),
        }),
        full: full_table(comparison, OverloadedTimes::Blank),
    };
    ProseReport { report, description: description(comparison), legend: legend(comparison) }
}

/// Returns the label of the design that clearly leads in `measure`, if there is one.
fn clear_winner(comparison: &DesignComparison, measure: Measure) -> Option<&str> {
    let ranking = comparison.ranking(measure).filter(|ranking| ranking.lead == Lead::Clear)?;
    Some(&comparison.rows[ranking.first].label)
}

/// Returns the lines above the table: the rankings by time and by cost, with their warnings.
fn verdict(comparison: &DesignComparison) -> Vec<String> {
    let mut lines = Vec::new();
    for row in comparison.rows.iter().filter(|row| row.mean(Measure::Time).is_none()) {
        lines.push(format!("No run of {} completed.", one_line(&row.label)));
    }

    lines.extend(comparison.rows.iter().filter_map(overload_warning));
    lines.extend(comparison.rows.iter().filter_map(|row| failure_warning(comparison, row)));

    let mut winners = Vec::new();
    for measure in [Measure::Time, Measure::Cost] {
        let Some(ranking) = comparison.ranking(measure) else { continue };
        lines.push(ranking_sentence(&comparison.rows, ranking, measure));
        if ranking.lead == Lead::Clear && !winners.contains(&ranking.first) {
            winners.push(ranking.first);
        }
    }

    lines.extend(longer_tail_warning(comparison));
    lines.extend(winners.into_iter().filter_map(|winner| lower_success_warning(comparison, winner)));
    lines.extend(comparison.rows.iter().filter_map(failed_requests_note));
    lines.extend(timing_mismatch_warning(&comparison.rows));
    for row in &comparison.rows {
        let Some(step) = &row.rare_step else { continue };
        lines.push(format!("{}: {}", one_line(&row.label), rare_step_warning(step)));
    }
    lines
}

/// Warns of a design that mostly fails, if it is a workflow or would otherwise lead the answer as the fastest.
fn failure_warning(comparison: &DesignComparison, row: &DesignRow) -> Option<String> {
    let is_fastest = clear_winner(comparison, Measure::Time) == Some(row.label.as_str());
    let has_runs = row.mean(Measure::Time).is_some();
    if !row.mostly_fails() || !has_runs || !(row.is_workflow || is_fastest) {
        return None;
    }

    let consequence = if comparison.is_unranked(row) { ", so its time and cost are not ranked" } else { "" };
    Some(format!(
        "{} succeeds in only {} of the cases{consequence}.",
        one_line(&row.label),
        number::percent(row.success?)
    ))
}

/// Says how the time and the cost of a design treat its failures.
fn failed_requests_note(row: &DesignRow) -> Option<String> {
    row.mean(Measure::Time)?;
    let figures = if row.mean(Measure::Cost).is_some() { "time and cost" } else { "times" };
    let label = one_line(&row.label);
    if row.left_out > 0.0 {
        let is_request = row.is_workflow && row.timed == Timed::Run;
        let failures = if is_request { "requests that failed" } else { "runs that did not complete" };
        return Some(format!(
            "The {figures} of {label} leave out the {} of its {failures}.",
            number::percent_of(row.left_out)
        ));
    }

    (row.included_failures > 0.0).then(|| {
        let share = number::percent_of(row.included_failures);
        format!("The {figures} of {label} include the {share} of its requests that failed, up to their failure.")
    })
}

/// Warns if a design is overloaded, or so close to that that its times have not settled.
fn overload_warning(row: &DesignRow) -> Option<String> {
    if row.is_unsettled {
        return Some(format!("The times of {} have not settled, and may be much longer.", one_line(&row.label)));
    }
    let overload = row.overload?;
    Some(format!(
        "{} is overloaded: it gets {} a minute and can serve about {}, so they pile up or fail.",
        one_line(&row.label),
        plural(number::plain(overload.rate), "request"),
        number::plain(overload.sustained)
    ))
}

/// Warns if the design that is fastest on average is slower than another in its slowest cases.
fn longer_tail_warning(comparison: &DesignComparison) -> Option<String> {
    let ranking = comparison.ranking(Measure::Time).filter(|ranking| ranking.lead == Lead::Clear)?;
    let fastest = &comparison.rows[ranking.first];
    let other = comparison.shorter_tail_than(fastest)?;
    let [fastest_p95, lowest_p95] = [fastest.p95()?, other.p95()?].map(number::seconds);
    Some(format!(
        "{} has a higher p95: {fastest_p95}, versus {lowest_p95} for {}.",
        one_line(&fastest.label),
        one_line(&other.label)
    ))
}

/// The words and the number format for a ranking by one measure.
struct Wording {
    format_value: fn(f64) -> String,
    better: &'static str,
    best: &'static str,
    tie_phrase: &'static str,
}

impl Wording {
    fn for_measure(measure: Measure) -> Wording {
        match measure {
            Measure::Time => Wording {
                format_value: number::seconds,
                better: "faster",
                best: "the fastest",
                tie_phrase: "take equally long",
            },
            Measure::Cost => Wording {
                format_value: number::money,
                better: "cheaper",
                best: "the cheapest",
                tie_phrase: "cost the same",
            },
        }
    }
}

/// Returns a sentence that compares the best design in `measure` with the second best.
fn ranking_sentence(rows: &[DesignRow], ranking: Ranking, measure: Measure) -> String {
    let Wording { format_value, better, best, tie_phrase } = Wording::for_measure(measure);
    let leaders = [&rows[ranking.first], &rows[ranking.second]];
    let [first, second] = leaders.map(|row| one_line(&row.label));
    let [first_value, second_value] = leaders.map(|row| row.mean(measure).map_or(f64::NAN, |mean| mean.estimate));
    let [first_text, second_text] = [first_value, second_value].map(format_value);
    let is_pair = rows.len() == 2;

    match ranking.lead {
        _ if !rows[ranking.second].has_metric(measure) => format!("Only {first} keeps up: {first_text} on average."),
        // Rounding can hide a clear lead.
        Lead::Clear if first_text == second_text => {
            let lead = number::percent_of(1.0 - first_value / second_value);
            let rank = if is_pair { better } else { best };
            format!("{first} is {rank}: {first_text} on average, {lead} less than {second}.")
        }
        Lead::Clear if is_pair => format!("{first} is {better}: {first_text} on average, versus {second_text}."),
        Lead::Clear => format!("{first} is {best}: {first_text} on average, versus {second_text} for {second}."),
        Lead::Tied => format!("{first} and {second} {tie_phrase}: {first_text}."),
        Lead::Open if leaders.iter().any(|row| row.runs() == 1) => {
            format!(
                "{first} has {first_text} and {second} has {second_text}, but one run cannot show which is \
                 {better} in general."
            )
        }
        Lead::Open => {
            format!("The runs do not show whether {first} ({first_text}) or {second} ({second_text}) is {better}.")
        }
    }
}

/// Warns if a design that wins on time or cost succeeds less often than another.
fn lower_success_warning(comparison: &DesignComparison, winner: usize) -> Option<String> {
    let winner = &comparison.rows[winner];
    let best = comparison.more_successful_than(winner)?;
    let [winner_rate, best_rate] = [winner.success?, best.success?].map(number::percent);
    let [winner, best] = [winner, best].map(|row| one_line(&row.label));
    Some(format!("{winner} succeeded in {winner_rate} of the cases, and {best} in {best_rate}."))
}

/// Warns if the times measure different things, such as one run alone and a request under load.
fn timing_mismatch_warning(rows: &[DesignRow]) -> Option<String> {
    let first = rows.first()?;
    let other = rows.iter().find(|row| row.timed != first.timed)?;
    let has_stream = rows.iter().any(|row| row.timed == Timed::TaskOfStream);
    let of_stream = if has_stream { " A stream's cost, calls and tokens cover all its tasks." } else { "" };
    let [first, other] = [first, other].map(|row| format!("{} for {}", timed_name(row.timed), one_line(&row.label)));
    Some(format!("The times measure different things: {first}, and {other}.{of_stream}"))
}

fn timed_name(timed: Timed) -> &'static str {
    match timed {
        Timed::Run => "one run alone",
        Timed::RequestUnderLoad => "a request under load",
        Timed::TaskOfStream => "a task of a stream",
    }
}

/// Returns how much longer the design at `index` takes than the fastest one; `None` for the fastest itself.
fn slower_by(comparison: &DesignComparison, index: usize) -> Option<Interval> {
    let fastest = comparison.ranking(Measure::Time)?.first;
    let rows = &comparison.rows;
    if index == fastest || !rows[index].has_metric(Measure::Time) || !rows[fastest].has_metric(Measure::Time) {
        return None;
    }
    rows[index].excess_over(&rows[fastest], Measure::Time)
}

fn difference_cell(gap: Interval) -> Cell {
    let half_width = if has_interval(gap.half_width) { gap.half_width } else { f64::INFINITY };
    Cell::number(gap.estimate, number::difference_seconds(gap.estimate, half_width))
}

fn has_failures(comparison: &DesignComparison) -> bool {
    comparison.rows.iter().any(|row| row.success.is_some_and(|share| share < 1.0))
}

/// Returns true if an interval is worth printing, which takes several runs and some spread between them.
fn has_interval(half_width: f64) -> bool {
    half_width > NEGLIGIBLE_HALF_WIDTH && half_width.is_finite()
}

fn basis(row: &DesignRow) -> &'static str {
    if row.is_recorded { "recorded" } else { "simulated" }
}

/// Returns the printed table, with one row per design.
fn table(comparison: &DesignComparison, designs: &[Contender<'_>]) -> Table {
    let rows = &comparison.rows;
    let size = if rows.iter().all(|row| row.is_workflow) { "concurrency" } else { "agents" };
    let mut columns = vec![Column::text("design", "design"), Column::text("basis", ""), Column::number("agents", size)];
    columns.extend(["time", "p95", "cost", "success", "calls", "tokens"].map(|name| Column::number(name, name)));
    columns.push(Column::number("difference", "slower by"));

    let mut table = Table::new(columns);
    for (index, row) in rows.iter().enumerate() {
        let has_time = row.has_metric(Measure::Time);
        let time = row.mean(Measure::Time).map(|mean| mean.estimate);
        let states_tokens = row.is_recorded || row.is_workflow || variant_states_tokens(designs[index].file, &[]);
        table.push(vec![
            Cell::text(one_line(&row.label)),
            Cell::text(basis(row)),
            Cell::count(row.agents.into()),
            if has_time { Cell::shown(time, number::seconds) } else { Cell::text("overloaded") },
            if has_time { Cell::shown(row.p95(), number::seconds) } else { Cell::none() },
            Cell::shown(row.mean(Measure::Cost).map(|mean| mean.estimate), number::money),
            Cell::shown(row.success, number::percent),
            Cell::shown(row.calls(), number::mean_count),
            if states_tokens { Cell::shown(row.tokens(), number::tokens) } else { Cell::none() },
            Cell::optional(slower_by(comparison, index), difference_cell),
        ]);
    }

    let has_recording = rows.iter().any(|row| row.is_recorded);
    let sizes_differ = rows.iter().any(|row| row.agents != rows[0].agents);
    table.retain(|column, cells| match column.key.as_str() {
        "basis" => has_recording,
        "agents" => sizes_differ,
        "success" => has_failures(comparison),
        "cost" | "tokens" | "difference" => cells.iter().any(|cell| !cell.raw.is_empty()),
        _ => true,
    });
    table
}

/// What a table does with the times of an overloaded design, which depend on the length of its runs.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OverloadedTimes {
    Blank,
    /// As in the JSON of a sweep, programs get numbers beside the flag `overloaded`.
    Kept,
}

/// Returns the table for CSV and JSON. Intervals are given by their half-width.
fn full_table(comparison: &DesignComparison, overloaded_times: OverloadedTimes) -> Table {
    let mut columns = ["design", "basis", "time_of"].map(|name| Column::text(name, name)).to_vec();
    columns
        .extend(["agents", "runs", "p95_s", "success", "llm_calls", "tokens"].map(|name| Column::number(name, name)));
    for name in ["time_s", "cost", "time_difference_s", "cost_difference"] {
        columns.extend(["mean", "half_width"].map(|part| Column::number(&format!("{name}.{part}"), name)));
    }

    columns.push(Column::number("overloaded_capacity_per_minute", "capacity if overloaded"));
    for name in RequestMetric::ALL.map(RequestMetric::name) {
        columns.extend(["mean", "ci95_low", "ci95_high"].map(|part| Column::number(&format!("{name}.{part}"), name)));
    }
    columns.push(Column::number("overloaded", "overloaded"));

    let shows = |row: &DesignRow, measure| overloaded_times == OverloadedTimes::Kept || row.has_metric(measure);
    let first = &comparison.rows[0];
    let mut table = Table::new(columns);
    for row in &comparison.rows {
        let shows_times = shows(row, Measure::Time);
        let mut cells = vec![
            Cell::text(row.label.clone()),
            Cell::text(basis(row)),
            Cell::text(timed_name(row.timed)),
            Cell::count(row.agents.into()),
            Cell::count(row.runs() as u64),
        ];
        let p95 = if shows_times { row.p95() } else { None };
        let figures = [p95, row.success, row.calls(), row.tokens()];
        cells.extend(figures.map(|value| Cell::shown(value, number::plain)));

        let measures = [Measure::Time, Measure::Cost];
        let means = measures.map(|measure| if shows(row, measure) { row.mean(measure) } else { None });
        let differences = measures.map(|measure| {
            if shows(row, measure) && shows(first, measure) { row.excess_over(first, measure) } else { None }
        });
        // Each interval fills two columns. The half-width stays empty for a single run, where it is infinite.
        for interval in means.into_iter().chain(differences) {
            let half_width = interval.map(|interval| interval.half_width).filter(|width| width.is_finite());
            let estimate = interval.map(|interval| interval.estimate);
            cells.extend([estimate, half_width].map(|value| Cell::shown(value, number::plain)));
        }
        cells.push(Cell::shown(row.overload.map(|overload| overload.sustained), number::plain));
        for metric in RequestMetric::ALL {
            let is_time = metric == RequestMetric::Mean || metric.share().is_some();
            let estimate = if shows_times || !is_time { row.request_metric(metric) } else { None };
            let parts = estimate.map_or([f64::NAN; 3], |estimate| [estimate.value, estimate.low, estimate.high]);
            cells.extend(parts.map(|value| Cell::shown(value.is_finite().then_some(value), number::plain)));
        }
        cells.push(Cell::count(row.overload.is_some().into()));
        table.push(cells);
    }
    table
}

/// Returns the lines above the table, which say where the figures come from.
fn description(comparison: &DesignComparison) -> Vec<String> {
    let rows = &comparison.rows;
    let mut lines = Vec::new();
    if let Some(simulated) = rows.iter().find(|row| !row.is_recorded) {
        let runs = plural(number::count(simulated.runs() as u64), "run");
        lines
            .push(format!("Simulated: {runs} of each design, with the same random numbers for steps that they share."));
    }
    for row in rows.iter().filter(|row| row.is_recorded) {
        lines.push(format!(
            "Recorded: {} of {}.",
            plural(number::count(row.runs() as u64), "run"),
            one_line(&row.label)
        ));
    }
    lines
}

/// Returns the sentences that explain the columns.
fn legend(comparison: &DesignComparison) -> Vec<String> {
    let rows = &comparison.rows;
    let mut lines = Vec::new();
    if rows.iter().any(|row| row.timed == Timed::RequestUnderLoad) {
        lines.push("Under load, the figures are those of one request, with its waits.".to_owned());
    }

    if rows.iter().any(DesignRow::has_long_runs) {
        lines.push("Without a stated count, the times come from further long runs, in the steady state.".to_owned());
    }
    if rows.iter().any(|row| row.timed == Timed::TaskOfStream) {
        lines.push("In a stream, the times are those of one task; cost, calls and tokens are of all tasks.".to_owned());
    }

    if has_failures(comparison) {
        lines.push(
            "A success is an answer with no failed call, no simulated error and no loop cut off by its cap.".to_owned(),
        );
    }
    if (0..rows.len()).filter_map(|index| slower_by(comparison, index)).any(|gap| has_interval(gap.half_width)) {
        lines.push("Brackets are 95 % intervals.".to_owned());
    }
    lines
}
