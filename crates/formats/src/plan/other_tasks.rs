//! Reads a Markdown plan again with each list that may also be its tasks, and reports those that matter.

use crate::engine::number;
use crate::plan::draft::{RivalList, problem};
use crate::plan::model::Plan;
use crate::problem::{Problems, plural};

/// The ratio of two amounts of work above which the choice between them is reported.
const MATERIAL_RATIO: f64 = 2.0;

/// Reads the plan with this value of `--tasks-at`. Returns `None` if that leaves no task.
type ReadAt<'r> = &'r dyn Fn(u32) -> Option<Plan>;

/// Warns about the first rival that changes the work materially, or else about the first that nearly won.
pub(super) fn report(plan: &mut Plan, rivals: &[RivalList], read_at: ReadAt<'_>) {
    let mut first_close_rival = None;
    for rival in rivals {
        let Some(other) = read_at(rival.line) else { continue };
        let line = rival.line;
        let description = describe(rival, &other);

        let ratio = total_seconds(&other) / total_seconds(plan);
        if ratio.max(1.0 / ratio) > MATERIAL_RATIO {
            let change = if ratio > 1.0 {
                format!("{ratio:.1} times as long")
            } else {
                format!("{} of the time", number::percent(ratio.max(0.01)))
            };
            let message =
                format!("the tasks may be the {description}: with --tasks-at {line}, one agent needs {change}");
            // Only the first warnings are printed by default.
            plan.warnings.insert(0, problem(&plan.path, line, message, ""));
            plan.other_tasks = Some(Box::new(other));
            return;
        }

        let other_order = other.tasks.iter().map(|task| &task.depends_on);
        let is_same_graph = other_order.eq(plan.tasks.iter().map(|task| &task.depends_on));
        if rival.is_close && !is_same_graph {
            first_close_rival = first_close_rival.or(Some((line, description)));
        }
    }

    if let Some((line, description)) = first_close_rival {
        let message = format!("left out, but possibly tasks: {description}; --tasks-at {line} selects that list");
        plan.warnings.insert(0, problem(&plan.path, line, message, ""));
    }
}

/// Adds a hint about the first rival that has work to the errors of a refused plan, such as a finished one.
pub(super) fn with_hint(mut problems: Problems, path: &str, rivals: &[RivalList], read_at: ReadAt<'_>) -> Problems {
    if let Some((rival, other)) = rivals.iter().find_map(|rival| Some((rival, read_at(rival.line)?))) {
        let line = rival.line;
        let description = describe(rival, &other);
        let tasks = plural(other.tasks.len(), "task");
        problems.push(problem(path, line, format!("--tasks-at {line} takes the {description}: {tasks} to do"), ""));
    }
    problems
}

/// Describes a rival by the tasks of `other`, which is the plan that `--tasks-at` gives for it.
fn describe(rival: &RivalList, other: &Plan) -> String {
    match rival.boxes_below {
        Some(boxes) => format!("{} in place of the {boxes} below them", other.task_list),
        None => other.task_list.clone(),
    }
}

/// Returns the seconds that one agent needs at the stated or default sizes.
fn total_seconds(plan: &Plan) -> f64 {
    plan.tasks.iter().map(|task| task.seconds.unwrap_or(plan.task_seconds())).sum()
}
