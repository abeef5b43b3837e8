//! The figure of `optimal`, with its title and its caption. It plots time over cost. If the costs are unknown or hardly
//! differ, the size of the team takes their place.

use crate::experiment::optimal::{CandidateTeam, OptimalResult, TeamStanding};
use crate::problem::{one_line, plural};
use crate::report::render::chart::caption::{Caption, CaptionPriority};
use crate::report::render::chart::figure::Figure;
use crate::report::render::number;
use crate::report::selection::front_panel::FrontPanel;
use crate::report::sweeps::figure::caption;
use crate::report::wording::outcome::between;
use crate::report::wording::terms::Terms;

/// If the costs of the main architecture differ by less than this factor, its points would form one column.
const MIN_COST_FACTOR: f64 = 1.1;

/// Returns an SVG; `None` if no team completes.
pub fn to_svg(scenario: &str, answer: &OptimalResult) -> Option<String> {
    let advised = answer.advised().map(|(_, team)| team);
    let terms = Terms { is_workflow: false, is_pool: false, time: answer.time() };
    FrontPicture { answer, advised, terms, shows_spending: true, reason: None }.draw(scenario, &[], None).to_svg(true)
}

pub(super) struct FrontPicture<'a> {
    pub(super) answer: &'a OptimalResult,
    pub(super) advised: Option<&'a CandidateTeam>,
    pub(super) terms: Terms,
    pub(super) shows_spending: bool,
    /// The screen's sentence on why the team is advised.
    pub(super) reason: Option<String>,
}

impl FrontPicture<'_> {
    /// Draws the chart. The `subject` describes the job and the agents.
    pub(super) fn draw(&self, scenario: &str, subject: &[String], seed: Option<u64>) -> Figure {
        let has_cost_axis = self.has_cost_axis();
        let panels = FrontPanel { picture: self, has_cost_axis }.draw().alone().panels;

        let figures = if has_cost_axis { "time and cost" } else { "time" };
        let owner = if self.terms.is_workflow { "" } else { " of a team" };
        let topic = format!("{scenario}: {figures}{owner}");

        let mut caption = Caption::default();
        caption.add(CaptionPriority::DescriptionOnly, [format!("{topic}.")]);
        let reason = self.reason.as_ref().map(|reason| format!("The ring marks the advice. {reason}"));
        caption.add(CaptionPriority::Main, reason);
        caption.add(CaptionPriority::Required, self.pale_teams());
        caption.add(CaptionPriority::Main, subject.iter().cloned());
        caption.add(CaptionPriority::Required, self.key(has_cost_axis));
        if has_cost_axis {
            caption.add(CaptionPriority::Required, ["The grey line is the Pareto front.".to_owned()]);
        }
        caption.add(CaptionPriority::Detail, caption::intervals(&panels));
        caption.add(CaptionPriority::Required, seed.map(caption::source));
        Figure { title: self.title().unwrap_or(topic), panels, caption }
    }

    /// Returns false if the sizes take the place of the costs, because those are unknown or hardly differ.
    fn has_cost_axis(&self) -> bool {
        if !self.shows_spending || self.answer.question.budget.is_some() {
            return self.shows_spending;
        }

        let main = self.main_team().filter(|main| main.agents > 1);
        let teams = self.teams().filter(|team| main.is_none_or(|main| main.architecture == team.architecture));
        let costs = teams.filter_map(|team| Some(self.answer.outcome(team)?.candidate(self.answer.has_prices).cost));
        let has_mixes = self.teams().any(|team| team.mix.is_some());
        has_mixes || costs.clone().fold(0.0, f64::max) > MIN_COST_FACTOR * costs.fold(f64::INFINITY, f64::min)
    }

    /// Returns the advised team, or else the one that misses the limits by least.
    pub(super) fn main_team(&self) -> Option<&CandidateTeam> {
        self.advised.or_else(|| self.answer.team(self.answer.closest_team()?))
    }

    /// Returns "Use 21 agents: 3m 42s and $1.12 a run", or says that no team meets the limits.
    fn title(&self) -> Option<String> {
        let team = self.main_team()?;
        let mut name = self.terms.in_words(team.agents, "");
        if self.answer.question.variants.len() > 1 && (team.agents > 1 || self.terms.is_workflow) {
            name = format!("{name} with {}", one_line(&team.architecture));
        }

        let question = &self.answer.question;
        let mut limits =
            Vec::from_iter(question.deadline.map(|time| format!("a deadline of {}", number::seconds(time))));
        limits.extend(question.budget.map(|amount| format!("a budget of {}", self.spending(amount))));
        let limits = limits.join(" and ");
        if self.answer.best.is_none() && self.advised.is_none() {
            return Some(format!("No {} was shown to meet {limits}; the closest is {name}", self.terms.candidate()));
        }

        let advice = format!("{name}: {}", self.outcome(self.advised?)?);
        Some(if limits.is_empty() { format!("Use {advice}") } else { format!("For {limits}, use {advice}") })
    }

    pub(super) fn spending(&self, amount: f64) -> String {
        if self.answer.has_prices { number::money(amount) } else { format!("{} tokens", number::tokens(amount)) }
    }

    pub(super) fn outcome(&self, team: &CandidateTeam) -> Option<String> {
        let figures = self.answer.outcome(team)?.candidate(self.answer.has_prices);
        let time = number::seconds(figures.time);
        Some(if self.shows_spending { format!("{time} and {} a run", self.spending(figures.cost)) } else { time })
    }

    /// Says how many runs lie behind the marks, and explains their labels.
    fn key(&self, has_cost_axis: bool) -> Option<String> {
        let counts = self.teams().map(|team| team.runs.len() as f64);
        let most = counts.clone().reduce(f64::max)?;
        let runs =
            plural(between(counts.fold(most, f64::min), most, |runs| number::count(runs as u64)), "simulated run");
        if !has_cost_axis {
            return Some(format!("Means of {runs}."));
        }

        let size = if self.terms.is_workflow { self.terms.candidate() } else { "number of agents" };
        Some(format!("Means of {runs}, labelled with the {size}."))
    }

    /// Explains the pale points. The mean of a team can be within a limit that the team was not shown to meet.
    fn pale_teams(&self) -> Option<String> {
        let mut limits = Vec::new();
        if self.teams().any(|team| team.standing == TeamStanding::Late) {
            let unit = if self.answer.response_limit().is_some() { "tasks" } else { "runs" };
            let share = number::percent_of(1.0 - self.answer.question.on_time);
            limits.push(format!("be late in over {share} of {unit}"));
        }
        if self.teams().any(|team| team.standing == TeamStanding::Dear) {
            limits.push("exceed the budget".to_owned());
        }
        (!limits.is_empty()).then(|| format!("Pale teams may {}.", limits.join(", or ")))
    }

    /// Leaves out the teams that complete too rarely or repeat another team's runs.
    pub(super) fn teams(&self) -> impl Iterator<Item = &CandidateTeam> + Clone {
        self.answer
            .teams
            .iter()
            .filter(|team| !matches!(team.standing, TeamStanding::Twin(_) | TeamStanding::Incomplete))
    }
}
