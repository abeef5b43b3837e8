//! Finds what a plan says about parallel work.
//!
//! A *group* is a heading whose parts run side by side, such as "Wave 2" or "Phase 2 (3 agents in parallel)". Each part
//! is a *lane*: a task with its subtasks, or a subsection. A *track* is a heading such as "Track A" or "Agent 1", which
//! names one worker's share, or the parts of a section that have one owner. Groups order the tasks. Tracks and prose are
//! only *hints*, which suggest another reading, unless the tracks have both such a heading and different owners.

use std::collections::BTreeMap;

use crate::plan::draft::ParallelHint;
use crate::plan::format::Reading;
use crate::plan::markdown::describe::shortened;
use crate::plan::markdown::owners::{self, Owner};
use crate::plan::markdown::{Outline, OutlineKind, OutlineNode, words};

const PARALLEL: &str = "parallel|parallelizable|parallelisable|parallelized|concurrent|concurrently|simultaneously|\
    paralelo|paralela|paralelas|parallèle|并行|並行|並列|병렬|параллельн";
/// Words that may accompany "parallel" in a title about the tasks. With any other word, as in "Parallel downloads", the
/// title is about the product.
const ABOUT_TASKS: &str = "all|these|can|be|run|runs|done|in|fully|highly|possible|max|safe|task|tasks|agents|\
    subagents|workers|sessions|tracks|streams|workstreams|worktrees|work|development|group|batch|wave|after|phase";
/// Words that keep a title from being a group. "Parallel with" relates a section to another one.
const NOT_A_GROUP: &str = "not|non|cannot|never|no parallel|sequential|sequentially|serial|serialized|single agent|\
    one agent|parallel with|parallel to|parallel zu|concurrently with|串行|顺序|順次|순차";
/// A sentence with "parallel" is about the work if it has one of these. "Yes" answers "Parallelizable:".
const ABOUT_WORK: &str = "tasks|phases|stories|groups|agents|subagents|sessions|tracks|streams|workstreams|worktrees|\
    waves|wave|yes|parallel with phase|parallel with task|任务|阶段|タスク|작업|задач";
/// Within a task, a sentence on parallel work also needs one of these.
const PERMISSIONS: &str = "can|may|parallelizable|parallel with|parallel group|可|가능|можно";
/// Titles that announce parallel work without saying which.
const PARALLEL_PLAN: &str = "parallel execution|parallel plan|parallel task plan|parallel development|parallelization";
/// Words before a number that name a track.
const TRACKS: &str = "track|stream|workstream|lane|worktree|agent|subagent|worker|teammate";
/// Words before a number that name a track only if the plan also speaks of parallel work.
const POSSIBLE_TRACKS: &str = "session|terminal|team|developer";
/// A quoted hint is cut after this many characters.
const MAX_QUOTED: usize = 60;

/// The place of a task in a group. Both fields are nodes of the outline.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct GroupLane {
    pub(super) group: usize,
    /// The task or subsection that forms the lane.
    pub(super) head: usize,
}

/// Returns the lane of each of the `tasks`, if it is in a group. With `Reading::Tracks`, tracks are lanes too.
pub(super) fn lanes(outline: &Outline<'_>, tasks: &[usize], reading: Reading) -> Vec<Option<GroupLane>> {
    let nodes = outline.nodes.iter().enumerate();
    let is_group: Vec<bool> = nodes.map(|(index, node)| index != outline.title && starts_group(node)).collect();

    let mut lanes = Vec::new();
    for (&task, owned) in tasks.iter().zip(OwnedLanes::new(outline, tasks).lanes) {
        let mut path: Vec<usize> = std::iter::once(task).chain(outline.ancestors(task)).collect();
        path.reverse();

        let mut groups = (0..path.len()).filter(|&step| is_group[path[step]]);
        let mut lane = groups.find_map(|step| lane_in(outline, tasks, path[step], &path[step + 1..]));
        let track = track_of(outline, task).map(|head| GroupLane { group: outline.nodes[head].parent, head });
        let is_owned_track = track.zip(owned).is_some_and(|(track, owned)| track.group == owned.group);
        if is_owned_track {
            lane = lane.or(owned);
        } else if reading == Reading::Tracks {
            lane = lane.or(track).or(owned);
        }
        lanes.push(lane);
    }
    lanes
}

/// The lanes that owners form. The parts of a section form one lane for each owner, if they have several.
struct OwnedLanes {
    /// The lane of each task. Its head is the owner's first part.
    lanes: Vec<Option<GroupLane>>,
    /// The first owner who differs from an earlier one of the same section.
    second_owner: Option<Owner>,
}

impl OwnedLanes {
    fn new(outline: &Outline<'_>, tasks: &[usize]) -> OwnedLanes {
        let mut heads: BTreeMap<usize, BTreeMap<String, usize>> = BTreeMap::new();
        let mut lanes = Vec::new();
        let mut second_owner = None;
        for &task in tasks {
            let Some((part, owner)) = owned_part(outline, tasks, task) else {
                lanes.push(None);
                continue;
            };
            let group = outline.nodes[part].parent;
            let heads_by_owner = heads.entry(group).or_default();
            let head = *heads_by_owner.entry(owner.name.clone()).or_insert(part);
            lanes.push(Some(GroupLane { group, head }));
            if heads_by_owner.len() > 1 {
                second_owner.get_or_insert(owner);
            }
        }

        for lane in &mut lanes {
            lane.take_if(|lane| heads[&lane.group].len() == 1);
        }
        OwnedLanes { lanes, second_owner }
    }
}

/// Returns the outermost node that is or holds `task` and has an owner. Phases follow each other, whoever owns them.
fn owned_part(outline: &Outline<'_>, tasks: &[usize], task: usize) -> Option<(usize, Owner)> {
    let enclosing = std::iter::once(task).chain(outline.ancestors(task));
    let parts = enclosing.filter(|&node| node != outline.title && !is_phase(&outline.nodes[node]));
    parts.filter_map(|node| Some((node, owners::owner(outline, tasks, node)?))).last()
}

/// Returns true if `Reading::Tracks` finds lanes.
pub(super) fn has_tracks(outline: &Outline<'_>, tasks: &[usize]) -> bool {
    tasks.iter().any(|&task| track_of(outline, task).is_some())
        || OwnedLanes::new(outline, tasks).second_owner.is_some()
}

/// Returns the lane of `group` that holds a task. `path` leads from a child of the group to that task.
fn lane_in(outline: &Outline<'_>, tasks: &[usize], group: usize, path: &[usize]) -> Option<GroupLane> {
    // A subsection such as "Tasks" that holds all tasks of the group is not a lane.
    let task_count = outline.below(group, tasks).len();
    let head = path.iter().copied().find(|&node| {
        let holds_all = outline.below(node, tasks).len() == task_count;
        !holds_all || outline.nodes[node].label.is_some()
    })?;

    // Waves follow each other, and so do the phases or groups under a title such as "Parallel work".
    let node = &outline.nodes[head];
    let follows_siblings =
        is_wave(node) || ((is_phase(node) || starts_group(node)) && outline.nodes[group].label.is_none());
    (!follows_siblings).then_some(GroupLane { group, head })
}

/// Returns the outermost track that is or holds `task`.
fn track_of(outline: &Outline<'_>, task: usize) -> Option<usize> {
    let enclosing = std::iter::once(task).chain(outline.ancestors(task));
    enclosing.filter(|&node| node != outline.title && is_track(&outline.nodes[node])).last()
}

fn is_phase(node: &OutlineNode<'_>) -> bool {
    node.is_heading() && words::is_phase_prefix(node.prefix()) && !is_track(node)
}

fn is_track(node: &OutlineNode<'_>) -> bool {
    is_evident_track(node) || has_prefix(node, POSSIBLE_TRACKS)
}

/// Recognises "Track A" and "Backend lane".
fn is_evident_track(node: &OutlineNode<'_>) -> bool {
    let is_unnumbered_heading = node.is_heading() && node.label.is_none();
    has_prefix(node, TRACKS) || (is_unnumbered_heading && words::noun(words::without_remark(node.text)) == "lane")
}

fn has_prefix(node: &OutlineNode<'_>, list: &str) -> bool {
    node.is_heading() && words::is_listed(list, &words::noun(node.prefix()))
}

/// Recognises "Wave 2" and "Final verification wave".
pub(super) fn is_wave(node: &OutlineNode<'_>) -> bool {
    let is_named_wave = node.label.is_none() && words::noun(words::without_remark(node.text)) == "wave";
    has_prefix(node, "wave") || (node.is_heading() && is_named_wave)
}

/// Returns true for a heading or lead-in that says that its tasks run in parallel.
pub(super) fn starts_group(node: &OutlineNode<'_>) -> bool {
    let is_title = node.is_heading() || node.kind == OutlineKind::LeadIn;
    if !is_title || !(is_wave(node) || words::mentions(PARALLEL, node.text)) {
        return false;
    }
    if is_track(node) || words::mentions(NOT_A_GROUP, node.text) {
        return false;
    }

    let title = node.title();
    let remark = &title[words::without_remark(title).len()..];
    let mut clauses = title.split(['(', '[', '—', '–', '-', ':', ',']).chain([node.prefix()]);
    is_wave(node) || words::mentions(PARALLEL, remark) || clauses.any(is_about_parallel_tasks)
}

/// Recognises "3 agents in parallel".
fn is_about_parallel_tasks(clause: &str) -> bool {
    words::mentions(PARALLEL, clause)
        && words::split(clause).all(|word| {
            words::is_listed(PARALLEL, &word) || words::is_listed(ABOUT_TASKS, &word) || word.parse::<u32>().is_ok()
        })
}

/// Returns the first words of the plan that suggest parallel work: a sentence, the title of one of several tracks, or
/// the name of a second owner.
pub(super) fn hint(outline: &Outline<'_>, tasks: &[usize]) -> Option<ParallelHint> {
    for line in &outline.lines {
        let node = &outline.nodes[line.node];
        let is_heading = node.is_heading() && node.line == line.number;
        let Some(sentence) = line.text.split(". ").find(|text| suggests_overlap(text, is_heading)) else { continue };

        // The text of a task is usually about the product: "Run the agents in parallel".
        let is_title_of_task = node.line == line.number && tasks.binary_search(&line.node).is_ok();
        let is_about_order = !outline.is_covered(tasks, line.node) || words::mentions(PERMISSIONS, sentence);
        if !is_title_of_task && is_about_order {
            return Some(quoted(line.number, sentence));
        }
    }

    let tracks = tasks.iter().filter_map(|&task| track_of(outline, task));
    let mut tracks = tracks.filter(|&track| is_evident_track(&outline.nodes[track]));
    if let Some(first) = tracks.next()
        && tracks.any(|track| track != first)
    {
        return Some(quoted(outline.nodes[first].line, outline.nodes[first].text));
    }
    OwnedLanes::new(outline, tasks).second_owner.map(|owner| quoted(owner.line, &owner.statement))
}

fn suggests_overlap(sentence: &str, is_heading: bool) -> bool {
    let has_keyword = words::mentions(PARALLEL, sentence)
        || words::mentions("independent tasks|tasks are independent|parallelization", sentence);
    if !has_keyword {
        return false;
    }

    let answer = sentence.split_once(':').and_then(|(_, value)| words::split(value).next());
    let is_denied = words::mentions("not|cannot|never|no parallel", sentence) || answer.as_deref() == Some("no");
    let is_about_work =
        words::mentions(ABOUT_WORK, sentence) || (is_heading && words::mentions(PARALLEL_PLAN, sentence));
    is_about_work && !is_denied
}

fn quoted(line: u32, sentence: &str) -> ParallelHint {
    let plain = sentence.replace(['*', '`'], "");
    ParallelHint { line, words: shortened(plain.trim_matches(['#', '>', '-', '|', '.', ' ']), MAX_QUOTED) }
}
