//! Profile of one kind of agent: speed, tokens, learned policy and faults. Every figure comes from a profile file or a
//! scenario; the code knows no model and no price.
//!
//! A call is one request to a model. A step is a call together with the tool use that follows it. The board is the
//! team's shared list of tasks, on which an agent claims a task to become its owner.

use std::sync::Arc;

use crate::engine::{Dist, Time};
use crate::team::prices::Surcharges;
use crate::team::{Habits, Learned, LearnedPolicy, Prices};
use crate::workload::{Task, TaskGraph};

/// A kind of agent.
#[derive(Clone, Debug, PartialEq)]
pub struct Profile {
    /// Its name, for tables.
    pub name: String,
    /// Latency of a call.
    pub latency: Latency,
    /// Whether the random values of `latency` and `tool` are drawn once per task or once per attempt.
    pub spread: SpreadOf,
    /// Speed at which a call reads its input.
    pub reading: ReadingSpeed,
    /// Variation of latency between runs, agents, rounds and calls.
    pub variation: Variation,
    /// Seconds of the agent's own tool use after each call that works on tasks.
    pub tool: Option<Dist>,
    /// Tokens that a call reads and writes.
    pub tokens: Tokens,
    /// How many tasks one call works on.
    pub batching: Batching,
    /// Faults and their rates.
    pub fallibility: Fallibility,
    /// The time in which the agent resolves a detected conflict. With `None`, it repeats the whole task.
    pub conflict_cost: Option<Time>,
    /// Prices of its tokens, if they differ from those of the scenario.
    pub prices: Option<Prices>,
    /// What long prompts cost on top of these prices, or of the scenario's.
    #[doc(hidden)]
    pub surcharges: Surcharges,
    /// The shortest prompt that the agent's model caches. A tool loop and a workflow's step have their own.
    pub cache_min_tokens: u32,
    /// The policy learned from recorded runs, if any. With a policy, the calls, times and tokens of workers come from
    /// the policy, and the other fields here only describe a lead.
    pub learned_policy: Option<Arc<LearnedPolicy>>,
    /// The conditions under which the profile was learned from recorded runs, and its measured errors.
    pub learned: Option<Arc<Learned>>,
}

/// Latency of a call, before [`Variation`].
#[derive(Clone, Debug, PartialEq)]
pub enum Latency {
    /// `ttft + output_tokens / tokens_per_second`.
    Tokens {
        /// Time to the first token, seconds.
        ttft: f64,
        /// Output tokens per second, above 0.
        tokens_per_second: f64,
    },
    /// Recorded time and tokens of each task (see [`RecordedCost`](crate::workload::RecordedCost)).
    /// Calls that work on no task take no time.
    Recorded,
    /// Seconds per task, scaled by the task's size relative to the workload's mean. The tasks of a call add up.
    PerTask {
        /// Seconds for one task of mean size.
        task: Dist,
        /// Seconds of a call that works on no task: handing out, monitoring, an idle turn.
        idle: Dist,
    },
}

/// How often a random latency is drawn: once per task, or once per attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum SpreadOf {
    /// Once per task. Every attempt on the task, by any agent, meets the same difficulty.
    #[default]
    Task,
    /// Once per attempt. Each start on the task gets a new draw.
    Attempt,
}

/// Tokens per second that a call reads. Infinite by default: reading takes no time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ReadingSpeed {
    /// Speed for input tokens that are not read from the prompt cache, including cache writes.
    pub input: f64,
    /// Speed for input tokens that are read from the prompt cache.
    pub cached: f64,
}

impl Default for ReadingSpeed {
    fn default() -> ReadingSpeed {
        ReadingSpeed { input: f64::INFINITY, cached: f64::INFINITY }
    }
}

/// Variance components of latency. A call's latency is multiplied by four independent lognormal factors with mean 1.
/// Each field is the standard deviation of the logarithm of one factor, so zero means no effect.
///
/// A single independent factor per call would overestimate the delay from the slowest agent by a factor of up to four.
/// The reason is that 16-45 % of the variance of log-latency lies between runs, and that part slows all members of a
/// team alike (recomputed from the data of arXiv 2603.12229).
#[derive(Clone, Copy, Debug, PartialEq, Default)]
pub struct Variation {
    /// Shared by all calls of a run: the day, the provider's load.
    pub run: f64,
    /// Shared by all calls of one agent in a run.
    pub agent: f64,
    /// Shared by all calls of one round.
    pub round: f64,
    /// Drawn separately for each call.
    pub call: f64,
}

/// The tokens of a call:
///
/// ```text
/// output = overhead + verbosity * task sizes + messages
/// input  = system + board + messages + context
/// ```
///
/// An agent's context is its briefing, its own earlier output and all that it has read, up to `history_limit` tokens.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Tokens {
    /// Input tokens of the fixed prompt.
    pub system: u32,
    /// Input tokens for each task on the board.
    pub board_per_task: u32,
    /// Tokens of a message: output of its sender, input of every reader.
    pub per_message: u32,
    /// Input tokens of the briefing that an agent reads in its first call.
    pub briefing: u32,
    /// True if a call reads the outputs of the tasks that its tasks depend on, unless its agent wrote or read them
    /// before.
    pub reads_dependencies: bool,
    /// Input tokens of an artifact that a call reads or changes, unless its agent has a current copy.
    pub per_artifact: u32,
    /// The maximum number of context tokens that a call sends again. Older tokens are dropped.
    pub history_limit: u32,
    /// Output tokens written per token of useful work.
    pub verbosity: f64,
    /// Output tokens of every call besides the tasks.
    pub overhead: u32,
    /// A fixed share of the input that counts as cached, in [0, 1]. It is ignored if `cache_lifetime` is set, because
    /// the prompt cache is then simulated call by call.
    pub cached_share: f64,
    /// Time for which the prompt cache keeps a prompt after it was last sent. With `None`, no cache is simulated.
    pub cache_lifetime: Option<Time>,
}

impl Default for Tokens {
    fn default() -> Tokens {
        Tokens {
            system: 0,
            board_per_task: 0,
            per_message: 0,
            briefing: 0,
            reads_dependencies: false,
            per_artifact: 0,
            history_limit: 0,
            verbosity: 1.0,
            overhead: 0,
            cached_share: 0.0,
            cache_lifetime: None,
        }
    }
}

impl Tokens {
    /// Input tokens of the prompt and of a board with this many tasks.
    pub fn fixed_input(&self, tasks: usize) -> u32 {
        self.system.saturating_add(self.board_per_task.saturating_mul(tasks as u32))
    }

    /// Output tokens of a call on a task.
    pub fn output_of(&self, task: &Task) -> u32 {
        self.overhead.saturating_add((self.verbosity * task.size).round() as u32)
    }
}

/// How many tasks one call works on.
#[derive(Clone, Debug, PartialEq)]
pub struct Batching {
    /// The limit for a call on tasks that the agent already owns.
    pub tasks: BatchSize,
    /// The limit for a call on tasks that nobody owns yet.
    pub unowned: BatchSize,
    /// Probability that a call on unowned tasks claims ahead: it also claims tasks that depend on the work of this very
    /// call. Such claims are blocked, because those dependencies are not marked as done yet.
    pub ahead: f64,
}

/// The maximum number of tasks in one call.
#[derive(Clone, Debug, PartialEq)]
pub enum BatchSize {
    /// A fixed number, at least 1.
    Fixed(u32),
    /// All tasks that the agent holds or sees.
    All,
    /// An equal share of the ready tasks without an owner, rounded up: guided self-scheduling.
    Guided,
    /// Drawn for each call and rounded; below 1 becomes 1.
    Drawn(Dist),
}

impl Default for Batching {
    fn default() -> Batching {
        Batching { tasks: BatchSize::Fixed(1), unowned: BatchSize::Fixed(1), ahead: 0.0 }
    }
}

/// The faults of an agent. Each `f64` field is a probability. By default no fault occurs.
#[derive(Clone, Debug, PartialEq)]
pub struct Fallibility {
    /// Probability that an attempt's output is wrong.
    pub error_rate: f64,
    /// Probability that a test, a reviewer or a dependent task notices a wrong output, so that the task is done again.
    /// The default is 1.
    pub detection: f64,
    /// Probability that two concurrent steps on related artifacts conflict in meaning, apart from any overlapping
    /// writes. It is drawn for each pair of steps.
    pub conflict_probability: f64,
    /// Probability that a task is wrongly reported as done. This is noticed when a dependent task is tried, or at the
    /// end of the run.
    pub premature_completion: f64,
    /// Probability that a call changes nothing.
    pub no_progress: f64,
    /// Probability that the agent claims an unowned task and then forgets it. The task looks taken, but nobody works
    /// on it.
    pub orphan_rate: f64,
    /// The time after which a forgotten task becomes free again. With `None`, the task stays taken.
    pub lease: Option<Time>,
    /// Probability that a step ends in a crash, which loses the step's effects.
    pub crash_rate: f64,
    /// Seconds until a crashed agent is back; infinite if the agent never returns.
    pub recovery: Dist,
    /// Probability that a crash is partial: the step's first writes and claims take effect, and the rest are lost.
    pub half_crash: f64,
    /// Probability that the agent is started twice for one step.
    pub duplicate_spawn: f64,
    /// Probability that a step hangs for a while and then continues.
    pub stall_rate: f64,
    /// Seconds for which a stalled step hangs.
    pub stall: Dist,
    /// Probability that a message of the agent is never sent.
    pub omission: f64,
    /// Probability that the agent lies in a message: half of the honest agents get one value, and the other half get a
    /// different value. An agent is honest if its own `equivocation` is 0.
    pub equivocation: f64,
}

impl Default for Fallibility {
    fn default() -> Fallibility {
        Fallibility {
            error_rate: 0.0,
            detection: 1.0,
            conflict_probability: 0.0,
            premature_completion: 0.0,
            no_progress: 0.0,
            orphan_rate: 0.0,
            lease: None,
            crash_rate: 0.0,
            recovery: Dist::Constant(30.0),
            half_crash: 0.0,
            duplicate_spawn: 0.0,
            stall_rate: 0.0,
            stall: Dist::Constant(60.0),
            omission: 0.0,
            equivocation: 0.0,
        }
    }
}

impl Profile {
    /// Returns the expected seconds of an attempt on a task: the call plus the tool use, without the time to read the
    /// input. The random factors on latency have mean 1, so they do not appear. `reference_size` is the size of a task
    /// that takes exactly the time given in `Latency::PerTask`.
    pub fn expected_seconds(&self, task: &Task, reference_size: f64) -> f64 {
        let seconds_for_task = self.expected_seconds_of(reference_size);
        seconds_for_task(task)
    }

    /// Returns [`Profile::expected_seconds`] as a function of the task, with the means of the distributions computed
    /// once.
    #[doc(hidden)]
    pub fn expected_seconds_of(&self, reference_size: f64) -> impl Fn(&Task) -> f64 + Copy {
        let tool_seconds = self.tool.as_ref().map_or(0.0, Dist::mean);
        let seconds_at_reference_size =
            if let Latency::PerTask { task, .. } = &self.latency { task.mean() } else { 0.0 };
        move |task| {
            let call_seconds = match &self.latency {
                Latency::PerTask { .. } => seconds_at_reference_size * task.size / reference_size,
                Latency::Tokens { ttft, tokens_per_second } => {
                    let output_tokens = f64::from(self.tokens.overhead) + self.tokens.verbosity * task.size;
                    ttft + output_tokens / tokens_per_second
                }
                Latency::Recorded => task.recorded.unwrap_or_default().time.as_secs(),
            };
            call_seconds + tool_seconds
        }
    }

    /// Returns the fewest tokens (uncached input plus output) of a call on a task of the graph. Returns `None` for a
    /// learned policy, whose calls have recorded tokens.
    pub fn least_tokens(&self, graph: &TaskGraph) -> Option<u64> {
        if self.learned_policy.is_some() {
            return None;
        }

        // With a simulated prompt cache, the whole fixed input may be cached.
        let uncached_share = if self.tokens.cache_lifetime.is_some() { 0.0 } else { 1.0 - self.tokens.cached_share };
        let input = (f64::from(self.tokens.fixed_input(graph.len())) * uncached_share) as u64;
        let outputs = graph.tasks().iter().map(|task| match self.latency {
            Latency::Recorded => task.recorded.unwrap_or_default().output_tokens,
            _ => self.tokens.output_of(task),
        });
        outputs.map(|output| input + u64::from(output)).min()
    }

    /// Returns true if the profile's agents draw their replies from habits.
    pub fn has_habits(&self) -> bool {
        self.learned_policy.as_ref().is_some_and(|policy| !policy.reply_habits.is_empty())
    }

    /// Edits the habits of each of its models, if it has any.
    #[doc(hidden)]
    pub fn edit_habits(&mut self, edit: impl Fn(&mut Habits)) {
        // A policy without habits stays shared with the other profiles that have it.
        if self.has_habits()
            && let Some(policy) = &mut self.learned_policy
        {
            Arc::make_mut(policy).edit_habits(edit);
        }
    }

    /// Returns a profile that takes `latency` seconds per task and has no faults.
    pub fn with_latency(name: impl Into<String>, latency: Dist) -> Profile {
        Profile {
            name: name.into(),
            latency: Latency::PerTask { idle: latency.clone(), task: latency },
            spread: SpreadOf::default(),
            reading: ReadingSpeed::default(),
            variation: Variation::default(),
            tool: None,
            tokens: Tokens::default(),
            batching: Batching::default(),
            fallibility: Fallibility::default(),
            conflict_cost: None,
            prices: None,
            surcharges: Surcharges::default(),
            cache_min_tokens: 0,
            learned_policy: None,
            learned: None,
        }
    }
}
