//! A point of a large batch stops as soon as its result is known, and a watched sweep knows how much work is left.

use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

use brooks::internal::experiment::sweep::{Control, ReplicationCount, SweepEffort, Watch};
use brooks::internal::experiment::{PointResult, Sweep};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::{Changes, EqualTasks, Job};
use tempfile::TempDir;

use crate::support::binary::{brooks, done, path, screen, sweep_json};

/// A run takes about 5,500 events, so 20 runs are large enough.
const BATCH: &str = "\
workload: { amdahl: { tasks: 5000, parallel_fraction: 1 } }
team: { profile: { latency: 5s, error_rate: 0.1 } }
diagnosis: { runs: 0 }
";

/// One agent stops after 20 runs. The slowest of the last tasks decides the time of 512 agents, so they get all runs.
const MIXED: &str = "sweep --tasks 5000 --latency lognormal(mean=5s,cv=0.5) -n 1,8,512 --set diagnosis.runs=0 -q";

fn job(text: &str) -> Job {
    ScenarioFile::parse("batch.yaml", text.as_bytes(), &no_files()).expect("valid").into()
}

fn rows(sweep: &Sweep<'_>) -> Vec<PointResult> {
    sweep.run(&|_| ()).expect("valid").rows
}

#[test]
fn row_that_stops_early_equals_the_row_of_as_many_stated_runs() {
    let job = job(&format!("{BATCH}sweep: {{ agents: [8] }}"));

    let early = rows(&job.plan(None, 100));

    assert_eq!(early[0].runs, 20);
    assert_eq!(early, rows(&job.plan(Some(ReplicationCount::Fixed(20)), 100)));
}

#[test]
fn only_jobs_without_rare_events_may_stop_early() {
    let may_stop = |key: &str, value: &str| {
        job(BATCH).with(&Changes::default().set(key, value)).expect("valid").plan(None, 100).may_stop_early()
    };

    for (key, value) in [
        ("team.profile.conflict_probability", "0.02"),
        ("team.profile.latency", "lognormal(mean=5s, cv=1)"),
        ("prices.model", "claude-sonnet-5"),
        ("rate_limits", "[{requests_per_minute: 60}]"),
        ("rate_limits", "[{requests_per_minute: 60, when_limited: wait}]"),
        ("resources", "{calls: {capacity: 4}}"),
    ] {
        assert!(may_stop(key, value), "{key}: {value}");
    }
    for (key, value) in [
        ("replications", "100"),
        ("adaptive", "true"),
        ("assert", "[{speedup: {agents: 1, at_least: 1}}]"),
        ("workload.amdahl.tasks", "200"),
        ("team.profile.crash_rate", "0.00001"),
        ("team.profile.stall_rate", "0.00001"),
        ("api_errors", "{outage: {every: exponential(mean=10h), lasts: 5m}}"),
        ("team.profile.variation.run", "0.001"),
        ("limits.time", "8h"),
        ("rate_limits", "[{tokens: 1000000, every: 24h}]"),
    ] {
        assert!(!may_stop(key, value), "{key}: {value}");
    }
}

#[test]
fn footer_and_dry_run_mention_the_early_stop_only_if_it_applies() {
    assert!(
        screen(BATCH, "-n 1,8").contains("Means of 20 runs. They stopped once time and cost were known within 1 %")
    );
    assert!(!screen(BATCH, "-n 1,8 -r 20").contains("stopped"));

    assert!(screen(BATCH, "-n 1,8 --dry-run").contains("up to 100 runs each: at most 300 runs"));
    for option in ["-r 100", "--require-complete"] {
        assert!(screen(BATCH, &format!("-n 1,8 --dry-run {option}")).contains("points, 100 runs each: 300 runs"));
    }
}

#[test]
fn slow_searched_teams_find_their_own_number_of_runs() {
    let document = sweep_json(&BATCH.replace("parallel_fraction: 1", "parallel_fraction: 0.6, free: after"), "-n auto");

    let searched = document["searched"].as_array().expect("a list");
    assert_ne!(searched.len(), 0);
    assert!(searched.iter().all(|row| row["runs"] == 20), "{searched:?}");
}

#[test]
#[ignore = "left to CI: 100 runs of a large batch"]
fn stated_runs_go_to_the_rows_and_the_advised_team_but_not_to_other_doublings() {
    let text = BATCH.replace("parallel_fraction: 1", "parallel_fraction: 0.8, free: after");
    let document = sweep_json(&text, "-n auto -r 100");

    let advised = &document["answer"]["chosen"][0]["agents"];
    let teams = document["rows"].as_array().expect("a list").iter();
    let (doublings, others): (Vec<_>, Vec<_>) =
        teams.partition(|team| team["agents"].as_u64() >= Some(128) && team["agents"] != *advised);
    assert!(!doublings.is_empty() && doublings.iter().all(|team| team["runs"].as_u64() < Some(100)));
    assert!(others.iter().all(|team| team["runs"] == 100));
}

#[test]
#[ignore = "left to CI: a large batch"]
fn stack_of_a_batch_that_stops_early_has_every_size() {
    let job = "--tasks 10000 --serial 10% --latency 30s --error-rate 0.1 --conflict-probability 0.02";
    let document = brooks(&format!("sweep {job} -n 1,2,4,8,16,32,64 --format json")).run().json();

    assert_eq!(document["speedup_stacks"][0]["sizes"].as_array().expect("a list").len(), 7);
}

#[test]
#[ignore = "left to CI: millions of events"]
fn large_job_near_its_deadline_is_undecided_once_its_events_are_spent() {
    // One run in twenty has a timeout. A thousand runs would take 100 million events.
    let text = "\
workload: { amdahl: { tasks: 100000, parallel_fraction: 1 } }
team: { profile: { latency: 1s } }
api_errors: { timeout_rate: 0.0000005, timeout: 2h }
";
    let line = "optimal - -a self_claim -n 64 --deadline 1h --format json";
    let document = brooks(line).stdin(text.as_bytes()).run().json_with_code(4);

    assert!(document["verdict"][0].as_str().expect("a sentence").starts_with("There are too few runs"));
    let teams = document["teams"].as_array().expect("a list");
    assert!(teams.iter().all(|team| team["simulated_runs"].as_u64() <= Some(300)));
}

#[test]
fn slow_early_stop_gives_the_same_bytes_for_any_threads_and_shards() {
    let folder = TempDir::new().expect("a folder");
    let [one, two, merged] = ["one", "two", "merged"].map(|name| path(&folder, name));

    done(&format!("{MIXED} -o {one} --threads 1"));
    done(&format!("{MIXED} -o {two} --threads 2"));
    for shard in [2, 1] {
        done(&format!("{MIXED} -o {merged} --shard {shard}/2 --threads {shard}"));
    }
    done(&format!("merge {merged} -o {merged}"));

    let read = |folder: &str, file: &str| std::fs::read(format!("{folder}/{file}")).expect("a result");
    for file in ["sweep.csv", "sweep.parquet", "curve.svg", "laws.csv"] {
        assert!(read(&one, file) == read(&two, file), "{file} differs on two threads");
        assert!(read(&one, file) == read(&merged, file), "{file} differs in shards");
    }
    assert!(done(&format!("report {merged}")).contains("Means of 20 to 100 runs"));
}

#[test]
fn optimal_adds_runs_only_to_teams_near_the_deadline() {
    // Eight agents take about 58 minutes, with a standard deviation of 0.5 %.
    let runs_of_teams = |deadline: &str| {
        let line = format!("optimal - -a self_claim -n 4,8,16 --deadline {deadline} --max-reps 200 --format json");
        let document = brooks(&line).stdin(BATCH.as_bytes()).run().json();
        let teams = document["teams"].as_array().expect("a list").clone();
        let runs_of = |agents: u32| {
            let team = teams.iter().find(|team| team["agents"] == agents).expect("a team");
            team["simulated_runs"].as_u64().expect("a count")
        };
        [4, 8, 16].map(runs_of)
    };

    assert_eq!(runs_of_teams("90m"), [20, 25, 25]);
    let [late, near, early] = runs_of_teams("3560s");
    assert!(late == 20 && near >= 100 && early == 25, "{late}, {near}, {early}");
}

/// Runs a command on 20,000 tasks of a second, of which one in 200,000 takes up to `longest` seconds instead.
fn with_rare_long_task(longest: u32, command: &str) -> serde_json::Value {
    let folder = TempDir::new().expect("a folder");
    let times = path(&folder, "times.txt");
    std::fs::write(&times, format!("{}{longest}", "1\n".repeat(200_000))).expect("writable");
    let job = format!("--tasks 20000 --latency empirical({times}) -n 64 --set diagnosis.runs=0");
    brooks(&format!("{command} {job} --format json")).run().json()
}

#[test]
fn slow_unseen_long_task_keeps_all_runs_only_if_it_matters() {
    assert_eq!(with_rare_long_task(2, "sweep")["rows"][0]["runs"], 5);
    assert_eq!(with_rare_long_task(14_400, "sweep")["rows"][0]["runs"], 100);
}

#[test]
fn slow_share_on_time_allows_for_a_long_task_that_no_run_has_drawn() {
    // A usual run takes 313 s. One in ten has a task of up to 40 s, so Cantelli's inequality must use a deviation of
    // sqrt(0.1 * 40^2 / 3) = 7 s or more. With a lead of 87 s, it then proves at most 99.4 %.
    let document = with_rare_long_task(40, "optimal --deadline 400s");

    let team = &document["teams"][0];
    assert_eq!(team["runs"], 5);
    let lowest_share = team["on_time"]["ci95"][0].as_f64().expect("a share");
    assert!((0.95..0.994).contains(&lowest_share), "{lowest_share}");
}

/// Under its limit, a run of 32 agents takes many times the events of a run of one agent.
fn limited_job() -> Job {
    let tasks = EqualTasks::new(60).latency("lognormal(mean=3s, cv=0.5)").rate_limit("20");
    tasks.with(&Changes::default().axis("agents", "1,2,4,32")).job().expect("valid")
}

#[test]
fn progress_predicts_the_events_of_the_slow_last_points() {
    let reports = Mutex::new(Vec::new());

    let job = limited_job();
    job.sweep_with_progress(Some(40), &|more, expected| reports.lock().expect("a lock").push((more, expected)))
        .expect("valid");

    let reports = reports.into_inner().expect("a lock");
    let events: u64 = reports.iter().map(|(more, _)| more).sum();
    let (_, first_estimate) = reports[0];
    assert!((0.8..1.25).contains(&(first_estimate as f64 / events as f64)), "{first_estimate} of {events}");
}

#[test]
fn stopped_sweep_keeps_its_finished_points_with_their_speedups() {
    let job = limited_job();
    let sweep = job.plan(Some(ReplicationCount::Fixed(40)), 40);
    let pool = rayon::ThreadPoolBuilder::new().num_threads(1).build().expect("a thread");

    // The baseline and two points take 120 runs, and the other points have one run each by then.
    let runs = AtomicU64::new(0);
    let mut kept = Vec::new();
    let is_complete = pool.install(|| {
        let count = |more| _ = runs.fetch_add(more, Ordering::Relaxed);
        let control = Control { done: &count, stop: &|| runs.load(Ordering::Relaxed) > 120, ..Control::default() };
        let watch = Watch { points: 4, effort: &SweepEffort::default(), keeps_finished_points: true };
        sweep.stream_watched(&mut (0..4), &control, Some(watch), &mut |points| kept.extend(points))
    });

    assert!(!is_complete.expect("valid"));
    let kept: Vec<PointResult> = kept.into_iter().map(|point| point.row).collect();
    assert_eq!(kept, rows(&sweep)[..2]);
}

#[test]
fn team_with_a_lead_stops_early_unless_its_calls_can_be_very_long() {
    let led = job(&format!("{BATCH}sweep: {{ agents: [8], architecture: [lead_dynamic, hierarchical] }}"));
    let all_runs = rows(&led.plan(Some(ReplicationCount::Fixed(100)), 100));
    for (early, full) in rows(&led.plan(None, 100)).iter().zip(&all_runs) {
        let [early_time, full_time] = [early, full].map(|row| row.metric("makespan_s").expect("a time").mean);
        assert!(early.runs <= 20 && (early_time / full_time - 1.0).abs() < 0.01, "{} runs", early.runs);
    }

    let long_tail =
        led.with(&Changes::default().set("team.profile.latency", "lognormal(mean=5s,cv=3)")).expect("valid");
    assert!(rows(&long_tail.plan(None, 100)).iter().all(|row| row.runs == 100));
}
