//! The conclusion on how well the laws of Amdahl, Gustafson and Gunther predict the sweep.
//!
//! Each curve of speedup over team size has already been judged: a law holds on it, misses it, or is undecided. This
//! module counts those judgements and puts the counts into words. A *level* is the index of a value on an axis.
//! The *gain clause* explains why some curves are above a law. It starts with ", as", or is empty.

use crate::engine::OrderBy;
use crate::experiment::causes::Cause;
use crate::experiment::summary::curves::{CurveRecord, DependencyLimit};
use crate::experiment::summary::law_test::{HOLDS_WITHIN, LawOutcome, LawTest};
use crate::experiment::summary::laws::LawRow;
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::problem::{one_line, plural};
use crate::report::render::number::{percent, precise_speedup, whole_percent};
use crate::report::sweeps::sweep_summary::sentences::{count, serial_law};
use crate::report::wording::findings::gain_reason;
use crate::report::wording::{causes, conditions};
use crate::scaling::shapes::judgement::CurveShape;

/// At most this many axes are combined to describe the curves on which a law holds.
const NAMED_AXES: u32 = 3;
/// Only this many of the first axes are tried for such a description.
const TRIED_AXES: usize = 12;
/// A region describes where a law holds if at most one in this many curves is an exception, both inside and outside.
const CURVES_PER_EXCEPTION: usize = 10;
const ON_STREAMS: &str =
    "The laws of Amdahl, Gustafson and Gunther predict the time of a whole job, not response times.";

/// One law on one curve.
#[derive(Clone, Copy)]
struct TestedCurve<'a> {
    row: &'a LawRow,
    record: &'a CurveRecord,
    test: LawTest,
}

/// The numbers of curves with each outcome of a law's test.
#[derive(Clone, Copy)]
struct OutcomeCounts {
    holds: usize,
    undecided: usize,
    misses: usize,
}

/// One value on one axis of the sweep.
struct AxisLevel {
    axis: usize,
    level: usize,
}

/// One law on all curves on which it was tested.
struct Tally<'a> {
    curves: Vec<TestedCurve<'a>>,
}

impl<'a> Tally<'a> {
    /// Collects the curves for which `read_test` gives a test. Returns `None` if there is no such curve.
    fn new(parts: &'a [WorkSummary], read_test: fn(&CurveRecord) -> Option<LawTest>) -> Option<Tally<'a>> {
        let records = parts.iter().flat_map(WorkSummary::records);
        let curves: Vec<_> =
            records.filter_map(|(row, record)| Some(TestedCurve { row, record, test: read_test(record)? })).collect();
        (!curves.is_empty()).then_some(Tally { curves })
    }

    fn with_outcome(&self, outcome: LawOutcome) -> impl Iterator<Item = &TestedCurve<'a>> {
        self.curves.iter().filter(move |curve| curve.test.outcome == outcome)
    }

    fn counts(&self) -> OutcomeCounts {
        OutcomeCounts {
            holds: self.with_outcome(LawOutcome::Holds).count(),
            undecided: self.with_outcome(LawOutcome::Undecided).count(),
            misses: self.with_outcome(LawOutcome::Misses).count(),
        }
    }

    /// Returns ` on 3 of 4 curves`; empty for the only curve.
    fn on_curves(&self, curves: usize) -> String {
        match self.curves.len() {
            1 => String::new(),
            2 if curves == 2 => " on both curves".to_owned(),
            all if curves == all => format!(" on all {} curves", count(all)),
            all => format!(" on {} of {} curves", count(curves), count(all)),
        }
    }

    /// Returns a remark in brackets on undecided curves or single runs, if there are any.
    fn caveat(&self) -> String {
        let undecided = self.counts().undecided;
        if undecided > 0 {
            format!(" ({} undecided)", count(undecided))
        } else if self.curves.iter().any(|curve| curve.record.has_single_runs) {
            " (in single runs)".to_owned()
        } else {
            String::new()
        }
    }

    fn largest_error(&self) -> String {
        whole_percent(self.curves.iter().map(|curve| curve.test.error().abs()).fold(0.0, f64::max))
    }

    /// States how far the missed curves are from the law in each direction, and why: `up to 40 % below it, ...`.
    fn describe_misses(&self, gain_clause: &str) -> String {
        let mut clauses = Vec::new();
        if let Some(gap) = self.largest_miss(|test| test.below) {
            clauses.push(format!("up to {gap} below it{}", self.cause_clause()));
        }
        if let Some(gap) = self.largest_miss(|test| test.above) {
            clauses.push(format!("up to {gap} above it{gain_clause}"));
        }
        clauses.join(", and ")
    }

    /// Formats the largest deviation in one direction; `None` if it is within the tolerance.
    fn largest_miss(&self, deviation: fn(&LawTest) -> f64) -> Option<String> {
        let largest = self.with_outcome(LawOutcome::Misses).map(|curve| deviation(&curve.test)).fold(0.0, f64::max);
        (largest > HOLDS_WITHIN).then(|| whole_percent(largest))
    }

    /// Names the commonest cause among the curves that fall below the law: `, mainly because of conflicts`. The clause
    /// is empty if no cause is known.
    fn cause_clause(&self) -> String {
        let curves_below: Vec<_> =
            self.with_outcome(LawOutcome::Misses).filter(|curve| curve.test.below > HOLDS_WITHIN).collect();
        let mut explained: Vec<(&Cause, &TestedCurve<'_>)> =
            curves_below.iter().filter_map(|&curve| Some((curve.row.cause_of_miss(curve.record)?, curve))).collect();

        // `max_by_key` returns the last of several maxima. This sort makes the largest shortfall win a tie.
        explained.order_by(|(_, a), (_, b)| a.test.below.total_cmp(&b.test.below));
        let frequency = |cause: &Cause| explained.iter().filter(|(other, _)| *other == cause).count();
        let Some((cause, _)) = explained.iter().max_by_key(|(cause, _)| frequency(cause)) else { return String::new() };

        let is_majority = |curve_count: usize| 2 * curve_count > curves_below.len();
        let is_cause_everywhere = frequency(cause) == curves_below.len();
        let qualifier = if is_cause_everywhere {
            // A main cause accounts for at least half of a curve's shortfall.
            let with_main_cause = explained.iter().filter(|(_, curve)| curve.row.miss().has_main_cause()).count();
            if is_majority(with_main_cause) { "mainly" } else { "partly" }
        } else if is_majority(frequency(cause)) {
            "most often"
        } else {
            // The other causes may just be unknown: a large sweep studies only one curve of each architecture.
            "for example"
        };
        format!(", {qualifier} because of {}", causes::name(cause))
    }

    /// Describes where the law holds, as the words after "holds": `only for self_claim without conflicts`.
    ///
    /// It looks for the fewest axis values such that the law holds on nine tenths of the curves that have these values,
    /// and on at most a tenth of the others.
    fn where_law_holds(&self) -> Option<String> {
        let axis_count = self.curves[0].row.axes.len().min(TRIED_AXES);
        let best_levels: Vec<usize> = (0..axis_count).map(|axis| self.commonest_level(axis)).collect();

        // Regions with fewer axes are tried first.
        for size in 1..=NAMED_AXES {
            for axes in axis_subsets(axis_count, size) {
                let region: Vec<AxisLevel> = axes.map(|axis| AxisLevel { axis, level: best_levels[axis] }).collect();
                if let Some(words) = self.describe_region(&region) {
                    return Some(words);
                }
            }
        }
        None
    }

    /// Returns the index of the value on `axis` that has the most curves on which the law holds.
    fn commonest_level(&self, axis: usize) -> usize {
        let mut counts = vec![0; self.curves[0].row.axes[axis].values.len()];
        for curve in self.with_outcome(LawOutcome::Holds) {
            counts[curve.record.levels[axis]] += 1;
        }
        (0..counts.len()).max_by_key(|&level| counts[level]).unwrap_or(0)
    }

    /// Says how often the law holds on the curves that have all the axis values of `region`. Returns `None` unless the
    /// law holds on nearly all of these curves, and on hardly any other curve.
    fn describe_region(&self, region: &[AxisLevel]) -> Option<String> {
        let is_inside =
            |curve: &&TestedCurve<'_>| region.iter().all(|value| curve.record.levels[value.axis] == value.level);
        let OutcomeCounts { holds, undecided, .. } = self.counts();
        let inside = self.curves.iter().filter(is_inside).count();
        let holds_inside = self.with_outcome(LawOutcome::Holds).filter(is_inside).count();
        let outside = self.curves.len() - inside;
        let holds_outside = holds - holds_inside;

        let exceptions_inside = inside - holds_inside;
        let is_usual_inside = inside > 0 && CURVES_PER_EXCEPTION * exceptions_inside <= inside;
        let is_rare_outside = CURVES_PER_EXCEPTION * holds_outside <= outside;
        if !is_usual_inside || !is_rare_outside {
            return None;
        }

        let axes = &self.curves[0].row.axes;
        let named_values = region
            .iter()
            .map(|&AxisLevel { axis, level }| (axes[axis].name.as_str(), axes[axis].values[level].as_str()));
        let place = describe_values(named_values.collect());
        if holds_inside == inside && holds_outside == 0 && undecided == 0 {
            return Some(format!("only {place}"));
        }
        let [holds_inside, inside, holds_outside, outside] = [holds_inside, inside, holds_outside, outside].map(count);
        Some(format!("on {holds_inside} of {inside} curves {place}, and on {holds_outside} of {outside} others"))
    }
}

/// Returns every way to select `size` of the first `axis_count` axes, as indices.
fn axis_subsets(axis_count: usize, size: u32) -> impl Iterator<Item = impl Iterator<Item = usize>> {
    // Each bit of a mask selects one axis.
    let masks = (1..(1_u32 << axis_count)).filter(move |mask| mask.count_ones() == size);
    masks.map(move |mask| (0..axis_count).filter(move |&axis| mask & (1 << axis) != 0))
}

/// Describes pairs of an axis name and a value: `for self_claim without conflicts`.
fn describe_values(mut values: Vec<(&str, &str)>) -> String {
    let mut parts = Vec::new();
    if let Some(index) = values.iter().position(|(name, _)| *name == "architecture") {
        let (_, architecture) = values.remove(index);
        parts.push(format!("for {architecture}"));
    }
    if !values.is_empty() {
        parts.push(conditions::place(&values));
    }
    parts.join(" ")
}

/// Returns a line for each law that says where it holds, or how to test it; empty without curves. If `with_meaning` is
/// true, the name of each tested law is followed by a short explanation.
pub(in crate::report) fn law_lines(summary: &SweepSummary, with_meaning: bool) -> Vec<String> {
    if summary.law_rows().next().is_none() {
        return Vec::new();
    }
    if summary.is_stream {
        return vec![ON_STREAMS.to_owned()];
    }
    if summary.is_sampled {
        let why = "Sampled points form no curves, so the laws of Amdahl, Gustafson and Gunther were not tested; \
                   --design grid tests them.";
        return vec![why.to_owned()];
    }

    let [amdahl, gustafson] = [false, true].map(|is_scaled| amdahl_or_gustafson_line(summary, is_scaled, with_meaning));
    let lines = [amdahl, gustafson, gunther_line(summary, with_meaning)];
    lines.iter().map(|line| one_line(line).into_owned()).collect()
}

fn law_name(law: &str, meaning: &str, with_meaning: bool) -> String {
    if with_meaning { format!("{law}'s law ({meaning})") } else { format!("{law}'s law") }
}

/// Returns the line on Amdahl's law, or on Gustafson's law for scaled work.
fn amdahl_or_gustafson_line(summary: &SweepSummary, is_scaled: bool, with_meaning: bool) -> String {
    let law = serial_law(is_scaled);
    let part = summary.parts.iter().find(|part| part.is_scaled == is_scaled);
    if let Some(tally) = part.and_then(|part| Tally::new(std::slice::from_ref(part), |record| record.serial)) {
        let meaning = if is_scaled { "larger teams do larger jobs" } else { "serial work limits speedup" };
        return amdahl_or_gustafson_sentence(
            &law_name(law, meaning, with_meaning),
            &tally,
            &gain_clause(summary, is_scaled),
        );
    }

    let how = match part {
        Some(part) if part.laws.is_empty() => "it needs three team sizes",
        Some(_) => "the baseline is a team, not one agent; add --set baseline=self",
        None if is_scaled && !summary.can_scale => "this work cannot grow",
        None => "add --axis scaling=fixed,scaled",
    };
    format!("{law}'s law was not tested: {how}.")
}

fn gunther_line(summary: &SweepSummary, with_meaning: bool) -> String {
    match Tally::new(&summary.parts, |record| Some(record.gunther?.test)) {
        Some(tally) => {
            format!(
                "{} {}.",
                law_name("Gunther", "too many agents slow down", with_meaning),
                gunther_verdict(summary, &tally)
            )
        }
        None => "Gunther's law was not tested: add sizes, such as -n 1..12.".to_owned(),
    }
}

/// Returns the [`law_lines`] as one text.
pub(in crate::report) fn conclusion(summary: &SweepSummary) -> Option<String> {
    law_lines(summary, false).into_iter().reduce(|text, next| text + " " + &next)
}

/// Explains why a team beats Amdahl's or Gustafson's law. The clause is empty unless the largest excess over the law is
/// clear and has a measured cause.
fn gain_clause(summary: &SweepSummary, is_scaled: bool) -> String {
    match main_gain_reason(summary, is_scaled) {
        Some(reason) => format!(", as {reason}"),
        None => String::new(),
    }
}

/// Names the main cause of the gain of the team that is furthest above the law. Returns `None` if no team is clearly
/// above the law, or if the causes of that team's speedup were not measured.
fn main_gain_reason(summary: &SweepSummary, is_scaled: bool) -> Option<String> {
    let law = summary.highlights.laws.iter().find(|law| law.typical.is_scaled == is_scaled)?;
    let (curve, team_index) = law.excess.as_ref()?;
    let team = &curve.teams[*team_index];
    if !team.is_clearly_above() {
        return None;
    }

    let (cause, _) = curve.stack_at(team.point)?.main_gain()?;
    Some(gain_reason(cause))
}

/// States where Amdahl's or Gustafson's law holds, and on which side of the law the other curves lie.
fn amdahl_or_gustafson_sentence(law: &str, tally: &Tally<'_>, gain_clause: &str) -> String {
    let within = percent(HOLDS_WITHIN);
    let caveat = tally.caveat();
    match tally.counts() {
        OutcomeCounts { holds: 0, undecided, misses: 0 } => {
            let curves = tally.on_curves(undecided);
            let error = tally.largest_error();
            format!("{law} is undecided{curves}: it is off by up to {error}, with too few runs to tell.")
        }
        OutcomeCounts { holds: 0, undecided: 0, .. } => {
            limited_by_graph(law, tally, gain_clause).unwrap_or_else(|| {
                format!("{law} does not hold{caveat}: the speedup is {}.", tally.describe_misses(gain_clause))
            })
        }
        OutcomeCounts { holds: 0, misses, .. } => {
            let curves = tally.on_curves(misses);
            format!("{law} does not hold{curves}{caveat}: the speedup is {}.", tally.describe_misses(gain_clause))
        }
        OutcomeCounts { holds, misses: 0, .. } => {
            format!("{law} holds within {within}{}{caveat}.", tally.on_curves(holds))
        }
        OutcomeCounts { holds, .. } => {
            let place = match tally.where_law_holds() {
                Some(place) => format!(" {place}"),
                None => tally.on_curves(holds),
            };
            format!(
                "{law} holds{place}{caveat}. Where it fails, the speedup is {}.",
                tally.describe_misses(gain_clause)
            )
        }
    }
}

/// Formats the range of one figure over the limits: `2.50x`, or `between 2.50x and 3.10x`.
fn range_of(limits: &[DependencyLimit], figure: fn(&DependencyLimit) -> f64) -> Option<String> {
    let ends = [limits.iter().map(figure).reduce(f64::min)?, limits.iter().map(figure).reduce(f64::max)?];
    let [low, high] = ends.map(precise_speedup);
    Some(if low == high { low } else { format!("between {low} and {high}") })
}

/// Returns true if the task graph's limit on the speedup accounts for the whole deviation from the law. The limit
/// concerns the largest team, whereas the largest deviation may occur at another team size.
fn explains_miss(limit: &DependencyLimit, test: &LawTest) -> bool {
    let explained_shortfall = 1.0 - limit.speedup / limit.predicted;
    let unexplained_shortfall = test.below - explained_shortfall;
    limit.is_reached && unexplained_shortfall.max(test.above) <= HOLDS_WITHIN
}

/// States the speedup that the task graph allows the largest team. Returns `None` unless every curve has a
/// `dependency_limit`.
fn limited_by_graph(law: &str, tally: &Tally<'_>, gain_clause: &str) -> Option<String> {
    let limits: Vec<DependencyLimit> =
        tally.curves.iter().map(|curve| curve.record.dependency_limit).collect::<Option<_>>()?;
    let limit = range_of(&limits, |limit| limit.speedup)?;
    let predicted = range_of(&limits, |limit| limit.predicted)?;

    // Without any dependencies, the longest task is the critical path.
    let mut known_causes = tally.curves.iter().filter_map(|curve| curve.row.largest().gap.causes()).flatten();
    let subject = if known_causes.any(|(cause, _)| cause.kind.key == "dependencies") {
        "Dependencies limit"
    } else {
        "The critical path limits"
    };

    let is_explained = limits.iter().zip(&tally.curves).all(|(limit, curve)| explains_miss(limit, &curve.test));
    let rest =
        if is_explained { String::new() } else { format!(": the speedup is {}", tally.describe_misses(gain_clause)) };

    let agents = tally.curves.first()?.row.largest().agents;
    let is_one_size = tally.curves.iter().all(|curve| curve.row.largest().agents == agents);
    let teams = if is_one_size { plural(agents, "agent") } else { "the largest teams".to_owned() };
    Some(format!(
        "{subject} the speedup to {limit}, so {law}, which gives {predicted} for {teams}, does not hold{rest}."
    ))
}

/// States whether Gunther's law fits the curves that peak, and whether it predicts larger teams from smaller teams.
/// The text follows the name of the law: "fits 3 of 4 curves that peak, and predicts larger teams within ...".
fn gunther_verdict(summary: &SweepSummary, tally: &Tally<'_>) -> String {
    let mut prediction = gunther_prediction(tally);
    let all_curves: usize = summary.law_rows().map(|row| row.curves).sum();
    let untested = all_curves - tally.curves.len();
    if untested > 0 {
        prediction = format!("{prediction}; it needs more sizes on {}", plural(count(untested), "other curve"));
    }

    let count_curves =
        |shape| summary.parts.iter().flat_map(WorkSummary::records).filter(|(_, record)| record.shape == shape).count();
    let fitted = count_curves(CurveShape::Gunther);
    let peaking = fitted + count_curves(CurveShape::OtherPeak);
    if peaking <= 1 {
        return prediction;
    }

    let conjunction = if tally.counts().holds == 0 && fitted > 0 { "but" } else { "and" };
    format!("fits {} of {} curves that peak, {conjunction} {prediction}", count(fitted), count(peaking))
}

/// States how well Gunther's law, fitted to the smaller teams, predicts the larger teams.
fn gunther_prediction(tally: &Tally<'_>) -> String {
    let within = percent(HOLDS_WITHIN);
    let caveat = tally.caveat();
    let error = tally.largest_error();
    match tally.counts() {
        OutcomeCounts { holds: 0, undecided, misses: 0 } => {
            let curves = tally.on_curves(undecided);
            format!("is undecided{curves}: it misses larger teams by up to {error}, with too few runs to tell")
        }
        OutcomeCounts { holds: 0, undecided: 0, .. } => {
            format!("does not predict larger teams from smaller ones{caveat}: it is off by up to {error}")
        }
        OutcomeCounts { holds: 0, misses, .. } => {
            format!("mispredicts larger teams{}{caveat}, by up to {error}", tally.on_curves(misses))
        }
        OutcomeCounts { holds, .. } => {
            format!("predicts larger teams within {within}{}{caveat}", tally.on_curves(holds))
        }
    }
}
