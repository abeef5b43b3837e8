//! Decides whether a table of timings passes against the recorded one.

use super::curve::{CurveTimings, EverySize, TimingFinding};
use super::failures::TimingFailures;
use super::matching::MatchedTable;
use super::table::{FEWEST_TIMED_RUNS, HALVED, TimingColumns, TimingTable, runs_to_rule_out, spread_of};
use crate::engine::math;
use crate::experiment::baseline::check::FALSE_DISCOVERY_RATE;
use crate::experiment::baseline::difference::Difference;
use crate::experiment::baseline::outcome::{CheckVerdict, Overall};
use crate::record::MAKESPAN_KEY;
use crate::scaling::benjamini_hochberg;

/// By default, a curve may lose this share of its speedup. A level that clearly exceeds it is reported.
const USUAL_TOLERANCE: f64 = 0.2;
/// The significance level for a single size. It is stricter than the level for a trend, because one
/// disturbance can hit all runs of a size.
const STRICT_LEVEL: f64 = 0.01;

/// The tolerances that the user has given, as shares.
#[derive(Clone, Copy, Debug, Default)]
pub struct TimingTolerances {
    pub speedup: Option<f64>,
    /// Without this tolerance, the level counts only if every size takes over twice as long.
    pub time: Option<f64>,
}

impl TimingTolerances {
    /// The name of the speedup in `--tolerance`.
    pub const SPEEDUP: &str = "speedup";
    /// The name of the time in `--tolerance`.
    pub const TIME: &str = MAKESPAN_KEY;

    /// Picks the tolerances that apply to timings. Of two for the same figure, the later one counts.
    pub fn new(given: &[(String, f64)]) -> TimingTolerances {
        let [speedup, time] = [TimingTolerances::SPEEDUP, TimingTolerances::TIME]
            .map(|figure| given.iter().rfind(|(name, _)| name == figure).map(|(_, share)| *share));
        TimingTolerances { speedup, time }
    }

    /// Returns the share of the speedup that a curve may lose.
    pub fn of_speedup(self) -> f64 {
        self.speedup.unwrap_or(USUAL_TOLERANCE)
    }

    /// Returns true if the estimate of a trend lies within the tolerance.
    pub fn is_within(self, trend: Difference) -> bool {
        trend.estimate.abs() <= self.of_trend()
    }

    /// Returns the tolerance of a trend, as a logarithm.
    fn of_trend(self) -> f64 {
        -math::ln(1.0 - self.of_speedup())
    }

    /// Returns the trend that a pass must rule out.
    fn limit_of_trend(self) -> f64 {
        if self.speedup.is_some() { self.of_trend() } else { HALVED }
    }

    /// Returns the tolerance of a level, as a logarithm.
    fn of_level(self) -> Option<f64> {
        self.time.map(math::ln_1p)
    }
}

/// The comparison of two tables of timings.
#[derive(Clone, Debug)]
pub struct TimingComparison {
    /// The recorded columns.
    pub columns: TimingColumns,
    pub tolerances: TimingTolerances,
    /// The recorded curves.
    pub curves: Vec<CurveTimings>,
    /// The names of the curves that the baseline lacks.
    pub new_curves: Vec<String>,
    /// The sizes that a recorded curve lacks, each with the name of that curve.
    pub new_sizes: Vec<(String, f64)>,
    pub failures: TimingFailures,
    /// True if the baseline holds the numbers in the names of tests, so that nothing can be compared.
    pub lacks_recorded_times: bool,
    /// True if the table has exactly the recorded runs.
    pub is_identical: bool,
}

impl TimingComparison {
    pub fn new(before: &TimingTable, now: &MatchedTable, tolerances: TimingTolerances) -> TimingComparison {
        let mut curves = Vec::new();
        let mut new_sizes = Vec::new();
        for (recorded, matched) in before.curves.iter().zip(&now.curves) {
            let present = matched.as_ref().map(|matched| &matched.runs);
            curves.push(CurveTimings::new(recorded, present));
            let added = present.iter().flat_map(|curve| &curve.sizes).filter(|timed| recorded.at(timed.size).is_none());
            new_sizes.extend(added.map(|timed| (recorded.name.clone(), timed.size)));
        }

        let is_identical = now.is_identical(before);
        if !is_identical {
            add_clear_changes(&mut curves, tolerances);
            add_changed_sizes(&mut curves, tolerances.of_trend());
            for curve in &mut curves {
                add_doubts(curve, tolerances);
                curve.findings.sort_by(Ord::cmp);
                curve.every_size = change_of_every_size(curve);
            }
        }

        TimingComparison {
            columns: before.columns.clone(),
            tolerances,
            curves,
            new_curves: now.new_curves.iter().map(|curve| curve.name.clone()).collect(),
            new_sizes,
            failures: TimingFailures::new(before, now),
            lacks_recorded_times: before.holds_names(),
            is_identical,
        }
    }

    /// Returns the verdict of one of the curves.
    pub fn verdict_of(&self, curve: &CurveTimings, allows_better: bool) -> CheckVerdict {
        if self.is_identical { CheckVerdict::Identical } else { curve.verdict(allows_better) }
    }

    /// Returns the result of the check. With `strict`, only an identical table passes.
    pub fn overall(&self, allows_better: bool, strict: bool) -> Overall {
        if self.failures.is_worse || (strict && !self.is_identical) {
            return Overall::Fail;
        }
        let by_curve = self.curves.iter().map(|curve| Overall::new(self.verdict_of(curve, allows_better), strict));
        by_curve.max().unwrap_or(Overall::Pass)
    }

    /// Returns the curve whose level has moved most, if it has clearly moved by more than the usual tolerance.
    pub fn shifted_curve(&self) -> Option<(&CurveTimings, Difference)> {
        let levels = self.curves.iter().filter_map(|curve| Some((curve, curve.level?)));
        let shifted = levels.filter(|(_, level)| level.p_outside(math::ln_1p(USUAL_TOLERANCE)) <= FALSE_DISCOVERY_RATE);
        shifted.max_by(|(_, a), (_, b)| a.estimate.abs().total_cmp(&b.estimate.abs()))
    }

    /// Returns the runs of each size, in both tables, with which a check can usually decide.
    pub fn runs_needed(&self) -> u64 {
        self.curves.iter().map(|curve| runs_needed(curve, self.tolerances)).max().unwrap_or(FEWEST_TIMED_RUNS)
    }
}

fn runs_needed(curve: &CurveTimings, tolerances: TimingTolerances) -> u64 {
    let Some(noise) = curve.noise else { return FEWEST_TIMED_RUNS };
    if curve.needs_repeats() {
        return FEWEST_TIMED_RUNS;
    }
    let sizes: Vec<f64> = curve.sizes.iter().map(|compared| compared.size).collect();

    let mut needed = FEWEST_TIMED_RUNS;
    if let Some(spread) = spread_of(&sizes) {
        needed = needed.max(runs_to_rule_out(tolerances.limit_of_trend(), noise, spread));
    }
    if let (Some(limit), Some(_)) = (tolerances.of_level(), curve.level) {
        needed = needed.max(runs_to_rule_out(limit, noise, sizes.len() as f64));
    }

    // The formula assumes that nothing has changed. A change near the limit can stay undecided with that many runs.
    let present_runs = curve.sizes.iter().flat_map(|compared| compared.runs).min().unwrap_or(0) as u64;
    let is_open = matches!(
        curve.findings.first(),
        Some(TimingFinding::OpenTrend | TimingFinding::HalvedAt(_) | TimingFinding::OpenTime)
    );
    if is_open && needed <= present_runs { 2 * present_runs } else { needed }
}

/// Returns the p-value of a difference beyond a tolerance, or NaN if there is nothing to test.
fn p_outside(difference: Option<Difference>, tolerance: Option<f64>) -> f64 {
    difference.zip(tolerance).map_or(f64::NAN, |(difference, tolerance)| difference.p_outside(tolerance))
}

/// Finds the trends and levels that clearly exceed their tolerance, over all curves at once.
fn add_clear_changes(curves: &mut [CurveTimings], tolerances: TimingTolerances) {
    let mut p_values = Vec::new();
    for curve in &*curves {
        p_values.push(p_outside(curve.trend, Some(tolerances.of_trend())));
        p_values.push(p_outside(curve.level, tolerances.of_level()));
    }

    let adjusted = benjamini_hochberg(&p_values);
    for (curve, adjusted) in curves.iter_mut().zip(adjusted.chunks(2)) {
        let tests = [
            (curve.trend, TimingFinding::WorseScaling, TimingFinding::BetterScaling),
            (curve.level, TimingFinding::Slower, TimingFinding::Faster),
        ];
        for ((difference, worse, better), &p) in tests.into_iter().zip(adjusted) {
            if let Some(difference) = difference
                && p <= FALSE_DISCOVERY_RATE
            {
                curve.findings.push(if difference.estimate > 0.0 { worse } else { better });
            }
        }
    }
}

/// Finds the single sizes whose speedup has clearly changed, over all curves at once. A curve gets a finding for its
/// largest loss, and one for its largest gain.
fn add_changed_sizes(curves: &mut [CurveTimings], tolerance: f64) {
    let sizes = curves.iter().flat_map(|curve| &curve.sizes);
    let p_values: Vec<f64> = sizes.map(|compared| p_outside(compared.loss, Some(tolerance))).collect();
    let mut adjusted = benjamini_hochberg(&p_values).into_iter();

    for curve in curves {
        let mut clear_losses = Vec::new();
        for ((index, compared), p) in curve.sizes.iter().enumerate().zip(&mut adjusted) {
            if let Some(loss) = compared.loss
                && p <= STRICT_LEVEL
            {
                clear_losses.push((index, loss.estimate));
            }
        }
        clear_losses.sort_by(|(_, a), (_, b)| a.total_cmp(b));

        if let Some(&(index, loss)) = clear_losses.last()
            && loss > 0.0
        {
            curve.findings.push(TimingFinding::WorseAt(index));
        }
        if let Some(&(index, loss)) = clear_losses.first()
            && loss < 0.0
        {
            curve.findings.push(TimingFinding::BetterAt(index));
        }
    }
}

/// Adds the reasons why the runs cannot rule out a regression.
fn add_doubts(curve: &mut CurveTimings, tolerances: TimingTolerances) {
    if !curve.missing_sizes.is_empty() {
        curve.findings.push(TimingFinding::MissingRuns);
    }

    let has_doubled_times = curve.level.is_some() && curve.sizes.iter().all(|size| size.slowdown.estimate > HALVED);
    if has_doubled_times && tolerances.time.is_none() {
        curve.findings.push(TimingFinding::MuchSlower);
    }

    let judged_level = curve.level.zip(tolerances.of_level());
    if curve.noise.is_none() {
        if curve.trend.is_some() || judged_level.is_some() {
            curve.findings.push(TimingFinding::UnknownNoise);
        }
        return;
    }

    let limit = tolerances.limit_of_trend();
    if curve.trend.is_some_and(|trend| trend.high > limit) {
        curve.findings.push(TimingFinding::OpenTrend);
    }
    if judged_level.is_some_and(|(level, tolerance)| level.high > tolerance) {
        curve.findings.push(TimingFinding::OpenTime);
    }

    let losses = curve.sizes.iter().enumerate().filter_map(|(index, compared)| Some((index, compared.loss?.estimate)));
    if let Some((index, loss)) = losses.max_by(|(_, a), (_, b)| a.total_cmp(b))
        && loss >= limit.max(HALVED)
    {
        curve.findings.push(TimingFinding::HalvedAt(index));
    }

    // Without repeats, the scatter around the line may be a real change at one size instead of noise.
    let is_open = curve.findings.iter().any(|finding| {
        matches!(finding, TimingFinding::OpenTrend | TimingFinding::HalvedAt(_) | TimingFinding::OpenTime)
    });
    if is_open && !curve.has_repeats {
        curve.findings.push(TimingFinding::UnrepeatedAt(most_unusual_size(curve)));
    }
}

/// Returns the index of the size that has slowed down most, unless the other extreme is further from both the median
/// change and no change.
fn most_unusual_size(curve: &CurveTimings) -> usize {
    let mut changes: Vec<(usize, f64)> = curve.sizes.iter().map(|size| size.slowdown.estimate).enumerate().collect();
    changes.sort_by(|(_, a), (_, b)| a.total_cmp(b));
    let (fastest, lowest) = changes[0];
    let (_, median) = changes[(changes.len() - 1) / 2];
    let (slowest, highest) = changes[changes.len() - 1];
    if median - lowest > highest - median && lowest.abs() > highest.abs() { fastest } else { slowest }
}

/// Tests whether every size is clearly faster, or every size clearly slower, by more than the usual tolerance.
fn change_of_every_size(curve: &CurveTimings) -> Option<EverySize> {
    let is_slower = curve.level?.estimate > 0.0;
    let have_all_changed = curve.sizes.iter().all(|size| {
        let is_clear = size.slowdown.p_outside(math::ln_1p(USUAL_TOLERANCE)) <= FALSE_DISCOVERY_RATE;
        is_clear && (size.slowdown.estimate > 0.0) == is_slower
    });
    have_all_changed.then_some(if is_slower { EverySize::Slower } else { EverySize::Faster })
}
