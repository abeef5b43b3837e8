//! What a profile knows about the log that it was learned from, and how a team compares with that log.

use crate::scaling::shared_server::SharedServer;
use crate::scenario::syntax::node::Node;
use crate::trace::pool::FittedLimit;

/// The keys `server`, `rate_limit` and `log` of a profile.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct LoggedLoad {
    /// The server that the calls shared. The profile's latency is then that of a call alone.
    pub server: Option<SharedServer>,
    /// The rate limit that the refusals of a pool suggest.
    pub rate_limit: Option<FittedLimit>,
    /// The number of tasks under way that most of the logged tasks did not exceed.
    pub concurrency: Option<u32>,
    /// The most answers in one minute, if a rate limit seems to have refused calls.
    pub best_minute: Option<u32>,
    /// The mean number of calls in a task, if a task is a whole request.
    pub calls_per_task: Option<f64>,
}

impl LoggedLoad {
    /// Sets the values that the map of a profile contains.
    pub(in crate::scenario) fn overlay(&mut self, profile: &Node) {
        if let Some(node) = profile.key("server") {
            let server = self.server.get_or_insert_default();
            server.slots = node.key("slots").and_then(Node::integer).or(server.slots);
            server.contention = node.key("contention").and_then(Node::number).unwrap_or(server.contention);
        }
        if let Some(node) = profile.key("rate_limit")
            && let Some(per_minute) = node.key("requests_per_minute").and_then(Node::integer)
        {
            let burst = node.key("burst").and_then(Node::integer).or(self.rate_limit.map(|limit| limit.burst));
            self.rate_limit = Some(FittedLimit { per_minute, burst: burst.unwrap_or(per_minute) });
        }
        if let Some(node) = profile.key("log") {
            self.concurrency = node.key("concurrency").and_then(Node::integer).or(self.concurrency);
            self.best_minute = node.key("best_minute").and_then(Node::integer).or(self.best_minute);
            self.calls_per_task = node.key("calls_per_task").and_then(Node::number).or(self.calls_per_task);
        }
    }

    /// Returns what a task is: `call` or `request`.
    pub fn noun(&self) -> &'static str {
        if self.calls_per_task.is_some() { "request" } else { "call" }
    }

    /// Returns true if the recorded times may include waiting for other calls, which the profile has not taken out.
    pub fn may_include_waits(&self) -> bool {
        self.server.is_none() && self.concurrency.is_some_and(|concurrency| concurrency > 1)
    }
}

/// The agents of a team that have one profile, beside the log of that profile.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct LoggedTeam {
    pub log: LoggedLoad,
    pub agents: u32,
    /// True if the scenario states `servers`, which replace the server of the profile.
    pub has_stated_servers: bool,
    /// True if the scenario states `rate_limits`, which replace the limit of the profile.
    pub has_stated_limits: bool,
}

impl LoggedTeam {
    /// Returns whether these agents put a load on their provider that the log says nothing about. Returns `None` if the
    /// log's load is unknown, or if the user has described the servers.
    pub fn is_extrapolated(&self) -> Option<bool> {
        if self.has_stated_servers {
            return None;
        }
        let concurrency = self.log.concurrency?;

        // The log has seen this server full, and further calls only wait.
        let was_full = self.log.server.and_then(|server| server.slots).is_some_and(|slots| slots < concurrency);
        Some(self.agents > concurrency && !was_full)
    }
}
