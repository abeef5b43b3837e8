//! YAML parser: bytes to a [`Node`], with limits on size, nesting and number of values.

use std::collections::{BTreeMap, BTreeSet};

use serde_yaml::granit_parser::{ErrorKind, Event, Marker, Parser, ScalarStyle, ScanError, Tag, options};

use crate::problem::{Problem, Problems, one_line};
use crate::scenario::syntax::commas;
use crate::scenario::syntax::node::{Node, NodeKey, NodeKind};
use crate::table::encoding;

/// Largest file, bytes.
pub const MAX_BYTES: usize = 4_000_000;
/// Deepest nesting of lists and maps.
pub const MAX_NESTING: usize = 64;
/// Most values; a value repeated by an alias counts each time.
pub const MAX_NODES: usize = 2_000_000;

/// The key whose value is a map, or a list of maps, to copy keys from.
const MERGE_KEY: &str = "<<";

/// Parses one YAML document. `file` is its name in messages.
///
/// # Errors
///
/// The first problem: YAML can't be parsed beyond it.
pub(in crate::scenario) fn read(file: &str, bytes: &[u8]) -> Result<Node, Problems> {
    let fail = |error| problems(file, error);
    if bytes.len() > MAX_BYTES {
        let message = format!("{} bytes; the limit is {MAX_BYTES}", bytes.len());
        return Err(fail(("too-large", 0, message)));
    }

    let text = encoding::decode(file, bytes)?;

    // Text that does not parse gets a second chance without the marks that copying and pasting leaves.
    let mut root = match build(&text) {
        Ok(root) => root,
        Err(error) => match without_paste_marks(&text) {
            Some(cleaned) => build(&cleaned).map_err(fail)?,
            None => return Err(fail(error)),
        },
    };
    commas::rejoin(&mut root);
    Ok(root)
}

/// Parses YAML that this program has written, such as the scenario for a plan. [`MAX_BYTES`] does not apply.
pub(in crate::scenario) fn read_generated(file: &str, text: &str) -> Result<Node, Problems> {
    build(text).map_err(|error| problems(file, error))
}

fn problems(file: &str, (code, line, message): ParseError) -> Problems {
    Problems::one(Problem::new(code, file, line, "", message, ""))
}

/// Removes the code fences and no-break spaces of text that was copied from a chat or a web page; `None` if it has
/// none.
fn without_paste_marks(text: &str) -> Option<String> {
    const NO_BREAK_SPACE: char = '\u{a0}';
    if !text.contains("```") && !text.contains(NO_BREAK_SPACE) {
        return None;
    }
    let lines: Vec<&str> = text.lines().map(|line| if line.starts_with("```") { "" } else { line }).collect();
    Some(lines.join("\n").replace(NO_BREAK_SPACE, " "))
}

/// Why parsing failed: the problem code, the line and the message.
type ParseError = (&'static str, u32, String);

fn build(text: &str) -> Result<Node, ParseError> {
    let options = options! {
        emit_comments: false,
        flow_nesting_limit: MAX_NESTING,
        block_nesting_limit: MAX_NESTING,
    };
    let mut builder = Builder::default();
    for next in Parser::new_from_str_with_options(text, options) {
        let (event, span) = next.map_err(|error| syntax_error(&error))?;
        builder.handle(event, span.start)?;
    }
    match builder.root {
        Some(root) if root.kind != NodeKind::Null => Ok(root),
        _ => Err(("empty", 0, "the document is empty".to_owned())),
    }
}

fn syntax_error(error: &ScanError) -> ParseError {
    let line = error.marker().line() as u32;
    let column = error.marker().col() + 1;
    match error.kind() {
        ErrorKind::RecursionLimitExceeded => too_deep(line),
        _ => ("syntax", line, format!("column {column}: {}", error.info())),
    }
}

fn too_deep(line: u32) -> ParseError {
    ("too-large", line, format!("lists and maps are nested more than {MAX_NESTING} deep"))
}

/// Builder of a tree from parser events.
#[derive(Default)]
struct Builder {
    /// Open lists and maps.
    open: Vec<OpenCollection>,
    root: Option<Node>,
    /// The number of values so far, including the copies made for anchors and aliases.
    nodes: usize,
    /// Complete values with an anchor, each with the number of values in it.
    anchors: BTreeMap<usize, (Node, usize)>,
}

/// A list or map whose end has not been read yet.
struct OpenCollection {
    node: Node,
    anchor: usize,
    /// Key of the next value.
    key: Option<NodeKey>,
    /// Number of values that were read before this list or map began.
    nodes_before: usize,
}

impl Builder {
    fn handle(&mut self, event: Event<'_>, mark: Marker) -> Result<(), ParseError> {
        let line = mark.line() as u32;
        let column = mark.col() as u32 + 1;
        match event {
            Event::DocumentStart { .. } if self.root.is_some() => {
                Err(("syntax", line, "a second document starts; only one is allowed".to_owned()))
            }
            Event::Scalar { value: text, style, anchor_id: anchor, tag, .. } => {
                let is_text = match tag.as_deref() {
                    Some(tag) => means_text(tag, line)?,
                    None => !matches!(style, ScalarStyle::Plain { .. }),
                };
                // Texts are printed in terminals, scripts and pictures, so they are put on one line. The line break
                // that ends a block scalar is dropped.
                let text = one_line(text.trim_end_matches(['\r', '\n']));
                let kind = if is_text { NodeKind::Text(text.into_owned()) } else { resolve_scalar(&text) };
                self.count(1, line)?;
                self.close(Node { line, column, kind }, anchor, 1, line)
            }
            Event::SequenceStart { anchor_id: anchor, tag, .. } => {
                self.start(Node { line, column, kind: NodeKind::List(Vec::new()) }, anchor, tag.as_deref())
            }
            Event::MappingStart { anchor_id: anchor, tag, .. } => {
                self.start(Node { line, column, kind: NodeKind::Map(Vec::new()) }, anchor, tag.as_deref())
            }
            Event::SequenceEnd { .. } | Event::MappingEnd { .. } => match self.open.pop() {
                Some(open) => {
                    self.close(with_merged_keys(open.node)?, open.anchor, self.nodes - open.nodes_before, line)
                }
                None => Ok(()),
            },
            Event::Alias { anchor_id, .. } => self.copy_anchored_value(anchor_id, line),
            _ => Ok(()),
        }
    }

    /// Adds a copy of the value that an alias refers to, unless the copy would exceed a limit.
    fn copy_anchored_value(&mut self, anchor: usize, line: u32) -> Result<(), ParseError> {
        let Some(&(ref node, size)) = self.anchors.get(&anchor) else {
            return Err(("syntax", line, "an alias refers to a value that contains it".to_owned()));
        };
        if self.open.len() + depth(node) > MAX_NESTING {
            return Err(too_deep(line));
        }
        if self.nodes + size > MAX_NODES {
            return Err(too_many(line));
        }

        let copy = node.clone();
        self.count(size, line)?;
        self.close(copy, 0, size, line)
    }

    /// Counts further values, and fails if there are then more than the limit.
    fn count(&mut self, added: usize, line: u32) -> Result<(), ParseError> {
        self.nodes += added;
        if self.nodes > MAX_NODES { Err(too_many(line)) } else { Ok(()) }
    }

    fn start(&mut self, node: Node, anchor: usize, tag: Option<&Tag>) -> Result<(), ParseError> {
        if let Some(tag) = tag {
            return Err(unsupported_tag(tag, node.line));
        }
        if self.open.len() >= MAX_NESTING {
            return Err(too_deep(node.line));
        }
        let nodes_before = self.nodes;
        self.count(1, node.line)?;
        self.open.push(OpenCollection { node, anchor, key: None, nodes_before });
        Ok(())
    }

    /// Adds a complete value to its parent: a key, a value, an element, or the document.
    fn close(&mut self, node: Node, anchor: usize, size: usize, line: u32) -> Result<(), ParseError> {
        // The parser numbers anchors from 1; 0 means that the value has none.
        if anchor > 0 {
            // Copies for aliases count as well, which bounds the memory of nested anchors.
            self.count(size, line)?;
            self.anchors.insert(anchor, (node.clone(), size));
        }
        let Some(parent) = self.open.last_mut() else {
            self.root = Some(node);
            return Ok(());
        };
        match (&mut parent.node.kind, parent.key.take()) {
            (NodeKind::Map(entries), Some(key)) => entries.push((key, node)),
            (NodeKind::Map(_), None) => {
                if matches!(node.kind, NodeKind::List(_) | NodeKind::Map(_)) {
                    return Err(("syntax", line, "a list or map can't be a key".to_owned()));
                }
                parent.key = Some(NodeKey { name: node.to_string(), line: node.line, column: node.column });
            }
            (NodeKind::List(items), _) => items.push(node),
            _ => {}
        }
        Ok(())
    }
}

/// Replaces the merge keys of a map by the keys that they bring. The map's own keys win, and then those that come first.
fn with_merged_keys(mut node: Node) -> Result<Node, ParseError> {
    let NodeKind::Map(entries) = &mut node.kind else { return Ok(node) };
    if entries.iter().all(|(key, _)| key.name != MERGE_KEY) {
        return Ok(node);
    }

    let mut known: BTreeSet<String> = entries.iter().map(|(key, _)| key.name.clone()).collect();
    for (key, value) in std::mem::take(entries) {
        if key.name != MERGE_KEY {
            entries.push((key, value));
            continue;
        }

        let sources = if let NodeKind::List(items) = value.kind { items } else { vec![value] };
        for source in sources {
            let NodeKind::Map(merged) = source.kind else {
                return Err(("syntax", key.line, "a merge key (<<) needs a map or a list of maps".to_owned()));
            };
            entries.extend(merged.into_iter().filter(|(key, _)| known.insert(key.name.clone())));
        }
    }
    Ok(node)
}

fn too_many(line: u32) -> ParseError {
    ("too-large", line, format!("more than {MAX_NODES} values, including those repeated by aliases"))
}

fn depth(node: &Node) -> usize {
    match &node.kind {
        NodeKind::List(items) => 1 + items.iter().map(depth).max().unwrap_or(0),
        NodeKind::Map(entries) => 1 + entries.iter().map(|(_, node)| depth(node)).max().unwrap_or(0),
        _ => 0,
    }
}

/// Returns true if the tag of a scalar is `!!str`; other tags are errors.
fn means_text(tag: &Tag, line: u32) -> Result<bool, ParseError> {
    if tag.is_yaml_core_schema_tag("str") { Ok(true) } else { Err(unsupported_tag(tag, line)) }
}

fn unsupported_tag(tag: &Tag, line: u32) -> ParseError {
    ("syntax", line, format!("the tag {} is not supported", tag.original()))
}

/// Resolves an unquoted scalar by the core schema of YAML 1.2.
fn resolve_scalar(text: &str) -> NodeKind {
    match text {
        "" | "~" | "null" | "Null" | "NULL" => NodeKind::Null,
        "true" | "True" | "TRUE" => NodeKind::Bool(true),
        "false" | "False" | "FALSE" => NodeKind::Bool(false),
        ".nan" | ".NaN" | ".NAN" => NodeKind::Float(f64::NAN),
        _ => number(text).unwrap_or_else(|| NodeKind::Text(text.to_owned())),
    }
}

fn number(text: &str) -> Option<NodeKind> {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    if matches!(unsigned, ".inf" | ".Inf" | ".INF") {
        return Some(NodeKind::Float(if text.starts_with('-') { f64::NEG_INFINITY } else { f64::INFINITY }));
    }

    if let Some(digits) = text.strip_prefix("0x") {
        return unsigned_integer(digits, 16);
    }
    if let Some(digits) = text.strip_prefix("0o") {
        return unsigned_integer(digits, 8);
    }

    // Rust would also parse `inf` and `nan`, which are texts in YAML.
    let numeric = unsigned.starts_with(|c: char| c.is_ascii_digit() || c == '.')
        && unsigned.bytes().all(|byte| byte.is_ascii_digit() || b".eE+-".contains(&byte));
    if !numeric {
        return None;
    }
    text.parse().map(NodeKind::Int).or_else(|_| text.parse().map(NodeKind::Float)).ok()
}

fn unsigned_integer(digits: &str, radix: u32) -> Option<NodeKind> {
    if digits.starts_with(['+', '-']) {
        return None;
    }
    i128::from_str_radix(digits, radix).ok().map(NodeKind::Int)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn first(text: &str) -> String {
        read("f", text.as_bytes()).map_or_else(|problems| problems.to_string(), |node| node.to_string())
    }

    #[test]
    fn scalars_follow_the_yaml_core_schema() {
        let read =
            first("[1, -7, 0x1f, 0o17, 1.5, 1e3, .5, '1', yes, true, ~, .inf, -.inf, inf, 1..16, 1_000, !!str 7]");
        assert_eq!(read, "[1, -7, 31, 15, 1.5, 1000, 0.5, 1, yes, true, null, inf, -inf, inf, 1..16, 1_000, 7]");
    }

    #[test]
    fn yaml_aliases_are_expanded_but_alias_bombs_are_refused() {
        assert_eq!(first("a: &x [1, 2]\nb: *x"), "{a: [1, 2], b: [1, 2]}");
        let mut bomb = vec!["a0: &a0 [x, x, x, x, x, x, x, x, x]".to_owned()];
        for level in 1..30 {
            let below = format!("*a{}, ", level - 1).repeat(9);
            bomb.push(format!("a{level}: &a{level} [{below}]"));
        }
        assert_eq!(first(&bomb.join("\n")), "f:7: more than 2000000 values, including those repeated by aliases");
        assert_eq!(first("a: &x [*x]"), "f:1: an alias refers to a value that contains it");
    }

    #[test]
    fn errors_name_the_exceeded_limit() {
        assert_eq!(first(&" ".repeat(5_000_000)), "f: 5000000 bytes; the limit is 4000000");
        for (open, close) in [("[", "]"), ("{a: ", "}"), ("- ", ""), ("? ", "")] {
            let nested_text = |n: usize| format!("{}1{}", open.repeat(n), close.repeat(n));
            assert_eq!(first(&nested_text(70)), "f:1: lists and maps are nested more than 64 deep", "{open}");
            if open != "? " {
                assert!(!first(&nested_text(64)).contains("nested"), "{open}");
            }
        }

        assert_eq!(first(""), "f: the document is empty");
        assert_eq!(first("# only a comment\n"), "f: the document is empty");
        assert_eq!(first("a: 1\n---\nb: 2"), "f:2: a second document starts; only one is allowed");
        assert_eq!(first("a: !secret x"), "f:1: the tag !secret is not supported");
        assert_eq!(first("[a]: 1"), "f:1: a list or map can't be a key");
    }
}
