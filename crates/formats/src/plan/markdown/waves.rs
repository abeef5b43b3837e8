//! Reads the waves that a plan assigns its tasks to: in Kiro's `waves` block, at each task, or in a schedule.

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::draft::Draft;
use crate::plan::markdown::names::{NodeNames, Referent};
use crate::plan::markdown::{Outline, markers, words};
use crate::plan::tree::{self, Tree};

/// The names of a column or a label that gives the wave of a task.
const WAVE_LABELS: &str = "wave|parallel group";

/// The wave of each entry that has one. Waves count from 1, so that a task can come before all of them.
pub(super) type WaveNumbers = BTreeMap<usize, usize>;

/// A stage of a plan with waves. Keys sort in the order in which the stages run.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct StageKey {
    wave: usize,
    /// `None` for the wave itself, or the entry of a single task that follows the wave.
    following_task: Option<usize>,
}

/// Groups the entries `leaves` into stages. A task in no wave, usually a checkpoint, forms a separate stage after the
/// last wave that holds a task listed above it.
pub(super) fn stages(leaves: impl Iterator<Item = usize>, waves: &WaveNumbers) -> Vec<Vec<usize>> {
    let mut stages: BTreeMap<StageKey, Vec<usize>> = BTreeMap::new();
    let mut latest_wave = 0;
    for entry in leaves {
        let stage = match waves.get(&entry) {
            Some(&wave) => {
                latest_wave = latest_wave.max(wave);
                StageKey { wave, following_task: None }
            }
            None => StageKey { wave: latest_wave, following_task: Some(entry) },
        };
        stages.entry(stage).or_default().push(entry);
    }
    stages.into_values().collect()
}

/// Reads Kiro's `waves` block. A subtask that it does not list is in the wave of its parent.
pub(super) fn from_block(draft: &mut Draft, file: &str, outline: &Outline<'_>) -> Option<WaveNumbers> {
    let (line, code) = outline.code.iter().find(|(_, code)| code.contains("\"waves\""))?;
    let block = tree::json(code).unwrap_or_default();
    let mut wave_of: BTreeMap<&str, usize> = BTreeMap::new();
    for (wave, number) in block.iter().flat_map(|block| block.list_of("waves")).zip(1..) {
        let ids = wave.get("tasks").unwrap_or(wave).items();
        wave_of.extend(ids.iter().map(|id| (Tree::text(id), number)));
    }
    if wave_of.is_empty() {
        draft.warn(file, *line, "the waves block is not valid and is not used".to_owned());
        return None;
    }

    let ids: BTreeSet<String> = draft.entries.iter().map(|entry| entry.id.clone()).collect();
    for id in wave_of.keys() {
        if !ids.contains(*id) {
            draft.warn(file, *line, format!("a wave lists unknown task \"{id}\""));
        }
    }

    let mut waves = WaveNumbers::new();
    for (index, entry) in draft.entries.iter().enumerate() {
        let wave_of_parent = entry.parent.as_deref().and_then(|parent| wave_of.get(parent));
        if let Some(&wave) = wave_of.get(entry.id.as_str()).or(wave_of_parent) {
            waves.insert(index, wave);
        }
    }
    Some(waves)
}

/// Reads the wave that each of the `tasks` states, or else the plan's schedule. Returns `None` unless most tasks have a
/// wave.
pub(super) fn from_text(outline: &Outline<'_>, tasks: &[usize], names: &NodeNames) -> Option<WaveNumbers> {
    let stated = tasks.iter().enumerate().filter_map(|(entry, &task)| Some((entry, stated_wave(outline, task)?)));
    let mut waves: WaveNumbers = stated.collect();
    if 2 * waves.len() <= tasks.len() {
        waves = from_schedule(outline, tasks, names);
    }
    (2 * waves.len() > tasks.len()).then_some(waves)
}

/// Reads a schedule that stands apart from the tasks, in text, a table or a code block.
fn from_schedule(outline: &Outline<'_>, tasks: &[usize], names: &NodeNames) -> WaveNumbers {
    let mut schedule = WaveSchedule { tasks, names, wave: 0, is_open: false, waves: WaveNumbers::new() };
    for line in outline.lines.iter().filter(|line| !outline.is_covered(tasks, line.node)) {
        let node = &outline.nodes[line.node];
        let starts_node = node.line == line.number;
        if starts_node && node.is_heading() {
            schedule.is_open = false;
        }
        match outline.cells(line.node) {
            Some(([first, ..], [_, listed, ..])) if is_wave_label(first) => schedule.start_wave(listed),
            _ => schedule.read_line(if starts_node { node.text } else { line.text }),
        }
    }

    for (_, code) in &outline.code {
        schedule.is_open = false;
        for line in code.lines() {
            schedule.read_line(line);
        }
    }
    schedule.waves
}

/// The state of `from_schedule`. A wave names its tasks in its own line, or at the start of the lines below it.
struct WaveSchedule<'s> {
    tasks: &'s [usize],
    names: &'s NodeNames,
    /// The number of waves so far.
    wave: usize,
    /// True while lines belong to the latest wave.
    is_open: bool,
    waves: WaveNumbers,
}

impl WaveSchedule<'_> {
    fn read_line(&mut self, line: &str) {
        if words::split(line).next().as_deref() == Some("wave") {
            self.start_wave(line.split_once(':').map_or("", |(_, listed)| listed));
        } else if self.is_open {
            let is_list = false;
            self.assign(line, is_list);
        }
    }

    fn start_wave(&mut self, listed: &str) {
        self.wave += 1;
        self.is_open = true;

        // The tasks in "after Task 1" belong to an earlier wave.
        let end = markers::clauses(listed).first().map_or(listed.len(), |clause| clause.start);
        let is_list = true;
        self.assign(&listed[..end], is_list);
    }

    /// Puts the tasks that `text` names into the latest wave, unless they have one.
    fn assign(&mut self, text: &str, is_list: bool) {
        let root = 0;
        for referent in self.names.mentions(text, root, is_list).found {
            if let Referent::Span(first, last) = referent
                && let Ok(first) = self.tasks.binary_search(&first)
                && let Ok(last) = self.tasks.binary_search(&last)
            {
                for entry in first..=last {
                    self.waves.entry(entry).or_insert(self.wave);
                }
            }
        }
    }
}

/// Reads a cell in the column "Wave", or a line such as `Parallel group: Wave 2`.
fn stated_wave(outline: &Outline<'_>, task: usize) -> Option<usize> {
    let value = if let Some((header, cells)) = outline.cells(task) {
        cells.get(header.iter().position(|name| is_wave_label(name))?)?.as_str()
    } else {
        let mut fields = outline.introduction(task).iter().filter_map(|line| line.text.split_once(':'));
        fields.find(|(label, _)| is_wave_label(label))?.1
    };

    let number = words::split(value).find(|word| word != "wave")?;
    // A plan may have a wave 0.
    number.trim_start_matches('w').parse::<usize>().ok()?.checked_add(1)
}

fn is_wave_label(label: &str) -> bool {
    words::is_listed(WAVE_LABELS, &words::normalized(label))
}
