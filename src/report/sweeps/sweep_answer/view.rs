//! A sweep with its advice, and the names and values by which the answer refers to its points.
//!
//! "The metric in question" is the metric that the sweep asks about, such as the time or the cost. An axis is a
//! *choice* if the user decides its value, as with the team size. Any other axis is a *condition*.

use std::sync::Arc;

use crate::experiment::SweepResult;
use crate::experiment::advice::{Policy, Subject, SweepAdvice, TeamChoice, TeamOutcome, group_rows};
use crate::experiment::result::{axis_name, axis_number, is_agents};
use crate::prediction::answer::Findings;
use crate::problem::one_line;
use crate::report::render::chart::style;
use crate::report::render::number;
use crate::report::wording::terms::Terms;
use crate::report::wording::{conditions, outcome, team_names};
use crate::scaling::{Interval, Summary};

/// A sweep with its advice and the arrangement of its axes. Methods identify a row by its index in the sweep.
#[derive(Clone)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the sweep")]
pub(super) struct SweepView<'a> {
    pub(super) sweep: &'a SweepResult,
    pub(super) findings: Arc<Findings>,
    pub(super) advice: Arc<SweepAdvice>,
    /// The key of the metric in question.
    pub(super) metric: String,
    /// The name of the metric in question.
    pub(super) title: &'static str,
    /// Formats a value of the metric in question.
    pub(super) show: fn(f64) -> String,
    /// The axis along which curves run: the team size if it varies, else the numeric axis with the most values.
    pub(super) along: Option<usize>,
    /// The other axes with several values.
    pub(super) across: Vec<usize>,
    /// The rows of each curve, in the order of the `along` axis. They have equal values on all `across` axes.
    pub(super) curves: Vec<Vec<usize>>,
    /// The distinct architectures of the sweep, sorted.
    pub(super) architectures: Vec<&'a str>,
    /// True if the sweep adapts the number of runs to each point.
    pub(super) is_adaptive: bool,
    /// True if the rows are those of `brooks compare`.
    pub(super) is_comparison: bool,
    /// An assumption on which the advice rests, such as "If the order of the steps is as recorded".
    pub(super) proviso: Option<String>,
    /// True if nobody stated tokens or prices, so that the tokens are only defaults, or if there are none.
    pub(super) hides_tokens: bool,
    /// True if the architecture makes a difference to one agent, for example by a review of its own work.
    pub(super) architecture_affects_one_agent: bool,
}

impl<'a> SweepView<'a> {
    pub(super) fn new(sweep: &'a SweepResult, findings: &Arc<Findings>) -> SweepView<'a> {
        let advice = findings.teams.clone();
        let mut across = [advice.choices.clone(), advice.conditions.clone()].concat();
        let numeric_axes = across.iter().copied().filter(|&axis| is_numeric(sweep, axis));
        let along = numeric_axes.max_by_key(|&axis| {
            // The team size takes precedence. Otherwise the number of values decides.
            let is_team_size = is_agents(&sweep.axes[axis]);
            let value_count = group_rows(sweep, &[axis]).len();
            (is_team_size, value_count)
        });
        across.retain(|axis| Some(*axis) != along);

        let mut architectures: Vec<&str> = sweep.rows.iter().map(|row| sweep.architecture(row)).collect();
        architectures.sort_unstable();
        architectures.dedup();

        let architecture_affects_one_agent = architecture_affects_single_agent(sweep);

        let mut curves = group_rows(sweep, &across);
        let position = |row: &usize| along.and_then(|axis| number_on_axis(sweep, *row, axis)).unwrap_or(0.0);
        for curve in &mut curves {
            curve.sort_by(|a, b| position(a).total_cmp(&position(b)));
        }

        let (title, show) = title_and_format(&advice.metric);
        let most_tokens = advice.outcomes.iter().flatten().map(|team| team.tokens).reduce(f64::max);
        SweepView {
            sweep,
            findings: findings.clone(),
            proviso: None,
            metric: advice.metric.clone(),
            advice,
            title,
            show,
            along,
            across,
            curves,
            architectures,
            is_adaptive: findings.focus.is_adaptive,
            is_comparison: false,
            hides_tokens: !findings.summary.states_tokens() || most_tokens == Some(0.0),
            architecture_affects_one_agent,
        }
    }

    /// Returns the same view with another metric in question, for a further chart.
    pub(super) fn with_metric(&self, metric: &str) -> SweepView<'a> {
        let (title, show) = title_and_format(metric);
        // The advice goes by the speedup only if the work is scaled, but any sweep can draw it.
        let title = if metric == "speedup" { "speedup" } else { title };
        SweepView { metric: metric.to_owned(), title, show, ..self.clone() }
    }

    /// Returns the cheapest team that is nearly as fast as the fastest of all points. Returns `None` if the points
    /// differ in their conditions, or if another policy or a measurement decides.
    pub(super) fn overall_choice(&self) -> Option<TeamChoice> {
        let is_by_rule = self.findings.decision.policy == Policy::Teams && !self.findings.decision.is_overruled();
        match self.advice.groups[..] {
            [(_, choice)] if is_by_rule => choice,
            _ => None,
        }
    }

    /// Returns the advised row of every group that offers a choice.
    pub(super) fn advised_rows(&self) -> Vec<usize> {
        self.findings.decision.advised.iter().map(|advised| advised.row).collect()
    }

    /// Like `advised_rows`, without the rows of open curves, which no output names.
    pub(super) fn starred_rows(&self) -> Vec<usize> {
        let mut rows = self.advised_rows();
        rows.retain(|&row| !self.findings.summary.is_open(row));
        rows
    }

    /// Returns true if the cost rests on the default size of a task, and is not what the user asked about.
    pub(super) fn has_guessed_cost(&self) -> bool {
        let is_asked_for =
            matches!(self.advice.metric.as_str(), "cost" | "tokens") || self.findings.focus.limits.budget.is_some();
        !is_asked_for && self.findings.focus.subject == Subject::Teams && self.findings.summary.assumes_task_size()
    }

    /// Returns the axes that vary, other than the size.
    pub(super) fn axes_without_size(&self) -> Vec<usize> {
        self.along.iter().chain(&self.across).copied().filter(|&axis| !is_agents(&self.sweep.axes[axis])).collect()
    }

    /// Returns the rows that tie with the advised row, except for teams of the same name. The `rows` must share their
    /// conditions.
    pub(super) fn ties(&self, rows: &[usize]) -> Vec<usize> {
        let Some(decision) = self.advice.decision(rows) else { return Vec::new() };
        decision.ties.iter().copied().filter(|&row| self.team(row) != self.team(decision.choice.team)).collect()
    }

    pub(super) fn terms(&self) -> Terms {
        Terms::of(&self.findings.focus)
    }

    pub(super) fn is_along_agents(&self) -> bool {
        self.along.is_some_and(|axis| is_agents(&self.sweep.axes[axis]))
    }

    /// Returns the position of a row on the axis along which the curves run.
    pub(super) fn x(&self, row: usize) -> Option<f64> {
        number_on_axis(self.sweep, row, self.along?)
    }

    /// Returns true if the team of a row cannot keep up with its stream.
    pub(super) fn is_overloaded(&self, row: usize) -> bool {
        self.findings.focus.overload(&self.sweep.rows[row]).is_some()
    }

    /// Returns the mean of the metric in question. An overloaded row has no time and no speedup.
    pub(super) fn value(&self, index: usize) -> Option<Interval> {
        if self.is_overloaded(index) && (self.metric.ends_with("_s") || self.metric == "speedup") {
            return None;
        }

        let row = &self.sweep.rows[index];
        let outcome = self.advice.outcomes[index];
        let without_interval = |estimate: f64| Interval { estimate, half_width: f64::INFINITY };
        match self.metric.as_str() {
            "makespan_s" => outcome.map(|team| team.time.interval()),
            "tokens" => outcome.map(|team| without_interval(team.tokens)),
            "completed" => Some(without_interval(row.completed as f64 / row.runs.max(1) as f64)),
            "speedup" => row.speedup,
            name => row.metric(name).map(Summary::interval),
        }
    }

    /// Returns the time of a team, its spending if that was stated, and its quality if that is below 100 %.
    pub(super) fn figures(&self, team: &TeamOutcome) -> String {
        if self.hides_tokens && team.cost.is_none() {
            outcome::time_and_quality(team, "")
        } else {
            outcome::figures(team)
        }
    }

    /// Returns true if the metric in question needs a figure of its own, because it is not the time, cost or quality
    /// that is shown anyway.
    pub(super) fn has_extra_metric(&self) -> bool {
        match self.metric.as_str() {
            "makespan_s" | "response_s" | "request_p95_s" | "cost" | "quality" => false,
            "tokens" => self.advice.outcomes.iter().flatten().any(|team| team.cost.is_some()),
            _ => true,
        }
    }

    /// Returns the last word of an axis's path, or more where that alone would be unclear.
    pub(super) fn axis_name(&self, axis: usize) -> &str {
        if is_agents(&self.sweep.axes[axis]) { self.terms().sizes() } else { axis_name(&self.sweep.axes, axis) }
    }

    /// Names a row by its values on some axes.
    pub(super) fn label(&self, row: usize, axes: &[usize]) -> String {
        let parts: Vec<String> = axes.iter().map(|&axis| self.label_on_axis(row, axis)).collect();
        one_line(&parts.join(", ")).into_owned()
    }

    /// Returns the colour and the symbol of some curves that differ on `axes`, given one row of each.
    pub(super) fn styles(&self, rows: &[usize], axes: &[usize]) -> Vec<usize> {
        let mut curves = Vec::new();
        for point in rows.iter().map(|&row| &self.sweep.rows[row]) {
            curves.push((self.sweep.architecture(point), axes.iter().map(|&axis| point.axes[axis].as_str()).collect()));
        }
        style::for_curves(&curves)
    }

    fn label_on_axis(&self, row: usize, axis: usize) -> String {
        let point = &self.sweep.rows[row];
        match self.sweep.axes[axis].as_str() {
            "architecture" => team_names::short_name(self.sweep.architecture(point), &self.architectures).to_owned(),
            path if is_agents(path) => self.terms().in_short(point.agents, ""),
            _ => {
                let name = self.axis_name(axis);
                let value = &conditions::value_name(self.sweep, row, axis);
                // A choice keeps the name of its key, which the user has to set.
                if self.advice.conditions.contains(&axis) {
                    conditions::labelled(name, value)
                } else {
                    conditions::choice(&format!("{name} {value}"))
                }
            }
        }
    }

    /// Returns true for a comparison of a workflow's settings at one concurrency, which is then no part of the advice.
    fn compares_only_settings(&self) -> bool {
        let has_one_size = self.sweep.rows.windows(2).all(|pair| pair[0].agents == pair[1].agents);
        self.is_comparison && self.terms().is_workflow && self.architectures.len() > 1 && has_one_size
    }

    /// Describes the team of a row and its chosen settings, for use in a sentence.
    pub(super) fn team_in_words(&self, row: usize) -> String {
        let agents = self.sweep.rows[row].agents;
        if self.compares_only_settings() {
            return one_line(self.architecture(row)).into_owned();
        }

        let mut parts = self.settings(row);
        if self.architectures.len() == 1 && !parts.is_empty() {
            return format!("{} with {}", self.terms().in_words(agents, ""), parts.join(", "));
        }

        parts.insert(0, self.terms().in_words(agents, self.architecture(row)));
        parts.join(", ")
    }

    /// Names the team of a row and its chosen settings, for a table.
    pub(super) fn team(&self, row: usize) -> String {
        let mut parts = self.architecture_and_settings(row);
        parts.insert(0, self.terms().in_short(self.sweep.rows[row].agents, ""));
        parts.join(", ")
    }

    /// Names the team of a row next to another team of `agents` agents. If the sizes are equal, the size is left out.
    pub(super) fn team_beside(&self, row: usize, agents: u32) -> String {
        let choices = self.architecture_and_settings(row);
        let is_team_of_same_size = self.sweep.rows[row].agents == agents && !self.terms().is_workflow;
        let is_size_implied = is_team_of_same_size || self.compares_only_settings();
        if is_size_implied && !choices.is_empty() { choices.join(", ") } else { self.team(row) }
    }

    /// Returns the architecture of a row, if there are several, and its chosen settings.
    fn architecture_and_settings(&self, row: usize) -> Vec<String> {
        let mut choices = self.settings(row);
        let architecture = self.architecture(row);
        if self.architectures.len() > 1 && !architecture.is_empty() {
            choices.insert(0, one_line(architecture).into_owned());
        }
        choices
    }

    /// Returns the short name of a row's architecture, or an empty string where the name would add nothing.
    fn architecture(&self, row: usize) -> &str {
        let row = &self.sweep.rows[row];
        let name = team_names::short_name(self.sweep.architecture(row), &self.architectures);
        // The line on the agents names the only architecture of a sweep of teams.
        let is_named_elsewhere = self.findings.focus.subject == Subject::Teams && !self.is_comparison;
        if self.terms().is_workflow || (is_named_elsewhere && self.architectures.len() == 1) {
            return if self.architectures.len() > 1 { name } else { "" };
        }
        // A name that contains `=` spells out parameters, so it is shown even for one agent.
        let has_parameters = name.contains('=');
        let matters_for_one_agent = self.architecture_affects_one_agent && name != "solo";
        if row.agents > 1 || matters_for_one_agent || has_parameters { name } else { "" }
    }

    /// Returns the choices of a row that are neither size nor architecture.
    fn settings(&self, row: usize) -> Vec<String> {
        let paths = &self.sweep.axes;
        let axes =
            self.advice.choices.iter().filter(|&&axis| paths[axis] != "architecture" && !is_agents(&paths[axis]));
        axes.map(|&axis| self.label(row, &[axis])).collect()
    }
}

/// Returns true if two points with one agent differ only in their architecture, and yet their runs differ.
fn architecture_affects_single_agent(sweep: &SweepResult) -> bool {
    let other_axes: Vec<usize> = (0..sweep.axes.len()).filter(|&axis| sweep.axes[axis] != "architecture").collect();
    group_rows(sweep, &other_axes).iter().any(|rows| {
        let first = &sweep.rows[rows[0]];
        first.agents == 1 && rows.iter().any(|&row| sweep.rows[row].digest != first.digest)
    })
}

/// Returns true if every row's value on the axis can be read as a number.
fn is_numeric(sweep: &SweepResult, axis: usize) -> bool {
    (0..sweep.rows.len()).all(|row| number_on_axis(sweep, row, axis).is_some())
}

/// Reads a row's value on an axis as a number, a duration or a size.
fn number_on_axis(sweep: &SweepResult, row: usize, axis: usize) -> Option<f64> {
    axis_number(sweep.rows[row].axes.get(axis)?)
}

fn title_and_format(metric: &str) -> (&'static str, fn(f64) -> String) {
    match metric {
        "makespan_s" => ("mean time", number::seconds),
        "response_s" => ("response time", number::seconds),
        "request_p95_s" => ("p95 of a request", number::seconds),
        "quality" => ("quality", number::quality),
        "all_right" => ("success rate", number::percent),
        "completed" => ("completion rate", number::percent),
        "cost" => ("cost", number::money),
        "tokens" => ("token use", number::tokens),
        "speedup" => ("scaled speedup", number::plain),
        "llm_calls" => ("call count", number::plain),
        "messages_sent" => ("message count", number::plain),
        "conflicts" => ("conflict count", number::plain),
        "failed_calls" => ("failed call count", number::plain),
        _ => ("metric", number::plain),
    }
}
