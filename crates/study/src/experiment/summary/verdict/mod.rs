//! The verdict on each curve of a sweep: the law that it follows, the bound that holds it back, and Gunther's
//! parameters. It is computed once. The screen, the figure, the files and `assert:` only read it.
//!
//! A curve is one kind of team at all its sizes. Only teams whose runs finish are judged, and nothing is extrapolated:
//! a limit comes from a bound and never from a fit, and a peak must have been seen.

mod bounds;
mod causes;
mod coherency;
mod groups;
mod gunther;
mod ranking;
mod team;

use std::sync::OnceLock;

use crate::engine::ROUNDING_ERROR;
use crate::experiment::advice::{Focus, TimeMetric};
use crate::experiment::causes::{Cause, NOTABLE, Trial, WholeTasks};
use crate::experiment::replication::runner;
use crate::experiment::result::{PointResult, SweepResult};
use crate::experiment::summary::law_line::LawLine;
use crate::experiment::summary::law_test::{HOLDS_WITHIN, LawOutcome, LawTest};
use crate::experiment::summary::points::{AxisRole, PointStore, StoredPoint, by_size};
use crate::scaling::Interval;
use crate::simulation::Scenario;
use bounds::{CurveBounds, NEGLIGIBLE_SERIAL_SHARE};

pub use bounds::{Bound, BoundKind, Limit};
pub use causes::SigmaCause;
pub use groups::LawGroup;
pub use gunther::{FitStatistics, GuntherFit, GuntherLaw, GuntherParameter, GuntherPrediction};
pub use ranking::CauseRanking;
pub use team::JudgedTeam;

/// Up to this many curves are each shown and studied.
pub const FEW_CURVES: usize = 6;
/// A curve needs this many team sizes for a report to state its verdict.
pub(super) const FEWEST_SIZES: usize = 3;
/// A bound is named beside the law only if it is lower by more than this share.
const CEILING_TOLERANCE: f64 = 0.03;

/// The first of these whose figures are within [`HOLDS_WITHIN`] of the mean speedups.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Follows {
    /// Amdahl's law, at every size of a fixed job.
    Amdahl,
    /// Gustafson's law, at every size of a job that grows with the team.
    Gustafson,
    /// The curve's limit, at the largest size.
    Limit,
    /// Gunther's law, at the sizes that it predicts.
    Gunther,
    None,
}

impl Follows {
    pub fn key(self) -> &'static str {
        match self {
            Follows::Amdahl => "amdahl",
            Follows::Gustafson => "gustafson",
            Follows::Limit => "limit",
            Follows::Gunther => "gunther",
            Follows::None => "none",
        }
    }
}

/// The causes behind a verdict.
#[derive(Default)]
pub struct VerdictCauses {
    /// The speedup of the largest team without the first cause of the ranking.
    speedup_without_loss: Option<f64>,
    sigma: Option<Cause>,
    pub kappa: Option<Cause>,
}

/// The verdict on one curve.
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the curve")]
pub struct LawVerdict {
    /// The index of the curve, which joins the files of a sweep.
    pub id: usize,
    /// One row for each size of the curve, in ascending order. Never empty.
    pub points: Vec<usize>,
    pub is_scaled: bool,
    /// True if the teams have a lead, whom the laws do not count.
    pub has_lead: bool,
    /// False if some team made a single random run.
    pub has_known_noise: bool,
    /// True if tasks run beside the serial ones, so that Amdahl's law is no upper bound.
    pub has_tasks_beside_serial: bool,
    /// The teams that finish, in ascending order. There are none if the baseline does not finish.
    pub teams: Vec<JudgedTeam>,
    /// The share of the work behind Amdahl's or Gustafson's law.
    pub serial_share: Option<f64>,
    /// The test of that law at every size, allowing for whole tasks.
    pub serial: Option<LawTest>,
    /// The team that is furthest above that law, if one is clearly above it and the law does not hold.
    pub above_law: Option<JudgedTeam>,
    /// The lowest bound on the largest team.
    pub ceiling: Option<Bound>,
    pub limit: Option<Limit>,
    /// The lowest bound that a shared capacity sets on teams of any size. It may be infinite.
    pub(crate) tightest_capacity: Option<Bound>,
    pub prediction: Option<GuntherPrediction>,
    pub fit: Option<GuntherFit>,
    pub follows: Follows,
    /// True if the intervals decide which teams finish, the test behind `follows`, and the tests before it.
    pub is_settled: bool,
    ranking: OnceLock<Option<CauseRanking>>,
    causes: OnceLock<VerdictCauses>,
}

impl LawVerdict {
    /// Judges the `rows` of one curve, whose sizes differ. `largest` is the scenario of its largest team.
    pub(crate) fn of_rows(mut rows: Vec<PointResult>, is_scaled: bool, largest: &Scenario) -> LawVerdict {
        rows.sort_by_key(|row| row.agents);
        let sweep = SweepResult {
            scenario: String::new(),
            question: None,
            seed: largest.seed,
            axes: Vec::new(),
            baseline: String::new(),
            scaled: is_scaled,
            width: None,
            rows,
        };
        let store = store_of(&sweep, &Focus::default());
        LawVerdict::new(&store, 0, (0..sweep.rows.len()).collect(), &|_| Some(Trial::new(largest.clone())))
    }

    /// `team_at` gives the scenario of a point, if it is available.
    fn new(store: &PointStore, id: usize, points: Vec<usize>, team_at: &dyn Fn(usize) -> Option<Trial>) -> LawVerdict {
        let stored = || points.iter().map(|&point| &store.points[point]);
        let smallest = &store.points[points[0]];
        let has_baseline = smallest.agents > 1 || smallest.finishes();
        let has_lead = stored().any(|point| point.has_lead);
        let leads = store.points[points[points.len() - 1]].leads;
        let mut teams: Vec<JudgedTeam> = points.iter().filter_map(|&point| JudgedTeam::new(store, point)).collect();
        if !has_baseline || teams.iter().all(|team| team.agents == 1) {
            teams.clear();
        }
        let has_known_noise = teams.iter().all(|team| store.has_known_noise(team.point));
        let has_certain_sizes = !stored().any(StoredPoint::is_finishing_open);

        let largest = teams.last().filter(|team| team.law.is_some()).and_then(|team| team_at(team.point));
        let bounds = CurveBounds::new(store, &teams, largest.iter().flat_map(Trial::capacities).collect());
        // A job that grows with the team has other tasks at each size.
        let tasks = if smallest.is_scaled { None } else { largest.as_ref().and_then(WholeTasks::new) };
        for team in &mut teams {
            if let Some(tasks) = &tasks {
                team.allow_for(tasks, has_lead);
            }
            team.ceiling = bounds.lowest_at(team).map(|bound| bound.speedup);
        }

        let serial =
            LawTest::new(teams.iter().filter_map(|team| Some((team.agents, team.speedup, team.expected_speedup()?))));
        let may_be_beaten = has_known_noise && serial.is_some_and(|test| test.outcome != LawOutcome::Holds);

        let mut verdict = LawVerdict {
            id,
            is_scaled: smallest.is_scaled,
            has_lead,
            has_known_noise,
            has_tasks_beside_serial: stored().any(|point| point.has_tasks_beside_serial),
            serial_share: LawLine::new(store, &points).and_then(|line| serial_share(&line)),
            serial,
            above_law: if may_be_beaten { furthest_above_law(store, &teams) } else { None },
            ceiling: teams.last().and_then(|team| bounds.lowest_at(team)),
            limit: bounds.limit(&teams),
            tightest_capacity: bounds.tightest_capacity(&teams),
            prediction: GuntherPrediction::new(store, &teams, leads),
            fit: GuntherFit::new(store, &teams, leads),
            follows: Follows::None,
            is_settled: false,
            ranking: OnceLock::new(),
            causes: OnceLock::new(),
            points,
            teams,
        };
        verdict.decide_what_it_follows();
        verdict.is_settled &= has_certain_sizes;
        verdict
    }

    fn decide_what_it_follows(&mut self) {
        let serial_law = if self.is_scaled { Follows::Gustafson } else { Follows::Amdahl };
        let at_limit = self.limit.as_ref().zip(self.largest()).and_then(|(limit, team)| {
            LawTest::new(std::iter::once((team.agents, team.speedup, limit.speedup.estimate)))
        });
        let gunther = self.prediction.map(|prediction| prediction.test);

        self.is_settled = self.has_known_noise && !self.teams.is_empty();
        for (candidate, test) in [(serial_law, self.serial), (Follows::Limit, at_limit), (Follows::Gunther, gunther)] {
            let Some(test) = test else { continue };
            self.is_settled &= test.outcome != LawOutcome::Undecided;
            if test.error().abs() <= HOLDS_WITHIN {
                self.follows = candidate;
                return;
            }
        }
    }

    /// Returns the row of the largest size, whether or not its runs finish.
    pub fn last_point(&self) -> usize {
        self.points[self.points.len() - 1]
    }

    pub fn largest(&self) -> Option<&JudgedTeam> {
        self.teams.last()
    }

    /// Returns the team with the highest mean speedup; the smallest of several.
    pub fn best(&self) -> Option<&JudgedTeam> {
        self.teams.iter().min_by(|a, b| b.speedup.estimate.total_cmp(&a.speedup.estimate))
    }

    /// Returns the team whose interval has the highest lower end. The highest of many means is probably a lucky one.
    pub fn surest(&self) -> Option<&JudgedTeam> {
        self.teams.iter().min_by(|a, b| b.speedup.low().total_cmp(&a.speedup.low()))
    }

    pub fn team(&self, agents: u32) -> Option<&JudgedTeam> {
        let index = self.teams.binary_search_by_key(&agents, |team| team.agents).ok()?;
        Some(&self.teams[index])
    }

    /// Returns the relative error of Amdahl's or Gustafson's law at the team where its upper end is highest.
    pub fn serial_error(&self) -> Option<Interval> {
        let errors = self.teams.iter().filter_map(|team| {
            let law = team.expected_speedup()?;
            let estimate = (team.speedup.estimate / law - 1.0).abs();
            Some(Interval { estimate, half_width: team.speedup.half_width / law })
        });
        errors.max_by(|a, b| a.high().total_cmp(&b.high()))
    }

    /// Returns the largest team's speedup as a share of the speedup that Amdahl's or Gustafson's law allows. Returns
    /// `None` if some team beats the law, which is then no bound.
    pub fn share_of_law(&self) -> Option<f64> {
        if self.above_law.is_some() {
            return None;
        }
        let largest = self.largest()?;
        Some(largest.speedup.estimate / largest.law?)
    }

    /// Returns the speedup that Amdahl's law allows a team of any size, which is one over the serial share. Returns
    /// `None` without serial work, and if the law is no bound.
    pub fn amdahl_limit(&self) -> Option<f64> {
        let is_bound = !self.is_scaled && self.above_law.is_none() && !self.has_tasks_beside_serial;
        let share = self.serial_share?;
        (is_bound && share > 0.0).then(|| share.recip())
    }

    /// Returns true if some team is further from the law than the test's error, because its tasks divide unevenly.
    pub fn needs_whole_tasks(&self) -> bool {
        let tested_shortfall = self.serial.map_or(0.0, |test| test.error().abs());
        let mut shortfalls = self.teams.iter().filter_map(|team| Some(1.0 - team.speedup.estimate / team.law?));
        shortfalls.any(|shortfall| shortfall > tested_shortfall + ROUNDING_ERROR)
    }

    /// Returns Gunther's prediction if its error is worth quoting. It is not if the curve follows a simpler law or ends
    /// at a hard limit, unless the curve has a peak. The law says nothing about a job that grows with the team.
    pub fn quoted_prediction(&self) -> Option<&GuntherPrediction> {
        let has_peak = self.fit.is_some_and(|fit| fit.peak.is_some());
        let is_quoted = !self.is_scaled && (has_peak || matches!(self.follows, Follows::Gunther | Follows::None));
        if is_quoted { self.prediction.as_ref() } else { None }
    }

    /// Returns the share by which 2n agents are faster than n, for the largest such pair that was tried.
    pub fn last_doubling(&self) -> Option<f64> {
        let mut even_teams = self.teams.iter().rev().filter(|team| team.agents.is_multiple_of(2));
        even_teams.find_map(|team| Some(team.speedup.estimate / self.team(team.agents / 2)?.speedup.estimate - 1.0))
    }

    /// Returns the team of about half the largest size, and how many times as fast the largest is. Returns `None` if
    /// the `width` of the job or a limit keeps larger teams from being faster still.
    pub(crate) fn last_gain(&self, width: u64) -> Option<(&JudgedTeam, f64)> {
        let (largest, smaller) = self.teams.split_last()?;
        let speedup = largest.speedup.estimate;
        let is_at_limit = self.limit.as_ref().is_some_and(|limit| limit.speedup.estimate <= (1.0 + NOTABLE) * speedup);
        if is_at_limit || u64::from(largest.workers) >= width {
            return None;
        }

        let half = smaller.iter().rfind(|team| 2 * team.agents <= largest.agents).or(smaller.first())?;
        Some((half, speedup / half.speedup.estimate))
    }

    /// Returns the limit if some team reaches half of it. A limit that is further away explains nothing.
    pub fn approached_limit(&self) -> Option<&Limit> {
        let best = self.best()?.speedup.estimate;
        self.limit.as_ref().filter(|limit| 2.0 * best >= limit.speedup.estimate)
    }

    /// Returns the bound on the largest team if a capacity or the critical path sets it, clearly below the law.
    pub fn ceiling_below_law(&self) -> Option<&Bound> {
        let law = self.largest()?.law?;
        let bound = self.ceiling.as_ref().filter(|bound| bound.speedup < (1.0 - CEILING_TOLERANCE) * law)?;
        matches!(bound.kind, BoundKind::CriticalPath | BoundKind::Capacity(_)).then_some(bound)
    }

    /// Returns true if the curve has enough to say about the laws for a report to show its verdict. A job that is all
    /// serial follows every law.
    pub fn is_telling(&self) -> bool {
        let is_all_serial = self.serial_share.is_some_and(|share| share > 1.0 - NEGLIGIBLE_SERIAL_SHARE);
        let is_tested = self.serial.is_some() || self.prediction.is_some();
        self.points.len() >= FEWEST_SIZES && self.has_known_noise && is_tested && !is_all_serial
    }

    /// Returns the fit to all sizes if its parameters describe the curve.
    pub fn close_fit(&self) -> Option<&GuntherFit> {
        self.fit.as_ref().filter(|fit| fit.is_close())
    }

    /// Like `close_fit`, for a report. A curve that follows Gustafson's law is a straight line, which Gunther's
    /// parameters would only obscure.
    pub fn shown_fit(&self) -> Option<&GuntherFit> {
        self.close_fit().filter(|_| self.follows != Follows::Gustafson)
    }

    /// Returns the causes that further runs have found; `None` before the curve has been studied.
    pub fn causes(&self) -> Option<&VerdictCauses> {
        self.causes.get()
    }
}

fn store_of(sweep: &SweepResult, focus: &Focus) -> PointStore {
    let mut store = PointStore::new(sweep, focus, sweep.rows.len());
    for row in &sweep.rows {
        store.add(row, focus);
    }
    store.arrange();
    store
}

fn serial_share(line: &LawLine) -> Option<f64> {
    let share = 1.0 - line.parallel_fraction;
    share.is_finite().then_some(if share < NEGLIGIBLE_SERIAL_SHARE { 0.0 } else { share.min(1.0) })
}

fn furthest_above_law(store: &PointStore, teams: &[JudgedTeam]) -> Option<JudgedTeam> {
    let above = teams.iter().filter_map(|team| Some((team, team.excess(store)?)));
    above.max_by(|(_, a), (_, b)| a.total_cmp(b)).map(|(team, _)| *team)
}

/// What a row takes from the verdict on its curve.
#[derive(Clone, Copy)]
pub struct RowVerdict {
    pub curve_id: usize,
    pub ceiling: Option<f64>,
    /// Gunther's law as fitted to the smaller teams; `None` for those teams.
    pub gunther_predicted: Option<f64>,
    /// Gunther's law as fitted to all teams.
    pub gunther_fitted: Option<f64>,
}

/// The verdicts of a sweep. There are none for a stream or a load, for sampled points, or for a single team size.
#[derive(Default)]
pub struct Verdicts {
    /// The curves of fixed work, then those of scaled work. A curve's `id` is its index here.
    pub curves: Vec<LawVerdict>,
    /// For each row, the `id` of its curve and the size of its team.
    places: Vec<(u32, u32)>,
}

impl Verdicts {
    /// Judges the rows of a sweep, without the rest of its summary.
    pub fn of_sweep(sweep: &SweepResult, focus: &Focus) -> Verdicts {
        Verdicts::new(&store_of(sweep, focus), focus)
    }

    pub(super) fn new(store: &PointStore, focus: &Focus) -> Verdicts {
        if focus.time() != TimeMetric::Makespan || store.is_sampled || store.varying(&[AxisRole::Size]).is_empty() {
            return Verdicts::default();
        }

        let axes = store.curve_axes();
        let mut places = vec![(0, 0); store.points.len()];
        let mut curves = Vec::new();
        for is_scaled in [false, true] {
            for curve in store.groups(&store.of_work(is_scaled), &axes) {
                for &point in &curve {
                    places[point] = (curves.len() as u32, store.points[point].agents);
                }
                let one_of_each_size: Vec<usize> = by_size(store, &curve).iter().map(|same| same[0]).collect();
                curves.push((curves.len(), one_of_each_size));
            }
        }
        let curves = runner::map(&curves, |(id, points)| {
            LawVerdict::new(store, *id, points.clone(), &|point| store.inspect(point, |team| team.with(&[])))
        });
        Verdicts { curves, places }
    }

    /// Returns the verdict on the curve of a row.
    pub fn of_row(&self, row: usize) -> Option<&LawVerdict> {
        let &(id, _) = self.places.get(row)?;
        Some(&self.curves[id as usize])
    }

    pub fn row(&self, row: usize) -> Option<RowVerdict> {
        let verdict = self.of_row(row)?;
        let (_, agents) = self.places[row];
        let team = verdict.team(agents);
        Some(RowVerdict {
            curve_id: verdict.id,
            ceiling: team.and_then(|team| team.ceiling),
            gunther_predicted: team.and(verdict.prediction).and_then(|prediction| prediction.speedup(agents)),
            gunther_fitted: team.and(verdict.fit).and_then(|fit| fit.law.speedup(agents.into())),
        })
    }

    /// Returns the curves on which at least two teams finish.
    pub fn judged(&self) -> impl Iterator<Item = &LawVerdict> + Clone {
        self.curves.iter().filter(|verdict| verdict.teams.len() > 1)
    }

    /// Returns true if a report can show each judged curve.
    pub fn are_few(&self) -> bool {
        self.judged().nth(FEW_CURVES).is_none()
    }
}
