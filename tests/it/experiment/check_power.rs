//! How often a check raises a false alarm, and how often it sees a slowdown: measured, not hoped.
//!
//! 1,000 seeds under `BROOKS_COVERAGE=1`; tests/accuracy/details.md has the figures. `BROOKS_SHOW=1` prints them.

use brooks::internal::experiment::baseline::{self, Grid, Overall, ScenarioSource, Settings, check};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;

use crate::support::worlds::is_thorough;

/// How often a check passed, could not tell, and failed.
#[derive(Debug, Default)]
struct Told {
    pass: u32,
    inconclusive: u32,
    fail: u32,
}

fn open(name: &str, set: &[(&str, &str)], seed: u64) -> ScenarioFile {
    let file = ScenarioFile::open(name, &no_files()).unwrap_or_else(|problems| panic!("{problems}"));
    let mut settings: Vec<(String, String)> =
        set.iter().map(|(path, value)| ((*path).to_owned(), (*value).to_owned())).collect();
    settings.push(("seed".to_owned(), seed.to_string()));
    file.with(&settings).unwrap_or_else(|problems| panic!("{problems}"))
}

/// Records `name` under each of many seeds, and checks it, changed by `set`, under the same seed or under a fresh one.
/// `agents` are the team sizes of both.
fn told(name: &str, agents: Option<&str>, set: &[(&str, &str)], replications: u64, fresh: bool, seeds: u64) -> Told {
    let axis: Vec<(&str, &str)> = agents.map(|agents| ("sweep.agents", agents)).into_iter().collect();
    let set: Vec<(&str, &str)> = axis.iter().chain(set).copied().collect();
    let mut told = Told::default();
    for seed in 1..=seeds {
        let before = open(name, &axis, seed);
        let grid = Grid::new(&before).unwrap_or_else(|problems| panic!("{problems}"));
        let recorded = baseline::record(&before, &grid, ScenarioSource::default(), replications, "0.0.0", &|_| {});
        let after = open(name, &set, seed);
        let grid = Grid::new(&after).unwrap_or_else(|problems| panic!("{problems}"));
        let settings = Settings { seed: fresh.then_some(1_000_000 + seed), ..Settings::default() };
        let found = check(&after, &recorded, &grid, &settings, &|_| {});
        let points = found.points.iter().map(|point| Overall::new(point.verdict, false));
        match points.chain(found.rules.iter().map(|rule| Overall::new(rule.verdict, false))).max() {
            Some(Overall::Fail) => told.fail += 1,
            Some(Overall::Inconclusive) => told.inconclusive += 1,
            _ => told.pass += 1,
        }
    }
    if std::env::var_os("BROOKS_SHOW").is_some() {
        eprintln!(
            "{name} {set:?}, {replications} runs, {}: {told:?}",
            if fresh { "fresh seeds" } else { "same seeds" }
        );
    }
    told
}

fn seeds() -> u64 {
    if is_thorough() { 1_000 } else { 2 }
}

/// Working calls of `hello` take 3 % longer; those that hand out take as long as before.
const HELLO: (&str, &str) =
    ("team.profile.latency", r#"{ task: "lognormal(mean=30.9s, cv=0.5)", idle: "lognormal(mean=6s, cv=0.5)" }"#);

#[test]
#[ignore = "left to CI: a large sample"]
fn slow_an_unchanged_simulator_rarely_fails_the_baseline_check() {
    for name in if is_thorough() { &["hello", "stragglers", "conflicts"][..] } else { &["stragglers"] } {
        let told = told(name, None, &[], 100, true, seeds());
        assert!(f64::from(told.fail) <= 0.05 * seeds() as f64, "{name}: {told:?}");
    }
}

/// Enough recorded runs, and a fresh seed passes.
#[test]
#[ignore = "left to CI: a large sample"]
fn slow_an_unchanged_simulator_passes_the_baseline_check_with_a_new_seed() {
    let told = told("hello", Some("[1, 4, 8]"), &[], if is_thorough() { 4_000 } else { 1_500 }, true, seeds());
    assert!(f64::from(told.pass) >= 0.95 * seeds() as f64 && f64::from(told.fail) <= 0.05 * seeds() as f64, "{told:?}");
}

#[test]
fn slow_the_baseline_check_catches_a_3_percent_slowdown_of_one_step() {
    let lead = ("team.profile.latency.task", "lognormal(mean=30.9s, cv=0.5)");
    let all = [("hello", HELLO), ("lead-bottleneck", lead)];
    for (name, set) in all.into_iter().take(if is_thorough() { 2 } else { 1 }) {
        let told = told(name, None, &[set], 100, false, seeds());
        assert!(f64::from(told.fail) >= 0.95 * seeds() as f64, "{name}: {told:?}");
    }
}

/// Without shared noise 3 % is hard to tell from the 2 % that are allowed; it takes many recorded runs, and until then
/// the check says that it can't tell instead of passing.
#[test]
#[ignore = "left to CI: a large sample"]
fn slow_a_slowdown_rarely_passes_the_baseline_check_with_a_new_seed() {
    let seeds = if is_thorough() { 200 } else { 2 };
    let told = told("hello", Some("[1, 4, 8]"), &[HELLO], 100, true, seeds);
    assert!(f64::from(told.pass) <= 0.05 * seeds as f64, "{told:?}");
}
