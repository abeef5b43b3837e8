//! The screens of `optimal`, `compare` and `diff`.

use crate::support::binary::{Ran, brooks};

const PLAIN_JOB: &str = "
workload: { amdahl: { tasks: 8, parallel_fraction: 1 } }
team: { agents: 4, profile: { latency: 10s } }
replications: 5
";

/// Searches teams for tasks of 30 seconds.
fn optimal(options: &str) -> Ran {
    brooks(&format!("optimal --latency 30s -r 100 --set diagnosis.runs=0 {options}")).run()
}

/// Returns the cells of the indented lines that start with a number.
fn rows(text: &str) -> Vec<Vec<&str>> {
    let lines = text.lines().filter(|line| line.starts_with("  ") && line.trim_start().starts_with(char::is_numeric));
    lines.map(|line| line.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).collect()).collect()
}

#[test]
fn missed_deadline_names_the_needed_size_although_the_largest_sizes_tie() {
    // 7 and 8 agents both need three rounds. Two rounds take 10 agents.
    let text = optimal("--tasks 20 --deadline 1m --max-agents 8").exits(1).stdout;
    assert!(text.contains("from 1 to 8") && text.contains("At least 10 agents are needed"), "{text}");

    let (_, offer) = text.split_once("try ").expect("an offer");
    let (option, _) = offer.split_once('.').expect("a full stop");
    assert!(optimal(&format!("--tasks 20 --deadline 1m {option}")).done().starts_with("Use 10 agents: 1m 00s."));
}

#[test]
fn needed_size_allows_for_the_serial_work() {
    // The serial tasks take two minutes, which leaves two rounds for the other 16.
    let text = optimal("--tasks 20 --serial 20% --deadline 3m -n 1,2").exits(1).stdout;
    assert!(text.contains("At least 8 agents"), "{text}");
}

#[test]
fn no_larger_team_is_offered_if_none_can_help() {
    for (job, reason) in [
        ("--tasks 20 --serial 50% --deadline 4m", "The serial work alone takes 5m 00s"),
        ("--tasks 20 --deadline 20s", "alone takes 30.0 s"),
        ("--tasks 4 --error-rate 0.3 --deadline 40s", "no more tasks can run at once"),
    ] {
        let text = optimal(&format!("{job} -n 1,2,4")).exits(1).stdout;
        assert!(text.contains(reason) && !text.contains("--max-agents"), "{text}");
    }
}

#[test]
fn offer_lists_sizes_if_a_search_of_all_would_be_refused() {
    let text = optimal("--tasks 600 --deadline 30s -n 2").exits(1).stdout;
    assert!(text.contains("try -n 600."), "{text}");
}

#[test]
fn largest_size_is_flagged_only_if_the_job_is_wider() {
    for goal in ["", "--deadline 1m", "--objective cost"] {
        let text = optimal(&format!("{goal} --tasks 8 --max-agents 4")).done();
        assert!(text.contains("largest size tried") && text.contains("--max-agents 8"), "{text}");
    }
    assert!(!optimal("--tasks 4").done().contains("largest size tried"));
}

#[test]
fn table_has_the_advised_team_its_neighbours_and_the_fastest() {
    let text = optimal("--tasks 18 --deadline 90s --max-agents 18").done();

    let rows = rows(&text);
    assert_eq!(rows.iter().map(|row| row[0]).collect::<Vec<_>>(), ["1", "3", "5", "6", "12", "18"], "{text}");
    assert_eq!(rows[3], ["6", "1m 30s *", "18", "100 %"], "{text}");
    assert!(text.contains("Job: 18 tasks") && text.contains("reach 6.0x") && !text.contains("tokens"), "{text}");
}

#[test]
fn team_near_the_required_share_is_not_called_late() {
    // One agent is on time with at most one error in two tasks: 0.81 + 2 * 0.081 = 97.2 % of the runs.
    let job = "--tasks 2 --error-rate 0.1 --deadline 90s --on-time 96% -n 1";
    let text = optimal(&format!("{job} -v")).stdout;

    assert!(text.contains("too close to 96 % to tell") && !text.contains(" late "), "{text}");
    assert!(optimal(&format!("{job} --format csv")).stdout.contains(",late,"), "programs rely on this name");
}

#[test]
fn compare_shows_the_paired_difference_and_its_cause() {
    let text = brooks("compare - -a solo,self_claim,lead_dynamic").stdin(PLAIN_JOB.as_bytes()).run().done();

    assert!(text.contains("Job: 8 tasks") && text.contains("with 4 agents"), "{text}");
    assert!(text.contains("slower by [95 %]") && text.contains("extra delay"), "{text}");
}

#[test]
fn compare_and_diff_show_tokens_only_if_they_were_stated() {
    for command in ["compare", "diff"] {
        for (setting, is_stated) in [("error_rate=0", false), ("tokens.system=900", true)] {
            let line = format!("{command} - --between self_claim,lead_dynamic --set diagnosis.runs=0 --set {setting}");
            let text = brooks(&line).stdin(PLAIN_JOB.as_bytes()).run().done();
            assert_eq!(text.contains(" tokens "), is_stated, "{text}");
        }
    }
}

#[test]
fn diff_does_not_call_teams_equal_without_saying_that_one_stalls() {
    let text = brooks("diff - -r 20 --between orphan_rate=0,orphan_rate=0.1").stdin(PLAIN_JOB.as_bytes()).run().done();
    assert!(text.lines().next().is_some_and(|answer| answer.contains("not all do")), "{text}");
}

#[test]
fn skipped_sizes_below_the_advice_are_offered() {
    let text = optimal("--tasks 20 --deadline 2m -n 1,2,4,8,16").done();
    assert!(text.contains("Sizes 5 to 7 were not tried") && text.contains("try -n 4..8."), "{text}");

    let text = optimal("--tasks 20 --deadline 2m -n 4..8").done();
    assert!(
        text.starts_with("Use 5 agents") && text.contains("smallest team") && !text.contains("not tried"),
        "{text}"
    );
}

#[test]
fn table_under_a_budget_has_the_next_larger_team() {
    let text = optimal("--tasks 12 --conflict-probability 0.1 --budget 1450tokens --max-agents 8").done();

    let rows = rows(&text);
    let advised = rows.iter().position(|row| row[1].ends_with('*')).expect("an advised row");
    let [size, next] = [advised, advised + 1].map(|row| rows[row][0].parse::<u32>().unwrap());
    assert!(size > 1 && next == size + 1, "{text}");
}

#[test]
fn late_workflow_gets_the_table_of_a_search() {
    let scenario = "workload: { items: 2, workflow: [{ role: map, time: 10s, output: 100, per: item }] }";
    let text = brooks("optimal - --deadline 5s -n 1,2").stdin(scenario.as_bytes()).run().exits(1).stdout;

    assert!(text.contains("\n  concurrency  "), "{text}");
    assert_eq!(rows(&text)[1][..2], ["2", "10.0 s"], "{text}");
}

#[test]
fn designs_are_compared_with_the_fastest_and_without_assumed_tokens() {
    let text = brooks("compare hello - -r 5").stdin(PLAIN_JOB.as_bytes()).run().done();

    let (above, table) = text.split_once("slower by\n").expect("the last column");
    assert!(above.contains("Simulated: 5 runs"), "{text}");
    let fastest: Vec<&str> = table.lines().nth(1).unwrap().split_whitespace().collect();
    assert!(fastest.ends_with(&["8.0", "–", "–"]), "{text}");
}
