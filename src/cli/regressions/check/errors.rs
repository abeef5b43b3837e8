//! Handles the scenarios that could not be checked: picks the failure that sets the exit code, and lists the problems
//! for the reports.

use super::repository::path_from_root;
use crate::cli::terminal::console::Failure;
use crate::problem::Problems;

/// A problem as the reports take it: the file, the line and the message.
pub(super) type LocatedProblem = (String, u32, String);

/// The line of a problem that concerns no particular line.
const NO_LINE: u32 = 0;

/// Returns the failure that sets the exit code, and the remaining failures, which the caller must report separately.
///
/// Failures such as unreadable files and invalid arguments come first, in the order given. Then come all invalid
/// inputs, merged into one failure, and last all missing baselines, also merged.
pub(super) fn split_off_decisive(failures: Vec<Failure>) -> (Option<Failure>, Vec<Failure>) {
    let mut ordered = Vec::new();
    let mut problems = Problems::default();
    let mut missing_baselines = Vec::new();
    for failure in failures {
        match failure {
            Failure::Problems(more_problems) => problems.append(more_problems),
            Failure::Incomplete(message) => missing_baselines.push(message),
            other => ordered.push(other),
        }
    }

    if !problems.is_empty() {
        ordered.push(Failure::Problems(problems));
    }
    if !missing_baselines.is_empty() {
        ordered.push(Failure::Incomplete(missing_baselines.join("\n")));
    }
    let mut ordered = ordered.into_iter();
    (ordered.next(), ordered.collect())
}

/// Returns the problems that prevented a check, each with its file and line. A verdict or an interruption has none.
pub(super) fn locate_problems(failure: &Failure) -> Vec<LocatedProblem> {
    match failure {
        Failure::Problems(problems) => problems
            .list()
            .iter()
            .map(|problem| (shown_path(problem.file.clone()), problem.line, problem.to_string()))
            .collect(),
        Failure::Usage(text) | Failure::Incomplete(text) => vec![problem_without_file(text.clone())],
        Failure::Refused(refusal) => vec![problem_without_file(refusal.to_string())],
        Failure::Io { path, error } => vec![(shown_path(path.display().to_string()), NO_LINE, error.to_string())],
        Failure::Finding(_) | Failure::Inconclusive(_) | Failure::Interrupted(_) | Failure::ClosedPipe => Vec::new(),
    }
}

fn problem_without_file(message: String) -> LocatedProblem {
    (String::new(), NO_LINE, message)
}

/// Returns the path from the root of the repository if there is one, and otherwise the path as given.
fn shown_path(file: String) -> String {
    path_from_root(&file).unwrap_or(file)
}
