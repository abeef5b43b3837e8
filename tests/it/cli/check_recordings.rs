//! `check` and `diff` on recordings of an application whose model varies.

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks, run_outside_ci as run};
use crate::support::json::{number, text_of};
use crate::support::text::flat;

/// A router, three researchers side by side with a search each, and a writer. Fields are changes to it.
#[derive(Clone, Copy)]
struct App {
    requests: u64,
    /// With 0, replies and times repeat, as from a mock.
    seed: u64,
    first_input: u64,
    provider_delay: f64,
    /// Seconds that every call waits longer for its first token.
    queue: f64,
    /// The share by which decoding is slower.
    decoding_delay: f64,
    /// Times vary, but the lengths of replies do not.
    has_fixed_replies: bool,
    /// Tokens that the writer reads from the prompt cache, and that a look-up after the router embeds.
    cached: u32,
    embedded: u32,
    search_delay: f64,
    writer_delay: f64,
    longer_replies: f64,
    longer_prompt: u32,
    router_model: Option<&'static str>,
    added_role: Option<&'static str>,
    is_sequential: bool,
    /// The search fails in this many requests.
    failures: u64,
    /// Calls of a further role in each request that fails.
    retries: u32,
    /// Seconds that one search in every tenth request takes longer.
    stall: f64,
    /// A tool runs beside the writer, and ends before it.
    has_audit: bool,
    token_limit: f64,
    /// Further calls of the editor in every tenth request.
    revisions: u32,
}

const BASE: App = App {
    requests: 40,
    seed: 1,
    first_input: 0,
    provider_delay: 0.0,
    queue: 0.0,
    decoding_delay: 0.0,
    has_fixed_replies: false,
    cached: 0,
    embedded: 0,
    search_delay: 0.0,
    writer_delay: 0.0,
    longer_replies: 0.0,
    longer_prompt: 0,
    router_model: None,
    added_role: None,
    is_sequential: false,
    failures: 0,
    retries: 0,
    stall: 0.0,
    has_audit: false,
    token_limit: f64::INFINITY,
    revisions: 0,
};
const AGAIN: App = App { seed: 2, ..BASE };
/// The embedding has no name of its own, so its step is named after its span.
const EMBEDDING_STEP: &str = "span";
const MINI: &str = "gpt-4.1-mini";
const LARGE: &str = "gpt-4.1";
/// The relative tolerance for the figures of a finding, which the tests give to two digits.
const ROUNDING: f64 = 0.025;

/// The spans of one request.
struct Spans {
    app: App,
    request: u64,
    list: Vec<Value>,
}

impl Spans {
    /// Returns a factor from 0.7 to 1.3.
    fn luck(&self, key: u64) -> f64 {
        let text = format!("{} {} {} {key}", self.app.seed, self.request, self.list.len());
        let bits = brooks::internal::engine::key_of(&text).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 40;
        if self.app.seed == 0 { 1.0 } else { 0.7 + 0.6 * bits as f64 / f64::from(1 << 24) }
    }

    fn add(&mut self, [id, parent]: [usize; 2], [start, end]: [f64; 2], has_failed: bool, attributes: &Value) {
        let time = |at: f64| ((1_800_000_000 + 100 * self.request) * 1_000_000_000 + (at * 1e9) as u64).to_string();
        let attributes = attributes.as_object().into_iter().flatten().map(|(key, value)| {
            json!({ "key": key, "value": { if value.is_string() { "stringValue" } else { "intValue" }: value } })
        });
        let id_of = |id: usize| if id == 0 { String::new() } else { format!("{:08x}{id:08x}", self.request) };
        self.list.push(json!({
            "traceId": format!("{:032x}", self.request), "spanId": id_of(id), "parentSpanId": id_of(parent), "name": "span",
            "startTimeUnixNano": time(start), "endTimeUnixNano": time(end), "attributes": attributes.collect::<Value>(),
            "status": { "code": if has_failed { 2 } else { 1 } },
        }));
    }

    /// Adds an agent with one call, and a search if it is a researcher. Returns its end.
    fn agent(&mut self, role: &str, model: &str, start: f64, [input, output]: [f64; 2], delay: f64) -> f64 {
        let id = self.list.len() + 2;
        let app = self.app;
        let output = if app.has_fixed_replies { output } else { (output * self.luck(0)).round() };
        let (output, finish) = if output > app.token_limit { (app.token_limit, "length") } else { (output, "stop") };
        let seconds = 1.0 + app.queue + output / 100.0 * (1.0 + app.decoding_delay);
        let mut end = start + seconds * self.luck(1) * (1.0 + app.provider_delay + delay);
        let call = json!({
            "gen_ai.operation.name": "chat", "gen_ai.request.model": model, "gen_ai.response.finish_reasons": finish,
            "gen_ai.usage.input_tokens": input as u32, "gen_ai.usage.output_tokens": output as u32,
            "gen_ai.usage.cache_read.input_tokens": if role == "writer" { app.cached } else { 0 },
        });
        self.add([id + 1, id], [start, end], false, &call);
        if role == "researcher" {
            let stall = if self.request.is_multiple_of(10) && id == 4 { app.stall } else { 0.0 };
            let times = [end, end + 2.0 * self.luck(2) * (1.0 + app.search_delay) + stall];
            let tool = json!({ "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search" });
            self.add([id + 2, id], times, self.request <= app.failures, &tool);
            end = times[1];
        }
        let agent = json!({ "gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": role });
        self.add([id, 1], [start, end], false, &agent);
        end
    }
}

impl App {
    fn request(self, request: u64) -> String {
        let mut spans = Spans { app: self, request, list: Vec::new() };
        let mut routed = spans.agent("router", self.router_model.unwrap_or(MINI), 0.0, [800.0, 40.0], 0.0);
        if self.embedded > 0 {
            let embedding = json!({
                "gen_ai.operation.name": "embeddings", "gen_ai.request.model": "text-embedding-3-small",
                "gen_ai.usage.input_tokens": self.embedded,
            });
            spans.add([spans.list.len() + 2, 1], [routed, routed + 0.1], false, &embedding);
            routed += 0.1;
        }
        let mut end = routed;
        for _ in 0..3 {
            let start = if self.is_sequential { end } else { routed };
            end = end.max(spans.agent("researcher", MINI, start, [500.0, 120.0], 0.0));
        }
        if request > self.failures {
            let tokens = [f64::from(1000 + self.longer_prompt), 300.0 * (1.0 + self.longer_replies)];
            if self.has_audit {
                let tool = json!({ "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "audit" });
                spans.add([spans.list.len() + 2, 1], [end, end + 2.0], false, &tool);
            }
            end = spans.agent("writer", LARGE, end, tokens, self.writer_delay);
            end = spans.agent("editor", LARGE, end, [600.0, 80.0], 0.0);
            for _ in (0..self.revisions).filter(|_| request.is_multiple_of(10)) {
                end = spans.agent("editor", LARGE, end, [600.0, 80.0], 0.0);
            }
            end = self.added_role.map_or(end, |role| spans.agent(role, LARGE, end, [700.0, 100.0], 0.0));
        }
        for _ in (0..self.retries).filter(|_| request <= self.failures) {
            end = spans.agent("repairer", LARGE, end, [2000.0, 200.0], 0.0);
        }
        let input = json!({ "input.value": format!("secret ticket {}", request + self.first_input) });
        spans.add([1, 0], [0.0, end], request <= self.failures, &input);
        json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": spans.list }] }] }).to_string() + "\n"
    }

    fn write(self, folder: &TempDir, name: &str) {
        let lines: String = (1..=self.requests).map(|request| self.request(request)).collect();
        std::fs::write(folder.path().join(name), lines).unwrap();
    }
}

/// Returns a folder with a baseline of `old`, which is also in old.jsonl.
fn recorded(old: App) -> TempDir {
    let folder = TempDir::new().unwrap();
    old.write(&folder, "old.jsonl");
    old.write(&folder, "app.jsonl");
    run(&folder, "baseline record app.jsonl -n 1,3").done();
    folder
}

fn check(folder: &TempDir, new: App, flags: &str) -> Ran {
    new.write(folder, "app.jsonl");
    run(folder, format!("check {flags}").trim_end())
}

/// Returns the finding of a comparison with which the headline starts.
#[track_caller]
fn leading_finding<'a>(comparison: &'a Value, headline: &str) -> &'a Value {
    let findings = comparison["findings"].as_array().expect("findings");
    let leading = findings.iter().find(|finding| headline.starts_with(text_of(finding)));
    leading.unwrap_or_else(|| panic!("none of {findings:?} starts\n{headline}"))
}

/// Runs a `check` that must fail, and returns the finding in its headline.
#[track_caller]
fn regression(folder: &TempDir) -> Value {
    let screen = run(folder, "check").exits(1).stdout;
    let document = run(folder, "check --format json").json_with_code(1);
    leading_finding(&document["scenarios"][0], screen.strip_prefix("fail: app: ").expect(&screen)).clone()
}

/// Asserts that a step got worse, with the `expected` fields. Their `text` is only a part of the finding's text.
#[track_caller]
fn assert_worse(finding: &Value, step: &str, expected: &Value) {
    assert_eq!([&finding["step"], &finding["verdict"]], [step, "worse"], "{finding}");

    for (key, value) in expected.as_object().expect("an object") {
        let agrees = match value {
            Value::Number(_) => (number(&finding[key]) - number(value)).abs() <= ROUNDING * number(value) + 1e-9,
            Value::String(part) if key == "text" => text_of(finding).contains(part),
            _ => finding[key] == *value,
        };
        assert!(agrees, "{key} is not {value} in {finding}");
    }
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn slow_the_check_and_diff_commands_blame_the_same_step_for_a_regression() {
    let folder = recorded(BASE);
    for (new, step, expected) in [
        (
            App { added_role: Some("fact_check"), ..AGAIN },
            "fact_check",
            json!({ "figure": "calls", "before": 0, "now": 1, "text": "is new: 2." }),
        ),
        (App { search_delay: 1.0, ..AGAIN }, "search", json!({ "figure": "call_s" })),
        (App { writer_delay: 1.0, ..AGAIN }, "writer", json!({ "figure": "call_s" })),
        (App { longer_replies: 0.6, ..AGAIN }, "writer", json!({ "figure": "output_tokens" })),
        (
            App { longer_prompt: 500, ..AGAIN },
            "writer",
            json!({ "figure": "input_tokens", "before": 1000, "now": 1500, "cost": 0.001 }),
        ),
        (
            App { router_model: Some(LARGE), ..AGAIN },
            "router",
            json!({ "figure": "model", "before": 0, "now": 1, "text": "gpt-4.1 instead of gpt-4.1-mini" }),
        ),
        (App { is_sequential: true, ..AGAIN }, "researcher", json!({ "figure": "overlap_s", "now": 0 })),
        (
            App { failures: 8, ..AGAIN },
            "search",
            json!({ "figure": "failed_requests", "before": 0, "now": 8, "text": "8 of 40" }),
        ),
    ] {
        let checked = check(&folder, new, "").exits(1).stdout;
        let diff = run(&folder, "diff old.jsonl app.jsonl --format json").json();
        let finding = leading_finding(&diff, checked.strip_prefix("fail: app: ").expect(&checked));
        assert_worse(finding, step, &expected);
        let headline = checked.lines().next().unwrap().trim_start_matches("fail: app: ");
        // Only a check appends the times of a much longer recording.
        let headline = headline.split("; the average request takes").next().unwrap();
        assert_eq!(diff["verdict"][0], format!("Compared with old.jsonl, {headline}."));
        assert_eq!(diff["steps"][0]["name"], step);
        for figure in ["time_s", "cost", "calls"] {
            let sum: f64 = diff["steps"].as_array().unwrap().iter().map(|step| step[figure].as_f64().unwrap()).sum();
            assert!((sum - diff["requests"]["change"][figure].as_f64().unwrap()).abs() < 1e-9, "{figure}");
        }
        let cost = diff["further"].as_array().unwrap().iter().find(|figure| figure["name"] == "cost").unwrap();
        assert_eq!(cost["means"][1], diff["requests"]["change"]["now"]["cost"]);
        let [steps, uses] = [&diff["requests"]["change"]["time_s"], &diff["makespan_s"]["difference"]["mean"]];
        assert!((steps.as_f64().unwrap() - uses.as_f64().unwrap()).abs() < 1e-3, "{steps} {uses}");
    }
}

#[test]
fn a_harmless_recording_passes_with_an_upper_bound_on_any_regression() {
    let folder = recorded(BASE);
    let again = check(&folder, AGAIN, "").done();
    assert!(again.starts_with("pass: app: no regression found in 40 requests: at most "), "{again}");
    let slow_day = check(&folder, App { provider_delay: 0.4, ..AGAIN }, "").done();
    assert!(slow_day.contains("put down to the provider"), "{slow_day}");
    let json = run(&folder, "check --format json").done();
    assert!(!json.contains("equivalent") && !json.contains("worse"), "{json}");
    run(&folder, "check --strict").exits(1);
    let other_inputs = check(&folder, App { first_input: 100, ..AGAIN }, "--tolerance completed=20%").done();
    assert!(other_inputs.contains("unpaired"), "{other_inputs}");
    assert!(!std::fs::read_to_string(folder.path().join("baselines/app.json")).unwrap().contains("secret"));
}

#[test]
fn check_asks_for_more_requests_when_too_few_to_decide() {
    let folder = recorded(App { requests: 1, ..BASE });
    for new in [AGAIN, App { added_role: Some("fact_check"), ..AGAIN }, App { failures: 1, ..AGAIN }] {
        let text = check(&folder, App { requests: 1, ..new }, "--github").exits(4).stdout;
        assert!(text.contains("::warning") && text.contains("to decide, record about 30 requests"), "{text}");
        assert!(!text.contains("--reps") && !text.contains("equivalent"), "{text}");
    }
}

#[test]
fn check_decides_from_one_request_if_replies_are_deterministic() {
    let mock = App { requests: 1, seed: 0, ..BASE };
    let folder = recorded(mock);
    assert!(check(&folder, App { search_delay: 0.01, ..mock }, "").done().contains("both points equivalent"));
    for (new, step, expected) in [
        (App { search_delay: 0.3, ..mock }, "search", json!({ "figure": "call_s", "before": 2.0, "now": 2.6 })),
        (
            App { added_role: Some("fact_check"), ..mock },
            "fact_check",
            json!({ "figure": "calls", "before": 0, "now": 1, "text": "is new" }),
        ),
        (App { is_sequential: true, ..mock }, "researcher", json!({ "figure": "overlap_s", "now": 0 })),
    ] {
        new.write(&folder, "app.jsonl");
        let finding = regression(&folder);
        assert_worse(&finding, step, &expected);
        let text = flat(&run(&folder, "diff old.jsonl app.jsonl").done());
        assert!(text.starts_with(&format!("Compared with old.jsonl, {}", text_of(&finding))), "{text}");
    }
}

#[test]
fn one_more_failed_request_is_a_regression_when_replies_are_deterministic() {
    let mock = App { requests: 5, seed: 0, ..BASE };
    let folder = recorded(mock);
    App { failures: 1, ..mock }.write(&folder, "app.jsonl");
    let expected = json!({ "figure": "failed_requests", "before": 0, "now": 1, "text": "1 of 5" });
    assert_worse(&regression(&folder), "search", &expected);
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn cost_tolerance_decides_whether_longer_prompt_fails_check() {
    let folder = recorded(BASE);
    let new = App { longer_prompt: 500, ..AGAIN };
    check(&folder, new, "--tolerance cost=30%").done();
    check(&folder, new, "--tolerance cost=1%").exits(1);
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn calls_without_a_price_are_compared_by_their_tokens() {
    let own = App { requests: 20, router_model: Some("own-model"), ..BASE };
    let folder = recorded(own);
    let new = App { seed: 2, longer_prompt: 1000, ..own };
    let longer_prompt = |cost: f64| json!({ "figure": "input_tokens", "before": 1000, "now": 2000, "cost": cost });
    assert!(check(&folder, new, "").exits(1).stdout.contains("; compared by tokens"));
    assert_worse(&regression(&folder), "writer", &longer_prompt(0.002));
    App { seed: 2, ..own }.write(&folder, "app.jsonl");
    let path = folder.path().join("app.jsonl");
    std::fs::write(&path, std::fs::read_to_string(&path).unwrap().replace(":800}", ":1800}")).unwrap();
    let expected = json!({ "figure": "input_tokens", "before": 800, "now": 1800, "text": ": 1.0 k tokens more" });
    assert_worse(&regression(&folder), "router", &expected);
    new.write(&folder, "app.jsonl");
    let prices = [MINI, LARGE, "own-model"].map(|model| format!("{model}: {{input: 5, output: 5}}")).join(", ");
    std::fs::write(folder.path().join("prices.yaml"), format!("models: {{{prices}}}")).unwrap();
    let text = run(&folder, "diff old.jsonl app.jsonl --prices prices.yaml").done();
    let diff = run(&folder, "diff old.jsonl app.jsonl --prices prices.yaml --format json").json();
    assert_worse(
        leading_finding(&diff, flat(&text).trim_start_matches("Compared with old.jsonl, ")),
        "writer",
        &longer_prompt(0.005),
    );
    assert!(run(&folder, "check --prices prices.yaml").exits(1).stdout.contains("$0.0050 more per request"));
    own.write(&folder, "app.jsonl");
    run(&folder, "baseline record app.jsonl --prices prices.yaml").done();
    run(&folder, "check --strict").done();
    // The baseline remembers its prices, also when it is replaced.
    assert!(check(&folder, new, "").exits(1).stdout.contains("$0.0050 more per request"));
    run(&folder, "baseline accept").done();
    assert!(check(&folder, own, "").exits(1).stdout.contains("$0.0050 less per request"));
    let setting = format!("workload.prices={{{prices}}}");
    brooks(&["baseline", "record", "app.jsonl", "--set", &setting]).within(&folder).run().done();
    new.write(&folder, "app.jsonl");
    assert_worse(&regression(&folder), "writer", &longer_prompt(0.005));
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn check_reports_price_changes_without_failing() {
    let folder = recorded(BASE);
    let write_prices = |input: u32| {
        let prices = [MINI, LARGE].map(|model| format!("{model}: {{input: {input}, output: 5}}")).join(", ");
        std::fs::write(folder.path().join("prices.yaml"), format!("models: {{{prices}}}")).unwrap();
    };
    write_prices(1);
    run(&folder, "baseline record app.jsonl --prices prices.yaml").done();
    assert!(!check(&folder, AGAIN, "").done().contains("present prices"));
    write_prices(3);
    let text = run(&folder, "check").done();
    assert!(text.contains("billed at the present prices") && text.contains("1 -> 3"), "{text}");
}

#[test]
fn check_blames_tool_errors_rather_than_their_retry_waits() {
    let write = |folder: &TempDir, app: App, has_error: bool| {
        let request = |request: u64| {
            let mut spans = Spans { app, request, list: Vec::new() };
            if has_error {
                let search = json!({ "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search" });
                spans.add([100, 1], [0.0, 0.1], true, &search);
            }
            let end = spans.agent("researcher", MINI, if has_error { 30.0 } else { 0.0 }, [500.0, 100.0], 0.0);
            spans.add([1, 0], [0.0, end], false, &json!({ "input.value": format!("question {request}") }));
            json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": spans.list }] }] }).to_string() + "\n"
        };
        std::fs::write(folder.path().join("app.jsonl"), (1..=40).map(request).collect::<String>()).unwrap();
    };
    let folder = TempDir::new().unwrap();
    write(&folder, BASE, false);
    run(&folder, "baseline record app.jsonl").done();
    write(&folder, AGAIN, true);
    assert_verdict(&folder, 1, "search has errors in 100 %");
    assert!(run(&folder, "check").exits(1).stdout.contains("(between steps)"));
}

#[test]
fn job_summary_of_recording_shows_step_table_and_chart() {
    let folder = recorded(BASE);
    App { added_role: Some("<b>|new"), ..AGAIN }.write(&folder, "app.jsonl");
    let path = folder.path().join("summary.md");
    let ran =
        brooks("check --github --junit junit.xml").within(&folder).env("GITHUB_STEP_SUMMARY", &path).run().exits(1);
    assert!(
        ran.stdout.contains("::error file=app.jsonl,line=1,title=brooks check%3A app::<b>|new is new"),
        "{}",
        ran.stdout
    );
    let summary = std::fs::read_to_string(path).unwrap();
    for expected in ["app: steps of a request", "= request", "xychart-beta", "the recording changed since"] {
        assert!(summary.contains(expected), "{expected}: {summary}");
    }
    assert!(!summary.contains("the rules") && !summary.contains("<b>|"), "{summary}");
    assert!(std::fs::read_to_string(folder.path().join("junit.xml")).unwrap().contains("new: calls"));
}

#[test]
fn accepted_recording_becomes_the_baseline() {
    let folder = recorded(BASE);
    check(&folder, App { search_delay: 1.0, ..AGAIN }, "").exits(1);
    assert!(run(&folder, "baseline review").done().starts_with("app: search takes "));
    run(&folder, "baseline accept").done();
    assert!(run(&folder, "check").done().contains("both points identical"));
    assert!(check(&folder, BASE, "").exits(1).stdout.contains("less per request"));
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn check_notices_scenario_edit_made_along_with_new_recording() {
    let folder = recorded(BASE);
    let write = |factor: u32| {
        let text = format!(
            "name: app\nworkload: {{ workflow: app.jsonl }}\nroles: {{ writer: {{ time_factor: {factor} }} }}\n"
        );
        std::fs::write(folder.path().join("app.yaml"), text).unwrap();
    };
    write(1);
    run(&folder, "baseline record app.yaml --replace").done();
    check(&folder, AGAIN, "").done();
    write(2);
    assert!(check(&folder, AGAIN, "").exits(4).stdout.contains("change one at a time"));
    check(&folder, BASE, "").exits(1);
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn slow_a_slower_provider_passes_the_check_with_a_note_in_the_headline() {
    for old in [BASE, App { has_fixed_replies: true, ..BASE }] {
        let folder = recorded(old);
        let again = App { seed: 2, ..old };
        for new in [App { queue: 3.0, ..again }, App { decoding_delay: 1.5, ..again }] {
            let text = check(&folder, new, "--markdown summary.md").done();
            let line = text.lines().next().unwrap();
            assert!(
                line.starts_with("pass: app: a request took ") && line.contains("assumed to be the provider's"),
                "{text}"
            );
            let summary = std::fs::read_to_string(folder.path().join("summary.md")).unwrap();
            assert!(summary.lines().nth(2).unwrap().contains("a request took "), "{summary}");
        }
    }
}

#[test]
fn fewer_calls_in_a_request_pass_only_with_a_new_baseline() {
    let mock = App { requests: 10, seed: 0, ..BASE };
    for old in [App { added_role: Some("fact_check"), ..mock }, App { added_role: Some("editor"), ..mock }] {
        let folder = recorded(old);
        let text = flat(&check(&folder, mock, "--allow-better").exits(1).stdout);
        assert!(text.contains("may mean that work was lost") && !text.contains("this is better"), "{text}");

        run(&folder, "baseline record app.jsonl -n 1,3").done();
        run(&folder, "check").done();
    }
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn slow_swapping_the_recordings_reverses_the_verdict_of_diff() {
    let folder = TempDir::new().unwrap();
    BASE.write(&folder, "old.jsonl");
    for (new, step, figure) in [
        (App { is_sequential: true, ..AGAIN }, "researcher", "overlap_s"),
        (App { writer_delay: 1.0, provider_delay: 0.3, ..AGAIN }, "writer", "call_s"),
    ] {
        new.write(&folder, "new.jsonl");
        for (files, verdict) in [("old.jsonl new.jsonl", "worse"), ("new.jsonl old.jsonl", "better")] {
            let diff = run(&folder, &format!("diff {files} --format json")).json();
            let first = &diff["findings"][0];
            assert_eq!([&first["step"], &first["figure"], &first["verdict"]], [step, figure, verdict]);
            assert!(
                diff["findings"].as_array().unwrap().iter().all(|it| it["verdict"] == verdict),
                "{}",
                diff["findings"]
            );
        }
    }
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn slow_reports_the_cost_of_lost_cache_hits_and_of_larger_embeddings() {
    let old = App { cached: 900, embedded: 5000, ..BASE };
    let folder = recorded(old);

    App { seed: 2, cached: 0, ..old }.write(&folder, "app.jsonl");
    let expected = json!({ "figure": "cached_share", "before": 0.9, "now": 0, "cost": 0.00135 });
    assert_worse(&regression(&folder), "writer", &expected);

    App { seed: 2, embedded: 105_000, ..old }.write(&folder, "app.jsonl");
    let expected =
        json!({ "figure": "input_tokens", "before": 5000, "now": 105_000, "cost": 0.002, "text": " embeds " });
    assert_worse(&regression(&folder), EMBEDDING_STEP, &expected);
}

/// Writes the new recording with some of its text replaced.
fn write_edited(folder: &TempDir, new: App, edits: &[(&str, &str)]) {
    new.write(folder, "app.jsonl");
    let path = folder.path().join("app.jsonl");
    let text = std::fs::read_to_string(&path).unwrap();
    std::fs::write(&path, edits.iter().fold(text, |text, (from, to)| text.replace(from, to))).unwrap();
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn check_counts_cost_of_failed_requests() {
    let old = App { failures: 8, retries: 1, ..BASE };
    let folder = recorded(old);
    check(&folder, App { seed: 2, ..old }, "").done();
    App { seed: 2, retries: 10, ..old }.write(&folder, "app.jsonl");
    assert_worse(&regression(&folder), "repairer", &json!({ "figure": "failed_request_cost", "text": "cost $0.0" }));
    // One costly failure proves nothing, but it doubles the bill.
    let text = check(&recorded(BASE), App { failures: 1, retries: 50, ..AGAIN }, "").exits(4).stdout;
    assert!(text.starts_with("inconclusive: app: repairer makes failed requests "), "{text}");
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn slow_the_diff_command_counts_the_whole_delay_of_a_parallel_tool_that_stalls() {
    let folder = TempDir::new().unwrap();
    let old = App { requests: 160, ..BASE };
    old.write(&folder, "old.jsonl");
    App { seed: 2, stall: 60.0, ..old }.write(&folder, "new.jsonl");
    let finding = &run(&folder, "diff old.jsonl new.jsonl --format json").json()["findings"][0];
    assert_eq!([&finding["step"], &finding["figure"], &finding["verdict"]], ["search", "call_s", "worse"]);
    assert!((5.0..7.0).contains(&finding["time_s"].as_f64().unwrap()), "{finding}");
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn renamed_steps_are_matched_to_baseline_steps() {
    let folder = recorded(BASE);
    let names = [("\"writer\"", "\"author\""), ("\"search\"", "\"lookup\"")];
    write_edited(&folder, AGAIN, &names);
    let text = run(&folder, "check").done();
    assert!(text.contains("writer to author") && text.contains("search to lookup"), "{text}");
    write_edited(&folder, App { longer_prompt: 500, ..AGAIN }, &names);
    assert_worse(&regression(&folder), "author", &json!({ "figure": "input_tokens", "before": 1000, "now": 1500 }));
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn missing_durations_make_check_inconclusive() {
    for untimed in [App { provider_delay: -1.0, ..BASE }, App { writer_delay: -1.0, ..BASE }] {
        let text = check(&recorded(BASE), untimed, "--allow-better").exits(4).stdout;
        assert!(text.starts_with("inconclusive: app: time not compared"), "{text}");
    }
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn missing_token_counts_make_check_inconclusive() {
    let folder = recorded(BASE);
    let keys = [("cache_read.input_tokens", "a"), ("input_tokens", "b"), ("output_tokens", "c"), ("gen_ai.usage", "x")];
    write_edited(&folder, AGAIN, &keys);
    let text = run(&folder, "check").exits(4).stdout;
    assert!(text.starts_with("inconclusive: app: router lacks token counts in 100 % of its calls"), "{text}");
    assert!(!text.contains(" less") && !text.contains("accept"), "{text}");
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn check_warns_when_new_recording_lacks_requests() {
    let folder = recorded(App { requests: 60, ..BASE });
    let requests = &check(&folder, AGAIN, "--format json").json()["scenarios"][0]["requests"];
    assert_eq!([&requests["missing"], &requests["recorded"][0]], [20, 60]);

    let text = check(&folder, AGAIN, "--github").done();
    assert!(text.lines().next().unwrap().ends_with("lacks 20 of 60 requests"), "{text}");
    assert!(text.contains("::warning"), "{text}");
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn check_csv_and_annotations_agree_with_the_verdict() {
    let folder = recorded(App { longer_prompt: 500, ..BASE });
    let csv = check(&folder, App { longer_prompt: 500, ..AGAIN }, "--format csv").done();
    assert!(csv.contains(",not judged") && csv.contains(",pass") && !csv.contains("inconclusive"), "{csv}");
    let text = check(&folder, AGAIN, "--github").exits(1).stdout;
    assert!(text.contains("this is better") && text.contains("app::writer reads"), "{text}");
}

#[test]
fn check_distinguishes_json_recording_from_baseline_of_same_name() {
    let folder = TempDir::new().unwrap();
    App { requests: 1, ..BASE }.write(&folder, "app.json");
    run(&folder, "baseline record app.json").done();
    assert!(run(&folder, "check app.json").done().contains("identical"));
    assert!(run(&folder, "check baselines/app.json").done().contains("identical"));
}

#[test]
fn baseline_stores_csv_column_mapping() {
    let folder = TempDir::new().unwrap();
    let write = |seconds: u32| {
        let rows: Vec<String> =
            (0..6).map(|row| format!("{},{},gpt-4.1,900,100\n", 100 * row, 100 * row + seconds)).collect();
        std::fs::write(
            folder.path().join("app.csv"),
            format!("t0,t1,model,input_tokens,output_tokens\n{}", rows.concat()),
        )
        .unwrap();
    };
    write(5);
    run(&folder, "baseline record app.csv --columns start=t0,end=t1").done();
    for line in ["check", "check app.csv"] {
        assert!(run(&folder, line).done().contains("identical"));
    }
    write(50);
    let text = brooks("check").within(&folder).env("CI", "true").run().exits(1).stdout;
    assert!(text.contains("--columns start=t0,end=t1"), "{text}");
}

#[test]
fn check_does_not_count_changed_arrivals_as_regression() {
    let folder = TempDir::new().unwrap();
    let write = |count: u32, interval: u32, input: u32| {
        let workflow = format!("[{{role: answer, time: 4s, input: {input}, output: 300}}]");
        let workload = format!("{{workflow: {workflow}, requests: {{count: {count}, interarrival: {interval}s}}}}");
        let text = format!("name: desk\nreplications: 10\nworkload: {workload}\nprices: {{input: 2, output: 8}}\n");
        std::fs::write(folder.path().join("desk.yaml"), text).unwrap();
    };
    write(20, 5, 2000);
    run(&folder, "baseline record desk.yaml").done();
    write(20, 6, 2000);
    assert!(run(&folder, "check").done().contains("times are compared and the time of the whole run is not"));
    write(40, 5, 2000);
    assert!(run(&folder, "check").done().contains("scaled from 20 arrivals to 40"));
    write(10, 5, 3000);
    let text = run(&folder, "check").exits(1).stdout;
    assert!(text.contains("cost +31.2 %"), "{text}");
}

/// Writes the requests for which `choose` returns an application.
fn write_mixed(folder: &TempDir, requests: u64, choose: impl Fn(u64) -> Option<App>) {
    let lines: String = (1..=requests).filter_map(|request| Some(choose(request)?.request(request))).collect();
    std::fs::write(folder.path().join("app.jsonl"), lines).unwrap();
}

#[track_caller]
fn assert_verdict(folder: &TempDir, code: i32, expected: &str) {
    let text = run(folder, "check").exits(code).stdout;
    assert!(text.lines().next().unwrap().contains(expected), "{text}");
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn check_is_inconclusive_when_unpaired_requests_could_hide_regression() {
    let folder = recorded(BASE);
    let other = App { first_input: 100, ..AGAIN };
    write_mixed(&folder, 40, |at| Some(if at % 4 == 0 { App { longer_prompt: 5000, ..other } } else { AGAIN }));
    assert_verdict(&folder, 4, "10 requests without a partner in the baseline averaged $0.01");
    write_mixed(&folder, 40, |at| Some(if at % 4 == 0 { other } else { AGAIN }));
    assert_verdict(&folder, 0, "not compared by step: 10 requests without a partner");
    write_mixed(&folder, 40, |at| (at % 4 != 1).then_some(AGAIN));
    assert_verdict(&folder, 4, "10 inputs left no calls");
    write_edited(&folder, App { requests: 42, ..AGAIN }, &[("ticket 41", "ticket 1"), ("ticket 42", "ticket 2")]);
    assert_verdict(&folder, 4, "2 additional requests had no new input");
}

#[test]
fn check_is_inconclusive_when_inputs_that_needed_no_calls_now_need_some() {
    let folder = TempDir::new().unwrap();
    write_mixed(&folder, 40, |at| (at % 4 != 1).then_some(BASE));
    run(&folder, "baseline record app.jsonl -n 3").done();
    AGAIN.write(&folder, "app.jsonl");
    assert_verdict(&folder, 4, "10 inputs had no calls in the baseline");
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn check_fails_on_slower_role_despite_faster_provider() {
    let text = check(&recorded(BASE), App { provider_delay: -0.4, writer_delay: 0.6, ..AGAIN }, "").exits(1).stdout;
    assert!(text.contains("writer takes") && !text.contains("this is better"), "{text}");
}

#[test]
fn rejects_recording_in_which_every_call_failed() {
    let folder = TempDir::new().unwrap();
    let mut spans = Spans { app: BASE, request: 1, list: Vec::new() };
    spans.add([1, 0], [0.0, 1.0], true, &json!({ "gen_ai.operation.name": "chat", "gen_ai.request.model": LARGE }));
    let export = json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": spans.list }] }] });
    std::fs::write(folder.path().join("app.jsonl"), export.to_string()).unwrap();
    let text = run(&folder, "baseline record app.jsonl").exits(2).stderr;
    assert!(text.contains("every model call failed"), "{text}");
}

#[test]
fn replay_bills_one_hour_cache_writes_at_higher_price() {
    let folder = TempDir::new().unwrap();
    let mut spans = Spans { app: BASE, request: 1, list: Vec::new() };
    let call = json!({
        "gen_ai.operation.name": "chat", "gen_ai.request.model": "claude-sonnet-4-5",
        "gen_ai.usage.input_tokens": 100_000, "gen_ai.usage.output_tokens": 2000,
        "gen_ai.usage.cache_creation.input_tokens": 100_000,
        "gen_ai.usage.cache_creation.ephemeral_1h_input_tokens": 100_000,
    });
    spans.add([1, 0], [0.0, 30.0], false, &call);
    let export = json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": spans.list }] }] });
    std::fs::write(folder.path().join("app.jsonl"), export.to_string()).unwrap();
    // Writes at $6 and output at $15 per million tokens.
    let text = run(&folder, "replay app.jsonl").done();
    assert!(text.contains("$0.63"), "{text}");
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn slow_a_change_in_routing_fails_the_check_only_if_the_inputs_are_the_same() {
    let folder = TempDir::new().unwrap();
    let write = |app: App, is_deep: fn(u64) -> bool| {
        write_mixed(&folder, 60, |at| Some(App { added_role: is_deep(at).then_some("legal"), ..app }));
    };
    for [old, new] in [[BASE, AGAIN], [App { seed: 0, ..BASE }; 2]] {
        write(old, |at| at % 5 == 0);
        run(&folder, "baseline record app.jsonl -n 3").done();
        write(App { first_input: 100, ..new }, |at| at % 4 > 0);
        assert_verdict(&folder, 4, "75 % of requests reach legal instead of 20 %");
        write(App { first_input: 100, longer_prompt: 1000, ..new }, |at| at % 4 > 0);
        assert_worse(&regression(&folder), "writer", &json!({ "figure": "input_tokens", "now": 2000 }));
        write(new, |at| at % 4 > 0);
        assert_worse(&regression(&folder), "legal", &json!({ "figure": "calls", "now": 0.75 }));
    }
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn check_compares_a_rare_step_even_if_different_inputs_reach_it() {
    let folder = TempDir::new().unwrap();
    write_mixed(&folder, 40, |at| Some(App { embedded: if at % 4 == 0 { 1000 } else { 0 }, ..BASE }));
    run(&folder, "baseline record app.jsonl -n 3").done();
    write_mixed(&folder, 40, |at| Some(App { embedded: if at % 4 == 1 { 100_000 } else { 0 }, ..AGAIN }));
    let expected = json!({ "figure": "input_tokens", "before": 1000, "now": 100_000, "text": " embeds " });
    assert_worse(&regression(&folder), EMBEDDING_STEP, &expected);
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn stalls_of_one_role_are_not_attributed_to_provider() {
    let folder = recorded(BASE);
    write_mixed(&folder, 40, |at| Some(App { writer_delay: if at % 13 == 0 { 20.0 } else { 0.0 }, ..AGAIN }));
    assert_verdict(&folder, 4, "writer takes ");
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn check_treats_dated_model_alias_as_the_same_model() {
    let folder = recorded(BASE);
    write_edited(&folder, App { provider_delay: 0.5, ..AGAIN }, &[("gpt-4.1\"", "gpt-4.1-2025-04-14\"")]);
    assert_verdict(&folder, 0, "assumed to be the provider's speed");
}

#[test]
fn check_detects_changes_to_unpriced_model_in_mock_recording() {
    let old = App { requests: 5, seed: 0, router_model: Some("own"), embedded: 200_000, ..BASE };
    let folder = recorded(old);
    App { router_model: Some("own-large"), ..old }.write(&folder, "app.jsonl");
    assert_verdict(&folder, 1, "router uses own-large instead of own");
    write_edited(&folder, old, &[(":800}", ":1800}")]);
    assert_worse(&regression(&folder), "router", &json!({ "figure": "input_tokens", "now": 1800 }));
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn slow_checking_a_new_recording_notices_overload_or_lower_concurrency() {
    let folder = TempDir::new().unwrap();
    let write = |agents: u32| {
        let workload = "{ workflow: app.jsonl, requests: { count: 100, interarrival: 6s } }";
        let rest = "rate_limits: [{ tokens_per_minute: 55000 }]\nreplications: 10\ncheck: { tolerance: { cost: 0.9 } }";
        let text = format!("name: app\nworkload: {workload}\nteam: {{ agents: {agents} }}\n{rest}\n");
        std::fs::write(folder.path().join("app.yaml"), text).unwrap();
    };
    write(3);
    BASE.write(&folder, "app.jsonl");
    run(&folder, "baseline record app.yaml").done();
    App { longer_prompt: 2000, ..AGAIN }.write(&folder, "app.jsonl");
    assert_verdict(&folder, 4, "under the simulated load");
    check(&folder, AGAIN, "").done();
    write(1);
    assert_verdict(&folder, 4, "the scenario changed too");
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn check_passes_new_tool_that_adds_no_delay() {
    check(&recorded(BASE), App { has_audit: true, ..AGAIN }, "").done();
}

#[test]
fn check_fails_if_a_tool_starts_to_embed_tokens() {
    let folder = TempDir::new().unwrap();
    let app = App { requests: 5, embedded: 200_000, ..BASE };
    write_edited(&folder, app, &[(":200000}", ":0}")]);
    run(&folder, "baseline record app.jsonl -n 3").done();
    app.write(&folder, "app.jsonl");
    assert_verdict(&folder, 1, "embeds 200 k tokens");
}

#[test]
fn check_reports_a_longer_reply_that_takes_no_longer_as_faster_decoding() {
    let folder = TempDir::new().unwrap();
    let write = |tokens: u32| {
        let calls = [("plan", 0, 2, 200), ("write", 2, 8, tokens), ("judge", 8, 12, 200)];
        let rows = (0..50).flat_map(|request| {
            calls.map(|(role, start, end, output)| {
                let at = format!("2026-05-01T00:{request:02}");
                format!("r{request},{role},gpt-4.1,{at}:{start:02}Z,{at}:{end:02}Z,1000,{output}\n")
            })
        });
        let header = "request_id,agent,model,start,end,input_tokens,output_tokens\n".to_owned();
        std::fs::write(folder.path().join("app.csv"), header + &rows.collect::<String>()).unwrap();
    };
    write(200);
    run(&folder, "baseline record app.csv").done();
    write(400);
    let report = run(&folder, "check").exits(1).stdout;
    assert!(report.contains("faster for its tokens") && !report.contains("instead of 6.0 s"), "{report}");
}

fn first_finding(ran: &Ran) -> Value {
    serde_json::from_str::<Value>(&ran.stdout).unwrap()["scenarios"][0]["findings"][0].clone()
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn check_tolerates_warmer_cache_but_not_longer_prompt() {
    let mock = App { seed: 0, requests: 5, ..BASE };
    for (old, new) in [(BASE, AGAIN), (mock, mock)] {
        let folder = recorded(old);
        let text = check(&folder, App { cached: 900, ..new }, "").done();
        assert!(text.contains("writer (0 % -> 90 %)"), "{text}");
        let longer = App { cached: 1400, longer_prompt: 500, ..new };
        let finding = first_finding(&check(&folder, longer, "--format json").exits(1));
        assert_eq!([&finding["figure"], &finding["verdict"]], ["input_tokens", "worse"]);
    }
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn check_reports_runaway_loops_and_truncated_replies() {
    let folder = recorded(BASE);
    let finding = first_finding(&check(&folder, App { revisions: 9, ..AGAIN }, "--format json").exits(4));
    assert_eq!([&finding["step"], &finding["figure"]], ["editor", "most_calls"]);
    assert_eq!([&finding["before"], &finding["now"]], [1.0, 10.0]);
    let limited = App { token_limit: 250.0, ..AGAIN };
    let finding = first_finding(&check(&folder, limited, "--allow-better --format json").exits(1));
    assert_eq!([&finding["step"], &finding["figure"]], ["writer", "cut_off_share"]);
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn check_ignores_truncation_if_baseline_lacks_finish_reasons() {
    let limited = App { token_limit: 250.0, ..BASE };
    let folder = recorded(limited);
    let path = folder.path().join("baselines/app.json");
    let text = std::fs::read_to_string(&path).unwrap();
    assert!(text.contains(",\"cut_off\":true"));
    std::fs::write(path, text.replace(",\"cut_off\":true", "")).unwrap();
    super::check_undecided::backdate(&folder, "app.json");
    check(&folder, limited, "--strict").done();
    check(&folder, App { seed: 2, ..limited }, "").done();
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn summary_draws_no_curve_when_calls_became_sequential() {
    for [old, new] in [[1, 2], [0, 0]] {
        let folder = recorded(App { seed: old, ..BASE });
        let summary =
            check(&folder, App { seed: new, is_sequential: true, ..BASE }, "--format markdown").exits(1).stdout;
        assert!(summary.contains("parallel") && !summary.contains("mermaid"), "{summary}");
    }
}

#[test]
#[ignore = "left to CI: compares long recordings"]
fn diff_reports_no_spurious_change_when_price_is_missing() {
    let old = App { requests: 10, seed: 0, ..BASE };
    let folder = recorded(old);
    write_edited(&folder, old, &[("gen_ai.request.model", "other")]);
    run(&folder, "check --allow-better").exits(4);
    let diff = run(&folder, "diff old.jsonl app.jsonl --format json").json();
    assert_eq!(diff["findings"], json!([]));
    assert_eq!(diff["requests"]["change"]["tokens"], 0.0);
    check(&folder, App { router_model: Some("own"), ..old }, "--allow-better").exits(1);
    let diff = run(&folder, "diff old.jsonl app.jsonl --format json").json();
    assert_eq!(diff["requests"]["change"]["cost"], 0.0);
}

#[test]
fn check_omits_cost_change_when_token_counts_are_missing() {
    let old = App { requests: 10, seed: 0, ..BASE };
    let folder = recorded(old);
    write_edited(&folder, old, &[("gen_ai.usage.input_tokens", "other")]);
    let text = run(&folder, "check").exits(4).stdout;
    let total = text.lines().find(|line| line.contains("= request")).unwrap();
    assert!(total.trim_end().ends_with('–'), "{text}");
}

#[test]
fn baselines_in_a_subfolder_are_checked_too() {
    let folder = recorded(App { requests: 5, ..BASE });
    run(&folder, "baseline record old.jsonl -n 1 -o baselines/nightly/old.json").done();
    let checked = |line: &str| run(&folder, line).json()["scenarios"].as_array().unwrap().len();
    assert_eq!(checked("check --format json"), 2);
    assert_eq!(checked("check baselines/app.json --format json"), 1);
}

#[test]
fn quality_of_a_recording_is_listed_as_not_checked() {
    let folder = TempDir::new().unwrap();
    std::fs::copy("traces/research.steps.jsonl", folder.path().join("app.steps.jsonl")).unwrap();
    run(&folder, "baseline record app.steps.jsonl").done();
    let skipped = |line: &str| run(&folder, line).json()["scenarios"][0]["not_checked"].to_string();
    assert!(skipped("check --format json --tolerance quality=1%").contains("quality"));
    assert!(!skipped("check --format json").contains("quality"));
}
