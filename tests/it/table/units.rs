//! Every reader of tables takes the same spellings of units and numbers.

use brooks::internal::plan::{FinishedTasks, Plan, ReadOptions};
use brooks::internal::problem::{TimeUnit, quantity};
use brooks::internal::table::result_table::ResultTable;
use brooks::internal::table::summary_figures::SummaryFigures;
use brooks::internal::table::{Head, ImportContext, answers};
use brooks::internal::trace::TraceSummary;
use brooks::internal::trace::import::IMPORTERS;
use proptest::prelude::*;

use crate::support::files::file;

/// The length of each unit in seconds, with some spellings that must be known.
const UNITS: [(f64, &str); 6] = [
    (1e-9, "ns nsec nanos nanoseconds"),
    (1e-6, "us µs usec micros microseconds"),
    (1e-3, "ms msec msecs millis milliseconds"),
    (1.0, "s sec secs seconds"),
    (60.0, "m min mins minutes"),
    (3600.0, "h hr hrs hours"),
];

/// Converts whole quarters of an hour to another unit, without a rounding error.
fn in_unit(seconds: f64, unit_seconds: f64) -> f64 {
    (4.0 * seconds / unit_seconds).round() / 4.0
}

fn recording(text: &str) -> TraceSummary {
    let head = Head { path: "log.csv", start: text.as_bytes(), end: text.as_bytes() };
    let importer = IMPORTERS.iter().find(|importer| (importer.sniff)(&head).is_some()).expect(text);
    let mut context = ImportContext::default();
    let traces = (importer.read)(&[file("log.csv", text)], &mut context);
    assert!(context.problems.is_empty(), "{}\n{text}", context.problems);
    TraceSummary::of(&traces[0])
}

fn log(columns: &str, cells: &str) -> TraceSummary {
    recording(&format!("agent,start,{columns}\nann,2026-02-25T10:00:00Z,{cells}\n"))
}

fn spans(columns: &str, cells: &str) -> TraceSummary {
    let header = "trace_id,span_id,parent_id,type,start_time";
    recording(&format!("{header},{columns}\nt,a,,llm,2026-02-25T10:00:00Z,{cells}\n"))
}

fn pilot(column: &str, cell: &str) -> answers::AnswerUsage {
    let mut context = ImportContext::default();
    let (answers, _) = answers::read(&file("a.csv", format!("task,right,{column}\nq,1,{cell}\n")), &mut context);
    answers[0].usage
}

fn measurement(columns: &str, cells: &str) -> f64 {
    let table =
        ResultTable::read(&file("t.csv", format!("agents,{columns}\n1,{cells}\n")), None, |_| false).expect("a table");
    table.columns[1].numbers[0].expect("a number")
}

/// Returns the seconds that each reader finds in a cell under a column.
fn seconds_by_reader(column: &str, cell: &str) -> [(&'static str, f64); 6] {
    let tasks = format!("id,depends_on,{column}\na,,{cell}\n");
    let plan = Plan::parse("plan.csv", tasks.as_bytes(), ReadOptions::default()).expect(&tasks);
    [
        ("measurements", measurement(column, cell)),
        ("log", log(column, cell).duration.as_secs()),
        ("spans", spans(column, cell).duration.as_secs()),
        ("pilot", pilot(column, cell).seconds.expect(column)),
        ("plan", plan.tasks()[0].seconds.expect(column)),
        ("history", FinishedTasks::parse("done.csv", tasks.as_bytes()).expect(&tasks).mean_seconds()),
    ]
}

#[track_caller]
fn assert_all_read(column: &str, cell: &str, expected: f64) {
    for (reader, seconds) in seconds_by_reader(column, cell) {
        assert!((seconds / expected - 1.0).abs() < 1e-9, "{reader} reads {cell} under {column} as {seconds} s");
    }
}

#[test]
fn common_spellings_of_units_mean_the_same_to_every_reader() {
    for (unit_seconds, spellings) in UNITS {
        let number = in_unit(1800.0, unit_seconds);
        for spelling in spellings.split(' ') {
            assert_all_read(&format!("duration_{spelling}"), &number.to_string(), 1800.0);
            let summary = SummaryFigures::read(&file("s.csv", format!("tasks,time_{spelling}\n1,{number}\n")));
            assert!((summary.expect(spelling).agent_seconds - 1800.0).abs() < 1e-6, "{spelling}");
            assert!((quantity::duration(&format!("{number} {spelling}")).expect(spelling) - 1800.0).abs() < 1e-6);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(crate::support::worlds::sample(64, 256)))]

    #[test]
    #[ignore = "left to CI: a large sample"]
    fn any_spelling_in_a_title_or_a_cell_means_the_same_to_every_reader(
        unit in 0..UNITS.len(),
        spelling in any::<prop::sample::Index>(),
        form in 0..6_usize,
        quarters in 1..4_u32,
    ) {
        let (unit_seconds, _) = UNITS[unit];
        let spelling = spelling.get(TimeUnit::ALL[unit].spellings());
        let seconds = f64::from(quarters) * 900.0;
        let number = in_unit(seconds, unit_seconds).to_string();

        let (column, cell) = match form {
            0 => (format!("duration_{spelling}"), number),
            1 => (format!("Duration ({spelling})"), number),
            2 => (format!("duration [{spelling}]"), number),
            3 => (format!("duration_in_{spelling}"), number),
            4 => (format!("DURATION-{}", spelling.to_ascii_uppercase()), number),
            _ => ("duration".to_owned(), format!("{number} {spelling}")),
        };
        assert_all_read(&column, &cell, seconds);
    }
}

#[test]
fn min_beside_another_column_of_the_same_quantity_is_a_minimum() {
    assert_eq!(measurement("time_min,time_max", "50,70").to_bits(), 50_f64.to_bits());
    assert_eq!(measurement("time_min,tokens", "50,70").to_bits(), 3000_f64.to_bits());
    assert_eq!(log("latency_min,latency_ms", "1,2500").duration.as_us(), 2_500_000);
}

#[test]
fn parts_of_a_date_are_not_durations() {
    assert_eq!(log("day,hour,start_day,took_ms", "25,10,3,2500").duration.as_us(), 2_500_000);
}

#[test]
fn thousands_separators_in_counts_mean_the_same_to_every_reader() {
    for cell in ["\"12,500\"", "12.500", "12 500", "12\u{202f}500", "12'500"] {
        let cells = format!("2,{cell}");
        assert_eq!(log("duration_s,input_tokens", &cells).input_tokens, 12_500, "{cell}");
        assert_eq!(spans("duration_s,input_tokens", &cells).input_tokens, 12_500, "{cell}");
        assert_eq!(pilot("input_tokens", cell).input_tokens, Some(12_500.0), "{cell}");
    }
}
