//! The texts by which a baseline identifies the [`Rules`] of a scenario.
//!
//! Stored baselines contain a hash of these texts, so they must not change for a scenario that an earlier release could
//! express. There are three texts, each in the style of `Debug`, which writes every figure to its last digit:
//!
//! 1. The public settings, in [`Mechanisms`], whose fields are frozen.
//! 2. The private settings that version 3 of the simulation model had. This file writes them as they were written then,
//!    with their former names. If any of them is set, it writes them all.
//! 3. All newer settings. Their structs write only the fields that differ from their defaults (see `settings!`), so a
//!    new setting needs no change here.

use std::fmt::Debug;
use std::mem::take;

use crate::spec::{Disruption, Rules, ScriptedCrash, Severed};
use crate::team::Mechanisms;
use crate::team::settings::ChangedField;
use crate::team::tool_loop::{Effort, Efforts, LoopSettings, Teamwork, ToolLoop};

/// Pairs fields with their names: `named!(crash; agent, at)` is `[("agent", &crash.agent), ("at", &crash.at)]`.
macro_rules! named {
    ($value:expr; $($field:ident),*) => { [$((stringify!($field), &$value.$field as &dyn Debug)),*] };
}

/// Returns the three texts. A text is left out if all its settings have their defaults.
pub(super) fn settings_texts(rules: &Rules) -> Vec<String> {
    let (public, private) = rules.clone().split();
    let mut newer = private.clone();
    let model_3_text = take_model_3_settings(&mut newer);
    let has_model_3_settings = newer != private;

    let mut texts = Vec::new();
    if public != Mechanisms::default() {
        texts.push(format!("{public:?}"));
    }
    if has_model_3_settings {
        texts.push(model_3_text);
    }
    if newer != Rules::default() {
        texts.push(format!("{newer:?}"));
    }
    texts
}

/// Resets the settings of model 3 to their defaults, and returns the text of their former values.
fn take_model_3_settings(rules: &mut Rules) -> String {
    let mut tool_loops = "None".to_owned();
    if let Some(settings) = rules.agent_model.tool_loops() {
        tool_loops = format!("Some({})", loop_settings_text(settings));
        take(&mut rules.agent_model);
    }
    let counting = take(&mut rules.provider.counting);
    let crashes = joined(take(&mut rules.failure.crashes).iter().map(crash_text));
    let checkpoint_cost = take(&mut rules.failure.checkpoint.cost);
    let board = take(&mut rules.network.board);

    let disruptions = &mut rules.network.disruptions;
    let cuts = joined(disruptions.iter().filter_map(link_cut_text));
    disruptions.retain(|disruption| !matches!(disruption.severs, Severed::Link(_)));

    format!(
        "Extensions {{ tool_loops: {tool_loops}, token_counting: {counting:?}, crashes: [{crashes}], \
         checkpoint_cost: {checkpoint_cost:?}, cuts: [{cuts}], board: {board:?} }}"
    )
}

fn crash_text(crash: &ScriptedCrash) -> String {
    struct_text("ScriptedCrash", &named!(crash; agent, at, recovery), &crash.changes())
}

fn link_cut_text(Disruption { from, to, severs }: &Disruption) -> Option<String> {
    let Severed::Link(between) = severs else { return None };
    Some(format!("LinkCut {{ between: {between:?}, from: {from:?}, to: {to:?} }}"))
}

fn loop_settings_text(settings: &LoopSettings) -> String {
    let agents = joined(settings.agents.iter().map(|agent| tool_loop_text(agent)));
    let original: [(&str, &dyn Debug); 4] = [
        ("agents", &format_args!("[{agents}]")),
        ("efforts", &format_args!("{}", efforts_text(&settings.efforts))),
        ("setup", &settings.setup),
        ("teamwork", &format_args!("{}", teamwork_text(&settings.teamwork))),
    ];
    struct_text("LoopSettings", &original, &settings.changes())
}

fn tool_loop_text(agent: &ToolLoop) -> String {
    let original = named!(agent;
        calls, call_time, tokens_per_second, output, tool_time, pace_spread, job_spread, context, growth, first_cached,
        cache_miss, uncached, cache_lifetime, compact_at, compact_to, compact_time, compact_output, keep_context,
        orientation
    );
    struct_text("ToolLoop", &original, &agent.changes())
}

fn efforts_text(efforts: &Efforts) -> String {
    let listed = joined(efforts.listed.iter().map(|(key, effort)| format!("{key:?}: {}", effort_text(effort))));
    let original: [(&str, &dyn Debug); 4] = [
        ("listed", &format_args!("{{{listed}}}")),
        ("common", &format_args!("{}", effort_text(&efforts.common))),
        ("job_spread", &efforts.job_spread),
        ("task_spread", &efforts.task_spread),
    ];
    struct_text("Efforts", &original, &efforts.changes())
}

fn effort_text(effort: &Effort) -> String {
    struct_text("Effort", &named!(effort; seconds, calls, scale), &effort.changes())
}

fn teamwork_text(teamwork: &Teamwork) -> String {
    let original = named!(teamwork;
        join, talk, integrate, resolve, plan, report, all_integrate, spread, dispatch, spawn, spawn_next, synthesis,
        subagent_cached, chatter, file_conflict, coupled_conflict, unknown_conflict, unknown_overlap
    );
    struct_text("Teamwork", &original, &teamwork.changes())
}

/// Formats a struct of model 3 as `Name { field: value, .. }`. Its `original` fields are always written. A field that
/// was added later is written only if it is among the `changed` ones, which differ from their defaults.
fn struct_text(name: &str, original: &[(&str, &dyn Debug)], changed: &[ChangedField<'_>]) -> String {
    let added = changed.iter().filter(|(field, _)| original.iter().all(|(known, _)| known != field));
    let fields = original.iter().chain(added).map(|(field, value)| format!("{field}: {value:?}"));
    format!("{name} {{ {} }}", joined(fields))
}

fn joined(texts: impl Iterator<Item = String>) -> String {
    texts.collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::{Debug, struct_text};
    use crate::team::settings::settings;

    settings! {
        /// A section that a release had with only `old`.
        #[derive(Default)]
        struct Grown {
            old: u32,
            new: Option<f64>,
        }
    }

    #[test]
    fn field_added_to_a_released_struct_appears_only_when_set() {
        let text = |grown: &Grown| struct_text("Grown", &named!(grown; old), &grown.changes());
        assert_eq!(text(&Grown { old: 0, new: None }), "Grown { old: 0 }");
        assert_eq!(text(&Grown { old: 0, new: Some(0.5) }), "Grown { old: 0, new: Some(0.5) }");
    }

    #[test]
    fn field_added_to_a_newer_struct_appears_only_when_set() {
        assert_eq!(format!("{:?}", Grown { old: 1, new: None }), "Grown { old: 1 }");
        assert_eq!(format!("{:?}", Grown { old: 1, new: Some(0.5) }), "Grown { old: 1, new: Some(0.5) }");
    }
}
