//! Words the lines below a check's verdict: what a change has done to the advice, to the shape of a curve and to the
//! capacity under load, and which cause of lost time it has made larger.
//!
//! A *condition* is one combination of the sweep's other settings, under which teams compete.

use std::borrow::Cow;
use std::collections::BTreeMap;

use crate::experiment::baseline::curve::GUSTAFSON_PARAMETER;
use crate::experiment::baseline::{Checked, MetricOutcome, PointOutcome, RuleOutcome, StoredChoice, UTILISATION};
use crate::experiment::requests::Bottleneck;
use crate::experiment::result::curve_of;
use crate::prediction::answer::{BestTeam, CapacityChange, CurveStudy};
use crate::problem::{one_line, plural};
use crate::report::checks::chosen_team;
use crate::report::checks::metrics::{metric_name, per_request, shown};
use crate::report::checks::point_names::{PointNames, ValueNames};
use crate::report::checks::scenario::LONGEST_CURVE_NAME;
use crate::report::listed;
use crate::report::recordings::workflow::{bottleneck_name, name_slots};
use crate::report::render::number;
use crate::report::sweeps::request_table::rate_number;
use crate::report::wording::ranking;
use crate::report::wording::terms::Terms;

/// What a change has done to the curves of a scenario, and what its wording depends on.
#[derive(Default)]
pub(crate) struct CurveChange {
    pub(crate) study: CurveStudy,
    /// The teams that a search chose when the baseline was recorded, and those that it chooses now.
    pub(crate) chosen_before: Vec<StoredChoice>,
    pub(crate) chosen_now: Vec<StoredChoice>,
    /// True if the size of a team is the concurrency of a workflow.
    pub(crate) is_workflow: bool,
    /// The time by which the scenario's teams are judged, if the scenario is known.
    pub(crate) time_metric: Option<&'static str>,
    /// True if the baseline lacks some points of the scenario, one of which a sweep might advise.
    pub(crate) is_partial: bool,
    pub(crate) values: ValueNames,
    /// The number of requests in a run of a load, by the values of the point.
    pub(crate) requests: BTreeMap<Vec<String>, usize>,
}

/// Returns the lines that say how the curves of a result have changed. The advice comes first.
pub(super) fn lines(change: &CurveChange, checked: &Checked, names: PointNames) -> Vec<String> {
    let mut lines = chosen_team::lines(&change.chosen_before, &change.chosen_now);
    if lines.is_empty()
        && let Some(advice) = describe_advice(change)
    {
        let has_other_teams = change.is_partial || !change.chosen_before.is_empty();
        let scope = if has_other_teams { "among the recorded points, " } else { "" };
        lines.push(format!("{scope}{advice}"));
    }
    if let [point] = checked.points.as_slice() {
        lines.extend(describe_figures(&change.per_request(point)));
    }
    lines.extend(describe_shape(change, checked));

    // What limits the speed does not explain a change of the cost alone.
    let has_new_time = checked.points.iter().any(|point| {
        let mut times = change.time_of(point).into_iter().chain(point.metric(UTILISATION));
        times.any(|time| time.verdict.is_change())
    });
    if has_new_time {
        if let Some(capacity) = &change.study.capacity {
            let point = names.shown(&change.values.shorten(&checked.place(&capacity.point)));
            lines.push(describe_capacity(change, capacity, &point));
            lines.extend(describe_tightest_resource(capacity));
        }
        lines.extend(change.bottleneck());
    }
    lines
}

/// Returns a sentence such as `the best team went from 12 agents to 8, and the time from 1m 00s to 1m 30s`.
fn describe_advice(change: &CurveChange) -> Option<String> {
    let subject = change.subject();
    let team = change.study.advice.first()?;

    // Name the condition, unless its name is too long for a headline.
    let condition = change.values.shorten(&team.condition);
    let scope = match condition.len() {
        0 => String::new(),
        1..=LONGEST_CURVE_NAME => format!(" ({condition})"),
        _ => " of one condition".to_owned(),
    };
    if team.has_moved() {
        let times = change.time_of(&team.before).zip(change.time_of(&team.now));
        let times = times.and_then(|(before, now)| format_values(before, now));
        let effect = times.map(|(name, values)| format!(", and the {name} {values}"));
        let effect = effect.map_or_default(|effect| effect + &describe_former_advice(change, team));
        return Some(format!("{subject}{scope} went {}{effect}", change.format_old_and_new(team)));
    }

    let size = change.format_size(team);
    // A team has a size, but a concurrency or an advice is one.
    let [former, present, unchanged] =
        if change.is_workflow { ["was", "is now", "is still"] } else { ["had", "now has", "still has"] };
    Some(match team.is_advised {
        [true, false] => {
            format!("{subject}{scope} {former} {size}, and now none of the compared points can be advised")
        }
        [false, true] => format!("{subject}{scope} {present} {size}; none of the points could be advised before"),
        _ => {
            let now = change.per_request(&team.now);
            let changed = now.most_moved().filter(|metric| metric.verdict.is_change());
            let values = changed.and_then(|metric| format_values(metric, metric));
            let effect = values.map_or_default(|(name, values)| format!(", and the {name} went {values}"));
            // A team that has moved would have come first.
            let others = if change.study.advice.len() > 1 { "; it has not moved under any condition" } else { "" };
            format!("{subject}{scope} {unchanged} {size}{effect}{others}")
        }
    })
}

/// Returns ` (37 s with the former advice)` if the former team is now slower than the new one.
fn describe_former_advice(change: &CurveChange, team: &BestTeam) -> String {
    let [kept, advised] = [&team.before, &team.now].map(|point| {
        let time = change.time_of(point)?;
        time.now.map(|seconds| (seconds, shown(time.held.metric, seconds)))
    });
    match kept.zip(advised) {
        Some(((kept, text), (advised, other))) if kept > advised && text != other => {
            format!(" ({text} with the former advice)")
        }
        _ => String::new(),
    }
}

/// Lists the changed figures of the only point of a scenario, such as its time and its cost. The line of the verdict
/// already states an overload.
fn describe_figures(point: &PointOutcome) -> Option<String> {
    let changed = point.metrics.iter().filter(|metric| metric.verdict.is_change() && metric.held.metric != UTILISATION);
    let mut clauses = Vec::new();
    for (name, values) in changed.filter_map(|metric| format_values(metric, metric)) {
        let verb = if clauses.is_empty() { " went" } else { "" };
        clauses.push(format!("the {name}{verb} {values}"));
    }
    (!clauses.is_empty()).then(|| listed(&clauses))
}

/// Returns the name of a figure, and `from 10 s to 12 s` with the recorded value of `before` and the present one of
/// `now`. Returns `None` if they read alike.
fn format_values(before: &MetricOutcome, now: &MetricOutcome) -> Option<(&'static str, String)> {
    let metric = now.held.metric;
    let [old, new] = [before.recorded?, now.now?].map(|value| shown(metric, value));
    (before.held.metric == metric && old != new).then(|| (metric_name(metric), format!("from {old} to {new}")))
}

impl CurveChange {
    /// Returns the outcome of the time by which a point is judged. An overloaded point has none.
    pub(super) fn time_of<'a>(&self, point: &'a PointOutcome) -> Option<&'a MetricOutcome> {
        self.time_metric.and_then(|metric| point.metric(metric)).or_else(|| point.time())
    }

    /// Returns a point whose totals, such as the cost, are those of one request if its runs serve several.
    pub(super) fn per_request<'a>(&self, point: &'a PointOutcome) -> Cow<'a, PointOutcome> {
        let Some(&requests) = self.requests.get(&point.axes) else { return Cow::Borrowed(point) };
        let mut point = point.clone();
        for metric in &mut point.metrics {
            if let Some(key) = per_request(metric.held.metric) {
                metric.held.metric = key;
                metric.recorded = metric.recorded.map(|total| total / requests as f64);
                metric.now = metric.now.map(|total| total / requests as f64);
            }
        }
        Cow::Owned(point)
    }

    /// Quotes the cause that the change has made larger.
    fn bottleneck(&self) -> Option<String> {
        let cause = self.study.grown_cause.as_ref()?;
        let clause = ranking::clause(&cause.ranking, self.terms())?;
        Some(match cause.other_curve.as_ref().map(|curve| self.values.shorten(curve)) {
            None => format!("on its new curve, {clause}"),
            Some(curve) if curve.len() <= LONGEST_CURVE_NAME => {
                format!("on the new curve of {}, {clause}", one_line(&curve))
            }
            Some(_) => format!("on the curve that has changed most, {clause}"),
        })
    }

    /// Lists the conditions whose best team has moved, unless the headline already names the only one.
    #[cfg(feature = "cli")]
    pub(crate) fn details(&self) -> Option<String> {
        let moved: Vec<&BestTeam> = self.study.advice.iter().filter(|team| team.has_moved()).collect();
        if moved.is_empty()
            || !self.chosen_now.is_empty()
            || matches!(moved[..], [only] if self.values.shorten(&only.condition).len() <= LONGEST_CURVE_NAME)
        {
            return None;
        }
        let moves: Vec<String> = moved
            .iter()
            .map(|team| format!("{} ({})", self.format_old_and_new(team), self.values.shorten(&team.condition)))
            .collect();
        Some(format!("{} went {}", self.subject(), crate::report::checks::check::first_few(&moves)))
    }

    fn terms(&self) -> Terms {
        Terms { is_workflow: self.is_workflow, ..Terms::default() }
    }

    fn subject(&self) -> &'static str {
        if self.study.advice.iter().any(|team| team.slots.is_some()) {
            "the advice"
        } else if self.is_workflow {
            "the best concurrency"
        } else {
            "the best team"
        }
    }

    /// Formats the present size of a team: `8 agents`, `5 workers`, or a concurrency as a bare number.
    fn format_size(&self, team: &BestTeam) -> String {
        match &team.slots {
            Some((owner, [_, count])) => name_limit(owner, *count),
            None if self.is_workflow => team.now.agents.to_string(),
            None => plural(team.now.agents, "agent"),
        }
    }

    /// Formats `from 12 agents to 8`, or `from 5 workers to 8`.
    fn format_old_and_new(&self, BestTeam { before, now, choices, slots, .. }: &BestTeam) -> String {
        let [former, present] = match slots {
            Some((owner, [old, new])) if before.agents != now.agents => [(*old, before), (*new, now)]
                .map(|(count, point)| format!("{} at a concurrency of {}", name_limit(owner, count), point.agents)),
            Some((owner, [Some(old), Some(new)])) => [name_slots(owner, *old), new.to_string()],
            Some((owner, counts)) => counts.map(|count| name_limit(owner, count)),
            None if self.is_workflow => [before.agents.to_string(), now.agents.to_string()],
            None => [plural(before.agents, "agent"), now.agents.to_string()],
        };
        match choices.each_ref().map(|choice| self.values.shorten(choice)) {
            [old, new] if old != new => format!("from {former} ({old}) to {present} ({new})"),
            _ => format!("from {former} to {present}"),
        }
    }
}

fn name_limit(owner: &Bottleneck, slots: Option<u32>) -> String {
    slots.map_or_else(|| "no limit".to_owned(), |count| name_slots(owner, count))
}

/// Describes the new shape of one curve: that of the advised team if it has changed, or else the first that has.
fn describe_shape(change: &CurveChange, checked: &Checked) -> Option<String> {
    let changed: Vec<&RuleOutcome> = checked.rules.iter().filter(|rule| rule.verdict.is_change()).collect();
    let advised = change.study.advice.first().map(|team| curve_of(&checked.axes, &team.now.axes));
    let of_advised = changed.iter().find(|rule| advised.as_ref() == Some(&rule.curve));
    let curve = &of_advised.or(changed.first())?.curve;

    let law = changed.iter().find(|rule| rule.curve == *curve && rule.rule == "law" && !hides_loss(checked, rule));
    // A search can find the plateau that begins between the last two sizes of the grid.
    let has_plateau = matches!(&change.chosen_now[..], [team] if team.cut_off_at.is_none());
    let law = law.filter(|rule| !(has_plateau && is_now_rising(rule)));
    let text = match (law, describe_speedup(change, checked, curve)) {
        (Some(law), Some((_, figures))) => format!("{} ({figures})", law.reason),
        (Some(law), None) => law.reason.clone(),
        (None, Some((sentence, _))) => sentence,
        // The table of rules has the parameters that have changed.
        (None, None) => "its fitted law has other parameters".to_owned(),
    };

    let short_name = change.values.shorten(curve);
    let name = if checked.rules.iter().all(|rule| rule.curve == *curve) {
        "the curve".to_owned()
    } else if short_name.len() <= LONGEST_CURVE_NAME {
        format!("the curve of {}", one_line(&short_name))
    } else {
        "a curve".to_owned()
    };
    Some(format!("{name} changed: {text}"))
}

/// Returns why a rule has its verdict, for people to read.
pub(super) fn shown_reason<'a>(checked: &Checked, rule: &'a RuleOutcome) -> &'a str {
    if hides_loss(checked, rule) { "the largest team has lost speedup" } else { &rule.reason }
}

/// Returns true if a curve has changed to a rising shape, although its largest team has lost speedup. A lower curve can
/// lose its plateau, and saying that it keeps rising would then read as good news.
fn hides_loss(checked: &Checked, rule: &RuleOutcome) -> bool {
    is_now_rising(rule)
        && ends_of_curve(checked, &rule.curve)
            .is_some_and(|[(_, small), (_, large)]| small[1] / large[1] < small[0] / large[0])
}

fn is_now_rising(rule: &RuleOutcome) -> bool {
    rule.rule == "law" && rule.verdict.is_change() && !matches!(rule.now.as_str(), "saturation" | "usl" | "no law")
}

/// Returns the size of the smallest and of the largest team of a curve, each with its time before and now.
fn ends_of_curve(checked: &Checked, curve: &str) -> Option<[(u32, [f64; 2]); 2]> {
    let points = checked.points.iter().filter(|point| curve_of(&checked.axes, &point.axes) == curve);
    let timed = points.filter_map(|point| Some((point.agents, makespans(point)?)));
    Some([timed.clone().min_by_key(|(size, _)| *size)?, timed.max_by_key(|(size, _)| *size)?])
}

/// Compares the largest team of a curve with the smallest. Returns a sentence, such as `the speedup of 16 agents went
/// from 16x to 4.0x`, and its short form, `16 agents: 16x -> 4.0x`.
fn describe_speedup(change: &CurveChange, checked: &Checked, curve: &str) -> Option<(String, String)> {
    let [(smallest, small_times), (largest, large_times)] = ends_of_curve(checked, curve)?;

    // If the work grows with the team, a ratio of times is not a speedup.
    let does_work_grow = checked.rules.iter().any(|rule| rule.curve == curve && rule.rule == GUSTAFSON_PARAMETER);
    let [before, now] = [0, 1].map(|side| {
        let speedup = small_times[side] / large_times[side];
        number::factor(if does_work_grow { 1.0 / speedup } else { speedup })
    });
    if before == now {
        return None;
    }

    let team = change.terms().in_words(largest, "");
    if does_work_grow {
        let sentence = format!("the time of {team} went from {before} to {now} times that of {smallest}");
        return Some((sentence, format!("{team}: {before} -> {now} times the time of {smallest}")));
    }
    let reference = if smallest == 1 { String::new() } else { format!(" over {smallest}") };
    let sentence = format!("the speedup of {team}{reference} went from {before}x to {now}x");
    Some((sentence, format!("{team}{reference}: {before}x -> {now}x")))
}

/// Returns the mean time of a point's runs, before and now.
fn makespans(point: &PointOutcome) -> Option<[f64; 2]> {
    let time = point.makespan()?;
    Some([time.recorded?, time.now?]).filter(|times| times.iter().all(|seconds| *seconds > 0.0))
}

/// Returns a sentence such as `at slots 5, the capacity went from 33.3 to 23.1 requests a minute, and the load is still
/// 30`. `point` is the name of the point, and may be empty.
fn describe_capacity(change: &CurveChange, CapacityChange { before, now, .. }: &CapacityChange, point: &str) -> String {
    let unit = if change.is_workflow { "requests" } else { "tasks" };
    let place = if point.is_empty() { String::new() } else { format!("at {point}, ") };
    let capacity = describe_rate(before.as_ref().map(|before| before.sustained), now.sustained);
    let load = describe_rate(before.as_ref().map(|before| before.rate), now.rate);
    format!("{place}the capacity {capacity} {unit} a minute, and the load {load}")
}

/// Returns `went from 30 to 40`, `is still 30`, or `is 30` if the former rate is unknown.
fn describe_rate(before: Option<f64>, now: f64) -> String {
    let now = rate_number(now);
    match before.map(rate_number) {
        Some(before) if before == now => format!("is still {now}"),
        Some(before) => format!("went from {before} to {now}"),
        None => format!("is {now}"),
    }
}

fn describe_tightest_resource(CapacityChange { before, now, .. }: &CapacityChange) -> Option<String> {
    let resource = bottleneck_name(now.tightest.as_ref()?);
    Some(match before.as_ref().and_then(|before| before.tightest.as_ref()).map(bottleneck_name) {
        Some(former) if former != resource => {
            format!("the tightest resource there is now the {resource} instead of the {former}")
        }
        _ => format!("the tightest resource there is the {resource}"),
    })
}
