//! GSD: one file per task, in the folder of its phase. GSD calls such a file a *plan*. A task is finished once it has a
//! summary, unless the summary's status says otherwise.
//!
//! For example, `phases/03-login/03-01-PLAN.md` is the first task of phase 3, and `03-01-SUMMARY.md` reports its
//! result.

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::draft::{Draft, EntryState, PlanEntry, PlanSource};
use crate::plan::fields;
use crate::plan::finished::FinishedTasks;
use crate::plan::format::Reading;
use crate::plan::input::PlanInput;
use crate::plan::tree::{self, Tree, key_of};

/// Statuses of a summary whose plan was not carried out to the end.
const UNFINISHED: &[&str] = &[
    "halted",
    "paused",
    "partial",
    "incomplete",
    "notcomplete",
    "inprogress",
    "blocked",
    "failed",
    "aborted",
    "gaps",
    "gapsfound",
];
/// Phases from this number on are *parked*: they hold ideas for later, not planned work.
const FIRST_PARKED_PHASE: u32 = 999;

/// A key that sorts phases. It has the number and the letters of each dotted part: `2.1A` is `[(2, ""), (1, "A")]`.
type PhaseKey = Vec<(u32, String)>;

/// The indices of the entries of each phase, in the order of the phases.
type Phases = BTreeMap<PhaseKey, Vec<usize>>;

/// Returns the numbers at the start of a name, after a project code: `03` and `01` for `SH-03-01-login`.
fn leading_numbers(name: &str) -> Vec<&str> {
    name.split('-')
        .filter(|part| !["PLAN", "SUMMARY"].contains(part))
        .skip_while(|part| is_project_code(part))
        .take_while(|part| starts_with_digit(part))
        .collect()
}

fn starts_with_digit(part: &str) -> bool {
    part.starts_with(|c: char| c.is_ascii_digit())
}

fn is_project_code(part: &str) -> bool {
    !starts_with_digit(part) && !part.contains(char::is_lowercase)
}

/// Returns the phase number in the name of the file's folder. A phase may keep its files in a subfolder `plans`.
fn phase_of_folder(file: &PlanSource) -> Option<&str> {
    leading_numbers(file.folders().find(|folder| *folder != "plans")?).first().copied()
}

/// Returns the id of a file of the given `kind`, `PLAN` or `SUMMARY`, or `None` for any other file. The id is `03-01`
/// for `03-01-PLAN.md`, `3-01` for `3-PLAN-01-login.md`, and `03-01` for `03-login/plans/PLAN-01-form.md`.
fn id_of(file: &PlanSource, kind: &str) -> Option<String> {
    let stem = file.name().strip_suffix(".md")?;
    let parts: Vec<&str> = stem.split('-').collect();
    let kind_index = parts.iter().position(|part| *part == kind)?;
    if is_companion_document(stem, kind, parts.get(kind_index + 1).copied()) {
        return None;
    }

    let numbers = leading_numbers(stem);
    let folder_phase = phase_of_folder(file);
    if let [phase, plan, ..] = numbers[..] {
        return Some(format!("{phase}-{plan}"));
    }

    // A bare `PLAN.md` or `SUMMARY.md` stands for its whole phase.
    if stem == kind {
        return Some(folder_phase.unwrap_or("plan").to_owned());
    }

    // In the folder of phase 03, `PLAN-01.md` and `01-PLAN.md` have the number of a plan, but `03-PLAN.md` does not.
    if let [number] = numbers[..]
        && let Some(phase) = folder_phase
    {
        let follows_kind = kind_index == 0;
        let is_only_other_part = parts.len() == 2;
        if follows_kind || (is_only_other_part && number != phase) {
            return Some(format!("{phase}-{number}"));
        }
    }

    // Any other file is known by the rest of its name: `login` for `login-PLAN.md`.
    let other_parts: Vec<&str> = parts.into_iter().filter(|part| *part != kind).collect();
    Some(other_parts.join("-"))
}

/// Returns true for a file that has `kind` in its name but only accompanies a file of that kind, such as
/// `03-PLAN-CHECK.md` or the copy `03-PLAN-01.pre-bounce.md`. `next_part` is the part of the name after `kind`.
fn is_companion_document(stem: &str, kind: &str, next_part: Option<&str>) -> bool {
    let ends_with_other_kind = ["SUMMARY", "OUTLINE", "REVIEW"].iter().any(|end| *end != kind && stem.ends_with(end));
    let has_word_after_kind = next_part.is_some_and(|part| !starts_with_digit(part));
    stem.ends_with(".pre-bounce") || ends_with_other_kind || has_word_after_kind
}

fn is_plan(file: &PlanSource) -> bool {
    if id_of(file, "PLAN").is_none() {
        return false;
    }

    let is_numeric_id = |id: &str| id.chars().all(|c| c.is_ascii_digit() || c == '.' || c == '-');
    let is_numbered = file.name().strip_suffix("-PLAN.md").is_some_and(is_numeric_id);
    if is_numbered || file.path.contains(".planning/phases/") {
        return true;
    }

    // Other tools also write a PLAN.md, so that name counts only with GSD's `<objective>` tag.
    let is_recognisable = file.name() != "PLAN.md" || file.text.contains("<objective>");
    is_recognisable && front_matter(file).get("phase").is_some()
}

pub(super) fn matches(input: &PlanInput<'_>) -> bool {
    input.files().iter().chain(input.markdown()).any(is_plan)
}

pub(super) fn read(draft: &mut Draft, input: &PlanInput<'_>) {
    if input.markdown().is_some() {
        draft.warn(input.path, 0, "this is one task of a GSD phase; pass its folder for the whole phase".to_owned());
    }

    let summaries = input.files().iter().filter(|file| file.name().contains("SUMMARY") && is_complete(file));
    draft.pace = FinishedTasks::of_summaries(summaries.clone());
    let finished: BTreeSet<String> = summaries.filter_map(|file| id_of(file, "SUMMARY")).collect();

    let mut phases = Phases::new();
    for file in input.files().iter().chain(input.markdown()) {
        let Some(id) = id_of(file, "PLAN") else { continue };
        let phase_in_id = leading_numbers(&id).first().copied();
        let phase = phase_in_id.or(phase_of_folder(file)).unwrap_or_default().to_owned();
        let mut entry = read_plan(draft, file, id, &phase);
        if finished.contains(&entry.id) && entry.state == EntryState::Open {
            entry.state = EntryState::Finished;
        }
        phases.entry(phase_key(&phase)).or_default().push(draft.entries.len());
        draft.entries.push(entry);
    }

    warn_of_phases_without_plans(draft, input, &phases);
    leave_out_parked_phases(draft, input.path, &phases);

    // Without folders of phases or ids such as `03-01`, the numbers may count plans instead of phases.
    let has_phase_folders = input.files().iter().any(|file| phase_of_folder(file).is_some());
    if phases.len() > 1 && (has_phase_folders || has_plan_numbers(draft)) {
        draft.chain(Vec::new(), phases.into_values().collect());
        draft.rule = Some("phases run in order");
        draft.alternatives = vec![Reading::Independent];
    }
}

/// Warns about each folder of a phase that holds files but no plan.
fn warn_of_phases_without_plans(draft: &mut Draft, input: &PlanInput<'_>, phases: &Phases) {
    for file in input.files() {
        let Some(phase) = phase_of_folder(file) else { continue };
        let key = phase_key(phase);
        let lacks_plans = !phases.contains_key(&key) && !is_parked(&key);
        let is_project_with_phases = phases.len() > 1 || file.path.contains("phases/");
        if lacks_plans && is_project_with_phases {
            draft.warn_once(input.path, 0, format!("phase {phase} has no plans yet and is left out"));
        }
    }
}

/// Marks the plans of parked phases as not being work, unless all phases are parked.
fn leave_out_parked_phases(draft: &mut Draft, path: &str, phases: &Phases) {
    if phases.keys().all(|key| is_parked(key)) {
        return;
    }
    for (_, plans) in phases.iter().filter(|(key, _)| is_parked(key)) {
        for &index in plans {
            draft.entries[index].state = EntryState::NoWork;
            draft.warn_once(path, 0, "the parked phases (999.x) are left out".to_owned());
        }
    }
}

fn is_complete(summary: &PlanSource) -> bool {
    let status = key_of(front_matter(summary).text_of(&["status"]));
    !UNFINISHED.contains(&status.as_str())
}

fn is_parked(sort_key: &[(u32, String)]) -> bool {
    let (phase_number, _) = sort_key[0];
    phase_number >= FIRST_PARKED_PHASE
}

fn has_plan_numbers(draft: &Draft) -> bool {
    draft.entries.iter().any(|entry| entry.id.contains('-'))
}

fn front_matter(file: &PlanSource) -> Tree {
    tree::front_matter(&file.text).unwrap_or(Tree::Map(Vec::new()))
}

/// Reads a plan file as the task `id`, and expands its dependencies to full ids.
fn read_plan(draft: &mut Draft, file: &PlanSource, id: String, phase: &str) -> PlanEntry {
    draft.statuses.insert("superseded".to_owned(), EntryState::NoWork);
    let mut entry = PlanEntry { id, ..fields::entry(draft, &file.path, &front_matter(file)) };
    if entry.title.is_empty() {
        let objective = file.text.split_once("<objective>").and_then(|(_, rest)| rest.trim_start().lines().next());
        objective.unwrap_or_default().clone_into(&mut entry.title);
    }

    // A short reference such as `01` names another plan of the same phase. If this plan covers its whole phase, there
    // is no other plan, so its references stay as they are.
    if entry.id != phase {
        for link in &mut entry.depends_on {
            link.id = full_id(phase, &link.id);
        }
    }
    entry
}

/// Returns a key that sorts phases: 2, 2.1, 2A, 10.
fn phase_key(phase: &str) -> PhaseKey {
    phase.split('.').map(split_number).collect()
}

/// Splits `2A` into 2 and `A`.
fn split_number(part: &str) -> (u32, String) {
    let letters = part.trim_start_matches(|c: char| c.is_ascii_digit());
    let digits = &part[..part.len() - letters.len()];
    (digits.parse().unwrap_or(0), letters.to_owned())
}

/// Turns `01`, `PLAN-01-login.md`, `SH-03-01` or `03-01-PLAN.md` into `03-01`.
fn full_id(phase: &str, reference: &str) -> String {
    // A list of references stays whole, and is split when references are resolved.
    if reference.contains(',') {
        return reference.to_owned();
    }

    let name = reference.rsplit('/').next().unwrap_or(reference).trim_end_matches(".md");
    let numbers = leading_numbers(name);
    if let [named_phase, plan, ..] = numbers[..] {
        return format!("{named_phase}-{plan}");
    }
    if let [plan] = numbers[..] {
        // The number of a plan alone points into the same phase. A dotted number such as `2.1` names a phase.
        let is_bare_plan_number = plan == name && !plan.contains('.');
        if is_bare_plan_number || name.starts_with("PLAN-") {
            return format!("{phase}-{plan}");
        }
    }
    reference.to_owned()
}
