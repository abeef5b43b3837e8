//! `brooks sweep` with a deadline or a budget.

use brooks::{Changes, EqualTasks};
use serde_json::Value;

use crate::support::binary::{brooks, done, fails, run_outside_ci};
use crate::support::files::project;

/// n agents take 60 / n rounds of 10 s, rounded up.
const JOB: &str = "--tasks 60 --latency 10s --set diagnosis.runs=0";

fn json(line: &str) -> Value {
    brooks(&format!("{line} --format json")).run().json()
}

#[test]
fn chosen_team_is_that_of_optimal() {
    let job = "--tasks 12 --latency 10s --error-rate 0.1 --conflict-probability 0.1 --set diagnosis.runs=0";

    for limit in ["--deadline 75s", "--budget 1.6ktokens", "--deadline 75s -n 1,2,4,8"] {
        let answer = json(&format!("sweep {job} -r 5 {limit}"));
        let selection = json(&format!("optimal {job} {limit}"));
        assert_eq!(answer["answer"]["chosen"][0]["agents"], selection["advised"]["agents"], "{limit}");
        assert!(selection["advised"]["agents"].is_u64(), "{limit}");
        assert_eq!(answer["advice"][0]["agents"], selection["advised"]["agents"], "{limit}");
    }
}

#[test]
fn rust_job_keeps_its_deadline_under_changes() {
    let job = EqualTasks::new(60).latency("10s").deadline("2m").job().unwrap();
    assert_eq!(job.sweep().unwrap().chosen()[0].agents, 5);

    let slower = job.with(&Changes::default().set("latency", "20s")).unwrap();
    assert_eq!(slower.sweep().unwrap().chosen()[0].agents, 10);
    assert_eq!(job.with_deadline("5s").unwrap().sweep().unwrap().chosen(), [] as [brooks::ChosenTeam; 0]);
    assert!(EqualTasks::new(60).budget("2usd").job().is_err());
}

#[test]
fn each_condition_gets_its_team_and_any_miss_fails() {
    let line = "sweep --tasks 60 --latency 10s,20s,3m --deadline 2m --set diagnosis.runs=0";
    let screen = brooks(line).run().exits(1).stdout;
    let advice = "Use 5 agents with 10s tasks: 2m 00s.\nUse 10 agents with 20s tasks: 2m 00s.";
    assert!(screen.starts_with(advice) && screen.contains("No team was shown to meet"), "{screen}");
}

#[test]
fn table_marks_the_teams_that_miss_a_limit_and_shows_the_share_on_time() {
    let job = "sweep --tasks 12 --latency 10s --error-rate 0.1 --conflict-probability 0.1 --set diagnosis.runs=0";
    let screen = done(&format!("{job} --deadline 75s"));
    assert!(screen.contains("on time") && screen.contains("! late."), "{screen}");

    let answer = json(&format!("{job} --deadline 75s"));
    let chosen = answer["chosen"][0]["row"].as_u64().unwrap() as usize;
    assert_eq!(answer["rows"][0]["on_time"], 0);
    assert!(answer["rows"][chosen]["on_time"].as_f64().unwrap() >= 0.95);
    assert!(done(&format!("{job} --budget 1.6ktokens")).contains("$ over budget."));
}

#[test]
fn chart_draws_the_deadline() {
    let folder = tempfile::tempdir().unwrap();
    run_outside_ci(&folder, &format!("sweep {JOB} --deadline 2m --svg chart.svg")).done();
    assert!(std::fs::read_to_string(folder.path().join("chart.svg")).unwrap().contains("deadline 2m"));
}

#[test]
fn missed_deadline_names_the_bottleneck() {
    for (limit, cause) in [("--rate-limit 6", "rate limit"), ("--conflict-probability 0.5", "conflicts")] {
        let screen =
            brooks(&format!("sweep --tasks 16 --latency 10s --spread 50% {limit} --deadline 30s")).run().exits(1);
        let headline = screen.stdout.split("\n\n").next().unwrap();
        assert!(headline.contains(cause) && !headline.contains("no more tasks"), "{headline}");
    }
}

#[test]
fn list_of_models_compares_their_costs_and_says_which_misses_the_budget() {
    let job = format!("sweep {JOB} --input-tokens 1500 --output-tokens 200 --model claude-haiku-4-5,claude-sonnet-5");
    let rows = json(&format!("{job} -n 1"))["rows"].take();
    assert_eq!(
        (&rows[0]["prices.model"], &rows[1]["prices.model"]),
        (&"claude-haiku-4-5".into(), &"claude-sonnet-5".into())
    );
    assert!(rows[0]["cost.mean"].as_f64().unwrap() < rows[1]["cost.mean"].as_f64().unwrap());

    assert!(
        done(&format!("{job} -n 1,4")).starts_with("Use 4 agents: 2m 30s, for $0.15 with model claude-haiku-4-5 or ")
    );

    let ran = brooks(&format!("{job} -n 1..8 --deadline 2m --budget 0.2usd")).run().exits(1);
    assert!(ran.stdout.starts_with("Use 5 agents with model claude-haiku-4-5"), "{}", ran.stdout);
    for line in ran.stdout.lines().chain(ran.stderr.lines()).filter(|line| line.starts_with("No team")) {
        assert!(line.ends_with("with model claude-sonnet-5."), "{line}");
    }
}

#[test]
fn deadline_says_which_team_suffices_if_stated_times_are_exact() {
    let tasks = [79, 99, 122, 120, 105, 105].map(|minutes| format!("time: {minutes}m"));
    let listed: Vec<String> = tasks.iter().enumerate().map(|(id, time)| format!("{{ id: t{id}, {time} }}")).collect();
    let folder = project(&[("job.yaml", &format!("workload: {{ tasks: [{}] }}\n", listed.join(", ")))]);

    let screen = run_outside_ci(&folder, "sweep job.yaml --deadline 6h").done();
    assert!(screen.contains("If they are exact, use 2 agents (--spread 0)"), "{screen}");
    assert!(run_outside_ci(&folder, "sweep job.yaml --deadline 6h --spread 0").done().starts_with("Use 2 agents"));
}

#[test]
fn size_that_a_spread_would_need_is_a_row() {
    let answer = json("sweep --tasks 60 --latency 10s --deadline 2m");
    let line = answer["headline"][2].as_str().unwrap();
    let named = line.split(" agents").next().unwrap().rsplit(' ').next().unwrap().parse::<u64>().expect(line);
    assert!(named > 5 && answer["rows"].as_array().unwrap().iter().any(|row| row["agents"] == named), "{line}");
}

#[test]
fn workflow_without_sizes_is_searched_and_takes_a_spread() {
    const MAP_REDUCE: &str = "
workload:
  workflow:
    - { role: map, per: item, time: 20s, input: 2800, output: 200 }
    - { role: reduce, time: 20s, input: 500, output: 500 }
  items: 12
diagnosis: { runs: 0 }
";
    let folder = project(&[("flow.yaml", MAP_REDUCE)]);
    for (flags, size) in [("", 12), ("--deadline 100s", 3), ("--deadline 100s -o out", 3)] {
        let screen = run_outside_ci(&folder, &format!("sweep flow.yaml -r 2 {flags}")).done();
        assert!(screen.starts_with(&format!("Use a concurrency of {size}:")), "{screen}");
    }
    assert!(run_outside_ci(&folder, "report out").done().starts_with("Use a concurrency of 3:"));

    // One step after the other, 13 steps with a spread of 10 s each vary by 10 s times the root of 13.
    let varied = run_outside_ci(&folder, "sweep flow.yaml -n 1 -r 200 --spread 50% --format json").json();
    let deviation = varied["rows"][0]["makespan_s.sd"].as_f64().unwrap();
    assert!((30.0..42.0).contains(&deviation), "{deviation}");
}

#[test]
fn debate_leads_with_the_cost_of_each_size() {
    let folder = tempfile::tempdir().unwrap();
    run_outside_ci(&folder, "new debate.yaml --from debate").done();
    let screen = run_outside_ci(&folder, "sweep debate.yaml -r 2").done();
    assert!(screen.starts_with("Each agent adds work: 15.0 s and $0.0090 for 1; 1m 15s and $0.10 for 3;"), "{screen}");

    let json = run_outside_ci(&folder, "sweep debate.yaml -r 2 --format json").json();
    assert_eq!(json["summary"]["headline"][0], json["headline"][0]);
}

#[test]
fn every_format_has_the_exit_code() {
    for format in ["csv", "json", "markdown"] {
        brooks(&format!("sweep {JOB} --deadline 5s --format {format}")).run().exits(1);
        brooks(&format!("sweep {JOB} --deadline 2m --format {format}")).run().exits(0);
    }
}

#[test]
fn folders_and_shards_keep_the_deadline() {
    let folder = tempfile::tempdir().unwrap();
    for shard in ["1/2", "2/2"] {
        run_outside_ci(&folder, &format!("sweep {JOB} --deadline 2m -o parts --shard {shard}")).done();
    }
    assert!(run_outside_ci(&folder, "merge parts -o whole").done().starts_with("Use 5 agents"));
    assert!(run_outside_ci(&folder, "report whole").done().starts_with("Use 5 agents"));
    run_outside_ci(&folder, &format!("sweep {JOB} --deadline 3m -o whole --resume")).exits(2);
}

#[test]
fn hints_offer_only_options_of_sweep() {
    let screen = brooks(&format!("sweep {JOB} -n 1,2 --deadline 2m")).run().exits(1).stdout;
    assert!(screen.contains("try -n 5,") && !screen.contains("--max-agents"), "{screen}");
    assert!(done(&format!("sweep {JOB} -n 8 --deadline 2m")).starts_with("Use 8 agents"));
}

#[test]
fn sweep_that_cannot_choose_refuses_the_limit() {
    fails(&format!("sweep {JOB} --deadline soon"), 2, "expected a value such as 45s");
    fails(&format!("sweep {JOB} --budget 2usd"), 2, "no prices");
    fails(&format!("sweep {JOB} --deadline 2m --independent"), 2, "--independent");
    fails(&format!("sweep {JOB} --deadline 2m --axis scaling=fixed,scaled"), 2, "grows with the team");
    fails(&format!("sweep {JOB} --deadline 2m --axis seed=1..17"), 2, "17 curves");
}
