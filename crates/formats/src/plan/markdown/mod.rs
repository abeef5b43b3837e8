//! Markdown plans. This file builds the outline: a tree of headings, list items and table rows.
//!
//! `sets` lists the groups of nodes that could be the tasks, `candidates` says which are plausible, and `choice`
//! picks one with the help of `nesting` and `rivals`.
//! `statements` collects the stated dependencies, `entries` writes the tasks to the draft, and `order` adds the order
//! that the plan only implies.
//! Each line has a *rank*, which decides how nodes nest: a node lies within the nearest node above it that has a lower
//! rank. The rank of a heading is its level. Paragraphs rank higher than headings, and list items higher still.
//!
//! pulldown-cmark finds the blocks. List items are matched line by line, as the planning tools do, because their files
//! use marks (`[~]`, `[ ]*`) and indentation that are not task lists in standard Markdown.

mod box_label;
mod candidates;
pub(super) mod choice;
pub(super) mod describe;
pub(super) mod dialect;
pub(super) mod entries;
mod files;
mod graphs;
mod label;
mod left_out;
mod lists;
mod markers;
pub(super) mod names;
mod nesting;
pub(super) mod order;
mod owners;
mod parallel;
mod rivals;
mod sets;
pub(super) mod stated;
mod statements;
mod status;
mod waves;
pub(super) mod words;

use std::collections::BTreeSet;
use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd};

use box_label::BoxLabel;
use label::Label;

/// The heading level of a numbered paragraph such as `**Step 1: ..**`.
const BOLD_LEVEL: u8 = 7;
/// List items that are nested deeper than this become siblings.
const MAX_DEPTH: usize = 30;
/// The rank of a lead-in or an unindented paragraph: higher than all headings and lower than all list items.
const PARAGRAPH_RANK: usize = BOLD_LEVEL as usize + 1;
/// The rank of a list item, to which its indentation is added.
const LIST_RANK: usize = PARAGRAPH_RANK + 1;
/// The number of columns that a tab indents.
const TAB_WIDTH: usize = 4;
/// A bullet with children can be the title of a section that is not work if it has fewer bytes than this.
const BULLET_TITLE_BYTES: usize = 40;
/// A line that ends in a colon or in emphasis is a lead-in if it has fewer bytes than this.
const LEAD_IN_BYTES: usize = 80;
/// Any other line is a lead-in if it names work and has fewer bytes than this.
const BARE_LEAD_IN_BYTES: usize = 24;
/// Words that start a remark between the items of a list.
const NOTE_WORDS: &str = "note|notes|nb|important|warning|caution|tip|reminder";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum OutlineKind {
    /// The document itself, which is node 0.
    Root,
    Heading(u8),
    /// A line that introduces a list, such as `**Files:**`.
    LeadIn,
    Checkbox,
    Numbered,
    Bullet,
    /// A row of the table with this index.
    Row(usize),
}

impl OutlineKind {
    fn heading_level(self) -> Option<u8> {
        if let OutlineKind::Heading(level) = self { Some(level) } else { None }
    }
}

struct OutlineNode<'a> {
    kind: OutlineKind,
    line: u32,
    /// The text without bullet or checkbox; for a row, the cell that names it.
    text: &'a str,
    label: Option<Label<'a>>,
    /// The text between the brackets of a checkbox.
    mark: &'a str,
    parent: usize,
    /// The nearest heading above, or the root.
    section: usize,
    /// The index after the last descendant.
    end: usize,
    /// The index of the node's first line in `Outline::lines`.
    first_line: usize,
    /// The node, itself or an ancestor, that makes this one an *aside*: a part of the plan that is not work, such as
    /// "Risks". The checks of a task are asides too, and have their parent here.
    aside: Option<usize>,
    /// For an item within another item, the label that it stands under.
    box_label: Option<BoxLabel>,
}

impl<'a> OutlineNode<'a> {
    fn is_heading(&self) -> bool {
        matches!(self.kind, OutlineKind::Heading(_))
    }

    /// Returns true for an item that can have checks. A plain bullet is more often a category, such as "Backend".
    fn can_have_checks(&self) -> bool {
        matches!(self.kind, OutlineKind::Checkbox | OutlineKind::Numbered)
    }

    /// Returns the text after the label.
    fn title(&self) -> &'a str {
        self.label.map_or(self.text, |label| label.rest)
    }

    /// Returns the word before the number, as in `Phase 2`; empty if there is none.
    fn prefix(&self) -> &'a str {
        self.label.map_or("", |label| label.prefix)
    }
}

/// A line that is neither blank, code nor a comment.
struct TextLine<'a> {
    /// The line number in the file, from 1.
    number: u32,
    text: &'a str,
    /// The node that starts on this line or holds it.
    node: usize,
}

/// The line and the cells of a table row.
type OutlineRow = (u32, Vec<String>);

#[derive(Default)]
pub(super) struct Outline<'a> {
    /// The nodes in the order of the file, so the descendants of a node follow it.
    nodes: Vec<OutlineNode<'a>>,
    lines: Vec<TextLine<'a>>,
    /// The heading that is the title of the document, or the root.
    title: usize,
    /// The nodes that are checkboxes.
    pub(super) checkboxes: Vec<usize>,
    /// Tables; the first row of each is its header.
    pub(super) tables: Vec<Vec<OutlineRow>>,
    /// The first line and the content of each code block.
    code: Vec<(u32, String)>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum LineKind {
    Text,
    /// A line of a fenced code block or an HTML comment, or the header of a table.
    Hidden,
    Heading(u8),
    Row(usize),
}

/// The node that a line starts, before it is placed in the tree.
#[derive(Clone, Copy)]
struct NodeStart<'a> {
    kind: OutlineKind,
    /// The text between the brackets of a checkbox, or an empty string.
    mark: &'a str,
    text: &'a str,
}

/// A node that encloses the current line, and may still get children.
struct OpenNode {
    /// A later line with the same or a lower rank closes the node.
    rank: usize,
    index: usize,
}

/// The levels and prefixes of the numbered headings without a checkbox: `(2, "Phase")` for `## Phase 1`.
type HeadingSeries<'a> = BTreeSet<(u8, &'a str)>;

impl<'a> Outline<'a> {
    pub(super) fn new(text: &'a str) -> Outline<'a> {
        let mut outline = Outline::default();
        let kinds = outline.read_blocks(text);
        outline.read_lines(text, &kinds);
        outline.find_title();
        outline.name_assigned_rows();
        outline.mark_asides();
        outline.mark_checks();
        outline
    }

    /// Collects tables and code, and returns the kind of each line by its number.
    fn read_blocks(&mut self, text: &str) -> Vec<LineKind> {
        let line_breaks: Vec<usize> = text.match_indices('\n').map(|(offset, _)| offset).collect();
        let line_at = |offset: usize| line_breaks.partition_point(|&end| end < offset) + 1;
        let lines_of = |range: &Range<usize>| {
            // An empty range counts as the line on which it starts.
            let last_byte = range.end.max(range.start + 1) - 1;
            line_at(range.start)..=line_at(last_byte)
        };

        // Lines are numbered from 1, so element 0 is unused.
        let mut kinds = vec![LineKind::Text; line_breaks.len() + 2];
        let mut block_text = String::new();
        let mut cells = Vec::new();
        let mut rows = Vec::new();

        let start = front_matter_len(text);
        for (event, range) in Parser::new_ext(&text[start..], Options::ENABLE_TABLES).into_offset_iter() {
            let range = range.start + start..range.end + start;
            match event {
                Event::Start(Tag::Heading { level, .. }) => {
                    kinds[line_at(range.start)] = LineKind::Heading(level as u8);
                }
                Event::Start(Tag::HtmlBlock) if text[range.clone()].trim_start().starts_with("<!--") => {
                    kinds[lines_of(&range)].fill(LineKind::Hidden);
                }
                Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(_))) => {
                    kinds[lines_of(&range)].fill(LineKind::Hidden);
                    block_text.clear();
                }
                Event::Start(Tag::TableCell | Tag::CodeBlock(_)) => block_text.clear(),
                Event::Text(part) | Event::Code(part) => block_text.push_str(&part),
                Event::End(TagEnd::CodeBlock) => {
                    self.code.push((line_at(range.start) as u32, std::mem::take(&mut block_text)));
                }
                Event::End(TagEnd::TableCell) => cells.push(std::mem::take(&mut block_text)),
                Event::End(end @ (TagEnd::TableHead | TagEnd::TableRow)) => {
                    let line = line_at(range.start);
                    kinds[line] =
                        if end == TagEnd::TableRow { LineKind::Row(self.tables.len()) } else { LineKind::Hidden };
                    rows.push((line as u32, std::mem::take(&mut cells)));
                }
                Event::End(TagEnd::Table) => self.tables.push(std::mem::take(&mut rows)),
                _ => {}
            }
        }
        kinds
    }

    /// Builds the nodes and the lines from the text. `kinds` is the result of `read_blocks`.
    fn read_lines(&mut self, text: &'a str, kinds: &[LineKind]) {
        self.push(OutlineKind::Root, 0, "", 0);
        let mut open_nodes: Vec<OpenNode> = Vec::new();
        let front_matter_lines = text[..front_matter_len(text)].lines().count();
        let series: HeadingSeries<'_> = text.lines().zip(&kinds[1..]).filter_map(series_of_plain_heading).collect();

        for (raw, number) in text.lines().zip(1u32..) {
            let content = raw.trim();
            let kind = kinds[number as usize];
            // A rule such as `---` has no content, but an empty checkbox or table row has.
            let has_content = content.contains(char::is_alphanumeric) || content.contains(['[', '|']);
            if kind == LineKind::Hidden || !has_content {
                continue;
            }

            let indent = indentation(raw);
            let is_front_matter = number as usize <= front_matter_lines;
            let start = if is_front_matter { None } else { classify(content, kind, indent, &series) };
            let rank = nesting_rank(content, kind, indent, start);

            // A line closes the open nodes whose rank is at least its own.
            while open_nodes.last().is_some_and(|open| open.rank >= rank) {
                open_nodes.pop();
            }
            if start.is_some() {
                open_nodes.truncate(MAX_DEPTH);
            }

            let mut node = open_nodes.last().map_or(0, |open| open.index);
            if let Some(start) = start {
                node = self.push_line(start, number, content, node);
                open_nodes.push(OpenNode { rank, index: node });
            }
            self.lines.push(TextLine { number, text: content, node });
        }
        self.extend_nodes_over_descendants();
    }

    /// Appends the node that the line `content` starts, with its checkbox mark and list number. Returns its index.
    fn push_line(&mut self, start: NodeStart<'a>, line: u32, content: &'a str, parent: usize) -> usize {
        let index = self.push(start.kind, line, start.text, parent);
        let node = &mut self.nodes[index];
        node.mark = start.mark;

        // In `1. [ ] T001 ..`, the checkbox keeps the label in its text.
        let takes_list_number =
            start.kind == OutlineKind::Numbered || (start.kind == OutlineKind::Checkbox && node.label.is_none());
        if takes_list_number {
            node.label = label::of_list_item(content, start.text);
        }
        index
    }

    /// Sets the `end` of each node to the end of its last descendant.
    fn extend_nodes_over_descendants(&mut self) {
        for index in (1..self.nodes.len()).rev() {
            let parent = self.nodes[index].parent;
            let end = self.nodes[index].end;
            self.nodes[parent].end = self.nodes[parent].end.max(end);
        }
    }

    /// Appends a node below `parent`, and returns its index.
    fn push(&mut self, kind: OutlineKind, line: u32, text: &'a str, parent: usize) -> usize {
        let index = self.nodes.len();
        let section = self.nodes.get(parent).map_or(0, |above| if above.is_heading() { parent } else { above.section });
        let label = label::parse(text).filter(|label| matches!(kind, OutlineKind::Heading(_)) || label.is_distinct());
        let end = index + 1;
        let first_line = self.lines.len();

        self.nodes.push(OutlineNode {
            kind,
            line,
            text,
            label,
            mark: "",
            parent,
            section,
            end,
            first_line,
            aside: None,
            box_label: None,
        });

        if kind == OutlineKind::Checkbox {
            self.checkboxes.push(index);
        }
        index
    }

    /// Finds the title of the document: the first heading, if it has level 1. A numbered heading such as `# Phase 1`
    /// is the title only if it spans the rest of the file.
    fn find_title(&mut self) {
        let first = self.nodes.iter().position(OutlineNode::is_heading).unwrap_or(0);
        let heading = &self.nodes[first];
        let spans_rest_of_file = heading.end == self.nodes.len();
        if heading.kind == OutlineKind::Heading(1) && (spans_rest_of_file || heading.label.is_none()) {
            self.title = first;
        }
    }

    /// Names the rows of a table such as `Agent | Task` by their task. The first column stays the name if it numbers
    /// the rows, as `A1`, `A2` and `B1` do, and the tasks have no numbers of their own.
    fn name_assigned_rows(&mut self) {
        let mut rows = Vec::new();
        let mut assignees = BTreeSet::new();
        let mut are_ids = true;
        for (index, node) in self.nodes.iter().enumerate() {
            let Some(column) = self.cells(index).and_then(|(header, _)| words::assigned_task_column(header)) else {
                continue;
            };
            let mut cells = self.lines[node.first_line].text.trim_start_matches('|').split('|');
            let task = cells.nth(column).unwrap_or_default().trim();
            let task_label = label::parse(task).filter(Label::is_distinct);

            are_ids &= assignees.insert(node.text) && node.label.is_some() && task_label.is_none();
            rows.push((index, task, task_label));
        }

        if !are_ids {
            for (index, task, task_label) in rows {
                self.nodes[index].text = task;
                self.nodes[index].label = task_label;
            }
        }
    }

    /// Finds the label above each item that lies within another item, and sets aside the checkboxes that are checks.
    fn mark_checks(&mut self) {
        // The label that applies to the next child of each node.
        let mut labels: Vec<Option<BoxLabel>> = vec![None; self.nodes.len()];
        for line in &self.lines {
            let index = line.node;
            let node = &self.nodes[index];
            let parent = node.parent;
            if node.line != line.number {
                if node.can_have_checks() {
                    labels[index] = BoxLabel::after(labels[index], BoxLabel::of_line(line.text));
                }
                continue;
            }

            // An item with an id such as `1.2` is work under any label.
            let is_in_task = self.ancestors(index).any(|above| self.nodes[above].can_have_checks());
            if !is_in_task || node.label.is_some_and(|label| label.is_task_id()) {
                continue;
            }
            let is_checkbox = node.kind == OutlineKind::Checkbox;
            let own_label = if is_checkbox { BoxLabel::of_checkbox(node.text) } else { BoxLabel::of_line(node.text) };
            labels[index] = BoxLabel::after(labels[parent], own_label);
            // A bullet without children labels the items that follow it.
            if !is_checkbox && node.end == index + 1 {
                labels[parent] = labels[index];
            }

            let node = &mut self.nodes[index];
            node.box_label = labels[index];
            if is_checkbox && node.box_label == Some(BoxLabel::Checks) {
                node.aside = node.aside.or(Some(parent));
            }
        }
    }

    /// Marks the sections that are not work, such as "Risks".
    fn mark_asides(&mut self) {
        for index in 1..self.nodes.len() {
            let node = &self.nodes[index];

            // "Phase 2" and "Tasks" are work even below a heading such as "Overview".
            let resumes_work = |aside: usize| {
                node.is_heading() && words::resumes_work(self.nodes[aside].text, node.text, node.prefix())
            };
            let inherited = self.nodes[node.parent].aside.filter(|&aside| !resumes_work(aside));
            self.nodes[index].aside =
                if inherited.is_none() && self.starts_aside(index) { Some(index) } else { inherited };
        }
    }

    /// Returns true if a node is the title of a part of the plan that is not work.
    fn starts_aside(&self, index: usize) -> bool {
        if index == self.title {
            return false;
        }

        let node = &self.nodes[index];
        let has_children = node.end > index + 1;
        match node.kind {
            OutlineKind::Heading(_) => words::is_aside_heading(node.text, node.label),
            OutlineKind::LeadIn => words::is_aside_heading(node.text, None) && !self.is_note_within_list(index),
            OutlineKind::Bullet if has_children && node.text.len() < BULLET_TITLE_BYTES => {
                words::is_aside_heading(node.text, None)
            }
            _ => false,
        }
    }

    /// Returns true for a line such as `**Note:**` after which a numbered list goes on with its next number.
    fn is_note_within_list(&self, index: usize) -> bool {
        let node = &self.nodes[index];
        let is_note = words::split(node.text).next().is_some_and(|word| words::is_listed(NOTE_WORDS, &word));
        if !is_note || node.end == index + 1 {
            return false;
        }

        // The node before the note can be a detail of the last item, so the outermost item counts.
        let earlier = std::iter::once(index - 1).chain(self.ancestors(index - 1));
        let last_item = earlier.filter(|&item| self.nodes[item].kind == OutlineKind::Numbered).last();
        last_item.is_some_and(|item| self.are_numbered_consecutively(&[item, index + 1]))
    }

    /// Returns true if the items are numbered consecutively across phases. The numbers of steps restart instead.
    fn are_numbered_consecutively(&self, items: &[usize]) -> bool {
        let number = |node: usize| self.nodes[node].label.and_then(|label| label.number.parse::<u32>().ok());
        items.windows(2).all(|pair| number(pair[0]).is_some_and(|first| number(pair[1]) == first.checked_add(1)))
    }

    /// Returns the ancestors of a node, nearest first, without the root.
    fn ancestors(&self, node: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(self.nodes[node].parent), |&above| Some(self.nodes[above].parent))
            .take_while(|&above| above != 0)
    }

    /// Returns the lines of a node and its descendants.
    fn lines_in(&self, node: usize) -> &[TextLine<'a>] {
        self.lines_between(node, self.nodes[node].end)
    }

    /// Returns the lines of a node up to its first heading or checkbox.
    fn introduction(&self, node: usize) -> &[TextLine<'a>] {
        let end = self.nodes[node].end;
        let first_part = (node + 1..end)
            .find(|&below| self.nodes[below].is_heading() || self.nodes[below].kind == OutlineKind::Checkbox);
        self.lines_between(node, first_part.unwrap_or(end))
    }

    /// Returns the lines from the node `first` up to, but not including, the node `end`.
    fn lines_between(&self, first: usize, end: usize) -> &[TextLine<'a>] {
        let start = self.nodes[first].first_line;
        let stop = self.nodes.get(end).map_or(self.lines.len(), |next| next.first_line);
        let lines = &self.lines[start..stop];
        // A paragraph after a list belongs to the enclosing section, whose node comes before `first`.
        let first_outer_line = lines.iter().position(|line| line.node < first);
        &lines[..first_outer_line.unwrap_or(lines.len())]
    }

    /// Returns the header and the cells of a table row.
    fn cells(&self, node: usize) -> Option<(&[String], &[String])> {
        let OutlineKind::Row(table) = self.nodes[node].kind else { return None };
        let rows = self.tables.get(table)?;
        let row = rows.binary_search_by_key(&self.nodes[node].line, |(line, _)| *line).ok()?;
        let (_, header) = &rows[0];
        let (_, cells) = &rows[row];
        Some((header, cells))
    }

    /// Returns true if `node` is one of the ascending `tasks` or lies below one.
    fn is_covered(&self, tasks: &[usize], node: usize) -> bool {
        std::iter::once(node).chain(self.ancestors(node)).any(|node| tasks.binary_search(&node).is_ok())
    }

    /// Returns those of the ascending `nodes` that contain none of the others.
    fn leaves(&self, nodes: &[usize]) -> Vec<usize> {
        nodes.iter().copied().filter(|&node| self.below(node, nodes).is_empty()).collect()
    }

    /// Returns the part of the sorted list `nodes` that consists of descendants of `node`.
    fn below<'n>(&self, node: usize, nodes: &'n [usize]) -> &'n [usize] {
        let end = self.nodes[node].end;
        let first_below = nodes.partition_point(|&other| other <= node);
        let first_after = nodes.partition_point(|&other| other < end);
        &nodes[first_below..first_after]
    }
}

/// Returns the length in bytes of the YAML front matter.
fn front_matter_len(text: &str) -> usize {
    let Some(rest) = text.strip_prefix("---\n") else { return 0 };
    let has_key = rest.lines().next().is_some_and(|line| line.starts_with(char::is_alphabetic) && line.contains(':'));
    match rest.find("\n---") {
        Some(end) if has_key => "---\n".len() + end + "\n---".len(),
        _ => 0,
    }
}

/// Returns the level and the prefix of a numbered heading that has no checkbox.
fn series_of_plain_heading<'a>((line, kind): (&'a str, &LineKind)) -> Option<(u8, &'a str)> {
    let &LineKind::Heading(level) = kind else { return None };
    let text = line.trim_matches(['#', ' ']);
    if checkbox(without_bullet(text).unwrap_or(text)).is_some() {
        return None;
    }
    Some((level, label::parse(text)?.prefix))
}

/// Returns the number of columns by which a line is indented.
fn indentation(line: &str) -> usize {
    line.chars().take_while(|c| c.is_whitespace()).map(|c| if c == '\t' { TAB_WIDTH } else { 1 }).sum()
}

/// Returns the rank of a line. `start` is the node that the line starts, if any.
fn nesting_rank(content: &str, kind: LineKind, indent: usize, start: Option<NodeStart<'_>>) -> usize {
    if let LineKind::Heading(level) = kind {
        return usize::from(level);
    }
    match start.map(|start| start.kind) {
        Some(OutlineKind::Heading(level)) => usize::from(level),
        Some(OutlineKind::LeadIn) => PARAGRAPH_RANK,
        None if indent == 0 && !content.starts_with('|') => PARAGRAPH_RANK,
        _ => LIST_RANK + indent,
    }
}

/// Returns the node that a line starts, or `None` for running text.
fn classify<'a>(content: &'a str, kind: LineKind, indent: usize, series: &HeadingSeries<'_>) -> Option<NodeStart<'a>> {
    let item = without_bullet(content);
    if let Some((mark, text)) = item.and_then(checkbox) {
        return Some(NodeStart { kind: OutlineKind::Checkbox, mark, text });
    }
    // A box without a bullet must be a plain one, because `[a]` or `[*]` can start any line.
    if let Some((mark @ ("" | "x" | "X"), text)) = checkbox(content).filter(|(_, text)| !text.is_empty()) {
        return Some(NodeStart { kind: OutlineKind::Checkbox, mark, text });
    }
    if let LineKind::Heading(level) = kind {
        return Some(classify_heading(content, level, series));
    }
    if let LineKind::Row(table) = kind {
        let first_cell = content.trim_start_matches('|').split('|').next()?.trim();
        return Some(NodeStart { kind: OutlineKind::Row(table), mark: "", text: first_cell });
    }

    // A bullet needs a space after it, unlike the star of `*emphasis*`.
    if let Some(text) = item
        && content.strip_suffix(text).is_some_and(|bullet| bullet.ends_with([' ', '\t']))
    {
        let kind = if content.starts_with(['-', '*', '+']) { OutlineKind::Bullet } else { OutlineKind::Numbered };
        return Some(NodeStart { kind, mark: "", text });
    }

    if indent > 0 {
        return None;
    }
    Some(NodeStart { kind: classify_paragraph(content)?, mark: "", text: content })
}

/// Classifies a heading. A heading with a box is a checkbox, unless it belongs to one of the `series`.
fn classify_heading<'a>(content: &'a str, level: u8, series: &HeadingSeries<'_>) -> NodeStart<'a> {
    let text = content.trim_matches(['#', ' ']);
    let Some((mark, text)) = checkbox(without_bullet(text).unwrap_or(text)) else {
        return NodeStart { kind: OutlineKind::Heading(level), mark: "", text };
    };

    let is_in_series = label::parse(text).is_some_and(|label| series.contains(&(level, label.prefix)));
    let kind = if is_in_series { OutlineKind::Heading(level) } else { OutlineKind::Checkbox };
    NodeStart { kind, mark, text }
}

/// Recognises an unindented line that serves as a title, such as `**Step 1: Build**` or `Files:`.
fn classify_paragraph(content: &str) -> Option<OutlineKind> {
    if content.starts_with("**") && label::parse(content).is_some_and(|label| label.is_separated) {
        return Some(OutlineKind::Heading(BOLD_LEVEL));
    }

    let is_punctuated_title = content.len() < LEAD_IN_BYTES && content.ends_with([':', '：', '*']);
    let is_bare_title = content.len() < BARE_LEAD_IN_BYTES && words::is_work(content);
    (is_punctuated_title || is_bare_title).then_some(OutlineKind::LeadIn)
}

/// Returns the text after `-`, `*`, `+`, `1.` or `1)`, or `None` if the line starts otherwise.
fn without_bullet(line: &str) -> Option<&str> {
    let unnumbered = line.trim_start_matches(|c: char| c.is_ascii_digit());
    let bullets: &[char] = if unnumbered.len() < line.len() { &['.', ')'] } else { &['-', '*', '+'] };
    unnumbered.strip_prefix(bullets).map(str::trim_start)
}

/// Splits `[x] text` into its mark and its text. `[P]`, the footnote `[1]` and the link `[x](..)` are not checkboxes.
fn checkbox(text: &str) -> Option<(&str, &str)> {
    let (mark, rest) =
        text.strip_prefix('[')?.split_once(']').filter(|(_, rest)| !rest.starts_with(['(', '[', ':']))?;
    // U+FE0F is the invisible variation selector that may follow an emoji.
    let mark = mark.trim().trim_end_matches('\u{fe0f}');

    let is_word =
        ["done", "wip", "todo", "blocked", "skip", "skipped"].iter().any(|word| mark.eq_ignore_ascii_case(word));
    let is_symbol = mark.chars().count() <= 1 && mark != "P" && !mark.starts_with(|c: char| c.is_ascii_digit());
    if !is_word && !is_symbol {
        return None;
    }

    // Kiro marks optional tasks with a star.
    let text = rest.strip_prefix("* ").or(rest.strip_prefix("\\* ")).unwrap_or(rest);
    Some((mark, text.trim()))
}
