//! Finds the `--set` options that have no effect ("idle" settings), and collects the other notes on a scenario.
//!
//! A `AskedPoints` stands for the runs that a command simulates. A setting is idle if they are the same without it.

use crate::cli::args::{ScenarioArgs, TypedChange};
use crate::cli::input::{agent_flags, overridden};
use crate::cli::terminal::console::Failure;
use crate::experiment::scenario_notes::{AskedPoints, NO_EFFECT, changes_runs};
use crate::problem::Note;
use crate::scenario::OVERRIDDEN;

/// Builds the command's `AskedPoints` for the given scenario and settings.
type Ask<'a> = &'a dyn Fn(&ScenarioArgs) -> Result<AskedPoints, Failure>;

/// Returns a note for each `--set` that changes no run, and then the notes on the scenario. If the command shows only
/// one run, `replication` is the number of that run.
pub(in crate::cli) fn notes(args: &ScenarioArgs, ask: Ask<'_>, replication: Option<u64>) -> Vec<Note> {
    let Ok(question) = ask(args) else { return Vec::new() };

    let describing = describing_settings(args, &question);
    let mut notes = Vec::new();
    let mut untried = Vec::new();
    let mut unnoted = Vec::new();
    for index in 0..args.set.len() {
        let mut others = args.clone();
        let change = others.set.remove(index);
        let setting = change.assignment();
        let path = question.path_of(&setting);

        // A setting that loses to another already has a note.
        let has_winner = overridden::winner(&args.set, index, &|path| question.path_of(path)).is_some();
        if has_winner || agent_flags::is_typed(&describing, &path) {
            untried.push(path);
            continue;
        }

        // Without this setting, the others may be invalid.
        if changes_runs(&path)
            && let Ok(without) = ask(&others)
        {
            let flag = change.is_from_flag().then(|| change.to_string());
            match question.idle_setting(&without, &setting, flag.as_deref(), replication) {
                Some(note) => notes.push(note),
                None => unnoted.push((path, without)),
            }
        }
    }

    // If a network setting already has a note, the general note on the network would only repeat it.
    let has_idle_network = notes.iter().filter_map(Note::key).any(|key| key.starts_with("network"));
    let is_repeated = |note: &Note| has_idle_network && note.code() == NO_EFFECT && note.key() == Some("network");
    let mut scenario_notes = question.notes_besides(&notes, &untried);
    for (path, without) in &unnoted {
        scenario_notes.retain(|note| !is_about_added_section(note, path, &question, without));
    }

    // A note that names the winner explains more than one that only finds no effect.
    let overridden: Vec<&str> =
        scenario_notes.iter().filter(|note| note.code() == OVERRIDDEN).filter_map(Note::key).collect();
    notes.retain(|note| !note.key().is_some_and(|key| overridden.contains(&key)));
    notes.extend(scenario_notes.into_iter().filter(|note| !is_repeated(note)));

    // The notes that need no trial runs can also call such a flag idle.
    notes.retain(|note| {
        note.code() != NO_EFFECT || !note.key().is_some_and(|key| agent_flags::is_typed(&describing, key))
    });
    notes
}

/// Without a scenario, flags describe the agents instead of changing them, so an idle one is not a mistake. Returns the
/// settings for which that holds: a later section may have no place for a flag, which must then get a note.
fn describing_settings(args: &ScenarioArgs, question: &AskedPoints) -> Vec<TypedChange> {
    let mut settings = Vec::new();
    for (index, setting) in args.set.iter().enumerate() {
        let has_later_section =
            overridden::later_sections(&args.set, index, &|path| question.path_of(path)).next().is_some();
        if args.scenario.is_empty() && !has_later_section {
            settings.push(setting.clone());
        }
    }
    settings
}

/// Returns true if a note calls a section idle that is there only because a setting at `path` repeats a default inside
/// it. `without` is the question without that setting.
fn is_about_added_section(note: &Note, path: &str, question: &AskedPoints, without: &AskedPoints) -> bool {
    let is_around = note.key().and_then(|key| path.strip_prefix(key)).is_some_and(|rest| rest.starts_with('.'));
    if note.code() != NO_EFFECT || !is_around {
        return false;
    }
    // A note that gives a reason is about the value of the setting, and stays.
    !question.reasoned_notes().contains(note) && !without.notes().contains(note)
}
