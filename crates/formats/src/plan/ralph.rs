//! Ralph: user stories that run in priority order unless they state dependencies.

use crate::plan::draft::Draft;
use crate::plan::format::Reading;
use crate::plan::input::PlanInput;
use crate::plan::{fields, task_table};

pub(super) fn matches(input: &PlanInput<'_>) -> bool {
    input.root().is_some_and(|root| root.get("userstories").is_some())
}

pub(super) fn read(draft: &mut Draft, input: &PlanInput<'_>) {
    task_table::warn_of_outer_keys(draft, input);
    let file = input.path;
    let stories = input.root().map_or(&[][..], |root| root.list_of("userstories"));
    draft.entries = stories.iter().map(|story| fields::entry(draft, file, story)).collect();
    if draft.states_dependencies() || stories.iter().any(|story| story.get("dependson").is_some()) {
        return;
    }

    let priority = |index: usize| stories[index].text_of(&["priority"]).parse().unwrap_or(f64::INFINITY);
    let mut order: Vec<usize> = (0..stories.len()).collect();
    order.sort_by(|&a, &b| priority(a).total_cmp(&priority(b)));
    draft.chain(Vec::new(), order.into_iter().map(|index| vec![index]).collect());
    draft.rule = Some("stories run in priority order");
    draft.alternatives = vec![Reading::Independent];
}
