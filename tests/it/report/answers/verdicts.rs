//! Verdicts from 1 to 8 agents, checked against sweeps to 128.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use brooks::Answer;
use brooks::internal::experiment::advice::Focus;
use brooks::internal::experiment::{Curve, Sweep};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::{PUBLISHED, SCENARIOS, no_files};
use serde_json::Value;

use crate::support::binary::brooks;
use crate::support::random_worlds::Draws;

/// Factor by which the long sweep must differ from a verdict to contradict it.
const MARGIN: f64 = 1.1;

fn random_scenario(seed: u64) -> ScenarioFile {
    let draws = Draws::new(seed);
    let tasks = draws.number("tasks", 10, 40);
    let width = draws.number("width", 2, 10);
    let share = draws.between("p", 0.4, 1.0);
    let workloads = [
        format!(
            "amdahl: {{tasks: {tasks}, parallel_fraction: {share}, free: {}}}",
            draws.pick("free", &["after", "beside"])
        ),
        format!("fork_join: {{stages: {}, width: {width}}}", draws.number("stages", 1, 3)),
        format!("lattice: {{tasks: {tasks}, width: {width}}}"),
        format!("random: {{tasks: {tasks}, edge_probability: {}}}", draws.between("edges", 0.02, 0.3)),
        format!("tree: {{depth: {}, branching: {}}}", draws.number("depth", 3, 4), draws.number("branching", 2, 3)),
    ];
    let architectures = [
        "self_claim",
        "{self_claim: {claims: at_commit, pick: random, announce: everybody}}",
        "preassigned",
        "work_stealing",
        "lead_dynamic",
        "lead_assigned",
        "hybrid",
        "hierarchical",
        "contract_net",
        "debate",
        "dispatcher",
    ];
    let mut text = format!(
        "seed: {seed}\nworkload: {{{}}}\narchitecture: {}\nteam: {{profile: {{base: plain, error_rate: {}, \
         tokens: {{per_message: {}}}, latency: {{task: 'lognormal(mean=30s, cv={})', idle: {}s}}}}}}\n",
        draws.pick("workload", &workloads),
        draws.pick("architecture", &architectures),
        draws.pick("errors", &[0.0, 0.1, 0.2]),
        draws.pick("message", &[60, 60, 2_000, 20_000]),
        draws.between("cv", 0.1, 1.0),
        draws.number("idle", 1, 8),
    );
    if draws.happens("tests", 0.33) {
        let _ = writeln!(text, "resources: {{tests: {{capacity: 1, service: {}s}}}}", draws.number("service", 2, 15));
    }
    ScenarioFile::parse(&format!("random-{seed}"), text.as_bytes(), &no_files())
        .unwrap_or_else(|problems| panic!("{problems}"))
}

/// The highest speedup of a curve, and that of its largest team.
fn top_and_last(curve: &Curve<'_>, most_agents: u32) -> (f64, f64) {
    let speedups = curve.rows.iter().filter(|row| row.agents <= most_agents).filter_map(|row| row.speedup);
    speedups.fold((0.0, 0.0), |(top, _), speedup| (speedup.estimate.max(top), speedup.estimate))
}

/// A peak must stay the top and be followed by a fall. A plateau must not be exceeded, nor a stated limit.
/// Neither a plateau nor a rise may turn into a fall without a warning.
fn is_contradicted(fit: &Value, long: &Curve<'_>) -> bool {
    let verdict = &fit["verdict"];
    let (seen, _) = top_and_last(long, 8);
    let (top, last) = top_and_last(long, 128);
    let falls_unannounced = top > MARGIN * last && verdict["overhead_grows"] == false;
    match verdict["shape"].as_str() {
        Some("peak") => top > MARGIN * seen || last > 0.97 * seen,
        Some("rising") => falls_unannounced || verdict["limit"].as_f64().is_some_and(|limit| top > MARGIN * limit),
        Some(_) => falls_unannounced || top > MARGIN * seen,
        None => top > MARGIN * seen,
    }
}

/// Checks the verdicts on all curves, and returns how many curves clearly rise and then fall by 128 agents.
fn check(files: impl Iterator<Item = ScenarioFile>) -> usize {
    let mut shapes = BTreeMap::<String, usize>::new();
    let mut wrong = Vec::new();
    let mut peaks = 0;
    let mut found = 0;
    let mut warned = 0;
    for file in files {
        let file = file.with_axis("agents", "1,2,3,4,5,6,7,8,16,32,128").expect("team sizes");
        let is_large = file.scenario().expect("valid").graph.tasks().len() >= 50;
        let sweep = Sweep::new(&file, file.replications().min(if is_large { 3 } else { 12 }));
        let long = match sweep.run(&|_| ()) {
            Ok(long) => long,
            // Presets in which every member has a skill of its own cannot run with fewer agents.
            Err(problems) if problems.to_string().contains("skill") => continue,
            Err(problems) => panic!("{problems}"),
        };
        let mut short = long.clone();
        short.rows.retain(|row| row.agents <= 8);
        let early = Answer::from_stored(short, None, &Focus::default(), "").to_json();
        let late = Answer::from_stored(long.clone(), None, &Focus::default(), "").to_json();
        for (index, curve) in long.curves().iter().enumerate() {
            let fit = &early["fits"][index];
            let (top, last) = top_and_last(curve, 128);
            *shapes.entry(fit["verdict"]["shape"].to_string()).or_default() += 1;
            warned += usize::from(fit["verdict"]["overhead_grows"] == true);
            if is_contradicted(fit, curve) {
                wrong.push(format!(
                    "{} {}: {}; top {top:.2}, last {last:.2}",
                    file.name(),
                    curve.name(),
                    fit["verdict"]["reason"]
                ));
            }
            let has_peak = late["fits"][index]["verdict"]["shape"] == "peak";
            assert!(!has_peak || last < 0.97 * top, "{}: a peak without a fall", file.name());
            if top > 1.25 * last.max(1.0) {
                peaks += 1;
                found += usize::from(has_peak);
            }
        }
    }
    println!("{shapes:?}, {warned} with a warning; {found} of {peaks} peaks found; contradicted: {wrong:#?}");
    assert!(20 * wrong.len() <= shapes.values().sum(), "more than 5 % are contradicted");
    assert!(10 * found >= 9 * peaks, "real peaks are missed");
    peaks
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_scaling_verdicts_on_built_in_scenarios_hold_up_to_128_agents() {
    // `teams` alone has more curves than all others together, and would decide the share.
    let built_in = SCENARIOS.iter().chain(PUBLISHED).filter(|built_in| !["teams", "paper"].contains(&built_in.name));
    // So would the three models of `paper`, whose former version has one.
    let names = built_in.map(|built_in| built_in.name).chain(["paper-0.6"]);
    let files = names.map(|name| ScenarioFile::open(name, &no_files()));
    assert!(check(files.map(|file| file.expect("built in"))) >= 1);
}

#[test]
#[ignore = "left to CI: a large sample"]
fn slow_the_scaling_verdicts_on_random_scenarios_hold_up_to_128_agents() {
    let (scenarios, peaks) = crate::support::worlds::sample((40, 1), (200, 10));
    assert!(check((0..scenarios).map(random_scenario)) >= peaks);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn sweep_distinguishes_plateau_from_peak() {
    for (line, expected) in [
        ("hello -a self_claim -n 1,2,4,8,16,32,64 -r 10", "speedup saturates at "),
        ("amdahl -n 1..6 -a self_claim --set workload.amdahl.free=beside", "saturates at 2.00x from"),
        ("published/messages", "peak at 16 agents; 32 take 17 % longer; the curve has Gunther's shape"),
    ] {
        let verdict = brooks(&format!("sweep {line} --format json")).run().json()["fits"][0]["verdict"].to_string();
        assert!(verdict.contains(expected), "{verdict}");
    }
}

#[test]
fn fit_finds_saturation_and_labels_extrapolated_peaks() {
    let fit = |largest: u32, curve: fn(f64) -> f64| {
        let row = |n: u32| format!("{n},{}\n", curve(f64::from(n)) * (1.0 + 0.002 * f64::from(n % 3)));
        let table = "n,throughput\n".to_owned() + &(1..=largest).map(row).collect::<String>();
        brooks("fit - --resamples 100 --predict 100 --format json").stdin(table.as_bytes()).run().json()
    };
    let plateau = fit(16, |n| brooks::internal::scaling::amdahl::speedup(0.9, n).min(4.0));
    assert!(plateau["verdict"]["law"] == "saturation" && plateau["peak_agents"].is_null(), "{plateau}");
    assert!(plateau["predicted"][0]["value"].as_f64().is_some_and(|value| (value - 4.0).abs() < 0.02), "{plateau}");
    // This curve peaks at 10.
    for (largest, evidence) in [(8, "extrapolated"), (11, "unconfirmed"), (24, "measured")] {
        assert_eq!(
            fit(largest, |n| brooks::internal::scaling::usl::speedup(0.0, 0.01, n))["peak_agents"]["evidence"],
            evidence
        );
    }
}
