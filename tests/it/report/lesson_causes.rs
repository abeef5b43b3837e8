//! Checks the cause that each lesson states: the effect is there, and it goes when the cause is removed.

use brooks::internal::report::Lesson;

use super::lesson_exercises::{QUALITY, TIME, sweep};
use crate::docs::lessons::command;

/// An effect must differ from its neutral ratio by this much, on a logarithmic scale.
const MIN_EFFECT: f64 = 0.1;
/// A removal may leave this share of an effect.
const MOST_LEFT: f64 = 0.25;

/// An effect that a sweep of two rows shows as the second row's figure divided by the first row's.
struct Effect {
    lesson: &'static str,
    sweep: &'static str,
    column: &'static str,
    /// The ratio if there is no effect.
    neutral: f64,
    /// The options that remove the stated cause.
    removal: &'static str,
}

const fn slower(lesson: &'static str, sweep: &'static str, neutral: f64, removal: &'static str) -> Effect {
    Effect { lesson, sweep, column: TIME, neutral, removal }
}

const fn differs(lesson: &'static str, sweep: &'static str, column: &'static str, removal: &'static str) -> Effect {
    Effect { lesson, sweep, column, neutral: 1.0, removal }
}

const NO_CHAIN: &str = "--set parallel_fraction=1";
const PLAIN_TASKS: &str = "--set 'workload={amdahl: {tasks: 32, parallel_fraction: 1}}'";
const EQUAL_DELAYS: &str = "--set network.delay=200ms";
const REVIEW: &str = "published/error-propagation -n 3 -r 20 --set propagation=0.5 \
    --set 'verification={by: peer, recall_decay: 0.1}' --axis verification.at=each,end";

const EFFECTS: &[Effect] = &[
    slower("first-run", "hello -a self_claim -n 1,4 -r 10", 1.0 / 4.0, NO_CHAIN),
    slower("work-and-span", "hello -a self_claim -n 1,24 -r 10", 7.0 / 24.0, NO_CHAIN),
    differs(
        "work-and-span",
        "discovery -n 8 -a preassigned,self_claim -r 5 --set workload.discovery.probability=0.4",
        TIME,
        "--set workload.discovery.probability=0",
    ),
    slower("amdahl", "amdahl -n 1,12 --set parallel_fraction=0.5", 1.0 / 12.0, NO_CHAIN),
    slower("one-gpu", "lessons/server -n 1,8", 1.0 / 4.0, "--set servers[0].contention=0"),
    slower("peak", "lessons/peak -n 4,16 -r 5 --set rate_limits=none", 4.0 / 16.0, "--set conflict_probability=0"),
    differs("peak", "lessons/peak -n 4,16 -r 5", TIME, "--set rate_limits=none"),
    differs("peak", "lessons/peak -n 4,16 -r 5", TIME, "--set conflict_probability=0"),
    differs("talk", "published/messages -a debate -n 16,32", TIME, "--set per_message=0"),
    differs("stragglers", "stragglers -n 8 -r 5", TIME, "--set latency.cv=0"),
    differs(
        "scheduling",
        "load-balancing -r 2 -a '{dispatcher: {to: random}},{dispatcher: {to: two_choices}}'",
        "response_s.mean",
        "--set 'workload.stream.interarrival=exponential(mean=300s)'",
    ),
    differs("scheduling", "published/work-stealing", TIME, PLAIN_TASKS),
    // Four agents need five steps for 18 tasks.
    slower("scheduling", "specialists -n 1,4 -r 20", 5.0 / 18.0, "--set 'team.members=[{count: 4}]'"),
    differs(
        "one-or-many",
        "lead-bottleneck -a '{lead_dynamic: {per_call: one}}' -n 1,2 -r 2",
        TIME,
        "--set team.profile.latency.idle=0s",
    ),
    slower(
        "claims",
        "lessons/claims -n 1,8 -r 5 --set architecture.self_claim.claims=at_commit",
        1.0 / 8.0,
        "--set architecture.self_claim.claims=at_decision",
    ),
    differs(
        "paper",
        "paper --set team.profile=sonnet-like --set parallel_fraction=0.9 -n 1 -r 20",
        TIME,
        "--set team.profile.batching.tasks=1 --set team.profile.batching.unowned=1",
    ),
    differs("lost-updates", "conflicts -n 4 --axis consistency=optimistic,lock -r 5", TIME, PLAIN_TASKS),
    differs("message-order", "lessons/chat --axis network.order=fifo,causal", "completed", EQUAL_DELAYS),
    differs(
        "logical-clocks",
        "lessons/chat --axis architecture.causal_chat.vector_clocks=true,false",
        "completed",
        EQUAL_DELAYS,
    ),
    differs("retries", "retry-storm -r 2 --axis retry.jitter=none,full", TIME, "--set rate_limits=none"),
    differs(
        "consistency-models",
        "lessons/board --axis architecture.cached_board.reads=board,copy -r 40",
        "completed",
        "--set network.delay=0s",
    ),
    differs("cap", "lessons/cap -r 2 --axis network.board=quorum,available", TIME, "--set network.partitions=[]"),
    differs(
        "votes",
        "published/chen-votes --axis agreement.of=5,51 -r 20",
        QUALITY,
        "--set agreement.difficulty.easy=1",
    ),
    differs("verification", REVIEW, QUALITY, "--set verification.recall_decay=0"),
];

/// For each lesson on safety: a search that finds a violation, and the options that remove its stated cause but add no
/// safeguard.
const VIOLATIONS: &[(&str, &str, &str)] = &[
    ("paper", "lessons/forgetful", "--forgotten 0"),
    ("lost-updates", "lost-update", "--set workload.tasks[1].writes=[other.rs]"),
    ("deadlock", "lessons/locks", "--set workload.tasks[2].writes=[a.rs,c.rs]"),
    ("crashes", "lessons/crash --set failure={}", "--crashes 0"),
    ("liars", "lessons/liars --set architecture.split_vote.quorum=2", "--lies 0"),
];

/// The lessons whose broken version fails only because a time-out fires early.
const EARLY_TIME_OUTS: [&str; 5] = ["fencing", "election", "atomic-commit", "consensus", "replicated-log"];

impl Effect {
    /// Returns the logarithm of the ratio over its neutral value.
    fn size(&self, options: &str) -> f64 {
        let line = format!("brooks sweep {} {options}", self.sweep);
        let [[first, second]] = sweep(&line, [self.column]);
        (second / first / self.neutral).ln()
    }
}

#[test]
#[ignore = "left to CI: runs every lesson"]
fn slow_the_effect_of_a_lesson_goes_with_its_stated_cause() {
    for effect in EFFECTS {
        let with_cause = effect.size("");
        let without_cause = effect.size(effect.removal);

        let report = format!("{}: {with_cause:.2}, and {without_cause:.2} with {}", effect.lesson, effect.removal);
        assert!(with_cause.abs() >= MIN_EFFECT, "{report}");
        assert!(without_cause / with_cause <= MOST_LEFT, "{report}");
    }
}

#[test]
fn late_review_loses_quality_even_if_no_error_is_inherited() {
    let [[each, end]] = sweep(&format!("brooks sweep {REVIEW} --set propagation=0"), [QUALITY]);
    assert!(each > end + 0.1, "{each} against {end}");
}

#[test]
fn deadlocked_team_is_not_credited_with_saving_tokens() {
    let text = command("brooks run lessons/locks -v --set tokens.output=100").run().stdout;
    assert!(text.contains("deadlock") && !text.to_lowercase().contains("one agent"), "{text}");
}

#[test]
fn violation_of_a_lesson_goes_with_its_stated_cause() {
    for (_, search, removal) in VIOLATIONS {
        command(&format!("brooks explore {search}")).run().exits(1);
        command(&format!("brooks explore {search} {removal}")).run().exits(0);
    }
}

#[test]
fn broken_protocols_pass_if_no_time_out_fires_early() {
    for name in EARLY_TIME_OUTS {
        let versions = Lesson::find(name).expect("a lesson").versions();
        let broken: Vec<_> = versions.iter().filter(|version| version.kind == "broken").collect();
        assert!(!broken.is_empty(), "{name}");

        for version in broken {
            command(version.command).run().exits(1);
            command(&version.command.replace("--time-outs 1", "--time-outs 0")).run().exits(0);
        }
    }
}

#[test]
fn every_lesson_has_a_check_of_its_cause() {
    let mut checked: Vec<&str> = EFFECTS.iter().map(|effect| effect.lesson).collect();
    checked.extend(VIOLATIONS.iter().map(|(lesson, _, _)| *lesson));
    checked.extend(EARLY_TIME_OUTS);

    let unchecked: Vec<&str> =
        Lesson::all().iter().map(|lesson| lesson.name()).filter(|name| !checked.contains(name)).collect();
    assert!(unchecked.is_empty(), "{unchecked:?}");
}
