//! Result files of benchmark tools and of team experiments.
//!
//! The tools wrote the fixtures for programs that sleep as Amdahl's law with p = 0.9 prescribes. Host names are removed.

use std::fmt::Write as _;

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};

fn run(command: &str, name: &str, table: &str) -> Ran {
    let folder = TempDir::new().unwrap();
    std::fs::write(folder.path().join(name), table).unwrap();
    brooks(&format!("{command} {name}")).within(&folder).run()
}

fn fit(table: &str) -> Value {
    brooks("fit - --resamples 20 --format json").stdin(table.as_bytes()).run().json()
}

#[track_caller]
fn assert_nine_tenths_parallel(curve: &Value) {
    let p = curve["laws"]["amdahl"]["parameters"]["p"]["estimate"].as_f64().unwrap();
    assert!((p - 0.9).abs() < 0.02, "{curve}");
}

#[test]
fn fit_recovers_the_known_parallel_fraction_from_benchmark_exports() {
    for (name, x, kind, measurements) in [
        ("hyperfine.csv", "parameter_jobs", "time", 5),
        ("google-1.7.1.csv", "threads", "time", 10),
        ("google-1.7.1-aggregates.json", "threads", "time", 5),
        ("google-1.7.1-arguments.json", "workers", "time", 10),
        ("google-1.9.4.json", "threads", "response", 5),
        ("google-1.9.5.json", "threads", "throughput", 5),
    ] {
        let fit = brooks(&format!("fit tests/fixtures/benchmarks/{name} --format json")).run().json();
        let found = json!([fit["x"], fit["kind"], fit["measurements"], fit["curves"]]);
        assert_eq!(found, json!([x, kind, measurements, null]), "{name}");
        assert_nine_tenths_parallel(&fit);
    }
}

#[test]
fn fit_finds_the_same_parallel_fraction_in_jmh_throughput_and_time_results() {
    let mut csv = "Benchmark,Mode,Threads,Samples,Score,Score Error (99.9%),Unit\n".to_owned();
    let mut results = Vec::new();
    for threads in [1, 2, 4, 8, 16] {
        let time = 18.0 + 2.0 * f64::from(threads);
        for (mode, score, unit) in [("thrpt", f64::from(threads) / time, "ops/ms"), ("avgt", time, "ms/op")] {
            writeln!(csv, "a.B.read,{mode},{threads},5,{score},NaN,{unit}").unwrap();
            writeln!(csv, "a.B.read:gc.count,{mode},{threads},5,3,NaN,counts").unwrap();
            let metric = json!({"score": score, "scoreError": "NaN", "scoreUnit": unit, "rawData": [[score]]});
            results.push(json!({"benchmark": "a.B.read", "mode": mode, "threads": threads, "primaryMetric": metric}));
        }
    }
    for table in [csv, Value::from(results).to_string()] {
        let fit = fit(&table);
        let curves = fit["curves"].as_array().unwrap();
        assert_eq!(curves.len(), 2);
        curves.iter().for_each(assert_nine_tenths_parallel);
    }
}

#[test]
fn fit_infers_the_decimal_separator_from_a_number_with_a_leading_zero() {
    for (latency, first) in [("0.085", 63_320.0), ("0,085", 63.32)] {
        let table =
            format!("clients\ttps\tlatency\n1\t63,320\t{latency}\n2\t99,100\t{latency}\n4\t150,250\t{latency}\n");
        assert_eq!(fit(&table)["points"][0]["measured"].as_f64(), Some(first));
    }
}

#[test]
fn fit_rejects_agent_quality_scores_as_throughput() {
    for name in ["score", "mean_score", "resolve_rate"] {
        run("fit", "t.csv", &format!("agents,{name}\n1,37\n2,41\n4,48\n8,52\n")).fails(2, "quality");
    }
    assert_nine_tenths_parallel(&fit("threads,score\n1,1000\n2,1818\n4,3077\n8,4706\n"));
}

#[test]
fn sweep_and_analyze_suggest_the_measured_flag_for_a_table_of_team_runs() {
    let rows = "a,gpt-5,1,True,60,900,90\na,gpt-5,2,False,50,1900,190\na,gpt-5,4,True,45,3900,390\n".repeat(4);
    let table = format!("task,model,n_agents,success,seconds,input_tokens,output_tokens\n{rows}");
    for command in ["sweep", "analyze"] {
        run(command, "runs.csv", &table).fails(2, "--measured");
    }
    let calls = "agent,n_agents,model,start,end,output_tokens\na,2,gpt-5,0,5,90\nb,2,gpt-5,1,7,80\n";
    assert_eq!(run("analyze", "calls.csv", calls).code, 0);
}

#[test]
fn fit_warns_of_per_agent_rates_in_wide_table() {
    let page = "# Tokens/s per agent\n\n| model | N=1 | N=2 | N=4 |\n|-|-|-|-|\n| small | 100 | 95 | 88 |\n| large | 60 | 55 | 50 |\n";
    let fit = run("fit --kind throughput --format json", "t.md", page).json();
    assert!(fit["curves"][1]["warnings"].to_string().contains("multiply"), "{fit}");
}

#[test]
fn fit_csv_output_has_measurement_count_column_for_several_curves() {
    let rows = "a,1,10\na,2,6\na,4,4\nb,1,20\nb,2,13\nb,4,9\n";
    for repetitions in [1, 2] {
        let csv = run("fit --format csv", "t.csv", &format!("system,n,time\n{}", rows.repeat(repetitions))).stdout;
        let cells: Vec<&str> = csv.lines().map(|line| line.split(',').nth(2).unwrap()).collect();
        assert_eq!(cells[..2], ["measurements", repetitions.to_string().as_str()]);
    }
}
