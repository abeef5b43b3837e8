//! Ceilings, peaks, lines and superlinear curves under noise.

use serde_json::{Value, json};

use crate::support::binary::brooks;

fn fit(rows: &str, flags: &str) -> Value {
    let table = format!("agents,throughput\n{}\n", rows.replace(' ', "\n"));
    brooks(&format!("fit - --resamples 20 --format json {flags}")).stdin(table.as_bytes()).run().json()
}

#[test]
fn fit_finds_ceiling_wherever_the_highest_point_lies() {
    for plateau in ["8,625 16,585 32,612 64,588", "8,595 16,601 32,590 64,622"] {
        for flags in ["", "--law saturation", "--law amdahl,saturation"] {
            let fit = fit(&format!("1,102 2,196 4,405 {plateau}"), flags);
            assert_eq!(fit["verdict"]["law"], "saturation", "{plateau} {flags}");

            let [lambda, p, knee] = ["lambda", "p", "knee"]
                .map(|it| fit["laws"]["saturation"]["parameters"][it]["estimate"].as_f64().unwrap());
            assert!((lambda / (1.0 - p + p / knee) - 602.0).abs() < 5.0, "{fit}");
            assert!([622.0, 625.0].contains(&fit["limit"].as_f64().unwrap()), "{fit}");
        }
    }
    assert_eq!(fit("1,100 2,186 4,321 8,476 16,506 32,383", "")["verdict"]["law"], "usl");
}

#[test]
fn fit_claims_no_limit_when_only_the_last_point_falls_short_of_linear() {
    let fit = fit("1,101 2,198 4,403 8,795 16,980", "");
    assert_eq!(json!([fit["verdict"]["law"], fit["limit"]]), json!([null, null]));
}

#[test]
fn superlinear_sizes_are_reported_only_above_noise() {
    for (rows, expected) in [
        ("1,96 2,207 4,392 8,825 16,1570 32,3240", json!(["linear", []])),
        ("1,100 2,240 4,560 8,1330 16,3200", json!([null, [2, 4, 8, 16]])),
    ] {
        let fit = fit(rows, "");
        assert_eq!(json!([fit["verdict"]["law"], fit["superlinear"]]), expected);
    }
}

#[test]
fn fit_extrapolates_a_curve_that_matches_no_law_only_if_a_law_is_named() {
    let rows = "1,100 2,26 4,21";
    let refused = fit(rows, "--predict 8");
    assert_eq!(refused["predicted"], json!([]));
    assert!(refused["prediction_note"].is_string());
    for laws in ["usl", "amdahl,usl"] {
        assert!(fit(rows, &format!("--predict 8 --law {laws}"))["predicted"][0]["value"].is_number());
    }
}

#[test]
fn robust_fit_keeps_last_point_of_plateau() {
    let rows = "50,1260 100,2490 200,4900 400,5120 800,4980";
    assert_eq!(fit(&format!("{rows} 1600,4940"), "--robust")["measurements"], 6);
    assert_eq!(fit(&format!("{rows} 1600,49400"), "--robust")["measurements"], 5);
}

#[test]
fn fit_locates_decline_that_matches_no_law() {
    for (rows, expected) in [
        ("8,780 16,800 32,805 64,798 128,790 256,480", "from 8 agents to 128"),
        ("8,770 16,590 32,580 64,575", "25 % lower than at 8 agents"),
    ] {
        let table = format!("agents,throughput 1,100 2,198 4,395 {rows} ").replace(' ', "\n");
        let screen = brooks("fit - --resamples 20").stdin(table.as_bytes()).run().done();
        assert!(screen.contains(expected), "{screen}");
    }
}

#[test]
fn fit_headline_states_only_measured_figures() {
    for (rows, expected) in [
        ("1,365 4,500 8,502 16,496", "Use 4 agents: throughput = 500, 1.37 times"),
        ("1,100 2,200 4,400 8,600 16,600 32,600", "from about 6 agents"),
        ("20,2100 25,2280 50,1980 100,1890 150,1780 500,1230 2000,525", "300 % longer"),
    ] {
        let table = format!("agents,throughput {rows} ").replace(' ', "\n");
        let screen = brooks("fit - --resamples 20").stdin(table.as_bytes()).run().done();
        assert!(screen.contains(expected), "{screen}");
    }
}

#[test]
fn fit_verdict_reports_disagreement_between_aicc_and_f_test() {
    let fit = fit("25,6731 50,12772 100,23539 150,32639 200,39503 300,45730", "");
    let aicc = |law: &str| fit["laws"][law]["aicc"].as_f64().unwrap();
    assert!(fit["f_test"]["p"].as_f64().unwrap() < 0.05);
    assert!(aicc("amdahl") < aicc("usl"));
    assert!(fit["verdict"]["reason"].as_str().unwrap().contains("AICc prefers amdahl, by 10.8"), "{fit}");
}

#[test]
fn fit_mentions_usl_peak_when_decline_may_be_noise() {
    let table = "threads,throughput\n1,571\n2,978\n4,1705\n6,1980\n8,2088\n12,1875\n";
    let screen = brooks("fit - --resamples 20").stdin(table.as_bytes()).run().done();
    assert!(screen.contains("may be noise") && screen.contains("would peak at 8 threads"), "{screen}");
}
