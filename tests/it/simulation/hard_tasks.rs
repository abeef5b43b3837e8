//! The scenario keys `error_correlation` and `escalation`, for one call per task and for tool loops.

use super::conflict_window::run;
use crate::simulation::quotas::metric;
use crate::support::binary::brooks;
use crate::support::files::project;

const CALL: &str = "latency: 1m, tokens: {overhead: 0, per_message: 0}";
const LOOP: &str = "tool_loop: {calls: 2, call_time: 20s, tool_time: 0s, output: 500, tokens_per_second: 50, \
    pace_spread: 0, job_spread: 0, orientation: 0}";

/// Returns a scenario without conflicts, in which each attempt takes a minute and costs $1.
fn text(agent: &str, tasks: u32, error_rate: f64, more: &str) -> String {
    let (size, teamwork) = if agent == CALL { (", size: 1000", "") } else { ("", "teamwork: {unknown_conflict: 0}\n") };
    format!(
        "workload: {{amdahl: {{tasks: {tasks}, parallel_fraction: 1}}{size}}}\nprices: {{output: 1000}}\n\
         team: {{profile: {{{agent}, error_rate: {error_rate}}}}}\n{teamwork}{more}"
    )
}

/// Returns the minutes, the cost, and the escalated tasks and those done by a person.
fn figures(text: &str) -> [i64; 4] {
    let run = run(text);
    let figures =
        [run.makespan.as_secs() / 60.0, run.cost, metric(&run, "escalated_tasks"), metric(&run, "person_tasks")];
    figures.map(|figure| figure.round() as i64)
}

#[test]
fn retry_success_rates_match_terminal_bench() {
    const TASKS: u32 = 6_000;
    for agent in [CALL, LOOP] {
        let unsolved = |after: u32| {
            let more = format!("error_correlation: 0.73\nescalation: {{after: {after}, person: 1s}}");
            metric(&run(&text(agent, TASKS, 0.529, &more)), "escalated_tasks")
        };
        let mut before = f64::from(TASKS);
        // The success of each attempt after failures only, under a beta distribution fitted to the first two.
        for (attempt, expected) in (1..).zip([0.471, 0.125, 0.072, 0.051, 0.039]) {
            let left = unsolved(attempt);
            let success = 1.0 - left / before;
            let error = f64::sqrt(expected * (1.0 - expected) / before);
            assert!((success - expected).abs() < 3.5 * error, "attempt {attempt}: {success} is not {expected}");
            before = left;
        }
        assert!((before / f64::from(TASKS) - 0.39).abs() < 0.025, "{before} tasks are unsolved");
    }
}

#[test]
fn error_correlation_ranges_from_independent_to_identical_attempts() {
    let unsolved = |correlation: f64| {
        let more = format!("error_correlation: {correlation}\nescalation: {{after: 3, person: 1s}}");
        metric(&run(&text(CALL, 2_000, 0.5, &more)), "escalated_tasks") / 2_000.0
    };
    assert!((unsolved(0.0) - 0.125).abs() < 0.03 && (unsolved(0.001) - 0.125).abs() < 0.03);
    assert!((unsolved(1.0) - 0.5).abs() < 0.04);
    assert_eq!(run(&text(CALL, 50, 0.5, "error_correlation: 0")).digest(), run(&text(CALL, 50, 0.5, "")).digest());
}

#[test]
fn agent_continues_while_person_handles_escalated_task() {
    for agent in [CALL, LOOP] {
        let by = |people: u32| text(agent, 3, 1.0, &format!("escalation: {{after: 2, person: 30m, people: {people}}}"));
        // The tasks are handed over after 2, 4 and 6 minutes.
        assert_eq!(figures(&by(1)), [92, 6, 3, 3], "{agent}");
        assert_eq!(figures(&by(3)), [36, 6, 3, 3], "{agent}");
        assert_eq!(run(&by(1)).llm_calls, if agent == CALL { 6 } else { 12 });
    }
}

#[test]
fn two_people_can_conflict_although_one_coding_agent_gave_them_their_tasks() {
    let conflicts = |people: u32| {
        let scenario = text(LOOP, 2, 1.0, &format!("escalation: {{after: 2, person: 30m, people: {people}}}"));
        run(&scenario.replace("unknown_conflict: 0", "unknown_conflict: 1")).conflicts
    };
    assert_eq!([1, 2].map(conflicts), [0, 1]);
}

#[test]
fn escalation_uses_stronger_profile_speed_errors_and_prices() {
    for agent in [CALL, LOOP] {
        let slower = agent.replace("latency: 1m", "latency: 2m").replace("call_time: 20s", "call_time: 80s");
        let minutes = if agent == CALL { 2 } else { 3 };
        let escalation = |errors: u32, more: &str| {
            let profile = format!("{{{slower}, error_rate: {errors}, prices: {{output: 5000}}}}");
            text(agent, 3, 1.0, &format!("escalation: {{after: 2, profile: {profile}{more}}}"))
        };
        assert_eq!(figures(&escalation(0, "")), [3 * (2 + minutes), 3 * (2 + 5), 3, 0], "{agent}");
        let both = escalation(1, ", person: 10m, people: 3");
        assert_eq!(figures(&both), [3 * (2 + 2 * minutes) + 10, 3 * (2 + 10), 3, 3], "{agent}");
    }
}

#[test]
fn every_output_format_reports_escalated_task_count() {
    let folder = project(&[("s.yaml", &text(CALL, 3, 1.0, "escalation: {after: 2, person: 30m}"))]);
    let run = |line: &str| brooks(line).within(&folder).run();
    let text = run("run s.yaml --narrate").done();
    assert!(text.contains("3 tasks escalated and 3 done by a person") && text.contains("escalates"), "{text}");
    assert_eq!(run("run s.yaml --format json").json()["metrics"]["escalated_tasks"].as_f64(), Some(3.0));
    let csv = run("run s.yaml --format csv").done();
    let (header, row) = csv.split_once('\n').unwrap();
    assert!(header.split(',').zip(row.trim().split(',')).any(|cell| cell == ("escalated_tasks", "3")), "{csv}");
    assert!(run("sweep s.yaml -n 1,2 -r 2 --wide").done().contains("escalated"));
    let sweep = run("sweep s.yaml -n 1,2 -r 2 -o out").done();
    assert!(sweep.contains("Tasks escalated per run: 3") && sweep.contains("escalation.people"), "{sweep}");
    assert!(run("report out --format json").done().contains("Tasks escalated per run: 3"));
    assert!(run("forecast s.yaml -r 10").done().contains("Escalated: 3"));
}

#[test]
fn inapplicable_escalation_settings_are_rejected_or_noted() {
    let folder = project(&[("s.yaml", &text(CALL, 3, 0.5, ""))]);
    let run = |options: &str| brooks(&format!("run s.yaml {options}")).within(&folder).run();
    run("--set escalation.after=2").fails(2, "nobody takes the task over");
    run("--set escalation.after=2 --set escalation.profile=coding-agent")
        .fails(2, "only some profiles have a tool loop");
    run("--set escalation.after=2 --set escalation.profile=plain --set escalation.people=2").fails(2, "no task goes");
    run("--set escalation.after=2 --set escalation.person=1m --set team.profile.batching.tasks=2").fails(2, "several");
    run("--set error_correlation=0.5 --set agreement.of=3 --set agreement.correlation.rho=0.5 --set agreement.correlation.by=beta")
        .fails(2, "also gives each task its own error rate");
    assert!(run("--set error_correlation=0.73").stderr.contains("see escalation.person"));
}
