//! The steps of a recorded program in `replay`, `sweep` and `check`.

use std::fmt::Write as _;
use std::fs;

use serde_json::{Value, json};
use tempfile::TempDir;

use super::check_timings::rewritten;
use crate::support::binary::run_outside_ci as run;
use crate::support::files::project;

/// A rehearsal in which all debaters speak for 3 s, and then a judge for 1 s.
#[derive(Clone, Copy)]
struct Debate {
    /// The input tokens of a debater, for each agent of the team.
    tokens_per_agent: u32,
    takes_turns: bool,
    judgements: u32,
    /// The seconds for which the judge waits, as for a rate limit.
    wait: u32,
    /// Empty if the rows name no step.
    names: &'static [&'static str],
    change: Option<&'static str>,
}

const DEBATE: Debate = Debate {
    tokens_per_agent: 1000,
    takes_turns: false,
    judgements: 1,
    wait: 0,
    names: &["debate", "judge"],
    change: None,
};

impl Debate {
    fn log(self, sizes: &[u32]) -> String {
        let mut text = String::new();
        for &size in sizes {
            let turn = |agent: u32| if self.takes_turns { 3 * agent } else { 0 };
            let speeches = (0..size).map(|agent| (0, turn(agent), 3, self.tokens_per_agent * size));
            let judgements =
                (0..self.judgements).map(|number| (1, turn(size - 1) + 3 + self.wait + number, 1, 100 * size));

            let started = 1_800_000_000 + 1000 * size;
            for (task, (step, start, seconds, tokens)) in speeches.chain(judgements).enumerate() {
                let row = json!({
                    "recorder": 1, "run": started, "size": size, "task": format!("item-{task}"), "thread": task + 1,
                    "start": started + start, "duration_s": seconds, "status": 200, "model": "gpt-5-mini",
                    "input_tokens": tokens, "output_tokens": 100, "rehearsed": "exact",
                    "step": self.names.get(step), "step_change": self.change.filter(|_| step == 0),
                });
                let _ = writeln!(text, "{row}");
            }
        }
        text
    }
}

fn checked(before: Debate, now: Debate) -> TempDir {
    rewritten("job.jsonl", &before.log(&[8]), &now.log(&[8]))
}

fn assert_steps_at_size_8(steps: &Value) {
    let figures = |step: &Value| ["calls", "input_tokens", "output_tokens", "time_share"].map(|key| step[key].as_f64());
    assert_eq!([&steps[0]["step"], &steps[1]["step"]], ["debate", "judge"]);
    assert_eq!(figures(&steps[0]), [8.0, 64_000.0, 800.0, 0.75].map(Some));
    assert_eq!(figures(&steps[1]), [1.0, 800.0, 100.0, 0.25].map(Some));
}

#[test]
fn series_has_its_steps_in_every_format() {
    let folder = project(&[("job.jsonl", &DEBATE.log(&[2, 8]))]);

    let json = run(&folder, "sweep job.jsonl --format json").json();
    let curve = &json["program_steps"][0];
    let steps = &curve["sizes"][1]["steps"];
    assert_steps_at_size_8(steps);
    let cost: f64 = steps.as_array().unwrap().iter().map(|step| step["cost"].as_f64().unwrap()).sum();
    assert!((cost / json["rows"][1]["cost.mean"].as_f64().unwrap() - 1.0).abs() < 1e-4);
    assert_eq!(curve["grows_fastest"]["step"], "debate");

    assert!(run(&folder, "sweep job.jsonl --format csv").done().contains(",step.judge.time_share"));
    let screen = run(&folder, "sweep job.jsonl --html page.html").done();
    let page = fs::read_to_string(folder.path().join("page.html")).unwrap();
    for text in [screen, page, run(&folder, "sweep job.jsonl --format markdown").done()] {
        assert!(text.contains("debate grows fastest") && text.contains("judge"), "{text}");
    }
}

#[test]
fn no_step_grows_fastest_if_two_grow_alike() {
    let debate = |size| Debate { tokens_per_agent: 100, judgements: size, ..DEBATE }.log(&[size]);
    let folder = project(&[("job.jsonl", &(debate(2) + &debate(8)))]);

    let screen = run(&folder, "sweep job.jsonl").done();
    assert!(screen.contains("judge") && !screen.contains("grows fastest"), "{screen}");
}

#[test]
fn steps_are_the_roles_of_a_sweep() {
    for (names, judge) in [(&["debate", "judge"], "judge"), (&["team.py:16", "team.py:17"], "team_py_17")] {
        let log = Debate { names, ..DEBATE }.log(&[8]).replace(r#""rehearsed":"exact","#, "");
        let folder = project(&[("job.jsonl", &log)]);

        let sweep =
            run(&folder, &format!("sweep job.jsonl -n 8 --set roles.{judge}.time_factor=3 --format json")).json();
        assert_eq!(sweep["rows"][0]["makespan_s.mean"], 6.0);
        let table = run(&folder, "sweep job.jsonl -n 8 --format csv").done();
        assert!(table.contains(&format!(",step.{}.time_share", names[1])), "{table}");
    }
}

#[test]
fn single_run_has_its_steps_in_replay_and_sweep() {
    let folder = project(&[("job.jsonl", &DEBATE.log(&[8]).replace(r#""rehearsed":"exact","#, ""))]);

    assert_steps_at_size_8(&run(&folder, "replay job.jsonl --format json").json()["runs"][0]["program_steps"]);
    assert_steps_at_size_8(&run(&folder, "sweep job.jsonl -n 8 --format json").json()["program_steps"]);
    for command in ["replay job.jsonl", "replay job.jsonl --format csv", "sweep job.jsonl -n 8"] {
        let text = run(&folder, command).done();
        assert!(text.contains("judge"), "{text}");
    }
}

#[test]
fn failed_check_names_only_the_step_that_has_changed() {
    for (now, cause, other) in [
        (Debate { tokens_per_agent: 1410, ..DEBATE }, "debate: input tokens +41 % at 8 agents", "judge:"),
        (Debate { tokens_per_agent: 1300, wait: 60, ..DEBATE }, "debate: input tokens +30 %", "judge:"),
        (Debate { takes_turns: true, ..DEBATE }, "debate: time +700 % at 8 agents", "judge:"),
        (Debate { judgements: 2, ..DEBATE }, "judge: calls +100 % at 8 agents", "debate:"),
        (Debate { judgements: 2, names: &["a.py:7", "a.py:9"], ..DEBATE }, "a.py:9: calls +100 %", "a.py:7:"),
    ] {
        let screen = run(&checked(DEBATE, now), "check").exits(1).stdout;
        assert!(screen.contains(cause) && !screen.contains(other), "{screen}");
    }
}

#[test]
fn changed_prompts_are_listed_although_the_check_passes() {
    let folder = checked(DEBATE, Debate { change: Some("prompt"), ..DEBATE });

    for command in ["check", "sweep job.jsonl"] {
        let screen = run(&folder, command).done();
        assert!(screen.contains("prompts of debate have changed"), "{screen}");
    }
}

#[test]
fn baseline_without_steps_still_judges_a_run_with_them() {
    let unnamed = Debate { names: &[], ..DEBATE };

    run(&checked(unnamed, DEBATE), "check").done();
    assert!(!run(&checked(unnamed, Debate { judgements: 2, ..DEBATE }), "check").exits(1).stdout.contains("judge:"));
}
