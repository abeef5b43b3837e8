//! `brooks validate`: on a corpus that brooks simulated itself, so that the right answer is known; as a command; and on
//! the recorded runs that `BROOKS_DATA` points to.

use std::path::Path;

use brooks::internal::prediction::calibration::{self, Options};
use brooks::internal::prediction::validation::{
    self, Case, CellScenario, Holdout, MEASURES, Validation, ValidationCell, ValidationPlan,
};
use brooks::internal::record::{Log, METRICS, Stats};
use brooks::internal::scenario::Node;
use brooks::internal::scenario::NodeKind;
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::learned_profile::Condition;
use brooks::internal::scenario::library;
use brooks::internal::simulation::{Scenario, Simulator};
use brooks::internal::trace::{RunFacts, Trace, native};
use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::run_quietly as run;

const SUITES: [&str; 3] = ["0.2", "0.5", "0.9"];

/// The world that is recorded: the paper's conditions, at a seed.
fn world(p: &str, architecture: &str, agents: u32, seed: u64) -> Scenario {
    let file = ScenarioFile::open("paper", &library::no_files()).expect("it is built in");
    let architecture = crate::as_in_the_paper(architecture);
    let file = file.with(&[("seed".to_owned(), seed.to_string()), ("architecture".to_owned(), architecture)]);
    let file = file.expect("a seed and an architecture");
    let p = Node::new(NodeKind::Float(p.parse().expect("a number")));
    let point = [("workload.amdahl.parallel_fraction", &p), ("team.agents", &Node::from(agents))];
    file.at(&point).expect("a point of the paper")
}

/// A simulated run as somebody would have recorded it, and its figures as brooks has them.
fn record(p: &str, architecture: &str, agents: u32, replication: u64) -> (Trace, Stats) {
    record_in(&world(p, architecture, agents, 42), p, architecture, replication)
}

fn record_in(scenario: &Scenario, p: &str, architecture: &str, replication: u64) -> (Trace, Stats) {
    let agents = scenario.team.len();
    let mut log = Log::default();
    let mut stats = Stats::new(scenario.team_prices());
    let mut both = (&mut log, &mut stats);
    Simulator::new(scenario).run(&*scenario.architecture, replication, &mut both);
    let mut facts = RunFacts::of(scenario, replication, &log);
    facts.trace = format!("{p}-{architecture}-{agents}-{replication}");
    facts.labels.push(("model".to_owned(), "known".to_owned()));
    facts.labels.push(("p".to_owned(), p.to_owned()));
    (Trace::of_run(&facts, &log), stats)
}

fn corpus(sizes: std::ops::RangeInclusive<u32>, runs: u64) -> Vec<Trace> {
    let mut traces = Vec::new();
    for (suite, p) in SUITES.iter().enumerate() {
        for (place, architecture) in ["preassigned", "self_claim"].into_iter().enumerate() {
            for agents in sizes.clone() {
                // No two cells share their random numbers.
                let first = ((suite * 2 + place) as u64 * 10 + u64::from(agents)) * 1_000;
                let world = world(p, architecture, agents, 42);
                traces
                    .extend((first..first + runs).map(|replication| record_in(&world, p, architecture, replication).0));
            }
        }
    }
    traces
}

fn plan(cases: &[Case]) -> ValidationPlan {
    ValidationPlan {
        by: validation::conditions(cases),
        sizes: None,
        fewest_runs: 2,
        replications: 600,
        splits: 60,
        seed: 3,
    }
}

#[test]
fn validation_reads_the_same_metrics_from_a_trace_as_its_simulation_reported() {
    for (architecture, agents) in [("preassigned", 3), ("self_claim", 1), ("self_claim", 4)] {
        for replication in 0..5 {
            let (trace, stats) = record("0.5", architecture, agents, replication);
            let case = Case::from_trace(&trace);
            let metrics = stats.metrics();
            for measure in MEASURES {
                let own: f64 = measure
                    .metrics
                    .iter()
                    .map(|name| (METRICS.iter().find(|metric| metric.name == *name).expect("a metric").of)(&metrics))
                    .sum();
                let recorded = (measure.recorded)(&case.run);
                // There is no gap where nobody waits for anybody.
                let is_none = measure.name == "straggler_gap_s" && agents == 1 && recorded.is_nan();
                // A reply that arrives while tests block everybody is recorded late, and its latency with it.
                let tolerance = if measure.name == "straggler_gap_s" { 0.25 } else { 1e-6 };
                let close = (recorded - own).abs() <= tolerance * own.abs().max(1.0);
                assert!(is_none || close, "{architecture} {agents}: {measure:?} is {recorded}, and {own} in the run");
            }
            let tasks = case.tasks.expect("they are in the header");
            assert_eq!(tasks.len(), 20);
        }
    }
}

#[test]
fn validation_infers_tasks_when_recording_lists_none() {
    let mut cases: Vec<Case> = corpus(1..=2, 2).iter().map(Case::from_trace).collect();
    for case in &mut cases {
        case.tasks = None;
    }
    let cells = validation::cells(&cases, &plan(&cases));
    for cell in cells.iter().filter(|cell| cell.completed() > 0) {
        let tasks = cell.tasks.as_ref().expect("as many as were completed");
        let parallel = brooks::internal::workload::Measure::by_size(tasks).parallel_fraction_by_count();
        assert!(cell.tasks_assumed && tasks.len() == 20, "{}", cell.name());
        assert_eq!(Some(parallel), cell.parallel_fraction, "{}", cell.name());
    }
}

/// The world validated by itself, at another seed: the model is perfect.
fn by_itself(traces: &[Trace]) -> Validation {
    let cases: Vec<Case> = traces.iter().map(Case::from_trace).collect();
    let plan = plan(&cases);
    assert_eq!(plan.by, ["p"]);
    let perfect = |cell: &ValidationCell, condition: &Condition| {
        let scenario = world(&cell.labels[0], &condition.architecture, condition.agents, 4_711);
        Ok(CellScenario { scenario, is_pooled: false, recalibration: None })
    };
    validation::validate(&cases, &plan, &perfect, &|_| ())
}

#[test]
#[ignore = "left to CI: a large sample"]
fn slow_a_perfect_model_validates_with_an_error_near_the_noise_floor() {
    let found = by_itself(&corpus(1..=3, 40));
    for architecture in ["preassigned", "self_claim"] {
        let value = |figure: &str| found.row(figure, architecture).expect("a row").model.value.expect("a value");
        let floor = |figure: &str| found.row(figure, architecture).expect("a row").noise_floor.expect("a floor");
        for figure in ["makespan", "speedup", "rounds", "llm_calls", "tokens", "straggler_gap"] {
            let value = value(figure);
            let floor = floor(figure);
            println!("{architecture} {figure}: {value:.1} %, floor {floor:.1} %");
            // The floor is a median over splits, the value one draw; run effects are heavy-tailed, and all speedups of
            // a work share one baseline.
            assert!(value < 3.0 * floor + 0.5, "{architecture} {figure}: {value}, floor {floor}");
            assert!(floor < 12.0, "{architecture} {figure}: floor {floor}");
        }
        let coverage = value("coverage_80");
        println!("{architecture}: {coverage:.1} % covered");
        assert!((72.0..=88.0).contains(&coverage), "{architecture}: {coverage} % covered");
        let value = value("completion");
        let floor = floor("completion");
        assert!(value < 2.5 * floor + 1.0, "{architecture} completion: {value}, floor {floor}");
        let sign = found.row("speedup_sign", architecture).expect("a row").model;
        assert!(sign.value.is_none_or(|share| share >= 85.0), "{architecture}: {sign:?}");
    }
    let decisive = |architecture| found.row("speedup_sign", architecture).expect("a row").model.units;
    assert!(decisive("self_claim") + decisive("preassigned") > 0);
    // 240 runs a kind of team: an interval of four in five covers 80 give or take 3 of 100.
    let covered = |architecture| found.row("coverage_80", architecture).expect("a row").model;
    assert_eq!(covered("preassigned").units, 240);
}

#[test]
fn slow_detects_a_model_that_is_four_times_too_slow() {
    let cases: Vec<Case> = corpus(1..=3, 6).iter().map(Case::from_trace).collect();
    let slow = |cell: &ValidationCell, condition: &Condition| {
        let mut scenario = world(&cell.labels[0], &condition.architecture, condition.agents, 1);
        for agent in &mut scenario.team {
            let mut profile = (*agent.profile).clone();
            profile.latency = match profile.latency {
                brooks::internal::team::Latency::Tokens { ttft, tokens_per_second } => {
                    brooks::internal::team::Latency::Tokens {
                        ttft: ttft * 4.0,
                        tokens_per_second: tokens_per_second / 4.0,
                    }
                }
                other => other,
            };
            agent.profile = profile.into();
        }
        Ok(CellScenario { scenario, is_pooled: false, recalibration: None })
    };
    let found = validation::validate(&cases, &plan(&cases), &slow, &|_| ());
    for architecture in ["preassigned", "self_claim"] {
        let makespan = found.row("makespan", architecture).expect("a row");
        assert!((180.0..420.0).contains(&makespan.model.value.expect("a value")), "{makespan:?}");
        assert!((1.05..1.6).contains(&makespan.model.log_bias.expect("a bias")), "{makespan:?}");
        assert!(found.row("coverage_80", architecture).expect("a row").model.value < Some(30.0));
    }
}

#[test]
#[ignore = "left to CI: calibrates profiles"]
fn slow_excludes_held_out_runs_from_the_calibration_that_predicts_them() {
    let all: Vec<Case> = corpus(1..=5, 4).iter().map(Case::from_trace).collect();
    for word in ["p", "n", "runs", "architecture"] {
        let mut cases = all.clone();
        let mut plan = plan(&cases);
        let mut options = Options::default();
        let holdout = Holdout::parse(word);
        holdout.prepare(&mut cases, &mut plan, &mut options);
        let cells = validation::cells(&cases, &plan);
        let sizes: Vec<u32> = cells.iter().filter(|cell| cell.is_scored).map(|cell| cell.agents).collect();
        match word {
            "n" => assert!(sizes.iter().all(|n| [4, 5].contains(n)) && options.agents == Some(1..=3)),
            "runs" => assert!(sizes.iter().all(|n| *n == 1) && sizes.len() == 12),
            _ => assert!(sizes.iter().all(|n| *n > 1) && sizes.len() == 24),
        }
        let refit = holdout.refit(&cases, &plan, &options);
        assert_eq!(
            refit.folds(),
            match word {
                "p" => 3,
                "n" => 1,
                _ => 2,
            }
        );
        for cell in cells.iter().filter(|cell| cell.is_scored) {
            let Some(calibration) = refit.calibration(cell) else { continue };
            let seen: Vec<&Case> = cases.iter().filter(|case| calibration.has_seen(&case.run.trace)).collect();
            assert!(!seen.is_empty());
            for case in seen {
                let is_own = match word {
                    "p" => case.run.label("p") == cell.labels[0],
                    "n" => case.run.agents >= 4,
                    "architecture" => case.run.label("architecture") == cell.architecture,
                    _ => case.run.label("fold") == cell.labels[1],
                };
                assert!(!is_own, "{word}: {} was seen by what predicts {}", case.run.trace, cell.name());
            }
        }
    }
}

#[track_caller]
fn fails(folder: &Path, args: &[&str], code: i32, expected: &str) {
    let ran = run(folder, args).fails(code, expected);
    assert!(ran.stdout.is_empty(), "{args:?}\n{}", ran.stdout);
}

#[track_caller]
fn json(folder: &Path, args: &[&str]) -> Value {
    run(folder, &[args, &["--format", "json"]].concat()).json()
}

/// A folder with a corpus and a profile of its runs of one agent.
fn folder() -> TempDir {
    let folder = TempDir::new().expect("a folder");
    std::fs::create_dir(folder.path().join("runs")).expect("a folder");
    let traces = corpus(1..=3, 4);
    let write = |name: &str, traces: &[&Trace]| {
        let text: String = traces.iter().map(|trace| native::write(trace)).collect();
        std::fs::write(folder.path().join(name), text).expect("written");
    };
    write("runs/all.steps.jsonl", &traces.iter().collect::<Vec<_>>());
    let with = |agents: usize| traces.iter().filter(|trace| trace.header.agents.len() == agents).collect::<Vec<_>>();
    write("ones.steps.jsonl", &with(1));
    write("twos.steps.jsonl", &with(2));
    let runs: Vec<&Trace> = traces.iter().collect();
    let calibrate = |agents| {
        let options = Options { agents: Some(agents), ..Options::default() };
        calibration::calibrate(&runs, &options).expect("there are runs").to_yaml("learned", "the fixture")
    };
    std::fs::write(folder.path().join("one.yaml"), calibrate(1..=1)).expect("written");
    std::fs::write(folder.path().join("teams.yaml"), calibrate(2..=2)).expect("written");
    folder
}

#[test]
#[ignore = "left to CI: calibrates profiles"]
fn slow_the_validate_command_scores_simulated_recordings() {
    let folder = folder();
    let at = folder.path();
    let found = json(at, &["validate", "one.yaml", "runs", "-r", "40", "--splits", "20", "--html", "page.html"]);
    let figures = found["figures"].as_array().expect("figures");
    assert_eq!(figures.len(), 2 * validation::FIGURES.len());
    for key in ["figure", "architecture", "value", "noise_floor", "amdahl", "usl", "no_change", "cells"] {
        assert!(figures[0].get(key).is_some(), "{key}");
    }
    let cells = found["cells"].as_array().expect("cells");
    assert_eq!(cells.len(), 18);
    for key in ["p", "agents", "architecture", "recorded_mean", "simulated_mean"] {
        assert!(cells[0].get(key).is_some(), "{key}");
    }
    for cell in cells {
        assert!(cell["simulated_mean"].as_f64().is_some_and(|mean| mean > 0.0), "{cell}");
    }
    let page = std::fs::read_to_string(at.join("page.html")).expect("a page");
    assert!(page.contains("<svg") && page.contains("noise floor") && !page.contains("http://cdn"));
    assert!(!page.contains("<title></title>"), "a picture has no name for screen readers");
    // As text: the verdict first, how to repeat it last.
    let output = run(at, &["validate", "one.yaml", "runs", "-r", "40"]);
    let said = output.stdout;
    assert!(said.starts_with("preassigned: the median error is "), "{said}");
    assert!(said.trim_end().ends_with("brooks validate one.yaml runs -r 40 --no-progress --seed 1"), "{said}");
    // The same on any number of threads.
    let [one, three] = ["1", "3"].map(|threads| {
        json(at, &["validate", "one.yaml", "twos.steps.jsonl", "-r", "530", "--splits", "20", "-t", threads])
    });
    assert_eq!((&one["figures"], &one["cells"]), (&three["figures"], &three["cells"]));
    for part in ["p", "n", "runs", "model", "architecture"] {
        let found = json(at, &["validate", "--holdout", part, "runs", "-r", "20", "--splits", "20"]);
        assert!(found["figures"].as_array().is_some_and(|figures| !figures.is_empty()), "{part}");
    }
    // With a profile, its way of calibrating is used.
    json(at, &["validate", "one.yaml", "runs", "--holdout", "p", "-r", "20", "--splits", "20"]);
    // Without runs of one agent there is no speedup, and all else goes on.
    let alone = json(at, &["validate", "one.yaml", "twos.steps.jsonl", "-r", "20", "--splits", "20"]);
    let of = |name: &str| alone["figures"].as_array().into_iter().flatten().find(|f| f["figure"] == name).cloned();
    assert!(of("speedup").is_some_and(|f| f["value"].is_null()));
    assert!(of("makespan").is_some_and(|f| f["value"].is_number() && f["amdahl"].is_null()));
    // Nothing to score is said, and is no failure.
    let nothing = run(at, &["validate", "one.yaml", "ones.steps.jsonl", "-r", "20", "--splits", "20"]);
    assert!(nothing.stdout.starts_with("nothing is scored"), "{}", nothing.stdout);
}

#[test]
#[ignore = "left to CI: calibrates profiles"]
fn slow_the_validate_command_reports_errors_with_exit_codes() {
    let folder = folder();
    let at = folder.path();
    fails(at, &["validate"], 2, "required");
    fails(at, &["validate", "one.yaml"], 2, "expected PROFILE.yaml and recorded runs");
    fails(at, &["validate", "nosuch.yaml", "runs"], 2, "nosuch.yaml");
    fails(at, &["validate", "runs/all.steps.jsonl", "runs"], 2, "runs/all.steps.jsonl");
    fails(at, &["validate", "one.yaml", "runs", "--agents", "0"], 2, "expected team sizes");
    fails(at, &["validate", "one.yaml", "runs", "--by", "nosuch"], 2, "no run has this label; expected one of agents");
    fails(at, &["validate", "--holdout", "nosuch", "runs"], 2, "no run has this label");
    fails(at, &["validate", "one.yaml", "runs", "--reps", "0"], 2, "expected at least 1");
    // Nobody is scored on what the profile has seen.
    fails(at, &["validate", "teams.yaml", "twos.steps.jsonl"], 2, "calibrated on every run to score");
    let rest = json(at, &["validate", "teams.yaml", "runs", "-r", "20", "--splits", "20"]);
    assert_eq!(rest["seen_runs"], 24);
    let sizes = rest["cells"].as_array().into_iter().flatten().map(|cell| cell["agents"].as_u64());
    assert!(!sizes.into_iter().any(|agents| agents == Some(2)));
}

/// What the definitions give on the recorded runs, whatever the model: noise floors and laws.
#[test]
#[ignore = "needs BROOKS_DATA"]
fn validation_of_the_paper_runs_gives_known_noise_floors_and_amdahl_errors() {
    let traces = crate::corpus::paper_runs::traces();
    let cases: Vec<Case> = traces.iter().map(Case::from_trace).collect();
    let plan = ValidationPlan { replications: 1, splits: 200, seed: 1, ..plan(&cases) };
    assert_eq!(plan.by, ["model", "suite", "p"]);
    let nobody = |_: &ValidationCell, _: &Condition| Err(brooks::internal::problem::Problems::default());
    let found = validation::validate(&cases, &plan, &nobody, &|_| ());
    let scored: Vec<&ValidationCell> = found.cells.iter().filter(|cell| cell.is_scored).collect();
    assert_eq!((scored.len(), scored.iter().map(|cell| cell.runs).sum::<usize>()), (142, 699));
    // Percent: the issue's prototype had 11 and 12 for makespans, 8 and 11 for speedups, 10 and 14 for rounds, 13 and 18
    // for tokens, 8 and 6 for gaps.
    for (figure, self_claim, preassigned) in [
        ("makespan", 9.8, 12.9),
        ("speedup", 9.0, 13.0),
        ("rounds", 10.0, 13.5),
        ("tokens", 11.0, 18.7),
        ("straggler_gap", 10.7, 7.6),
    ] {
        for (architecture, expected) in [("self_claim", self_claim), ("preassigned", preassigned)] {
            let floor = found.row(figure, architecture).expect("a row").noise_floor.expect("a floor");
            println!("{figure} {architecture}: noise floor {floor:.1} %");
            assert!((floor - expected).abs() < 1.0, "{figure} {architecture}: {floor}, measured before {expected}");
        }
    }
    let law = |figure: &str, architecture: &str, place: usize| {
        found.row(figure, architecture).expect("a row").laws[place].value.expect("a value")
    };
    // Amdahl with the nominal parallel fraction: no random number is in it.
    for (figure, architecture, expected) in [
        ("makespan", "self_claim", 45.4),
        ("makespan", "preassigned", 46.4),
        ("speedup", "self_claim", 125.7),
        ("speedup", "preassigned", 62.7),
    ] {
        let error = law(figure, architecture, 0);
        assert!((error - expected).abs() < 0.1, "{figure} {architecture}: Amdahl is off by {error} %, not {expected}");
    }
}
