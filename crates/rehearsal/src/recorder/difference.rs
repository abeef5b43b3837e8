//! Finds the first call in which two runs of a program differ.

use super::call::Call;
use super::rows::rounded;

/// What is compared of a call. The text of its request is not, because a random id in it changes no figure.
#[derive(Clone, Debug, PartialEq)]
pub struct CallFacts {
    pub step: Option<String>,
    pub model: String,
    /// Counted from the start of the first call.
    pub start_s: f64,
    pub duration_s: f64,
    pub is_success: bool,
    pub input_tokens: Option<u32>,
    pub output_tokens: Option<u32>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Difference {
    /// The number of the call in the order of their starts, from one.
    pub number: usize,
    /// The call in each run, unless that run has fewer calls.
    pub calls: [Option<CallFacts>; 2],
}

pub(super) fn first(one: &[Call], other: &[Call]) -> Option<Difference> {
    for position in 0..one.len().max(other.len()) {
        let calls = [facts(one, position), facts(other, position)];
        if calls[0] != calls[1] {
            return Some(Difference { number: position + 1, calls });
        }
    }
    None
}

fn facts(calls: &[Call], position: usize) -> Option<CallFacts> {
    let call = calls.get(position)?;
    Some(CallFacts {
        step: call.step.as_ref().map(|step| step.name.clone()),
        model: call.model.to_string(),
        start_s: rounded(call.start - calls[0].start),
        duration_s: rounded(call.duration_s),
        is_success: call.status.is_success(),
        input_tokens: call.usage.input,
        output_tokens: call.usage.output,
    })
}
