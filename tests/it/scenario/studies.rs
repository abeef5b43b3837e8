//! Scenarios and axes as a researcher types them.

use brooks::internal::engine::Dist;
use brooks::internal::scenario::{ScenarioFile, library::no_files};
use brooks::internal::team::Latency;
use serde_json::Value;

use crate::support::binary::{Ran, brooks};
use crate::support::json::note;

const JOB: &str = "workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { agents: 4, profile: { latency: lognormal(mean=10s, cv=0.5) } }
replications: 4
";

fn parse(text: &str) -> Result<ScenarioFile, String> {
    ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files()).map_err(|problems| problems.to_string())
}

fn sweep(text: &str, flags: &str) -> Ran {
    brooks(&format!("sweep - -t 1 {flags}")).stdin(text.as_bytes()).run()
}

fn times(text: &str, flags: &str) -> Vec<f64> {
    let json = sweep(text, &format!("{flags} --format json")).json();
    json["rows"].as_array().unwrap().iter().map(|row| row["makespan_s.mean"].as_f64().unwrap()).collect()
}

/// Returns the times of a task and of an idle call at the last point.
fn latency(text: &str, axes: &[(&str, &str)]) -> (Dist, Dist) {
    let file = axes.iter().fold(parse(text).unwrap(), |file, (path, values)| file.with_axis(path, values).unwrap());
    let point: Vec<_> = file.axes().iter().map(|axis| (axis.path.as_str(), axis.values.last().unwrap())).collect();
    match file.at(&point).unwrap().team[0].profile.latency.clone() {
        Latency::PerTask { task, idle } => (task, idle),
        other => panic!("{other:?}"),
    }
}

fn is_alike(one: &Dist, other: &Dist) -> bool {
    [0.1, 0.5, 0.9].into_iter().all(|u| (one.quantile(u) / other.quantile(u) - 1.0).abs() < 1e-9)
}

#[test]
fn study_template_runs_without_notes() {
    let text = brooks("new - --from study").run().done();
    let ran = sweep(&text, "-r 1 -n 1,4 --format csv").exits(0);
    assert_eq!((ran.stdout.lines().count(), ran.stderr.as_str()), (1 + 2 * 3 * 2 * 3 * 3, ""));
}

#[test]
fn stated_task_times_also_apply_to_agents_without_a_tool_loop() {
    let tasks = "workload:\n  tasks: [{ id: a, time: 2m }, { id: b, time: 6m, depends_on: [a] }, { id: c }]\n";
    let team = "team: { profile: { latency: 1s } }\nreplications: 2\n";
    let is_near = |times: Vec<f64>, expected: &[f64]| times.iter().zip(expected).all(|(a, b)| (a - b).abs() < 0.01);
    assert!(is_near(times(&format!("{tasks}  time: 1m\n{team}"), "-n 1,2"), &[540.0, 480.0]));
    let chain = format!("workload: {{ chain: {{ tasks: 3 }}, time: 1m }}\n{team}");
    assert!(is_near(times(&chain, "--axis workload.time=1m,5m"), &[180.0, 900.0]));
    assert_eq!(note(&sweep(&chain, "--format json").json(), "team.profile.latency")["code"], "meaning");
    assert!(parse(&tasks.replace("id: c", "id: c, size: 9")).err().unwrap().contains("task \"c\" has no time"));
    let by_tokens = chain.replace("1s", "{ tokens_per_second: 9 }");
    assert!(parse(&by_tokens).err().unwrap().contains("derives it from tokens"));
    let uncertain = chain.replace("time: 1m", "time: 1m, uncertainty: { job: 1 }");
    assert!(parse(&uncertain).err().unwrap().contains("workload.uncertainty: this needs agents with a tool loop"));
}

#[test]
fn short_setting_paths_expand_to_full_paths() {
    let file = parse(&format!("{JOB}resources: {{ \"0\": {{ service: 1s }} }}\nservers: [{{ slots: 4 }}]")).unwrap();
    for (typed, full) in [
        ("tasks", "workload.amdahl.tasks"),
        ("amdahl.size", "workload.amdahl.size"),
        ("servers.0.slots", "servers[0].slots"),
        ("slots", "servers[0].slots"),
        ("resources.0.capacity", "resources.0.capacity"),
        ("capacity", "resources.0.capacity"),
        ("latency.cv", "team.profile.latency.cv"),
    ] {
        assert_eq!(file.with_axis(typed, "2,4").unwrap().axes()[0].label, full);
    }
    let error = file.with_axis("size", "2,4").err().unwrap().to_string();
    assert!(error.ends_with("expected one of workload.amdahl.size, workload.size"), "{error}");
}

#[test]
fn short_path_setting_replaces_matching_axis() {
    let text = format!("{JOB}sweep: {{ error_rate: [0, 0.1, 0.3] }}");
    let expected = times(JOB, "--set team.profile.error_rate=0.3");
    assert_eq!(times(&text, "--set error_rate=0.3"), expected);
    assert_eq!(times(&text, "--axis team.profile.error_rate=0.3"), expected);
}

#[test]
fn mean_and_spread_of_a_latency_can_be_swept_separately() {
    let (task, idle) = latency(JOB, &[("latency.mean", "5s,40s")]);
    assert!(is_alike(&task, &Dist::lognormal_mean_cv(40.0, 0.5)) && idle == task);
    assert!(is_alike(&latency(JOB, &[("latency.cv", "0,2")]).0, &Dist::lognormal_mean_cv(10.0, 2.0)));
    assert!(latency(JOB, &[("latency.cv", "0")]).0.is_constant());
    assert!(is_alike(&latency(JOB, &[("cv", "2"), ("latency", "7s")]).0, &Dist::lognormal_mean_cv(7.0, 2.0)));
    let exponential = latency(JOB, &[("latency", "exponential(mean=3s)"), ("cv", "0.5")]).0;
    assert!(is_alike(&exponential, &Dist::gamma_mean_cv(3.0, 0.5)));
    // The default profile has its own time for idle calls.
    let (task, idle) = latency("workload: { chain: { tasks: 2 } }", &[("latency.mean", "1m")]);
    assert!(
        is_alike(&task, &Dist::lognormal_mean_cv(60.0, 0.5)) && is_alike(&idle, &Dist::lognormal_mean_cv(6.0, 0.5))
    );
}

#[test]
fn axis_parser_keeps_commas_inside_distributions() {
    let values = |file: ScenarioFile| file.axes()[0].values.iter().map(ToString::to_string).collect::<Vec<_>>();
    let typed = ["gamma(mean=5s, cv=1)", "empirical([1s, 2s])", "uniform(1s..3s)", "{task: gamma(mean=5s, cv=1)}"];
    assert_eq!(values(parse(JOB).unwrap().with_axis("latency", &typed.join(",")).unwrap()), typed);
    assert_eq!(values(parse(JOB).unwrap().with_axis("latency", typed[2]).unwrap()), [typed[2]]);
    let in_file = parse(&format!("{JOB}sweep: {{ latency: [{}, 4s] }}", typed[0])).unwrap();
    assert_eq!(values(in_file), [typed[0], "4s"]);
}

#[test]
fn sweep_warns_about_misleading_axes() {
    let notes = |path: &str, values: &str| {
        parse(JOB)
            .unwrap()
            .with_axis(path, values)
            .unwrap()
            .axis_notes()
            .iter()
            .map(brooks::Note::line)
            .collect::<String>()
    };
    assert!(notes("error_rate", "0..0.3").ends_with("ends at 0; write '0..0.3 by 0.1'"));
    assert!(notes("latency.mean", "1s..2.5s").ends_with("ends at 2s; write '1s..2.5s by 0.3'"));
    assert!(notes("error_rate", "0.1,10%").contains("0.1 is listed more than once"));
    assert!(notes("latency", "5s,9s").contains("latency.mean=5s keeps it"));
    assert!(sweep(JOB, "--set latency=5s").stderr.contains("latency.mean=5s keeps it"));
    for (path, values) in [("agents", "1..4"), ("error_rate", "0..0.3 by 0.2"), ("latency", "constant(5s)")] {
        assert_eq!(notes(path, values), "");
    }
    assert_eq!(
        sweep(JOB, "--axis error_rate=0..0.3 --design lhs:4 --format csv --set diagnosis.runs=0").exits(0).stderr,
        ""
    );
}

#[test]
fn sweep_analysis_counts_duplicate_axis_values_once() {
    let json = |flags: &str| sweep(JOB, &format!("{flags} --set diagnosis.runs=0 --format json")).json();
    let once = json("-n 1,2,3,4,8 --axis error_rate=0,0.3");
    let twice = json("-n 1,2,3,4,8,8,2 --axis error_rate=0,0.3,0");
    assert_eq!(twice["rows"].as_array().map(Vec::len), Some(21));
    assert_eq!(twice["fits"], once["fits"]);
    let text = |flags: &str| {
        let text = sweep(JOB, &format!("{flags} --set diagnosis.runs=0")).done();
        text.split("\nseed ").next().unwrap().to_owned()
    };
    assert_eq!(text("-n 1,2,3,4,8,8,2 --axis error_rate=0,0.3,0"), text("-n 1,2,3,4,8 --axis error_rate=0,0.3"));
    assert_ne!(once["fits"], Value::Null);
}

#[test]
fn settings_are_checked_against_the_named_architectures() {
    assert_eq!(times(JOB, "-a hierarchical -n 7 --set verification.by=lead").len(), 1);
    assert_eq!(times(JOB, "-a planner_worker_judge --set verification.recall=1").len(), 1);
    sweep(JOB, "-a lead_dynamic,work_stealing --set verification.by=lead").fails(2, "lead");
}

const STREAM: &str = "workload: { stream: { tasks: 20, interarrival: exponential(mean=20s) } }
team: { profile: { latency: 1s } }
diagnosis: { runs: 0 }
replications: 2
";

#[test]
fn mean_and_spread_of_any_distribution_can_be_swept() {
    let typed = times(STREAM, "--axis interarrival=exponential(40s),exponential(12.5s)");
    assert_eq!(times(STREAM, "--axis interarrival.mean=40s,12.5s"), typed);
    assert_eq!(times(STREAM, "--set interarrival.cv=0"), times(STREAM, "--set interarrival=constant(20s)"));
    for shape in ["uniform(1s, 3s)", "gamma(mean=2s, sd=1s)", "weibull(mean=2s, shape=2)", "empirical([1s, 3s])"] {
        let text = format!("{STREAM}resources: {{ tests: {{ service: '{shape}' }} }}");
        let file = parse(&text).unwrap().with(&[("service.mean".to_owned(), "1m".to_owned())]).unwrap();
        let scaled = file.root().get("resources.tests.service").unwrap().to_string();
        let before = latency(JOB, &[("latency", shape)]).0;
        let after = latency(JOB, &[("latency", &scaled)]).0;
        assert!(is_alike(&after, &before.scaled(30.0)), "{scaled}");
    }
    for flags in ["--axis interarrival=5s,9s", "--set interarrival=5s"] {
        assert!(sweep(STREAM, flags).stderr.contains("interarrival.mean=5s keeps it"), "{flags}");
    }
    sweep(STREAM, "--axis network.delay.mean=1s").fails(2, "is not set, so it has no mean");
}

#[test]
fn scenario_file_accepts_paper_architecture_names() {
    let of = |names: &str| times(&format!("{JOB}sweep: {{ architecture: [{names}] }}"), "--set diagnosis.runs=0");
    assert_eq!(of("centralized, decentralised"), of("preassigned, self_claim"));
    assert_eq!(
        parse(&format!("{JOB}architecture: centralized")).unwrap().scenario().unwrap().architecture_name,
        "preassigned"
    );
}

#[test]
fn rate_limit_can_be_added_as_an_axis() {
    let file = parse(JOB).unwrap();
    for path in ["requests_per_minute", "rate_limits.requests_per_minute", "rate_limits.0.requests_per_minute"] {
        assert_eq!(file.with_axis(path, "6,60").unwrap().axes()[0].path, "rate_limits[0].requests_per_minute");
    }
    let limited = "diagnosis: { runs: 0 }\nrate_limits: [{ requests_per_minute: 2 }]";
    let expected = [times(JOB, "--set diagnosis.runs=0"), times(&format!("{JOB}{limited}"), "")].concat();
    assert_eq!(times(JOB, "--set diagnosis.runs=0 --axis requests_per_minute=none,2"), expected);
}

#[test]
fn axis_option_accepts_alternative_spellings() {
    let axis = |path: &str, values: &str| parse(JOB).unwrap().with_axis(path, values).map_err(|it| it.to_string());
    let values =
        |path, values| axis(path, values).unwrap().axes()[0].values.iter().map(ToString::to_string).collect::<Vec<_>>();
    assert_eq!(values("error_rate", "[0, 0.2]"), ["0", "0.2"]);
    assert_eq!(values("latency.mean", "30s..2m by 45s"), ["30s", "75s", "120s"]);
    assert!(
        axis("latency.mean", "60s,1m")
            .unwrap()
            .axis_notes()
            .iter()
            .map(brooks::Note::line)
            .collect::<String>()
            .contains("60s is listed more than once")
    );
    for range in ["0:0.3:0.1", "0:0.1:0.3"] {
        assert!(axis("error_rate", range).err().unwrap().ends_with("write '0..0.3 by 0.1'"));
    }
    let between = |path: &str| {
        let line = format!("compare - -t 1 --between {path}=0,{path}=0.3 --set diagnosis.runs=0 --format csv");
        brooks(&line).stdin(JOB.as_bytes()).run().done().replace(path, "")
    };
    assert_eq!(between("error_rate"), between("team.profile.error_rate"));
}

#[test]
fn tasks_without_a_time_take_the_mean_latency() {
    let text =
        "workload: { tasks: [{ id: a, time: 2m }, { id: b }] }\nteam: { profile: { latency: 30s } }\nreplications: 2\n";
    assert!((times(text, "")[0] - 150.0).abs() < 0.01);
    assert!(sweep(text, "").stderr.contains("tasks without a time take 30s"));
    sweep(text, "--axis latency.mean=10s,20s").fails(2, "task \"b\" has no time");
}

#[test]
fn parser_suggests_the_correct_form_of_a_wrong_or_misplaced_key() {
    for (guess, fix) in [
        ("trials: 20", "did you mean \"replications\"?"),
        ("team: { workers: 4 }", "did you mean \"agents\"?"),
        ("latency: 4s", "did you mean \"team.profile.latency\"?"),
        ("team: { profile: { failure_rate: 0.1 } }", "did you mean \"error_rate\"?"),
        ("team: { agents: [1, 2] }", "write sweep: { team.agents: [1, 2] }"),
        ("model: gpt-4.1", "did you mean \"prices.model\"?"),
        ("prices: gpt-4.1", "{ model: gpt-4.1 }"),
        ("team: { size: 4, agents: 2 }", "did you mean \"agents\"?"),
        ("prices: { model: gpt-4.1 }\nrate_limits: [{ model: gpt-4.1, requests_per_minute: 6 }]", "leave this key out"),
        ("servers: [{ name: gpu }]", "no such key; expected one of model, slots"),
        ("team: { seed: 3 }", "team.seed: no such key here, only at the top level"),
        ("check: { tolerance: { time: 0.2 } }", "did you mean \"makespan_s\""),
        ("rpm: 60", "rate_limits: [{ requests_per_minute: .. }]"),
        ("rate_limits: { requests_per_minute: 60 }", "[{ requests_per_minute: 60 }]"),
        ("sweep:\n  agents: 1, 2, 4", "write [1, 2, 4]"),
    ] {
        let error = parse(&format!("workload: {{ chain: {{ tasks: 2 }} }}\n{guess}")).err().unwrap();
        assert!(error.contains(fix), "{error}");
    }
}

#[test]
fn shorthands_give_the_same_runs_as_their_full_forms() {
    for (short, full) in [
        (
            "workload: { tasks: 6 }\nteam: { size: 3, latency: 9s, error_rate: 20% }\nruns: 3",
            "workload: { amdahl: { tasks: 6, parallel_fraction: 1 } }\n\
             team: { agents: 3, profile: { latency: 9s, error_rate: 0.2 } }\nreplications: 3",
        ),
        (
            "workload: { amdahl: { tasks: 10, serial_fraction: 70%, time: 1m } }\n\
             sweep: { agents: [4], architecture: centralized, runs: 2 }",
            "workload: { amdahl: { tasks: 10, parallel_fraction: 0.3 }, time: 1m }\n\
             sweep: { agents: [4], architecture: [preassigned] }\nreplications: 2",
        ),
        (
            "workload: { tasks: [{ id: a }, { id: b, depends_on: a }] }\nteam: { agents: 2 }\nsweep: { runs: 2 }",
            "workload: { tasks: [{ id: a }, { id: b, depends_on: [a] }] }\nteam: { agents: 2 }\nreplications: 2",
        ),
    ] {
        assert_eq!(sweep(short, "--format csv").done(), sweep(full, "--format csv").done(), "{short}");
    }
}

#[test]
fn short_names_do_not_resolve_to_unlikely_keys() {
    assert_eq!(sweep(JOB, "--set runs=7 --format json").json()["rows"][0]["runs"], 7);
    sweep(JOB, "--axis conflict=0,0.1").fails(2, "one of team.profile.conflict_probability, consistency");
    assert_eq!(parse(JOB).unwrap().with_axis("slots", "1,2").unwrap().axes()[0].path, "servers[0].slots");
}

#[test]
fn agent_count_list_accepts_ranges() {
    assert_eq!(sweep(JOB, "-n 1..3,8 --format csv").done(), sweep(JOB, "-n 1,2,3,8 --format csv").done());
}
