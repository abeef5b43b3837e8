//! Reads the dependencies that a plan states: at a task, at a phase, or in a separate section.
//!
//! A *marker* is a phrase that announces a dependency, such as "depends on" or "after". A *clause* is a marker with the
//! text after it. A marker that introduces a list, as in "Requires: T1", is a *label*. The *owner* of a line is the
//! task or phase that the line describes. A *section about order* has a title such as "Dependencies".

use std::collections::BTreeSet;

use crate::plan::markdown::markers::{MarkedClause, clauses, column_direction};
use crate::plan::markdown::names::{Mentions, NodeNames, Referent};
use crate::plan::markdown::stated::StatedOrder;
use crate::plan::markdown::{Outline, OutlineKind, TextLine, graphs, parallel, words};

/// Whether a clause lists all the dependencies of its subject.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Coverage {
    Complete,
    Partial,
}

impl Coverage {
    /// A marker at the start of a clause introduces a complete list. A marker within a sentence does not.
    fn from_position(clause: &MarkedClause<'_>) -> Coverage {
        if clause.starts_clause { Coverage::Complete } else { Coverage::Partial }
    }
}

/// The context in which the lines of a node are read.
#[derive(Clone, Copy, Default)]
struct Scope {
    /// The task or phase that the node describes.
    owner: Option<usize>,
    /// The title of the section about order that holds the node.
    order_section: Option<usize>,
}

impl StatedOrder {
    /// Collects the dependencies that the lines, tables and diagrams of a plan state.
    pub(in crate::plan) fn new(outline: &Outline<'_>, tasks: &[usize], names: &NodeNames) -> StatedOrder {
        let mut stated = StatedOrder::default();
        let scopes = find_scopes(outline, tasks, names);

        for (line_index, line) in outline.lines.iter().enumerate() {
            stated.read_line(outline, tasks, names, line_index, scopes[line.node]);
        }
        stated.read_diagrams(outline, names, &scopes);

        let understood_nothing = stated.list.is_empty() && stated.declared.is_empty();
        if understood_nothing && let Some(line) = find_apparent_order(outline, names, &scopes) {
            stated.unread.push(line);
        }
        stated
    }

    /// Reads the dependency graphs that code blocks draw.
    fn read_diagrams(&mut self, outline: &Outline<'_>, names: &NodeNames, scopes: &[Scope]) {
        for (line, code) in &outline.code {
            let lines_above = outline.lines.partition_point(|text| text.number < *line);
            let line_above = outline.lines[..lines_above].last();
            let is_about_order = line_above.is_some_and(|above| scopes[above.node].order_section.is_some());
            graphs::read(self, names, code, *line, is_about_order);
        }
    }

    /// Reads a line as a table row, as a sentence that names its own subject, or as a statement about its owner.
    fn read_line(
        &mut self,
        outline: &Outline<'_>,
        tasks: &[usize],
        names: &NodeNames,
        line_index: usize,
        scope: Scope,
    ) {
        let line = &outline.lines[line_index];
        if matches!(outline.nodes[line.node].kind, OutlineKind::Row(_)) {
            self.read_row(outline, names, line.node);
            return;
        }

        if scope.order_section.is_some() {
            let mut names_own_subject = false;
            for sentence in split_at_subjects(names, text_of(outline, line)) {
                names_own_subject |= self.read_sentence(names, sentence, line.number);
            }
            if names_own_subject {
                return;
            }
        }
        if let Some(owner) = scope.owner {
            self.read_owned_line(outline, names, owner, line_index, tasks.binary_search(&owner).is_ok());
        }
    }

    /// Records what a clause about `subject` mentions, including the references that could not be resolved.
    fn record(
        &mut self,
        names: &NodeNames,
        subject: Referent,
        mentions: &Mentions<'_>,
        clause: &MarkedClause<'_>,
        coverage: Coverage,
        line: u32,
    ) {
        let is_complete = coverage == Coverage::Complete;
        if clause.is_reversed {
            for &later in &mentions.found {
                self.add(names, later, &[subject], line, false);
            }
        } else if mentions.is_nothing || !mentions.found.is_empty() {
            self.add(names, subject, &mentions.found, line, is_complete);
        }

        if let Referent::Span(node, _) = subject {
            self.unknown.extend(mentions.unknown.iter().map(|&value| (node, line, value.to_owned())));

            // Prose after an explicit label, as in "Depends on: the new schema", is reported, because the
            // dependency would otherwise be lost silently.
            let would_be_lost =
                mentions.found.is_empty() && mentions.unknown.is_empty() && clause.is_explicit && is_complete;
            if would_be_lost && let Some(&value) = mentions.prose.first() {
                self.unknown.push((node, line, value.to_owned()));
            }
        }
    }

    /// Reads a line that belongs to the task or phase `owner`.
    fn read_owned_line(
        &mut self,
        outline: &Outline<'_>,
        names: &NodeNames,
        owner: usize,
        line_index: usize,
        is_task: bool,
    ) {
        let line = &outline.lines[line_index];
        let text = text_of(outline, line);
        // False for a line of a node that is nested in the owner.
        let is_owners_own_text = line.node == owner;

        for clause in clauses(text) {
            let introduces_list = clause.is_label() || (clause.starts_clause && clause.in_brackets);
            // A marker such as "before" is trusted only at the start of a clause in the task's own text.
            let is_trusted_in_prose = !clause.is_reversed || (clause.starts_clause && is_owners_own_text);

            if !is_owners_own_text && is_title_of_list(outline, line, &clause) {
                self.read_dependencies_below(outline, names, owner, &clause, line_index);
            } else if introduces_list {
                self.read_listed_dependencies(names, owner, &clause, line.number);
            } else if clause.is_negated {
                // "(no dependencies)" in a title declares that there are none.
                if clause.in_brackets && is_owners_own_text && !clause.is_reversed {
                    self.declared.insert(owner);
                }
            } else if is_task && is_trusted_in_prose {
                self.read_dependencies_in_prose(names, owner, &clause, line.number);
            }
        }
    }

    /// Reads the dependencies that are listed below a title such as "Depends on:". `clause` is the title.
    fn read_dependencies_below(
        &mut self,
        outline: &Outline<'_>,
        names: &NodeNames,
        owner: usize,
        clause: &MarkedClause<'_>,
        line_index: usize,
    ) {
        for (line, value) in values_below(outline, line_index) {
            let mentions = mentions_in_list(names, value, owner);
            self.record(names, Referent::Span(owner, owner), &mentions, clause, Coverage::from_position(clause), line);
        }
    }

    /// Reads a clause whose marker introduces a list: "Depends on: 1, 2" or "(after api)".
    fn read_listed_dependencies(&mut self, names: &NodeNames, owner: usize, clause: &MarkedClause<'_>, line: u32) {
        let mut mentions = mentions_in_list(names, clause.value, owner);
        // A word such as "lunch" in "(after lunch)" is reported as unknown only if tasks have names to misspell.
        if !clause.is_label() && names.with_name.is_empty() {
            mentions.unknown.clear();
        }
        // Only a label with a value, as in "Depends on: none", can declare that there are no dependencies.
        if !clause.is_label() || clause.value.trim().is_empty() {
            mentions.is_nothing = false;
        }
        self.record(names, Referent::Span(owner, owner), &mentions, clause, Coverage::from_position(clause), line);
    }

    /// Reads a clause whose marker is part of a sentence, such as "Do this after Task 2".
    fn read_dependencies_in_prose(&mut self, names: &NodeNames, owner: usize, clause: &MarkedClause<'_>, line: u32) {
        let mut mentions = mentions_in_prose(names, clause.value, owner);
        if !clause.is_explicit {
            // A vague marker such as "after" often has another meaning, so unknown references are not reported.
            mentions.unknown.clear();
            if !clause.is_reversed {
                // "Remove this after Task 9" describes a later task.
                mentions.found.retain(|found| matches!(*found, Referent::Span(_, last) if last < owner));
            }
        }

        // A sentence never counts as the complete list of the task's dependencies.
        mentions.is_nothing = false;
        self.record(names, Referent::Span(owner, owner), &mentions, clause, Coverage::Partial, line);
    }

    /// Reads "Phase 2: depends on Phase 1" or "A → B". Returns false if the line does not start with a task or phase.
    fn read_sentence(&mut self, names: &NodeNames, text: &str, line: u32) -> bool {
        let clauses = clauses(text);
        let Some(first) = clauses.first() else { return graphs::read_arrows(self, names, text, line) };

        // "Do not start Phase 3 before Phase 2" means the opposite of its marker, so a negated part is not a subject.
        // "don" is the first word of "don't".
        // The sentence of the marker comes first, because an earlier one may be about other tasks.
        let sentences = text[..first.start].rsplit(". ");
        let parts = sentences.flat_map(|sentence| sentence.split([':', '：']));
        let mut parts = parts.filter(|part| !words::mentions("not|never|don|cannot", part));
        let subjects = parts.find_map(|part| {
            let found = mentions_in_list(names, part, ROOT).found;
            (!found.is_empty()).then_some(found)
        });
        let Some(subjects) = subjects else { return false };

        for clause in clauses {
            for &subject in &subjects {
                let Referent::Span(from, _) = subject else { continue };
                let mut mentions = if clause.is_negated {
                    Mentions { is_nothing: true, ..Mentions::default() }
                } else {
                    mentions_in_list(names, clause.value, from)
                };
                // Once the line has given a dependency, the prose in its other clauses is not reported as lost.
                if self.list.last().is_some_and(|last| last.line == line) {
                    mentions.prose.clear();
                }
                self.record(names, subject, &mentions, &clause, Coverage::Complete, line);
            }
        }
        true
    }

    /// Reads a row of a table with a column such as "Depends on".
    fn read_row(&mut self, outline: &Outline<'_>, names: &NodeNames, row: usize) {
        let Some((header, cells)) = outline.cells(row) else { return };
        // A row that is not a task belongs to an overview table, and its first cell names a task or phase.
        let row_is_task = names.members.contains_key(&row);
        for (name, cell) in header.iter().zip(cells).skip(1) {
            let Some(is_reversed) = column_direction(name) else { continue };
            let subjects =
                if row_is_task { vec![Referent::Span(row, row)] } else { subjects_of_row(names, header, cells) };

            // The cell is read as if it were the line "Depends on: ..".
            let clause = MarkedClause {
                start: 0,
                value: cell,
                is_explicit: true,
                is_reversed,
                is_negated: false,
                has_colon: true,
                starts_clause: true,
                in_brackets: false,
            };

            let value = if row_is_task { cell.clone() } else { with_noun(&header[0], cell) };
            for subject in subjects {
                let mentions = mentions_in_list(names, &value, row);
                self.record(names, subject, &mentions, &clause, Coverage::Complete, outline.nodes[row].line);
            }
        }
    }
}

/// The node of the whole document. If it is passed as `from`, an ambiguous name means the first node with that name.
const ROOT: usize = 0;

/// Resolves a text of the node `from` that is known to list tasks or phases.
fn mentions_in_list<'t>(names: &NodeNames, text: &'t str, from: usize) -> Mentions<'t> {
    names.mentions(text, from, true)
}

/// Resolves a text of the node `from` that may be prose.
fn mentions_in_prose<'t>(names: &NodeNames, text: &'t str, from: usize) -> Mentions<'t> {
    names.mentions(text, from, false)
}

/// Splits a line where a marker has a subject of its own: "Task 4 depends on 3, and task 5 depends on 2".
fn split_at_subjects<'t>(names: &NodeNames, text: &'t str) -> Vec<&'t str> {
    let mut sentences = Vec::new();
    let mut start = 0;
    for pair in clauses(text).windows(2) {
        let between = &text[pair[0].start..pair[1].start];
        let Some(separator) = [". ", "; ", ", "].into_iter().find_map(|separator| between.rfind(separator)) else {
            continue;
        };

        // In "depends on Task 1, Task 2 and blocks Task 5", the subject stays the same.
        let subject = between[separator + 2..].trim_start_matches("and ");
        let is_subject = !pair[1].starts_clause
            && !subject.trim_end().ends_with(" and")
            && !mentions_in_prose(names, subject, ROOT).found.is_empty();
        if is_subject {
            sentences.push(&text[start..pair[0].start + separator]);
            start = pair[1].start - subject.len();
        }
    }
    sentences.push(&text[start..]);
    sentences
}

/// Returns true if `clause` is the title of a list of dependencies, as in `Depends on:` or `### Dependencies`.
fn is_title_of_list(outline: &Outline<'_>, line: &TextLine<'_>, clause: &MarkedClause<'_>) -> bool {
    let text = text_of(outline, line);
    let starts_line = clause.starts_clause && !text[..clause.start].contains(char::is_alphanumeric);
    if !starts_line {
        return false;
    }

    // A dash is a value too: it stands for "none".
    let has_value = clause.value.contains(|c: char| c.is_alphanumeric() || "-—–".contains(c));
    let node = &outline.nodes[line.node];
    let is_heading_without_colon = node.is_heading() && node.line == line.number && !clause.has_colon;
    !has_value || (is_heading_without_colon && words::is_about_order(text))
}

/// Returns the line of a text that seems to state an order. That is the first section about order that mentions a
/// task, or else the first line that says that tasks can overlap.
fn find_apparent_order(outline: &Outline<'_>, names: &NodeNames, scopes: &[Scope]) -> Option<u32> {
    let mut order_sections = BTreeSet::new();
    for line in &outline.lines {
        if let Some(section) = scopes[line.node].order_section
            && names_dependency(names, text_of(outline, line))
        {
            order_sections.insert(section);
        }
    }
    if let Some(&section) = order_sections.first() {
        return Some(outline.nodes[section].line);
    }

    // What the title of a parallel section says is followed.
    let overlap_line = outline.lines.iter().find(|line| {
        states_overlap(names, text_of(outline, line)) && !parallel::starts_group(&outline.nodes[line.node])
    });
    overlap_line.map(|line| line.number)
}

/// Returns the text of a line, without the bullet or checkbox if the line starts a node.
fn text_of<'a>(outline: &Outline<'a>, line: &TextLine<'a>) -> &'a str {
    let node = &outline.nodes[line.node];
    if node.line == line.number { node.text } else { line.text }
}

/// Returns the scope of each node.
fn find_scopes(outline: &Outline<'_>, tasks: &[usize], names: &NodeNames) -> Vec<Scope> {
    let mut scopes = vec![Scope::default(); outline.nodes.len()];
    for (index, node) in outline.nodes.iter().enumerate().skip(1) {
        let mut scope = scopes[node.parent];
        let is_title = node.is_heading() || node.kind == OutlineKind::LeadIn;
        let is_in_task = scope.owner.is_some_and(|owner| tasks.binary_search(&owner).is_ok());

        if names.members.contains_key(&index) {
            scope = Scope { owner: Some(index), order_section: None };
        } else if is_title && !is_in_task && index != outline.title {
            // A second heading "Phase 2" elsewhere in the file describes that phase too.
            if node.is_heading()
                && let Some(same_label) = names.with_label(node.text)
            {
                scope.owner = Some(same_label);
            }
            if scope.order_section.is_none() && words::is_about_order(node.text) {
                scope.order_section = Some(index);
            }
        }
        scopes[index] = scope;
    }
    scopes
}

/// Returns true if a marker in the text is followed by a task or phase.
fn names_dependency(names: &NodeNames, text: &str) -> bool {
    clauses(text).iter().any(|clause| !mentions_in_list(names, clause.value, ROOT).found.is_empty())
}

/// Recognises "Phases 2 and 3 can run in parallel".
fn states_overlap(names: &NodeNames, text: &str) -> bool {
    let mut claims = text.split(". ").filter(|sentence| claims_overlap(sentence));
    claims.any(|sentence| match mentions_in_prose(names, sentence, ROOT).found[..] {
        [] => false,
        // A single task must be parallel "with" something.
        [Referent::Span(first, last)] if first == last => words::mentions("with", sentence),
        _ => true,
    })
}

fn claims_overlap(sentence: &str) -> bool {
    const PARALLEL: &str =
        "in parallel|parallelizable|parallelized|independent|concurrently|并行|並行|並列|병렬|параллельн";
    words::mentions(PARALLEL, sentence) && !words::mentions("not|cannot|never", sentence)
}

/// Returns the tasks or phases that a row of an overview table is about.
pub(super) fn subjects_of_row(names: &NodeNames, header: &[String], cells: &[String]) -> Vec<Referent> {
    let (Some(column), Some(cell)) = (header.first(), cells.first()) else { return Vec::new() };
    let subject = with_noun(column, cell);
    let before_colon = subject.split(':').next().unwrap_or_default();
    mentions_in_list(names, before_colon, ROOT).found
}

/// Turns `2` in a table of phases into `Phase 2`.
fn with_noun(column: &str, cell: &str) -> String {
    let is_bare = cell.starts_with(|c: char| c.is_ascii_digit()) && words::is_stage_prefix(column);
    if is_bare { format!("{column} {cell}") } else { cell.to_owned() }
}

/// Returns the values below a label that is alone on its line, each with its line number. The values are either the
/// bullets under the label, or the single line of text that follows it.
fn values_below<'a>(outline: &Outline<'a>, line_index: usize) -> Vec<(u32, &'a str)> {
    let label = &outline.lines[line_index];
    let label_starts_node = outline.nodes[label.node].line == label.number;

    let mut values = Vec::new();
    for line in &outline.lines[line_index + 1..] {
        let node = &outline.nodes[line.node];
        let is_bullet = node.kind == OutlineKind::Bullet && node.line == line.number;
        if is_bullet && node.parent == label.node {
            values.push((line.number, node.text));
            continue;
        }

        let is_text_of_label = label_starts_node && line.node == label.node;
        if is_text_of_label && values.is_empty() {
            return vec![(line.number, line.text)];
        }

        // Bullets that are nested more deeply are skipped. Any other line ends the list.
        let is_nested_bullet = is_bullet && node.parent > label.node;
        if !is_nested_bullet {
            break;
        }
    }
    values
}
