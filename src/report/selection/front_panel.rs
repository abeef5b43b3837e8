//! The plot of the teams that `optimal` tried: one mark per team, one style per architecture, and a line along the
//! Pareto front. A deadline is a line, and costs above a budget are shaded.

use crate::engine::{OrderBy, ROUNDING_ERROR};
use crate::experiment::optimal::{CandidateTeam, TeamStanding};
use crate::problem::one_line;
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::figure::{ChartMark, FigureLine, FigurePanel, ShadedRange, Stroke};
use crate::report::render::chart::scaling::spread_times;
use crate::report::render::chart::style::{colour_of, for_architectures};
use crate::report::render::number;
use crate::report::selection::front_picture::FrontPicture;
use crate::report::wording::terms::time_name;

/// Among more sizes than this, only the advised one, the ends and the powers of two get a label.
const MOST_LABELLED: usize = 12;
/// A deadline is drawn if it is within this factor of some team's time. A more distant one would flatten the chart.
const MAX_DEADLINE_FACTOR: f64 = 4.0;

pub(super) struct FrontPanel<'a> {
    pub(super) picture: &'a FrontPicture<'a>,
    /// False if the x axis shows the sizes.
    pub(super) has_cost_axis: bool,
}

impl FrontPanel<'_> {
    pub(super) fn draw(&self) -> FigurePanel {
        let y = ChartAxis::time(time_name(self.picture.terms.time));
        let mut panel =
            FigurePanel { x: self.x_axis(), y, lines: self.series_by_architecture(), ..FigurePanel::default() };
        panel.shaded = self.over_budget(&panel);
        panel.lines.extend(self.deadline(&panel));
        panel.lines.extend(self.times_to_meet());
        if self.has_cost_axis {
            panel.lines.insert(0, FigureLine::new("", Stroke::Thin, self.front_points()));
        }
        spread_times(&mut panel);
        panel
    }

    fn x_axis(&self) -> ChartAxis {
        if !self.has_cost_axis {
            ChartAxis::chosen(self.picture.terms.sizes(), AxisUnit::Whole)
        } else if self.picture.answer.has_prices {
            ChartAxis::new("cost of a run", number::money)
        } else {
            ChartAxis::new("tokens of a run", number::tokens)
        }
    }

    fn series_by_architecture(&self) -> Vec<FigureLine> {
        // The candidates of a workflow with a single variant differ only in their concurrency.
        let names_architectures = !self.picture.terms.is_workflow || self.picture.answer.question.variants.len() > 1;

        let mut series: Vec<(&str, Vec<ChartMark>)> = Vec::new();
        for team in self.picture.teams() {
            let name = if names_architectures { team.architecture.as_str() } else { "concurrency" };
            let label = self.picture.terms.in_short(team.agents, if names_architectures { name } else { "" });
            let Some(mark) = self.mark(team, &label) else { continue };
            match series.iter_mut().find(|(known, _)| *known == name) {
                Some((_, marks)) => marks.push(mark),
                None => series.push((name, vec![mark])),
            }
        }

        let styles = for_architectures(&series.iter().map(|(name, _)| *name).collect::<Vec<_>>());
        let needs_labels = series.len() > 1;
        let only_label = if self.times_to_meet().is_some() { "mean" } else { "" };
        let has_mixes = self.picture.teams().any(|team| team.mix.is_some());
        let mut lines = Vec::new();
        for ((name, mut marks), style) in series.into_iter().zip(styles) {
            if needs_labels && self.has_cost_axis && !has_mixes {
                // This line shows the order of the sizes, which the costs need not follow.
                let points = marks.iter().map(|mark| (mark.x, mark.y)).collect();
                lines.push(FigureLine::new("", Stroke::Thin, points).coloured(colour_of(style)));
            }
            // The label of an architecture points to its last mark.
            marks.order_by(|a, b| a.x.total_cmp(&b.x));
            let stroke = if self.has_cost_axis || has_mixes { Stroke::Dots } else { Stroke::Solid };
            lines.push(FigureLine::series(if needs_labels { name } else { only_label }, style, stroke, marks));
        }
        lines
    }

    fn mark(&self, team: &CandidateTeam, name: &str) -> Option<ChartMark> {
        let outcome = self.picture.answer.outcome(team)?;
        let figures = outcome.candidate(self.picture.answer.has_prices);
        let margin = outcome.judged().1.half_width;
        let mut mark = ChartMark {
            interval: margin.is_finite().then_some((figures.time - margin, figures.time + margin)),
            title: format!("{name}: {}", self.picture.outcome(team)?),
            is_pale: matches!(team.standing, TeamStanding::Late | TeamStanding::Dear),
            ..ChartMark::at((team.agents.into(), figures.time))
        };

        if self.has_cost_axis {
            mark.x = figures.cost;
            if self.is_labelled(team) {
                mark.label = team.agents.to_string();
            }
        }
        if self.picture.advised.is_some_and(|advised| std::ptr::eq(advised, team)) {
            mark.ring(format!("use {}", team.agents));
        }
        Some(mark)
    }

    /// Returns true if a team's point is labelled with its size. Only the advised architecture has room for more than
    /// its smallest and its largest team.
    fn is_labelled(&self, team: &CandidateTeam) -> bool {
        let sizes =
            self.picture.teams().filter(|other| other.architecture == team.architecture).map(|other| other.agents);
        let is_end = [sizes.clone().min(), sizes.max()].contains(&Some(team.agents));

        let main = self.picture.main_team().or_else(|| self.picture.teams().next());
        let is_main = main.is_some_and(|main| main.architecture == team.architecture);
        let is_notable = self.picture.answer.question.sizes.len() <= MOST_LABELLED || team.agents.is_power_of_two();
        is_end || (is_main && is_notable)
    }

    /// Returns the cost and the time of each team on the front, the cheapest first.
    fn front_points(&self) -> Vec<(f64, f64)> {
        let marks = self.picture.teams().filter(|team| team.on_front).filter_map(|team| self.mark(team, ""));
        let mut points: Vec<(f64, f64)> = marks.map(|mark| (mark.x, mark.y)).collect();
        points.order_by(|(cost_a, time_a), (cost_b, time_b)| cost_a.total_cmp(cost_b).then(time_a.total_cmp(time_b)));
        points
    }

    /// Returns the line of the deadline, across the marks of a panel.
    fn deadline(&self, panel: &FigurePanel) -> Option<FigureLine> {
        let deadline = self.picture.answer.question.deadline?;
        let near_times = deadline / MAX_DEADLINE_FACTOR..=deadline * MAX_DEADLINE_FACTOR;
        if !panel.marks().any(|mark| near_times.contains(&mark.y)) {
            return None;
        }

        let left = panel.marks().map(|mark| mark.x).reduce(f64::min)?;
        let right = panel.marks().map(|mark| mark.x).reduce(f64::max)?;
        let label = format!("deadline {}", number::seconds(deadline));
        Some(FigureLine::new(label, Stroke::Limit, vec![(left, deadline), (right, deadline)]))
    }

    /// Returns the times that a deadline limits, which lie above the means, for the main architecture.
    fn times_to_meet(&self) -> Option<FigureLine> {
        let answer = self.picture.answer;
        let main = self.picture.main_team()?;
        if answer.question.deadline.is_none() || answer.response_limit().is_some() || main.mix.is_some() {
            return None;
        }

        let mut points = Vec::new();
        let mut differs_from_means = false;
        for team in self.picture.teams().filter(|team| team.architecture == main.architecture) {
            let Some(mean) = self.mark(team, "") else { continue };
            let seconds = answer.lateness(team);
            differs_from_means |= seconds > (1.0 + ROUNDING_ERROR) * mean.y;
            points.push((mean.x, seconds));
        }

        let mut label = format!("{} quantile", number::percent_of(answer.question.on_time));
        if self.picture.teams().any(|team| team.architecture != main.architecture) {
            label = format!("{label} with {}", one_line(&main.architecture));
        }
        differs_from_means.then(|| FigureLine::new(label, Stroke::Fitted, points))
    }

    /// Returns the costs above the budget, if some mark of a panel lies there.
    fn over_budget(&self, panel: &FigurePanel) -> Option<ShadedRange> {
        let budget = self.picture.answer.question.budget?;
        let label = format!("over the budget of {}", self.picture.spending(budget));
        let range = ShadedRange { label, edge: budget, is_at_left: false, values: Vec::new() };
        panel.marks().any(|mark| range.contains(mark.x)).then_some(range)
    }
}
