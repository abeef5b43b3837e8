//! Reads a Markdown plan: a free-form one, or a checklist of Spec Kit, Kiro or `OpenSpec`.

use crate::plan::draft::{Draft, PlanSource};
use crate::plan::markdown::names::NodeNames;
use crate::plan::markdown::stated::StatedOrder;
use crate::plan::markdown::{Outline, choice, describe, dialect, entries, order};

pub(super) fn read(draft: &mut Draft, file: &PlanSource, outline: &Outline<'_>) {
    let Some(chosen) = choice::choose(draft, &file.path, outline) else { return };
    let (mut ids, mut names, mut stated) = references(outline, &chosen);

    // The dialect can change the choice of tasks, and the references then have to be found again.
    draft.format = dialect::detect(file, outline, &chosen, &stated);
    let tasks = dialect::numbered_tasks(draft, outline, &chosen);
    if tasks != chosen {
        (ids, names, stated) = references(outline, &tasks);
    }

    entries::add(draft, &file.path, outline, &tasks, &ids, &names);
    draft.selection = Some(describe::summary(outline, &tasks, &entries::leaves(draft)).join("; "));
    order::add(draft, &file.path, outline, &tasks, &names, &stated);
}

/// Returns the ids of the tasks, the names by which the text refers to them, and the order that the text states.
fn references(outline: &Outline<'_>, tasks: &[usize]) -> (Vec<String>, NodeNames, StatedOrder) {
    let ids = entries::ids(outline, tasks);
    let names = NodeNames::new(outline, tasks, &ids);
    let stated = StatedOrder::new(outline, tasks, &names);
    (ids, names, stated)
}
