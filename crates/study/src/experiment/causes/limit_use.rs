//! How a team uses its provider's limits: whether it outruns their pace, and when it has used up a quota.

use crate::engine::{SECONDS_PER_MINUTE, Samplers, Time};
use crate::experiment::PointResult;
use crate::experiment::causes::capacity::allowances;
use crate::experiment::causes::subject::Subject;
use crate::experiment::causes::trial::Trial;
use crate::record::{Observer, TaskEvent, TaskEventKind};
use crate::scenario::{Node, NodeKind};
use crate::simulation::Simulator;
use crate::spec::Spec;
use crate::team::{CountedUse, RateLimit, Renewal, WhenLimited};

/// A quota counts as used up if the tasks of its first window need at least this share of it.
const USED_UP: f64 = 0.8;

/// The point at which a team has used up its quota.
#[derive(Clone, Copy, Debug)]
pub struct QuotaEnd {
    /// The tasks that are done by then.
    pub done: usize,
    pub tasks: usize,
    pub seconds: f64,
    /// The time at which the quota is renewed.
    pub renewal_seconds: f64,
}

/// A client that waits at its rate limits, and sends no burst of calls.
pub(crate) struct Pacing {
    /// The settings that turn the team's client into this one.
    pub(crate) settings: Vec<(String, Node)>,
    /// The least time that it needs for the calls of the team. Limits with a stated burst do not count, because the
    /// user has chosen to rely on it.
    pub(crate) least_seconds: f64,
}

impl Subject<'_> {
    /// Describes the paced client for the team of a `row`. Returns `None` if that is the team's own client.
    pub(crate) fn pacing(&self, row: &PointResult) -> Option<Pacing> {
        let team = self.with(&[])?;
        let mut pacing = Pacing { settings: Vec::new(), least_seconds: 0.0 };
        for (index, limit) in team.scenario.mechanisms.provider.limits.iter().enumerate() {
            pacing.add_limit(&team, index, limit, row);
        }
        (!pacing.settings.is_empty()).then_some(pacing)
    }

    /// Simulates the first run of the team of a `row`, if its job needs more than a quota allows in one window. Returns
    /// `None` if the team is too slow to use the quota up.
    pub(crate) fn quota_end(&self, row: &PointResult) -> Option<QuotaEnd> {
        let team = self.with(&[])?;
        let quotas = team.capacities().into_iter().filter_map(|capacity| capacity.windows_needed(row));
        let (window_s, windows) = quotas.max_by(|(_, one), (_, other)| one.total_cmp(other))?;
        if windows <= 1.0 || team.is_workflow() {
            return None;
        }

        let scenario = team.scenario.of_replication(0);
        let spec = Spec::of(&scenario);
        let mut progress = Progress { until: Time::from_secs(window_s), done: 0, last: Time::ZERO };
        Simulator::compile(spec.clone(), &Samplers::default()).run(spec.architecture, 0, &mut progress);

        let tasks = scenario.graph.len();
        let used_share = windows * progress.done as f64 / tasks as f64;
        let end = QuotaEnd { done: progress.done, tasks, seconds: progress.last.as_secs(), renewal_seconds: window_s };
        (used_share >= USED_UP && progress.done < tasks).then_some(end)
    }
}

impl Pacing {
    fn add_limit(&mut self, team: &Trial, index: usize, limit: &RateLimit, row: &PointResult) {
        let mut buckets = limit.allows.iter().filter(|allowed| matches!(allowed.renewal, Renewal::Bucket { .. }));
        if buckets.clone().next().is_none() {
            return;
        }
        let path = |key: &str| format!("rate_limits[{index}].{key}");
        if limit.when_limited == WhenLimited::Error {
            self.settings.push((path("when_limited"), Node::new(NodeKind::Text("wait".to_owned()))));
        }

        let requests = buckets.find(|allowed| allowed.counts == CountedUse::Requests);
        if requests.is_some_and(|allowed| allowed.renewal != Renewal::Bucket { burst: allowed.amount }) {
            return;
        }
        let capacities = allowances(team, index, limit);
        let seconds = capacities.iter().filter_map(|capacity| capacity.paced_seconds(row)).fold(0.0, f64::max);
        self.least_seconds = self.least_seconds.max(seconds);

        // Only requests have a setting for the burst, so a tighter limit on tokens is paced by its calls.
        let calls_per_minute = (SECONDS_PER_MINUTE * row.served_calls().unwrap_or(0.0) / seconds).round();
        let is_tighter = requests.is_none_or(|allowed| calls_per_minute < allowed.amount as f64);
        if calls_per_minute.is_finite() && calls_per_minute >= 1.0 && is_tighter {
            self.settings.push((path("requests_per_minute"), Node::from(calls_per_minute as u32)));
        } else if requests.is_none() {
            return;
        }
        self.settings.push((path("burst"), Node::from(1_u32)));
    }
}

/// Counts the tasks that are done before a certain time.
struct Progress {
    until: Time,
    done: usize,
    last: Time,
}

impl Observer for Progress {
    fn task(&mut self, event: &TaskEvent) {
        match event.kind {
            _ if event.at >= self.until => {}
            TaskEventKind::Completed { .. } => {
                self.done += 1;
                self.last = event.at;
            }
            TaskEventKind::Reopened { .. } => self.done = self.done.saturating_sub(1),
            _ => {}
        }
    }
}
