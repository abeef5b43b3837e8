//! Makes a simple profile of the rates in recordings of attempts.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use crate::prediction::calibration::calls::log::Calls;
use crate::prediction::calibration::calls::prices::{self, listed_name};
use crate::prediction::calibration::calls::{
    CallLog, CallPrices, CallProfile, PriceSource, ProfiledPool, notes, times,
};
use crate::prediction::rates;
use crate::problem::Problems;
use crate::scaling::shared_server::SharedServer;
use crate::scaling::stats::quantile_of;
use crate::scenario::{AttemptTokens, LoggedLoad, RecordedJob};
use crate::trace::attempts::AttemptLog;
use crate::trace::pool::FittedLimit;

/// The profile is checked against at most this many of its runs.
const MOST_CHECKED_RUNS: usize = 8;

impl CallProfile {
    /// Pools the attempts of `logs`, which must not be empty. Also returns the largest job with its self-check.
    ///
    /// # Errors
    ///
    /// If the tasks of a recording do not form a valid scenario.
    pub fn from_attempts(logs: &[&AttemptLog]) -> Result<(CallProfile, RecordedJob), Problems> {
        let mut profile = CallProfile::unchecked(logs);
        let mut by_size = logs.to_vec();
        by_size.sort_by_key(|log| Reverse((log.tasks.len(), log.agents)));

        let mut jobs = Vec::new();
        for log in by_size.into_iter().step_by(logs.len().div_ceil(MOST_CHECKED_RUNS)) {
            jobs.push(rates::check_profile(log, profile.to_yaml("learned", "a log"))?);
        }
        // One of several runs may be a little off by chance.
        let missed = jobs.iter().find(|job| job.check.is_unreliable()).unwrap_or(&jobs[0]);
        profile.notes.extend(missed.check.warning("the profile", missed.agents, missed.seconds));

        let job = jobs.swap_remove(0);
        profile.pool = Some(ProfiledPool {
            has_stated_limit: false,
            workers: job.agents as usize,
            refusals: logs.iter().map(|log| log.refusals).sum(),
            serial_share: 1.0 - job.parallel_fraction(),
            recorded_seconds: job.seconds,
            simulated_seconds: job.check.simulated_seconds(),
        });
        Ok((profile, job))
    }

    fn unchecked(logs: &[&AttemptLog]) -> CallProfile {
        let mut call_log = CallLog::default();
        for log in logs {
            call_log.add(log.trace());
        }
        let by_model = call_log.select(None, false).by_model;
        let mut calls = Calls::default();
        for calls_of_model in by_model.values() {
            calls.add(calls_of_model);
        }
        let models: BTreeSet<&str> =
            by_model.keys().copied().filter(|name| !name.is_empty()).map(listed_name).collect();
        let only_model = if models.len() == 1 { models.iter().next().copied() } else { None };

        let mut prices = prices::of_calls(&calls, only_model);
        if calls.stated_cost > 0.0 {
            let source = PriceSource::StatedCosts;
            prices = rates::fit_stated_costs(logs).map(|per_million| CallPrices { per_million, source });
        }

        let learned = rates::learn(logs);
        let mut notes = Vec::from_iter((models.len() > 1).then(|| notes::on_mixed_models(&by_model)));
        let tables = logs.iter().filter(|log| log.is_table);
        let concurrency = tables.map(|log| log.agents as u32).max();
        if concurrency.is_some() {
            notes.extend(notes::on_missing_amounts(&calls, &by_model));
        }

        // Stating the default tokens would add the reading of dependencies, which the recording did not have.
        let tokens = if learned.tokens.are_stated() { learned.tokens } else { AttemptTokens::default() };
        let seconds = logs.iter().flat_map(|log| &log.tasks).map(|task| task.time.as_secs()).collect();
        let rate_limit = learned.rate_limit.map(|(per_minute, burst)| FittedLimit { per_minute, burst });
        let server = learned.cap.map(|slots| SharedServer { slots: Some(slots), contention: 0.0 });
        CallProfile {
            calls: calls.count(),
            failed_calls: learned.errors + learned.refusals,
            attempts: learned.attempts,
            failed_attempts: learned.errors,
            model: only_model.map(str::to_owned),
            latency: learned.task_time.clone(),
            mean_seconds: learned.latency.value,
            p95_seconds: quantile_of(seconds, times::P95).unwrap_or_default(),
            recorded_mean_seconds: learned.latency.value,
            input_tokens: tokens.input.map(|count| count as f64),
            output_tokens: tokens.output.map(|count| count as f64),
            cached_share: tokens.cached_share,
            prices,
            log: LoggedLoad { server, rate_limit, concurrency, ..LoggedLoad::default() },
            pool: None,
            rates: Some(learned),
            notes,
        }
    }
}
