//! A sweep replaces all files of an earlier sweep in its folder, and no other file.

use std::fs;

use tempfile::TempDir;

use super::check_series::REAL;
use crate::support::binary::{Ran, brooks};
use crate::support::files::{names, project};

const FIRST: &str = "sweep hello -a self_claim -n 1,2 -r 2 --set diagnosis.runs=0";
const SECOND: &str = "sweep hello -a self_claim -n 1,3 -r 2 --set diagnosis.runs=0";
const MINE: &str = "my own work\n";

fn run(folder: &TempDir, line: &str) -> Ran {
    brooks(line).within(folder).run()
}

fn read(folder: &TempDir, name: &str) -> String {
    fs::read_to_string(folder.path().join(name)).unwrap()
}

fn write(folder: &TempDir, name: &str, text: &str) {
    fs::write(folder.path().join(name), text).unwrap();
}

fn run_shards(folder: &TempDir, sweep: &str, output: &str) {
    for shard in ["1/2", "2/2"] {
        run(folder, &format!("{sweep} --shard {shard} -o {output}")).done();
    }
}

#[test]
fn every_kind_of_sweep_refuses_to_replace_a_file_of_the_user() {
    let folder = project(&[("run.jsonl", &REAL.log(&[2, 8]))]);
    run_shards(&folder, FIRST, "shards");
    fs::create_dir(folder.path().join("out")).unwrap();

    for name in ["points.csv", "report.html", "notes.json", "curve.svg", "sweep.parquet", "plan.json"] {
        let path = format!("out/{name}");
        write(&folder, &path, MINE);
        for command in [FIRST, "merge shards", "sweep run.jsonl"] {
            run(&folder, &format!("{command} -o out")).fails(2, name);
            assert_eq!(read(&folder, &path), MINE, "{command}");
            assert_eq!(names(&folder.path().join("out")), [".lock", name], "{command}");
        }
        fs::remove_file(folder.path().join(path)).unwrap();
    }
}

#[test]
fn files_that_the_user_adds_to_an_old_folder_are_kept() {
    let folder = TempDir::new().unwrap();
    run(&folder, &format!("{FIRST} -o out")).done();
    let added = ["out/runs.csv", "out/data.tmp-1", "out/parts/list.txt"];
    for name in added {
        write(&folder, name, MINE);
    }
    run(&folder, &format!("{SECOND} -o out")).done();
    run(&folder, &format!("{SECOND} -o out --per-run csv")).fails(2, "runs.csv");

    write(&folder, "out/points.csv", MINE);
    run(&folder, &format!("{FIRST} -o out")).fails(2, "points.csv");
    write(&folder, "out/report.html", MINE);
    run(&folder, "report out").fails(2, "report.html");
    for name in added.into_iter().chain(["out/points.csv", "out/report.html"]) {
        assert_eq!(read(&folder, name), MINE, "{name}");
    }

    // A page that the user names may replace any file.
    run(&folder, "report out -o out/report.html").done();
}

#[test]
fn slow_new_sweep_leaves_no_file_of_the_earlier_one() {
    let folder = project(&[("run.jsonl", &REAL.log(&[2, 8]))]);
    run_shards(&folder, SECOND, "shards");
    let earlier = "sweep --tasks 4 --latency 1s -n 1,2 -r 2 --set diagnosis.runs=0 --per-run csv";

    for (number, command) in [SECOND, "merge shards", "sweep run.jsonl"].into_iter().enumerate() {
        run_shards(&folder, earlier, "out");
        run(&folder, "merge out -o out").done();
        run(&folder, &format!("{command} -o out")).done();
        run(&folder, &format!("{command} -o fresh{number}")).done();
        assert_eq!(
            names(&folder.path().join("out")),
            names(&folder.path().join(format!("fresh{number}"))),
            "{command}"
        );
    }
}

#[test]
fn first_shard_removes_a_merged_sweep_but_not_shards_that_wait_for_their_merge() {
    let folder = TempDir::new().unwrap();
    run_shards(&folder, FIRST, "out");
    run(&folder, &format!("{SECOND} --shard 1/3 -o out")).done();
    assert_eq!(names(&folder.path().join("out")).len(), 3);

    fs::remove_dir_all(folder.path().join("out/shard-0001-of-0003")).unwrap();
    run(&folder, "merge out/shard-0001-of-0002 out/shard-0002-of-0002 -o out").done();
    run(&folder, &format!("{SECOND} --shard 2/3 -o out")).done();
    assert_eq!(names(&folder.path().join("out")), [".lock", "shard-0002-of-0003"]);
}

#[test]
fn merge_that_lacks_its_parts_keeps_the_results() {
    let folder = TempDir::new().unwrap();
    run_shards(&folder, FIRST, "out");
    run(&folder, "merge out -o out").done();
    let table = read(&folder, "out/sweep.csv");

    fs::remove_dir_all(folder.path().join("out/shard-0001-of-0002/parts")).unwrap();
    run(&folder, "merge out -o out").exits(3);
    assert_eq!(read(&folder, "out/sweep.csv"), table);
}

#[test]
fn sweep_keeps_its_input_in_the_folder() {
    let folder = TempDir::new().unwrap();
    run(&folder, "sweep --tasks 4 --latency 1s -n 1,2 -r 2 --set diagnosis.runs=0 -o out").done();
    let scenario = read(&folder, "out/scenario.yaml");
    run(&folder, "sweep out/scenario.yaml -n 1,3 -o out").done();
    assert_eq!(read(&folder, "out/scenario.yaml"), scenario);
}

#[test]
fn copy_without_hidden_files_is_still_the_folder_of_a_sweep() {
    let folder = TempDir::new().unwrap();
    run(&folder, &format!("{FIRST} -o out --per-run csv")).done();
    fs::remove_file(folder.path().join("out/.brooks-files")).unwrap();
    run(&folder, &format!("{SECOND} -o out")).done();
    assert!(!folder.path().join("out/runs.csv").exists());
}

#[test]
fn an_edit_that_keeps_the_size_of_a_result_is_not_lost() {
    let folder = TempDir::new().unwrap();
    run(&folder, &format!("{FIRST} -o out")).done();
    write(&folder, "out/brief.csv", &read(&folder, "out/brief.csv").replacen('1', "7", 1));

    run(&folder, &format!("{SECOND} -o out")).fails(2, "brief.csv");
}

#[test]
fn no_sweep_or_merge_removes_an_unmerged_shard() {
    let folder = project(&[("run.jsonl", &REAL.log(&[2, 8]))]);
    run_shards(&folder, FIRST, "out");
    run_shards(&folder, SECOND, "shards");

    let same_number = format!("{SECOND} --shard 1/2");
    for command in [SECOND, &same_number, "merge shards", "sweep run.jsonl"] {
        run(&folder, &format!("{command} -o out")).fails(2, "has not been merged");
    }
    run(&folder, "merge out -o out --require-complete").done();
    run(&folder, &format!("{SECOND} -o out")).done();
}
