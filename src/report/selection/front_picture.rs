//! The chart of `optimal`, with its title and its caption.

use crate::experiment::optimal::TeamStanding;
use crate::problem::{one_line, plural};
use crate::report::render::chart::caption::{Caption, CaptionPriority};
use crate::report::render::chart::panel_chart::PanelChart;
use crate::report::render::number;
use crate::report::selection::front_panel::FrontPanel;
use crate::report::sweeps::charts::caption;
use crate::report::wording::outcome::between;

pub(super) struct FrontPicture<'a> {
    pub(super) panel: FrontPanel<'a>,
    /// The screen's sentence on why the team is advised.
    pub(super) reason: Option<String>,
    /// True if the simulated task times are known to be constant.
    pub(super) has_fixed_times: bool,
}

impl FrontPicture<'_> {
    /// Draws the chart. The `subject` describes the job and the agents.
    pub(super) fn draw(&self, scenario: &str, subject: &[String], seed: Option<u64>) -> PanelChart {
        let has_cost_axis = self.panel.has_cost_axis;
        let panels = self.panel.draw().alone().panels;

        let figures = if has_cost_axis { "time and cost" } else { "time" };
        let owner = if self.panel.terms.is_workflow { "" } else { " of a team" };
        let topic = format!("{scenario}: {figures}{owner}");

        let mut caption = Caption::default();
        caption.add(CaptionPriority::DescriptionOnly, [format!("{topic}.")]);
        let reason = self.reason.as_ref().map(|reason| format!("The ring marks the advice. {reason}"));
        caption.add(CaptionPriority::Main, reason);
        caption.add(CaptionPriority::Required, self.deadline_caveat());
        caption.add(CaptionPriority::Required, self.pale_teams());
        caption.add(CaptionPriority::Main, subject.iter().cloned());
        caption.add(CaptionPriority::Required, self.key());
        if has_cost_axis {
            caption.add(CaptionPriority::Required, ["The grey line is the Pareto front.".to_owned()]);
        }
        caption.add(CaptionPriority::Detail, caption::intervals(&panels));
        caption.add(CaptionPriority::Required, seed.map(caption::source));
        PanelChart { title: self.title().unwrap_or(topic), panels, caption }
    }

    /// Returns "Use 21 agents: 3m 42s and $1.12 a run", or says that no team meets the limits.
    fn title(&self) -> Option<String> {
        let team = self.panel.main_team()?;
        let mut name = self.panel.terms.in_words(team.agents, "");
        if self.panel.answer.question.variants.len() > 1 && (team.agents > 1 || self.panel.terms.is_workflow) {
            name = format!("{name} with {}", one_line(&team.architecture));
        }

        let question = &self.panel.answer.question;
        let mut limits =
            Vec::from_iter(question.deadline.map(|time| format!("a deadline of {}", number::seconds(time))));
        limits.extend(question.budget.map(|amount| format!("a budget of {}", self.panel.spending(amount))));
        let limits = limits.join(" and ");
        if self.panel.answer.best.is_none() && self.panel.advised.is_none() {
            return Some(format!(
                "No {} was shown to meet {limits}; the closest is {name}",
                self.panel.terms.candidate()
            ));
        }

        let advice = format!("{name}: {}", self.panel.outcome(self.panel.advised?)?);
        Some(if limits.is_empty() { format!("Use {advice}") } else { format!("For {limits}, use {advice}") })
    }

    /// Warns that a deadline was met with constant task times. Their spread can decide the share that is on time, even
    /// where it hardly moves the mean.
    fn deadline_caveat(&self) -> Option<String> {
        let promises_deadline = self.panel.answer.question.deadline.is_some() && self.panel.advised.is_some();
        (promises_deadline && self.has_fixed_times).then(|| {
            "The advice assumes that task times never vary; if they do, it may often miss the deadline.".to_owned()
        })
    }

    /// Says how many runs lie behind the marks, and explains their labels.
    fn key(&self) -> Option<String> {
        let counts = self.panel.teams().map(|team| team.runs.len() as f64);
        let most = counts.clone().reduce(f64::max)?;
        let runs =
            plural(between(counts.fold(most, f64::min), most, |runs| number::count(runs as u64)), "simulated run");
        if !self.panel.has_cost_axis {
            return Some(format!("Means of {runs}."));
        }

        let size = if self.panel.terms.is_workflow { self.panel.terms.candidate() } else { "number of agents" };
        Some(format!("Means of {runs}, labelled with the {size}."))
    }

    /// Explains the pale points. The mean of a team can be within a limit that the team was not shown to meet.
    fn pale_teams(&self) -> Option<String> {
        let mut limits = Vec::new();
        if self.panel.teams().any(|team| team.standing == TeamStanding::Late) {
            let unit = if self.panel.answer.response_limit().is_some() { "tasks" } else { "runs" };
            let share = number::percent_of(1.0 - self.panel.answer.question.on_time);
            limits.push(format!("be late in over {share} of {unit}"));
        }
        if self.panel.teams().any(|team| team.standing == TeamStanding::Dear) {
            limits.push("exceed the budget".to_owned());
        }
        (!limits.is_empty()).then(|| format!("Pale teams may {}.", limits.join(", or ")))
    }
}
