//! Chooses the tasks of a Markdown plan, and names the other lists that could be meant.
//!
//! A plan has several *sets* of similar nodes, such as its `Phase N` headings or its checkboxes. Nested sets describe
//! the same work, and give one list. All lists that have the strongest reason to be tasks are *candidates*. If they give
//! different answers, `plan::question` asks the user. A node is an index into `Outline::nodes`.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use crate::plan::draft::{Candidate, Draft};
use crate::plan::format::MAX_TASK_LISTS;
use crate::plan::markdown::candidates::{Reason, has_task_id, reads_as_tasks};
use crate::plan::markdown::describe::describe;
use crate::plan::markdown::left_out::{self, is_accounted_for};
use crate::plan::markdown::sets::{self, TaskSet};
use crate::plan::markdown::status::StatusReader;
use crate::plan::markdown::{Outline, OutlineKind, nesting, rivals, words};

/// Nodes that could be the tasks, ascending.
struct TaskList {
    nodes: Vec<usize>,
    reason: Reason,
}

/// Returns the nodes that are tasks or containers of tasks, ascending. Reports an error if there are none.
pub(in crate::plan) fn choose(draft: &mut Draft, file: &str, outline: &Outline<'_>) -> Option<Vec<usize>> {
    let sets = sets::list(outline);
    if draft.options.tasks_at.is_some() {
        let tasks = at_lines(outline, &sets, &draft.options.task_lines());
        let expected = "the line of a checkbox, heading, list item or table row that is one of several tasks";
        let message = "--tasks-at: no task starts on this line";
        return tasks.map_err(|line| draft.error(file, line, message.to_owned(), expected)).ok();
    }
    if is_agent_prompt(file) {
        let expected = "a plan; --tasks-at LINE reads this file as one";
        draft.error(file, 0, "this is a prompt for an agent".to_owned(), expected);
        return None;
    }

    let lists = separate_lists(outline, &sets);
    // A to-do file without marked tasks is read as one flat list.
    if (is_todo_file(file) || words::names_tasks(outline.nodes[outline.title].text))
        && lists.iter().all(|list| outline.nodes[list.nodes[0]].label.is_none() && list.reason == Reason::Context)
        && let Some(items) = sets::whole_list(outline)
    {
        return Some(items);
    }
    let Some((chosen, others)) = lists.split_first() else {
        report_no_tasks(draft, file, outline, &sets);
        return None;
    };

    draft.candidates = candidates(outline, &sets, chosen, others);
    let mut tasks = chosen.nodes.clone();
    drop_repeated(outline, &mut tasks);
    Some(tasks)
}

/// Returns the tasks that `--tasks-at` selects, or else a line on which no task starts.
fn at_lines(outline: &Outline<'_>, sets: &[TaskSet], lines: &[u32]) -> Result<Vec<usize>, u32> {
    let mut selected = BTreeSet::new();
    for &line in lines {
        selected.extend(sets::at_line(outline, sets, line).ok_or(line)?);
    }
    let mut tasks = Vec::from_iter(selected);
    drop_repeated(outline, &mut tasks);
    Ok(tasks)
}

/// Returns the lists that do not lie within each other, starting with the strongest reason and the most nodes.
fn separate_lists(outline: &Outline<'_>, sets: &[TaskSet]) -> Vec<TaskList> {
    let mut starts: Vec<(Reason, &TaskSet)> = sets.iter().filter_map(|set| Some((set.reason?, set))).collect();
    // A table of phases often sums up the headings that describe them.
    starts.sort_by_key(|(reason, set)| {
        (Reverse(*reason), matches!(set.first(outline).kind, OutlineKind::Row(_)), Reverse(set.nodes.len()))
    });

    let mut lists: Vec<TaskList> = Vec::new();
    let mut taken: Vec<usize> = Vec::new();
    for (reason, set) in starts {
        if lists.len() == MAX_TASK_LISTS || is_accounted_for(outline, &taken, &set.nodes) {
            continue;
        }
        let mut nodes = nesting::tasks_around(outline, sets, set);
        if is_accounted_for(outline, &taken, &nodes) {
            nodes.clone_from(&set.nodes);
        }
        taken.extend(&nodes);
        taken.sort_unstable();
        lists.push(TaskList { nodes, reason });
    }
    lists
}

/// Returns the readings between which the user may have to choose. It is empty if there is only one.
fn candidates(outline: &Outline<'_>, sets: &[TaskSet], chosen: &TaskList, others: &[TaskList]) -> Vec<Candidate> {
    let own_line = line_of(outline, &chosen.nodes);
    let mut alike = vec![own_line];
    let mut options = Vec::new();
    let mut status = StatusReader::new(outline);
    let texts: BTreeSet<&str> = chosen.nodes.iter().map(|&node| outline.nodes[node].text).collect();
    for other in others {
        // A summary that repeats tasks adds no work.
        let mut leaves = outline.leaves(&other.nodes).into_iter();
        let has_work = leaves.any(|node| !status.is_finished(node) && !texts.contains(outline.nodes[node].text));
        if is_same_kind(outline, chosen, other) {
            alike.extend(has_work.then(|| line_of(outline, &other.nodes)));
        } else if is_rival(outline, chosen, other) {
            options.push(vec![line_of(outline, &other.nodes)]);
        }
    }
    for line in left_out::find(outline, sets, &chosen.nodes) {
        if !alike.contains(&line) && !options.contains(&vec![line]) {
            alike.push(line);
        }
    }
    options.extend(rivals::find(outline, &chosen.nodes).into_iter().map(|node| vec![outline.nodes[node].line]));
    if options.is_empty() && alike.len() == 1 {
        return Vec::new();
    }

    options.insert(0, vec![own_line]);
    if alike.len() > 1 {
        options.extend(alike[1..].iter().map(|&line| vec![line]));
        alike.sort_unstable();
        options.insert(1, alike);
    }
    describe_options(outline, sets, options)
}

/// Adds the choice between the `numbered` checkboxes alone, and those together with the checkboxes like `other`.
pub(super) fn add_left_out_boxes(draft: &mut Draft, outline: &Outline<'_>, numbered: &[usize], other: usize) {
    let own_line = line_of(outline, numbered);
    let options = vec![vec![own_line], vec![own_line, outline.nodes[other].line]];
    draft.candidates.extend(describe_options(outline, &sets::list(outline), options));
}

/// Describes what each value of `--tasks-at` selects.
fn describe_options(outline: &Outline<'_>, sets: &[TaskSet], options: Vec<Vec<u32>>) -> Vec<Candidate> {
    let described = options.into_iter().filter_map(|lines| {
        let tasks = at_lines(outline, sets, &lines).ok().filter(|tasks| !tasks.is_empty())?;
        Some(Candidate { description: describe(outline, &outline.leaves(&tasks)), lines })
    });
    described.collect()
}

/// Returns the line that selects a list: that of its first item which is nested most deeply.
fn line_of(outline: &Outline<'_>, nodes: &[usize]) -> u32 {
    let depth = |node: usize| outline.ancestors(node).filter(|above| nodes.binary_search(above).is_ok()).count();
    // A phase without items is a task too, but its line selects the phases.
    let item = outline.leaves(nodes).into_iter().min_by_key(|&node| {
        (outline.nodes[node].is_heading(), Reverse(outline.nodes[node].kind.heading_level()), Reverse(depth(node)))
    });
    outline.nodes[item.unwrap_or(nodes[0])].line
}

/// Returns true if `other` may continue `chosen`: both are checkboxes, or headings of one level that are numbered alike.
fn is_same_kind(outline: &Outline<'_>, chosen: &TaskList, other: &TaskList) -> bool {
    let [first, second] = [chosen, other].map(|list| &outline.nodes[list.nodes[list.nodes.len() / 2]]);
    match [first.kind, second.kind] {
        [OutlineKind::Checkbox, OutlineKind::Checkbox] => true,
        [OutlineKind::Row(_), OutlineKind::Row(_)] => chosen.reason == other.reason,
        [a, b] => {
            a == b
                && first.prefix().is_empty() == second.prefix().is_empty()
                && other.reason >= chosen.reason.min(Reason::Marks)
        }
    }
}

/// Returns true if `other` could be the tasks in place of `chosen`.
fn is_rival(outline: &Outline<'_>, chosen: &TaskList, other: &TaskList) -> bool {
    let [first, last] = [chosen.nodes[0], chosen.nodes[chosen.nodes.len() - 1]].map(|node| &outline.nodes[node]);
    let other_first = &outline.nodes[other.nodes[0]];
    match chosen.reason {
        // Checkboxes beside `Task N` headings are work that those headings leave out.
        Reason::TaskIds => other.reason == Reason::TaskIds || other_first.kind == OutlineKind::Checkbox,
        Reason::Marks => {
            // One section of checkboxes after another list often holds the acceptance criteria of that list.
            let may_be_criteria = first.kind == OutlineKind::Checkbox
                && first.section == last.section
                && other_first.line < first.line
                && !words::names_tasks(outline.nodes[first.section].text);
            // Phases may only group the rows of a longer table.
            let may_be_grouped = words::is_phase_prefix(first.prefix())
                && matches!(other_first.kind, OutlineKind::Row(_))
                && other.nodes.len() > chosen.nodes.len();
            other.reason == Reason::Marks || may_be_criteria || may_be_grouped
        }
        Reason::Context => true,
    }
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

/// Reports that no tasks were found, and suggests a value of `--tasks-at` for the longest numbered list or checklist.
fn report_no_tasks(draft: &mut Draft, file: &str, outline: &Outline<'_>, sets: &[TaskSet]) {
    let lists = sets.iter().rev().filter(|set| {
        let first = set.first(outline);
        first.kind == OutlineKind::Checkbox
            || (first.aside.is_none()
                && (first.label.is_some() || first.is_heading())
                && reads_as_tasks(outline, &set.nodes))
    });
    let line = lists.max_by_key(|set| (set.first(outline).label.is_some(), set.nodes.len()));
    let line = line.map(|set| set.first(outline).line);
    let options = vec![Vec::from_iter(line), first_lines_of_lists(outline)];
    let mut hints = Vec::new();
    for Candidate { lines, description } in describe_options(outline, sets, options) {
        let lines: Vec<String> = lines.iter().map(u32::to_string).collect();
        hints.push(format!("{} takes the {description}", lines.join(",")));
    }
    hints.dedup();
    if hints.is_empty() {
        hints.push("LINE takes the headings or list items like the one on that line".to_owned());
    }
    let hint = hints.join(", and --tasks-at ");
    let expected = "checkboxes (- [ ] ..), numbered headings or steps, or a table with an id column";
    draft.error(file, 0, format!("no tasks found; --tasks-at {hint}"), expected);
}

/// Returns the line of each list in a file that is nothing but lists, if `--tasks-at` can take them all.
fn first_lines_of_lists(outline: &Outline<'_>) -> Vec<u32> {
    let items = sets::whole_list(outline).unwrap_or_default();
    let lists = items.chunk_by(|&one, &next| outline.nodes[one].parent == outline.nodes[next].parent);
    let lines: Vec<u32> = lists.map(|list| outline.nodes[list[0]].line).collect();
    if lines.len() <= MAX_TASK_LISTS { lines } else { Vec::new() }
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
            let is_repeated_task = !is_new && is_checklist && has_task_id(&outline.nodes[node]);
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
