//! A baseline of brooks 0.8.0 reads its recording as that release did. The files were written by that release.

use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::files::{project, root};

const FIXTURES: &str = "tests/fixtures/model-9-logs";
const NOTE: &str = "the recording is read as it was for the baseline";

/// Returns a folder with a log and its baseline.
fn recorded(name: &str) -> TempDir {
    let read = |file: &str| std::fs::read_to_string(root().join(FIXTURES).join(file)).expect("a sample");
    let log = format!("{name}.csv");
    let baseline = format!("{name}.json");
    project(&[(&log, &read(&log)), (&format!("baselines/{baseline}"), &read(&baseline))])
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn an_older_baseline_passes_with_a_note_until_it_is_recorded_again() {
    for name in ["seconds", "failed", "frames"] {
        let folder = recorded(name);
        let run = |line: &str| brooks(line).within(&folder).run().done();
        for command in ["check --strict".to_owned(), format!("check {name}.csv --strict")] {
            let screen = run(&command);
            assert!(screen.contains(NOTE) && screen.contains("brooks baseline record"), "{screen}");
        }

        run(&format!("baseline record {name}.csv"));
        assert!(!run("check --strict").contains(NOTE));
    }
}

#[test]
fn the_recording_of_a_scenario_is_read_as_before_too() {
    let folder = recorded("seconds");
    let baseline = root().join(FIXTURES).join("scenario.json");
    std::fs::copy(baseline, folder.path().join("baselines/scenario.json")).expect("a copy");
    std::fs::write(folder.path().join("scenario.yaml"), "workload: { workflow: seconds.csv }\n").expect("a file");

    let screen = brooks("check scenario.yaml --strict").within(&folder).run().done();
    assert!(screen.contains(NOTE), "{screen}");
}
