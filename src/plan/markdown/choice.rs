//! Chooses the tasks among the candidate sets, and says what was chosen.

use std::collections::BTreeSet;

use crate::plan::draft::Draft;
use crate::plan::markdown::sets::{self, TaskSet};
use crate::plan::markdown::status::{self, StatusReader};
use crate::plan::markdown::{Outline, OutlineKind, words};
use crate::problem::{one_line, plural};

/// The least evidence for a set of tasks.
const MIN_SCORE: f64 = 3.0;
/// With less evidence than this, a choice among several sets is reported as a guess.
const WEAK: f64 = 3.75;
/// A second set is reported if its evidence is within this distance of the first, or three times that if it is much longer.
const CLOSE: f64 = 0.5;
/// The most characters of a quoted heading.
const MAX_QUOTED: usize = 40;

/// Returns the nodes that are tasks or containers of tasks, ascending. Reports an error if there are none.
pub(in crate::plan) fn choose(draft: &mut Draft, file: &str, outline: &Outline<'_>) -> Option<Vec<usize>> {
    let sets = sets::list(outline);
    if let Some(line) = draft.options.tasks_at {
        let set = sets.iter().find(|set| set.nodes.iter().any(|&node| outline.nodes[node].line == line));
        if set.is_none() {
            let expected = "the line of a checkbox, heading, list item or table row that is one of several tasks";
            draft.error(file, line, "--tasks-at: no task starts on this line".to_owned(), expected);
        }
        return set.map(|set| set.nodes.clone());
    }
    let (mut folders, path) = (file.rsplit(['/', '\\']), file.to_lowercase());
    let is_todo = path.rsplit(['/', '\\']).next().is_some_and(|name| name.contains("todo") || name.contains("task"));
    if folders.nth(1).is_some_and(|folder| matches!(folder, "commands" | "prompts"))
        && folders.next().is_some_and(|tool| tool.starts_with('.'))
    {
        let expected = "a plan; --tasks-at LINE reads this file as one";
        draft.error(file, 0, "this is a prompt for an agent".to_owned(), expected);
        return None;
    }
    // Of equal sets the first wins.
    let best = sets.iter().rev().max_by(|a, b| a.score.total_cmp(&b.score));
    let is_unstructured = best.is_none_or(|set| {
        set.score < MIN_SCORE || set.first(outline).kind == OutlineKind::Bullet && set.first(outline).label.is_none()
    });
    if let Some(items) = sets::whole_list(outline).filter(|_| is_todo && is_unstructured) {
        return Some(items);
    }
    let Some(best) = best.filter(|set| set.score >= MIN_SCORE) else {
        refuse(draft, file, outline, &sets);
        return None;
    };
    let outermost = std::iter::successors(Some(best), |set| enclosing(outline, &sets, set)).take(8).last()?;
    let mut tasks = refine(outline, &sets, outermost);
    drop_repeated(outline, &mut tasks);
    drop_recap(draft, file, outline, &mut tasks);
    let stray = sets.iter().find(|set| sets::is_work_checkbox(set.first(outline)));
    let stray: Vec<usize> =
        stray.iter().flat_map(|set| &set.nodes).copied().filter(|&node| !is_covered(outline, &tasks, node)).collect();
    let first = &outline.nodes[tasks[0]];
    let open = stray.iter().find(|&&node| status::of_mark(outline.nodes[node].mark) != Some(true));
    if let Some(&open) = open.filter(|_| first.kind != OutlineKind::Checkbox) {
        let mut status = StatusReader::new(outline);
        if first.is_heading() && tasks.iter().all(|&task| status.is_finished(task)) {
            // The headings are a log, and the work goes on as a checklist.
            tasks.extend(stray);
            tasks.sort_unstable();
        } else {
            report_rival(draft, file, outline, &stray, outline.nodes[open].line);
        }
        return Some(tasks);
    }
    let is_apart = |set: &TaskSet| {
        !set.nodes.iter().any(|&node| is_covered(outline, &tasks, node) || !outline.below(node, &tasks).is_empty())
    };
    let is_rival = |set: &&TaskSet| {
        let distance = if set.nodes.len() >= 2 * tasks.len() { 3.0 * CLOSE } else { CLOSE };
        set.score >= MIN_SCORE.max(best.score - distance) && set.nodes.len() != tasks.len() && is_apart(set)
    };
    if let Some(rival) = sets.iter().find(is_rival) {
        report_rival(draft, file, outline, &rival.nodes, rival.first(outline).line);
    } else if best.score < WEAK && sets.iter().any(|set| set.score > 0.0 && is_apart(set)) {
        let message = "little suggests that these are the tasks; check them with brooks plan --tasks";
        draft.warn(file, first.line, message.to_owned());
    }
    Some(tasks)
}

fn refuse(draft: &mut Draft, file: &str, outline: &Outline<'_>, sets: &[TaskSet]) {
    let could_be_meant =
        |set: &&TaskSet| set.first(outline).kind == OutlineKind::Checkbox || set.score >= MIN_SCORE / 2.0;
    let hint = sets
        .iter()
        .filter(could_be_meant)
        .max_by(|a, b| a.score.total_cmp(&b.score))
        .map(|set| format!("; --tasks-at {} takes the {}", set.first(outline).line, describe(outline, &set.nodes)));
    let expected = "checkboxes (- [ ] ..), numbered headings or steps, or a table with an id column";
    draft.error(file, 0, format!("no tasks found{}", hint.unwrap_or_default()), expected);
}

fn report_rival(draft: &mut Draft, file: &str, outline: &Outline<'_>, nodes: &[usize], line: u32) {
    let rival = describe(outline, nodes);
    draft.warn(file, line, format!("left out, but possibly tasks: {rival}; --tasks-at {line} selects that list"));
}

/// Returns true if `node` is one of the ascending `tasks` or lies below one.
fn is_covered(outline: &Outline<'_>, tasks: &[usize], node: usize) -> bool {
    std::iter::once(node).chain(outline.ancestors(node)).any(|node| tasks.binary_search(&node).is_ok())
}

/// Returns the series such as `Phase N` that holds most members of `inner`.
fn enclosing<'s>(outline: &Outline<'_>, sets: &'s [TaskSet], inner: &TaskSet) -> Option<&'s TaskSet> {
    // A few checkboxes in one of many numbered sections are its details, unless the section says otherwise.
    let section = outline.nodes[inner.first(outline).section].text;
    let is_incidental = inner.first(outline).kind == OutlineKind::Checkbox
        && !words::is_work(section)
        && !words::mentions("checklist", section);
    sets.iter().find(|outer| {
        let first = outer.first(outline);
        let held = || outer.nodes.iter().map(|&node| outline.below(node, &inner.nodes).len()).sum::<usize>();
        let is_series = if first.prefix().is_empty() {
            is_incidental
                && inner.nodes.len() < outer.nodes.len()
                && first.label.is_some()
                && outer.score >= MIN_SCORE / 2.0
        } else {
            outer.score >= MIN_SCORE
        };
        first.is_heading() && is_series && 2 * held() > inner.nodes.len()
    })
}

/// Descends from phases to their tasks. A phase without tasks of its own remains a task.
fn refine<'s>(outline: &Outline<'_>, sets: &'s [TaskSet], mut outer: &'s TaskSet) -> Vec<usize> {
    let mut tasks = Vec::new();
    while outer.first(outline).is_heading() {
        let parts = sets.iter().filter(|inner| inner.score > 0.0 && divides(outline, outer, inner));
        // Headings come first, unless they only arrange a longer list of checkboxes.
        let rank = |inner: &&TaskSet| {
            let first = inner.first(outline);
            let is_main = first.is_heading() || first.kind == OutlineKind::Checkbox;
            let size = if first.kind == OutlineKind::Checkbox { inner.nodes.len() / 2 } else { inner.nodes.len() };
            (first.is_heading() && words::is_task_prefix(first.prefix()), is_main, size)
        };
        let Some(inner) = parts.max_by_key(rank) else { break };
        if !outer.first(outline).prefix().is_empty() || inner.first(outline).is_heading() {
            tasks.extend(outer.nodes.iter().filter(|&&node| outline.below(node, &inner.nodes).is_empty()));
        }
        outer = inner;
    }
    tasks.extend(&outer.nodes);
    tasks.sort_unstable();
    tasks.dedup();
    tasks
}

/// Returns true if the members of `inner` are the tasks within the headings `outer`, and not their steps or details.
fn divides(outline: &Outline<'_>, outer: &TaskSet, inner: &TaskSet) -> bool {
    let first = inner.first(outline);
    let has_ids = || 2 * inner.nodes.iter().filter(|&&node| has_task_id(outline, node)).count() > inner.nodes.len();
    let is_possible = match first.kind {
        OutlineKind::Checkbox => true,
        OutlineKind::Heading(_) => first.label.is_some(),
        OutlineKind::Row(_) => sets::columns(outline, inner.nodes[0]) >= 2.0,
        _ => has_ids() || words::is_task_prefix(first.prefix()),
    };
    if !is_possible {
        return false;
    }
    let holder = |&node: &usize| outline.ancestors(node).find(|above| outer.nodes.binary_search(above).is_ok());
    let holders: BTreeSet<usize> = inner.nodes.iter().filter_map(holder).collect();
    let is_named_task = first.kind != OutlineKind::Checkbox && words::is_task_prefix(first.prefix());
    if (is_named_task || first.kind == OutlineKind::Checkbox && has_ids()) && inner.nodes.len() >= outer.nodes.len() {
        return !holders.is_empty();
    }
    let nodes = || inner.nodes.iter().map(|&node| &outline.nodes[node]);
    let is_table = matches!(first.kind, OutlineKind::Row(_));
    let titles: BTreeSet<&str> =
        nodes().map(|node| if is_table { outline.lines[node.first_line].text } else { node.title() }).collect();
    let labels: Vec<_> = nodes().filter_map(|node| node.label).filter(|label| !label.prefix.is_empty()).collect();
    let numbers: BTreeSet<&str> = labels.iter().map(|label| label.number).collect();
    let restarts = 2 * labels.len() > inner.nodes.len() && 3 * numbers.len() <= 2 * labels.len();
    let are_steps = 2 * titles.len() <= inner.nodes.len() || restarts && !is_named_task;
    2 * holders.len() >= outer.nodes.len() && !are_steps && !words::is_task_prefix(outer.first(outline).prefix())
}

fn has_task_id(outline: &Outline<'_>, node: usize) -> bool {
    outline.nodes[node].label.is_some_and(|label| label.is_task_id())
}

/// Drops a summary of the tasks: a task whose id and title came before, and a section that only repeats earlier titles.
fn drop_repeated(outline: &Outline<'_>, tasks: &mut Vec<usize>) {
    let (mut seen, mut kept) = (BTreeSet::new(), Vec::new());
    for section in tasks.chunk_by(|&a, &b| outline.nodes[a].section == outline.nodes[b].section) {
        let texts: Vec<String> = section.iter().map(|&node| words::normalized(outline.nodes[node].text)).collect();
        let heading = outline.nodes[section[0]].section;
        let is_numbered = outline.ancestors(section[0]).any(|above| outline.nodes[above].label.is_some());
        let is_list = outline.nodes[section[0]].kind == OutlineKind::Checkbox;
        let is_summary = is_list
            && texts.iter().all(|text| seen.contains(text))
            && if is_numbered {
                seen.contains(&words::normalized(outline.nodes[heading].text)) && outline.nodes[heading].label.is_some()
            } else {
                words::mentions("summary|checklist|progress|tracking|todo|todos|tasks", outline.nodes[heading].text)
            };
        for (&node, text) in section.iter().zip(texts) {
            let is_new = seen.insert(text);
            if !is_summary && (is_new || !is_list || !has_task_id(outline, node)) {
                kept.push(node);
            }
        }
        seen.insert(words::normalized(outline.nodes[heading].text));
    }
    *tasks = kept;
}

/// Drops a closing section such as "Next steps" or "Roadmap" from a longer list of open checkboxes.
fn drop_recap(draft: &mut Draft, file: &str, outline: &Outline<'_>, tasks: &mut Vec<usize>) {
    let is_recap = |task: usize| {
        let above = || outline.ancestors(task).map(|above| &outline.nodes[above]).filter(|above| above.is_heading());
        let starts_late = |above: &&super::OutlineNode<'_>| above.line > outline.nodes[tasks[0]].line;
        outline.nodes[task].kind == OutlineKind::Checkbox
            && !has_task_id(outline, task)
            && above()
                .filter(starts_late)
                .last()
                .is_some_and(|top| top.prefix().is_empty() && words::is_recap(top.text))
    };
    let kept = tasks.len() - tasks.iter().rev().take_while(|&&task| is_recap(task)).count();
    let is_open = |task: &&usize| status::of_mark(outline.nodes[**task].mark) != Some(true);
    let open = |tasks: &[usize]| tasks.iter().filter(is_open).count();
    if kept < tasks.len() && open(&tasks[..kept]) > open(&tasks[kept..]) {
        let recap = tasks.split_off(kept);
        if let Some(&first) = recap.iter().find(is_open) {
            let (line, recap) = (outline.nodes[first].line, describe(outline, &recap));
            draft.warn(
                file,
                line,
                format!("left out as a repetition: {recap}; --tasks-at {line} takes all checkboxes"),
            );
        }
    }
}

/// Says which nodes are the tasks, and which checkboxes are not. `leaves` are positions in `tasks`.
pub(in crate::plan) fn summary(outline: &Outline<'_>, tasks: &[usize], leaves: &[usize]) -> String {
    // Tasks whose ids contain each other have no leaves.
    let leaves: Vec<usize> =
        if leaves.is_empty() { tasks.to_vec() } else { leaves.iter().map(|&leaf| tasks[leaf]).collect() };
    let others = outline.checkboxes.iter().copied().filter(|node| tasks.binary_search(node).is_err());
    let (steps, left_out): (Vec<usize>, Vec<usize>) = others.partition(|&node| is_covered(outline, &leaves, node));
    let mut parts = vec![describe(outline, &leaves)];
    if !steps.is_empty() {
        parts.push(format!("{} within them not counted", count(OutlineKind::Checkbox, steps.len())));
    }
    if let Some(&first) = left_out.first() {
        let section = |node: usize| outline.nodes[node].aside.unwrap_or(outline.nodes[node].section);
        let more = if left_out.iter().all(|&node| section(node) == section(first)) { "" } else { " and elsewhere" };
        let boxes = count(OutlineKind::Checkbox, left_out.len());
        parts.push(format!("{boxes}{}{more} left out", under(outline, section(first))));
    }
    parts.join("; ")
}

/// Returns a phrase such as `6 headings under "Units" (lines 40-180)`.
fn describe(outline: &Outline<'_>, nodes: &[usize]) -> String {
    let (first, last) = (nodes[0], nodes[nodes.len() - 1]);
    let mut kinds: Vec<(OutlineKind, usize)> = Vec::new();
    for kind in nodes.iter().map(|&node| outline.nodes[node].kind) {
        match kinds.iter_mut().find(|(known, _)| noun(*known) == noun(kind)) {
            Some((_, members)) => *members += 1,
            None => kinds.push((kind, 1)),
        }
    }
    let counts: Vec<String> = kinds.into_iter().map(|(kind, members)| count(kind, members)).collect();
    let section =
        outline.ancestors(first).find(|&above| outline.nodes[above].is_heading() && outline.nodes[above].end > last);
    // A heading before "Task 1" need not be its title.
    let is_self_explanatory = outline.nodes[first].is_heading() && words::is_task_prefix(outline.nodes[first].prefix());
    let section = section.filter(|&section| !is_self_explanatory || words::is_work(outline.nodes[section].text));
    let (from, to) = (outline.nodes[first].line, outline.lines_in(last).last().map_or(0, |line| line.number));
    let lines = if from < to { format!("lines {from}-{to}") } else { format!("line {from}") };
    format!("{}{} ({lines})", counts.join(" and "), under(outline, section.unwrap_or(0)))
}

fn under(outline: &Outline<'_>, section: usize) -> String {
    if section == 0 || section == outline.title {
        return String::new();
    }
    let title = one_line(outline.nodes[section].text.trim_matches(['*', ':', ' ']));
    let dots = if title.chars().count() > MAX_QUOTED { ".." } else { "" };
    format!(" under \"{}{dots}\"", title.chars().take(MAX_QUOTED).collect::<String>())
}

fn noun(kind: OutlineKind) -> &'static str {
    match kind {
        OutlineKind::Checkbox => "checkbox",
        OutlineKind::Heading(_) => "heading",
        OutlineKind::Row(_) => "table row",
        _ => "list item",
    }
}

fn count(kind: OutlineKind, members: usize) -> String {
    if kind == OutlineKind::Checkbox && members != 1 {
        format!("{members} checkboxes")
    } else {
        plural(members, noun(kind))
    }
}
