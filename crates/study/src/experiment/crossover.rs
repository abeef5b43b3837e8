//! Finds crossovers: the places along an axis, such as the team size, where one architecture overtakes another.
//!
//! Both architectures run on common random numbers at every probed value. Replications are added until the sign of the
//! paired difference is known or their limit is reached ([`stochastic_root`](crate::scaling::stochastic_root)). A scan
//! comes first; each interval with a change of sign is then bisected.

use crate::architecture::ArchitectureLabel;
use crate::experiment::replication::runner;
use crate::experiment::sweep::design::widened;
use crate::experiment::variant::Variant;
use crate::problem::Problems;
use crate::record::Metric;
use crate::scaling::stochastic_root::{Change, Looks, SearchRange, Sign, changes};
use crate::scaling::variance_reduction::Variances;
use crate::scaling::{Interval, Welford};
use crate::scenario::{Axis, Node, NodeKind, ScenarioFile};
use crate::simulation::Scenario;
use std::ops::Range;

pub use crate::experiment::advice::COMPLETING;

/// The number of replications at the first look. A look is a test of the sign, after which more replications may
/// follow.
pub const FIRST: u64 = 50;
/// The number of runs whose full figures are held in memory at once.
const MAX_RUNS_IN_MEMORY: u64 = 1 << 17;
/// Tolerance of the search on an axis of numbers, as a fraction of its range.
const TOLERANCE: f64 = 0.005;

/// What a crossover search compares, and along which axis.
#[derive(Clone)]
pub struct CrossoverQuestion {
    /// The two architectures, or other variants.
    pub between: [Variant; 2],
    /// Path of the axis.
    pub path: String,
    /// Lower end of the axis.
    pub low: f64,
    /// Upper end of the axis.
    pub high: f64,
    /// Figure to compare.
    pub of: &'static Metric,
    /// The number of values that the initial scan probes.
    pub scan: u32,
    /// Greatest number of replications at a value.
    pub most: u64,
}

impl CrossoverQuestion {
    /// Names of the architectures, with parameters only if the names alone are equal.
    pub fn names(&self) -> [String; 2] {
        let labels = self.between.each_ref().map(|variant| variant.label.clone());
        let [first, second] = labels.each_ref().map(|label| ArchitectureLabel::parse(label).name.to_owned());
        if first == second { labels } else { [first, second] }
    }

    /// Schedule of the looks at a value.
    pub fn looks(&self) -> Looks {
        Looks { first: FIRST.min(self.most), most: self.most }
    }
}

/// The outcome of comparing the two architectures at one value of the axis.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AxisStanding {
    /// The architecture with this index has the lower value.
    Less(usize),
    /// The compared figure is equal in every pair of runs.
    Same,
    /// The difference is not significant.
    Unknown,
    /// The architecture of this index completes too few of its runs for a comparison.
    Incomplete(usize),
}

/// Results at one value of the axis.
#[derive(Clone, Debug)]
pub struct Probe {
    /// Value of the axis.
    pub at: f64,
    /// Replications of each architecture.
    pub runs: u64,
    /// Completed runs of each.
    pub completed: [u64; 2],
    /// Means of the figure over the runs that completed in both.
    pub means: [f64; 2],
    /// Paired difference, first minus second; `None` if no run completed in both.
    pub difference: Option<Interval>,
    /// The outcome of the comparison.
    pub standing: AxisStanding,
}

/// Results of a crossover search.
#[derive(Clone)]
pub struct Crossovers {
    /// The question.
    pub question: CrossoverQuestion,
    /// Name of the axis.
    pub label: String,
    /// Whether the axis takes whole numbers only.
    pub is_whole: bool,
    /// Probed values, ascending.
    pub probes: Vec<Probe>,
    /// Intervals in which the sign changes, ascending.
    pub changes: Vec<Change>,
    /// Variance reduction by common random numbers, over all values.
    pub noise: Variances,
}

impl Crossovers {
    /// Returns the results at a value.
    pub fn probe(&self, at: f64) -> Option<&Probe> {
        self.probes.iter().find(|probe| probe.at.total_cmp(&at).is_eq())
    }

    /// Total number of runs.
    pub fn runs(&self) -> u64 {
        self.probes.iter().map(|probe| 2 * probe.runs).sum()
    }
}

/// Finds the crossovers. `done` reports the progress of the runs. Returns `None` if `stop` returns true. The result is
/// the same for any number of threads.
///
/// # Errors
///
/// Reports all errors of the scenario at any value.
pub fn crossover(
    file: &ScenarioFile,
    question: CrossoverQuestion,
    done: &(dyn Fn(u64) + Sync),
    stop: &(dyn Fn() -> bool + Sync),
) -> Result<Option<Crossovers>, Problems> {
    let is_whole = takes_whole_numbers(file, &question);
    let low = question.low;
    let high = question.high;
    let range = SearchRange { low, high, is_whole, tolerance: TOLERANCE * (high - low) };

    let mut search =
        Search { file, question: &question, is_whole, done, stop, probes: Vec::new(), noise: Variances::default() };
    search.evaluate(&range.scan(question.scan))?;
    let mut scanned: Vec<(f64, Sign)> = search.probes.iter().map(|probe| (probe.at, sign(probe.standing))).collect();
    scanned.sort_by(|(a, _), (b, _)| a.total_cmp(b));

    let sign_changes = changes(&range, &scanned, |at| search.probe_sign(at))?;
    if stop() {
        return Ok(None);
    }

    let mut probes = search.probes;
    let noise = search.noise;
    probes.sort_by(|a, b| a.at.total_cmp(&b.at));
    let label = if question.path == "team.agents" { "agents".to_owned() } else { question.path.clone() };
    Ok(Some(Crossovers { question, label, is_whole, probes, changes: sign_changes, noise }))
}

/// Returns true if the axis takes whole numbers only, as a team size does.
///
/// The ends of the axis are written as integers where possible. `widened` then converts them to real numbers if the key
/// accepts fractions. So the axis is whole if both ends are still integers.
fn takes_whole_numbers(file: &ScenarioFile, question: &CrossoverQuestion) -> bool {
    let assume_whole = true;
    let ends = [question.low, question.high].map(|end| number(end, assume_whole));
    let axis = Axis { path: question.path.clone(), label: question.path.clone(), values: ends.to_vec() };
    let widened_axes = widened(file, std::slice::from_ref(&axis));
    widened_axes.iter().flat_map(|axis| &axis.values).all(|value| matches!(value.kind, NodeKind::Int(_)))
}

/// Sign of the difference, first minus second.
fn sign(standing: AxisStanding) -> Sign {
    match standing {
        AxisStanding::Less(0) => Sign::Negative,
        AxisStanding::Less(_) => Sign::Positive,
        AxisStanding::Same | AxisStanding::Unknown | AxisStanding::Incomplete(_) => Sign::Unknown,
    }
}

/// Returns a value of the axis as a node of a scenario: an integer if the axis and the value are whole, or else a
/// float.
pub(super) fn number(value: f64, is_whole: bool) -> Node {
    Node::new(if is_whole && value.fract() == 0.0 { NodeKind::Int(value as i128) } else { NodeKind::Float(value) })
}

struct Search<'a> {
    file: &'a ScenarioFile,
    question: &'a CrossoverQuestion,
    is_whole: bool,
    done: &'a (dyn Fn(u64) + Sync),
    stop: &'a (dyn Fn() -> bool + Sync),
    probes: Vec<Probe>,
    noise: Variances,
}

/// A value under evaluation.
struct OpenProbe {
    at: f64,
    scenarios: [Scenario; 2],
    /// For each architecture, the figure of each replication; `None` where the run did not complete.
    values: [Vec<Option<f64>>; 2],
    /// `None` while further replications may still decide the comparison.
    standing: Option<AxisStanding>,
}

impl Search<'_> {
    /// Probes one more value of the axis, and returns the sign of the difference there.
    fn probe_sign(&mut self, at: f64) -> Result<Sign, Problems> {
        self.evaluate(&[at])?;
        Ok(self.probes.last().map_or(Sign::Unknown, |probe| sign(probe.standing)))
    }

    /// Evaluates these values together and appends the results in their order.
    fn evaluate(&mut self, positions: &[f64]) -> Result<(), Problems> {
        let mut probes = self.open_probes(positions)?;
        let looks = self.question.looks();
        let mut runs_so_far = 0;
        while let Some(runs_at_next_look) = looks.next(runs_so_far) {
            if (self.stop)() {
                break;
            }
            self.run_undecided(&mut probes, runs_so_far..runs_at_next_look);
            runs_so_far = runs_at_next_look;
            if probes.iter().all(|probe| probe.standing.is_some()) {
                break;
            }
        }

        for probe in probes {
            self.noise = self.noise + Variances::from_pairs(pairs(&probe.values));
            self.probes.push(finish_probe(&probe));
        }
        Ok(())
    }

    /// Builds both scenarios at each position, and reports the problems of all positions together.
    fn open_probes(&self, positions: &[f64]) -> Result<Vec<OpenProbe>, Problems> {
        let mut probes = Vec::new();
        let mut problems = Problems::default();
        for &at in positions {
            let value = number(at, self.is_whole);
            let scenario_of = |variant: &Variant| self.file.at(&variant.at(&[(self.question.path.as_str(), &value)]));
            match self.question.between.each_ref().map(scenario_of) {
                [Ok(first), Ok(second)] => {
                    probes.push(OpenProbe {
                        at,
                        scenarios: [first, second],
                        values: Default::default(),
                        standing: None,
                    });
                }
                [Err(errors), _] | [_, Err(errors)] => problems.append(errors),
            }
        }
        problems.or(probes)
    }

    /// Adds `replications` to each undecided probe, and judges the probe again.
    fn run_undecided(&self, probes: &mut [OpenProbe], replications: Range<u64>) {
        let mut undecided: Vec<&mut OpenProbe> = probes.iter_mut().filter(|probe| probe.standing.is_none()).collect();
        // Run as many probes at a time as fit into memory with all the figures of their runs.
        let runs_per_probe = 2 * (replications.end - replications.start);
        let batch_size = (MAX_RUNS_IN_MEMORY / runs_per_probe).max(1) as usize;

        for batch in undecided.chunks_mut(batch_size) {
            let scenarios: Vec<&Scenario> = batch.iter().flat_map(|probe| &probe.scenarios).collect();
            let mut samples = runner::more(&scenarios, replications.clone(), self.done).into_iter();
            for probe in batch {
                for (values, sample) in probe.values.iter_mut().zip(samples.by_ref()) {
                    values.extend(sample.by_replication(self.question.of.name));
                }
                probe.standing = judge(&probe.values, self.question.looks());
            }
        }
    }
}

/// Pairs of the figure, over replications that completed in both.
fn pairs(values: &[Vec<Option<f64>>; 2]) -> impl Iterator<Item = (f64, f64)> {
    values[0].iter().zip(&values[1]).filter_map(|(first, second)| (*first).zip(*second))
}

/// Paired differences, first minus second.
fn differences(values: &[Vec<Option<f64>>; 2]) -> Welford {
    pairs(values).map(|(first, second)| first - second).collect()
}

/// Returns the standing, or `None` while further replications may still decide it.
fn judge(values: &[Vec<Option<f64>>; 2], looks: Looks) -> Option<AxisStanding> {
    if let Some(index) = values.iter().position(|runs| completes_too_rarely(runs)) {
        return Some(AxisStanding::Incomplete(index));
    }

    match looks.sign(&differences(values)) {
        Sign::Negative => Some(AxisStanding::Less(0)),
        Sign::Positive => Some(AxisStanding::Less(1)),
        Sign::Unknown => (values[0] == values[1]).then_some(AxisStanding::Same),
    }
}

fn completes_too_rarely(runs: &[Option<f64>]) -> bool {
    let completed = runs.iter().flatten().count();
    (completed as f64) < COMPLETING * runs.len() as f64
}

fn finish_probe(open: &OpenProbe) -> Probe {
    let paired_differences = differences(&open.values);
    let first_mean = pairs(&open.values).map(|(first, _)| first).collect::<Welford>().mean();
    let second_mean = pairs(&open.values).map(|(_, second)| second).collect::<Welford>().mean();
    let difference = paired_differences.interval();

    let [first, second] = &open.values;
    Probe {
        at: open.at,
        runs: first.len() as u64,
        completed: [first, second].map(|values| values.iter().flatten().count() as u64),
        means: [first_mean, second_mean],
        difference,
        standing: open.standing.unwrap_or(AxisStanding::Unknown),
    }
}

#[cfg(test)]
mod tests;
