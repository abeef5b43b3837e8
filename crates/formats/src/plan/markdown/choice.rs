//! Chooses the tasks of a Markdown plan.
//!
//! A plan has several *sets* of similar nodes, such as its `Phase N` headings or its checkboxes, and each set has a
//! score for the evidence that it holds the tasks. The choice starts at the best set, goes out to the phases around it,
//! and then descends to the level of the tasks. A node is an index into `Outline::nodes`, and its *label* is the
//! numbering at its start, such as `Phase 2`, in which `Phase` is the *prefix*.

use std::collections::BTreeSet;

use crate::plan::draft::Draft;
use crate::plan::markdown::describe::describe;
use crate::plan::markdown::doubt::ListChoice;
use crate::plan::markdown::evidence::{self, MIN_SCORE, TASK_COLUMN_WEIGHT};
use crate::plan::markdown::lists::{self, ListRole};
use crate::plan::markdown::sets::{self, TaskSet};
use crate::plan::markdown::status::{self, StatusReader};
use crate::plan::markdown::{Outline, OutlineKind, OutlineNode, parallel, words};

/// Headings such as "2. Setup" need at least this score to count as the phases around a few checkboxes.
const MIN_PLAIN_PHASE_SCORE: f64 = MIN_SCORE / 2.0;
/// The maximum length of a chain of nested sets, including the innermost. Steps in phases in milestones make three.
const MAX_NESTING: usize = 8;

/// Returns the nodes that are tasks or containers of tasks, ascending. Reports an error if there are none.
pub(in crate::plan) fn choose(draft: &mut Draft, file: &str, outline: &Outline<'_>) -> Option<Vec<usize>> {
    let sets = sets::list(outline);
    if let Some(line) = draft.options.tasks_at {
        return choose_at_line(draft, file, outline, &sets, line);
    }

    if is_agent_prompt(file) {
        let expected = "a plan; --tasks-at LINE reads this file as one";
        draft.error(file, 0, "this is a prompt for an agent".to_owned(), expected);
        return None;
    }

    let best = highest_scoring(sets.iter());
    // A to-do file without a convincing set is read as one flat list.
    if is_todo_file(file)
        && best.is_none_or(|set| is_unconvincing(outline, set))
        && let Some(items) = sets::whole_list(outline)
    {
        return Some(items);
    }
    let Some(best) = best.filter(|set| set.score >= MIN_SCORE) else {
        report_no_tasks(draft, file, outline, &sets);
        return None;
    };

    let outermost = outermost_phases(outline, &sets, best);
    let mut tasks = descend_to_tasks(outline, &sets, outermost);
    drop_repeated(outline, &mut tasks);
    drop_recap(draft, file, outline, &sets, &mut tasks);

    let choice = ListChoice { outline, sets: &sets, best, tasks: &tasks };
    let other_checkboxes = choice.stray_checkboxes();
    if continues_as_checklist(outline, &tasks, &other_checkboxes) {
        tasks.extend(other_checkboxes);
        tasks.sort_unstable();
    } else {
        choice.report(draft, file);
    }
    Some(tasks)
}

/// Returns the tasks that `--tasks-at` selects. Reports an error if no task starts on `line`.
fn choose_at_line(
    draft: &mut Draft,
    file: &str,
    outline: &Outline<'_>,
    sets: &[TaskSet],
    line: u32,
) -> Option<Vec<usize>> {
    let tasks = sets::at_line(outline, sets, line);
    if tasks.is_none() {
        let expected = "the line of a checkbox, heading, list item or table row that is one of several tasks";
        draft.error(file, line, "--tasks-at: no task starts on this line".to_owned(), expected);
    }
    tasks
}

/// Returns the set with the highest score, or the first of them if several are equal.
fn highest_scoring<'s>(sets: impl DoubleEndedIterator<Item = &'s TaskSet>) -> Option<&'s TaskSet> {
    // `max_by` returns the last of equal elements.
    sets.rev().max_by(|a, b| a.score.total_cmp(&b.score))
}

/// Returns true if a set has a low score or consists of plain bullets.
fn is_unconvincing(outline: &Outline<'_>, set: &TaskSet) -> bool {
    let first = set.first(outline);
    let is_plain_bullet = first.kind == OutlineKind::Bullet && first.label.is_none();
    set.score < MIN_SCORE || is_plain_bullet
}

/// Returns true if the tasks are headings that log finished work, while some of the `stray` checkboxes are open.
fn continues_as_checklist(outline: &Outline<'_>, tasks: &[usize], stray: &[usize]) -> bool {
    let mut status = StatusReader::new(outline);
    let has_open_checkbox = stray.iter().any(|&node| !status.is_finished(node));
    has_open_checkbox && outline.nodes[tasks[0]].is_heading() && tasks.iter().all(|&task| status.is_finished(task))
}

/// Recognises paths such as `.claude/commands/review.md`.
fn is_agent_prompt(file: &str) -> bool {
    let mut folders = file.rsplit(['/', '\\']).skip(1);
    matches!(folders.next(), Some("commands" | "prompts")) && folders.next().is_some_and(|tool| tool.starts_with('.'))
}

fn is_todo_file(file: &str) -> bool {
    let path = file.to_lowercase();
    path.rsplit(['/', '\\']).next().is_some_and(|name| name.contains("todo") || name.contains("task"))
}

/// Reports that no tasks were found, and suggests a value of `--tasks-at` for the likeliest set.
fn report_no_tasks(draft: &mut Draft, file: &str, outline: &Outline<'_>, sets: &[TaskSet]) {
    let candidates = sets.iter().filter(|set| set.first(outline).kind == OutlineKind::Checkbox || set.score > 0.0);
    let hint = highest_scoring(candidates)
        .and_then(|set| tasks_at_hint(outline, sets, set))
        .unwrap_or_else(|| "LINE takes the headings or list items like the one on that line".to_owned());
    let expected = "checkboxes (- [ ] ..), numbered headings or steps, or a table with an id column";
    draft.error(file, 0, format!("no tasks found; --tasks-at {hint}"), expected);
}

/// Returns the value of `--tasks-at` that selects `set`, and its effect: `12 takes the 6 headings (lines 12-80)`.
fn tasks_at_hint(outline: &Outline<'_>, sets: &[TaskSet], set: &TaskSet) -> Option<String> {
    let line = set.first(outline).line;
    let tasks = sets::at_line(outline, sets, line)?;
    Some(format!("{line} takes the {}", describe(outline, &tasks)))
}

/// Returns the outermost set of phases around `start`, or `start` itself if no phases enclose it.
fn outermost_phases<'s>(outline: &Outline<'_>, sets: &'s [TaskSet], start: &'s TaskSet) -> &'s TaskSet {
    let mut outermost = start;
    for _ in 1..MAX_NESTING {
        let Some(phases) = enclosing_phases(outline, sets, outermost) else { break };
        outermost = phases;
    }
    outermost
}

/// Returns the first set of numbered headings, such as `Phase N`, that holds most members of `inner`.
fn enclosing_phases<'s>(outline: &Outline<'_>, sets: &'s [TaskSet], inner: &TaskSet) -> Option<&'s TaskSet> {
    // A few checkboxes in one of many numbered sections are details of that section, unless its title announces work.
    let section = outline.nodes[inner.first(outline).section].text;
    let may_be_details = inner.first(outline).kind == OutlineKind::Checkbox
        && !words::is_work(section)
        && !words::mentions("checklist", section);

    for outer in sets.iter().filter(|set| set.first(outline).is_heading()) {
        let first = outer.first(outline);
        let are_phases = if first.prefix().is_empty() {
            let outnumbers_details = may_be_details && inner.nodes.len() < outer.nodes.len();
            outnumbers_details && first.label.is_some() && outer.score >= MIN_PLAIN_PHASE_SCORE
        } else {
            outer.score >= MIN_SCORE
        };
        if are_phases && holds_most_of(outline, outer, inner) {
            return Some(outer);
        }
    }
    None
}

/// Returns true if more than half of the members of `inner` lie below a member of `outer`.
fn holds_most_of(outline: &Outline<'_>, outer: &TaskSet, inner: &TaskSet) -> bool {
    let count_below: usize = outer.nodes.iter().map(|&node| outline.below(node, &inner.nodes).len()).sum();
    2 * count_below > inner.nodes.len()
}

/// Descends from phases to their tasks. A phase that contains no tasks remains a task itself.
fn descend_to_tasks<'s>(outline: &Outline<'_>, sets: &'s [TaskSet], outermost: &'s TaskSet) -> Vec<usize> {
    let mut tasks = Vec::new();
    let mut level = outermost;
    while level.first(outline).is_heading() {
        let candidates = sets.iter().filter(|inner| inner.score > 0.0 && are_tasks_within(outline, level, inner));
        let Some(inner) = candidates.max_by_key(|inner| rank_as_tasks(outline, inner)) else { break };

        // A heading without any of the inner tasks stays a task if it has a prefix such as "Phase", or if the inner
        // tasks are headings too.
        let keeps_empty_phases = !level.first(outline).prefix().is_empty() || inner.first(outline).is_heading();
        if keeps_empty_phases {
            tasks.extend(level.nodes.iter().filter(|&&node| outline.below(node, &inner.nodes).is_empty()));
        }
        level = inner;
    }

    if level.first(outline).is_heading()
        && let Some(listed) = listed_tasks(outline, level)
    {
        tasks.extend(listed);
    } else {
        tasks.extend(&level.nodes);
    }
    tasks.sort_unstable();
    tasks.dedup();
    tasks
}

/// Returns a sort key for the sets that could be the tasks of some phases; the greatest wins. Headings such as `Task 1`
/// come first, then other headings and checkboxes. Among equals, the larger set wins. A checkbox adds only half to the
/// size, so checkboxes beat headings only if they are about twice as many.
fn rank_as_tasks(outline: &Outline<'_>, set: &TaskSet) -> (bool, bool, usize) {
    let first = set.first(outline);
    let is_task_heading = first.is_heading() && words::is_task_prefix(first.prefix());
    let is_heading_or_checkbox = first.is_heading() || first.kind == OutlineKind::Checkbox;
    let size = if first.kind == OutlineKind::Checkbox { set.nodes.len() / 2 } else { set.nodes.len() };
    (is_task_heading, is_heading_or_checkbox, size)
}

/// Returns the tasks of phases that list them under "Tasks", or that number them consecutively across phases.
fn listed_tasks(outline: &Outline<'_>, phases: &TaskSet) -> Option<Vec<usize>> {
    if words::is_task_prefix(phases.first(outline).prefix()) {
        return None;
    }
    let lists = lists::in_phases(outline, &phases.nodes);
    lists.iter().find(|list| is_task_list(outline, phases, list)).map(lists::PhaseList::tasks)
}

/// Returns true if a list is work, at least half of the phases have it, few of their subsections lack it, and it is
/// labelled as tasks, assigns the work of waves to agents, or is numbered consecutively across the phases.
fn is_task_list(outline: &Outline<'_>, phases: &TaskSet, list: &lists::PhaseList) -> bool {
    let phases_without_items = list.bare.len();
    let phases_with_items = phases.nodes.len() - phases_without_items;
    let is_work = !matches!(list.role, ListRole::Detail(_)) && !outline.nodes[list.items[0]].is_heading();
    let leaves_out_much = list.bare_subsections.len() > phases_with_items;
    if !is_work || phases_with_items < phases_without_items || leaves_out_much {
        return false;
    }

    let assigns_work = outline.cells(list.items[0]).is_some_and(|(header, _)| words::is_assignment_table(header));
    list.role == ListRole::Tasks
        || (assigns_work && parallel::is_wave(phases.first(outline)))
        || (phases_with_items > 1 && lists::are_numbered_consecutively(outline, &list.items))
}

/// Returns true if the members of `inner` are the tasks within the headings `outer`, and not their steps or details.
fn are_tasks_within(outline: &Outline<'_>, outer: &TaskSet, inner: &TaskSet) -> bool {
    if !has_form_of_tasks(outline, inner) {
        return false;
    }

    let first = inner.first(outline);
    let headings_with_members = count_containing_headings(outline, outer, inner);

    // Items that are clearly marked as tasks, and at least as many as the headings, need not be spread evenly.
    let is_named_task = first.kind != OutlineKind::Checkbox && words::is_task_prefix(first.prefix());
    let is_checkbox_with_id = first.kind == OutlineKind::Checkbox && most_have_task_ids(outline, inner);
    if (is_named_task || is_checkbox_with_id) && inner.nodes.len() >= outer.nodes.len() {
        return headings_with_members > 0;
    }

    // Headings such as "Task 2" are the tasks themselves, so the items within them are steps.
    let are_headings_tasks = words::is_task_prefix(outer.first(outline).prefix());
    let restarts_like_steps = !is_named_task && restarts_numbering(outline, inner);
    let are_steps = are_headings_tasks || restarts_like_steps || repeats_titles(outline, inner);
    let fills_half_of_headings = 2 * headings_with_members >= outer.nodes.len();
    fills_half_of_headings && !are_steps
}

/// Returns true for checkboxes, numbered headings, rows of a table of tasks, and list items that are marked as tasks.
fn has_form_of_tasks(outline: &Outline<'_>, set: &TaskSet) -> bool {
    let first = set.first(outline);
    match first.kind {
        OutlineKind::Checkbox => true,
        OutlineKind::Heading(_) => first.label.is_some(),
        OutlineKind::Row(_) => evidence::header_score(outline, set.nodes[0]) >= TASK_COLUMN_WEIGHT,
        _ => most_have_task_ids(outline, set) || words::is_task_prefix(first.prefix()),
    }
}

/// Counts the members of `outer` that contain a member of `inner`.
fn count_containing_headings(outline: &Outline<'_>, outer: &TaskSet, inner: &TaskSet) -> usize {
    let heading_above = |node: usize| outline.ancestors(node).find(|above| outer.nodes.binary_search(above).is_ok());
    let headings: BTreeSet<usize> = inner.nodes.iter().copied().filter_map(heading_above).collect();
    headings.len()
}

/// Returns true if a set has at most half as many distinct titles as members.
fn repeats_titles(outline: &Outline<'_>, set: &TaskSet) -> bool {
    let is_table = matches!(set.first(outline).kind, OutlineKind::Row(_));
    let nodes = set.nodes.iter().map(|&node| &outline.nodes[node]);
    let titles: BTreeSet<&str> =
        nodes.map(|node| if is_table { outline.lines[node.first_line].text } else { node.title() }).collect();
    2 * titles.len() <= set.nodes.len()
}

/// Returns true if most members have a label such as `Step 1`, and at most two thirds of these labels are distinct.
fn restarts_numbering(outline: &Outline<'_>, set: &TaskSet) -> bool {
    let labels: Vec<_> = set
        .nodes
        .iter()
        .filter_map(|&node| outline.nodes[node].label)
        .filter(|label| !label.prefix.is_empty())
        .collect();
    let numbers: BTreeSet<_> = labels.iter().map(|label| (label.prefix, label.number)).collect();
    let most_have_labels = 2 * labels.len() > set.nodes.len();
    let numbers_repeat = 3 * numbers.len() <= 2 * labels.len();
    most_have_labels && numbers_repeat
}

fn most_have_task_ids(outline: &Outline<'_>, set: &TaskSet) -> bool {
    2 * set.nodes.iter().filter(|&&node| has_task_id(outline, node)).count() > set.nodes.len()
}

fn has_task_id(outline: &Outline<'_>, node: usize) -> bool {
    outline.nodes[node].label.is_some_and(|label| label.is_task_id())
}

/// Drops checkboxes that repeat earlier tasks.
///
/// A single checkbox is dropped if it has a task id and its text has occurred before. A whole summary section is
/// dropped if the texts of all its checkboxes have occurred before.
fn drop_repeated(outline: &Outline<'_>, tasks: &mut Vec<usize>) {
    // The normalised texts of the tasks and of the section headings so far.
    let mut seen_texts = BTreeSet::new();
    let mut kept = Vec::new();
    for section in tasks.chunk_by(|&a, &b| outline.nodes[a].section == outline.nodes[b].section) {
        let texts: Vec<String> = section.iter().map(|&node| words::normalized(outline.nodes[node].text)).collect();
        let first = &outline.nodes[section[0]];
        let heading = &outline.nodes[first.section];
        let is_checklist = first.kind == OutlineKind::Checkbox;
        let is_summary = is_checklist
            && has_summary_heading(outline, section[0], &seen_texts)
            && texts.iter().all(|text| seen_texts.contains(text));

        for (&node, text) in section.iter().zip(texts) {
            let is_new = seen_texts.insert(text);
            let is_repeated_task = !is_new && is_checklist && has_task_id(outline, node);
            if !is_summary && !is_repeated_task {
                kept.push(node);
            }
        }
        seen_texts.insert(words::normalized(heading.text));
    }
    *tasks = kept;
}

/// Returns true if the heading above `task` suggests a summary. `seen_texts` are the normalised texts before it.
fn has_summary_heading(outline: &Outline<'_>, task: usize, seen_texts: &BTreeSet<String>) -> bool {
    let section = outline.nodes[task].section;
    let heading = &outline.nodes[section];
    let is_in_numbered_part = outline.ancestors(task).any(|above| outline.nodes[above].label.is_some());
    if is_in_numbered_part {
        // A numbered part, such as "Phase 2", is a summary only if its heading is a repetition too.
        seen_texts.contains(&words::normalized(heading.text)) && heading.label.is_some()
    } else {
        words::mentions("summary|checklist|progress|tracking|todo|todos|tasks", heading.text)
    }
}

/// Drops the checkboxes of a recap: a closing section, such as "Next steps" or "Roadmap", that repeats the plan. The
/// section is kept if it has at least as many open tasks as the rest, because it then holds the actual work.
fn drop_recap(draft: &mut Draft, file: &str, outline: &Outline<'_>, sets: &[TaskSet], tasks: &mut Vec<usize>) {
    let recap_len = tasks.iter().rev().take_while(|&&task| is_in_recap(outline, task, tasks[0])).count();
    let kept_len = tasks.len() - recap_len;
    if recap_len == 0 || count_open(outline, &tasks[..kept_len]) <= count_open(outline, &tasks[kept_len..]) {
        return;
    }

    let recap = tasks.split_off(kept_len);
    if let Some(first) = recap.iter().map(|&task| &outline.nodes[task]).find(|node| is_open(node)) {
        let line = first.line;
        // The flag takes checkboxes of one depth, which may lose nested tasks.
        let selected = sets::at_line(outline, sets, line).unwrap_or_default();
        let keeps_tasks = tasks.iter().all(|task| selected.binary_search(task).is_ok());
        let hint = if keeps_tasks { format!("; --tasks-at {line} includes them") } else { String::new() };
        draft.warn(file, line, format!("left out as a repetition: {}{hint}", describe(outline, &recap)));
    }
}

/// Returns true for a checkbox without a task id in a recap section that starts after `first_task`.
fn is_in_recap(outline: &Outline<'_>, task: usize, first_task: usize) -> bool {
    if outline.nodes[task].kind != OutlineKind::Checkbox || has_task_id(outline, task) {
        return false;
    }
    let ancestors = outline.ancestors(task).map(|above| &outline.nodes[above]);
    let late_headings = ancestors.filter(|above| above.is_heading() && above.line > outline.nodes[first_task].line);
    // Ancestors come nearest first.
    let Some(outermost) = late_headings.last() else { return false };
    outermost.prefix().is_empty() && words::is_recap(outermost.text)
}

/// Returns true unless the node has a checkbox mark that means finished.
fn is_open(node: &OutlineNode<'_>) -> bool {
    let is_finished = status::of_mark(node.mark).unwrap_or(false);
    !is_finished
}

fn count_open(outline: &Outline<'_>, tasks: &[usize]) -> usize {
    tasks.iter().filter(|&&task| is_open(&outline.nodes[task])).count()
}
