//! Finds the other lists that a person might take for the tasks of a plan.
//!
//! Such a list is called a rival. Choosing the tasks is a guess, so the rivals are recorded in the draft, and the user
//! can be warned if one of them nearly won or would change the work.

use std::collections::BTreeSet;

use crate::plan::draft::{Draft, RivalList};
use crate::plan::markdown::describe::describe;
use crate::plan::markdown::evidence::{self, MIN_SCORE, TASK_COLUMN_WEIGHT};
use crate::plan::markdown::lists::{self, ListRole, PhaseList};
use crate::plan::markdown::sets::{self, TaskSet};
use crate::plan::markdown::{Outline, OutlineKind, OutlineNode, status, words};

/// A list whose score is within this distance of the winner's nearly won.
const CLOSE_MARGIN: f64 = 0.5;
/// A list within this distance is plausible, and is reported if it changes the work materially.
const PLAUSIBLE_MARGIN: f64 = 1.5;
/// With less evidence than this, a choice among several sets is reported as a guess.
const WEAK_SCORE: f64 = 3.75;
/// A list is a fragment if the chosen tasks outnumber it by more than this factor. It is a rival only if it nearly won.
const FRAGMENT_RATIO: usize = 3;
/// The maximum number of rivals that are read to compare their work.
const MAX_RIVALS: usize = 3;
/// In sections that are not phases, a list must average more than this many items per section to be a rival, unless it
/// is labelled as tasks.
const ITEMS_PER_SECTION: usize = 4;
/// The checkboxes after the last phase get a warning if their share of the tasks exceeds `1 / LATE_BOXES_RATIO`.
const LATE_BOXES_RATIO: usize = 4;
/// Replaces `LATE_BOXES_RATIO` for a plan that is not in English. The warning comes sooner, because brooks knows the
/// usual titles of acceptance criteria only in English.
const LATE_BOXES_RATIO_FOREIGN: usize = 10;
/// A table of sizes is a rival to the phases only if it has more than this many rows per phase.
const ROWS_PER_PHASE: usize = 2;
/// The number of lines from which the language of a plan is judged.
const LANGUAGE_SAMPLE_LINES: usize = 500;
/// A plan is not in English if the share of its lines in another language exceeds `1 / FOREIGN_LINES_RATIO`.
const FOREIGN_LINES_RATIO: usize = 4;

/// How near the score of a rival comes to the best score.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Closeness {
    NearlyWon,
    Plausible,
}

/// The tasks that were chosen, and the set with the most evidence that led to them.
pub(super) struct ListChoice<'c, 'a> {
    pub(super) outline: &'c Outline<'a>,
    pub(super) sets: &'c [TaskSet],
    pub(super) best: &'c TaskSet,
    pub(super) tasks: &'c [usize],
}

impl ListChoice<'_, '_> {
    /// Records the rivals in `draft`. Also warns if the evidence is weak, or if some tasks may be acceptance criteria.
    pub(super) fn report(&self, draft: &mut Draft, file: &str) {
        let mut other_sets: Vec<&TaskSet> =
            self.sets.iter().filter(|set| set.score > 0.0 && self.is_apart_from_tasks(set)).collect();
        other_sets.sort_by(|a, b| b.score.total_cmp(&a.score));

        self.add_structural_rivals(draft);
        self.add_rivals_by_score(draft, &other_sets);
        draft.rivals.truncate(MAX_RIVALS);

        let has_close_rival = draft.rivals.iter().any(|rival| rival.is_close);
        if self.is_weak_choice(&other_sets) && !has_close_rival {
            let message = "little suggests that these are the tasks; check them with brooks plan --tasks";
            draft.warn(file, self.outline.nodes[self.tasks[0]].line, message.to_owned());
        }

        self.report_boxes_after_phases(draft, file);
    }

    /// Adds the rivals that do not depend on scores: open checkboxes outside the tasks, a finer list within the tasks,
    /// and a table with sizes or priorities.
    fn add_structural_rivals(&self, draft: &mut Draft) {
        let outline = self.outline;
        let stray = self.stray_checkboxes();
        if outline.nodes[self.tasks[0]].kind != OutlineKind::Checkbox
            && let Some(&open) =
                stray.iter().find(|&&node| is_open_box(outline, node) && outline.below(node, &stray).is_empty())
        {
            draft.rivals.extend(self.rival(&stray, outline.nodes[open].line, Closeness::NearlyWon));
        }

        if let Some(list) = self.finer_list() {
            let first = &outline.nodes[list.items[0]];
            let is_numbered_heading = first.is_heading() && first.label.is_some();
            let closeness = if is_numbered_heading { Closeness::NearlyWon } else { Closeness::Plausible };
            draft.rivals.extend(self.rival(&list.items, first.line, closeness));
        }

        if let Some(rows) = self.sized_table() {
            draft.rivals.extend(self.rival(&rows, outline.nodes[rows[0]].line, Closeness::Plausible));
        }
    }

    /// Adds the sets whose scores come near the best score. `other_sets` is sorted by descending score.
    fn add_rivals_by_score(&self, draft: &mut Draft, other_sets: &[&TaskSet]) {
        let outline = self.outline;
        for set in other_sets {
            if draft.rivals.len() >= MAX_RIVALS {
                break;
            }
            // A table under "Dependency matrix" refers to the tasks.
            if is_table(outline, set) && words::mentions("matrix", outline.nodes[set.first(outline).section].text) {
                continue;
            }
            if let Some(closeness) = self.closeness(set) {
                draft.rivals.extend(self.rival(&set.nodes, set.first(outline).line, closeness));
            }
        }
    }

    /// Returns true if there were `other_sets` to choose from, and little evidence favours the best set.
    fn is_weak_choice(&self, other_sets: &[&TaskSet]) -> bool {
        if other_sets.is_empty() {
            return false;
        }

        // A table whose columns do not mention tasks has won only by its position in the file.
        let outline = self.outline;
        let is_generic_table =
            is_table(outline, self.best) && evidence::header_score(outline, self.best.nodes[0]) < TASK_COLUMN_WEIGHT;
        let has_other_table = other_sets.iter().any(|set| is_table(outline, set));
        self.best.score < WEAK_SCORE || (is_generic_table && has_other_table)
    }

    /// Returns the rival that `--tasks-at` selects on a line of `list`, if that selection could be the work. It cannot
    /// if most of it are other items than those that suggested it.
    fn rival(&self, list: &[usize], line: u32, closeness: Closeness) -> Option<RivalList> {
        let selected = sets::at_line(self.outline, self.sets, line)?;
        let items: Vec<usize> =
            selected.iter().copied().filter(|&node| self.outline.below(node, &selected).is_empty()).collect();
        let suggested = items.iter().filter(|item| list.binary_search(item).is_ok()).count();

        let could_be_work = 2 * suggested >= items.len() && !items.is_empty() && reads_as_tasks(self.outline, &items);
        could_be_work.then_some(RivalList { line, boxes_below: None, is_close: closeness == Closeness::NearlyWon })
    }

    /// Returns the checkboxes that are work, but neither tasks nor their steps.
    pub(super) fn stray_checkboxes(&self) -> Vec<usize> {
        let Some(checkboxes) = self.sets.iter().find(|set| evidence::is_work_checkbox(set.first(self.outline))) else {
            return Vec::new();
        };
        checkboxes.nodes.iter().copied().filter(|&node| !self.outline.is_covered(self.tasks, node)).collect()
    }

    /// Returns true if a score is high enough for tasks, and at most `distance` below the best.
    fn is_within(&self, score: f64, distance: f64) -> bool {
        score >= MIN_SCORE.max(self.best.score - distance)
    }

    /// Returns how near a set comes to the best set, or `None` if it is not a rival.
    fn closeness(&self, set: &TaskSet) -> Option<Closeness> {
        let is_fragment = FRAGMENT_RATIO * set.nodes.len() < self.tasks.len();
        if is_fragment {
            return self.is_within(set.score, CLOSE_MARGIN).then_some(Closeness::NearlyWon);
        }

        let score = set.score;
        let may_be_real_tasks = score >= MIN_SCORE && self.tasks_may_be_criteria_of(set);
        if may_be_real_tasks || self.is_within(score, CLOSE_MARGIN) {
            Some(Closeness::NearlyWon)
        } else if self.is_within(score, PLAUSIBLE_MARGIN) {
            Some(Closeness::Plausible)
        } else {
            None
        }
    }

    /// Returns true if the chosen tasks are a single section of checkboxes that follows the numbered headings `set`.
    /// Such checkboxes are often the acceptance criteria for those headings.
    fn tasks_may_be_criteria_of(&self, set: &TaskSet) -> bool {
        let nodes = &self.outline.nodes;
        let first_task = self.tasks[0];
        let last_task = self.tasks[self.tasks.len() - 1];
        let section = nodes[first_task].section;
        let is_closing_list = nodes[first_task].kind == OutlineKind::Checkbox
            && nodes[last_task].section == section
            && !words::is_work(nodes[section].text);

        let first_member = set.first(self.outline);
        is_closing_list && first_member.is_heading() && first_member.label.is_some() && set.nodes[0] < first_task
    }

    /// Returns true if no member of a set is a task, lies below one or contains one.
    fn is_apart_from_tasks(&self, set: &TaskSet) -> bool {
        set.nodes
            .iter()
            .all(|&node| !self.outline.is_covered(self.tasks, node) && self.outline.below(node, self.tasks).is_empty())
    }

    /// If most tasks are headings, returns the list within them that could be the real tasks.
    fn finer_list(&self) -> Option<PhaseList> {
        let nodes = &self.outline.nodes;
        let phases: Vec<usize> = self.tasks.iter().copied().filter(|&task| nodes[task].is_heading()).collect();
        if 2 * phases.len() <= self.tasks.len() {
            return None;
        }

        let lists = lists::in_phases(self.outline, &phases)
            .into_iter()
            .filter(|list| is_work_list(self.outline, &phases, list));
        // A list under a title such as "Tasks" or "Steps" is preferred, and then the longer list.
        lists.max_by_key(|list| (list.role != ListRole::Plain, list.items.len()))
    }

    /// If the tasks are only phases, returns the rows of the first table with sizes or priorities. The table must have
    /// more than `ROWS_PER_PHASE` rows per phase.
    fn sized_table(&self) -> Option<Vec<usize>> {
        let nodes = &self.outline.nodes;
        if !self.tasks.iter().all(|&task| words::is_phase_prefix(nodes[task].prefix())) {
            return None;
        }

        let first_row = (0..nodes.len()).find(|&node| is_sized_row(self.outline, node))?;
        let rows = lists::siblings(self.outline, first_row);
        (rows.len() > ROWS_PER_PHASE * self.tasks.len()).then_some(rows)
    }

    /// Warns about open checkboxes that were taken as tasks although they come after the numbered phases, where
    /// acceptance criteria usually are.
    fn report_boxes_after_phases(&self, draft: &mut Draft, file: &str) {
        let outline = self.outline;
        let Some(last) = self.tasks.iter().rposition(|&task| is_in_phase(outline, task)) else { return };
        let late_boxes: Vec<usize> =
            self.tasks[last + 1..].iter().copied().filter(|&task| may_be_criterion(outline, task)).collect();

        let ratio = if is_foreign(outline) { LATE_BOXES_RATIO_FOREIGN } else { LATE_BOXES_RATIO };
        if late_boxes.len() > 1 && ratio * late_boxes.len() > self.tasks.len() {
            let message = format!(
                "counted as tasks, but outside the phases: {}; if they are criteria, remove them from the list that \
                 brooks plan --tasks --format csv writes",
                describe(outline, &late_boxes)
            );
            draft.warn(file, outline.nodes[late_boxes[0]].line, message);
        }
    }
}

fn is_table(outline: &Outline<'_>, set: &TaskSet) -> bool {
    matches!(set.first(outline).kind, OutlineKind::Row(_))
}

/// Returns true if a list within the headings `phases` could be tasks. A list in `Task 2` only holds its details.
fn is_work_list(outline: &Outline<'_>, phases: &[usize], list: &PhaseList) -> bool {
    let nodes = &outline.nodes;
    let prefix = nodes[phases[0]].prefix();
    let most_phases_lack_list = 2 * list.bare.len() > phases.len();
    if words::is_task_prefix(prefix) || most_phases_lack_list || matches!(list.role, ListRole::Detail(_)) {
        return false;
    }
    if list.role == ListRole::Tasks {
        return true;
    }

    // Within a heading such as `Phase 2`, any list will do, except for a table whose rows are not numbered.
    if words::is_phase_prefix(prefix) {
        let first = &nodes[list.items[0]];
        return !matches!(first.kind, OutlineKind::Row(_)) || first.label.is_some();
    }

    // Within other headings, the list must be long and consist mostly of instructions.
    let imperatives = list.items.iter().filter(|&&item| words::is_imperative(nodes[item].title())).count();
    let is_long = list.items.len() > ITEMS_PER_SECTION * phases.len();
    let most_are_imperative = 2 * imperatives > list.items.len();
    is_long && most_are_imperative
}

/// Returns true for a row of a table with a column of sizes or priorities, in a section that is work.
fn is_sized_row(outline: &Outline<'_>, node: usize) -> bool {
    let Some((header, _)) = outline.cells(node) else { return false };
    outline.nodes[node].aside.is_none() && header.iter().any(|name| words::mentions("effort|estimate|priority", name))
}

/// Returns the ancestors of a node, without the document's title.
fn enclosing_nodes<'o, 'a>(outline: &'o Outline<'a>, node: usize) -> impl Iterator<Item = &'o OutlineNode<'a>> {
    outline.ancestors(node).filter(|&above| above != outline.title).map(|above| &outline.nodes[above])
}

fn is_in_phase(outline: &Outline<'_>, task: usize) -> bool {
    enclosing_nodes(outline, task).any(|above| above.is_heading() && words::is_phase_prefix(above.prefix()))
}

/// Returns true for an open checkbox that neither a number nor a title above it marks as work.
fn may_be_criterion(outline: &Outline<'_>, task: usize) -> bool {
    is_open_box(outline, task)
        && outline.nodes[task].label.is_none()
        && !enclosing_nodes(outline, task).any(|above| words::is_work(above.text))
}

/// Returns false for a list that nobody would take for tasks: notes, questions, requirements, risks, or the same
/// steps over and over.
fn reads_as_tasks(outline: &Outline<'_>, members: &[usize]) -> bool {
    if matches!(outline.nodes[members[0]].kind, OutlineKind::Row(_)) {
        // A negative score means that the header describes something else, such as risks.
        return evidence::header_score(outline, members[0]) >= 0.0;
    }

    let nodes = members.iter().map(|&member| &outline.nodes[member]);
    let titles: Vec<&str> =
        nodes.clone().map(|node| node.title().split('(').next().unwrap_or_default().trim()).collect();
    let distinct_titles = titles.iter().collect::<BTreeSet<_>>().len();
    let empty_titles = titles.iter().filter(|title| title.is_empty()).count();
    // Empty titles do not count as repetitions of each other.
    let half_are_distinct = 2 * (distinct_titles + empty_titles) >= members.len();
    let non_tasks = nodes.zip(&titles).filter(|(node, title)| is_non_task(node, title)).count();
    let most_are_non_tasks = 2 * non_tasks > members.len();
    half_are_distinct && !most_are_non_tasks
}

/// Returns true for a requirement, a question, background or notes.
fn is_non_task(node: &OutlineNode<'_>, title: &str) -> bool {
    let is_numbered_as_non_task = words::is_other_prefix(node.prefix());
    if is_numbered_as_non_task || title.ends_with(['?', '？']) {
        return true;
    }
    if title.is_empty() || words::is_imperative(title) {
        return false;
    }
    let is_report = node.is_heading() && words::mentions("notes|summary|results|retrospective", title);
    words::is_background(title) || is_report
}

fn is_open_box(outline: &Outline<'_>, node: usize) -> bool {
    let node = &outline.nodes[node];
    let is_finished = || status::of_mark(node.mark).unwrap_or(false);
    node.kind == OutlineKind::Checkbox && !is_finished()
}

/// Returns true if more than a quarter of the sampled lines are not in English. brooks knows only the commonest
/// headings of other languages.
fn is_foreign(outline: &Outline<'_>) -> bool {
    let sample = &outline.lines[..outline.lines.len().min(LANGUAGE_SAMPLE_LINES)];
    let foreign_lines = sample.iter().filter(|line| is_foreign_text(line.text)).count();
    FOREIGN_LINES_RATIO * foreign_lines > sample.len()
}

fn is_foreign_text(text: &str) -> bool {
    text.contains(|c: char| c.is_alphabetic() && !c.is_ascii()) || words::has_foreign_particle(text)
}
