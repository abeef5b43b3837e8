//! What a team asks of its provider.
//!
//! The *demand* of a team is the rate limit, as a refilling bucket, at which the team does not have to wait. Every
//! agent can send a call at the start, and another whenever a call returns. An attempt counts as one request.

use crate::engine::SECONDS_PER_MINUTE;
use crate::experiment::PointResult;
use crate::experiment::summary::SweepSummary;
use crate::record::IncidentKind;

/// A lower demand is within the lowest tiers of the large providers.
const NOTABLE_REQUESTS: u64 = 40;
/// If a smaller share of the calls may come at once, the pace of a limit explains the time well enough.
const NOTABLE_BURST: f64 = 0.1;
/// A team is refused often if it has this many refusals for each call that is served.
const FREQUENT_REFUSALS: f64 = 0.1;
/// Keeps an error in the last digits of a mean from adding a whole request.
const ROUNDING_SLACK: f64 = 1e-6;

/// The demand of one team, rounded up.
#[derive(Clone, Copy, Debug)]
pub struct Demand {
    pub requests_per_minute: u64,
    /// `None` if nobody stated tokens, or if the calls grow during a run.
    pub tokens_per_minute: Option<u64>,
    /// The requests a minute while all agents work. They are fewer than the demand if a call takes over a minute.
    pub sustained_requests: u64,
    /// The tokens a minute of those requests, if the demand has tokens.
    pub sustained_tokens: Option<u64>,
    /// True if a provider may well allow less. A server of one's own has no such limit.
    pub is_notable: bool,
}

/// The pace of a limit on requests that sets the time of a team.
#[derive(Clone, Copy, Debug)]
pub struct RequestPace {
    pub seconds_per_call: f64,
    /// The calls that need not wait at the start, if they are a notable part of the job.
    pub burst: Option<u64>,
}

/// The refusals of a team that a rate limit often turns away, and the two ways to avoid them.
#[derive(Clone, Copy, Debug)]
pub struct Refusals {
    /// The mean number in a run.
    pub refused: f64,
    /// The mean number of calls that are served.
    pub calls: f64,
    /// The time between the starts of two calls at which the tightest limit refuses none.
    pub seconds_per_call: Option<f64>,
    /// The row of the largest smaller team that is not refused.
    pub unrefused_row: Option<usize>,
}

impl SweepSummary {
    /// Returns the refusals of the team at an `index` of the `rows`, if they are frequent.
    pub fn refusals(&self, index: usize, rows: &[PointResult]) -> Option<Refusals> {
        let row = &rows[index];
        let refused = mean_refusals(row);
        let calls = row.served_calls()?;
        if !self.is_about_whole_jobs || refused < (FREQUENT_REFUSALS * calls).max(1.0) {
            return None;
        }

        let paced_seconds = self.store.inspect(index, |team| {
            team.capacities()?.iter().filter_map(|capacity| capacity.paced_seconds(row)).reduce(f64::max)
        });
        let smaller = self.verdicts.of_row(index).into_iter().flat_map(|curve| &curve.teams);
        let mut smaller = smaller.filter(|team| team.agents < row.agents).map(|team| team.point);
        Some(Refusals {
            refused,
            calls,
            seconds_per_call: paced_seconds.map(|seconds| seconds / calls).filter(|pace| pace.is_normal()),
            unrefused_row: smaller.rfind(|&other| mean_refusals(&rows[other]) < 1.0),
        })
    }

    /// Returns the demand of a team, given as its `row` and that row's `index`. Returns `None` under a rate limit, for
    /// work that keeps arriving, and unless each task is one call.
    pub fn demand(&self, index: usize, row: &PointResult) -> Option<Demand> {
        let are_tasks_requests = self.logged_team(index).is_some_and(|team| team.log.calls_per_task.is_some());
        if !self.is_about_whole_jobs || are_tasks_requests {
            return None;
        }
        let provider = self.store.inspect(index, |team| team.provider_use())?;
        let calls = Some(row.llm_calls()?.mean).filter(|calls| *calls > 0.0)?;

        let call_seconds = row.working_seconds() / calls;
        let requests_of_agent = (SECONDS_PER_MINUTE / call_seconds).max(1.0);
        let requests_per_minute = rounded_up((f64::from(row.agents) * requests_of_agent).min(calls));
        let sustained = requests_per_minute as f64 * (SECONDS_PER_MINUTE / call_seconds).min(1.0);

        let input = row.input_tokens()?.mean;
        let tokens_per_call = (input + row.output_tokens()?.mean) / calls;
        let are_tokens_stated = self.states_tokens() && (input > 0.0 || !self.assumes_task_size());
        let has_token_demand = are_tokens_stated && !provider.has_growing_histories;

        Some(Demand {
            requests_per_minute,
            tokens_per_minute: has_token_demand.then(|| rounded_up(requests_per_minute as f64 * tokens_per_call)),
            sustained_requests: rounded_up(sustained),
            sustained_tokens: has_token_demand.then(|| rounded_up(sustained * tokens_per_call)),
            is_notable: requests_per_minute >= NOTABLE_REQUESTS && !provider.shares_server,
        })
    }

    /// Returns the pace of the slowest limit on requests, if that limit sets the time of a team.
    pub fn request_pace(&self, index: usize, row: &PointResult) -> Option<RequestPace> {
        if !self.is_about_whole_jobs || self.is_workflow {
            return None;
        }

        let calls = row.served_calls()?;
        let seconds = row.makespan()?.mean;
        let (seconds_per_call, burst) = self.store.inspect(index, |team| {
            let capacities = team.capacities()?;
            let paces = capacities.iter().filter_map(|capacity| capacity.binding_pace(calls, seconds));
            paces.max_by(|(one, _), (other, _)| one.total_cmp(other))
        })?;

        let is_notable = burst > 1.0 && burst >= NOTABLE_BURST * calls;
        Some(RequestPace { seconds_per_call, burst: is_notable.then_some(burst as u64) })
    }

    /// Returns the arguments that make the calls of a team wait at its rate limits, if most of its failed calls are
    /// refusals. Waiting does not help against the provider's errors.
    pub fn waiting_client(&self, index: usize, row: &PointResult) -> Option<Vec<String>> {
        if row.is_mostly_refused() { self.store.inspect(index, |team| team.waiting_client()) } else { None }
    }
}

fn mean_refusals(row: &PointResult) -> f64 {
    row.incident(IncidentKind::CallRefused as usize).unwrap_or(0.0)
}

fn rounded_up(amount: f64) -> u64 {
    (amount - ROUNDING_SLACK).ceil() as u64
}
