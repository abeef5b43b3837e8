//! Phrases of the advice that several commands share.
//!
//! Most of them explain why a team was chosen. By default, the advised team is the cheapest one whose time is within a
//! tolerance of the fastest; a budget, a deadline or a value of time changes that rule.

use crate::experiment::advice::{AdviceGoal, FastestAmong, Mismatch, Policy, RealRun, TeamChoice, is_reliable};
use crate::experiment::{Laws, PointResult};
use crate::problem::plural;
use crate::report::render::number;
use crate::report::wording::terms::Terms;
use crate::scaling::bounds;

/// The footnote of a table that skips sizes which a search has covered.
pub(crate) const SIZES_WERE_SEARCHED: &str = "Sizes in between were searched too.";

/// A quality that is more than this below the best one is contrasted with it.
const NOTABLE_QUALITY_GAP: f64 = 0.05;

/// Explains in one sentence why a team was chosen, or which limit no team meets. Costs are taken to be money.
pub fn reason(goal: &AdviceGoal, choice: &TeamChoice) -> String {
    format!("{}.", reason_clause(goal, choice, ReasonWords::USUAL))
}

/// The words of a reason that depend on the command.
#[derive(Clone, Copy)]
pub(in crate::report) struct ReasonWords<'a> {
    /// False if teams were compared by their tokens.
    pub(in crate::report) has_prices: bool,
    /// The words for a team that may be advised, as in "the fastest reliable team".
    pub(in crate::report) eligible: &'a str,
    /// The words before "the fastest" if the advised team is the fastest, such as "It is".
    pub(in crate::report) opening: &'a str,
    /// True if teams beyond the tried sizes may be faster.
    pub(in crate::report) may_omit_faster_teams: bool,
}

impl ReasonWords<'_> {
    pub(in crate::report) const USUAL: ReasonWords<'static> =
        ReasonWords { has_prices: true, eligible: "reliable team", opening: "It is", may_omit_faster_teams: false };
}

/// Returns a [`reason`] without its full stop.
pub(in crate::report) fn reason_clause(goal: &AdviceGoal, choice: &TeamChoice, words: ReasonWords<'_>) -> String {
    let budget = budget_phrase(goal);
    let deadline =
        goal.deadline.map(|deadline| format!("finishes within {} in 9 of 10 runs", number::seconds(deadline)));

    // A limit that no team meets is reported first.
    if choice.misses_deadline
        && let Some(deadline) = &deadline
    {
        return if choice.misses_budget {
            format!("No team stays{budget}, and none of the cheapest {deadline}")
        } else {
            format!("No team{budget} {deadline}; this one comes closest")
        };
    }
    if choice.misses_budget {
        return format!("No team stays{budget}; this one is the cheapest");
    }

    let cheapest = if words.has_prices { "cheapest team" } else { "team with the fewest tokens" };
    if let Some(hour) = goal.value_of_hour {
        let deadline_clause = deadline.map_or(String::new(), |deadline| format!(" that {deadline}"));
        return format!("With an hour worth {}, it is the {cheapest}{budget}{deadline_clause}", number::money(hour));
    }
    if let Some(deadline) = deadline {
        return format!("It is the {cheapest}{budget} that {deadline}");
    }

    let tolerance = number::percent_of(goal.time_tolerance);
    if choice.wins_by_size {
        let cost = if words.has_prices { "cost" } else { "token use" };
        format!("At about the same {cost}, it is the smallest team within {tolerance} of the fastest{budget}")
    } else {
        format!("On average it is the {cheapest} within {tolerance} of the fastest{budget}")
    }
}

/// Returns " within the budget of ...", with a leading space, or an empty string if there is no budget.
fn budget_phrase(goal: &AdviceGoal) -> String {
    match goal.budget {
        Some(budget) => format!(" within the budget of {}", number::money(budget)),
        None => String::new(),
    }
}

/// Returns the sentence that replaces the advice on teams if the `policy` imposes a size, or gives no advice.
pub(in crate::report) fn of_policy(policy: &Policy, terms: Terms) -> Option<String> {
    match policy {
        Policy::OneAgent => {
            let tolerance = number::percent_of(AdviceGoal::default().time_tolerance);
            Some(format!("Use 1 agent: no simulated team saves more than {tolerance} of the time."))
        }
        Policy::Unreproduced(mismatch) => {
            Some(unreproduced(mismatch, if terms.is_workflow { "a concurrency of" } else { "a team of" }))
        }
        Policy::Unpredicted(run) => Some(unpredicted(*run)),
        Policy::Teams | Policy::Concurrency { .. } => None,
    }
}

/// Returns the advice on a real run that predicts no other team size.
fn unpredicted(run: RealRun) -> String {
    if run.is_outside_policy {
        return "No advice: one run cannot show how its agents would work under another architecture.".to_owned();
    }

    let advice = match run.default_size() {
        Some(size) if size == run.agents => format!("Use {}, as recorded", plural(size, "agent")),
        Some(size) => format!("Use {}", plural(size, "agent")),
        None => "No advice: the recorded run did not finish".to_owned(),
    };
    format!("{advice}. One run cannot show whether another size is faster.")
}

/// Reports that the simulation misses the recorded time. `team` precedes the recorded size.
pub(in crate::report) fn unreproduced(mismatch: &Mismatch, team: &str) -> String {
    format!(
        "No advice: the simulation does not reproduce this recording. With {team} {}, as recorded, it takes {} instead \
         of {}, so the figures below are unreliable.",
        mismatch.agents,
        number::seconds(mismatch.simulated_s),
        number::seconds(mismatch.recorded_s)
    )
}

/// Reports that no run completed, and what ended the runs.
pub(in crate::report) fn nothing_completed(rows: &[&PointResult]) -> String {
    let sum = |count: fn(&PointResult) -> usize| rows.iter().map(|row| count(row)).sum::<usize>() as u64;
    let stalled = sum(|row| row.stalled);
    let timed_out = sum(|row| row.timed_out);

    let why = if timed_out == 0 {
        "all stalled, with nothing left to try or in a livelock; brooks run shows the cause".to_owned()
    } else if stalled == 0 {
        "all reached a limit (keys `limits`)".to_owned()
    } else {
        format!("{} stalled and {} reached a limit (keys `limits`)", number::count(stalled), number::count(timed_out))
    };
    format!("no run completed: {why}")
}

/// Returns true if the architecture of an advised single agent has to be named.
///
/// The name is needed if the choice of architecture matters for a single agent, unless the advised agent behaves
/// exactly like `solo`. Each item of `single_agents` is the architecture of a single agent in the sweep, and a flag
/// that is true if its results are identical to those of the advised agent.
pub(in crate::report) fn needs_name<'a>(single_agents: impl Iterator<Item = (&'a str, bool)>) -> bool {
    let single_agents: Vec<(&str, bool)> = single_agents.collect();
    let equals_solo = single_agents.iter().any(|(name, is_same)| *is_same && *name == "solo");
    let differs_from_some = single_agents.iter().any(|(_, is_same)| !is_same);
    differs_from_some && !equals_solo
}

/// Returns a clause on the quality of a point, compared with the best quality among the reliable `rows`.
pub(in crate::report) fn quality_of(row: &PointResult, rows: &[&PointResult]) -> String {
    let others = rows.iter().filter(|row| is_reliable(row)).filter_map(|row| mean_quality(row));
    mean_quality(row).map_or(String::new(), |quality| quality_clause(quality, others))
}

fn mean_quality(row: &PointResult) -> Option<f64> {
    row.quality().map(|quality| quality.mean)
}

/// Returns `, quality 33 % instead of 100 %`, or `, quality 90 %` if no other team is clearly better; empty for 100 %.
fn quality_clause(quality: f64, others: impl Iterator<Item = f64>) -> String {
    let shown = number::percent(quality);
    if let Some(best) = others.reduce(f64::max)
        && quality < best - NOTABLE_QUALITY_GAP
    {
        return format!(", quality {shown} instead of {}", number::percent(best));
    }
    if shown == number::percent(1.0) { String::new() } else { format!(", quality {shown}") }
}

/// Names what a speedup or a cost is compared with.
pub(in crate::report) fn baseline_name(is_one_agent: bool) -> &'static str {
    if is_one_agent { "one agent" } else { "the baseline" }
}

/// Drops the key from a baseline as results store it, such as `solo: one agent alone`.
pub(in crate::report) fn baseline_in_words(stored: &str) -> &str {
    match stored.split_once(':') {
        Some(("self" | "solo", words)) => words.trim_start(),
        _ => stored,
    }
}

/// Compares a speedup with the work-span bound: "speedup 3.10x of at most 4.00x". The interval of the speedup is shown
/// if its half-width is finite.
pub(in crate::report) fn against(speedup: f64, half_width: f64, laws: &Laws) -> String {
    let rounded = number::precise_speedup(speedup);
    let bound = number::precise_speedup(laws.work_span);
    let is_above = speedup > laws.work_span && rounded != bound;
    let shown = number::interval_speedup(speedup, half_width);
    if is_above {
        // The bound can be exceeded if members are faster than the baseline agent, or take more tasks per call.
        format!("speedup {shown}, above the bound of {bound} for agents as fast as the baseline")
    } else {
        format!("speedup {shown} of at most {bound}")
    }
}

/// Explains a speedup above Amdahl's law; `None` if it is not above.
pub(in crate::report) fn above_amdahl(speedup: f64, laws: &Laws) -> Option<&'static str> {
    if !bounds::is_within(speedup, laws.work_span) {
        Some("the speedup exceeds the bounds, which ignore faults, context length, batching, faster members and chance")
    } else if bounds::is_within(speedup, laws.amdahl) {
        None
    } else if laws.has_tasks_beside_serial() {
        Some(
            "the speedup exceeds Amdahl's law, which assumes that nothing runs beside the serial tasks; the real limit \
             is the critical path",
        )
    } else {
        Some("the speedup exceeds Amdahl's law, which ignores chance, batching, faster members and `free: beside`")
    }
}

/// Names the group in which the fastest team was sought, as the words after "the fastest". Returns `None` if no faster
/// team was ruled out.
fn eligible_group<'a>(choice: &TeamChoice, words: ReasonWords<'a>) -> Option<&'a str> {
    match choice.among {
        FastestAmong::All => None,
        FastestAmong::Eligible => Some(words.eligible),
        FastestAmong::BestQuality => Some("team of the best quality"),
    }
}

/// Explains a choice, and names the team that was passed over for its quality or, under the default goal, for being
/// only slightly faster. `describe` returns the text for a team index.
pub(in crate::report) fn reason_with_rival(
    goal: &AdviceGoal,
    choice: &TeamChoice,
    describe: &dyn Fn(usize) -> String,
    words: ReasonWords<'_>,
) -> String {
    if let Some(index) = choice.lower_quality {
        return format!("Ruled out for lower quality: {}.", describe(index));
    }
    if *goal != AdviceGoal::default() {
        return format!("{}.", reason_clause(goal, choice, words));
    }

    if choice.fastest == choice.team {
        let among = eligible_group(choice, words).unwrap_or("team tried");
        let tolerance = number::percent_of(goal.time_tolerance);
        let saves_more = if words.has_prices { "is clearly cheaper" } else { "uses clearly fewer tokens" };
        return format!("{} the fastest {among}, and no team within {tolerance} of it {saves_more}.", words.opening);
    }

    // Under the default goal, the reason ends in "the fastest", so the fastest team can be appended.
    let among = eligible_group(choice, words).or(words.may_omit_faster_teams.then_some("tried"));
    let among = among.map_or(String::new(), |among| format!(" {among}"));
    format!("{}{among} ({}).", reason_clause(goal, choice, words), describe(choice.fastest))
}
