//! GSD: one `PHASE-NUMBER-PLAN.md` per task, finished once it has a summary.

use crate::plan::draft::{Draft, EntryState, PlanSource};
use crate::plan::format::{PlanFormat, Reading};
use crate::plan::tree::Tree;
use crate::plan::{fields, tree};

fn id_of(file: &PlanSource) -> Option<&str> {
    file.name().strip_suffix("-PLAN.md")
}

pub(super) fn matches(file: &PlanSource) -> bool {
    let has_phase = || tree::front_matter(&file.text).is_some_and(|front| front.get("phase").is_some());
    id_of(file).is_some_and(|id| has_phase() || id.bytes().all(|byte| b"0123456789.-".contains(&byte)))
}

pub(super) fn read(draft: &mut Draft, files: &[PlanSource]) {
    draft.format = PlanFormat::Gsd;
    let mut phases: Vec<(&str, Vec<usize>)> = Vec::new();
    for file in files {
        let Some(name) = id_of(file) else { continue };
        let phase = name.split('-').next().unwrap_or(name);
        let front = tree::front_matter(&file.text).unwrap_or(Tree::Map(Vec::new()));
        let mut entry = fields::entry(draft, &file.path, &front);
        entry.id = if name == phase { name.to_owned() } else { full_id(phase, name) };
        if entry.title.is_empty() {
            let objective = file.text.split_once("<objective>").and_then(|(_, rest)| rest.trim_start().lines().next());
            objective.unwrap_or_default().clone_into(&mut entry.title);
        }
        let summaries = [name, &entry.id].map(|id| format!("{id}-SUMMARY.md"));
        if files.iter().any(|other| summaries.iter().any(|summary| summary == other.name())) {
            entry.state = EntryState::Finished;
        }
        for link in entry.depends_on.iter_mut().filter(|_| name != phase) {
            link.id = full_id(phase, &link.id);
        }
        match phases.last_mut() {
            Some((last, plans)) if *last == phase => plans.push(draft.entries.len()),
            _ => phases.push((phase, vec![draft.entries.len()])),
        }
        draft.entries.push(entry);
    }
    if phases.len() > 1 && draft.entries.iter().any(|entry| entry.id.contains('-')) {
        draft.chain(Vec::new(), phases.into_iter().map(|(_, plans)| plans).collect());
        draft.rule = Some("phases run in order");
        draft.alternative = Some(Reading::Independent);
    }
}

/// Turns `01`, `03-01-PLAN.md` or `03-01-login` into `03-01`.
fn full_id(phase: &str, reference: &str) -> String {
    let name = reference.rsplit('/').next().unwrap_or(reference);
    let numbers: Vec<&str> =
        name.split('-').take_while(|part| part.starts_with(|c: char| c.is_ascii_digit())).collect();
    match numbers[..] {
        _ if reference.contains(',') => reference.to_owned(),
        [plan] if plan == name && !plan.contains('.') => format!("{phase}-{plan}"),
        [phase, plan, ..] => format!("{phase}-{plan}"),
        _ => reference.to_owned(),
    }
}
