//! What a recording cannot tell about the order and the speed of its steps.
//!
//! If two calls ran one after the other, the recording does not show whether they had to. The time at a higher
//! concurrency is then "in doubt", and is given as a range.

use crate::engine::Time;
use crate::prediction::what_if::{Doubt, WorkflowRow, WorkflowSweep};
use crate::problem::{Note, one_line};
use crate::report::listed;
use crate::report::recordings::reproduction::unreliable;
use crate::report::render::number;
use crate::report::wording::terms::Terms;
use crate::trace::ledger::Stamps;

/// The maximum number of models that are named.
const MAX_MODELS: usize = 3;
const POOL_OR_CHAINS: &str = "Calls start as others end, and without agents or parent spans the recording cannot show \
                              whether they form chains or queue for a pool of slots";
const POOL_REMEDY: &str = "Record the agent of each call, or add --set workload.reading=independent for a pool, or \
                           as_recorded for chains.";

/// Returns the sentence that takes the place of the advice if the simulation misses the recorded time.
pub(super) fn unreproduced_sentence(answer: &WorkflowSweep) -> Option<String> {
    let recorded = answer.recorded.as_ref()?;
    let size = Terms::of_workflow(answer).words().of_size;
    answer.is_unreproduced().then(|| unreliable(&recorded.reproduction, size))
}

/// Returns the range of a row's time, if that is in doubt.
pub(super) fn format_range(row: &WorkflowRow) -> Option<String> {
    row.range().map(|(low, high)| format!("{} to {}", number::seconds(low), number::seconds(high)))
}

/// Returns the doubt about models whose speed was not recorded, if there are any.
pub(crate) fn speed_doubt(models: &[String]) -> Option<Note> {
    unknown_speeds(models).map(|text| Note::doubt("unknown_speed", "time", text))
}

/// Says that the models of an answer's roles do not change its times, if any role has a model of unknown speed.
pub(super) fn speed_sentence(answer: &WorkflowSweep) -> Option<String> {
    if answer.recorded.is_some() || answer.unknown_speeds.is_empty() {
        return unknown_speeds(&answer.unknown_speeds);
    }
    let names = model_names(&answer.unknown_speeds);
    Some(format!("The times are those of the steps: naming {names} sets only the prices."))
}

/// Returns a sentence on the models whose speed was not recorded, if there are any.
pub(super) fn unknown_speeds(models: &[String]) -> Option<String> {
    if models.is_empty() {
        return None;
    }

    let names = model_names(models);
    Some(format!("The speed of {names} was not recorded: only the prices change, and the real times are unknown."))
}

fn model_names(models: &[String]) -> String {
    let mut names: Vec<_> = models.iter().take(MAX_MODELS).map(|model| one_line(model)).collect();
    if models.len() > MAX_MODELS {
        names.push("others".into());
    }
    listed(&names)
}

/// Chooses the row whose doubt is reported: one of the best rows if possible, and else the last row that is in doubt.
/// Overloaded rows are skipped.
fn find_doubtful_row(answer: &WorkflowSweep) -> Option<(usize, Doubt)> {
    let candidates = answer.best_rows().chain((0..answer.rows.len()).rev());
    candidates.filter(|&row| !answer.rows[row].is_overloaded()).find_map(|row| Some((row, answer.rows[row].doubt?)))
}

fn pool_remedy(answer: &WorkflowSweep) -> &'static str {
    if answer.alternative.is_some() { "For a pool, add --columns as=pool." } else { POOL_REMEDY }
}

/// Says what the recording cannot show about the order of steps, the range of times that follows, and how to find out.
pub(super) fn unknown_order_sentence(answer: &WorkflowSweep) -> Option<String> {
    let Some((row, doubt)) = find_doubtful_row(answer) else {
        let sentence = format!("{POOL_OR_CHAINS}; in a pool, a higher concurrency would help. {}", pool_remedy(answer));
        return answer.graph_warnings.may_have_pools.then_some(sentence);
    };
    let (unknown, better_setup) = match doubt {
        Doubt::Program => (
            "The recording cannot show whether the program keeps up with more items, or waits for a processor",
            "more items",
        ),
        Doubt::Pool => (POOL_OR_CHAINS, "agents"),
        Doubt::Calls if answer.recorded.as_ref()?.is_sequential => {
            ("No two calls overlapped in the recording, so it cannot show which of them may overlap", "two slots")
        }
        Doubt::Calls => (
            "Some repeated calls ran in sequence in the recording, so it cannot show which of them may overlap",
            "a higher concurrency",
        ),
    };
    let recorded_concurrency = answer.recorded.as_ref().map_or(1, |recorded| recorded.reproduction.agents);
    let remedy = match answer.widest_measured {
        Some(widest) if widest > recorded_concurrency && matches!(doubt, Doubt::Calls) => {
            format!("The table has measured times up to a concurrency of {widest}.")
        }
        _ if matches!(doubt, Doubt::Pool) => pool_remedy(answer).to_owned(),
        _ => format!("Record it again with {better_setup}."),
    };

    let concurrency = answer.result.rows[row].agents;
    let range = format_range(&answer.rows[row])?;
    let time = if answer.rows[row].has_percentiles { "p95" } else { "the time" };
    let is_sharing_unknown = answer.servers.open.as_ref().is_some_and(|(_, sharing_row)| *sharing_row == row);
    if is_sharing_unknown && !answer.is_unreliable() {
        // The sentence on the model server has already given the range of this row.
        return Some(format!("{unknown}; the range allows for that too. {remedy}"));
    }
    Some(format!("{unknown}: with a concurrency of {concurrency}, {time} could be anything from {range}. {remedy}"))
}

/// Returns the kind of the doubt that `stamps_sentence` words.
pub(super) fn stamps_kind(answer: &WorkflowSweep) -> &'static str {
    let is_coarse = answer.ledger.as_ref().and_then(|ledger| ledger.stamps).is_some_and(Stamps::is_coarse);
    if is_coarse { "coarse_stamps" } else { "uncertain_stamps" }
}

/// Returns the main flaw of uncertain stamps, and its remedy.
fn describe_flaw(stamps: Stamps) -> (String, &'static str) {
    const FINER: &str = "Log milliseconds for exact times.";
    const BOTH: &str = "Take the start and the end of each call from one clock for exact times.";
    if stamps.resolution() == Time::from_secs(1.0) {
        ("are in whole seconds".to_owned(), FINER)
    } else if stamps.is_coarse() {
        (format!("are in steps of {}", number::seconds(stamps.resolution().as_secs())), FINER)
    } else if stamps.delay > Time::ZERO {
        (format!("seem to be off by up to {}", stamps.delay), BOTH)
    } else {
        ("may be starts or ends".to_owned(), BOTH)
    }
}

/// Says why the time stamps are uncertain, and which range of times follows for one of the best rows.
pub(super) fn stamps_sentence(answer: &WorkflowSweep) -> Option<String> {
    let stamps = answer.ledger.as_ref()?.stamps.filter(|stamps| stamps.is_uncertain())?;
    let (flaw, remedy) = describe_flaw(stamps);

    let mut shown_rows = answer.best_rows().filter(|&row| !answer.rows[row].is_overloaded());
    let range = shown_rows.find_map(|row| {
        let (low, high) = answer.rows[row].stamp_range()?;
        let time = if answer.rows[row].has_percentiles { "p95" } else { "the time" };
        let concurrency = answer.result.rows[row].agents;
        let [low, high] = [low, high].map(number::seconds);
        Some(format!(": with a concurrency of {concurrency}, that puts {time} at {low} to {high}"))
    });
    Some(format!(
        "The time stamps {flaw}, so the gaps between calls are estimated{}. {remedy}",
        range.unwrap_or_default()
    ))
}
