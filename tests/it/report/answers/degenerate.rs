//! Every command on empty, zero and single-item input, and on names that look like Markdown.

use pulldown_cmark::{Event, Options, Parser, Tag};
use tempfile::TempDir;

use crate::support::binary::brooks;

const ON_SCENARIOS: [&str; 18] = [
    "run s.yaml --narrate --html p.html --trace-out t.steps.jsonl",
    "run s.yaml -n 1",
    "sweep s.yaml -r 1 --html p.html",
    "sweep s.yaml -n 1..4 -a self_claim,preassigned -o out --html p.html",
    "sweep s.yaml -n 1..4 -v",
    "sweep s.yaml -n 1,2 --sensitivity morris:4",
    "sweep s.yaml -n 1..3 --find crossover --between solo,self_claim --max-reps 50",
    "report out -o p.html",
    "merge out -o merged",
    "compare s.yaml -a solo,self_claim --html p.html",
    "diff s.yaml --between solo,self_claim --html p.html",
    "optimal s.yaml -n 1,2 -a self_claim -v --html p.html",
    "plan s.yaml --html p.html",
    "explore s.yaml",
    "anomalies s.yaml",
    "baseline record s.yaml -n 1..3",
    "check s.yaml",
    "new copy.yaml --from s.yaml",
];
const ON_TRACES: [&str; 7] = [
    "replay t.steps.jsonl --skip-bad --html p.html",
    "replay t.steps.jsonl -n 1,2",
    "analyze t.steps.jsonl --html p.html",
    "anomalies t.steps.jsonl",
    "import auto t.steps.jsonl -o i.steps.jsonl",
    "calibrate t.steps.jsonl -o profile.yaml",
    "validate plain t.steps.jsonl",
];

fn folder_with(file: &str, text: &str) -> TempDir {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("t.steps.jsonl"), "").expect("written");
    std::fs::write(folder.path().join(file), text).expect("written");
    folder
}

/// Returns the commands that crash, fail without a message, or print something that is not a number.
fn faults(file: &str, text: &str, commands: &[&str]) -> Vec<String> {
    let folder = folder_with(file, text);
    let fault = |command: &&str| {
        std::fs::write(folder.path().join("p.html"), "").expect("written");
        let ran = brooks(*command).within(folder.path()).run();
        assert!(!ran.stderr.contains("Usage:"), "{command}: {}", ran.stderr);
        let page = std::fs::read_to_string(folder.path().join("p.html")).expect("a page");
        let all = format!("{}{}{page}", ran.stdout, ran.stderr);
        let is_bad =
            |line: &&str| line.contains("NaN") || line.split(|c: char| !c.is_alphabetic()).any(|word| word == "inf");
        let failed = !(0..=4).contains(&ran.code) || ran.code != 0 && ran.stderr.is_empty();
        let found = all.lines().find(is_bad).or(failed.then_some(&ran.stderr))?;
        Some(format!("{command} on {text:?}: {found:.300}"))
    };
    commands.iter().filter_map(fault).collect()
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_handles_empty_input_zero_times_and_single_tasks_in_every_command() {
    let mut found = Vec::new();
    let one = |rest: &str| format!("replications: 3\nworkload: {{tasks: [{{id: a}}]}}\n{rest}");
    for scenario in [
        String::new(),
        "workload: {tasks: []}".to_owned(),
        one(""),
        one("team: {agents: 2, profile: {latency: 0s}}"),
        one("team: {agents: 2, profile: {latency: 0s}}\npacing: rounds\nprices: {output: 0}"),
        one("team: {agents: 2}\nlimits: {time: 1ms}"),
    ] {
        found.extend(faults("s.yaml", &scenario, &[&ON_SCENARIOS[..], &ON_TRACES].concat()));
    }
    found.extend(faults("t.steps.jsonl", "{}\n", &ON_TRACES));
    for table in [
        "",
        "n,time\n",
        "n,time\n1,5\n",
        "n,time\n1,0\n2,0\n4,0\n",
        "n,throughput\n1,0\n2,0\n4,1\n",
        "n,time\n1,5\n2,5\n4,5\n8,5\n",
    ] {
        found.extend(faults("m.csv", table, &["fit m.csv --predict 1,9 --html p.html"]));
    }
    for plan in ["", "id,time\n", "id,time\na,0s\n", "id,time\na,1m\n"] {
        found.extend(faults("plan.csv", plan, &["forecast plan.csv --html p.html", "plan plan.csv --html p.html"]));
    }
    found.extend(faults("s.yaml", "", &["infer-p --t1 0s --tn 0s -n 2", "infer-p --t1 1s --tn 1s -n 2"]));
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn markdown_output_escapes_user_text() {
    const NAME: &str = "<b>*zq*|[zq](x)`zq`~~zq~~_zq_";
    let scenario = format!(
        "name: '{NAME}'\nreplications: 3\nworkload: {{tasks: [{{id: '{NAME}', writes: ['{NAME}']}}, {{id: b, writes: ['{NAME}']}}]}}\n\
         team: {{agents: 2, members: [{{name: '{NAME}'}}]}}\nresources: {{'{NAME}': {{capacity: 1, service: 5m}}}}\n\
         sweep: {{team.profile.name: ['{NAME}', other]}}\n"
    );
    let folder = folder_with("s.yaml", &scenario);
    let in_footer = ["run", "sweep", "explore"].map(|command| format!("{command} s.yaml --set about={NAME}"));
    let mut shown = 0;
    let mut found = Vec::new();
    for command in ON_SCENARIOS.into_iter().chain(ON_TRACES).chain(in_footer.iter().map(String::as_str)) {
        let markdown = brooks(&format!("{command} --format markdown")).within(folder.path()).run().stdout;
        let mut text = String::new();
        for event in Parser::new_ext(&markdown, Options::ENABLE_TABLES | Options::ENABLE_STRIKETHROUGH) {
            match event {
                Event::Text(part) => text.push_str(&part),
                Event::Start(Tag::Link { .. } | Tag::Strikethrough) => found.push(format!("{command}:\n{markdown}")),
                _ => {}
            }
        }
        shown += usize::from(text.contains(NAME));
    }
    found.dedup();
    assert!(found.is_empty(), "{}", found.join("\n"));
    assert!(shown >= 10, "only {shown} outputs contain the name");
}
