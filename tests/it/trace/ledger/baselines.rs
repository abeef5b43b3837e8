//! Older baselines of logs that brooks now reads differently. They cannot show that their logs are unchanged.

use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::files::{project, root};

const FIXTURES: &str = "tests/fixtures/model-9-logs";
const NOTE: &str = "or brooks now reads it differently";

/// Returns a folder with a log and its baseline.
fn recorded(name: &str) -> TempDir {
    let read = |file: &str| std::fs::read_to_string(root().join(FIXTURES).join(file)).expect("a sample");
    let log = format!("{name}.csv");
    let baseline = format!("{name}.json");
    project(&[(&log, &read(&log)), (&format!("baselines/{baseline}"), &read(&baseline))])
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn a_worse_reading_fails_without_blaming_the_log_until_it_is_recorded_again() {
    for name in ["seconds", "failed", "frames"] {
        let folder = recorded(name);
        for command in ["check".to_owned(), format!("check {name}.csv")] {
            let screen = brooks(&command).within(&folder).run().exits(1).stdout;
            assert!(screen.contains(NOTE) && screen.contains("If you have changed nothing"), "{screen}");
        }

        brooks(&format!("baseline record {name}.csv")).within(&folder).run().done();
        assert!(!brooks("check --strict").within(&folder).run().done().contains(NOTE));
    }
}

#[test]
fn the_recording_of_a_scenario_is_not_blamed_either() {
    let folder = recorded("seconds");
    let baseline = root().join(FIXTURES).join("scenario.json");
    std::fs::copy(baseline, folder.path().join("baselines/scenario.json")).expect("a copy");
    std::fs::write(folder.path().join("scenario.yaml"), "workload: { workflow: seconds.csv }\n").expect("a file");

    let screen = brooks("check scenario.yaml").within(&folder).run().exits(1).stdout;
    assert!(screen.contains("or brooks now reads the recording differently"), "{screen}");
}
