//! Warnings on streams and requests: a team that cannot keep up, runs that end too early, and too few runs.

use crate::experiment::causes::{STREAM_TASKS, StreamWarning};
use crate::problem::{one_line, plural};
use crate::report::render::number;
use crate::scenario::RareStep;

/// Formats a measured load. It is rounded to a multiple of 5 %, because finer digits would be noise.
fn load(load: f64) -> String {
    format!("a load of about {}", number::percent((load * 20.0).round() / 20.0))
}

/// Returns the requirement for being advised, as the words after "no team".
pub(crate) fn requirement(has_overloads: bool) -> &'static str {
    if has_overloads { "keeps up with the arrivals" } else { "completes 99 % of its runs" }
}

/// Names a size that would keep up where `agents` do not. `enough` holds that size, or else the largest size tried.
pub(crate) fn size_that_keeps_up(agents: u32, enough: Result<u32, u32>) -> Option<String> {
    match enough {
        Ok(size) => Some(format!("{} would keep up.", plural(size, "agent"))),
        Err(size) => (size > agents).then(|| format!("Even {size} agents would not keep up.")),
    }
}

pub(crate) fn warning(warning: StreamWarning) -> String {
    match warning {
        StreamWarning::Overloaded { agents, load: measured, enough } => {
            let advice = size_that_keeps_up(agents, enough).map_or(String::new(), |text| format!(" {text}"));
            let team = plural(agents, "agent");
            let load = load(measured);
            format!(
                "With {team} the queue grows without end ({load}), so longer runs give longer response times.{advice}"
            )
        }
        StreamWarning::TooShort { tasks, longer, bias } => format!(
            "Runs of {} are too short to reach the steady response time, which is about {} longer; try --set \
             {STREAM_TASKS}={longer}.",
            plural(number::count(tasks as u64), "task"),
            number::percent(bias)
        ),
    }
}

/// Warns that the runs of a workflow drew a step too rarely, although it matters.
pub(crate) fn rare_step_warning(step: &RareStep) -> String {
    let draws = if step.draws < 1.0 { "Less than 1".to_owned() } else { format!("Only about {:.0}", step.draws) };
    format!(
        "{draws} of the simulated requests can be expected to take the step {}, so the sampled figures are rough; \
         --reps {} is enough.",
        one_line(&step.role),
        step.wanted_runs
    )
}
