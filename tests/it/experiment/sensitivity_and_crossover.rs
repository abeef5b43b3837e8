//! Questions about a whole range, `sweep --sensitivity` and `sweep --find crossover`: the same answer on any number of threads, and
//! an honest one where there is none.

use serde_json::{Value, json};

use crate::support::binary::brooks;
use crate::support::notes::Notes;

#[track_caller]
fn ends(line: &str, code: i32) -> (String, String) {
    let ran = brooks(line).run().exits(code);
    (ran.stdout, ran.stderr)
}

#[track_caller]
fn json(line: &str) -> Value {
    serde_json::from_str(&ends(&format!("{line} --format json"), 0).0).expect("a document")
}

/// What does not tell the command.
fn body(text: &str) -> &str {
    text.split("\nseed ").next().unwrap_or_default()
}

const RATES: &str =
    "sweep hello -a self_claim,preassigned --axis team.profile.error_rate=0..0.3 --reps 10 --no-progress";

#[test]
#[ignore = "left to CI: repeats a sweep many times"]
fn slow_the_sensitivity_analysis_is_the_same_on_any_number_of_threads() {
    for method in ["sobol:32 --pairs", "morris:12", "sobol:16 --precision 10%"] {
        let line = if method.contains("precision") { RATES.replace("--reps 10 ", "") } else { RATES.to_owned() };
        let on = |threads: u32| ends(&format!("{line} --sensitivity {method} --threads {threads}"), 0).0;
        let one = on(1);
        assert_eq!(body(&one), body(&on(2)), "{method}");
        assert!(one.lines().next().is_some_and(|verdict| verdict.contains("largest effect on time")), "{one}");
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_sensitivity_analysis_finds_that_prices_affect_cost_but_not_time() {
    let line = format!("{RATES} --axis prices.output=5..50 --sensitivity sobol:64");
    let total = |document: &Value, name: &str| {
        let axes =
            document["axes"].as_array().expect("axes").iter().find(|axis| axis["axis"] == name).expect("an axis");
        axes["total"]["estimate"].as_f64().expect("a number")
    };
    let time = json(&line);
    let cost = json(&format!("{line} --of cost"));
    assert!(total(&time, "prices.output").abs() < 1e-12 && total(&cost, "prices.output") > 0.05, "{time} {cost}");
    assert!(time["noise_share"].as_f64().is_some_and(|share| share > 0.0 && share < 0.05), "{time}");
    assert_eq!(time["evaluations"], 64 * 6);
    let (csv, _) = ends(&format!("{line} --format csv"), 0);
    assert!(csv.starts_with("axis,range,first,first.ci95_low,") && csv.lines().count() == 5, "{csv}");
}

#[test]
fn slow_the_sensitivity_analysis_rejects_invalid_or_unanswerable_requests() {
    for (line, code, expected) in [
        ("sweep hello --sensitivity fast:9", 2, "expected morris:R for R walks or sobol:N"),
        ("sweep hello --sensitivity sobol:9 --of cots", 2, "did you mean \"cost\""),
        ("sweep hello --sensitivity morris:9 --pairs", 2, "expected --sensitivity sobol:N"),
        ("sweep hello --sensitivity morris:9 -o out", 2, "cannot be used with"),
        ("sweep hello -n 4 -a solo --sensitivity sobol:4", 2, "needs an axis with several values"),
        ("sweep hello --axis agents --sensitivity sobol:4", 2, "expected PATH=VALUES"),
        ("sweep hello --find crossover --between self_claim", 2, "expected two architectures"),
        ("sweep hello --find crossover --between self_claim,soloo", 2, "unknown architecture"),
        ("sweep hello --find crossover --between self_claim,solo --along agents=4", 2, "expected PATH=LOW..HIGH"),
        ("sweep hello --find crossover --between self_claim,solo --along agents=8..2", 2, "expected PATH=LOW..HIGH"),
        ("sweep hello --find crossover --between self_claim,solo --along team.agnets=1..4", 2, "agnets"),
        ("sweep hello --find crossover --between self_claim,solo --along architecture=1..4", 2, "belong to --between"),
        ("sweep hello --find crossover", 2, "--between"),
        ("sweep hello --find crossover --between self_claim,solo -o out", 2, "cannot be used with"),
        ("sweep hello --max-reps 50", 2, "required"),
        ("sweep hello --of cost", 2, "required"),
        ("sweep conflicts --sensitivity morris:4 --of cost", 2, "has no prices"),
        (
            "sweep lead-bottleneck --find crossover --between lead_dynamic,lead_assigned",
            2,
            "matches 3 values of the scenario's axis",
        ),
        (
            "sweep paper --find crossover --between self_claim,preassigned -n 4..5 --max-reps 100",
            4,
            "self_claim completes less than 99 % of its runs at 2 of 2 values",
        ),
        ("sweep hello --axis team.profile.error_rate=0..1 --sensitivity morris:9 --reps 3", 1, "complete no run"),
    ] {
        let (_, error) = ends(&format!("{line} --no-progress"), code);
        assert!(error.contains(expected), "brooks {line}\n{error}");
    }
    let (text, _) = ends("sweep hello -a solo,self_claim --sensitivity morris:4 --reps 3 --dry-run", 0);
    assert!(text.starts_with("12 evaluations of ") && text.contains("3 runs each: "), "{text}");
}

#[test]
fn crossover_search_reports_between_which_sizes_one_architecture_overtakes_another() {
    let line = "sweep hello --find crossover --between lead_dynamic,solo -n 1..24 --no-progress";
    let (one, _) = ends(&format!("{line} --threads 1"), 0);
    let (two, _) = ends(&format!("{line} --threads 2"), 0);
    assert_eq!(body(&one), body(&two));
    assert!(one.starts_with("lead_dynamic overtakes solo between 2 and 3 agents.\nIts time is "), "{one}");
    let document = json(line);
    let crossing = &document["crossings"][0];
    assert!(crossing["low"] == 2 && crossing["high"] == 3 && crossing["overtakes"] == "lead_dynamic", "{document}");
    // A lead is paid for asking: the team is never cheaper than one agent, nor faster than a team that asks nobody.
    for (line, winner) in [(format!("{line} --of cost"), "solo"), (line.replace("solo", "self_claim"), "self_claim")] {
        let document = json(&line);
        assert_eq!(document["crossings"], json!([]), "{line}");

        let places = document["places"].as_array().expect("places");
        let wins = places.iter().filter(|place| place["standing"]["less"] == winner).count();
        let ties = places.iter().filter(|place| place["standing"]["same"] == true).count();
        assert!(wins > 0 && wins + ties == places.len(), "{document}");
        assert!(document["verdict"].to_string().contains(&format!("No crossover: {winner} ")), "{document}");
    }
    let (csv, _) = ends(&format!("{line} --format csv"), 0);
    assert!(csv.starts_with("at,first.mean,second.mean,difference,"), "{csv}");
}

#[test]
fn slow_a_crossover_is_undecided_when_runs_are_cut_off() {
    // Where all runs are cut off nothing is known; ten runs know little.
    let line = "sweep hello --find crossover --between preassigned,self_claim --along team.profile.error_rate=0.97..1";
    let (text, error) = ends(&format!("{line} --max-reps 10 --no-progress"), 4);
    assert!(text.contains("undecided at") && error.contains("undecided: "), "{text}{error}");
}

/// No setting is ignored silently, and one that matters has no note.
#[test]
#[ignore = "left to CI: runs many commands"]
fn every_command_warns_about_a_setting_that_has_no_effect() {
    for command in [
        "run hello -n 2",
        "compare hello -n 2 -a self_claim,preassigned --reps 5",
        "sweep hello -n 1,2 -a self_claim --reps 5",
        "optimal hello --max-agents 2",
    ] {
        let notes = |set: &str| {
            let ran = brooks(&format!("{command} --set {set}")).run();
            let notes = ran.stderr.lines().filter(|line| line.contains("the same without it"));
            notes.map(str::to_owned).collect::<Vec<_>>()
        };
        let idle = notes("failure.detector.timeout=60s");
        assert!(idle.len() == 1 && idle[0].contains("--set failure.detector.timeout=60s"), "{command}: {idle:?}");
        for matters in ["team.profile.error_rate=0.5", "replications=7"] {
            assert_eq!(notes(matters), [""; 0], "{command}");
        }
    }
    // What replaces an axis decides which teams there are.
    for line in ["sweep hello --reps 5 --set architecture=preassigned", "sweep hello --reps 5 --set agents=2,3"] {
        assert!(!brooks(line).run().stderr.contains("the same without it"), "{line}");
    }
    let document = brooks("run - -n 3 --format json")
        .stdin(b"workload: { tasks: [{id: a}] }\narchitecture: debate\nnetwork: { order: causal }\n")
        .run()
        .json();
    assert_eq!(Notes::from_json(&document).assert_has("no-effect", &["delay and loss"]).key(), Some("network"));
    // A network without messages, for some architectures of a question.
    for command in ["sweep hello -n 1,2 --reps 5", "compare hello -n 2 -a preassigned,self_claim,lead_dynamic --reps 5"]
    {
        let notes = Notes::from_json(&json(&format!("{command} --set network.delay=5s")));
        let note = notes.assert_has("no-effect", &["under preassigned and self_claim,", "only the other"]);
        assert_eq!(note.key(), Some("network"), "{command}");
        assert!(!brooks(command).run().stderr.contains("network"), "{command}");
    }
}

#[test]
fn compare_command_uses_the_swept_sizes_unless_a_team_size_is_set() {
    let scenario = "workload: { amdahl: { tasks: 8, parallel_fraction: 1 } }\nteam: { profile: { latency: 10s } }\n\
        sweep: { agents: [1, 2, 4], architecture: [self_claim, preassigned] }\nreplications: 5";
    let compare = |more: &str| {
        crate::support::binary::brooks(&format!("compare - {more}")).stdin(scenario.as_bytes()).run().done()
    };
    let swept = compare("");
    assert!(swept.starts_with("Use 4 agents"), "{swept}");
    let own = compare("--set team.agents=2");
    assert!(own.contains("Only teams of 2 were compared; -n 1,2,4"), "{own}");
}
