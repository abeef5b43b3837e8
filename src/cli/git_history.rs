//! Reads a repository's recent commits with `git log`.

use std::ffi::OsStr;
use std::path::Path;
use std::process::Command;

use crate::cli::console::Failure;
use crate::plan::{FinishedTasks, Plan, RepoHistory};

/// Returns the files of each commit.
pub(super) fn read(repo: &Path) -> Result<RepoHistory, Failure> {
    // No path is "/", so it marks the start of a commit.
    let log = log(repo, &["--name-only", "-z", "--format=tformat:/"], None)
        .map_err(|why| Failure::Usage(format!("--repo {}: {why}", repo.display())))?;
    let names: Vec<String> =
        log.split('\0').map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect();
    Ok(RepoHistory::new(names.split(|name| name == "/").map(<[String]>::to_vec).collect()))
}

/// Times the finished tasks of a plan by the commits that ticked them. None if the repository has no such commits.
pub(super) fn ticked_tasks(repo: &Path, plan: &Plan) -> Option<FinishedTasks> {
    let file = Path::new(plan.path()).canonicalize().ok().filter(|_| plan.finished() > 0)?;
    let options =
        ["--patch", "--unified=0", "--no-color", "--no-ext-diff", "--no-textconv", "--format=tformat:%x00%at"];
    let log = log(repo, &options, Some(file.as_os_str())).ok()?;
    let mut ticks = Vec::new();
    for (time, patch) in log.split('\0').filter_map(|commit| commit.split_once('\n')) {
        let count = |sign: char, marks: &[&str]| {
            let lines = patch.lines().filter(|line| line.starts_with(sign));
            lines.filter(|line| marks.iter().any(|mark| line.contains(mark))).count()
        };
        let (done, open) = (["[x]", "[X]", "\"passes\": true"], ["[ ]", "[-]", "[~]", "\"passes\": false"]);
        // A task that is added as done, or only reworded, says nothing about the pace.
        let ticked = count('+', &done).saturating_sub(count('-', &done)).min(count('-', &open));
        ticks.extend(std::iter::repeat_n(time.trim().parse::<f64>().ok()?, ticked));
    }
    FinishedTasks::of_ticks(&ticks, plan.finished())
}

fn log(repo: &Path, options: &[&str], path: Option<&OsStr>) -> Result<String, String> {
    let output = Command::new("git")
        .arg("-C")
        .arg(repo)
        .args(["--literal-pathspecs", "log", "--max-count=500", "--no-merges", "--no-renames", "--no-show-signature"])
        .args(options)
        .args(["--ignore-missing", "HEAD", "--"])
        .args(path)
        // Inside a hook, this variable would select another repository.
        .env_remove("GIT_DIR")
        .env("GIT_NO_LAZY_FETCH", "1")
        .output()
        .map_err(|error| format!("can't run git: {error}"))?;
    if !output.status.success() {
        let message = String::from_utf8_lossy(&output.stderr);
        return Err(message.lines().next().unwrap_or("git log failed").trim_start_matches("fatal: ").to_owned());
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
