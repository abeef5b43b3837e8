//! agent-os: numbered checkboxes in task groups that name their dependencies. The Markdown reader reads both.

use crate::plan::input::PlanInput;

pub(super) fn matches(input: &PlanInput<'_>) -> bool {
    let is_group = |line: &str| line.starts_with('#') && line.trim_start_matches(['#', ' ']).starts_with("Task Group ");
    let is_own = input.path.split(['/', '\\']).any(|folder| folder.trim_start_matches('.') == "agent-os");
    input.markdown().is_some_and(|file| {
        is_own && file.name() == "tasks.md"
            || file.text.contains("**Dependencies:**") && file.text.lines().any(is_group)
    })
}
