//! The chart of a workflow: its speedup beside the laws, or else the times of its requests over what was swept.

use crate::experiment::advice::{AdviceGoal, group_rows};
use crate::experiment::requests::{Bottleneck, RequestMetric};
use crate::experiment::result::{axis_name, axis_number, is_agents};
use crate::prediction::what_if::{SlotAdvice, WorkflowSweep};
use crate::problem::one_line;
use crate::report::recordings::workflow::load::{name_slots, per_minute, request_rows};
use crate::report::recordings::workflow::notes;
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::caption::{Caption, CaptionPriority};
use crate::report::render::chart::panel_chart::{ChartLine, ChartPanel, PanelChart, Stroke};
use crate::report::render::chart::style::for_value;
use crate::report::render::number;
use crate::report::sweeps::charts::caption;
use crate::report::sweeps::charts::load::{self, LoadCurve, LoadPoint, metric_name};
use crate::report::sweeps::request_sentences::describe_load;
use crate::report::sweeps::request_table::RequestRow;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::wording::conditions;
use crate::report::wording::terms::Terms;

/// The maximum number of curves in the chart.
const MAX_CURVES: usize = 8;

/// What the horizontal axis shows.
#[derive(Clone, Copy)]
enum Along<'a> {
    Slots(&'a Bottleneck),
    Concurrency,
    /// The requests that arrive per minute, however the axis sets them.
    Rate,
    Number,
}

struct RequestTimes<'a> {
    answer: &'a WorkflowSweep,
    requests: Vec<RequestRow>,
    along: Along<'a>,
    /// The index of the horizontal axis among the axes of the sweep.
    axis: usize,
    /// The other axes that vary.
    others: Vec<usize>,
}

/// Builds the chart. The `doubts` follow the description of the job in its caption.
pub(super) fn build(answer: &WorkflowSweep, sweep: &SweepAnswer<'_>, doubts: Vec<String>) -> Option<PanelChart> {
    let mut advised: Vec<usize> = sweep.findings().decision.advised.iter().map(|advice| advice.row).collect();
    advised.retain(|&row| !sweep.summary().is_open(row));
    let mut chart = match sweep.law_panel_chart() {
        Some(chart) => PanelChart { title: title_of_pool(answer, sweep, &advised).unwrap_or(chart.title), ..chart },
        None => RequestTimes::new(answer)?.panel_chart(&advised, sweep.summary().limits.deadline)?,
    };
    mark_recorded_concurrency(answer, &mut chart);

    let mut caption = Caption::default();
    caption.add(CaptionPriority::Main, notes::describe_recording(answer).or_else(|| notes::describe_job(answer)));
    caption.add(CaptionPriority::Required, doubts);
    caption.append(chart.caption);
    chart.caption = caption;
    Some(chart)
}

/// Returns a title with the advised number of workers, if the headline gives one.
fn title_of_pool(answer: &WorkflowSweep, sweep: &SweepAnswer<'_>, advised: &[usize]) -> Option<String> {
    let &[row] = advised else { return None };
    let is_advice = answer.pool().is_some() && super::remarks::replacement_advice(answer).is_none();
    if is_advice { sweep.title_advising(row) } else { None }
}

/// Labels the point that simulates the recording, if nothing but the concurrency differs from it.
fn mark_recorded_concurrency(answer: &WorkflowSweep, chart: &mut PanelChart) {
    let Some(recorded) = &answer.recorded else { return };
    if answer.is_changed || answer.curves.len() > 1 || answer.rows.iter().any(|row| row.rate.is_some()) {
        return;
    }

    let lines = chart.panels.iter_mut().flat_map(|panel| &mut panel.lines);
    let mut marks = lines.filter(|line| line.stroke == Stroke::Solid).flat_map(|line| &mut line.marks);
    if let Some(mark) = marks.find(|mark| mark.x as u32 == recorded.reproduction.agents) {
        mark.label.push_str(if mark.label.is_empty() { "as recorded" } else { ", as recorded" });
    }
}

impl<'a> RequestTimes<'a> {
    /// Returns `None` if no axis with numbers varies.
    fn new(answer: &'a WorkflowSweep) -> Option<RequestTimes<'a>> {
        let result = &answer.result;
        let mut others: Vec<usize> =
            (0..result.axes.len()).filter(|&axis| group_rows(result, &[axis]).len() > 1).collect();
        let first =
            |test: &dyn Fn(usize) -> bool, along| Some((others.iter().copied().find(|&axis| test(axis))?, along));

        let slots = answer.slots.axes.first().map(|(axis, owner)| (*axis, Along::Slots(owner)));
        let (axis, along) = slots
            .or_else(|| first(&|axis| is_agents(&result.axes[axis]), Along::Concurrency))
            .or_else(|| first(&|axis| sets_rate(answer, axis), Along::Rate))
            .or_else(|| {
                first(&|axis| result.rows.iter().all(|row| axis_number(&row.axes[axis]).is_some()), Along::Number)
            })?;
        others.retain(|&other| other != axis);
        Some(RequestTimes { answer, requests: request_rows(answer), along, axis, others })
    }

    /// `advised` has the rows with the advised concurrency.
    fn panel_chart(&self, advised: &[usize], deadline: Option<f64>) -> Option<PanelChart> {
        let answer = self.answer;
        let ringed: Vec<usize> = match self.along {
            Along::Slots(_) => answer.slots.advice.iter().filter_map(|advice| advice.advised).collect(),
            Along::Concurrency => advised.to_vec(),
            Along::Rate | Along::Number => Vec::new(),
        };
        let groups = group_rows(&answer.result, &self.others);
        let count = groups.len().min(MAX_CURVES);
        let curves: Vec<LoadCurve<'_>> =
            (0..count).map(|index| self.curve(&groups[index], for_value(index, count), &ringed)).collect();

        let mut panel = load::panel(&curves, self.x_axis())?;
        let mut caption = Caption::default();
        caption.add(CaptionPriority::Main, describe_load(&self.requests, "request"));
        match (self.along, &answer.slots.advice[..]) {
            (Along::Slots(owner), [advice]) if count == 1 => {
                caption.add(CaptionPriority::Detail, self.add_pool(&mut panel, owner, advice));
            }
            (Along::Rate, _) if count == 1 => self.add_capacity(&mut panel),
            _ => {}
        }

        panel.add_limit("deadline", deadline);
        caption.add(CaptionPriority::Main, (!panel.subtitle.is_empty()).then(|| conditions::sentence(&panel.subtitle)));
        caption.append(load::key(&curves, &panel));
        if panel.marks().any(|mark| mark.is_ringed) {
            caption.add(CaptionPriority::Main, [self.ring_sentence()]);
        }
        if count < groups.len() {
            caption.add(CaptionPriority::Required, [format!("Shown are {count} of {} curves.", groups.len())]);
        }
        caption.add(CaptionPriority::Required, [caption::source(answer.result.seed)]);
        Some(PanelChart { caption, ..panel.alone() })
    }

    fn x_axis(&self) -> ChartAxis {
        match self.along {
            Along::Slots(owner) => ChartAxis::chosen(slots_noun(owner), AxisUnit::Whole),
            Along::Concurrency => ChartAxis::chosen(Terms::of_workflow(self.answer).sizes(), AxisUnit::Whole),
            Along::Rate => ChartAxis::chosen("requests a minute", AxisUnit::Number),
            Along::Number => {
                ChartAxis::chosen(conditions::name(axis_name(&self.answer.result.axes, self.axis)), AxisUnit::Number)
            }
        }
    }

    fn x(&self, row: usize) -> Option<f64> {
        match self.along {
            Along::Rate => self.requests[row].rate,
            _ => axis_number(&self.answer.result.rows[row].axes[self.axis]),
        }
    }

    fn curve(&self, rows: &[usize], style: usize, ringed: &[usize]) -> LoadCurve<'_> {
        let mut points = Vec::new();
        for &row in rows {
            let Some(x) = self.x(row) else { continue };
            let is_advised = ringed.contains(&row);
            points.push(LoadPoint { x, row: &self.answer.result.rows[row], requests: &self.requests[row], is_advised });
        }
        points.sort_by(|a, b| a.x.total_cmp(&b.x));

        let settings: Vec<String> = self.others.iter().map(|&axis| self.setting(rows[0], axis)).collect();
        LoadCurve { label: settings.join(", "), style, points }
    }

    fn setting(&self, row: usize, axis: usize) -> String {
        let result = &self.answer.result;
        let value = conditions::value_name(result, row, axis);
        match self.requests[row].rate {
            Some(rate) if sets_rate(self.answer, axis) => per_minute(rate),
            _ if is_agents(&result.axes[axis]) => format!("concurrency {value}"),
            _ => conditions::chart_label(&[format!("{} {value}", axis_name(&result.axes, axis))]),
        }
    }

    /// Adds what is known about a single pool: the title, the size below which it is overloaded, and the time without
    /// a queue. Returns a sentence on how much of the pool the load needs.
    fn add_pool(&self, panel: &mut ChartPanel, owner: &Bottleneck, advice: &SlotAdvice) -> Option<String> {
        let row = advice.advised?;
        if let Some(title) = self.pool_title(owner, advice, row) {
            panel.title = title;
        }
        if !advice.is_enough {
            for mark in panel.lines.iter_mut().flat_map(|line| &mut line.marks).filter(|mark| mark.is_ringed) {
                mark.label = format!("use at least {}", mark.x);
            }
        }

        let smallest = panel.marks().map(|mark| mark.x).reduce(f64::min)?;
        let largest = panel.marks().map(|mark| mark.x).reduce(f64::max)?;
        let demand = self.answer.rows[row].demands.iter().find(|demand| demand.bottleneck == *owner);
        let busy = demand.and_then(|demand| Some(f64::from(demand.slots?) * demand.utilisation?));
        if let Some((shaded, busy)) = panel.shaded.as_mut().zip(busy)
            && shaded.values.iter().all(|&slots| slots <= busy)
            && busy < smallest
        {
            shaded.edge = busy;
            shaded.label = format!("overloaded up to {}", number::plain(busy));
        }

        if let Some(seconds) = advice.unlimited {
            let from = panel.shaded.as_ref().map_or(smallest, |shaded| shaded.edge.min(smallest));
            let label =
                format!("{} with no queue {}", metric_name(self.requests[row].judged), number::seconds(seconds));
            panel.lines.push(ChartLine::new(label, Stroke::Limit, vec![(from, seconds), (largest, seconds)]));
        }
        Some(format!("On average, the load keeps {} {} busy.", number::plain(busy?), slots_noun(owner)))
    }

    /// Returns "At 30 requests a minute, 11 workers answer 95 % within 23.5 s".
    fn pool_title(&self, owner: &Bottleneck, advice: &SlotAdvice, row: usize) -> Option<String> {
        let requests = &self.requests[row];
        let slots = self.x(row)? as u32;
        let time = number::seconds(requests.times[requests.judged as usize]?);

        let load = requests.rate.map_or(String::new(), |rate| format!("At {}, ", per_minute(rate)));
        let answer = if slots == 1 { "answers" } else { "answer" };
        let result =
            if requests.judged == RequestMetric::P95 { format!("95 % within {time}") } else { format!("in {time}") };
        let is_one_less_tried = advice.rows.iter().any(|&other| self.x(other).is_some_and(|x| x as u32 + 1 == slots));
        let is_proven = advice.is_enough && (slots == 1 || is_one_less_tried);
        let scope = if is_proven { "" } else { ", the best choice of the sizes tried" };
        Some(format!("{load}{} {answer} {result}{scope}", name_slots(owner, slots)))
    }

    /// Moves the edge of the overloaded range to the highest load that can be served.
    fn add_capacity(&self, panel: &mut ChartPanel) {
        let highest_stable = panel.marks().map(|mark| mark.x).fold(0.0, f64::max);
        let capacity = self.requests.iter().find(|row| row.exceeds_capacity()).and_then(|row| row.load);
        if let Some((shaded, load)) = panel.shaded.as_mut().zip(capacity)
            && (highest_stable..=shaded.edge).contains(&load.sustained)
        {
            shaded.edge = load.sustained;
            shaded.label = format!("overloaded from {}", number::plain(load.sustained));
        }
    }

    fn ring_sentence(&self) -> String {
        let Along::Slots(owner) = self.along else { return "A ring marks the advised concurrency.".to_owned() };
        let tolerance = number::percent(AdviceGoal::default().time_tolerance);
        let figure = metric_name(self.requests[0].judged);
        let is_ever_short = self.answer.slots.advice.iter().any(|advice| advice.advised.is_some() && !advice.is_enough);
        let fallback = if is_ever_short { ", or else the fastest size tried" } else { "" };
        let slots = slots_noun(owner);
        format!("A ring marks the fewest {slots} whose {figure} is within {tolerance} of that with no queue{fallback}.")
    }
}

/// Returns true if the value on an axis decides how many requests arrive per minute.
fn sets_rate(answer: &WorkflowSweep, axis: usize) -> bool {
    let rate = |row: usize| answer.rows[row].rate.filter(|rate| rate.is_finite()).map(per_minute);
    let groups = group_rows(&answer.result, &[axis]);
    let is_decided =
        groups.iter().all(|rows| rows.iter().all(|&row| rate(row).is_some() && rate(row) == rate(rows[0])));
    is_decided && groups.windows(2).all(|pair| rate(pair[0][0]) != rate(pair[1][0]))
}

fn slots_noun(owner: &Bottleneck) -> String {
    match owner {
        Bottleneck::Pool => "workers".to_owned(),
        Bottleneck::Tool(name) => format!("slots for {}", one_line(name)),
        Bottleneck::Server(_) | Bottleneck::Limit(_) => "server slots".to_owned(),
        Bottleneck::ConcurrentCalls(_) => "concurrent calls".to_owned(),
    }
}
