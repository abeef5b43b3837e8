//! The first lines of the answer to a sweep: which team to use, and why.
//!
//! An axis is either a choice that the user makes, such as the team size, or a condition that the user must live with.
//! The rows that share their conditions form a group, and each group gets its own advice.

use crate::experiment::advice::{AdviceGoal, FastestAmong, Subject, TeamChoice, group_rows};
use crate::experiment::causes::NOTABLE;
use crate::experiment::summary::findings::{Claim, Gap};
use crate::experiment::summary::ranking::loses_to_one_agent;
use crate::problem::plural;
use crate::report::document::{Headline, Role};
use crate::report::measured::advice::overruling_among;
use crate::report::render::number;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::sweeps::sweep_answer::{beyond_log, effect, provider, searched, size_reasons, spending, stream};
use crate::report::wording::advice::{baseline_name, nothing_completed};
use crate::report::{listed, wording::conditions, wording::job, wording::outcome, wording::retries, wording::streams};
use crate::scenario::ScenarioFile;
use crate::spec::Spec;

/// A sentence names at most this many kinds of team.
const MOST_NAMED: usize = 3;
/// The number of runs that a warning suggests for a point with fewer runs than this.
const SUGGESTED_RUNS: usize = 100;
/// The number of runs that a warning suggests for any other point.
const SUGGESTED_MANY_RUNS: usize = 1_000;

/// Returns the headline: the advice or the reason why there is none, followed by warnings.
pub(super) fn build(view: &SweepView<'_>) -> Headline {
    let mut headline = advice(view);
    if let Some(caveat) = searched::skipped_search(view) {
        headline.append_sentence(caveat);
    }
    headline.add(Role::Reason, provider::avoided_losses_line(view));
    headline.add(Role::Alarm, stream::overload_alarm(view));

    // The paced client is the remedy for refusals, so it follows the line that counts them.
    let mut limit_line = provider::limit_line(view);
    if !provider::reports_refusals(view) {
        // The advice on several conditions stays together.
        let role = if view.advice.groups.len() > 1 { Role::Warning } else { Role::Qualifier };
        headline.add(role, limit_line.take());
    }
    // The lines on a team beyond its log take the place of the demand.
    if view.findings.decision.only.is_none_or(|row| beyond_log::lines(view, row).is_empty()) {
        headline.add(Role::Warning, provider::demand_line(view));
    }

    headline.add(Role::Warning, limit_line);
    headline.add(Role::Warning, provider::retries_line(view));
    headline.add(Role::Warning, unsettled_warning(view));
    headline.add(Role::Warning, outcome::correction_note(view.advice.outcomes.iter().flatten()));
    headline
}

/// Amends the `lines` of a summary, which knows only the usual rule and the rows of its table.
pub(super) fn of_overview(view: &SweepView<'_>, mut lines: Vec<String>) -> Vec<String> {
    let Some(advice) = lines.first_mut() else { return lines };
    if let Some(searched) = searched_conditions(view) {
        *advice = searched.into_lines().join(" ");
    } else if let Some(caveat) = searched::skipped_search(view) {
        *advice = format!("{advice} {caveat}");
    }
    lines
}

/// Returns the advice on several conditions if some are open, or if a deadline or a budget decides.
fn searched_conditions(view: &SweepView<'_>) -> Option<Headline> {
    let open = searched::open_contests(view);
    let limited = searched::limited_contests(view);
    if open.is_empty() && limited.is_empty() {
        return None;
    }
    let mut fixed_groups = view.advice.groups.iter().filter(|(rows, _)| !view.findings.summary.is_scaled(rows[0]));
    let group_count = fixed_groups.clone().count();
    if group_count == 1 {
        let (rows, choice) = fixed_groups.next()?;
        return Some(for_group(view, rows, *choice));
    }

    let mut lines = Vec::new();
    let mut advised = view.starred_rows();
    advised.retain(|&row| !view.findings.summary.is_scaled(row));
    if advised.len() == group_count {
        lines.push(advice_across_conditions(view, &advised, false));
    } else if advised.len() <= MOST_NAMED {
        for &row in &advised {
            let condition = searched::conditions_of(view, &[row]);
            lines.push(format!("Use {} {condition}: {}.", view.team_in_words(row), figures(view, row)));
        }
    } else {
        lines.push(format!("Use {} {}.", range_of_teams(view, &advised), searched::conditions_of(view, &advised)));
    }
    if let Some(contest) = limited.first() {
        let words = searched::selection_words(view, contest);
        let missed: Vec<usize> = fixed_groups.filter(|(_, choice)| choice.is_none()).map(|(rows, _)| rows[0]).collect();
        lines.extend((!advised.is_empty()).then(|| words.rule_for_each(advised.len())));
        lines.extend((!missed.is_empty()).then(|| words.none_shown(&searched::conditions_of(view, &missed))));
    }

    if open.len() == group_count {
        lines.extend(searched::cost_of_each_condition(view));
        lines.extend(searched::all_open(view));
    } else if let [only] = open {
        let mut words = searched::trade_off_words(view, only);
        let condition = searched::conditions_of(view, &[only.row]);
        words.scope = Some(words.scope.map_or(condition.clone(), |kind| format!("{condition} and {kind}")));
        lines.push(words.sizes() + ".");
    } else if !open.is_empty() {
        let rows: Vec<usize> = open.iter().map(|contest| contest.row).collect();
        lines.push(format!("More agents keep helping {}.", searched::conditions_of(view, &rows)));
    }
    lines.extend(open.first().map(|contest| searched::trade_off_words(view, contest).how_to_settle()));
    Some(Headline::new(lines))
}

/// Returns the advice in the form that suits the sweep, or the reason why there is none.
fn advice(view: &SweepView<'_>) -> Headline {
    let groups = &view.advice.groups;
    if groups.is_empty() {
        return Headline::new(vec!["The sweep has no finished point.".to_owned()]);
    }

    if let Some(headline) = searched_conditions(view) {
        return headline;
    }

    let advised_rows = view.advised_rows();
    let work_grows_with_team = view.findings.summary.ranks_by_rate();
    if work_grows_with_team {
        let has_one_decision = view.findings.decision.only.is_some();
        if has_one_decision && let [row] = advised_rows[..] {
            let mut headline = Headline::new(vec![advice_by_work_rate(view, row)]);
            headline.add(Role::Reason, explain_lower_work_rate(view, row));
            return headline;
        }
    } else if let [(rows, choice)] = &groups[..] {
        return for_group(view, rows, *choice);
    }
    if !advised_rows.is_empty() {
        return advice_by_condition(view, &advised_rows);
    }

    let has_nothing_to_choose = groups.iter().all(|(rows, _)| rows.len() == 1);
    if has_nothing_to_choose && let Some(sentence) = effect::sentence(view) {
        return Headline::new(vec![sentence]);
    }
    let all_rows: Vec<usize> = (0..view.sweep.rows.len()).collect();
    Headline::new(explain_no_advice(view, &all_rows))
}

/// Warns that more runs could change the advice, and names the option that adds runs.
fn unsettled_warning(view: &SweepView<'_>) -> Option<String> {
    let advised = &view.findings.decision.advised;
    let unsettled = advised.iter().filter(|advice| !advice.is_settled).map(|advice| advice.row);
    // A selection has settled its choice with runs of its own.
    let has_limits = !searched::limited_contests(view).is_empty();
    let unsettled_rows: Vec<usize> =
        unsettled.filter(|&row| !has_limits && !view.findings.summary.is_open(row)).collect();
    if unsettled_rows.is_empty() {
        return None;
    }

    if view.findings.summary.is_sampled {
        return Some(outcome::UNSETTLED_BY_SAMPLING.to_owned());
    }
    if let Some(&row) = unsettled_rows.iter().find(|row| view.advice.unproven.contains(row)) {
        let runs = view.sweep.rows[row].runs;
        let enough = if runs < SUGGESTED_RUNS { SUGGESTED_RUNS } else { SUGGESTED_MANY_RUNS };
        return Some(format!("Runs can fail here, and {runs} cannot show that this is rare; try --reps {enough}."));
    }

    let choices = match advised.len() {
        1 => "this choice".to_owned(),
        all => format!("{} of {all} choices", unsettled_rows.len()),
    };
    if view.is_comparison {
        return Some(format!("Too few runs to settle {choices}; --reps sets more."));
    }
    Some(outcome::unsettled(&choices, view.is_adaptive))
}

/// Returns the advice on work that grows with the team, such as "Use 8 agents for the most work per hour: 5.2 times
/// as much as one agent."
pub(super) fn advice_by_work_rate(view: &SweepView<'_>, advised: usize) -> String {
    let row = &view.sweep.rows[advised];
    let baseline = baseline_name(row.over_one_agent);
    let team = team_of_growing_job(view, advised);
    let factor = if row.agents > 1 { row.speedup.map(|speedup| speedup.estimate) } else { None };
    if view.findings.summary.busiest_team(advised).is_some() {
        let rate = factor.map(|factor| format!(": {factor:.1} times as much work per hour as {baseline}"));
        return format!("Use {team}{}.", rate.unwrap_or_default());
    }
    let rate = factor.map_or_default(|factor| format!(": {factor:.1} times as much as {baseline}"));

    let is_largest = view.findings.summary.largest_team == Some(row.agents);
    let limit = if is_largest { " It is the largest team tried." } else { "" };
    format!("Use {team} for the most work per hour{rate}.{limit}")
}

/// Says that the fastest team is no more expensive, unless the runs have no tokens to show that.
fn same_cost_clause(view: &SweepView<'_>) -> &'static str {
    let has_tokens = view.advice.outcomes.iter().flatten().any(|team| team.tokens > 0.0);
    if has_tokens { ", which costs about the same" } else { "" }
}

fn team_of_growing_job(view: &SweepView<'_>, row: usize) -> String {
    if view.advice.choices.is_empty() { plural(view.sweep.rows[row].agents, "agent") } else { view.team_in_words(row) }
}

/// Says why the `advised` team of a growing job is preferred to one that does more work per hour, if there is one.
fn explain_lower_work_rate(view: &SweepView<'_>, advised: usize) -> Option<String> {
    let busiest = view.findings.summary.busiest_team(advised)?;
    let tolerance = number::percent_of(AdviceGoal::default().time_tolerance);
    let rival =
        format!("{} would do {} more", team_of_growing_job(view, busiest.row), number::percent(busiest.extra_work));

    Some(match busiest.extra_cost.map(number::percent) {
        Some(extra_cost) => format!(
            "It is the cheapest team within {tolerance} of the most work per hour. {rival}, at {extra_cost} higher \
             cost per unit of work."
        ),
        None => format!(
            "It is the smallest team within {tolerance} of the most work per hour. {rival}, at about the same cost \
             per unit of work."
        ),
    })
}

/// Returns true if one agent was not tried, but is faster than the `advised` team.
pub(super) fn loses_to_untried_agent(view: &SweepView<'_>, advised: usize) -> bool {
    let rows: Vec<usize> = (0..view.sweep.rows.len()).collect();
    speedup_over_untried_single_agent(view, &rows, advised, None).is_some_and(loses_to_one_agent)
}

/// Returns the advice on rows that share their conditions.
pub(super) fn for_group(view: &SweepView<'_>, rows: &[usize], choice: Option<TeamChoice>) -> Headline {
    // Measurements of real teams can overrule the simulation.
    if let Some(lines) = overruling_among(view.sweep, &view.findings, rows) {
        return Headline::new(lines);
    }
    if let Some(headline) = for_searched_group(view, rows, choice) {
        return headline;
    }
    let Some(choice) = choice else { return Headline::new(explain_no_advice(view, rows)) };
    let Some(team) = view.advice.outcomes[choice.team] else { return Headline::new(explain_no_advice(view, rows)) };
    if adds_only_work(view, choice.team) {
        return Headline::new(cost_of_each_size(view, rows));
    }
    let summary = format!("{}: {}", view.team_in_words(choice.team), figures(view, choice.team));
    if rows.len() == 1 {
        // The percentiles of a stream already show how much its tasks vary.
        if stream::has_task_figures(view) {
            return Headline::new(vec![summary + "."]);
        }
        let mut headline = Headline::new(vec![summary + "."]);
        headline.add(Role::Advice, [outcome::range(&team)]);
        headline.add(Role::Proviso, beyond_log::lines(view, choice.team));
        return headline;
    }

    let speedup_clause = speedup_clause(view, choice.team, team.correction).unwrap_or_default();
    let mut tied = view.ties(rows);
    if view.advice.groups.len() == 1 {
        drop_disputed_ties(view, choice.team, &mut tied);
    }
    let summary = format!("{summary}{speedup_clause}{}.", ties_clause(view, &tied));
    let speedup = speedup_over_untried_single_agent(view, rows, choice.team, team.correction);
    let first_line = if speedup.is_some_and(loses_to_one_agent) {
        format!("One agent is faster than the best team tried. That team is {summary}")
    } else if let Some(proviso) = &view.proviso {
        format!("{proviso}, the best is {summary}")
    } else if view.findings.focus.subject.real_run().is_some() {
        format!("The best guess from one run is {summary}")
    } else {
        format!("Use {summary}")
    };

    let mut headline = Headline::new(vec![first_line]);
    let beyond_log = beyond_log::lines(view, choice.team);
    let cheaper = spending::cheaper_choice(view, choice.team);
    if beyond_log.is_empty() {
        let reasons: Vec<String> = [explain_choice(view, rows, choice)].into_iter().chain(cheaper).collect();
        headline.add(Role::Reason, [reasons.join(" ")]);
    } else {
        headline.add(Role::Reason, (choice.team != choice.fastest).then(|| explain_choice(view, rows, choice)));
        headline.add(Role::Proviso, beyond_log);
        headline.add(Role::Warning, cheaper);
    }
    if matches!(view.advice.metric.as_str(), "quality" | "all_right") {
        headline.add(Role::Warning, highest_quality(view, rows, choice.team));
    }
    if speedup.is_some_and(|speedup| speedup <= 1.0 && !loses_to_one_agent(speedup)) {
        headline.add(Role::Warning, ["One agent alone is as fast.".to_owned()]);
    }
    headline
}

/// Returns true if one agent is `advised` only because the job is a single piece, to which each further agent adds calls.
/// Such a team, like a debate, is meant to give better answers, and the simulation shows only what it costs.
pub(super) fn adds_only_work(view: &SweepView<'_>, advised: usize) -> bool {
    let [curve] = &view.curves[..] else { return false };
    let is_single_piece = view.sweep.width == Some(1) && view.is_along_agents() && curve.len() > 1;
    let is_about_time = view.metric == "makespan_s" && view.findings.focus.limits.is_empty();
    if !is_single_piece || !is_about_time || view.sweep.rows[advised].agents > 1 {
        return false;
    }

    let tokens: Option<Vec<f64>> = curve.iter().map(|&row| Some(view.advice.outcomes[row]?.tokens)).collect();
    tokens.is_some_and(|tokens| tokens.windows(2).all(|pair| pair[1] > (1.0 + NOTABLE) * pair[0]))
}

/// Returns "Each agent adds work. 1 agent: 15.0 s and $0.0090; 3 agents: ...", for the first sizes and the last.
fn cost_of_each_size(view: &SweepView<'_>, rows: &[usize]) -> Vec<String> {
    let mut named = rows.to_vec();
    named.sort_by_key(|&row| view.sweep.rows[row].agents);
    let last = named.len() - 1;
    named.drain(last.min(MOST_NAMED - 1)..last);

    let sizes = named.iter().map(|&row| format!("{} for {}", figures(view, row), view.sweep.rows[row].agents));
    vec![
        format!("Each agent adds work: {}.", sizes.collect::<Vec<_>>().join("; ")),
        "No team is faster than one agent. Whether a team answers better is not simulated.".to_owned(),
    ]
}

/// Returns the trade-off of an open curve, or the outcome of a selection within limits.
fn for_searched_group(view: &SweepView<'_>, rows: &[usize], choice: Option<TeamChoice>) -> Option<Headline> {
    let search = &view.findings.search;
    let first_row = *rows.first()?;
    let beyond_log = choice.map_or_default(|choice| beyond_log::lines(view, choice.team));
    if let Some(open) = search.open_at(first_row) {
        let mut lines = searched::trade_off_words(view, open).lines();
        if let Some(rival) = searched::only_rival(view, open) {
            lines[0] = format!("{} {rival}", lines[0]);
        }
        return Some(Headline::new([lines, beyond_log].concat()));
    }

    let contest = search.limited_at(first_row)?;
    let words = searched::selection_words(view, contest);
    let exact_times = searched::exact_times_line(contest);
    let Some(TeamChoice { team, .. }) = choice else {
        let lines = searched::without_team(view, rows, words).into_iter().chain(exact_times).collect();
        return Some(Headline::new(lines));
    };
    let speedup = speedup_clause(view, team, view.advice.outcomes[team]?.correction).unwrap_or_default();
    let advice = format!("Use {}: {}{speedup}.", view.team_in_words(team), figures(view, team));
    let reason: Vec<String> = [words.reason()].into_iter().chain(words.other_sizes()).collect();

    let mut headline = Headline::new(vec![advice]);
    headline.add(Role::Reason, [reason.join(" ")]);
    headline.add(Role::Proviso, exact_times.into_iter().chain(beyond_log));
    Some(headline)
}

/// Returns ", 6.6 times as fast as one" for the `advised` team of a single curve, if it is faster than one agent.
fn speedup_clause(view: &SweepView<'_>, advised: usize, correction: Option<f64>) -> Option<String> {
    let summary = &view.findings.summary;
    let point = &view.sweep.rows[advised];
    if summary.verdicts.curves.len() != 1 || view.findings.focus.subject != Subject::Teams || !point.over_one_agent {
        return None;
    }

    let speedup = point.speedup?.estimate / correction.unwrap_or(1.0);
    let factor = number::speedup(speedup, 1);
    let baseline = job::unusual_baseline(summary).unwrap_or("one");
    (speedup > 1.0 + NOTABLE).then(|| format!(", {} times as fast as {baseline}", factor.trim_end_matches('x')))
}

/// Returns the speedup of the `advised` row over one agent, if none of the `rows` is a single agent. The speedup then
/// tells whether one agent would do as well. `correction` is the factor by which the team's time was corrected.
fn speedup_over_untried_single_agent(
    view: &SweepView<'_>,
    rows: &[usize],
    advised: usize,
    correction: Option<f64>,
) -> Option<f64> {
    let point = &view.sweep.rows[advised];
    let has_teams_only = rows.iter().all(|&row| view.sweep.rows[row].agents > 1);
    if !point.over_one_agent || !has_teams_only {
        return None;
    }
    // The upper end of the speedup's interval gives the team the benefit of the doubt.
    Some(point.speedup?.high() / correction.unwrap_or(1.0))
}

/// Explains why a team is advised, and whether it is at the end of the sizes that were tried.
fn explain_choice(view: &SweepView<'_>, rows: &[usize], choice: TeamChoice) -> String {
    if let Some(row) = choice.losing_calls {
        return retries::ruled_out(&view.team(row), &figures(view, row));
    }

    let agents = view.sweep.rows[choice.team].agents;
    let sizes = rows.iter().map(|&row| view.sweep.rows[row].agents);
    let smallest = sizes.clone().min();
    let largest = sizes.max();
    // In a comparison at one size, only `solo` is smaller.
    let has_one_size =
        view.is_comparison && view.findings.summary.verdicts.curves.iter().all(|curve| curve.points.len() == 1);
    let is_largest = largest == Some(agents) && smallest < Some(agents) && !has_one_size;
    // Below two agents there is no smaller team to try, so the lower end is mentioned only from three agents on.
    let is_smallest = agents > 2 && smallest == Some(agents) && largest > Some(agents);
    let is_fastest = choice.fastest == choice.team;

    let size_reason = size_reasons::of_choice(view, choice);
    let on_size = size_reasons::size_sentence(&[size_reason]);
    if is_fastest && let Some(sentence) = on_size {
        return sentence;
    }

    let tolerance = number::percent_of(AdviceGoal::default().time_tolerance);
    let among = match choice.among {
        FastestAmong::All if size_reasons::untried_width(size_reason).is_some() => " tried",
        FastestAmong::All => "",
        FastestAmong::Eligible => " reliable team",
        FastestAmong::BestQuality => " team of the best quality",
    };
    let all_teams_compete = matches!(choice.among, FastestAmong::All);

    let reason = if let Some(row) = choice.lower_quality {
        format!("Ruled out for lower quality: {}: {}.", view.team(row), figures(view, row))
    } else if view.advice.minimises_metric() {
        format!("It has the lowest {} of the teams within {tolerance} of the fastest.", view.title)
    } else if is_fastest && all_teams_compete {
        if is_largest {
            // This sentence already mentions the size, so it needs none of the endings below.
            return "It is the fastest and largest team tried.".to_owned();
        }
        "It is the fastest team tried.".to_owned()
    } else if is_fastest {
        format!("It is the fastest{among}.")
    } else if choice.wins_by_size || !view.advice.is_decided_by_cost(choice) {
        format!("It is the smallest team within {tolerance} of the fastest{among}{}.", same_cost_clause(view))
    } else {
        format!("It is the cheapest team within {tolerance} of the fastest{among}.")
    };

    if let Some(sentence) = on_size {
        format!("{reason} {sentence}")
    } else if is_largest {
        format!("{reason} The largest team tried was {agents}.")
    } else if is_smallest {
        format!("{reason} The smallest team tried was {agents}.")
    } else {
        reason
    }
}

/// Removes the `tied` rows whose kind of team a finding tells apart from that of the `advised` row. A tie only means
/// that the runs show no difference at one size, so the finding is the stronger statement.
fn drop_disputed_ties(view: &SweepView<'_>, advised: usize, tied: &mut Vec<usize>) {
    if tied.is_empty() {
        return;
    }

    let summary = &view.findings.summary;
    for finding in view.findings.found() {
        let Claim::Choice(comparison) = &finding.claim else { continue };
        let kinds = [summary.kind(finding.rows[0]), summary.kind(finding.rows[1])];
        let covers_size = comparison.sizes.is_none_or(|(from, to)| (from..=to).contains(&summary.agents(advised)));
        if comparison.gap == Gap::Higher && covers_size && kinds.contains(&summary.kind(advised)) {
            tied.retain(|&row| !kinds.contains(&summary.kind(row)));
        }
    }
}

/// Returns "; it ties with A and B" for the `tied` rows, or an empty string if there are none.
fn ties_clause(view: &SweepView<'_>, tied: &[usize]) -> String {
    let Some(&first) = tied.first() else { return String::new() };
    let agents = view.sweep.rows[first].agents;
    outcome::ties_clause(tied, |row| view.team_beside(row, agents))
}

/// Names the reliable point with the highest quality, unless the advised point shows the same figure.
fn highest_quality(view: &SweepView<'_>, rows: &[usize], advised: usize) -> Option<String> {
    let reliable = rows.iter().filter(|&&row| view.advice.outcomes[row].is_some_and(|team| team.is_eligible));
    let qualities = reliable.filter_map(|&row| view.value(row).map(|quality| (row, quality.estimate)));
    let (best_row, best_quality) = qualities.max_by(|(_, a), (_, b)| a.total_cmp(b))?;

    let best = (view.show)(best_quality);
    if best == (view.show)(view.value(advised)?.estimate) {
        return None;
    }
    let is_clearly_higher = view.value(best_row)?.low() > view.value(advised)?.high();
    let verdict =
        if is_clearly_higher { "is better, but not by enough to change the advice" } else { "is not clearly better" };
    Some(format!("The highest {}, {best} with {}, {verdict}.", view.title, view.team(best_row)))
}

/// Formats the time and cost of a row, and the metric that the user asked for.
fn figures(view: &SweepView<'_>, row: usize) -> String {
    let Some(team) = &view.advice.outcomes[row] else { return "no run completed".to_owned() };
    let mut text = match stream::figures(view, row) {
        Some(text) => text,
        None if team.cost.is_some() && view.has_guessed_cost() => outcome::time_and_quality(team, ""),
        None => view.figures(team),
    };
    // A forecast of the same job quotes medians.
    if view.findings.focus.source.scenario().is_some_and(is_coding_job) {
        text.push_str(" (mean)");
    }

    let omits_quality = view.advice.metric == "quality" && !outcome::shows_quality(team);
    let omits_metric = view.has_extra_metric() || omits_quality;
    if omits_metric && let Some(value) = view.value(row) {
        return format!("{text}, {} {}", view.title, (view.show)(value.estimate));
    }
    text
}

/// Returns true if coding agents work on listed tasks, as in the scenario of a plan.
fn is_coding_job(file: &ScenarioFile) -> bool {
    file.root().get("workload.tasks").is_some() && file.scenario().is_ok_and(|job| Spec::of(&job).has_tool_loops())
}

/// Explains why none of these rows is advised: the teams are overloaded, or too few of their runs complete.
fn explain_no_advice(view: &SweepView<'_>, rows: &[usize]) -> Vec<String> {
    let points = &view.sweep.rows;
    if let Some(&row) = rows.iter().find(|&&row| view.is_overloaded(row)) {
        return vec![if rows.len() == 1 {
            format!("{} cannot keep up with the arrivals.", view.team_in_words(row))
        } else {
            "No team keeps up with the arrivals, so none is advised.".to_owned()
        }];
    }

    let completed_share = |row: usize| points[row].completed as f64 / points[row].runs.max(1) as f64;
    let rows_with_results = rows.iter().copied().filter(|&row| completed_share(row) > 0.0);
    // Unlike `max_by`, a reversed `min_by` picks the first of several equally reliable rows.
    let Some(best) = rows_with_results.min_by(|&a, &b| completed_share(b).total_cmp(&completed_share(a))) else {
        let why = nothing_completed(&rows.iter().map(|&row| &points[row]).collect::<Vec<_>>());
        return vec![conditions::capitalised(&why) + "."];
    };

    let team = view.team_in_words(best);
    let completed = number::percent(completed_share(best));
    let figures = view.advice.outcomes[best].as_ref().map_or_default(|team| view.figures(team));
    let line = format!("{team}: only {completed} of the runs complete, in about {figures}.");
    if rows.len() == 1 {
        return vec![line];
    }
    vec!["No team completes 99 % of its runs, so none is advised.".to_owned(), format!("The most reliable is {line}")]
}

/// Returns one piece of advice that covers all conditions, and the rule behind it. The table marks the advised team of
/// each condition.
fn advice_by_condition(view: &SweepView<'_>, advised: &[usize]) -> Headline {
    // The advice covers only the rows with the same kind of work, fixed or scaled, as the first part of the summary.
    let Some(part) = view.findings.summary.parts.first() else { return Headline::default() };
    let has_main_work = |row: &usize| view.sweep.is_scaled(&view.sweep.rows[*row]) == part.is_scaled;
    let advised: Vec<usize> = advised.iter().copied().filter(has_main_work).collect();
    let groups: Vec<_> = view.advice.groups.iter().filter(|(rows, _)| has_main_work(&rows[0])).collect();
    if advised.is_empty() {
        let rows: Vec<usize> = groups.iter().flat_map(|(rows, _)| rows).copied().collect();
        return Headline::new(explain_no_advice(view, &rows));
    }
    if let [(rows, choice)] = &groups[..]
        && !part.is_scaled
    {
        return for_group(view, rows, *choice);
    }

    let unadvised = part.best.conditions.saturating_sub(advised.len());
    let advice = advice_across_conditions(view, &advised, unadvised > 0);

    let tolerance = number::percent_of(AdviceGoal::default().time_tolerance);
    let mut rule = if part.is_scaled {
        format!("Of the teams within {tolerance} of the most work per hour, each is the cheapest per unit of work.")
    } else if view.findings.decision.is_overruled() {
        format!("Where the simulation decides, each is the cheapest team within {tolerance} of the fastest.")
    } else {
        let reasons: Vec<_> = size_reasons::of_all_choices(view).into_iter().map(|(_, reason)| reason).collect();
        let may_change = reasons.iter().any(|&each| size_reasons::untried_width(each).is_some());
        let tried = if may_change { " tried" } else { "" };
        let choices: Vec<TeamChoice> = groups.iter().filter_map(|(_, choice)| *choice).collect();
        let are_fastest = choices.iter().all(|choice| choice.team == choice.fastest);
        let rule = if are_fastest || choices.iter().any(|&choice| view.advice.is_decided_by_cost(choice)) {
            format!("Each is the cheapest team within {tolerance} of the fastest{tried}.")
        } else {
            format!("Each is the smallest team within {tolerance} of the fastest{tried}{}.", same_cost_clause(view))
        };
        match size_reasons::size_sentence(&reasons) {
            Some(sentence) if are_fastest => sentence,
            Some(sentence) => format!("{rule} {sentence}"),
            None => rule,
        }
    };
    if let Some(price) = spending::price_across_conditions(view)
        && !view.has_guessed_cost()
    {
        rule = format!("{rule} {price}");
    }
    if unadvised > 0 {
        let requirement = streams::requirement(part.has_overloads);
        rule = format!("{rule} No team {requirement} in {unadvised} of {} conditions.", part.best.conditions);
    }

    let mut headline = Headline::new(vec![advice]);
    headline.add(Role::Reason, [rule]);
    headline
}

/// Names the team that is good under all conditions ("Use 4 agents for every model tried."), or else the range of the
/// advised teams. `has_gaps` means that no team is advised under some condition.
fn advice_across_conditions(view: &SweepView<'_>, advised: &[usize], has_gaps: bool) -> String {
    let good_teams = teams_good_everywhere(view, advised);
    let mut axes = varied_conditions(view);
    if good_teams.is_empty() && !has_gaps && axes.iter().any(|&axis| changes_advice(view, advised, axis)) {
        axes.retain(|&axis| changes_advice(view, advised, axis));
    }
    let axis_names: Vec<&str> = axes.iter().map(|&axis| view.axis_name(axis)).collect();
    let conditions = listed(&axis_names.iter().copied().map(conditions::name).collect::<Vec<_>>());

    let Some((&first, tied)) = good_teams.split_first() else {
        return format!("The best team depends on the {conditions}: use {}.", range_of_teams(view, advised));
    };

    let team = view.team_in_words(first);
    let mut tied = tied.to_vec();
    drop_disputed_ties(view, first, &mut tied);
    let ties = ties_clause(view, &tied);
    if has_gaps {
        return format!("Use {team}{ties}.");
    }
    if let Some(costs) = costs_of_models(view, advised, first) {
        return format!("Use {team}: {costs}{ties}.");
    }
    if axis_names.iter().copied().all(conditions::is_singular_noun) {
        return format!("Use {team} for every {conditions} tried{ties}.");
    }
    let keys: Vec<String> = axis_names.iter().copied().map(conditions::title).collect();
    format!("Use {team} for all tested values of {}{ties}.", listed(&keys))
}

/// Returns "24.0 s, for $0.13 with model A or $0.27 with model B", if only the prices differ between a few `advised`
/// rows, which all have the team of the row `first`.
fn costs_of_models(view: &SweepView<'_>, advised: &[usize], first: usize) -> Option<String> {
    let [axis] = varied_conditions(view)[..] else { return None };
    let is_same_team = advised.iter().all(|&row| view.team(row) == view.team(first));
    if view.sweep.axes[axis] != "prices.model" || !is_same_team || advised.len() > MOST_NAMED || view.has_guessed_cost()
    {
        return None;
    }

    let mut costs = Vec::new();
    for &row in advised {
        costs.push(searched::cost_with_conditions(view, row, view.advice.outcomes[row]?.cost?.mean));
    }
    let time = outcome::time_and_quality(view.advice.outcomes[first].as_ref()?, "");
    Some(format!("{time}, for {}", costs.join(" or ")))
}

/// Returns the condition axes that the sweep varies, except for `scaling`.
fn varied_conditions(view: &SweepView<'_>) -> Vec<usize> {
    let varied_axes = view.axes_without_size();
    let conditions = view.advice.conditions.iter().copied();
    conditions.filter(|axis| varied_axes.contains(axis) && view.sweep.axes[*axis] != "scaling").collect()
}

/// Returns true if two conditions that differ only on this `axis` have different `advised` teams.
fn changes_advice(view: &SweepView<'_>, advised: &[usize], axis: usize) -> bool {
    let mut other_axes = varied_conditions(view);
    other_axes.retain(|&other| other != axis);

    group_rows(view.sweep, &other_axes).iter().any(|rows| {
        let teams: Vec<String> = rows.iter().filter(|row| advised.contains(row)).map(|&row| view.team(row)).collect();
        teams.windows(2).any(|pair| pair[0] != pair[1])
    })
}

/// Returns the teams that are advised or tied under every condition, as rows of the first condition.
///
/// Ties count too. If A is advised under one condition and ties with B under the other, the result includes A.
fn teams_good_everywhere(view: &SweepView<'_>, advised: &[usize]) -> Vec<usize> {
    let group_advice = view.findings.decision.advised.iter().filter(|advice| advised.contains(&advice.row));
    let good_rows_by_group: Vec<Vec<usize>> =
        group_advice.map(|advice| [&[advice.row], &advice.ties[..]].concat()).collect();
    let includes_team_of = |rows: &[usize], row: usize| rows.iter().any(|&other| view.team(other) == view.team(row));

    let mut teams = good_rows_by_group[0].clone();
    teams.retain(|&row| good_rows_by_group.iter().all(|good_rows| includes_team_of(good_rows, row)));
    teams.dedup_by_key(|row| view.team(*row));
    teams
}

/// Sums up the advised teams, as in `4 to 8 agents with self_claim or preassigned`.
fn range_of_teams(view: &SweepView<'_>, advised: &[usize]) -> String {
    let sizes = advised.iter().map(|&row| view.sweep.rows[row].agents);
    let smallest_size = sizes.clone().min().unwrap_or(1);
    let largest_size = sizes.max().unwrap_or(1);
    let from = if smallest_size < largest_size { format!("{smallest_size} to ") } else { String::new() };
    let size_range = format!("{from}{}", plural(largest_size, "agent"));

    // A single agent is left out of the kinds, unless no larger team is advised.
    let rows_to_name = advised.iter().copied().filter(|&row| largest_size == 1 || view.sweep.rows[row].agents > 1);
    let kinds = distinct_team_kinds(view, rows_to_name);
    if kinds.is_empty() || kinds.len() > MOST_NAMED {
        return size_range;
    }
    format!("{size_range} with {}", kinds.join(" or "))
}

/// Labels the rows by their choices other than the team size, such as the architecture. Each label occurs once.
fn distinct_team_kinds(view: &SweepView<'_>, rows: impl Iterator<Item = usize>) -> Vec<String> {
    let mut axes = view.axes_without_size();
    axes.retain(|axis| view.advice.choices.contains(axis));
    if axes.is_empty() {
        return Vec::new();
    }

    let mut kinds = Vec::new();
    for row in rows {
        let kind = view.label(row, &axes);
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    kinds
}
