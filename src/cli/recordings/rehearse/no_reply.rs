//! Says how a call without a reply differs from the recording, and what to do about it.

use crate::problem::{listed, one_line, plural};
use crate::replies::{Difference, Mismatch, ReplyFile};

pub(super) fn describe(mismatch: &Mismatch, size: u32, file: &ReplyFile) -> String {
    let model = if mismatch.model.is_empty() { "an unnamed model".into() } else { one_line(&mismatch.model) };
    let step = mismatch.step.as_deref().map(|step| format!(" The nearest step is \"{}\".", one_line(step)));
    let causes: Vec<String> = mismatch.differences.iter().map(cause).collect();
    let causes = if causes.is_empty() {
        "the recorded calls differ in the endpoint, streaming, tools, schema, effort or a similar setting".to_owned()
    } else {
        listed(&causes)
    };
    format!(
        "there is no reply for a call to {model} ({}), because {causes}.{} {}",
        one_line(&mismatch.endpoint),
        step.unwrap_or_default(),
        remedy(&mismatch.differences, size, file)
    )
}

fn cause(difference: &Difference) -> String {
    match difference {
        Difference::Endpoint { recorded } => format!("the recorded calls went to {}", one_line(recorded)),
        Difference::Model { recorded: Some(recorded) } => {
            format!("the closest recorded calls have the model {}", one_line(recorded))
        }
        Difference::Model { recorded: None } => "that model was not recorded".to_owned(),
        Difference::ToolCount { recorded, now } => format!("it has {} instead of {recorded}", plural(now, "tool")),
        Difference::Tools => "its tools have other names or fields".to_owned(),
        Difference::Schema => "its schema has other fields".to_owned(),
        Difference::Setting(name) => format!("its setting {} has changed", one_line(name)),
        Difference::CapWasReached => {
            "its cap on tokens has changed, and a recorded reply was cut off at the old one".to_owned()
        }
        Difference::CapTooLow { cap, tokens } => {
            format!("it allows {}, and a recorded reply has {tokens}", plural(cap, "token"))
        }
        Difference::AbsentName(name) => {
            format!("the recorded replies pick a name that it does not offer, such as {}", one_line(name))
        }
    }
}

/// Recording again at the old size does not help if the difference comes from the size.
fn remedy(differences: &[Difference], size: u32, file: &ReplyFile) -> &'static str {
    let is_recorded_size = file.runs().iter().any(|run| run.size == Some(size));
    if is_recorded_size || !differences.iter().all(may_follow_size) {
        return "Record the program again with --replies.";
    }
    "If that depends on the size, record each size that you rehearse: brooks record -n SIZES --replies FILE -- COMMAND. \
     After an edit, record the program again."
}

fn may_follow_size(difference: &Difference) -> bool {
    match difference {
        Difference::Endpoint { .. } => false,
        // These name agents, or count the answers of a vote.
        Difference::Setting(name) => {
            ["n", "candidate_count", "tool_choice", "tool_config", "stop", "stop_sequences"].contains(&name.as_str())
        }
        // That includes the model, because a council has one for each member.
        _ => true,
    }
}
