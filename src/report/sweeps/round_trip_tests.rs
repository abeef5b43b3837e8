//! The table of a sweep reads back as it was written.

use crate::experiment::sweep::table_reader::read;
use crate::experiment::{PointResult, SweepResult};
use crate::problem::Problems;
use crate::report::sweeps::rows::to_csv;
use crate::report::tests::sweep;

fn read_back(csv: &str) -> Result<Vec<PointResult>, Problems> {
    read(&SweepResult { rows: Vec::new(), ..sweep() }, "sweep.csv", csv.as_bytes(), 6)
}

#[test]
fn csv_round_trips() {
    let mut before = sweep();
    // A single run has no interval; a speedup over another team has no share of Amdahl's law.
    if let Some(summary) = &mut before.rows[0].metrics[0] {
        summary.half_width = f64::INFINITY;
    }
    before.rows[1].over_one_agent = false;

    let csv = to_csv(&before);
    let rows = read_back(&csv).expect("its own bytes");
    assert_eq!(rows[0].metrics[0].map(|makespan| makespan.half_width), Some(f64::INFINITY));
    let flags: Vec<bool> = rows.iter().map(|row| row.over_one_agent).collect();
    assert_eq!(flags, [true, false, true, true, true, true]);
    assert_eq!(rows[2].laws, before.rows[2].laws);
    // The file has no column under the path of the size axis, but the values of that axis are restored.
    assert_eq!(rows[5].axes, before.rows[5].axes);

    // The first round trip may change the last digit of a half-width. Later ones change nothing.
    let twice = to_csv(&SweepResult { rows: read_back(&csv).expect("sound"), ..sweep() });
    let thrice = to_csv(&SweepResult { rows: read_back(&twice).expect("sound"), ..sweep() });
    assert_eq!(twice, thrice);
    let numbers = |csv: &str| -> Vec<f64> { csv.split([',', '\n']).filter_map(|cell| cell.parse().ok()).collect() };
    assert_eq!(numbers(&csv).len(), numbers(&twice).len());
    for (a, b) in numbers(&csv).into_iter().zip(numbers(&twice)) {
        assert!((a - b).abs() <= 1e-12 * a.abs(), "{a} {b}");
    }
}

#[test]
fn errors_in_a_damaged_csv_name_the_line_and_the_column() {
    let csv = to_csv(&sweep());
    let error_of = |csv: &str| read_back(csv).expect_err("damaged").to_string();

    let without = error_of(&csv.replace("speedup.mean", "speedup").replace(",digest", ",finger"));
    assert!(without.contains("sweep.csv:1: speedup.mean: there is no such column"), "{without}");
    assert!(without.contains("sweep.csv:1: digest"), "{without}");

    let wrong = error_of(&csv.replacen(",50,50,0,0,", ",50,x,0,0,", 2));
    assert_eq!(wrong.lines().count(), 2, "{wrong}");
    assert!(wrong.starts_with("sweep.csv:2: completed: \"x\"; expected a whole number"), "{wrong}");

    assert!(error_of(&csv.replacen(",50,50,0,0,", ",50,49,0,0,", 1)).contains("50, of which 49 completed"));
    assert!(error_of(&format!("{csv}a,b\n")).contains("sweep.csv:8: 2 cells under"));
    assert!(error_of(&(csv.clone() + csv.lines().nth(1).expect("a row"))).contains("more than 6 rows"));
    assert!(error_of("").contains("no such column"));
    let damaged = read(&sweep(), "sweep.csv", &[csv.as_bytes(), b"\xff\xfe,\n"].concat()[..], 9);
    assert!(damaged.is_err_and(|error| error.to_string().contains("sweep.csv:8")));
}
