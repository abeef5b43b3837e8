//! CCPM: the folder of an epic, with one numbered Markdown file per task.

use std::collections::BTreeMap;

use crate::plan::draft::{Draft, PlanSource};
use crate::plan::fields;
use crate::plan::format::Reading;
use crate::plan::input::PlanInput;
use crate::plan::tree::{self, Tree};

/// Returns the number of a task file. `001-analysis.md` is a note on task 001.
fn task_number(file: &PlanSource) -> Option<&str> {
    let stem = file.name().strip_suffix(".md").filter(|stem| !stem.ends_with("-analysis"))?;
    stem.split('-').next().filter(|task_number| task_number.parse::<u64>().is_ok())
}

pub(super) fn matches(input: &PlanInput<'_>) -> bool {
    let has_epic = input.files().iter().any(|file| file.name() == "epic.md");
    let mut numbered = input.files().iter().filter(|file| task_number(file).is_some());
    numbered.any(|file| has_epic || tree::front_matter(&file.text).as_ref().is_some_and(is_task))
}

fn is_task(front: &Tree) -> bool {
    front.get("dependson").or(front.get("parallel")).is_some()
}

pub(super) fn read(draft: &mut Draft, input: &PlanInput<'_>) {
    let mut front_matters = Vec::new();
    for file in input.files() {
        let Some(id) = task_number(file) else { continue };
        let front = tree::front_matter(&file.text).unwrap_or_else(|| {
            draft.warn(&file.path, 1, "no front matter; counted as an open task without dependencies".to_owned());
            Tree::Map(Vec::new())
        });
        let mut entry = fields::entry(draft, &file.path, &front);
        id.clone_into(&mut entry.id);
        draft.entries.push(entry);
        front_matters.push(front);
    }
    share_files(draft, &front_matters);

    // The tool picks the next task by `depends_on` alone, so `parallel` matters only if no dependency is stated.
    let is_parallel = |index: usize| front_matters[index].text_of(&["parallel"]) != "false";
    let indices: Vec<usize> = (0..front_matters.len()).collect();
    if !draft.states_dependencies() && !indices.iter().copied().all(is_parallel) {
        // Neighbouring parallel tasks form one stage. Every other task is a stage of its own.
        let stages = indices.chunk_by(|&a, &b| is_parallel(a) && is_parallel(b));
        draft.chain(Vec::new(), stages.map(<[usize]>::to_vec).collect());
        draft.rule = Some("tasks run by number, but those marked parallel may overlap");
        draft.alternatives = vec![Reading::Independent];
    }
}

/// Invents a shared file for each pair of conflicting tasks. `conflicts_with` names the tasks that change the same
/// files, but not the files themselves.
fn share_files(draft: &mut Draft, front_matters: &[Tree]) {
    let positions: BTreeMap<Option<u64>, usize> =
        draft.entries.iter().enumerate().map(|(index, entry)| (numeric_id(&entry.id), index)).collect();

    for (task, front) in front_matters.iter().enumerate() {
        for other in front.list_of("conflictswith").iter().filter_map(|id| positions.get(&numeric_id(id.text()))) {
            let pair = [task.min(*other), task.max(*other)];
            let file = format!("files-of-{}-and-{}", draft.entries[pair[0]].id, draft.entries[pair[1]].id);
            for index in pair {
                draft.entries[index].files.push(file.clone());
            }
        }
    }
}

/// Parses `001` and `#1` to the same number.
fn numeric_id(id: &str) -> Option<u64> {
    id.trim_start_matches('#').parse().ok()
}
