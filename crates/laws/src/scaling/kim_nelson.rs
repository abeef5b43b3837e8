//! Selection of the system with the least mean, with a guaranteed probability of correct selection.
//!
//! A *system* is one of the alternatives that are compared, such as a team size. The fully sequential procedure of
//! S.-H. Kim and B. L. Nelson simulates all systems, and eliminates a system as soon as it is clearly worse than
//! another ("A fully sequential procedure for indifference-zone selection in simulation", ACM TOMACS 11(3), 251-273,
//! 2001, section 3, with c = 1):
//!
//! 1. Run n0 replications of each of the k systems. For every pair of systems i and l, compute the sample variance
//!    `S2(i,l)` of the differences between their values.
//! 2. After r replications, keep system i only if `mean(i) <= mean(l) + W(i,l,r)` for every remaining system l.
//! 3. If one system remains, select it. If the margin W has shrunk to 0 for all pairs, select the least mean.
//!    Otherwise run another replication of the remaining systems, and repeat step 2.
//!
//! ```text
//! W(i,l,r) = max(0, d/(2r) (h2 S2(i,l)/d^2 - r))
//! h2       = 2 eta (n0 - 1)
//! eta      = ((2 alpha/(k - 1))^(-2/(n0 - 1)) - 1)/2
//! ```
//!
//! The indifference zone d is the smallest difference worth detecting. If the best system beats every other by at least
//! d, it is selected with a probability of at least 1 - alpha, for normal values of any variances (theorem 1 of the
//! paper). If other systems are within d of the best, one of these near-best systems is selected with that probability.
//! The theorem does not cover this second case, but the tests measure it.
//!
//! alpha/(k - 1) is the Bonferroni correction, which also holds when systems share their random numbers. The more they
//! share, the smaller S2 is, and the sooner the procedure ends.

use crate::engine::math;
use crate::scaling::Welford;

/// Configuration of a selection.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SelectionConfig {
    /// 1 - alpha, the probability of correct selection; above 1/k and below 1.
    pub confidence: f64,
    /// The indifference zone d, above 0: the smallest difference worth detecting.
    pub indifference_zone: f64,
    /// n0, the number of replications in the first stage, which estimates the variances; at least 2.
    pub first: u64,
}

/// Reason for the end of a selection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// Only one system remained, because all others were eliminated.
    Alone,
    /// The remaining differences are within the indifference zone: the least mean was selected.
    WithinZone,
    /// Replications ran out; the selection has no guarantee.
    RanOut,
}

/// Result of a selection.
#[derive(Clone, Debug, PartialEq)]
pub struct Selection {
    /// The selected system.
    pub best: usize,
    /// Systems that remained at the end, including the selected one.
    pub standing: Vec<usize>,
    /// Replications of the remaining systems.
    pub replications: u64,
    /// Reason for the end.
    pub end: End,
}

impl SelectionConfig {
    /// The constant eta of k systems: the solution of (1 + 2 eta)^(-(n0 - 1)/2) / 2 = alpha / (k - 1).
    pub fn eta(&self, systems: usize) -> f64 {
        let error = (1.0 - self.confidence) / systems.saturating_sub(1).max(1) as f64;
        // An error probability of a half or more asks for no more than a random choice.
        let doubled_error = (2.0 * error).min(1.0);
        0.5 * (math::pow(doubled_error, -2.0 / self.degrees_of_freedom()) - 1.0)
    }

    /// The constant h^2 of k systems, 2 eta (n0 - 1).
    ///
    /// ```
    /// use brooks_laws::scaling::kim_nelson::SelectionConfig;
    /// let config = SelectionConfig { confidence: 0.95, indifference_zone: 1.0, first: 10 };
    /// // k = 2, n0 = 10: eta = (0.1^(-2/9) - 1)/2 = 0.334.
    /// assert!((config.h_squared(2) - 6.013).abs() < 1e-3);
    /// ```
    pub fn h_squared(&self, systems: usize) -> f64 {
        2.0 * self.eta(systems) * self.degrees_of_freedom()
    }

    fn degrees_of_freedom(&self) -> f64 {
        self.first.max(2) as f64 - 1.0
    }
}

/// Selects the system with the least mean. `draw` takes the remaining systems and the number of further replications,
/// and returns one row per replication with a value per system in that order. It may return fewer or more rows, and
/// returns no rows when it has run out. The result is `None` without systems, or with fewer than n0 replications.
///
/// Rows are processed one by one, so the selection does not depend on how many rows each call of `draw` returns.
///
/// ```
/// use brooks_laws::scaling::kim_nelson::{End, SelectionConfig, select};
/// // Three systems that share all their noise: their differences have no variance, and n0 replications are enough.
/// let mut noise = 0.0;
/// let draw = |left: &[usize], rows: u64| -> Vec<Vec<f64>> {
///     let row = |_| { noise = (noise + 0.37) % 1.0; left.iter().map(|&i| [2.0, 1.5, 3.0][i] + noise).collect() };
///     (0..rows).map(row).collect()
/// };
/// let selection = select(3, &SelectionConfig { confidence: 0.95, indifference_zone: 0.1, first: 10 }, draw).expect("enough");
/// assert_eq!((selection.best, selection.replications), (1, 10));
/// ```
pub fn select(
    systems: usize,
    config: &SelectionConfig,
    mut draw: impl FnMut(&[usize], u64) -> Vec<Vec<f64>>,
) -> Option<Selection> {
    let mut remaining: Vec<usize> = (0..systems).collect();
    if systems < 2 {
        let best = remaining.first().copied()?;
        return Some(Selection { best, standing: remaining, replications: 0, end: End::Alone });
    }

    // First stage: n0 replications of every system estimate the variances.
    let first_stage = config.first.max(2);
    let mut rows = Vec::new();
    while (rows.len() as u64) < first_stage {
        let new_rows = draw(&remaining, first_stage - rows.len() as u64);
        if new_rows.is_empty() {
            return None;
        }
        rows.extend(new_rows);
    }
    let surplus_rows = rows.split_off(first_stage as usize);
    let mut statistics = SystemStatistics::new(systems, config, &rows);

    // Second stage: eliminate systems after each further replication.
    let mut unused_rows = surplus_rows.into_iter();
    loop {
        if let Some(end) = statistics.eliminate(&mut remaining) {
            return Some(statistics.select_least_mean(remaining, end));
        }

        if unused_rows.as_slice().is_empty() {
            unused_rows = draw(&remaining, statistics.next_batch_size()).into_iter();
            statistics.columns.clone_from(&remaining);
        }
        let Some(row) = unused_rows.next() else { return Some(statistics.select_least_mean(remaining, End::RanOut)) };
        statistics.add_row(&row);
    }
}

/// What the replications so far show about the systems.
struct SystemStatistics {
    /// The number of systems, including the eliminated ones.
    systems: usize,
    indifference_zone: f64,
    /// For every pair (i, l), at `i * systems + l`: h2 S2(i,l) / d^2, the number of replications at which the margin
    /// of the pair reaches 0.
    horizons: Vec<f64>,
    /// The running mean of each system.
    means: Vec<Welford>,
    /// The system of each value in a row of the current batch.
    columns: Vec<usize>,
    /// The number of rows added so far.
    replications: u64,
}

impl SystemStatistics {
    /// Starts from the rows of the first stage, which have a value for every system.
    fn new(systems: usize, config: &SelectionConfig, rows: &[Vec<f64>]) -> SystemStatistics {
        let factor = config.h_squared(systems) / (config.indifference_zone * config.indifference_zone);
        let mut horizons = vec![0.0; systems * systems];
        for i in 0..systems {
            for l in 0..i {
                let differences: Welford = rows.iter().filter_map(|row| Some(row.get(i)? - row.get(l)?)).collect();
                let horizon = factor * differences.variance();
                horizons[i * systems + l] = horizon;
                horizons[l * systems + i] = horizon;
            }
        }

        let mut statistics = SystemStatistics {
            systems,
            indifference_zone: config.indifference_zone,
            horizons,
            means: vec![Welford::default(); systems],
            columns: (0..systems).collect(),
            replications: 0,
        };
        for row in rows {
            statistics.add_row(row);
        }
        statistics
    }

    /// Adds the values of one replication.
    fn add_row(&mut self, row: &[f64]) {
        for (&system, &value) in self.columns.iter().zip(row) {
            self.means[system].push(value);
        }
        self.replications += 1;
    }

    fn mean(&self, system: usize) -> f64 {
        self.means[system].mean()
    }

    /// Removes the clearly worse systems from `remaining`. Returns the reason if the procedure ends here.
    fn eliminate(&self, remaining: &mut Vec<usize>) -> Option<End> {
        let replications = self.replications as f64;
        let rivals = remaining.clone();
        let mut longest_horizon = 0.0_f64;
        remaining.clear();
        'systems: for &system in &rivals {
            for &rival in &rivals {
                let horizon = self.horizons[system * self.systems + rival];
                longest_horizon = longest_horizon.max(horizon);

                let margin = (self.indifference_zone / (2.0 * replications) * (horizon - replications)).max(0.0);
                let is_within_margin = self.mean(system) <= self.mean(rival) + margin;
                if rival != system && !is_within_margin {
                    continue 'systems;
                }
            }
            remaining.push(system);
        }

        if remaining.len() <= 1 {
            Some(End::Alone)
        } else if replications > longest_horizon {
            Some(End::WithinZone)
        } else {
            None
        }
    }

    /// Returns the number of rows to request next. A quarter of the replications so far keeps the batches large, and
    /// wastes few rows when the procedure ends.
    fn next_batch_size(&self) -> u64 {
        const MIN_BATCH_ROWS: u64 = 16;
        const MAX_BATCH_ROWS: u64 = 4096;
        (self.replications / 4).clamp(MIN_BATCH_ROWS, MAX_BATCH_ROWS)
    }

    /// Returns the result that selects the remaining system with the least mean.
    fn select_least_mean(&self, remaining: Vec<usize>, end: End) -> Selection {
        let best = remaining.iter().copied().min_by(|&a, &b| self.mean(a).total_cmp(&self.mean(b)));
        Selection { best: best.unwrap_or(0), standing: remaining, replications: self.replications, end }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::engine::{Keys, Purpose};

    /// The constants solve the equation that the paper defines them by, and grow with the number of systems.
    #[test]
    fn constants_solve_their_defining_equation() {
        for systems in [2, 3, 5, 10, 100, 500] {
            for first in [2, 5, 10, 20, 50] {
                for confidence in [0.9, 0.95, 0.99] {
                    let config = SelectionConfig { confidence, indifference_zone: 1.0, first };
                    let power = -(first as f64 - 1.0) / 2.0;
                    let left = 0.5 * math::pow(1.0 + 2.0 * config.eta(systems), power);
                    let right = (1.0 - confidence) / (systems as f64 - 1.0);
                    assert!((left / right - 1.0).abs() < 1e-9, "{systems} {first} {confidence}: {left} {right}");
                    assert!(config.h_squared(systems + 1) > config.h_squared(systems));
                }
            }
        }
        // ((2*0.05/(k - 1))**(-2/(n0 - 1)) - 1)*(n0 - 1), in Python.
        let golden = [(2, 10, 6.012_904_834_8), (5, 10, 11.429_410_772_8), (10, 10, 15.463_501_738_6)];
        for (systems, first, expected) in
            golden.into_iter().chain([(10, 20, 11.511_484_538_7), (2, 50, 4.828_515_957_4)])
        {
            let found = SelectionConfig { confidence: 0.95, indifference_zone: 1.0, first }.h_squared(systems);
            assert!((found - expected).abs() < 1e-9, "{systems} {first}: {found}");
        }
    }

    /// The procedure as the paper writes it, for the greatest mean, with whole N and no care for speed.
    fn reference_selection(values: &[Vec<f64>], config: &SelectionConfig) -> Option<(usize, u64)> {
        let k = values.first()?.len();
        let n0 = config.first as usize;
        let d = config.indifference_zone;
        let mean = |i: usize, r: usize| values[..r].iter().map(|row| row[i]).sum::<f64>() / r as f64;
        let s2 = |i: usize, l: usize| {
            let apart = mean(i, n0) - mean(l, n0);
            values[..n0].iter().map(|row| (row[i] - row[l] - apart).powi(2)).sum::<f64>() / (n0 as f64 - 1.0)
        };

        let h2 = config.h_squared(k);
        let longest = (0..k).flat_map(|i| (0..k).map(move |l| (i, l))).filter(|(i, l)| i != l);
        let longest = longest.map(|(i, l)| (h2 * s2(i, l) / (d * d)).floor() as usize).max()?;
        let mut left: Vec<usize> = (0..k).collect();
        let greatest =
            |left: &[usize], r: usize| left.iter().copied().max_by(|&a, &b| mean(a, r).total_cmp(&mean(b, r)));
        let mut r = n0;
        if n0 > longest {
            return Some((greatest(&left, r)?, r as u64));
        }

        loop {
            let before = left.clone();
            let w = |i: usize, l: usize| (d / (2.0 * r as f64) * (h2 * s2(i, l) / (d * d) - r as f64)).max(0.0);
            left.retain(|&i| before.iter().all(|&l| l == i || mean(i, r) >= mean(l, r) - w(i, l)));
            if left.len() == 1 {
                return Some((left[0], r as u64));
            }
            r += 1;
            if r > values.len() {
                return None;
            }
            if r == longest + 1 {
                return Some((greatest(&left, r)?, r as u64));
            }
        }
    }

    fn noise(seed: u64, systems: usize, rows: usize, shared: f64) -> Vec<Vec<f64>> {
        let mut stream = Keys::new(5, seed).stream(Purpose::Choice, 1);
        let row = |_| {
            let common = shared * stream.normal();
            (0..systems).map(|i| common + (1.0 + 0.3 * i as f64) * stream.normal() + 0.2 * i as f64).collect()
        };
        (0..rows).map(row).collect()
    }

    /// Returns a `draw` function that yields these rows, at most `most` per call.
    fn from_rows(values: &[Vec<f64>], most: u64) -> impl FnMut(&[usize], u64) -> Vec<Vec<f64>> + '_ {
        let mut rows = values.iter();
        move |left, wanted| {
            let some = rows.by_ref().take(wanted.min(most) as usize);
            some.map(|row| left.iter().map(|&system| row[system]).collect()).collect()
        }
    }

    proptest! {
        #[test]
        fn selection_matches_the_reference_procedure(
            seed in 0..500_u64, systems in 2..6_usize, shared in 0.0..5.0_f64, indifference_zone in 0.3..1.0_f64,
        ) {
            let values = noise(seed, systems, 3000, shared);
            let config = SelectionConfig { confidence: 0.95, indifference_zone, first: 10 };
            let selection = select(systems, &config, from_rows(&values, u64::MAX)).expect("enough");
            let negated: Vec<Vec<f64>> = values.iter().map(|row| row.iter().map(|x| -x).collect()).collect();
            let expected = reference_selection(&negated, &config).expect("it ends");
            prop_assert_eq!((selection.best, selection.replications), expected);
        }

        #[test]
        fn selection_does_not_depend_on_the_batch_size(seed in 0..500_u64, systems in 2..6_usize, piece in 1..50_u64) {
            let values = noise(seed, systems, 3000, 1.0);
            let config = SelectionConfig { confidence: 0.9, indifference_zone: 0.5, first: 12 };
            let whole = select(systems, &config, from_rows(&values, u64::MAX));
            prop_assert_eq!(select(systems, &config, from_rows(&values, piece)), whole);
        }
    }

    #[test]
    fn selection_copes_with_identical_candidates_and_missing_data() {
        let config = SelectionConfig { confidence: 0.95, indifference_zone: 0.1, first: 10 };
        assert_eq!(select(0, &config, |_, _| Vec::new()), None);
        assert_eq!(select(1, &config, |_, _| Vec::new()).expect("one").best, 0);
        assert_eq!(select(2, &config, |_, _| Vec::new()), None);

        // Identical systems cannot be distinguished, so the first is selected.
        let same = select(3, &config, |left, rows| vec![vec![4.0; left.len()]; rows as usize]).expect("rows");
        assert_eq!((same.best, same.standing.len(), same.replications, same.end), (0, 3, 10, End::WithinZone));

        // The replications run out before the end.
        let values = noise(1, 3, 40, 0.0);
        let config = SelectionConfig { indifference_zone: 0.01, ..config };
        let early = select(3, &config, from_rows(&values, 7)).expect("ten are there");
        assert_eq!((early.replications, early.end), (40, End::RanOut));
        let nothing = select(2, &config, |left, rows| vec![vec![f64::NAN; left.len()]; rows as usize]);
        assert!(nothing.is_some());
    }
}
