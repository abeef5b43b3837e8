//! Plans: any bytes are rejected with a message, or give a valid task graph that survives the way through a scenario.

use brooks::plan::{Plan, PlanTask, ReadOptions, Reading};
use brooks::problem::Problems;
use brooks::scenario::{ScenarioFile, library};
use brooks::workload::{TaskGraph, TaskSpec};

/// The file names of a GSD, a Backlog.md and a Claude Code folder.
const FOLDERS: [[&str; 2]; 3] = [["01-01-PLAN.md", "01-02-PLAN.md"], ["task-1.md", "task-2.md"], ["1.json", "2.json"]];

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
