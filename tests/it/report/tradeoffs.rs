//! The answer of a sweep shows the price of its advice, and the effect of each assumption.

use crate::support::binary::{brooks, done};
use crate::support::text::flat;

const CONFLICTING: &str = "--tasks 12 --latency 15m --conflict-probability 0.4 -n 1,4,12 -r 20";
const GROWING: &str = "--tasks 10 --latency 30s --set scaling=scaled --set slots=4 -n 1,2,4,8 -r 4";

fn sweep(flags: &str) -> String {
    flat(&done(&format!("sweep {flags}")))
}

#[test]
fn cheaper_choice_gives_its_saving_in_the_unit_of_the_table() {
    let rows = brooks(&format!("sweep {CONFLICTING} --set diagnosis.runs=0 --format json")).run().json()["rows"].take();
    let calls = |row: usize| rows[row]["llm_calls.mean"].as_f64().unwrap();
    let saving = format!("{:.0} %", 100.0 * (1.0 - calls(1) / calls(2)));

    for (settings, ending) in [
        ("", format!("make {saving} fewer calls.")),
        ("--set tokens.system=900", format!("use {saving} fewer tokens.")),
        ("--set tokens.system=900 --set prices.input=3", format!("cost {saving} less.")),
    ] {
        let text = sweep(&format!("{CONFLICTING} --set diagnosis.runs=0 {settings}"));
        assert!(text.contains("4 agents take") && text.contains(&format!("longer and {ending}")), "{text}");
    }
}

#[test]
fn cheaper_team_that_takes_over_twice_as_long_is_not_offered() {
    let text = sweep("--tasks 64 --latency 1m --conflict-probability 0.05 -n 1,64 -r 4 --set diagnosis.runs=0");
    assert!(text.contains("Use 64 agents") && !text.contains("longer and"), "{text}");
}

#[test]
fn slower_team_of_equal_cost_is_advised_for_its_size() {
    let text = sweep("--tasks 22 --serial 45% -n 1,2,3,4");
    assert!(text.contains("the smallest team within 10 % of the fastest tried, which costs about the same."), "{text}");
}

#[test]
fn losses_are_those_of_the_advised_team_unless_a_capacity_stops_the_gain() {
    let job = "--tasks 40 --serial 50% --error-rate 0.3 -n 1,2,16,20 -r 10";
    let free = sweep(job);
    assert!(free.contains("Use 16 agents") && free.contains("16 agents would take"), "{free}");

    let limited = sweep(&format!("{job} --set slots=2"));
    assert!(limited.contains("Use 2 agents") && !limited.contains("20 agents would take"), "{limited}");
    assert!(
        limited.contains("ore than 2 agents") && limited.contains("because of the shared model server."),
        "{limited}"
    );
}

#[test]
fn growing_job_is_not_advised_more_agents_for_little_more_work() {
    // The serial task counts once, so 8 agents on 4 slots do 73 tasks in 19 steps, and 4 agents do 37 in 10.
    for runs in ["", "--adaptive"] {
        let text = sweep(&format!("{GROWING} --serial 10% {runs}"));
        assert!(text.contains("Use 4 agents: 3.7 times as much work per hour"), "{text}");
        assert!(text.contains("8 agents would do 4 % more, at about the same cost per unit of work."), "{text}");
    }
}

#[test]
fn long_calls_get_their_sustained_rate_beside_the_opening_burst() {
    let text = sweep("--tasks 100 --latency 5m -n 1,50 --set tokens.system=9900 --set diagnosis.runs=0");
    let demand = "50 requests and 500 k tokens at the start, and a sustained 10 requests and 100 k tokens a minute.";
    assert!(text.contains(demand) && text.contains("add --rate-limit requests=N,tokens=N."), "{text}");
}

#[test]
fn answer_warns_of_used_up_retries_in_place_of_the_note() {
    let line = "sweep --tasks 200 --latency 4s -n 16,32 --set requests_per_minute=100 -r 4 --set diagnosis.runs=0";
    let ran = brooks(line).run().exits(0);
    let text = flat(&ran.stdout);

    assert!(text.contains("so that calls use up their retries about"), "{text}");
    assert!(text.contains("A client that keeps to the limit's pace needs 16 agents and 2m 03s"), "{text}");
    assert!(!ran.stderr.contains("attempts"), "{}", ran.stderr);

    let notes = brooks(&format!("{line} --format json")).run().json()["notes"].take();
    assert!(notes.as_array().unwrap().iter().any(|note| note["code"] == "meaning" && note["key"] == "rate_limits"));
}

#[test]
fn team_that_loses_calls_to_the_limit_is_not_advised() {
    // The limit allows a call every 2 s, which keeps ten agents busy.
    let job = "--tasks 100 --latency 20s --rate-limit 30 -n 5,10,20 --set diagnosis.runs=0";
    let waiting = "--set rate_limits.when_limited=wait";
    for command in ["sweep -r 4", "optimal"] {
        let text = flat(&done(&format!("{command} {job}")));
        assert!(text.starts_with("Use 10 agents: 3m 20s"), "{text}");
        assert!(text.contains("With 20 agents (") && text.contains("makes calls use up their retries."), "{text}");
        assert!(text.contains(&format!("waits its turn, add {waiting}.")), "{text}");
        assert!(done(&format!("{command} {job} {waiting}")).starts_with("Use 20 agents"));
    }
}

#[test]
fn offered_waiting_client_ends_the_warning_on_retries() {
    let job = "--tasks 25 --latency 2s -n 1 -r 3 --set diagnosis.runs=0";
    let setting = "--set rate_limits.when_limited=wait";

    let refused = sweep(&format!("{job} --rate-limit 4 --set retry.retry_after=false"));
    assert!(refused.contains(&format!("waits its turn, add {setting}.")), "{refused}");
    let waiting = sweep(&format!("{job} --rate-limit 4 {setting}"));
    assert!(!waiting.contains("retries"), "{waiting}");

    let failing = sweep(&format!("{job} --rate-limit 5000 --set api_errors.rate=0.6"));
    assert!(failing.contains("use up their retries") && !failing.contains(setting), "{failing}");
}

#[test]
fn assumptions_that_do_not_fit_the_table_become_three_sentences() {
    let text = done("sweep --tasks 12 --latency 30s --error-rate 0.1 -n 1,4 -a self_claim,lead_dynamic -r 10");
    let (_, assumed) = text.split_once("\nAssumed:\n").expect(&text);

    assert_eq!(assumed.matches(" Otherwise, ").count(), 3, "{text}");
    assert_eq!(assumed.matches(".\n    --set ").count(), 3, "{text}");
    assert!(assumed.lines().rev().nth(1).unwrap().starts_with("  -v lists "), "{text}");
}

#[test]
fn table_counts_only_the_calls_that_were_served() {
    let text = done("sweep --tasks 40 --latency 1s -n 16 --set requests_per_minute=10 -r 2 --set diagnosis.runs=0");
    let row = text.lines().find(|line| line.starts_with("      16  ")).expect("a row");
    assert!(row.ends_with("  40"), "{text}");
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn cause_that_was_not_measured_is_marked() {
    // A client that ignores Retry-After is refused so often that the search for causes runs out of events.
    let job = "--tasks 240 --latency 12s --error-rate 0.2 --set requests_per_minute=15 --set retry.retry_after=false";
    let text = sweep(&format!("{job} --axis requests_per_minute=15,500 -n 1,8,64 -r 3"));
    assert!(text.contains("without the rate limit 9") && text.contains("without errors not measured"), "{text}");
}

#[test]
fn effect_of_an_assumption_is_what_pasting_its_setting_gives() {
    let job = "--tasks 4 --latency 30s -n 1,4";
    let answer = brooks(&format!("sweep {job} --format json")).run().json();
    let pasted = brooks(&format!("sweep {job} --set latency.cv=0.5 -r 1000 --format json")).run().json();
    let quoted = answer["assumed"][0]["effects"][0]["after"].as_f64().unwrap() - 30.0;
    let truth = pasted["rows"][1]["makespan_s.mean"].as_f64().unwrap() - 30.0;

    assert!((quoted - truth).abs() < 0.25 * quoted, "{quoted} against {truth}");
    assert!(sweep(job).contains("try instead rough effect on 4 agents task times never vary --set latency.cv=0.5"));
}

#[test]
fn effect_on_another_team_is_set_apart_from_the_heading() {
    let job = "--tasks 80 --serial 5% --latency 30s --conflict-probability 0.05 --budget 2usd -r 10";
    let text = sweep(&format!("{job} --model claude-sonnet-5 --input-tokens 6000 --output-tokens 800"));
    assert!(text.contains("rough effect on 6 agents") && text.contains("more time (but on 64 agents)"), "{text}");
}

#[test]
fn timeout_of_the_providers_clients_is_tried() {
    let text = sweep("--tasks 40 --latency 10s -n 1,8 --set api_errors.timeout_rate=0.05 -r 4");
    assert!(text.contains("--set api_errors.timeout=600s") && text.contains("times as long"), "{text}");
}

#[test]
fn setting_for_a_swept_rate_limit_is_offered_in_a_form_that_is_accepted() {
    let job = "--tasks 24 --latency 10s -n 1,8 --axis requests_per_minute=15,20 -r 2";
    let setting = "--axis rate_limits.burst=1";
    assert!(sweep(job).contains(setting));
    assert!(!sweep(&format!("{job} {setting}")).contains("may come at once"));
}

#[test]
fn setting_with_parameters_keeps_the_architecture_of_the_flag() {
    let line = "sweep --tasks 4 -n 3 -r 2 -a lead_dynamic --format json --set";
    let mut words: Vec<&str> = line.split(' ').collect();
    words.push("architecture={ lead_dynamic: { per_call: one } }");
    assert!(!brooks(&words[..]).run().json()["notes"].to_string().contains("overrides"));
}

#[test]
fn advice_across_conditions_has_its_price_and_names_only_the_axes_that_change_it() {
    let job = "--tasks 12 --latency 20s,60s --conflict-probability 0,0.6 -n 1,8,12 -r 20 --set diagnosis.runs=0";
    let text = sweep(&format!("{job} --input-tokens 1000 --output-tokens 100 --set prices.input=10"));

    assert!(text.contains("The best team depends on the conflict probability: use 8 to 12 agents."), "{text}");
    assert!(text.contains("A run costs $0.12 to $") && text.contains("as much as with one agent."), "{text}");
}

#[test]
fn assumption_that_saves_time_by_skipping_work_shows_even_a_few_wrong_tasks() {
    let text = sweep("--tasks 50 --latency 10s --error-rate 0.03 -n 1,50 -r 4");
    assert!(text.contains("of the tasks end up wrong, ") && text.contains("--set detection=0"), "{text}");
}
