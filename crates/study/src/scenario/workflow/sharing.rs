//! Infers from a recording whether the calls of a model slowed each other down on a shared server.
//!
//! It also removes that lost time from the recorded calls, so that a simulated server does not add it a second time.
//!
//! The calls of a model either prove that they shared a server (`Sharing::Shown`), rule that out (`Sharing::RuledOut`),
//! or leave the question open (`Sharing::Open`).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::engine::{Time, key_of};
use crate::scaling::shared_server::SharedServer;
use crate::scaling::sharing::{Sharing, SharingFit, TimedCall, own_work};
use crate::team::ServerSpec;
use crate::team::model_name;
use crate::trace::workflow::{Workflow, WorkflowStep, role_stem};

/// More concurrency does not help if it raises the throughput by less than this factor.
const MIN_THROUGHPUT_GAIN: f64 = 1.1;
/// The beginnings of the names of models that only their makers serve. One user's calls do not slow those servers down.
const HOSTED: [&str; 15] = [
    "claude",
    "sonnet",
    "opus",
    "haiku",
    "gemini",
    "gpt-3",
    "gpt-4",
    "gpt-5",
    "gpt-6",
    "chatgpt",
    "codex",
    "o1",
    "o3",
    "o4",
    "text-embedding",
];

/// A run in its orderings, the likely one first.
type RunOrderings = [Arc<Workflow>; 3];

/// What the recorded calls of one model reveal about its server.
#[derive(Clone)]
pub struct ModelSharing {
    /// `None` if the recording names no model.
    pub model: Option<String>,
    pub(crate) sharing: Sharing,
    /// The most calls that were under way at once.
    pub overlap: usize,
    /// True if the model's name is missing or is the name of a hosted model, although its calls clearly slowed each
    /// other down. The name may then be an alias for a local model.
    pub may_be_alias: bool,
}

impl ModelSharing {
    /// A recording with fewer simultaneous calls should be repeated with at least this concurrency.
    pub const ENOUGH_OVERLAP: usize = 4;

    /// Returns the server that explains the recorded calls, or else the slowest server that is consistent with them.
    pub fn server(&self) -> ServerSpec {
        let server = match self.sharing {
            Sharing::Shown(server) | Sharing::Open(server) => server,
            Sharing::RuledOut => SharedServer { slots: Some(self.overlap as u32), contention: 0.0 },
        };
        ServerSpec { model: self.model.clone(), server }
    }

    /// Returns true if the recorded calls already got nearly all the speedup that the server can give.
    pub fn is_full(&self) -> bool {
        let server = self.server().server;
        server.greatest_speedup() < MIN_THROUGHPUT_GAIN * server.speedup(self.overlap as f64)
    }
}

/// What a recording reveals about shared servers, and its runs prepared for the servers of one scenario.
#[derive(Clone, Default)]
pub(crate) struct RecordedSharing {
    /// The models that may have run on a shared server.
    pub(crate) models: Vec<ModelSharing>,
    /// The servers of the scenario.
    pub(super) servers: Vec<ServerSpec>,
    /// True if the recording cannot have been made on one of the scenario's servers.
    pub(crate) is_of_other_server: bool,
    /// The fitted servers that stand in for those servers of the scenario that the recording contradicts.
    pub(crate) replaced: Vec<ServerSpec>,
    /// The runs with the time that each call would have taken alone. Empty if no call went to a server of the scenario.
    pub(super) uncontended_runs: Vec<RunOrderings>,
}

/// Returns true for a model that only its maker serves.
pub(crate) fn is_hosted(model: &str) -> bool {
    let name = model_name::normalised(model.strip_prefix("ft:").unwrap_or(model));
    HOSTED.iter().any(|start| name.starts_with(start))
}

/// Identifies a recorded call: the index of its run, and its `WorkflowStep::source` within that run.
type CallId = (usize, usize);

/// Returns the calls of the wanted models on one clock, sorted by start, and the id of each call. Runs that do not say
/// when they began are placed one after another, after all other runs.
fn timed_calls(runs: &[&RunOrderings], is_wanted: &dyn Fn(Option<&str>) -> bool) -> (Vec<TimedCall>, Vec<CallId>) {
    let likely_runs = || runs.iter().map(|[likely, ..]| likely);
    let earliest_start = likely_runs().filter_map(|run| run.began).min().unwrap_or_default();
    let known_ends = likely_runs().filter_map(|run| Some(run.began? - earliest_start + run.recorded));
    let mut latest_end = known_ends.max().unwrap_or_default();

    let mut calls = Vec::new();
    for (index, run) in likely_runs().enumerate() {
        let run_start = run.began.map_or(latest_end, |began| began - earliest_start);
        latest_end = latest_end.max(run_start + run.recorded);

        let wanted: Vec<bool> = run.models.iter().map(|model| is_wanted(Some(model))).collect();
        let is_wanted_call = |call: &&WorkflowStep| match call.model {
            Some(model) => wanted[model],
            None => is_wanted(None),
        };
        for step in run.calls().filter(is_wanted_call) {
            calls.push((timed_call(run, step, run_start), (index, step.source)));
        }
    }

    calls.sort_by(|(a, _), (b, _)| a.start.total_cmp(&b.start));
    calls.into_iter().unzip()
}

/// Places a call on the common clock. Its tokens count as unknown unless it has output.
fn timed_call(run: &Workflow, call: &WorkflowStep, run_start: Time) -> TimedCall {
    let tokens = match call.usage.output {
        Some(output) if output > 0 => Some([f64::from(call.usage.input.unwrap_or(0)), f64::from(output)]),
        _ => None,
    };
    TimedCall {
        start: (run_start + call.start).as_secs(),
        end: (run_start + call.end()).as_secs(),
        tokens,
        kind: key_of(role_stem(&run.roles[call.role])),
    }
}

/// Fits the server of one model. Returns `None` if the model has no calls, or if it may be hosted and its calls did not
/// clearly slow each other down.
fn model_sharing(runs: &[&RunOrderings], model: Option<&str>) -> Option<ModelSharing> {
    let (calls, _) = timed_calls(runs, &|name| name == model);
    if calls.is_empty() {
        return None;
    }

    let fit = SharingFit::new(&calls);
    let may_be_alias = model.is_none_or(is_hosted);
    let mut sharing = fit.sharing();
    if may_be_alias {
        // The name may stand for a local model. A clear slowdown makes that possible, but does not prove it.
        let server = fit.likely_server()?;
        let fits_unshared_server = fit.allows(SharedServer::default());
        if fits_unshared_server {
            return None;
        }
        sharing = Sharing::Open(server);
    }
    Some(ModelSharing { model: model.map(str::to_owned), sharing, overlap: fit.overlap, may_be_alias })
}

/// Returns the orderings of the run at `index` with the new `times` of its calls. An ordering that shared its `Arc`
/// with the likely ordering keeps sharing it.
fn retimed(index: usize, orderings: &RunOrderings, times: &BTreeMap<CallId, Time>) -> RunOrderings {
    let copy = |run: &Workflow| {
        let mut run = run.clone();
        run.change_steps(&|step: &mut WorkflowStep| {
            if step.is_call
                && let Some(&time) = times.get(&(index, step.source))
            {
                step.time = time;
            }
        });
        Arc::new(run)
    };

    let [likely, ..] = orderings;
    let new_likely = copy(likely);
    orderings.each_ref().map(|run| if Arc::ptr_eq(run, likely) { Arc::clone(&new_likely) } else { copy(run) })
}

impl RecordedSharing {
    /// Fits a server for each recorded model. If the recording names no model, all its calls count as one model.
    pub(super) fn of(runs: &[&RunOrderings]) -> RecordedSharing {
        let names: BTreeSet<&str> = runs.iter().flat_map(|[run, ..]| &run.models).map(String::as_str).collect();
        let mut models: Vec<_> = names.iter().filter_map(|&name| model_sharing(runs, Some(name))).collect();
        if names.is_empty() {
            models.extend(model_sharing(runs, None));
        }
        RecordedSharing { models, ..RecordedSharing::default() }
    }

    /// Puts all calls on one server that admits at most `cap` at once. A server that was fitted to the only model keeps
    /// its contention.
    pub(super) fn set_cap(&mut self, cap: usize) {
        let fitted = match self.models[..] {
            [ModelSharing { sharing: Sharing::Shown(server), .. }] => server,
            _ => SharedServer::default(),
        };
        let server = SharedServer { slots: Some(fitted.slots.unwrap_or(u32::MAX).min(cap as u32)), ..fitted };
        self.models =
            vec![ModelSharing { model: None, sharing: Sharing::Shown(server), overlap: cap, may_be_alias: false }];
    }

    /// Returns the models whose calls slowed each other down.
    pub(crate) fn shown(&self) -> impl Iterator<Item = &ModelSharing> {
        self.models.iter().filter(|model| matches!(model.sharing, Sharing::Shown(_)))
    }

    /// Returns the fitted servers of the models whose calls slowed each other down.
    pub(crate) fn fitted(&self) -> Vec<ServerSpec> {
        self.shown().map(ModelSharing::server).collect()
    }

    /// Prepares the runs for a scenario with these servers, by removing the time that calls lost to each other.
    ///
    /// The recording is assumed to have been made on these servers. If it contradicts a server, the server that is
    /// fitted to the recording is assumed instead, or an unshared server if the calls prove no sharing.
    pub(super) fn for_servers(&self, runs: &[&RunOrderings], servers: Vec<ServerSpec>) -> RecordedSharing {
        let mut times_alone = BTreeMap::new();
        let mut is_of_other_server = false;
        let mut replaced = Vec::new();
        for (index, stated) in servers.iter().enumerate() {
            let (calls, ids) = timed_calls(runs, &|model| ServerSpec::serving(&servers, model) == Some(index));

            let mut recorded_on = stated.server;
            if let Some(fit) = self.contradicting_fit(stated, &calls) {
                is_of_other_server = true;
                if let Sharing::Shown(server) = fit.sharing() {
                    replaced.push(ServerSpec { model: stated.model.clone(), server });
                    recorded_on = server;
                } else {
                    recorded_on = SharedServer::default();
                }
            }

            for (id, seconds) in ids.into_iter().zip(own_work(&calls, recorded_on)) {
                times_alone.insert(id, Time::from_secs(seconds));
            }
        }

        let uncontended_runs = if times_alone.is_empty() {
            Vec::new()
        } else {
            runs.iter().enumerate().map(|(index, orderings)| retimed(index, orderings, &times_alone)).collect()
        };
        RecordedSharing { models: self.models.clone(), servers, is_of_other_server, replaced, uncontended_runs }
    }

    /// Returns the fit of the calls if it rules out that they ran on the `stated` server.
    fn contradicting_fit(&self, stated: &ServerSpec, calls: &[TimedCall]) -> Option<SharingFit> {
        let comes_from_recording = self.models.iter().any(|model| model.server() == *stated);
        if comes_from_recording {
            return None;
        }
        let fit = SharingFit::new(calls);
        if fit.allows(stated.server) { None } else { Some(fit) }
    }
}
