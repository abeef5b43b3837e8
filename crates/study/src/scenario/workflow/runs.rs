//! The recorded runs of a workflow. They are read once, and all points of a sweep share them.
//!
//! A recording shows when steps ran, but not which of them had to wait for each other. An ordering is one answer to
//! that question. Each run is kept in three orderings: the likely one, the order as recorded, and one with more
//! independent steps. The likely ordering may contain guesses: calls that ran in sequence, but are taken to be
//! independent because they repeat one role.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::engine::{Digest, Time};
use crate::problem::{Note, Problems};
use crate::scenario::library::Files;
use crate::scenario::syntax::node::Node;
use crate::scenario::workflow::sharing::RecordedSharing;
use crate::team::ServerSpec;
use crate::trace::ledger::{Ledger, ReadSummary};
use crate::trace::pool::{FittedLimit, TaskOrder, WorkerPool};
use crate::trace::read::{self, CallerFiles};
use crate::trace::workflow::{Handovers, StepOrdering, Workflow, WorkflowStep};
use crate::trace::{BilledCalls, Trace};

/// A pool is an ordering of its own only if chains would take longer by more than this share.
const NOTABLE_POOL_GAIN: f64 = 0.1;

/// One run in its three orderings, in this order: likely, as recorded and independent. An ordering that equals the
/// likely ordering shares its `Arc`.
type RunOrderings = [Arc<Workflow>; 3];
/// The runs of a recording that are simulated.
#[derive(Clone)]
pub struct RecordedRuns {
    /// The value of `workload.workflow`.
    pub(in crate::scenario) name: String,
    /// The value of `workload.columns`.
    columns: Option<String>,
    /// The runs that completed, or all runs if none did.
    runs: Vec<RunOrderings>,
    /// The runs that ended in an error, unless all runs did. Requests follow them only with `workload.requests`.
    failed_runs: Vec<RunOrderings>,
    /// The number of runs that ended in an error, whether they are kept in `runs` or in `failed_runs`.
    pub(crate) failed: usize,
    /// Runs that are left out because they have no model call.
    pub(crate) without_calls: usize,
    /// What the recording reveals about shared servers.
    pub(crate) sharing: RecordedSharing,
    /// The notes from importing the file. `None` if the caller imported the file and passed its traces.
    pub(in crate::scenario) notes: Option<Vec<Note>>,
    /// How the file was read. `None` if the caller imported the file.
    pub summary: Option<ReadSummary>,
    /// The billed calls and embeddings of all traces.
    pub(in crate::scenario) billed: BilledCalls,
    /// All runs as they were read, including those without calls.
    pub traces: Arc<[Trace]>,
    /// The rows of the recording that are not in `traces`.
    pub(crate) other_rows: Ledger,
    /// Set if the only trace is that of a worker pool.
    pub pool: Option<Arc<WorkerPool>>,
    /// True if the run of the pool leaves out its refusals, because a limit is simulated instead.
    pub omits_refusals: bool,
}

/// If some run has parallel branches, falls back to the recorded order in each run whose guesses have no support.
///
/// If some runs have parallel branches, the program is evidently able to overlap calls. Calls that it made in sequence
/// then probably depend on each other. A run keeps its guesses only if a guessed role is in a parallel branch of a run.
fn drop_refuted_guesses(runs: &mut [RunOrderings]) {
    let parallel_runs = runs.iter().filter(|[likely, ..]| !likely.is_sequential());
    let parallel_roles: BTreeSet<String> =
        parallel_runs.flat_map(|[likely, ..]| likely.branch_roles()).map(str::to_owned).collect();
    if parallel_roles.is_empty() {
        return;
    }

    for [likely, as_recorded, independent] in runs.iter_mut().filter(|[likely, ..]| likely.is_sequential()) {
        let is_supported =
            likely.guesses().iter().flat_map(|guess| &guess.roles).any(|role| parallel_roles.contains(role));
        if !is_supported {
            *likely = Arc::clone(as_recorded);
            *independent = Arc::clone(as_recorded);
        }
    }
}

/// Returns true for a run whose independent ordering takes its chains for a pool.
fn has_pool_ordering([likely, _, independent]: &RunOrderings) -> bool {
    !likely.handovers.is_empty() && !likely.is_sequential() && !Arc::ptr_eq(likely, independent)
}

/// Keeps the chains in all orderings if the calls evidently depend on each other, or if a pool would hardly be faster.
/// All runs are judged together, because a single run has too few calls to rule out chance.
fn drop_refuted_pools(runs: &mut [RunOrderings]) {
    let mut handovers = Handovers::default();
    let mut chained_time = Time::ZERO;
    let mut pooled_time = Time::ZERO;
    for orderings in runs.iter() {
        let [likely, _, independent] = orderings;
        let pooled = if has_pool_ordering(orderings) { independent } else { likely };
        handovers.add(likely.handovers);
        chained_time += likely.shortest_time();
        pooled_time += pooled.shortest_time();
    }

    let is_notable = chained_time.as_secs() > (1.0 + NOTABLE_POOL_GAIN) * pooled_time.as_secs();
    if handovers.may_be_pool() && is_notable {
        return;
    }
    for [likely, _, independent] in runs.iter_mut().filter(|orderings| has_pool_ordering(orderings)) {
        *independent = Arc::clone(likely);
    }
}

/// Returns a run in its three orderings, or `None` if it has no model call.
fn orderings(trace: &Trace) -> Option<RunOrderings> {
    let likely = Arc::new(Workflow::of(trace, StepOrdering::Likely)?);
    let read_again = |ordering| match Workflow::of(trace, ordering) {
        Some(run) if !run.same_graph(&likely) => Arc::new(run),
        _ => Arc::clone(&likely),
    };

    // Overlaps show the order of a run, unless its chains may be a pool.
    let is_order_open = likely.is_sequential() || !likely.handovers.is_empty();
    let independent = if is_order_open { read_again(StepOrdering::Independent) } else { Arc::clone(&likely) };
    // Without guesses, the likely ordering already is the recorded order.
    let as_recorded =
        if likely.guesses().is_empty() { Arc::clone(&likely) } else { read_again(StepOrdering::AsRecorded) };
    Some([likely, as_recorded, independent])
}

/// Returns the run of a pool. Its task ids settle the order of its calls, so all orderings are the same.
fn pool_orderings(trace: &Trace, pool: &WorkerPool, omits_refusals: bool) -> RunOrderings {
    let mut run = if omits_refusals {
        Workflow::of_pool(trace, pool, &pool.stages_without_refusals())
    } else {
        Workflow::of_pool(trace, pool, &pool.stages)
    };
    // No call runs in the program's start-up or after its last call, so it does not matter where that time passes.
    run.tail += pool.outside_calls();
    run.recorded += pool.outside_calls();

    let run = Arc::new(run);
    [Arc::clone(&run), Arc::clone(&run), run]
}

fn columns(root: &Node) -> Option<&str> {
    root.get("workload.columns")?.text()
}

fn read_as([likely, as_recorded, independent]: &RunOrderings, ordering: StepOrdering) -> &Workflow {
    match ordering {
        StepOrdering::Likely => likely,
        StepOrdering::AsRecorded => as_recorded,
        StepOrdering::Independent => independent,
    }
}

impl RecordedRuns {
    /// Reads the recording that a scenario names. Returns `None` if no run has a model call.
    pub(in crate::scenario) fn read(name: &str, root: &Node, files: &Files) -> Result<Option<RecordedRuns>, Problems> {
        let columns = columns(root);
        let read::Runs { traces, notes, draft, summary } =
            read::runs_of_scenario(&CallerFiles::new(&**files), name, columns)?;
        // If the calls lack their times, the error shows the draft of a column mapping for the user to complete.
        read::require_durations(name, &traces).map_err(|problems| {
            read::ImportCaller::Scenario.hint_problems(problems).with_details(draft.unwrap_or_default())
        })?;

        let columns = columns.map(str::to_owned);
        Ok(RecordedRuns::new(name, traces.into()).map(|runs| RecordedRuns {
            columns,
            notes: Some(notes),
            summary: Some(summary),
            ..runs
        }))
    }

    /// Returns true if these runs were read from the recording `name`, with the `workload.columns` that `root` states.
    /// A scenario without that key accepts any columns.
    pub(super) fn is_named(&self, name: &str, root: &Node) -> bool {
        self.name == name && columns(root).is_none_or(|columns| self.columns.as_deref() == Some(columns))
    }

    /// Collects the runs of imported traces. Returns `None` if no run has a model call.
    pub fn new(name: &str, traces: Arc<[Trace]>) -> Option<RecordedRuns> {
        if let [trace] = &traces[..]
            && trace.header.is_pool()
            && let Some(pool) = WorkerPool::find(trace)
        {
            let omits_refusals = pool.explains_refusals();
            let runs = vec![pool_orderings(trace, &pool, omits_refusals)];
            let mut runs = RecordedRuns::from_orderings(name, traces, runs)?;
            if let Some(cap) = pool.cap {
                runs.sharing.set_cap(cap);
            }
            return Some(RecordedRuns { pool: Some(Arc::new(pool)), omits_refusals, ..runs });
        }

        let mut runs: Vec<RunOrderings> = traces.iter().filter_map(orderings).collect();
        drop_refuted_guesses(&mut runs);
        drop_refuted_pools(&mut runs);
        RecordedRuns::from_orderings(name, traces, runs)
    }

    fn from_orderings(name: &str, traces: Arc<[Trace]>, mut runs: Vec<RunOrderings>) -> Option<RecordedRuns> {
        let failed = runs.iter().filter(|[likely, ..]| likely.failed).count();
        let without_calls = traces.len() - runs.len();
        let has_completed = failed < runs.len();
        let failed_runs: Vec<_> = runs.extract_if(.., |[likely, ..]| has_completed && likely.failed).collect();

        let sharing = RecordedSharing::of(&runs.iter().chain(&failed_runs).collect::<Vec<_>>());
        let billed = BilledCalls::of(&traces);
        if runs.is_empty() {
            return None;
        }
        let name = name.to_owned();
        Some(RecordedRuns {
            name,
            columns: None,
            runs,
            failed_runs,
            failed,
            without_calls,
            sharing,
            notes: None,
            summary: None,
            billed,
            traces,
            other_rows: Ledger::default(),
            pool: None,
            omits_refusals: false,
        })
    }

    /// Returns the runs for a scenario that states a rate limit, or does not. A limit replaces the refusals of a pool.
    pub(super) fn under_limit(self: Arc<Self>, is_stated: bool) -> Arc<RecordedRuns> {
        let Some(pool) = &self.pool else { return self };
        let omits_refusals = pool.explains_refusals() || (is_stated && pool.refusals > 0);
        if omits_refusals == self.omits_refusals {
            return self;
        }

        let run = pool_orderings(&self.traces[0], pool, omits_refusals);
        let sharing = self.sharing.for_servers(&[&run], self.sharing.servers.clone());
        Arc::new(RecordedRuns { runs: vec![run], sharing, omits_refusals, ..Arc::unwrap_or_clone(self) })
    }

    /// Returns the runs for a scenario with these servers.
    pub(super) fn on_servers(self: Arc<Self>, servers: Vec<ServerSpec>) -> Arc<RecordedRuns> {
        if self.sharing.servers == servers {
            return self;
        }
        let sharing = self.sharing.for_servers(&self.runs.iter().chain(&self.failed_runs).collect::<Vec<_>>(), servers);
        Arc::new(RecordedRuns { sharing, ..Arc::unwrap_or_clone(self) })
    }

    /// Returns the runs without the time before the first call and after the last, or `None` if they have no such time.
    pub(in crate::scenario) fn without_time_outside_calls(&self) -> Option<RecordedRuns> {
        let pool = self.pool.as_deref().filter(|pool| pool.time_outside_calls().is_some())?;
        let pool = pool.clone().without_time_outside_calls();
        let run = pool_orderings(&self.traces[0], &pool, self.omits_refusals);
        let sharing = self.sharing.for_servers(&[&run], self.sharing.servers.clone());
        Some(RecordedRuns { runs: vec![run], sharing, pool: Some(Arc::new(pool)), ..self.clone() })
    }

    /// Returns true if `workers` are faster than the recorded ones only if no thread's calls form a chain. A scenario
    /// that names its recording has settled that.
    pub(crate) fn relies_on_independence(&self, workers: u32) -> bool {
        let may_be_chains = match &self.pool {
            Some(pool) => pool.order() == Some(TaskOrder::MayBeChains) && workers as usize > pool.workers,
            None => self.traces[0].header.has_workers_without_items() && workers > self.width(),
        };
        self.summary.is_none() && may_be_chains
    }

    /// Returns the logged rate of a pool whose calls slowed down, unless a fitted server explains that.
    pub(crate) fn hidden_limit(&self) -> Option<FittedLimit> {
        if self.sharing.shown().next().is_some() { None } else { self.pool.as_ref()?.hidden_limit }
    }

    /// Returns the names of the recorded models.
    pub(crate) fn models(&self) -> BTreeSet<&str> {
        self.all().flat_map(|run| &run.models).map(String::as_str).collect()
    }

    /// Returns a run by its index in [`RecordedRuns::all`].
    pub(super) fn get(&self, index: usize, ordering: StepOrdering) -> &Workflow {
        let orderings = match self.runs.get(index) {
            Some(orderings) => orderings,
            None => &self.failed_runs[index - self.runs.len()],
        };
        read_as(orderings, ordering)
    }

    /// Returns the run at `index` without the time that its calls lost to each other on the servers of the scenario.
    pub(super) fn without_contention(&self, index: usize, ordering: StepOrdering) -> &Workflow {
        match self.sharing.uncontended_runs.get(index) {
            Some(orderings) => read_as(orderings, ordering),
            None => self.get(index, ordering),
        }
    }

    /// Returns the runs in their likely ordering. Runs that ended in an error are left out, unless all did.
    pub(crate) fn likely(&self) -> impl ExactSizeIterator<Item = &Workflow> + Clone {
        self.runs.iter().map(|[likely, ..]| &**likely)
    }

    /// Returns the likely runs, and then those that ended in an error.
    pub fn all(&self) -> impl Iterator<Item = &Workflow> + Clone {
        self.runs.iter().chain(&self.failed_runs).map(|[likely, ..]| &**likely)
    }

    /// Returns the share of the runs that did not end in an error.
    pub(crate) fn answered_share(&self) -> f64 {
        self.all().filter(|run| !run.failed).count() as f64 / self.all().count() as f64
    }

    /// Returns the mean of a measure over the runs of `likely`.
    pub(crate) fn mean(&self, measure: fn(&Workflow) -> f64) -> f64 {
        self.likely().map(measure).sum::<f64>() / self.runs.len() as f64
    }

    /// Returns a fingerprint of the steps of the runs that `likely` returns.
    pub(super) fn digest(&self) -> u64 {
        let mut digest = Digest::default();
        for task in self.likely().flat_map(|run| &run.tasks) {
            for &before in &task.after {
                digest.add(before as u64);
            }
            for WorkflowStep { role, gap, time, usage, .. } in &task.steps {
                let [input, output] = [usage.input, usage.output].map(|tokens| u64::from(tokens.unwrap_or(0)));
                digest.add_all([*role as u64, gap.as_us(), time.as_us(), input, output]);
            }
        }
        digest.value()
    }

    /// Returns true if this ordering differs from the likely one in any run.
    pub(crate) fn differs(&self, ordering: StepOrdering) -> bool {
        self.likely().enumerate().any(|(index, likely)| !std::ptr::eq(likely, self.get(index, ordering)))
    }

    /// Returns true if calls that the likely ordering puts in chains may instead have queued for a pool of slots.
    pub(crate) fn may_have_pools(&self) -> bool {
        self.runs.iter().any(has_pool_ordering)
    }

    /// Returns the most steps that could run at once in any ordering, apart from `failed_runs`.
    pub(crate) fn widest(&self) -> usize {
        self.runs.iter().flatten().map(|run| run.widest()).max().unwrap_or(1)
    }

    /// Returns the most tasks that actually were under way at once in the recording, apart from `failed_runs`.
    pub(crate) fn width(&self) -> u32 {
        self.likely().map(|run| run.width).max().unwrap_or(1) as u32
    }
}
