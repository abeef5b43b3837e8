//! Cursor's plans: `todos` in the front matter. Without them, the file is a plain Markdown plan.

use crate::plan::draft::{Draft, PlanSource};
use crate::plan::fields;
use crate::plan::format::Reading;
use crate::plan::input::PlanInput;
use crate::plan::tree::{self, Tree};

/// Returns the todos of a plan, including the todos of its phases.
fn todos(front: &Tree) -> impl Iterator<Item = &Tree> {
    std::iter::once(front).chain(front.list_of("phases")).flat_map(|part| part.list_of("todos"))
}

pub(super) fn has_todos(file: &PlanSource) -> bool {
    tree::front_matter(&file.text).is_some_and(|front| todos(&front).next().is_some())
}

pub(super) fn matches(input: &PlanInput<'_>) -> bool {
    input.markdown().is_some_and(has_todos)
}

pub(super) fn read(draft: &mut Draft, input: &PlanInput<'_>) {
    let Some(front) = input.markdown().and_then(|file| tree::front_matter(&file.text)) else { return };
    for (index, todo) in todos(&front).enumerate() {
        let mut entry = fields::entry(draft, input.path, todo);
        if entry.id.is_empty() {
            entry.id = (index + 1).to_string();
            // A todo may be a bare string, which is then its title.
            entry.title.push_str(todo.text());
        }
        draft.entries.push(entry);
    }

    // A few stated dependencies do not show that all other todos are free to start.
    let with_dependencies = draft.entries.iter().filter(|entry| !entry.depends_on.is_empty()).count();
    // The first todo has nothing to wait for, so only the later todos are compared.
    let later_todos = draft.entries.len().saturating_sub(1);
    let half_state_dependencies = with_dependencies > 0 && 2 * with_dependencies >= later_todos;
    if half_state_dependencies {
        draft.alternatives = vec![Reading::Sequential];
    } else {
        draft.chain(Vec::new(), (0..draft.entries.len()).map(|index| vec![index]).collect());
        draft.rule = Some("todos run in file order");
        draft.alternatives = vec![Reading::Lanes];
    }
}
