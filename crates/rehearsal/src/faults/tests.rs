use super::judge::{SeenRun, judge, unstable_line};
use super::plan::{Plan, Selection};
use super::words::words;
use super::{Behaviour, ProblemKind, Skip, Symptom};
use crate::replies::{Answer, CallId, CallLog, FaultKind, LoggedCall};
use crate::runner::{ChangedFile, Ending, Observation};

const REPLIES: [&str; 4] = [
    "The kettle leaks at its handle and should be replaced",
    "The toaster burns one side of each slice",
    "The lamp flickers whenever the fridge starts",
    "The radio loses its station after an hour",
];

fn logged(item: usize, answer: Answer) -> LoggedCall {
    LoggedCall {
        id: CallId { request: item as u64, number: 0 },
        step: "summarise".to_owned(),
        place: None,
        model: "m".to_owned(),
        turn: 0,
        reply: item,
        answer,
        is_stream: false,
        start_s: 0.0,
        end_s: 4.0 - item as f64,
        input_tokens: 10,
        output_tokens: 10,
        text: if answer == Answer::Whole { REPLIES[item].to_owned() } else { String::new() },
    }
}

/// In `stdout`, `{0}` to `{3}` stand for the replies.
fn run(calls: Vec<LoggedCall>, code: i32, stdout: &str) -> SeenRun {
    let stdout = REPLIES
        .iter()
        .enumerate()
        .fold(stdout.to_owned(), |text, (item, reply)| text.replace(&format!("{{{item}}}"), reply));
    let successes = calls.iter().filter(|call| call.answer == Answer::Whole).count();
    let failures = calls.len() - successes;
    let log = CallLog { calls, faulty: Some(0), has_endless_retries: false };
    let ending = Ending::Exited(code);
    let observation = Observation { ending, seconds: 9.0, log, stdout, stderr: String::new(), files: Vec::new() };
    SeenRun { observation, successes, failures }
}

fn whole(items: std::ops::Range<usize>) -> Vec<LoggedCall> {
    items.map(|item| logged(item, Answer::Whole)).collect()
}

/// The first item is refused this often, and then the `items` succeed.
fn refused(times: usize, items: std::ops::Range<usize>) -> Vec<LoggedCall> {
    [vec![logged(0, Answer::Refused(500)); times], whole(items)].concat()
}

fn with_file(mut run: SeenRun, name: &str, text: Option<&str>) -> SeenRun {
    run.observation.files.push(ChangedFile { path: name.into(), text: text.map(str::to_owned) });
    run
}

fn problems(kind: FaultKind, clean: &SeenRun, faulty: &SeenRun) -> Vec<ProblemKind> {
    judge(kind, clean, true, faulty, &|_| None).symptoms.iter().map(Symptom::kind).collect()
}

#[test]
fn words_leave_out_what_varies_between_equal_runs() {
    for noise in [
        "2027-01-10 09:30:00,",
        "0.25",
        "12:30",
        "412ms",
        "3 s",
        "3f2a9c1e-77b0-4c55-9d0e-aa41f0c2b7de",
        "\x1b[1;31m",
        "│",
    ] {
        assert_eq!(words(&format!("{noise} ticket 3")), words("ticket 3"), "{noise}");
    }
    assert_ne!(words("ticket 3"), words("ticket 4"));
    assert_ne!(words("✅ 3"), words("❌ 3"));
}

#[test]
fn lost_reply_is_silent_only_without_a_new_message() {
    let clean = run(whole(0..4), 0, "0: {0}\n1: {1}\n4 of 4 done in 1.5 s");
    for (stdout, is_silent) in [
        ("1: {1}\n4 of 4 done in 2.5 s", true),
        ("0: \n1: {2}", true),
        ("1: {1}\n3 of 4 done in 1.5 s", false),
        ("0: failed\n1: {1}", false),
    ] {
        let found = problems(FaultKind::Down, &clean, &run(refused(3, 1..4), 0, stdout));
        assert_eq!(found == [ProblemKind::Silent], is_silent, "{stdout}");
    }
}

#[test]
fn failure_that_may_be_noted_in_a_file_is_not_silent() {
    let clean = run(whole(0..4), 0, "");
    for (name, text) in [("errors.txt", Some("item 0 failed")), ("jobs.sqlite", None)] {
        assert_eq!(problems(FaultKind::Down, &clean, &with_file(run(refused(3, 1..4), 0, ""), name, text)), []);
    }
}

#[test]
fn retry_with_another_prompt_is_not_a_lost_reply() {
    let mut calls = refused(1, 0..4);
    calls[1].id.request = 9;

    assert_eq!(problems(FaultKind::Rejected, &run(whole(0..4), 0, "{0}"), &run(calls, 0, "{0}")), []);
}

#[test]
fn results_differ_only_if_a_reply_moves_or_goes_missing() {
    for (clean, faulty, differs) in [
        ("0: {0}\n1: {1}", "0: {1}\n1: {0}", true),
        (r#"{"0": "{0}", "1": "{1}"}"#, r#"{"0": "{1}", "1": "{0}"}"#, true),
        ("{0}\n{1}", "{1}", true),
        ("0: {0}\n1: {1}", "1: {1}\nretrying\n0: {0}", false),
        ("[1/2] a: {0}\n[2/2] b: {1}", "[1/2] b: {1}\n[2/2] a: {0}", false),
        ("a, attempts 1: {0}\ncalls: 4", "a, attempts 2: {0}\ncalls: 5", false),
        (r#"{"a": "{0}", "b": "{1}"}"#, r#"{"b": "{1}", "a": "{0}"}"#, false),
        ("Results: {0}, {1}", "Results: {1}, {0}", false),
        ("Results: {0}\n{1}", "Results: {1}\n{0}", false),
    ] {
        let found = problems(FaultKind::Error, &run(whole(0..4), 0, clean), &run(refused(1, 0..4), 0, faulty));
        assert_eq!(found == [ProblemKind::Differs], differs, "{faulty}");
    }
}

#[test]
fn line_that_a_retry_writes_again_differs_unless_it_is_in_a_log() {
    for (name, expected) in [("outbox.txt", vec![ProblemKind::Differs]), ("run.log", Vec::new())] {
        let clean = with_file(run(whole(0..4), 0, ""), name, Some("to ann\nto bob"));
        let faulty = with_file(run(refused(1, 0..4), 0, ""), name, Some("to ann\nto bob\nto ann"));
        assert_eq!(problems(FaultKind::Error, &clean, &faulty), expected);
    }
}

#[test]
fn equal_requests_may_swap_their_replies() {
    let [clean, faulty] =
        [(whole(0..4), "0: {0}\n1: {1}"), (refused(1, 0..4), "0: {1}\n1: {0}")].map(|(mut calls, stdout)| {
            for call in &mut calls {
                call.id.request = 0;
            }
            run(calls, 0, stdout)
        });

    assert_eq!(problems(FaultKind::Error, &clean, &faulty), []);
}

#[test]
fn clean_runs_are_compared_as_masked_and_unordered_lines() {
    let first = run(whole(0..4), 0, "09:30:01 a: {0}\n09:30:02 b: {1}");

    assert_eq!(unstable_line(&first, &run(whole(0..4), 0, "09:31:01 b: {1}\n09:31:02 a: {0}")), None);
    assert!(unstable_line(&first, &run(whole(0..4), 0, "a: {0}\nb: {1}\nprocess 4711")).is_some());
}

#[test]
fn failure_is_a_crash_only_after_a_transient_fault() {
    let clean = run(whole(0..4), 0, "{0}\n{1}\n{2}\n{3}");
    let faulty = run(refused(1, 1..4), 1, "{1}\n{2}\n{3}");

    assert_eq!(problems(FaultKind::Error, &clean, &faulty), [ProblemKind::Crashes]);
    for kind in [FaultKind::Burst, FaultKind::Down, FaultKind::Rejected, FaultKind::Truncated, FaultKind::Empty] {
        assert_eq!(problems(kind, &clean, &faulty), []);
    }
}

#[test]
fn failed_run_discards_replies_that_it_keeps_in_no_form() {
    let failed = |stdout| run(refused(1, 1..4), 1, stdout);
    let printing = run(whole(0..4), 0, "{0}\n{1}\n{2}\n{3}");
    let scoring = run(whole(0..4), 0, "a 7\nb 5\nc 9\nd 2");

    assert_eq!(problems(FaultKind::Down, &printing, &failed("")), [ProblemKind::Discards]);
    assert_eq!(problems(FaultKind::Down, &printing, &failed("{1}")), []);
    assert_eq!(problems(FaultKind::Down, &scoring, &failed("b 5\nc 9\nd 2")), []);
    assert_eq!(problems(FaultKind::Down, &printing, &with_file(failed(""), "state.sqlite", None)), []);
}

#[test]
fn last_draft_keeps_the_work_of_the_earlier_ones() {
    let mut drafts = whole(0..4);
    for (call, start_s) in drafts.iter_mut().rev().zip([0.0, 1.0, 2.0, 3.0]) {
        call.start_s = start_s;
        call.input_tokens = if call.reply > 1 { 100 } else { 10 };
    }
    let calls = [&[logged(0, Answer::Refused(400))], &drafts[1..]].concat();

    assert_eq!(problems(FaultKind::Rejected, &run(drafts, 0, "{0}"), &run(calls, 1, "{1}")), []);
}

#[test]
fn repeats_are_finished_calls_or_more_than_ten_attempts() {
    let clean = run(whole(0..4), 0, "");
    for (calls, repeats) in
        [([refused(1, 1..4), whole(0..4)].concat(), true), (refused(10, 0..4), true), (refused(9, 0..4), false)]
    {
        assert_eq!(problems(FaultKind::Burst, &clean, &run(calls, 0, "")) == [ProblemKind::Repeats], repeats);
    }
}

#[test]
fn plan_takes_the_call_that_ended_first_and_skips_what_cannot_apply() {
    let clean = run(whole(0..4), 0, "");
    let all = Selection(FaultKind::ALL.map(|kind| (kind, None)).to_vec());

    let plan = Plan::new(&all, &clean, &clean, true);

    assert!(plan.faults.iter().all(|fault| fault.call == Some(CallId { request: 3, number: 0 })));
    assert_eq!(plan.faults.len(), 8);
    let skipped =
        [(FaultKind::Hang, Skip::RealClock), (FaultKind::Cut, Skip::NoStream), (FaultKind::Dropped, Skip::NoStream)];
    assert_eq!(plan.skipped, skipped);
}

#[test]
fn plan_takes_the_first_call_if_the_prompts_change() {
    let selection = Selection(vec![(FaultKind::Error, Some("summarise".to_owned()))]);

    let plan = Plan::new(&selection, &run(whole(0..2), 0, ""), &run(whole(2..4), 0, ""), false);

    assert_eq!(plan.faults[0].call, None);
    assert_eq!(plan.unstable_steps, ["summarise"]);
}

#[test]
fn plan_takes_a_later_turn_of_a_conversation_if_its_prompt_repeats() {
    let selection = Selection(vec![(FaultKind::Error, None)]);
    let mut calls = whole(0..4);
    calls[0].turn = 2;
    calls[1].turn = 1;
    let clean = run(calls, 0, "");
    let chosen = |second: &SeenRun| Plan::new(&selection, &clean, second, false).faults[0].call.unwrap().request;

    assert_eq!(chosen(&clean), 1);
    assert_eq!(chosen(&run(whole(2..4), 0, "")), 3);
}

/// The first item gets this text instead of its reply.
fn damaged(text: &str) -> Vec<LoggedCall> {
    [vec![LoggedCall { text: text.to_owned(), ..logged(0, Answer::Damaged) }], whole(1..4)].concat()
}

#[test]
fn null_in_the_place_of_an_empty_reply_is_no_warning() {
    let clean = run(whole(0..4), 0, "kettle: {0}\ntoaster: {1}");
    for (stdout, is_ignored) in [("kettle: None\ntoaster: {1}", true), ("kettle: no text\ntoaster: {1}", false)] {
        let faulty = SeenRun { successes: 4, failures: 0, ..run(damaged(""), 0, stdout) };
        let verdict = judge(FaultKind::Empty, &clean, true, &faulty, &|_| None);
        assert_eq!(matches!(verdict.behaviour, Behaviour::Ignores), is_ignored, "{stdout}");
    }
}

#[test]
fn half_a_stream_beside_a_changed_count_is_in_doubt() {
    let clean = run(whole(0..4), 0, "{0}\n{1}\nWrote 18 words");
    for (stdout, is_in_doubt) in [
        ("The kettle leaks at its\n{1}\nWrote 13 words", true),
        ("The kettle leaks at its\n{1}\nWrote 13 words\nOne is incomplete", false),
        ("{1}\nWrote 8 words", false),
    ] {
        let verdict =
            judge(FaultKind::Cut, &clean, true, &run(damaged("The kettle leaks at its"), 0, stdout), &|_| None);
        assert_eq!(verdict.symptoms, []);
        assert_eq!(verdict.doubtful_warning.is_some(), is_in_doubt, "{stdout}");
    }
}
