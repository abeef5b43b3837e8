//! The verdict on each curve: its law holds, is beaten, or is a ceiling that the teams stay below.
//!
//! A curve is the speedup of one kind of team over its sizes. Its law is Amdahl's for fixed work, and Gustafson's for
//! work that grows with the team. A speedup stack divides the gap between the law and the speedup among its causes.
//! The main curve is the curve that the report's chart shows as typical.
//!
//! A team's bound is the lower of two speedups: the law's prediction, and the speedup that the critical path allows.
//! This file also reports a decline: a curve on which more agents are slower.

use crate::engine::OrderBy;
use crate::experiment::causes::{Cause, NOTABLE, StackSize};
use crate::experiment::summary::curves::{HOLDS_WITHIN, LawOutcome, LawTest, by_size};
use crate::experiment::summary::findings::claim::{Ceiling, Claim, Finding, Gap, MainCause, SerialLaw, TestedSizes};
use crate::experiment::summary::findings::comparison::Points;
use crate::experiment::summary::points::AxisRole;
use crate::experiment::summary::shown_curve::ShownCurve;
use crate::scaling::Ranged;
use crate::scaling::bounds;
use crate::scaling::{Interval, Proportion};

/// A curve needs this many team sizes to get a verdict.
const FEWEST_SIZES: usize = 3;
/// The maximum number of curves that a finding names one by one.
const MOST_NAMED: usize = 3;
/// With more curves than this, a law is reported to hold only if common settings single out the curves where it does.
const MAX_CURVES_WITHOUT_SETTINGS: usize = 2 * MOST_NAMED;
/// The maximum number of ceilings that are reported for fixed work, and again for scaled work.
const MOST_CEILINGS: usize = 12;
/// Ceilings that differ by at most this share count as equal. Those of random work vary a little with the run count.
const CEILING_TOLERANCE: f64 = 0.03;
/// With fewer runs the scatter is poorly known. A team then beats its law only if its whole interval exceeds the
/// prediction by more than `HOLDS_WITHIN`.
const TRUSTED_RUNS: usize = 10;
/// With enough runs, a team beats its law if its whole interval exceeds the prediction by more than this share.
const MIN_TRUSTED_EXCESS: f64 = NOTABLE / 2.0;
/// A curve has a dip if a smaller team falls short of its bound by more than this share.
const MIN_DIP_SHARE: f64 = 0.25;
/// If the gain from removing a cause has no interval, its half-width is taken to be this multiple of the relative
/// variation between runs.
const SINGLE_RUN_DEVIATIONS: f64 = 3.0;
/// A property of the job is the main cause only if it explains more than this share of the gap to the bound.
const MIN_INHERENT_SHARE: f64 = 0.25;

/// A team whose runs finish, with its simulated speedup and the speedup that its law predicts.
#[derive(Clone, Copy)]
struct Team {
    point: usize,
    speedup: Interval,
    predicted: f64,
}

impl Team {
    /// Returns the team of a point that finishes and has both a speedup and a prediction.
    fn at_point(points: &Points<'_>, point: usize) -> Option<Team> {
        if !points.finishes(point) {
            return None;
        }
        let predicted = points.store.points[point].predicted?;
        Some(Team { point, speedup: points.speedup(point)?, predicted })
    }

    fn agents(&self, points: &Points<'_>) -> u32 {
        points.store.points[self.point].agents
    }

    /// Returns the speedup that both the law and the critical path allow.
    fn bound(&self, points: &Points<'_>) -> f64 {
        self.predicted.min(points.store.points[self.point].work_span)
    }

    /// Returns the upper end of the speedup's interval as a share of the bound.
    fn highest_share_of_bound(&self, points: &Points<'_>) -> f64 {
        self.speedup.high() / self.bound(points)
    }

    /// Returns the lower end of the speedup's interval as a share of the prediction.
    fn lowest_share_of_law(&self) -> f64 {
        self.speedup.low() / self.predicted
    }
}

/// The teams of a curve that finish, by ascending size.
struct JudgedCurve {
    teams: Vec<Team>,
    test: LawTest,
    /// True if a size is left out because its runs fail.
    has_failing_size: bool,
}

impl JudgedCurve {
    fn largest(&self) -> Team {
        self.teams[self.teams.len() - 1]
    }

    /// Returns the team that is furthest below its bound, if it is far below while the largest team reaches its bound.
    fn dip(&self, points: &Points<'_>) -> Option<Team> {
        let lowest = self
            .teams
            .iter()
            .min_by(|a, b| a.highest_share_of_bound(points).total_cmp(&b.highest_share_of_bound(points)))?;

        let largest = self.largest();
        let is_reached = largest.speedup.estimate >= (1.0 - HOLDS_WITHIN) * largest.bound(points);
        (is_reached && lowest.highest_share_of_bound(points) < 1.0 - MIN_DIP_SHARE).then_some(*lowest)
    }

    /// Returns true if no size between one agent, which is the baseline, and the largest team is left out.
    fn has_every_size(&self, points: &Points<'_>) -> bool {
        let sizes = self.teams.iter().map(|team| team.agents(points));
        let largest = self.largest().agents(points);
        sizes.filter(|&agents| agents > 1).eq(2..=largest)
    }

    fn holds(&self) -> bool {
        self.test.outcome == LawOutcome::Holds && self.teams.len() >= FEWEST_SIZES
    }
}

/// Returns the verdicts on the curves of fixed work, and then on those of scaled work.
pub(super) fn verdicts(points: &Points<'_>) -> Vec<Finding> {
    if !points.summary.follows_laws() {
        return Vec::new();
    }
    points.summary.parts.iter().flat_map(|part| verdicts_on(points, part.is_scaled)).collect()
}

/// Returns the verdicts on the curves of scaled work, or on the curves of fixed work.
fn verdicts_on(points: &Points<'_>, is_scaled: bool) -> Vec<Finding> {
    let law = if is_scaled { SerialLaw::Gustafson } else { SerialLaw::Amdahl };
    let all_curves = curves_with_enough_sizes(points, is_scaled);

    let mut findings = Vec::new();
    if let Some(finding) = all_curves.iter().find_map(|curve| missing_baseline(points, curve, law)) {
        findings.push(finding);
    }

    let mut curves: Vec<JudgedCurve> = all_curves.iter().filter_map(|curve| judge_curve(points, curve)).collect();
    put_main_curve_first(points, &mut curves, is_scaled);

    let are_all_judged = curves.len() == all_curves.len();
    if let Some(finding) = law_holds(points, &curves, law, are_all_judged) {
        findings.push(finding);
        // The curves that this finding covers need no ceiling.
        curves.retain(|curve| !curve.holds());
    }

    let beaten = team_furthest_above_law(points, &curves).map(|team| law_beaten(points, team, law));
    // The law is no ceiling for a curve whose largest team exceeds it.
    curves.retain(|curve| !beats_law(points, &curve.largest()));

    findings.extend(ceilings(points, &curves, law, beaten.is_some()));
    findings.extend(beaten);
    findings
}

/// Returns the curves that are long enough for a verdict. Each curve has one point per size, in ascending order.
fn curves_with_enough_sizes(points: &Points<'_>, is_scaled: bool) -> Vec<Vec<usize>> {
    let store = points.store;
    let axes = store.varying(&[AxisRole::Architecture, AxisRole::Choice, AxisRole::Condition]);
    let mut curves = store.groups(&points.of_work(is_scaled), &axes);
    for curve in &mut curves {
        *curve = by_size(store, curve).iter().map(|same_size| same_size[0]).collect();
    }
    curves.retain(|curve| curve.len() >= FEWEST_SIZES);
    curves
}

/// Returns the team that beats the law by most. Curves on which the law holds are skipped.
fn team_furthest_above_law(points: &Points<'_>, curves: &[JudgedCurve]) -> Option<Team> {
    let teams = curves.iter().filter(|curve| !curve.holds()).flat_map(|curve| &curve.teams);
    let teams_above_law = teams.filter(|team| beats_law(points, team));
    teams_above_law.max_by(|a, b| a.lowest_share_of_law().total_cmp(&b.lowest_share_of_law())).copied()
}

/// Reports that one agent finishes too rarely, if larger teams of the curve do finish.
fn missing_baseline(points: &Points<'_>, curve: &[usize], law: SerialLaw) -> Option<Finding> {
    let store = points.store;
    let smallest = &store.points[curve[0]];
    // If no team of the curve finishes, the baseline is not the problem.
    let largest_finishing_row = curve.iter().copied().rfind(|&point| points.finishes(point))?;
    let largest_finishing = &store.points[largest_finishing_row];

    let (row, finished) = if smallest.agents == 1 && !points.finishes(curve[0]) {
        (curve[0], Proportion::new(smallest.completed.into(), smallest.runs.into()))
    } else if largest_finishing.speedup.is_none() && largest_finishing.predicted.is_some() {
        // The single agent has no row in the sweep. But this team finishes and still has no speedup, which shows that
        // the single agent never finished.
        (largest_finishing_row, Proportion::new(0, largest_finishing.runs.into()))
    } else {
        return None;
    };
    let figure = Ranged { estimate: finished.estimate(), low: finished.low, high: finished.high };
    Some(Finding { claim: Claim::NoBaseline { law }, rows: vec![row], figure })
}

/// Tests the law on the teams of a curve that finish. Returns `None` if the single agent does not finish, or if no
/// larger team does.
fn judge_curve(points: &Points<'_>, curve: &[usize]) -> Option<JudgedCurve> {
    let store = points.store;
    if store.points[curve[0]].agents == 1 && !points.finishes(curve[0]) {
        return None;
    }

    let teams: Vec<Team> = curve.iter().filter_map(|&point| Team::at_point(points, point)).collect();
    if teams.last()?.agents(points) <= 1 {
        return None;
    }

    let test = LawTest::new(teams.iter().map(|team| (team.agents(points), team.speedup, team.predicted)))?;
    let has_failing_size = curve.iter().any(|&point| !points.finishes(point));
    Some(JudgedCurve { teams, test, has_failing_size })
}

/// Moves the main curve to the front, because that curve gets a speedup stack and most others do not.
fn put_main_curve_first(points: &Points<'_>, curves: &mut [JudgedCurve], is_scaled: bool) {
    let mut typical_curves = points.summary.highlights.laws.iter().map(|law| &law.typical);
    let Some(typical) = typical_curves.find(|curve| curve.is_scaled == is_scaled) else { return };

    let is_main = |curve: &JudgedCurve| typical.teams.iter().any(|team| team.point == curve.largest().point);
    if let Some(index) = curves.iter().position(is_main) {
        curves[..=index].rotate_right(1);
    }
}

/// Returns one finding for all curves on which the law holds. Returns `None` if there is no such curve, or if the
/// curves are many and no common settings single out those that hold.
fn law_holds(points: &Points<'_>, curves: &[JudgedCurve], law: SerialLaw, are_all_judged: bool) -> Option<Finding> {
    let store = points.store;
    let (holding, others): (Vec<&JudgedCurve>, Vec<&JudgedCurve>) = curves.iter().partition(|curve| curve.holds());
    let rows: Vec<usize> = holding.iter().map(|curve| curve.largest().point).collect();

    // Find the settings that these curves share. They describe the curves exactly if no other curve has them too.
    let common_settings = common_settings(points, &rows)?;
    let is_shared_by_others = others.iter().any(|curve| {
        let settings = points.summary.curve_settings(curve.largest().point);
        common_settings.iter().all(|setting| settings.contains(setting))
    });
    // An empty list of settings stands for all curves, which would wrongly include those that were not judged.
    let includes_unjudged = common_settings.is_empty() && !are_all_judged;
    let settings_identify_curves = !is_shared_by_others && !includes_unjudged;
    if !settings_identify_curves && curves.len() > MAX_CURVES_WITHOUT_SETTINGS {
        return None;
    }

    let error = largest_error(&holding)?;

    let has_lead = rows.iter().any(|&row| store.points[row].has_lead);
    let sizes = tested_sizes(points, &holding);
    let claim = Claim::LawHolds { law, sizes, settings: settings_identify_curves.then_some(common_settings), has_lead };
    Some(Finding { claim, rows, figure: error.into() })
}

/// Returns the law's relative error at the team where the upper end of that error's interval is highest.
fn largest_error(curves: &[&JudgedCurve]) -> Option<Interval> {
    let teams = curves.iter().flat_map(|curve| &curve.teams);
    let errors = teams.map(|team| Interval {
        estimate: (team.speedup.estimate / team.predicted - 1.0).abs(),
        half_width: team.speedup.half_width / team.predicted,
    });
    errors.max_by(|a, b| a.high().total_cmp(&b.high()))
}

/// Returns which team sizes a verdict on these curves covers.
fn tested_sizes(points: &Points<'_>, curves: &[&JudgedCurve]) -> TestedSizes {
    if curves.iter().all(|curve| curve.has_every_size(points)) {
        TestedSizes::Every
    } else if curves.iter().any(|curve| curve.has_failing_size) {
        TestedSizes::Finishing
    } else {
        TestedSizes::Tried
    }
}

/// Returns the settings that the curves of all these rows share, or `None` if there are no rows.
fn common_settings(points: &Points<'_>, rows: &[usize]) -> Option<Vec<String>> {
    let (&first, others) = rows.split_first()?;
    let mut common = points.summary.curve_settings(first);
    for &row in others {
        let settings = points.summary.curve_settings(row);
        common.retain(|setting| settings.contains(setting));
    }
    Some(common)
}

/// Returns true if a team's speedup is clearly above the law's prediction.
fn beats_law(points: &Points<'_>, team: &Team) -> bool {
    let stored = &points.store.points[team.point];
    let excess = Interval {
        estimate: team.speedup.estimate / team.predicted - 1.0,
        half_width: team.speedup.half_width / team.predicted,
    };
    let is_trusted = stored.scatter.runs >= TRUSTED_RUNS || team.speedup.half_width == 0.0;
    let threshold = if is_trusted { MIN_TRUSTED_EXCESS } else { HOLDS_WITHIN };

    stored.agents > 1 && Gap::of(excess) == Gap::Higher && excess.low() > threshold
}

fn law_beaten(points: &Points<'_>, team: Team, law: SerialLaw) -> Finding {
    let reason = points.summary.highlights.stack_at(team.point).and_then(StackSize::main_gain);
    let claim = Claim::LawBeaten { law, predicted: team.predicted, reason: reason.map(|(cause, _)| cause.clone()) };
    Finding { claim, rows: vec![team.point], figure: team.speedup.into() }
}

/// Returns a finding for each set of curves whose largest teams have the same size, law and critical path, up to
/// `MOST_CEILINGS` findings. If there is only one curve and it has a dip, the finding is about the dip instead.
/// `is_beaten` says that some team of the sweep beats the law.
fn ceilings(points: &Points<'_>, curves: &[JudgedCurve], law: SerialLaw, is_beaten: bool) -> Vec<Finding> {
    if let [curve] = curves
        && let Some(team) = curve.dip(points)
    {
        return vec![ceiling(points, vec![team], CeilingContext { law, is_beaten, is_dip: true })];
    }

    let mut groups: Vec<Vec<Team>> = Vec::new();
    for team in curves.iter().map(JudgedCurve::largest) {
        if let Some(group) = groups.iter_mut().find(|group| have_same_ceiling(points, group[0], team)) {
            group.push(team);
        } else if groups.len() < MOST_CEILINGS {
            groups.push(vec![team]);
        }
    }
    let context = CeilingContext { law, is_beaten, is_dip: false };
    groups.into_iter().map(|teams| ceiling(points, teams, context)).collect()
}

fn have_same_ceiling(points: &Points<'_>, one: Team, other: Team) -> bool {
    let one_point = &points.store.points[one.point];
    let other_point = &points.store.points[other.point];
    one_point.agents == other_point.agents
        && is_near(one_point.law_without_lead, other_point.law_without_lead)
        && is_near(one_point.work_span, other_point.work_span)
}

fn is_near(one: f64, other: f64) -> bool {
    (one / other - 1.0).abs() <= CEILING_TOLERANCE
}

/// The facts about a ceiling that cannot be read from its teams.
#[derive(Clone, Copy)]
struct CeilingContext {
    law: SerialLaw,
    /// True if some team of the sweep beats the law.
    is_beaten: bool,
    /// True if the team comes from `JudgedCurve::dip`.
    is_dip: bool,
}

/// Builds the finding for teams that share a ceiling. The finding explains the speedup of the first team.
fn ceiling(points: &Points<'_>, teams: Vec<Team>, context: CeilingContext) -> Finding {
    let CeilingContext { law, is_beaten, is_dip } = context;
    let first = teams[0];
    let curve_count = teams.len();
    let predicted = teams.iter().map(|team| team.predicted).fold(0.0, f64::max);
    let has_lead = teams.iter().all(|team| points.store.points[team.point].has_lead);
    let critical_path = critical_path_limit(points, &teams, predicted);

    let mut named_teams = teams;
    if curve_count > MOST_NAMED {
        keep_main_and_best(&mut named_teams);
    }
    let job_can_exceed_law = points.summary.job().is_some_and(|job| job.overlaps_serial_part);
    let are_within_law = named_teams.iter().all(|team| bounds::is_within(team.speedup.estimate, predicted));

    let bound = critical_path.map_or(first.predicted, |limit| limit.min(first.predicted));
    let stack = points.summary.highlights.stack_at(first.point);
    let ceiling = Ceiling {
        law,
        predicted,
        is_cap: are_within_law && !is_beaten && !job_can_exceed_law,
        has_lead,
        is_dip,
        critical_path,
        resource: stack.and_then(|stack| binding_resource(stack, bound)),
        reached: named_teams.iter().map(|team| team.speedup.estimate).collect(),
        curves: curve_count,
        cause: stack.and_then(|stack| main_cause(points, stack, first, bound)),
    };
    let rows = named_teams.iter().map(|team| team.point).collect();
    Finding { claim: Claim::Ceiling(ceiling), rows, figure: first.speedup.into() }
}

/// Returns the speedup that the critical path allows the first team, if that is a lower ceiling than `predicted` and
/// no team exceeds it.
fn critical_path_limit(points: &Points<'_>, teams: &[Team], predicted: f64) -> Option<f64> {
    let limit = points.store.points[teams[0].point].work_span;
    // Batching and faster members can carry a team beyond the critical path, which then limits nothing.
    let are_within_limit = teams.iter().all(|team| bounds::is_within(team.speedup.low(), limit));
    let is_below_law = limit < (1.0 - CEILING_TOLERANCE) * predicted;
    (are_within_limit && is_below_law).then_some(limit)
}

/// Keeps the first of several teams, which belongs to the main curve, and the best other team if it is notably faster.
fn keep_main_and_best(teams: &mut Vec<Team>) {
    // The highest of many means is probably a lucky one, so the best team is the one whose interval has the highest
    // lower end.
    teams[1..].order_by(|a, b| b.speedup.low().total_cmp(&a.speedup.low()));
    let (main, best) = (teams[0], teams[1]);
    let is_notably_faster = best.speedup.estimate > (1.0 + NOTABLE) * main.speedup.estimate;
    teams.truncate(if is_notably_faster { 2 } else { 1 });
}

/// Returns the shared resource that limits a team most, and the speedup that it allows. Returns `None` unless that
/// speedup is clearly less than `bound` and the team does not clearly exceed it.
fn binding_resource(stack: &StackSize, bound: f64) -> Option<(Cause, f64)> {
    let limits = stack.effects.iter().filter_map(|effect| Some((&effect.cause, effect.allows?)));
    let (cause, limit) = limits.min_by(|(_, a), (_, b)| a.total_cmp(b))?;

    let is_below_bound = limit < (1.0 - HOLDS_WITHIN) * bound;
    let is_team_within_limit = stack.speedup <= (1.0 + HOLDS_WITHIN) * limit;
    if !is_below_bound || !is_team_within_limit {
        return None;
    }
    // The team may exceed the limit a little, but the reported limit must not be less than the speedup reached.
    Some((cause.clone(), limit.max(stack.speedup)))
}

/// Returns the main reason why a team stays below `bound`, or `None` if the team is close to it. The reason is the
/// cause whose removal gains most speedup, unless a property of the job, which cannot be removed, costs more.
fn main_cause(points: &Points<'_>, stack: &StackSize, team: Team, bound: f64) -> Option<MainCause> {
    let reached = team.speedup.estimate;
    let gap = bound - reached;
    if gap <= NOTABLE * reached {
        return None;
    }

    let removable = largest_removable_loss(points, stack, team);
    let removable_loss = removable.map_or(0.0, |(_, loss)| loss);
    // A property of the job must cost more than any removable cause, be notable, and explain a fair share of the gap.
    let min_inherent_loss = removable_loss.max(NOTABLE * reached).max(MIN_INHERENT_SHARE * gap);
    let is_gap_beyond_noise = team.speedup.high() < bound;
    if let Some((cause, loss)) = inherent_loss(stack, bound)
        && loss > min_inherent_loss
        && is_gap_beyond_noise
    {
        let explains_half_of_gap = 2.0 * loss >= gap;
        return Some(MainCause::Inherent { cause: cause.clone(), is_most: explains_half_of_gap });
    }

    let (cause, loss) = removable?;
    Some(MainCause::Removable(cause.clone(), (reached + loss).min(bound)))
}

/// Returns the cause whose removal gains the most speedup, and that gain. Gains that may be noise do not count.
fn largest_removable_loss<'a>(points: &Points<'_>, stack: &'a StackSize, team: Team) -> Option<(&'a Cause, f64)> {
    // A stack of single runs has no intervals, but the row says how much a run varies.
    let single_run_noise = SINGLE_RUN_DEVIATIONS * points.store.points[team.point].scatter.variation;

    let mut losses = Vec::new();
    for effect in &stack.effects {
        let half_width = if effect.gain.half_width.is_finite() { effect.gain.half_width } else { single_run_noise };
        let relative_gain = Interval { half_width, ..effect.gain };
        if Gap::of(relative_gain) == Gap::Higher {
            losses.push((&effect.cause, relative_gain.estimate * team.speedup.estimate));
        }
    }
    losses.into_iter().max_by(|(_, a), (_, b)| a.total_cmp(b))
}

/// Returns the first cause in a stack that no simulated change removes, and the speedup that is lost to it.
fn inherent_loss(stack: &StackSize, bound: f64) -> Option<(&Cause, f64)> {
    let is_removable = |cause: &Cause| stack.effects.iter().any(|effect| effect.cause == *cause);
    let (cause, loss) = stack.lost.iter().find(|(cause, _)| !cause.is_other() && !is_removable(cause))?;
    // The loss to the critical path is reported separately.
    let lost_to_critical_path = stack.law - bound;
    Some((cause, loss - lost_to_critical_path))
}

/// Returns the finding that more agents are slower. It prefers the curve in the report's chart to the steepest curve.
/// Adds a finding on Gunther's law if that law describes the curve.
pub(super) fn decline(points: &Points<'_>) -> Vec<Finding> {
    let summary = points.summary;
    let charted = charted_falling_curve(points);
    let is_charted = |last: usize| charted.is_some_and(|curve| curve.largest().point == last);
    let mut declines: Vec<_> = summary.declines.steepest.iter().collect();
    // `false` sorts first, so the charted curve moves to the front.
    declines.order_by_key(|decline| !is_charted(decline.last_point));

    for decline in declines {
        let last = decline.last_point;
        let peak = decline.peak_point;
        let Some(extra_time) = points.time_gap(last, peak) else { continue };
        if !points.finishes(last) || !points.finishes(peak) || Gap::of(extra_time) != Gap::Higher {
            continue;
        }

        let is_scaled = points.store.points[last].is_scaled;
        let claim = Claim::Slower { is_scaled, causes: summary.declines.causes_at(last).cloned() };
        let mut findings = vec![Finding { claim, rows: vec![last, peak], figure: extra_time.into() }];
        if let Some(curve) = charted
            && is_charted(last)
        {
            findings.extend(gunther_finding(curve));
        }
        return findings;
    }
    Vec::new()
}

/// Returns the declining curve that the report's chart shows.
fn charted_falling_curve<'a>(points: &Points<'a>) -> Option<&'a ShownCurve> {
    let (curve, _peak) = points.summary.highlights.laws.first()?.falling.as_ref()?;
    Some(curve)
}

/// Returns the finding that Gunther's law describes a curve, with the range of sizes at which the curve may peak.
fn gunther_finding(curve: &ShownCurve) -> Option<Finding> {
    let (fit, peak) = curve.fitting_gunther()?;
    let sizes = curve.teams[0].agents.max(fit.leads + 1)..=curve.largest().agents;

    // Any size that the law puts within its error of the top may be the real peak.
    let near_top = (1.0 - fit.error) * fit.speedup(f64::from(peak));
    let mut sizes_near_top = sizes.filter(|&agents| fit.speedup(f64::from(agents)) >= near_top);
    let low = sizes_near_top.next().unwrap_or(peak);
    let high = sizes_near_top.next_back().unwrap_or(peak);
    Some(Finding {
        claim: Claim::Gunther { sigma: fit.sigma, kappa: fit.kappa, error: fit.error },
        rows: curve.teams.iter().map(|team| team.point).collect(),
        figure: Ranged { estimate: peak.into(), low: low.into(), high: high.into() },
    })
}
