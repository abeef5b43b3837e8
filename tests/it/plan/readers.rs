//! Plan readers, and plans in place of scenarios.

use std::fs;

use brooks::internal::plan::{Plan, PlanFormat, ReadOptions, Reading};
use serde_json::Value;

use crate::support::binary::brooks;
use crate::support::files::project;

fn read_as(path: &str, text: &str, reading: Reading) -> Plan {
    Plan::parse(path, text.as_bytes(), ReadOptions::new(false, reading)).unwrap_or_else(|problems| panic!("{problems}"))
}

fn read(path: &str, text: &str) -> Plan {
    read_as(path, text, Reading::Default)
}

fn error(path: &str, text: &str) -> String {
    Plan::parse(path, text.as_bytes(), ReadOptions::default()).expect_err("an error").to_string()
}

/// `a b<a c<a,b`: each task, and what it waits for.
pub(crate) fn shape(plan: &Plan) -> String {
    let tasks = plan.tasks().iter().map(|task| {
        let before: Vec<&str> = task.depends_on.iter().map(|&index| plan.tasks()[index].id.as_str()).collect();
        format!("{}<{}", task.id, before.join(",")).trim_end_matches('<').to_owned()
    });
    tasks.collect::<Vec<_>>().join(" ")
}

fn warnings(plan: &Plan) -> Vec<String> {
    plan.warnings().iter().map(ToString::to_string).collect()
}

/// Opens a folder `p` that holds these files.
fn open(files: &[(&str, &str)]) -> Plan {
    let read = |path: &str| match files.iter().find(|(name, _)| path == format!("p/{name}")) {
        Some((_, text)) => Ok(text.as_bytes().to_vec()),
        None if path == "p/" => Ok(files.iter().map(|(name, _)| *name).collect::<Vec<_>>().join("\n").into_bytes()),
        None => Err("not found".to_owned()),
    };
    Plan::open("p", &read, ReadOptions::default()).unwrap_or_else(|problems| panic!("{problems}"))
}

#[test]
fn spec_kit_reader_orders_phases_and_offers_parallel_stories_as_an_alternative() {
    let text = "- [P] marks parallel tasks\n## Phase 1: Setup\n- [ ] T1 Create `a.rs` in src/a.rs as in plan.md\n\
        ```\n# x\n- [ ] T9 example\n```\n<!--\n- [ ] T8 hidden\n-->\n## Phase 2: User Story 1\n- [ ] T2 [P] [US1] b\n\
        - [ ] **T3** [P] c\n## Phase 3: User Story 2\n- [ ] T4 [P] d\n## Phase 4: Polish\n- [ ] T5 e\n";
    let plan = read("tasks.md", text);
    assert_eq!((plan.format(), shape(&plan).as_str()), (PlanFormat::SpecKit, "T1 T2<T1 T3<T1 T4<T2,T3 T5<T4"));
    assert_eq!(plan.tasks()[0].files, ["src/a.rs"]);
    assert_eq!(plan.tasks()[1].title, "b");
    assert_eq!(shape(plan.alternative().expect("stories")), "T1 T2<T1 T3<T1 T4<T1 T5<T2,T3,T4");
}

#[test]
fn dependency_range_expands_to_all_tasks_in_range() {
    let plan =
        read("t.md", "- [ ] T01 [P] a\n- [ ] T02 [P] b\n- [ ] T03 [P] c\n- [ ] T04 [P] d (depends on T01-T03)\n");
    assert_eq!(shape(&plan), "T01 T02 T03 T04<T01,T02,T03");
}

#[test]
fn finished_task_does_not_break_implicit_chain() {
    let text = "## 1. A\n- [ ] 1.1 a\n- [x] 1.2 b\n- [ ] 1.10 retry after 3 seconds\n## 2. B\n* [ ] 2.1 d\n";
    let plan = read("t.md", text);
    assert_eq!((plan.format(), plan.finished()), (PlanFormat::OpenSpec, 1));
    assert_eq!(shape(&plan), "1.1 1.10<1.1 2.1<1.10");
    assert_eq!(plan.warnings(), []);
    assert_eq!(shape(&read_as("t.md", text, Reading::Sections)), "1.1 1.10 2.1<1.1,1.10");
    assert_eq!(shape(&read_as("t.md", text, Reading::Independent)), "1.1 1.10 2.1");
}

#[test]
fn kiro_checkpoint_that_is_in_no_wave_separates_earlier_from_later_tasks() {
    let text = "- [ ] 1. Parent\n  - [~] 1.1 a\n    - _Requirements: 3.1_\n  - [ ]* 1.2 b\n- [ ] 2. Checkpoint\n- [ ] 3. c\n\n\
        ```json\n{\"waves\": [{\"tasks\": [\"1.1\", \"1.2\"]}, {\"tasks\": [\"3\"]}]}\n```\n";
    assert_eq!(shape(&read("t.md", text)), "1.1 1.2 2<1.1,1.2 3<2");
    let text = "- [ ] 1.1 (P) a\n- [ ] 1.2 (P) b\n- [ ] 1.3 (P) c\n  - _Depends: 1.1_\n";
    assert_eq!(shape(&read("t.md", text)), "1.1 1.2 1.3<1.1");
}

#[test]
fn markdown_reader_accepts_annotations_headings_and_tables() {
    let plan = read("t.md", "- [ ] db: Tables (8 min)\n- [ ] ui: Page\n- [ ] api: Routes (after: db, bd; 30 calls)\n");
    assert_eq!(shape(&plan), "db ui api<db");
    assert_eq!((plan.tasks()[0].seconds, plan.tasks()[2].calls), (Some(480.0), Some(30.0)));
    assert_eq!(warnings(&plan), ["t.md:3: unknown dependency \"bd\" of \"api\" is ignored"]);
    assert_eq!(shape(&read("t.md", "- [ ] a\n  - [ ] b\n  - [ ] c\n- [ ] d\n")), "2 3<2 4<3");
    assert_eq!(shape(&read("t.md", "### Task 1: a\n- [x] test\n### Task 2: b\n- [ ] test\n### Task 3: c\n")), "2 3<2");
    assert_eq!(shape(&read("t.md", "| ID | Depends on |\n|-|-|\n| a | - |\n| b | `a` |\n")), "a b<a");
}

#[test]
fn beads_child_issues_inherit_the_blockers_of_their_parent() {
    let text = r#"{"id":"a","issue_type":"task","estimated_minutes":10}
{"id":"e","issue_type":"epic","dependencies":[{"depends_on_id":"a","type":"blocks"}]}
{"id":"e.1","dependencies":[{"depends_on_id":"z","type":"related"}]}
{"id":"k","dependencies":[{"depends_on_id":"e","type":"parent-child"}]}
{"id":"z","dependencies":[{"depends_on_id":"e","type":"waits-for"},{"depends_on_id":"gone","type":"blocks"}]}
{"id":"c","status":"closed"}
{"id":"t","status":"tombstone"}
{"id":"m","issue_type":"message"}
{"_type":"memory","key":"note"}"#;
    let plan = read("issues.jsonl", text);
    assert_eq!(shape(&plan), "a e.1<a k<a z<e.1,k");
    assert_eq!((plan.finished(), plan.tasks()[0].seconds), (1, None));
    assert_eq!(warnings(&plan), ["issues.jsonl:5: unknown dependency \"gone\" of \"z\" is ignored"]);
}

#[test]
fn dependency_of_a_task_master_subtask_refers_to_a_sibling() {
    let text = r#"{"master": {"tasks": [{"id": 1, "subtasks": [{"id": 1}, {"id": 2, "dependencies": [1]}]},
        {"id": "2", "dependencies": [1]}, {"id": 3, "status": "cancelled"}]}, "next": {"tasks": [{"id": 1}]}}"#;
    let plan = read("t.json", text);
    assert_eq!(shape(&plan), "1 2<1");
    assert!(warnings(&plan)[0].starts_with("t.json:2: tag \"next\" is left out"));
    assert_eq!(shape(&read_as("t.json", text, Reading::Subtasks)), "1.1 1.2<1.1 2<1.1,1.2");
}

#[test]
fn ralph_stories_are_ordered_by_priority_unless_dependencies_are_stated() {
    let text = r#"{"userStories": [{"id":"a","priority":10}, {"id":"b","priority":2}, {"id":"c","passes":true}]}"#;
    assert_eq!(shape(&read("prd.json", text)), "a<b b");
    assert_eq!(shape(&read("prd.json", &text.replace("\"priority\":2", "\"dependsOn\":[\"a\"]"))), "a b<a");
}

#[test]
fn plan_reader_accepts_a_folder_with_one_file_per_task() {
    let gsd = open(&[
        ("03-01-PLAN.md", "---\nwave: 1\n---"),
        ("03-01-SUMMARY.md", ""),
        ("03-02-PLAN.md", "---\ndepends_on: [03-01]\nfiles_modified:\n- a.rs\nnote: \"\\.\"\n---"),
        ("03-10-PLAN.md", "---\ndepends_on: [2]\n---"),
    ]);
    assert_eq!((shape(&gsd).as_str(), gsd.tasks()[0].files[0].as_str()), ("03-02 03-10<03-02", "a.rs"));
    let backlog = open(&[
        ("readme.md", "---\nid: task-42\n---"),
        ("task-10.md", "---\nid: BACK-10\nstatus: To Do\nassignee: @me\ndependencies:\n  - task-2\n---"),
        ("task-2.md", "---\nid: BACK-2\ntitle: CLI: init\nstatus: In Progress\n---"),
    ]);
    assert_eq!((shape(&backlog).as_str(), backlog.tasks()[0].title.as_str()), ("BACK-2 BACK-10<BACK-2", "CLI: init"));
    let claude = open(&[(".lock", ""), ("1.json", r#"{"id":"1","blocks":["2"]}"#), ("2.json", r#"{"id":"2"}"#)]);
    assert_eq!((claude.format(), shape(&claude).as_str()), (PlanFormat::ClaudeCode, "1 2<1"));
}

#[test]
fn csv_reader_accepts_column_synonyms_lists_and_units() {
    for key in ["depends_on", "Depends On", "deps", "blockedBy", "needs", "after", "Predecessors"] {
        let plan =
            read("t.csv", &format!("\u{feff}ID;{key};Time (min)\r\na;;1,5\r\nb;none;\r\nc;a, B;1h\r\nd;a c;2\r\n"));
        assert_eq!(shape(&plan), "a b c<a,b d<a,c", "{key}");
        assert_eq!((plan.tasks()[0].seconds, plan.tasks()[2].seconds), (Some(90.0), Some(3600.0)));
    }
    let ids: Vec<String> = (0..200).map(|n| format!("task{n}")).collect();
    let plan = read("t.csv", &format!("id,deps\n{},\nlast,{}\n", ids.join(",\n"), ids.join(" ")));
    assert_eq!(plan.tasks()[200].depends_on.len(), 200);
}

#[test]
fn plan_reader_tolerates_code_fences_and_export_quirks() {
    assert_eq!(shape(&read("t.csv", "```csv\nid,after\n1,NaN\n2,1.0\n```\n")), "1 2<1");
    assert_eq!(shape(&read("t.md", "````markdown\n- [ ] T1\n```\n- [ ] T2\n```\n````")), "T1");
    let link = r#"{"id":"a"} {"id":"b","dependencies":[{"depends_on_id":"a","type":"Blocks"}]}"#;
    assert_eq!(shape(&read("t.jsonl", link)), "a b<a");
    assert!(warnings(&read("t.jsonl", &link.replace("Blocks", "needs")))[0].contains("\"needs\" do not order"));
}

#[test]
fn keys_that_look_like_dependencies_are_reported() {
    let plan = read(
        "t.json",
        "{\"edges\": [[\"a\", \"b\"]], \"tasks\": [{\"id\": \"a\"},\n{\"id\": \"b\", \"dependancies\": [\"a\"]}]}",
    );
    let found = warnings(&plan);
    assert!(
        found[0].starts_with("t.json:1: \"edges\" looks like") && found[1].starts_with("t.json:2: \"dependancies\"")
    );
}

#[test]
fn plan_errors_include_file_and_line() {
    for (path, text, expected) in [
        ("t.csv", "id,after\nz,\na,b\nb,a\n", "t.csv:3: dependency cycle: a -> b -> a"),
        ("t.yaml", "- id: 1.1\n- id: 1.10\n  needs: [1.10]\n", "t.yaml:3: dependency cycle: 1.10 -> 1.10"),
        ("t.csv", "id,after\na,a\n", "t.csv:2: dependency cycle: a -> a"),
        ("t.md", "- [ ] T1 (depends on T2)\n- [ ] T2 (depends on T1)", "t.md:1: dependency cycle"),
        ("t.csv", "id,time\na,5m\na,5m\n", "t.csv:3: duplicate id"),
        ("t.csv", "id,time\na,20\n", "t.csv:2: time: 20 has no unit"),
        ("t.csv", "x,y\n1,2\n", "t.csv:1: not a plan"),
        (
            "t.md",
            "# Calls\n\n| id | start | latency_s |\n|-|-|-|\n| a | 10:00:02 | 3.1 |\n| b | 10:00:05 | 2.4 |\n",
            "t.md:3: not a plan: the table looks like a log of calls",
        ),
        ("t.jsonl", "{\"id\": 1}\n<<<<<<< HEAD\n", "t.jsonl:2: invalid JSON"),
        ("t.jsonl", "", "t.jsonl: the file is empty"),
        ("t.md", "- [x] a\n", "t.md: nothing left to do: 1 task finished; --all"),
    ] {
        assert!(error(path, text).starts_with(expected), "{}", error(path, text));
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn commands_accept_plans_in_place_of_scenarios() {
    let folder = project(&[
        ("p.csv", "id,after,status\nz,,done\na,,\nb,a,\nc,a x,\n"),
        ("list/1.json", r#"{"id":"1"}"#),
        ("numbers.json", r#"{"tasks": [{"id": 1}, {"id": 2, "dependencies": [1]}]}"#),
        ("numbers.yaml", "workload: {file: numbers.json}"),
        ("file.yaml", "workload: {file: p.csv}"),
        ("folder.yaml", "workload: {file: list}"),
        ("plain.yaml", "workload: {file: p.csv}\nteam: {profile: plain}"),
    ]);
    let run = |line: &str| brooks(line).within(&folder).run();
    let work = |args: &str| run(&format!("plan {args} --format json")).json()["work"].clone();
    assert_eq!(work("p.csv"), work("file.yaml"));
    assert_eq!(work("numbers.yaml")["longest_chain"], 2);
    assert_eq!(work("list"), work("folder.yaml"));
    assert_eq!(work("plain.yaml")["longest_chain"], 2);
    assert_eq!(work("file.yaml --all")["tasks"], 4);
    for line in [
        "run p.csv",
        "sweep p.csv -r 5",
        "optimal p.csv -a worktrees -n 1,2",
        "baseline record p.csv -a worktrees -n 1,2",
        "check",
    ] {
        run(line).fails(0, "p.csv:5: unknown dependency \"x\"");
    }
    run("plan hello --all").fails(2, "only to plans");
    run("plan hello --tasks-at 3").fails(2, "--tasks-at, --reading");
    run("plan traces/research.steps.jsonl --tag a").fails(2, "--tag apply only to plans");
}

#[test]
#[ignore = "needs BROOKS_DATA"]
fn plan_reader_matches_independent_reader_on_public_plans() {
    let folder = crate::data("plans");
    let expected: Value =
        serde_json::from_slice(&fs::read(folder.join("expected.json")).expect("a file")).expect("JSON");
    for (name, figures) in expected["files"].as_object().expect("files") {
        let (path, reading) = name.trim_end_matches("_parallel").split_once('#').unwrap_or((name, "default"));
        // That reader ignores the dependencies between stories: 2, 3 and 4 wait for 1, and 5 waits for 2.
        if name == "speckit/light-session.md#stories_parallel" {
            let ran = brooks(&format!("plan {path} --reading stories --format json")).within(&folder).run();
            assert_eq!(ran.json()["work"]["longest_chain"], 47);
            continue;
        }
        // That reader leaves out Kiro's checkpoints, which are barriers here.
        let barriers = figures["in_no_wave"].as_array().map_or(0, Vec::len) as u64;
        for (flag, prefix) in [("--all", ""), ("", "open_")] {
            let figure = |key: &str| figures[format!("{prefix}{key}")].as_u64().expect("a count");
            let ran = brooks(&format!("plan {path} {flag} --reading {reading} --format json")).within(&folder).run();
            if figure("tasks") + barriers == 0 {
                ran.fails(2, "--all");
                continue;
            }
            let work = &ran.json()["work"];
            let found = ["tasks", "longest_chain", "width"].map(|key| work[key].as_u64().expect("a count"));
            assert_eq!(
                found,
                [figure("tasks") + barriers, figure("chain") + barriers, figure("width").max(1)],
                "{name} {flag}"
            );
            assert!(barriers > 0 || work["dependencies"] == figure("edges"), "{name} {flag}: {work}");
        }
    }
}

#[test]
fn annotated_numbered_checklist_is_not_mistaken_for_spec_kit() {
    let text = "- [ ] T1 A\n- [ ] T2 B (1h, depends on T1)\n- [ ] T3 C (after: T1; 20m)\n";
    for prefix in ["T", "1."] {
        let plan = read("t.md", &text.replace('T', prefix));
        assert_eq!(shape(&plan), "T1 T2<T1 T3<T1".replace('T', prefix));
        assert_eq!((plan.format(), plan.tasks()[2].seconds), (PlanFormat::Checklist, Some(1200.0)));
    }
    let marked = read("t.md", &text.replace(" A", " [P] A"));
    assert_eq!((marked.format(), marked.warnings().len()), (PlanFormat::SpecKit, 1));
}

#[test]
fn markdown_reader_accepts_many_ways_to_write_a_dependency() {
    let with = |note: &str| read("t.md", &format!("- [ ] a: A\n- [ ] b: B\n- [ ] c: C {note}\n"));
    for (note, expected) in [
        ("(blocks: a)", "a<c b c"),
        ("(after: a, blocks: b)", "a b<c c<a"),
        ("(waits for: b)", "a b c<b"),
        ("(dependsOn: b)", "a b c<b"),
        ("(prerequisite: a)", "a b c<a"),
        ("(after a & b)", "a b c<a,b"),
        ("(after: a; b; keep it short)", "a b c<a,b"),
        ("[after: a] [20 min]", "a b c<a"),
        ("\n  - Depends on:\n    - a\n    - b (its types)\n  - Add tests", "a b c<a,b"),
    ] {
        let plan = with(note);
        assert_eq!((shape(&plan).as_str(), warnings(&plan)), (expected, Vec::new()), "{note}");
    }
    assert!(warnings(&with("(after shema)"))[0].contains("unknown dependency \"shema\""));
}

#[test]
fn time_annotations_are_parsed_or_reported() {
    let outcome = |plan: Plan| (plan.tasks()[0].seconds, plan.warnings().len());
    let with = |note: &str| outcome(read("t.md", &format!("- [ ] a: A {note}\n")));
    for note in ["(est. 20 min)", "[20 min]", "(10-30 min)", "(Time: 20m)", "(estimate: 20m)", "\n  - **Time:** 20m"] {
        assert_eq!(with(note), (Some(1200.0), 0), "{note}");
    }
    for note in ["(30h)", "(45s)", "(time: soon)", "(1h)\n  - [ ] child"] {
        assert_eq!(with(note), (None, 1), "{note}");
    }
    assert_eq!(with("timeout (30 s) and delay (300 ms)"), (None, 0));
    for column in ["Estimate", "Est"] {
        assert_eq!(outcome(read("t.csv", &format!("id,{column}\na,20m\n"))), (Some(1200.0), 0));
    }
    assert_eq!(outcome(read("t.csv", "id,Estimate (days)\na,1\nb,2\n")), (None, 1));
}
