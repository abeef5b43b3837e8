//! What a researcher takes from a sweep: the short table, the ranking of the axes, and the verbose report.

use std::fs;
use std::process::Command;

use crate::support::binary::{Ran, brooks};

const JOB: &str = "workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: { latency: 10s } }
diagnosis: { runs: 0 }
";

fn sweep(flags: &str) -> Ran {
    brooks(&format!("sweep - -t 1 {flags}")).stdin(JOB.as_bytes()).run()
}

/// Returns the lines of `points.csv`, split at commas.
fn points(flags: &str) -> Vec<Vec<String>> {
    let folder = tempfile::tempdir().unwrap();
    brooks(&format!("sweep - -t 1 -r 2 -o out {flags}")).stdin(JOB.as_bytes()).within(&folder).run().done();
    let text = fs::read_to_string(folder.path().join("out/points.csv")).unwrap();
    text.lines().map(|line| line.split(',').map(str::to_owned).collect()).collect()
}

#[test]
fn points_csv_writes_axis_values_as_numbers() {
    let axes = "--axis latency.mean=1m --axis amdahl.size=2k --axis limits.time=none,1h --axis pacing=async";
    let table = points(&format!("-n 1 {axes}"));
    let names = ["latency_mean_s", "size_tokens", "limits_time_s", "pacing", "architecture", "agents", "advised"];
    assert_eq!(table[0][..7], names);
    assert_eq!(table[1][..6], ["60", "2000", "", "async", "self_claim", "1"]);
    assert_eq!(table[1][7..9], ["480", "1"]);
    assert_eq!((table.len(), table[2][2].as_str(), table[0][7].as_str()), (3, "3600", "time_s"));
}

#[test]
fn points_csv_stays_within_26_columns() {
    let keys = "error_rate detection conflict_probability premature_completion no_progress orphan_rate crash_rate \
        stall_rate duplicate_spawn omission variation.run variation.agent variation.call tokens.system tokens.briefing \
        tokens.overhead tokens.per_message tokens.per_artifact";
    let axes: Vec<String> = keys.split_whitespace().map(|key| format!("--axis team.profile.{key}=0")).collect();
    let table = points(&axes.join(" "));
    assert_eq!((table[0].len(), table[0][16].as_str(), table[0][21].as_str()), (26, "other_axes", "speedup"));
    assert_eq!(table[1][16], "team.profile.tokens.per_message=0; team.profile.tokens.per_artifact=0");
}

#[test]
#[ignore = "needs BROOKS_PYTHON"]
fn python_example_in_the_manual_draws_the_figure_from_the_paper() {
    let page = include_str!("../../../docs/how-to/sweeps.md");
    let recipe = page.split("```python\n").nth(1).and_then(|rest| rest.split("```").next()).unwrap();
    let folder = tempfile::tempdir().unwrap();
    brooks("sweep paper -r 4 --set diagnosis.runs=0 -o out").within(&folder).run().done();
    let check = "assert [len(panel.lines) for panel in panels] == [3, 3, 3]\n\
                 assert abs(panels[2].lines[-1].get_ydata()[-1] - 1 / (0.1 + 0.9 / 5)) < 1e-5\n";
    let mut python = Command::new(std::env::var_os("BROOKS_PYTHON").expect("a Python with pandas and matplotlib"));
    let output = python.args(["-c", &format!("{recipe}{check}")]).current_dir(&folder).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    assert!(folder.path().join("speedup.png").is_file());
}

#[test]
fn sensitivity_ranking_names_the_metric() {
    let axes = "-n 4,8 -r 2 --axis latency=1s..100s --axis conflict_probability=0..0.3 --sensitivity sobol:64";
    let time = sweep(axes).done();
    let speedup = sweep(&format!("{axes} --of speedup")).done();
    assert!(time.starts_with("team.profile.latency has the largest effect on time"), "{time}");
    assert!(time.contains("--of speedup"), "{time}");
    // Latency scales the team and its baseline alike.
    assert!(speedup.contains("effect on speedup, compared with the other axes: team.profile.latency."), "{speedup}");
    assert!(speedup.contains("team.profile.conflict_probability has the largest effect on speedup"), "{speedup}");
}

#[test]
fn sensitivity_ranking_flags_too_few_samples() {
    for method in ["sobol:8", "morris:3"] {
        let flags = format!("-n 1,8 -r 2 --axis latency=1s..9s --sensitivity {method}");
        let text = sweep(&flags).done();
        assert!(text.contains(" may have the largest") && text.contains("too few samples"), "{text}");
        assert_eq!(sweep(&format!("{flags} --format json")).json()["too_few_samples"], true);
    }
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn slow_a_verbose_report_shows_only_some_of_hundreds_of_sizes_or_curves() {
    let rates: Vec<String> = (0..250).map(|step| format!("0.{step:03}")).collect();
    let rates = rates.join(",");
    for (flags, expected) in [
        ("-n 1..300".to_owned(), "of 300 team sizes"),
        (format!("-n 1,2,4 --axis error_rate={rates}"), "of 250 curves"),
        (format!("--axis error_rate={rates}"), "of 250 curves"),
        ("-n 1,2,4 --axis failure.checkpoint=1s..250s".to_owned(), "of 250 curves"),
    ] {
        let text = sweep(&format!("{flags} -r 1 -v")).done();
        assert!(text.contains(expected), "{text}");
    }
    assert!(sweep("-n 1..300 -r 1 --wide").done().lines().count() > 300);
}

#[test]
fn points_csv_leaves_cost_empty_without_prices() {
    let cost = |flags: &str| {
        let table = points(flags);
        table[1][table[0].iter().position(|name| name == "cost").unwrap()].clone()
    };
    assert_eq!((cost("-n 1").as_str(), cost("-n 1 --set prices.output=10000").as_str()), ("", "8"));
}

#[test]
fn sensitivity_ranking_treats_single_value_axis_as_fixed() {
    let flags = "-r 2 --axis latency=1s..9s --axis error_rate=0..0.5 --sensitivity morris:4 --format csv";
    assert_eq!(sweep(&format!("-n 4 {flags}")).done(), sweep(&format!("--set agents=4 {flags}")).done());
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn stream_output_files_mark_overloaded_teams() {
    let stream = "workload: { stream: { tasks: 100, interarrival: 10s } }\nteam: { profile: { latency: 25s } }\ndiagnosis: { runs: 0 }\n";
    let folder = tempfile::tempdir().unwrap();
    brooks("sweep - -t 1 -r 2 -n 2..4 -o out").stdin(stream.as_bytes()).within(&folder).run().done();
    let read = |name: &str| fs::read_to_string(folder.path().join("out").join(name)).unwrap();
    let table = read("points.csv");
    let picture = read("curve.svg");
    let column = table.split(',').position(|title| title == "overload").unwrap();
    let cells: Vec<&str> = table.lines().map(|line| line.split(',').nth(column).unwrap()).collect();
    assert_eq!(cells, ["overload", "1.25", "", ""]);
    assert!(picture.contains(">overloaded<") && !picture.contains("Amdahl"), "{picture}");
    let grid = "sweep - -t 1 -r 2 -n 2..8 --axis latency=15s,25s --axis error_rate=0,0.1,0.2 -o grid";
    brooks(grid).stdin(stream.as_bytes()).within(&folder).run().done();
    assert!(!read("../grid/curve.svg").contains("Amdahl"));
    assert!(!points("-n 1")[0].contains(&"overload".to_owned()));
}

#[test]
fn library_and_command_write_the_same_points_csv_for_a_stream() {
    use brooks::internal::report::PointTable;
    use brooks::internal::report::sweeps::rows;

    let stream = "workload: { stream: { tasks: 100, interarrival: 10s } }\nteam: { profile: { latency: 25s } }\n\
        sweep: { agents: [2, 3] }\nreplications: 2\n";
    let folder = tempfile::tempdir().unwrap();
    brooks("sweep - -t 1 -o out").stdin(stream.as_bytes()).within(&folder).run().done();
    let file = brooks::ScenarioFile::parse("stream.yaml", stream.as_bytes(), &brooks::no_files()).unwrap();
    let sweep = brooks::internal::experiment::Sweep::new(&file, 2);
    let result = sweep.run(&|_| ()).unwrap();
    let table = PointTable::of(&result.axes, &rows::series(&result), &sweep.focus(), || Ok::<_, ()>(result.clone()));
    let table = table.unwrap();
    let text = rows::csv_head(&table) + &rows::csv_rows(&table);
    assert!(text.contains(",overload,") && text.contains(",1.25,"), "{text}");

    // Only an answer knows which team is advised.
    let written = fs::read_to_string(folder.path().join("out/points.csv")).unwrap();
    assert_eq!(text, written.replace(",advised,", ",").replace(",true,", ",").replace(",false,", ","));
}

#[test]
fn identical_advice_across_conditions_is_printed_once() {
    let screen = sweep("-r 2 -n 1,2,3,6 --axis latency=10s,20s --axis scaling=fixed,scaled").done();
    assert!(screen.replace('\n', " ").contains("for every latency tried"), "{screen}");
}
