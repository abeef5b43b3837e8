//! Markdown checklists: Spec Kit, Kiro, `OpenSpec` and plain ones. They differ in what is a task and in what may overlap.

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::annotations::{self, is_number, is_t_number, split_id};
use crate::plan::draft::{Draft, EntryState, Link, PlanEntry, PlanSource};
use crate::plan::format::{PlanFormat, Reading};
use crate::plan::markdown::{Outline, OutlineItem};
use crate::plan::size_notes::{self, SizeNote};
use crate::plan::task_table;
use crate::plan::tree::{self, Tree};
use crate::problem::plural;

pub(super) fn read(draft: &mut Draft, file: &PlanSource, outline: &Outline<'_>) {
    let items = task_headings(outline).unwrap_or_else(|| outline.checkboxes.clone());
    if items.is_empty() {
        return read_tables(draft, &file.path, outline);
    }
    let lines: Vec<&str> = file.text.lines().collect();
    draft.format = detect(file, &lines, &items);
    let items = select_tasks(draft, &file.path, items);
    add_entries(draft, &file.path, &lines, &items);
    let parents: BTreeSet<&str> = draft.entries.iter().filter_map(|entry| entry.parent.as_deref()).collect();
    let leaves: Vec<usize> = (0..items.len()).filter(|&i| !parents.contains(draft.entries[i].id.as_str())).collect();
    if draft.options.reading != Reading::Sections
        && let Some(waves) = waves(draft, &file.path, outline, &leaves)
    {
        draft.chain(Vec::new(), waves);
        draft.rule = Some("waves run in order, and a task outside them is a barrier");
    } else {
        assume_order(draft, &items, &leaves);
    }
}

/// Returns headings such as `### T001` or `### Task 3: ..`, unless the checkboxes have ids of their own. The checkboxes
/// under such a heading are its steps.
fn task_headings<'a>(outline: &Outline<'a>) -> Option<Vec<OutlineItem<'a>>> {
    let is_task = |heading: &&OutlineItem<'_>| {
        let id = split_id(heading.text).0;
        is_t_number(id) || is_number(id) && ["Task ", "Step "].iter().any(|word| heading.text.starts_with(word))
    };
    let ids = outline.checkboxes.iter().map(|item| split_id(item.text).0);
    let numbered = ids.filter(|id| is_t_number(id) || is_number(id) && id.contains('.')).count();
    let mut tasks: Vec<OutlineItem<'a>> = outline.headings.iter().filter(is_task).cloned().collect();
    for task in &mut tasks {
        let mut steps = outline.checkboxes.iter().filter(|step| step.heading == task.line).peekable();
        let is_marked = ["✅", "[x]", "[X]"].iter().any(|mark| task.text.contains(mark));
        task.is_ticked = is_marked || steps.peek().is_some() && steps.all(|step| step.is_ticked);
        task.heading = task.section.0;
    }
    (tasks.len() > numbered.max(1)).then_some(tasks)
}

fn read_tables(draft: &mut Draft, file: &str, outline: &Outline<'_>) {
    for ((_, header), rows) in outline.tables.iter().filter_map(|table| table.split_first()) {
        if task_table::has_id(header) {
            let records = rows.iter().map(|(line, cells)| task_table::record(header, *line, cells.clone()));
            task_table::read(draft, file, &records.collect::<Vec<_>>());
        }
    }
    if draft.entries.is_empty() {
        let expected = "checkboxes (- [ ] ..), headings such as \"Task 1\", or a table with an id column";
        draft.error(file, 0, "no tasks found".to_owned(), expected);
    }
}

fn detect(file: &PlanSource, lines: &[&str], items: &[OutlineItem<'_>]) -> PlanFormat {
    let count = |test: fn(&str) -> bool| items.iter().filter(|item| test(split_id(item.text).0)).count();
    let (numbered, top_level) = (count(is_number), items.iter().filter(|item| item.parent.is_none()).count());
    let is_in = |folder: &str| file.path.split(['/', '\\']).any(|part| part.trim_start_matches('.') == folder);
    let has_kiro_marks = ["_Requirements", " (P) ", "\"waves\""].iter().any(|mark| file.text.contains(mark));
    let has_numbered_parents = || count(|id| is_number(id) && !id.contains('.')) > 0;
    let has_tool_marks = has_kiro_marks
        || ["specs", "openspec", "kiro"].into_iter().any(is_in)
        || items.iter().any(|item| item.text.contains("[P]") || item.text.contains("[US"));
    if !has_tool_marks && is_annotated(lines, items) {
        PlanFormat::Checklist
    } else if count(is_t_number) > numbered.max(top_level / 10) {
        PlanFormat::SpecKit
    } else if is_in("openspec") {
        PlanFormat::OpenSpec
    } else if numbered > 0 && (is_in("kiro") || has_kiro_marks) {
        PlanFormat::Kiro
    } else if 2 * numbered > top_level && !has_numbered_parents() {
        PlanFormat::OpenSpec
    } else {
        PlanFormat::Checklist
    }
}

/// Returns true if an item states its size or depends on another.
fn is_annotated(lines: &[&str], items: &[OutlineItem<'_>]) -> bool {
    let ids: BTreeSet<&str> = items.iter().map(|item| split_id(item.text).0).collect();
    let is_task = |id: &str| !id.is_empty() && ids.contains(id);
    items.iter().any(|item| {
        sizes(item).iter().any(|(_, note)| !matches!(note, SizeNote::Doubtful))
            || links(lines, item, item.text, &is_task, false)
                .iter()
                .any(|(link, _)| is_task(&link.id) || is_t_number(&link.id))
    })
}

/// Returns the sizes that an item states, with their lines.
fn sizes(item: &OutlineItem<'_>) -> Vec<(u32, SizeNote)> {
    let below = item.body.iter().filter_map(|&(line, text)| Some((line, size_notes::on_line(text)?)));
    size_notes::in_brackets(item.text).map(|note| (item.line, note)).chain(below).collect()
}

/// Returns the references in an item's `text` and body, each with true if the other task is the one that waits.
fn links(
    lines: &[&str],
    item: &OutlineItem<'_>,
    text: &str,
    is_task: &dyn Fn(&str) -> bool,
    is_plain: bool,
) -> Vec<(Link, bool)> {
    let body = item.body.iter().map(|&(line, text)| (line, lines.get(line as usize - 1).copied().unwrap_or(text)));
    let own: Vec<(u32, &str)> = std::iter::once((item.line, text)).chain(body).collect();
    let mut links = Vec::new();
    for (index, &(line, text)) in own.iter().enumerate() {
        let mut mentions = annotations::dependencies(text.trim(), is_task, is_plain);
        if index > 0 {
            mentions.extend(annotations::nested_dependencies(text, &own[index + 1..], is_task));
        }
        links.extend(mentions.iter().map(|other| (Link { id: other.id.to_owned(), line }, other.is_reversed)));
    }
    links
}

fn set_sizes(draft: &mut Draft, entry: &mut PlanEntry, item: &OutlineItem<'_>) {
    for (line, note) in sizes(item) {
        let warning = match (note, draft.format) {
            (SizeNote::Explicit(size), _) => {
                entry.set_size(size).then_some("a task states several sizes; the last one is used")
            }
            (SizeNote::Likely(size), PlanFormat::Checklist) => {
                entry.set_bare_size(size).then_some("a task states several sizes; the last one is used")
            }
            _ => Some("a possible task size is not used; write an agent's time as (time: 20 min)"),
        };
        if let Some(warning) = warning.filter(|_| draft.counts(entry)) {
            draft.warn_once(&entry.file, line, warning.to_owned());
        }
    }
}

/// Spec Kit and Kiro number their tasks; their other checkboxes are steps or review lists.
fn select_tasks<'a>(draft: &mut Draft, file: &str, items: Vec<OutlineItem<'a>>) -> Vec<OutlineItem<'a>> {
    let is_task = match draft.format {
        PlanFormat::SpecKit => is_t_number,
        PlanFormat::Kiro => is_number,
        _ => return items,
    };
    let (tasks, mut others): (Vec<_>, Vec<_>) = items.into_iter().partition(|item| is_task(split_id(item.text).0));
    others.retain(|item| item.parent.is_none() && !item.is_ticked);
    if let Some(first) = others.first() {
        draft.warn(file, first.line, format!("{} without a task number left out", plural(others.len(), "open item")));
    }
    tasks
}

fn add_entries(draft: &mut Draft, file: &str, lines: &[&str], items: &[OutlineItem<'_>]) {
    let mut uses: BTreeMap<&str, usize> = BTreeMap::new();
    for item in items {
        *uses.entry(split_id(item.text).0).or_default() += 1;
    }
    let is_plain = draft.format == PlanFormat::Checklist;
    let has_numbers = uses.keys().any(|id| is_number(id));
    for (index, item) in items.iter().enumerate() {
        let (id, text) = match split_id(item.text) {
            // A repeated word such as "Test:" is a category, not an id.
            (id, text) if !id.is_empty() && uses[id] == 1 || !is_plain && (is_number(id) || is_t_number(id)) => {
                (id.to_owned(), text)
            }
            _ if has_numbers => (format!("line-{}", item.line), item.text),
            _ => ((index + 1).to_string(), item.text),
        };
        let parent = item.parent.filter(|_| is_plain).map(|parent| &draft.entries[parent]);
        let is_finished = item.is_ticked || parent.is_some_and(|parent| parent.state == EntryState::Finished);
        let mut entry = PlanEntry {
            id,
            title: annotations::title(text),
            file: file.to_owned(),
            line: item.line,
            state: if is_finished { EntryState::Finished } else { EntryState::Open },
            parent: parent.map(|parent| parent.id.clone()),
            ..PlanEntry::default()
        };
        set_sizes(draft, &mut entry, item);
        for (link, is_reversed) in links(lines, item, text, &|id| !id.is_empty() && uses.contains_key(id), is_plain) {
            let list = if is_reversed { &mut entry.blocks } else { &mut entry.depends_on };
            list.push(link);
        }
        for &(_, text) in [(item.line, text)].iter().chain(&item.body) {
            entry.files.extend(annotations::files(text));
        }
        draft.entries.push(entry);
    }
    if is_plain || draft.format == PlanFormat::Kiro {
        draft.nest_dotted_ids();
    }
    complete_paths(&mut draft.entries);
}

/// Replaces a bare file name by its full path, if the plan names exactly one.
fn complete_paths(entries: &mut [PlanEntry]) {
    let mut paths: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for path in entries.iter().flat_map(|entry| &entry.files) {
        if let Some((_, name)) = path.rsplit_once('/') {
            paths.entry(name.to_owned()).or_default().insert(path.clone());
        }
    }
    for file in entries.iter_mut().flat_map(|entry| &mut entry.files) {
        if let Some(path) = paths.get(file).filter(|paths| paths.len() == 1).and_then(BTreeSet::first) {
            file.clone_from(path);
        }
    }
}

/// Returns the stages of Kiro's `waves` block. A task in no wave, usually a checkpoint, is a stage of its own after the
/// last wave that holds a task listed above it.
fn waves(draft: &mut Draft, file: &str, outline: &Outline<'_>, leaves: &[usize]) -> Option<Vec<Vec<usize>>> {
    let (line, code) = outline.code.iter().find(|(_, code)| code.contains("\"waves\""))?;
    let block = tree::json(code).unwrap_or_default();
    let mut wave_of: BTreeMap<&str, usize> = BTreeMap::new();
    for (number, wave) in block.iter().flat_map(|block| block.list_of("waves")).enumerate() {
        wave_of.extend(wave.get("tasks").unwrap_or(wave).items().iter().map(|id| (Tree::text(id), number + 1)));
    }
    if wave_of.is_empty() {
        draft.warn(file, *line, "the waves block is not valid and is not used".to_owned());
        return None;
    }
    for id in wave_of.keys() {
        if !draft.entries.iter().any(|entry| entry.id == *id) {
            draft.warn(file, *line, format!("a wave lists unknown task \"{id}\""));
        }
    }
    let mut stages: BTreeMap<(usize, Option<usize>), Vec<usize>> = BTreeMap::new();
    let mut latest = 0;
    for &index in leaves {
        let entry = &draft.entries[index];
        let wave = wave_of.get(entry.id.as_str()).or_else(|| wave_of.get(entry.parent.as_deref()?)).copied();
        latest = latest.max(wave.unwrap_or(0));
        stages.entry(wave.map_or((latest, Some(index)), |wave| (wave, None))).or_default().push(index);
    }
    Some(stages.into_values().collect())
}

fn assume_order(draft: &mut Draft, items: &[OutlineItem<'_>], leaves: &[usize]) {
    let (format, reading) = (draft.format, draft.options.reading);
    let names_a_task = |link: &Link| {
        is_t_number(&link.id) || draft.entries.iter().any(|entry| entry.id.eq_ignore_ascii_case(&link.id))
    };
    if format == PlanFormat::Checklist
        && reading != Reading::Sections
        && draft.entries.iter().flat_map(|entry| entry.depends_on.iter().chain(&entry.blocks)).any(names_a_task)
    {
        return;
    }
    let parents: Vec<Option<String>> = draft.entries.iter().map(|entry| entry.parent.clone()).collect();
    let is_marked = |index: usize| ["[P]", "(P)"].iter().any(|mark| items[index].text.contains(mark));
    let may_overlap = |&a: &usize, &b: &usize| {
        // A top-level Kiro task is a section of its own.
        let are_siblings = parents[a] == parents[b] && (format != PlanFormat::Kiro || parents[a].is_some());
        let are_marked = is_marked(a) && is_marked(b);
        items[a].heading == items[b].heading && are_siblings && (are_marked || reading == Reading::Sections)
    };
    let is_story = |index: usize| {
        items[index].section.1.to_lowercase().contains("user story") || has_story_tag(items[index].section.1)
    };
    // The end of the last phase that is no story, and the ends of the stories since then.
    let (mut foundation, mut stories) = (Vec::new(), Vec::new());
    for phase in leaves.chunk_by(|&a, &b| items[a].section == items[b].section) {
        let stages = phase.chunk_by(may_overlap).map(<[usize]>::to_vec).collect();
        if reading == Reading::Stories && is_story(phase[0]) {
            stories.extend(draft.chain(foundation.clone(), stages));
        } else {
            let previous = if stories.is_empty() { foundation } else { std::mem::take(&mut stories) };
            foundation = draft.chain(previous, stages);
        }
    }
    let has_marks = leaves.iter().copied().any(is_marked);
    draft.rule = Some(if has_marks { "file order, but tasks marked P may overlap" } else { "tasks run in file order" });
    let has_stories = format == PlanFormat::SpecKit && leaves.iter().copied().any(is_story);
    draft.alternative = Some(if has_stories { Reading::Stories } else { Reading::Sections });
}

/// Recognises `Phase 3: US1 - Login`.
fn has_story_tag(heading: &str) -> bool {
    heading.split_once(": US").is_some_and(|(_, rest)| rest.starts_with(|c: char| c.is_ascii_digit()))
}
