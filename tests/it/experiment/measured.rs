//! A sweep beside a table of measurements.

use std::fs;

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::notes::Notes;

/// One, two, four and eight agents take exactly 300, 180, 120 and 90 seconds.
const JOB: &str = "name: job
workload: { amdahl: { tasks: 10, parallel_fraction: 0.8, free: after }, size: 400 tokens }
team: { profile: { latency: 30s } }
sweep: { agents: [1, 2, 4, 8] }
replications: 3
";
const QUARTER_SLOWER: &str = "agents,run,seconds\n1,1,370\n1,2,380\n2,1,225\n4,1,150\n8,1,112.5\n";

fn folder_with(table: &str) -> TempDir {
    let folder = TempDir::new().unwrap();
    fs::write(folder.path().join("job.yaml"), JOB).unwrap();
    fs::write(folder.path().join("keyed.yaml"), format!("{JOB}measured: runs.csv\n")).unwrap();
    fs::write(folder.path().join("runs.csv"), table).unwrap();
    folder
}

fn compared(table: &str, options: &str) -> Value {
    let folder = folder_with(table);
    let line = format!("sweep job.yaml --measured runs.csv --set diagnosis.runs=0 --format json {options}");
    brooks(line.trim()).within(&folder).run().json()["measured"].take()
}

#[track_caller]
fn assert_result(measured: &Value, points: usize, time_error: f64, notes: usize) {
    assert_eq!(measured["points"], points, "{measured}");
    assert!((measured["figures"]["makespan_s"]["error"].as_f64().unwrap() - time_error).abs() < 1e-9, "{measured}");
    assert_eq!(measured["notes"].as_array().unwrap().len(), notes, "{measured}");
}

#[test]
fn sweep_reports_prediction_error_beside_naive_baseline() {
    let measured = compared(QUARTER_SLOWER, "");
    assert_result(&measured, 4, 0.2, 0);
    assert_eq!(measured["figures"]["makespan_s"]["no_change"], 375.0 / 150.0 - 1.0);
}

#[test]
fn measured_table_accepts_various_units_and_formats() {
    for table in [
        "n,minutes\n1,5\n2,3\n",
        "Team size;Wall time (ms)\n1;300000\n2;180000\n",
        "agents,seconds,tokens\n1,300,\"4,000\"\n2,180,\"4,000\"\n",
        "agents;time_ms;cost\n1;300.000;0,04\n2;180.000;0,04\n",
        "workers,duration\n1,5m\n2,180s\n",
        "agents,time\n1,5 ± 0.1 min\n2,180 ± 4 s\n",
        "agents,time,unit\n1,5,min\n2,180,s\n",
        "agents,runs,mean_time_s\n1,3,290\n1,1,330\n2,5,180\n",
        "{\"agents\":1,\"makespan_s\":300}\n{\"agents\":2,\"makespan_s\":180}\n",
    ] {
        assert_result(&compared(table, ""), 2, 0.0, 0);
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn failed_measured_runs_affect_only_the_completion_rate() {
    for table in [
        "agents,seconds,completed\n2,180,true\n2,999,false\n",
        "agents,seconds,status\n2,180,ok\n2,gave up,timeout\n",
        "agents,seconds,runs,completed\n2,180,10,5\n",
        "agents,seconds,completion\n2,180,50%\n",
        "agents,seconds,failed\n2,180,0\n2,900,1\n",
        "agents,seconds,failed\n2,180,no\n2,900,yes\n",
        "agents,seconds,timed_out\n2,180,false\n2,900,true\n",
        "agents,seconds,status,success\n2,180,ok,true\n2,900,ok,false\n",
        "agents,seconds,outcome\n2,180,finished\n2,900,timed out\n",
        "agents,seconds,exit_code\n2,180,0\n2,900,124\n",
        "agents,seconds,error\n2,180,\n2,900,rate limit\n",
        "agents,seconds\n2,180\n2,timeout\n",
        "agents,seconds,runs,failed,timeouts\n2,180,4,1,1\n",
    ] {
        let measured = compared(table, "");
        assert_result(&measured, 1, 0.0, 0);
        assert_eq!(measured["figures"]["completion"]["error"].as_f64(), Some(1.0), "{table}");
    }
}

#[test]
fn rate_column_is_not_read_as_run_count() {
    for table in ["agents,runs,success_rate\n2,200,50\n", "agents,completion_rate\n2,50\n"] {
        assert_eq!(compared(table, "")["values"][0]["measured"], 0.5, "{table}");
    }
}

#[test]
fn sweep_summary_counts_measured_points_and_outliers() {
    let folder = folder_with("agents,seconds\n1,300\n2,180\n4,900\n");
    let screen = brooks("sweep keyed.yaml").within(&folder).run().done().replace('\n', " ");
    assert!(screen.contains("at 3 points measured") && screen.contains("time at 1 point"), "{screen}");
}

#[test]
fn numeric_name_of_a_measurements_file_does_not_change_the_sweep_output() {
    let folder = folder_with(QUARTER_SLOWER);
    fs::write(folder.path().join("1.csv"), QUARTER_SLOWER).unwrap();
    let screen = |line: &str| brooks(line).within(&folder).run().done().replace('\n', " ");
    assert_eq!(
        screen("sweep job.yaml --measured 1.csv"),
        screen("sweep job.yaml --measured runs.csv").replace("runs.csv", "1.csv")
    );
}

#[test]
fn sweep_warns_when_measured_speedups_are_not_relative_to_one_agent() {
    assert_result(&compared("agents,seconds,speedup\n2,180,1\n4,120,1.5\n", ""), 2, 0.0, 1);
    assert_result(&compared("agents,seconds,speedup\n2,180,1.67\n4,120,2.5\n", ""), 2, 0.0, 0);
    assert_result(&compared("agents,seconds,speedup\n1,300,1\n4,120,2.5\n", ""), 2, 0.0, 0);
}

#[test]
fn measured_columns_are_matched_to_sweep_axes() {
    let table = "setup,latency,agents,seconds\ncentralized,30,1,300\nSelf-Claim,1m,1,600\n";
    assert_result(&compared(table, "-a preassigned,self_claim --axis latency=30s,60s"), 2, 0.0, 0);
}

#[test]
fn sweep_does_not_average_measurements_of_different_setups() {
    for table in [
        "agents,architecture,seconds\n1,self_claim,300\n2,self_claim,180\n2,preassigned,5\n",
        "agents,parallel_fraction,seconds\n1,0.8,300\n2,0.8,180\n2,0.5,5\n",
        "agents,site,seconds\n1,a,300\n2,a,180\n1,b,5\n2,b,5\n",
        "agents,temperature,seconds\n1,0,300\n2,0,180\n1,0.7,5\n2,0.7,5\n",
        "agents,commit,seconds\n1,fa,290\n1,eb,310\n2,dc,170\n2,cd,190\n",
    ] {
        assert_result(&compared(table, ""), 2, 0.0, 1);
    }
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn sweep_keeps_apart_the_curves_that_fit_separates() {
    for table in [
        "Run,agents,seconds\nplain,1,330\ntiled,1,300\ntiled,2,180\ntiled,4,120\n",
        "site,agents,seconds\na,1,300\na,2,180\na,4,120\nb,1,330\nb,2,200\nb,4,150\n",
        "depth_limit,agents,seconds\n5,1,300\n5,2,180\n5,4,120\n9,1,330\n9,2,200\n",
        "agents,redis_s,valkey_s\n1,300,330\n2,180,200\n4,120,150\n",
    ] {
        let measured = compared(table, "");
        assert!(measured["figures"]["makespan_s"]["error"].as_f64().unwrap() < 1e-9, "{table}");
        assert!(measured["runs"] == 3 && measured["other_setups"].as_array().unwrap().len() == 1, "{table}");
        notes(table, "sweep keyed.yaml").assert_warns("measured", &["setups"]);
    }
}

#[test]
fn batches_that_each_cover_a_part_of_the_sweep_are_averaged() {
    let mut lines = vec!["exp_dir,latency,agents,seconds".to_owned()];
    for (latency, factor) in [(30, 1), (60, 2), (90, 3)] {
        for batch in ["a", "b", "c"] {
            for (agents, seconds) in [(1, 300), (2, 180), (4, 120)] {
                lines.push(format!("{batch}{latency},{latency},{agents},{}", seconds * factor));
            }
        }
    }
    let measured = compared(&lines.join("\n"), "--axis latency=30s,60s,90s");
    assert!(measured["points"] == 9 && measured["runs"] == 27, "{measured}");
}

#[test]
fn decimal_mark_of_measurements_can_be_given() {
    let table = "agents\tseconds\n1\t300,000\n2\t180,000\n";
    let folder = folder_with(table);
    brooks("sweep keyed.yaml").within(&folder).run().fails(2, "--decimal");
    brooks("sweep job.yaml --decimal comma").within(&folder).run().fails(2, "--decimal");
    assert_result(&compared(table, "--decimal comma"), 2, 0.0, 0);
    assert_result(&compared(&table.replace("seconds", "time_ms"), "--decimal point"), 2, 0.0, 0);
}

#[test]
fn timeout_limit_column_is_not_read_as_outcome() {
    let measured = compared("agents,seconds,timeout\n1,300,900\n2,180,900\n", "");
    assert_result(&measured, 2, 0.0, 1);
    assert!(measured["figures"]["completion"].is_null());
}

#[test]
fn measured_table_keeps_all_runs_despite_extra_result_columns() {
    for column in ["patches", "gizmos", "all_passed"] {
        let table = format!("agents,seconds,{column}\n2,100,0\n2,190,1\n2,200,1\n2,230,1\n1,300,1\n1,300,0\n");
        let measured = compared(&table, "");
        assert_result(&measured, 2, 0.0, 1);
        assert_eq!(measured["runs"], 6, "{column}");
    }
}

#[test]
fn sweep_picks_the_same_measured_setup_in_any_row_order() {
    let rows = ["warmup,2,9", "warmup,2,11", "main,1,300", "main,1,300", "main,2,180", "main,2,180"];
    let [first, last] = [rows.to_vec(), rows.into_iter().rev().collect()]
        .map(|rows| compared(&format!("phase,agents,seconds\n{}\n", rows.join("\n")), ""));

    assert_eq!(first, last);
    assert_result(&first, 2, 0.0, 1);
    let warmup = &first["other_setups"][0];
    assert_eq!((&warmup["runs"], warmup["bias"].as_f64()), (&2.into(), Some(17.0)));
}

#[test]
fn measured_speedup_averages_task_suites_with_equal_weight() {
    let table = "suite,agents,seconds\na,1,100\na,1,100\na,1,100\nb,1,500\na,2,100\nb,2,260\nb,2,260\n";
    let measured = compared(table, "");
    assert_result(&measured, 2, 0.0, 1);

    let values = measured["values"].as_array().unwrap();
    let speedup = values.iter().find(|it| it["figure"] == "speedup" && it["row"] == 1).unwrap();
    assert_eq!(speedup["measured"].as_f64(), Some(f64::midpoint(1.0, 500.0 / 260.0)));
}

#[test]
fn model_column_is_matched_to_profile_name() {
    let table = "model,agents,seconds\nquick,1,300\nslow,1,600\n";
    let folder = folder_with(table);
    let profiles = "team.profile: [{ name: quick, latency: 30s }, { name: slow, latency: 60s }]";
    fs::write(folder.path().join("two.yaml"), JOB.replace("sweep: {", &format!("sweep: {{ {profiles},"))).unwrap();
    let both = brooks("sweep two.yaml --measured runs.csv --format json").within(&folder).run().json();
    assert_result(&both["measured"], 2, 0.0, 0);

    assert_result(&compared(table, "--set team.profile.name=slow --set latency=60s"), 1, 0.0, 1);
    let releases = "model,agents,seconds\nacme/big-2-20260101,1,300\nacme/big-2-mini,1,5\n";
    assert_result(&compared(releases, "--set team.profile.name=big-2"), 1, 0.0, 1);
}

#[test]
fn measurements_without_an_axis_column_are_matched_at_the_value_in_the_scenario() {
    assert_result(&compared(QUARTER_SLOWER, "--axis parallel_fraction=0.5,0.8"), 4, 0.2, 1);
    assert_eq!(compared(QUARTER_SLOWER, "--axis parallel_fraction=0.5,0.6")["points"], 0);
}

#[test]
fn sweep_rejects_invalid_measured_table_before_running() {
    for (table, expected) in [
        ("agents,seconds\n1,300\n2,soon\n", "soon"),
        ("agents,seconds\n1,-3\n", "-3"),
        ("agents,runs,seconds\n1,-4,300\n", "-4"),
        ("agents,runs,completion\n1,10,120%\n", "120%"),
        ("agents,colour\n1,red\n", "colour"),
        ("run,seconds\n1,300\n", "team sizes"),
        ("agents,seconds\n", "no measurements"),
    ] {
        let folder = folder_with(table);
        brooks("sweep keyed.yaml -o out").within(&folder).run().fails(2, expected);
        assert!(!folder.path().join("out").exists());
    }
}

#[test]
fn saving_measurements_with_a_sweep_does_not_change_its_digest() {
    let folder = folder_with(QUARTER_SLOWER);
    for line in ["sweep job.yaml -o plain", "sweep keyed.yaml -o keyed", "baseline record job.yaml"] {
        brooks(line).within(&folder).run().done();
    }
    fs::remove_file(folder.path().join("runs.csv")).unwrap();
    brooks("check keyed.yaml").within(&folder).run().done();
    let [plain, keyed] =
        ["plain", "keyed"].map(|name| brooks(&format!("report {name} --format json")).within(&folder).run().json());
    assert_eq!(json!([plain["plan"], plain["digest"]]), json!([keyed["plan"], keyed["digest"]]));
    assert_result(&keyed["measured"], 4, 0.2, 0);
    let chart = fs::read_to_string(folder.path().join("keyed/measured.svg")).unwrap();
    assert_eq!(chart.matches("class=\"mark\"").count(), 4);
}

fn notes(table: &str, line: &str) -> Notes {
    let folder = folder_with(table);
    Notes::from_json(&brooks(&format!("{line} --format json")).within(&folder).run().json())
}

#[test]
fn measured_sizes_outside_the_sweep_are_simulated_as_a_sweep_would_simulate_them() {
    let table = "agents,seconds\n1,300\n3,150\n";
    let noisy = "--set latency=lognormal(mean=30s,cv=0.5) --format json";
    let folder = folder_with(table);
    let run = |line: &str| brooks(&format!("{line} {noisy}")).within(&folder).run().json();
    let [measured, plain, direct] = ["sweep keyed.yaml", "sweep job.yaml", "sweep job.yaml -n 3"].map(run);

    let added = &measured["measured"]["added_values"][0];
    assert_eq!((&added["agents"], &added["simulated"]), (&json!(3), &direct["rows"][0]["makespan_s.mean"]));
    assert_eq!(measured["measured"]["points"], 2);
    let digests = |sweep: &serde_json::Value| -> Vec<_> {
        sweep["rows"].as_array().unwrap().iter().map(|row| row["digest"].clone()).collect()
    };
    let mut expected = digests(&plain);
    expected.insert(2, direct["rows"][0]["digest"].clone());
    assert_eq!(digests(&measured), expected, "the measured size is a row in its place on the curve");
    assert!(!Notes::from_json(&measured).has_warning());
}

#[test]
fn rows_that_are_left_out_get_a_warning_and_a_clean_table_gets_none() {
    for (table, facts) in [
        ("agents,seconds\n1,300\n2.5,180\n", ["1 row", "agents 2.5"]),
        ("agents,architecture,seconds\n1,self_claim,300\n2,preassigned,180\n", ["1 row", "preassigned"]),
        ("agents,seconds\n1,300\n2,180\n2,\n", ["1 row", "seconds"]),
    ] {
        notes(table, "sweep keyed.yaml").assert_warns("measured", &facts);
    }
    assert!(!notes(QUARTER_SLOWER, "sweep keyed.yaml").has_warning());
}

#[test]
fn measurements_far_from_the_simulation_get_a_question_about_their_unit() {
    notes("agents,time\n1,300000\n2,180000\n", "sweep keyed.yaml").assert_warns("measured", &["1000 times larger"]);
    assert!(!notes("agents,time\n1,15000\n2,9000\n", "sweep keyed.yaml").has_warning());
}

#[test]
fn optimal_judges_teams_by_their_measured_times() {
    // Four agents are simulated to take 120 s, and eight 90 s.
    let folder = folder_with("agents,seconds\n1,300\n2,180\n4,150\n8,150\n");
    let optimal = |options: &str| brooks(&format!("optimal keyed.yaml {options}")).within(&folder).run();

    let answer = optimal("-n 1,2,4,8 -a self_claim --format json").json();
    for (agents, seconds) in [(1, 300.0), (2, 180.0), (4, 150.0), (8, 150.0)] {
        let team = answer["teams"].as_array().unwrap().iter().find(|team| team["agents"] == agents).unwrap();
        assert!((team["makespan_s"]["mean"].as_f64().unwrap() - seconds).abs() < 1e-6, "{team}");
    }

    // No other size or architecture is promised to beat the measured plateau.
    optimal("--deadline 140s").exits(1);
    optimal("-n 1..16 --deadline 140s").exits(1);
    let screen = optimal("--deadline 160s").done();
    assert!(screen.starts_with("Use 4 agents") && screen.contains("runs.csv"), "{screen}");
}

#[test]
fn a_scaled_time_has_no_range() {
    let folder = folder_with("agents,seconds\n1,330\n2,190\n4,135\n");

    let screen = brooks("sweep keyed.yaml --set diagnosis.runs=0").within(&folder).run().done();

    let words = screen.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(words.contains("Scaled to 3 measured points, the advised team takes 1m 38s."), "{screen}");
}

#[test]
fn commands_that_ignore_measurements_say_so() {
    notes(QUARTER_SLOWER, "compare keyed.yaml").assert_warns("measured", &["compare", "runs.csv"]);

    let folder = folder_with(QUARTER_SLOWER);
    brooks("baseline record keyed.yaml").within(&folder).run().done();
    let checked = brooks("check keyed.yaml --format json").within(&folder).run().json();
    Notes::from_json(&checked).assert_warns("measured", &["check", "runs.csv"]);
}

#[test]
fn sweep_reads_the_same_sizes_and_times_as_fit() {
    for table in [
        "threads,1,2,4\nseconds,300,180,120\n",
        "name,seconds\nsort_1_threads,300\nsort_2_threads,180\nsort_4_threads,120\n",
        "workers,metric,value\n1,time,300\n2,time,180\n4,time,120\n",
        "users,workers,seconds\n9,1,300\n9,2,180\n9,4,120\n",
        "threads,latency_msec\n1,300000\n2,180000\n4,120000\n",
    ] {
        let measured = compared(table, "");
        assert_eq!(measured["points"], 3, "{table}");
        assert!(measured["figures"]["makespan_s"]["error"].as_f64().unwrap() < 1e-9, "{table}");
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn growing_work_is_compared_only_with_a_scaled_sweep() {
    for table in [
        "agents,total_tasks,seconds\n1,10,300\n2,20,310\n4,40,320\n",
        "agents,tasks,seconds\n1,10,300\n2,20,310\n4,40,320\n",
        "agents,nxg,nyg,seconds\n1,64,64,300\n2,128,64,310\n4,128,128,320\n",
        "mode,agents,seconds\nweak,1,300\nweak,2,310\nweak,4,320\n",
    ] {
        let fixed = compared(table, "");
        assert_eq!((&fixed["points"], &fixed["scaling"]), (&json!(0), &json!("scaled")), "{table}");
        notes(table, "sweep keyed.yaml").assert_warns("measured", &["3 rows", "scaling=scaled"]);
        assert_eq!(compared(table, "--set scaling=scaled")["points"], 3, "{table}");

        let both = compared(table, "--axis scaling=fixed,scaled");
        assert_eq!(both["points"], 3, "{table}");
    }

    let strong =
        "test,agents,total_tasks,seconds\nstrong scaling,1,10,300\nstrong scaling,2,20,310\nstrong scaling,4,40,320\n";
    assert_eq!(compared(strong, "")["points"], 3);
    let stated = "scaling,agents,total_tasks,seconds\nfixed,1,10,300\nfixed,2,20,310\nfixed,4,40,320\n";
    assert_eq!(compared(stated, "")["points"], 3);
    assert_eq!(compared(QUARTER_SLOWER, "--set scaling=scaled")["points"], 0);
}

#[test]
#[ignore = "needs BROOKS_PYTHON"]
fn parquet_durations_decimals_and_small_floats_keep_their_values() {
    const WRITE: &str = r#"
import datetime, decimal, duckdb, numpy, polars, pyarrow as pa, pyarrow.parquet as pq
seconds = [300, 180, 120]
spans = [datetime.timedelta(seconds=s) for s in seconds]
digits = [decimal.Decimal(s) for s in seconds]
def write(name, values, **options):
    pq.write_table(pa.table({"agents": [1, 2, 4], "elapsed": values}), name + ".parquet", **options)
for unit in ["s", "ms", "us", "ns"]:
    write(unit, pa.array(spans, pa.duration(unit)))
write("decimal", pa.array(digits, pa.decimal128(20, 3)))
write("wide", pa.array(digits, pa.decimal256(50, 20)), use_dictionary=False)
write("integer", pa.array(digits, pa.decimal128(8, 2)), store_decimal_as_integer=True)
write("half", pa.array(numpy.array(seconds, numpy.float16)))
polars.DataFrame({"agents": [1, 2, 4], "time_ms": spans}).write_parquet("polars.parquet")
duckdb.sql("copy (select agents, to_seconds(s) as elapsed from (values (1, 300), (2, 180), (4, 120)) t(agents, s)) to 'duck.parquet'")
"#;
    let folder = folder_with("");
    let mut python = std::process::Command::new(std::env::var_os("BROOKS_PYTHON").unwrap());
    assert!(python.args(["-c", WRITE]).current_dir(&folder).status().unwrap().success());

    for name in ["s", "ms", "us", "ns", "decimal", "wide", "integer", "half", "polars", "duck"] {
        let line = format!("sweep job.yaml --measured {name}.parquet --format json");
        assert_result(&brooks(&line).within(&folder).run().json()["measured"], 3, 0.0, 0);
    }
}

#[test]
fn column_added_to_the_table_of_a_sweep_gets_a_note() {
    let folder = folder_with("");
    let own = brooks("sweep job.yaml --format csv").within(&folder).run().done();
    let added = own.lines().enumerate().map(|(row, line)| match row {
        0 => format!("{line},humidity\n"),
        _ => format!("{line},4{row}\n"),
    });

    assert_eq!(compared(&own, "")["notes"], json!([]));
    let notes = compared(&added.collect::<String>(), "")["notes"].to_string();
    assert!(notes.contains("humidity") && !notes.contains("ci95_low"), "{notes}");
}
