//! Explains runs that do not finish: whether a team can have such runs at all, and which limit or fault ends them.

use crate::engine::Samplers;
use crate::experiment::causes::diagnosis::Diagnosis;
use crate::experiment::causes::subject::Subject;
use crate::experiment::causes::switches::Cause;
use crate::experiment::causes::trial::{Trial, TrialRun};
use crate::scaling::Proportion;
use crate::scaling::stats::mean;
use crate::spec::Limits;
use crate::team::{Agent, Consistency, LockHeld, LockOrder, Locking};

/// The keys of the limits, in the order of [`TrialRun::usage`].
const LIMIT_KEYS: [&str; 5] = ["limits.time", "limits.cost", "limits.tokens", "limits.calls", "limits.rounds"];
/// The number of runs used to see how close a team is to its limits, and whether its runs differ.
const PROBE_RUNS: u64 = 3;
/// The most runs that are searched for failed ones.
const MAX_SEARCHED_RUNS: u64 = 40;
/// The search stops once it has found this many failed runs.
const ENOUGH_FAILURES: usize = 8;
/// A limit is near if it is below this multiple of what a typical run needs, since an unlucky run may reach it.
const NEAR_LIMIT: f64 = 3.0;
/// Failures count as rare if the 95 % interval of the share of finished runs lies above this share. That takes 73 runs
/// without a failure. The advice asks for 99 %, but showing that would take 381 runs, which a sweep of 100 runs could
/// never settle.
const MIN_PROVEN_COMPLETION: f64 = 0.95;
/// Causes that can end a run, however generous its limits are.
const FATAL_CAUSES: [&str; 5] = ["forgotten_claims", "provider_errors", "message_loss", "liars", "false_suspicions"];

/// What ends the failed runs of one team.
#[derive(Clone, Debug)]
pub struct RunFailure {
    /// The limit of the scenario that stops most of the failed runs.
    pub limit: Option<StoppingLimit>,
    /// The mean share of the work that the failed runs get done; `None` for a workflow.
    pub progress: Option<f64>,
    /// What a failed run spends on average; `None` without prices.
    pub spent: Option<f64>,
    /// The search for a cause, if no limit is to blame.
    pub diagnosis: Option<Diagnosis>,
}

/// A limit at which runs stop.
#[derive(Clone, Copy, Debug)]
pub struct StoppingLimit {
    pub key: &'static str,
    pub value: f64,
    /// What the stopped runs need on average, if they finish without limits.
    pub needed: Option<f64>,
}

impl Subject<'_> {
    /// Returns true if something in the scenario can end a run, and `completed` finished runs out of `runs` are too few
    /// to show that this is rare.
    pub(crate) fn may_fail_unseen(self, completed: usize, runs: usize) -> bool {
        let share = Proportion::new(completed as u64, runs as u64);
        if share.low >= MIN_PROVEN_COMPLETION {
            return false;
        }

        if completed < runs {
            return true;
        }
        self.with(&[]).is_some_and(|team| has_fatal_faults(&team) || is_near_a_limit(&team))
    }

    /// Returns true if a few runs of the team are all the same. It is false for a job that is too large to try.
    pub(crate) fn is_deterministic(self) -> bool {
        let Some(team) = self.with(&[]) else { return false };
        let fewest_events = (team.scenario.graph.len() + team.scenario.team.len()) as u64;
        if self.spare_runs(fewest_events) < PROBE_RUNS || has_random_faults(&team) {
            return false;
        }

        are_alike(&team.run(0..PROBE_RUNS, &Samplers::default()))
    }

    /// Repeats the first runs of the team to see what ends those that fail. `runs` is the number that the sweep made.
    pub(crate) fn explain_failures(self, runs: u64) -> Option<RunFailure> {
        let team = self.with(&[]).filter(|team| self.can_afford(team, 2))?;
        let samplers = Samplers::default();
        let failed = self.failed_runs(&team, runs, &samplers);
        if failed.is_empty() {
            return None;
        }

        let mut failure = RunFailure {
            limit: None,
            progress: (!team.is_workflow()).then(|| mean(failed.iter().map(|(_, run)| run.quality)).unwrap_or(0.0)),
            spent: team.has_prices().then(|| mean(failed.iter().map(|(_, run)| run.cost)).unwrap_or(0.0)),
            diagnosis: None,
        };
        let Some(limit) = limit_to_blame(&team, &failed) else {
            failure.diagnosis = self.diagnose();
            return Some(failure);
        };

        let finished = rerun_without_limits(&team, &failed, &samplers);
        let mut needed = None;
        if finished.len() == failed.len() {
            needed = Some(mean(finished.iter().map(|run| run.usage[limit])).unwrap_or(0.0));
            // The quality of a stopped run is the share of all tasks that are done and right.
            let quality = mean(finished.iter().map(|run| run.quality)).unwrap_or(0.0);
            failure.progress = failure.progress.map(|done| done / quality).filter(|share| *share < 1.0);
        } else {
            // Some runs fail without limits too, so the limit is not the real cause.
            failure.diagnosis = self.diagnose();
        }
        let value = stated_limits(&team)[limit];
        failure.limit = Some(StoppingLimit { key: LIMIT_KEYS[limit], value, needed });
        Some(failure)
    }

    /// Returns the first runs that fail, with their replications.
    fn failed_runs(self, team: &Trial, runs: u64, samplers: &Samplers) -> Vec<(u64, TrialRun)> {
        let mut failed = Vec::new();
        for replication in 0..runs.min(MAX_SEARCHED_RUNS) {
            let run = team.run(replication..replication + 1, samplers)[0];
            if !run.is_complete {
                failed.push((replication, run));
            }
            let is_costly = replication >= self.spare_runs(run.effort()) / 2;
            if failed.len() >= ENOUGH_FAILURES || (is_costly && !failed.is_empty()) {
                break;
            }
        }
        failed
    }
}

/// Returns the index of the limit that stops more than half of the `failed` runs.
fn limit_to_blame(team: &Trial, failed: &[(u64, TrialRun)]) -> Option<usize> {
    (0..LIMIT_KEYS.len()).find(|&limit| {
        let stopped_runs = failed.iter().filter(|(_, run)| reached_limit(team, run) == Some(limit)).count();
        2 * stopped_runs > failed.len()
    })
}

/// Repeats the failed runs without the scenario's limits, and returns them up to the first that still fails.
fn rerun_without_limits(team: &Trial, failed: &[(u64, TrialRun)], samplers: &Samplers) -> Vec<TrialRun> {
    let mut unlimited = team.clone();
    unlimited.scenario.limits = Limits::generous(team.scenario.graph.len());

    let mut finished = Vec::new();
    for &(replication, _) in failed {
        let run = unlimited.run(replication..replication + 1, samplers)[0];
        if !run.is_complete {
            break;
        }
        finished.push(run);
    }
    finished
}

/// Returns the limits in the order of [`LIMIT_KEYS`]. One that the scenario does not set is infinite.
fn stated_limits(team: &Trial) -> [f64; 5] {
    let stated = limit_values(team.scenario.limits);
    let generous = limit_values(Limits::generous(team.scenario.graph.len()));
    std::array::from_fn(|limit| if stated[limit] < generous[limit] { stated[limit] } else { f64::INFINITY })
}

fn limit_values(limits: Limits) -> [f64; 5] {
    [limits.time.as_secs(), limits.cost, limits.tokens as f64, limits.calls as f64, f64::from(limits.rounds)]
}

/// Returns the index of the stated limit at which a run stopped.
fn reached_limit(team: &Trial, run: &TrialRun) -> Option<usize> {
    /// A run stops before the call that would exceed a limit, so it may end a little short of it.
    const USED_UP: f64 = 0.5;

    let limits = stated_limits(team);
    let shares = run.usage.iter().zip(limits).map(|(used, limit)| used / limit);
    let (fullest, share) = shares.enumerate().max_by(|(_, a), (_, b)| a.total_cmp(b))?;
    (run.is_at_limit && share >= USED_UP).then_some(fullest)
}

/// Returns true if the team has a fault that can end a run, however generous its limits are.
fn has_fatal_faults(team: &Trial) -> bool {
    let can_deadlock = matches!(
        team.scenario.consistency,
        Consistency::Lock(Locking { held: LockHeld::Incremental { order, release_after: None }, .. }) if order != LockOrder::Global
    );

    if can_deadlock || team.scenario.team.iter().any(can_be_lost) {
        return true;
    }

    let fatal_causes = Cause::active_among(team, |cause| FATAL_CAUSES.contains(&cause.kind.key));
    !fatal_causes.is_empty() && !is_learned(team)
}

/// Returns true if the agent can crash and never recover.
fn can_be_lost(agent: &Agent) -> bool {
    let faults = &agent.profile.fallibility;
    faults.crash_rate > 0.0 && faults.recovery.mean().is_infinite()
}

/// Returns true if all agents follow a learned policy. Such agents forget claims, but take those tasks up again.
fn is_learned(team: &Trial) -> bool {
    team.scenario.team.iter().all(|agent| agent.profile.learned_policy.is_some())
}

/// Returns true if the team has faults that may be too rare to show in a few runs.
fn has_random_faults(team: &Trial) -> bool {
    team.scenario.team.iter().any(|agent| {
        let faults = &agent.profile.fallibility;
        [faults.error_rate, faults.conflict_probability, faults.crash_rate, faults.stall_rate, faults.orphan_rate]
            .iter()
            .any(|rate| *rate > 0.0)
    })
}

/// Returns true if a few probe runs come close to a stated limit, and the runs vary, so that an unlucky one could reach
/// it.
fn is_near_a_limit(team: &Trial) -> bool {
    let limits = stated_limits(team);
    if limits.iter().all(|limit| limit.is_infinite()) {
        return false;
    }

    let runs = team.run(0..PROBE_RUNS, &Samplers::default());
    let is_near = |run: &TrialRun| run.usage.iter().zip(limits).any(|(used, limit)| NEAR_LIMIT * used > limit);
    runs.iter().any(is_near) && (has_random_faults(team) || !are_alike(&runs))
}

fn are_alike(runs: &[TrialRun]) -> bool {
    let bits = |run: &TrialRun| (run.usage.map(f64::to_bits), run.quality.to_bits());
    runs.windows(2).all(|pair| bits(&pair[0]) == bits(&pair[1]))
}
