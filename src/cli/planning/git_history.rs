//! Reads a repository's recent commits with `git log`, to estimate conflicts between tasks and how fast tasks get done.
//!
//! A *box* is the status marker of a task in a plan file, such as `[ ]`. A commit *ticks* a box by turning it into
//! `[x]`.

use std::ffi::OsStr;
use std::path::Path;
use std::process::Command;

use crate::cli::terminal::console::Failure;
use crate::plan::{FinishedTasks, Plan, RepoHistory};

/// The option that limits `git log` to the recent commits.
const RECENT_COMMITS: &str = "--max-count=500";
/// The markers of a finished task.
const TICKED: &[&str] = &["[x]", "[X]", "\"passes\": true"];
/// The markers of an open task.
const OPEN: &[&str] = &["[ ]", "[-]", "[~]", "\"passes\": false"];

/// Returns the files of each commit.
pub(in crate::cli) fn read(repo: &Path) -> Result<RepoHistory, Failure> {
    // The format prints "/" at the start of each commit. No file has that name, so it can separate the commits.
    let log = run_git_log(repo, &["--no-renames", "--name-only", "-z", "--format=tformat:/"], None)
        .map_err(|why| Failure::Usage(format!("--repo {}: {why}", repo.display())))?;
    let names: Vec<String> =
        log.split('\0').map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect();
    let commits = names.split(|name| name == "/").map(<[String]>::to_vec).collect();
    Ok(RepoHistory::new(commits))
}

/// Times the finished tasks of a plan by the commits that ticked them, following renames of the file. Returns `None` if
/// the plan is not a readable file, or has no ticks.
pub(in crate::cli) fn ticked_tasks(repo: &Path, plan: &Plan) -> Option<FinishedTasks> {
    let file = Path::new(plan.path()).canonicalize().ok()?;
    if plan.finished() == 0 || !file.is_file() {
        return None;
    }
    let bytes = std::fs::read(&file).ok()?;
    let text = String::from_utf8_lossy(&bytes);
    let ticked = count_marked_lines(text.lines(), TICKED);
    if ticked == 0 {
        return None;
    }

    // Each commit is printed as a NUL byte, its time in Unix seconds, a newline and its patch.
    let options = [
        "--follow",
        "--patch",
        "--unified=0",
        "--no-color",
        "--no-ext-diff",
        "--no-textconv",
        "--format=tformat:%x00%at",
    ];
    let log = run_git_log(repo, &options, Some(file.as_os_str())).unwrap_or_default();
    let tick_times = latest_ticks(&log, ticked);
    Some(FinishedTasks::of_ticks(&tick_times, estimate_boxes_per_task(plan, &text, ticked)))
}

/// Estimates the number of boxes per task, because in some plans the boxes are the steps of a task. `text` is the
/// plan's file, which has `ticked` ticked boxes.
fn estimate_boxes_per_task(plan: &Plan, text: &str, ticked: usize) -> usize {
    let per_finished_task = boxes_per_task(ticked, plan.finished());

    let remaining_tasks = plan.tasks();
    // The boxes of the remaining tasks are counted from the line of the first remaining task.
    let lines_before_remaining = (remaining_tasks[0].line as usize).saturating_sub(1);
    let remaining_boxes = count_marked_lines(text.lines().skip(lines_before_remaining), &[TICKED, OPEN].concat());
    let per_remaining_task = boxes_per_task(remaining_boxes, remaining_tasks.len());

    // Boxes outside the tasks inflate either estimate, so take the smaller.
    per_finished_task.min(per_remaining_task)
}

/// Returns the ratio rounded to the nearest whole number, and at least 1.
fn boxes_per_task(boxes: usize, tasks: usize) -> usize {
    ((boxes + tasks / 2) / tasks).max(1)
}

/// Returns the times at which open boxes were ticked, for the `ticked` boxes that the file has now. `log` lists the
/// newest commit first, and is read until all these boxes are accounted for. Older ticks belong to an earlier plan.
fn latest_ticks(log: &str, ticked: usize) -> Vec<f64> {
    let mut ticks = Vec::new();
    let mut unaccounted = ticked;
    for (time, patch) in log.split('\0').filter_map(|commit| commit.split_once('\n')) {
        let added_lines = patch.lines().filter(|line| line.starts_with('+'));
        let removed_lines = patch.lines().filter(|line| line.starts_with('-'));
        let added = count_marked_lines(added_lines, TICKED);
        let removed = count_marked_lines(removed_lines.clone(), TICKED);
        // If a commit removes, on balance, at least as many ticks as are still unaccounted for, it has replaced the
        // plan.
        if removed >= added + unaccounted {
            break;
        }

        let new_ticks = added.saturating_sub(removed).min(unaccounted);
        unaccounted -= new_ticks;
        // Only a box that was open before says something about the pace. A task that is added as done does not.
        let closed_boxes = new_ticks.min(count_marked_lines(removed_lines, OPEN));
        if let Ok(time) = time.trim().parse::<f64>() {
            ticks.extend(std::iter::repeat_n(time, closed_boxes));
        }
    }
    ticks
}

fn count_marked_lines<'a>(lines: impl Iterator<Item = &'a str>, marks: &[&str]) -> usize {
    lines.filter(|line| marks.iter().any(|mark| line.contains(mark))).count()
}

/// Runs `git log` on the recent commits, without merges. Returns its output, or the first line of its error.
fn run_git_log(repo: &Path, options: &[&str], path: Option<&OsStr>) -> Result<String, String> {
    let output = Command::new("git")
        .arg("-C")
        .arg(repo)
        .args(["--literal-pathspecs", "log", RECENT_COMMITS, "--no-merges", "--no-show-signature"])
        .args(options)
        .args(["--ignore-missing", "HEAD", "--"])
        .args(path)
        // Inside a hook, this variable would select another repository.
        .env_remove("GIT_DIR")
        // In a partial clone, do not download missing objects.
        .env("GIT_NO_LAZY_FETCH", "1")
        .output()
        .map_err(|error| format!("can't run git: {error}"))?;

    if !output.status.success() {
        let message = String::from_utf8_lossy(&output.stderr);
        return Err(message.lines().next().unwrap_or("git log failed").trim_start_matches("fatal: ").to_owned());
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
