//! The lists that belong together across the phases of a plan, such as the numbered items under each "Tasks".

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::markdown::{Outline, OutlineKind, OutlineNode, words};

/// The maximum number of words in the name of a field, such as `Goal` or `Key deliverables`.
const MAX_FIELD_WORDS: usize = 3;

/// The purpose of a list, judging by the heading or the line that introduces it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ListRole {
    /// Under "Tasks".
    Tasks,
    /// Under a title such as "Steps" or "Changes".
    Work,
    /// Directly in its phase, or under a title that says nothing about it.
    Plain,
    /// Under a title such as "Files" or "Risks".
    Detail(String),
}

/// The nodes of one kind and role in all phases.
pub(super) struct PhaseList {
    pub(super) role: ListRole,
    /// The nodes, in ascending order.
    pub(super) items: Vec<usize>,
    /// The phases that have none of the items.
    pub(super) bare: Vec<usize>,
    /// The subsections without items, in the phases that keep their items in other subsections.
    pub(super) bare_subsections: Vec<usize>,
}

impl PhaseList {
    /// Returns the tasks of the plan if these items are its tasks. A phase or subsection without items remains a task,
    /// unless the items are details such as files or risks.
    pub(super) fn tasks(&self) -> Vec<usize> {
        let mut tasks: BTreeSet<usize> = self.items.iter().copied().collect();
        if !matches!(self.role, ListRole::Detail(_)) {
            tasks.extend(self.bare.iter().chain(&self.bare_subsections).copied());
        }
        tasks.into_iter().collect()
    }
}

/// Groups the list items, table rows and subheadings within the ascending `phases`.
pub(super) fn in_phases(outline: &Outline<'_>, phases: &[usize]) -> Vec<PhaseList> {
    let fields = field_names(outline, phases);
    let is_field = |node: usize| field_name(&outline.nodes[node]).is_some_and(|name| fields.contains(&name));

    // Items form one list if they have the same role, the same kind and, for table rows, the same header.
    let mut groups: BTreeMap<(ListRole, OutlineKind, &[String]), BTreeSet<usize>> = BTreeMap::new();
    for index in phases.iter().flat_map(|&phase| descendants(outline, phase)) {
        let node = &outline.nodes[index];
        let parent = &outline.nodes[node.parent];
        let is_under_title = parent.is_heading() || parent.kind == OutlineKind::LeadIn || is_field(node.parent);
        // An aside is a part of the plan that is not work, such as "Risks".
        let is_title_of_aside = node.aside == Some(index);
        if !is_under_title || is_title_of_aside || is_field(index) {
            continue;
        }

        let role = role_of(outline, phases, node);
        let kind = match node.kind {
            OutlineKind::Root | OutlineKind::LeadIn | OutlineKind::Checkbox => continue,
            // The index of the table is erased, so that the tables of different phases can form one list.
            OutlineKind::Row(_) => OutlineKind::Row(0),
            // Some phases may number their tasks and others not.
            OutlineKind::Bullet if role == ListRole::Tasks => OutlineKind::Numbered,
            kind => kind,
        };
        let header = outline.cells(index).map_or(&[][..], |(header, _)| header);
        groups.entry((role, kind, header)).or_default().insert(index);
    }

    let lists = groups.into_iter().map(|((role, ..), items)| {
        let items: Vec<usize> = items.into_iter().collect();
        let bare = phases.iter().copied().filter(|&phase| outline.below(phase, &items).is_empty()).collect();

        let mut bare_subsections = Vec::new();
        for &phase in phases {
            // A subsection such as "Tasks" or "Goal" is a field of its phase, and not a part of its work.
            let subsections = descendants(outline, phase).filter(|&index| {
                let node = &outline.nodes[index];
                let is_subsection = node.is_heading() && node.parent == phase && node.aside.is_none();
                is_subsection && !is_field(index) && !words::names_tasks(node.text) && !words::names_details(node.text)
            });
            let (without, with): (Vec<usize>, Vec<usize>) =
                subsections.partition(|&subsection| outline.below(subsection, &items).is_empty());
            if !with.is_empty() {
                bare_subsections.extend(without);
            }
        }
        PhaseList { role, items, bare, bare_subsections }
    });
    lists.collect()
}

fn descendants(outline: &Outline<'_>, node: usize) -> std::ops::Range<usize> {
    node + 1..outline.nodes[node].end
}

/// Returns the role of the list that `item` belongs to.
fn role_of(outline: &Outline<'_>, phases: &[usize], item: &OutlineNode<'_>) -> ListRole {
    if let Some(aside) = item.aside {
        return ListRole::Detail(words::normalized(outline.nodes[aside].text));
    }

    let parent = &outline.nodes[item.parent];
    if phases.binary_search(&item.parent).is_ok() || parent.label.is_some() {
        ListRole::Plain
    } else if words::names_tasks(parent.text) {
        ListRole::Tasks
    } else if words::names_details(parent.text) {
        ListRole::Detail(words::normalized(parent.text))
    } else if words::is_work(parent.text) {
        ListRole::Work
    } else {
        ListRole::Plain
    }
}

/// Returns the names of the fields that the phases have in common. `- Goal: ..` and `### Deliverables` are fields, and
/// not items, if they occur in several phases, and in at least half of them.
fn field_names(outline: &Outline<'_>, phases: &[usize]) -> BTreeSet<String> {
    let mut phases_by_name: BTreeMap<String, BTreeSet<usize>> = BTreeMap::new();
    for &phase in phases {
        for name in descendants(outline, phase).filter_map(|node| field_name(&outline.nodes[node])) {
            phases_by_name.entry(name).or_default().insert(phase);
        }
    }

    let is_common = |phase_count: usize| phase_count > 1 && 2 * phase_count >= phases.len();
    phases_by_name.into_iter().filter(|(_, found_in)| is_common(found_in.len())).map(|(name, _)| name).collect()
}

/// Returns the normalised name of a node that could be a field of its phase: a short heading, or a bullet's label.
fn field_name(node: &OutlineNode<'_>) -> Option<String> {
    let name = match node.kind {
        OutlineKind::Heading(_) => node.text,
        OutlineKind::Bullet => node.text.split_once([':', '：']).map(|(label, _)| label)?,
        _ => return None,
    };
    let name = words::normalized(name);
    (node.label.is_none() && name.split(' ').count() <= MAX_FIELD_WORDS).then_some(name)
}

/// Returns the nodes of the same kind that have the same parent. Nodes that are work and asides are not mixed.
pub(super) fn siblings(outline: &Outline<'_>, node: usize) -> Vec<usize> {
    let node = &outline.nodes[node];
    let below_parent = node.parent + 1..outline.nodes[node.parent].end;
    below_parent
        .filter(|&other| {
            let other = &outline.nodes[other];
            other.kind == node.kind && other.parent == node.parent && other.aside.is_some() == node.aside.is_some()
        })
        .collect()
}
