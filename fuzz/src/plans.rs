//! Plans: any bytes are rejected with a message, or give a valid task graph that survives the way through a scenario.

use brooks::plan::{Plan, PlanTask, ReadOptions, Reading};
use brooks::problem::Problems;
use brooks::scenario::{ScenarioFile, library};
use brooks::workload::{TaskGraph, TaskSpec};

/// The file names of a GSD, a Backlog.md and a Claude Code folder.
const FOLDERS: [[&str; 2]; 3] = [["01-01-PLAN.md", "01-02-PLAN.md"], ["task-1.md", "task-2.md"], ["1.json", "2.json"]];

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
];

/// Reads the bytes as a file of each kind, and as a folder whose two files are separated by a zero byte.
pub fn plan(bytes: &[u8]) {
    let varied = ReadOptions::new(true, Reading::ALL[bytes.len() % Reading::ALL.len()]);
    for name in ["p.md", "p.csv", "p.jsonl"] {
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
