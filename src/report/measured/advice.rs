//! Compares the advice with the measurements, in the headline and as JSON.
//!
//! The advice comes from the simulation, but the user may also supply measured runs. If these contradict the
//! simulation, they overrule it. These terms recur:
//!
//! - A *row* is one simulated team of the sweep, and is identified by its index. A *measured point* is a row that also
//!   has measured runs.
//! - A *contest* is a group of rows of which one is advised. Its rows share a *condition*: the values of the settings
//!   that are not up for choice.
//! - A `MeasuredComparison` holds the measured means of all rows.
//! - A `MeasuredAdvice` is the outcome of one contest. Its field `row` is the team that the simulation favours. Its
//!   field `advised` is the team that is advised once the measurements are taken into account. The two are equal unless
//!   the measurements overrule the simulation. They may advise a measured size that the sweep lacks, whose row is an
//!   *added* one.

use serde_json::{Value, json};

use crate::experiment::SweepResult;
use crate::experiment::advice::{AdviceGoal, Policy, TimeMetric};
use crate::experiment::measured::{
    COMPLETION, Contradiction, MeasuredAdvice, MeasuredComparison, MeasuredRivals, RivalBasis, SPEEDUP, ScaledValue,
};
use crate::experiment::result::{axis_name, axis_number, is_agents};
use crate::prediction::answer::Findings;
use crate::problem::{one_line, plural};
use crate::report::document::{Headline, Role};
use crate::report::render::number;
use crate::report::wording::team_names::short_name;

/// Returns the lines that measurements add to a headline: how they contradict the advice, the figures of the advised
/// team as scaled to them, and those that the advice leaves out.
pub(crate) fn headline(sweep: &SweepResult, findings: &Findings) -> Headline {
    let mut headline = Headline::default();
    let Some(wording) = Wording::new(sweep, findings) else { return headline };
    let contests = &findings.decision.measured;
    headline.add(Role::Contradiction, wording.describe_contradictions(contests));

    let caveats = [wording.describe_guessed_size(), wording.describe_setup(), wording.describe_left_out(contests)];
    let sentences: Vec<String> =
        describe_advised_team(&wording, findings).into_iter().chain(caveats.into_iter().flatten()).collect();
    headline.add(Role::Warning, (!sentences.is_empty()).then(|| sentences.join(" ")));
    headline
}

/// Describes the time and cost of the advised team, and any near tie with a smaller team. Returns `None` unless the
/// sweep offers a choice, has a single contest, and advises the team that the simulation favours.
fn describe_advised_team(wording: &Wording<'_>, findings: &Findings) -> Option<String> {
    if wording.sweep.rows.len() <= 1 {
        return None;
    }
    // `only` is the advised row of a sweep with a single contest. If the measurements have overruled the simulation,
    // no contest favours that row.
    let advised_row = findings.decision.only?;
    let contests = &findings.decision.measured;
    let contest = contests.iter().find(|contest| contest.row == advised_row)?;

    let mut sentences = Vec::new();
    if let Some(nearest) = contest.nearest {
        sentences.push(format!("This size was not measured; the nearest that was is {}.", wording.size_name(nearest)));
    }
    if let Some(figures) = describe_scaled(contest, wording.measured, findings) {
        sentences.push(figures);
    }
    if let Some(rate) = wording.work_rate(contest.row) {
        sentences.push(format!("As measured, it does {rate}."));
    }
    // `as_fast` names a team that was measured to be at least about as fast.
    if let Some(near_tie) = contest.as_fast {
        sentences.push(wording.describe_near_tie(near_tie, contest.row));
    }
    if sentences.is_empty() { None } else { Some(sentences.join(" ")) }
}

/// Returns the lines that replace the simulated advice if the measurements overrule it. Returns `None` if the usual
/// headline still applies.
pub(crate) fn overruling(sweep: &SweepResult, findings: &Findings) -> Option<Vec<String>> {
    let decision = &findings.decision;
    let first_overruled = decision.overruled().next()?;
    let wording = Wording::new(sweep, findings)?;

    // With a single contest, or with no advised team at all, there is no range of sizes to state.
    let has_single_contest = decision.is_only_overruled;
    if has_single_contest || decision.advised.is_empty() {
        return Some(wording.measured_advice(first_overruled));
    }
    // `Policy::Teams` is the ordinary rule, which advises the cheapest team that is nearly as fast as the fastest. Its
    // headline already takes the measurements into account.
    if decision.policy == Policy::Teams {
        return None;
    }

    let sizes = decision.advised.iter().map(|advised| sweep.rows[advised.row].agents);
    let smallest = sizes.clone().min()?;
    let largest = sizes.max()?;
    let range = if smallest < largest { format!("{smallest} to {largest}") } else { largest.to_string() };
    let size = if wording.is_workflow { "a concurrency" } else { "a team" };
    Some(vec![format!("Use {size} of {range}, as marked in the table.")])
}

/// Returns the advice on the rows of one contest, if the measurements have overruled the simulation there.
pub(crate) fn overruling_among(sweep: &SweepResult, findings: &Findings, rows: &[usize]) -> Option<Vec<String>> {
    let overruled = findings.decision.overruled().find(|contest| rows.contains(&contest.row))?;
    Some(Wording::new(sweep, findings)?.measured_advice(overruled))
}

/// The measurements behind a contradiction.
struct Evidence {
    /// A clause such as `4 agents took 50 s, but 2 agents only 40 s`.
    clause: String,
    /// The row that the simulation favours.
    row: usize,
    /// The row that it was compared with. If the team simply fails, this equals `row`.
    rival: usize,
}

/// The context that the sentences on measurements need.
struct Wording<'a> {
    sweep: &'a SweepResult,
    measured: &'a MeasuredComparison,
    /// The key of the figure by which teams are judged, such as `makespan_s`.
    time_key: &'static str,
    is_workflow: bool,
}

impl<'a> Wording<'a> {
    fn new(sweep: &'a SweepResult, findings: &'a Findings) -> Option<Wording<'a>> {
        let measured = findings.measured.as_ref()?;
        Some(Wording {
            sweep,
            measured,
            time_key: findings.focus.time().name(),
            is_workflow: findings.focus.subject.is_workflow(),
        })
    }

    /// Returns the advice that follows from the measurements, and the rule behind it.
    fn measured_advice(&self, contest: &MeasuredAdvice) -> Vec<String> {
        let noun = if self.is_workflow { "concurrency" } else { "team" };
        let Some(row) = contest.advised else {
            return vec![format!("No {noun} is advised, because no other was measured to be reliable.")];
        };

        let team = self.team_name_versus(row, contest.row);
        let figures = self.measured_figures(row);
        let tolerance = number::percent_of(AdviceGoal::default().time_tolerance);
        let smallest = if self.is_workflow { "lowest" } else { "smallest" };
        let best = if self.sweep.is_scaled(&self.sweep.rows[row]) {
            "the most work per hour that a reliable one was measured to do"
        } else {
            "the fastest reliable one that was measured"
        };
        vec![
            format!("Use {team}: as measured, it {figures}."),
            format!("It is the {smallest} {noun} within {tolerance} of {best}."),
        ]
    }

    /// Returns what was measured of a row, such as `takes 40 s and costs $1.20`.
    fn measured_figures(&self, row: usize) -> String {
        let time = self.measured.value(row, self.time_key).map(number::seconds);
        let cost = self.measured.value(row, "cost").map(number::money);
        let speedup = match (self.work_rate(row), self.measured.value(row, SPEEDUP)) {
            (Some(rate), _) => Some(format!("does {rate}")),
            (None, Some(speedup)) if time.is_none() => Some(match self.over_assumed_baseline(row) {
                Some((baseline, _)) if baseline == row => "is about as fast as any reliable team".to_owned(),
                Some((baseline, ratio)) => format!("is {ratio:.2} times as fast as {}", self.size_name(baseline)),
                None => format!("has a speedup of {speedup:.2}x"),
            }),
            _ => None,
        };

        let mut parts: Vec<String> = speedup.into_iter().chain([takes_and_costs(time, cost)]).collect();
        parts.retain(|part| !part.is_empty());
        parts.join(", and ") + &scope_clause(self.measured, row)
    }

    /// Compares the measured work per hour of a team with that of one agent, if the work grows with the team.
    fn work_rate(&self, row: usize) -> Option<String> {
        let team = &self.sweep.rows[row];
        let speedup = self.measured.value(row, SPEEDUP)?;
        if !self.sweep.is_scaled(team) || team.agents <= 1 {
            return None;
        }
        match self.over_assumed_baseline(row) {
            Some((baseline, _)) if baseline == row => None,
            Some((baseline, ratio)) => {
                Some(format!("{ratio:.1} times the work per hour of {}", self.size_name(baseline)))
            }
            None => Some(format!("{speedup:.1} times the work per hour of one agent")),
        }
    }

    /// If no single agent was measured, returns the smallest team that was, and the speedup of `row` over that team.
    fn over_assumed_baseline(&self, row: usize) -> Option<(usize, f64)> {
        let baseline = self.measured.assumed_baseline(row)?;
        Some((baseline, self.measured.value(row, SPEEDUP)? / self.measured.value(baseline, SPEEDUP)?))
    }

    fn describe_guessed_size(&self) -> Option<String> {
        let title = self.measured.table.guessed_size.as_ref()?;
        Some(format!("This advice assumes that the column {title} holds the team size."))
    }

    /// Names the setup that the advice was tested against, if the table has several.
    fn describe_setup(&self) -> Option<String> {
        let setup = self.measured.table.setup.as_ref()?;
        Some(format!("Only the measured rows with {setup} count for this advice."))
    }

    /// Says that measurements which were left out could change the advice, if any could.
    fn describe_left_out(&self, contests: &[MeasuredAdvice]) -> Option<String> {
        if self.measured.rows.is_empty() && self.measured.table.other_work.is_some() {
            let source = &self.measured.table.source;
            return Some(format!("This advice is not tested against {source}, whose runs seem to do other work."));
        }
        if let Some(name) = &self.measured.table.fastest_left_out {
            return Some(format!(
                "The measured runs with {name} are left out, but were the fastest and could change this advice."
            ));
        }
        let team = contests.iter().find_map(|contest| contest.left_out.as_ref())?;
        Some(format!(
            "The measured runs with {} are left out, but took only {} and could change this advice.",
            team.name,
            number::seconds(team.seconds)
        ))
    }

    /// Says that the advised team was measured as not clearly faster than a rival, but with too few runs to decide.
    fn describe_near_tie(&self, rivals: MeasuredRivals, advised: usize) -> String {
        let [value, rival_value] = measured_values(rivals);
        let subject = if rivals.row == advised {
            "It".to_owned()
        } else {
            format!("The nearest size, {},", self.size_name(rivals.row))
        };
        let is_rival_smaller = self.sweep.rows[rivals.rival].agents < self.sweep.rows[rivals.row].agents;
        let purpose = if is_rival_smaller { "rule out the simulated gain" } else { "be sure of the difference" };
        format!(
            "{subject} was measured as {} {} ({value} against {rival_value}), but there are too few runs to {purpose}.",
            comparative(rivals),
            self.team_name_versus(rivals.rival, rivals.row)
        )
    }

    /// Describes the first contradiction between measurements and simulation, and counts them if there are several
    /// contests. Returns `None` if there is no contradiction.
    fn describe_contradictions(&self, contests: &[MeasuredAdvice]) -> Option<String> {
        let contradictions: Vec<Contradiction> = contests.iter().filter_map(|contest| contest.contradiction).collect();
        let Evidence { clause, row, rival } = self.evidence(*contradictions.first()?);
        if let [contest] = contests {
            // The name sets the favoured team apart from the advised team. If no team is advised, the favoured team is
            // compared with itself, so that only its size is named.
            let compared_row = contest.advised.unwrap_or(contest.row);
            let favoured = self.team_name_versus(contest.row, compared_row);
            if matches!(contest.contradiction, Some(Contradiction::Unmeasured { .. })) {
                let other = self.team_name_versus(rival, row);
                return Some(format!(
                    "The sweep favours {favoured}, but that size was not measured, and those that were give no reason \
                     to prefer it to {other}."
                ));
            }
            return Some(format!("The measurements contradict the simulation, which favours {favoured}: {clause}."));
        }

        let condition = self.list_axis_values(row, |axis| self.is_shared_condition(axis, row, rival));
        let example = if condition.is_empty() { "For example".to_owned() } else { format!("With {condition}") };
        Some(format!(
            "The measurements contradict the simulation under {} of {} conditions, and decide the advice there. {example}, {clause}.",
            contradictions.len(),
            contests.len()
        ))
    }

    fn evidence(&self, contradiction: Contradiction) -> Evidence {
        match contradiction {
            Contradiction::Slower(rivals) | Contradiction::NoFaster(rivals) => {
                let is_slower = matches!(contradiction, Contradiction::Slower(_));
                Evidence { clause: self.compare_times(rivals, is_slower), row: rivals.row, rival: rivals.rival }
            }
            Contradiction::Fails { row, completion, runs } => {
                let share = number::whole_percent(completion);
                let clause = format!("{share} of {} with {} finished", plural(runs, "run"), self.size_name(row));
                Evidence { clause, row, rival: row }
            }
            Contradiction::Unmeasured { row, rival } => {
                let clause = format!(
                    "a size of {} was not measured, and the measured sizes give no reason to prefer it to {}",
                    self.sweep.rows[row].agents,
                    self.team_name_versus(rival, row)
                );
                Evidence { clause, row, rival }
            }
        }
    }

    /// Returns a clause with the measured times of the favoured team and its rival.
    fn compare_times(&self, rivals: MeasuredRivals, is_slower: bool) -> String {
        let team = self.team_name_versus(rivals.row, rivals.rival);
        let other = self.team_name_versus(rivals.rival, rivals.row);
        let [time, rival_time] = measured_values(rivals);
        match rivals.basis {
            RivalBasis::SameWork => {}
            RivalBasis::Speedups if self.measured.assumed_baseline(rivals.row).is_some() => {
                return format!("{other} had {:.2} times the throughput of {team}", rivals.slowdown());
            }
            RivalBasis::Speedups => return format!("{team} had a speedup of {time}, and {other} of {rival_time}"),
            RivalBasis::WorkRatio(_) => {
                let share = number::whole_percent(1.0 / rivals.slowdown());
                return format!(
                    "{team} did {share} of the work per hour of {other} ({time} against {rival_time} a run)"
                );
            }
        }

        // The table shows means over all of a team's work. The times here cover only the work that both teams did, so
        // the clause says so whenever the reader would see other numbers in the table.
        let matches_table = self.table_shows(rivals.row, &time) && self.table_shows(rivals.rival, &rival_time);
        let scope = if matches_table { "" } else { "on the same work, " };
        if is_slower {
            format!("{scope}{team} took {time}, but {other} only {rival_time}")
        } else {
            format!("{scope}{team} took {time}, which is {} {other} with {rival_time}", comparative(rivals))
        }
    }

    /// Returns true if the table shows `time_text` as the measured time of a row.
    fn table_shows(&self, row: usize, time_text: &str) -> bool {
        self.measured.value(row, self.time_key).is_some_and(|seconds| number::seconds(seconds) == time_text)
    }

    /// Names a row by its size: `4 agents`, or `a concurrency of 4` in a workflow.
    fn size_name(&self, row: usize) -> String {
        let agents = self.sweep.rows[row].agents;
        if self.is_workflow { format!("a concurrency of {agents}") } else { plural(agents, "agent") }
    }

    /// Names a row by its size, and by the other values that distinguish it from the row `other`: `4 agents (peers)`.
    fn team_name_versus(&self, row: usize, other: usize) -> String {
        let rows = &self.sweep.rows;
        let size = self.size_name(row);
        let values = self.list_axis_values(row, |axis| rows[row].axes[axis] != rows[other].axes[axis]);
        if values.is_empty() { size } else { format!("{size} ({values})") }
    }

    /// Returns true for an axis that the sweep varies, and on which two rows have the same value.
    fn is_shared_condition(&self, axis: usize, row: usize, other: usize) -> bool {
        let rows = &self.sweep.rows;
        let value = &rows[row].axes[axis];
        *value == rows[other].axes[axis] && rows.iter().any(|candidate| candidate.axes[axis] != *value)
    }

    /// Lists a row's values on the axes that `is_wanted` selects. The team size is always left out.
    fn list_axis_values(&self, row: usize, is_wanted: impl Fn(usize) -> bool) -> String {
        let axes = &self.sweep.axes;
        let mut parts = Vec::new();
        for axis in (0..axes.len()).filter(|&axis| !is_agents(&axes[axis]) && is_wanted(axis)) {
            let value = &self.sweep.rows[row].axes[axis];
            if axes[axis] == "architecture" {
                let architectures: Vec<&str> = self.sweep.rows.iter().map(|row| &*row.axes[axis]).collect();
                parts.push(short_name(value, &architectures).to_owned());
            } else if axis_number(value).is_some() {
                // A number means nothing without the name of its axis.
                parts.push(format!("{} {value}", axis_name(axes, axis)));
            } else {
                parts.push(value.clone());
            }
        }
        one_line(&parts.join(", ")).into_owned()
    }
}

/// Formats what was measured of the row and of its rival.
fn measured_values(rivals: MeasuredRivals) -> [String; 2] {
    let times = [rivals.time, rivals.rival_time];
    if rivals.basis == RivalBasis::Speedups {
        times.map(|share| format!("{:.2}x", 1.0 / share))
    } else {
        times.map(number::seconds)
    }
}

/// Compares a team with a rival that is about as fast or faster.
fn comparative(rivals: MeasuredRivals) -> &'static str {
    let [value, rival_value] = measured_values(rivals);
    let is_slower = rivals.slowdown() > 1.0;
    match rivals.basis {
        RivalBasis::WorkRatio(_) if is_slower => "less productive than",
        RivalBasis::WorkRatio(_) => "hardly more productive than",
        _ if value == rival_value => "no faster than",
        _ if is_slower => "slower than",
        _ => "hardly faster than",
    }
}

/// Returns the subject of a sentence on the advised team's time, which depends on how time is measured.
fn subject_of_time(findings: &Findings) -> &'static str {
    match findings.focus.time() {
        TimeMetric::Makespan if findings.focus.subject.is_workflow() => "the mean request at the advised concurrency",
        TimeMetric::Makespan => "the advised team",
        TimeMetric::Response => "the advised team's mean response",
        TimeMetric::RequestP95 => "the p95 at the advised concurrency",
    }
}

/// Describes the advised team's time and cost: as measured, or else as simulated and scaled to the measurements.
/// Returns `None` if neither time nor cost could be scaled.
///
/// The advised team must be `contest.row`, the team that the simulation favours.
fn describe_scaled(contest: &MeasuredAdvice, measured: &MeasuredComparison, findings: &Findings) -> Option<String> {
    let any_scaled_figure = contest.time.or(contest.cost)?;
    let basis = plural(any_scaled_figure.points, "measured point");
    let subject = if contest.time.is_some() { subject_of_time(findings) } else { "a run as advised" };

    let measured_time = measured.value(contest.row, findings.focus.time().name()).map(number::seconds);
    let measured_cost = measured.value(contest.row, "cost").map(number::money);
    let scaled_time = if measured_time.is_some() { None } else { contest.time.map(|time| number::seconds(time.value)) };
    let scaled_cost = if measured_cost.is_some() { None } else { contest.cost.map(|cost| number::money(cost.value)) };

    let scaled = takes_and_costs(scaled_time, scaled_cost);
    let as_measured = takes_and_costs(measured_time, measured_cost);
    if as_measured.is_empty() {
        return Some(format!("Scaled to {basis}, {subject} {scaled}."));
    }

    let measured_sentence = format!("As measured, {subject} {as_measured}{}.", scope_clause(measured, contest.row));
    if scaled.is_empty() {
        return Some(measured_sentence);
    }
    Some(format!("{measured_sentence} Scaled to {basis}, it {scaled}."))
}

/// Returns a clause that says if the measured means of a row cover only part of the work, or only the runs that
/// finished. The clause is empty if the means cover everything.
fn scope_clause(measured: &MeasuredComparison, row: usize) -> String {
    let part = if measured.is_partial(row) { " for only part of the work" } else { "" };
    match measured.value(row, COMPLETION) {
        Some(share) if share < 1.0 => format!("{part}, in the {} of runs that finished", number::whole_percent(share)),
        _ => part.to_owned(),
    }
}

/// Joins the known figures: `takes 40 s and costs $1.20`. The text is empty if neither is known.
fn takes_and_costs(time: Option<String>, cost: Option<String>) -> String {
    let takes = time.map(|time| format!("takes {time}"));
    let costs = cost.map(|cost| format!("costs {cost}"));
    takes.into_iter().chain(costs).collect::<Vec<_>>().join(" and ")
}

/// Returns the outcomes of the contests as a JSON array.
pub(crate) fn to_json(sweep: &SweepResult, findings: &Findings) -> Value {
    let Some(wording) = Wording::new(sweep, findings) else { return json!([]) };
    findings.decision.measured.iter().map(|contest| wording.contest_json(contest)).collect()
}

impl Wording<'_> {
    fn contest_json(&self, contest: &MeasuredAdvice) -> Value {
        json!({
            "row": contest.row,
            "scaled_time_s": contest.time.map(scaled_json),
            "scaled_cost": contest.cost.map(scaled_json),
            "contradiction": contest.contradiction.map(|contradiction| self.contradiction_json(contradiction)),
            "advised_row": contest.advised,
            "as_fast_row": contest.as_fast.map(|rivals| rivals.rival),
            "advised_agents": contest.advised.map(|row| self.sweep.rows[row].agents),
            "left_out": contest.left_out.as_ref().map(|team| json!({ "team": team.name, "time_s": team.seconds })),
        })
    }

    fn rivals_json(&self, kind: &str, rivals: MeasuredRivals) -> Value {
        let has_times = rivals.basis != RivalBasis::Speedups;
        json!({
            "kind": kind,
            "row": rivals.row,
            "time_s": has_times.then_some(rivals.time),
            "rival_row": rivals.rival,
            "rival_time_s": has_times.then_some(rivals.rival_time),
            "agents": self.sweep.rows[rivals.row].agents,
            "rival_agents": self.sweep.rows[rivals.rival].agents,
            "slowdown": rivals.slowdown(),
        })
    }

    fn contradiction_json(&self, contradiction: Contradiction) -> Value {
        match contradiction {
            Contradiction::Slower(rivals) => self.rivals_json("slower", rivals),
            Contradiction::NoFaster(rivals) => self.rivals_json("no_faster", rivals),
            Contradiction::Fails { row, completion, runs } => json!({
                "kind": "fails", "row": row, "completion": completion, "runs": runs,
                "agents": self.sweep.rows[row].agents,
            }),
            Contradiction::Unmeasured { row, rival } => json!({
                "kind": "unmeasured", "row": row, "rival_row": rival,
                "agents": self.sweep.rows[row].agents, "rival_agents": self.sweep.rows[rival].agents,
            }),
        }
    }
}

fn scaled_json(metric: ScaledValue) -> Value {
    json!({ "value": metric.value, "range": null, "factor": metric.factor, "points": metric.points })
}
