//! Keys of `habits`, from which the replies of an agent are drawn.

use crate::scenario::keys::key::{Expects, Key, Section, key, section};
use crate::team::ContextWindow;

const ANY: Expects = Expects::Number(-1e12, 1e12);
const AMOUNT: Expects = Expects::Number(0.0, 1e9);
const SECONDS: Expects = Expects::Number(0.0, 1e6);
const CALL_SECONDS: Expects = Expects::Number(0.01, 1e6);
const SIGMA: Expects = Expects::Number(0.0, 5.0);

const fn share(name: &'static str, about: &'static str) -> Key {
    key(name, Expects::Probability, "0", about)
}

pub(super) static HABITS: Section = section(
    "How an agent works at a task board. By default it completes one task with each reply.",
    &[
        share("tested", "Probability that a reply that writes runs the tests."),
        key("test_s", SECONDS, "0", "Seconds of a test run, unless the scenario has a resource named tests."),
        share("test_fails", "Probability that tests fail. This rejects nothing."),
        share("fixes", "Probability that the reply after a failed test rewrites files."),
        share("fix_share", "Share of the agent's files that a fix rewrites; at least one."),
        share("fix_only", "Probability that a fix does nothing else."),
        share("unfinished", "Probability that a reply leaves its new claims for the next one."),
        share("orphan", "Probability that an agent alone forgets unfinished claims."),
        share("confusion", "Among n agents, this times (1 - 1/n) is added to orphan."),
        share("recall", "Probability per call of remembering forgotten claims."),
        share("micro", "Share of runs that claim, write and complete in separate calls."),
        share("batch_assigned", "Share of agents that take all their assigned tasks at once."),
        share("batch_claiming", "Share of agents that claim all ready tasks at once."),
        share("widens", "Probability per call of changing from single tasks to batches."),
        share("ahead", "Probability that a batch also writes and claims waiting tasks."),
        key("helpers", Expects::Number(0.0, 100.0), "0", "Extra files per waiting task in an assigned team."),
        key("cap_s", SECONDS, "0", "Limit of a reply, in seconds at the mean speed; 0 for none."),
        key("idle_s", CALL_SECONDS, "(base_s)", "Seconds of a call that writes nothing."),
        key("base_s", CALL_SECONDS, "(that of the base; else required)", "Seconds of a call before its files."),
        key("per_file_s", SECONDS, "0", "Seconds to write a task of mean size."),
        key("sigma_small", SIGMA, "0", "Log deviation of the time of a call with at most one file."),
        key("sigma_large", SIGMA, "0", "The same with more files."),
        key("sigma_size", SIGMA, "0", "Log deviation of per_file_s between runs."),
        key("tokens_per_second", AMOUNT, "0", "Output tokens per second."),
        key("input", Expects::Section(&INPUT), "{}", "Input tokens."),
    ],
);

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
        key("prompt", ANY, "0", "Tokens of the prompt."),
        key("board", ANY, "0", "Tokens of the board."),
        key("test", ANY, "0", "Tokens of the result of a test run."),
        key("window", WINDOW, "0", "Earlier messages in the context."),
    ],
);
