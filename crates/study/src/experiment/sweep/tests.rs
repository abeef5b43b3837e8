use super::*;
use crate::experiment::replication::runner;
use crate::experiment::result::PointResult;
use crate::experiment::work_bounds::WorkBounds;
use crate::scaling::Precision;
use crate::scenario::{ScenarioFile, library};

fn hello() -> ScenarioFile {
    ScenarioFile::open("hello", &library::no_files()).expect("built in")
}

/// Work that is drawn for each replication, of fixed size and growing with the team.
fn random_work() -> [ScenarioFile; 2] {
    ["fixed", "scaled"].map(|scaling| {
        let text = format!(
            "workload: {{ fork_join: {{ stages: 2, width: 3, size: exponential(mean=300), join_size: 100 }} }}\n\
             team: {{ profile: {{ latency: {{ ttft: 1s, tokens_per_second: 50 }} }} }}\nscaling: {scaling}\n\
             sweep: {{ agents: [1, 2, 4], architecture: [self_claim, preassigned] }}"
        );
        ScenarioFile::parse("f.yaml", text.as_bytes(), &library::no_files()).expect("valid")
    })
}

fn rows(sweep: &Sweep<'_>, numbers: &[usize], budget: u64) -> Vec<(usize, PointResult)> {
    let mut rows = Vec::new();
    let control = Control { budget: &|| budget, ..Control::default() };
    let all = sweep.stream(&mut numbers.iter().copied(), &control, &mut |points| {
        rows.extend(points.into_iter().map(|point| (point.number, point.row)));
    });
    assert!(all.expect("valid points"));
    rows
}

#[test]
fn slow_the_rows_of_a_sweep_do_not_depend_on_block_size_or_shards() {
    let file = hello();
    let few = file.with_axis("agents", "1,3").expect("an axis");
    for sweep in [Sweep::new(&few, 700), Sweep::new(&file, 30), Sweep::new(&file, 30).independent()] {
        let whole = sweep.run(&|_| ()).expect("valid points").rows;
        let all: Vec<usize> = (0..sweep.points()).collect();
        assert_eq!(whole.len(), all.len());

        for budget in [1, 100, 5000] {
            for (number, row) in rows(&sweep, &all, budget) {
                assert_eq!(row, whole[number], "point {number} with a budget of {budget}");
            }
        }

        for shards in [3, 7] {
            let mut seen = Vec::new();
            for index in 0..shards {
                let numbers: Vec<usize> = sweep.shard(index, shards).collect();
                for (number, row) in rows(&sweep, &numbers, 100) {
                    assert_eq!(row, whole[number], "point {number} in shard {index} of {shards}");
                    seen.push(number);
                }
            }
            seen.sort_unstable();
            assert_eq!(seen, all);
        }
    }
}

#[test]
fn rows_with_random_work_do_not_depend_on_block_size_or_shards() {
    for file in random_work() {
        for replications in [30, 700] {
            let sweep = Sweep::new(&file, replications);
            let whole = sweep.run(&|_| ()).expect("valid points").rows;
            for budget in [1, 100, 5000] {
                for shards in [1, 3] {
                    for index in 0..shards {
                        let numbers: Vec<usize> = sweep.shard(index, shards).collect();
                        for (number, row) in rows(&sweep, &numbers, budget) {
                            assert_eq!(row, whole[number], "point {number} of {shards} shards, budget {budget}");
                        }
                    }
                }
            }
        }
    }
}

#[test]
fn adaptive_and_fixed_replication_counts_give_the_same_row_for_random_workloads() {
    // Points that share a baseline stop at different numbers of replications.
    let [file, _] = random_work();
    let precise = Sweep::new(&file, 1).with_replications(ReplicationCount::Precise(Precision::to(0.05)));
    let all = rows(&precise, &(0..6).collect::<Vec<_>>(), 10_000);
    assert_eq!(all, rows(&precise, &(0..6).collect::<Vec<_>>(), 1));
    for (number, row) in all {
        assert_eq!(rows(&Sweep::new(&file, row.runs as u64), &[number], 1), [(number, row)]);
    }
}

#[test]
fn streamed_row_equals_row_built_from_samples() {
    let file = hello();
    let sweep = Sweep::new(&file, 1100);
    let point = sweep.point(5);
    let scenario = file.at(&point).expect("a point");
    let settings = baseline_settings(&file.baseline());
    let base = file.at(&with(&point, &settings)).expect("its baseline");
    let samples = runner::run(&[&scenario, &base], 1100, &|_| ());

    let axes = point.iter().map(|(_, value)| label(value)).collect();
    let baseline = Some((&samples[1], WorkBounds::new(&base)));
    let expected =
        PointResult::from_sample(axes, &scenario.architecture_name, &samples[0], baseline, &WorkBounds::new(&scenario));

    assert_eq!(rows(&sweep, &[5], 64), [(5, expected)]);
}

#[test]
fn adaptive_and_fixed_replication_counts_give_the_same_row() {
    let file = hello();
    let precise = Sweep::new(&file, 1).with_replications(ReplicationCount::Precise(Precision::to(0.02)));
    let all = rows(&precise, &(0..24).collect::<Vec<_>>(), 10_000);
    assert_eq!(all, rows(&precise, &(0..24).collect::<Vec<_>>(), 1));

    let sizes: std::collections::BTreeSet<usize> = all.iter().map(|(_, row)| row.runs).collect();
    assert!(sizes.len() > 3, "every point stops where it is known: {sizes:?}");
    for (number, row) in all {
        let makespan = row.makespan().expect("completed runs");
        assert!(makespan.half_width <= 0.02 / 1.02 * makespan.mean, "point {number}");
        let fixed = Sweep::new(&file, row.runs as u64);
        assert_eq!(rows(&fixed, &[number], 1), [(number, row)]);
    }
}

#[test]
fn independent_random_numbers_widen_speedup_intervals() {
    let file = hello();
    let shared = Sweep::new(&file, 300);
    let independent = Sweep::new(&file, 300).independent();
    let shared = rows(&shared, &[3], 1);
    let independent = rows(&independent, &[3], 1);

    let width = |rows: &[(usize, PointResult)]| rows[0].1.speedup.expect("a speedup").half_width;
    assert_ne!(shared[0].1.digest, independent[0].1.digest);
    assert!(
        width(&independent) > width(&shared),
        "pairing makes intervals narrow: {} {}",
        width(&independent),
        width(&shared)
    );
}

#[test]
fn the_identity_of_a_sweep_changes_only_with_settings_that_affect_its_rows() {
    let file = hello();
    let identity = |file: &ScenarioFile, replications| Sweep::new(file, replications).identity();
    let before = identity(&file, 10);
    assert_eq!(identity(&hello(), 10), before);
    assert_ne!(identity(&file, 11), before);

    let set = |path: &str, value: &str| file.with(&[(path.to_owned(), value.to_owned())]).expect("a scenario");
    assert_ne!(identity(&set("seed", "7"), 10), before);
    assert_ne!(identity(&set("team.profile.error_rate", "0.2"), 10), before);
    assert_eq!(identity(&set("about", "anything"), 10), before);
    assert_ne!(identity(&file.with_axis("agents", "1..4").expect("an axis"), 10), before);
    assert_ne!(Sweep::new(&file, 10).independent().identity(), before);
}

#[test]
fn the_run_count_of_a_sweep_includes_its_baseline_runs() {
    let file = hello();
    // One agent is on the axis; alone it is not one of the three architectures.
    assert_eq!(Sweep::new(&file, 10).runs().expect("valid"), 250);

    let against_self = file.with(&[("baseline".to_owned(), "self".to_owned())]).expect("a scenario");
    assert_eq!(Sweep::new(&against_self, 10).runs().expect("valid"), 240);
    let many = against_self.with_axis("team.profile.error_rate", "0..0.5 by 0.001").expect("an axis");
    assert_eq!(Sweep::new(&many, 1).runs().expect("valid"), 24 * 501);
    let without_one = many.with_axis("agents", "2..8").expect("an axis");
    assert_eq!(Sweep::new(&without_one, 1).runs().expect("valid"), 21 * 501 + 3 * 501);
}
