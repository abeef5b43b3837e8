//! The outline of a Markdown plan: checkboxes, headings, tables and code blocks.
//!
//! pulldown-cmark finds the blocks. Checkboxes are matched line by line, as the planning tools do, because their files use
//! marks (`[~]`, `[ ]*`) and indentation that are not task lists in standard Markdown.

use std::collections::BTreeMap;

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd};

/// A checkbox or a heading.
#[derive(Clone, Debug, Default)]
pub(super) struct OutlineItem<'a> {
    pub(super) line: u32,
    pub(super) text: &'a str,
    pub(super) is_ticked: bool,
    /// The index of the enclosing checkbox.
    pub(super) parent: Option<usize>,
    /// The line of the nearest heading above.
    pub(super) heading: u32,
    /// The line and text of the nearest heading that starts a section or phase.
    pub(super) section: (u32, &'a str),
    /// The lines below that belong to it, with their numbers.
    pub(super) body: Vec<(u32, &'a str)>,
}

/// The line and the cells of a table row.
pub(super) type OutlineRow = (u32, Vec<String>);

#[derive(Default)]
pub(super) struct Outline<'a> {
    pub(super) checkboxes: Vec<OutlineItem<'a>>,
    pub(super) headings: Vec<OutlineItem<'a>>,
    /// Tables; the first row of each is its header.
    pub(super) tables: Vec<Vec<OutlineRow>>,
    /// The first line and the content of each fenced code block.
    pub(super) code: Vec<(u32, String)>,
}

enum LineKind {
    Hidden,
    Heading(usize),
}

impl<'a> Outline<'a> {
    pub(super) fn new(text: &'a str) -> Outline<'a> {
        let mut outline = Outline::default();
        let kinds = outline.read_blocks(text);
        outline.read_lines(text, &kinds);
        outline
    }

    fn read_blocks(&mut self, text: &str) -> BTreeMap<u32, LineKind> {
        let breaks: Vec<usize> = text.match_indices('\n').map(|(offset, _)| offset).collect();
        let line_at = |offset: usize| breaks.partition_point(|&end| end < offset) as u32 + 1;
        let (mut kinds, mut content) = (BTreeMap::new(), String::new());
        let (mut cells, mut rows) = (Vec::new(), Vec::new());
        for (event, range) in Parser::new_ext(text, Options::ENABLE_TABLES).into_offset_iter() {
            let line = line_at(range.start);
            let hidden = (line..=line_at(range.end.saturating_sub(1))).map(|line| (line, LineKind::Hidden));
            match event {
                Event::Start(Tag::Heading { level, .. }) => kinds.extend([(line, LineKind::Heading(level as usize))]),
                Event::Start(Tag::HtmlBlock) if text[range].trim_start().starts_with("<!--") => kinds.extend(hidden),
                Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(_))) => {
                    kinds.extend(hidden);
                    content.clear();
                }
                Event::Start(Tag::TableCell | Tag::CodeBlock(_)) => content.clear(),
                Event::Text(part) | Event::Code(part) => content.push_str(&part),
                Event::End(TagEnd::CodeBlock) => self.code.push((line, std::mem::take(&mut content))),
                Event::End(TagEnd::TableCell) => cells.push(std::mem::take(&mut content)),
                Event::End(TagEnd::TableHead | TagEnd::TableRow) => rows.push((line, std::mem::take(&mut cells))),
                Event::End(TagEnd::Table) => self.tables.push(std::mem::take(&mut rows)),
                _ => {}
            }
        }
        kinds
    }

    fn read_lines(&mut self, text: &'a str, kinds: &BTreeMap<u32, LineKind>) {
        let (mut heading, mut section) = (0, (0, ""));
        // The indentation and index of the checkboxes that enclose the current line.
        let mut open: Vec<(usize, usize)> = Vec::new();
        for (raw, line) in text.lines().zip(1..).filter(|(raw, _)| !raw.trim().is_empty()) {
            let mut content = raw.trim();
            let mut found = without_bullet(content).and_then(checkbox);
            match kinds.get(&line) {
                Some(LineKind::Hidden) => continue,
                Some(&LineKind::Heading(level)) if found.is_none() => {
                    content = content.trim_matches(['#', ' ']);
                    found = checkbox(without_bullet(content).unwrap_or(content));
                    open.clear();
                    if found.is_none() {
                        self.headings.push(OutlineItem { line, text: content, section, ..OutlineItem::default() });
                        heading = line;
                        if level <= 2 || content.starts_with("Phase") {
                            section = (line, content);
                        }
                    }
                }
                _ => self.headings.last_mut().into_iter().for_each(|heading| heading.body.push((line, content))),
            }
            let indent = raw.chars().take_while(|c| c.is_whitespace()).map(|c| if c == '\t' { 4 } else { 1 }).sum();
            open.retain(|&(outer, _)| outer < indent);
            let parent = open.last().map(|&(_, index)| index);
            if let Some((is_ticked, text)) = found {
                open.push((indent, self.checkboxes.len()));
                self.checkboxes.push(OutlineItem { line, text, is_ticked, parent, heading, section, body: Vec::new() });
            } else if let Some(parent) = parent {
                self.checkboxes[parent].body.push((line, content));
            }
        }
    }
}

fn without_bullet(line: &str) -> Option<&str> {
    let unnumbered = line.trim_start_matches(|c: char| c.is_ascii_digit());
    let bullets: &[char] = if unnumbered.len() < line.len() { &['.', ')'] } else { &['-', '*', '+'] };
    unnumbered.strip_prefix(bullets).map(str::trim_start)
}

/// Splits `[x] text` into its state and its text. `[P]` and the link `[x](..)` are not checkboxes.
fn checkbox(text: &str) -> Option<(bool, &str)> {
    let (mark, rest) = text.strip_prefix('[')?.split_once(']').filter(|(_, rest)| !rest.starts_with('('))?;
    let is_ticked = match mark.trim() {
        "x" | "X" | "✓" | "✔" | "✅" => true,
        "" | "~" | "-" | "/" | ">" | "!" | "?" => false,
        _ => return None,
    };
    // Kiro marks optional tasks with a star.
    Some((is_ticked, rest.strip_prefix("* ").or(rest.strip_prefix("\\* ")).unwrap_or(rest).trim()))
}
