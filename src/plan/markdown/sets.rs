//! The sets of nodes that could be the tasks of a plan, and the evidence for each.

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::markdown::{BOLD_LEVEL, Outline, OutlineKind, OutlineNode, files, markers, words};
use crate::plan::task_table;

/// A set is judged by this many of its members.
const SAMPLE: usize = 100;
const TASK_COLUMN: &str = "task|tasks|title|step|story|ticket|work|action|aufgabe|tarea|задача|任务|步骤|タスク|작업";

pub(super) struct TaskSet {
    /// The members, ascending. There is at least one.
    pub(super) nodes: Vec<usize>,
    /// The weight of the evidence that these are the tasks; 0 in a section that is not work.
    pub(super) score: f64,
}

impl TaskSet {
    pub(super) fn first<'o, 'a>(&self, outline: &'o Outline<'a>) -> &'o OutlineNode<'a> {
        &outline.nodes[self.nodes[0]]
    }
}

/// Lists all sets, in the order of their first members.
pub(super) fn list(outline: &Outline<'_>) -> Vec<TaskSet> {
    let mut sets = checkboxes(outline);
    sets.extend(series(outline));
    sets.extend(unnumbered(outline));
    sets.extend(tables(outline));
    sets.retain(|nodes| !nodes.is_empty());
    sets.sort_by_key(|nodes| nodes[0]);
    let mut is_work = vec![false; outline.nodes.len()];
    for (index, node) in outline.nodes.iter().enumerate() {
        let can_name_work =
            node.is_heading() && node.prefix().is_empty() || node.kind == OutlineKind::LeadIn && node.text.len() < 32;
        is_work[index] = can_name_work && words::is_work(node.text);
    }
    sets.into_iter().map(|nodes| TaskSet { score: score(outline, &is_work, &nodes), nodes }).collect()
}

/// Returns the items of a file that is nothing but lists, such as a `TODO.md` without checkboxes.
pub(super) fn whole_list(outline: &Outline<'_>) -> Option<Vec<usize>> {
    let is_item = |node: usize| matches!(outline.nodes[node].kind, OutlineKind::Bullet | OutlineKind::Numbered);
    let is_top_level =
        |node: usize| is_item(node) && !is_item(outline.nodes[node].parent) && outline.nodes[node].aside.is_none();
    let items: Vec<usize> = (0..outline.nodes.len()).filter(|&node| is_top_level(node)).collect();
    let listed = outline.lines.iter().filter(|line| is_item(line.node)).count();
    let headings = outline.nodes.iter().filter(|node| node.is_heading()).count();
    let is_whole = outline.checkboxes.is_empty() && 4 * listed >= 3 * (outline.lines.len() - headings);
    (is_whole && !items.is_empty()).then_some(items)
}

/// Returns true for a checkbox that is work. One with a task id is work in any section.
pub(super) fn is_work_checkbox(node: &OutlineNode<'_>) -> bool {
    node.kind == OutlineKind::Checkbox && (node.aside.is_none() || node.label.is_some_and(|label| label.is_task_id()))
}

/// The checkboxes that are work form one set. The others form one for each section.
fn checkboxes(outline: &Outline<'_>) -> Vec<Vec<usize>> {
    let mut sets: BTreeMap<Option<usize>, Vec<usize>> = BTreeMap::new();
    for &index in &outline.checkboxes {
        let node = &outline.nodes[index];
        sets.entry(node.aside.filter(|_| !is_work_checkbox(node))).or_default().push(index);
    }
    sets.into_values().collect()
}

/// Groups numbered headings and list items by their pattern. A number that comes again starts a new series, unless the
/// sections are numbered alike: `Step 1` of `Phase 2` continues the steps of `Phase 1`.
fn series(outline: &Outline<'_>) -> Vec<Vec<usize>> {
    let mut all: Vec<Vec<usize>> = Vec::new();
    let mut current: BTreeMap<(OutlineKind, String, bool), (usize, BTreeSet<&str>)> = BTreeMap::new();
    for (index, node) in outline.nodes.iter().enumerate() {
        let Some(label) = node.label else { continue };
        let parent = &outline.nodes[node.parent];
        let is_top_level = parent.is_heading() || matches!(parent.kind, OutlineKind::Root | OutlineKind::LeadIn);
        if !is_top_level || matches!(node.kind, OutlineKind::Checkbox | OutlineKind::LeadIn | OutlineKind::Row(_)) {
            continue;
        }
        let key = (node.kind, label.prefix.to_lowercase(), node.aside.is_some());
        let (series, seen) = current.entry(key).or_insert((usize::MAX, BTreeSet::new()));
        let continues = all.get(*series).and_then(|nodes| nodes.last()).is_some_and(|&last| {
            let (ours, theirs) = (&outline.nodes[node.section], &outline.nodes[outline.nodes[last].section]);
            let is_same = node.section == outline.nodes[last].section;
            let are_alike = ours.label.is_some() && theirs.label.is_some() && ours.prefix() == theirs.prefix();
            let is_new = !seen.contains(label.number);
            let position = |node: &OutlineNode<'_>| node.label.and_then(|label| label.number.parse::<u64>().ok());
            if node.kind == OutlineKind::Numbered && !is_same && ours.prefix().is_empty() {
                position(&outline.nodes[last]).is_some_and(|last| Some(last.saturating_add(1)) == position(node))
            } else if is_same || ours.text == theirs.text {
                is_new || node.is_heading()
            } else if are_alike {
                is_new || node.is_heading() || !ours.prefix().is_empty()
            } else {
                is_new && (!label.number.contains('.') || ours.kind == theirs.kind)
            }
        });
        if !continues {
            *series = all.len();
            seen.clear();
            all.push(Vec::new());
        }
        seen.insert(label.number);
        all[*series].push(index);
    }
    let number = |index: usize| outline.nodes[index].label.map(|label| label.number);
    all.retain(|nodes| nodes.iter().any(|&index| number(index) != number(nodes[0])));
    all
}

/// Groups the headings and the bullets without a number that stand directly in a section.
fn unnumbered(outline: &Outline<'_>) -> Vec<Vec<usize>> {
    let mut sets: BTreeMap<(usize, OutlineKind), Vec<usize>> = BTreeMap::new();
    for (index, node) in outline.nodes.iter().enumerate() {
        let is_member = (node.is_heading() || node.kind == OutlineKind::Bullet) && node.label.is_none();
        if is_member && node.parent == node.section && node.aside == outline.nodes[node.parent].aside {
            sets.entry((node.parent, node.kind)).or_default().push(index);
        }
    }
    sets.into_values().filter(|nodes| nodes.len() > 1).collect()
}

/// Groups the rows of the tables that have the same header, and an id column or numbered rows.
fn tables(outline: &Outline<'_>) -> Vec<Vec<usize>> {
    let mut sets: BTreeMap<(&[String], bool), Vec<usize>> = BTreeMap::new();
    for (index, node) in outline.nodes.iter().enumerate() {
        if let Some((header, _)) = outline.cells(index).filter(|(_, cells)| cells.iter().any(|cell| !cell.is_empty())) {
            sets.entry((header, node.aside.is_some())).or_default().push(index);
        }
    }
    let is_numbered = |rows: &[usize]| rows.iter().all(|&row| outline.nodes[row].label.is_some());
    let sets = sets.into_iter().filter(|((header, _), rows)| task_table::has_id(header) || is_numbered(rows));
    sets.map(|(_, rows)| rows).collect()
}

/// Adds up the evidence: the kind of node, the title of its section, and what the members look like.
fn score(outline: &Outline<'_>, is_work: &[bool], nodes: &[usize]) -> f64 {
    let first = &outline.nodes[nodes[0]];
    if first.aside.is_some() && !is_work_checkbox(first) {
        return 0.0;
    }
    let sample: Vec<usize> = nodes.iter().copied().step_by(nodes.len().div_ceil(SAMPLE)).collect();
    let share =
        |test: &dyn Fn(usize) -> bool| sample.iter().filter(|&&node| test(node)).count() as f64 / sample.len() as f64;
    let when = |condition: bool, weight: f64| if condition { weight } else { 0.0 };
    let in_work = share(&|node| outline.ancestors(node).any(|above| above != outline.title && is_work[above]));
    let under_work = share(&|node| is_work[outline.nodes[node].parent] || is_work[outline.nodes[node].section]);
    let is_whole_file = first.section == 0 || first.section == outline.title;
    let imperative = share(&|node| words::is_imperative(outline.nodes[node].title()));
    let lines = |node: usize| outline.introduction(node).iter().take(SAMPLE);
    let with_files = share(&|node| lines(node).any(|line| !files::named(line.text).is_empty()));
    let with_order = share(&|node| lines(node).any(|line| markers::is_labelled(line.text)));
    let size = f64::from(nodes.len().ilog2().min(6)) / 4.0;
    let prefix = first.prefix();
    let by_prefix = when(words::is_task_prefix(prefix), 3.0) + when(words::is_stage_prefix(prefix), 1.5)
        - when(words::is_other_prefix(prefix), 3.0);
    let by_kind = match first.kind {
        OutlineKind::Checkbox => {
            let with_id = share(&|node| outline.nodes[node].label.is_some_and(|label| label.is_task_id()));
            3.5 + 1.5 * in_work + 4.0 * with_id + size
        }
        OutlineKind::Row(_) => columns(outline, nodes[0]) + 1.5 * under_work + when(is_whole_file, 2.0),
        OutlineKind::Heading(level) if first.label.is_some() => {
            let background = share(&|node| words::is_background(outline.nodes[node].title()));
            let base = if prefix.is_empty() {
                1.0 - 6.0 * background
            } else {
                2.75 + by_prefix + when(is_whole_file && by_prefix > 0.0, 1.0)
            };
            base + 1.5 * in_work + when(is_work[outline.title], 1.0) - when(level == BOLD_LEVEL, 1.0)
        }
        OutlineKind::Heading(_) => when(!is_whole_file, 1.5 * under_work),
        _ if !prefix.is_empty() => 1.0 + by_prefix / 2.0 + 2.0 * under_work,
        OutlineKind::Numbered => 0.75 + 2.0 * under_work + when(is_whole_file, 0.5),
        _ => 1.5 * under_work - 0.25,
    };
    let is_announced = words::is_task_list(outline.nodes[first.section].text) && first.section != outline.title;
    let is_background = outline.ancestors(nodes[0]).any(|above| {
        let above = &outline.nodes[above];
        above.is_heading() && above.label.is_some() && words::is_background(above.title())
    });
    let title = |&node: &usize| outline.nodes[node].title().split('(').next().unwrap_or_default();
    let titles: BTreeSet<&str> = sample.iter().map(title).collect();
    // "Stage 3 notes" and "Stage 4 notes" are about tasks that are listed elsewhere.
    let are_notes = first.label.is_some_and(|label| !label.is_separated && !label.prefix.is_empty())
        && titles.len() == 1
        && !titles.contains("");
    let by_place = when(is_announced, 1.0)
        - when(is_background && first.kind != OutlineKind::Checkbox, 2.0)
        - when(are_notes && first.is_heading(), 3.0);
    by_kind + by_place + 1.5 * imperative + 0.75 * with_files + 2.0 * with_order + size
}

/// Weighs the header of a table.
pub(super) fn columns(outline: &Outline<'_>, row: usize) -> f64 {
    let header = outline.cells(row).map_or(&[][..], |(header, _)| header);
    let has = |list: &str| header.iter().any(|name| words::mentions(list, name));
    let evidence = [
        (header.iter().any(|name| markers::column_direction(name).is_some()), 3.0),
        (has(TASK_COLUMN), 2.0),
        (has("status|done|time|estimate|effort|files"), 1.25),
        (has("id|phase|stage|milestone"), 1.0),
        (has("risk|mitigation|requirement|question|decision|scenario|expected|type|default"), -1.5),
    ];
    evidence.iter().filter(|(is_present, _)| *is_present).map(|(_, weight)| weight).sum()
}
