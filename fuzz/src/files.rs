//! Files that are no recordings: scenarios, tables of measurements, baselines, parts of sweeps, learned profiles. Whatever
//! the bytes are, they are read, or refused with a message; and what is read and written again is the same.

use brooks::internal::commands::open_inspect_pilot;
use brooks::internal::experiment::baseline::file as baseline_file;
use brooks::internal::experiment::measured_curves;
use brooks::internal::experiment::sweep::part as sweep_part;
use brooks::internal::problem::Problems;
use brooks::internal::scaling::study::StudyOptions;
use brooks::internal::scenario::learned_profile::LearnedProfile;
use brooks::internal::scenario::{PriceFile, ScenarioFile, library};
use brooks::internal::simulation;
use brooks::internal::table::measurements::Columns;

/// Largest team and workload that is simulated.
const MOST: usize = 64;

/// Reads a scenario, or a pilot as a table of graded answers or an Inspect log.
pub fn scenario(bytes: &[u8]) {
    run(ScenarioFile::parse("f", bytes, &library::no_files()));
    if let Some(pilot) = open_inspect_pilot("f", bytes.to_vec(), &library::no_files()).transpose() {
        run(pilot);
    }
}

/// Reads a price file. Every price that it gives is a number, and none is negative.
pub fn prices(bytes: &[u8]) {
    match PriceFile::parse("p", bytes) {
        Ok(file) => {
            for prices in ["m", "p/m", "m-20260101"].into_iter().filter_map(|model| file.of(model)) {
                assert!([prices.input, prices.output].iter().all(|price| price.is_finite() && *price >= 0.0));
            }
        }
        Err(problems) => told(&problems),
    }
}

/// Runs a scenario if it is small, with few calls.
pub(crate) fn run(file: Result<ScenarioFile, Problems>) {
    let file = match file {
        Ok(file) => file,
        Err(problems) => return told(&problems),
    };
    match file.scenario() {
        Ok(mut scenario) if scenario.team.len() <= MOST && scenario.graph.len() <= MOST => {
            scenario.limits.calls = scenario.limits.calls.min(500);
            let metrics = simulation::simulate(&scenario, 0);
            assert_eq!(metrics, simulation::simulate(&scenario, 0));
        }
        Ok(_) => {}
        Err(problems) => told(&problems),
    }
}

/// Fits a table of any format.
pub fn measurements(bytes: &[u8]) {
    let laws = measured_curves::laws(&["amdahl".to_owned()]).expect("a law");
    let plan = StudyOptions { laws, judge_all: false, seed: 1, resamples: 2 };
    let table = measured_curves::unpacked("t".to_owned(), bytes.to_vec());
    if let Err(problems) = table.and_then(|table| measured_curves::fit(&table, &Columns::default(), &plan, false)) {
        told(&problems);
    }
}

/// Reads a baseline.
pub fn baseline(bytes: &[u8]) {
    match baseline_file::read("b", bytes, "brooks baseline record") {
        Ok(recorded) => {
            let text = baseline_file::write(&recorded);
            let again = baseline_file::read("b", text.as_bytes(), "").expect("its own text");
            assert_eq!(text, baseline_file::write(&again));
        }
        Err(problems) => told(&problems),
    }
}

/// Reads a part of a sweep, as it is and as the contents of one with a right checksum.
pub fn part(bytes: &[u8]) {
    let _ = sweep_part::decode("", bytes);
    let packed = sweep_part::pack(bytes).expect("it is packed");
    if let Ok(points) = sweep_part::decode("", &packed[..]) {
        let again = sweep_part::encode("", points).expect("it is written");
        assert!(sweep_part::decode("", &again[..]).is_ok());
    }
}

/// Reads a learned profile.
pub fn profile(bytes: &[u8]) {
    match LearnedProfile::parse("p", bytes) {
        Ok(profile) => {
            let text = profile.to_yaml("p", "o");
            if let Err(problems) = LearnedProfile::parse("p", text.as_bytes()) {
                panic!("it does not read back: {problems}\n{text}");
            }
        }
        Err(problems) => told(&problems),
    }
}

fn told(problems: &Problems) {
    assert!(!problems.is_empty() && !problems.to_string().is_empty());
}
