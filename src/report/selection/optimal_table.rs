//! Table and JSON of `brooks optimal`.
//!
//! "The front" is the Pareto front: the teams that no other team beats in every respect. A team's standing tells how it
//! compares with the best team, or why it was ruled out: `Late` misses the deadline, `Dear` exceeds the budget, and a
//! `Twin` gives the same runs as another team.

use serde_json::{Value, json};

use crate::engine::SECONDS_PER_HOUR;
use crate::experiment::PointResult;
use crate::experiment::advice::TimeMetric;
use crate::experiment::optimal::{
    CandidateTeam, Objective, OptimalResult, Pays, Shortfall, SizeStep, TeamStanding, stops,
};
use crate::experiment::requests::RequestMetric;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table, Tint};
use crate::report::wording::terms::{Terms, time_name};
use crate::report::{json_interval, json_noise, selection::refused, wording::outcome, wording::team_names};
use crate::scaling::kim_nelson::End;
use crate::scaling::{Interval, Proportion, Summary};

/// Columns by importance, for tables that have to be narrow.
pub(crate) const IMPORTANT: [&str; 9] = [
    "agents",
    "architecture",
    "makespan_s.mean",
    "quality.mean",
    "worse_by",
    "standing",
    "cost.mean",
    "tokens.mean",
    "on_time",
];

/// Formats a cost in dollars or tokens.
pub(in crate::report) fn cost(value: f64, has_prices: bool) -> String {
    if has_prices { number::money(value) } else { format!("{} tokens", number::tokens(value)) }
}

/// Formats a team's mean with its interval in the unit of the objective.
fn measured(team: &CandidateTeam, objective: Objective, has_prices: bool) -> String {
    let Some(summary) = team.runs.figure(objective) else { return number::NONE.to_owned() };
    let Interval { estimate, half_width } = summary.interval();
    if objective == Objective::Time {
        return number::interval_seconds(estimate, half_width);
    }

    let low = (estimate - half_width).max(0.0);
    let high = estimate + half_width;
    if objective == Objective::Quality {
        // Quality is at most 1.
        return number::interval_percent(estimate, low, high.min(1.0));
    }
    let show = if has_prices { number::money } else { number::tokens };
    if half_width.is_finite() { format!("{} [{}, {}]", show(estimate), show(low), show(high)) } else { show(estimate) }
}

/// Names how a team compares with the best one in the objective. The advice also weighs the cost, so the advised team can
/// be behind in that figure without being a worse choice.
fn standing(team: &CandidateTeam, is_advised: bool) -> &'static str {
    match team.standing {
        TeamStanding::Worse if is_advised => "advised",
        TeamStanding::Best => "best",
        TeamStanding::Alike => "alike",
        TeamStanding::Worse => "worse",
        TeamStanding::Incomplete => "incomplete",
        TeamStanding::Late => "late",
        TeamStanding::Dear => "dear",
        TeamStanding::Twin(_) => "twin",
    }
}

fn is_same_team(team: &CandidateTeam, other: Option<&CandidateTeam>) -> bool {
    other.is_some_and(|other| std::ptr::eq(team, other))
}

/// Builds the `short` table, given the advised team.
pub(super) fn short_with(answer: &OptimalResult, advised: Option<&CandidateTeam>) -> (Table, usize) {
    let mut shown = ranked_teams(answer);
    shown.retain(|team| {
        team.on_front
            || matches!(team.standing, TeamStanding::Best | TeamStanding::Alike)
            || is_same_team(team, advised)
    });
    (table(answer, &shown, advised), answer.teams.len() - shown.len())
}

/// Names a team's organisation, leaving out parameters that are not needed to tell it from the other candidates.
pub(in crate::report) fn short_organisation(answer: &OptimalResult, team: &CandidateTeam) -> String {
    let labels: Vec<&str> = answer.question.variants.iter().map(|variant| variant.label.as_str()).collect();
    if team.mix.is_some() {
        team.organisation()
    } else {
        team_names::short_name(&team.architecture, &labels).to_owned()
    }
}

/// Builds the `summary` table for the teams at the indices `shown`. Calls replace tokens that nobody stated.
pub(super) fn summary_with(
    answer: &OptimalResult,
    shown: &[usize],
    advised: Option<usize>,
    terms: Terms,
    states_tokens: bool,
) -> Table {
    let room_for_mark = if advised.is_some() { "  " } else { "" };
    let mut table = Table::new(vec![
        Column::number("agents", terms.sizes()),
        Column::text("architecture", if compares_architectures(answer) { "architecture" } else { "setting" }),
        Column::number("time", &format!("{}{room_for_mark}", time_name(answer.time()))),
        Column::number("response_p95", "p95"),
        Column::number("simulated", "simulated"),
        Column::number("cost", "cost"),
        Column::number("tokens", "tokens"),
        Column::number("calls", "calls"),
        Column::number("quality", "quality"),
        Column::number("completed", "finished"),
        Column::number("on_time", "on time"),
        Column::text("note", ""),
    ]);

    for &index in shown {
        let team = &answer.teams[index];
        let figures = answer.outcome(team);
        let figures = figures.as_ref();
        let mut time = Cell::shown(figures.map(|figures| figures.judged().1.mean), number::seconds);
        if advised == Some(index) {
            time.shown.push_str(" *");
            time.tint = Tint::Good;
        } else {
            time.shown.push_str(room_for_mark);
        }

        let calls = team.runs.row().and_then(PointResult::served_calls);
        table.push(vec![
            Cell::count(team.agents.into()),
            Cell::text(short_organisation(answer, team)),
            time,
            Cell::shown(figures.and_then(|figures| figures.response_p95), number::seconds),
            Cell::shown(figures.and_then(outcome::time_before_correction), number::seconds),
            Cell::shown(figures.and_then(outcome::mean_cost), number::money),
            Cell::shown(figures.and_then(outcome::tokens_if_unpriced), number::tokens),
            Cell::optional(calls, |calls| Cell::count(calls.round() as u64)),
            Cell::shown(figures.map(|figures| figures.quality.mean), number::quality),
            Cell::shown(Some(team.runs.completing()), number::percent_of),
            Cell::shown(team.on_time.map(|share| share.estimate()), |share| share_on_time(answer, share)),
            Cell::text(remark(answer, team)),
        ]);
    }

    table.retain(|column, _| match column.key.as_str() {
        "architecture" => answer.question.variants.len() > 1,
        "tokens" => states_tokens,
        "calls" => !states_tokens && !answer.has_prices,
        _ => true,
    });
    outcome::drop_uninformative(&mut table);
    table
}

/// Returns false if the variants are other settings, such as those of `--between`.
pub(super) fn compares_architectures(answer: &OptimalResult) -> bool {
    answer.question.variants.iter().all(|variant| variant.settings.iter().any(|(path, _)| path == "architecture"))
}

/// Formats a share in whole percent, unless it would then read like the required share.
fn share_on_time(answer: &OptimalResult, share: f64) -> String {
    let whole = number::whole_percent(share);
    if whole == number::whole_percent(answer.question.on_time) { number::percent_of(share) } else { whole }
}

/// Says why a team cannot be advised, unless its share of runs on time already does.
fn remark(answer: &OptimalResult, team: &CandidateTeam) -> String {
    match answer.shortfall(team) {
        Some(Shortfall::Incomplete) => "finishes too rarely".to_owned(),
        Some(Shortfall::OverBudget) => "over budget".to_owned(),
        Some(Shortfall::CloseToBudget) => "too close to the budget to tell".to_owned(),
        Some(Shortfall::CloseToDeadline) => {
            format!("too close to {} to tell", number::percent_of(answer.question.on_time))
        }
        Some(Shortfall::Late) | None => String::new(),
    }
}

/// Files keep the standing's name. People see whether the team is known to miss a limit.
fn standing_cell(answer: &OptimalResult, team: &CandidateTeam, is_advised: bool) -> Cell {
    let name = standing(team, is_advised);
    let shown = match answer.shortfall(team) {
        Some(Shortfall::CloseToBudget | Shortfall::CloseToDeadline) => "undecided",
        Some(Shortfall::OverBudget) => "over budget",
        _ => name,
    };
    Cell { shown: shown.to_owned(), ..Cell::text(name) }
}

/// Builds the `full` table, given the advised team.
pub(super) fn full_with(answer: &OptimalResult, advised: Option<&CandidateTeam>) -> Table {
    table(answer, &ranked_teams(answer), advised)
}

/// Returns the team's mean for the objective, negated if necessary so that lower is better.
pub(super) fn score(team: &CandidateTeam, objective: Objective) -> f64 {
    let mean = team.runs.figure(objective).map_or(f64::INFINITY, |summary| summary.mean);
    if objective == Objective::Quality { -mean } else { mean }
}

fn rank(standing: TeamStanding) -> u32 {
    match standing {
        TeamStanding::Best => 0,
        TeamStanding::Alike => 1,
        TeamStanding::Worse | TeamStanding::Late | TeamStanding::Dear => 2,
        TeamStanding::Incomplete | TeamStanding::Twin(_) => 3,
    }
}

/// Orders teams by standing, then by the objective.
fn ranked_teams(answer: &OptimalResult) -> Vec<&CandidateTeam> {
    let objective = answer.question.objective;
    let mut teams: Vec<(&CandidateTeam, u32, f64)> =
        answer.teams.iter().map(|team| (team, rank(team.standing), score(team, objective))).collect();
    teams.sort_by(|(_, rank_a, score_a), (_, rank_b, score_b)| rank_a.cmp(rank_b).then(score_a.total_cmp(score_b)));
    teams.into_iter().map(|(team, ..)| team).collect()
}

/// Builds a table of `teams` with their intervals, without the columns that would say nothing.
fn table(answer: &OptimalResult, teams: &[&CandidateTeam], advised: Option<&CandidateTeam>) -> Table {
    // If the teams are judged by another time than the makespan, that time gets a column of its own.
    let latency = if answer.time() == TimeMetric::Makespan { None } else { Some(answer.time()) };
    let cost_key = if answer.has_prices { "cost" } else { "tokens" };
    let cost_scope = if latency.is_some() { " of a run" } else { "" };
    let mut columns = vec![
        Column::number("agents", "agents"),
        Column::text("architecture", "architecture"),
        Column::number("makespan_s.mean", "mean time [95 %]"),
        Column::number(&format!("{cost_key}.mean"), &format!("{cost_key}{cost_scope} [95 %]")),
        Column::number("quality.mean", "quality [95 %]"),
        Column::number("worse_by", "worse by [95 %]"),
        Column::number("on_time", "on time [95 %]"),
        Column::text("standing", "standing"),
        Column::text("front", "front"),
        Column::number("runs", "runs"),
        Column::number("completed", "completed"),
    ];

    if let Some(time) = latency {
        columns.push(Column::number(&format!("{}.mean", time.name()), &format!("{} [95 %]", time_name(time))));
    }
    columns.push(Column::number("response_p95_s.mean", "p95"));
    columns.push(Column::number("request_mean_s.mean", "mean response time"));
    columns.push(Column::text("advice", "advice"));

    // The standing goes by the objective alone, so the best team need not be the advised one.
    let ruled_out = answer.rule_choice().and_then(|choice| answer.team(choice.lower_quality?));
    let remarks = [(advised, "advised"), (ruled_out, "lower quality")];

    let mut table = Table::new(columns);
    for team in teams {
        let mut cells = standard_cells(answer, team, is_same_team(team, advised));
        if latency.is_some() {
            cells.push(mean_cell(answer, team, Objective::Time));
        }
        cells.push(Cell::shown(answer.outcome(team).and_then(|outcome| outcome.response_p95), number::seconds));
        let request_mean = team.runs.row().and_then(|row| row.request_metric(RequestMetric::Mean));
        cells.push(Cell::shown(request_mean.map(|mean| mean.value), number::seconds));
        let remark = remarks.iter().find(|(other, _)| is_same_team(team, *other));
        cells.push(Cell::text(remark.map_or("", |(_, remark)| remark)));
        table.push(cells);
    }

    let all_complete = teams.iter().filter_map(|team| team.runs.row()).all(|row| row.completed == row.runs);
    let has_deadline = answer.question.deadline.is_some();
    table.retain(|column, cells| match column.key.as_str() {
        "response_p95_s.mean" => latency == Some(TimeMetric::Response),
        "request_mean_s.mean" => latency != Some(TimeMetric::Response) && cells.iter().any(|cell| !cell.raw.is_empty()),
        "on_time" => has_deadline,
        "completed" => !all_complete,
        // The quality is shown only if it is below 1 for some team.
        "quality.mean" => cells.iter().any(|cell| !matches!(cell.raw.as_str(), "1" | "")),
        _ => true,
    });
    table
}

/// Returns the cells of the columns that every table has, from the team size to the completed runs.
fn standard_cells(answer: &OptimalResult, team: &CandidateTeam, is_advised: bool) -> Vec<Cell> {
    let tint = match team.standing {
        TeamStanding::Best => Tint::Good,
        TeamStanding::Incomplete | TeamStanding::Late | TeamStanding::Dear => Tint::Bad,
        _ => Tint::Plain,
    };
    let row = team.runs.row();
    let makespan = row.and_then(PointResult::makespan);
    vec![
        Cell::count(u64::from(team.agents)),
        Cell::text(team.organisation()),
        Cell::interval(makespan.map(Summary::interval), number::interval_seconds),
        mean_cell(answer, team, Objective::Cost),
        mean_cell(answer, team, Objective::Quality),
        Cell::optional(team.worse_by, |by| Cell::number(by.estimate, format_difference(by, answer))),
        Cell::optional(team.on_time, share_cell),
        standing_cell(answer, team, is_advised).tinted(tint),
        Cell::text(if team.on_front { "yes" } else { "no" }),
        Cell::count(row.map_or(0, |row| row.runs) as u64),
        Cell::count(row.map_or(0, |row| row.completed) as u64),
    ]
}

fn mean_cell(answer: &OptimalResult, team: &CandidateTeam, objective: Objective) -> Cell {
    let mean = team.runs.figure(objective).map(|summary| summary.mean);
    Cell::shown(mean, |_| measured(team, objective, answer.has_prices))
}

fn share_cell(share: Proportion) -> Cell {
    Cell::number(share.estimate(), number::interval_percent(share.estimate(), share.low, share.high))
}

/// Formats the difference from the best team in the objective's unit.
fn format_difference(by: Interval, answer: &OptimalResult) -> String {
    let show = if answer.has_prices { number::money } else { number::tokens };
    let signed = |value: f64| if value < 0.0 { format!("-{}", show(-value)) } else { show(value) };
    match answer.question.objective {
        Objective::Time => number::difference_seconds(by.estimate, by.half_width),
        Objective::Quality => number::interval_percent(by.estimate, by.low(), by.high()),
        Objective::Cost | Objective::CostWithTime if by.half_width.is_finite() => {
            format!("{} [{}, {}]", signed(by.estimate), signed(by.low()), signed(by.high()))
        }
        Objective::Cost | Objective::CostWithTime => signed(by.estimate),
    }
}

/// Returns the JSON of `to_json`, given the advised team.
pub(super) fn json_with(answer: &OptimalResult, advised: Option<&CandidateTeam>) -> Value {
    let question = &answer.question;
    let value_of_hour = match question.pays {
        Pays::Worth(value_of_second) => Some(value_of_second * SECONDS_PER_HOUR),
        Pays::Share(_) => None,
    };

    let alike: Vec<Value> = answer
        .teams
        .iter()
        .filter(|team| team.standing == TeamStanding::Alike)
        .map(|team| team_json(team, answer, advised))
        .collect();

    let limit = |seconds: f64| json!({ "seconds": seconds, "on_time": question.on_time });
    let deadline = if answer.response_limit().is_none() { question.deadline } else { None };
    let ranked = ranked_teams(answer);
    let front: Vec<Value> =
        ranked.iter().filter(|team| team.on_front).map(|team| team_json(team, answer, advised)).collect();
    let teams: Vec<Value> = ranked.iter().map(|team| team_json(team, answer, advised)).collect();
    json!({
        "objective": question.objective.name(),
        "cost_unit": if answer.has_prices { "$" } else { "tokens" },
        "best": answer.best.and_then(|best| answer.team(best)).map(|team| team_json(team, answer, advised)),
        "advised": advised.map(|team| advised_json(team, answer)),
        "indistinguishable": alike,
    "selection": selection_json(answer),
        "deadline": deadline.map(limit),
        "response_time": answer.response_limit().map(limit),
        "budget": question.budget,
        "value_of_time_per_hour": value_of_hour,
        "stops_paying": stops(&answer.steps).map(step_json),
        "pays_again": answer.later.as_ref().map(step_json),
        "steps": answer.steps.iter().map(step_json).collect::<Vec<_>>(),
        "front": front,
        "common_random_numbers": json_noise(&answer.noise),
        "teams": teams,
        "refused": refused::to_json(&answer.refused),
    })
}

/// Returns the place of a team in the key `teams` and in the CSV.
pub(super) fn rank_of(answer: &OptimalResult, team: Option<&CandidateTeam>) -> Option<usize> {
    ranked_teams(answer).iter().position(|other| is_same_team(other, team))
}

/// Returns the key `chosen`, in the form that a sweep gives it.
pub(super) fn chosen_json(answer: &OptimalResult, advised: Option<&CandidateTeam>, is_settled: bool) -> Value {
    let Some(team) = advised else { return json!([]) };
    let time = answer.outcome(team).map(|outcome| outcome.time);
    let decision =
        answer.decision().filter(|decision| std::ptr::eq(&raw const answer.teams[decision.choice.team], team));
    let ties = decision.iter().flat_map(|decision| &decision.ties).filter_map(|&tie| rank_of(answer, answer.team(tie)));
    json!([{
        "row": rank_of(answer, advised), "agents": team.agents, "architecture": team.architecture,
        "axes": { "agents": team.agents.to_string(), "architecture": team.architecture },
        "time_s": time.map(|time| json!({ "mean": time.mean, "p10": time.p10, "p90": time.p90 })),
        "tied_rows": ties.collect::<Vec<_>>(), "settled": is_settled, "demand": null, "open": false,
    }])
}

/// Describes the procedure that selected the best team; `None` if no selection took place.
fn selection_json(answer: &OptimalResult) -> Option<Value> {
    let selection = answer.selection.as_ref()?;
    let question = &answer.question;
    let end = match selection.end {
        End::Alone => "alone",
        End::WithinZone => "within_zone",
        End::RanOut => "ran_out",
    };
    Some(json!({
        "procedure": "Kim-Nelson 2001",
        "confidence": question.confidence,
        "indifference": question.indifference_zone,
        "indifference_zone": answer.indifference_zone,
        "teams": answer.choice,
        "replications": selection.replications,
        "pilot": question.pilot,
        "runs": answer.runs(),
        "end": end,
    }))
}

/// Describes a step to the next team size: the time that it saves (`buys`), the cost that it adds (`costs`), and
/// whether it is worthwhile (`pays`).
fn step_json(step: &SizeStep) -> Value {
    let seconds = json_interval(step.buys);
    let costs = json_interval(step.costs);
    json!({ "agents": step.from, "next": step.to, "buys_s": seconds, "costs": costs, "pays": step.pays })
}

/// Describes the advised team. A twin is never compared with other teams, so it is ranked as the team that it equals.
fn advised_json(team: &CandidateTeam, answer: &OptimalResult) -> Value {
    let original = answer.original(team);
    let mut json = team_json(team, answer, Some(team));
    let is_advised = true;
    json["standing"] = standing(original, is_advised).into();
    json["worse_by"] = original.worse_by.map(json_interval).into();
    json["on_front"] = original.on_front.into();
    json
}

fn team_json(team: &CandidateTeam, answer: &OptimalResult, advised: Option<&CandidateTeam>) -> Value {
    let row = team.runs.row();
    let metric = |name: &str| metric_json(row?, name);
    let figure = |objective| team.runs.figure(objective).map(|summary| json_interval(summary.interval()));
    let has_value = matches!(answer.question.pays, Pays::Worth(_));
    let with_time = if has_value { figure(Objective::CostWithTime) } else { None };
    let twin = match team.standing {
        TeamStanding::Twin(index) => answer.team(index).map(|twin| json!([twin.agents, twin.organisation()])),
        _ => None,
    };

    let mut json = json!({
        "agents": team.agents,
        "architecture": team.architecture,
        "profiles": team.mix,
        "standing": standing(team, is_same_team(team, advised)),
        "same_as": twin,
        "makespan_s": metric("makespan_s"),
        "cost": figure(Objective::Cost),
        "quality": figure(Objective::Quality),
        "cost_with_time": with_time,
        "worse_by": team.worse_by.map(json_interval),
        "on_front": team.on_front,
        "on_time": team.on_time.map(|share| json!({ "share": share.estimate(), "ci95": [share.low, share.high] })),
        "in_budget": team.in_budget,
        "runs": row.map_or(0, |row| row.runs),
        "completed": row.map_or(0, |row| row.completed),
        "simulated_runs": team.runs.len(),
    });
    json[answer.time().name()] = metric(answer.time().name()).into();
    if answer.outcome(team).is_some_and(|outcome| outcome.response_p95.is_some()) {
        json["response_p95_s"] = metric("response_p95_s").into();
    }
    if row.is_some_and(PointResult::has_requests) {
        for name in [RequestMetric::Mean, RequestMetric::Cost, RequestMetric::Tokens].map(RequestMetric::name) {
            json[name] = metric(name).into();
        }
    }
    json
}

/// Describes a metric of a row with its interval, which need not be symmetric for a figure of requests.
fn metric_json(row: &PointResult, name: &str) -> Option<Value> {
    if name == RequestMetric::Cost.name() && row.lacks_prices() {
        return None;
    }
    match RequestMetric::named(name).and_then(|metric| row.request_metric(metric)) {
        Some(estimate) => Some(json!({ "mean": estimate.value, "ci95": [estimate.low, estimate.high] })),
        None => row.metric(name).map(|summary| json_interval(summary.interval())),
    }
}
