//! What a sweep says about its runs. `tests/accuracy/claims` checks the same findings on generated sweeps.

use serde_json::{Value, json};

use crate::support::binary::{brooks, screen, sweep_json};
use crate::support::json::{assert_near, finding};
use crate::support::text::flat;

/// Returns the screen as one line, and the JSON document.
fn sweep(options: &str) -> (String, Value) {
    let document = brooks(&format!("sweep {options} --format json")).run().json();
    (squeezed(&format!("sweep {options}")), document)
}

fn squeezed(line: &str) -> String {
    flat(&brooks(line).run().stdout)
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn table_shows_time_of_every_point() {
    let line = "sweep hello -r 3 -n 1,2,4,8 -a self_claim,preassigned --axis error_rate=0,0.1,0.2";
    let text = brooks(line).run().done();
    let table: String = text.lines().filter(|line| line.starts_with("  ")).collect();

    for row in brooks(&format!("{line} --format json")).run().json()["rows"].as_array().unwrap() {
        let seconds = row["makespan_s.mean"].as_f64().unwrap().round() as u64;
        let time = format!("{}m {:02}s", seconds / 60, seconds % 60);
        assert!(table.contains(&time), "{time}\n{text}");
    }
}

#[test]
fn sweep_predicts_the_speedup_that_removing_the_bottleneck_would_give() {
    // Without 8 agents, the largest team is the advised one, so the screen has its losses.
    let (text, document) = sweep("lessons/stack -n 1,2,4,16");
    let conflicts = &document["laws"][0]["causes"][1];
    let saved = conflicts["time_saved"].as_f64().unwrap();
    assert_eq!(conflicts["cause"], "conflicts");
    assert!(text.contains(&format!("{:.0} % less time without conflicts", 100.0 * saved)), "{text}");

    let without = brooks("sweep lessons/stack -n 1,16 --set conflict_probability=0 --format json").run().json();
    let freed = document["rows"][3]["speedup.mean"].as_f64().unwrap() / (1.0 - saved);
    let ratio = freed / without["rows"][1]["speedup.mean"].as_f64().unwrap();
    assert!((0.9..1.1).contains(&ratio), "{ratio}");
}

#[test]
fn sweep_with_one_replication_reports_causes_of_lost_time_but_no_scaling_findings() {
    let (_, document) = sweep("hello -r 1 -n 1,2,4,8 -a self_claim,preassigned");
    let findings = document["answer"]["findings"].as_array().unwrap();
    // The diagnosis has runs of its own.
    let is_diagnosed = |finding: &Value| ["loss", "remedy", "split"].iter().any(|kind| finding["kind"] == *kind);
    assert!(findings.iter().all(is_diagnosed), "{findings:?}");
}

#[test]
fn failed_runs_are_explained_by_the_limit_that_stops_them() {
    let (text, document) = sweep("hello -r 10 -n 1,2,4,8 -a self_claim --set limits.time=8m");
    assert_eq!(finding(&document, "failure")["limit"], "limits.time");
    assert!(text.contains("limits.time") && text.contains("finished"), "{text}");
}

#[test]
fn advice_is_marked_uncertain_when_few_runs_could_miss_rare_failures() {
    let line = "sweep hello -r 10 -n 1,4 -a self_claim --set api_errors.rate=0.0005 --set retry.attempts=1";
    let advised = brooks(&format!("{line} --format json")).run().json()["answer"]["advised"].clone();
    assert!(advised.as_array().unwrap().iter().all(|team| team["settled"] == false), "{advised}");
}

#[test]
fn all_commands_name_the_same_bottleneck() {
    for command in ["run", "compare -a self_claim,preassigned", "optimal -a self_claim"] {
        let text = squeezed(&format!("{command} lessons/stack"));
        assert!(text.contains("less time without conflicts"), "{command}: {text}");
    }
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn output_folder_contains_html_report() {
    let folder = tempfile::TempDir::new().unwrap();
    brooks("sweep hello -r 3 -o out").within(&folder).run().done();
    assert!(std::fs::read_to_string(folder.path().join("out/report.html")).unwrap().contains("Amdahl"));
}

const RATE_LIMITED: &str = "workload: {amdahl: {tasks: 60, parallel_fraction: 1}}
team: {profile: {latency: 10s}}
rate_limits: [{requests_per_minute: 6, burst: 1, when_limited: wait}]";

#[test]
fn sweep_says_which_team_a_changed_assumption_favours_and_by_how_much() {
    let [plain, verbose] = ["", "-v"].map(|more| screen(RATE_LIMITED, &format!("-n 1,2,4,6 {more}")));
    assert!(verbose.contains("would let 2 agents finish in 49 % less time than 1."), "{verbose}");
    assert!(!plain.contains("would let"), "{plain}");

    let stream = "workload: {stream: {tasks: 200, interarrival: 10s}}\nteam: {profile: {latency: 25s}}";
    let document = sweep_json(stream, "-n 1,2,3,4,6");
    let change = finding(&document, "sensitive");
    // These rows are the advised 3 agents and the favoured 6.
    assert_eq!(change["rows"], json!([2, 4]));
    // The 3 agents would be overloaded, so the saving would depend on the number of tasks.
    assert!(change["time_saved"].is_null(), "{change}");
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn sweep_over_several_rate_limits_says_which_one_its_bottleneck_refers_to() {
    let options = "-n 1,2,4,6 --axis requests_per_minute=6,12,none";
    let document = sweep_json(RATE_LIMITED, options);
    let ceiling = finding(&document, "ceiling");
    assert_eq!(ceiling["cause"], "rate_limit");
    assert_near(&ceiling["value"], 2.0, 0.025);
    assert_near(&ceiling["without_cause"], 6.0, 0.005);

    // Two limits give two speedups, so the text must say which one it means.
    let text = screen(RATE_LIMITED, options);
    assert!(text.contains("Amdahl's law Misses (17 % of it) Misses (33 % of it) Holds (100 % of it)"), "{text}");
    assert!(text.contains("time saved without the rate limit 83 % 67 %"), "{text}");
    assert!(text.contains("6 requests a minute 12 requests a minute no rate limit Amdahl's law"), "{text}");
    assert!(text.contains("tighter bound rate limit 1.0x rate limit 2.0x"), "{text}");
    assert!(ceiling["text"].as_str().unwrap().starts_with("Amdahl's law with 12 requests a minute"), "{ceiling}");
}

#[test]
fn time_range_is_labelled_as_finished_runs_only() {
    let chain = "workload: {chain: {tasks: 5}}\nteam: {agents: 1, profile: {latency: 10s, error_rate: 0.2}}";
    let text = screen(chain, "-r 200 --axis limits.time=55s,65s,200s");

    assert!(text.contains("to 100 % (limits time 200s), within 7 points (95 % confidence)."), "{text}");
    assert!(text.contains("8 in 10 finished") && !text.contains("8 in 10 runs"), "{text}");
}

#[test]
fn saving_from_a_faster_role_is_stated_with_the_settings_it_applies_to() {
    let workflow =
        "workload: {workflow: [{role: search, items: 4, time: 10s, output: 9}, {role: writer, time: 5s, output: 9}]}";
    let text = screen(workflow, "-n 1,2,4 --axis roles.search.time_factor=0.5,1");

    // 10 s instead of 15 s.
    assert!(text.contains("search saves 33 % at a concurrency of 4 with roles.search.time_factor = 1 "), "{text}");
}

#[test]
fn sweep_never_prints_negative_zero_success_rate() {
    let folder = tempfile::TempDir::new().unwrap();
    let free = "workload: {workflow: [{role: sub, items: 6, time: 10s, output: 9}]}\nteam: {agents: 6}\n";
    let limited = format!("{free}rate_limits: [{{requests_per_minute: 2, when_limited: error}}]");
    std::fs::write(folder.path().join("free.yaml"), free).unwrap();
    std::fs::write(folder.path().join("limited.yaml"), limited).unwrap();

    let text = brooks("compare free.yaml limited.yaml").within(&folder).run().stdout;
    assert!(text.contains(" 0 %") && !text.contains("-0 %"), "{text}");
}

#[test]
fn headline_spells_the_key_of_a_workflow_step_as_the_user_did() {
    let workflow = "workload: {workflow: [{role: search, items: 4, time: 10s, output: 9}]}\nteam: {agents: 1}";
    let text = screen(workflow, "--axis search.items=1,2");
    assert!(text.contains("search.items = 2") && !text.contains("workflow.search"), "{text}");
}

#[test]
fn headline_of_a_sampled_sweep_names_team_sizes_with_its_range() {
    let line = "sweep hello -n 1..8 -a self_claim --axis team.profile.error_rate=0,0.01,0.02,0.03,0.04,0.05,0.06,0.07 \
                --design lhs:8 -r 3 --set diagnosis.runs=0";

    let screen = brooks(line).run().done();

    let (answer, _) = screen.split_once("\n\n").unwrap();
    assert!(answer.contains("ranges from") && answer.contains("1 agent"), "{screen}");
}

const FAN_OUT: &str = "workload:
  workflow:
    - {role: planner, time: 2s, input: 500, output: 100}
    - {role: reader, time: 5s, input: 1000, output: 200, per: item}
    - {role: writer, time: 3s, input: 500, output: 300}";

const TWELVE_TASKS: &str = "workload: {amdahl: {tasks: 12, parallel_fraction: 1}}
team: {profile: {latency: {task: 10s, idle: 0s}}}";

#[test]
fn law_verdict_is_limited_to_simulated_sizes() {
    // Twelve tasks do not divide among 5 or 11 agents.
    let text = screen(TWELVE_TASKS, "-r 2 -n 1,2,4,12");
    assert!(text.contains("Every team is within 1 %") && !text.contains("whole tasks"), "{text}");

    let text = screen(TWELVE_TASKS, "-r 2 -n 1..12");
    assert!(text.contains("Every team is within 1 % of the law, allowing for whole tasks"), "{text}");
}

#[test]
fn law_verdict_excludes_sizes_whose_runs_fail() {
    let limited = "workload: {workflow: [{role: sub, items: 12, time: 10s, output: 9}]}
rate_limits: [{requests_per_minute: 30, burst: 6, when_limited: error}]";
    let text = screen(limited, "-r 2 -n 1,2,4,12");
    assert!(text.contains("Every concurrency that finishes is within"), "{text}");
}

#[test]
fn workflow_report_states_equal_times_only_once() {
    let text = screen(FAN_OUT, "-r 2 -n 1,2,4,12 --axis workload.items=4,12");

    assert!(text.contains("A request takes 10.0 s in every case."), "{text}");
    assert!(text.contains("grows 3.0 times, as it predicts"), "{text}");
}

#[test]
fn speedup_and_its_prediction_are_rounded_alike_when_they_are_equal() {
    // Both are 65 s / 20 s = 3.25.
    let text = screen(FAN_OUT, "-r 2 -n 1,2,4,12 --set workload.items=12");
    assert!(text.contains("20.0 s 3.2x 3.2x"), "{text}");
}

#[test]
fn headline_accounts_for_all_points_tied_at_an_end_of_its_range() {
    let server = "workload: {amdahl: {tasks: 16, parallel_fraction: 1}}
team: {agents: 4, profile: {latency: 10s}}
servers: [{slots: 4, contention: 0.3}]";
    let text = screen(server, "-r 2 --axis servers.0.slots=1,4 --axis servers.0.contention=0,1.0");
    assert!(text.contains("to 2m 40s (1 slot, contention 0, and 2 other points)."), "{text}");

    let text = screen(FAN_OUT, "-r 2 -n 4 --axis workload.items=3,4,8");
    assert!(text.contains("from 10.0 s with items = 3 or items = 4 to 15.0 s with items = 8."), "{text}");
}

#[test]
fn workflow_chart_has_a_title() {
    let folder = tempfile::TempDir::new().unwrap();
    std::fs::write(folder.path().join("flow.yaml"), FAN_OUT).unwrap();

    brooks("sweep flow.yaml -r 2 -n 1,2,4 --set workload.items=4 -o out").within(&folder).run().done();

    let figure = std::fs::read_to_string(folder.path().join("out/curve.svg")).unwrap();
    assert!(figure.contains(">A concurrency of 4 is 2.5x as fast as 1, "), "{figure}");
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn merged_shards_include_html_report() {
    let folder = tempfile::TempDir::new().unwrap();
    for shard in 1..=2 {
        brooks(&format!("sweep hello -r 3 --shard {shard}/2 -o out")).within(&folder).run().done();
    }

    brooks("merge out -o merged").within(&folder).run().done();

    assert!(std::fs::read_to_string(folder.path().join("merged/report.html")).unwrap().contains("Amdahl"));
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn html_report_omits_caption_of_missing_table() {
    let folder = tempfile::TempDir::new().unwrap();
    let line = "sweep hello -r 2 -n 1,2,4,8 -a self_claim --set diagnosis.runs=0 -o out \
                --axis error_rate=0,0.05,0.1,0.15,0.2,0.25,0.3,0.35 \
                --axis conflict_probability=0,0.05,0.1,0.15,0.2,0.25,0.3,0.35,0.4";

    let text = brooks(line).within(&folder).run().done();

    let page = std::fs::read_to_string(folder.path().join("out/report.html")).unwrap();
    assert!(text.contains("Swept: 288 combinations"), "{text}");
    assert!(!page.contains("The table:") && !page.contains("From 288 points"));
    assert!(page.contains("largest team tried"));
}

#[test]
fn small_error_margin_appears_only_in_verbose_output() {
    let line = "sweep hello -n 1,4 -a self_claim --set diagnosis.runs=0";

    assert!(squeezed(&format!("{line} -r 2")).contains("Means of 2 runs, within "));
    assert!(!squeezed(&format!("{line} -r 100")).contains("Means of"));
    assert!(squeezed(&format!("{line} -r 100 -v")).contains("Means of 100 runs, within "));
}

/// 24 independent tasks of 10 s that cost $0.36 together.
const INVOICES: &str = "workload: {amdahl: {tasks: 24, parallel_fraction: 1, size: 1000 tokens}}
team: {profile: {latency: 10s}}
architecture: preassigned
prices: {output: 15}";

#[test]
fn optimal_command_counts_every_team_that_meets_the_deadline_even_if_tied() {
    // Four to eight agents take at most 60 s. Six and seven both take 40 s.
    let text = brooks("optimal - --deadline 65s -a preassigned -v").stdin(INVOICES.as_bytes()).run().done();

    assert!(text.contains("5 of 8 teams"), "{text}");
    assert!(text.lines().any(|line| line.trim_start().starts_with("4  ") && line.ends_with("advised")), "{text}");
}

#[test]
fn sweep_states_one_cost_only_for_finished_runs_when_some_are_cut_off() {
    let text = screen(INVOICES, "-r 2 -n 1,3,6 --set limits.time=100s");

    assert!(text.contains("A finished run costs $0.36.") && !text.contains("In every case"), "{text}");
}

#[test]
fn sweep_prints_quality_margin_even_when_times_are_constant() {
    let chain = "workload: {chain: {tasks: 6}}
team: {profile: {latency: 30s, detection: 0, error_rate: 0.5}}
diagnosis: {runs: 0}";

    assert!(screen(chain, "-r 20 -n 1,2").contains("Means of 20 runs, quality within "));
    assert!(!screen(chain, "-r 200 -n 1,2").contains("Means of"));
}

#[test]
fn diagnosis_blames_resource_only_when_agents_queue_for_it() {
    let queued = screen(INVOICES, "-r 2 -n 1,4,8 --set resources.tests.service=10s");
    assert!(queued.contains("Tests allow no team more than 2.00x"), "{queued}");

    // The merges of a chain never overlap.
    let chain = "workload: {chain: {tasks: 6}}
team: {profile: {latency: 10s}}
architecture: merge_queue";
    let document = brooks("sweep - -r 2 -n 1,2,4 --format json").stdin(chain.as_bytes()).run().json();
    let ceiling = finding(&document, "ceiling");
    assert!(ceiling["resource"].is_null() && ceiling["cause"] == "merge_queue", "{ceiling}");
}

#[test]
fn sweep_says_when_its_comparison_of_architectures_covers_only_sizes_above_one() {
    let chain = "workload: {chain: {tasks: 6}}
team: {profile: {latency: 30s}}";
    let text = screen(chain, "-r 2 -n 1,2,3 -a self_claim,lead_dynamic");

    assert!(text.contains("At their best sizes above 1, lead_dynamic takes"), "{text}");
}
