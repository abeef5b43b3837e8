//! Checks the shape of a curve against its baseline, in addition to the check of each point.
//!
//! A curve consists of the points of a sweep that differ only in team size. Each "rule" compares one of its properties:
//! which law describes it, a parameter of that law, or the peak.
//!
//! The sweep's verdict judges a fixed job, both from the recorded runs and from the present ones. A baseline does not
//! store the amount of work, so for a job that grows with the team it keeps the fit of Gustafson's law.

use std::collections::BTreeMap;

use crate::engine::ROUNDING_ERROR;
use crate::experiment::advice::Focus;
use crate::experiment::baseline::grid::Grid;
use crate::experiment::baseline::outcome::{CheckVerdict, PointOutcome, WAITING_TIMES};
use crate::experiment::baseline::recorded::{CurveParameter, RecordedBaseline};
use crate::experiment::baseline::rows::{ComparedRows, simulated_rows};
use crate::experiment::result::{Curve, curve_of, is_scaled_at};
use crate::experiment::summary::verdict::{GuntherFit, Verdicts};
use crate::experiment::sweep::law_fits::CurveVerdict;
use crate::experiment::{Replications, SweepResult};
use crate::scaling::sample::SizeGroup;
use crate::scaling::shapes::judgement::{CurveKind, Judgement};
use crate::scaling::shapes::trend::Trend;
use crate::scaling::study::StudyOptions;
use crate::scaling::{MeasurementKind, Ranged, Sample, Study, law};
use crate::scenario::ScenarioFile;
use crate::scenario::is_led;

pub use crate::experiment::baseline::recorded::RecordedCurve;

/// Least relative change of a parameter that counts.
const RELEVANT_CHANGE: f64 = 0.1;
/// A law is fitted only to a curve with at least this many team sizes.
pub const FEWEST_SIZES: usize = 3;
/// Only the stored curve of a job that grows has a parameter of this name.
pub const GUSTAFSON_PARAMETER: &str = "s";

/// Outcome of one rule.
#[derive(Clone, Debug)]
pub struct RuleOutcome {
    /// Curve.
    pub curve: String,
    /// The compared property: `law`, the name of a parameter of that law, or `peak_agents`.
    pub rule: String,
    /// Recorded value, in words.
    pub recorded: String,
    /// Value now.
    pub now: String,
    /// Identical, equivalent, or worse: any change of shape counts as worse.
    pub verdict: CheckVerdict,
    /// Reason.
    pub reason: String,
}

/// Fits the curves of a grid to these runs.
pub fn curves(grid: &Grid, samples: &[Replications], scaled: bool, seed: u64) -> Vec<RecordedCurve> {
    of_rows(&simulated_rows(grid, samples), grid, samples, scaled, seed)
}

/// Like [`curves`]. `sweep` has the rows of those points of the grid that are wanted.
pub(super) fn of_rows(
    sweep: &SweepResult,
    grid: &Grid,
    samples: &[Replications],
    scaled: bool,
    seed: u64,
) -> Vec<RecordedCurve> {
    let judged = judge_curves(sweep, scaled, &|label| fit_growing_job(grid, samples, label, seed));
    judged.into_iter().map(|judged| judged.figures).collect()
}

struct JudgedCurve {
    figures: RecordedCurve,
    /// `None` if no team gains, and for a job that grows, whose trend a baseline does not store.
    trend: Option<Trend>,
    /// True if the parameters come from a fit of Gunther's law that is not close.
    is_misfit: bool,
}

/// Judges the curves of fixed work, and takes each of the others from `growing_job`. `scaled` applies unless `scaling`
/// is an axis.
fn judge_curves(
    sweep: &SweepResult,
    scaled: bool,
    growing_job: &dyn Fn(&str) -> Option<RecordedCurve>,
) -> Vec<JudgedCurve> {
    let mut fits: BTreeMap<String, GuntherFit> = BTreeMap::new();
    for verdict in Verdicts::of_sweep(sweep, &Focus::default()).curves {
        if let Some(fit) = verdict.fit {
            fits.insert(curve_of(&sweep.axes, &sweep.rows[verdict.last_point()].axes), fit);
        }
    }

    let judged = sweep.curves().into_iter().filter_map(|curve| {
        if is_scaled_at(&sweep.axes, &curve.rows[0].axes).unwrap_or(scaled) {
            return Some(JudgedCurve { figures: growing_job(&curve.label)?, trend: None, is_misfit: false });
        }
        fixed_job(&curve, fits.get(&curve.label))
    });
    judged.collect()
}

/// Returns the figures of the sweep's verdict on a curve, or `None` if too few of its teams finish.
fn fixed_job(curve: &Curve<'_>, fit: Option<&GuntherFit>) -> Option<JudgedCurve> {
    if curve.rows.iter().filter(|row| row.completed > 0).count() < FEWEST_SIZES {
        return None;
    }

    let mut parameters = Vec::new();
    if let Some(fit) = fit {
        parameters.push(parameter("sigma", fit.sigma.value));
        parameters.push(parameter("kappa", fit.kappa.value));
        parameters.extend(fit.peak.map(|peak| parameter("peak_agents", peak)));
    }
    let is_scaled = false;
    let judgement = CurveVerdict::new(curve, is_scaled).judgement;
    let figures = RecordedCurve { curve: curve.label.clone(), law: judgement.law().map(str::to_owned), parameters };
    Some(JudgedCurve { figures, trend: judgement.trend, is_misfit: fit.is_some_and(|fit| !fit.is_close()) })
}

fn parameter(name: &str, Ranged { estimate, low, high }: Ranged) -> CurveParameter {
    CurveParameter { name: name.to_owned(), estimate, low, high }
}

/// Fits Gustafson's law to the curve `label`, or returns `None` if too few of its teams finish.
fn fit_growing_job(grid: &Grid, samples: &[Replications], label: &str, seed: u64) -> Option<RecordedCurve> {
    let curve_points = grid.points.iter().zip(samples).filter(|(point, _)| curve_of(&grid.axes, &point.axes) == label);
    let mut rates = Vec::new();
    let mut paces = Vec::new();
    let mut has_lead = false;
    for (point, sample) in curve_points {
        has_lead = is_led(&point.architecture);
        let size = f64::from(point.agents);
        let amount = sample.work_of(&point.scenario).amount;
        let times = sample.completed_makespans();
        rates.extend(SizeGroup::new(size, times.iter().map(|time| amount / time).collect()));

        // A sweep chooses its law from summaries alone, so the single values are dropped here too.
        let group = SizeGroup::new(size, times.iter().map(|time| time / amount).collect());
        paces.extend(group.map(|group| SizeGroup { values: Vec::new(), ..group }));
    }
    if rates.len() < FEWEST_SIZES {
        return None;
    }

    // Gustafson's law has no peak, whose interval would need resamples.
    let options = StudyOptions { laws: vec![law("gustafson")?], judge_all: true, seed, resamples: 0 };
    let study = Study::new(Sample::from_groups(MeasurementKind::Throughput, rates), &options).ok()?;
    let fitted = study.law("gustafson")?;
    let (low, high) = fitted.intervals[1].map_or((f64::NEG_INFINITY, f64::INFINITY), |ends| (ends.low, ends.high));
    let serial_share = Ranged { estimate: fitted.fit.shape()[0], low, high };

    let kind = CurveKind { may_grow: true, has_lead };
    let law = Judgement::new(&Sample::from_groups(MeasurementKind::Time, paces), kind).law();
    let parameters = vec![parameter(GUSTAFSON_PARAMETER, serial_share)];
    Some(RecordedCurve { curve: label.to_owned(), law: law.map(str::to_owned), parameters })
}

/// Judges the curves of a baseline from its `rows`, and reads only those of growing jobs from its file.
fn recorded_curves(recorded: &RecordedBaseline, rows: &SweepResult) -> Vec<JudgedCurve> {
    let is_growing = |curve: &&RecordedCurve| curve.parameters.iter().any(|found| found.name == GUSTAFSON_PARAMETER);
    let growing: Vec<&RecordedCurve> = recorded.curves.iter().filter(is_growing).collect();
    judge_curves(rows, !growing.is_empty(), &|label| {
        growing.iter().copied().find(|curve| curve.curve == label).cloned()
    })
}

/// Returns false for a stream or a load, whose runs last as long as their arrivals do. A sweep has no verdict on them.
fn times_whole_jobs(recorded: &RecordedBaseline) -> bool {
    !WAITING_TIMES.iter().any(|time| recorded.has(time))
}

/// Compares the curves of a grid with those of the baseline. `pairs` has the index of each point in both.
pub(super) fn compare_with_grid(
    file: &ScenarioFile,
    recorded: &RecordedBaseline,
    grid: &Grid,
    pairs: &[(usize, usize)],
    samples: &[Replications],
    points: &[PointOutcome],
    seed: u64,
) -> Vec<RuleOutcome> {
    if !times_whole_jobs(recorded) {
        return Vec::new();
    }

    let rows = ComparedRows::of_check(recorded, grid, samples, pairs);
    // A fit to other team sizes would not be comparable with the stored one.
    let now = judge_curves(&rows.now, file.is_scaled(), &|label| {
        if same_sizes(recorded, grid, label) { fit_growing_job(grid, samples, label, seed) } else { None }
    });
    compare(&recorded_curves(recorded, &rows.before), &now, &recorded.axes, points)
}

/// Returns true if a curve still has the recorded team sizes.
fn same_sizes(recorded: &RecordedBaseline, grid: &Grid, curve: &str) -> bool {
    let recorded_points = recorded.points.iter().filter(|point| curve_of(&recorded.axes, &point.axes) == curve);
    let now = grid.points.iter().filter(|point| curve_of(&grid.axes, &point.axes) == curve);
    recorded_points.map(|point| point.agents).eq(now.map(|point| point.agents))
}

/// Compares the curves of two baselines.
pub(super) fn compare_baselines(
    older: &RecordedBaseline,
    newer: &RecordedBaseline,
    points: &[PointOutcome],
) -> Vec<RuleOutcome> {
    if points.is_empty() || !times_whole_jobs(older) {
        return Vec::new();
    }
    let rows = ComparedRows::of_review(older, newer);
    compare(&recorded_curves(older, &rows.before), &recorded_curves(newer, &rows.now), &older.axes, points)
}

fn compare(
    recorded: &[JudgedCurve],
    present: &[JudgedCurve],
    axes: &[String],
    points: &[PointOutcome],
) -> Vec<RuleOutcome> {
    let mut points_by_curve: BTreeMap<String, Vec<&PointOutcome>> = BTreeMap::new();
    for point in points {
        points_by_curve.entry(curve_of(axes, &point.axes)).or_default().push(point);
    }

    let mut rules = Vec::new();
    for before in recorded {
        let label = &before.figures.curve;
        let Some(on_curve) = points_by_curve.get(label) else { continue };
        if on_curve.iter().all(|point| point.verdict == CheckVerdict::Identical) {
            rules.extend(identical_rules(&before.figures));
        } else if let Some(now) = present.iter().find(|now| now.figures.curve == *label) {
            rules.extend(compare_curves(before, now, is_reshaped(on_curve.iter().copied())));
        }
    }
    rules
}

/// Returns true if some time has changed, and the changes along the curve differ by more than the tolerance. Times that
/// all grow by one factor leave the speedups as they were.
fn is_reshaped<'a>(points: impl Iterator<Item = &'a PointOutcome>) -> bool {
    let times: Vec<_> = points.filter_map(PointOutcome::makespan).collect();
    let Some(changed) = times.iter().find(|time| time.verdict.is_change()) else { return false };
    let factors = times.iter().map(|time| 1.0 + time.difference.map_or(0.0, |found| found.estimate));
    let smallest_factor = factors.clone().fold(f64::INFINITY, f64::min);
    let largest_factor = factors.fold(0.0, f64::max);
    largest_factor > smallest_factor * (1.0 + changed.held.tolerance + ROUNDING_ERROR)
}

fn compare_curves(before: &JudgedCurve, now: &JudgedCurve, is_reshaped: bool) -> Vec<RuleOutcome> {
    let mut rules = vec![law_rule(before, now, is_reshaped)];
    for parameter in &before.figures.parameters {
        let Some(other) = now.figures.parameters.iter().find(|other| other.name == parameter.name) else { continue };
        let mut rule = parameter_rule(&before.figures.curve, parameter, other, is_reshaped);
        if rule.verdict.is_change() && (before.is_misfit || now.is_misfit) {
            let version = if now.is_misfit { "present" } else { "recorded" };
            rule.reason = format!("Gunther's law does not fit the {version} curve, so its value means little");
        }
        rules.push(rule);
    }
    rules
}

/// Returns the outcomes for a curve that has not changed at all.
fn identical_rules(curve: &RecordedCurve) -> Vec<RuleOutcome> {
    let rule = |rule: &str, value: String| RuleOutcome {
        curve: curve.curve.clone(),
        rule: rule.to_owned(),
        recorded: value.clone(),
        now: value,
        verdict: CheckVerdict::Identical,
        reason: String::new(),
    };
    let mut rules = vec![rule("law", law_name(curve))];
    rules.extend(curve.parameters.iter().map(|parameter| rule(&parameter.name, format_parameter(parameter))));
    rules
}

fn law_name(curve: &RecordedCurve) -> String {
    curve.law.clone().unwrap_or_else(|| "no law".to_owned())
}

/// Compares the shapes of two curves: their trends, and the laws that have those shapes. Two laws may fit so nearly
/// alike that chance picks one, so a change counts only if the points show a new shape.
fn law_rule(before: &JudgedCurve, now: &JudgedCurve, is_reshaped: bool) -> RuleOutcome {
    let has_new_law = before.figures.law != now.figures.law;

    let (verdict, reason) = if is_reshaped && !is_same_trend(before.trend, now.trend) {
        let [former_trend, _] = describe_trend(before.trend);
        let [_, present_trend] = describe_trend(now.trend);
        (CheckVerdict::Worse, format!("its speedup {former_trend}, and now {present_trend}"))
    } else if is_reshaped && has_new_law {
        (CheckVerdict::Worse, "its speedup bends differently".to_owned())
    } else if has_new_law {
        (CheckVerdict::Equivalent, "another formula fits better, but the shape is within the tolerance".to_owned())
    } else {
        (CheckVerdict::Equivalent, String::new())
    };
    RuleOutcome {
        curve: before.figures.curve.clone(),
        rule: "law".to_owned(),
        recorded: law_name(&before.figures),
        now: law_name(&now.figures),
        verdict,
        reason,
    }
}

/// Returns true if both curves keep rising, or both level off or fall from the same size.
fn is_same_trend(before: Option<Trend>, now: Option<Trend>) -> bool {
    match (before, now) {
        (None, None) | (Some(Trend::Rising { .. }), Some(Trend::Rising { .. })) => true,
        (Some(Trend::Plateau { from: one, .. }), Some(Trend::Plateau { from: other, .. }))
        | (Some(Trend::Peak { at: one, .. }), Some(Trend::Peak { at: other, .. })) => one.total_cmp(&other).is_eq(),
        _ => false,
    }
}

/// Says what the speedup of a curve does, in the past and in the present tense.
fn describe_trend(trend: Option<Trend>) -> [String; 2] {
    match trend {
        Some(Trend::Rising { .. }) => ["kept rising", "keeps rising"].map(str::to_owned),
        Some(Trend::Plateau { from, .. }) => ["levelled", "levels"].map(|verb| format!("{verb} off at size {from}")),
        Some(Trend::Peak { at, .. }) => ["fell", "falls"].map(|verb| format!("{verb} beyond size {at}")),
        None => ["did not rise", "does not rise"].map(str::to_owned),
    }
}

/// Compares one parameter of two fits. It counts as changed if the points show a new shape, the two intervals do not
/// overlap, and the estimate moved by more than a tenth.
fn parameter_rule(curve: &str, before: &CurveParameter, now: &CurveParameter, is_reshaped: bool) -> RuleOutcome {
    let are_intervals_apart = now.low > before.high + ROUNDING_ERROR || now.high < before.low - ROUNDING_ERROR;
    let is_significant = is_reshaped && are_intervals_apart;
    let is_relevant = (now.estimate - before.estimate).abs() > RELEVANT_CHANGE * before.estimate.abs();
    let (verdict, reason) = if !is_significant {
        (CheckVerdict::Equivalent, "")
    } else if is_relevant {
        (CheckVerdict::Worse, "the 95 % intervals do not overlap")
    } else {
        (CheckVerdict::Equivalent, "changed by less than a tenth")
    };
    RuleOutcome {
        curve: curve.to_owned(),
        rule: before.name.clone(),
        recorded: format_parameter(before),
        now: format_parameter(now),
        verdict,
        reason: reason.to_owned(),
    }
}

/// Formats a parameter as `0.0412 [0.0391, 0.0433]`. An unbounded end is left blank.
fn format_parameter(parameter: &CurveParameter) -> String {
    format!(
        "{} [{}, {}]",
        format_number(parameter.estimate),
        format_number(parameter.low),
        format_number(parameter.high)
    )
}

fn format_number(value: f64) -> String {
    match value {
        v if !v.is_finite() => String::new(),
        v if v.abs() >= 1.0 => format!("{v:.1}"),
        v if v.abs() < ROUNDING_ERROR => "0.0000".to_owned(),
        v if v.abs() >= 0.001 => format!("{v:.4}"),
        v => format!("{v:.2e}"),
    }
}
