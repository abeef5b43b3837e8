//! Incidents of a distributed team in every output, by the names of their table.

use brooks::internal::record::INCIDENTS;
use brooks::internal::report::wording::incidents::{plural_name, singular_name};
use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::brooks;

/// A team whose lead crashes, on a network that loses messages.
const SCENARIO: &str = "\
workload: { tasks: [{ id: schema }, { id: docs }, { id: logo }, { id: api }, { id: page }, { id: icons }] }
team:
  members: [{ name: lead, role: lead, profile: { latency: 8s, crash_rate: 1, recovery: never } }, { name: ann }, { name: bo }]
  profile: { latency: { task: 20s, idle: 8s } }
architecture: lead_assigned
failure: { detector: { heartbeat: 2s, timeout: 30s }, failover: true }
network: { loss: 0.3, delivery: at_most_once, delay: 1s }
seed: 5
";

fn folder() -> TempDir {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("team.yaml"), SCENARIO).expect("written");
    folder
}

#[test]
fn run_shows_incidents_in_every_format() {
    let folder = folder();
    let said = |line: &str| brooks(line).within(&folder).run().done();
    let text = said("run team.yaml --narrate --timeline run.svg --trace-out run.steps.jsonl");
    assert!(text.contains("\nIncidents  ") && text.contains("1 suspicion and 1 failover"), "{text}");
    assert!(text.contains("  harness  suspects lead, of which nothing was heard\n"), "{text}");
    let json: Value = serde_json::from_str(&said("run team.yaml --format json")).expect("JSON");
    let csv = said("run team.yaml --format csv");
    let mut reader = csv::Reader::from_reader(csv.as_bytes());
    let names = reader.headers().expect("names").clone();
    let row = reader.records().next().expect("a row").expect("even");
    for incident in INCIDENTS {
        let index = names.iter().position(|name| name == incident.name).expect("a column");
        assert_eq!(json["incidents"][incident.name].to_string(), row[index], "{}", incident.name);
    }
    assert_eq!((&json["incidents"]["suspicions"], &json["incidents"]["failovers"]), (&1.into(), &1.into()));
    let lost = json["incidents"]["messages_lost"].as_u64().expect("a number");
    let svg = std::fs::read_to_string(folder.path().join("run.svg")).expect("a picture");
    assert!(svg.contains("harness suspects lead, of which nothing was heard"), "{svg}");
    assert!(svg.contains(">incident</text>") && svg.contains(">message</text>"), "{svg}");
    // The replay of the file has the same incidents.
    for trace in ["run.trace.json", "again.trace.json"] {
        let source = if trace.starts_with("run") { "run team.yaml" } else { "replay run.steps.jsonl" };
        said(&format!("{source} --trace-out {trace}"));
        let text = std::fs::read_to_string(folder.path().join(trace)).expect("a trace");
        assert_eq!(text.matches("\"name\":\"messages_lost\",\"cat\":\"incident\"").count() as u64, lost, "{trace}");
    }
    said("run team.yaml --trace-out run.otlp.jsonl");
    let spans = std::fs::read_to_string(folder.path().join("run.otlp.jsonl")).expect("spans");
    assert_eq!(spans.matches("\"name\":\"messages_lost\",\"attributes\"").count() as u64, lost);
}

#[test]
fn sweep_reports_mean_of_every_incident_kind() {
    let folder = folder();
    let said = |line: &str| brooks(line).within(&folder).run().done();
    let csv = said("sweep team.yaml --axis network.loss=0,0.5 --reps 4 --no-progress --format csv");
    let mut reader = csv::Reader::from_reader(csv.as_bytes());
    let names = reader.headers().expect("names").clone();
    let rows: Vec<csv::StringRecord> = reader.records().collect::<Result<_, _>>().expect("even rows");
    let mean = |row: usize, kind: &str| -> f64 {
        let index = names.iter().position(|name| name == format!("{kind}.mean")).expect("a column");
        rows[row][index].parse().expect("a number")
    };
    for incident in INCIDENTS {
        assert!(mean(0, incident.name) >= 0.0);
    }
    assert_eq!((mean(0, "messages_lost"), mean(0, "failovers")), (0.0, 1.0));
    assert!(mean(1, "messages_lost") > 0.0);
    let text = said("sweep team.yaml --axis network.loss=0.5 --reps 4 --no-progress --wide");
    assert!(text.contains("  messages lost  "), "{text}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn explain_command_accepts_every_incident_name_and_spelling() {
    for (row, spelling) in INCIDENTS.iter().zip([0, 1, 2].into_iter().cycle()) {
        let name = [row.name.to_owned(), plural_name(row), singular_name(row)][spelling].clone();
        let text = brooks(&format!("explain {name}")).run().done();
        assert!(text.contains(&format!("{} (incident)", row.name)) && text.contains(row.about), "{name}: {text}");
    }
    let metrics = brooks("list metrics").run().done();
    assert!(INCIDENTS.iter().all(|row| metrics.contains(row.name)), "{metrics}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn list_command_shows_which_mechanisms_each_architecture_accepts() {
    let text = brooks("list mechanisms").run().done();
    assert!(text.lines().all(|line| line.chars().count() <= 110), "{text}");
    let row = |name: &str| text.lines().find(|line| line.trim_start().starts_with(name)).expect("a row").to_owned();
    assert!(!row("lead_dynamic").contains("no") && row("preassigned ").contains("no (1)"), "{text}");
    assert!(text.contains("\n1: under this protocol no message reports finished tasks"), "{text}");
    let markdown = brooks("list mechanisms --format markdown").run().done();
    assert!(markdown.starts_with("**Which architectures") && markdown.contains("\n- 1: under this"), "{markdown}");
    let markdown = brooks("explain speedup --format markdown").run().done();
    assert!(markdown.starts_with("**speedup (word)**\n\nOne agent's time divided"), "{markdown}");
    let json = brooks("list mechanisms --format json").run().json();
    let rows = json["mechanisms"].as_array().expect("rows");
    let refused = rows.iter().filter(|row| row["accepted"] == "no");
    assert!(refused.clone().count() > 0 && refused.clone().all(|row| row["reason"] != ""), "{json}");
}
