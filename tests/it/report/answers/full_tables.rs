//! The full tables of a sweep, its page and `fit FOLDER` agree with its screen.

use std::fs;

use crate::support::binary::brooks;
use crate::support::files::project;

/// With n agents, n - 1 workers share the tasks evenly.
const LED_TEAMS: &str = "
workload: { tasks: 24 }
team: { profile: { latency: { task: 10s, idle: 0s } } }
sweep: { agents: [2, 3, 4, 5, 7, 9], architecture: [lead_dynamic] }
replications: 2
diagnosis: { runs: 0 }
";

/// Two agents serve 4.8 of the 6 tasks that arrive in a minute.
const STREAM: &str = "
workload: { stream: { tasks: 30, interarrival: 10s } }
team: { profile: { base: plain, latency: 25s, error_rate: 0 } }
sweep: { agents: [2, 3], architecture: [self_claim] }
replications: 2
";

const NOISY: &str = "
workload: { amdahl: { tasks: 24, parallel_fraction: 0.9 } }
team: { profile: { latency: { task: 'lognormal(mean=30s, cv=0.2)', idle: 0s } } }
sweep: { agents: [1, 2, 3, 4, 6, 8], architecture: [self_claim, lead_dynamic] }
replications: 5
diagnosis: { runs: 0 }
";

/// Returns the row of a team size in the last table of a text.
fn last_row(text: &str, agents: u32) -> &str {
    text.lines().rfind(|line| line.starts_with(&format!("  {agents}  "))).expect("a row")
}

#[test]
fn amdahl_bound_counts_only_workers_except_in_csv() {
    let folder = project(&[("job.yaml", LED_TEAMS)]);
    let run = |line: &str| brooks(line).within(&folder).run();
    let text = run("sweep job.yaml -v -o out").done();
    assert!(last_row(&text, 9).contains("]   8.00x"), "{text}");

    let page = fs::read_to_string(folder.path().join("out/report.html")).unwrap();
    assert!(page.contains("linear speedup 8x") && !page.contains("inear speedup 9x"));
    assert_eq!(run("sweep job.yaml --format json").json()["rows"][5]["amdahl_bound"], 9.0);
}

#[test]
fn overloaded_team_has_no_time_or_speedup() {
    let folder = project(&[("job.yaml", STREAM)]);
    let text = brooks("sweep job.yaml -v -o out").within(&folder).run().done();
    let [overloaded, stable] = [2, 3].map(|agents| last_row(&text, agents));
    assert!(overloaded.contains("overloaded") && !overloaded.contains('['), "{text}");
    assert!(stable.contains("x ["), "{text}");

    let page = fs::read_to_string(folder.path().join("out/report.html")).unwrap();
    let (_, points) = page.split_once("id=\"points\"").expect("a table of points");
    assert_eq!(points.matches(">overloaded<").count(), 1);
}

#[test]
fn fit_of_a_folder_finds_linear_speedup_in_workers() {
    let folder = project(&[("job.yaml", LED_TEAMS)]);
    let run = |line: &str| brooks(line).within(&folder).run();
    run("sweep job.yaml -o out").done();

    let fit = run("fit out --resamples 0 --predict 12 --format json").json();
    assert_eq!(fit["verdict"]["law"], "linear");
    assert_eq!(fit["points"][5]["agents"], 9);
    for (figure, exact) in [(&fit["points"][5]["speedup"], 8.0), (&fit["predicted"][0]["value"], 20.0)] {
        assert!((figure.as_f64().unwrap() - exact).abs() < 1e-6, "{figure} instead of {exact}");
    }
}

#[test]
fn fit_of_a_folder_has_the_laws_and_parameters_of_the_sweep() {
    let folder = project(&[("job.yaml", NOISY)]);
    let run = |line: &str| brooks(line).within(&folder).run().json();
    let sweep = run("sweep job.yaml -o out --format json");
    let fit = run("fit out --resamples 0 --format json");

    let swept = [&sweep["fits"][0]["laws"]["amdahl"], &sweep["fits"][1]["verdict"]["fit_to_workers"]];
    for (curve, swept_law) in swept.into_iter().enumerate() {
        let fitted = &fit["curves"][curve];
        assert_eq!(fitted["verdict"]["law"], sweep["fits"][curve]["verdict"]["law"]);
        let [expected, found] =
            [swept_law, &fitted["laws"]["amdahl"]].map(|law| law["parameters"]["p"]["estimate"].as_f64().unwrap());
        assert!((expected - found).abs() < 1e-6, "{found} instead of {expected}");
    }
}

#[test]
fn fit_of_a_folder_names_no_law_if_the_baseline_never_finishes() {
    let folder = project(&[("job.yaml", &format!("{LED_TEAMS}limits: {{ time: 100s }}"))]);
    let run = |line: &str| brooks(line).within(&folder).run();
    run("sweep job.yaml -o out").done();
    run("fit out").fails(2, "finished runs of both");
}

/// One agent needs eight minutes on average, and finishes within the limit in about 5 % of its runs.
const CUT_SHORT: &str = "
workload: { tasks: 8 }
team: { profile: { latency: exponential(mean=60s) } }
limits: { time: 4m }
sweep: { agents: [1, 2, 4, 8], architecture: [self_claim] }
replications: 200
diagnosis: { runs: 0 }
";

#[test]
fn a_law_that_is_fitted_to_the_few_finished_runs_has_a_warning_wherever_it_is_shown() {
    let folder = project(&[("job.yaml", CUT_SHORT)]);

    for command in ["sweep job.yaml --format json -o saved", "fit saved"] {
        let text = brooks(command).within(&folder).run().exits(0).stdout;
        let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(words.contains("the fit covers only finished runs, so it may mislead"), "{command}: {text}");
    }
}
