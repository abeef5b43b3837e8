//! The sets of nodes that could be the tasks of a plan.
//!
//! A set holds nodes of one kind: checkboxes, a numbered series such as `Step 1`, `Step 2`, the unnumbered headings or
//! bullets of a section, or the rows of tables.

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::markdown::box_label::BoxLabel;
use crate::plan::markdown::candidates::{self, Reason, has_task_id, is_work_checkbox, tracks_work};
use crate::plan::markdown::label::Label;
use crate::plan::markdown::{Outline, OutlineKind, OutlineNode, lists, words};
use crate::plan::task_table;

/// Closing checkboxes are a set of their own if their share of all exceeds `1 / CLOSING_BOXES_RATIO`.
const CLOSING_BOXES_RATIO: usize = 20;
/// The tables of several phases form one set if this many of their first columns are the same.
const COMPARED_COLUMNS: usize = 2;

pub(super) struct TaskSet {
    /// The members, ascending. There is at least one.
    pub(super) nodes: Vec<usize>,
    /// Why these could be the tasks.
    pub(super) reason: Option<Reason>,
}

impl TaskSet {
    pub(super) fn first<'o, 'a>(&self, outline: &'o Outline<'a>) -> &'o OutlineNode<'a> {
        &outline.nodes[self.nodes[0]]
    }

    fn contains(&self, node: usize) -> bool {
        self.nodes.binary_search(&node).is_ok()
    }
}

/// The properties that the members of a numbered series share.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct SeriesPattern {
    kind: OutlineKind,
    /// The word before the number, in lower case.
    prefix: String,
    /// True in a section that is not work.
    is_aside: bool,
}

/// The latest series of one pattern, while `numbered_sets` walks through the outline.
#[derive(Default)]
struct LatestSeries<'a> {
    /// The index of the series among all sets, or `None` before the first member.
    set: Option<usize>,
    numbers: BTreeSet<&'a str>,
}

/// Lists all sets, in the order of their first members.
pub(super) fn list(outline: &Outline<'_>) -> Vec<TaskSet> {
    let mut sets = checkbox_sets(outline);
    sets.extend(numbered_sets(outline));
    sets.extend(unnumbered_sets(outline));
    sets.extend(table_sets(outline));
    sets.retain(|nodes| !nodes.is_empty());
    sets.sort_by_key(|nodes| nodes[0]);

    sets.into_iter().map(|nodes| TaskSet { reason: candidates::reason(outline, &nodes), nodes }).collect()
}

/// Returns the tasks that `--tasks-at` selects: the list that has an item on this line, together with the
/// corresponding lists in the other phases.
pub(super) fn at_line(outline: &Outline<'_>, sets: &[TaskSet], line: u32) -> Option<Vec<usize>> {
    let line = first_row_below(outline, line).unwrap_or(line);
    let node = outline.nodes.iter().position(|node| node.line == line && node.kind != OutlineKind::LeadIn)?;
    if outline.nodes[node].kind == OutlineKind::Checkbox {
        return Some(checkboxes_like(outline, node));
    }
    let own_set = sets.iter().find(|set| set.contains(node));

    // The list under "9. Implementation steps" is not continued in the other chapters.
    let section = &outline.nodes[outline.nodes[node].section];
    let is_announced = section.label.is_some() && section.prefix().is_empty() && words::is_task_list(section.text);
    if !is_announced && let Some(phases) = enclosing_phases(outline, sets, node) {
        let phase_lists = lists::in_phases(outline, &phases.nodes);
        let own_list = phase_lists.iter().find(|list| list.items.binary_search(&node).is_ok());
        // Unnumbered sections are phases only if several of them have the list.
        let are_phases = phases.first(outline).label.is_some()
            || own_list.is_some_and(|list| phases.nodes.len() > list.bare.len() + 1);
        if let Some(list) = own_list
            && are_phases
            && own_set.is_none_or(|set| list_replaces_set(list, phases, set))
        {
            return Some(list.tasks());
        }
    }
    if let Some(set) = own_set {
        return Some(set.nodes.clone());
    }

    let is_root = node == 0;
    if is_root {
        return None;
    }
    let siblings = lists::siblings(outline, node);
    (siblings.len() > 1 || is_item(&outline.nodes[node])).then_some(siblings)
}

/// Returns the line of the first row of a table, if `line` is in the table's header.
fn first_row_below(outline: &Outline<'_>, line: u32) -> Option<u32> {
    outline.tables.iter().find_map(|table| match table[..] {
        [(header_line, _), (row_line, _), ..] if (header_line..row_line).contains(&line) => Some(row_line),
        _ => None,
    })
}

/// Returns the checkboxes that are of the same kind as `example` and nested as deeply, and those around them. If the
/// example's list is numbered, unnumbered checkboxes at its depth are another kind.
fn checkboxes_like(outline: &Outline<'_>, example: usize) -> Vec<usize> {
    let boxes = checkbox_sets(outline).into_iter().find(|set| set.contains(&example)).unwrap_or_default();

    let depths = nesting_depths(outline, &boxes);
    let example_depth = boxes.binary_search(&example).map_or(0, |position| depths[position]);
    let needs_number = has_task_id(&outline.nodes[example])
        || lists::siblings(outline, example).iter().all(|&sibling| outline.nodes[sibling].label.is_some());
    let selected = boxes.into_iter().zip(depths).filter(|&(other, depth)| {
        let is_same_kind = !needs_number || outline.nodes[other].label.is_some();
        depth < example_depth || (depth == example_depth && is_same_kind)
    });
    selected.map(|(other, _)| other).collect()
}

/// Returns for each of the ascending `boxes` how many of them enclose it. `4` encloses `4.1` even without indentation.
fn nesting_depths(outline: &Outline<'_>, boxes: &[usize]) -> Vec<usize> {
    let ids: BTreeSet<&str> = boxes.iter().filter_map(|&node| Some(outline.nodes[node].label?.id)).collect();
    let mut depths = Vec::new();
    for &node in boxes {
        let id = outline.nodes[node].label.map_or("", |label| label.id);
        let by_number = id.match_indices('.').filter(|&(dot, _)| ids.contains(&id[..dot])).count();
        let by_indentation = outline.ancestors(node).filter(|above| boxes.binary_search(above).is_ok()).count();
        depths.push(by_number.max(by_indentation));
    }
    depths
}

/// Returns the outermost series of numbered headings above a node, except for the chapters of a document. Unnumbered
/// headings count as phases only if there is no such series and the node is under a title such as "Tasks".
fn enclosing_phases<'s>(outline: &Outline<'_>, sets: &'s [TaskSet], node: usize) -> Option<&'s TaskSet> {
    let headings = outline.ancestors(node).filter(|&above| outline.nodes[above].is_heading());
    let series = headings.filter_map(|above| sets.iter().find(|set| set.contains(above)));
    let (mut numbered, plain): (Vec<&TaskSet>, Vec<&TaskSet>) =
        series.partition(|set| set.first(outline).label.is_some());
    while let [.., inner, outer] = numbered[..]
        && are_chapters(outline, outer, inner)
    {
        numbered.pop();
    }

    let is_under_tasks_title = words::names_tasks(outline.nodes[outline.nodes[node].parent].text);
    if numbered.is_empty() && is_under_tasks_title { plain.last().copied() } else { numbered.last().copied() }
}

/// Returns true if headings such as "6. Milestones" divide the document and not the work, because the series `inner`
/// names the phases, or lies within one of them.
fn are_chapters(outline: &Outline<'_>, outer: &TaskSet, inner: &TaskSet) -> bool {
    let is_in_one = outer.nodes.iter().any(|&heading| outline.below(heading, &inner.nodes).len() == inner.nodes.len());
    outer.first(outline).prefix().is_empty() && (is_in_one || words::is_phase_prefix(inner.first(outline).prefix()))
}

/// Returns true if a `list` across `phases` is a better choice than `set`. It must occur in at least two phases, and
/// either contain the set or be longer.
fn list_replaces_set(list: &lists::PhaseList, phases: &TaskSet, set: &TaskSet) -> bool {
    let contains_set = set.nodes.iter().all(|node| list.items.binary_search(node).is_ok());
    let is_longer = list.items.len() > set.nodes.len();
    let phases_with_items = phases.nodes.len().saturating_sub(list.bare.len());
    let spans_phases = list.items.len() > 1 && phases_with_items > 1;
    (contains_set || is_longer) && spans_phases
}

/// Returns the items of a file that is nothing but lists, such as a `TODO.md` without checkboxes.
pub(super) fn whole_list(outline: &Outline<'_>) -> Option<Vec<usize>> {
    let top_level = outline
        .nodes
        .iter()
        .enumerate()
        .filter(|(_, node)| is_item(node) && !is_item(&outline.nodes[node.parent]) && node.aside.is_none());
    let items: Vec<usize> = top_level.map(|(index, _)| index).collect();

    // At least three quarters of the lines other than headings must be in lists.
    let listed_lines = outline.lines.iter().filter(|line| is_item(&outline.nodes[line.node])).count();
    let headings = outline.nodes.iter().filter(|node| node.is_heading()).count();
    let is_whole = outline.checkboxes.is_empty() && 4 * listed_lines >= 3 * (outline.lines.len() - headings);
    (is_whole && !items.is_empty()).then_some(items)
}

fn is_item(node: &OutlineNode<'_>) -> bool {
    matches!(node.kind, OutlineKind::Bullet | OutlineKind::Numbered)
}

/// What a group of checkboxes is for.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum BoxGroup {
    Work,
    /// They follow the plan proper, and may be further work, its criteria, or the same work again.
    Closing,
    /// They are the checks of single tasks.
    Checks,
    /// They stand in sections with this title, which are not work.
    Aside(String),
}

fn checkbox_sets(outline: &Outline<'_>) -> Vec<Vec<usize>> {
    let work = outline.checkboxes.iter().copied().filter(|&node| is_work_checkbox(&outline.nodes[node]));
    let closing = closing_boxes(outline, &work.collect::<Vec<_>>());

    let mut sets: BTreeMap<BoxGroup, Vec<usize>> = BTreeMap::new();
    for &index in &outline.checkboxes {
        let node = &outline.nodes[index];
        let group = match node.aside {
            _ if closing.binary_search(&index).is_ok() => BoxGroup::Closing,
            Some(_) if has_task_id(node) => BoxGroup::Work,
            Some(_) if node.box_label == Some(BoxLabel::Checks) => BoxGroup::Checks,
            Some(aside) => BoxGroup::Aside(words::normalized(outline.nodes[aside].text)),
            None => BoxGroup::Work,
        };
        sets.entry(group).or_default().push(index);
    }
    sets.into_values().collect()
}

/// Returns those of the last `boxes` that have no number, and stand after the numbered phases or in a section such as
/// "Next steps".
fn closing_boxes(outline: &Outline<'_>, boxes: &[usize]) -> Vec<usize> {
    let headings = |node: usize| {
        let above = outline.ancestors(node).filter(|&above| above != outline.title);
        above.map(|above| &outline.nodes[above]).filter(|above| above.is_heading())
    };
    let is_in_phase = |node: usize| headings(node).any(|heading| words::is_phase_prefix(heading.prefix()));
    let has_phases = boxes.iter().any(|&node| is_in_phase(node));

    let is_closing = |node: usize| {
        let Some(outermost) = headings(node).last() else { return false };
        let is_late = outermost.line > outline.nodes[boxes[0]].line && outline.nodes[node].label.is_none();
        let is_after_phases =
            has_phases && !is_in_phase(node) && !headings(node).any(|heading| words::is_work(heading.text));
        is_late && (is_after_phases || (outermost.prefix().is_empty() && words::is_recap(outermost.text)))
    };
    let count = boxes.iter().rev().take_while(|&&node| is_closing(node)).count();
    if CLOSING_BOXES_RATIO * count > boxes.len() { boxes[boxes.len() - count..].to_vec() } else { Vec::new() }
}

/// Groups numbered headings and list items by their pattern. A number that comes again starts a new series, unless the
/// sections are numbered alike: `Step 1` of `Phase 2` continues the steps of `Phase 1`.
fn numbered_sets(outline: &Outline<'_>) -> Vec<Vec<usize>> {
    let mut sets: Vec<Vec<usize>> = Vec::new();
    let mut latest_by_pattern: BTreeMap<SeriesPattern, LatestSeries<'_>> = BTreeMap::new();
    for (index, node) in outline.nodes.iter().enumerate() {
        let Some(label) = node.label else { continue };
        let parent = &outline.nodes[node.parent];
        let is_top_level = parent.is_heading() || matches!(parent.kind, OutlineKind::Root | OutlineKind::LeadIn);
        if !is_top_level || matches!(node.kind, OutlineKind::Checkbox | OutlineKind::LeadIn | OutlineKind::Row(_)) {
            continue;
        }

        let pattern =
            SeriesPattern { kind: node.kind, prefix: label.prefix.to_lowercase(), is_aside: node.aside.is_some() };
        let latest = latest_by_pattern.entry(pattern).or_default();
        let is_new_number = !latest.numbers.contains(label.number);
        if let Some(set) = latest.set
            && let Some(&last) = sets[set].last()
            && continues_series(outline, &outline.nodes[last], node, label, is_new_number)
        {
            sets[set].push(index);
        } else {
            latest.set = Some(sets.len());
            latest.numbers.clear();
            sets.push(vec![index]);
        }
        latest.numbers.insert(label.number);
    }

    // A series needs at least two different numbers.
    let mut sets = join_lettered(outline, sets);
    let number = |index: usize| outline.nodes[index].label.map(|label| (label.letter(), label.number));
    sets.retain(|nodes| nodes.iter().any(|&index| number(index) != number(nodes[0])));
    sets
}

/// Returns true if `node`, which has this `label`, belongs to the series that ends with `last`. `is_new` is true if the
/// series does not have the node's number yet.
fn continues_series(
    outline: &Outline<'_>,
    last: &OutlineNode<'_>,
    node: &OutlineNode<'_>,
    label: Label<'_>,
    is_new: bool,
) -> bool {
    let section = &outline.nodes[node.section];
    let last_section = &outline.nodes[last.section];
    let is_same_section = node.section == last.section;
    let are_numbered_alike =
        section.label.is_some() && last_section.label.is_some() && section.prefix() == last_section.prefix();

    // A numbered list continues in another plain section only if it goes on counting.
    let is_list_in_other_section = node.kind == OutlineKind::Numbered && !is_same_section;
    if is_list_in_other_section && section.prefix().is_empty() {
        let Some(last_number) = whole_number(last) else { return false };
        return whole_number(node) == Some(last_number.saturating_add(1));
    }

    // In the same section, or one with the same title, only a heading may repeat a number.
    if is_same_section || section.text == last_section.text {
        return is_new || node.is_heading();
    }

    // Numbers may also restart in each "Phase N".
    if are_numbered_alike {
        return is_new || node.is_heading() || !section.prefix().is_empty();
    }

    // Between unrelated sections, a number such as `2.1` continues only if their headings have the same level.
    is_new && (!label.number.contains('.') || section.kind == last_section.kind)
}

fn whole_number(node: &OutlineNode<'_>) -> Option<u64> {
    node.label?.number.parse().ok()
}

fn letter(node: &OutlineNode<'_>) -> Option<u8> {
    node.label?.letter()
}

/// Joins series of headings such as `A1`, `A2` and `B1`, `B2` that are in neighbouring sections. A letter such as `R`
/// or `D` may stand for requirements or decisions, so such a series joins only if the letters are consecutive in the
/// alphabet.
fn join_lettered(outline: &Outline<'_>, sets: Vec<Vec<usize>>) -> Vec<Vec<usize>> {
    let mut joined: Vec<Vec<usize>> = Vec::new();
    // The index in `joined` of the latest series, by the kind of its headings and their grandparent.
    let mut latest: BTreeMap<(OutlineKind, usize), usize> = BTreeMap::new();
    for nodes in sets {
        let first = &outline.nodes[nodes[0]];
        if !first.is_heading() || first.aside.is_some() || letter(first).is_none() {
            joined.push(nodes);
            continue;
        }

        let key = (first.kind, outline.nodes[first.parent].parent);
        if let Some(&series) = latest.get(&key)
            && continues_letters(outline, &joined[series], first)
        {
            joined[series].extend(nodes);
        } else {
            latest.insert(key, joined.len());
            joined.push(nodes);
        }
    }
    joined
}

/// Returns true if the lettered series that starts with `first` continues `series`.
fn continues_letters(outline: &Outline<'_>, series: &[usize], first: &OutlineNode<'_>) -> bool {
    let last = &outline.nodes[series[series.len() - 1]];
    let is_next_letter = letter(last).map(|letter| letter + 1) == letter(first);
    let both_may_number_tasks = !words::is_other_prefix(last.prefix()) && !words::is_other_prefix(first.prefix());
    last.line < first.line && letter(last) != letter(first) && (is_next_letter || both_may_number_tasks)
}

/// Groups the unnumbered headings and bullets that are direct children of a section.
fn unnumbered_sets(outline: &Outline<'_>) -> Vec<Vec<usize>> {
    let mut sets: BTreeMap<(usize, OutlineKind), Vec<usize>> = BTreeMap::new();
    for (index, node) in outline.nodes.iter().enumerate() {
        let is_member = (node.is_heading() || node.kind == OutlineKind::Bullet) && node.label.is_none();
        if is_member && node.parent == node.section && node.aside == outline.nodes[node.parent].aside {
            sets.entry((node.parent, node.kind)).or_default().push(index);
        }
    }
    sets.into_values().filter(|nodes| nodes.len() > 1).collect()
}

/// Groups the rows of the tables that have the same header, and an id column, numbered rows, or dependencies and
/// statuses. The tables of phases need only start alike, because the first phase often has no column of dependencies.
fn table_sets(outline: &Outline<'_>) -> Vec<Vec<usize>> {
    let mut sets: BTreeMap<(&[String], bool), Vec<usize>> = BTreeMap::new();
    for (index, node) in outline.nodes.iter().enumerate() {
        if let Some((header, _)) = outline.cells(index).filter(|(_, cells)| cells.iter().any(|cell| !cell.is_empty())) {
            let first_columns = &header[..header.len().min(COMPARED_COLUMNS)];
            let is_in_phase = words::is_phase_prefix(outline.nodes[node.section].prefix());
            let columns = if is_in_phase && task_table::has_id(first_columns) { first_columns } else { header };
            sets.entry((columns, node.aside.is_some())).or_default().push(index);
        }
    }

    let sets = sets.into_iter().filter(|((header, _), rows)| {
        task_table::has_id(header)
            || tracks_work(outline, rows[0])
            || rows.iter().all(|&row| outline.nodes[row].label.is_some())
    });
    sets.map(|(_, rows)| rows).collect()
}
