//! What the measurements say about the advice, in the headline and as JSON.

use serde_json::{Value, json};

use crate::experiment::SweepResult;
use crate::experiment::advice::TimeMetric;
use crate::experiment::measured::{
    COMPLETION, Contradiction, MeasuredAdvice, MeasuredComparison, MeasuredRivals, ScaledFigure,
};
use crate::experiment::result::{axis_name, axis_number, is_agents};
use crate::prediction::answer::Findings;
use crate::problem::{one_line, plural};
use crate::report::document::Document;
use crate::report::render::number;
use crate::report::wording::team_names::short_name;

/// The sentences that measurements add to a headline.
#[derive(Default)]
pub(crate) struct MeasuredHeadline {
    /// How they contradict the advice. It comes first, as measurements outrank the simulation.
    pub(crate) before: Option<String>,
    /// The figures of the advised team, scaled to them.
    pub(crate) after: Option<String>,
}

impl MeasuredHeadline {
    pub(crate) fn new(sweep: &SweepResult, findings: &Findings) -> MeasuredHeadline {
        let Some(measured) = &findings.measured else { return MeasuredHeadline::default() };
        let words = Words {
            sweep,
            measured,
            time: findings.focus.time().name(),
            is_workflow: findings.focus.subject.is_workflow(),
        };
        let advice = findings.measured_advice(sweep);

        let only = advice.iter().find(|advised| Some(advised.row) == findings.decision.only && sweep.rows.len() > 1);
        MeasuredHeadline {
            before: words.contradictions(&advice),
            after: only.and_then(|advised| scaled(advised, measured, findings)),
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.before.is_none() && self.after.is_none()
    }

    /// Adds the sentences to a document that opens with the advice.
    pub(crate) fn add_to(self, document: &mut Document) {
        if let Some(contradiction) = &self.before {
            document.lead_with(contradiction);
        }
        document.extend_opening(self.after.as_slice());
    }

    /// Returns the whole headline.
    pub(crate) fn around(self, advice: Vec<String>) -> Vec<String> {
        self.before.into_iter().chain(advice).chain(self.after).collect()
    }
}

struct Words<'a> {
    sweep: &'a SweepResult,
    measured: &'a MeasuredComparison,
    /// The figure by which teams are judged.
    time: &'static str,
    is_workflow: bool,
}

impl Words<'_> {
    fn contradictions(&self, advice: &[MeasuredAdvice]) -> Option<String> {
        let found: Vec<Contradiction> = advice.iter().filter_map(|advised| advised.contradiction).collect();
        let (evidence, shown) = self.evidence(*found.first()?);
        if advice.len() == 1 {
            return Some(format!("The measurements contradict the simulated advice below: {evidence}."));
        }

        let conditions = self.values(shown[0], |axis| self.is_condition(axis, shown));
        let example = if conditions.is_empty() { "For example".to_owned() } else { format!("With {conditions}") };
        Some(format!(
            "The measurements contradict the simulated advice below under {} of {} conditions. {example}, {evidence}.",
            found.len(),
            advice.len()
        ))
    }

    /// Returns what was measured, and the two rows that it is about.
    fn evidence(&self, contradiction: Contradiction) -> (String, [usize; 2]) {
        match contradiction {
            Contradiction::Slower(rivals) | Contradiction::NoFaster(rivals) => {
                let MeasuredRivals { row, time, rival, rival_time } = rivals;
                let [own, other] = [self.team(row, rival), self.team(rival, row)];
                let [time, rival_time] = [time, rival_time].map(number::seconds);
                // The table has the means over all work, which differ if the two teams did not do the same.
                let is_in_table =
                    |row, shown| self.measured.value(row, self.time).map(number::seconds).as_ref() == Some(shown);
                let scope =
                    if is_in_table(row, &time) && is_in_table(rival, &rival_time) { "" } else { "on the same work, " };
                let text = if matches!(contradiction, Contradiction::Slower(_)) {
                    format!("{scope}{own} took {time}, but {other} only {rival_time}")
                } else {
                    format!("{scope}{own} took {time}, which is hardly faster than {other} with {rival_time}")
                };
                (text, [row, rival])
            }
            Contradiction::Fails { row, completion, runs } => {
                let share = number::whole_percent(completion);
                (format!("{share} of {} with {} finished", plural(runs, "run"), self.team(row, row)), [row, row])
            }
        }
    }

    /// Names a row by its size, and by whatever else tells it from another.
    fn team(&self, row: usize, other: usize) -> String {
        let rows = &self.sweep.rows;
        let agents = rows[row].agents;
        let size = if self.is_workflow { format!("a concurrency of {agents}") } else { plural(agents, "agent") };

        let values = self.values(row, |axis| rows[row].axes[axis] != rows[other].axes[axis]);
        if values.is_empty() { size } else { format!("{size} ({values})") }
    }

    /// Returns true for an axis that the sweep varies, and in which two rows agree.
    fn is_condition(&self, axis: usize, [row, other]: [usize; 2]) -> bool {
        let rows = &self.sweep.rows;
        rows[row].axes[axis] == rows[other].axes[axis] && rows.iter().any(|it| it.axes[axis] != rows[row].axes[axis])
    }

    /// Lists the values of a row on some axes other than the size.
    fn values(&self, row: usize, is_wanted: impl Fn(usize) -> bool) -> String {
        let axes = &self.sweep.axes;
        let mut parts = Vec::new();
        for axis in (0..axes.len()).filter(|&axis| !is_agents(&axes[axis]) && is_wanted(axis)) {
            let value = &self.sweep.rows[row].axes[axis];
            parts.push(match &*axes[axis] {
                "architecture" => {
                    short_name(value, &self.sweep.rows.iter().map(|it| &*it.axes[axis]).collect::<Vec<_>>()).to_owned()
                }
                _ if axis_number(value).is_some() => format!("{} {value}", axis_name(axes, axis)),
                _ => value.clone(),
            });
        }
        one_line(&parts.join(", ")).into_owned()
    }
}

fn scaled(advised: &MeasuredAdvice, measured: &MeasuredComparison, findings: &Findings) -> Option<String> {
    let time = findings.focus.time().name();
    let subject = match findings.focus.time() {
        TimeMetric::Makespan if findings.focus.subject.is_workflow() => "the mean request at the advised concurrency",
        TimeMetric::Makespan => "the advised team",
        TimeMetric::Response => "the advised team's mean response",
        TimeMetric::RequestP95 => "the p95 at the advised concurrency",
    };
    let points = advised.time.or(advised.cost)?.points;
    let scaled_time = advised.time.map(|time| with_range(time, number::seconds));
    let scaled_cost = advised.cost.map(|cost| with_range(cost, number::money));
    let scaled = takes_and_costs(scaled_time, scaled_cost);
    let basis = plural(points, "measured point");

    let own_time = measured.value(advised.row, time).map(number::seconds);
    let own_cost = measured.value(advised.row, "cost").map(number::money);
    let own = takes_and_costs(own_time, own_cost);
    if own.is_empty() {
        return Some(format!("Scaled to {basis}, {subject} {scaled}."));
    }

    // The factor is a mean over the curve, so the team's own runs outrank it.
    let finished = measured.value(advised.row, COMPLETION).filter(|share| *share < 1.0);
    let finished = finished
        .map_or_else(String::new, |share| format!(", in the {} of runs that finished", number::whole_percent(share)));
    let first = format!("As measured, {subject} {own}{finished}.");
    if own == scaled {
        return Some(first);
    }
    Some(format!("{first} Scaled to {basis} by one factor, its simulation {scaled}."))
}

fn takes_and_costs(time: Option<String>, cost: Option<String>) -> String {
    let takes = time.map(|time| format!("takes {time}"));
    let costs = cost.map(|cost| format!("costs {cost}"));
    takes.into_iter().chain(costs).collect::<Vec<_>>().join(" and ")
}

fn with_range(figure: ScaledFigure, show: fn(f64) -> String) -> String {
    let [low, high] = figure.range.map(show);
    if low == high {
        show(figure.value)
    } else {
        format!("{} (single points give {low} to {high})", show(figure.value))
    }
}

pub(crate) fn to_json(advice: &[MeasuredAdvice]) -> Value {
    let entry = |advised: &MeasuredAdvice| {
        json!({
            "row": advised.row, "scaled_time_s": advised.time.map(scaled_json), "scaled_cost": advised.cost.map(scaled_json),
            "contradiction": advised.contradiction.map(contradiction_json),
        })
    };
    advice.iter().map(entry).collect()
}

fn scaled_json(figure: ScaledFigure) -> Value {
    json!({ "value": figure.value, "range": figure.range, "factor": figure.factor, "points": figure.points })
}

fn contradiction_json(contradiction: Contradiction) -> Value {
    let of_rivals = |kind: &str, MeasuredRivals { row, time, rival, rival_time }| json!({ "kind": kind, "row": row, "time_s": time, "rival_row": rival, "rival_time_s": rival_time });
    match contradiction {
        Contradiction::Slower(rivals) => of_rivals("slower", rivals),
        Contradiction::NoFaster(rivals) => of_rivals("no_faster", rivals),
        Contradiction::Fails { row, completion, runs } => {
            json!({ "kind": "fails", "row": row, "completion": completion, "runs": runs })
        }
    }
}
