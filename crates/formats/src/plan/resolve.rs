//! Turns the entries of a file into a plan: resolves references, replaces containers by their tasks, leaves out
//! finished work and checks for cycles.
//!
//! A container is an entry with subtasks. A gate is an entry that takes no time but orders others, such as a milestone.
//! The counted tasks are those that the plan keeps: the open ones, or with `--all` also the finished ones.
//!
//! A dependency is *stated* if the plan writes it down. It is *assumed* if it follows from the `Reading`, which is the
//! option that says how to order the tasks, for example one after another.

use std::collections::{BTreeMap, BTreeSet};

use crate::engine::cycles::dependency_order;
use crate::plan::draft::{Draft, EntryState, MAX_DEPENDENCIES, PlanEntry, problem};
use crate::plan::fields::split_list;
use crate::plan::format::{PlanEstimates, PlanFormat, Reading};
use crate::plan::limits::{self, MAX_PLAN_BYTES, MAX_RECORDS, MAX_TASKS};
use crate::plan::markdown::words;
use crate::plan::model::{Plan, PlanTask};
use crate::plan::{file_names, lanes};
use crate::problem::{Problem, Problems, one_line, plural};

/// The maximum number of dependencies before repeated ones are merged. A link may be stated at both ends, and by
/// containers.
const MAX_UNMERGED_EDGES: usize = 10 * MAX_DEPENDENCIES;
/// The maximum nesting depth of containers.
const MAX_DEPTH: usize = 32;
/// The maximum number of entries in a draft, including containers and finished tasks.
const MAX_ENTRIES: usize = 2 * MAX_RECORDS;
const BYTES_PER_MIB: usize = 1 << 20;
/// A plan has "few dependencies" if it would have less than one per this many tasks even with one more dependency.
const TASKS_PER_SPARSE_DEPENDENCY: usize = 4;
/// The distance in Unicode between a full-width character and its ASCII form.
const FULL_WIDTH_OFFSET: u32 = 0xfee0;

/// The place where a plan states a dependency.
#[derive(Clone, Copy)]
struct Origin {
    entry: usize,
    line: u32,
}

/// The entries that one entry waits for. The origin is `None` if the dependency is assumed rather than stated.
type Dependencies = BTreeMap<usize, Option<Origin>>;
/// The dependencies of each entry.
type Edges = Vec<Dependencies>;

/// The entries that are work, by what becomes of them in the plan.
struct WorkEntries {
    /// The entries that contain other work.
    containers: BTreeSet<usize>,
    /// The tasks that the plan keeps, in ascending order.
    counted: Vec<usize>,
    /// The finished tasks that are left out.
    finished: Vec<usize>,
}

/// Turns the draft of the file at `path` into a plan.
pub(super) fn resolve(path: &str, mut draft: Draft) -> Result<Plan, Problems> {
    limits::check(path, draft.entries.len(), MAX_ENTRIES, "items")?;
    check_ids(&mut draft);
    file_names::add_from_titles(&mut draft);
    let index = EntryIndex::new(&draft);
    let ancestors = find_ancestors(&mut draft, &index);
    if !draft.errors.is_empty() {
        return Err(draft.errors);
    }

    let WorkEntries { containers, counted, finished } = classify_entries(&draft, &ancestors);
    let open_parents = leave_out_open_parents(&mut draft, &ancestors, &containers, &counted);
    if counted.is_empty() {
        return Err(no_tasks_error(path, finished.len(), open_parents));
    }
    limits::check(path, counted.len(), MAX_TASKS, "tasks")?;

    draft.warnings.extend(open_parents);
    let unused_estimates = apply_estimates(&mut draft, &counted);
    warn_of_container_size(&mut draft, &ancestors, &counted);

    let mut edges = stated_graph(path, &mut draft, &index, &ancestors, &counted)?;
    let stated_count = edge_count(&edges);
    add_assumed_edges(&mut draft, &mut edges, &counted);
    check_size_of_ids(path, &draft, &edges)?;

    let rule = ordering_rule(&draft, &edges, counted.len());
    let tasks = plan_tasks(&draft, &edges, &counted);

    Ok(Plan {
        path: path.to_owned(),
        format: draft.format,
        selection: draft.selection.clone(),
        options: draft.options,
        tasks,
        finished: finished.len(),
        unused_estimates,
        rule,
        is_order_assumed: !draft.states_stages && 2 * stated_count < edge_count(&edges),
        parallel_hint: None,
        warnings: draft.warnings,
        alternative: None,
        pace: if draft.options.all { None } else { draft.pace },
    })
}

/// Divides the work into containers and tasks. The tasks are the entries that contain no other work.
fn classify_entries(draft: &Draft, ancestors: &[Vec<usize>]) -> WorkEntries {
    let work = (0..draft.entries.len()).filter(|&entry| draft.entries[entry].state != EntryState::NoWork);
    let containers: BTreeSet<usize> = work.clone().flat_map(|entry| ancestors[entry].iter().copied()).collect();
    let tasks = work.filter(|entry| !containers.contains(entry));
    let (counted, finished) = tasks.partition(|&entry| draft.counts(&draft.entries[entry]));
    WorkEntries { containers, counted, finished }
}

/// Limits the total length of the ids in dependencies, because the scenario that is made from a plan repeats them all.
fn check_size_of_ids(path: &str, draft: &Draft, edges: &Edges) -> Result<(), Problems> {
    let awaited_entries = edges.iter().flat_map(BTreeMap::keys);
    let id_bytes: usize = awaited_entries.map(|&entry| draft.entries[entry].id.len()).sum();
    limits::check(path, id_bytes / BYTES_PER_MIB, MAX_PLAN_BYTES / BYTES_PER_MIB, "MiB of ids in dependencies")
}

/// Builds the tasks of the plan. Their dependencies are positions in `counted`.
fn plan_tasks(draft: &Draft, edges: &Edges, counted: &[usize]) -> Vec<PlanTask> {
    let mut tasks = Vec::with_capacity(counted.len());
    for &entry in counted {
        let depends_on = edges[entry].keys().filter_map(|earlier| counted.binary_search(earlier).ok());
        tasks.push(plan_task(&draft.entries[entry], depends_on.collect()));
    }
    tasks
}

/// Returns the error for a plan in which no task counts.
fn no_tasks_error(path: &str, finished: usize, open_parents: Vec<Problem>) -> Problems {
    if finished == 0 {
        return Problems::one(problem(path, 0, "the plan has no tasks".to_owned(), ""));
    }

    let message = format!(
        "nothing left to do: {} finished; --all counts finished tasks in forecast, plan and sweep",
        plural(finished, "task")
    );
    let mut problems = Problems::one(problem(path, 0, message, ""));
    for parent in open_parents {
        problems.push(parent);
    }
    problems
}

/// Returns the stated dependencies between the counted tasks. Fails on a cycle, or if the plan has too many.
fn stated_graph(
    path: &str,
    draft: &mut Draft,
    index: &EntryIndex,
    ancestors: &[Vec<usize>],
    counted: &[usize],
) -> Result<Edges, Problems> {
    let gates = (0..draft.entries.len()).filter(|&entry| draft.entries[entry].is_gate);
    let nodes: Vec<usize> = counted.iter().copied().chain(gates).collect();
    let mut edges = stated_edges(draft, index, ancestors, &nodes).ok_or_else(|| too_many_dependencies(path))?;
    if draft.assumed.len() > MAX_DEPENDENCIES {
        return Err(too_many_dependencies(path));
    }

    let order = topological_order(&edges, &nodes).map_err(|cycle| Problems::one(cycle_error(draft, &edges, &cycle)))?;
    bypass_gates(draft, &mut edges, &order).ok_or_else(|| too_many_dependencies(path))?;
    Ok(edges)
}

fn edge_count(edges: &Edges) -> usize {
    edges.iter().map(BTreeMap::len).sum()
}

fn too_many_dependencies(path: &str) -> Problems {
    limits::too_large(path, &format!("{MAX_DEPENDENCIES} dependencies"))
}

/// Describes the rule that orders the tasks, for the summary of the plan.
fn ordering_rule(draft: &Draft, edges: &Edges, tasks: usize) -> &'static str {
    let is_sparse = TASKS_PER_SPARSE_DEPENDENCY * (edge_count(edges) + 1) < tasks;
    if draft.options.reading != Reading::Default {
        draft.options.reading.rule()
    } else if let Some(rule) = draft.rule {
        rule
    } else if !draft.states_dependencies() {
        "no dependencies stated, so all may overlap"
    } else if is_sparse {
        "few dependencies stated, so most tasks may overlap"
    } else {
        Reading::Default.rule()
    }
}

/// Turns each open parent whose subtasks are all finished into a gate, so a task that waits for the parent still waits
/// for the parent's dependencies. Returns a warning for each such parent, because it may involve further work.
///
/// The formats that are lists in one Markdown file are skipped, because their reader gives this warning itself.
fn leave_out_open_parents(
    draft: &mut Draft,
    ancestors: &[Vec<usize>],
    containers: &BTreeSet<usize>,
    counted: &[usize],
) -> Vec<Problem> {
    use PlanFormat::{AgentOs, Checklist, Kiro, OpenSpec, SpecKit};
    if matches!(draft.format, AgentOs | Checklist | Kiro | OpenSpec | SpecKit) {
        return Vec::new();
    }

    let with_counted_tasks: BTreeSet<usize> =
        counted.iter().flat_map(|&task| ancestors[task].iter().copied()).collect();
    let mut problems = Vec::new();
    for &parent in containers.difference(&with_counted_tasks) {
        let entry = &mut draft.entries[parent];
        if entry.state == EntryState::Open {
            // In Task Master, a task consists only of its subtasks, so it blocks nothing.
            entry.is_gate = draft.format != PlanFormat::TaskMaster;
            let message = format!("\"{}\" is open but left out, because all its subtasks are finished", entry.id);
            problems.push(problem(&entry.file, entry.line, message, ""));
        }
    }
    problems
}

fn has_size(entry: &PlanEntry) -> bool {
    entry.seconds.is_some() || entry.calls.is_some()
}

fn has_only_estimate(entry: &PlanEntry) -> bool {
    entry.estimate.is_some() && !has_size(entry)
}

/// With `--estimates agent`, uses each estimate as the time of its task. Returns the number of tasks whose estimate
/// remains unused.
fn apply_estimates(draft: &mut Draft, counted: &[usize]) -> usize {
    if draft.options.estimates == PlanEstimates::Agent {
        for entry in draft.entries.iter_mut().filter(|entry| has_only_estimate(entry)) {
            entry.seconds = entry.estimate;
        }
    }
    counted.iter().filter(|&&task| has_only_estimate(&draft.entries[task])).count()
}

/// Replaces each dependency on a gate by the dependencies of the gate. Returns `None` if that makes too many. `order`
/// is topological, so the edges of a gate are already free of gates when they are copied.
fn bypass_gates(draft: &Draft, edges: &mut Edges, order: &[usize]) -> Option<()> {
    let mut final_edges_left = MAX_DEPENDENCIES;
    let mut unmerged_edges_left = MAX_UNMERGED_EDGES;

    for &node in order {
        let (gates, mut tasks): (Dependencies, Dependencies) =
            std::mem::take(&mut edges[node]).into_iter().partition(|&(earlier, _)| draft.entries[earlier].is_gate);
        for (gate, origin) in gates {
            unmerged_edges_left = unmerged_edges_left.checked_sub(edges[gate].len())?;
            tasks.extend(edges[gate].keys().map(|&task| (task, origin)));
        }

        if !draft.entries[node].is_gate {
            final_edges_left = final_edges_left.checked_sub(tasks.len())?;
        }
        edges[node] = tasks;
    }

    for &node in order {
        if draft.entries[node].is_gate {
            edges[node].clear();
        }
    }
    Some(())
}

/// Warns once if a task gets the default size although its container states one.
fn warn_of_container_size(draft: &mut Draft, ancestors: &[Vec<usize>], counted: &[usize]) {
    let containers = counted.iter().filter(|&&task| !has_size(&draft.entries[task])).flat_map(|&task| &ancestors[task]);
    if let Some(entry) = containers.map(|&index| &draft.entries[index]).find(|entry| has_size(entry)) {
        let message = format!("the size of \"{}\" is not used because it has subtasks; give each its own", entry.id);
        draft.warnings.push(problem(&entry.file, entry.line, message, ""));
    }
}

fn plan_task(entry: &PlanEntry, depends_on: Vec<usize>) -> PlanTask {
    let files = entry.files.iter().map(|file| one_line(file).replace('\\', "/").trim_start_matches("./").to_owned());
    PlanTask {
        id: entry.id.clone(),
        title: if entry.title == entry.id { String::new() } else { one_line(&entry.title).into_owned() },
        line: entry.line,
        is_finished: entry.state == EntryState::Finished,
        depends_on,
        files: files.collect::<BTreeSet<_>>().into_iter().collect(),
        seconds: entry.seconds,
        calls: entry.calls,
        source: entry.file.clone(),
    }
}

/// Makes ids unique. A duplicate is an error in a table; the planning tools tolerate it, so their tasks are renamed.
fn check_ids(draft: &mut Draft) {
    let mut entries = std::mem::take(&mut draft.entries);
    let mut seen = BTreeSet::new();
    for (position, entry) in entries.iter_mut().enumerate() {
        entry.id = one_line(&entry.id).trim().to_owned();
        let id = &entry.id;
        if id.is_empty() {
            draft.error(&entry.file, entry.line, "a task has no id".to_owned(), "a column or key \"id\"");
        } else if seen.contains(id) && draft.format == PlanFormat::Table {
            draft.error(&entry.file, entry.line, format!("duplicate id \"{id}\""), "");
        } else if seen.contains(id) && draft.counts(entry) {
            draft.warn(&entry.file, entry.line, format!("duplicate id \"{id}\"; references mean the first task"));
        }

        // A duplicate gets its position as a suffix: `api` becomes `api#7`.
        while !seen.insert(entry.id.clone()) {
            entry.id = format!("{}#{}", entry.id, position + 1);
        }
    }
    draft.entries = entries;
}

/// Finds entries by the ways people refer to them.
struct EntryIndex {
    format: PlanFormat,
    exact: BTreeMap<String, usize>,
    /// Loosely spelt ids and titles. The value is `None` if a name fits several entries.
    loose: BTreeMap<String, Option<usize>>,
}

impl EntryIndex {
    fn new(draft: &Draft) -> EntryIndex {
        let mut index = EntryIndex { format: draft.format, exact: BTreeMap::new(), loose: BTreeMap::new() };
        for (position, entry) in draft.entries.iter().enumerate() {
            index.exact.insert(entry.id.clone(), position);
            let names = BTreeSet::from_iter([index.loose_spelling(&entry.id), index.loose_spelling(&entry.title)]);
            for name in names {
                let is_ambiguous = index.loose.contains_key(&name);
                index.loose.insert(name, if is_ambiguous { None } else { Some(position) });
            }
        }
        index.loose.remove("");
        index
    }

    /// Returns the loose spelling of an id, which ignores case, `#`, a final period and leading zeros, and in
    /// Backlog.md the configurable prefix.
    fn loose_spelling(&self, id: &str) -> String {
        // Data frames write whole numbers as 1.0.
        let id = if self.format == PlanFormat::Table { id.strip_suffix(".0").unwrap_or(id) } else { id };
        let id: String = id.chars().map(half_width).collect();
        let has_prefix = self.format == PlanFormat::Backlog;
        let id = id.trim_start_matches(|c: char| c == '#' || (has_prefix && (c.is_alphabetic() || c == '-')));
        without_leading_zeros(&id.trim_end_matches('.').to_lowercase())
    }

    /// Finds an entry by its exact id, or else by a loose spelling that fits no other entry.
    fn find(&self, id: &str) -> Option<usize> {
        if let Some(&entry) = self.exact.get(id) {
            return Some(entry);
        }
        self.loose.get(&self.loose_spelling(id)).copied().flatten()
    }

    /// Resolves an id, or a range such as `T009-T012`.
    fn find_range(&self, text: &str) -> Option<Vec<usize>> {
        if let Some(entry) = self.find(text) {
            return Some(vec![entry]);
        }

        // A GSD id such as `03-01` has a dash itself, so GSD has no ranges.
        if self.format == PlanFormat::Gsd || !text.ends_with(|c: char| c.is_ascii_digit()) {
            return None;
        }

        let separators = ["..", "–", " through ", " to ", "-"];
        let (first_id, last_id) = separators.iter().find_map(|separator| text.split_once(separator))?;
        let first = self.find(first_id.trim())?;
        let last = self.find(last_id.trim())?;
        (first < last).then(|| (first..=last).collect())
    }

    /// Resolves a reference that may be a list. Returns the entries and the parts that match no entry.
    fn find_all<'a>(&self, text: &'a str) -> (Vec<usize>, Vec<&'a str>) {
        if let Some(entry) = self.find(text) {
            return (vec![entry], Vec::new());
        }

        let mut found = Vec::new();
        let mut unknown = Vec::new();
        for part in split_list(text) {
            for name in self.split_references(part) {
                match self.find_range(name) {
                    Some(entries) => found.extend(entries),
                    None => unknown.push(name),
                }
            }
        }
        (found, unknown)
    }

    /// Splits `text` at spaces if it lists several references, as "a b" and "a and b" do. Any other text stays whole,
    /// so "Phase 2" does not mean task 2.
    fn split_references<'a>(&self, text: &'a str) -> Vec<&'a str> {
        if self.find_range(text).is_some() {
            return vec![text];
        }
        let words: Vec<&str> =
            text.split_whitespace().filter(|word| !matches!(*word, "and" | "&" | "+" | "-")).collect();
        let starts_with_reference = words.first().is_some_and(|word| self.find_range(word).is_some());
        if starts_with_reference { words } else { vec![text] }
    }
}

/// Converts a full-width character, which an input method for Chinese or Japanese may type, to ASCII.
fn half_width(c: char) -> char {
    if ('！'..='～').contains(&c) { char::from_u32(u32::from(c) - FULL_WIDTH_OFFSET).unwrap_or(c) } else { c }
}

/// Turns `t001.02` into `t1.2`.
fn without_leading_zeros(id: &str) -> String {
    let mut stripped = String::new();
    for (index, c) in id.char_indices() {
        let is_leading_zero = c == '0'
            && !stripped.ends_with(|c: char| c.is_ascii_digit())
            && id[index + 1..].starts_with(|c: char| c.is_ascii_digit());
        if !is_leading_zero {
            stripped.push(c);
        }
    }
    stripped
}

/// Returns the containers of each entry, nearest first.
fn find_ancestors(draft: &mut Draft, index: &EntryIndex) -> Vec<Vec<usize>> {
    let parents: Vec<Option<usize>> = draft.entries.iter().map(|entry| index.find(entry.parent.as_deref()?)).collect();

    let mut chains = Vec::with_capacity(parents.len());
    for (position, entry) in draft.entries.iter().enumerate() {
        let mut chain: Vec<usize> =
            std::iter::successors(parents[position], |&up| parents[up]).take(MAX_DEPTH + 1).collect();
        // A chain that repeats an entry is long only because it runs into a cycle. The entries of the cycle report it.
        let is_too_deep = chain.get(MAX_DEPTH).is_some_and(|last| !chain[..MAX_DEPTH].contains(last));
        let is_own_ancestor = chain.contains(&position);
        if is_own_ancestor {
            let message = format!("\"{}\" is its own ancestor; its parent link is not used", entry.id);
            draft.warnings.push(problem(&entry.file, entry.line, message, ""));
            chain.clear();
        } else if is_too_deep {
            let message = format!("\"{}\" is nested more than {MAX_DEPTH} deep, which is the limit", entry.id);
            draft.errors.push(problem(&entry.file, entry.line, message, ""));
        }
        chains.push(chain);
    }
    chains
}

/// Resolves the stated dependencies between `nodes`, which are the counted tasks and the gates. Returns `None` if there
/// are too many. A dependency of or on a container applies to all its tasks.
fn stated_edges(draft: &mut Draft, index: &EntryIndex, ancestors: &[Vec<usize>], nodes: &[usize]) -> Option<Edges> {
    let mut builder = EdgeBuilder::new(ancestors, nodes);
    for (source, entry) in draft.entries.iter().enumerate() {
        if builder.nodes_in[source].is_empty() {
            continue;
        }

        for link in &entry.depends_on {
            let (mut awaited, mut unknown) = index.find_all(&link.id);
            if unknown.iter().any(|text| means_all_previous(text)) {
                unknown.retain(|text| !means_all_previous(text));
                let earlier_entries = 0..source;
                builder.count_edges(earlier_entries.len())?;
                awaited.extend(earlier_entries);
            }
            warn_of_unknown_ids(&mut draft.warnings, entry, link.line, &unknown);
            for earlier in awaited {
                builder.add(earlier, source, Origin { entry: source, line: link.line })?;
            }
        }

        for link in &entry.blocks {
            let (blocked, unknown) = index.find_all(&link.id);
            warn_of_unknown_ids(&mut draft.warnings, entry, link.line, &unknown);
            for later in blocked {
                builder.add(source, later, Origin { entry: source, line: link.line })?;
            }
        }
    }
    Some(builder.edges)
}

fn warn_of_unknown_ids(warnings: &mut Vec<Problem>, entry: &PlanEntry, line: u32, ids: &[&str]) {
    for id in ids {
        let message = format!("unknown dependency \"{id}\" of \"{}\" is ignored", entry.id);
        warnings.push(problem(&entry.file, line, message, ""));
    }
}

/// Expands dependencies between entries into edges between nodes, which are the counted tasks and the gates.
struct EdgeBuilder<'a> {
    ancestors: &'a [Vec<usize>],
    /// For each entry, the nodes that it stands for: the entry itself, or the nodes within it.
    nodes_in: Vec<Vec<usize>>,
    edges: Edges,
    /// The part of `MAX_UNMERGED_EDGES` that is not yet used.
    unmerged_edges_left: usize,
}

impl<'a> EdgeBuilder<'a> {
    fn new(ancestors: &'a [Vec<usize>], nodes: &[usize]) -> EdgeBuilder<'a> {
        let entry_count = ancestors.len();
        let mut nodes_in = vec![Vec::new(); entry_count];
        for &node in nodes {
            for &entry in ancestors[node].iter().chain([&node]) {
                nodes_in[entry].push(node);
            }
        }
        EdgeBuilder {
            ancestors,
            nodes_in,
            edges: vec![BTreeMap::new(); entry_count],
            unmerged_edges_left: MAX_UNMERGED_EDGES,
        }
    }

    /// Counts `edge_count` edges against `MAX_UNMERGED_EDGES`. Returns `None` if that exceeds the limit.
    fn count_edges(&mut self, edge_count: usize) -> Option<()> {
        self.unmerged_edges_left = self.unmerged_edges_left.checked_sub(edge_count)?;
        Some(())
    }

    /// Makes each node in the entry `later` wait for each node in `earlier`. Returns `None` if that exceeds the limit.
    fn add(&mut self, earlier: usize, later: usize, origin: Origin) -> Option<()> {
        // A link between an entry and one of its containers would make tasks wait for themselves.
        if self.ancestors[earlier].contains(&later) || self.ancestors[later].contains(&earlier) {
            return Some(());
        }

        self.count_edges(self.nodes_in[earlier].len() * self.nodes_in[later].len())?;
        for &node in &self.nodes_in[later] {
            self.edges[node].extend(self.nodes_in[earlier].iter().map(|&awaited| (awaited, Some(origin))));
        }
        Some(())
    }
}

/// Recognises "all previous", "all of the above" and "everything before".
fn means_all_previous(text: &str) -> bool {
    let words: Vec<String> =
        words::split(text).filter(|word| !words::is_listed("of|the|tasks|rows|steps|items|ones", word)).collect();
    let [first, rest @ ..] = &words[..] else { return false };
    words::is_listed("all|everything", first)
        && rest.iter().all(|word| words::is_listed("previous|prior|preceding|earlier|above|before", word))
}

/// Adds the order that the reading assumes. A stated dependency that contradicts it is dropped with a warning.
fn add_assumed_edges(draft: &mut Draft, edges: &mut Edges, counted: &[usize]) {
    match draft.options.reading {
        Reading::Independent => return,
        Reading::Lanes => lanes::loosen(draft),
        Reading::Sequential => {
            let order = topological_order(edges, counted).unwrap_or_default();
            draft.assumed = order.windows(2).map(|pair| (pair[0], pair[1])).collect();
        }
        _ => {}
    }

    for &(earlier, later) in &draft.assumed {
        edges[later].insert(earlier, None);
    }

    // The tool would run the tasks in the assumed order anyway, so that order wins over a contradicting remark.
    while let Err(cycle) = topological_order(edges, counted) {
        let Some(StatedEdge { later, earlier, origin }) = first_stated_edge(edges, &cycle) else { break };
        edges[later].remove(&earlier);

        let later_id = &draft.entries[later].id;
        let earlier_id = &draft.entries[earlier].id;
        let message =
            format!("\"{later_id}\" depends on \"{earlier_id}\", which comes later; the order of the plan is kept");
        draft.warnings.push(problem(&draft.entries[origin.entry].file, origin.line, message, ""));
    }
}

/// A dependency that the plan states: the entry `later` waits for the entry `earlier`.
struct StatedEdge {
    later: usize,
    earlier: usize,
    origin: Origin,
}

/// Returns the first edge of a cycle that is stated rather than assumed. Each task of `cycle` waits for the next.
fn first_stated_edge(edges: &Edges, cycle: &[usize]) -> Option<StatedEdge> {
    for (&later, &earlier) in cycle.iter().zip(&cycle[1..]) {
        if let Some(origin) = edges[later][&earlier] {
            return Some(StatedEdge { later, earlier, origin });
        }
    }
    None
}

/// Sorts tasks so that each follows its dependencies. The error is a cycle that ends with its first task.
fn topological_order(edges: &Edges, tasks: &[usize]) -> Result<Vec<usize>, Vec<usize>> {
    let dependencies = |task: usize| edges[task].keys().copied();
    dependency_order(edges.len(), tasks.iter().copied(), dependencies)
        .map_err(|cycle| [&cycle[..], &cycle[..1]].concat())
}

fn cycle_error(draft: &Draft, edges: &Edges, cycle: &[usize]) -> Problem {
    let ids: Vec<&str> = cycle.iter().map(|&entry| draft.entries[entry].id.as_str()).collect();
    let (first, second) = (cycle[0], cycle[1]);
    let Origin { entry, line } = edges[first][&second].unwrap_or(Origin { entry: first, line: 0 });
    let message = format!("dependency cycle: {} (each waits for the next)", ids.join(" -> "));
    Problem { code: "task-graph", ..problem(&draft.entries[entry].file, line, message, "") }
}
