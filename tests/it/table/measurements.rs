//! How `brooks fit` reads tables: curves, columns, containers, doubts and the overview.

use std::fmt::Write as _;

use serde_json::Value;

use crate::support::binary::{Ran, brooks};
use crate::support::files::project;
use crate::support::notes::Notes;

/// Fits a table whose lines are separated by ` / `.
fn fit(table: &str, flags: &str) -> Ran {
    brooks(&format!("fit - --resamples 20 {flags}")).stdin(table.replace(" / ", "\n").as_bytes()).run()
}

/// Returns size, measure, kind, and the speedup of each curve from its smallest to its largest size.
fn reading(table: &str, flags: &str) -> String {
    let json = fit(table, &format!("{flags} --format json")).json();
    let curves = json["curves"].as_array().cloned().unwrap_or_else(|| vec![json.clone()]);
    let text = |value: &Value| value.as_str().expect("a text").to_owned();
    let gain = |curve: &Value| {
        let points = curve["points"].as_array().expect("points");
        let speedup = |index: usize| points[index]["speedup"].as_f64().expect("a speedup");
        format!("{:.1}", speedup(points.len() - 1) / speedup(0))
    };
    let gains: Vec<String> = curves.iter().map(gain).collect();
    format!("{}; {}; {}; {}", text(&json["x"]), text(&json["y"]), text(&curves[0]["kind"]), gains.join(" "))
}

#[track_caller]
fn assert_readings(cases: &[(&str, &str, &str)]) {
    for (table, flags, expected) in cases {
        assert_eq!(reading(table, flags), *expected, "{table} {flags}");
    }
}

#[test]
fn fit_reads_margins_exit_codes_and_the_time_of_agents() {
    for table in [
        "agents,time / 1,1.2 ± 0.1 s / 2,600 ± 20 ms / 4,400 ± 9 ms",
        "agents,time,exit_code / 1,12,0 / 2,6,0 / 4,4,0 / 4,60,124",
        "agents,time,tokens_per_s / 1,12,10 / 2,6,40 / 4,4,90",
    ] {
        assert_eq!(reading(table, ""), "agents; time; time; 3.0", "{table}");
    }
    let range = fit("workers,rate / 1,26–29 img/s / 2,33 img/s / 4,37 img/s", "").exits(2);
    assert!(range.stderr.contains("26–29") && !range.stderr.contains("33 img"), "{range:?}");
}

#[test]
fn fit_groups_rows_into_curves_with_pooled_repetitions() {
    let crossing = "db,users,tps / a,1,10 / a,2,19 / a,4,30 / b,1,20 / b,2,22 / b,4,24";
    let steps = "clock,step,ranks,time / 0.1,1,1,8 / 0.2,2,1,8 / 0.1,1,2,4 / 0.2,2,2,4 / 0.1,1,4,2.5 / 0.2,2,4,2.5";
    assert_readings(&[
        (crossing, "", "users; tps; throughput; 3.0 1.2"),
        (crossing, "--by none", "users; tps; throughput; 1.8"),
        ("run,users,tps / 1,1,9 / 2,1,11 / 1,2,18 / 2,2,20 / 1,4,29 / 2,4,31", "", "users; tps; throughput; 3.0"),
        (steps, "", "ranks; time; time; 3.2"),
    ]);
}

#[test]
fn fit_error_gives_the_speedup_of_each_setup_when_only_two_sizes_exist() {
    let table = "db,users,rps / a,5,10 / a,9,12 / b,5,20 / b,9,18";
    fit(table, "").fails(2, "speedup of 1.20").fails(2, "speedup of 0.90");
}

#[test]
fn fit_chooses_columns_by_header_words_and_units() {
    let cycles = "ranks,cycles/cpu_second / 1,10 / 2,20 / 4,39 / 8,76";
    assert_readings(&[
        ("clients,duration_s,req/s / 1,60,10 / 2,60,18 / 4,60,30", "", "clients; req/s; throughput; 3.0"),
        ("users,tps_per_user,tps / 1,10,10 / 2,9,18 / 4,7,28", "", "users; tps; throughput; 2.8"),
        ("users,avg_latency_ms / 1,10 / 2,12 / 4,20", "", "users; avg_latency_ms; response; 2.0"),
        (cycles, "", "ranks; cycles/cpu_second; throughput; 7.6"),
    ]);
    fit("ranks,cycles/cpu_second / 1,10 / 2,9 / 4,8", "").fails(2, "the rate of one member");
}

#[test]
fn finds_tables_in_json_markdown_and_plain_text() {
    let json = r#"{"host": "a", "results": {"threads": [1, 2, 4], "seconds": [8, 5, 4]}}"#;
    assert_readings(&[
        (json, "", "threads; seconds; time; 2.0"),
        (
            "# Results / | threads | time | / |--|--| / | 1 | 8 s | / | 2 | 5 s | / | 4 | 4 s |",
            "",
            "threads; time; time; 2.0",
        ),
        ("# a comment / threads time / 1 8 / 2 5 / 4 4", "", "threads; time; time; 2.0"),
        ("users,rps / 0,0 / 1,10 / 2,18 / 4,30 / 8,40", "", "users; rps; throughput; 4.0"),
    ]);
}

#[test]
fn reads_wide_tables_as_curves() {
    let bare = "threads,ash,birch,cedar / 1,10,10,10 / 2,19,15,12 / 4,30,20,15";
    assert_readings(&[
        (format!("# queries per second / {bare}").as_str(), "", "threads; ash; throughput; 3.0 2.0 1.5"),
        (bare, "--kind throughput", "threads; ash; throughput; 3.0 2.0 1.5"),
        (bare, "--y cedar,ash --kind throughput", "threads; cedar; throughput; 1.5 3.0"),
        ("threads,ash_ms,birch_ms / 1,9,8 / 2,5,5 / 4,3,4", "", "threads; ash_ms; time; 3.0 2.0"),
        ("threads,ash,birch / 1,9 ms,8 ms / 2,5 ms,5 ms / 4,3 ms,4 ms", "", "threads; ash; time; 3.0 2.0"),
        ("threads,run1,run2 / 1,9,7 / 2,5,5 / 4,4,4", "--kind time", "threads; run1, run2; time; 2.0"),
        ("threads,1,2,4 / wall (s),9,5,3 / speedup,1,1.8,3", "", "threads; wall (s); time; 3.0"),
        ("db,1 thread,2 threads,4 threads / ash,9,5,3 / birch,8,5,4", "--kind time", "threads; ash; time; 3.0 2.0"),
    ]);
    fit(&format!("# results / {bare}"), "").fails(2, "stdin:2").fails(2, "--kind throughput");
    fit(bare, "--y ash,elm").fails(2, "--y elm: no such column");
    fit("n,time,tps / 1,8,1 / 2,4,2 / 4,2,4", "--y time,tps").fails(2, "different kinds");
}

#[test]
fn fit_detects_workload_that_grows_with_team_size() {
    let weak = "workers,input_size,wall_s,speedup / 1,30,40,1 / 2,60,25,1.6 / 4,120,25,1.6 / 8,240,40,1";
    assert_eq!(reading(weak, ""), "workers; wall_s; response; 8.0");
    assert_readings(&[
        ("threads,ops_per_thread,time / 1,50,1 / 2,50,1.1 / 4,50,2", "", "threads; time; response; 2.0"),
        ("gpus,global_batch,step_ms / 1,32,100 / 2,64,105 / 4,128,125", "", "gpus; step_ms; response; 3.2"),
        ("# Weak scaling / nodes,time / 1,100 / 2,98 / 4,125", "", "nodes; time; response; 3.2"),
    ]);
    let uneven = "workers,rows,time / 1,10,5 / 2,10,3 / 4,50,8 / 8,50,5";
    for (table, flags) in [(weak, "--y speedup"), (uneven, "")] {
        let text = fit(table, flags).done();
        assert!(text.starts_with("No verdict") && text.contains("grows with workers"), "{text}");
    }
}

#[test]
fn fit_reports_failed_requests_even_with_few_team_sizes() {
    let text = fit("users,rps,successful,failed / 1,1,30,0 / 2,2,30,0 / 4,4,2,28", "").done();
    assert!(text.starts_with("No verdict") && text.contains("requests failed at users = 4 (93 %)"), "{text}");
    let times = fit("workers,time,successful,failed / 1,9,30,0 / 4,3,24,6", "").exits(0);
    assert!(times.stderr.contains("requests failed at workers = 4 (20 %)"), "{times:?}");
    let rates = fit("users,rps,successful,failed / 5,10,30,0 / 9,12,24,6", "").fails(2, "speedup of 1.20");
    assert!(
        rates.stderr.contains("20 % of the requests failed at 9") && !rates.stderr.contains("infer-p"),
        "{rates:?}"
    );
}

#[test]
fn fit_warns_that_a_steadily_falling_rate_may_be_per_request() {
    assert!(fit("users,tok_s / 1,50 / 2,47 / 4,41 / 8,30", "").done().contains("if it is the rate of one request"));
    assert!(!fit("users,tok_s / 1,50 / 2,90 / 4,60 / 8,30", "").done().contains("warning"));
}

#[test]
fn fit_does_not_suggest_response_times_when_only_one_curve_is_flat() {
    let table = "db,threads,time / a,1,8 / a,2,5 / a,4,3 / b,1,8 / b,2,5 / b,4,4 / c,1,2 / c,2,2.1 / c,4,2.2";
    let ran = fit(table, "").exits(0);
    assert!(!ran.stderr.contains("--kind response"), "{ran:?}");
}

#[test]
fn shows_a_parallel_fraction_near_one_with_enough_digits() {
    let mut table = "ranks,speedup".to_owned();
    for n in [1.0_f64, 8.0, 64.0, 512.0, 2048.0] {
        write!(table, " / {n},{}", n / (1.0 + 2.5e-5 * (n - 1.0))).expect("text");
    }
    let text = fit(&table, "--law amdahl -v").done();
    assert!(
        text.contains("0.999975") && text.contains("share is 0.0025 %") && text.contains("far from any limit"),
        "{text}"
    );
}

#[test]
fn fit_summarises_many_curves() {
    let mut table = "system,threads,time".to_owned();
    for system in 1..=30 {
        for n in [1.0, 2.0, 4.0, 8.0, 16.0] {
            let serial = f64::from(system) / 100.0;
            write!(table, " / s{system},{n},{}", serial + (1.0 - serial) / n).expect("text");
        }
    }
    let text = fit(&table, "").done();
    assert!(text.lines().nth(1).is_some_and(|answer| answer.contains(" 30 curves")), "{text}");
    assert!(text.contains("  s1 ") && text.contains("  s30 ") && !text.contains("  s15 "), "{text}");
}

#[test]
fn distinguishes_setup_labels_from_repetition_labels() {
    for (title, [a, b], gains) in [
        ("run", ["baseline", "patched"], "3.0 1.2"),
        ("iter", ["1000", "5000"], "3.0 1.2"),
        ("run_id", ["3fa9", "c07e"], "1.8"),
        ("prompt_tokens", ["55", "56"], "1.8"),
        ("prompt_tokens", ["64", "128"], "3.0 1.2"),
        ("request_id", ["0", "1"], "1.8"),
        ("file", ["run1.log", "run2.log"], "1.8"),
        ("started", ["2025-01-01 10:00:00", "2025-01-02 10:00:00"], "1.8"),
    ] {
        let table = format!("{title},users,tps / {a},1,10 / {a},2,19 / {a},4,30 / {b},1,20 / {b},2,22 / {b},4,24");
        assert_eq!(reading(&table, ""), format!("users; tps; throughput; {gains}"), "{title}");
    }
}

#[test]
fn fit_infers_label_size_and_metric_columns() {
    let metrics = "n,metric,value / 1,latency,4 / 1,tps,10 / 2,latency,5 / 2,tps,19 / 4,latency,8 / 4,tps,30";
    let modes = "mode,p,cells,time / strong,1,10,8 / strong,2,10,5 / strong,4,10,4 / strong,1,20,15 / strong,2,20,9 / \
                 strong,4,20,5 / weak,1,10,8 / weak,2,20,9 / weak,4,40,10";
    let ragged = "read_ratio,n,tps / .1,1,1 / .1,2,2 / .1,4,3 / .5,1,2 / .5,2,3 / .5,4,4 / .9,1,3";
    assert_readings(&[
        ("db,n,tps / a,1,10 / ,2,19 / ,4,30 / b,1,20 / ,2,22 / ,4,24", "", "n; tps; throughput; 3.0 1.2"),
        ("name,tps / v2-threads-1,10 / v2-threads-2,19 / v2-threads-4,30", "", "threads; tps; throughput; 3.0"),
        ("size/threads,1.0,2.0,4.0 / 0.5,9,5,3 / 1.5,8,5,4", "--kind time", "threads; 0.5; time; 3.0 2.0"),
        (metrics, "", "n; value; throughput; 3.0"),
        (metrics, "--y latency", "n; latency; response; 2.0"),
        (modes, "", "p; time; time; 2.0 3.0 3.2"),
        (ragged, "", "n; tps; throughput; 3.0 2.0"),
    ]);
}

#[test]
fn reads_the_same_curve_in_any_layout() {
    for table in [
        r#"{"columns": ["threads", "time"], "data": [[1, 8], [2, 5], [4, 4]]}"#,
        r#"{"threads": {"0": 1, "1": 2, "2": 4}, "time": {"0": 8, "1": 5, "2": 4}}"#,
        r#"{"time_by_threads": {"1": 8, "2": 5, "4": 4}}"#,
        r#"{"b": {"threads_1": {"time": 8}, "threads_2": {"time": 5}, "threads_4": {"time": 4}}}"#,
        r#"[{"threads": 1, "time": [7, 9]}, {"threads": 2, "time": [5, 5]}, {"threads": 4, "time": [4, 4]}]"#,
        "│ threads │ time │ / ├─┼─┤ / │ 1 │ 8 │ / │ 2 │ 5 │ / │ 4 │ 4 ✅ │",
        "Input size: 500 /  / threads  time  peak memory / 1 8 3 / 2 5 3 / 4 4 3 /  / Fastest at 4 threads",
        "|cores|tps| / |-|-| / |8|1| / |8|2| / |8|3| /  / |threads|time| / |-|-| / |1|8| / |2|5| / |4|4|",
        "|threads|time|hits| / |-|-|-| / |1|1,600|0.5| / |2|1,000|0.5| / |4|800|0.5|",
    ] {
        assert_eq!(reading(table, ""), "threads; time; time; 2.0", "{table}");
    }
}

#[test]
fn prefers_time_column_covering_the_whole_run() {
    assert_readings(&[
        ("users,duration,p95 / 1,60,10 / 2,63,12 / 4,70,20", "", "users; p95; response; 2.0"),
        ("users,requests,avg_duration / 1,99,10 / 2,99,12 / 4,99,20", "", "users; avg_duration; response; 2.0"),
        ("ranks,compute_time,total / 1,8,9.0 / 2,4,5.5 / 4,2,3.0", "", "ranks; total; time; 3.0"),
        ("n,m.score,m.unit / 1,8,ns/op / 2,5,ns/op / 4,4,ns/op", "", "n; m.score; time; 2.0"),
    ]);
}

#[test]
fn fit_warns_of_failure_counts_but_ignores_failure_limit_columns() {
    for (titles, good, bad, warning) in [
        ("success", "30/30", "3/30", Some("4 (90 %)")),
        ("status", "ok", "timeout", Some("4 (100 %)")),
        ("requests,errors,non_2xx", "50,0,0", "50,0,20", Some("4 (40 %)")),
        ("errors", "0", "60%", Some("4 (60 %)")),
        ("lock_failures", "0", "900", Some("4 (lock_failures = 900)")),
        ("failed_builds", "0", "900", Some("4 (failed_builds = 900)")),
        ("allowed_failures", "900", "900", None),
        ("errors", "0", "900", Some("4 (errors = 900)")),
        ("successful,request_timeout", "10,30", "10,30", None),
        ("requests,errors,error_rate", "1000,0,0", "1000,6,0.6", None),
    ] {
        let text = fit(&format!("users,rps,{titles} / 1,10,{good} / 2,20,{good} / 4,40,{bad}"), "").done();
        assert_eq!(text.contains("warning"), warning.is_some(), "{text}");
        assert!(warning.is_none_or(|it| text.contains(&format!("requests failed at users = {it}"))), "{text}");
    }
}

#[test]
fn warns_when_size_column_may_not_be_team_size() {
    for (table, warning) in [
        ("model,gpus,tps / small,1,10 / small,2,19 / large,4,8", "model changes along with gpus"),
        ("ranks,threads,time / 1,4,9 / 2,2,8 / 4,1,7", "threads changes along with ranks"),
        ("N,time / 1000,1 / 2000,4 / 4000,16", "N may be the size of the problem"),
    ] {
        assert!(fit(table, "").done().contains(warning), "{table}");
    }
}

#[test]
fn svg_labels_falling_and_flat_curves_by_shape() {
    let folder = tempfile::tempdir().expect("a folder");
    let table = "db,n,time\na,1,8\na,2,9\na,4,12\nb,1,8\nb,2,8\nb,4,8.1";
    brooks("fit - --svg fit.svg").within(&folder).stdin(table.as_bytes()).run().exits(0);
    let svg = std::fs::read_to_string(folder.path().join("fit.svg")).expect("a picture");
    assert!(svg.contains("a: falling") && svg.contains("b: flat"), "{svg}");
}

#[test]
fn per_member_rate_is_never_read_as_time() {
    for title in ["tok_s_per_user", "per_stream_tok_s", "per_request_tokens_s_mean"] {
        fit(&format!("users,{title} / 1,60 / 2,55 / 4,45 / 8,30"), "").fails(2, "the rate of one member");
    }
    assert_readings(&[
        ("gpus,per_output_token_s / 1,8 / 2,5 / 4,4", "", "gpus; per_output_token_s; time; 2.0"),
        ("ranks,time,cells/cpu_second / 1,9,10 / 2,9.5,19 / 4,10,36", "", "ranks; cells/cpu_second; throughput; 3.6"),
    ]);
}

#[test]
fn fit_gives_no_verdict_when_all_load_tests_ran_equally_long() {
    let table = "users,duration_s / 1,30.01 / 2,30.02 / 4,30.02 / 8,30.2";
    let text = fit(table, "").done();
    assert!(text.starts_with("No verdict") && text.contains("the set length of the test"), "{text}");
    assert!(!fit(table, "--kind response").done().contains("No verdict"));
}

#[test]
fn fit_does_not_average_rows_with_different_settings_as_repetitions() {
    let curve = "1,1,100 / 2,1,190 / 4,1,350 / 8,1,600 / 16,1,900 / 1,2,200 / 1,4,400";
    for (title, table) in [("buffers", format!("{curve} / 1,1,100")), ("ranks", [curve; 3].join(" / "))] {
        let table = format!("threads,{title},tps / {table}");
        assert_eq!(reading(&table, ""), "threads; tps; throughput; 9.0", "{title}");
    }
    let retries = "threads,retries,tps / 1,0,10 / 1,0,10 / 2,0,19 / 2,0,19 / 4,0,28 / 4,3,32";
    assert_eq!(reading(retries, ""), "threads; tps; throughput; 3.0");
}

#[test]
fn fit_flags_the_first_row_as_an_outlier_only_when_off_the_curve() {
    let falling = "users,tps / 1,1000 / 10,955 / 50,840 / 100,720 / 200,520 / 400,346 / 800,208";
    assert!(!fit(falling, "").exits(0).stderr.contains("--robust"));
    assert!(fit(&falling.replace("1,1000", "1,9000"), "").exits(0).stderr.contains("--robust"));
}

#[test]
fn rejects_number_with_full_width_digits() {
    fit("n,time / 1,１２０ / 2,63 / 4,35 / 8,21 / 16,15", "").fails(2, "stdin:2");
}

#[test]
fn fit_describes_a_noisy_curve_with_half_the_ideal_speedup_as_sublinear() {
    let table = "threads,tps / 1,100 / 2,190 / 4,350 / 8,600 / 8,610 / 8,900 / 8,1200";
    let text = fit(&format!("{table} / 16,980"), "").done();
    assert!(text.contains("\nThe speedup rises less than linearly"), "{text}");

    // The line is then 52 % above the last size, which no noise excuses.
    let text = fit(&format!("{table} / 16,900"), "").done();
    assert!(text.contains("\nThe measurements follow no law"), "{text}");
}

#[test]
fn failed_runs_are_counted_but_not_fitted() {
    for (title, good, bad) in [
        ("passed", "1", "0"),
        ("success", "True", "False"),
        ("timed_out", "0", "1"),
        ("outcome", "success", "crashed"),
        ("status", "ok", "RateLimitError"),
    ] {
        let rows = [(1, 80), (2, 40), (4, 20)].map(|(n, time)| format!("{n},{time},{good} / {n},3,{bad}"));
        let table = format!("agents,seconds,{title} / {}", rows.join(" / "));
        assert_eq!(reading(&table, ""), "agents; seconds; time; 4.0", "{title}");

        let ran = fit(&table, "").exits(0);
        assert!(ran.stderr.contains("left out 3 failed runs") && ran.stdout.contains("4 (50 %)"), "{ran:?}");
    }
}

#[test]
fn fit_keeps_run_with_a_single_failed_request() {
    let table = "users,rps,failed / 1,10,0 / 2,20,0 / 4,40,0 / 8,80,1";
    assert_eq!(reading(table, ""), "users; rps; throughput; 8.0");
}

#[test]
fn fit_warns_that_a_column_proportional_to_team_size_may_be_the_workload() {
    let table = "threads,NR = NS,Time (s) / 1,5M,4.2 / 2,10M,4.1 / 4,20M,4.9 / 8,40M,6.8";
    assert_eq!(reading(table, ""), "threads; Time (s); response; 4.9");

    let text = fit(&table.replace("NR = NS", "heap"), "").done();
    assert!(text.contains("heap grows in proportion to threads; if it is the amount of work"), "{text}");
}

#[test]
fn fit_drops_cancelled_runs_whatever_the_status_column_name() {
    let table = "agents,seconds,how / 1,80,success / 2,40,success / 4,20,success / 4,1,cancelled / 8,10,success";
    let ran = fit(table, "").exits(0);
    assert!(ran.stderr.contains("left out 1 failed run"), "{ran:?}");
}

#[test]
fn fit_does_not_read_agent_rounds_as_team_size() {
    let table = "n_agents,agent_rounds,seconds / 4,10,50 / 4,20,90 / 4,30,140";
    assert!(fit(table, "").exits(2).stderr.contains("n_agents"));
}

#[test]
fn rows_that_fit_leaves_out_get_a_warning() {
    let rows = "threads,time,status\n1,100,ok\n2,55,ok\n4,32,ok\n8,21,ok\n";
    let notes = |last_row: &str| {
        let folder = project(&[("t.csv", &format!("{rows}{last_row}"))]);
        let fitted = brooks("fit t.csv --law amdahl --format json").within(&folder).run().json();
        Notes::from_json(&fitted)
    };

    notes("16,,ok\n").assert_warns("rows-left-out", &["1 row", "time"]);
    notes("16,OOM,ok\n").assert_warns("rows-left-out", &["line 6"]);
    notes("8,3,failed\n").assert_warns("rows-left-out", &["1 failed run"]);
    assert!(!notes("").has_warning());
}

#[test]
fn fit_finds_one_curve_in_the_folder_of_a_sweep_and_in_its_single_runs() {
    let folder = project(&[]);
    brooks("sweep hello -n 1..4 -a self_claim -r 10 -o out --per-run csv").within(&folder).run().done();
    let [of_means, of_folder, of_runs] = ["out/sweep.csv", "out", "out/runs.csv"].map(|path| {
        let fitted = brooks(&format!("fit {path} --law amdahl --format json")).within(&folder).run().json();
        fitted["laws"]["amdahl"]["parameters"]["p"]["estimate"].as_f64().expect(path)
    });
    assert!((of_folder - of_means).abs() < 1e-12 && (of_runs - of_means).abs() < 0.01, "{of_means} {of_runs}");
}

#[test]
fn fit_takes_a_measured_concurrency_for_the_size_and_never_suggests_a_total() {
    let rows = "60,30,0.5,1.0 / 60,105,1.75,3.9 / 60,184,3.07,7.8 / 60,295,4.92,15.6 / 60,424,7.07,31.2";
    for size in ["concurrency_mean", "avg_users", "peak_workers"] {
        let table = format!("duration_s,total_requests,rps_mean,{size} / {rows}");
        assert_eq!(fit(&table, "--format json").json()["x"], size);
    }

    let refused = fit(&format!("duration_s,total_requests,rps_mean,level / {rows}"), "").exits(2);
    assert!(!refused.stderr.contains("--x total_requests"), "{}", refused.stderr);
}

#[test]
fn fit_reads_a_no_break_space_as_a_space() {
    let table =
        "system,team size,seconds / old code,1,100 / old code,2,55 / old code,4,30 / new,1,80 / new,2,45 / new,4,25";
    let pasted = table.replacen("old code", "old\u{a0}code", 1).replace("team size", "team\u{202f}size");
    assert_eq!(reading(&pasted, ""), reading(table, ""));
}

#[test]
fn title_of_a_column_says_how_its_times_are_written() {
    for (title, seconds) in [("Wall time (mm:ss)", 2400.0), ("Wall time (h:mm)", 144_000.0)] {
        let table = format!("agents,{title},Cost,Notes / 1,40:00,$1.20,baseline / 2,21:10,$1.25, / 4,12:05,$1.41,");
        let fitted = fit(&table, "--format json").json();
        assert_eq!((fitted["y"].as_str(), fitted["points"][0]["measured"].as_f64()), (Some(title), Some(seconds)));
    }
}
