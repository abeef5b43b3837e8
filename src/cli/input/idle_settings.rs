//! Finds the `--set` options that have no effect ("idle" settings), and collects the other notes on a scenario.
//!
//! A `AskedPoints` stands for the runs that a command simulates. A setting is idle if they are the same without it.

use crate::cli::args::ScenarioArgs;
use crate::cli::input::agent_flags;
use crate::cli::terminal::console::Failure;
use crate::experiment::scenario_notes::{AskedPoints, NO_EFFECT, changes_runs};
use crate::problem::{Note, one_line};
use crate::scenario::OVERRIDDEN;

/// Builds the command's `AskedPoints` for the given scenario and settings.
type Ask<'a> = &'a dyn Fn(&ScenarioArgs) -> Result<AskedPoints, Failure>;

/// Returns a note for each `--set` that changes no run, and then the notes on the scenario. If the command shows only
/// one run, `replication` is the number of that run.
pub(in crate::cli) fn notes(args: &ScenarioArgs, ask: Ask<'_>, replication: Option<u64>) -> Vec<Note> {
    let Ok(question) = ask(args) else { return Vec::new() };

    let mut notes = Vec::new();
    let mut untried = Vec::new();
    let mut unnoted = Vec::new();
    for index in 0..args.set.len() {
        let mut others = args.clone();
        let setting = others.set.remove(index);
        let path = question.path_of(&setting);
        if let Some((_, value)) = setting.split_once('=')
            && let Some(model) = agent_flags::model_replacing(&path, value)
        {
            notes.push(Note::new(OVERRIDDEN, one_line(&format!("{model} overrides --set {setting}"))).with_key(path));
            continue;
        }

        // Without a scenario, the flags describe the agents instead of changing them, so an idle flag is not a mistake.
        if args.scenario.is_empty() && agent_flags::is_typed(&path) {
            if let Some(conflict) = agent_flags::conflict_with_flag(&setting, &path, &args.set) {
                notes.push(Note::new(OVERRIDDEN, one_line(&conflict)).with_key(&path));
            }
            untried.push(path);
            continue;
        }

        // Without this setting, the others may be invalid.
        if changes_runs(&path)
            && let Ok(without) = ask(&others)
        {
            let flag = agent_flags::as_typed(&setting);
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
    if args.scenario.is_empty() {
        notes.retain(|note| note.code() != NO_EFFECT || !note.key().is_some_and(agent_flags::is_typed));
    }
    notes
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
