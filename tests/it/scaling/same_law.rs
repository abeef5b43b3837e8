//! `fit` and `sweep` name the same law for the same curve.

use tempfile::TempDir;

use crate::support::binary::brooks;

const FORK_JOIN: &str = "workload: {fork_join: {stages: 2, width: 20}}
team: {profile: {latency: 'lognormal(mean=30s, cv=0.4)'}}";
const SERIAL_HALF: &str = "workload: {amdahl: {tasks: 128, parallel_fraction: 0.5, free: after}}
team: {profile: {latency: {task: 10s, idle: 0s}}}";

#[test]
#[ignore = "left to CI: runs many commands"]
fn fit_command_finds_the_same_law_as_the_sweep_that_produced_its_data() {
    for (scenario, options, law) in [
        (FORK_JOIN, "-n 1,2,4,8,16,32 -r 50", "saturation"),
        (FORK_JOIN, "-n 1,2,4,8,20,32,64 -r 20", "saturation"),
        (SERIAL_HALF, "-n 1,2,4,8,16,32,64 -r 2", "amdahl"),
        (include_str!("../../../scenarios/published/messages.yaml"), "-a debate -r 5", "usl"),
    ] {
        let folder = TempDir::new().unwrap();
        let sweep = |options: &str| {
            brooks(&format!("sweep - {options} --set diagnosis.runs=0 --format json"))
                .stdin(scenario.as_bytes())
                .within(&folder)
                .run()
                .json()
        };
        assert_eq!(sweep(&format!("{options} -o out"))["fits"][0]["verdict"]["law"], law, "{options}");
        let fit = brooks("fit out/sweep.csv --predict 128 --resamples 100 --format json").within(&folder).run().json();
        assert_eq!(fit["verdict"]["law"], law, "{options}");
        if scenario == FORK_JOIN {
            let truth = sweep("-n 128 -r 50")["rows"][0]["makespan_s.mean"].as_f64().unwrap();
            let [low, high] = [0, 1].map(|end| fit["predicted"][0]["ci95"][end].as_f64().unwrap());
            assert!((low..=high).contains(&truth), "{truth} is outside [{low}, {high}]");
        }
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn sweep_fit_and_baseline_commands_agree_on_the_scaling_law() {
    let free = "workload: {amdahl: {tasks: 24, parallel_fraction: 1}}\nteam: {profile: {latency: 10s}}";
    for (scenario, architecture, law) in
        [(FORK_JOIN, "self_claim", "amdahl"), (SERIAL_HALF, "lead_dynamic", "amdahl"), (free, "self_claim", "linear")]
    {
        let folder = TempDir::new().unwrap();
        let rest = format!("architecture: {architecture}\nsweep: {{agents: [1, 2, 3, 4, 6, 12]}}\nreplications: 10");
        std::fs::write(folder.path().join("job.yaml"), format!("name: job\n{scenario}\n{rest}")).unwrap();
        let run = |line: &str| brooks(line).within(&folder).run();
        let sweep = run("sweep job.yaml -o out --set diagnosis.runs=0 --format json").json();
        let fit = run("fit out/sweep.csv --resamples 100 --format json").json();
        run("baseline record job.yaml").done();
        let baseline = std::fs::read_to_string(folder.path().join("baselines/job.json")).unwrap();
        assert!(baseline.replace(' ', "").contains(&format!("\"law\":\"{law}\"")), "{law}: {baseline}");
        let named = [&sweep["fits"][0]["verdict"]["law"], &sweep["laws"][0]["fitted_law"], &fit["verdict"]["law"]];
        assert_eq!(named, [law; 3], "{scenario}");
        // Only the folder says that a team has a lead, which the laws do not count.
        let fit = run("fit out --resamples 0 --format json").json();
        let [own, other] =
            [&sweep["fits"][0], &fit].map(|it| it["laws"]["amdahl"]["parameters"]["p"]["estimate"].as_f64().unwrap());
        assert!((own - other).abs() < 1e-6, "{own} and {other}");
    }
}

#[test]
fn fit_does_not_mistake_a_falling_curve_for_noise_or_linear_growth() {
    let verdict = |rows: &str| {
        let table = format!("n,throughput\n{}\n", rows.replace(' ', "\n"));
        brooks("fit - --resamples 100 --format json").stdin(table.as_bytes()).run().json()["verdict"].take()
    };
    let peak = verdict("2,100 8,350 32,220 64,190");
    assert!(!peak["reason"].to_string().contains("scatter"), "{peak}");
    for bent in ["30,205 55,335 90,495 112,480", "32,2176 56,3460 88,4949 110,4850"] {
        assert_eq!(verdict(bent)["law"], "amdahl", "{bent}");
    }
    assert_eq!(verdict("1,10.1 2,19.8 4,40.3 8,79.5 16,160.4")["law"], "linear");
    assert!(verdict("1,100 2,94 3,106 4,97 5,108 6,95 7,103 8,99")["reason"].to_string().contains("scatter"));
}

#[test]
fn fit_command_suggests_a_sweep_when_given_a_trace_file() {
    brooks("fit traces/research.steps.jsonl").run().fails(2, "brooks sweep traces/research.steps.jsonl");
}

#[test]
fn sweep_gives_one_set_of_parameters_for_a_curve() {
    let job = "--tasks 40 --serial 10% --latency 30s --conflict-probability 0.05 -n 1,2,3,5,9,17,33 -r 10";
    let line = format!("sweep {job} -a self_claim,lead_dynamic --set diagnosis.runs=0 --format json");
    let sweep = brooks(&line).run().json();

    for curve in 0..2 {
        let laws = &sweep["laws"][curve];
        let fits = &sweep["fits"][curve]["laws"];
        let mut pairs = vec![("usl", "sigma", "sigma"), ("usl", "kappa", "kappa"), ("usl", "lambda", "gunther_lambda")];
        if let Some(law @ ("amdahl" | "saturation")) = laws["fitted_law"].as_str() {
            pairs.push((law, "p", "p"));
        }
        for (law, parameter, column) in pairs {
            let fitted = fits[law]["parameters"][parameter]["estimate"].as_f64().unwrap();
            assert!((fitted - laws[column].as_f64().unwrap()).abs() < 1e-12, "{column}: {fits} against {laws}");
        }
    }
}
