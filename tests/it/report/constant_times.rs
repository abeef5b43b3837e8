//! The premise of an answer that rests on constant task times.

use brooks::EqualTasks;

use crate::support::binary::{brooks, done};
use crate::support::text::flat;

const ONE_ROUND: &str = "--tasks 8 --latency 10s";

/// Returns the line of a command's answer on constant times.
fn premise(command: &str) -> Option<String> {
    let text = done(&format!("{command} --format markdown"));
    text.lines().find(|line| line.starts_with("That assumes exactly")).map(str::to_owned)
}

/// Returns the time in the first line of a sweep, such as `17.5 s`.
fn headline_time(flags: &str) -> String {
    let text = done(&format!("sweep {flags}"));
    let (_, figures) = text.split_once(": ").expect("a team and its time");
    figures.split_whitespace().take(2).collect::<Vec<_>>().join(" ").trim_end_matches([',', '.']).to_owned()
}

#[test]
fn premise_gives_the_time_that_the_flag_gives() {
    let with_spread = headline_time(&format!("{ONE_ROUND} --spread 50% -n 8"));

    for command in ["sweep", "optimal"] {
        let line = premise(&format!("{command} {ONE_ROUND}")).expect("the slowest of 8 tasks decides");
        assert!(line.contains("10 s a task") && line.contains(&format!("about {with_spread} (")), "{line}");
    }
}

#[test]
fn open_job_gives_the_time_of_the_largest_team_in_its_trade_off() {
    let job = "--tasks 70 --latency 6s";
    let with_spread = headline_time(&format!("{job} --spread 50% -n 70"));

    for command in ["sweep", "optimal"] {
        let line = premise(&format!("{command} {job}")).expect("the slowest of 70 tasks decides");
        assert!(line.contains(&format!("70 take about {with_spread} (")), "{line}");
    }
}

#[test]
fn assumption_leaves_the_table_of_the_screen_but_stays_in_json() {
    let screen = flat(&done(&format!("sweep {ONE_ROUND}")));
    assert_eq!(screen.matches("--spread 50%").count(), 1, "{screen}");
    assert!(!screen.contains("never vary"), "{screen}");

    let answer = brooks(&format!("sweep {ONE_ROUND} --format json")).run().json();
    assert_eq!(answer["assumed"][0]["key"], "team.profile.latency.cv");
    assert!(screen.contains(answer["answer"]["headline"][2].as_str().expect("a premise")), "{screen}");
}

#[test]
fn library_and_page_have_the_premise_until_a_spread_is_stated() {
    let tasks = EqualTasks::new(8).latency("10s");
    let job = tasks.job().expect("a valid job");
    let answer = job.sweep().expect("a valid sweep");
    assert!(answer.headline()[2].contains("--spread 50%"));
    assert!(answer.to_html().contains("That assumes exactly 10 s a task."));

    for share in [0.0, 0.5] {
        let job = tasks.clone().spread(share).job().expect("a valid job");
        assert!(!job.sweep().expect("a valid sweep").to_text().contains("--spread"));
    }
}

#[test]
fn stated_sizes_keep_the_assumption_in_the_table() {
    let command = format!("sweep {ONE_ROUND} -n 1,8");

    assert_eq!(premise(&command), None);
    assert!(flat(&done(&command)).contains("task times never vary --set latency.cv=0.5"));
}

#[test]
fn job_whose_time_hardly_depends_on_the_spread_gets_no_premise() {
    assert_eq!(premise("sweep --tasks 40 --serial 90% --latency 10s"), None);
}

#[test]
fn missed_deadline_names_the_team_that_optimal_advises_with_the_spread() {
    // With constant times, one agent meets the first deadline exactly, and four meet the second.
    for job in ["--tasks 6 --latency 10s --deadline 60s", "--tasks 120 --latency 10s --deadline 5m"] {
        let safe = done(&format!("optimal {job} --spread 50%"));
        let (team, _) = safe.trim_start_matches("Use ").split_once(':').expect("an advised team");

        for command in ["sweep", "optimal"] {
            let line = premise(&format!("{command} {job}")).expect("the advised team has no margin");
            assert!(line.contains(&format!("it needs {team} (")), "{line} against {safe}");
        }
    }
}

#[test]
fn deadline_that_no_team_meets_with_the_spread_names_no_team() {
    let line = premise(&format!("optimal {ONE_ROUND} --deadline 12s")).expect("one slow task misses the deadline");

    assert!(line.contains("neither it nor a larger team"), "{line}");
}

#[test]
fn deadline_with_a_margin_gets_no_premise() {
    assert_eq!(premise("optimal --tasks 120 --latency 10s --deadline 6m20s"), None);
}

#[test]
fn premise_follows_the_advice_and_its_reason_in_every_format() {
    for command in ["sweep", "optimal"] {
        let command = format!("{command} {ONE_ROUND}");
        let answer = brooks(&format!("{command} --format json")).run().json();
        let lines: Vec<String> = serde_json::from_value(answer["headline"].clone()).expect("a list of lines");
        assert!(lines[0].starts_with("Use ") && lines[2].starts_with("That assumes"), "{lines:?}");

        let screen = flat(&done(&command));
        assert!(screen.starts_with(&flat(&lines.join(" "))), "{screen}");
    }
}
