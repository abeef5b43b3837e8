//! Baselines and sweep folders of an older model, or with other built-in profiles and prices.

use std::fs;

use brooks::internal::engine::{Digest, MODEL_VERSION};
use serde_json::Value;
use tempfile::TempDir;

use super::check_contract::{JOB, recorded_with};
use super::check_edited_sweeps::{recorded, write};
use super::check_series::{Program, REHEARSED};
use super::releases::fixtures;
use crate::support::binary::run_outside_ci as run;
use crate::support::files::{names, root};

/// Replaces a text in the baseline, as if another version had written it.
fn rewrite_baseline(folder: &TempDir, edit: impl Fn(&str) -> String) {
    let path = folder.path().join("baselines/job.json");
    let text = fs::read_to_string(&path).unwrap();
    let body = edit(text.rsplit_once("\"checksum\"").unwrap().0);
    let mut checksum = Digest::default();
    checksum.add_text(&body);
    fs::write(path, format!("{body}\"checksum\": \"{checksum}\"\n}}\n")).unwrap();
}

/// Labels the baseline with an earlier model, and removes what those did not store.
fn age_baseline(folder: &TempDir, model: u32) {
    rewrite_baseline(folder, |text| {
        let lines = text.lines().filter(|line| !line.starts_with("\"contract\"") && !line.starts_with("\"built_in\""));
        let text = lines.collect::<Vec<_>>().join("\n") + "\n";
        text.replace(&model_key(MODEL_VERSION), &model_key(model))
    });
}

const NO_CHANGE_FOUND: &str = "no change of the inputs was found";

/// Replaces a text in a file.
fn edit(folder: &TempDir, name: &str, from: &str, to: &str) {
    let path = folder.path().join(name);
    let text = fs::read_to_string(&path).unwrap();
    assert!(text.contains(from), "{name}: {from}");
    fs::write(path, text.replace(from, to)).unwrap();
}

/// Returns a baseline of `files` whose results come from the model before the present one, in which all tasks took 20 s.
fn recorded_by_faster_model(files: &[(&str, &str)]) -> TempDir {
    let folder = TempDir::new().unwrap();
    let mut texts = Vec::new();
    for seconds in ["20s", "30s"] {
        for (name, text) in files {
            fs::write(folder.path().join(name), text.replace("30s", seconds)).unwrap();
        }
        run(&folder, "baseline record job.yaml -t 1").done();
        texts.push(fs::read_to_string(folder.path().join("baselines/job.json")).unwrap());
    }

    // The fingerprints and the points come first, and the inputs follow the curves.
    let (results, _) = texts[0].split_once("\n\"curves\"").unwrap();
    let results = results.replace(&model_key(MODEL_VERSION), &model_key(MODEL_VERSION - 1));
    rewrite_baseline(&folder, |text| format!("{results}{}", &text[text.find("\n\"curves\"").unwrap()..]));
    folder
}

fn model_key(model: u32) -> String {
    format!("\"model_version\": {model}")
}

#[test]
fn worse_results_of_unchanged_inputs_pass_and_say_to_record_again() {
    let folder = recorded_by_faster_model(&[("job.yaml", JOB)]);

    let output = run(&folder, "check --refuse-changes --junit junit.xml").done();

    let headline = output.lines().next().unwrap();
    assert!(headline.contains(NO_CHANGE_FOUND) && headline.contains("4 of 4 points worse"), "{output}");
    assert!(output.contains("To record it again: brooks baseline record job.yaml"), "{output}");
    assert!(!fs::read_to_string(folder.path().join("junit.xml")).unwrap().contains("<failure"));
    run(&folder, "check --strict").exits(1);
}

#[test]
fn the_same_differences_fail_against_a_baseline_of_the_present_model() {
    let folder = recorded_by_faster_model(&[("job.yaml", JOB)]);
    rewrite_baseline(&folder, |text| text.replace(&model_key(MODEL_VERSION - 1), &model_key(MODEL_VERSION)));

    run(&folder, "check").exits(1);
}

#[test]
fn an_assertion_that_the_newer_model_violates_still_fails() {
    let scenario = format!("{JOB}assert: [{{ makespan: {{ agents: 8, at_most: 50s }} }}]");
    let folder = recorded_by_faster_model(&[("job.yaml", &scenario)]);

    assert!(run(&folder, "check").exits(1).stdout.contains("1 assertion violated"));
}

#[test]
fn any_edit_of_the_inputs_is_judged_against_an_older_baseline() {
    let scenario = "name: job\nworkload: { tasks: [{ id: a }, { id: b }, { id: c }] }\nteam: { profile: agent.yaml }\n\
                    prices: { file: prices.yaml, model: mine }\nreplications: 10\nsweep: { agents: [1, 2] }";
    let files = [
        ("job.yaml", scenario),
        ("agent.yaml", "{ latency: 30s, tokens: { system: 1000 } }"),
        ("prices.yaml", "models: { mine: { input: 2, output: 8 } }"),
    ];
    let folder = recorded_by_faster_model(&files);
    assert!(run(&folder, "check").done().contains(NO_CHANGE_FOUND));

    for (name, from, to) in [
        ("job.yaml", "{ id: c }", "{ id: c, depends_on: [a] }"),
        ("job.yaml", "{ id: a }, { id: b }", "{ id: b }, { id: a }"),
        ("agent.yaml", "1000", "1100"),
        ("prices.yaml", "input: 2", "input: 3"),
    ] {
        edit(&folder, name, from, to);
        let output = run(&folder, "check").exits(1).stdout;
        assert!(!output.contains("no change of"), "{to}: {output}");
        run(&folder, "check --refuse-changes").exits(2);
        edit(&folder, name, to, from);
    }
}

#[test]
fn members_whose_order_the_baseline_lacks_are_not_called_unchanged() {
    let members =
        "team: { members: [{ name: ann, profile: { latency: 30s } }, { name: bo, profile: { latency: 30s } }] }";
    let scenario = format!("name: job\nworkload: {{ tasks: 5 }}\n{members}\nreplications: 10");
    let folder = recorded_by_faster_model(&[("job.yaml", &scenario)]);

    let output = run(&folder, "check").exits(1).stdout;

    assert!(output.contains("cannot always tell") && !output.contains("no change of"), "{output}");
}

#[test]
fn regressions_fail_against_the_stored_baselines_of_releases() {
    for (release, baseline, input, from, to) in [
        ("0.2.0", "baselines/job", "mine.yaml", "service: 10s", "service: 40s"),
        ("0.5.0", "baselines/job", "mine.yaml", "service: 10s", "service: 40s"),
        ("0.15.0", "baselines/job", "mine.yaml", "service: 10s", "service: 40s"),
        ("0.14.0", "coding/plan", "plan.md", "8 min", "30 min"),
        // The next two keep all recorded times.
        ("0.14.0", "tables/calls", "calls.csv", ",900,", ",9000,"),
        ("0.14.0", "recorded/recorded", "recorded.jsonl", "\"output_tokens\":20,", "\"output_tokens\":200,"),
        ("0.12.0", "workers/workers", "workers.csv", "gpt-4o-mini", "gpt-4o"),
        ("0.14.0", "workers/workers", "workers.csv", "gpt-4o-mini", "gpt-4o"),
        ("0.14.0", "timed/timings", "timings.csv", "\n2,", "\n2,1"),
        ("0.16.0", "baselines/job", "mine.yaml", "service: 10s", "service: 40s"),
        ("0.15.0", "programs/series", "series.jsonl", "\"output_tokens\":", "\"output_tokens\":9"),
    ] {
        let folder = fixtures(release);
        edit(&folder, input, from, to);

        let ran = run(&folder, &format!("check {baseline}.json"));

        assert!(ran.code == 1 && !ran.stdout.contains("no change of"), "{release}/{baseline}: {}", ran.stdout);
    }
}

#[test]
fn a_log_that_may_only_be_read_differently_passes_if_nothing_is_worse() {
    let folder = fixtures("0.8.0");

    let output = run(&folder, "check tables/calls.json").done();

    assert!(output.contains("the recording has changed, or brooks now reads it differently"), "{output}");
    assert!(output.contains("nothing got worse") && !output.contains("no change of"), "{output}");
    run(&folder, "check tables/calls.json --strict").exits(1);
}

#[test]
fn unchanged_recording_passes_however_another_release_has_read_it() {
    let pool = fs::read_to_string(root().join("traces/pool.csv")).unwrap();
    let cheap_pool = pool.replace("gpt-4o-mini", "gpt-5-nano");
    let series = REHEARSED.log(&[2, 8]);
    let cheap_series = Program { prompt: 100, ..REHEARSED }.log(&[2, 8]);

    for (name, as_read_then, log) in [("job.csv", cheap_pool, pool), ("job.jsonl", cheap_series, series)] {
        let folder = TempDir::new().unwrap();
        let hash_in_baseline = |text: &str| {
            fs::write(folder.path().join(name), text).unwrap();
            run(&folder, &format!("baseline record {name} -o baselines/job.json --replace")).done();
            let baseline = fs::read(folder.path().join("baselines/job.json")).unwrap();
            serde_json::from_slice::<Value>(&baseline).unwrap()["recording_hash"].as_str().unwrap().to_owned()
        };
        let hash = hash_in_baseline(&log);
        let other_hash = hash_in_baseline(&as_read_then);
        fs::write(folder.path().join(name), &log).unwrap();

        rewrite_baseline(&folder, |text| text.replace(env!("CARGO_PKG_VERSION"), "0.16.9"));
        run(&folder, "check").exits(1);
        rewrite_baseline(&folder, |text| text.replace(&other_hash, &hash));
        run(&folder, "check").done();
    }
}

#[test]
fn accepting_an_edit_keeps_the_stored_profile_until_the_baseline_is_recorded_again() {
    let scenario = JOB.replace("{ latency: 30s }", "quick");
    let folder = recorded(&scenario);
    rewrite_baseline(&folder, |text| text.replace("system: 1500", "system: 3000"));

    write(&folder, &scenario.replace("tasks: 16", "tasks: 40"));
    run(&folder, "check -t 1").exits(1);
    run(&folder, "baseline accept").done();
    assert!(run(&folder, "check --strict -t 1").done().contains("the former profile plain"));

    run(&folder, "baseline record job.yaml -t 1").done();
    assert!(!run(&folder, "check -t 1").done().contains("former"));
}

#[test]
fn check_uses_prices_and_profiles_stored_in_baseline() {
    let scenario = JOB.replace("{ latency: 30s }", "quick") + "prices: { model: gpt-4o }";
    for (from, to, former) in [
        ("\"output\":10.0", "\"output\":20.0", "the former list prices of gpt-4o"),
        ("system: 1500", "system: 3000", "the former profile plain"),
    ] {
        let folder = recorded(&scenario);
        rewrite_baseline(&folder, |text| text.replace(from, to));
        // The recorded runs had the present values, so the stored ones now show as a change.
        let output = run(&folder, "check -t 1").exits(1).stdout;
        assert!(output.contains(former) && output.contains("cost +"), "{output}");
    }
}

#[test]
fn check_bills_markdown_plan_at_prices_stored_in_baseline() {
    let folder = TempDir::new().unwrap();
    fs::write(folder.path().join("job.md"), "# job\n\n- [ ] Add a login page\n- [ ] Add a search page\n").unwrap();
    run(&folder, "baseline record job.md -n 1 --reps 10 -t 1 -o baselines/job.json").done();
    rewrite_baseline(&folder, |text| text.replace("\"output\":10.0", "\"output\":50.0"));
    let output = run(&folder, "check -t 1").exits(1).stdout;
    assert!(output.contains("the former list prices of claude-sonnet-5") && output.contains("cost +"), "{output}");
}

#[test]
fn check_warns_that_old_baseline_cannot_reveal_contract_changes() {
    let folder = recorded_with(JOB, "-n 1,4 -a self_claim");
    age_baseline(&folder, 8);
    let output = run(&folder, "check").done();
    assert!(output.starts_with("pass: job: both points identical; not checked: 2 and 8"), "{output}");
    assert!(output.contains("cannot tell whether a tolerance was widened or an assertion removed"), "{output}");

    let edited = JOB.replace("30s", "36s").replace("self_claim", "lead_dynamic");
    write(&folder, &format!("{edited}check: {{ tolerance: {{ makespan_s: 0.5 }} }}"));
    let output = run(&folder, "check").done();
    let headline = output.lines().next().unwrap();
    assert!(headline.contains("self_claim -> lead_dynamic") && headline.contains("than the default"), "{output}");
}

#[test]
fn junit_and_annotations_say_that_an_old_baseline_cannot_reveal_contract_changes() {
    const CAVEAT: &str = "cannot tell whether a tolerance was widened or an assertion removed";
    let folder = recorded_with(JOB, "-n 1,4 -a self_claim");
    age_baseline(&folder, 8);

    let output = run(&folder, "check --github --junit junit.xml").done();

    let junit = fs::read_to_string(folder.path().join("junit.xml")).unwrap();
    assert!(junit.lines().any(|line| line.contains("<skipped") && line.contains(CAVEAT)), "{junit}");
    assert!(output.lines().any(|line| line.starts_with("::warning") && line.contains(CAVEAT)), "{output}");
}

#[test]
fn accept_says_that_it_replaced_an_unreadable_baseline() {
    let folder = recorded_with(JOB, "-n 1,4 -a self_claim");
    write(&folder, &JOB.replace("30s", "60s"));
    run(&folder, "check").exits(1);
    let path = folder.path().join("baselines/job.json");
    fs::write(&path, format!("<<<<<<< HEAD\n{}", fs::read_to_string(&path).unwrap())).unwrap();

    let output = run(&folder, "baseline accept").done();

    assert!(output.contains("could not be read") && !output.contains("is new"), "{output}");
    run(&folder, "check").done();
}

#[test]
fn report_uses_profiles_and_prices_stored_by_sweep() {
    let folder = TempDir::new().unwrap();
    write(&folder, &(JOB.replace("{ latency: 30s }", "quick") + "prices: { model: gpt-4o }"));
    run(&folder, "sweep job.yaml -n 1,4 -o out -t 1").done();
    assert!(!run(&folder, "report out").exits(0).stderr.contains("former"));

    let path = folder.path().join("out/plan.json");
    let mut plan: Value = serde_json::from_str(&fs::read_to_string(&path).unwrap()).unwrap();
    assert!(plan["built_in"]["profiles"]["plain"].as_str().unwrap().contains("latency"));
    plan["built_in"]["prices"]["gpt-4o"]["output"] = 20.0.into();
    fs::write(&path, plan.to_string()).unwrap();
    assert!(run(&folder, "report out").exits(0).stderr.contains("the former list prices of gpt-4o"));
}

#[test]
fn other_tasks_in_a_plan_may_come_from_a_new_reading_only_if_the_baseline_is_older() {
    const NEW_READING: &str = "or brooks now reads the plan differently";
    let folder = TempDir::new().unwrap();
    let write_plan = |after: &str| {
        let plan = format!(
            "- [ ] api: Serve it (10 min)\n- [ ] docs: Describe it (after: api; 5 min)\n- [ ] page: Draw it (after: {after}; 10 min)\n"
        );
        fs::write(folder.path().join("job.md"), plan).unwrap();
    };
    write_plan("docs");
    run(&folder, "baseline record job.md -n 2 -r 5").done();
    write_plan("api");

    let refusal = run(&folder, "check --refuse-changes").exits(2).stderr;
    assert!(refusal.contains("depends_on") && !refusal.contains(NEW_READING), "{refusal}");

    age_baseline(&folder, 9);
    run(&folder, "check --refuse-changes").fails(2, NEW_READING);
}

#[test]
fn the_baselines_of_the_built_in_scenarios_are_of_the_present_model() {
    // Those of an older model would pass whatever the simulator does.
    let folder = root().join("baselines");
    for name in names(&folder) {
        let text = fs::read_to_string(folder.join(&name)).unwrap();
        assert!(text.contains(&format!("{},", model_key(MODEL_VERSION))), "record baselines/{name} again");
    }
}
