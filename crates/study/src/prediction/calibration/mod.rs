//! Calibration: from recordings of small teams to a profile that predicts larger ones.
//!
//! A [`Demonstration`] holds the observations and actions of the agents of one recorded run (`demonstration.rs`). A
//! [`LearnedProfile`] is learned from demonstrations, and is what a profile file contains. It yields a scenario for any
//! condition. Recorded runs of the predicted teams are not used.

mod call_model;
mod calls;
mod common_files;
mod demonstration;
mod first_token;
mod habits;
mod harness_limits;
mod input_tokens;
mod latency_curve;
mod provenance;
mod residual_correlation;
mod run_metadata;
mod run_spread;
mod task_files;
pub mod tool_loop;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

pub use calls::{CallLog, CallOptions, CallPrices, CallProfile, PriceSource, ProfiledPool, UnusableCalls};
pub use demonstration::{Demonstration, UnusableRun, graph_of};
pub use harness_limits::HarnessLimits;
pub use run_metadata::RunMetadata;

use crate::prediction::calibration::common_files::CommonFiles;
use crate::problem::{Problem, Problems};
use crate::scenario::learned_profile::{LearnedProfile, ModelPart, SHARED, SamplingMethod, fingerprint, run_effect};
use crate::team::{CallModel, LearnedPolicy, RecordedCall, Trajectory};
use crate::trace::Trace;

/// Selection of recordings, and the sampling method of the learned profile.
#[derive(Clone, Debug, PartialEq, Default)]
pub struct Options {
    /// Method of sampling calls.
    pub method: SamplingMethod,
    /// Team sizes to learn from; single agents only if `None`.
    pub agents: Option<RangeInclusive<u32>>,
    /// Model to learn from; all models if `None`.
    pub model: Option<String>,
    /// True if recorded teams correct the speedups that are simulated from single agents.
    pub is_corrected: bool,
}

impl Options {
    /// Options of an existing profile, for learning another one from other runs.
    pub fn from_profile(profile: &LearnedProfile) -> Options {
        Options { method: profile.method, agents: Some(profile.sizes.clone()), ..Options::default() }
    }

    /// Returns true if a correction is to be learned. A profile that is learned from recorded teams needs no
    /// correction.
    pub fn corrects(&self) -> bool {
        self.is_corrected && self.agents.as_ref().is_none_or(|sizes| *sizes.end() == 1)
    }
}

/// Learns a profile from recorded runs.
///
/// # Errors
///
/// If no run can be learned from.
pub fn calibrate(runs: &[&Trace], options: &Options) -> Result<LearnedProfile, Problems> {
    let demonstrations: Vec<Result<Demonstration, UnusableRun>> =
        runs.iter().map(|trace| Demonstration::from_trace(trace)).collect();
    calibrate_demonstrations(
        demonstrations.iter().map(|demonstration| demonstration.as_ref().map_err(|&unusable| unusable)),
        options,
    )
}

/// Learns a profile from demonstrations. They take much less memory than recorded runs, which helps with a corpus.
///
/// # Errors
///
/// If no run can be learned from.
pub fn calibrate_demonstrations<'l>(
    demonstrations: impl Iterator<Item = Result<&'l Demonstration, UnusableRun>>,
    options: &Options,
) -> Result<LearnedProfile, Problems> {
    let sizes = options.agents.clone().unwrap_or(1..=1);
    // The number of runs that are not used, by reason.
    let mut unused: BTreeMap<String, u32> = BTreeMap::new();
    let mut by_model: BTreeMap<Option<String>, Vec<&Demonstration>> = BTreeMap::new();
    for demonstration in demonstrations {
        match select(demonstration, options, &sizes) {
            Ok(demonstration) => by_model.entry(demonstration.model.clone()).or_default().push(demonstration),
            Err(reason) => *unused.entry(reason).or_default() += 1,
        }
    }

    if by_model.is_empty() {
        return Err(no_usable_run(&unused));
    }

    let mut run_name_digests: Vec<u64> =
        by_model.values().flatten().map(|demonstration| fingerprint(&demonstration.trace)).collect();
    run_name_digests.sort_unstable();
    let corpus = provenance::corpus_digest(by_model.values().flatten().copied());
    let date = provenance::latest_date(by_model.values().flatten().copied());
    let models =
        by_model.into_iter().map(|(model, demonstrations)| learn(options.method, model, &demonstrations)).collect();
    let unused = unused.into_iter().collect();
    Ok(LearnedProfile {
        method: options.method,
        sizes,
        seen: run_name_digests,
        corpus,
        date,
        accuracy: Vec::new(),
        teams: Vec::new(),
        models,
        unused,
    })
}

/// Returns the error for a calibration without any usable run. `unused` holds the number of runs for each reason.
fn no_usable_run(unused: &BTreeMap<String, u32>) -> Problems {
    let mut message = "no recorded run can be learned from".to_owned();
    message.extend(unused.iter().map(|(reason, runs)| format!("; {runs} {reason}")));
    let expected = "runs of one agent with their tasks and the outcome of each, or --agents 1..8";
    Problems::one(Problem::new("calibration", "calibration", 0, "", message, expected))
}

/// Returns a demonstration if it is to be learned from, or else the reason why not.
fn select<'l>(
    demonstration: Result<&'l Demonstration, UnusableRun>,
    options: &Options,
    sizes: &RangeInclusive<u32>,
) -> Result<&'l Demonstration, String> {
    let demonstration = demonstration.map_err(|unusable| unusable.to_string())?;
    if options.model.is_some() && demonstration.model != options.model {
        return Err("of another model".to_owned());
    }
    if !sizes.contains(&demonstration.agents) {
        return Err("of another team size".to_owned());
    }
    Ok(demonstration)
}

/// Learns the part of a profile that describes one language model.
fn learn(method: SamplingMethod, model: Option<String>, demonstrations: &[&Demonstration]) -> ModelPart {
    let (call_models, indices, fit) = call_model::learn(demonstrations);
    let name = model.as_deref().unwrap_or_default();
    let learned_policy = match method {
        SamplingMethod::Parametric => LearnedPolicy::of_habits(name, &habits::count(demonstrations)),
        SamplingMethod::Resampled => resampling_policy(name, demonstrations, call_models, &indices),
    };

    let completed = || demonstrations.iter().filter(|demonstration| demonstration.completed);
    let failed = demonstrations.iter().filter(|demonstration| !demonstration.completed);
    // The longest failed run reveals the limit on rounds, unless a completed run was even longer.
    let completed_rounds = completed().map(|demonstration| demonstration.rounds).max().unwrap_or(0);
    let failed_rounds = failed.map(|demonstration| demonstration.rounds).max();

    ModelPart {
        model,
        runs: demonstrations.len() as u32,
        completed: completed().count() as u32,
        max_rounds: failed_rounds.filter(|&rounds| rounds > 0 && rounds >= completed_rounds),
        in_rounds: demonstrations.iter().any(|demonstration| demonstration.rounds > 0),
        envelope: provenance::envelope(demonstrations),
        fit,
        styles: Vec::new(),
        learned_policy,
    }
}

/// Returns the policy that repeats the recorded calls. `indices` holds the index of each demonstration's call model.
fn resampling_policy(
    model: &str,
    demonstrations: &[&Demonstration],
    call_models: Vec<CallModel>,
    indices: &[u32],
) -> LearnedPolicy {
    // For each call model, the hashed file names of its work.
    let mut names = vec![Vec::new(); call_models.len()];
    for (demonstration, &index) in demonstrations.iter().zip(indices) {
        if let Some(file_names) = names.get_mut(index as usize) {
            file_names.clone_from(&demonstration.names);
        }
    }

    let models = vec![model.to_owned(); call_models.len()];
    // `shared` is the probability that an agent follows the trajectory of its team. It keeps its default.
    let mut learned_policy = LearnedPolicy { call_models, models, names, shared: SHARED, ..LearnedPolicy::default() };
    add_calls(&mut learned_policy, demonstrations, indices);
    // Mark the trajectories of single agents that left some tasks open.
    run_effect::left_some(&mut learned_policy);
    // Estimate how slow or fast each run was as a whole.
    run_effect::log_residual(&mut learned_policy);
    learned_policy
}

/// Adds the recorded calls, with the call model of each demonstration.
fn add_calls(learned_policy: &mut LearnedPolicy, demonstrations: &[&Demonstration], call_model_indices: &[u32]) {
    let files = CommonFiles::new(demonstrations);
    for (demonstration, &call_model) in demonstrations.iter().zip(call_model_indices) {
        let run = learned_policy.trajectories.len() as u32;
        for (agent, calls) in demonstration.trajectories.iter().enumerate() {
            let first = learned_policy.recorded_calls.len() as u32;
            for (index, call) in calls.iter().enumerate() {
                let files_of_no_task = demonstration.others.get(agent).and_then(|by_call| by_call.get(index));
                let common_files = files_of_no_task.map_or(0, |written| files.bits(demonstration.work.files, written));
                learned_policy.recorded_calls.push(RecordedCall { common_files, ..*call });
            }
            learned_policy.trajectories.push(Trajectory {
                first,
                calls: calls.len() as u32,
                call_model,
                work: demonstration.work,
                is_dealt: demonstration.is_dealt,
                weight: 1.0,
                run,
                agents: demonstration.agents,
                run_effect: 0.0,
                left_some: false,
            });
        }
    }
}
