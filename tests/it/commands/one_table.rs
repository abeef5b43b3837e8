//! JSON and CSV have the same table of teams, and `chosen` names the row that is marked in it.

use serde_json::Value;

use crate::support::binary::brooks;

const JOB: &str = "--tasks 24 --serial 10% --latency 20s --spread 30% --error-rate 0.1";

/// Returns the JSON of a command, and the header and the rows of its CSV.
fn formats(command: &str) -> (Value, csv::StringRecord, Vec<csv::StringRecord>) {
    let run = |format: &str| brooks(&format!("{command} --format {format}")).within(env!("CARGO_MANIFEST_DIR")).run();
    let text = run("csv").done();
    let mut reader = csv::Reader::from_reader(text.as_bytes());
    let header = reader.headers().expect("a header").clone();
    (run("json").json(), header, reader.records().map(Result::unwrap).collect())
}

fn is_same_cell(value: &Value, cell: &str) -> bool {
    match value {
        Value::Null => cell.is_empty(),
        Value::Bool(flag) => cell == flag.to_string() || cell == u8::from(*flag).to_string(),
        Value::Number(number) => cell.parse().ok() == number.as_f64(),
        other => other == cell,
    }
}

#[test]
fn rows_in_json_are_the_rows_of_the_csv_for_every_kind_of_input() {
    let recordings = ["pool.csv", "merges.csv", "run.jsonl", "research.steps.jsonl", "preassigned.steps.jsonl"];
    for input in recordings.map(|name| format!("traces/{name}")).iter().map(String::as_str).chain([JOB]) {
        let (document, header, records) = formats(&format!("sweep {input} -n 1,2,4 -r 3 --set diagnosis.runs=0"));
        let rows = document["rows"].as_array().expect("rows");

        assert_eq!(rows.len(), records.len(), "{input}");
        for (row, record) in rows.iter().zip(&records) {
            let cells = row.as_object().expect("a row");
            assert!(cells.keys().eq(&header), "{input}");
            for ((name, value), cell) in cells.iter().zip(record) {
                assert!(is_same_cell(value, cell), "{input}: {name} is {value} and {cell}");
            }
        }
    }
}

#[test]
fn chosen_team_is_the_marked_row_in_every_command() {
    for command in ["sweep", "optimal", "optimal --deadline 5m", "compare -n 4,8 -a all"] {
        let (document, header, records) = formats(&format!("{command} {JOB}"));
        let column = |name: &str| header.iter().position(|other| other == name).expect("a column");
        let chosen = &document["chosen"][0];

        let marked: Vec<usize> = (0..records.len()).filter(|&row| &records[row][column("advised")] == "true").collect();
        assert_eq!(marked, [chosen["row"].as_u64().expect("a row") as usize], "{command}");
        assert!(is_same_cell(&chosen["agents"], &records[marked[0]][column("agents")]), "{command}");
        let opening = format!("Use {} agents", chosen["agents"]);
        assert!(document["headline"][0].as_str().expect("a headline").starts_with(&opening), "{command}");
    }
}
