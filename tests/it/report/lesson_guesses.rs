//! The answer that a lesson marks as right holds on ten seeds, not only in the runs that its page shows.

use brooks::internal::report::{Lesson, LessonVersion};
use serde_json::Value;

use super::lesson_exercises::{QUALITY, TIME, output, seeds, sweep};
use crate::docs::lessons::command;

/// Returns the command of the lesson's first transcript of a sweep, with a seed.
fn first_sweep(lesson: Lesson, seed: u64) -> String {
    let line = lesson.markdown().lines().find_map(|line| line.strip_prefix("$ brooks sweep "));
    format!("brooks sweep {} --seed {seed}", line.expect("a sweep"))
}

fn right_letter(lesson: Lesson) -> char {
    let (before, _) = lesson.markdown().split_once(") Right. ").expect("a right answer");
    before.chars().next_back().expect("a letter")
}

fn times<const N: usize>(lesson: Lesson, seed: u64) -> [f64; N] {
    let [times] = sweep(&first_sweep(lesson, seed), [TIME]);
    times
}

/// Returns the right letter of a lesson on scaling, and whether its runs support it.
fn check_scaling(lesson: Lesson, seed: u64) -> Option<(char, bool)> {
    Some(match lesson.name() {
        "first-run" => {
            let [[one, four]] = sweep(&format!("brooks sweep hello -a self_claim -n 1,4 --seed {seed}"), [TIME]);
            ('b', (1.75..2.5).contains(&(one / four)))
        }
        "work-and-span" => {
            let [[one, all]] = sweep(&format!("brooks sweep hello -a self_claim -n 1,24 --seed {seed}"), [TIME]);
            ('a', one / all <= 24.0 / 7.0)
        }
        "amdahl" => {
            let [one, _, _, twelve] = times(lesson, seed);
            ('c', one / twelve < 2.0)
        }
        "one-gpu" => {
            let [one, eight] = times(lesson, seed);
            ('c', one / eight < 3.0)
        }
        "peak" => {
            let [_, four, sixteen] = times(lesson, seed);
            ('b', (1.05..2.0).contains(&(four / sixteen)))
        }
        "talk" => {
            let [four, _, sixteen, _, largest] = times(lesson, seed);
            ('c', 1.1 * sixteen < four.min(largest))
        }
        "stragglers" => {
            let [[alone, rounds, _, _]] = sweep(&first_sweep(lesson, seed).replace("-n 8", "-n 1,8"), [TIME]);
            ('c', alone / (8.0 * rounds) < 0.5)
        }
        "scheduling" => {
            let line = first_sweep(lesson, seed);
            let [[random, _, two, all, _, _]] = sweep(&line, ["response_s.mean"]);
            ('c', random - two > (random - all) / 2.0)
        }
        "one-or-many" => {
            let [one, two, _, _, _] = times(lesson, seed);
            ('a', two > 1.1 * one)
        }
        "retries" => {
            let [none, _, full] = times(lesson, seed);
            ('a', 1.1 * full < none)
        }
        _ => return None,
    })
}

/// Returns the right letter of a lesson on coordination or quality, and whether its runs support it.
fn check_coordination(lesson: Lesson, seed: u64) -> Option<(char, bool)> {
    let line = || first_sweep(lesson, seed);
    Some(match lesson.name() {
        "claims" => {
            let broken = lesson.versions().into_iter().find(|version| version.kind == "broken").expect("a version");
            let (run, _) = broken.command.split_once(" --timeline").expect("a picture");
            let story = output(&format!("{run} --narrate --seed {seed}"));

            let starts: Vec<&str> = story.lines().filter(|line| line.trim_start().starts_with("0 s")).collect();
            let task = |line: &str| line.split('"').nth(1).map(str::to_owned);
            ('a', starts.len() == 8 && starts.iter().all(|line| task(line) == task(starts[0])))
        }
        "paper" => ('c', assigned_tasks_win(&command(&line()).run().json())),
        "message-order" => {
            let [[fifo, causal]] = sweep(&line(), ["completed"]);
            ('c', (60.0..90.0).contains(&fifo) && causal >= 100.0)
        }
        "cap" => {
            let [[waiting, working], [none, duplicates]] = sweep(&line(), [TIME, "lost_claims.mean"]);
            ('c', waiting > 1.1 * working && none <= 0.0 && duplicates > 0.0)
        }
        "votes" => {
            let [[one, five, _, most]] = sweep(&line(), [QUALITY]);
            ('c', five > one + 0.02 && five > most + 0.02)
        }
        "verification" => {
            let [[each, end]] = sweep(&line(), [QUALITY]);
            ('a', each > end + 0.1)
        }
        _ => return None,
    })
}

/// The rows alternate between assigned and claimed tasks, for each of three models.
fn assigned_tasks_win(sweep: &Value) -> bool {
    let values = sweep["measured"]["values"].as_array().expect("measurements");
    let times: Vec<&Value> = values.iter().filter(|value| value["figure"] == "makespan_s").collect();
    let wins = |pair: &[&Value], side: &str| {
        1.1 * pair[0][side].as_f64().expect("a time") < pair[1][side].as_f64().expect("a time")
    };

    assert_eq!(sweep["rows"][0]["architecture"], "preassigned");
    times.len() == 6 && times.chunks(2).all(|pair| wins(pair, "measured") && wins(pair, "simulated"))
}

fn searches(lesson: Lesson) -> Vec<LessonVersion> {
    lesson.versions().into_iter().filter(|version| version.command.starts_with("brooks explore ")).collect()
}

#[test]
#[ignore = "left to CI: a large sample"]
fn slow_the_answers_to_the_lessons_hold_on_other_seeds() {
    let mut wrong = Vec::new();

    for &lesson in Lesson::all() {
        for seed in seeds() {
            match check_scaling(lesson, seed).or_else(|| check_coordination(lesson, seed)) {
                Some((letter, holds)) if !holds || letter != right_letter(lesson) => wrong.push((lesson.name(), seed)),
                Some(_) => {}
                None => assert!(searches(lesson).len() >= 2, "nothing checks the answer of {}", lesson.name()),
            }
        }
    }
    assert!(wrong.is_empty(), "lessons and seeds with another answer: {wrong:?}");
}

/// A search covers every order of events, and so every seed.
#[test]
#[ignore = "left to CI: an exhaustive search"]
fn slow_the_explorer_passes_only_the_correct_version_of_each_lesson() {
    for version in Lesson::all().iter().copied().flat_map(searches) {
        command(version.command).run().exits(i32::from(version.kind != "correct"));
    }
}
