//! The capacities that the agents of a team share, and the speedup that each allows. No runs are needed for this.
//!
//! A job cannot end before a capacity has served all of the job's demand. So one agent's time, divided by the least time
//! in which the capacity does that, is an upper bound on the speedup.

use crate::engine::{Dist, SECONDS_PER_MINUTE};
use crate::experiment::PointResult;
use crate::experiment::causes::subject::Subject;
use crate::experiment::causes::switches::Cause;
use crate::experiment::causes::trial::Trial;
use crate::scaling::shared_server::SharedServer;
use crate::scaling::stats;
use crate::team::provider::CountedTokens;
use crate::team::{Allowed, Blocks, CountedUse, LimitScope, RateLimit, Renewal, Resource, ServerSpec};
use crate::workload::Script;
use crate::workload::ScriptStep;

/// The most random jobs over which the shares of a workflow's steps are averaged.
const MOST_DRAWS: u64 = 32;
/// A limit sets the time of a team if it allows no less than this share of that time. An advised team may be a tenth
/// slower than the fastest.
const BINDING_SHARE: f64 = 0.85;
/// Keeps a rounding error from adding a window to a job that exactly fills its windows.
const WINDOW_ROUNDING: f64 = 1e-9;

/// What a team uses, for each second that its baseline needs for the same job.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Usage {
    /// The seconds that agents spend on tasks.
    busy: f64,
    /// The seconds for which shared resources serve waiting agents.
    service: f64,
    calls: f64,
    input_tokens: f64,
    output_tokens: f64,
    /// Every run uses at least this share of the mean calls and tokens.
    least_share: f64,
}

impl Usage {
    /// Reads the usage of a row whose baseline needs `alone_s` seconds.
    pub(crate) fn new(row: &PointResult, alone_s: f64) -> Usage {
        let rate = |metric: &str| row.metric(metric).map_or(0.0, |summary| summary.mean) / alone_s;
        let counts = ["llm_calls", "input_tokens", "output_tokens"].into_iter().filter_map(|name| row.metric(name));
        let least_shares = counts.filter(|count| count.mean > 0.0).map(|count| count.min / count.mean);
        Usage {
            busy: rate("work_s") + rate("rework_s"),
            service: rate("service_s"),
            // A call that was refused until it gave up has used none of the provider's allowance.
            calls: row.served_calls().unwrap_or(0.0) / alone_s,
            input_tokens: rate("input_tokens"),
            output_tokens: rate("output_tokens"),
            least_share: least_shares.fold(1.0, f64::min),
        }
    }

    /// Returns the `tokens` that an allowance counts, or the calls if it counts none.
    fn demand(self, tokens: Option<CountedTokens>) -> f64 {
        tokens.map_or(self.calls, |counted| {
            f64::from(counted.input) * self.input_tokens + f64::from(counted.output) * self.output_tokens
        })
    }

    /// Returns the lower of each figure.
    pub(crate) fn min(self, other: Usage) -> Usage {
        Usage {
            busy: self.busy.min(other.busy),
            service: self.service.min(other.service),
            calls: self.calls.min(other.calls),
            input_tokens: self.input_tokens.min(other.input_tokens),
            output_tokens: self.output_tokens.min(other.output_tokens),
            least_share: self.least_share.min(other.least_share),
        }
    }

    /// Limits the time on tasks to that of one agent, whose calls no others slow down.
    pub(crate) fn without_slowdown(self, one_agent: Option<Usage>) -> Usage {
        let busy_alone = one_agent.map_or(1.0 - self.service, |usage| usage.busy);
        Usage { busy: self.busy.min(busy_alone).max(0.0), ..self }
    }
}

/// Something that all agents of a team share.
pub(crate) struct Capacity {
    pub(crate) cause: Cause,
    supply: Supply,
}

enum Supply {
    /// Slots that serve a share of the time on tasks, and a share of the time in service.
    Slots { server: SharedServer, of_busy: f64, of_service: f64 },
    /// A provider's limit on calls or tokens.
    Allowance {
        /// The tokens that count, or `None` if calls do.
        tokens: Option<CountedTokens>,
        per_second: f64,
        /// The amount that is available at the start.
        burst: f64,
        /// The least time from the last call's start to the end of the job.
        last_call_s: f64,
        /// The length of a window, if the whole allowance is renewed at once.
        window_s: Option<f64>,
    },
}

impl Capacity {
    /// Returns true if the bound depends on the times of the runs, and not only on the number of calls at once.
    pub(crate) fn depends_on_time(&self) -> bool {
        !matches!(self.supply, Supply::Slots { of_busy, .. } if of_busy > 0.0)
    }

    /// Returns the seconds between two calls and the calls that may come at once, if this is a limit on requests that
    /// sets the time of a team. The team makes this many `calls` in this many `seconds`.
    pub(crate) fn binding_pace(&self, calls: f64, seconds: f64) -> Option<(f64, f64)> {
        let Supply::Allowance { tokens: None, per_second, burst, last_call_s, .. } = self.supply else { return None };
        let waiting = (calls - burst) / per_second;
        (waiting > last_call_s && waiting + last_call_s >= BINDING_SHARE * seconds).then(|| (per_second.recip(), burst))
    }

    /// Returns the time in which a rate limit renews what the team of a `row` uses of it.
    pub(crate) fn paced_seconds(&self, row: &PointResult) -> Option<f64> {
        let Supply::Allowance { tokens, per_second, window_s: None, .. } = self.supply else { return None };
        Some(Usage::new(row, 1.0).demand(tokens) / per_second)
    }

    /// Returns the length of a quota's window, and how many windows' worth the team of a `row` uses.
    pub(crate) fn windows_needed(&self, row: &PointResult) -> Option<(f64, f64)> {
        let Supply::Allowance { tokens, burst, window_s: Some(window_s), .. } = self.supply else { return None };
        Some((window_s, Usage::new(row, 1.0).demand(tokens) / burst))
    }

    /// Returns the highest speedup of `workers` agents on a job that takes one agent `alone_s` seconds. Either number
    /// may be infinite, and so may the result.
    pub(crate) fn allows(&self, usage: Usage, workers: f64, alone_s: f64) -> f64 {
        match self.supply {
            Supply::Slots { server, of_busy, of_service } => {
                // A resource may go on serving while its agents work, so only contention depends on their number.
                let depends_on_size = server.contention > 0.0 && workers.is_finite();
                let at_once = if depends_on_size { server.speedup(workers) } else { server.greatest_speedup() };
                at_once.max(1.0) / (of_busy * usage.busy + of_service * usage.service)
            }
            Supply::Allowance { tokens, per_second, burst, last_call_s, window_s } => {
                let demand = usage.demand(tokens);
                // A call that exceeds the burst is still made.
                let free = burst.max(demand / usage.calls);
                let mut waiting = (demand - free / alone_s) / per_second;
                if let Some(window_s) = window_s
                    && alone_s.is_finite()
                {
                    // One call too many waits for a whole window. The mean demand would overstate the windows of
                    // the runs below it, so the least demand counts.
                    let windows = (usage.least_share * demand * alone_s / free - WINDOW_ROUNDING).ceil();
                    waiting = waiting.max((windows - 1.0) * window_s / alone_s);
                }
                if waiting > 0.0 { 1.0 / (waiting + last_call_s / alone_s) } else { f64::INFINITY }
            }
        }
    }
}

impl Subject<'_> {
    pub(crate) fn capacities(self) -> Option<Vec<Capacity>> {
        Some(self.with(&[])?.capacities())
    }
}

impl Trial {
    /// Returns the capacities whose demand is known from a row of the sweep.
    pub(crate) fn capacities(&self) -> Vec<Capacity> {
        let mut capacities = servers(self);
        capacities.extend(tool_slots(self));
        capacities.extend(self.scenario.resources.iter().filter_map(|resource| of_resource(self, resource)));
        for (index, limit) in self.scenario.mechanisms.provider.limits.iter().enumerate() {
            capacities.extend(allowances(self, index, limit));
        }
        capacities
    }
}

fn slots(count: u32) -> SharedServer {
    SharedServer { slots: Some(count), contention: 0.0 }
}

fn servers(team: &Trial) -> Vec<Capacity> {
    let specs = &team.scenario.mechanisms.servers;
    let mut capacities = Vec::new();
    for (index, spec) in specs.iter().enumerate() {
        let serves = |model: Option<&str>| ServerSpec::serving(specs, model) == Some(index);
        let share = match team.scenario.graph.script() {
            Some(script) => share_of_steps(team, |step| {
                step.is_call && serves(step.model.map(|model| script.models[model as usize].as_str()))
            }),
            None if team.scenario.team.iter().all(|agent| serves(Some(&agent.profile.name))) => share_in_calls(team),
            None => None,
        };
        if let (Some(cause), Some(of_busy)) = (Cause::named("model_server"), share) {
            capacities
                .push(Capacity { cause, supply: Supply::Slots { server: spec.server, of_busy, of_service: 0.0 } });
        }
    }
    capacities
}

fn tool_slots(team: &Trial) -> Vec<Capacity> {
    let Some(script) = team.scenario.graph.script() else { return Vec::new() };
    let tools = script.slots.tools.iter().enumerate();
    let capacities = tools.filter_map(|(index, (_, count))| {
        let of_busy = share_of_steps(team, |step| step.limited_tool == Some(index as u32))?;
        let supply = Supply::Slots { server: slots(*count), of_busy, of_service: 0.0 };
        Some(Capacity { cause: Cause::named("tool_slots")?, supply })
    });
    capacities.collect()
}

fn of_resource(team: &Trial, resource: &Resource) -> Option<Capacity> {
    let (of_busy, of_service) = if resource.service.is_none() {
        (resource.share * share_in_calls(team)?, 0.0)
    } else if resource.blocks == Blocks::Nobody {
        // No agent waits for this resource, so its time is not among the metrics.
        (service_per_task(resource) / mean_task_seconds(team)?, 0.0)
    } else {
        let awaited = team.scenario.resources.iter().filter(|other| other.blocks != Blocks::Nobody);
        (0.0, service_per_task(resource) / awaited.map(service_per_task).sum::<f64>())
    };
    let supply = Supply::Slots { server: slots(resource.capacity), of_busy, of_service };
    Some(Capacity { cause: Cause::of_resource(resource), supply })
}

fn service_per_task(resource: &Resource) -> f64 {
    resource.share * resource.service.as_ref().map_or(0.0, Dist::mean)
}

/// Returns the allowances of a limit, if it covers all calls of the team together.
pub(super) fn allowances(team: &Trial, index: usize, limit: &RateLimit) -> Vec<Capacity> {
    let covers_all_calls = if team.is_workflow() {
        limit.model.is_none() && !team.scenario.graph.script().is_some_and(Script::has_embeddings)
    } else {
        team.scenario.team.iter().all(|agent| limit.covers(&agent.profile.name))
    };
    let has_window = limit.allows.iter().any(|allowed| matches!(allowed.renewal, Renewal::Window { .. }));
    let cause = Cause::named(if has_window { "quota" } else { "rate_limit" });
    let Some(cause) = cause.filter(|_| covers_all_calls && limit.scope == LimitScope::Team) else { return Vec::new() };

    let last_call_s = shortest_call_seconds(team);
    let mut capacities = Vec::new();
    for (place, &Allowed { counts, amount, renewal }) in limit.allows.iter().enumerate() {
        let counted = team.scenario.mechanisms.provider.counting.get(index, place);
        // A row does not say how much of its input was cached.
        let input = counted.input && (counted.cached || !may_cache(team));
        let tokens = (counts == CountedUse::Tokens).then_some(CountedTokens { input, ..counted });
        let (window_s, burst) = match renewal {
            Renewal::Bucket { burst } => (None, burst),
            Renewal::Window { every } => (Some(every.as_secs()), amount),
        };
        let per_second = amount as f64 / window_s.unwrap_or(SECONDS_PER_MINUTE);
        let supply = Supply::Allowance { tokens, per_second, burst: burst as f64, last_call_s, window_s };
        capacities.push(Capacity { cause: cause.clone(), supply });
    }
    capacities
}

fn may_cache(team: &Trial) -> bool {
    let steps = team.scenario.graph.script().map_or(&[][..], |script| script.steps.as_slice());
    let mut tokens = team.scenario.team.iter().map(|agent| &agent.profile.tokens);
    (!has_plain_tasks(team) && !team.is_workflow())
        || steps.iter().any(|step| step.cache_read > 0)
        || tokens.any(|tokens| tokens.cached_share > 0.0 || tokens.cache_lifetime.is_some())
}

/// Returns true if a task is one model call and perhaps a tool, both of a known expected time.
pub(super) fn has_plain_tasks(team: &Trial) -> bool {
    let is_learned = team.scenario.team.iter().any(|agent| agent.profile.learned_policy.is_some());
    !is_learned && !team.is_workflow() && team.scenario.mechanisms.agent_model.tool_loops().is_none()
}

fn mean_task_seconds(team: &Trial) -> Option<f64> {
    if !has_plain_tasks(team) {
        return None;
    }
    stats::mean(team.task_seconds(team.workers().start)).filter(|seconds| seconds.is_normal())
}

/// Returns the least expected time of a task for any worker, or 0 if that is not known.
fn shortest_call_seconds(team: &Trial) -> f64 {
    let agents = &team.scenario.team;
    let is_uniform = team.workers().all(|agent| agents[agent].profile == agents[team.workers().start].profile);
    if !has_plain_tasks(team) || !is_uniform {
        return 0.0;
    }
    team.task_seconds(team.workers().start).into_iter().reduce(f64::min).unwrap_or(0.0)
}

/// Returns the share of the time on tasks that is spent in model calls.
fn share_in_calls(team: &Trial) -> Option<f64> {
    if team.is_workflow() {
        return share_of_steps(team, |step| step.is_call);
    }
    let tool = &team.scenario.team[team.workers().start].profile.tool;
    Some(1.0 - tool.as_ref().map_or(0.0, Dist::mean) / mean_task_seconds(team)?)
}

/// Returns the share of a workflow's time that is spent in some of its steps.
fn share_of_steps(team: &Trial, is_counted: impl Fn(&ScriptStep) -> bool) -> Option<f64> {
    let draws = if team.scenario.graphs.is_some() { MOST_DRAWS } else { 1 };
    let mut counted = 0.0;
    let mut total = 0.0;
    for replication in 0..draws {
        let scenario = team.scenario.of_replication(replication);
        let graph = &scenario.graph;
        let expected_seconds = scenario.team[0].profile.expected_seconds_of(graph.reference_size());
        for (task, step) in graph.tasks().iter().zip(graph.script()?.steps.iter()) {
            total += expected_seconds(task);
            if is_counted(step) {
                counted += expected_seconds(task) - step.gap.as_secs();
            }
        }
    }
    (total > 0.0).then(|| counted / total)
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: f64 = 86_400.0;

    /// Returns the fewest days that a quota of 1,000 requests a day allows for this mean number of calls.
    fn fewest_days(calls: f64, least_share: f64) -> f64 {
        let alone_s = 7.3 * DAY;
        let usage = Usage {
            busy: 0.0,
            service: 0.0,
            calls: calls / alone_s,
            input_tokens: 0.0,
            output_tokens: 0.0,
            least_share,
        };
        let supply = Supply::Allowance {
            tokens: None,
            per_second: 1000.0 / DAY,
            burst: 1000.0,
            last_call_s: 0.0,
            window_s: Some(DAY),
        };
        let quota = Capacity { cause: Cause::named("quota").unwrap(), supply };
        alone_s / quota.allows(usage, 64.0, alone_s) / DAY
    }

    #[test]
    fn quota_makes_a_job_wait_for_whole_windows() {
        for (calls, days) in [(900.0, 0.0), (1100.0, 1.0), (3000.0, 2.0), (3001.0, 3.0)] {
            assert!((fewest_days(calls, 1.0) - days).abs() < 1e-9, "{calls} calls");
        }
    }

    #[test]
    fn window_that_only_some_runs_need_does_not_count_in_full() {
        assert!((fewest_days(1010.0, 0.95) - 0.01).abs() < 1e-9);
    }
}
