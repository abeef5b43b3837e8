//! Opens every stored file of every release. `tests/releases/record.py` recorded them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::sync::Arc;

use brooks::internal::engine::MODEL_VERSION;
use brooks::internal::replies::ReplyFile;
use brooks::{Files, ScenarioFile};
use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};
use crate::support::files::{names, root};

/// A folder of `tests/releases`, with its model version and its numbers of baselines and of finished sweeps.
type Release = (&'static str, u32, usize, usize);

const RELEASES: [Release; 17] = [
    ("0.1.0-first", 1, 1, 1),
    ("0.1.0", 2, 1, 1),
    ("0.2.0", 3, 4, 1),
    ("0.3.0", 4, 2, 1),
    ("0.4.0", 5, 4, 3),
    ("0.5.0", 6, 7, 3),
    ("0.6.0", 7, 12, 2),
    ("0.7.0", 8, 16, 3),
    ("0.8.0", 9, 18, 8),
    ("0.9.0", 10, 9, 10),
    ("0.10.0", 11, 9, 7),
    ("0.11.0", 12, 8, 5),
    ("0.12.0", 13, 11, 4),
    ("0.13.0", 14, 11, 5),
    ("0.14.0", 15, 11, 3),
    ("0.15.0", 16, 3, 2),
    ("0.16.0", 17, 3, 2),
];

/// Sweeps that are stored as shards, and the finished sweep that they must merge into.
const SHARDED: [(&str, &str); 2] = [("shards", "finished"), ("searched-shards", "searched")];

fn releases_of_older_models() -> impl Iterator<Item = Release> {
    RELEASES.into_iter().filter(|&(_, model, ..)| model < MODEL_VERSION)
}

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

/// Returns a copy of the files of a release.
pub(super) fn fixtures(release: &str) -> TempDir {
    let folder = TempDir::new().unwrap();
    copy(&root().join("tests/releases").join(release), folder.path());
    folder
}

fn table(path: &Path) -> Vec<BTreeMap<String, String>> {
    csv::Reader::from_path(path).unwrap().deserialize().map(Result::unwrap).collect()
}

/// Returns the paths of the baselines in the subfolders of `folder`.
fn baselines(folder: &Path) -> Vec<String> {
    let mut paths = Vec::new();
    for subfolder in names(folder).into_iter().filter(|name| folder.join(name).is_dir()) {
        for name in names(&folder.join(&subfolder)) {
            let path = format!("{subfolder}/{name}");
            if fs::read_to_string(folder.join(&path)).is_ok_and(|text| text.contains("\n\"checksum\": ")) {
                paths.push(path);
            }
        }
    }
    paths
}

/// Returns the names of the finished sweeps in `folder`.
fn sweeps(folder: &Path) -> Vec<String> {
    names(folder).into_iter().filter(|name| folder.join(name).join("sweep.csv").is_file()).collect()
}

/// Returns the names of the files in `folder` that contain a text.
fn files_named(folder: &Path, part: &str) -> Vec<String> {
    names(folder).into_iter().filter(|name| name.contains(part)).collect()
}

#[test]
fn the_table_lists_every_release_with_its_baselines_and_sweeps() {
    let folder = root().join("tests/releases");
    let stored: BTreeSet<String> = names(&folder).into_iter().filter(|name| name.starts_with("0.")).collect();
    assert_eq!(stored, RELEASES.iter().map(|(release, ..)| (*release).to_owned()).collect());

    for (release, _, baseline_count, sweep_count) in RELEASES {
        assert_eq!(baselines(&folder.join(release)).len(), baseline_count, "{release}");
        assert_eq!(sweeps(&folder.join(release)).len(), sweep_count, "{release}");
    }
}

fn assert_baselines_pass(releases: &[Release]) {
    for &(release, model, ..) in releases {
        let folder = fixtures(release);
        for baseline in baselines(folder.path()) {
            let Ran { code, stdout, stderr, .. } = brooks(&format!("check {baseline}")).within(&folder).run();

            let context = format!("{release}/{baseline}: {stdout}{stderr}");
            // The first model had another default profile, and its baselines hold neither that nor their settings.
            let verdict = if model == 1 { (1, "fail: ") } else { (0, "pass: ") };
            assert_eq!((code, &stdout[..verdict.1.len()]), verdict, "{context}");
            // Timings are measured by another program, so no model has a part in them.
            let names_model = stdout.contains(&format!("the model changed from version {model} "));
            let is_outdated = model < MODEL_VERSION && !baseline.starts_with("timed/");
            assert_eq!(names_model && stdout.contains("record it again"), is_outdated, "{context}");
        }
    }
}

#[test]
fn baselines_of_the_latest_releases_pass_and_say_to_record_them_again() {
    assert_baselines_pass(&RELEASES[RELEASES.len() - 2..]);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_baselines_of_every_release_pass_and_say_to_record_them_again() {
    assert_baselines_pass(&RELEASES);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn the_advised_command_records_an_older_baseline_again() {
    for (release, ..) in releases_of_older_models() {
        let folder = fixtures(release);
        let check = brooks("check").within(&folder).run().stdout;
        let command = check.split("To record it again: brooks ").nth(1).unwrap().lines().next().unwrap();

        brooks(command).within(&folder).run().done();

        assert!(!brooks("check --strict").within(&folder).run().done().contains("the model changed"), "{release}");
    }
}

#[test]
#[ignore = "left to CI: a large sample"]
fn slow_older_baselines_keep_their_points_and_their_runs_where_no_result_was_corrected() {
    for (release, baseline, points) in [
        ("0.4.0", "workflows/pipeline", 2),
        ("0.8.0", "requests/router", 1),
        ("0.8.0", "requests/loop", 1),
        ("0.8.0", "requests/loaded", 1),
        ("0.12.0", "jobs/written", 5),
        ("0.12.0", "jobs/sizeless", 1),
        ("0.12.0", "jobs/uses-native", 3),
        ("0.12.0", "workers/refused", 3),
        ("0.12.0", "workers/workers", 11),
        ("0.12.0", "programs/conflicts", 10),
        ("0.12.0", "programs/native", 8),
        ("0.13.0", "jobs/uses-rates", 3),
        ("0.13.0", "batches/large", 2),
        ("0.14.0", "batches/wide", 8),
    ] {
        let line = format!("check {baseline}.json --strict --format json");
        let folder = fixtures(release);
        let check = brooks(&line).within(&folder).run().json();

        assert_eq!(check["points"].as_array().unwrap().len(), points, "{release}/{baseline}");
    }
}

#[test]
fn only_a_baseline_without_fingerprints_of_files_says_that_an_edit_may_go_unnoticed() {
    for (release, lacks_them) in [("0.8.0", true), ("0.9.0", false)] {
        let folder = fixtures(release);
        let check = brooks("check --baselines mappings").within(&folder).run().done();
        assert_eq!(check.contains("has no fingerprint"), lacks_them, "{release}: {check}");
    }
}

/// Asserts that a merge has kept every cell of the stored tables.
fn assert_same_tables(folder: &Path, [stored, merged]: [&str; 2], model: u32) {
    for file in ["sweep.csv", "runs.csv", "stacks.csv"] {
        let path = folder.join(stored).join(file);
        if !path.is_file() {
            continue;
        }

        let before = table(&path);
        let mut after = table(&folder.join(merged).join(file));
        // The teams that a stored search has added are ordinary rows since model 17.
        let searched = folder.join(stored).join("searched.csv");
        let lacks_searched = searched.is_file() && model < 17;
        if lacks_searched && file != "runs.csv" {
            let searched = table(&searched);
            after.retain(|row| searched.iter().all(|team| team.get("agents") != row.get("agents")));
        }
        assert!(!before.is_empty() && before.len() == after.len(), "model {model}, {stored}/{file}");
        for (before, after) in before.iter().zip(&after) {
            assert!(after.get("model_version").is_none_or(|version| *version == model.to_string()), "{stored}/{file}");
            for (column, cell) in before {
                // A merge judges the curves again, and later models have corrected Gunther's fits and this ceiling.
                // The fits also cover the searched teams.
                let is_judged_again = ((model == 10 || lacks_searched) && column.starts_with("gunther_"))
                    || (model == 14 && stored == "refused-sweep" && column == "ceiling");
                // These releases wrote 0 for a cost without prices, and for the figures of requests in a job without any.
                let may_be_unknown =
                    ["request_", "cost", "unfinished_cost"].iter().any(|start| column.starts_with(start));
                if may_be_unknown && cell == "0" && after.get(column).is_some_and(String::is_empty) {
                    continue;
                }
                // Workflows and pools have no agents, and their baselines are now named accordingly.
                let renamed = ["self: a concurrency of 1", "self: one worker"];
                if column == "baseline" && after.get(column).is_some_and(|name| renamed.contains(&name.as_str())) {
                    assert_eq!(cell, "self: one agent under the same architecture", "model {model}, {stored}/{file}");
                    continue;
                }
                let tolerance = match stored {
                    // The table has the percentiles of the answer, which allow for the number of recorded requests.
                    "mapped-sweep" if column.starts_with("request_p") => 0.02,
                    // The ceiling also covers the searched teams, which changes its rounding.
                    "rate-limit-sweep" if column == "ceiling" => 1e-12,
                    // A merge can change the last bit of a searched team's interval.
                    "searched" if column.contains(".ci95_") => 1e-12,
                    _ => 0.0,
                };
                if tolerance > 0.0 && after.get(column) != Some(cell) {
                    let [old, new] = [cell, &after[column]].map(|cell| cell.parse::<f64>().unwrap());
                    assert!((new / old - 1.0).abs() < tolerance, "model {model}, {column}: {old} became {new}");
                    continue;
                }
                assert!(is_judged_again || after.get(column) == Some(cell), "model {model}, {stored}/{file}: {column}");
            }
        }
    }
}

fn assert_sweeps_open(releases: &[Release]) {
    for &(release, model, ..) in releases {
        let folder = fixtures(release);
        let finished = sweeps(folder.path());
        let sharded = SHARDED.into_iter().filter(|(shards, _)| folder.path().join(shards).is_dir());

        for (name, stored) in finished.iter().map(|name| (name.as_str(), name.as_str())).chain(sharded) {
            let merged = format!("{name}-merged");
            for line in [format!("merge {name} -o {merged}"), format!("report {name}")] {
                let ran = brooks(&format!("{line} --format json")).within(&folder).run();
                let names_model = ran.stderr.contains(&format!("from model {model} "));
                assert_eq!(names_model, model < MODEL_VERSION, "{release}: {line}: {}", ran.stderr);
                assert_eq!(ran.json()["model_version"], model, "{release}: {line}");
            }
            assert_same_tables(folder.path(), [stored, &merged], model);
        }
    }
}

#[test]
fn sweeps_of_the_latest_releases_are_reported_and_merge_into_their_stored_tables() {
    assert_sweeps_open(&RELEASES[RELEASES.len() - 2..]);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_sweeps_of_every_release_are_reported_and_merge_into_their_stored_tables() {
    assert_sweeps_open(&RELEASES);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn reports_of_older_sweeps_keep_their_answers() {
    for (release, sweep, parts) in [
        ("0.7.0", "stacked", &["measured.csv", "10 %"][..]),
        ("0.9.0", "pool-sweep", &["Use 12 workers", "3 workers can serve at most 45 requests a minute"]),
        ("0.12.0", "flags-sweep", &["Use 8 agents: 3m 00s"]),
        ("0.12.0", "rate-limit-sweep", &["Use 8 agents: 5m 20s", "With 16 agents (3m 40s)"]),
        ("0.15.0", "searched", &["Use 14 agents: 4m 54s"]),
    ] {
        let folder = fixtures(release);
        // A folder needs no file beside it.
        let _ = fs::remove_file(folder.path().join("measured.csv"));

        for line in [format!("report {sweep}"), format!("merge {sweep} -o merged"), "report merged".to_owned()] {
            let Ran { stdout, stderr, .. } = brooks(&line).within(&folder).run().exits(0);
            assert!(parts.iter().all(|part| stdout.contains(part)), "{release}: {line}: {stdout}");
            assert!(stderr.contains("come from new runs") && !stderr.contains("left out"), "{line}: {stderr}");
        }
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn reports_of_older_sweeps_give_the_range_of_the_advised_time() {
    for (release, ..) in RELEASES {
        let folder = fixtures(release);
        let report = brooks("report finished --format json").within(&folder).run().json();

        let time = &report["answer"]["advised"][0]["time_s"];
        let [low, mean, high] = ["p10", "mean", "p90"].map(|figure| time[figure].as_f64().expect(figure));
        assert!(0.0 < low && low < mean && mean < high, "{release}: {time}");
    }
}

#[test]
fn sweeps_that_stopped_early_or_were_interrupted_keep_their_runs() {
    for (release, sweep, code, points, runs_per_point) in [
        ("0.13.0", "large-sweep", 0, 2, 100),
        ("0.13.0", "large-interrupted", 3, 50, 100),
        ("0.14.0", "stopping-sweep", 0, 2, 20),
        ("0.14.0", "stopping-interrupted", 3, 50, 20),
    ] {
        let folder = fixtures(release);
        let report = brooks(&format!("report {sweep} --format json")).within(&folder).run().json_with_code(code);
        assert_eq!(report["points"], points, "{sweep}");
        assert_eq!(report["runs"], runs_per_point * points, "{sweep}");
    }
}

#[test]
fn an_older_adaptive_sweep_stays_settled() {
    let folder = fixtures("0.4.0");
    let rows = table(&folder.path().join("adaptive/sweep.csv"));
    assert!(rows.iter().any(|row| row["runs"] != rows[0]["runs"]), "the points have equal runs");

    let report = brooks("report adaptive --format json").within(&folder).run().json();

    assert_eq!(report["answer"]["advised"][0]["settled"], true);
}

#[test]
#[ignore = "left to CI: an older release"]
fn report_and_merge_never_suggest_resuming_old_sweep() {
    for (release, model, ..) in releases_of_older_models() {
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
    let [old, new] = ["0.1.0-first", "0.1.0"].map(fixtures);
    copy(&new.path().join(second).join("parts"), &old.path().join(second).join("parts"));
    brooks("merge shards -o merged").within(&old).run().fails(2, "results of model 2 in a sweep of model 1");
    copy(&new.path().join(second), &old.path().join(second));
    brooks("merge shards -o merged").within(&old).run().fails(2, "model 2 there, 1 here");
    fs::remove_dir_all(new.path().join(second)).unwrap();
    brooks("sweep mine.yaml -o shards --per-run csv --shard 2/2").within(&new).run().done();
    brooks("merge shards -o merged").within(&new).run().fails(2, "there, 2 here");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn traces_of_every_release_are_replayed() {
    for (release, ..) in RELEASES {
        let folder = fixtures(release);
        for trace in files_named(folder.path(), ".steps.jsonl") {
            let replay = brooks(&format!("replay {trace} --format json")).within(&folder).run().json();
            assert!(!replay["runs"].as_array().unwrap().is_empty(), "{release}/{trace}");
            if trace == "run.steps.jsonl" {
                assert_eq!(replay["runs"][0]["ape_percent"].as_f64(), Some(0.0), "{release}");
            }
        }
    }
}

#[test]
#[ignore = "left to CI: many scenarios"]
fn scenarios_and_profiles_of_every_release_are_simulated() {
    for (release, ..) in RELEASES {
        let folder = root().join("tests/releases").join(release);
        let stored = files_named(&folder, ".yaml");
        let files: Files = Arc::new(move |name| fs::read(folder.join(name)).map_err(|error| error.to_string()));

        for name in stored {
            let mut text = String::from_utf8(files(&name).unwrap()).unwrap();
            if !text.lines().any(|line| line.starts_with("workload:")) {
                text = format!("workload: {{ tasks: 4 }}\nteam: {{ agents: 2, profile: {name} }}");
            }
            let file = ScenarioFile::parse(&name, text.as_bytes(), &files);
            let scenario = file.and_then(|file| file.scenario()).unwrap_or_else(|error| panic!("{release}: {error}"));
            assert!(brooks::simulate(&scenario, 0).makespan.as_secs() > 0.0, "{release}/{name}");
        }
    }
}

#[test]
fn stored_recordings_and_replies_of_programs_open() {
    for release in ["0.15.0", "0.16.0"] {
        let folder = fixtures(release);
        for (recording, calls) in
            [("run.jsonl", "7 tasks on 3"), ("series.jsonl", "9 tasks on 4"), ("rehearsal.jsonl", "9 tasks on 4")]
        {
            let replay = brooks(&format!("replay {recording}")).within(&folder).run().done();
            assert!(replay.contains(calls), "{release}/{recording}: {replay}");
        }

        let replies = fs::read(folder.path().join("team.replies")).unwrap();
        assert!(ReplyFile::read(&mut replies.as_slice()).is_ok(), "{release}");
    }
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
}

#[test]
fn an_older_imported_workflow_gives_the_figures_of_its_stored_sweep() {
    let folder = fixtures("0.4.0");
    let recorded = table(&folder.path().join("workflow-sweep/sweep.csv"));
    let swept = brooks("sweep workflow.steps.jsonl -n 1,2,4 --format json").within(&folder).run().json();
    for (index, before) in recorded.iter().enumerate() {
        for figure in ["makespan_s.mean", "llm_calls.mean", "input_tokens.mean"] {
            let ratio = swept["rows"][index][figure].as_f64().unwrap() / before[figure].parse::<f64>().unwrap();
            assert!((ratio - 1.0).abs() < 0.02, "{figure} of row {index}: {ratio}");
        }
    }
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

fn key_paths(value: &Value, path: &str, into: &mut BTreeSet<String>) {
    for (key, child) in value.as_object().into_iter().flatten() {
        let path = format!("{path}/{key}");
        key_paths(child, &path, into);
        into.insert(path);
    }
    for child in value.as_array().into_iter().flatten() {
        key_paths(child, path, into);
    }
}

#[test]
fn the_json_of_a_pilot_has_the_keys_of_a_stored_one() {
    let folder = fixtures("0.4.0");
    let stored: Value = serde_json::from_slice(&fs::read(folder.path().join("pilot.json")).unwrap()).unwrap();
    let present = brooks("sweep answers.csv --format json").within(&folder).run().json();

    let [before, now] = [stored, present].map(|document| {
        let mut paths = BTreeSet::new();
        key_paths(&document, "", &mut paths);
        paths
    });
    assert!(before.len() > 10 && before.is_subset(&now), "{:?}", before.difference(&now));
}

#[test]
fn the_csv_of_an_edited_workflow_starts_with_the_usual_figures() {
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
