//! Asks which list of a Markdown plan holds the tasks, if its candidates give different answers.

use crate::plan::draft::{Candidate, problem};
use crate::plan::model::Plan;
use crate::problem::{Problems, plural};

/// The maximum number of candidates that are read and printed.
const MAX_CANDIDATES: usize = 6;

const EXPECTED: &str = "one of these options. For check, baseline and workload.file, add it to brooks plan PLAN \
    --tasks --format csv, and use that table as the plan";

/// Reads the plan with the lists at these lines. Returns `None` if that leaves no task to do.
type ReadAt<'r> = &'r dyn Fn(&[u32]) -> Option<Plan>;

/// Returns the question, unless all `candidates` have as many tasks to do as the list that was `chosen`.
pub(super) fn ask(
    path: &str,
    chosen: Option<&Plan>,
    candidates: &[Candidate],
    read_at: ReadAt<'_>,
) -> Option<Problems> {
    let count_of = |plan: Option<&Plan>| plan.map_or(0, |plan| plan.tasks.len());
    let mut readings: Vec<(&Candidate, usize)> = Vec::new();
    for candidate in candidates.iter().take(MAX_CANDIDATES) {
        let count = count_of(read_at(&candidate.lines).as_ref());
        if readings.iter().all(|(other, _)| other.description != candidate.description) {
            readings.push((candidate, count));
        }
    }
    if readings.iter().all(|(_, count)| *count == count_of(chosen)) {
        return None;
    }

    let mut question = Problems::one(problem(path, 0, "several lists could be the tasks".to_owned(), EXPECTED));
    for (candidate, count) in readings {
        let lines: Vec<String> = candidate.lines.iter().map(u32::to_string).collect();
        let work = if count == 0 { "nothing".to_owned() } else { plural(count, "task") };
        let message = format!("--tasks-at {} takes the {}: {work} to do", lines.join(","), candidate.description);
        question.push(problem(path, candidate.lines[0], message, ""));
    }
    Some(question)
}
