//! The readers of trackers, folders and tables, finding plans, and the limits of a plan.

use std::fmt::Write as _;
use std::fs;

use brooks::internal::plan::{Plan, PlanEstimates, PlanFormat, ReadOptions, Reading};

use crate::plan::readers::shape;
use crate::support::binary::brooks;
use crate::support::files::project;

/// Opens `path` in a project that holds these files.
fn try_open(path: &str, files: &[(&str, &str)], options: ReadOptions) -> Result<Plan, String> {
    let folder = project(files);
    let read = |name: &str| {
        let path = folder.path().join(name);
        if !name.ends_with('/') {
            return fs::File::open(path)
                .and_then(std::io::read_to_string)
                .map(String::into_bytes)
                .map_err(|e| e.to_string());
        }
        let entries = fs::read_dir(path).map_err(|error| error.to_string())?.flatten();
        let line = |entry: fs::DirEntry| {
            entry.file_name().to_string_lossy().into_owned() + if entry.path().is_dir() { "/" } else { "" }
        };
        Ok(entries.map(line).collect::<Vec<_>>().join("\n").into_bytes())
    };
    Plan::open(path, &read, options).map_err(|problems| problems.to_string())
}

fn open(path: &str, files: &[(&str, &str)]) -> Plan {
    try_open(path, files, ReadOptions::default()).expect("a plan")
}

fn read(path: &str, text: &str) -> Plan {
    Plan::parse(path, text.as_bytes(), ReadOptions::default()).expect("a plan")
}

fn warnings(plan: &Plan) -> String {
    plan.warnings().iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
}

fn lines(count: usize, line: impl Fn(usize) -> String) -> String {
    (0..count).fold(String::new(), |mut text, index| {
        let _ = writeln!(text, "{}", line(index));
        text
    })
}

#[test]
fn todos_of_a_cursor_plan_are_read_as_its_tasks() {
    let text = "---\ntodos:\n  - id: a\n    content: Fix: the model\n  - id: b\n    status: completed\n  - id: c\n  - id: d\n---\n\
        - [ ] It works\n";
    let plan = read("x.plan.md", text);
    assert_eq!((plan.format(), shape(&plan).as_str()), (PlanFormat::Cursor, "a c<a d<c"));
    assert_eq!(plan.tasks()[0].title, "Fix: the model");
    let one = text.replace("id: d\n", "id: d\n    dependencies: [a]\n");
    assert_eq!(shape(&read("x.plan.md", &one)), "a c<a d<a,c");
    assert_eq!(shape(&read("x.plan.md", &one.replace("id: c\n", "id: c\n    dependencies: [a]\n"))), "a c<a d<a");
}

#[test]
fn tasks_at_option_reads_the_body_of_a_cursor_plan_instead_of_its_todos() {
    let mut options = ReadOptions::default();
    options.tasks_at = Some(5);
    let text = "---\ntodos:\n  - id: all\n---\n- [ ] a: A\n- [ ] b: B\n";
    assert_eq!(shape(&Plan::parse("x.plan.md", text.as_bytes(), options).expect("a plan")), "a b<a");
}

#[test]
fn agent_os_task_groups_wait_only_for_their_stated_dependencies() {
    let group = |n: u32, after: &str| {
        format!(
            "#### Task Group {n}: G\n**Dependencies:** {after}\n\n- [ ] {n}.0 All\n  - [ ] {n}.1 A\n  - [ ] {n}.2 B\n\n"
        )
    };
    let text = [group(1, "None"), group(2, "Task Group 1"), group(3, "Task Group 1")].concat();
    let plan = open(".", &[("agent-os/specs/x/tasks.md", &text)]);
    assert_eq!((plan.format(), plan.tasks().len()), (PlanFormat::AgentOs, 6));
    let waits = &plan.tasks()[4].depends_on;
    assert!(waits.contains(&1) && waits.iter().all(|&task| task < 2), "{}", shape(&plan));
}

#[test]
fn bmad_stories_are_read_as_a_chain_of_tasks() {
    let text = "project: a: b\ndevelopment_status:\n  epic-1: in-progress\n  1-1-a: done\n  1-2-b: ready-for-dev\n  1-3-c: backlog\n  \
        epic-1-retrospective: optional\n  epic-2: backlog\n  2-1-d: backlog\n  epic-3: backlog\n";
    let plan = open(".", &[("_bmad-output/implementation-artifacts/sprint-status.yaml", text)]);
    assert_eq!(shape(&plan), "1-2-b 1-3-c<1-2-b 2-1-d<1-3-c");
    let by_epic = Plan::parse("s.yaml", text.as_bytes(), ReadOptions::new(false, Reading::Sections)).expect("a plan");
    assert_eq!(shape(&by_epic), "1-2-b 1-3-c 2-1-d<1-2-b,1-3-c");
    assert!(warnings(&plan).ends_with(":10: \"epic-3\" has no stories yet and is left out"));
}

#[test]
fn ccpm_reader_takes_one_task_from_each_numbered_file() {
    let plan = open(
        ".",
        &[
            (".claude/epics/x/epic.md", "---\nname: x\n---"),
            (".claude/epics/x/001.md", "---\nname: A\nstatus: open\nconflicts_with: [3]\n---"),
            (".claude/epics/x/001-analysis.md", "---\nissue: 1\n---"),
            (".claude/epics/x/002.md", "---\nname: B\ndepends_on: [1]\n---"),
            (".claude/epics/x/003.md", "---\nname: C\ndepends_on: [] # none\n---"),
        ],
    );
    assert_eq!((plan.format(), shape(&plan).as_str()), (PlanFormat::Ccpm, "001 002<001 003"));
    assert_eq!([&plan.tasks()[0].files[0], &plan.tasks()[2].files[0]], ["files-of-001-and-003"; 2]);
}

#[test]
fn jira_reader_resolves_parents_and_issue_links() {
    let text = "Summary,Issue key,Issue id,Status,Resolution,Parent,Inward issue link (Blocks),Inward issue link (Blocks)\n\
        Epic,S-1,101,To Do,,,,\nA,S-2,102,To Do,,101.0,,\nB,S-3,103,To Do,,101,,\nC,S-4,104,Shipped,Done,,,\n\
        D,S-5,105,To Do,,,S-4,S-1\n";
    let plan = read("jira.csv", text);
    assert_eq!((plan.format(), shape(&plan).as_str()), (PlanFormat::Jira, "S-2 S-3 S-5<S-2,S-3"));
    assert_eq!(warnings(&plan), "");
    let api = r#"{"issues": [{"id": "1", "key": "S-1", "fields": {"issuelinks": [{"type": {"name": "Blocks"},
        "outwardIssue": {"key": "S-2"}}]}}, {"id": "2", "key": "S-2", "fields": {"summary": "B"}},
        {"id": "3", "key": "S-3", "fields": {"status": {"name": "Live", "statusCategory": {"key": "done"}}}}]}"#;
    assert_eq!(shape(&read("jira.json", api)), "S-1 S-2<S-1");
}

#[test]
fn linear_reader_treats_an_issue_with_a_completion_date_as_finished() {
    let text = "ID,Title,Status,Estimate,Completed,Canceled,Parent issue,Blocked by\nE-1,P,Todo,,,,,\nE-2,A,Icebox,3,,,E-1,\n\
        E-3,B,Live,,2026-01-05T10:00:00Z,,,\nE-4,C,Todo,,,,,\"E-1, E-3\"\n";
    let plan = read("linear.csv", text);
    assert_eq!((plan.format(), shape(&plan).as_str()), (PlanFormat::Linear, "E-2 E-4<E-2"));
    assert_eq!(warnings(&plan), "");
}

#[test]
fn plan_reader_finds_dependencies_in_issue_bodies() {
    let with = |body: &str| {
        let issue = |number: u32, body| serde_json::json!({"id": format!("I_{number}"), "number": number, "title": "x", "body": body});
        read("issues.json", &serde_json::json!([issue(1, ""), issue(2, ""), issue(3, body)]).to_string())
    };
    for (body, expected) in [
        ("Blocked by #1 and #2", "1 2 3<1,2"),
        ("**Depends on:** #1. Like #2", "1 2 3<1"),
        ("It depends on the table from #2, see #1", "1 2 3<2"),
        ("## Blocked by\r\n\r\n- #1 (schema)\r\n- [ ] #2", "1 2 3<1,2"),
        ("## Blocked by\nNone\n## Related\n- #1", "1 2 3"),
        ("Blocked by: #1\nBlocks: #2", "1 2<3 3<1"),
        ("Not blocked by #1. Retry after 2 seconds. Requires UTF-8", "1 2 3"),
        ("```\nblocked by #1\n```", "1 2 3"),
        ("- [ ] #1\n- [ ] #2", "1 2"),
        ("Part of #1", "2 3"),
    ] {
        let plan = with(body);
        assert_eq!((shape(&plan).as_str(), warnings(&plan).as_str()), (expected, ""), "{body}");
    }
    assert!(warnings(&with("Blocked by other/repo#1")).contains("unknown dependency \"other/repo#1\""));
}

#[test]
fn task_that_depends_on_a_milestone_or_parent_inherits_its_dependencies() {
    let text = "id,type,time,after,status\na,,,,\nb,,,,\nm,milestone,0,a b,\ng,gate,,m,\nc,,,g,\nold,gate,,a,closed\nd,,,old,\n";
    assert_eq!(shape(&read("t.csv", text)), "a b c<a,b d");
    let plan = read("t.csv", "id,parent,after,status\na,,,\np,,a,\nk,p,,done\nb,,p,\n");
    assert_eq!(shape(&plan), "a b<a");
    assert!(warnings(&plan).starts_with("t.csv:3: \"p\" is open but left out"));
}

#[test]
fn beads_reader_honours_custom_statuses_from_the_configuration() {
    let issues = r#"{"id":"a","issue_type":"task","status":"parked"}
{"id":"b","status":"shipped"} {"id":"c","status":"pinned"} {"id":"d","pinned":true} {"id":"e","is_template":true}"#;
    let plan = open(".", &[(".beads/issues.jsonl", issues), (".beads/config.yaml", "status.custom: \"shipped:done\"")]);
    assert_eq!((shape(&plan).as_str(), plan.finished()), ("a", 1));
    assert!(warnings(&plan).contains("unknown status \"parked\""));
    let dolt = try_open(".", &[(".beads/metadata.json", "{}")], ReadOptions::default());
    assert!(dolt.expect_err("no export").contains("bd export"));
}

#[test]
fn task_master_reader_uses_the_current_tag() {
    let tasks = r#"{"master": {"tasks": [{"id": 1}]}, "next": {"tasks": [{"id": 1}, {"id": 2}]}}"#;
    let folder =
        project(&[(".taskmaster/tasks/tasks.json", tasks), (".taskmaster/state.json", r#"{"currentTag": "next"}"#)]);
    let run = |args: &str| brooks(&format!("plan {args}")).within(&folder).run();
    for (args, count) in [(".", 2), (".taskmaster/tasks/tasks.json", 2), (". --tag master", 1)] {
        assert_eq!(run(&format!("{args} --format json")).json()["work"]["tasks"], count, "{args}");
    }
    run(". --tag other").fails(2, "one of master, next");
}

#[test]
fn task_master_dependencies_between_subtasks_also_order_their_parents() {
    let text = r#"{"tasks": [{"id": 1, "dependencies": ["2.1"]},
        {"id": 2, "dependencies": [1], "subtasks": [{"id": 1, "status": "done"}, {"id": 2}]},
        {"id": 3, "subtasks": [{"id": 1, "dependencies": ["2.2"]}]}]}"#;
    let plan = read("t.json", text);
    assert_eq!((shape(&plan).as_str(), warnings(&plan).as_str()), ("1 2<1 3<2", ""));
    assert!(warnings(&read("t.json", &text.replace("done", "pending"))).contains("--reading subtasks"));
}

#[test]
fn gsd_reader_accepts_every_folder_layout() {
    let files = [
        ("SH-01-a/SH-01-01-PLAN.md", ""),
        ("SH-01-a/SH-01-01-SUMMARY.md", "---\nstatus: paused\n---"),
        ("SH-01-a/SH-01-02-PLAN.md", "---\nstatus: superseded\n---"),
        ("SH-01-a/SH-01-PLAN-OUTLINE.md", ""),
        ("02-b/plans/PLAN-01-x.md", ""),
        ("02-b/plans/SUMMARY-01-x.md", ""),
        ("02-b/plans/PLAN-02-y.md", ""),
        ("02-b/plans/PLAN-03-z.md", "---\ndepends_on: [02]\n---"),
        ("02.1-c/PLAN.md", ""),
        ("03-d/03-CONTEXT.md", ""),
        ("999.1-idea/999.1-01-PLAN.md", ""),
    ]
    .map(|(name, text)| (format!(".planning/phases/{name}"), text));
    let files: Vec<(&str, &str)> = files.iter().map(|(name, text)| (name.as_str(), *text)).collect();
    let plan = open(".", &files);
    assert_eq!(shape(&plan), "01-01 02-02<01-01 02-03<01-01,02-02 02.1<02-02,02-03");
    assert!(warnings(&plan).contains("phase 03 has no plans") && warnings(&plan).contains("parked"));
    assert_eq!(shape(&open(".planning/phases/02-b", &files)), "02-02 02-03<02-02");
}

#[test]
fn backlog_statuses_come_from_the_configuration() {
    let files = [
        ("backlog/config.yml", "statuses: [Offen, Erledigt]"),
        ("backlog/tasks/task-1.md", "---\nid: task-1\nstatus: Erledigt\n---"),
        ("backlog/tasks/task-2.md", "---\nid: task-2\nstatus: Offen\n---"),
    ];
    for path in [".", "backlog/tasks"] {
        let plan = open(path, &files);
        assert_eq!((shape(&plan).as_str(), warnings(&plan).as_str()), ("task-2", ""));
    }
}

#[test]
fn folder_of_collected_plans_is_used_only_if_no_other_plan_has_open_tasks() {
    let collected = ("docs/plans/login.md", "- [ ] a\n- [ ] b\n");
    assert_eq!(open(".", &[collected, ("TODO.md", "- [x] a\n- [x] b\n")]).path(), collected.0);
    let plan = open(".", &[collected, ("tasks/todo.md", collected.1)]);
    assert!(plan.path() == "tasks/todo.md" && warnings(&plan).contains(collected.0));
    let several = try_open("docs/plans", &[collected, ("docs/plans/pay.md", collected.1)], ReadOptions::default());
    assert!(several.expect_err("two plans").contains("2 plans found"));
}

#[test]
fn plan_reader_uses_only_time_estimates_meant_for_agents() {
    let mut agent = ReadOptions::default();
    agent.estimates = PlanEstimates::Agent;
    for (path, text, seconds, is_used) in [
        ("t.csv", "id,time\na,3h\n", 10_800.0, true),
        ("t.csv", "id,time (min)\na,1.25E+01\n", 750.0, true),
        ("t.csv", "id,estimate\na,1h\n", 3600.0, true),
        ("t.csv", "id,estimate\na,3h\n", 10_800.0, false),
        ("t.csv", "Issue key,Original estimate\nS-1,600\n", 600.0, false),
        ("t.csv", "Issue key;Original estimate\nS-1;3.600\n", 3600.0, false),
        ("t.jsonl", r#"{"id":"a","issue_type":"task","estimated_minutes":10}"#, 600.0, false),
        ("t.md", "- [ ] a: A (1h)\n", 3600.0, true),
        ("t.md", "- [ ] a: A (time: 3h)\n", 10_800.0, true),
        ("t.md", "- [ ] a: A (3h)\n", 10_800.0, false),
        ("t.md", "- [ ] a: A (10h)\n", 36_000.0, false),
    ] {
        let plan = read(path, text);
        assert_eq!(plan.tasks()[0].seconds, is_used.then_some(seconds), "{text}");
        assert_eq!(plan.summary().contains("--estimates agent"), !is_used, "{text}");
        assert_eq!(Plan::parse(path, text.as_bytes(), agent).expect("a plan").tasks()[0].seconds, Some(seconds));
    }
    let spec_kit =
        Plan::parse("specs/a/tasks.md", b"- [ ] T1 [P] A (20 min)\n- [ ] T2 [P] B\n", agent).expect("a plan");
    assert_eq!(spec_kit.tasks()[0].seconds, Some(1200.0));
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn slow_rejects_plans_that_exceed_a_size_limit() {
    let stages = lines(1000, |n| format!("t{n},{},", if n < 500 { "a" } else { "b" }));
    for (path, text, limit) in [
        ("t.csv", "x".repeat((64 << 20) + 1), "64 MiB"),
        ("t.csv", format!("id\n{}", lines(10_001, |n| n.to_string())), "10000 tasks"),
        ("t.csv", format!("id,parent,after\na,,\nb,,a\n{stages}"), "200000 dependencies"),
        ("t.csv", format!("id,parent\n{}", lines(40, |n| format!("t{n},t{}", n + 1))), "32 deep"),
        ("t.json", format!("[{}1]", "1,".repeat(1_500_000)), "1500000 values"),
        ("t.md", "- [ ] a\n".repeat(200_001), "200000 lines"),
    ] {
        let error = Plan::parse(path, text.as_bytes(), ReadOptions::default()).expect_err(limit).to_string();
        assert!(error.contains(&format!("more than {limit}, which is the limit")), "{error}");
    }
}

#[test]
fn plan_command_detects_format_of_plan_on_stdin() {
    for text in [
        "# Login\n\n## Task 1: Add the table\n\n## Task 2: Add the route\n",
        "---\ntodos:\n  - id: a\n  - id: b\n---\n",
        "development_status:\n  1-1-a: backlog\n  1-2-b: backlog\n",
    ] {
        assert_eq!(brooks("plan - --format json").stdin(text.as_bytes()).run().json()["work"]["tasks"], 2, "{text}");
    }
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn slow_a_large_plan_on_stdin_is_not_truncated() {
    let text = format!("id,notes\n{}", lines(50, |n| format!("t{n},{}", "x".repeat(100_000))));
    assert_eq!(brooks("plan - --format json").stdin(text.as_bytes()).run().json()["work"]["tasks"], 50);
}

#[test]
fn csv_row_can_depend_on_all_previous_rows() {
    assert_eq!(shape(&read("t.csv", "id,after\na,\nb,\nc,all previous\nd,\n")), "a b c<a,b d");
}

#[test]
fn csv_reader_finds_file_names_in_titles_if_there_is_no_files_column() {
    let files = |text: &str| read("t.csv", text).tasks().iter().map(|task| task.files.join(" ")).collect::<Vec<_>>();
    assert_eq!(files("id,title\na,Fix server.rs\nb,Split src/server.rs\n"), ["src/server.rs", "src/server.rs"]);
    assert_eq!(files("id,title,files\na,Fix server.rs,\nb,Other,x.rs\n"), ["", "x.rs"]);
}

#[test]
fn bmad_reader_keeps_a_story_whose_name_contains_retrospective() {
    let text = "development_status:\n  epic-1: backlog\n  1-1-sprint-retrospective: backlog\n  epic-1-retrospective: optional\n";
    assert_eq!(shape(&read("sprint-status.yaml", text)), "1-1-sprint-retrospective");
}
