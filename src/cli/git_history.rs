//! Reads the files of a repository's recent commits with `git log`.

use std::path::Path;
use std::process::Command;

use crate::cli::console::Failure;
use crate::plan::RepoHistory;

pub(super) fn read(repo: &Path) -> Result<RepoHistory, Failure> {
    let fail = |why: &str| Failure::Usage(format!("--repo {}: {why}", repo.display()));
    let output = Command::new("git")
        .arg("-C")
        .arg(repo)
        .args(["log", "--max-count=500", "--no-merges", "--no-renames", "--no-show-signature", "--name-only", "-z"])
        // No path is "/", so it marks the start of a commit.
        .args(["--format=tformat:/", "--ignore-missing", "HEAD", "--"])
        // Inside a hook, this variable would select another repository.
        .env_remove("GIT_DIR")
        .env("GIT_NO_LAZY_FETCH", "1")
        .output()
        .map_err(|error| fail(&format!("can't run git: {error}")))?;
    if !output.status.success() {
        let message = String::from_utf8_lossy(&output.stderr);
        return Err(fail(message.lines().next().unwrap_or("git log failed").trim_start_matches("fatal: ")));
    }
    let log = String::from_utf8_lossy(&output.stdout);
    let names: Vec<String> =
        log.split('\0').map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect();
    Ok(RepoHistory::new(names.split(|name| name == "/").map(<[String]>::to_vec).collect()))
}
