//! Glossary of `brooks explain`: one term per concept.

use crate::report::reference::glossary_advice::ADVICE;
use crate::report::reference::glossary_everyday::EVERYDAY;
use crate::report::reference::glossary_faults::FAULTS;
use crate::report::reference::glossary_output::OUTPUT;
use crate::report::reference::glossary_patterns::PATTERNS;
use crate::report::reference::glossary_scaling::SCALING;

/// Term with its definition.
#[derive(Clone, Copy, Debug)]
pub struct Word {
    /// Term.
    pub word: &'static str,
    /// Definition in this program.
    pub means: &'static str,
    /// Related terms.
    pub see: &'static [&'static str],
}

const fn word(word: &'static str, means: &'static str, see: &'static [&'static str]) -> Word {
    Word { word, means, see }
}

/// Returns the whole glossary in reading order: the general terms, then those of the other glossary modules.
pub fn words() -> impl Iterator<Item = Word> {
    let more = FAULTS.iter().chain(SCALING).chain(ADVICE).chain(PATTERNS).chain(EVERYDAY).chain(OUTPUT);
    WORDS.iter().copied().chain(more.map(|(term, means, see)| word(term, means, see)))
}

static WORDS: &[Word] = &[
    word(
        "run",
        "One simulation of one team doing the job. Runs differ in their random numbers.",
        &["scenario", "replication"],
    ),
    word(
        "scenario",
        "A YAML file that describes a job, the agents and their faults, and the values to sweep.",
        &["run", "sweep"],
    ),
    word(
        "discovered task",
        "Task that becomes known during a run, when another one is completed. Its existence is drawn by name, so that every team meets the same tasks. Keys: `workload.discovery`, `discovered_by`, `one_of`, `splits`, `repeats`.",
        &["scenario", "late dependency"],
    ),
    word(
        "late dependency",
        "Dependency that nobody knows before its task is first tried. The attempt that finds it is lost. Keys: `found_late`, `workload.discovery.late_edges`.",
        &["discovered task"],
    ),
    word("sweep", "Many runs of every combination of the values on a scenario's axes.", &["point", "replication"]),
    word(
        "trace",
        "A run as a file: a header and one line per step, recorded elsewhere or written by brooks. It contains names, times and counts, and no text of prompts or replies.",
        &["replay", "importer", "quality of a field"],
    ),
    word("importer", "Converts recorded runs of another program to traces.", &["trace"]),
    word(
        "quality of a field",
        "Reliability of a field of a trace: recorded (in the source), inferred (by a rule that may be wrong), estimated (an approximate number), absent.",
        &["trace"],
    ),
    word(
        "replay",
        "A recorded run executed again: exactly, or its work with another team (what-if).",
        &["trace", "run"],
    ),
    word(
        "calibration",
        "Learning a profile from recorded runs of small teams, to predict large teams before paying for them. The profile contains a behaviour.",
        &["behaviour", "trace"],
    ),
    word(
        "envelope",
        "Range of the recordings of a calibrated profile: team sizes, numbers of tasks, parallel fractions and context sizes. Outside it a scenario is still simulated, with a note about the extrapolation.",
        &["calibration"],
    ),
    word(
        "what-if",
        "Prediction of the work of a recorded session with other teams: `brooks replay SESSION --agents 1..8`. Its intervals come from a block bootstrap: the session is resampled, and profile and simulation are repeated.",
        &["calibration", "behaviour"],
    ),
    word(
        "behaviour",
        "Policy learned from recorded runs, instead of parameters. Each agent follows a script, the calls of one recorded agent, while its observations are similar. The scripts of a team share one style of work. The rules of the board decide the outcome.",
        &["calibration", "run"],
    ),
    word("point", "One combination of a sweep, with one value for each axis.", &["sweep", "design"]),
    word("curve", "The points of a sweep that differ only in team size.", &["point", "speedup"]),
    word(
        "shard",
        "A part of a sweep in a process of its own, `--shard 3/12`. `brooks merge` combines all shards. A hash of its values assigns a point to a shard.",
        &["sweep", "plan of a sweep"],
    ),
    word(
        "plan of a sweep",
        "All inputs of the rows of a sweep: version, scenario, axes, replications, seed, and the files that the scenario names. plan.json contains its hash; only results of one plan are merged.",
        &["shard", "sweep"],
    ),
    word(
        "design",
        "Choice of the points of a sweep: all combinations (grid), or a number of points spread over the axes by a Latin hypercube or a scrambled Sobol sequence.",
        &["point"],
    ),
    word(
        "sensitivity",
        "Effect of each axis on a metric, over all values of the other axes. Elementary effects (morris) are cheap and rank the axes; Sobol indices give fractions of the variance.",
        &["sobol index", "elementary effect", "design"],
    ),
    word(
        "sobol index",
        "Fraction of the variance of a metric due to an axis: alone (first order), or with its interactions (total). Without interactions the first-order indices sum to 1. A total index of 0 means no effect.",
        &["sensitivity"],
    ),
    word(
        "elementary effect",
        "Change of a metric when one axis changes, scaled to the whole range of the axis. Over many points: the mean (mu), the mean absolute value (mu*), and the standard deviation (sigma), which is large if the effect varies (Morris 1991).",
        &["sensitivity"],
    ),
    word(
        "crossover",
        "Axis value at which one architecture overtakes another, from `brooks sweep --find crossover`. The result is an interval: the difference of their means has opposite signs at its ends, each with 99 % confidence.",
        &["common random numbers", "architecture"],
    ),
    word(
        "replication",
        "One repetition of a point with new random numbers. Replication 7 of one point shares its random numbers with replication 7 of every other point.",
        &["common random numbers"],
    ),
    word(
        "common random numbers",
        "A task has the same random numbers at every team size and under every architecture. Differences between points then come from the points, not from chance. Comparisons are paired, and their intervals are narrow.",
        &["replication", "variance reduction"],
    ),
    word(
        "optimal",
        "Best team for time, cost or quality, among sizes and architectures. Kim and Nelson's procedure chooses it with a stated probability.",
        &["kim nelson", "indifference zone", "pareto front"],
    ),
    word(
        "kim nelson",
        "Selection procedure that runs all teams in stages and eliminates inferior ones. With a stated probability the remaining team is the best, or within the indifference zone of it (Kim and Nelson 2001).",
        &["indifference zone", "common random numbers"],
    ),
    word(
        "indifference zone",
        "Difference that does not matter: 2 % of the best mean by default. The selection does not distinguish teams within it.",
        &["kim nelson"],
    ),
    word(
        "pareto front",
        "Teams without a significantly better alternative: no other team is better in time, cost or quality without being worse in another of them.",
        &["optimal"],
    ),
    word(
        "variance reduction",
        "Fraction of the variance of differences that common random numbers remove, 1 - var(a - b)/(var a + var b). A reduction of 87 % equals 1/0.13 = 7.7 times the replications.",
        &["common random numbers"],
    ),
    word(
        "precision",
        "Relative error of a mean at 95 % confidence. With --precision g, replications continue until the half-width of the interval is g/(1 + g) of the mean.",
        &["replication"],
    ),
    word(
        "seed",
        "Number that determines all random numbers. The same scenario, seed and version give the same bytes on every machine.",
        &["digest"],
    ),
    word("digest", "Hash of every metric of every run of a point. Equal results have equal digests.", &["seed"]),
    word("agent", "An LLM with its own context that takes part in the work.", &["lead", "worker", "profile"]),
    word(
        "team",
        "A number of agents with an architecture, written as `4 agents, self_claim`. A `*` marks the advised team.",
        &["agent", "architecture", "advice"],
    ),
    word(
        "lead",
        "An agent that assigns tasks or supervises. It counts towards the team's size, but does tasks only if it is alone.",
        &["worker", "architecture"],
    ),
    word("worker", "An agent that works on tasks.", &["lead"]),
    word("profile", "The parameters of one kind of agent, such as its latency, tokens and error rate.", &["agent"]),
    word(
        "architecture",
        "How a team decides who does what: for example, tasks are assigned up front, claimed from a board, or handed out by a lead.",
        &["solo", "preassigned", "self_claim"],
    ),
    word("solo", "One agent does every task: the baseline of every team.", &["baseline"]),
    word("preassigned", "Tasks are assigned before the start, and agents keep them.", &["architecture"]),
    word(
        "shortest queue",
        "Rule of a dispatcher: an arriving task joins the queue with the fewest open tasks, the one under way included.",
        &["two choices", "least work"],
    ),
    word(
        "two choices",
        "Rule of a dispatcher: of two random queues an arriving task joins the shorter one. Long queues are then rare.",
        &["shortest queue"],
    ),
    word(
        "least work",
        "Rule of a dispatcher: an arriving task joins the agent that is expected to finish it first. It counts unequal speeds.",
        &["shortest queue"],
    ),
    word("round robin", "Tasks go to the agents in turn.", &["preassigned"]),
    word("list", "Order of the tasks as listed; tasks of lower priority value always come first.", &["longest first"]),
    word(
        "longest first",
        "Order of the tasks by expected size, largest first (LPT). Independent tasks take at most 4/3 of the shortest time.",
        &["critical path first", "list"],
    ),
    word(
        "critical path first",
        "Order of the tasks by upward rank, largest first: the longest expected path from a task to an end of the graph.",
        &["heft", "longest first"],
    ),
    word(
        "heft",
        "Heterogeneous earliest finish time: tasks by upward rank, each to the agent that is expected to finish it first.",
        &["critical path first"],
    ),
    word(
        "guided",
        "Guided self-scheduling: a free agent takes an equal share of the ready tasks in one call, so that calls shrink to one task.",
        &["worker"],
    ),
    word(
        "self_claim",
        "No lead: an idle agent claims a ready task from its last view of the shared board.",
        &["claim", "lost claim"],
    ),
    word(
        "task",
        "A piece of the job that one agent can do once the tasks that it depends on are done.",
        &["artifact", "span"],
    ),
    word(
        "artifact",
        "File or object that tasks read and write. A task without declared artifacts writes one of its own.",
        &["conflict"],
    ),
    word(
        "step",
        "In a recorded program, the calls that do one job, such as a debater's or a judge's: they have the same \
         settings, code and opening of the prompt. In a simulation, one busy interval of an agent, from its decision \
         to its commit.",
        &["rehearsal", "action", "commit"],
    ),
    word("action", "Content of a step: work on tasks, assign tasks, monitor, or wait.", &["step"]),
    word(
        "commit",
        "Time at which a step takes effect. Changes by others since its decision are detected here: an LLM call is an optimistic transaction.",
        &["stale read", "lost claim"],
    ),
    word(
        "pacing",
        "Synchronization of the agents: independent steps (async), or rounds with a barrier.",
        &["round", "barrier wait"],
    ),
    word(
        "round",
        "Steps between two barriers. All decide on the same board; the round ends with its slowest step.",
        &["barrier wait", "straggler"],
    ),
    word(
        "barrier wait",
        "Time in a round between the own reply of an agent and the last reply.",
        &["round", "straggler"],
    ),
    word(
        "straggler",
        "Last agent of a round. The straggler gap is the slowest latency minus the mean latency.",
        &["round"],
    ),
    word("task time", "The latency of the call that does a task. `--latency` sets it.", &["latency"]),
    word("error rate", "The probability that an attempt at a task is wrong.", &["rework", "quality"]),
    word(
        "conflict probability",
        "The probability that an attempt conflicts with another task, for each task that was accepted while it ran.",
        &["conflict"],
    ),
    word(
        "latency",
        "How long one model call takes, including the tools that it runs. A simple task takes one call, so screens also call this the task time.",
        &["ttft", "variance components"],
    ),
    word("ttft", "Time to the first token of a reply.", &["latency"]),
    word(
        "variance components",
        "Latency varies between runs, agents, rounds and calls. Variance shared by the members of a round makes no stragglers; independent draws per call predict up to four times too many.",
        &["straggler", "latency"],
    ),
    word(
        "claim",
        "An agent's request to own a task. A statement in a scenario's `assert` is an assertion, although the JSON of `brooks check` calls it a claim.",
        &["lost claim", "blocked claim", "assertion"],
    ),
    word(
        "lost claim",
        "Claim on a task that another agent already owned. Its work is duplicated.",
        &["claim", "stale read"],
    ),
    word(
        "agreement",
        "Decision of all members on one value, by messages: Paxos, a vote, a two-phase commit. A member that has not decided does not start. The scenario key `agreement` sets up something else, a vote on answers.",
        &["quorum", "equivocation", "vote"],
    ),
    word(
        "quorum",
        "Number of members whose answers are enough for a decision, such as a majority: any two quorums share a member.",
        &["agreement"],
    ),
    word(
        "equivocation",
        "Fault of a member that gives some recipients of a message another value than others. Fewer than a third of such members can't prevent an agreement.",
        &["agreement", "omission"],
    ),
    word("omission", "Fault of a member that does not send a message.", &["equivocation"]),
    word("blocked claim", "Claim on a task with unfinished dependencies: a temporal violation.", &["claim"]),
    word(
        "orphaned claim",
        "Granted claim whose owner does not work on it: the task looks taken. Most runs that never end contain one.",
        &["lease"],
    ),
    word(
        "lease",
        "Time after which an orphaned claim expires and the task becomes available again. As a consistency policy: a lock that expires, so that the write of a late holder is rejected.",
        &["orphaned claim", "lock"],
    ),
    word(
        "exploration",
        "Search of a small scenario under every order in which replies can arrive and timers can fire, instead of the one order of a run: `brooks explore`.",
        &["adversary", "deadlock", "livelock", "lost update"],
    ),
    word(
        "adversary",
        "The one who chooses the next event of an exploration, and a limited number of faults: wrong replies, crashes, forgotten claims, lost messages, time-outs that come too early.",
        &["exploration"],
    ),
    word("livelock", "Events go on, but no order of them leads to the end.", &["deadlock", "exploration"]),
    word(
        "lost update",
        "All tasks are said to be done, and an artifact lacks the update of one: a later write was made without it.",
        &["conflict", "last_writer_wins", "exploration"],
    ),
    word(
        "anomaly",
        "Outcome of concurrent work that one agent alone would never have: a lost update, a stale read, a deadlock. `brooks anomalies` finds them in a run, `brooks list anomalies` defines them.",
        &["stale read", "orphaned claim", "conflict"],
    ),
    word(
        "incident",
        "Event of a mechanism of a distributed team that is no event of a task: a lost message, a suspicion, a failover. `brooks list metrics` has every kind; `brooks run` counts them, `--narrate` and `--timeline` show when they happen.",
        &["anomaly", "sweep"],
    ),
    word("stale read", "Data read by a step changed before its commit.", &["commit", "conflict"]),
    word(
        "conflict",
        "Overlapping writes to one artifact, or semantically incompatible edits. `conflicts` counts all of them, `conflicts_noticed` those that were rejected or found.",
        &["last_writer_wins", "optimistic", "lock"],
    ),
    word("last_writer_wins", "The later write replaces the earlier one; a test may detect the loss.", &["conflict"]),
    word("lock", "A step locks its artifacts from decision to commit; other writers wait.", &["conflict", "deadlock"]),
    word(
        "deadlock",
        "Agents wait for each other in a circle, so nothing can happen although tasks are left. It is possible if locks are taken one after the other and not in a common order.",
        &["lock", "livelock", "exploration"],
    ),
    word(
        "optimistic",
        "A step is rejected at commit if its reads or writes changed since its decision.",
        &["conflict"],
    ),
    word(
        "advisory",
        "An agent is told of changes to what it has read, and repairs its work at a proportion of the call.",
        &["conflict", "rework"],
    ),
    word("crdt", "Concurrent updates of one artifact are united; contradictions in meaning remain.", &["conflict"]),
    word(
        "worktree",
        "Each agent works on a branch. Finished branches are merged one after the other in the merge queue; an old branch conflicts more often.",
        &["conflict", "resource"],
    ),
    word(
        "eventual",
        "Each agent works on a replica of the artifacts, and agents exchange their replicas at intervals. `staleness_s` is the mean age of updates that a replica lacked when it was read, `convergence_s` the time from the last write until all replicas agree.",
        &["crdt", "stale read"],
    ),
    word("rework", "Repeated work after a conflict, an error, or a premature completion.", &["retry", "time budget"]),
    word(
        "retry",
        "Another attempt after a failed one. With a detected error rate e, a task takes 1/(1-e) attempts on average.",
        &["rework"],
    ),
    word(
        "premature completion",
        "A task is reported as done and is not. It is detected when a dependent task starts, or at the end.",
        &["rework"],
    ),
    word("llm_calls", "Number of agent replies, including idle ones.", &["messages_sent"]),
    word("messages_sent", "Number of messages between agents.", &["deliveries"]),
    word(
        "deliveries",
        "Messages times recipients: n - 1 for a star, n(n-1) if all agents send to all others.",
        &["messages_sent"],
    ),
    word(
        "resource",
        "Shared queue with a capacity: a test runner, a merge queue, a reviewer, or a rate limit.",
        &["waiting"],
    ),
    word(
        "time budget",
        "n x time = work + service + coordination + waiting + lost + rework. It always balances, and shows the limiting factor of a team.",
        &["waiting", "service", "coordination", "lost"],
    ),
    word(
        "service",
        "Agent time held up by a shared resource that serves its reply: a test run, a review, a merge. The queue before it is waiting.",
        &["resource", "time budget"],
    ),
    word("coordination", "Agent time in assignment, monitoring and idle calls.", &["time budget"]),
    word(
        "waiting",
        "Agent time without work, service or a call, divided by its cause.",
        &["cause of waiting", "time budget", "barrier wait"],
    ),
    word(
        "cause of waiting",
        "Dependencies of the tasks that are left; the lead, who has to assign a ready task; a lock; the queue of a resource; the barrier of a round; a message; a rate limit, or the pause before a retry; a crash of the agent itself; or no task that the agent could do. Recordings of other programs give barriers and queues only; the rest is unknown.",
        &["waiting", "resource", "lock"],
    ),
    word(
        "rate limit",
        "Limit of the provider on the calls or tokens of a minute (a token bucket). A call over the limit is refused, or its client holds it back. A quota is the same for a longer window. A resource without a service limits something else: the calls under way at one time.",
        &["back-off", "retry storm", "resource"],
    ),
    word(
        "back-off",
        "Pause of a client before it sends a failed call again. It usually doubles with each attempt. Jitter makes a part of it random.",
        &["retry storm", "rate limit"],
    ),
    word(
        "retry storm",
        "Calls that failed together and are sent again together, so that most of them fail again. Jitter spreads them, and a retry budget limits their number.",
        &["back-off", "rate limit"],
    ),
    word(
        "lost",
        "Agent time in lost and blocked claims, crashes, calls without effect, and steps interrupted by the end of the run.",
        &["time budget", "lost claim"],
    ),
    word(
        "token multiplier",
        "Tokens of the team divided by tokens of the baseline. It usually exceeds the speedup. Its parts are printed with it: reading the outputs of others, briefings, messages, and the agents' own histories.",
        &["speedup", "reading", "history"],
    ),
    word(
        "cell",
        "All recorded runs under one condition: one value of every label, one architecture, one team size. Unit of comparison of `brooks validate`.",
        &["noise floor", "holdout"],
    ),
    word(
        "noise floor",
        "Error of a perfect model, due to few and varying recordings: half the difference between random halves of the recordings. A model at the floor is indistinguishable from the truth.",
        &["cell"],
    ),
    word(
        "holdout",
        "Part of the recordings that a calibration leaves out and then predicts: a model, a kind of work, the larger teams, or every other run.",
        &["noise floor"],
    ),
    word("quality", "Fraction of tasks with a correct final output.", &["premature completion", "amplification"]),
    word(
        "verification",
        "Check of an output that has passed the tests of its own agent: by its author, another worker, the lead or a panel, before its task is done or at the end. What is found wrong is done again.",
        &["quality", "amplification"],
    ),
    word(
        "amplification",
        "Wrong outputs at the end over those with an error of their own. Above 1, errors spread to the tasks that depend on them (`propagation`).",
        &["quality", "verification"],
    ),
    word(
        "vote",
        "A choice among several answers to one task, for example by majority. Errors of one model are correlated, so several answers are worth less than as many independent ones. Key: `agreement`.",
        &["quality", "agreement"],
    ),
    word(
        "ending",
        "End state of a run: completed, stalled (no agent can act), or out of time (a limit was reached: censored).",
        &["censored"],
    ),
    word(
        "censored",
        "Run stopped at a limit. Its time is only a lower bound on the time that the work needs. Means exclude it, with a note.",
        &["ending"],
    ),
];

/// Returns the entry of a term. Letter case is ignored, and `-` or `_` may stand for a space.
pub fn find(wanted: &str) -> Option<Word> {
    words().find(|word| normalized(word.word) == normalized(wanted))
}

fn normalized(term: &str) -> String {
    term.to_lowercase().replace(['-', '_'], " ")
}
