//! Runs the commands in the "Try" of every lesson, and asserts the answer that the exercise is meant to show,
//! on two seeds, or on ten with `BROOKS_SLOW=1`.

use std::path::Path;

use brooks::internal::report::Lesson;

use crate::docs::lessons::command;
use crate::support::binary::Ran;
use crate::support::worlds::sample;

pub(super) fn seeds() -> std::ops::RangeInclusive<u64> {
    1..=sample(2, 10)
}

/// A lesson whose commands run with one seed.
#[derive(Clone, Copy)]
struct Exercise {
    lesson: Lesson,
    seed: u64,
}

impl Exercise {
    fn name(self) -> &'static str {
        self.lesson.name()
    }
}

/// Returns the code spans of a lesson's exercise.
fn spans(lesson: Exercise) -> Vec<String> {
    let exercise = lesson.lesson.markdown().split_once("**Try:**").expect("an exercise").1;
    let exercise = exercise.split("\n\n").next().unwrap_or_default().replace('\n', " ");
    exercise.split('`').skip(1).step_by(2).map(str::to_owned).collect()
}

fn commands<const N: usize>(lesson: Exercise) -> [String; N] {
    let lines = spans(lesson).into_iter().filter(|span| span.starts_with("brooks "));
    let lines: Vec<String> = lines
        .map(|line| if line.contains("--seed") { line } else { format!("{line} --seed {}", lesson.seed) })
        .collect();
    lines.try_into().unwrap_or_else(|lines| panic!("{}: expected {N} commands in {lines:?}", lesson.name()))
}

pub(super) fn output(line: &str) -> String {
    command(line).run().done()
}

fn verdict(line: &str) -> String {
    let Ran { stdout, .. } = command(line).run();
    stdout.lines().next().unwrap_or_default().to_owned()
}

/// Splits a line of CSV at the commas outside quotes.
fn cells(row: &str) -> Vec<&str> {
    let mut is_quoted = false;
    let is_separator = |c: char| {
        is_quoted ^= c == '"';
        c == ',' && !is_quoted
    };
    row.split(is_separator).collect()
}

/// Returns some columns of a sweep with `N` rows.
pub(super) fn sweep<const N: usize, const M: usize>(line: &str, columns: [&str; M]) -> [[f64; N]; M] {
    let text = output(&format!("{line} --format csv"));
    let rows: Vec<Vec<&str>> = text.lines().map(cells).collect();
    columns.map(|name| {
        let column = rows[0].iter().position(|&title| title == name).expect("a column");
        let values: Vec<f64> = rows[1..].iter().map(|row| row[column].parse().expect("a number")).collect();
        values.try_into().unwrap_or_else(|values| panic!("{line}: expected {N} rows in {values:?}"))
    })
}

/// Runs an exercise that is a single sweep.
fn only_sweep<const N: usize, const M: usize>(lesson: Exercise, columns: [&str; M]) -> [[f64; N]; M] {
    let [line] = commands(lesson);
    sweep(&line, columns)
}

fn is_close(one: f64, other: f64, share: f64) -> bool {
    (one - other).abs() <= share * other
}

pub(super) const TIME: &str = "makespan_s.mean";
pub(super) const QUALITY: &str = "quality.mean";

fn check_scaling(lesson: Exercise) -> Option<bool> {
    Some(match lesson.name() {
        "first-run" => {
            let [run, sizes] = commands(lesson);
            let [[four, eight, eighteen, more]] = sweep(&sizes, [TIME]);
            output(&run).contains("all tasks are done")
                && four > eight
                && eight > eighteen
                && is_close(more, eighteen, 0.001)
        }
        "work-and-span" => {
            commands::<1>(lesson).iter().all(|it| output(it).contains("less time without waiting for locks"))
        }
        // 19 = 45 (1 - p + p / 3)
        "amdahl" => commands::<1>(lesson).iter().all(|it| output(it).starts_with("p = 0.867")),
        "one-gpu" => {
            let [[four, eight, more]] = only_sweep(lesson, [TIME]);
            is_close(eight, 0.75 * four, 0.001) && is_close(more, eight, 0.0)
        }
        "peak" => {
            let [[_, two, four, _, sixteen]] = only_sweep(lesson, [TIME]);
            four < two && is_close(sixteen, four, 0.02)
        }
        "talk" => {
            let [[lead, tree, debate, auction]] = only_sweep(lesson, ["input_tokens.mean"]);
            auction > 2.0 * lead.max(tree).max(debate)
        }
        "stragglers" => {
            let [[rounds, free]] = only_sweep(lesson, [TIME]);
            is_close(rounds, free, 0.0)
        }
        "scheduling" => {
            let [[listed, critical_first]] = only_sweep(lesson, [TIME]);
            critical_first < 0.9 * listed
        }
        "one-or-many" => {
            let [valued, cheapest] = commands(lesson);
            verdict(&valued).starts_with("Use 8 agents") && verdict(&cheapest).starts_with("Use 1 agent")
        }
        "retries" => {
            let [[none, equal, full]] = only_sweep(lesson, [TIME]);
            equal.max(full) <= none
        }
        "votes" => {
            let [qualities] = only_sweep::<3, 1>(lesson, [QUALITY]);
            qualities.iter().all(|quality| (0.65..0.85).contains(quality))
        }
        "verification" => {
            let [[time, slower], [quality, worse]] = only_sweep(lesson, [TIME, QUALITY]);
            slower > 1.2 * time && worse < quality - 0.02
        }
        _ => return None,
    })
}

fn check_coordination(lesson: Exercise) -> Option<bool> {
    Some(match lesson.name() {
        "claims" => {
            let [knowledge, picks] = commands(lesson);
            let [[shared, stale], [cost, stale_cost]] = sweep(&knowledge, [TIME, "cost.mean"]);
            let [[first, random]] = sweep(&picks, ["lost_claims.mean"]);
            stale > 1.1 * shared && is_close(stale_cost, cost, 0.02) && 0.0 < random && random < first / 2.0
        }
        "lost-updates" => {
            let [two] = commands(lesson);
            let [[few, _]] = sweep(&two, ["conflicts.mean"]);
            let [[optimistic, lock]] = sweep(&two, [TIME]);
            let [[slow, fast], [many, _]] = sweep(&two.replace("-n 2", "-n 4"), [TIME, "conflicts.mean"]);
            optimistic / lock < slow / fast && few < many
        }
        "deadlock" => {
            let [search, speed] = commands(lesson);
            let [[ordered, all]] = sweep(&speed, [TIME]);
            verdict(&search).starts_with("no violation in all") && all > ordered
        }
        "message-order" => {
            let [[causal, total], completed] = only_sweep(lesson, [TIME, "completed"]);
            total > 1.2 * causal && completed.iter().all(|&runs| runs >= 100.0)
        }
        "logical-clocks" => has_concurrent_promises(lesson),
        "crashes" => {
            let [[short, medium, long]] = only_sweep(lesson, [TIME]);
            short < medium && medium < long && long > 0.8 * 600.0
        }
        // python/tests/test_assignments.py does these exercises.
        "fencing" | "election" => is_assignment(&spans(lesson)[0]),
        "consensus" => commands::<1>(lesson).iter().all(|it| verdict(it).starts_with("no violation in all")),
        // Nobody has a quorum, so the work begins after 70 s. With an available board all three do the setup.
        "cap" => {
            let [[quorum, available], [none, twice]] = only_sweep(lesson, [TIME, "lost_claims.mean"]);
            [quorum, available, none, twice].map(|value| value as u32) == [70 + 90, 150, 0, 2 + 2]
        }
        "liars" => {
            let [safety] = commands(lesson);
            let united = &spans(lesson)[1];
            let answers = [2, 3, 4].map(|quorum| {
                let line = safety.replace("quorum=2", &format!("quorum={quorum}"));
                [verdict(&line), verdict(&format!("{line} {united}"))].map(|it| it.split(' ').next().map(str::to_owned))
            });
            let expected = [["invariant", "no"], ["no", "no"], ["no", "stall"]];
            answers == expected.map(|pair| pair.map(|word| Some(word.to_owned())))
        }
        _ => return None,
    })
}

fn check_protocols(lesson: Exercise) -> Option<bool> {
    Some(match lesson.name() {
        "paper" => commands::<1>(lesson).iter().all(|it| verdict(it).starts_with("no violation in all")),
        "atomic-commit" => {
            let [unanimous] = commands(lesson);
            let with_a_no = format!("{unanimous} {}", spans(lesson)[1]);
            verdict(&unanimous).starts_with("no violation in all") && verdict(&with_a_no).contains("agent 2 merged")
        }
        "replicated-log" => {
            let [blind] = commands(lesson);
            verdict(&blind).contains("without the granted claim") && is_assignment(&spans(lesson)[1])
        }
        "consistency-models" => {
            let [session] = commands(lesson);
            let own_writes = format!("{session} {}", spans(lesson)[2]);
            verdict(&session).contains("not linearizable") && verdict(&own_writes).starts_with("no violation in all")
        }
        _ => return None,
    })
}

fn is_assignment(command: &str) -> bool {
    let name = command.replace("python -m brooks.assignments start ", "");
    let has = |folder| Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("python/{folder}/{name}.py")).is_file();
    has("brooks/assignments/starters") && has("tests/solutions")
}

fn has_concurrent_promises(lesson: Exercise) -> bool {
    let [line] = commands(lesson);
    let folder = tempfile::tempdir().expect("a folder");
    command(&line).within(&folder).run().done();
    let svg = std::fs::read_to_string(folder.path().join("paxos.svg")).expect("the diagram");
    let text: String = svg.split('<').filter_map(|piece| Some(piece.split_once('>')?.1)).collect();
    // Each has an entry above the other's.
    ["[1, 0, 2] promise", "[1, 2, 0] promise"].iter().all(|label| text.contains(label))
}

#[test]
#[ignore = "left to CI: runs every lesson"]
fn slow_the_answer_to_every_exercise_agrees_with_the_simulator() {
    let mut wrong = Vec::new();
    for &lesson in Lesson::all() {
        for seed in seeds() {
            let exercise = Exercise { lesson, seed };
            let is_right =
                check_scaling(exercise).or_else(|| check_coordination(exercise)).or_else(|| check_protocols(exercise));
            if is_right != Some(true) {
                wrong.push((lesson.name(), seed));
            }

            // A search tries every order of events, whatever the seed.
            if spans(exercise).iter().all(|span| !span.starts_with("brooks ") || span.starts_with("brooks explore ")) {
                break;
            }
        }
    }
    assert!(wrong.is_empty(), "no test, or another answer: {wrong:?}");
}

#[test]
fn task_board_that_stays_available_in_a_partition_saves_time_but_duplicates_a_task() {
    let columns = [TIME, "lost_claims.mean", "llm_calls.mean"];
    let figures: [[f64; 2]; 3] = sweep("brooks sweep lessons/cap -r 2 --axis network.board=quorum,available", columns);
    assert_eq!(figures.map(|pair| pair.map(|value| value as u32)), [[70 + 3 * 30, 4 * 30], [0, 1], [9, 10]]);
}

#[test]
fn every_exercise_has_answer_and_valid_link() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/lessons");
    let answers = std::fs::read_to_string(folder.join("exercise-answers.md")).expect("the answers");
    for lesson in Lesson::all() {
        let name = format!("`{}`", lesson.name());
        assert!(answers.lines().any(|row| row.split('|').nth(1).is_some_and(|cell| cell.contains(&name))), "{name}");
        let link = lesson.markdown().split_once("[Open in the playground](").and_then(|(_, it)| it.split_once('#'));
        assert!(folder.join(link.expect("a link").0).is_file(), "{name}");
    }
}
