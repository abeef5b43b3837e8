//! Compatibility with released versions, checked against the fixtures that `tests/releases/record.py` recorded.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};

/// The folders of the releases, and their model versions.
const RELEASES: [(&str, u32); 16] = [
    ("0.1.0-first", 1),
    ("0.1.0", 2),
    ("0.2.0", 3),
    ("0.3.0", 4),
    ("0.4.0", 5),
    ("0.5.0", 6),
    ("0.6.0", 7),
    ("0.7.0", 8),
    ("0.8.0", 9),
    ("0.9.0", 10),
    ("0.10.0", 11),
    ("0.11.0", 12),
    ("0.12.0", 13),
    ("0.13.0", 14),
    ("0.14.0", 15),
    ("0.15.0", 16),
];

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap().map(Result::unwrap) {
        if entry.path().is_dir() {
            copy(&entry.path(), &to.join(entry.file_name()));
        } else {
            fs::copy(entry.path(), to.join(entry.file_name())).unwrap();
        }
    }
}

fn fixtures(release: &str) -> TempDir {
    let folder = TempDir::new().unwrap();
    copy(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/releases").join(release), folder.path());
    folder
}

#[test]
#[ignore = "left to CI: an older release"]
fn slow_a_baseline_from_model_version_15_passes_on_unchanged_inputs() {
    let folder = fixtures("0.14.0");
    let names = "baselines streams applications tables workflows logs teams paper learned coding priced handwritten \
                 profiles requests mappings curves settled timed workers growing jobs programs batches recorded";

    for name in names.split(' ') {
        let check = brooks(&format!("check --baselines {name}")).within(&folder).run().done();
        assert!(!check.contains("its defaults differ") && !check.contains("not compared"), "{name}: {check}");
    }
}

#[test]
fn recordings_and_their_profile_pass_their_baselines_from_model_version_15() {
    let folder = fixtures("0.14.0");

    for name in ["recorded", "recorded-refusals", "profile"] {
        let check = brooks(&format!("check recorded/{name}.json --format json")).within(&folder).run().json();
        assert_eq!(check["verdict"], "pass", "{name}");
    }
}

#[test]
#[ignore = "left to CI: a large sample"]
fn slow_a_baseline_from_model_version_15_keeps_its_advised_team_of_over_64() {
    let folder = fixtures("0.14.0");

    let check = brooks("check batches/wide.json --format json").within(&folder).run().json();

    let points = check["points"].as_array().unwrap();
    assert!(points.iter().any(|point| point["agents"].as_u64() > Some(64)), "{points:?}");
    assert!(points.iter().all(|point| point["verdict"] == "identical"), "{points:?}");
}

#[test]
fn folders_that_stopped_early_in_model_version_15_keep_their_runs() {
    let folder = fixtures("0.14.0");

    for (name, code, count) in [("stopping-sweep", 0, 2), ("stopping-interrupted", 3, 50)] {
        let report = brooks(&format!("report {name} --format json")).within(&folder).run().exits(code);
        let report: Value = serde_json::from_str(&report.stdout).unwrap();
        assert_eq!(report["points"], count, "{name}");
        assert_eq!(report["runs"], 20 * count, "{name}");
    }
}

#[test]
#[ignore = "left to CI: an older release"]
fn slow_a_baseline_from_model_version_14_passes_on_unchanged_inputs() {
    let folder = fixtures("0.13.0");
    let names = "baselines streams applications tables workflows logs teams paper learned coding priced handwritten \
                 profiles requests mappings curves settled timed workers growing jobs programs batches";

    for name in names.split(' ') {
        let check = brooks(&format!("check --baselines {name}")).within(&folder).run().done();
        assert!(!check.contains("its defaults differ") && !check.contains("not compared"), "{name}: {check}");
    }
}

#[test]
#[ignore = "left to CI: a large sample"]
fn slow_jobs_are_identical_to_their_baselines_from_model_version_14() {
    let folder = fixtures("0.13.0");

    for name in ["jobs/written", "jobs/sizeless", "jobs/uses-rates", "batches/refused", "batches/large"] {
        let check = brooks(&format!("check {name}.json --format json")).within(&folder).run().json();
        let points = check["points"].as_array().unwrap();
        assert_eq!(check["verdict"], "pass", "{name}");
        assert!(!points.is_empty(), "{name}");
        assert!(points.iter().all(|point| point["verdict"] == "identical"), "{name}: {points:?}");
    }
}

#[test]
fn folders_of_a_large_job_from_model_version_14_keep_all_their_runs() {
    let folder = fixtures("0.13.0");

    for (name, code, count) in [("large-sweep", 0, 2), ("large-interrupted", 3, 50)] {
        let report = brooks(&format!("report {name} --format json")).within(&folder).run().exits(code);
        let report: Value = serde_json::from_str(&report.stdout).unwrap();
        assert_eq!(report["points"], count, "{name}");
        assert_eq!(report["runs"], 100 * count, "{name}");
    }
}

#[test]
#[ignore = "left to CI: an older release"]
fn slow_a_baseline_from_model_version_13_passes_on_unchanged_inputs() {
    let folder = fixtures("0.12.0");
    let names = "baselines streams applications tables workflows logs teams paper learned coding priced handwritten \
                 profiles requests mappings curves settled timed workers growing jobs programs";

    for name in names.split(' ') {
        let check = brooks(&format!("check --baselines {name}")).within(&folder).run().done();
        assert!(!check.contains("its defaults differ") && !check.contains("not compared"), "{name}: {check}");
    }
}

#[test]
fn jobs_and_logs_are_identical_to_their_baselines_from_model_version_13() {
    let folder = fixtures("0.12.0");
    let baselines = [
        ("jobs/written", 5),
        ("jobs/sizeless", 1),
        ("jobs/long-prompt", 4),
        ("jobs/uses-native", 3),
        ("workers/refused", 3),
        ("workers/workers", 11),
        ("programs/sequence", 2),
        ("programs/conflicts", 10),
        ("programs/native", 8),
    ];

    for (name, count) in baselines {
        let check = brooks(&format!("check {name}.json --format json")).within(&folder).run().json();
        let points = check["points"].as_array().unwrap();
        assert_eq!(check["verdict"], "pass", "{name}");
        assert_eq!(points.len(), count, "{name}");
        assert!(points.iter().all(|point| point["verdict"] == "identical"), "{name}: {points:?}");
    }
}

#[test]
fn only_a_baseline_with_a_long_prompt_is_told_about_its_former_price() {
    let folder = fixtures("0.12.0");
    for (name, has_note) in [("long-prompt", true), ("written", false)] {
        let check = brooks(&format!("check jobs/{name}.json")).within(&folder).run().exits(0);
        assert_eq!((check.stdout + &check.stderr).contains("higher tier"), has_note, "{name}");
    }
}

#[test]
fn sweeps_of_flags_from_model_version_13_keep_their_rows_and_their_advice() {
    let folder = fixtures("0.12.0");

    for (name, advice) in [("flags-sweep", "Use 8 agents: 3m 00s"), ("rate-limit-sweep", "Use 16 agents: 3m 40s")] {
        let stored = table(&folder.path().join(name).join("sweep.csv"));
        for line in [format!("report {name}"), format!("merge {name} -o {name}-merged")] {
            let screen = brooks(&line).within(&folder).run().done();
            assert!(screen.starts_with(advice), "{line}: {screen}");
        }
        assert!(!stored.is_empty(), "{name}");
        assert_eq!(stored, table(&folder.path().join(format!("{name}-merged/sweep.csv"))), "{name}");
    }
}

#[test]
#[ignore = "left to CI: an older release"]
fn slow_a_baseline_from_model_version_12_passes_on_unchanged_inputs() {
    let folder = fixtures("0.11.0");
    let names = "baselines streams applications tables workflows logs teams paper learned coding priced handwritten \
                 profiles requests mappings curves settled timed workers growing";

    for name in names.split(' ') {
        let check = brooks(&format!("check --baselines {name}")).within(&folder).run().done();
        assert!(!check.contains("its defaults differ") && !check.contains("not compared"), "{name}: {check}");
    }
}

#[test]
fn sweeps_of_a_pool_and_a_growing_job_from_model_version_12_keep_their_rows() {
    let folder = fixtures("0.11.0");

    for name in ["workers-sweep", "growing-sweep", "growing-adaptive"] {
        let stored = table(&folder.path().join(name).join("sweep.csv"));
        brooks(&format!("merge {name} -o {name}-merged")).within(&folder).run().done();
        let merged = table(&folder.path().join(format!("{name}-merged/sweep.csv")));
        assert!(!stored.is_empty(), "{name}");
        assert_eq!(stored, merged, "{name}");
    }
}

#[test]
#[ignore = "left to CI: an older release"]
fn slow_a_baseline_from_model_version_11_passes_on_unchanged_inputs() {
    let folder = fixtures("0.10.0");
    let names = "baselines streams applications tables workflows logs teams paper learned coding priced handwritten \
                 profiles requests mappings curves settled";

    for name in names.split(' ') {
        let check = brooks(&format!("check --baselines {name}")).within(&folder).run().done();
        assert!(!check.contains("its defaults differ") && !check.contains("not compared"), "{name}: {check}");
    }
}

#[test]
fn sweeps_from_model_version_11_keep_their_sizes_advice_and_causes() {
    let folder = fixtures("0.10.0");

    for name in ["flags", "profile", "resolved"] {
        let stored = table(&folder.path().join(format!("{name}-sweep/sweep.csv")));
        brooks(&format!("merge {name}-sweep -o {name}-merged")).within(&folder).run().done();
        let merged = table(&folder.path().join(format!("{name}-merged/sweep.csv")));
        assert!(!stored.is_empty(), "{name}");
        assert_eq!(stored, merged, "{name}");

        let report = brooks(&format!("report {name}-sweep --format json")).within(&folder).run();
        assert!(!report.stderr.contains("left out"), "{name}: {}", report.stderr);
        assert!(report.json()["answer"]["advised"][0]["agents"].is_u64(), "{name}");
    }
}

#[test]
#[ignore = "left to CI: an older release"]
fn slow_a_baseline_from_model_version_10_passes_on_unchanged_inputs() {
    let folder = fixtures("0.9.0");
    let names = "baselines streams applications tables workflows logs teams paper learned coding priced handwritten \
                 profiles requests mappings curves";

    for name in names.split(' ') {
        let check = brooks(&format!("check --baselines {name}")).within(&folder).run().done();
        assert!(!check.contains("its defaults differ") && !check.contains("not compared"), "{name}: {check}");
    }
}

#[test]
fn only_a_baseline_before_model_version_10_lacks_the_fingerprint_of_its_mapping() {
    for (release, lacks_it) in [("0.8.0", true), ("0.9.0", false)] {
        let folder = fixtures(release);
        let check = brooks("check --baselines mappings").within(&folder).run().done();
        assert_eq!(check.contains("has no fingerprint"), lacks_it, "{release}: {check}");
    }
}

#[test]
fn a_pool_from_model_version_10_keeps_its_advice_and_its_overload() {
    let folder = fixtures("0.9.0");

    for line in ["report pool-sweep", "merge pool-sweep -o merged", "report merged"] {
        let Ran { stdout, stderr, .. } = brooks(line).within(&folder).run().exits(0);

        assert!(stdout.starts_with("Use 12 workers"), "{line}: {stdout}");
        assert!(stdout.contains("3 workers can serve at most 45 requests a minute"), "{line}: {stdout}");
        assert!(stderr.contains("the tier of their whole prompt") && !stderr.contains("left out"), "{line}: {stderr}");
    }
}

#[test]
fn the_summary_keeps_its_line_on_tokens_if_the_scenario_states_none() {
    for (agents, position) in [("4", 0), ("1,4", 1)] {
        let line = format!("sweep --tasks 8 --latency 30s -n {agents} -r 3 --set diagnosis.runs=0 --format json");
        let headline = &brooks(&line).run().json()["summary"]["headline"];

        assert!(headline[position].as_str().is_some_and(|text| text.contains("tokens per run")), "{headline}");
    }
}

#[test]
fn merge_preserves_the_tables_of_sweeps_from_model_version_10() {
    // These columns come from the verdict on a curve, which is judged again.
    const JUDGED: [&str; 2] = ["gunther_predicted", "gunther_fitted"];
    let folder = fixtures("0.9.0");

    for name in ["led", "asserted", "stream", "loaded", "uncounted", "cached"] {
        brooks(&format!("merge {name}-sweep -o {name}-merged")).within(&folder).run().done();

        let before = table(&folder.path().join(format!("{name}-sweep/sweep.csv")));
        let after = table(&folder.path().join(format!("{name}-merged/sweep.csv")));
        assert!(!before.is_empty(), "{name}");
        assert_eq!(before.len(), after.len(), "{name}");
        for (before, after) in before.iter().zip(&after) {
            assert!(before.keys().eq(after.keys()), "{name}");
            for (column, cell) in before.iter().filter(|(column, _)| !JUDGED.contains(&column.as_str())) {
                assert_eq!(&after[column], cell, "{name}: {column}");
            }
        }
    }
}

#[test]
#[ignore = "left to CI: an older release"]
fn slow_a_baseline_from_model_version_9_passes_on_unchanged_inputs() {
    let folder = fixtures("0.8.0");
    let names = "baselines streams applications tables workflows logs teams paper learned coding priced handwritten \
                 profiles requests mappings";

    for name in names.split(' ') {
        let check = brooks(&format!("check --baselines {name}")).within(&folder).run().done();
        assert!(!check.contains("its defaults differ") && !check.contains("not compared"), "{name}: {check}");
    }
}

#[test]
fn unedited_workflows_are_identical_to_their_baselines_from_model_version_9() {
    let folder = fixtures("0.8.0");

    for name in ["router", "loop", "loaded"] {
        let check = brooks(&format!("check requests/{name}.json")).within(&folder).run().done();
        assert!(check.contains("identical"), "{name}: {check}");
    }
}

#[test]
fn the_check_of_an_edited_workflow_keeps_the_released_figures() {
    let folder = TempDir::new().unwrap();
    let write = |input: u32| {
        let step = format!("{{ role: answer, time: 4s, input: {input}, output: 100 }}");
        fs::write(folder.path().join("app.yaml"), format!("workload: {{ workflow: [{step}] }}")).unwrap();
    };
    write(1000);
    brooks("baseline record app.yaml -r 20 -o app.json").within(&folder).run().done();
    write(1001);

    let rows = brooks("check app.json --format csv").within(&folder).run().done();

    let figures: Vec<&str> = rows.lines().skip(1).filter_map(|row| row.split(',').nth(2)).collect();
    assert!(figures.starts_with(&["makespan_s", "quality", "completed", "input_tokens", "output_tokens"]), "{rows}");
}

#[test]
#[ignore = "left to CI: an older release"]
fn merge_preserves_the_tables_of_workflow_sweeps_from_model_version_9() {
    let folder = fixtures("0.8.0");

    for name in ["router", "loop", "loaded", "mapped"] {
        brooks(&format!("merge {name}-sweep -o {name}-merged")).within(&folder).run().done();

        let before = table(&folder.path().join(format!("{name}-sweep/sweep.csv")));
        let after = table(&folder.path().join(format!("{name}-merged/sweep.csv")));
        assert!(!before.is_empty(), "{name}");
        assert_eq!(before.len(), after.len(), "{name}");
        for (before, after) in before.iter().zip(&after) {
            assert!(before.iter().all(|(column, cell)| after.get(column) == Some(cell)), "{before:?}\n{after:?}");
        }
    }
}

#[test]
fn fit_keeps_the_pooled_keys_for_the_points_and_the_runs_of_a_sweep() {
    let folder = TempDir::new().unwrap();
    let scenario = "workload: { amdahl: { tasks: 12, parallel_fraction: 0.75 } }\n\
                    sweep: { agents: [1, 2, 3, 4], architecture: [self_claim, preassigned] }";
    fs::write(folder.path().join("job.yaml"), scenario).unwrap();
    brooks("sweep job.yaml -r 3 -o out --per-run csv").within(&folder).run().done();

    for (file, measurements) in [("points", 8), ("runs", 24)] {
        let output = brooks(&format!("fit out/{file}.csv --resamples 0 --format json")).within(&folder).run().done();
        let fit: Value = serde_json::from_str(&output).unwrap();

        assert_eq!(fit["curves"].as_array().unwrap().len(), 2, "{file}");
        assert_eq!(fit["measurements"], measurements, "{file}");
        for key in ["kind", "laws", "peak_agents", "limit", "karp_flatt", "verdict", "warnings", "points"] {
            assert!(fit.get(key).is_some(), "{file}: {key}");
        }
    }
}

#[test]
#[ignore = "left to CI: an older release"]
fn slow_a_baseline_from_model_version_8_passes_on_unchanged_inputs() {
    let folder = fixtures("0.7.0");
    let names =
        "baselines streams applications tables workflows logs teams paper learned coding priced handwritten profiles";

    for name in names.split(' ') {
        let check = brooks(&format!("check --baselines {name}")).within(&folder).run().done();
        assert!(!check.contains("its defaults differ") && !check.contains("not compared"), "{name}: {check}");
    }
}

#[test]
fn merge_and_report_preserve_the_tables_of_a_sweep_from_model_version_8() {
    let folder = fixtures("0.7.0");
    fs::remove_file(folder.path().join("measured.csv")).unwrap();

    brooks("merge stacked -o merged").within(&folder).run().done();

    for file in ["sweep.csv", "stacks.csv"] {
        let before = table(&folder.path().join("stacked").join(file));
        let after = table(&folder.path().join("merged").join(file));
        assert!(!before.is_empty(), "{file}");
        assert_eq!(before.len(), after.len(), "{file}");
        for (before, after) in before.iter().zip(&after) {
            assert!(before.iter().all(|(column, cell)| after.get(column) == Some(cell)), "{before:?}\n{after:?}");
        }
    }
    let report = brooks("report stacked").within(&folder).run().done();
    assert!(report.contains("measured.csv") && report.contains("10 %"), "{report}");
}

#[test]
#[ignore = "left to CI: an older release"]
fn slow_a_baseline_from_model_version_7_passes_on_unchanged_inputs() {
    let folder = fixtures("0.6.0");
    for name in ["baselines", "streams", "applications", "tables", "workflows", "logs", "teams", "paper", "learned"] {
        let check = brooks(&format!("check --baselines {name}")).within(&folder).run().done();
        assert!(!check.contains("its defaults differ") && !check.contains("not compared"), "{name}: {check}");
    }
}

fn table(path: &Path) -> Vec<BTreeMap<String, String>> {
    csv::Reader::from_path(path).unwrap().deserialize().map(Result::unwrap).collect()
}

#[test]
#[ignore = "left to CI: an older release"]
fn merging_old_shards_reproduces_every_cell() {
    for (release, model) in RELEASES {
        let folder = fixtures(release);
        let merged = brooks("merge shards -o merged --format json").within(&folder).run().json();
        assert_eq!(merged["model_version"], model);
        for file in ["sweep.csv", "runs.csv"] {
            let [before, after] = ["finished", "merged"].map(|name| table(&folder.path().join(name).join(file)));
            assert_eq!(before.len(), after.len());
            for (mut before, mut after) in before.into_iter().zip(after) {
                assert_eq!(after["model_version"], model.to_string());
                // A merge judges the curves again, and model 11 has corrected Gunther's fits.
                if model == 10 {
                    for column in ["gunther_fitted", "gunther_predicted"] {
                        let [old, new] = [&mut before, &mut after].map(|row| row.remove(column));
                        assert_eq!(old.map(|cell| cell.is_empty()), new.map(|cell| cell.is_empty()), "{column}");
                    }
                }
                if model < 3 {
                    after.remove("model_version");
                }
                if model == 2 {
                    assert_eq!(after.remove("share.at_barrier").as_ref(), before.get("share.waiting_barrier"));
                    assert_eq!(after.remove("share.in_queue").as_ref(), before.get("share.waiting_queue"));
                }
                assert_eq!(before, after, "{release} {file}");
            }
        }
        for name in ["finished", "shards", "merged"] {
            let report = brooks(&format!("report {name} --format json")).within(&folder).run();
            assert!(report.stderr.contains(&format!("from model {model}")), "{}", report.stderr);
            assert!(report.stdout.contains("Means of 5 runs, within "), "{}", report.stdout);

            let report = report.json();
            let time = &report["answer"]["advised"][0]["time_s"];
            let [low, mean, high] = ["p10", "mean", "p90"].map(|figure| time[figure].as_f64().expect(figure));
            assert!(0.0 < low && low < mean && mean < high, "{release} {name}: {time}");
            assert_eq!(report["model_version"], model);
        }
    }
}

#[test]
#[ignore = "left to CI: an older release"]
fn report_omits_explanations_for_an_old_sweep_that_a_simulator_correction_affects() {
    let folder = fixtures("0.6.0");
    let plan = folder.path().join("finished/plan.json");
    let text = fs::read_to_string(&plan).unwrap();
    let notes = |text: &str| {
        fs::write(&plan, text).unwrap();
        brooks("report finished").within(&folder).run().exits(0).stderr
    };
    assert!(!notes(&text).contains("are left out"));

    let refitted = notes(&text.replace("{ base: plain, error_rate: 0.1 }", "gpt-5.2"));
    assert!(refitted.contains("the former profile gpt-5.2") && !refitted.contains("are left out"), "{refitted}");

    let older = text.replace("\"model_version\": 7", "\"model_version\": 6");
    assert!(!notes(&older).contains("are left out"));
    let with_person = older.replace("\\nteam:", "\\nescalation: { person: { time: 1m } }\\nteam:");
    assert!(notes(&with_person).contains("are left out"));
}

#[test]
#[ignore = "left to CI: an older release"]
fn report_and_merge_never_suggest_resuming_old_sweep() {
    for (release, model) in RELEASES {
        let folder = fixtures(release);
        fs::remove_dir_all(folder.path().join("shards/shard-0002-of-0002")).unwrap();
        let plan = folder.path().join("shards/shard-0001-of-0002/plan.json");
        fs::write(&plan, fs::read_to_string(&plan).unwrap().replace("\"complete\": true", "\"complete\": false"))
            .unwrap();
        for resume in ["", "--resume"] {
            let line = format!("sweep mine.yaml -o shards --per-run csv --shard 1/2 {resume}");
            brooks(&line).within(&folder).run().fails(2, &format!("from model {model}"));
        }
        brooks("report shards").within(&folder).run().fails(3, "of 4 points are missing");
        for line in ["report shards", "merge shards -o merged"] {
            let ran = brooks(line).within(&folder).run().exits(3);
            assert!(
                !ran.stdout.contains("--resume") && !ran.stderr.contains("--resume"),
                "{}{}",
                ran.stdout,
                ran.stderr
            );
        }
        assert!(!fs::read_to_string(folder.path().join("shards/report.html")).unwrap().contains("--resume"));
    }
}

#[test]
fn merge_rejects_shards_from_different_model_versions() {
    let second = "shards/shard-0002-of-0002";
    let [old, new, ..] = RELEASES.map(|(release, _)| fixtures(release));
    copy(&new.path().join(second).join("parts"), &old.path().join(second).join("parts"));
    brooks("merge shards -o merged").within(&old).run().fails(2, "results of model 2 in a sweep of model 1");
    copy(&new.path().join(second), &old.path().join(second));
    brooks("merge shards -o merged").within(&old).run().fails(2, "model 2 there, 1 here");
    fs::remove_dir_all(new.path().join(second)).unwrap();
    brooks("sweep mine.yaml -o shards --per-run csv --shard 2/2").within(&new).run().done();
    brooks("merge shards -o merged").within(&new).run().fails(2, "there, 2 here");
}

#[test]
#[ignore = "left to CI: an older release"]
fn check_of_old_baseline_suggests_working_rerecord_command() {
    for (release, model) in RELEASES {
        let folder = fixtures(release);
        let ran = brooks("check").within(&folder).run();
        assert!([0, 1, 4].contains(&ran.code), "{}", ran.stderr);
        assert!(ran.stdout.contains(&format!("the model changed from version {model}")), "{}", ran.stdout);
        let repair = ran.stdout.split("To record it again: brooks ").nth(1).unwrap().lines().next().unwrap();
        brooks(repair).within(&folder).run().done();
        assert!(!brooks("check").within(&folder).run().done().contains("the model changed"));
    }
}

#[test]
#[ignore = "left to CI: an older release"]
fn traces_and_profiles_of_old_releases_still_load() {
    for (release, _) in RELEASES {
        let folder = fixtures(release);
        let replay = brooks("replay run.steps.jsonl --format json").within(&folder).run().json();
        assert_eq!(replay["runs"][0]["ape_percent"].as_f64(), Some(0.0));
        let line =
            "run mine.yaml --set team.profile=profile.yaml --set diagnosis.runs=0 --set replications=2 --format json";
        let run = brooks(line).within(&folder).run().json();
        assert!(run["metrics"]["llm_calls"].as_f64().unwrap() > 0.0);
    }
}

#[test]
fn check_detects_scenario_changes_against_old_coding_baselines() {
    const CHANGED: &str = "the scenario or its defaults differ";
    let folder = fixtures("0.2.0");
    let check = |name: &str| {
        let ran = brooks(&format!("check coding/{name}.json")).within(&folder).run();
        assert!([0, 1, 4].contains(&ran.code), "{name}: {}{}", ran.stdout, ran.stderr);
        assert!(ran.stdout.contains("the model changed from version 3"), "{}", ran.stdout);
        ran.stdout
    };
    // A plan takes its default sizes from the model, so only its points must remain.
    assert!(!check("plan").contains("not compared"));
    assert!(!check("saved").contains(CHANGED));
    assert!(!check("settings").contains(CHANGED));
    let settings = folder.path().join("settings.yaml");
    fs::write(&settings, fs::read_to_string(&settings).unwrap().replace("dispatch: 30s", "dispatch: 31s")).unwrap();
    assert!(check("settings").contains(CHANGED));
}

#[test]
fn old_saved_forecast_and_tool_loop_profile_still_load() {
    let folder = fixtures("0.2.0");
    let forecast = brooks("forecast saved.yaml --format json").within(&folder).run().json();
    // One agent does the 36 minutes that the plan states.
    let alone = forecast["teams"][0]["time_s"]["mean"].as_f64().unwrap();
    assert!((alone / 2160.0 - 1.0).abs() < 0.15, "{alone}");
    let line = "run saved.yaml -n 1 -a worktrees --set team.profile=tool-loop.yaml --format json";
    assert!(brooks(line).within(&folder).run().json()["metrics"]["llm_calls"].as_f64().unwrap() > 4.0);
}

#[test]
fn old_files_with_quotas_and_escalation_still_load() {
    let folder = fixtures("0.3.0");
    let run = brooks("run limited.yaml").within(&folder).run().done();
    assert!(run.contains("2 tasks escalated, 2 done by a person and 1h 27m without quota"), "{run}");
    let replay = brooks("replay limited.steps.jsonl").within(&folder).run().done();
    assert!(replay.contains("1h 50m") && replay.contains("136 k tokens in and 2.1 k out"), "{replay}");
    let check = brooks("check coding/limited.json").within(&folder).run();
    assert_eq!(check.code, 0, "{}{}", check.stdout, check.stderr);
    assert!(!check.stdout.contains("the scenario or its defaults differ"), "{}", check.stdout);
}

#[test]
fn merge_leaves_results_of_old_adaptive_sweep_unchanged() {
    let folder = fixtures("0.4.0");
    let merged = brooks("merge adaptive -o merged --format json").within(&folder).run().json();
    assert_eq!(merged["model_version"], 5);
    let [before, after] = ["adaptive", "merged"].map(|name| table(&folder.path().join(name).join("sweep.csv")));
    assert_eq!(before, after);
    assert!(before.iter().any(|row| row["runs"] != before[0]["runs"]), "the points have equal runs");
    let report = brooks("report adaptive --format json").within(&folder).run().json();
    assert_eq!(report["answer"]["advised"][0]["settled"], true);
}

#[test]
fn old_imported_workflow_and_its_baseline_still_load() {
    let folder = fixtures("0.4.0");
    let recorded = table(&folder.path().join("workflow-sweep/sweep.csv"));
    let swept = brooks("sweep workflow.steps.jsonl -n 1,2,4 --format json").within(&folder).run().json();
    for (index, before) in recorded.iter().enumerate() {
        for figure in ["makespan_s.mean", "llm_calls.mean", "input_tokens.mean"] {
            let ratio = swept["rows"][index][figure].as_f64().unwrap() / before[figure].parse::<f64>().unwrap();
            assert!((ratio - 1.0).abs() < 0.02, "{figure} of row {index}: {ratio}");
        }
    }
    brooks("check workflows/imported.json").within(&folder).run().done();
}

#[test]
fn an_old_baseline_of_a_handwritten_workflow_still_gives_identical_results() {
    let folder = fixtures("0.4.0");
    let check = brooks("check workflows/pipeline.json").within(&folder).run().done();
    assert!(check.contains("identical") && !check.contains("its defaults differ"), "{check}");
}

#[test]
fn a_baseline_from_model_version_6_passes_on_unchanged_inputs() {
    let folder = fixtures("0.5.0");
    for name in ["baselines", "streams", "applications", "tables", "workflows"] {
        let check = brooks(&format!("check --baselines {name}")).within(&folder).run().done();
        assert!(!check.contains("its defaults differ"), "{name}: {check}");
    }
}

#[test]
#[ignore = "left to CI: an older release"]
fn check_attributes_improvement_over_old_baseline_to_model_correction() {
    let folder = fixtures("0.5.0");
    let check = brooks("check --baselines teams").within(&folder).run();
    let headline = check.stdout.lines().next().unwrap();
    assert_eq!(check.code, 1, "{}", check.stderr);
    assert!(headline.contains("of 144 points better") && !headline.contains("worse"), "{headline}");
    assert!(check.stdout.contains("corrected in model 7: a person does not conflict"), "{}", check.stdout);
    assert!(check.stdout.contains("the model changed from version 6") && !check.stdout.contains("its defaults differ"));
}

#[test]
fn merge_keeps_the_results_of_a_sweep_that_an_old_release_stored() {
    let folder = fixtures("0.5.0");
    brooks("merge table-sweep -o merged").within(&folder).run().done();
    let [before, after] = ["table-sweep", "merged"].map(|name| table(&folder.path().join(name).join("sweep.csv")));
    assert_eq!(before, after);
}

#[test]
fn run_omits_the_mean_speedup_if_the_single_agent_baseline_does_not_finish() {
    // With this learned profile, one agent forgets a claim and then only looks at the board.
    let folder = fixtures("0.7.0");
    let line = "run mine.yaml -a preassigned --set team.profile=profile.yaml --set replications=100 --set diagnosis.runs=0 --format json";

    let run = brooks(line).within(&folder).run().json();

    assert!(run["metrics"]["makespan_s"].as_f64().unwrap() > 0.0);
    assert!(run["speedup"].is_null() && run["mean_speedup_runs"].is_null(), "{run}");
}
