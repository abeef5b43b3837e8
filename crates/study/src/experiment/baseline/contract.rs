//! Tests the claims that a scenario makes in its `assert:` section, such as a lower bound on the speedup.
//!
//! A claim holds if the whole 95 % interval of its figure satisfies the bounds, and is violated if none of the interval
//! does. Otherwise the claim is inconclusive, and its points get more replications, up to a limit.
//!
//! A point is one team of the sweep, and a curve is a set of points that differ only in team size. The witness of a
//! claim is the point or curve at which the claim does worst.

use crate::engine::{ROUNDING_ERROR, number};
use crate::experiment::Replications;
use crate::experiment::advice::INDIFFERENCE;
use crate::experiment::baseline::arrival_claims::{ArrivalRuns, status_of};
use crate::experiment::baseline::claim_status::{Bounds, ClaimFinding};
use crate::experiment::baseline::difference::{Scale, difference};
use crate::experiment::baseline::grid::{self, Grid, GridPoint};
use crate::experiment::baseline::law_claims;
use crate::experiment::baseline::outcome::figure_of;
use crate::experiment::requests::{
    Estimate, LongRunBudget, RequestMetric, RequestPoint, exact, needed_runs, undersampled_step,
};
use crate::experiment::result::{PointResult, curve_of};
use crate::experiment::summary::verdict::LawVerdict;
use crate::problem::plural;
use crate::record::{Ending, MAKESPAN_KEY};
use crate::scaling::proportion::Proportion;
use crate::scaling::{Interval, Summary};
use crate::scenario::ScenarioFile;
use crate::simulation::Scenario;

pub use crate::experiment::baseline::assertion::{AssertOutcome, BoundedFigure, Claim, ClaimKind, FigureUnit, claims};
pub use crate::experiment::baseline::claim_status::ClaimStatus;

/// Tests claims by simulation, at the points `grid` of the scenario `file`. The array holds the initial and the greatest
/// number of runs per point. `done` receives progress reports.
pub fn judge(
    claims: &[Claim],
    file: &ScenarioFile,
    grid: &Grid,
    seed: u64,
    [replications, max_replications]: [u64; 2],
    done: &(dyn Fn(u64) + Sync),
) -> Vec<AssertOutcome> {
    if claims.is_empty() {
        return Vec::new();
    }

    // The figures of requests get as many runs as in a sweep, so that a rare step is not missed.
    let bounds_requests = claims.iter().any(|claim| claim.kind.load_metric().and_then(RequestMetric::named).is_some());
    let needed = grid.points.iter().filter_map(|point| needed_runs(&point.scenario)).max();
    let mut runs = match needed {
        Some(needed) if bounds_requests => needed.min(max_replications).max(replications),
        _ => replications,
    };
    let arrivals: Vec<Option<ArrivalRuns>> =
        grid.points.iter().map(|point| run_arrivals(claims, file, grid, point, seed, done)).collect();

    let mut outcomes: Vec<AssertOutcome> = Vec::new();
    loop {
        let open: Vec<&Claim> = claims.iter().filter(|claim| is_open(claim, &outcomes)).collect();
        let (points, point_arrivals): (Vec<&GridPoint>, Vec<&Option<ArrivalRuns>>) =
            (grid.points.iter().zip(&arrivals))
                .filter(|(point, _)| open.iter().any(|claim| claim.is_about(point)))
                .unzip();
        let rows = grid::rows(&points, runs, seed, done);
        let mut measured = Vec::new();
        for ((point, arrivals), (row, sample)) in points.into_iter().zip(point_arrivals).zip(&rows) {
            measured.push(MeasuredPoint { point, row, sample, arrivals: arrivals.as_ref() });
        }

        for claim in open {
            record_outcome(&mut outcomes, test_claim(claim, grid, &measured, runs));
        }

        if runs >= max_replications || outcomes.iter().all(|outcome| outcome.status != ClaimStatus::Inconclusive) {
            return outcomes;
        }
        runs = (2 * runs).min(max_replications);
    }
}

/// Finds the load of a point, and its steady state, if an assertion bounds a figure of its requests.
fn run_arrivals(
    claims: &[Claim],
    file: &ScenarioFile,
    grid: &Grid,
    point: &GridPoint,
    seed: u64,
    done: &(dyn Fn(u64) + Sync),
) -> Option<ArrivalRuns> {
    let mut bounded = Vec::new();
    for claim in claims.iter().filter(|claim| claim.is_about(point)) {
        if let (Some(metric), ClaimKind::Within(_, at_least, at_most)) = (claim.kind.load_metric(), &claim.kind) {
            bounded.push((metric, Bounds { at_least: *at_least, at_most: *at_most }));
        }
    }
    if bounded.is_empty() {
        return None;
    }

    let scenario = &Scenario { seed, ..point.scenario.clone() };
    let budget = LongRunBudget { done, ..LongRunBudget::for_one_of(grid.points.len()) };
    grid.inspect(file, point, |point| {
        point.arrivals()?;
        Some(ArrivalRuns::new(RequestPoint { scenario, ..point }, &bounded, budget))
    })?
}

/// Adds `outcome` to `outcomes`, replacing an earlier outcome of the same claim.
fn record_outcome(outcomes: &mut Vec<AssertOutcome>, outcome: AssertOutcome) {
    match outcomes.iter_mut().find(|known| known.claim.index == outcome.claim.index) {
        Some(known) => *known = outcome,
        None => outcomes.push(outcome),
    }
}

/// Returns true if a claim has not been tested yet, or is still inconclusive.
fn is_open(claim: &Claim, outcomes: &[AssertOutcome]) -> bool {
    outcomes.iter().all(|outcome| outcome.claim.index != claim.index || outcome.status == ClaimStatus::Inconclusive)
}

/// A point and its runs.
struct MeasuredPoint<'a> {
    point: &'a GridPoint,
    row: &'a PointResult,
    sample: &'a Replications,
    /// `None` unless work arrives over time, and an assertion bounds its requests.
    arrivals: Option<&'a ArrivalRuns>,
}

impl MeasuredPoint<'_> {
    /// Returns the pace of each run, which is its time per unit of work. Plain times are not comparable if the work
    /// grows with the team.
    fn paces(&self) -> Vec<Option<f64>> {
        let amount = self.sample.work_of(&self.point.scenario).amount;
        self.sample.makespans_by_replication().into_iter().map(|time| time.map(|time| time / amount)).collect()
    }

    fn mean_pace(&self) -> f64 {
        let makespan = self.row.makespan().map_or(f64::INFINITY, |makespan| makespan.mean);
        makespan / self.sample.work_of(&self.point.scenario).amount
    }

    /// Returns the interval of the mean of the metric of a load bound.
    fn load_interval(&self, metric: &str) -> Option<Interval> {
        let mut values: Vec<f64> = figure_of(self.sample, &self.point.scenario, metric).into_iter().flatten().collect();
        Summary::from_sample(&mut values).as_ref().map(Summary::interval)
    }
}

/// Tests one assertion at every point or curve that it covers, and returns the worst result.
fn test_claim(claim: &Claim, grid: &Grid, measured: &[MeasuredPoint<'_>], runs: u64) -> AssertOutcome {
    let covered_points: Vec<&MeasuredPoint<'_>> =
        measured.iter().filter(|measured| claim.is_about(measured.point)).collect();

    // The witness is the finding with the worst status and, among those, the smallest margin. The first one wins a tie.
    let mut findings = collect_findings(claim, grid, &covered_points);
    findings.sort_by(|a, b| b.status.cmp(&a.status).then(a.margin.total_cmp(&b.margin)));
    match findings.into_iter().next() {
        Some(ClaimFinding { status, witness, found, text, .. }) => {
            AssertOutcome { claim: claim.clone(), status, witness, found, runs, text }
        }
        None => untested_outcome(claim, &covered_points, runs),
    }
}

/// Tests an assertion at each of `points` or, for a claim about the peak, at each curve of these points.
fn collect_findings<'a>(claim: &Claim, grid: &Grid, points: &[&'a MeasuredPoint<'a>]) -> Vec<ClaimFinding> {
    match claim.kind {
        ClaimKind::PeakBetween(low, high) => {
            let curves = group_by_curve(grid, points);
            curves.into_iter().map(|(label, members)| test_peak(&label, &members, low, high)).collect()
        }
        ClaimKind::Follows(_) | ClaimKind::Within(BoundedFigure::Sigma | BoundedFigure::Kappa, ..) => {
            let mut findings = Vec::new();
            for (witness, members) in group_by_curve(grid, points) {
                let finding = judge_curve(&members).and_then(|verdict| law_claims::test(&claim.kind, &verdict));
                findings.extend(finding.map(|finding| ClaimFinding { witness, ..finding }));
            }
            findings
        }
        ClaimKind::Within(figure, at_least, at_most) => {
            let bounds = Bounds { at_least, at_most };
            points.iter().map(|measured| test_bounds(grid, measured, figure, bounds)).collect()
        }
        ClaimKind::WithinAmdahl => {
            // Of teams that are equally close to the law, the largest is the best witness.
            let mut teams = points.to_vec();
            teams.sort_by_key(|measured| std::cmp::Reverse(measured.point.agents));
            teams.into_iter().filter_map(|measured| test_amdahl(grid, measured)).collect()
        }
    }
}

/// Returns the verdict on the points of one curve; `None` for a single point, such as that of `solo`.
fn judge_curve(points: &[&MeasuredPoint<'_>]) -> Option<LawVerdict> {
    let largest = points.iter().max_by_key(|measured| measured.point.agents).filter(|_| points.len() > 1)?.point;
    let is_scaled = largest.base.as_ref().is_some_and(|base| base.graph.len() != largest.scenario.graph.len());
    let rows = points.iter().map(|measured| measured.row.clone()).collect();
    Some(LawVerdict::of_rows(rows, is_scaled, &largest.scenario))
}

/// Returns the inconclusive outcome of a claim that none of its `points` could test.
fn untested_outcome(claim: &Claim, points: &[&MeasuredPoint<'_>], runs: u64) -> AssertOutcome {
    let needs_baseline =
        matches!(claim.kind, ClaimKind::WithinAmdahl) && points.iter().any(|measured| !measured.row.over_one_agent);
    let why = if needs_baseline { ": the baseline is a team, not one agent; use baseline: self" } else { "" };
    let text = format!("no point to test{why}");
    AssertOutcome {
        claim: claim.clone(),
        status: ClaimStatus::Inconclusive,
        witness: String::new(),
        found: None,
        runs,
        text,
    }
}

/// Returns the label and the points of each curve, in order of first appearance.
fn group_by_curve<'a>(grid: &Grid, points: &[&'a MeasuredPoint<'a>]) -> Vec<(String, Vec<&'a MeasuredPoint<'a>>)> {
    let mut curves: Vec<(String, Vec<&MeasuredPoint<'_>>)> = Vec::new();
    for &measured in points {
        let label = curve_of(&grid.axes, &measured.point.axes);
        match curves.iter_mut().find(|(known, _)| *known == label) {
            Some((_, members)) => members.push(measured),
            None => curves.push((label, vec![measured])),
        }
    }
    curves
}

/// Returns the name of a point, such as `preassigned, 4 agents`.
pub fn point_name(grid_axes: &[String], axes: &[String], agents: u32) -> String {
    let curve = curve_of(grid_axes, axes);
    let team = plural(agents, "agent");
    if curve.is_empty() { team } else { format!("{curve}, {team}") }
}

/// Tests the bounds on a figure at one point.
fn test_bounds(grid: &Grid, measured: &MeasuredPoint<'_>, figure: BoundedFigure, bounds: Bounds) -> ClaimFinding {
    let MeasuredPoint { point, row, sample, arrivals } = measured;
    let load_metric = figure.load_metric();
    let witness = point_name(&grid.axes, &point.axes, point.agents);

    if let (Some(metric), Some(arrivals)) = (load_metric, arrivals)
        && let Some(finding) = arrivals.test(metric, bounds, &witness)
    {
        return finding;
    }
    if let Some(figure) = load_metric.and_then(RequestMetric::named)
        && let Some(estimate) = row.request_metric(figure)
    {
        return test_request_metric(measured, figure, estimate, witness, bounds);
    }

    let mean = |metric: &str| row.metric(metric).map(Summary::interval);
    let found = match figure {
        BoundedFigure::Speedup => row.speedup,
        BoundedFigure::Makespan => mean(MAKESPAN_KEY),
        BoundedFigure::Cost => mean("cost"),
        BoundedFigure::Quality => mean("quality"),
        BoundedFigure::Completion => return test_completion(sample, witness, bounds),
        _ => load_metric.and_then(|metric| measured.load_interval(metric)),
    };

    let mut text_parts = Vec::from_iter(load_metric);
    let (status, margin) = if let Some(found) = found {
        (bounds.status(found), bounds.margin(found))
    } else {
        text_parts.push("no run completed");
        (ClaimStatus::Violated, f64::NEG_INFINITY)
    };
    ClaimFinding { status, witness, found, text: text_parts.join(": "), margin }
}

/// Tests the bounds on a figure of all requests of a point.
fn test_request_metric(
    measured: &MeasuredPoint<'_>,
    kind: RequestMetric,
    estimate: Estimate,
    witness: String,
    bounds: Bounds,
) -> ClaimFinding {
    let scenario = &measured.point.scenario;
    let metric = kind.name();

    let is_sampled = exact(scenario, kind).is_none();
    if is_sampled && let Some(step) = undersampled_step(scenario, measured.row.runs as u64) {
        let text =
            format!("{metric}: too few requests take the step {}; it needs {} runs", step.role, step.wanted_runs);
        return ClaimFinding { status: ClaimStatus::Inconclusive, witness, found: None, text, margin: 0.0 };
    }

    let status = status_of(estimate, bounds);
    let found = estimate.interval();
    ClaimFinding { status, witness, found: Some(found), text: metric.to_owned(), margin: bounds.margin(found) }
}

/// Tests a bound on the share of completed runs. No sample can prove that every run completes, so a lower bound of 1 is
/// taken to hold if all runs of the sample complete.
fn test_completion(sample: &Replications, witness: String, bounds: Bounds) -> ClaimFinding {
    let completed = sample.count(Ending::Completed) as u64;
    let runs = sample.endings.len() as u64;
    let proportion = Proportion::new(completed, runs);
    // An `Interval` is symmetric, so its estimate is the middle of the range, which may differ from the observed share.
    let half_width = (proportion.high - proportion.low) / 2.0;
    let interval = Interval { estimate: proportion.low + half_width, half_width };

    let requires_all = bounds.at_least.is_some_and(|bound| bound >= 1.0);
    let status = if !requires_all {
        bounds.status(interval)
    } else if completed == runs {
        ClaimStatus::Satisfied
    } else {
        ClaimStatus::Violated
    };
    let text = format!("{completed} of {runs} runs complete");

    ClaimFinding { status, witness, found: Some(interval), text, margin: bounds.margin(interval) }
}

/// Tests that a team's speedup does not exceed Amdahl's law. Returns `None` if the point has no speedup over one agent.
fn test_amdahl(grid: &Grid, measured: &MeasuredPoint<'_>) -> Option<ClaimFinding> {
    let MeasuredPoint { point, row, .. } = measured;
    if !row.over_one_agent {
        return None;
    }
    let found = row.speedup?;
    let witness = point_name(&grid.axes, &point.axes, point.agents);
    let bound = row.laws.amdahl;
    let text = format!("Amdahl's law allows {bound:.3}");

    let margin = if point.agents == 1 {
        // One agent meets the law by definition, and so makes a poor witness.
        f64::INFINITY
    } else {
        // The margin only orders the findings. It is counted in steps of `ROUNDING_ERROR`, so that teams which are
        // equally close to the law tie. Adding 0.0 turns -0.0 into 0.0.
        let share_below_law = 1.0 - found.estimate / bound;
        (share_below_law / ROUNDING_ERROR).round() + 0.0
    };
    let status = Bounds { at_least: None, at_most: Some(bound * (1.0 + ROUNDING_ERROR)) }.status(found);
    Some(ClaimFinding { status, witness, found: Some(found), text, margin })
}

/// Compares the best team with a size in `low..=high` with the best other team. Within 2 %, they count as equal.
fn test_peak(curve: &str, points: &[&MeasuredPoint<'_>], low: u32, high: u32) -> ClaimFinding {
    let finding = |status, text: String| ClaimFinding {
        status,
        witness: curve.to_owned(),
        found: None,
        text,
        margin: f64::INFINITY,
    };

    let (in_range, out_of_range): (Vec<_>, Vec<_>) =
        points.iter().copied().partition(|measured| (low..=high).contains(&measured.point.agents));
    // If all sizes of the curve lie inside the range, or all lie outside, there are no two teams to compare.
    let (Some(inside), Some(outside)) = (fastest_point(&in_range), fastest_point(&out_of_range)) else {
        return finding(ClaimStatus::Satisfied, "the sweep has no other team sizes".to_owned());
    };
    // The slowdown is positive if the best team inside the range is slower than the best team outside.
    let shares_seed = true;
    let Some(slowdown) = difference(&outside.paces(), &inside.paces(), shares_seed, Scale::Relative) else {
        return finding(ClaimStatus::Inconclusive, "too few runs completed".to_owned());
    };

    let status = if slowdown.high <= INDIFFERENCE {
        ClaimStatus::Satisfied
    } else if slowdown.low > INDIFFERENCE {
        ClaimStatus::Violated
    } else {
        ClaimStatus::Inconclusive
    };

    // The text reads like "time with 4 agents against 8: -3.1 % [-4.0, -2.2]".
    let [estimate, lower, upper] =
        [slowdown.estimate, slowdown.low, slowdown.high].map(|value| number::signed(100.0 * value, 1));
    let best_inside = inside.point.agents;
    let best_outside = outside.point.agents;
    let text = format!("time with {best_inside} agents against {best_outside}: {estimate} % [{lower}, {upper}]");
    // The finding reports the size of the faster team. A size has no interval, so the interval is unbounded.
    let agents = f64::from(if slowdown.estimate <= 0.0 { best_inside } else { best_outside });
    ClaimFinding {
        margin: INDIFFERENCE - slowdown.estimate,
        found: Some(Interval { estimate: agents, half_width: f64::INFINITY }),
        ..finding(status, text)
    }
}

/// Returns the point with the least mean time per unit of work.
fn fastest_point<'a>(points: &[&'a MeasuredPoint<'a>]) -> Option<&'a MeasuredPoint<'a>> {
    points.iter().copied().min_by(|a, b| a.mean_pace().total_cmp(&b.mean_pace()))
}
