//! Ralph: user stories that run in priority order unless they state dependencies.

use crate::plan::draft::Draft;
use crate::plan::fields;
use crate::plan::format::{PlanFormat, Reading};
use crate::plan::tree::Tree;

pub(super) fn matches(root: &Tree) -> bool {
    root.get("userstories").is_some()
}

pub(super) fn read(draft: &mut Draft, file: &str, root: &Tree) {
    draft.format = PlanFormat::Ralph;
    let stories = root.list_of("userstories");
    draft.entries = stories.iter().map(|story| fields::entry(draft, file, story)).collect();
    if draft.states_dependencies() || stories.iter().any(|story| story.get("dependson").is_some()) {
        return;
    }
    let priority = |index: usize| stories[index].text_of(&["priority"]).parse().unwrap_or(f64::INFINITY);
    let mut order: Vec<usize> = (0..stories.len()).collect();
    order.sort_by(|&a, &b| priority(a).total_cmp(&priority(b)));
    draft.chain(Vec::new(), order.into_iter().map(|index| vec![index]).collect());
    draft.rule = Some("stories run in priority order");
    draft.alternative = Some(Reading::Independent);
}
