//! The critical path of a timeline, tested by its definition: shortening an outlined task a little shortens the run,
//! and shortening another task does not.

use brooks::internal::engine::Time;
use brooks::internal::record::{Entry, Facts, Log, Step, StepKind};
use brooks::internal::report::diagrams::timeline;
use brooks::internal::simulation::Simulator;
use brooks::internal::workload::TaskId;

use crate::support::binary::brooks;
use crate::support::random_worlds::Draws;
use crate::support::scenarios::scenario;
use crate::support::worlds::sample;

const TASKS: usize = 7;
/// The seconds by which a task is shortened. They are too few to change the order of events.
const SHORTENING: f64 = 0.001;
/// Times are rounded to microseconds, so smaller changes of a run's length mean nothing.
const ROUNDING_US: u64 = 20;
const LANE_PIXELS: f64 = 820.0;
/// Positions are written with one decimal, and the edge of a bar is the sum of several.
const PIXEL_TOLERANCE: f64 = 0.2;

/// Settings of a scenario, and settings of its agents' profile.
type Mechanism = (&'static str, &'static str);

/// No timer, queue or delay comes between two steps, so every run has a path.
const WITHOUT_DELAYS: &[Mechanism] = &[
    ("", ""),
    ("architecture: preassigned", ""),
    ("architecture: lead_dynamic", ""),
    ("architecture: {lead_dynamic: {per_call: one}}", ""),
    ("architecture: {self_claim: {claims: at_commit}}", ""),
    ("pacing: rounds", ""),
    ("pacing: rounds\narchitecture: lead_dynamic", ""),
    ("consistency: optimistic", ""),
    ("consistency: advisory", ""),
    ("consistency: lock", ""),
    ("verification: {by: peer}", "error_rate: 0.2"),
    ("verification: {by: lead}\narchitecture: lead_dynamic", "error_rate: 0.2"),
    ("agreement: {of: 3}", "error_rate: 0.2"),
    ("agreement: {of: 3, vote: first_right}", "error_rate: 0.2"),
    ("resources: {tests: {capacity: 9, service: 'uniform(low=2s, high=9s)'}}", ""),
    ("", "error_rate: 0.3"),
    ("", "conflict_probability: 0.3"),
    ("", "batching: {tasks: 2, unowned: 2}"),
];

const WITH_DELAYS: &[Mechanism] = &[
    ("architecture: hierarchical", ""),
    ("architecture: debate", ""),
    ("architecture: contract_net", ""),
    ("architecture: work_stealing", ""),
    ("architecture: lead_dynamic\nnetwork: {delay: 'uniform(low=1s, high=9s)'}", ""),
    ("architecture: lead_dynamic\npacing: rounds\nnetwork: {delay: 'uniform(low=1s, high=9s)'}", ""),
    ("network: {board: quorum, partitions: [{from: 13.7s, to: 71.3s, groups: [[0], [1, 2]]}]}", ""),
    ("network: {board: available, partitions: [{from: 13.7s, to: 71.3s, groups: [[0], [1, 2]]}]}", ""),
    ("knowledge: {stale: {refresh: 17.3s}}", ""),
    ("knowledge: {gossip: {every: 7.3s}}", ""),
    ("consistency: {lock: {when_locked: wait}}", ""),
    ("consistency: {lock: {held: write, part: 0.5}}", ""),
    ("consistency: {lock: {acquire: random, release_after: 11.3s}}", ""),
    ("consistency: {lease: {length: 41.3s}}", ""),
    ("consistency: {worktree: {conflict: 0.3, merge: 'uniform(low=2s, high=9s)'}}", ""),
    ("resources: {tests: {service: 'uniform(low=2s, high=20s)'}}", ""),
    ("resources: {tests: {service: 'uniform(low=2s, high=20s)', blocks: everyone}}", ""),
    ("resources: {review: {service: 'uniform(low=2s, high=20s)', blocks: nobody}}", ""),
    ("servers: [{slots: 2}]", ""),
    ("servers: [{slots: 3, contention: 0.2}]", ""),
    ("rate_limits: [{requests_per_minute: 3, burst: 2, when_limited: wait}]", ""),
    ("api_errors: {rate: 0.2}", ""),
    ("api_errors: {outage: {every: 47.3s, lasts: 3.1s}}\nretry: {attempts: 1}", ""),
    ("escalation: {after: 1, person: 'uniform(low=5s, high=50s)'}", "error_rate: 0.3"),
    ("failure: {hedge: 1.1}", ""),
    ("failure: {crashes: [{agent: 0, at: 13.7s, recovery: 9.1s}]}", ""),
    ("failure: {detector: {heartbeat: 3.1s, timeout: 9.7s}, reassign: true, checkpoint: 7.3s}", "crash_rate: 0.2"),
];

/// Returns a random job with continuous times, in which the task `shortened` takes a little less time.
fn job(seed: u64, (settings, profile): Mechanism, shortened: Option<usize>) -> String {
    let mut lines = vec![format!("seed: {seed}"), settings.to_owned(), "workload:\n  tasks:".to_owned()];
    for task in 0..TASKS {
        let draws = Draws::new(seed).part(&task.to_string());
        let saving = if shortened == Some(task) { SHORTENING } else { 0.0 };
        let time = draws.between("time", 5.0, 60.0) - saving;
        let needed = (0..task).filter(|earlier| draws.happens(&format!("needs {earlier}"), 0.2));
        let needed: Vec<String> = needed.map(|earlier| format!("t{earlier}")).collect();
        let file = draws.number("file", 0, 4);

        lines.push(format!(
            "    - {{id: t{task}, time: {time:.6}s, depends_on: [{}], writes: [f{file}]}}",
            needed.join(", ")
        ));
    }

    let times = "latency: {task: 30s, idle: 'uniform(low=1s, high=9s)'}, variation: {call: 0.3}";
    lines.push(format!("team: {{agents: 3, profile: {{{times}, {profile}}}}}"));
    lines.join("\n")
}

fn simulate(text: &str) -> (Facts, Log) {
    let scenario = scenario(text);
    let mut log = Log::default();
    Simulator::new(&scenario).run(&*scenario.architecture, 0, &mut log);
    (Facts::new(&scenario.team, &scenario.graph, &scenario.resources), log)
}

fn length(log: &Log) -> Time {
    log.entries.last().and_then(Entry::time).expect("an end")
}

/// Returns the left edge, the top and the width of each rectangle in the data of a path.
fn rectangles(data: &str) -> Vec<[f64; 3]> {
    let outlines = data.split('M').filter(|piece| piece.contains('z'));
    let numbers = outlines.map(|outline| outline.split([' ', 'h', 'v']).map_while(|number| number.parse().ok()));
    numbers.map(|numbers| numbers.take(3).collect::<Vec<f64>>().try_into().expect("a rectangle")).collect()
}

/// Returns the rectangles of all paths of a class, without the sample in the legend.
fn bars(svg: &str, class: &str) -> Vec<[f64; 3]> {
    let opening = format!("<path class=\"{class}\" d=\"");
    let paths = svg.split(&opening).skip(1).filter_map(|rest| rest.split('"').next());
    paths.filter(|data| !data.contains("h12.0v12")).flat_map(rectangles).collect()
}

/// Returns the steps that the timeline of a run outlines.
fn outlined_steps<'a>(facts: &Facts, log: &'a Log) -> Vec<&'a Step> {
    let svg = timeline::to_svg("job", facts, log);
    let lanes = bars(&svg, "p12");
    let outlines = bars(&svg, "critical");
    assert_eq!(
        svg.contains(">steps that set the finishing time<"),
        !outlines.is_empty(),
        "the legend names only what is drawn"
    );

    let is_drawn_at = |step: &Step, [left, top, width]: [f64; 3]| {
        let [lane_left, lane_top, _] = lanes[step.agent.index()];
        let x = |at: Time| lane_left + LANE_PIXELS * at.as_secs() / length(log).as_secs();
        let errors = [top - lane_top, left - x(step.start), left + width - x(step.end)];
        errors.iter().all(|error| error.abs() < PIXEL_TOLERANCE)
    };
    outlines.into_iter().map(|outline| log.steps().find(|step| is_drawn_at(step, outline)).expect("a step")).collect()
}

/// Returns true if the length of a step may depend on a task: the step worked on it, reviewed it or answered it.
fn concerns(log: &Log, step: &Step, task: TaskId) -> bool {
    log.entries.iter().any(|entry| match entry {
        Entry::Start(start) if start.agent == step.agent && start.at == step.start => {
            start.task == Some(task) || start.about == Some(task)
        }
        Entry::Task(event) if step.tasks > 1 => event.task == task && event.agent == step.agent && event.at == step.end,
        _ => false,
    })
}

/// Checks the path of a job against reruns with each task shortened. Returns false if the timeline has no path.
fn has_true_path(seed: u64, mechanism: Mechanism) -> bool {
    let text = job(seed, mechanism, None);
    let (facts, log) = simulate(&text);
    let path = outlined_steps(&facts, &log);
    if path.is_empty() {
        return false;
    }

    for task in TaskId::all(TASKS) {
        let (_, rerun) = simulate(&job(seed, mechanism, Some(task.index())));
        let is_shorter = rerun_saves_time(&log, &rerun);
        let name = facts.task(task);

        if path.iter().any(|step| step.kind == StepKind::Work && step.task == Some(task)) {
            assert!(is_shorter, "{name} is outlined, but shortening it saves nothing:\n{text}");
        } else if !path.iter().any(|step| concerns(&log, step, task)) {
            assert!(!is_shorter, "{name} is not outlined, but shortening it saves time:\n{text}");
        }
    }
    true
}

fn rerun_saves_time(log: &Log, rerun: &Log) -> bool {
    length(rerun) + Time::from_us(ROUNDING_US) < length(log)
}

#[test]
fn slow_every_job_without_delays_has_a_true_path() {
    for &mechanism in WITHOUT_DELAYS {
        for seed in 0..sample(5, 100) {
            assert!(has_true_path(seed, mechanism), "no path:\n{}", job(seed, mechanism, None));
        }
    }
}

#[test]
fn slow_a_job_with_delays_has_a_true_path_or_none() {
    let seeds = 0..sample(5, 100);
    let jobs = WITH_DELAYS.iter().flat_map(|&mechanism| seeds.clone().map(move |seed| (seed, mechanism)));

    let (drawn, not_drawn): (Vec<_>, Vec<_>) = jobs.partition(|&(seed, mechanism)| has_true_path(seed, mechanism));

    println!("{} true paths, and {} jobs without a path", drawn.len(), not_drawn.len());
    assert!(drawn.len() > WITH_DELAYS.len() && not_drawn.len() > WITH_DELAYS.len());
}

/// Returns the tasks that the timeline of a scenario outlines.
fn outlined_tasks(text: &str) -> Vec<String> {
    let (facts, log) = simulate(text);
    let tasks = outlined_steps(&facts, &log).into_iter().filter_map(|step| step.task);
    tasks.map(|task| facts.task(task).to_owned()).collect()
}

#[test]
fn path_prefers_a_dependency_among_steps_that_end_together() {
    let text = "
workload:
  tasks:
    - {id: docs, time: 20s}
    - {id: schema, time: 20s}
    - {id: lint, time: 20s}
    - {id: routes, time: 30s, depends_on: [schema]}
team: {agents: 3, profile: {latency: 30s}}";

    assert_eq!(outlined_tasks(text), ["schema", "routes"]);
}

#[test]
fn step_that_ends_just_as_a_task_arrives_is_not_outlined() {
    let text = "
workload:
  tasks:
    - {id: typo, time: 5s}
    - {id: docs, time: 20s}
    - {id: routes, time: 30s, release: 20s}
architecture: preassigned
team: {agents: 2, profile: {latency: 30s}}";

    assert_eq!(outlined_tasks(text), [] as [String; 0]);
}

#[test]
fn call_that_a_vote_cuts_short_is_not_outlined() {
    assert!(has_true_path(37, ("agreement: {of: 3}", "error_rate: 0.2")));
}

#[test]
fn path_of_recorded_rounds_crosses_the_gaps_between_them() {
    let step = |agent: &str, round: u32, start_ms: u32, end_ms: u32| {
        format!(
            r#"{{"record":"step","id":"{agent}{round}","gen_ai.operation.name":"chat","gen_ai.agent.name":"{agent}","round":{round},"start_us":{start_ms}000,"end_us":{end_ms}000}}"#
        )
    };
    let header = r#"{"record":"header","schema":"brooks.trace","version":"1.0","trace":"t","source":{"format":"test"},"clock":{"origin":"start","unit":"us"},"barrier":"round","agents":[{"gen_ai.agent.name":"a"},{"gen_ai.agent.name":"b"}]}"#;
    let steps =
        [step("a", 1, 1, 6_000), step("b", 1, 2, 1_000), step("a", 2, 6_001, 7_000), step("b", 2, 6_002, 8_200)];
    let folder = tempfile::tempdir().expect("a folder");
    std::fs::write(folder.path().join("r.steps.jsonl"), format!("{header}\n{}\n", steps.join("\n"))).expect("a trace");

    let report = brooks("replay r.steps.jsonl --timeline t.svg").within(&folder).run().done();

    let svg = std::fs::read_to_string(folder.path().join("t.svg")).expect("a timeline");
    let widths: Vec<u32> = bars(&svg, "critical").iter().map(|[_, _, width]| width.round() as u32).collect();
    assert_eq!(widths, [600, 220]);
    assert!(!report.contains("critical path"), "{report}");
}
