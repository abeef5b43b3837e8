//! The labelled lines that count what happened in a simulated or replayed run.

use crate::problem::{listed, plural};
use crate::record::{IncidentKind, Metrics};
use crate::report::render::number;

pub(in crate::report) type LabelledLine = (&'static str, String);

/// Returns a line such as "Calls  82, with 498 k tokens in and 66 k out."
pub(in crate::report) fn calls(run: &Metrics, shows_tokens: bool) -> LabelledLine {
    let calls = number::count(u64::from(run.llm_calls));
    let input = number::tokens(run.input_tokens as f64);
    let output = number::tokens(run.output_tokens as f64);
    let text = match (run.input_tokens, run.output_tokens) {
        (1.., 1..) if shows_tokens => format!("{calls}, with {input} tokens in and {output} out."),
        (1.., 0) if shows_tokens => format!("{calls}, with {input} tokens in."),
        (0, 1..) if shows_tokens => format!("{calls}, with {output} tokens out."),
        _ => format!("{calls}."),
    };
    ("Calls", text)
}

pub(in crate::report) fn rounds(run: &Metrics) -> Option<LabelledLine> {
    let idle =
        if run.idle_rounds > 0 { format!(", of which {} completed no task", run.idle_rounds) } else { String::new() };
    (run.rounds > 0).then(|| ("Rounds", format!("{}{idle}.", number::count(u64::from(run.rounds)))))
}

pub(in crate::report) fn messages(run: &Metrics) -> Option<LabelledLine> {
    let sent = u64::from(run.messages_sent);
    let copies = if run.deliveries > sent {
        format!(", or {} counting each recipient", number::count(run.deliveries))
    } else {
        String::new()
    };
    (sent > 0).then(|| ("Messages", format!("{}{copies}.", number::count(sent))))
}

/// Describes the calls that a limit has refused, unless calls have also failed for other reasons.
pub(in crate::report) fn refusals(run: &Metrics) -> Option<LabelledLine> {
    let refused = run.incidents.of(IncidentKind::CallRefused);
    if refused == 0 || run.incidents.of(IncidentKind::CallFailed) > 0 {
        return None;
    }
    let attempts = plural(number::count(u64::from(refused)), "more attempt");
    Some(("Refused", format!("{attempts} hit the provider's limit, so the agents had to try again.")))
}

/// Warns that a limit has refused all attempts at some calls. A real program would fail there.
pub(super) fn exhausted_retries(run: &Metrics) -> Option<String> {
    let exhausted = run.incidents.of(IncidentKind::RetriesExhausted);
    if exhausted == 0 || refusals(run).is_none() {
        return None;
    }
    let attempts = plural(number::count(u64::from(run.incidents.of(IncidentKind::CallRefused))), "attempt");
    let cases = plural(number::count(u64::from(exhausted)), "case");
    Some(format!(
        "The provider's limit refused {attempts}. In {cases} a call ran out of retries, and was put off until later."
    ))
}

/// Counts the answers that a vote did not need.
pub(super) fn stopped_answers(run: &Metrics) -> Option<LabelledLine> {
    let stopped = run.incidents.of(IncidentKind::AnswerStopped);
    let answers = plural(number::count(u64::from(stopped)), "answer");
    (stopped > 0)
        .then(|| ("Votes", format!("Several agents answer a task and vote. An early result cut {answers} short.")))
}

/// Lists the events that occurred, each given by its count and its noun, and then the `others`.
pub(in crate::report) fn incidents(counts: &[(u32, &str)], others: Vec<String>) -> Option<LabelledLine> {
    let occurred = counts.iter().filter(|(count, _)| *count > 0);
    let mut phrases: Vec<String> = occurred.map(|&(count, noun)| plural(number::count(count.into()), noun)).collect();
    phrases.extend(others);
    (!phrases.is_empty()).then(|| ("Incidents", format!("{}.", listed(&phrases))))
}

/// Divides a cost among input, cache writes, cache reads and output, leaving out the parts that cost nothing.
pub(in crate::report) fn cost_by_token(parts: [f64; 4]) -> Option<String> {
    let kinds = ["input", "cache writes", "cache reads", "output"];
    let paid = kinds.into_iter().zip(parts).filter(|(_, cost)| *cost > 0.0);
    let phrases: Vec<String> = paid.map(|(kind, cost)| format!("{} for {kind}", number::money(cost))).collect();
    (!phrases.is_empty()).then(|| format!("{}.", listed(&phrases)))
}
