//! The opening sentences of `brooks optimal`: the advised team and the reason for it, or why there is none.

use crate::engine::{SECONDS_PER_HOUR, SECONDS_PER_MINUTE};
use crate::experiment::advice::{AdviceGoal, TeamChoice, TeamOutcome};
use crate::experiment::optimal::{
    CandidateTeam, FIRST, LargerTeams, MOST_TEAMS, Objective, OptimalResult, TeamStanding,
};
use crate::problem::plural;
use crate::report::document::{Headline, Role};
use crate::report::listed;
use crate::report::render::number;
use crate::report::selection::optimal_table::{cost, short_organisation};
use crate::report::wording::advice::ReasonWords;
use crate::report::wording::retries;
use crate::report::wording::trade_off::amounts;
use crate::report::wording::{advice, outcome, team_names};

/// A suggested number of replications is rounded up to a multiple of this.
const REPLICATION_STEP: u64 = 1000;
/// A sentence lists up to this many sizes. More are counted.
const MOST_LISTED_SIZES: usize = 8;
/// An offer of larger teams that cannot try every size tries this many.
const OFFERED_SIZES: u64 = 4;

/// The command that has asked for a selection. A hint may offer only its options.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::report) enum AskedBy {
    /// `team_of_sweep` is the index of the team that the fewer runs of a sweep advise, if that is another one.
    Optimal {
        team_of_sweep: Option<usize>,
        /// True if the command has `-n`, which rules out `--max-agents`.
        lists_sizes: bool,
    },
    Sweep,
}

/// The result of a search, with what its scenario adds to the answer.
#[derive(Clone, Copy)]
pub(in crate::report) struct OptimalWords<'a> {
    pub(in crate::report) result: &'a OptimalResult,
    pub(in crate::report) larger_teams: Option<LargerTeams>,
    pub(in crate::report) asked_by: AskedBy,
    /// True if a search has chosen the sizes.
    pub(in crate::report) is_searched: bool,
    /// False if the tokens or dollars rest only on defaults.
    pub(in crate::report) quotes_spending: bool,
    /// True if another line names the only architecture.
    pub(in crate::report) omits_architecture: bool,
}

impl OptimalWords<'_> {
    pub(in crate::report) fn answer(self) -> Headline {
        let mut headline = self
            .advice()
            .unwrap_or_else(|| Headline::new([self.why_no_team()].into_iter().chain(self.closest_team()).collect()));
        if self.result.best.is_none() && self.result.closest_team().is_none() && self.asked_by != AskedBy::Sweep {
            headline.add(Role::Warning, ["To see why the runs fail, use brooks sweep with the same job.".to_owned()]);
        }
        headline.with(Role::Warning, self.other_sizes())
    }

    /// Returns the sizes that the user has listed or that a sentence names, which a table must show.
    pub(super) fn named_sizes(self) -> Vec<u32> {
        let AskedBy::Optimal { team_of_sweep, lists_sizes } = self.asked_by else { return Vec::new() };
        let mut named = Vec::from_iter(team_of_sweep.map(|index| self.result.teams[index].agents));

        // A long range names only its ends.
        let tried = sizes(self.result);
        let is_range = tried.len() > MOST_LISTED_SIZES && is_consecutive(&tried);
        if lists_sizes && !is_range {
            named.extend(self.result.teams.iter().map(|team| team.agents));
        } else if lists_sizes {
            named.extend(self.result.teams.iter().map(|team| team.agents).max());
        }
        named.dedup();
        named
    }

    /// Returns what there is to say about sizes that were not tried, or that a sweep advises.
    pub(in crate::report) fn other_sizes(self) -> Vec<String> {
        let mut lines = Vec::new();
        if !self.is_searched {
            lines.extend(describe_skipped_sizes(self.result));
        }
        if let AskedBy::Optimal { team_of_sweep: Some(index), .. } = self.asked_by {
            let team = &self.result.teams[index];
            let name = team_names::in_short(team.agents, &self.organisation(team));
            lines.push(format!("This is a close call; a sweep's fewer runs give {name}."));
        }
        // Once a team is on time, a sweep has no reason to offer faster ones.
        let is_beside_the_point = self.asked_by == AskedBy::Sweep
            && self.result.question.deadline.is_some()
            && matches!(self.larger_teams, Some(LargerTeams::MayBeBetter { .. }));
        if is_beside_the_point {
            return lines;
        }
        let larger_teams = self.larger_teams.map(|larger| describe_larger_teams(self.result, larger, self.asked_by));
        lines.extend(self.needed_rate().or(larger_teams));
        lines
    }

    /// Says how much the provider must allow, if its rate limit makes every team late.
    fn needed_rate(self) -> Option<String> {
        let result = self.result;
        if !matches!(self.larger_teams, Some(LargerTeams::RateLimited)) || result.response_limit().is_some() {
            return None;
        }
        let team = result.team(result.closest_team()?).filter(|team| team.standing == TeamStanding::Late)?;
        let row = team.runs.row().filter(|_| result.best.is_none())?;

        let minutes = result.question.deadline? / SECONDS_PER_MINUTE;
        let per_minute = |total: f64| (total / minutes).ceil() as u64;
        let tokens = row.input_tokens()?.mean + row.output_tokens()?.mean;
        let rate = amounts(per_minute(row.served_calls()?), self.quotes_spending.then(|| per_minute(tokens)));
        Some(format!("The rate limit holds back every larger team. The deadline needs about {rate} a minute."))
    }

    /// States the rule by which a team is chosen under each condition, given the number of advised `teams`.
    pub(in crate::report) fn rule_for_each(self, teams: usize) -> String {
        if teams == 1 {
            return self.rule_for_one();
        }

        let limits = limits(self.result).unwrap_or_default();
        if self.result.question.deadline.is_some() {
            return format!("Each is the cheapest team that was shown to meet {limits}{}.", on_average(self.result));
        }
        let tolerance = number::percent_of(AdviceGoal::default().time_tolerance);
        format!("Of the teams that meet {limits}, each is the cheapest within {tolerance} of the fastest.")
    }

    fn rule_for_one(self) -> String {
        let limits = limits(self.result).unwrap_or_default();
        let best = if self.result.question.deadline.is_some() { "cheapest" } else { "best" };
        format!("It is the {best} team that was shown to meet {limits}{}.", on_average(self.result))
    }

    /// Says that no team qualifies under some `conditions`, such as "with 3 slots".
    pub(in crate::report) fn none_shown(self, conditions: &str) -> String {
        format!("No team was shown to meet {} {conditions}.", limits(self.result).unwrap_or_default())
    }

    /// Returns true if a search has ruled out some sizes without trying them.
    pub(super) fn skips_searched_sizes(self) -> bool {
        self.is_searched && !is_consecutive(&sizes(self.result))
    }

    pub(in crate::report) fn why_no_team(self) -> String {
        match sizes(self.result).last() {
            Some(&largest) if self.skips_searched_sizes() => {
                format!("{} Sizes up to {} were searched.", missed_goal(self.result, "team"), number::count(largest))
            }
            _ => why_no_advice(self.result, "team"),
        }
    }

    /// Returns the advice, the range of its times and the reason for it; `None` if no team is advised.
    fn advice(self) -> Option<Headline> {
        let result = self.result;
        let (_, team) = result.advised()?;
        let figures = result.outcome(team)?;

        // Ties apply only to a search for the shortest time.
        let is_only_about_time = result.question.objective == Objective::Time && result.question.deadline.is_none();
        let decision = if is_only_about_time { result.decision() } else { None };
        let ties = match &decision {
            Some(decision) if team.agents > 1 => {
                outcome::ties_clause(&decision.ties, |index| short_organisation(result, &result.teams[index]))
            }
            _ => String::new(),
        };

        let (_, time) = figures.judged();
        let average = if time.sd > 0.0 { " on average" } else { "" };
        let mut lines = vec![format!("Use {}: {}{average}{ties}.", self.name(team), self.figures(&figures))];
        // The range is about whole runs, so it does not go with the figures of one task.
        if figures.request_spend.is_none() && time.sd > 0.0 {
            let mut times = figures;
            times.cost = None;
            lines.push(outcome::range(&times));
        }
        if self.organisation(team).is_empty() {
            lines = vec![lines.join(" ")];
        }

        let mut headline = Headline::default();
        headline.add(Role::Advice, lines);
        headline.add(Role::Reason, [self.reason()]);
        let outcomes: Vec<_> = result.teams.iter().filter_map(|team| result.outcome(team)).collect();
        headline.add(Role::Warning, outcome::correction_note(outcomes.iter()));

        if !result.is_settled() {
            let warning = "The limit on runs was reached before the best team was certain (raise --max-reps).";
            headline.add(Role::Warning, [warning.to_owned()]);
        }
        Some(headline)
    }

    fn figures(self, team: &TeamOutcome) -> String {
        if self.quotes_spending { outcome::figures(team) } else { outcome::time_and_quality(team, "") }
    }

    fn name(self, team: &CandidateTeam) -> String {
        team_names::in_words(team.agents, &self.organisation(team))
    }

    /// Returns an empty name for a plain single agent, and for an architecture that is named elsewhere.
    fn organisation(self, team: &CandidateTeam) -> String {
        let matters = team.agents > 1 || team.mix.is_some() || single_agent_needs_name(self.result, team);
        if matters && !self.omits_architecture { short_organisation(self.result, team) } else { String::new() }
    }

    /// Explains why the advised team was chosen, and says how often it exceeds a budget.
    pub(in crate::report) fn reason(self) -> String {
        with_budget_risk(self.rule(), self.result)
    }

    fn rule(self) -> String {
        let result = self.result;
        let question = &result.question;
        let choice = result.rule_choice();
        let reason = match (choice, question.deadline) {
            (Some(TeamChoice { losing_calls: Some(index), .. }), _) => {
                let team = &result.teams[index];
                let figures = result.outcome(team).map_or_default(|outcome| self.figures(&outcome));
                retries::ruled_out(&team_names::in_short(team.agents, &self.organisation(team)), &figures)
            }
            (_, None) if result.teams.len() == 1 => "No other team was tried.".to_owned(),
            (None, _) => {
                // The objective is cost or quality alone, so the usual rule of advice does not apply.
                let zone = number::percent_of(question.indifference_zone);
                if question.objective == Objective::Cost {
                    format!(
                        "Of the teams within {zone} of the best cost, it is the smallest within {zone} of the fastest."
                    )
                } else {
                    format!("It is the smallest team within {zone} of the best {}.", question.objective.name())
                }
            }
            (Some(choice), Some(deadline))
                if question.objective == Objective::Time && choice.lower_quality.is_none() =>
            {
                let is_about_size = !self.quotes_spending && result.advises_smallest();
                return deadline_reason(
                    result,
                    deadline,
                    if is_about_size { "smallest team" } else { "cheapest team" },
                );
            }
            (Some(choice), _) => {
                let is_fastest = choice.fastest == choice.team && choice.lower_quality.is_none();
                if is_fastest
                    && question.objective == Objective::Time
                    && let Some(limits) = limits(result)
                {
                    return format!("It is the fastest team that was shown to meet {limits}{}.", on_average(result));
                }

                let mut goal = AdviceGoal::default();
                let puts_price_on_time = question.objective == Objective::CostWithTime;
                goal.value_of_hour = puts_price_on_time.then_some(SECONDS_PER_HOUR * question.pays.second());
                let may_omit_faster_teams = matches!(self.larger_teams, Some(LargerTeams::MayBeBetter { .. }));
                let words = ReasonWords { may_omit_faster_teams, ..ReasonWords::USUAL };
                advice::reason_with_rival(&goal, &choice, &|index| self.team_with_figures(&result.teams[index]), words)
            }
        };

        match limits(result) {
            Some(limits) => format!("{reason} Only teams that meet {limits} count."),
            None => reason,
        }
    }

    fn team_with_figures(self, team: &CandidateTeam) -> String {
        let figures = self.result.outcome(team).map_or_default(|outcome| self.figures(&outcome));
        format!("{}: {figures}", team_names::in_short(team.agents, &self.organisation(team)))
    }

    /// Names the team that misses the limits by least.
    fn closest_team(self) -> Option<String> {
        let result = self.result;
        let team = result.team(result.closest_team()?)?;
        let name = self.name(team);
        if team.standing == TeamStanding::Dear {
            return describe_cheapest(result, team, &name);
        }

        let share = team.on_time?;
        let [estimate, low, high] = [share.estimate(), share.low, share.high].map(number::percent_of);
        let unit = if result.response_limit().is_some() { "tasks" } else { "runs" };
        let figure = if runs_to_be_sure(result).is_some() {
            format!("{estimate} of {unit} are on time (95 % interval {low} to {high})")
        } else if result.response_limit().is_some() {
            format!("{estimate} of {unit} are on time")
        } else {
            let time = number::seconds(result.lateness(team));
            format!("{} of its runs finish within {time}", number::percent_of(result.question.on_time))
        };
        Some(format!("The closest team is {name}: {figure}."))
    }
}

/// Gives the cost of the cheapest `team`, which still exceeds the budget.
pub(super) fn describe_cheapest(result: &OptimalResult, team: &CandidateTeam, name: &str) -> Option<String> {
    let which = if result.question.deadline.is_some() { " that is on time" } else { "" };
    let amount = cost(team.runs.figure(Objective::Cost)?.mean, result.has_prices);
    let costs = result.teams.iter().filter_map(|other| other.runs.figure(Objective::Cost));
    if result.teams.len() > 1 && costs.into_iter().all(|other| cost(other.mean, result.has_prices) == amount) {
        return Some(format!("Every team costs {amount} a run, so only fewer or cheaper tokens help."));
    }
    Some(format!("The cheapest team{which} is {name}, at {amount} a run."))
}

/// Adds to a `reason` how often the advised team exceeds the budget, unless that is rare.
pub(super) fn with_budget_risk(reason: String, result: &OptimalResult) -> String {
    match result.frequent_share_over_budget() {
        Some(share) => format!("{reason} It exceeds the budget in {} of the runs.", number::whole_percent(share)),
        None => reason,
    }
}

/// Says that the advice is `which` candidate, such as the `cheapest team`, among those that meet the deadline.
pub(super) fn deadline_reason(result: &OptimalResult, deadline: f64, which: &str) -> String {
    match response_goal(result) {
        Some(goal) => format!("It is the {which} that answers {goal} of their arrival."),
        None => format!(
            "It is the {which} that was shown to finish within {} in at least {} of runs.",
            number::seconds(deadline),
            number::percent_of(result.question.on_time)
        ),
    }
}

/// Offers the sizes next to the advised team that the search left out.
pub(super) fn describe_skipped_sizes(result: &OptimalResult) -> Option<String> {
    let (first, last) = result.skipped_sizes()?;
    let limits = limits(result)?;
    let subject = if first == last { format!("Size {first} was") } else { format!("Sizes {first} to {last} were") };
    let offer = range_option(result, u64::from(first - 1), u64::from(last + 1));
    let offer = offer.map_or(String::new(), |option| format!("; try {option}"));
    Some(format!("{subject} not tried, and may also meet {limits}{offer}."))
}

/// Says how to fill the gaps between the tried sizes, unless the answer already offers some of them.
pub(super) fn offer_of_every_size(result: &OptimalResult) -> Option<String> {
    let sizes = sizes(result);
    if is_consecutive(&sizes) || describe_skipped_sizes(result).is_some() {
        return None;
    }
    Some(format!("{} tries those in between.", range_option(result, *sizes.first()?, *sizes.last()?)?))
}

/// Returns `-n 4..8`; `None` if that could be too many teams for one search.
fn range_option(result: &OptimalResult, first: u64, last: u64) -> Option<String> {
    let teams = (last - first + 1) * result.question.variants.len() as u64;
    (teams <= MOST_TEAMS as u64).then(|| format!("-n {first}..{last}"))
}

fn is_consecutive(sizes: &[u64]) -> bool {
    sizes.windows(2).all(|pair| pair[1] == pair[0] + 1)
}

/// Returns `95 % of tasks within 1m 00s`, if the question limits the response time.
pub(super) fn response_goal(result: &OptimalResult) -> Option<String> {
    let limit = number::seconds(result.response_limit()?);
    Some(format!("{} of tasks within {limit}", number::percent_of(result.question.on_time)))
}

/// Returns `the deadline of 10m 00s and the budget of $2.00`; `None` without limits.
fn limits(result: &OptimalResult) -> Option<String> {
    let question = &result.question;
    let deadline = match response_goal(result) {
        Some(goal) => Some(format!("the goal of {goal}")),
        None => question.deadline.map(|deadline| format!("the deadline of {}", number::seconds(deadline))),
    };
    let budget = question.budget.map(|budget| format!("the budget of {}", cost(budget, result.has_prices)));
    let limits: Vec<String> = deadline.into_iter().chain(budget).collect();
    (!limits.is_empty()).then(|| listed(&limits))
}

/// Returns the words that follow the limits if the last is a budget, which applies to the mean cost.
fn on_average(result: &OptimalResult) -> &'static str {
    if result.question.budget.is_some() { " on average" } else { "" }
}

/// Returns true if a single agent differs from a plain one, for example because it reviews its own work.
fn single_agent_needs_name(result: &OptimalResult, agent: &CandidateTeam) -> bool {
    let single_agents = result.teams.iter().filter(|team| team.agents == 1);
    let original = result.original(agent);
    advice::needs_name(
        single_agents.map(|team| (team.architecture.as_str(), std::ptr::eq(result.original(team), original))),
    )
}

/// Explains why nothing is advised, and which sizes were tried. `what` is the noun for a candidate, such as `team`.
pub(super) fn why_no_advice(result: &OptimalResult, what: &str) -> String {
    format!("{} {}", missed_goal(result, what), sizes_tried(result))
}

fn missed_goal(result: &OptimalResult, what: &str) -> String {
    let (Some(limits), Some(_)) = (limits(result), result.closest_team()) else {
        return format!("No {what} completes 99 % of its runs.");
    };
    let Some(runs) = runs_to_be_sure(result) else { return format!("No {what} meets {limits}.") };

    // Choosing among the teams takes a first stage of `FIRST` further replications, which must also fit under
    // `--max-reps`. The suggested maximum is twice the runs, which leaves room for that stage.
    let max_reps =
        if runs + FIRST > result.question.most { format!(" --max-reps {}", 2 * runs) } else { String::new() };
    format!("There are too few runs to be sure that a {what} meets {limits}; try --reps {runs}{max_reps}.")
}

/// Estimates how many replications would show that a team is within the limits, rounded up to a thousand.
///
/// Returns `None` if a team is already shown to be within the limits, or if the estimates of every team miss them.
pub(crate) fn runs_to_be_sure(answer: &OptimalResult) -> Option<u64> {
    if answer.best.is_some() {
        return None;
    }
    let candidates =
        answer.teams.iter().filter(|team| matches!(team.standing, TeamStanding::Late | TeamStanding::Dear));
    let fewest_runs = candidates.filter_map(|team| team.runs_needed(&answer.question)).reduce(f64::min)?;
    Some((fewest_runs / REPLICATION_STEP as f64).ceil() as u64 * REPLICATION_STEP)
}

fn sizes(result: &OptimalResult) -> Vec<u64> {
    let mut sizes: Vec<u64> = result.teams.iter().map(|team| team.agents.into()).collect();
    sizes.sort_unstable();
    sizes.dedup();
    sizes
}

/// Returns "All sizes from 1 to 54 were tried."
pub(super) fn sizes_tried(result: &OptimalResult) -> String {
    let sizes = sizes(result);
    let names: Vec<String> = sizes.iter().copied().map(number::count).collect();
    match &names[..] {
        [only] => format!("Only size {only} was tried."),
        [first, _, .., last] if is_consecutive(&sizes) => format!("All sizes from {first} to {last} were tried."),
        [first, .., last] if names.len() > MOST_LISTED_SIZES => {
            format!("Only {} sizes from {first} to {last} were tried.", names.len())
        }
        _ => format!("Only sizes {} were tried.", listed(&names)),
    }
}

fn describe_larger_teams(result: &OptimalResult, larger: LargerTeams, asked_by: AskedBy) -> String {
    match larger {
        LargerTeams::MayBeBetter { offer, is_largest_advised } => {
            let opening =
                if is_largest_advised && result.teams.len() > 1 { "It is the largest size tried. " } else { "" };
            let gain = if result.question.objective == Objective::Time { "faster" } else { "better" };
            format!("{opening}Larger teams may be {gain}; try {}.", size_option(result, None, offer, asked_by))
        }
        LargerTeams::MayBeOnTime { offer, needed: Some(needed) } => {
            let agents = plural(number::count(needed), "agent");
            let margin = if offer > needed { "to leave a margin, " } else { "" };
            format!("At least {agents} are needed; {margin}try {}.", size_option(result, Some(needed), offer, asked_by))
        }
        LargerTeams::MayBeOnTime { offer, needed: None } => {
            format!("Larger teams may be fast enough; try {}.", size_option(result, None, offer, asked_by))
        }
        LargerTeams::TooSerial(seconds) => {
            format!("The serial work alone takes {}, so no size is fast enough.", number::seconds(seconds))
        }
        LargerTeams::PathTooLong(seconds) => {
            format!(
                "The critical path, the longest chain of tasks, alone takes {}, so no size is fast enough.",
                number::seconds(seconds)
            )
        }
        LargerTeams::QuotaTooSmall(seconds) => {
            format!("Waiting for the quota alone takes {}, so no size is fast enough.", number::seconds(seconds))
        }
        LargerTeams::ArrivesTooLate(seconds) => {
            format!("The last task arrives after about {}, so no size is fast enough.", number::seconds(seconds))
        }
        LargerTeams::NoMoreTasks => {
            "Larger teams are unlikely to help, because no more tasks can run at once.".to_owned()
        }
        LargerTeams::RateLimited => {
            "Larger teams are unlikely to help, because the largest one tried already hits the rate limit.".to_owned()
        }
        LargerTeams::LateWithoutRateLimit => {
            "The rate limit holds back every larger team, but no team meets the deadline without it either.".to_owned()
        }
        LargerTeams::LevelledOff => {
            "Larger teams are unlikely to help, because half the largest size is already about as fast.".to_owned()
        }
    }
}

/// Returns the option that extends the search to `offer` agents. It lists a few sizes if all would be too many teams.
fn size_option(result: &OptimalResult, needed: Option<u64>, offer: u64, asked_by: AskedBy) -> String {
    let largest = sizes(result).pop().unwrap_or(1);
    let variants = &result.question.variants;
    // The number of mixes grows with the square of the size.
    let has_mixes = variants.iter().any(|variant| variant.mix.is_some());
    if has_mixes {
        return format!("-n {largest},{offer}");
    }
    let allows_max_agents = matches!(asked_by, AskedBy::Optimal { lists_sizes: false, .. });
    if allows_max_agents && offer.saturating_mul(variants.len() as u64) <= MOST_TEAMS as u64 {
        return format!("--max-agents {offer}");
    }

    let first = needed.unwrap_or(largest).min(offer);
    let mut sizes: Vec<String> =
        (0..OFFERED_SIZES).map(|step| (first + (offer - first) * step / (OFFERED_SIZES - 1)).to_string()).collect();
    sizes.dedup();
    format!("-n {}", sizes.join(","))
}
