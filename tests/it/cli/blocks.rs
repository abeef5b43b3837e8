//! A sweep passes on its points in blocks whose size follows the clock. No output may depend on that size.

use std::fs;
use std::path::Path;

use brooks::internal::experiment::Sweep;
use brooks::internal::experiment::sweep::QueueNames;
use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::files::{names, project};
use crate::support::scenarios::parse;

/// Only the second architecture has a resource, the merge queue.
const JOB: &str = "\
name: job
workload: { amdahl: { tasks: 2, parallel_fraction: 1 } }
team: { profile: { latency: 'exponential(mean=10s)' } }
sweep: { architecture: [self_claim, merge_queue], agents: 1..2 }
diagnosis: { runs: 0 }
";
/// The smallest block has 512 runs for each thread, which is one point here.
const BLOCKS_OF_ONE_POINT: &str = "--reps 512 --save-every 0.000001s --threads 1";
const ONE_BLOCK: &str = "--reps 512 --save-every 1h";

fn sweep(options: &str) -> (TempDir, String) {
    let folder = project(&[("job.yaml", JOB)]);
    let output = brooks(&format!("sweep job.yaml {options}")).within(&folder).run().done();
    (folder, output)
}

/// Returns the cells of a column. Fails if a row is longer or shorter than the header.
fn column(csv: &str, name: &str) -> Vec<String> {
    let mut reader = csv::Reader::from_reader(csv.as_bytes());
    let index = reader.headers().unwrap().iter().position(|header| header == name).expect(name);
    reader.records().map(|record| record.unwrap()[index].to_owned()).collect()
}

fn read(folder: &TempDir, file: impl AsRef<Path>) -> Vec<u8> {
    fs::read(folder.path().join("out").join(file)).unwrap()
}

#[test]
fn streamed_csv_does_not_depend_on_the_size_of_blocks() {
    let (_, in_blocks) = sweep(&format!("--format csv {BLOCKS_OF_ONE_POINT}"));
    let (_, at_once) = sweep(&format!("--format csv {ONE_BLOCK}"));

    assert_eq!(in_blocks, at_once);
    assert_eq!(column(&in_blocks, "runs"), ["512"; 4]);
    assert_eq!(column(&in_blocks, "share.waiting_queue.merge queue")[..2], ["0"; 2]);
}

#[test]
#[ignore = "left to CI: repeats a sweep many times"]
fn slow_saved_files_do_not_depend_on_the_size_of_blocks() {
    for per_run in ["csv", "jsonl", "parquet"] {
        let options = format!("-o out --per-run {per_run} --format csv");
        let (in_blocks, printed_in_blocks) = sweep(&format!("{options} {BLOCKS_OF_ONE_POINT}"));
        let (at_once, printed_at_once) = sweep(&format!("{options} {ONE_BLOCK}"));

        assert_eq!(printed_in_blocks, printed_at_once);
        let is_table = |name: &String| ["csv", "jsonl", "parquet"].iter().any(|format| name.ends_with(format));
        let tables: Vec<String> = names(&at_once.path().join("out")).into_iter().filter(is_table).collect();
        assert!(tables.len() >= 4, "{tables:?}");
        for table in tables {
            assert!(read(&in_blocks, &table) == read(&at_once, &table), "{table}");
        }
    }
}

#[test]
fn a_sweep_that_is_too_large_to_build_in_advance_knows_the_resource_of_its_last_architecture() {
    let axes = "agents: 1..50, team.profile.tokens.system: 1..50";
    let file = parse(&JOB.replace("agents: 1..2", axes));
    let sweep = Sweep::new(&file, 1);

    assert_eq!(sweep.points(), 5000);
    assert_eq!(QueueNames::from_sweep(&sweep).names(), ["merge queue"]);
}
