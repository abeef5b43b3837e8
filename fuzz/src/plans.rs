//! Plans: any bytes are rejected with a message, or give a valid task graph that survives the way through a scenario.

use brooks::internal::plan::{FinishedTasks, Plan, PlanTask, ReadOptions, Reading};
use brooks::internal::problem::Problems;
use brooks::internal::scenario::{ScenarioFile, library};
use brooks::internal::workload::{TaskGraph, TaskSpec};

/// The file names of a GSD, a Backlog.md, a Claude Code and a CCPM folder.
const FOLDERS: [[&str; 2]; 4] =
    [["01-01-PLAN.md", "01-02-PLAN.md"], ["task-1.md", "task-2.md"], ["1.json", "2.json"], ["001.md", "002.md"]];

/// A small plan of each format, to start from.
pub const SEEDS: &[&str] = &[
    "id,depends_on,time,calls,files,status,parent\na,,5m,,x.rs,open,\nb,a,,9,,,\nc,a b,,,,done,b\n",
    "## User Story 1\n- [ ] T1 [P] a.rs\n- [x] T2 [P]\n## End\n- [ ] T3 (depends on T1-T2)\n",
    "- [ ] 1. a\n  - [ ]* 1.1 (P) b\n- [ ] 2. c\n  - _Depends: 1_\n\n```\n{\"waves\":[{\"tasks\":[\"1.1\"]}]}\n```\n",
    "### Task 1\n### Task 2\n|id|after|\n|-|-|\n|a||\n|b|a|\n",
    r#"{"id":"a"}{"id":"a.1"}{"id":"b","dependencies":[{"depends_on_id":"a","type":"blocks"}]}"#,
    r#"{"master":{"tasks":[{"id":1,"subtasks":[{"id":1},{"id":2,"dependencies":[1]}]}]}}"#,
    r#"{"userStories":[{"id":"a","priority":2,"passes":false},{"id":"b","priority":1}]}"#,
    "---\nid: task-1\nstatus: To Do\n---\0---\nid: task-2\ndepends_on: [01]\nfiles_modified:\n- a\n---",
    "{\"id\":\"1\",\"blocks\":[\"2\"]}\0{\"id\":\"2\",\"subject\":\"b\",\"blockedBy\":[\"1\"]}",
    "Summary,Issue key,Issue id,Status,Parent,Inward issue link (Blocks),Description\na,E-1,1,To Do,,,\nb,E-2,2,To Do,,E-1,Blocked by E-1\n",
    r#"{"total":2,"issues":[{"key":"E-1","fields":{"summary":"a","status":{"name":"To Do"}}},{"key":"E-2","fields":{"summary":"b","description":{"type":"doc","content":[{"type":"text","text":"Blocked by E-1"}]}}}]}"#,
    "ID,Title,Status,Parent issue,Blocked by,Archived\nE-1,a,Todo,,,\nE-2,b,Todo,,E-1,\n",
    r#"[{"number":1,"title":"a","state":"OPEN","url":"https://github.com/o/r/issues/1"},{"number":2,"title":"b","state":"OPEN","body":"Blocked by #1"}]"#,
    "---\ntodos:\n- {id: a, content: a, status: pending}\n- {id: b, content: b, dependencies: [a]}\n---\n",
    "development_status:\n  epic-1: backlog\n  1-1-a: done\n  1-2-b: backlog\n",
    "#### Task Group 1: a\n**Dependencies:** None\n- [ ] 1.1 b\n#### Task Group 2: c\n**Dependencies:** Task Group 1\n- [ ] 2.1 d\n",
    "---\nname: a\nparallel: true\n---\0---\nname: b\ndepends_on: [001]\n---",
    "id,time,finished\na,20 min,2026-03-01T10:00:00Z\nb,1h 5m,2026-03-01T12:00:00Z\nc,,\n",
];

/// Reads the bytes as a plan of each kind, as a folder whose two files are separated by a zero byte, and as a table of
/// finished tasks.
pub fn plan(bytes: &[u8]) {
    let varied = ReadOptions::new(true, Reading::ALL[bytes.len() % Reading::ALL.len()]);
    for name in ["p.md", "p.csv", "p.jsonl", "p.yaml"] {
        check(Plan::parse(name, bytes, varied));
        match ScenarioFile::parse(name, bytes, &library::no_files()) {
            Ok(file) => {
                let tasks = file.scenario().expect("a valid scenario").graph.len();
                assert!(file.plan().is_none_or(|plan| plan.tasks().len() == tasks));
            }
            Err(problems) => assert!(!problems.is_empty()),
        }
    }
    for names in FOLDERS {
        let read = |path: &str| match names.iter().position(|name| path.strip_prefix("p/") == Some(name)) {
            Some(index) => Ok(bytes.split(|&byte| byte == 0).nth(index).unwrap_or_default().to_vec()),
            None if path == "p/" => Ok(names.join("\n").into_bytes()),
            None => Err("not found".to_owned()),
        };
        check(Plan::open("p", &read, ReadOptions::default()));
    }
    if let Err(problems) = FinishedTasks::parse("h.csv", bytes) {
        assert!(!problems.is_empty());
    }
}

fn check(read: Result<Plan, Problems>) {
    let plan = match read {
        Ok(plan) => plan,
        Err(problems) => return assert!(!problems.is_empty()),
    };
    let tasks = plan.tasks();
    let spec = |task: &PlanTask| TaskSpec::new(&task.id, 1.0).after(task.depends_on.iter().map(|&at| &tasks[at].id));
    TaskGraph::new(&tasks.iter().map(spec).collect::<Vec<_>>()).expect("unique ids and no cycle");
}
