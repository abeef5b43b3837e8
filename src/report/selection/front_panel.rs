//! The plot of the teams that `optimal` tried: one mark per team, one style per architecture, and a line along the
//! Pareto front. A deadline is a line, and costs above a budget are shaded. If the costs are unknown or hardly differ,
//! the size of the team takes their place.

use crate::engine::ROUNDING_ERROR;
use crate::experiment::optimal::{CandidateTeam, OptimalResult, TeamStanding};
use crate::problem::one_line;
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, ShadedRange, Stroke};
use crate::report::render::chart::scaling::spread_times;
use crate::report::render::chart::style::{colour_of, for_architectures};
use crate::report::render::number;
use crate::report::wording::terms::{Terms, time_name};

/// Among more sizes than this, only the advised one, the ends and the powers of two get a label.
const MOST_LABELLED: usize = 12;
/// A deadline is drawn if it is within this factor of some team's time. A more distant one would flatten the chart.
const MAX_DEADLINE_FACTOR: f64 = 4.0;
/// If the costs of the main architecture differ by less than this factor, its points would form one column.
const MIN_COST_FACTOR: f64 = 1.1;

pub(super) struct FrontPanel<'a> {
    pub(super) answer: &'a OptimalResult,
    pub(super) advised: Option<&'a CandidateTeam>,
    pub(super) terms: Terms,
    /// False if nobody stated tokens or prices.
    shows_spending: bool,
    /// False if the x axis shows the sizes.
    pub(super) has_cost_axis: bool,
}

impl<'a> FrontPanel<'a> {
    pub(super) fn new(
        answer: &'a OptimalResult,
        advised: Option<&'a CandidateTeam>,
        terms: Terms,
        shows_spending: bool,
    ) -> FrontPanel<'a> {
        let panel = FrontPanel { answer, advised, terms, shows_spending, has_cost_axis: false };
        FrontPanel { has_cost_axis: panel.needs_cost_axis(), ..panel }
    }

    /// Returns false if the sizes take the place of the costs, because those are unknown or hardly differ.
    fn needs_cost_axis(&self) -> bool {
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

    pub(super) fn spending(&self, amount: f64) -> String {
        if self.answer.has_prices { number::money(amount) } else { format!("{} tokens", number::tokens(amount)) }
    }

    pub(super) fn outcome(&self, team: &CandidateTeam) -> Option<String> {
        let figures = self.answer.outcome(team)?.candidate(self.answer.has_prices);
        let time = number::seconds(figures.time);
        Some(if self.shows_spending { format!("{time} and {} a run", self.spending(figures.cost)) } else { time })
    }

    /// Leaves out the teams that complete too rarely or repeat another team's runs.
    pub(super) fn teams(&self) -> impl Iterator<Item = &CandidateTeam> + Clone {
        self.answer
            .teams
            .iter()
            .filter(|team| !matches!(team.standing, TeamStanding::Twin(_) | TeamStanding::Incomplete))
    }

    pub(super) fn draw(&self) -> ChartPanel {
        let y = ChartAxis::time(time_name(self.terms.time));
        let mut panel =
            ChartPanel { x: self.x_axis(), y, lines: self.series_by_architecture(), ..ChartPanel::default() };
        panel.shaded = self.over_budget(&panel);
        panel.lines.extend(self.deadline(&panel));
        panel.lines.extend(self.times_to_meet());
        if self.has_cost_axis {
            panel.lines.insert(0, ChartLine::new("", Stroke::Thin, self.front_points()));
        }
        spread_times(&mut panel);
        panel
    }

    fn x_axis(&self) -> ChartAxis {
        if !self.has_cost_axis {
            ChartAxis::chosen(self.terms.sizes(), AxisUnit::Whole)
        } else if self.answer.has_prices {
            ChartAxis::new("cost of a run", number::money)
        } else {
            ChartAxis::new("tokens of a run", number::tokens)
        }
    }

    fn series_by_architecture(&self) -> Vec<ChartLine> {
        // The candidates of a workflow with a single variant differ only in their concurrency.
        let names_architectures = !self.terms.is_workflow || self.answer.question.variants.len() > 1;

        let mut series: Vec<(&str, Vec<ChartMark>)> = Vec::new();
        for team in self.teams() {
            let name = if names_architectures { team.architecture.as_str() } else { "concurrency" };
            let label = self.terms.in_short(team.agents, if names_architectures { name } else { "" });
            let Some(mark) = self.mark(team, &label) else { continue };
            match series.iter_mut().find(|(known, _)| *known == name) {
                Some((_, marks)) => marks.push(mark),
                None => series.push((name, vec![mark])),
            }
        }

        let styles = for_architectures(&series.iter().map(|(name, _)| *name).collect::<Vec<_>>());
        let needs_labels = series.len() > 1;
        let only_label = if self.times_to_meet().is_some() { "mean" } else { "" };
        let has_mixes = self.teams().any(|team| team.mix.is_some());
        let mut lines = Vec::new();
        for ((name, mut marks), style) in series.into_iter().zip(styles) {
            if needs_labels && self.has_cost_axis && !has_mixes {
                // This line shows the order of the sizes, which the costs need not follow.
                let points = marks.iter().map(|mark| (mark.x, mark.y)).collect();
                lines.push(ChartLine::new("", Stroke::Thin, points).coloured(colour_of(style)));
            }
            // The label of an architecture points to its last mark.
            marks.sort_by(|a, b| a.x.total_cmp(&b.x));
            let stroke = if self.has_cost_axis || has_mixes { Stroke::Dots } else { Stroke::Solid };
            lines.push(ChartLine::series(if needs_labels { name } else { only_label }, style, stroke, marks));
        }
        lines
    }

    fn mark(&self, team: &CandidateTeam, name: &str) -> Option<ChartMark> {
        let outcome = self.answer.outcome(team)?;
        let figures = outcome.candidate(self.answer.has_prices);
        let margin = outcome.judged().1.half_width;
        let mut mark = ChartMark {
            interval: margin.is_finite().then_some((figures.time - margin, figures.time + margin)),
            title: format!("{name}: {}", self.outcome(team)?),
            is_pale: matches!(team.standing, TeamStanding::Late | TeamStanding::Dear),
            ..ChartMark::at((team.agents.into(), figures.time))
        };

        if self.has_cost_axis {
            mark.x = figures.cost;
            if self.is_labelled(team) {
                mark.label = team.agents.to_string();
            }
        }
        if self.advised.is_some_and(|advised| std::ptr::eq(advised, team)) {
            mark.ring(format!("use {}", team.agents));
        }
        Some(mark)
    }

    /// Returns true if a team's point is labelled with its size. Only the advised architecture has room for more than
    /// its smallest and its largest team.
    fn is_labelled(&self, team: &CandidateTeam) -> bool {
        let sizes = self.teams().filter(|other| other.architecture == team.architecture).map(|other| other.agents);
        let is_end = [sizes.clone().min(), sizes.max()].contains(&Some(team.agents));

        let main = self.main_team().or_else(|| self.teams().next());
        let is_main = main.is_some_and(|main| main.architecture == team.architecture);
        let is_notable = self.answer.question.sizes.len() <= MOST_LABELLED || team.agents.is_power_of_two();
        is_end || (is_main && is_notable)
    }

    /// Returns the cost and the time of each team on the front, the cheapest first.
    fn front_points(&self) -> Vec<(f64, f64)> {
        let marks = self.teams().filter(|team| team.on_front).filter_map(|team| self.mark(team, ""));
        let mut points: Vec<(f64, f64)> = marks.map(|mark| (mark.x, mark.y)).collect();
        points.sort_by(|(cost_a, time_a), (cost_b, time_b)| cost_a.total_cmp(cost_b).then(time_a.total_cmp(time_b)));
        points
    }

    /// Returns the line of the deadline, across the marks of a panel.
    fn deadline(&self, panel: &ChartPanel) -> Option<ChartLine> {
        let deadline = self.answer.question.deadline?;
        let near_times = deadline / MAX_DEADLINE_FACTOR..=deadline * MAX_DEADLINE_FACTOR;
        if !panel.marks().any(|mark| near_times.contains(&mark.y)) {
            return None;
        }

        let left = panel.marks().map(|mark| mark.x).reduce(f64::min)?;
        let right = panel.marks().map(|mark| mark.x).reduce(f64::max)?;
        let label = format!("deadline {}", number::seconds(deadline));
        Some(ChartLine::new(label, Stroke::Limit, vec![(left, deadline), (right, deadline)]))
    }

    /// Returns the times that a deadline limits, which lie above the means, for the main architecture.
    fn times_to_meet(&self) -> Option<ChartLine> {
        let answer = self.answer;
        let main = self.main_team()?;
        if answer.question.deadline.is_none() || answer.response_limit().is_some() || main.mix.is_some() {
            return None;
        }

        let mut points = Vec::new();
        let mut differs_from_means = false;
        for team in self.teams().filter(|team| team.architecture == main.architecture) {
            let Some(mean) = self.mark(team, "") else { continue };
            let seconds = answer.lateness(team);
            differs_from_means |= seconds > (1.0 + ROUNDING_ERROR) * mean.y;
            points.push((mean.x, seconds));
        }

        let mut label = format!("{} quantile", number::percent_of(answer.question.on_time));
        if self.teams().any(|team| team.architecture != main.architecture) {
            label = format!("{label} with {}", one_line(&main.architecture));
        }
        differs_from_means.then(|| ChartLine::new(label, Stroke::Fitted, points))
    }

    /// Returns the costs above the budget, if some mark of a panel lies there.
    fn over_budget(&self, panel: &ChartPanel) -> Option<ShadedRange> {
        let budget = self.answer.question.budget?;
        let label = format!("over the budget of {}", self.spending(budget));
        let range = ShadedRange { label, edge: budget, is_at_left: false, values: Vec::new() };
        panel.marks().any(|mark| range.contains(mark.x)).then_some(range)
    }
}
