//! Backlog.md: one Markdown file with front matter per task.

use crate::plan::draft::{Draft, PlanSource};
use crate::plan::format::PlanFormat;
use crate::plan::{fields, tree};

pub(super) fn matches(file: &PlanSource) -> bool {
    tree::front_matter(&file.text).is_some_and(|front| front.get("id").is_some() && front.get("status").is_some())
}

pub(super) fn read(draft: &mut Draft, files: &[PlanSource]) {
    draft.format = PlanFormat::Backlog;
    for file in files.iter().filter(|file| !file.name().eq_ignore_ascii_case("readme.md")) {
        match tree::front_matter(&file.text).filter(|front| front.get("id").is_some()) {
            Some(front) => {
                let entry = fields::entry(draft, &file.path, &front);
                draft.entries.push(entry);
            }
            None => draft.warn(&file.path, 1, "left out: no front matter with an id".to_owned()),
        }
    }
    draft.nest_dotted_ids();
}
