//! The lines of a sweep's screen on the agents, the laws and the bottleneck, on jobs whose figures are known exactly.

use serde_json::json;

use crate::support::binary::{brooks, screen, sweep_json};

/// One agent needs 800 s. Eight need 80 s for the serial tasks and 90 s for the rest, or 100 s without the chain.
const SERIAL_TENTH: &str = "
workload: { amdahl: { tasks: 80, parallel_fraction: 0.9, free: after } }
team: { profile: { latency: 10s } }
sweep: { agents: [1, 2, 4, 8] }
replications: 2
";

/// Four slots allow a speedup of 4.
const FOUR_SLOTS: &str = "
workload: { tasks: 32 }
team: { profile: { latency: 10s } }
servers: [{ slots: 4 }]
sweep: { agents: [1, 2, 4, 8, 16] }
replications: 2
";

#[track_caller]
fn assert_says(text: &str, sentences: &[&str]) {
    let joined = text.split_whitespace().collect::<Vec<_>>().join(" ");
    for sentence in sentences {
        assert!(joined.contains(sentence), "{sentence}\n{text}");
    }
}

#[test]
fn one_curve_gets_its_speedup_its_agents_and_a_line_for_each_law() {
    let text = screen(SERIAL_TENTH, "");

    assert_says(
        &text,
        &[
            "Use 8 agents: 2m 50s, 4.7 times as fast as one.",
            "Agents: 10s a task. Each takes a free task, and no two take the same (self_claim).",
            "Amdahl's law Holds. Every team is within 1 % of the law. Its limit is 10.0x.",
            "Gunther's law Holds. It is the same as Amdahl's law at these sizes (contention σ 0.10).",
        ],
    );
    assert!(!text.contains("tokens") && !text.contains("8 in 10"), "{text}");
    assert!(!text.contains("without dependencies"), "the stated serial share is not a finding: {text}");
}

#[test]
fn hard_limit_replaces_both_verdicts() {
    let text = screen(FOUR_SLOTS, "");

    assert!(!text.contains("Misses"), "{text}");
    assert_says(
        &text,
        &[
            "Limit The shared model server allows no team more than 4.0x. That alone explains the curve.",
            "Bottleneck More than 4 agents do not help, because of the shared model server.",
        ],
    );
}

#[test]
fn bars_show_the_gap_to_the_law_and_are_cut_at_twice_the_best_speedup() {
    let text = brooks("sweep -").stdin(FOUR_SLOTS.as_bytes()).run().done();
    let bar_of = |agents: &str| {
        let row = text.lines().find(|line| line.split_whitespace().next() == Some(agents)).expect("a row");
        row.split_whitespace().last().expect("a bar").to_owned()
    };

    assert_eq!(bar_of("1"), "█".repeat(3));
    assert_eq!(bar_of("8"), "█".repeat(12) + &"░".repeat(12));
    assert_eq!(bar_of("16"), "█".repeat(12) + &"░".repeat(11) + "…");
    assert!(!screen(FOUR_SLOTS, "--format markdown").contains('█'));
}

/// Names the step of a chain that comes before `step`, if there is one.
fn before(step: u32) -> String {
    if step > 1 { format!("s{}", step - 1) } else { String::new() }
}

#[test]
fn screen_figure_page_and_json_quote_one_ranking() {
    let folder = tempfile::TempDir::new().expect("a folder");
    // If the tasks are listed, the serial work is not a share that the user has stated.
    let chain = (1..=8).map(|step| format!("{{ id: s{step}, depends_on: [{}] }}", before(step)));
    let free = (1..=72).map(|task| format!("{{ id: t{task}, depends_on: [s8] }}"));
    let tasks = format!("tasks: [{}]", chain.chain(free).collect::<Vec<_>>().join(", "));
    let job = SERIAL_TENTH.replace("amdahl: { tasks: 80, parallel_fraction: 0.9, free: after }", &tasks);

    let law = sweep_json(&job, "")["laws"][0].take();
    assert_eq!([&law["loss"], &law["causes"][0]["cause"]], ["dependencies", "dependencies"]);
    assert_eq!([&law["causes"][0]["time_saved"], &law["speedup_without_loss"]], [&json!(0.4118), &json!(8)]);

    let text = brooks("sweep - -v -o out").stdin(job.as_bytes()).within(&folder).run().done();
    assert_eq!(text.matches("would take").count(), 1, "{text}");
    for name in ["out/curve.svg", "out/report.html"] {
        let file = std::fs::read_to_string(folder.path().join(name)).expect("a file");
        assert!(file.contains("41 %") && file.contains("dependencies"), "{name}");
    }
}

#[test]
fn remedy_names_the_advised_team_beside_what_stops_the_gain() {
    let text = screen(FOUR_SLOTS, "-n 1,2,4,8,16,32 --set servers[0].slots=6");

    assert_says(&text, &["Use 8 agents", "more than 8 agents do not help", ": with the same 8 agents, "]);
}

#[test]
fn beaten_law_loses_its_column_and_says_why() {
    let text = screen(SERIAL_TENTH, "--set workload.amdahl.free=beside");

    assert_says(&text, &["It does not apply, because the parallel tasks start", "--set workload.amdahl.free=after."]);
    assert_eq!(text.matches("Amdahl").count(), 1, "{text}");
}

#[test]
fn speedups_over_a_slow_lead_are_called_so() {
    let scenario = "
workload: { tasks: 24 }
team:
  profile: { latency: { task: 10s, idle: 0s } }
  members: [{ role: lead, profile: { latency: { task: 30s, idle: 0s } } }]
architecture: lead_dynamic
sweep: { agents: [2, 3, 5] }
replications: 2
";

    assert_says(
        &screen(scenario, ""),
        &["12.0 times as fast as the lead alone", "It does not apply, because speedups are relative to the lead alone"],
    );
}

#[test]
fn few_curves_get_a_column_each_and_a_line_for_what_they_share() {
    let text = screen(FOUR_SLOTS, "--axis servers[0].slots=2,4");

    assert_says(
        &text,
        &[
            "at 16 agents 2 slots 4 slots limit that explains the curve",
            "time saved without the shared model server 88 % 75 %",
        ],
    );
}

#[test]
fn many_curves_get_the_medians_of_their_bounds() {
    let options = "--axis servers[0].slots=2,3,4,16,32,64,128";

    assert_says(
        &screen(FOUR_SLOTS, options),
        &[
            "Amdahl: a fixed job 16.0x 16.0x 2.9x",
            "The tightest bound is the shared model server on 3 of the 7 fixed jobs.",
        ],
    );
    assert_says(&screen(FOUR_SLOTS, &format!("{options} -v")), &["4 of 7 fixed jobs reach Amdahl's bound."]);
}

#[test]
fn profiles_written_as_maps_are_called_by_name_or_by_the_keys_that_differ() {
    let scenario =
        |profiles: &str| format!("workload: {{tasks: 8}}\nsweep: {{agents: [1, 2, 4], team.profile: [{profiles}]}}");
    for (profiles, name) in [
        ("{name: slow, latency: 20s}, {name: fast, latency: 10s}", "fast"),
        ("{latency: 20s, detection: 1}, {latency: 10s, detection: 1}", "{latency: 10s}"),
        ("{latency: 20s}, {latency: 10s}", "{latency: 10s}"),
    ] {
        let text = screen(&scenario(profiles), "-r 2");
        assert_says(&text, &[&format!("Use 4 agents with profile {name}: 20.0 s.")]);
        assert_eq!(sweep_json(&scenario(profiles), "-r 2")["laws"].as_array().map(Vec::len), Some(2));
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn few_curves_with_long_names_get_medians_and_their_columns_only_on_request() {
    let [plain, verbose] = ["", "-v"].map(|more| brooks(&format!("sweep discovery -r 3 {more}")).run().done());

    assert!(plain.contains("median at 16 agents") && !plain.contains("% of it)"), "{plain}");
    assert_eq!(verbose.matches("\n  Amdahl's law ").count(), 6, "{verbose}");
}

#[test]
fn wide_table_drops_the_times_before_the_speedups_and_shows_them_on_request() {
    let command = "sweep --tasks 20 --serial 0,5%,20%,50% --latency 100s -n 1..8 -r 2 --set diagnosis.runs=0";
    let [plain, verbose] = ["", " -v"].map(|more| brooks(&format!("{command}{more}")).run().done());

    // Eight agents need three rounds for 20 tasks.
    assert_says(&plain, &["One agent takes 33m 20s", " 8 6.7x 8.0x"]);
    assert_says(&verbose, &[" 8 5m 00s 6.7x 8.0x"]);
}

#[test]
fn stated_sizes_get_the_shape_of_their_curve() {
    assert_says(&screen(SERIAL_TENTH, ""), &["Shape The speedup keeps rising up to 8 agents."]);
    assert_says(&screen(FOUR_SLOTS, ""), &["Shape The speedup levels off at 4 agents."]);
    assert!(!brooks("sweep --tasks 8 --latency 10s -r 2").run().done().contains("Shape"));
}

#[test]
fn flat_curve_names_its_limit_and_no_parameters() {
    let text = screen(FOUR_SLOTS, "--set servers[0].slots=1");

    assert_says(&text, &["Limit The shared model server allows no team more than 1.00x."]);
    assert!(!text.contains("ideal") && !text.contains('σ'), "{text}");
}

#[test]
fn both_jobs_get_their_own_laws_on_the_screen_and_in_the_verdicts() {
    let folder = tempfile::TempDir::new().expect("a folder");
    let command = "sweep --tasks 32 --serial 25%,50% --latency 10s --axis scaling=fixed,scaled -n 1,2,4,8 -r 2 -o out";
    let text = brooks(command).within(&folder).run().done();

    assert_says(&text, &["8 agents finish the fixed job 1.8 to 2.9 times as fast", "at 8 agents, fixed job"]);
    assert!(!text.contains(", growing job"), "a table without rows: {text}");

    let verdicts = std::fs::read_to_string(folder.path().join("out/verdicts.csv")).expect("a file");
    assert!(verdicts.contains("\n0.5,scaled,self_claim,gustafson,holds,8,4."), "{verdicts}");
    assert_eq!([",amdahl,", ",gustafson,", ",gunther,"].map(|law| verdicts.matches(law).count()), [2; 3]);
}

#[test]
fn limit_that_refuses_calls_also_keeps_a_curve_flat() {
    let text = brooks("sweep --tasks 100 --latency 3s --rate-limit 10 -n 1,2,4,8,16 -r 3").run().done();

    assert!(text.lines().any(|line| line.starts_with("Limit") && line.contains("rate limit")), "{text}");
    assert!(!text.contains("ideal") && !text.contains('σ'), "{text}");
}
