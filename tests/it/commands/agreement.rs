//! Every kind of input gets the same advice, or the same refusal, from every command and in every format.

use std::sync::Arc;

use brooks::internal::commands::Changes;
use brooks::{Files, Job};
use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};
use crate::support::files::root;

const SCENARIO: &str = "
workload: { fork_join: { stages: 1, width: 4 } }
team: { profile: { latency: 30s } }
sweep: { agents: [1, 2, 4, 8], architecture: [self_claim] }
replications: 2
";
/// Two agents finish the stream as early as four, but its tasks wait for them.
const STREAM: &str = "
workload: { stream: { tasks: 40, interarrival: 'exponential(mean=20s)' } }
team: { profile: { latency: 30s } }
sweep: { agents: [1, 2, 4, 8], architecture: [self_claim] }
replications: 20
diagnosis: { runs: 0 }
";
const PLAN: &str = "- [ ] a: Parse (40 min)\n- [ ] b: Check (after: a; 40 min)\n- [ ] c: Print (after: b; 40 min)\n";
/// The causes take most of the runs, and have no part in the advice.
const NO_CAUSES: [&str; 2] = ["--set", "diagnosis.runs=0"];
const FAILURES: [&str; 6] = ["--set", "api_errors.rate=0.2", "--set", "replications=20", "--set", "diagnosis.runs=0"];

/// An input in a folder of its own, with the options that every command gets.
struct Case {
    folder: TempDir,
    input: String,
    sizes: &'static str,
    settings: &'static [&'static str],
}

impl Case {
    fn shipped(path: &str, sizes: &'static str) -> Case {
        let input = root().join(path).display().to_string();
        Case { folder: TempDir::new().expect("a folder"), input, sizes, settings: &[] }
    }

    fn written(name: &str, text: &str, sizes: &'static str) -> Case {
        let folder = TempDir::new().expect("a folder");
        let path = folder.path().join(name);
        std::fs::write(&path, text).expect("written");
        Case { folder, input: path.display().to_string(), sizes, settings: &[] }
    }

    fn run(&self, words: &[&str]) -> Ran {
        let ran = brooks(words).within(self.folder.path()).run();
        assert!(ran.code != 1 || size_in(&ran.stdout).is_none(), "{} advises, and fails:\n{}", ran.line, ran.stdout);
        ran
    }

    fn ask(&self, command: &str, more: &[&str]) -> Ran {
        let sizes: &[&str] = if command == "forecast" { &[] } else { &["-n", self.sizes] };
        // These two would try every architecture on a scenario that sweeps only one.
        let is_open = matches!(command, "compare" | "optimal") && self.input.contains(".yaml");
        let architecture: &[&str] = if is_open { &["-a", "self_claim"] } else { &[] };
        self.run(&[&[command, self.input.as_str()][..], sizes, architecture, self.settings, more].concat())
    }

    fn file(&self, name: &str) -> String {
        std::fs::read_to_string(self.folder.path().join(name)).expect("written")
    }

    /// Asserts the advice of the text, Markdown, the page, and these places in JSON.
    #[track_caller]
    fn assert_advises(&self, command: &str, pointers: &[&str], size: Option<u64>) {
        let text = self.ask(command, &["--html", "page.html"]);
        let markdown = self.ask(command, &["--format", "markdown"]);
        for output in [&text.stdout, &markdown.stdout, &self.file("page.html")] {
            assert_eq!(size_in(output), size, "{}\n{output}\n{}", text.line, text.stderr);
        }
        assert_json(&self.ask(command, &["--format", "json"]), pointers, size);
    }

    /// Asserts the advice of a sweep, fresh and stored, of the library, and of `compare`.
    #[track_caller]
    fn assert_sweeps_advise(&self, size: u64) {
        let places = ["/answer/advised/0/agents", "/summary/fixed/best/0/agents_least", "/advice/0/agents"];
        self.assert_advises("sweep", &places, Some(size));
        self.ask("sweep", &["-o", "shards", "--shard", "1/1"]).done();
        for words in [&["merge", "shards", "-o", "all"][..], &["report", "all"]] {
            assert_eq!(size_in(&self.run(words).done()), Some(size), "{words:?}");
            assert_json(&self.run(&[words, &["--format", "json"]].concat()), &places[..2], Some(size));
        }
        assert_eq!(size_in(&self.file("all/report.html")), Some(size));
        self.assert_advises("compare", &places[..1], Some(size));
    }

    #[track_caller]
    fn assert_library_advises(&self, size: u64) {
        let files: Files = Arc::new(|name| std::fs::read(name).map_err(|error| error.to_string()));
        let settings = self.settings.iter().filter_map(|setting| setting.split_once('='));
        let changes = settings.fold(Changes::default(), |changes, (path, value)| changes.set(path, value));
        let job = Job::open(&self.input, &files)
            .and_then(|job| job.with(&changes.axis("agents", self.sizes)))
            .expect("valid");
        let answer = job.sweep().expect("an answer");
        assert_eq!(answer.advised_size().map(u64::from), Some(size));
        for output in [answer.headline().join(" "), answer.to_text(), answer.to_markdown(), answer.to_html()] {
            assert_eq!(size_in(&output), Some(size), "{output}");
        }
        assert_eq!(answer.to_csv(), self.ask("sweep", &["--format", "csv"]).done());
        assert_eq!(answer.to_json()["advice"], self.ask("sweep", &["--format", "json"]).json()["advice"]);
    }

    #[track_caller]
    fn assert_refers_to_sweep(&self, words: &[&str]) {
        let ran = self.run(&[words, &[&self.input]].concat()).fails(2, "brooks sweep");
        assert_eq!(
            (ran.stdout.as_str(), ran.stderr.lines().filter(|line| !line.starts_with("note:")).count()),
            ("", 1)
        );
    }
}

/// Returns the number in the first "Use 4" or "Use a concurrency of 4".
fn size_in(output: &str) -> Option<u64> {
    let number = |(at, _): (usize, &str)| {
        let rest = output[at + 4..].trim_start_matches("a concurrency of ");
        rest.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()
    };
    output.match_indices("Use ").find_map(number)
}

#[track_caller]
fn assert_json(ran: &Ran, pointers: &[&str], size: Option<u64>) {
    let json: Value = serde_json::from_str(&ran.stdout).unwrap_or_else(|_| panic!("{}\n{}", ran.line, ran.stderr));
    for pointer in pointers {
        assert_eq!(json.pointer(pointer).and_then(Value::as_u64), size, "{} at {pointer}", ran.line);
    }
    for (at, _) in ran.stdout.match_indices("\"Use ") {
        assert_eq!(size_in(&ran.stdout[at..]), size, "{}", ran.line);
    }
    assert!(size.is_none() || !ran.stdout.contains("none is advised"), "{}", ran.line);
}

#[test]
fn commands_agree_on_advice_for_scenario() {
    let case = Case::written("job.yaml", SCENARIO, "1,2,4,8");
    case.assert_sweeps_advise(4);
    case.assert_library_advises(4);
    case.assert_advises("optimal", &["/advised/agents"], Some(4));
    case.assert_advises("forecast", &["/advice/agents"], Some(4));
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn commands_agree_on_advice_for_stream() {
    let case = Case::written("desk.yaml", STREAM, "1,2,4,8");
    case.assert_sweeps_advise(4);
    case.assert_library_advises(4);
    case.assert_advises("optimal", &["/advised/agents"], Some(4));
    case.assert_advises("forecast", &["/advice/agents"], Some(4));
    let asked = ["sweep", "compare", "optimal", "forecast"].map(|command| case.ask(command, &[]).done());
    for text in asked.into_iter().chain([case.run(&["run", &case.input, "-n4"]).done()]) {
        assert!(text.lines().next().is_some_and(|line| line.contains("response time")), "{text}");
    }
    let json = case.ask("sweep", &["--set", "diagnosis.runs=2", "--format", "json"]).done();
    assert!(json.contains("\"arrivals\"") && !json.contains("whole_tasks"));
}

#[test]
fn stream_advice_uses_response_time_regardless_of_metric() {
    for metric in ["quality", "cost", "llm_calls"] {
        let case = Case::written("desk.yaml", &format!("{STREAM}metric: {metric}"), "2,4");
        assert_eq!(size_in(&case.ask("sweep", &[]).done()), Some(4), "{metric}");
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_commands_agree_on_the_advice_for_a_plan() {
    let case = Case { settings: &NO_CAUSES, ..Case::written("plan.md", PLAN, "1,2") };
    case.assert_sweeps_advise(1);
    case.assert_library_advises(1);
    case.assert_advises("optimal", &["/advised/agents"], Some(1));
    case.assert_advises("forecast", &["/advice/agents"], Some(1));
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_commands_agree_on_the_advice_for_a_session() {
    let case = Case { settings: &NO_CAUSES, ..Case::shipped("docs/annex/session", "1,2") };
    let size = size_in(&case.ask("sweep", &[]).done()).expect("advice");
    case.assert_sweeps_advise(size);
    case.assert_advises("replay", &["/answer/advised/0/agents"], Some(size));
    case.assert_advises("optimal", &["/advised/agents"], Some(size));
    case.assert_refers_to_sweep(&["forecast"]);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn commands_agree_on_advice_for_workflow() {
    // The rule for teams would advise 1 here, but the recorded concurrency of 2 is faster.
    const SLOW_WRITER: [&str; 4] = ["--set", "roles.writer.time_factor=200", "--set", "diagnosis.runs=0"];
    for (settings, size) in [(&NO_CAUSES[..], 8), (&SLOW_WRITER, 2)] {
        let case = Case { settings, ..Case::shipped("traces/research.steps.jsonl", "1,2,4,8") };
        case.assert_sweeps_advise(size);
        case.assert_library_advises(size);
        case.assert_advises("replay", &["/answer/advised/0/agents"], Some(size));
        case.assert_advises("optimal", &["/advised/agents"], Some(size));
        case.assert_refers_to_sweep(&["forecast"]);
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_only_the_optimal_command_withholds_advice_for_a_workflow_that_often_fails() {
    let case = Case { settings: &FAILURES, ..Case::shipped("traces/research.steps.jsonl", "1,8") };
    case.assert_sweeps_advise(8);
    case.assert_library_advises(8);
    // Only `optimal` demands that 99 % of the runs complete.
    case.assert_advises("optimal", &["/advised/agents", "/best/agents"], None);
    case.ask("optimal", &[]).fails(1, "No concurrency completes 99 % of its runs");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn sweep_and_library_agree_on_advice_for_pilot() {
    let answer = |index: usize| format!("{},{},0.01\n", index / 5, usize::from(index % 5 != index / 5 % 5));
    let table = format!("task,right,cost\n{}", (0..500).map(answer).collect::<String>());
    let case = Case::written("answers.csv", &table, "1,3");
    case.assert_advises("sweep", &["/advice/0/agreement.of"], Some(3));
    case.assert_library_advises(3);
    for command in ["compare", "optimal", "forecast", "run", "plan"] {
        case.assert_refers_to_sweep(&[command]);
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_output_for_a_workflow_avoids_agent_terminology() {
    let case = Case::shipped("traces/research.steps.jsonl", "");
    let between = "roles.writer.time_factor=0.5,roles.writer.time_factor=1";
    let commands: [&[&str]; 10] = [
        &["sweep", "-o", "out"],
        &["compare"],
        &["compare", "--between", between, "-v"],
        &["optimal", "--svg", "front.svg"],
        &["optimal", "--between", between, "-n", "2,4"],
        &["optimal", "--deadline", "1s"],
        &["run", "--timeline", "timeline.svg"],
        &["plan"],
        &["analyze"],
        &["replay", "-n", "2,4"],
    ];
    let assert_own_words = |name: &str, output: &str| {
        // Style sheets and scripts are not read.
        let body = output.rsplit("</style>").next().unwrap_or_default();
        let text = body.split("<script type=\"module\">").next().unwrap_or_default().to_lowercase();
        for word in ["agent", "board", "self_claim", "makespan"] {
            let at = text.find(word).map(|at| &text[text.floor_char_boundary(at.saturating_sub(80))..at + word.len()]);
            assert_eq!(at, None, "{name}");
        }
    };
    for words in commands {
        let ran = case.run(&[words, &[&case.input, "--html", "page.html"]].concat());
        assert!(ran.code <= 1, "{}", ran.stderr);
        let without_path = |text: &str| text.replace(&case.input, "");
        assert_own_words(&ran.line, &without_path(&(ran.stdout + &ran.stderr)));
        assert_own_words(&ran.line, &without_path(&case.file("page.html")));
    }
    for name in ["out/curve.svg", "front.svg", "timeline.svg"] {
        assert_own_words(name, &case.file(name).replace("</style>", ""));
    }
}

#[test]
fn prices_flag_is_accepted_only_for_recordings() {
    let case = Case::shipped("traces/research.steps.jsonl", "2");
    std::fs::write(case.folder.path().join("prices.yaml"), "models: { gpt-4.1: { input: 1000, output: 1000 } }")
        .expect("written");
    for command in ["sweep", "compare", "optimal", "run"] {
        let text = case.ask(command, &["--prices", "prices.yaml"]).done();
        assert!(text.contains("$2"), "{text}");
        case.run(&[command, "hello", "--prices", "prices.yaml"]).fails(2, "--prices applies to a recording");
    }
}

#[test]
fn optimising_for_load_needs_a_workflow_and_rejects_the_budget_flag() {
    let case = Case::shipped("traces/research.steps.jsonl", "2");
    case.ask("optimal", &["--objective", "load", "--budget", "1usd"]).fails(2, "--budget does not apply");
    case.run(&["optimal", "hello", "--objective=load"]).fails(2, "only a workflow");
}

#[test]
fn saved_workflow_report_matches_its_sweep_and_says_if_it_is_incomplete() {
    let case = Case { settings: &NO_CAUSES, ..Case::shipped("traces/research.steps.jsonl", "1..8") };
    case.ask("sweep", &["-o", "half", "--shard", "1/2"]).done();
    let report = case.run(&["report", "half"]).fails(3, "points are missing");
    assert!(report.stdout.contains("concurrency") && !report.stdout.contains("agent"), "{}", report.stdout);
    assert!(report.stdout.starts_with("Incomplete"), "{}", report.stdout);
    assert!(case.file("half/report.html").contains("Incomplete: these results cover only"));

    let sampled = ["-o", "lhs", "--design", "lhs:3", "--axis", "roles.writer.time_factor=0.5..2", "--format", "json"];
    let fresh = case.ask("sweep", &sampled).json();
    let stored = case.run(&["report", "lhs", "--format", "json"]).json();
    assert_eq!(fresh["answer"]["advised"], stored["answer"]["advised"]);
    assert_eq!(fresh["answer"]["headline"], stored["verdict"]);
}

#[test]
fn sweep_says_fastest_of_best_quality_when_a_faster_team_is_worse() {
    let scenario = "
workload: { fork_join: { stages: 1, width: 20 } }
sweep:
  team.profile:
    - { latency: 30s, prices: { output: 10 } }
    - { latency: 29s, prices: { output: 20 }, error_rate: 0.5, detection: 0 }
replications: 10
";
    let case = Case::written("job.yaml", scenario, "2,4");
    let text = case.ask("sweep", &NO_CAUSES).done();
    assert!(text.contains("It is the fastest team of the best quality"), "{text}");
    let plain = Case::written("job.yaml", SCENARIO, "1,2,4").ask("sweep", &NO_CAUSES).done();
    assert!(plain.contains("One agent for each parallel task is fastest"), "{plain}");
}
