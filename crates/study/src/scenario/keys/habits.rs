//! The keys of `habits`: a few probabilities and times that describe how an agent works.
//!
//! The agent sees a task board, which lists the tasks and their states. To do a task, the agent claims it, writes the
//! files that the task produces, and marks it as completed. Each call to the model gives one reply, which can contain
//! several of these actions and can run the tests. The simulator draws the actions at random from the habits.
//!
//! The descriptions of the keys are printed in the reference for users. They use these terms:
//!
//! - A run is one simulation of the whole job. A test run is one execution of the tests.
//! - A ready task can be claimed. A waiting task has a dependency that is still open.
//! - A batch is a reply that works on several tasks at once.
//! - In an assigned team the tasks are given to the agents. In other teams the agents claim them.
//! - A log deviation is the standard deviation of the logarithm of a time.

use crate::scenario::key::{Expects, Key, Section, key, section};
use crate::team::ContextWindow;

pub(super) const ANY_NUMBER: Expects = Expects::Number(-1e12, 1e12);
pub(super) const NON_NEGATIVE: Expects = Expects::Number(0.0, 1e9);
const SECONDS: Expects = Expects::Number(0.0, 1e6);
const CALL_SECONDS: Expects = Expects::Number(0.01, 1e6);
const SIGMA: Expects = Expects::Number(0.0, 5.0);

/// Returns a key that takes a number from 0 to 1, and is 0 by default.
const fn probability_key(name: &'static str, about: &'static str) -> Key {
    key(name, Expects::Probability, "0", about)
}

pub(super) static HABITS: Section = section(
    "How an agent works at a task board. By default it completes one task with each reply.",
    &[
        // Tests. Only a reply that writes files can run them.
        probability_key("tested", "Probability that a reply that writes runs the tests."),
        key("test_s", SECONDS, "0", "Seconds of a test run, unless the scenario has a resource named tests."),
        // A failed test does not undo the reply. It can only lead to a fix in the next reply.
        probability_key("test_fails", "Probability that tests fail. This rejects nothing."),
        probability_key("fixes", "Probability that the reply after a failed test rewrites files."),
        probability_key("fix_share", "Share of the agent's files that a fix rewrites; at least one."),
        probability_key("fix_only", "Probability that a fix does nothing else."),
        // Unfinished work. An agent may claim tasks in one reply and leave the work on them to its next reply.
        probability_key("unfinished", "Probability that a reply leaves its new claims for the next one."),
        // Among n agents, an agent forgets its unfinished claims with probability `orphan + confusion * (1 - 1/n)`.
        probability_key("orphan", "Probability that an agent alone forgets unfinished claims."),
        probability_key("confusion", "Among n agents, this times (1 - 1/n) is added to orphan."),
        probability_key("recall", "Probability per call of remembering forgotten claims."),
        // How many tasks a reply handles: a part of one task (`micro`), one task, or a batch.
        probability_key("micro", "Share of runs that claim, write and complete in separate calls."),
        probability_key("batch_assigned", "Share of agents that take all their assigned tasks at once."),
        probability_key("batch_claiming", "Share of agents that claim all ready tasks at once."),
        probability_key("widens", "Probability per call of changing from single tasks to batches."),
        probability_key("ahead", "Probability that a batch also writes and claims waiting tasks."),
        key("helpers", Expects::Number(0.0, 100.0), "0", "Extra files per waiting task in an assigned team."),
        // Times. A call that writes files takes `base_s`, plus `per_file_s` for each task of mean size. `cap_s` limits
        // how much one reply can write. It is given as the time that the longest reply takes.
        key("cap_s", SECONDS, "0", "Limit of a reply, in seconds at the mean speed; 0 for none."),
        key("idle_s", CALL_SECONDS, "(base_s)", "Seconds of a call that writes nothing."),
        // If `base_s` is missing, it is inherited from the profile that the key `base` names.
        key("base_s", CALL_SECONDS, "(that of the base; else required)", "Seconds of a call before its files."),
        key("per_file_s", SECONDS, "0", "Seconds to write a task of mean size."),
        // How much the time of a call varies: `sigma_small` with at most one file, and `sigma_large` with more files.
        key("sigma_small", SIGMA, "0", "Log deviation of the time of a call with at most one file."),
        key("sigma_large", SIGMA, "0", "The same with more files."),
        key("sigma_size", SIGMA, "0", "Log deviation of per_file_s between runs."),
        key("tokens_per_second", NON_NEGATIVE, "0", "Output tokens per second."),
        key("input", Expects::Section(&INPUT), "{}", "Input tokens."),
    ],
);

/// How many earlier messages a call reads: a number, `all` or `mean`. With the value `mean`, no messages are added to
/// the input, because the key `prompt` then stands for the whole input of a call.
const WINDOW: Expects = Expects::Either(&[
    Expects::Count(0, ContextWindow::MAX_MESSAGES as u64),
    Expects::OneOf(&[
        ("all", "every earlier message"),
        ("mean", "none: prompt is the mean input of the recorded calls"),
    ]),
]);

pub(super) static INPUT: Section = section(
    "Input tokens of a call.",
    &[
        key("prompt", ANY_NUMBER, "0", "Tokens of the prompt."),
        key("board", ANY_NUMBER, "0", "Tokens of the board."),
        key("test", ANY_NUMBER, "0", "Tokens of the result of a test run."),
        key("window", WINDOW, "0", "Earlier messages in the context."),
    ],
);
