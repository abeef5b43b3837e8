//! Every command reads every kind of input, and gives its answer in every medium.

use std::fs;
use std::path::Path;

use tempfile::TempDir;

use crate::support::binary::brooks;

const MARKDOWN_PLAN: &str = "- [ ] a: Write `a.rs` (5 min)\n- [ ] b: Write `b.rs` (after: a; 5 min)\n";
const CSV_PLAN: &str = "id,title,depends_on,time\na,Write the parser,,5 min\nb,Test it,a,5 min\n";

fn folder() -> TempDir {
    let folder = TempDir::new().expect("a folder");
    let write = |name: &str, text: &str| fs::write(folder.path().join(name), text).expect("written");
    write("plan.md", MARKDOWN_PLAN);
    write("plan.csv", CSV_PLAN);
    write("times.csv", "n,time\n1,100\n2,56\n4,33\n8,22\n16,18\n");
    for (name, agents) in [("one", 1), ("two", 2)] {
        done(folder.path(), &format!("run hello -n {agents} --trace-out runs/{name}.steps.jsonl"));
    }
    folder
}

#[track_caller]
fn done(folder: &Path, line: &str) -> String {
    brooks(line).within(folder).run().done()
}

/// Keeps letters and digits, which no renderer escapes.
fn letters(text: &str) -> String {
    let text =
        ["&quot;", "&amp;", "&lt;", "&gt;"].iter().fold(text.to_owned(), |text, entity| text.replace(entity, ""));
    text.chars().filter(|c| c.is_alphanumeric()).collect()
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_markdown_and_html_reports_contain_the_same_headline_as_the_terminal() {
    let folder = folder();
    done(folder.path(), "sweep hello -r 2 -o swept");
    done(folder.path(), "baseline record hello -n 1,2 -r 10");
    let with_page = [
        "run hello",
        "sweep hello -r 2",
        "compare hello -r 2 -n 2",
        "diff hello -r 2 -n 2 --between self_claim,preassigned",
        "optimal hello -n 1,2 -a self_claim",
        "plan hello",
        "forecast plan.md -r 10 --max-agents 2",
        "replay runs",
        "replay runs/two.steps.jsonl",
        "analyze runs",
        "fit times.csv --resamples 100",
    ];
    let without_page = [
        "anomalies hello",
        "explore forgotten-claim",
        "import auto runs",
        "infer-p --t1 45m --tn 19m --n 3",
        "report swept",
        "sweep hello --dry-run",
        "check hello",
    ];
    for line in with_page.iter().chain(&without_page) {
        let has_page = with_page.contains(line);
        let text = done(folder.path(), &format!("{line} {}", if has_page { "--html page.html" } else { "" }));
        let first = letters(text.lines().next().expect("an answer"));
        assert!(!first.is_empty(), "{line}");
        let markdown = done(folder.path(), &format!("{line} --format markdown"));
        assert!(letters(&markdown).contains(&first), "{line}\n{text}\n{markdown}");
        if has_page {
            let page = fs::read_to_string(folder.path().join("page.html")).expect("a page");
            assert!(letters(&page).contains(&first), "{line}\n{text}");
        }
    }
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn slow_accepts_plans_and_recordings_in_run_plan_anomalies_and_diff_commands() {
    let folder = folder();
    for input in ["plan.md", "plan.csv", "runs/two.steps.jsonl"] {
        for command in ["run", "plan", "anomalies", &format!("diff -r 2 {input}")] {
            let answer = brooks(&format!("{command} {input} --format json")).within(folder.path()).run().json();
            assert_eq!(answer["schema_version"], 1, "{command} {input}");
        }
    }
}

#[test]
fn table_of_timed_calls_is_read_as_recording() {
    let folder = TempDir::new().expect("a folder");
    fs::write(folder.path().join("calls.csv"), "id,agent,start,end\na,x,0,5\nb,x,5,9\n").expect("written");
    let answer = brooks("anomalies calls.csv --format json").within(folder.path()).run().json_with_code(4);
    assert!(answer["seed"].is_null(), "nothing is simulated: {answer}");
}

#[test]
fn architecture_flag_accepts_singular_and_plural_spelling() {
    for command in ["sweep", "compare"] {
        let csv = |flag: &str| {
            brooks(&format!("{command} hello -n 2 -r 2 --format csv {flag} self_claim,preassigned")).run().done()
        };
        assert_eq!(csv("--architecture"), csv("--architectures"));
    }
}

#[test]
fn replay_of_several_runs_prints_one_csv_header() {
    let folder = folder();
    let csv = done(folder.path(), "replay runs -n 1,2 --set replications=2 --format csv");
    let rows: Vec<&str> = csv.lines().collect();
    assert_eq!(rows.len(), 5, "{csv}");
    assert!(rows[0].ends_with(",trace"), "{csv}");
    assert!(rows[1..].iter().all(|row| row.rsplit(',').next().is_some_and(|name| name.contains("hello"))), "{csv}");
}

#[test]
fn import_reports_a_repeated_error_once() {
    let folder = TempDir::new().expect("a folder");
    let rows: Vec<String> = (1..=20).map(|row| format!("a,soon{row},5,3\n")).collect();
    fs::write(folder.path().join("bad.csv"), format!("agent,start,end,output_tokens\n{}", rows.concat()))
        .expect("written");
    let errors = |line: &str| brooks(line).within(folder.path()).run().exits(2).stderr;
    let short = errors("import auto bad.csv");
    assert!(short.matches("is not a time").count() == 1 && short.contains("19 similar"), "{short}");
    for flag in ["-v", "--format json"] {
        assert_eq!(errors(&format!("import auto bad.csv {flag}")).matches("is not a time").count(), 20);
    }
}

#[test]
fn markdown_and_html_escape_names() {
    let folder = TempDir::new().expect("a folder");
    let scenario = "workload:\n  tasks:\n    - { id: '<i>*a*', size: 100, writes: ['x|y'] }\n    - { id: b, size: 50, writes: ['x|y'] }\n";
    fs::write(folder.path().join("odd.yaml"), scenario).expect("written");
    let markdown = done(folder.path(), "plan odd.yaml --format markdown --html page.html");
    assert!(markdown.contains(r"\<i>\*a\*") && markdown.contains(r"x\|y") && !markdown.contains("x|y"), "{markdown}");
    let page = fs::read_to_string(folder.path().join("page.html")).expect("a page");
    assert!(page.contains("&lt;i&gt;*a*") && !page.contains("<i>"));
}
