//! Remarks on the model servers behind a workflow.
//!
//! Calls to a self-hosted model can slow each other down. Such a server is *stated* in the scenario or *fitted* to the
//! recording. The question is *open* if the recording cannot show whether calls share a server.

use serde_json::{Value, json};

use crate::prediction::what_if::WorkflowSweep;
use crate::problem::{one_line, plural};
use crate::report::recordings::workflow::{doubt, pool};
use crate::report::render::shell::shell_word;
use crate::report::wording::terms::Terms;
use crate::scenario::{ModelSharing, servers_text};
use crate::team::ServerSpec;

/// The maximum number of fitted servers that are described.
const MAX_SERVERS: usize = 3;

/// Describes the servers that were fitted to the recording.
pub(super) fn describe_slowdowns(answer: &WorkflowSweep) -> Vec<String> {
    // The line on the refusals describes a cap.
    if answer.pool().is_some_and(|pool| pool.cap.is_some()) {
        return Vec::new();
    }
    answer.servers.fitted.iter().take(MAX_SERVERS).map(|model| describe_slowdown(answer, model)).collect()
}

/// Returns the servers of the scenario, and the models that may have one.
pub(super) fn to_json(answer: &WorkflowSweep) -> Value {
    let findings = &answer.servers;
    let basis = if findings.fitted.is_empty() { "stated" } else { "fitted" };
    let known = findings.servers.iter().map(|ServerSpec { model, server }| {
        json!({ "model": model, "slots": server.slots, "contention": server.contention, "basis": basis })
    });
    let open = findings.open.iter().flat_map(|(models, _)| models);
    let unknown =
        open.map(|sharing| json!({ "model": sharing.model, "slots": null, "contention": null, "basis": "unknown" }));
    known.chain(unknown).collect()
}

/// Returns ` to MODEL`, to follow the word "calls". The text is empty unless `models` holds exactly one named model
/// and the recording has other models too.
fn to_model_clause(answer: &WorkflowSweep, models: &[ModelSharing]) -> String {
    match models {
        [ModelSharing { model: Some(model), .. }] if answer.servers.model_count > 1 => {
            format!(" to {}", one_line(model))
        }
        _ => String::new(),
    }
}

/// Describes how the recorded calls to a model slowed each other down. For example:
/// "Calls slowed each other down, as on a server with one slot. More concurrency will not help."
fn describe_slowdown(answer: &WorkflowSweep, model: &ModelSharing) -> String {
    let server = model.server().server;
    let findings = &answer.servers;
    let kind = match (server.slots, server.contention) {
        (Some(1), _) => "one slot".to_owned(),
        (Some(slots), 0.0) => plural(slots, "slot"),
        (Some(slots), contention) => format!("{slots} slots and a contention of {contention}"),
        (None, contention) => format!("a contention of {contention}"),
    };

    let has_other_steps = findings.has_tools || findings.model_count > 1;
    let outlook = if findings.is_on_axis {
        // The sweep varies the server, so the limit of the recorded server does not hold for all rows.
        String::new()
    } else if !model.is_full() {
        format!(
            " No concurrency makes it more than {:.1} times as fast as one call at a time.",
            server.greatest_speedup()
        )
    } else if has_other_steps {
        " More concurrency will not help those calls, only the other steps.".to_owned()
    } else {
        format!(" {} will not help.", Terms::of_workflow(answer).words().more)
    };
    let model_clause = to_model_clause(answer, std::slice::from_ref(model));
    format!("Calls{model_clause} slowed each other down, as on a server with {kind}.{outlook}")
}

/// Returns the sentence that takes the place of the advice if the time depends on sharing that may or may not exist.
pub(super) fn unknown_sharing_sentence(answer: &WorkflowSweep) -> Option<String> {
    let (models, index) = answer.servers.open.as_ref()?;
    let row = &answer.rows[*index];
    let time = if row.has_percentiles { "p95" } else { "the time" };
    let model_clause = to_model_clause(answer, models);
    Some(format!(
        "The recording cannot show whether calls{model_clause} slow each other down: with {}, {time} could be \
         anything from {}. {}",
        pool::size(answer, answer.result.rows[*index].agents),
        doubt::format_range(row)?,
        remedy(models)
    ))
}

/// Explains how to settle whether the calls to these models share a server. The text follows a sentence that raises
/// the question "whether calls slow each other down".
pub(super) fn remedy(models: &[ModelSharing]) -> String {
    // A model "may be an alias" if its calls clearly slowed each other down, although it is unnamed or named like a
    // hosted model.
    if models.iter().all(|sharing| sharing.may_be_alias) {
        return ask_whether_self_hosted(models);
    }

    let how_to_record = describe_better_recording(models);
    format!(
        "Record {how_to_record}, or state the server: --set 'servers=[{{slots: 1}}]', or 'servers=[]' for a hosted API."
    )
}

/// Says that the calls seem to slow each other down, and gives the settings for a self-hosted and for a hosted model.
fn ask_whether_self_hosted(models: &[ModelSharing]) -> String {
    let servers: Vec<ServerSpec> = models.iter().map(ModelSharing::server).collect();
    let setting = shell_word(&one_line(&format!("servers={}", servers_text(&servers))));
    let has_named_model = models.iter().any(|sharing| sharing.model.is_some());
    let despite = if has_named_model { ", despite the name of a hosted model" } else { "" };
    format!("They seem to{despite}. If you serve it yourself, add --set {setting}; otherwise --set 'servers=[]'.")
}

/// Completes "Record " with the kind of recording that would show whether calls share a server.
fn describe_better_recording(models: &[ModelSharing]) -> String {
    let overlap = models.iter().map(|sharing| sharing.overlap).max().unwrap_or(1);
    let slots_equal_overlap =
        models.iter().all(|sharing| sharing.server().server.slots == Some(sharing.overlap as u32));
    if slots_equal_overlap {
        format!("with few callers and with more than {overlap}")
    } else if overlap < ModelSharing::ENOUGH_OVERLAP {
        format!("with a concurrency of {} or more", ModelSharing::ENOUGH_OVERLAP)
    } else {
        "more requests, with their token counts".to_owned()
    }
}

/// Explains why the times are below the recorded ones, if requests waited for each other in the recording but do not
/// here.
pub(super) fn describe_missing_load(answer: &WorkflowSweep) -> Option<String> {
    let recorded_concurrency = answer.recorded.as_ref()?.reproduction.agents as usize;
    let had_load =
        answer.pool().is_none() && answer.servers.fitted.iter().any(|model| model.overlap > recorded_concurrency);
    (had_load && answer.rows.iter().all(|row| row.rate.is_none())).then(|| {
        "The recorded requests waited for each other. These times are of a request alone; workload.requests adds load."
            .to_owned()
    })
}

/// States which servers the simulation of a recording has, and where they come from. Returns `None` if it has none.
pub(super) fn describe_servers(answer: &WorkflowSweep) -> Option<String> {
    let findings = &answer.servers;
    let setting = one_line(&servers_text(&findings.servers)).into_owned();
    if let Some(overlap) = findings.fitted.iter().map(|sharing| sharing.overlap).min() {
        return Some(format!("Fitted to the recording: servers={setting}.{}", fit_caveat(answer, overlap)));
    }

    let has_stated_servers = answer.recorded.is_some() && !findings.servers.is_empty();
    has_stated_servers.then(|| describe_stated_servers(answer, &setting))
}

/// Completes "Assumed: " for a recording for which no server is stated or fitted.
pub(super) fn assumption(answer: &WorkflowSweep) -> &'static str {
    let is_question_open = answer.servers.open.is_some();
    let sweep_varies_servers = answer.servers.is_on_axis;
    if is_question_open {
        "outside the ranges, calls share no server."
    } else if sweep_varies_servers {
        "the recorded calls shared no server."
    } else if answer.pool().is_some() {
        "calls take as long in a pool of any size."
    } else {
        "calls take as long at any concurrency."
    }
}

/// Says whether the recording agrees with the stated servers, which `setting` spells out.
fn describe_stated_servers(answer: &WorkflowSweep, setting: &str) -> String {
    let recording_contradicts_servers = answer.servers.is_of_other_server;
    if !recording_contradicts_servers {
        return format!("Stated: servers={setting}, on which the recording is taken to be made.");
    }

    let recorded_servers = &answer.servers.replaced;
    if recorded_servers.is_empty() {
        return format!(
            "Stated: servers={setting}. The recording does not fit that, so it counts as a change to a server that is \
             as fast for one call."
        );
    }
    format!(
        "Stated: servers={setting}. The recording fits servers={} instead, so its calls are assumed to be faster \
         alone than recorded, and yours counts as a change of server.",
        one_line(&servers_text(recorded_servers))
    )
}

/// Returns a sentence to append on what the fitted servers cannot predict, or an empty text. `overlap` is the peak
/// number of simultaneous calls in the recording, for the fitted model with the lowest peak.
fn fit_caveat(answer: &WorkflowSweep, overlap: usize) -> String {
    let has_one_slot = answer.servers.servers.iter().any(|spec| spec.server.slots == Some(1));
    // The fit is trusted up to twice as many simultaneous calls as were recorded.
    let max_trusted_overlap = 2 * overlap;
    let steps_at_once = |concurrency: u32| answer.widest.min(concurrency as usize);
    let is_extrapolated = answer.result.rows.iter().any(|row| steps_at_once(row.agents) > max_trusted_overlap);
    if answer.pool().is_some_and(|pool| pool.cap.is_some()) {
        String::new()
    } else if has_one_slot {
        " The contention of more slots is unknown, so their gain is a best case.".to_owned()
    } else if is_extrapolated {
        format!(" At most {overlap} calls overlapped, so times beyond twice that are extrapolated.")
    } else {
        String::new()
    }
}
