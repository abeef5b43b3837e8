//! One description of a job gives the same results as flags, as the file of `brooks new`, and in Rust.
//!
//! `python/tests/test_job.py` and `web/tests/answers.test.js` compare their front ends with the same flags.

use brooks::types::FollowedLaw;
use brooks::{Changes, EqualTasks};
use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{brooks, fails};
use crate::support::files::project;
use crate::support::json::{assert_near, column};

const JOB: &str = "--tasks 20 --serial 10% --latency 30s --error-rate 0.1 --conflict-probability 0.05 \
    --model claude-sonnet-5 --input-tokens 6k --output-tokens 800 --rate-limit requests=12,tokens=450k \
    --set replications=3 --set diagnosis.runs=0";

fn json(folder: &TempDir, line: &str) -> Value {
    brooks(&format!("{line} --format json")).within(folder).run().json()
}

#[test]
fn flags_file_and_rust_give_the_same_rows() {
    let folder = project(&[]);
    let teams = "-a self_claim,lead_dynamic";
    let from_flags = json(&folder, &format!("sweep {JOB} {teams}"));
    // A team with a lead needs 19 agents for the 18 parallel tasks.
    assert_eq!(column(&from_flags, "agents").last(), Some(&19.0));

    brooks(&format!("new mine.yaml {JOB} {teams}")).within(&folder).run().exits(0);
    assert_eq!(json(&folder, "sweep mine.yaml")["rows"], from_flags["rows"]);

    let changes = Changes::default().set("replications", "3").set("diagnosis.runs", "0");
    let job = EqualTasks::new(20)
        .serial(0.1)
        .latency("30s")
        .error_rate(0.1)
        .conflict_probability(0.05)
        .model("claude-sonnet-5")
        .input_tokens(6000)
        .output_tokens(800)
        .rate_limit("requests=12,tokens=450k")
        .with(&changes.axis("architecture", "self_claim,lead_dynamic"))
        .job()
        .unwrap();
    assert_eq!(job.sweep().unwrap().to_json()["rows"], from_flags["rows"]);
}

#[test]
fn a_written_job_keeps_its_axes_and_finds_its_profiles_from_another_folder() {
    let folder = project(&[("a.yaml", "latency: 1s"), ("b.yaml", "latency: 3s")]);
    let job = "--tasks 2,3 --profile a.yaml,b.yaml --error-rate 0,0.3 --seed 7 -r 2 --set diagnosis.runs=0";
    brooks(&format!("new jobs/mine.yaml {job}")).within(&folder).run().exits(0);

    let times = |line: &str| column(&json(&folder, line), "makespan_s.mean");
    assert_eq!(times("sweep jobs/mine.yaml"), times(&format!("sweep {job}")));
    brooks("new jobs/mine.yaml --tasks 9").within(&folder).run().fails(2, "already exists");
}

#[test]
fn one_run_of_a_written_job_uses_the_first_value_of_each_list() {
    let folder = project(&[]);
    let job = "--tasks 8 --latency 7s,9s --rate-limit 9,none -r 2 --set diagnosis.runs=0";
    brooks(&format!("new job.yaml {job}")).within(&folder).run().exits(0);

    assert_near(&json(&folder, "run job.yaml")["metrics"]["makespan_s"], 14.0, 1e-9);
    assert_eq!(json(&folder, "sweep job.yaml")["rows"], json(&folder, &format!("sweep {job}"))["rows"]);
}

#[test]
fn commands_for_one_size_use_four_agents() {
    let folder = project(&[("mine.yaml", "latency: 10s")]);
    let job = "--tasks 8 --profile mine.yaml --set replications=2 --set diagnosis.runs=0";
    brooks(&format!("new job.yaml {job}")).within(&folder).run().exits(0);

    for input in [job, "job.yaml"] {
        assert_near(&json(&folder, &format!("run {input}"))["metrics"]["makespan_s"], 20.0, 1e-9);
        let compared = json(&folder, &format!("compare {input} -a self_claim,preassigned"));
        assert_near(&compared["comparisons"][0]["architectures"][0]["makespan_s"]["mean"], 20.0, 1e-9);
    }
    let diff = |size: &str| {
        brooks(&format!("diff {job} {size} --between self_claim,lead_dynamic --format csv"))
            .within(&folder)
            .run()
            .done()
    };
    assert_eq!(diff(""), diff("-n 4"));
    assert_ne!(diff(""), diff("-n 2"));
}

#[test]
fn job_flags_are_refused_where_they_would_be_ignored() {
    for (line, message) in [
        ("run hello --tasks 9", "--set workload.amdahl.tasks=9"),
        ("run --serial 10%", "brooks run --tasks"),
        ("compare hello amdahl --tasks 9", "brooks new"),
        ("diff hello amdahl --serial 10%", "brooks new"),
        ("plan --tasks 9 --serial 0.1", "brooks new job.yaml --tasks 9 --serial 0.1"),
        ("plan hello --tasks --nothing", "unexpected argument"),
        ("diff --tasks 9", "--between"),
        ("new - --latency 3s", "need --tasks"),
        ("new --latency 3s", "<PATH>"),
        ("new - --tasks 9 --from job", "cannot be used with"),
    ] {
        fails(line, 2, message);
    }
}

#[test]
fn check_answers_job_flags_with_commands_that_pass() {
    let folder = project(&[]);
    let error = brooks("check --latency 3s --strict --tasks=4 -n 1,2").within(&folder).run().exits(2).stderr;
    let commands: Vec<&str> = error.lines().filter_map(|line| line.strip_prefix("  brooks ")).collect();

    assert_eq!(commands, ["new job.yaml --latency 3s --tasks=4 -n 1,2", "baseline record job.yaml", "check job.yaml"]);
    for command in commands {
        brooks(command).within(&folder).run().exits(0);
    }
}

#[test]
fn faultless_agents_follow_amdahls_law_with_the_serial_share_as_sigma() {
    let job = EqualTasks::new(20).serial(0.2).latency("10s").job().unwrap();
    let answer = job.sweep().unwrap();
    let [laws] = &answer.laws()[..] else { panic!("expected one curve") };

    let sizes: Vec<u32> = laws.rows.iter().map(|&row| answer.rows()[row].agents).collect();
    assert_eq!(sizes, [1, 2, 4, 8, 16]);
    assert_eq!(laws.follows, Some(FollowedLaw::Amdahl));
    assert!((laws.sigma.unwrap().estimate - 0.2).abs() < 1e-6);
    assert!(laws.kappa.unwrap().estimate.abs() < 1e-9);
}

#[test]
fn the_builder_refuses_invalid_values() {
    let valid = || EqualTasks::new(4);
    for (tasks, name) in [
        (EqualTasks::new(0), "tasks"),
        (valid().serial(f64::NAN), "serial"),
        (valid().error_rate(2.0), "error_rate"),
        (valid().latency("soon"), "latency"),
        (valid().profile("nobody"), "profile"),
        (valid().rate_limit("files=3"), "rate-limit"),
    ] {
        let error = tasks.job().err().expect(name).to_string();
        assert!(error.contains(name), "{error}");
    }
}
