//! `fit` names a law only if it is close at every size, and reads a table only as far as that is safe.

use serde_json::Value;

use crate::support::binary::{Ran, brooks};

const SIZES: [f64; 8] = [1.0, 2.0, 4.0, 8.0, 16.0, 32.0, 64.0, 128.0];

fn run(table: &str, options: &str) -> Ran {
    brooks(format!("fit - --resamples 0 {options}").trim()).stdin(table.as_bytes()).run()
}

fn table(header: &str, value: impl Fn(f64) -> f64) -> String {
    let rows: Vec<String> = SIZES.iter().map(|&n| format!("{n},{:.1}", value(n))).collect();
    format!("{header}\n{}\n", rows.join("\n"))
}

fn fitted(rate: impl Fn(f64) -> f64) -> Value {
    run(&table("workers,jobs_per_s", rate), "--predict 512 --format json").json()
}

#[test]
fn fit_selects_power_law_for_square_root_curve() {
    let fit = fitted(|n| 50.0 * n.sqrt());
    assert_eq!((&fit["verdict"]["law"], &fit["limit"]), (&"power".into(), &Value::Null));

    let exponent = fit["laws"]["power"]["parameters"]["exponent"]["estimate"].as_f64().unwrap();
    assert!((exponent - 0.5).abs() < 1e-3, "{exponent}");
    let predicted = fit["predicted"][0]["value"].as_f64().unwrap();
    assert!((predicted - 1131.4).abs() < 2.0, "{predicted}");
}

#[test]
fn rates_get_the_verdict_of_their_times() {
    let amdahl = |n: f64| 50.0 * n / (1.0 + 0.02 * (n - 1.0));
    let slow_start = |n: f64| if n < 2.0 { 0.8 * amdahl(n) } else { amdahl(n) };
    let peaked = |n: f64| 50.0 * n / (1.0 + 0.05 * (n - 1.0) + 0.001 * n * (n - 1.0));
    let ceiling = |n: f64| 50.0 * n.min(12.0);

    let curves: [&dyn Fn(f64) -> f64; 4] = [&amdahl, &slow_start, &peaked, &ceiling];
    for (rate, law) in curves.into_iter().zip(["amdahl", "amdahl", "usl", "saturation"]) {
        let times = run(&table("workers,seconds", |n| 1e7 / rate(n)), "--format json").json();
        assert_eq!([&fitted(rate)["verdict"]["law"], &times["verdict"]["law"]], [law; 2]);
    }
}

#[test]
fn fit_selects_no_law_for_logarithmic_curve() {
    let fit = fitted(|n| 50.0 + 50.0 * n.log2());
    assert!(fit["verdict"]["law"].is_null(), "{}", fit["verdict"]);
    assert_eq!(fit["predicted"].as_array().map(Vec::len), Some(0));
}

#[test]
fn fitted_limit_is_never_below_a_measurement() {
    let table = "n,throughput\n1,100\n2,133\n4,160\n8,178\n16,186\n32,203\n64,195\n128,196\n";
    assert_eq!(run(table, "--format json").json()["limit"], 203);

    let screen = run(table, "").done();
    assert!(screen.lines().nth(1).unwrap().contains("2.03"), "{screen}");
}

#[test]
fn fit_accepts_ambiguous_commas_when_speedups_agree() {
    let table = "threads;IOPS\n1;41,250\n2;78,420\n4;141,930\n8;236,110\n16;352,870\n";
    let [unsaid, decimal] = ["", "--decimal comma"].map(|it| run(table, &format!("--format json {it}")).json());
    let [own, other] = [&unsaid, &decimal].map(|fit| fit["points"][4]["speedup"].as_f64().unwrap());
    assert!((own - other).abs() < 1e-9 && unsaid["verdict"]["law"] == "amdahl");

    run(&table.replace("41,250", "950"), "").fails(2, "--decimal");
}

#[test]
fn fit_rejects_a_column_that_gives_throughput_per_member() {
    for (size, rate) in [("lanes", "MB/s per lane"), ("ports", "ops_per_sec_per_port"), ("shards", "qps/shard")] {
        let table = table(&format!("{size},{rate}"), |n| 1000.0 / (1.0 + 0.1 * (n - 1.0)));
        run(&table, &format!("--x {size}")).fails(2, "the rate of one member");
    }
}
