//! Words the remarks on a run that may still have a result.

use super::distrust::{describe_writes, first_hosts, remedy_for_refusals};
use crate::cli::recordings::record::summary;
use crate::problem::{Note, one_line, plural};
use crate::recorder::{CallFacts, Difference};
use crate::report::render::number;
use crate::runner::{Combination, Refusals, Remark};

/// Returns the notes for a remark. A failed verification is an error instead, which [`describe_repeat`] words.
pub(super) fn notes(run: &Combination, remark: &Remark) -> Vec<Note> {
    match remark {
        Remark::Hooks(hooks) => summary::notes_on_hooks(hooks),
        Remark::LateReplies { measured_s, planned_s } => {
            let text = format!(
                "at {run}, a call took {} instead of the recorded {}. The machine may have been busy, so that this size \
                 seems too slow",
                number::seconds(*measured_s),
                number::seconds(*planned_s)
            );
            vec![Note::warning("rehearsal", text)]
        }
        Remark::Refused { refusals, has_escaped } => {
            note_on_refusals(run, refusals, *has_escaped).into_iter().collect()
        }
        Remark::RefusedWrites(paths) => vec![Note::warning("rehearsal", describe_writes(paths))],
        Remark::NotRepeated(_) | Remark::Observed(_) => Vec::new(),
    }
}

/// Advises `--allow-network` only for the hosts of tools. If calls have escaped the hook, any host may be the model's.
fn note_on_refusals(run: &Combination, refusals: &Refusals, has_escaped: bool) -> Option<Note> {
    let Refusals { models, others, .. } = refusals;
    let text = if has_escaped && !(models.is_empty() && others.is_empty()) {
        format!("at {run}, refused connections to {}", first_hosts(models.iter().chain(others.keys())))
    } else if others.is_empty() {
        return None;
    } else {
        format!(
            "at {run}, refused {} to {}. {}",
            plural(others.values().sum::<usize>(), "connection"),
            first_hosts(others.keys()),
            remedy_for_refusals(others)
        )
    };
    Some(Note::warning("rehearsal", text))
}

/// Says how the second run of `--verify` differs from the first.
pub(super) fn describe_repeat(run: &Combination, difference: Option<&Difference>, is_exact: bool) -> String {
    let Some(Difference { number, calls }) = difference else {
        return format!("Two runs at {run} differ: only the first has a result.");
    };
    let cause = if is_exact {
        "Its threads or tools may race, or it draws random numbers that brooks does not seed."
    } else {
        "Only exact runs repeat their times."
    };
    let [first, second] = calls.each_ref().map(|call| call.as_ref().map_or("no such call".to_owned(), describe_call));
    format!("Two runs at {run} differ, first in call {number}. {cause}\n  first run:  {first}\n  second run: {second}")
}

fn describe_call(call: &CallFacts) -> String {
    let name = one_line(call.step.as_ref().unwrap_or(&call.model));
    let result = match (call.input_tokens, call.output_tokens) {
        _ if !call.is_success => "fails".to_owned(),
        (Some(input), Some(output)) => format!("has {input} input and {output} output tokens"),
        _ => "succeeds".to_owned(),
    };
    format!("{name} starts at {:.4} s, takes {:.4} s and {result}", call.start_s, call.duration_s)
}
