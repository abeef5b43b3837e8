//! Weighs the evidence that a set of nodes are the tasks of a plan.
//!
//! The score of a set is a sum of weights, which were set by judgement on labelled public plans. If only some members
//! have a trait, the trait's weight is multiplied by the share of members that have it. A node's *prefix* is the word
//! before its number, such as "Task" in "Task 3". A *title of work* announces things to do, such as "Implementation".
//! A *background* title is typical of a design document, such as "Overview".

use std::collections::BTreeSet;

use crate::plan::file_names;
use crate::plan::markdown::{BOLD_LEVEL, Outline, OutlineKind, OutlineNode, markers, words};

/// The minimum score of a set of tasks.
pub(super) const MIN_SCORE: f64 = 3.0;
/// The score of a table that tracks work under a title such as "Overview". It wins only if no other list is convincing.
const OVERVIEW_TABLE_SCORE: f64 = 4.0;
/// A set is judged by at most this many of its members.
const MAX_SAMPLED_MEMBERS: usize = 100;
/// A member is judged by at most this many of its lines.
const MAX_SAMPLED_LINES: usize = 100;
/// Words in the header of a table that name a column of tasks.
const TASK_NAMES: &str = "task|tasks|title|step|story|ticket|work|action|aufgabe|tarea|задача|任务|步骤|タスク|작업";

// Weights for the kind of the members.
const CHECKBOX_WEIGHT: f64 = 3.5;
/// Headings such as "Phase 2".
const PREFIXED_HEADING_WEIGHT: f64 = 2.75;
/// Headings such as "2. Add routes".
const NUMBERED_HEADING_WEIGHT: f64 = 1.0;
/// List items such as "Step 2".
const PREFIXED_ITEM_WEIGHT: f64 = 1.0;
const NUMBERED_ITEM_WEIGHT: f64 = 0.75;
const BULLET_WEIGHT: f64 = -0.25;

// Weights for the prefix of the members. They count half for list items.
const TASK_PREFIX_WEIGHT: f64 = 3.0;
const STAGE_PREFIX_WEIGHT: f64 = 1.5;

// Weights for the position of the members in the file.
/// The members are below a title of work.
const WORK_SECTION_WEIGHT: f64 = 1.5;
/// Replaces `WORK_SECTION_WEIGHT` for numbered list items.
const ITEMS_UNDER_WORK_WEIGHT: f64 = 2.0;
/// The title of the document is a title of work.
const WORK_TITLE_WEIGHT: f64 = 1.0;
/// The heading of the section announces a list of tasks.
const TASK_LIST_HEADING_WEIGHT: f64 = 1.0;

// Weights for members that have no heading above them, except for the title of the document.
const TOP_LEVEL_TABLE_WEIGHT: f64 = 2.0;
const TOP_LEVEL_HEADING_WEIGHT: f64 = 1.0;
const TOP_LEVEL_ITEM_WEIGHT: f64 = 0.5;

// Weights for the content and the number of the members.
/// Checkboxes have ids such as `T001` or `1.2`.
const TASK_ID_WEIGHT: f64 = 4.0;
const DEPENDENCY_WEIGHT: f64 = 2.0;
/// The titles are instructions, such as "Add routes".
const IMPERATIVE_WEIGHT: f64 = 1.5;
const NAMED_FILE_WEIGHT: f64 = 0.75;
/// Added each time the number of members doubles, up to `MAX_DOUBLINGS` times.
const WEIGHT_PER_DOUBLING: f64 = 0.25;
const MAX_DOUBLINGS: u32 = 6;

// Weights for the columns of a table.
const DEPENDENCY_COLUMN_WEIGHT: f64 = 3.0;
pub(super) const TASK_COLUMN_WEIGHT: f64 = 2.0;
/// A column of statuses, sizes or files.
const PROGRESS_COLUMN_WEIGHT: f64 = 1.25;
/// A column of ids or phases.
const ID_COLUMN_WEIGHT: f64 = 1.0;

// Penalties, which are subtracted.
/// The members have background titles.
const BACKGROUND_TITLE_PENALTY: f64 = 6.0;
/// The prefix numbers something other than tasks, such as requirements or risks.
const NON_TASK_PREFIX_PENALTY: f64 = 3.0;
/// The members are headings such as "Stage 3 notes".
const NOTES_PENALTY: f64 = 3.0;
/// The members are below a numbered heading with a background title.
const BACKGROUND_SECTION_PENALTY: f64 = 2.0;
/// The table has a column such as "Risk" or "Question".
const NON_TASK_COLUMN_PENALTY: f64 = 1.5;
/// The members are list items that count tasks, such as "Phase 2: 0/4".
const COUNTER_PENALTY: f64 = 6.0;
/// The members are bold lines instead of real headings.
const BOLD_LINE_PENALTY: f64 = 1.0;

/// Returns true for a checkbox that is work. A checkbox with a task id is work in any section.
pub(super) fn is_work_checkbox(node: &OutlineNode<'_>) -> bool {
    node.kind == OutlineKind::Checkbox && (node.aside.is_none() || node.label.is_some_and(|label| label.is_task_id()))
}

/// Returns `weight` if the condition holds, and 0 otherwise.
fn when(condition: bool, weight: f64) -> f64 {
    if condition { weight } else { 0.0 }
}

/// Returns true if one of the first lines of a node passes `test`.
fn has_line(outline: &Outline<'_>, node: usize, test: impl Fn(&str) -> bool) -> bool {
    outline.introduction(node).iter().take(MAX_SAMPLED_LINES).any(|line| test(line.text))
}

/// Returns the score of the set `nodes`, which adds up the evidence: the kind of node, the title of its section, and
/// what the members look like. `is_work[n]` is true if node `n` of the outline is a title that names work.
pub(super) fn score(outline: &Outline<'_>, is_work: &[bool], nodes: &[usize]) -> f64 {
    let first = &outline.nodes[nodes[0]];
    if let Some(aside) = first.aside
        && !is_work_checkbox(first)
    {
        let is_overview_table = tracks_work(outline, nodes[0]) && words::is_preamble(outline.nodes[aside].text);
        return when(is_overview_table, OVERVIEW_TABLE_SCORE);
    }

    let sample = nodes.iter().copied().step_by(nodes.len().div_ceil(MAX_SAMPLED_MEMBERS)).collect();
    let set = ScoredSet { outline, is_work, nodes, first, sample };
    let imperative_share = set.share(|node| words::is_imperative(outline.nodes[node].title()));
    let share_with_files = set.share(|node| has_line(outline, node, |text| !file_names::named(text).is_empty()));
    let share_with_dependencies = set.share(|node| has_line(outline, node, markers::is_labelled));

    set.kind_score()
        + set.place_score()
        + IMPERATIVE_WEIGHT * imperative_share
        + NAMED_FILE_WEIGHT * share_with_files
        + DEPENDENCY_WEIGHT * share_with_dependencies
        + set.size_score()
}

/// A set of nodes while its score is computed.
struct ScoredSet<'s, 'a> {
    outline: &'s Outline<'a>,
    /// For each node of the outline, whether it is a title that names work.
    is_work: &'s [bool],
    nodes: &'s [usize],
    /// The first member, which stands for the kind and the position of all members.
    first: &'s OutlineNode<'a>,
    /// At most `MAX_SAMPLED_MEMBERS` evenly spaced members.
    sample: Vec<usize>,
}

impl ScoredSet<'_, '_> {
    /// Returns the share of the sampled members that pass `test`.
    fn share(&self, test: impl Fn(usize) -> bool) -> f64 {
        self.sample.iter().filter(|&&node| test(node)).count() as f64 / self.sample.len() as f64
    }

    /// Returns the share of members with a title of work anywhere above them, not counting the document's title.
    fn share_within_work(&self) -> f64 {
        self.share(|node| self.outline.ancestors(node).any(|above| above != self.outline.title && self.is_work[above]))
    }

    /// Returns the share of members whose parent or nearest heading is a title of work.
    fn share_directly_under_work(&self) -> f64 {
        self.share(|node| {
            let node = &self.outline.nodes[node];
            self.is_work[node.parent] || self.is_work[node.section]
        })
    }

    fn is_top_level(&self) -> bool {
        self.first.section == 0 || self.first.section == self.outline.title
    }

    fn size_score(&self) -> f64 {
        f64::from(self.nodes.len().ilog2().min(MAX_DOUBLINGS)) * WEIGHT_PER_DOUBLING
    }

    fn prefix_score(&self) -> f64 {
        let prefix = self.first.prefix();
        when(words::is_task_prefix(prefix), TASK_PREFIX_WEIGHT)
            + when(words::is_stage_prefix(prefix), STAGE_PREFIX_WEIGHT)
            - when(words::is_other_prefix(prefix), NON_TASK_PREFIX_PENALTY)
    }

    /// Returns the evidence whose weights depend on the kind of the members.
    fn kind_score(&self) -> f64 {
        let outline = self.outline;
        let under_work = self.share_directly_under_work();
        match self.first.kind {
            OutlineKind::Checkbox => {
                let with_id = self.share(|node| outline.nodes[node].label.is_some_and(|label| label.is_task_id()));
                // `score` adds `size_score` again, so the number of checkboxes counts twice.
                CHECKBOX_WEIGHT
                    + WORK_SECTION_WEIGHT * self.share_within_work()
                    + TASK_ID_WEIGHT * with_id
                    + self.size_score()
            }
            OutlineKind::Row(_) => {
                header_score(outline, self.nodes[0])
                    + WORK_SECTION_WEIGHT * under_work
                    + when(self.is_top_level(), TOP_LEVEL_TABLE_WEIGHT)
            }
            OutlineKind::Heading(level) if self.first.label.is_some() => {
                self.numbered_heading_score() - when(level == BOLD_LEVEL, BOLD_LINE_PENALTY)
            }
            // Unnumbered headings at the top level are the document's own sections, whatever its title says.
            OutlineKind::Heading(_) => when(!self.is_top_level(), WORK_SECTION_WEIGHT * under_work),
            _ => {
                let counter_share = self.share(|node| is_counter(outline.nodes[node].text));
                self.list_item_score(under_work) - COUNTER_PENALTY * counter_share
            }
        }
    }

    /// Scores headings such as "2. Add routes" or "Task 2".
    fn numbered_heading_score(&self) -> f64 {
        let base = if self.first.prefix().is_empty() {
            let background_share = self.share(|node| words::is_background(self.outline.nodes[node].title()));
            NUMBERED_HEADING_WEIGHT - BACKGROUND_TITLE_PENALTY * background_share
        } else {
            let prefix_score = self.prefix_score();
            PREFIXED_HEADING_WEIGHT
                + prefix_score
                + when(self.is_top_level() && prefix_score > 0.0, TOP_LEVEL_HEADING_WEIGHT)
        };
        base + WORK_SECTION_WEIGHT * self.share_within_work()
            + when(self.is_work[self.outline.title], WORK_TITLE_WEIGHT)
    }

    /// Scores list items without checkboxes. `under_work` is the result of `share_directly_under_work`.
    fn list_item_score(&self, under_work: f64) -> f64 {
        if !self.first.prefix().is_empty() {
            PREFIXED_ITEM_WEIGHT + self.prefix_score() / 2.0 + ITEMS_UNDER_WORK_WEIGHT * under_work
        } else if self.first.kind == OutlineKind::Numbered {
            NUMBERED_ITEM_WEIGHT
                + ITEMS_UNDER_WORK_WEIGHT * under_work
                + when(self.is_top_level(), TOP_LEVEL_ITEM_WEIGHT)
        } else {
            BULLET_WEIGHT + WORK_SECTION_WEIGHT * under_work
        }
    }

    /// Returns the evidence from the role of the members in the document: announced tasks, background, or notes.
    fn place_score(&self) -> f64 {
        let (outline, first) = (self.outline, self.first);
        let is_announced = words::is_task_list(outline.nodes[first.section].text) && first.section != outline.title;
        let is_in_background = outline.ancestors(self.nodes[0]).any(|above| {
            let above = &outline.nodes[above];
            above.is_heading() && above.label.is_some() && words::is_background(above.title())
        });

        when(is_announced, TASK_LIST_HEADING_WEIGHT)
            - when(is_in_background && first.kind != OutlineKind::Checkbox, BACKGROUND_SECTION_PENALTY)
            - when(first.is_heading() && self.are_notes(), NOTES_PENALTY)
    }

    /// Returns true for titles such as "Stage 3 notes" and "Stage 4 notes", which differ only in their numbers. They
    /// are about tasks that are listed elsewhere.
    fn are_notes(&self) -> bool {
        let titles = self.sample.iter().map(|&node| self.outline.nodes[node].title());
        let distinct_titles: BTreeSet<&str> = titles.map(|title| title.split('(').next().unwrap_or_default()).collect();
        let label_runs_into_title =
            self.first.label.is_some_and(|label| !label.is_separated && !label.prefix.is_empty());
        label_runs_into_title && distinct_titles.len() == 1 && !distinct_titles.contains("")
    }
}

/// Recognises `Phase 2: 0/4`.
fn is_counter(text: &str) -> bool {
    text.rsplit_once(':').is_some_and(|(_, value)| value.contains('/') && !value.contains(char::is_alphabetic))
}

/// Returns true for a row of a table that has columns of dependencies and of statuses.
pub(super) fn tracks_work(outline: &Outline<'_>, row: usize) -> bool {
    let header = outline.cells(row).map_or(&[][..], |(header, _)| header);
    header.iter().any(|name| markers::column_direction(name).is_some())
        && header.iter().any(|name| words::mentions("status|state|done", name))
}

/// Returns the score of the header of the table that contains `row`. It is negative for a table of risks, for example.
pub(super) fn header_score(outline: &Outline<'_>, row: usize) -> f64 {
    let header = outline.cells(row).map_or(&[][..], |(header, _)| header);
    let has = |list: &str| header.iter().any(|name| words::mentions(list, name));
    // The type of an agent says who does a task, and a table of tasks with statuses may give their types.
    let tracks_tasks = has(TASK_NAMES) && has("status");
    let describes_other_things = header.iter().any(|name| {
        let is_about_task = words::mentions("agent|subagent", name) || (tracks_tasks && words::mentions("type", name));
        words::mentions("risk|mitigation|requirement|question|decision|scenario|expected|type|default", name)
            && !is_about_task
    });
    let evidence = [
        (header.iter().any(|name| markers::column_direction(name).is_some()), DEPENDENCY_COLUMN_WEIGHT),
        (has(TASK_NAMES), TASK_COLUMN_WEIGHT),
        (has("status|done|time|estimate|effort|files"), PROGRESS_COLUMN_WEIGHT),
        (has("id|phase|stage|milestone"), ID_COLUMN_WEIGHT),
        (describes_other_things, -NON_TASK_COLUMN_PENALTY),
    ];
    evidence.iter().filter(|(is_present, _)| *is_present).map(|(_, weight)| weight).sum()
}
