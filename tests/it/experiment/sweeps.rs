//! Sweeps at scale: the same bytes whatever the threads, the shards and the interruptions, and what is kept of one that
//! was killed.

use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::time::Duration;

use tempfile::TempDir;

use crate::support::binary::{Ran, brooks, done, fails};
use crate::support::worlds::sample;

/// A sweep of `hello` with an error rate as a third axis, as a file in this folder. Only the full sample searches for
/// causes.
fn scenario(folder: &TempDir, rates: &str) -> String {
    let path = folder.path().join("scenario.yaml");
    let text = include_str!("../../../scenarios/hello.yaml");
    let axis = format!("  agents: 1..8\n  team.profile.error_rate: {rates}\n");
    let causes = sample("diagnosis: { runs: 0 }\n", "");
    std::fs::write(&path, text.replace("  agents: 1..8\n", &axis) + causes).expect("a scenario");
    path.display().to_string()
}

/// Small, and still of several parts: 54 points of 40 replications.
fn small(folder: &TempDir) -> String {
    let scenario = scenario(folder, "[0, 0.1, 0.2]");
    format!("sweep {scenario} -n 1..6 --reps 40 --per-run --no-progress")
}

/// A folder for results and its path as text.
fn place(folder: &TempDir, name: &str) -> (PathBuf, String) {
    let path = folder.path().join(name);
    let text = path.display().to_string();
    (path, text)
}

#[track_caller]
fn assert_same(one: &Path, other: &Path, what: &str) {
    for file in ["sweep.csv", "sweep.parquet", "runs.parquet", "curve.svg", "laws.csv"] {
        let read =
            |folder: &Path| std::fs::read(folder.join(file)).unwrap_or_else(|error| panic!("{what}: {file}: {error}"));
        assert!(read(one) == read(other), "{what}: {file} differs");
    }
}

#[test]
fn slow_the_sweep_output_is_identical_across_threads_and_shards() {
    let folder = TempDir::new().expect("a folder");
    let sweep = small(&folder);
    let (whole, at) = place(&folder, "whole");
    done(&format!("{sweep} -o {at} --threads 1"));
    let (two, at) = place(&folder, "two");
    done(&format!("{sweep} -o {at} --threads 2 --save-every 3ms"));
    assert_same(&whole, &two, "two threads");
    for &shards in sample(&[3][..], &[1, 3, 7]) {
        let (merged, at) = place(&folder, &format!("of-{shards}"));
        for shard in (1..=shards).rev() {
            done(&format!("{sweep} -o {at} --shard {shard}/{shards} --threads {}", 1 + shard % 2));
        }
        done(&format!("merge {at} -o {at}"));
        assert_same(&whole, &merged, &format!("{shards} shards"));
    }
    // The table is the same as well, but for the command that repeats it.
    let (_, first) = place(&folder, "two");
    let tables = [
        done(&format!("{sweep} -o {first} --threads 2")),
        done(&format!("merge {}/of-3 -o {}/x", folder.path().display(), folder.path().display())),
    ];
    let body = |table: &str| table.split("\nseed ").next().map(str::to_owned);
    assert_eq!(body(&tables[0]), body(&tables[1]));
}

#[test]
#[ignore = "left to CI: a large sample"]
fn random_workload_output_is_identical_across_threads_and_shards() {
    let folder = TempDir::new().expect("a folder");
    let (file, scenario) = place(&folder, "scenario.yaml");
    let text = include_str!("../../../scenarios/hello.yaml").replace("size: 400 tokens", "size: exponential(mean=400)");
    assert!(text.contains("exponential"));
    std::fs::write(file, text).expect("a scenario");
    let sweep = format!("sweep {scenario} -n 1..4 --reps 40 --per-run --no-progress");
    let (whole, at) = place(&folder, "whole");
    done(&format!("{sweep} -o {at} --threads 1"));
    let (two, at) = place(&folder, "two");
    done(&format!("{sweep} -o {at} --threads 2 --save-every 3ms"));
    assert_same(&whole, &two, "two threads");
    let (merged, at) = place(&folder, "of-3");
    for shard in [3, 1, 2] {
        done(&format!("{sweep} -o {at} --shard {shard}/3 --threads {}", 1 + shard % 2));
    }
    done(&format!("merge {at} -o {at}"));
    assert_same(&whole, &merged, "3 shards");
}

#[test]
fn merge_reports_missing_shards_and_damaged_parts() {
    let folder = TempDir::new().expect("a folder");
    let (path, at) = place(&folder, "out");
    let small = "sweep hello -n 1..2 --reps 2 --no-progress --set diagnosis.runs=0";
    for shard in [1, 2, 4, 5, 6, 10, 11, 12] {
        done(&format!("{small} -o {at} --shard {shard}/12"));
    }
    fails(&format!("merge {at} -o {at}"), 3, "shards 3,7-9 of 12 are missing");
    assert!(!path.join("sweep.csv").exists());
    for shard in [3, 7, 8, 9] {
        done(&format!("{small} -o {at} --shard {shard}/12 --resume"));
    }
    done(&format!("merge {at} -o {at}"));
    // Another copy of a shard is no harm; a shard of another sweep is.
    let (_, other) = place(&folder, "other");
    done(&format!("{small} -o {other} --shard 3/12"));
    done(&format!("merge {at} {other} -o {other}/all"));
    done(&format!("{small} -o {other} --shard 4/12 --seed 7"));
    fails(&format!("merge {at} {other} -o {other}/all"), 2, "seed 7 there, 42 here");
    fails(&format!("merge {} -o {other}", folder.path().join("none").display()), 2, "no plan.json");
    // Parts that are gone, or damaged.
    let files = |folder: PathBuf| {
        let entries = std::fs::read_dir(folder).map(|entries| entries.map(|entry| entry.expect("an entry").path()));
        entries.map_or(Vec::new(), Iterator::collect)
    };
    let part = files(path.clone()).into_iter().flat_map(|shard| files(shard.join("parts"))).min().expect("a part");
    let mut bytes = std::fs::read(&part).expect("a part");
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    std::fs::write(&part, bytes).expect("it can be written");
    fails(&format!("merge {at} -o {at}"), 5, "damaged");
    std::fs::remove_file(part).expect("it can go");
    fails(&format!("merge {at} -o {at}"), 3, "points are missing");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_a_sweep_refuses_to_overwrite_unfinished_output() {
    let folder = TempDir::new().expect("a folder");
    let sweep = small(&folder);
    let (path, at) = place(&folder, "out");
    done(&format!("{sweep} -o {at}"));
    // What is finished may be run again.
    done(&format!("{sweep} -o {at}"));
    let plan = std::fs::read_to_string(path.join("plan.json")).expect("a plan");
    std::fs::write(path.join("plan.json"), plan.replace("\"complete\": true", "\"complete\": false")).expect("written");
    fails(&format!("{sweep} -o {at}"), 2, "unfinished sweep of hello; expected --resume");
    fails(&format!("{sweep} -o {at} --resume --seed 7"), 2, "seed 42 there, 7 here");
    fails(&format!("{sweep} -o {at} --resume --set team.profile.detection=0.5"), 2, "a setting");
    done(&format!("{sweep} -o {at} --resume"));
}

/// A whole number below `bound` that differs from call to call; tests need no quality.
fn random(state: &mut u64, bound: u64) -> u64 {
    *state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
    (*state >> 33) % bound
}

#[test]
#[ignore = "left to CI: repeats a sweep many times"]
#[expect(clippy::disallowed_types, reason = "kills have to come while it runs")]
fn slow_a_killed_sweep_resumes_with_identical_output() {
    let folder = TempDir::new().expect("a folder");
    let sweep = small(&folder);
    let (whole, at) = place(&folder, "whole");
    let started = std::time::Instant::now();
    // Explaining the rows takes longer than simulating them, so kills are timed by the rows.
    let mut child = brooks(&format!("{sweep} -o {at} --threads 1")).spawn();
    assert!(until(&mut child, || whole.join("sweep.csv").exists()));
    let took = started.elapsed().as_millis().max(20) as u64;
    assert!(child.wait_with_output().expect("it ends").status.success());
    let times = sample(4, 20);
    let mut state = 42;
    let mut kept_something = 0;
    for time in 0..40 {
        // On a loaded machine kills may all come too early or too late: more of them are tried then.
        if time >= times && kept_something > 0 {
            break;
        }
        let (path, at) = place(&folder, &format!("killed-{time}"));
        let line = format!("{sweep} -o {at} --threads 1 --save-every 2ms --resume");
        // Killed twice: what was resumed may be killed as well.
        for _ in 0..2 {
            let mut child: Child = brooks(&line).spawn();
            std::thread::sleep(Duration::from_millis(random(&mut state, took)));
            child.kill().expect("it can be killed");
            child.wait().expect("it ends");
            kept_something += usize::from(path.join("parts").exists() && !path.join("sweep.csv").exists());
        }
        done(&line);
        assert_same(&whole, &path, &format!("killed for the {time}th time"));
        let left = std::fs::read_dir(&path).expect("the folder").map(|entry| entry.expect("an entry").file_name());
        assert!(left.into_iter().all(|name| !name.to_string_lossy().contains(".tmp-")), "nothing unfinished is left");
    }
    assert!(kept_something > 0, "some were killed in the middle");
}

/// The rules for points and replications under which a point must still not know who runs it.
const RULES: [&str; 4] = [
    "--precision 8% --max-reps 200",
    "--design lhs:30 --reps 25",
    "--design sobol:32 --precision 10%",
    "--design sobol:24 --reps 20 --independent",
];

#[test]
#[ignore = "left to CI: repeats a sweep many times"]
fn slow_a_sweep_with_sampling_or_a_precision_target_is_identical_across_threads_and_shards() {
    let folder = TempDir::new().expect("a folder");
    let scenario = scenario(&folder, "[0, 0.2]");
    for (number, rule) in RULES.iter().enumerate() {
        let sweep = format!("sweep {scenario} -n 1..5 {rule} --per-run --no-progress");
        let (whole, at) = place(&folder, &format!("whole-{number}"));
        done(&format!("{sweep} -o {at} --threads 1"));
        let (two, at) = place(&folder, &format!("two-{number}"));
        done(&format!("{sweep} -o {at} --threads 2 --save-every 3ms"));
        assert_same(&whole, &two, &format!("{rule}: two threads"));
        for &shards in sample(&[3][..], &[3, 7]) {
            let (merged, at) = place(&folder, &format!("{number}-of-{shards}"));
            for shard in 1..=shards {
                done(&format!("{sweep} -o {at} --shard {shard}/{shards} --threads {}", 1 + shard % 2));
            }
            done(&format!("merge {at} -o {at}"));
            assert_same(&whole, &merged, &format!("{rule}: {shards} shards"));
        }
        // Killed as soon as something is saved.
        let (resumed, at) = place(&folder, &format!("resumed-{number}"));
        let line = format!("{sweep} -o {at} --threads 2 --save-every 1ms --resume");
        let mut child = brooks(&line).spawn();
        until(&mut child, || has(&resumed.join("parts"), ".part"));
        child.kill().and_then(|()| child.wait()).expect("it ends");
        done(&line);
        assert_same(&whole, &resumed, &format!("{rule}: resumed"));
    }
}

/// Whether a file with this in its name is in the folder.
fn has(folder: &Path, part_of_name: &str) -> bool {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    entries.into_iter().any(|entry| entry.file_name().to_string_lossy().contains(part_of_name))
}

/// Waits until something is so, or the child has ended. Says whether it is so.
fn until(child: &mut Child, is: impl Fn() -> bool) -> bool {
    loop {
        if is() {
            return true;
        }
        if child.try_wait().expect("a child").is_some() {
            return is();
        }
    }
}

/// A moment is a file that is there, or not yet.
type Moment = (&'static str, fn(&Path) -> bool);

#[test]
#[ignore = "left to CI: needs a very large input"]
fn slow_a_sweep_resumes_after_being_killed_in_any_phase() {
    let moments: [Moment; 6] = [
        ("before the first part", |folder| folder.join("plan.json").exists()),
        ("while a part is written", |folder| has(&folder.join("parts"), ".tmp-")),
        ("between two parts", |folder| has(&folder.join("parts"), ".part")),
        ("while rows are put together", |folder| has(folder, "sweep.csv.tmp-")),
        ("while runs are put together", |folder| has(folder, "runs.parquet.tmp-")),
        ("when a part of the results is there", |folder| folder.join("sweep.csv").exists()),
    ];
    let folder = TempDir::new().expect("a folder");
    // Enough points for every phase to take a while: 480 of four runs.
    let scenario = scenario(&folder, "0..0.19 by 0.01");
    let sweep = format!("sweep {scenario} --reps 4 --per-run --no-progress -q --threads 1");
    let (whole, at) = place(&folder, "whole");
    done(&format!("{sweep} -o {at}"));
    for (number, (what, is)) in moments.into_iter().enumerate() {
        let (path, at) = place(&folder, &format!("killed-{number}"));
        let line = format!("{sweep} -o {at} --save-every 20ms --resume");
        let mut child = brooks(&line).spawn();
        assert!(until(&mut child, || is(&path)), "never {what}");
        child.kill().and_then(|()| child.wait()).expect("it ends");
        let plan = std::fs::read_to_string(path.join("plan.json")).unwrap_or_default();
        assert!(!plan.contains("\"complete\": true"), "{what}: it had ended");
        done(&line);
        assert_same(&whole, &path, what);
        assert!(!has(&path, ".tmp-") && !has(&path.join("parts"), ".tmp-"), "{what}: something unfinished is left");
    }
}

#[cfg(unix)]
#[test]
fn interrupted_sweep_keeps_finished_points() {
    let folder = TempDir::new().expect("a folder");
    let (path, at) = place(&folder, "out");
    // Long enough that nobody waits for its end.
    let line = format!("sweep hello --reps 1000000 -o {at} --save-every 10ms --no-progress --threads 1");
    let child = brooks(&line).spawn();
    while !path.join("plan.json").exists() {
        std::thread::sleep(Duration::from_millis(5));
    }
    std::thread::sleep(Duration::from_millis(50));
    let asked = Command::new("kill").args(["-INT", &child.id().to_string()]).status().expect("kill");
    assert!(asked.success());
    let error = Ran::of(line, child).exits(130).stderr;
    assert!(error.contains("of 24 points are kept in") && error.contains("--resume continues"), "{error}");
    assert!(!path.join("sweep.csv").exists());
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn slow_a_large_sweep_prints_a_summary_and_writes_all_rows() {
    // 10,752 points of one run.
    let folder = TempDir::new().expect("a folder");
    let (path, at) = place(&folder, "out");
    let line = format!("sweep {} --reps 1 --no-progress -q", scenario(&folder, "0..0.0447 by 0.0001"));
    let run = |more: &str| {
        let ran = brooks(&[&*line, more].join(" ")).run();
        (ran.code, ran.stdout, ran.stderr)
    };
    let (code, in_memory, error) = run("");
    assert_eq!(code, 0, "{error}");
    let (code, text, error) = run(&format!("-o {at}"));
    assert_eq!(code, 0, "{error}");
    assert!(text.starts_with("Use ") && text.contains("10,752 combinations"), "{text}");
    let stored_answer: Vec<&str> = text.split("\n\n").take(3).collect();
    let printed_answer: Vec<&str> = in_memory.split("\n\n").take(3).collect();
    assert_eq!(stored_answer, printed_answer);
    let (_, csv, _) = run("--format csv");
    // Streamed rows lack `advised`, and the last four columns, which describe their curve.
    let stored = std::fs::read_to_string(path.join("sweep.csv")).expect("rows");
    for (streamed, line) in csv.lines().zip(stored.lines()) {
        let mut cells: Vec<&str> = line.split(',').collect();
        cells.truncate(cells.len() - 4);
        cells.remove(3);
        assert_eq!(streamed, cells.join(","));
    }
    assert_eq!([csv.lines().count(), stored.lines().count()], [1 + 24 * 448; 2]);
}

#[test]
fn slow_the_means_of_the_per_run_output_match_the_sweep_rows() {
    let folder = TempDir::new().expect("a folder");
    let (path, at) = place(&folder, "out");
    done(&format!("sweep hello -n 1,2,4 --reps 30 -o {at} --no-progress --per-run jsonl"));
    let mut sums = std::collections::BTreeMap::new();
    for line in std::fs::read_to_string(path.join("runs.jsonl")).expect("runs").lines() {
        let run: serde_json::Value = serde_json::from_str(line).expect("an object");
        assert_eq!(run["ending"], "completed");
        let key = format!("{} {}", run["architecture"].as_str().expect("text"), run["agents"]);
        let sum = sums.entry(key).or_insert((0.0, 0_u64));
        assert_eq!(run["replication"], sum.1);
        *sum = (sum.0 + run["makespan_s"].as_f64().expect("a number"), sum.1 + 1);
    }
    let mut rows = csv::Reader::from_path(path.join("sweep.csv")).expect("rows");
    let head = rows.headers().expect("a head").clone();
    let place = |name: &str| head.iter().position(|other| other == name).expect("a column");
    for row in rows.records().map(|row| row.expect("a row")) {
        let (sum, n) = sums[&format!("{} {}", &row[place("architecture")], &row[place("agents")])];
        let mean: f64 = row[place("makespan_s.mean")].parse().expect("a number");
        assert!(n == 30 && (sum / 30.0 - mean).abs() < 1e-9 * mean);
    }
    // Our own reader of Parquet files, which knows nothing of how this one was written.
    let fit = done(&format!(
        "fit {at}/sweep.parquet --x agents --y makespan_s.mean --by architecture --format json --resamples 0"
    ));
    assert!(fit.contains("preassigned"), "{fit}");
}

#[test]
#[ignore = "needs BROOKS_PYTHON"]
fn pandas_polars_and_duckdb_open_sweep_results() {
    let python =
        std::env::var_os("BROOKS_PYTHON").expect("BROOKS_PYTHON names a Python with pandas, Polars and DuckDB");
    let folder = TempDir::new().expect("a folder");
    let (_, at) = place(&folder, "out");
    done(&format!("sweep hello --reps 30 -o {at} --no-progress --per-run"));
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/open_results.py");
    let output = Command::new(python).arg(script).arg(&at).output().expect("Python runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    assert_eq!(String::from_utf8_lossy(&output.stdout).trim(), "24 rows, 720 runs");
}

#[test]
fn sampled_designs_cover_axis_ranges_evenly() {
    let folder = TempDir::new().expect("a folder");
    let line = format!("sweep {} --reps 3 --format csv --no-progress", scenario(&folder, "[0, 0.3]"));
    for design in ["lhs:40", "sobol:64"] {
        let csv = done(&format!("{line} --design {design}"));
        let mut rows = csv::Reader::from_reader(csv.as_bytes());
        let head = rows.headers().expect("a head").clone();
        let place = |name: &str| head.iter().position(|other| other == name).expect("a column");
        let rows: Vec<csv::StringRecord> = rows.records().map(|row| row.expect("a row")).collect();
        assert_eq!(rows.len().to_string(), design.split(':').nth(1).expect("a number"));
        let rates: Vec<f64> =
            rows.iter().map(|row| row[place("team.profile.error_rate")].parse().expect("a rate")).collect();
        assert!(rates.iter().all(|rate| (0.0..=0.3).contains(rate)));
        let mean = rates.iter().sum::<f64>() / rates.len() as f64;
        assert!((mean - 0.15).abs() < 0.01, "{design}: {mean}");
        for agents in 1..=8 {
            let with = rows.iter().filter(|row| row[place("agents")] == agents.to_string()).count();
            assert_eq!(with, rows.len() / 8, "{design}: {agents} agents");
        }
    }
    fails("sweep hello --design sobol:0", 2, "expected grid, lhs:K or sobol:K");
}

#[test]
fn job_scripts_run_the_sweep_in_shards() {
    let words = ["slurm", "k8s", "hq", "parallel", "github-matrix"];
    let expected = ["--array=1-12", "completions: 12", "--array 1-12", "seq 12", "matrix.shard"];
    for (engine, expected) in words.iter().zip(expected) {
        let script = done(&format!("sweep hello --reps 7 --job-script {engine} --shards 12 -o out/here --threads 3"));
        assert!(script.contains(expected), "{engine}\n{script}");
        assert!(script.contains("brooks sweep hello --reps 7 --shard "), "{engine}\n{script}");
        assert!(
            script.contains("--output out/here --resume") && script.contains("brooks merge out/here"),
            "{engine}\n{script}"
        );
        assert!(!script.contains("--job-script") && !script.contains("--threads 3"), "{engine}\n{script}");
    }
}

#[test]
fn sweep_attributes_retry_waiting_time_to_conflicts() {
    let sweep = "sweep docs/how-to/examples/translate.yaml -a self_claim -n 1,8,24 -r 20";
    let line = format!("{sweep} --axis team.profile.conflict_probability=0,0.2 --format json");
    let document = crate::support::binary::brooks(&line).run().json();

    let main_cause = |curve: usize| &document["summary"]["fixed"]["laws"][curve]["sizes"][2]["causes"][0]["cause"];
    // A schedule without overheads reaches the law, so the division of tasks is not the main cause either.
    assert!(main_cause(0).is_string() && main_cause(0) != "conflicts" && main_cause(0) != "whole_tasks", "{document}");
    assert_eq!(main_cause(1), "conflicts");
}

#[test]
fn axis_over_an_architecture_parameter_applies_to_the_architecture_given_by_flag() {
    let sweep = ["sweep", "hello", "-n", "4", "-r", "2", "--format", "csv", "-a", "{self_claim: {claims: at_commit}}"];
    let rows = crate::support::binary::brooks(
        &[&sweep[..], &["--axis", "architecture.self_claim.pick=first,random"]].concat()[..],
    );
    let rows = rows.run().done();
    let column = rows.split(',').position(|name| name == "makespan_s.mean").unwrap();
    let time = |row: usize| rows.lines().nth(row).unwrap().split(',').nth(column).unwrap().parse::<f64>().unwrap();
    assert!(time(2) < 0.7 * time(1), "random picks lose fewer claims: {rows}");
}

#[test]
fn table_of_runs_has_empty_cells_for_a_metric_that_a_stored_point_lacks() {
    let file = brooks::ScenarioFile::open("hello", &brooks::no_files()).unwrap().with_axis("agents", "2").unwrap();
    let mut sweep = brooks::Sweep::new(&file, 1).run(&|_| ()).unwrap();
    sweep.rows[0].metrics.pop();
    let runs = [brooks::simulate(&file.scenario().unwrap(), 0)];

    let columns = brooks::internal::report::sweeps::rows::run_series(&sweep, &[(&sweep.rows[0], &runs)]);
    let is_empty = |name: &str| {
        let column = columns.iter().find(|column| column.name == name).expect("a column");
        matches!(&column.values, brooks::internal::report::sweeps::rows::Values::Real(cells) if cells[0].is_none())
    };
    assert!(is_empty(brooks::internal::record::METRICS.last().unwrap().name));
    assert!(!is_empty("makespan_s"));
}
