//! The figures of "Language Model Teams as Distributed Systems" (arXiv 2603.12229), recomputed from recorded runs with
//! the paper's definitions: `brooks analyze --as paper`.
//!
//! - Straggler gaps use latencies above 0 and below 180 s, in rounds with at least two such replies.
//! - A run's speedup is the mean duration of the successful single-agent runs with the same architecture, model, suite
//!   and p, divided by the duration of that run.
//! - A cell's speedup is mean(n = 1) / mean(n) over successful runs, averaged over the suites.
//!
//! As in the paper, n is the team size and p is the parallel fraction of the work. A suite is a set of tasks.
//! The label `p` names the parallel fraction, and the label `p_true` holds its exact value.

use std::collections::BTreeMap;

use crate::corpus::RecordedRun;
use crate::scaling::{
    Alternative, Correlation, KruskalWallis, MannWhitney, Wilcoxon, kruskal_wallis, mann_whitney, median, spearman,
    wilcoxon,
};

/// Name of the pre-assigned architecture, one of the two that the paper compares.
pub const PREASSIGNED: &str = "preassigned";
/// Name of the self-claiming architecture.
pub const SELF_CLAIM: &str = "self_claim";

/// Comparison of the two architectures.
#[derive(Clone, Copy, Debug)]
pub struct Contrast {
    /// Test, with pre-assigned runs first.
    pub test: MannWhitney,
    /// Number of values of pre-assigned runs.
    pub n_preassigned: usize,
    /// Number of values of self-claiming runs.
    pub n_self_claim: usize,
    /// Median of pre-assigned runs.
    pub median_preassigned: f64,
    /// Median of self-claiming runs.
    pub median_self_claim: f64,
}

/// Speedup and tokens by model, architecture, p and team size.
#[derive(Clone, Debug, PartialEq)]
pub struct PaperCell {
    /// Architecture, by the names of this project.
    pub architecture: String,
    /// Model.
    pub model: String,
    /// Label of the parallel fraction.
    pub p: String,
    /// Team size.
    pub n: u32,
    /// Mean over suites of mean(n = 1) / mean(n).
    pub speedup: f64,
    /// Mean over suites of mean tokens(n) / mean tokens(n = 1).
    pub token_multiplier: f64,
    /// Number of suites.
    pub suites: usize,
}

/// Compares two sources of conflict counts: the columns that the paper's authors published (the `recorded_` fields),
/// and the counts that this project derives from the events of the same runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Conflicts {
    /// Runs.
    pub runs: usize,
    /// Sum of the published column `concurrent_writes`.
    pub recorded_concurrent_writes: u64,
    /// Pairs of a round and a file that two agents or more wrote.
    pub concurrent_writes: u64,
    /// Pairs of a round and a file that was written twice or more by any agents.
    pub repeated_writes: u64,
    /// Sum of the published column `claims_blocked`.
    pub recorded_claims_blocked: u64,
    /// Events of blocked claims.
    pub claims_blocked: u64,
    /// Runs whose published columns both equal the counts of events.
    pub equal_runs: usize,
    /// Runs in which both published columns are zero, although the events show conflicts.
    pub zeroed_runs: usize,
}

/// Figures of the paper.
#[derive(Clone, Debug)]
pub struct PaperFigures {
    /// Runs.
    pub runs: usize,
    /// Runs with recorded success.
    pub successful_runs: usize,
    /// Recorded events; `None` if the traces do not contain the count.
    pub events: Option<u64>,
    /// Rounds.
    pub rounds: u64,
    /// Model calls: the paper's messages.
    pub llm_calls: u64,
    /// Compares the numbers of failed tests in successful runs. A test has failed if its return code is 1, 2 or 3.
    pub failed_tests: Option<Contrast>,
    /// Compares the numbers of calls in successful runs.
    pub calls: Option<Contrast>,
    /// Compares the numbers of rounds with replies but no completion in successful runs.
    pub idle_rounds: Option<Contrast>,
    /// Correlation of calls with the team size in successful self-claiming runs.
    pub calls_with_n: Option<Correlation>,
    /// Compares the straggler gaps of the rounds of successful runs.
    pub straggler_gap: Option<Contrast>,
    /// Median gap of pre-assigned rounds by p.
    pub straggler_gap_by_p: Vec<(String, f64)>,
    /// Compares the speedups of the runs with two or more agents.
    pub run_speedup: Option<Contrast>,
    /// Tests whether the run speedup of pre-assigned teams differs between the values of p.
    pub speedup_over_p: Option<KruskalWallis>,
    /// Tests whether the run speedup of pre-assigned teams is below the bound of Amdahl's law at the run's p and n.
    pub below_amdahl: Option<Wilcoxon>,
    /// Median of the token multiplier minus the speedup, over self-claiming teams of two or more. It shows by how much
    /// the tokens grow more than the speed.
    pub excess_median: Option<f64>,
    /// Correlation of the token multiplier with the team size in self-claiming teams of two or more.
    pub tokens_with_n: Option<Correlation>,
    /// Correlation of the speedup with the team size in self-claiming teams of two or more.
    pub speedup_with_n: Option<Correlation>,
    /// Cells by architecture, model, p and n.
    pub cells: Vec<PaperCell>,
    /// Conflicts by architecture.
    pub conflicts: Vec<(String, Conflicts)>,
}

/// A run compared with the single-agent runs under the same condition.
struct RelativeRun<'r> {
    run: &'r RecordedRun,
    speedup: f64,
    token_multiplier: f64,
}

/// Computes the figures of runs with the labels `architecture`, `model`, `suite`, `p` and `p_true`.
pub fn figures(runs: &[RecordedRun]) -> PaperFigures {
    let successful: Vec<&RecordedRun> = runs.iter().filter(|run| run.success == Some(true)).collect();
    let contrast_on = |read: fn(&RecordedRun) -> f64| contrast(&successful, |run| vec![read(run)]);
    let relative = relative_to_solo(&successful);

    let self_claim_teams: Vec<&RelativeRun<'_>> =
        relative.iter().filter(|team| team.run.label("architecture") == SELF_CLAIM).collect();
    let sizes: Vec<f64> = self_claim_teams.iter().map(|team| f64::from(team.run.agents)).collect();
    let multipliers: Vec<f64> = self_claim_teams.iter().map(|team| team.token_multiplier).collect();
    let self_claim_speedups: Vec<f64> = self_claim_teams.iter().map(|team| team.speedup).collect();
    let excess: Vec<f64> = self_claim_teams.iter().map(|team| team.token_multiplier - team.speedup).collect();

    PaperFigures {
        runs: runs.len(),
        successful_runs: successful.len(),
        events: total_events(runs),
        rounds: runs.iter().map(|run| u64::from(run.metrics.rounds)).sum(),
        llm_calls: runs.iter().map(|run| u64::from(run.metrics.llm_calls)).sum(),
        failed_tests: contrast_on(|run| f64::from(run.metrics.failed_tests)),
        calls: contrast_on(|run| f64::from(run.metrics.llm_calls)),
        idle_rounds: contrast_on(|run| f64::from(run.metrics.idle_rounds)),
        calls_with_n: correlate_calls_with_size(&successful),
        straggler_gap: contrast(&successful, |run| run.gaps_s.clone()),
        straggler_gap_by_p: gaps_by_p(&successful),
        run_speedup: contrast_samples(&speedups(&relative, PREASSIGNED), &self_claim_speedups),
        speedup_over_p: test_speedup_over_p(&relative),
        below_amdahl: below_amdahl(&relative),
        excess_median: median(&excess),
        tokens_with_n: spearman(&multipliers, &sizes),
        speedup_with_n: spearman(&self_claim_speedups, &sizes),
        cells: cells(&successful),
        conflicts: conflicts(runs),
    }
}

/// Returns the number of recorded events in all runs, or `None` if any run lacks the count.
fn total_events(runs: &[RecordedRun]) -> Option<u64> {
    let counts: Vec<f64> = runs.iter().map(|run| run.total("x.recorded_events")).collect::<Option<_>>()?;
    Some(counts.iter().sum::<f64>() as u64)
}

/// Correlates the number of calls with the team size in the self-claiming runs.
fn correlate_calls_with_size(runs: &[&RecordedRun]) -> Option<Correlation> {
    let calls: Vec<f64> = of_architecture(runs, SELF_CLAIM).map(|run| f64::from(run.metrics.llm_calls)).collect();
    let sizes: Vec<f64> = of_architecture(runs, SELF_CLAIM).map(|run| f64::from(run.agents)).collect();
    spearman(&calls, &sizes)
}

fn speedups(relative: &[RelativeRun<'_>], architecture: &str) -> Vec<f64> {
    relative.iter().filter(|team| team.run.label("architecture") == architecture).map(|team| team.speedup).collect()
}

fn of_architecture<'r>(runs: &[&'r RecordedRun], architecture: &str) -> impl Iterator<Item = &'r RecordedRun> {
    runs.iter().copied().filter(move |run| run.label("architecture") == architecture)
}

/// Compares the two architectures on the values that `values` reads from each run.
fn contrast(runs: &[&RecordedRun], values: impl Fn(&RecordedRun) -> Vec<f64>) -> Option<Contrast> {
    let [preassigned, self_claim] = [PREASSIGNED, SELF_CLAIM]
        .map(|architecture| of_architecture(runs, architecture).flat_map(&values).collect::<Vec<f64>>());
    contrast_samples(&preassigned, &self_claim)
}

fn contrast_samples(preassigned: &[f64], self_claim: &[f64]) -> Option<Contrast> {
    Some(Contrast {
        test: mann_whitney(preassigned, self_claim)?,
        n_preassigned: preassigned.len(),
        n_self_claim: self_claim.len(),
        median_preassigned: median(preassigned)?,
        median_self_claim: median(self_claim)?,
    })
}

fn gaps_by_p(runs: &[&RecordedRun]) -> Vec<(String, f64)> {
    let mut by_p: BTreeMap<&str, Vec<f64>> = BTreeMap::new();
    for run in of_architecture(runs, PREASSIGNED) {
        by_p.entry(run.label("p")).or_default().extend(&run.gaps_s);
    }
    by_p.into_iter().filter_map(|(p, gaps)| Some((p.to_owned(), median(&gaps)?))).collect()
}

/// Returns the condition of a run: the values of its labels architecture, model, suite and p.
fn condition(run: &RecordedRun) -> [&str; 4] {
    ["architecture", "model", "suite", "p"].map(|label| run.label(label))
}

/// Totals over the runs of one condition and size.
#[derive(Default)]
struct Sums {
    count: f64,
    seconds: f64,
    tokens: f64,
}

impl Sums {
    fn add(&mut self, run: &RecordedRun) {
        self.count += 1.0;
        self.seconds += run.wall_clock_s;
        self.tokens += run.tokens();
    }

    fn mean_seconds(&self) -> f64 {
        self.seconds / self.count
    }

    fn mean_tokens(&self) -> f64 {
        self.tokens / self.count
    }
}

/// Compares every team of two or more agents with the single-agent runs under the same condition.
fn relative_to_solo<'r>(successful: &[&'r RecordedRun]) -> Vec<RelativeRun<'r>> {
    let mut solo_runs: BTreeMap<[&str; 4], Sums> = BTreeMap::new();
    for run in successful.iter().filter(|run| run.agents == 1) {
        solo_runs.entry(condition(run)).or_default().add(run);
    }

    let mut relative = Vec::new();
    for run in successful.iter().copied().filter(|run| run.agents > 1) {
        let Some(solo) = solo_runs.get(&condition(run)) else { continue };
        relative.push(RelativeRun {
            run,
            speedup: solo.mean_seconds() / run.wall_clock_s,
            token_multiplier: run.tokens() / solo.mean_tokens(),
        });
    }
    relative
}

/// Tests whether the run speedups of pre-assigned teams differ between the values of p.
fn test_speedup_over_p(relative: &[RelativeRun<'_>]) -> Option<KruskalWallis> {
    let mut by_p: BTreeMap<&str, Vec<f64>> = BTreeMap::new();
    for team in relative.iter().filter(|team| team.run.label("architecture") == PREASSIGNED) {
        by_p.entry(team.run.label("p")).or_default().push(team.speedup);
    }
    let groups: Vec<&[f64]> = by_p.values().map(Vec::as_slice).collect();
    kruskal_wallis(&groups)
}

/// Tests if run speedups of pre-assigned teams are below the bound of Amdahl's law at their `p_true` and n.
fn below_amdahl(relative: &[RelativeRun<'_>]) -> Option<Wilcoxon> {
    let mut differences = Vec::new();
    for team in relative.iter().filter(|team| team.run.label("architecture") == PREASSIGNED) {
        let Ok(p) = team.run.label("p_true").parse::<f64>() else { continue };
        differences.push(team.speedup - crate::scaling::amdahl::speedup(p, f64::from(team.run.agents)));
    }
    wilcoxon(&differences, Alternative::Less)
}

/// The labels that identify a cell. Cells are sorted in the order of these fields.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct CellKey<'r> {
    architecture: &'r str,
    model: &'r str,
    p: &'r str,
    n: u32,
}

/// The mean figures of a team on one suite, relative to one agent on that suite.
struct SuiteRatios {
    speedup: f64,
    token_multiplier: f64,
}

/// Computes a cell for each architecture, model, p and n. Suites without single-agent runs are left out.
fn cells(successful: &[&RecordedRun]) -> Vec<PaperCell> {
    let mut sums: BTreeMap<([&str; 4], u32), Sums> = BTreeMap::new();
    for run in successful {
        sums.entry((condition(run), run.agents)).or_default().add(run);
    }

    let mut suites_by_cell: BTreeMap<CellKey<'_>, Vec<SuiteRatios>> = BTreeMap::new();
    for ((condition, n), team) in &sums {
        let Some(solo) = sums.get(&(*condition, 1)) else { continue };
        let [architecture, model, _suite, p] = *condition;
        suites_by_cell.entry(CellKey { architecture, model, p, n: *n }).or_default().push(SuiteRatios {
            speedup: solo.mean_seconds() / team.mean_seconds(),
            token_multiplier: team.mean_tokens() / solo.mean_tokens(),
        });
    }

    suites_by_cell.into_iter().map(|(key, suites)| mean_over_suites(&key, &suites)).collect()
}

fn mean_over_suites(key: &CellKey<'_>, suites: &[SuiteRatios]) -> PaperCell {
    let count = suites.len() as f64;
    PaperCell {
        architecture: key.architecture.to_owned(),
        model: key.model.to_owned(),
        p: key.p.to_owned(),
        n: key.n,
        speedup: suites.iter().map(|suite| suite.speedup).sum::<f64>() / count,
        token_multiplier: suites.iter().map(|suite| suite.token_multiplier).sum::<f64>() / count,
        suites: suites.len(),
    }
}

/// For each architecture, compares the conflict counts that were published with those counted from the events.
fn conflicts(runs: &[RecordedRun]) -> Vec<(String, Conflicts)> {
    let mut by_architecture: BTreeMap<&str, Conflicts> = BTreeMap::new();
    for run in runs {
        let total = |name: &str| run.total(name).unwrap_or(0.0) as u64;
        let published_writes = total("x.recorded_concurrent_writes");
        let published_blocked = total("x.recorded_claims_blocked");
        let counted_writes = u64::from(run.metrics.concurrent_writes);
        let repeated = total("repeated_writes");
        let counted_blocked = u64::from(run.metrics.temporal_violations);

        let sums = by_architecture.entry(run.label("architecture")).or_default();
        sums.runs += 1;
        sums.recorded_concurrent_writes += published_writes;
        sums.concurrent_writes += counted_writes;
        sums.repeated_writes += repeated;
        sums.recorded_claims_blocked += published_blocked;
        sums.claims_blocked += counted_blocked;

        if published_writes == counted_writes && published_blocked == counted_blocked {
            sums.equal_runs += 1;
        } else if published_writes == 0 && published_blocked == 0 {
            sums.zeroed_runs += 1;
        }
    }
    by_architecture.into_iter().map(|(name, sums)| (name.to_owned(), sums)).collect()
}
