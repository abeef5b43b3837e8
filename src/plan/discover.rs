//! Where planning tools keep their files.

/// Reads a file by its path; the error is the reason. For a path that ends in `/` it returns the names in that folder,
/// one per line, with a `/` after those of folders. The caller provides it, because the library does no IO.
pub type ReadFile<'a> = &'a dyn Fn(&str) -> Result<Vec<u8>, String>;

/// Paths below a project; `*/` is any folder. Case is ignored.
const LOCATIONS: &[&str] = &[
    ".beads/issues.jsonl",
    ".beads/beads.jsonl",
    ".taskmaster/tasks/tasks.json",
    "tasks/tasks.json",
    "specs/*/tasks.md",
    ".specify/specs/*/tasks.md",
    ".kiro/specs/*/tasks.md",
    "openspec/changes/*/tasks.md",
    ".planning/phases/",
    "backlog/",
    ".backlog/",
    "prd.json",
    "tasks/prd.json",
    "scripts/ralph/prd.json",
    "issues.jsonl",
    "tasks.md",
    "tasks.json",
    "tasks.csv",
    "plan.md",
    "plan.json",
    "plan.csv",
    "implementation_plan.md",
    "todo.md",
];

/// Returns the paths below `project` that may hold a plan.
pub fn discover(project: &str, read: ReadFile<'_>) -> Vec<String> {
    let mut found = Vec::new();
    for location in LOCATIONS {
        let mut paths = vec![as_folder(project)];
        for step in location.split_inclusive('/') {
            let fits = |name: &String| name.eq_ignore_ascii_case(step) || step == "*/" && name.ends_with('/');
            let below = |path: &String| {
                let names = list(path, read).unwrap_or_default().into_iter().filter(fits);
                names.map(|name| format!("{path}{name}")).collect::<Vec<_>>()
            };
            paths = paths.iter().flat_map(below).collect();
        }
        found.extend(paths.iter().map(|path| path.trim_start_matches("./").trim_end_matches('/').to_owned()));
    }
    found
}

pub(super) fn as_folder(path: &str) -> String {
    format!("{}/", path.trim_end_matches(['/', '\\']))
}

/// Lists a folder with numbers in their natural order: `task-2` before `task-10`.
pub(super) fn list(folder: &str, read: ReadFile<'_>) -> Option<Vec<String>> {
    let mut names: Vec<String> = String::from_utf8_lossy(&read(folder).ok()?).lines().map(str::to_owned).collect();
    names.sort_by_cached_key(|name| {
        let runs = name.as_bytes().chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit());
        runs.map(|run| (if run[0].is_ascii_digit() { run.len() } else { 0 }, run.to_vec())).collect::<Vec<_>>()
    });
    Some(names)
}
