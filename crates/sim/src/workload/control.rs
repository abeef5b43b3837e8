//! The parts of a handwritten workflow that are decided while it runs: timeouts, races, fallbacks and the prompt cache.
//!
//! The graph of a request holds every racer and every fallback, so it does not depend on what happens. A *scope* is a
//! range of those tasks that can be stopped as a whole. The racers of a race are *alternatives*, and so are an entry
//! and its fallback. The first alternative that finishes stops the others. If all fail, the scope around them fails.

use std::ops::Range;

use crate::engine::{Sampler, Time};

/// The settings that are the same in all replications.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ScriptPolicy {
    pub timeouts: Vec<StepTimeout>,
    /// True if the workflow has a race, a hedge or a fallback.
    pub has_scopes: bool,
    /// How long a role's prompt stays in the cache after it was last sent.
    pub cache_lifetime: Option<Time>,
}

impl ScriptPolicy {
    /// Returns true if the workflow says what happens after a failure. A failed request then ends like any other,
    /// whereas it would otherwise stall a run that has no other requests.
    pub fn handles_failures(&self) -> bool {
        self.has_scopes || !self.timeouts.is_empty()
    }

    /// Returns the text that identifies the settings in a baseline.
    pub(super) fn identity(&self) -> String {
        let timeouts: Vec<_> = self.timeouts.iter().map(StepTimeout::settings).collect();
        let identity = format!("timeouts {timeouts:?}, cache {:?}", self.cache_lifetime);

        // The default is left out, so that stored baselines keep their identity.
        let count_wait: Vec<bool> = self.timeouts.iter().map(|timeout| timeout.counts_wait).collect();
        if count_wait.contains(&true) { format!("{identity}, from sent {count_wait:?}") } else { identity }
    }
}

/// The timeout of a step, and the distribution from which a retry draws a new time.
#[derive(Clone, Debug)]
pub struct StepTimeout {
    pub limit: Time,
    /// True if the clock starts when an attempt joins the queue of its server or tool, and not when it gets a slot.
    pub counts_wait: bool,
    pub seconds: Sampler,
    /// The scenario's text for `seconds`.
    pub written_time: String,
    /// The `time_factor` of the step's role or tool.
    pub time_factor: f64,
}

impl StepTimeout {
    fn settings(&self) -> (Time, &str, u64) {
        (self.limit, &self.written_time, self.time_factor.to_bits())
    }
}

impl PartialEq for StepTimeout {
    fn eq(&self, other: &StepTimeout) -> bool {
        self.settings() == other.settings() && self.counts_wait == other.counts_wait
    }
}

/// What happens when a task becomes ready. Only `Run` needs an agent; the other actions take no time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum StepAction {
    /// A call, a tool, or the start or end of a request.
    #[default]
    Run,
    /// Joins branches.
    Join,
    /// Starts a race, as soon as the request may run another step.
    StartRace,
    /// Ends a scope, and stops its alternatives.
    Finish,
    /// A loop has reached its cap inside a racer or an entry with a fallback, so that scope fails.
    FailAtCap,
    /// A loop has reached its cap inside a fallback. The request goes on, but is not a success.
    CutOff,
}

/// A beginning that the prompt of a call may have in common with other prompts of its role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PromptPrefix {
    /// Prefixes with the same entry are equal as far as the shorter one goes. It is the index of the first of them.
    pub entry: u32,
    pub tokens: u32,
}

/// How one task is controlled.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StepControl {
    pub action: StepAction,
    /// The index of the innermost scope around the task.
    pub scope: u32,
    /// For the copy of a hedged step, the time between the start of the race and its own start.
    pub hedge_delay: Option<Time>,
    /// An index into [`ScriptPolicy::timeouts`].
    pub timeout: Option<u32>,
    /// The key of the random times of retries after a timeout.
    pub retry_key: u64,
    /// The start and the end of the range of its [`PromptPrefix`]es. It is empty for a tool, and without a cache.
    pub prefixes: (u32, u32),
}

/// A request, a racer, an entry with a fallback, or a fallback.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scope {
    pub tasks: Range<u32>,
    /// `None` for a request.
    pub parent: Option<u32>,
    /// The first of the alternatives that this scope belongs to.
    pub first: u32,
    /// The alternative after this one.
    pub next: Option<u32>,
    /// The scope whose concurrency the steps count towards. A request has its own, and so has each racer but the first.
    pub lanes: u32,
}

impl StepControl {
    /// Returns the control for a request that comes after so many `scopes` and `prefixes` of other requests.
    pub(super) fn shifted(self, scopes: u32, prefixes: u32) -> StepControl {
        let (start, end) = self.prefixes;
        StepControl { scope: self.scope + scopes, prefixes: (start + prefixes, end + prefixes), ..self }
    }
}

impl Scope {
    /// Returns the scope for a request that comes after so many `tasks` and `scopes` of other requests.
    pub(super) fn shifted(&self, tasks: u32, scopes: u32) -> Scope {
        Scope {
            tasks: self.tasks.start + tasks..self.tasks.end + tasks,
            parent: self.parent.map(|parent| parent + scopes),
            first: self.first + scopes,
            next: self.next.map(|next| next + scopes),
            lanes: self.lanes + scopes,
        }
    }
}
