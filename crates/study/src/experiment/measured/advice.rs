//! Checks an advised team against measurements: scales its figures to them, and detects whether they contradict the
//! advice.
//!
//! Teams are identified by the index of their row in the sweep, or among the rows that were added for measured sizes. A
//! `contest` lists the rows from which the advised one was chosen. A curve is a set of rows that differ only in team
//! size.

use std::collections::{BTreeMap, BTreeSet};

use crate::engine::math::{exp, ln};
use crate::experiment::advice::AdviceGoal;
use crate::experiment::advice::QUALITY_TOLERANCE;
use crate::experiment::measured::comparison::{MeasuredComparison, work_ratio};
use crate::experiment::measured::matching::LeftOutTeam;
use crate::experiment::measured::metrics::{COMPLETION, SPEEDUP, TIME, simulated};
use crate::experiment::result::{SweepResult, curve_of, is_agents};
use crate::scaling::Proportion;

/// Where the noise of the measurements is unknown, a time that is off by more than this share is clearly off.
const CLEAR_MISS: f64 = 0.25;
/// Shares of finished runs that differ by at most this much are alike.
const ALIKE_COMPLETION: f64 = 0.1;
/// If a measured speedup is off by more than this factor, the simulated curve counts as refuted.
pub(super) const REFUTING_FACTOR: f64 = 1.25;

/// A simulated value, multiplied by the geometric mean of the ratios measured / simulated along its curve.
/// Between two measured sizes, the ratio is interpolated from those two instead.
///
/// It has no range: the scatter of the ratios says little about the error at a size that was not measured.
#[derive(Clone, Copy, Debug)]
pub struct ScaledValue {
    pub value: f64,
    pub factor: f64,
    /// The measured points of the curve.
    pub points: usize,
}

/// How the measurements speak against an advised team.
#[derive(Clone, Copy, Debug)]
pub enum Contradiction {
    /// Another team was clearly faster.
    Slower(MeasuredRivals),
    /// A smaller team, which the simulation finds too slow or the sweep lacks, was as fast.
    NoFaster(MeasuredRivals),
    /// Far fewer of the measured runs at this row finished than in the simulation.
    Fails { row: usize, completion: f64, runs: u64 },
    /// The advised row was not measured, and the measured sizes give no reason to prefer it to the `rival`.
    Unmeasured { row: usize, rival: usize },
}

/// Two measured rows, and their mean times on the work that both did.
#[derive(Clone, Copy, Debug)]
pub struct MeasuredRivals {
    /// The advised row, or the nearest size on its curve that was measured.
    pub row: usize,
    pub time: f64,
    pub rival: usize,
    pub rival_time: f64,
    pub basis: RivalBasis,
}

/// How the times of two rivals are compared.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum RivalBasis {
    /// Both did the same job.
    SameWork,
    /// The row did this many times the work of its rival.
    WorkRatio(f64),
    /// Only speedups were measured, so the times are shares of the time of one agent.
    Speedups,
}

impl RivalBasis {
    fn work_ratio(self) -> f64 {
        if let RivalBasis::WorkRatio(ratio) = self { ratio } else { 1.0 }
    }
}

impl MeasuredRivals {
    /// Returns the time that the rival would take for the work of the row.
    fn rival_pace(&self) -> f64 {
        self.rival_time * self.basis.work_ratio()
    }

    /// Returns how many times as long as its rival the row takes for the same work.
    pub fn slowdown(&self) -> f64 {
        self.time / self.rival_pace()
    }
}

/// A row that the simulation advises, in the light of the measurements.
#[derive(Clone, Debug)]
pub struct MeasuredAdvice {
    pub row: usize,
    pub time: Option<ScaledValue>,
    pub cost: Option<ScaledValue>,
    pub contradiction: Option<Contradiction>,
    /// The row to use. It is `row` unless that is contradicted, and otherwise the best reliable measured row, if any.
    pub advised: Option<usize>,
    /// A measured team that was not simulated, and that could change the advice.
    pub left_out: Option<LeftOutTeam>,
    /// A smaller team that was about as fast, or else a faster team, where the runs are too few to contradict the
    /// advice.
    pub as_fast: Option<MeasuredRivals>,
    /// The nearest size on its curve that was measured, if `row` was not.
    pub nearest: Option<usize>,
}

impl MeasuredComparison {
    /// Judges the advice for `row`, which was chosen from the rows of `contest` by the figure `time`.
    pub(crate) fn judge(&self, sweep: &SweepResult, row: usize, contest: &[usize], time: &str) -> MeasuredAdvice {
        let contest = self.widened_contest(sweep, contest);

        let has_only_speedups = time == TIME && !self.has_metric(TIME);
        let time_metric = if has_only_speedups { SPEEDUP } else { time };
        let judge = Judge { measured: self, sweep, time_metric, simulated_choice: row };
        let overruling = judge.overruling(&contest);
        let contradiction = overruling.map(|(contradiction, _)| contradiction);
        let is_upheld = contradiction.is_none();
        let advised = overruling.map_or(Some(row), |(_, advised)| advised);

        MeasuredAdvice {
            row,
            time: self.scale_to_measurements(sweep, row, time),
            cost: self.scale_to_measurements(sweep, row, "cost"),
            contradiction,
            advised,
            left_out: if time == TIME { self.left_out_rival(sweep, advised.unwrap_or(row)) } else { None },
            as_fast: if is_upheld { judge.undecided_rival(&contest) } else { None },
            nearest: judge.nearest_size().filter(|&nearest| nearest != row),
        }
    }

    /// Returns the rows of a contest, and the other measured rows on their curves. There are such rows if the work grows
    /// with the team, because its contests have only one size.
    fn widened_contest(&self, sweep: &SweepResult, contest: &[usize]) -> Vec<usize> {
        let curve = |row: usize| curve_of(&sweep.axes, &sweep.rows[row].axes);
        let curves: BTreeSet<String> = contest.iter().map(|&row| curve(row)).collect();
        let others = self.rows.keys().copied().filter(|row| !contest.contains(row) && curves.contains(&curve(*row)));
        contest.iter().copied().chain(others).collect()
    }

    /// Returns the fastest team that was left out, ran under the conditions of the advised row, and was faster than
    /// that row, or smaller and about as fast.
    fn left_out_rival(&self, sweep: &SweepResult, advised: usize) -> Option<LeftOutTeam> {
        let row = &sweep.rows[advised];
        let scaled_time = || self.scale_to_measurements(sweep, advised, TIME).map(|time| time.value);
        let advised_time = self.value(advised, TIME).or_else(scaled_time).or(simulated(row, TIME))?;
        let advised_size = f64::from(row.agents);
        let is_condition = |axis: usize| !is_agents(&sweep.axes[axis]) && sweep.axes[axis] != "architecture";

        let mut rivals = Vec::new();
        for team in &self.table.left_out {
            let mut conditions = (0..sweep.axes.len()).filter(|&axis| is_condition(axis));
            let size = team.agents.unwrap_or(advised_size);
            let seconds = if sweep.is_scaled(row) { team.seconds * advised_size / size } else { team.seconds };
            let limit = if size < advised_size { advised_time * tolerated_slowdown() } else { advised_time };
            if seconds < limit && conditions.all(|axis| team.labels.get(axis) == row.axes.get(axis)) {
                rivals.push((team, seconds));
            }
        }
        rivals.into_iter().min_by(|(_, a), (_, b)| a.total_cmp(b)).map(|(team, _)| team.clone())
    }

    /// Returns all rows of the curves that the measurements refute, ascending.
    pub(crate) fn refuted_rows(&self, sweep: &SweepResult) -> Vec<usize> {
        // Measurements that were taken under other settings refute nothing.
        if !self.table.changes.is_empty() {
            return Vec::new();
        }
        let curve = |row: usize| curve_of(&sweep.axes, &sweep.rows[row].axes);
        let mut is_refuted = BTreeMap::new();
        for &row in self.rows.keys() {
            is_refuted.entry(curve(row)).or_insert_with(|| self.refutes_curve(sweep, row));
        }

        (0..sweep.rows.len()).filter(|&row| is_refuted.get(&curve(row)) == Some(&true)).collect()
    }

    /// Returns true if the measured speedups on the curve of a row are far from the simulated ones.
    pub(super) fn refutes_curve(&self, sweep: &SweepResult, row: usize) -> bool {
        let speedups = self.ratios(sweep, row, SPEEDUP);
        if !speedups.is_empty() {
            return speedups.iter().any(|ratio| ratio.max(1.0 / ratio) > REFUTING_FACTOR);
        }

        // Without a measured single agent, the shape shows in how the error of the time changes with the size.
        let times = self.ratios(sweep, row, TIME);
        let smallest_ratio = times.iter().copied().fold(f64::INFINITY, f64::min);
        times.iter().any(|ratio| *ratio > REFUTING_FACTOR * smallest_ratio)
    }

    fn scale_to_measurements(&self, sweep: &SweepResult, row: usize, metric: &str) -> Option<ScaledValue> {
        let predicted = simulated(&sweep.rows[row], metric)?;
        let complete_rows: Vec<usize> = self.on_curve(sweep, row).filter(|&other| self.did_all_work(other)).collect();
        if let Some(neighbours) = Neighbours::among(sweep, row, &complete_rows)
            && let [below, above] =
                self.ratios_at(sweep, [neighbours.smaller, neighbours.larger].into_iter(), metric)[..]
        {
            let factor = below * exp(neighbours.position * ln(above / below));
            return Some(ScaledValue { value: predicted * factor, factor, points: 2 });
        }

        let mut ratios = self.ratios_at(sweep, complete_rows.into_iter(), metric);
        if ratios.is_empty() {
            ratios = self.ratios(sweep, row, metric);
        }

        if ratios.is_empty() {
            return None;
        }

        let factor = exp(ratios.iter().map(|ratio| ln(*ratio)).sum::<f64>() / ratios.len() as f64);
        Some(ScaledValue { value: predicted * factor, factor, points: ratios.len() })
    }

    /// Returns the ratio measured / simulated at each point on the curve of a row.
    fn ratios(&self, sweep: &SweepResult, row: usize, metric: &str) -> Vec<f64> {
        self.ratios_at(sweep, self.on_curve(sweep, row), metric)
    }

    fn ratios_at(&self, sweep: &SweepResult, rows: impl Iterator<Item = usize>, metric: &str) -> Vec<f64> {
        rows.filter_map(|row| self.ratio_at(sweep, row, metric)).collect()
    }

    pub(super) fn ratio_at(&self, sweep: &SweepResult, row: usize, metric: &str) -> Option<f64> {
        let ratio = self.value(row, metric)? / simulated(&sweep.rows[row], metric)?;
        (ratio.is_finite() && ratio > 0.0).then_some(ratio)
    }

    /// Returns false if the hard work of a row failed, or was not run, so that the row would look fast.
    pub(super) fn did_all_work(&self, row: usize) -> bool {
        self.runs.get(&row).is_none_or(|runs| !runs.lacks_work && !runs.is_partial)
    }

    /// Returns the measured rows that differ from a row only in size.
    fn on_curve(&self, sweep: &SweepResult, row: usize) -> impl Iterator<Item = usize> {
        let is_alike = move |other: usize, axis: usize| {
            sweep.rows[other].axes[axis] == sweep.rows[row].axes[axis] || is_agents(&sweep.axes[axis])
        };
        self.rows.keys().copied().filter(move |&other| (0..sweep.axes.len()).all(|axis| is_alike(other, axis)))
    }
}

/// The measured sizes on either side of a size that was not measured.
struct Neighbours {
    smaller: usize,
    larger: usize,
    /// Where the size lies on a logarithmic scale, from 0 at the smaller neighbour to 1 at the larger.
    position: f64,
}

impl Neighbours {
    /// Returns `None` if the size of `row` is among those of the `measured` rows, or is not between two of them.
    fn among(sweep: &SweepResult, row: usize, measured: &[usize]) -> Option<Neighbours> {
        let size = |index: usize| sweep.rows[index].agents;
        let smaller =
            measured.iter().copied().filter(|&other| size(other) <= size(row)).max_by_key(|&other| size(other))?;
        let larger =
            measured.iter().copied().filter(|&other| size(other) > size(row)).min_by_key(|&other| size(other))?;
        if size(smaller) == size(row) {
            return None;
        }

        let distance = |index: usize| ln(f64::from(size(index)) / f64::from(size(smaller)));
        Some(Neighbours { smaller, larger, position: distance(row) / distance(larger) })
    }
}

/// Compares the rows of a sweep by their measurements.
struct Judge<'a> {
    measured: &'a MeasuredComparison,
    sweep: &'a SweepResult,
    /// The name of the figure by which teams are judged, such as the makespan.
    time_metric: &'a str,
    /// The row that the simulation advises.
    simulated_choice: usize,
}

impl Judge<'_> {
    /// Returns what speaks against the simulated choice, if anything does, and the row to advise instead.
    fn overruling(&self, contest: &[usize]) -> Option<(Contradiction, Option<usize>)> {
        let choice = self.simulated_choice;
        if let Some(stand_in) = self.nearest_measured(choice)
            && let Some(contradiction) = self.contradiction(stand_in, contest)
        {
            let best = self.best_measured(stand_in, contest);
            if best != Some(choice) {
                return Some((contradiction, best));
            }
        }

        let nearest = self.nearest_size().filter(|&nearest| nearest != choice)?;
        let best = self.best_measured(nearest, contest)?;
        let is_supported = if self.agents(best) < self.agents(choice) {
            self.promises_gain_over(best)?
        } else {
            self.keeps_up_with(self.fastest_of(&self.reliable_teams(nearest, contest))?)?
        };
        (!is_supported).then_some((Contradiction::Unmeasured { row: choice, rival: best }, Some(best)))
    }

    /// Returns true if the simulated choice, which was not measured, should be clearly faster than a smaller team that
    /// was. If the next larger team gained less than simulated, the simulation is not trusted between the two.
    fn promises_gain_over(&self, smaller: usize) -> Option<bool> {
        if let Some(neighbours) = self.neighbours() {
            let measured = self.time_ratio(neighbours.larger, smaller)?;
            let simulated = self.simulated_ratio(neighbours.larger, smaller)?;
            let has_gained = measured * tolerated_slowdown() < 1.0;
            if !has_gained && measured > tolerated_slowdown() * simulated {
                return Some(false);
            }
        }

        // The advice may knowingly rest on a small gain.
        let simulated = self.simulated_ratio(smaller, self.simulated_choice)?;
        let expects_small_gain = simulated <= tolerated_slowdown();
        let least_ratio = if expects_small_gain { 1.0 } else { tolerated_slowdown() };
        Some(self.ratio_to_choice(smaller)? > least_ratio)
    }

    /// Returns true if the simulated choice, which was not measured, should be about as fast as a measured team. The
    /// advice may knowingly accept a slower team.
    fn keeps_up_with(&self, rival: usize) -> Option<bool> {
        let simulated = self.simulated_ratio(self.simulated_choice, rival)?;
        let accepted = simulated.max(1.0);
        Some(1.0 / self.ratio_to_choice(rival)? <= tolerated_slowdown() * accepted)
    }

    /// Estimates how many times as long as the simulated choice a measured row takes. The simulation bridges the gap to
    /// the nearest measured size, or to both neighbours if the choice lies between two.
    fn ratio_to_choice(&self, row: usize) -> Option<f64> {
        let via = |team: usize| Some(self.time_ratio(row, team)? * self.simulated_ratio(team, self.simulated_choice)?);
        let Some(neighbours) = self.neighbours() else { return via(self.nearest_size()?) };
        let below = via(neighbours.smaller)?;
        let above = via(neighbours.larger)?;
        Some(below * exp(neighbours.position * ln(above / below)))
    }

    /// Returns the rows on the curve of the simulated choice whose speed was measured.
    fn timed_rows(&self) -> Vec<usize> {
        let rows = self.measured.on_curve(self.sweep, self.simulated_choice);
        rows.filter(|&row| self.measured.value(row, self.time_metric).is_some()).collect()
    }

    fn neighbours(&self) -> Option<Neighbours> {
        Neighbours::among(self.sweep, self.simulated_choice, &self.timed_rows())
    }

    /// Returns the row of `timed_rows` whose size is nearest to that of the simulated choice.
    fn nearest_size(&self) -> Option<usize> {
        self.timed_rows().into_iter().min_by_key(|&row| self.agents(row).abs_diff(self.agents(self.simulated_choice)))
    }

    /// Looks for a contradiction in this order: a clearly faster rival, too many failures, a smaller team that is as
    /// fast. If the work grows with the team, the faster team is the one that does more work per hour.
    fn contradiction(&self, row: usize, contest: &[usize]) -> Option<Contradiction> {
        let others = contest.iter().copied().filter(|&other| other != row && self.is_comparable(other, row));
        let pairs: Vec<MeasuredRivals> = others.filter_map(|other| self.pair(row, other)).collect();
        let with_faster_rival = pairs.iter().filter(|pair| self.is_slower(pair));
        if let Some(fastest) = with_faster_rival.max_by(|a, b| a.slowdown().total_cmp(&b.slowdown())) {
            return Some(Contradiction::Slower(*fastest));
        }

        if let Some(failures) = self.excess_failures(row) {
            return Some(failures);
        }

        let as_fast = pairs.iter().filter(|pair| self.is_no_faster(pair));
        let smallest = as_fast.min_by_key(|pair| self.agents(pair.rival))?;
        // If the best team is no smaller, the times are too irregular to show that the gain has ended.
        let is_best_smaller = self.best_measured(row, contest).is_none_or(|best| self.agents(best) < self.agents(row));
        is_best_smaller.then_some(Contradiction::NoFaster(*smallest))
    }

    /// Returns the smallest measured team that is nearly as fast as the fastest, among those that could replace `row`.
    fn best_measured(&self, row: usize, contest: &[usize]) -> Option<usize> {
        let candidates = self.reliable_teams(row, contest);
        let fastest = self.fastest_of(&candidates)?;

        let mut near_fastest = Vec::new();
        for candidate in candidates {
            if let Some(slowdown) = self.time_ratio(candidate, fastest)
                && slowdown <= tolerated_slowdown()
            {
                near_fastest.push((candidate, slowdown));
            }
        }
        // Of two teams with the same size, the faster team wins.
        let (smallest, _) = near_fastest.into_iter().min_by(|(a, a_slowdown), (b, b_slowdown)| {
            self.agents(*a).cmp(&self.agents(*b)).then(a_slowdown.total_cmp(b_slowdown))
        })?;
        Some(smallest)
    }

    /// Returns the row that was measured to be fastest. Teams are compared in pairs, because the work that two teams
    /// have in common differs from pair to pair.
    fn fastest_of(&self, rows: &[usize]) -> Option<usize> {
        let (&first, others) = rows.split_first()?;
        let mut fastest = first;
        for &other in others {
            if self.time_ratio(other, fastest).is_some_and(|ratio| ratio < 1.0) {
                fastest = other;
            }
        }
        Some(fastest)
    }

    /// Returns the measured rows of `contest` that are comparable to `row`, and that finish about as often as the best
    /// of them.
    fn reliable_teams(&self, row: usize, contest: &[usize]) -> Vec<usize> {
        let mut rows = contest.to_vec();
        rows.retain(|&other| self.measured.value(other, self.time_metric).is_some());
        rows.retain(|&other| self.is_comparable(other, row) && self.excess_failures(other).is_none());

        if let Some(best_completion) = rows.iter().map(|&other| self.completion(other)).reduce(f64::max) {
            rows.retain(|&other| self.completion(other) >= best_completion - ALIKE_COMPLETION);
        }
        rows
    }

    /// Returns the measured time of `row` divided by the measured time of `rival`.
    fn time_ratio(&self, row: usize, rival: usize) -> Option<f64> {
        self.pair(row, rival).map(|pair| pair.slowdown())
    }

    fn agents(&self, row: usize) -> u32 {
        self.sweep.rows[row].agents
    }

    /// Returns the smallest team that was measured to be about as fast as the advised one, or as the nearest measured
    /// size, although the simulation finds it clearly slower than the advised team. Failing that, it returns the
    /// fastest team that would contradict the advice but for the noise.
    fn undecided_rival(&self, contest: &[usize]) -> Option<MeasuredRivals> {
        let row = self.nearest_measured(self.simulated_choice)?;
        let rivals = contest.iter().copied().filter(|&other| self.is_comparable(other, row));
        let pairs: Vec<MeasuredRivals> = rivals.filter_map(|other| self.pair(row, other)).collect();

        let as_fast = pairs.iter().filter(|pair| self.lacks_gain(pair, self.simulated_choice));
        let faster = pairs.iter().filter(|pair| pair.slowdown() > tolerated_slowdown() * self.accepted_ratio(pair));
        let smallest = as_fast.min_by_key(|pair| self.agents(pair.rival));
        smallest.or_else(|| faster.max_by(|a, b| a.slowdown().total_cmp(&b.slowdown()))).copied()
    }

    fn completion(&self, row: usize) -> f64 {
        self.measured.value(row, COMPLETION).unwrap_or(1.0)
    }

    /// Returns the advised row if it was measured, or else the largest smaller team on its curve that was.
    fn nearest_measured(&self, advised: usize) -> Option<usize> {
        let not_larger =
            self.measured.on_curve(self.sweep, advised).filter(|&row| self.agents(row) <= self.agents(advised));
        not_larger.max_by_key(|&row| self.agents(row))
    }

    /// Returns a contradiction if clearly fewer of a row's measured runs finished than the simulation expects.
    fn excess_failures(&self, row: usize) -> Option<Contradiction> {
        let completion = self.measured.value(row, COMPLETION)?;
        let runs = self.measured.runs_at(row).filter(|runs| *runs > 0)?;
        let finished = Proportion::new((completion * runs as f64).round() as u64, runs);

        let expected = simulated(&self.sweep.rows[row], COMPLETION)?;
        (finished.high < expected - ALIKE_COMPLETION).then_some(Contradiction::Fails { row, completion, runs })
    }

    /// Returns true if `other` finishes about as often as `row` and does about as good work. Otherwise it may be faster
    /// without being better.
    fn is_comparable(&self, other: usize, row: usize) -> bool {
        self.completion(other) >= self.completion(row) - ALIKE_COMPLETION
            && self.quality(other) >= self.quality(row) - QUALITY_TOLERANCE
    }

    fn quality(&self, row: usize) -> f64 {
        self.measured.value(row, "quality").or(self.simulated(row, "quality")).unwrap_or(1.0)
    }

    /// Returns the measured times of two rows. Where their single runs are known, only the work that both did counts.
    fn pair(&self, row: usize, rival: usize) -> Option<MeasuredRivals> {
        let [time, rival_time] = if self.time_metric == TIME
            && let Some(runs) = self.measured.runs.get(&row)
            && let Some(rival_runs) = self.measured.runs.get(&rival)
        {
            runs.times_beside(rival_runs)?
        } else {
            [self.measured.value(row, self.time_metric)?, self.measured.value(rival, self.time_metric)?]
        };
        if time <= 0.0 || rival_time <= 0.0 {
            return None;
        }

        Some(if self.time_metric == SPEEDUP {
            MeasuredRivals { row, time: 1.0 / time, rival, rival_time: 1.0 / rival_time, basis: RivalBasis::Speedups }
        } else if self.sweep.is_scaled(&self.sweep.rows[row]) {
            let basis = RivalBasis::WorkRatio(self.measured.measured_work_ratio(self.sweep, row, rival));
            MeasuredRivals { row, time, rival, rival_time, basis }
        } else {
            MeasuredRivals { row, time, rival, rival_time, basis: RivalBasis::SameWork }
        })
    }

    /// Returns the half-width of the difference between two times, if runs were repeated. If their scatter is unknown,
    /// it is assumed to be a share of the `expected_time`.
    fn noise(&self, pair: &MeasuredRivals, expected_time: f64) -> Option<f64> {
        if self.time_metric != TIME {
            return None;
        }
        let runs = self.measured.runs.get(&pair.row)?;
        let rival_runs = self.measured.runs.get(&pair.rival)?;
        match runs.excess_over(rival_runs, pair.basis.work_ratio()) {
            Some(excess) => Some(excess.half_width),
            None => (runs.has_repetitions() || rival_runs.has_repetitions()).then_some(CLEAR_MISS * expected_time),
        }
    }

    /// Returns true if the row was measured to be slower than the advice accepts, by more than the noise.
    fn is_slower(&self, pair: &MeasuredRivals) -> bool {
        self.exceeds(pair, self.accepted_ratio(pair))
    }

    /// Returns how many times as long as its rival a row may take. The advice may knowingly accept a slower team, and a
    /// row that stands in for a larger one is expected to be slower.
    fn accepted_ratio(&self, pair: &MeasuredRivals) -> f64 {
        self.simulated_ratio(pair.row, pair.rival).unwrap_or(1.0).max(1.0)
    }

    /// Returns true if the row clearly takes more than `ratio` times as long as its rival. Without repeated runs,
    /// the measurements are taken as they are.
    fn exceeds(&self, pair: &MeasuredRivals, ratio: f64) -> bool {
        let accepted_time = pair.rival_pace() * ratio;
        let noise = self.noise(pair, accepted_time).unwrap_or(0.0);
        pair.time > tolerated_slowdown() * accepted_time && pair.time - accepted_time > noise
    }

    /// Returns true if a smaller team was about as fast, and the measurements rule out the gain that the simulation
    /// promises over it.
    fn is_no_faster(&self, pair: &MeasuredRivals) -> bool {
        let Some(ratio) = self.simulated_ratio(pair.row, pair.rival) else { return false };
        if !self.lacks_gain(pair, pair.row) {
            return false;
        }

        let expected_time = ratio * pair.rival_pace();
        match self.noise(pair, expected_time) {
            Some(noise) => pair.time - expected_time > noise,
            None => pair.slowdown() >= 1.0 || pair.time > (1.0 + CLEAR_MISS) * expected_time,
        }
    }

    fn is_rival_smaller_and_as_fast(&self, pair: &MeasuredRivals) -> bool {
        self.agents(pair.rival) < self.agents(pair.row) && pair.rival_pace() <= tolerated_slowdown() * pair.time
    }

    /// Returns true if the rival is smaller than the row and was measured about as fast, although it was simulated to
    /// be clearly slower than the row `favoured`.
    fn lacks_gain(&self, pair: &MeasuredRivals, favoured: usize) -> bool {
        let ratio = self.simulated_ratio(favoured, pair.rival);
        let is_simulated_faster = ratio.is_some_and(|ratio| ratio * tolerated_slowdown() < 1.0);
        is_simulated_faster && self.is_rival_smaller_and_as_fast(pair)
    }

    /// Returns the simulated time of a row divided by the simulated time of its rival for the same work.
    fn simulated_ratio(&self, row: usize, rival: usize) -> Option<f64> {
        let ratio = self.simulated(row, self.time_metric)? / self.simulated(rival, self.time_metric)?;
        Some(if self.time_metric == SPEEDUP { 1.0 / ratio } else { ratio / work_ratio(self.sweep, row, rival) })
    }

    fn simulated(&self, row: usize, metric: &str) -> Option<f64> {
        simulated(&self.sweep.rows[row], metric).filter(|value| value.is_finite())
    }
}

/// Returns the factor by which the advised team may be slower than the fastest.
fn tolerated_slowdown() -> f64 {
    1.0 + AdviceGoal::default().time_tolerance
}
