//! Answers name the defaults that move them, and only those.

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::text::flat;

const LED: &str = "
workload: { tasks: 12, size: 1500 tokens }
team: { agents: 4, profile: { latency: 60s, tokens: { system: 20000, per_message: 0 } } }
architecture: { lead_dynamic: { per_call: all } }
sweep: { agents: [1, 4, 13] }
replications: 4
";
const IDLE: &str = "team.profile.latency.idle";

fn ask(scenario: &str, line: &str) -> Value {
    brooks(&format!("{line} --format json")).stdin(scenario.as_bytes()).run().json()
}

fn keys(answer: &Value) -> Vec<&str> {
    answer["assumed"].as_array().expect("studied").iter().map(|it| it["key"].as_str().unwrap()).collect()
}

#[test]
fn commands_that_give_advice_report_the_assumed_latency_of_the_lead() {
    for line in ["sweep -", "run -", "compare - -n 4 -a lead_dynamic,self_claim", "optimal - -n 4,13 -a lead_dynamic"] {
        assert!(keys(&ask(LED, line)).contains(&IDLE), "{line}");
        let screen = brooks(line).stdin(LED.as_bytes()).run().stdout;
        assert!(screen.contains("Assumed:") && screen.contains("--set latency.idle=2s"), "{line}: {screen}");
    }
}

#[test]
fn reported_effect_of_changing_an_assumption_matches_a_sweep_with_that_change() {
    let answer = ask(LED, "run -");
    let assumption = &answer["assumed"][0];
    let effect = &assumption["effects"][0];
    let mean_time = |setting: &str| {
        let sweep = ask(LED, &format!("sweep - -n 4 -r {} --set diagnosis.runs=0 {setting}", effect["runs"]));
        sweep["rows"][0]["makespan_s.mean"].as_f64().unwrap()
    };
    let changed = format!("--set {IDLE}={}", assumption["other_value"].as_str().unwrap());

    assert_eq!(assumption["key"], IDLE);
    assert_eq!(effect["figure"], "time_s");
    assert!((effect["before"].as_f64().unwrap() - mean_time("")).abs() < 1e-6, "{effect}");
    assert!((effect["after"].as_f64().unwrap() - mean_time(&changed)).abs() < 1e-6, "{effect}");
}

#[test]
fn assumption_list_omits_keys_that_are_set_or_swept() {
    assert_eq!(keys(&ask(LED, &format!("sweep - --set {IDLE}=60s --set latency.cv=0"))), [""; 0]);
    assert_eq!(keys(&ask(LED, &format!("sweep - --axis {IDLE}=30s,60s --axis latency.cv=0,1"))), [""; 0]);
}

#[test]
fn assumption_list_omits_default_without_effect() {
    let roomy = "workload: { tasks: 8 }\nteam: { agents: 2, profile: { latency: 10s } }\n\
                 rate_limits: [{ requests_per_minute: 6000 }]";
    assert_eq!(keys(&ask(roomy, "run -")), [""; 0]);
}

#[test]
fn assumptions_are_not_analysed_when_diagnosis_runs_is_zero() {
    assert!(ask(LED, "sweep - --set diagnosis.runs=0")["assumed"].is_null());
}

#[test]
fn terminal_lists_four_assumptions_and_json_lists_all() {
    let bare =
        "workload: { tasks: 4 }\nteam: { agents: 2, profile: { tool_loop: {} } }\nprices: { input: 3, output: 15 }";
    let answer = ask(bare, "run -");
    let screen = brooks("run -").stdin(bare.as_bytes()).run().stdout;

    let rows = screen.split_once("Assumed:").expect("assumptions").1.matches("--set ").count();
    assert_eq!(keys(&answer)[0], "prices.cached_input");
    assert!(keys(&answer).len() > 4 && rows == 4 && screen.contains("--set prices.cached_input=0.3"), "{screen}");
}

#[test]
fn assumption_list_includes_costs_that_default_to_zero() {
    let job = "workload: { tasks: 8 }\nteam: { agents: 4, profile: { latency: 10s } }\nreplications: 1";
    for (settings, key) in [
        ("architecture=debate", "team.profile.tokens.per_message"),
        ("prices.output=15", "workload.size"),
        ("prices.input=3 --set prices.output=15", "team.profile.tokens.system"),
        ("consistency.worktree.conflict=0", "consistency.worktree.merge"),
        ("failure.checkpoint=2s --set crash_rate=0.05", "failure.checkpoint_cost"),
        ("prices.input=3 --set tokens.system=900 --set cached_share=0.5", "prices.cached_input"),
    ] {
        assert!(keys(&ask(job, &format!("run - --set {settings}"))).contains(&key), "{settings}");
    }
}

#[test]
fn assumption_list_includes_default_that_makes_runs_fail() {
    let limited = "workload: { workflow: [{ role: read, per: item, time: 1s, input: 10 }], items: 200 }\n\
                   rate_limits: [{ requests_per_minute: 30 }]\nsweep: { agents: [16] }\nreplications: 4";
    let answer = ask(limited, "sweep -");
    let all = answer["assumed"].as_array().unwrap();
    let waiting = all.iter().find(|it| it["key"] == "rate_limits[0].when_limited").expect("named");
    assert_eq!(waiting["effects"][0]["figure"], "finished");
}

/// Every task writes the same file, so a lock that is held for a whole call makes them run one at a time.
const LOCKED: &str = "
name: locked
workload: { tasks: [{ id: a, writes: [log] }, { id: b, writes: [log] }, { id: c, writes: [log] }] }
team: { agents: 3, profile: { latency: 2m } }
consistency: lock
replications: 3
";
const ERRING: &str = "
name: erring
workload: { tasks: 40 }
team: { agents: 5, profile: { latency: 10s, error_rate: 0.3 } }
replications: 3
";
const HELD: &str = "consistency.lock.held";
const SHORT_LOCKS: &str = "--set lock.held=write";
const BETWEEN: &str = "--between consistency=lock,consistency=optimistic";

#[test]
#[ignore = "left to CI: runs many commands"]
fn every_command_reports_assumed_default_in_every_format() {
    let folder = TempDir::new().unwrap();
    std::fs::write(folder.path().join("locked.yaml"), LOCKED).unwrap();
    std::fs::write(folder.path().join("erring.yaml"), ERRING).unwrap();
    let run = |line: &str| brooks(line).within(&folder).run().exits(0);
    run("sweep locked.yaml -o out");

    for line in [
        "sweep locked.yaml",
        "run locked.yaml",
        "report out",
        "compare locked.yaml erring.yaml",
        "diff locked.yaml erring.yaml",
        "sweep locked.yaml --sensitivity morris:2 --axis agents=2,3 --axis error_rate=0,0.01",
        &format!("compare locked.yaml {BETWEEN}"),
        &format!("diff locked.yaml {BETWEEN}"),
        &format!("sweep locked.yaml --find crossover {BETWEEN} -n 1..3"),
    ] {
        assert!(run(line).stdout.contains(SHORT_LOCKS), "{line}");
        assert!(run(&format!("{line} --format markdown")).stdout.contains(SHORT_LOCKS), "{line}");
        assert!(keys(&run(&format!("{line} --format json")).json()).contains(&HELD), "{line}");

        let csv = run(&format!("{line} --format csv"));
        assert_eq!(csv.stderr.matches(SHORT_LOCKS).count(), 1, "{line}: {}", csv.stderr);
        assert!(!csv.stdout.contains("lock.held"), "{line}");
    }

    let designs = run("compare locked.yaml erring.yaml --format markdown").stdout;
    for (key, scenario) in [("lock.held=", "in locked)"), ("detection=", "in erring)")] {
        assert!(designs.lines().any(|line| line.contains(key) && line.contains(scenario)), "{designs}");
    }
}

#[test]
fn commands_list_the_assumed_lock_duration_when_it_slows_teams_down() {
    let architectures = "-a solo,self_claim,preassigned,work_stealing,lead_dynamic";
    for line in ["optimal - --max-agents 3", "compare -", &format!("sweep - -n 1,3 {architectures}")] {
        assert!(keys(&ask(LOCKED, line)).contains(&HELD), "{line}");
    }
}

#[test]
fn commands_warn_when_the_between_flag_overrides_a_setting() {
    for command in ["compare -", "diff -", "sweep - -n 1..3 --find crossover"] {
        let answer = ask(LOCKED, &format!("{command} {BETWEEN} --set consistency=advisory"));
        let note = &answer["notes"][0];
        assert_eq!(note["key"], "consistency", "{command}");
        assert!(note["text"].as_str().unwrap().contains("values of consistency replace it"), "{note}");

        // A key inside one side reaches that side, so nothing replaces it.
        let answer = ask(LOCKED, &format!("{command} {BETWEEN} --set {HELD}=write"));
        assert!(!answer["notes"].to_string().contains("replace it"), "{command}: {}", answer["notes"]);
    }
}

#[test]
fn sweep_of_plan_reports_assumed_task_time_and_prices() {
    let plan = "# Shop\n\n- [ ] Add the cart\n- [ ] Add the checkout\n- [ ] Send receipts\n";
    let line = "sweep - -n 1,2 -a worktrees -r 4";
    let has_price_note = |answer: &Value| answer["notes"].as_array().unwrap().iter().any(|it| it["key"] == "prices");

    let guessed = ask(plan, line);
    assert!(keys(&guessed).contains(&"workload.time") && has_price_note(&guessed), "{}", guessed["assumed"]);

    let stated = ask(plan, &format!("{line} --set workload.time=20m --set prices.output=4"));
    assert!(!keys(&stated).contains(&"workload.time") && !has_price_note(&stated), "{}", stated["assumed"]);
}

#[test]
fn vote_defaults_are_reported_once() {
    let line = "sweep - --set agreement.of=5 --set team.profile.detection=0";
    let answer = ask(ERRING, line);
    assert!(keys(&answer).contains(&"error_correlation"), "{}", answer["assumed"]);

    let screen = brooks(line).stdin(ERRING.as_bytes()).run().stdout;
    assert_eq!(screen.matches("error_correlation").count(), 1, "{screen}");

    // Five answers that are each wrong half of the time lose half of the votes only if the wrong ones agree.
    assert!(keys(&ask(ERRING, &format!("{line} --set error_rate=0.5"))).contains(&"agreement.options"));
}

#[test]
fn running_a_workflow_reports_the_assumption_that_earlier_outputs_are_billed_as_input() {
    let chain = "workload: { workflow: [{ role: draft, time: 2s, input: 100, output: 1000 }, \
                 { role: edit, time: 2s, input: 100, output: 10 }] }\nprices: { input: 10, output: 10 }";
    let answer = ask(chain, "run -");
    let effect = &answer["assumed"][0]["effects"][0];

    assert_eq!(keys(&answer), ["workload.history"]);
    assert!((effect["before"].as_f64().unwrap() - 0.0221).abs() < 1e-9, "{effect}");
    assert!((effect["after"].as_f64().unwrap() - 0.0121).abs() < 1e-9, "{effect}");
}

#[test]
fn assumptions_that_affect_time_are_listed_before_those_on_unpriced_tokens() {
    let led = "workload: { tasks: 24 }\nteam: { agents: 4, profile: { latency: 20s } }\narchitecture: lead_dynamic";
    let answer = ask(led, "run -");
    assert_eq!(keys(&answer).first(), Some(&IDLE));
    assert_eq!(keys(&answer).last(), Some(&"team.profile.tokens.per_message"));
}

#[test]
fn assumption_list_says_when_another_value_would_lower_the_quality() {
    let markdown = brooks("sweep - --format markdown").stdin(ERRING.as_bytes()).run().stdout;
    assert!(markdown.contains("% of the tasks end up wrong"), "{markdown}");
}

#[test]
fn replay_of_session_prints_one_list_of_assumptions() {
    let screen = brooks("replay docs/annex/session --agents 1..3").run().exits(0).stdout;
    assert!(screen.matches("Assumed:").count() == 1 && screen.contains("--set teamwork.dispatch=0s"), "{screen}");
}

fn note_texts(answer: &Value) -> Vec<&str> {
    answer["notes"].as_array().unwrap().iter().map(|note| note["text"].as_str().unwrap()).collect()
}

#[test]
fn sweep_warns_once_when_an_architecture_axis_resets_parameters_to_defaults() {
    let job = "
workload: { tasks: 12 }
team: { agents: 4, profile: { latency: 50s } }
sweep: { architecture: [lead_dynamic, self_claim] }
replications: 2
diagnosis: { runs: 0 }
";
    let own = "{ lead_dynamic: { per_call: one } }";
    let in_file = format!("{job}architecture: {own}");

    for command in ["sweep -", "compare -"] {
        let answer = ask(&in_file, command);
        let notes = note_texts(&answer);
        assert!(notes.len() == 1 && notes[0].contains("has the default parameters"), "{command}: {notes:?}");
        assert_eq!(answer["notes"][0]["key"], "architecture.lead_dynamic");

        // Unlike a key of the file, a typed setting reaches the axis.
        let by_flag = ask(job, &format!("{command} --set architecture.lead_dynamic.per_call=one"));
        assert_eq!(note_texts(&by_flag), [""; 0], "{command}");
    }

    let repaired = in_file.replace("[lead_dynamic,", &format!("[{own},"));
    let with_defaults = in_file.replace("per_call: one", "per_call: all");
    for scenario in [repaired, with_defaults] {
        assert_eq!(note_texts(&ask(&scenario, "sweep -")), [""; 0], "{scenario}");
    }
}

#[test]
fn sweep_warns_when_a_short_job_benefits_from_the_initial_rate_limit_allowance() {
    let job = "
workload: { tasks: 30, size: 1500 tokens }
team: { agents: 4, profile: { latency: 6s, tokens: { system: 4000 } } }
rate_limits: [{ tokens_per_minute: 40k, when_limited: wait }]
replications: 2
";
    // 165,000 tokens take 247.5 s at the limit's rate. With 40,000 of them at the start, the run takes 193.5 s.
    let answer = ask(job, "sweep -");
    let notes = note_texts(&answer);
    assert!(notes.iter().any(|text| text.contains("at the start") && text.contains("28 % longer")), "{notes:?}");

    for tasks in [4, 300] {
        let answer = ask(job, &format!("sweep - --set workload.amdahl.tasks={tasks}"));
        assert!(!note_texts(&answer).iter().any(|text| text.contains("at the start")), "{tasks}");
    }
}

#[test]
fn assumption_list_shows_effects_on_time_cost_and_quality_together() {
    let priced = format!("{ERRING}prices: {{ input: 1, output: 5 }}");
    let markdown = brooks("run - --format markdown").stdin(priced.as_bytes()).run().stdout;
    let line = markdown.lines().find(|line| line.contains("--set detection=0")).expect("named");

    for effect in ["less time", "lower cost", "end up wrong"] {
        assert!(line.contains(effect), "{line}");
    }
}

#[test]
fn sweep_of_recorded_workflow_prints_one_list_of_assumptions() {
    let line = r#"sweep traces/research.steps.jsonl -n 1,8 -r 4 --set rate_limits=[{"requests_per_minute":10}]"#;

    for format in ["table", "markdown"] {
        let text = brooks(&format!("{line} --format {format}")).run().stdout;
        assert_eq!(text.matches("Assumed:").count(), 1, "{text}");
        assert!(text.contains("calls take as long") && text.contains("when_limited=wait"), "{text}");
    }
}

#[test]
fn one_line_names_the_further_defaults_in_words_or_by_their_keys() {
    let job = "--tasks 12 --error-rate 0.3 --conflict-probability 0.2 -r 4";
    let prices = "--set tokens.system=2000 --set prices.model=claude-sonnet-5";
    // With one size, no default can change the advised team, so all of them are listed here.
    for (size, hint) in [
        ("-n 12", "-v lists 2 more: tokens.cache_lifetime, latency.cv."),
        ("-n 1,12", "-v lists 1 more: task times never vary (team.profile.latency.cv)."),
    ] {
        let screen = flat(&brooks(&format!("sweep {job} {prices} {size}")).run().stdout);
        assert!(screen.contains(hint), "{screen}");
    }
}
