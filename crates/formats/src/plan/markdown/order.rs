//! Orders the tasks of a Markdown plan: by its statements where they are complete, and otherwise as in the file.
//!
//! A *statement* is a dependency that the text states. A task or phase is *declared* if it lists all its dependencies.
//! There are three ways to order a plan: by the waves that it assigns, as a graph of the statements if enough tasks are
//! declared, or phase by phase in file order.
//! A *stage* is a set of tasks that may overlap. Each stage of a chain waits for the stage before it. The module
//! `parallel` explains *groups* and *lanes*.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crate::plan::draft::{Draft, Link, MAX_DEPENDENCIES, PlanEntry};
use crate::plan::format::{PlanFormat, Reading};
use crate::plan::limits;
use crate::plan::markdown::names::{NodeNames, Referent};
use crate::plan::markdown::parallel::{self, GroupLane};
use crate::plan::markdown::stated::{OrderStatement, StatedOrder};
use crate::plan::markdown::waves::{self, WaveNumbers};
use crate::plan::markdown::{Outline, OutlineKind, OutlineNode, entries, words};

/// The maximum number of pairs of tasks that are examined. It exceeds the limit on dependencies, because a dependency
/// may be stated several times.
const MAX_EXAMINED_PAIRS: usize = 5 * MAX_DEPENDENCIES;
/// A plan has few statements if it has more than this many tasks for each declared task.
const TASKS_PER_SPARSE_DECLARATION: usize = 3;

/// An index into `Outline::nodes`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct OutlineIndex(usize);

/// An index into `Draft::entries`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct DraftIndex(usize);

/// An index into `Sequencer::leaves`.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct LeafPosition(usize);

impl DraftIndex {
    fn entry(self, draft: &Draft) -> &PlanEntry {
        &draft.entries[self.0]
    }

    /// Returns true if the entry is work to be forecast.
    fn counts(self, draft: &Draft) -> bool {
        draft.counts(self.entry(draft))
    }
}

/// Derives the dependencies of the entries from the outline and from the statements of the plan.
struct Sequencer<'o, 'a> {
    outline: &'o Outline<'a>,
    /// The node of each entry.
    tasks: &'o [usize],
    /// The lane of each entry.
    lanes: Vec<Option<GroupLane>>,
    /// The entries that contain no others.
    leaves: Vec<DraftIndex>,
    /// The entries that the plan assigns to its first wave.
    first_wave: BTreeSet<DraftIndex>,
    stated: &'o StatedOrder,
    /// The number of pairs of tasks examined so far.
    examined_pairs: usize,
}

/// The state of `Sequencer::chain_phases`, which visits the phases in file order.
#[derive(Default)]
struct PhaseChain {
    /// The last tasks of each phase so far, by the position of the phase's first task.
    last_tasks: BTreeMap<LeafPosition, Vec<DraftIndex>>,
    /// The tasks that no later phase waits for yet.
    loose_ends: BTreeSet<DraftIndex>,
    /// The tasks that every user story waits for.
    foundation: BTreeSet<DraftIndex>,
    /// The first task of the current phase.
    position: LeafPosition,
    previous_phase: Option<OutlineIndex>,
    examined_pairs: usize,
}

/// What a phase waits for, besides the tasks and phases that it names.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PhaseStart {
    /// The phase waits for everything before it.
    AfterAllEarlier,
    /// The phase is a user story, which waits for the foundation but not for other stories.
    AfterFoundation,
    /// The phase lists all its dependencies, and waits for nothing else.
    AsDeclared,
}

/// Adds the stated dependencies to the entries, and the assumed ones to the draft.
pub(in crate::plan) fn add(
    draft: &mut Draft,
    file: &str,
    outline: &Outline<'_>,
    tasks: &[usize],
    names: &NodeNames,
    stated: &StatedOrder,
) {
    let reading = draft.options.reading;
    let leaves = entries::leaves(draft).into_iter().map(DraftIndex).collect();
    let lanes = parallel::lanes(outline, tasks, reading);
    let mut sequencer = Sequencer {
        outline,
        tasks,
        lanes,
        leaves,
        first_wave: BTreeSet::new(),
        stated,
        examined_pairs: stated.list.len(),
    };

    let waves = if reading == Reading::Sections { None } else { sequencer.read_waves(draft, file, names) };
    sequencer.report_unknown_dependencies(draft, file);
    if waves.is_none()
        && draft.format != PlanFormat::SpecKit
        && let Some(&line) = stated.unread.first()
    {
        let message = "these dependencies could not be read; write \"Depends on: ..\" at each task or phase";
        draft.warn(file, line, message.to_owned());
    }

    // A task has a name if it is written like `api: Add routes`.
    let most_tasks_have_names = 2 * names.with_name.len() > sequencer.leaves.len();
    let is_graph = waves.is_none() && reading != Reading::Sections && sequencer.is_graph(draft, most_tasks_have_names);
    // Statements about phases become links unless the order from `chain_phases`, which applies them itself, is used.
    let links_phases = is_graph || waves.is_some() || reading == Reading::Independent;
    sequencer.add_stated_links(draft, links_phases);

    if let Some(waves) = waves {
        draft.chain(Vec::new(), waves::stages(sequencer.leaves.iter().map(|leaf| leaf.0), &waves));
        draft.rule = Some("waves run in order, and a task outside them is a barrier");
        draft.states_stages = true;
    } else if is_graph {
        sequencer.place_undeclared_tasks(draft, most_tasks_have_names);
    } else {
        let departs_from_file_order = sequencer.chain_phases(draft);
        sequencer.describe_phases(draft, departs_from_file_order);
        sequencer.offer_parallel_readings(draft, departs_from_file_order);
    }

    if sequencer.examined_pairs > MAX_EXAMINED_PAIRS || stated.list.len() > MAX_DEPENDENCIES {
        draft.errors.append(limits::too_large(file, &format!("{MAX_DEPENDENCIES} dependencies")));
    }
}

/// The conversions between the three kinds of index.
impl<'a> Sequencer<'_, 'a> {
    fn node(&self, index: OutlineIndex) -> &OutlineNode<'a> {
        &self.outline.nodes[index.0]
    }

    fn node_of(&self, entry: DraftIndex) -> OutlineIndex {
        OutlineIndex(self.tasks[entry.0])
    }

    fn entry_of(&self, node: OutlineIndex) -> Option<DraftIndex> {
        self.tasks.binary_search(&node.0).ok().map(DraftIndex)
    }

    /// Returns the nodes above an entry, nearest first.
    fn ancestors(&self, entry: DraftIndex) -> impl Iterator<Item = OutlineIndex> {
        self.outline.ancestors(self.node_of(entry).0).map(OutlineIndex)
    }

    /// Returns the nearest heading above an entry.
    fn section_of(&self, entry: DraftIndex) -> OutlineIndex {
        OutlineIndex(self.node(self.node_of(entry)).section)
    }

    fn lane_of(&self, entry: DraftIndex) -> Option<GroupLane> {
        self.lanes[entry.0]
    }

    fn group_of(&self, entry: DraftIndex) -> Option<OutlineIndex> {
        self.lane_of(entry).map(|lane| OutlineIndex(lane.group))
    }

    /// Divides the leaves of a group into its lanes. The lanes of owners may alternate in the file.
    fn lanes_in(&self, group: &[DraftIndex]) -> Vec<Vec<DraftIndex>> {
        let mut lanes: BTreeMap<Option<usize>, Vec<DraftIndex>> = BTreeMap::new();
        for &leaf in group {
            lanes.entry(self.lane_of(leaf).map(|lane| lane.head)).or_default().push(leaf);
        }
        lanes.into_values().collect()
    }

    /// Returns the position of the first leaf that does not come before `node`.
    fn position_of(&self, node: OutlineIndex) -> LeafPosition {
        LeafPosition(self.leaves.partition_point(|&leaf| self.node_of(leaf) < node))
    }

    /// Returns the positions of the leaves from the node `first` to the end of the node `last`.
    fn span(&self, first: OutlineIndex, last: OutlineIndex) -> Range<LeafPosition> {
        self.position_of(first)..self.position_of(OutlineIndex(self.node(last).end))
    }

    fn leaves_in(&self, span: Range<LeafPosition>) -> &[DraftIndex] {
        &self.leaves[span.start.0..span.end.0]
    }
}

impl Sequencer<'_, '_> {
    fn report_unknown_dependencies(&self, draft: &mut Draft, file: &str) {
        for (node, line, text) in &self.stated.unknown {
            let node = OutlineIndex(*node);
            let name = match self.entry_of(node) {
                Some(entry) if !entry.counts(draft) => continue,
                Some(entry) => entry.entry(draft).id.clone(),
                // Spec Kit runs its phases in order, whatever they state.
                None if draft.format == PlanFormat::SpecKit && draft.options.reading == Reading::Default => continue,
                None => self.node(node).text.to_owned(),
            };
            draft.warn(file, *line, format!("unknown dependency \"{text}\" of \"{name}\" is ignored"));
        }
    }

    /// Returns the waves of Kiro's block, or else those that the text states in place of dependencies.
    fn read_waves(&mut self, draft: &mut Draft, file: &str, names: &NodeNames) -> Option<WaveNumbers> {
        if let Some(block) = waves::from_block(draft, file, self.outline) {
            return Some(block);
        }
        let waves = waves::from_text(self.outline, self.tasks, names)?;
        if !self.is_half_declared() {
            return Some(waves);
        }

        // Dependencies are more precise than waves, but tasks of the first wave often do not state that they have none.
        let first = waves.values().min();
        let entries = waves.iter().filter(|&(_, wave)| Some(wave) == first);
        self.first_wave = entries.map(|(&entry, _)| DraftIndex(entry)).collect();
        None
    }

    fn is_declared(&self, node: OutlineIndex) -> bool {
        self.stated.declared.contains(&node.0)
    }

    /// Counts the leaves that list all their dependencies.
    fn declared_leaves(&self) -> usize {
        self.leaves.iter().filter(|&&leaf| self.is_declared(self.node_of(leaf))).count()
    }

    fn is_half_declared(&self) -> bool {
        let declared = self.declared_leaves();
        // The 1 allows for a first task, which has nothing to declare.
        declared > 0 && 2 * declared + 1 >= self.leaves.len()
    }

    fn is_one_section(&self) -> bool {
        let first_section = self.leaves.first().map(|&leaf| self.section_of(leaf));
        let last_section = self.leaves.last().map(|&leaf| self.section_of(leaf));
        first_section == last_section
    }

    /// Returns true if the tasks themselves say what they wait for. A few remarks do not replace the order of the file.
    fn is_graph(&self, draft: &Draft, most_tasks_have_names: bool) -> bool {
        if matches!(draft.format, PlanFormat::SpecKit | PlanFormat::Kiro | PlanFormat::OpenSpec) {
            return false;
        }

        let is_one_named_list = most_tasks_have_names && self.is_one_section();
        if draft.format == PlanFormat::Table && (draft.states_dependencies() || is_one_named_list) {
            return true;
        }

        let any_task_states_order =
            self.stated.list.iter().any(|stated| self.entry_of(OutlineIndex(stated.later)).is_some());
        (most_tasks_have_names && any_task_states_order) || self.is_half_declared()
    }

    /// Turns the statements about tasks into links. A statement about a phase is linked only if `with_phases` is set,
    /// or if the phase waits for something later in the file.
    fn add_stated_links(&mut self, draft: &mut Draft, with_phases: bool) {
        let mut statements = self.stated.list.clone();
        statements.sort_by_key(|stated| stated.later);

        // The latest task that waits for all earlier tasks. A link to that task implies links to all tasks before it,
        // so those links are left out. `awaited_entries` advances the position.
        let mut barrier = LeafPosition::default();
        for OrderStatement { later, earlier, line } in statements {
            let later = OutlineIndex(later);
            let links_phase = with_phases || (draft.format != PlanFormat::SpecKit && points_forward(later, earlier));
            let waiting_entries = match self.entry_of(later) {
                Some(entry) => vec![entry],
                None if links_phase => self.leaves_in(self.span(later, later)).to_vec(),
                None => continue,
            };
            let awaited_entries = self.awaited_entries(draft, later, earlier, &mut barrier);

            self.examined_pairs += waiting_entries.len() * awaited_entries.len();
            if self.examined_pairs > MAX_EXAMINED_PAIRS {
                return;
            }
            let links: Vec<Link> =
                awaited_entries.iter().map(|other| Link { id: other.entry(draft).id.clone(), line }).collect();
            for entry in waiting_entries {
                draft.entries[entry.0].depends_on.extend(links.iter().cloned());
            }
        }
    }

    /// Returns the entries that the node `later` waits for, if it refers to `earlier`.
    ///
    /// "All earlier tasks" reach back only to the position `barrier`, which then moves up to `later`. It does not move
    /// if `later` has no work left to forecast.
    fn awaited_entries(
        &self,
        draft: &Draft,
        later: OutlineIndex,
        earlier: Referent,
        barrier: &mut LeafPosition,
    ) -> Vec<DraftIndex> {
        let later_span = self.span(later, later);
        let start = later_span.start;
        let own_leaves = self.leaves_in(later_span);
        match earlier {
            Referent::Span(first, last) => {
                if first == last
                    && let Some(entry) = self.entry_of(OutlineIndex(first))
                {
                    // A phase does not wait for one of its own tasks.
                    return if own_leaves.binary_search(&entry).is_ok() { Vec::new() } else { vec![entry] };
                }
                let leaves = self.leaves_in(self.span(OutlineIndex(first), OutlineIndex(last)));
                leaves.iter().copied().filter(|leaf| own_leaves.binary_search(leaf).is_err()).collect()
            }
            Referent::Previous if self.entry_of(later).is_some() => {
                self.leaves_in(LeafPosition(start.0.saturating_sub(1))..start).to_vec()
            }
            // A phase that waits for "the previous one" waits for all earlier tasks.
            Referent::Previous | Referent::AllEarlier => {
                // The tasks of a group do not wait for each other.
                if let Some(group) = self.entry_of(later).and_then(|entry| self.group_of(entry)) {
                    let start = self.position_of(group);
                    return self.leaves_in(start.min(*barrier)..start).to_vec();
                }

                let awaited = self.leaves_in(start.min(*barrier)..start).to_vec();
                if own_leaves.iter().any(|leaf| leaf.counts(draft)) {
                    *barrier = start;
                }
                awaited
            }
        }
    }

    /// Returns true if some heading lets tasks overlap.
    fn has_parallel_lanes(&self) -> bool {
        self.leaves
            .iter()
            .zip(self.leaves.iter().skip(1))
            .any(|(&a, &b)| self.group_of(a) == self.group_of(b) && self.lane_of(a) != self.lane_of(b))
    }

    /// Orders the tasks that state no dependencies in a plan that is read as a graph.
    ///
    /// Such a task can start at once if it is in the first wave, or if it is in the first section and other tasks wait
    /// for it. Otherwise it follows the tasks before it, as a final check does, except for the other lanes of its
    /// group. In a table or a list of named tasks without groups, it has no dependencies.
    fn place_undeclared_tasks(&self, draft: &mut Draft, most_tasks_have_names: bool) {
        if (most_tasks_have_names || draft.format == PlanFormat::Table) && !self.has_parallel_lanes() {
            let is_sparse = draft.states_dependencies()
                && TASKS_PER_SPARSE_DECLARATION * self.declared_leaves() < self.leaves.len();
            if is_sparse {
                draft.alternatives = vec![Reading::Sequential];
            }
            return;
        }

        let awaited: BTreeSet<Referent> = self.stated.list.iter().map(|stated| stated.earlier).collect();
        let open_leaves: Vec<DraftIndex> = self.leaves.iter().copied().filter(|leaf| leaf.counts(draft)).collect();
        let mut earlier = Vec::new();
        for group in open_leaves.chunk_by(|&a, &b| self.group_of(a) == self.group_of(b)) {
            let assumed_count = draft.assumed.len();
            let mut ends = Vec::new();
            for lane in self.lanes_in(group) {
                ends.extend(self.place_in_lane(draft, &earlier, &lane, &awaited));
            }

            // Once a task of the group waits for the earlier tasks, later tasks need not.
            if draft.assumed.len() > assumed_count {
                earlier.clear();
            }
            earlier.extend(ends);
        }

        if !draft.assumed.is_empty() {
            draft.rule = Some("dependencies as stated, and file order for tasks that state none");
            draft.alternatives = vec![Reading::Lanes];
        }
    }

    /// Makes each undeclared task of a lane wait for the tasks `before` the lane and above it in the lane. Returns the
    /// tasks of the lane that no such task follows. `awaited` holds all that the statements refer to.
    fn place_in_lane(
        &self,
        draft: &mut Draft,
        mut before: &[DraftIndex],
        lane: &[DraftIndex],
        awaited: &BTreeSet<Referent>,
    ) -> Vec<DraftIndex> {
        let mut ends = Vec::new();
        for &leaf in lane {
            let node = self.node_of(leaf);
            let is_declared = std::iter::once(node).chain(self.ancestors(leaf)).any(|node| self.is_declared(node));
            let can_start_at_once = awaited.contains(&Referent::Span(node.0, node.0))
                && self.section_of(leaf) == self.section_of(self.leaves[0]);

            if !is_declared && !can_start_at_once && !self.first_wave.contains(&leaf) {
                ends.extend_from_slice(before);
                chain_stages(draft, &ends, &[&[leaf]]);
                ends.clear();
                before = &[];
            }
            ends.push(leaf);
        }
        ends
    }

    /// Orders the tasks phase by phase. A phase follows the phases that it names, or else all earlier ones. Returns
    /// true if a statement makes a phase wait for other tasks than file order would.
    fn chain_phases(&mut self, draft: &mut Draft) -> bool {
        let reading = draft.options.reading;
        let mut referents_by_node: BTreeMap<OutlineIndex, Vec<Referent>> = BTreeMap::new();
        for stated in &self.stated.list {
            referents_by_node.entry(OutlineIndex(stated.later)).or_default().push(stated.earlier);
        }
        let format = draft.format;

        let mut chain = PhaseChain::default();
        let mut departs_from_file_order = false;
        let phase_of = |leaf: DraftIndex| self.phase_of(leaf, format, reading);
        for leaves in self.leaves.chunk_by(|&a, &b| phase_of(a) == phase_of(b)) {
            let phase = phase_of(leaves[0]);
            let start = self.phase_start(draft, phase, chain.previous_phase);
            let referents = referents_by_node.get(&phase).map_or(&[][..], Vec::as_slice);
            let awaited_tasks = self.tasks_awaited_by_phase(&mut chain, start, referents);
            if chain.examined_pairs > MAX_EXAMINED_PAIRS {
                break;
            }
            if start == PhaseStart::AsDeclared && awaited_tasks != chain.loose_ends {
                departs_from_file_order = true;
            }

            for task in &awaited_tasks {
                chain.loose_ends.remove(task);
            }
            let last_tasks = self.chain_phase(draft, awaited_tasks.into_iter().collect(), leaves);

            chain.loose_ends.extend(&last_tasks);
            chain.last_tasks.insert(chain.position, last_tasks);
            chain.position.0 += leaves.len();
            chain.previous_phase = Some(phase);
            if reading == Reading::Stories && start != PhaseStart::AfterFoundation {
                chain.foundation.clone_from(&chain.loose_ends);
            }
        }

        self.examined_pairs += chain.examined_pairs;
        departs_from_file_order
    }

    /// Runs the `leaves` of one phase after the tasks `previous`: in file order, except that the lanes of a group
    /// overlap. Returns the last tasks.
    fn chain_phase(&self, draft: &mut Draft, mut previous: Vec<DraftIndex>, leaves: &[DraftIndex]) -> Vec<DraftIndex> {
        for group in leaves.chunk_by(|&a, &b| self.group_of(a) == self.group_of(b)) {
            let mut ends = Vec::new();
            for lane in self.lanes_in(group) {
                // A plan with too many dependencies is refused later.
                if draft.assumed.len() <= MAX_DEPENDENCIES && lane.iter().any(|leaf| leaf.counts(draft)) {
                    let stages: Vec<&[DraftIndex]> = lane.chunk_by(|&a, &b| self.may_overlap(draft, a, b)).collect();
                    ends.extend(chain_stages(draft, &previous, &stages));
                }
            }
            if !ends.is_empty() {
                previous = ends;
            }
        }
        previous
    }

    /// Decides which rule applies to the start of `phase`.
    fn phase_start(&self, draft: &Draft, phase: OutlineIndex, previous_phase: Option<OutlineIndex>) -> PhaseStart {
        // A phase resumes when more of its tasks follow one of its subsections. The node of the previous phase then
        // does not come before this node.
        let resumes = previous_phase.is_some_and(|previous| previous >= phase);
        if draft.options.reading == Reading::Stories && self.is_story(phase) {
            PhaseStart::AfterFoundation
        } else if self.is_declared_phase(phase, draft.format) && !resumes {
            PhaseStart::AsDeclared
        } else {
            PhaseStart::AfterAllEarlier
        }
    }

    /// Returns the tasks that the current phase waits for, given the `referents` that it names. Adds the work done to
    /// `chain.examined_pairs`.
    fn tasks_awaited_by_phase(
        &self,
        chain: &mut PhaseChain,
        start: PhaseStart,
        referents: &[Referent],
    ) -> BTreeSet<DraftIndex> {
        let mut awaited = if start == PhaseStart::AfterFoundation { chain.foundation.clone() } else { BTreeSet::new() };
        let names_all_earlier =
            referents.iter().any(|referent| matches!(referent, Referent::Previous | Referent::AllEarlier));
        if start == PhaseStart::AfterAllEarlier || names_all_earlier {
            awaited.extend(&chain.loose_ends);
        }

        if start != PhaseStart::AfterAllEarlier {
            for &referent in referents {
                for tasks in self.last_tasks_of(referent, &chain.last_tasks, chain.position) {
                    chain.examined_pairs += tasks.len() + 1;
                    awaited.extend(tasks);
                }
            }
        }
        chain.examined_pairs += awaited.len();
        awaited
    }

    /// Returns the last tasks of each phase that `earlier` refers to, among the phases before `position`.
    fn last_tasks_of<'e>(
        &self,
        earlier: Referent,
        last_tasks: &'e BTreeMap<LeafPosition, Vec<DraftIndex>>,
        position: LeafPosition,
    ) -> Vec<&'e Vec<DraftIndex>> {
        let Referent::Span(first, last) = earlier else { return Vec::new() };
        let span = self.span(OutlineIndex(first), OutlineIndex(last));
        if span.start >= position {
            return Vec::new();
        }

        // The span may begin in the middle of a phase, which then counts as a whole.
        let phase_start = last_tasks.range(..=span.start).next_back().map_or_default(|(&start, _)| start);
        last_tasks.range(phase_start..span.end.max(phase_start)).map(|(_, tasks)| tasks).collect()
    }

    fn has_marks(&self) -> bool {
        self.leaves.iter().any(|&leaf| self.is_marked_parallel(leaf))
    }

    /// Records the rule by which `chain_phases` ordered the tasks.
    fn describe_phases(&self, draft: &mut Draft, departs_from_file_order: bool) {
        draft.rule = Some(if self.has_parallel_lanes() {
            "the parts of a wave or parallel section overlap, and the rest runs in order"
        } else if departs_from_file_order {
            "phases depend on each other as stated, and their tasks run in file order"
        } else if self.has_marks() {
            "file order, but tasks marked P may overlap"
        } else {
            "tasks run in file order"
        });
        draft.has_sections = true;
        draft.has_tracks = parallel::has_tracks(self.outline, self.tasks);
        draft.states_stages = self.leaves.iter().all(|&leaf| self.lane_of(leaf).is_some());
    }

    /// Records the readings under which more tasks overlap, and the words of the plan that suggest one.
    fn offer_parallel_readings(&self, draft: &mut Draft, departs_from_file_order: bool) {
        let has_stories = self.leaves.iter().any(|&leaf| self.ancestors(leaf).any(|node| self.is_story(node)));
        if draft.format == PlanFormat::SpecKit && has_stories {
            draft.alternatives = vec![Reading::Stories];
            return;
        }

        // Where the plan marks its parallel work or orders its phases, its remarks on parallel work have been followed.
        let is_settled = departs_from_file_order && !draft.has_tracks;
        let is_file_order = !is_settled && !self.has_marks() && !self.has_parallel_lanes();
        if is_file_order && draft.format != PlanFormat::SpecKit && draft.options.reading == Reading::Default {
            draft.parallel_hint = parallel::hint(self.outline, self.tasks);
        }

        draft.alternatives = if draft.parallel_hint.is_some() {
            vec![Reading::Tracks, Reading::Sections]
        } else if is_file_order && !self.is_one_section() {
            vec![Reading::Lanes, Reading::Sections]
        } else {
            // Nothing suggests that all tasks of a flat list can start together.
            vec![Reading::Lanes]
        };
        if !draft.has_tracks {
            draft.alternatives.retain(|&reading| reading != Reading::Tracks);
        }
    }

    fn is_story(&self, node: OutlineIndex) -> bool {
        let node = self.node(node);
        node.is_heading() && is_story_title(node.text)
    }

    /// Returns true if a phase lists all its dependencies. Spec Kit runs its phases in order, whatever they state.
    fn is_declared_phase(&self, phase: OutlineIndex, format: PlanFormat) -> bool {
        format != PlanFormat::SpecKit && self.is_declared(phase)
    }

    /// Returns the node that counts as the phase of a task: its user story if stories may overlap, or else the nearest
    /// ancestor that lists its dependencies, or else its group, or else its section.
    fn phase_of(&self, leaf: DraftIndex, format: PlanFormat, reading: Reading) -> OutlineIndex {
        let ancestors = || self.ancestors(leaf).filter(|node| node.0 != self.outline.title);
        if reading == Reading::Stories
            && let Some(story) = ancestors().filter(|&node| self.is_story(node)).last()
        {
            return story;
        }
        let declared_phase = ancestors().find(|&node| self.is_declared_phase(node, format));
        declared_phase.or(self.group_of(leaf)).unwrap_or(self.section_of(leaf))
    }

    /// Returns true for a task with a mark such as `[P]`.
    fn is_marked_parallel(&self, entry: DraftIndex) -> bool {
        let text = self.node(self.node_of(entry)).text;
        ["[P]", "(P)", "(parallel)", "(Parallel)", "parallel: true"].iter().any(|mark| text.contains(mark))
    }

    /// Returns true if the neighbouring entries `a` and `b` belong to the same stage.
    fn may_overlap(&self, draft: &Draft, a: DraftIndex, b: DraftIndex) -> bool {
        let first = self.node(self.node_of(a));
        let second = self.node(self.node_of(b));
        let parent = &a.entry(draft).parent;
        // A top-level Kiro task counts as a separate section.
        let are_siblings = *parent == b.entry(draft).parent && (draft.format != PlanFormat::Kiro || parent.is_some());
        let are_alike = (first.kind == OutlineKind::Checkbox) == (second.kind == OutlineKind::Checkbox);
        let are_marked = self.is_marked_parallel(a) && self.is_marked_parallel(b);

        first.section == second.section
            && are_siblings
            && are_alike
            && (are_marked || draft.options.reading == Reading::Sections)
    }
}

/// Calls `Draft::chain`, which takes plain indices.
fn chain_stages(draft: &mut Draft, previous: &[DraftIndex], stages: &[&[DraftIndex]]) -> Vec<DraftIndex> {
    let stages = stages.iter().copied().map(plain_indices).collect();
    draft.chain(plain_indices(previous), stages).into_iter().map(DraftIndex).collect()
}

fn plain_indices(entries: &[DraftIndex]) -> Vec<usize> {
    entries.iter().map(|entry| entry.0).collect()
}

/// Returns true if the node `later` waits for something that comes after it in the file.
fn points_forward(later: OutlineIndex, earlier: Referent) -> bool {
    matches!(earlier, Referent::Span(first, _) if OutlineIndex(first) > later)
}

/// Recognises `Phase 3: User Story 1` and `Phase 3: US1 - Login`.
fn is_story_title(heading: &str) -> bool {
    words::mentions("user story", heading)
        || heading.split_once(": US").is_some_and(|(_, rest)| rest.starts_with(|c: char| c.is_ascii_digit()))
}
