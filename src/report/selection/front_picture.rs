//! Chart of the Pareto front of time and cost: one mark per team, one style per architecture, and a line along the
//! front. If nobody stated tokens or prices, the size of the team takes the place of its cost.

use crate::engine::OrderBy;
use crate::experiment::optimal::{CandidateTeam, OptimalResult, TeamStanding};
use crate::problem::plural;
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::caption::{Caption, CaptionPriority};
use crate::report::render::chart::figure::{ChartMark, Figure, FigureLine, FigurePanel, Stroke};
use crate::report::render::chart::style::for_architectures;
use crate::report::render::number;
use crate::report::sweeps::figure::caption;
use crate::report::wording::outcome::between;
use crate::report::wording::terms::{Terms, time_name};

/// Among more teams than this, only the advised one and the sizes that are powers of two get a label.
const MOST_LABELLED: usize = 12;

/// Returns an SVG; `None` if no team completes.
pub fn to_svg(scenario: &str, answer: &OptimalResult) -> Option<String> {
    let advised = answer.advised().map(|(_, team)| team);
    let terms = Terms { is_workflow: false, is_pool: false, time: answer.time() };
    FrontPicture { answer, advised, terms, shows_spending: true }.draw(scenario, &[], None).to_svg(true)
}

pub(super) struct FrontPicture<'a> {
    pub(super) answer: &'a OptimalResult,
    pub(super) advised: Option<&'a CandidateTeam>,
    pub(super) terms: Terms,
    pub(super) shows_spending: bool,
}

impl FrontPicture<'_> {
    /// Draws the chart. The `subject` describes the job and the agents.
    pub(super) fn draw(&self, scenario: &str, subject: &[String], seed: Option<u64>) -> Figure {
        let mut lines = self.series_by_architecture();
        if self.shows_spending {
            lines.insert(0, FigureLine::new("", Stroke::Thin, front_points(&lines)));
        }
        let y = ChartAxis::time(time_name(self.terms.time));
        let panels = FigurePanel { x: self.x_axis(), y, lines, ..FigurePanel::default() }.alone().panels;

        let figures = if self.shows_spending { "time and cost" } else { "time" };
        let owner = if self.terms.is_workflow { "" } else { " of a team" };
        let topic = format!("{scenario}: {figures}{owner}");

        let mut caption = Caption::default();
        caption.add(CaptionPriority::DescriptionOnly, [format!("{topic}.")]);
        caption.add(CaptionPriority::Main, subject.iter().cloned());
        caption.add(CaptionPriority::Required, self.key());
        caption.add(CaptionPriority::Main, caption::intervals(&panels));
        caption.add(CaptionPriority::Required, seed.map(caption::source));
        Figure { title: self.advice().unwrap_or(topic), panels, caption }
    }

    fn x_axis(&self) -> ChartAxis {
        if !self.shows_spending {
            ChartAxis::chosen(self.terms.sizes(), AxisUnit::Whole)
        } else if self.answer.has_prices {
            ChartAxis::new("cost of a run", number::money)
        } else {
            ChartAxis::new("tokens of a run", number::tokens)
        }
    }

    /// Returns "Use 21 agents: 3m 42s and $1.12 a run".
    fn advice(&self) -> Option<String> {
        let team = self.advised?;
        let variant = if self.answer.question.variants.len() > 1 { team.architecture.as_str() } else { "" };
        let advice = format!("{}: {}", self.terms.in_words(team.agents, variant), self.outcome(team)?);

        let question = &self.answer.question;
        let mut limits =
            Vec::from_iter(question.deadline.map(|time| format!("a deadline of {}", number::seconds(time))));
        limits.extend(question.budget.map(|amount| format!("a budget of {}", self.spending(amount))));
        Some(if limits.is_empty() {
            format!("Use {advice}")
        } else {
            format!("For {}, use {advice}", limits.join(" and "))
        })
    }

    fn spending(&self, amount: f64) -> String {
        if self.answer.has_prices { number::money(amount) } else { format!("{} tokens", number::tokens(amount)) }
    }

    fn outcome(&self, team: &CandidateTeam) -> Option<String> {
        let figures = self.answer.outcome(team)?.candidate(self.answer.has_prices);
        let time = number::seconds(figures.time);
        Some(if self.shows_spending { format!("{time} and {} a run", self.spending(figures.cost)) } else { time })
    }

    /// Says how many runs lie behind the marks, and explains their labels and the front.
    fn key(&self) -> Option<String> {
        let counts = self.teams().map(|team| team.runs.len() as f64);
        let most = counts.clone().reduce(f64::max)?;
        let runs =
            plural(between(counts.fold(most, f64::min), most, |runs| number::count(runs as u64)), "simulated run");
        if !self.shows_spending {
            return Some(format!("Means of {runs}."));
        }

        let size = if self.terms.is_workflow { "concurrency" } else { "number of agents" };
        Some(format!(
            "Means of {runs}, labelled with the {size}. The line joins the Pareto front of time, cost and quality; \
             other points are pale."
        ))
    }

    /// Leaves out the teams that complete too rarely or repeat another team's runs.
    fn teams(&self) -> impl Iterator<Item = &CandidateTeam> + Clone {
        self.answer
            .teams
            .iter()
            .filter(|team| !matches!(team.standing, TeamStanding::Twin(_) | TeamStanding::Incomplete))
    }

    fn series_by_architecture(&self) -> Vec<FigureLine> {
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
        let mut lines = Vec::new();
        for ((name, mut marks), style) in series.into_iter().zip(styles) {
            // The label of an architecture points to its last mark.
            marks.order_by(|a, b| a.x.total_cmp(&b.x));
            lines.push(FigureLine::series(name, style, Stroke::Dots, marks));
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
            ..ChartMark::at((team.agents.into(), figures.time))
        };

        if self.shows_spending {
            mark.x = figures.cost;
            mark.is_pale = !team.on_front;
            if self.answer.teams.len() <= MOST_LABELLED || team.agents.is_power_of_two() {
                mark.label = team.agents.to_string();
            }
        }
        if self.advised.is_some_and(|advised| std::ptr::eq(advised, team)) {
            mark.ring(format!("advised: {}", team.agents));
        }
        Some(mark)
    }
}

/// Returns the cost and the time of each team on the front, the cheapest first.
fn front_points(series: &[FigureLine]) -> Vec<(f64, f64)> {
    // The marks of teams that are not on the front are pale.
    let marks = series.iter().flat_map(|series| &series.marks).filter(|mark| !mark.is_pale);
    let mut points: Vec<(f64, f64)> = marks.map(|mark| (mark.x, mark.y)).collect();
    points.order_by(|(cost_a, time_a), (cost_b, time_b)| cost_a.total_cmp(cost_b).then(time_a.total_cmp(time_b)));
    points
}
