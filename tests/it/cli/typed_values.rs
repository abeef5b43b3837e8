//! Values as people type them, in the parsers, in scenarios and in flags.

use brooks::internal::problem::quantity::{count, duration, fraction, money, money_per_hour, number, range_ends, size};
use proptest::prelude::*;

use crate::support::binary::brooks;

#[test]
fn duration_parser_gives_same_value_for_all_notations() {
    let texts = "5400 sec|1.5 hours|1,5 h|1:30:00|1h30|1:30 h|90:00 min|90 Mins.|1 hour and 30 minutes|1 hr, 30 min|PT1H30M|\
                 0 days 01:30:00|5_400s|5 400 s|90:00.0";
    for text in texts.split('|') {
        assert_eq!(duration(text), Ok(5400.0), "{text}");
    }
    assert_eq!(duration("2m05"), Ok(125.0));
    assert_eq!(duration("1 day, 2:03:04.5"), Ok(93_784.5));
}

#[test]
fn duration_errors_suggest_only_equivalent_spellings() {
    for (text, message) in [
        ("1:30", "1:30 is ambiguous; write \"1h 30m\" or \"1m 30s\""),
        ("1,500 s", "1,500 is ambiguous; write 1500 or 1.500"),
        ("1_000", "1_000 has no unit; write \"1000s\""),
    ] {
        assert_eq!(duration(text), Err(message.to_owned()));
    }
    for text in ["1:75:00", "1/2 h", "10-20m", "1h90", "5s3", "1.2.3s", "3M", "P1M", "-0:30:00", "1 30"] {
        assert!(!duration(text).expect_err(text).contains("write"), "{text}");
    }
}

#[test]
fn parses_numbers_fractions_and_money() {
    for text in ["1100", "1_100", "1.1k", "1,1 K", "1,100.0", "1'100", "1.1e3"] {
        assert_eq!((number(text), count(text)), (Ok(1100.0), Ok(1100)), "{text}");
    }
    assert_eq!((count("200,000"), size("200,000 tokens")), (Ok(200_000), Ok(200_000.0)));
    assert_eq!((fraction("0.7 %"), fraction("0,125")), (Ok(0.007), Ok(0.125)));
    for text in ["$1,500", "1500usd", "USD 1500", "$1.5k", "1500 $", "1500 dollars"] {
        assert_eq!(money(text), Ok(1500.0), "{text}");
    }
    assert_eq!((money_per_hour("$1/min"), money_per_hour("60usd/h")), (Ok(60.0), Ok(60.0)));
    for wrong in [number("1,500"), number("5m"), number("nan"), fraction("10"), money("5 EUR"), money("$-5")] {
        assert!(wrong.is_err(), "{wrong:?}");
    }
}

#[test]
fn range_parser_distinguishes_ranges_from_numbers_and_names() {
    for text in ["1..4", "1..=4", "1-4", "1 \u{2013} 4", "1 to 4"] {
        assert_eq!(range_ends(text), Some(("1", "4")), "{text}");
    }
    for text in ["1e-3", "-4", "gpt-5", "2026-03-14"] {
        assert_eq!(range_ends(text), None, "{text}");
    }
}

#[test]
fn sweep_gives_same_rows_for_values_with_and_without_units() {
    let sweep = |flags: &str, [latency, rate, price, calls, axis]: [&str; 5]| {
        let scenario = format!(
            "workload: {{ tasks: [{{ id: 1k }}, {{ id: 1_000 }}] }}\nprices: {{ output: {price} }}\nlimits: {{ calls: {calls} }}\n\
             team: {{ profile: {{ latency: {latency}, error_rate: {rate} }} }}\nsweep: {{ profile.detection: {axis} }}"
        );
        brooks(format!("sweep - --format json {flags}").as_str()).stdin(scenario.as_bytes()).run().json()["rows"].take()
    };
    let typed = sweep("-n 1-2 -r 1_0 --set prices.input=$2", ["1:30:00", "10%", "$5", "1k", "[50%, 100%]"]);
    assert_eq!(typed.as_array().map(Vec::len), Some(4));
    assert_eq!(typed, sweep("-n 1..2 -r 10 --set prices.input=2", ["5400s", "0.1", "5", "1000", "[0.5, 1]"]));
    brooks("run hello --set team.agents=$5").run().fails(2, "team.agents");
    brooks("run hello --set prices.input=2,500").run().fails(2, "write 2500 or 2.500");
}

#[test]
fn run_reads_scenario_pasted_with_markdown_fence() {
    let pasted = "```yaml\nworkload:\u{a0}{ chain: { tasks: 2 } }\nteam: { profile: { latency: 90 sec } }\n```\n";
    assert_eq!(brooks("run - --format json").stdin(pasted.as_bytes()).run().json()["metrics"]["makespan_s"], 180.0);
}

proptest! {
    #[test]
    fn parsers_return_finite_values_or_errors(text in "[-0-9.,:_ $%/ekMhmsPT\u{2212}\u{a0}]{0,10}|.{0,8}") {
        for parse in [duration, size, number, fraction, money, money_per_hour] {
            prop_assert!(parse(&text).ok().is_none_or(f64::is_finite));
        }
    }
}

#[test]
fn count_that_may_be_one_number_or_two_is_refused_with_both_spellings() {
    let sweep = |tokens: &str| {
        let flags = ["sweep", "--tasks=2", "-n=1", "-r=2", "--latency=3s", "--format=json", "--input-tokens", tokens];
        brooks(&flags[..]).run()
    };
    sweep("2,500").fails(2, "write 2500 for one number, or '2, 500' for two values");
    sweep("6.000").fails(2, "write 6000 or 6");
    for (tokens, rows) in [("2500", 1), ("2, 500", 2)] {
        assert_eq!(sweep(tokens).json()["rows"].as_array().map(Vec::len), Some(rows));
    }
}

#[test]
fn short_key_one_letter_from_a_common_one_is_refused() {
    let run = |setting: &str| brooks(&format!("run --tasks 8 --latency 20s --set {setting}")).run();
    run("agent=4").fails(2, "did you mean \"agents\"? If not, write team.profile.variation.agent");
    run("task=4").fails(2, "did you mean \"tasks\"?");
    run("variation.agent=0.1").exits(0);
}

#[test]
fn unknown_key_of_a_step_gets_a_suggestion_from_the_keys_of_steps() {
    let run = |key: &str| {
        let scenario = format!("workload: {{ workflow: [{{ role: a, {key}: 2, time: 10s }}] }}");
        brooks("run -").stdin(scenario.as_bytes()).run()
    };
    run("count").fails(2, "did you mean \"items\"?");
    assert!(!run("seed").exits(2).stderr.contains("did you mean"));
}

#[test]
fn list_that_may_be_a_decimal_comma_is_refused_with_both_spellings() {
    for (flag, typed, number, list) in [
        ("--error-rate", "0,1", "0.1", "0, 1"),
        ("--conflict-probability", "0,05", "0.05", "0, 05"),
        ("--serial", "2,5%", "2.5%", "2%, 5%"),
        ("--spread", "0,5", "0.5", "0, 5"),
        ("--latency", "1,5s", "1.5s", "1s, 5s"),
    ] {
        let run = |value| {
            let latency = if flag == "--latency" { &[][..] } else { &["--latency", "1s"] };
            brooks(&[&["sweep", "--tasks", "2", "-n", "1", "-r", "2", "--dry-run", flag, value], latency].concat()[..])
                .run()
        };

        run(typed).fails(2, &format!("write {number} for one number, or '{list}' for two values"));
        run(number).done();
        assert!(!run(list).stderr.contains("ambiguous"), "{flag} {list}");
    }
}

#[test]
fn axis_of_shares_or_times_refuses_a_decimal_comma() {
    for command in ["sweep hello --dry-run", "new - --tasks 4", "replay traces/centralized.steps.jsonl"] {
        brooks(&format!("{command} --axis error_rate=0,1"))
            .run()
            .fails(2, "write 0.1 for one number, or '0, 1' for two");
    }

    for list in ["error_rate=0, 1", "error_rate=0,0.1", "latency.cv=0,1", "agents=1,5"] {
        let sweep = ["sweep", "--tasks", "8", "--latency", "1s", "--dry-run", "--axis", list];
        brooks(&sweep[..]).run().done();
    }
}
