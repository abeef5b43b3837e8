//! `brooks fit` on tokens and messages.

use crate::support::binary::{Ran, brooks};

fn fit(table: &str, options: &str) -> Ran {
    brooks(&format!("fit - {options}")).stdin(table.as_bytes()).run()
}

#[test]
fn growth_exponent_and_interval_match_least_squares() {
    // In base 2 the points are (1, 2 ± 1), (2, 4 ± 1) and (3, 6 ± 1): the slope is 2, and its standard error √(1.5 / 4).
    let fit = fit("agents,messages\n1,0\n2,2\n2,8\n4,8\n4,32\n8,32\n8,128\n", "--predict 16 --format json");
    assert!(fit.stderr.contains("1 row where messages is 0"), "{fit:?}");
    let power = fit.json()["powers"][0].clone();
    for (key, expected) in [("exponent", 2.0), ("ci95_high", 2.0 + 2.776_445 * 0.375_f64.sqrt()), ("at_16", 256.0)] {
        assert!((power[key].as_f64().expect(key) - expected).abs() < 1e-5, "{power}");
    }
}

#[test]
fn fit_rejects_power_law_for_data_that_plateaus() {
    let text = fit("n,output_tokens\n4,20\n4,21\n8,41\n8,40\n16,40\n16,41\n", "").done();
    assert!(
        text.starts_with("output_tokens: no power of n fits. The exponent is 0.98 from 4 to 8 and 0.00 from 8 to 16."),
        "{text}"
    );
    let single_runs = fit("n,tokens\n1,10\n2,19\n4,30\n8,41\n16,46\n32,44\n", "").done();
    assert!(single_runs.contains("no power of n fits"), "{single_runs}");
}

#[test]
fn growth_fit_is_not_used_for_times_or_rates() {
    let table = "n,time,tokens,tokens_per_second\n1,8,10,1\n2,4,20,2\n4,2,40,4\n8,1,80,8\n";
    assert!(!fit(table, "").done().contains("grows as"));
    assert!(fit(table, "--y tokens").done().starts_with("tokens: grows as n^1.00 "));
    assert!(fit(table, "--y tokens_per_second").done().contains("scales linearly"));
}

#[test]
fn fit_rejects_accuracy_table_with_hint_to_use_sweep() {
    for options in ["", "--y accuracy"] {
        fit("agents,accuracy\n1,0.6\n3,0.7\n5,0.72\n", options).fails(2, "give brooks sweep a table of single answers");
    }
}
