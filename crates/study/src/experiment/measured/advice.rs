//! Checks an advised team against measurements: scales its figures to them, and detects whether they contradict the
//! advice.
//!
//! Teams are identified by the index of their row in the sweep. A `contest` lists the rows from which the advised one
//! was chosen. A curve is a set of rows that differ only in team size.

use crate::engine::SortedMap;
use crate::engine::math::{exp, ln};
use crate::experiment::advice::AdviceGoal;
use crate::experiment::advice::QUALITY_TOLERANCE;
use crate::experiment::measured::comparison::MeasuredComparison;
use crate::experiment::measured::figures::{COMPLETION, SPEEDUP, TIME, simulated};
use crate::experiment::result::{SweepResult, curve_of, is_agents};
use crate::scaling::Proportion;

/// Where the noise of the measurements is unknown, a team must take this many times as long as another to count as
/// slower.
const CLEARLY_SLOWER: f64 = 1.25;
/// Shares of finished runs that differ by at most this much are alike.
const ALIKE_COMPLETION: f64 = 0.1;
/// If a measured speedup is off by more than this factor, the simulated curve counts as refuted.
const REFUTING_FACTOR: f64 = 1.25;

/// A simulated figure, multiplied by the geometric mean of the ratios measured / simulated along its curve.
#[derive(Clone, Copy, Debug)]
#[doc(hidden)]
pub struct ScaledFigure {
    pub value: f64,
    pub factor: f64,
    /// The figure under the least and under the greatest ratio of a single point.
    pub range: [f64; 2],
    /// The measured points of the curve.
    pub points: usize,
}

/// How the measurements speak against an advised team.
#[derive(Clone, Copy, Debug)]
#[doc(hidden)]
pub enum Contradiction {
    /// Another team was clearly faster.
    Slower(MeasuredRivals),
    /// A smaller team, which the simulation finds too slow, was as fast.
    NoFaster(MeasuredRivals),
    /// Far fewer of the measured runs at this row finished than in the simulation.
    Fails { row: usize, completion: f64, runs: u64 },
}

/// Two measured rows, and their mean times on the work that both did.
#[derive(Clone, Copy, Debug)]
#[doc(hidden)]
pub struct MeasuredRivals {
    /// The advised row, or the nearest size on its curve that was measured.
    pub row: usize,
    pub time: f64,
    pub rival: usize,
    pub rival_time: f64,
}

/// A row that the simulation advises, in the light of the measurements.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct MeasuredAdvice {
    pub row: usize,
    pub time: Option<ScaledFigure>,
    pub cost: Option<ScaledFigure>,
    pub contradiction: Option<Contradiction>,
    /// The row to use. It is `row` unless that is contradicted, and otherwise the best reliable measured row, if any.
    pub advised: Option<usize>,
    /// A smaller team that was about as fast, where the runs are too few to contradict the advice.
    pub as_fast: Option<MeasuredRivals>,
}

impl MeasuredComparison {
    /// Judges the advice for `row`, which was chosen from the rows of `contest` by the figure `time`.
    pub(crate) fn judge(&self, sweep: &SweepResult, row: usize, contest: &[usize], time: &str) -> MeasuredAdvice {
        let judge = Judge { measured: self, sweep, time_figure: time };
        let contradiction = judge.contradiction(row, contest);
        let is_upheld = contradiction.is_none();

        MeasuredAdvice {
            row,
            time: self.scale_to_measurements(sweep, row, time),
            cost: self.scale_to_measurements(sweep, row, "cost"),
            contradiction,
            advised: if is_upheld { Some(row) } else { judge.best_measured(row, contest) },
            as_fast: if is_upheld { judge.smallest_as_fast(row, contest) } else { None },
        }
    }

    /// Returns all rows of the curves that the measurements refute, ascending.
    pub(crate) fn refuted_rows(&self, sweep: &SweepResult) -> Vec<usize> {
        // Measurements that were taken under other settings refute nothing.
        if !self.table.changes.is_empty() {
            return Vec::new();
        }
        let curve = |row: usize| curve_of(&sweep.axes, &sweep.rows[row].axes);
        let mut is_refuted = SortedMap::new();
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

    fn scale_to_measurements(&self, sweep: &SweepResult, row: usize, figure: &str) -> Option<ScaledFigure> {
        let predicted = simulated(&sweep.rows[row], figure)?;
        // A point at which the hard work failed, or was not run, would look fast.
        let did_all_work = |other: &usize| match self.runs.get(other) {
            Some(runs) => !runs.lacks_work && !runs.is_partial,
            None => true,
        };
        let mut ratios = self.ratios_at(sweep, self.on_curve(sweep, row).filter(did_all_work), figure);
        if ratios.is_empty() {
            ratios = self.ratios(sweep, row, figure);
        }

        let smallest_ratio = ratios.iter().copied().reduce(f64::min)?;
        let largest_ratio = ratios.iter().copied().reduce(f64::max)?;
        let factor = exp(ratios.iter().map(|ratio| ln(*ratio)).sum::<f64>() / ratios.len() as f64);

        Some(ScaledFigure {
            value: predicted * factor,
            factor,
            range: [predicted * smallest_ratio, predicted * largest_ratio],
            points: ratios.len(),
        })
    }

    /// Returns the ratio measured / simulated at each point on the curve of a row.
    fn ratios(&self, sweep: &SweepResult, row: usize, figure: &str) -> Vec<f64> {
        self.ratios_at(sweep, self.on_curve(sweep, row), figure)
    }

    fn ratios_at(&self, sweep: &SweepResult, rows: impl Iterator<Item = usize>, figure: &str) -> Vec<f64> {
        rows.filter_map(|row| Some(self.value(row, figure)? / simulated(&sweep.rows[row], figure)?))
            .filter(|ratio| ratio.is_finite() && *ratio > 0.0)
            .collect()
    }

    /// Returns the measured rows that differ from a row only in size.
    fn on_curve(&self, sweep: &SweepResult, row: usize) -> impl Iterator<Item = usize> {
        let is_alike = move |other: usize, axis: usize| {
            sweep.rows[other].axes[axis] == sweep.rows[row].axes[axis] || is_agents(&sweep.axes[axis])
        };
        self.rows.keys().copied().filter(move |&other| (0..sweep.axes.len()).all(|axis| is_alike(other, axis)))
    }
}

/// Compares the rows of a sweep by their measurements.
struct Judge<'a> {
    measured: &'a MeasuredComparison,
    sweep: &'a SweepResult,
    /// The name of the figure by which teams are judged, such as the makespan.
    time_figure: &'a str,
}

impl Judge<'_> {
    /// Looks for a contradiction in this order: a clearly faster rival, too many failures, a smaller team that is as
    /// fast. If the work grows with the team, only failures count.
    fn contradiction(&self, simulated_choice: usize, contest: &[usize]) -> Option<Contradiction> {
        let row = self.nearest_measured(simulated_choice)?;
        // If the work grows with the team, the times of different sizes cannot be compared.
        if self.sweep.is_scaled(&self.sweep.rows[simulated_choice]) {
            return self.excess_failures(row);
        }

        let others = contest.iter().copied().filter(|&other| other != row && self.is_comparable(other, row));
        let pairs: Vec<MeasuredRivals> = others.filter_map(|other| self.pair(row, other)).collect();
        let with_faster_rival = pairs.iter().filter(|pair| self.is_slower(pair));
        if let Some(fastest) =
            with_faster_rival.max_by(|a, b| (a.time / a.rival_time).total_cmp(&(b.time / b.rival_time)))
        {
            return Some(Contradiction::Slower(*fastest));
        }

        if let Some(failures) = self.excess_failures(row) {
            return Some(failures);
        }

        let as_fast = pairs.iter().filter(|pair| self.is_no_faster(pair));
        let smallest = as_fast.min_by_key(|pair| self.agents(pair.rival))?;
        Some(Contradiction::NoFaster(*smallest))
    }

    /// Returns the team to use in place of a contradicted row: the smallest measured team that is nearly as fast as the
    /// fastest.
    fn best_measured(&self, simulated_choice: usize, contest: &[usize]) -> Option<usize> {
        let row = self.nearest_measured(simulated_choice)?;
        if self.sweep.is_scaled(&self.sweep.rows[simulated_choice]) {
            return None;
        }

        let candidates = self.reliable_alternatives(row, contest);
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

    /// Returns the measured rows of `contest` that could replace `row`, and that finish about as often as the best of
    /// them.
    fn reliable_alternatives(&self, row: usize, contest: &[usize]) -> Vec<usize> {
        let mut rows = contest.to_vec();
        rows.retain(|&other| other != row && self.measured.value(other, self.time_figure).is_some());
        rows.retain(|&other| self.is_comparable(other, row) && self.excess_failures(other).is_none());

        if let Some(best_completion) = rows.iter().map(|&other| self.completion(other)).reduce(f64::max) {
            rows.retain(|&other| self.completion(other) >= best_completion - ALIKE_COMPLETION);
        }
        rows
    }

    /// Returns the measured time of `row` divided by the measured time of `rival`.
    fn time_ratio(&self, row: usize, rival: usize) -> Option<f64> {
        self.pair(row, rival).map(|pair| pair.time / pair.rival_time)
    }

    fn agents(&self, row: usize) -> u32 {
        self.sweep.rows[row].agents
    }

    /// Returns the smallest team that was measured to be about as fast as `row`, although the simulation finds it
    /// clearly slower.
    fn smallest_as_fast(&self, row: usize, contest: &[usize]) -> Option<MeasuredRivals> {
        if self.sweep.is_scaled(&self.sweep.rows[row]) {
            return None;
        }
        let rivals = contest.iter().copied().filter(|&other| self.is_comparable(other, row));
        let pairs = rivals.filter_map(|other| self.pair(row, other));
        pairs.filter(|pair| self.promised_time(pair).is_some()).min_by_key(|pair| self.agents(pair.rival))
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
        let [time, rival_time] = if self.time_figure == TIME
            && let Some(runs) = self.measured.runs.get(&row)
            && let Some(rival_runs) = self.measured.runs.get(&rival)
        {
            runs.times_beside(rival_runs)?
        } else {
            [self.measured.value(row, self.time_figure)?, self.measured.value(rival, self.time_figure)?]
        };
        (time > 0.0 && rival_time > 0.0).then_some(MeasuredRivals { row, time, rival, rival_time })
    }

    /// Returns the half-width of the difference between two times, if it is known.
    fn noise(&self, pair: &MeasuredRivals) -> Option<f64> {
        if self.time_figure != TIME {
            return None;
        }
        let excess = self.measured.runs.get(&pair.row)?.excess_over(self.measured.runs.get(&pair.rival)?)?;
        Some(excess.half_width)
    }

    /// Returns true if the row was measured to be clearly slower than its rival. The advice may knowingly accept a
    /// slower team, so only the time beyond the simulated gap counts.
    fn is_slower(&self, pair: &MeasuredRivals) -> bool {
        let accepted_time = pair.rival_time * self.simulated_ratio(pair).unwrap_or(1.0).max(1.0);
        match self.noise(pair) {
            Some(noise) => pair.time > tolerated_slowdown() * accepted_time && pair.time - accepted_time > noise,
            None => pair.time > CLEARLY_SLOWER * accepted_time,
        }
    }

    /// Returns true if the simulation promises a clear gain over a smaller team, and the measurements rule that gain
    /// out.
    fn is_no_faster(&self, pair: &MeasuredRivals) -> bool {
        let Some(expected_time) = self.promised_time(pair) else { return false };
        let margin = self.noise(pair).unwrap_or((CLEARLY_SLOWER - 1.0) * expected_time);
        pair.time - expected_time > margin
    }

    /// Returns the time that the row should have taken, going by its rival's measured time and the simulated ratio of
    /// the two. Returns `None` unless the rival is smaller, was simulated to be clearly slower, and was measured about
    /// as fast.
    fn promised_time(&self, pair: &MeasuredRivals) -> Option<f64> {
        let ratio = self.simulated_ratio(pair)?;
        let is_rival_smaller = self.agents(pair.rival) < self.agents(pair.row);
        let is_simulated_faster = ratio * tolerated_slowdown() < 1.0;
        let is_rival_as_fast = pair.rival_time <= tolerated_slowdown() * pair.time;

        (is_rival_smaller && is_simulated_faster && is_rival_as_fast).then_some(ratio * pair.rival_time)
    }

    /// Returns the simulated time of the row divided by the simulated time of its rival.
    fn simulated_ratio(&self, pair: &MeasuredRivals) -> Option<f64> {
        Some(self.simulated(pair.row, self.time_figure)? / self.simulated(pair.rival, self.time_figure)?)
    }

    fn simulated(&self, row: usize, figure: &str) -> Option<f64> {
        simulated(&self.sweep.rows[row], figure).filter(|value| value.is_finite())
    }
}

/// Returns the factor by which the advised team may be slower than the fastest.
fn tolerated_slowdown() -> f64 {
    1.0 + AdviceGoal::default().time_tolerance
}
