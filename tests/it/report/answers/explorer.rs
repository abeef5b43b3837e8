//! The data that a sweep's page embeds for its explorer. web/tests/explorer.test.js tests the script in a browser.

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::brooks;

const QUICK: &str = "--set diagnosis.runs=0";
const GRID: &str = "sweep --tasks 20 --serial 10% --error-rate 0,0.2 --axis conflict_probability=0,0.1 -r 3";

/// Runs commands in one folder, and returns the files `names`.
fn files<const N: usize>(commands: &[&str], names: [&str; N]) -> [String; N] {
    let folder = TempDir::new().expect("a folder");
    for &command in commands {
        brooks(command).within(folder.path()).run().done();
    }
    names.map(|name| std::fs::read_to_string(folder.path().join(name)).expect("a file"))
}

fn page(command: &str) -> String {
    let [page] = files(&[&format!("{command} {QUICK} --html page.html")], ["page.html"]);
    page
}

fn data(page: &str) -> Value {
    let (_, rest) = page.split_once("<script type=\"application/json\" id=\"sweep\">").expect("an explorer");
    let (json, _) = rest.split_once("</script>").expect("the end of the data");
    serde_json::from_str(json).expect("JSON")
}

fn items(list: &Value) -> &[Value] {
    list.as_array().expect("a list")
}

#[test]
fn html_output_folder_and_report_embed_the_same_data() {
    let commands: [&str; 3] = [
        &format!("{GRID} {QUICK} -t 1 --html page.html"),
        &format!("{GRID} {QUICK} -t 2 -o out"),
        "report out -o report.html",
    ];
    let [page, saved, report] =
        files(&commands, ["page.html", "out/report.html", "report.html"]).map(|page| data(&page));

    assert_eq!(items(&page["conditions"]).len(), 4);
    assert_eq!(page, saved);
    assert_eq!(page["conditions"], report["conditions"]);
}

#[test]
fn rerun_command_replaces_the_options_that_define_conditions() {
    let data = data(&page(GRID));
    assert_eq!(data["rerun"]["command"], format!("brooks sweep --tasks 20 --serial 10% -r 3 {QUICK} --seed 1"));
    assert_eq!(
        data["conditions"][3]["options"],
        " --axis team.profile.conflict_probability=0.1 --axis team.profile.error_rate=0.2"
    );
}

#[test]
fn rerun_command_gives_the_rows_of_its_condition_for_every_flag_with_a_list() {
    let flags = ["--rate-limit 60,6", "--input-tokens 1k,2k", "--output-tokens 10,30", "--model gpt-4o-mini,gpt-4o"];
    for flag in flags.into_iter().chain(["--serial 0,20%", "--latency 5s,9s", "--spread 0,50%"]) {
        let command = format!("sweep --tasks 16 {flag} -n 1,4 -r 2");
        let data = data(&page(&command));
        let [start, options] =
            [&data["rerun"]["command"], &data["conditions"][1]["options"]].map(|text| text.as_str().unwrap());
        let rerun = format!("{start}{options}").replacen("brooks ", "", 1).replace('\'', "");

        let [all, alone] = [command, rerun].map(|command| brooks(&format!("{command} --format json")).run().json());
        assert_eq!(items(&alone["rows"]).len(), 2, "{flag}");
        for key in ["makespan_s.mean", "cost.mean", "input_tokens.mean", "output_tokens.mean"] {
            assert_eq!(alone["rows"][1][key], all["rows"][3][key], "{flag}: {key}");
        }
    }
}

#[test]
fn each_curve_has_its_own_laws() {
    let data = data(&page("sweep --tasks 120 --serial 0,10% -a self_claim,lead_dynamic -n 1,2,4 -r 2"));
    let conditions = items(&data["conditions"]).iter();
    let labels: Vec<&Value> = conditions
        .flat_map(|condition| items(&condition["curves"]))
        .map(|curve| &curve["guides"][0]["label"])
        .collect();
    // The laws do not count a lead.
    assert_eq!(labels, ["Linear speedup 4x", "Linear speedup 3x", "Amdahl's law 3.1x", "Amdahl's law 2.5x"]);
}

#[test]
fn fit_and_prediction_have_different_labels() {
    let [page, figure] = files(&[&format!("sweep gunther -r 2 {QUICK} -o out")], ["out/report.html", "out/curve.svg"]);
    let data = data(&page);
    let guides = &data["conditions"][0]["curves"][0]["guides"];

    assert_eq!(guides[0]["label"], "Amdahl's law 16.7x at 48");
    assert_eq!(guides[1]["label"], "Gunther's fit to all sizes, within 1 %");
    assert_eq!(guides[2]["label"], "Gunther's prediction from sizes up to 24");
    for label in [">Gunther's fit<", ">sizes up to 24<"] {
        assert!(figure.contains(label), "{label}: {figure}");
    }
    assert!(data["overview"].is_null());
}

#[test]
fn constant_team_size_puts_another_numeric_axis_along_the_chart() {
    let data = data(&page("sweep --tasks 20 -n 4 --error-rate 0.3,0,0.1 --latency 10s,20s -r 2"));
    let steps: Vec<&Value> = items(&data["x"]["values"]).iter().map(|step| &step["label"]).collect();
    assert_eq!(steps, ["0 %", "10 %", "30 %"]);
    assert_eq!(data["axes"][0]["label"], "Task time");
}

#[test]
fn workflow_has_its_own_columns_and_advice() {
    let data = data(&page("sweep map-reduce -n 1,2,4 --axis workload.items=2,4 -r 2"));
    let condition = &data["conditions"][0];
    assert_eq!(data["x"]["label"], "Concurrency");
    assert!(condition["advice"].as_str().expect("a text").starts_with("Use a concurrency of 2"), "{condition}");
    assert_eq!(condition["scales"][0]["title"], "Speedup over a concurrency of 1");
}

#[test]
fn point_without_a_rival_is_not_marked_as_advised() {
    let data = data(&page("sweep map-reduce -n 2 --axis workload.items=2,3,4 -r 2"));
    assert_eq!(items(&data["x"]["values"]).len(), 3);
    assert_eq!(items(&data["conditions"][0]["advised"]).len(), 0);
}

#[test]
fn sweeps_without_curves_of_jobs_get_a_table_of_points_instead() {
    for command in [
        "sweep load-balancing -r 1",
        "sweep hello -n 4 -r 2",
        "sweep hello -a self_claim --axis error_rate=0..0.3 --design lhs:6 -r 2",
    ] {
        let page = page(command);
        let (_, body) = page.split_once("<body>").expect("a body");
        assert!(!body.contains("<script") && body.contains("<h2>Points</h2>"), "{command}");
    }
}

#[test]
#[ignore = "left to CI: sweeps over 10,000 points"]
fn sweep_of_over_ten_thousand_points_is_thinned_and_keeps_the_ends() {
    let page = page("sweep --tasks 2 -n 1,2 --axis latency=1s..72s --axis latency.idle=1s..71s -r 1");
    assert!(page.contains("The explorer holds 9,940 of 10,224 points"));

    let data = data(&page);
    assert_eq!(items(&data["conditions"]).len(), 4_970);
    let values = items(&data["axes"][0]["values"]);
    assert_eq!([&values[0]["id"], &values[values.len() - 1]["id"]], ["1s", "72s"]);
}

#[test]
fn option_that_loses_to_an_axis_gets_a_note() {
    for (options, note, winner) in [
        (
            "--axis error_rate=0.2,0.3 --error-rate 0,0.1",
            "--error-rate 0,0.1 overrides --axis error_rate=0.2,0.3",
            "10 %",
        ),
        ("--error-rate 0.1 --axis error_rate=0.2,0.3", "--axis error_rate=0.2,0.3 overrides --error-rate 0.1", "30 %"),
        ("--axis agents=3,7", "--axis agents=3,7 overrides --agents 1,2", "7 agents"),
    ] {
        let ran = brooks(&format!("sweep --tasks 8 -n 1,2 -r 2 {QUICK} {options}")).run();
        assert_eq!(ran.stderr.trim(), format!("note: {note}"));
        assert!(ran.stdout.contains(winner), "{}", ran.stdout);
    }
}
