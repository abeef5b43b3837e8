//! The calibrated profiles that are part of the program: made by `scripts/tune_profiles.py`, and free of recorded rows.

use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::learned_profile::{LearnedProfile, SamplingMethod};
use brooks::internal::scenario::library::{self, PROFILES, no_files};

use crate::support::binary::brooks;

/// The profiles and the models that they are of, as the recordings call those.
const SHIPPED: [(&str, &str); 3] = [
    ("claude-sonnet-4.6", "anthropic_claude-sonnet-4-6"),
    ("gemini-3-flash", "google_gemini-3-flash-preview"),
    ("gpt-5.2", "openai_gpt-5.2"),
];

fn calibrations() -> impl Iterator<Item = (&'static library::BuiltIn, LearnedProfile)> {
    let learned = PROFILES.iter().filter(|profile| profile.text.contains("\nbehaviour:"));
    learned.map(|profile| {
        let parsed = LearnedProfile::parse(profile.path, profile.text.as_bytes());
        (profile, parsed.unwrap_or_else(|problems| panic!("{problems}")))
    })
}

#[test]
fn shipped_profiles_contain_parameters_but_no_recorded_rows() {
    let mut names = Vec::new();
    for (profile, calibration) in calibrations() {
        names.push(profile.name);
        assert_eq!(calibration.method, SamplingMethod::Parametric, "{}", profile.name);
        // Recorded rows are `scripts` with `calls`, and long lists of numbers wherever they might hide.
        assert!(!profile.text.contains("scripts:") && !profile.text.contains("calls:\n"), "{}", profile.name);
        let numbers = |line: &str| line.split([',', '[', ' ', '{']).filter(|word| word.parse::<f64>().is_ok()).count();
        let longest = profile.text.lines().map(numbers).max().unwrap_or(0);
        assert!(longest < 33, "{}: {longest} numbers in a line", profile.name);
        for said in ["arXiv 2603.12229", "MIT License", "Copyright (c) 2026", "scripts/tune_profiles.py"] {
            assert!(profile.text.contains(said), "{} does not say {said}", profile.name);
        }
        assert!(calibration.date.is_some() && calibration.corpus != 0);
        assert!(calibration.models.iter().all(|part| part.envelope.is_some() && part.fit.calls > 0));
    }
    let mut expected = SHIPPED.map(|(name, _)| name).to_vec();
    expected.sort_unstable();
    names.sort_unstable();
    assert_eq!(names, expected);
}

#[test]
fn shipped_profiles_load_and_run_in_a_scenario() {
    for (name, _) in SHIPPED {
        let text = format!(
            "workload: {{ amdahl: {{ tasks: 20, parallel_fraction: 0.5, size: 110 tokens }} }}\npacing: rounds\n\
             team: {{ agents: 3, profile: {name} }}\nlimits: {{ rounds: 200 }}"
        );
        let file =
            ScenarioFile::parse("s", text.as_bytes(), &no_files()).unwrap_or_else(|problems| panic!("{problems}"));
        let scenario = file.scenario().unwrap_or_else(|problems| panic!("{problems}"));
        let learned = scenario.team[0].profile.learned.as_deref().expect("it was learned");
        assert_eq!((learned.envelope.agents, learned.envelope.tasks), ((1, 5), (20, 20)));
        let run = brooks::internal::simulation::simulate(&scenario, 0);
        assert!(run.makespan.as_secs() > 1.0, "{name}: {run:?}");
    }
}

/// Each habit is what `calibrate` counts, or is marked as tuned from that count.
#[test]
#[ignore = "needs BROOKS_DATA"]
fn shipped_profile_counts_match_calibrate_output() {
    let data = crate::data("paper").display().to_string();
    let folder = tempfile::TempDir::new().expect("a folder");
    for (name, model) in SHIPPED {
        let args = ["calibrate", &data, "--method", "parametric", "--agents", "1..5", "--model", model, "-o", "p.yaml"];
        brooks(&args).within(folder.path()).run().done();
        let counted = std::fs::read_to_string(folder.path().join("p.yaml")).expect("it was written");
        let shipped = library::find(PROFILES, name).expect("it is built in").text;
        assert_eq!(counts(&counted).len(), 25);
        assert_eq!(counts(shipped), counts(&counted), "{name}: run scripts/tune_profiles.py");
    }
}

/// Returns the keys of a profile's habits, with their values before tuning.
fn counts(text: &str) -> Vec<(&str, &str)> {
    let habits = text.lines().skip_while(|line| line.trim() != "habits:");
    let pairs = habits.filter_map(|line| line.strip_prefix("      ")?.split_once(": "));
    pairs.map(|(key, value)| (key, value.split_once("# tuned; counted ").map_or(value, |(_, count)| count))).collect()
}
