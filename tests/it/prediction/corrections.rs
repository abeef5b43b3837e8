//! Corrections of simulated speedups by recorded teams of other groups: nested, kept in the file, and off on request.

use brooks::internal::prediction::calibration::{Options, calibrate};
use brooks::internal::prediction::validation::{self, Case, Holdout, Validation, ValidationPlan, cells, team_groups};
use brooks::internal::record::Log;
use brooks::internal::scaling::recalibration::TeamGroup;
use brooks::internal::scenario::learned_profile::LearnedProfile;
use brooks::internal::scenario::{ScenarioFile, library};
use brooks::internal::simulation::Simulator;
use brooks::internal::trace::{RunFacts, Trace};

/// Kinds of work: each is a group of its own.
const SUITES: [&str; 5] = ["a", "b", "c", "d", "e"];

/// Three simulated runs of one agent and of two for each kind of work.
fn corpus() -> Vec<Trace> {
    let mut traces = Vec::new();
    for (number, suite) in SUITES.iter().enumerate() {
        for agents in ["1", "2"] {
            let file = ScenarioFile::open("paper", &library::no_files()).expect("it is built in");
            let settings = [("seed", "42"), ("architecture", "self_claim"), ("team.agents", agents)];
            let settings = settings.map(|(path, value)| (path.to_owned(), value.to_owned()));
            let scenario = file.with(&settings).expect("known keys").scenario().expect("a point of the paper");
            for replication in (0..3).map(|run| number as u64 * 10 + run) {
                let mut log = Log::default();
                Simulator::new(&scenario).run(&*scenario.architecture, replication, &mut log);
                let mut facts = RunFacts::of(&scenario, replication, &log);
                facts.trace = format!("{suite}-{agents}-{replication}");
                facts.labels.push(("suite".to_owned(), (*suite).to_owned()));
                traces.push(Trace::of_run(&facts, &log));
            }
        }
    }
    traces
}

fn plan(cases: &[Case]) -> ValidationPlan {
    let by = validation::conditions(cases);
    ValidationPlan { by, sizes: None, fewest_runs: 1, replications: 30, splits: 4, seed: 3 }
}

/// Each kind of work predicted from the others.
fn held_out(mut cases: Vec<Case>, is_corrected: bool) -> Validation {
    let mut plan = plan(&cases);
    let mut options = Options { is_corrected, ..Options::default() };
    let holdout = Holdout::parse("suite");
    holdout.prepare(&mut cases, &mut plan, &mut options);
    let refit = holdout.refit(&cases, &plan, &options);
    validation::validate(&cases, &plan, &|cell, condition| refit.scenario(cell, condition, 1), &|_| ())
}

/// Corrected speedup of each team, by kind of work.
fn corrected(validation: &Validation) -> Vec<(String, Option<f64>)> {
    let cells = validation.cells.iter().zip(&validation.simulated).filter(|(cell, _)| cell.is_scored);
    cells.map(|(cell, simulated)| (cell.groups.join(" "), simulated.corrected.speedup)).collect()
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn speedup_correction_for_a_group_is_learned_only_from_other_groups() {
    let cases: Vec<Case> = corpus().iter().map(Case::from_trace).collect();
    let before = corrected(&held_out(cases.clone(), true));
    assert_eq!(before.len(), SUITES.len());
    assert!(before.iter().all(|(_, speedup)| speedup.is_some()), "{before:?}");
    // The teams of one kind of work take nine times as long: all others notice it.
    let mut slow = cases.clone();
    for case in slow.iter_mut().filter(|case| case.run.agents == 2 && case.run.label("suite") == "c") {
        case.run.wall_clock_s *= 9.0;
    }
    for ((group, before), (_, after)) in before.iter().zip(corrected(&held_out(slow, true))) {
        let before = before.expect("a speedup");
        let after = after.expect("a speedup");
        if group.starts_with("c ") {
            assert!((after - before).abs() < 1e-12, "{group}: {before} became {after}");
        } else {
            assert!(after < 0.8 * before, "{group}: {before} became {after}");
        }
    }
    // Off on request.
    let plain = held_out(cases, false);
    assert!(corrected(&plain).iter().all(|(_, speedup)| speedup.is_none()));
    assert!(plain.rows.iter().all(|row| row.corrected.value.is_none()));
}

#[test]
fn recorded_team_speedups_survive_saving_and_loading_a_profile() {
    let traces = corpus();
    let runs: Vec<&Trace> = traces.iter().collect();
    let mut profile = calibrate(&runs, &Options::default()).unwrap_or_else(|problems| panic!("{problems}"));
    assert!(!profile.to_yaml("p", "o").contains("teams:"), "no key without a correction");
    let cases: Vec<Case> = traces.iter().map(Case::from_trace).collect();
    let plan = plan(&cases);
    let found = team_groups(&cells(&cases, &plan), &plan, &profile, |_| true);
    assert_eq!(found.len(), SUITES.len());
    // Too few groups for a correction.
    let few = |cell: &validation::ValidationCell| ["a", "b", "c"].contains(&cell.labels[0].as_str());
    assert_eq!(team_groups(&cells(&cases, &plan), &plan, &profile, few), []);
    profile.teams = found;
    let parse = |text: &str| LearnedProfile::parse("p.yaml", text.as_bytes());
    let text = profile.to_yaml("p", "o");
    let again = parse(&text).unwrap_or_else(|problems| panic!("{problems}"));
    assert!(again.teams == profile.teams && again.to_yaml("p", "o") == text);
    let correction = again.recalibration("self_claim", &[]).expect("five groups");
    assert_eq!((correction.groups, correction.cells), (5, 5));
    let left_out = [profile.teams[0].name.clone()];
    assert_eq!(again.recalibration("self_claim", &left_out).map(|found| found.groups), Some(4));
}

#[test]
fn invalid_speedups_are_reported_with_line_number() {
    let traces = corpus();
    let mut profile = calibrate(&[&traces[0]], &Options::default()).unwrap_or_else(|problems| panic!("{problems}"));
    let group = TeamGroup { architecture: "solo".to_owned(), name: "x".to_owned(), speedups: vec![(0.75, 1.25)] };
    profile.teams = vec![group];
    let text = profile.to_yaml("p", "o");
    let line = text.lines().position(|line| line.contains("[0.75, 1.25]")).expect("it is written") + 1;
    for (wrong, message) in
        [("[0.75]", "behaviour.teams[0].speedups[0]: 1 numbers"), ("[0.75, -1]", "-1"), ("[0.75, fast]", "fast")]
    {
        let problems = LearnedProfile::parse("p.yaml", text.replace("[0.75, 1.25]", wrong).as_bytes());
        let problems = problems.expect_err(wrong).to_string();
        assert!(problems.contains(&format!("p.yaml:{line}")) && problems.contains(message), "{problems}");
    }
}
